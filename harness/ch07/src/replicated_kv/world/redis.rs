//! How Redis commands reach replicas that run as real processes.

use check::objects::MapInput;
use harness::processes::Allow;
use harness::processes::real::{Bytes, Place, Reply, Store, Values};
use store::{Operation, Request, RequestId};

use super::super::contract::{Answer, Outcome};
use super::Log;

/// The adapter with which `cargo xtask run` serves this store to Redis clients.
pub const STORE: Store =
    Store { values: Values::Strings, sizes: &[3, 5], places, most_clients: 320, request, answer, shard: |_| 0 };

/// The configuration of each process.
fn places(nodes: usize, slack_ms: u64) -> Vec<Place> {
    let place = |config| Place { config: Bytes::of(config), role: "", is_liar: false, allows: Allow::ALL_BUT_TIMERS };
    let mut configs = Log::Real.configs(nodes);
    configs.iter_mut().for_each(|config| config.group.slack_ms = slack_ms);
    configs.iter().map(place).collect()
}

/// Encodes a Redis command, which is a single operation, as a request of the contract.
fn request(client: u16, number: u32, operations: &[MapInput]) -> Bytes {
    let operation = match operations[0].clone() {
        MapInput::Get { key } => Operation::Get { key },
        MapInput::Put { key, value } => Operation::Put { key, value },
        MapInput::Append { key, value } => Operation::Append { key, value },
    };
    Bytes::of(&Request { id: RequestId { client, number }, operation })
}

/// Decodes a replica's answer into the client, the number of its request, and the reply.
fn answer(answer: &Bytes) -> (u16, u32, Reply) {
    let Answer { id, outcome } = answer.read();
    let reply = match outcome {
        Outcome::Value(value) => Reply::Done(vec![value]),
        Outcome::Done => Reply::Done(Vec::new()),
        Outcome::NotLeader(leader) => Reply::Elsewhere(leader),
    };
    (id.client, id.number, reply)
}
