//! What `grade` compiles of an exercise, and what it refuses. `check` reads the same rules in a class's copy.
//!
//! `grade` uses no cargo. It takes the exercise's file, the `modules` that this asks for, and the student's `own_items` of
//! `lib.rs` if it needs any, and writes a [`crate_root`] for them. `refusal` says why code that cargo compiles would not
//! compile there, and `crates` compares the manifests for it. All of them read `words`, without what `cfg` turns off.
//! `helpers` tells other commands which of these files lie outside the exercise's own.

use std::collections::BTreeMap;
use std::fs;

use crate::source::Unit;

mod cfg;
mod crates;
mod helpers;
mod modules;
mod own_items;
pub mod refusal;
mod words;

pub use helpers::{helper_files, root_for_guests};
use modules::Place;
pub use modules::{ModuleFile, is_allowed_path, is_skipped};
use own_items::Needs;

/// The path of the crate's root. Among the modules of an exercise, it has the student's own items of that file.
pub const ROOT: &str = "lib.rs";

/// How large the code of one exercise may be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MaxSize {
    /// The number of files besides the exercise's own.
    pub modules: usize,
    /// The bytes of all files.
    pub bytes: u64,
}

impl MaxSize {
    /// What `grade` accepts.
    pub const GRADED: MaxSize = MaxSize { modules: 32, bytes: 256 << 10 };

    /// More than anybody writes. Links to folders could otherwise lead on almost forever.
    const AMPLE: MaxSize = MaxSize { modules: 1024, bytes: 64 << 20 };
}

/// The files that are compiled together with that of an exercise.
#[derive(Debug, Default)]
pub struct Modules {
    /// Their texts, by their paths from the folder of the exercise's file: `raft/log.rs`, `util.rs`, [`ROOT`].
    pub texts: BTreeMap<String, String>,
    /// Whether the search has stopped at the [`MaxSize`].
    pub is_too_large: bool,
    /// The path and the position of the first `mod` that has no file.
    missing: Option<(String, words::Position)>,
}

/// Gives the first of a module's paths that exists, and the text of that file.
pub type Read<'r> = &'r mut dyn FnMut(&ModuleFile) -> Option<(String, String)>;

/// The modules of the exercise whose file has this text. `read` may also be asked for files that turn out not to be needed.
pub fn modules_of(exercise: &str, text: &str, max: MaxSize, read: Read<'_>) -> Modules {
    let mut walk = Walk::from_exercise(exercise, text, max, read);
    if let Some((_, root)) = (walk.read)(&ModuleFile::root())
        && let Some(own) = own_items::needed(&root, exercise, &walk.needs, max.bytes, walk.read)
        && walk.add(ROOT, &own)
    {
        walk.follow(&own, Place::root());
    }
    walk.found
}

/// Whether the text of an exercise asks for other files.
pub fn asks_for_modules(exercise: &str, text: &str) -> bool {
    !modules::module_files(&cfg::compiled(text, exercise), &Place::of_exercise(exercise)).is_empty()
}

/// The `lib.rs` with which an exercise and its [modules](modules_of) are compiled. The student's items keep their lines.
pub fn crate_root(exercise: &str, text: &str, modules: &BTreeMap<String, String>) -> String {
    let mut read = |file: &ModuleFile| file.paths.iter().find_map(|it| Some((it.clone(), modules.get(it)?.clone())));
    let mut walk = Walk::from_exercise(exercise, text, MaxSize::AMPLE, &mut read);
    let own = modules.get(ROOT).map_or("", String::as_str);
    walk.follow(own, Place::root());
    let declared = own_items::names(own, exercise);
    let others = walk.needs.files.iter().filter(|name| !declared.contains(name.as_str()));
    let others: String = others.map(|name| format!("pub mod r#{name};\n")).collect();
    // The constant takes any attribute that the student's text ends with. Our lines come last, so they see all macros.
    format!("{own}\nconst _: () = ();\npub mod {exercise};\n{others}")
}

/// The path and the text of every file that is compiled for an exercise: its own, its modules, the modules that it takes from
/// the root of its crate, and the items of `lib.rs` that are the learner's, if it needs any. Paths start at the folder of
/// the exercise's file, and lines have their own numbers. A file that can't be read is left out.
pub fn compiled_files(unit: &Unit) -> Vec<(String, String)> {
    let Ok(text) = fs::read_to_string(&unit.file) else { return Vec::new() };
    let modules = modules_on_disk(unit, &text, MaxSize::AMPLE);
    [(format!("{}.rs", unit.name), text)].into_iter().chain(modules.texts).collect()
}

/// The texts of the [files](compiled_files) of these units, one after another.
pub fn compiled_text(units: &[Unit]) -> String {
    units.iter().flat_map(compiled_files).map(|(_, text)| text + "\n").collect()
}

/// Whether the code of an exercise may change with the other exercises that are compiled with it, each of which is a
/// feature. `grade` turns on only the exercise's own.
pub fn depends_on_features(unit: &Unit) -> bool {
    let asks = |text: &str| text.contains("feature") && words::Words::of(text).has(&["feature", "="]);
    compiled_files(unit).iter().any(|(_, text)| asks(text))
}

fn modules_on_disk(unit: &Unit, text: &str, max: MaxSize) -> Modules {
    let read = |path: &String| Some((path.clone(), fs::read_to_string(unit.file.with_file_name(path)).ok()?));
    modules_of(&unit.name, text, max, &mut |file| file.paths.iter().find_map(read))
}

/// Goes from file to file, as the compiler does.
struct Walk<'a, 'r> {
    exercise: &'a str,
    max: MaxSize,
    read: Read<'r>,
    bytes: u64,
    found: Modules,
    needs: Needs,
}

impl<'a, 'r> Walk<'a, 'r> {
    fn from_exercise(exercise: &'a str, text: &str, max: MaxSize, read: Read<'r>) -> Self {
        let bytes = text.len() as u64;
        let found = Modules { is_too_large: bytes > max.bytes, ..Modules::default() };
        let mut walk = Walk { exercise, max, read, bytes, found, needs: Needs::default() };
        walk.follow(text, Place::of_exercise(exercise));
        walk
    }

    /// Adds the modules of this text, and theirs in turn.
    fn follow(&mut self, text: &str, place: Place) {
        let own_file = format!("{}.rs", self.exercise);
        let mut open = vec![(text.to_owned(), place)];
        while let Some((text, place)) = open.pop() {
            let words = cfg::compiled(&text, self.exercise);
            self.needs.add(&words.texts, place.depth);
            for file in modules::module_files(&words, &place) {
                if self.found.is_too_large {
                    return;
                }
                if file.paths.iter().any(|path| path.eq_ignore_ascii_case(&own_file)) {
                    continue;
                }
                if !file.paths.iter().any(|path| self.found.texts.contains_key(path)) {
                    let Some((path, module)) = (self.read)(&file) else {
                        if let Some(at) = file.declared_at {
                            self.found.missing.get_or_insert_with(|| (place.path.clone(), words.position(at)));
                        }
                        continue;
                    };
                    if self.add(&path, &module) {
                        open.push((module, Place { path, folder: file.folder.clone(), depth: file.depth }));
                    }
                }
                if !file.is_declared() {
                    self.needs.files.insert(file.folder);
                }
            }
        }
    }

    /// Keeps a file, and returns whether there was room for it.
    fn add(&mut self, path: &str, text: &str) -> bool {
        self.bytes += text.len() as u64;
        self.found.is_too_large |= self.found.texts.len() == self.max.modules || self.bytes > self.max.bytes;
        if !self.found.is_too_large {
            self.found.texts.insert(path.to_owned(), text.to_owned());
        }
        !self.found.is_too_large
    }
}

#[cfg(test)]
mod tests;
