//! What a picture needs of a recorded run. `render::page::run_json` writes the whole.

use std::ops::Range;

use report::play::DownLinks;
use serde::Deserialize;

/// The index of an event.
pub type EventId = usize;

/// The index of a lane.
pub type Lane = usize;

/// A recorded run.
#[derive(Debug, Deserialize)]
pub struct Run {
    pub(super) lanes: Vec<String>,
    pub(super) events: Vec<Event>,
    pub(super) messages: Vec<Message>,
    #[serde(default)]
    nodes: Vec<Node>,
    /// The links that are down, from each change on.
    #[serde(skip)]
    pub(super) cuts: Vec<DownLinks>,
}

#[derive(Debug, Deserialize)]
pub(super) struct Event {
    pub at_us: u64,
    pub lane: Option<Lane>,
    pub kind: Kind,
    #[serde(default)]
    pub text: String,
    pub message: Option<usize>,
    pub state: Option<Life>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Kind {
    Send,
    Receive,
    Lost,
    Note,
    Life,
    World,
}

/// Whether a node runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Life {
    /// It runs.
    Up,
    /// It has crashed.
    Down,
    /// It is paused.
    Paused,
}

#[derive(Debug, Deserialize)]
pub(super) struct Message {
    pub id: usize,
    pub from: Lane,
    pub to: Lane,
    pub label: String,
    pub sent: EventId,
    /// Each time that it arrives or is lost: the event, its time, and whether it arrives.
    pub ends: Vec<(EventId, u64, bool)>,
}

/// The texts that describe a node. Each is a list of changes: after which event, and the edits of the text before.
#[derive(Debug, Deserialize)]
struct Node {
    memory: Vec<(i64, Vec<Edit>)>,
    picture: Vec<(i64, Vec<Edit>)>,
    disk: Vec<(i64, Vec<Edit>)>,
}

#[derive(Debug, Deserialize)]
#[serde(untagged)]
enum Edit {
    Insert(String),
    /// So many UTF-16 units are kept, or dropped if the number is negative.
    Keep(isize),
}

impl Run {
    /// Reads the JSON of a run.
    ///
    /// # Errors
    /// Why it is no run.
    pub fn parse(json: &str, cuts: &[DownLinks]) -> Result<Run, String> {
        let run: Run = serde_json::from_str(json).map_err(|error| format!("its recording can't be used: {error}"))?;
        Ok(Run { cuts: cuts.to_vec(), ..run })
    }

    /// The lane with this name or first word.
    pub(super) fn lane(&self, name: &str) -> Option<Lane> {
        self.lanes.iter().position(|lane| lane == name || lane.split(' ').next() == Some(name))
    }

    pub(super) fn is_node(&self, lane: Lane) -> bool {
        lane < self.nodes.len()
    }

    /// How many events there are up to and at this time.
    pub(super) fn events_until(&self, at_us: u64) -> usize {
        self.events.partition_point(|event| event.at_us <= at_us)
    }

    /// The text of an event, or the label of its message.
    pub(super) fn words(&self, event: EventId) -> &str {
        let Event { text, message, .. } = &self.events[event];
        self.messages.iter().find(|it| Some(it.id) == *message).map_or(text, |message| &message.label)
    }

    /// The first of these events after which the state of a node has this text. If it has it before them, that is the
    /// first one.
    pub(super) fn state_with(&self, lane: Lane, part: &str, events: &Range<EventId>) -> Option<EventId> {
        let Node { memory, picture, disk } = self.nodes.get(lane)?;
        let first_in = |changes: &Vec<(i64, Vec<Edit>)>| {
            let mut text = Vec::new();
            changes.iter().enumerate().find_map(|(index, (after, edits))| {
                text = edited(&text, edits);
                let until = changes.get(index + 1).map_or(i64::MAX, |(next, _)| *next);
                let is_within = *after < events.end as i64 && until >= events.start as i64;
                (is_within && String::from_utf16_lossy(&text).contains(part))
                    .then(|| usize::try_from(*after).unwrap_or(0).max(events.start))
            })
        };
        [memory, picture, disk].into_iter().filter_map(first_in).min()
    }
}

fn edited(mut old: &[u16], edits: &[Edit]) -> Vec<u16> {
    let mut text = Vec::new();
    for edit in edits {
        match edit {
            Edit::Insert(new) => text.extend(new.encode_utf16()),
            Edit::Keep(count) => {
                let (passed, rest) = old.split_at(count.unsigned_abs().min(old.len()));
                text.extend(passed.iter().filter(|_| *count > 0));
                old = rest;
            }
        }
    }
    text
}
