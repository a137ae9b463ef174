//! The exit statuses of `cargo xtask grade`.

/// How a command ends, as its exit status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// Everything is graded, whatever the scores.
    Graded = 0,
    /// Something could not be graded, which says nothing about the submission.
    NotGraded = 1,
    /// The command can't run as given.
    UsageError = 2,
}
