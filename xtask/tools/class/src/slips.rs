//! Where in a student's code a result points, and which lost points have one cause.
//!
//! One wrong index can cause a panic in every check and cost all points of an exercise. That is one slip and not forty
//! mistakes. The checks can't say what the code would have earned without it. So the slip is shown to the instructor,
//! who can.

use std::collections::BTreeMap;

use report::{CheckResult, CheckStatus};

use crate::model::{Graded, Mark, sum};
use crate::plain;

/// A line of a source file, as a panic or the compiler names it. A student can make it say anything.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Location<'a> {
    /// The path of the file: `raft.rs`.
    pub file: &'a str,
    /// The line, counted from 1.
    pub line: usize,
}

impl<'a> Location<'a> {
    /// Reads `raft.rs:42:7`.
    fn parse(text: &'a str) -> Option<Self> {
        let (rest, column) = text.trim().rsplit_once(':')?;
        let (file, line) = rest.rsplit_once(':')?;
        column.parse::<usize>().ok().and(line.parse().ok()).map(|line| Location { file, line })
    }

    /// Where a check has panicked, or has reached a `todo!()`.
    pub fn of_panic(check: &'a CheckResult) -> Option<Self> {
        check.panic()?.place.as_ref().map(|place| Location { file: &place.file, line: place.line })
    }

    /// The errors among the compiler's messages, each with its first line. Warnings and notes point at lines too.
    pub fn of_errors(compiler: &'a str) -> Vec<(Self, &'a str)> {
        let lines = compiler.lines().zip(compiler.lines().skip(1).chain([""]));
        let located = |(heading, next): (&'a str, &'a str)| {
            // Stored results of 0.9.0 and earlier name the place of `unsafe` in this way.
            let location = match heading.strip_prefix("error: `unsafe` in line ") {
                Some(rest) => {
                    rest.split_once(" of ").and_then(|(line, file)| Some(Location { file, line: line.parse().ok()? }))
                }
                None => Location::parse(next.trim_start().strip_prefix("--> ")?),
            };
            Some((location?, heading))
        };
        lines.filter(|(heading, _)| heading.starts_with("error")).filter_map(located).collect()
    }
}

/// Two or more checks of an exercise that lose their points to a panic in the same line.
#[derive(Clone, Debug, PartialEq)]
pub struct Slip<'a> {
    /// Where it panics.
    pub location: Location<'a>,
    /// The results that cost the points; those with the usual seed first.
    pub checks: Vec<&'a CheckResult>,
    /// What those checks are worth together.
    pub cost: f64,
    /// The mark of the exercise.
    pub mark: &'a Mark,
}

impl Slip<'_> {
    /// The slip in words: `One panic, in line 42 of raft.rs, stops 12 of 12 checks and costs 40 of 40 points.`
    pub fn describe(&self) -> String {
        let file: String = plain::line(self.location.file).chars().take(200).collect();
        format!(
            "One panic, in line {} of {file}, stops {} of {} checks and costs {} of {} points.",
            self.location.line,
            self.checks.len(),
            self.mark.checks.len(),
            plain::points(self.cost),
            plain::points(self.mark.max_score)
        )
    }
}

/// The slips in an exercise of a submission, in the order of their lines.
pub fn slips<'a>(graded: &'a Graded, mark: &'a Mark) -> Vec<Slip<'a>> {
    let mut worth: BTreeMap<&str, f64> = mark.checks.iter().map(|check| (&*check.name, check.max_score)).collect();
    let runs = std::iter::once(&graded.chapters).chain(graded.hidden.iter().map(|hidden| &hidden.chapters));
    let results = runs.flatten().flat_map(|chapter| &chapter.exercises).filter(|result| result.id == mark.exercise);
    let mut slips: BTreeMap<Location, Slip> = BTreeMap::new();
    for check in results.flat_map(|result| &result.checks).filter(|check| !check.holds()) {
        // A check loses its points once: to the first seed with which it fails.
        let Some(points) = worth.remove(&*check.name) else { continue };
        if let Some(location) = Location::of_panic(check).filter(|_| check.status == CheckStatus::Panicked) {
            let slip = slips.entry(location).or_insert(Slip { location, checks: Vec::new(), cost: 0.0, mark });
            slip.checks.push(check);
            slip.cost = sum([slip.cost, points].into_iter());
        }
    }
    slips.into_values().filter(|slip| slip.checks.len() > 1).collect()
}

/// The slips of a class that have no override yet, the most costly first.
pub fn open(class: &[Graded]) -> Vec<(&Graded, Slip<'_>)> {
    let mut open = Vec::new();
    for graded in class {
        let marks = graded.marks.iter().filter(|mark| mark.overridden.is_none());
        open.extend(marks.flat_map(|mark| slips(graded, mark)).map(|slip| (graded, slip)));
    }
    open.sort_by(|one, other| other.1.cost.total_cmp(&one.1.cost));
    open
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::formats::{fixture, table};
    use crate::model::{ClassReport, Override};

    /// Has the check of that number in `flaky_rpc` panic; they are worth 2, 4 and 6 points.
    fn panic(chapters: &mut [report::ChapterResult], nth: usize, message: &str, (line, column): (usize, usize)) {
        let check = &mut chapters[0].exercises[0].checks[nth];
        let place = Some(report::Place { file: "flaky_rpc.rs".to_owned(), line, column });
        let panic = report::Panic { message: message.to_owned(), place };
        (check.status, check.reason) = (report::CheckStatus::Panicked, Some(report::Reason::Panic(panic)));
    }

    fn slip_texts(graded: &Graded) -> Vec<String> {
        slips(graded, &graded.marks[0]).iter().map(Slip::describe).collect()
    }

    #[test]
    fn panics_in_one_line_are_one_slip_whatever_they_say_and_with_whichever_seed() {
        let mut graded = fixture::submission(fixture::UNLUCKY);
        panic(&mut graded.chapters, 0, "the index is 3", (42, 7));
        panic(&mut graded.hidden[0].chapters, 0, "the index is 3", (42, 7));
        panic(&mut graded.chapters, 1, "a` at flaky_rpc.rs:42:7", (43, 7));
        assert_eq!(slip_texts(&graded), [""; 0], "a check counts once, and a place in the message is no place");
        panic(&mut graded.hidden[1].chapters, 2, "the index is 9", (42, 20));
        assert_eq!(
            slip_texts(&graded),
            ["One panic, in line 42 of flaky_rpc.rs, stops 2 of 3 checks and costs 8 of 12 points."]
        );
    }

    #[test]
    fn the_table_names_a_slip_until_an_override_answers_it() {
        let mut graded = fixture::submission(fixture::UNLUCKY);
        (0..3).for_each(|nth| panic(&mut graded.chapters, nth, "no entry", (42, 7)));
        let mut report = ClassReport::new(None, vec![graded]);
        let text = |report: &ClassReport| table::write(report, system::Paint::plain(), usize::MAX);
        assert!(text(&report).contains("\n@SUM(1+1), flaky_rpc: One panic, in line 42 "), "{}", text(&report));
        report.submissions[0].marks[0].overridden = Some(Override { points: 9.0, reason: "Small.".to_owned() });
        assert!(!text(&report).contains("One panic"), "{}", text(&report));
    }

    #[test]
    fn of_the_compilers_messages_only_errors_point_at_lines() {
        let compiler = "warning: unused\n --> raft.rs:1:1\n\nerror[E0308]: mismatched types\n  --> raft/log.rs:12:9\n   |\n\
             note: defined here\n --> raft.rs:3:1\nerror: aborting\n\nerror: `unsafe` in line 7 of raft.rs";
        let found: Vec<_> = Location::of_errors(compiler).iter().map(|(at, _)| (at.file, at.line)).collect();
        assert_eq!(found, [("raft/log.rs", 12), ("raft.rs", 7)]);
    }
}
