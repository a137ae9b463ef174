//! Translates Redis commands to the store's requests, and its answers to replies. `cargo xtask run` uses this when the
//! replicas are real processes.

use check::objects::MapInput;
use harness::processes::Allow;
use harness::processes::real::{Bytes, Place, Reply, Store, Values};
use store::{RequestId, shard_of};

use super::CONTROLLER;
use super::layout::Layout;
use crate::coherent_store::contract::{Answer, Operation, Outcome, Request, Task};

/// The store as a Redis server of lists, on two or three groups of three nodes.
pub const STORE: Store = Store {
    values: Values::Lists,
    sizes: &[6, 9],
    places,
    most_clients: CONTROLLER - 1,
    request,
    answer,
    shard: |key| shard_of(key).0,
};

/// The configuration of each node, in groups of three.
fn places(nodes: usize, slack_ms: u64) -> Vec<Place> {
    let place = |(node, config): (usize, _)| Place {
        config: Bytes::of(config),
        role: ["(g1)", "(g2)", "(g3)"][node / 3],
        is_liar: false,
        allows: Allow::ALL_BUT_TIMERS,
    };
    let mut configs = Layout { is_played: false, ..Layout::new(nodes / 3, 3) }.configs();
    configs.iter_mut().for_each(|config| config.group.slack_ms = slack_ms);
    configs.iter().enumerate().map(place).collect()
}

/// Encodes a client's commands as one transaction.
fn request(client: u16, number: u32, operations: &[MapInput]) -> Bytes {
    let operation = |operation: &MapInput| match operation.clone() {
        MapInput::Get { key } => Operation::Read { key },
        MapInput::Append { key, value } => {
            Operation::Append { key, number: value.parse().expect("what is no number was refused") }
        }
        MapInput::Put { .. } => unreachable!("a store of lists knows no SET"),
    };
    let task = Task::Run(operations.iter().map(operation).collect());
    Bytes::of(&Request { id: RequestId { client, number }, task })
}

/// Decodes an answer into the client, the number of its request, and the reply.
fn answer(answer: &Bytes) -> (u16, u32, Reply) {
    let Answer { id, outcome } = answer.read();
    let written = |list: &Vec<u32>| list.iter().map(u32::to_string).collect::<Vec<_>>().join(" ");
    let reply = match outcome {
        Outcome::Done(lists) => Reply::Done(lists.iter().map(written).collect()),
        Outcome::Elsewhere(other) => Reply::Elsewhere(other),
    };
    (id.client, id.number, reply)
}
