//! Whether the diagram of a mutant's failure shows where its run first differs from that of the code it was made from.
//!
//! This measures stories without a reader, for `prove --causes`.

use explore::{Finding, Token};
use report::probe::FIRST_DIFFERENCE;
use report::{CheckResult, CheckStatus};
use sim::{EventId, Kind, Trace};
use tell::drawings::Subject;

use super::definition::Exercise;

/// A story of a mutant, as a screen has shown it.
pub struct ShownStory<'a> {
    /// The token of the run that the story tells.
    pub token: &'a Token,
    /// How many columns the diagram had room for.
    pub width: usize,
    /// How many lines the diagram had; zero if there was none.
    pub diagram_lines: usize,
}

/// The answer as the result of a check: it holds if the event has a row of its own, and is undecided if there is no
/// such event. The message says which event it is.
pub fn as_check(mutant: &Exercise, origin: &Exercise, story: &ShownStory) -> CheckResult {
    let Some((is_shown, event)) = compare(mutant, origin, story) else {
        return CheckResult::new(FIRST_DIFFERENCE, CheckStatus::Undecided, "no event differs before the violation");
    };
    CheckResult::new(FIRST_DIFFERENCE, if is_shown { CheckStatus::Holds } else { CheckStatus::Violated }, event)
}

/// Whether the event is shown, and the event in words.
fn compare(mutant: &Exercise, origin: &Exercise, story: &ShownStory) -> Option<(bool, String)> {
    let Finding::Broken(violation, failure) = mutant.failure_of(story.token)? else { return None };
    let correct = origin.trace_of(story.token)?;
    // The story may have plain values, so the original run is compared. Its events have the same numbers.
    let event = first_difference(&mutant.trace_of(story.token)?, &correct, violation.focus?)?;
    let drawings = Subject::of(&violation, &failure).drawings(Some(story.width));
    let is_shown = drawings.iter().any(|it| it.text.lines.len() == story.diagram_lines && it.events.contains(&event));
    Some((is_shown, render::explain::event_in_words(&failure.trace, event)))
}

/// The first event of `wrong` that `correct` does not have, up to the focus. If `wrong` leaves an event out instead, it
/// is the last event before it on the same lane: that is what the node was handling when it should have acted.
fn first_difference(wrong: &Trace, correct: &Trace, focus: EventId) -> Option<EventId> {
    let index = (0..=focus.0 as usize).find(|index| wrong.events.get(*index) != correct.events.get(*index))?;
    let own = wrong.events.get(index)?;
    let is_left_out = |other: &&sim::trace::Event| {
        let is_effect = matches!(other.kind, Kind::Send { .. } | Kind::Note { .. });
        let follows_at_once = wrong.events[..index].last().is_some_and(|last| last.at_us == other.at_us);
        other.at_us < own.at_us || is_effect && follows_at_once && other.lane != own.lane
    };
    let handled = correct.events.get(index).filter(is_left_out).and_then(|missing| {
        wrong.events[..index].iter().rposition(|it| it.lane == missing.lane && !matches!(it.kind, Kind::Lost { .. }))
    });
    Some(EventId(handled.unwrap_or(index) as u32))
}

#[cfg(test)]
mod tests {
    use sim::{Lane, Tone};

    use super::*;

    /// n2 is asked and gives this answer, if any. Later n1 gives up.
    fn run(answer: Option<&str>) -> Trace {
        let mut trace = Trace::new(["n1", "n2"]);
        let question = trace.send(0, Lane(0), Lane(1), "Ask");
        trace.receive(5_000, Lane(1), question);
        if let Some(answer) = answer {
            trace.send(5_000, Lane(1), Lane(0), answer);
        }
        trace.note(9_000, Lane(0), Tone::Bad, "gives up");
        trace
    }

    fn difference(answer: Option<&str>) -> Option<u32> {
        let wrong = run(answer);
        first_difference(&wrong, &run(Some("Yes")), EventId(wrong.len() - 1)).map(|event| event.0)
    }

    #[test]
    fn a_wrong_answer_is_the_first_difference() {
        assert_eq!(difference(Some("No")), Some(2));
    }

    #[test]
    fn a_missing_answer_is_found_at_the_arrival_of_its_question() {
        assert_eq!(difference(None), Some(1));
    }

    #[test]
    fn equal_runs_have_no_difference() {
        assert_eq!(difference(Some("Yes")), None);
    }
}
