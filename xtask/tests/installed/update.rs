//! `faultlines update` in a course from `init`.

use std::env;
use std::process::Command;

use xtask::course::version::{File, Listing};

use crate::LISTING;
use crate::desk::{Desk, WARM_UP, course, exits};

/// In the place of cargo, a script names the `xtask` that is built already.
pub fn with_xtask(desk: &Desk, mut command: Command) -> Command {
    let built = serde_json::json!({ "executable": env!("CARGO_BIN_EXE_xtask") });
    let script = format!("#!/bin/sh\necho \"$@\" > '{}'\necho '{built}'\n", desk.path("bin/asked").display());
    desk.lay("bin", &[("cargo".to_owned(), File { bytes: script.into(), executable: true })].into());
    command.env("PATH", format!("{}:{}", desk.path("bin").display(), env::var("PATH").expect("it is set")));
    command
}

/// `faultlines update` in `mine/docs`.
fn update(desk: &Desk, rest: &str) -> Command {
    with_xtask(desk, desk.faultlines("mine/docs", &format!("update {rest}")))
}

#[test]
fn update_brings_the_launchers_course_and_keeps_the_work_also_in_a_clone() {
    let desk = Desk::new("update");
    exits(0, &mut desk.faultlines("", "init mine"));
    // The course as an earlier launcher would have made it.
    let manifest = WARM_UP.replace("src/warm_up.rs", "Cargo.toml");
    let earlier = [
        ("Cargo.toml".to_owned(), File::new("[workspace.package]\nversion = \"0.1.9\"\n")),
        ("docs/gone.md".to_owned(), File::new("earlier")),
        (manifest.clone(), File::new(format!("# earlier\n{}", course()[&manifest].text()))),
    ];
    desk.lay("mine", &earlier.clone().into());
    Listing::of(&course().into_iter().chain(earlier).collect()).to_file().write(&desk.path(LISTING)).unwrap();
    desk.write(&format!("mine/{WARM_UP}"), "my work");
    desk.write(&format!("mine/{manifest}"), &(desk.read(&format!("mine/{manifest}")) + "# mine\n"));
    desk.git("mine", "add .");
    desk.git("mine", "commit --quiet --message=work");
    std::fs::rename(desk.path("mine"), desk.path("first")).unwrap();
    desk.git("", "clone --quiet first mine");

    let told = exits(0, &mut update(&desk, ""));
    assert!(told.contains("Your work stays: warm_up"), "{told}");
    assert!(desk.read("bin/asked").contains(".faultlines/update/launcher-"), "the new version's command updates");
    let mut expected = course();
    expected.insert(WARM_UP.to_owned(), File::new("my work"));
    expected.insert(manifest.clone(), File::new(expected[&manifest].text() + "# mine\n"));
    desk.assert_holds("mine", &expected);
    assert!(!desk.path("mine/.faultlines/update").exists());
    desk.git("mine", "add .");
    assert_eq!(desk.git("mine", "status --porcelain .faultlines"), "M  .faultlines/version.json\n");
    assert!(exits(0, &mut update(&desk, "")).contains("this version of the course already"));
}

#[test]
fn update_does_not_go_back_unasked() {
    let desk = Desk::new("back");
    exits(0, &mut desk.faultlines("", "init mine"));
    assert!(exits(0, &mut update(&desk, "")).contains("this version of the course already"));
    assert_eq!(desk.git("mine", "status --porcelain"), "");
    let mut later = course();
    later.insert("docs/week5.md".to_owned(), File::new("later"));
    desk.lay("week5", &later);
    // A folder is in the way, so this update stops. A plain one finishes it.
    desk.write("mine/docs/week5.md/in the way", "");
    assert!(exits(2, &mut update(&desk, "../../week5")).contains("The update stopped"));
    desk.remove("mine/docs/week5.md");
    exits(0, &mut update(&desk, ""));

    for rest in ["", "--same-version"] {
        let told = exits(2, &mut update(&desk, rest));
        assert!(told.contains("is older than yours") && told.contains("faultlines update --downgrade"), "{told}");
    }
    desk.assert_holds("mine", &later);
    assert!(!desk.path("mine/.faultlines/update").exists());
    exits(0, &mut update(&desk, "--downgrade"));
    desk.assert_holds("mine", &course());
}

/// Makes `mine` a course from another launcher, with one more file. Nothing says which of the two came first.
fn from_another_launcher(desk: &Desk, number: &str) {
    exits(0, &mut desk.faultlines("", "init mine"));
    let manifest = course()["Cargo.toml"].text().replacen(env!("CARGO_PKG_VERSION"), number, 1);
    let other = [("Cargo.toml".to_owned(), File::new(manifest)), ("docs/other.md".to_owned(), File::new("other"))];
    desk.lay("mine", &other.clone().into());
    Listing::of(&course().into_iter().chain(other).collect()).to_file().write(&desk.path(LISTING)).unwrap();
}

#[test]
fn where_no_history_tells_the_order_the_number_does_and_else_the_learner() {
    let desk = Desk::new("higher");
    from_another_launcher(&desk, "99.0.0");
    for rest in ["", "--same-version"] {
        assert!(exits(2, &mut update(&desk, rest)).contains("yours has 99.0.0"));
    }
    desk.remove("mine");
    from_another_launcher(&desk, env!("CARGO_PKG_VERSION"));
    let told = exits(2, &mut update(&desk, ""));
    assert!(told.contains("may be older than yours") && told.contains("update --same-version"), "{told}");
    exits(0, &mut update(&desk, "--same-version"));
    desk.assert_holds("mine", &course());
}

#[test]
fn the_launchers_course_is_taken_whatever_has_become_of_the_git_history() {
    let hosted = ["remote add origin ../hosted", "fetch --quiet origin", "branch --set-upstream-to=origin/hosted"];
    let merged = [&hosted[..], &["merge --quiet --no-edit --allow-unrelated-histories origin/hosted"]].concat();
    let begun_anew = [&["init", "add README.md", "commit --quiet --message=anew"], &hosted[..]].concat();
    for (removed, lines) in [(".faultlines/from-launcher", merged), (".git", Vec::new()), (".git", begun_anew)] {
        let desk = Desk::new("history");
        from_another_launcher(&desk, "0.1.9");
        desk.write("hosted/LICENSE", "mine");
        desk.commit_all("hosted");
        desk.git("hosted", "branch hosted");
        exits(0, desk.command("rm", "mine").args(["-r", removed]));
        lines.iter().for_each(|line| drop(desk.git("mine", line)));
        exits(0, &mut update(&desk, ""));
        assert!(!desk.path("mine/docs/other.md").exists(), "without {removed}, after {lines:?}");
    }
}

#[test]
fn a_launcher_from_a_later_commit_is_newer_without_a_flag() {
    let desk = Desk::new("later");
    desk.repository();
    let from = ["--offline", "--path", "repository/xtask/launcher"];
    let first = desk.install(&from, &desk.path("first"));
    desk.write("repository/docs/week2.md", "later");
    desk.commit_all("repository");
    let second = desk.install(&from, &desk.path("second"));
    exits(0, desk.command(&first, "").args(["init", "mine"]));
    exits(0, with_xtask(&desk, desk.command(second, "mine")).arg("update"));
    assert!(exits(2, with_xtask(&desk, desk.command(first, "mine")).arg("update")).contains("is older than yours"));
    assert_eq!(desk.read("mine/docs/week2.md"), "later");
}

#[test]
fn after_an_update_from_a_branch_git_alone_knows_the_version() {
    let desk = Desk::new("branch");
    desk.write("gitconfig", "[user]\nname = Bea\nemail = bea@example.org\n");
    exits(0, &mut desk.faultlines("", "init mine"));
    desk.lay("theirs", &course());
    desk.write("theirs/docs/week5.md", "later");
    desk.commit_all("theirs");
    desk.git("mine", "fetch --quiet ../theirs HEAD");
    exits(0, &mut update(&desk, "FETCH_HEAD"));
    assert_eq!(desk.git("mine", "status --porcelain"), "");
    assert!(!desk.path(LISTING).exists());
    for rest in ["", "--same-version"] {
        assert!(exits(2, &mut update(&desk, rest)).contains("tracks no git branch"));
    }
}
