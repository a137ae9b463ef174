//! The rules of `two_phase_commit`: functions that read the history of a run and return a violation if it breaks the
//! contract.
//!
//! The facts of a history are a client's request (`Request`), an answer (`Output`), a new view of a branch's balances
//! (`Shows`), or a crash. Most rules feed it to the `monitor`: `history.keeps(monitor)` checks each fact, and
//! `history.settles(monitor)` checks the final state too. Rules also count evidence that the run has tested something.

mod balances;
mod causes;
pub mod growth;
mod monitor;
#[cfg(test)]
mod tests;
pub mod titles;

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};
use harness::processes::{self, Fact, TimedFact, no_verdict};
use harness::{Either, NodeId};
use render::explain::{plural, thousands};
use sim::{Fault, Lane, When};

use super::contract::{ANSWER_MS, Answer, Outcome, Posting, Transfer};
use super::contract::{SETTLE_MS, SETTLED_BYTES, SETTLED_BYTES_AN_ACCOUNT, SETTLED_RECORDS};
use super::world::{Banking, BranchView, coordinator, stable_from_ms};
use balances::balances_show_transfers;
use titles::{ANSWERED, COMMIT, LOG_CUT, NO_GUESSING, SMALL_DISKS};

pub use monitor::{Property, TransferMonitor};

// The evidence: events that must occur in some run of a check for it to pass.
pub const COMMITTED: &str = "a transfer is committed";
pub const ABORTED: &str = "a transfer is aborted";
pub const ALL_IN_DOUBT: &str = "all branches of a transfer are in doubt while the coordinator is down";
pub const AFTER_CRASH: &str = "a transfer is committed after a crash";
pub const MANY_ANSWERS: &str = "fifty transfers are answered in one run";

/// On a network without faults, an exchange that is under way is over within this time, in milliseconds. It allows for
/// five messages in a row, of at most 10 ms each.
const IN_FLIGHT_MS: u64 = 50;

type History = processes::History<Banking>;

/// Counts the answers of a run as evidence.
fn count_answers(history: &History, evidence: &mut Evidence) {
    let crash = history.facts.iter().find(|observed| matches!(observed.fact, Fact::Crashed));
    for (observed, answer) in history.answers() {
        let is_committed = matches!(answer, Either::First(Answer { outcome: Outcome::Committed, .. }));
        evidence.count(if is_committed { COMMITTED } else { ABORTED });
        let is_later = crash.is_some_and(|crash| crash.at_us < observed.at_us);
        evidence.count_many(AFTER_CRASH, (is_committed && is_later).into());
    }
}

/// Checks the monitor's property if the amounts of the run make it observable, and then the final balances.
fn check_transfers(history: &History, evidence: &mut Evidence, monitor: TransferMonitor) -> Verdict {
    count_answers(history, evidence);
    // Termination is read from the number of doubts, so it needs no particular amounts.
    if monitor.property() == Property::Termination || balances_show_transfers(history) {
        history.settles(monitor)?;
    }
    // Transfers from before the end of the faults may be aborted. All later ones must commit unless they are refused.
    let stable_from_ms = stable_from_ms(&history.faults, history.run.heal_ms);
    let first_stable_fact = history.facts.iter().position(|observed| observed.at_ms() >= stable_from_ms);
    history
        .settles(TransferMonitor::new(Property::Sums).skipping_transfers(requests_before(history, first_stable_fact)))
}

/// Each transfer is applied at all of its branches or at none.
pub fn atomicity(history: &History, evidence: &mut Evidence) -> Verdict {
    check_transfers(history, evidence, TransferMonitor::new(Property::Atomicity))
}

/// Each transfer is applied once or never, at all of its branches alike, and as its client was told.
pub fn safety(history: &History, evidence: &mut Evidence) -> Verdict {
    if balances_show_transfers(history) {
        history.keeps(TransferMonitor::new(Property::ExactlyOnce))?;
    }
    atomicity(history, evidence)
}

/// Everything that is promised of any run, except for the size of the disks.
pub fn everything(history: &History, evidence: &mut Evidence) -> Verdict {
    safety(history, evidence)?;
    answers_in_time(history)?;
    history.settles(TransferMonitor::new(Property::Termination))?;
    commits_between_faults(history)
}

/// Whether a fault may have had an effect between two times, in milliseconds.
fn may_disturb(history: &History, fault: &Fault, from_ms: u64, until_ms: u64) -> bool {
    let overlaps = |begin_ms: u64, end_ms: u64| begin_ms <= until_ms && from_ms <= end_ms.saturating_add(IN_FLIGHT_MS);
    match fault {
        // If the node is already down, this crash leaves no fact, but it still postpones the restart.
        Fault::Crash { when: When::At(at_ms), back_after_ms: Some(down_ms), .. }
            if overlaps(*at_ms, at_ms + down_ms) =>
        {
            true
        }
        Fault::Crash { node, back_after_ms: Some(down_ms), .. } => {
            let mut crashes = history.facts.iter().filter(|it| it.node == *node && matches!(it.fact, Fact::Crashed));
            crashes.any(|crash| overlaps(crash.at_ms(), crash.at_ms() + down_ms))
        }
        Fault::OneWay { span, .. } | Fault::Partition { span, .. } => overlaps(span.from_ms, span.until_ms),
        // The times of other faults are not worked out, so they excuse every abort of the run.
        _ => true,
    }
}

/// A transfer that no branch refuses is not aborted in a pause between faults.
fn commits_between_faults(history: &History) -> Verdict {
    for (index, requested, request) in history.requests() {
        let Either::First(transfer @ Transfer { client, reference, postings }) = request else { continue };
        let Some(end) = answer_or_crash(history, index, transfer).filter(|end| is_abort(end)) else { continue };
        let is_disturbed = |fault| may_disturb(history, fault, requested.at_ms(), end.at_ms());
        if !postings.iter().any(Posting::is_refused) && !history.faults.iter().any(is_disturbed) {
            let happened =
                format!("client {}'s transfer {reference} was aborted, although no fault affected it", client + 1);
            let actual = format!("`Aborted`, {} ms after the request", end.at_ms() - requested.at_ms());
            let violation = Violation::of(COMMIT, happened, "`Committed`, because no branch may refuse it", actual);
            return Err(violation.by_fine_print("Needless aborts").because(requested.event).at(end.event));
        }
    }
    Ok(())
}

/// Whether a fact is the answer `Aborted`.
fn is_abort(observed: &TimedFact<Banking>) -> bool {
    matches!(observed.fact, Fact::Output(Either::First(Answer { outcome: Outcome::Aborted, .. })))
}

/// No transfer is committed without a yes from each of its branches.
pub fn unanimity(history: &History, evidence: &mut Evidence) -> Verdict {
    check_transfers(history, evidence, TransferMonitor::new(Property::Unanimity))
}

/// At the end, no branch is in doubt: none has voted yes and still waits for the decision.
pub fn termination(history: &History, evidence: &mut Evidence) -> Verdict {
    check_transfers(history, evidence, TransferMonitor::new(Property::Termination))
}

/// In a run without faults, every transfer is answered in time, and committed unless a branch refuses it.
pub fn all_commit(history: &History, evidence: &mut Evidence) -> Verdict {
    answers_in_time(history)?;
    check_transfers(history, evidence, TransferMonitor::new(Property::Progress))
}

/// A transfer with a missing vote is aborted, and still answered in time.
pub fn abort_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    answers_in_time(history)?;
    // Each transfer here has its own account, so this rule also works with an amount of 0.
    history.settles(TransferMonitor::new(Property::Unanimity))?;
    unanimity(history, evidence)
}

/// How many transfers were requested before the fact at this index, or in the whole run if there is no index.
fn requests_before(history: &History, index: Option<usize>) -> usize {
    let before = &history.facts[..index.unwrap_or(history.facts.len())];
    before.iter().filter(|observed| matches!(observed.fact, Fact::Request(_))).count()
}

/// Nothing goes wrong after the last crash, so every transfer asked for from then on is committed.
pub fn later_ones_commit(history: &History, evidence: &mut Evidence) -> Verdict {
    let crash = history.facts.iter().rposition(|observed| matches!(observed.fact, Fact::Crashed));
    let monitor = TransferMonitor::new(Property::Progress).skipping_transfers(requests_before(history, crash));
    check_transfers(history, evidence, monitor)
}

/// The answer to the transfer at this index of the facts, or the crash that came before an answer.
fn answer_or_crash<'a>(history: &'a History, index: usize, transfer: &Transfer) -> Option<&'a TimedFact<Banking>> {
    let name = (transfer.client, transfer.reference);
    history.end_of(index, |output| matches!(output, Either::First(answer) if (answer.client, answer.reference) == name))
}

/// Every transfer is answered soon, unless the coordinator crashes.
fn answers_in_time(history: &History) -> Verdict {
    for (index, requested, request) in history.requests() {
        let Either::First(transfer @ Transfer { client, reference, .. }) = request else { continue };
        let end = answer_or_crash(history, index, transfer).map(|end| end.at_ms() - requested.at_ms());
        if end.is_none_or(|after_ms| after_ms > ANSWER_MS) {
            let to_the_end_ms = history.run.end_ms.saturating_sub(requested.at_ms());
            let violation = Violation::of(
                ANSWERED,
                format!("client {}'s transfer {reference} got no response in time", client + 1),
                format!(
                    "a response within {} ms, because the coordinator was up for all of that time",
                    thousands(ANSWER_MS)
                ),
                format!("no response for {} ms after the request", thousands(end.unwrap_or(to_the_end_ms))),
            );
            let due_ms = requested.at_ms() + ANSWER_MS;
            let lane = Lane::from(requested.node);
            return Err(violation.because(requested.event).with_remark_at_ms(
                due_ms.min(history.run.end_ms),
                lane,
                "time is up",
            ));
        }
    }
    Ok(())
}

/// The latest view of a branch at this time.
fn view_at(history: &History, branch: NodeId, at_ms: u64) -> Option<&BranchView> {
    let before = history.facts.iter().rev().filter(|observed| observed.node == branch && observed.at_ms() <= at_ms);
    before.filter_map(|observed| if let Fact::Shows(view) = &observed.fact { view.as_ref() } else { None }).next()
}

/// No branch decides alone. This applies to runs in which the coordinator is down until the last fault is over. Once
/// every branch is in doubt about every transfer and no message is in flight, no node that is up can know an outcome.
fn nobody_guesses(history: &History, evidence: &mut Evidence) -> Verdict {
    let crash =
        history.facts.iter().find(|observed| observed.node == coordinator() && matches!(observed.fact, Fact::Crashed));
    let Some((crash_ms, crash)) = crash.map(|crash| (crash.at_ms(), crash.event)) else { return Ok(()) };
    let open = history.requests().count().max(1);
    let is_in_doubt = |branch, at_ms| view_at(history, branch, at_ms).is_some_and(|view| view.in_doubt >= open);
    let all_in_doubt = |at_ms: &u64| history.nodes().skip(1).all(|branch| is_in_doubt(branch, *at_ms));
    // A branch may take its time to vote. So this looks just after the crash, and again when any answer would be due.
    let Some(in_doubt_ms) = [crash_ms + IN_FLIGHT_MS, crash_ms + ANSWER_MS].into_iter().find(all_in_doubt) else {
        return Ok(());
    };
    evidence.count(ALL_IN_DOUBT);
    let mut during_outage =
        history.facts.iter().filter(|observed| (in_doubt_ms + 1..history.run.heal_ms).contains(&observed.at_ms()));
    let guess =
        during_outage.find(|observed| matches!(&observed.fact, Fact::Shows(Some(view)) if view.in_doubt < open));
    let Some(guess) = guess else { return Ok(()) };
    let branch = guess.node;
    let at_ms = thousands(guess.at_ms());
    let since_ms = thousands(crash_ms);
    Err(Violation::of(
        NO_GUESSING,
        format!(
            "{branch} stopped waiting for the decision while the coordinator was down and no branch knew the outcome"
        ),
        "a branch stays in doubt until it hears from a node that knows the outcome",
        format!("its `in_doubt` dropped at {at_ms} ms; the coordinator had been down since {since_ms} ms"),
    )
    .about([branch])
    .because(crash)
    .at(guess.event))
}

/// No branch guesses while the coordinator is down, and the transfer ends correctly when it is back.
pub fn waits_and_settles(history: &History, evidence: &mut Evidence) -> Verdict {
    nobody_guesses(history, evidence)?;
    everything(history, evidence)
}

/// How many accounts of a node transfers may have changed. A transfer without an answer counts, because it may have
/// been committed.
fn changed_account_count(history: &History, node: NodeId) -> usize {
    let mut postings: Vec<&Posting> = Vec::new();
    for (index, _, request) in history.requests() {
        let Either::First(transfer) = request else { continue };
        if !answer_or_crash(history, index, transfer).is_some_and(is_abort) {
            postings.extend(transfer.postings.iter().filter(|posting| posting.branch == node));
        }
    }
    postings.iter().map(|posting| posting.account).collect::<BTreeSet<_>>().len()
}

/// At the end, every disk is within the contract's limits on records and bytes, and [`everything`] else holds too.
pub fn logs_are_cut(history: &History, evidence: &mut Evidence) -> Verdict {
    let answers = history.answers().count();
    // A small disk proves something only after far more transfers than the records that it may hold.
    evidence.count_many(MANY_ANSWERS, (answers >= 50).into());
    growth::disks_do_not_grow(history)?;
    for (node, (records, bytes)) in history.nodes().zip(&history.disks) {
        let accounts = changed_account_count(history, node);
        let max_bytes = SETTLED_BYTES + SETTLED_BYTES_AN_ACCOUNT * accounts;
        if *records > SETTLED_RECORDS || *bytes > max_bytes {
            let responses = plural(answers as u64, "response");
            let each = format!("{SETTLED_BYTES_AN_ACCOUNT} × {}", plural(accounts as u64, "account"));
            let violation = Violation::of(
                if *records > SETTLED_RECORDS { LOG_CUT } else { SMALL_DISKS },
                format!("{node} still has too much on its disk at the end of the run, after {responses} to clients"),
                format!("at most {SETTLED_RECORDS} records and {max_bytes} bytes ({SETTLED_BYTES} + {each})"),
                format!("{} and {} bytes", plural(*records as u64, "record"), thousands(*bytes as u64)),
            )
            .by_fine_print("Small disks");
            return Err(history.missing(violation.about([node]), node, "its disk is not small again"));
        }
    }
    everything(history, evidence)
}

/// Judges a run that is steered by hand, and may stop at any moment. Its final state is checked only if it has had time
/// to settle, because until then a branch may still apply a missing part.
pub fn in_play(history: &History, evidence: &mut Evidence, property: Property) -> Verdict {
    if !balances_show_transfers(history) {
        return no_verdict(evidence);
    }
    let last_request_ms = history.requests().last().map_or(0, |(_, requested, _)| requested.at_ms());
    let monitor = TransferMonitor::new(property);
    if history.due_ms(last_request_ms, ANSWER_MS + SETTLE_MS) <= history.run.end_ms {
        history.settles(monitor)
    } else {
        history.keeps(monitor)
    }
}
