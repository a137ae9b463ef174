//! Placements that run in processes of their own, one for each instance. Two instances share nothing, not even a
//! `static` or the seed of a hasher.

use std::cell::RefCell;

use harness::serve::{self, Service};
use runtime::remote::{Line, refuse, spawn};
use serde::{Deserialize, Serialize};

use super::instance::Instance;
use super::keys::Keys;
use crate::consistent_hashing::contract::{Member, Placement};

/// The greatest size of an answer, in bytes. It leaves room even for lists that are far too long.
const MAX_BYTES: usize = 2 << 20;

/// How many lists of replicas one request asks for. With more, slow code would seem to hang.
const KEYS_AT_ONCE: usize = 25;

/// A call of one of the methods of [`Instance`], with its arguments.
#[derive(Debug, Serialize, Deserialize)]
enum Request {
    Join(Member, u32),
    Leave(Member),
    Replicas(Keys, Vec<usize>, usize),
    Assign(Keys, Vec<usize>, u32),
}

/// The grader's end of the connection.
pub struct Remote(RefCell<Line>);

impl Remote {
    pub fn new() -> Self {
        Remote(RefCell::new(spawn()))
    }

    fn ask<A: serde::de::DeserializeOwned>(&self, request: &Request) -> A {
        sim::heartbeat::advance();
        self.0.borrow_mut().ask_for(request, MAX_BYTES)
    }
}

impl Instance for Remote {
    fn join(&mut self, member: Member, weight: u32) {
        self.ask(&Request::Join(member, weight))
    }

    fn leave(&mut self, member: Member) {
        self.ask(&Request::Leave(member))
    }

    fn replicas_chosen(&self, keys: Keys, chosen: &[usize], count: usize) -> Vec<Vec<Member>> {
        let ask = |some: &[usize]| {
            let replicas: Vec<Vec<Member>> = self.ask(&Request::Replicas(keys, some.to_vec(), count));
            if replicas.len() != some.len() {
                refuse("a list of replicas for keys that were not asked about");
            }
            replicas
        };
        chosen.chunks(KEYS_AT_ONCE).flat_map(ask).collect()
    }

    fn assign_chosen(&self, keys: Keys, chosen: &[usize], slack_percent: u32) -> Vec<Member> {
        self.ask(&Request::Assign(keys, chosen.to_vec(), slack_percent))
    }
}

/// The worker's end of the connection. The instance is created when the first request arrives, so a panic in its
/// constructor counts as a panic of that request.
pub struct Served<P>(Option<P>);

impl<P> Served<P> {
    pub fn new() -> Self {
        Served(None)
    }
}

impl<P: Placement> Service for Served<P> {
    fn serve(&mut self, request: &[u8]) -> Vec<u8> {
        let placement: &mut dyn Instance = self.0.get_or_insert_with(P::new);
        match serve::order(request) {
            Request::Join(member, weight) => serve::answer(&placement.join(member, weight)),
            Request::Leave(member) => serve::answer(&placement.leave(member)),
            Request::Replicas(keys, chosen, count) => serve::answer(&placement.replicas_chosen(keys, &chosen, count)),
            Request::Assign(keys, chosen, slack) => serve::answer(&placement.assign_chosen(keys, &chosen, slack)),
        }
    }
}
