//! Which files a source asks for: those that rustc would read in the learner's own package.
//!
//! In that package, the exercise `raft` is `pub mod raft;` in a `lib.rs`. So `mod log;` in it is `raft/log.rs` or
//! `raft/log/mod.rs`, and `crate::shared` is `shared.rs` beside it. The rules are those of the Rust Reference,
//! "Modules". No path leads out of the folder of the exercise's file.

use std::collections::BTreeSet;

use super::ROOT;
use super::words::Words;

/// How deep and how long the path of a module may be.
const DEPTH: usize = 16;
const PATH_BYTES: usize = 200;

/// Names that `grade` skips, besides those that begin with a dot: build output, other tools' data, and what macOS adds to
/// archives.
const SKIPPED: [&str; 3] = ["target", "node_modules", "__MACOSX"];

/// A file that a source asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModuleFile {
    /// The possible paths, relative to the folder of the exercise's file. The first that exists is used. There are none if
    /// the source names a path that is not [allowed](is_allowed_path).
    pub paths: Vec<String>,
    /// See [`Place`].
    pub(super) folder: String,
    pub(super) depth: usize,
    /// The index of the word that ends its `mod`. A name after `crate::` has none, and need not be a file.
    pub(super) declared_at: Option<usize>,
}

impl ModuleFile {
    /// Whether `mod` asks for it.
    pub fn is_declared(&self) -> bool {
        self.declared_at.is_some()
    }

    pub(super) fn root() -> ModuleFile {
        ModuleFile { paths: vec![ROOT.to_owned()], folder: String::new(), depth: 0, declared_at: None }
    }
}

/// Where a source is in its crate.
pub(super) struct Place {
    pub path: String,
    /// The folder with the files of its modules.
    pub folder: String,
    /// How many `super` lead to the root.
    pub depth: usize,
}

impl Place {
    pub(super) fn of_exercise(exercise: &str) -> Place {
        Place { path: format!("{exercise}.rs"), folder: exercise.to_owned(), depth: 1 }
    }

    pub(super) fn root() -> Place {
        Place { path: ROOT.to_owned(), folder: String::new(), depth: 0 }
    }
}

/// The files that the source at `place` asks for.
pub(super) fn module_files(words: &Words<'_>, place: &Place) -> Vec<ModuleFile> {
    let from_root = names_from_crate_root(&words.texts, place.depth).into_iter();
    let beside = from_root.filter(|name| name.starts_with(char::is_lowercase)).map(|name| by_name("", name, 1));
    declared_files(&words.texts, place).into_iter().chain(beside).collect()
}

/// The files that `mod` asks for.
pub(super) fn declared_files(words: &[&str], place: &Place) -> Vec<ModuleFile> {
    let mut found = Vec::new();
    // For every open brace, the folder of the inline module that it is in, and the depth there.
    let mut open: Vec<(Option<String>, usize)> = Vec::new();
    let mut attribute = None;
    for (at, word) in words.iter().enumerate() {
        match (*word, &words[at + 1..]) {
            ("[", ["path", "=", literal, "]", ..]) => attribute = Some(literal.trim_matches('"')),
            ("{" | ";", _) => {
                let (inline, depth) = open.last().map_or((None, place.depth), |(it, depth)| (it.as_deref(), *depth));
                let of_names = inline.unwrap_or(&place.folder);
                let of_paths = inline.unwrap_or(parent(&place.path));
                let name = match &words[..at] {
                    [.., "mod", name] => Some(*name),
                    // A macro makes the name, so no file is known for it.
                    [.., "mod", "$", _] => Some("$"),
                    _ => None,
                };
                let declared = |file| ModuleFile { declared_at: Some(at), ..file };
                match (*word, name, attribute.take()) {
                    (";", Some(name), None) => found.push(declared(by_name(of_names, name, depth + 1))),
                    (";", Some(_), Some(given)) => found.push(declared(by_path(of_paths, given, depth + 1))),
                    (";", None, _) => {}
                    (_, Some(name), None) => open.push((join(of_names, name), depth + 1)),
                    (_, Some(_), Some(given)) => open.push((join(of_paths, given), depth + 1)),
                    (_, None, _) => open.push((inline.map(str::to_owned), depth)),
                }
            }
            ("}", _) => drop(open.pop()),
            _ => {}
        }
    }
    found
}

fn by_name(folder: &str, name: &str, depth: usize) -> ModuleFile {
    let folder = join(folder, name).unwrap_or_default();
    let paths = [format!("{folder}.rs"), format!("{folder}/mod.rs")].into_iter().filter(|path| is_allowed_path(path));
    ModuleFile { paths: paths.collect(), folder, depth, declared_at: None }
}

fn by_path(folder: &str, given: &str, depth: usize) -> ModuleFile {
    let path = join(folder, given).filter(|path| is_allowed_path(path));
    let folder = path.as_deref().map_or("", parent).to_owned();
    ModuleFile { paths: Vec::from_iter(path), folder, depth, declared_at: None }
}

/// Whether a module may be written under that path. It must be below the folder of the exercise's file, and must not
/// replace one of our files.
pub fn is_allowed_path(path: &str) -> bool {
    let is_name = |part: &str| !part.is_empty() && part.chars().all(|c| c.is_alphanumeric() || "_-".contains(c));
    let is_plain = path.strip_suffix(".rs").is_some_and(|stem| stem.split('/').all(is_name));
    is_plain && path.len() <= PATH_BYTES && ![ROOT, "main.rs"].iter().any(|ours| path.eq_ignore_ascii_case(ours))
}

/// Whether `grade` silently skips a file or a folder with that name.
pub fn is_skipped(name: &str) -> bool {
    name.starts_with('.') || SKIPPED.iter().any(|skipped| name.eq_ignore_ascii_case(skipped))
}

/// The names that a source takes from the root of its crate: `a` and `B` in `crate::{a::X, B}`. With `*` it may take any.
pub(super) fn names_from_crate_root<'t>(words: &[&'t str], mut depth: usize) -> BTreeSet<&'t str> {
    let mut names = BTreeSet::new();
    // For every open brace, whether it opens a module, and whether it follows the root.
    let mut open: Vec<(bool, bool)> = Vec::new();
    for (at, word) in words.iter().enumerate() {
        let before = &words[..at];
        let supers = || before.rchunks_exact(2).take(DEPTH).take_while(|two| *two == ["super", "::"]).count();
        let is_from_root = match before {
            [.., "crate", "::"] => true,
            [.., "super", "::"] => supers() == depth,
            [.., "{" | ","] => open.last().is_some_and(|(_, follows_root)| *follows_root),
            _ => false,
        };
        match *word {
            "{" => {
                let is_module = matches!(before, [.., "mod", _]);
                depth += usize::from(is_module);
                open.push((is_module, is_from_root));
            }
            "}" => depth -= usize::from(open.pop().is_some_and(|(is_module, _)| is_module)),
            "super" => {}
            // The root gets another name.
            "as" if matches!(before, [.., "use", "crate"]) => drop(names.insert("*")),
            "self" if is_from_root => drop(names.insert("*")),
            _ if is_from_root => drop(names.insert(*word)),
            _ => {}
        }
    }
    names
}

pub(super) fn parent(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(parent, _)| parent)
}

/// `path` relative to `folder`, without `.` and `..`. None if it leads out, or is too long.
pub(super) fn join(folder: &str, path: &str) -> Option<String> {
    let mut parts: Vec<&str> = folder.split('/').filter(|part| !part.is_empty()).collect();
    for part in path.split('/') {
        match part {
            "" => return None,
            "." => {}
            ".." => drop(parts.pop()?),
            part => parts.push(part),
        }
    }
    Some(parts.join("/")).filter(|joined| parts.len() <= DEPTH && joined.len() <= PATH_BYTES)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first_paths(text: &str) -> Vec<String> {
        let files = module_files(&Words::of(text), &Place::of_exercise("raft"));
        files.into_iter().filter_map(|file| file.paths.into_iter().next()).collect()
    }

    #[test]
    fn modules_are_where_rustc_looks_for_them() {
        assert_eq!(first_paths("mod log; pub(crate) mod r#type ; // mod no;"), ["raft/log.rs", "raft/type.rs"]);
        assert_eq!(first_paths("mod a { fn f() {} mod b; } mod c;"), ["raft/a/b.rs", "raft/c.rs"]);
        assert_eq!(first_paths("#[path = \"x/../y.rs\"] pub mod a; mod b;"), ["y.rs", "raft/b.rs"]);
        assert_eq!(first_paths("mod a { #[path = \"y.rs\"] mod b; }"), ["raft/a/y.rs"]);
        assert_eq!(first_paths("#[path = \"x\"] mod a { mod b; }"), ["x/b.rs"]);
        assert_eq!(first_paths("const A: &str = \"mod a;\";"), [""; 0]);
    }

    #[test]
    fn what_is_taken_from_the_root_of_the_crate_is_a_file_beside_the_exercise() {
        let text = "use crate::{a::{x, y}, b}; use super::c::*; fn f() { crate::d::g(crate::E, h) }";
        assert_eq!(first_paths(text), ["a.rs", "b.rs", "c.rs", "d.rs"]);
        assert!(names_from_crate_root(&Words::of("use super::c;").texts, 2).is_empty(), "there it is the exercise");
        assert_eq!(first_paths("mod t { use super::a; use super::super::b; } use super::c;"), ["b.rs", "c.rs"]);
    }

    #[test]
    fn no_path_leads_out_or_to_a_file_of_ours() {
        for path in ["../x.rs", "/etc/x.rs", "a/../../x.rs", "lib.rs"] {
            assert_eq!(first_paths(&format!("#[path = \"{path}\"] mod a;")), [""; 0], "{path}");
        }
        for path in ["../x.rs", "/x.rs", "a//x.rs", "a\\..\\x.rs", "C:x.rs", "x.toml", "lib.rs", "Main.rs", ".rs"] {
            assert!(!is_allowed_path(path), "{path}");
        }
        assert!(is_allowed_path("raft/lib.rs") && is_allowed_path("größe.rs"));
    }

    #[test]
    fn what_tools_keep_is_skipped() {
        for name in [".git", ".faultlines", "target", "Target", "node_modules", "__MACOSX", "._raft.rs"] {
            assert!(is_skipped(name), "{name}");
        }
        assert!(!is_skipped("targets") && !is_skipped("src"));
    }
}
