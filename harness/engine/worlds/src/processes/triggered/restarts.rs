//! The scenarios in which nodes restart: one after another, or just after a late duplicate.
//!
//! In a rolling restart, each node has one *turn*, and the turns are as far apart as the period of one of the nodes'
//! own timers. That period is known only during the run, so the restarts are triggers.

use std::collections::BTreeSet;
use std::sync::Arc;

use rand::RngExt;
use sim::{Fault, Pick, Random, Span};

use super::generator::{AimAt, Generator, ScheduleGenerator, TriggeredScenario, TriggeredSchedule, request_times_ms};
use super::triggers::{self, Direction, DrawnTriggers, Turns};
use crate::processes::extremes::requests;
use crate::processes::workload::{Schedule, Workload};
use crate::promise::scenario::{Draw, Scenario};

/// `restarts_in_turn`, and `duplicate_then_crash` if late duplicates are allowed. Each has this many runs.
///
/// # Panics
///
/// If no crash is allowed.
pub fn restarts<X: Workload>(generator: ScheduleGenerator<X>, runs: u64) -> Vec<TriggeredScenario<X>> {
    assert!(generator.allowed.crashes > 0, "`{}` allows no crash, so it can have no restarts", generator.promise);
    let mut all: Vec<(_, Generator<X>)> = vec![("restarts_in_turn", ScheduleGenerator::restarts_in_turn)];
    if generator.allowed.duplication && generator.allowed.delay_ms > 0 {
        all.push(("duplicate_then_crash", ScheduleGenerator::duplicate_then_crash));
    }
    let generator = Arc::new(generator);
    let scenario = |(name, generate): (_, Generator<X>)| {
        let generator = generator.clone();
        Scenario::new(generator.promise, name, runs, move |draw, _| generate(&generator, draw))
    };
    all.into_iter().map(scenario).collect()
}

/// `late_duplicates`, with this many runs. They begin with a schedule that `start` draws, or else with a usual one.
///
/// # Panics
///
/// If no crash or no late duplicate is allowed.
pub fn late_duplicates<X: Workload>(
    generator: ScheduleGenerator<X>,
    runs: u64,
    start: Option<fn(&mut Draw) -> Schedule<X>>,
) -> TriggeredScenario<X> {
    let ScheduleGenerator { promise, ref allowed, .. } = generator;
    assert!(
        allowed.crashes > 0 && allowed.duplication && allowed.delay_ms > 0,
        "`{promise}` must allow crashes and late duplicates to have `late_duplicates`"
    );
    Scenario::new(promise, "late_duplicates", runs, move |draw, _| match start {
        Some(start) => generator.late_duplicates_in(start(draw), draw),
        None => generator.late_duplicates(draw),
    })
}

/// `many_in_turn`, in the runs that `start` draws.
pub fn in_turn<X: Workload>(
    generator: ScheduleGenerator<X>,
    runs: u64,
    start: fn(&mut Draw) -> Schedule<X>,
) -> TriggeredScenario<X> {
    Scenario::new(generator.promise, "many_in_turn", runs, move |draw, _| generator.many_in_turn(start(draw), draw))
}

/// When the requests begin that come before the end of the faults, in milliseconds. Without any, it is the start.
pub(super) fn busy_times_ms<X: Workload>(schedule: &Schedule<X>) -> Vec<u64> {
    let times_ms = schedule.entries.iter().filter_map(request_times_ms).map(|(first_ms, _)| first_ms);
    let mut times_ms: Vec<u64> = times_ms.filter(|at_ms| *at_ms < schedule.setup.heal_ms).collect();
    times_ms.sort_unstable();
    if times_ms.is_empty() { vec![0] } else { times_ms }
}

impl<X: Workload> ScheduleGenerator<X> {
    /// A rolling restart. It finds code that relies on some node keeping in memory what the others have lost.
    ///
    /// The turns begin at a request, or at any time. In every third run, all messages are lost from then on.
    pub fn restarts_in_turn(&self, draw: &mut Draw) -> TriggeredSchedule<X> {
        let direction = draw.case(&Direction::BOTH);
        // Directions alternate, so a period of three gives the loss to both. Which run of the three has it is
        // arbitrary.
        let loses_messages = draw.index % 3 == 2;
        let random = &mut draw.random;
        let largest = self.candidates(random).into_iter().max_by_key(|schedule| schedule.setup.nodes);
        let mut schedule = largest.expect("there is at least one");
        schedule.entries.retain(|entry| requests(entry) > 0);
        let request_ms = random.pick(&busy_times_ms::<X>(&schedule));
        let any_ms = random.random_range(0..schedule.setup.heal_ms);
        let from_ms = if request_ms > 0 && random.random_bool(0.75) { request_ms } else { any_ms };
        let turns = Turns { from_ms, direction, timer: random.random() };
        self.with_turns(schedule, turns, loses_messages.then_some(from_ms), random)
    }

    /// A rolling restart of a large cluster. It finds code that meets its deadline only while all timers are in step.
    ///
    /// The turns begin after the first request has set its timers. Messages are lost until the last node is back, so
    /// the request has to spread among nodes whose timers are shifted against each other.
    pub fn many_in_turn(&self, schedule: Schedule<X>, draw: &mut Draw) -> TriggeredSchedule<X> {
        let direction = draw.case(&Direction::BOTH);
        // Each timer is tried in both directions.
        let timer = (draw.index / 2) as u8;
        let request_ms = busy_times_ms::<X>(&schedule)[0];
        let turns = Turns { from_ms: request_ms + 1, direction, timer };
        self.with_turns(schedule, turns, Some(request_ms), &mut draw.random)
    }

    /// The schedule with these turns. If that is allowed, all messages are lost from `loss_ms` until the turns are
    /// over.
    fn with_turns(
        &self,
        mut schedule: Schedule<X>,
        turns: Turns,
        loss_ms: Option<u64>,
        random: &mut Random,
    ) -> TriggeredSchedule<X> {
        let bounds = self.allowed.bounds(&schedule.setup);
        let drawn = triggers::in_turn(&bounds, turns, random);
        let until_ms = drawn.over_ms - bounds.transit_ms;
        // As with triggers, the loss begins at 1 ms at the earliest, after the messages that nodes send at their first
        // boot.
        let loss_ms = loss_ms.map(|from_ms| from_ms.max(bounds.from_ms).max(1));
        if let Some(from_ms) = loss_ms.filter(|from_ms| bounds.loss && *from_ms < until_ms) {
            schedule.entries.push(Fault::Lossy { percent: 100, span: Span::new(from_ms, until_ms) }.into());
        }
        self.add_triggers(schedule, drawn)
    }

    /// A message arrives again much later, and then its receiver crashes. This finds code that lets an old message
    /// overwrite newer state on its disk.
    pub fn duplicate_then_crash(&self, draw: &mut Draw) -> TriggeredSchedule<X> {
        let mut schedule = self.any_schedule(&mut draw.random);
        let drawn = self.duplicates_then_crashes(&mut schedule, &mut draw.random);
        self.add_triggers(schedule, drawn)
    }

    /// Late duplicates in a schedule with requests at many different times. Some variants are sent only for some
    /// requests, and of the messages that reach a node at once, only one fires a trigger.
    pub fn late_duplicates(&self, draw: &mut Draw) -> TriggeredSchedule<X> {
        self.late_duplicates_in(self.busiest(&mut draw.random), draw)
    }

    /// Of a few schedules, the one that has requests at the most different times.
    pub(super) fn busiest(&self, random: &mut Random) -> Schedule<X> {
        let distinct_times = |schedule: &Schedule<X>| BTreeSet::from_iter(busy_times_ms::<X>(schedule)).len();
        self.candidates(random).into_iter().max_by_key(distinct_times).expect("there is at least one")
    }

    /// Many messages of one variant arrive again, each followed by a crash. So their damage adds up, and the copy of a
    /// later step can't repair it. The variants take turns.
    fn late_duplicates_in(&self, mut schedule: Schedule<X>, draw: &mut Draw) -> TriggeredSchedule<X> {
        let mut drawn = self.duplicates_then_crashes(&mut schedule, &mut draw.random);
        drawn.aim_at_variant_of_run(draw.index);
        self.add_triggers(schedule, drawn)
    }

    /// Removes the faults of the schedule, and draws triggers for it that each duplicate a message and crash its
    /// receiver.
    fn duplicates_then_crashes(&self, schedule: &mut Schedule<X>, random: &mut Random) -> DrawnTriggers {
        schedule.entries.retain(|entry| requests(entry) > 0);
        let run = &schedule.setup;
        let longer_us = run.longer_us.iter().map(|(.., by_us)| *by_us).max().unwrap_or(0);
        let latency_ms = (run.latency_us.1 + longer_us).div_ceil(1_000);
        // A copy is stale only if later requests have come, so none of them is left out.
        let trigger_bounds = self.trigger_bounds(schedule, AimAt::AnyRequest, random);
        triggers::duplicates_then_crashes(&trigger_bounds, latency_ms, random)
    }
}
