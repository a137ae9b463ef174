//! Runs of five nodes in which the links decide who leads. A head start would decide it only for the advised timeouts.

use harness::exercise::Draw;
use harness::processes::{Entry, Schedule, Who};
use sim::disk::Keep;
use sim::{Fault, NodeId, Span, When};

use super::schedules::{FOR_GOOD_MS, about, ask, asks, crash, healed, schedule, shuffled};
use super::workload::{Consensus, Next};

/// The time for an election. With slower nodes a run is still fair, but it shows less.
const ELECTED_MS: u64 = 1_300;

fn cut(from: &[NodeId], to: &[NodeId], from_ms: u64, until_ms: u64) -> Entry<Next> {
    Fault::OneWay { from: from.to_vec(), to: to.to_vec(), span: Span::new(from_ms, until_ms) }.into()
}

/// These nodes can't reach each other, so none of them can win.
fn apart(nodes: &[NodeId], from_ms: u64, until_ms: u64) -> impl Iterator<Item = Entry<Next>> {
    let others = |place: usize| [&nodes[..place], &nodes[place + 1..]].concat();
    (0..nodes.len()).map(move |place| cut(&[nodes[place]], &others(place), from_ms, until_ms))
}

/// A leader has only one follower, whose last answers are delayed nearly as long as they may be. When they arrive, the
/// leader's entries have been replaced. It leads again, and is one answer short of a majority.
pub fn late_answers(draw: &mut Draw) -> Schedule<Consensus> {
    let order = shuffled(draw, 5);
    let (first, mate, others) = (order[0], order[1], &order[2..]);
    let (back_ms, by_ms) = (ELECTED_MS + 1_100, 2_980);
    let span = Span::new(ELECTED_MS + about(draw, 60, 100), ELECTED_MS + 250);
    let again_ms = span.from_ms + by_ms - 60;
    let mut entries = vec![
        Fault::Partition { side: vec![first, mate], span: Span::new(ELECTED_MS, back_ms) }.into(),
        ask(ELECTED_MS + 1, Who::Node(first), 12, 12),
        Fault::SlowLink { from: mate, to: first, by_ms, span }.into(),
        crash(span.until_ms, Who::Node(mate), FOR_GOOD_MS),
        asks(back_ms, 1, 0),
        crash(back_ms + 300, Who::Leader, 20),
        cut(&[first], &others[1..], again_ms, FOR_GOOD_MS),
        ask(again_ms + 1, Who::Node(first), 16, 0),
    ];
    entries.extend(apart(&order[1..], 0, ELECTED_MS).chain(apart(others, back_ms + 300, FOR_GOOD_MS)));
    schedule(5, again_ms + 400, entries)
}

/// When the leader of a [`stale_pair`] reaches the others again.
const REJOINS_MS: u64 = ELECTED_MS + 1_100;

/// The first node leads, and only the second one gets its last commands. The others go on without them. The second node
/// stays cut off for longer, so it still holds the stale entries when the first one's are replaced.
fn stale_pair(draw: &mut Draw, order: &[NodeId], stale: u64, until_ms: u64) -> Vec<Entry<Next>> {
    let mut entries = vec![
        asks(ELECTED_MS - 100, 1, 0),
        Fault::Partition { side: order[..2].to_vec(), span: Span::new(ELECTED_MS, REJOINS_MS) }.into(),
        ask(ELECTED_MS + 1, Who::Node(order[0]), stale, 0),
        asks(REJOINS_MS - 50, about(draw, 1, 5), 0),
        Fault::Partition { side: vec![order[1]], span: Span::new(REJOINS_MS - 1, until_ms) }.into(),
    ];
    entries.extend(apart(&order[1..], 0, ELECTED_MS));
    entries
}

/// A crash interrupts the repair of a stale log that is long enough to fill several pages or segments of a disk.
pub fn half_a_long_repair(draw: &mut Draw) -> Schedule<Consensus> {
    let (order, heal_ms) = (shuffled(draw, 5), REJOINS_MS + 400);
    let mut entries = stale_pair(draw, &order, 70, heal_ms);
    let when = When::Halfway(REJOINS_MS);
    entries.push(Fault::Crash { node: order[0], when, back_after_ms: Some(5), keep: Keep::First(1) }.into());
    healed(5, heal_ms, entries)
}

/// A leader's log is repaired, and it leads again with no crash in between. Now it has to replace entries that a
/// follower acknowledged in its first reign.
pub fn former_follower(draw: &mut Draw) -> Schedule<Consensus> {
    let (order, lost_ms) = (shuffled(draw, 5), REJOINS_MS + 300);
    let (stale, heal_ms) = (about(draw, 2, 9), lost_ms + ELECTED_MS);
    let mut entries = stale_pair(draw, &order, stale, heal_ms);
    // If the follower ran for election meanwhile, its return would end the second reign.
    entries.push(crash(ELECTED_MS + 250, Who::Node(order[1]), heal_ms - ELECTED_MS - 250));
    entries.push(crash(lost_ms, Who::Leader, 20));
    entries.extend(apart(&order[2..], lost_ms, heal_ms));
    healed(5, heal_ms, entries)
}

/// The leader is silent for a moment, and a follower is heard only in that moment. With PreVote it enters a term that
/// no other node hears of, while the leader goes on. It has to rejoin, with or without the latest command.
pub fn unheard_candidate(draw: &mut Draw) -> Schedule<Consensus> {
    let order = shuffled(draw, 5);
    let (leader, node, others) = (order[0], order[1], &order[2..]);
    // Long enough for followers to doubt the leader, and too short for the leader to step down.
    let silent_ms = [160, 220, 320][draw.index as usize % 3];
    let (stands_ms, heal_ms) = (ELECTED_MS + 900, ELECTED_MS + 1_300);
    let mut entries = vec![
        Fault::Partition { side: vec![node], span: Span::new(ELECTED_MS, stands_ms - 1) }.into(),
        // Its overdue timer fires when the pause ends.
        Fault::Pause { node, span: Span::new(ELECTED_MS + 20, stands_ms) }.into(),
        cut(&[leader], others, stands_ms - silent_ms, stands_ms + 10),
        Fault::Partition { side: vec![node], span: Span::new(stands_ms + 50, heal_ms) }.into(),
        cut(&[leader], &[node], ELECTED_MS, heal_ms),
        cut(&[node], &[&[leader], others].concat(), stands_ms + 11, heal_ms),
        asks(stands_ms + 100, about(draw, 0, 2), 0),
    ];
    let span = Span::new(stands_ms, heal_ms);
    entries.extend(others.iter().map(|&from| Entry::from(Fault::SlowLink { from, to: node, by_ms: 12, span })));
    entries.extend(apart(&order[1..], 0, ELECTED_MS).chain(apart(others, ELECTED_MS, heal_ms)));
    healed(5, heal_ms, entries)
}
