//! Scenarios in which questions ask a node to compare or merge made-up vectors.
//!
//! They find nodes that mishandle missing entries, zeros, large counts or long vectors, that reuse an earlier answer,
//! or that merge the vectors of a question into their own clock.
//!
//! The term *question* is defined in `ch02/src/lib.rs`.

use std::collections::BTreeMap;

use harness::exercise::Draw;
use harness::simulation::at;
use harness::{NodeId, Random};
use rand::RngExt;
use sim::{Fault, Pick};

use super::super::contract::{MAX_QUESTIONS, Request, Vector};
use super::setup::Schedule;
use crate::traffic::entries::ask_at;
use crate::traffic::{self, Ask, BUSY_MS, Entry, SIMPLE_RUNS, run};

/// `Request::Compare` or `Request::Merge`.
pub type Question = fn(Vector, Vector) -> Request;

/// The pairs of vectors that a run asks about.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Pairs {
    /// A few pairs of short vectors.
    Few,
    /// As many pairs of short vectors as the contract allows.
    Many,
    /// Vectors with up to this many entries.
    Long(usize),
}

/// A node that has had no event is asked about made-up vectors. Finds nodes that mishandle missing entries, zeros or
/// large counts.
pub fn ask_about(draw: &mut Draw, question: Question, pairs: Pairs) -> Schedule {
    let requests = made_up_questions(draw, question, pairs);
    ending_with(Vec::new(), asked_node(draw), requests)
}

/// The node has had events and messages, and maybe a restart. That must not change its answers. It is also asked about
/// real stamps. Finds nodes that mix their own clock with the vectors of a question.
pub fn with_a_past(draw: &mut Draw, question: Question) -> Schedule {
    const RANDOM_EVENTS: u32 = 10;
    let requests = made_up_questions(draw, question, Pairs::Few);
    let node = asked_node(draw);
    let mut entries = traffic::steps(draw, 4, RANDOM_EVENTS);
    entries.push(ask_at(BUSY_MS).events(NodeId::new(node), 1));
    entries.extend(draw.random.random_bool(0.5).then(|| at(BUSY_MS + 10).crash_for(NodeId::new(node), 1)));
    let real = (0..3).map(|_| Ask::AboutNews(draw.random.random()));
    ending_with(entries, node, real.chain(requests).collect())
}

/// The zero-based index of the node that gets the questions.
fn asked_node(draw: &Draw) -> usize {
    if draw.index < SIMPLE_RUNS { 0 } else { draw.case(&[0, 1, 2, 3]) }
}

/// After the steps, the node gets these questions and an event. Its stamp shows whether the node has learned from them.
fn ending_with(mut entries: Vec<Entry<Request>>, node: usize, requests: Vec<Ask<Request>>) -> Schedule {
    entries.extend(traffic::questions(requests.into_iter().chain([Ask::Happen]).map(|request| (node, request))));
    let mut setup = run(4, None);
    // Each question takes a millisecond.
    setup.end_ms += entries.len() as u64;
    Schedule { setup, entries }
}

/// The questions of one run. In later runs with short vectors, an extra question of either kind comes first.
fn made_up_questions(draw: &mut Draw, question: Question, kind: Pairs) -> Vec<Ask<Request>> {
    const FEW_PAIRS: usize = 8;
    let is_simple = draw.index < SIMPLE_RUNS;
    let random = &mut draw.random;
    let mut pairs: Vec<(Vector, Vector)> = match kind {
        Pairs::Few => (0..FEW_PAIRS).map(|_| pair(random)).collect(),
        // One question is left for the extra one below.
        Pairs::Many => (0..MAX_QUESTIONS - 1).map(|_| pair(random)).collect(),
        Pairs::Long(max_size) => (0..FEW_PAIRS).map(|nth| long_pair(size_of_pair(nth, max_size), random)).collect(),
    };
    reuse_earlier_vectors(&mut pairs, random);
    let extra_question = random.pick(&[Request::Compare as Question, Request::Merge]);
    let mut requests = Vec::new();
    if let Pairs::Long(size) = kind {
        pairs.extend(distant_pairs(size, random));
        pairs.extend(edge_case_pairs(size, random));
    } else if !is_simple {
        let (one, other) = pairs[0].clone();
        requests.push(extra_question(other, one));
    }
    requests.extend(pairs.into_iter().map(|(one, other)| question(one, other)));
    requests.into_iter().map(Ask::Question).collect()
}

/// The number of entries in the nth long pair. In runs with very long vectors, the later pairs go down through the
/// powers of two, where a fixed buffer is likely to end.
fn size_of_pair(nth: usize, max_size: usize) -> usize {
    // For 1,100 entries, the eight sizes are 1,100 three times, 1,024, 512 twice and 256 twice.
    if nth > 2 && max_size > 256 { (1 << max_size.ilog2()) >> (nth / 2 - 1) } else { max_size }
}

/// Makes about half of the pairs repeat vectors of the previous pair, or a pair from the start of the list.
fn reuse_earlier_vectors(pairs: &mut [(Vector, Vector)], random: &mut Random) {
    #[derive(Clone, Copy)]
    enum Reuse {
        First,
        Second,
        BothSwapped,
        Both,
        EarlyPair,
        Nothing,
    }
    let weights = [
        (2, Reuse::First),
        (1, Reuse::Second),
        (1, Reuse::BothSwapped),
        (1, Reuse::Both),
        (1, Reuse::EarlyPair),
        (6, Reuse::Nothing),
    ];
    for index in 1..pairs.len() {
        let (one, other) = pairs[index - 1].clone();
        match random.weighted(&weights) {
            Reuse::First => pairs[index].0 = one,
            Reuse::Second => pairs[index].1 = other,
            Reuse::BothSwapped => pairs[index] = (other, one),
            Reuse::Both => pairs[index] = (one, other),
            Reuse::EarlyPair => pairs[index] = pairs[random.random_range(0..=index / 4)].clone(),
            Reuse::Nothing => {}
        }
    }
}

/// A change to one entry of a vector.
#[derive(Clone, Copy)]
enum Edit {
    Raise,
    AddZero,
    Remove,
}

/// Two related vectors: the counts are small, and the second vector is often made from the first.
pub fn pair(random: &mut Random) -> (Vector, Vector) {
    let one = vector(random);
    let mut other = if random.random_bool(0.3) { vector(random) } else { one.clone() };
    for _ in 0..random.random_range(0..=2) {
        let node = any_node(random);
        match random.pick(&[Edit::Raise, Edit::AddZero, Edit::Remove]) {
            Edit::Raise => {
                let count = other.0.entry(node).or_default();
                // The sum of two large counts overflows.
                *count = count.saturating_add(if random.random_bool(0.3) { 1 << 63 } else { 1 });
            }
            // An explicit zero does not change what the vector means.
            Edit::AddZero => drop(other.0.entry(node).or_insert(0)),
            Edit::Remove => drop(other.0.remove(&node)),
        }
    }
    if random.random_bool(0.5) { (one, other) } else { (other, one) }
}

/// Two vectors with up to this many entries. They differ in only one or two entries, often at an end or at a power
/// of two.
fn long_pair(size: usize, random: &mut Random) -> (Vector, Vector) {
    // The ids begin at zero, or end at the greatest id. The counts are small, cross the sign bit, or reach `u64::MAX`,
    // because up to 3 + 2 is added below.
    let from = random.weighted(&[(2, 0), (1, (1 << 16) - size)]);
    let base_count = random.weighted(&[(2, 0), (1, (1 << 63) - 2), (1, u64::MAX - 5)]);
    let has_gaps = from == 0 && random.random_bool(0.5);
    // With gaps of 50, the ids of the longest vector, which has 1,100 entries, still fit into 16 bits.
    let mut id = |nth| NodeId::new(if has_gaps { 50 * nth + random.random_range(0..50) } else { from + nth });
    let ids: Vec<NodeId> = (0..size).map(&mut id).collect();
    let one = Vector(ids.iter().map(|node| (*node, base_count + random.random_range(0..=3))).collect());
    let mut both = [one.clone(), one];
    for _ in 0..random.random_range(1..=2) {
        let any = random.random_range(0..size);
        let node = ids[random.weighted(&[(1, 0), (1, any), (1, 1 << (size - 1).ilog2()), (2, size - 1)])];
        let entries = &mut both[random.random_range(0..2)].0;
        if random.random_bool(0.5) {
            entries.remove(&node);
        } else {
            *entries.entry(node).or_default() += 1;
        }
    }
    both.into()
}

/// Pairs of vectors with up to this many entries that differ in many of them. The number of differences is a power of
/// two, or their sum is 2^64, so a counter that overflows sees no difference. The last pair has no id in common.
fn distant_pairs(size: usize, random: &mut Random) -> [(Vector, Vector); 4] {
    let many: usize = 1 << size.ilog2();
    let counts: Vec<u64> = (0..size).map(|_| random.random_range(1..=3)).collect();
    let spread = |from: usize| Vector((from..).step_by(2).map(NodeId::new).zip(counts.iter().copied()).collect());
    let raised = |by: u64| {
        let mut vector = spread(0);
        vector.0.values_mut().rev().take(many).for_each(|count| *count += by);
        vector
    };
    let shorter = Vector(spread(0).0.into_iter().skip(many).collect());
    [raised(1), raised(u64::MAX / many as u64 + 1), shorter, spread(1)]
        .map(|other| if random.random_bool(0.5) { (spread(0), other) } else { (other, spread(0)) })
}

/// Pairs that invite a shortcut: empty vectors, only zeros, a long vector with a short one, and the same counts under
/// other ids.
fn edge_case_pairs(size: usize, random: &mut Random) -> Vec<(Vector, Vector)> {
    let counts: Vec<u64> = (1..=size as u64).map(|nth| nth + random.pick(&[0, 1 << 32, 1 << 63])).collect();
    let from_id = |from, counts: &[u64]| Vector((from..).map(NodeId::new).zip(counts.iter().copied()).collect());
    let long = from_id(1, &counts);
    let empty = Vector::default();
    let zeros = from_id(0, &vec![0; size]);
    let reversed: Vec<u64> = counts.iter().rev().copied().collect();
    let mut renamed = from_id(1, &counts[..size - 1]);
    renamed.0.insert(NodeId::new(size + 1), counts[size - 1]);
    let short = from_id(random.pick(&[0, size + 1]), &[1]);
    let others = [from_id(1, &reversed), renamed, short, empty.clone()].map(|other| (long.clone(), other));
    let pairs = others.into_iter().chain([(empty.clone(), zeros), (empty.clone(), empty)]);
    pairs.map(|(one, other)| if random.random_bool(0.5) { (one, other) } else { (other, one) }).collect()
}

/// A short vector. Its counts are small, or near the limit of an integer type.
fn vector(random: &mut Random) -> Vector {
    let mut entries = BTreeMap::new();
    // The greatest count decides how wide a packed vector is, so some vectors stay near a small limit.
    let max_bits = random.weighted(&[(5, None), (1, Some(8)), (1, Some(16)), (1, Some(32))]);
    let more = if random.random_bool(0.2) { 10..40 } else { 0..0 };
    for node in NODES.into_iter().chain(more) {
        if random.random_bool(0.5) {
            // Up to 3 is added below, so the counts lie on both sides of each limit, or end at `u64::MAX`.
            let base_count = random.weighted(&[(6, 0), (1, (1 << 32) - 2), (1, (1 << 63) - 2), (2, u64::MAX - 3)]);
            let base_count = max_bits.map_or(base_count, |bits| base_count.min((1 << bits) - 3));
            entries.insert(NodeId::new(node), base_count + random.random_range(0..=3));
        }
    }
    Vector(entries)
}

/// The nodes that made-up vectors name. They need not be in the cluster, or known to any node in it. Some ids are equal
/// in their low bits.
const NODES: [usize; 7] = [0, 1, 2, 3, 64, 32_768, 65_535];

/// One of the [`NODES`].
fn any_node(random: &mut Random) -> NodeId {
    NodeId::new(random.pick(&NODES))
}

/// Like [`with_a_past`], without a restart.
pub fn after_events(draw: &mut Draw, question: Question) -> Schedule {
    let mut schedule = with_a_past(draw, question);
    schedule.entries.retain(|entry| !matches!(entry, Entry::Fault(Fault::Crash { .. })));
    schedule
}
