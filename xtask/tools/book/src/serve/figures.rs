//! The figure of an exercise, from a run of the learner's code.
//!
//! The code is compiled and supervised as for a check. So whatever it does, there is an answer: a picture or a
//! sentence.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use build::programs::Programs;
use course::progress::{fingerprint, source_folder};
use course::source::Source;
use course::{Budget, Chapter, Context, stub};
use report::CheckStatus;
use supervise::{Job, grade};
use system::Failure;
use system::meter::Meter;

/// The name of the check under which a figure is supervised.
const FIGURE: &str = "figure";

/// A figure takes up to a thousand runs, and code may print in each. So it may print this many times as much as in a
/// check.
const OUTPUT_FACTOR: u64 = 64;

/// An SVG, or why the code draws none.
pub(super) type Figure = Result<String, String>;

/// What was drawn last for each exercise, and the fingerprint of its source.
#[derive(Debug, Default)]
pub(super) struct Figures(Mutex<BTreeMap<String, (String, Figure)>>);

impl Figures {
    /// The figure of the source that is on disk now. This takes as long as a check, unless that source has been drawn
    /// before.
    pub(super) fn of(&self, context: &Context, chapter: &Chapter, id: &str) -> Figure {
        // Held while drawing, so that a reload of the page waits for the same run and starts no second one.
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let source = fingerprint(&source_folder(&context.root, chapter), id);
        if let Some((_, drawn)) = known.get(id).filter(|(of, _)| *of == source) {
            return drawn.clone();
        }
        // A failure that the code did not cause is not cached, so a reload tries again.
        let drawn = draw(context, chapter, id).map_err(|failure| format!("Your figure can't be drawn. {failure}"))?;
        known.insert(id.to_owned(), (source, drawn.clone()));
        drawn
    }
}

fn draw(context: &Context, chapter: &Chapter, id: &str) -> Result<Figure, Failure> {
    let unit = Source::Exercises.unit(&context.root, chapter, id);
    let text = Source::Exercises.read(context, &unit).map_err(Failure::new)?;
    if !stub::is_begun(&context.root, chapter, id, &text) {
        return Ok(Err(format!(
            "Once you have written `{id}`, the same figure is drawn here from a run of your code."
        )));
    }
    let none = |why: &str| Ok(Err(format!("There is no figure of your `{id}` yet: {why}")));
    let programs = Programs::new(context);
    let Ok(program) = grade::program(context, &Source::Exercises, id, &programs, &Meter::silent())? else {
        return none(&format!("it does not compile. `cargo xtask check {id}` shows why."));
    };
    let usual = context.course.budget;
    let budget = Budget { schedule_ms: usual.exercise_ms, output_kib: usual.output_kib * OUTPUT_FACTOR, ..usual };
    let checks = vec![FIGURE.to_owned()];
    let options = vec!["--figure-as".to_owned(), FIGURE.to_owned()];
    let job =
        Job { program, exercise: id.to_owned(), checks, unlisted: false, options, budget, time: None, apart: false };
    let mut outcome = supervise::run(&job, &|_, _, _| {});
    if let Some(why) = &outcome.misbuilt {
        return Err(grade::misbuilt(why));
    }
    let result = outcome.checks.remove(0);
    match result.status {
        _ if outcome.fault.is_some() => Err(Failure::new(result.message)),
        CheckStatus::Holds => Ok(Ok(result.message)),
        CheckStatus::TimedOut => none(&format!(
            "its run did not end within {} seconds. `cargo xtask check {id}` shows whether it hangs.",
            budget.schedule_ms.div_ceil(1000)
        )),
        _ => none(&format!("{}.", result.message.trim_end_matches('.'))),
    }
}
