//! The contract of `consistent_hashing`.

use std::fmt;

use serde::{Deserialize, Serialize};
use sim::choice::{Fnv, mix};

/// Each member must own at least this percentage of its fair share, if that share is [`FAIR_KEYS`] keys or more.
pub const MIN_PERCENT: u64 = 50;

/// Each member must own at most this percentage of its fair share, if that share is [`FAIR_KEYS`] keys or more.
pub const MAX_PERCENT: u64 = 150;

/// A member's load is judged only if its fair share is at least this many keys. With fewer keys, the load is a matter
/// of luck.
pub const FAIR_KEYS: u64 = 150;

/// The greatest weight of a member.
pub const MAX_WEIGHT: u32 = 100;

/// The maximum number of members in a fleet.
pub const MAX_MEMBERS: usize = 65;

/// The greatest total weight of a fleet.
pub const MAX_TOTAL_WEIGHT: u32 = 320;

/// The maximum number of joins and leaves that an instance sees.
pub const MAX_CHANGES: usize = 600;

/// The maximum number of keys that are assigned in one call, or counted for a fair share.
pub const MAX_KEYS: usize = 6_400;

/// The greatest length of a key, in bytes.
pub const MAX_KEY_BYTES: usize = 4_500;

// ANCHOR: placement
/// Says which members of a fleet hold a key.
///
/// # Stage 1: An owner for each key
///
/// - `replicas(key, 1)` must return one member of the fleet: the key's *owner*. If there are no members, the list must
///   be empty.
/// - Two instances with the same members and weights must give a key the same owner, whatever the order of the joins,
///   and in any process on any machine, whichever Rust release has built it.
///
/// In this stage, each member joins once, with weight 1.
///
/// # Stage 2: Fair shares
///
/// A member's weight is 1 to [`MAX_WEIGHT`]. Its *fair share* is the number of keys × its weight / the total weight.
///
/// - If a member's fair share is at least [`FAIR_KEYS`] keys, it must own at least [`MIN_PERCENT`] % and at most
///   [`MAX_PERCENT`] % of that share.
///
/// These bounds apply to keys that were not picked for their hash values. A key is any text, even an empty one. Keys
/// that differ in any byte are different keys.
///
/// # Stage 3: Replicas
///
/// - `replicas(key, count)` must return `count` different members of the fleet. If the fleet has fewer members, it must
///   return all of them.
/// - The owner must come first. You choose the order of the others, but that order must stay the same as long as the
///   fleet does.
/// - A longer list of a key's replicas must begin with the shorter list.
///
/// `count` is any number, from 0 to `usize::MAX`.
///
/// # Stage 4: Few keys move
///
/// Calling `join` for a member that is already in the fleet sets its new weight. For each key, and any number of
/// replicas:
///
/// - When a member joins, or its weight grows, it may replace one other member among the replicas. If there were fewer
///   members than replicas, a new member must be added to the list.
/// - When a member that held a replica leaves, one other member must replace it, if one is available.
/// - When a member's weight shrinks, one other member may replace it.
/// - Nothing else may change.
///
/// # Stage 5: A bound on the load
///
/// - `assign` must return one member for each key, in the order of the keys. If there are no members, the result must
///   be empty.
/// - A member must not get more keys than its [`bound`]. A member that has that many is *full*.
/// - A key may skip only full members: in the key's list of replicas, every member before the assigned one must be full
///   once all keys are assigned.
///
/// The list of keys has no duplicates, and may be empty. The slack may be any number. You choose which keys a full
/// member keeps.
///
/// # Stage 6: Depend only on the members
///
/// - Two instances with the same members and weights must return the same replicas for every key. Members that came and
///   went must make no difference, and nor must earlier weights or earlier queries.
/// - They must also assign the same keys in the same way, given the same order of the keys and the same slack.
/// - A member that rejoins must be treated as if it had never left. Calling `leave` for a member that is not in the
///   fleet must change nothing.
///
/// An instance sees up to [`MAX_CHANGES`] joins and leaves, with any queries in between. Every promise must also hold
/// with [`MAX_MEMBERS`] members, with keys of [`MAX_KEY_BYTES`], and with any number as a name.
///
/// # Fine print
///
/// 1. **Fleets.** A fleet has at most [`MAX_MEMBERS`] members, with a total weight of at most [`MAX_TOTAL_WEIGHT`]. A
///    member's name is any number, from 0 to `u32::MAX`. Two names can be far apart.
/// 2. **Keys.** A key has at most [`MAX_KEY_BYTES`] bytes. At most [`MAX_KEYS`] keys are assigned in one call, or
///    counted for a fair share. Keys that were not picked for their hash values include, for example, names that differ
///    in a number, wherever the number is and however long the names are.
/// 3. **Equal hashes.** You may assume that different inputs never get the same value from a good hash function of 64
///    bits. With fewer bits they can, and every promise must still hold.
/// 4. **Your choice.** It is up to you which member gets which key. With a different fleet, the order of a key's
///    replicas may differ, as far as stage 4 allows. The same keys in a different order may be assigned differently.
/// 5. **Luck.** With any hash function, a share is unfair in a few fleets. So the checks measure the standard deviation
///    of the shares in many fleets of 42 equal members with [`MAX_KEYS`] keys. If it is above 13.7 % of a fair share,
///    they go on until one of these fleets is unfair. A ring with 100 points for each unit of weight stays below that.
pub trait Placement: Send + Sync + 'static {
    /// A placement without members.
    fn new() -> Self
    where
        Self: Sized;

    /// Adds a member with this weight.
    fn join(&mut self, member: Member, weight: u32);

    /// Removes a member. From stage 4 on.
    fn leave(&mut self, member: Member);

    /// Up to `count` members that hold this key, its owner first.
    fn replicas(&self, key: &str, count: usize) -> Vec<Member>;

    /// One member for each key, with a bound on the load. From stage 5 on.
    fn assign(&self, keys: &[String], slack_percent: u32) -> Vec<Member>;
}

/// A member of a fleet, named by any number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Member(pub u32);

/// A 64-bit hash that spreads well and is the same on every machine forever, which Rust's own hashers don't promise.
/// Each seed gives a different hash function.
pub fn hash64(seed: u64, bytes: &[u8]) -> u64 {
    let mut hash = Fnv::new();
    hash.bytes(bytes);
    mix(hash.finish() ^ mix(seed.wrapping_add(0x9e37_79b9_7f4a_7c15)))
}
// ANCHOR_END: placement

// ANCHOR: bound
/// How many of `keys` keys a member of this weight may be assigned: its fair share plus `slack_percent` %, rounded up.
pub fn bound(keys: usize, weight: u32, total_weight: u32, slack_percent: u32) -> usize {
    let allowed = keys as u128 * u128::from(weight) * (100 + u128::from(slack_percent));
    usize::try_from(allowed.div_ceil(100 * u128::from(total_weight.max(1)))).unwrap_or(usize::MAX)
}
// ANCHOR_END: bound

impl fmt::Display for Member {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "n{}", self.0)
    }
}
