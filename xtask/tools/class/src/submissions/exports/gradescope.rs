//! Gradescope, "Export Submissions" of a programming assignment: a folder `submission_ID` for each active submission,
//! and `submission_metadata.yml`, which says whose they are. Its keys are Ruby symbols.

use std::collections::BTreeSet;
use std::ffi::OsStr;

use chrono::{DateTime, SecondsFormat};
use intake::{Limit, excerpt};
use system::Failure;

use super::{ClassFolder, Export, is_number, student};
use crate::disk::Kind;
use crate::doubt::Doubt;
use crate::model::{Platform, Student};
use crate::submissions::found::Found;
use crate::submissions::walk::Location;
use crate::submissions::{Refusal, shown};

use yaml::Node;

mod yaml;

const METADATA: &str = "submission_metadata.yml";

/// The file holds the autograder's output for every attempt of every student.
const LIMIT: Limit = Limit { what: "Gradescope's list of submissions", size_mib: 1024 };

const SUBMITTERS: &str = ":submitters";
const CREATED_AT: &str = ":created_at";
const NAME: &str = ":name";
const SID: &str = ":sid";
const EMAIL: &str = ":email";

struct Submission {
    folder: String,
    students: Vec<Student>,
    /// The time of handing in, or a note on why it is not known.
    time: Result<String, String>,
}

pub(super) fn recognise(class_folder: &ClassFolder) -> Result<Option<Export>, Failure> {
    if !class_folder.tree.has(METADATA, Kind::File) {
        return Ok(None);
    }
    let unreadable = |why: String| {
        Failure::new(format!(
            "{METADATA} {why}\n\nIt says who handed in each submission, and when. Export the submissions from Gradescope \
             again. Or move this file out of the folder; then submissions are named after their folders."
        ))
    };
    let text = class_folder.text(METADATA, LIMIT).map_err(unreadable)?;
    let submissions = submissions(&text).map_err(|why| unreadable(format!("can't be read: {why}.")))?;
    let mut export = Export::new(Platform::Gradescope);
    export.taken.insert(METADATA.into());
    let mut unclaimed: BTreeSet<&str> = class_folder.texts().collect();
    for Submission { folder, students, time } in submissions.into_iter().filter(|one| !one.students.is_empty()) {
        // Open only a name that is in the folder, because the name in the metadata could be any path.
        let location = match unclaimed.take(folder.as_str()) {
            Some(name) => Location::folder(&class_folder.tree, OsStr::new(name)),
            None => Location::Refused(Refusal::new(format!("The export has no folder {}.", quoted(&folder)))),
        };
        export.add(students, location, None, time.clone().ok()).notes.extend(time.err());
    }
    // A file that was cut off may still be valid YAML.
    unclaimed.retain(|name| {
        name.strip_prefix("submission_").is_some_and(is_number) && class_folder.tree.has(name, Kind::Folder)
    });
    for name in unclaimed {
        let why =
            format!("{METADATA} names no student for it. If that file is incomplete, export the submissions again.");
        let found = Found::plain(name, "", Location::folder(&class_folder.tree, OsStr::new(name)));
        export.found.push(Found { doubts: vec![Doubt::owner(why)], ..found });
        export.taken.insert(name.into());
    }
    Ok(Some(export))
}

/// The submissions in the order of their folders, or what is wrong with the text.
fn submissions(text: &str) -> Result<Vec<Submission>, String> {
    let root = yaml::read(text, &[SUBMITTERS, CREATED_AT, NAME, SID, EMAIL])?;
    let all = root.table().ok_or("it is not a table of submissions")?;
    let read = |(folder, node): (&String, &Node)| {
        submission(folder, node).ok_or_else(|| format!("`{}` is not as Gradescope writes a submission", quoted(folder)))
    };
    all.iter().map(read).collect()
}

fn submission(folder: &str, node: &Node) -> Option<Submission> {
    let fields = node.table()?;
    let submitters = fields.get(SUBMITTERS).map_or(Some(&[][..]), Node::list)?;
    let students = submitters.iter().map(submitter).collect::<Option<_>>()?;
    let time = match fields.get(CREATED_AT).map_or(Some(""), Node::text)? {
        "" => Err(format!("{METADATA} does not say when this was handed in.")),
        text => time(text).ok_or_else(|| {
            format!("It is not known when this was handed in: `{}` in {METADATA} is no time with a zone.", quoted(text))
        }),
    };
    Some(Submission { folder: folder.to_owned(), students, time })
}

fn submitter(node: &Node) -> Option<Student> {
    let fields = node.table()?;
    let [name, sid, email] = [NAME, SID, EMAIL].map(|key| fields.get(key).map_or(Some(""), Node::text).map(excerpt));
    let name = name?;
    let sid = sid?;
    let email = email?;
    Some(student(if name.trim().is_empty() { &email } else { &name }, &sid, &email))
}

fn quoted(text: &str) -> String {
    shown(&excerpt(text))
}

/// From `2026-11-22 10:11:12.345678000 Z`, as Ruby writes a time, to RFC 3339.
fn time(text: &str) -> Option<String> {
    let text = intake::plain_spaces(text);
    let text = excerpt(text.trim());
    let (date, rest) = text.split_once([' ', 'T'])?;
    let text = format!("{date}T{}", rest.replace(' ', ""));
    Some(DateTime::parse_from_rfc3339(&text).ok()?.to_rfc3339_opts(SecondsFormat::Secs, true))
}

#[cfg(test)]
mod tests;
