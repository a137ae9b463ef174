//! The test that the folders of this crate are layers, and that no modules use each other in a circle.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use crate::course::scan::tokens;

mod files;

/// From the bottom up.
const FOLDERS: [&str; 8] = ["system", "course", "build", "supervise", "show", "instructor", "learner", "author"];

/// What the root exports, each with its module.
const EXPORTED: [(&str, &str); 5] = [
    ("Context", "course::context"),
    ("Course", "course"),
    ("Exit", "system::failure"),
    ("Failure", "system::failure"),
    ("Paint", "system::paint"),
];

/// The modules of the root that are in no layer.
const OUTSIDE_LAYERS: [&str; 1] = ["cli"];

/// The `mod.rs` of a folder, such as `course`, or a module in it, such as `course::stub`.
struct Module {
    /// The index of its folder in [`FOLDERS`].
    layer: usize,
    /// The other modules that it uses.
    uses: BTreeSet<String>,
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

/// The paths that follow `crate::` in a file or a folder.
fn paths_from_root(path: &Path) -> Vec<String> {
    if path.is_dir() {
        return entries(path).flat_map(|entry| paths_from_root(&entry)).collect();
    }
    let code = code_of(path);
    let words: Vec<&str> = tokens(&code).iter().map(|token| token.text).collect();
    let starts = (2..words.len()).filter(|at| words[at - 2..*at] == ["crate", "::"]);
    starts.flat_map(|at| take_paths(&mut &words[at..], "")).collect()
}

/// The paths by which a `mod.rs` may name the modules of its folder, which need no `crate::`.
fn paths_within(folder: &str, code: &str) -> Vec<String> {
    let tokens = tokens(code);
    let heads = tokens.windows(3).filter(|three| three[0].text != "::" && three[2].text == "::");
    heads.map(|three| format!("{folder}::{}", three[1].text)).collect()
}

/// Each module with its layer and its paths. A file that imports from `super` is a part of its folder's `mod.rs`.
fn read_modules() -> BTreeMap<String, (usize, Vec<String>)> {
    let mut modules = BTreeMap::<String, (usize, Vec<String>)>::new();
    for (layer, folder) in FOLDERS.into_iter().enumerate() {
        for path in entries(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src").join(folder)) {
            let stem = path.file_stem().unwrap().to_string_lossy();
            let code = code_of(&path);
            let is_part = stem == "mod" || code.contains("\nuse super::");
            let name = if is_part { folder.to_owned() } else { format!("{folder}::{stem}") };
            let (_, paths) = modules.entry(name).or_insert((layer, Vec::new()));
            paths.extend(paths_from_root(&path));
            if stem == "mod" {
                paths.extend(paths_within(folder, &code));
            }
        }
    }
    modules
}

/// The module that a path leads into; `None` if that is in no layer.
///
/// # Panics
/// If the path does not begin with a folder.
fn module_of(path: &str, names: &BTreeSet<String>) -> Option<String> {
    let words: Vec<&str> = path.split("::").take(2).collect();
    if OUTSIDE_LAYERS.contains(&words[0]) {
        return None;
    }
    if let Some((_, module)) = EXPORTED.iter().find(|(name, _)| *name == words[0]) {
        return Some((*module).to_owned());
    }
    assert!(FOLDERS.contains(&words[0]), "`crate::{path}` does not name its folder");
    let module = words.join("::");
    Some(if names.contains(&module) { module } else { words[0].to_owned() })
}

fn modules() -> BTreeMap<String, Module> {
    let read = read_modules();
    let names: BTreeSet<String> = read.keys().cloned().collect();
    let resolve = |(name, (layer, paths)): (String, (usize, Vec<String>))| {
        let uses = paths.iter().filter_map(|path| module_of(path, &names)).filter(|other| *other != name).collect();
        (name, Module { layer, uses })
    };
    read.into_iter().map(resolve).collect()
}

#[test]
fn no_module_uses_one_of_a_later_folder() {
    let modules = modules();
    assert!(modules["learner::check"].uses.contains("supervise::grade"), "the sources are not understood");
    assert!(modules["supervise"].uses.contains("supervise::cause"), "a `mod.rs` is not understood");
    for (name, Module { layer, uses }) in &modules {
        let above: Vec<_> = uses.iter().filter(|other| modules[*other].layer > *layer).collect();
        assert!(above.is_empty(), "`{name}` uses {above:?}");
    }
}

#[test]
fn no_modules_use_each_other_in_a_circle() {
    let mut left = modules();
    while let Some(lowest) = left.keys().find(|name| left[*name].uses.iter().all(|it| !left.contains_key(it))).cloned()
    {
        left.remove(&lowest);
    }
    assert!(left.is_empty(), "these are in a circle, or use one: {:?}", left.keys());
}
