//! Marks the messages and timers of a replicated log that the course provides. They are not the learner's, so a story
//! leaves them out unless they matter.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::event::{EventId, MessageId};

/// What a message of the course's own log is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum LogMessage {
    /// It only keeps the log going: a greeting, a heartbeat or an acknowledgement.
    Upkeep,
    /// It is upkeep too, and tells a leader that it still leads. A lease rests on the last one.
    Confirmation,
    /// It carries the leader and the committed entries, and is no upkeep.
    Entries,
}

/// What the senders have marked in a [`Trace`](crate::Trace).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct LogMarks {
    /// The messages of the log.
    pub messages: BTreeMap<MessageId, LogMessage>,
    /// The events at which a timer has fired that only repeats the log's messages.
    pub timers: BTreeSet<EventId>,
}
