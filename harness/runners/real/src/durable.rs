//! Files that survive a power failure, as far as the file system can promise that.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;

/// Replaces a file as a whole: a crash leaves the old one or the new one. Returns the file, open at its end.
///
/// This does without `tempfile`. Nodes are killed on purpose, and the next write reuses a draft with a fixed name, where
/// random names would pile up. And on Windows, `persist` can't replace a journal that its node has open.
pub fn replace(path: &Path, bytes: &[u8]) -> io::Result<File> {
    let new = path.with_extension("new");
    let mut file = File::create(&new)?;
    file.write_all(bytes)?;
    file.sync_all()?;
    fs::rename(new, path)?;
    path.parent().map_or(Ok(()), fsync::folder)?;
    Ok(file)
}

/// Creates a folder, unless it exists, and makes its name durable.
pub fn create_folder(folder: &Path) -> io::Result<()> {
    fs::create_dir_all(folder)?;
    folder.parent().map_or(Ok(()), fsync::folder)
}
