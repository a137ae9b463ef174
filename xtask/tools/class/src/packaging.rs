//! Notes for the instructor about how submissions were packed, so that packaging never causes a silent zero.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::model::{ClassReport, Origin};
use crate::overrides::Overrides;
use crate::plain;
use crate::submissions::short_list;
use crate::work::{Answer, CompleteSubmission, Note, Source, Submission};

/// A note for each reason for which files were refused. It need not be the student's fault: the grading user may be
/// unable to read a folder.
pub(crate) fn refusal_notes(answers: &[Answer]) -> Vec<Note> {
    let mut exercises: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for answer in answers {
        if let Source::Refused(why) = &answer.source {
            exercises.entry(why).or_default().push(answer.exercise.clone());
        }
    }
    exercises
        .into_iter()
        .map(|(why, exercises)| Note::Refused { exercises: short_list(exercises), why: why.to_owned() })
        .collect()
}

/// Text for the terminal: who handed in each submission and which files count, if it is from a platform or has notes.
pub(crate) fn describe_submissions(share: &[Submission]) -> String {
    let mut text = String::new();
    for submission in share.iter().filter(|one| one.origin.is_some() || !one.notes.is_empty()) {
        let paths: Vec<String> = submission.answers.iter().filter_map(|answer| answer.path.clone()).collect();
        let files = if paths.is_empty() { "nothing to grade".to_owned() } else { short_list(paths) };
        let origin =
            submission.origin.as_ref().map(|origin| describe_origin(origin, &submission.name)).unwrap_or_default();
        let _ = writeln!(text, "  {}", plain::line(&format!("{}{origin}: {files}", submission.name)));
        text.extend(submission.notes.iter().map(|note| format!("      {}\n", plain::line(&note.to_string()))));
    }
    text
}

/// The text that follows the name of a submission.
fn describe_origin(origin: &Origin, name: &str) -> String {
    let id = Some(origin.ids()).filter(|id| !id.is_empty() && id != name && !name.ends_with(&format!("({id})")));
    let late = origin.late.map(|late| if late { "late" } else { "on time" }.to_owned());
    let known = [id.map(|id| format!("id {id}")), origin.handed_in.clone(), late];
    known.into_iter().flatten().map(|fact| format!(", {fact}")).collect()
}

/// Removes the score of every submission of which no file could be read, because a grade book would treat its zero as a
/// verdict on the code. A submission to which the instructor has given points keeps them.
pub(crate) fn mark_unreadable_not_graded(
    report: &mut ClassReport,
    class: &[CompleteSubmission],
    overrides: &Overrides,
) {
    let has_code =
        |complete: &&CompleteSubmission| complete.parts.iter().any(|part| matches!(part.source, Source::Text(_)));
    for complete in class.iter().filter(|complete| !has_code(complete) && !overrides.has_mark(&complete.name)) {
        // The whole submission is not graded, so no note has to name exercises.
        let reason = |note: &Note| {
            let (Note::Refused { why, .. } | Note::Other(why)) = note;
            why.trim_end_matches('.').to_owned()
        };
        report.mark_not_graded(&complete.name, complete.notes.iter().map(reason).collect());
    }
}
