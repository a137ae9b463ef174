//! The oral messages algorithm. Each liar chooses an order for each correct receiver, and always tells it that order.
//! These are all possible lies in OM(1), but only some of those in OM(2). Silence is the same as "retreat".

use crate::search::{Model, Next, Verdict, all_equal, expect};

const MAX_GENERALS: usize = 7;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Order {
    #[default]
    Retreat,
    Attack,
}

/// General 0 is the commander.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    generals: usize,
    depth: usize,
    order: Order,
    liars: &'static [usize],
    lies: [[Order; MAX_GENERALS]; MAX_GENERALS],
    /// The pairs of a liar and a receiver whose lie is not chosen yet.
    open: Vec<(usize, usize)>,
}

impl System {
    fn correct_lieutenants(&self) -> impl Iterator<Item = usize> {
        (1..self.generals).filter(|general| !self.liars.contains(general))
    }

    /// The result of each lieutenant, at its number.
    fn oral_messages(
        &self,
        depth: usize,
        commander: usize,
        order: Order,
        lieutenants: &[usize],
    ) -> [Order; MAX_GENERALS] {
        let received = if self.liars.contains(&commander) { self.lies[commander] } else { [order; MAX_GENERALS] };
        if depth == 0 {
            return received;
        }
        let mut attacks = received.map(|order| usize::from(order == Order::Attack));
        for &sender in lieutenants {
            let others: Vec<_> = lieutenants.iter().copied().filter(|&other| other != sender).collect();
            let results = self.oral_messages(depth - 1, sender, received[sender], &others);
            others.iter().for_each(|&other| attacks[other] += usize::from(results[other] == Order::Attack));
        }
        attacks.map(|count| if 2 * count > lieutenants.len() { Order::Attack } else { Order::Retreat })
    }

    fn has_agreement_and_validity(&self) -> bool {
        let results = self.oral_messages(self.depth, 0, self.order, &Vec::from_iter(1..self.generals));
        let required = (!self.liars.contains(&0)).then_some(self.order);
        all_equal(self.correct_lieutenants().map(|general| results[general]).chain(required))
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        let Some(&(liar, receiver)) = self.open.last() else { return };
        for order in [Order::Retreat, Order::Attack] {
            next.step(|system| {
                system.open.pop();
                system.lies[liar][receiver] = order;
            });
        }
    }

    fn is_safe(&self) -> bool {
        !self.is_done() || self.has_agreement_and_validity()
    }

    fn is_done(&self) -> bool {
        self.open.is_empty()
    }
}

/// All lieutenants are alike, so it only matters whether the commander is one of the liars.
fn starts(generals: usize, liars: usize, depth: usize) -> [System; 3] {
    [(&[0, 1], Order::Attack), (&[1, 2], Order::Attack), (&[1, 2], Order::Retreat)].map(|(first, order)| {
        let system = System { generals, depth, order, liars: &first[..liars], ..System::default() };
        let open =
            system.liars.iter().flat_map(|&liar| system.correct_lieutenants().map(move |to| (liar, to))).collect();
        System { open, ..system }
    })
}

#[test]
fn more_than_three_generals_for_each_liar_agree() {
    expect(Verdict::Holds, [starts(4, 1, 1), starts(5, 1, 1), starts(7, 2, 2)].concat());
}

#[test]
fn three_generals_for_each_liar_are_too_few() {
    expect(Verdict::Unsafe, starts(3, 1, 1));
    expect(Verdict::Unsafe, starts(6, 2, 2));
}

#[test]
fn two_rounds_are_too_few_for_two_liars() {
    expect(Verdict::Unsafe, starts(7, 2, 1));
}
