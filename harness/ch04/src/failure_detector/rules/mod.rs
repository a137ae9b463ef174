//! The rules that judge a run of the failure detector: crashes are suspected in time (completeness), live nodes are
//! trusted in the end (accuracy), and messages are few.
//!
//! `timeline` reads from the history who suspected whom, and who was down. `played` has the rules for interactive runs.
//! An *episode* is one pause, one stutter (a series of pauses), one partition, or a series of restarts of one node. A
//! *storm* is a period with faults of any kind. In a suspicion, `by` suspects `of`.

pub mod played;
mod timeline;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::Sends;
use render::explain::plural;
use sim::{Fault, Lane};

use super::contract::{
    DETECT_MS, LEARN_MS, MESSAGES_A_WINDOW, NEAR_MISS_MS, SETTLE_MS, SLIP_MS, START_MS, STILL_MS, TRUST_MS, WINDOW_MS,
};
use super::world::{MAX_NODES, MAX_SMALL_CLUSTER};
use super::{AFTER_A_CRASH, AFTER_A_PARTITION, AFTER_A_PAUSE, ALL_IS_KNOWN, CRASH_IS_NOTICED, FEW_MESSAGES};
use super::{NOT_ITSELF, OWN_PAUSE, PATIENCE, SLOW_IS_NOT_DEAD, STUTTER};
use crate::traffic::{bursts, within};
use timeline::{FaultKind, FaultPeriod, History, PAUSE_AFTER_RESTART_MS, Suspicion, Timeline};

// The evidence: events that must occur in some run, or a check has tested nothing.
pub const NOTICED: &str = "a node suspects a node that has crashed";
pub const SUSPECTED_IN_PAUSE: &str = "a node is suspected while it is paused";
pub const SUSPECTED_ALIVE: &str = "a node is suspected while it is up";
pub const RETURNED: &str = "a node comes back while others suspect it";
pub const ALL_NOTICED: &str = "in a cluster of 30 nodes, all others suspect a node that has crashed";

// The titles of sentences of the contract that have no check of their own.
const SHORT_MISTAKES: &str = "A false suspicion is short";
const SUSPICIONS_STOP: &str = "Nodes learn not to suspect each other";
const TRUSTED: &str = "In the end, no node suspects a node that is up";

/// Applies every promise to every stretch of a run that meets its conditions.
pub fn every_promise(history: &History, evidence: &mut Evidence) -> Verdict {
    let timeline = Timeline::of(history);
    count_evidence(&timeline, evidence);
    not_itself(&timeline)?;
    slow_is_not_dead(&timeline)?;
    crashes_are_noticed(&timeline)?;
    if history.run.nodes <= MAX_SMALL_CLUSTER {
        for (earlier, episode) in timeline.episodes().iter().enumerate() {
            let cite =
                |violation: Violation| if earlier > 0 { violation.by_fine_print("Earlier faults") } else { violation };
            trust_returns(&timeline, episode).map_err(cite)?;
        }
        timeline.faults().try_for_each(|fault_ms| suspicions_settle(&timeline, fault_ms.end))?;
    } else {
        mistakes_are_short_in_the_end(&timeline)?;
    }
    messages_are_few(&timeline)
}

/// Applies the one promise that has no conditions.
pub fn never_itself(history: &History, evidence: &mut Evidence) -> Verdict {
    let timeline = Timeline::of(history);
    evidence.count_many(SUSPECTED_ALIVE, timeline.of_others().count() as u64);
    not_itself(&timeline)
}

/// Counts the suspicions that show that the promises were put to a test.
fn count_evidence(timeline: &Timeline<'_>, evidence: &mut Evidence) {
    let mut noticing = BTreeSet::new();
    for it in timeline.of_others() {
        let is_down = timeline.is_down(it.of, it.until_ms.saturating_sub(1)) || timeline.is_down(it.of, it.from_ms);
        evidence.count(if is_down { NOTICED } else { SUSPECTED_ALIVE });
        noticing.extend(is_down.then_some(it.by));
        for FaultPeriod { kind, from_ms, until_ms } in &timeline.fault_periods {
            if *kind == FaultKind::Pause(it.of) && (*from_ms..*until_ms).contains(&it.from_ms) {
                evidence.count(SUSPECTED_IN_PAUSE);
            } else if *kind == FaultKind::Crash(it.of) && (it.from_ms..it.until_ms).contains(until_ms) {
                evidence.count(RETURNED);
            }
        }
    }
    if noticing.len() + 1 == MAX_NODES {
        evidence.count(ALL_NOTICED);
    }
}

/// The first two crashes are noticed in time, until something else goes wrong: no node can know what comes later.
fn crashes_are_noticed(timeline: &Timeline<'_>) -> Verdict {
    // `DETECT_MS` holds only on a fast network. On a slow one, nodes may have raised their timeouts.
    let until_ms = if is_network_fast(timeline.history) { timeline.only_crashes_until_ms(2) } else { 0 };
    let why = format!("{DETECT_MS} ms after the crash");
    timeline.absences.iter().try_for_each(|dead| {
        timeline.check_suspected_by_all(CRASH_IS_NOTICED, dead, dead.from_ms + DETECT_MS..until_ms, &why)
    })
}

/// Whether messages take 1 to 10 ms.
fn is_network_fast(history: &History) -> bool {
    !history.faults.iter().any(|fault| matches!(fault, Fault::Jittery { .. } | Fault::SlowLink { .. }))
}

/// Whether the run has a fault. A wrong wall clock does not count as one.
fn has_fault(history: &History) -> bool {
    !history
        .faults
        .iter()
        .all(|fault| matches!(fault, Fault::Offset { .. } | Fault::Jump { .. } | Fault::Freeze { .. }))
}

/// Until the first pause, crash or partition, suspicions are short, and with few nodes they stop in the end.
fn slow_is_not_dead(timeline: &Timeline<'_>) -> Verdict {
    let history = timeline.history;
    let until_ms = timeline.only_crashes_until_ms(0);
    if let Some(wrong) = timeline.suspicion_during(LEARN_MS..until_ms, |_| history.run.nodes <= MAX_SMALL_CLUSTER) {
        let expected =
            format!("no suspicions from {LEARN_MS} ms on, because all nodes are up, however slow their messages are");
        let title = if is_network_fast(history) { SUSPICIONS_STOP } else { SLOW_IS_NOT_DEAD };
        return Err(timeline.false_suspicion_violation(title, wrong, LEARN_MS, expected));
    }
    let is_fast = is_network_fast(history);
    let is_long = |it: &Suspicion<'_>| it.until_ms.min(until_ms) > it.from_ms.max(START_MS) + SLIP_MS;
    let Some(wrong) = timeline.of_others().find(|it| is_fast && is_long(it)) else { return Ok(()) };
    let expected = format!(
        "from {START_MS} ms on, no suspicion lasts longer than {SLIP_MS} ms, because all nodes are up and messages are \
         fast"
    );
    Err(timeline.false_suspicion_violation(SHORT_MISTAKES, wrong, wrong.from_ms.max(START_MS) + SLIP_MS, expected))
}

/// In a large cluster, no live node is suspected for long once the last crash is [`SETTLE_MS`] ago.
fn mistakes_are_short_in_the_end(timeline: &Timeline<'_>) -> Verdict {
    let Some(last) = timeline.absences.last() else { return Ok(()) };
    let settled_ms = last.from_ms + SETTLE_MS;
    let due_ms = |it: &Suspicion<'_>| it.from_ms.max(settled_ms) + SLIP_MS;
    let is_wrong = |it: &&Suspicion<'_>| it.until_ms > due_ms(it) && !timeline.is_down(it.of, settled_ms);
    let Some(wrong) = timeline.of_others().find(is_wrong) else { return Ok(()) };
    let expected = format!(
        "from {settled_ms} ms on, which is {SETTLE_MS} ms after the last crash, no live node is suspected for longer \
         than {SLIP_MS} ms"
    );
    Err(timeline.false_suspicion_violation(SHORT_MISTAKES, wrong, due_ms(wrong), expected))
}

/// After an episode, the nodes that it affected are trusted again in time, until the next fault begins.
fn trust_returns(timeline: &Timeline<'_>, episode: &FaultPeriod) -> Verdict {
    let FaultPeriod { kind, from_ms, until_ms: back_ms } = *episode;
    let next_ms = timeline.next_fault_ms(episode, |_| true);
    match kind {
        FaultKind::Crash(node) => is_trusted_again(timeline, episode, next_ms, |it| it == node),
        FaultKind::Partition | FaultKind::Storm => is_trusted_again(timeline, episode, next_ms, |_| true),
        FaultKind::Pause(node) => {
            is_trusted_again(timeline, episode, next_ms, |it| it == node)?;
            own_pause_causes_no_suspicion(timeline, episode, node, back_ms)
        }
        FaultKind::Stutter(node, pause_ms) => {
            stutter_is_learned(timeline, node, pause_ms, from_ms + LEARN_MS..next_ms)?;
            is_trusted_again(timeline, episode, next_ms, |it| it == node)?;
            own_pause_causes_no_suspicion(timeline, episode, node, from_ms + pause_ms)
        }
    }
}

/// In this period nobody suspects a node that stutters, apart from one near miss of each other node.
fn stutter_is_learned(timeline: &Timeline<'_>, node: NodeId, pause_ms: u64, period_ms: Range<u64>) -> Verdict {
    let learned_ms = period_ms.start;
    // The longest pause is a constant of the contract, so a timeout has no reason to end just above it.
    let is_brief =
        |it: &Suspicion<'_>| pause_ms < STILL_MS && it.until_ms.min(period_ms.end) <= it.from_ms + NEAR_MISS_MS;
    let is_repeated = |it: &Suspicion<'_>| {
        timeline.suspicion_during(learned_ms..it.from_ms, |earlier| earlier.of == node && earlier.by == it.by).is_some()
    };
    let is_wrong = |it: &Suspicion<'_>| it.of == node && (!is_brief(it) || is_repeated(it));
    let Some(wrong) = timeline.suspicion_during(period_ms.clone(), is_wrong) else { return Ok(()) };
    if !is_brief(wrong) {
        let expected = format!(
            "no node suspects {node} from {learned_ms} ms on: its pauses of {pause_ms} ms have been recurring for \
             {LEARN_MS} ms by then"
        );
        return Err(timeline.false_suspicion_violation(STUTTER, wrong, learned_ms, expected));
    }
    let expected = format!(
        "from {learned_ms} ms on, {} suspects {node} at most once: it only pauses, for {pause_ms} ms at a time",
        wrong.by
    );
    Err(timeline.false_suspicion_violation(STUTTER, wrong, learned_ms, expected).by_fine_print("A near miss"))
}

/// From [`TRUST_MS`] after the episode until `next_ms`, nobody suspects an affected node.
fn is_trusted_again(
    timeline: &Timeline<'_>,
    episode: &FaultPeriod,
    next_ms: u64,
    is_affected: impl Fn(NodeId) -> bool,
) -> Verdict {
    let FaultPeriod { kind, from_ms, until_ms: back_ms } = *episode;
    let trusted_ms = back_ms + TRUST_MS;
    if let Some(wrong) = timeline.suspicion_during(trusted_ms..next_ms, |it| is_affected(it.of)) {
        let recovery = match kind {
            FaultKind::Crash(_) => "it restarted",
            FaultKind::Pause(_) => "it resumed",
            FaultKind::Stutter(..) => "its pauses ended",
            FaultKind::Partition | FaultKind::Storm => "the network healed",
        };
        let expected =
            format!("no node suspects {} from {trusted_ms} ms on, which is {TRUST_MS} ms after {recovery}", wrong.of);
        // A pause that follows a restart at once is part of that episode.
        let has_just_restarted =
            |node| (0..=PAUSE_AFTER_RESTART_MS).any(|ms| timeline.is_down(node, from_ms.saturating_sub(ms + 1)));
        let promise = match kind {
            FaultKind::Pause(node) if has_just_restarted(node) => AFTER_A_CRASH,
            FaultKind::Crash(_) => AFTER_A_CRASH,
            FaultKind::Pause(_) | FaultKind::Stutter(..) => AFTER_A_PAUSE,
            FaultKind::Partition | FaultKind::Storm => AFTER_A_PARTITION,
        };
        return Err(timeline.false_suspicion_violation(promise, wrong, trusted_ms, expected));
    }
    Ok(())
}

/// A node that resumes from a pause suspects nobody, until a fault of another kind begins.
fn own_pause_causes_no_suspicion(
    timeline: &Timeline<'_>,
    episode: &FaultPeriod,
    node: NodeId,
    resumed_ms: u64,
) -> Verdict {
    // Further pauses of the same node excuse nothing, however soon they come.
    let next_ms = timeline.next_fault_ms(episode, |kind| kind != FaultKind::Pause(node));
    // A suspicion also counts if the node resumes with it, and the waiting messages end it at once.
    let Some(wrong) = timeline.suspicion_during(resumed_ms - 1..next_ms, |it| it.by == node) else { return Ok(()) };
    let expected = format!("{node} suspects no node, because it was {node} itself that was paused, not {}", wrong.of);
    Err(timeline.false_suspicion_violation(OWN_PAUSE, wrong, resumed_ms - 1, expected))
}

/// Long enough after a fault, and until the next one, every node that is up suspects exactly the nodes that are down.
fn suspicions_settle(timeline: &Timeline<'_>, over_ms: u64) -> Verdict {
    let from_ms = over_ms + SETTLE_MS;
    let until_ms = timeline.fault_free_until_ms(over_ms);
    if until_ms <= from_ms {
        return Ok(());
    }
    let why = format!("after {SETTLE_MS} ms without a fault");
    if let Some(wrong) = timeline.suspicion_during(from_ms..until_ms, |it| !timeline.is_down(it.of, from_ms)) {
        let expected = format!("{} is up, so no node suspects it from {from_ms} ms on, {why}", wrong.of);
        let title = if has_fault(timeline.history) { ALL_IS_KNOWN } else { TRUSTED };
        return Err(timeline.false_suspicion_violation(title, wrong, from_ms, expected));
    }
    let mut down = timeline.absences.iter().filter(|absence| absence.from_ms <= from_ms);
    down.try_for_each(|dead| {
        // This only chooses the headline: if the crash itself was the last fault, its detection took too long.
        let promise = if dead.from_ms == over_ms { PATIENCE } else { ALL_IS_KNOWN };
        timeline.check_suspected_by_all(promise, dead, from_ms..until_ms, &why)
    })
}

fn not_itself(timeline: &Timeline<'_>) -> Verdict {
    let wrong = timeline.suspicions.iter().find(|suspicion| suspicion.by == suspicion.of);
    wrong.map_or(Ok(()), |wrong| {
        let expected = "a node never suspects itself: if its code runs, it is alive";
        Err(timeline.false_suspicion_violation(NOT_ITSELF, wrong, 0, expected.to_owned()))
    })
}

/// Counts the messages of each node until more has gone wrong than one crash.
fn messages_are_few(timeline: &Timeline<'_>) -> Verdict {
    let history = timeline.history;
    let mut sent = BTreeMap::new();
    // By the fine print "Messages", the limit holds only in an otherwise fault-free network, and so not on a slow one.
    let until_ms = if is_network_fast(history) { timeline.only_crashes_until_ms(1) } else { 0 };
    for Sends { at_us, from: node, count, .. } in history.sends.iter().filter(|sends| sends.at_us < until_ms * 1_000) {
        let at_ms = at_us / 1_000;
        let from_ms = at_ms / WINDOW_MS * WINDOW_MS;
        let sent = sent.entry((from_ms, *node)).or_insert(0);
        *sent += count;
        if *sent > MESSAGES_A_WINDOW {
            let own_sends = history.sends.iter().filter(|it| it.from == *node && it.at_us >= from_ms * 1_000);
            let counted =
                own_sends.flat_map(|it| std::iter::repeat_n(it.at_us, it.count as usize)).take(*sent as usize);
            let messages = plural(*sent, "message");
            let nodes = history.run.nodes;
            let violation = Violation::of(
                FEW_MESSAGES,
                format!("{node} sent {messages} between {from_ms} ms and {at_ms} ms, in a cluster of {nodes} nodes"),
                format!(
                    "at most {MESSAGES_A_WINDOW} from each node in {WINDOW_MS} ms, replies included, in a cluster of \
                     any size"
                ),
                format!("{messages} {}, sent {}", within(at_ms - from_ms), bursts(counted)),
            )
            .about([*node]);
            return Err(violation.with_remark_at_us(*at_us, Lane::from(*node), "has sent too many messages"));
        }
    }
    Ok(())
}
