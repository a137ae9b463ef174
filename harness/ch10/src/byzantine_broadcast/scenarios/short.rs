//! Short runs of Byzantine broadcast, most of them with four nodes. They are checked first, because their failures are
//! easy to read.
//!
//! A cluster has 3f + 1 nodes, of which up to f (`faults`) are liars.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use harness::simulation::{at, message, n};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::Pick;

use super::building_blocks::{
    Entries, FAULTS_END_MS, Load, Run, STABLE_FROM_MS, Schedule, any_cluster, correct_nodes, first_liar, four_nodes,
    requests, with_liars, with_slow_network, without_liars,
};
use super::lies::{Lie, RIVAL, VALUE, lies_about, lies_about_first};
use super::variations::{duplicated, often_duplicated};
use crate::byzantine_broadcast::contract::{Ask, Broadcast, PAUSE_MS, SOON_MS, Value};
use crate::byzantine_broadcast::world::{Action, correct};

/// Nobody lies, and there are no faults. The third run has a single node. Finds nodes that don't deliver at all, or
/// leave themselves out.
pub fn no_liars(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the indices 0 to 2.
    let faults = if draw.index < 2 { 1 } else { 0 };
    let setup = without_liars(faults);
    Schedule { entries: requests(draw, &setup, Load::Light), setup }
}

/// Nobody lies. The origin is paused when it is first asked, every message is duplicated, and its first one to n2 is
/// overtaken. The faults last long enough for code that takes its time. Finds nodes that expect each message once and
/// in order.
pub fn disorder(_: &mut Draw) -> Schedule {
    let node = n(1);
    let to = n(2);
    let heal_ms = 4 * SOON_MS;
    let ask = |number, at_ms| Entry::Ask { node, ask: Action::Ask(Ask { number, value: Value(10 + number) }), at_ms };
    let faults = [
        at(0).pause_for(node, 50),
        at(0).duplicate_messages_for(100, 2 * SOON_MS),
        // So long a delay lets later messages overtake this one, even if the code takes `SOON_MS` to send them.
        at(0).delay(message(node, to, 1), SOON_MS + PAUSE_MS),
    ];
    let entries = [ask(1, 10), ask(2, 100)].into_iter().chain(faults.map(Entry::Fault)).collect();
    Schedule { setup: Run { heal_ms, end_ms: heal_ms + 2 * SOON_MS, ..without_liars(1) }, entries }
}

/// Two requests in a cluster of any size, on a slow network. Nobody lies. Finds nodes that drop a vote that comes
/// before the `Init`.
pub fn slow_network(draw: &mut Draw) -> Schedule {
    two_slow_requests(without_liars(faults_in_turn(draw)), draw)
}

/// As [`slow_network`], and f nodes are silent. Finds nodes that wait for more than 2f + 1 votes.
pub fn slow_network_with_silent_nodes(draw: &mut Draw) -> Schedule {
    let faults = faults_in_turn(draw);
    two_slow_requests(any_cluster(&mut draw.random, faults), draw)
}

/// As [`slow_network`]. Every message is duplicated in the first eight runs, and in every second run after them. Finds
/// nodes that deliver twice.
pub fn slow_network_with_duplicates(draw: &mut Draw) -> Schedule {
    let schedule = slow_network(draw);
    // A normal check has eight runs of this scenario.
    if draw.index < 8 { duplicated(schedule, draw) } else { often_duplicated(schedule, draw) }
}

/// The f of this run. Small clusters have most turns.
fn faults_in_turn(draw: &Draw) -> usize {
    draw.case(&[1, 1, 2, 1, 3, 4])
}

fn two_slow_requests(setup: Run, draw: &mut Draw) -> Schedule {
    let nodes = correct_nodes(&setup);
    let ask = |number| {
        let ask = Action::Ask(Ask { number, value: Value(draw.random.random_range(10..12)) });
        Entry::Ask { node: draw.random.pick(&nodes), ask, at_ms: draw.random.random_range(10..100) }
    };
    let entries = [1, 2].map(ask).into();
    with_slow_network(Schedule { setup, entries }, draw)
}

/// Four nodes without faults. Liars send messages about their own broadcast or about one of n1, which may have been
/// asked for another value, or not at all. Finds nodes that believe a single sender, or skip a round of votes.
pub fn rumours(draw: &mut Draw) -> Schedule {
    let setup = four_nodes();
    /// Only `check --deep` gets as far as this run. Tokens depend on its load.
    const HEAVY_RUN: u64 = 34;
    let origin = draw.case(&[first_liar(&setup), n(1)]);
    let load = if draw.index == HEAVY_RUN { Load::Heavy } else { Load::Light };
    let mut entries = requests(draw, &setup, load);
    entries.extend(random_lies(draw, &setup, origin));
    Schedule { setup, entries }
}

/// [`rumours`] on a slow network.
pub fn slow_rumours(draw: &mut Draw) -> Schedule {
    with_slow_network(rumours(draw), draw)
}

/// Liars send messages about a broadcast once or more, and tell each node what they like. Now and then they tell all
/// nodes the same about the next broadcast.
fn random_lies(draw: &mut Draw, run: &Run, origin: NodeId) -> Entries {
    let values = draw.random.weighted(&[(2, [VALUE, RIVAL]), (1, [0, RIVAL])]);
    let mut entries = Vec::new();
    for _ in 0..draw.random.random_range(1..=3) {
        let lies = correct(run).map(|_| {
            let value = draw.random.pick(&values);
            draw.random.pick(&[Lie::Nothing, Lie::Init(value), Lie::InitAndEcho(value), Lie::AllKinds(value)])
        });
        let lies: Vec<_> = lies.collect();
        let latest_ms = if draw.random.random_bool(0.1) { FAULTS_END_MS } else { 40 };
        entries.extend(lies_about_first(run, origin, &lies, draw.random.random_range(10..latest_ms)));
    }
    if draw.random.random_bool(0.3) {
        let another = Broadcast { origin, number: 2 };
        let lies = vec![Lie::AllKinds(values[0]); correct(run).count()];
        entries.extend(lies_about(run, another, &lies, draw.random.random_range(10..40)));
    }
    entries
}

/// Two liars support a correct node's broadcast, but only towards some nodes, whose votes are not enough for the
/// others. The origin's own message reaches one node late. Finds nodes that stop voting once they are ready or have
/// delivered.
pub fn half_hearted(draw: &mut Draw) -> Schedule {
    let setup = with_liars(2);
    let origin = n(1);
    let value = 10;
    let ask = Action::Ask(Ask { number: 1, value: Value(value) });
    let mut entries = vec![Entry::Ask { node: origin, ask, at_ms: 10 }];
    for vote in [Lie::Echo(value), Lie::Ready(value)] {
        let mut lies = vec![Lie::Nothing; correct(&setup).count()];
        lies[..draw.random.random_range(0..3)].fill(vote);
        lies.shuffle(&mut draw.random);
        entries.extend(lies_about_first(&setup, origin, &lies, draw.random.random_range(5..40)));
    }
    let to = NodeId::new(draw.random.random_range(1..correct(&setup).count()));
    let by_ms = draw.random.random_range(20..200);
    entries.push(at(0).delay_link_for(origin, to, by_ms, FAULTS_END_MS));
    Schedule { setup: Run { heal_ms: STABLE_FROM_MS, ..setup }, entries }
}
