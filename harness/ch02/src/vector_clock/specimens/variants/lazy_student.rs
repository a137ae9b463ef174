//! The vector goes to the disk only at a boot and at a receipt. In between only the node's own entry grows, by one for
//! each event, so a restart raises that entry by more than a node can have events.

use ch02::vector_clock::{Answer, Event, Order, Request, Vector, VectorClock};
use harness::{Context, NodeId, Process};

/// How far a restart raises the node's own entry: twice the 1,600 events that a node can have.
const SKIP: u64 = 3_200;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    now: Vector,
}

fn merge(mut one: Vector, other: &Vector) -> Vector {
    for (&node, &count) in &other.0 {
        let entry = one.0.entry(node).or_insert(0);
        *entry = count.max(*entry);
    }
    one
}

fn exceeds(one: &Vector, other: &Vector) -> bool {
    one.0.iter().any(|(node, count)| count > other.0.get(node).unwrap_or(&0))
}

impl Node {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("now", &self.now);
        context.disk().sync();
    }

    fn stamp(&mut self, event: Event, context: &mut Context<'_, Self>) {
        *self.now.0.entry(context.me()).or_insert(0) += 1;
        context.output(Answer::Stamped(event, self.now.clone()));
    }
}

impl Process for Node {
    type Message = (u32, Vector);
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut now: Vector = context.disk().read("now").unwrap_or_default();
        *now.0.entry(context.me()).or_insert(0) += SKIP;
        let node = Node { now };
        node.save(context);
        node
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Happen(number) => self.stamp(Event::Local(number), context),
            Request::Tell(number, to) => {
                self.stamp(Event::Sent(number), context);
                context.send(to, (number, self.now.clone()));
            }
            Request::Compare(one, other) => {
                context.output(Answer::Compared(match (exceeds(&one, &other), exceeds(&other, &one)) {
                    (false, false) => Order::Equal,
                    (false, true) => Order::Before,
                    (true, false) => Order::After,
                    (true, true) => Order::Concurrent,
                }));
            }
            Request::Merge(one, other) => context.output(Answer::Merged(merge(one, &other))),
        }
    }

    fn on_message(&mut self, _from: NodeId, (number, theirs): (u32, Vector), context: &mut Context<'_, Self>) {
        self.now = merge(theirs, &self.now);
        self.save(context);
        self.stamp(Event::Received(number), context);
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl VectorClock for Node {}
