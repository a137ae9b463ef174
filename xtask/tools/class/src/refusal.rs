//! Why something that a student handed in is not graded, and how its names are shown.

use std::fmt;

use system::printed;
use unicode_normalization::UnicodeNormalization;

/// Why something is not graded, in words for the student: what is wrong, and what to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// The reason, in one or two sentences.
    pub reason: String,
}

impl Refusal {
    pub(crate) fn new(reason: impl Into<String>) -> Refusal {
        Refusal { reason: reason.into() }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.reason)
    }
}

impl std::error::Error for Refusal {}

/// A name or a path that somebody else chose, as one line that is short enough to show. Any character that is
/// invisible, changes the direction of writing or moves a cursor becomes U+FFFD. The result is in Unicode's form NFC,
/// because macOS writes `ü` as two characters where others write one.
pub(crate) fn shown(text: &str) -> String {
    const MAX_SHOWN: usize = 160;
    let visible = |c: char| match c {
        '\t' | '\n' | '\u{2028}' | '\u{2029}' => ' ',
        '\u{ad}' | '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' => {
            '\u{fffd}'
        }
        '\u{feff}' | '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e007f}' => '\u{fffd}',
        c => c,
    };
    let harmless: String = printed::sanitize(text).nfc().collect();
    let mut kept: String = harmless.chars().take(MAX_SHOWN).map(visible).collect();
    if harmless.chars().nth(MAX_SHOWN).is_some() {
        kept.push('…');
    }
    kept
}
