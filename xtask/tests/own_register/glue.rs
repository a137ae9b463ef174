//! Tests a program for `quorum_register` as a system of one's own: without any rule or scenario of that exercise.

use std::collections::BTreeSet;

use simulation::*;

use crate::contract::{Answer, Config, Operation, Outcome, QuorumRegister, Request, RequestId};

fn request(number: u64, operation: Operation) -> Request {
    Request { id: RequestId { client: 1, number: number as u32 }, operation }
}

/// Mostly one of a few values, so that values repeat.
fn value(random: &mut Random) -> u32 {
    [1, 2, u32::MAX, random.random(), random.random()][random.random_range(0..5)]
}

pub fn check<N: Simulated + QuorumRegister>() {
    for nodes in 3..=5 {
        Simulation::<N>::with_configs(vec![Config { round_trip_ms: 20 }; nodes])
            .request("write", |number, random| request(number, Operation::Write(value(random))))
            .request("read", |number, _| request(number, Operation::Read))
            .answers(|request, answer| request.id == answer.id)
            .all_faults()
            .always("No request is answered twice", |state| {
                let mut ids = BTreeSet::new();
                state.outputs().all(|answer| ids.insert(answer.id))
            })
            .linearizable(None, |register, &Request { id, operation }| match operation {
                Operation::Read => Answer { id, outcome: Outcome::Value(*register) },
                Operation::Write(value) => {
                    *register = Some(value);
                    Answer { id, outcome: Outcome::Written }
                }
            })
            .check();
    }
}
