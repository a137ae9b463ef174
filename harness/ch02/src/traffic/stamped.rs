//! Checks that every local event, send and receipt gets exactly one stamp. The Lamport, vector and hybrid clocks all
//! promise that. A hybrid clock may answer a receipt with a refusal instead.
//!
//! The term *stamp* is defined in `ch02/src/lib.rs`.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, History, TimedFact};
use render::explain::plural;
use sim::{EventId, Fault, Span};

use super::{Event, EventAnswer, Stamping, lane};

/// The name of this promise in each exercise.
pub(crate) const STAMPED: &str = "every_event_gets_its_stamp";

// The titles of the sentences of the contract that have no check of their own.
const ONLY_EVENTS: &str = "Only events get timestamps";
const ONE_STAMP: &str = "An event gets only one timestamp";
const AT_ONCE: &str = "An event gets its timestamp at once, from its own node";
const ONE_FOR_EACH_COPY: &str = "A message is sent once, and each arrival gets one response";
const STAMP_OR_REFUSAL: &str = "Each arrival of a message gets a timestamp or a refusal";
pub(crate) const SENT_IN_TIME: &str = "A message is sent within a second of its request";

/// How long a message may wait at its sender, in milliseconds.
const SEND_MS: u64 = 1_000;

/// The outputs about one event, each with its stamp. A refusal has no stamp.
type Answers<'a, X> = Vec<(&'a TimedFact<X>, Option<<X as Stamping>::Stamp>)>;

/// Each requested event, and each arrival of a message, has exactly one answer, given at once by the right node. There
/// are no other stamps. Only a fault that can have hit the event excuses a missing answer.
pub(crate) fn all_are_stamped<X: Stamping>(history: &History<X>) -> Verdict {
    let mut answers = answers(history);
    let crashes: Vec<&TimedFact<X>> =
        history.facts.iter().filter(|observed| matches!(observed.fact, Fact::Crashed)).collect();
    for (_, asked, request) in history.requests() {
        let Some((event, to)) = X::requested_event(request) else { continue };
        let given = answers.remove(&event).unwrap_or_default();
        // A handler that did not finish owes no answer. Its node may have crashed in it, or the run may have been
        // stopped there for too many messages.
        let is_cut_short = asked.at_ms() >= history.run.end_ms
            || crashes.iter().any(|crash| (crash.node, crash.at_us) == (asked.node, asked.at_us));
        if !given.is_empty() || !is_cut_short {
            is_stamped(asked, event, &given)?;
        }
        let Some(to) = to else { continue };
        let receipt = Event::Received(event.number());
        let delivery = Delivery::of(history, asked, to);
        let copies = delivery.copies(history, &crashes);
        delivery.is_answered(history, receipt, copies, &answers.remove(&receipt).unwrap_or_default())?;
    }
    let Some((event, given)) = answers.first_key_value() else { return Ok(()) };
    let (last, _) = &given[given.len() - 1];
    let happened = format!("{} reported {}, which matches no request", last.node, event.as_noun());
    let expected = "timestamps only for requested events and for arriving messages";
    Err(violation(ONLY_EVENTS, happened, expected, given).about([last.node]))
}

/// Whether the sender crashed while the message of this request may have been waiting. It may then send the message
/// after its restart.
pub(crate) fn is_held_up_by_a_crash<X: Stamping>(history: &History<X>, asked: &TimedFact<X>) -> bool {
    let mut crashes =
        history.facts.iter().filter(|observed| matches!(observed.fact, Fact::Crashed) && observed.node == asked.node);
    crashes.any(|crash| (asked.at_ms()..=asked.at_ms() + SEND_MS).contains(&crash.at_ms()))
}

/// Checks [`all_are_stamped`], and that a message which its receiver's crash may have lost does not arrive late
/// instead.
pub(crate) fn all_are_stamped_in_time<X: Stamping>(history: &History<X>) -> Verdict {
    all_are_stamped(history)?;
    let answers = answers(history);
    for (_, asked, request) in history.requests() {
        let Some((event, Some(to))) = X::requested_event(request) else { continue };
        let receipt = Event::Received(event.number());
        let delivery = Delivery::of(history, asked, to);
        // The contracts let a sender that crashed send the message after its restart, so such a message has no
        // deadline.
        if let Some(given) =
            answers.get(&receipt).filter(|_| !history.faults.iter().any(|it| delivery.may_be_lost_by(it)))
            && !is_held_up_by_a_crash(history, asked)
        {
            delivery.is_answered(history, receipt, 1..=2, given)?;
        }
    }
    Ok(())
}

/// Each requested event has exactly one stamp, whatever happens to messages.
pub(crate) fn requests_are_stamped<X: Stamping>(history: &History<X>) -> Verdict {
    let mut answers = answers(history);
    for (index, asked, request) in history.requests() {
        let Some((event, _)) = X::requested_event(request) else { continue };
        let is_it = |answer: &X::Output| match X::event_answer(answer.clone()) {
            Some(EventAnswer::Stamped(of, _)) => of == event,
            _ => false,
        };
        if !matches!(history.end_of(index, is_it), Some(TimedFact { fact: Fact::Crashed, .. })) {
            is_stamped(asked, event, &answers.remove(&event).unwrap_or_default())?;
        }
    }
    Ok(())
}

/// The answers of a run, by their events.
fn answers<X: Stamping>(history: &History<X>) -> BTreeMap<Event, Answers<'_, X>> {
    let mut answers: BTreeMap<Event, Answers<'_, X>> = BTreeMap::new();
    for (observed, answer) in history.answers() {
        match X::event_answer(answer.clone()) {
            Some(EventAnswer::Stamped(event, stamp)) => answers.entry(event).or_default().push((observed, Some(stamp))),
            Some(EventAnswer::Refused(number)) => {
                answers.entry(Event::Received(number)).or_default().push((observed, None))
            }
            None => {}
        }
    }
    answers
}

/// A requested event has one stamp, given at once by the node that was asked.
fn is_stamped<X: Stamping>(asked: &TimedFact<X>, event: Event, given: &Answers<'_, X>) -> Verdict {
    let (title, happened) = match given[..] {
        [(one, _)] if one.node == asked.node && one.at_ms() == asked.at_ms() => return Ok(()),
        [] => (STAMPED, format!("{} gave no timestamp for {}", asked.node, event.as_noun())),
        [(one, _)] if one.node == asked.node => {
            (AT_ONCE, format!("the timestamp for {} came too late", event.as_noun()))
        }
        [_] => (AT_ONCE, format!("the timestamp for {} came from the wrong node", event.as_noun())),
        _ => (ONE_STAMP, format!("{} got {} timestamps", event.as_noun(), given.len())),
    };
    let expected = format!("one timestamp from {} at {} ms, before its handler ends", asked.node, asked.at_ms());
    let violation = violation(title, happened, expected, given);
    let violation = violation.because(asked.event);
    Err(if given.is_empty() {
        violation.about([asked.node]).with_remark_at_us(asked.at_us, lane(asked.node), "has given no timestamp")
    } else {
        violation
    })
}

/// The delivery of one message. The checks can't look into messages, so they don't know exactly when it leaves or
/// arrives.
struct Delivery {
    from: NodeId,
    to: NodeId,
    asked_ms: u64,
    request: EventId,
    /// When every copy that is not lost has arrived.
    due_ms: u64,
}

impl Delivery {
    /// The trip of the message that this request asks for.
    fn of<X: Stamping>(history: &History<X>, asked: &TimedFact<X>, to: NodeId) -> Delivery {
        let link = (asked.node, to);
        let delay_ms = |fault: &Fault| match *fault {
            Fault::Delay { from, to, by_ms, .. } | Fault::Duplicate { from, to, after_ms: by_ms, .. }
                if (from, to) == link =>
            {
                by_ms
            }
            Fault::SlowLink { from, to, by_ms, span } if (from, to) == link && asked.at_ms() <= span.until_ms => by_ms,
            Fault::Jittery { up_to_ms, .. } => up_to_ms,
            _ => 0,
        };
        // A duplicate may take twice as long as the original.
        let transit_ms =
            2 * history.run.latency_us.1.div_ceil(1_000) + history.faults.iter().map(delay_ms).sum::<u64>();
        Delivery {
            from: asked.node,
            to,
            asked_ms: asked.at_ms(),
            request: asked.event,
            // The last millisecond makes up for `at_ms`, which rounds down.
            due_ms: asked.at_ms() + SEND_MS + transit_ms + 1,
        }
    }

    /// How often the message can have arrived at a running node.
    fn copies<X: Stamping>(&self, history: &History<X>, crashes: &[&TimedFact<X>]) -> RangeInclusive<usize> {
        // A message from a node to itself does not cross the network.
        let network = if self.from == self.to { &[] } else { &history.faults[..] };
        let doubles = |fault: &&Fault| matches!(fault, Fault::Duplicate { .. } | Fault::Duplicating { .. });
        // The contracts say that a message arrives at most twice. The second copy is certain only if every message is
        // duplicated from the start of the run until this one is due.
        let (min_copies, max_copies) = match network.iter().filter(doubles).collect::<Vec<_>>()[..] {
            [] => (1, 1),
            [Fault::Duplicating { percent: 100, span }]
            | [Fault::Duplicating { percent: 100, span }, Fault::Duplicate { .. }]
                if span.from_ms == 0 && self.due_ms < span.until_ms =>
            {
                (2, 2)
            }
            _ => (1, 2),
        };
        let may_be_lost = self.due_ms > history.run.end_ms
            || network.iter().any(|fault| self.may_be_lost_by(fault))
            || crashes.iter().any(|crash| self.may_be_lost_in(crash, history));
        (if may_be_lost { 0 } else { min_copies })..=max_copies
    }

    /// Whether this fault of the network can have dropped the message.
    fn may_be_lost_by(&self, fault: &Fault) -> bool {
        // The message may leave at any time within `SEND_MS` of its request.
        let meets = |span: &Span| self.asked_ms <= span.until_ms && span.from_ms <= self.asked_ms + SEND_MS;
        match fault {
            Fault::Lose { from, to, .. } => (*from, *to) == (self.from, self.to),
            Fault::Lossy { span, .. } | Fault::Partition { span, .. } | Fault::Flapping { span, .. } => meets(span),
            Fault::OneWay { from, to, span } => from.contains(&self.from) && to.contains(&self.to) && meets(span),
            _ => false,
        }
    }

    /// Whether the sender can have crashed before the message left, or the receiver can have been down at its arrival.
    fn may_be_lost_in<X: Stamping>(&self, crash: &TimedFact<X>, history: &History<X>) -> bool {
        crash.node == self.from && (self.asked_ms..=self.asked_ms + SEND_MS).contains(&crash.at_ms())
            || crash.node == self.to
                && crash.at_ms() <= self.due_ms
                && self.asked_ms <= history.latest_restart_ms(crash)
    }

    /// The receiver has answered once for each copy, when that copy arrived.
    fn is_answered<X: Stamping>(
        &self,
        history: &History<X>,
        receipt: Event,
        copies: RangeInclusive<usize>,
        given: &Answers<'_, X>,
    ) -> Verdict {
        let Delivery { from, to, asked_ms, request, due_ms } = *self;
        let min_copies = *copies.start();
        let max_copies = *copies.end();
        let unanswered = || if X::may_refuse(history) { STAMP_OR_REFUSAL } else { STAMPED };
        let (title, happened, named) = if given.is_empty() && min_copies > 0 {
            (unanswered(), format!("{to} gave no timestamp for the {receipt}"), vec![to])
        } else if !copies.contains(&given.len()) {
            let arrived = if max_copies == 1 { "once" } else { "twice" };
            let at_most = if min_copies < max_copies { "at most " } else { "" };
            let title = if given.len() < min_copies { unanswered() } else { ONE_FOR_EACH_COPY };
            let responses = plural(given.len() as u64, "response");
            (title, format!("message {} arrived {at_most}{arrived}, but got {responses}", receipt.number()), vec![])
        } else if given.iter().any(|(observed, _)| observed.node != to || !(observed.on_arrival || from == to)) {
            // A node may deliver a message to itself without the network, and so outside a message handler.
            (AT_ONCE, format!("the response to the {receipt} came too late or from the wrong node"), vec![])
        } else if min_copies > 0 && given.iter().any(|(observed, _)| observed.at_ms() > due_ms) {
            let duty = format!("{from} had to send it within {SEND_MS} ms of the request at {asked_ms} ms");
            (SENT_IN_TIME, format!("{to} {} too late: {duty}", receipt.as_action()), vec![to, from])
        } else {
            return Ok(());
        };
        let expected = format!("one response from {to} each time the message arrives");
        let violation = violation(title, happened, expected, given).about(named).because(request);
        if !given.is_empty() {
            return Err(violation);
        }
        let actual = format!("none, although {from} was asked at {asked_ms} ms to send it within {SEND_MS} ms");
        Err(Violation { actual, ..violation }.with_remark_at_ms(
            due_ms,
            lane(to),
            format!("has no timestamp for the {receipt}"),
        ))
    }
}

/// A violation that lists these answers, and is shown at the last of them.
fn violation<X: Stamping>(
    title: &'static str,
    happened: String,
    expected: impl Into<String>,
    given: &Answers<'_, X>,
) -> Violation {
    let Some((last, _)) = given.last() else {
        return Violation::of(title, happened, expected.into(), "none");
    };
    let describe = |(observed, stamp): &(&TimedFact<X>, Option<X::Stamp>)| {
        let said = stamp.as_ref().map_or_else(|| "a refusal".to_owned(), ToString::to_string);
        format!("{said} from {} at {} ms", observed.node, observed.at_ms())
    };
    let violation =
        Violation::of(title, happened, expected.into(), given.iter().map(describe).collect::<Vec<_>>().join("; "));
    let violation = if given.len() > 1 { violation.because(given[0].0.event) } else { violation };
    violation.at(last.event)
}
