//! Where the manifest of a chapter gives a learner more than `grade` does, which reads no manifest of theirs.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use toml::{Table, Value};

use super::words::Words;
use crate::Chapter;

/// The manifest that says what a submission may use.
const GRADED_WITH: &str = "harness/runners/guest/even/Cargo.toml";

/// A dependency that is not the same in `grade`.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Changed {
    pub name: String,
    pub how: Change,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Change {
    /// The chapter does not come with it.
    Added,
    /// It has a version or a source of its own.
    Replaced,
    /// It has this feature too.
    Feature(String),
}

/// The path of a chapter's manifest.
pub(super) fn manifest(chapter: &Chapter) -> String {
    format!("exercises/{}/Cargo.toml", chapter.dir)
}

/// The changed dependencies of a chapter. Cargo itself complains about a manifest that can't be read.
pub(super) fn changed(root: &Path, chapter: &Chapter) -> Vec<Changed> {
    let read = |path: &str| fs::read_to_string(root.join(path)).ok()?.parse::<Table>().ok();
    let Some((own, graded_with)) = read(&manifest(chapter)).zip(read(GRADED_WITH)) else { return Vec::new() };
    compare(&own, &graded_with, &chapter.id, &|| read("Cargo.toml"))
}

fn compare(own: &Table, graded_with: &Table, chapter: &str, workspace: &dyn Fn() -> Option<Table>) -> Vec<Changed> {
    let brought = strings(graded_with.get("features").and_then(|features| features.get(chapter)));
    let change = |name: &str, dependency: &Value| {
        let is_optional = |given: &Value| given.get("optional").and_then(Value::as_bool) == Some(true);
        let given = graded_with.get("dependencies").and_then(|all| all.get(name));
        let Some(given) = given.filter(|it| !is_optional(it) || brought.contains(format!("dep:{name}").as_str()))
        else {
            return Some(Change::Added);
        };
        if ["workspace", "version", "package"].iter().any(|key| dependency.get(key) != given.get(key)) {
            return Some(Change::Replaced);
        }
        // The features of a chapter are its exercises, and `grade` has all of them.
        let mut added = &features(own, name, dependency) - &strings(given.get("features"));
        if name == chapter || added.is_empty() {
            return None;
        }
        let workspace = workspace()?;
        let shared = workspace.get("workspace")?.get("dependencies")?.get(name)?;
        let has_defaults = shared.get("default-features").and_then(Value::as_bool) != Some(false);
        added.retain(|feature| !(has_defaults && *feature == "default"));
        added.difference(&strings(shared.get("features"))).next().map(|it| Change::Feature((*it).to_owned()))
    };
    let targets = own.get("target").and_then(Value::as_table).into_iter().flat_map(Table::values);
    let tables = own.get("dependencies").into_iter().chain(targets.filter_map(|target| target.get("dependencies")));
    let dependencies = tables.filter_map(Value::as_table).flatten();
    dependencies.filter_map(|(name, it)| Some(Changed { name: name.clone(), how: change(name, it)? })).collect()
}

/// The features that a manifest asks of a dependency, in its entry or as `name/feature`.
fn features<'m>(manifest: &'m Table, name: &str, dependency: &'m Value) -> BTreeSet<&'m str> {
    let lists = manifest.get("features").and_then(Value::as_table).into_iter().flat_map(Table::values);
    let listed = lists.flat_map(|list| strings(Some(list)));
    let listed = listed.filter_map(|entry| entry.strip_prefix(name)?.trim_start_matches('?').strip_prefix('/'));
    let has_defaults = dependency.get("default-features").and_then(Value::as_bool) == Some(true);
    listed.chain(strings(dependency.get("features"))).chain(has_defaults.then_some("default")).collect()
}

fn strings(list: Option<&Value>) -> BTreeSet<&str> {
    list.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str).collect()
}

/// The index of the first word that names the library of this package.
pub(super) fn first_use(words: &Words<'_>, package: &str) -> Option<usize> {
    // The libraries of `md-5` and `rust-ini` are `md5` and `ini`.
    let short = package.trim_start_matches("rust-").trim_end_matches("-rs");
    let names = [package.replace('-', "_"), package.replace('-', ""), short.replace('-', "_")];
    let texts = &words.texts;
    let mut first_path = None;
    let mut is_shadowed = false;
    // For every open brace, whether it continues a path.
    let mut open = Vec::new();
    for (at, word) in texts.iter().enumerate() {
        match *word {
            "{" => open.push(matches!(texts[..at], [.., "::"])),
            "}" => drop(open.pop()),
            _ => {}
        }
        if !names.iter().any(|name| name == word) {
            continue;
        }
        let is_inside_a_path = match texts[..at] {
            [.., "use", "::"] => false,
            [.., before, "::"] => before.starts_with(char::is_alphabetic) && !["as", "in", "return"].contains(&before),
            [.., "{" | ","] => open.last() == Some(&true),
            _ => false,
        };
        match (&texts[..at], &texts[at + 1..]) {
            ([.., "mod"], _) => return None,
            ([.., "extern", "crate"] | [.., "use"], _) => first_path = first_path.or(Some((at, true))),
            (_, [";" | "," | "}", ..] | ["::", "{", "self", ..]) if is_inside_a_path => is_shadowed = true,
            ([.., "as"], [";" | "," | "}", ..]) => is_shadowed = true,
            ([.., "."], _) => {}
            (_, ["::", ..]) if !is_inside_a_path => first_path = first_path.or(Some((at, false))),
            _ => {}
        }
    }
    first_path.filter(|(_, is_import)| *is_import || !is_shadowed).map(|(at, _)| at)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Course;

    fn changes(own: &str) -> Vec<(String, Change)> {
        let graded_with = include_str!("../../../../../harness/runners/guest/even/Cargo.toml").parse().unwrap();
        let workspace = || include_str!("../../../../../Cargo.toml").parse().ok();
        let changed = compare(&own.parse().unwrap(), &graded_with, "ch02", &workspace);
        changed.into_iter().map(|it| (it.name, it.how)).collect()
    }

    #[test]
    fn the_chapters_as_they_come_have_the_crates_that_a_class_is_graded_with() {
        let root = testkit::root().to_owned();
        for chapter in &Course::load(&root).unwrap().chapters {
            assert_eq!(changed(&root, chapter), []);
        }
    }

    #[test]
    fn a_crate_of_ones_own_and_one_of_another_chapter_are_added_but_one_for_tests_is_not() {
        let own = "[dependencies]\nch02.workspace = true\nitertools = '1'\ntokio.workspace = true\n\
                   [target.'cfg(unix)'.dependencies]\nnix = '1'\n[dev-dependencies]\ninsta = '1'\n";
        assert_eq!(changes(own), ["itertools", "tokio", "nix"].map(|name| (name.to_owned(), Change::Added)));
    }

    #[test]
    fn a_given_crate_is_changed_by_another_version_and_by_a_feature_that_grade_lacks() {
        let feature = |name: &str, feature: &str| [(name.to_owned(), Change::Feature(feature.to_owned()))];
        assert_eq!(changes("[dependencies]\nrand = '0.8'"), [("rand".to_owned(), Change::Replaced)]);
        let serde = |features| format!("[dependencies]\nserde = {{ workspace = true, features = [{features}] }}");
        assert_eq!(changes(&serde("'derive'")), []);
        assert_eq!(changes(&serde("'derive', 'rc'")), feature("serde", "rc"));
        let listed = "[features]\na = ['ch02/a', 'rand/thread_rng']\n[dependencies]\nch02.workspace = true\nrand.workspace = true";
        assert_eq!(changes(listed), feature("rand", "thread_rng"));
    }

    #[test]
    fn a_crate_is_used_where_a_path_begins_with_it() {
        let uses = |source| first_use(&Words::of(source), "time").is_some();
        let used =
            ["use time::time;", "use time;", "use {time::A};", "f(::time::now())", "extern crate time;", "a = time::A"];
        for source in used {
            assert!(uses(source), "{source}");
        }
        let other = [
            "use std::time::Duration;",
            "use std::{fmt, time::Duration};",
            "use std::time; time::Duration",
            "use time::A; mod time {}",
            "let time = a.time::<u8>(); // time::A",
        ];
        for source in other {
            assert!(!uses(source), "{source}");
        }
        assert!(first_use(&Words::of("md5::Md5"), "md-5").is_some());
    }
}
