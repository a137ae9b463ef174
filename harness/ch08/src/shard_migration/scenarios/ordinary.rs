//! The store's requests for the [scenarios that all exercises share](harness::processes::ordinary), such as a steady
//! stream of requests or a late copy of an old one.
//!
//! A shared scenario plans a list of [`Turn`]s: when a request comes, which of two keys it has, and whether it is a
//! copy. This file makes a get or an append of each.

use harness::exercise::Draw;
use harness::processes::Entry;
use harness::processes::ordinary::{Load, Requests, Turn};
use rand::RngExt;
use rand::seq::IndexedRandom;
use store::{Operation, Request, RequestId, Shard, shard_of};

use super::building_blocks::{
    GROUPS, HEAL_MS, Schedule, assign_at, group_after, initial_owner, with_final_reads_at, without_faults,
};
use crate::shard_migration::contract::{ANSWER_MS, PATIENCE_MS};
use crate::shard_migration::world::{Event, KEYS, Moving};

/// The requests go straight to the first owner of their key.
pub const REQUESTS: Requests<Moving> = Requests {
    load: Load { nodes: &[GROUPS], from_ms: 100, until_ms: HEAL_MS, max_requests: 60, deadline_ms: ANSWER_MS },
    schedule: operations,
};

/// Four clients take turns, unless there are copies. Halfway, the shard of the second key moves.
fn operations(draw: &mut Draw, _: usize, turns: &[Turn]) -> Schedule {
    let clients = if turns.iter().any(|turn| turn.is_copy) { 1 } else { 4 };
    let keys: Vec<&str> = KEYS.sample(&mut draw.random, 2).copied().collect();

    let mut requests: Vec<Request> = Vec::new();
    let entry = |turn: &Turn| {
        let node = initial_owner(shard_of(keys[turn.key]));
        let at_ms = turn.at_ms;
        if turn.is_copy {
            return Entry::Ask { node, ask: Event::Late(requests[turn.nth as usize].clone()), at_ms };
        }
        let id = RequestId { client: 1 + turn.nth as u16 % clients, number: 1 + turn.nth as u32 / u32::from(clients) };
        let key = keys[turn.key].to_owned();
        let value = format!("{} ", turn.nth);
        let operation =
            if draw.random.random_bool(0.3) { Operation::Get { key } } else { Operation::Append { key, value } };
        let request = Request { id, operation };
        requests.push(request.clone());
        Entry::Ask { node, ask: Event::Ask(request), at_ms }
    };
    let mut entries: Vec<_> = turns.iter().map(entry).collect();
    let at_ms = turns[turns.len() / 2].at_ms;
    let shard = shard_of(keys[1]);
    entries.push(assign_at(at_ms, shard, group_after(initial_owner(shard), 1)));
    without_faults(entries)
}

/// Requests that follow a move whose messages are lost. The shard still has to arrive in time.
pub const DURING_A_MOVE: Requests<Moving> = Requests {
    load: Load { nodes: &[GROUPS], from_ms: 100, until_ms: 3_000, max_requests: 150, deadline_ms: PATIENCE_MS },
    schedule: move_and_writes,
};

/// The first turn gives a shard to the next group. All others write to a shard that stays at their group.
fn move_and_writes(_: &mut Draw, _: usize, turns: &[Turn]) -> Schedule {
    const CLIENTS: u64 = 6;
    let old_owner = turns[0].node;
    let moved = Shard::all().find(|shard| initial_owner(*shard) == old_owner).expect("every group has shards");
    let write = |turn: &Turn| {
        let stays = |key: &&str| shard_of(key) != moved && initial_owner(shard_of(key)) == turn.node;
        let key = KEYS.into_iter().find(stays).expect("every group has two shards");
        let id = RequestId { client: (1 + (turn.nth - 1) % CLIENTS) as u16, number: turn.nth.div_ceil(CLIENTS) as u32 };
        let operation = Operation::Put { key: key.to_owned(), value: turn.nth.to_string() };
        Entry::Ask { node: turn.node, ask: Event::Ask(Request { id, operation }), at_ms: turn.at_ms }
    };
    let mut entries: Vec<_> = turns[1..].iter().map(write).collect();
    entries.push(assign_at(turns[0].at_ms, moved, group_after(old_owner, 1)));
    with_final_reads_at(turns[turns.len() - 1].at_ms + 1, &[], entries, 0)
}
