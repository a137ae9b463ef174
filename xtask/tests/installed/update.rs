//! `faultlines update` in a course from `init`.

use std::env;
use std::process::Command;

use course::version::{File, Listing};

use crate::LISTING;
use crate::machine::{Machine, WARM_UP, course, exits};

/// In the place of cargo, a script names the `xtask` that is built already.
pub fn with_xtask(machine: &Machine, mut command: Command) -> Command {
    let built = serde_json::json!({ "executable": env!("CARGO_BIN_EXE_xtask") });
    let script = format!("#!/bin/sh\necho \"$@\" >> '{}'\necho '{built}'\n", machine.path("bin/asked").display());
    machine.lay("bin", &[("cargo".to_owned(), File { bytes: script.into(), executable: true })].into());
    command.env("PATH", format!("{}:{}", machine.path("bin").display(), env::var("PATH").expect("it is set")));
    command
}

/// `faultlines update` in `mine/docs`.
fn update(machine: &Machine, rest: &str) -> Command {
    with_xtask(machine, machine.faultlines("mine/docs", &format!("update {rest}")))
}

#[test]
#[ignore = "full tier: installs the launcher"]
fn update_brings_the_launchers_course_and_keeps_the_work_also_in_a_clone() {
    let machine = Machine::new("update");
    exits(0, &mut machine.faultlines("", "init mine"));
    // The course as an earlier launcher would have made it.
    let manifest = WARM_UP.replace("src/warm_up.rs", "Cargo.toml");
    let earlier = [
        ("Cargo.toml".to_owned(), File::new("[workspace.package]\nversion = \"0.1.9\"\n")),
        ("docs/gone.md".to_owned(), File::new("earlier")),
        (manifest.clone(), File::new(format!("# earlier\n{}", course()[&manifest].text()))),
    ];
    machine.lay("mine", &earlier.clone().into());
    Listing::of(&course().into_iter().chain(earlier).collect()).to_file().write(&machine.path(LISTING)).unwrap();
    machine.write(format!("mine/{WARM_UP}"), "my work");
    machine.write(format!("mine/{manifest}"), &(machine.read(format!("mine/{manifest}")) + "# mine\n"));
    machine.git("mine", "add .");
    machine.git("mine", "commit --quiet --message=work");
    std::fs::rename(machine.path("mine"), machine.path("first")).unwrap();
    machine.git("", "clone --quiet first mine");

    let told = exits(0, &mut update(&machine, ""));
    assert!(told.contains("Your work stays: warm_up"), "{told}");
    assert!(machine.read("bin/asked").contains(".faultlines/update/launcher-"), "the new version's command updates");
    let mut expected = course();
    expected.insert(WARM_UP.to_owned(), File::new("my work"));
    expected.insert(manifest.clone(), File::new(expected[&manifest].text() + "# mine\n"));
    machine.assert_holds("mine", &expected);
    assert!(!machine.path("mine/.faultlines/update").exists());
    machine.git("mine", "add .");
    assert_eq!(machine.git("mine", "status --porcelain .faultlines"), "M  .faultlines/version.json\n");
    assert!(exits(0, &mut update(&machine, "")).contains("this version of the course already"));
}

#[test]
#[ignore = "full tier: installs the launcher"]
fn a_course_before_0_6_0_is_updated_by_the_launchers_command_from_any_source() {
    for rest in ["", "--replace", "../../theirs"] {
        let machine = Machine::new("command");
        from_another_launcher(&machine, "0.5.0");
        machine.lay("theirs", &course());
        exits(0, &mut update(&machine, rest));
        assert!(machine.read("bin/asked").contains(".faultlines/update/launcher-"), "with `{rest}`");
        machine.assert_holds("mine", &course());
    }
}

#[test]
#[ignore = "full tier: installs the launcher"]
fn update_does_not_go_back_unasked() {
    let machine = Machine::new("back");
    exits(0, &mut machine.faultlines("", "init mine"));
    assert!(exits(0, &mut update(&machine, "")).contains("this version of the course already"));
    assert_eq!(machine.git("mine", "status --porcelain"), "");
    let mut later = course();
    later.insert("docs/week5.md".to_owned(), File::new("later"));
    machine.lay("week5", &later);
    // A folder is in the way, so this update stops. A plain one finishes it.
    machine.write("mine/docs/week5.md/in the way", "");
    assert!(exits(2, &mut update(&machine, "../../week5")).contains("The update stopped"));
    machine.remove("mine/docs/week5.md");
    exits(0, &mut update(&machine, ""));

    for rest in ["", "--same-version"] {
        let told = exits(2, &mut update(&machine, rest));
        assert!(told.contains("is older than yours") && told.contains("faultlines update --downgrade"), "{told}");
    }
    machine.assert_holds("mine", &later);
    assert!(!machine.path("mine/.faultlines/update").exists());
    exits(0, &mut update(&machine, "--downgrade"));
    machine.assert_holds("mine", &course());
}

/// Makes `mine` a course from another launcher, with one more file. Nothing says which of the two came first.
fn from_another_launcher(machine: &Machine, number: &str) {
    exits(0, &mut machine.faultlines("", "init mine"));
    let manifest = course()["Cargo.toml"].text().replacen(env!("CARGO_PKG_VERSION"), number, 1);
    let other = [("Cargo.toml".to_owned(), File::new(manifest)), ("docs/other.md".to_owned(), File::new("other"))];
    machine.lay("mine", &other.clone().into());
    Listing::of(&course().into_iter().chain(other).collect()).to_file().write(&machine.path(LISTING)).unwrap();
}

#[test]
#[ignore = "full tier: installs the launcher"]
fn where_no_history_tells_the_order_the_number_does_and_else_the_learner() {
    let machine = Machine::new("higher");
    from_another_launcher(&machine, "99.0.0");
    for rest in ["", "--same-version"] {
        assert!(exits(2, &mut update(&machine, rest)).contains("yours has 99.0.0"));
    }
    machine.remove("mine");
    from_another_launcher(&machine, env!("CARGO_PKG_VERSION"));
    let told = exits(2, &mut update(&machine, ""));
    assert!(told.contains("may be older than yours") && told.contains("update --same-version"), "{told}");
    exits(0, &mut update(&machine, "--same-version"));
    machine.assert_holds("mine", &course());
}

#[test]
#[ignore = "full tier: installs the launcher"]
fn the_launchers_course_is_taken_whatever_has_become_of_the_git_history() {
    let hosted = ["remote add origin ../hosted", "fetch --quiet origin", "branch --set-upstream-to=origin/hosted"];
    let merged = [&hosted[..], &["merge --quiet --no-edit --allow-unrelated-histories origin/hosted"]].concat();
    let begun_anew = [&["init", "add README.md", "commit --quiet --message=anew"], &hosted[..]].concat();
    for (removed, lines) in [(".faultlines/from-launcher", merged), (".git", Vec::new()), (".git", begun_anew)] {
        let machine = Machine::new("history");
        from_another_launcher(&machine, "0.1.9");
        machine.write("hosted/LICENSE", "mine");
        machine.commit_all("hosted");
        machine.git("hosted", "branch hosted");
        exits(0, machine.command("rm", "mine").args(["-r", removed]));
        lines.iter().for_each(|line| drop(machine.git("mine", line)));
        exits(0, &mut update(&machine, ""));
        assert!(!machine.path("mine/docs/other.md").exists(), "without {removed}, after {lines:?}");
    }
}

#[test]
#[ignore = "full tier: installs the launcher"]
fn a_launcher_from_a_later_commit_is_newer_without_a_flag() {
    let machine = Machine::new("later");
    machine.repository();
    let from = ["--offline", "--path", "repository/xtask/launcher"];
    let first = machine.install(&from, &machine.path("first"));
    machine.write("repository/docs/week2.md", "later");
    machine.commit_all("repository");
    let second = machine.install(&from, &machine.path("second"));
    exits(0, machine.command(&first, "").args(["init", "mine"]));
    exits(0, with_xtask(&machine, machine.command(second, "mine")).arg("update"));
    assert!(
        exits(2, with_xtask(&machine, machine.command(first, "mine")).arg("update")).contains("is older than yours")
    );
    assert_eq!(machine.read("mine/docs/week2.md"), "later");
}

#[test]
#[ignore = "full tier: installs the launcher"]
fn after_an_update_from_a_branch_git_alone_knows_the_version() {
    let machine = Machine::new("branch");
    machine.write("gitconfig", "[user]\nname = Bea\nemail = bea@example.org\n");
    exits(0, &mut machine.faultlines("", "init mine"));
    machine.lay("theirs", &course());
    machine.write("theirs/docs/week5.md", "later");
    machine.commit_all("theirs");
    machine.git("mine", "fetch --quiet ../theirs HEAD");
    exits(0, &mut update(&machine, "FETCH_HEAD"));
    assert_eq!(machine.git("mine", "status --porcelain"), "");
    assert!(!machine.path(LISTING).exists());
    for rest in ["", "--same-version"] {
        assert!(exits(2, &mut update(&machine, rest)).contains("tracks no git branch"));
    }
}
