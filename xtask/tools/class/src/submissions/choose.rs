//! Which file is the source of an exercise.
//!
//! Learners hand in whole checkouts, the `exercises` folder, a chapter, or loose files, and not always under the right
//! name. A file with the right name wins, then a file with a name that is nearly right. Among these, the location that
//! is most like the course's own wins. If two files are equally good, neither is chosen, because the student might be
//! graded for a file they did not mean. Anything surprising gets a note.

use std::collections::BTreeSet;

use intake::Refused;
use spreadsheet::text::decode;

use super::gather::{Candidate, Gatherer, Role, display_path};
use super::{Refusal, short_list};

/// The source of an exercise, whose chapter is in the folder `chapter`; none if no file can be meant.
pub(crate) fn choose<'g>(
    gathered: &'g Gatherer<'_>,
    exercise: &str,
    chapter: &str,
) -> Option<Result<&'g Candidate, Refusal>> {
    let in_place = |mut all: Vec<&'g Candidate>| {
        all.retain(|candidate| gathered.is_in_place(&candidate.path));
        all
    };
    let kinds = [exact(gathered, exercise), near(gathered, exercise), only_file(gathered)];
    let mut best = kinds.into_iter().map(in_place).find(|all| !all.is_empty())?;
    let least = best.iter().map(|candidate| distance_from_usual_path(&candidate.path, chapter)).min()?;
    best.retain(|candidate| distance_from_usual_path(&candidate.path, chapter) == least);
    best.sort_by(|one, other| one.path.cmp(&other.path));
    Some(one_of(&best, exercise))
}

fn exact<'g>(gathered: &'g Gatherer<'_>, exercise: &str) -> Vec<&'g Candidate> {
    gathered.kept(&Role::Source(exercise.to_owned())).iter().collect()
}

/// A `raft.txt` could also be a report, or a saved play.
fn near<'g>(gathered: &'g Gatherer<'_>, exercise: &str) -> Vec<&'g Candidate> {
    let is_rust = |candidate: &&Candidate| {
        candidate.path.last().is_some_and(|name| name.to_lowercase().contains(".rs"))
            || text(candidate).is_ok_and(|read| read.text.contains("fn "))
    };
    gathered.kept(&Role::Near(exercise.to_owned())).iter().filter(is_rust).collect()
}

/// If one exercise was assigned and one Rust file was handed in, its name does not matter.
fn only_file<'g>(gathered: &'g Gatherer<'_>) -> Vec<&'g Candidate> {
    let unnamed = gathered.files.iter().filter(|path| path.last().is_some_and(|name| gathered.wanted.is_unnamed(name)));
    let is_clear = gathered.wanted.set.len() == 1 && !gathered.has_home && unnamed.count() == 1;
    gathered.kept(&Role::Unnamed).iter().filter(|_| is_clear).collect()
}

/// How much the location of a file differs from the course's own.
fn distance_from_usual_path(path: &[String], chapter: &str) -> usize {
    let parents: Vec<&str> = path.iter().rev().skip(1).map(String::as_str).collect();
    let is = |index: usize, name: &str| parents.get(index).is_some_and(|parent| parent.eq_ignore_ascii_case(name));
    match (is(0, "src"), is(1, chapter)) {
        (true, true) => 0,
        (true, false) => 1,
        (false, _) => 2,
    }
}

/// The only candidate, or any if all are the same.
fn one_of<'c>(best: &[&'c Candidate], exercise: &str) -> Result<&'c Candidate, Refusal> {
    if best[1..].iter().all(|other| is_same(best[0], other)) {
        return Ok(best[0]);
    }
    Err(Refusal::new(format!(
        "Several files could be {exercise}.rs, and they differ: {}. Hand in one.",
        short_list(best.iter().map(|candidate| display_path(&candidate.path)))
    )))
}

/// Whether two files have the same code, however they were saved.
fn is_same(one: &Candidate, other: &Candidate) -> bool {
    let code = |bytes: &[u8]| decode(bytes).ok();
    let (Ok(one), Ok(other)) = (&one.content, &other.content) else { return false };
    one == other || code(one).is_some_and(|one| Some(one) == code(other))
}

/// The text of a file of source code.
pub(crate) struct Text {
    pub text: String,
    /// How it was saved, unless that was UTF-8.
    pub note: Option<String>,
}

/// The text of a file.
pub(crate) fn text(candidate: &Candidate) -> Result<Text, Refusal> {
    let path = display_path(&candidate.path);
    let bytes = candidate.content.clone().map_err(|reason| Refusal::new(format!("{path} {reason}")))?;
    // rustc skips the mark. It stays in the text, because `--resume` compares that with the text that was stored.
    let mark = Some("\u{feff}").filter(|mark| bytes.starts_with(mark.as_bytes())).unwrap_or_default();
    let text = decode(&bytes).map_err(|refused| match refused {
        Refused::Zipped => {
            Refusal::new(format!("{path} is a document or an archive, not text. Hand in the code itself."))
        }
        _ => Refusal::new(format!("{path} {refused}.")),
    })?;
    let note = intake::text(&bytes).is_err().then(|| format!("{path} is not UTF-8, so it was converted."));
    Ok(Text { text: format!("{mark}{text}"), note })
}

/// Notes on anything surprising about the choice for an exercise: a name that was not right, other files that could
/// have been meant. `used` are the paths of all files that are graded.
pub(crate) fn notes(
    gathered: &Gatherer<'_>,
    exercise: &str,
    chosen: Option<&Candidate>,
    used: &BTreeSet<Vec<String>>,
) -> Vec<String> {
    let file = format!("{exercise}.rs");
    let renamed = chosen.filter(|chosen| chosen.path.last() != Some(&file));
    let mut notes =
        Vec::from_iter(renamed.map(|chosen| format!("{} is graded as {file}.", display_path(&chosen.path))));
    for other in exact(gathered, exercise).into_iter().chain(near(gathered, exercise)) {
        // The reference solutions are in every checkout.
        let is_reference = gathered.wanted.is_in_chapter(&other.path, "solutions");
        if is_reference || used.contains(&other.path) || chosen.is_some_and(|chosen| is_same(chosen, other)) {
            continue;
        }
        let path = display_path(&other.path);
        if !gathered.is_in_place(&other.path) {
            notes.push(format!("Only what is in the exercises folder counts, so this is not used: {path}"));
        } else if let Some(chosen) = chosen {
            notes.push(format!("{} is graded, and not {path}.", display_path(&chosen.path)));
        }
    }
    notes
}
