//! Tests that nodes behind a connection behave like local ones, and that a malformed response ends the run.

use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::*;
use crate::choice::Seed;
use crate::disk::Keep;
use crate::fault::{Fault, When};
use crate::tests::n;
use crate::world::{Setup, What, World};
use crate::{Context, Local, Process};

/// Adds up what it is told, keeps it on its disk, and tells the others.
#[derive(Clone, Hash)]
struct Sum {
    total: u64,
}

impl Process for Sum {
    type Message = (u64, String);
    type Timer = String;
    type Config = u64;
    type Input = u64;
    type Output = u64;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer("ring".to_owned(), 7);
        context.set_timer("never".to_owned(), 7);
        context.cancel_timer(&"never".to_owned());
        Sum { total: context.disk().read("total").unwrap_or(*context.config()) }
    }

    fn on_message(&mut self, _: NodeId, (number, _): (u64, String), context: &mut Context<'_, Self>) {
        self.add(number, context);
    }

    fn on_timer(&mut self, _: String, context: &mut Context<'_, Self>) {
        context.output(self.total);
        context.set_timer("ring".to_owned(), 7);
    }

    fn on_input(&mut self, number: u64, context: &mut Context<'_, Self>) {
        assert_ne!(number, 13, "an unlucky number");
        self.add(number, context);
        context.broadcast((number, "news".to_owned()));
    }
}

impl Sum {
    fn add(&mut self, number: u64, context: &mut Context<'_, Self>) {
        self.total += number;
        context.disk().write("total", &self.total);
        context.disk().sync();
    }
}

struct Sums;

impl Protocol for Sums {
    type Config = u64;
    type Input = u64;
    type Output = u64;
    type View = u64;
    type Wire = ();
}

fn local(configs: Vec<u64>) -> Local<Sums, Sum> {
    Local::new(configs, |node| node.total)
}

/// A node that is served in this very process.
struct InProcess(NodeServer);

impl Connection for InProcess {
    fn call(&mut self, command: &[u8]) -> Vec<u8> {
        self.0.serve(command)
    }
}

const HONEST: Spawner =
    Spawner { spawn: || Box::new(InProcess(NodeServer::new(local))), refuse: |why| panic!("{why}") };

/// Runs three nodes with four requests and one crash. Returns each happening as text, and a summary of the trace.
fn run_with_crash(host: Box<dyn Host<Sums>>, quiet: bool) -> (Vec<String>, String) {
    let mut world = World::new(Setup { quiet, ..Setup::of(Seed::new(5), 3) }, host);
    for (at_ms, node, number) in [(10, 1, 5), (20, 2, 6), (21, 1, 7), (60, 3, 8)] {
        world.input_at_ms(at_ms, n(node), number, None);
    }
    let when = When::BeforeSend(2);
    world.inject(Fault::Crash { node: n(2), when, back_after_ms: Some(15), keep: Keep::Nothing });
    let mut happened = Vec::new();
    while let Some(happening) = world.next(100) {
        let output = if let What::Output(total) = happening.what { Some(total) } else { None };
        let views: Vec<_> = world.nodes().map(|node| world.view(node)).collect();
        happened.push(format!("{} {} {output:?} {views:?}", happening.at_us, happening.node));
    }
    let trace = world.take_trace();
    (happened, format!("{:?} {}", trace.fingerprint(), trace.len()))
}

#[test]
fn remote_nodes_have_the_same_run_as_local_ones() {
    for quiet in [false, true] {
        let here = run_with_crash(Box::new(local(vec![1, 2, 3])), quiet);
        assert!(here.0.len() > 40, "something happens: {}", here.0.len());
        assert_eq!(run_with_crash(Box::new(Remote::new(&[1, 2, 3], HONEST)), quiet), here);
    }
}

#[test]
fn every_boot_is_a_new_process() {
    thread_local! {
        static SPAWNED: RefCell<u32> = const { RefCell::new(0) };
    }
    let counting = Spawner {
        spawn: || {
            SPAWNED.with_borrow_mut(|started| *started += 1);
            (HONEST.spawn)()
        },
        ..HONEST
    };
    run_with_crash(Box::new(Remote::new(&[1, 2, 3], counting)), true);
    assert_eq!(SPAWNED.with_borrow(|started| *started), 4, "three nodes, one of which boots twice");
}

/// Answers every command with the same.
struct FixedResponse(Vec<u8>);

impl Connection for FixedResponse {
    fn call(&mut self, _command: &[u8]) -> Vec<u8> {
        self.0.clone()
    }
}

fn refused(spawn: fn() -> Box<dyn Connection>) -> String {
    let spawner = Spawner { spawn, ..HONEST };
    let run = || run_with_crash(Box::new(Remote::new(&[1, 2, 3], spawner)), true);
    let payload = catch_unwind(AssertUnwindSafe(run)).expect_err("a lie ends the run");
    payload.downcast_ref::<String>().expect("words").clone()
}

#[test]
fn what_no_honest_process_sends_ends_the_run() {
    assert_eq!(refused(|| Box::new(FixedResponse(Vec::new()))), "the response could not be decoded");
    assert_eq!(refused(|| Box::new(FixedResponse(vec![0xff; 99]))), "the response could not be decoded");
    assert_eq!(
        refused(|| {
            let effect =
                RemoteEffect::Send { to: NodeId::new(3), message: Blob::default(), text: String::new(), purpose: None };
            Box::new(FixedResponse(codec::save(&BatchResult { effects: vec![effect], ..BatchResult::default() })))
        }),
        "a message was sent to a node that does not exist"
    );
    assert_eq!(
        refused(|| {
            let effect = RemoteEffect::Output(Blob(vec![0xff]));
            Box::new(FixedResponse(codec::save(&BatchResult { effects: vec![effect], ..BatchResult::default() })))
        }),
        "an output could not be decoded"
    );
    assert_eq!(
        refused(|| Box::new(FixedResponse(codec::save(&BatchResult {
            view: Some(Blob(vec![0xff])),
            ..BatchResult::default()
        })))),
        "a view could not be decoded"
    );
}
