//! The common type for the violations that the checkers of this crate find.

use std::fmt;

/// A rule that is broken, and the observations that break it. Observations are identified by their indices in the slice
/// that the checker was given, so that the caller can point at them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Violation {
    /// The rule.
    pub rule: Rule,
    /// The observation that breaks the rule: the first one after which the history can no longer be right.
    pub at: usize,
    /// The earlier observation that it contradicts.
    pub against: usize,
}

/// A rule that must hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    /// Logs that have an entry with the same index and term are the same up to that entry.
    LogMatching {
        /// The index at which they differ.
        index: u64,
    },
    /// A message is delivered only after all messages that could have influenced it.
    CausalOrder,
    /// Once all messages have arrived, all replicas are in the same state.
    Convergence,
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rule = match self {
            Rule::LogMatching { index } => {
                return write!(
                    f,
                    "logs with an entry of the same index and term are the same up to there (index {index})"
                );
            }
            Rule::CausalOrder => "a message is delivered only after all messages that could have influenced it",
            Rule::Convergence => "once all messages have arrived, all replicas are in the same state",
        };
        f.write_str(rule)
    }
}

impl Violation {
    pub(crate) fn new(rule: Rule, at: usize, against: usize) -> Self {
        Violation { rule, at, against }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: observation {} contradicts observation {}", self.rule, self.at, self.against)
    }
}

impl std::error::Error for Violation {}
