//! The learner's files, as a test finds them. Test runners start a test in the folder of its package.

use std::fs;
use std::path::{Path, PathBuf};

use exercise::Exercise;

/// Whether the exercise's file is still its stub.
pub(crate) fn is_untouched(Exercise { chapter, id, .. }: &Exercise) -> bool {
    let own = fs::read_to_string(format!("src/{id}.rs"));
    matches!((own, fs::read_to_string(stub(chapter, id))), (Ok(own), Ok(stub)) if own.lines().eq(stub.lines()))
}

/// The code that the exercise may use: all of its package except for the other exercises.
pub(crate) fn code(Exercise { chapter, id, .. }: &Exercise) -> String {
    let is_of_another = |path: &PathBuf| {
        path.file_stem().and_then(|name| name.to_str()).is_some_and(|name| name != *id && stub(chapter, name).exists())
    };
    entries(Path::new("src")).filter(|path| !is_of_another(path)).map(|path| code_at(&path)).collect()
}

fn code_at(path: &Path) -> String {
    if path.extension().is_some_and(|extension| extension == "rs") {
        fs::read_to_string(path).unwrap_or_default() + "\n"
    } else {
        entries(path).map(|path| code_at(&path)).collect()
    }
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}

fn stub(chapter: &str, id: &str) -> PathBuf {
    format!("../../harness/{chapter}/src/{id}/stub.rs").into()
}
