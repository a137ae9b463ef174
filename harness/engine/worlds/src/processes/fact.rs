//! The facts that can be observed of nodes from outside, and the state machines that judge them.
//!
//! A [`Monitor`] is given one [`Fact`] after another. It does not know where they come from: a schedule that was played
//! in virtual time, or a search through all runs of a small cluster.

use std::hash::Hash;

use explore::{Verdict, Violation};
use sim::{EventId, NodeId, Protocol};

/// Something that can be seen of a node from outside.
pub enum Fact<X: Protocol> {
    /// The node gets a request.
    Request(X::Input),
    /// The node sends an output to its clients.
    Output(X::Output),
    /// The node has this view after a handler.
    Shows(X::View),
    /// The node has crashed. What it does next comes after a restart.
    Crashed,
    /// The last crash was in the middle of a handler. What the handler had done by then was never [shown](Fact::Shows).
    Interrupted,
    /// The node is a liar, and has received a message.
    Heard {
        /// The sender.
        from: NodeId,
        /// The message itself.
        message: X::Wire,
    },
}

/// A fact of a run that is reported.
pub struct Seen<'a, X: Protocol> {
    /// When it was seen, in microseconds.
    pub at_us: u64,
    /// The node that the fact is about.
    pub node: NodeId,
    /// The event that shows it.
    pub event: EventId,
    /// The fact itself.
    pub fact: &'a Fact<X>,
}

/// A rule in the form of a state machine, which reads one fact at a time. A search needs its rule in this form. The
/// smaller the state is, the more runs are equivalent.
pub trait Monitor<X: Protocol>: Clone + Eq + Hash + 'static {
    /// Takes note of a fact.
    ///
    /// # Errors
    ///
    /// If the rule is broken by it.
    fn see(&mut self, node: NodeId, fact: &Fact<X>) -> Verdict;

    /// Whether clients make this request now. Requests are counted from zero, and the earlier ones were made.
    fn may_ask(&self, _request: usize) -> bool {
        true
    }

    /// Called repeatedly after the last fault, until it succeeds or time is up.
    ///
    /// # Errors
    ///
    /// If something that must happen has not happened yet.
    fn settled(&self) -> Verdict {
        Ok(())
    }

    /// Improves the description of a violation that is reported. A rule keeps little state, but here it gets all facts,
    /// in order, up to the fact that broke it.
    fn explain(violation: Violation, _seen: &[Seen<'_, X>]) -> Violation {
        violation
    }

    /// As [`explain`](Monitor::explain), for a rule that needs its own settings to do that.
    fn explained(&self, violation: Violation, seen: &[Seen<'_, X>]) -> Violation {
        Self::explain(violation, seen)
    }

    /// Called when time is up and the rule was not [settled](Monitor::settled). A rule may be waiting for something
    /// that another rule is responsible for.
    ///
    /// # Errors
    ///
    /// If this rule is broken.
    fn overdue(&self) -> Verdict {
        self.settled()
    }

    /// The node that has failed to do what is overdue, if the rule knows. The story ends on its lane. Without
    /// this, it ends at the first node that the violation is [about](Violation::about).
    fn blamed(&self) -> Option<NodeId> {
        None
    }
}

/// A fact of a recorded run.
pub struct TimedFact<X: Protocol> {
    /// When it was seen, in microseconds.
    pub at_us: u64,
    /// The reading of the node's wall clock then, in milliseconds.
    pub clock_ms: u64,
    /// Whether the node was just handling a message.
    pub on_arrival: bool,
    /// The node that the fact is about.
    pub node: NodeId,
    /// The event that shows it.
    pub event: EventId,
    /// The fact itself.
    pub fact: Fact<X>,
}

impl<X: Protocol> TimedFact<X> {
    /// When it was seen, in milliseconds.
    pub fn at_ms(&self) -> u64 {
        self.at_us / 1_000
    }
}
