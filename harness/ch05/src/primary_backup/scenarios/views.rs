//! Runs whose views follow a fixed plan, and in which no message is lost.

use harness::exercise::Draw;
use sim::disk::Keep;
use sim::{Fault, Pick, When};
use store::Operation;

use super::super::contract::{FAULTS_MS, READY_MS, RUN_MS};
use super::super::world::Wish;
use super::builder::{Builder, KEYS, LOAD, Schedule};
use super::rounds::{crash_primary, replay_to_restarted};

/// A primary has no backup, from the start or from some time on. Another server may be down.
pub fn alone(draw: &mut Draw, servers: usize, has_backup: bool) -> Schedule {
    let mut plan = Builder::new(&mut draw.random, servers, has_backup);
    if servers > 1 {
        let node = plan.other(plan.latest().primary);
        plan.fault(Fault::Crash { node, when: When::At(100), back_after_ms: None, keep: Keep::Nothing });
        plan.change(110, false, None);
    }
    undisturbed(plan)
}

/// A primary and its backup serve, and nothing goes wrong.
pub fn steady(draw: &mut Draw) -> Schedule {
    undisturbed(Builder::new(&mut draw.random, 2 + draw.index as usize % 2, true))
}

fn undisturbed(mut plan: Builder<'_>) -> Schedule {
    let until_ms = plan.random.pick(&[1_000, FAULTS_MS]);
    plan.traffic(LOAD, 1..=until_ms, &[READY_MS + 1, until_ms - 200]);
    plan.end(until_ms)
}

/// An idle primary is replaced and never hears of it. In turn, clients write at the new primary, ask the old one, and
/// read at the new one. The old primary's clocks may be slow, and its backup may move on to another role, or restart.
pub fn replaced(draw: &mut Draw) -> Schedule {
    let mut plan = Builder::new(&mut draw.random, 3, true);
    let ([old, heir, third], key) = ([0, 1, 2].map(|nth| plan.servers[nth]), KEYS[0].to_owned());
    let (is_slow, moves_on) = (plan.maybe(0.35), plan.maybe(0.4));
    let mut at_ms = plan.within(330..=400) + if is_slow { 1_700 } else { 0 };
    if is_slow {
        let ppm = plan.random.pick(&[-850_000, -950_000]);
        plan.fault(Fault::Drift { node: old, ppm });
    }
    plan.habits.astray = 0.0;
    let (put, get) = (Operation::Put { key: key.clone(), value: "x".to_owned() }, Operation::Get { key: key.clone() });
    plan.ask(1, put.clone(), at_ms - 50);
    plan.ask(2, get.clone(), at_ms - 25);
    plan.wish(old, Wish::Behind(RUN_MS), at_ms - 1);
    let backup = (moves_on || plan.maybe(0.4)).then_some(third);
    plan.change(at_ms, true, backup);
    if moves_on {
        if plan.maybe(0.7) {
            crash_primary(&mut plan, at_ms + 50, 10);
        }
        replay_to_restarted(&mut plan, heir, at_ms + 70, at_ms + 70, RUN_MS);
        plan.change(at_ms + 65, true, None);
        plan.wish(heir, Wish::Remind(2), at_ms + 80);
    }
    at_ms += plan.random.pick(&[1, 10, 70, 110]);
    let probes = [get.clone(), get.clone(), put, plan.operation(&key)];
    let probe = plan.random.pick(&probes);
    for turn in 0..6 {
        let value = plan.fresh();
        plan.ask(1, Operation::Append { key: key.clone(), value }, at_ms);
        plan.ask_server(old, 3 + turn, probe.clone(), at_ms + 25);
        plan.ask(2, get.clone(), at_ms + 50);
        at_ms += plan.within(55..=110);
    }
    plan.end(at_ms)
}
