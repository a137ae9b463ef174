//! Runs the learner's code in processes of its own, as `grade` does, but without a jail and on every system.
//!
//! A check normally has all nodes of all its runs in one process. They would share a `static`, and it would survive their
//! crashes. So for code with a `static` that changes, the grading program is only the judge, and starts itself again for
//! each [worker](runtime::remote).
//!
//! A worker reads orders from its standard input. Its standard output has both its prints and its answers: an answer
//! follows [`MARK`] and its length.

mod pool;
mod worker;

use std::process::ExitCode;

use exercise::{Exercise, Named};
use runtime::serve::Service;

/// In a worker, this variable names the exercise that it serves.
const EXERCISE_ENV: &str = "FAULTLINES_WORKER";

/// In a worker, this variable has its limit on memory, in MiB.
const MEMORY_ENV: &str = "FAULTLINES_WORKER_MIB";

/// No text has this byte.
const MARK: u8 = 0xff;

/// Makes the exercise that the program knows by this name, with the code of `serve` in workers. In a worker, this serves
/// orders instead, and does not return.
pub fn isolate(name: &'static str, judged: fn() -> Exercise, serve: fn() -> Box<dyn Service>) -> Exercise {
    if std::env::var_os(EXERCISE_ENV).is_some() {
        worker::serve_and_exit(serve);
    }
    pool::serve(name);
    judged()
}

/// If this process was started as a worker, serves the exercise that it was started for. Returns only if it can't.
pub(crate) fn work_if_asked(exercises: &[Named]) -> Option<ExitCode> {
    let asked = std::env::var_os(EXERCISE_ENV)?;
    if let Some((_, make)) = exercises.iter().find(|(name, _)| asked == *name) {
        make();
    }
    Some(ExitCode::FAILURE)
}

/// Whether a list of ids, separated by commas, has this one.
pub const fn is_listed(list: Option<&str>, id: &str) -> bool {
    let Some(list) = list else { return false };
    let id = id.as_bytes();
    let mut rest = list.as_bytes();
    // How many bytes of the current entry equal those of `id`; more than it has if one differs.
    let mut equal = 0;
    while let [byte, others @ ..] = rest {
        equal = match *byte {
            b',' if equal == id.len() => return true,
            b',' => 0,
            byte if equal < id.len() && id[equal] == byte => equal + 1,
            _ => id.len() + 1,
        };
        rest = others;
    }
    equal == id.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_entry_is_listed() {
        let lists = ["raft", "paxos,raft", "raft,paxos", "raft_snapshot,draft,raf", ""];
        assert_eq!(lists.map(|list| is_listed(Some(list), "raft")), [true, true, true, false, false]);
        assert!(!is_listed(None, "raft"));
    }
}
