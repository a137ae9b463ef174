//! The changes of the nodes' states, disks and timers, which are recorded next to the events of a trace.

use std::collections::BTreeMap;
use std::ops::Range;

use report::picture::Part;
use report::play::DownLinks;
use report::trail::Stretch;

use super::interruption::{Interrupted, Interruptible};
use crate::calls::Calls;
use crate::describe::Memory;
use crate::disk::Write;
use crate::event::{EventId, MessageId};
use crate::figure::Figure;
use crate::host::TimerId;
use crate::node_id::NodeId;
use crate::running::Running;

/// How the nodes of a run changed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Inspection {
    /// How many of the lanes, from the left, are nodes.
    pub nodes: usize,
    /// The events at which states and prints are recorded. `None` if the run is not inspected; then only disks are
    /// recorded.
    pub events: Option<Range<u32>>,
    /// The changes, in the order in which they took place.
    pub changes: Vec<Change>,
    /// The pictures of nodes, in the order of time. A node gets a new one when it looks different.
    pub pictures: Vec<Picture>,
    /// The numbers in notes that a page draws, in the order of their events, if the run is inspected.
    pub figures: Vec<(EventId, Figure)>,
    /// Which links are down from which event on, if the run is inspected.
    pub cuts: Vec<DownLinks>,
    /// What the [probes](crate::trail) have recorded, and the calls and prints of code without nodes.
    pub stretches: Vec<(Anchor, Stretch)>,
    /// The calls of handlers, if the run is inspected.
    pub calls: Calls,
    /// The handler that has panicked, if the run is inspected.
    pub panicked: Option<Running>,
    /// The handlers that a crash has interrupted, if the run is inspected.
    pub interrupted: Vec<Interrupted>,
    pub(crate) interruptible: Option<Interruptible>,
    pub(crate) spent_bytes: usize,
    /// The text of what the last handler wrote, by the digests of its writes.
    pub(crate) written: BTreeMap<u64, String>,
    /// For each node, the index in `changes` of its latest state since its last crash.
    pub(crate) memories: BTreeMap<NodeId, usize>,
}

/// Where in a run a stretch of code belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Anchor {
    /// To the handler whose [`Changed::Stepped`] has this index among the changes.
    Handler(usize),
    /// Before this event. At the end of a run there is no such event.
    Before(EventId),
}

/// Something that takes place within a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The node's last event before the change. `None` in a first boot, which is not an event.
    pub after: Option<EventId>,
    /// The node that changed.
    pub node: NodeId,
    /// The kind of change, with its data.
    pub what: Changed,
}

/// The drawing of a node's visible state, from an event on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Picture {
    /// The event that called the node's handler. `None` in a first boot.
    pub after: Option<EventId>,
    /// The node.
    pub node: NodeId,
    /// The parts of the drawing.
    pub parts: Vec<Part>,
}

/// The kinds of change within a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Changed {
    /// A handler has run. Its effects follow.
    Stepped,
    /// The handler has changed the node's state.
    Memory(Memory),
    /// The handler has printed a line.
    Printed {
        /// The time of the print, in microseconds.
        at_us: u64,
        /// The line.
        text: String,
    },
    /// Something is written. The write holds the value's text, in UTF-8, instead of its bytes.
    Wrote(Write),
    /// All writes so far are durable.
    Synced,
    /// The node has crashed, and its state and timers are lost.
    Crashed {
        /// How many of the last writes are lost as well.
        lost: usize,
        /// Whether the first lost write is left torn.
        torn: bool,
    },
    /// The crash just before this change has lost the whole disk, and an empty one has replaced it.
    DiskLost,
    /// A timer is started.
    TimerSet {
        /// The timer's id.
        timer: TimerId,
        /// The timer's `Debug` text.
        words: String,
        /// When the timer is due, in microseconds since the run began.
        due_us: u64,
    },
    /// A timer has fired, or is stopped.
    TimerEnded(TimerId),
    /// A message of the node is in flight. This is recorded once for each copy that is to arrive.
    Due {
        /// The message's id.
        message: MessageId,
        /// When it is to arrive, in microseconds since the run began.
        at_us: u64,
    },
    /// A player holds back a message of the node, so it does not arrive at the time that was last recorded.
    Held(MessageId),
}

impl Inspection {
    /// Makes room for an event at this index: the events from there on move up by one.
    pub(crate) fn shift_events_from(&mut self, first: EventId) {
        let anchors = self.changes.iter_mut().filter_map(|change| change.after.as_mut());
        let anchors = anchors.chain(self.pictures.iter_mut().filter_map(|picture| picture.after.as_mut()));
        let anchors = anchors.chain(self.figures.iter_mut().map(|(event, _)| event));
        let anchors = anchors.chain(self.stretches.iter_mut().filter_map(|(anchor, _)| match anchor {
            Anchor::Before(event) => Some(event),
            Anchor::Handler(_) => None,
        }));
        anchors.filter(|after| **after >= first).for_each(|after| after.0 += 1);
        self.cuts.iter_mut().filter(|cut| cut.event >= first.0).for_each(|cut| cut.event += 1);
    }
}
