//! The folders of the nodes, and whether what is in them may be used.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use report::run::Options;
use serde::{Deserialize, Serialize};

use crate::error::RunError;

/// Which code has written the files in a folder.
#[derive(Serialize, Deserialize)]
struct Origin {
    nodes: usize,
    /// See [`Options::code`]. This keeps the value of the first run, because a node may never overwrite what that run
    /// left.
    code: String,
}

/// The folder that holds a folder for each node.
pub struct Files {
    pub folder: PathBuf,
    /// Whether the nodes begin with the files of an earlier run, and whether that run was of other code.
    pub are_old: bool,
    pub are_of_other_code: bool,
}

/// Prepares the folders. A load must start from empty disks. It has a folder of its own, so that it removes nothing
/// that somebody has stored by hand.
pub fn prepare(options: &Options, nodes: usize) -> Result<Files, RunError> {
    let folder = options.folder.join(if options.load.is_some() { "load" } else { "nodes" });
    let path = folder.join("origin.json");
    if options.fresh || options.load.is_some() {
        match fs::remove_dir_all(&folder) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(cannot_write(&folder, &error)),
            _ => {}
        }
    }
    let Some(origin) = fs::read(&path).ok().and_then(|bytes| serde_json::from_slice::<Origin>(&bytes).ok()) else {
        let origin = serde_json::to_vec(&Origin { nodes, code: options.code.clone() }).expect("it has string keys");
        let written = fs::create_dir_all(&folder).and_then(|()| fs::write(&path, origin));
        written.map_err(|error| cannot_write(&path, &error))?;
        return Ok(Files { folder, are_old: false, are_of_other_code: false });
    };
    if origin.nodes != nodes {
        return Err(RunError::Setup(format!(
            "The files in {} were written by {had} nodes, and a majority of {nodes} may not know what those nodes \
             agreed on.\n\n`--nodes {had}` goes on with these files; `--fresh` removes them.",
            folder.display(),
            had = origin.nodes
        )));
    }
    Ok(Files { folder, are_old: true, are_of_other_code: origin.code != options.code })
}

pub fn cannot_write(path: &Path, error: &io::Error) -> RunError {
    RunError::Setup(format!(
        "{} can't be written: {error}.\n\nIs the disk full, or the folder not yours?",
        path.display()
    ))
}

#[cfg(test)]
mod tests {
    use report::run::Load;

    use super::*;

    #[test]
    fn files_are_kept_until_fresh_ones_are_asked_for_and_never_given_to_another_number_of_nodes() {
        let folder = tempfile::tempdir().unwrap();
        let options = Options { folder: folder.path().to_owned(), ..Options::default() };
        let disk = prepare(&options, 3).unwrap().folder.join("disk");
        fs::write(&disk, "kept").unwrap();
        assert!(prepare(&options, 5).is_err() && !prepare(&options, 3).unwrap().are_of_other_code);
        assert!(prepare(&Options { code: "other".to_owned(), ..options.clone() }, 3).unwrap().are_of_other_code);
        let load = Some(Load { seconds: 1, kills: 0, clients: 1 });
        assert!(!prepare(&Options { load, ..options.clone() }, 5).unwrap().are_old && disk.exists());
        assert!(!prepare(&Options { fresh: true, ..options }, 5).unwrap().are_old && !disk.exists());
    }
}
