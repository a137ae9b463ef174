//! Why a mutant survives: does its check ever run the changed code?
//!
//! If it does not, a situation is missing. If it does, a rule may be missing too. To find out, the check gets a *probe*:
//! the mutant with a panic just before its first change. A mutant that is caught needs no probe.

use std::collections::BTreeMap;

use build::guest::Guest;
use course::{Context, checkout};
use scan::{Token, tokens};
use system::{Failure, files};

use super::specimen::Specimen;
use super::{SpecimenResult, together};

/// A statement that fits wherever one may begin.
const PANIC: &str = " if true { panic!(\"the probe was reached\") };";

/// How many places are tried for one mutant.
const MAX_PROBES: usize = 12;

/// A mutant that panics at one place.
pub struct Probe {
    pub specimen: Specimen,
    /// The mutant's file, and the line of the statement after the panic.
    place: String,
}

/// Whether the check that a mutant names holds with the usual seed. `None` if it was not run.
pub fn survives(specimen: &Specimen, results: &BTreeMap<String, SpecimenResult>) -> Option<bool> {
    let (mutant, SpecimenResult::Graded(outcomes)) = (specimen.mutant()?, results.get(&specimen.guest.name)?) else {
        return None;
    };
    let (_, outcome) = outcomes.first()?;
    Some(outcome.checks.iter().find(|check| check.name == mutant.caught_by)?.holds())
}

/// The probes of a mutant that is an edit of one of `all`, nearest to the change first. Only some will compile.
///
/// # Errors
/// If a file can't be read or written.
pub fn probes(context: &Context, mutant: &Specimen, all: &[Specimen]) -> Result<Vec<Probe>, Failure> {
    let origin = together::origin(mutant).and_then(|name| all.iter().find(|other| other.guest.name == name));
    let Some(origin) = origin else { return Ok(Vec::new()) };
    let text = mutant.text()?;
    let probe = |(nth, next): (usize, Token<'_>)| {
        let (before, after) = text.split_at(next.text.as_ptr() as usize - text.as_ptr() as usize);
        let name = format!("{}_probe_{nth}", mutant.guest.name);
        let file = mutant.guest.file.with_file_name(format!("{name}.rs"));
        files::write_if_changed(&file, &[before, PANIC, after].concat())
            .map_err(|error| files::cannot_write(&file, &error))?;
        let place = format!("{}:{}", checkout::relative(&context.root, &mutant.guest.file), next.line);
        Ok(Probe {
            specimen: Specimen { guest: Guest { name, file, ..mutant.guest.clone() }, ..mutant.clone() },
            place,
        })
    };
    beginnings(&origin.text()?, &text).into_iter().take(MAX_PROBES).enumerate().map(probe).collect()
}

/// What the nearest probe that compiles has found. `None` if the change is not in a function.
pub fn finding(probes: &[Probe], results: &BTreeMap<String, SpecimenResult>) -> Option<String> {
    probes.iter().find_map(|Probe { specimen, place }| {
        Some(if survives(specimen, results)? {
            format!("never runs the statement of its first change ({place}), so a situation is missing")
        } else {
            format!("runs the statement of its first change ({place}), so no run lets it do harm, or no rule sees that")
        })
    })
}

/// The tokens with which a statement around the first change may begin. Only the compiler can tell a block from the
/// braces of a `match` or a struct.
fn beginnings<'a>(origin: &str, mutant: &'a str) -> Vec<Token<'a>> {
    let old = tokens(origin);
    let new = tokens(mutant);
    let Some(changed) = old.iter().zip(&new).position(|(old, new)| old.text != new.text) else { return Vec::new() };
    let mut found = Vec::new();
    let mut depth = 0_usize;
    for pair in new[..=changed].windows(2).rev() {
        if depth == 0 && matches!(pair[0].text, ";" | "{" | "}") {
            found.push(pair[1]);
        }
        match pair[0].text {
            "}" => depth += 1,
            "{" => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    found
}
