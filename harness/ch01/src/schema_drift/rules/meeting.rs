//! The rule for version negotiation: two programs use the newest version of the schema that both know.

use explore::{Evidence, Verdict, Violation};

use super::evidence::{AGREED, APART};
use super::titles::{AGREEMENT, BOTH_RANGES};
use crate::schema_drift::contract::{NoSharedVersion, OrderSchema};
use crate::schema_drift::world::values::Meeting;

/// The correct result of the negotiation.
fn shared(meeting: &Meeting) -> Result<u32, NoSharedVersion> {
    let Meeting { ours, theirs } = *meeting;
    let newest = ours.newest.min(theirs.newest);
    if newest >= ours.oldest.max(theirs.oldest) { Ok(newest) } else { Err(NoSharedVersion { ours, theirs }) }
}

fn describe(outcome: Result<u32, NoSharedVersion>) -> String {
    match outcome {
        Ok(version) => format!("version {version}"),
        Err(NoSharedVersion { ours, theirs }) => format!("an error saying that we know {ours} and they know {theirs}"),
    }
}

/// The programs agree on the right version, or the error says which side knows which versions.
pub fn agrees(schema: &dyn OrderSchema, meeting: &Meeting, evidence: &mut Evidence) -> Verdict {
    let expected = shared(meeting);
    let actual = schema.negotiate(meeting.ours, meeting.theirs);
    if actual != expected {
        let happened = match (expected, actual) {
            (Ok(best), Ok(version)) if version < best => {
                format!("`negotiate` chose version {version}, although both sides know a newer one")
            }
            (_, Ok(version)) => format!("`negotiate` chose version {version}, which the two sides do not share"),
            (Ok(_), Err(_)) => "`negotiate` returned an error, although the two sides share a version".to_owned(),
            (Err(_), Err(_)) => "the error does not correctly say which side knows which versions".to_owned(),
        };
        let title = if expected.is_ok() { AGREEMENT } else { BOTH_RANGES };
        return Err(Violation::of(title, happened, describe(expected), describe(actual)));
    }
    evidence.count(if expected.is_ok() { AGREED } else { APART });
    Ok(())
}
