//! What you implement, and what a history is.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The most operations that may be in progress at once.
pub const MAX_AT_ONCE: usize = 7;

/// The most operations that a history may have.
pub const MAX_OPERATIONS: usize = 600;

/// The maximum length of a history in which [`MAX_AT_ONCE`] operations may be in progress at once.
pub const MAX_OPERATIONS_IF_WIDE: usize = 60;

/// The most operations that may be in progress at once in a history of more than [`MAX_OPERATIONS_IF_WIDE`] operations.
/// With more overlap, a history of the maximum length could take a correct but slow checker several seconds.
pub const MAX_AT_ONCE_IF_LONG: usize = 4;

/// The number of steps that every history gets, however small it is.
pub const MIN_STEPS: u64 = 100_000;

// ANCHOR: history
/// What a client asks of the register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Action {
    /// Return the value of the register.
    Read,
    /// Set the register to this value.
    Write(u32),
    /// Compare and set: if the register holds `from`, set it to `to`; otherwise leave it as it is.
    Cas {
        /// The value that the register must hold.
        from: u32,
        /// The new value.
        to: u32,
    },
}

/// The result of an operation. Its kind matches the action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// The result of a read: the value of the register. At first the register is empty, `None`.
    Value(Option<u32>),
    /// The result of a write.
    Written,
    /// The result of a compare-and-set: whether the register held `from`, and so whether it now holds `to`.
    Swapped(bool),
}

/// An operation's return.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Return {
    /// When the operation returned.
    pub at: u64,
    /// The result of the operation.
    pub outcome: Outcome,
}

/// One operation of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Operation {
    /// The client that called the operation. A client calls its next operation strictly after its previous one has
    /// returned, so it makes no more calls after one that never returns. There may be as many clients as operations.
    pub client: u16,
    /// What the client asked for.
    pub action: Action,
    /// When the operation was called. Times only show the order of events: they may start at any value and have no
    /// unit.
    pub called: u64,
    /// The operation's return, which is later than its call. `None` if it never returned: then it is *pending*.
    pub returned: Option<Return>,
}
// ANCHOR_END: history

// ANCHOR: checker
/// The verdict on a history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// The history is linearizable, and this order proves it. The order lists operations by their indices in the
    /// history, earliest first.
    Linearizable(Vec<usize>),
    /// No order explains the history.
    NotLinearizable,
}

/// A checker of histories of one register. Each stage's promises must also hold in all later stages.
///
/// # Stage 1: One after another
///
/// Every operation has returned before the next one is called.
///
/// An order *explains* a history if running the operations one by one in that order would give each operation the
/// result that it has in the history. The register is empty at first.
///
/// - **The verdict is right.** A history is linearizable if some order explains it. An empty history is linearizable.
///
/// # Stage 2: Try every order
///
/// Operations may overlap. Up to [`MAX_AT_ONCE`] are in progress at once, and values may repeat.
///
/// - **An order respects real time.** If an operation returned before another was called, it must come first in the
///   order. Otherwise they may come in either order.
/// - **The verdict is right,** whichever of these orders explains the history (Herlihy and Wing 1990).
///
/// # Stage 3: Pending operations
///
/// An operation may never return. A return and a call may happen at the same time.
///
/// - **A pending operation may take effect, or not.** An order must contain each operation that returned exactly once.
///   It may also contain any of the pending operations, each at most once. A pending operation may return anything.
/// - **Equal times count as overlapping.** If a return and a call happen at the same time, the two operations may come
///   in either order.
///
/// # Stage 4: Remember
///
/// Histories have dozens of operations. Values, times and client ids may be any numbers of their types.
///
/// - **The order is a proof.** The order in [`Verdict::Linearizable`] must explain the history.
/// - **Work costs steps.** [Take](Steps::take) a step before each test of whether an operation can come next. An order
///   that you return must have cost at least one step for each operation that returned.
/// - **The steps are enough.** A call that must give a verdict gets at least [`MIN_STEPS`] steps. For the histories
///   that the checks use, that is plenty if a checker never visits the same search state twice.
///
/// # Stage 5: Long histories
///
/// A history has up to [`MAX_OPERATIONS`] operations, and one of them may last for the whole history. If it has more
/// than [`MAX_OPERATIONS_IF_WIDE`] operations, at most [`MAX_AT_ONCE_IF_LONG`] are in progress at once.
///
/// - **The steps are still enough.**
/// - **The checker never guesses.** Some calls get fewer steps than promised. Such a call may return [`OutOfSteps`],
///   but must never return a wrong verdict.
///
/// # Fine print
///
/// 1. **Steps.** You get `2 * n * c * 2^c` steps, and at least [`MIN_STEPS`]. Here `n` is the number of operations in
///    the history, and `c` is the greatest number of them that are in progress at once. From stage 4 on, some calls get
///    fewer, and may then return [`OutOfSteps`]. A step pays for trying one operation with one value in the register.
/// 2. **In progress.** A pending operation is in progress forever.
/// 3. **Several histories.** One checker is asked about up to 4 histories. It must not keep any state between them.
/// 4. **Harder histories.** The formula for the steps leaves out how many values the register may hold. So one can
///    construct a history within the limits that needs more steps than it gets. The checks use no such history.
pub trait Checker: Send + Sync + 'static {
    /// Creates a checker.
    fn new() -> Self
    where
        Self: Sized;

    /// Judges a history, whose operations are in the order of their calls.
    ///
    /// # Errors
    ///
    /// The steps ran out, so there is no verdict.
    fn check(&self, history: Vec<Operation>, steps: &mut Steps) -> Result<Verdict, OutOfSteps>;
}
// ANCHOR_END: checker

/// A checker's budget of steps.
#[derive(Debug)]
pub struct Steps {
    taken: u64,
    most: u64,
}

impl Steps {
    /// A budget of this many steps. Only the harness can create one, so a checker can't give itself more.
    pub(super) fn up_to(most: u64) -> Self {
        Steps { taken: 0, most }
    }

    /// Takes one step.
    ///
    /// # Errors
    ///
    /// No step was left.
    pub fn take(&mut self) -> Result<(), OutOfSteps> {
        if self.taken == self.most {
            return Err(OutOfSteps);
        }
        self.taken += 1;
        sim::heartbeat::advance();
        Ok(())
    }

    /// How many steps were taken.
    pub fn taken(&self) -> u64 {
        self.taken
    }
}

/// The steps ran out before the checker reached a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutOfSteps;

impl fmt::Display for OutOfSteps {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("the steps ran out before there was a verdict")
    }
}

impl std::error::Error for OutOfSteps {}

impl fmt::Display for Operation {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.action {
            Action::Read => out.write_str("read")?,
            Action::Write(value) => write!(out, "write {value}")?,
            Action::Cas { from, to } => write!(out, "cas {from} to {to}")?,
        }
        match self.returned.map(|returned| returned.outcome) {
            None | Some(Outcome::Written) => Ok(()),
            Some(Outcome::Value(None)) => out.write_str(" → nil"),
            Some(Outcome::Value(Some(value))) => write!(out, " → {value}"),
            Some(Outcome::Swapped(true)) => out.write_str(" → ok"),
            Some(Outcome::Swapped(false)) => out.write_str(" → failed"),
        }
    }
}
