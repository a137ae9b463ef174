//! Never the same id twice.
//!
//! Contract: `harness/ch03/src/unique_ids/contract.rs`. Lesson: `cargo xtask lesson unique_ids`.

use ch03::unique_ids::{Generate, Ids, UniqueIds};
use harness::{Context, NodeId, Process};

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // How far has this node come?
}

impl Process for Node {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Generate;
    type Output = Ids;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: the state of a node that has handed out no id")
    }

    fn on_input(&mut self, Generate { count }: Generate, context: &mut Context<'_, Self>) {
        let _ = (count, &context);
        todo!("stage 1: output `count` new ids")
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl UniqueIds for Node {}
