//! Schedules that put the promises to the test. Most are those of `raft`, with a service that cuts the log all the time.

mod leases;

use harness::exercise::Draw;
use harness::processes::{self, Loss, Run, Who};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, NodeId, Span, When};

use super::workload::{Habits, OnTop};
use crate::raft::schedules::{
    self as raft, FOR_GOOD_MS, NARROW_FROM_MS, about, asks, crash, healed, lose, n, swarm, three_or_five,
};
use crate::raft::workload::{Consensus, Next};

pub use leases::short_leases;

type Schedule = processes::Schedule<OnTop>;
type Entry = processes::Entry<Next>;

/// As in long runs.
const SELDOM: Habits = Habits { every: 20, size_bytes: 400, command_bytes: 0, apart: false };

/// States and commands that are no larger than their names.
const SMALL: Habits = Habits { every: 8, size_bytes: 0, command_bytes: 0, apart: false };

fn with(extra: Habits, schedule: processes::Schedule<Consensus>) -> Schedule {
    let Run { nodes, heal_ms, end_ms, .. } = schedule.setup;
    Schedule { setup: Run::with(nodes, heal_ms, end_ms, extra), entries: schedule.entries }
}

/// After every few entries, so that there are many states in a short run.
fn often(draw: &mut Draw) -> Habits {
    Habits { every: about(draw, 2, 12), apart: true, ..SMALL }
}

/// This schedule of `raft`, with many states. In some runs there is one before anything else happens.
macro_rules! often {
    ($($name:ident)+) => { $(
        pub fn $name(draw: &mut Draw) -> Schedule {
            let mut schedule = raft::$name(draw);
            schedule.entries.push(asks(500, about(draw, 0, 9), 10));
            with(often(draw), schedule)
        }
    )+ };
}

often!(calm nearly_calm strays second_reigns old_entries crashes crashes_of_all troublemaker);

/// As [`old_entries`], but a leader has several from before when it is elected again, and all messages come twice. In some runs the second one comes when more
/// was sent and has arrived, for none is late.
pub fn old_entries_twice(draw: &mut Draw) -> Schedule {
    let mut schedule = old_entries(&mut Draw { index: 2, random: draw.random.clone() });
    schedule.entries.extend((700..3_500).step_by(1_200).map(|from_ms| asks(from_ms + 20, about(draw, 2, 9), 0)));
    let span = Span::new(600, FOR_GOOD_MS);
    schedule.entries.push(Fault::Duplicating { percent: 100, span }.into());
    if draw.index.is_multiple_of(2) {
        schedule.entries.retain(|entry| !matches!(entry, Entry::Fault(Fault::Jittery { .. })));
    }
    schedule
}

/// Wall clocks jump, now and then.
fn jumps(draw: &mut Draw, nodes: usize, times: usize, span: Span) -> Vec<Entry> {
    let jump = |place| {
        let by_ms = about(draw, 300, 100_000) as i64 * if draw.random.random_bool(0.5) { 1 } else { -1 };
        let at_ms = about(draw, span.from_ms, span.until_ms);
        Fault::Jump { node: NodeId::new(place % nodes), at_ms, by_ms }.into()
    };
    (0..nodes * times).map(jump).collect()
}

/// Leaders come and go. Some are lost when others have what they were asked for and do not know yet that it is committed; the next one is alone at once, with
/// commands of its own. So there are entries of several terms behind a state, and nodes that have a state are followed by nodes that have another.
pub fn short_reigns(draw: &mut Draw) -> Schedule {
    let nodes = if draw.index % 4 == 3 { 5 } else { 3 };
    let mut entries = jumps(draw, nodes, 1, Span::new(500, 3_000));
    for from_ms in [500, 1_500, 2_500] {
        let lost_ms = from_ms + about(draw, 8, 60);
        entries.push(asks(from_ms, about(draw, 2, 11), 0));
        let is_down = draw.random.random_bool(0.7);
        entries.push(if is_down {
            crash(lost_ms, Who::Leader, about(draw, 2, 300))
        } else {
            lose(lost_ms, Who::Leader, Loss::CutOff(0), about(draw, 300, 900))
        });
        entries.push(asks(lost_ms + 1, about(draw, 1, 5), 0));
        if draw.random.random_bool(0.7) {
            entries.push(lose(lost_ms + 2, Who::Leader, Loss::CutOff(0), about(draw, 400, 900)));
            entries.push(asks(lost_ms + 3, about(draw, 1, 5), 0));
        }
        entries.push(asks(from_ms + about(draw, 600, 800), about(draw, 1, 4), 5));
    }
    if draw.random.random_bool(0.5) {
        entries.push(Fault::Duplicating { percent: 100, span: Span::new(0, 3_000) }.into());
        entries.push(Fault::Jittery { up_to_ms: about(draw, 5, 40), span: Span::new(0, 3_000) }.into());
    }
    for node in 0..nodes {
        let when = match draw.random.random_range(0..4) {
            0 => When::BeforeSync(draw.random.random_range(3..40)),
            1 => When::BeforeSend(draw.random.random_range(10..200)),
            _ => When::Halfway(about(draw, 500, 3_000)),
        };
        let (back_after_ms, keep) = (Some(about(draw, 2, 60)), Keep::First(draw.random.random_range(1..3)));
        entries.push(Fault::Crash { node: NodeId::new(node), when, back_after_ms, keep }.into());
    }
    with(often(draw), healed(nodes, 3_300, entries))
}

/// A leader is lost. In some runs there is a state after each entry, so nobody has anything else left then.
pub fn lost_leaders(draw: &mut Draw) -> Schedule {
    let mut schedule = raft::lost_leaders(draw);
    schedule.entries.push(asks(500, about(draw, 0, 9), 10));
    let habits = if draw.index.is_multiple_of(3) { Habits { every: 1, ..SMALL } } else { often(draw) };
    with(habits, schedule)
}

/// Every node is asked, and a follower has begun anew by then. One leader has led for so long that nobody has the first entry of its term any more, not even
/// for somebody who is a little late.
pub fn everybody_asked(draw: &mut Draw) -> Schedule {
    let mut schedule = raft::everybody_asked(draw);
    schedule.entries.push(crash(about(draw, 700, 900), Who::Follower, 10));
    schedule.entries.push(asks(500, if draw.index == 1 { 40 } else { about(draw, 0, 9) }, 10));
    with(often(draw), schedule)
}

/// A leader leads for longer than 16 bits can count milliseconds.
pub fn long_reign(draw: &mut Draw) -> Schedule {
    with(often(draw), raft::schedule(3, 66_000, vec![asks(500, 3, 10), asks(65_460, 30, 12)]))
}

/// What may go wrong, and then every node has to apply something new.
pub fn anything(draw: &mut Draw) -> Schedule {
    match draw.index % 42 {
        0..12 => {
            let mut schedule = raft::anything(draw);
            schedule.entries.push(asks(500, about(draw, 0, 9), 10));
            with(often(draw), schedule)
        }
        12..16 => unheard(draw),
        16..18 => lost_states(draw),
        18..20 => newer_states(draw),
        20..22 => lost_answers(draw),
        22..26 => late_refusals(draw),
        26..40 => troubled_states(draw),
        _ => vain_states(draw),
    }
}

/// A log is lost to a long one, or much is missing, and nobody has those entries any more.
pub fn long_conflict(draw: &mut Draw) -> Schedule {
    with(SELDOM, raft::long_conflict(draw))
}

/// Two lack everything. One of them is back, and crashes for good when it is about to be given a state; then the other is back.
pub fn two_in_need(draw: &mut Draw) -> Schedule {
    let crash =
        |number, when, back_after_ms| Fault::Crash { node: n(number), when, back_after_ms, keep: Keep::Nothing }.into();
    let entries = vec![
        crash(5, When::At(0), Some(2_000)),
        crash(4, When::At(0), Some(1_500)),
        // Before that it writes in which term it is.
        crash(4, When::BeforeSync(2), None),
        asks(600, about(draw, 50, 70), 0),
        asks(2_000, 2, 700),
    ];
    with(SELDOM, raft::schedule(5, 3_100, entries))
}

/// Many commands, and here and there a crash. Somebody may be away for good, and the others do not keep everything for it.
pub fn long_life(draw: &mut Draw) -> Schedule {
    match draw.index {
        0 => return half_lives(draw),
        1 => {}
        _ => return many_elections(),
    }
    let mut entries = vec![asks(700, 500, 8), lose(900, Who::Follower, Loss::CutOff(0), FOR_GOOD_MS)];
    // Whatever grows with each command has grown by then, and no boot puts it right.
    for who in [Who::Leader, Who::Follower, Who::Everybody] {
        entries.push(crash(about(draw, 900, 1_300), who, about(draw, 5, 300)));
    }
    with(Habits { command_bytes: 20, ..SELDOM }, raft::schedule(3, 5_300, entries))
}

/// One node is sent a state again and again in a single life, and each comes twice. Then it is the only one that is left, and stands for election hundreds of times.
fn many_elections() -> Schedule {
    let crash = |number, at_ms, back_after_ms| {
        Fault::Crash { node: n(number), when: When::At(at_ms), back_after_ms, keep: Keep::Nothing }.into()
    };
    // It comes late, so it does not lead.
    let mut entries = vec![crash(3, 0, Some(600)), crash(1, 3_100, None), crash(2, 3_100, None)];
    entries.push(Fault::Duplicating { percent: 100, span: Span::new(0, 3_000) }.into());
    for from_ms in (800..2_800).step_by(250) {
        entries.extend([lose(from_ms, Who::Node(n(3)), Loss::CutOff(0), 100), asks(from_ms + 10, 20, 0)]);
    }
    with(Habits { command_bytes: 20, ..SELDOM }, raft::schedule(3, 140_000, entries))
}

/// A follower is back for a moment again and again, and is given another state each time. It crashes while it writes that, and what it would have done last is
/// left undone. The other follower boots between any two states, so whatever a boot leaves behind adds up.
fn half_lives(draw: &mut Draw) -> Schedule {
    let crash =
        |when, back_after_ms, keep| Fault::Crash { node: n(3), when, back_after_ms: Some(back_after_ms), keep }.into();
    // It comes late, so it does not lead.
    let mut entries = vec![crash(When::At(0), about(draw, 600, 700), Keep::Nothing)];
    for at_ms in (700..3_700).step_by(150) {
        entries.extend([asks(at_ms, 20, 0), raft::crash(at_ms + 120, Who::Follower, 3)]);
    }
    entries.extend((1..=13).map(|nth| crash(When::BeforeSync(nth), 100, Keep::First(3))));
    with(Habits { command_bytes: 20, ..SELDOM }, raft::schedule(3, 5_300, entries))
}

/// One node after another is cut off and needs a state when it comes back, and what it is sent at first comes when it has long gone on. If it still leads
/// then, others are behind, and it hears late that they are not.
pub fn late_states(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = vec![asks(500, 80, 20)];
    for from_ms in (600..2_000).step_by(450) {
        let node = NodeId::new(draw.random.random_range(0..nodes));
        let who = if draw.random.random_bool(0.5) { Who::Leader } else { Who::Node(node) };
        let back_ms = about(draw, from_ms + 100, from_ms + 200);
        entries.push(lose(from_ms, who, Loss::CutOff(0), back_ms - from_ms));
        // Just when somebody has noticed.
        entries.push(lose(about(draw, back_ms, back_ms + 60), who, Loss::Behind(about(draw, 350, 700)), 60));
    }
    let span = Span::new(0, 2_400);
    entries.push(Fault::Duplicating { percent: 50, span }.into());
    entries.extend(swarm(draw, nodes, &[Kind::Duplication, Kind::Delay, Kind::Loss, Kind::Crash], 2_400));
    // They are large, so that who sends them in pieces has several on the way.
    with(Habits { size_bytes: 400, ..often(draw) }, healed(nodes, 2_500, entries))
}

/// An old leader comes back with entries that nobody wants, right behind a state that all have. Among five a follower was with it, and goes over to the new
/// leader without having missed one.
pub fn stray_tails(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = vec![asks(500, about(draw, 8, 11), 5), lose(750, Who::Leader, Loss::CutOff(nodes / 4), 700)];
    entries.extend([asks(770, about(draw, 1, 6), 0), asks(1_300, about(draw, 1, 3), 0)]);
    with(SMALL, healed(nodes, 1_500, entries))
}

/// A leader was alone with some commands, and so was the next one, with more. The first leads again and has a state by the time at which the other is back, whose
/// entries are of a later term than those in the state.
pub fn later_tails(draw: &mut Draw) -> Schedule {
    let entries = vec![
        asks(500, about(draw, 2, 5), 10),
        // This one lacks a command, so of the two that are left the other is elected,
        crash(600, Who::Follower, 500),
        asks(650, 1, 0),
        lose(800, Who::Leader, Loss::CutOff(0), 11),
        asks(801, about(draw, 6, 12), 0),
        crash(810, Who::Leader, 1_140),
        // and is alone at once.
        lose(820, Who::Leader, Loss::CutOff(0), 1_400),
        asks(821, 15, 0),
    ];
    with(Habits { every: about(draw, 2, 5), ..SMALL }, healed(3, 3_000, entries))
}

/// As in [`stray_tails`], but it does not know that what is in this state was committed, so it has no state yet. It is sent one by the next leader but one,
/// which has nobody else left by then.
pub fn unaware_tails(draw: &mut Draw) -> Schedule {
    let entries = vec![
        lose(640, Who::Leader, Loss::Behind(3_000), 110),
        asks(645, about(draw, 7, 9), 12),
        lose(750, Who::Leader, Loss::CutOff(0), 1_250),
        asks(770, about(draw, 3, 7), 0),
        asks(1_300, 1, 0),
        crash(1_400, Who::Leader, 30),
        // One of these is the old leader, and one is not.
        crash(1_960, Who::Follower, 300),
        asks(1_970, 1, 0),
        crash(2_200, Who::Follower, 400),
        asks(2_210, 1, 0),
    ];
    with(SMALL, healed(3, 2_700, entries))
}

/// As in [`unaware_tails`], but only the last entry of the state goes unanswered, so the others have it even if their leader waits for each answer. Whoever
/// is sent that state keeps its tail, and is the only follower for entries at the same indices.
pub fn kept_tails(draw: &mut Draw) -> Schedule {
    let entries = vec![
        // With the blank one, that is one entry less than a state takes.
        asks(500, SMALL.every - 2, 5),
        lose(700, Who::Leader, Loss::Behind(3_000), 60),
        asks(701, 1, 0),
        lose(760, Who::Leader, Loss::CutOff(0), 30),
        asks(765, about(draw, 4, 8), 0),
        crash(780, Who::Leader, 1_320),
        asks(1_300, 1, 0),
        crash(1_400, Who::Leader, 30),
        crash(2_060, Who::Follower, 300),
        asks(2_070, 5, 0),
    ];
    with(SMALL, healed(3, 2_400, entries))
}

/// Nodes crash between a state and the end of the entries that it replaces, or between other writes: what they wrote first is left. Commands come several
/// at once, so there are entries behind a state that others rely on.
pub fn half_cut(draw: &mut Draw) -> Schedule {
    let mut entries = vec![lose(about(draw, 600, 800), Who::Anybody(1), Loss::CutOff(0), 300)];
    entries.extend((450..1_050).step_by(100).map(|at_ms| asks(at_ms, 5, 0)));
    for (number, nth) in (1..=3).flat_map(|number| [5, 12, 19, 26].map(|nth| (number, nth))) {
        let when = When::BeforeSync(nth + draw.random.random_range(0..7));
        let keep = Keep::First(if draw.random.random_bool(0.5) { 1 } else { draw.random.random_range(2..6) });
        let back_after_ms = Some(about(draw, 5, 60));
        entries.push(Fault::Crash { node: n(number), when, back_after_ms, keep }.into());
    }
    with(Habits { every: about(draw, 2, 5), ..SMALL }, healed(3, 1_300, entries))
}

/// Now and then there are a few commands, and a follower crashes: between a state and the end of the entries that it replaces, or between other writes, and
/// again when all is quiet. If its disk was put right in its memory only, later records are not where it looks for them. In some runs a record is torn
/// instead, and others are written behind it.
pub fn mended_disks(draw: &mut Draw) -> Schedule {
    // It comes late, so it does not lead.
    let late = Fault::Crash { node: n(3), when: When::At(0), back_after_ms: Some(500), keep: Keep::Nothing };
    let mut entries = vec![late.into()];
    for from_ms in (600..2_800).step_by(150) {
        entries.extend([asks(from_ms, about(draw, 2, 5), 3), crash(from_ms + 120, Who::Node(n(3)), 3)]);
    }
    // What is written behind a torn record has to be missed before there is a state of it.
    let (keep, every) = if draw.index % 4 == 1 { (Keep::FirstThenTorn(0), 12) } else { (Keep::First(1), 3) };
    for nth in (4..80).step_by(7) {
        let when = When::BeforeSync(nth + draw.random.random_range(0..7));
        entries.push(Fault::Crash { node: n(3), when, back_after_ms: Some(3), keep }.into());
    }
    with(Habits { every, ..SMALL }, healed(3, 2_850, entries))
}

/// Again and again somebody is back for a moment, and each time there is a new leader, which has just let go of what that one lacks. So what it hears of the
/// new term first is a state.
pub fn news_of_a_term(draw: &mut Draw) -> Schedule {
    let mut entries = vec![crash(0, Who::Node(n(3)), 900)];
    for from_ms in (800..3_500).step_by(700) {
        let back_ms = from_ms + about(draw, 115, 135);
        entries.extend([
            asks(from_ms + 100, 8, 0),
            crash(back_ms + 80, Who::Node(n(3)), 620),
            crash(back_ms + 90, Who::Leader, 5),
        ]);
    }
    with(Habits { every: about(draw, 2, 5), ..SMALL }, raft::schedule(3, 3_800, entries))
}

/// A leader that was alone with many commands comes back when others have a state of few. It crashes while it puts its log right, and what it wrote
/// first is left.
pub fn half_put_right(draw: &mut Draw) -> Schedule {
    let half = |node, nth| {
        let when = When::BeforeSync(nth);
        Fault::Crash { node: n(node), when, back_after_ms: Some(20), keep: Keep::First(1) }.into()
    };
    // How often it has synced its disk by then is up to its design.
    let from = 10 + draw.index as u32 % 4;
    let crashes = (1..=3).flat_map(|node| (from..from + 3).map(move |nth| half(node, nth)));
    let asked = [asks(550, 1, 0), lose(800, Who::Leader, Loss::CutOff(0), 1_150), asks(820, 6, 0), asks(1_800, 2, 0)];
    with(Habits { every: 2, ..SMALL }, healed(3, 2_400, asked.into_iter().chain(crashes).collect()))
}

/// A leader was alone with a command and leads again. Its only follower has missed everything so far, and crashes when it has written that command, but not
/// the entry with which the new term begins.
pub fn half_a_batch(draw: &mut Draw) -> Schedule {
    let node = NodeId::new(draw.random.random_range(0..3));
    let crash_at = |when, back_after_ms, keep| Fault::Crash { node, when, back_after_ms: Some(back_after_ms), keep };
    let entries = vec![
        crash_at(When::At(0), 900, Keep::Nothing).into(),
        crash(800, Who::Follower, FOR_GOOD_MS),
        asks(810, 1, 0),
        crash(840, Who::Leader, 10),
        // Before that it has said in which term it is, and voted, and perhaps that it has nothing yet.
        crash_at(When::BeforeSync(3), 10, Keep::First(2)).into(),
        crash_at(When::BeforeSync(5), 10, Keep::First(2)).into(),
    ];
    with(SMALL, healed(3, 2_000, entries))
}

/// A node leads twice, and the second time it meets the follower with which it was alone the first time. Both had entries then that nobody wants; it was put
/// right since, and the other was not.
///
/// Each time it leads because those who may vote for it lack what it has.
pub fn old_mates(draw: &mut Draw) -> Schedule {
    let mut order: Vec<NodeId> = (0..5).map(NodeId::new).collect();
    order.shuffle(&mut draw.random);
    let [first, mate, one, two, three] = order[..] else { unreachable!("there are five") };
    let away = |node, from_ms, until_ms| {
        let (when, back_after_ms) = (When::At(from_ms), Some(until_ms - from_ms));
        Fault::Crash { node, when, back_after_ms, keep: Keep::Nothing }.into()
    };
    let alone = |side, from_ms, until_ms| Fault::Partition { side, span: Span::new(from_ms, until_ms) }.into();
    let entries = vec![
        // The first reign: these two have missed everything so far.
        asks(500, about(draw, 2, 5), 10),
        away(mate, 0, 1_000),
        away(one, 0, 1_000),
        away(two, 1_000, 1_900),
        away(three, 1_000, 1_900),
        alone(vec![first, mate], 1_700, 2_500),
        asks(1_720, about(draw, 5, 40), 0),
        // The others go on without them, and then with the first one.
        asks(2_450, about(draw, 1, 4), 5),
        alone(vec![mate], 2_499, 3_000),
        away(three, 2_610, 3_000),
        asks(2_750, about(draw, 1, 4), 10),
        // The second reign.
        away(one, 3_000, 4_300),
        away(two, 3_000, 4_300),
        asks(3_700, 3, 20),
    ];
    with(Habits { every: about(draw, 2, 5), ..SMALL }, healed(5, 4_300, entries))
}

/// A follower gets everything, and nothing of what it says is heard for a while. So its leader may begin again where it heard from it last, and by then the
/// follower has a state that goes further, and the leader has none. Later there are too few commands for that to change.
fn unheard(draw: &mut Draw) -> Schedule {
    let entries = vec![
        asks(600, about(draw, 2, 5), 10),
        lose(700, Who::Node(n(3)), Loss::Mute, 500),
        asks(710, about(draw, 8, 11), 20),
    ];
    hardly_asked(30, entries)
}

/// Somebody comes back who is behind. The first time that it says so is heard late: when it has caught up, and nothing that it says of that is heard.
fn late_refusals(draw: &mut Draw) -> Schedule {
    let entries = vec![
        asks(600, 14, 5),
        lose(700, Who::Node(n(3)), Loss::CutOff(0), 100),
        asks(705, 30, 5),
        lose(800, Who::Leader, Loss::Behind(40), 12),
        lose(about(draw, 824, 838), Who::Node(n(3)), Loss::Mute, 300),
    ];
    hardly_asked(90, entries)
}

/// There is a command now and then, and messages overtake each other. So an entry may come when its leader has let go of it and sent a state instead, and that
/// comes later still.
pub fn overtaken(draw: &mut Draw) -> Schedule {
    let span = Span::new(600, 3_000);
    let late = Fault::Jittery { up_to_ms: about(draw, 150, 300), span };
    let entries = vec![late.into(), Fault::Duplicating { percent: 50, span }.into(), asks(600, 40, 60)];
    // They are large, so that who sends them in pieces has several on the way.
    let habits = Habits { every: about(draw, 3, 10), size_bytes: 400, apart: true, ..SMALL };
    with(habits, raft::schedule(3, 3_200, entries))
}

/// Somebody who was away needs a state, and crashes before it has it on its disk. For long there is no other.
fn lost_states(draw: &mut Draw) -> Schedule {
    // Before that it writes in which term it is, and perhaps something else.
    let when = When::BeforeSync(2 + draw.index as u32 % 2);
    let crash = Fault::Crash { node: n(3), when, back_after_ms: Some(20), keep: Keep::Nothing };
    needs_a_state(draw, vec![crash.into()])
}

/// Somebody who was away is sent a state, and nobody hears that it has it. For long there is no other.
fn lost_answers(draw: &mut Draw) -> Schedule {
    // It may have to say first what it lacks.
    let lost: &[u32] = if draw.index.is_multiple_of(2) { &[2] } else { &[1, 3] };
    let lose = |nth: &u32| [1, 2].map(|to| Fault::Lose { from: n(3), to: n(to), nth: *nth }.into());
    needs_a_state(draw, lost.iter().flat_map(lose).collect())
}

/// Somebody who was away is sent a state, and when its leader hears that it has it, that one has a newer one. For long there is no other.
fn newer_states(draw: &mut Draw) -> Schedule {
    let back_ms = about(draw, 750, 800);
    let slow = |to| Fault::SlowLink { from: n(3), to: n(to), by_ms: 250, span: Span::new(0, FOR_GOOD_MS) }.into();
    let asked = [asks(500, 23, 5), asks(back_ms + about(draw, 310, 340), 20, 0)];
    let mut schedule = hardly_asked(20, asked.into_iter().chain([1, 2].map(slow)).collect());
    schedule.entries.push(crash(0, Who::Node(n(3)), back_ms));
    schedule.setup.extra.size_bytes = 400;
    schedule
}

/// Somebody who was away is sent a state that is large, and meanwhile one thing or another goes wrong: with it, with its leader, or with what they send each
/// other. For long there is no other state.
fn troubled_states(draw: &mut Draw) -> Schedule {
    let back_ms = about(draw, 800, 900);
    let span = Span::new(back_ms, back_ms + 200);
    let mut entries = vec![crash(0, Who::Node(n(3)), back_ms), asks(500, 23, 5)];
    let trouble_ms = back_ms + about(draw, 20, 80);
    entries.push(match draw.index % 5 {
        0 => Fault::Lossy { percent: 40, span }.into(),
        // Another leads then, whose state is of another index,
        1 => crash(trouble_ms, Who::Leader, 500),
        // or the leader has a newer one.
        2 => asks(trouble_ms, 20, 0),
        3 => crash(trouble_ms, Who::Node(n(3)), about(draw, 2, 100)),
        _ => {
            let (when, keep) = (When::Halfway(back_ms), Keep::First(draw.random.random_range(1..3)));
            Fault::Crash { node: n(3), when, back_after_ms: Some(about(draw, 2, 100)), keep }.into()
        }
    });
    entries.extend(jumps(draw, 3, 2, span));
    let mut schedule = hardly_asked(20, entries);
    schedule.setup.extra.size_bytes = 400;
    schedule
}

/// Somebody who was away crashes each time that it is about to have a state on its disk. Its leader has sent many in vain when that is over.
fn vain_states(draw: &mut Draw) -> Schedule {
    let crash_at = |when, back_after_ms| {
        Fault::Crash { node: n(3), when, back_after_ms: Some(back_after_ms), keep: Keep::Nothing }.into()
    };
    // Before that it writes in which term it is.
    let crashes = (2..60).map(|nth| crash_at(When::BeforeSync(nth), 20));
    let entries = crashes.chain([crash_at(When::At(0), 800), asks(500, 23, 5)]).collect();
    hardly_asked_from(if draw.index.is_multiple_of(2) { 10_000 } else { 16_000 }, 20, entries)
}

fn needs_a_state(draw: &mut Draw, mut entries: Vec<Entry>) -> Schedule {
    entries.extend([crash(0, Who::Node(n(3)), about(draw, 800, 900)), asks(500, 23, 5)]);
    hardly_asked(20, entries)
}

fn hardly_asked(every: u64, entries: Vec<Entry>) -> Schedule {
    hardly_asked_from(1_200, every, entries)
}

/// Three nodes with states after so many entries, the last node first. When nothing goes wrong any more, there are only a few commands.
fn hardly_asked_from(heal_ms: u64, every: u64, mut entries: Vec<Entry>) -> Schedule {
    entries.push(asks(heal_ms, 3, 1_000));
    let habits = Habits { every, apart: true, ..SMALL };
    Schedule { setup: Run::with(3, heal_ms, heal_ms + 3_500, habits), entries }
}

/// The links of three nodes carry few bytes a second.
fn narrow(span: Span) -> impl Iterator<Item = Entry> {
    (1..=3).map(move |number| Fault::Narrow { node: n(number), bytes_per_s: 4_000, span }.into())
}

/// Somebody comes back who needs a state, over links that carry few bytes a second. In some runs its leader has a newer one
/// when the first has arrived, and after that nothing more happens.
pub fn narrow_links(draw: &mut Draw) -> Schedule {
    match draw.index {
        2 => return long_silence(draw),
        4 => return nobody_behind(),
        _ => {}
    }
    let back_ms = about(draw, 2_000, 2_200);
    let last =
        if draw.index.is_multiple_of(2) { asks(1_800, 30, 60) } else { asks(back_ms + about(draw, 80, 110), 20, 0) };
    // Whoever keeps old entries in memory has none of them any more.
    let forget = crash(1_150, Who::Everybody, 20);
    let entries = [crash(0, Who::Node(n(3)), back_ms), asks(1_000, 60, 0), forget, last];
    with(SELDOM, raft::schedule(3, 4_900, entries.into_iter().chain(narrow(Span::new(1_500, FOR_GOOD_MS))).collect()))
}

/// As in [`narrow_links`], but the leader has known for seconds that a state is needed, and nobody has answered. What it has sent meanwhile may still fill the link.
fn long_silence(draw: &mut Draw) -> Schedule {
    let away = crash(0, Who::Node(n(3)), about(draw, 3_300, 3_400));
    // The second leader lets go of the entry with which it began, so it needs no answer to know.
    let entries = [away, asks(600, 60, 0), crash(750, Who::Everybody, 20), asks(800, 21, 0)];
    with(SELDOM, raft::schedule(3, 4_900, entries.into_iter().chain(narrow(Span::new(1_300, FOR_GOOD_MS))).collect()))
}

/// Links that carry few bytes a second when everybody has everything, and there is much behind the last state.
fn nobody_behind() -> Schedule {
    let narrow = narrow(Span::new(NARROW_FROM_MS, FOR_GOOD_MS));
    let entries = [asks(700, 76, 0), asks(NARROW_FROM_MS, 2, 1_200)];
    let habits = Habits { command_bytes: 20, ..SELDOM };
    with(habits, raft::schedule(3, 3_600, entries.into_iter().chain(narrow).collect()))
}
