//! A temporary folder.

use std::fs;
use std::path::{Path, PathBuf};

/// An empty folder for one test, outside of any course. It is removed when this value is dropped.
pub struct Scratch(pub PathBuf);

impl Scratch {
    /// Makes the folder. Its name ends with `name`.
    pub fn new(name: &str) -> Scratch {
        let folder = tempfile::Builder::new().prefix("faultlines-").suffix(&format!("-{name}")).tempdir();
        Scratch(folder.expect("the temporary folder can be written").keep())
    }

    /// The absolute path of a file in the folder.
    pub fn path(&self, path: impl AsRef<Path>) -> PathBuf {
        self.0.join(path)
    }

    /// Writes a file, and makes the folders above it.
    pub fn write(&self, path: impl AsRef<Path>, content: impl AsRef<[u8]>) {
        let path = self.path(path);
        let written = fs::create_dir_all(path.with_file_name("")).and_then(|()| fs::write(&path, content));
        written.unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    }

    /// The text of a file, which has to exist.
    #[track_caller]
    pub fn read(&self, path: impl AsRef<Path>) -> String {
        crate::recorded::text(&self.path(path))
    }

    /// The sorted names of the files in a folder, which has to exist.
    pub fn names(&self, folder: impl AsRef<Path>) -> Vec<String> {
        let entries = fs::read_dir(self.path(folder)).expect("the folder exists").flatten();
        let mut names: Vec<String> = entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // What can't be removed is only clutter.
        let _ = fs::remove_dir_all(&self.0);
    }
}
