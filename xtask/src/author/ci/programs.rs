//! Running test programs, a few at a time.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::time::Instant;

use super::tally::{Skip, Tally};
use crate::supervise::grade;
use crate::system::stdout;

/// How many more programs run at a time than there are cores. `cargo test` runs one after the other, and many wait more than they compute. But with
/// too many beside them the tests of the command, which take turns, get too little of the processor and end long after all others.
const SPARE_PROGRAMS: usize = 1;

/// The variable that names the file in which `testkit::skip` records a skipped test.
const SKIPS_ENV: &str = "FAULTLINES_SKIPS";

/// A program that runs in parallel with others, and reports if it fails.
pub(super) struct Program {
    pub name: String,
    pub command: Command,
}

impl Program {
    /// A program that was built, started in a folder as cargo would do it.
    pub fn built(name: &str, path: &Path, folder: &Path, args: &[&str]) -> Program {
        let mut command = Command::new(path);
        command.args(args).current_dir(folder).env("CARGO_MANIFEST_DIR", folder);
        // The tests expect the same texts after `faultlines test`.
        command.env_remove(crate::system::invocation::VARIABLE);
        command.env(crate::build::guest::WHOLE_CHAPTERS_ENV, "1");
        Program { name: name.to_owned(), command }
    }
}

/// Runs all programs, a few at a time. They record their skipped tests in `folder`, which has to exist.
pub(super) fn run_all(programs: Vec<Program>, folder: &Path) -> Tally {
    let programs: Vec<(usize, Mutex<Program>)> = programs.into_iter().map(Mutex::new).enumerate().collect();
    let run = |(index, program): &(usize, Mutex<Program>)| {
        let skips = folder.join(format!("skips-{}-{index}.jsonl", std::process::id()));
        run_program(&mut program.lock().expect("each is run once"), &skips)
    };
    let mut sum = Tally::default();
    for tally in grade::parallel(grade::cores() + SPARE_PROGRAMS, &programs, run) {
        sum += tally;
    }
    sum
}

/// Runs a program, and prints a line with its result. If it fails, all of its output is shown.
fn run_program(Program { name, command }: &mut Program, skips: &Path) -> Tally {
    let begun = Instant::now();
    let output = match command.env(SKIPS_ENV, skips).stdin(Stdio::null()).output() {
        Ok(output) => output,
        Err(error) => {
            stdout::print(&format!("{name} can't be started: {error}\n"));
            return Tally::failure(name);
        }
    };
    let seconds = begun.elapsed().as_secs();
    let text = String::from_utf8_lossy(&output.stdout);
    let tally = Tally::of_program(name, output.status.success(), &text, take_skips(skips));
    if tally.failed > 0 {
        let errors = String::from_utf8_lossy(&output.stderr);
        stdout::print(&format!("\n{text}{errors}{seconds:>5} s  {name} FAILS: {}\n\n", tally.counts()));
    } else if tally != Tally::default() {
        stdout::print(&format!("{seconds:>5} s  {name}: {}\n", tally.counts()));
    } else if let Some(last) = text.trim_end().lines().last().filter(|last| !last.starts_with("test result: ")) {
        // It is no test program, and ends with a summary of its own.
        stdout::print(&format!("{seconds:>5} s  {name}: {last}\n"));
    }
    tally
}

/// Reads the skipped tests from a file, and removes it. There is none if no test was skipped.
fn take_skips(path: &Path) -> Vec<Skip> {
    let lines = fs::read_to_string(path).unwrap_or_default();
    let _ = fs::remove_file(path);
    // A test whose line can't be read counts as failed.
    lines.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    #[cfg(unix)]
    #[test]
    fn every_program_runs_and_those_that_fail_are_named() {
        let scratch = Scratch::new("programs");
        let sh = |name, script| Program::built(name, Path::new("sh"), Path::new("."), &["-c", script]);
        let passing = || sh("passing", "echo 'test result: ok. 2 passed; 0 failed'");
        let missing = Program::built("missing", Path::new("/not/there"), Path::new("."), &[]);
        let tally = run_all(vec![sh("failing", "exit 1"), passing(), missing, passing()], &scratch.0);
        assert_eq!(tally.counts(), "4 passed, 2 failed, 0 skipped");
        assert_eq!(tally.failed_in, ["failing", "missing"]);
    }

    #[test]
    #[ignore = "not a test: the next one starts it"]
    fn lacks_a_tool() {
        testkit::skip("a tool", "install it");
    }

    #[test]
    fn a_test_that_lacks_a_tool_is_counted_as_skipped() {
        let scratch = Scratch::new("skips");
        let args = ["--ignored", "--exact", "author::ci::programs::tests::lacks_a_tool"];
        let program = Program::built("own", &std::env::current_exe().unwrap(), Path::new("."), &args);
        let tally = run_all(vec![program], &scratch.0);
        assert_eq!(tally.last_line("ci"), "ci: 0 passed, 0 failed, 1 skipped. To run the skipped tests, install it\n");
        assert_eq!(tally.skipped[0].test, args[2]);
    }
}
