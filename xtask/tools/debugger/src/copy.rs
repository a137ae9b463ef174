//! The copy of the learner's files that gets the probes, and how many of them it gets.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use xtask::Failure;
use xtask::course::checkout;
use xtask::system::files::{cannot_write, write_if_changed};

use crate::probes::{Map, Probe, ProbeKind};

/// One of the learner's files.
#[derive(Clone, Debug)]
pub struct SourceFile {
    /// Its path as the learner knows it.
    pub name: String,
    /// The path of its copy.
    pub copy: PathBuf,
    /// Its text; empty if it is no Rust.
    pub text: String,
    original: PathBuf,
}

/// Which kinds of probes are inserted. Each level has those of the next one too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    /// The values of variables.
    Values,
    /// The results of conditions.
    Conditions,
    /// The lines that run.
    Lines,
}

/// A copy of some files.
#[derive(Debug)]
pub struct ProbedCopy {
    /// The folder of the copy.
    pub folder: PathBuf,
    /// The files. The index of one is its number in a [`Map`].
    pub files: Vec<SourceFile>,
    /// The kinds of probes that it gets.
    pub level: Level,
    /// The files and lines at which rustc has refused the probe of a value, and those at which it has refused any.
    without_values: BTreeSet<(usize, usize)>,
    without_probes: BTreeSet<(usize, usize)>,
}

impl ProbedCopy {
    /// Reads these files and folders, whose copies will be in `folder`. Names are relative to `root`.
    pub fn of(root: &Path, originals: &[PathBuf], folder: PathBuf) -> Self {
        let mut files = Vec::new();
        for original in originals {
            collect(root, original, &folder.join(original.file_name().unwrap_or_default()), &mut files);
        }
        let (without_values, without_probes) = Default::default();
        ProbedCopy { folder, files, level: Level::Values, without_values, without_probes }
    }

    /// Whether rustc has refused some probes, which are left out.
    pub(crate) fn lacks_probes(&self) -> bool {
        !self.without_values.is_empty() || !self.without_probes.is_empty()
    }

    /// Writes the copy. A file that can't be parsed gets no probes.
    ///
    /// # Errors
    /// If a file can't be written.
    pub fn write(&self) -> Result<Map, Failure> {
        let mut map = Map::default();
        for (index, file) in self.files.iter().enumerate() {
            let is_wanted = |probe: &Probe| {
                let is_among = |lines: &BTreeSet<_>| {
                    [probe.lines.start(), probe.lines.end()].iter().any(|it| lines.contains(&(index, **it)))
                };
                !is_among(&self.without_probes)
                    && match probe.kind {
                        ProbeKind::Line => true,
                        ProbeKind::Condition => self.level != Level::Lines,
                        ProbeKind::Value(_) => self.level == Level::Values && !is_among(&self.without_values),
                    }
            };
            let written = match map.instrument(index, &file.text, &is_wanted) {
                Ok(text) if !file.text.is_empty() => write_if_changed(&file.copy, &text).map(drop),
                _ => fs::create_dir_all(file.copy.parent().unwrap_or(&self.folder))
                    .and_then(|()| fs::copy(&file.original, &file.copy).map(drop)),
            };
            written.map_err(|error| cannot_write(&file.copy, &error))?;
        }
        Ok(map)
    }

    /// Leaves out the probes that these messages of rustc point at, or else goes on to the next level. Returns `false` if
    /// there is nothing left to try.
    pub fn give_way_to(&mut self, messages: &str, map: &Map) -> bool {
        let mut has_dropped = false;
        for (file, line) in self.places_of_errors(messages) {
            let is_there = |probe: &&Probe| map.functions[probe.function].file == file && probe.lines.contains(&line);
            // The probe of a value stands at the end of its statement, or at the start of the block that follows.
            let statement = map.probes.iter().filter(is_there).min_by_key(|it| it.lines.clone().count());
            let near = statement.map_or(line..=line, |it| it.lines.start().saturating_sub(1)..=*it.lines.end());
            let is_a_suspect = |probe: &&Probe| {
                matches!(probe.kind, ProbeKind::Value(_))
                    && map.functions[probe.function].file == file
                    && near.contains(probe.lines.start())
            };
            let suspects = Vec::from_iter(map.probes.iter().filter(is_a_suspect).map(|it| (file, *it.lines.start())));
            let is_new = self.level == Level::Values && suspects.iter().any(|it| !self.without_values.contains(it));
            self.without_values.extend(suspects);
            has_dropped |= is_new || self.without_probes.insert((file, line));
        }
        has_dropped || self.lower()
    }

    /// Goes on to the next level, if there is one.
    pub fn lower(&mut self) -> bool {
        self.level = match self.level {
            Level::Values => Level::Conditions,
            Level::Conditions => Level::Lines,
            Level::Lines => return false,
        };
        self.without_probes.clear();
        true
    }

    /// The index of the file whose copy rustc or a `Location` names like this.
    pub fn index_of(&self, path: &str) -> Option<usize> {
        let path = self.folder.join(path);
        let path = path.canonicalize().ok()?;
        self.files.iter().position(|file| file.copy.canonicalize().is_ok_and(|copy| copy == path))
    }

    /// The files and lines after the first `-->` of each error.
    fn places_of_errors(&self, messages: &str) -> BTreeSet<(usize, usize)> {
        let place = |error: &str| {
            let place = error.lines().find_map(|line| line.trim_start().strip_prefix("--> "))?;
            let (file, line) = place.rsplit_once(':')?.0.rsplit_once(':')?;
            Some((self.index_of(file)?, line.parse().ok()?))
        };
        messages.split("\nerror").filter_map(place).collect()
    }
}

/// Adds a file, or all files in a folder. What does not exist is left out.
fn collect(root: &Path, original: &Path, copy: &Path, files: &mut Vec<SourceFile>) {
    if original.is_file() {
        let is_rust = original.extension().is_some_and(|extension| extension == "rs");
        let text = if is_rust { fs::read_to_string(original).unwrap_or_default() } else { String::new() };
        let name = checkout::relative(root, original);
        files.push(SourceFile { name, copy: copy.to_owned(), text, original: original.to_owned() });
        return;
    }
    let entries = fs::read_dir(original).into_iter().flatten().flatten();
    // A link to a folder could lead in a circle.
    let entries = entries.filter(|entry| !entry.path().is_symlink() || entry.path().is_file());
    for name in BTreeSet::from_iter(entries.map(|entry| entry.file_name())) {
        collect(root, &original.join(&name), &copy.join(&name), files);
    }
}
