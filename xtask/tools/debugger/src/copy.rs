//! The copy of the learner's files that gets the probes, and how many of them it gets.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use course::checkout;
use system::Failure;
use system::files::{cannot_write, write_if_changed};

use crate::probes::{Map, Probe, ProbeKind};

/// If the learner's code has the first text, reading a place that has one of the others may run that code. The listing
/// would show a call that only a probe has made, so such a place is not read.
const OWN_ACCESS: [(&str, &[&str]); 3] =
    [("Index<", &["["]), ("fn index(", &[".index()"]), ("fn deref(", &["*", ".", "["])];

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
    /// The results of conditions, and the parts of a statement that run.
    Conditions,
    /// The statements that run.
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
        ProbedCopy {
            folder,
            files,
            level: Level::Values,
            without_values: BTreeSet::new(),
            without_probes: BTreeSet::new(),
        }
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
        self.remove_others(&self.folder).map_err(|error| cannot_write(&self.folder, &error))?;
        let own_access = Vec::from_iter(
            OWN_ACCESS.iter().filter(|(sign, _)| self.files.iter().any(|file| file.text.contains(sign))),
        );
        let runs_own_code = |place: &str| own_access.iter().any(|(_, uses)| uses.iter().any(|it| place.contains(it)));
        let mut map = Map::default();
        for (index, file) in self.files.iter().enumerate() {
            let is_wanted = |probe: &Probe| {
                let is_among = |lines: &BTreeSet<_>| {
                    [probe.lines.start(), probe.lines.end()].iter().any(|it| lines.contains(&(index, **it)))
                };
                !is_among(&self.without_probes)
                    && match &probe.kind {
                        ProbeKind::Line | ProbeKind::Condition => self.level != Level::Lines || !probe.is_wrapper,
                        ProbeKind::Value(place) => {
                            self.level == Level::Values && !is_among(&self.without_values) && !runs_own_code(place)
                        }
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

    /// Removes what earlier copies have left in a folder. A module that has moved would otherwise be there twice.
    fn remove_others(&self, folder: &Path) -> io::Result<()> {
        for entry in fs::read_dir(folder).into_iter().flatten() {
            let entry = entry?;
            let path = entry.path();
            let is_above = |file: &SourceFile| file.copy != path && file.copy.starts_with(&path);
            match entry.file_type()?.is_dir() {
                true if self.files.iter().any(is_above) => self.remove_others(&path)?,
                true => fs::remove_dir_all(&path)?,
                false if self.files.iter().any(|file| file.copy == path) => {}
                false => fs::remove_file(&path)?,
            }
        }
        Ok(())
    }

    /// Leaves out the probes that these messages of rustc point at, or else goes on to the next level. Returns `false` if
    /// there is nothing left to try.
    pub fn give_way_to(&mut self, messages: &str, map: &Map) -> bool {
        let known = self.without_values.len() + self.without_probes.len();
        let errors = Vec::from_iter(messages.split("\nerror"));
        // Braces turn the reborrow of a `&mut` into a move, and rustc points at its next use.
        let is_own_move = |error: &&&str| !error.contains("originates in the macro `::prints::__show`");
        let moves = errors.iter().filter(is_own_move).flat_map(|error| self.labelled(error, "value moved here"));
        self.without_probes.extend(Vec::from_iter(moves));
        // A value that a probe has borrowed stays in its future, even after a `drop`, and rustc points at the function.
        let kept = errors.iter().flat_map(|error| self.labelled(error, "which is not `Send`"));
        self.without_values.extend(Vec::from_iter(kept));
        if self.without_values.len() + self.without_probes.len() > known {
            return true;
        }
        let mut has_dropped = false;
        for (file, line) in BTreeSet::from_iter(errors.iter().filter_map(|error| self.first_place(error))) {
            has_dropped |= self.drop_values_near(file, line, map) || self.without_probes.insert((file, line));
        }
        has_dropped || self.lower()
    }

    /// Leaves out the values whose probes may stand in this line. Returns whether any was still there.
    fn drop_values_near(&mut self, file: usize, line: usize, map: &Map) -> bool {
        let probes = || map.probes.iter().filter(|probe| map.functions[probe.function].file == file);
        // The probe of a value stands at the end of its statement, or at the start of the block that follows.
        let around = probes().filter(|it| it.lines.contains(&line) && !it.is_wrapper);
        let statement = around.min_by_key(|it| it.lines.clone().count());
        let near = statement.map_or(line..=line, |it| it.lines.start().saturating_sub(1)..=*it.lines.end());
        let is_a_suspect = |it: &&Probe| matches!(it.kind, ProbeKind::Value(_)) && near.contains(it.lines.start());
        let known = self.without_values.len();
        self.without_values.extend(probes().filter(is_a_suspect).map(|it| (file, *it.lines.start())));
        self.level == Level::Values && self.without_values.len() > known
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

    /// The file and the line that a row of rustc's message names, if it begins with `-->`.
    fn place(&self, row: &str) -> Option<(usize, usize)> {
        let (file, line) = row.trim_start().strip_prefix("--> ")?.rsplit_once(':')?.0.rsplit_once(':')?;
        Some((self.index_of(file)?, line.parse().ok()?))
    }

    /// The file and the line of an error.
    fn first_place(&self, error: &str) -> Option<(usize, usize)> {
        self.place(error.lines().find(|row| row.trim_start().starts_with("--> "))?)
    }

    /// The files and lines below which an error has this label.
    fn labelled(&self, error: &str, label: &str) -> Vec<(usize, usize)> {
        let mut found = Vec::new();
        let mut place = None;
        for row in error.lines() {
            let number = row.split_once('|').and_then(|(margin, _)| margin.trim().parse().ok());
            if row.trim_start().starts_with("--> ") {
                place = self.place(row);
            } else if let Some(line) = number {
                place = place.map(|(file, _)| (file, line));
            } else if row.contains(label) {
                found.extend(place);
            }
        }
        found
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

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    fn written(folder: &Scratch) -> String {
        ProbedCopy::of(&folder.0, &[folder.path("src")], folder.path("copy")).write().unwrap();
        folder.read("copy/src/lib.rs")
    }

    #[test]
    fn a_module_that_has_moved_is_in_the_copy_only_once() {
        let folder = Scratch::new("moved-module");
        folder.write("src/lib.rs", "mod one; mod other;");
        folder.write("src/one.rs", "");
        folder.write("src/other/mod.rs", "");
        written(&folder);
        fs::remove_dir_all(folder.path("src")).unwrap();
        folder.write("src/lib.rs", "mod one; mod other;");
        folder.write("src/one/mod.rs", "");
        folder.write("src/other.rs", "");
        written(&folder);
        assert_eq!(folder.names("copy/src"), ["lib.rs", "one", "other.rs"]);
    }

    #[test]
    fn a_place_is_not_read_through_the_learners_own_code() {
        let folder = Scratch::new("own-index");
        folder.write("src/lib.rs", "fn f() { table[0] = 1; count = 2; }");
        assert!(written(&folder).contains(", table[0])"));
        folder.write("src/table.rs", "impl Index<usize> for Table {}");
        let copy = written(&folder);
        assert!(!copy.contains(", table[0])") && copy.contains(", count)"), "{copy}");
    }
}
