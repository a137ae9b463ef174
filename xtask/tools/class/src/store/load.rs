//! Reads results back from disk.
//!
//! The report is always made from what was read back, whether the run has just ended, was resumed, or took place on
//! seven machines. There is only one path from verdicts to a report, so reports can't differ.

use std::collections::BTreeMap;
use std::path::Path;

use intake::{Limit, Refused};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use system::Failure;

use super::{BUNDLE, Bundle, HEADER, Header, NOT_GRADED, SCHEMA, VerdictFile, part_path};
use crate::model::NotGraded;
use crate::work::{CompleteSubmission, Ungraded, VerdictRecord};

/// The one file has the source and the stories of every exercise of every student.
const ALL: Limit = Limit { what: "a file with all results", size_mib: 8192 };

/// The header, a verdict, or the reasons why verdicts are missing.
pub(super) const ONE: Limit = Limit { what: "a file in a folder of results", size_mib: 256 };

/// The results of a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Results {
    /// What the results are about.
    pub header: Header,
    /// The verdicts, in the order of the submissions' names and of the exercises. Some may be missing.
    pub parts: Vec<VerdictRecord>,
    /// Why something is missing, as far as a run has said so.
    pub ungraded: Vec<Ungraded>,
    /// Files that could not be used, and why.
    pub notes: Vec<String>,
}

/// Reads results: a folder, or the one file that holds all of them.
///
/// # Errors
/// If there are none, or another version of the course wrote them.
pub fn load(path: &Path) -> Result<Results, Failure> {
    if !path.is_dir() {
        let bundle: Bundle<Header, Vec<VerdictRecord>> = parse(path, ALL)?;
        return Ok(Results { header: bundle.header, parts: bundle.parts, ungraded: Vec::new(), notes: Vec::new() });
    }
    // Only the file with all results may have been kept, as is common in a build's artifacts.
    let header = path.join(HEADER);
    if !header.exists() && path.join(BUNDLE).exists() {
        return load(&path.join(BUNDLE));
    }
    if !header.exists() {
        return Err(Failure::new(format!(
            "There are no results in {}: it has no {HEADER}.\n\nResults are in the folder that a run named when it ended.",
            path.display()
        )));
    }
    Ok(Results::of_folder(path, parse(&header, ONE)?))
}

impl Results {
    /// The verdicts in `folder` that belong to `header`.
    pub(super) fn of_folder(folder: &Path, header: Header) -> Results {
        let run = header.identity.fingerprint();
        let mut parts = Vec::new();
        let mut notes = Vec::new();
        for entry in &header.submissions {
            for exercise in &header.exercises {
                match read_part(folder, &run, &entry.name, exercise) {
                    Ok(part) => parts.extend(part),
                    Err(note) => notes.push(note),
                }
            }
        }
        // This file is only an explanation. If it is missing or damaged, no grade changes.
        let reasons = spreadsheet::text::read(&folder.join(NOT_GRADED), ONE).ok();
        let ungraded = reasons.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default();
        Results { header, parts, ungraded, notes }
    }

    /// Submission and exercise of every verdict that is missing, in order.
    pub fn missing(&self) -> Vec<(&str, &str)> {
        let mut parts = self.parts.iter().peekable();
        let mut missing = Vec::new();
        for entry in &self.header.submissions {
            for exercise in &self.header.exercises {
                if parts.next_if(|part| part.submission == entry.name && part.exercise == *exercise).is_none() {
                    missing.push((entry.name.as_str(), exercise.as_str()));
                }
            }
        }
        missing
    }

    /// The submissions that are fully graded, and the others.
    pub fn split_complete(self) -> (Vec<CompleteSubmission>, Vec<NotGraded>) {
        let mut wholes = Vec::new();
        let mut others = Vec::new();
        let mut reasons: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for Ungraded { submission, exercise, why } in self.ungraded {
            reasons.entry(submission).or_default().push(format!("{exercise}: {why}"));
        }
        let mut parts = self.parts.into_iter().peekable();
        for entry in self.header.submissions {
            let its: Vec<VerdictRecord> =
                std::iter::from_fn(|| parts.next_if(|part| part.submission == entry.name)).collect();
            if its.len() == self.header.exercises.len() {
                wholes.push(CompleteSubmission {
                    name: entry.name,
                    origin: entry.origin,
                    notes: entry.notes,
                    parts: its,
                });
            } else {
                let reasons = reasons.remove(&entry.name).unwrap_or_default();
                others.push(NotGraded { name: entry.name, reasons });
            }
        }
        (wholes, others)
    }
}

/// A verdict, if there is one; or why its file is not a valid verdict.
pub(super) fn read_part(
    folder: &Path,
    run: &str,
    submission: &str,
    exercise: &str,
) -> Result<Option<VerdictRecord>, String> {
    let path = part_path(folder, submission, exercise);
    let because = |reason: &str| format!("{} {reason}", path.display());
    let text = match spreadsheet::text::read(&path, ONE) {
        Ok(text) => text,
        Err(refused) if refused.is_missing() => return Ok(None),
        Err(Refused::UnknownEncoding | Refused::Zipped) => return Err(because("is damaged")),
        Err(refused) => return Err(because(&refused.to_string())),
    };
    let file: VerdictFile<VerdictRecord> = serde_json::from_str(&text).map_err(|_| because("is damaged"))?;
    if file.schema != SCHEMA || file.run != run {
        return Err(because("belongs to another run"));
    }
    if file.part.submission != submission || file.part.exercise != exercise {
        return Err(because("is about something other than its name says"));
    }
    Ok(Some(file.part))
}

#[derive(Deserialize)]
struct Versioned {
    schema: String,
}

pub(super) fn parse<T: DeserializeOwned>(path: &Path, limit: Limit) -> Result<T, Failure> {
    let text = spreadsheet::text::read(path, limit).map_err(|refused| {
        let why = match refused {
            // As a build's artifacts are downloaded.
            Refused::Zipped => "is a zip archive. Unpack it".to_owned(),
            Refused::UnknownEncoding => "is damaged, or no results at all".to_owned(),
            refused => refused.to_string(),
        };
        Failure::new(format!(
            "{} {why}.\n\nResults are the folder that a run named when it ended, or the results.json in it.",
            path.display()
        ))
    })?;
    let no_results = |reason: &str| Failure::new(format!("{} {reason}", path.display()));
    let versioned: Versioned = serde_json::from_str(&text).map_err(|_| {
        no_results(
            "is damaged, or no results at all.\n\nResults are what `cargo xtask grade` leaves in its folder. The JSON \
             that it prints is a report, which can't be joined with others.",
        )
    })?;
    if versioned.schema == crate::model::SCHEMA {
        return Err(no_results(
            "is a report, which can't be joined with others: it doesn't say what it was graded with.\n\nGive the folder \
             of results instead, or the results.json in it.",
        ));
    }
    if versioned.schema != SCHEMA {
        return Err(no_results(
            "was written by another version of the course.\n\nGrade that share again with this one.",
        ));
    }
    serde_json::from_str(&text).map_err(|_| no_results("is damaged.\n\nGrade that share again, with --resume."))
}
