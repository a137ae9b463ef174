//! The numbers in a contract that a player can exceed, such as the longest pause.
//!
//! Correct code may rely on them. A play goes on beyond them, because a stored play must keep meaning the same run. But
//! it is judged only up to there.

use std::fmt;

use report::play::{Act, Move};
use sim::NodeId;

/// The limits of a contract on the faults that its [playground](crate::processes::Playground) allows. Write them as in
/// `PlayBounds::NONE.with_max_pause_ms(MAX_PAUSE_MS)`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PlayBounds {
    accepts_early_timers: bool,
    pub(crate) max_pause_ms: u64,
    pub(crate) max_delay_ms: u64,
    max_lost_disks: u64,
}

impl PlayBounds {
    /// The contract has no such limit.
    pub const NONE: Self = PlayBounds {
        accepts_early_timers: false,
        max_pause_ms: u64::MAX,
        max_delay_ms: u64::MAX,
        max_lost_disks: u64::MAX,
    };

    /// The contract rules out early timers, but a released playground has offered them. Stored plays and tests that
    /// have one still run.
    #[must_use]
    pub const fn with_released_early_timers(self) -> Self {
        PlayBounds { accepts_early_timers: true, ..self }
    }

    /// A pause lasts at most this long.
    #[must_use]
    pub const fn with_max_pause_ms(self, max_pause_ms: u64) -> Self {
        PlayBounds { max_pause_ms, ..self }
    }

    /// A message that arrives was held back for at most this long. A new exercise should use
    /// [`Allow::DelayUpTo`](crate::processes::Allow::DelayUpTo), which does not let a later one arrive.
    #[must_use]
    pub const fn with_max_delay_ms(self, max_delay_ms: u64) -> Self {
        PlayBounds { max_delay_ms, ..self }
    }

    /// A run loses at most this many disks.
    #[must_use]
    pub const fn with_max_lost_disks(self, max_lost_disks: u64) -> Self {
        PlayBounds { max_lost_disks, ..self }
    }

    /// Whether this act among so many nodes is made although the contract does not allow it.
    pub fn tolerates(&self, act: &Act, nodes: usize) -> bool {
        self.accepts_early_timers && matches!(act, Act::Timer { node, .. } if usize::from(*node) < nodes)
    }

    /// The first moment up to `until_us` at which moves exceed a limit. `made` has those that had an effect, each with
    /// its index among all moves.
    pub fn first_excess(
        &self,
        made: &[(usize, &Move)],
        max_crashes: &dyn Fn(NodeId) -> u64,
        until_us: u64,
    ) -> Option<Excess> {
        let excess_of = |(position, &(index, this)): (usize, &(usize, &Move))| {
            let (up_to_this, later) = made.split_at(position + 1);
            let (at_us, limit) =
                self.exceeded_count(this, up_to_this, max_crashes).or_else(|| self.exceeded_time(this, later))?;
            (at_us <= until_us).then_some(Excess { index, at_us, limit })
        };
        made.iter().enumerate().filter_map(excess_of).min_by_key(|excess| excess.at_us)
    }

    /// The limit on the number of its kind that the last of these moves exceeds, and its time.
    fn exceeded_count(
        &self,
        last: &Move,
        moves: &[(usize, &Move)],
        max_crashes: &dyn Fn(NodeId) -> u64,
    ) -> Option<(u64, Limit)> {
        let count = |is_wanted: &dyn Fn(&Act) -> bool| moves.iter().filter(|(_, it)| is_wanted(&it.act)).count() as u64;
        let limit = match last.act {
            Act::Timer { .. } if self.accepts_early_timers => Limit::Drift,
            Act::LoseDisk { .. } if count(&|act| matches!(act, Act::LoseDisk { .. })) > self.max_lost_disks => {
                Limit::LostDisks(self.max_lost_disks)
            }
            Act::Crash { node } | Act::LoseDisk { node } => {
                let max = max_crashes(NodeId::new(node.into()));
                (count(&|act| crashes(act, node)) > max).then_some(Limit::Crashes(max))?
            }
            _ => return None,
        };
        Some((last.at_us, limit))
    }

    /// The limit on the length of the fault that this move begins, and when it is exceeded, given the later moves.
    fn exceeded_time(&self, first: &Move, later: &[(usize, &Move)]) -> Option<(u64, Limit)> {
        let too_late_us = |max_ms: u64| max_ms.checked_mul(1_000)?.checked_add(first.at_us + 1);
        let mut later = later.iter().map(|(_, made)| made);
        match first.act {
            Act::Pause { node } => {
                let too_late_us = too_late_us(self.max_pause_ms)?;
                let end = later.find(|made| made.act == Act::Resume { node } || crashes(&made.act, node));
                end.is_none_or(|end| end.at_us >= too_late_us).then_some((too_late_us, Limit::Pause(self.max_pause_ms)))
            }
            // A message that is held back forever counts as lost.
            Act::Hold { from, to, nth } => {
                let too_late_us = too_late_us(self.max_delay_ms)?;
                let arrivals = [Act::Release { from, to, nth }, Act::Duplicate { from, to, nth }];
                let late = later.find(|made| made.at_us >= too_late_us && arrivals.contains(&made.act))?;
                Some((late.at_us, Limit::Delay(self.max_delay_ms)))
            }
            _ => None,
        }
    }
}

fn crashes(act: &Act, victim: u16) -> bool {
    matches!(act, Act::Crash { node } | Act::LoseDisk { node } if *node == victim)
}

/// The point at which moves go beyond the contract. It is displayed as that limit: "the contract lets …".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Excess {
    /// The index of the move that is the cause.
    pub index: usize,
    /// The first moment beyond the contract.
    pub at_us: u64,
    limit: Limit,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Limit {
    Drift,
    Pause(u64),
    Delay(u64),
    Crashes(u64),
    LostDisks(u64),
}

impl fmt::Display for Excess {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("the contract lets ")?;
        match self.limit {
            Limit::Drift => out.write_str("no timer fire early"),
            Limit::Pause(max_ms) => write!(out, "a pause last at most {max_ms} ms"),
            Limit::Delay(max_ms) => write!(out, "a message be delayed by at most {max_ms} ms"),
            Limit::Crashes(1) => out.write_str("this node crash at most once"),
            Limit::Crashes(max) => write!(out, "this node crash at most {max} times"),
            Limit::LostDisks(1) => out.write_str("a run lose at most 1 disk"),
            Limit::LostDisks(max) => write!(out, "a run lose at most {max} disks"),
        }
    }
}

impl Excess {
    /// A sentence that says how far the play is judged, and why.
    pub fn note(&self) -> String {
        format!("The play is judged only up to {} ms, because {self}.", self.at_us / 1_000)
    }
}
