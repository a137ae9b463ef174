//! Which exercises have been saved.
//!
//! The files are read again and again. The system could report changes instead, but it is silent on Windows drives
//! under WSL, on Docker's mounts and on network drives, and it does not say that it is. A few small files are cheap to
//! read everywhere.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;

use crate::source::Unit;
use crate::{progress, submission};

/// How often the current exercise is polled, in milliseconds.
pub const POLL_MS: u64 = 20;

/// How often all other exercises are polled, in milliseconds.
const POLL_ALL_MS: u64 = 500;

/// The files of all exercises, as they were seen last.
#[derive(Debug)]
pub struct Saves {
    exercises: Vec<Watched>,
    polled_all_ms: u64,
}

/// Where the code of an exercise is.
#[derive(Debug)]
struct Watched {
    units: Vec<Unit>,
    /// Finding them takes too long for every poll, so it is done after each change.
    helpers: Vec<PathBuf>,
    stamp: u64,
}

impl Watched {
    fn now(units: Vec<Unit>) -> Self {
        // Stamped before the helpers are looked for, so that a save in between is not missed.
        let own = stamp(own_files(&units));
        let helpers = Vec::from_iter(units.iter().flat_map(submission::helper_files));
        Watched { stamp: own ^ stamp(helpers.iter().cloned()), units, helpers }
    }

    fn has_changed(&self) -> bool {
        self.stamp != stamp(own_files(&self.units)) ^ stamp(self.helpers.iter().cloned())
    }
}

impl Saves {
    /// Watches these exercises from now on. Each comes with the source folder of its chapter.
    pub fn of(exercises: impl Iterator<Item = (PathBuf, String)>) -> Self {
        Saves::of_units(exercises.map(|(folder, name)| vec![Unit::in_folder(&folder, &name)]))
    }

    /// Watches exercises from now on. Each comes with its own unit, or with those of its layers.
    pub fn of_units(exercises: impl Iterator<Item = Vec<Unit>>) -> Self {
        Saves { exercises: exercises.map(Watched::now).collect(), polled_all_ms: 0 }
    }

    /// The indices of the exercises that were saved since they were last polled. The one `at_hand` is always polled.
    pub fn poll(&mut self, at_hand: usize, now_ms: u64) -> Vec<usize> {
        let mut saved: Vec<usize> = self.has_changed(at_hand).then_some(at_hand).into_iter().collect();
        // Files that change together are reported together.
        if !saved.is_empty() || now_ms >= self.polled_all_ms + POLL_ALL_MS {
            self.polled_all_ms = now_ms;
            let others = (0..self.exercises.len()).filter(|index| *index != at_hand);
            // The save of a layer counts for that layer, unless the exercise that runs it is at hand.
            let is_saved = |index: &usize| self.has_changed(*index) && self.exercises[*index].units.len() == 1;
            saved.extend(others.filter(is_saved));
            // A layer may have been saved after the exercise at hand was read, and before the layer itself was.
            if !saved.is_empty() && !saved.contains(&at_hand) && self.has_changed(at_hand) {
                saved.insert(0, at_hand);
            }
        }
        saved
    }

    fn has_changed(&mut self, index: usize) -> bool {
        let watched = &mut self.exercises[index];
        let has_changed = watched.has_changed();
        if has_changed {
            *watched = Watched::now(std::mem::take(&mut watched.units));
        }
        has_changed
    }
}

fn own_files(units: &[Unit]) -> impl Iterator<Item = PathBuf> {
    units.iter().flat_map(|unit| progress::files_of(&unit.file.with_file_name(""), &unit.name))
}

/// A number that changes with every save of one of these files. Dates alone would not do: some drives round them to two
/// seconds.
fn stamp(files: impl Iterator<Item = PathBuf>) -> u64 {
    let mut hasher = DefaultHasher::new();
    for file in files {
        (&file, fs::read(&file).ok(), fs::metadata(&file).and_then(|data| data.modified()).ok()).hash(&mut hasher);
    }
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    fn saves(scratch: &Scratch) -> Saves {
        scratch.write("first.rs", "one");
        scratch.write("second.rs", "one");
        Saves::of(["first", "second"].into_iter().map(|id| (scratch.0.clone(), id.to_owned())))
    }

    #[test]
    fn the_save_of_a_helper_counts_once_the_exercise_uses_it() {
        let scratch = Scratch::new("saves-helpers");
        let mut saves = saves(&scratch);
        scratch.write("util.rs", "one");
        assert_eq!(saves.poll(0, 0), [0; 0]);
        for (path, text) in [("first.rs", "use crate::util;"), ("util.rs", "two")] {
            scratch.write(path, text);
            assert_eq!([saves.poll(0, 0), saves.poll(0, 0)], [vec![0], vec![]]);
        }
    }

    #[test]
    fn the_file_and_its_folder_belong_to_the_exercise_and_nothing_else() {
        let scratch = Scratch::new("saves-files");
        let mut saves = saves(&scratch);
        for path in [
            "first.rs~",
            ".first.rs.swp",
            "first/.part.rs.swx",
            "first/4913",
            "first/Thumbs.db",
            "lib.rs",
            "first_two.rs",
        ] {
            scratch.write(path, "two");
            assert!(saves.poll(0, 0).is_empty(), "{path}");
        }
        for path in ["first.rs", "first/mod.rs", "first/deep/part.rs"] {
            scratch.write(path, "two");
            assert_eq!(saves.poll(0, 0), [0], "{path}");
        }
    }

    #[test]
    fn the_save_of_a_layer_counts_for_the_exercise_that_runs_it_only_if_that_is_at_hand() {
        let scratch = Scratch::new("saves-layers");
        let [first, second] = [0, 1].map(|index| saves(&scratch).exercises[index].units.clone());
        let mut saves = Saves::of_units([first.clone(), second.clone(), [first, second].concat()].into_iter());
        scratch.write("first.rs", "two");
        assert_eq!(saves.poll(2, 0), [2, 0]);
        scratch.write("first.rs", "three");
        assert_eq!(saves.poll(1, POLL_ALL_MS), [0]);
    }

    #[test]
    fn a_save_is_noticed_also_when_size_and_date_stay() {
        let scratch = Scratch::new("saves-dates");
        let mut saves = saves(&scratch);
        let path = scratch.0.join("first.rs");
        let date = fs::metadata(&path).unwrap().modified().unwrap();
        fs::write(&path, "two").unwrap();
        fs::File::options().write(true).open(&path).unwrap().set_modified(date).unwrap();
        assert_eq!(saves.poll(0, 0), [0]);
    }

    #[test]
    fn another_exercise_is_noticed_a_little_later_and_once() {
        let scratch = Scratch::new("saves-others");
        let mut saves = saves(&scratch);
        scratch.write("second.rs", "two");
        assert_eq!([0, 1, 2].map(|step| saves.poll(0, step * POLL_ALL_MS)), [vec![], vec![1], vec![]]);
    }
}
