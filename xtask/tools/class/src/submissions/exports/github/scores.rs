//! Classroom 50's `scores.csv`, as `gh teacher download` writes it or a spreadsheet has saved it.
//!
//! A row has two times. `datetime` is the committer date of the commit (`commit_submitted_at` in `runner.py`), and `late`
//! follows from it. The other is in `submission_tag`. The runner makes that tag after a push (`autograde-runner.yaml`),
//! unless the student has pushed one; a teacher's regrade can make one too (`regrade_repos.py`).

use std::collections::{BTreeMap, BTreeSet};

use chrono::TimeDelta;
use intake::Limit;
use spreadsheet::Row;
use system::Failure;

use crate::disk::Kind;
use crate::doubt::Doubt;
use crate::submissions::exports::ClassFolder;
use crate::submissions::shown;
use crate::times::{self, Order, Read, Time};

pub(super) const FILE: &str = "scores.csv";

const LIMIT: Limit = Limit { what: "Classroom 50's list of scores", size_mib: 64 };

/// The column by which the file is told from other files of that name.
const TAG: &str = "submission_tag";

/// No clock is further from UTC.
const MAX_OFFSET: TimeDelta = TimeDelta::hours(14);

/// A tag that follows its commit this soon shows that both times are in UTC.
const PROMPT_TAG: TimeDelta = TimeDelta::minutes(30);

/// What the file says.
#[derive(Debug, Default)]
pub(super) struct Scores {
    /// By user name, in small letters.
    students: BTreeMap<String, StudentRows>,
    /// By the name of a repository, in small letters: its rows, and the users who have them.
    repositories: BTreeMap<String, (StudentRows, BTreeSet<String>)>,
}

/// What the rows of a student say together.
#[derive(Clone, Debug, Default)]
pub(super) struct StudentRows {
    pub email: String,
    /// The latest date of a commit.
    pub committed: Option<Time>,
    /// Whether Classroom 50 calls that commit late.
    pub late: Option<bool>,
    /// The latest time of a tag. It need not be that commit's: the last push may have the oldest date.
    pub tagged: Option<Time>,
    /// The abbreviated commit of each tag, by the tag's time.
    pub commits: BTreeMap<Time, String>,
    /// Whether `committed` was read as UTC, because it has no zone.
    lacks_zone: bool,
    /// Why the times of the rows can't be relied on.
    unreliable: Option<String>,
}

/// The cells of a row that matter.
struct Cells<'r> {
    line: usize,
    username: &'r str,
    email: &'r str,
    datetime: &'r str,
    tag: &'r str,
    late: &'r str,
    /// A link into the repository.
    review_url: &'r str,
    /// Not empty if the result was not published by Classroom 50's workflow.
    provenance_warning: &'r str,
}

impl Scores {
    /// Reads the file, if there is one and it is Classroom 50's.
    pub(super) fn read(class_folder: &ClassFolder) -> Result<Option<Scores>, Failure> {
        if !class_folder.tree.has(FILE, Kind::File) {
            return Ok(None);
        }
        let text = class_folder.text(FILE, LIMIT).map_err(|why| {
            Failure::new(format!(
                "{FILE} {why}\n\nIn an export of Classroom 50 it says when each student handed in: run `gh teacher \
                 download` again, into a new folder. If it is another file, move it out of the folder."
            ))
        })?;
        // Some programs pad a cell or a file with zeros.
        let text = intake::plain_spaces(&text).replace('\0', "");
        if !text.to_ascii_lowercase().replace(' ', "_").contains(TAG) {
            return Ok(None);
        }
        Scores::parse(&text).map(Some).map_err(|why| {
            Failure::new(format!(
                "{FILE} is not as Classroom 50 wrote it: {why}.\n\nIt says when each student handed in. Correct it, or run \
                 `gh teacher download` again, into a new folder."
            ))
        })
    }

    /// The rows that link to this repository.
    pub(super) fn of_repository(&self, name: &str) -> Option<&StudentRows> {
        self.repositories.get(&name.to_lowercase()).map(|(rows, _)| rows)
    }

    /// The users who have those rows.
    pub(super) fn members(&self, repository: &str) -> Vec<&str> {
        self.repositories
            .get(&repository.to_lowercase())
            .into_iter()
            .flat_map(|(_, users)| users)
            .map(String::as_str)
            .collect()
    }

    /// What is known of a user. None if the roster does not have them.
    pub(super) fn of(&self, user: &str) -> Option<&StudentRows> {
        self.students.get(&user.to_lowercase())
    }

    fn parse(text: &str) -> Result<Scores, String> {
        // Somebody may have typed a title above the headings.
        let from_headings = spreadsheet::rows(text).skip_while(|row| column(row, "username").is_none());
        let rows: Vec<Row> = from_headings.collect();
        let rows = cells(&rows)?;
        let order = Order::of(rows.iter().map(|row| row.datetime));
        let mut scores = Scores::default();
        for row in &rows {
            let at = |what: &str| format!("in line {}, `{}` {what}", row.line, shown(&intake::excerpt(row.datetime)));
            let read = (!row.datetime.is_empty()).then(|| times::of_cell(row.datetime, order)).transpose();
            let read = read.map_err(|unclear| at(&format!("{unclear}. Write it like 2026-11-22T10:11:12Z")))?;
            scores.students.entry(row.username.to_lowercase()).or_default().add(row, read);
            // https://HOST/ORGANISATION/REPOSITORY/…
            if let Some(repository) = row.review_url.split('/').nth(4) {
                let (rows, users) = scores.repositories.entry(repository.to_lowercase()).or_default();
                rows.add(row, read);
                users.insert(row.username.to_owned());
            }
        }
        Ok(scores)
    }
}

impl StudentRows {
    /// What these rows leave open about the time of handing in.
    pub(super) fn doubts(&self) -> Vec<Doubt> {
        let is_prompt =
            |time: &Time| self.tagged.is_some_and(|tag| (TimeDelta::zero()..PROMPT_TAG).contains(&(tag - *time)));
        let zoneless = self.committed.filter(|time| self.lacks_zone && !is_prompt(time)).map(|time| {
            let why =
                format!("Its time in {FILE} has no zone. A spreadsheet may have changed it from UTC to local time.");
            Doubt::time(Some(time - MAX_OFFSET), self.tagged.or(Some(time + MAX_OFFSET)), why)
        });
        zoneless.into_iter().chain(self.unreliable.iter().map(|why| Doubt::time(self.committed, None, why))).collect()
    }

    fn add(&mut self, row: &Cells<'_>, read: Option<Read>) {
        let committed = read.map(|read| read.time);
        let late = parse_bool(row.late);
        // A spreadsheet may have dropped the seconds that told two rows apart.
        if (committed, late) >= (self.committed, self.late) {
            (self.committed, self.late) = (committed, late);
            self.lacks_zone = read.is_some_and(|read| !read.has_zone);
            row.email.clone_into(&mut self.email);
        }
        let tagged = times::of_tag(row.tag);
        self.tagged = self.tagged.max(tagged);
        let is_commit = |end: &&str| end.len() >= 7 && end.bytes().all(|byte| byte.is_ascii_hexdigit());
        self.commits.extend(tagged.zip(row.tag.rsplit('-').next().filter(is_commit).map(str::to_owned)));
        let quoted = |cell| shown(&intake::excerpt(cell));
        if !row.provenance_warning.is_empty() {
            self.unreliable =
                Some(format!("Classroom 50 doubts a result of it: `{}`.", quoted(row.provenance_warning)));
        } else if tagged.is_none() && !row.tag.is_empty() {
            let tag = quoted(row.tag);
            self.unreliable =
                Some(format!("The tag `{tag}` has no time in it, and a student sets the date of a commit."));
        }
    }
}

fn column(headings: &Row, name: &str) -> Option<usize> {
    headings.cells.iter().position(|heading| heading.replace(' ', "_").eq_ignore_ascii_case(name))
}

/// The rows below the headings. Older versions have fewer columns, and Excel leaves out empty cells at the end of a row.
fn cells(rows: &[Row]) -> Result<Vec<Cells<'_>>, String> {
    let Some((headings, rows)) = rows.split_first().filter(|(headings, _)| column(headings, "datetime").is_some())
    else {
        return Err("its first line has no columns `username` and `datetime`".to_owned());
    };
    let columns = ["username", "email", "datetime", TAG, "late", "review_url", "provenance_warning"]
        .map(|name| column(headings, name));
    let width = headings.cells.len();
    let mut all = Vec::new();
    for row in rows {
        if row.cells.iter().skip(width).any(|cell| !cell.is_empty()) {
            return Err(format!("line {} has {} cells, and there are {width} headings", row.line, row.cells.len()));
        }
        let [username, email, datetime, tag, late, review_url, provenance_warning] =
            columns.map(|at| at.and_then(|at| row.cells.get(at)).unwrap_or(""));
        // Such a row would be nobody's, and an older row of its student would count.
        if !datetime.is_empty() && !is_user_name(username) {
            return Err(format!(
                "in line {}, `{}` is no user name of GitHub",
                row.line,
                shown(&intake::excerpt(username))
            ));
        }
        all.push(Cells { line: row.line, username, email, datetime, tag, late, review_url, provenance_warning });
    }
    Ok(all)
}

fn is_user_name(cell: &str) -> bool {
    !cell.is_empty() && cell.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
}

/// A spreadsheet writes truth values in the language of its user. With any other word it is not known whether the work
/// is late, which is reported where it matters.
fn parse_bool(cell: &str) -> Option<bool> {
    match cell.to_lowercase().as_str() {
        "true" | "1" | "wahr" | "vrai" | "verdadero" | "verdadeiro" | "vero" | "waar" => Some(true),
        "false" | "0" | "falsch" | "faux" | "falso" | "onwaar" => Some(false),
        _ => None,
    }
}
