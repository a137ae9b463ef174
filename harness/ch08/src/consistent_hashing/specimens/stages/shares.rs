//! Who holds this key?
//!
//! Contract: `harness/ch08/src/consistent_hashing/contract.rs`. Lesson: `cargo xtask lesson consistent_hashing`.
//!
//! Up to stage 2: each member has many points, in proportion to its weight. A key still has only its owner.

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
        // Stage 3: walk on until there are enough different members.
        let _ = count;
        let place = hash64(OF_KEYS, key.as_bytes());
        let start = self.points.partition_point(|(point, _)| *point < place);
        // The first point follows the last one.
        let round = self.points[start..].iter().chain(&self.points[..start]);
        round.map(|(_, member)| *member).take(1).collect()
    }

    fn assign(&self, keys: &[String], slack_percent: u32) -> Vec<Member> {
        let _ = (keys, slack_percent);
        todo!("stage 5: walk on past members that are full")
    }
}

/// The position of a member's point. Member and number take four bytes each, so no two points have the same name.
fn place_of_point(member: Member, nth: u32) -> u64 {
    hash64(OF_POINTS, &[member.0.to_le_bytes(), nth.to_le_bytes()].concat())
}
