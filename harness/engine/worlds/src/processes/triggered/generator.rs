//! The scenarios `near_timeouts`, `recovery` and `stale_messages`.
//!
//! Each run begins with a schedule that the exercise has generated for one of its promises. Most add triggers. All
//! faults end by the run's `heal_ms`, and the run goes on until the nodes must have recovered.

use std::sync::Arc;

use rand::RngExt;
use sim::{Fault, Pick, Random, When};

use super::triggers::{self, DrawnTriggers, TriggerBounds};
use crate::processes::aimed::{Act, Aimed, Loss};
use crate::processes::extremes::{Allowed, Bounds, Faults, TRIES, requests};
use crate::processes::schedule::{Entry, Run};
use crate::processes::workload::{Schedule, Workload};
use crate::promise::scenario::{Draw, Scenario, Sources};
use crate::promise::trigger_world::{EntryOrTrigger, with_triggers};

/// The schedules that the runs with triggered faults begin with.
pub enum Schedules<X: Workload> {
    /// Those of the promise itself. That suits a rule that needs certain requests after the last fault.
    Own,
    /// Those of any promise. Each is made to go on for this many milliseconds after its last fault and its last
    /// request, so that every deadline of the rule has passed.
    Any(fn(&Run<X::Extra>) -> u64),
}

/// A schedule with triggers.
pub(super) type TriggeredSchedule<X> =
    explore::Schedule<Run<<X as Workload>::Extra>, EntryOrTrigger<Entry<<X as Workload>::Ask>>>;

/// A scenario whose schedules may have triggers among their entries.
pub type TriggeredScenario<X> = Scenario<Run<<X as Workload>::Extra>, EntryOrTrigger<Entry<<X as Workload>::Ask>>>;

/// The function with which such a scenario draws a schedule.
pub type Generator<X> = fn(&ScheduleGenerator<X>, &mut Draw) -> TriggeredSchedule<X>;

/// The names of the three scenarios.
pub const NAMES: [&str; 3] = ["near_timeouts", "recovery", "stale_messages"];
/// The names of the three scenarios if a promise also has them in an earlier stage.
pub const EARLY_NAMES: [&str; 3] = ["early_near_timeouts", "early_recovery", "early_stale_messages"];

/// The scenarios that the allowed faults make possible. Together they have about this many runs.
pub fn scenarios<X: Workload>(
    generator: ScheduleGenerator<X>,
    runs: u64,
    [near_timeouts, recovery, stale_messages]: [&'static str; 3],
) -> Vec<TriggeredScenario<X>> {
    let has_other_promises = matches!(generator.schedules, Schedules::Any(_));
    let near_timeouts_share = 2;
    let recovery_share = if has_other_promises { 1 } else { 0 };
    let stale_messages_share = if generator.allowed.duplication { 2 } else { 0 };
    let all: [(_, _, Generator<X>); 3] = [
        (near_timeouts, near_timeouts_share, ScheduleGenerator::near_timeouts),
        (recovery, recovery_share, ScheduleGenerator::recovery),
        (stale_messages, stale_messages_share, ScheduleGenerator::stale_messages),
    ];
    let generator = Arc::new(generator);
    let shares = all.iter().map(|(_, share, _)| share).sum::<u64>();
    let scenario = |(name, share, generate): (_, u64, Generator<X>)| {
        let generator = generator.clone();
        let runs = (runs * share).div_ceil(shares);
        Scenario::new(generator.promise, name, runs, move |draw, _| generate(&generator, draw))
    };
    all.into_iter().filter(|(_, share, _)| *share > 0).map(scenario).collect()
}

/// The requests whose messages the triggers of a run wait for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum AimAt {
    AnyRequest,
    /// One request is chosen, and those between it and the end of the faults are removed. A later request would often
    /// repair the damage that a fault has done.
    LastRequest,
}

/// Draws the runs of one promise.
pub struct ScheduleGenerator<X: Workload> {
    /// The name of the promise.
    pub promise: &'static str,
    /// The faults under which it holds.
    pub allowed: Allowed<X>,
    /// Whether a run begins with a schedule of this promise, or of any.
    pub schedules: Schedules<X>,
    /// Draws the schedules that a run begins with.
    pub sources: Sources<Run<X::Extra>, Entry<X::Ask>>,
}

impl<X: Workload> ScheduleGenerator<X> {
    /// An old message arrives in place of a new one. This finds code that takes the reply to an earlier request, term
    /// or incarnation for a current one. Every other run keeps the faults of its schedule, which cause new terms and
    /// views. The others have restarts.
    pub fn stale_messages(&self, draw: &mut Draw) -> TriggeredSchedule<X> {
        // The periods 2 and 3 are coprime, so any six runs in a row have all combinations of the two choices.
        let keeps_faults = draw.index.is_multiple_of(2);
        let aim = if draw.index.is_multiple_of(3) { AimAt::LastRequest } else { AimAt::AnyRequest };
        let mut schedule = self.any_schedule(&mut draw.random);
        schedule.entries.retain(|entry| keeps_faults && !is_inside_a_handler(entry) || requests(entry) > 0);
        let trigger_bounds = self.trigger_bounds(&mut schedule, aim, &mut draw.random);
        self.add_triggers(schedule, triggers::stale(&trigger_bounds, keeps_faults, &mut draw.random))
    }

    /// Faults begin with a message, and last about as long as a timeout. This finds races between a timer and the
    /// message that it waits for.
    pub fn near_timeouts(&self, draw: &mut Draw) -> TriggeredSchedule<X> {
        let aim = draw.case(&[AimAt::LastRequest, AimAt::AnyRequest]);
        let mut schedule = self.any_schedule(&mut draw.random);
        schedule.entries.retain(|entry| requests(entry) > 0);
        let trigger_bounds = self.trigger_bounds(&mut schedule, aim, &mut draw.random);
        self.add_triggers(schedule, triggers::near_timeouts(&trigger_bounds, &mut draw.random))
    }

    /// The limits for the triggers of a schedule, and the times of the requests that they aim at. With
    /// [`AimAt::LastRequest`], it also removes from the schedule the requests between the chosen one and `heal_ms`.
    pub(super) fn trigger_bounds(&self, schedule: &mut Schedule<X>, aim: AimAt, random: &mut Random) -> TriggerBounds {
        let heal_ms = schedule.setup.heal_ms;
        let busy_ms =
            |entry: &Entry<_>| request_times_ms(entry).map(|(first_ms, _)| first_ms).filter(|ms| *ms < heal_ms);
        let mut requests_ms: Vec<u64> = schedule.entries.iter().filter_map(busy_ms).collect();
        if aim == AimAt::LastRequest && !requests_ms.is_empty() {
            let last_ms = random.pick(&requests_ms);
            schedule.entries.retain(|entry| busy_ms(entry).is_none_or(|at_ms| at_ms <= last_ms));
            requests_ms = vec![last_ms];
        }
        TriggerBounds { bounds: self.allowed.bounds(&schedule.setup), requests_ms }
    }

    /// A schedule of any promise goes on after its faults. This finds code that stays safe under them, but gets stuck.
    fn recovery(&self, draw: &mut Draw) -> TriggeredSchedule<X> {
        with_triggers(self.draw_admitted(&mut draw.random, |random| self.of_any_promise(random)), Vec::new())
    }

    /// The schedule with these triggers, and with time for them.
    pub(super) fn add_triggers(
        &self,
        schedule: Schedule<X>,
        DrawnTriggers { all, over_ms }: DrawnTriggers,
    ) -> TriggeredSchedule<X> {
        with_triggers(self.allowed.with_faults(schedule, Faults { all: Vec::new(), over_ms }), all)
    }

    /// A schedule of the promise itself or, as often, of any promise. Most have few nodes: they cost less, and no third
    /// node repairs what two have got wrong.
    pub(super) fn any_schedule(&self, random: &mut Random) -> Schedule<X> {
        self.candidates(random).into_iter().min_by_key(|schedule| schedule.setup.nodes).expect("there is at least one")
    }

    /// A few schedules, all of the promise itself or all of any promise.
    pub(super) fn candidates(&self, random: &mut Random) -> Vec<Schedule<X>> {
        let is_own = matches!(self.schedules, Schedules::Own) || random.random_bool(0.5);
        let draw =
            |random: &mut Random| if is_own { Some((self.sources.own)(random)) } else { self.of_any_promise(random) };
        // Callers take the smallest or the largest cluster. More candidates make that bias stronger, and a single one
        // gives every size a chance.
        let count = random.pick(&[1, 3, 5]);
        (0..count).map(|_| self.draw_admitted(random, draw)).collect()
    }

    /// Draws schedules until one is small, and has time for faults.
    fn draw_admitted(&self, random: &mut Random, draw: impl Fn(&mut Random) -> Option<Schedule<X>>) -> Schedule<X> {
        let mut drawn = (0..TRIES).filter_map(|_| draw(random)).map(|schedule| self.extended(schedule));
        let found = drawn.find(|schedule| self.allowed.admits(schedule));
        found.unwrap_or_else(|| panic!("no schedule for `{}` is small, and has time for faults", self.promise))
    }

    /// A schedule of any promise. It keeps those of its faults that are sure to be over by `heal_ms`.
    fn of_any_promise(&self, random: &mut Random) -> Option<Schedule<X>> {
        let mut schedule = Some((self.sources.any)(random)).filter(|schedule| self.allowed.admits(schedule))?;
        let bounds = self.allowed.bounds(&schedule.setup);
        schedule.entries.retain(|entry| is_over_in_time(entry, &bounds));
        Some(schedule)
    }

    /// The schedule, going on until the nodes must have recovered.
    fn extended(&self, mut schedule: Schedule<X>) -> Schedule<X> {
        if let Schedules::Any(recovery_ms) = self.schedules {
            let requests_ms = schedule.entries.iter().filter_map(request_times_ms).map(|(_, last_ms)| last_ms);
            let last_ms = requests_ms.fold(schedule.setup.heal_ms, u64::max);
            schedule.setup.end_ms = schedule.setup.end_ms.max(last_ms + recovery_ms(&schedule.setup));
        }
        schedule
    }
}

/// When the first and the last request of an entry are due.
pub(super) fn request_times_ms<A>(entry: &Entry<A>) -> Option<(u64, u64)> {
    match *entry {
        Entry::Ask { at_ms, .. } => Some((at_ms, at_ms)),
        Entry::Aimed(Aimed { at_ms, act: Act::Ask { times, every_ms, .. }, .. }) => {
            Some((at_ms, at_ms + times.saturating_sub(1) * every_ms))
        }
        Entry::Aimed(_) | Entry::Fault(_) => None,
    }
}

/// Whether an entry crashes a node between two effects of a handler. A rule that is declared
/// invariant (`exercise::table::Check::invariant`) need only hold under the faults that a person can cause in the
/// playground, and this is not one of them.
pub fn is_inside_a_handler<A>(entry: &Entry<A>) -> bool {
    matches!(entry, Entry::Fault(Fault::Crash { when, .. }) if !matches!(when, When::At(_) | When::Every(..)))
}

/// Whether nothing is left of an entry when the faults end: no open request, delayed message, dead node or wrong clock.
pub fn is_over_in_time<A>(entry: &Entry<A>, bounds: &Bounds) -> bool {
    let fault = match entry {
        // An aimed request is given up when the faults end.
        Entry::Aimed(Aimed { act: Act::Lose { loss: Loss::Behind(_), .. } | Act::Ask { .. }, .. }) => return false,
        Entry::Ask { .. } | Entry::Aimed(_) => return true,
        Entry::Fault(fault) => fault,
    };
    match fault {
        Fault::Lose { .. }
        | Fault::Lossy { .. }
        | Fault::Duplicating { .. }
        | Fault::Partition { .. }
        | Fault::OneWay { .. }
        | Fault::Flapping { .. }
        | Fault::Pause { .. }
        | Fault::Stutter { .. } => true,
        Fault::Crash { back_after_ms, .. } => back_after_ms.is_some(),
        Fault::SlowLink { by_ms, span, .. } | Fault::Jittery { up_to_ms: by_ms, span } => {
            span.until_ms + by_ms + bounds.transit_ms <= bounds.busy_until_ms
        }
        _ => false,
    }
}
