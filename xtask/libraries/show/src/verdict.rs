//! The end of a failure report: which promise broke, and how.

use course::stage::Subject;
use course::{Exercise, Staged};
use report::text::sentence;
use report::{CheckResult, CheckStatus, UNDECIDED};
use system::Paint;
use system::printed::without_ansi;

use super::layout::{labelled, wrapped};

/// A headline, and the lines below it.
#[derive(Clone, Debug)]
pub(super) struct Verdict {
    pub text: String,
    /// Whether it is about a panic, and has the source line already.
    pub is_panic: bool,
}

impl Verdict {
    /// The verdict on a check that has failed. `at_hand` is the stage that the learner works on, if that is known.
    pub fn of_failure(
        paint: Paint,
        exercise: Option<&Exercise>,
        check: &CheckResult,
        at_hand: Option<Staged<'_>>,
    ) -> Self {
        let subject = exercise.and_then(|exercise| exercise.subject_of(check));
        let promised_in = match subject {
            Some(Subject::Earlier(stage)) => Some(stage),
            Some(Subject::Own(stage) | Subject::AnyUpTo(stage)) => {
                at_hand.filter(|it| it.number > stage.number).and(Some(stage))
            }
            None => None,
        };
        // A failure has one name: that of its check, which the list above and the page have too.
        let name = check.title();
        let promise = exercise.map_or_else(|| sentence(check.promise()), |exercise| exercise.title_of(check.promise()));
        let is_another = check.promise() != check.name && promise != name;
        let other_promise = is_another.then_some(promise);
        let from = match promised_in {
            Some(stage) if !is_another => format!(" from stage {}", stage.number),
            _ => String::new(),
        };
        let (mark, headline) = match check.status {
            CheckStatus::Panicked => ("✗ ", capitalised(what_happened(check))),
            CheckStatus::Undecided => ("? ", format!("Undecided: {name}")),
            CheckStatus::TimedOut => ("✗ ", format!("Timed out while checking: {name}")),
            CheckStatus::Aborted => ("✗ ", format!("Aborted while checking: {name}")),
            _ => ("✗ ", format!("Failed check{from}: {name}")),
        };
        let colour = if check.status == CheckStatus::Undecided { Paint::fault } else { Paint::bad };
        let headline = without_ansi(&labelled(paint, mark, 0, &headline));
        let text = headline.lines().map(|line| colour(paint, line) + "\n").collect();
        let mut verdict = Verdict { text, is_panic: check.status == CheckStatus::Panicked };
        if verdict.is_panic {
            verdict.text += &source_line(paint, check);
            return verdict;
        }
        let meaning = if check.status == CheckStatus::Undecided { UNDECIDED } else { "" };
        verdict.text += &wrapped(paint, format!("{meaning} {}", as_sentence(what_happened(check))).trim_start(), "  ");
        if let Some(promise) = other_promise {
            let stage = promised_in.map_or_else(String::new, |stage| format!(" (stage {})", stage.number));
            verdict.add_row(paint, "promise", &format!("{promise}{stage}"));
        }
        if let Some(example) =
            check.counterexample.as_ref().filter(|it| !it.expected.is_empty() || !it.actual.is_empty())
        {
            verdict.add_row(paint, "expected", &example.expected);
            verdict.add_row(paint, "actual", &example.actual);
        }
        if let Some(Subject::AnyUpTo(stage)) = subject.filter(|_| promised_in.is_none()) {
            verdict.add_note(paint, &format!("The cause may be in any stage up to stage {}.", stage.number));
        }
        verdict
    }

    /// Adds a fact that may explain the failure.
    pub fn add_note(&mut self, paint: Paint, note: &str) {
        self.add_row(paint, "note", note);
    }

    /// A value is never cut, because the verdict may be about its end.
    fn add_row(&mut self, paint: Paint, label: &str, value: &str) {
        self.text += &labelled(paint, &format!("  {label:10}"), 0, if value.is_empty() { "(nothing)" } else { value });
    }
}

/// The message is about the whole run, and the story may be about a short one.
fn what_happened(check: &CheckResult) -> &str {
    check.counterexample.as_ref().map(|example| &example.happened).filter(|it| !it.is_empty()).unwrap_or(&check.message)
}

fn source_line(paint: Paint, panic: &CheckResult) -> String {
    panic.counterexample.iter().flat_map(|example| &example.intervals).map(|lines| paint.text(lines, "  ")).collect()
}

/// The text with a capital letter, unless it begins with a name such as `n1` or `on_timer`.
fn capitalised(text: &str) -> String {
    let first_word = text.split([' ', ',', '\'']).next().unwrap_or_default();
    if first_word.is_empty() || !first_word.chars().all(|letter| letter.is_ascii_lowercase()) {
        return text.to_owned();
    }
    text[..1].to_ascii_uppercase() + &text[1..]
}

fn as_sentence(text: &str) -> String {
    let has_ending = text.contains('\n') || text.ends_with(['.', '?', '!', '…']);
    capitalised(text) + if has_ending { "" } else { "." }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentence_gets_a_capital_letter_and_a_full_stop_but_a_name_keeps_its_spelling() {
        let texts = ["the call failed", "n1 voted twice", "on_timer ran", "`join` is wrong.", "at 3 ms, it did", "é"];
        let expected =
            ["The call failed.", "n1 voted twice.", "on_timer ran.", "`join` is wrong.", "At 3 ms, it did.", "é."];
        assert_eq!(texts.map(as_sentence), expected);
    }
}
