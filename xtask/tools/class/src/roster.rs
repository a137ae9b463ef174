//! Who is in a class: its submissions, and the students who handed them in.

use std::collections::{BTreeMap, BTreeSet};

use intake::plain_spaces;
use unicode_normalization::UnicodeNormalization;

use crate::model::{Origin, Platform, Student};
use crate::store::Header;

/// The people whom an instructor can name.
#[derive(Clone, Debug, Default)]
pub(crate) struct Roster {
    /// By the name of the submission. Those of other shares are not read, so they have no origin here.
    submissions: BTreeMap<String, Option<Origin>>,
    /// The submissions that were read.
    read: BTreeSet<String>,
}

/// A member of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// The name of the group's submission.
    pub group: String,
    /// The member, as the platform knows them.
    pub student: Student,
}

/// Whom a name stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Named {
    /// The name in the reports.
    pub name: String,
    /// None for a whole submission.
    pub member: Option<Member>,
}

impl Roster {
    /// A class of which only the names are known.
    pub fn of_names(names: &[String]) -> Roster {
        Roster { submissions: names.iter().map(|name| (name.clone(), None)).collect(), read: BTreeSet::new() }
    }

    /// Everybody in these results.
    pub fn of<'h>(headers: impl IntoIterator<Item = &'h Header>) -> Roster {
        let mut roster = Roster::default();
        for header in headers {
            roster.add_names(&header.class);
            header.submissions.iter().for_each(|entry| roster.add(&entry.name, entry.origin.as_ref()));
        }
        roster
    }

    /// Adds submissions that may not have been read.
    pub fn add_names(&mut self, names: &[String]) {
        for name in names {
            self.submissions.entry(name.clone()).or_default();
        }
    }

    /// Adds a submission that was read.
    pub fn add(&mut self, name: &str, origin: Option<&Origin>) {
        self.submissions.insert(name.to_owned(), origin.cloned());
        self.read.insert(name.to_owned());
    }

    /// Whether other shares may have members of groups, or email addresses, that are not known here. Only the exports of
    /// Gradescope and Classroom 50 name members.
    pub fn may_lack_members(&self) -> bool {
        let has_more_names = |origin: &Origin| match origin.platform {
            Platform::Moodle => origin.students.iter().any(|student| student.email.is_some()),
            Platform::Classroom50 => origin.students.len() > 1,
            platform => platform == Platform::Gradescope,
        };
        self.read.len() < self.submissions.len() && self.submissions.values().flatten().any(has_more_names)
    }

    /// Everybody who may be meant: the submission of that name, or else the students with that name, id or email.
    pub fn find(&self, typed: &str) -> Vec<Named> {
        let whole = |name: &String| Named { name: name.clone(), member: None };
        if let Some((name, _)) = self.submissions.get_key_value(typed) {
            return vec![whole(name)];
        }
        let typed = comparable(typed);
        let is_typed = |name: &String| comparable(name) == typed;
        let submissions: Vec<Named> = self.submissions.keys().filter(|name| is_typed(name)).map(whole).collect();
        if !submissions.is_empty() {
            return submissions;
        }
        let is_meant = |(student, named): &(&Student, Named)| {
            [&student.name, &named.name].into_iter().chain(&student.id).any(is_typed)
                || student.email.as_ref().is_some_and(|email| comparable(email).eq_ignore_ascii_case(&typed))
        };
        self.students().filter(is_meant).map(|(_, named)| named).collect()
    }

    /// The names of all submissions and students.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        let students = self.submissions.values().flatten().flat_map(|origin| &origin.students);
        self.submissions.keys().chain(students.map(|student| &student.name)).map(String::as_str)
    }

    fn students(&self) -> impl Iterator<Item = (&Student, Named)> {
        let origins = self.submissions.iter().filter_map(|(name, origin)| Some((name, origin.as_ref()?)));
        origins.flat_map(|(group, origin)| {
            origin.students.iter().map(move |student| {
                let member =
                    (origin.students.len() > 1).then(|| Member { group: group.clone(), student: student.clone() });
                let name = if member.is_some() { member_name(group, origin, student) } else { group.clone() };
                (student, Named { name, member })
            })
        })
    }
}

/// What the reports call a member of a group who has a mark of their own: `Jo Marsh (in Ira Stone & Jo Marsh)`.
pub(crate) fn member_name(group: &str, origin: &Origin, student: &Student) -> String {
    let has_namesake = origin.students.iter().any(|other| other != student && other.name == student.name);
    match student.id.as_ref().or(student.email.as_ref()).filter(|_| has_namesake) {
        Some(id) => format!("{}, {id} (in {group})", student.name),
        None => format!("{} (in {group})", student.name),
    }
}

/// Accents and spaces can be typed in several ways that look the same.
fn comparable(name: &str) -> String {
    plain_spaces(name).trim().nfc().collect()
}
