//! Schedules that test the promises. The targeted ones pick nodes by their role at the time.
//! The exercises that build on Raft use them too.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{self, Act, Aimed, Loss, Run, Who};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Span, Swarm, When};

pub use crate::raft::contract::{ELECTION_MS, MEND_MS};
use crate::raft::contract::{MOST_MISSED, NARROW_BYTES_PER_S};
use crate::raft::world::{Consensus, Next};

type Schedule = processes::Schedule<Consensus>;
type Entry = processes::Entry<Next>;

/// A duration longer than any run.
pub const FOR_GOOD_MS: u64 = 100_000;

/// A run whose faults never heal.
pub fn schedule(nodes: usize, end_ms: u64, entries: Vec<Entry>) -> Schedule {
    Schedule { setup: Run::of(nodes, end_ms + 1, end_ms), entries }
}

/// A run whose faults heal at `heal_ms`. Then clients ask for commands until every node has applied one.
pub fn healed(nodes: usize, heal_ms: u64, mut entries: Vec<Entry>) -> Schedule {
    entries.push(asks(heal_ms, ELECTION_MS / 50, 50));
    Schedule { setup: Run::of(nodes, heal_ms, heal_ms + ELECTION_MS + 500), entries }
}

/// Asks these nodes for commands, one after another or all at once.
pub fn ask(at_ms: u64, who: Who, times: u64, every_ms: u64) -> Entry {
    Entry::Aimed(Aimed { at_ms, who, act: Act::Ask { ask: Next, times, every_ms } })
}

/// Asks the current leader for commands, one after another or all at once.
pub fn asks(at_ms: u64, times: u64, every_ms: u64) -> Entry {
    ask(at_ms, Who::Leader, times, every_ms)
}

pub fn lose<A>(at_ms: u64, who: Who, loss: Loss, for_ms: u64) -> processes::Entry<A> {
    processes::Entry::Aimed(Aimed { at_ms, who, act: Act::Lose { loss, for_ms } })
}

pub fn crash<A>(at_ms: u64, who: Who, for_ms: u64) -> processes::Entry<A> {
    lose(at_ms, who, Loss::Crash(Keep::Nothing), for_ms)
}

fn cut_off_leader(at_ms: u64, for_ms: u64) -> Entry {
    lose(at_ms, Who::Leader, Loss::CutOff(0), for_ms)
}

pub fn n(number: usize) -> NodeId {
    NodeId::new(number - 1)
}

/// Three nodes in even schedules, five in odd ones.
pub fn three_or_five(draw: &Draw) -> usize {
    if draw.index.is_multiple_of(2) { 3 } else { 5 }
}

/// Faults of these kinds before `until_ms`.
pub fn swarm(draw: &mut Draw, nodes: usize, kinds: &[Kind], until_ms: u64) -> Vec<Entry> {
    let swarm = Swarm::of(nodes, kinds, until_ms);
    swarm.draw(&mut draw.random).into_iter().map(Entry::Fault).collect()
}

/// A random time in this range of milliseconds.
pub fn about(draw: &mut Draw, from_ms: u64, until_ms: u64) -> u64 {
    draw.random.random_range(from_ms..until_ms)
}

/// There are no faults, or only clocks that differ. Or the largest allowed minority is down from the beginning:
/// permanently, or for some time and then on and off. One of these runs is long.
pub fn calm(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let entries = match draw.index {
        0..4 => Vec::new(),
        4..10 => {
            let mut order: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
            order.shuffle(&mut draw.random);
            let back_after_ms = (draw.index >= 6).then(|| about(draw, 2_000, 4_000));
            let keep = Keep::Nothing;
            let gone = |node| Fault::Crash { node, when: When::At(0), back_after_ms, keep };
            let again = |node| {
                let span = Span::new(back_after_ms? + 200, 4_900);
                Some(Fault::Crash { node, when: When::Every(200, span), back_after_ms: Some(40), keep })
            };
            let faults = order.into_iter().take(nodes / 2).flat_map(|node| [Some(gone(node)), again(node)]);
            faults.flatten().map(Entry::Fault).collect()
        }
        _ => swarm(draw, nodes, &[Kind::Clock, Kind::Drift], 3_000),
    };
    schedule(nodes, if draw.index == 2 { 16_000 } else { 5_000 }, entries)
}

/// The leader is lost, once or twice. In every other run, all wall clocks jump soon after the first loss. Clients may
/// keep asking every node, or no election may be possible for a very long time.
pub fn lost_leaders(draw: &mut Draw) -> Schedule {
    // With few nodes, it is unlikely that one is just about to start an election when a long outage ends.
    let is_long = draw.index % 4 < 2 && draw.index >= 4;
    let nodes = if is_long { 3 } else { three_or_five(draw) };
    let ways = [Loss::Crash(Keep::Nothing), Loss::CutOff(0), Loss::Mute, Loss::Pause];
    let way = draw.index as usize / 2;
    let at_ms = about(draw, 700, 900);
    let mut entries = vec![lose(at_ms, Who::Leader, ways[way % 4], FOR_GOOD_MS)];
    if matches!(draw.index % 4, 1 | 2) {
        let by_ms = if draw.index == 9 { 1 } else { -1 } * about(draw, 5_000, 60_000) as i64;
        let jump = |node| Fault::Jump { node: NodeId::new(node), at_ms: at_ms + 60, by_ms }.into();
        entries.extend((0..nodes).map(jump));
    }
    if draw.index % 4 < 2 {
        // A candidate is not elected now, and has to try again.
        let until_ms = if is_long { about(draw, 15_000, 25_000) } else { about(draw, 1_400, 1_800) };
        entries.push(Fault::Lossy { percent: 100, span: Span::new(1_000, until_ms) }.into());
        return schedule(nodes, until_ms + 3_700, entries);
    }
    if nodes == 5 {
        entries.push(lose(about(draw, 2_000, 2_200), Who::Leader, ways[(way + 1) % 4], FOR_GOOD_MS));
    } else {
        entries.push(ask(at_ms, Who::Everybody, 40, 90));
    }
    schedule(nodes, 5_500, entries)
}

/// The leader is cut off until another is elected, and then comes back. With long timeouts the election takes all the
/// allowed time.
pub fn returning_leaders(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let with = if nodes == 5 { draw.random.random_range(0..=1) } else { 0 };
    let for_ms = if draw.index < 4 { about(draw, 900, 1_200) } else { ELECTION_MS };
    let entries = vec![lose(about(draw, 700, 900), Who::Leader, Loss::CutOff(with), for_ms)];
    schedule(nodes, 2_000 + for_ms, entries)
}

/// Some commands, or more than a byte can count. Occasionally a single message is lost.
pub fn nearly_calm(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = vec![if draw.index == 0 { asks(1_000, 280, 3) } else { asks(1_000, 6, 60) }];
    if draw.index >= 2 {
        for (from, to) in [(1, 2), (2, 1), (1, 3), (3, 1), (2, 3), (3, 2)] {
            entries.push(Fault::Lose { from: n(from), to: n(to), nth: draw.random.random_range(14..30) }.into());
        }
    }
    schedule(nodes, 2_500, entries)
}

/// Every node is asked for commands: while the cluster is stable, and when the leader has just been lost.
pub fn everybody_asked(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let entries = match draw.index {
        0..4 => vec![ask(1_500, Who::Everybody, 2, 40)],
        // Soon after a leader was lost, no node needs to know the new one. Later every node does.
        _ => {
            let loss = if draw.index.is_multiple_of(2) { Loss::CutOff(0) } else { Loss::Crash(Keep::Nothing) };
            let asked = [ask(1_100, Who::Everybody, 40, 9), ask(3_500, Who::Everybody, 2, 40)];
            asked.into_iter().chain([lose(1_000, Who::Leader, loss, FOR_GOOD_MS)]).collect()
        }
    };
    schedule(nodes, 4_000, entries)
}

/// A leader is cut off and accepts commands, while the others continue under one leader and then another. Later,
/// messages are reordered or duplicated, or wait for a paused leader that does not know what has happened meanwhile.
pub fn strays(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = vec![
        asks(700, 1, 0),
        cut_off_leader(800, about(draw, 1_100, 1_200)),
        asks(820, about(draw, 2, 6), 0),
        asks(1_400, about(draw, 1, 5), 0),
        lose(1_600, Who::Leader, Loss::Pause, about(draw, 400, 500)),
    ];
    if draw.index >= 2 {
        let span = Span::new(0, 2_200);
        entries.push(Fault::Jittery { up_to_ms: about(draw, 10, 80), span }.into());
        entries.push(Fault::Duplicating { percent: 50, span }.into());
        entries.extend(swarm(draw, nodes, &[Kind::Loss, Kind::Partition], 2_200));
        // A message from one term arrives again two terms later.
        for _ in 0..6 {
            let from = draw.random.random_range(0..nodes);
            let to = (from + draw.random.random_range(1..nodes)) % nodes;
            let (nth, after_ms) = (draw.random.random_range(8..30), about(draw, 600, 1_600));
            entries.push(Fault::Duplicate { from: NodeId::new(from), to: NodeId::new(to), nth, after_ms }.into());
        }
    }
    healed(nodes, 2_300, entries)
}

/// Like [`strays`], but each election gets all the time that the contract allows.
pub fn slow_strays(draw: &mut Draw) -> Schedule {
    let cut_ms = ELECTION_MS + 500;
    let span = Span::new(cut_ms + ELECTION_MS, cut_ms + ELECTION_MS + 600);
    let entries = vec![
        asks(ELECTION_MS, 1, 0),
        cut_off_leader(cut_ms, span.until_ms - cut_ms),
        asks(cut_ms + 20, about(draw, 2, 6), 0),
        asks(span.from_ms, 10, 20),
        Fault::Jittery { up_to_ms: 80, span }.into(),
        Fault::Duplicating { percent: 50, span }.into(),
    ];
    healed(3, span.until_ms + 100, entries)
}

/// A node crashes in its first write, and all crash when they have applied some commands. There is time for the slowest
/// election before the first crash, and after it.
pub fn slow_crashes(draw: &mut Draw) -> Schedule {
    let (node, elected_ms) = (n(draw.random.random_range(1..=3)), 2 * ELECTION_MS + 100);
    let entries = vec![
        Fault::Crash { node, when: When::BeforeSync(1), back_after_ms: Some(5), keep: Keep::Nothing }.into(),
        asks(elected_ms, 3, 40),
        crash(elected_ms + 600, Who::Everybody, 40),
    ];
    healed(3, elected_ms + 700, entries)
}

/// Like [`strays`], but every other run is a [`second_reign`].
pub fn second_reigns(draw: &mut Draw) -> Schedule {
    if draw.index.is_multiple_of(2) { strays(draw) } else { second_reign(draw) }
}

/// A node that led two terms ago, with only one follower, leads again, and receives that follower's old messages. The
/// follower has missed everything in between, and still holds stale entries.
fn second_reign(draw: &mut Draw) -> Schedule {
    let order = shuffled(draw, 5);
    let (first, mate, others) = (order[0], order[1], &order[3..]);
    let mut entries = vec![
        asks(700, 1, 0),
        cut_off(vec![first, mate], 800, 1_500),
        asks(820, 5, 0),
        asks(1_400, 2, 0),
        cut_off(vec![mate], 1_490, 2_300),
        asks(2_110, 8, 0),
    ];
    entries.extend(first_leads(&order));
    entries.extend(order[1..].iter().map(|node| away(*node, 1_700, 140)));
    entries.extend(others.iter().map(|node| away(*node, 2_080, 320)));
    for (from, to) in [(mate, first), (first, mate)] {
        for nth in (12..36).step_by(2) {
            let after_ms = about(draw, 900, 1_300);
            entries.push(Fault::Duplicate { from, to, nth, after_ms }.into());
        }
    }
    healed(5, 2_400, entries)
}

/// Repeatedly, a leader that was cut off with one or many commands is elected again. It is asked for another command
/// while the old ones spread.
pub fn old_entries(draw: &mut Draw) -> Schedule {
    if draw.index < 2 {
        return strays(draw);
    }
    let mut entries = vec![Fault::Jittery { up_to_ms: about(draw, 20, 40), span: Span::new(600, FOR_GOOD_MS) }.into()];
    for round in 0..3 {
        let from_ms = 700 + round * 1_200;
        entries.extend([
            cut_off_leader(from_ms, 400),
            // Without this follower, no other node is elected meanwhile.
            crash(from_ms + 1, Who::Follower, 1_000),
            asks(from_ms + 10, if draw.random.random_bool(0.3) { 100 } else { 1 }, 0),
            crash(from_ms + 390, Who::Leader, 30),
            // At some time after the election, whenever that is.
            ask(from_ms + about(draw, 550, 650), Who::Everybody, 4, 130),
        ]);
    }
    schedule(3, 4_500, entries)
}

/// Nodes crash and restart. In the first schedules a long log has been replaced by a short one before, and must not
/// come back.
pub fn crashes(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    // Catches any code that relies on data that is not synced yet.
    let careless = |node| {
        let when = When::Unsynced(if draw.index < 5 { 1 } else { 3 });
        Fault::Crash { node: n(node), when, back_after_ms: Some(20), keep: Keep::Nothing }.into()
    };
    let mut entries: Vec<Entry> = (1..=nodes).map(careless).collect();
    if draw.index < 2 {
        entries.extend([asks(700, 1, 0), cut_off_leader(800, 650), asks(820, 20, 0), asks(1_350, 1, 0)]);
        entries.push(crash(about(draw, 1_550, 1_650), Who::Everybody, 40));
        return healed(nodes, 1_700, entries);
    }
    entries.push(asks(700, 12, 30));
    for who in [Who::Leader, Who::Follower, Who::Everybody] {
        entries.push(crash(about(draw, 300, 1_200), who, about(draw, 5, 300)));
    }
    // A node that has lost elections meanwhile tells the leader of a later term.
    entries.push(lose(about(draw, 650, 750), Who::Follower, Loss::CutOff(0), about(draw, 350, 600)));
    entries.extend(swarm(draw, nodes, &[Kind::Loss, Kind::Delay, Kind::Partition, Kind::Crash], 1_400));
    healed(nodes, 1_500, entries)
}

/// The leader is down until another is elected. With long timeouts that takes all the allowed time. Then all nodes
/// crash, with a term and a vote that are not their first.
pub fn crash_in_a_later_term(draw: &mut Draw) -> Schedule {
    let elected_ms = 800 + ELECTION_MS;
    let entries = vec![
        asks(700, 1, 0),
        crash(800, Who::Leader, ELECTION_MS),
        asks(elected_ms, 2, 40),
        crash(elected_ms + about(draw, 40, 150), Who::Everybody, 40),
    ];
    healed(3, elected_ms + 200, entries)
}

/// Makes the first of these nodes the leader: it is up while the others still boot, so it starts the first election.
pub fn first_leads(order: &[NodeId]) -> impl Iterator<Item = Entry> {
    order[1..].iter().map(|node| away(*node, 0, 140))
}

fn away(node: NodeId, at_ms: u64, for_ms: u64) -> Entry {
    Fault::Crash { node, when: When::At(at_ms), back_after_ms: Some(for_ms), keep: Keep::Nothing }.into()
}

fn cut_off(side: Vec<NodeId>, from_ms: u64, until_ms: u64) -> Entry {
    Fault::Partition { side, span: Span::new(from_ms, until_ms) }.into()
}

/// The first `nodes` nodes, in random order.
pub fn shuffled(draw: &mut Draw, nodes: usize) -> Vec<NodeId> {
    let mut order: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
    order.shuffle(&mut draw.random);
    order
}

/// Like [`crashes`]. Also, a leader was cut off with a follower and some commands, and its log is repaired before the
/// follower's. A crash during the repair leaves only the first write, which may contradict what the follower still has.
pub fn crashes_and_conflicts(draw: &mut Draw) -> Schedule {
    let Some(late) = draw.index.checked_sub(6) else { return crashes(draw) };
    let order = shuffled(draw, 5);
    let (first, mate, alone) = (order[0], order[1], about(draw, 2, 4));
    // It has synced its vote, the command that all nodes have, and the stale commands. Next come a term and the repair.
    let when = When::BeforeSync((3 + alone + late) as u32);
    let half = Fault::Crash { node: first, when, back_after_ms: Some(5), keep: Keep::First(1) }.into();
    let mut entries = vec![
        asks(700, 1, 0),
        cut_off(vec![first, mate], 800, 1_450),
        asks(820, alone, 0),
        asks(1_350, about(draw, 1, 4), 0),
        cut_off(vec![mate], 1_449, 1_700),
        half,
    ];
    entries.extend(first_leads(&order));
    healed(5, 1_700, entries)
}

/// A leader was cut off with some commands, and its log is repaired. A crash during the repair leaves only the first
/// write.
fn half_put_right(draw: &mut Draw) -> Schedule {
    let (nth, keep) = (4 + draw.index as u32 / 2 % 5, Keep::First(1));
    let half = |node| Fault::Crash { node: n(node), when: When::BeforeSync(nth), back_after_ms: Some(20), keep }.into();
    let (alone, others) = (about(draw, 1, 3), about(draw, 1, 3));
    let asked = [asks(700, 1, 0), cut_off_leader(800, 650), asks(820, alone, 0), asks(1_350, others, 0)];
    healed(3, 1_600, asked.into_iter().chain((1..=3).map(half)).collect())
}

/// All nodes crash, some of them while they write, and then all crash again.
pub fn crashes_of_all(draw: &mut Draw) -> Schedule {
    if draw.index >= 4 && !draw.index.is_multiple_of(2) {
        return half_put_right(draw);
    }
    let keep = Keep::FirstThenTorn(0);
    let again_ms = if draw.index < 4 { about(draw, 1_400, 1_600) } else { about(draw, 1_900, 2_000) };
    let mut entries = vec![asks(700, 35, 40)];
    for node in 1..=3 {
        let when = When::BeforeSync(draw.random.random_range(3..8));
        entries.push(Fault::Crash { node: n(node), when, back_after_ms: Some(about(draw, 5, 40)), keep }.into());
    }
    if draw.index >= 4 {
        // By then the leader's log has had a torn record, and others after it. Its log diverges and is repaired, and it
        // crashes again.
        entries.push(cut_off_leader(again_ms - 550, 450));
    }
    entries.push(lose(again_ms, Who::Everybody, Loss::Crash(keep), 50));
    healed(3, again_ms + 200, entries)
}

/// Only one of the two remaining nodes can win, and it is in an earlier term. The third node led the other one into a
/// later term, and died before that one had the last command.
fn heir_of_an_earlier_term(draw: &mut Draw) -> Schedule {
    let order = shuffled(draw, 3);
    let [first, heir, other] = order[..] else { unreachable!("there are three") };
    // Messages from `first` to `other` are slow, so that there is time between a vote and the command.
    let (again_ms, dies_ms) = (900, about(draw, 1_350, 1_750));
    let slow = Fault::SlowLink { from: first, to: other, by_ms: 100, span: Span::new(again_ms, dies_ms) }.into();
    let mut entries = vec![
        cut_off(vec![other], 600, again_ms),
        asks(700, 1, 0),
        cut_off(vec![heir], again_ms, dies_ms + 10),
        away(first, again_ms, 1),
        slow,
        away(first, dies_ms, FOR_GOOD_MS),
    ];
    entries.extend(first_leads(&order));
    schedule(3, dies_ms + ELECTION_MS + 100, entries)
}

/// A leader that was cut off with some commands comes back when the next leader is gone permanently. Of the two
/// remaining nodes, only the other one can win, although its log is shorter.
fn heir_with_a_short_log(draw: &mut Draw) -> Schedule {
    let back_ms = about(draw, 1_600, 1_900);
    let entries = vec![
        asks(700, 1, 0),
        cut_off_leader(800, back_ms - 800),
        // Enough that blank entries of later leaders don't make up the difference.
        asks(820, about(draw, 5, 9), 0),
        asks(1_500, 1, 0),
        crash(back_ms - 5, Who::Leader, FOR_GOOD_MS),
    ];
    schedule(3, back_ms + ELECTION_MS + 100, entries)
}

/// A node has missed a command, and its clock runs twice as fast. Then the leader or the other follower is lost. Of the
/// two remaining nodes, only the other one can win.
pub fn troublemaker(draw: &mut Draw) -> Schedule {
    match draw.index % 4 {
        1 => return heir_of_an_earlier_term(draw),
        3 => return heir_with_a_short_log(draw),
        _ => {}
    }
    let back_ms = about(draw, 1_200, 1_400);
    let entries = vec![
        Fault::Partition { side: vec![n(3)], span: Span::new(0, back_ms) }.into(),
        Fault::Drift { node: n(3), ppm: 1_000_000 }.into(),
        asks(800, 1, 0),
        crash(back_ms - 10, if draw.index % 4 == 2 { Who::Follower } else { Who::Leader }, FOR_GOOD_MS),
    ];
    schedule(3, back_ms + ELECTION_MS + 100, entries)
}

/// A long log is replaced by another one. Or there is nothing to replace, but more entries are missing than a byte can
/// count.
pub fn long_conflict(draw: &mut Draw) -> Schedule {
    let for_ms = about(draw, 3_000, 3_100);
    let before = if draw.index.is_multiple_of(2) { asks(820, MOST_MISSED, 0) } else { asks(700, 110, 0) };
    let entries = vec![
        cut_off_leader(800, for_ms),
        before,
        asks(1_500, MOST_MISSED, 0),
        // The next leader does not know how long the others' logs are.
        crash(3_200, Who::Leader, 100),
        // Code that sends something with each command gets few chances to do so.
        asks(800 + for_ms, 2, 700),
    ];
    schedule(3, 800 + for_ms + 2 * MEND_MS, entries)
}

/// When links become narrow, in milliseconds.
pub const NARROW_FROM_MS: u64 = 1_300;

/// A long log, and links that carry few bytes a second. In every other run the log is too long for them even at one
/// byte per entry.
pub fn narrow_links(draw: &mut Draw) -> Schedule {
    let commands = if draw.index.is_multiple_of(2) { 150 } else { 300 };
    let span = Span::new(NARROW_FROM_MS, FOR_GOOD_MS);
    let narrow = |number| Fault::Narrow { node: n(number), bytes_per_s: NARROW_BYTES_PER_S, span }.into();
    let entries = [asks(700, commands, 0), asks(NARROW_FROM_MS, 8, 150)];
    schedule(3, 3_600, entries.into_iter().chain((1..=3).map(narrow)).collect())
}

/// For a minute or more only one node is up. It may have started hundreds of elections by the time the others are back.
fn loner(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let (alone, for_ms) = (draw.random.random_range(0..nodes), about(draw, 60_000, 80_000));
    let away = |node| {
        let (when, back_after_ms) = (When::At(700), Some(for_ms));
        Entry::Fault(Fault::Crash { node: NodeId::new(node), when, back_after_ms, keep: Keep::Nothing })
    };
    let entries = (0..nodes).filter(|node| *node != alone).map(away);
    healed(nodes, 700 + for_ms, entries.chain([asks(500, 3, 50)]).collect())
}

/// Faults of all kinds, which heal in the end.
pub fn anything(draw: &mut Draw) -> Schedule {
    if draw.index < 4 {
        return second_reigns(draw);
    }
    if draw.index < 6 { loner(draw) } else { swarms(draw) }
}

/// Faults of all kinds in a short run.
pub fn swarms(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = vec![asks(500, 20, 50)];
    entries.extend(swarm(draw, nodes, &Kind::ANY, 1_900));
    entries.push(cut_off_leader(about(draw, 700, 1_200), 500));
    entries.push(crash(about(draw, 700, 1_800), Who::Follower, 300));
    healed(nodes, 2_000, entries)
}
