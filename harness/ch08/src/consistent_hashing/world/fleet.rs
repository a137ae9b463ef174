//! The fleet, the joins and leaves that change it, and the descriptions of both in a failure report.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use std::collections::BTreeMap;
use std::fmt;

use rand::seq::SliceRandom;
use render::explain::list_in_words;
use sim::Random;

use super::instance::{Instance, Make};
use crate::consistent_hashing::contract::{MAX_KEYS, Member};

/// The members of a fleet with their weights.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Fleet(pub BTreeMap<u32, u32>);

impl Fleet {
    /// A placement of these members, which join in the order of their numbers.
    pub fn placement(&self, make: Make) -> Box<dyn Instance> {
        let mut placement = make();
        self.0.iter().for_each(|(member, weight)| placement.join(Member(*member), *weight));
        placement
    }

    /// The number of members.
    pub fn size(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn total_weight(&self) -> u32 {
        self.0.values().sum()
    }

    /// The most keys for one call of `assign`. Correct code may walk its whole ring for every key, and must not seem to
    /// hang. So only the lightest fleets get as many keys as the contract allows.
    pub fn max_assigned_keys(&self) -> usize {
        // The size of a ring grows with the total weight. This allows two keys each for 65 members of weight 1.
        const MAX_KEYS_TIMES_WEIGHT: usize = 130 * 65;
        match self.total_weight() as usize {
            // The scenarios with the most keys to assign have a total weight of 3.
            ..=3 => MAX_KEYS,
            total => MAX_KEYS_TIMES_WEIGHT / total,
        }
    }

    /// The weight of a member, or 0 if it is not in the fleet.
    pub fn weight(&self, member: Member) -> u32 {
        self.0.get(&member.0).copied().unwrap_or_default()
    }

    pub fn members(&self) -> impl Iterator<Item = Member> {
        self.0.keys().copied().map(Member)
    }
}

impl fmt::Display for Fleet {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() {
            return out.write_str("a fleet without members");
        }
        let alike = self.0.values().all(|weight| *weight == 1);
        let names = self.0.iter().map(|(member, weight)| match alike {
            true => Member(*member).to_string(),
            false => format!("{} (weight {weight})", Member(*member)),
        });
        write!(out, "a fleet of {}", names.collect::<Vec<_>>().join(", "))
    }
}

/// One change to the fleet.
#[derive(Clone, Copy, Debug)]
pub enum Step {
    Join(Member, u32),
    Leave(Member),
}

impl Step {
    /// The joins that build a fleet, in random order. In a large fleet the heavy members come last, to save time.
    pub fn joins(random: &mut Random, fleet: &Fleet) -> Vec<Step> {
        let mut members: Vec<_> = fleet.members().collect();
        members.shuffle(random);
        members.sort_by_key(|member| fleet.size() > 20 && fleet.weight(*member) > 1);
        members.into_iter().map(|member| Step::Join(member, fleet.weight(member))).collect()
    }

    /// The member that joins or leaves.
    pub fn member(self) -> Member {
        let (Step::Join(member, _) | Step::Leave(member)) = self;
        member
    }

    /// The member's weight after this step: 0 if it has left.
    pub fn weight(self) -> u32 {
        if let Step::Join(_, weight) = self { weight } else { 0 }
    }

    /// Changes a fleet and its placement.
    pub fn apply(self, fleet: &mut Fleet, placement: &mut dyn Instance) {
        match self {
            Step::Join(member, weight) => placement.join(member, weight),
            Step::Leave(member) => placement.leave(member),
        }
        self.apply_to_fleet(fleet);
    }

    /// Changes a fleet, and returns the weight that the member had.
    pub fn apply_to_fleet(self, fleet: &mut Fleet) -> Option<u32> {
        match self {
            Step::Join(member, weight) => fleet.0.insert(member.0, weight),
            Step::Leave(member) => fleet.0.remove(&member.0),
        }
    }
}

/// The steps that begin with this fleet, in words. The middle of a long list is left out.
pub fn steps_in_words(fleet: &Fleet, steps: &[Step]) -> String {
    let mut fleet = fleet.clone();
    let words = steps.iter().map(|step| match (*step, step.apply_to_fleet(&mut fleet)) {
        (Step::Join(member, 1), None) => format!("{member} joins"),
        (Step::Join(member, weight), None) => format!("{member} joins with weight {weight}"),
        (Step::Join(member, weight), Some(_)) => format!("{member} joins again with weight {weight}"),
        (Step::Leave(member), _) => format!("{member} leaves"),
    });
    let mut words: Vec<_> = words.collect();
    if steps.len() > 30 {
        words.splice(10..steps.len() - 10, [format!("… {} more steps …", steps.len() - 20)]);
    }
    words.join(", ")
}

/// A list of members, in words.
pub fn members_in_words(members: &[Member]) -> String {
    if members.is_empty() { "nobody".to_owned() } else { list_in_words(members) }
}
