//! Merges results from several machines into what one run would have produced.
//!
//! Two kinds of results are merged. One is the shares of one class, each of which must be there exactly once. The other
//! is whole classes (the sections of a course) with different people in them. Results that can't have come from one run
//! are refused, because a grade that depends on which folder was named first can't be defended.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use system::Failure;

use crate::assignment::Plan;
use crate::model::NotGraded;
use crate::store::{Header, Results};
use crate::work::CompleteSubmission;

/// Merged results.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Merged {
    /// See [`Header::plan`].
    pub plan: Plan,
    /// The submissions that are fully graded, in the order of names.
    pub class: Vec<CompleteSubmission>,
    /// The submissions that are not fully graded, in the order of names.
    pub ungraded: Vec<NotGraded>,
    /// Shares that were not given: `3/7`.
    pub missing_shares: Vec<String>,
    /// Files that could not be used, and why.
    pub notes: Vec<String>,
}

/// Joins results, each with the path that it was read from.
///
/// # Errors
/// If they can't have come from one run. The error says what doesn't fit and where it is.
pub fn merge(inputs: Vec<(PathBuf, Results)>) -> Result<Merged, Failure> {
    check_one_assignment(&inputs)?;
    let headers: Vec<(&PathBuf, &Header)> = inputs.iter().map(|(path, results)| (path, &results.header)).collect();
    let Some((first, rest)) = headers.split_first() else { return Ok(Merged::default()) };
    rest.iter().try_for_each(|other| check_compatible(*first, *other))?;
    let missing_shares = missing_shares(&headers)?;
    let mut merged = Merged { plan: first.1.plan.clone(), missing_shares, ..Merged::default() };
    let mut people: BTreeMap<String, (PathBuf, Option<CompleteSubmission>)> = BTreeMap::new();
    let mut reasons: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (path, mut results) in inputs {
        merged.notes.append(&mut results.notes);
        let (wholes, others) = results.split_complete();
        let wholes = wholes.into_iter().map(|whole| (whole.name.clone(), Some(whole)));
        let others = others.into_iter().map(|other| {
            reasons.entry(other.name.clone()).or_default().extend(other.reasons);
            (other.name, None)
        });
        for (name, whole) in wholes.chain(others) {
            match people.get_mut(&name) {
                None => drop(people.insert(name, (path.clone(), whole))),
                Some((earlier_path, earlier)) => {
                    check_same_submission(&name, (earlier_path, earlier.as_ref()), (&path, whole.as_ref()))?;
                    if earlier.is_none() {
                        *earlier = whole;
                    }
                }
            }
        }
    }
    for (name, (_, whole)) in people {
        match whole {
            Some(whole) => merged.class.push(whole),
            None => {
                let reasons = reasons.remove(&name).unwrap_or_default();
                merged.ungraded.push(NotGraded { name, reasons });
            }
        }
    }
    Ok(merged)
}

/// Applies an assignment that was changed after grading to these results. `seeds` is its fingerprint.
///
/// # Errors
/// If the change needs verdicts that they don't have.
pub fn replan(inputs: &mut [(PathBuf, Results)], plan: &Plan, seeds: &str) -> Result<(), Failure> {
    for (path, Results { header, .. }) in inputs {
        let other = if !header.exercises.iter().eq(plan.exercises.iter().map(|set| &set.id)) {
            "other exercises"
        } else if !plan.has_the_stages_of(&header.plan) {
            "other stages (`up_to`)"
        } else if header.identity.assignment != seeds {
            "other hidden seeds"
        } else {
            header.plan = plan.for_verdicts_of(&header.plan);
            continue;
        };
        return Err(Failure::new(format!(
            "{} was graded with {other} than this assignment has.\n\nTitle, points and late penalty can change without grading \
             again. For this change, grade the class again.",
            path.display()
        )));
    }
    Ok(())
}

/// Checks that all results are about the same exercises and stages. Otherwise they are those of different weeks, which
/// no new grading would make fit.
///
/// # Errors
/// If they are not.
pub(crate) fn check_one_assignment(inputs: &[(PathBuf, Results)]) -> Result<(), Failure> {
    let Some(((first, Results { header, .. }), rest)) = inputs.split_first() else { return Ok(()) };
    let is_alike = |other: &Header| other.exercises == header.exercises && other.plan.has_the_stages_of(&header.plan);
    match rest.iter().find(|(_, results)| !is_alike(&results.header)) {
        None => Ok(()),
        Some((other, _)) => Err(Failure::new(format!(
            "{} was graded with {ANOTHER_ASSIGNMENT} than {}: it has other exercises or stages.\n\n{NO_TOTALS}",
            other.display(),
            first.display()
        ))),
    }
}

const NO_TOTALS: &str = "`merge` joins the shares or sections of one assignment. It does not add up a term: merge each \
    assignment on its own with --gradebook FILE, and let your platform's grade book compute the totals \
    (docs/grading/platforms.md).";

/// Checks that two results were graded in the same way.
fn check_compatible(one: (&PathBuf, &Header), other: (&PathBuf, &Header)) -> Result<(), Failure> {
    let mut differences = other.1.identity.differences(&one.1.identity);
    if one.1.plan != other.1.plan && !differences.contains(&ANOTHER_ASSIGNMENT) {
        differences.push(ANOTHER_ASSIGNMENT);
    }
    if !differences.is_empty() {
        let advice = if one.1.plan.title == other.1.plan.title {
            "Grade one of them again as the other was graded.".to_owned()
        } else {
            format!("{NO_TOTALS} If both are the same assignment, name its file after --assignment.")
        };
        return Err(Failure::new(format!(
            "{} was graded with {} than {}.\n\n{advice}",
            other.0.display(),
            differences.join(" and "),
            one.0.display()
        )));
    }
    let describe_share =
        |header: &Header| header.partition.map_or("all of a class".to_owned(), |share| format!("share {share}"));
    let of = |header: &Header| header.partition.map(|share| share.of());
    if of(one.1) != of(other.1) {
        return Err(Failure::new(format!(
            "{} is {} and {} is {}, which can't be joined.\n\nGive all shares of one division, or whole classes only.",
            one.0.display(),
            describe_share(one.1),
            other.0.display(),
            describe_share(other.1)
        )));
    }
    if one.1.partition.is_some() && one.1.class != other.1.class {
        return Err(different_class_error(one, other));
    }
    Ok(())
}

const ANOTHER_ASSIGNMENT: &str = "another assignment";

/// The error for shares of different classes. Two machines that saw different folders may both have left a student to
/// the other machine.
fn different_class_error(one: (&PathBuf, &Header), other: (&PathBuf, &Header)) -> Failure {
    let beyond = |this: &Header, that: &Header| {
        let theirs: BTreeSet<&String> = that.class.iter().collect();
        this.class.iter().find(|name| !theirs.contains(name)).cloned()
    };
    let example = match (beyond(one.1, other.1), beyond(other.1, one.1)) {
        (Some(name), _) => format!("`{name}` was handed in only where {} was graded", one.0.display()),
        (None, Some(name)) => format!("`{name}` was handed in only where {} was graded", other.0.display()),
        (None, None) => "their names are in another order".to_owned(),
    };
    Failure::new(format!(
        "{} and {} are shares of different classes: {example}.\n\nGrade all shares of the same folder of submissions; with \
         --resume that is quick for those who are graded already.",
        one.0.display(),
        other.0.display()
    ))
}

/// The shares that are not there.
fn missing_shares(headers: &[(&PathBuf, &Header)]) -> Result<Vec<String>, Failure> {
    let mut given = BTreeMap::new();
    let mut of = 0;
    for (path, header) in headers {
        let Some(partition) = header.partition else { continue };
        of = partition.of();
        if let Some(earlier) = given.insert(partition.share(), path) {
            return Err(Failure::new(format!(
                "Share {partition} is there twice: {} and {}.\n\nName each share once.",
                earlier.display(),
                path.display()
            )));
        }
    }
    Ok((1..=of).filter(|share| !given.contains_key(share)).map(|share| format!("{share}/{of}")).collect())
}

/// Checks that two submissions with the same name are the same submission.
fn check_same_submission(
    name: &str,
    one: (&PathBuf, Option<&CompleteSubmission>),
    other: (&PathBuf, Option<&CompleteSubmission>),
) -> Result<(), Failure> {
    let (Some(first), Some(second)) = (one.1, other.1) else { return Ok(()) };
    let sources = |whole: &CompleteSubmission| whole.parts.iter().map(|part| part.source.clone()).collect::<Vec<_>>();
    let what = if sources(first) != sources(second) {
        "Two different submissions are called"
    } else if without_times(first) != without_times(second) {
        "The same source got two different verdicts in"
    } else {
        return Ok(());
    };
    Err(Failure::new(format!(
        "{what} `{name}`: in {} and in {}.\n\nLeave one of them out, or rename a submission and grade it again.",
        one.0.display(),
        other.0.display()
    )))
}

/// A submission without its times, so that it is the same whenever and wherever it is graded.
fn without_times(whole: &CompleteSubmission) -> CompleteSubmission {
    let mut whole = whole.clone();
    let results = whole.parts.iter_mut().flat_map(|part| &mut part.verdict.results);
    results.flat_map(|result| &mut result.checks).for_each(|check| check.millis = 0);
    whole
}

#[cfg(test)]
mod tests;
