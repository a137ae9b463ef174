//! Scenarios with as many requests and lies as the contract allows. They find fixed capacities and rate limits.
//!
//! Each has four nodes, of which one is a liar. With `Action::Begin` it starts many broadcasts of its own, and with
//! `Action::Babble` it floods nodes with made-up votes.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{Entry, Who};
use harness::simulation::{at, n};
use rand::seq::SliceRandom;
use sim::Pick;

use super::building_blocks::{
    FAULTS_END_MS, FIXED_LATENCY_US, Load, MAX_BEGUN, MAX_DELAY_MS, MAX_REPEATS, MAX_REQUESTS, ONLY_INIT, Origin, Run,
    STABLE_FROM_MS, START_MS, Schedule, UP_TO_ECHO, UP_TO_READY, any_four_nodes, correct_nodes, first_liar, four_nodes,
    request_at, requests,
};
use super::lies::{Lie, VALUE, lies_about, single_out};
use super::mixed::random_schedule;
use crate::byzantine_broadcast::contract::{Ask, Broadcast, Value};
use crate::byzantine_broadcast::world::{Action, correct};

/// The liar begins as many broadcasts as it may, so correct nodes send a flood of votes that all count. The network is
/// stable, and there are as many requests as allowed. Finds nodes that work off their messages too slowly.
pub fn backlog(draw: &mut Draw) -> Schedule {
    const SLOWEST_STABLE_LATENCY_US: (u64, u64) = (8_000, 10_000);
    let setup = Run { latency_us: SLOWEST_STABLE_LATENCY_US, ..four_nodes() };
    let begin = |to| Entry::Ask { node: first_liar(&setup), ask: Action::Begin(to, 0..MAX_BEGUN, ONLY_INIT), at_ms: 5 };
    let mut entries = Vec::from_iter(correct(&setup).map(begin));
    let node = n(1);
    entries.push(request_at(25, node, Ask { number: 0, value: Value(10) }));
    entries.push(request_at(90, node, Ask { number: u32::MAX, value: Value(10) }));
    entries.extend(requests(draw, &setup, Load::Heavy));
    Schedule { setup, entries }
}

/// A liar floods two nodes, and then all correct nodes are asked. If only one node lost an `Echo` in the flood, the
/// `Ready` of the other two would make up for it. The network is stable, so a node may neither drop the real messages
/// nor let them wait behind the lies.
pub fn flood_then_requests(draw: &mut Draw) -> Schedule {
    let setup = Run { latency_us: FIXED_LATENCY_US, ..four_nodes() };
    let to = draw.random.pick(&correct_nodes(&setup));
    let about = Broadcast { origin: to, number: 1 };
    let victims = vec![to, NodeId::new((to.index() + 1) % 3)];
    // More than a table of 1,024 entries holds, and within the contract's 1,300.
    let flood = Action::Babble { to: victims, about, origin: to, times: 1_100 };
    let mut entries = vec![Entry::Ask { node: first_liar(&setup), ask: flood, at_ms: START_MS }];
    // Every message takes 5 ms here.
    let just_after_its_arrival_ms = START_MS + 6;
    let request = Ask { number: 1, value: Value(10) };
    entries.extend(correct(&setup).map(|node| request_at(just_after_its_arrival_ms, node, request)));
    Schedule { setup, entries }
}

/// Correct nodes broadcast, and the liar sends one of them made-up votes for longer than a delivery may take. Finds
/// nodes that put off their work while messages keep coming.
pub fn no_rest(draw: &mut Draw) -> Schedule {
    let setup = four_nodes();
    let mut entries = requests(draw, &setup, Load::Light);
    let liar = first_liar(&setup);
    let to = draw.random.pick(&correct_nodes(&setup));
    let ask = Action::Babble { to: vec![to], about: Broadcast { origin: to, number: 1 }, origin: liar, times: 1 };
    // This lasts 1,120 ms. The requests come in the first 100 ms, and each has 1,000 ms. An `Aimed` entry can repeat an
    // action.
    entries.push(at(0).ask_repeatedly(Who::Node(liar), ask, 140, 8));
    Schedule { setup, entries }
}

/// A [`random_schedule`] under heavy load, in which the liar also gets as many broadcasts delivered as it may. Much
/// later it repeats some of them, one as often as it may. Finds nodes that remember only so many deliveries, and
/// counters of votes that wrap around.
pub fn crowded(draw: &mut Draw) -> Schedule {
    let Schedule { setup, mut entries } = random_schedule(draw, Load::Heavy);
    let node = first_liar(&setup);
    // The random schedule uses a little of the contract's limits, too.
    let numbers = 10..10 + MAX_BEGUN - 5;
    let first = numbers.start..numbers.start + 1;
    let last = numbers.end - 1..numbers.end;
    let late_ms = FAULTS_END_MS + MAX_DELAY_MS;
    for to in correct(&setup) {
        let times = [(numbers.clone(), 120), (first.clone(), late_ms), (last.clone(), late_ms)];
        entries.extend(times.map(|(some, at_ms)| Entry::Ask { node, ask: Action::Begin(to, some, ONLY_INIT), at_ms }));
    }
    let to = draw.random.pick(&correct_nodes(&setup));
    let ask = Action::Lie(to, Lie::AllKinds(VALUE).messages(Broadcast { origin: node, number: 1 }));
    // The random schedule has sent these messages twice already.
    entries.push(at(late_ms).ask_repeatedly(Who::Node(node), ask, MAX_REPEATS - 2, 1));
    Schedule { setup, entries }
}

/// One node gets a steady stream of requests, which lasts longer than the first of them may wait. Finds a batch that is
/// put off with each new request.
pub fn stream(draw: &mut Draw) -> Schedule {
    let setup = four_nodes();
    let node = draw.random.pick(&correct_nodes(&setup));
    let request = |number| request_at(10 * u64::from(number), node, Ask { number, value: Value(number / 2) });
    let entries = (0..MAX_REQUESTS).map(request).collect();
    Schedule { setup, entries }
}

/// One origin makes as many broadcasts as it may. The liar helps all nodes but one. That node gets votes before `Init`
/// and has no vote to spare. Some of its votes come very late, and every early message is duplicated. Finds nodes that
/// keep only so many unfinished broadcasts.
pub fn latecomer(draw: &mut Draw, origin: Origin) -> Schedule {
    let random = &mut draw.random;
    let run = any_four_nodes(random);
    let mut nodes = correct_nodes(&run);
    nodes.shuffle(random);
    let [sender, victim, bystander] = nodes[..] else { unreachable!("three of four nodes are correct") };
    let mut entries = Vec::new();
    match origin {
        Origin::Liar => {
            for (to, kinds, at_ms) in
                [(sender, UP_TO_READY, START_MS), (bystander, UP_TO_ECHO, START_MS), (victim, ONLY_INIT, 100)]
            {
                entries.push(Entry::Ask { node: first_liar(&run), ask: Action::Begin(to, 0..MAX_BEGUN, kinds), at_ms });
            }
        }
        Origin::Correct => {
            let lies = single_out(&run, victim, Lie::Nothing, Lie::EchoAndReady(VALUE));
            for number in 0..MAX_REQUESTS {
                let request = Ask { number, value: Value(VALUE) };
                // Higher numbers come first, four in each millisecond.
                let at_ms = 40 - u64::from(number) / 4;
                entries.extend(lies_about(&run, request.broadcast(sender), &lies, at_ms));
                entries.push(request_at(at_ms, sender, request));
            }
        }
    }
    entries.push(at(0).delay_link_for(sender, victim, MAX_DELAY_MS, 200));
    entries.push(at(0).duplicate_messages_for(100, FAULTS_END_MS));
    let setup = Run { heal_ms: STABLE_FROM_MS + MAX_DELAY_MS, end_ms: run.end_ms + MAX_DELAY_MS, ..run };
    Schedule { setup, entries }
}
