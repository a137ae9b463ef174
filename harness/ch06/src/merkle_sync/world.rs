//! Connects the learner's replicas of a key-value table to the simulator.
//!
//! [`Backups`] describes the backups of all replicas compactly, and [`Syncing`] tells the simulator how an entry of a
//! schedule becomes a request. The playground is the cluster that a person steers.
//!
//! The term *backup* is defined in `merkle_sync/mod.rs`.

use std::borrow::Cow;
use std::fmt;
use std::hash::{Hash, Hasher};

use harness::NodeId;
use harness::processes::{self, Allow, History, NO_PAUSES, Playground, Run, Schedule, Shrinking, Step, Workload};
use serde::Serialize;
use sim::Protocol;

use super::contract::{Answer, Config, Entry, LATE_MS, Request, Table};

/// The marker type that stands for this exercise in the simulator.
pub struct Syncing;

impl Protocol for Syncing {
    type Config = Config;
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();
}

sim::codec!(Config, Request, Answer);

/// Hashes as `derive` does on a 64-bit machine. In a browser, `derive` would hash the tag of the `Option` as 32 bits, and
/// replicas would send other hashes there than in a terminal.
impl Hash for Entry {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.version, u64::from(self.value.is_some())).hash(hasher);
        self.value.iter().for_each(|value| value.hash(hasher));
    }
}

/// A step of the workload.
#[derive(Clone, Debug, Serialize)]
pub enum Ask {
    /// The replica's backup has this entry for this key. As a step, it can be left out when a failure is shrunk.
    Backup(u64, Entry),
    /// A client writes this entry for this key.
    Write(u64, Entry),
    /// A client reads the table.
    Read,
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::Backup(key, entry) => write!(out, "begins with key {key} = {entry} in its backup"),
            Ask::Write(key, entry) => write!(out, "must write key {key} = {entry}"),
            Ask::Read => out.write_str("is asked for its table"),
        }
    }
}

/// A recipe for the backups of a run.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Backups {
    /// How many keys the common part of the backups has.
    pub count: u64,
    /// The first key.
    pub first: u64,
    /// The distance from each key to the next.
    pub stride: u64,
    /// Whether all keys of the common part have the same entry.
    pub uniform: bool,
    /// A replica that has no common part.
    pub empty: Option<NodeId>,
    /// A replica that has the next version of every key of the common part.
    pub ahead: Option<NodeId>,
    /// The [single entries](Ask::Backup) of replicas. They are filled in when a schedule is played.
    pub own: Vec<(NodeId, u64, Entry)>,
}

impl Backups {
    /// The key with this index.
    pub fn key(&self, index: u64) -> u64 {
        self.first.wrapping_add(index.wrapping_mul(self.stride))
    }

    /// The entry that the common part has at this index. A large table has large numbers, so that sending it is
    /// expensive. A small table has numbers that are easy to read.
    pub fn entry(&self, index: u64) -> Entry {
        let index = if self.uniform { 1 } else { index + 1 };
        const MAX_SMALL_KEYS: u64 = 20;
        // Every ninth entry is a removal.
        let has_value = !index.is_multiple_of(9);
        if self.count <= MAX_SMALL_KEYS {
            return Entry { version: 1 + index % 3, value: has_value.then_some(10 * index) };
        }
        // Any large odd factor scatters the bits. The shift below leaves room for newer versions.
        let noise = index.wrapping_mul(0xD6E8_FEB8_6659_FD93);
        Entry { version: noise >> 2, value: has_value.then_some(noise.rotate_left(29)) }
    }

    /// The backup of each replica.
    pub fn tables(&self, nodes: usize) -> Vec<Table> {
        let common: Table = (0..self.count).map(|index| (self.key(index), self.entry(index))).collect();
        let mut tables = vec![common; nodes];
        if let Some(node) = self.empty {
            tables[node.index()].clear();
        }
        if let Some(node) = self.ahead {
            tables[node.index()].values_mut().for_each(|entry| entry.version += 1);
        }
        for (node, key, entry) in &self.own {
            tables[node.index()].insert(*key, *entry);
        }
        tables
    }
}

/// The recipe for the backups of a schedule, with the single entries that its steps name.
fn backups(schedule: &Schedule<Syncing>) -> Backups {
    let own = schedule.entries.iter().filter_map(|step| match step {
        processes::Entry::Ask { node, ask: Ask::Backup(key, entry), .. } => Some((*node, *key, *entry)),
        _ => None,
    });
    Backups { own: own.collect(), ..schedule.setup.extra.clone() }
}

impl Workload for Syncing {
    type Ask = Ask;
    type Extra = Backups;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    fn replace_odd_values(asks: Vec<&mut Ask>) {
        tell::plain_values::replace(asks.into_iter().filter_map(|ask| match ask {
            Ask::Backup(key, _) | Ask::Write(key, _) => Some(key),
            Ask::Read => None,
        }));
    }

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();

    fn weighs_messages(_: &harness::processes::Run<Self::Extra>) -> bool {
        true
    }

    fn configs(schedule: &Schedule<Self>) -> Vec<Config> {
        backups(schedule).tables(schedule.setup.nodes).into_iter().map(|backup| Config { backup }).collect()
    }

    /// The schedule as it is run: its setup has the complete backups, so that the rules can read them.
    fn with_implied_entries(schedule: &Schedule<Self>) -> Cow<'_, Schedule<Self>> {
        let setup = Run { extra: backups(schedule), ..schedule.setup.clone() };
        Cow::Owned(Schedule::<Self> { setup, entries: schedule.entries.clone() })
    }

    /// The "must" of a write's `Display` would read like the rule that was broken.
    fn reworded(ask: &Ask) -> Option<String> {
        match ask {
            Ask::Write(key, entry) => Some(format!("is asked to write key {key} = {entry}")),
            Ask::Backup(..) | Ask::Read => None,
        }
    }

    fn step(ask: &Ask, _: NodeId, history: &History<Self>) -> Step<Self> {
        let number = history.last_request(|request| Some(request.number())).unwrap_or(0) + 1;
        match *ask {
            Ask::Backup(..) => Step::Skip,
            Ask::Write(key, entry) => Step::Ask(Request::Write { number, key, entry }),
            Ask::Read => Step::Ask(Request::Read { number }),
        }
    }
}

/// The label of a read on the menu.
pub const READ: &str = "read";

/// A playground with three replicas and two keys.
pub fn playground() -> Playground<Syncing> {
    let start = || {
        let backups = Backups { stride: 1, ..Backups::default() };
        Schedule::<Syncing> { setup: Run::with(3, 0, 0, backups), entries: Vec::new() }
    };
    Playground {
        menu: |menu| {
            let version = menu.earlier.len() as u64 + 1;
            let write = |key, version, value| Ask::Write(key, Entry { version, value });
            vec![
                ("write key 1", write(1, version, Some(10 * version))),
                ("remove key 1", write(1, version, None)),
                (READ, Ask::Read),
                ("write key 1 with version 0", write(1, 0, Some(7))),
                ("write key 2", write(2, version, Some(10 * version))),
            ]
        },
        allows: |_, _| {
            &[Allow::Loss, Allow::DelayUpTo { max_ms: LATE_MS }, Allow::Duplication, Allow::Crash, Allow::EarlyTimer]
        },
        limits: NO_PAUSES,
        ..Playground::new(start)
    }
}
