//! Which rows keep their place on a screen, and which are only summarised.
//!
//! Each row gets a worth. The rows that the story is about come first. Then come the last progress before a missed deadline, crashes, and the messages that set
//! those rows off, one after another. Then come rare things, and rows that name the same request or value. What happens again
//! and again comes last, and of two equal rows the one that is nearer to the focus. The rows between those that are kept
//! become [summaries](super::summary).

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use sim::{MessageId, Tone};

use super::cut::Shown;
use super::lane_names::is_a_node;
use super::numbers::pattern;
use super::rows::{Part, Row, What};
use super::summary::{Key, in_short, key, text, why_lost};

/// With fewer rows than this, there is no room for summaries.
pub(super) const FEW: usize = 8;

/// The worth of a row by what it shows.
const NEEDED: u32 = 1_000;
const LAST_PROGRESS: u32 = 120;
const LAST_CRASH: u32 = 100;
const CAUSE: u32 = 90;
const RARE_LOSS: u32 = 65;
const SAME_SUBJECT: u32 = 60;
const TURN: u32 = 50;
const RARE_NOTE: u32 = 45;
const RARE_MESSAGE: u32 = 40;
const LAST_OF_MANY: u32 = 25;
const ONE_OF_MANY: u32 = 0;
/// What a cause loses for each message between it and its effect.
const A_LINK: u32 = 8;
/// What a row gains right before a row that the story is about. It halves every few rows.
const NEAR: u32 = 32;
const HALVING_ROWS: usize = 3;
/// What a row gains if its lane is just then doing what the story is about, or is about to crash.
const SAME_HANDLER: u32 = 25;
/// A row of less worth is summarised even if there is room for it.
const WORTHLESS: u32 = 8;

/// Something is rare if it has at most this many rows.
const RARE: usize = 3;
/// A word names one request or value if at most this many rows have it.
const ONE_SUBJECT: usize = 12;
/// How many of the last crashes and restarts have the [higher worth](LAST_CRASH).
const LAST_LIVES: usize = 4;

/// How many rows show the [last progress](LAST_PROGRESS) before a missed deadline.
const LAST_STEPS: usize = 2;

/// Rows, with all that is needed to fold them to any number.
pub(super) struct Folder {
    rows: Vec<Row>,
    keys: Vec<Key>,
    /// The rows that may be kept, the best one first, each with its worth.
    ranking: Vec<(usize, u32)>,
}

impl Folder {
    /// `causes` has the messages that set off what the story is about, each with the number of messages in between.
    pub fn of(rows: Vec<Row>, causes: &BTreeMap<MessageId, u32>) -> Self {
        let keys: Vec<Key> = rows.iter().map(key).collect();
        let worths = worths(&rows, &keys, causes).into_iter().zip(gains(&rows)).map(|(worth, gain)| worth + gain);
        let mut ranking: Vec<(usize, u32)> = worths.enumerate().filter(|(_, worth)| *worth >= WORTHLESS).collect();
        ranking.sort_by_key(|(place, worth)| Reverse((*worth, *place)));
        Folder { rows, keys, ranking }
    }

    /// At most `max_rows` rows, unless the story is about more.
    pub fn fold(&self, shown: &Shown, max_rows: usize) -> Vec<Row> {
        let Folder { rows, keys, ranking } = self;
        if rows.len() <= max_rows {
            return rows.clone();
        }
        let (mut kept, mut count) = (BTreeSet::new(), 1);
        for &(place, worth) in ranking {
            let is_a_gap = |other: Option<usize>| other.is_some_and(|it| it < rows.len() && !kept.contains(&it));
            // The row takes the place of a summary, and leaves one on each side where there are more rows.
            let more = usize::from(is_a_gap(place.checked_sub(1))) + usize::from(is_a_gap(Some(place + 1)));
            if worth >= NEEDED || count + more <= max_rows {
                count += more;
                kept.insert(place);
            }
        }
        let (mut folded, mut next) = (Vec::new(), 0);
        for place in kept.into_iter().chain([rows.len()]) {
            match &rows[next..place] {
                [] => {}
                [one]
                | [Row { what: What::Silence { .. }, .. }, one]
                | [one, Row { what: What::Silence { .. }, .. }] => folded.push(one.clone()),
                gap => folded.push(in_short(shown, gap, &keys[next..place])),
            }
            folded.extend(rows.get(place).cloned());
            next = place + 1;
        }
        folded
    }
}

fn is_the_subject(row: &Row) -> bool {
    row.focus || row.because
}

/// The worth of each row by what it shows.
fn worths(rows: &[Row], keys: &[Key], causes: &BTreeMap<MessageId, u32>) -> Vec<u32> {
    // Rows are alike whatever their lanes and numbers are.
    let kind = |key: &Key| match key {
        Key::Mark { text, .. } => Key::Mark { lanes: Vec::new(), text: pattern(text) },
        Key::Message { word, lost, .. } => {
            Key::Message { from: Vec::new(), to: Vec::new(), word: word.clone(), lost: *lost }
        }
        key => key.clone(),
    };
    let mut kinds: BTreeMap<Key, Vec<usize>> = BTreeMap::new();
    keys.iter().enumerate().for_each(|(place, key)| kinds.entry(kind(key)).or_default().push(place));
    let last_lives: Vec<usize> = (0..rows.len()).rev().filter(|place| rows[*place].is_life).take(LAST_LIVES).collect();
    let mut worths = vec![ONE_OF_MANY; rows.len()];
    for alike in kinds.values() {
        for (later, &place) in alike.iter().rev().enumerate() {
            let row = &rows[place];
            worths[place] = match &row.what {
                _ if is_the_subject(row) => NEEDED,
                What::Repeat { .. } | What::Mark { tone: Tone::Bad, .. } if later < RARE + 1 => NEEDED,
                What::Silence { .. } => ONE_OF_MANY,
                _ if last_lives.contains(&place) => LAST_CRASH,
                What::Mark { tone: Tone::Fault, .. } if later == 0 => RARE_LOSS,
                _ if why_lost(row).is_some() && alike.len() <= RARE => RARE_LOSS,
                What::World { .. } | What::Mark { tone: Tone::Good, .. } if later == 0 => TURN,
                _ if row.is_timer => ONE_OF_MANY,
                What::Mark { .. } if alike.len() <= RARE => RARE_NOTE,
                What::Message { part: Part::Departure, .. } => ONE_OF_MANY,
                What::Message { .. } | What::Many { .. } if alike.len() <= RARE => RARE_MESSAGE,
                _ if later == 0 => LAST_OF_MANY,
                _ => ONE_OF_MANY,
            };
            let links = row.messages.iter().filter_map(|message| causes.get(message)).min();
            worths[place] = worths[place].max(links.map_or(0, |links| CAUSE.saturating_sub(A_LINK * links)));
        }
    }
    same_subject(rows).into_iter().for_each(|place| worths[place] = worths[place].max(SAME_SUBJECT));
    let before_the_repeats = rows.iter().position(|row| matches!(row.what, What::Repeat { .. })).unwrap_or(0);
    let is_progress = |place: &usize| !rows[*place].columns().is_empty() && !rows[*place].is_timer;
    for place in (0..before_the_repeats).rev().filter(is_progress).take(LAST_STEPS) {
        worths[place] = worths[place].max(LAST_PROGRESS);
    }
    worths
}

/// The rows that share a rare word with digits, such as the id of a request, with a row that the story is about.
fn same_subject(rows: &[Row]) -> Vec<usize> {
    fn words(row: &Row) -> impl Iterator<Item = &str> {
        let words = text(row).split(|letter: char| !letter.is_alphanumeric() && letter != '#');
        words.filter(|word| word.ends_with(|letter: char| letter.is_ascii_digit()) && !is_a_node(word))
    }
    let mut places: BTreeMap<&str, BTreeSet<usize>> =
        rows.iter().filter(|row| is_the_subject(row)).flat_map(words).map(|word| (word, BTreeSet::new())).collect();
    for (place, row) in rows.iter().enumerate() {
        for word in words(row) {
            places.get_mut(word).into_iter().for_each(|places| _ = places.insert(place));
        }
        places.retain(|_, places| places.len() <= ONE_SUBJECT);
        if places.is_empty() {
            break;
        }
    }
    places.into_values().flatten().collect()
}

/// What each row gains by where it is.
fn gains(rows: &[Row]) -> Vec<u32> {
    let mut gains = vec![0; rows.len()];
    // Before a missed deadline, the last progress matters most.
    let is_the_end = |row: &Row| row.focus || matches!(row.what, What::Repeat { .. });
    let end = rows.iter().position(is_the_end).unwrap_or(rows.len());
    let causes = (0..rows.len()).filter(|place| rows[*place].because).map(|place| (place, NEAR / 2));
    for (place, near) in causes.chain([(end, NEAR)]) {
        for (between, gain) in gains[..place].iter_mut().rev().enumerate().take(6 * HALVING_ROWS) {
            *gain = (near >> (between / HALVING_ROWS)).max(*gain);
        }
    }
    gains.iter_mut().zip(rows).filter(|(_, row)| row.is_timer).for_each(|(gain, _)| *gain /= 4);
    let lives = (0..rows.len()).rev().filter(|place| rows[*place].is_life).take(LAST_LIVES);
    let mut in_a_handler = BTreeSet::new();
    for place in (0..rows.len()).filter(|place| is_the_subject(&rows[*place])).chain(lives) {
        let (at_us, lane) = (rows[place].at_us.1, acting_lane(&rows[place]));
        let is_then = |other: &usize| rows[*other].at_us.1 == at_us;
        let (before, after) = ((0..place).rev().take_while(is_then), (place + 1..rows.len()).take_while(is_then));
        let is_there = |other: &usize| acting_lane(&rows[*other]) == lane;
        in_a_handler.extend(before.filter(is_there).take(RARE).chain(after.filter(is_there).take(RARE)));
    }
    in_a_handler.into_iter().for_each(|place| gains[place] += SAME_HANDLER);
    gains
}

/// The lane on which the last event of a row happens.
fn acting_lane(row: &Row) -> Option<usize> {
    match &row.what {
        What::Message { to, .. } if why_lost(row).is_none() && row.time_us.is_some_and(|(sent, at)| sent < at) => {
            Some(*to)
        }
        What::Message { from: lane, .. } | What::Many { lane, .. } => Some(*lane),
        What::Mark { lanes, .. } => lanes.first().copied(),
        _ => None,
    }
}
