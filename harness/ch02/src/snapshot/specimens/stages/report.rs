//! Stage 3: a node records and reports, but only for the first snapshot that it hears of.

use std::collections::BTreeSet;

use ch02::snapshot::{Account, Answer, Report, Request, SnapshotId, Snapshots, Transfer};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Money(Transfer),
    Marker(SnapshotId),
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    balance: i64,
    has_recorded: bool,
    open: Option<Report>,
    awaited: BTreeSet<NodeId>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Account;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Node { balance: context.config().balance, has_recorded: false, open: None, awaited: BTreeSet::new() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Pay(transfer) => {
                self.balance -= transfer.amount;
                context.output(Answer::Sent(transfer.id));
                context.send(transfer.to, Message::Money(transfer));
            }
            Request::Snapshot(snapshot) => {
                self.record(snapshot, context);
                self.report_if_complete(context);
            }
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Money(transfer) => {
                self.balance += transfer.amount;
                context.output(Answer::Received(transfer.id));
                if let Some(report) = self.open.as_mut().filter(|_| self.awaited.contains(&from)) {
                    report.in_transit.push(transfer);
                }
            }
            Message::Marker(snapshot) => {
                self.record(snapshot, context);
                self.awaited.remove(&from);
                self.report_if_complete(context);
            }
        }
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl Node {
    fn record(&mut self, snapshot: SnapshotId, context: &mut Context<'_, Self>) {
        if self.has_recorded {
            return;
        }
        self.has_recorded = true;
        context.output(Answer::Recorded(snapshot));
        context.broadcast(Message::Marker(snapshot));
        self.open = Some(Report { snapshot, balance: self.balance, in_transit: Vec::new() });
        self.awaited = context.peers().collect();
    }

    fn report_if_complete(&mut self, context: &mut Context<'_, Self>) {
        if let Some(report) = self.open.take_if(|_| self.awaited.is_empty()) {
            context.output(Answer::Reported(report));
        }
    }
}

impl Snapshots for Node {}
