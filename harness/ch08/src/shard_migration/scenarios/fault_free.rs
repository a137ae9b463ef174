//! Scenarios of shard migration in which no message is lost and no group crashes.
//!
//! A group may be cut off from the controller for a while (`Event::Deaf`). That is no fault: the group just hears of
//! the assignments late.
//!
//! The term *assignment* is defined in `shard_migration/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use harness::simulation::n;
use rand::RngExt;
use sim::Pick;
use store::{Operation, Request, RequestId, Shard, shard_of};

use super::building_blocks::{
    Bursts, Entries, GROUPS, HEAL_MS, HOT_KEY, Schedule, another_group, any_group, any_shard, assign_at, initial_owner,
    with_final_reads, with_final_reads_at, without_faults,
};
use super::moves::{Pace, many_earlier_assignments, moves_with_faults, rotate_shards};
use super::traffic::{Traffic, USUAL_TRAFFIC};
use crate::shard_migration::contract::{ANSWER_MS, MOVE_MS, PATIENCE_MS, SPARE_BYTES};
use crate::shard_migration::world::{EXCHANGE_INTERVAL_MS, Event, KEYS, MAX_KEYS};

/// When the first shard moves, and an interval after which a move is over even if a group hears of it a little late.
const FIRST_MOVE_MS: u64 = 100;
const MOVE_INTERVAL_MS: u64 = 500;

/// Clients read and write, and no shard moves. Finds wrong operations, and copies of requests that are applied again.
pub fn no_moves(draw: &mut Draw) -> Schedule {
    without_faults(Traffic { count: 40, ..USUAL_TRAFFIC }.requests(draw))
}

/// No shard moves, and clients ask a group before it hears of the first assignment. Finds groups that don't redirect a
/// client to the owner.
pub fn first_assignment_is_late(draw: &mut Draw) -> Schedule {
    let node = draw.case(&[n(1), n(2), n(3)]);
    let mut entries = USUAL_TRAFFIC.requests(draw);

    let for_ms = draw.random.random_range(300..=800);
    entries.push(Entry::Ask { node, ask: Event::Deaf(for_ms), at_ms: 0 });
    without_faults(entries)
}

/// The shard that clients use most moves twice a second. One of its two groups may hear of that late, but early enough
/// for the move to be over before the next one. Finds two groups that serve a shard at once, and shards that move
/// without their clients' sessions.
pub fn one_move_at_a_time(draw: &mut Draw) -> Schedule {
    // The requests come from 10 ms before each assignment until 40 ms after it.
    const AROUND_THE_MOVES: Bursts =
        Bursts { period_ms: MOVE_INTERVAL_MS, offset_ms: FIRST_MOVE_MS - 10, compression: 10 };
    let has_bursts = draw.case(&[true, false]);
    let mut entries = Traffic { count: 40, keys: &[HOT_KEY, HOT_KEY, KEYS[1]], ..USUAL_TRAFFIC }.requests(draw);
    if has_bursts {
        for entry in &mut entries {
            if let Entry::Ask { at_ms, .. } = entry {
                *at_ms = AROUND_THE_MOVES.time_ms(*at_ms);
            }
        }
    }
    let random = &mut draw.random;
    let shard = shard_of(HOT_KEY);
    let mut from = initial_owner(shard);
    for at_ms in (FIRST_MOVE_MS..HEAL_MS).step_by(MOVE_INTERVAL_MS as usize) {
        let to = another_group(from, random);
        entries.push(assign_at(at_ms, shard, to));
        if let Some(late) = random.pick(&[Some(from), Some(to), None]) {
            // This delay and the 200 ms of a move fit into the interval.
            entries.push(Entry::Ask { node: late, ask: Event::Deaf(random.random_range(1..=250)), at_ms });
        }
        from = to;
    }
    without_faults(entries)
}

/// A group hears of several assignments at once. By then some of its shards have a long path ahead. Finds shards that
/// wait at each group on their path.
pub fn many_assignments_at_once(draw: &mut Draw) -> Schedule {
    let node = draw.case(&[n(1), n(2), n(3)]);
    let mut entries = Traffic { count: 20, until_ms: 800, ..USUAL_TRAFFIC }.requests(draw);
    // The group hears nothing until 700 ms, and `rotate_shards` publishes its last assignment by 510 ms.
    entries.push(Entry::Ask { node, ask: Event::Deaf(600), at_ms: 100 });
    entries.extend(rotate_shards(&mut draw.random));
    without_faults(entries)
}

/// Random requests and moves. Finds moves that lose data, are slow, or hold up other shards.
pub fn moving(draw: &mut Draw, pace: Pace) -> Schedule {
    moves_with_faults(draw, pace, &[])
}

/// A shard with many keys, or long strings, moves after all keys are written. Then some of them are read. Finds moves
/// that cut off large shards, or need a message for each key.
pub fn most_keys(draw: &mut Draw) -> Schedule {
    // The reads at the end name the other keys that the contract allows.
    let other_keys = &KEYS[..MAX_KEYS - (WRITERS * ROUNDS) as usize];
    with_final_reads(other_keys, large_shard(draw), 0)
}

/// As [`most_keys`], but the schedule names more keys than the contract allows. Tokens depend on it.
pub fn full_shard(draw: &mut Draw) -> Schedule {
    without_faults(large_shard(draw))
}

/// How many clients write the keys of a [`large_shard`], and how many keys each writes.
const WRITERS: u32 = 6;
const ROUNDS: u32 = 16;

/// Clients write many keys of one shard, which then moves twice.
fn large_shard(draw: &mut Draw) -> Entries {
    // The last put is at 720 ms, before the first move.
    const ROUND_MS: u64 = 45;
    const MOVES_MS: [u64; 2] = [850, 950];
    const READS_FROM_MS: u64 = 1_000;
    let shard = shard_of(HOT_KEY);
    let keys = (0..).map(|seat| format!("seat {seat}")).filter(|key| shard_of(key) == shard);
    let value_repetitions = draw.random.pick(&[1, 100]);
    let mut entries = Entries::new();
    for (nth, key) in (0..WRITERS * ROUNDS).zip(keys) {
        let client = (1 + nth % WRITERS) as u16;
        let round = 1 + nth / WRITERS;
        let is_read_later = draw.random.random_bool(0.2);
        let mut send = |at_ms, number, operation| {
            let request = Request { id: RequestId { client, number }, operation };
            entries.push(Entry::Ask { node: any_group(&mut draw.random), ask: Event::Ask(request), at_ms });
        };
        let put_ms = ROUND_MS * u64::from(round);
        send(put_ms, round, Operation::Put { key: key.clone(), value: format!("{nth} ").repeat(value_repetitions) });
        if is_read_later {
            send(READS_FROM_MS + put_ms, ROUNDS + round, Operation::Get { key });
        }
    }
    for at_ms in MOVES_MS {
        let node = any_group(&mut draw.random);
        entries.push(assign_at(at_ms, shard, node));
    }
    entries
}

/// The shards that move with each assignment of [`one_by_one`].
#[derive(Clone, Copy)]
enum Moved {
    AllBetweenTwoGroups,
    NextShard,
    RandomShards,
    Nothing,
}

/// Nothing goes wrong, and each assignment comes after all moves of the previous one are over. Some groups hear of it
/// late. Finds groups that send messages although nothing moves, or too many for a move.
pub fn one_by_one(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the even indices, so its four runs are 0, 2, 4 and 6. The last two have
    // late news.
    let case = draw.index % 8;
    let moved = match case {
        0 => Moved::AllBetweenTwoGroups,
        2 => Moved::NextShard,
        4 => Moved::RandomShards,
        _ => Moved::Nothing,
    };
    let late_probability = if case > 2 { 0.3 } else { 0.0 };
    let mut entries = USUAL_TRAFFIC.requests(draw);

    for (turn, at_ms) in (1..).zip((FIRST_MOVE_MS..HEAL_MS).step_by(MOVE_INTERVAL_MS as usize)) {
        let random = &mut draw.random;
        for shard in Shard::all() {
            let index = usize::from(shard.0);
            let node = match moved {
                Moved::AllBetweenTwoGroups => (index + turn) % 2,
                Moved::RandomShards if random.random_bool(0.4) => random.random_range(0..GROUPS),
                Moved::NextShard if index == turn => (index + 1) % GROUPS,
                _ => continue,
            };
            entries.push(assign_at(at_ms, shard, NodeId::new(node)));
        }
        for node in (0..GROUPS).map(NodeId::new) {
            if random.random_bool(late_probability) {
                entries.push(Entry::Ask { node, ask: Event::Deaf(random.random_range(1..=400)), at_ms });
            }
        }
    }
    without_faults(entries)
}

/// One shard moves once, and one of its two groups hears of it long after the other. Finds groups that stop serving
/// their other shards meanwhile, or resend too often.
pub fn one_group_hears_late(draw: &mut Draw) -> Schedule {
    // For the promise about messages, `released_runs.txt` gives this scenario the indices 1 and 5, so each side is late
    // once. For shards that stay, it gives 6 and 7, so the new owner is late.
    let old_owner_is_late = draw.index % 8 < 4;
    let mut entries = USUAL_TRAFFIC.requests(draw);
    let random = &mut draw.random;
    let shard = any_shard(random);
    let from = initial_owner(shard);
    let to = another_group(from, random);
    let late = if old_owner_is_late { from } else { to };
    entries.push(Entry::Ask { node: late, ask: Event::Deaf(random.random_range(500..=1_500)), at_ms: FIRST_MOVE_MS });
    entries.push(assign_at(FIRST_MOVE_MS, shard, to));
    without_faults(entries)
}

/// All shards move back and forth between two groups, so often that no disk has room for a record of each move. Finds
/// groups that never delete such records.
pub fn many_moves(draw: &mut Draw) -> Schedule {
    let mut entries = USUAL_TRAFFIC.requests(draw);
    // These are 100 assignments, the most for which the contract keeps its deadline of recovery. They make about 800
    // moves, and a disk has 1,024 spare bytes.
    entries.push(Entry::Ask { node: n(1), ask: Event::Exchange(50), at_ms: 50 });
    entries.push(many_earlier_assignments());
    without_faults(entries)
}

/// What a [`long_history`] has many of.
#[derive(Clone, Copy)]
enum Many {
    Writes,
    Moves,
    Assignments,
}

/// A group sees more writes, moves or assignments than its disk has spare bytes. Finds groups that store these
/// compactly, and never delete them.
pub fn long_history(draw: &mut Draw) -> Schedule {
    const COUNT: u32 = SPARE_BYTES as u32 + 32;
    let (entries, over_ms) = match draw.case(&[Many::Writes, Many::Moves, Many::Assignments]) {
        Many::Writes => {
            const WRITERS: u32 = 6;
            let round_ms = |round: u32| FIRST_MOVE_MS + u64::from(round) * (ANSWER_MS + 1);
            let put = |nth: u32| {
                let round = nth / WRITERS;
                let id = RequestId { client: (1 + nth % WRITERS) as u16, number: 1 + round };
                let operation = Operation::Put { key: HOT_KEY.to_owned(), value: nth.to_string() };
                let node = initial_owner(shard_of(HOT_KEY));
                Entry::Ask { node, ask: Event::Ask(Request { id, operation }), at_ms: round_ms(round) }
            };
            ((0..COUNT).map(put).collect(), round_ms(COUNT.div_ceil(WRITERS)))
        }
        Many::Moves => {
            // The deadline of a recovery holds for up to 100 assignments, so they come in series with time to recover.
            // All eight shards reach each of the two groups 44 times in each series.
            const SERIES: u64 = 3;
            const ROUND_TRIPS: u64 = 44;
            let series_ms = |nth| FIRST_MOVE_MS + nth * (2 * ROUND_TRIPS * EXCHANGE_INTERVAL_MS + PATIENCE_MS);
            let series = |nth| Entry::Ask { node: n(1), ask: Event::Exchange(ROUND_TRIPS), at_ms: series_ms(nth) };
            ((0..SERIES).map(series).collect(), series_ms(SERIES) - PATIENCE_MS)
        }
        Many::Assignments => {
            (vec![Entry::Ask { node: n(1), ask: Event::Same(COUNT), at_ms: FIRST_MOVE_MS }], FIRST_MOVE_MS)
        }
    };
    with_final_reads_at(over_ms + MOVE_MS, &KEYS, entries, 0)
}
