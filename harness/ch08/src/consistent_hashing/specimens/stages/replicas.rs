//! Who holds this key?
//!
//! Contract: `harness/ch08/src/consistent_hashing/contract.rs`. Lesson: `cargo xtask lesson consistent_hashing`.
//!
//! Up to stage 3: a walk round the ring finds the replicas of a key. A member can join only once, and cannot leave.

use std::collections::BTreeSet;

use ch08::consistent_hashing::{Member, Placement, hash64};

// You will probably need this in stage 5.
#[allow(unused_imports)]
use ch08::consistent_hashing::bound;

/// How many points a member has for each unit of its weight.
const POINTS: u32 = 128;

/// Keys and points are hashed with different seeds. Otherwise a key that is named like a point would lie on that point.
const OF_KEYS: u64 = 1;
const OF_POINTS: u64 = 2;

/// A ring of points; a key belongs to the first point at or after its own position.
pub struct Ring {
    /// The position and the member of each point, in order.
    points: Vec<(u64, Member)>,
    // Stage 5 also needs the weights.
}

impl Placement for Ring {
    fn new() -> Self {
        Ring { points: Vec::new() }
    }

    fn join(&mut self, member: Member, weight: u32) {
        // Stage 4: the member may be there already, with another weight.
        self.points.extend((0..weight * POINTS).map(|nth| (place_of_point(member, nth), member)));
        self.points.sort();
    }

    fn leave(&mut self, member: Member) {
        let _ = member;
        todo!("stage 4: remove this member's points, and no others")
    }

    fn replicas(&self, key: &str, count: usize) -> Vec<Member> {
        self.walk(key).take(count).collect()
    }

    fn assign(&self, keys: &[String], slack_percent: u32) -> Vec<Member> {
        let _ = (keys, slack_percent);
        todo!("stage 5: walk on past members that are full")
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
