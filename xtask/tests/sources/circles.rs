//! The test that no files of any crate of the course import each other in a circle.
//!
//! An import is a name in a `use` declaration, or a path written out in the code, such as `super::rules::judge`.
//! It counts for the file that defines the item, even if it goes through a re-export. A module and its own submodules
//! are one unit. They may use each other, and from outside, an import by or of any of them counts for all.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use scan::tokens;

/// The path of a module or an item, from the root of its crate.
type ItemPath = Vec<String>;

/// One name in a `use` declaration, or one path in the code.
struct Import {
    path: ItemPath,
    is_reexport: bool,
}

/// The imports of each file of a crate.
#[derive(Default)]
struct Crate(BTreeMap<ItemPath, Vec<Import>>);

impl Crate {
    fn add_folder(&mut self, folder: &Path, module: &[String]) {
        for path in entries(folder) {
            let name = path.file_stem().unwrap().to_string_lossy().into_owned();
            let child = [module, std::slice::from_ref(&name)].concat();
            match name.as_str() {
                "specimens" => {}
                _ if path.join("exercise.toml").is_file() && !is_recorded(&name) => {}
                _ if path.is_dir() => self.add_folder(&path, &child),
                "mod" | "lib" | "main" => self.add_file(module, &code_of(&path)),
                _ => self.add_file(&child, &code_of(&path)),
            }
        }
    }

    fn add_file(&mut self, module: &[String], code: &str) {
        let words: Vec<&str> = tokens(code).iter().map(|token| token.text).collect();
        let imports = self.0.entry(module.to_vec()).or_default();
        let mut rest = &words[..];
        while let [word, after @ ..] = rest {
            let before = &words[..words.len() - rest.len()];
            let is_reexport = *word == "use" && matches!(before, [.., "pub" | ")"]);
            let begins_path = after.first() == Some(&"::") && before.last() != Some(&"::");
            if !begins_path {
                rest = after;
            }
            if begins_path || *word == "use" {
                let paths = take_paths(&mut rest, "");
                imports.extend(paths.iter().map(|path| Import { path: from_root(module, path), is_reexport }));
            }
        }
    }

    /// The module that defines an item.
    fn home_of(&self, item: &[String]) -> ItemPath {
        let depth = (0..=item.len()).rfind(|depth| self.0.contains_key(&item[..*depth])).unwrap_or(0);
        let (module, rest) = item.split_at(depth);
        let mut imports = self.0.get(module).into_iter().flatten();
        match imports.find(|import| import.is_reexport && import.path.last() == rest.first() && import.path != item) {
            Some(import) => self.home_of(&import.path),
            None => module.to_vec(),
        }
    }

    /// Each module, paired with each module that it imports from.
    fn imports(&self) -> BTreeSet<(&ItemPath, ItemPath)> {
        let all = self.0.iter().flat_map(|(module, imports)| imports.iter().map(move |import| (module, import)));
        all.filter(|(_, import)| !import.is_reexport).map(|(module, it)| (module, self.home_of(&it.path))).collect()
    }

    /// The imports that are part of a circle of units, each as "a uses b".
    fn circular_imports(&self) -> Vec<String> {
        let imports = self.imports();
        let between_units: BTreeSet<Units<'_>> = imports.iter().filter_map(|(from, to)| units(from, to)).collect();
        let is_circular = |(from, to): Units<'_>| reaches(&between_units, to, from);
        let circular = imports.iter().filter(|(from, to)| units(from, to).is_some_and(is_circular));
        circular.map(|(from, to)| format!("{} uses {}", from.join("::"), to.join("::"))).collect()
    }
}

/// The unit that imports, and the unit that it imports from. Both have the same parent.
type Units<'a> = (&'a [String], &'a [String]);

/// The largest units that keep two modules apart; `None` if one module is a part of the other.
fn units<'a>(from: &'a [String], to: &'a [String]) -> Option<Units<'a>> {
    let depth = from.iter().zip(to).position(|(one, other)| one != other)?;
    Some((&from[..=depth], &to[..=depth]))
}

/// Whether an exercise is one of the course's. An instructor's own exercise need not follow this rule.
fn is_recorded(id: &str) -> bool {
    include_str!("../../../harness/sandbox/judge/src/draws.txt").contains(&format!("\n{id} "))
}

/// Resolves a path that stands in `module`. An item of another crate ends up below `module`, where it does no harm.
fn from_root(module: &[String], path: &str) -> ItemPath {
    let mut resolved = module.to_vec();
    for word in path.split("::") {
        match word {
            "crate" => resolved.clear(),
            "super" => drop(resolved.pop()),
            "self" => {}
            _ => resolved.push(word.to_owned()),
        }
    }
    resolved
}

fn reaches(imports: &BTreeSet<Units<'_>>, start: &[String], goal: &[String]) -> bool {
    let mut visited = BTreeSet::new();
    let mut pending = vec![start];
    while let Some(unit) = pending.pop() {
        let used = imports.iter().filter(|(from, _)| *from == unit).map(|(_, to)| *to);
        pending.extend(used.filter(|next| visited.insert(*next)));
    }
    visited.contains(goal)
}

/// The code of a file without its tests; empty if it is no Rust file.
fn code_of(file: &Path) -> String {
    let is_code = file.extension().is_some_and(|extension| extension == "rs");
    let text = if is_code { fs::read_to_string(file).unwrap() } else { String::new() };
    let code = text.split("mod tests {").next().unwrap();
    let is_file_of_tests = code.lines().any(|line| line == "#[test]");
    if is_file_of_tests { String::new() } else { code.to_owned() }
}

/// The files and folders in a folder, except for tests.
fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> {
    let entries = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    entries.filter(|path| path.file_stem().unwrap() != "tests")
}

/// Takes a path or a tree such as `a::{b, c::d}` from the front of `words`, and returns its paths after `prefix`.
fn take_paths(words: &mut &[&str], prefix: &str) -> Vec<String> {
    match *words {
        ["{", rest @ ..] => {
            *words = rest;
            let mut paths = Vec::new();
            while let [first, rest @ ..] = *words {
                match *first {
                    "}" => {
                        *words = rest;
                        break;
                    }
                    "," => *words = rest,
                    _ => paths.extend(take_paths(words, prefix)),
                }
            }
            paths
        }
        [word, "::", rest @ ..] => {
            *words = rest;
            take_paths(words, &format!("{prefix}{word}::"))
        }
        [word, "as", _, rest @ ..] | [word, rest @ ..] => {
            *words = rest;
            vec![format!("{prefix}{word}")]
        }
        [] => Vec::new(),
    }
}

/// Each crate in this folder or below it, with its folder.
fn crates(folder: &Path) -> Vec<(String, Crate)> {
    let may_hold_crates = |path: &Path| path.is_dir() && !path.ends_with("src") && !path.ends_with("target");
    let mut found: Vec<_> =
        entries(folder).filter(|path| may_hold_crates(path)).flat_map(|path| crates(&path)).collect();
    if folder.join("Cargo.toml").is_file() && folder.join("src").is_dir() {
        let mut own = Crate::default();
        own.add_folder(&folder.join("src"), &[]);
        found.push((folder.display().to_string(), own));
    }
    found
}

#[test]
fn no_files_import_each_other_in_a_circle() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let crates: Vec<_> = ["harness", "xtask"].iter().flat_map(|top| crates(&root.join(top))).collect();
    assert!(crates.len() > 30, "the crates are not found");
    let mut circles: Vec<_> = crates.iter().map(|(folder, code)| (folder, code.circular_imports())).collect();
    circles.retain(|(_, imports)| !imports.is_empty());
    assert!(circles.is_empty(), "Move what these files share into a file that uses none of them: {circles:#?}");
}

#[test]
fn a_circle_is_found_through_a_reexport() {
    let mut code = Crate::default();
    code.add_file(&[], "pub use b::B;");
    code.add_file(&["a".into()], "use crate::B; use std::fmt;");
    code.add_file(&["b".into()], "use std::fmt;");
    assert_eq!(code.circular_imports(), [""; 0]);
    code.add_file(&["b".into()], "use super::a::{self, A};");
    assert_eq!(code.circular_imports(), ["a uses b", "b uses a"]);
}

#[test]
fn a_circle_is_found_through_a_path_that_is_written_out() {
    for path in ["super::a::f()", "crate::a::f::<u8>()", "Vec::<crate::a::A>::new()"] {
        let mut code = Crate::default();
        code.add_file(&["a".into()], "use super::b::B;");
        code.add_file(&["b".into()], "/// See [`crate::a`].\npub(super) fn g() { other::a::f() }");
        assert_eq!(code.circular_imports(), [""; 0]);
        code.add_file(&["b".into()], &format!("fn h() {{ {path} }}"));
        assert_eq!(code.circular_imports(), ["a uses b", "b uses a"], "{path}");
    }
}

#[test]
fn a_module_and_its_submodules_are_one_unit() {
    let mut code = Crate::default();
    code.add_file(&["a".into()], "use inner::Inner;");
    code.add_file(&["a".into(), "inner".into()], "use super::A; use crate::b::B;");
    code.add_file(&["b".into()], "");
    assert_eq!(code.circular_imports(), [""; 0]);
    code.add_file(&["b".into()], "use crate::a::A;");
    assert_eq!(code.circular_imports(), ["a::inner uses b", "b uses a"]);
}
