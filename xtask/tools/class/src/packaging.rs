//! Notes for the instructor about how submissions were packed, so that packaging never causes a silent zero.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::doubt::{About, Doubt};
use crate::model::Origin;
use crate::plain;
use crate::submissions::short_list;
use crate::work::{Answer, Note, Source, Submission};

/// A note for each reason for which files were refused. It need not be the student's fault: the grading user may be
/// unable to read a folder. If other files were read, their points alone may be too few, which is a doubt.
pub(crate) fn refusal_notes(answers: &[Answer]) -> Vec<Note> {
    let mut exercises: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for answer in answers {
        if let Source::Refused(why) = &answer.source {
            exercises.entry(why).or_default().push(answer.exercise.clone());
        }
    }
    let has_code = answers.iter().any(|answer| matches!(answer.source, Source::Text(_)));
    let doubt = (has_code && !exercises.is_empty()).then(|| {
        let why =
            format!("What was handed in for {} could not be read.", short_list(exercises.values().flatten().cloned()));
        Note::Doubt(Doubt { about: About::RefusedFiles, why })
    });
    let refused = |(why, exercises): (&str, _)| Note::Refused { exercises: short_list(exercises), why: why.to_owned() };
    exercises.into_iter().map(refused).chain(doubt).collect()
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
