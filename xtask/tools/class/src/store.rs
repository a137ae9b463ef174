//! Results on disk, so that a run that was stopped is not lost.
//!
//! A folder of results holds
//!
//! ```text
//! run.json                       what was graded, with what: the Header
//! parts/ada/flaky_rpc.json       a verdict, written when it is known
//! results.json                   all of it in one file, once every verdict is there
//! not_graded.json                or else what could not be graded, and why
//! earlier/2026-11-22T10-11-12Z/  what an earlier run left, when a later one began anew, or replaced or left out something
//! overrides.toml                 the instructor's own file, which no run changes or moves
//! exported.json                  the grades that were written into Moodle's worksheet
//! lock                           held as long as a run is using the folder
//! ```
//!
//! Each verdict is a file of its own. So a kill costs only the work in progress, and writing one verdict can't harm
//! another, as appending to a journal can when the disk fills up. Every file is written under a temporary name, synced
//! to the disk, and then renamed, so it is either complete or absent. No file is trusted just because it exists. A
//! verdict counts only if it names the identity of the run, and is about the source that is handed in now.
//!
//! A run may be given only some submissions of the class. The others keep their results (`absent`).

use std::io;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::assignment::Plan;
use crate::digest::Digest;
use crate::model::Origin;
use crate::partition::Partition;
use crate::run::VerdictSink;
use crate::work::{Note, Submission, Ungraded, VerdictRecord};

mod absent;
mod claim;
mod disk;
mod load;
mod replaced;

pub use claim::{EarlierResults, LockedFolder};
pub use load::{Results, load};
pub(crate) use replaced::{Replacement, Unreported};

/// The name and version of the header's format. It changes with the layout of the folder and with that of the verdicts.
pub const SCHEMA: &str = "faultlines/grade-results/v1";

const HEADER: &str = "run.json";
const PARTS: &str = "parts";
const BUNDLE: &str = "results.json";
const NOT_GRADED: &str = "not_graded.json";
const LOCK: &str = "lock";
const EARLIER: &str = "earlier";
pub(crate) const OVERRIDES: &str = "overrides.toml";
pub(crate) const EXPORTED: &str = gradebook::Exported::FILE;

/// The files and folders that runs keep in a folder of results, whether they are there yet or not.
pub(crate) fn paths_in(folder: &Path) -> [PathBuf; 7] {
    [HEADER, PARTS, BUNDLE, NOT_GRADED, LOCK, EARLIER, EXPORTED].map(|name| folder.join(name))
}

/// Everything besides the source that a verdict depends on. Results of two identities are never mixed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identity {
    /// A fingerprint of the grader: the harness as it was built, and `course.toml`.
    pub course: String,
    /// A fingerprint of the part of the assignment that verdicts depend on: its hidden seeds and its stages.
    pub assignment: String,
    /// The seed that replaces the usual one, if any.
    pub seed: Option<u64>,
    /// Whether submissions were kept in a jail.
    pub jailed: bool,
}

impl Identity {
    /// A fingerprint of the identity: the same on every machine, different for different identities.
    pub fn fingerprint(&self) -> String {
        let mut digest = Digest::new("faultlines run 1");
        digest.add(&serde_json::to_vec(self).expect("an identity has only string keys"));
        digest.finish()
    }

    /// What differs, in words; nothing if the two are the same.
    pub fn differences(&self, other: &Identity) -> Vec<&'static str> {
        let differ = [
            (self.course != other.course, "another version of the course"),
            (self.assignment != other.assignment, "another assignment"),
            (self.seed != other.seed, "another seed"),
            (self.jailed != other.jailed, "another setting of --allow-unsandboxed"),
        ];
        differ.into_iter().filter(|(differs, _)| *differs).map(|(_, words)| words).collect()
    }
}

/// What a folder of results is about.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Header {
    /// [`SCHEMA`].
    pub schema: String,
    /// What the verdicts depend on.
    pub identity: Identity,
    /// The parts of the assignment that are needed to make a report from verdicts. The hidden seeds are not in it.
    pub plan: Plan,
    /// The exercises that count, in the order of the course.
    pub exercises: Vec<String>,
    /// Which share of the class this is; none for the whole class.
    pub partition: Option<Partition>,
    /// The names of the whole class, in order.
    pub class: Vec<String>,
    /// The submissions of this share, in the order of their names.
    pub submissions: Vec<Entry>,
}

/// A submission of the share.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The name of the submission.
    pub name: String,
    /// What the platform says about the submission, if it comes from a platform's export.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub origin: Option<Origin>,
    /// What was noticed about it as a whole.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Note>,
}

impl Entry {
    pub(crate) fn of(submission: &Submission) -> Entry {
        Entry { name: submission.name.clone(), origin: submission.origin.clone(), notes: submission.notes.clone() }
    }
}

/// A verdict's file.
#[derive(Serialize, Deserialize)]
struct VerdictFile<P> {
    schema: String,
    /// The fingerprint of the identity under which the verdict was made.
    run: String,
    #[serde(flatten)]
    part: P,
}

/// The file that holds all results.
#[derive(Serialize, Deserialize)]
struct Bundle<H, P> {
    #[serde(flatten)]
    header: H,
    parts: P,
}

/// A folder that a run writes its verdicts to.
#[derive(Debug)]
pub struct Store {
    folder: PathBuf,
    run: String,
    header: Header,
    /// The system releases this lock however the process ends.
    _lock: std::fs::File,
}

impl VerdictSink for Store {
    /// Once this returns, no crash loses the verdict. If it fails, an earlier verdict is unchanged.
    fn keep(&self, part: &VerdictRecord) -> io::Result<()> {
        let file = VerdictFile { schema: SCHEMA.to_owned(), run: self.run.clone(), part };
        disk::write(&part_path(&self.folder, &part.submission, &part.exercise), &json(&file))
    }
}

impl Store {
    /// Returns the current results. If no verdict is missing, it also writes them as one file. The reasons why
    /// something could not be graded are stored for later reports.
    ///
    /// # Errors
    /// If the file system reports an error.
    pub fn finish(&self, ungraded: &[Ungraded]) -> io::Result<Results> {
        let mut results = Results::of_folder(&self.folder, self.header.clone());
        results.ungraded = ungraded.to_vec();
        if !ungraded.is_empty() {
            // This write may fail for the same reason as the grading did. This run's own report has the reasons anyway.
            let _ = disk::write(&self.folder.join(NOT_GRADED), &json(&ungraded));
        }
        if results.missing().is_empty() {
            let bundle = Bundle { header: &results.header, parts: &results.parts };
            disk::write(&self.folder.join(BUNDLE), &json(&bundle))?;
        }
        Ok(results)
    }
}

/// The path of the verdict on an exercise of a submission.
fn part_path(folder: &Path, submission: &str, exercise: &str) -> PathBuf {
    folder.join(PARTS).join(disk::file_name(submission)).join(format!("{}.json", disk::file_name(exercise)))
}

fn json(value: &impl Serialize) -> Vec<u8> {
    let mut json = serde_json::to_vec(value).expect("results have only string keys");
    json.push(b'\n');
    json
}

#[cfg(test)]
mod tests;
