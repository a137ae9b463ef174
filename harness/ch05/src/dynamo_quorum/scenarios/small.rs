//! Small clusters for the model checker, which explores all their runs within some bounds. Each has the three homes of
//! one key, and one other node.
//!
//! The requests of a search are fixed before it begins, so its puts carry no context.
//!
//! The term *home* is defined in `dynamo_quorum/mod.rs`.

use harness::simulation::n;
use search::{About, At, Bounds, Poll, Recovery, SmallCluster};

use crate::dynamo_quorum::contract::{Config, DELAY_MS, Operation, PROMPT_MS, REPAIR_MS, Request, RequestId};
use crate::dynamo_quorum::rules::LAST;
use crate::dynamo_quorum::world::Storing;

/// The node that is not a home.
const STAND_IN: At = At::Node(3);
const FIRST_HOME: At = At::Node(0);

// The same nodes, as bits in the set of nodes that may crash.
const STAND_IN_BIT: u8 = 1 << 3;
const FIRST_HOME_BIT: u8 = 1;

const MAX_STATES: usize = 2_000;

/// These nodes get puts, one after another. The value of each put is its id.
/// A quiet period follows, and after the time for repairs the last home is asked for the key.
fn small(asked: &[At], bounds: Bounds) -> SmallCluster<Storing> {
    let put = |id| Request { id: RequestId(id), key: 0, operation: Operation::Put { value: id.into(), after: None } };
    let requests = (1..).zip(asked).map(|(id, at)| (*at, put(id))).collect();
    let configs = vec![Config { homes: vec![[n(1), n(2), n(3)]] }; 4];
    SmallCluster {
        polls: vec![Poll {
            after_ms: REPAIR_MS,
            node: 2,
            request: Request { id: LAST, key: 0, operation: Operation::Get },
        }],
        roles: &["(home)"; 3],
        ..SmallCluster::new(configs, requests, bounds.with_max_delay_ms(DELAY_MS))
    }
    .with_recovery(Recovery { within_ms: REPAIR_MS + PROMPT_MS, request: None })
}

/// Three puts, with any partitions between them. Finds handoffs that lose or overwrite a value.
pub fn partitions() -> SmallCluster<Storing> {
    let max_other_faults = 0;
    small(&[STAND_IN, FIRST_HOME, STAND_IN], Bounds::of(About::Partitions, max_other_faults, MAX_STATES))
}

/// A node crashes between any two effects of two puts.
/// Finds a version number that is sent before it is synced, and so is used twice.
pub fn crashes() -> SmallCluster<Storing> {
    let max_faults = 1;
    let bounds = Bounds::of(About::Crashes, max_faults, MAX_STATES).with_crashing_nodes(STAND_IN_BIT | FIRST_HOME_BIT);
    small(&[STAND_IN; 2], bounds)
}

/// A node crashes during a put, and may resume the put after its restart.
/// Finds a second answer to that put.
pub fn resumed() -> SmallCluster<Storing> {
    let max_faults = 2;
    let bounds = Bounds::of(About::Crashes, max_faults, MAX_STATES / 2).with_crashing_nodes(FIRST_HOME_BIT);
    let small = small(&[FIRST_HOME], bounds);
    SmallCluster { polls: Vec::new(), ..small }.without_recovery()
}
