//! The recipes from which the runs of each promise are generated.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Run;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Fault, Span};

use super::contract::*;
use super::generator::Episode::*;
use super::generator::Pace::*;
use super::generator::Who::*;
use super::generator::{AFTERWARDS_MS, Episode, Lengths, MOST, NEVER, Part, Schedule, run};

/// A number of nodes that is too large for all-to-all heartbeats.
pub const MANY: usize = 30;

/// Too short for most nodes to notice.
const BRIEF: Lengths = &[(1, 800)];
/// About as long as a first timeout.
const MIDDLE: Lengths = &[(1_000, 2_200), (2_200, DETECT_MS)];
/// Long enough for every node to notice, unless it has learned to be patient.
const NOTICED: Lengths = &[(4_000, 6_500)];
/// Long enough for every node to notice, whatever it has learned.
const LONG: Lengths = &[(SETTLE_MS, 16_000)];
/// From a moment to half a minute.
const VARIOUS: Lengths = &[(1, 1_000), (1_000, DETECT_MS), (DETECT_MS, 9_000), (9_000, 32_000)];
/// The longest pause.
const HALF_A_MINUTE: Lengths = &[(30_000, 32_000)];
/// The longest partition, and the longest wait for a restart.
const LONGEST: Lengths = &[(138_000, 140_000)];
/// The time to notice a first or second crash.
const DETECTED: Lengths = &[(DETECT_MS + AFTERWARDS_MS, DETECT_MS + AFTERWARDS_MS)];
/// The time to notice any crash.
const SETTLED: Lengths = &[(SETTLE_MS + 2_000, SETTLE_MS + AFTERWARDS_MS)];

/// The faults that end, and that a run may have many of.
const PASSING: &[Episode] = &[Pause, Restart, Partition];

/// A stutter that lasts beyond the time to learn.
const STUTTER: Part = Part(1, &[Stutter], Main, &[(LEARN_MS + 6_000, LEARN_MS + 10_000)]);

/// Three nodes with a long past. The end of the run shows whether the main node can still earn patience, still notices
/// a crash, and is still missed.
fn after(draw: &mut Draw, past: &[Part]) -> Schedule {
    let end = [STUTTER, Part(1, &[Death], Other, SETTLED), Part(1, &[Death], Main, SETTLED)];
    run(&mut draw.random, 3..=3, Apart, &[past, &end].concat())
}

/// Like [`after`], but the node that stutters is another one: the main node must still learn to be patient.
fn watching_after(draw: &mut Draw, past: &[Part]) -> Schedule {
    let end =
        [Part(1, &[Stutter], Other, STUTTER.3), Part(1, &[Death], Other, SETTLED), Part(1, &[Death], Main, SETTLED)];
    run(&mut draw.random, 3..=3, Apart, &[past, &end].concat())
}

/// The main node is away for long, 12 times and then once more. After that, two nodes crash permanently.
fn often_away(draw: &mut Draw, kinds: &'static [Episode]) -> Schedule {
    let parts = [Part(13, kinds, Main, LONG), Part(1, &[Death], Other, SETTLED), Part(1, &[Death], Main, SETTLED)];
    run(&mut draw.random, 3..=3, Apart, &parts)
}

/// After the longest absence, one node stutters twice, the second time with longer pauses. Then the others stutter.
fn all_stutter(draw: &mut Draw) -> Schedule {
    let (away, mild) = (Part(1, &[Restart], Main, LONGEST), Part(1, &[MildStutter], Main, &[(22_500, 22_500)]));
    let parts = [away, mild, STUTTER, Part(2, &[Stutter], Each, STUTTER.3), Part(1, &[Death], Main, SETTLED)];
    run(&mut draw.random, 3..=3, Apart, &parts)
}

/// The main node earns much patience and crashes permanently. Before that is noticed, a fault hits another node.
fn during_the_wait(draw: &mut Draw, past: &'static [Episode], fault: &'static [Episode]) -> Schedule {
    let parts = [Part(4, past, Main, LONG), Part(1, &[Death], Main, MIDDLE), Part(1, fault, Other, NOTICED)];
    run(&mut draw.random, 3..=3, Close(1_000, 2_000), &parts)
}

/// A node crashes permanently, and the others must still suspect it after their own later faults.
fn after_a_death(draw: &mut Draw, is_old: bool) -> Schedule {
    let (death, wait) = (|lengths| Part(1, &[Death], Other, lengths), |lengths| Part(1, &[Quiet], Any, lengths));
    if is_old {
        let parts = [death(&[(175_000, 178_000)]), Part(1, &[Pause], Main, HALF_A_MINUTE), wait(&[(138_000, 142_000)])];
        return run(&mut draw.random, 3..=3, Apart, &parts);
    }
    let fault = Part(1, &[Restart, Partition], Main, VARIOUS);
    run(&mut draw.random, 3..=5, Early, &[fault, death(NOTICED), fault, wait(&[(13_000, 13_000)])])
}

/// After a long life, the main node restarts while it can reach nobody. So it hears late what others know of that life.
fn lonely_restart(draw: &mut Draw, isolation: Part) -> Schedule {
    let parts = [Part(1, &[Quiet], Any, &[(60_000, 65_000)]), isolation, Part(1, &[Restart], Main, MIDDLE)];
    run(&mut draw.random, 3..=3, Overlapping, &parts)
}

/// Two of 8 to 12 nodes crash together. Many designs give a role to the nodes at the ends and in the middle.
fn special_pair(draw: &mut Draw, nth: usize) -> Schedule {
    let count = draw.random.random_range(MOST + 1..=12);
    let (first, second) = [(count - 2, count - 1), (count - 1, 0), (0, 1), (0, 2), (0, count / 2)][nth];
    let parts = [Part(1, &[Death], Nth(first), &[(0, 0)]), Part(1, &[Death], Nth(second), &[(4_000, 4_000)])];
    run(&mut draw.random, count..=count, Apart, &parts)
}

/// One or two nodes crash permanently: early or late, together or some time apart.
pub fn crashes(draw: &mut Draw) -> Schedule {
    let (first, last) = (|until_next| Part(1, &[Death], Each, until_next), Part(1, &[Death], Any, DETECTED));
    let random = &mut draw.random;
    match draw.index as usize % 15 {
        0 => run(random, 3..=MOST, Apart, &[last]),
        1 => run(random, 3..=MOST, Apart, &[first(&[(0, 0)]), first(DETECTED)]),
        2 => run(random, 3..=MOST, Early, &[Part(1, &[Death], Main, DETECTED)]),
        3 => run(random, MANY..=MANY, Apart, &[first(&[(0, 2_000)]), last]),
        4 => run(random, 3..=3, Apart, &[Part(1, &[Quiet], Any, &[(160_000, 170_000)]), first(NOTICED), last]),
        5 => run(random, 4..=MOST, Apart, &[Part(1, &[Quiet], Any, &[(30_000, 100_000)]), first(NOTICED), last]),
        6 => run(random, MOST + 1..=MANY, Early, &[Part(1, &[Death], Main, &[(SETTLE_MS, 22_000)]), last]),
        7 => run(random, 3..=3, Apart, &[first(VARIOUS), last]),
        8 => run(random, MOST + 1..=MANY, Apart, &[first(&[(0, 0)]), first(DETECTED)]),
        9 => run(random, MOST + 1..=12, Early, &[Part(1, &[Death], Main, MIDDLE), first(NOTICED)]),
        index => special_pair(draw, index - 10),
    }
}

/// Messages have long delays. Or messages are fast, and there are many nodes.
pub fn slow_network(draw: &mut Draw) -> Schedule {
    // The delayed messages arrive before the crash, so the crash is the last fault.
    let then_a_crash = |slow| [slow, Part(1, &[Quiet], Any, &[(600, 600)]), Part(1, &[Death], Any, SETTLED)];
    let (nodes, kinds, lengths): (_, &[Episode], Lengths) = match draw.index % 5 {
        0 => (4..=MOST, &[Jitter], &[(40_000, 57_000)]),
        1 => (MANY..=MANY, &[Quiet], &[(18_000, 18_000)]),
        2 => {
            let parts = then_a_crash(Part(1, &[Jitter], Any, &[(158_000, 158_000)]));
            return run(&mut draw.random, 3..=3, Apart, &parts);
        }
        3 => {
            let parts = then_a_crash(Part(1, &[SlowLinks], Any, &[(38_000, 38_000)]));
            return run(&mut draw.random, 4..=MOST, Apart, &parts);
        }
        _ => (MOST + 1..=MANY, &[Quiet], &[(10_000, 10_000)]),
    };
    run(&mut draw.random, nodes, Apart, &[Part(1, kinds, Any, lengths)])
}

/// A node stutters: after other faults, or for minutes.
pub fn stutter(draw: &mut Draw) -> Schedule {
    match draw.index % 5 {
        0 => run(&mut draw.random, MOST..=MOST, Apart, &[Part(MOST, &[Pause], Each, &[(4_000, 4_500)]), STUTTER]),
        1 => after(draw, &[Part(1, &[Pause], Other, NOTICED), Part(11, &[Restart], Main, MIDDLE)]),
        2 => all_stutter(draw),
        3 => after(draw, &[Part(12, &[Pause], Main, MIDDLE)]),
        _ => {
            let stutter = Part(1, &[Stutter], Main, &[(360_000, 360_000)]);
            let (other, main) = (Part(1, &[Death], Other, SETTLED), Part(1, &[Death], Main, SETTLED));
            run(&mut draw.random, 3..=3, Apart, &[stutter, other, main])
        }
    }
}

/// Two or three nodes have one long pause each, while their wall clocks jump.
fn long_pauses(draw: &mut Draw) -> Schedule {
    let random = &mut draw.random;
    let mut all: Vec<NodeId> = (0..random.random_range(3..=MOST)).map(NodeId::new).collect();
    all.shuffle(random);
    let (mut setup, mut faults) = (Run::<Extra>::of(all.len(), NEVER, 2_000), Vec::new());
    setup.extra.apart_ms = random.random_range(1..=60);
    for (nth, &node) in all[..random.random_range(2..=3)].iter().enumerate() {
        let from_ms = setup.end_ms + random.random_range(0..1_000);
        let for_ms = if nth == 0 { 32_000 } else { random.random_range(DETECT_MS + 500..25_000) };
        // The clock mostly jumps back, far enough that no time seems to have passed.
        let by_ms = random.random_range(-30_000..=10_000) - for_ms as i64;
        faults.push(Fault::Pause { node, span: Span::new(from_ms, from_ms + for_ms) });
        faults.push(Fault::Jump { node, at_ms: from_ms + for_ms / 2, by_ms });
        setup.end_ms = from_ms + for_ms + TRUST_MS + AFTERWARDS_MS;
    }
    Schedule { setup, entries: faults.into_iter().map(Into::into).collect() }
}

/// Pauses of several nodes, many pauses of one node, and pauses among other faults.
pub fn pauses_among_faults(draw: &mut Draw) -> Schedule {
    match draw.index % 3 {
        0 => long_pauses(draw),
        1 => often_away(draw, &[Pause]),
        _ => run(&mut draw.random, 4..=MOST, Apart, &[Part(4, PASSING, Any, VARIOUS), Part(1, &[Pause], Main, LONG)]),
    }
}

/// Pauses of all lengths. The first often comes right after the boot, before the node has done any periodic work.
pub fn pauses(draw: &mut Draw) -> Schedule {
    let first = match draw.index % 7 {
        0 => return long_pauses(draw),
        3 => {
            // The node runs only for moments, so it may do no periodic work between two pauses.
            let parts = [Part(4, &[Pause], Main, NOTICED), Part(4, &[Pause], Main, VARIOUS)];
            return run(&mut draw.random, 3..=4, Close(1, 150), &parts);
        }
        6 => {
            let parts = [Part(1, &[Restart], Main, MIDDLE), Part(1, &[Pause], Main, HALF_A_MINUTE)];
            return run(&mut draw.random, 3..=3, Close(1, 100), &parts);
        }
        1 => NOTICED,
        4 => HALF_A_MINUTE,
        2 => BRIEF,
        _ => VARIOUS,
    };
    run(&mut draw.random, 3..=MOST, Early, &[Part(1, &[Pause], Main, first), Part(4, &[Pause], Each, MIDDLE)])
}

/// Nodes crash and restart: briefly, for long or often, and after a short or a long life.
pub fn restarts(draw: &mut Draw) -> Schedule {
    let (patience, brief) = (Part(2, &[Pause], Main, &[(6_500, 8_000)]), Part(1, &[Restart], Main, BRIEF));
    let (life, torn) = (Part(1, &[Quiet], Any, &[(8_000, 10_000)]), Part(4, &[Torn], Main, &[(1, 6_000)]));
    // A patient node suspects late, so a brief absence needs time to show its effect.
    let wait = Part(1, &[Quiet], Any, &[(AFTERWARDS_MS, AFTERWARDS_MS)]);
    match draw.index % 8 {
        0 | 1 => run(&mut draw.random, 3..=5, Apart, &[life, torn]),
        2 => run(&mut draw.random, 3..=MOST, Apart, &[patience, brief, wait, brief, wait, brief, wait]),
        3 => after(draw, &[Part(1, &[CrashLoop], Main, &[(55_000, 70_000)]), Part(1, &[Restart], Main, NOTICED)]),
        4 => after(draw, &[patience, brief, wait, Part(1, &[Restart], Main, LONGEST)]),
        5 => often_away(draw, &[Restart]),
        7 => {
            let life = Part(1, &[Quiet], Any, &[(50_000, 60_000)]);
            run(&mut draw.random, 3..=3, Apart, &[life, Part(1, &[Asleep], Main, HALF_A_MINUTE), wait, wait, wait])
        }
        _ => {
            let life = Part(1, &[Quiet], Any, &[(680_000, 695_000)]);
            run(&mut draw.random, 3..=3, Apart, &[life, Part(1, &[Restart], Main, DETECTED)])
        }
    }
}

/// Faults of all kinds, one at a time or together, and then permanent crashes.
pub fn trouble(draw: &mut Draw) -> Schedule {
    let deaths = |times, who| Part(times, &[Death], who, &[(0, 0)]);
    let (storm, random) = (Part(1, &[Storm], Any, &[(10_000, 28_000)]), &mut draw.random);
    let count = random.random_range(3..=MOST);
    let (nodes, dead) = (count..=count, random.random_range(1..count));
    let (life, blink) = (Part(1, &[Quiet], Any, NOTICED), Part(1, &[Restart], Main, &[(1, DETECT_MS)]));
    let (hidden, crash_loop) = (Part(1, &[Partition], Main, LONG), Part(1, &[CrashLoop], Main, &[(9_000, 13_000)]));
    let settled = Part(1, &[Quiet], Any, SETTLED);
    match draw.index % 29 {
        0 => after(draw, &[Part(1, &[Partition], Main, LONGEST)]),
        1 => watching_after(draw, &[Part(2, &[Pause], Main, &[(6_500, 8_000)]), crash_loop]),
        2 => after(draw, &[Part(12, &[Partition], Main, NOTICED)]),
        3 => {
            let pauses = |times, lengths| Part(times, &[Pause], Main, lengths);
            watching_after(draw, &[pauses(1, HALF_A_MINUTE), Part(4, &[Restart], Other, BRIEF), pauses(4, LONG)])
        }
        4 => after(draw, &[Part(1, &[Stutter], Main, LONG), Part(11, PASSING, Any, VARIOUS)]),
        5 => run(random, 3..=3, Close(200, 2_000), &[Part(5, &[Restart], Main, LONG), deaths(1, Main)]),
        6 => run(random, 3..=3, Close(1_000, 2_000), &[Part(1, &[Restart, Partition], Main, LONGEST), deaths(1, Main)]),
        7 => {
            run(random, MOST..=MOST, Apart, &[deaths(MOST - 2, Other), Part(1, &[Death], Other, &[(117_000, 117_000)])])
        }
        8 => run(random, MOST..=MOST, Overlapping, &[deaths(MOST - 2, Any), Part(2, &[Restart], Each, MIDDLE)]),
        9 => run(random, nodes, Overlapping, &[deaths(count - 1, Other), Part(1, &[Restart], Main, VARIOUS)]),
        10 => run(random, nodes, Early, &[Part(1, &[Stutter], Main, &[(45_000, 45_000)]), deaths(1, Main), settled]),
        11 => run(random, count.max(4)..=MOST, Close(10, 2_000), &[Part(6, PASSING, Any, VARIOUS), deaths(dead, Any)]),
        12 => run(random, nodes, Overlapping, &[Part(count - 1, &[Pause], Each, &[(28_000, 32_000)]), deaths(1, Main)]),
        13 => run(random, nodes, Overlapping, &[Part(count, PASSING, Each, VARIOUS), deaths(dead, Any)]),
        index @ (14 | 15) => after_a_death(draw, index == 15),
        16 => run(random, nodes, Overlapping, &[deaths(dead, Any), Part(count - dead, PASSING, Each, VARIOUS)]),
        17 => run(random, nodes, Close(170, 290), &[life, blink, deaths(1, Main)]),
        18 | 19 => run(random, MOST..=MOST, Close(300, 1_000), &[life, blink, deaths(1, Main)]),
        20 => during_the_wait(draw, &[Pause], &[Pause]),
        21 => run(random, 3..=3, Close(50, 300), &[Part(60, &[Pause], Main, &[(300, 1_000)]), deaths(1, Other)]),
        22 => run(random, 4..=5, Overlapping, &[life, Part(1, &[Overtaken], Main, MIDDLE), deaths(1, Other)]),
        23 => run(random, 3..=3, Overlapping, &[deaths(1, Other), hidden, crash_loop]),
        26 => lonely_restart(draw, Part(1, &[Partition], Main, HALF_A_MINUTE)),
        27 => lonely_restart(draw, Part(2, &[Pause], Each, HALF_A_MINUTE)),
        28 => during_the_wait(draw, PASSING, &[Restart, Partition]),
        _ => run(random, nodes, Overlapping, &[storm, deaths(dead, Any)]),
    }
}

/// A live node is suspected. Or it runs only for moments, so the first thing that it hears may be that it is dead.
pub fn mistaken(draw: &mut Draw) -> Schedule {
    match draw.index % 3 {
        0 => run(&mut draw.random, 3..=MOST, Apart, &[Part(1, &[Partition], Any, NOTICED)]),
        _ => run(&mut draw.random, 4..=5, Close(10, 100), &[Part(10, &[Pause], Main, &[(6_500, 7_000)])]),
    }
}

/// One node crashes in a fault-free network. Small clusters grow by one in each schedule: a node that sends to all
/// others in small clusters sends most at the size just before it stops doing so.
pub fn many(draw: &mut Draw) -> Schedule {
    let (nodes, lengths): (_, Lengths) = match draw.index as usize % 13 {
        0 => (MANY..=MANY, &[(27_500, 27_500)]),
        5 => (MOST..=MOST, &[(117_500, 117_500)]),
        index @ (..=6 | 8) => (index + 2..=index + 2, &[(18_000, 18_000)]),
        index @ ..12 => (index + 2..=index + 2, &[(8_000, 8_000)]),
        _ => (14..=MANY - 1, &[(8_000, 8_000)]),
    };
    run(&mut draw.random, nodes, Apart, &[Part(1, &[Death], Any, lengths)])
}
