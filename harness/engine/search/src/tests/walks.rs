//! Random walks over a replica that does nothing but send messages to itself.

use explore::Gap;
use sim::host::Host;
use sim::{Context, Local, NodeId, Process, Protocol};
use worlds::processes::Fact;

use super::find;
use super::toy::coverage;
use crate::{Blame, Oracle, RandomWalks, WalkKind};

struct Chains;

impl Protocol for Chains {
    type Config = ();
    type Input = u64;
    type Output = bool;
    type View = ();
    type Wire = ();
}

/// Sends itself as many messages as the request says, one after another.
#[derive(Clone, Hash)]
struct Replica;

impl Process for Replica {
    type Message = u64;
    type Timer = ();
    type Config = ();
    type Input = u64;
    type Output = bool;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Replica
    }

    fn on_input(&mut self, left: u64, context: &mut Context<'_, Self>) {
        if left > 0 {
            context.send(context.me(), left - 1);
        }
    }

    fn on_message(&mut self, _: NodeId, left: u64, context: &mut Context<'_, Self>) {
        self.on_input(left, context);
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

#[derive(Clone, Default)]
struct AcceptsAll;

impl Oracle for AcceptsAll {
    type Of = Chains;

    const RECOVERY_MS: u64 = 1_000;

    fn numbered(request: u64, _: u32) -> u64 {
        request
    }

    fn asked(&mut self, _: u8, _: u8) {}

    fn see(&mut self, _: u8, _: &Fact<Chains>) -> Result<(), Blame> {
        Ok(())
    }

    fn news(&self, _: u8) -> u128 {
        0
    }

    fn hears(&mut self, _: u8, _: u128) {}

    fn recovered(&mut self) {}

    fn settled(&self, _: &[usize]) -> Result<(), Blame> {
        Ok(())
    }
}

const KINDS: &[WalkKind<AcceptsAll>] = &[WalkKind { nodes: 2, calls: 10, lead: |walk| walk.ask(0, 1..2) }];

fn nodes(configs: Vec<()>) -> Box<dyn Host<Chains>> {
    Box::new(Local::<Chains, Replica>::new(configs, |_| ()))
}

#[test]
fn walks_that_pass_are_a_sample() {
    let (text, gaps) = coverage(RandomWalks::new(nodes, || vec![0, 100], KINDS).about(&["any"]));
    assert_eq!((text.as_str(), &gaps[..]), ("10 random walks", &[Gap::Sample][..]));
}

#[test]
fn an_endless_chain_of_messages_fails_a_walk_whatever_its_oracle_says() {
    let (happened, _) =
        find(RandomWalks::new(nodes, || vec![0, u64::MAX], KINDS).about(&["any"])).expect("it is found");
    assert!(happened.contains("20000 events happened at one instant"), "{happened}");
}
