//! Builds a run of the overload exercise phase by phase.
//!
//! A phase has *light* load (at most five requests in 100 ms), *steady* load (evenly spaced requests), or *trouble*:
//! overload, a slow or stalled machine, or a gate that fails calls.
//!
//! The terms *gate* and *machine* are defined in `overload/mod.rs`.

use harness::exercise::Draw;
use harness::processes::Entry;
use rand::RngExt;
use sim::{Pick, Random, Span};

use crate::overload::contract::{DECISION_MS, PATIENCE_MS};
use crate::overload::world::{Ask, Failure, Input, Role, Schedule, Stream, client, empty_schedule, gate, machine};

/// How long a run goes on after its last request, in milliseconds. That covers the deadline for its answer, and the one
/// for a decision about its last call, with time to spare.
const TAIL_MS: u64 = PATIENCE_MS + 2 * DECISION_MS;

/// The heaviest load, in requests per second.
pub const MAX_PER_S: u64 = 500;

/// The contract's limits on a run.
const MAX_RUN_MS: u64 = 20_000;
const MAX_REQUESTS: u64 = 2_000;
pub const MAX_CLIENTS: usize = 10;

/// The speeds of the machine, in percent.
pub const FULL_SPEED: u64 = 100;
pub const HALF_SPEED: u64 = 50;
pub const STALLED: u64 = 0;

/// Steady load is measured after a warm-up, in periods of two seconds.
const WARM_UP_MS: u64 = 1_000;
pub const MIN_STEADY_MS: u64 = WARM_UP_MS + 2_000;

/// A phase of trouble has at least this length, and up to this margin without requests at each end.
const MIN_PHASE_MS: u64 = 100;
const MAX_MARGIN_MS: u64 = 100;

/// Reserving this much time leaves no room for a pause.
pub const ALL_REMAINING_MS: u64 = u64::MAX;

/// Steps between ids: rising, falling, different only in the high bits, and scattered.
const ID_STEPS: [u64; 5] = [1, u64::MAX, 1 << 32, 1 << 53, 0x9e37_79b9_7f4a_7c15];

/// The shape of the trouble in a run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shape {
    /// A few phases of any length.
    FewPhases,
    /// Two phases with a long silence between them.
    LongSilence,
    /// Many short phases.
    ManyPhases,
    /// The longest phase that fits.
    Longest,
    /// The heaviest load, until the requests are used up.
    Heaviest,
}

const SHAPES: [Shape; 5] = [Shape::FewPhases, Shape::LongSilence, Shape::ManyPhases, Shape::Longest, Shape::Heaviest];

/// How bad the trouble of a scenario is.
#[derive(Clone, Copy)]
pub enum Severity {
    /// Several phases, none of which lasts long.
    Moderate,
    /// The heaviest phase, or the longest that fits.
    Worst,
}

/// Consecutive clients, counted from 0. After the last client comes the first.
#[derive(Clone, Copy)]
pub struct Group {
    pub first: usize,
    pub count: usize,
}

impl Group {
    pub fn only(client: usize) -> Self {
        Group { first: client, count: 1 }
    }
}

/// A number of requests per second, which arrive in batches of `at_once`.
#[derive(Clone, Copy)]
pub struct Rate {
    pub per_s: u64,
    pub at_once: u64,
}

/// Evenly spaced requests, for which the clients of a group take turns.
#[derive(Clone, Copy)]
pub struct SteadyStream {
    pub group: Group,
    pub per_s: u64,
    pub important: bool,
}

/// A phase of trouble: its length, its load, and whether the machine or the gate fails in it.
pub struct TroublePhase {
    pub for_ms: u64,
    pub per_s: u64,
    pub is_faulty: bool,
}

/// The part of a run's limits that is kept for later phases.
#[derive(Default)]
pub struct Reserve {
    pub time_ms: u64,
    pub requests: u64,
}

/// The code that the gate and the clients run, and the number of clients.
pub struct Nodes {
    pub gate: Role,
    pub clients: Role,
    pub count: usize,
}

/// A schedule that is written phase by phase.
pub struct LoadBuilder<'a> {
    /// The source of all choices.
    pub random: &'a mut Random,
    /// The schedule so far.
    schedule: Schedule,
    /// How many clients there are.
    pub clients: usize,
    /// The number of the client that suffers or causes most trouble, and that the gate must protect afterwards.
    pub victim: usize,
    /// When the current phase begins.
    pub now_ms: u64,
    /// How many more requests the contract allows.
    requests_left: u64,
    /// The shapes that the trouble may have. They take turns, so that every seed has them all.
    shapes: &'static [Shape],
    /// Which of the `shapes` has its turn in this run.
    turn: usize,
}

impl<'a> LoadBuilder<'a> {
    /// An empty schedule for these nodes.
    pub fn new(Draw { index, random }: &'a mut Draw, Nodes { gate, clients, count }: Nodes) -> Self {
        // The slowest gate gets the slowest links, so that its replies take as long as the contract allows. That is
        // 120 ms: 100 at the gate, and 10 each way.
        let is_slowest_gate = gate == Role::Unreliable { takes_ms: 100 };
        let choices_ms: &[(u32, u64)] = if is_slowest_gate { &[(1, 10)] } else { &[(2, 1), (1, 4), (2, 10)] };
        let latencies_ms: Vec<u64> = (0..count).map(|_| random.weighted(choices_ms)).collect();
        let mut schedule = empty_schedule(gate, clients, &latencies_ms);
        // The first schedules find most bugs, and their failures are easier to read with small ids. The steps shift
        // against the shapes every five runs, so that all combinations occur.
        schedule.setup.extra.id_step = if *index < 3 { 1 } else { ID_STEPS[(*index + *index / 5) as usize % 5] };
        let victim = random.random_range(0..count);
        // `released_runs.txt` gives moderate trouble the indices 0 to 2 of every five, and the worst trouble 3 and 4.
        // The lists in `limited_to` are ordered so that these turns select the same shapes as in `SHAPES`.
        let turn = *index as usize % SHAPES.len();
        LoadBuilder {
            random,
            schedule,
            clients: count,
            victim,
            now_ms: 0,
            requests_left: MAX_REQUESTS,
            shapes: &SHAPES,
            turn,
        }
    }

    /// Allows only trouble of this severity.
    pub fn limited_to(self, severity: Severity) -> Self {
        let shapes: &[Shape] = match severity {
            Severity::Moderate => &[Shape::FewPhases, Shape::LongSilence, Shape::ManyPhases],
            Severity::Worst => &[Shape::Heaviest, Shape::Longest],
        };
        LoadBuilder { shapes, ..self }
    }

    fn shape(&self) -> Shape {
        self.shapes[self.turn % self.shapes.len()]
    }

    /// The time that is left for more phases, in milliseconds. A run lasts at most 20 seconds.
    pub fn remaining_ms(&self) -> u64 {
        (MAX_RUN_MS - TAIL_MS).saturating_sub(self.now_ms)
    }

    /// The victim, all clients, or any others.
    pub fn random_group(&mut self) -> Group {
        let any = Group {
            first: self.random.random_range(0..self.clients),
            count: self.random.random_range(1..=self.clients),
        };
        let all = Group { first: 0, count: self.clients };
        self.random.weighted(&[(2, Group::only(self.victim)), (2, all), (1, any)])
    }

    /// Adds a stream that begins this long after the current phase, at the client with the number `first`.
    fn stream(&mut self, after_ms: u64, first: usize, stream: Stream) {
        let node = client(first % self.clients);
        let count = stream.per_s * stream.for_ms / 1_000;
        let stream = Stream { id_step: self.schedule.setup.extra.id_step, ..stream };
        let entry = Entry::Ask { node, ask: Ask::Stream(stream), at_ms: self.now_ms + after_ms };
        self.schedule.entries.extend((count > 0).then_some(entry));
        self.requests_left -= count;
    }

    /// A whole phase with one stream to all clients, of ordinary or of important requests.
    pub fn load_for_ms(&mut self, Rate { per_s, at_once }: Rate, for_ms: u64) {
        let important = self.random.random();
        self.stream(0, 0, Stream { at_once, ..Stream::even(self.clients, per_s, for_ms, important) });
        self.now_ms += for_ms;
    }

    /// A whole phase in which only the victim has requests.
    pub fn victim_load_for_ms(&mut self, per_s: u64, for_ms: u64) {
        self.stream(0, self.victim, Stream { clients: 1, per_s, at_once: 1, for_ms, important: false, id_step: 1 });
        self.now_ms += for_ms;
    }

    /// Makes the machine or the gate fail when the current phase begins.
    pub fn inject_fault(&mut self, input: Input) {
        self.inject_fault_after(0, input);
    }

    /// Gives the machine or the gate some trouble, this long after the current phase begins.
    pub fn inject_fault_after(&mut self, after_ms: u64, input: Input) {
        let node = if matches!(input, Input::Slow { .. }) { machine() } else { gate() };
        self.schedule.entries.push(Entry::Ask { node, ask: Ask::Once(input), at_ms: self.now_ms + after_ms });
    }

    /// Sometimes lets time pass without requests, but leaves room for `spare_ms` more.
    pub fn maybe_pause_leaving_ms(&mut self, spare_ms: u64) {
        let pause_ms = self.random.weighted(&[(5, 0), (1, 300), (1, 2_000), (1, ALL_REMAINING_MS)]);
        self.now_ms += pause_ms.min(self.remaining_ms().saturating_sub(spare_ms));
    }

    /// A phase of light load: up to five streams, each with one request in 100 ms.
    pub fn light_load_for_ms(&mut self, for_ms: u64) {
        let apart_ms = self.random.weighted(&[(3, 0), (1, 1), (1, 7), (1, 20)]);
        let Group { first, count: clients } = self.random_group();
        let important_probability = self.random.pick(&[0.0, 0.5, 0.8, 1.0]);
        for nth in 0..self.random.weighted(&[(1, 1), (4, 5)]) {
            let stream = Stream::even(clients, 10, for_ms, self.random.random_bool(important_probability));
            self.stream(nth as u64 * apart_ms, first + nth % clients, stream);
        }
        // The fifth stream begins and ends this much later than the first.
        self.now_ms += for_ms + 4 * apart_ms;
    }

    /// A phase of trouble, whose load is randomly divided into streams.
    pub fn random_phase(&mut self, TroublePhase { for_ms, per_s, is_faulty }: TroublePhase) {
        let shape = self.shape();
        let per_s = per_s.min(self.requests_left * 1_000 / for_ms);
        let many = MAX_CLIENTS as u64;
        let streams = self.random.weighted(&[(2, 1), (1, 2), (1, if shape == Shape::Heaviest { 1 } else { many })]);
        let streams =
            if shape == Shape::Longest && self.clients == MAX_CLIENTS { many } else { streams }.min(per_s.max(1));
        let is_one_per_client = streams > 2;
        // The contract allows 50 requests in any 100 ms, for all streams together.
        let max_at_once = MAX_PER_S / 10 / streams;
        let at_once = self.random.weighted(&[(2, 1), (1, 5), (1, max_at_once)]);
        // The margins keep the load within its limit where two phases meet.
        let margin_ms = if at_once > 1 || is_one_per_client { MAX_MARGIN_MS } else { 20 };
        for nth in 0..streams as usize {
            // Many clients meet the trouble one after another, so it ends in a different state for each.
            let late_ms = if is_one_per_client { self.random.random_range(0..for_ms.min(8_000) / 2) } else { 0 };
            let group = if is_one_per_client { Group::only(nth) } else { self.random_group() };
            let Group { first, count: clients } =
                if shape == Shape::Heaviest && nth == 0 { Group::only(self.victim) } else { group };
            let per_s = per_s / streams;
            let for_ms = for_ms - late_ms;
            let important = self.random.random();
            let stream = Stream { at_once, ..Stream::even(clients, per_s, for_ms, important) };
            self.stream(margin_ms + late_ms, first, stream);
        }
        let for_ms = for_ms + 2 * margin_ms;
        let fault = self.random_fault(for_ms);
        if is_faulty {
            self.inject_fault(fault);
        }
        self.now_ms += for_ms;
    }

    /// An outage if the gate is the unreliable one, and otherwise a slow or stalled machine.
    fn random_fault(&mut self, for_ms: u64) -> Input {
        const UNIFORM_FAILURES_PROBABILITY: f64 = 0.6;
        let failure = Failure::any(self.random);
        let how = self.random.random_bool(UNIFORM_FAILURES_PROBABILITY).then_some(failure);
        let failed_percent = self.random.weighted(&[(1, 20), (1, 60), (3, 100)]);
        let speed = self.random.weighted(&[(3, STALLED), (1, HALF_SPEED)]);
        match self.schedule.setup.extra.gate {
            Role::Unreliable { .. } => Input::Outage { how, percent: failed_percent, for_ms },
            _ => Input::Slow { percent: speed, for_ms },
        }
    }

    /// Random trouble that leaves room for this much time and this many requests.
    pub fn trouble(&mut self, reserve: Reserve) {
        self.requests_left -= reserve.requests;
        let shape = self.shape();
        let remaining_ms = |builder: &Self| builder.remaining_ms().saturating_sub(reserve.time_ms + 2 * MAX_MARGIN_MS);
        let phases = match shape {
            Shape::FewPhases => 4,
            Shape::LongSilence => 2,
            Shape::ManyPhases => 32,
            Shape::Longest | Shape::Heaviest => 1,
        };
        for nth in 1..=phases {
            let is_last = nth == phases;
            let available_ms = remaining_ms(self);
            let phase = self.draw_phase(is_last, available_ms);
            if available_ms >= MIN_PHASE_MS {
                self.random_phase(TroublePhase { for_ms: phase.for_ms.clamp(MIN_PHASE_MS, available_ms), ..phase });
            }
            // Both kinds of pauses leave time for the phases that follow.
            let may_pause = shape == Shape::FewPhases && !is_last;
            self.maybe_pause_leaving_ms(if may_pause { reserve.time_ms + 6_000 } else { ALL_REMAINING_MS });
            if shape == Shape::LongSilence && !is_last {
                self.now_ms += remaining_ms(self).saturating_sub(600);
            }
        }
        self.requests_left += reserve.requests;
    }

    /// A phase that suits the shape of this run's trouble. The lists of lengths and loads are just a spread.
    fn draw_phase(&mut self, is_last: bool, available_ms: u64) -> TroublePhase {
        let shape = self.shape();
        let random = &mut *self.random;
        let is_faulty = is_last || random.random_bool(0.6);
        let jitter_ms = random.random_range(0..100);
        let phase = match shape {
            Shape::FewPhases => TroublePhase {
                for_ms: random.pick(&[100, 600, 1_500, 3_000]),
                per_s: random.pick(&[5, 50, 120, 200]),
                is_faulty,
            },
            Shape::LongSilence => TroublePhase {
                for_ms: random.pick(&[100, 500]),
                per_s: random.pick(&[250, MAX_PER_S]),
                is_faulty: true,
            },
            Shape::ManyPhases => TroublePhase {
                for_ms: random.weighted(&[(2, 100), (1, 200)]),
                per_s: random.pick(&[20, 50, 120, MAX_PER_S]),
                is_faulty,
            },
            Shape::Longest => TroublePhase {
                for_ms: available_ms,
                per_s: random.pick(&[2, 5]) * self.clients as u64,
                is_faulty: true,
            },
            Shape::Heaviest => TroublePhase {
                for_ms: self.requests_left * 1_000 / MAX_PER_S,
                per_s: MAX_PER_S,
                is_faulty: random.random_bool(0.7),
            },
        };
        TroublePhase { for_ms: phase.for_ms + jitter_ms, ..phase }
    }

    /// Ends with steady load at this speed of the machine, either after trouble or for as long as a run allows.
    pub fn finish_with_steady_load(mut self, streams: &[SteadyStream], percent: u64) -> Schedule {
        let per_s = streams.iter().map(|stream| stream.per_s).sum::<u64>();
        let mut for_ms = MIN_STEADY_MS;
        if self.shape() == Shape::FewPhases && self.random.random() {
            for_ms = self.remaining_ms().min(self.requests_left * 1_000 / per_s);
        } else {
            self.trouble(Reserve { time_ms: for_ms, requests: per_s * for_ms / 1_000 });
            self.maybe_pause_leaving_ms(for_ms);
        }
        self.finish_with_steady_load_for(for_ms, streams, percent)
    }

    /// Ends with steady load that begins at once.
    pub fn finish_with_steady_load_for(mut self, for_ms: u64, streams: &[SteadyStream], percent: u64) -> Schedule {
        for &SteadyStream { group, per_s, important } in streams.iter().filter(|stream| stream.per_s > 0) {
            let after_ms = self.random.random_range(0..(1_000 / per_s).min(100));
            self.stream(after_ms, group.first, Stream::even(group.count, per_s, for_ms, important));
        }
        if percent < FULL_SPEED {
            self.inject_fault(Input::Slow { percent, for_ms: for_ms + PATIENCE_MS });
        }
        let from_ms = self.now_ms + WARM_UP_MS;
        self.now_ms += for_ms;
        self.finish_measuring_from(from_ms)
    }

    /// Ends with random trouble, as much as a run allows.
    pub fn finish_with_trouble(mut self) -> Schedule {
        self.trouble(Reserve::default());
        self.finish()
    }

    /// Ends a run that is measured from its start.
    pub fn finish(self) -> Schedule {
        self.finish_measuring_from(0)
    }

    /// Ends the run once the last requests are over. Rates and response times are measured only from this time on.
    pub fn finish_measuring_from(mut self, from_ms: u64) -> Schedule {
        let setup = &mut self.schedule.setup;
        let end_ms = self.now_ms + TAIL_MS;
        setup.extra.judged = Span::new(from_ms, self.now_ms);
        setup.heal_ms = end_ms;
        setup.end_ms = end_ms;
        self.schedule
    }
}
