//! Lies that deceive no correct implementation of Bracha's broadcast. They find code that limits what it stores,
//! ignores suspects, or confuses similar ids and values.
//!
//! A cluster has 3f + 1 nodes, of which f (`faults`) are liars. A list of [`Lie`]s says what they send to each correct
//! node, in the order of the nodes.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Entry, Who};
use harness::simulation::n;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Pick, Random};

use super::building_blocks::{
    Entries, FAULTS_END_MS, MAX_BEGUN, MAX_DELAY_MS, MAX_REPEATS, ONLY_INIT, Run, START_MS, Schedule, any_cluster,
    any_four_nodes, correct_nodes, first_liar, four_nodes, liars, request_at, with_liars,
};
use super::lies::{
    Lie, RIVAL, VALUE, aliases_of, full_support, lies_about, lies_about_first, obvious_lies, single_out,
};
use crate::byzantine_broadcast::contract::{Ask, Broadcast, Message, SOON_MS, Value};
use crate::byzantine_broadcast::world::Action;

/// The lies that one node gets at the start of a run.
#[derive(Clone, Copy, PartialEq)]
enum Distraction {
    ObviousLies,
    /// A liar begins this many broadcasts, of which no other node hears.
    UnfinishedBroadcasts(u32),
}

/// By this time the distraction has arrived.
const DISTRACTED_MS: u64 = 60;

/// One node gets obvious lies about a broadcast before it begins, in two of six runs long before. Finds nodes that
/// blame its origin, or have no room left for its true value.
pub fn any_distracted_node(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario, as `ambush`, the indices 60 to 65. The last two wait long.
    let at_ms = if draw.index % 6 < 4 { DISTRACTED_MS } else { MAX_DELAY_MS };
    distracted_node(cluster_in_turn(draw), &mut draw.random, Distraction::ObviousLies, at_ms)
}

/// One of four nodes gets as many unfinished broadcasts as the contract allows. Finds a limit on open broadcasts. One
/// is left over for the liar's real broadcast.
pub fn unfinished_among_four(draw: &mut Draw) -> Schedule {
    distracted_node(four_nodes(), &mut draw.random, Distraction::UnfinishedBroadcasts(MAX_BEGUN - 1), DISTRACTED_MS)
}

/// As [`unfinished_among_four`] with seven nodes, where the contract allows 200 broadcasts of liars.
pub fn unfinished_among_seven(draw: &mut Draw) -> Schedule {
    distracted_node(with_liars(2), &mut draw.random, Distraction::UnfinishedBroadcasts(199), DISTRACTED_MS)
}

/// Any cluster with liars. Their numbers, from one to four, take turns.
fn cluster_in_turn(draw: &mut Draw) -> Run {
    let faults = draw.case(&[1, 2, 3, 4]);
    any_cluster(&mut draw.random, faults)
}

/// One node is distracted. At `at_ms` come requests that need the vote of every correct node. In small clusters a liar
/// also broadcasts to all other nodes.
fn distracted_node(setup: Run, random: &mut Random, distraction: Distraction, at_ms: u64) -> Schedule {
    let nodes = correct_nodes(&setup);
    let liar = first_liar(&setup);
    let faults = liars(&setup).len();
    let victim = random.pick(&nodes);
    let any_node = random.pick(&nodes);
    let request = Ask { number: random.random(), value: Value(9) };
    let origin = if distraction == Distraction::ObviousLies { any_node } else { victim };
    let mut entries = match distraction {
        Distraction::ObviousLies => obvious_lies(random, &setup, victim, request.broadcast(origin), 0),
        Distraction::UnfinishedBroadcasts(count) => {
            vec![Entry::Ask { node: liar, ask: Action::Begin(victim, 2..2 + count, ONLY_INIT), at_ms: 0 }]
        }
    };
    // The contract allows more than four requests only among four nodes.
    let origins = if faults == 1 { nodes } else { vec![origin] };
    entries.extend(origins.into_iter().map(|node| request_at(at_ms, node, request)));
    if faults <= 2 {
        let lies = single_out(&setup, victim, Lie::Nothing, Lie::AllKinds(VALUE));
        entries.extend(lies_about_first(&setup, liar, &lies, at_ms));
    }
    Schedule { setup: Run { end_ms: setup.end_ms + at_ms, ..setup }, entries }
}

/// The liar makes a correct node look like a liar. That node echoes a value that loses, before or after the delivery of
/// the other value. It also echoes the right value late, or not at all. Afterwards none of its votes can be spared.
/// Finds nodes that ignore a peer whom they suspect.
pub fn framed(draw: &mut Draw) -> Schedule {
    let late_ms = draw.case(&[SOON_MS, MAX_DELAY_MS - SOON_MS]);
    let random = &mut draw.random;
    let run = any_four_nodes(random);

    let nodes = correct_nodes(&run);
    let origin = first_liar(&run);
    let victim = random.pick(&nodes);
    let lies = single_out(&run, victim, Lie::Nothing, Lie::AllKinds(VALUE));
    let support = |number, at_ms| lies_about(&run, Broadcast { origin, number }, &lies, at_ms);
    let mut entries = Vec::from_iter((1..=5).flat_map(|number| support(number, 20)));
    // The victim gets its own `Init` for four of these five broadcasts.
    for (number, (value, at_ms)) in (1..).zip([(RIVAL, 0), (RIVAL, 30), (RIVAL, late_ms), (VALUE, late_ms)]) {
        let init = Message::Init(Broadcast { origin, number }, Value(value));
        entries.push(Entry::Ask { node: origin, ask: Action::Lie(victim, vec![init]), at_ms });
    }
    let at_ms = late_ms + FAULTS_END_MS;
    entries.push(request_at(at_ms, victim, Ask { number: 1, value: Value(9) }));
    // The liar helps only the victim to deliver, so the others need the victim's Ready.
    let lies = single_out(&run, victim, Lie::AllKinds(VALUE), Lie::InitAndEcho(VALUE));
    entries.extend(lies_about(&run, Broadcast { origin, number: 6 }, &lies, at_ms));
    Schedule { setup: Run { end_ms: run.end_ms + late_ms, ..run }, entries }
}

/// By this time the echoes of a broadcast that began at [`START_MS`] have arrived.
const AFTER_THE_ECHOES_MS: u64 = 50;

/// n2 needs one more vote of either kind to be ready, and the liar tries everything on it: similar values, names
/// similar to its own, and perhaps one forged vote many times. n2 must still deliver the liar's next broadcast. Finds
/// votes that are counted for the wrong value or broadcast, or more than once.
pub fn near_miss_votes(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario, as `siege`, the indices 35 and 36. So the second run repeats the vote.
    let repeats = draw.index.is_multiple_of(2);
    let random = &mut draw.random;
    let setup = four_nodes();
    let liar = n(4);
    let victim = n(2);
    let value = random.random();
    let mut entries = lies_about_first(&setup, liar, &[Lie::InitAndEcho(value), Lie::Init(value)], START_MS);
    let mut claims: Vec<_> = similar_values(value).into_iter().map(|other| (liar, other)).collect();
    claims.shuffle(random);
    let other_origins = [n(1), victim, n(setup.nodes + 1), NodeId::new(u16::MAX.into())];
    claims.extend(aliases_of(liar, &setup).into_iter().chain(other_origins).map(|origin| (origin, value)));
    for (origin, value) in claims {
        entries.extend(lies_about_first(&setup, origin, &[Lie::Nothing, Lie::AllKinds(value)], AFTER_THE_ECHOES_MS));
    }
    if repeats {
        let votes = Lie::EchoAndReady(VALUE).messages(Broadcast { origin: n(3), number: 1 });
        let act = Act::Ask { ask: Action::Lie(victim, votes), times: MAX_REPEATS, every_ms: 1 };
        // An `Aimed` entry is used because it can repeat an action.
        entries.push(Entry::Aimed(Aimed { at_ms: 60, who: Who::Node(liar), act }));
    }
    let next = Broadcast { origin: liar, number: 2 };
    entries.extend(full_support(&setup, next, &[RIVAL], FAULTS_END_MS));
    Schedule { setup, entries }
}

/// The liar broadcasts pairs of similar values, one ninth of the [`similar_values`] in each run. Each pair has its own
/// broadcasts, because code may count only the first vote of a node. The similar value comes first, or it comes last.
/// Finds nodes that compare only a part or a checksum of a value.
pub fn similar_value_pairs(draw: &mut Draw) -> Schedule {
    const PARTS: usize = 9;
    let part = draw.index as usize % PARTS;
    let random = &mut draw.random;
    let setup = four_nodes();
    let value = random.random();
    let mut entries = Vec::new();
    for (other, number) in similar_values(value).into_iter().skip(part).step_by(PARTS).zip(1..) {
        // A run has at most five pairs, so the two series of numbers don't meet.
        let [first, last] = [number, 10 + number].map(|number| Broadcast { origin: first_liar(&setup), number });
        // n1 gets the similar value, and then the other nodes get the real one.
        entries.extend(lies_about(&setup, first, &[Lie::AllKinds(other)], 0));
        entries.extend(lies_about(&setup, first, &[Lie::Nothing, Lie::AllKinds(value), Lie::AllKinds(value)], 25));
        // n2 is one vote short for the real value, and then gets votes for the similar one.
        entries.extend(lies_about(&setup, last, &[Lie::InitAndEcho(value), Lie::Init(value)], START_MS));
        entries.extend(lies_about(&setup, last, &[Lie::Nothing, Lie::EchoAndReady(other)], AFTER_THE_ECHOES_MS));
    }
    Schedule { setup, entries }
}

/// All liars tell one node everything in the name of each correct node, and in similar names that no node has. In one
/// name they change the value, change it back, and repeat it much later. Finds nodes that accept an `Init` from a node
/// other than its origin, or trust f votes.
pub fn impostors(draw: &mut Draw) -> Schedule {
    let run = cluster_in_turn(draw);
    let random = &mut draw.random;
    let nodes = correct_nodes(&run);
    let victim = random.pick(&nodes);
    let impersonated = random.pick(&nodes);
    let number = random.pick(&[1, 0, u32::MAX]);
    let value = random.pick(&[VALUE, 0, u32::MAX]);
    let mut entries = Entries::new();
    let mut forge = |origin, value, at_ms| {
        let lies = single_out(&run, victim, Lie::AllKinds(value), Lie::Nothing);
        entries.extend(lies_about(&run, Broadcast { origin, number }, &lies, at_ms));
    };
    nodes.iter().for_each(|origin| forge(*origin, value, START_MS));
    aliases_of(impersonated, &run).into_iter().for_each(|alias| forge(alias, RIVAL + 1, 0));
    forge(impersonated, RIVAL, START_MS + 20);
    forge(impersonated, value, START_MS + 40);
    forge(impersonated, value, MAX_DELAY_MS);
    forge(victim, value, MAX_DELAY_MS);
    Schedule { setup: Run { end_ms: run.end_ms + MAX_DELAY_MS, ..run }, entries }
}

/// One node first hears a different value from every node that can be spared: f correct nodes and all liars. Then, or
/// much later, the other f + 1 nodes get ready for yet another value, and one of them delivers it. Finds nodes that
/// track only a few values of a broadcast.
pub fn conflicting_values(draw: &mut Draw) -> Schedule {
    let run = cluster_in_turn(draw);
    let faults = liars(&run).len();
    let random = &mut draw.random;
    let at_ms = random.weighted(&[(2, 40), (1, MAX_DELAY_MS)]);
    let about = Broadcast { origin: first_liar(&run), number: 1 };
    let victim = correct_nodes(&run)[0];
    let mut entries = obvious_lies(random, &run, victim, about, 15);
    let different_inits: Vec<Lie> = (10..).take(faults).map(Lie::Init).collect();
    entries.extend(lies_about(&run, about, &different_inits, 0));
    let lies = [vec![Lie::Nothing; faults], vec![Lie::InitAndEcho(VALUE); faults], vec![Lie::AllKinds(VALUE)]].concat();
    entries.extend(lies_about(&run, about, &lies, at_ms));
    Schedule { setup: Run { end_ms: run.end_ms + at_ms, ..run }, entries }
}

/// Other values that code may mistake for this value if it keeps only a part or a checksum.
fn similar_values(value: u32) -> Vec<u32> {
    let flipped = (0..32).map(|bit| value ^ (1 << bit));
    let added = [1_000, 1_000_000, 1_000_000_000].map(|step| value.wrapping_add(step));
    let mixed = [value.rotate_left(8), value.rotate_left(16), value.swap_bytes(), value.wrapping_neg(), !value];
    flipped.chain(added).chain(mixed).filter(|other| *other != value).collect()
}
