//! Keeps Moodle from showing `r1(y)` or `O(n)` with a picture.
//!
//! Its filter (`filter/emoticon`) is on by default. It replaces these texts anywhere in the HTML, also in an attribute
//! or at the end of an entity. An entity in their place is no protection, because a site may clean the HTML first.

use super::markup::writable;

/// The texts of `emoticon_manager::default_emoticons`.
const EMOTICONS: [&str; 30] = [
    "( )", "(grr)", "(h)", "(heart)", "(martin)", "(n)", "(y)", "8-)", "8-.", "8-[", "8-o", ":(", ":)", ":-(", ":-)",
    ":-/", ":-D", ":-I", ":-P", ":-X", ":-p", ":o)", ";-)", "B-)", "P-|", "V-.", "^-)", "xx-P", "|-.", "}-]",
];

const WORD_JOINER: char = '\u{2060}';

/// The text or HTML with an invisible character after the first of each emoticon. No entity is split by that.
pub fn broken_up(text: &str) -> String {
    // A control character becomes a space, which may complete `( )`.
    let text = writable(text);
    let mut broken = String::with_capacity(text.len());
    for (at, c) in text.char_indices() {
        broken.push(c);
        if EMOTICONS.iter().any(|emoticon| emoticon.starts_with(c) && text[at..].starts_with(emoticon)) {
            broken.push(WORD_JOINER);
        }
    }
    broken
}
