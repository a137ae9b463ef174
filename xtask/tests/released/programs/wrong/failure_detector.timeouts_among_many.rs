use std::collections::BTreeSet;
use std::convert::Infallible;

use ch04::failure_detector::FailureDetector;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    signs: Vec<Sign>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Tick,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    ticked_ms: u64,
    known: Vec<Known>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Sign {
    boot: u32,
    count: u32,
}

#[derive(Clone, Debug, Hash)]
struct Known {
    sign: Sign,
    heard_ms: u64,
    patience_ms: u64,
    suspected: bool,
}

const TICK_MS: u64 = 150;
const FIRST_PATIENCE_MS: u64 = 1_600;
const MAX_PATIENCE_MS: u64 = 6_000;
const MAX_SMALL_CLUSTER: usize = 30;
const MAX_LAG_TICKS: u32 = 18;

fn now_ms(context: &Context<'_, Node>) -> u64 {
    context.elapsed_ms()
}

impl Node {
    fn tell(&self, context: &mut Context<'_, Self>) {
        let (me, nodes) = (context.me().index(), context.node_count());
        let turn = self.known[me].sign.count as usize % (nodes - 1);
        let signs = self.known.iter().map(|known| known.sign).collect();
        context.send(NodeId::new((me + 1 + turn) % nodes), Message { signs });
    }

    fn forgive_own_pause(&mut self, now_ms: u64) {
        let late_ms = now_ms.saturating_sub(self.ticked_ms + TICK_MS);
        self.ticked_ms = now_ms;
        if late_ms > TICK_MS {
            for known in &mut self.known {
                known.heard_ms = now_ms.min(known.heard_ms + late_ms);
            }
        }
    }

    fn suspect_the_silent(&mut self, now_ms: u64) {
        for known in &mut self.known {
            known.suspected |= now_ms.saturating_sub(known.heard_ms) > known.patience_ms;
        }
    }

    fn suspect_the_lagging(&mut self, own_count: u32) {
        for known in &mut self.known {
            known.suspected = own_count > known.sign.count + MAX_LAG_TICKS;
        }
    }
}

impl Known {
    fn hear(&mut self, sign: Sign, now_ms: u64) {
        if sign <= self.sign {
            return;
        }
        if self.suspected && sign.boot == self.sign.boot {
            self.patience_ms = MAX_PATIENCE_MS.min(2 * self.patience_ms);
        }
        self.suspected = false;
        self.sign = sign;
        self.heard_ms = now_ms;
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let boot = context.disk().read("boot").unwrap_or(0) + 1;
        context.disk().write("boot", &boot);
        context.disk().sync();
        let stranger = Known {
            sign: Sign::default(),
            heard_ms: now_ms(context),
            patience_ms: FIRST_PATIENCE_MS,
            suspected: false,
        };
        let mut known = vec![stranger; context.node_count()];
        known[context.me().index()].sign.boot = boot;
        context.set_timer(Timer::Tick, TICK_MS);
        Node { ticked_ms: now_ms(context), known }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let now_ms = now_ms(context);
        for peer in context.peers() {
            self.known[peer.index()].hear(message.signs[peer.index()], now_ms);
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Tick = timer;
        let now_ms = now_ms(context);
        let own = &mut self.known[context.me().index()];
        let sign = Sign { count: own.sign.count + 1, ..own.sign };
        own.hear(sign, now_ms);
        if context.node_count() > MAX_SMALL_CLUSTER {
            self.suspect_the_lagging(sign.count);
        } else {
            self.forgive_own_pause(now_ms);
            self.suspect_the_silent(now_ms);
        }
        self.tell(context);
        context.set_timer(Timer::Tick, TICK_MS);
    }

    fn on_input(&mut self, input: Infallible, _context: &mut Context<'_, Self>) {
        match input {}
    }
}

impl FailureDetector for Node {
    fn suspects(&self) -> BTreeSet<NodeId> {
        let suspected = self.known.iter().enumerate().filter(|(_, known)| known.suspected);
        suspected.map(|(node, _)| NodeId::new(node)).collect()
    }
}
