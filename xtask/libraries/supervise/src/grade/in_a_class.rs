//! In a class's copy, an exercise compiles only if it would in `grade`.

use course::source::{Source, Unit};
use course::submission::{self, refusal};
use course::{Context, required};
use system::wrap;

use super::read::{Chapters, Entry};
use super::request::Request;

/// As wide as the lines of rustc's own explanations.
const COLUMNS: usize = 80;

fn applies(context: &Context, source: &Source) -> bool {
    *source != Source::Solutions && required::is_of_a_class(&context.root)
}

/// Divides the exercises of a package into those that are compiled together. One that can tell which others are compiled is
/// alone, as it is in `grade`.
pub(super) fn builds(context: &Context, source: &Source, units: Vec<Unit>) -> Vec<Vec<Unit>> {
    let may_differ = units.len() > 1 && applies(context, source);
    let (alone, together): (Vec<Unit>, _) =
        units.into_iter().partition(|unit| may_differ && submission::depends_on_features(unit));
    let builds = [together].into_iter().chain(alone.into_iter().map(|unit| vec![unit]));
    builds.filter(|units| !units.is_empty()).collect()
}

/// Takes its program from each exercise that `grade` would not compile, and gives it the reason in place of rustc's messages.
pub(super) fn refuse(context: &Context, request: &Request<'_>, chapters: &mut Chapters<'_>) {
    // A replay gives no verdict on the exercise.
    if request.replay.is_some() || !applies(context, &request.source) {
        return;
    }
    for (part, entries) in chapters {
        for Entry { wanted, units, program, compiler, warnings, .. } in
            entries.iter_mut().filter(|it| it.program.is_some())
        {
            let is_in_package = request.source == Source::Exercises && wanted.exercise.has_a_file();
            let package = is_in_package.then_some(part.chapter);
            if let Some(refusal) = units.iter().find_map(|unit| refusal::find(&context.root, unit, package)) {
                *compiler = wrap::paragraphs(&refusal.to_string(), "", COLUMNS).trim_end().to_owned();
                *program = None;
                warnings.clear();
            }
        }
    }
}
