//! The rules that check a recorded run of Lamport clocks. Each stamp consists of a logical time and the id of a node.
//!
//! [`Traffic`] has the true happens-before relation, and in `given` the stamp of each event.
//!
//! The term *stamp* is defined in `ch02/src/lib.rs`.

use explore::{Evidence, Verdict, Violation};
use harness::processes::{self, Fact, TimedFact};
use sim::{Fault, When};

use super::contract::{Answer, Event, Request, Stamp, told};
use super::world::Lamport;
use super::{CAUSES, ONE_ORDER, SURVIVES_CRASHES, TIMES_INCREASE};
use crate::traffic::{
    self, SENT_IN_TIME, STAMPED, Traffic, all_are_stamped, answer_to, is_held_up_by_a_crash, lane, wrongly_sorted,
};

type History = processes::History<Lamport>;
type StampedEvent = traffic::StampedEvent<Stamp>;

// Evidence: the situations that must have occurred in some run for a pass to mean anything.
pub const LOCAL: &str = "two events of a node get a timestamp";
pub const REMOTE: &str = "an event and its cause at another node both get a timestamp";
pub const AFTER_CRASH: &str = "a node gives timestamps both before and after a crash";
pub const TIED: &str = "equal times of several nodes are sorted";

/// The title of the sentence that a stamp with another id breaks.
const OWN_ID: &str = "A timestamp has the id of its own node";

/// Each event has one stamp, given at once, with the id of its node.
pub fn every_event_is_stamped(history: &History, _: &mut Evidence) -> Verdict {
    all_are_stamped(history)?;
    receipts_are_timely_and_complete(history)?;
    delayed_messages_outlast_restarts(history)?;
    let Some(given) = Traffic::of(history).given.into_iter().find(|it| it.stamp.node != it.node) else { return Ok(()) };
    let happened = format!("{} put {}'s id into one of its own timestamps", given.node, given.stamp.node);
    let expected = format!("the id {0} in the timestamp of every event at {0}", given.node);
    let violation = Violation::of(OWN_ID, happened, expected, format!("{}: {}", given.event, given.stamp));
    Err(violation.about([given.node, given.stamp.node]).at(given.at))
}

/// A mistake in the receipts of a message.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ReceiptFlaw {
    /// One came so late that the sender must have waited too long.
    Late,
    /// The second copy got no stamp.
    CopyIgnored,
}

/// A message has left this long after its request, because it may wait at its sender for a second. The extra
/// millisecond makes up for times that are rounded down.
const SENT_AFTER_MS: u64 = 1_001;

/// A summary of the faults that duplicate messages.
struct Duplicates {
    /// Every message is duplicated until this time.
    all_until_ms: u64,
    /// The sum of the delays of single duplicates.
    total_delay_ms: u64,
    /// The shortest of those delays.
    min_delay_ms: u64,
}

impl Duplicates {
    /// `None` if the run has faults other than these, crashes and wrong wall clocks.
    fn of(history: &History) -> Option<Self> {
        let mut duplicates = Duplicates { all_until_ms: 0, total_delay_ms: 0, min_delay_ms: history.run.end_ms };
        for fault in &history.faults {
            match *fault {
                Fault::Duplicating { percent: 100, span } if span.from_ms == 0 => {
                    duplicates.all_until_ms = span.until_ms
                }
                Fault::Duplicate { after_ms, .. } => {
                    duplicates.total_delay_ms += after_ms;
                    duplicates.min_delay_ms = duplicates.min_delay_ms.min(after_ms);
                }
                Fault::Crash { .. } | Fault::Offset { .. } | Fault::Jump { .. } => {}
                _ => return None,
            }
        }
        Some(duplicates)
    }
}

/// Each message is sent in time unless its sender crashes, and a late duplicate gets a stamp too. This is checked only
/// in runs without loss or delay, which would hide both mistakes.
fn receipts_are_timely_and_complete(history: &History) -> Verdict {
    // A duplicate has its own latency on top of that of the original. Three latencies cover both with room to spare.
    let transit_ms = 3 * history.run.latency_us.1 / 1_000;
    let Some(duplicates) = Duplicates::of(history) else { return Ok(()) };
    let mut given = Traffic::of(history).given;
    given.retain(|it| matches!(it.event, Event::Received(_)));
    for (_, asked, request) in history.requests() {
        let Request::Tell(number, to) = *request else { continue };
        let event = Event::Received(number);
        // The first copy of the message has arrived by `first_ms`, and every copy by `due_ms`.
        let first_ms = asked.at_ms() + SENT_AFTER_MS + transit_ms;
        let due_ms = first_ms + duplicates.total_delay_ms;
        // After a crash of 1 ms, the node is back at `at + 1`. Nothing is lost if that is before the request, or if the
        // whole crash lies between the early and the late copies. Any other crash may lose a copy.
        let may_be_lost = history.faults.iter().any(|fault| match *fault {
            Fault::Crash { when: When::At(at), back_after_ms: Some(1), .. } => {
                at + 1 >= asked.at_ms() && (at <= first_ms || at + 1 >= asked.at_ms() + duplicates.min_delay_ms)
            }
            _ => matches!(fault, Fault::Crash { .. }),
        });
        // A message from a node to itself does not cross the network, so it is never duplicated.
        let is_doubled = !may_be_lost && to != asked.node && due_ms < duplicates.all_until_ms.min(history.run.end_ms);
        let (flaw, expected, last) = match given.iter().filter(|it| it.event == event).collect::<Vec<_>>()[..] {
            // The contract lets a sender that crashed send the message after its restart.
            [.., last] if last.at_ms > due_ms && is_held_up_by_a_crash(history, asked) => continue,
            [one, ..] if !may_be_lost && one.at_ms > first_ms => {
                (ReceiptFlaw::Late, format!("it is received by {first_ms} ms"), one)
            }
            [.., last] if last.at_ms > due_ms => {
                (ReceiptFlaw::Late, format!("no copy of it is received after {due_ms} ms"), last)
            }
            [one] if is_doubled => (ReceiptFlaw::CopyIgnored, "a timestamp for each arrival".to_owned(), one),
            _ => continue,
        };
        let (title, what) = match flaw {
            ReceiptFlaw::Late => (SENT_IN_TIME, "was sent too late"),
            ReceiptFlaw::CopyIgnored => (STAMPED, "arrived twice, but got only one timestamp"),
        };
        let happened = format!("message {number} from {} to {} {what}", asked.node, last.node);
        let violation = Violation::of(title, happened, expected, format!("a receipt at {} ms", last.at_ms)).at(last.at);
        let violation = violation.about([asked.node, last.node]).because(asked.event);
        return Err(if flaw == ReceiptFlaw::Late { violation.by_fine_print("Sending") } else { violation });
    }
    Ok(())
}

/// A message on a slow link gets its stamp if it leaves before its sender crashes, and its receiver is back in time.
fn delayed_messages_outlast_restarts(history: &History) -> Verdict {
    for fault in &history.faults {
        let Fault::SlowLink { from, to, by_ms, span } = *fault else { continue };
        for (_, asked, request) in history.requests() {
            let Request::Tell(number, receiver) = *request else { continue };
            // The message leaves at `left_ms` at the latest, and arrives at `arrives_ms` at the earliest.
            let left_ms = asked.at_ms() + SENT_AFTER_MS;
            let arrives_ms = asked.at_ms() + by_ms;
            let event = Event::Received(number);
            let is_slow = (asked.node, receiver) == (from, to) && span.from_ms < asked.at_ms();
            let is_due =
                left_ms < span.until_ms && left_ms + by_ms + history.run.latency_us.1 / 1_000 < history.run.end_ms;
            let is_harmless = |fault: &Fault| match *fault {
                Fault::Crash { node, when: When::At(at), back_after_ms: Some(down_ms), .. } => {
                    (node != from || left_ms < at) && (node != to || at + down_ms < arrives_ms)
                }
                _ => matches!(fault, Fault::SlowLink { .. } | Fault::Offset { .. } | Fault::Jump { .. }),
            };
            if is_slow
                && is_due
                && history.faults.iter().all(is_harmless)
                && Traffic::of(history).stamp_of(event).is_none()
            {
                let expected = "a timestamp, even if nodes restarted while the message was in flight";
                let actual = format!(
                    "none; {from} was asked to send it at {} ms, and the link delays it by {by_ms} ms",
                    asked.at_ms()
                );
                let violation =
                    Violation::of(STAMPED, format!("{to} gave no timestamp for the {event}"), expected, actual);
                let violation =
                    violation.with_remark_at_ms(left_ms + by_ms, lane(to), format!("has no timestamp for the {event}"));
                return Err(violation.about([to]).because(asked.event));
            }
        }
    }
    Ok(())
}

/// Times grow from event to event at each node.
pub fn times_increase(traffic: &Traffic<Stamp>, evidence: &mut Evidence) -> Verdict {
    for (before, after) in traffic.direct_causes_and_effects().filter(|(before, after)| before.node == after.node) {
        evidence.count(LOCAL);
        if after.stamp.time <= before.stamp.time {
            return Err(violation_of_order(before, after));
        }
    }
    Ok(())
}

/// A cause at one node has a smaller time than its effect at another.
///
/// The harness knows causality from outside: from the order of each node's events, and from which message went where
/// (Lamport 1978, p. 559).
pub fn causes_come_first(traffic: &Traffic<Stamp>, evidence: &mut Evidence) -> Verdict {
    let remote = |(before, after): &(&StampedEvent, &StampedEvent)| before.node != after.node;
    if grows_along_every_link(traffic) {
        traffic.direct_causes_and_effects().filter(remote).for_each(|_| evidence.count(REMOTE));
        return Ok(());
    }
    for (before, after) in traffic.causes_and_effects().filter(remote) {
        evidence.count(REMOTE);
        if after.stamp.time <= before.stamp.time {
            return Err(violation_of_order(before, after));
        }
    }
    Ok(())
}

/// If this holds, times grow along every chain of events too. That saves comparing all pairs, which is slow.
fn grows_along_every_link(traffic: &Traffic<Stamp>) -> bool {
    traffic.direct_causes_and_effects().all(|(before, after)| before.stamp.time < after.stamp.time)
}

fn violation_of_order(before: &StampedEvent, after: &StampedEvent) -> Violation {
    let (title, why) = if before.node == after.node {
        (TIMES_INCREASE, "it is a later event of the same node")
    } else {
        (CAUSES, "the first could have influenced it")
    };
    Violation::of(
        title,
        format!(
            "{} at timestamp {}, and later {} at timestamp {}",
            before.as_clause(),
            before.stamp.time,
            after.as_clause_after(before),
            after.stamp.time
        ),
        format!("a timestamp greater than {} for the second event, because {why}", before.stamp.time),
        after.stamp.time.to_string(),
    )
    .about([before.node, after.node])
    .at(after.at)
    .because(before.at)
}

/// A crash does not turn time back, and no stamp is missing. In a very long run, a missing stamp could hide a time that
/// went back.
pub fn survives_crashes(history: &History, evidence: &mut Evidence) -> Verdict {
    times_increase_after_crashes(history, evidence).and(every_event_is_stamped(history, evidence))
}

/// A crash does not turn time back, at once or at a later event.
pub fn times_increase_after_crashes(history: &History, evidence: &mut Evidence) -> Verdict {
    times_increase_across_lives(&Traffic::of(history), evidence)
}

/// Times after a crash are greater than the node's earlier times, and than the times of their causes.
pub fn times_increase_across_lives(traffic: &Traffic<Stamp>, evidence: &mut Evidence) -> Verdict {
    if grows_along_every_link(traffic) {
        traffic.across_crashes().take(1).for_each(|_| evidence.count(AFTER_CRASH));
        return Ok(());
    }
    exceeds_times_before_crash(traffic, evidence)?;
    // A wrong order without a crash is normally left to the other promises. But they have no runs like the long ones
    // here, so those are checked in full. 50 stamps is a rough line between the short runs and the long ones.
    let is_long = traffic.given.len() > 50;
    let mut links =
        traffic.direct_causes_and_effects().filter(|(before, after)| is_long || before.crashes + after.crashes > 0);
    let Some((before, after)) = links.find(|(one, next)| next.stamp.time <= one.stamp.time) else { return Ok(()) };
    Err(violation_of_order(before, after))
}

/// A node's times after a crash are greater than all times that it answered with before.
fn exceeds_times_before_crash(traffic: &Traffic<Stamp>, evidence: &mut Evidence) -> Verdict {
    for (before, after) in traffic.across_crashes() {
        evidence.count(AFTER_CRASH);
        if after.stamp.time <= before.stamp.time {
            return Err(Violation::of(
                if before.node == after.node { SURVIVES_CRASHES } else { CAUSES },
                format!(
                    "{} output timestamp {} before it crashed, and afterwards {} at timestamp {}",
                    before.node,
                    before.stamp.time,
                    after.as_clause_after(before),
                    after.stamp.time
                ),
                format!("a timestamp greater than {}", before.stamp.time),
                after.stamp.time.to_string(),
            )
            .about([before.node, after.node])
            .at(after.at)
            .because(before.at));
        }
    }
    Ok(())
}

/// All nodes that are asked return the same list, in the order that the contract requires.
pub fn one_order(history: &History, evidence: &mut Evidence) -> Verdict {
    for (index, asked, request) in history.requests() {
        let Request::Sort(stamps) = request else { continue };
        let sorted = |answer: &Answer| if let Answer::Sorted(stamps) = answer { Some(stamps.clone()) } else { None };
        // Several requests may reach a node at one instant. It answers them in their order.
        let is_now = |observed: &TimedFact<Lamport>| (observed.node, observed.at_us) == (asked.node, asked.at_us);
        let earlier =
            history.facts[..index].iter().filter(|it| is_now(it) && matches!(it.fact, Fact::Request(Request::Sort(_))));
        let answers = history.answers().filter(|(observed, _)| is_now(observed));
        let own = answers.filter_map(|(observed, answer)| Some((sorted(answer)?, observed.event))).nth(earlier.count());
        let (answer, event) =
            own.map_or_else(|| answer_to(history, index, stamps.iter().map(|it| it.node), sorted), Ok)?;
        let mut expected = stamps.clone();
        expected.sort_by_key(|stamp| (stamp.time, stamp.node));
        if expected.windows(2).any(|pair| pair[0].time == pair[1].time) {
            evidence.count(TIED);
        }
        if answer != expected {
            let violation =
                wrongly_sorted(ONE_ORDER, asked.node, &expected, &answer, told).at(event).because(asked.event);
            // The fine print matters only if the first mistake is about a node outside the run.
            let position = answer.iter().zip(&expected).take_while(|(one, other)| one == other).count();
            let mut misplaced = answer.get(position).into_iter().chain(expected.get(position));
            let violation = violation.about(misplaced.clone().map(|stamp| stamp.node));
            let is_foreign = misplaced.any(|stamp| stamp.node.index() >= history.run.nodes);
            return Err(if is_foreign { violation.by_fine_print("Lists") } else { violation });
        }
    }
    Ok(())
}
