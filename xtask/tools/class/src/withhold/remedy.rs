//! Tells the instructor the entry or the setting that decides a withheld score.

use std::collections::BTreeSet;
use std::path::Path;

use crate::adjust::lateness::Unclear;
use crate::model::Platform;
use crate::overrides::{self, FILE, quoted};
use crate::plain;
use crate::progress::submissions;

/// A submission that has no score until the instructor decides.
pub(crate) struct Withheld {
    pub(super) name: String,
    /// The lowest and the highest score, if only the late penalty is open.
    pub(super) scores: Option<(f64, f64)>,
    pub(super) reasons: Vec<String>,
    pub(super) remedies: Vec<Remedy>,
}

/// What decides a doubt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Remedy {
    /// Grading again with more time.
    MoreTime,
    /// The days late. The number is what `if_unclear = "assume"` would take.
    Days(Unclear, u32),
    Draft,
    Counts,
    /// The points of these exercises.
    Points(Vec<String>),
    /// Whether this exercise keeps the points that an earlier submission has earned.
    EarlierPoints(String),
    /// Whether the override of this exercise applies to its new code.
    KeepOverride(String),
    ReplaceGrade,
}

const ASSUME: &str = "To take times as they are written, count one day for work that is only called late, and none where \
    no time is known, add this to the assignment's table [late]: if_unclear = \"assume\"";

impl Remedy {
    /// The entry of `overrides.toml` for one student.
    fn entry(&self, name: &str) -> Option<String> {
        let student = quoted(name);
        Some(match self {
            Remedy::MoreTime => return None,
            Remedy::Days(_, days) => {
                format!("[[late]]\nstudent = {student}\ndays = {days}  # 0 is on time\nreason = \"\"")
            }
            Remedy::Draft | Remedy::Counts => {
                format!("[[decision]]\nstudent = {student}\ncounts = true  # false leaves it without a score")
            }
            Remedy::Points(exercises) => {
                Vec::from_iter(exercises.iter().map(|exercise| overrides::template(name, exercise, 0.0))).join("\n\n")
            }
            Remedy::EarlierPoints(exercise) => {
                format!("# Give {exercise} its earlier points, or 0.\n{}", overrides::template(name, exercise, 0.0))
            }
            Remedy::KeepOverride(exercise) => {
                format!(
                    "# Delete the override of {exercise}. To apply it to the new code, change its points or its reason."
                )
            }
            Remedy::ReplaceGrade => format!(
                "[[decision]]\nstudent = {student}\nreplace_grade = true  # or `counts = false`, to keep Moodle's grade"
            ),
        })
    }

    /// What decides all doubts of this kind at once.
    fn for_the_class(&self) -> Vec<String> {
        match self {
            Remedy::MoreTime => vec![
                "Code that has used up its time may be correct. To give it more time, run your `grade` command again with \
                 --resume --time-factor 3. To give it points yourself, write an override."
                    .to_owned(),
            ],
            Remedy::Days(Unclear::UnknownExtension(_), _) => vec![format!(
                "Write an [[extension]] into {FILE} for each that you have given on the platform, if any. Then add a table \
                 [class] to that file, with: extensions_are_listed = true"
            )],
            Remedy::Days(unclear, _) => missing_input(unclear).into_iter().chain([ASSUME]).map(str::to_owned).collect(),
            Remedy::Draft => {
                vec![format!("To decide for all drafts, add a table [class] to {FILE}, with: drafts_count = true (or false)")]
            }
            Remedy::Counts | Remedy::EarlierPoints(_) | Remedy::KeepOverride(_) => Vec::new(),
            Remedy::Points(_) => {
                vec!["If you get a refused file again, run your `grade` command with --resume.".to_owned()]
            }
            Remedy::ReplaceGrade => {
                vec![format!("To replace all grades in Moodle, add a table [class] to {FILE}, with: replace_grades = true")]
            }
        }
    }
}

/// How to supply what is missing for the whole class.
fn missing_input(unclear: &Unclear) -> Option<&'static str> {
    match unclear {
        Unclear::NoTime(Some(Platform::Moodle)) => Some(
            "Moodle's grading worksheet has the times. Download it, and run your `grade` command with --resume --worksheet \
             FILE.",
        ),
        Unclear::OnlyLate(Platform::Moodle) => Some(
            "To count the days from the worksheet's times, give the assignment's table [late] a `due` and a `time_zone`, and \
             run your `grade` command with --resume.",
        ),
        Unclear::NoDeadline => Some("Give the assignment's table [late] a `due`."),
        Unclear::ChangeOfClocks => {
            Some("Name your time zone in the assignment's table [late], as in: time_zone = \"America/New_York\"")
        }
        _ => None,
    }
}

/// Why a class is not graded at all. `name` is one of its students.
pub(super) fn before_grading(name: &str, unclear: &Unclear) -> String {
    let entry = Remedy::Days(unclear.clone(), 0).entry(name).unwrap_or_default();
    let input = missing_input(unclear).map(|input| format!("{input}\n\n")).unwrap_or_default();
    format!(
        "The assignment has a late penalty, but no submission could get a score. {unclear}\n\n{input}{ASSUME}\n\nDays that you \
         know go into {FILE} in the folder of results, in an entry for each student:\n\n{entry}"
    )
}

/// What to do about these submissions. `overrides` is the path of the instructor's file, and `again` the command that makes
/// the reports again.
pub(crate) fn describe(withheld: &[Withheld], overrides: &Path, again: &str) -> String {
    let entries = |one: &Withheld| {
        let name = plain::line(&one.name);
        let scores = one.scores.map(|(lowest, highest)| {
            format!("# {name} has {} to {} points.", plain::points(lowest), plain::points(highest))
        });
        let entries: BTreeSet<String> = one.remedies.iter().filter_map(|remedy| remedy.entry(&one.name)).collect();
        let reasons = one.reasons.iter().map(|why| format!("# {name}: {}.", plain::line(why)));
        (!entries.is_empty()).then(|| Vec::from_iter(reasons.chain(scores).chain(entries)).join("\n"))
    };
    let entries: Vec<String> = withheld.iter().filter_map(entries).collect();
    let mut parts = vec![format!("The score is withheld for {}, because it is in doubt.", submissions(withheld.len()))];
    for advice in withheld.iter().flat_map(|one| &one.remedies).flat_map(Remedy::for_the_class) {
        if !parts.contains(&advice) {
            parts.push(advice);
        }
    }
    if !entries.is_empty() {
        parts.push(format!(
            "To decide for single students, correct these entries, give any reason that they ask for, and put them into {}:",
            overrides.display()
        ));
        parts.extend(entries);
        parts.push(format!("Then make the reports again:\n\n    {again}"));
    }
    parts.join("\n\n")
}
