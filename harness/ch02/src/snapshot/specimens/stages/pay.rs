//! Stage 1: money moves. There are no snapshots.

use ch02::snapshot::{Account, Answer, Request, Snapshots, Transfer};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Money(Transfer),
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    balance: i64,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Account;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Node { balance: context.config().balance }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Pay(transfer) => {
                self.balance -= transfer.amount;
                context.output(Answer::Sent(transfer.id));
                context.send(transfer.to, Message::Money(transfer));
            }
            Request::Snapshot(_snapshot) => todo!("stage 2: record, and let the others know"),
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Money(transfer) => {
                self.balance += transfer.amount;
                context.output(Answer::Received(transfer.id));
            }
        }
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl Snapshots for Node {}
