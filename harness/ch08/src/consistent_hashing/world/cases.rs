//! The test cases of consistent hashing, which the scenarios generate and the rules check.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use std::fmt;

use render::explain::plural;

use super::fleet::{Fleet, Step, members_in_words, steps_in_words};
use super::instance::{Instance, Make};
use super::keys::Keys;
use crate::consistent_hashing::contract::Member;

/// A fleet and keys to place.
#[derive(Clone, Debug)]
pub struct Load {
    pub fleet: Fleet,
    pub keys: Keys,
    /// The number of replicas asked for, the slack in percent, or an earlier weight, where that matters.
    pub extra: Extra,
}

impl Load {
    /// How many replicas of each key are asked for.
    pub fn replicas(&self) -> usize {
        match self.extra {
            Extra::Replicas(count) => count,
            Extra::None | Extra::SlackPercent(_) | Extra::FirstWeight(_) | Extra::ManyNames => 1,
        }
    }

    /// A placement of the fleet, whose members may have had another weight first.
    pub fn placement(&self, make: Make) -> Box<dyn Instance> {
        let Extra::FirstWeight(first) = self.extra else { return self.fleet.placement(make) };
        let mut placement = make();
        self.fleet.members().for_each(|member| placement.join(member, first));
        for member in self.changed_from(first) {
            placement.join(member, self.fleet.weight(member));
        }
        placement
    }

    /// The members whose weight is not `first`.
    fn changed_from(&self, first: u32) -> Vec<Member> {
        self.fleet.members().filter(|member| self.fleet.weight(*member) != first).collect()
    }
}

/// The extra parameter that a promise needs.
#[derive(Clone, Copy, Debug)]
pub enum Extra {
    None,
    Replicas(usize),
    SlackPercent(u32),
    /// All members join with this weight. Those that have another weight in the fleet then join again.
    FirstWeight(u32),
    /// The fleet is tried under many names, until it is clear how evenly the keys spread.
    ManyNames,
}

impl fmt::Display for Load {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} and {}", self.fleet, self.keys)?;
        match self.extra {
            Extra::None | Extra::ManyNames => Ok(()),
            Extra::FirstWeight(weight) => {
                let changed = members_in_words(&self.changed_from(weight));
                write!(out, "; {changed} first joined with weight {weight}, and then again with the weight shown")
            }
            Extra::Replicas(usize::MAX) => out.write_str(", as many replicas as possible"),
            Extra::Replicas(count) => write!(out, ", {} each", plural(count as u64, "replica")),
            Extra::SlackPercent(percent) => {
                let first = self.fleet.max_assigned_keys().min(self.keys.count as usize);
                write!(out, "; {first} of them are assigned with {percent} % of slack, and then some with other slacks")
            }
        }
    }
}

/// A fleet that changes. Each step is judged, because code may switch to another method at any size.
#[derive(Clone, Debug)]
pub struct Change {
    pub fleet: Fleet,
    pub steps: Vec<Step>,
    pub keys: Keys,
    pub replicas: usize,
}

impl fmt::Display for Change {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Change { fleet, steps, keys, replicas } = self;
        match steps[..] {
            [Step::Join(member, 1)] if fleet.weight(member) == 0 => write!(out, "{member} joins {fleet}")?,
            _ => write!(out, "in {fleet}: {}", steps_in_words(fleet, steps))?,
        }
        write!(out, "; {keys}, {} each", plural(*replicas as u64, "replica"))
    }
}

/// Some histories begin with four fixed steps, their prologue. The last of these comes after this many steps, and is
/// not undone until the end. So an answer that was cached just before it stays stale for the whole history.
pub const PROLOGUE: usize = 3;

/// The joins and leaves that one instance of a placement sees.
#[derive(Clone, Debug)]
pub struct History {
    /// The instance is queried after each burst of steps, and never within one.
    pub bursts: Vec<Vec<Step>>,
    pub keys: Keys,
    /// The seed of the random queries.
    pub seed: u64,
    /// Whether thousands of keys are asked for after the second step.
    pub floods: bool,
}

impl fmt::Display for History {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let steps = steps_in_words(&Fleet::default(), &self.bursts.concat());
        write!(out, "a fleet built by these steps: {steps}; on the way, questions about {} and others", self.keys)
    }
}
