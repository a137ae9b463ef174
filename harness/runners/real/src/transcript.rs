//! The file from which the console's client goes on in the next run.
//!
//! The nodes remember request ids in their files. A client that began anew in each run would use the same ids again, and
//! a node would take a new write for a duplicate. Each exercise makes ids in its own way, from the earlier choices and
//! the history. So all inputs of the client are recorded, and the next run replays them. To the client, the time between
//! two runs is a crash of all nodes. If no node has stored anything since the first request, the client begins anew.
//!
//! The files of version 0.5.0 and earlier have no transcript. With them, the menus skip their first 10,000 ids and
//! values. Numbers that a client takes from the history, such as those of the events of a clock, begin at 1 again.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::PathBuf;

use harness::processes::real::{Client, TimedRealFact};
use runtime::panics;
use serde::{Deserialize, Serialize};
use sim::NodeId;

use crate::error::RunError;
use crate::files::{self, Files};
use crate::machine::wall_us;
use crate::marks::{Issuer, UNMARKED_CLUSTER};
use crate::{durable, journal};

const FILE: &str = "console";

/// How many choices, and how much time, the runs of a version without transcripts are assumed to have had at most.
const MAX_UNRECORDED_CHOICES: usize = 10_000;
const MAX_UNRECORDED_US: u64 = 7 * 24 * 3_600 * 1_000_000;

/// How much later than its last record a client goes on, even if the wall clock has been set back.
const MIN_PAUSE_US: u64 = 60 * 1_000_000;

/// An input of the client.
#[derive(Serialize, Deserialize)]
pub enum Record {
    /// The client's time counts from this reading of the wall clock.
    Began { wall_us: u64 },
    /// See [`Client::skip_choices`].
    Skipped(usize),
    /// An item was chosen from a menu. It is named by its words, because another version may order the menu differently.
    Chose { node: NodeId, item: String, now_ms: u64 },
    /// The client has made the requests that were due, while these nodes were up.
    Sent { now_ms: u64, up: Vec<NodeId> },
    /// The client has seen a fact.
    Saw(TimedRealFact),
}

impl Record {
    /// The client's time at this record, or 0 if the record has none.
    fn at_us(&self) -> u64 {
        match self {
            Record::Began { .. } | Record::Skipped(_) => 0,
            Record::Chose { now_ms, .. } | Record::Sent { now_ms, .. } => now_ms * 1_000,
            Record::Saw(fact) => fact.at_us,
        }
    }
}

pub struct Transcript {
    path: PathBuf,
    file: File,
    /// How many records there are, including the unwritten ones.
    records: u32,
    unwritten: Vec<Record>,
    /// If the client goes on from an earlier run: the reading of the wall clock from which its time counts.
    pub continued_from_us: Option<u64>,
}

impl Transcript {
    /// Opens the transcript in the folder of all nodes, and brings a new client to where the last run has left off.
    pub fn open(files: &Files, client: &mut dyn Client) -> Result<Transcript, RunError> {
        let path = files.folder.join(FILE);
        let needed = files.ceilings.get(Issuer::Console) as usize;
        // Nodes that remember no request begin anew, and so must their client.
        let is_remembered = needed > 0 || files.has_unread_journals;
        let refusal = |what: &str| {
            RunError::Setup(format!(
                "{} {what}. Without it, the console would use the ids of earlier requests again, and the nodes could \
                 acknowledge a write without storing it.\nNo file was changed. If you have moved or edited that one, put \
                 it back.\n\nOtherwise `--fresh` removes the files of all nodes, and begins anew.",
                path.display()
            ))
        };
        let mut records = match fs::read(&path) {
            Ok(bytes) if is_remembered => whole_records(&bytes),
            Err(error) if needed > 0 && error.kind() == io::ErrorKind::NotFound => return Err(refusal("is missing")),
            Err(error) if needed > 0 => return Err(refusal(&format!("can't be read: {error}"))),
            _ => Vec::new(),
        };
        if records.len() < needed {
            return Err(refusal("lacks requests that the nodes remember: it is damaged, or an older copy"));
        }
        if records.is_empty() && files.cluster == UNMARKED_CLUSTER && files.has_data {
            let wall_us = wall_us().saturating_sub(MAX_UNRECORDED_US);
            records = vec![Record::Began { wall_us }, Record::Skipped(MAX_UNRECORDED_CHOICES)];
        }
        let (replayed, _) = panics::watch(|| records.iter().try_for_each(|record| replay(record, client)));
        let source = if files.is_project { "simulation" } else { "exercise" };
        replayed
            .flatten()
            .ok_or_else(|| refusal(&format!("has requests that this version of the {source} does not know")))?;
        let continued_from_us = continued_from_us(&records);
        if records.is_empty() {
            records.push(Record::Began { wall_us: wall_us() });
        }
        // Nothing is written after a torn record.
        let file = encode(&records).and_then(|bytes| durable::replace(&path, &bytes));
        let file = file.map_err(|error| files::cannot_write(&path, &error))?;
        Ok(Transcript { path, file, records: records.len() as u32, unwritten: Vec::new(), continued_from_us })
    }

    pub fn push(&mut self, record: Record) {
        self.records += 1;
        self.unwritten.push(record);
    }

    /// Hands the new records to the operating system.
    pub fn write(&mut self) -> Result<(), RunError> {
        let written = encode(&std::mem::take(&mut self.unwritten)).and_then(|bytes| self.file.write_all(&bytes));
        written.map_err(|error| files::cannot_write(&self.path, &error))
    }

    /// Makes all records durable, and returns how many they are.
    pub fn sync(&mut self) -> Result<u32, RunError> {
        self.write()?;
        self.file.sync_data().map_err(|error| files::cannot_write(&self.path, &error))?;
        Ok(self.records)
    }
}

fn encode(records: &[Record]) -> io::Result<Vec<u8>> {
    Ok(records.iter().map(journal::record).collect::<io::Result<Vec<_>>>()?.concat())
}

/// The records before the first one that is torn or damaged.
fn whole_records(mut bytes: &[u8]) -> Vec<Record> {
    let mut records = Vec::new();
    while let Some((record, rest)) = journal::first_record(bytes) {
        records.push(record);
        bytes = rest;
    }
    records
}

/// Gives the client an input again. Returns `None` for an item that is not on the menu.
fn replay(record: &Record, client: &mut dyn Client) -> Option<()> {
    match record {
        Record::Began { .. } => {}
        Record::Skipped(choices) => client.skip_choices(*choices),
        Record::Chose { node, item, now_ms } => {
            let item = client.menu(*node).iter().position(|words| words == item)?;
            client.choose(*node, item, *now_ms);
        }
        Record::Sent { now_ms, up } => drop(client.due(*now_ms, &|node| up.contains(&node))),
        Record::Saw(fact) => client.see(fact),
    }
    Some(())
}

fn continued_from_us(records: &[Record]) -> Option<u64> {
    let Record::Began { wall_us: began_us } = records.first()? else { return None };
    let last_us = records.iter().map(Record::at_us).max()?;
    Some(wall_us().saturating_sub(last_us + MIN_PAUSE_US).min(*began_us))
}
