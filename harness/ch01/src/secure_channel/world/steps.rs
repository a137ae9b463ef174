//! What an end sends, and when.

use explore::Plan;

use super::plan::{BEGIN_MS, Entry, Setup, Side, Tamper};

/// The time from the last step to the end of the session.
const AFTER_LAST_MS: u64 = 60;

/// When this side has nothing more to send.
fn last_ms(plan: &Plan<Setup, Entry>, side: Side) -> u64 {
    let last = plan.entries.iter().map(|entry| match *entry {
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
pub fn done_ms(plan: &Plan<Setup, Entry>, side: Side) -> u64 {
    let held_to_ms = plan.entries.iter().filter_map(|entry| match entry {
        Entry::Held { to_ms, .. } => Some(*to_ms),
        _ => None,
    });
    last_ms(plan, side).max(held_to_ms.max().unwrap_or(0)) + AFTER_LAST_MS + 4 * plan.setup.latency_ms
}

/// When the closer closes the channel. The other end may have something to say after that.
pub fn close_ms(plan: &Plan<Setup, Entry>) -> u64 {
    let last_ms = last_ms(plan, plan.setup.closer);
    if plan.setup.in_a_hurry { last_ms } else { last_ms + AFTER_LAST_MS + 4 * plan.setup.latency_ms }
}

/// Messages to send at one time, by number and length, from one task each or all from one task.
pub struct Step {
    pub at_ms: u64,
    pub messages: Vec<(u32, usize)>,
    pub together: bool,
}

/// What that side sends, in order of time; messages are numbered in that order.
pub fn steps(plan: &Plan<Setup, Entry>, side: Side) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    for entry in &plan.entries {
        match *entry {
            Entry::Says { who, at_ms, count, bytes } if who == side => {
                let messages = (0..count).map(|_| (0, bytes)).collect();
                steps.push(Step { at_ms, messages, together: false });
            }
            Entry::Gathers { who, at_ms, count, long: true } if who == side => {
                // The second message ends two bytes before its record does. Four later messages fill a record.
                let messages = (0..count).map(|nth| (0, [0, 1_064_950, 4_092][nth.min(2) as usize])).collect();
                steps.push(Step { at_ms, messages, together: false });
            }
            Entry::Chatters { who, at_ms, count } | Entry::Gathers { who, at_ms, count, .. } if who == side => {
                // Of more than a thousand messages, the middle half is empty.
                let is_empty = |nth| count > 1_000 && (count / 4..count * 3 / 4).contains(&nth);
                let messages = (0..count).map(|nth| (0, usize::from(!is_empty(nth)) * nth as usize * 5 % 13)).collect();
                steps.push(Step { at_ms, messages, together: false });
            }
            Entry::SayTogether { who, at_ms, count, bytes } if who == side => {
                let messages = (0..count).map(|nth| (0, bytes + 7 * nth as usize % 100)).collect();
                steps.push(Step { at_ms, messages, together: true });
            }
            _ => {}
        }
    }
    steps.sort_by_key(|step| step.at_ms);
    for (nth, message) in steps.iter_mut().flat_map(|step| &mut step.messages).enumerate() {
        message.0 = u32::try_from(nth).expect("few messages") + 1;
    }
    steps
}
