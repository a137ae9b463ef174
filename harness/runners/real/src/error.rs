//! Why a run ends early.

/// Why a run ends early, in words that say what to do.
#[derive(Debug)]
pub enum RunError {
    /// The code under test has failed.
    Code(String),
    /// The command was wrong, or the machine has a problem.
    Setup(String),
}
