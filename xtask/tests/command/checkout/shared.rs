//! The crates that a copy of the course takes from the build of the original.
//!
//! Cargo knows a crate by its version and its path from the workspace's root, and takes it for unchanged if no source is
//! newer than the build. So a crate with the original's version and dates is not compiled again.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// The crates below `harness/` that belong to their copy: they compile the code under test, or know their own path.
const NOT_SHARED: [&str; 3] = ["runners/guest", "sandbox/judge", "support/testkit"];

/// The manifests and the compiled sources of the shared crates, from the root.
fn files() -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut folders = vec![PathBuf::from("harness")];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(testkit::root().join(&folder)).expect("a folder of the course").flatten() {
            let path = folder.join(entry.file_name());
            let is_other = path.ends_with("specimens") || NOT_SHARED.iter().any(|name| path.ends_with(name));
            match entry.path().is_dir() {
                _ if is_other || path.ends_with("stub.rs") => {}
                true => folders.push(path),
                false => found.push(path),
            }
        }
    }
    found
}

fn date(path: &Path) -> Option<SystemTime> {
    fs::metadata(path).and_then(|metadata| metadata.modified()).ok()
}

/// Gives the shared crates of a fresh copy the version and the dates that they have in the original.
pub fn share_with_original(copy: &Path) {
    // With this record of an earlier run, the command would give a new date to each file that has changed since.
    fs::remove_file(super::temporary("target/faultlines/dates")).ok();
    for path in files() {
        let file = copy.join(&path);
        if path.ends_with("Cargo.toml") {
            let version = format!("\nversion = \"{}\"", env!("CARGO_PKG_VERSION"));
            let manifest = fs::read_to_string(&file).expect("the file is in the copy");
            fs::write(&file, manifest.replace("\nversion.workspace = true", &version)).expect("the copy is writable");
        }
        let original = date(&testkit::root().join(&path)).expect("the file is in the course");
        if date(&file) != Some(original) {
            let opened = File::options().write(true).open(&file);
            opened.and_then(|file| file.set_modified(original)).expect("the copy is writable");
        }
    }
}

/// Fails if a test has changed a shared crate. What cargo made of that would be taken for the original's build.
#[track_caller]
pub fn assert_unchanged(copy: &Path) {
    let changed = files().into_iter().find(|path| date(&copy.join(path)) != date(&testkit::root().join(path)));
    assert_eq!(changed, None, "a test that changes the harness needs `Checkout::apart`");
}
