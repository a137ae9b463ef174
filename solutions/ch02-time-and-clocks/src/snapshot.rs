//! Where is all the money?
//!
//! Contract: `harness/ch02/src/snapshot/contract.rs`. Lesson: `cargo xtask lesson snapshot`.

// learner: begin
use std::collections::{BTreeMap, BTreeSet};

// learner: end
use ch02::snapshot::{Account, Answer, Request, Snapshots};
// learner: begin
use ch02::snapshot::{Report, SnapshotId, Transfer};
// learner: end
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch02::snapshot::{Report, SnapshotId, Transfer};
// learner: | #[allow(unused_imports)]
// learner: | use std::collections::{BTreeMap, BTreeSet};
// learner: end

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 1: money. Stage 2: what else?
    /// A transfer to the receiver.
    Money(Transfer),
    /// The sender's cut: what is ahead of the marker on its link was sent before the cut, and the rest after it.
    Marker(SnapshotId),
    // learner: end
}

/// A node's state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 1: a balance. From stage 2 on: what does a node have to know of a snapshot?
    balance: i64,
    /// Every snapshot that this node has recorded for. A client may ask again long after the report.
    recorded: BTreeSet<SnapshotId>,
    /// The snapshots that this node has recorded for and not yet reported.
    open: BTreeMap<SnapshotId, Recording>,
    // learner: end
}

// learner: begin
/// A node's part of a snapshot, between its cut and its report.
#[derive(Clone, Debug, Hash)]
struct Recording {
    report: Report,
    /// The nodes whose marker has not arrived yet. What arrives from them was in transit.
    awaited: BTreeSet<NodeId>,
}

// learner: end
impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Account;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: start with the balance in context.config()")
        Node { balance: context.config().balance, recorded: BTreeSet::new(), open: BTreeMap::new() }
        // learner: end
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match request {
        // learner: |     Request::Pay(_transfer) => todo!("stage 1: send the money"),
        // learner: |     Request::Snapshot(_snapshot) => todo!("stage 2: record, and let the others know"),
        // learner: | }
        match request {
            Request::Pay(transfer) => self.pay(transfer, context),
            Request::Snapshot(snapshot) => {
                self.record(snapshot, context);
                // A node without peers awaits no marker.
                self.report_if_complete(snapshot, context);
            }
        }
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, &context);
        // learner: | match message {}
        match message {
            Message::Money(transfer) => self.receive(transfer, context),
            Message::Marker(snapshot) => {
                self.record(snapshot, context);
                if let Some(recording) = self.open.get_mut(&snapshot) {
                    recording.awaited.remove(&from);
                }
                self.report_if_complete(snapshot, context);
            }
        }
        // learner: end
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

// learner: begin
impl Node {
    fn pay(&mut self, transfer: Transfer, context: &mut Context<'_, Self>) {
        self.balance -= transfer.amount;
        context.output(Answer::Sent(transfer.id));
        context.send(transfer.to, Message::Money(transfer));
    }

    fn receive(&mut self, transfer: Transfer, context: &mut Context<'_, Self>) {
        self.balance += transfer.amount;
        context.output(Answer::Received(transfer.id));
        for recording in self.open.values_mut() {
            if recording.awaited.contains(&transfer.from) {
                recording.report.in_transit.push(transfer);
            }
        }
    }

    /// Makes this node's cut, unless it has made it before.
    fn record(&mut self, snapshot: SnapshotId, context: &mut Context<'_, Self>) {
        if !self.recorded.insert(snapshot) {
            return;
        }
        context.output(Answer::Recorded(snapshot));
        // The markers leave in the same handler, so no transfer can get between the cut and a marker.
        context.broadcast(Message::Marker(snapshot));
        let report = Report { snapshot, balance: self.balance, in_transit: Vec::new() };
        self.open.insert(snapshot, Recording { report, awaited: context.peers().collect() });
    }

    /// Reports once every link has brought its marker.
    fn report_if_complete(&mut self, snapshot: SnapshotId, context: &mut Context<'_, Self>) {
        if self.open.get(&snapshot).is_some_and(|recording| recording.awaited.is_empty()) {
            let recording = self.open.remove(&snapshot).expect("it is open");
            context.output(Answer::Reported(recording.report));
        }
    }
}
// learner: end

impl Snapshots for Node {}
