//! What the name of a file says about it.

use std::collections::BTreeSet;

use course::Course;
pub(crate) use course::submission::is_skipped;

use crate::assignment::Assignment;

/// Folders of a checkout that are the course's own. They hold files with the names of exercises.
const OF_THE_COURSE: [&str; 4] = ["harness", "lessons", "published", "xtask"];

/// Rust files that every package has, and that are nobody's answer.
const OF_A_PACKAGE: [&str; 3] = ["lib.rs", "build.rs", "grade.rs"];

/// Extensions of archives that are read.
pub(crate) const ARCHIVES: [&str; 4] = [".zip", ".tar", ".tar.gz", ".tgz"];

/// Extensions of archives that are not read.
pub(crate) const OTHER_ARCHIVES: [&str; 15] = [
    ".tar.bz2", ".tar.xz", ".tar.zst", ".rar", ".7z", ".gz", ".bz2", ".tbz", ".tbz2", ".xz", ".txz", ".zst", ".tzst",
    ".lz", ".lzma",
];

/// Whether the entry at that path in a submission is silently skipped.
pub(crate) fn is_passed_over(path: &[String]) -> bool {
    // Below `src` any name may be that of a module.
    let mut above_src = path.iter().take_while(|part| *part != "src");
    path.iter().any(|part| is_skipped(part)) || above_src.any(|part| OF_THE_COURSE.contains(&part.as_str()))
}

/// Whether a folder of that name is the `exercises` of a checkout.
pub(crate) fn is_exercises_folder(name: &str) -> bool {
    name.eq_ignore_ascii_case("exercises")
}

/// The extension of an archive's name, if it is among these.
pub(crate) fn ending<'n>(name: &'n str, endings: &[&str]) -> Option<&'n str> {
    let at = |ending: &&str| name.len().checked_sub(ending.len()).filter(|at| *at > 0 && name.is_char_boundary(*at));
    let mut starts = endings.iter().filter_map(|ending| at(ending).map(|at| (&name[at..], ending)));
    starts.find(|(end, ending)| end.eq_ignore_ascii_case(ending)).map(|(end, _)| end)
}

/// The files that are looked for.
pub(crate) struct Wanted {
    /// The exercises that count.
    pub set: BTreeSet<String>,
    /// All exercises of the course. `raft_snapshot.rs` is not a misnamed `raft.rs`, whether it is assigned or not.
    known: Vec<String>,
    /// The folders of chapters, in lower case.
    chapters: BTreeSet<String>,
}

impl Wanted {
    /// The files of the assigned exercises.
    pub(crate) fn set(course: &Course, assignment: &Assignment) -> Wanted {
        let written = assignment.exercises.iter().flat_map(|set| course.written_as(&set.id));
        Wanted { set: written.map(|(_, exercise)| exercise.id.clone()).collect(), ..Wanted::all(course) }
    }

    /// The files of every exercise of the course.
    pub(crate) fn all(course: &Course) -> Wanted {
        let exercises = course.chapters.iter().flat_map(|chapter| &chapter.exercises);
        let known: Vec<String> = exercises.filter(|it| it.has_a_file()).map(|it| it.id.clone()).collect();
        let chapters = course.chapters.iter().map(|chapter| chapter.dir.to_lowercase()).collect();
        Wanted { set: known.iter().cloned().collect(), known, chapters }
    }

    /// The assigned exercise whose file has that name. Case is ignored, as it is on the learner's Mac or Windows.
    pub(crate) fn exercise(&self, name: &str) -> Option<&str> {
        self.set.get(name.to_lowercase().strip_suffix(".rs")?).map(String::as_str)
    }

    /// The exercise of the course whose id is in that name as whole words, the longest if there are several:
    /// `raft (1).rs`, `smith_12_raft.rs`, `raft.txt`, `LamportClock.rs`.
    pub(crate) fn named_in(&self, name: &str) -> Option<&str> {
        let lower = name.to_lowercase();
        let words: Vec<&str> = lower.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()).collect();
        let is_in = |id: &&String| {
            let id: String = id.chars().filter(|c| c.is_alphabetic()).collect();
            (0..words.len()).any(|first| {
                let mut rest = words[first..].iter().scan(id.as_str(), |rest, word| {
                    *rest = rest.strip_prefix(word)?;
                    Some(*rest)
                });
                rest.any(str::is_empty)
            })
        };
        self.known.iter().filter(is_in).max_by_key(|id| id.len()).map(String::as_str)
    }

    /// Whether a file of that name is Rust that may be an answer, but names no exercise.
    pub(crate) fn is_unnamed(&self, name: &str) -> bool {
        ending(name, &[".rs"]).is_some() && !OF_A_PACKAGE.contains(&name) && self.named_in(name).is_none()
    }

    /// Whether that is the folder of a chapter.
    pub(crate) fn is_chapter(&self, name: &str) -> bool {
        self.chapters.contains(&name.to_lowercase())
    }

    /// Whether that path leads through a chapter in the folder `parent`.
    pub(crate) fn is_in_chapter(&self, path: &[String], parent: &str) -> bool {
        path.windows(2).any(|pair| pair[0].eq_ignore_ascii_case(parent) && self.is_chapter(&pair[1]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endings_of_archives_are_told_from_names() {
        assert_eq!(ending("a.zip", &ARCHIVES), Some(".zip"));
        assert_eq!(ending("a.b.TAR.gz", &ARCHIVES), Some(".TAR.gz"));
        assert_eq!(ending("ä.tgz", &ARCHIVES), Some(".tgz"));
        for name in [".zip", "zip", "", "a.zip.d", "a.gz", "äzip"] {
            assert_eq!(ending(name, &ARCHIVES), None, "{name}");
        }
    }

    #[test]
    fn an_exercise_is_named_by_whole_words_and_the_longest_name_wins() {
        let known = ["raft", "raft_snapshot"].map(str::to_owned).to_vec();
        let wanted = Wanted { set: BTreeSet::new(), known, chapters: BTreeSet::new() };
        for near in ["raft (1).rs", "raft2.rs", "raft.rs.txt", "smith_12_raft.rs", "Raft_final.rs", "raft"] {
            assert_eq!(wanted.named_in(near), Some("raft"), "{near}");
        }
        for near in ["raft_snapshot.rs", "RaftSnapshot.rs", "raft-snapshot_final.rs"] {
            assert_eq!(wanted.named_in(near), Some("raft_snapshot"), "{near}");
        }
        for other in ["aircraft.rs", "draft.rs", "rafts.rs", "mod.rs", ""] {
            assert_eq!(wanted.named_in(other), None, "{other}");
        }
    }
}
