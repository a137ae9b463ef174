//! Promises of a play that something happens in time: the nodes agree, a crash is noticed, a leader is elected.
//!
//! A [`Deadline`] counts from a move, and passes if no other move comes before it. The play is then run once more, up
//! to that instant, and the promise's rule judges this shorter run. So a verdict depends on nothing that comes later,
//! and the rule's reads are not part of the run that the player sees.
//!
//! # For an author
//!
//! A promise of convergence or progress judges plays at a deadline after the last move:
//! `.eventually(Deadline::within_ms(AGREED_MS), rule)`. A player may exceed the contract's limits, and then nothing is
//! promised. So copy those limits into the fields of the `Deadline`, such as `max_crashes`: a play beyond them is not
//! judged. A player may also leave nodes down, so the rule must look at which are up. `prove` also ends its random
//! faults, and waits for these deadlines.
//!
//! # When a play is judged
//!
//! The deadline is the contract's time after the last move, plus 12 ms for the messages that were in flight. At that
//! time no link may be down and no node paused, and nodes may be down only as far as the contract allows. A message
//! that is still held back counts as lost. Where only answers show what a node holds, the shorter run ends with a read
//! of every node. The run that the player sees gets one event at a deadline that was missed.
//!
//! A play is not judged after a timer has fired early, beyond the contract's limits, under other faults than the
//! promise names, or if it begins with a generated schedule. A kept play is judged by a deadline only if its token
//! names that promise. A test with faults is not judged by deadlines, because it waits for progress itself.

use report::play::{Act, MAX_MS, Move};

/// How long after a move all messages have arrived that were in flight then, in milliseconds. A message of a playground
/// takes up to 10 ms, and a copy one more.
const IN_FLIGHT_MS: u64 = 12;

/// When a rule (`exercise::table::Check::eventually`) judges a play, and under which moves its contract promises
/// anything.
///
/// The rule is applied only if no link is down and no node is paused. A message that is still held back counts as lost.
/// Nodes may be down, so the rule has to look at [`up`](crate::processes::History::up). It is not applied before the
/// first move that has an effect, after a timer has fired early, or in a play that begins with a generated schedule,
/// whose faults may be of any kind.
#[derive(Clone, Copy, Debug)]
pub struct Deadline {
    /// The time that the nodes get after the last fault, in milliseconds.
    pub within_ms: u64,
    /// The label of the menu item that every node is asked for at the deadline, if only its answers show what it holds.
    pub read: Option<&'static str>,
    /// The contract's longest run, in milliseconds.
    pub max_run_ms: u64,
    /// The contract's longest delay of a message, in milliseconds.
    pub max_delay_ms: u64,
    /// The most crashes, of all nodes together.
    pub max_crashes: u64,
    /// The most requests.
    pub max_requests: u64,
    /// Whether the promise is made for these acts, which are those that had an effect. If it is, then also for each of
    /// their prefixes.
    pub covers: fn(&[&Act]) -> bool,
}

impl Deadline {
    /// A deadline without reads and without limits.
    pub const fn within_ms(within_ms: u64) -> Self {
        Deadline {
            within_ms,
            read: None,
            max_run_ms: MAX_MS,
            max_delay_ms: u64::MAX,
            max_crashes: u64::MAX,
            max_requests: u64::MAX,
            covers: |_| true,
        }
    }

    /// The last instant of the run that is judged, if the last move is made at this time. Both are in microseconds.
    pub fn due_us(&self, moved_us: u64) -> u64 {
        (heal_ms(moved_us) + self.within_ms + 1) * 1_000 + 999
    }

    /// Whether the contract promises the deadline after these moves. `effects` says which of them had one.
    pub fn is_promised(&self, moves: &[Move], effects: &[Result<u32, String>]) -> bool {
        let made: Vec<&Move> = moves.iter().zip(effects).filter(|(_, it)| it.is_ok()).map(|(made, _)| made).collect();
        let acts: Vec<&Act> = made.iter().map(|made| &made.act).collect();
        let count = |is_it: fn(&Act) -> bool| acts.iter().filter(|act| is_it(act)).count() as u64;
        heal_ms(last_us(moves)) + self.within_ms < self.max_run_ms
            && count(|act| matches!(act, Act::Timer { .. })) == 0
            && count(|act| matches!(act, Act::Crash { .. } | Act::LoseDisk { .. })) <= self.max_crashes
            && count(|act| matches!(act, Act::Ask { .. })) <= self.max_requests
            && longest_hold_ms(&made) + IN_FLIGHT_MS <= self.max_delay_ms
            && (self.covers)(&acts)
    }
}

/// When the faults of a move at this time are over, in milliseconds.
pub fn heal_ms(moved_us: u64) -> u64 {
    moved_us / 1_000 + IN_FLIGHT_MS
}

/// The time of the last move, in microseconds.
pub fn last_us(moves: &[Move]) -> u64 {
    moves.last().map_or(0, |last| last.at_us)
}

/// An upper bound for the time for which a message was held back before it or a copy of it arrived, in milliseconds.
/// Before it was held back, it may have waited for a paused node.
fn longest_hold_ms(moves: &[&Move]) -> u64 {
    let held_ms = |freed: &&Move| {
        let (Act::Release { from, to, nth } | Act::Duplicate { from, to, nth }) = freed.act else { return None };
        let keeps_it = [Act::Hold { from, to, nth }, Act::Pause { node: to }];
        let first = moves.iter().find(|made| keeps_it.contains(&made.act))?;
        Some(freed.at_us.saturating_sub(first.at_us).div_ceil(1_000))
    };
    moves.iter().filter_map(held_ms).max().unwrap_or(0)
}
