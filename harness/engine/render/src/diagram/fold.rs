//! Summarising repeated rows, so that the important ones fit on a screen.
//!
//! A leader's heartbeats fill pages and say one thing. When there are more rows than asked for, runs of rows become one
//! row that counts their contents: "append ×48 from n1; ok ×48". Repeated rows are folded first, then other messages
//! and plain notes, then single losses, then crashes and partitions. Within each level, the rows furthest from the
//! focus go first. The rows just before the focus matter most to the reader, so they are folded last, and so are the
//! rows around the events that explain the focus.

use std::collections::{BTreeMap, BTreeSet};

use sim::{MessageId, Tone};

use super::cut::Shown;
use super::rows::{Part, Row, What};
use crate::canvas::wrap;
use crate::explain::thousands;

/// A row counts as repeated if it occurs this often.
const OFTEN: usize = 3;
/// This many messages lost for one reason say little: the fault has a row or an entry of its own.
const MANY_LOST: usize = 5;
/// A run of fewer rows is not summarised.
const RUN: usize = 3;
/// With fewer rows than this, there is no room for summaries.
pub(super) const FEW: usize = 8;
/// This many rows before the focus are never summarised, or a quarter of the rows asked for if that is less.
const NEAR: usize = 12;
/// Around an event that explains the focus, a row's distance is multiplied by this factor.
const BECAUSE: usize = 10;
/// A summary row names this many things, and counts the rest.
const NAMED: usize = 4;

/// The levels at which rows are folded, in the order in which they are folded.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Worth {
    Silence,
    Repeated,
    Plain,
    Lost,
    Turn,
    Breach,
}

const LEVELS: [Worth; 4] = [Worth::Repeated, Worth::Plain, Worth::Lost, Worth::Turn];

/// The maximum number of columns for one text in a summary.
const WORDS: usize = 30;

/// What makes two rows alike.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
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

/// At most `max_rows` rows where folding can achieve that.
pub(super) fn fold(rows: &[Row], shown: &Shown, max_rows: usize) -> Vec<Row> {
    if rows.len() <= max_rows || max_rows < FEW {
        return rows.to_vec();
    }
    let keys: Vec<Key> = rows.iter().map(key).collect();
    let worths = worths(rows, &keys);
    // Before a missed deadline, the last progress matters most.
    let is_the_end = |row: &Row| row.focus || matches!(row.what, What::Repeat { .. });
    let focus = rows.iter().position(is_the_end).unwrap_or(rows.len() - 1);
    let near = NEAR.min(max_rows / 4);
    let distances = distances(rows, focus);
    let runs = |level: Worth, far: usize| runs(&worths, &distances, level, far);
    let fits = |level: Worth, far: usize| {
        let saved: usize = runs(level, far).iter().map(|(from, to)| to - from - 1).sum();
        rows.len() - saved <= max_rows
    };
    let level = LEVELS.into_iter().find(|level| fits(*level, near)).unwrap_or(Worth::Turn);
    // The further away folding begins, the less is summarised.
    let (mut far, mut too_far) = (near, max_rows);
    while too_far - far > 1 {
        let between = far.midpoint(too_far);
        if fits(level, between) { far = between } else { too_far = between }
    }
    let mut folded = Vec::new();
    let mut next = 0;
    for (from, to) in runs(level, far) {
        folded.extend_from_slice(&rows[next..from]);
        folded.push(in_short(shown, &rows[from..to], &keys[from..to]));
        next = to;
    }
    folded.extend_from_slice(&rows[next..]);
    folded
}

fn worths(rows: &[Row], keys: &[Key]) -> Vec<Worth> {
    let mut alike: BTreeMap<&Key, Vec<&Row>> = BTreeMap::new();
    for (row, key) in rows.iter().zip(keys) {
        alike.entry(key).or_default().push(row);
    }
    let often: BTreeSet<&Key> = alike
        .into_iter()
        .filter(|(_, rows)| rows.len() >= OFTEN && things(rows) >= OFTEN)
        .map(|(key, _)| key)
        .collect();
    let mut losses: BTreeMap<&str, usize> = BTreeMap::new();
    rows.iter().filter_map(why_lost).for_each(|why| *losses.entry(why).or_default() += 1);
    let worth = |(row, key): (&Row, &Key)| match &row.what {
        _ if row.focus || row.because => Worth::Breach,
        What::Repeat { .. } => Worth::Breach,
        What::Silence { .. } | What::Folded { .. } => Worth::Silence,
        What::World { .. } => Worth::Turn,
        What::Mark { .. } if row.is_life => Worth::Turn,
        What::Mark { tone: Tone::Bad, .. } => Worth::Breach,
        What::Mark { tone: Tone::Good, .. } => Worth::Turn,
        What::Mark { tone: Tone::Fault, .. } => Worth::Lost,
        What::Message { part: Part::WholeLost { why } | Part::Lost { why }, .. } => {
            if losses[why.as_str()] < MANY_LOST { Worth::Lost } else { Worth::Plain }
        }
        _ if often.contains(key) => Worth::Repeated,
        What::Mark { .. } | What::Message { .. } | What::Many { .. } => Worth::Plain,
    };
    rows.iter().zip(keys).map(worth).collect()
}

fn why_lost(row: &Row) -> Option<&str> {
    match &row.what {
        What::Message { part: Part::WholeLost { why } | Part::Lost { why }, .. } => Some(why),
        _ => None,
    }
}

/// How far each row is from the focus, or from an event that explains it. Rows after the focus count as twice as far
/// away: they explain little.
fn distances(rows: &[Row], focus: usize) -> Vec<usize> {
    let causes: Vec<usize> = (0..rows.len()).filter(|row| rows[*row].because).collect();
    let distance = |row: usize| {
        let from_focus = if row <= focus { focus - row } else { 2 * (row - focus) };
        causes.iter().map(|cause| BECAUSE * row.abs_diff(*cause)).fold(from_focus, usize::min)
    };
    (0..rows.len()).map(distance).collect()
}

/// The runs of rows worth no more than `level` and further away than `far` rows, as ranges.
fn runs(worths: &[Worth], distances: &[usize], level: Worth, far: usize) -> Vec<(usize, usize)> {
    let folds = |row: usize| worths[row] <= level && distances[row] > far;
    let mut runs = Vec::new();
    let mut row = 0;
    while row < worths.len() {
        let from = row;
        while row < worths.len() && folds(row) {
            row += 1;
        }
        let events = worths[from..row].iter().filter(|worth| **worth > Worth::Silence).count();
        if row - from >= RUN && events >= 2 {
            runs.push((from, row));
        }
        row = row.max(from + 1);
    }
    runs
}

/// The kind of a message. `Prepare(7)` and `Prepare { id: 7 }` are both a Prepare, and "is asked" is about being asked.
fn word(label: &str) -> String {
    let ends = |letter: char| letter.is_whitespace() || "({[".contains(letter);
    let word = label.split(ends).find(|word| !matches!(*word, "" | "is")).unwrap_or_default();
    // A number or a name, as in "i3 is up", does not say what kind of message this is.
    let number = word.strip_prefix(|letter: char| letter.is_ascii_lowercase()).unwrap_or(word);
    if number.parse::<u64>().is_ok() { pattern(label) } else { word.to_owned() }
}

/// The text with an N for each number: "receipt N (N cents)".
fn pattern(text: &str) -> String {
    let mut pattern = String::with_capacity(text.len());
    let mut is_in_number = false;
    for letter in text.chars() {
        let is_digit = letter.is_ascii_digit();
        if !(is_digit && is_in_number) {
            pattern.push(if is_digit { 'N' } else { letter });
        }
        is_in_number = is_digit;
    }
    pattern
}

fn key(row: &Row) -> Key {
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
        What::Many { lane, others, label, arrive: false } => message(&[*lane], others, label, false),
        What::Many { lane, others, label, arrive: true } => message(others, &[*lane], label, false),
        What::Message { from, to, label, .. } => message(&[*from], &[*to], label, why_lost(row).is_some()),
    }
}

/// One row for several.
fn in_short(shown: &Shown, rows: &[Row], keys: &[Key]) -> Row {
    let (first, last) = (&rows[0], rows.last().expect("a run has rows"));
    let at_us = (first.at_us.0, last.at_us.1);
    let kinds: BTreeSet<&Key> = keys.iter().filter(|key| **key != Key::Silence).collect();
    let times = things(&rows.iter().collect::<Vec<_>>());
    let what = match kinds.into_iter().collect::<Vec<_>>()[..] {
        [Key::Message { from, to, word, lost: false }] if from.len() == 1 && to.len() == 1 => {
            What::Message { from: from[0], to: to[0], label: format!("{word} ×{times}"), part: Part::Whole }
        }
        [Key::Mark { lanes, text }] => {
            let drawn = rows
                .iter()
                .find_map(|row| if let What::Mark { mark, tone, .. } = row.what { Some((mark, tone)) } else { None });
            let (mark, tone) = drawn.expect("all rows that are no silence are marks");
            What::Mark { lanes: lanes.clone(), mark, text: format!("{text} ×{times}"), tone }
        }
        _ => What::Folded { text: format!("… {}", summary(shown, rows, keys)) },
    };
    Row {
        time_us: Some(at_us),
        what,
        focus: false,
        because: false,
        events: rows.iter().map(|row| row.events).sum(),
        at_us,
        messages: rows.iter().flat_map(|row| row.messages.iter().copied()).collect(),
        is_life: false,
        is_in_short: true,
        lives: last.lives.clone(),
    }
}

/// How many things these rows show: a message is one, whichever of its ends are there.
fn things(rows: &[&Row]) -> usize {
    let messages: BTreeSet<MessageId> = rows.iter().flat_map(|row| row.messages.iter().copied()).collect();
    messages.len() + rows.iter().filter(|row| row.messages.is_empty() && row.events > 0).count()
}

/// "append ×48 from n1 (2 lost); ok ×46; 3 more of other kinds": the commonest kinds, each once, in the order in which
/// they first happen. Notes that differ only in their numbers are of one kind.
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
    groups.sort_by_cached_key(|group| (std::cmp::Reverse(things(&group.rows)), group.first));
    let others = groups.split_off(if groups.len() > NAMED + 1 { NAMED } else { groups.len() });
    let others: usize = others.iter().map(|group| things(&group.rows)).sum();
    groups.sort_by_key(|group| group.first);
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
            (1, true) => format!("\"{}\"", short(text(self.rows[0]))),
            (1, false) => short(self.word),
            (_, false) if !are_equal() => format!("{} ×{times}", short(&pattern(self.word))),
            _ => format!("{} ×{times}", short(self.word)),
        };
        let lost = match self.rows.iter().filter(|row| why_lost(row).is_some()).count() {
            0 => String::new(),
            lost if lost >= times => " (lost)".to_owned(),
            lost => format!(" ({lost} lost)"),
        };
        match self.lanes.first().filter(|_| self.lanes.len() == 1).map(|lane| shown.lanes[*lane]) {
            Some(lane) if self.is_message => format!("{what} from {lane}{lost}"),
            Some(lane) => format!("{lane}: {what}"),
            None => format!("{what}{lost}"),
        }
    }
}

/// The label or the note of a row.
fn text(row: &Row) -> &str {
    match &row.what {
        What::Message { label, .. } | What::Many { label, .. } => label,
        What::Mark { text, .. } | What::World { text, .. } | What::Folded { text } | What::Repeat { text } => text,
        What::Silence { .. } => "",
    }
}

/// Merges equal messages into one row, if they leave one lane at one instant for several others, or arrive at one lane
/// one after another.
pub(super) fn gather(rows: Vec<Row>) -> Vec<Row> {
    let mut merged: Vec<Row> = Vec::new();
    for row in rows {
        if let Some(last) = merged.last_mut()
            && let Some(what) = with_one_more(last, &row)
        {
            let times = [last.time_us, row.time_us].into_iter().flatten();
            last.time_us = times.reduce(|one, other| (one.0.min(other.0), one.1.max(other.1)));
            last.what = what;
            last.because |= row.because;
            last.events += row.events;
            last.at_us.1 = row.at_us.1;
            last.messages.extend(row.messages);
            continue;
        }
        merged.push(row);
    }
    merged
}

/// What `row` shows if the message of the next row is merged into it.
fn with_one_more(row: &Row, next: &Row) -> Option<What> {
    let (lane, other, label, arrive) = end_of(&next.what)?;
    let (same_lane, others, said, arrives) = match &row.what {
        What::Many { lane, others, label, arrive } => (*lane, others.clone(), label, *arrive),
        what => end_of(what).map(|(lane, other, label, arrive)| (lane, vec![other], label, arrive))?,
    };
    let together = arrive || row.at_us == next.at_us;
    let alike = same_lane == lane && said == label && arrives == arrive && !others.contains(&other);
    if row.focus || next.focus || !together || !alike {
        return None;
    }
    let others = others.into_iter().chain([other]).collect();
    Some(What::Many { lane, others, label: label.clone(), arrive })
}

/// For a row with one end of a message: the lane of that end, the lane of the other end, the label, and whether it
/// arrives.
fn end_of(what: &What) -> Option<(usize, usize, &String, bool)> {
    match what {
        What::Message { from, to, label, part: Part::Departure } => Some((*from, *to, label, false)),
        What::Message { from, to, label, part: Part::Arrival } => Some((*to, *from, label, true)),
        _ => None,
    }
}
