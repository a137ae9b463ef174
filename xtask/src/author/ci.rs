//! The tests of the course itself, cheapest first: `cargo xtask test`, and the whole proof, `cargo xtask ci`.
//!
//! People and the build server run the same commands, so there is no second description of what has to pass. They stop at
//! the first step that fails, because what comes after would only repeat it at greater length.
//!
//! Every test and every specimen runs once: `ci --rest` is exactly what `test` leaves out. `--deep` repeats the
//! specimens: with other seeds, and in the jail. It also replaces two samples with the whole: of the hostile submissions,
//! and of the mutants that run against earlier stages. And it tests the site with optimised nodes.

use std::ffi::OsString;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use crate::author::{prove, stubs};
use crate::build::compile::{self, Artifact};
use crate::build::programs::BuildLock;
use crate::cli::{CheckArgs, CiArgs, StubsArgs};
use crate::learner::check;
use crate::system::interrupt::Guarded;
use crate::system::meter::Meter;
use crate::system::stdout;
use crate::{Context, Exit, Failure};

mod builds;
mod programs;
mod scope;

use builds::{build_tests, builds, is_repeated, words};
use programs::{Program, run_all};
use scope::{Exercises, Scope};

/// The seed with which `test` checks the solutions. `prove` has the usual one.
const OTHER_SEED: u64 = 4;

/// The environment in which the slow tests do all that they can.
const DEEP_TESTS: [(&str, &str); 2] = [("FAULTLINES_HOSTILE", "all"), ("FAULTLINES_SITE", "optimised")];

/// How long cargo may take to exit once its output is closed.
const LEAVE: Duration = Duration::from_secs(60);

/// `cargo xtask test`.
pub fn test(context: &Context) -> Result<Exit, Failure> {
    run_steps(context, "test", &Scope::of_test())
}

/// `cargo xtask ci`.
pub fn run(context: &Context, args: &CiArgs) -> Result<Exit, Failure> {
    let mut scope = Scope::of_ci(args);
    if let Some(since) = &args.changed {
        stdout::print(&scope.narrow(context, since.as_deref())?);
    }
    run_steps(context, "ci", &scope)
}

fn run_steps(context: &Context, command: &str, scope: &Scope) -> Result<Exit, Failure> {
    let mut begun: Vec<(String, Instant)> = Vec::new();
    let mut heading = |title: &str| {
        begun.push((title.to_owned(), Instant::now()));
        stdout::print(&format!("\n{}\n", context.paint.strong(&format!("== {title}"))));
    };
    let stopped = |title: &str| {
        stdout::print(&format!("\n{command}: `{title}` fails; the later steps were not run\n"));
        Ok(Exit::NotPassed)
    };
    if scope.quick_tests {
        heading("stubs --check");
        if stubs::run(context, &StubsArgs { check: true })? != Exit::Ok {
            return stopped("stubs --check");
        }
    }
    if scope.lints {
        for (title, args) in quick_lints().into_iter().chain(other_platforms(context)) {
            heading(&title);
            if !cargo(context, &args, &[])? {
                return stopped(&title);
            }
        }
        heading("cargo clippy");
        if !clippy(context)? {
            return stopped("cargo clippy");
        }
    }
    heading("building the tests of every package");
    let Some(built) = build_tests(context)? else { return stopped("building the tests") };
    heading(if scope.proven == Exercises::None { "the tests" } else { "the tests, and prove" });
    let passed = match run_all(programs(context, &built, scope)?) {
        Ok(passed) => passed,
        Err(name) => return stopped(&name),
    };
    if scope.quick_tests {
        let title = format!("check --solutions --seed {OTHER_SEED}");
        heading(&title);
        let solutions = CheckArgs { solutions: true, seed: Some(OTHER_SEED), ..CheckArgs::default() };
        if check::run(context, &solutions)? != Exit::Ok {
            return stopped(&title);
        }
    }
    let times = times(&begun, Instant::now());
    stdout::print(&format!("\n{times}\n{command}: every step passes, {passed} tests among them\n"));
    Ok(Exit::Ok)
}

/// How long each step took. To make the whole faster, begin with the longest.
fn times(begun: &[(String, Instant)], end: Instant) -> String {
    let ends = begun.iter().skip(1).map(|(_, next)| *next).chain([end]);
    let line = |((title, begin), end): (&(String, Instant), Instant)| {
        let seconds = end.duration_since(*begin).as_secs();
        format!("{:>3} min {:>2} s  {title}\n", seconds / 60, seconds % 60)
    };
    begun.iter().zip(ends).map(line).collect()
}

/// A cargo command line, and its arguments.
fn step(line: &str) -> (String, Vec<String>) {
    (format!("cargo {line}"), words(line))
}

/// The lints that take seconds.
fn quick_lints() -> Vec<(String, Vec<String>)> {
    vec![
        step("fmt --all --check"),
        // Workspaces of their own, because of what they depend on.
        step("fmt --manifest-path benches/Cargo.toml --check"),
        step("fmt --manifest-path published/Cargo.toml --check"),
        // One of its own, too: see its manifest.
        step("fmt --manifest-path xtask/launcher/Cargo.toml --check"),
        step("clippy --manifest-path xtask/launcher/Cargo.toml --all-targets -- -D warnings"),
    ]
}

/// Runs clippy, on the specimens too: of them it asks only that the oldest supported Rust has what they use.
fn clippy(context: &Context) -> Result<bool, Failure> {
    let build_lock = BuildLock::take(context, &Meter::silent());
    let specimens = prove::env_with_all_specimens(context, &build_lock)?;
    let written = context.course.chapters.iter().filter(|chapter| !chapter.exercises.is_empty());
    let features = written.map(|chapter| format!("guest/{}", chapter.id)).collect::<Vec<_>>().join(",");
    let line = format!("clippy --workspace --features {features} --all-targets --keep-going -- -D warnings");
    cargo(context, &step(&line).1, &specimens)
}

/// Steps that check whether platform-specific code compiles, for each platform whose standard library is installed.
fn other_platforms(context: &Context) -> Vec<(String, Vec<String>)> {
    let is_installed = |target: &&str| compile::has_target(context, "rustc", target);
    // `book`, `judge` and chapter 1 need a C compiler for that platform as well.
    let packages = ["xtask", "bootstrap", "class", "play", "real", "jail", "worker"].join(" -p ");
    let targets = ["x86_64-unknown-linux-gnu", "aarch64-apple-darwin", "x86_64-pc-windows-msvc"].into_iter();
    let others = targets.filter(|target| !target.contains(std::env::consts::OS.replace("macos", "darwin").as_str()));
    others.filter(is_installed).map(|target| step(&format!("check --target {target} -p {packages}"))).collect()
}

/// The program of this name among what was built. Without it a step would pass in which nothing happens.
fn program<'a>(built: &'a [Artifact], name: &str) -> Result<&'a Path, Failure> {
    let named = built.iter().filter(|made| made.target.name == name && !made.profile.test);
    let program = named.filter_map(|made| made.executable.as_deref()).next();
    program.ok_or_else(|| Failure::new(format!("cargo built no `{name}` with the tests. Is the checkout complete?")))
}

/// Runs cargo and shows what it prints. Returns whether it succeeds.
fn cargo(context: &Context, args: &[String], env: &[(&str, OsString)]) -> Result<bool, Failure> {
    let mut command = compile::command(context, &Meter::silent());
    command.args(args).envs(env.iter().cloned());
    let child = Guarded::spawn(command.stdin(Stdio::null()).stdout(Stdio::piped())).map_err(|error| {
        let program = command.get_program().to_string_lossy();
        Failure::new(format!("{program} can't be started: {error}\n\nIs it installed and on the PATH?"))
    })?;
    for line in child.stdout().into_iter().flat_map(|pipe| BufReader::new(pipe).split(b'\n')).map_while(Result::ok) {
        stdout::print(&format!("{}\n", String::from_utf8_lossy(&line)));
    }
    let status = child.wait(LEAVE).ok().flatten();
    Ok(status.is_some_and(|status| status.success()))
}

/// All programs to run, in the order in which they start.
fn programs(context: &Context, built: &[Artifact], scope: &Scope) -> Result<Vec<Program>, Failure> {
    let mut programs = Vec::new();
    let proven = scope.proven.as_arguments();
    // Where there is a jail, check that jailed code gets the same verdicts.
    if let Some(exercises) = proven.as_ref().filter(|_| cfg!(target_os = "linux")) {
        let args = [scope.options_of_the_jail(), exercises].concat();
        programs.push(Program::built(program(built, "prove")?, &context.root, &args));
    }
    if scope.quick_tests && context.root.join("lessons/builder/Cargo.toml").exists() {
        programs.push(Program::built(program(built, "book")?, &context.root, &["--check"]));
    }
    programs.extend(tests(built, scope));
    for args in builds(context).into_iter().filter(|_| scope.quick_tests) {
        let mut command = compile::command(context, &Meter::silent());
        command.args(args).args(["--quiet", "--doc"]);
        programs.push(Program { name: "the examples in the documentation".to_owned(), command });
    }
    // It keeps all cores busy, so none is idle while the last tests wait for each other.
    if let Some(exercises) = proven {
        let args = [&["prove", "--released"], scope.options_of_prove(), &exercises].concat();
        let prove = Program::built(program(built, "xtask")?, &context.root, &args);
        programs.push(Program { name: format!("cargo xtask {}", args.join(" ")), ..prove });
    }
    Ok(programs)
}

/// The test programs that have tests in the scope.
fn tests(built: &[Artifact], scope: &Scope) -> Vec<Program> {
    let mut tests: Vec<&Artifact> = built.iter().filter(|made| made.profile.test && !is_repeated(made)).collect();
    // The tests of a whole command take longest, above all those that type it as its users do. So they start first.
    let is_whole = |made: &Artifact| made.target.kind.iter().any(|kind| kind == "test");
    tests.sort_by_key(|made| (!is_whole(made), made.target.name != "command"));
    let test = |made: &Artifact| {
        let args = scope.filters(&made.target.name)?;
        let mut program = Program::built(made.executable.as_deref()?, made.manifest_path.parent()?, &args);
        program.command.envs(DEEP_TESTS.into_iter().filter(|_| scope.deep));
        Some(program)
    };
    tests.into_iter().filter_map(test).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_step_lasts_until_the_next_one_begins() {
        let begin = Instant::now();
        let begun = [("one".to_owned(), begin), ("two".to_owned(), begin + Duration::from_secs(61))];
        assert_eq!(times(&begun, begin + Duration::from_secs(63)), "  1 min  1 s  one\n  0 min  2 s  two\n");
    }

    #[test]
    fn a_step_whose_program_was_not_built_does_not_pass() {
        let made =
            r#"{"package_id":"b","target":{"name":"book","kind":["bin"]},"filenames":[],"executable":"/made/book"}"#;
        let built = [serde_json::from_str(made).unwrap()];
        assert_eq!(program(&built, "book").unwrap(), Path::new("/made/book"));
        assert!(program(&built, "prove").is_err());
    }
}
