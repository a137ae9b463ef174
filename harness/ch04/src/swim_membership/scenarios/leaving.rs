//! Scenarios in which members are asked to leave. Such a node says goodbye, outputs `Left` within [`FAREWELL_MS`] and
//! falls silent. The others must remove it within [`LEAVE_MS`], which is sooner than after a crash.
//!
//! A [`Group`] builds the schedule, and a [`Churn`] describes a random series of stops.
//!
//! `latest_ms(deadline)` is the last time at which an event leaves room for that deadline before the run ends.
//!
//! The term *stop* is defined in `swim_membership/mod.rs`.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Fault, Pick, Span};

use super::super::contract::*;
use super::super::world::FORMED_MS;
use super::churn::Churn;
use super::group::{EARLY_MS, FEW_LATECOMERS, Group, Schedule, UP_TO_TWO_LATECOMERS, latest_ms};
use super::trouble;

/// Members leave, and some of them come back. This finds a node that only falls silent, or that refutes the rumour of
/// its own goodbye.
pub fn leaves(draw: &mut Draw) -> Schedule {
    let mut group = Group::with_latecomers(draw, FEW_LATECOMERS);
    let churn = group.any_churn(latest_ms(LEAVE_MS));
    group.churn(Churn { leave_probability: if churn.victim.is_some() { 0.8 } else { 1.0 }, ..churn });
    group.end_after(CRASH_MS)
}

/// Nodes boot while a member says goodbye, and most of them join through that member. This finds a goodbye that starts
/// over for each new node.
pub fn busy_farewell(draw: &mut Draw) -> Schedule {
    let mut group = Group::of_at_least(draw, 5);
    let newcomers = group.nodes.split_off(group.random.random_range(1..=3));
    let leaver = group.random.pick(&group.nodes);
    let asked_ms = FORMED_MS + group.random_gap_ms();
    // No crash follows the request, because the churn is over at that very time.
    let churn = Churn { leave_probability: 1.0, ..group.any_churn(asked_ms) };
    group.stop(leaver, asked_ms, churn);
    for node in newcomers {
        let contact = group.random.weighted(&[(2, leaver), (1, group.nodes[0])]);
        // The earliest newcomer's first message may arrive together with the request to leave.
        let at_ms = asked_ms - MESSAGE_MS + group.random.random_range(0..=FAREWELL_MS);
        group.arrive(node, contact, at_ms);
    }
    group.end_after(CRASH_MS)
}

/// A node is paused, and later it leaves. This finds a goodbye that carries the incarnation number from before the
/// pause, and is ignored as old.
pub fn farewell_after_pause(draw: &mut Draw) -> Schedule {
    // After the shorter pause the node may be only a suspect. After the longer one, the others have removed it.
    let pause_ms = draw.case(&[2 * AWAY_MS, CRASH_MS]);
    let mut group = Group::of_any_size(draw);
    let node = group.random.pick(&group.nodes);
    let span = Span::new(EARLY_MS, EARLY_MS + pause_ms);
    group.fault(Fault::Pause { node, span }, span.until_ms);
    let asked_ms = span.until_ms + group.time_to_rejoin_ms();
    // No crash follows the request, because the churn is over at that very time.
    let churn = Churn { leave_probability: 1.0, ..group.any_churn(asked_ms) };
    group.stop(node, asked_ms, churn);
    group.end_after(LEAVE_MS)
}

/// A node is away for so long that the others notice. Later it restarts so quickly that they may not, and then it
/// leaves. This finds a goodbye whose incarnation number is lower than the one that the others remember.
pub fn farewell_after_restarts(draw: &mut Draw) -> Schedule {
    #[derive(Clone, Copy)]
    enum Absence {
        Pause,
        Crash,
        Leave,
    }
    let absence = draw.case(&[Absence::Pause, Absence::Crash, Absence::Leave]);
    let away_ms = draw.case(&[3 * AWAY_MS, CRASH_MS]);
    let mut group = Group::of_any_size(draw);
    let node = group.random.pick(&group.nodes);
    let away = Span::new(EARLY_MS, EARLY_MS + away_ms);
    match absence {
        Absence::Pause => group.fault(Fault::Pause { node, span: away }, away.until_ms),
        Absence::Crash => group.crash_with_random_damage(node, away.from_ms, Some(away.until_ms)),
        Absence::Leave => {
            group.leave(node, away.from_ms);
            group.crash_with_random_damage(node, away.from_ms + FAREWELL_MS + 1, Some(away.until_ms));
        }
    }
    let crash_ms = away.until_ms + group.time_to_rejoin_ms();
    let back_ms = crash_ms + group.random.weighted(&[(2, 1), (1, MESSAGE_MS)]);
    group.crash_with_random_damage(node, crash_ms, Some(back_ms));
    let asked_ms = back_ms + group.time_to_rejoin_ms();
    group.leave(node, asked_ms);
    group.end_after(LEAVE_MS)
}

/// A member leaves, often just after others have crashed. This finds a goodbye that goes to only a few members, or
/// waits for their answers.
pub fn farewell_after_crashes(draw: &mut Draw) -> Schedule {
    let mut group = Group::with_latecomers(draw, FEW_LATECOMERS);
    let churn = group.any_churn(latest_ms(LEAVE_MS));
    let from_ms = churn.from_ms.clamp(FORMED_MS, latest_ms(CRASH_MS));
    // One node and one of the allowed stops are left for the goodbye.
    let stops = (MAX_STOPS - 1).min(group.nodes.len() - 1);
    let crashes = Churn { stops, from_ms, leave_probability: 0.0, ..churn.without_restarts() };
    group.churn(crashes);
    let from_ms = group.last_ms + group.random_gap_ms().max(1);
    group.churn(Churn { stops: 1, from_ms, leave_probability: 1.0, ..crashes });
    group.end_after(CRASH_MS)
}

/// A node crashes just after it was asked to leave, and restarts. This finds a request that survives on the disk, so
/// that the node leaves without being asked again.
pub fn interrupted_farewell(draw: &mut Draw) -> Schedule {
    let mut group = Group::of_any_size(draw);
    let node = group.random.pick(&group.nodes);
    group.leave(node, FORMED_MS);
    group.crash_with_random_damage(node, FORMED_MS + 1, Some(FORMED_MS + AWAY_MS));
    group.end_after(FAREWELL_MS)
}

/// A node that has left keeps running, while much happens around it. This finds a node that still answers after it has
/// output `Left`.
pub fn after_a_farewell(draw: &mut Draw) -> Schedule {
    let mut group = Group::with_latecomers(draw, UP_TO_TWO_LATECOMERS);
    let churn = Churn { is_steady: false, ..group.any_churn(latest_ms(CRASH_MS)) };
    let from_ms = FORMED_MS + group.random_gap_ms();
    // No crash follows the request, because the churn is over at that very time.
    group.churn(Churn { stops: 1, from_ms, until_ms: from_ms, leave_probability: 1.0, victim: None, ..churn });
    let from_ms = group.random_time_ms(from_ms + FAREWELL_MS, churn.until_ms - CRASH_MS);
    group.churn(Churn {
        stops: MAX_NODES,
        from_ms,
        leave_probability: 0.5,
        restart_probability: 1.0,
        ends_down: false,
        ..churn
    });
    trouble::outage(&mut group, churn.until_ms);
    group.heal_and_end_after(JOIN_MS)
}

/// Members stop, mostly by leaving, and often at the end of a whole window of ordinary messages. No node boots, which
/// would suspend the limit. This finds a burst of goodbyes that exceeds the message limit.
pub fn stops_in_a_full_window(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the odd indices. So every third run has crashes, and only the first may
    // have a small group.
    let are_mostly_crashes = draw.index % 6 == 3;
    let may_be_small = draw.index == 1;
    let min_nodes = if may_be_small { 2 } else { MAX_NODES };
    let mut group = Group::of_at_least(draw, min_nodes);
    let earlier_ms = group.random.weighted(&[(2, 0), (1, JOIN_MS)]);
    let from_ms = FORMED_MS + WINDOW_MS - earlier_ms + group.random_gap_ms().min(1_000);
    let leave_probability = if are_mostly_crashes { 0.2 } else { 1.0 };
    let stops = group.random.pick(&[MAX_STOPS, MAX_NODES - 1]);
    let churn = group.any_churn(latest_ms(LEAVE_MS));
    group.churn(Churn { stops, from_ms, leave_probability, ..churn.without_restarts() });
    group.end_after(WINDOW_MS)
}
