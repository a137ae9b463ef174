//! One row for several, which counts their contents: "append ×48 from n1; ok ×48".

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use sim::MessageId;

use super::cut::Shown;
use super::lane_names::short_name;
use super::numbers::pattern;
use super::rows::{Part, Row, Way, What};
use crate::canvas::wrap;
use crate::explain::thousands;

/// A summary row names this many things, and counts the rest.
const NAMED: usize = 4;

/// The maximum number of columns for one text in a summary.
const WORDS: usize = 30;

/// What makes two rows alike.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Key {
    /// Sender and receiver. For a message that is one of several, the other side is left open.
    Message {
        from: Vec<usize>,
        to: Vec<usize>,
        word: String,
        lost: bool,
    },
    Mark {
        lanes: Vec<usize>,
        text: String,
    },
    World {
        text: String,
    },
    Silence,
}

pub(super) fn why_lost(row: &Row) -> Option<&str> {
    match &row.what {
        What::Message { part: Part::WholeLost { why } | Part::Lost { why }, .. }
        | What::Many { way: Way::Lost(why), .. } => Some(why),
        _ => None,
    }
}

/// The kind of a message. `Prepare(7)` and `Prepare { id: 7 }` are both a Prepare, and "is asked" is about being asked.
fn word(label: &str) -> String {
    let ends = |letter: char| letter.is_whitespace() || "({[".contains(letter);
    let word = label.split(ends).find(|word| !matches!(*word, "" | "is")).unwrap_or_default();
    // A number or a name, as in "i3 is up", does not say what kind of message this is.
    let number = word.strip_prefix(|letter: char| letter.is_ascii_lowercase()).unwrap_or(word);
    if number.parse::<u64>().is_ok() { pattern(label) } else { word.to_owned() }
}

pub(super) fn key(row: &Row) -> Key {
    let message = |from: &[usize], to: &[usize], label: &str, lost| {
        let (from, to) = (from.to_vec(), to.to_vec());
        Key::Message { from, to, word: word(label), lost }
    };
    match &row.what {
        What::Silence { .. } | What::Folded { .. } | What::Repeat { .. } => Key::Silence,
        What::World { text, .. } => Key::World { text: text.clone() },
        What::Mark { lanes, text, .. } => {
            let is_message = !row.messages.is_empty();
            Key::Mark { lanes: lanes.clone(), text: if is_message { word(text) } else { text.clone() } }
        }
        What::Many { lane, others, label, way: Way::Arrive } => message(others, &[*lane], label, false),
        What::Many { lane, others, label, way } => message(&[*lane], others, label, *way != Way::Leave),
        What::Message { from, to, label, .. } => message(&[*from], &[*to], label, why_lost(row).is_some()),
    }
}

/// One row for several.
pub(super) fn in_short(shown: &Shown, rows: &[Row], keys: &[Key]) -> Row {
    let (first, last) = (&rows[0], rows.last().expect("a run has rows"));
    let at_us = (first.at_us.0, last.at_us.1);
    let kinds: BTreeSet<&Key> = keys.iter().filter(|key| **key != Key::Silence).collect();
    let times = || things(&rows.iter().collect::<Vec<_>>());
    let is_in_flight = |row: &Row| matches!(row.what, What::Message { part: Part::Departure, .. });
    let what = match kinds.into_iter().collect::<Vec<_>>()[..] {
        [Key::Message { from, to, word, lost: false }]
            if from.len() == 1 && to.len() == 1 && !rows.iter().any(is_in_flight) =>
        {
            What::Message { from: from[0], to: to[0], label: format!("{word} ×{}", times()), part: Part::Whole }
        }
        [Key::Mark { lanes, text }] => {
            let drawn = rows
                .iter()
                .find_map(|row| if let What::Mark { mark, tone, .. } = row.what { Some((mark, tone)) } else { None });
            let (mark, tone) = drawn.expect("all rows that are no silence are marks");
            What::Mark { lanes: lanes.clone(), mark, text: format!("{text} ×{}", times()), tone }
        }
        [] => What::Silence { duration_us: at_us.1 - at_us.0 },
        _ => What::Folded { text: summary(shown, rows, keys) },
    };
    Row {
        time_us: Some(at_us),
        what,
        focus: false,
        because: false,
        events: rows.iter().map(|row| row.events).sum(),
        at_us,
        messages: Vec::new(),
        is_life: false,
        is_timer: false,
        is_in_short: true,
        lives: last.lives.clone(),
    }
}

/// How many things these rows show: a message is one, whichever of its ends are there.
fn things(rows: &[&Row]) -> usize {
    let mut messages: Vec<MessageId> = rows.iter().flat_map(|row| row.messages.iter().copied()).collect();
    messages.sort_unstable();
    messages.dedup();
    messages.len() + rows.iter().filter(|row| row.messages.is_empty() && row.events > 0).count()
}

/// "append ×48 from n1 (2 lost); ok ×46; 3 more of other kinds": the commonest kinds, each once, and timers last.
/// Notes that differ only in their numbers are of one kind.
fn summary(shown: &Shown, rows: &[Row], keys: &[Key]) -> String {
    let mut groups: BTreeMap<(bool, String), Group> = BTreeMap::new();
    for (first, (row, key)) in rows.iter().zip(keys).enumerate() {
        let (word, lanes) = match key {
            Key::Silence => continue,
            Key::World { text } => (text, &[][..]),
            Key::Mark { lanes, text } => (text, &lanes[..]),
            Key::Message { from, word, .. } => (word, &from[..]),
        };
        // A message to oneself is drawn as a mark, but is of one kind with those to others.
        let is_message = !row.messages.is_empty();
        let new = || Group { word, is_message, first, lanes: BTreeSet::new(), rows: Vec::new() };
        let kind = if is_message { word.clone() } else { pattern(word) };
        let group = groups.entry((is_message, kind)).or_insert_with(new);
        group.lanes.extend(lanes);
        group.rows.push(row);
    }
    let mut groups: Vec<Group> = groups.into_values().collect();
    groups.sort_by_cached_key(|group| (group.rows[0].is_timer, Reverse(things(&group.rows)), group.first));
    let others = groups.split_off(if groups.len() > NAMED + 1 { NAMED } else { groups.len() });
    let others: usize = others.iter().map(|group| things(&group.rows)).sum();
    let said = groups.iter().map(|group| group.said(shown));
    said.chain((others > 0).then(|| format!("{} more of other kinds", thousands(others as u64))))
        .collect::<Vec<_>>()
        .join("; ")
}

/// Things of one kind.
struct Group<'a> {
    word: &'a str,
    is_message: bool,
    /// The index of the group's first row.
    first: usize,
    /// The lanes where the group's rows happen or come from.
    lanes: BTreeSet<usize>,
    rows: Vec<&'a Row>,
}

impl Group<'_> {
    fn said(&self, shown: &Shown) -> String {
        let (short, times) = (|text: &str| wrap(text, WORDS, 1).concat(), things(&self.rows));
        let are_equal = || self.rows.iter().all(|row| text(row) == self.word);
        let what = match (times, self.is_message) {
            (1, true) => short(text(self.rows[0])),
            (1, false) => short(self.word),
            (_, false) if !are_equal() => format!("{} ×{times}", short(&pattern(self.word))),
            _ => format!("{} ×{times}", short(self.word)),
        };
        let lost = match self.rows.iter().filter(|row| why_lost(row).is_some()).map(|row| row.messages.len()).sum() {
            0 => String::new(),
            lost if lost >= times => " (lost)".to_owned(),
            lost => format!(" ({lost} lost)"),
        };
        match self.lanes.first().filter(|_| self.lanes.len() == 1).map(|lane| short_name(shown.lanes[*lane])) {
            Some(lane) if self.is_message => format!("{what} from {lane}{lost}"),
            Some(lane) => format!("{lane}: {what}"),
            None => format!("{what}{lost}"),
        }
    }
}

/// The label or the note of a row.
pub(super) fn text(row: &Row) -> &str {
    match &row.what {
        What::Message { label, .. } | What::Many { label, .. } => label,
        What::Mark { text, .. } | What::World { text, .. } | What::Folded { text } | What::Repeat { text } => text,
        What::Silence { .. } => "",
    }
}
