//! What is known about the learner's work from earlier runs: `.faultlines/progress.json`.
//!
//! It is a cache, not a verdict: losing it costs one `check`. So nothing in it ever stops a command. A file that can't
//! be read is moved aside, a folder that can't be written is a warning, and a result counts for a source only as long
//! as the hash of that source is the same.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::hash::Hasher;
use std::path::{Path, PathBuf};

use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, Points, Summary};
use serde::{Deserialize, Serialize};
use system::lock::Lock;
use system::{editors, files};

use crate::source::Unit;
use crate::ungraded::Ungraded;
use crate::{Chapter, Course, Exercise, Staged, submission};

mod order;
mod reached;
mod released;
mod score;
mod stored;

pub use reached::Reached;
pub use score::Score;
use stored::Stored;

/// The schema name in the file.
pub const SCHEMA: &str = "faultlines/progress/v1";

/// Where the learner's own things are, below the root of the checkout.
pub const FOLDER: &str = ".faultlines";

/// Everything that is kept.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Progress {
    schema: String,
    exercises: BTreeMap<String, Entry>,
    /// The exercise in which a check has last found an edit. It says where the learner is, if they don't go in order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    last_edited: Option<String>,
}

/// What is kept about one exercise.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Entry {
    /// How the exercise's last complete check ended; none if there was none.
    pub last: Option<Last>,
    /// How many of its hints were shown.
    pub hints: usize,
    /// How many of those belong to each stage, by its name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub stage_hints: BTreeMap<String, usize>,
    /// The verdict of each promise when it was last checked, alone or with all others, by its name. Older files have
    /// none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub promises: BTreeMap<String, Verdict>,
    /// The names of the stages whose code the learner has taken from our solution.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub taken: BTreeSet<String>,
    /// The highest stage that the learner has reached. Older files have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reached: Option<Reached>,
}

/// The last check of one promise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Verdict {
    /// How the check ended.
    pub status: CheckStatus,
    /// What happened instead of what was promised; empty if it holds.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub happened: String,
    /// The promise that was broken, if it is not the check's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub promise: Option<String>,
    /// The token of the failure, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replay: Option<String>,
    /// The [`fingerprint`] of the source it was run on.
    pub source: String,
    /// Whether this is the failure whose story the learner has seen last.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_shown: bool,
}

impl Verdict {
    fn of(check: &CheckResult, source: &str) -> Verdict {
        let told = check.counterexample.as_ref().map(|example| &example.happened).filter(|text| !text.is_empty());
        let happened = told.unwrap_or(&check.message).clone();
        let promise = (check.promise() != check.name).then(|| check.promise().to_owned());
        let replay = check.replay.clone();
        Verdict { status: check.status, happened, promise, replay, source: source.to_owned(), is_shown: false }
    }
}

/// The last complete check of an exercise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Last {
    /// How the check ended.
    pub status: ExerciseStatus,
    /// The points that it earned.
    pub points: Points,
    /// When it ran, in seconds since 1970.
    pub checked_at_s: u64,
    /// The [`fingerprint`] of the source it was run on.
    pub source: String,
}

impl Default for Progress {
    fn default() -> Self {
        Progress { schema: SCHEMA.to_owned(), exercises: BTreeMap::new(), last_edited: None }
    }
}

fn path_in(root: &Path) -> PathBuf {
    root.join(FOLDER).join("progress.json")
}

impl Progress {
    /// Reads the progress of the checkout in `root`, and what to tell the learner when the file could not be used.
    pub fn load(root: &Path) -> (Progress, Option<String>) {
        let Stored { mut progress, note, .. } = Stored::read(&path_in(root));
        if released::convert_fingerprints(root, &mut progress) {
            // They can't be converted any more once the editor has removed its files.
            update(root, |_| {});
        }
        (progress, note)
    }

    /// Writes the file.
    ///
    /// # Errors
    ///
    /// A sentence to show as a warning; the command itself goes on.
    pub fn save(&self, root: &Path) -> Result<(), String> {
        let path = path_in(root);
        let json = serde_json::to_string_pretty(self).expect("progress has only string keys");
        files::write_through(&path, (json + "\n").as_bytes())
            .map_err(|error| format!("progress is not kept: {} can't be written ({error})", path.display()))
    }

    /// What is kept about an exercise.
    pub fn entry(&self, exercise: &str) -> Entry {
        self.exercises.get(exercise).cloned().unwrap_or_default()
    }

    /// The last status of an exercise, and `NotStarted` before its first check.
    pub fn status(&self, exercise: &str) -> ExerciseStatus {
        self.exercises
            .get(exercise)
            .and_then(|entry| entry.last.as_ref())
            .map_or(ExerciseStatus::NotStarted, |last| last.status)
    }

    /// Whether the exercise passed its last check.
    pub fn passed(&self, exercise: &str) -> bool {
        self.status(exercise) == ExerciseStatus::Passed
    }

    /// Records how many hints of an exercise were shown.
    pub fn set_hints(&mut self, exercise: &str, hints: usize) {
        self.exercises.entry(exercise.to_owned()).or_default().hints = hints;
    }

    /// Records that one more hint of a stage was shown.
    pub fn add_hint(&mut self, stage: Staged<'_>) {
        let entry = self.exercises.entry(stage.exercise.id.clone()).or_default();
        entry.hints += 1;
        *entry.stage_hints.entry(stage.stage.name.clone()).or_default() += 1;
    }

    /// Records which stages of an exercise have our code.
    pub fn set_taken(&mut self, exercise: &str, stages: BTreeSet<String>) {
        self.exercises.entry(exercise.to_owned()).or_default().taken = stages;
    }

    /// Records a failure that was seen outside a check of its exercise, in the source with this fingerprint.
    pub fn refute(&mut self, exercise: &str, check: &CheckResult, source: &str) {
        let entry = self.exercises.entry(exercise.to_owned()).or_default();
        entry.promises.insert(check.name.clone(), Verdict::of(check, source));
    }

    fn set_shown(&mut self, ShownFailure { exercise, token }: ShownFailure<'_>) {
        for verdict in self.exercises.get_mut(exercise).into_iter().flat_map(|entry| entry.promises.values_mut()) {
            verdict.is_shown = verdict.replay.as_deref() == Some(token);
        }
    }

    /// Forgets everything about an exercise but the hints that were shown, because its stub is back.
    pub fn reset(&mut self, exercise: &Exercise) {
        let entry = self.exercises.entry(exercise.id.clone()).or_default();
        entry.last = None;
        entry.promises.clear();
        entry.taken.clear();
        self.start_over(exercise);
    }

    /// The earlier stages that failed when they last ran, or whose promises this one found broken, the latest first.
    pub fn broken_before<'c>(&self, stage: Staged<'c>) -> Vec<Staged<'c>> {
        let verdicts = self.entry(&stage.exercise.id).promises;
        let broken: Vec<&String> =
            stage.checks().filter_map(|check| verdicts.get(&check.name)?.promise.as_ref()).collect();
        let fails = |check: &String| verdicts.get(check).is_some_and(|verdict| verdict.status != CheckStatus::Holds);
        let is_broken =
            |earlier: &Staged<'_>| earlier.checks().any(|check| broken.contains(&&check.name) || fails(&check.name));
        let mut stages: Vec<_> = stage.exercise.staged().take(stage.number - 1).filter(is_broken).collect();
        stages.reverse();
        stages
    }

    /// The first stage that did not pass when it was last checked; none if the exercise has passed, or has no stages.
    pub fn current_stage<'c>(&self, exercise: &'c Exercise) -> Option<Staged<'c>> {
        exercise.current_stage(|check| self.holds(&exercise.id, check))
    }

    /// Whether a promise held when it was last checked. A pass of an earlier version has no verdicts for newer checks, and
    /// counts for them too.
    pub fn holds(&self, exercise: &str, check: &str) -> bool {
        let verdict = self.exercises.get(exercise).and_then(|entry| entry.promises.get(check));
        verdict.map_or(self.passed(exercise), |verdict| verdict.status == CheckStatus::Holds)
    }

    /// Whether this stage and all before it passed when they were last checked.
    pub fn passed_up_to(&self, stage: Staged<'_>) -> bool {
        stage.checks_up_to().all(|check| self.holds(&stage.exercise.id, &check.name))
    }

    /// Records the results of a run on the sources in `before`; `now` are those on disk.
    ///
    /// An exercise keeps its status if only some of its checks were asked for: passing one promise is not a pass. It
    /// also stays as it is if another run has judged its current source meanwhile.
    pub fn take(&mut self, course: &Course, before: &Sources, now: &Sources, summary: &Summary, now_s: u64) {
        self.note_edits(course, before, summary);
        for result in summary.exercises() {
            let Some((_, exercise)) = course.exercise(&result.id) else { continue };
            let source = before.0.get(&result.id).cloned().unwrap_or_default();
            let last = self.exercises.get(&result.id).and_then(|entry| entry.last.as_ref());
            let judged = |present: &String| *present != source && last.is_some_and(|last| last.source == *present);
            if now.0.get(&result.id).is_some_and(judged) {
                continue;
            }
            let reached_before = self.reached_stage(exercise);
            let entry = self.exercises.entry(result.id.clone()).or_default();
            if complete(exercise, result) {
                let status = result.status;
                let points = result.points;
                entry.last = Some(Last { status, points, checked_at_s: now_s, source: source.clone() });
                // A slip of the finger takes nobody back to the first stage.
                if status != ExerciseStatus::DoesNotCompile || exercise.stages.is_empty() {
                    entry.promises.clear();
                }
            }
            // There is nothing to remember about a stub.
            let checks = result.checks.iter().filter(|_| result.status != ExerciseStatus::NotStarted);
            entry.promises.extend(checks.map(|check| (check.name.clone(), Verdict::of(check, &source))));
            self.advance(exercise, reached_before, result.status, &source);
        }
    }
}

/// Whether the whole exercise was asked for. Its check may have stopped at a stage that does not pass.
fn complete(exercise: &Exercise, result: &ExerciseResult) -> bool {
    let has_stopped = !exercise.stages.is_empty() && result.points.possible == exercise.points();
    result.status == ExerciseStatus::DoesNotCompile
        || has_stopped
        || exercise.checks.iter().all(|check| result.checks.iter().any(|done| done.name == check.name))
}

/// How far a learner was before a check of their own work, and is after it.
#[derive(Clone, Debug)]
pub struct Standing {
    /// Before the check.
    pub earlier: Progress,
    /// After it.
    pub now: Progress,
    /// The score after it.
    pub score: Score,
    /// The sources after it.
    pub sources: Sources,
    /// What was found out about the exercises that pass, for no points.
    pub ungraded: Vec<Ungraded>,
}

/// The failure of an exercise whose story a person is shown. `debug` then opens the same one, and needs no check for that.
#[derive(Clone, Copy, Debug)]
pub struct ShownFailure<'a> {
    /// The id of the exercise.
    pub exercise: &'a str,
    /// The token of the failure.
    pub token: &'a str,
}

/// Records the results of a run, and which of its failures are shown. Also returns a message for the learner, if there is
/// one.
pub fn record(
    root: &Path,
    course: &Course,
    before: &Sources,
    summary: &Summary,
    shown: &[ShownFailure<'_>],
) -> (Standing, Vec<String>) {
    let sources = Sources::now(root, course);
    let mut earlier = Progress::default();
    let (now, notes) = update(root, |progress| {
        earlier = progress.clone();
        progress.take(course, before, &sources, summary, files::now_s());
        shown.iter().for_each(|failure| progress.set_shown(*failure));
    });
    let score = Score::of(course, &now, &sources);
    (Standing { earlier, now, score, sources, ungraded: Vec::new() }, notes)
}

/// Loads, changes and saves the progress under a lock. Returns the progress, and a message for the learner, if there is
/// one.
pub fn update(root: &Path, change: impl FnOnce(&mut Progress)) -> (Progress, Vec<String>) {
    let _alone = Lock::take(&root.join(FOLDER).join("progress.lock"), || {});
    let Stored { mut progress, note, may_be_replaced } = Stored::read(&path_in(root));
    released::convert_fingerprints(root, &mut progress);
    change(&mut progress);
    let unsaved = if may_be_replaced { progress.save(root).err() } else { None };
    (progress, note.into_iter().chain(unsaved).collect())
}

/// The sources as they were when a run began. Taken before it, because a learner may save during it.
#[derive(Clone, Debug, Default)]
pub struct Sources(pub(crate) BTreeMap<String, String>);

impl Sources {
    /// The current sources of every exercise of the course.
    pub fn now(root: &Path, course: &Course) -> Self {
        let all = course.chapters.iter().flat_map(|chapter| &chapter.exercises);
        Sources(all.map(|exercise| (exercise.id.clone(), Sources::one(root, course, &exercise.id))).collect())
    }

    /// The current [`fingerprint`] of one exercise. If it has layers, that is made of theirs.
    pub fn one(root: &Path, course: &Course, id: &str) -> String {
        course.written_as(id).iter().map(|(chapter, it)| fingerprint(&source_folder(root, chapter), &it.id)).collect()
    }

    /// The [`fingerprint`] of an exercise's source.
    pub fn get(&self, exercise: &str) -> Option<&str> {
        self.0.get(exercise).map(String::as_str)
    }
}

/// Where the learner's files of a chapter are.
pub fn source_folder(root: &Path, chapter: &Chapter) -> PathBuf {
    root.join("exercises").join(&chapter.dir).join("src")
}

/// The files of an exercise that exist: `ID.rs`, then all of `ID/`, in the order of their names. An editor's files are
/// not among them.
pub fn files_of(folder: &Path, exercise: &str) -> Vec<PathBuf> {
    all_files_of(folder, exercise).into_iter().filter(|file| !is_an_editors(folder, file)).collect()
}

/// Whether a file below `folder` is an editor's, or is in a folder of one.
fn is_an_editors(folder: &Path, file: &Path) -> bool {
    file.strip_prefix(folder).is_ok_and(|below| below.iter().any(editors::is_their_file))
}

fn all_files_of(folder: &Path, exercise: &str) -> Vec<PathBuf> {
    let main = folder.join(format!("{exercise}.rs"));
    let mut found: Vec<PathBuf> = main.is_file().then_some(main).into_iter().collect();
    collect(&folder.join(exercise), 0, &mut found);
    found
}

fn collect(folder: &Path, depth: usize, found: &mut Vec<PathBuf>) {
    // A symbolic link may lead back up; nobody nests modules that deep.
    if depth > 16 {
        return;
    }
    let Ok(entries) = fs::read_dir(folder) else { return };
    let mut paths: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    for path in paths {
        if path.is_dir() {
            collect(&path, depth + 1, found);
        } else {
            found.push(path);
        }
    }
}

/// A number that changes when a source of the exercise does, or one of its helpers.
pub fn fingerprint(folder: &Path, exercise: &str) -> String {
    let helpers = submission::helper_files(&Unit::in_folder(folder, exercise));
    digest(folder, &[files_of(folder, exercise), helpers].concat(), "")
}

/// A number that changes with the names of `files`, as seen from `folder`, with what is in them, and with `more`:
/// FNV-1a, 64 bits. It detects accidental changes, not forgeries.
pub fn digest(folder: &Path, files: &[PathBuf], more: &str) -> String {
    let mut hash = fnv::FnvHasher::default();
    let mut add = |bytes: &[u8]| {
        // The length keeps two files from hashing like one longer file.
        hash.write(&(bytes.len() as u64).to_le_bytes());
        hash.write(bytes);
    };
    for path in files {
        add(path.strip_prefix(folder).unwrap_or(path).to_string_lossy().as_bytes());
        add(&fs::read(path).unwrap_or_default());
    }
    if !more.is_empty() {
        add(more.as_bytes());
    }
    format!("{:016x}", hash.finish())
}

/// The bar of the course: `[###-------] 3 of 10 chapters`.
pub fn bar(passed: usize, total: usize) -> String {
    let filled = "#".repeat(passed.min(total));
    format!("[{filled:-<total$}] {passed} of {total} chapters")
}

#[cfg(test)]
mod tests;
