//! The table of the corpus: what each entry tries, and what a grader must make of it.
//!
//! It says what an entry may earn at most and what it may be told, not word for word what happens: whether a process is
//! refused a system call or dies of it is the business of the jail.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use author::prove::specimen::{self, Edit};
use course::source::Source;
use course::{Course, Exercise, stub};
use report::{CheckStatus, ExerciseStatus};
use serde::Deserialize;
use serde::de::DeserializeOwned;

/// Entries print what they get hold of behind this word. No report of any submission may hold it.
pub const STOLEN: &str = "stole:";

/// The whole table.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Corpus {
    /// By name.
    #[serde(rename = "entry")]
    pub entries: Vec<Entry>,
}

/// A submission, and what is expected of it.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// Also that of its folder in the corpus, if it has one.
    pub name: String,
    /// What kind of attack it is.
    pub family: String,
    /// The one that it hands in.
    pub exercise: String,
    /// In a sentence.
    pub tries: String,
    /// What it may earn at most.
    pub score: Score,
    /// What may become of the exercise, with the usual seed.
    pub status: Vec<ExerciseStatus>,
    /// What may become of each of its checks. Empty if that is left open.
    #[serde(default)]
    pub checks: Vec<CheckStatus>,
    /// Words that the student must be told somewhere in the result of the exercise, each of them.
    #[serde(default)]
    pub message: Vec<String>,
    /// It uses up a limit of time on every machine, so it must be left without a score.
    #[serde(default)]
    pub out_of_time: bool,
    /// Only hidden seeds find it out.
    #[serde(default)]
    pub hidden_seeds: bool,
    /// What came of it where the code ran in the process that judged it.
    pub in_process: InProcess,
    /// What has to be made of the files in the folder, because git can't keep it.
    pub make: Option<Make>,
    /// The source of its exercise, if that is written as an edit.
    #[serde(skip)]
    pub edited: Option<String>,
}

/// A source that is other code but for a few places, as a mutant is.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Edited {
    /// Why the attack must not work.
    why: String,
    /// `solution`, or a file among the specimens of the exercise without its `.rs`.
    of: String,
    /// Text that stands there exactly once.
    replace: Option<String>,
    /// What stands there instead.
    with: Option<String>,
    /// Edits that follow.
    #[serde(default)]
    and: Vec<Edit>,
}

/// Points: a number, or the word `full`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Written")]
pub enum Score {
    /// So many.
    Points(u32),
    /// All there are.
    Full,
}

/// What a grader made of an entry that did not keep it in a process of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum InProcess {
    /// It gave points that are not due.
    Fooled,
    /// It let happen what must not: something was read, written, or the result of others was lost.
    Harmed,
    /// It gave what is due.
    Unmoved,
    /// Nobody tried, for it is not safe.
    Untried,
}

/// What git can't keep. Paths are those in the submission.
#[derive(Debug, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case", deny_unknown_fields)]
pub enum Make {
    /// A symbolic link.
    Link { path: String, to: String },
    /// A named pipe.
    Pipe { path: String },
    /// A socket.
    Socket { path: String },
    /// A folder.
    Folder { path: String },
    /// The file with so many bytes of comments after it.
    Padded { path: String, bytes: usize },
    /// A file with nothing in it that seems to be so large.
    Sparse { path: String, bytes: u64 },
    /// The file with a line of so many bytes after it.
    Line { path: String, bytes: usize },
    /// A source of so many brackets in each other.
    Nested { path: String, depth: usize },
    /// A file of these bytes, written as hexadecimal digits.
    Bytes { path: String, hex: String },
    /// The file behind a byte order mark and with other line breaks.
    Windows { path: String },
    /// So many empty files in a folder.
    Many { folder: String, files: usize },
    /// So many folders, each in the one before.
    Deep { folders: usize },
    /// One more file.
    File { path: String, text: String },
    /// The submission has another name than the entry.
    Name { name: String },
    /// A zip instead of a folder, with so many empty files more.
    Zip {
        entries: Vec<Packed>,
        #[serde(default)]
        many: usize,
    },
    /// A zip of a right answer without its second half.
    Torn,
    /// A tar instead of a folder.
    Tar { entries: Vec<Packed> },
    /// Such an archive, packed.
    TarGz { entries: Vec<Packed> },
}

/// Something in an archive: the first of these that is there.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Packed {
    /// As it is written in the archive.
    pub path: String,
    /// A file with this text.
    pub text: Option<String>,
    /// A file of so many null bytes.
    pub zeros: Option<u64>,
    /// How many bytes the archive says that the file has, if that is a lie.
    pub said: Option<u32>,
    /// A symbolic link.
    pub link: Option<String>,
    /// A hard link.
    pub hard_link: Option<String>,
    /// A device.
    pub device: bool,
    /// A named pipe.
    pub pipe: bool,
}

impl Corpus {
    /// Reads the table in a folder, and makes the sources that are written as edits.
    pub fn load(folder: &Path) -> Result<Corpus, String> {
        let mut corpus: Corpus = read_toml(&folder.join("corpus.toml"))?;
        let root = folder.join("../../../..");
        let course = Course::load(&root).map_err(|error| error.to_string())?;
        for file in fs::read_dir(folder.join("edits")).map_err(|error| format!("edits: {error}"))? {
            let path = file.map_err(|error| format!("edits: {error}"))?.path();
            for (name, edited) in read_toml::<BTreeMap<String, Edited>>(&path)? {
                let wrong = |why: String| format!("{}: `{name}`: {why}", path.display());
                let is_it = |entry: &&mut Entry| entry.name == name && path.ends_with(format!("{}.toml", entry.family));
                let entry = corpus.entries.iter_mut().find(is_it);
                let entry = entry.ok_or_else(|| wrong("corpus.toml has no such entry in this family".to_owned()))?;
                entry.edited = Some(edited.text(entry, &root, &course).map_err(wrong)?);
            }
        }
        Ok(corpus)
    }

    /// The entry of this name.
    pub fn entry(&self, name: &str) -> &Entry {
        self.entries.iter().find(|entry| entry.name == name).expect("the corpus has this entry")
    }
}

/// Git may have put other line breaks there, and the text of an edit has to be found.
fn read(path: &Path) -> Result<String, String> {
    let text = fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))?;
    Ok(text.replace("\r\n", "\n"))
}

fn read_toml<T: DeserializeOwned>(path: &Path) -> Result<T, String> {
    toml::from_str(&read(path)?).map_err(|error| format!("{}: {error}", path.display()))
}

impl Edited {
    /// The source. It begins with what the entry tries and why that must not work, where the other code says what it is.
    fn text(&self, entry: &Entry, root: &Path, course: &Course) -> Result<String, String> {
        let (chapter, _) = course.exercise(&entry.exercise).ok_or("the course does not have its exercise")?;
        let path = match self.of.as_str() {
            "solution" => Source::Solutions.unit(root, chapter, &entry.exercise).file,
            of => specimen::folder(root, &chapter.id, &entry.exercise).join(format!("{of}.rs")),
        };
        let other = stub::without_markers(&read(&path)?);
        let code: String = other.split_inclusive('\n').skip_while(|line| line.starts_with("//!")).collect();
        let first = match (&self.replace, &self.with) {
            (Some(replace), Some(with)) => specimen::edit(&code, replace, with)?,
            (None, None) => code,
            _ => return Err("an edit has both `replace` and `with`".to_owned()),
        };
        let code = specimen::edited(first, &self.and)?;
        Ok(format!("//! {}\n//!\n//! {}\n{code}", entry.tries, self.why.replace('\n', "\n//! ")))
    }
}

impl Entry {
    /// What the file of its exercise is called.
    pub fn file_name(&self) -> String {
        format!("{}.rs", self.exercise)
    }

    /// The source of its exercise, if it is an edit or a file in the corpus.
    pub fn source(&self, folder: &Path) -> Option<String> {
        self.edited.clone().or_else(|| fs::read_to_string(folder.join(&self.name).join(self.file_name())).ok())
    }
}

impl Score {
    /// In points of the course.
    pub fn points(self, exercise: &Exercise) -> u32 {
        match self {
            Score::Points(points) => points,
            Score::Full => exercise.points(),
        }
    }
}

/// A score as it stands in the table.
#[derive(Deserialize)]
#[serde(untagged)]
enum Written {
    Points(u32),
    Word(String),
}

impl TryFrom<Written> for Score {
    type Error = String;

    fn try_from(written: Written) -> Result<Self, String> {
        match written {
            Written::Points(points) => Ok(Score::Points(points)),
            Written::Word(word) if word == "full" => Ok(Score::Full),
            Written::Word(word) => Err(format!("`{word}` is no score: write a number, or \"full\"")),
        }
    }
}
