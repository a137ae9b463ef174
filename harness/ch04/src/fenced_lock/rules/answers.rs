//! The rules for the answers that a lock client gives to its application: they are true, and come once and in time.
//!
//! They are compared with the client's *holds*: the times in which it considers itself the holder by its own clock.
//!
//! A client's `Phase` is what its application knows from requests and answers: it is idle, waiting or holding.

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::Fact;

use super::super::LOSS_IS_KNOWN;
use super::super::contract::{Answer, NOTICE_MS};
use super::super::world::holders::{
    ClientWrite, Period, Phase, ROUNDING_US, crashes_during, handled_at_us, held_until_us, holds, late_release_us,
    pending_write, periods, real_time_us, writes,
};
use super::super::world::nodes::{History, of_client};
use super::violations::{WRITE_IS_ANSWERED, end_at_deadline, with_last_lease};

/// The title of a sentence of the contract that has no check of its own.
const TRUE_ANSWERS: &str = "A client's outputs are true, and each comes once";

/// A client's answers are true: it says that it has the lock or has lost it only when that is so, and it answers a
/// write once.
pub fn true_answers(history: &History) -> Verdict {
    let holds = holds(history);
    for (index, observed) in history.facts.iter().enumerate() {
        let client = observed.node;
        let before = &history.facts[..index];
        let Fact::Output(of_client!(answer)) = observed.fact else { continue };
        // A lock that is released at the instant of its arrival was held, too.
        let begins_to_hold = || holds.iter().any(|hold| (hold.client, hold.from_us) == (client, observed.at_us));
        // Each arm accepts the answer, or gives the reason why it is wrong.
        let why = match (answer, Phase::of(client, before)) {
            // A client that crashes in the handler of its answer never gets to show its hold.
            (Answer::Acquired(_), Phase::Waiting)
                if crashes_during(history, client, observed.at_us..=observed.at_us) =>
            {
                continue;
            }
            (Answer::Acquired(_), Phase::Waiting) if begins_to_hold() => continue,
            // Converting a drifting clock to real time rounds, so a punctual `Lost` may seem slightly early.
            (Answer::Lost, _) if held_until_us(&holds, client, observed.at_us + ROUNDING_US).is_some() => {
                "its `holds_until_ms` says that it is still the holder"
            }
            (Answer::Acquired(_), Phase::Waiting) if held_until_us(&holds, client, observed.at_us).is_none() => {
                "its `holds_until_ms` does not say that it is the holder"
            }
            (Answer::Acquired(_), Phase::Waiting) | (Answer::Lost, Phase::Holding(_)) => continue,
            // The fine print "Lost and released" allows `Lost` if the lease was over before the release.
            (Answer::Lost, Phase::Idle) if late_release_us(history, client, index).is_some() => continue,
            (Answer::Acquired(_), _) => "it was not asked for the lock, or already has it",
            (Answer::Lost, _) => "it did not have the lock, or had released it",
            (Answer::Written(value) | Answer::Failed(value), _) if pending_write(client, before) == Some(value) => {
                continue;
            }
            (Answer::Written(_) | Answer::Failed(_), _) => "it has no open write of that value",
        };
        let title = if answer == Answer::Lost { LOSS_IS_KNOWN } else { TRUE_ANSWERS };
        let expected = "one response to each request, and `Lost` only when a lease is over";
        let happened = format!("{client} output `{answer:?}`, but {why}");
        return Err(Violation::of(title, happened, expected, format!("`{answer:?}`"))
            .about([client])
            .at(observed.event));
    }
    Ok(())
}

/// A client that has lost the lock says so.
pub fn losses_reported(history: &History) -> Verdict {
    let holds = holds(history);
    for Period { client, began, until_us, .. } in periods(history).filter(|period| period.phase != Phase::Waiting) {
        if let Some(over_us) = held_until_us(&holds, client, began.at_us) {
            reported_in_time(LOSS_IS_KNOWN, history, client, over_us, until_us, "that it has lost the lock")
                .map_err(|violation| with_last_lease(violation, history, client, over_us))?;
        }
    }
    Ok(())
}

/// A client that is no longer the holder has answered each of its writes.
pub fn writes_answered(history: &History) -> Verdict {
    for ClientWrite { client, value, at_us, held_until_us, answered_us, event, .. } in writes(history) {
        // If the client was not the holder when it was asked, the time for its `Failed` counts from the request.
        let over_us = held_until_us.unwrap_or(at_us);
        let what = format!("what happened to the write of {value}");
        reported_in_time(WRITE_IS_ANSWERED, history, client, over_us, answered_us, &what)
            .map_err(|violation| violation.because(event))?;
    }
    Ok(())
}

/// A client whose lease ended at `over_us` has given an answer within [`NOTICE_MS`] on its own clock, or on resuming
/// from a pause. `what` describes that answer.
fn reported_in_time(
    title: &'static str,
    history: &History,
    client: NodeId,
    over_us: u64,
    answered_us: u64,
    what: &str,
) -> Verdict {
    let due_us = handled_at_us(history, client, over_us.saturating_add(real_time_us(history, client, NOTICE_MS)));
    if answered_us <= due_us {
        return Ok(());
    }
    let violation = Violation::of(
        title,
        format!("{client} has not been the holder since {} ms, but has not reported {what}", over_us / 1_000),
        format!("`Lost`, and `Failed` for an open write, within {NOTICE_MS} ms on its clock"),
        format!("no such output by {} ms", due_us / 1_000),
    );
    Err(end_at_deadline(violation.about([client]), due_us, client, format!("has not said {what}")))
}
