//! The one rule for doubt: a score is reported only if the evidence allows no other, and it is clear whose it is.
//!
//! [`final_marks`] works out the lowest and the highest score that the [`Doubt`]s of a submission allow, and withholds the
//! score if they differ. A withheld submission is *not graded* in every report, until the instructor [decides](remedy).

use gradebook::HandGrade;
use system::Failure;

use crate::adjust::adjust;
use crate::adjust::lateness::{Days, Unclear};
use crate::assignment::late::LateRule;
use crate::doubt::{About, Doubt};
use crate::model::{ClassReport, Graded};
use crate::overrides::Overrides;
use crate::work::{CompleteSubmission, Note, Source, Submission, VerdictRecord};

mod remedy;

pub(crate) use remedy::describe;
use remedy::{Remedy, Withheld};

/// What decides marks, besides the results of the checks.
#[derive(Clone, Copy)]
pub(crate) struct Marking<'m> {
    pub rule: Option<&'m LateRule>,
    pub overrides: &'m Overrides,
    /// Whether the report goes to the student, who can hand in again. A refused file then earns 0, with the reason.
    pub is_for_the_student: bool,
}

/// What the instructor is told about the final marks.
pub(crate) struct Outcome {
    pub notes: Vec<String>,
    pub withheld: Vec<Withheld>,
}

/// One reason to withhold a score.
struct Question {
    why: String,
    remedy: Remedy,
}

/// Applies overrides and late penalties to `report`, and takes every score out of it that is in doubt. `hand_grades` finds
/// the other grades that the platform already has for a submission with its final score.
pub(crate) fn final_marks(
    report: &mut ClassReport,
    class: &[CompleteSubmission],
    marking: Marking<'_>,
    hand_grades: impl FnOnce(&ClassReport) -> Vec<(String, HandGrade)>,
) -> Outcome {
    let Marking { rule, overrides, .. } = marking;
    let mut withheld = Vec::new();
    let mut withhold = |report: &mut ClassReport, name: &str, questions: Vec<Question>, scores| {
        if !questions.is_empty() {
            let (reasons, remedies): (Vec<String>, _) =
                questions.into_iter().map(|it| (sentence_part(&it.why), it.remedy)).unzip();
            report.mark_not_graded(name, reasons.clone());
            withheld.push(Withheld { name: name.to_owned(), scores, reasons, remedies });
        }
    };
    for complete in class {
        match no_score(complete, marking) {
            Some(reasons) => report.mark_not_graded(&complete.name, reasons),
            None => withhold(report, &complete.name, out_of_time(complete, overrides), None),
        }
    }
    let notes = adjust(report, rule, overrides);
    for name in Vec::from_iter(report.submissions.iter().map(|graded| graded.name.clone())) {
        let Some(graded) = report.index_of(&name).map(|index| &report.submissions[index]) else { continue };
        if let Some(reason) = left_out(&name, &graded.doubts, overrides) {
            report.mark_not_graded(&name, vec![reason.to_owned()]);
            continue;
        }
        let mut questions = Vec::from_iter(graded.doubts.iter().filter_map(|doubt| question(graded, doubt, marking)));
        let late = rule.and_then(|rule| late_question(graded, rule, overrides));
        let scores = late.as_ref().map(|(_, scores)| *scores).filter(|_| questions.is_empty());
        questions.extend(late.map(|(question, _)| question));
        withhold(report, &name, questions, scores);
    }
    for (name, grade) in hand_grades(report).into_iter().filter(|(name, _)| !overrides.replaces_grade(name)) {
        withhold(report, &name, vec![Question { why: grade.to_string(), remedy: Remedy::ReplaceGrade }], None);
    }
    Outcome { notes, withheld }
}

/// Reasons are joined with semicolons.
fn sentence_part(why: &str) -> String {
    why.trim_end_matches('.').to_owned()
}

/// Why a submission has no score, if no decision is pending about it. When none of its files could be read, a grade book
/// would take its zero for a verdict on the code.
fn no_score(complete: &CompleteSubmission, marking: Marking<'_>) -> Option<Vec<String>> {
    if let Some(reason) = left_out(&complete.name, &Note::doubts(&complete.notes), marking.overrides) {
        return Some(vec![reason.to_owned()]);
    }
    let has_code = complete.parts.iter().any(|part| matches!(part.source, Source::Text(_)));
    // The whole submission is not graded, so no note has to name exercises.
    let reason = |note: &Note| {
        let (Note::Refused { why, .. } | Note::Doubt(Doubt { why, .. }) | Note::Other(why)) = note;
        sentence_part(why)
    };
    let is_unreadable = !has_code && !marking.is_for_the_student && !marking.overrides.has_mark(&complete.name);
    is_unreadable.then(|| complete.notes.iter().map(reason).collect())
}

/// The reason, if the instructor has decided that a submission does not count.
fn left_out(name: &str, doubts: &[Doubt], overrides: &Overrides) -> Option<&'static str> {
    let is_draft = doubts.iter().any(|doubt| doubt.about == About::Draft);
    match overrides.counts(name) {
        Some(false) => Some("the instructor has decided that it does not count"),
        None if is_draft && overrides.class.drafts_count == Some(false) => {
            Some("it is a draft, and drafts don't count")
        }
        _ => None,
    }
}

/// Code that has used up its time may be correct.
fn out_of_time(complete: &CompleteSubmission, overrides: &Overrides) -> Vec<Question> {
    let is_open = |part: &&VerdictRecord| {
        part.verdict.out_of_time && !overrides.marks.contains_key(&(complete.name.clone(), part.exercise.clone()))
    };
    let question = |part: &VerdictRecord| Question {
        why: format!("{}: {}", part.exercise, part.verdict.why_not_graded.as_deref().unwrap_or_default()),
        remedy: Remedy::MoreTime,
    };
    complete.parts.iter().filter(is_open).map(question).collect()
}

/// The question that a doubt raises, unless it is decided. Those about time are part of [`late_question`].
fn question(graded: &Graded, doubt: &Doubt, marking: Marking<'_>) -> Option<Question> {
    let overrides = marking.overrides;
    let remedy = match &doubt.about {
        About::Time { .. } => return None,
        About::Draft | About::Owner if overrides.counts(&graded.name).is_some() => return None,
        About::Draft if overrides.class.drafts_count.is_some() => return None,
        About::Draft => Remedy::Draft,
        About::Owner => Remedy::Counts,
        About::RefusedFiles | About::LeftOut(_) if marking.is_for_the_student => return None,
        About::LeftOut(exercise) if graded.mark(exercise)?.overridden.is_some() => return None,
        About::LeftOut(exercise) => Remedy::EarlierPoints(exercise.clone()),
        About::OutdatedOverride { exercise, given } => {
            let mark = graded.mark(exercise)?;
            let matters = mark.overridden.as_ref() == Some(given) && mark.points_of_checks() != given.points;
            matters.then(|| Remedy::KeepOverride(exercise.clone()))?
        }
        About::RefusedFiles => {
            let open = graded.marks.iter().filter(|it| it.overridden.is_none() && graded.is_ungraded(&it.exercise));
            let exercises = Vec::from_iter(open.map(|mark| mark.exercise.clone()));
            (!exercises.is_empty()).then_some(Remedy::Points(exercises))?
        }
    };
    Some(Question { why: doubt.why.clone(), remedy })
}

/// The question how late a submission is, with its lowest and highest score, if those differ.
fn late_question(graded: &Graded, rule: &LateRule, overrides: &Overrides) -> Option<(Question, (f64, f64))> {
    let days =
        Days::of(graded.origin.as_ref(), &graded.doubts, rule, overrides.timing_of(&graded.name), overrides.class);
    let unclear = days.unclear(rule)?;
    let [lowest, highest] = [days.most, days.fewest].map(|days| graded.score_with_penalty(rule.percent(days)));
    let question = Question { why: unclear.to_string(), remedy: Remedy::Days(unclear.clone(), days.assumed) };
    (lowest != highest).then_some((question, (lowest, highest)))
}

/// Refuses a class before it is graded, if the late rule lacks the deadline or the time of every submission.
///
/// # Errors
/// If so, unless the overrides give everybody's days.
pub(crate) fn check_before_grading(share: &[Submission], marking: Marking<'_>) -> Result<(), Failure> {
    let Some(rule) = marking.rule else { return Ok(()) };
    let lack = |one: &Submission, decided| {
        let days = Days::of(one.origin.as_ref(), &Note::doubts(&one.notes), rule, decided, marking.overrides.class);
        days.unclear(rule).filter(|unclear| matches!(unclear, Unclear::NoTime(_) | Unclear::NoDeadline)).cloned()
    };
    let open = share.iter().find_map(|one| Some((one, lack(one, marking.overrides.timing_of(&one.name))?)));
    match open.filter(|_| share.iter().all(|one| lack(one, None).is_some())) {
        Some((one, unclear)) => Err(Failure::new(remedy::before_grading(&one.name, &unclear))),
        None => Ok(()),
    }
}
