//! Scenarios in which nodes sort Lamport timestamps: by time, and then by node id.
//!
//! They find comparisons that ignore or truncate one of the two, and sorts with a wrong shortcut or cache.

use harness::exercise::Draw;
use harness::simulation::{at, n};
use harness::{NodeId, Random};
use rand::RngExt;
use rand::seq::{SliceRandom, index};
use sim::{Fault, Pick};

use super::super::contract::{MAX_STAMPS, Request, Stamp};
use super::setup::{Schedule, short_run};
use crate::traffic::entries::ask_at;
use crate::traffic::{self, Ask, BUSY_MS, Entry, SIMPLE_RUNS, wrong_clocks};

/// The lists that the nodes of a run sort.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Lists {
    /// They have up to three stamps, and nothing goes wrong.
    Short,
    /// They have up to [`MAX_STAMPS`] stamps, and a node restarts.
    Long,
}

/// Made-up times are at most 2 above one of these. Zero is there three times, so that many times are equal. The others
/// don't fit into 32 bits or into a float, or leave no spare bits for a node id.
const BASE_TIMES: [u64; 8] = [0, 0, 0, 1 << 32, 2 << 32, 1 << 53, 1 << 63, u64::MAX - 2];

/// A stamp with a small or a large node id. Some ids are equal in their low bits.
fn stamp_of_any_node(time: u64, random: &mut Random) -> Stamp {
    Stamp { time, node: NodeId::new(random.pick(&[0, 1, 9, 64, 65, 256, 65_535])) }
}

fn sort(stamps: Vec<Stamp>) -> Ask<Request> {
    Ask::Question(Request::Sort(stamps))
}

/// Nodes that have had a few events sort made-up stamps. Finds sorts that do not break ties by node, or that go wrong
/// only in long lists.
pub fn sort_lists(draw: &mut Draw, lists: Lists) -> Schedule {
    const EVENTS: u32 = 6;
    let nodes = if lists == Lists::Short { 3 } else { draw.case(&[1, 2, 3, 4, 5]) };
    let mut entries =
        if nodes == 1 { vec![ask_at(1).events(n(1), EVENTS.into())] } else { traffic::steps(draw, nodes, EVENTS) };
    let last_size = if lists == Lists::Short { 2 } else { 30 };
    let requests = traffic::sort_requests(draw, nodes, last_size, &BASE_TIMES, stamp_of_any_node, Request::Sort);
    match lists {
        Lists::Short => entries.extend(requests),
        Lists::Long => {
            // The long lists replace the first eight requests, which are for pairs of stamps.
            entries.extend(requests.skip(8));
            entries.extend(long_sort_requests(draw, nodes));
        }
    }
    short_run(nodes, entries)
}

/// The requests and faults that only runs with [`Lists::Long`] have.
fn long_sort_requests(draw: &mut Draw, nodes: usize) -> Vec<Entry<Request>> {
    // `released_runs.txt` gives the runs with long lists the indices 10 to 28. Any two of them could have the burst,
    // but replay tokens name these.
    let has_burst = matches!(draw.index, 18 | 28);
    // From run to run, the bits in which the times differ move through the whole word. The 34 makes the first of those
    // runs, with index 10, begin at bit 0.
    let lowest_bit = (34 + 3 * draw.index) % 64;

    let mut entries = Vec::new();
    for turn in [Turn::Plain, Turn::SimilarLists, Turn::Restart, Turn::LongestList] {
        entries.extend(turn.entries(draw, NodeId::new(turn as usize % nodes)));
    }
    if has_burst {
        // One node gets many lists at once, and then gets them again. These 44 requests take it near the contract's
        // limit of 50 lists.
        let requests = [(); 20].map(|()| sort(partly_sorted(ListSize { stamps: 4, ids: 3 }, &mut draw.random)));
        entries.extend(requests.into_iter().cycle().take(44).map(|request| at(100).ask(n(1), request)));
        entries.extend(wrong_clocks(draw, nodes));
    }
    for (at_ms, list) in (BUSY_MS + 60..).zip(long_lists(lowest_bit, &mut draw.random)) {
        entries.push(at(at_ms).ask(n(1), sort(list)));
    }
    entries
}

/// In each turn, a node sorts a partly sorted list and later a short one. The variant says what is special about it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Turn {
    Plain,
    /// The short list is followed by its variations, and by the latest real stamps.
    SimilarLists,
    /// The node restarts between the two lists.
    Restart,
    /// The first list is as long as the contract allows.
    LongestList,
}

impl Turn {
    fn entries(self, draw: &mut Draw, node: NodeId) -> Vec<Entry<Request>> {
        let nth = self as u64;
        // Together, the runs give each turn every number of ids, and reach every power of two.
        let ids = [1, 3, 12, 80, 600][(draw.index + nth) as usize % 5];
        let max_time = 1 << ((4 * draw.index + nth) % 64);
        let question_seed = draw.index;

        let random = &mut draw.random;
        // The size is within one of a power of two, where a sort may change its method, or near the limit.
        let size = random.pick(&[4, 8, 16, 32, 64, 128, 256, MAX_STAMPS - 1]) + random.random_range(0..=2) - 1;
        let stamps = if self == Turn::LongestList { MAX_STAMPS } else { size };
        let list = partly_sorted(ListSize { stamps, ids }, random);
        let mut entries = vec![at(50 * nth + random.random_range(1..50)).ask(node, sort(list))];

        let mut later = Vec::from(similar_lists(max_time, random).map(sort));
        if self == Turn::SimilarLists {
            later.push(Ask::AboutNews(question_seed));
        } else {
            later.truncate(1);
        }
        for (at_ms, request) in (BUSY_MS + 10 * (nth + 1)..).zip(later) {
            entries.push(at(at_ms).ask(node, request));
        }
        if self == Turn::Restart {
            entries.push(at(BUSY_MS + 1).crash_for(node, 1));
        }
        entries
    }
}

/// The runs of [`sort_lists`] without their restart. Short lists come first, so a common mistake has a short failure
/// report.
pub fn in_one_life(draw: &mut Draw) -> Schedule {
    let lists = if draw.index < SIMPLE_RUNS { Lists::Short } else { Lists::Long };
    let mut schedule = sort_lists(draw, lists);
    schedule.entries.retain(|entry| !matches!(entry, Entry::Fault(Fault::Crash { .. })));
    schedule
}

/// A long list whose times differ only in the eight bits from `lowest_bit` on, and then that list with the greatest
/// stamp that there is in its middle. A sort may have a method or a cache that only long lists use.
fn long_lists(lowest_bit: u64, random: &mut Random) -> [Vec<Stamp>; 2] {
    let stamp = |number: usize| Stamp { time: (number as u64 / 3) << lowest_bit, node: NodeId::new(number % 3) };
    let first: Vec<Stamp> = index::sample(random, 3 * 256, MAX_STAMPS).into_iter().map(stamp).collect();
    let mut second = first.clone();
    second[random.random_range(100..200)] = Stamp { time: u64::MAX, node: NodeId::new(65_535) };
    [first, second]
}

/// A list with times from zero to `last`, and then that list again: unchanged, with another id, with another time, and
/// without its last stamp. A sort may choose its method by the range of the times, or remember its last answer.
fn similar_lists(last: u64, random: &mut Random) -> [Vec<Stamp>; 5] {
    let stamps = [(0, 4), (last - 1, 3), (last, 2), (last, 1), (last / 2, random.random_range(6..=65_535))];
    let original = stamps.map(|(time, node)| Stamp { time, node: NodeId::new(node) }).to_vec();
    let mut other_id = original.clone();
    other_id[3].node = n(6);
    let mut other_time = other_id.clone();
    other_time[3].time += 1;
    let shorter = other_time[..4].to_vec();
    [original.clone(), original, other_id, other_time, shorter]
}

/// The number of stamps in a list, and the greatest number of different node ids among them.
struct ListSize {
    stamps: usize,
    ids: usize,
}

/// The way in which a list differs from the sorted one.
#[derive(Clone, Copy)]
enum Disorder {
    TiesShuffled,
    ByNodeFirst,
    Rotated,
    OneSwap,
    Shuffled,
}

const DISORDER_WEIGHTS: [(u32, Disorder); 5] = [
    (2, Disorder::TiesShuffled),
    (1, Disorder::ByNodeFirst),
    (1, Disorder::Rotated),
    (1, Disorder::OneSwap),
    (2, Disorder::Shuffled),
];

/// This many different stamps of up to `ids` nodes. With more nodes, more times are equal. A sort may have a shortcut
/// for a long list, or for one that looks sorted or reversed.
fn partly_sorted(ListSize { stamps: size, ids }: ListSize, random: &mut Random) -> Vec<Stamp> {
    let last = ((2 * size - 1) / ids) as u64;
    // The times are the smallest ones, the greatest ones, or spread over the whole range.
    let (first, time_gap) = random.weighted(&[(2, (0, 1)), (1, (u64::MAX - last, 1)), (1, (0, u64::MAX / (last + 1)))]);
    let id_gap = random.pick(&[1, 65_535 / ids]);
    let stamp = |number: usize| Stamp {
        time: first + (number / ids) as u64 * time_gap,
        node: NodeId::new(number % ids * id_gap),
    };
    let mut stamps: Vec<Stamp> = index::sample(random, 2 * size, size).into_iter().map(stamp).collect();
    stamps.sort_by_key(|stamp| (stamp.time, stamp.node));
    match random.weighted(&DISORDER_WEIGHTS) {
        Disorder::TiesShuffled => {
            stamps.chunk_by_mut(|one, next| one.time == next.time).for_each(|ties| ties.shuffle(random))
        }
        Disorder::ByNodeFirst => stamps.sort_by_key(|stamp| (stamp.node, stamp.time)),
        Disorder::Rotated => stamps.rotate_left(random.pick(&[0, 1, size / 2, size - 1])),
        Disorder::OneSwap => stamps[random.random_range(0..size - 1)..].swap(0, 1),
        Disorder::Shuffled => stamps.shuffle(random),
    }
    if random.random_bool(0.5) {
        stamps.reverse();
    }
    stamps
}
