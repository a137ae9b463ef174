//! The five [rules](StoryRule) that every story has to keep. `prove` asks for them with each mutant.
//!
//! They are checked on the typed story: the violation, the trace, the listed steps, and what each size of the diagram
//! shows. Each rule has a file.
//!
//! # The rules
//!
//! - `title`: The title is the sentence that was broken. A title about a kind of fault has that fault in the run. For
//!   the author: Use `Violation::of` everywhere. Shrinking removes faults, so test the history before you choose such a
//!   title.
//! - `blame`: The node that the text blames has a lane and carries the mark. Every event that the text mentions is
//!   drawn. A marked size in bytes is that of the verdict. With other words, the run has the same verdict, nodes and
//!   events. For the author: Pass the nodes to `about`, and each
//!   earlier event to `because`. Put a remark on the first of the nodes.
//! - `faults`: The listed faults are those that happened, as they happened, and each is drawn. "All faults are over"
//!   stands where the last one ends. A slow link is not listed once for each receiver. For the author: Mark an event
//!   that comes after all needed faults. Don't speak of "the last fault" in a run that has none.
//! - `rows`: A timeline of few rows is shown whole. In a longer one, rows without an effect are folded first. A row that
//!   stands for many events is true of them. The upkeep of the course's own log may be left out.
//! - `values`: Neither the story nor its printed test has a placeholder or raw bytes. No fault and no row ends in the
//!   middle of a sentence. For the author: Say "never" in words, and show bytes in hex. Put ", beginning" into the text
//!   of the entry, not into that of the input.
//!
//! # Limits
//!
//! The story rules read the violation, the trace and every height of the diagram. They know a kind of fault, a blamed
//! node and a mentioned event only by words, such as "crash", "n3" and "at 120 ms". In a search and in an async
//! exercise, they know faults only by their events. A byte list in a learner's message is shown as its `Debug` prints
//! it.

mod blame;
mod faults;
mod reading;
mod rows;
mod story;
#[cfg(test)]
mod tests;
mod title;
mod values;

use exercise::Exercise;
use explore::{Finding, Token, Violation};
use report::probe::{Flaw, StoryRule};
use tell::short_run::ShortRun;
use tell::short_run::script::Breach;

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
            let title = exercise.titles.of(violation.promise.unwrap_or(&token.check));
            (violation, failure, Some(title))
        }
        Some(Finding::Panicked(_, mut failure)) => {
            (Violation { focus: tell::panic_in(&mut failure.trace), ..Violation::default() }, failure, None)
        }
        _ => return Vec::new(),
    };
    let test = steering::export::as_test(exercise, token, None, "");
    let story = Story { title, test, ..Story::new(&violation, &failure, width) };
    let mut flaws = story.flaws();
    if story.title.is_some() {
        let reworded = Violation::reworded(|| exercise.failure_of(token));
        flaws.extend(blame::is_the_same_in_other_words(&story, reworded, width).err().map(|it| (StoryRule::Blame, it)));
    }
    flaws.into_iter().map(|(rule, detail)| Flaw { check: check.to_owned(), rule, detail }).collect()
}

/// How the story of a short run breaks the rules. It folds nothing, so the rule for rows does not apply.
pub(crate) fn flaws_of_short_run(exercise: &Exercise, check: &str, token: &Token, short: &ShortRun) -> Vec<Flaw> {
    let Breach { violation, trace, .. } = &short.breach;
    let title = violation.promise.map(|name| exercise.titles.of(name));
    let story = Story { violation, title, steps: &[], trace, drawings: Vec::new(), excerpt: None, test: String::new() };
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
