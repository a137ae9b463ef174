//! The rules that check a recorded run of hybrid logical clocks. Each stamp consists of a wall time and an 8-bit count.
//!
//! [`Traffic`] has the true happens-before relation, and in `given` the stamp of each event.
//!
//! The term *stamp* is defined in `ch02/src/lib.rs`.

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes;

use super::contract::{Answer, HEADROOM_MS, LAST_MS, Request, Stamp, told};
use super::world::Hybrid;
use super::{ABOUT_RIGHT, BAD_CLOCKS, CAUSES, NO_WRAP, REFUSED, SMALL_COUNT, SORTED, SURVIVES_CRASHES};
use crate::traffic::{self, Event, STAMPED, all_are_stamped, all_are_stamped_in_time, answer_to, wrongly_sorted};

type History = processes::History<Hybrid>;
type StampedEvent = traffic::StampedEvent<Stamp>;
type WithCauses<'a> = traffic::WithCauses<'a, Stamp>;
type Traffic = traffic::Traffic<Stamp>;

// Evidence: the situations that must have occurred in some run for a pass to mean anything.
pub const CAUSE: &str = "an event and its cause at another node both get a timestamp";
pub const WENT_BACK: &str = "a node gives a timestamp while its clock is behind its previous one";
pub const BEHIND: &str = "a node gives a timestamp while its clock is behind a time that it has heard of";
pub const COUNTED: &str = "a timestamp has a count above zero";
pub const FULL: &str = "more events get timestamps than fit into a count";
pub const FUTURE: &str = "a message from the far future arrives";
pub const NEAR: &str = "a message arrives that is just within the limit";
pub const BESIDE: &str = "of two nodes with the same events and clocks, one has refused a message";
pub const AFTER_CRASH: &str =
    "a node gives a timestamp after a crash, while its clock is behind one that it gave before";
pub const TIED: &str = "timestamps of the same millisecond are sorted";

// The titles of the sentences of the contract that have no check of their own.
const FITS: &str = "The time in a timestamp fits into 48 bits";
const CARRIES: &str = "After a full count comes the next millisecond, with a count of zero";
const NO_TRACE: &str = "A refusal changes no later timestamp";

/// A message that is less than this far below the limit counts as [`NEAR`]. The scenario `one_clock_ahead` sets a clock
/// up to 20 ms below the limit, and a message takes up to 10 ms more.
const NEAR_MS: u64 = 30;

impl Stamp {
    /// The key by which stamps are compared.
    fn key(&self) -> (u64, u8) {
        (self.wall_ms, self.count)
    }
}

/// Each event has one stamp, given at once. Only a message from the far future is not an event.
pub fn every_event_is_stamped(history: &History, evidence: &mut Evidence) -> Verdict {
    all_are_stamped_in_time(history)?;
    refuses_only_the_future(history, evidence)
}

/// Checks causes and effects at different nodes. Another promise covers the order within one node.
pub fn causes_come_first(history: &History, evidence: &mut Evidence) -> Verdict {
    let traffic = within_limits(history);
    let pairs = traffic.causes_and_effects().filter(|(before, after)| before.node != after.node);
    effects_are_greater(pairs.inspect(|_| evidence.count(CAUSE)))
}

/// Stamps grow from event to event at each node, and along each message.
pub fn stamps_grow(history: &History, evidence: &mut Evidence) -> Verdict {
    let traffic = within_limits(history);
    let links = traffic.direct_causes_and_effects().inspect(|(before, after)| {
        evidence.count_many(WENT_BACK, (before.node == after.node && after.clock_ms < before.stamp.wall_ms).into());
    });
    effects_are_greater(links)
}

/// In each of these pairs of a cause and its effect, the effect has the greater stamp.
fn effects_are_greater<'a>(mut links: impl Iterator<Item = (&'a StampedEvent, &'a StampedEvent)>) -> Verdict {
    let Some((before, after)) = links.find(|(before, after)| after.stamp.key() <= before.stamp.key()) else {
        return Ok(());
    };
    let violation = Violation::of(
        promise_of_order(before, after),
        format!(
            "{} at timestamp {}, and later {} at timestamp {}",
            before.as_clause(),
            before.stamp,
            after.as_clause_after(before),
            after.stamp
        ),
        format!("a timestamp greater than {}, because the first event could have influenced the second", before.stamp),
        format!("{}, while {}'s wall clock showed {} ms", after.stamp, after.node, after.clock_ms),
    )
    .at(after.at)
    .because(before.at);
    Err(violation)
}

/// The most specific promise that is broken if the stamp of an effect is not greater than that of its cause.
fn promise_of_order(before: &StampedEvent, after: &StampedEvent) -> &'static str {
    let is_one_node = before.node == after.node;
    // The clock went back or stood still. Equal readings one millisecond apart may be due to rounding.
    let has_clock_misbehaved =
        after.clock_ms < before.clock_ms || after.clock_ms == before.clock_ms && after.at_ms > before.at_ms + 1;
    if is_one_node && before.crashes < after.crashes {
        SURVIVES_CRASHES
    } else if before.stamp.count == u8::MAX && after.stamp.key() == (before.stamp.wall_ms, 0) {
        NO_WRAP
    } else if is_one_node && has_clock_misbehaved {
        BAD_CLOCKS
    } else {
        CAUSES
    }
}

/// The violation, shown at a stamp together with the stamps of its direct causes.
fn at_the_stamp(violation: Violation, caused: &WithCauses<'_>) -> Violation {
    caused.causes().fold(violation.at(caused.given.at), |violation, cause| violation.because(cause.at))
}

/// Each list is sorted by time, and then by count.
pub fn are_sorted(history: &History, evidence: &mut Evidence) -> Verdict {
    for (index, asked, request) in history.requests() {
        let Request::Sort(stamps) = request else { continue };
        let sorted = |answer: &Answer| if let Answer::Sorted(stamps) = answer { Some(stamps.clone()) } else { None };
        let (answer, event) = answer_to(history, index, [], sorted)?;
        let mut expected = stamps.clone();
        expected.sort_by_key(Stamp::key);
        evidence.count_many(TIED, expected.windows(2).any(|pair| pair[0].wall_ms == pair[1].wall_ms).into());
        if answer != expected {
            return Err(wrongly_sorted(SORTED, asked.node, &expected, &answer, told).at(event).because(asked.event));
        }
    }
    Ok(())
}

/// Whether a crash may have hidden a cause of the event, or allows a jump: it is the first event of its node after a
/// crash, or the receipt of a message whose sender crashed before it answered.
fn may_jump(caused: &WithCauses<'_>) -> bool {
    caused.given.crashes > caused.previous.map_or(0, |previous| previous.crashes)
        || matches!(caused.given.event, Event::Received(_)) && caused.sending.is_none()
}

/// The direct cause with the greatest stamp, unless the node's clock has passed that stamp.
fn cause_ahead_of_clock<'a>(caused: &WithCauses<'a>) -> Option<&'a StampedEvent> {
    let greatest = caused.causes().max_by_key(|cause| cause.stamp.key());
    greatest.filter(|cause| cause.stamp.wall_ms >= caused.given.clock_ms)
}

/// Checks that `wall_ms` is about right. The stamps of the direct causes were checked before, so they stand for all
/// earlier clock readings.
pub fn is_about_right(traffic: &Traffic, evidence: &mut Evidence) -> Verdict {
    for caused in traffic.with_causes() {
        let StampedEvent { event, node, stamp, clock_ms, .. } = *caused.given;
        // After a full count, the contract lets a stamp go on to a millisecond that no clock has shown.
        let next_ms = |cause: &StampedEvent| cause.stamp.wall_ms.saturating_add((cause.stamp.count == u8::MAX).into());
        let max_ms = cause_ahead_of_clock(&caused).map_or(clock_ms, next_ms);
        evidence.count_many(BEHIND, (max_ms > clock_ms).into());
        let (far, expected) = if stamp.wall_ms < clock_ms {
            ("behind its own wall clock", format!("at least {clock_ms} ms, the time on its wall clock"))
        } else if stamp.wall_ms > max_ms && !may_jump(&caused) {
            (
                "ahead of every clock that it knows of",
                format!("at most {max_ms} ms, going by its wall clock and the events before this one"),
            )
        } else {
            continue;
        };
        let happened = format!("{node} {} at timestamp {stamp}, which is {far}", event.as_action());
        let actual = format!("{} ms, while {node}'s wall clock showed {clock_ms} ms", stamp.wall_ms);
        return Err(at_the_stamp(Violation::of(ABOUT_RIGHT, happened, expected, actual), &caused));
    }
    Ok(())
}

/// Checks that `wall_ms` is about right, and that it fits into 48 bits even after a crash.
pub fn is_about_right_and_fits(history: &History, evidence: &mut Evidence) -> Verdict {
    let traffic = within_limits(history);
    is_about_right(&traffic, evidence)?;
    let Some(given) = traffic.given.iter().find(|given| given.stamp.wall_ms > LAST_MS) else { return Ok(()) };
    let happened = format!("{} at timestamp {}, whose time needs more than 48 bits", given.as_clause(), given.stamp);
    Err(Violation::of(FITS, happened, format!("at most {LAST_MS} ms"), format!("{} ms", given.stamp.wall_ms))
        .by_fine_print("Restarts")
        .at(given.at))
}

/// The stamps up to the first clock reading that the contract forbids. Scenarios keep clocks within the limits, but
/// shrinking may remove one of two jumps that cancel each other.
pub fn within_limits(history: &History) -> Traffic {
    let mut traffic = Traffic::of(history);
    let allowed =
        traffic.given.iter().take_while(|given| (1..=LAST_MS - HEADROOM_MS).contains(&given.clock_ms)).count();
    traffic.given.truncate(allowed);
    traffic
}

/// Checks that counts stay small, except in a millisecond that a node may have jumped to after a crash.
pub fn count_is_small(traffic: &Traffic, evidence: &mut Evidence) -> Verdict {
    let relation = traffic.relation();
    let mut jumped_to = BTreeSet::new();
    for (index, caused) in traffic.with_causes().enumerate() {
        let StampedEvent { event, node, stamp, .. } = *caused.given;
        evidence.count_many(COUNTED, (stamp.count > 0).into());
        jumped_to.extend(may_jump(&caused).then_some(stamp.wall_ms));
        // One more than a count that was small enough is small enough too.
        let follows = |cause: &StampedEvent| cause.stamp.key() == (stamp.wall_ms, stamp.count - 1);
        if stamp.count == 0 || jumped_to.contains(&stamp.wall_ms) || caused.causes().any(follows) {
            continue;
        }
        let same =
            |cause: &usize| traffic.given[*cause].stamp.wall_ms == stamp.wall_ms && relation.before(*cause, index);
        let before = (0..index).filter(same).count();
        if usize::from(stamp.count) > before {
            let happened = format!("{node} {} at timestamp {stamp}, whose count is too high", event.as_action());
            let violation = Violation::of(
                SMALL_COUNT,
                happened,
                format!(
                    "a count of at most {before}: the number of events with the same `wall_ms` that happened before it"
                ),
                format!("a count of {}", stamp.count),
            );
            return Err(at_the_stamp(violation, &caused));
        }
    }
    Ok(())
}

/// Stamps grow, and go on to a millisecond that no clock has shown exactly when a count is full. No event is left out.
pub fn does_not_wrap(history: &History, evidence: &mut Evidence) -> Verdict {
    let traffic = within_limits(history);
    effects_are_greater(traffic.direct_causes_and_effects())?;
    full_counts_carry(&traffic, evidence)?;
    is_about_right(&traffic, evidence)?;
    count_is_small(&traffic, evidence)?;
    refuses_only_the_future(history, evidence).and_then(|()| all_are_stamped(history))
}

/// A stamp that is ahead of the clock goes on to the next millisecond exactly when its count is full.
fn full_counts_carry(traffic: &Traffic, evidence: &mut Evidence) -> Verdict {
    for caused in traffic.with_causes().filter(|caused| !may_jump(caused)) {
        let Some(StampedEvent { stamp: before, .. }) = cause_ahead_of_clock(&caused) else { continue };
        let StampedEvent { event, node, stamp, clock_ms, .. } = *caused.given;
        evidence.count_many(FULL, (before.count == u8::MAX).into());
        let next_ms = before.wall_ms.saturating_add(1);
        let expected = match before.count {
            u8::MAX if stamp.key() != (next_ms, 0) => {
                format!(
                    "{next_ms} ms + 0: when the count is full, the time goes up by 1 ms and the count restarts at 0"
                )
            }
            ..u8::MAX if stamp.wall_ms != before.wall_ms => {
                format!(
                    "{} ms + {}: the time stays the same until the count has reached 255",
                    before.wall_ms,
                    before.count + 1
                )
            }
            _ => continue,
        };
        let happened =
            format!("{node} {} at timestamp {stamp}, right after an event at timestamp {before}", event.as_action());
        let actual = format!("{stamp}, while {node}'s wall clock showed {clock_ms} ms");
        let title = match before.count {
            u8::MAX => CARRIES,
            _ if stamp.wall_ms > before.wall_ms => ABOUT_RIGHT,
            _ => CAUSES,
        };
        return Err(at_the_stamp(Violation::of(title, happened, expected, actual), &caused));
    }
    Ok(())
}

/// The right messages are refused, once for each arrival, and they leave no trace in later stamps.
pub fn future_is_refused(history: &History, evidence: &mut Evidence) -> Verdict {
    refuses_exactly_the_future(history, evidence)?;
    let traffic = within_limits(history);
    refusals_change_no_stamp(&traffic, evidence)?;
    all_are_stamped(history)?;
    if traffic.refused.is_empty() {
        return Ok(());
    }
    is_about_right(&traffic, evidence)?;
    count_is_small(&traffic, evidence)
}

/// Messages that are too far ahead are refused, and no others.
pub fn refuses_exactly_the_future(history: &History, evidence: &mut Evidence) -> Verdict {
    let traffic = within_limits(history);
    let limit_ms = history.run.extra.max_ahead_ms;
    for WithCauses { given, sending, .. } in traffic.with_causes() {
        let (Event::Received(number), Some(sent)) = (given.event, sending) else { continue };
        let ahead_ms = sent.stamp.wall_ms.saturating_sub(given.clock_ms);
        if ahead_ms > limit_ms {
            return Err(Violation::of(
                REFUSED,
                format!(
                    "{} accepted message {number}, whose timestamp ({}) was {ahead_ms} ms ahead of its wall clock",
                    given.node, sent.stamp
                ),
                format!("a refusal: a message may be at most {limit_ms} ms ahead"),
                format!("timestamp {}, while {}'s wall clock showed {} ms", given.stamp, given.node, given.clock_ms),
            )
            .at(given.at)
            .because(sent.at));
        }
        evidence.count_many(NEAR, (ahead_ms + NEAR_MS > limit_ms).into());
    }
    refuses_only_the_future(history, evidence)
}

/// A message is refused only if it is too far ahead.
fn refuses_only_the_future(history: &History, evidence: &mut Evidence) -> Verdict {
    let traffic = within_limits(history);
    let limit_ms = history.run.extra.max_ahead_ms;
    for refused in &traffic.refused {
        let Some(sent) = traffic.stamp_of(Event::Sent(refused.number)) else { continue };
        let ahead_ms = sent.stamp.wall_ms.saturating_sub(refused.clock_ms);
        evidence.count(FUTURE);
        if ahead_ms <= limit_ms {
            return Err(Violation::of(
                STAMPED,
                format!(
                    "{} refused message {}, whose timestamp ({}) was only {ahead_ms} ms ahead of its wall clock",
                    refused.node, refused.number, sent.stamp
                ),
                format!("a timestamp for its receipt: a message may be up to {limit_ms} ms ahead"),
                format!("a refusal, while {}'s wall clock showed {} ms", refused.node, refused.clock_ms),
            )
            .at(refused.at)
            .because(sent.at));
        }
    }
    Ok(())
}

/// After a refusal, a node's stamps are what they would have been without the message.
///
/// A second node shows what they would have been. Its clock has shown the same times at the same events, and it has
/// refused nothing.
fn refusals_change_no_stamp(traffic: &Traffic, evidence: &mut Evidence) -> Verdict {
    let nodes: BTreeSet<NodeId> = traffic.refused.iter().map(|refused| refused.node).collect();
    let others: BTreeSet<NodeId> = traffic.given.iter().map(|given| given.node).collect();
    for (node, other) in nodes.iter().flat_map(|node| others.iter().map(move |other| (*node, *other))) {
        let events = |node| traffic.given.iter().filter(move |given| given.node == node);
        for (given, twin) in events(node).zip(events(other)).take_while(|(given, twin)| are_alike(given, twin)) {
            let last_refused = |given: &StampedEvent| {
                let before = traffic.refused.iter().filter(|refused| refused.node == given.node);
                before.take_while(|refused| refused.at < given.at).last()
            };
            let same = given.stamp == twin.stamp;
            match (last_refused(given), last_refused(twin)) {
                (Some(_), None) if same => evidence.count(BESIDE),
                (Some(refused), None) => {
                    return Err(changed_by_a_refusal(given, twin, refused.number).because(refused.at));
                }
                // Before any refusal, the comparison goes on while the stamps are equal. It ends if they differ for
                // another reason, or if the second node has refused a message too.
                (None, None) if same => {}
                _ => break,
            }
        }
    }
    Ok(())
}

/// Whether neither event is a receipt or follows a crash, and both happen at the same time by all clocks.
fn are_alike(one: &StampedEvent, other: &StampedEvent) -> bool {
    let own = |given: &StampedEvent| !matches!(given.event, Event::Received(_)) && given.crashes == 0;
    own(one) && own(other) && (one.at_ms, one.clock_ms) == (other.at_ms, other.clock_ms)
}

/// The violation, shown at the later of the two stamps, because only both together reveal it.
fn changed_by_a_refusal(given: &StampedEvent, twin: &StampedEvent, refused: u32) -> Violation {
    Violation::of(
        NO_TRACE,
        format!(
            "{} refused message {refused} and later {} at a different timestamp than {}, which had refused nothing",
            given.node,
            given.event.as_action(),
            twin.node
        ),
        format!(
            "{}, as for {} at {}, whose events and wall clock were the same",
            twin.stamp,
            twin.event.as_noun(),
            twin.node
        ),
        given.stamp.to_string(),
    )
    .at(given.at.max(twin.at))
    .because(given.at.min(twin.at))
}

/// A node's stamps after a crash are greater than all stamps that it answered with before, and go on growing.
pub fn stamps_grow_after_crashes(history: &History, evidence: &mut Evidence) -> Verdict {
    let traffic = within_limits(history);
    for (before, after) in traffic.across_crashes().filter(|(before, after)| before.node == after.node) {
        evidence.count_many(AFTER_CRASH, (after.clock_ms <= before.stamp.wall_ms).into());
        if after.stamp.key() <= before.stamp.key() {
            return Err(Violation::of(
                SURVIVES_CRASHES,
                format!(
                    "{} output timestamp {} before it crashed, and timestamp {} afterwards",
                    after.node, before.stamp, after.stamp
                ),
                format!("a timestamp greater than {}", before.stamp),
                format!("{}, while its wall clock showed {} ms", after.stamp, after.clock_ms),
            )
            .at(after.at)
            .because(before.at));
        }
    }
    effects_are_greater(
        traffic.direct_causes_and_effects().filter(|(before, after)| before.crashes + after.crashes > 0),
    )
}

/// A crash does not turn time back. Only the runs of this promise have long lives and repairs of the disk, so the other
/// rules for stamps are checked here too.
pub fn survives_crashes(history: &History, evidence: &mut Evidence) -> Verdict {
    stamps_grow_after_crashes(history, evidence)?;
    let traffic = within_limits(history);
    is_about_right_and_fits(history, evidence)?;
    count_is_small(&traffic, evidence)?;
    full_counts_carry(&traffic, evidence)?;
    refuses_exactly_the_future(history, evidence)?;
    all_are_stamped_in_time(history)
}
