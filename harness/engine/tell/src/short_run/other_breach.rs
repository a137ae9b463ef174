//! The first event at which a failing run breaks an invariant other than the promise of its verdict.
//!
//! A check of an early stage may see only a late symptom, such as a command that is never applied, although a rule of a
//! later stage names the mistake. The story then has a note on that. No verdict depends on it.

use explore::Violation;
use report::{Style, Text};
use sim::EventId;

use super::stages::Stages;
use crate::titles::Titles;

/// A broken invariant beside the one that a story is about.
#[derive(Clone, Debug)]
pub struct OtherBreach {
    /// The event at which the invariant is broken.
    pub event: EventId,
    promise: &'static str,
    /// The stage whose check has that promise, if that is known.
    stage: Option<usize>,
    happened: String,
}

impl OtherBreach {
    /// The earliest of these violations, each with the name of its rule, that comes before the `main` one.
    pub fn first(
        broken: impl Iterator<Item = (&'static str, Violation)>,
        main: &Violation,
        stages: Option<Stages>,
    ) -> Option<Self> {
        let breach = |(name, violation): (&'static str, Violation)| {
            let promise = violation.promise.unwrap_or(name);
            let is_another = violation.remark.is_none() && Some(promise) != main.promise;
            let event = violation.focus.filter(|event| is_another && Some(*event) < main.focus)?;
            let numbers = stages.into_iter().flat_map(|stages| [promise, name].map(|it| stages.number_of(it)));
            Some(OtherBreach {
                event,
                promise,
                stage: numbers.into_iter().find(|it| *it < usize::MAX),
                happened: violation.happened,
            })
        };
        broken.filter_map(breach).min_by_key(|breach| breach.event)
    }

    /// The note below the diagram, in this many columns.
    pub fn note(&self, titles: Titles, width: usize) -> Text {
        let which =
            self.stage.map_or_else(|| "another promise".to_owned(), |stage| format!("a promise of stage {stage}"));
        let words =
            format!("The step with this mark breaks {which}, “{}”: {}.", titles.of(self.promise), self.happened);
        let mut text = Text::default();
        for (index, line) in render::explain::in_lines(&words, width.saturating_sub(2)).into_iter().enumerate() {
            text.line().push(Style::Fault, format!("{} {line}", if index == 0 { '!' } else { ' ' }));
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_another_promise_that_breaks_earlier_gets_a_note() {
        let at = |promise, event| (promise, Violation::of(promise, "it happened", "", "").at(EventId(event)));
        let (_, main) = at("main", 10);
        let first = |broken: &[_]| OtherBreach::first(broken.iter().cloned(), &main, None).map(|it| it.promise);
        assert_eq!(first(&[at("main", 2), at("later", 11), at("same_event", 10)]), None);
        assert_eq!(first(&[at("main", 2), at("second", 7), at("first", 5)]), Some("first"));
    }
}
