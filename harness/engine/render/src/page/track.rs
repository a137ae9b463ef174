//! A *track* is a text that changes during a run, such as the `Debug` text of a node's state. It is stored as diffs, so
//! a log of a thousand entries that grows by one costs only that entry.

use serde::Serialize;

/// The minimum length of a common part that is worth keeping, in bytes.
const MIN_COMMON_BYTES: usize = 24;

/// A step from one text to the next. Lengths are in units of UTF-16, as a browser counts.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
enum Edit {
    /// This much of the old text is kept, or skipped if the number is negative.
    Old(i64),
    /// This text is inserted.
    New(String),
}

/// The events at which a text changes, each with the edits that produce it from the previous text. The first is
/// produced from an empty text.
#[derive(Default, Serialize)]
#[serde(transparent)]
pub(super) struct Track {
    changes: Vec<(i64, Vec<Edit>)>,
    #[serde(skip)]
    text: String,
}

impl Track {
    /// From this event on, the text is this.
    pub fn set(&mut self, event: i64, text: &str) {
        if text != self.text {
            let mut edits = Vec::new();
            diff(&self.text, text, &mut edits);
            self.changes.push((event, edits));
            text.clone_into(&mut self.text);
        }
    }
}

/// Keeps the beginning and the end that both have. Between them, the middle of the old text is looked for in the new one, and if it
/// is there, both halves are compared again. Not the fewest edits, but few, and quickly.
fn diff(old: &str, new: &str, edits: &mut Vec<Edit>) {
    let head = longest_common(old, new, |length| old.get(..length).is_some_and(|head| new.starts_with(head)));
    let kept = &old[..head];
    let old = &old[head..];
    let new = &new[head..];
    push(edits, utf16_len(kept));
    let tail = longest_common(old, new, |length| old.get(old.len() - length..).is_some_and(|tail| new.ends_with(tail)));
    let kept = &old[old.len() - tail..];
    let old = &old[..old.len() - tail];
    let new = &new[..new.len() - tail];
    match find_anchor(old, new) {
        Some((in_old, in_new)) => {
            diff(&old[..in_old], &new[..in_new], edits);
            diff(&old[in_old..], &new[in_new..], edits);
        }
        None => {
            push(edits, -utf16_len(old));
            edits.extend((!new.is_empty()).then(|| Edit::New(new.to_owned())));
        }
    }
    push(edits, utf16_len(kept));
}

/// A length for which `is_common` holds: the greatest, or one near it where characters have several bytes.
fn longest_common(old: &str, new: &str, is_common: impl Fn(usize) -> bool) -> usize {
    let mut common = 0;
    let mut too_long = old.len().min(new.len()) + 1;
    while too_long - common > 1 {
        let between = common.midpoint(too_long);
        // A character has up to four bytes, so one of these lengths ends with one.
        match (between..too_long.min(between + 4)).find(|length| is_common(*length)) {
            Some(length) => common = length,
            None => too_long = between,
        }
    }
    common
}

/// Where a piece from the middle of the old text is in both texts. Lists are repetitive, so the search goes only as far
/// from the old position as the text has grown or shrunk.
fn find_anchor(old: &str, new: &str) -> Option<(usize, usize)> {
    let boundary = |text: &str, from: usize| (from..=text.len()).find(|index| text.is_char_boundary(*index));
    let in_old = boundary(old, old.len() / 2).filter(|_| old.len() >= 2 * MIN_COMMON_BYTES)?;
    let piece = &old[in_old..boundary(old, in_old + MIN_COMMON_BYTES)?];
    let from = boundary(new, in_old.saturating_sub(old.len().saturating_sub(new.len()) + MIN_COMMON_BYTES / 2))?;
    Some((in_old, from + new[from..].find(piece)?))
}

fn utf16_len(text: &str) -> i64 {
    (if text.is_ascii() { text.len() } else { text.encode_utf16().count() }) as i64
}

fn push(edits: &mut Vec<Edit>, utf16_len: i64) {
    match edits.last_mut() {
        _ if utf16_len == 0 => {}
        Some(Edit::Old(last)) if last.signum() == utf16_len.signum() => *last += utf16_len,
        _ => edits.push(Edit::Old(utf16_len)),
    }
}

/// Adds an item to a list: a line with tabs between its fields.
pub(super) fn line(out: &mut String, fields: [&str; 3]) {
    for (field, end) in fields.into_iter().zip(['\t', '\t', '\n']) {
        if field.contains('\t') || field.contains('\n') {
            out.push_str(&field.replace(['\t', '\n'], " "));
        } else {
            out.push_str(field);
        }
        out.push(end);
    }
}

/// The text of a track in JSON at an event, found as a page finds it.
#[cfg(test)]
pub(super) fn text_at(track: &serde_json::Value, event: i64) -> String {
    let mut text: Vec<u16> = Vec::new();
    for change in track.as_array().expect("a track").iter().filter(|change| change[0].as_i64() <= Some(event)) {
        let mut old = std::mem::take(&mut text).into_iter();
        for edit in change[1].as_array().expect("edits") {
            match edit.as_i64() {
                Some(kept @ 0..) => text.extend(old.by_ref().take(kept as usize)),
                Some(left_out) => old.by_ref().take(-left_out as usize).for_each(drop),
                None => text.extend(edit.as_str().expect("a text").encode_utf16()),
            }
        }
    }
    String::from_utf16(&text).expect("no character is cut in two")
}

#[cfg(test)]
mod tests {
    use rand::RngExt;

    use super::*;

    #[test]
    fn every_text_is_found_again_from_the_edits() {
        let random = &mut sim::Seed::new(1).stream("texts");
        let mut track = Track::default();
        let mut texts = Vec::new();
        let mut letters = Vec::new();
        for event in 0..150 {
            for _ in 0..random.random_range(0..4) {
                let from = random.random_range(0..=letters.len());
                let to = letters.len().min(from + random.random_range(0..20));
                let new = (0..random.random_range(0..25))
                    .map(|_| ['a', 'b', 'ä', 'ö', '…', '🦀'][random.random_range(0..6usize)]);
                letters.splice(from..to, new.collect::<Vec<_>>());
            }
            texts.push(String::from_iter(&letters));
            track.set(event, &texts[event as usize]);
        }
        let json = serde_json::to_value(&track).expect("plain data");
        for event in (0..150).step_by(7) {
            assert_eq!(text_at(&json, event), texts[event as usize]);
        }
    }

    #[test]
    fn a_long_list_between_two_changes_is_not_said_again() {
        let state = |n: usize| format!("Node {{ term: {n}, log: {:?}, commit: {n} }}", vec![("term", 1); 500 + n]);
        let mut track = Track::default();
        (0..100).for_each(|n| track.set(n as i64, &state(n)));
        let size_bytes = serde_json::to_string(&track).expect("plain data").len();
        assert!(size_bytes < 3 * state(0).len(), "{size_bytes}");
    }
}
