//! Stage 2: a deletion names its character. An insertion still names a position.

use ch06::sequence_crdt::{Done, Edit, Request, SharedText};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Message {
    Insert(usize, char),
    Delete(char),
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    text: Vec<char>,
    deleted: Vec<char>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Done;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let message = match request.edit {
            Edit::Insert { position, character } => Some(Message::Insert(position, character)),
            Edit::Delete { position } => self.text.get(position).copied().map(Message::Delete),
        };
        if let Some(message) = message {
            self.on_message(context.me(), message, context);
            context.broadcast(message);
        }
        context.output(Done(request.number));
    }

    fn on_message(&mut self, _: NodeId, message: Message, _: &mut Context<'_, Self>) {
        match message {
            Message::Insert(position, character) => self.text.insert(position.min(self.text.len()), character),
            Message::Delete(character) => self.deleted.push(character),
        }
        self.text.retain(|character| !self.deleted.contains(character));
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 4: send again what the network may have lost")
    }
}

impl SharedText for Node {
    fn text(&self) -> String {
        self.text.iter().collect()
    }
}
