//! Scenarios of shard migration in which messages are lost, late or duplicated, and groups crash.
//!
//! Each of the three groups is one node. Faults end at `HEAL_MS` unless a scenario says otherwise, and `HOT_KEY` is the
//! key that clients use most.
//!
//! The term *assignment* is defined in `shard_migration/mod.rs`.

use std::collections::BTreeMap;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Entry, Who};
use harness::simulation::{at, message, n};
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Span, When};
use store::{Operation, Request, RequestId, Shard, shard_of};

use super::building_blocks::{
    Bursts, Entries, GROUPS, HEAL_MS, HOT_KEY, LONG_KEY, Schedule, another_group, any_group, assign_at, group_after,
    initial_owner, with_faults_until, with_final_reads,
};
use super::moves::{Pace, late_assignments, many_earlier_assignments, moves, moves_with_faults, rotate_shards};
use super::traffic::{Traffic, USUAL_TRAFFIC};
use crate::shard_migration::world::{Event, KEYS};

/// From this time on, nothing new happens for a while in a run [`with_long_gap`].
const HALF_MS: u64 = HEAL_MS / 2;

const DAY_MS: u64 = 86_400_000;

/// Faults of these kinds, or of three of them, happen while shards move. Finds mistakes that no other scenario aims at.
pub fn with_faults(draw: &mut Draw, kinds: &[Kind]) -> Schedule {
    moves_with_faults(draw, Pace::Any, kinds)
}

/// So much is written under a long key that a group with a log has to compact it now and then. Groups crash in the
/// middle of that. Finds a compaction that is not atomic.
pub fn crash_in_a_compaction(draw: &mut Draw) -> Schedule {
    let mut entries = Traffic { count: 60, keys: &[LONG_KEY], ..USUAL_TRAFFIC }.appends_in_turn(draw);
    let random = &mut draw.random;
    for node in (0..GROUPS).map(NodeId::new) {
        // A group that makes several writes when it boots crashes in the middle of those, too. It is down from 590 to
        // 610 ms, so the crash that waits from 600 ms on meets its boot.
        entries.push(at(590).crash_for(node, 20));
        for from_ms in [0, 600, 1_200] {
            // The crash hits the next operation that has several writes, of which only the first one or two survive.
            let when = When::Halfway(from_ms);
            let keep = Keep::First(random.random_range(1..=2));
            entries.push(at(0).keeping(keep).crash_when(node, when, Some(random.random_range(1..=50))));
        }
    }
    with_faults_until(entries, HEAL_MS)
}

/// A shard goes round the groups while clients write to it, and its first owner crashes while it stores the shard
/// again. In half of the runs that group has never heard that the shard had arrived, so it still has its old copy.
/// Finds a recovery that mixes what is left of the old copy, such as a log of changes, with the new one.
pub fn crash_on_return(draw: &mut Draw) -> Schedule {
    const MOVES_MS: [u64; 3] = [200, 500, 800];
    let mut cases = draw.cases();
    let has_old_copy = cases.next(&[true, false]);
    let keep = cases.next(&[Keep::First(1), Keep::First(2)]);
    let shard = shard_of(HOT_KEY);
    let [first, second, third] = [0, 1, 2].map(|turn| group_after(initial_owner(shard), turn));
    let mut entries = Entries::new();
    // Each owner gets only a few writes, which a group with a log does not compact yet.
    for (number, (node, move_ms)) in (1..).zip([first, second, third].into_iter().zip(MOVES_MS)) {
        for client in 1..=2 {
            let operation = Operation::Append { key: HOT_KEY.to_owned(), value: format!("{client}.{number} ") };
            let ask = Event::Ask(Request { id: RequestId { client, number }, operation });
            entries.push(Entry::Ask { node, ask, at_ms: move_ms - 40 * u64::from(client) });
        }
        entries.push(assign_at(move_ms, shard, group_after(node, 1)));
    }
    if has_old_copy {
        // The outage begins just after the first owner has heard of the move, and before any reply to it can be sent.
        let span = Span::new(MOVES_MS[0] + 1, HEAL_MS);
        entries.push(Fault::OneWay { from: vec![second], to: vec![first], span }.into());
    }
    entries.push(at(0).keeping(keep).crash_when(first, When::Halfway(MOVES_MS[2] + 1), Some(20)));
    with_faults_until(entries, HEAL_MS)
}

/// A shard moves back and forth between two groups. Messages of its earlier moves are duplicated, and many messages of
/// the next move are lost. Finds groups that take a message of an earlier move for one of the current move.
pub fn back_again(draw: &mut Draw) -> Schedule {
    let mut entries = Traffic { keys: &[HOT_KEY], ..USUAL_TRAFFIC }.requests(draw);
    let random = &mut draw.random;
    let mut at_ms = 50;
    const MOVES: usize = 20;
    const MOVES_WITH_A_DUPLICATE: usize = 8;
    for turn in 0..MOVES {
        let [from, to] = if turn % 2 == 0 { [n(1), n(2)] } else { [n(2), n(1)] };
        entries.push(assign_at(at_ms, shard_of(HOT_KEY), to));
        if turn < MOVES_WITH_A_DUPLICATE {
            let nth = random.random_range(1..=8);
            let after_ms = random.random_range(50..=300);
            entries.push(at(0).duplicate(message(from, to, nth), after_ms));
        }
        if random.random_bool(0.4) {
            let span = Span::new(at_ms, at_ms + random.random_range(50..=200));
            entries.push(Fault::OneWay { from: vec![from], to: vec![to], span }.into());
        }
        at_ms += random.random_range(30..=120);
    }
    with_faults_until(entries, HEAL_MS)
}

/// Delays the second half of the schedule and the end of the faults by the given time. All copies of requests are
/// delayed, too.
fn with_long_gap(entries: Entries, by_ms: u64) -> Schedule {
    let mut schedule = with_faults_until(entries, HALF_MS + by_ms);
    for entry in &mut schedule.entries {
        match entry {
            Entry::Ask { at_ms, .. } if *at_ms < HALF_MS => {}
            // The `Aimed` entries are the copies of requests, which go to all groups.
            Entry::Ask { at_ms, .. } | Entry::Aimed(Aimed { at_ms, .. }) => *at_ms += by_ms,
            Entry::Fault(_) => {}
        }
    }
    schedule.setup.end_ms += by_ms;
    schedule
}

/// A shard goes round the groups, and then all groups pause for a day. After that, copies of old requests and of old
/// messages between groups arrive. Finds groups that forget clients or moves after some time.
pub fn a_day_later(draw: &mut Draw) -> Schedule {
    let mut entries = Traffic { count: 40, keys: &[HOT_KEY], ..USUAL_TRAFFIC }.appends_in_turn(draw);
    for (turn, at_ms) in (0..).zip((50..HALF_MS).step_by(80)) {
        let [from, to] = [turn, turn + 1].map(|turn| group_after(n(1), turn));
        entries.push(assign_at(at_ms, shard_of(HOT_KEY), to));
        let nth = draw.random.random_range(1..=5);
        let after_ms = DAY_MS + draw.random.random_range(0..HEAL_MS);
        entries.push(at(0).duplicate(message(from, to, nth), after_ms));
    }
    let mut schedule = with_long_gap(entries, DAY_MS);
    // All groups are paused from this time until the faults end.
    schedule.setup.extra = Some(HALF_MS);
    schedule
}

/// A group is down for so long that other groups may give up on it. Finds a limit on retries.
pub fn down_for_30_s(draw: &mut Draw) -> Schedule {
    const DOWN_MS: u64 = 30_000;
    let mut entries = Traffic { count: 10, ..USUAL_TRAFFIC }.requests(draw);
    let node = any_group(&mut draw.random);
    entries.push(at(100).crash_for(node, DOWN_MS));
    // It has to hand over one shard, and gets another.
    for shard in Shard::all().take(GROUPS) {
        entries.push(assign_at(200, shard, group_after(initial_owner(shard), 1)));
    }
    with_long_gap(entries, DOWN_MS)
}

/// A group's messages reach no other group for so long that the others may give up on it. First its acknowledgement of
/// a shard is lost. Then the shard itself is lost, when it is assigned back to its first owner. Finds groups that take
/// back a shard that was not acknowledged.
pub fn long_silence(draw: &mut Draw) -> Schedule {
    // The silence outlasts a timeout of ten seconds.
    const GAP_MS: u64 = 12_000;
    let mut entries = Traffic { count: 40, keys: &[HOT_KEY], ..USUAL_TRAFFIC }.requests(draw);
    let shard = shard_of(HOT_KEY);
    let [first, silent, third] = [0, 1, 2].map(|turn| group_after(initial_owner(shard), turn));
    for (node, at_ms) in [(silent, 100), (first, 700)] {
        entries.push(assign_at(at_ms, shard, node));
    }
    // Clients make more requests before the silence ends.
    let heal_ms = GAP_MS + HEAL_MS;
    let span = Span::new(100, heal_ms);
    entries.push(Fault::OneWay { from: vec![silent], to: vec![first, third], span }.into());
    let mut schedule = with_long_gap(entries, GAP_MS);
    schedule.setup.heal_ms = heal_ms;
    schedule
}

/// While a group is down, all shards are reassigned several times. When it is back, some shards have a long path ahead.
/// Finds groups that catch up too slowly after a restart.
pub fn long_way(draw: &mut Draw) -> Schedule {
    let mut entries = Traffic { count: 40, until_ms: 800, ..USUAL_TRAFFIC }.requests(draw);
    let random = &mut draw.random;
    // The group is down until 700 ms, and `rotate_shards` publishes its last assignment by 510 ms.
    let down_ms = 600;
    entries.push(at(100).crash_for(Who::Node(any_group(random)), down_ms));
    entries.extend(rotate_shards(random));
    with_faults_until(entries, HEAL_MS)
}

/// One group after another is down for a while. The others keep running, or crash as well. Finds shards that wait for a
/// group that is not involved, and wrong redirects after a restart.
pub fn groups_are_down(draw: &mut Draw) -> Schedule {
    const SECOND_DOWN_MS: u64 = 50;
    let mut cases = draw.cases();
    let groups_hear_late = cases.next(&[true, false]);
    let crashes_overlap = cases.next(&[false, true]);
    let mut entries = Traffic { count: 40, ..USUAL_TRAFFIC }.requests(draw);
    // In some runs requests come in bursts, twice a second.
    let bursts = Bursts { period_ms: 500, offset_ms: 10, compression: draw.random.pick(&[1, 8]) };
    let mut requests = Vec::new();
    for entry in &mut entries {
        if let Entry::Ask { ask: Event::Ask(request), at_ms, .. } = entry {
            *at_ms = bursts.time_ms(*at_ms);
            requests.push((*at_ms, request.clone()));
        }
    }
    entries.extend(moves(draw, Pace::Slow));
    if groups_hear_late {
        entries.extend(late_assignments(draw));
    }
    let mut at_ms = draw.random.random_range(20..=400);
    while at_ms < HEAL_MS - 100 {
        let node = any_group(&mut draw.random);
        let for_ms = draw.random.random_range(300..=1_200);
        entries.push(at(at_ms).crash_for(Who::Node(node), for_ms));
        // In some runs a second group crashes meanwhile, and has to restart without the first.
        if crashes_overlap {
            entries.push(
                at(at_ms + for_ms / 2).crash_for(Who::Node(another_group(node, &mut draw.random)), SECOND_DOWN_MS),
            );
        }
        // When the group is back, a copy of an old request may arrive before the assignments. After 50 ms, the
        // contract's time for an answer, a request has probably been answered.
        if let Some((_, request)) = requests.iter().rfind(|(request_ms, _)| request_ms + 50 < at_ms) {
            let back_ms = (at_ms + for_ms).min(HEAL_MS) + draw.random.random_range(1..=40);
            entries.push(Entry::Ask { node, ask: Event::Late(request.clone()), at_ms: back_ms });
        }
        at_ms += for_ms + draw.random.random_range(50..=300);
    }
    with_faults_until(entries, HEAL_MS)
}

/// Much is written, including long strings, and in the end all of it moves. In some runs keys are long, too, or there
/// are hundreds of assignments. Finds data that stays on the disk of an earlier owner.
pub fn much_data(draw: &mut Draw) -> Schedule {
    // The last move begins while messages are still being lost.
    const LAST_MOVE_MS: u64 = HEAL_MS - 300;
    // A normal check has the indices 0 and 1. The first has long keys and many assignments, and the second neither.
    let has_long_keys = draw.index.is_multiple_of(3);
    let has_many_assignments = draw.index.is_multiple_of(2);
    let one_group_gets_all = !has_many_assignments;
    // Such a key has over 340 bytes, so a few that are left behind exceed the 1,024 spare bytes of a disk.
    let prefix = if has_long_keys { "the late show of ".repeat(20) } else { String::new() };
    let keys = KEYS.map(|key| format!("{prefix}{key}"));
    let keys = keys.each_ref().map(String::as_str);
    let mut entries = Traffic { count: 500, keys: &keys, ..USUAL_TRAFFIC }.requests(draw);
    turn_writes_into_appends(&mut entries);
    entries.extend(moves(draw, Pace::Slow));
    if has_many_assignments {
        entries.push(many_earlier_assignments());
    }
    // Each shard passes both other groups on the way to its last owner, and stays only briefly at the second. If that
    // owner is `target`, the first does not hear in time that the shard had arrived.
    let target = any_group(&mut draw.random);
    let stay_ms = draw.random.random_range(5..=35);
    for shard in Shard::all() {
        let last_owner = if one_group_gets_all { target } else { any_group(&mut draw.random) };
        entries.push(assign_at(LAST_MOVE_MS - 400, shard, group_after(last_owner, 1)));
        entries.push(assign_at(LAST_MOVE_MS - stay_ms, shard, group_after(last_owner, 2)));
        entries.push(assign_at(LAST_MOVE_MS, shard, last_owner));
    }
    let span = Span::new(LAST_MOVE_MS - stay_ms, HEAL_MS - 100);
    entries.push(Fault::OneWay { from: vec![group_after(target, 2)], to: vec![group_after(target, 1)], span }.into());
    entries.push(at(0).lose_messages_for(20, HEAL_MS));
    with_final_reads(&keys, entries, HEAL_MS)
}

/// Makes the data grow: every write becomes an append, and about one in eight appends a long string.
fn turn_writes_into_appends(entries: &mut Entries) {
    // A late copy must have the same content as its request.
    let mut values = BTreeMap::new();
    for (index, entry) in entries.iter_mut().enumerate() {
        if let Entry::Ask { ask, .. } | Entry::Aimed(Aimed { act: Act::Ask { ask, .. }, .. }) = entry
            && let Event::Ask(Request { id, operation }) | Event::Late(Request { id, operation }) = ask
            && let Operation::Put { key, .. } | Operation::Append { key, .. } = operation
        {
            let value = || if index % 8 == 0 { "long".repeat(100) } else { "short".to_owned() };
            let value = values.entry(*id).or_insert_with(value).clone();
            *operation = Operation::Append { key: std::mem::take(key), value };
        }
    }
}

#[cfg(test)]
mod tests {
    use rand::SeedableRng;

    use super::*;

    #[test]
    fn late_copies_of_heavy_requests_say_what_the_requests_say() {
        let schedule = much_data(&mut Draw { index: 0, random: harness::Random::seed_from_u64(1) });
        let mut requests = BTreeMap::new();
        let mut copies = 0;
        for entry in &schedule.entries {
            match entry {
                Entry::Ask { ask: Event::Ask(request), .. } => drop(requests.insert(request.id, request)),
                Entry::Aimed(Aimed { act: Act::Ask { ask: Event::Late(copy), .. }, .. }) => {
                    assert_eq!(copy, requests[&copy.id]);
                    copies += 1;
                }
                _ => {}
            }
        }
        assert!(copies > 50, "only {copies}");
    }
}
