//! The scenarios of `thin_pipe`, and the defaults and helpers that they share. A scenario generates a schedule: the
//! settings of the link, the records to send, and the faults of one run.

pub mod broken_link;
pub mod compression;
pub mod extremes;
pub mod hostile;
pub mod receiver;
pub mod sender;
pub mod streams;

use std::ops::RangeInclusive;

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::contract::{LENGTH_BYTES, Policy};
use super::world::schedule::{Entry, Make, Setup, Under};

pub type Schedule = explore::Schedule<Setup, Entry>;

const KIB: usize = 1_024;
const MIB: usize = 1_024 * KIB;

/// A bandwidth at which even the largest frames take little time.
const FAST_BYTES_PER_MS: u64 = 4_096;

/// The sender's default limits.
const POLICY: Policy = Policy { frame_bytes: 4_096, window_bytes: 16_384, linger_ms: 40 };

/// The default link: slow, with a receive buffer of half a frame, and with both ends under test.
const SETUP: Setup = Setup {
    under: Under::Both,
    policy: POLICY,
    bytes_per_ms: 32,
    latency_ms: 8,
    buffer_bytes: 2_048,
    max_records: usize::MAX,
};

/// The default link, with only the sender under test.
const SENDER: Setup = Setup { under: Under::Sender, ..SETUP };

/// `count` records of `bytes` bytes each, sent without a pause. `make` is the kind of their content.
struct Burst {
    count: usize,
    bytes: usize,
    make: Make,
}

impl Burst {
    fn at_ms(self, from_ms: u64) -> Entry {
        let Burst { count, bytes, make } = self;
        Entry::Records { from_ms, count, every_ms: 0, bytes, make }
    }
}

/// A frame size that is a round number, or one more or less.
fn frame_bytes(draw: &mut Draw) -> usize {
    draw.random.random_range(1..=4) * KIB + draw.random.random_range(0..=2) - 1
}

/// The length of a record: a usual length, or half of the time an edge case of the format.
fn length(draw: &mut Draw, usual: RangeInclusive<usize>, frame_bytes: usize) -> usize {
    let longest = frame_bytes - LENGTH_BYTES;
    // The last two lengths fill a frame to its last byte: one together with an empty record, the other in pairs. The
    // first number of each entry is its weight.
    let edges = [(2, 0), (1, 1), (1, longest), (1, longest - LENGTH_BYTES), (1, frame_bytes / 2 - LENGTH_BYTES)];
    let edge = draw.random.weighted(&edges);
    if draw.random.random_bool(0.5) { edge } else { draw.random.random_range(usual) }
}

/// The content of records: usually compressible, sometimes not.
fn any_content(draw: &mut Draw) -> Make {
    if draw.random.random_bool(0.3) { Make::Noise } else { Make::Telemetry }
}

/// Reuses a scenario of another promise, with a random run index, so that any of its cases may occur. Most promises
/// about the sender hold whatever else happens. For example, a timer that goes wrong after a caller has given up shows
/// in no run that is only about timers.
pub fn borrowed(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    /// Most scenarios select their cases by the run's index modulo 3, 4 or 8, so these indices reach all combinations.
    const CASES: u64 = 24;
    move |draw| {
        draw.index = draw.random.random_range(0..CASES);
        scenario(draw)
    }
}

#[cfg(test)]
mod tests {
    use sim::Seed;

    use super::super::world::content::records;
    use super::*;

    #[test]
    fn a_record_that_may_be_given_up_differs_from_all_others() {
        let scenarios = [
            streams::impatient,
            streams::given_up_often,
            streams::given_up_at_last,
            sender::anything,
            sender::jams,
            sender::trickle_after_a_jam,
        ];
        for scenario in scenarios {
            // Two series have the same length once in a thousand runs.
            for index in 0..5_000 {
                let seed = Seed::new(index);
                let mut entries = scenario(&mut Draw { index, random: seed.stream("schedule") }).entries;
                let until_ms = entries.iter().find_map(|entry| match entry {
                    Entry::Impatient { until_ms, .. } => Some(*until_ms),
                    _ => None,
                });
                for entry in &mut entries {
                    if let Entry::Records { count, .. } = entry {
                        *count = (*count).min(2);
                    }
                }
                let records = records(seed, &entries);
                for (at_ms, record) in records.iter().filter(|(at_ms, _)| Some(*at_ms) < until_ms) {
                    let copies = records.iter().filter(|(_, other)| other == record).count();
                    assert_eq!(copies, 1, "the record of {at_ms} ms in {entries:?}");
                }
            }
        }
    }
}
