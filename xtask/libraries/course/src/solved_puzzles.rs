//! The puzzles that a reader of the served book has solved: `.faultlines/puzzles.json`.
//!
//! A browser keeps them too, but apart for each port. Puzzles are only ever added, so the two are merged by their union.
//! No command can find them out again, so a file that can't be used is left as it is.

use std::collections::BTreeSet;
use std::env;
use std::path::{Path, PathBuf};

use intake::Limit;
use serde::{Deserialize, Serialize};
use system::lock::Lock;
use system::{Failure, files};

use crate::progress::FOLDER;

/// The environment variable that names another file. Tests that solve puzzles in a real checkout set it.
pub const FILE_ENV: &str = "FAULTLINES_PUZZLES";

const SCHEMA: &str = "faultlines/puzzles/v1";

/// All puzzles of the course take a few kB.
const LIMIT: Limit = Limit { what: "a record of solved puzzles", size_mib: 1 };

#[derive(Serialize, Deserialize)]
struct Stored {
    schema: String,
    /// Each as `ID/NAME`. Those that this version of the course does not have are kept too.
    solved: BTreeSet<String>,
}

/// The file of solved puzzles.
#[derive(Debug)]
pub struct SolvedPuzzles {
    path: PathBuf,
}

impl SolvedPuzzles {
    /// The file of the checkout in `root`.
    pub fn of(root: &Path) -> SolvedPuzzles {
        let named = env::var_os(FILE_ENV).filter(|path| !path.is_empty());
        SolvedPuzzles { path: named.map_or_else(|| root.join(FOLDER).join("puzzles.json"), PathBuf::from) }
    }

    /// The puzzles, each as `ID/NAME`. There are none if the file is missing.
    ///
    /// # Errors
    /// If the file is unreadable, damaged, or of another version.
    pub fn load(&self) -> Result<BTreeSet<String>, Failure> {
        #[derive(Deserialize)]
        struct Header {
            schema: String,
        }
        const REPAIR: &str = "Repair or delete the file, and reload the page.";
        let text = match intake::read(&self.path, LIMIT) {
            Ok(text) => text,
            Err(refused) if refused.is_missing() => return Ok(BTreeSet::new()),
            Err(intake::Refused::Zipped | intake::Refused::NotUtf8 { .. }) => {
                return Err(self.failure("is damaged", REPAIR));
            }
            Err(refused) => return Err(self.failure(&refused.to_string(), REPAIR)),
        };
        let damaged = |error| self.failure(&format!("is damaged: {error}"), REPAIR);
        if serde_json::from_str::<Header>(&text).map_err(damaged)?.schema != SCHEMA {
            let advice = "Update the course, or move the file away, and reload the page.";
            return Err(self.failure("was written by another version of the course", advice));
        }
        Ok(serde_json::from_str::<Stored>(&text).map_err(damaged)?.solved)
    }

    /// Adds puzzles. The file is locked and read again, so that two books lose nothing of each other.
    ///
    /// # Errors
    /// Those of [`SolvedPuzzles::load`], or if the file can't be written. It is then unchanged.
    pub fn add(&self, puzzles: BTreeSet<String>) -> Result<(), Failure> {
        let _alone = Lock::take(&self.path.with_extension("lock"), || {});
        let mut solved = self.load()?;
        if puzzles.is_subset(&solved) {
            return Ok(());
        }
        solved.extend(puzzles);
        let stored = Stored { schema: SCHEMA.to_owned(), solved };
        let json = serde_json::to_string_pretty(&stored).expect("it has only strings") + "\n";
        if json.len() as u64 > LIMIT.bytes() {
            return Err(self.failure("would become too large", "Clear the browser's data for this address."));
        }
        files::write_through(&self.path, json.as_bytes()).map_err(|error| {
            let advice = "Make sure that its folder is writable and the disk not full, and reload the page.";
            self.failure(&format!("can't be written: {error}"), advice)
        })
    }

    fn failure(&self, problem: &str, advice: &str) -> Failure {
        let path = self.path.display();
        Failure::new(format!("{path} {problem}. For now, only your browser keeps the puzzles that you solve. {advice}"))
    }
}
