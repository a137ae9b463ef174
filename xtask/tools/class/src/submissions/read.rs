//! Reads the sources of a submission: first from the files themselves, then, for missing exercises, from the archives
//! among them.

use std::collections::{BTreeMap, BTreeSet};

use course::{Course, submission};

use super::attach::attach;
use super::choose::{self, choose};
use super::gather::{Candidate, Gatherer, Role, display_path, first_notes};
use super::walk::Location;
use super::wanted::{ARCHIVES, Wanted, ending};
use super::{Limits, Refusal, Source, short_list};

/// How many archives in a submission are opened. They share its limits.
const OPENED: usize = 3;

/// The sources, by exercise.
pub(crate) type Sources = BTreeMap<String, Result<Source, Refusal>>;

/// A traversal of a submission, which can be run twice.
type Pass<'p> = &'p dyn Fn(&mut Gatherer<'_>) -> Result<(), Refusal>;

/// What has been read from a submission so far.
struct Reader<'a> {
    course: &'a Course,
    wanted: &'a Wanted,
    limits: &'a Limits,
    sources: Sources,
    notes: Vec<String>,
    /// The files that were seen and are not graded.
    unused: Vec<Vec<String>>,
}

/// The sources at `location`, and what was noticed.
pub(crate) fn read(location: &Location, course: &Course, wanted: &Wanted, limits: &Limits) -> (Sources, Vec<String>) {
    let mut reader = Reader { course, wanted, limits, sources: Sources::new(), notes: Vec::new(), unused: Vec::new() };
    for location in location.turns() {
        reader.take_location(location);
        if reader.missing().is_empty() {
            break;
        }
    }
    let notes = reader.missing_exercises_note().into_iter().chain(reader.notes).collect();
    (reader.sources, first_notes(notes))
}

impl<'a> Reader<'a> {
    /// The exercises of which nothing was found yet.
    fn missing(&self) -> Vec<&'a String> {
        self.wanted.set.iter().filter(|exercise| !self.sources.contains_key(*exercise)).collect()
    }

    /// Takes the missing exercises from the files at `location`, and then from the archives among them.
    fn take_location(&mut self, location: &Location) {
        let (mut archives, has_home) = self.take(&|gatherer| location.gather(gatherer));
        let is_read = |path: &Vec<String>| path.last().is_some_and(|name| ending(name, &ARCHIVES).is_some());
        let (readable, others): (Vec<_>, Vec<_>) = archives.iter().cloned().partition(is_read);
        let may_open =
            !has_home && !matches!(location, Location::Archive(..)) && (1..=OPENED).contains(&readable.len());
        if may_open && !self.missing().is_empty() {
            let all = |gatherer: &mut Gatherer<'_>| {
                readable.iter().try_for_each(|path| location.gather_archive(path, gatherer))
            };
            archives = [others, self.take(&all).0].concat();
            self.unused.retain(|path| !readable.contains(path));
        }
        let unopened = |path: &Vec<String>| {
            let why = if is_read(path) { String::new() } else { format!(". Only {} are read.", ARCHIVES.join(", ")) };
            format!("An archive inside the submission is not opened: {}{why}", display_path(path))
        };
        self.notes.extend(archives.iter().map(unopened));
    }

    /// Takes the missing exercises from what `pass` finds. Returns the archives that it found, and whether this is a
    /// checkout.
    fn take(&mut self, pass: Pass<'_>) -> (Vec<Vec<String>>, bool) {
        let mut gathered = Gatherer::new(self.wanted, self.limits);
        if let Err(refusal) = pass(&mut gathered) {
            self.sources.extend(self.missing().into_iter().map(|exercise| (exercise.clone(), Err(refusal.clone()))));
            return (Vec::new(), false);
        }
        let missing = self.missing();
        let mut chosen: BTreeMap<&str, &Candidate> = BTreeMap::new();
        for exercise in &missing {
            let chapter = self.course.exercise(exercise).map_or("", |(chapter, _)| chapter.dir.as_str());
            match choose(&gathered, exercise, chapter) {
                Some(Ok(candidate)) => drop(chosen.insert(exercise, candidate)),
                Some(Err(refusal)) => drop(self.sources.insert((*exercise).clone(), Err(refusal))),
                None => {}
            }
        }
        let used = self.take_chosen(&chosen, &gathered.files, pass);
        for exercise in missing {
            self.notes.extend(choose::notes(&gathered, exercise, chosen.get(exercise.as_str()).copied(), &used));
        }
        let in_place = gathered.files.iter().filter(|path| gathered.is_in_place(path) && !used.contains(*path));
        self.unused.extend(in_place.cloned());
        let found = (gathered.archives().cloned().collect(), gathered.has_home);
        self.notes.extend(gathered.notes());
        found
    }

    /// Makes sources of the files that were chosen, with their modules among `files`. Returns the paths of all that are used.
    fn take_chosen(
        &mut self,
        chosen: &BTreeMap<&str, &Candidate>,
        files: &[Vec<String>],
        pass: Pass<'_>,
    ) -> BTreeSet<Vec<String>> {
        let has_modules = |exercise: &str, source: &Candidate| {
            choose::text(source).is_ok_and(|read| submission::asks_for_modules(exercise, &read.text))
        };
        // Only `lib.rs` itself shows whether an exercise needs it, as for a macro.
        let has_root = |source: &Candidate| {
            let mut split = files.iter().filter_map(|path| path.split_last());
            split.any(|(name, folder)| {
                name.eq_ignore_ascii_case(submission::ROOT) && folder == &source.path[..source.path.len() - 1]
            })
        };
        let mut beside = Gatherer::new(self.wanted, self.limits);
        let with_modules = chosen.iter().filter(|(exercise, source)| has_root(source) || has_modules(exercise, source));
        beside.modules_in = with_modules.map(|(_, source)| source.path[..source.path.len() - 1].to_vec()).collect();
        let gathered = if beside.modules_in.is_empty() { Ok(()) } else { pass(&mut beside) };
        let mut used: BTreeSet<Vec<String>> = chosen.values().map(|source| source.path.clone()).collect();
        for (exercise, source) in chosen {
            let attached = match &gathered {
                Err(refusal) if has_modules(exercise, source) => Err(refusal.clone()),
                _ => attach(exercise, source, beside.kept(&Role::Module), self.limits),
            };
            let source = attached.map(|attached| {
                used.extend(attached.used);
                self.notes.extend(attached.notes);
                Source { path: display_path(&source.path), code: attached.code }
            });
            self.sources.insert((*exercise).to_owned(), source);
        }
        used
    }

    /// If an exercise is missing, a note on what was handed in instead.
    fn missing_exercises_note(&self) -> Option<String> {
        let missing = self.missing();
        if self.sources.is_empty() {
            let files = short_list(missing.iter().map(|exercise| format!("{exercise}.rs")));
            let holds = if self.unused.is_empty() {
                "no file".to_owned()
            } else {
                short_list(self.unused.iter().map(|path| display_path(path)))
            };
            return Some(format!("None of the assigned files is in it ({files}). It holds {holds}."));
        }
        let may_be_meant = |name: &String| match self.wanted.named_in(name) {
            Some(exercise) => missing.iter().any(|missing| *missing == exercise),
            None => self.wanted.is_unnamed(name) && !missing.is_empty(),
        };
        let meant: Vec<String> = self
            .unused
            .iter()
            .filter(|path| path.last().is_some_and(may_be_meant))
            .map(|path| display_path(path))
            .collect();
        (!meant.is_empty())
            .then(|| format!("Not taken for any exercise, though one is missing: {}.", short_list(meant)))
    }
}
