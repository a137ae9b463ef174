//! Whether transactions were isolated: which isolation anomaly a history shows, if any.
//!
//! Transactions read lists and append to them, and no element is appended to a list twice. So a read of a list reveals
//! the order of all writes to its key. That shows which transaction must have come before which. If these dependencies
//! form a cycle, some isolation level was broken, and the kind of cycle says which (Adya 1999; Kingsbury and Alvaro
//! 2020, *Elle*). Nothing is guessed, and there is no search over all orders. A transaction whose outcome is unknown
//! counts as committed if any of its elements was read.
//!
//! The order of appends that nobody has read is unknown. If two transactions have such appends to one key, a violation
//! of snapshot isolation may look like mere write skew. [`shows_snapshot_isolation`] rules that out.
//!
//! ```
//! use check::transactions::{Kind, Step, find};
//! use check::{Client, History};
//!
//! // Both read the other's list, and neither sees what the other writes.
//! let mut history = History::new();
//! let one = history.invoke(0, Client(1), vec![Step::Read("x"), Step::Append("y", 1)]);
//! let other = history.invoke(0, Client(2), vec![Step::Read("y"), Step::Append("x", 2)]);
//! history.complete(1, one, vec![vec![]]);
//! history.complete(1, other, vec![vec![]]);
//!
//! let found = find(&history, false).unwrap();
//! assert_eq!(found[0].kind, Kind::WriteSkew);
//! ```

mod cycles;
mod graph;
#[cfg(test)]
mod tests;
mod versions;

use std::fmt;
use std::hash::Hash;

use crate::history::{History, OperationId};
use crate::objects::quoted_key;

/// One step of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Step<K, E> {
    /// Adds this element to the end of the list under the key.
    Append(K, E),
    /// Reads the list under the key.
    Read(K),
}

/// Transactions, and the lists that each one has read, in the order of its reads. A transaction that
/// [failed](History::fail) had no effect.
pub type Transactions<K, E> = History<Vec<Step<K, E>>, Vec<Vec<E>>>;

/// The kinds of isolation anomalies. The worst comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Kind {
    /// A list has an element that nobody has appended, or has an element twice.
    Garbage,
    /// Two reads of a list disagree about the order: neither is a prefix of the other.
    TwoOrders,
    /// A read contradicts the steps of one transaction. The transaction does not see exactly its own appends so far at
    /// the end of a list, or a list has them in another order or with a gap.
    Internal,
    /// G0, a dirty write: two transactions have each overwritten the other.
    DirtyWrite,
    /// G1a: the write of a transaction that failed was read.
    AbortedRead,
    /// G1b: a value was read that its writer replaced before it finished.
    IntermediateRead,
    /// G1c: two transactions have each read, or overwritten, what the other one wrote.
    CircularInformation,
    /// A transaction has written a list that it had read, and another one had written it in between.
    LostUpdate,
    /// G-single: a transaction has seen one part of another one's effects, and not the other part. A
    /// [non-repeatable read](Anomaly::is_non_repeatable_read) is the case with a single key.
    ReadSkew,
    /// Two transactions see the effects of two others in different orders.
    LongFork,
    /// G2: transactions have read what others were about to write, and could not have done so one after another.
    WriteSkew,
}

/// An isolation level, from weak to strong. Each level forbids some [kinds](Kind) of anomalies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Isolation {
    /// Transactions read only committed writes.
    ReadCommitted,
    /// Each transaction reads the state of one moment, and writes only what no other transaction has written since.
    Snapshot,
    /// The transactions look as if they had run one after another.
    Serializable,
}

impl Isolation {
    /// Whether this isolation level forbids this kind of anomaly.
    pub fn forbids(self, kind: Kind) -> bool {
        kind <= match self {
            Isolation::ReadCommitted => Kind::CircularInformation,
            Isolation::Snapshot => Kind::LongFork,
            Isolation::Serializable => Kind::WriteSkew,
        }
    }
}

/// Why one transaction must have come before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Because {
    /// The later transaction's element comes right after the earlier one's element (ww).
    Appended,
    /// The later transaction has read the earlier one's element (wr).
    WasRead,
    /// The earlier transaction has read a list without the later one's element (rw, an anti-dependency).
    DidNotSee,
    /// The earlier transaction had returned when the later one was called.
    WasOver,
}

/// An isolation anomaly in a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Anomaly {
    /// The kind of anomaly.
    pub kind: Kind,
    /// The transactions that show the anomaly. Each one must have come before the next, and the last one before the
    /// first, for the given reason. If there is no cycle, these are the transactions involved, without reasons.
    pub transactions: Vec<(OperationId, Option<Because>)>,
    /// Whether the anomaly shows only with [real time](Because::WasOver). Then only the strict form of each isolation
    /// level is broken.
    pub is_strict: bool,
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Kind::Garbage => "garbage",
            Kind::TwoOrders => "two orders of one list",
            Kind::Internal => "internal inconsistency",
            Kind::DirtyWrite => "dirty write (G0)",
            Kind::AbortedRead => "aborted read (G1a)",
            Kind::IntermediateRead => "intermediate read (G1b)",
            Kind::CircularInformation => "circular information flow (G1c)",
            Kind::LostUpdate => "lost update",
            Kind::ReadSkew => "read skew (G-single)",
            Kind::LongFork => "long fork (G-nonadjacent)",
            Kind::WriteSkew => "write skew (G2)",
        })
    }
}

impl Anomaly {
    /// Whether a transaction has read one key twice, and has seen different writes of others. That is
    /// [read skew](Kind::ReadSkew) which the reader shows alone, so the anomaly has no other transaction.
    pub fn is_non_repeatable_read(&self) -> bool {
        self.kind == Kind::ReadSkew && self.transactions.len() == 1
    }

    /// The name of the anomaly: that of its kind, unless a more exact one is known.
    pub fn name(&self) -> String {
        if self.is_non_repeatable_read() { "non-repeatable read".to_owned() } else { self.kind.to_string() }
    }

    /// The cycle as a drawing. It shows what each transaction has done, and why it must have come before the one below
    /// it. The last one must have come before the first.
    ///
    /// ```text
    /// lost update
    /// ╭─▶ 1: read x → [], append x 2
    /// │     ↓ it has not seen what 0 appended
    /// │   0: read x → [], append x 1
    /// ╰───  ↓ 1 has appended after it
    /// ```
    pub fn drawn<K: fmt::Display, E: fmt::Display>(&self, history: &Transactions<K, E>) -> String {
        let strict = if self.is_strict { ", in real time" } else { "" };
        let mut text = format!("{}{strict}", self.name());
        let last = self.transactions.len() - 1;
        for (index, (id, because)) in self.transactions.iter().enumerate() {
            let next = self.transactions[(index + 1) % self.transactions.len()].0.0;
            let (at, below) = match because {
                None => ("    ", ""),
                Some(_) => (if index == 0 { "╭─▶ " } else { "│   " }, if index == last { "╰───" } else { "│   " }),
            };
            text += &format!("\n{at}{}: {}", id.0, describe_steps(history, *id));
            let why = match because {
                None => continue,
                Some(Because::Appended) => format!("{next} has appended after it"),
                Some(Because::WasRead) => format!("{next} has read that"),
                Some(Because::DidNotSee) => format!("it has not seen what {next} appended"),
                Some(Because::WasOver) => format!("it finished before {next} was called"),
            };
            text += &format!("\n{below}  ↓ {why}");
        }
        text
    }

    /// The anomaly as a sentence, with these names for the transactions: "t7 has read what t3 wrote at one key, but not
    /// at another".
    pub fn sentence(&self, name: impl Fn(OperationId) -> String) -> String {
        use Because::{Appended, DidNotSee, WasOver, WasRead};
        let name = |index: usize| name(self.transactions[index % self.transactions.len()].0);
        let reasons: Vec<_> = self.transactions.iter().map(|(_, because)| *because).collect();
        // A cycle of two transactions, one of which has not seen what the other one wrote.
        if let (2, Some(index)) = (reasons.len(), reasons.iter().position(|reason| *reason == Some(DidNotSee))) {
            let reader = name(index);
            let writer = name(index + 1);
            match reasons[1 - index] {
                Some(WasRead) => {
                    return format!("{reader} has read what {writer} wrote at one key, but not at another");
                }
                Some(Appended) if self.kind == Kind::LostUpdate => {
                    return format!("{reader} has overwritten what {writer} wrote, and had not seen it");
                }
                Some(Appended) => {
                    return format!(
                        "{reader} has seen what {writer} wrote at one key, but not what it wrote at another"
                    );
                }
                Some(WasOver) => {
                    return format!(
                        "{writer} finished before {reader} began, but {reader} has not seen what {writer} wrote"
                    );
                }
                _ => {}
            }
        }
        let why = |(index, because): (usize, &Option<Because>)| {
            let one = name(index);
            let next = name(index + 1);
            because.map(|because| match because {
                Appended => format!("{next} has written after {one}"),
                WasRead => format!("{next} has read what {one} wrote"),
                DidNotSee => format!("{one} has not seen what {next} wrote"),
                WasOver => format!("{one} finished before {next} began"),
            })
        };
        let reasons: Vec<String> = reasons.iter().enumerate().filter_map(why).collect();
        if reasons.is_empty() { self.sentence_without_cycle(name) } else { reasons.join(", and ") }
    }

    /// The sentence for an anomaly that needs no cycle. `name` takes a position in `transactions`.
    fn sentence_without_cycle(&self, name: impl Fn(usize) -> String) -> String {
        match self.kind {
            Kind::AbortedRead => format!("{} has read a write of {}, which was aborted", name(1), name(0)),
            Kind::TwoOrders => {
                format!(
                    "{} and {} have read two lists at one key, and neither list begins with the other",
                    name(0),
                    name(1)
                )
            }
            Kind::IntermediateRead => {
                format!("{} has read a list with only a part of what {} appended to it", name(1), name(0))
            }
            Kind::Internal if self.transactions.len() == 1 => {
                format!("{} has read a list that does not fit its own appends to that key", name(0))
            }
            Kind::Internal => {
                format!("{} has read a list in which the appends of {} have a gap or another order", name(1), name(0))
            }
            Kind::ReadSkew => format!("{} has read one key twice, and has seen different writes of others", name(0)),
            _ => format!("{} has read what nobody wrote", name(0)),
        }
    }
}

/// The steps of a transaction: `append x 1, read y → [2 3]`.
fn describe_steps<K: fmt::Display, E: fmt::Display>(history: &Transactions<K, E>, id: OperationId) -> String {
    let operation = history.operation(id);
    let mut reads = operation.output().into_iter().flatten();
    let step = |step: &Step<K, E>| match step {
        Step::Append(key, element) => format!("append {} {element}", quoted_key(key)),
        Step::Read(key) => match reads.next() {
            Some(observed) => {
                let observed: Vec<String> = observed.iter().map(ToString::to_string).collect();
                format!("read {} → [{}]", quoted_key(key), observed.join(" "))
            }
            None => format!("read {}", quoted_key(key)),
        },
    };
    operation.input.iter().map(step).collect::<Vec<_>>().join(", ")
}

/// A history that can't be judged: this element is appended to one key by two steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ambiguous(pub OperationId, pub OperationId);

impl fmt::Display for Ambiguous {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Ambiguous(OperationId(one), OperationId(other)) = self;
        write!(f, "transactions {one} and {other} append the same element to the same key; each has to be unique there")
    }
}

impl std::error::Error for Ambiguous {}

/// Finds the anomalies of a history, the worst first. There is one anomaly of each kind that occurs, with as few
/// transactions as possible. If `strict`, a transaction that finished before another one was called must appear to have
/// come before it.
///
/// # Errors
///
/// If an element is appended to a key twice.
pub fn find<K, E>(history: &Transactions<K, E>, strict: bool) -> Result<Vec<Anomaly>, Ambiguous>
where
    K: Clone + Eq + Hash,
    E: Clone + Eq + Hash,
{
    let versions::Versions { mut anomalies, before, .. } = versions::Versions::of(history)?;
    let mut graph = graph::Graph::of(history.len(), &before);
    if !graph.has_order(history, strict) {
        if strict {
            // Never keep both graphs at once: they are large.
            drop(graph);
            graph = graph::Graph::strict(history, before);
        }
        anomalies.extend(cycles::find(&graph));
    }
    anomalies.sort_by_key(|anomaly| (anomaly.kind, anomaly.is_strict));
    anomalies.dedup_by_key(|anomaly| anomaly.kind);
    Ok(anomalies)
}

/// Whether the history certainly has snapshot isolation. It has if that level forbids none of its anomalies, even when
/// the appends that nobody has read are put into the order in which their transactions finished. No other order is tried.
///
/// # Errors
///
/// If an element is appended to a key twice.
pub fn shows_snapshot_isolation<K, E>(history: &Transactions<K, E>) -> Result<bool, Ambiguous>
where
    K: Clone + Eq + Hash,
    E: Clone + Eq + Hash,
{
    let versions::Versions { mut anomalies, mut before, unordered } = versions::Versions::of(history)?;
    for mut writers in unordered {
        writers.sort_by_key(|writer| {
            let operation = &history.operations()[*writer as usize];
            operation.returned().map_or(operation.invoked.place, |over| over.place)
        });
        before.extend(writers.windows(2).map(|pair| (pair[0], pair[1], Because::Appended)));
    }
    anomalies.extend(cycles::find(&graph::Graph::of(history.len(), &before)));
    Ok(!anomalies.iter().any(|anomaly| Isolation::Snapshot.forbids(anomaly.kind)))
}
