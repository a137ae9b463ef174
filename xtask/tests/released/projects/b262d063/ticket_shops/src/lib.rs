//! Ticket shops. Each holds a share of the tickets, and sells it without asking. A shop that has none left asks the
//! others for one. `cargo xtask lesson own-system` explains it. Replace it with a system of your own.

// `println!` and similar macros, so that only the failing run's prints are shown.
#[allow(unused_imports)]
#[macro_use]
extern crate prints;

#[cfg(test)]
mod counter;

use serde::{Deserialize, Serialize};
use simulation::*;

const SHOPS: usize = 3;
/// The tickets that each shop begins with.
const SHARE: usize = 2;
const TOTAL: usize = SHOPS * SHARE;
const RETRY_MS: u64 = 50;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Buy;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Reply {
    Sold,
    TryLater,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Need,
    /// How many tickets the sender has ever given to the receiver.
    Given(usize),
    /// Confirms a `Given`.
    Got(usize),
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Shop {
    stock: usize,
    sold: usize,
    // These have a total for each shop.
    given: [usize; SHOPS],
    confirmed: [usize; SHOPS],
    received: [usize; SHOPS],
}

impl Process for Shop {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Buy;
    type Output = Reply;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let new = Shop { stock: SHARE, ..Shop::default() };
        let shop = context.disk().read("shop").unwrap_or(new);
        shop.send_unconfirmed(context);
        shop
    }

    fn on_input(&mut self, _: Buy, context: &mut Context<'_, Self>) {
        if self.stock == 0 {
            context.broadcast(Message::Need);
            context.output(Reply::TryLater);
            return;
        }
        self.stock -= 1;
        self.sold += 1;
        self.save(context);
        context.output(Reply::Sold);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let peer = from.index();
        match message {
            Message::Need if self.stock == 0 => {}
            Message::Need => {
                self.stock -= 1;
                self.given[peer] += 1;
                self.save(context);
                self.send_unconfirmed(context);
            }
            Message::Given(total) => {
                // The bug: a duplicate counts again.
                self.stock += 1;
                self.received[peer] = self.received[peer].max(total);
                self.save(context);
                context.send(from, Message::Got(total));
            }
            Message::Got(total) => self.confirmed[peer] = self.confirmed[peer].max(total),
        }
    }

    fn on_timer(&mut self, _: (), context: &mut Context<'_, Self>) {
        self.send_unconfirmed(context);
    }
}

impl Shop {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("shop", self);
        context.disk().sync();
    }

    fn send_unconfirmed(&self, context: &mut Context<'_, Self>) {
        for peer in context.peers() {
            let given = self.given[peer.index()];
            if self.confirmed[peer.index()] < given {
                context.send(peer, Message::Given(given));
                context.set_timer((), RETRY_MS);
            }
        }
    }
}

/// The tests, `cargo xtask play` and `cargo xtask run` all call this.
pub fn simulation() -> Simulation<Shop> {
    Simulation::<Shop>::new(SHOPS)
        .request("buy", |_, _| Buy)
        .all_faults()
        .always("No ticket is sold twice", |state| sales(state) <= TOTAL)
        .always("No ticket exists twice", |state| tickets(state) <= TOTAL)
        .eventually("No ticket is lost", |state| tickets(state) == TOTAL)
        .sometimes("All tickets are sold", |state| sales(state) == TOTAL)
}

fn sales(state: &State<Shop>) -> usize {
    state.outputs().filter(|reply| **reply == Reply::Sold).count()
}

fn tickets(state: &State<Shop>) -> usize {
    state.nodes().map(|shop| shop.stock + shop.sold).sum()
}

#[test]
fn the_promises_hold() {
    simulation().check();
}

#[test]
fn a_shop_that_runs_out_gets_a_ticket_from_the_one_that_is_up() {
    let mut sim = simulation().script();
    sim.crash(n(3));
    for _ in 0..4 {
        sim.request(n(1), Buy);
        sim.run_for_ms(100);
    }
    assert_eq!(sim.outputs(n(1)), [Reply::Sold, Reply::Sold, Reply::TryLater, Reply::Sold]);
    assert_eq!(sim.node(n(2)).stock, 1);
    sim.restart(n(3));
    sim.assert_promises();
}

#[test]
fn a_duplicate_makes_a_ticket() {
    let mut sim = simulation().script().with_whole_story();
    (0..3).for_each(|_| sim.request(n(1), Buy));
    let given = sim.run_until_in_flight(|message: &Message| matches!(message, Message::Given(_)));
    sim.duplicate(given);
    sim.run_for_ms(100);
    sim.assert_promises();
}

// Cargo detects changes by file dates; `cargo xtask` makes it use the files' contents as well.
const _: Option<&str> = option_env!("FAULTLINES_TEXT");
