//! Makes text from a submission safe to read. Every format does this before it escapes for its own reader.
//!
//! Anything that could act on a reader is made visible or removed: escape sequences, other control characters, the
//! marks that change the direction of writing, and Unicode's noncharacters. The result is still plain text; nothing
//! here knows about HTML, XML or shells.

use std::fmt::Write as _;

use report::UNDECIDED;
use report::{CheckResult, CheckStatus};

pub use gradebook::plain::{line, lines, points};

/// The maximum length of a story, in bytes. A diagram fills one screen; anything longer than this is a flood.
pub const STORY_BYTES: usize = 16 * 1024;

/// The beginning of `text`, at most `bytes` long. If the text was cut, a last line says so.
pub fn cut(text: &str, bytes: usize) -> String {
    const LEFT_OUT: &str = "\n… (the rest is left out)";
    if text.len() <= bytes {
        return text.to_owned();
    }
    let room = bytes.saturating_sub(LEFT_OUT.len());
    let end = (0..=room).rev().find(|at| text.is_char_boundary(*at)).unwrap_or(0);
    format!("{}{LEFT_OUT}", &text[..end])
}

/// The full story of a check, as plain lines; empty if it holds.
pub fn story(check: &CheckResult) -> String {
    let mut out = String::new();
    let mut part = |title: &str, text: &str| {
        let text = lines(text);
        let text = text.trim_end();
        if !text.is_empty() {
            let gap = if out.is_empty() { "" } else { "\n" };
            let title = if title.is_empty() { String::new() } else { format!("{title}\n") };
            let _ = writeln!(out, "{gap}{title}{text}");
        }
    };
    part("", &check.message);
    if check.status == CheckStatus::Undecided {
        part("", UNDECIDED);
    }
    if let Some(counterexample) = &check.counterexample {
        // The message of most checks is this sentence already.
        if lines(&counterexample.happened) != lines(&check.message) {
            part("", &counterexample.happened);
        }
        part("Promised:", &counterexample.expected);
        part("Seen:", &counterexample.actual);
        part("All it takes:", &counterexample.schedule.iter().map(|step| format!("  {step}\n")).collect::<String>());
        part("", &counterexample.diagram.to_plain());
        part("", &counterexample.intervals.as_ref().map(report::Text::to_plain).unwrap_or_default());
    }
    part("To see it again:", &check.replay.as_ref().map(|it| format!("  cargo xtask replay {it}")).unwrap_or_default());
    part("Printed during this check:", &check.printed);
    cut(out.trim_end(), STORY_BYTES)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_in_a_line_acts_on_its_reader() {
        assert_eq!(line("a\u{1b}[2Jb\u{0}c\r\nd\te\u{202e}f\u{ffff}g\u{2028}h"), "ab\u{fffd}c d e\u{fffd}f\u{fffd}g h");
    }

    #[test]
    fn an_undecided_check_says_what_that_means_and_why() {
        let check = CheckResult::new("a", CheckStatus::Undecided, "Nothing was lost.");
        assert_eq!(story(&check), format!("Nothing was lost.\n\n{UNDECIDED}"));
    }

    #[test]
    fn lines_stay_lines() {
        assert_eq!(lines("one\r\n\ttwo\n\u{7}"), "one\n\ttwo\n\u{fffd}");
    }

    #[test]
    fn a_cut_is_at_a_character_and_says_so() {
        let cut = cut(&"ä".repeat(100), 51);
        assert!(cut.len() <= 51, "{}", cut.len());
        assert_eq!(cut, format!("{}\n… (the rest is left out)", "ä".repeat(12)));
    }

    #[test]
    fn points_have_no_needless_zeros() {
        assert_eq!([80.0, 41.5, 3.33, 0.0, 0.1].map(points), ["80", "41.5", "3.33", "0", "0.1"]);
    }
}
