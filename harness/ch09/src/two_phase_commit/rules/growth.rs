//! The rule that settled disks do not grow. A limit in bytes alone could be met by compact data that is never deleted.

use explore::{Verdict, Violation};
use harness::processes::{History, Rest};
use render::explain::thousands;

use super::titles::NO_GROWTH;
use crate::two_phase_commit::contract::{ANSWER_MS, SETTLE_MS, SETTLED_GROWTH_BYTES};
use crate::two_phase_commit::world::Banking;

/// The most transfers before an early measurement.
pub const FEW_TRANSFERS: usize = 100;

/// A late measurement comes after more transfers than this.
pub const MANY_TRANSFERS: usize = 900;

/// Compares each settled disk after few transfers and after many. Only a run on one account has that many.
///
/// A log that is cut every few records goes up and down. So the largest early size is compared with the smallest late one.
pub fn disks_do_not_grow(history: &History<Banking>) -> Verdict {
    let at_the_end = Rest {
        requests: history.requests().count(),
        for_ms: ANSWER_MS + SETTLE_MS,
        disk_bytes: history.disks.iter().map(|(_, bytes)| *bytes).collect(),
    };
    let settled = || history.rests.iter().chain([&at_the_end]).filter(|rest| rest.for_ms >= ANSWER_MS + SETTLE_MS);
    for node in history.nodes() {
        let size = |rest: &Rest| (rest.disk_bytes[node.index()], rest.requests as u64);
        let early = settled().filter(|rest| rest.requests <= FEW_TRANSFERS).map(size).max();
        let late = settled().filter(|rest| rest.requests > MANY_TRANSFERS).map(size).min();
        let Some(((early_bytes, few), (late_bytes, many))) = early.zip(late) else { continue };
        if late_bytes > early_bytes + SETTLED_GROWTH_BYTES {
            let violation = Violation::of(
                NO_GROWTH,
                format!("{node}'s disk grows with the number of transfers, although they are all finished"),
                format!("at most {SETTLED_GROWTH_BYTES} more bytes after many transfers than after few"),
                format!(
                    "{early_bytes} bytes after {few} transfers, and {} after {}",
                    thousands(late_bytes as u64),
                    thousands(many)
                ),
            );
            return Err(history.missing(
                violation.about([node]).by_fine_print("Growth"),
                node,
                "keeps finished transfers",
            ));
        }
    }
    Ok(())
}
