//! The rule that messages do not grow with the number of removals. Nodes could otherwise keep their disks small, and all
//! tombstones in memory.

use explore::{Verdict, Violation};
use harness::processes::{History, Sends};
use render::explain::{plural, thousands};
use sim::Lane;

use crate::or_set::contract::Request;
use crate::or_set::world::Listing;
use crate::replicas::AGREED_MS;

/// The messages that are sent until there have been this many removals show how long a design's messages are anyway.
const FEW_REMOVALS: usize = 20;

const NO_GROWTH: &str = "Messages do not grow with the number of removals";

/// No message of an idle node is more than `slack_bytes` longer than the longest early one.
pub fn idle_messages_do_not_grow(history: &History<Listing>, slack_bytes: usize) -> Verdict {
    let removals = || history.requests().filter(|(.., request)| matches!(request, Request::Remove { .. }));
    let Some(((_, first, _), (_, one_more, _))) = removals().next().zip(removals().nth(FEW_REMOVALS)) else {
        return Ok(());
    };
    // Without an idle time among the first removals, there is nothing to compare with.
    if one_more.at_ms() < first.at_ms() + 2 * AGREED_MS {
        return Ok(());
    }
    let size = |sends: &Sends| sends.bytes / sends.count;
    let early_bytes = history.sends.iter().filter(|sends| sends.at_us < one_more.at_us).map(size).max().unwrap_or(0);
    let max_bytes = early_bytes + slack_bytes as u64;
    let mut idle = history.sends.iter().filter(|sends| sends.at_us > (history.run.heal_ms + AGREED_MS) * 1_000);
    let Some(long) = idle.find(|sends| size(sends) > max_bytes) else { return Ok(()) };
    let violation = Violation::of(
        NO_GROWTH,
        format!(
            "{} sent a message of {} bytes while idle, after {}",
            long.from,
            thousands(size(long)),
            plural(removals().count() as u64, "removal")
        ),
        format!("at most {max_bytes} bytes: {slack_bytes} more than during the first {FEW_REMOVALS} removals"),
        format!("the longest of those early messages had {early_bytes} bytes"),
    )
    .about([long.from]);
    Err(violation.by_fine_print("Growth").with_remark_at_us(long.at_us, Lane::from(long.from), "sends too much"))
}
