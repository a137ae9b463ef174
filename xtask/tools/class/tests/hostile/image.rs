//! An autograder as Gradescope builds and runs it: the real scripts and the real cargo, which has downloaded nothing yet.
//!
//! Only `apt-get` and the download of rustup have stand-ins. The course is the one that was last committed, and
//! less of it is optimised.

use std::collections::BTreeSet;
use std::env;
use std::ffi::OsString;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::Value;
use tempfile::TempDir;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../..");

/// What rustup's script does, with the Rust that runs this test.
const RUSTUP: &str = r#"mkdir -p "$CARGO_HOME/bin" && ln -s "$RUST/bin/cargo" "$RUST/bin/rustc" "$CARGO_HOME/bin""#;

/// Optimising these packages takes longer than grading one solution without it.
const UNOPTIMISED: [&str; 10] =
    ["tokio", "proptest", "check", "explore", "render", "runtime", "worlds", "exercise", "steering", "ch02"];

/// The files of a container.
struct Image {
    folder: TempDir,
    sysroot: String,
}

impl Image {
    fn new() -> Image {
        let sysroot = succeed(Command::new("rustc").args(["--print", "sysroot"])).trim().to_owned();
        let image = Image { folder: TempDir::new().expect("a temporary folder"), sysroot };
        let logged = format!("echo \"$*\" >> '{}'\nexec \"$@\"", image.path("rustc.log").display());
        for (program, does) in [("apt-get", String::new()), ("curl", format!("echo '{RUSTUP}'")), ("logged", logged)] {
            let path = image.write(&format!("bin/{program}"), &format!("#!/bin/sh\n{does}\n"));
            fs::set_permissions(path, fs::Permissions::from_mode(0o755)).expect("it is ours");
        }
        let settings = UNOPTIMISED.map(|name| format!("profile.dev.package.{name}.opt-level = 0\n"));
        image.write(".cargo/config.toml", &settings.concat());
        image
    }

    fn path(&self, path: &str) -> PathBuf {
        self.folder.path().join(path)
    }

    fn write(&self, path: &str, text: &str) -> PathBuf {
        let path = self.path(path);
        fs::create_dir_all(path.parent().expect("it is in a folder")).expect("a folder");
        fs::write(&path, text).expect("a file");
        path
    }

    /// A home for cargo that holds nothing but this machine's settings, which may name a mirror of the registry.
    fn cargo_home(&self, name: &str) -> PathBuf {
        let usual = || Some(env::home_dir()?.join(".cargo"));
        let ours = env::var_os("CARGO_HOME").map(PathBuf::from).or_else(usual).unwrap_or_default();
        let settings = ["config.toml", "config"].iter().find_map(|file| fs::read_to_string(ours.join(file)).ok());
        self.write(&format!("{name}/config.toml"), &settings.unwrap_or_default());
        self.path(name)
    }

    /// Why cargo can't download a small crate, if it can't.
    fn lack_of_a_registry(&self) -> Option<String> {
        let package = "[package]\nname = \"probe\"\nedition = \"2024\"\n[dependencies]\nitoa = \"1\"\n[workspace]\n";
        self.write("probe/Cargo.toml", package);
        self.write("probe/src/lib.rs", "");
        let mut cargo = Command::new(Path::new(&self.sysroot).join("bin/cargo"));
        cargo.arg("fetch").current_dir(self.path("probe")).env("CARGO_HOME", self.cargo_home("probe-home"));
        let output = cargo.output().expect("cargo runs this test");
        (!output.status.success()).then(|| String::from_utf8_lossy(&output.stderr).into_owned())
    }

    /// Runs a script of the autograder, and returns what it has printed. The environment stays, for its proxies and
    /// certificates.
    fn run(&self, script: &str, cargo_home: &Path) -> String {
        let mut path = OsString::from(self.path("bin"));
        path.push(":/usr/local/bin:/usr/bin:/bin");
        let mut bash = Command::new("bash");
        bash.arg(self.path("autograder/source").join(script)).current_dir(self.path("autograder"));
        for name in ["CARGO", "CARGO_MANIFEST_DIR", "LD_LIBRARY_PATH", "RUSTC"] {
            bash.env_remove(name);
        }
        bash.env("PATH", path).env("RUST", &self.sysroot).env("AUTOGRADER_ROOT", self.path("autograder"));
        bash.env("CARGO_HOME", cargo_home).env("CARGO_TARGET_DIR", self.path("target"));
        succeed(bash.env("RUSTC_WRAPPER", self.path("bin/logged")))
    }

    /// The names of the crates that cargo has compiled, in their order.
    fn compiled(&self) -> Vec<String> {
        let log = fs::read_to_string(self.path("rustc.log")).expect("cargo has been here");
        let crate_name =
            |line: &str| line.split(' ').skip_while(|word| *word != "--crate-name").nth(1).map(String::from);
        // Cargo also calls rustc to ask it questions.
        log.lines().filter(|line| line.contains("--emit=")).filter_map(crate_name).collect()
    }
}

fn succeed(command: &mut Command) -> String {
    let output = command.stdin(Stdio::null()).output().expect("the program is there");
    let told = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(output.status.success(), "{:?}: {told}", command.get_program());
    told
}

#[test]
#[ignore = "full tier: builds the course from nothing"]
fn an_image_is_built_from_nothing_and_then_grades_a_solution_offline() {
    let image = Image::new();
    if let Some(why) = image.lack_of_a_registry() {
        eprintln!("{why}");
        testkit::skip("a registry from which cargo can download", "connect to the network");
    }
    let assignment = image.write("hw.toml", "[[exercise]]\nid = \"lamport_clock\"\n");
    let mut class = Command::new(env!("CARGO_BIN_EXE_class"));
    class.current_dir(ROOT).arg("autograder").arg(image.path("autograder/source"));
    succeed(class.arg("--assignment").arg(assignment));
    let cargo_home = image.cargo_home("cargo");
    image.run("setup.sh", &cargo_home);
    let compiled = image.compiled();
    let chapters = compiled.iter().filter_map(|name| name.strip_prefix("ch")?.parse().ok());
    assert_eq!(chapters.collect::<BTreeSet<u8>>(), [2].into(), "only what is assigned is compiled");

    let course = course::Course::load(Path::new(ROOT)).expect("the course can be read");
    let (chapter, exercise) = course.exercise("lamport_clock").expect("the course has it");
    let solution = fs::read_to_string(format!("{ROOT}/solutions/{}/src/lamport_clock.rs", chapter.dir));
    image.write("autograder/submission/lamport_clock.rs", &solution.expect("there is a solution"));
    // There is no network from here on, whether or not the script says so itself.
    let settings = image.path("autograder/source/settings.sh");
    let offline = fs::read_to_string(&settings).expect("it is there") + "export CARGO_NET_OFFLINE=true\n";
    fs::write(settings, offline).expect("it is ours");
    let told = image.run("run_autograder", &cargo_home);

    let results = fs::read(image.path("autograder/results/results.json")).expect("there are results");
    let results: Value = serde_json::from_slice(&results).expect("they are JSON");
    let tests = results["tests"].as_array().expect("a list");
    let score: f64 = tests.iter().filter_map(|test| test["score"].as_f64()).sum();
    assert_eq!(score, f64::from(exercise.points()), "{told}\n{results:#}");
    assert!(image.compiled() == compiled, "a student has waited for cargo: {told}");
}
