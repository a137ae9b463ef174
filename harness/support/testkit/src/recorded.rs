//! Reads the files that earlier releases of the course wrote, for tests of backward compatibility. Each format has a
//! folder, with a subfolder for each release if several are recorded. `xtask/tests/released/README.md` lists them.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

/// A file or folder of the recordings, such as `handouts/handout.json`.
pub fn path(name: &str) -> PathBuf {
    crate::root().join("xtask/tests/released").join(name)
}

/// What a folder of the recordings holds, sorted by name. Panics if it is empty.
pub fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut found = Vec::from_iter(entries.flatten().map(|entry| entry.path()));
    assert!(!found.is_empty(), "{} is empty", folder.display());
    found.sort();
    found
}

/// Each file or folder of this name, in the folder of `format` or in one of its subfolders. Panics if there is none.
pub fn all(format: &str, name: &str) -> Vec<PathBuf> {
    let folders = [path(format)].into_iter().chain(entries(&path(format)));
    let found = Vec::from_iter(folders.map(|folder| folder.join(name)).filter(|path| path.exists()));
    assert!(!found.is_empty(), "{format} has no {name}");
    found
}

/// The program that a recorded `file` calls `name`: its release's own version, or else the shared one.
pub fn program(file: &Path, name: &str) -> PathBuf {
    let own = path("programs").join(commit_of(file)).join(name);
    if own.exists() { own } else { path("programs").join(name) }
}

/// The first digits of the commit of the release in whose folder `file` is.
pub fn commit_of(file: &Path) -> String {
    let folder = file.parent().and_then(Path::file_name).expect("it is in the folder of a release");
    folder.to_string_lossy().into_owned()
}

/// The text of a file.
#[track_caller]
pub fn text(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// A text as JSON.
pub fn parse(text: &str) -> Value {
    serde_json::from_str(text).unwrap_or_else(|error| panic!("not JSON: {error}\n{text}"))
}

/// A file as JSON.
pub fn json(path: &Path) -> Value {
    parse(&text(path))
}

/// Copies a file or a folder. A program that may write gets a copy, never the recording.
pub fn copy(from: &Path, to: &Path) {
    if from.is_dir() {
        for entry in fs::read_dir(from).expect("it is a folder").flatten() {
            copy(&entry.path(), &to.join(entry.file_name()));
        }
    } else {
        fs::create_dir_all(to.parent().expect("a file is in a folder")).expect("the folder for tests is writable");
        fs::copy(from, to).unwrap_or_else(|error| panic!("{}: {error}", from.display()));
    }
}

/// Fails unless `today` has the schema of `released` and each of its fields, with the same type.
#[track_caller]
pub fn assert_fields_stay(released: &Value, today: &Value) {
    assert_eq!(today["schema"], released["schema"]);
    let gone = &fields(released, "") - &fields(today, "");
    assert!(gone.is_empty(), "released fields are gone: {gone:#?}");
}

/// Paths such as `.chapters[].id`, each by itself and with its type.
fn fields(value: &Value, path: &str) -> BTreeSet<String> {
    let (kind, below): (_, Vec<_>) = match value {
        Value::Null => return BTreeSet::from([path.to_owned()]),
        Value::Bool(_) => ("boolean", Vec::new()),
        Value::Number(_) => ("number", Vec::new()),
        Value::String(_) => ("string", Vec::new()),
        Value::Array(items) => ("array", items.iter().flat_map(|item| fields(item, &format!("{path}[]"))).collect()),
        Value::Object(map) => {
            ("object", map.iter().flat_map(|(key, it)| fields(it, &format!("{path}.{key}"))).collect())
        }
    };
    below.into_iter().chain([path.to_owned(), format!("{path}: {kind}")]).collect()
}

/// A link that the site of a release has offered, and what it showed.
pub struct Link {
    /// From the top of the site, as in `nodes/index.html?play=TOKEN&mutant=NAME`.
    pub address: String,
    /// How many moves its play has.
    pub moves: u64,
    /// The promise that its play breaks first.
    pub broken: Option<String>,
}

impl Link {
    /// The exercise and the mutant that it names; `None` if it plays with the solution.
    pub fn mutant(&self) -> Option<(&str, &str)> {
        let (token, mutant) = self.address.split_once("?play=")?.1.split_once("&mutant=")?;
        Some((token.split_once('/')?.0, mutant))
    }
}

/// The links of all releases.
pub fn links() -> Vec<Link> {
    let link = |line: &str| {
        let words: Vec<&str> = line.split(' ').collect();
        let [address, moves, ref broken @ ..] = words[..] else { panic!("too short: {line}") };
        let moves = moves.parse().expect("it is a number");
        Link { address: address.to_owned(), moves, broken: broken.first().map(ToString::to_string) }
    };
    all("links", "links.txt").iter().map(|file| text(file)).collect::<String>().lines().map(link).collect()
}

/// The exercise and the name of each puzzle that a recorded `storage.json` has as solved.
pub fn solved_puzzles(storage: &Value) -> Vec<(&str, &str)> {
    let keys = storage.as_object().expect("a storage has keys and values").keys();
    let solved: Vec<_> = keys.filter_map(|key| key.strip_prefix("faultlines solved ")?.split_once('/')).collect();
    assert!(!solved.is_empty(), "no solved puzzle is recorded");
    solved
}
