//! Schedules in which no node works for a long time, so that no healthy node can hide the mistake of another.

use harness::NodeId;
use harness::exercise::Draw;
use sim::disk::Keep;
use sim::{Fault, Span, When};

use super::contract::REPAIR_MS;
use super::schedules::{Schedule, broadcast, crash, schedule};

/// Both of two nodes are paused, or are down, or crash 100 times. All messages are lost until that ends, or longer.
///
/// Before that, the nodes get sets that a weak checksum confuses: they have the same size, sum, XOR, minimum and
/// maximum. The values are small, or equal as floats, or differ only in their highest bits.
pub fn outage(draw: &mut Draw, crashes: bool) -> Schedule {
    let (span, index) = (Span::new(3_000, 23_000), draw.index as usize);
    let heal_ms = span.until_ms + draw.index % 2 * 2_000;
    let value = |nth: u64| [nth, !nth, nth << 61][index % 3];
    let handed = [(0, 0, 1), (1, 7, 1), (0, 1, 2_200), (0, 6, 2_200), (1, 2, 2_200), (1, 5, 2_200)];
    let mut entries = handed.map(|(node, nth, at_ms)| broadcast(node, value(nth), at_ms)).to_vec();
    entries.push(Fault::Lossy { percent: 100, span: Span::new(2_100, heal_ms) }.into());
    let length_ms = span.until_ms - span.from_ms;
    let fault = |node| match (crashes, index / 2 % 2) {
        (false, _) => Fault::Pause { node, span },
        (true, 0) => crash(node, When::At(span.from_ms), Some(length_ms), Keep::Nothing),
        (true, _) => crash(node, When::Every(length_ms / 100, span), Some(5), Keep::Nothing),
    };
    entries.extend([0, 1].map(|node| fault(NodeId::new(node)).into()));
    schedule(draw, 2, heal_ms, REPAIR_MS, entries)
}
