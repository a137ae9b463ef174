//! The version ranges of programs that meet.

use rand::RngExt;
use sim::Pick;

use super::batch::{Oddity, Source};
use crate::schema_drift::contract::Versions;
use crate::schema_drift::world::values::Meeting;

/// Four versions in ascending order. They are often equal, close together, or at the limit of a number type.
fn ascending_versions(source: &mut Source) -> [u32; 4] {
    let mut four = [0; 4].map(|_| {
        let any = source.random.random::<u32>() >> source.random.random_range(0..32);
        let base = source.either(Oddity::Numbers, &[0, 0, 4], &[0, 254, 65_534, (1 << 31) - 2, u32::MAX - 1, any, any]);
        base.saturating_add(source.random.random_range(0..4))
    });
    four.sort_unstable();
    four
}

fn in_either_order(source: &mut Source, one: (u32, u32), other: (u32, u32)) -> Meeting {
    let [one, other] = [one, other].map(|(oldest, newest)| Versions { oldest, newest });
    source.random.pick(&[Meeting { ours: one, theirs: other }, Meeting { ours: other, theirs: one }])
}

/// Any two ranges that share a version.
pub fn overlapping(source: &mut Source) -> Meeting {
    let [a, b, c, d] = ascending_versions(source);
    let (c, d) = source.random.pick(&[(c, d), (d, c), (b, d), (d, b)]);
    in_either_order(source, (a, c), (b, d))
}

/// Any two ranges that share no version.
pub fn apart(source: &mut Source) -> Meeting {
    if source.turn == 0 {
        // A program that searches downwards, one version at a time, must not go below 0.
        return Meeting { ours: Versions { oldest: 0, newest: 1 }, theirs: Versions { oldest: 2, newest: 3 } };
    }
    let [a, b, c, d] = ascending_versions(source);
    let b = b.min(u32::MAX - 1);
    let c = source.random.pick(&[b + 1, c.max(b + 1)]);
    in_either_order(source, (a.min(b), b), (c, d.max(c)))
}
