//! The requests of the logical clocks as entries of a schedule, such as `ask_at(10).tell(n(1), n(2))`. Faults are
//! written with the shared verbs of [`simulation::at`].

use harness::NodeId;
use harness::processes;
use harness::simulation;

use super::Ask;

/// A request to a node, or a fault. `R` is the request type of the exercise.
pub(crate) type Entry<R> = processes::Entry<Ask<R>>;

/// How often a request is made, and at which interval.
#[derive(Clone, Copy)]
pub(crate) struct Repeat {
    pub times: u64,
    pub every_ms: u64,
}

impl Repeat {
    /// This many requests at the same instant.
    pub fn burst(times: u64) -> Self {
        Repeat { times, every_ms: 0 }
    }
}

/// The time of a request. Its methods say what is requested.
pub(crate) struct At {
    pub at_ms: u64,
}

/// Begins a request at this many milliseconds after the start of the run.
pub(crate) fn ask_at(at_ms: u64) -> At {
    At { at_ms }
}

impl At {
    /// The node has a local event.
    pub fn event<R>(self, node: NodeId) -> Entry<R> {
        simulation::at(self.at_ms).ask(node, Ask::Happen)
    }

    /// One node is asked to send a message to another.
    pub fn tell<R>(self, from: NodeId, to: NodeId) -> Entry<R> {
        simulation::at(self.at_ms).ask(from, Ask::Tell(to))
    }

    /// The node gets a series of one request. This is another kind of entry than [`simulation::At::ask`] makes, so
    /// exchanging the two changes the digest of a schedule: the recorded hash that shows that a token still names the
    /// same run.
    pub fn once<R>(self, node: NodeId, request: Ask<R>) -> Entry<R> {
        simulation::at(self.at_ms).ask_repeatedly(node, request, 1, 0)
    }

    /// The node has this many local events at the same instant.
    pub fn events<R>(self, node: NodeId, count: u64) -> Entry<R> {
        simulation::at(self.at_ms).ask_repeatedly(node, Ask::Happen, count, 0)
    }
}

/// The node crashes this many times, every 4 ms. It is down for 1 ms each time, which leaves room for a request in
/// between.
pub(crate) fn restarts_in_a_row<R>(node: NodeId, from_ms: u64, times: u64) -> impl Iterator<Item = Entry<R>> {
    (0..times).map(move |nth| simulation::at(from_ms + 4 * nth).crash_for(node, 1))
}

/// The nodes n1, n2 and so on, `count` in all.
pub(crate) fn first_nodes(count: usize) -> impl Iterator<Item = NodeId> {
    (0..count).map(NodeId::new)
}
