//! Tells the instructor whose graded submission a run has replaced, what that changes, and how to give points back.

use std::collections::BTreeMap;
use std::path::Path;

use system::Failure;

use crate::backend::Backend;
use crate::merge::{Merged, merge};
use crate::model::{ClassReport, Graded, Mark};
use crate::overrides::{self, Overrides};
use crate::plain;
use crate::store::{self, Replacement, Unreported};
use crate::withhold;
use crate::work::{CompleteSubmission, Source};

/// Makes final marks from results, as the reports do.
pub(crate) struct Marking<'m> {
    pub backend: &'m dyn Backend,
    pub overrides: &'m Overrides,
}

impl Marking<'_> {
    fn report(&self, merged: &Merged) -> Result<ClassReport, Failure> {
        let not_graded = merged.ungraded.clone();
        let mut report = ClassReport { not_graded, ..self.backend.report(&merged.plan, &merged.class)? };
        let marking =
            withhold::Marking { rule: merged.plan.late.as_ref(), overrides: self.overrides, is_for_the_student: false };
        withhold::final_marks(&mut report, &merged.class, marking, |_| Vec::new());
        Ok(report)
    }

    fn report_of_folder(&self, folder: &Path) -> Result<ClassReport, Failure> {
        self.report(&merge(vec![(folder.to_owned(), store::load(folder)?)])?)
    }
}

/// Prints the replacements in this folder of results that are not reported yet. `merged` is what the folder holds. A
/// replacement whose new submission has no score is reported again by the next run.
///
/// # Errors
/// If no report can be made of `merged`.
pub(crate) fn report(folder: &Path, merged: &Merged, marking: &Marking<'_>) -> Result<(), Failure> {
    let all = Unreported::in_folder(folder);
    if all.is_empty() {
        return Ok(());
    }
    let after = marking.report(merged)?;
    for mut unreported in all {
        let before = marking.report_of_folder(&unreported.earlier).ok();
        eprintln!("\n{}\n", describe(folder, &unreported, before.as_ref(), &after, merged));
        unreported.replacements.retain(|replacement| is_waiting(&replacement.new, &after));
        // If this fails, the next run says the same again.
        let _ = unreported.save();
    }
    Ok(())
}

/// A submission before and after its replacement, as far as it has a score.
struct Change<'c> {
    replacement: &'c Replacement,
    before: Option<&'c Graded>,
    after: Option<&'c Graded>,
}

fn describe(
    folder: &Path,
    unreported: &Unreported,
    before: Option<&ClassReport>,
    after: &ClassReport,
    merged: &Merged,
) -> String {
    let mut lines = Vec::new();
    let mut entries = Vec::new();
    let mut has_penalty = false;
    for replacement in &unreported.replacements {
        let before = before.and_then(|before| graded(&replacement.old, before));
        let change = Change { replacement, before, after: graded(&replacement.new, after) };
        lines.push(format!("note: {}", change.describe(is_waiting(&replacement.new, after))));
        // Overrides also give a score to a submission that can't be read, but not to one that is still to be graded.
        if let Some(complete) = merged.class.iter().find(|complete| complete.name == replacement.new) {
            entries.extend(change.overrides(complete));
        }
        has_penalty |= change.marks().any(|(_, new)| new.late.is_some());
    }
    lines.push(format!(
        "The earlier results are kept in {}, and `cargo xtask grade merge` makes reports from that folder. To let an \
         earlier submission count again, grade it again with --resume.",
        unreported.earlier.display()
    ));
    let file = overrides::path_for(folder);
    if has_penalty {
        lines.push(format!(
            "A late penalty applies to all exercises of a submission, and to overrides too. A [[late]] entry with `days = 0` \
             in {} waives it (docs/grading/marks.md).",
            file.display()
        ));
    }
    if !entries.is_empty() {
        lines.push(format!(
            "To give back the points of single exercises, put these entries into {}, each with a reason:\n\n{}",
            file.display(),
            entries.join("\n\n")
        ));
    }
    lines.join("\n")
}

fn graded<'r>(name: &str, report: &'r ClassReport) -> Option<&'r Graded> {
    report.submissions.iter().find(|graded| graded.name == name)
}

fn is_waiting(name: &str, report: &ClassReport) -> bool {
    report.not_graded.iter().any(|waiting| waiting.name == name)
}

impl Change<'_> {
    /// `is_waiting`: whether the new submission is in these results, but has no score.
    fn describe(&self, is_waiting: bool) -> String {
        let Replacement { old, new } = self.replacement;
        let score =
            |graded: &Graded| format!("{} of {} points", plain::points(graded.score), plain::points(graded.max_score));
        let students = self.before.and_then(|graded| graded.origin.as_ref()).map_or(&[][..], |origin| &origin.students);
        let unnamed: Vec<&str> = students.iter().map(|it| it.name.as_str()).filter(|it| !old.contains(it)).collect();
        let members = if unnamed.is_empty() { String::new() } else { format!(" ({})", unnamed.join(", ")) };
        let by = if old == new { String::new() } else { format!(" by that of {new}") };
        let before = self.before.map_or_else(|| "no score".to_owned(), score);
        let after = match self.after {
            Some(after) => format!("{} now", score(after)),
            None if is_waiting => "no score yet".to_owned(),
            None => "now graded in another share".to_owned(),
        };
        let changed = self.marks().filter(|(old, new)| old.score != new.score).map(|(old, new)| {
            format!(" {} goes from {} to {}.", new.exercise, plain::points(old.score), plain::points(new.score))
        });
        let changed: String = changed.collect();
        plain::line(&format!(
            "The graded submission of {old}{members} is replaced{by}: {before} before, {after}.{changed}"
        ))
    }

    /// The marks of each exercise that both submissions have.
    fn marks(&self) -> impl Iterator<Item = (&Mark, &Mark)> {
        let old = self.before.into_iter().flat_map(|graded| &graded.marks);
        let old: BTreeMap<&String, &Mark> = old.map(|mark| (&mark.exercise, mark)).collect();
        let new = self.after.into_iter().flat_map(|graded| &graded.marks);
        new.filter_map(move |new| Some((*old.get(&new.exercise)?, new)))
    }

    /// The entries that give back the points which the checks gave before, where the instructor has not decided yet.
    fn overrides(&self, new: &CompleteSubmission) -> Vec<String> {
        let has_code =
            |id: &str| new.parts.iter().any(|part| part.exercise == id && matches!(part.source, Source::Text(_)));
        let is_lost = |old: &&Mark| {
            let Some(after) = self.after else { return old.points_of_checks() > 0.0 && !has_code(&old.exercise) };
            let new = after.marks.iter().find(|new| new.exercise == old.exercise && new.max_score == old.max_score);
            new.is_some_and(|new| new.overridden.is_none() && old.points_of_checks() > new.points_of_checks())
        };
        let entry = |old: &Mark| overrides::template(&self.replacement.new, &old.exercise, old.points_of_checks());
        self.before.into_iter().flat_map(|graded| &graded.marks).filter(is_lost).map(entry).collect()
    }
}
