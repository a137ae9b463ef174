//! **A counter that lags.** [`contract`] says what you implement, and `table` says what is checked.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, promise, runs};
use harness::processes::Nodes;
use harness::processes::evidence::{DUPLICATED, LOST};

pub use contract::{Add, CATCH_UP_MS, Counter, MAX_NODES};
use world::Counting;

harness::node_exercise! {
    workload: Counting,
    node: N,
    view: N::total,
    exercise: assemble,
    for<N> where N: Counter
}

/// The types of a schedule's requests, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::Add;
}

fn assemble(nodes: Nodes<Counting>) -> Exercise {
    Exercise::from_node_table("ch00", "my_exercise", nodes, table(), world::playground())
}

/// Every check, with its rule, the evidence that it needs, and its scenarios.
#[rustfmt::skip]
fn table() -> Table<Counting> {
    vec![
        promise("no_node_counts_too_much", rules::not_too_much, &[rules::COUNTED, DUPLICATED])
            .invariant()
            .random("bad_network", runs(20), scenarios::bad_network),

        promise("all_nodes_catch_up", rules::catch_up, &[rules::COUNTED, LOST])
            .random("bad_network", runs(20), scenarios::bad_network),
    ]
}
