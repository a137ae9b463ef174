//! The rules that judge a recorded run: balances and answers agree, answers come in time, and little is stored or sent.
//!
//! In a history, `Fact::Request` is a request and `Fact::Output` an answer. Those of clients are wrapped in
//! `Either::Second`. `MISTAKES` is the set of bookkeeping mistakes that a rule reports, as bits from [`books`].
//! `Evidence` counts the situations that a run has reached, so that no check passes without testing anything.

pub mod books;
mod subset_sum;

use explore::{Evidence, Verdict, Violation};
use harness::processes::{self, Fact, Sends, TimedFact, no_verdict};
use harness::{Either, NodeId};
use render::explain::plural;
use sim::{Fault, Lane, When};

use super::contract::{DISK_BYTES, MESSAGES_PER_CLIENT, MESSAGES_PER_REQUEST, PATIENCE_MS, PROMPT_MS, Request};
use super::world::{Bank, server};
use super::{FEW_MESSAGES, GETS_A_RECEIPT, IS_ANSWERED, SMALL_DISKS};
use books::{ALL, Books, NONE, TWICE, has_too_many_unanswered};

pub const ANSWERED: &str = "a request is answered";
pub const ASKED_AGAIN: &str = "a client retries a request that a crash of the server left open, and gets its answer";

/// The title of the sentence that a late answer breaks.
const IN_TIME: &str = "Every request is answered in time";

type History = processes::History<Bank>;

/// Whether the ledger and the answers agree, as far as the mistakes in `MISTAKES` are concerned.
pub fn ledger_agrees<const MISTAKES: u8>(history: &History, evidence: &mut Evidence) -> Verdict {
    evidence.count_many(ANSWERED, history.answers().count() as u64);
    if MISTAKES == NONE { Ok(()) } else { history.keeps(Books::detecting::<MISTAKES>()) }
}

/// Like [`ledger_agrees`], for a run that a person steers. There is no verdict if the check would take too long.
pub fn ledger_agrees_in_a_play<const MISTAKES: u8>(history: &History, evidence: &mut Evidence) -> Verdict {
    if has_too_many_unanswered(history) { no_verdict(evidence) } else { history.keeps(Books::detecting::<MISTAKES>()) }
}

/// Whether no deposit is made twice. That says nothing about the server if no client ever retries.
pub fn repeats_nothing(history: &History, evidence: &mut Evidence) -> Verdict {
    // A paused client sends late, and that would look like a retry.
    let has_pauses = history.faults.iter().any(|fault| matches!(fault, Fault::Pause { .. }));
    evidence.count_many(ASKED_AGAIN, (!has_pauses && retries_after_a_crash(history)).into());
    ledger_agrees::<TWICE>(history, evidence)
}

/// Whether a client sends something unprompted between a crash of the server and the answer to a request from before
/// the crash.
fn retries_after_a_crash(history: &History) -> bool {
    // A message at the instant of a request or an answer may be caused by that, so it does not count as a retry.
    let is_prompted = |sends: &Sends| {
        history.facts.iter().any(|observed| (observed.node, observed.at_us) == (sends.from, sends.at_us))
    };
    let sent_again = |(index, requested, request): (usize, &TimedFact<Bank>, &Either<_, Request>)| {
        let Either::Second(Request { tag, .. }) = request else { return None };
        let end = history.end_of(index, |output| matches!(output, Either::Second(answer) if answer.tag == *tag));
        let answer = end.filter(|end| matches!(end.fact, Fact::Output(_)))?;
        let mut meanwhile = history.facts[index..].iter().take_while(|observed| observed.at_us < answer.at_us);
        let crash =
            meanwhile.find(|observed| observed.node != requested.node && matches!(observed.fact, Fact::Crashed))?;
        let is_since =
            |sends: &&Sends| sends.from == requested.node && (crash.at_us..answer.at_us).contains(&sends.at_us);
        history.sends.iter().filter(is_since).find(|sends| !is_prompted(sends))
    };
    history.requests().find_map(sent_again).is_some()
}

/// Whether the ledger and the answers agree, and every request is answered in time.
pub fn in_time<const MISTAKES: u8>(history: &History, evidence: &mut Evidence) -> Verdict {
    ledger_agrees::<MISTAKES>(history, evidence)?;
    let faults_end_ms = last_loss_ms(history).unwrap_or(history.run.heal_ms);
    for (index, requested, request) in history.requests() {
        let Either::Second(Request { tag, deposit }) = request else { continue };
        let node = requested.node;
        let request_ms = requested.at_ms();
        // No node can foresee a fault, so the short deadline also holds before the first one ("Without faults").
        let is_fault_free = looks_fault_free_until(history, request_ms + PROMPT_MS);
        let (within_ms, start_ms) =
            if is_fault_free { (PROMPT_MS, request_ms) } else { (PATIENCE_MS, request_ms.max(faults_end_ms)) };
        let due_ms = start_ms + within_ms;
        let end = history.end_of(index, |output| matches!(output, Either::Second(answer) if answer.tag == *tag));
        if end.map_or(history.run.end_ms, |end| end.at_ms()) > due_ms {
            let late = end.filter(|end| matches!(end.fact, Fact::Output(_)));
            let start = if start_ms > request_ms { "the faults ended" } else { "the request" };
            let why = if is_fault_free { ", because nothing had failed" } else { "" };
            let title = match late {
                Some(_) => IN_TIME,
                None if history.faults.is_empty() => GETS_A_RECEIPT,
                None => IS_ANSWERED,
            };
            let violation = Violation::of(
                title,
                format!("{node} did not respond in time to the request made at {request_ms} ms: {deposit:?}"),
                format!("a response by {due_ms} ms, which is {within_ms} ms after {start}{why}"),
                late.map_or_else(
                    || describe_last_sends(history, node, due_ms),
                    |late| format!("a response at {} ms", late.at_ms()),
                ),
            );
            let violation = [requested]
                .into_iter()
                .chain(late)
                .fold(violation.about([node]), |violation, observed| violation.because(observed.event));

            let violation = if is_fault_free && !history.faults.is_empty() {
                violation.by_fine_print("Without faults")
            } else {
                violation
            };
            let words = format!("had no answer for {deposit:?} by {due_ms} ms");
            return Err(violation.with_remark_at_us(
                late.map_or(due_ms * 1_000, |late| late.at_us),
                Lane::from(node),
                words,
            ));
        }
    }
    Ok(())
}

/// Whether all faults certainly strike after this time. Until then, no node can tell the run from a fault-free one.
fn looks_fault_free_until(history: &History, until_ms: u64) -> bool {
    history.faults.iter().all(|fault| match *fault {
        // A duplicate can't arrive before its delay has passed, however early the original is sent.
        Fault::Crash { when: When::At(ms), .. } | Fault::Duplicate { after_ms: ms, .. } => ms > until_ms,
        Fault::SlowLink { span, .. } => span.from_ms > until_ms,
        _ => false,
    })
}

/// Says when a client without an answer and the server last sent each other anything, up to the deadline.
fn describe_last_sends(history: &History, client: NodeId, due_ms: u64) -> String {
    let last = |from, to| {
        let last = history.sends.iter().rfind(|it| (it.from, it.to) == (from, to) && it.at_us <= due_ms * 1_000);
        last.map_or(format!("{from} had sent {to} nothing"), |it| {
            format!("{from} last sent to {to} at {} ms", it.at_us / 1_000)
        })
    };
    format!("none; {}, and {}", last(client, server()), last(server(), client))
}

/// When the last message was lost, if the only faults are losses of specific messages.
fn last_loss_ms(history: &History) -> Option<u64> {
    let lost_ms = |fault: &Fault| {
        let Fault::Lose { from, to, nth } = *fault else { return None };
        let mut count = 0;
        let includes_lost_message = |sends: &&Sends| {
            count += if (sends.from, sends.to) == (from, to) { sends.count } else { 0 };
            count >= u64::from(nth)
        };
        // A node that never sent that many messages has lost none.
        Some(
            history
                .sends
                .iter()
                .find(includes_lost_message)
                .map_or(0, |sends| (sends.at_us / 1_000).min(history.run.heal_ms)),
        )
    };
    history.faults.iter().map(lost_ms).collect::<Option<Vec<_>>>()?.into_iter().max()
}

/// Whether every disk stays small, and the other promises hold too.
pub fn small_disks(history: &History, evidence: &mut Evidence) -> Verdict {
    // `fullest` is the largest size that any disk had at an answer.
    let Some((bytes, event, node)) = history.fullest.filter(|(bytes, ..)| *bytes > DISK_BYTES) else {
        // A node must not stay small by forgetting what it needs.
        return if has_too_many_unanswered(history) {
            in_time::<NONE>(history, evidence)
        } else {
            in_time::<ALL>(history, evidence)
        };
    };
    let answers = history.answers().filter(|(observed, _)| observed.event <= event).count();
    let crashes =
        history.facts.iter().filter(|observed| observed.event <= event && matches!(observed.fact, Fact::Crashed));
    let own = crashes.clone().filter(|observed| observed.node == node).count() as u64;
    let others = crashes.count() as u64 - own;
    let own = plural(own, "restart");
    let violation = Violation::of(
        SMALL_DISKS,
        format!("{node}'s disk held {bytes} bytes after {}", plural(answers as u64, "response")),
        format!(
            "at most {DISK_BYTES} bytes, names of values and logs included, after any number of requests and restarts"
        ),
        format!("{bytes} bytes, after {own} of {node} and {others} of other nodes"),
    )
    .about([node]);
    let at_us = history.facts.iter().rfind(|observed| observed.event <= event).map_or(0, |observed| observed.at_us);
    Err(violation
        .with_remark_at_us(at_us, Lane::from(node), format!("has {bytes} bytes on its disk"))
        .with_brief_diagram())
}

/// Whether a fault-free run stays within its budget of messages, and the other promises hold too.
pub fn few_messages(history: &History, evidence: &mut Evidence) -> Verdict {
    let sent = history.sent();
    let requests = history.requests().count() as u64;
    let clients = history.run.nodes as u64 - 1;
    let budget = requests * MESSAGES_PER_REQUEST + clients * MESSAGES_PER_CLIENT;
    if sent <= budget {
        return in_time::<ALL>(history, evidence);
    }
    let by_server: u64 = history.sends.iter().filter(|sends| sends.from == server()).map(|sends| sends.count).sum();
    let mut so_far = 0;
    let first = history.sends.iter().find(|sends| {
        so_far += sends.count;
        so_far > budget
    });
    let first = first.expect("more than that were sent");
    Err(Violation::of(
        FEW_MESSAGES,
        format!("{sent} messages were sent for {}, although nothing failed", plural(requests, "request")),
        format!("at most {budget}: {MESSAGES_PER_REQUEST} for each request, and {MESSAGES_PER_CLIENT} for each client"),
        format!("{} from clients and {by_server} from the server, within {} ms", sent - by_server, history.run.end_ms),
    )
    .with_remark_at_us(first.at_us, Lane::from(first.from), "has sent a message too many"))
}
