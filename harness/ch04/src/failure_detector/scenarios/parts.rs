//! The lengths of faults and the endings of runs that many scenarios of the failure detector share.
//!
//! The *main node* of a run is a random node that most of its faults hit.
//!
//! The term *stutter* is defined in `failure_detector/mod.rs`.

use harness::exercise::Draw;

use super::super::contract::{DETECT_MS, LEARN_MS, SETTLE_MS};
use super::recipe::Episode::*;
use super::recipe::Lengths::*;
use super::recipe::Pace::*;
use super::recipe::Target::*;
use super::recipe::{AFTERWARDS_MS, Episode, Lengths, Part, Recipe, Schedule, crash_then_wait, episode};

/// Too short for most nodes to notice.
pub const BRIEF: Lengths = BetweenMs(1, 800);
/// About as long as a first timeout.
pub const NEAR_FIRST_TIMEOUT: Lengths = InOneRangeOf(&[(1_000, 2_200), (2_200, DETECT_MS)]);
/// Long enough for every node to notice, unless it has raised its timeout.
pub const PAST_FIRST_TIMEOUT: Lengths = BetweenMs(4_000, 6_500);
/// Long enough for every node to notice, however far it has raised its timeout.
pub const PAST_ANY_TIMEOUT: Lengths = BetweenMs(SETTLE_MS, 16_000);
/// From a moment to half a minute.
pub const ANY_LENGTH: Lengths = InOneRangeOf(&[(1, 1_000), (1_000, DETECT_MS), (DETECT_MS, 9_000), (9_000, 32_000)]);
/// The longest pause.
pub const HALF_A_MINUTE: Lengths = BetweenMs(30_000, 32_000);
/// The longest partition, and the longest wait for a restart.
pub const LONGEST_OUTAGE: Lengths = BetweenMs(138_000, 140_000);
/// The time to notice a first or second crash.
pub const TIME_TO_DETECT: Lengths = ExactlyMs(DETECT_MS + AFTERWARDS_MS);
/// The time to notice any crash.
pub const TIME_TO_SETTLE: Lengths = BetweenMs(SETTLE_MS + 2_000, SETTLE_MS + AFTERWARDS_MS);

/// The faults that end, and that a run may have many of.
pub const TRANSIENT_FAULTS: &[Episode] = &[Pause, Restart, Partition];

/// Somewhat more than the time that nodes get to adapt their timeouts.
pub const TIME_TO_LEARN: Lengths = BetweenMs(LEARN_MS + 6_000, LEARN_MS + 10_000);

/// The main node stutters for so long that the others must stop suspecting it.
pub const STUTTER: Part = episode(&[Stutter], MainNode, TIME_TO_LEARN);

/// Three nodes go through the faults in `past`. Then the main node stutters, another node crashes, and the main node
/// crashes. This finds timeouts that can't adapt after those faults, or have grown too long to detect a crash.
pub fn main_stutters_after(draw: &mut Draw, past: &[Part]) -> Schedule {
    let end = [STUTTER, crash_then_wait(OtherNode, TIME_TO_SETTLE), crash_then_wait(MainNode, TIME_TO_SETTLE)];
    let parts = [past, &end].concat();
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Like [`main_stutters_after`], but another node stutters, so it is the main node that must adapt its timeout.
pub fn other_stutters_after(draw: &mut Draw, past: &[Part]) -> Schedule {
    let end = [
        episode(&[Stutter], OtherNode, TIME_TO_LEARN),
        crash_then_wait(OtherNode, TIME_TO_SETTLE),
        crash_then_wait(MainNode, TIME_TO_SETTLE),
    ];
    let parts = [past, &end].concat();
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// The main node is away for long, 13 times, because the contract says that 12 earlier faults excuse nothing. After
/// that, two nodes crash permanently. This finds a timeout, or a delay before trusting again, that grows with each
/// absence.
pub fn often_away(draw: &mut Draw, kinds: &'static [Episode]) -> Schedule {
    let parts = [
        episode(kinds, MainNode, PAST_ANY_TIMEOUT).times(13),
        crash_then_wait(OtherNode, TIME_TO_SETTLE),
        crash_then_wait(MainNode, TIME_TO_SETTLE),
    ];
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}
