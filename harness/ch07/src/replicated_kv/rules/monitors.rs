//! The invariants of the replicated store, as monitors: state machines that read the facts of a run one at a time, so that
//! a search can use them too. `Fact::Request` is a client's request, and `Fact::Shows` a replica's state after a handler.

use std::collections::{BTreeMap, BTreeSet};

use check::objects::quoted_key;
use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};
use render::explain::{plural, thousands};
use shared_log::Index;
use store::{Operation, Request, RequestId, Short};

use super::super::contract::{BYTES_EACH, MAX_ENTRIES};
use super::super::world::{KEYS, Serving, View};
use super::super::{ALIKE, ONCE, SHORT_LOG};

// The sentences of the contract that have no check of their own.

const ONLY_WRITTEN: &str = "A replica holds only what clients have written";

const SMALL_SNAPSHOTS: &str = "Snapshots stay small";

/// Replicas that have applied the same entries hold the same strings.
///
/// For each index, this holds the first replica that was seen there, and its strings.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Alike(BTreeMap<Index, (NodeId, Vec<String>)>);

impl Monitor<Serving> for Alike {
    fn see(&mut self, node: NodeId, fact: &Fact<Serving>) -> Verdict {
        // Index 0 is skipped. The node that simulates the log always shows it, and has no strings to compare.
        let Fact::Shows(View { applied: applied @ 1.., strings, .. }) = fact else { return Ok(()) };
        let (other, known) = self.0.entry(*applied).or_insert_with(|| (node, strings.clone()));
        if strings == known {
            return Ok(());
        }
        let key_index = strings.iter().zip(known.iter()).position(|(a, b)| a != b).expect("they differ");
        let key = quoted_key(KEYS[key_index]);
        let own = &strings[key_index];
        let theirs = &known[key_index];
        let pieces = own.split_inclusive(' ').zip(theirs.split_inclusive(' '));
        let common_bytes: usize = pieces.take_while(|(a, b)| a == b).map(|(piece, _)| piece.len()).sum();
        let [own, theirs] = [own, theirs].map(|string| match string[common_bytes..].split_inclusive(' ').next() {
            Some(piece) => format!("\"{}\"", Short(piece)),
            None => "nothing".to_owned(),
        });
        Err(Violation::of(
            ALIKE,
            format!("after applying entry {applied}, {node} has a different value for key {key} than {other} had then"),
            "replicas that have applied the same entries have the same values",
            format!(
                "after a common prefix of {}, {node} has {own} where {other} had {theirs}",
                plural(common_bytes as u64, "byte")
            ),
        )
        .about([node, *other]))
    }
}

/// A written value comes into a replica's string no more often than it was requested. A retry does not count as another
/// request. Strings are counted word by word.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Once {
    /// For each word, the requests that write it, and its index in their value.
    requests: BTreeMap<String, BTreeSet<(RequestId, usize)>>,
    /// The strings that each replica has shown last.
    shown: BTreeMap<NodeId, Vec<String>>,
    /// The words that a replica has held under a key since its boot, and that a put has replaced.
    replaced: BTreeSet<(NodeId, &'static str, String)>,
}

/// A value that has come into a string more often than it was requested.
struct Surplus<'a> {
    key: &'static str,
    string: &'a str,
    value: &'a str,
    /// How often the string holds it.
    times: usize,
    requests: usize,
}

impl Monitor<Serving> for Once {
    fn see(&mut self, node: NodeId, fact: &Fact<Serving>) -> Verdict {
        let Some(surplus) = self.surplus_after(node, fact) else { return Ok(()) };
        let Surplus { key, string, value, times, requests } = surplus;
        let title = if requests > 0 { ONCE } else { ONLY_WRITTEN };
        let key = quoted_key(key);
        let flaw = match requests {
            0 => ", which no client has written".to_owned(),
            _ if times > requests => {
                let requests = plural(requests as u64, "request");
                format!(" {}, after only {requests} to write it", plural(times as u64, "time"))
            }
            _ => " again, although a later put had replaced it".to_owned(),
        };
        Err(Violation::of(
            title,
            format!("{node}'s value for key {key} contains \"{value}\"{flaw}"),
            "each request takes effect once, however often it is retried",
            format!("\"{}\"", Short(string)),
        )
        .about([node]))
    }

    /// Shows the first and the last attempt to write the value that is there too often.
    fn explain(violation: Violation, history: &[Seen<'_, Serving>]) -> Violation {
        let mut once = Once::default();
        let Some(surplus) = history.iter().find_map(|observed| once.surplus_after(observed.node, observed.fact)) else {
            return violation;
        };
        let has_it = |value: &str| words(value).any(|word| word == surplus.value);
        let mut attempts =
            history.iter().filter(|observed| write(observed.fact).is_some_and(|(_, value)| has_it(value)));
        let ends = [attempts.next(), attempts.next_back()];
        ends.into_iter().flatten().fold(violation, |violation, attempt| violation.because(attempt.event))
    }
}

impl Once {
    /// Takes note of a fact. If it shows a replica's strings, returns the first value that has come too often.
    fn surplus_after<'a>(&mut self, node: NodeId, fact: &'a Fact<Serving>) -> Option<Surplus<'a>> {
        if let Some((id, value)) = write(fact) {
            for (index, word) in words(value).enumerate() {
                self.requests.entry(word.to_owned()).or_default().insert((id, index));
            }
        }
        if let Fact::Crashed = fact {
            // The replica applies the same entries again.
            self.shown.remove(&node);
            self.replaced.retain(|(other, ..)| *other != node);
        }
        let Fact::Shows(View { strings, .. }) = fact else { return None };
        self.note_replaced(node, strings);
        strings.iter().zip(KEYS).find_map(|(string, key)| {
            words(string).find_map(|value| {
                let times = words(string).filter(|other| *other == value).count();
                let requests = self.requests.get(value).map_or(0, BTreeSet::len);
                let is_back = requests == 1 && self.replaced.contains(&(node, key, value.to_owned()));
                (times > requests || is_back).then_some(Surplus { key, string, value, times, requests })
            })
        })
    }

    fn note_replaced(&mut self, node: NodeId, strings: &[String]) {
        let before = self.shown.insert(node, strings.to_vec()).unwrap_or_default();
        for ((before, now), key) in before.iter().zip(strings).zip(KEYS) {
            if !now.starts_with(before.as_str()) {
                let gone = words(before).filter(|word| words(now).all(|other| other != *word));
                self.replaced.extend(gone.map(|word| (node, key, word.to_owned())));
            }
        }
    }
}

/// Every written value ends with a space.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive(' ')
}

/// The id and the value of a request to write, if the fact is one.
fn write(fact: &Fact<Serving>) -> Option<(RequestId, &str)> {
    match fact {
        Fact::Request(Request { id, operation: Operation::Put { value, .. } | Operation::Append { value, .. } }) => {
            Some((*id, value))
        }
        _ => None,
    }
}

/// The log after the last kept snapshot stays short, and snapshots stay small.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct SnapshotsKept {
    /// The largest total size that all strings have ever had, in bytes.
    /// The current size would not do, because a snapshot may be from before a put that shortened a string.
    max_string_bytes: usize,
    clients: BTreeSet<u16>,
    keys: BTreeSet<String>,
    /// For each replica, the index of the last snapshot that was checked.
    last_checked: BTreeMap<NodeId, Index>,
}

impl Monitor<Serving> for SnapshotsKept {
    fn see(&mut self, node: NodeId, fact: &Fact<Serving>) -> Verdict {
        let View { strings, handed, kept: (kept, bytes), leads_since, .. } = match fact {
            Fact::Request(Request { id, operation }) => {
                self.clients.insert(id.client);
                if !matches!(operation, Operation::Get { .. }) {
                    self.keys.insert(operation.key().to_owned());
                }
                return Ok(());
            }
            Fact::Shows(view) => view,
            _ => return Ok(()),
        };
        self.max_string_bytes = self.max_string_bytes.max(strings.iter().map(String::len).sum());
        let behind = handed - kept.min(handed);
        if behind > MAX_ENTRIES {
            let does = if leads_since.is_some() { "is the leader" } else { "is not the leader" };
            return Err(Violation::of(
                SHORT_LOG,
                format!("{node} was handed entry {handed}, but its snapshots go only up to index {kept}"),
                format!("at most {MAX_ENTRIES} entries after the last snapshot, so that older entries can be dropped"),
                format!("{behind} entries, at a replica that {does}"),
            )
            .about([node]));
        }
        let key_bytes: usize = self.keys.iter().map(String::len).sum();
        // The formula of the contract's item "The size of a snapshot". The 1 is the allowance for the snapshot itself.
        let max_bytes = self.max_string_bytes + key_bytes + BYTES_EACH * (1 + self.keys.len() + self.clients.len());
        if self.last_checked.insert(node, *kept) != Some(*kept) && *bytes > max_bytes {
            let keys = plural(self.keys.len() as u64, "key");
            let clients = plural(self.clients.len() as u64, "client");
            return Err(Violation::of(
                SMALL_SNAPSHOTS,
                format!("{node}'s snapshot at index {kept} takes {} bytes", thousands(*bytes as u64)),
                format!(
                    "at most {} bytes: {} of keys and strings + {BYTES_EACH} × ({keys} + {clients} + 1)",
                    thousands(max_bytes as u64),
                    thousands((self.max_string_bytes + key_bytes) as u64)
                ),
                format!("{} bytes", thousands(*bytes as u64)),
            )
            .about([node])
            .by_fine_print("The size of a snapshot"));
        }
        Ok(())
    }
}
