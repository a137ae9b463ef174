//! The safety rules of the lock: at most one client considers itself the holder at a time, and fencing tokens grow.
//!
//! The `despite_` rules all check mutual exclusion. They differ only in the promise that a failure report names.
//!
//! A [`Hold`] is a time in which a client considers itself the holder, converted from its own clock to real time.

use explore::{Verdict, Violation};
use harness::processes::Fact;
use render::explain::ms_of_us;
use sim::Fault;

use super::super::world::holders::{Hold, Period, Phase, holds, periods};
use super::super::world::nodes::{History, Lease, service};
use super::super::{DRIFTING_CLOCK, JUMPING_CLOCK, ONE_HOLDER};
use super::super::{SERVICE_RESTART, SLOW_ANSWER, TOKENS_GROW};
use super::violations::with_last_lease;

/// At no moment do two clients consider themselves the holder.
pub fn one_holder(history: &History) -> Verdict {
    one_holder_despite(history, ONE_HOLDER, |_| true)
}

/// One holder, although messages are late.
pub fn despite_delays(history: &History) -> Verdict {
    let is_delay =
        |fault: &Fault| matches!(fault, Fault::Delay { .. } | Fault::SlowLink { .. } | Fault::Jittery { .. });
    one_holder_despite(history, SLOW_ANSWER, |_| history.faults.iter().any(is_delay))
}

/// One holder, although clocks drift.
pub fn despite_drift(history: &History) -> Verdict {
    one_holder_despite(history, DRIFTING_CLOCK, |_| {
        history.faults.iter().any(|fault| matches!(fault, Fault::Drift { .. }))
    })
}

/// One holder, although wall clocks jump.
pub fn despite_jumps(history: &History) -> Verdict {
    one_holder_despite(history, JUMPING_CLOCK, |by_us| {
        history.faults.iter().any(|fault| matches!(fault, Fault::Jump { at_ms, .. } if *at_ms <= by_us / 1_000))
    })
}

/// One holder, although the service restarts.
pub fn despite_restarts(history: &History) -> Verdict {
    one_holder_despite(history, SERVICE_RESTART, |by_us| {
        let of_service = history.facts.iter().filter(|observed| observed.node == service() && observed.at_us <= by_us);
        let mut since_crash = of_service.skip_while(|observed| !matches!(observed.fact, Fact::Crashed));
        // A node shows its state when it boots, so a `Shows` after a crash means that it has restarted.
        since_crash.any(|observed| matches!(observed.fact, Fact::Shows(_)))
    })
}

/// Checks that no two holds overlap. The report names `promise`, which is about one kind of fault, only if `has_fault`
/// says that such a fault had occurred by the time of the overlap, in microseconds.
fn one_holder_despite(history: &History, promise: &'static str, has_fault: impl Fn(u64) -> bool) -> Verdict {
    let holds = holds(history);
    for (index, second) in holds.iter().enumerate() {
        let overlaps = |first: &&Hold| first.client != second.client && first.until_us > second.from_us;
        let Some(first) = holds[..index].iter().find(overlaps) else { continue };
        let Lease { lease_ms, drift_ppm, .. } = history.run.extra;
        let at_ms = second.from_us / 1_000;
        let title = if has_fault(second.from_us) { promise } else { ONE_HOLDER };
        let violation = Violation::of(
            title,
            format!("{} and {} both consider themselves the holder at {at_ms} ms", first.client, second.client),
            format!(
                "at most one holder, each judging by its own clock (`lease_ms`: {lease_ms}, `drift_ppm`: {drift_ppm})"
            ),
            overlap_in_words(history, second.from_us, first.until_us.min(second.until_us)),
        )
        .about([first.client, second.client]);
        return Err(
            with_last_lease(violation.because(first.event), history, first.client, second.from_us).at(second.event)
        );
    }
    Ok(())
}

/// For how long there are two holders. A client may claim the lock for far longer than the run lasts.
fn overlap_in_words(history: &History, from_us: u64, until_us: u64) -> String {
    let last_us = history.facts.last().map_or(from_us, |observed| observed.at_us);
    if until_us <= last_us.saturating_add(2 * history.run.extra.lease_ms * 1_000) {
        format!("two holders for {} ms", ms_of_us(until_us.saturating_sub(from_us)))
    } else {
        "two holders, both claiming the lock for more than two further leases".to_owned()
    }
}

/// Each acquisition has a greater token than the one before.
pub fn tokens_grow(history: &History) -> Verdict {
    let mut before = None;
    for Period { client, phase, began, .. } in periods(history) {
        let Phase::Holding(token) = phase else { continue };
        if let Some((greatest, earlier)) = before.replace((token, began)).filter(|(greatest, _)| token <= *greatest) {
            let holder = earlier.node;
            let violation = Violation::of(
                TOKENS_GROW,
                format!("{client} acquired the lock with {token}, after {holder} had held it with {greatest}"),
                format!("a token greater than {}", greatest.0),
                token.to_string(),
            )
            .about([client, holder]);
            let is_its_wait =
                |it: &Period| it.client == client && it.phase == Phase::Waiting && it.began.event < began.event;
            let request = periods(history).filter(is_its_wait).last().map(|wait| wait.began.event);
            return Err(request.into_iter().fold(violation.at(began.event).because(earlier.event), Violation::because));
        }
    }
    Ok(())
}
