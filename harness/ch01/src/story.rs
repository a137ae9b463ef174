//! Helpers with which the rules of several exercises describe a violation.
//!
//! A story ends at the violation's *mark*: the event, or the timed remark, at which the contract was broken.

use std::fmt;

use explore::{Resolved, Violation};
use render::explain::ordinal;
use sim::EventId;

/// Numbers from here on are the extreme values of a scenario. Their digits tell a reader nothing. The exact limit does
/// not matter, as long as it is above every real time in a run: as milliseconds, this is 17 years.
const MIN_EXTREME: u64 = 1 << 39;

/// Keeps an event that happened at `at_ms` in the story, if it comes before the mark. A story ends with its mark, so
/// the violation must have that already.
pub(crate) fn because_if_earlier(violation: Violation, at_ms: u64, event: EventId) -> Violation {
    let is_earlier = match &violation.remark {
        Some(remark) => at_ms <= remark.by_us / 1_000,
        // `focus` is the event at which a violation without a remark is marked.
        None => event < violation.focus.expect("the violation has its mark"),
    };
    if is_earlier { violation.because(event) } else { violation }
}

/// Formats a number as a programmer would write it, for example `u64::MAX - 1` or `2^63 + 1`.
pub(crate) fn number(value: u64) -> String {
    if value < MIN_EXTREME {
        return value.to_string();
    }
    let power = value.ilog2();
    match (u64::MAX - value, value - (1 << power)) {
        (0, _) => "u64::MAX".to_owned(),
        (less @ ..MIN_EXTREME, _) => format!("u64::MAX - {less}"),
        (_, 0) => format!("2^{power}"),
        (_, more @ ..MIN_EXTREME) => format!("2^{power} + {more}"),
        _ => value.to_string(),
    }
}

/// A value as `{:?}` prints it, with `u64::MAX` by its name.
pub(crate) fn debug(value: &impl fmt::Debug) -> String {
    format!("{value:?}").replace(&u64::MAX.to_string(), "u64::MAX")
}

/// A number in the text of an entry. The alternate form, `{:#}`, is for stories. The plain form has all digits.
pub(crate) fn number_for(out: &fmt::Formatter<'_>, value: u64) -> String {
    if out.alternate() { number(value) } else { value.to_string() }
}

/// An ordinal as it is spoken: "first", "second", and from "10th" on in digits.
pub(crate) fn nth(number: u32) -> String {
    const WORDS: [&str; 9] = ["first", "second", "third", "fourth", "fifth", "sixth", "seventh", "eighth", "ninth"];
    match number {
        1..=9 => WORDS[number as usize - 1].to_owned(),
        _ => ordinal(number.into()),
    }
}

/// How soon one event follows another: "5 ms later", or "at once".
pub(crate) fn later(after_ms: u64) -> String {
    if after_ms == 0 { "at once".to_owned() } else { format!("{after_ms} ms later") }
}

/// [`later`] in the text of an entry. As with [`number_for`], the plain form always has the number.
pub(crate) fn later_for(out: &fmt::Formatter<'_>, after_ms: u64) -> String {
    if out.alternate() { later(after_ms) } else { format!("{after_ms} ms later") }
}

/// Gives a story the alternate text of an entry that begins at `at_ms`. If that is the entry's `start_ms`, shrinking
/// and the order of the steps are the same as without it. Shrinking treats an entry without a `start_ms` like one that
/// begins at 0 ms.
pub(crate) fn step(entry: &impl fmt::Display, at_ms: u64) -> Resolved {
    Resolved::Fired { at_ms, text: format!("{entry:#}"), is_ignored: false }
}

/// When several events happened, given the first and the last: "from 3 ms to 8 ms", or "at 3 ms".
pub(crate) fn during(first_ms: u64, last_ms: u64) -> String {
    if first_ms == last_ms { format!("at {first_ms} ms") } else { format!("from {first_ms} ms to {last_ms} ms") }
}

/// How close together several events were: "within 5 ms", or "in the same millisecond".
pub(crate) fn within(span_ms: u64) -> String {
    if span_ms == 0 { "in the same millisecond".to_owned() } else { format!("within {span_ms} ms") }
}

#[cfg(test)]
mod tests {
    use sim::Lane;

    use super::*;

    #[test]
    fn only_an_extreme_number_loses_its_digits() {
        let words = [0, 1 << 32, 1 << 63, (1 << 63) + 1, u64::MAX - 1, u64::MAX].map(number);
        assert_eq!(words, ["0", "4294967296", "2^63", "2^63 + 1", "u64::MAX - 1", "u64::MAX"]);
    }

    #[test]
    fn small_ordinals_are_words() {
        assert_eq!([1, 9, 10, 22].map(nth), ["first", "ninth", "10th", "22nd"]);
    }

    #[test]
    fn no_time_at_all_is_said_in_words() {
        assert_eq!([0, 5].map(later), ["at once", "5 ms later"]);
        assert_eq!([3, 8].map(|last_ms| during(3, last_ms)), ["at 3 ms", "from 3 ms to 8 ms"]);
        assert_eq!([0, 5].map(within), ["in the same millisecond", "within 5 ms"]);
    }

    #[test]
    fn an_event_after_the_mark_is_left_out() {
        let kept = |violation: &Violation, at_ms, event| {
            because_if_earlier(violation.clone(), at_ms, EventId(event)).because.len()
        };
        let violation = Violation::of("A title", "", "", "");
        let at_an_event = violation.clone().at(EventId(3));
        assert_eq!([2, 3, 4].map(|event| kept(&at_an_event, 0, event)), [1, 0, 0]);
        let with_a_remark = violation.with_remark_at_ms(10, Lane(0), "too late");
        assert_eq!([10, 11].map(|at_ms| kept(&with_a_remark, at_ms, 0)), [1, 0]);
    }
}
