//! The five [rules](StoryRule) that every story has to keep. `prove` asks for them with each mutant.
//!
//! They are checked on the typed story: the violation, the trace, the listed steps, and what each size of the diagram
//! shows. Each rule has a file.

mod blame;
mod faults;
mod rows;
mod story;
#[cfg(test)]
mod tests;
mod title;
mod values;

use explore::{Finding, Token, Violation};
use report::probe::{Flaw, StoryRule};

use crate::exercise::Exercise;
use crate::short_run::ShortRun;
use crate::short_run::script::Breach;
use crate::{simulation, tell};
use story::Story;

impl Story<'_> {
    /// The first flaw under each rule.
    fn flaws(&self) -> Vec<(StoryRule, String)> {
        let check = |rule| match rule {
            StoryRule::Title => title::check(self),
            StoryRule::Blame => blame::check(self),
            StoryRule::Faults => faults::check(self),
            StoryRule::Rows => rows::check(self),
            StoryRule::Values => values::check(self),
        };
        StoryRule::ALL.into_iter().filter_map(|rule| Some((rule, check(rule).err()?))).collect()
    }
}

/// How the story of the failure that `check` has found with this token breaks the rules, on a screen of this width.
pub(crate) fn flaws(exercise: &Exercise, check: &str, token: &Token, width: usize) -> Vec<Flaw> {
    let (violation, failure, title) = match exercise.failure_of(token) {
        Some(Finding::Broken(violation, failure)) => {
            let title = report::text::sentence(violation.promise.unwrap_or(&token.check));
            (violation, failure, Some(title))
        }
        Some(Finding::Panicked(_, mut failure)) => {
            (Violation { focus: tell::panic_in(&mut failure.trace), ..Violation::default() }, failure, None)
        }
        _ => return Vec::new(),
    };
    let test = simulation::export::as_test(exercise, token, None, "");
    let flaws = Story { title, test, ..Story::new(&violation, &failure, width) }.flaws();
    flaws.into_iter().map(|(rule, detail)| Flaw { check: check.to_owned(), rule, detail }).collect()
}

/// How the story of a short run breaks the rules. It folds nothing, so the rule for rows does not apply.
pub(crate) fn flaws_of_short_run(exercise: &Exercise, check: &str, token: &Token, short: &ShortRun) -> Vec<Flaw> {
    let Breach { violation, trace, .. } = &short.breach;
    let title = violation.promise.map(report::text::sentence);
    let story = Story { violation, title, steps: &[], trace, drawings: Vec::new(), test: String::new() };
    let diagram = short.diagram(report::DRAWING_WIDTH).text.to_plain();
    let is_marked = diagram.lines().any(|line| line.ends_with(" ◀"));
    let marked = if is_marked { Ok(()) } else { Err("no step carries the mark".to_owned()) };
    let results = [
        (StoryRule::Title, title::check(&story)),
        (StoryRule::Blame, marked),
        (StoryRule::Faults, faults::check_short_run(short, &diagram, exercise.names_its_pauses(token, short))),
        (StoryRule::Values, values::check(&story)),
    ];
    let flaw = |(rule, result): (_, Result<(), String>)| {
        Some(Flaw { check: check.to_owned(), rule, detail: format!("in its short run, {}", result.err()?) })
    };
    results.into_iter().filter_map(flaw).collect()
}
