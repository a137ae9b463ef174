//! Escrow: each shop holds a share of the tickets and sells it without asking. A shop that has none left asks the
//! others for some.

use serde::{Deserialize, Serialize};
use simulation::*;

use crate::{RUNS, assert_fails};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Bug {
    GiveBeforeSync,
    CountTwice,
    NoResend,
}

/// The tickets that each shop begins with.
pub const SHARE: u64 = 2;
const RETRY_MS: u64 = 50;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Buy;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Reply {
    Sold,
    TryLater,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Need,
    /// All tickets that the sender has ever given to the receiver.
    Given(u64),
    Got(u64),
}

#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub struct Shop {
    pub stock: u64,
    pub sold: u64,
    given: Vec<u64>,
    confirmed: Vec<u64>,
    received: Vec<u64>,
}

impl Shop {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("shop", self);
        context.disk().sync();
    }

    fn send_unconfirmed(&self, context: &mut Context<'_, Self>) {
        for peer in context.peers().filter(|peer| self.confirmed[peer.index()] < self.given[peer.index()]) {
            context.send(peer, Message::Given(self.given[peer.index()]));
            if *context.config() != Some(Bug::NoResend) {
                context.set_timer((), RETRY_MS);
            }
        }
    }
}

impl Process for Shop {
    type Message = Message;
    type Timer = ();
    type Config = Option<Bug>;
    type Input = Buy;
    type Output = Reply;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let zeros = vec![0; context.node_count()];
        let new = Shop { stock: SHARE, sold: 0, given: zeros.clone(), confirmed: zeros.clone(), received: zeros };
        let shop = context.disk().read("shop").unwrap_or(new);
        shop.send_unconfirmed(context);
        shop
    }

    fn on_input(&mut self, Buy: Buy, context: &mut Context<'_, Self>) {
        if self.stock == 0 {
            context.broadcast(Message::Need);
            return context.output(Reply::TryLater);
        }
        self.stock -= 1;
        self.sold += 1;
        self.save(context);
        context.output(Reply::Sold);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let peer = from.index();
        match message {
            Message::Need if self.stock > 0 => {
                self.stock -= 1;
                self.given[peer] += 1;
                if *context.config() == Some(Bug::GiveBeforeSync) {
                    self.send_unconfirmed(context);
                    return self.save(context);
                }
                self.save(context);
                self.send_unconfirmed(context);
            }
            Message::Need => {}
            Message::Given(total) => {
                self.stock += if *context.config() == Some(Bug::CountTwice) {
                    1
                } else {
                    total.saturating_sub(self.received[peer])
                };
                self.received[peer] = self.received[peer].max(total);
                self.save(context);
                context.send(from, Message::Got(total));
            }
            Message::Got(total) => self.confirmed[peer] = self.confirmed[peer].max(total),
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.send_unconfirmed(context);
    }
}

pub fn shops(bug: Option<Bug>) -> Simulation<Shop> {
    let tickets = |state: &State<Shop>| state.nodes().map(|shop| shop.stock + shop.sold).sum::<u64>();
    Simulation::<Shop>::with_configs([bug; 3])
        .request("buy", |_, _| Buy)
        .all_faults()
        .always("No ticket exists twice", move |state| tickets(state) <= 3 * SHARE)
        .eventually("No ticket is lost", move |state| tickets(state) == 3 * SHARE)
        .sometimes("A shop runs out", |state| state.outputs().any(|reply| *reply == Reply::TryLater))
        .runs(RUNS)
}

#[test]
fn correct_shops_pass() {
    shops(None).check();
}

#[test]
fn a_message_that_leaves_before_the_sync_is_found() {
    assert_fails(shops(Some(Bug::GiveBeforeSync)), &["No ticket exists twice", "crashes", "stock: "]);
}

#[test]
fn a_transfer_that_counts_twice_is_found() {
    assert_fails(shops(Some(Bug::CountTwice)), &["No ticket exists twice", "Given(1)"]);
}

#[test]
fn a_transfer_that_is_not_sent_again_is_found_and_shrunk() {
    let story = assert_fails(shops(Some(Bug::NoResend)).runs(10 * RUNS), &["No ticket is lost", "time is up"]);
    let steps = story.lines().skip_while(|line| *line != "Given:").skip(1).take_while(|line| !line.is_empty());
    assert!((4..=6).contains(&steps.count()), "{story}");
}

#[test]
fn a_script_has_typed_requests_and_outputs_and_is_judged_by_the_promises() {
    let [mut right, mut wrong] = [None, Some(Bug::CountTwice)].map(|bug| shops(bug).script());
    for sim in [&mut right, &mut wrong] {
        (0..3).for_each(|_| sim.request(n(1), Buy));
        let given = sim.run_until_in_flight(|message: &Message| matches!(message, Message::Given(_)));
        sim.duplicate(given);
        sim.run_for_ms(100);
        assert_eq!(sim.outputs(n(1)), [Reply::Sold, Reply::Sold, Reply::TryLater]);
    }
    assert_eq!(right.node(n(1)).stock, 2);
    right.assert_promises();
    assert!(crate::failure(|| wrong.assert_promises()).contains("\"No ticket exists twice\" is false"));
}
