//! Stage 2: markers make a consistent cut for one snapshot. No node reports.

use ch02::snapshot::{Account, Answer, Request, SnapshotId, Snapshots, Transfer};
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
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Account;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Node { balance: context.config().balance, has_recorded: false }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Pay(transfer) => {
                self.balance -= transfer.amount;
                context.output(Answer::Sent(transfer.id));
                context.send(transfer.to, Message::Money(transfer));
            }
            Request::Snapshot(snapshot) => self.record(snapshot, context),
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Money(transfer) => {
                self.balance += transfer.amount;
                context.output(Answer::Received(transfer.id));
            }
            Message::Marker(snapshot) => self.record(snapshot, context),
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
    }
}

impl Snapshots for Node {}
