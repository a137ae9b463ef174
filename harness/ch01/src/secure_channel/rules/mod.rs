//! The rules: functions that read the history of a TLS session, and return a violation if it breaks a property of the
//! contract. They count in `Evidence` that the tested situation really occurred.
//!
//! `always` applies to every run. `arriving`, `closing` and `deadlines` are about honest ends, and `attacks` and
//! `alerts` about failures. `words` and `titles` provide the text of failure reports.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

mod alerts;
mod always;
mod arriving;
mod attacks;
mod closing;
mod deadlines;
pub mod titles;
mod words;

use explore::{Evidence, Verdict};
use harness::exercise::table::Rule;

use super::world::history::History;
use super::world::schedule::evidence;
use alerts::alerts_the_peer;
use always::always;
use arriving::{arrive_at_once, arrive_in_time, arrive_whole, do_not_mix, opens_after_the_proof};
use attacks::{in_time, limit_holds, no_replay, refusal, tampering_ends_it, truncation};
use closing::clean_close;

pub use alerts::PEER_REFUSED;
pub use arriving::TOGETHER;
pub use attacks::{BROKEN, KEPT_WAITING, REFUSED, REPLAYED, TOO_LONG, TRUNCATED};
pub use closing::LATE;

/// Judges a run by these rules, and then by those that judge every run.
fn check_rules(history: &History, evidence: &mut Evidence, rules: &[Rule<History>]) -> Verdict {
    count_opened(history, evidence);
    rules.iter().try_for_each(|rule| rule(history, evidence))?;
    always(history)
}

/// Counts the sessions in which nobody is refused.
fn count_opened(history: &History, evidence: &mut Evidence) {
    if history.tested_sides().any(|side| history.pose(side.other()).is_none() && history.at(side).is_open()) {
        evidence.count(evidence::OPENED);
    }
}

/// `open` succeeds between honest ends, and not before the other end has authenticated itself.
pub fn opened(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[opens_after_the_proof])
}

/// Each message arrives whole, and at once.
pub fn whole(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[arrive_at_once])
}

/// Neither direction waits for the other.
pub fn both_ways(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[arriving::both_ways, arrive_whole])
}

/// Messages of several tasks arrive whole.
pub fn unmixed(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[do_not_mix])
}

/// Each message arrives whole, also if receives are dropped.
pub fn nothing_lost(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[arrive_in_time])
}

/// A close ends one direction.
pub fn closed(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[clean_close, arrive_in_time])
}

/// Nothing is readable on the wire. `always` checks that in every run, so no further rule is needed.
pub fn secret(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[])
}

/// A truncated stream is an error.
pub fn cut(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[truncation, alerts_the_peer])
}

/// A misbehaving end is refused.
pub fn refused(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[refusal, alerts_the_peer])
}

/// A handshake ends in time.
pub fn timed_out(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[in_time, alerts_the_peer])
}

/// Tampering ends the session.
pub fn tampered(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[tampering_ends_it, alerts_the_peer])
}

/// Recorded traffic is refused.
pub fn replayed(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[no_replay, alerts_the_peer])
}

/// The limit on messages holds.
pub fn limited(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[limit_holds, alerts_the_peer])
}

/// An end that gives up says so.
pub fn failure_is_announced(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rules(history, evidence, &[alerts_the_peer])
}
