//! The rules that judge a run of the register: it is linearizable, each request is answered once and in time, and the
//! nodes stay within their budget of messages.
//!
//! A rule reads the history of the run, in which `Fact::Request` is a client's request and `Fact::Output` a node's answer.
//! `Open` maps each unanswered request to its node, and `take` removes the request that an answer fits.

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::linearizable::{Open, take};
use harness::processes::{self, Fact, Monitor, Seen, Sends};
use render::explain::{plural, thousands};
use sim::{Lane, Protocol};

use super::contract::{Answer, Operation, Outcome, Request};
use super::contract::{MESSAGES_PER_REQUEST, MESSAGES_PER_S, MESSAGES_PER_WAITING_S, PROMPT_MS};
use super::world::{Registering, budget};
use super::{ANSWERED_ONCE, FEW_MESSAGES, MAJORITY_IS_ENOUGH, ONE_ANSWER};
use crate::load::describe_load;

// The kinds of evidence.
pub const READ: &str = "a read returns what was written";
pub const OVERLAPPING: &str = "two requests are in progress at once";
pub const WAITED: &str = "a request has to wait for a majority";

/// The title of a sentence of the fine print, which has no check of its own.
const ANSWERS_FIT: &str = "Each response matches a request to its node";

/// A request that takes longer than this counts as having waited for a majority. That is five round trips of the usual
/// network. It only decides about evidence.
const LONG_US: u64 = 100_000;

type History = processes::History<Registering>;

/// The time in which a request was in progress.
#[derive(Clone, Copy)]
struct Wait {
    from_us: u64,
    /// `u64::MAX` if the request is still open at the end of the run.
    end_us: u64,
}

/// A request as the words that follow "was asked to": `write 5 (c1#2)`.
pub fn describe_request(Request { id, operation }: &Request) -> String {
    match operation {
        Operation::Read => format!("read ({id:?})"),
        Operation::Write(value) => format!("write {value} ({id:?})"),
    }
}

/// Some order of the operations explains every answer.
pub fn linearizable(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.is_linearizable()
}

/// See [`AnsweredOnce`].
pub fn answered_once(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(AnsweredOnce::default())
}

/// A node that can work with a majority answers in time.
pub fn answered_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    check_deadlines(MAJORITY_IS_ENOUGH, history, evidence)
}

/// Checks the deadline of each request. A late answer breaks the sentence with this title.
fn check_deadlines(title: &'static str, history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    // If some faults never end, the schedule names a majority that is free of them, and from when on. The contract
    // gives deadlines only to its nodes.
    let (stable_from_ms, majority) =
        history.run.extra.clone().unwrap_or_else(|| (history.run.heal_ms, history.nodes().collect()));
    for (index, asked, request) in history.requests().filter(|(_, asked, _)| majority.contains(&asked.node)) {
        let node = asked.node;
        let from_ms = asked.at_ms().max(stable_from_ms);
        let due_ms = from_ms + PROMPT_MS;
        // A crash of the node also ends a request, because the contract lets the node forget it.
        let end = history.end_of(index, |answer| answer.id == request.id);
        if end.is_some_and(|end| end.at_ms() <= due_ms) {
            continue;
        }
        let late = end.map_or("none".to_owned(), |end| format!("none until {} ms", thousands(end.at_ms())));
        let start = if from_ms == asked.at_ms() {
            "the request".to_owned()
        } else if history.faults.is_empty() {
            format!("{} ms, the end of the period in which faults may happen", thousands(from_ms))
        } else {
            format!("{} ms, after which no fault keeps it from a majority", thousands(from_ms))
        };
        let [asked_ms, by_ms, within_ms] = [asked.at_ms(), due_ms, PROMPT_MS].map(thousands);
        let what = describe_request(request);
        let violation = Violation::of(
            title,
            format!("{node} was asked to {what} at {asked_ms} ms, and had not responded by {by_ms} ms"),
            format!("a response within {within_ms} ms, counted from {start}"),
            format!("{late}; {}", describe_load(history, index, |request, answer| request.id == answer.id)),
        );
        let remark = format!("no answer to {:?}", request.id);
        return Err(violation.about([node]).because(asked.event).with_remark_at_ms(due_ms, Lane::from(node), remark));
    }
    Ok(())
}

/// Each request gets an answer in time, and no other.
pub fn one_answer_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    history.keeps(AnsweredOnce::default())?;
    check_deadlines(if history.faults.is_empty() { ONE_ANSWER } else { MAJORITY_IS_ENOUGH }, history, evidence)
}

/// Counts evidence, and returns the time in which each request was in progress.
fn count_evidence(history: &History, evidence: &mut Evidence) -> Vec<Wait> {
    let mut waits = Vec::new();
    let mut busy_until_us = 0;
    for (index, asked, request) in history.requests() {
        let end = history.end_of(index, |answer| answer.id == request.id);
        let end_us = end.map_or(u64::MAX, |end| end.at_us);
        if let Some(Fact::Output(Answer { outcome, .. })) = end.map(|end| &end.fact) {
            evidence.count_many(READ, matches!(outcome, Outcome::Value(Some(_))).into());
            evidence.count_many(WAITED, (end_us - asked.at_us > LONG_US).into());
        }
        evidence.count_many(OVERLAPPING, (asked.at_us < busy_until_us).into());
        busy_until_us = busy_until_us.max(end_us);
        waits.push(Wait { from_us: asked.at_us, end_us });
    }
    waits
}

/// All messages together fit the budget, from the beginning to the end of any second. So a quiet time can't pay for
/// earlier messages.
pub fn within_message_budget(history: &History, evidence: &mut Evidence) -> Verdict {
    each_second_fits(history.run.nodes as u64, &count_evidence(history, evidence), &history.sends, history.run.end_ms)
}

/// Checks the budget at the end of each second that has begun by `end_ms`. The last second has its whole budget, too:
/// nodes may spend it at any time in that second, and can't know when the run ends.
fn each_second_fits(nodes: u64, waits: &[Wait], sends: &[Sends], end_ms: u64) -> Verdict {
    let mut sends = sends.iter().peekable();
    let mut sent = 0;
    for second in 1..=end_ms.div_ceil(1_000) {
        let until_us = 1_000_000 * second;
        let before = sent;
        while let Some(next) = sends.next_if(|sends| sends.at_us < until_us) {
            sent += next.count;
        }
        check_budget(nodes, waits, sent, sent - before, until_us).map_err(|violation| {
            violation.with_remark_at_ms(end_ms.min(1_000 * second), Lane::WORLD, "too many messages")
        })?;
    }
    Ok(())
}

/// Checks the budget up to `until_us`. `sent_recently` of the messages were sent in the last second that had begun by
/// then.
fn check_budget(nodes: u64, waits: &[Wait], sent: u64, sent_recently: u64, until_us: u64) -> Verdict {
    let begun = waits.iter().filter(|wait| wait.from_us < until_us);
    let requests = begun.clone().count() as u64;
    let waited_ms = begun.clone().map(|wait| wait.end_us.min(until_us) - wait.from_us).sum::<u64>() / 1_000;
    let others = nodes - 1;
    let until_ms = until_us / 1_000;
    let allowed = budget(nodes, requests, waited_ms, until_ms);
    if sent <= allowed {
        return Ok(());
    }
    let last_us = until_us.saturating_sub(1) / 1_000_000 * 1_000_000;
    let open = begun.filter(|wait| wait.end_us >= last_us).count() as u64;
    let sent = plural(sent, "message");
    let requests = plural(requests, "request");
    let allowed = plural(allowed, "message");
    Err(Violation::of(
        FEW_MESSAGES,
        format!(
            "in the first {} ms, {nodes} nodes sent {sent} for {requests}, which waited {} ms in total",
            thousands(until_ms),
            thousands(waited_ms)
        ),
        format!(
            "at most {allowed}: {} per request + {} per second of waiting + {} per second",
            MESSAGES_PER_REQUEST * others,
            MESSAGES_PER_WAITING_S * others,
            MESSAGES_PER_S * nodes * others
        ),
        format!(
            "{sent}, {} of them since {} ms, with {} open in that time",
            thousands(sent_recently),
            thousands(last_us / 1_000),
            plural(open, "request")
        ),
    )
    .by_fine_print("Messages"))
}

/// Every answer belongs to a request to its node, is of that request's kind, and is the first answer to it.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct AnsweredOnce(Open<Registering>);

impl<X: Protocol<Input = Request, Output = Answer>> Monitor<X> for AnsweredOnce {
    fn see(&mut self, node: NodeId, fact: &Fact<X>) -> Verdict {
        match fact {
            Fact::Request(request) => {
                self.0.insert(*request, node);
            }
            Fact::Output(answer) if take::<Registering>(&mut self.0, node, answer).is_none() => {
                let Answer { id, outcome } = answer;
                return Err(Violation::of(
                    ANSWERS_FIT,
                    format!("{node} responded to {id:?} with `{outcome:?}`, but had no matching request open"),
                    "one response to each request, of the right kind, from the node that was asked",
                    "a response that no client was waiting for",
                )
                .about([node]));
            }
            _ => {}
        }
        Ok(())
    }

    /// Adds all facts about this request, and tells a second answer from one that fits no request.
    fn explain(violation: Violation, history: &[Seen<'_, X>]) -> Violation {
        let Some(Fact::Output(Answer { id, .. })) = history.last().map(|last| last.fact) else { return violation };
        let about = history.iter().filter_map(|Seen { at_us, node, fact, .. }| match fact {
            Fact::Request(request) if request.id == *id => {
                Some(format!("{node} was asked to {} at {} ms", describe_request(request), at_us / 1_000))
            }
            Fact::Output(answer) if answer.id == *id => {
                Some(format!("{node} responded with `{:?}` at {} ms", answer.outcome, at_us / 1_000))
            }
            _ => None,
        });
        let earlier = || history[..history.len() - 1].iter();
        let asked = earlier().find(|observed| matches!(observed.fact, Fact::Request(request) if request.id == *id));
        let answered = earlier().find(|observed| matches!(observed.fact, Fact::Output(answer) if answer.id == *id));
        let promise = Some(if answered.is_some() { ANSWERED_ONCE } else { ANSWERS_FIT });
        let violation = Violation { actual: about.collect::<Vec<_>>().join("; "), promise, ..violation };
        asked.into_iter().chain(answered).map(|observed| observed.event).fold(violation, Violation::because)
    }
}

/// A node that was asked, and has not crashed since, has answered.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Answered(Open<Registering>);

impl Monitor<Registering> for Answered {
    fn see(&mut self, node: NodeId, fact: &Fact<Registering>) -> Verdict {
        match fact {
            Fact::Request(request) => {
                self.0.insert(*request, node);
            }
            // Another promise covers answers that nobody asked for.
            Fact::Output(answer) => {
                take::<Registering>(&mut self.0, node, answer);
            }
            Fact::Crashed => self.0.retain(|_, asked| *asked != node),
            _ => {}
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        let Some((request, node)) = self.0.first_key_value() else { return Ok(()) };
        let what = describe_request(request);
        let ms = thousands(PROMPT_MS);
        Err(Violation::of(
            MAJORITY_IS_ENOUGH,
            format!("{node} was asked to {what}, and did not respond, although it could reach a majority for {ms} ms"),
            format!("a response within {ms} ms once a majority is available"),
            "no response",
        )
        .about([*node]))
    }

    fn blamed(&self) -> Option<NodeId> {
        self.0.values().next().copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Three nodes send this many messages at the beginning of each second, in a run that ends early in its third.
    fn is_cheap(waits: &[Wait], counts: [u64; 3]) -> bool {
        let from = NodeId::new(0);
        let to = NodeId::new(1);
        let sends =
            (0..).zip(counts).map(|(second, count)| Sends { at_us: 1_000_000 * second, from, to, count, bytes: 0 });
        each_second_fits(3, waits, &Vec::from_iter(sends), 2_100).is_ok()
    }

    #[test]
    fn the_second_in_which_a_run_ends_has_its_whole_budget() {
        let each = 3 * 2 * MESSAGES_PER_S;
        assert!(is_cheap(&[], [each, each, each]));
        assert!(!is_cheap(&[], [each, each, each + 1]));
    }

    #[test]
    fn a_request_that_is_open_at_the_end_pays_for_the_whole_second() {
        let allowed = 3 * 3 * 2 * MESSAGES_PER_S + 2 * (MESSAGES_PER_REQUEST + MESSAGES_PER_WAITING_S);
        let open = Wait { from_us: 2_000_000, end_us: u64::MAX };
        assert!(is_cheap(&[open], [0, 0, allowed]));
        assert!(!is_cheap(&[open], [0, 0, allowed + 1]));
    }
}
