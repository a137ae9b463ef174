//! Runs with crashes between two writes, and long lives in which a disk may fill up.

use harness::exercise::Draw;
use harness::processes::{Loss, Who};
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, NodeId, Span, When};

use super::{Habits, RARE_SNAPSHOTS, SMALL, Schedule, with};
use crate::raft::schedules::{self as raft, FOR_GOOD_MS, ask_leader, between, crash, healed, lose, n};

/// Nodes crash between writing a snapshot and removing the entries that it replaces, or between other writes; only the
/// first writes survive. Commands come several at once, so a snapshot is followed by entries that others rely on.
pub fn crash_in_a_compaction(draw: &mut Draw) -> Schedule {
    let mut entries = vec![lose(between(draw, 600, 800), Who::Anybody(1), Loss::CutOff(0), 300)];
    entries.extend((450..1_050).step_by(100).map(|at_ms| ask_leader(at_ms, 5, 0)));
    for (number, nth) in (1..=3).flat_map(|number| [5, 12, 19, 26].map(|nth| (number, nth))) {
        let when = When::BeforeSync(nth + draw.random.random_range(0..7));
        let keep = Keep::First(if draw.random.random_bool(0.5) { 1 } else { draw.random.random_range(2..6) });
        let back_after_ms = Some(between(draw, 5, 60));
        entries.push(Fault::Crash { node: n(number), when, back_after_ms, keep }.into());
    }
    with(Habits { every: between(draw, 2, 5), ..SMALL }, healed(3, 1_300, entries))
}

/// A few commands come from time to time, and a follower crashes: between writing a snapshot and removing the entries
/// that it replaces, or between other writes, and again when all is quiet. If it repaired its log only in memory, later
/// records are not where it looks for them. In some runs a record is torn instead, and others are written after it.
pub fn follower_restarts(draw: &mut Draw) -> Schedule {
    // This node starts late, so it does not lead.
    let late = Fault::Crash { node: n(3), when: When::At(0), back_after_ms: Some(500), keep: Keep::Nothing };
    let mut entries = vec![late.into()];
    for from_ms in (600..2_800).step_by(150) {
        entries.extend([ask_leader(from_ms, between(draw, 2, 5), 3), crash(from_ms + 120, Who::Node(n(3)), 3)]);
    }
    // The loss of records after a torn one must show before a snapshot covers them.
    let (keep, every) = if draw.index % 4 == 1 { (Keep::FirstThenTorn(0), 12) } else { (Keep::First(1), 3) };
    for nth in (4..80).step_by(7) {
        let when = When::BeforeSync(nth + draw.random.random_range(0..7));
        entries.push(Fault::Crash { node: n(3), when, back_after_ms: Some(3), keep }.into());
    }
    with(Habits { every, ..SMALL }, healed(3, 2_850, entries))
}

/// A node repeatedly comes back for a moment. Each time there is a new leader, which has just compacted the entries
/// that the node lacks. So the node's first message of the new term is a snapshot.
pub fn news_of_a_term(draw: &mut Draw) -> Schedule {
    let mut entries = vec![crash(0, Who::Node(n(3)), 900)];
    for from_ms in (800..3_500).step_by(700) {
        let back_ms = from_ms + between(draw, 115, 135);
        entries.extend([
            ask_leader(from_ms + 100, 8, 0),
            crash(back_ms + 80, Who::Node(n(3)), 620),
            crash(back_ms + 90, Who::Leader, 5),
        ]);
    }
    with(Habits { every: between(draw, 2, 5), ..SMALL }, raft::schedule(3, 3_800, entries))
}

/// A leader that was cut off with many commands comes back when the others have a snapshot of few. It crashes while it
/// repairs its log, and only the first write survives.
pub fn crash_in_a_repair(draw: &mut Draw) -> Schedule {
    let half = |node, nth| {
        let when = When::BeforeSync(nth);
        Fault::Crash { node: n(node), when, back_after_ms: Some(20), keep: Keep::First(1) }.into()
    };
    // How often it has synced its disk by then depends on its design.
    let from = 10 + draw.index as u32 % 4;
    let crashes = (1..=3).flat_map(|node| (from..from + 3).map(move |nth| half(node, nth)));
    let asked = [
        ask_leader(550, 1, 0),
        lose(800, Who::Leader, Loss::CutOff(0), 1_150),
        ask_leader(820, 6, 0),
        ask_leader(1_800, 2, 0),
    ];
    with(Habits { every: 2, ..SMALL }, healed(3, 2_400, asked.into_iter().chain(crashes).collect()))
}

/// A leader was cut off with a command, and leads again. Its only follower has missed everything so far. The follower
/// crashes after it has written that command, but before the first entry of the new term.
pub fn half_a_batch(draw: &mut Draw) -> Schedule {
    let node = NodeId::new(draw.random.random_range(0..3));
    let crash_at = |when, back_after_ms, keep| Fault::Crash { node, when, back_after_ms: Some(back_after_ms), keep };
    let entries = vec![
        crash_at(When::At(0), 900, Keep::Nothing).into(),
        crash(800, Who::Follower, FOR_GOOD_MS),
        ask_leader(810, 1, 0),
        crash(840, Who::Leader, 10),
        // Before that, it has written its term and its vote, and perhaps that it has nothing yet.
        crash_at(When::BeforeSync(3), 10, Keep::First(2)).into(),
        crash_at(When::BeforeSync(5), 10, Keep::First(2)).into(),
    ];
    with(SMALL, healed(3, 2_000, entries))
}

/// Many commands, and an occasional crash. A node may be away permanently, and the others must not keep everything for
/// it.
pub fn long_life(draw: &mut Draw) -> Schedule {
    let mut entries = vec![ask_leader(700, 500, 8), lose(900, Who::Follower, Loss::CutOff(0), FOR_GOOD_MS)];
    // Anything that grows with each command has grown by the end, and no later boot cleans it up.
    for who in [Who::Leader, Who::Follower, Who::Everybody] {
        entries.push(crash(between(draw, 900, 1_300), who, between(draw, 5, 300)));
    }
    with(Habits { command_bytes: 20, ..RARE_SNAPSHOTS }, raft::schedule(3, 5_300, entries))
}

/// One node is sent many snapshots without a restart, and each is duplicated. Then it is the only node left, and starts
/// hundreds of elections.
pub fn many_elections(_: &mut Draw) -> Schedule {
    let crash = |number, at_ms, back_after_ms| {
        Fault::Crash { node: n(number), when: When::At(at_ms), back_after_ms, keep: Keep::Nothing }.into()
    };
    // This node starts late, so it does not lead.
    let mut entries = vec![crash(3, 0, Some(600)), crash(1, 3_100, None), crash(2, 3_100, None)];
    entries.push(Fault::Duplicating { percent: 100, span: Span::new(0, 3_000) }.into());
    for from_ms in (800..2_800).step_by(250) {
        entries.extend([lose(from_ms, Who::Node(n(3)), Loss::CutOff(0), 100), ask_leader(from_ms + 10, 20, 0)]);
    }
    with(Habits { command_bytes: 20, ..RARE_SNAPSHOTS }, raft::schedule(3, 140_000, entries))
}

/// A follower repeatedly comes back for a moment, and gets a new snapshot each time. It crashes while it writes the
/// snapshot, so its last step is left undone. The other follower boots between any two snapshots, so anything that a
/// boot leaves behind adds up.
pub fn crashes_in_a_transfer(draw: &mut Draw) -> Schedule {
    let crash =
        |when, back_after_ms, keep| Fault::Crash { node: n(3), when, back_after_ms: Some(back_after_ms), keep }.into();
    // This node starts late, so it does not lead.
    let mut entries = vec![crash(When::At(0), between(draw, 600, 700), Keep::Nothing)];
    for at_ms in (700..3_700).step_by(150) {
        entries.extend([ask_leader(at_ms, 20, 0), raft::crash(at_ms + 120, Who::Follower, 3)]);
    }
    entries.extend((1..=13).map(|nth| crash(When::BeforeSync(nth), 100, Keep::First(3))));
    with(Habits { command_bytes: 20, ..RARE_SNAPSHOTS }, raft::schedule(3, 5_300, entries))
}
