//! The central lock server, with three clients that each enter twice.

use crate::network::Network;
use crate::search::{Model, Next, Verdict, expect};

const SERVER: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Message {
    Request,
    Grant,
    Release,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Client {
    #[default]
    Idle,
    Waiting,
    Holding,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    GrantsEveryRequest,
    NoGrantAfterRelease,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    clients: [Client; 3],
    entries: [u8; 3],
    queue: Vec<usize>,
    network: Network<Message>,
}

impl System {
    fn receive(&mut self, index: usize) {
        match self.network.take(index) {
            (from, _, Message::Request) => {
                self.queue.push(from);
                if self.queue.len() == 1 || self.change == Change::GrantsEveryRequest {
                    self.network.send(SERVER, from, Message::Grant);
                }
            }
            (_, _, Message::Release) => {
                self.queue.remove(0);
                if !self.queue.is_empty() && self.change != Change::NoGrantAfterRelease {
                    self.network.send(SERVER, self.queue[0], Message::Grant);
                }
            }
            (_, to, Message::Grant) => {
                self.clients[to] = Client::Holding;
                self.entries[to] += 1;
            }
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        self.network.ready().for_each(|index| next.step(|system| system.receive(index)));
        for (node, client) in self.clients.iter().enumerate() {
            let (becomes, message) = match client {
                Client::Idle if self.entries[node] < 2 => (Client::Waiting, Message::Request),
                Client::Holding => (Client::Idle, Message::Release),
                _ => continue,
            };
            next.step(|system| {
                system.clients[node] = becomes;
                system.network.send(node, SERVER, message);
            });
        }
    }

    fn is_safe(&self) -> bool {
        self.clients.iter().filter(|&&client| client == Client::Holding).count() <= 1
    }

    fn is_done(&self) -> bool {
        self.entries == [2; 3]
    }
}

#[test]
fn one_client_holds_the_lock_at_a_time_and_all_get_it() {
    expect(Verdict::Holds, [System { change: Change::None, ..System::default() }]);
}

#[test]
fn a_grant_for_every_request_makes_two_holders() {
    expect(Verdict::Unsafe, [System { change: Change::GrantsEveryRequest, ..System::default() }]);
}

#[test]
fn without_a_grant_after_a_release_the_queue_waits_forever() {
    expect(Verdict::Stuck, [System { change: Change::NoGrantAfterRelease, ..System::default() }]);
}
