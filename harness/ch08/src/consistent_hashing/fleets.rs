//! Fleets and keys to test the promises with.

use std::collections::BTreeMap;
use std::fmt;

use explore::property::chosen_first;
use proptest::collection::btree_map;
use proptest::prelude::*;
use proptest::strategy::BoxedStrategy;
use render::explain::{list_in_words, plural};

use super::contract::{MOST_WEIGHT, Member};
use super::instance::{Instance, Keys, Make, Names};

/// How many keys are used to see what moves.
const MOVED_KEYS: u32 = 300;

/// The members of a fleet with their weights.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Fleet(pub BTreeMap<u32, u32>);

impl Fleet {
    /// A placement of these members, which join in the order of their numbers.
    pub fn placement(&self, make: Make) -> Box<dyn Instance> {
        let mut placement = make();
        self.0.iter().for_each(|(member, weight)| placement.join(Member(*member), *weight));
        placement
    }

    pub fn total_weight(&self) -> u32 {
        self.0.values().sum()
    }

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

/// A fleet and keys to place.
#[derive(Clone, Debug)]
pub struct Load {
    pub fleet: Fleet,
    pub keys: Keys,
    /// The number of replicas asked for, or the slack in percent, where that matters.
    pub extra: Extra,
}

/// The extra parameter that a law needs.
#[derive(Clone, Copy, Debug)]
pub enum Extra {
    None,
    Replicas(usize),
    SlackPercent(u32),
}

impl fmt::Display for Load {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} and {}", self.fleet, self.keys)?;
        match self.extra {
            Extra::None => Ok(()),
            Extra::Replicas(usize::MAX) => out.write_str(", as many replicas as possible"),
            Extra::Replicas(count) => write!(out, ", {} each", plural(count as u64, "replica")),
            Extra::SlackPercent(percent) => write!(out, ", with {percent} % of slack"),
        }
    }
}

/// A fleet that changes.
#[derive(Clone, Debug)]
pub struct Change {
    pub fleet: Fleet,
    pub member: Member,
    pub keys: Keys,
    pub replicas: usize,
    pub what: What,
}

/// What happens to the member.
#[derive(Clone, Copy, Debug)]
pub enum What {
    Joins { weight: u32 },
    Leaves,
    Weighs { weight: u32 },
}

impl fmt::Display for Change {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Change { fleet, member, keys, replicas, what } = self;
        match what {
            What::Joins { weight: 1 } => write!(out, "{member} joins {fleet}")?,
            What::Joins { weight } => write!(out, "{member} joins with weight {weight} {fleet}")?,
            What::Leaves => write!(out, "{member} leaves {fleet}")?,
            What::Weighs { weight } => write!(out, "the weight of {member} becomes {weight} in {fleet}")?,
        }
        write!(out, "; {keys}, {} each", plural(*replicas as u64, "replica"))
    }
}

/// Keys are not shrunk: they would only look simpler, and each value that is tried costs some milliseconds.
pub fn keys(count: u32) -> impl Strategy<Value = Keys> {
    let times = || prop::sample::select(vec![0, 2]);
    let long = (times(), times()).prop_map(|(before, behind)| Names::Long { before, behind });
    let names = prop_oneof![Just(Names::Short), long];
    (0u32..1_000, names).prop_map(move |(thousand, names)| Keys { first: thousand * 1_000, count, names }).no_shrink()
}

/// The number of replicas is drawn first, so it is shrunk first: with one replica, a small fleet shows more.
fn count_of_replicas() -> impl Strategy<Value = usize> {
    1usize..=3
}

/// A random fleet. Its members' names are small numbers, or numbers with the same low bits, or the greatest numbers.
fn fleet(
    members: std::ops::RangeInclusive<usize>,
    weights: std::ops::RangeInclusive<u32>,
) -> impl Strategy<Value = Fleet> {
    let zeros = prop_oneof![2 => Just(0u32), 1 => 16u32..=27, 1 => Just(u32::BITS)];
    let members = btree_map((1u32..=24).no_shrink(), weights, members);
    let named = |(members, zeros): (BTreeMap<u32, u32>, u32)| {
        let name = |member: u32| member.checked_shl(zeros).unwrap_or(member.wrapping_neg());
        Fleet(members.into_iter().map(|(member, weight)| (name(member), weight)).collect())
    };
    (members, zeros.no_shrink()).prop_map(named)
}

/// A fleet of n1, n2 and so on, with equal weights.
pub fn equal(members: u32) -> Fleet {
    Fleet((1..=members).map(|member| (member, 1)).collect())
}

fn load(fleet: Fleet, keys: Keys, extra: Extra) -> Load {
    Load { fleet, keys, extra }
}

/// Members of equal weight, and enough keys to judge by. Keys with thousands of bytes are slow to hash, so there are
/// just enough of them. A large fleet exposes code that divides the keys too coarsely before the members get them.
pub fn equals(index: u64) -> BoxedStrategy<Load> {
    let names = Names::Long { before: 51, behind: 51 };
    let endless = load(equal(2), Keys { names, ..Keys::users(400) }, Extra::None);
    let crowd = load(equal(20), Keys::users(6_400), Extra::None);
    chosen_first(index, vec![endless, crowd], || {
        let drawn = (fleet(2..=8, 1..=1), keys(1_600));
        drawn.prop_map(|(fleet, keys)| load(fleet, keys, Extra::None)).boxed()
    })
}

/// Members of different weights, and enough keys to judge by. One member's name may be a prefix of another's.
pub fn weighted(index: u64) -> BoxedStrategy<Load> {
    let two = |one, (other, weight)| {
        let fleet = Fleet(BTreeMap::from([(1, one), (other, weight)]));
        load(fleet, Keys::users(1_600), Extra::None)
    };
    let pieces = vec![two(1, (2, 4)), two(MOST_WEIGHT, (11, MOST_WEIGHT / 9)), two(MOST_WEIGHT, (2, MOST_WEIGHT / 5))];
    chosen_first(index, pieces, || {
        let drawn = (fleet(2..=4, 1..=4), keys(1_600));
        drawn.prop_map(|(fleet, keys)| load(fleet, keys, Extra::None)).boxed()
    })
}

/// Any fleet, with few keys.
pub fn any(_: u64) -> BoxedStrategy<Load> {
    let drawn = (count_of_replicas(), fleet(2..=8, 1..=3), keys(MOVED_KEYS));
    drawn.prop_map(|(replicas, fleet, keys)| load(fleet, keys, Extra::Replicas(replicas))).boxed()
}

/// Any fleet, for bugs that depend on chance. Shrinking would look for the fleet in which such a bug barely shows, and
/// there it would show in one run and not in the next.
pub fn unshrunk(index: u64) -> BoxedStrategy<Load> {
    any(index).no_shrink().boxed()
}

/// Fleets of two or three, with enough keys that some lie in every gap. Also a light member that is easily missed
/// beside heavy ones, and all members of a fleet with more members than a word has bits.
pub fn small(index: u64) -> BoxedStrategy<Load> {
    let piece = |fleet, count, replicas| load(fleet, Keys::users(count), Extra::Replicas(replicas));
    let unequal = Fleet(BTreeMap::from([(1, 1), (2, MOST_WEIGHT), (3, MOST_WEIGHT), (4, MOST_WEIGHT)]));
    let pieces =
        vec![piece(equal(2), 1_500, 2), piece(equal(3), 1_500, 3), piece(unequal, 100, 4), piece(equal(65), 50, 65)];
    chosen_first(index, pieces, || any(index))
}

/// Edge cases. Fleets have no member, one, two, or two whose names are far apart. There are no keys, one empty key, or
/// keys that are not ASCII.
pub fn lonely(index: u64) -> BoxedStrategy<Load> {
    let lone = |members: u32, replicas| {
        let fleet = Fleet((0..members).map(|place| (7 + place, 1)).collect());
        load(fleet, Keys::users(600), Extra::Replicas(replicas))
    };
    let far_apart = Fleet(BTreeMap::from([(0, 1), (u32::MAX, 1)]));
    let pieces = vec![
        lone(0, 1),
        load(equal(2), Keys::users(0), Extra::Replicas(1)),
        lone(1, 3),
        lone(0, 3),
        load(equal(2), Keys { names: Names::Empty, ..Keys::users(1) }, Extra::Replicas(5)),
        lone(2, 0),
        load(far_apart, Keys { names: Names::Wide, ..Keys::users(600) }, Extra::Replicas(2)),
        lone(2, usize::MAX),
    ];
    chosen_first(index, pieces, || any(index))
}

/// A fleet, and keys to assign with little or much slack. In a large fleet, some members end up full and others do not.
/// 50 keys plus 10 % are exactly 55, but not in floating point. The members with the greatest names have room to spare,
/// though not for twice as many keys. All members have room with the greatest slack, and with a slack whose low bits
/// are zeros.
pub fn bounded(index: u64) -> BoxedStrategy<Load> {
    let piece = |fleet, count, slack| load(fleet, Keys::users(count), Extra::SlackPercent(slack));
    let greatest = Fleet(BTreeMap::from([(u32::MAX - 1, 1), (u32::MAX, 1)]));
    let pieces = vec![
        piece(equal(3), 100, 0),
        piece(equal(8), 400, 10),
        piece(equal(40), 195, 0),
        piece(greatest.clone(), 600, 30),
        piece(greatest, 100, u32::MAX),
        piece(equal(8), 400, 1 << 16),
    ];
    chosen_first(index, pieces, || {
        let drawn = (fleet(2..=8, 1..=3), keys(MOVED_KEYS), (0u32..=40).no_shrink());
        drawn.prop_map(|(fleet, keys, slack)| load(fleet, keys, Extra::SlackPercent(slack))).boxed()
    })
}

/// The weight of a member that joins or changes: often more than that of all others.
fn new_weight() -> impl Strategy<Value = u32> {
    prop::sample::select(vec![1, 2, 3, 9])
}

/// A member joins.
pub fn join(_: u64) -> BoxedStrategy<Change> {
    let drawn = (count_of_replicas(), fleet(1..=7, 1..=2), (25u32..=40).no_shrink(), new_weight(), keys(MOVED_KEYS));
    let change = |(replicas, fleet, member, weight, keys)| {
        let what = What::Joins { weight };
        Change { fleet, member: Member(member), keys, replicas, what }
    };
    drawn.prop_map(change).boxed()
}

/// A member leaves.
pub fn leave(_: u64) -> BoxedStrategy<Change> {
    let drawn = (count_of_replicas(), fleet(2..=8, 1..=4), any_place(), keys(MOVED_KEYS));
    let change = |(replicas, fleet, place, keys): (usize, Fleet, prop::sample::Index, Keys)| {
        let member = one_of(&fleet, place);
        Change { fleet, member, keys, replicas, what: What::Leaves }
    };
    drawn.prop_map(change).boxed()
}

/// A member gets a new weight.
pub fn reweigh(_: u64) -> BoxedStrategy<Change> {
    let drawn = (count_of_replicas(), fleet(2..=6, 1..=4), any_place(), new_weight(), keys(MOVED_KEYS));
    let change = |(replicas, fleet, place, weight, keys): (usize, Fleet, prop::sample::Index, u32, Keys)| {
        let member = one_of(&fleet, place);
        Change { fleet, member, keys, replicas, what: What::Weighs { weight } }
    };
    drawn.prop_map(change).boxed()
}

fn any_place() -> impl Strategy<Value = prop::sample::Index> {
    proptest::arbitrary::any::<prop::sample::Index>().no_shrink()
}

fn one_of(fleet: &Fleet, place: prop::sample::Index) -> Member {
    let members: Vec<_> = fleet.members().collect();
    *place.get(&members)
}

/// A list of members, in words.
pub fn told(members: &[Member]) -> String {
    if members.is_empty() { "nobody".to_owned() } else { list_in_words(members) }
}
