//! Small clusters whose runs are all explored: three homes of one key, and one other node.
//!
//! The requests of a search are fixed before it begins, so its puts carry no context.

use harness::NodeId;
use search::{About, At, Bounds, Calm, Poll, SmallCluster};

use super::super::contract::{Config, DELAY_MS, Operation, PROMPT_MS, REPAIR_MS, Request, RequestId};
use super::super::rules::LAST;
use super::super::world::Storing;

/// The node that is not a home.
const STAND_IN: At = At::Node(3);

/// These nodes get puts, one after another. The value of each put is its id.
fn small(asked: &[At], bounds: Bounds) -> SmallCluster<Storing> {
    let put = |id| Request { id: RequestId(id), key: 0, operation: Operation::Put { value: id.into(), after: None } };
    let requests = (1..).zip(asked).map(|(id, at)| (*at, put(id))).collect();
    let configs = vec![Config { homes: vec![[0, 1, 2].map(NodeId::new)] }; 4];
    SmallCluster {
        calm: Some(Calm { within_ms: REPAIR_MS + PROMPT_MS, request: None }),
        polls: vec![Poll {
            after_ms: REPAIR_MS,
            node: 2,
            request: Request { id: LAST, key: 0, operation: Operation::Get },
        }],
        roles: &["(home)"; 3],
        ..SmallCluster::new(configs, requests, Bounds { life_ms: DELAY_MS, ..bounds })
    }
}

/// Three puts, with any partitions between them.
pub fn partitions() -> SmallCluster<Storing> {
    small(&[STAND_IN, At::Node(0), STAND_IN], Bounds::of(About::Partitions, 0, 2_000))
}

/// A node crashes between any two effects of two puts.
pub fn crashes() -> SmallCluster<Storing> {
    small(&[STAND_IN; 2], Bounds { mortal: 0b1001, ..Bounds::of(About::Crashes, 1, 2_000) })
}

/// A node crashes during a put, and may resume the put after its restart.
pub fn resumed() -> SmallCluster<Storing> {
    let small = small(&[At::Node(0)], Bounds { mortal: 1, ..Bounds::of(About::Crashes, 2, 1_000) });
    SmallCluster { calm: None, polls: Vec::new(), ..small }
}
