//! What the page of a submission explains. A student has only that page, and has not read the guide to grading.

use std::collections::BTreeSet;

use maud::{Markup, html};
use report::{CheckStatus, ExerciseStatus};

use super::Audience;
use crate::model::{Graded, Trust};

/// Shown on a page that is handed out, if the assignment has hidden seeds.
const HIDDEN_SEEDS: &str = "A seed is the number that decides the random events of a check, such as which \
    messages are lost. Your own checkout uses the usual seed. For the grade, each check also ran with hidden seeds: the \
    same promises, other random events. A check earns its points only if it holds with every seed. If it fails with a \
    hidden seed, this page shows what happened, but you can't replay it, because the seed stays secret.";

/// How the code was isolated. A student is told only what is unusual, because it is no judgement of them.
pub(super) fn trust(trust: Trust, audience: Audience) -> Markup {
    match (audience, trust) {
        (Audience::Instructor, Trust::Isolated) => html! { p.soft { (trust_explained(trust)) } },
        (Audience::Instructor, _) => html! { div.notice { p { (trust_explained(trust)) } } },
        (Audience::Learner, Trust::Isolated) => html! {},
        (Audience::Learner, _) => html! {
            p.soft { "Your code was graded without the usual sandbox. That is a setting of the grader, and costs you no points." }
        },
    }
}

/// With how many of the hidden seeds a check fails.
pub(super) fn fails_with(failing: usize, seeds: usize) -> String {
    if failing == seeds { "fails".to_owned() } else { format!("fails with {failing} of {seeds}") }
}

/// The meaning of each result that a check of this submission has, and of hidden seeds.
pub(super) fn how_to_read(graded: &Graded) -> Markup {
    let hidden = graded.hidden.iter().flat_map(|hidden| &hidden.chapters).flat_map(|chapter| &chapter.exercises);
    let begun = graded.exercises().chain(hidden).filter(|result| result.status != ExerciseStatus::NotStarted);
    let seen: BTreeSet<CheckStatus> = begun.flat_map(|result| &result.checks).map(|check| check.status).collect();
    html! {
        @if !seen.is_empty() {
            h3 { "How to read the results" }
            p.soft { "Each check below tests one promise of the exercise. It earns all of its points or none." }
            ul.notes {
                @for status in seen {
                    @let (class, sign) = class_and_symbol(status);
                    li { span class=(class) { (sign) " " (check_state(status)) } ": " (meaning(status)) }
                }
            }
            @if !graded.hidden.is_empty() { p.soft { (HIDDEN_SEEDS) } }
        }
    }
}

fn meaning(status: CheckStatus) -> &'static str {
    match status {
        CheckStatus::Holds => "your code kept the promise in every run of the check.",
        CheckStatus::Violated => "in some run, your code did not keep the promise.",
        CheckStatus::Undecided => {
            "the check could not tell whether the promise is kept, so it earns no points. Most often what it tests never \
             happened, or your code behaves differently each time."
        }
        CheckStatus::Panicked => "your code panicked before the check had an answer.",
        CheckStatus::TimedOut => "your code did not finish, perhaps because of an endless loop.",
        CheckStatus::Aborted => "the process of your code ended, for example with a stack overflow.",
        CheckStatus::NotImplemented => "the check reached a todo!() in your code.",
    }
}

/// The status of a check, in the same words as on a terminal.
pub(super) fn check_state(status: CheckStatus) -> &'static str {
    match status {
        CheckStatus::Holds => "holds",
        CheckStatus::Violated => "broken",
        CheckStatus::Undecided => "undecided",
        CheckStatus::Panicked => "panicked",
        CheckStatus::TimedOut => "timed out",
        CheckStatus::Aborted => "aborted",
        CheckStatus::NotImplemented => "not implemented",
    }
}

/// The class that gives a verdict its colour, and the symbol before it for readers who can't see colours.
pub(super) fn class_and_symbol(status: CheckStatus) -> (&'static str, &'static str) {
    match status {
        CheckStatus::Holds => ("good", "✓"),
        CheckStatus::NotImplemented => ("soft", "·"),
        CheckStatus::Undecided => ("fault", "?"),
        _ => ("bad", "✗"),
    }
}

pub(super) fn trust_in_short(trust: Trust) -> &'static str {
    match trust {
        Trust::Isolated => "isolated",
        Trust::InProcess => "in process",
        Trust::Unsandboxed => "unsandboxed",
    }
}

pub(super) fn trust_explained(trust: Trust) -> &'static str {
    match trust {
        Trust::Isolated => "The code ran in a sandbox, in a process of its own, separate from the judge.",
        Trust::InProcess => {
            "Some exercise ran in a sandbox, but in the same process as the judge. Malicious code could have forged its \
             results; read the code where the score matters."
        }
        Trust::Unsandboxed => {
            "The code ran without a sandbox and could do whatever the grading user may do. Trust these scores as far as \
             you trust their authors."
        }
    }
}
