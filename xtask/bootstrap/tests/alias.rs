//! `cargo xtask`, with the course's alias and bootstrap, in a workspace whose command compiles in a second.

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use toolchain::rebuilding;

const MANIFEST: &str = r#"
[workspace]
resolver = "3"
members = ["xtask", "xtask/bootstrap"]

[workspace.package]
version = "0.0.0"
edition = "2024"
rust-version = "1.88"
license = "MIT"
publish = false

[workspace.dependencies]
toolchain = { path = "xtask/libraries/toolchain" }

[profile.bootstrap]
inherits = "dev"
"#;

const PACKAGE: &str = "[package]\nname = \"xtask\"\nversion = \"1.0.0\"\nedition = \"2024\"\n";

/// Prints a line, reads its input to the end, and exits with the status that its argument names.
const MAIN: &str = r#"
fn main() {
    println!("{} {} {}", include_str!("word.txt"), env!("CARGO_PKG_VERSION"), cfg!(debug_assertions));
    std::io::read_to_string(std::io::stdin()).unwrap();
    std::process::exit(std::env::args().nth(1).unwrap().parse().unwrap());
}
"#;

struct Workspace {
    root: PathBuf,
}

#[derive(Debug, PartialEq, Eq)]
struct Ran {
    status: Option<i32>,
    stdout: String,
    stderr: String,
}

impl Workspace {
    fn new(name: &str) -> Workspace {
        let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("bootstrap").join(format!("my {name}"));
        fs::remove_dir_all(&root).ok();
        let workspace = Workspace { root };
        let course = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        for (folder, files) in [
            ("", ".cargo/config.toml Cargo.lock"),
            ("xtask/bootstrap/", "Cargo.toml src/main.rs src/cargo.rs src/greeting.rs src/record.rs"),
            (
                "xtask/libraries/toolchain/",
                "Cargo.toml src/lib.rs src/allocators.rs src/out_of_memory.rs src/rebuilding.rs",
            ),
            ("xtask/launcher/src/", "old_rust.rs shown_build.rs"),
        ] {
            for path in files.split(' ').map(|file| format!("{folder}{file}")) {
                workspace.write(&path, &fs::read_to_string(course.join(&path)).expect("the course has it"));
            }
        }
        workspace.write("Cargo.toml", MANIFEST);
        workspace.write("xtask/Cargo.toml", PACKAGE);
        workspace.write("xtask/src/main.rs", MAIN);
        workspace.write("xtask/src/word.txt", "one");
        workspace
    }

    fn write(&self, path: &str, text: &str) {
        let path = self.root.join(path);
        fs::create_dir_all(path.parent().expect("it is below the root")).expect("the folder for tests is writable");
        fs::write(path, text).expect("the folder for tests is writable");
    }

    /// Writes a file as an unpacked archive does: with a date of long ago.
    fn unpack(&self, path: &str, text: &str) {
        self.write(path, text);
        let file = fs::File::options().write(true).open(self.root.join(path)).expect("it was just written");
        file.set_modified(SystemTime::UNIX_EPOCH + Duration::from_secs(1_600_000_000)).expect("our own file");
    }

    /// Cargo in a folder below the root, as a learner may run it.
    fn cargo(&self, args: &[&str]) -> Command {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(args).current_dir(self.root.join("xtask/src")).env("CARGO_NET_OFFLINE", "true");
        cargo.env("CARGO_TARGET_DIR", self.root.join("target")).env_remove("CARGO_TERM_COLOR");
        cargo.env_remove("CARGO_BUILD_BUILD_DIR");
        cargo
    }

    fn run(&self, args: &[&str]) -> Ran {
        let output = self.cargo(args).output().expect("cargo is there");
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        Ran { status: output.status.code(), stdout: text(&output.stdout), stderr: text(&output.stderr) }
    }
}

#[test]
fn the_first_build_shows_progress_and_after_it_cargo_adds_nothing_to_any_exit_status() {
    let workspace = Workspace::new("statuses");
    let first = workspace.run(&["xtask", "1"]);
    assert!(first.stderr.contains("Compiling xtask") && !first.stderr.contains(['\x1b', '\r']), "{first:?}");
    assert!(first.status == Some(1) && !first.stderr.contains("error"), "{first:?}");
    for status in [0, 1, 2, 130] {
        let expected = Ran { status: Some(status), stdout: "one 1.0.0 true\n".to_owned(), stderr: String::new() };
        assert_eq!(workspace.run(&["xtask", &status.to_string()]), expected);
    }
    for flag in ["--quiet", "--verbose"] {
        assert_eq!(workspace.run(&[flag, "xtask", "2"]).status, Some(2), "{flag}");
    }
}

#[test]
fn a_changed_source_manifest_or_profile_is_built_before_the_command_runs() {
    let workspace = Workspace::new("changes");
    let printed = || workspace.run(&["xtask", "0"]).stdout;
    assert_eq!(printed(), "one 1.0.0 true\n");
    workspace.write("xtask/src/word.txt", "two");
    assert_eq!(printed(), "two 1.0.0 true\n");
    workspace.write("xtask/Cargo.toml", &PACKAGE.replace("1.0.0", "2.0.0"));
    assert_eq!(printed(), "two 2.0.0 true\n");
    let output = workspace.cargo(&["xtask", "0"]).env("CARGO_PROFILE_DEV_DEBUG_ASSERTIONS", "false").output().unwrap();
    assert_eq!(output.stdout, b"two 2.0.0 false\n");
    assert_eq!(printed(), "two 2.0.0 true\n");

    workspace.write("xtask/src/main.rs", "compile_error!(\"half a version\");");
    for _ in 0..2 {
        let ran = workspace.run(&["xtask", "0"]);
        assert!(ran.status == Some(101) && ran.stderr.contains("half a version"), "{ran:?}");
    }
}

#[test]
fn a_compiler_error_names_the_version_of_rust_and_a_failed_linker_does_not() {
    let workspace = Workspace::new("old rust");
    workspace.write("xtask/src/main.rs", "fn main() { of_a_newer_rust() }");
    for colour in ["never", "always"] {
        let output = workspace.cargo(&["xtask"]).env("CARGO_TERM_COLOR", colour).output().unwrap();
        let told = String::from_utf8_lossy(&output.stderr);
        assert!(told.contains("You have rustc 1.") && told.contains("`rustup update`"), "{told}");
        assert_eq!(output.status.code(), Some(101));
    }
    workspace.write("xtask/src/main.rs", "#[link(name = \"not_installed\")] unsafe extern \"C\" {} fn main() {}");
    let ran = workspace.run(&["xtask"]);
    assert!(ran.stderr.contains("linking with") && !ran.stderr.contains("rustup update"), "{ran:?}");
}

#[test]
fn a_source_that_is_saved_during_the_build_is_built_by_the_next_command() {
    let workspace = Workspace::new("saves");
    // A build script runs while cargo does, like an editor.
    let saves = r#"fn main() {
        println!("cargo::rerun-if-changed=build.rs");
        std::fs::write("src/word.txt", "two").unwrap();
    }"#;
    workspace.write("xtask/build.rs", saves);
    assert_eq!(workspace.run(&["xtask", "0"]).status, Some(0));
    assert!(workspace.run(&["xtask", "0"]).stderr.contains("Finished"), "cargo is asked again");
    assert_eq!(workspace.run(&["xtask", "0"]).stderr, "");
}

#[test]
fn the_command_can_be_rebuilt_while_it_runs() {
    let workspace = Workspace::new("watch");
    let mut watch = workspace.cargo(&["xtask", "0"]);
    let mut watch = watch.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
    let first_line = BufReader::new(watch.stdout.take().unwrap()).lines().next().unwrap().unwrap();
    assert_eq!(first_line, "one 1.0.0 true");
    workspace.write("xtask/src/word.txt", "two");
    let built = workspace.run(&["build", "--workspace"]);
    assert_eq!(built.status, Some(0), "{built:?}");
    assert_eq!(workspace.run(&["xtask", "0"]).stdout, "two 1.0.0 true\n");
    assert!(watch.wait().unwrap().success());
}

#[test]
fn a_source_with_an_earlier_date_is_built_before_the_command_runs() {
    let workspace = Workspace::new("archive");
    // The first program is not the bootstrap's, so nothing says what it was built from.
    assert_eq!(workspace.run(&["build", "--package", "xtask"]).status, Some(0));
    for word in ["two", "three", "seven"] {
        workspace.unpack("xtask/src/word.txt", word);
        assert_eq!(workspace.run(&["xtask", "0"]).stdout, format!("{word} 1.0.0 true\n"));
        assert_eq!(workspace.run(&["xtask", "0"]).stderr, "", "cargo is not asked again");
    }
}

#[test]
fn a_doubtful_command_is_rebuilt_once_although_it_shares_a_file_with_the_bootstrap() {
    let workspace = Workspace::new("shared file");
    workspace.write("xtask/Cargo.toml", &format!("{PACKAGE}[dependencies]\ntoolchain.workspace = true\n"));
    assert_eq!(workspace.run(&["build", "--package", "xtask"]).status, Some(0));
    let date = || {
        workspace.root.join("xtask/libraries/toolchain/src/out_of_memory.rs").metadata().unwrap().modified().unwrap()
    };
    let before = date();
    assert!(workspace.run(&["xtask", "0"]).stderr.contains("Compiling xtask"));
    assert_eq!(date(), before);
    assert_eq!(workspace.run(&["xtask", "0"]).stderr, "", "cargo is not asked again");
}

fn comes_true(condition: impl Fn() -> bool) -> bool {
    let until = Instant::now() + Duration::from_secs(120);
    while !condition() && Instant::now() < until {
        thread::sleep(Duration::from_millis(20));
    }
    condition()
}

#[test]
fn builds_in_the_background_are_asked_to_give_way_for_as_long_as_the_command_is_rebuilt() {
    let workspace = Workspace::new("gives way");
    let waits = r#"fn main() {
        std::fs::write("../target/began", "").unwrap();
        while !std::fs::exists("../target/go").unwrap() { std::thread::sleep(std::time::Duration::from_millis(20)) }
    }"#;
    workspace.write("xtask/build.rs", waits);
    workspace.write("target/faultlines/compiling.lock", "");
    let is_asked = || rebuilding::is_announced(&workspace.root.join("target/faultlines"));
    let mut command = workspace.cargo(&["xtask", "0"]);
    let mut command = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    let has_begun = comes_true(|| workspace.root.join("target/began").exists());
    // Longer than one date counts.
    thread::sleep(Duration::from_secs(3));
    let was_asked = has_begun && comes_true(is_asked);
    workspace.write("target/go", "");
    assert!(command.wait().unwrap().success() && was_asked);
    assert!(comes_true(|| !is_asked()), "the sign runs out");
    assert_eq!(workspace.run(&["xtask", "0"]).status, Some(0));
    assert!(!is_asked(), "a command that is up to date disturbs nobody");
}

#[test]
fn checkouts_that_share_a_build_folder_run_their_own_commands() {
    let checkouts = ["first", "second"].map(|word| {
        let workspace = Workspace::new(word);
        // The difference is in a library of the command.
        workspace.write("xtask/Cargo.toml", &format!("{PACKAGE}[dependencies]\nword.path = \"../word\"\n"));
        workspace.write("xtask/src/main.rs", "fn main() { print!(\"{}\", word::WORD) }");
        workspace.write("word/Cargo.toml", &PACKAGE.replace("xtask", "word"));
        workspace.unpack("word/src/lib.rs", &format!("pub const WORD: &str = {word:?};"));
        (word, workspace)
    });
    let shared = checkouts[0].1.root.join("target");
    for (word, workspace) in checkouts.iter().cycle().take(4) {
        let output = workspace.cargo(&["xtask"]).env("CARGO_TARGET_DIR", &shared).output().unwrap();
        assert_eq!(String::from_utf8_lossy(&output.stdout), *word, "{output:?}");
    }
}

/// The files of this name in a folder, at any depth.
fn files_named(folder: &Path, name: &str) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).expect("it is a folder").map(|entry| entry.expect("it is readable").path());
    let found = paths.flat_map(|path| if path.is_dir() { files_named(&path, name) } else { vec![path] });
    found.filter(|path| path.ends_with(name)).collect()
}

#[test]
fn programs_that_a_power_failure_has_cut_short_are_built_again() {
    let workspace = Workspace::new("power");
    assert_eq!(workspace.run(&["xtask", "0"]).stdout, "one 1.0.0 true\n");
    for length in [0, 1000] {
        let programs = files_named(&workspace.root.join("target"), &format!("xtask{}", std::env::consts::EXE_SUFFIX));
        assert!(programs.len() >= 2, "cargo's and the copy: {programs:?}");
        for program in programs {
            fs::File::options().write(true).open(program).unwrap().set_len(length).unwrap();
        }
        assert_eq!(workspace.run(&["xtask", "0"]).stdout, "one 1.0.0 true\n", "{length} bytes");
    }
}

#[cfg(unix)]
#[test]
fn a_compiler_that_is_killed_gets_the_advice_about_memory_and_an_error_does_not() {
    let workspace = Workspace::new("memory");
    // A build script that has itself killed stands for the compiler.
    let dies = r#"fn main() { std::process::Command::new("sh").args(["-c", "kill -9 $PPID"]).status().unwrap(); }"#;
    for (script, is_memory) in [(dies, true), ("fn main() { wrong(\"out of memory\") }", false)] {
        workspace.write("xtask/build.rs", script);
        let ran = workspace.run(&["xtask", "0"]);
        assert_eq!((ran.status, ran.stderr.contains("CARGO_BUILD_JOBS")), (Some(101), is_memory), "{ran:?}");
    }
}
