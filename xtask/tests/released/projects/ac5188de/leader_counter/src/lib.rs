//! n1 keeps a counter. The other nodes forward each request to it, and reject the request if n1 is slow. That is a bug.

use serde::{Deserialize, Serialize};
use simulation::*;

const TIMEOUT_MS: u64 = 50;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Reply {
    Counted { id: u64, value: usize },
    NotLeader { id: u64 },
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    counted: Vec<u64>,
    waiting: Vec<u64>,
}

impl Node {
    fn count(&mut self, id: u64) -> usize {
        if !self.counted.contains(&id) {
            self.counted.push(id);
        }
        self.counted.iter().take_while(|it| **it != id).count() + 1
    }

    fn finish(&mut self, id: u64, reply: Reply, context: &mut Context<'_, Self>) {
        if self.waiting.contains(&id) {
            self.waiting.retain(|other| *other != id);
            context.output(reply);
        }
    }
}

impl Process for Node {
    /// A request's id, and in a reply the counter's value.
    type Message = (u64, Option<usize>);
    type Timer = u64;
    /// Whether a follower forwards a request. Otherwise it rejects it at once.
    type Config = bool;
    type Input = u64;
    type Output = Reply;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, id: u64, context: &mut Context<'_, Self>) {
        if context.me() == n(1) {
            context.output(Reply::Counted { id, value: self.count(id) });
        } else if *context.config() {
            self.waiting.push(id);
            context.send(n(1), (id, None));
            context.set_timer(id, TIMEOUT_MS);
        } else {
            context.output(Reply::NotLeader { id });
        }
    }

    fn on_message(&mut self, from: NodeId, (id, value): Self::Message, context: &mut Context<'_, Self>) {
        match value {
            None => context.send(from, (id, Some(self.count(id)))),
            Some(value) => self.finish(id, Reply::Counted { id, value }, context),
        }
    }

    fn on_timer(&mut self, id: u64, context: &mut Context<'_, Self>) {
        self.finish(id, Reply::NotLeader { id }, context);
    }
}

fn counter(forwards: bool) -> Simulation<Node> {
    Simulation::<Node>::with_configs([forwards; 3])
        .request("count", |id, _| id)
        .answers(|request, (Reply::Counted { id, .. } | Reply::NotLeader { id })| request == id)
        .rejections(|reply| matches!(reply, Reply::NotLeader { .. }))
        .linearizable(0, |value, &id| {
            *value += 1;
            Reply::Counted { id, value: *value }
        })
        .eventually("All are answered", |state| state.unanswered().count() == 0)
        .partitions()
        .runs(100)
}

pub fn simulation() -> Simulation<Node> {
    counter(true)
}

#[test]
fn a_rejection_is_an_answer() {
    counter(false).check();
}

#[test]
fn a_client_retries_after_a_rejection() {
    counter(false).retry_after_ms(20).one_answer().check();
}

#[test]
fn a_timeout_is_no_reason_to_reject() {
    simulation().check();
}

#[test]
fn the_search_finds_the_rejected_effect() {
    simulation().runs(1).with_seed(3).check();
}

// Cargo detects changes by file dates; `cargo xtask` makes it use the files' contents as well.
const _: Option<&str> = option_env!("FAULTLINES_TEXT");
