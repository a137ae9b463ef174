//! Stage 1: each node edits its own text, and tells nobody.

use ch06::sequence_crdt::{Done, Edit, Request, SharedText};
use harness::{Context, NodeId, Process};

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    text: Vec<char>,
}

impl Process for Node {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Done;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request.edit {
            Edit::Insert { position, character } => self.text.insert(position.min(self.text.len()), character),
            Edit::Delete { position } if position < self.text.len() => {
                self.text.remove(position);
            }
            Edit::Delete { .. } => {}
        }
        context.output(Done(request.number));
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 2: make the edit of another node")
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
