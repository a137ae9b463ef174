//! The rules that judge the history of a Raft run. A `Reign` is a period in which one node leads.
//!
//! The rules in this file are for this exercise only. The exercises that build on Raft share the others:
//!
//! - `invariants`: what holds under any faults, checked one fact after another.
//! - `reigns`: who led when; `judges`: the deadlines, and the evidence.
//!
//! The term *loss* is defined in `ch07/src/lib.rs`.

pub(crate) mod invariants;
pub(crate) mod judges;
pub(crate) mod reigns;

use explore::{Evidence, Verdict, Violation};
use harness::play::Deadline;
use harness::processes::{Fact, History};
use sim::{Fault, Lane, NodeId};

use self::invariants::{Invariant, Invariants, judge_run};
use self::judges::{
    applied_in_time, catches_up_in_time, elected_and_stays, refusals_stand, steps_down, takes_or_names_the_leader,
};
use self::reigns::{Answer, Reign, answers, describe_nodes_at, reigns, result_event};
use super::contract::{APPLY_MS, ELECTION_MS, MAX_BUSY_MS, MAX_CRASHES, MAX_DELAY_MS, MEND_MS, NARROW_APPLY_MS};
use super::names;
use super::world::{Consensus, NARROW_FROM_MS, commands};

/// Checks everything that holds under any faults: all invariants, and the answers to commands.
pub fn is_safe(history: &History<Consensus>, evidence: &mut Evidence) -> Verdict {
    let is_interrupted = history.facts.iter().any(|observed| matches!(observed.fact, Fact::Interrupted));
    judge_run(history, Invariants::of(Invariant::all(is_interrupted), history.run.nodes))?;
    each_command_has_one_answer(history)?;
    refusals_stand(history, evidence)
}

/// A node either appends or refuses each command at once, and a leader appends it. A request is not judged if its node
/// is ever paused or slow, or if any node crashes in the same millisecond.
fn each_command_has_one_answer(history: &History<Consensus>) -> Verdict {
    let leaderships = reigns(history);
    // A run may end between a request and its handler.
    for (index, asked, command) in commands(history).filter(|(_, asked, _)| asked.at_ms() < history.run.end_ms) {
        let node = asked.node;
        let at_ms = asked.at_ms();
        // `answers` looks only at the instant of the request. A paused or slow node runs its handler later, and a crash
        // may cut the handler short.
        let delays =
            |it: &Fault| matches!(it, Fault::Pause { node: at, .. } | Fault::SlowNode { node: at, .. } if *at == node);
        let mut now = history.since(at_ms).iter().take_while(|observed| observed.at_ms() == at_ms);
        if history.faults.iter().any(delays) || now.any(|observed| matches!(observed.fact, Fact::Crashed)) {
            continue;
        }
        // In the first and the last millisecond of its reign, a node may have had either role at the request.
        let leads = leaderships.iter().any(|it| it.node == node && it.from_ms < at_ms && it.lasts_at(at_ms + 1));
        let (title, happened) = match answers(history, index, command)[..] {
            [Answer::Refused(_)] if leads => (names::LEADER_APPENDS, "refused it, although it was the leader"),
            [_] => continue,
            [] => (names::ONE_ANSWER, "neither appended nor refused it"),
            _ => (names::ONE_ANSWER, "responded more than once (appending it counts as a response)"),
        };
        let asked_for = format!("{node} received {command} at {at_ms} ms, and {happened}");
        let violation = Violation::of(
            title,
            asked_for,
            "the leader appends it, and any other node refuses it once",
            describe_nodes_at(history, at_ms),
        );
        return Err(violation.about([node]).at(result_event(history, index, command)).because(asked.event));
    }
    Ok(())
}

/// Every node applies a new command after the last fault, and the run [is safe](is_safe). Only later promises include
/// safety, so that a half-built Raft passes the earlier ones.
pub fn recovers_safely(history: &History<Consensus>, evidence: &mut Evidence) -> Verdict {
    judges::recovers(history, evidence, &[])?;
    is_safe(history, evidence)
}

/// A lost leader is replaced in time, and the run [is safe](is_safe).
pub fn another_leads_safely(history: &History<Consensus>, evidence: &mut Evidence) -> Verdict {
    judges::another_leads(history, evidence)?;
    is_safe(history, evidence)
}

/// The violation, with this item of the fine print. A run with too many messages fails for that before anything else, and
/// its violation cites an item of its own.
fn cite(history: &History<Consensus>, violation: Violation, title: &'static str) -> Violation {
    if history.check_message_limit().is_ok() { violation.by_fine_print(title) } else { violation }
}

/// The violation of a leader that did not stay. The fine print says that faults of a minority and many commands are no
/// excuse, so it is quoted only if the run has a fault or a command.
fn cite_excuses(history: &History<Consensus>, violation: Violation) -> Violation {
    let is_idle = history.faults.is_empty() && commands(history).next().is_none();
    if is_idle { violation } else { cite(history, violation, "A leader that stays") }
}

/// See [`judges::stays`].
fn stays(history: &History<Consensus>, first: &Reign, from_ms: u64) -> Verdict {
    judges::stays(history, first, from_ms).map_err(|violation| cite_excuses(history, violation))
}

/// The evidence that only the luck of their first draw may keep nodes from splitting the vote forever.
pub const FIXED_TIMEOUT: &str = "a node that hears nothing starts its elections at equal intervals";

/// The evidence that a split vote or two would cost more time than there is.
pub const SLOW_ELECTION: &str = "the first election takes more than a third of its time";

/// Whether a node has sent its first requests for votes at equal intervals.
fn has_a_fixed_timeout(history: &History<Consensus>, node: NodeId) -> bool {
    const ELECTIONS: usize = 4;
    let mut times_us = Vec::from_iter(history.sends.iter().filter(|it| it.from == node).map(|it| it.at_us));
    times_us.dedup();
    let intervals_us = Vec::from_iter(times_us.windows(2).take(ELECTIONS).map(|pair| pair[1] - pair[0]));
    intervals_us.len() == ELECTIONS && intervals_us.iter().all(|us| *us == intervals_us[0])
}

/// A leader is elected in time, and stays. If messages are lost at first, the time counts from the end of that loss.
pub fn leads_and_stays(history: &History<Consensus>, evidence: &mut Evidence) -> Verdict {
    if let Some(Fault::Lossy { span, .. }) = history.faults.iter().find(|it| matches!(it, Fault::Lossy { .. })) {
        evidence.count_many(FIXED_TIMEOUT, history.nodes().any(|node| has_a_fixed_timeout(history, node)).into());
        return leads_in_time(history, &reigns(history), span.until_ms);
    }
    let elected_ms = reigns(history).first().map_or(u64::MAX, |first| first.from_ms);
    evidence.count_many(SLOW_ELECTION, (elected_ms > ELECTION_MS / 3).into());
    elected_and_stays(history, evidence)
        .map_err(|it| if elected_ms <= ELECTION_MS { cite_excuses(history, it) } else { it })
}

/// Some node leads within [`ELECTION_MS`] of the time from which a majority can communicate.
fn leads_in_time(history: &History<Consensus>, leaderships: &[Reign], stable_from_ms: u64) -> Verdict {
    let by_ms = stable_from_ms + ELECTION_MS;
    let is_in_time =
        |leadership: &Reign| leadership.from_ms <= by_ms && leadership.until_ms.is_none_or(|ms| ms > stable_from_ms);
    if history.run.end_ms < by_ms || leaderships.iter().any(is_in_time) {
        return Ok(());
    }
    let happened = format!("a majority could communicate from {stable_from_ms} ms on, but elected no leader in time");
    let violation =
        Violation::of(names::STAYS, happened, format!("a leader by {by_ms} ms"), describe_nodes_at(history, by_ms));
    Err(violation.with_remark_at_ms(by_ms, Lane::WORLD, "nobody leads"))
}

/// The deadline for an election, and the limits of the contract that a player can exceed.
pub const DEADLINE: Deadline = Deadline {
    max_run_ms: MAX_BUSY_MS,
    max_delay_ms: MAX_DELAY_MS,
    max_crashes: MAX_CRASHES,
    ..Deadline::within_ms(ELECTION_MS)
};

/// By the [`DEADLINE`] of a play some node has led, if a majority is up.
pub fn leads_in_a_play(history: &History<Consensus>, _: &mut Evidence) -> Verdict {
    let up = history.up.iter().filter(|up| **up).count();
    if 2 * up > history.run.nodes { leads_in_time(history, &reigns(history), history.run.heal_ms) } else { Ok(()) }
}

/// Commands are applied in time over narrow links. An early leader stays: elections must not excuse a full link.
///
/// The run also has to be [safe](is_safe).
pub fn applies_over_narrow_links(history: &History<Consensus>, evidence: &mut Evidence) -> Verdict {
    applied_in_time(history, evidence, NARROW_FROM_MS, NARROW_APPLY_MS)
        .map_err(|it| cite(history, it, "Low bandwidth"))?;
    // The scenario `narrow_links` submits its long log at this time. A leader that is elected later may still be
    // copying it when the links become narrow, and then its heartbeats are late through no fault of its own.
    const FIRST_COMMANDS_MS: u64 = 700;
    if let Some(first) = reigns(history).first().filter(|first| first.from_ms < FIRST_COMMANDS_MS) {
        stays(history, first, 0)?;
    }
    is_safe(history, evidence)
}

/// Commands are applied in time. If no message is lost, the leader stays: an election must not excuse a late command.
pub fn applies_in_time(history: &History<Consensus>, evidence: &mut Evidence) -> Verdict {
    applied_in_time(history, evidence, 0, APPLY_MS)?;
    let is_lossless = !history.faults.iter().any(|fault| matches!(fault, Fault::Lose { .. }));
    if is_lossless && let Some(first) = reigns(history).first() {
        stays(history, first, 0)?;
    }
    Ok(())
}

/// Checks every deadline that applies while a minority is lost, and after its return.
pub fn meets_every_deadline(history: &History<Consensus>, evidence: &mut Evidence) -> Verdict {
    let losses = history.losses();
    let leaderships = reigns(history);
    let end_ms = history.run.end_ms;
    let Some(&(first_lost, span)) = losses.first() else { return is_safe(history, evidence) };
    let is_back = losses.iter().all(|(node, span)| *node != first_lost || span.until_ms < end_ms);
    let leads_again = |leadership: &Reign| {
        leadership.node == first_lost && leadership.from_ms > span.from_ms && !leadership.is_stale(&leaderships)
    };
    // The first lost node has to catch up and step down, unless it has been elected again.
    if is_back && !leaderships.iter().any(leads_again) {
        let is_narrow = history.faults.iter().any(|fault| matches!(fault, Fault::Narrow { .. }));
        catches_up_in_time(history, evidence)
            .map_err(|it| if is_narrow { cite(history, it, "Low bandwidth") } else { it })?;
        steps_down(history, evidence)?;
    }
    let last_loss_ms = losses.iter().map(|(_, span)| span.from_ms).max().unwrap_or(0);
    let last_return_ms =
        losses.iter().map(|(_, span)| span.until_ms).filter(|at_ms| *at_ms < end_ms).max().unwrap_or(0);
    // Without a leader nothing is appended, so no deadline for a command would be missed.
    let others_back = losses[1..].iter().map(|(_, span)| span.until_ms).filter(|at_ms| *at_ms < end_ms);
    let stable_from_ms = others_back.fold(last_loss_ms, u64::max);
    leads_in_time(history, &leaderships, stable_from_ms)?;
    // A node that has returned gets `MEND_MS` for its repair before it has to apply new commands in time.
    applied_in_time(history, evidence, last_loss_ms.max(last_return_ms) + MEND_MS, APPLY_MS)?;
    let has_pause = history.faults.iter().any(|fault| matches!(fault, Fault::Pause { .. }));
    let has_partition = history.faults.iter().any(|fault| matches!(fault, Fault::Partition { .. }));
    // A paused node can't answer at once.
    if !has_pause {
        takes_or_names_the_leader(history, evidence)?;
    }
    // With only crashes, the leader has to stay after the last of them. A node that was paused or cut off may return
    // with an overdue timer or a later term, and rightly cause an election.
    if !has_pause && !has_partition {
        // The contract lets a leader step down while it hears no majority. So if a majority was down at the last loss,
        // the leader has to stay only from the return of the first lost node on.
        let down = losses.iter().filter(|(_, span)| span.until_ms > last_loss_ms).count();
        let since_ms =
            if 2 * down > history.run.nodes && is_back { span.until_ms.max(last_loss_ms) } else { last_loss_ms };
        let next = leaderships.iter().find(|leadership| leadership.until_ms.is_none_or(|until_ms| until_ms > since_ms));
        next.map_or(Ok(()), |leadership| {
            stays(history, leadership, if since_ms > last_loss_ms { since_ms } else { 0 })
        })?;
    }
    is_safe(history, evidence)
}
