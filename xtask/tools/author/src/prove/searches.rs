//! Pins which searches cover every run of each solution, and why the others do not.
//!
//! A search that stops early still passes, so nothing else would notice that a change has made it weaker. The checks of
//! a solution report the [gaps](report::coverage::Gap) of their searches while `prove` runs them anyway, and these are
//! compared with [`FILE`]. If `FAULTLINES_RECORD` is set, they are written to it instead.

use std::collections::BTreeMap;
use std::{fs, io};

use course::Context;
use report::CheckResult;
use report::coverage::Searched;
use supervise::Outcome;
use system::{Failure, files};

use super::SpecimenResult;
use super::specimen::{Collection, Kind};

/// The record. It is outside the folders of the exercises, so that a copy made by `new` begins without one.
const FILE: &str = "xtask/tools/author/src/prove/searches.txt";

const HEADER: &str = "\
# The searches of each solution, as `EXERCISE CHECK SEARCH: GAPS`. A search without gaps is `complete`.
# docs/search.md explains the gaps.
# `cargo --config \"env.FAULTLINES_RECORD='1'\" xtask prove ID` writes the lines of an exercise.
";

/// The gaps of each search, by the search's exercise and then by its check and name.
type Record = BTreeMap<String, BTreeMap<String, String>>;

/// How the searches of an exercise's solution differ from the record.
///
/// # Errors
/// If the record can't be read or written.
pub fn problems(
    context: &Context,
    collection: &Collection<'_>,
    results: &BTreeMap<String, SpecimenResult>,
) -> Result<Vec<String>, Failure> {
    let solution = collection.specimens.iter().find(|specimen| specimen.kind == Kind::Solution);
    let Some(SpecimenResult::Graded(outcomes)) = solution.and_then(|it| results.get(&it.guest.name)) else {
        return Ok(Vec::new());
    };
    // Searches run only with the first seed.
    outcomes.first().map_or(Ok(Vec::new()), |(_, it)| compare_or_record(context, &collection.exercise.id, it))
}

/// How the searches in this outcome of a solution differ from the record.
///
/// # Errors
/// If the record can't be read or written.
pub fn compare_or_record(context: &Context, exercise: &str, outcome: &Outcome) -> Result<Vec<String>, Failure> {
    // A check that fails reports no searches, and its failure is the problem.
    if !outcome.checks.iter().all(CheckResult::holds) {
        return Ok(Vec::new());
    }
    let path = context.root.join(FILE);
    let text = match fs::read_to_string(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
        read => read.map_err(|error| Failure::new(format!("{FILE} can't be read: {error}.")))?,
    };
    let mut record = parse(&text).map_err(Failure::new)?;
    if std::env::var_os("FAULTLINES_RECORD").is_none() {
        return Ok(differences(&record, exercise, &outcome.searches));
    }
    record.insert(exercise.to_owned(), entries(&outcome.searches));
    files::write_if_changed(&path, &text_of(&record)).map_err(|error| files::cannot_write(&path, &error))?;
    Ok(Vec::new())
}

fn entries(searches: &[Searched]) -> BTreeMap<String, String> {
    let entry = |Searched { check, search, gaps, .. }: &Searched| {
        let gaps: Vec<&str> = gaps.iter().map(|gap| gap.as_str()).collect();
        (format!("{check} {search}"), if gaps.is_empty() { "complete".to_owned() } else { gaps.join(", ") })
    };
    searches.iter().map(entry).collect()
}

/// A search without a line is not compared, so an instructor's own exercises and searches need none.
fn differences(record: &Record, exercise: &str, searches: &[Searched]) -> Vec<String> {
    let found = entries(searches);
    let difference = |(search, recorded): (&String, &String)| {
        let change = match found.get(search) {
            Some(gaps) if gaps == recorded => return None,
            Some(gaps) => format!("ends as `{gaps}`"),
            None => "was not run".to_owned(),
        };
        Some(format!(
            "the search `{search}` of the solution {change}, but {FILE} has `{recorded}`. If that is intended, run \
             `cargo --config \"env.FAULTLINES_RECORD='1'\" xtask prove {exercise} --specimen solution`"
        ))
    };
    record.get(exercise).into_iter().flatten().filter_map(difference).collect()
}

fn parse(text: &str) -> Result<Record, String> {
    let mut record = Record::new();
    for (number, line) in (1..).zip(text.lines()).filter(|(_, line)| !line.is_empty() && !line.starts_with('#')) {
        let parts = line.split_once(' ').and_then(|(exercise, rest)| Some((exercise, rest.rsplit_once(": ")?)));
        let (exercise, (search, gaps)) = parts.ok_or_else(|| {
            format!("Line {number} of {FILE} is not `EXERCISE CHECK SEARCH: GAPS`. Correct that line.")
        })?;
        record.entry(exercise.to_owned()).or_default().insert(search.to_owned(), gaps.to_owned());
    }
    Ok(record)
}

fn text_of(record: &Record) -> String {
    let mut text = HEADER.to_owned();
    for (exercise, searches) in record {
        text.extend(searches.iter().map(|(search, gaps)| format!("{exercise} {search}: {gaps}\n")));
    }
    text
}

#[cfg(test)]
mod tests {
    use report::coverage::Gap;

    use super::*;

    fn searched(search: &str, gaps: &[Gap]) -> Searched {
        Searched::new("it_ends", search, gaps.iter().copied().collect())
    }

    fn record() -> Record {
        let searches = [searched("late", &[]), searched("B-crashes", &[Gap::Rounds, Gap::States])];
        Record::from([("toy".to_owned(), entries(&searches))])
    }

    #[test]
    fn a_record_survives_being_written_and_read() {
        let text = text_of(&record());
        assert!(text.ends_with("toy it_ends B-crashes: situations, rounds\ntoy it_ends late: complete\n"), "{text}");
        assert_eq!(parse(&text), Ok(record()));
        assert!(parse("# a comment\ntoy it_ends").is_err_and(|why| why.starts_with("Line 2 of ")));
    }

    #[test]
    fn a_search_that_ends_otherwise_or_is_gone_is_a_problem() {
        let [gone, changed] = &differences(&record(), "toy", &[searched("late", &[Gap::HandlerCalls])])[..] else {
            panic!("both searches differ")
        };
        assert!(gone.contains("`it_ends B-crashes` of the solution was not run"), "{gone}");
        assert!(changed.contains("ends as `handler_calls`") && changed.contains("has `complete`"), "{changed}");
    }

    #[test]
    fn a_search_or_an_exercise_without_a_line_is_no_problem() {
        let searches = [
            searched("late", &[]),
            searched("B-crashes", &[Gap::States, Gap::Rounds]),
            searched("C-own", &[Gap::Rounds]),
        ];
        assert_eq!(differences(&record(), "toy", &searches), [""; 0]);
        assert_eq!(differences(&record(), "own", &searches[2..]), [""; 0]);
    }
}
