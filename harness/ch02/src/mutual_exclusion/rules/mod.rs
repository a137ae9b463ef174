//! The rules that check a recorded run of the distributed lock: `safety` always, and `timing` once the faults are over.
//!
//! A rule also counts evidence that the run has tested it.
//!
//! The term *greeting* is defined in `mutual_exclusion/mod.rs`.

mod safety;
mod timing;

use explore::{Evidence, Verdict};

use super::contract::Answer;
use super::world::History;
pub use safety::{Exclusion, HEARD, Progress, known_requests_go_first, no_greeting_is_invented};
pub use timing::{QUEUED, first_come_first_served};

/// The evidence that nodes have competed for the lock.
pub const HANDED_ON: &str = "two nodes wait at the same time, and both enter";

/// The evidence that greetings are delivered.
pub const GREETED: &str = "a node outputs a greeting";

/// Counts the requests that were made while an earlier request was open, and then led to an entry.
fn count_handovers(history: &History, evidence: &mut Evidence) {
    let requests = safety::lock_requests(history);
    let handed_on = requests.windows(2).filter(|pair| {
        pair[1].entered.is_some() && pair[0].entered.is_some_and(|(_, entry)| entry.at_us > pair[1].asked.at_us)
    });
    evidence.count_many(HANDED_ON, handed_on.count() as u64);
}

/// A node enters only while it waits and no other node is inside.
pub fn one_at_a_time(history: &History, evidence: &mut Evidence) -> Verdict {
    count_handovers(history, evidence);
    history.keeps(Exclusion::default())
}

/// The lock is never free for too long while a node waits.
pub fn a_free_lock_is_taken(history: &History, evidence: &mut Evidence) -> Verdict {
    count_handovers(history, evidence);
    timing::a_free_lock_is_taken(history)
}

/// Every greeting is output in time, and no other.
pub fn greetings_arrive(history: &History, evidence: &mut Evidence) -> Verdict {
    evidence.count_many(GREETED, history.answers().any(|(_, answer)| matches!(answer, Answer::Greeted(_))).into());
    safety::no_greeting_is_invented(history)?;
    timing::greetings_arrive(history)
}

/// The nodes send no more messages than the requests allow, and idle nodes are silent.
pub fn messages_are_few(history: &History, evidence: &mut Evidence) -> Verdict {
    count_handovers(history, evidence);
    timing::messages_are_few(history)?;
    timing::idle_nodes_are_silent(history)
}
