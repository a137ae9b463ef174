//! Random faults for one phase of a run of the Dynamo-style store: partitions, faults of messages, and crashes.
//!
//! The terms *writer* and *partner* are defined in `scenarios/mod.rs`.

use harness::NodeId;
use harness::simulation::{at, message};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, Span, When};

use super::builder::{DynamoRun, MAX_DELAY_MS, PAIR, TRIO, WRITER_ALONE};
use crate::dynamo_quorum::world::RESTART_MS;

/// The shape of a partition.
#[derive(Clone, Copy)]
enum Shape {
    Connected,
    /// This many first nodes have only each other.
    Isolated(usize),
    LastNodeAlone,
    /// The writer reaches only its partner, and gets no answer.
    UnansweredWriter,
    RandomPairs,
    RandomLinks,
}

const SHAPES: [(u32, Shape); 8] = [
    (2, Shape::Connected),
    (4, Shape::Isolated(PAIR)),
    (1, Shape::Isolated(WRITER_ALONE)),
    (1, Shape::Isolated(TRIO)),
    (1, Shape::LastNodeAlone),
    (1, Shape::UnansweredWriter),
    (1, Shape::RandomPairs),
    (1, Shape::RandomLinks),
];

/// The reason why a group cannot work with the other nodes.
#[derive(Clone, Copy)]
enum Isolation {
    CannotSend,
    CannotReceive,
    OthersDown,
    Partition,
}

const ISOLATIONS: [(u32, Isolation); 4] =
    [(2, Isolation::CannotSend), (1, Isolation::CannotReceive), (1, Isolation::OthersDown), (4, Isolation::Partition)];

#[derive(Clone, Copy)]
enum MessageFault {
    Loss,
    Duplication,
    Jitter,
    SlowWriter,
    None,
}

const MESSAGE_FAULTS: [(u32, MessageFault); 5] = [
    (1, MessageFault::Loss),
    (1, MessageFault::Duplication),
    (1, MessageFault::Jitter),
    (1, MessageFault::SlowWriter),
    (6, MessageFault::None),
];

impl DynamoRun<'_> {
    /// Any partition, or none.
    pub fn random_partition(&mut self, span: Span) {
        const CUT_PROBABILITY: f64 = 0.6;
        let mut nodes = self.nodes.clone();
        match self.random.weighted(&SHAPES) {
            Shape::Connected => {}
            Shape::Isolated(group_size) => self.random_isolation(group_size, span),
            Shape::LastNodeAlone => self.fault(Fault::Partition { side: vec![nodes[nodes.len() - 1]], span }),
            Shape::UnansweredWriter => {
                self.fault(Fault::OneWay { from: vec![nodes[0]], to: nodes[2..].to_vec(), span });
                self.fault(Fault::OneWay { from: nodes[1..].to_vec(), to: vec![nodes[0]], span });
            }
            Shape::RandomPairs => {
                nodes.shuffle(self.random);
                let (pairs, _) = nodes.as_chunks::<2>();
                pairs.iter().for_each(|side| self.fault(Fault::Partition { side: side.to_vec(), span }));
            }
            Shape::RandomLinks => {
                for from in &nodes {
                    let to = nodes.iter().copied().filter(|to| to != from && self.random.random_bool(CUT_PROBABILITY));
                    let to: Vec<NodeId> = to.collect();
                    if !to.is_empty() {
                        self.fault(Fault::OneWay { from: vec![*from], to, span });
                    }
                }
            }
        }
    }

    /// The first `group_size` nodes can work only with each other, for any reason.
    pub fn random_isolation(&mut self, group_size: usize, span: Span) {
        let side = self.nodes[..group_size].to_vec();
        let others = self.nodes[group_size..].to_vec();
        match self.random.weighted(&ISOLATIONS) {
            Isolation::CannotSend => self.fault(Fault::OneWay { from: side, to: others, span }),
            Isolation::CannotReceive => self.fault(Fault::OneWay { from: others, to: side, span }),
            Isolation::OthersDown => {
                let back_after_ms = Some(span.until_ms - span.from_ms - 1);
                others.iter().for_each(|node| {
                    self.crash_within_limit(*node, When::At(span.from_ms), back_after_ms, Keep::Nothing)
                });
            }
            Isolation::Partition => self.fault(Fault::Partition { side, span }),
        }
    }

    /// Perhaps messages are lost, duplicated or delayed.
    pub fn maybe_message_faults(&mut self, span: Span) {
        let percent = self.random.pick(&[30, 70]);
        let by_ms = self.random.pick(&[40, 250, MAX_DELAY_MS]).min(self.max_delay_ms);
        match self.random.weighted(&MESSAGE_FAULTS) {
            MessageFault::Loss => self.fault(Fault::Lossy { percent, span }),
            MessageFault::Duplication => self.fault(Fault::Duplicating { percent, span }),
            MessageFault::Jitter => self.fault(Fault::Jittery { up_to_ms: by_ms, span }),
            MessageFault::SlowWriter => {
                let from = self.writer();
                let others = self.nodes[1..].to_vec();
                others.into_iter().for_each(|to| self.fault(Fault::SlowLink { from, to, by_ms, span }));
            }
            MessageFault::None => {}
        }
    }

    /// Perhaps the writer, its partner, both, or all nodes restart at the end of the last phase.
    pub fn maybe_restart(&mut self) {
        let nodes = self.nodes.clone();
        let writer = nodes[0];
        let partner = nodes[1];
        let has_restart = self.random.random_bool(0.45);
        if has_restart {
            let groups = [(1, vec![writer]), (1, vec![partner]), (1, vec![writer, partner]), (2, nodes)];
            let restarting = self.random.weighted(&groups);
            self.restart_at_end_of_phase(&restarting);
        }
    }

    /// The first nodes crash between two effects of a handler, some of them several times.
    pub fn crashes_within_handlers(&mut self) {
        let group_size = self.random.weighted(&[(1, 1), (2, 2), (1, 4)]);
        let crashes_per_node = self.random.pick(&[1, 2]);
        for index in 0..group_size * crashes_per_node {
            let max_syncs = self.random.weighted(&[(2, 3), (1, 12)]);
            let nth_sync = self.random.random_range(1..=max_syncs);
            let from_ms = self.random.random_range(0..1_500);
            let nth_send = self.random.random_range(1..=3 * max_syncs);
            let when = self.random.weighted(&[
                (2, When::BeforeSync(nth_sync)),
                (1, When::BeforeSend(nth_send)),
                (1, When::AfterSync(nth_sync)),
                (1, When::Unsynced(nth_sync)),
                (1, When::Halfway(from_ms)),
            ]);
            let keep = self.random.weighted(&[
                (2, Keep::Nothing),
                (1, Keep::First(1)),
                (1, Keep::FirstThenTorn(0)),
                (1, Keep::Everything),
            ]);
            self.crash_within_limit(self.nodes[index % group_size], when, Some(RESTART_MS), keep);
        }
    }

    /// Some early messages from and to the writer arrive again much later.
    pub fn late_duplicates(&mut self) {
        let writer = self.writer();
        // The longest leaves 40 ms of `MAX_DELAY_MS`, the shortest delay in `maybe_message_faults`.
        let after_ms = self.random.pick(&[90, 250, 500, 940]);
        // A duplicate may be delayed as well, and the sum must stay within the contract.
        self.max_delay_ms -= after_ms;
        for other in self.nodes.clone().into_iter().skip(1) {
            // One message of the writer, and two messages to it.
            for (from, to) in [(writer, other), (other, writer), (other, writer)] {
                let nth = self.random.random_range(1..=4);
                self.fault(at(0).duplicate(message(from, to, nth), after_ms));
            }
        }
    }
}
