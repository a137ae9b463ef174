//! The promises, and how each one is checked against the history of a run.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Breach, Evidence, Verdict};
use harness::NodeId;
use harness::exercise::{Judge, Promise};
use harness::processes::{Clients, Sends, evidence};
use render::explain::plural;
use sim::Fault;

use super::contract::*;
use super::schedules;
use super::watch::{Absence, History, Suspicion, Watch};

const NOTICED: &str = "a node suspects a node that has crashed";
const ALIVE: &str = "a node is suspected while it is paused";
const LIVES: &str = "a node is suspected while it is up";
const RETURNED: &str = "a node comes back while others suspect it";
const ALL_NOTICED: &str = "in a cluster of 30 nodes, all others suspect a node that has crashed";

/// A promise that is judged by its own rule, and then by other rules that hold in the same runs. Only its own rule
/// collects evidence.
macro_rules! promise {
    ($name:literal: $count:literal $draw:ident, $own:ident $(and $more:ident)?, $needs:expr) => {{
        let judge: Judge<History> = |seen, evidence| {
            $own(seen, evidence)$(.and_then(|()| $more(seen, &mut Evidence::default())))?
        };
        Promise { name: $name, schedules: $count, needs: &$needs, draw: schedules::$draw, judge }
    }};
}

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Clients<Detection>>> {
    use evidence::{CLOCK, CUT_OFF, DELIVERED, HELD_UP, RESTARTED};
    vec![
        promise!("a_crash_is_noticed_by_all": 8 crashes, is_noticed and are_few, [NOTICED]),
        promise!("slow_is_not_dead": 5 slow_network, is_not_dead and not_itself, [DELIVERED, CLOCK]),
        promise!("who_stutters_gets_more_time": 3 stutter, gets_more_time and every_rule, [HELD_UP]),
        promise!("who_goes_on_after_a_pause_is_trusted_again": 3 pauses_among_faults, goes_on and every_rule, [ALIVE]),
        promise!("its_own_pause_makes_nobody_suspicious": 6 pauses, is_not_suspicious and every_rule, [HELD_UP]),
        promise!("who_comes_back_after_a_crash_is_trusted_again": 6 restarts, is_back and every_rule,
            [RETURNED, RESTARTED]),
        promise!("when_all_trouble_is_over_all_is_known": 32 trouble, all_is_known and every_rule,
            [LIVES, NOTICED, CUT_OFF]),
        promise!("nobody_suspects_itself": 4 mistaken, not_itself, [LIVES]),
        promise!("few_messages_are_enough": 13 many, are_few and is_noticed, [ALL_NOTICED]),
    ]
}

/// The rules that hold in every run with few nodes. A run with a time at which all faults are over may have several
/// faults at once, and then less is promised.
fn every_rule(seen: &History, evidence: &mut Evidence) -> Verdict {
    if seen.run.heal_ms == schedules::NEVER {
        let rules = [is_not_dead, first_is_noticed, goes_on, is_not_suspicious, is_back, all_is_known];
        rules.iter().try_for_each(|rule| rule(seen, evidence))?;
    }
    not_itself(seen, evidence)
}

fn is_noticed(seen: &History, evidence: &mut Evidence) -> Verdict {
    let watch = Watch::of(seen);
    watch.absences.iter().try_for_each(|dead| {
        evidence.count_many(NOTICED, watch.of_others().filter(|suspicion| suspicion.of == dead.node).count() as u64);
        watch.is_sure_of(dead, dead.from_ms + DETECT_MS, &format!("{DETECT_MS} ms after the crash"))
    })
}

/// If the first fault is a crash, it is noticed in time: nobody can know that the node will restart.
fn first_is_noticed(seen: &History, _: &mut Evidence) -> Verdict {
    let watch = Watch::of(seen);
    let Some(dead) = watch.absences.first().filter(|dead| dead.from_ms == watch.calm_until_ms(0)) else {
        return Ok(());
    };
    let dead = Absence { until_ms: Some(watch.calm_until_ms(dead.from_ms)), ..*dead };
    watch.is_sure_of(&dead, dead.from_ms + DETECT_MS, &format!("{DETECT_MS} ms after the crash"))
}

/// Until the first pause, crash or partition, suspicions are short, and with few nodes they stop in the end.
fn is_not_dead(seen: &History, _: &mut Evidence) -> Verdict {
    let watch = Watch::of(seen);
    let until_ms = watch.calm_until_ms(0);
    if let Some(wrong) = watch.during(LEARN_MS..until_ms, |_| seen.run.nodes <= schedules::MOST) {
        let expected = format!("nobody suspects anybody from {LEARN_MS} ms on: all are up, however long messages take");
        return Err(watch.mistake(wrong, LEARN_MS, expected));
    }
    let is_fast = !seen.faults.iter().any(|fault| matches!(fault, Fault::Jittery { .. } | Fault::SlowLink { .. }));
    let is_long = |it: &Suspicion<'_>| it.until_ms.min(until_ms) > it.from_ms.max(START_MS) + SLIP_MS;
    let Some(wrong) = watch.of_others().find(|it| is_fast && is_long(it)) else { return Ok(()) };
    let expected = format!(
        "all {} nodes are up and messages are fast, so from {START_MS} ms on nobody is suspected for longer than \
         {SLIP_MS} ms at a time",
        seen.run.nodes
    );
    Err(watch.mistake(wrong, START_MS, expected))
}

fn gets_more_time(seen: &History, _: &mut Evidence) -> Verdict {
    let watch = Watch::of(seen);
    for fault in &seen.faults {
        let Fault::Stutter { node, still_ms, span, .. } = fault else { continue };
        let learned_ms = span.from_ms + LEARN_MS;
        if let Some(wrong) = watch.during(learned_ms..seen.run.end_ms, |it| it.of == *node) {
            let expected = format!(
                "from {learned_ms} ms on nobody suspects {node}: it is alive, and for {LEARN_MS} ms it has been \
                 pausing for {still_ms} ms at a time"
            );
            return Err(watch.mistake(wrong, learned_ms, expected));
        }
    }
    Ok(())
}

/// No node suspects a node that has been back for long enough, until the next fault.
fn is_trusted(watch: &Watch<'_>, node: NodeId, back_ms: u64) -> Verdict {
    let trusted_ms = back_ms + TRUST_MS;
    let Some(wrong) = watch.during(trusted_ms..watch.calm_until_ms(back_ms), |it| it.of == node) else { return Ok(()) };
    let expected = format!("{node} is back at {back_ms} ms, so from {trusted_ms} ms on nobody suspects it");
    Err(watch.mistake(wrong, trusted_ms, expected))
}

fn goes_on(seen: &History, evidence: &mut Evidence) -> Verdict {
    let watch = Watch::of(seen);
    watch.pauses().try_for_each(|(node, from_ms, until_ms)| {
        let meanwhile = |it: &&Suspicion<'_>| it.of == node && (from_ms..until_ms).contains(&it.from_ms);
        evidence.count_many(ALIVE, watch.of_others().filter(meanwhile).count() as u64);
        is_trusted(&watch, node, until_ms)
    })
}

fn is_not_suspicious(seen: &History, _: &mut Evidence) -> Verdict {
    let watch = Watch::of(seen);
    for (node, _, until_ms) in watch.pauses() {
        // A suspicion also counts if the node resumes with it, and the waiting messages end it at once.
        if let Some(wrong) = watch.during(until_ms - 1..watch.calm_until_ms(until_ms), |it| it.by == node) {
            let expected = format!(
                "{node} suspects nobody: it was {node} itself that was paused until {until_ms} ms, not {}",
                wrong.of
            );
            return Err(watch.mistake(wrong, 0, expected));
        }
    }
    Ok(())
}

fn is_back(seen: &History, evidence: &mut Evidence) -> Verdict {
    let watch = Watch::of(seen);
    for absence in &watch.absences {
        let Some(back_ms) = absence.until_ms else { continue };
        let then = |suspicion: &&Suspicion<'_>| (suspicion.from_ms..=suspicion.until_ms).contains(&back_ms);
        let of_node = watch.of_others().filter(|suspicion| suspicion.of == absence.node);
        evidence.count_many(RETURNED, of_node.filter(then).count() as u64);
        is_trusted(&watch, absence.node, back_ms)?;
    }
    Ok(())
}

/// Checks the time after the last fault. If faults come one at a time, checks the time after each of them.
fn all_is_known(seen: &History, evidence: &mut Evidence) -> Verdict {
    let watch = Watch::of(seen);
    for suspicion in watch.of_others() {
        evidence.count(if watch.is_away(suspicion.of, suspicion.from_ms) { NOTICED } else { LIVES });
    }
    if seen.run.heal_ms != schedules::NEVER {
        return is_settled(&watch, seen.run.heal_ms + SETTLE_MS, seen.run.end_ms);
    }
    for (_, until_ms) in watch.partitions() {
        seen.nodes().try_for_each(|node| is_trusted(&watch, node, until_ms))?;
    }
    watch.faults().try_for_each(|(_, over_ms)| is_settled(&watch, over_ms + SETTLE_MS, watch.calm_until_ms(over_ms)))
}

/// From `from_ms` to `until_ms`, every node that is up suspects exactly the nodes that are down.
fn is_settled(watch: &Watch<'_>, from_ms: u64, until_ms: u64) -> Verdict {
    let why = format!("{SETTLE_MS} ms after the last fault");
    if let Some(wrong) = watch.during(from_ms..until_ms, |it| !watch.is_away(it.of, from_ms)) {
        let expected = format!("{} is not down, so nobody suspects it from {from_ms} ms on, {why}", wrong.of);
        return Err(watch.mistake(wrong, from_ms, expected));
    }
    let mut down = watch.absences.iter().filter(|absence| from_ms < until_ms && absence.from_ms <= from_ms);
    down.try_for_each(|dead| watch.is_sure_of(dead, from_ms, &why))
}

fn not_itself(seen: &History, evidence: &mut Evidence) -> Verdict {
    let watch = Watch::of(seen);
    evidence.count_many(LIVES, watch.of_others().count() as u64);
    let wrong = watch.suspicions.iter().find(|suspicion| suspicion.by == suspicion.of);
    wrong.map_or(Ok(()), |wrong| {
        let expected = "a node that can suspect is alive, so it is never among its own suspects";
        Err(watch.mistake(wrong, 0, expected.to_owned()))
    })
}

fn are_few(seen: &History, evidence: &mut Evidence) -> Verdict {
    let watch = Watch::of(seen);
    for absence in &watch.absences {
        let by = watch.of_others().filter(|suspicion| suspicion.of == absence.node).map(|suspicion| suspicion.by);
        if by.collect::<BTreeSet<_>>().len() + 1 == seen.run.nodes && seen.run.nodes == schedules::MANY {
            evidence.count(ALL_NOTICED);
        }
    }
    let mut sent = BTreeMap::new();
    for Sends { at_us, from: node, count, .. } in seen.sends.iter().filter(|_| watch.absences.len() <= 1) {
        let at_ms = at_us / 1_000;
        let from_ms = at_ms / WINDOW_MS * WINDOW_MS;
        let sent = sent.entry((from_ms, *node)).or_insert(0);
        *sent += count;
        if *sent > MESSAGES_A_WINDOW {
            let (messages, nodes) = (plural(*sent, "message"), seen.run.nodes);
            let breach = Breach::new(
                format!("{node} sent {messages} between {from_ms} ms and {at_ms} ms, in a cluster of {nodes} nodes"),
                format!(
                    "at most {MESSAGES_A_WINDOW} from each node within {WINDOW_MS} ms, however many nodes there are"
                ),
                format!("more than that within {} ms", at_ms - from_ms),
            );
            return Err(seen.missing(breach, *node, format!("had sent too many messages by {at_ms} ms")));
        }
    }
    Ok(())
}
