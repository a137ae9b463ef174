//! The input of a linearizability checker, which is a history of operations on a register, and the sequential
//! specification of that register.

use std::fmt;

use explore::shrink::shorter_lists;

use super::drawing;
use crate::linearizability::contract::{Action, Operation, Outcome};

/// The most operations of a short history.
pub const MAX_SHORT: usize = 20;

/// A history, in the order of its calls.
#[derive(Clone, Debug, PartialEq)]
pub struct History(pub Vec<Operation>);

impl fmt::Display for History {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&drawing::draw(&self.0))
    }
}

impl History {
    /// Sorts the operations and assigns them to as few clients as possible. If one is called just when another returns,
    /// they belong to different clients.
    pub fn of(mut operations: Vec<Operation>) -> Self {
        operations.sort_by_key(|operation| operation.called);
        // When each client is free again; a client whose operation is pending never is.
        let mut free: Vec<Option<u64>> = Vec::new();
        for operation in &mut operations {
            let until = operation.returned.map(|returned| returned.at);
            let client = free.iter().position(|free| free.is_some_and(|at| at < operation.called));
            let client = client.unwrap_or_else(|| {
                free.push(None);
                free.len() - 1
            });
            free[client] = until;
            operation.client = client as u16 + 1;
        }
        History(operations)
    }

    /// The greatest number of operations that are in progress at once.
    pub fn width(&self) -> usize {
        let mut open: Vec<&Operation> = Vec::new();
        let at_its_call = self.0.iter().map(|operation| {
            open.retain(|other| other.returned.is_none_or(|returned| operation.called <= returned.at));
            open.push(operation);
            open.len()
        });
        at_its_call.max().unwrap_or(0)
    }

    /// The histories that shrinking tries, each with fewer operations. A long one has none, because each takes a search.
    pub fn simpler(&self) -> Vec<History> {
        if self.0.len() > MAX_SHORT {
            return Vec::new();
        }
        shorter_lists(&self.0).into_iter().map(History).collect()
    }

    /// About how many steps a full search may take: `n * c * 2^c` in the contract's words.
    pub fn effort(&self) -> u64 {
        let width = self.width();
        ((self.0.len() * width) as u64) << width
    }
}

/// A history, and what the same checker is asked about first.
#[derive(Clone, Debug)]
pub struct Case {
    /// The history whose verdict is checked.
    pub history: History,
    /// Earlier histories, each with its number of steps if it gets too few.
    pub before: Vec<(History, Option<u64>)>,
}

impl Case {
    /// The cases that shrinking tries. Their earlier histories stay as they are.
    pub fn simpler(&self) -> Vec<Case> {
        self.history.simpler().into_iter().map(|history| Case { history, before: self.before.clone() }).collect()
    }
}

impl fmt::Display for Case {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.history.fmt(out)?;
        self.before.iter().rev().try_for_each(|(before, steps)| {
            let steps = steps.map_or_else(String::new, |steps| format!(", with a step limit of {steps},"));
            write!(out, "\nand before that, the same checker was asked{steps} about {before}")
        })
    }
}

/// The result of an action while the register holds `value`.
pub fn outcome(action: Action, value: Option<u32>) -> Outcome {
    match action {
        Action::Read => Outcome::Value(value),
        Action::Write(_) => Outcome::Written,
        Action::Cas { from, .. } => Outcome::Swapped(value == Some(from)),
    }
}

/// The value of the register after an action, if it held `value` before.
pub fn after_effect(action: Action, value: Option<u32>) -> Option<u32> {
    match action {
        Action::Write(written) => Some(written),
        Action::Cas { from, to } if value == Some(from) => Some(to),
        Action::Cas { .. } | Action::Read => value,
    }
}
