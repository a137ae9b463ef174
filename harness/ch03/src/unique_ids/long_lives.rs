//! Schedules that go to the limits of the contract. Their crashes meet steps that a node takes rarely, or only late.

use harness::exercise::Draw;
use harness::processes::Schedule;
use rand::RngExt;
use sim::disk::Keep;
use sim::{Pick, When};

use super::contract::{Generating, LONGEST_RUN_MS, MOST_CRASHES, MOST_IDS, MOST_NODES, MOST_REQUESTS};
use super::schedules::{FAR_MS, trap};
use super::script::Script;

/// How many schedules there are of long lives.
pub const SCHEDULES: u64 = 37;

/// The first time after its start that a node syncs one of several writes.
const HALFWAY: When = When::Halfway(10);

/// Crashes that wait for a rare step. Such a step has several writes, or it is one of a node's very few syncs.
const RARE_STEPS: [(When, Keep); 5] = [
    (HALFWAY, Keep::First(1)),
    (HALFWAY, Keep::Nothing),
    (HALFWAY, Keep::First(2)),
    (When::BeforeSync(2), Keep::Nothing),
    (When::BeforeSync(3), Keep::Nothing),
];

/// For each of some runs, how many ids a node hands out between its crashes: about what fits into 14 to 16 bits.
const FULL_COUNTERS: [&[u64]; 5] = [&[16_383, 16_384, 16_385], &[32_768, 32_769], &[65_535], &[65_536], &[65_537]];

/// A run that goes to a limit of the contract, with a crash near its end.
pub fn draw(draw: &mut Draw) -> Schedule<Generating> {
    let index = (draw.index % SCHEDULES) as usize;
    let mut script = Script::new(&mut draw.random, if index == 1 { MOST_NODES } else { 2 });
    let node = script.node;
    script.ask_each(&script.others(), 2);
    match index {
        0..=2 => many_boots(&mut script, index),
        3 => script.ask_often(1, MOST_REQUESTS - 1, LONGEST_RUN_MS / MOST_REQUESTS),
        4 => script.ask(node, MOST_IDS - 1),
        5 => {
            script.freeze(LONGEST_RUN_MS);
            script.ask_often(1, MOST_REQUESTS - 1, 1);
        }
        6 => rare_boot(&mut script),
        7..=11 => rare_request(&mut script, RARE_STEPS[index - 7]),
        12 => carries(&mut script, 7, 9_990, 0),
        13 => carries(&mut script, 100, 690, 0),
        14 => carries(&mut script, 10, 1, 3_000_000_000),
        15..=19 => {
            for ids in FULL_COUNTERS[index - 15] {
                script.ask(node, *ids);
                script.restart(&[node], 1, 0);
            }
        }
        _ => unlucky(&mut script),
    }
    script.restart(&[node], 1, 0);
    script.finish()
}

/// A node restarts as often as it may. In all kinds but 0, its wall clock stands at the latest time.
fn many_boots(script: &mut Script<'_>, kind: usize) {
    let node = script.node;
    script.loses_all = kind < 2;
    if kind > 0 {
        script.jump(node, FAR_MS);
        script.freeze(LONGEST_RUN_MS);
    }
    // In one schedule, each life is longer than the one before. So it meets the end of any small block.
    for life in 1..MOST_CRASHES {
        script.ask(node, if kind == 2 { life } else { 1 });
        script.restart(&[node], 1, 0);
    }
    script.ask(node, 1);
}

/// A node restarts again and again. The first five times that it syncs one of several writes, however late that is, it
/// crashes and keeps more of them than the time before.
fn rare_boot(script: &mut Script<'_>) {
    let node = script.node;
    let keeps = [Keep::Nothing, Keep::First(1), Keep::First(2), Keep::First(3), Keep::Everything];
    script.ask(node, 1);
    keeps.into_iter().for_each(|keep| script.crash_keeping(node, HALFWAY, Some(0), keep));
    for _ in keeps.len() as u64 + 1..MOST_CRASHES {
        script.restart(&[node], 1, 0);
        script.ask(node, 1);
    }
}

/// A node nears the limits of requests, of ids and of time together, while this crash waits for it.
fn rare_request(script: &mut Script<'_>, (when, keep): (When, Keep)) {
    script.crash_keeping(script.node, when, Some(0), keep);
    script.ask_often(MOST_IDS / MOST_REQUESTS, MOST_REQUESTS - 1, LONGEST_RUN_MS / MOST_REQUESTS);
}

/// A node advances in steps, by `count` ids and by `ahead_ms` on its wall clock. It crashes in each step that has several
/// writes, and keeps only the first. So a crash meets the carry from one stored field into another.
fn carries(script: &mut Script<'_>, steps: i64, count: u64, ahead_ms: i64) {
    let node = script.node;
    for step in 1..=steps {
        script.ask(node, 1);
        script.wait(1);
        script.jump(node, step * ahead_ms);
        script.crash_keeping(node, When::Halfway(script.now_ms()), Some(2), Keep::First(1));
        script.ask(node, count);
        script.wait(1);
        script.jump(node, -step * ahead_ms);
        script.wait(2);
    }
}

/// A node crashes at many of its syncs, so that a crash also meets a rare step, such as the compaction of a log.
fn unlucky(script: &mut Script<'_>) {
    let (node, count) = (script.node, script.random.pick(&[1, 1, 7, 110]));
    // Some designs sync only once in a life, so they need many restarts to fill a log.
    let (traps, restarts) = script.random.pick(&[(0.3, 0.2), (0.6, 0.3), (0.15, 0.85)]);
    for nth in 1..=MOST_CRASHES as u32 {
        script.ask(node, count);
        if script.random.random_bool(traps) {
            trap(script, nth);
        }
        if script.random.random_bool(restarts) {
            script.restart(&[node], 1, 0);
        }
        script.wait(1);
    }
}
