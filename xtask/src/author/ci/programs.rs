//! Running test programs, a few at a time.

use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::{Mutex, OnceLock};
use std::time::Instant;

use crate::supervise::grade;
use crate::system::stdout;

/// How many more programs run at a time than there are cores. `cargo test` runs one after the other, and many wait more than they compute. But with
/// too many beside them the tests of the command, which take turns, get too little of the processor and end long after all others.
const SPARE_PROGRAMS: usize = 1;

/// A program that runs in parallel with others, and reports if it fails.
pub(super) struct Program {
    pub name: String,
    pub command: Command,
}

impl Program {
    /// A program that was built, started in a folder as cargo would do it.
    pub fn built(path: &Path, folder: &Path, args: &[&str]) -> Program {
        let mut command = Command::new(path);
        command.args(args).current_dir(folder).env("CARGO_MANIFEST_DIR", folder);
        // The tests expect the same texts after `faultlines test`.
        command.env_remove(crate::system::invocation::VARIABLE);
        command.env(crate::build::guest::WHOLE_CHAPTERS_ENV, "1");
        Program { name: path.file_name().unwrap_or_default().to_string_lossy().into_owned(), command }
    }
}

/// Runs programs, a few at a time, and starts no more once one has failed. Returns the number of tests that passed.
///
/// # Errors
/// The name of the first that failed.
pub(super) fn run_all(programs: Vec<Program>) -> Result<u64, String> {
    let failed = OnceLock::new();
    let programs: Vec<Mutex<Program>> = programs.into_iter().map(Mutex::new).collect();
    let run = |program: &Mutex<Program>| {
        let mut program = program.lock().expect("each is run once");
        if failed.get().is_some() {
            return 0;
        }
        run_program(&mut program).unwrap_or_else(|| {
            failed.get_or_init(|| program.name.clone());
            0
        })
    };
    let passed = grade::parallel(grade::cores() + SPARE_PROGRAMS, &programs, run).into_iter().sum();
    failed.into_inner().map_or(Ok(passed), Err)
}

/// Runs a program and shows what it prints. Returns the number of tests that passed, or `None` if one fails.
fn run_program(Program { name, command }: &mut Program) -> Option<u64> {
    let begun = Instant::now();
    let output = command.stdin(Stdio::null()).output();
    let output = output.inspect_err(|error| stdout::print(&format!("\n{name} can't be started: {error}\n"))).ok()?;
    let text = String::from_utf8_lossy(&output.stdout);
    let seconds = begun.elapsed().as_secs();
    stdout::print(&format!("\n{name}, {seconds} s\n{text}{}", String::from_utf8_lossy(&output.stderr)));
    output.status.success().then(|| text.lines().map(passed_in).sum())
}

/// The number in `test result: ok. 36 passed; 0 failed; …`, and zero for other lines.
fn passed_in(line: &str) -> u64 {
    let counts = line.strip_prefix("test result: ").and_then(|rest| rest.split_once(". "));
    let number = counts.and_then(|(_, counts)| counts.split_once(" passed")).map(|(number, _)| number.parse());
    number.and_then(Result::ok).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(unix)]
    #[test]
    fn one_program_that_fails_is_enough_and_is_named() {
        let sh = |name: &str, script: &str| {
            let program = Program::built(Path::new("sh"), Path::new("."), &["-c", script]);
            Program { name: name.to_owned(), ..program }
        };
        let passing = || sh("passing", "echo 'test result: ok. 2 passed; 0 failed'");
        assert_eq!(run_all(vec![passing(), passing()]), Ok(4));
        assert_eq!(run_all(vec![passing(), sh("failing", "exit 1"), passing()]), Err("failing".to_owned()));
        let missing = Program::built(Path::new("/not/there"), Path::new("."), &[]);
        assert_eq!(run_all(vec![missing]), Err("there".to_owned()));
    }

    #[test]
    fn tests_are_counted_from_the_lines_that_tell_their_number() {
        assert_eq!(passed_in("test result: ok. 36 passed; 0 failed; 0 ignored"), 36);
        assert_eq!(passed_in("test result: FAILED. 3 passed; 1 failed; 0 ignored"), 3);
        assert_eq!(passed_in("test passed_in ... ok"), 0);
    }
}
