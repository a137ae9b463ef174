//! What an update does with each file, and what it says about it.
//!
//! | file | not changed by the user | changed by the user |
//! |---|---|---|
//! | an exercise | the new stub | stays; what is new in its contract and stub is saved |
//! | of the course, the same in the new version | stays | stays |
//! | of the course, changed in the new version | replaced | merged, or else an [`Obstacle`] |
//! | of the course, gone in the new version | removed | an [`Obstacle`] |
//! | the settings for editors | replaced | stays |
//! | any other | | stays |
//!
//! A file of the course that the user has [`deleted`] comes back only if it has changed, or is needed.
//!
//! A file behind a symbolic link counts like any other. But what the user may have written is never changed there.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use course::required;
use course::syllabus::choice;
use course::version::{self, ExercisePaths, File, Listing, Version};
use system::Failure;

use super::base::Base;
use super::effects::Effects;
use super::merge::changes::{self, Change};
use super::merge::{self, Conflict, Texts};
use super::obstacle::Obstacle;
use super::{class, deleted, news};

/// Where a file that the new version does not have may break the build.
const COMPILED: [&str; 3] = ["harness/", "solutions/", "xtask/"];

/// The course works with any settings for editors. So a user's own are never replaced, and never stop an update.
const EDITOR_SETTINGS: [&str; 2] = [".vscode/settings.json", "rust-analyzer.toml"];

/// One file that is written, or removed. What was there is kept first.
pub(super) struct Step {
    pub path: String,
    pub file: Option<File>,
}

/// All that an update does.
#[derive(Default)]
pub(super) struct Plan {
    /// The steps, in the order in which they have to be taken.
    pub steps: Vec<Step>,
    /// What the learner has to know, by the exercise or file that it is about.
    pub notes: BTreeMap<String, String>,
    /// The files that the notes name, by their paths.
    pub attachments: Version,
    /// The exercises that the learner has edited.
    pub stayed: Vec<String>,
    /// The files that the user has deleted, and that stay deleted.
    pub left_out: BTreeSet<String>,
    pub effects: Effects,
    /// Whether files were replaced without knowing if the user had changed them.
    pub is_blind: bool,
    /// What to say if the class moves to another week or syllabus.
    pub class: Option<String>,
    /// The files that get the changes of both sides, each with the fingerprint of the result.
    pub merged: BTreeMap<String, String>,
    /// Why the plan must not be carried out, by the exercise or file that it is about.
    pub obstacles: BTreeMap<String, Obstacle>,
}

/// What is done where the user's changes conflict with the new version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OnConflict {
    /// Nothing.
    Refuse,
    /// The new version's file is taken. Of a file that [has lists](merge::has_lists), only the lines that conflict are.
    Replace,
    /// The new version's file is taken, and so is every file that has lists. They are sure to fit together.
    ReplaceLists,
}

/// What a plan is made from.
#[derive(Clone, Copy)]
pub(super) struct Request<'a> {
    pub root: &'a Path,
    /// The version that the copy began with, if that is known.
    pub base: Option<&'a Base<'a>>,
    pub new: &'a Version,
    /// The folder for what is replaced.
    pub kept: &'a str,
    pub on_conflict: OnConflict,
    /// Whether the new version may lack an exercise only because it knows nothing of an instructor's.
    pub may_lack_exercises: bool,
    /// The [`Plan::merged`] of an interrupted run. No file is merged twice.
    pub merged_before: &'a BTreeMap<String, String>,
}

/// The plan that brings a copy to the new version.
pub(super) fn plan(request: Request<'_>) -> Result<Plan, Failure> {
    let Request { root, new, .. } = request;
    let old = request.base.map(|base| &base.listing);
    let disk = read_disk(root, old, new)?;
    let plan = Plan { is_blind: request.base.is_none_or(|base| base.is_guessed), ..Plan::default() };
    let mut planner = Planner { request, old, new, disk: &disk, plan, settled: BTreeSet::new() };
    planner.settled.insert(handout::LISTING.to_owned());
    let before = version::exercises(&disk);
    let after = version::exercises(new);
    for (id, places) in &after {
        planner.exercise(id, before.get(id), places);
    }
    for (id, places) in before.iter().filter(|(id, _)| !after.contains_key(*id)) {
        planner.unknown_exercise(id, places);
    }
    // Removing comes first: a file may make way for a folder of its name.
    for (path, file) in disk.iter().filter(|(path, _)| !new.contains_key(*path)) {
        planner.gone(path, file, before.values().find(|places| places.work == *path));
    }
    for path in new.keys() {
        planner.course_file(path);
    }
    planner.guard_links(&before);
    let [old_log, new_log] = [&disk, new].map(|it| it.get(news::CHANGELOG).map(File::text).unwrap_or_default());
    let mut plan = Plan { class: class::moved(root, &disk, new), ..planner.plan };
    plan.effects.has_steps = !plan.steps.is_empty();
    plan.effects.has_new_changelog = old_log != new_log;
    plan.effects.news = news::since(&old_log, &new_log);
    Ok(plan)
}

/// The files of the copy, as the compiler sees them. A link is followed if the course has its name, or if it is among the
/// exercises. Any other may lead to a whole disk.
fn read_disk(root: &Path, old: Option<&Listing>, new: &Version) -> Result<Version, Failure> {
    let paths = new.keys().chain(old.iter().flat_map(|old| old.files.keys()));
    let known: BTreeSet<&str> = paths.flat_map(|path| way_to(path)).collect();
    let is_wanted = |path: &str| way_to(path).next().is_some_and(|top| known.contains(top));
    let is_followed = |path: &str| known.contains(path) || path.starts_with("exercises/") && path.contains("/src/");
    version::of_folder_with_links(root, is_wanted, is_followed)
        .map_err(|reason| Failure::new(format!("{reason}.\n\nNothing was changed. Make it readable, and try again.")))
}

/// `a`, `a/b` and `a/b/c` for `a/b/c`.
fn way_to(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(|(at, _)| &path[..at]).chain([path])
}

/// What becomes of a file that the new version has.
enum Outcome {
    Stays,
    /// The user has deleted it, and the course can do without it.
    LeftOut,
    /// The user has not changed it, or nothing says so.
    Renewed,
    Merged(File),
    /// This is written if the user asks for it.
    Conflict(Obstacle, File),
}

/// What a file is that the new version does not have. Whatever is removed is kept first.
enum Leftover {
    /// It is the user's, or may be, and is in nobody's way. It stays.
    Own,
    /// The learner has written it for an exercise that is gone. It stays, with a note.
    Work,
    /// It is as it came. It is removed.
    Untouched,
    /// The user has changed it, or added it to a chapter that is gone. It is removed only if the user agrees.
    Changed,
    /// It is in a chapter that is gone, and nothing says whether the user has changed it. It is removed, with a note.
    MayBeChanged,
    /// It is among the [`COMPILED`] files, and nothing says whether the user has changed it. It is removed.
    MayBreakTheBuild,
}

/// The folder of its chapter and the rest, for a path in `exercises/`.
fn in_exercises(path: &str) -> Option<(&str, &str)> {
    path.strip_prefix("exercises/")?.split_once('/')
}

fn is_compiled(path: &str) -> bool {
    ![required::FILE, choice::PRESET].contains(&path) && COMPILED.iter().any(|folder| path.starts_with(folder))
}

struct Planner<'a> {
    request: Request<'a>,
    old: Option<&'a Listing>,
    new: &'a Version,
    disk: &'a Version,
    plan: Plan,
    /// The paths that have been decided on.
    settled: BTreeSet<String>,
}

impl Planner<'_> {
    fn step(&mut self, path: &str, file: Option<&File>) {
        self.settled.insert(path.to_owned());
        self.plan.steps.push(Step { path: path.to_owned(), file: file.cloned() });
        if self.request.base.is_some_and(|base| base.taken_back.contains(path)) {
            self.plan.effects.taken_back.insert(path.to_owned());
        }
    }

    fn is_as_it_came(&self, path: &str, file: &File) -> bool {
        self.old.is_some_and(|old| old.has(path, file))
    }

    fn is_stub(&self, file: &File, places: &ExercisePaths) -> bool {
        // Git may have taken back the update of only one of the two.
        let was_stub = self.request.base.is_some_and(|base| base.has_had(&places.stub, file));
        was_stub || self.disk.get(&places.stub).is_some_and(|stub| stub.is(file))
    }

    fn exercise(&mut self, id: &str, before: Option<&ExercisePaths>, after: &ExercisePaths) {
        let disk = self.disk;
        // An instructor may have changed it.
        let stub = &self.result(&after.stub).expect("every exercise has a stub");
        self.settled.insert(after.work.clone());
        let was = before.unwrap_or(after);
        let is_work = |file: &&File| !file.is(stub) && !self.is_stub(file, was);
        let here = disk.get(&after.work).filter(is_work);
        let there = disk.get(&was.work).filter(is_work);
        if let Some(work) = here.or(there) {
            self.plan.stayed.push(id.to_owned());
            self.tell_what_is_new(id, work, was, after);
            if here.is_none() {
                self.carry_over(id, was, after);
            }
        } else if !disk.get(&after.work).is_some_and(|file| file.is(stub)) {
            self.step(&after.work, Some(stub));
            let Effects { renewed, added, .. } = &mut self.plan.effects;
            if before.is_some() { renewed } else { added }.insert(id.to_owned());
        }
    }

    /// The learner's file and its modules follow an exercise that has moved to another folder. The file itself is last, because a
    /// second run goes by it.
    fn carry_over(&mut self, id: &str, was: &ExercisePaths, after: &ExercisePaths) {
        let [from, to] = [was, after].map(|places| places.work.trim_end_matches(".rs"));
        let rests = self.disk.iter().filter_map(|(path, file)| Some((path.strip_prefix(from)?, file)));
        let moved: Vec<_> = rests.filter(|(rest, _)| *rest == ".rs" || rest.starts_with('/')).rev().collect();
        for (rest, file) in &moved {
            self.step(&format!("{to}{rest}"), Some(file));
        }
        for (rest, _) in &moved {
            self.step(&format!("{from}{rest}"), None);
        }
        self.plan
            .notes
            .insert(format!("{id} moved"), format!("{id} has moved. Your work is now in\n  {}\n", after.work));
    }

    fn tell_what_is_new(&mut self, id: &str, work: &File, was: &ExercisePaths, after: &ExercisePaths) {
        let mut shown = String::new();
        let mut whole = String::new();
        for (what, old, new) in [("contract", &was.contract, &after.contract), ("stub", &was.stub, &after.stub)] {
            let [old_text, new_text] =
                [self.disk.get(old), self.result(new).as_ref()].map(|file| file.map(File::text).unwrap_or_default());
            if old_text == new_text {
                continue;
            }
            let lines = difference(&old_text, &new_text);
            shown += &format!("  The {what} has changed ({new}).\n");
            let [removed, added] = [&old_text, &new_text].map(|text| text.lines().count());
            whole += &format!("--- {old}\n+++ {new}\n@@ -1,{removed} +1,{added} @@\n{}", lines.concat());
        }
        if !shown.is_empty() {
            let kept = format!("{}/{id}", self.request.kept);
            self.plan.attachments.insert(format!("{kept}.diff"), File::new(whole));
            self.plan.attachments.insert(format!("{kept}.rs"), work.clone());
            let note = format!("{id}\n{shown}  All changes:    {kept}.diff\n  Your old file:  {kept}.rs\n");
            self.plan.notes.insert(id.to_owned(), note);
        }
    }

    /// An exercise that the new version does not have.
    fn unknown_exercise(&mut self, id: &str, places: &ExercisePaths) {
        let is_listed = self.disk.get("course.toml").is_some_and(|course| course.text().contains(&format!("\"{id}\"")));
        if self.old.is_some_and(|old| !old.files.contains_key(&places.stub)) {
            // It is the user's own, so its file stays even if it is a stub.
            self.settled.insert(places.work.clone());
        } else if is_listed && self.request.may_lack_exercises {
            self.conflict(id, Obstacle::Exercise);
        }
    }

    /// A file that the new version does not have. `exercise` is the one whose file it is.
    fn gone(&mut self, path: &str, file: &File, exercise: Option<&ExercisePaths>) {
        if self.settled.contains(path) {
            return;
        }
        let removed = format!("is no longer part of the course. Yours is kept in\n  {}/{path}", self.request.kept);
        match self.leftover(path, file, exercise) {
            Leftover::Own => {}
            Leftover::Work => {
                self.note(path, "is no longer an exercise. Your file stays, and is not checked.".to_owned())
            }
            Leftover::Untouched | Leftover::MayBreakTheBuild => self.step(path, None),
            Leftover::Changed => {
                self.step(path, None);
                self.note(path, removed);
                if !self.was_carried_over(path, file) {
                    self.conflict(path, Obstacle::Removed);
                }
            }
            Leftover::MayBeChanged => {
                self.step(path, None);
                self.note(path, removed);
            }
        }
    }

    fn leftover(&self, path: &str, file: &File, exercise: Option<&ExercisePaths>) -> Leftover {
        let is_blind = self.plan.is_blind;
        let is_untouched = match exercise {
            Some(places) => self.is_stub(file, places),
            None => !is_blind && self.is_as_it_came(path, file),
        };
        if is_untouched {
            return Leftover::Untouched;
        }
        match in_exercises(path) {
            Some((chapter, _)) if self.is_orphan(chapter) && is_blind => Leftover::MayBeChanged,
            Some((chapter, _)) if self.is_orphan(chapter) => Leftover::Changed,
            Some(_) if exercise.is_some() => Leftover::Work,
            Some(_) => Leftover::Own,
            None if self.old.is_some_and(|old| !old.files.contains_key(path)) => Leftover::Own,
            None if !is_blind => Leftover::Changed,
            None if is_compiled(path) => Leftover::MayBreakTheBuild,
            None => Leftover::Own,
        }
    }

    /// Whether an interrupted run has already copied this file of a chapter to the chapter's new folder.
    fn was_carried_over(&self, path: &str, file: &File) -> bool {
        let Some((_, rest)) = in_exercises(path) else { return false };
        let chapters = self.new.keys().filter_map(|path| path.strip_suffix("/Cargo.toml"));
        let mut copies = chapters.filter_map(|chapter| self.disk.get(&format!("{chapter}/{rest}")));
        copies.any(|copy| copy.is(file))
    }

    /// Whether a folder in `exercises/` was a chapter of the course, and is none in the new version. It has to go: cargo
    /// treats each such folder as a package, and refuses all work if one is not.
    fn is_orphan(&self, chapter: &str) -> bool {
        let manifest = format!("exercises/{chapter}/Cargo.toml");
        let was_ours = self.old.map_or(self.disk.contains_key(&manifest), |old| old.files.contains_key(&manifest));
        was_ours && !self.new.contains_key(&manifest)
    }

    /// A file of the new version that is not an exercise.
    fn course_file(&mut self, path: &str) {
        if self.settled.contains(path) {
            return;
        }
        let kept = format!("{}/{path}", self.request.kept);
        let replaced = format!("was replaced by the new version. If you had changed it, your copy is in\n  {kept}");
        match self.outcome(path) {
            Outcome::Stays => {}
            Outcome::LeftOut => {
                self.plan.left_out.insert(path.to_owned());
            }
            Outcome::Renewed => {
                self.step(path, self.new.get(path));
                if !self.disk.contains_key(path) && self.old.is_some_and(|old| old.files.contains_key(path)) {
                    self.plan.effects.restored.insert(path.to_owned());
                }
                if self.plan.is_blind && version::is_of_a_package(path) && self.disk.contains_key(path) {
                    self.note(path, replaced);
                }
            }
            Outcome::Merged(file) => {
                self.plan.merged.insert(path.to_owned(), file.fingerprint());
                if !self.disk[path].is(&file) {
                    self.step(path, Some(&file));
                }
            }
            Outcome::Conflict(obstacle, file) => {
                if !file.is(&self.new[path]) {
                    self.plan.merged.insert(path.to_owned(), file.fingerprint());
                }
                self.step(path, Some(&file));
                self.conflict(path, obstacle);
                self.note(path, replaced);
            }
        }
    }

    /// What a file of the new version will be after the update.
    fn result(&self, path: &str) -> Option<File> {
        let new = self.new.get(path)?;
        Some(match self.outcome(path) {
            Outcome::Stays => self.disk[path].clone(),
            Outcome::LeftOut => return None,
            Outcome::Renewed => new.clone(),
            Outcome::Merged(file) | Outcome::Conflict(_, file) => file,
        })
    }

    fn outcome(&self, path: &str) -> Outcome {
        let new = &self.new[path];
        let Some(mine) = self.disk.get(path) else {
            let is_left_out = self.is_as_it_came(path, new) && !deleted::is_needed(path, self.disk);
            return if is_left_out { Outcome::LeftOut } else { Outcome::Renewed };
        };
        if mine.is(new) || (EDITOR_SETTINGS.contains(&path) && !self.is_as_it_came(path, mine)) {
            return Outcome::Stays;
        }
        let Some(base) = self.request.base.filter(|_| !self.is_as_it_came(path, mine)) else { return Outcome::Renewed };
        if self.request.on_conflict == OnConflict::ReplaceLists && merge::has_lists(path, &new.text()) {
            Outcome::Conflict(Obstacle::Incompatible, new.clone())
        } else if self.is_as_it_came(path, new) {
            Outcome::Stays
        } else if self.request.merged_before.get(path) == Some(&mine.fingerprint()) {
            Outcome::Merged(mine.clone())
        } else if base.came_from_source(path, mine) {
            Outcome::Renewed
        } else {
            merged(path, base, mine, new)
        }
    }

    fn conflict(&mut self, about: &str, obstacle: Obstacle) {
        if self.request.on_conflict == OnConflict::Refuse {
            self.plan.obstacles.insert(about.to_owned(), obstacle);
        }
    }

    /// A step may go through a link only to a file that is missing or untouched. What else is there is not the course's.
    fn guard_links(&mut self, exercises: &BTreeMap<String, ExercisePaths>) {
        let root = self.request.root;
        for Step { path, .. } in &self.plan.steps {
            let links: Vec<&str> = way_to(path).filter(|part| root.join(part).is_symlink()).collect();
            let Some(link) = links.last() else { continue };
            let is_stub = |file| exercises.values().any(|places| places.work == *path && self.is_stub(file, places));
            if !root.join(link).exists() {
                self.plan.obstacles.insert((*link).to_owned(), Obstacle::Dangling);
            } else if self.disk.get(path).is_some_and(|file| !self.is_as_it_came(path, file) && !is_stub(file)) {
                self.plan.obstacles.insert(path.clone(), Obstacle::BehindLink((*link).to_owned()));
            }
        }
    }

    fn note(&mut self, path: &str, text: String) {
        self.plan.notes.insert(path.to_owned(), format!("{path}\n  {text}\n"));
    }
}

/// The outcome for a file that both sides have changed.
fn merged(path: &str, base: &Base<'_>, mine: &File, new: &File) -> Outcome {
    let conflict = |obstacle| Outcome::Conflict(obstacle, new.clone());
    let file = |text: String| File { executable: new.executable, ..File::new(text) };
    if !base.listing.files.contains_key(path) {
        return conflict(Obstacle::BothAdded);
    }
    if [mine, new].iter().any(|file| str::from_utf8(&file.bytes).is_err()) {
        return conflict(Obstacle::Incompatible);
    }
    let [mine, new] = [mine, new].map(File::text);
    let base = base.text(path);
    let texts = base.as_deref().map(|base| Texts { base, mine: &mine, new: &new });
    if path == merge::LOCK {
        // Cargo writes this file by itself, so it never stops an update.
        let text = texts.and_then(|texts| merge::cleanly(path, texts));
        return Outcome::Merged(file(text.unwrap_or_else(|| merge::lock_with_my_packages(&mine, &new))));
    }
    let Some(texts) = texts else { return conflict(Obstacle::NoBase) };
    let Some(merged) = merge::merge(path, texts) else { return conflict(Obstacle::Incompatible) };
    let obstacle = match merged.conflict {
        None => return Outcome::Merged(file(merged.text)),
        Some(Conflict::Line(line)) => Obstacle::SameLines(line),
        Some(Conflict::Key(key)) => Obstacle::DamagedKey(key),
    };
    if merge::has_lists(path, &new) { Outcome::Conflict(obstacle, file(merged.text)) } else { conflict(obstacle) }
}

/// All lines of both texts, each after `-`, `+` or a space, and with its line break.
fn difference(old: &str, new: &str) -> Vec<String> {
    let [old, new] = [old, new].map(|text| text.lines().collect::<Vec<_>>());
    let mut marked = Vec::from_iter(old.iter().map(|line| format!(" {line}\n")));
    for Change { range, lines } in changes::between(&old, &new).into_iter().rev() {
        let removed = old[range.clone()].iter().map(|line| format!("-{line}\n"));
        marked.splice(range, removed.chain(lines.iter().map(|line| format!("+{line}\n"))));
    }
    marked
}
