//! Derives from a schedule the timetable of the client or the server: which messages it sends when, and when it closes
//! the channel.

use explore::Schedule;

use super::schedule::{BEGIN_MS, Entry, Setup, Side, Tamper};

/// The pause between the last step and the `close`, to which two round trips are added. It is well above the contract's
/// 10 ms, so an end that reacts only when the other one closes is clearly late.
const AFTER_LAST_MS: u64 = 60;

/// When this side has nothing more to send.
fn last_ms(schedule: &Schedule<Setup, Entry>, side: Side) -> u64 {
    let last = schedule.entries.iter().map(|entry| match *entry {
        Entry::Says { who, at_ms, .. }
        | Entry::SayTogether { who, at_ms, .. }
        | Entry::Chatters { who, at_ms, .. }
        | Entry::Gathers { who, at_ms, .. }
            if who == side =>
        {
            at_ms
        }
        Entry::Busy { who, until_ms, .. } if who != side => until_ms,
        Entry::OpenLate { after_ms } => after_ms,
        Entry::Tampers { from, tamper: Tamper::Halt { for_ms }, .. } if from == side => BEGIN_MS + for_ms,
        _ => 0,
    });
    last.max().unwrap_or(0).max(BEGIN_MS)
}

/// When everything that this side sends should have arrived.
pub fn done_ms(schedule: &Schedule<Setup, Entry>, side: Side) -> u64 {
    let held_to_ms = schedule.entries.iter().filter_map(|entry| match entry {
        Entry::Held { to_ms, .. } => Some(*to_ms),
        _ => None,
    });
    last_ms(schedule, side).max(held_to_ms.max().unwrap_or(0)) + AFTER_LAST_MS + 4 * schedule.setup.latency_ms
}

/// When the closer closes the channel. The other end may have something to say after that.
pub fn close_ms(schedule: &Schedule<Setup, Entry>) -> u64 {
    let last_ms = last_ms(schedule, schedule.setup.closer);
    if schedule.setup.in_a_hurry { last_ms } else { last_ms + AFTER_LAST_MS + 4 * schedule.setup.latency_ms }
}

/// A message to send. The messages of each side are numbered from 1.
#[derive(Clone, Copy)]
pub struct Message {
    pub nth: u32,
    pub bytes: usize,
}

/// Messages to send at one time: from one task each if `together`, and otherwise one after another.
pub struct Step {
    pub at_ms: u64,
    pub messages: Vec<Message>,
    pub together: bool,
}

/// The messages that this side sends, in order of time. They are numbered in that order.
pub fn steps(schedule: &Schedule<Setup, Entry>, side: Side) -> Vec<Step> {
    let mut steps = Vec::new();
    for entry in &schedule.entries {
        let (at_ms, lengths) = match *entry {
            Entry::Says { who, at_ms, count, bytes } if who == side => (at_ms, vec![bytes; count as usize]),
            Entry::Gathers { who, at_ms, count, long: true } if who == side => (at_ms, straddling_lengths(count)),
            Entry::Chatters { who, at_ms, count } | Entry::Gathers { who, at_ms, count, .. } if who == side => {
                (at_ms, tiny_lengths(count))
            }
            Entry::SayTogether { who, at_ms, count, bytes } if who == side => (at_ms, lengths_near(bytes, count)),
            _ => continue,
        };
        let messages = lengths.into_iter().map(|bytes| Message { nth: 0, bytes }).collect();
        steps.push(Step { at_ms, messages, together: matches!(entry, Entry::SayTogether { .. }) });
    }
    steps.sort_by_key(|step| step.at_ms);
    for (nth, message) in (1..).zip(steps.iter_mut().flat_map(|step| &mut step.messages)) {
        message.nth = nth;
    }
    steps
}

/// An empty message, a huge one, and then messages for which each TLS record ends inside a length prefix.
fn straddling_lengths(count: u32) -> Vec<usize> {
    /// This message ends two bytes before its last record does. With the first two length prefixes, it takes 65 *
    /// 16,384 - 2 bytes, which is just over 1 MiB.
    const HUGE_BYTES: usize = 1_064_950;
    /// Four such messages and their prefixes are as long as a record.
    const QUARTER_RECORD_BYTES: usize = 4_092;
    [0, HUGE_BYTES].into_iter().chain(std::iter::repeat(QUARTER_RECORD_BYTES)).take(count as usize).collect()
}

/// A spread of lengths from 0 to 12. Of more than a thousand messages, the middle half is empty. That finds a limit on
/// consecutive empty messages. Steps of 5 modulo 13 reach every length.
fn tiny_lengths(count: u32) -> Vec<usize> {
    let is_empty = |nth| count > 1_000 && (count / 4..count * 3 / 4).contains(&nth);
    (0..count).map(|nth| if is_empty(nth) { 0 } else { nth as usize * 5 % 13 }).collect()
}

/// A spread of lengths from `bytes` to 99 more.
fn lengths_near(bytes: usize, count: u32) -> Vec<usize> {
    (0..count as usize).map(|nth| bytes + 7 * nth % 100).collect()
}
