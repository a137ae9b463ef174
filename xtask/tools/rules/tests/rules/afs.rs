//! The cache of AFS, with three clients that may restart, and three stores. A Store with its callbacks is one step.

use crate::search::{Model, Next, Verdict, expect};

const STORES: u8 = 3;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    CallbacksAreLost,
    ServerForgets,
    RestartKeepsThePromise,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Phase {
    #[default]
    Closed,
    Open,
    Down,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Client {
    phase: Phase,
    /// The version in the cache, while its promise is valid.
    valid: Option<u8>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    version: u8,
    promised: [bool; 3],
    clients: [Client; 3],
    has_opened_stale: bool,
}

impl System {
    fn open(&mut self, index: usize) {
        let client = &mut self.clients[index];
        if client.valid.is_none() {
            self.promised[index] = true;
            client.valid = Some(self.version);
        }
        client.phase = Phase::Open;
        self.has_opened_stale = client.valid != Some(self.version);
    }

    fn close_changed(&mut self, index: usize) {
        self.version += 1;
        for (client, is_promised) in self.clients.iter_mut().zip(self.promised) {
            if is_promised && client.phase != Phase::Down && self.change != Change::CallbacksAreLost {
                client.valid = None;
            }
        }
        self.promised = std::array::from_fn(|other| other == index);
        self.clients[index] = Client { phase: Phase::Closed, valid: Some(self.version) };
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        for (index, client) in self.clients.iter().enumerate() {
            match client.phase {
                Phase::Closed => next.step(|system| system.open(index)),
                Phase::Down if self.change != Change::RestartKeepsThePromise => {
                    next.step(|system| system.clients[index] = Client::default())
                }
                Phase::Open | Phase::Down => next.step(|system| system.clients[index].phase = Phase::Closed),
            }
            if client.phase == Phase::Open && self.version < STORES {
                next.step(|system| system.close_changed(index));
            }
            next.fault(|system| system.clients[index].phase = Phase::Down);
        }
        if self.change == Change::ServerForgets {
            next.fault(|system| system.promised = [false; 3]);
        }
    }

    fn is_safe(&self) -> bool {
        !self.has_opened_stale
    }

    fn is_done(&self) -> bool {
        self.version == STORES
    }
}

#[test]
fn an_open_sees_the_last_close() {
    expect(Verdict::Holds, [System { change: Change::None, ..System::default() }]);
}

#[test]
fn a_lost_callback_leaves_a_stale_copy() {
    expect(Verdict::Unsafe, [System { change: Change::CallbacksAreLost, ..System::default() }]);
}

#[test]
fn a_server_that_forgets_its_promises_leaves_a_stale_copy() {
    expect(Verdict::Unsafe, [System { change: Change::ServerForgets, ..System::default() }]);
}

#[test]
fn a_client_that_trusts_a_promise_after_a_restart_opens_a_stale_copy() {
    expect(Verdict::Unsafe, [System { change: Change::RestartKeepsThePromise, ..System::default() }]);
}
