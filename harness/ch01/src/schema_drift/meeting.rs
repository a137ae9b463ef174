//! Programs that meet and look for a version that both know.

use std::fmt;

use explore::{Breach, Evidence, Verdict};
use rand::RngExt;
use sim::Pick;

use super::batch::{Oddity, Source};
use super::contract::{NoSharedVersion, OrderSchema, Versions};
use super::reading::REFUSED;

pub const AGREED: &str = "two programs agree on a version";

/// The version ranges of two programs that meet.
#[derive(Clone, Debug)]
pub struct Meeting {
    ours: Versions,
    theirs: Versions,
}

impl fmt::Display for Meeting {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "a program that knows {} meets one that knows {}", self.ours, self.theirs)
    }
}

/// Four versions in ascending order. They are often equal, close together, or at the limit of a number type.
fn four(source: &mut Source) -> [u32; 4] {
    let mut four = [0; 4].map(|_| {
        let any = source.random.random::<u32>() >> source.random.random_range(0..32);
        let base = source.either(Oddity::Numbers, &[0, 0, 4], &[0, 254, 65_534, (1 << 31) - 2, u32::MAX - 1, any, any]);
        base.saturating_add(source.random.random_range(0..4))
    });
    four.sort_unstable();
    four
}

fn either_way(source: &mut Source, one: (u32, u32), other: (u32, u32)) -> Meeting {
    let [one, other] = [one, other].map(|(oldest, newest)| Versions { oldest, newest });
    source.random.pick(&[Meeting { ours: one, theirs: other }, Meeting { ours: other, theirs: one }])
}

/// Any two ranges that share a version.
pub fn overlapping(source: &mut Source) -> Meeting {
    let [a, b, c, d] = four(source);
    let (c, d) = source.random.pick(&[(c, d), (d, c), (b, d), (d, b)]);
    either_way(source, (a, c), (b, d))
}

/// Any two ranges that share no version.
pub fn apart(source: &mut Source) -> Meeting {
    if source.turn == 0 {
        // A program that searches downwards, one version at a time, must not go below 0.
        return Meeting { ours: Versions { oldest: 0, newest: 1 }, theirs: Versions { oldest: 2, newest: 3 } };
    }
    let [a, b, c, d] = four(source);
    let b = b.min(u32::MAX - 1);
    let c = source.random.pick(&[b + 1, c.max(b + 1)]);
    either_way(source, (a.min(b), b), (c, d.max(c)))
}

fn shared(meeting: &Meeting) -> Result<u32, NoSharedVersion> {
    let Meeting { ours, theirs } = *meeting;
    let newest = ours.newest.min(theirs.newest);
    if newest >= ours.oldest.max(theirs.oldest) { Ok(newest) } else { Err(NoSharedVersion { ours, theirs }) }
}

fn told(outcome: Result<u32, NoSharedVersion>) -> String {
    match outcome {
        Ok(version) => format!("version {version}"),
        Err(NoSharedVersion { ours, theirs }) => format!("the error that we know {ours} and they know {theirs}"),
    }
}

/// The programs agree on the right version, or the error says which side knows which versions.
pub fn agrees(schema: &dyn OrderSchema, meeting: &Meeting, evidence: &mut Evidence) -> Verdict {
    let expected = shared(meeting);
    let actual = schema.negotiate(meeting.ours, meeting.theirs);
    if actual != expected {
        let happened = match (expected, actual) {
            (Ok(best), Ok(version)) if version < best => {
                format!("they agreed on version {version}, but should have agreed on a newer one")
            }
            (_, Ok(version)) => format!("they agreed on version {version}, which one of them does not know"),
            (Ok(_), Err(_)) => "they found no version, although they share one".to_owned(),
            (Err(_), Err(_)) => "the error does not say which side knows which versions".to_owned(),
        };
        return Err(Breach::new(happened, told(expected), told(actual)));
    }
    evidence.count(if expected.is_ok() { AGREED } else { REFUSED });
    Ok(())
}
