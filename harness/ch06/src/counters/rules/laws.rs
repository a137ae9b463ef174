//! The rules for the counter types alone: their values, their `==`, and the algebraic laws of `join`.
//!
//! Each rule runs a script of changes and joins on the learner's type (with a `Play` function), and compares the copies
//! with a model. In the model, a copy *knows* its own changes and all that were known to the copies that it has joined.

use explore::{Evidence, Verdict, Violation};

use crate::counters::world::{By, Play, StepList};
use crate::joins::{NamedCall, Step, keeps_the_laws, name};

/// The name of the promise about the value of a counter that also counts down.
pub const UP_AND_DOWN: &str = "a_counter_counts_what_it_knows_up_and_down";

/// Evidence: at least one script must get this far for a pass to count.
pub const CHANGED: &str = "a copy counts changes of more than one replica";

// The titles of sentences of the contract that have no check of their own.
const EQUALITY: &str = "Replicas are equal only if they know of the same changes";
const SUM_OF_CHANGES: &str = "A counter's value is the sum of its known changes";

/// Judges the counter that goes up and down. If the script never counts down, it also judges the growing counter.
pub fn laws_of_both_types([growing, both]: &[Play; 2], script: &StepList, evidence: &mut Evidence) -> Verdict {
    joins_and_equality(both, script, evidence)?;
    if counts_down(script) {
        return Ok(());
    }
    joins_and_equality(growing, script, &mut Evidence::default()).map_err(|violation| Violation {
        happened: format!("in the grow-only counter, {}", violation.happened),
        ..violation
    })
}

/// Copies are equal only if they know of the same changes. The laws cover the converse: copies that know the same are
/// equal.
fn joins_and_equality(play: &Play, script: &StepList, evidence: &mut Evidence) -> Verdict {
    let known = script.knowledge().known;
    let outcome = play(script);
    // A change by zero may or may not count as a change.
    let is_nonzero = |index: &&usize| !matches!(script.change(**index), (_, By(0)));
    let [first, second] = [0, 1].map(|replica: usize| known[replica].iter().filter(is_nonzero).collect::<Vec<_>>());
    if first != second && !outcome.apart {
        return Err(Violation::of(
            EQUALITY,
            "n1 and n2 know of different changes, but their counters compare as equal",
            "`==` is false, even if the two values are the same",
            format!("`==` is true; the values are {} and {}", outcome.values[0], outcome.values[1]),
        ));
    }
    keeps_the_laws(play, script, evidence)
}

/// Whether a script counts down. Then it is not one for the growing counter.
fn counts_down(script: &StepList) -> bool {
    script.0.iter().any(|step| matches!(step, Step::Change { change: By(..0), .. }))
}

/// The replica that counts in this step, and its total for the step.
fn total_of_step(script: &StepList, index: usize) -> (usize, i64) {
    match &script.0[index] {
        Step::Change { replica, change, times } => (*replica, change.0 * *times as i64),
        Step::Join { .. } => unreachable!("nothing is counted by joining"),
    }
}

/// Each copy's value is the sum of the changes that it knows.
pub fn counts_what_it_knows(play: &Play, script: &StepList, evidence: &mut Evidence) -> Verdict {
    let outcome = play(script);
    for (replica, known) in script.knowledge().known.iter().enumerate() {
        let changes: Vec<(usize, i64)> = known.iter().map(|index| total_of_step(script, *index)).collect();
        if changes.iter().any(|(writer, _)| *writer != replica) {
            evidence.count(CHANGED);
        }
        let expected: i64 = changes.iter().map(|(_, by)| by).sum();
        if outcome.values[replica] != expected {
            let listed: Vec<String> =
                changes.iter().map(|(writer, by)| format!("{by:+} by {}", name(*writer))).collect();
            let listed = if listed.is_empty() { "none".to_owned() } else { listed.join(", ") };
            let title = if counts_down(script) { UP_AND_DOWN } else { SUM_OF_CHANGES };
            return Err(Violation::of(
                title,
                format!("{}'s counter has the value {} instead of {expected}", name(replica), outcome.values[replica]),
                format!("{expected}, the sum of the changes that it knows of ({listed})"),
                outcome.values[replica].to_string(),
            )
            .at_call(&NamedCall::ValueOf(replica)));
        }
    }
    Ok(())
}
