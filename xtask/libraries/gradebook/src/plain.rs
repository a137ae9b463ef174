//! Names and points as plain text, without anything that could act on a terminal or reorder a line.

use system::printed;

/// `text` on one line.
pub fn line(text: &str) -> String {
    let one = lines(text);
    one.chars().map(|c| if matches!(c, '\n' | '\t') { ' ' } else { c }).collect()
}

/// `text` with its lines and tabs.
pub fn lines(text: &str) -> String {
    let visible = |c: char| match c {
        '\u{2028}' | '\u{2029}' => '\n',
        // These marks reorder the text around them: `a\u{202e}b` can look like a different text.
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => '\u{fffd}',
        c if is_no_character(c) => '\u{fffd}',
        c => c,
    };
    printed::sanitize(&text.replace("\r\n", "\n")).chars().map(visible).collect()
}

/// Whether this is one of Unicode's noncharacters. XML can't carry those of the first plane.
fn is_no_character(c: char) -> bool {
    let code = u32::from(c);
    (0xfdd0..=0xfdef).contains(&code) || code & 0xfffe == 0xfffe
}

/// Points as people write them: `41.5`, `80`.
pub fn points(points: f64) -> String {
    let text = format!("{points:.2}");
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// Points as a whole number of hundredths, in which they are added up.
pub fn hundredths(points: f64) -> u64 {
    (points * 100.0).round() as u64
}
