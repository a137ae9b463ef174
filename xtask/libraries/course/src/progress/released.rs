//! The fingerprints that earlier versions have stored. Before 0.10.0 they did not cover an exercise's helpers, and before
//! 0.5.0 they covered an editor's files in its folder.

use std::fs;
use std::path::{Path, PathBuf};

use super::{Progress, all_files_of, digest, fingerprint, is_an_editors};
use crate::source::Unit;
use crate::submission::helper_files;

/// Some of an editor's files may have come after the check. Up to this many, every choice of them is tried.
const MAX_CHOSEN_FILES: usize = 4;

/// Replaces each such fingerprint of a source that has not changed. Returns whether there was one.
pub(super) fn convert_fingerprints(root: &Path, progress: &mut Progress) -> bool {
    let mut is_converted = false;
    let sources = entries_of(&root.join("exercises")).flat_map(|chapter| entries_of(&chapter.join("src")));
    for file in sources.filter(|path| path.extension().is_some_and(|extension| extension == "rs")) {
        let Some((folder, id)) = file.parent().zip(file.file_stem().and_then(|id| id.to_str())) else { continue };
        for old in old_fingerprints(folder, id) {
            // The fingerprint of an exercise with layers is made of theirs.
            for stored in stored_fingerprints(progress).filter(|stored| stored.contains(&old)) {
                *stored = stored.replace(&old, &fingerprint(folder, id));
                is_converted = true;
            }
        }
    }
    is_converted
}

fn entries_of(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}

fn stored_fingerprints(progress: &mut Progress) -> impl Iterator<Item = &mut String> {
    progress.exercises.values_mut().flat_map(|entry| {
        let of_promises = entry.promises.values_mut().map(|verdict| &mut verdict.source);
        entry.last.iter_mut().map(|last| &mut last.source).chain(of_promises)
    })
}

/// What may have been stored for the exercise as it is now, other than today's fingerprint.
fn old_fingerprints(folder: &Path, exercise: &str) -> Vec<String> {
    let all = all_files_of(folder, exercise);
    let theirs: Vec<&PathBuf> = all.iter().filter(|file| is_an_editors(folder, file)).collect();
    if theirs.len() > MAX_CHOSEN_FILES {
        return vec![digest(folder, &all, "")];
    }
    let with = |choice: u32| {
        let is_chosen =
            |file: &&PathBuf| theirs.iter().position(|it| it == file).is_none_or(|at| choice & (1 << at) != 0);
        digest(folder, &all.iter().filter(is_chosen).cloned().collect::<Vec<_>>(), "")
    };
    let has_helpers = !helper_files(&Unit::in_folder(folder, exercise)).is_empty();
    (u32::from(!has_helpers)..1 << theirs.len()).map(with).collect()
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;
    use crate::progress::{Score, Sources, record};
    use crate::samples::{BOTH, course, summary};

    #[test]
    fn a_pass_that_was_stored_without_a_helper_counts_until_the_helper_changes() {
        let scratch = Scratch::new("progress-helper");
        let folder = scratch.0.join("exercises/ch01-one/src");
        scratch.write("exercises/ch01-one/src/first.rs", "use crate::util;");
        scratch.write("exercises/ch01-one/src/util.rs", "// One.");
        let passes = || {
            let progress = Progress::load(&scratch.0).0;
            Score::of(&course(), &progress, &Sources::now(&scratch.0, &course())).exercise_passes("first")
        };
        let stored = Sources([("first".to_owned(), digest(&folder, &[folder.join("first.rs")], ""))].into());
        record(&scratch.0, &course(), &stored, &summary("first", &BOTH), &[]);
        assert!(passes());
        scratch.write("exercises/ch01-one/src/util.rs", "// Two.");
        assert!(!passes());
    }

    #[test]
    fn a_pass_that_was_stored_with_an_editors_files_counts_until_a_source_changes() {
        let scratch = Scratch::new("progress-released");
        let folder = scratch.0.join("exercises/ch01-one/src");
        let write = |name: &str| scratch.write(format!("exercises/ch01-one/src/{name}"), name);
        let passes = || {
            let progress = Progress::load(&scratch.0).0;
            Score::of(&course(), &progress, &Sources::now(&scratch.0, &course())).exercise_passes("first")
        };
        let checked = ["first.rs", "first/.DS_Store", "first/part.rs"];
        for name in checked {
            write(name);
        }
        let stored = Sources([("first".to_owned(), digest(&folder, &checked.map(|it| folder.join(it)), ""))].into());
        record(&scratch.0, &course(), &stored, &summary("first", &BOTH), &[]);
        write("first/.part.rs.swp");
        assert!(passes());
        fs::remove_file(folder.join("first/.DS_Store")).unwrap();
        assert!(passes());
        write("first/more.rs");
        assert!(!passes());
    }
}
