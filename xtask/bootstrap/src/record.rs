//! What the last build was made from. While none of it has changed, cargo would build nothing.
//!
//! The record is a text: the course's folder, the program, and then a line `STAMP PATH` for each file. These are the
//! sources that cargo lists, their manifests, and the bootstrap itself. Cargo rebuilds the bootstrap for another
//! compiler, other flags or another profile, so its stamp stands for all of those.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process;
use std::time::SystemTime;

/// The files of a package that cargo does not list among its sources, or not until they exist.
const OF_A_PACKAGE: [&str; 2] = ["Cargo.toml", "build.rs"];

/// The same for the workspace.
const OF_THE_WORKSPACE: [&str; 2] = ["Cargo.lock", ".cargo/config.toml"];

/// The program of the record at `path`, if it was built from `root` as that is now.
pub fn current_program(path: &Path, root: &Path) -> Option<PathBuf> {
    let text = fs::read_to_string(path).ok()?;
    let mut lines = text.lines();
    let recorded_root = Path::new(lines.next()?);
    let program = PathBuf::from(lines.next()?);
    let is_unchanged = |line: &str| line.split_once(' ').is_some_and(|(was, file)| was == stamp(Path::new(file)));
    (recorded_root == root && program.is_file() && lines.all(is_unchanged)).then_some(program)
}

/// One word that changes when the file does: its date and its size.
pub fn stamp(file: &Path) -> String {
    let read = || {
        let metadata = file.metadata().ok()?;
        let date = metadata.modified().ok()?.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        Some(format!("{}/{}", date.as_nanos(), metadata.len()))
    };
    read().unwrap_or_else(|| "missing".to_owned())
}

/// A finished build of the command.
pub struct Build<'a> {
    pub root: &'a Path,
    pub bootstrap: &'a Path,
    /// The program where cargo has put it.
    pub built: &'a Path,
    /// The copy that is run.
    pub copy: &'a Path,
    pub began: SystemTime,
}

impl Build<'_> {
    /// Writes the record. `None` if that fails, or if it is not certain what the program was built from.
    pub fn write(&self, path: &Path) -> Option<()> {
        let mut text = format!("{}\n{}\n", self.root.to_str()?, self.copy.to_str()?);
        for file in self.inputs()? {
            text += &format!("{} {}\n", stamp(&file), file.to_str()?);
            // The compiler may have read it before it was saved.
            if file.metadata().and_then(|metadata| metadata.modified()).is_ok_and(|date| date >= self.began) {
                return None;
            }
        }
        let draft = path.with_extension(process::id().to_string());
        fs::write(&draft, text).and_then(|()| fs::rename(&draft, path)).ok()
    }

    fn inputs(&self) -> Option<BTreeSet<PathBuf>> {
        let sources = sources(&fs::read_to_string(self.built.with_extension("d")).ok()?)?;
        // Checkouts that share a build folder overwrite each other's list.
        if !sources.iter().all(|source| source.is_file()) || !sources.iter().any(|it| it.starts_with(self.root)) {
            return None;
        }
        let folders = sources.iter().flat_map(|source| source.ancestors().skip(1));
        let packages = folders.filter(|folder| folder.starts_with(self.root) && folder.join("Cargo.toml").is_file());
        let mut inputs: BTreeSet<_> = packages.flat_map(|folder| OF_A_PACKAGE.map(|name| folder.join(name))).collect();
        inputs.extend(OF_THE_WORKSPACE.map(|name| self.root.join(name)));
        inputs.insert(self.bootstrap.to_owned());
        inputs.extend(sources);
        Some(inputs)
    }
}

/// The sources in one of cargo's dep-info files: `PROGRAM: SOURCE SOURCE …`, with `\ ` for a space in a path.
fn sources(dep_info: &str) -> Option<Vec<PathBuf>> {
    let listed = dep_info.lines().next()?.split_once(": ")?.1.replace("\\ ", "\0");
    Some(listed.split(' ').map(|path| path.replace('\0', " ").into()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sources_are_read_with_spaces_and_with_the_paths_of_windows() {
        let read = sources("C:\\my\\ course\\xtask.exe: C:\\my\\ course\\a.rs /b:\\ c.rs\n").unwrap();
        assert_eq!(read, [Path::new("C:\\my course\\a.rs"), Path::new("/b: c.rs")]);
        assert_eq!(sources(""), None);
    }
}
