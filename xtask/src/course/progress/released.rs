//! The fingerprints that versions before 0.5.0 have stored. They also cover an editor's files in an exercise's folder.

use std::fs;
use std::path::{Path, PathBuf};

use super::{Progress, all_files_of, digest, fingerprint, is_an_editors};

/// Some of an editor's files may have come after the check. Up to this many, every choice of them is tried.
const MAX_CHOSEN_FILES: usize = 4;

/// Replaces each such fingerprint of a source that has not changed. Returns whether there was one.
pub(super) fn convert_fingerprints(root: &Path, progress: &mut Progress) -> bool {
    let mut is_converted = false;
    let with_modules = folders_in(&root.join("exercises")).flat_map(|chapter| folders_in(&chapter.join("src")));
    for modules in with_modules {
        let Some((folder, id)) = modules.parent().zip(modules.file_name().and_then(|id| id.to_str())) else { continue };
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

fn folders_in(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()).filter(|path| path.is_dir())
}

fn stored_fingerprints(progress: &mut Progress) -> impl Iterator<Item = &mut String> {
    progress.exercises.values_mut().flat_map(|entry| {
        let of_promises = entry.promises.values_mut().map(|verdict| &mut verdict.source);
        entry.last.iter_mut().map(|last| &mut last.source).chain(of_promises)
    })
}

/// What may have been stored for the exercise as it is now. None if its folder has no file of an editor.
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
    (1..1 << theirs.len()).map(with).collect()
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;
    use crate::course::progress::tests::{BOTH, course, summary};
    use crate::course::progress::{Score, Sources, record};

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
        record(&scratch.0, &course(), &stored, &summary("first", &BOTH));
        write("first/.part.rs.swp");
        assert!(passes());
        fs::remove_file(folder.join("first/.DS_Store")).unwrap();
        assert!(passes());
        write("first/more.rs");
        assert!(!passes());
    }
}
