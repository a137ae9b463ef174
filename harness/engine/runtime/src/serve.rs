//! The worker's end: serves the judge's orders with the learner's code. See [`remote`](crate::remote) for the frames.

use std::io::{self, BufReader, Read};

use serde::Serialize;
use serde::de::DeserializeOwned;
use sim::codec;
use sim::hashing::Hashing;
use sim::remote::NodeServer;

use crate::panics;
use crate::remote::{AT_ONCE_BYTES, Channel, Kind, MAX_ANSWER_BYTES};

/// The learner's side of an exercise.
pub trait Service {
    /// Carries out an order and answers. It may panic if the learner's code does.
    fn serve(&mut self, order: &[u8]) -> Vec<u8>;

    /// From now on the orders are for a node. This matters only to a service that can also be something else.
    fn be_node(&mut self) {}
}

impl Service for NodeServer {
    fn serve(&mut self, order: &[u8]) -> Vec<u8> {
        NodeServer::serve(self, order)
    }
}

/// Decodes an order, for services whose orders have their own type.
///
/// # Panics
///
/// If the bytes are not an order. Orders come from the judge, so that is a bug.
pub fn order<A: DeserializeOwned>(order: &[u8]) -> A {
    codec::load(order).expect("orders come from the judge")
}

/// Encodes an answer.
pub fn answer(answer: &impl Serialize) -> Vec<u8> {
    codec::save(answer)
}

/// Serves orders until the judge hangs up. The process does nothing else, so a panic on any of its threads counts.
pub fn run(channel: &mut dyn Channel, service: &mut dyn Service) {
    panics::watch_all_threads();
    let mut channel = BufReader::with_capacity(AT_ONCE_BYTES, channel);
    let mut greeting = [[0; 8]; 3];
    if channel.read_exact(greeting.as_flattened_mut()).is_err() {
        return;
    }
    let mut hashing = Hashing::from_bytes(greeting);
    let _entered = hashing.enter();
    let mut head = [0; 4];
    while channel.read_exact(&mut head).is_ok() {
        let mut bytes = vec![0; u32::from_le_bytes(head) as usize];
        if channel.read_exact(&mut bytes).is_err() {
            return;
        }
        let (answer, panics) = panics::watch(|| service.serve(&bytes));
        let (kind, answer) = match answer {
            Some(answer) if panics.is_empty() => (Kind::Answer, answer),
            _ => (Kind::Panicked, codec::save(&panics)),
        };
        if write(*channel.get_mut(), kind, &answer).is_err() {
            return;
        }
    }
}

/// Writes an answer. If it is too long, writes only its header, because the judge reads no more than that.
fn write(channel: &mut dyn Channel, kind: Kind, answer: &[u8]) -> io::Result<()> {
    let length = u32::try_from(answer.len()).unwrap_or(u32::MAX);
    let mut frame = Vec::with_capacity(answer.len() + 5);
    frame.extend(length.to_le_bytes());
    frame.push(kind as u8);
    if answer.len() <= MAX_ANSWER_BYTES {
        frame.extend(answer);
    }
    channel.write_all(&frame)
}
