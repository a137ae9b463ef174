//! The rules that check a recorded run of clock synchronisation. A client answers with an interval that must contain
//! the true time, and gives transactions timestamps in real-time order.
//!
//! The true time follows from the time of a fact.

use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Fact, WALL_START_MS};
use sim::Lane;

use super::contract::{ALLOWED_WIDTH_MS, Answer, Interval, NARROW_MS, Request, SYNC_MS, WIDENING_PERCENT, server};
use super::world::Timekeeping;
use super::{AT_ONCE, CONTAINS, FORWARDS, GETS_NARROW, IN_TIME, ORDER, WIDENS};

type History = processes::History<Timekeeping>;
type TimedFact = processes::TimedFact<Timekeeping>;

// Evidence: the situations that must have occurred in some run for a pass to mean anything.
pub const ANSWERED: &str = "a client answers a request for the time";
pub const NARROW: &str = "a client answers with a narrow interval that contains the true time";
pub const COMMITTED: &str = "a transaction is committed";
pub const IN_ORDER: &str = "a transaction is requested at one client after another client has committed one";

// The titles of the sentences of the contract that have no check of their own.
const ONLY_WHEN_ASKED: &str = "A client reports the time only once for each request";
const ONE_ANSWER: &str = "A client responds only to a transaction that is still open";

/// Each request for the time gets one answer, at its own instant, unless the client crashes at that instant.
pub fn answered_at_once(history: &History, evidence: &mut Evidence) -> Verdict {
    let mut waiting: BTreeMap<NodeId, Vec<&TimedFact>> = BTreeMap::new();
    for observed in &history.facts {
        let requests = waiting.entry(observed.node).or_default();
        match observed.fact {
            // Time has moved on while a request is open. That request is reported below.
            _ if requests.first().is_some_and(|asked| asked.at_us < observed.at_us) => break,
            Fact::Request(Request::Now) => requests.push(observed),
            Fact::Crashed => requests.clear(),
            Fact::Output(Answer::Time(_)) if requests.pop().is_none() => {
                let happened =
                    format!("{} reported the time at {} ms without being asked", observed.node, observed.at_ms());
                return Err(Violation::of(
                    ONLY_WHEN_ASKED,
                    happened,
                    "one response to each request",
                    "an extra response",
                )
                .at(observed.event));
            }
            Fact::Output(Answer::Time(_)) => evidence.count_many(ANSWERED, 1),
            _ => {}
        }
    }
    let Some(asked) = waiting.values().flatten().min_by_key(|asked| asked.at_us) else { return Ok(()) };
    let happened =
        format!("{} was asked for the time at {} ms, but did not respond at once", asked.node, asked.at_ms());
    let violation =
        Violation::of(AT_ONCE, happened, "a response in the same handler, even if it is `Time(None)`", "none");
    Err(violation.because(asked.event).with_remark_at_us(asked.at_us, lane(asked), "has not answered"))
}

/// Each interval contains the true time of its answer.
pub fn contains_the_true_time(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    for (output, interval) in intervals(history) {
        let true_ms = true_time_ms(output);
        let actual = if true_ms < interval.earliest_ms {
            format!("an interval that begins {} ms after the true time", interval.earliest_ms - true_ms)
        } else if true_ms > interval.latest_ms {
            format!("an interval that ends {} ms before the true time", true_ms - interval.latest_ms)
        } else {
            continue;
        };
        let source = last_message_from_the_server(history, output);
        let happened =
            format!("{} reported the interval {interval}, but the true time was {true_ms}{source}", output.node);
        let violation = Violation::of(CONTAINS, happened, format!("an interval that contains {true_ms}"), actual);
        return Err(violation.at(output.event));
    }
    Ok(())
}

/// When the server last sent this client anything before its answer, as a clause. A rule can't look into messages, but
/// an interval most often rests on that one, and the diagram of a failure shows the events at each time that its text
/// names.
fn last_message_from_the_server(history: &History, output: &TimedFact) -> String {
    let last = history
        .sends
        .iter()
        .rfind(|sends| (sends.from, sends.to) == (server(), output.node) && sends.at_us < output.at_us);
    last.map_or(String::new(), |last| format!("; {} had last sent it a message at {} ms", server(), last.at_us / 1_000))
}

/// The intervals contain the true time, and get narrow, with a limited number of messages.
pub fn is_true_and_narrow(history: &History, evidence: &mut Evidence) -> Verdict {
    contains_the_true_time(history, evidence)?;
    gets_narrow(history, evidence)?;
    history.check_message_limit().map_err(|violation| violation.by_fine_print("Messages"))
}

/// The intervals are narrow once the faults are over.
pub fn gets_narrow(history: &History, _: &mut Evidence) -> Verdict {
    for (output, answer) in history.answers().filter(|(output, _)| must_be_narrow(history, output)) {
        if let Answer::Time(interval) = *answer
            && interval.is_none_or(|interval| width_ms(interval) > NARROW_MS)
        {
            let quiet_period_ms = output.at_ms() - history.run.heal_ms;
            let happened = format!("after {quiet_period_ms} ms without a fault, {} {answer}", output.node);
            let violation = Violation::of(
                GETS_NARROW,
                happened,
                format!("a width of at most {NARROW_MS} ms"),
                width_in_words(interval),
            );
            return Err(violation.at(output.event));
        }
    }
    Ok(())
}

/// No interval is wider than an earlier narrow answer allows.
pub fn widens_slowly(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    for (output, narrow) in with_last_narrow_answer(history) {
        let (Fact::Output(answer @ Answer::Time(interval)), Some(narrow)) = (&output.fact, narrow) else { continue };
        let allowed_ms = allowed_width_ms(narrow, output);
        if interval.is_none_or(|interval| width_ms(interval) > allowed_ms) {
            let since_ms = output.at_ms() - narrow.at_ms();
            let violation = Violation::of(
                WIDENS,
                format!("{since_ms} ms after reporting a narrow interval, {} {answer}", output.node),
                format!(
                    "a width of at most {allowed_ms} ms: {ALLOWED_WIDTH_MS} ms + {WIDENING_PERCENT}% of {since_ms} ms"
                ),
                width_in_words(*interval),
            );
            return Err(violation.at(output.event).because(narrow.event));
        }
    }
    Ok(())
}

/// The intervals of a client never begin earlier than before.
pub fn never_backwards(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    let mut last = BTreeMap::new();
    for (output, Interval { earliest_ms, .. }) in intervals(history) {
        if let Some((before, before_ms)) = last.insert(output.node, (output, earliest_ms))
            && earliest_ms < before_ms
        {
            let violation = Violation::of(
                FORWARDS,
                format!("{}'s `earliest_ms` went back from {before_ms} to {earliest_ms}", output.node),
                format!("at least {before_ms}, which it had reported at {} ms", before.at_ms()),
                format!("{} ms less, at {} ms", before_ms - earliest_ms, output.at_ms()),
            );
            return Err(violation.at(output.event).because(before.event));
        }
    }
    Ok(())
}

/// A transaction has a greater timestamp than all that were committed before its request.
pub fn timestamps_are_in_order(history: &History, evidence: &mut Evidence) -> Verdict {
    let commits = history.answers().filter_map(|(output, answer)| match *answer {
        Answer::Committed { id, timestamp_ms } => Some((output, id, timestamp_ms)),
        _ => None,
    });
    let commits: Vec<_> = commits.collect();
    let requests = commit_requests(history);
    for &(output, id, timestamp_ms) in &commits {
        let Some(asked) = requests.get(&id) else { continue };
        let earlier = commits.iter().take_while(|(before, ..)| before.at_us < asked.at_us);
        let Some(&(before, before_id, before_ms)) = earlier.max_by_key(|(.., timestamp_ms)| timestamp_ms) else {
            continue;
        };
        if timestamp_ms <= before_ms {
            let violation = Violation::of(
                ORDER,
                format!(
                    "t{id} was requested at {} ms, after t{before_id} had committed at {} ms, but its timestamp is not \
                     greater",
                    asked.at_ms(),
                    before.at_ms()
                ),
                format!("a timestamp greater than t{before_id}'s, which is {before_ms}"),
                format!("{timestamp_ms}"),
            );
            return Err(violation.at(output.event).because(before.event).because(asked.event));
        }
        evidence.count_many(IN_ORDER, u64::from(before.node != output.node));
    }
    Ok(())
}

/// A transaction gets at most one answer. If its client has to know the time, it is committed in time.
pub fn commits_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    let mut open = commit_requests(history);
    for (output, answer) in history.answers() {
        let (Answer::Committed { id, .. } | Answer::Refused { id }) = *answer else { continue };
        if open.remove(&id).is_none_or(|asked| asked.node != output.node || asked.event > output.event) {
            let happened = format!("{} {answer}, but that transaction is not open there", output.node);
            let violation =
                Violation::of(ONE_ANSWER, happened, "at most one response to each request", "an extra response");
            let first = history.answers().find(|(first, it)| first.event < output.event && is_answer_to(id, it));
            return Err(first
                .into_iter()
                .fold(violation.at(output.event), |violation, (first, _)| violation.because(first.event)));
        }
    }
    for (index, (asked, narrow)) in with_last_narrow_answer(history).enumerate() {
        let Fact::Request(Request::Commit { id }) = asked.fact else { continue };
        // The contract gives a commit twice the allowed width. A client without an allowed width has no deadline.
        let allowed_ms = match narrow {
            _ if must_be_narrow(history, asked) => ALLOWED_WIDTH_MS,
            Some(narrow) => allowed_width_ms(narrow, asked),
            None => continue,
        };
        let due_ms = asked.at_ms() + 2 * allowed_ms;
        let end = history.end_of(index, |answer| is_answer_to(id, answer)).filter(|end| end.at_ms() <= due_ms);
        let actual = match end.map(|end| &end.fact) {
            Some(Fact::Output(Answer::Refused { .. })) => "it was refused",
            None if due_ms < history.run.end_ms => "no response by then",
            end => {
                // The client has committed, or a crash made it forget the transaction, or the run ended too soon.
                evidence.count_many(COMMITTED, u64::from(matches!(end, Some(Fact::Output(_)))));
                continue;
            }
        };
        let violation = Violation::of(
            IN_TIME,
            format!(
                "{} was asked to commit t{id} at {} ms, and had not done so by {due_ms} ms",
                asked.node,
                asked.at_ms()
            ),
            format!("a commit within {} ms: twice the allowed width of {allowed_ms} ms", 2 * allowed_ms),
            actual,
        );
        let remark = format!("has not committed t{id}");
        let violation =
            end.into_iter().fold(violation.because(asked.event), |violation, end| violation.because(end.event));
        return Err(violation.with_remark_at_ms(due_ms, lane(asked), remark));
    }
    Ok(())
}

fn is_answer_to(transaction: u64, answer: &Answer) -> bool {
    matches!(*answer, Answer::Committed { id, .. } | Answer::Refused { id } if id == transaction)
}

/// Checks all the rules above.
pub fn all_promises(history: &History, evidence: &mut Evidence) -> Verdict {
    let rules = [
        answered_at_once,
        is_true_and_narrow,
        widens_slowly,
        never_backwards,
        timestamps_are_in_order,
        commits_in_time,
    ];
    rules.iter().try_for_each(|rule| rule(history, evidence))
}

fn count_evidence(history: &History, evidence: &mut Evidence) {
    for (output, interval) in intervals(history) {
        let is_true = (interval.earliest_ms..=interval.latest_ms).contains(&true_time_ms(output));
        evidence.count_many(NARROW, u64::from(is_true && width_ms(interval) <= NARROW_MS));
    }
}

/// The reading of the server's wall clock at the instant of a fact.
fn true_time_ms(observed: &TimedFact) -> u64 {
    WALL_START_MS as u64 + observed.at_ms()
}

/// Each answer that has an interval.
fn intervals(history: &History) -> impl Iterator<Item = (&TimedFact, Interval)> {
    history.answers().filter_map(
        |(output, answer)| if let Answer::Time(interval) = answer { Some((output, (*interval)?)) } else { None },
    )
}

/// The request of each transaction, by its id.
fn commit_requests(history: &History) -> BTreeMap<u64, &TimedFact> {
    let commits = history.requests().filter_map(|(_, asked, request)| match request {
        Request::Commit { id } => Some((*id, asked)),
        Request::Now => None,
    });
    commits.collect()
}

/// Each fact, with the last narrow answer that its node has given before it, since its boot.
fn with_last_narrow_answer(history: &History) -> impl Iterator<Item = (&TimedFact, Option<&TimedFact>)> {
    let mut last = BTreeMap::new();
    history.facts.iter().map(move |observed| {
        let before = match observed.fact {
            Fact::Output(Answer::Time(Some(interval))) if width_ms(interval) <= NARROW_MS => {
                last.insert(observed.node, observed)
            }
            Fact::Crashed => last.remove(&observed.node),
            _ => last.get(&observed.node).copied(),
        };
        (observed, before)
    })
}

/// Whether a client has had time to synchronise since the last fault. If the server is still down at the end of the
/// run, that fault has never ended.
fn must_be_narrow(history: &History, observed: &TimedFact) -> bool {
    observed.at_ms() >= history.run.heal_ms + SYNC_MS && history.up[server().index()]
}

fn allowed_width_ms(narrow: &TimedFact, now: &TimedFact) -> u64 {
    ALLOWED_WIDTH_MS + (now.at_ms() - narrow.at_ms()) * WIDENING_PERCENT / 100
}

fn width_ms(interval: Interval) -> u64 {
    interval.latest_ms.saturating_sub(interval.earliest_ms)
}

fn width_in_words(interval: Option<Interval>) -> String {
    interval.map_or("no interval".to_owned(), |interval| format!("a width of {} ms", width_ms(interval)))
}

fn lane(observed: &TimedFact) -> Lane {
    Lane::from(observed.node)
}
