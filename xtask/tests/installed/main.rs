//! The launcher as a learner gets it: through the real `cargo install`. The course itself is never compiled.
#![cfg(unix)]

mod machine;
mod update;

use std::path::Path;
use std::process::Stdio;
use std::{env, fs};

use course::version::{File, Listing};

use machine::{Machine, WARM_UP, course, exits};

const LISTING: &str = "mine/.faultlines/version.json";
const PACKAGE: &str = concat!("faultlines-", env!("CARGO_PKG_VERSION"));

#[test]
#[ignore = "push tier: installs the launcher"]
fn from_git_init_makes_the_whole_course_with_stubs_and_a_first_commit() {
    let machine = Machine::new("init");
    machine.write("ignored", "Cargo.lock\n.cargo\n");
    machine.write(
        "gitconfig",
        format!("{}[core]\nexcludesFile = {}\n", machine.read("gitconfig"), machine.path("ignored").display()),
    );
    let told = exits(0, &mut machine.faultlines("", "init mine"));
    assert!(told.contains("does not know your name") && told.ends_with("  cd mine\n  faultlines check\n"), "{told}");
    machine.assert_holds("mine", &course());
    assert!(course().contains_key(&WARM_UP.replace("exercises", "solutions")));
    assert_eq!(machine.git("mine", "log --format=%an"), "Faultlines\n");
    assert_eq!(machine.git("mine", "status --porcelain --ignored"), "");
    let listing = Listing::load(&machine.path(LISTING)).unwrap();
    assert!(listing.lineage.is_some(), "it does not say which version it is");
    assert!(Listing { lineage: None, ..listing } == Listing::of(&course()), "`update` reads another listing");
}

#[test]
#[ignore = "push tier: installs the launcher"]
fn an_empty_folder_will_do_and_the_first_commit_is_the_learners_if_git_knows_them() {
    let machine = Machine::new("named");
    machine.write("gitconfig", "[user]\nname = Bea\nemail = bea@example.org\n");
    fs::create_dir(machine.path("my course")).unwrap();
    let told = exits(0, &mut machine.faultlines("my course", "init ."));
    assert!(!told.contains("your name"), "{told}");
    assert_eq!(machine.git("my course", "log --format=%an"), "Bea\n");
}

#[test]
#[ignore = "push tier: installs the launcher"]
fn an_empty_clone_will_do_and_one_with_files_names_them() {
    let machine = Machine::new("clone");
    machine.git("", "init --quiet --bare given.git");
    machine.git("", "clone --quiet given.git mine");
    machine.write("mine/.DS_Store", "");
    machine.write("mine/README.md", "by the host");
    let told = exits(2, &mut machine.faultlines("mine", "init ."));
    assert!(told.contains("is not empty: it has README.md.") && told.contains("move those files"), "{told}");
    fs::remove_file(machine.path("mine/README.md")).unwrap();
    assert!(exits(0, &mut machine.faultlines("mine", "init .")).ends_with("Next:\n  faultlines check\n"));
    machine.git("mine", "push --quiet origin HEAD");
    assert!(machine.git("given.git", "ls-tree --name-only HEAD").contains("course.toml"));
}

#[test]
#[ignore = "push tier: installs the launcher"]
fn who_types_faultlines_is_told_faultlines() {
    let machine = Machine::new("typed");
    exits(0, &mut machine.faultlines("", "init mine"));
    for (line, status) in
        [("lesson warm_up/1", 0), ("lesson introduction", 0), ("solution raft", 1), ("hint zebra", 2), ("help", 0)]
    {
        let told = exits(status, &mut update::with_xtask(&machine, machine.faultlines("mine", line)));
        let words = told.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.contains("faultlines ") && !words.contains("cargo xtask"), "{line}: {told}");
    }
    let told = exits(0, machine.command(env!("CARGO_BIN_EXE_xtask"), "mine").args(["lesson", "warm_up/1"]));
    assert!(told.contains("cargo xtask check"), "{told}");
}

#[test]
#[ignore = "push tier: installs the launcher"]
fn without_git_the_course_is_made_and_the_learner_is_told() {
    let machine = Machine::new("no-git");
    let told = exits(0, machine.faultlines("", "init mine").env("PATH", machine.path("nothing")));
    assert!(told.contains("git is not installed") && told.contains("git init"), "{told}");
    machine.assert_holds("mine", &course());
    let told = exits(2, machine.faultlines("mine", "check").env("PATH", machine.path("nothing")));
    assert!(told.contains("cargo can't be started"), "{told}");
}

#[test]
#[ignore = "push tier: installs the launcher"]
fn init_refuses_a_place_that_is_taken_and_writes_nothing() {
    let machine = Machine::new("taken");
    let taken = ["used/.notes", "a/course.toml", "a/xtask/Cargo.toml"];
    taken.iter().for_each(|path| machine.write(path, "mine"));
    let before = course::version::of_folder(&machine.path(""), |_| true).unwrap();
    for (line, says) in [
        ("init used", "used is not empty"),
        ("init used/.notes", "is a file"),
        ("init used/.notes/below", "can't be used"),
        ("init a/new/course", "is inside the course"),
        ("init DS[2027]/mine", "has a square bracket"),
        ("init", "the name of one folder"),
        ("init one two", "the name of one folder"),
        ("init --force", "no options"),
    ] {
        let told = exits(2, &mut machine.faultlines("", line));
        assert!(told.contains(says), "{line}: {told}");
    }
    machine.assert_holds("", &before);
}

#[test]
#[ignore = "push tier: installs the launcher"]
fn outside_a_course_there_is_help_and_a_version_and_every_command_names_init() {
    let machine = Machine::new("outside");
    machine.write("course.toml", "# Another tool's.");
    for line in ["check", "update", "book --build"] {
        let told = exits(2, &mut machine.faultlines("", line));
        assert!(told.contains("is not inside a course") && told.contains("faultlines init"), "{told}");
    }
    for (line, status) in [("--help", 0), ("help", 0), ("init --help", 0), ("check -h", 0), ("", 2)] {
        assert!(exits(status, &mut machine.faultlines("", line)).contains("Usage: faultlines init FOLDER"), "{line}");
    }
    assert_eq!(
        exits(0, &mut machine.faultlines("", "--version")),
        format!("faultlines {}\n", env!("CARGO_PKG_VERSION"))
    );
}

#[test]
#[ignore = "push tier: installs the launcher"]
fn a_command_keeps_its_folder_its_arguments_its_process_and_its_exit_status() {
    let machine = Machine::new("inside");
    machine.write("a/course.toml", "");
    machine.write("a/Cargo.toml", "[workspace]\nresolver = \"3\"\nmembers = [\"xtask\"]\n");
    machine.write("a/benches/Cargo.toml", "[workspace]\n");
    machine.write("a/benches/.cargo/config.toml", "[build]\nrustflags = [\"--not-for-the-course\"]\n");
    machine.write("a/xtask/Cargo.toml", "[package]\nname = \"xtask\"\nedition = \"2024\"\n");
    let main = r#"use std::{env, process};
        fn main() {
            let args: Vec<_> = env::args().skip(1).collect();
            println!("{:?} {args:?} {}", env::current_dir().unwrap(), process::id());
            process::exit(7)
        }"#;
    machine.write("a/xtask/src/main.rs", main);
    for folder in ["a", "a/xtask/src", "a/benches"] {
        let mut command = machine.faultlines(folder, "check");
        let child = command
            .args(["../my file.rs", "--", "--help"])
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        // It is the same process, so Ctrl-C and every other signal reach the command itself.
        let expected =
            format!("{:?} [\"check\", \"../my file.rs\", \"--\", \"--help\"] {}\n", machine.path(folder), child.id());
        let output = child.wait_with_output().unwrap();
        assert_eq!((String::from_utf8(output.stdout).unwrap(), output.status.code()), (expected, Some(7)));
    }
    machine.write("a/xtask/src/main.rs", "compile_error!(\"half an edit\");");
    let told = exits(101, &mut machine.faultlines("a", "check"));
    assert!(told.contains("half an edit") && !told.contains("[\"check\"]"), "the earlier program must not run: {told}");
    assert!(told.contains("You have rustc 1.") && told.contains("`rustup update`"), "{told}");
}

#[test]
#[ignore = "full tier: packages the launcher"]
fn a_package_makes_the_same_course_without_the_repository() {
    const LIMIT_OF_CRATES_IO: u64 = 10_000_000;
    let machine = Machine::new("package");
    machine.repository();
    let cargo = |line: &str| {
        let mut cargo = machine.command(env!("CARGO"), "repository");
        cargo.args(line.split(' ')).args(["--offline", "--locked", "--manifest-path", "xtask/launcher/Cargo.toml"]);
        cargo
    };
    machine.write("repository/docs/draft.md", "not committed");
    exits(0, &mut cargo("run --example package"));
    let package = machine.path(format!("repository/target/package/{PACKAGE}.crate"));
    assert!(package.metadata().unwrap().len() < LIMIT_OF_CRATES_IO);
    exits(0, machine.command("tar", "").arg("-xzf").arg(package));

    machine.write("repository/README.md", "edited");
    let told = exits(0, &mut cargo("build --example package"));
    assert!(!told.contains("Compiling"), "an edit of the course builds the launcher again: {told}");

    machine.remove("repository");
    let launcher = machine.install(&["--offline", "--path", PACKAGE], &machine.path("root"));
    machine.remove(PACKAGE);
    exits(0, machine.command(launcher, "").args(["init", "mine"]));
    machine.assert_holds("mine", &course());
}

/// It is a workspace of its own, so it inherits nothing, and no other command runs its tests.
#[test]
#[ignore = "push tier: installs the launcher"]
fn the_launcher_has_the_version_of_the_course_and_passes_its_unit_tests() {
    let machine = Machine::new("unit");
    let course = course();
    let [ours, its] = ["Cargo.toml", "xtask/launcher/Cargo.toml"].map(|path| course[path].text());
    for key in ["version =", "edition =", "rust-version =", "license ="] {
        let [ours, its] = [&ours, &its].map(|text| text.lines().find(|line| line.starts_with(key)).expect(key));
        assert_eq!(its, ours, "in xtask/launcher/Cargo.toml");
    }
    let manifest = concat!(env!("CARGO_MANIFEST_DIR"), "/launcher/Cargo.toml");
    let mut cargo = machine.command(env!("CARGO"), "");
    let told = exits(0, cargo.args(["test", "--locked", "--bins", "--manifest-path", manifest]));
    assert!(told.contains("a_damaged_pack_is_refused ... ok"), "{told}");
}

#[test]
#[ignore = "full tier: packages the launcher"]
fn the_package_of_a_handout_makes_that_handout_and_no_launcher_changes_the_kind_of_a_course() {
    let machine = Machine::new("handout");
    let copy = handout::cut(&course());
    machine.lay("handout", &copy);
    machine.commit_all("handout");
    exits(
        0,
        machine.command(env!("CARGO"), "handout/xtask/launcher").args(["run", "--offline", "--example", "package"]),
    );
    exits(0, machine.command("tar", "").arg("-xzf").arg(format!("handout/target/package/{PACKAGE}.crate")));
    let launcher = machine.install(&["--offline", "--path", PACKAGE], &machine.path("root"));
    exits(0, machine.command(&launcher, "").args(["init", "mine"]));
    let told = exits(0, update::with_xtask(&machine, machine.command(&launcher, "mine")).arg("update"));
    assert!(told.contains("this version of the course already"), "{told}");

    exits(0, &mut machine.faultlines("", "init whole"));
    for line in ["update", "update --same-version"] {
        let told = exits(2, machine.command(&launcher, "whole").args(line.split(' ')));
        assert!(told.contains("you have the whole course, and this `faultlines` has the handout"), "{told}");
        let told = exits(2, &mut machine.faultlines("mine", line));
        assert!(told.contains("you have the handout of a class, and this `faultlines` has the whole"), "{told}");
    }
    machine.assert_holds("mine", &copy);
    machine.assert_holds("whole", &course());

    // Next week's handout has the same version number.
    let mut later = course();
    later.insert("docs/week5.md".to_owned(), File::new("later"));
    machine.lay("week5", &handout::cut(&later));
    exits(0, update::with_xtask(&machine, machine.command(&launcher, "mine")).args(["update", "../week5"]));
    assert!(exits(2, machine.command(&launcher, "mine").arg("update")).contains("may be older than yours"));
}

#[test]
#[ignore = "push tier: installs the launcher"]
fn outside_a_course_an_installed_xtask_says_so_and_one_in_its_build_folder_finds_its_course() {
    let machine = Machine::new("xtask");
    let built = Path::new(env!("CARGO_BIN_EXE_xtask"));
    // Not by this process: a program can't start while a child of another thread still has it open for writing.
    exits(0, machine.command("cp", "").arg(built).arg("xtask"));
    for command in ["check", "list", "update"] {
        let told = exits(2, machine.command(machine.path("xtask"), "").arg(command));
        assert!(told.starts_with("This folder is not inside a course") && told.contains("faultlines init"), "{told}");
    }
    assert!(exits(0, machine.command(built, "").arg("list")).contains("warm_up"));
    machine.lay("mine", &course());
    assert!(exits(0, machine.command(machine.path("xtask"), "mine/docs").arg("list")).contains("warm_up"));
}
