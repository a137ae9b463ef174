//! Finds the graded submissions that a run replaces, and remembers them until the instructor has seen what that changes.
//!
//! The list is a file beside the copy of the earlier results. So it outlives a run that is stopped before the new
//! submissions have their points.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use serde::{Deserialize, Serialize};

use super::absent::{are_other_people, have_a_student_in_common};
use super::load::{self, Results};
use super::{EARLIER, Entry, disk};
use crate::doubt::{About, Doubt};
use crate::model::{Origin, Override};
use crate::work::{Note, Source, Submission, VerdictRecord};

const FILE: &str = "replaced.json";

/// A graded submission, and the one that takes its place.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Replacement {
    /// The name of the graded submission.
    pub old: String,
    /// The name of the new one. It differs if a partner or a namesake has joined.
    pub new: String,
}

/// The replacements of one run that are not reported yet.
pub(crate) struct Unreported {
    /// The folder with the results from before that run.
    pub earlier: PathBuf,
    pub replacements: Vec<Replacement>,
}

/// The submissions of the `earlier` results that are `given` again, with other code or another time of handing in.
pub(super) fn find(earlier: &Results, given: &[&Submission]) -> Vec<Replacement> {
    let mut sources: BTreeMap<&str, BTreeMap<&str, &Source>> = BTreeMap::new();
    for part in &earlier.parts {
        sources.entry(&part.submission).or_default().insert(&part.exercise, &part.source);
    }
    let entries: Vec<Entry> = given.iter().map(|new| Entry::of(new)).collect();
    let mut replacements = Vec::new();
    for old in &earlier.header.submissions {
        let Some(graded) = sources.get(old.name.as_str()) else { continue };
        for (new, _) in given.iter().zip(&entries).filter(|(_, new)| is_successor(old, new)) {
            // None if they have no exercise in common: the folder is used for another assignment.
            let has_other_code =
                new.answers.iter().filter_map(|answer| Some(**graded.get(&*answer.exercise)? != answer.source)).max();
            if has_other_code.is_some_and(|is_other| is_other || time(&old.origin) != time(&new.origin)) {
                replacements.push(Replacement { old: old.name.clone(), new: new.name.clone() });
            }
        }
    }
    replacements
}

/// A doubt for each exercise that `new` lacks, although its predecessor in the `earlier` results has earned points with it.
/// The student may have withdrawn it, or may think that one upload adds to the other.
pub(super) fn left_out(earlier: &Results, new: &Submission) -> Vec<Doubt> {
    let entry = Entry::of(new);
    let predecessors = Vec::from_iter(earlier.header.submissions.iter().filter(|old| is_successor(old, &entry)));
    let has_earned = |part: &VerdictRecord| {
        predecessors.iter().any(|old| old.name == part.submission)
            && part.verdict.results.iter().flat_map(|result| &result.checks).any(|check| check.holds())
    };
    let missing = new.answers.iter().filter(|answer| answer.source == Source::Missing);
    let doubts = missing.map(|answer| {
        let why = format!("It lacks {}, which has earned points in an earlier submission.", answer.exercise);
        (&answer.exercise, Doubt { about: About::LeftOut(answer.exercise.clone()), why })
    });
    // The run that has raised a doubt has also replaced the verdict, so the next one has to take the doubt over.
    let is_raised = |doubt: &Doubt| predecessors.iter().any(|old| Note::doubts(&old.notes).contains(doubt));
    let is_open = |(exercise, doubt): &(&String, Doubt)| {
        is_raised(doubt) || earlier.parts.iter().any(|part| part.exercise == **exercise && has_earned(part))
    };
    doubts.filter(is_open).map(|(_, doubt)| doubt).collect()
}

/// A doubt for each override of an exercise in which `new` has other code than its predecessor in the `earlier` results.
pub(super) fn outdated_overrides<'o>(
    earlier: &Results,
    new: &Submission,
    overrides_of: impl Fn(&str) -> Vec<(&'o String, &'o Override)>,
) -> Vec<Doubt> {
    let entry = Entry::of(new);
    let mut doubts = Vec::new();
    for old in earlier.header.submissions.iter().filter(|old| is_successor(old, &entry)) {
        for (exercise, given) in [overrides_of(&old.name), overrides_of(&new.name)].concat() {
            let Some(answer) = new.answers.iter().find(|answer| answer.exercise == *exercise) else { continue };
            let is_other = |part: &VerdictRecord| {
                part.submission == old.name && part.exercise == *exercise && part.source != answer.source
            };
            let doubt = Doubt {
                about: About::OutdatedOverride { exercise: exercise.clone(), given: given.clone() },
                why: format!("Its code for {exercise} has changed since that exercise got an override."),
            };
            let is_open = Note::doubts(&old.notes).contains(&doubt) || earlier.parts.iter().any(is_other);
            if is_open && matches!(answer.source, Source::Text(_)) && !doubts.contains(&doubt) {
                doubts.push(doubt);
            }
        }
    }
    doubts
}

fn is_successor(old: &Entry, new: &Entry) -> bool {
    if old.name == new.name { !are_other_people(old, new) } else { have_a_student_in_common(old, new) }
}

/// What a late penalty depends on.
fn time(origin: &Option<Origin>) -> (Option<&String>, Option<bool>) {
    origin.as_ref().map_or((None, None), |origin| (origin.handed_in.as_ref(), origin.late))
}

impl Unreported {
    /// All lists in a folder of results, the oldest first.
    pub fn in_folder(folder: &Path) -> Vec<Unreported> {
        let entries = fs::read_dir(folder.join(EARLIER)).into_iter().flatten().flatten();
        let mut folders: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
        folders.sort();
        let read = |earlier: PathBuf| {
            let text = intake::read(&earlier.join(FILE), load::ONE).ok()?;
            Some(Unreported { replacements: serde_json::from_str(&text).ok()?, earlier })
        };
        folders.into_iter().filter_map(read).collect()
    }

    /// Writes the list, or removes it if it is empty.
    pub fn save(&self) -> io::Result<()> {
        let path = self.earlier.join(FILE);
        if self.replacements.is_empty() {
            fs::remove_file(path)
        } else {
            disk::write(&path, &super::json(&self.replacements))
        }
    }
}
