//! The schedules that test each promise.

use std::collections::BTreeSet;
use std::ops::Range;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::{any_network, wrong_clocks};
use harness::processes::{self, Act, Aimed, Entry, Who};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm};

use super::contract::{Action, Ask, Broadcast, Broadcasting, Message, SOON_MS, Value, correct};
use super::decoys::{
    ambush, babel, encore, exposed, framed, impostors, latecomer, nagged, siege, straggler, stream, threshold, twins,
};

type Schedule = processes::Schedule<Broadcasting>;
type Run = processes::Run<Vec<NodeId>>;
type Entries = Vec<Entry<Action>>;

/// The time when all faults are over, in milliseconds.
pub const FAULTY_MS: u64 = 400;

/// The time by which delayed messages have arrived, in milliseconds. No delay is longer than half of [`FAULTY_MS`], and
/// a duplicate comes at most that much later again.
pub const CALM_MS: u64 = 2 * FAULTY_MS + 50;

/// The longest time by which a message, a duplicate or a lie is late, in milliseconds.
pub const LATEST_MS: u64 = 900_000;

/// A run with 3f + 1 nodes, of which the last ones lie. There is time for a first delivery, and then for all others.
pub fn among(faults: usize, liars: usize) -> Run {
    let nodes = 3 * faults + 1;
    Run::with(nodes, 0, CALM_MS + 2 * SOON_MS, (nodes - liars..nodes).map(NodeId::new).collect())
}

/// Whether a run has many broadcasts at once. That run comes late, because its story is long.
fn is_long(draw: &Draw) -> bool {
    draw.index == 34
}

/// If code packs a broadcast's origin and number into one number, a broadcast of n1 may look like the first one of n2:
/// the 257th, say, or the 10,001st.
const APART: [u32; 8] = [1 << 8, 1 << 16, 1 << 24, 100, 1_000, 10_000, 100_000, 1_000_000];

/// Correct nodes are asked, one of them perhaps more than once, and perhaps for the same value.
fn requests(draw: &mut Draw, run: &Run) -> Entries {
    let mut nodes: Vec<NodeId> = correct(run).collect();
    nodes.shuffle(&mut draw.random);
    nodes.truncate(if is_long(draw) { 3 } else { draw.random.random_range(1..=2) });
    nodes.sort_unstable();
    let distance = (nodes[nodes.len() - 1].index() - nodes[0].index()).max(1) as u32;
    let alike = APART.map(|apart| 1 + distance * apart);
    let again = match draw.random.random_range(0..16) {
        _ if is_long(draw) => {
            let one_bit_off = (7..32).map(|bit| 1 + (1 << bit));
            Vec::from_iter(BTreeSet::from_iter((2..72).chain(alike).chain(one_bit_off).chain([1 << 16, 1 << 24])))
        }
        0..8 => Vec::new(),
        8..10 => vec![2],
        10 => vec![0],
        11 => vec![u32::MAX],
        _ => vec![alike[draw.random.random_range(0..alike.len())]],
    };
    let latest_ms = if is_long(draw) { 15 } else { 100 };
    let ask = |(node, number)| {
        let value = [10, 11, 12, 10, 11, 12, 0, u32::MAX][draw.random.random_range(0..8)];
        let ask = Action::Ask(Ask { number, value: Value(value) });
        Entry::Ask { node, ask, at_ms: draw.random.random_range(10..latest_ms) }
    };
    let again = again.into_iter().map(|number| (nodes[0], number));
    nodes.iter().map(|node| (*node, 1)).chain(again).map(ask).collect()
}

/// All liars say the same about a node's first broadcast. They tell each correct node the given value, in the given
/// range of the three kinds of messages.
pub fn lies(run: &Run, origin: NodeId, told: &[(u32, Range<usize>)], at_ms: u64) -> Entries {
    lies_about(run, Broadcast { origin, number: 1 }, told, at_ms)
}

/// All liars say the same about a broadcast: each correct node gets its value, in its range of the three kinds.
pub fn lies_about(run: &Run, broadcast: Broadcast, told: &[(u32, Range<usize>)], at_ms: u64) -> Entries {
    let lie = |node, to, (value, which): (u32, Range<usize>)| {
        let messages = Message::all(broadcast, Value(value))[which].to_vec();
        Entry::Ask { node, ask: Action::Lie(to, messages), at_ms }
    };
    let told = correct(run).zip(told).filter(|(_, (_, which))| !which.is_empty());
    run.extra.iter().flat_map(|&liar| told.clone().map(move |(to, words)| lie(liar, to, words.clone()))).collect()
}

/// Liars send messages about a broadcast once or more, and tell each node what they like. Now and then they tell all
/// nodes the same about the next broadcast.
fn gossip(draw: &mut Draw, run: &Run, origin: NodeId) -> Entries {
    let (values, mut entries) = ([[7, 8], [7, 8], [0, 8]][draw.random.random_range(0..3)], Vec::new());
    for _ in 0..draw.random.random_range(1..=3) {
        let told = correct(run).map(|_| (values[draw.random.random_range(0..2)], 0..draw.random.random_range(0..=3)));
        let told: Vec<_> = told.collect();
        let latest_ms = if draw.random.random_bool(0.1) { FAULTY_MS } else { 40 };
        entries.extend(lies(run, origin, &told, draw.random.random_range(10..latest_ms)));
    }
    if draw.random.random_bool(0.3) {
        let (another, told) = (Broadcast { origin, number: 2 }, vec![(values[0], 0..3); correct(run).count()]);
        entries.extend(lies_about(run, another, &told, draw.random.random_range(10..40)));
    }
    entries
}

/// Two liars support a correct node's broadcast, but only towards some nodes, whose votes are not enough for the
/// others. The origin's own message reaches one node late.
fn half_hearted(draw: &mut Draw) -> Schedule {
    let (setup, origin, value) = (among(2, 2), NodeId::new(0), 10);
    let ask = Action::Ask(Ask { number: 1, value: Value(value) });
    let mut entries = vec![Entry::Ask { node: origin, ask, at_ms: 10 }];
    for kind in 1..3 {
        let mut told = vec![(value, 0..0); correct(&setup).count()];
        told[..draw.random.random_range(0..3)].fill((value, kind..kind + 1));
        told.shuffle(&mut draw.random);
        entries.extend(lies(&setup, origin, &told, draw.random.random_range(5..40)));
    }
    let to = NodeId::new(draw.random.random_range(1..correct(&setup).count()));
    let (by_ms, span) = (draw.random.random_range(20..200), Span::new(0, FAULTY_MS));
    entries.push(Fault::SlowLink { from: origin, to, by_ms, span }.into());
    Schedule { setup: Run { heal_ms: CALM_MS, ..setup }, entries }
}

/// Links and nodes are slow, and messages are duplicated. Nothing is lost.
fn slowly(mut schedule: Schedule, draw: &mut Draw) -> Schedule {
    let kinds = [Kind::Delay, Kind::Duplication, Kind::Pause, Kind::SlowNode];
    let faults = Swarm::of(schedule.setup.nodes, &kinds, FAULTY_MS).draw(&mut draw.random);
    schedule.entries.extend(faults.into_iter().map(Entry::Fault));
    schedule.setup.heal_ms = schedule.setup.heal_ms.max(CALM_MS);
    schedule
}

/// A moment of a run: mostly at its start, sometimes during its faults, and sometimes `late_ms` after them.
fn moment(random: &mut Random, late_ms: u64) -> u64 {
    let (early_ms, any_ms) = (random.random_range(5..40), random.random_range(5..FAULTY_MS));
    random.pick(&[early_ms, early_ms, early_ms, early_ms, any_ms, FAULTY_MS + late_ms])
}

/// Liars send each kind of message for a value to some nodes, so that the votes end just above or below a threshold.
/// The other nodes, or all nodes, may get messages for a value that differs in one bit.
fn attack(random: &mut Random, run: &Run, (broadcast, value): (Broadcast, Value), late_ms: u64) -> Entries {
    let (mut nodes, faults): (Vec<NodeId>, _) = (correct(run).collect(), run.nodes / 3);
    let (all, more, other) = (nodes.len(), faults + 1, Value(value.0 ^ random.pick(&[1, 1 << 8, 1 << 16, 1 << 31])));
    let counts =
        [[faults, more, more, more, 2 * faults, all], [0, 1, faults, faults, more, all], [0, 1, 1, faults, more, all]];
    let (is_two_faced, mut entries) = (random.random_bool(0.5), Vec::new());
    for (kind, counts) in counts.iter().enumerate() {
        if kind == 0 || random.random_bool(0.15) {
            nodes.shuffle(random);
        }
        let count = random.pick(counts);
        let rest = if is_two_faced { random.pick(&[count, count, count, 0, all]) } else { all };
        for (value, receivers) in [(value, &nodes[..count]), (other, &nodes[rest..])] {
            let (message, at_ms) = (Message::all(broadcast, value)[kind], moment(random, late_ms));
            let liars = run.extra.iter().skip(usize::from(random.random_bool(0.1)));
            for &node in liars.filter(|liar| kind > 0 || **liar == broadcast.origin || **liar == run.extra[0]) {
                let lie = |&to| Entry::Ask { node, ask: Action::Lie(to, vec![message]), at_ms };
                entries.extend(receivers.iter().map(lie));
            }
        }
    }
    entries
}

/// Liars attack up to two broadcasts: their own, requested ones, or made-up ones. They may repeat it all much later.
fn attacks(random: &mut Random, run: &Run, asked: (Broadcast, Value), late_ms: u64) -> Entries {
    let (liar, mut entries) = (random.pick(&run.extra), Vec::new());
    for _ in 0..random.pick(&[0, 1, 1, 1, 2, 2]) {
        let (number, any) = (random.pick(&[1, 1, 2, 2, 0, 257, 65_537, u32::MAX]), random.random());
        let value = Value(random.pick(&[0, u32::MAX, asked.1.0, any]));
        let names = [asked.0.origin.index(), run.nodes, 256 + liar.index()];
        let made_up = (Broadcast { origin: NodeId::new(random.pick(&names)), number }, value);
        let own = (Broadcast { origin: liar, number }, value);
        let target = random.pick(&[own, own, own, own, own, asked, asked, made_up]);
        entries.extend(attack(random, run, target, late_ms));
    }
    if random.random_bool(0.3) {
        for entry in entries.clone() {
            let Entry::Ask { node, ask, .. } = entry else { continue };
            entries.push(Entry::Ask { node, ask, at_ms: FAULTY_MS + late_ms });
        }
    }
    entries
}

/// A run on any network, in which any f of the 3f + 1 nodes lie.
pub fn any_cluster(random: &mut Random, faults: usize) -> Run {
    let run = any_network(among(faults, 0), random);
    let mut nodes: Vec<NodeId> = correct(&run).collect();
    nodes.shuffle(random);
    Run { extra: nodes[..faults].to_vec(), ..run }
}

/// The liars help two broadcasts along at all nodes but one. That node has no vote to spare, and gets some votes early
/// and the others late. Before the second broadcast, each liar floods it with up to `times` lies about one of them.
fn outsider(draw: &mut Draw, origin_lies: bool, times: u32) -> Schedule {
    let (random, is_worst) = (&mut draw.random, times > 100);
    let few = if is_worst { 1 } else { random.pick(&[1, 1, 1, 2]) };
    let faults = if matches!(draw.index, 75 | 80 | 82) { 3 + usize::from(draw.index < 82) } else { few };
    let (run, mut entries) = (any_cluster(random, faults), Vec::new());
    let mut nodes: Vec<NodeId> = correct(&run).collect();
    nodes.shuffle(random);
    let (to, origin) = (nodes[2 * faults], if origin_lies { run.extra[0] } else { nodes[0] });
    let late_ms = if is_worst { LATEST_MS } else { random.pick(&[2_000, 70_000, LATEST_MS, LATEST_MS]) };
    let broadcasts = random.pick(&[[1, 2], [2, 1], [u32::MAX, 0]]).map(|number| Broadcast { origin, number });
    for (broadcast, at_ms) in broadcasts.into_iter().zip([10, 200]) {
        let ask = Action::Ask(Ask { number: broadcast.number, value: Value(7) });
        entries.extend((!origin_lies).then_some(Entry::Ask { node: origin, ask, at_ms }));
        let (value, kinds) = (random.pick(&[7, 8]), if is_worst { 0 } else { random.pick(&[0, 0, 1]) });
        let words = |node| if node == to { (value, 0..kinds) } else { (7, usize::from(!origin_lies)..3) };
        entries.extend(lies_about(&run, broadcast, &Vec::from_iter(correct(&run).map(words)), at_ms));
        if !is_worst && random.random_bool(0.3) {
            entries.extend(lies_about(&run, broadcast, &vec![(value, 0..3); nodes.len()], FAULTY_MS + late_ms));
        }
    }
    let (name, at_ms) = if is_worst { (origin, 100) } else { (NodeId::new(run.nodes), random.pick(&[0, 100])) };
    let (about, times) = (broadcasts[usize::from(origin_lies)], times / faults.div_ceil(2) as u32);
    let flood = Action::Babble { to: vec![to], about, origin: name, times };
    entries.extend(run.extra.iter().filter(|_| times > 0).map(|&node| Entry::Ask { node, ask: flood.clone(), at_ms }));
    let slow = |&from| Fault::SlowLink { from, to, by_ms: late_ms, span: Span::new(0, FAULTY_MS) };
    let pause = vec![Fault::Pause { node: to, span: Span::new(late_ms, late_ms + FAULTY_MS) }];
    let others = [Vec::new(), pause, wrong_clocks(&nodes, &[150, FAULTY_MS], random)];
    let slow = nodes[..random.pick(&[faults, 2 * faults - 1])].iter().map(slow);
    entries.extend(slow.chain(others[random.random_range(0..3)].clone()).map(Entry::Fault));
    Schedule { setup: Run { heal_ms: CALM_MS + late_ms, end_ms: run.end_ms + late_ms, ..run }, entries }
}

/// A liar leaves broadcasts at every stage, from one echo to delivery, and may then send a flood of `times` lies. Much
/// later all liars support each of these broadcasts, with the same value, or with another and then the same.
fn relapse(draw: &mut Draw, faults: usize, times: u32) -> Schedule {
    let (run, late_ms) = (Run { heal_ms: CALM_MS, ..any_cluster(&mut draw.random, faults) }, FAULTY_MS + LATEST_MS);
    let (origin, nodes) = (run.extra[0], Vec::from_iter(correct(&run)));
    let ask = |number, at_ms| Entry::Ask { node: nodes[0], ask: Action::Ask(Ask { number, value: Value(7) }), at_ms };
    let mut entries = vec![ask(1, 10), ask(2, late_ms - 100)];
    let stages = [[0..1, 0..0, 0..0], [0..1, 0..1, 0..0], [0..3, 0..1, 0..0], [1..3, 0..0, 0..0], [0..1, 0..1, 0..1]];
    let stages = stages.iter().chain(&[[1..3, 0..3, 0..3]]);
    for (number, (stage, later)) in (1..).zip(stages.flat_map(|stage| [(stage, &[7][..]), (stage, &[8, 7])])) {
        let groups = stage.iter().zip([1, faults, faults]);
        let told: Vec<_> = groups.flat_map(|(kinds, count)| vec![(7, kinds.clone()); count]).collect();
        entries.extend(lies_about(&run, Broadcast { origin, number }, &told, 10));
        entries.extend(encore(&run, Broadcast { origin, number }, later, late_ms));
    }
    let flood = Action::Babble { to: vec![nodes[0]], about: Broadcast { origin, number: 6 }, origin, times };
    entries.extend((times > 0).then_some(Entry::Ask { node: origin, ask: flood, at_ms: 100 }));
    entries.extend(wrong_clocks(&nodes, &[150, FAULTY_MS], &mut draw.random).into_iter().map(Entry::Fault));
    Schedule { setup: Run { end_ms: run.end_ms + LATEST_MS, ..run }, entries }
}

/// The liar begins as many broadcasts as it may, so correct nodes send a flood of votes that all count. The network is
/// stable, and there are as many requests as allowed.
fn backlog(draw: &mut Draw) -> Schedule {
    let setup = Run { latency_us: (8_000, 10_000), ..among(1, 1) };
    let begin = |to| Entry::Ask { node: setup.extra[0], ask: Action::Begin(to, 0..330, 1), at_ms: 5 };
    let (mut entries, node) = (Vec::from_iter(correct(&setup).map(begin)), NodeId::new(0));
    let ask = |number, at_ms| Entry::Ask { node, ask: Action::Ask(Ask { number, value: Value(10) }), at_ms };
    entries.extend([ask(0, 25), ask(u32::MAX, 90)]);
    entries.extend(requests(draw, &setup));
    Schedule { setup, entries }
}

/// The general schedule. It draws the cluster, the liars, the requests, the lies and the faults independently. Many
/// requests are expensive, so they have one fixed run, in which everything else is at its worst.
fn general(draw: &mut Draw) -> Schedule {
    match draw.index as usize {
        index @ (58 | 59) => return framed(&mut draw.random, index == 59),
        index @ 60..66 => {
            let at_ms = if index < 64 { 60 } else { LATEST_MS };
            return ambush(any_cluster(&mut draw.random, 1 + index % 4), &mut draw.random, 0, at_ms);
        }
        index @ (70 | 71) => return relapse(draw, index - 69, 0),
        index @ 74.. => return outsider(draw, index % 4 >= 2, if index.is_multiple_of(5) { 80 } else { 0 }),
        _ => {}
    }
    let is_worst = is_long(draw);
    let faults = if is_worst { 1 } else { draw.random.pick(&[0, 1, 1, 1, 1, 1, 1, 2, 2, 2, 3, 4]) };
    let mut run = any_cluster(&mut draw.random, faults);
    run.extra.truncate(if is_worst || draw.random.random_bool(0.85) { faults } else { faults / 2 });
    let mut entries = requests(draw, &run);
    if faults > 1 && !draw.index.is_multiple_of(7) {
        entries.truncate(usize::from(draw.random.random_bool(0.2)));
    }
    let (random, nodes) = (&mut draw.random, correct(&run).collect::<Vec<_>>());
    let late_ms = if is_worst { LATEST_MS } else { random.pick(&[0, 0, 100, 2_000, 70_000, LATEST_MS]) };
    let (origin, to) = (random.pick(&nodes), random.pick(&nodes));
    let ask = Ask { number: random.random_range(1 << 31..u32::MAX - 1), value: Value(random.random()) };
    let (about, at_ms) = (ask.broadcast(origin), moment(random, late_ms));
    entries.push(Entry::Ask { node: origin, ask: Action::Ask(ask), at_ms });
    if is_worst {
        let (again, told) = (Action::Ask(Ask { number: ask.number + 1, ..ask }), vec![(7, 0..3); nodes.len()]);
        entries.push(Entry::Ask { node: origin, ask: again, at_ms: FAULTY_MS + late_ms });
        entries.extend([5, FAULTY_MS + late_ms].into_iter().flat_map(|at_ms| lies(&run, run.extra[0], &told, at_ms)));
    } else if !run.extra.is_empty() {
        entries.extend(attacks(random, &run, (about, ask.value), late_ms));
    }
    if let Some(&node) = run.extra.first().filter(|_| random.random_bool(0.06)) {
        let at_ms = at_ms + random.random_range(0..20);
        entries.push(Entry::Ask { node, ask: Action::Babble { to: vec![to], about, origin: node, times: 40 }, at_ms });
    }
    // An honest broadcast of a liar must not suffer from what the liar has left unfinished.
    if let Some(&origin) = run.extra.first().filter(|_| faults == 1 && random.random_bool(0.4)) {
        let (last, told) = (Broadcast { origin, number: u32::MAX - 1 }, vec![(8, 0..3); nodes.len()]);
        entries.extend(lies_about(&run, last, &told, FAULTY_MS));
    }
    let faults = lateness(random, &nodes, to, late_ms, is_worst);
    let is_slow = random.random_bool(0.4);
    run.heal_ms = if is_slow || !faults.is_empty() { CALM_MS + late_ms } else { 0 };
    run.end_ms += late_ms;
    entries.extend(faults.into_iter().map(Entry::Fault));
    let schedule = Schedule { setup: run, entries };
    if is_slow { slowly(schedule, draw) } else { schedule }
}

/// Faults that make one node hear things `late_ms` late: some of its messages, or duplicates of its first messages.
/// Wall clocks may be wrong too. In the worst case all of these happen, and the node's first broadcasts are not delayed.
fn lateness(random: &mut Random, nodes: &[NodeId], to: NodeId, late_ms: u64, is_worst: bool) -> Vec<Fault> {
    let (mut others, mut faults) = (Vec::from_iter(nodes.iter().copied().filter(|node| *node != to)), Vec::new());
    others.shuffle(random);
    if is_worst || random.random_bool(0.2) {
        let again = |from| (1..=5).map(move |nth| Fault::Duplicate { from, to, nth, after_ms: late_ms });
        faults.extend(others.iter().copied().flat_map(again));
    }
    if late_ms > 0 && (is_worst || random.random_bool(0.5)) {
        let (count, from_ms) =
            if is_worst { (1, 140) } else { (random.pick(&[1, 1, 2, nodes.len()]), random.pick(&[0, 0, 25])) };
        let span = Span::new(from_ms, FAULTY_MS);
        faults.extend(others.iter().take(count).map(|&from| Fault::SlowLink { from, to, by_ms: late_ms, span }));
    }
    if is_worst || random.random_bool(0.2) {
        faults.extend(wrong_clocks(nodes, &[20, 35, 150, FAULTY_MS], random));
    }
    faults
}

/// Four nodes without faults. Liars send messages about their own broadcast or about one of n1, which may have been
/// asked for another value, or not at all. These runs come first, because their stories are short.
fn rumours(draw: &mut Draw) -> Schedule {
    let setup = among(1, 1);
    let mut entries = requests(draw, &setup);
    entries.extend(gossip(draw, &setup, NodeId::new(if draw.index.is_multiple_of(2) { 3 } else { 0 })));
    Schedule { setup, entries }
}

/// A liar floods two nodes, because the Ready of two nodes would hide an Echo that the third has lost. Then all correct
/// nodes are asked. The network is stable, so a node may neither drop their messages nor let them wait behind the lies.
fn rush(draw: &mut Draw) -> Schedule {
    let (setup, to) = (Run { latency_us: (5_000, 5_000), ..among(1, 1) }, NodeId::new(draw.random.random_range(0..3)));
    let (about, victims) = (Broadcast { origin: to, number: 1 }, vec![to, NodeId::new((to.index() + 1) % 3)]);
    let flood = Action::Babble { to: victims, about, origin: to, times: 1_100 };
    let mut entries = vec![Entry::Ask { node: setup.extra[0], ask: flood, at_ms: 10 }];
    let ask = Action::Ask(Ask { number: 1, value: Value(10) });
    entries.extend(correct(&setup).map(|node| Entry::Ask { node, ask: ask.clone(), at_ms: 16 }));
    Schedule { setup, entries }
}

/// The general schedule, for the promises that nothing happens twice. In the long run the liar also gets as many
/// broadcasts delivered as it may. Much later it repeats some of them, one as often as it may.
fn crowded(draw: &mut Draw) -> Schedule {
    let Schedule { setup, mut entries } = match draw.index {
        35 => siege(&mut draw.random, false),
        index @ 48..=52 => turncoats(&mut draw.random, index as usize % 5),
        index @ (53 | 54) => straggler(&mut draw.random, index as usize - 52),
        66 => relapse(draw, 1, 1_250),
        _ => general(draw),
    };
    if is_long(draw) {
        let (node, numbers, late_ms) = (setup.extra[0], 10..335, FAULTY_MS + LATEST_MS);
        for to in correct(&setup) {
            let times = [(numbers.clone(), 120), (10..11, late_ms), (334..335, late_ms)];
            entries.extend(times.map(|(some, at_ms)| Entry::Ask { node, ask: Action::Begin(to, some, 1), at_ms }));
        }
        let to = draw.random.pick(&Vec::from_iter(correct(&setup)));
        let ask = Action::Lie(to, Message::all(Broadcast { origin: node, number: 1 }, Value(7)).to_vec());
        let act = Act::Ask { ask, times: 298, every_ms: 1 };
        entries.push(Entry::Aimed(Aimed { at_ms: late_ms, who: Who::Node(node), act }));
    }
    Schedule { setup, entries }
}

/// Correct nodes broadcast, first without liars. In one run a liar gives one node no rest until the time is up.
pub fn honesty(draw: &mut Draw) -> Schedule {
    let setup = match draw.index {
        0..3 => among(usize::from(draw.index < 2), 0),
        5 => among(1, 1),
        34 => return backlog(draw),
        37 => return rush(draw),
        66 => return latecomer(&mut draw.random, false),
        67 => return outsider(draw, false, 1_290),
        69 => return ambush(among(1, 1), &mut draw.random, 329, 60),
        73 => return ambush(among(2, 2), &mut draw.random, 199, 60),
        index @ 21..74 if index.is_multiple_of(4) => return half_hearted(draw),
        _ => return general(draw),
    };
    let mut entries = requests(draw, &setup);
    for &liar in &setup.extra {
        let to = NodeId::new(draw.random.random_range(0..3));
        let ask = Action::Babble { to: vec![to], about: Broadcast { origin: to, number: 1 }, origin: liar, times: 1 };
        let act = Act::Ask { ask, times: 140, every_ms: 8 };
        entries.push(Entry::Aimed(Aimed { at_ms: 0, who: Who::Node(liar), act }));
    }
    Schedule { setup, entries }
}

/// The liars say nothing.
pub fn silence(draw: &mut Draw) -> Schedule {
    let mut schedule = match draw.index as usize {
        0..4 => rumours(draw),
        index @ (32 | 33) => straggler(&mut draw.random, index - 31),
        34 => stream(&mut draw.random),
        _ => general(draw),
    };
    schedule.entries.retain(|entry| !matches!(entry, Entry::Ask { ask: Action::Lie(..) | Action::Babble { .. }, .. }));
    schedule
}

/// Liars vote up to a [`threshold`], and only then show that they lie. Later they change their value, and change it back.
fn turncoats(random: &mut Random, case: usize) -> Schedule {
    let (faults, late_ms) = (random.pick(&[1, 2]), random.pick(&[2_000, LATEST_MS]));
    let Schedule { setup, mut entries } = exposed(random, threshold(faults, case), false);
    for origin in [0, 3 * faults].map(NodeId::new) {
        entries.extend(encore(&setup, Broadcast { origin, number: 1 }, &[9, 7], late_ms));
    }
    Schedule { setup: Run { end_ms: setup.end_ms + late_ms, ..setup }, entries }
}

/// Liars tell different nodes different things, convince some and leave others in the dark.
fn lying(draw: &mut Draw) -> Schedule {
    match draw.index as usize {
        index @ 0..=18 if index % 3 == 2 => slowly(rumours(draw), draw),
        0..=18 => rumours(draw),
        index @ 19..=33 => threshold(2 + (index - 19) / 5, (index - 19) % 5),
        index @ 48..=52 => turncoats(&mut draw.random, index % 5),
        index @ (34 | 53..=57) => exposed(&mut draw.random, threshold(1 + index % 2, 2 * (index % 3)), true),
        index @ (35 | 36) => siege(&mut draw.random, index == 36),
        66 => outsider(draw, false, 300),
        _ => general(draw),
    }
}

/// The schedules of [`lying`]. Similar values replace the thresholds that have only one value.
pub fn discord(draw: &mut Draw) -> Schedule {
    let part = [21, 22, 23, 26, 27, 28, 31, 32, 33].iter().position(|index| *index == draw.index);
    if let Some(part) = part { twins(&mut draw.random, part) } else { lying(draw) }
}

/// The schedules of [`lying`]. False names replace the thresholds in which the origin is a liar.
pub fn forgery(draw: &mut Draw) -> Schedule {
    let (is_replaced, faults) = ((19..33).contains(&draw.index) && draw.index % 5 != 3, 1 + draw.index as usize % 4);
    match draw.index {
        _ if is_replaced => impostors(any_cluster(&mut draw.random, faults), &mut draw.random),
        53 => straggler(&mut draw.random, 1),
        _ => lying(draw),
    }
}

/// The schedules of [`lying`], with the largest backlog, and the largest flood between two broadcasts of the liar.
pub fn desertion(draw: &mut Draw) -> Schedule {
    match draw.index {
        28 => nagged(),
        34 => latecomer(&mut draw.random, true),
        index @ 44..48 => babel(&mut draw.random, index as usize - 43),
        66 => outsider(draw, true, 1_290),
        _ => lying(draw),
    }
}

/// In many runs every message is duplicated.
pub fn repetition(draw: &mut Draw) -> Schedule {
    let mut schedule = if draw.index < 8 { rumours(draw) } else { crowded(draw) };
    if draw.index < 8 || draw.index % 2 == 1 {
        schedule.entries.push(Fault::Duplicating { percent: 100, span: Span::new(0, FAULTY_MS) }.into());
        schedule.setup.heal_ms = schedule.setup.heal_ms.max(CALM_MS);
    }
    schedule
}

/// No message to a liar is duplicated. Votes are counted there, and a duplicate would look like a second vote.
pub fn watched(draw: &mut Draw) -> Schedule {
    let Schedule { setup, mut entries } = if draw.index < 12 { rumours(draw) } else { crowded(draw) };
    entries.retain(|entry| match entry {
        Entry::Fault(Fault::Duplicate { to, .. }) => !setup.extra.contains(to),
        _ => !matches!(entry, Entry::Fault(Fault::Duplicating { .. })),
    });
    Schedule { setup, entries }
}
