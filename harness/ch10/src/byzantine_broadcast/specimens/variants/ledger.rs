//! Records every message once, and after each message checks again which rules apply to the records. It is in no hurry:
//! outgoing messages wait for a timer.

use std::collections::BTreeSet;

use ch10::byzantine_broadcast::{Ask, Broadcast, ByzantineBroadcast, Config, Deliver, Message, Value};
use harness::{Context, NodeId, Process};

#[derive(Clone, Hash)]
pub struct Node {
    told: BTreeSet<(Message, NodeId)>,
    said: BTreeSet<(Broadcast, &'static str)>,
    delivered: BTreeSet<Broadcast>,
}

impl Node {
    fn who_says(&self, message: Message) -> usize {
        self.told.range((message, NodeId::new(0))..).take_while(|(said, _)| *said == message).count()
    }

    /// Queues a message for all nodes, unless one of the same kind was already queued for this broadcast.
    fn say(&mut self, message: Message, context: &mut Context<'_, Self>) {
        if self.said.insert((message.claim().0, message.kind())) {
            context.set_timer(message, 100);
        }
    }

    fn rules(&mut self, broadcast: Broadcast, value: Value, context: &mut Context<'_, Self>) {
        let (nodes, faults) = (context.node_count(), context.config().faults);
        if self.told.contains(&(Message::Init(broadcast, value), broadcast.origin)) {
            self.say(Message::Echo(broadcast, value), context);
        }
        let echoes = self.who_says(Message::Echo(broadcast, value));
        let readies = self.who_says(Message::Ready(broadcast, value));
        if 2 * echoes > nodes + faults || readies > faults {
            self.say(Message::Ready(broadcast, value), context);
        }
        if readies > 2 * faults && self.delivered.insert(broadcast) {
            context.output(Deliver { broadcast, value });
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Message;
    type Config = Config;
    type Input = Ask;
    type Output = Deliver;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node { told: BTreeSet::new(), said: BTreeSet::new(), delivered: BTreeSet::new() }
    }

    fn on_input(&mut self, ask: Ask, context: &mut Context<'_, Self>) {
        self.say(Message::Init(Broadcast { origin: context.me(), number: ask.number }, ask.value), context);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        if self.told.insert((message, from)) {
            let (broadcast, value) = message.claim();
            self.rules(broadcast, value, context);
        }
    }

    fn on_timer(&mut self, message: Message, context: &mut Context<'_, Self>) {
        for node in context.nodes() {
            context.send(node, message);
        }
    }
}

impl ByzantineBroadcast for Node {}
