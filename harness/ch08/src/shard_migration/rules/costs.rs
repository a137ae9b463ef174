//! The limits on the cost of moving shards: the messages between groups, and the bytes that stay on their disks.
//!
//! Both limits are computed from the inputs (`Request`) and answers (`Output`) of a run. An `Input::News` tells a group
//! of all assignments so far.
//!
//! The term *assignment* is defined in `shard_migration/mod.rs`.

use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::Fact;
use render::explain::{plural, thousands};
use sim::Lane;
use store::{Operation, Shard, shard_of};

use super::groups::Groups;
use super::{Finished, History, count_evidence};
use crate::shard_migration::contract::{Answer, Input, MESSAGES_EACH, Outcome, SPARE_BYTES, TURN_MS};
use crate::shard_migration::world::{KEYS, View};
use crate::shard_migration::{FEW_MESSAGES, NOTHING_LEFT};

/// The reasons for which groups may send messages. Each of them allows [`MESSAGES_EACH`].
struct Allowance {
    /// How often a shard has changed its owner.
    moves: u64,
    /// The periods of [`TURN_MS`] in which only one of a move's two groups knew of it, and so may have retried.
    retry_periods: u64,
}

fn message_allowance(history: &History) -> Allowance {
    // For each group, when it was told of each assignment.
    let mut heard_ms: BTreeMap<NodeId, Vec<u64>> = BTreeMap::new();
    let mut published = Vec::new();
    for observed in &history.facts {
        if let Fact::Request(Input::News(assignments)) = &observed.fact {
            heard_ms.entry(observed.node).or_default().resize(assignments.len(), observed.at_ms());
            if assignments.len() > published.len() {
                published.clone_from(assignments);
            }
        }
    }
    let mut moves = 0;
    let mut retry_periods = 0;
    for (index, pair) in published.windows(2).enumerate() {
        for shard in Shard::all().filter(|shard| pair[0].owner(*shard) != pair[1].owner(*shard)) {
            // The move is published with the second assignment of the pair, which has the index `index + 1`.
            let [from, to] = [&pair[0], &pair[1]]
                .map(|assignment| heard_ms.get(&assignment.owner(shard)).and_then(|heard_ms| heard_ms.get(index + 1)));
            moves += 1;
            retry_periods += from.zip(to).map_or(0, |(from, to)| from.abs_diff(*to).div_ceil(TURN_MS));
        }
    }
    Allowance { moves, retry_periods }
}

/// Groups send no more messages than the moves need.
pub fn few_messages(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    let Allowance { moves, retry_periods } = message_allowance(history);
    let sent = history.sent();
    let max_messages = MESSAGES_EACH * (moves + retry_periods);
    if sent <= max_messages {
        return Ok(());
    }
    let moves = plural(moves, "shard move");
    let happened = format!("the groups sent each other {} for {moves}", plural(sent, "message"));
    let retry_periods = plural(retry_periods, "period");
    let expected = format!(
        "at most {max_messages} = {MESSAGES_EACH} × ({moves} + {retry_periods} of {TURN_MS} ms in which only \
         one group knew of a move)"
    );
    let mut links = BTreeMap::new();
    history.sends.iter().for_each(|sends| *links.entry((sends.from, sends.to)).or_insert(0) += sends.count);
    let links = Vec::from_iter(links.iter().map(|((from, to), count)| format!("{count} from {from} to {to}")));
    let last = history.sends.last().expect("messages were sent");
    let violation = Violation::of(FEW_MESSAGES, happened, expected, links.join(", ")).by_fine_print("Messages");
    Err(violation.with_remark_at_us(last.at_us, Lane::from(last.from), "has sent the last of them"))
}

/// The length of each key's final value, as far as reads show it. A read counts until a new write to its key is
/// answered.
fn final_value_bytes(history: &History) -> BTreeMap<&str, usize> {
    let mut operations = BTreeMap::new();
    let mut value_bytes = BTreeMap::new();
    let mut finished = Finished::default();
    for observed in &history.facts {
        match &observed.fact {
            Fact::Request(Input::Request(request)) => drop(operations.insert(request.id, &request.operation)),
            Fact::Output(Answer { id, outcome: Outcome::Done }) if !finished.has(*id) => {
                if let Some(operation) = operations.get(id) {
                    value_bytes.remove(operation.key());
                }
            }
            Fact::Output(Answer { id, outcome: Outcome::Value(value) }) => {
                if let Some(Operation::Get { key }) = operations.get(id) {
                    value_bytes.insert(key.as_str(), value.len());
                }
            }
            _ => {}
        }
        finished.see(&observed.fact);
    }
    value_bytes
}

/// In the end a disk holds the shards of its group, and hardly more. This is checked only if all final values are
/// known.
pub fn nothing_left(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    let value_bytes = final_value_bytes(history);
    let mut groups = Groups::default();
    history.facts.iter().for_each(|observed| groups.record(observed));
    let Some(last) = groups.assignments.last() else { return Ok(()) };
    if value_bytes.len() != KEYS.len() {
        return Ok(());
    }
    for (node, (records, bytes)) in history.nodes().zip(&history.disks) {
        let own = value_bytes.iter().filter(|(key, _)| last.owner(shard_of(key)) == node);
        let own: usize = own.map(|(key, length)| key.len() + length).sum();
        if *bytes > own + SPARE_BYTES {
            let fits_without_names = *bytes <= own + SPARE_BYTES + history.names[node.index()];
            let bytes = thousands(*bytes as u64);
            let own = thousands(own as u64);
            let records = plural(*records as u64, "log record");
            let violation = Violation::of(
                NOTHING_LEFT,
                format!("{node} has {bytes} bytes on its disk, but its own shards hold only {own} bytes of data"),
                format!(
                    "in the end, at most {} bytes more than the keys and strings of its own shards",
                    thousands(SPARE_BYTES as u64)
                ),
                format!("{bytes} bytes, including {records}; {}", no_longer_served(history, node)),
            );
            let violation = if fits_without_names { violation.by_fine_print("The disk") } else { violation };
            return Err(history
                .missing(violation.about([node]), node, format!("has {bytes} bytes"))
                .with_brief_diagram());
        }
    }
    Ok(())
}

/// A clause that says which shards a group has served, and does not serve in the end.
fn no_longer_served(history: &History, node: NodeId) -> String {
    // Both are sets of shards, with a bit for each.
    let mut ever = 0;
    let mut last = 0;
    for observed in history.facts.iter().filter(|observed| observed.node == node) {
        if let Fact::Shows(View(shards)) = observed.fact {
            ever |= shards;
            last = shards;
        }
    }
    if ever == last {
        "it still serves every shard that it ever served".to_owned()
    } else {
        format!("it no longer serves {}", View(ever & !last).in_words())
    }
}
