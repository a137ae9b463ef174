//! What the last build was made from. While none of it has changed, cargo would build nothing.
//!
//! The record lists the sources that cargo names, their manifests, the copy that is run, and the bootstrap itself. Cargo
//! rebuilds the bootstrap for another compiler, other flags or another profile, so its stamp stands for all of those.
//!
//! Cargo compiles a source only if its date is later than the last build. A file from an archive, or from another
//! checkout that shares the build folder, may have an earlier one. So the record also knows each source by its text.

use std::collections::BTreeSet;
use std::fs::{self, File, Metadata};
use std::hash::{DefaultHasher, Hasher};
use std::io;
use std::path::{Path, PathBuf};
use std::process;
use std::time::{Duration, SystemTime};

/// The files of a package that cargo does not list among its sources, or not until they exist.
const OF_A_PACKAGE: [&str; 2] = ["Cargo.toml", "build.rs"];

/// The same for the workspace.
const OF_THE_WORKSPACE: [&str; 2] = ["Cargo.lock", ".cargo/config.toml"];

/// The folders of the sources that both the bootstrap and the command have.
const SHARED: [&str; 2] = ["xtask/libraries/toolchain", "xtask/launcher"];

/// The last line of a record. One that was cut short does not have it.
const END: &str = "end\n";

/// In the place of a stamp or a digest that is not known.
const UNKNOWN: &str = "-";

/// A file that arrived more than this long after it was written was not written here.
const MAX_ARRIVAL_DELAY: Duration = Duration::from_secs(1);

/// As a text: a line for each of the first three fields, a line `STAMP DIGEST PATH` for each input, and [`END`].
pub struct Record {
    root: PathBuf,
    /// The copy of the program that is run.
    copy: PathBuf,
    program_digest: String,
    inputs: Vec<Input>,
}

struct Input {
    stamp: String,
    /// Only a source has one. Cargo has compiled this text, or will see from its date that it has to.
    digest: Option<String>,
    /// Relative to the root, if it is in it.
    path: PathBuf,
}

impl Record {
    /// The record at `path`, if it is whole.
    pub fn load(path: &Path) -> Option<Record> {
        let text = fs::read_to_string(path).ok()?;
        let mut lines = text.strip_suffix(END)?.lines();
        let input = |line: &str| {
            let (stamp, rest) = line.split_once(' ')?;
            let (digest, path) = rest.split_once(' ')?;
            Some(Input { stamp: stamp.into(), digest: (digest != UNKNOWN).then(|| digest.into()), path: path.into() })
        };
        Some(Record {
            root: lines.next()?.into(),
            copy: lines.next()?.into(),
            program_digest: lines.next()?.into(),
            inputs: lines.map(input).collect::<Option<_>>()?,
        })
    }

    /// Writes the record in one step.
    pub fn save(&self, path: &Path) -> io::Result<()> {
        let mut text = format!("{}\n{}\n{}\n", self.root.display(), self.copy.display(), self.program_digest);
        for Input { stamp, digest, path } in &self.inputs {
            text += &format!("{stamp} {} {}\n", digest.as_deref().unwrap_or(UNKNOWN), path.display());
        }
        let draft = path.with_extension(process::id().to_string());
        fs::write(&draft, text + END).and_then(|()| fs::rename(&draft, path))
    }

    /// The copy, if it is whole and was built from `root` as that is now.
    pub fn current_program(&self, root: &Path) -> Option<&Path> {
        let is_unchanged = |input: &Input| input.stamp == stamp(&root.join(&input.path), input.digest.is_some());
        (self.root == root && self.inputs.iter().all(is_unchanged)).then_some(&self.copy)
    }

    /// Whether `program` is the one that was built from `root` for this record.
    pub fn vouches_for(&self, root: &Path, program: &Path) -> bool {
        self.root == root && digest(program).is_some_and(|digest| digest == self.program_digest)
    }

    /// Gives a new date to the sources whose new text cargo could miss. `path` is where this record is.
    pub fn renew_changed_sources(&mut self, root: &Path, path: &Path) -> Result<(), String> {
        let recorded_at = path.metadata().and_then(|metadata| metadata.modified()).unwrap_or(SystemTime::UNIX_EPOCH);
        // Later than the last build, even if the clock has been set back since.
        let date = SystemTime::now().max(recorded_at);
        for input in self.inputs.iter_mut().filter(|input| input.digest.is_some()) {
            let file = root.join(&input.path);
            let present = digest(&file);
            if present.is_none() || present == input.digest {
                continue;
            }
            if self.root != root || !is_saved_after(&file, recorded_at) {
                set_date(&file, date).map_err(|error| {
                    format!(
                        "{} has changed, but has an old date, and can't be given a new one: {error}.\n\n\
                         Run `cargo clean`, so that cargo compiles everything again.",
                        file.display()
                    )
                })?;
            }
            input.digest = present;
        }
        // The build may fail after it has compiled some of these texts.
        let _ = self.save(path);
        Ok(())
    }
}

/// One word that changes when the file does. A source also has the time of its arrival, because two archives may give
/// it the same date. Cargo may put a program in its place again without changing it.
fn stamp(file: &Path, is_source: bool) -> String {
    let nanos = |date: SystemTime| date.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default().as_nanos();
    let read = || {
        let metadata = file.metadata().ok()?;
        let arrived = arrived(&metadata).filter(|_| is_source).map_or(0, nanos);
        Some(format!("{}/{}/{arrived}", nanos(metadata.modified().ok()?), metadata.len()))
    };
    read().unwrap_or_else(|| "missing".to_owned())
}

/// One word that changes when the contents of the file do.
pub fn digest(file: &Path) -> Option<String> {
    let mut hasher = DefaultHasher::new();
    hasher.write(&fs::read(file).ok()?);
    Some(format!("{:016x}", hasher.finish()))
}

/// Whether the file was written at its path after `time`, as an editor does it.
fn is_saved_after(file: &Path, time: SystemTime) -> bool {
    let Ok(metadata) = file.metadata() else { return false };
    let is_written_here = |date| arrived(&metadata).is_none_or(|arrived| arrived <= date + MAX_ARRIVAL_DELAY);
    metadata.modified().is_ok_and(|date| date > time && is_written_here(date))
}

#[cfg(unix)]
fn arrived(metadata: &Metadata) -> Option<SystemTime> {
    use std::os::unix::fs::MetadataExt;
    let since_1970 = Duration::new(metadata.ctime().try_into().ok()?, metadata.ctime_nsec().try_into().ok()?);
    Some(SystemTime::UNIX_EPOCH + since_1970)
}

#[cfg(not(unix))]
fn arrived(_metadata: &Metadata) -> Option<SystemTime> {
    None
}

fn set_date(file: &Path, date: SystemTime) -> io::Result<()> {
    // Windows asks for the right to write. Elsewhere the owner can set the date of a read-only file too.
    File::options().read(true).write(cfg!(windows)).open(file)?.set_modified(date)
}

/// Gives a new date to the sources of the command, so that cargo compiles `program` again. Returns whether any has got
/// one. Those in `harness` keep theirs, because all of the grading code would be compiled again with them. So do those
/// that it shares with the bootstrap, or the next command would rebuild the bootstrap and ask cargo again.
pub fn renew_command(root: &Path, program: &Path) -> bool {
    let is_in = |source: &Path, folder: &str| source.starts_with(root.join(folder));
    let is_own = |source: &PathBuf| is_in(source, "xtask") && !SHARED.iter().any(|folder| is_in(source, folder));
    let own = sources_of(root, program).into_iter().flatten().filter(is_own);
    own.filter(|source| set_date(source, SystemTime::now()).is_ok()).count() > 0
}

/// A finished build of the command.
pub struct Build<'a> {
    pub root: &'a Path,
    pub bootstrap: &'a Path,
    /// The program where cargo has put it.
    pub built: &'a Path,
    pub program_digest: &'a str,
    /// The copy that is run.
    pub copy: &'a Path,
    pub began: SystemTime,
}

impl Build<'_> {
    /// Its record. `None` if it is not certain what the program was built from.
    pub fn record(&self) -> Option<Record> {
        let sources = sources_of(self.root, self.built)?;
        let folders = sources.iter().flat_map(|source| source.ancestors().skip(1));
        let packages = folders.filter(|folder| folder.starts_with(self.root) && folder.join("Cargo.toml").is_file());
        let mut files: BTreeSet<_> = packages.flat_map(|folder| OF_A_PACKAGE.map(|name| folder.join(name))).collect();
        files.extend(OF_THE_WORKSPACE.map(|name| self.root.join(name)));
        files.extend([self.bootstrap, self.copy].map(Path::to_owned));
        files.extend(sources.iter().cloned());
        Some(Record {
            root: self.root.to_owned(),
            copy: self.copy.to_owned(),
            program_digest: self.program_digest.to_owned(),
            inputs: files.iter().map(|file| self.input(file, sources.contains(file))).collect(),
        })
    }

    fn input(&self, file: &Path, is_source: bool) -> Input {
        let stamp = stamp(file, is_source);
        let digest = is_source.then(|| digest(file)).flatten();
        // The compiler may have read it before it was saved. Then the next command has to ask cargo again.
        let is_recent = file.metadata().and_then(|metadata| metadata.modified()).is_ok_and(|date| date >= self.began);
        let stamp = if is_recent && file != self.copy { UNKNOWN.to_owned() } else { stamp };
        Input { stamp, digest, path: file.strip_prefix(self.root).unwrap_or(file).to_owned() }
    }
}

/// The sources of a program, from the dep-info file that cargo writes beside it for other tools.
fn sources_of(root: &Path, program: &Path) -> Option<Vec<PathBuf>> {
    let sources = sources(&fs::read_to_string(program.with_extension("d")).ok()?)?;
    // Checkouts that share a build folder overwrite each other's list.
    let is_ours = sources.iter().all(|source| source.is_file()) && sources.iter().any(|it| it.starts_with(root));
    is_ours.then_some(sources)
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
