//! What the verdict "undecided" means, for every place that prints the word.

use std::borrow::Cow;

use report::{CheckResult, CheckStatus, UNDECIDED};
use system::Paint;

use super::layout::wrapped;

/// The check with the meaning before its message, if it is undecided.
pub(super) fn explained(check: &CheckResult) -> Cow<'_, CheckResult> {
    match check.status {
        CheckStatus::Undecided => {
            Cow::Owned(CheckResult { message: format!("{UNDECIDED} {}", check.message), ..check.clone() })
        }
        _ => Cow::Borrowed(check),
    }
}

/// What stands below a list of promises in which some are undecided: the meaning, and the first sentence of each reason.
/// It is left out if the story that is `told` beside the list says the same.
pub(super) fn legend<'c>(
    paint: Paint,
    listed: impl Iterator<Item = &'c CheckResult>,
    told: Option<&CheckResult>,
) -> String {
    let is_told = |check: &CheckResult| told.is_some_and(|it| it.status == check.status && it.message == check.message);
    let mut reasons: Vec<&str> = Vec::new();
    for check in listed.filter(|check| check.status == CheckStatus::Undecided && !is_told(check)) {
        let reason = check.message.split_inclusive(". ").next().unwrap_or_default().trim_end();
        if !reasons.contains(&reason) {
            reasons.push(reason);
        }
    }
    if reasons.is_empty() {
        return String::new();
    }
    format!("\n{}", wrapped(paint, &format!("{UNDECIDED} {}", reasons.join(" ")), "  "))
}
