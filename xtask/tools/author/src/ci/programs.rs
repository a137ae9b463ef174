//! Running test programs, a few at a time.
//!
//! `test` and `ci` print the wall time and the CPU time of each program. With `RUST_TEST_THREADS=1` they also print the
//! CPU time of each slow test. In bash or zsh:
//!
//! ```bash
//! RUST_TEST_THREADS=1 cargo xtask ci --push > target/ci.log
//! grep '^ *[0-9]* s of CPU' target/ci.log | sort -rn | head
//! ```
//!
//! These times include the programs that a test starts. So a build that several tests share counts for the first of
//! them.

use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::sync::Mutex;
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use supervise::own_time;
use system::stdout;
use system::threads;

use super::tally::{Skip, Tally};
use crate::journal::{Journal, Passed};
use crate::prove::announce;

/// How many more programs run at a time than there are cores. `cargo test` runs one after the other, and many wait more than they compute. But with
/// too many beside them the tests of the command, which take turns, get too little of the processor and end long after all others.
const SPARE_PROGRAMS: usize = 1;

/// The variable that names the file in which `testkit::skip` records a skipped test.
const SKIPS_ENV: &str = "FAULTLINES_SKIPS";

/// With `1` in this variable, a test program runs one test at a time. Only then is the CPU time of a single test known.
const THREADS_ENV: &str = "RUST_TEST_THREADS";

/// A program that runs in parallel with others, and reports if it fails.
pub(super) struct Program {
    pub name: String,
    pub command: Command,
    /// The tests whose results are recorded one by one. If there are none, the program is recorded as a whole.
    pub slow_tests: Vec<String>,
    /// Whether it is `xtask prove`, or the jail's `prove`. Only these are asked to [`announce`] their problems: a test
    /// would pass that request on to the proofs that it starts, and whose output it reads.
    pub is_proof: bool,
}

impl Program {
    /// A program that was built, started in a folder as cargo would do it.
    pub fn built(name: &str, path: &Path, folder: &Path, args: &[&str]) -> Program {
        let mut command = Command::new(path);
        command.args(args).current_dir(folder).env("CARGO_MANIFEST_DIR", folder);
        // The tests expect the same texts after `faultlines test`.
        command.env_remove(system::invocation::VARIABLE);
        command.env(build::guest::WHOLE_CHAPTERS_ENV, "1");
        Program { name: name.to_owned(), command, slow_tests: Vec::new(), is_proof: false }
    }

    /// Marks it as a [proof](Program::is_proof).
    pub fn proving(self) -> Program {
        Program { is_proof: true, ..self }
    }

    /// The entry of one of its tests in a journal. The names of programs are not unique, so it has the path.
    fn entry(&self, test: &str) -> Passed {
        Passed::Test { program: self.command.get_program().to_string_lossy().into_owned(), name: test.to_owned() }
    }
}

/// Runs all programs, a few at a time. They record their skipped tests in `folder`, which has to exist.
pub(super) fn run_all(programs: Vec<Program>, folder: &Path, journal: &Journal) -> Tally {
    let programs: Vec<(usize, Mutex<Program>)> = programs.into_iter().map(Mutex::new).enumerate().collect();
    let run = |(index, program): &(usize, Mutex<Program>)| {
        let skips = folder.join(format!("skips-{}-{index}.jsonl", std::process::id()));
        resume(&mut program.lock().expect("each is run once"), &skips, journal)
    };
    let mut sum = Tally::default();
    for tally in threads::parallel(threads::cores() + SPARE_PROGRAMS, &programs, run) {
        sum += tally;
    }
    sum
}

/// Runs what the journal does not have of a program. The tally includes what is taken over.
fn resume(program: &mut Program, skips: &Path, journal: &Journal) -> Tally {
    let command_line = format!("{:?} {:?}", program.command.get_program(), Vec::from_iter(program.command.get_args()));
    let whole = journal.earlier.iter().find_map(|entry| match entry {
        Passed::Program { command_line: its, tests } if *its == command_line => Some(*tests),
        _ => None,
    });
    if let Some(passed) = whole {
        stdout::print(&format!("earlier  {}: passed\n", program.name));
        return Tally { passed, ..Tally::default() };
    }
    let done = Vec::from_iter(
        program.slow_tests.iter().filter(|test| journal.earlier.contains(&program.entry(test))).cloned(),
    );
    if !done.is_empty() {
        stdout::print(&format!("earlier  {}: {} passed\n", program.name, done.len()));
        program.command.args(done.iter().flat_map(|test| ["--skip", test]));
    }
    let tally = run_program(program, skips, journal);
    if program.slow_tests.is_empty() && tally.passes(false) {
        journal.record(&Passed::Program { command_line, tests: tally.passed });
    }
    Tally { passed: tally.passed + done.len(), ..tally }
}

/// The CPU time of a program and of all that it starts.
struct CpuClock {
    pid: u32,
    total: Duration,
}

impl CpuClock {
    /// The time since the last call. A descendant that outlives its parent takes its time with it.
    fn lap(&mut self) -> Duration {
        let lap = own_time::processor_time(self.pid).unwrap_or_default().saturating_sub(self.total);
        self.total += lap;
        lap
    }
}

/// Runs a program to its end, and also returns its CPU time. Each slow test is recorded as soon as it passes, and named
/// as soon as it fails. Each problem of a proof goes to `on_problem` as soon as it is found, and is not in the output.
fn follow(
    program: &mut Program,
    skips: &Path,
    journal: &Journal,
    mut on_problem: impl FnMut(&str),
) -> io::Result<(Output, Duration)> {
    program.command.envs(program.is_proof.then_some((announce::VARIABLE, "1")));
    program.command.env(SKIPS_ENV, skips).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = program.command.spawn()?;
    let lines = BufReader::new(child.stdout.take().expect("it is piped")).split(b'\n');
    let mut errors = child.stderr.take().expect("it is piped");
    let mut clock = CpuClock { pid: child.id(), total: Duration::ZERO };
    let times_each_test = env::var_os(THREADS_ENV).is_some_and(|threads| threads == "1");
    let mut printed = Vec::new();
    let mut stderr = Vec::new();
    thread::scope(|scope| {
        scope.spawn(|| errors.read_to_end(&mut stderr));
        // Only a test's first result counts, because the output of a failed test may quote that of another run.
        let mut running = program.slow_tests.clone();
        let mut skipped = 0;
        for line in lines.map_while(Result::ok) {
            if program.is_proof
                && let Some(problem) = announce::read(&line)
            {
                on_problem(&problem);
                continue;
            }
            printed.extend(line.iter().chain(b"\n"));
            let line = String::from_utf8_lossy(&line);
            let Some((test, result)) = line.strip_prefix("test ").and_then(|it| it.split_once(" ... ")) else {
                continue;
            };
            let Some(index) = running.iter().position(|name| name == test.trim()) else { continue };
            let test = running.swap_remove(index);
            if times_each_test {
                stdout::print(&format!("        {:>5} s of CPU  {}: {test}\n", clock.lap().as_secs(), program.name));
            }
            match result.trim() {
                "ok" => journal.record(&program.entry(&test)),
                "FAILED" if read_skips(skips).len() > skipped => skipped += 1,
                "FAILED" => stdout::print(&format!(
                    "         {}: {test} FAILS. Its output follows when the program ends.\n",
                    program.name
                )),
                _ => {}
            }
        }
    });
    // The system forgets a process once it has been waited for.
    clock.lap();
    Ok((Output { status: child.wait()?, stdout: printed, stderr }, clock.total))
}

/// Runs a program, and prints a line with its result. If it fails, the rest of its output is shown.
fn run_program(program: &mut Program, skips: &Path, journal: &Journal) -> Tally {
    let name = &program.name.clone();
    // An interrupted run may have had the same process id.
    let _ = fs::remove_file(skips);
    let begun = Instant::now();
    let mut has_problems = false;
    let print_problem = |problem: &str| {
        has_problems = true;
        // One write, because other programs are reported on at the same time.
        stdout::print(&format!("PROBLEM  {name}: {}\n", problem.trim_end()));
    };
    let (output, cpu_time) = match follow(program, skips, journal, print_problem) {
        Ok(ended) => ended,
        Err(error) => {
            stdout::print(&format!("{name} can't be started: {error}\n"));
            return Tally::failure(name);
        }
    };
    let times = format!("{:>5} s {:>5} s of CPU", begun.elapsed().as_secs(), cpu_time.as_secs());
    let text = String::from_utf8_lossy(&output.stdout);
    let tally = Tally::of_program(name, output.status.success(), &text, read_skips(skips));
    let _ = fs::remove_file(skips);
    if tally.failed > 0 {
        let errors = String::from_utf8_lossy(&output.stderr);
        let pointer =
            if has_problems { "Its problems are further up, in the lines that begin with PROBLEM.\n" } else { "" };
        stdout::print(&format!("\n{text}{errors}{pointer}{times}  {name} FAILS: {}\n\n", tally.counts()));
    } else if tally != Tally::default() {
        stdout::print(&format!("{times}  {name}: {}\n", tally.counts()));
    } else if let Some(last) = text.trim_end().lines().last().filter(|last| !last.starts_with("test result: ")) {
        // It is no test program, and ends with a summary of its own.
        stdout::print(&format!("{times}  {name}: {last}\n"));
    }
    tally
}

/// Reads the skipped tests from a file. There is none if no test was skipped.
fn read_skips(path: &Path) -> Vec<Skip> {
    let lines = fs::read_to_string(path).unwrap_or_default();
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
        let tally =
            run_all(vec![sh("failing", "exit 1"), passing(), missing, passing()], &scratch.0, &Journal::default());
        assert_eq!(tally.counts(), "4 passed, 2 failed, 0 skipped");
        assert_eq!(tally.failed_in, ["failing", "missing"]);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn the_cpu_time_of_a_program_includes_that_of_its_children() {
        let scratch = Scratch::new("cpu-time");
        // The system ends the loop after one second of CPU time, however busy the machine is.
        let script = "(ulimit -t 1; while :; do :; done); true";
        let mut program = Program::built("sh", Path::new("sh"), &scratch.0, &["-c", script]);
        let (_, cpu_time) = follow(&mut program, &scratch.path("skips"), &Journal::default(), |_| {}).unwrap();
        assert!(cpu_time > Duration::from_millis(500), "{cpu_time:?}");
    }

    #[test]
    #[ignore = "not a test: the next one starts it"]
    fn announces_a_problem() {
        // The test runner may have begun a line.
        stdout::print("\n");
        announce::problems("raft", &["it does not compile:\n  line 1".to_owned()]);
    }

    #[cfg(unix)]
    #[test]
    fn a_problem_is_passed_on_whole_and_once_while_its_proof_is_still_running() {
        let scratch = Scratch::new("announced");
        // The script ends with 1 only if the problem is passed on while it waits.
        let script = r#""$1" --ignored --exact ci::programs::tests::announces_a_problem
            for _ in $(seq 600); do [ -e passed_on ] && echo '1 problem' && exit 1; sleep 0.1; done"#;
        scratch.write("prove", script);
        let own = env::current_exe().unwrap();
        let mut program =
            Program::built("sh", Path::new("sh"), &scratch.0, &["prove", own.to_str().unwrap()]).proving();
        let mut problems = Vec::new();
        let on_problem = |problem: &str| {
            problems.push(problem.to_owned());
            scratch.write("passed_on", "");
        };
        let (output, _) = follow(&mut program, &scratch.path("skips"), &Journal::default(), on_problem).unwrap();
        assert_eq!(problems, ["raft: it does not compile:\n  line 1"]);
        assert_eq!(output.status.code(), Some(1));
        let rest = String::from_utf8(output.stdout).unwrap();
        assert!(rest.ends_with("\n1 problem\n") && !rest.contains("raft"), "{rest}");
    }

    #[cfg(unix)]
    #[test]
    fn only_a_proof_is_asked_for_its_problems() {
        let scratch = Scratch::new("asked");
        let script = format!("test -n \"${}\"", announce::VARIABLE);
        let sh = || Program::built("sh", Path::new("sh"), &scratch.0, &["-c", &script]);
        let is_asked = |mut program| {
            follow(&mut program, &scratch.path("skips"), &Journal::default(), |_| {}).unwrap().0.status.success()
        };
        assert!(is_asked(sh().proving()) && !is_asked(sh()));
    }

    #[cfg(unix)]
    #[test]
    fn a_second_run_repeats_only_what_has_not_passed() {
        let scratch = Scratch::new("resumed");
        let run = |slow_script: &str| {
            let sh = |script| Program::built("sh", Path::new("sh"), &scratch.0, &["-c", script, "sh"]);
            let slow = Program { slow_tests: ["a", "b", "c"].map(str::to_owned).into(), ..sh(slow_script) };
            let passing = sh("echo ran >>passing; echo 'test result: ok. 10 passed; 0 failed'");
            let programs = vec![slow, passing, sh("echo ran >>failing; exit 1")];
            run_all(programs, &scratch.0, &Journal::open(scratch.0.join("journal"))).counts()
        };
        run("echo 'test a   ... ok'; echo 'test b ... FAILED'; echo 'test b ... ok'; printf 'test c ... '; exit 130");
        assert_eq!(run("echo $* >slow; echo 'test result: ok. 2 passed; 0 failed'"), "13 passed, 1 failed, 0 skipped");
        let read = |file| fs::read_to_string(scratch.0.join(file)).unwrap();
        assert_eq!(["slow", "passing", "failing"].map(read), ["--skip a\n", "ran\n", "ran\nran\n"]);
    }

    #[test]
    fn of_a_real_test_program_a_passed_test_is_taken_over_and_a_skipped_one_runs_again() {
        let scratch = Scratch::new("real-resumed");
        let tests = ["ci::programs::tests::lacks_a_tool", "ci::tests::each_step_lasts_until_the_next_one_begins"];
        let args = [["--include-ignored", "--exact"], tests].concat();
        let journal = || Journal::open(scratch.0.join("journal"));
        for _ in 0..2 {
            let mut program = Program::built("own", &std::env::current_exe().unwrap(), Path::new("."), &args);
            program.slow_tests = tests.map(str::to_owned).into();
            let entry = program.entry(tests[1]);
            assert_eq!(run_all(vec![program], &scratch.0, &journal()).counts(), "1 passed, 0 failed, 1 skipped");
            assert_eq!(journal().earlier, [entry]);
        }
    }

    #[test]
    #[ignore = "not a test: the next one starts it"]
    fn lacks_a_tool() {
        testkit::skip("a tool", "install it");
    }

    #[test]
    fn a_test_that_lacks_a_tool_is_counted_as_skipped() {
        let scratch = Scratch::new("skips");
        let args = ["--ignored", "--exact", "ci::programs::tests::lacks_a_tool"];
        let program = Program::built("own", &std::env::current_exe().unwrap(), Path::new("."), &args);
        let tally = run_all(vec![program], &scratch.0, &Journal::default());
        assert_eq!(tally.last_line("ci"), "ci: 0 passed, 0 failed, 1 skipped. To run the skipped tests, install it\n");
        assert_eq!(tally.skipped[0].test, args[2]);
    }
}
