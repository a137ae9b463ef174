//! Stage 1: greetings arrive. There is no lock.

use ch02::mutual_exclusion::{Answer, MutualExclusion, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Greeting { number: u64 },
}

#[derive(Clone, Debug, Hash)]
pub struct Node {}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Node {}
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Enter => todo!("stage 2: get the lock, and then output `Answer::Entered`"),
            Request::Leave => todo!("stage 2: let the next node in"),
            Request::Greet(number, to) => context.send(to, Message::Greeting { number }),
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Greeting { number } => context.output(Answer::Greeted(number)),
        }
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl MutualExclusion for Node {}
