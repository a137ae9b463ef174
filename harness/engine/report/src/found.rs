//! Failing runs that an ordinary check would not make again, such as those of a deep check.
//!
//! `cargo xtask` keeps them in a file for each exercise, and the grading program makes them after the usual runs of
//! their check. Each line is one [`FoundRun`] as JSON, so a damaged line costs only that run.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::ungraded::{Access, RegisterHistory, RegisterOperation, Request, Response};

/// A run in which the learner's code has failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundRun {
    /// The check that it counts for.
    pub check: String,
    /// How to make it again.
    pub rerun: Rerun,
    /// The fingerprints of the sources with which that check has failed since.
    pub failed_sources: BTreeSet<String>,
    /// Whether a later source has passed it.
    pub is_fixed: bool,
}

/// The ways to make a failing run again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Rerun {
    /// The run of this token, and the whole schedule from which it was shrunk.
    Token(String),
    /// The whole check, for a failure without a token, such as a stack overflow.
    Check {
        /// Its seed.
        seed: u64,
        /// Whether it is deep.
        deep: bool,
    },
    /// A request that follows a pass, and whose response has shown a [`breach`].
    Ungraded(Request),
}

impl FoundRun {
    /// Whether a check of the source with this fingerprint makes the run. After a fix it does not, unless the learner
    /// goes back to code that has failed.
    pub fn is_due(&self, source: &str) -> bool {
        !self.is_fixed || self.failed_sources.contains(source)
    }

    /// Its line in a file.
    pub fn to_line(&self) -> String {
        serde_json::to_string(self).expect("a run has only string keys") + "\n"
    }
}

/// The run in each line of a file; `None` for a line that is damaged.
pub fn parse(text: &str) -> impl Iterator<Item = Option<FoundRun>> {
    text.lines().filter(|line| !line.trim().is_empty()).map(|line| serde_json::from_str(line).ok())
}

/// The message of a failure, if this response to a request shows that the code has broken its contract.
pub fn breach(request: &Request, response: &Response) -> Option<String> {
    match (request, response) {
        (Request::Histories, Response::Histories(histories)) => {
            let history = histories.iter().find(|history| !history.is_linearizable)?;
            let happened = "During a slow write, a read found the register empty after the value had been seen.";
            Some(format!("{happened} This history is not linearizable:\n{}", describe(history)))
        }
        (Request::Verdicts(histories), Response::Verdicts(verdicts)) => {
            let mut judged = histories.iter().zip(verdicts);
            let (history, verdict) = judged.find(|(history, verdict)| **verdict != Some(history.is_linearizable))?;
            let happened = match verdict {
                Some(true) => "accepts this history, which is not linearizable",
                Some(false) => "rejects this history, which is linearizable",
                None => "runs out of steps on this history",
            };
            Some(format!("Your checker {happened}:\n{}", describe(history)))
        }
        _ => None,
    }
}

/// A line for each operation.
fn describe(history: &RegisterHistory) -> String {
    let line = |&RegisterOperation { client, access, called_us, returned_us }: &RegisterOperation| {
        let what = match access {
            Access::Write(value) => format!("writes {value}"),
            Access::Read(Some(value)) => format!("reads {value}"),
            Access::Read(None) => "reads nil".to_owned(),
        };
        format!("  client {client} {what}, from {called_us} to {returned_us} µs")
    };
    Vec::from_iter(history.operations.iter().map(line)).join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_damaged_line_costs_only_its_own_run() {
        let rerun = Rerun::Check { seed: 7, deep: true };
        let run = FoundRun { check: "a".to_owned(), rerun, failed_sources: BTreeSet::new(), is_fixed: false };
        let text = format!("{{\"check\n\n{}", run.to_line());
        assert_eq!(Vec::from_iter(parse(&text)), [None, Some(run)]);
    }

    #[test]
    fn a_stale_read_and_a_wrong_or_missing_verdict_are_breaches() {
        let history = |is_linearizable| vec![RegisterHistory { operations: Vec::new(), is_linearizable }];
        let of_register = |is_right| breach(&Request::Histories, &Response::Histories(history(is_right))).is_some();
        assert_eq!([true, false].map(of_register), [false, true]);
        let request = Request::Verdicts(history(false));
        let of_checker = |verdict| breach(&request, &Response::Verdicts(vec![verdict])).is_some();
        assert_eq!([Some(false), Some(true), None].map(of_checker), [false, true, true]);
    }
}
