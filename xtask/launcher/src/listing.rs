//! What a new course remembers of its version, so that `update` can tell later what the learner has changed.
//!
//! The format is that of `Listing` in `xtask/libraries/course/src/version.rs`. It is released, so fields are only added.

use std::fs;
use std::path::Path;

/// Where `update` looks for it. Git ignores the folder, but tracks this file: a clone of the course needs it too.
pub const PATH: &str = ".faultlines/version.json";

/// The listing that a handout brings, in the place of the other. It also marks a course as a handout.
pub const OF_A_HANDOUT: &str = "handout.json";

/// Marks a course that gets its versions from a launcher, whatever becomes of its git history.
pub const MARKER: &str = ".faultlines/from-launcher";

/// How many digits of a commit's id name a version, as in `xtask/libraries/course/src/lineage.rs`.
const ID_DIGITS: usize = 12;

/// Marks the course in `root` as one from a launcher.
pub fn mark(root: &Path) -> Result<(), String> {
    let path = root.join(MARKER);
    let text = "`faultlines update` takes new versions of this course from the launcher.\n";
    let written = path.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&path, text));
    written.map_err(|error| format!("{} can't be written: {error}.", path.display()))
}

/// The listing of a course, as JSON. `files` has the path and the contents of each file.
pub fn of(files: &[(&str, &[u8])], commits: &[&str]) -> String {
    let fingerprints = files.iter().map(|(path, bytes)| (*path, fingerprint(bytes)));
    let shared = files.iter().filter(|(path, _)| is_shared(path));
    let texts = shared.map(|(path, bytes)| (*path, String::from_utf8_lossy(bytes).replace("\r\n", "\n")));
    format!("{{\n\"files\": {},\n\"texts\": {}{}\n}}\n", object(fingerprints), object(texts), lineage(commits))
}

/// The field that says which version the course is, and which came before it.
fn lineage(commits: &[&str]) -> String {
    let ids: Vec<String> = commits.iter().map(|id| string(id.get(..ID_DIGITS).unwrap_or(id))).collect();
    let field = |(id, earlier): (&String, &[String])| {
        format!(",\n\"lineage\": {{\"id\": {id}, \"earlier\": [{}]}}", earlier.join(", "))
    };
    ids.split_first().map(field).unwrap_or_default()
}

/// Whether both the learner and the course have reasons to change a file. An update merges those.
fn is_shared(path: &str) -> bool {
    let ends = ["/Cargo.toml", "/src/lib.rs", "/tests/grade.rs"];
    path == ".gitignore" || (path.starts_with("exercises/") && ends.iter().any(|end| path.ends_with(end)))
}

/// FNV-1a, without the line ends that Windows gives a file.
fn fingerprint(bytes: &[u8]) -> String {
    let is_kept = |(at, byte): &(usize, &u8)| **byte != b'\r' || bytes.get(at + 1) != Some(&b'\n');
    let add = |hash: u64, (_, byte): (usize, &u8)| (hash ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3);
    format!("{:016x}", bytes.iter().enumerate().filter(is_kept).fold(0xcbf2_9ce4_8422_2325, add))
}

fn object<'a>(entries: impl Iterator<Item = (&'a str, String)>) -> String {
    let entries: Vec<_> = entries.map(|(key, value)| format!("  {}: {}", string(key), string(&value))).collect();
    format!("{{\n{}\n}}", entries.join(",\n"))
}

fn string(text: &str) -> String {
    let escaped = |letter: char| match letter {
        '"' | '\\' | '\0'..' ' => format!("\\u{:04x}", u32::from(letter)),
        _ => letter.to_string(),
    };
    format!("\"{}\"", text.chars().map(escaped).collect::<String>())
}
