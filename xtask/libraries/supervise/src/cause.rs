//! Why a grading process ended early, in helpful words.
//!
//! An exit status alone tells a learner nothing. Together with the last output on standard error it usually tells what
//! their code did; where it does not, the message says what is known and no more. Nothing in these texts differs
//! between two runs of the same code.

use std::process::ExitStatus;

use course::Budget;
use report::CheckStatus;

/// How a process ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// It did everything asked for.
    Done,
    /// It ended by itself, too early.
    Died(ExitStatus),
    /// Killed: it has not given control back within the time limit.
    Hang,
    /// Killed: it gave signs of life, but its run did not advance.
    Slow,
    /// Killed: all checks together have used up the time that the job has.
    OutOfTime,
    /// Killed: it gave no sign of life, but it also got hardly any processor time.
    Starved,
    /// Killed: it printed too much, or did nothing but print.
    Flood,
    /// Killed: it closed its output and went on.
    Mute,
}

/// The message for checks that were never started.
pub const NOT_RUN: &str = "Not run: other checks of this exercise hang and have used up its time. Fix those first, or name this check to \
     run it alone.";

/// The message for checks that had no verdict when their job ran out of time.
pub const OUT_OF_TIME: &str = "No verdict: the time for this exercise was used up.";

/// What a story has in place of its diagram, if the process ended or was ended while it was drawing.
pub const NOT_DRAWN: &str = "(No diagram and no page: this run could not be drawn. The verdict stands.)";

/// Why a loop that would end in the real world does not end here.
const NO_WAIT: &str =
    "Simulated time passes only while your code waits, so a loop that never waits never reaches its deadline.";

/// The message for checks that the program does not know.
pub const UNKNOWN_CHECK: &str = "The grading program knows no check of this name, although its exercise.toml lists it. \
     That is a fault of the course, not of your code: `git status` shows whether a file of the course was changed.";

/// What the standard library says when a panic may not unwind.
const PANIC_IN_PANIC: [&str; 4] =
    ["panic in a destructor", "panicked while processing panic", "non-unwinding panic", "cannot unwind"];

/// How much of the last output is looked at for a cause, in bytes.
const LAST_OUTPUT_BYTES: usize = 2048;

/// Adds a line to the last output, and drops the oldest part.
pub fn append_output(last_output: &mut String, line: &str) {
    let tail = (0..=line.len()).find(|at| line.len() - at <= LAST_OUTPUT_BYTES && line.is_char_boundary(*at));
    last_output.push_str(&line[tail.unwrap_or(line.len())..]);
    last_output.push('\n');
    let surplus = last_output.len().saturating_sub(LAST_OUTPUT_BYTES * 2);
    if surplus > 0 {
        let cut = (surplus..=last_output.len()).find(|at| last_output.is_char_boundary(*at));
        last_output.drain(..cut.unwrap_or(surplus));
    }
}

/// What has ended a process, in half a sentence, if the cause may not be the learner's code. `reported` is what the process
/// itself has reported. With `uses_workers`, the learner's code is in other processes.
pub fn machine_failure(end: &End, last_output: &str, reported: Option<&str>, uses_workers: bool) -> Option<String> {
    if let Some(reported) = reported {
        return Some(reported.to_owned());
    }
    match end {
        End::Starved => Some("for ten minutes the machine gave the check hardly any processor time".to_owned()),
        End::Died(status) => match signal(*status) {
            Some(number) if FROM_OUTSIDE.contains(&number) => Some(format!(
                "signal {number} ended the process; somebody may have sent it by hand, or the system may have run out \
                 of memory"
            )),
            None if windows_status(*status) == Some(STATUS_CONTROL_C_EXIT) => {
                Some("Ctrl-C, or the closing of its console, ended the process".to_owned())
            }
            // The answers of a learner's code can exhaust the judge's memory or stack, but can't end it in any other
            // way.
            _ if uses_workers && !is_exhausted(*status, last_output) => {
                let last = last_line(last_output).unwrap_or("without a word");
                Some(format!("the grading program has ended ({status}): {last}"))
            }
            _ => None,
        },
        End::Done | End::OutOfTime | End::Hang | End::Slow | End::Flood | End::Mute => None,
    }
}

/// What has happened to a program that has ended, or was ended, before its first frame, in half a sentence.
pub(super) fn silent_start(end: &End, last_output: &str) -> String {
    let what = match (end, last_line(last_output)) {
        (End::Died(status), Some(line)) => format!("ended before its first check ({status}: {line})"),
        (End::Died(status), None) => format!("ended before its first check ({status})"),
        _ => "did not get as far as its first check".to_owned(),
    };
    format!("the grading program {what}; a virus scanner or a lack of memory may be why")
}

fn last_line(output: &str) -> Option<&str> {
    output.lines().rev().find(|line| !line.trim().is_empty())
}

/// Signals that no process gets by a mistake of its own: SIGHUP, SIGINT, SIGKILL, SIGTERM.
const FROM_OUTSIDE: [i32; 4] = [1, 2, 9, 15];

/// Whether the process ran out of stack or memory.
fn is_exhausted(status: ExitStatus, last_output: &str) -> bool {
    overflowed(status, last_output) || last_output.contains(OUT_OF_MEMORY)
}

fn overflowed(status: ExitStatus, last_output: &str) -> bool {
    last_output.contains("has overflowed its stack") || windows_status(status) == Some(STATUS_STACK_OVERFLOW)
}

/// What the standard library says before it aborts.
const OUT_OF_MEMORY: &str = "memory allocation of";

/// The verdict for the check that was running, and its message. `between` is true if no check was running: then the
/// next one gets the verdict.
///
/// # Panics
/// For [`End::Done`], [`End::OutOfTime`] and [`End::Slow`], which lead to no verdict, and for what is a [`machine_failure`].
pub fn explain(end: &End, last_output: &str, budget: &Budget, between: bool) -> (CheckStatus, String) {
    let (status, mut message) = match end {
        End::Done | End::OutOfTime | End::Slow | End::Starved => {
            unreachable!("there is nothing to explain, or nothing that the code has done")
        }
        End::Hang => (CheckStatus::TimedOut, hang(budget)),
        End::Flood => (CheckStatus::Aborted, flood(budget)),
        End::Mute => (CheckStatus::Aborted, "The process closed its output and went on.".to_owned()),
        End::Died(status) => (CheckStatus::Aborted, died(*status, last_output, budget)),
    };
    if between {
        message.push_str(
            " It happened while no check was running: look for threads or detached work that outlive the call that \
             started them.",
        );
    }
    (status, message)
}

pub(super) fn hang(budget: &Budget) -> String {
    format!(
        "Your code did not give control back for {} ms, in a run that takes a few milliseconds. The usual reasons: \
         a loop whose condition never changes (or, in async code, that never awaits), a blocking call such as \
         std::thread::sleep or a blocking channel's recv, or a std lock taken twice, where the second waits for the \
         first. {NO_WAIT}",
        budget.schedule_ms
    )
}

/// The message for a check that was given up, because its run did not advance.
pub(super) fn standstill(budget: &Budget) -> String {
    format!(
        "Stopped without a verdict: your code was busy for {} ms at one point of a run, and the run did not advance. \
         Look for a loop whose condition never changes, code that tries again or sends again without waiting, \
         std::thread::sleep, or work that grows with everything that has happened so far.",
        budget.schedule_ms * u64::from(super::SLOW_RUN_FACTOR)
    )
}

fn flood(budget: &Budget) -> String {
    format!(
        "The process kept printing and was stopped; a check may print {} KiB. Is there a println!, a dbg! or a \
         failing retry in an endless loop?",
        budget.output_kib
    )
}

fn died(status: ExitStatus, last_output: &str, budget: &Budget) -> String {
    if overflowed(status, last_output) {
        return "The stack overflowed and the process was aborted. The usual reason is a function that calls itself \
                without end; a very large array in a local variable is another."
            .to_owned();
    }
    if last_output.contains(OUT_OF_MEMORY) {
        return format!(
            "The code asked for more than the {} MiB a check may use, and the process was aborted. The usual \
             reasons: a loop that tries again or sends without waiting (the record of the run counts too), a \
             collection that only grows, or a length that is trusted before it is checked. {NO_WAIT}",
            budget.memory_mib
        );
    }
    if PANIC_IN_PANIC.iter().any(|sign| last_output.contains(sign)) {
        return "A panic happened where unwinding is not allowed, so the process was aborted. The usual reason is a Drop \
             that panics during another panic: fix the first of the two."
            .to_owned();
    }
    if let Some(message) = windows_status(status).and_then(by_windows_status) {
        return message;
    }
    match (signal(status), status.code()) {
        (Some(number), _) => by_signal(number),
        (None, Some(code)) => format!(
            "The process ended with exit status {code} in the middle of the check. Something called \
             std::process::exit; return an error instead."
        ),
        (None, None) => "The process ended in the middle of the check.".to_owned(),
    }
}

// The likely reasons for a crash.
const ILLEGAL_INSTRUCTION: &str = "an abort inside a library";
const ABORT: &str = "a call of std::process::abort, or a panic that may not unwind";
const BAD_ADDRESS: &str = "unsafe code, or a stack that overflowed";

fn by_signal(number: i32) -> String {
    let (name, likely) = match number {
        4 => ("SIGILL", ILLEGAL_INSTRUCTION),
        6 => ("SIGABRT", ABORT),
        11 => ("SIGSEGV", BAD_ADDRESS),
        _ => return format!("Signal {number} ended the process in the middle of the check."),
    };
    format!("{name} ended the process in the middle of the check. The likely reason: {likely}.")
}

#[cfg(unix)]
fn signal(status: ExitStatus) -> Option<i32> {
    std::os::unix::process::ExitStatusExt::signal(&status)
}

/// Other systems know no signals; there an abort is an exit code.
#[cfg(not(unix))]
fn signal(_status: ExitStatus) -> Option<i32> {
    None
}

const STATUS_STACK_OVERFLOW: u32 = 0xC000_00FD;
const STATUS_CONTROL_C_EXIT: u32 = 0xC000_013A;

/// The exit code as Windows writes it. There a crash is reported as an exit code, which is an `NTSTATUS`.
fn windows_status(status: ExitStatus) -> Option<u32> {
    status.code().filter(|_| cfg!(windows)).map(i32::cast_unsigned)
}

/// The message for a crash on Windows; `None` for an exit code that a program has chosen.
fn by_windows_status(status: u32) -> Option<String> {
    let (name, likely) = match status {
        0xC000_0005 => ("An access violation", BAD_ADDRESS),
        0xC000_001D => ("An illegal instruction", ILLEGAL_INSTRUCTION),
        // STATUS_STACK_BUFFER_OVERRUN is the status of every abort, whatever its name says.
        0xC000_0409 => ("An abort", ABORT),
        0x8000_0001..=0x8000_0004 | 0xC000_0000..=0xC000_FFFF => {
            return Some(format!("Windows ended the process in the middle of the check, with status {status:#010X}."));
        }
        _ => return None,
    };
    Some(format!("{name} ({status:#010X}) ended the process in the middle of the check. The likely reason: {likely}."))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn last_words_forget_the_beginning_and_keep_the_end() {
        let mut words = String::new();
        (0..10_000).for_each(|_| append_output(&mut words, "äöü"));
        append_output(&mut words, "memory allocation of 5 bytes failed");
        assert!(words.len() <= LAST_OUTPUT_BYTES * 2);
        assert!(words.ends_with("bytes failed\n"));
    }

    #[test]
    fn a_loop_that_does_not_wait_is_named_however_it_ends() {
        let budget = course::samples::course().budget;
        let reported = |end: End, last_output| explain(&end, last_output, &budget, false).1;
        let out_of_memory = reported(End::Died(ExitStatus::default()), "memory allocation of 64 bytes failed");
        assert!(out_of_memory.contains("without waiting") && out_of_memory.contains("collection"), "{out_of_memory}");
        assert!(standstill(&budget).contains("without waiting"));
        assert!(reported(End::Hang, "").contains("never waits"));
    }

    #[test]
    fn a_crash_on_windows_is_not_taken_for_a_call_of_exit() {
        let abort = by_windows_status(0xC000_0409).unwrap();
        assert!(abort.contains("0xC0000409") && abort.contains("std::process::abort"), "{abort}");
        assert!(by_windows_status(0xC000_0005).unwrap().contains("access violation"));
        assert!(by_windows_status(0xC000_0374).unwrap().contains("0xC0000374"));
        for chosen in [0, 3, 101, -1] {
            assert_eq!(by_windows_status(i32::cast_unsigned(chosen)), None);
        }
    }

    #[test]
    fn one_endless_line_is_remembered_by_its_end() {
        let mut words = String::new();
        append_output(&mut words, &format!("{}end", "ä".repeat(100_000)));
        assert!(words.len() <= LAST_OUTPUT_BYTES + 1 && words.ends_with("end\n"));
    }
}
