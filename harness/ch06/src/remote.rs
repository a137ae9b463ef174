//! Sandboxed grading for the exercises that have both nodes and data types.
//!
//! The grader does not link the learner's code. It starts worker processes and sends them commands, called orders. A worker
//! either hosts one node, or runs one script of changes and joins on a data type. [`play`] and [`nodes`] are the grader's
//! side, and [`Served`] is the worker's.

use harness::serve::{self, Service};
use runtime::remote::{self, refuse, spawn};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sim::host::Host;
use sim::remote::Spawner;
use sim::{Protocol, Remote};

use crate::joins::{Outcome, Play, StepList};

/// The maximum size of the answer to a script, in bytes. It holds a dozen values.
const MAX_BYTES: usize = 1 << 16;

/// The first order that a process gets.
#[derive(Debug, Serialize, Deserialize)]
enum Order<C> {
    /// The process is a node from now on, and further orders come from the simulator.
    Node,
    /// The process plays this script with the data type that has this number.
    Play(usize, StepList<C>),
}

/// Plays a script with a data type in a new process. The types of an exercise are numbered.
pub fn play<const TYPE: usize, C, V>(script: &StepList<C>) -> Outcome<V>
where
    C: Clone + Serialize,
    V: DeserializeOwned,
{
    let outcome: Outcome<V> = spawn().ask_for(&Order::Play(TYPE, script.clone()), MAX_BYTES);
    if !outcome.is_whole() {
        refuse("the outcome of a different script than was sent");
    }
    outcome
}

/// Hosts each node in a process of its own.
pub fn nodes<X: Protocol>(configs: Vec<X::Config>) -> Box<dyn Host<X>> {
    fn spawn_node() -> Box<dyn sim::remote::Connection> {
        let mut connection = spawn();
        let () = connection.ask(&Order::<()>::Node);
        Box::new(connection)
    }
    Box::new(Remote::new(&configs, Spawner { spawn: spawn_node, ..remote::SPAWNER }))
}

/// The service that each process of a remote exercise runs.
pub struct Served<C, V> {
    /// For each data type, how it plays a script.
    plays: Vec<Play<C, V>>,
    node: Box<dyn Service>,
    is_node: bool,
}

impl<C, V> Served<C, V> {
    pub fn new(plays: Vec<Play<C, V>>, node: Box<dyn Service>) -> Self {
        Served { plays, node, is_node: false }
    }
}

impl<C: DeserializeOwned, V: Serialize> Service for Served<C, V> {
    fn be_node(&mut self) {
        self.is_node = true;
    }

    fn serve(&mut self, order: &[u8]) -> Vec<u8> {
        if self.is_node {
            return self.node.serve(order);
        }
        match serve::order(order) {
            Order::Node => {
                self.be_node();
                serve::answer(&())
            }
            Order::Play(number, script) => serve::answer(&self.plays[number](&script)),
        }
    }
}
