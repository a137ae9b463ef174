//! Runs cargo, and reads what it says.

use std::collections::BTreeMap;
use std::env;
use std::ffi::{OsStr, OsString};
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Once;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use course::Context;
use course::source::Source;
use serde::Deserialize;
use system::Failure;
use system::interrupt::Guarded;
use system::lock::Lock;
use system::meter::Meter;
use toolchain::out_of_memory;

use crate::diagnostic::Diagnostic;

mod blame;

pub use blame::build_what_compiles;

/// The step of a build while another cargo holds its folder.
pub const WAITING: &str = "waiting for another cargo (an editor's, perhaps) to finish";

/// The flag that enables `tokio::runtime::Builder::rng_seed`.
const SEEDED_SELECT: &str = "tokio_unstable";

/// How often a build looks whether it is cancelled.
const CANCEL_POLL: Duration = Duration::from_millis(25);

/// The result of a finished build.
#[derive(Debug, Default)]
pub struct BuildResult {
    /// The program; none if no unit was left.
    pub program: Option<PathBuf>,
    /// Units that do not compile, with rustc's messages.
    pub refused: BTreeMap<String, String>,
    /// rustc's warnings about a unit, as it shows them.
    pub warnings: BTreeMap<String, Vec<String>>,
}

/// What one run of cargo said.
#[derive(Debug, Default)]
pub struct Output {
    /// Whether cargo succeeded.
    pub success: bool,
    /// The program it made.
    pub program: Option<PathBuf>,
    /// rustc's errors and warnings.
    pub diagnostics: Vec<Diagnostic>,
    /// What cargo itself wrote to standard error.
    pub log: String,
    /// Everything that was made, or was there already.
    pub artifacts: Vec<Artifact>,
}

/// Something that cargo has made.
#[derive(Clone, Debug, Deserialize)]
pub struct Artifact {
    /// Its package, in cargo's own words.
    pub package_id: String,
    /// Which target of the package it is.
    pub target: Target,
    /// The files.
    pub filenames: Vec<PathBuf>,
    /// The program among them, if it is one.
    #[serde(default)]
    pub executable: Option<PathBuf>,
    /// The manifest of its package.
    #[serde(default)]
    pub manifest_path: PathBuf,
    /// How it was compiled.
    #[serde(default)]
    pub profile: Profile,
}

/// How something was compiled.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
pub struct Profile {
    /// Whether it is a test program.
    pub test: bool,
}

/// A part of a package.
#[derive(Clone, Debug, Deserialize)]
pub struct Target {
    /// Its name.
    pub name: String,
    /// `lib`, `bin`, `proc-macro`, …
    #[serde(default)]
    pub kind: Vec<String>,
}

#[derive(Deserialize)]
#[serde(tag = "reason")]
enum Message {
    #[serde(rename = "compiler-message")]
    Diagnostic {
        message: Diagnostic,
        #[serde(default)]
        manifest_path: PathBuf,
    },
    #[serde(rename = "compiler-artifact")]
    Artifact(Artifact),
    #[serde(other)]
    Other,
}

/// The profile settings that affect verdicts and can be set in anybody's cargo configuration or environment: whether an
/// overflow panics, whether a panic can be caught, how deep a recursion gets. A cargo argument overrides both.
const PROFILE: [&str; 9] = [
    "dev.overflow-checks=true",
    "dev.debug-assertions=true",
    "dev.opt-level=0",
    "dev.lto='off'",
    "dev.panic='unwind'",
    "test.overflow-checks=true",
    "test.debug-assertions=true",
    "test.opt-level=0",
    "test.lto='off'",
];

/// The packages in which the code of [guests](crate::guest) is compiled.
pub const GUESTS: [&str; 2] = ["guests-even", "guests-odd"];

/// Arguments of cargo that give these packages these settings of a profile, such as `opt-level=1`.
pub fn for_packages<'a>(packages: impl IntoIterator<Item = &'a str>, settings: &[&str]) -> Vec<String> {
    let each = |package| settings.iter().map(move |setting| format!("profile.dev.package.{package}.{setting}"));
    packages.into_iter().flat_map(each).flat_map(|setting| ["--config".to_owned(), setting]).collect()
}

/// If this variable is set, neither the chapters nor the guests are optimised. The quick tests set it for what they
/// start, because they run each check too seldom to gain from that.
pub const UNOPTIMISED_ENV: &str = "FAULTLINES_UNOPTIMISED";

/// The arguments of cargo for [`UNOPTIMISED_ENV`]. They override earlier ones. A chapter with an `optimised` exercise keeps
/// its profile, because on a slow machine the longest runs of that exercise would be taken for a hang.
pub fn unoptimised(context: &Context) -> Vec<String> {
    let written = context.course.chapters.iter().filter(|chapter| !chapter.exercises.is_empty());
    let light = written.filter(|chapter| chapter.exercises.iter().all(|exercise| !exercise.optimised));
    for_packages(light.map(|chapter| chapter.id.as_str()).chain(GUESTS), &["opt-level=0"])
}

/// Arguments of cargo that leave out the debug info of a learner's crates. A plain `cargo test` has it, for a debugger.
/// A check would only wait for it after every save.
fn without_debug_info(context: &Context) -> Vec<String> {
    let written = context.course.chapters.iter().filter(|chapter| !chapter.exercises.is_empty());
    let packages: Vec<String> = written.filter_map(|chapter| Source::Exercises.package(chapter)).collect();
    for_packages(packages.iter().map(String::as_str), &["debug=0"])
}

/// Runs cargo with `args` and reads its messages; `target` is the name of the program that is wanted.
///
/// # Errors
/// If cargo can't be started, the build runs out of memory, or it is [cancelled](Meter::cancel). That says nothing about the code.
pub fn cargo(
    context: &Context,
    meter: &Meter,
    target: &str,
    args: &[String],
    env: &[(&str, OsString)],
) -> Result<Output, Failure> {
    let format = if context.paint.is_colour() { "json-diagnostic-rendered-ansi" } else { "json" };
    let mut command = command(context, meter);
    command.args(args).arg(format!("--message-format={format}")).envs(env.iter().cloned());
    command.args(PROFILE.iter().flat_map(|setting| ["--config".to_owned(), format!("profile.{setting}")]));
    command.args(without_debug_info(context));
    if env::var_os(UNOPTIMISED_ENV).is_some() {
        command.args(unoptimised(context));
    }
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    meter.priority().before_start(&mut command);
    let child = Guarded::spawn(&mut command).map_err(|error| {
        Failure::new(format!(
            "cargo can't be started: {error}\n\nIs it installed and on the PATH? See https://rustup.rs."
        ))
    })?;
    meter.priority().after_start(child.id());
    let mut output = read_output(&child, meter, target);
    if meter.is_cancelled() {
        return Err(Failure::new("The build was cancelled."));
    }
    let status = child.wait(Duration::from_secs(60)).ok().flatten();
    output.success = status.is_some_and(|status| status.success());
    let sign = status.is_some_and(out_of_memory::was_killed).then_some("cargo was ended by SIGKILL.");
    match sign.or_else(|| output.sign_of_no_memory()) {
        Some(sign) => Err(no_memory(sign)),
        None => Ok(output),
    }
}

/// Reads what cargo says until it ends, and ends it if the meter is cancelled.
fn read_output(child: &Guarded, meter: &Meter, target: &str) -> Output {
    let stdout = child.stdout();
    let stderr = child.stderr();
    let mut output = Output::default();
    thread::scope(|scope| {
        let (_is_reading, end_of_reading) = mpsc::channel::<()>();
        scope.spawn(move || {
            while end_of_reading.recv_timeout(CANCEL_POLL) == Err(RecvTimeoutError::Timeout) {
                if meter.is_cancelled() {
                    child.kill();
                }
            }
        });
        let log = scope.spawn(|| read_log(meter, stderr));
        for line in stdout.into_iter().flat_map(|pipe| BufReader::new(pipe).split(b'\n')).map_while(Result::ok) {
            output.message(target, &String::from_utf8_lossy(&line));
        }
        output.log = log.join().expect("reading cargo's output does not panic");
    });
    output
}

fn no_memory(sign: &str) -> Failure {
    // Cargo repeats the compiler's whole command line before it says how that has ended.
    const MAX_LETTERS: usize = 76;
    let sign = match sign.trim().char_indices().rev().nth(MAX_LETTERS) {
        Some((start, _)) => format!("…{}", &sign.trim()[start..]),
        None => sign.trim().to_owned(),
    };
    Failure::new(format!("The build did not finish:\n  {sign}\n\n{}", out_of_memory::ADVICE))
}

/// A `cargo` that builds with seeded `select!`, whatever the environment says.
pub fn command(context: &Context, meter: &Meter) -> Command {
    let mut command = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(&context.root);
    remove_package_variables(&mut command);
    // This variable makes a stable compiler accept code that others refuse.
    command.env_remove("RUSTC_BOOTSTRAP");
    // `build.warnings = "deny"` in somebody's configuration would let each new warning of Rust stop a check or a grade.
    command.env("CARGO_BUILD_WARNINGS", "warn");
    // Cargo does without locks, but rustc refuses to compile incrementally without them.
    if Lock::is_unavailable_in(&context.scratch()) {
        command.env("CARGO_INCREMENTAL", "0");
    }
    toolchain::allocators::tune(&mut command);
    let set = |name| env::var(name).ok().map(|value| (name, value));
    // The first of the two that is set is the one that cargo heeds, and either hides the flag in .cargo/config.toml.
    if let Some((name, value)) = set("CARGO_ENCODED_RUSTFLAGS").or_else(|| set("RUSTFLAGS"))
        && !has_seeded_select(&value)
    {
        command.env(name, with_seeded_select(name, &value));
        static SAID: Once = Once::new();
        SAID.call_once(|| {
            meter.note(&format!(
                "{name} is set, which hides the flags in .cargo/config.toml; adding `--cfg {SEEDED_SELECT}` to it."
            ));
        });
    }
    command
}

/// Whether this compiler has the standard library of a target.
pub fn has_target(context: &Context, rustc: impl AsRef<OsStr>, target: &str) -> bool {
    let mut rustc = Command::new(rustc);
    let said = rustc.args(["--print", "target-libdir", "--target", target]).current_dir(&context.root).output();
    said.is_ok_and(|said| Path::new(String::from_utf8_lossy(&said.stdout).trim()).is_dir())
}

/// Keeps the variables that `cargo run` and `cargo test` set about this package from another cargo. Build scripts that
/// read them (ring's does) would run again, and rebuild half of the harness, whenever a cargo without them follows.
pub fn remove_package_variables(command: &mut Command) {
    for (name, _) in env::vars_os().filter(|(name, _)| name.to_str().is_some_and(tells_about_a_package)) {
        command.env_remove(name);
    }
}

fn tells_about_a_package(name: &str) -> bool {
    name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_") || name.starts_with("CARGO_BIN_")
}

fn has_seeded_select(flags: &str) -> bool {
    let flags: Vec<&str> = flags.split([' ', '\u{1f}']).filter(|flag| !flag.is_empty()).collect();
    flags.windows(2).any(|pair| pair == ["--cfg", SEEDED_SELECT]) || flags.contains(&"--cfg=tokio_unstable")
}

fn with_seeded_select(name: &str, value: &str) -> String {
    let between = if name == "RUSTFLAGS" { " " } else { "\u{1f}" };
    let flags = [value, "--cfg", SEEDED_SELECT];
    flags.into_iter().filter(|flag| !flag.trim().is_empty()).collect::<Vec<_>>().join(between)
}

/// Reads cargo's own output, and shows its current activity.
fn read_log(meter: &Meter, pipe: Option<impl Read>) -> String {
    let mut log = String::new();
    for line in pipe.into_iter().flat_map(|pipe| BufReader::new(pipe).split(b'\n')).map_while(Result::ok) {
        let line = String::from_utf8_lossy(&line).into_owned();
        let mut parts = line.split_whitespace();
        if let (Some("Compiling" | "Downloading" | "Downloaded"), Some(name)) = (parts.next(), parts.next()) {
            meter.detail(format!("compiling {name}"));
        }
        if line.contains("waiting for file lock") {
            meter.begin_step(WAITING);
        }
        log.push_str(&line);
        log.push('\n');
    }
    log
}

impl Output {
    /// Handles one line of cargo's messages; other lines (a build script's print) are skipped.
    fn message(&mut self, wanted: &str, line: &str) {
        match serde_json::from_str(line) {
            Ok(Message::Diagnostic { mut message, manifest_path }) => {
                message.manifest = manifest_path;
                self.diagnostics.push(message);
            }
            Ok(Message::Artifact(artifact)) => {
                if artifact.target.name == wanted && artifact.executable.is_some() {
                    self.program.clone_from(&artifact.executable);
                }
                self.artifacts.push(artifact);
            }
            Ok(Message::Other) | Err(_) => {}
        }
    }

    fn errors(&self) -> impl Iterator<Item = &Diagnostic> {
        self.diagnostics.iter().filter(|diagnostic| diagnostic.is_error() && !diagnostic.is_summary())
    }

    /// The line which says that the build has failed for lack of memory. An error with a place in the code is about
    /// that code, whatever it says.
    fn sign_of_no_memory(&self) -> Option<&str> {
        let of_tools = self.diagnostics.iter().filter(|diagnostic| diagnostic.is_error() && !diagnostic.has_a_place());
        let mut texts = of_tools.map(Diagnostic::rendered).chain([self.log.as_str()]);
        texts.find_map(out_of_memory::sign_in).filter(|_| !self.success)
    }

    /// What went wrong, for a person: rustc's errors, or cargo's own words if there are none.
    pub fn error_text(&self) -> String {
        let errors: String = self.errors().map(Diagnostic::rendered).collect();
        if errors.is_empty() { self.log.trim_end().to_owned() } else { errors.trim_end().to_owned() }
    }

    /// The failure of a build of the course's own code in `root`: the sentence `what`, the errors, and what to do.
    pub fn failure(&self, root: &Path, what: &str) -> Failure {
        let advice = crate::broken::advice(root, &self.diagnostics, None);
        Failure::new(format!("{what}.\n\n{}\n\n{advice}", self.error_text()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnostic::tests::{recorded, span};

    fn output(lines: &[String]) -> Output {
        let mut output = Output::default();
        lines.iter().for_each(|line| output.message("grade", line));
        output
    }

    pub(super) fn failing(lines: &[String]) -> Output {
        Output { success: false, ..output(lines) }
    }

    #[test]
    fn a_killed_compiler_or_linker_is_a_lack_of_memory_and_an_error_in_the_code_is_not() {
        let log = format!("Caused by:\n  `rustc {}` (signal: 9, SIGKILL: kill)\n", "--cfg ä ".repeat(100));
        let compiler = Output { log, ..Output::default() };
        let told = no_memory(compiler.sign_of_no_memory().expect("it was killed")).to_string();
        assert!(told.contains("SIGKILL") && told.contains("out of memory") && told.len() < 700, "{told}");
        let linker = recorded("error", "linking failed\n = note: ld terminated with signal 9 [Killed]\n", vec![]);
        assert!(failing(&[linker]).sign_of_no_memory().is_some());
        let own = recorded("error", "out of memory\n", vec![span("exercises/ch01/src/flaky_rpc.rs", "x", true)]);
        assert_eq!(failing(&[own]).sign_of_no_memory(), None);
    }

    #[test]
    fn only_the_flag_itself_is_taken_for_it() {
        for flags in
            ["--cfg tokio_unstable", "-Cx --cfg  tokio_unstable", "--cfg\u{1f}tokio_unstable", "--cfg=tokio_unstable"]
        {
            assert!(has_seeded_select(flags), "{flags}");
        }
        for flags in ["", "--cfg tokio_unstable_too", "--check-cfg cfg(tokio_unstable)", "-Ltokio_unstable"] {
            assert!(!has_seeded_select(flags), "{flags}");
        }
    }

    #[test]
    fn the_flag_is_added_to_what_the_environment_says() {
        assert_eq!(with_seeded_select("RUSTFLAGS", "-Dwarnings"), "-Dwarnings --cfg tokio_unstable");
        assert_eq!(with_seeded_select("RUSTFLAGS", ""), "--cfg tokio_unstable");
        assert_eq!(
            with_seeded_select("CARGO_ENCODED_RUSTFLAGS", "-C\u{1f}x"),
            "-C\u{1f}x\u{1f}--cfg\u{1f}tokio_unstable"
        );
    }

    #[test]
    fn the_program_is_the_one_of_the_wanted_target() {
        let artifact = |name: &str, program: serde_json::Value| {
            let target = serde_json::json!({"name": name, "kind": ["test"]});
            let artifact = serde_json::json!({"reason": "compiler-artifact", "package_id": "p", "target": target,
                "filenames": [], "executable": program});
            artifact.to_string()
        };
        let lines = [artifact("lib", serde_json::Value::Null), artifact("grade", "/t/grade-1".into())];
        assert_eq!(output(&lines).program, Some("/t/grade-1".into()));
    }
}
