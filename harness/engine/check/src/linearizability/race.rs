//! Runs the searches for a linearization of each key round-robin, with doubling budgets, because a single key without
//! one decides the verdict.

use super::search::{Progress, Search};
use crate::history::{History, OperationId};
use crate::model::Model;

/// The limits at which a search gives up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The most steps. A step is one operation tried in one state; a million take a fraction of a second.
    pub steps: u64,
    /// The most memory that all searches of a check may hold together, by their own high estimate.
    pub memory_bytes: usize,
}

impl Default for Limits {
    /// 5 million steps, 160 MB.
    fn default() -> Self {
        Limits { steps: 5_000_000, memory_bytes: 160 << 20 }
    }
}

/// How a race of the keys ended.
pub(super) enum Race {
    /// Every key has an order.
    Linearizable(Vec<Vec<OperationId>>),
    /// A key has no order. It does have one up to the moment number `reached`.
    Violated { key: usize, reached: usize },
    /// No violation was found within the limits, and not every key has an order yet.
    Undecided { steps: u64 },
}

/// Searches all keys in turns, up to the moment number `end`, until one of them has no order.
pub(super) fn race<M: Model>(
    model: &M,
    history: &History<M::Input, M::Output>,
    keys: &[Vec<OperationId>],
    end: usize,
    limits: Limits,
) -> Race {
    const FIRST_TURN_STEPS: u64 = 2_000;
    let mut searches: Vec<_> = keys.iter().map(|key| Some(Search::new(model, history, key, end))).collect();
    let mut orders = vec![None; keys.len()];
    let mut steps = 0;
    let mut steps_per_turn = FIRST_TURN_STEPS;
    while searches.iter().any(Option::is_some) && steps < limits.steps {
        for key in 0..keys.len() {
            let total_bytes: usize = searches.iter().flatten().map(Search::bytes).sum();
            let Some(search) = &mut searches[key] else { continue };
            let before = search.steps();
            let memory_bytes = (limits.memory_bytes + search.bytes()).saturating_sub(total_bytes);
            let progress = search.run(steps_per_turn.min(limits.steps.saturating_sub(steps)), memory_bytes);
            steps += search.steps() - before;
            match progress {
                Progress::OutOfSteps => {}
                Progress::None => return Race::Violated { key, reached: search.reached() },
                Progress::Found => {
                    orders[key] = Some(search.order());
                    searches[key] = None;
                }
                // The other searches may still find a violation. The search that holds the most memory makes room for
                // them.
                Progress::OutOfMemory => {
                    let largest = searches.iter_mut().max_by_key(|search| search.as_ref().map_or(0, Search::bytes));
                    *largest.expect("the search that ran is one of them") = None;
                }
            }
        }
        steps_per_turn *= 2;
    }
    match orders.into_iter().collect() {
        Some(orders) => Race::Linearizable(orders),
        None => Race::Undecided { steps },
    }
}
