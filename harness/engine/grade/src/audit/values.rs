//! Rule 5: neither a story nor its printed test has a placeholder or raw bytes. No listed fault and no row
//! ends in the middle of a sentence.
//!
//! This is one of the rules for a story.
//!
//! A *placeholder* is a huge time that stands for "never". The *printed test* is the same run as Rust source.

use sim::fault_log::FaultEffect;
use sim::{Fault, Kind};

use super::story::{AuditResult, Story};

/// The times that stand for "never" in schedules, in milliseconds.
const NEVER_MS: [u64; 4] = [worlds::processes::NEVER_MS, u64::MAX / 1_000_000, u64::MAX / 1_000, u64::MAX];

/// No run lasts this long, in milliseconds. A number this close to a placeholder counts as one, because the length of
/// an endless fault is the placeholder minus its start.
const MAX_RUN_MS: u64 = 100_000_000;

/// A list of at least this many numbers below 256 is taken for bytes, if they are not in order.
const MIN_BYTES: usize = 8;

/// The endings with which the text of a request leads up to its time, as in "…, beginning at 5 ms".
const OPEN_ENDINGS: [&str; 3] = [",", ", beginning", ", starting"];

pub(super) fn check(story: &Story) -> AuditResult {
    has_whole_sentences(story)?;
    let violation = story.violation;
    let sentences = [&violation.happened, &violation.expected, &violation.actual].into_iter().chain(story.steps);
    let diagrams: Vec<String> = story.all_drawings().map(|drawing| drawing.text.to_plain()).collect();
    // A wall clock that is wrong may show any time.
    let has_wrong_clock = story.trace.fault_effects().iter().any(has_changed_a_wall_clock);
    let placeholder = |text: &String| placeholder(text).filter(|_| !has_wrong_clock || *text == story.test);
    // What is in a message or on a disk is up to the code under test, so a diagram may have any numbers.
    for (text, is_ours) in
        sentences.chain([&story.test]).map(|it| (it, true)).chain(diagrams.iter().map(|it| (it, false)))
    {
        let found = range_of_nodes(text).or_else(|| placeholder(text).or_else(|| raw_bytes(text)).filter(|_| is_ours));
        if let Some(found) = found {
            let place = if *text == story.test { "printed test" } else { "story" };
            return Err(format!("the {place} has {found}"));
        }
    }
    Ok(())
}

fn has_whole_sentences(story: &Story) -> AuditResult {
    let drawn = story.drawings.iter().flat_map(|drawing| &drawing.events);
    let rows = drawn.filter_map(|event| match &story.trace.events.get(event.0 as usize)?.kind {
        Kind::Note { text, .. } | Kind::World { text, .. } | Kind::Send { label: text, .. } => Some(text),
        _ => None,
    });
    // The later lines of a text are a dump of bytes.
    let is_open = |text: &&String| !text.contains('\n') && OPEN_ENDINGS.iter().any(|ending| text.ends_with(ending));
    match story.steps.iter().chain(rows).find(is_open) {
        Some(text) => Err(format!("a sentence ends in the middle: \"{text}\"")),
        None => Ok(()),
    }
}

fn has_changed_a_wall_clock(effect: &FaultEffect) -> bool {
    matches!(effect.planned, Fault::Offset { .. } | Fault::Jump { .. } | Fault::Freeze { .. })
        && effect.first_event().is_some()
}

/// A time that no run reaches: in a sentence, as the argument of a verb, or in the settings of a run.
fn placeholder(text: &str) -> Option<String> {
    let is_of_a_number = |letter: char| letter.is_ascii_digit() || "_,".contains(letter);
    let is_a_time = |line: &str, number: &str| {
        line.contains(&format!("{number} ms"))
            || line.contains(&format!("_ms({number}"))
            || line.contains(".with_settings(") && line.contains(&format!("_ms: {number}"))
            || line.contains("_for(") && line.contains(&format!("{number});"))
    };
    text.lines().find_map(|line| {
        let is_never = |number: &&str| number.replace(['_', ','], "").parse().is_ok_and(is_a_placeholder);
        let numbers = line.split(|letter| !is_of_a_number(letter)).map(|number| number.trim_matches(','));
        // A wall clock may be wrong by any amount.
        let found = numbers.filter(is_never).find(|number| is_a_time(line, number) && !line.contains("clock"))?;
        Some(format!("the placeholder {found}"))
    })
}

fn is_a_placeholder(number: u64) -> bool {
    NEVER_MS.iter().any(|never_ms| never_ms.abs_diff(number) < MAX_RUN_MS)
}

/// The settings of a run have lists of times, which look like bytes.
fn raw_bytes(text: &str) -> Option<String> {
    let lines = text.lines().filter(|line| !line.contains(".with_settings("));
    lines.flat_map(|line| line.split('[').skip(1)).find_map(|rest| {
        let bytes: Vec<u8> = rest.split([',', ']']).map_while(|item| item.trim().parse().ok()).collect();
        let is_raw = bytes.len() >= MIN_BYTES && !bytes.is_sorted() && bytes.iter().any(|byte| *byte > 31);
        is_raw.then(|| format!("raw bytes: {:?} …", &bytes[..MIN_BYTES]))
    })
}

/// A summary such as "n1…5", which names nodes that need not occur at all.
fn range_of_nodes(text: &str) -> Option<String> {
    let is_a_range = |word: &&str| {
        let ends = word.strip_prefix('n').and_then(|rest| rest.split_once('…'));
        ends.is_some_and(|(first, last)| first.parse::<u16>().is_ok() && last.parse::<u16>().is_ok())
    };
    let mut words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '…');
    words.find(is_a_range).map(|word| format!("the range {word} in place of the nodes"))
}
