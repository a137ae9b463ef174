//! `submission_metadata.json`, which Gradescope puts beside the submission that its autograder grades.
//!
//! Follows <https://gradescope-autograders.readthedocs.io/en/latest/submission_metadata/>. A student's own dates, after
//! an extension, are in `users[].assignment`. A late due date only says how long Gradescope takes work, so it moves no
//! deadline. The file is never looked for inside the submission, where a student could put one.

use std::path::{Path, PathBuf};

use chrono::{SecondsFormat, TimeDelta};
use intake::{Limit, excerpt};
use serde::Deserialize;
use system::Failure;

use super::Listing;
use crate::assignment::late::{self, LateRule, Time};
use crate::doubt::Doubt;
use crate::model::{Origin, Platform, Student};

const FILE: &str = "submission_metadata.json";

/// The file holds the results of every earlier attempt of the student.
const LIMIT: Limit = Limit { what: "Gradescope's metadata of a submission", size_mib: 256 };

/// Gradescope's dates are whole minutes, and a deadline may be the last second of one.
const MINUTE: TimeDelta = TimeDelta::minutes(1);

#[derive(Deserialize)]
struct Metadata {
    created_at: Stamp,
    assignment: Option<Dates>,
    #[serde(default)]
    users: Vec<User>,
}

#[derive(Clone, Copy, Default, Deserialize)]
struct Dates {
    due_date: Option<Stamp>,
    late_due_date: Option<Stamp>,
}

#[derive(Deserialize)]
struct User {
    name: Option<String>,
    email: Option<String>,
    assignment: Option<Dates>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
struct Stamp(Time);

impl TryFrom<String> for Stamp {
    type Error = String;

    fn try_from(text: String) -> Result<Stamp, String> {
        Time::parse_from_rfc3339(&text).map(Stamp).map_err(|_| format!("`{}` is not a time", excerpt(&text)))
    }
}

impl Stamp {
    fn written(self) -> String {
        self.0.to_rfc3339_opts(SecondsFormat::Secs, true)
    }
}

/// Where the file is for that submission.
pub fn beside(submission: &Path) -> PathBuf {
    submission.canonicalize().unwrap_or_else(|_| submission.to_owned()).with_file_name(FILE)
}

/// Gives the one submission of `listing`, which is at `path`, the times that Gradescope has for it, if there are any.
///
/// # Errors
/// If the file is there and can't be used: a penalty would be left out.
pub fn add_times(listing: &mut Listing, path: &Path, rule: &LateRule) -> Result<(), Failure> {
    let file = beside(path);
    let unusable = |why: String| {
        Failure::new(format!(
            "{} {why}.\n\nIt says when the work was handed in, which the table [late] needs. Run the autograder again, \
             or take [late] out of the assignment.",
            file.display()
        ))
    };
    let text = match intake::read(&file, LIMIT) {
        Err(refused) if refused.is_missing() => return Ok(()),
        read => read.map_err(|refused| unusable(refused.to_string()))?,
    };
    let metadata: Metadata = serde_json::from_str(&text)
        .map_err(|error| unusable(format!("can't be used: {}", excerpt(&error.to_string()))))?;
    listing.notes.push(format!("the time of handing in is from {}.", file.display()));
    listing.notes.extend(metadata.other_deadline(rule));
    for entry in &mut listing.entries {
        entry.origin = Some(metadata.origin(&entry.name));
        entry.doubts.extend(metadata.after_closing());
    }
    Ok(())
}

impl Metadata {
    fn usual(&self) -> Dates {
        self.assignment.unwrap_or_default()
    }

    /// A date as it applies to this submission. A group has the latest of its members.
    fn own(&self, date: fn(Dates) -> Option<Stamp>) -> Option<Stamp> {
        let usual = date(self.usual());
        self.users.iter().filter_map(|user| user.assignment.and_then(date).or(usual)).max().or(usual)
    }

    fn origin(&self, submission: &str) -> Origin {
        let student = |name: Option<&String>, email: Option<&String>| Student {
            name: name.or(email).map_or(submission, String::as_str).to_owned(),
            id: None,
            email: email.cloned(),
        };
        let mut students: Vec<_> = self.users.iter().map(|it| student(it.name.as_ref(), it.email.as_ref())).collect();
        if students.is_empty() {
            students.push(student(None, None));
        }
        let usual = self.usual().due_date;
        let own = self.own(|dates| dates.due_date);
        let extended_to = own.filter(|_| usual.is_some() && own > usual);
        Origin {
            platform: Platform::Gradescope,
            students,
            late: own.map(|due| late::days_late(self.created_at.0, due.0) > 0),
            handed_in: Some(self.created_at.written()),
            tagged: None,
            due: if extended_to.is_some() { usual } else { own }.map(Stamp::written),
            extended_to: extended_to.map(Stamp::written),
        }
    }

    fn other_deadline(&self, rule: &LateRule) -> Option<String> {
        let ours = rule.due()?;
        let theirs = self.usual().due_date?.0;
        ((ours - theirs).abs() >= MINUTE).then(|| {
            let theirs = late::format_time(theirs.with_timezone(ours.offset())); let ours = late::format_time(ours);
            format!("Gradescope's due date is {theirs}, but `due` counts, which is {ours}. Leave it out to follow Gradescope.")
        })
    }

    /// After the last date only staff can upload, and the time is then that of their upload.
    fn after_closing(&self) -> Option<Doubt> {
        let closed = self.own(|dates| dates.late_due_date).max(self.own(|dates| dates.due_date))?.0;
        (self.created_at.0 - closed >= MINUTE).then(|| {
            let why = "This was uploaded after Gradescope's last date for it, which only staff can do. So it is not known when \
                       the student handed it in. An extension on Gradescope that covers the upload decides that.";
            Doubt::time(None, Some(self.created_at.0), why)
        })
    }
}
