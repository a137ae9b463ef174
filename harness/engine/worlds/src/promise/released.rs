//! Reads `released_runs.txt`, which says how the runs of a released exercise are numbered.
//!
//! A token names a run by its promise, its seed and an index, and a search by its position among those of its promise.
//! Users keep tokens, so these numbers never change. A new scenario needs no entry: its indices follow from its name.
//! The file is for scenarios that were released with other indices.
//!
//! ```text
//! promise a_crash_breaks_no_promise runs 6 cycle 2..6
//!   scenario first_boot step 0 indices 0..2
//!   scenario crashes step 4 indices 2 4
//!   scenario long_lives step 2 indices 3=0 5=1
//!   search three_crashes
//! ```
//!
//! - A normal check has the indices below `runs`. Tokens from deep checks have higher ones. Beyond its end, the `cycle`
//!   repeats: here index 6 belongs to the same scenario as index 2.
//! - A generator gets the index as [`Draw::index`](super::scenario::Draw::index), or the number after `=`. In a range, that
//!   number counts up. Each repetition of the cycle adds `step` to it.
//! - Searches are listed in their order. Those that are not listed come after them.
//!
//! A name that the table does not have is ignored, so a copy of an exercise may rename or remove what it likes.

use std::ops::Range;

/// The scenario that draws the run with an index, and the number that its generator gets.
pub(crate) type RunAt = Box<dyn Fn(u64) -> Option<(&'static str, u64)> + Send + Sync>;

/// The released runs and searches of one promise.
pub struct Released {
    /// How many of these runs a normal check has.
    pub runs: u64,
    /// For an index, the name of the scenario that draws its run, and the number that the generator gets.
    pub run_at: RunAt,
    /// The names of the searches, in their order.
    pub searches: Vec<&'static str>,
}

impl Default for Released {
    fn default() -> Self {
        Released { runs: 0, run_at: Box::new(|_| None), searches: Vec::new() }
    }
}

/// Some consecutive indices of one scenario.
struct IndexRange {
    scenario: &'static str,
    indices: Range<u64>,
    first_number: u64,
    step: u64,
}

impl Released {
    /// The runs and searches that the file lists for this promise.
    ///
    /// # Panics
    ///
    /// If the lines of that promise are damaged.
    pub fn read(file: &'static str, promise: &str) -> Self {
        let is_its_head = |line: &&str| line.split_whitespace().take(2).eq(["promise", promise]);
        let mut lines = file.lines().skip_while(|line| !is_its_head(line));
        let Some(head) = lines.next() else { return Released::default() };
        parse(head, lines.take_while(|line| line.starts_with(' '))).unwrap_or_else(|| {
            panic!("the lines of `{promise}` in released_runs.txt are damaged: restore the file, which is never edited")
        })
    }
}

fn parse(head: &str, lines: impl Iterator<Item = &'static str>) -> Option<Released> {
    let ["promise", _, "runs", runs, "cycle", cycle] = head.split_whitespace().collect::<Vec<_>>()[..] else {
        return None;
    };
    let mut ranges = Vec::new();
    let mut searches = Vec::new();
    for line in lines {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["search", name] => searches.push(name),
            ["scenario", scenario, "step", step, "indices", ref terms @ ..] => {
                for term in terms {
                    ranges.push(parse_index_range(scenario, step.parse().ok()?, term)?);
                }
            }
            _ => return None,
        }
    }
    let cycle = range(cycle)?;
    let run_at = Box::new(move |index| run_at(&ranges, &cycle, index));
    Some(Released { runs: runs.parse().ok()?, run_at, searches })
}

fn parse_index_range(scenario: &'static str, step: u64, term: &str) -> Option<IndexRange> {
    let (indices, first_number) = match term.split_once('=') {
        Some((indices, number)) => (range(indices)?, Some(number.parse().ok()?)),
        None => (range(term)?, None),
    };
    Some(IndexRange { scenario, first_number: first_number.unwrap_or(indices.start), indices, step })
}

/// `2..6`, or `2` for one index.
fn range(text: &str) -> Option<Range<u64>> {
    match text.split_once("..") {
        Some((start, end)) => Some(start.parse().ok()?..end.parse().ok()?),
        None => text.parse().ok().map(|index| index..index + 1),
    }
}

fn run_at(ranges: &[IndexRange], cycle: &Range<u64>, index: u64) -> Option<(&'static str, u64)> {
    let period = cycle.end - cycle.start;
    let repetitions = index.saturating_sub(cycle.start).checked_div(period)?;
    let index = index - repetitions * period;
    let entry = ranges.iter().find(|entry| entry.indices.contains(&index))?;
    let number = entry.first_number + (index - entry.indices.start);
    Some((entry.scenario, number.checked_add(repetitions.checked_mul(entry.step)?)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "# A comment\r\n\
        promise survives runs 6 cycle 2..6\r\n  \
          scenario first_boot step 0 indices 0..2=7\r\n  \
          scenario crashes step 4 indices 2 4\r\n  \
          scenario long_lives step 2 indices 3=0 5=1\r\n  \
          search late\r\n\
        promise survives_more runs 0 cycle 0..0\r\n  \
          search early\r\n";

    #[test]
    fn the_cycle_repeats_and_the_numbers_go_on_counting() {
        let released = Released::read(FILE, "survives");
        let runs = [0, 1, 2, 5, 6, 7, 13].map(|index| (released.run_at)(index).unwrap());
        let boot = "first_boot";
        let crashes = "crashes";
        let lives = "long_lives";
        assert_eq!(runs, [(boot, 7), (boot, 8), (crashes, 2), (lives, 1), (crashes, 6), (lives, 2), (lives, 5)]);
        assert_eq!((released.runs, released.searches), (6, vec!["late"]));
    }

    #[test]
    fn a_promise_may_have_only_searches_or_no_entry() {
        for (promise, searches) in [("survives_more", vec!["early"]), ("renamed", Vec::new())] {
            let released = Released::read(FILE, promise);
            assert_eq!((released.runs, (released.run_at)(0), released.searches), (0, None, searches));
        }
    }

    #[test]
    fn a_damaged_line_is_refused() {
        runtime::panics::assert_panics("the lines of `survives` in released_runs.txt are damaged", || {
            Released::read("promise survives runs 1 cycle 0..1\n  scenario one step 1 indices x\n", "survives");
        });
    }
}
