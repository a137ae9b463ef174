//! Helpers that put numbers and lists into words.
//!
//! Failure reports describe faults ("the 2nd request is lost") and quantities in sentences. The grammar sits here once,
//! so that no message ever says "1 attempts" or "the 2th request".

use std::fmt::Display;

use report::text::join_words;
pub use report::text::{plural, thousands};
use sim::{EventId, Lane, Trace};

use crate::run::IndexedTrace;

/// `1st`, `2nd`, `3rd`, `4th`, `11th`, `21st`.
pub fn ordinal(n: u64) -> String {
    let suffix = match (n % 10, n % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{}{suffix}", thousands(n))
}

/// `a`, `a and b`, `a, b and c`; empty for an empty list.
pub fn list_in_words<S: Display>(items: &[S]) -> String {
    join_words(items, "and")
}

/// `a`, `a or b`, `a, b or c`; empty for an empty list.
pub fn alternatives_in_words<S: Display>(items: &[S]) -> String {
    join_words(items, "or")
}

/// A duration in milliseconds: `1,500 ms`.
pub fn ms(duration_ms: u64) -> String {
    format!("{} ms", thousands(duration_ms))
}

/// Microseconds of virtual time as milliseconds, to the tenth: `12`, `12.5`, `1,200.1`. More would only blur a diagram;
/// the exports have the microseconds.
pub fn ms_of_us(at_us: u64) -> String {
    let whole = thousands(at_us / 1000);
    match at_us % 1000 / 100 {
        0 => whole,
        tenth => format!("{whole}.{tenth}"),
    }
}

/// A text in lines of at most `width` columns.
pub fn in_lines(text: &str, width: usize) -> Vec<String> {
    crate::canvas::wrap(text, width, usize::MAX)
}

/// An event with its time and its lane: `at 12 ms, n1: sends Vote to n3`.
///
/// # Panics
///
/// If the trace has no such event.
pub fn event_in_words(trace: &Trace, event: EventId) -> String {
    let run = IndexedTrace::of(trace);
    let event = &trace.events[event.0 as usize];
    let lane = if event.lane == Lane::WORLD { String::new() } else { format!("{}: ", run.name(event.lane)) };
    format!("at {} ms, {lane}{}", ms_of_us(event.at_us), run.describe(event))
}

/// The name of a type without its path and its parameters.
pub(crate) fn type_name(path: &str) -> &str {
    path.split('<').next().and_then(|path| path.rsplit("::").next()).unwrap_or(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ordinals_know_their_endings() {
        let texts: Vec<String> = [1, 2, 3, 4, 11, 12, 13, 21, 22, 101, 111, 1003].map(ordinal).into();
        assert_eq!(texts.join(" "), "1st 2nd 3rd 4th 11th 12th 13th 21st 22nd 101st 111th 1,003rd");
    }

    #[test]
    fn a_list_ends_in_and() {
        assert_eq!(list_in_words::<&str>(&[]), "");
        assert_eq!(list_in_words(&["a"]), "a");
        assert_eq!(list_in_words(&["a", "b"]), "a and b");
        assert_eq!(list_in_words(&["a", "b", "c"]), "a, b and c");
    }

    #[test]
    fn alternatives_end_in_or() {
        assert_eq!(alternatives_in_words(&[3, 5, 7]), "3, 5 or 7");
    }

    #[test]
    fn only_one_is_singular() {
        let texts: Vec<String> = [0, 1, 2, 1200].map(|count| plural(count, "attempt")).into();
        assert_eq!(texts, ["0 attempts", "1 attempt", "2 attempts", "1,200 attempts"]);
    }

    #[test]
    fn long_numbers_are_grouped() {
        let texts: Vec<String> = [0, 999, 1000, 1500, 1_234_567].map(ms).into();
        assert_eq!(texts, ["0 ms", "999 ms", "1,000 ms", "1,500 ms", "1,234,567 ms"]);
    }

    #[test]
    fn a_time_has_only_the_decimals_it_needs() {
        let texts: Vec<String> = [0, 12_000, 12_500, 12_050, 1_200_125].map(ms_of_us).into();
        assert_eq!(texts, ["0", "12", "12.5", "12", "1,200.1"]);
    }
}
