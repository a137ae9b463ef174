//! The scenarios of the overload exercise. Most have random trouble, and then the load that a promise is about.
//!
//! The learner writes both halves: gate and client. Their gate is also tested with *rude* clients, which retry at once.
//! Their client is also tested with the *naive* gate, which queues every call, and the *unreliable* gate, which fails
//! calls on command. *Trouble* is overload, a slow or stalled machine, or failing calls.
//!
//! The terms *gate* and *machine* are defined in `overload/mod.rs`.

mod builder;
pub mod figure;

use harness::exercise::Draw;
use harness::processes::extremes::any_length;
use rand::RngExt;
use sim::Pick;

use super::contract::{CAPACITY_PER_S, PATIENCE_MS, SLOTS};
use super::rules::GOOD_REQUESTS;
use super::rules::rates::PERIOD_S;
use super::world::{Failure, Input, Role, Schedule};
use builder::{
    ALL_REMAINING_MS, FULL_SPEED, Group, HALF_SPEED, LoadBuilder, MAX_CLIENTS, MAX_PER_S, MIN_STEADY_MS, Nodes, Rate,
    Reserve, STALLED, SteadyStream, TroublePhase,
};

pub use builder::Severity;

/// The naive gate of the contract.
const NAIVE: Role = Role::Naive { slots: SLOTS };

/// The time and the requests that the contract leaves for trouble, if a recovery follows. Of its 20 seconds and 2,000
/// requests, the rest is for the recovery and for the load that tests it.
const MAX_TROUBLE_MS: u64 = 15_000;
const MAX_TROUBLE_REQUESTS: u64 = 1_800;

/// The heaviest load that the contract calls light: evenly spaced, and in batches.
const LIGHT: Rate = Rate { per_s: 50, at_once: 1 };
const LIGHT_IN_BATCHES: Rate = Rate { at_once: 5, ..LIGHT };

/// The time that the contract gives for a recovery.
const RECOVERY_MS: u64 = 3_000;

const ONE_CLIENT: usize = 1;

/// The lowest load under which the service must recover: two requests a second for each client. With more than five
/// clients, they come in pairs.
fn min_recovery_load(clients: usize) -> Rate {
    Rate { per_s: 2 * clients as u64, at_once: clients.div_ceil(5) as u64 }
}

/// In every third run, the machine has half its speed under steady load.
fn machine_speed(draw: &Draw) -> u64 {
    if draw.index % 3 == 2 { HALF_SPEED } else { FULL_SPEED }
}

/// The learner's gate with at least this many rude clients.
fn testing_the_gate(draw: &mut Draw, min_clients: usize) -> LoadBuilder<'_> {
    let retries = draw.random.weighted(&[(3, 0), (1, 1), (1, 3)]);
    let count = draw.random.weighted(&[(1, 1), (1, 2), (1, 3), (1, 4), (1, 5), (1, 8), (2, MAX_CLIENTS)]);
    LoadBuilder::new(draw, Nodes { gate: Role::Gate, clients: Role::Rude { retries }, count: count.max(min_clients) })
}

/// This many of the learner's clients with the unreliable gate.
fn testing_the_client(draw: &mut Draw, count: usize) -> LoadBuilder<'_> {
    let takes_ms = draw.random.weighted(&[(1, 1), (1, 40), (2, 100)]);
    LoadBuilder::new(draw, Nodes { gate: Role::Unreliable { takes_ms }, clients: Role::Client, count })
}

/// Each half alone, or both together. They take turns, so that every seed has them all.
fn testing_any_half(draw: &mut Draw) -> LoadBuilder<'_> {
    use Tested::{Both, OnlyClient, OnlyGate};
    #[derive(Clone, Copy)]
    enum Tested {
        OnlyGate,
        OnlyClient,
        Both,
    }
    // The seven turns are independent of the builder's five shapes of trouble, so all combinations occur.
    let tested = draw.case(&[OnlyGate, OnlyClient, Both, OnlyGate, OnlyClient, OnlyGate, OnlyClient]);
    let count = draw.random.weighted(&[(2, 1), (1, 2), (1, 5), (2, MAX_CLIENTS)]);
    match tested {
        OnlyGate => testing_the_gate(draw, ONE_CLIENT),
        OnlyClient => testing_the_client(draw, count),
        Both => LoadBuilder::new(draw, Nodes { gate: Role::Gate, clients: Role::Client, count }),
    }
}

/// Light load of all shapes, for each half alone and for both together. Finds a gate that refuses small bursts, or
/// mixes up requests.
pub fn light(draw: &mut Draw) -> Schedule {
    light_phases(testing_any_half(draw))
}

/// Light load for two clients of the naive gate. Finds clients that don't pass on a request or its value.
pub fn light_with_the_naive_gate(draw: &mut Draw) -> Schedule {
    light_phases(LoadBuilder::new(draw, Nodes { gate: NAIVE, clients: Role::Client, count: 2 }))
}

fn light_phases(mut builder: LoadBuilder<'_>) -> Schedule {
    for _ in 0..5 {
        let for_ms = builder.random.weighted(&[(1, 100), (2, 300), (2, 1_000), (1, 15_000)]);
        // Light load comes in whole periods of 100 ms.
        let max_ms = builder.remaining_ms().saturating_sub(500) / 100 * 100;
        builder.light_load_for_ms(for_ms.min(max_ms));
        builder.maybe_pause_leaving_ms(2_000);
    }
    builder.finish()
}

/// Trouble for each half alone, and for both together. Finds requests that get two answers, or none in time.
pub fn mixed(draw: &mut Draw, severity: Severity) -> Schedule {
    testing_any_half(draw).limited_to(severity).finish_with_trouble()
}

/// Trouble for one client of the naive gate. Finds clients that pass on a value after they have given up.
pub fn trouble_with_the_naive_gate(draw: &mut Draw) -> Schedule {
    LoadBuilder::new(draw, Nodes { gate: NAIVE, clients: Role::Client, count: 1 }).finish_with_trouble()
}

/// The machine stalls while a few calls come. Finds a gate that looks at its queue only when a message arrives.
pub fn one_stall(draw: &mut Draw) -> Schedule {
    let mut builder = LoadBuilder::new(draw, Nodes { gate: Role::Gate, clients: Role::Rude { retries: 0 }, count: 1 });
    // The stall outlasts the deadline for a decision about the last call. Ten calls are more than the machine's slots.
    builder.inject_fault(Input::Slow { percent: STALLED, for_ms: 400 });
    builder.load_for_ms(LIGHT, 200);
    builder.finish()
}

/// For a moment the unreliable gate ignores all calls, refuses them, or answers them too late. Finds clients without a
/// deadline.
pub fn failed_calls(draw: &mut Draw) -> Schedule {
    let how = draw.case(&[Failure::Ignore, Failure::Refuse(0), Failure::Late(PATIENCE_MS + 20)]);
    let mut builder = testing_the_client(draw, ONE_CLIENT);
    builder.inject_fault(Input::Outage { how: Some(how), percent: 100, for_ms: 2 * PATIENCE_MS });
    builder.load_for_ms(Rate { per_s: 10, at_once: 1 }, 200);
    builder.finish()
}

/// Trouble for the gate. Finds calls that wait too long for a decision.
pub fn gate_trouble(draw: &mut Draw, severity: Severity) -> Schedule {
    let retries = draw.random.weighted(&[(1, 0), (3, 1), (1, 3)]);
    let count = draw.random.pick(&[1, 2, 4, 10]);
    LoadBuilder::new(draw, Nodes { gate: Role::Gate, clients: Role::Rude { retries }, count })
        .limited_to(severity)
        .finish_with_trouble()
}

/// Trouble for one client, which may first have had time to fill its retry budget. Finds retries without backoff, and
/// budgets that are too large.
pub fn outages(draw: &mut Draw) -> Schedule {
    after_saving(testing_the_client(draw, ONE_CLIENT))
}

/// As [`outages`], with the naive gate.
pub fn outages_with_the_naive_gate(draw: &mut Draw) -> Schedule {
    after_saving(LoadBuilder::new(draw, Nodes { gate: NAIVE, clients: Role::Client, count: 1 }))
}

/// Light load, during which a client can fill its retry budget, and then trouble.
fn after_saving(mut builder: LoadBuilder<'_>) -> Schedule {
    let for_ms = builder.random.pick(&[0, 1_000, 3_000]);
    builder.load_for_ms(LIGHT, for_ms);
    builder.finish_with_trouble()
}

/// More requests than the machine can do, in one stream or two. Finds unbounded queues, and too many or too few jobs at
/// once.
pub fn overload(draw: &mut Draw, severity: Severity) -> Schedule {
    let percent = machine_speed(draw);
    let mut builder = testing_the_gate(draw, ONE_CLIENT).limited_to(severity);
    // The contract promises goodput from 120 requests a second on.
    let per_s = builder.random.weighted(&[(3, 120), (1, 150), (1, 200), (1, MAX_PER_S)]);
    let parts = builder.random.pick(&[[per_s, 0], [per_s - 10, 10], [per_s - 60, 60]]);
    let streams =
        parts.map(|per_s| SteadyStream { group: builder.random_group(), per_s, important: builder.random.random() });
    builder.finish_with_steady_load(&streams, percent)
}

/// The contract protects up to this many important requests a second, at full speed.
const MAX_IMPORTANT_PER_S: u64 = 40;

/// Important requests among too many others. Finds a gate that does not give them strict priority.
pub fn important(draw: &mut Draw, severity: Severity) -> Schedule {
    let percent = machine_speed(draw);
    let is_alone = draw.case(&[false, true]);
    let mut builder = testing_the_gate(draw, if is_alone { MAX_CLIENTS } else { ONE_CLIENT }).limited_to(severity);
    // One client with important requests among many busy clients is where fairness and importance disagree most.
    let ordinary_group = if is_alone { Group { first: 0, count: MAX_CLIENTS } } else { builder.random_group() };
    let important_group = if is_alone { Group::only(builder.victim) } else { builder.random_group() };
    let ordinary_per_s = builder.random.pick(&[80, 120, 150, 200, MAX_PER_S - MAX_IMPORTANT_PER_S]);
    let important_per_s = builder.random.weighted(&[(1, 10), (4, MAX_IMPORTANT_PER_S)]) * percent / FULL_SPEED;
    let streams = [
        SteadyStream { group: ordinary_group, per_s: ordinary_per_s, important: false },
        SteadyStream { group: important_group, per_s: important_per_s, important: true },
    ];
    builder.finish_with_steady_load(&streams, percent)
}

/// Up to three clients ask for too much, some for 3/4 of their share, and the others for their share or for nothing.
/// Finds a gate that serves calls only in the order of their arrival.
pub fn greedy(draw: &mut Draw, severity: Severity) -> Schedule {
    const MIN_CLIENTS: usize = 2;
    let builder = testing_the_gate(draw, MIN_CLIENTS).limited_to(severity);
    let clients = builder.clients;
    let first = builder.victim;
    let important = builder.random.random();
    let greedy = builder.random.weighted(&[(2, 1), (1, 2), (1, 3)]).min(clients - 1);
    let modest = builder.random.weighted(&[(1, 1), (2, clients - greedy)]);
    let others = clients - greedy - modest;
    let share = CAPACITY_PER_S / clients as u64;
    // This is rounded down to whole requests in a measured period, so that each client is within the contract in all of
    // them.
    let modest_per_period = 3 * (PERIOD_S * CAPACITY_PER_S / clients as u64) / 4;
    let modest_per_s = modest_per_period * modest as u64 / PERIOD_S;
    let others_per_s = builder.random.pick(&[0, share]) * others as u64;
    // The limit holds in every 100 ms, so each stream is rounded up to whole requests in that time.
    let max_per_s = MAX_PER_S - modest_per_s.next_multiple_of(10) - others_per_s.next_multiple_of(10);
    let greedy_per_s = builder.random.pick(&[100, 150, 200, max_per_s]);
    let stream = |first, count, per_s| SteadyStream { group: Group { first, count }, per_s, important };
    let streams = [
        stream(first, modest, modest_per_s),
        stream(first + modest, others, others_per_s),
        stream(first + modest + others, greedy, greedy_per_s),
    ];
    builder.finish_with_steady_load(&streams, FULL_SPEED)
}

/// One client has the whole machine to itself. Then it asks for little, and another one for too much. Finds a gate that
/// never forgets past usage.
pub fn swapped_roles(draw: &mut Draw) -> Schedule {
    let mut builder = LoadBuilder::new(draw, Nodes { gate: Role::Gate, clients: Role::Rude { retries: 0 }, count: 2 });
    builder.victim_load_for_ms(CAPACITY_PER_S, 4_000);
    let streams = [
        SteadyStream { group: Group::only(builder.victim), per_s: CAPACITY_PER_S / 4, important: false },
        SteadyStream { group: Group::only(builder.victim + 1), per_s: 2 * CAPACITY_PER_S, important: false },
    ];
    builder.finish_with_steady_load_for(MIN_STEADY_MS, &streams, FULL_SPEED)
}

/// Single calls fail, as often as the contract allows, and as soon after trouble. Finds clients that don't retry some
/// kind of failure, or whose budget refills too slowly.
pub fn hiccups(draw: &mut Draw, severity: Severity) -> Schedule {
    let mut builder = testing_the_client(draw, ONE_CLIENT).limited_to(severity);
    let rate = builder.random.weighted(&[
        (3, LIGHT),
        (2, LIGHT_IN_BATCHES),
        (1, Rate { per_s: 10, at_once: 1 }),
        (1, Rate { per_s: 2, at_once: 1 }),
    ]);
    let batch_ms = rate.at_once * 1_000 / rate.per_s;
    // After this long without a failure, the client has to hide the next one.
    let good_ms = GOOD_REQUESTS as u64 * 1_000 / rate.per_s;
    if builder.random.random_bool(0.7) {
        // The reserve is for the rounds below: the time for at least one, and the requests for all four.
        builder.trouble(Reserve { time_ms: 2_000 + good_ms, requests: 200 });
        builder.now_ms += builder.random.pick(&[100, 700]);
    }
    // Without trouble there are enough rounds to use up a full retry budget.
    let mut rounds = 0..if builder.now_ms == 0 { 30 } else { 4 };
    while rounds.next().is_some() && builder.remaining_ms() >= good_ms + batch_ms {
        builder.load_for_ms(rate, good_ms);
        let how = Failure::any(builder.random);
        let spare_ms = builder.random.weighted(&[(1, batch_ms), (2, ALL_REMAINING_MS)]);
        builder.maybe_pause_leaving_ms(spare_ms);
        builder.inject_fault(Input::Hiccup(how));
        builder.load_for_ms(rate, batch_ms);
    }
    builder.finish()
}

/// Trouble ends, and light load follows: for each half alone, and for both together. Finds circuit breakers that stay
/// open, and estimates that a stall spoils.
pub fn recovery(draw: &mut Draw) -> Schedule {
    let mut builder = testing_any_half(draw);
    // The reserve is for the phases below: up to 150 requests during the recovery, and 40 in the second after it.
    builder.trouble(Reserve { time_ms: RECOVERY_MS + 1_000, requests: 200 });
    let healed_ms = builder.now_ms;
    let rate = builder.random.weighted(&[(2, min_recovery_load(builder.clients)), (1, LIGHT_IN_BATCHES)]);
    builder.load_for_ms(rate, RECOVERY_MS);
    builder.load_for_ms(LIGHT_IN_BATCHES, 200);
    builder.light_load_for_ms(300);
    builder.maybe_pause_leaving_ms(400);
    builder.light_load_for_ms(300);
    builder.finish_measuring_from(healed_ms + RECOVERY_MS)
}

/// The longest stall behind the naive gate, under the heaviest light load. Finds retry storms that keep the machine
/// overloaded.
pub fn stall_of_the_naive_gate(draw: &mut Draw) -> Schedule {
    const STALL_MS: u64 = 3_000;
    const NAIVE_RECOVERY_MS: u64 = 10_000;
    let (count, rate, from_ms) = draw.random.pick(&[
        (1, LIGHT, 1_000),
        (5, LIGHT, 5_000),
        (5, LIGHT_IN_BATCHES, 100),
        (2, LIGHT_IN_BATCHES, 3_000),
    ]);
    let recovered_ms = from_ms + STALL_MS + NAIVE_RECOVERY_MS;
    let mut builder = LoadBuilder::new(draw, Nodes { gate: NAIVE, clients: Role::Client, count });
    builder.inject_fault_after(from_ms, Input::Slow { percent: STALLED, for_ms: STALL_MS });
    builder.load_for_ms(rate, recovered_ms + 1_000);
    builder.finish_measuring_from(recovered_ms)
}

/// One fault of any length under any load. Then come as few requests as a recovery needs, and the heaviest light load.
/// Finds a recovery that is too slow only after some lengths.
pub fn any_lengths(draw: &mut Draw) -> Schedule {
    let for_ms = any_length(&mut draw.random, 200, MAX_TROUBLE_MS);
    let per_s = any_length(&mut draw.random, 16, MAX_PER_S.min(MAX_TROUBLE_REQUESTS * 1_000 / for_ms));
    let mut builder = testing_any_half(draw);
    builder.random_phase(TroublePhase { for_ms, per_s, is_faulty: true });
    builder.load_for_ms(min_recovery_load(builder.clients), RECOVERY_MS);
    let recovered_ms = builder.now_ms;
    builder.load_for_ms(LIGHT_IN_BATCHES, 500);
    builder.finish_measuring_from(recovered_ms)
}
