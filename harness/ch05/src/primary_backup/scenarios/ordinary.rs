//! Adapts the shared [ordinary](harness::processes::ordinary) scenarios to primary-backup replication. They choose the
//! key and the time of each request, which they call a `Turn`. This file makes gets and appends of those.

use harness::exercise::Draw;
use harness::processes::ordinary::{Load, Requests, Turn};
use store::retrying::RETRY_MS;

use super::builder::{ClientProfile, Cluster, FailoverRun, MAX_LOAD, Schedule};
use crate::primary_backup::contract::{ANSWER_MS, CLIENTS, FAULTS_MS, READY_MS};
use crate::primary_backup::world::Replicating;

/// Everyday traffic to the primary of a stable view. Finds servers that starve a request under steady load, mix up two
/// keys, or apply a duplicate of an old request.
pub const REQUESTS: Requests<Replicating> = Requests {
    load: Load {
        nodes: &[2, 3],
        from_ms: READY_MS + 20,
        until_ms: FAULTS_MS - 1,
        max_requests: MAX_LOAD as u64,
        deadline_ms: ANSWER_MS,
    },
    schedule: operations,
};

/// The clients take turns. In a run with copies one client makes all requests, so that a copy meets a newer request of
/// the same client.
fn operations(draw: &mut Draw, servers: usize, turns: &[Turn]) -> Schedule {
    let mut builder = FailoverRun::new(&mut draw.random, Cluster { servers, has_backup: true });
    builder.profile = ClientProfile::busy(builder.random);
    // Only half of the clients take part: checking linearizability takes too long if all append to one key.
    let clients = if turns.iter().any(|turn| turn.is_copy) { 1 } else { CLIENTS / 2 };
    for turn in turns {
        if turn.is_copy {
            builder.late_copy(builder.requests[turn.nth as usize].request.clone(), turn.at_ms);
        } else {
            let operation = builder.operation(builder.profile.keys[turn.key]);
            builder.request(1 + turn.nth as u16 % clients, operation, turn.at_ms);
        }
    }
    builder.end_with_reads(turns[turns.len() - 1].at_ms + 1)
}

/// Requests that follow one whose messages are lost. Its client retries it, and the first retry that comes
/// [`READY_MS`] after the loss has a deadline.
pub const AFTER_A_LOSS: Requests<Replicating> = Requests {
    load: Load { deadline_ms: READY_MS + RETRY_MS + ANSWER_MS, ..REQUESTS.load },
    schedule: operations_of_all_clients,
};

/// All clients take turns, so new requests keep coming for as long as possible while the earlier ones wait.
fn operations_of_all_clients(draw: &mut Draw, servers: usize, turns: &[Turn]) -> Schedule {
    let mut builder = FailoverRun::new(&mut draw.random, Cluster { servers, has_backup: true });
    builder.profile = ClientProfile::busy(builder.random);
    for turn in turns {
        // Checking linearizability takes too long if all clients append to one key.
        let key = builder.profile.keys[turn.nth as usize % builder.profile.keys.len()];
        let operation = builder.operation(key);
        builder.request(1 + turn.nth as u16 % CLIENTS, operation, turn.at_ms);
    }
    builder.end_with_reads(turns[turns.len() - 1].at_ms + 1)
}
