//! The liveness rules of the lock: a healthy holder keeps it, and a waiting client gets it after a release or an
//! expiry.
//!
//! A [`Hold`] is a time in which a client considers itself the holder by its own clock. A [`Period`] is a time in which
//! its application waits for the lock or has it, going by the requests and the answers.

use std::collections::BTreeSet;

use explore::{Verdict, Violation};
use harness::processes::{Fact, TimedFact};
use render::explain::list_in_words;

use super::super::contract::{HANDOVER_MS, Request};
use super::super::world::holders::{
    Hold, Period, Phase, crashes_during, held_until_us, holds, periods, renewals_were_delayed, service_was_down,
};
use super::super::world::nodes::{History, Locks, of_client};
use super::super::{FREE_AGAIN, HANDED_OVER, HOLDER_KEEPS};
use super::violations::{end_at_deadline, with_last_lease};

/// The title of a sentence of the contract that has no check of its own.
const FREE_LOCK_IS_GRANTED: &str = "A waiting client gets a free lock in time";

/// A client that has acquired the lock keeps it until it releases it, unless its renewals are delayed or the service
/// crashes. Only acquisitions from the run's `kept_from_ms` on are judged, because no fault hits a holder after that.
pub fn lock_kept(history: &History) -> Verdict {
    let holds = holds(history);
    let periods = periods(history).filter(|period| period.began.at_ms() >= history.run.extra.kept_from_ms);
    for Period { client, phase, began, ended, until_us } in periods {
        let Phase::Holding(token) = phase else { continue };
        let claimed_us = held_until_us(&holds, client, began.at_us);
        let lost_us = claimed_us.unwrap_or(began.at_us).min(until_us);
        let has_said_lost = ended.is_some_and(|ended| matches!(ended.fact, Fact::Output(_)));
        // These are the two exceptions in the fine print "Keeping the lock".
        let is_excused =
            || renewals_were_delayed(history, client, lost_us / 1_000) || service_was_down(history, client, lost_us);
        if (has_said_lost || lost_us < until_us) && !is_excused() {
            let since_ms = began.at_ms();
            let lost_ms = lost_us / 1_000;
            let happened = match claimed_us {
                Some(_) => format!(
                    "{client} lost the lock at {lost_ms} ms while running and connected, after holding it ({token}) \
                     since {since_ms} ms"
                ),
                None => format!(
                    "{client} output `Acquired` ({token}) at {since_ms} ms, but its `holds_until_ms` did not return a \
                     future time"
                ),
            };
            let violation = Violation::of(
                HOLDER_KEEPS,
                happened,
                "a running holder keeps the lock until it releases it",
                format!(
                    "it held the lock for {} ms, with leases of {} ms",
                    lost_ms - since_ms,
                    history.run.extra.lease_ms
                ),
            );
            let violation = with_last_lease(violation.about([client]), history, client, lost_us);
            // The fine print says which faults may cost a holder the lock.
            let is_about_faults = claimed_us.is_some() && !history.faults.is_empty();
            let violation = if is_about_faults { violation.by_fine_print("Keeping the lock") } else { violation };
            return Err(match (claimed_us, ended.filter(|_| has_said_lost)) {
                (None, _) => violation.at(began.event),
                (Some(_), Some(output)) => violation.because(began.event).at(output.event),
                (Some(_), None) => {
                    end_at_deadline(violation.because(began.event), lost_us, client, "is no longer the holder")
                }
            });
        }
    }
    Ok(())
}

/// A waiting client gets the lock in time, if no other client has it.
pub fn free_again(history: &History) -> Verdict {
    let holds = holds(history);
    // The deadline of stage 3. It counts only while nobody holds the lock, and after the end of all faults (`heal_ms`).
    let within_ms = 2 * history.run.extra.lease_ms + 1_000;
    for Period { began, until_us, .. } in periods(history).filter(|period| period.phase == Phase::Waiting) {
        // Looks at each gap between two holds. An empty hold at the end of the wait closes the last gap.
        let mut free_us = began.at_us.max(history.run.heal_ms * 1_000);
        for (next_us, over_us) in holds.iter().map(|hold| (hold.from_us, hold.until_us)).chain([(until_us, until_us)]) {
            // A client may say that it holds the lock for ever.
            let due_us = free_us.saturating_add(within_ms * 1_000);
            if next_us.min(until_us) > due_us {
                return Err(never_free_violation(history, &holds, began, free_us, due_us));
            }
            free_us = free_us.max(over_us);
        }
    }
    Ok(())
}

/// The violation when a client has asked, and nobody gets the lock from `free_us` to `due_us`.
fn never_free_violation(
    history: &History,
    holds: &[Hold],
    asked: &TimedFact<Locks>,
    free_us: u64,
    due_us: u64,
) -> Violation {
    let last = holds.iter().filter(|hold| hold.until_us <= free_us).max_by_key(|hold| hold.until_us);
    let free = last.map_or("no client has held it yet".to_owned(), |last| {
        format!("it has been free since {} ms (last holder: {})", last.until_us / 1_000, last.client)
    });
    let why = format!("{free} and nothing has failed for {} ms", (due_us - free_us) / 1_000);
    let holder_has_died = last.is_some_and(|last| crashes_during(history, last.client, last.from_us..=last.until_us));
    let title = if holder_has_died { FREE_AGAIN } else { FREE_LOCK_IS_GRANTED };
    let derivation = format!("{} ms + 2 leases of {} ms + 1000 ms", free_us / 1_000, history.run.extra.lease_ms);
    let violation = still_waiting_violation(title, history, asked, &why, &derivation, due_us);
    let mut violation =
        last.iter().fold(violation, |violation, last| violation.about([last.client]).because(last.event));
    let has_died = |end: &TimedFact<Locks>| matches!(end.fact, Fact::Crashed) && end.at_us <= due_us;
    let dead = periods(history).filter(|period| period.phase == Phase::Waiting && period.ended.is_some_and(has_died));
    let dead = Vec::from_iter(dead.map(|period| period.client).collect::<BTreeSet<_>>());
    if !dead.is_empty() {
        violation.actual += &format!("; {} crashed while waiting", list_in_words(&dead));
    }
    violation
}

/// After a release, the lock goes to a waiting client, or to the first client that asks for it then.
pub fn handed_over(history: &History) -> Verdict {
    for Handover { released, asked, since_us } in handovers(history, &holds(history)) {
        let due_us = since_us + HANDOVER_MS * 1_000;
        let mut next =
            periods(history).filter(|period| period.phase != Phase::Waiting && period.began.at_us > since_us);
        if next.next().map_or(history.run.end_ms * 1_000, |next| next.began.at_us) > due_us {
            let why = format!("{} released it at {} ms", released.node, released.at_ms());
            let derivation = format!("{} ms + {HANDOVER_MS} ms for a handover", since_us / 1_000);
            let violation = still_waiting_violation(HANDED_OVER, history, asked, &why, &derivation, due_us);
            return Err(violation.about([released.node]).because(released.event));
        }
    }
    Ok(())
}

/// A holder has released the lock, and somebody wants it.
pub struct Handover<'a> {
    released: &'a TimedFact<Locks>,
    /// The request of the client that wants the lock.
    asked: &'a TimedFact<Locks>,
    /// Since when the client has waited for a lock that nobody holds.
    since_us: u64,
}

/// All releases after which a client wanted the lock: it was already waiting, or asked later.
pub fn handovers<'a>(history: &'a History, holds: &[Hold]) -> Vec<Handover<'a>> {
    // Only a holder's release frees the lock. It ends the hold, so this looks one microsecond earlier.
    let releases = history.requests().filter(|(_, asked, request)| {
        matches!(request, of_client!(Request::Release)) && held_until_us(holds, asked.node, asked.at_us - 1).is_some()
    });
    let waited_for = releases.filter_map(|(_, released, _)| {
        let released_us = released.at_us;
        let waits = |period: &Period<'_>| period.phase == Phase::Waiting && period.until_us > released_us;
        let Period { began, .. } = periods(history).find(waits)?;
        Some(Handover { released, asked: began, since_us: began.at_us.max(released_us) })
    });
    waited_for.collect()
}

/// The violation when a request for the lock still waits at `due_us`. `derivation` says what that deadline is made of.
fn still_waiting_violation(
    title: &'static str,
    history: &History,
    asked: &TimedFact<Locks>,
    why: &str,
    derivation: &str,
    due_us: u64,
) -> Violation {
    let next = periods(history).find(|period| period.phase != Phase::Waiting && period.began.at_us > due_us);
    let violation = Violation::of(
        title,
        format!("{} has been waiting for the lock since {} ms, although {why}", asked.node, asked.at_ms()),
        format!("a waiting client has the lock by {} ms: {derivation}", due_us / 1_000),
        next.map_or(format!("no client gets it before the run ends at {} ms", history.run.end_ms), |next| {
            format!("{} gets it only at {} ms", next.client, next.began.at_ms())
        }),
    );
    end_at_deadline(violation.about([asked.node]).because(asked.event), due_us, asked.node, "still waits for the lock")
}
