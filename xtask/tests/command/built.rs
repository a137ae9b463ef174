//! What is graded is the text on disk, built as it must be, whatever dates and surroundings say.

use std::fs::{self, File};
use std::path::Path;
use std::process::Command;
use std::time::{Duration, SystemTime};

use report::ExerciseStatus::{NotStarted, Passed};
use report::Summary;
use testkit::Ran;

use crate::checkout::{Checkout, FLAKY_RPC, SOLUTION, temporary};
#[cfg(unix)]
use crate::stand_ins::{self, script};

/// Writes a file as `cp -p`, `mv` and an unpacked archive do: with a date of long ago.
fn put_back(path: &Path, text: &str) {
    fs::write(path, text).expect("the copy is writable");
    let long_ago = SystemTime::UNIX_EPOCH + Duration::from_secs(1_600_000_000);
    let file = File::options().write(true).open(path).expect("it was just written");
    file.set_modified(long_ago).expect("our own file");
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn a_file_that_comes_back_with_an_earlier_date_is_graded() {
    let checkout = Checkout::fresh();
    checkout.comment(FLAKY_RPC);
    let stub = checkout.read(FLAKY_RPC);
    for (text, status) in [(checkout.read(SOLUTION), Passed), (stub, NotStarted)] {
        put_back(&checkout.root.join(FLAKY_RPC), &text);
        assert_eq!(checkout.grade().status, status);
    }
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn so_is_one_in_another_folder() {
    let checkout = Checkout::fresh();
    checkout.comment(FLAKY_RPC);
    let folder = temporary("unpacked");
    fs::create_dir_all(&folder).expect("the folder for tests is writable");
    for (source, status) in [(SOLUTION, Passed), (FLAKY_RPC, NotStarted)] {
        put_back(&folder.join("flaky_rpc.rs"), &checkout.read(source));
        let folder = folder.to_str().expect("a path in UTF-8");
        let summary = checkout.run(&["check", "flaky_rpc", "--json", "--root", folder]).json::<Summary>();
        assert_eq!(summary.chapters[0].exercises[0].status, status);
    }
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn a_course_that_is_unpacked_over_an_older_one_is_the_one_that_grades() {
    let checkout = Checkout::fresh();
    let solutions = checkout.root.join("solutions");
    let ask = ["check", "flaky_rpc", "--root", solutions.to_str().expect("a path in UTF-8")];
    checkout.run(&ask).exits(0);
    put_back(&checkout.root.join("harness/runners/guest/src/main.rs"), "compile_error!(\"a newer course\");\n");
    let ran = checkout.run(&ask).exits(2);
    assert!(ran.stderr.contains("a newer course"), "{}", ran.stderr);
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn the_flag_that_seeds_select_arrives_beside_flags_for_a_linker() {
    let above = temporary("above");
    let course = above.join("course");
    let here = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the course");
    let rustc = Command::new("rustc").arg("-vV").output().expect("rustc is there").stdout;
    let rustc = String::from_utf8(rustc).expect("in UTF-8");
    let host = rustc.lines().find_map(|line| line.strip_prefix("host: ")).expect("rustc names it");
    let write = |path: &str, text: &str| {
        let path = above.join(path);
        fs::create_dir_all(path.parent().expect("it is below")).expect("the folder for tests is writable");
        fs::write(path, text).expect("the folder for tests is writable");
    };
    write(".cargo/config.toml", &format!("[target.{host}]\nrustflags = [\"--cfg\", \"my_linker\"]\n"));
    write("course/.cargo/config.toml", &fs::read_to_string(here.join(".cargo/config.toml")).expect("it is there"));
    write("course/Cargo.toml", "[package]\nname = \"probe\"\nedition = \"2024\"\n[workspace]\n");
    write(
        "course/src/main.rs",
        "#![allow(unexpected_cfgs)]\nfn main() { assert!(cfg!(tokio_unstable) && cfg!(my_linker)) }\n",
    );
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["run", "--offline"]).current_dir(course).env("CARGO_TARGET_DIR", above.join("target"));
    for name in ["RUSTFLAGS", "CARGO_ENCODED_RUSTFLAGS"] {
        cargo.env_remove(name);
    }
    Ran::from(cargo.output().expect("cargo is there")).exits(0);
}

#[cfg(unix)]
#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn flags_in_the_environment_do_not_unseed_select() {
    let checkout = Checkout::fresh();
    checkout.comment(FLAKY_RPC);
    let cargo = script("telling-cargo.sh", "echo \"built with $RUSTFLAGS.\" >&2; exit 1");
    let mut command = checkout.command(&["check", "flaky_rpc"]);
    command.env("CARGO", cargo).env("RUSTFLAGS", "-Dwarnings");
    let ran = Ran::from(command.output().expect("the command is there")).exits(2);
    assert!(ran.stderr.contains("built with -Dwarnings --cfg tokio_unstable."), "{}", ran.stderr);
}

#[cfg(unix)]
#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn a_build_that_is_killed_names_memory_as_the_likely_cause() {
    let checkout = Checkout::fresh();
    checkout.comment(FLAKY_RPC);
    for end in ["echo 'rustc (signal: 9, SIGKILL: kill)' >&2; exit 101", "kill -9 $$"] {
        let mut command = checkout.command(&["check", "flaky_rpc"]);
        command.env("CARGO", script("killed-cargo.sh", end));
        let ran = Ran::from(command.output().expect("the command is there")).exits(2);
        assert!(ran.stderr.contains("out of memory"), "{}", ran.stderr);
    }
}

#[cfg(unix)]
#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn what_was_not_built_as_it_must_be_gives_no_verdict() {
    let checkout = Checkout::fresh();
    checkout.comment(FLAKY_RPC);
    let grader = script(
        "misbuilt.sh",
        r#"printf '\n\036%s %s\n' "$FAULTLINES_FRAMES" '{"hello":{"misbuilt":"made in haste"}}'"#,
    );
    let cargo = stand_ins::cargo_that_builds(&grader);
    let mut command = checkout.command(&["check", "flaky_rpc", "--json"]);
    let ran = Ran::from(command.env("CARGO", cargo).output().expect("the command is there")).exits(2);
    assert!(ran.stderr.contains("There is no verdict") && ran.stderr.contains("made in haste"), "{}", ran.stderr);
    assert!(ran.stdout.is_empty(), "{}", ran.stdout);
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn a_profile_of_ones_own_changes_no_verdict() {
    let checkout = Checkout::fresh();
    let overflows =
        "let deadline = std::hint::black_box(u8::MAX) + std::hint::black_box(1);\n        let _ = deadline;\n";
    let source = checkout.read(SOLUTION).replacen("let deadline =", &format!("{overflows}        let deadline ="), 1);
    checkout.write(FLAKY_RPC, source);
    let mut command = checkout.command(&["check", "flaky_rpc", "--json"]);
    command.env("CARGO_PROFILE_DEV_OVERFLOW_CHECKS", "false").env("CARGO_PROFILE_TEST_OVERFLOW_CHECKS", "false");
    let ran = Ran::from(command.output().expect("the command is there")).exits(1);
    assert!(ran.stdout.contains("attempt to add with overflow"), "{}", ran.stdout);
}

#[cfg(unix)]
#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn what_judges_is_not_compiled_anew_when_an_exercise_is_left_out() {
    let checkout = Checkout::of_a_learner();
    checkout.write(FLAKY_RPC, "this is not Rust");
    checkout.comment(&FLAKY_RPC.replace("flaky_rpc", "scale_out"));
    let asked = temporary("asked-of-cargo");
    fs::write(&asked, "").expect("the folder for tests is writable");
    let cargo =
        script("noting-cargo.sh", &format!("echo \"$@\" >> '{}'; exec '{}' \"$@\"", asked.display(), env!("CARGO")));
    Ran::from(checkout.command(&["check", "ch01"]).env("CARGO", cargo).output().expect("the command is there"))
        .exits(1);
    let asked = fs::read_to_string(asked).expect("it was just written");
    // The worlds of the seven untouched exercises are in neither build.
    let worlds = "--features ch01/flaky_rpc,ch01/scale_out,";
    let exercises: Vec<_> = asked.lines().map(|line| line.split_once(worlds)?.1.split(' ').next()).collect();
    assert_eq!(exercises, [Some("flaky_rpc,scale_out"), Some("scale_out")], "{asked}");
}
