//! The [failing runs](report::found) of the learner's own code: `.faultlines/found/ID.jsonl`.
//!
//! They are not part of the progress, because `reset` and `solution --take` must not forget them: both keep a copy of
//! the learner's file, which has the same bugs when it comes back.

use std::path::{Path, PathBuf};

use intake::Refused;
use report::found::{self, FoundRun, Rerun};
use system::files;
use system::lock::Lock;

use crate::progress::{FOLDER, Sources};
use crate::{Context, checkout};

/// The found runs of one exercise, for its source as it was when this was made.
#[derive(Clone, Debug)]
pub struct FoundRuns {
    root: PathBuf,
    path: PathBuf,
    source: String,
}

impl FoundRuns {
    /// Those of the exercise `id`, for its source as it is now.
    pub fn of(context: &Context, id: &str) -> Self {
        FoundRuns::of_source(&context.root, id, Sources::one(&context.root, &context.course, id))
    }

    /// Those of the exercise `id` in the course at `root`. `source` is the fingerprint of its source.
    pub fn of_source(root: &Path, id: &str, source: String) -> Self {
        FoundRuns { root: root.to_owned(), path: root.join(FOLDER).join("found").join(format!("{id}.jsonl")), source }
    }

    /// The fingerprint of the source.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// The options with which a grading program makes the runs too.
    pub fn options(&self) -> Vec<String> {
        if !self.path.exists() {
            return Vec::new();
        }
        vec!["--found".to_owned(), format!("{}={}", self.source, self.path.display())]
    }

    /// The runs that a check makes now.
    pub fn due(&self) -> Vec<FoundRun> {
        let runs = self.read().unwrap_or_default().into_iter().flatten();
        runs.filter(|run| run.is_due(&self.source)).collect()
    }

    /// Records that the source fails in each of the `failed` runs, and passes the `fixed` ones. Returns a note if the
    /// file was damaged, or can't be used.
    pub fn record(&self, failed: &[(String, Rerun)], fixed: &[FoundRun]) -> Option<String> {
        let is_intact = || self.read().is_ok_and(|lines| lines.iter().all(Option::is_some));
        if failed.is_empty() && fixed.is_empty() && is_intact() {
            return None;
        }
        let _alone = Lock::take(&self.root.join(FOLDER).join("found.lock"), || {});
        let name = checkout::relative(&self.root, &self.path);
        let lines = match self.read() {
            Ok(lines) => lines,
            Err(refused) => {
                return Some(format!("Bugs that were found earlier are not checked, because {name} {refused}."));
            }
        };
        let was_damaged = lines.contains(&None);
        let mut runs = Vec::from_iter(lines.into_iter().flatten());
        // A run that another command has changed meanwhile has failed again, and is not equal any more.
        runs.iter_mut().filter(|run| fixed.contains(run)).for_each(|run| run.is_fixed = true);
        failed.iter().for_each(|(check, rerun)| self.add(&mut runs, check, rerun));
        let text = String::from_iter(runs.iter().map(FoundRun::to_line));
        if let Err(error) = files::write_through(&self.path, text.as_bytes()) {
            return Some(format!("The next check may miss a bug, because {name} can't be written ({error})."));
        }
        was_damaged.then(|| {
            format!("{name} was damaged, so a bug that was found earlier may be missing. Look again with `--deep`.")
        })
    }

    fn add(&self, runs: &mut Vec<FoundRun>, check: &str, rerun: &Rerun) {
        let known = runs.iter().position(|run| run.check == check && run.rerun == *rerun);
        let index = known.unwrap_or_else(|| {
            let rerun = rerun.clone();
            runs.push(FoundRun { check: check.to_owned(), rerun, failed_sources: [].into(), is_fixed: false });
            runs.len() - 1
        });
        runs[index].failed_sources.insert(self.source.clone());
        runs[index].is_fixed = false;
    }

    /// The run in each line; `None` for one that is damaged. An error means that the file may be intact.
    fn read(&self) -> Result<Vec<Option<FoundRun>>, Refused> {
        if !self.path.exists() {
            return Ok(Vec::new());
        }
        match intake::read(&self.path, intake::FOUND_RUNS) {
            Ok(text) => Ok(found::parse(&text).collect()),
            Err(refused @ Refused::Unreadable(_)) => Err(refused),
            Err(_) => Ok(vec![None]),
        }
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    fn runs(scratch: &Scratch, source: &str) -> FoundRuns {
        FoundRuns::of_source(&scratch.0, "first", source.to_owned())
    }

    fn failure(seed: u64) -> [(String, Rerun); 1] {
        [("it_works".to_owned(), Rerun::Check { seed, deep: false })]
    }

    #[test]
    fn a_run_is_due_until_it_is_fixed_and_again_if_the_old_code_comes_back() {
        let scratch = Scratch::new("found-fixed");
        let [old, new] = ["old", "new"].map(|source| runs(&scratch, source));
        assert_eq!(old.options(), [""; 0]);
        assert_eq!([old.record(&failure(7), &[]), old.record(&failure(7), &[])], [None, None]);
        assert_eq!(new.due().len(), 1);
        new.record(&[], &new.due());
        assert_eq!((new.due().len(), old.due().len()), (0, 1));
    }

    #[test]
    fn commands_at_the_same_time_lose_no_run() {
        let scratch = Scratch::new("found-together");
        let found = &runs(&scratch, "old");
        std::thread::scope(|scope| {
            (0..8).for_each(|seed| drop(scope.spawn(move || found.record(&failure(seed), &[]))))
        });
        assert_eq!(found.due().len(), 8);
    }

    #[test]
    fn a_slow_pass_does_not_drop_a_run_that_newer_code_has_failed_meanwhile() {
        let scratch = Scratch::new("found-overtaken");
        runs(&scratch, "old").record(&failure(7), &[]);
        let slow = runs(&scratch, "fixed");
        let due = slow.due();
        runs(&scratch, "newer").record(&failure(7), &[]);
        slow.record(&[], &due);
        assert_eq!(runs(&scratch, "newest").due().len(), 1);
    }

    #[test]
    fn a_damaged_file_is_reported_once_and_keeps_its_intact_lines() {
        let scratch = Scratch::new("found-damaged");
        let found = runs(&scratch, "old");
        found.record(&failure(7), &[]);
        std::fs::write(&found.path, std::fs::read_to_string(&found.path).unwrap() + "{\"che").unwrap();
        assert!(found.record(&[], &[]).is_some_and(|note| note.contains("was damaged")));
        assert_eq!((found.record(&[], &[]), found.due().len()), (None, 1));
        std::fs::write(&found.path, [0, 159, 146, 150, 0, 0, 1]).unwrap();
        assert!(found.record(&failure(8), &[]).is_some_and(|note| note.contains("was damaged")));
        assert_eq!(found.due().len(), 1);
    }

    #[test]
    fn a_run_that_cannot_be_stored_gets_a_note() {
        let scratch = Scratch::new("found-unwritable");
        scratch.write(FOLDER, "a file where the folder should be");
        let found = runs(&scratch, "old");
        assert_eq!(found.record(&[], &[]), None);
        assert!(found.record(&failure(7), &[]).is_some_and(|note| note.contains("can't be written")));
    }
}
