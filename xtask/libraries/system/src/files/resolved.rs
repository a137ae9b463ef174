//! Where a path leads, even if nothing is there yet.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::{self, Component, Path, PathBuf};

/// The most links that a path may lead through. Linux has the same limit.
const MAX_LINKS: usize = 40;

/// The way from a path to the file or folder that it names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ResolvedPath {
    /// The absolute path of what is named, without links, `.` and `..`.
    pub end: PathBuf,
    /// The absolute path of each link on the way.
    pub links: Vec<PathBuf>,
    /// Whether it is written into instead of replaced: a pipe, a device, or an open file such as `/dev/stdout`.
    pub is_stream: bool,
}

impl ResolvedPath {
    /// Follows `path`. Unlike [`fs::canonicalize`], this goes on where files and folders are missing.
    ///
    /// # Errors
    /// If links form a loop, if a file is where a folder should be, or if a folder may not be entered.
    pub fn of(path: &Path) -> io::Result<ResolvedPath> {
        // The system follows the path first, so a link that it forbids is not followed here either.
        let is_special = match fs::metadata(path) {
            Ok(there) => !there.is_file() && !there.is_dir(),
            Err(error) if error.kind() == io::ErrorKind::NotFound => false,
            Err(error) => return Err(error),
        };
        let mut route = ResolvedPath { end: PathBuf::new(), links: Vec::new(), is_stream: false };
        route.follow(&path::absolute(path)?)?;
        route.is_stream = is_special || route.links.iter().chain([&route.end]).any(|step| is_descriptor(step));
        Ok(route)
    }

    /// Follows a path that is to be written as a file.
    ///
    /// # Errors
    /// Those of [`ResolvedPath::of`], or if the path names a folder.
    pub fn to_file(path: &Path) -> io::Result<ResolvedPath> {
        if path.is_dir() || path.to_string_lossy().ends_with(path::is_separator) {
            return Err(io::Error::new(io::ErrorKind::IsADirectory, "it names a folder"));
        }
        ResolvedPath::of(path)
    }

    fn follow(&mut self, path: &Path) -> io::Result<()> {
        for part in path.components() {
            match part {
                Component::CurDir => {}
                Component::ParentDir => drop(self.end.pop()),
                Component::Prefix(_) | Component::RootDir => self.end.push(part),
                Component::Normal(name) => {
                    let next = self.end.join(name);
                    match fs::read_link(&next) {
                        Ok(_) if self.links.len() == MAX_LINKS => {
                            return Err(io::Error::other("its links form a loop"));
                        }
                        Ok(target) => {
                            self.links.push(next);
                            self.follow(&target)?;
                        }
                        Err(_) => self.end = next,
                    }
                }
            }
        }
        Ok(())
    }
}

/// Whether that is the system's name for a file that a process has open. If such a file were replaced, the process
/// would go on writing to one that nobody can see.
fn is_descriptor(path: &Path) -> bool {
    let is_list =
        |folder: &Path| folder == Path::new("/dev/fd") || folder.starts_with("/proc") && folder.ends_with("fd");
    path.parent().is_some_and(is_list) && !path.is_dir()
}

/// Writes into a [stream](ResolvedPath::is_stream).
pub(super) fn write_to_stream(path: &Path, bytes: &[u8]) -> io::Result<()> {
    // Opened again, a file would have a position of its own, and what is printed next would overwrite these bytes.
    if is_standard_output(path) {
        io::stdout().write_all(bytes).and_then(|()| io::stdout().flush())
    } else if is_open_as(path, &io::stderr()) {
        io::stderr().write_all(bytes)
    } else {
        OpenOptions::new().append(true).open(path)?.write_all(bytes)
    }
}

/// Whether what this process prints goes to that file. Always false on Windows.
pub fn is_standard_output(path: &Path) -> bool {
    is_open_as(path, &io::stdout())
}

#[cfg(unix)]
fn is_open_as(path: &Path, stream: &impl std::os::fd::AsFd) -> bool {
    use std::os::unix::fs::MetadataExt;
    let open = stream.as_fd().try_clone_to_owned().and_then(|open| fs::File::from(open).metadata());
    matches!((open, fs::metadata(path)), (Ok(open), Ok(named)) if (open.dev(), open.ino()) == (named.dev(), named.ino()))
}

#[cfg(not(unix))]
fn is_open_as(_path: &Path, _stream: &impl Write) -> bool {
    false
}

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::fs::{FileTypeExt, PermissionsExt, symlink};

    use testkit::Scratch;

    use super::*;
    use crate::files::write_through;

    fn mode(path: &Path) -> u32 {
        fs::metadata(path).unwrap().permissions().mode() & 0o777
    }

    #[test]
    fn a_write_goes_through_relative_links_to_a_file_that_is_not_there_yet() {
        let scratch = Scratch::new("through-links");
        let at = |path: &str| scratch.0.join(path);
        fs::create_dir_all(at("deep/er")).unwrap();
        symlink("deep/er", at("folder")).unwrap();
        // `..` is the parent of the folder that the link is really in.
        symlink("../second", at("folder/first")).unwrap();
        symlink("new/file", at("deep/second")).unwrap();
        for text in ["one", "two"] {
            write_through(&at("folder/first"), text.as_bytes()).unwrap();
            assert_eq!(fs::read_to_string(at("deep/new/file")).unwrap(), text);
        }
        assert!(at("folder/first").is_symlink() && at("deep/second").is_symlink());
    }

    #[test]
    fn a_plain_file_keeps_its_mode_and_a_reader_never_sees_half_of_it() {
        let scratch = Scratch::new("through-mode");
        let path = scratch.0.join("file");
        for kept in [0o600, 0o664, 0o444] {
            scratch.write("file", "old");
            fs::set_permissions(&path, fs::Permissions::from_mode(kept)).unwrap();
            let reader = fs::File::open(&path).unwrap();
            write_through(&path, b"new").unwrap();
            assert_eq!((mode(&path), fs::read_to_string(&path).unwrap().as_str()), (kept, "new"));
            assert_eq!(io::read_to_string(reader).unwrap(), "old");
        }
    }

    #[test]
    fn a_pipe_is_written_into_and_stays_a_pipe() {
        let scratch = Scratch::new("through-pipe");
        let pipe = scratch.0.join("pipe");
        assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
        let reader = std::thread::spawn({
            let pipe = pipe.clone();
            move || fs::read(pipe).unwrap()
        });
        write_through(&pipe, b"marks").unwrap();
        assert!(fs::metadata(&pipe).unwrap().file_type().is_fifo());
        assert_eq!(reader.join().unwrap(), b"marks");
    }

    #[test]
    fn a_loop_of_links_or_a_folder_is_an_error_and_stays_as_it_is() {
        let scratch = Scratch::new("through-loop");
        symlink("loop", scratch.0.join("loop")).unwrap();
        for path in ["loop", "missing/../loop", "missing/", "."] {
            assert!(write_through(&scratch.0.join(path), b"x").is_err(), "{path}");
        }
        assert!(scratch.0.join("loop").is_symlink() && fs::read_dir(&scratch.0).unwrap().count() == 1);
    }
}
