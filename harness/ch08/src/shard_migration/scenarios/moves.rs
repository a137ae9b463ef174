//! Random moves of shards between groups.
//!
//! All shards that a schedule assigns at the same time form one assignment. A group may be cut off from the controller
//! (`Event::Deaf`), and then hears of the assignments late.
//!
//! The term *assignment* is defined in `shard_migration/mod.rs`.

use std::ops::RangeInclusive;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use harness::simulation::n;
use rand::RngExt;
use rand::seq::IndexedRandom;
use sim::swarm::Kind;
use sim::{Pick, Random, Swarm};
use store::{SHARDS, Shard, shard_of};

use super::building_blocks::{
    Entries, GROUPS, HEAL_MS, HOT_KEY, Schedule, any_group, any_shard, assign_at, with_faults_until,
};
use super::traffic::{Traffic, USUAL_TRAFFIC};
use crate::shard_migration::contract::MOVE_MS;
use crate::shard_migration::world::{Event, KEYS};

/// How soon one assignment comes after another.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Pace {
    /// The next assignment comes when all shards have arrived.
    Slow,
    /// In some runs the next assignment comes while shards are still moving.
    Any,
}

/// A fully random run: requests, moves, late assignments, and faults of some of these kinds.
pub fn moves_with_faults(draw: &mut Draw, pace: Pace, kinds: &[Kind]) -> Schedule {
    const KINDS_PER_RUN: usize = 3;
    const FAULTS_PER_KIND: usize = 3;
    let keys = draw.random.pick(&[&KEYS[..1], &KEYS[..3], &KEYS]);
    let mut entries = Traffic { keys, ..USUAL_TRAFFIC }.requests(draw);
    entries.extend(moves(draw, pace));
    entries.extend(late_assignments(draw));
    let generator = Swarm::of(GROUPS, kinds, HEAL_MS);
    let kinds: Vec<Kind> = kinds.sample(&mut draw.random, KINDS_PER_RUN).copied().collect();
    let faults = kinds.repeat(FAULTS_PER_KIND).into_iter().map(|kind| generator.one(kind, &mut draw.random));
    entries.extend(faults.map(Entry::Fault));
    with_faults_until(entries, if kinds.is_empty() { 0 } else { HEAL_MS })
}

/// Shards get random owners, now and then the one that they have already.
pub fn moves(draw: &mut Draw, pace: Pace) -> Entries {
    const LONGER_THAN_A_MOVE_MS: RangeInclusive<u64> = MOVE_MS + 10..=2 * MOVE_MS;
    let random = &mut draw.random;
    let outruns_the_data = pace == Pace::Any && random.random_bool(0.6);
    let interval_ms = if outruns_the_data { random.pick(&[1..=15, 5..=60, 20..=300]) } else { LONGER_THAN_A_MOVE_MS };
    // Either mostly the busiest shard moves, or many shards move at once, in all directions.
    let is_focused = pace == Pace::Any || random.random_bool(0.6);
    let hot_shard_probability = if is_focused { 0.7 } else { 0.0 };
    // The contract's deadline for recovery holds for a shard that is reassigned up to a hundred times. The last
    // assignment may add a few moves to the 95.
    let max_moves = if pace == Pace::Any && random.random_bool(0.1) { 95 } else { 24 };
    let mut entries = Entries::new();
    let mut at_ms = random.random_range(20..=200);
    while at_ms < HEAL_MS - 500 && entries.len() < max_moves {
        let few = random.weighted(&[(2, 1), (1, 2), (1, 4)]);
        let moves_at_once = if is_focused { few } else { SHARDS };
        for _ in 0..moves_at_once {
            let shard = if random.random_bool(hot_shard_probability) { shard_of(HOT_KEY) } else { any_shard(random) };
            entries.push(assign_at(at_ms, shard, any_group(random)));
        }
        at_ms += random.random_range(interval_ms.clone());
    }
    if random.random_bool(0.25) {
        entries.push(many_earlier_assignments());
    }
    if random.random_bool(0.25) {
        entries.extend(uneven_start(random));
    }
    entries
}

/// One group begins with more shards than the others, which may have no shard at all.
fn uneven_start(random: &mut Random) -> Entries {
    let group = any_group(random);
    let share = random.random_range(0.3..=1.0);
    Shard::all().filter(|_| random.random_bool(share)).map(|shard| assign_at(0, shard, group)).collect()
}

/// All shards go round the groups, by 6 to 10 assignments from 150 ms on.
pub fn rotate_shards(random: &mut Random) -> Entries {
    let mut entries = Entries::new();
    // The contract's deadline for a move holds for a shard that is reassigned up to ten times.
    let stops = random.random_range(6..=10);
    let every_ms = random.random_range(1..=40);
    for (turn, at_ms) in (1..=stops).zip((150..).step_by(every_ms)) {
        for shard in Shard::all() {
            let node = NodeId::new((usize::from(shard.0) + turn) % GROUPS);
            entries.push(assign_at(at_ms, shard, node));
        }
    }
    entries
}

/// Adds so many assignments that the number of a later one will need a second byte.
pub fn many_earlier_assignments() -> Entry<Event> {
    // With the first assignment these make 253, so the third one after them has the number 256.
    Entry::Ask { node: n(1), ask: Event::Same(252), at_ms: 10 }
}

/// Some groups hear of assignments late, with different delays. This includes the first assignment.
pub fn late_assignments(draw: &mut Draw) -> Entries {
    let random = &mut draw.random;
    let max_delay_ms = random.pick(&[1, 30, 300, HEAL_MS]);
    let mut entries = Entries::new();
    for node in (0..GROUPS).map(NodeId::new) {
        let mut at_ms = if random.random_bool(0.3) { 0 } else { random.random_range(10..=400) };
        while at_ms < HEAL_MS && random.random_bool(0.7) {
            let for_ms = random.random_range(1..=max_delay_ms).min(HEAL_MS - at_ms);
            entries.push(Entry::Ask { node, ask: Event::Deaf(for_ms), at_ms });
            at_ms += for_ms + random.random_range(1..=300);
        }
    }
    entries
}
