//! Who holds this key?
//!
//! Contract: `harness/ch08/src/consistent_hashing/contract.rs`. Lesson: `cargo xtask lesson consistent_hashing`.
//!
//! Up to stage 5: `assign` walks on past members that are full. Two rings with the same members may still assign the
//! same keys differently.

use std::collections::{BTreeSet, HashMap};

use ch08::consistent_hashing::{Member, Placement, bound, hash64};

/// How many points a member has for each unit of its weight.
const POINTS: u32 = 128;

/// Keys and points are hashed with different seeds. Otherwise a key that is named like a point would lie on that point.
const OF_KEYS: u64 = 1;
const OF_POINTS: u64 = 2;

/// A ring of points; a key belongs to the first point at or after its own position.
pub struct Ring {
    /// The position and the member of each point, in order.
    points: Vec<(u64, Member)>,
    weights: HashMap<Member, u32>,
}

impl Placement for Ring {
    fn new() -> Self {
        Ring { points: Vec::new(), weights: HashMap::new() }
    }

    fn join(&mut self, member: Member, weight: u32) {
        // The member may be there already. Its points get the same positions again, so few keys move.
        self.leave(member);
        self.weights.insert(member, weight);
        self.points.extend((0..weight * POINTS).map(|nth| (place_of_point(member, nth), member)));
        self.points.sort();
    }

    fn leave(&mut self, member: Member) {
        self.weights.remove(&member);
        self.points.retain(|(_, other)| *other != member);
    }

    fn replicas(&self, key: &str, count: usize) -> Vec<Member> {
        self.walk(key).take(count).collect()
    }

    fn assign(&self, keys: &[String], slack_percent: u32) -> Vec<Member> {
        let total = self.weights.values().sum();
        // The limit follows from the number of all keys, not from the number placed so far.
        let limit = |weight: &u32| bound(keys.len(), *weight, total, slack_percent);
        let mut room: HashMap<Member, usize> =
            self.weights.iter().map(|(member, weight)| (*member, limit(weight))).collect();
        let mut assigned: HashMap<&String, Option<Member>> = keys.iter().map(|key| (key, None)).collect();
        // Stage 6: in which order does this loop place the keys?
        for (key, chosen) in &mut assigned {
            *chosen = self.walk(key).find(|member| room[member] > 0);
            if let Some(member) = chosen {
                *room.entry(*member).or_default() -= 1;
            }
        }
        keys.iter().filter_map(|key| assigned[key]).collect()
    }
}

impl Ring {
    /// All members, in the order in which the walk from a key's position first meets them.
    fn walk(&self, key: &str) -> impl Iterator<Item = Member> {
        let place = hash64(OF_KEYS, key.as_bytes());
        let start = self.points.partition_point(|(point, _)| *point < place);
        // The first point follows the last one.
        let round = self.points[start..].iter().chain(&self.points[..start]);
        // A member counts only once. Otherwise one failure could destroy two replicas.
        let mut met = BTreeSet::new();
        round.map(|(_, member)| *member).filter(move |member| met.insert(*member))
    }
}

/// The position of a member's point. Member and number take four bytes each, so no two points have the same name.
fn place_of_point(member: Member, nth: u32) -> u64 {
    hash64(OF_POINTS, &[member.0.to_le_bytes(), nth.to_le_bytes()].concat())
}
