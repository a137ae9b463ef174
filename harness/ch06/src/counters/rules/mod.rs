//! The rules that check the history of a run of counter nodes. `laws` has the rules for the data types alone.
//!
//! - Safety ([`Possible`]): a value is the sum of its node's own changes and of some subset of the other changes.
//! - Convergence ([`Agreed`]): two seconds after the last fault, all nodes have the same value, with every change in
//!   it.
//!
//! The term *done* is defined in `ch06/src/lib.rs`.

pub mod laws;

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};
use harness::play::Deadline;
use harness::processes;
use sim::{Fault, Lane, NodeId, Span};

use super::world::{By, Counting, HOW_MANY};
use crate::replicas::promises::{
    ValueRule, after_time_to_agree, all_show_the_same, check_values_and_answers, falls_silent, lost_in_a_crash,
};
use crate::replicas::{self, AGREED_MS, Change};

pub use crate::replicas::promises::AGREE;

type History = processes::History<Counting>;
/// The changes and reads of a history.
type Operations<'a> = replicas::Seen<'a, Counting>;
type Read = replicas::Read<i64>;
type Past<'a> = replicas::Past<'a, By, i64>;

/// The promise that a value breaks if no changes add up to it, whichever check has found it.
pub const POSSIBLE: &str = "a_value_is_possible";

/// The title of a sentence of the fine print, which has no check of its own.
const KEEPS_TRYING: &str = "Two nodes that disagree keep sending during a partition";

// The evidence that the rules count.
pub const READ: &str = "a value is read while changes are still spreading";
pub const AGREED: &str = "changes at two nodes are answered as done, and all nodes are read at the end";
pub const SURVIVED: &str = "a node that has answered a change as done crashes";

/// Whether `value` is the sum of `own` and some of the `rest`, each at most once.
///
/// Takes equal amounts together, the largest first, and drops every remainder that the smaller amounts can't make up.
/// So few remainders are left, even with a thousand changes.
fn is_subset_sum(value: i64, own: i64, rest: &[i64]) -> bool {
    let mut rest: Vec<i128> = rest.iter().map(|by| i128::from(*by)).collect();
    rest.sort_unstable_by_key(|by| (-by.abs(), *by));
    // The range of the sums that the amounts which are still unused can have.
    let mut min_sum: i128 = rest.iter().filter(|by| **by < 0).sum();
    let mut max_sum: i128 = rest.iter().filter(|by| **by > 0).sum();
    let mut remainders = BTreeSet::from([i128::from(value) - i128::from(own)]);
    for equal in rest.chunk_by(|one, other| one == other) {
        let by = equal[0];
        let count = equal.len() as i128;
        min_sum -= by.min(0) * count;
        max_sum -= by.max(0) * count;
        let next = remainders.iter().flat_map(|left| (0..=count).map(move |times| left - by * times));
        remainders = next.filter(|left| (min_sum..=max_sum).contains(left)).collect();
        if remainders.contains(&0) {
            return true;
        }
    }
    remainders.contains(&0)
}

/// The amount of a change, which is negative if it counts down.
fn amount(change: &Change<By, i64>) -> i64 {
    change.what.0
}

/// The first few amounts, as text for a message.
fn listed(changes: &[i64]) -> String {
    const MAX_SHOWN: usize = 20;
    let first = changes.iter().take(MAX_SHOWN).map(|by| format!("{by:+}")).collect::<Vec<_>>().join(", ");
    if changes.len() > MAX_SHOWN { format!("{first} and {} more", changes.len() - MAX_SHOWN) } else { first }
}

/// The violation of a value that should have been about `sum`. It says how far off the value is, and points to one of
/// these changes: the last that is as large as the difference, or else the last of all.
fn wrong_value<'a>(
    title: &'static str,
    (happened, expected): (String, String),
    read: &Read,
    sum: i64,
    changes: impl Iterator<Item = &'a Change<By, i64>>,
) -> Violation {
    let difference = read.value.abs_diff(sum);
    let side = if read.value < sum { "less" } else { "more" };
    let violation =
        Violation::of(title, happened, expected, format!("{}, which is {difference} {side} than {sum}", read.value));
    let suspect = changes.max_by_key(|change| (amount(change).unsigned_abs() == difference, change.at_ms));
    suspect.into_iter().fold(violation.about([read.node]).at(read.at), |violation, change| violation.because(change.at))
}

/// A value includes every change that this node has done, and possibly some of the other changes.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Possible;

impl ValueRule<Counting> for Possible {
    fn now(past: &Past<'_>, read: &Read) -> Verdict {
        let own: i64 = read.done.iter().map(|number| amount(&past.changes[number])).sum();
        let rest = unconfirmed_changes(past, read);
        if is_subset_sum(read.value, own, &rest) {
            return Ok(());
        }
        let expected = if rest.is_empty() {
            format!("{own}, the sum of the changes that it has acknowledged: there are no others to count")
        } else {
            format!(
                "{own} from the changes that it has acknowledged, plus any of these, each at most once: {}",
                listed(&rest)
            )
        };
        let happened = format!("{} returned the impossible value {} at {} ms", read.node, read.value, read.at_ms);
        Err(wrong_value(
            POSSIBLE,
            (happened, expected),
            read,
            own,
            read.done.iter().map(|number| &past.changes[number]),
        ))
    }
}

/// The non-zero changes that were requested by the time of the read, and that this node has not answered as done.
fn unconfirmed_changes(past: &Past<'_>, read: &Read) -> Vec<i64> {
    let may_count = |change: &Change<By, i64>| change.at_ms <= read.at_ms && amount(change) != 0;
    let rest =
        past.changes.iter().filter(|(number, change)| read.done.binary_search(number).is_err() && may_count(change));
    rest.map(|(_, change)| amount(change)).collect()
}

/// Every value that is read before the nodes must have converged is [`Possible`].
pub fn is_possible(history: &History, evidence: &mut Evidence) -> Verdict {
    let operations = Operations::of(history);
    let past = operations.past();
    for _ in operations.reads.iter().filter(|read| !unconfirmed_changes(&past, read).is_empty()) {
        evidence.count(READ);
    }
    operations.reads.iter().try_for_each(|read| Possible::now(&past, read))
}

/// In the end all changes that were done are in every value, and all values are the same.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Agreed;

impl ValueRule<Counting> for Agreed {
    fn in_the_end(past: &Past<'_>, reads: &[Read]) -> Verdict {
        reads.iter().try_for_each(|read| is_exact(past, read))?;
        all_show_the_same(reads)
    }
}

/// Checks both `Possible` and `Agreed`, because no fault may undo a change even for a while.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Kept;

impl ValueRule<Counting> for Kept {
    fn now(past: &Past<'_>, read: &Read) -> Verdict {
        Possible::now(past, read)
    }

    fn in_the_end(past: &Past<'_>, reads: &[Read]) -> Verdict {
        Agreed::in_the_end(past, reads)
    }
}

/// The value includes all changes that were done, and may include any that were never answered.
fn is_exact(past: &Past<'_>, read: &Read) -> Verdict {
    let done: i64 = past.changes.values().filter(|change| change.done).map(amount).sum();
    let unanswered = past.changes.values().filter(|change| !change.done && amount(change) != 0);
    let unanswered: Vec<i64> = unanswered.map(amount).collect();
    if is_subset_sum(read.value, done, &unanswered) {
        return Ok(());
    }
    let maybe = match unanswered.len() {
        0 => String::new(),
        _ => format!(", plus any of these unacknowledged ones: {}", listed(&unanswered)),
    };
    let happened = format!("{}, {} returned the wrong value, {}", after_time_to_agree(), read.node, read.value);
    let expected = format!("{done}, the sum of all acknowledged changes{maybe}");
    Err(wrong_value(AGREE, (happened, expected), read, done, past.changes.values()))
}

/// Judges every value and every answer.
fn is_kept(operations: &Operations<'_>) -> Verdict {
    check_values_and_answers::<_, Kept>(operations)
}

/// The nodes converge on the right value, and keep trying to reach each other during a partition.
pub fn all_agree(history: &History, evidence: &mut Evidence) -> Verdict {
    let operations = Operations::of(history);
    operations.count_close_call(evidence);
    let writers = operations.known.changes.values().filter(|change| change.done).map(|change| change.node);
    let writers: BTreeSet<_> = writers.collect();
    if writers.len() > 1 && operations.last_reads.len() == history.run.nodes {
        evidence.count(AGREED);
    }
    is_kept(&operations)?;
    keeps_trying(&operations)
}

/// The time to converge in a play, which is a run that a person steers. A play keeps within all limits of the contract,
/// because it has few moves and lasts a minute at most.
pub const DEADLINE: Deadline = Deadline { read: Some(HOW_MANY), ..Deadline::within_ms(AGREED_MS) };

/// At the [`DEADLINE`] of a play, all nodes have the right value, unless one is down.
pub fn all_agree_in_a_play(history: &History, _: &mut Evidence) -> Verdict {
    if history.up.contains(&false) {
        return Ok(());
    }
    let operations = Operations::of(history);
    Agreed::in_the_end(&operations.past(), &operations.last_reads)
}

/// Two partitioned nodes that must differ are never both silent for two seconds. They can't see when the partition
/// ends, so it could have ended just as that silence began.
fn keeps_trying(operations: &Operations<'_>) -> Verdict {
    /// Allows for a round trip of the last message before the silence, which takes up to 10 ms each way.
    const MARGIN_MS: u64 = 20;
    let history = operations.run;
    let Some(partition) = final_partition(history) else { return Ok(()) };
    let Some(last) = operations.known.changes.values().max_by_key(|change| change.at_ms) else { return Ok(()) };
    // Fine print 3 covers only two nodes, and only a partition that keeps them from agreeing.
    if history.run.nodes > 2 || !hides_a_difference(operations, last.node, partition) {
        return Ok(());
    }
    // A request may prompt a node to send, so only the silence after the last request is judged.
    let reads_ms = operations.reads.iter().map(|read| read.at_ms).filter(|ms| *ms < partition.until_ms);
    let last_request_ms = reads_ms.fold(last.at_ms, u64::max);
    let sends_ms = history.sends.iter().filter(|sends| sends.from != sends.to).map(|sends| sends.at_us / 1_000);
    let sends_ms = sends_ms.filter(|ms| (last_request_ms..partition.until_ms).contains(ms));
    let times_ms: Vec<u64> = [last_request_ms].into_iter().chain(sends_ms).chain([partition.until_ms]).collect();
    let long_silence = times_ms.windows(2).find(|gap| gap[1] > gap[0] + AGREED_MS + MARGIN_MS);
    let Some([from, to]) = long_silence else { return Ok(()) };
    let happened = format!(
        "a partition kept {}'s change from its peer, and neither sent anything from {from} to {to} ms",
        last.node
    );
    let expected = "a message at least every 2 s: the partition may end at any moment, and they must agree 2 s later";
    let violation = Violation::of(KEEPS_TRYING, happened, expected, format!("none for {} ms", to - from))
        .by_fine_print("Keep trying")
        .about([last.node]);
    Err(violation.because(last.at).with_remark_at_ms(*to, Lane::from(last.node), "has been silent for too long"))
}

/// The span of the run's last fault, if that is a partition and no other fault could be a reason for a node to wait.
/// Only delays that were over before the partition began are no such reason.
fn final_partition(history: &History) -> Option<Span> {
    let [earlier @ .., Fault::Partition { span: partition, .. }] = &history.faults[..] else { return None };
    let is_over = |fault: &Fault| match fault {
        Fault::SlowLink { by_ms, span, .. } => span.until_ms + by_ms < partition.from_ms,
        _ => false,
    };
    earlier.iter().all(is_over).then_some(*partition)
}

/// Whether the peer's sum for `node` is wrong during the partition, whichever of the earlier changes it has received.
fn hides_a_difference(operations: &Operations<'_>, node: NodeId, partition: Span) -> bool {
    let own = || operations.known.changes.values().filter(|change| change.node == node);
    let hidden = own().filter(|change| change.at_ms >= partition.from_ms).map(amount).sum();
    let earlier: Vec<i64> = own().filter(|change| change.at_ms < partition.from_ms).map(amount).collect();
    // The sums are equal if the hidden changes cancel those earlier ones that the peer has missed.
    !is_subset_sum(0, hidden, &earlier)
}

/// Idle nodes send little, and keep their value. No other run reads a node long after the last fault.
pub fn stays_idle(history: &History, evidence: &mut Evidence) -> Verdict {
    falls_silent(history, evidence)?;
    is_kept(&Operations::of(history))
}

/// All values are right in a run with crashes. If a node lacks one of its own changes, the violation names its crash.
pub fn nothing_is_lost(history: &History, evidence: &mut Evidence) -> Verdict {
    let operations = Operations::of(history);
    // The simulator counts restarts as evidence by itself. This only checks that there was something to lose.
    if operations.known.changes.values().any(|change| change.done) && operations.last_reads.len() == history.run.nodes {
        evidence.count(SURVIVED);
    }
    is_kept(&operations).map_err(|violation| {
        if lacks_own_changes(&operations, &violation) { lost_in_a_crash(operations.run, violation) } else { violation }
    })
}

/// Whether a value that is not [possible](Possible) would be so without some of its node's changes. Otherwise it has
/// too much, such as a change that counts twice.
fn lacks_own_changes(operations: &Operations<'_>, violation: &Violation) -> bool {
    // The `focus` of a violation is the event at which it shows: here the wrong answer.
    let wrong = operations.reads.iter().chain(&operations.last_reads).find(|read| Some(read.at) == violation.focus);
    wrong.filter(|_| violation.promise == Some(POSSIBLE)).is_some_and(|read| {
        let requested =
            operations.known.changes.values().filter(|change| change.at_ms <= read.at_ms && amount(change) != 0);
        is_subset_sum(read.value, 0, &requested.map(amount).collect::<Vec<_>>())
    })
}
