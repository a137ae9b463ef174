//! Test cases for consistent hashing in which the members do not change.
//!
//! Each case is a [`Load`]: a fleet and keys to place on it. A scenario is a list of cases, or a proptest strategy for
//! the run with a given index. `Keys::users(n)` is `user:0`, `user:1` and so on.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use std::collections::BTreeMap;

use proptest::prelude::*;
use sim::Pick;

use super::building_blocks::{
    MOVED_KEYS, Naming, Shape, Size, beside_heavy_members, count_of_replicas, equal_members, fleet, keys,
    largest_fleet, of_shapes,
};
use crate::consistent_hashing::contract::{FAIR_KEYS, MAX_KEYS, MAX_MEMBERS, MAX_WEIGHT};
use crate::consistent_hashing::world::{ALIKE, Extra, FAMILY, Fleet, Keys, Load, MAX_PATHS, MemberStyle, Names};

fn load(fleet: Fleet, keys: Keys, extra: Extra) -> Load {
    Load { fleet, keys, extra }
}

/// Three members, none, and one. A lone member gets so many keys that some lie in every gap of its ring. Finds a ring
/// that does not wrap around, or fails when it is empty.
pub fn smallest() -> Vec<Load> {
    vec![
        load(equal_members(3), Keys::users(300), Extra::None),
        load(equal_members(0), Keys::users(1), Extra::None),
        load(equal_members(1), Keys::users(1_000), Extra::None),
    ]
}

/// Small fleets with plain names and weights. Nothing is shrunk, for the reason that [`never_shrunk`] gives. Finds
/// owners that depend on the instance or on the order of the joins.
pub fn small(_: u64) -> BoxedStrategy<Load> {
    let drawn = (2u32..=8, keys(Naming::Any, 300));
    drawn.prop_map(|(members, keys)| load(equal_members(members), keys, Extra::None)).no_shrink().boxed()
}

/// Members of equal weight, and just enough keys with these names to judge by. Finds a hash function that spreads such
/// keys badly.
pub fn named(members: u32, names: Names) -> Load {
    load(equal_members(members), Keys { names, ..Keys::users(members * FAIR_KEYS as u32) }, Extra::None)
}

/// Keys of the greatest length, with their number at different places. Finds code that hashes only a part of a key. The
/// number is at the start, about 1,300 bytes in, in the middle, or at the end.
pub fn longest_keys() -> Vec<Load> {
    [0, 29, MAX_PATHS / 2, MAX_PATHS].map(|before| named(2, Names::Long { before, behind: MAX_PATHS - before })).into()
}

/// Keys that are only a number. The members' names are also popular seeds: if a name is the seed of its points, plain
/// numbers may lie on them.
pub fn numbers() -> Vec<Load> {
    let numbered = |(base, zeros)| {
        let seeds = Fleet([0, 1, 2, 42].map(|name| (name, 3)).into());
        load(seeds, Keys { names: Names::Number { base, zeros }, ..Keys::users(600) }, Extra::None)
    };
    [(0, 0), (0, 32), (0, 64), (1 << 62, 0)].map(numbered).into()
}

/// A large fleet exposes code that divides the keys too coarsely before the members get them. Most of its names differ
/// from 0 in one bit, so every bit of a name must count. The name 1 is a prefix of 10 to 19. The keys come in groups of
/// eight that differ only in trailing zero bytes. Code that takes such a group for one key spreads them unevenly.
pub fn every_bit_of_a_name(_: u64) -> Just<Load> {
    let bits = Fleet((0..u32::BITS).map(|bit| 1 << bit).chain([0]).chain(10..20).map(|name| (name, 1)).collect());
    Just(load(bits, Keys { names: Names::Zeros, ..Keys::users(MAX_KEYS as u32) }, Extra::None))
}

/// Keys that code may take for each other. A weight of 2 gives a ring more points, so that luck matters less.
pub fn keys_alike(_: u64) -> Just<Load> {
    let keys = Keys { names: Names::Alike, ..Keys::users(FAMILY * ALIKE.len() as u32) };
    Just(load(Fleet((1..=keys.count / FAIR_KEYS as u32).map(|name| (name, 2)).collect()), keys, Extra::None))
}

/// Keys that differ only in how often a character is repeated. Finds code that trims keys.
pub fn padded_keys() -> Vec<Load> {
    ['0', '\0', '/', ' ', '\n', '.', '"', '=', '\u{301}', '\u{feff}'].map(|pad| named(3, Names::Padded(pad))).into()
}

/// Enough members to see a ring with too few points. They have so many keys that luck matters little.
pub fn twenty(_: u64) -> Just<Load> {
    Just(load(equal_members(20), Keys::users(MAX_KEYS as u32), Extra::None))
}

/// The largest fleet whose shares are judged, so that one unlucky member is most likely. Finds a ring with too few points,
/// with the same verdict for every seed.
pub fn most_judged(_: u64) -> Just<Load> {
    Just(load(equal_members((MAX_KEYS as u64 / FAIR_KEYS) as u32), Keys::users(MAX_KEYS as u32), Extra::ManyNames))
}

/// Keys that look like the names of a member's points. Finds code that hashes both in the same way, so that such keys lie
/// on those points. With this weight, the member has more points than there are keys.
pub fn keys_like_points() -> Vec<Load> {
    let styles = [(MemberStyle::Number, "-:#_/., "), (MemberStyle::Display, "-:#_/"), (MemberStyle::Debug, "-:#")];
    let names = styles.into_iter().flat_map(|(style, separators)| {
        separators.chars().map(move |separator| Names::LikePoints { style, separator })
    });
    let keys = |names| Keys { names, ..Keys::users(3 * FAIR_KEYS as u32) };
    names.map(|names| with_weights(&[(1, 4), (2, 4), (3, 4)], keys(names))).collect()
}

/// Members of equal weight. Each one that is judged is one more chance to see a ring with too few points.
pub fn equal_weights(_: u64) -> BoxedStrategy<Load> {
    // With 1,600 keys, even each of ten members has a fair share above `FAIR_KEYS`.
    let drawn = (fleet(Naming::Any, Size { members: 8..=10, weights: 1..=1 }), keys(Naming::Any, 1_600));
    drawn.prop_map(|(fleet, keys)| load(fleet, keys, Extra::None)).boxed()
}

/// A fleet that is given as pairs of a member's name and its weight.
fn with_weights(weights: &[(u32, u32)], keys: Keys) -> Load {
    load(Fleet(weights.iter().copied().collect()), keys, Extra::None)
}

/// Members of chosen weights, and enough keys to judge by. One member's name may be a prefix of another's. Finds
/// weights that are ignored, capped or rounded. Each number of keys gives the lightest member a fair share of at least
/// `FAIR_KEYS`, below which it would not be judged.
pub fn chosen_weights() -> Vec<Load> {
    vec![
        with_weights(&[(1, 1), (2, 4)], Keys::users(1_000)),
        with_weights(&[(1, MAX_WEIGHT), (11, MAX_WEIGHT / 9)], Keys::users(1_600)),
        with_weights(&[(1, MAX_WEIGHT), (2, MAX_WEIGHT / 5)], Keys::users(1_000)),
        with_weights(&[(1, 8), (2, 15), (3, 15), (4, 15), (5, 15), (6, 15)], Keys::users(1_600)),
        with_weights(&[(1, 17), (2, 32), (3, 32), (4, 32)], Keys::users(1_200)),
        with_weights(&[(1, 20), (2, MAX_WEIGHT), (3, MAX_WEIGHT), (4, MAX_WEIGHT)], Keys::users(2_400)),
    ]
}

/// A member's weight shrinks or grows to that in a fleet of [`chosen_weights`]. Finds a `join` that leaves a member
/// with the share of its old weight, which moves no key and so keeps the rule about moves. Stage 2 has judged the same
/// fleet and keys, so a placement that depends only on its fleet needs no further luck.
pub fn changed_weights() -> Vec<Load> {
    let unchanged = chosen_weights().swap_remove(0);
    let weights = unchanged.fleet.0.values().rev();
    weights.map(|weight| Load { extra: Extra::FirstWeight(*weight), ..unchanged.clone() }).collect()
}

/// Members of unequal weights: with the least and the greatest name, and as many as a fleet may have. Finds overflows
/// and fixed capacities.
pub fn greatest_fleets() -> Vec<Load> {
    vec![
        with_weights(&[(0, 1), (5, 2), (u32::MAX, 17)], Keys::users(4_000)),
        load(largest_fleet(), Keys::users(900), Extra::None),
    ]
}

/// A few members of random weights, and enough keys to judge by. Finds shares that are not proportional to the weights.
pub fn weighted(_: u64) -> BoxedStrategy<Load> {
    let drawn = (fleet(Naming::Any, Size { members: 2..=4, weights: 1..=4 }), keys(Naming::Any, 1_600));
    drawn.prop_map(|(fleet, keys)| load(fleet, keys, Extra::None)).boxed()
}

/// Any small fleet, with few keys. Finds lists of replicas that are too short or have a member twice.
pub fn any(naming: Naming) -> BoxedStrategy<Load> {
    let drawn = (count_of_replicas(), fleet(naming, Size { members: 2..=8, weights: 1..=3 }), keys(naming, MOVED_KEYS));
    drawn.prop_map(|(replicas, fleet, keys)| load(fleet, keys, Extra::Replicas(replicas))).boxed()
}

/// Any small fleet, for bugs that depend on chance. Shrinking would look for the fleet in which such a bug barely
/// shows, and there it would show in one run and not in the next.
pub fn never_shrunk(_: u64) -> BoxedStrategy<Load> {
    any(Naming::Any).no_shrink().boxed()
}

/// The most keys that are assigned in one call. Finds large assignments that differ between instances.
pub fn most_keys(_: u64) -> Just<Load> {
    Just(load(Fleet([(1, 1), (2, 2)].into()), Keys::users(MAX_KEYS as u32), Extra::Replicas(1)))
}

/// A fleet of middle size. The largest fleet is slow to build three times, so it is left to the promise about the order
/// of joins, which also compares two instances.
pub fn middle(nth: u64) -> BoxedStrategy<Load> {
    of_shapes(Naming::Any, nth, &[Shape::Middle], |_, fleet, keys| load(fleet, keys, Extra::Replicas(3)))
}

/// Fleets of two or three, with enough keys that some lie in every gap. Also a light member that is easily missed
/// beside heavy ones.
pub fn short_lists() -> Vec<Load> {
    vec![
        load(equal_members(2), Keys::users(1_000), Extra::Replicas(2)),
        load(equal_members(3), Keys::users(600), Extra::Replicas(3)),
        load(beside_heavy_members(1), Keys::users(100), Extra::Replicas(4)),
    ]
}

/// The largest fleet: it has more members than a word has bits, and its lists take the longest walks around a ring.
pub fn longest_lists(_: u64) -> Just<Load> {
    Just(load(largest_fleet(), Keys::users(160), Extra::Replicas(MAX_MEMBERS)))
}

/// Short and whole lists in fleets of several shapes. Finds lists that go wrong only at some lengths.
pub fn any_lists(nth: u64) -> BoxedStrategy<Load> {
    of_shapes(Naming::Any, nth, &[Shape::Small, Shape::Middle], |random, fleet, keys| {
        let count = random.pick(&[2, 5, fleet.size()]);
        load(fleet, keys, Extra::Replicas(count))
    })
}

/// Edge cases. Fleets have no member, one or two. There may be no keys, or one empty key. Finds panics and endless
/// searches for more members.
pub fn few_or_none() -> Vec<Load> {
    let from_n7 = |members: u32| Fleet((7..7 + members).map(|name| (name, 1)).collect());
    vec![
        load(Fleet::default(), Keys::users(20), Extra::Replicas(1)),
        load(equal_members(2), Keys::users(0), Extra::Replicas(1)),
        load(from_n7(1), Keys::users(600), Extra::Replicas(3)),
        load(Fleet::default(), Keys::users(20), Extra::Replicas(3)),
        load(equal_members(2), Keys { names: Names::Mixed, ..Keys::users(1) }, Extra::Replicas(5)),
        load(from_n7(2), Keys::users(20), Extra::Replicas(0)),
        load(from_n7(2), Keys::users(20), Extra::Replicas(usize::MAX)),
    ]
}

/// Two members whose names are far apart, and keys that are not ASCII. Finds tables that are indexed by name, and keys
/// that are cut inside a character.
pub fn far_apart(_: u64) -> Just<Load> {
    let fleet = Fleet(BTreeMap::from([(0, 1), (u32::MAX, 1)]));
    Just(load(fleet, Keys { names: Names::Wide, ..Keys::users(120) }, Extra::Replicas(2)))
}

/// Fleets, and keys to assign without slack. In a large fleet, some members end up full and others do not. Finds bounds
/// that are off by one.
pub fn no_slack() -> Vec<Load> {
    vec![
        load(equal_members(3), Keys::users(100), Extra::SlackPercent(0)),
        load(equal_members(1), Keys::users(60), Extra::SlackPercent(0)),
        load(beside_heavy_members(20), Keys::users(330), Extra::SlackPercent(0)),
        load(Fleet((1..).zip([1; 20].into_iter().chain([70])).collect()), Keys::users(330), Extra::SlackPercent(0)),
    ]
}

/// Assignments with the greatest names, slacks, keys, fleets and numbers of keys. The members with the greatest names
/// have room to spare, though not for twice as many keys. All members have room with the greatest slack, and with a
/// slack whose low bits are zeros.
pub fn greatest_assignments() -> Vec<Load> {
    let greatest = Fleet(BTreeMap::from([(u32::MAX - 1, 1), (u32::MAX, 1)]));
    vec![
        load(greatest.clone(), Keys::users(600), Extra::SlackPercent(30)),
        load(greatest, Keys::users(100), Extra::SlackPercent(u32::MAX)),
        load(equal_members(8), Keys { names: Names::Marked, ..Keys::users(100) }, Extra::SlackPercent(1 << 16)),
        load(equal_members(65), Keys { names: Names::Zeros, ..Keys::users(600) }, Extra::SlackPercent(0)),
        // This is the greatest multiple of 3 within `MAX_KEYS`, so no bound is rounded up. Code that assigns the keys
        // in batches rounds up in each, and exceeds the bound.
        load(equal_members(3), Keys::users(6_399), Extra::SlackPercent(0)),
    ]
}

/// Two members with room to spare, though not for twice as many keys. Finds code that ignores the slack.
pub fn room_to_spare(_: u64) -> Just<Load> {
    Just(load(equal_members(2), Keys::users(600), Extra::SlackPercent(30)))
}

/// Any small fleet, and keys to assign with some slack. Finds bounds that ignore weights, and keys that skip a member
/// with room.
pub fn bounded(naming: Naming) -> BoxedStrategy<Load> {
    let drawn =
        (fleet(naming, Size { members: 2..=8, weights: 1..=3 }), keys(naming, MOVED_KEYS), (0u32..=40).no_shrink());
    drawn.prop_map(|(fleet, keys, slack)| load(fleet, keys, Extra::SlackPercent(slack))).boxed()
}

/// Keys to assign with little slack, in fleets of several shapes. Finds the same mistakes as [`bounded`] in heavier and
/// larger fleets.
pub fn any_bounded(nth: u64) -> BoxedStrategy<Load> {
    of_shapes(Naming::Any, nth, &[Shape::Small, Shape::Heavy, Shape::Middle], |random, fleet, keys| {
        load(fleet, keys, Extra::SlackPercent(random.pick(&[0, 1, 5, 25])))
    })
}
