//! How a promise broke: the same parts in the same order as on a terminal and on a learner's own page.

use maud::{Markup, html};
use report::UNDECIDED;
use report::{CheckResult, CheckStatus, Counterexample, Text};

use super::code::Listing;
use super::text::{drawn, prose, shown};
use super::words::{check_state, class_and_symbol};
use crate::overrides;
use crate::slips::{Location, Slip};

/// Whether a check has a story. A check that holds needs no story, and a `todo!()` has none.
pub(super) fn has_story(check: &CheckResult) -> bool {
    !matches!(check.status, CheckStatus::Holds | CheckStatus::NotImplemented)
}

/// The story of a check that fails, with the heading of its `stage`. `seed` names the hidden seed, if the check
/// fails only with a hidden seed.
pub(super) fn story(
    anchor: &str,
    stage: Option<&str>,
    seed: Option<&str>,
    check: &CheckResult,
    listing: &Listing,
) -> Markup {
    html! {
        section.story aria-labelledby=(anchor) {
            h3 id=(anchor) {
                (shown(&check.title())) (badge(check))
                @for label in seed.into_iter().chain(stage) { span.badge { (shown(label)) } }
            }
            (body(check, listing))
        }
    }
}

/// One story for all the checks that a panic stops. `override_template` is for the instructor: the override to fill in.
pub(super) fn slip(anchor: &str, slip: &Slip, listing: &Listing, override_template: Option<&str>) -> Markup {
    html! {
        section.story aria-labelledby=(anchor) {
            h3 id=(anchor) { (shown(&slip.describe())) }
            p { "These checks ended at that line, so they say nothing about the rest of the code. This is the story \
                 of the first check." }
            @if let Some(entry) = override_template {
                p { "To change the mark, add this to " code { (overrides::FILE) } " in the folder of results, with your points and reason:" }
                pre tabindex="0" { (shown(entry)) }
            }
            (body(slip.checks[0], listing))
        }
    }
}

fn badge(check: &CheckResult) -> Markup {
    html! { span class={ "badge " (class_and_symbol(check.status).0) } { (check_state(check.status)) } }
}

fn body(check: &CheckResult, listing: &Listing) -> Markup {
    let happened = check.counterexample.as_ref().map_or("", |example| example.happened.as_str());
    html! {
        @if check.status == CheckStatus::Undecided { p { (UNDECIDED) } }
        @if !happened.is_empty() { p.happened { (prose(happened)) } }
        @if !check.message.is_empty() && check.message != happened { p.words { (prose(&check.message)) } }
        @if let Some(location) = Location::of_panic(check) { (listing.excerpt(location)) }
        @if let Some(example) = &check.counterexample { (counterexample(example)) }
        @if !check.printed.trim().is_empty() {
            h4 { "What the code printed" }
            pre tabindex="0" { (shown(check.printed.trim_end())) }
        }
        @if let Some(token) = &check.replay {
            p.soft { "To see this run again: " code { "cargo xtask replay " (shown(token)) } }
        }
        @if let Some(Counterexample { lesson, .. }) = &check.counterexample && !lesson.is_empty() {
            p.soft { "The lesson that explains it: " code { "cargo xtask lesson " (shown(lesson)) } }
        }
    }
}

fn counterexample(example: &Counterexample) -> Markup {
    let values = [("expected", &example.expected), ("actual", &example.actual)];
    html! {
        @if values.iter().any(|(_, value)| !value.is_empty()) {
            dl.values {
                @for (what, value) in values {
                    @let value = if value.is_empty() { "(nothing)" } else { value };
                    div { dt { (what) } dd tabindex="0" { (shown(value)) } }
                }
            }
        }
        @if !example.schedule.is_empty() {
            h4 { "Given" }
            ol.takes { @for entry in &example.schedule { li { (shown(entry)) } } }
        }
        @if let Some(intervals) = &example.intervals { (drawing("What clients did, in time", intervals)) }
        (drawing("What happened, in milliseconds of virtual time", &example.diagram))
    }
}

/// A drawing made of characters. It illustrates what the text above it says.
fn drawing(what: &str, text: &Text) -> Markup {
    html! {
        @if !text.is_empty() {
            figure {
                figcaption { (what) }
                pre.drawn tabindex="0" { (drawn(text)) }
            }
        }
    }
}
