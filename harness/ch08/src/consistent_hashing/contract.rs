//! The contract of `consistent_hashing`.

use std::fmt;

use serde::{Deserialize, Serialize};
use sim::choice::{Fnv, mix};

// ANCHOR: numbers
/// Each member owns at least this percentage of its fair share, if that share is [`FAIR_KEYS`] keys or more.
pub const LEAST_PERCENT: u64 = 50;

/// Each member owns at most this percentage of its fair share, if that share is [`FAIR_KEYS`] keys or more.
pub const MOST_PERCENT: u64 = 150;

/// A member's load is judged only if its fair share is at least this many keys. With fewer keys, the load is a matter
/// of luck.
pub const FAIR_KEYS: u64 = 150;

/// The greatest weight of a member.
pub const MOST_WEIGHT: u32 = 100;
// ANCHOR_END: numbers

// ANCHOR: placement
/// Says which members of a fleet hold a key. The answer depends only on the members, their weights, and the key.
///
/// A member's *fair share* is its share of the keys by weight: keys × its weight / the total weight.
///
/// # What is promised
///
/// - **Every instance computes the same.** Two instances that have the same members with the same weights place every
///   key in the same way. The order of the joins does not matter, nor do members that came and went in between, nor the
///   process or the machine. Given the same keys in the same order and the same slack, they also
///   [`assign`](Self::assign) them in the same way, whatever they were asked before.
/// - **The load is even.** If a member's fair share is at least [`FAIR_KEYS`] keys, it owns at least [`LEAST_PERCENT`]
///   % and at most [`MOST_PERCENT`] % of that share. This holds for keys that were not chosen by their hashes. An
///   example is names that differ in a number, wherever the number is and however long the names are. Keys that
///   differ in any byte are different keys.
/// - **Few keys move.** When a member joins, the replicas of a key stay on the same members, or the new member replaces
///   one of them. When a member leaves, only keys that had a replica there change, and each gets one other member
///   instead. When a member's weight grows, it may replace one other member among the replicas of a key. When its
///   weight shrinks, one other member may replace it. Nothing else changes. All this holds for any number of replicas.
/// - **Replicas are apart.** The replicas of a key are on different members. A longer list of a key's replicas begins
///   with the shorter list.
/// - **Bounded load.** [`assign`](Self::assign) gives no member more than its [`bound`], and moves a key past a member
///   only if that member is full.
///
/// # Limits
///
/// A fleet has at most 65 members, with a total weight of at most 320. An instance sees at most 600 joins and leaves,
/// with any questions in between. A key has at most 4,500 bytes. At most 6,400 keys are assigned in one call, or counted
/// for a fair share. The slack and the number of replicas can be any numbers. With so few keys, you may assume that
/// different inputs never get the same value from a good hash function, if you keep about 32 of its bits or more.
pub trait Placement: Send + Sync + 'static {
    /// A placement without members.
    fn new() -> Self
    where
        Self: Sized;

    /// Adds a member with this weight: at least 1, at most [`MOST_WEIGHT`]. If it is a member already, this is its new
    /// weight. If it had left, it is as if it had never left.
    fn join(&mut self, member: Member, weight: u32);

    /// Removes a member. If it is not in the fleet, nothing changes.
    fn leave(&mut self, member: Member);

    /// The members that hold the replicas of a key: its owner first, then the others in an order of your choice. A key
    /// is any text, even an empty one. The order stays the same as long as the fleet does. With another fleet it may
    /// differ, as far as *Few keys move* allows. Returns as many members as asked for, or all members if there are
    /// fewer. So [`usize::MAX`] returns all.
    fn replicas(&self, key: &str, count: usize) -> Vec<Member>;

    /// Returns one member for each of these keys, so that no member gets more than its [`bound`]. In the order of a
    /// key's [`replicas`](Self::replicas), every member before the assigned one is full in the end. You choose which
    /// keys a full member keeps, so the same keys in another order may be assigned differently. No key appears twice.
    /// Without members, the answer is empty.
    fn assign(&self, keys: &[String], slack_percent: u32) -> Vec<Member>;
}
// ANCHOR_END: placement

// ANCHOR: given
/// A member of a fleet. Any number can be a name, including 0 and the greatest number, and two names can be far apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Member(pub u32);

/// How many of `keys` keys a member of this weight may be assigned: its fair share plus `slack_percent` %, rounded up.
pub fn bound(keys: usize, weight: u32, total_weight: u32, slack_percent: u32) -> usize {
    let allowed = keys as u128 * u128::from(weight) * (100 + u128::from(slack_percent));
    usize::try_from(allowed.div_ceil(100 * u128::from(total_weight.max(1)))).unwrap_or(usize::MAX)
}

/// A 64-bit hash that spreads well and is the same on every machine forever, which Rust's own hashers don't promise.
/// Each seed gives a different hash function.
pub fn hash64(seed: u64, bytes: &[u8]) -> u64 {
    let mut hash = Fnv::new();
    hash.bytes(bytes);
    mix(hash.finish() ^ mix(seed.wrapping_add(0x9e37_79b9_7f4a_7c15)))
}
// ANCHOR_END: given

impl fmt::Display for Member {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "n{}", self.0)
    }
}
