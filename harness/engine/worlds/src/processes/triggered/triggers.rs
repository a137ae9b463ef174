//! Draws the triggers of the [shared scenarios](super). Nothing here depends on a protocol, so it is compiled once.
//!
//! Each trigger waits for a message of one *variant* of the learner's message enum, and then hits its sender or its
//! receiver. The generator does not know that enum. So a run has many triggers, most of which never fire, and shrinking
//! removes those.
//!
//! Only [`Bounds`] comes from the contract. The other ranges, and the `(weight, value)` pairs, are heuristics on which
//! the runs of released replay tokens depend. A *stale* message is the copy of an old one, which arrives in place of a
//! new one.

use std::ops::RangeInclusive;

use rand::RngExt;
use sim::trigger::{Action, Difference, End, Length, MESSAGE_VARIANTS, Stale, Trigger};
use sim::{NodeId, Pick, Random, Span};

use crate::processes::extremes::{Bounds, any_length};

/// A trigger fires only once. So each of the first `USUAL_VARIANTS` variants gets this many triggers for each kind of
/// stale message, and the other variants get one.
const STALE_REPETITIONS: usize = 4;

/// Few designs have more variants of messages than this.
const USUAL_VARIANTS: u8 = 8;

/// How many triggers a run of `near_timeouts` has.
const MIN_TRIGGERS: u64 = 4;
const MAX_TRIGGERS: u64 = 16;

/// Each run draws a limit for the lengths of its faults, from the first of these to the second, in milliseconds.
const MIN_LIMIT_MS: u64 = 1_000;
const MAX_LIMIT_MS: u64 = 6_000;

/// A rolling restart gets `MAX_PERIOD_MS` for each node, and at least `MIN_TURNS_MS` in all.
const MAX_PERIOD_MS: u64 = 1_000;
const MIN_TURNS_MS: u64 = 4_000;

/// The round numbers that timeouts tend to be, in milliseconds.
const ROUND_MS: [u64; 14] = [100, 150, 200, 250, 300, 400, 500, 750, 1_000, 1_500, 2_000, 3_000, 4_000, 5_000];

/// A fault near a round number ends a little before that timeout, or just after it.
const NEAR_ROUND_PER_MILLE: RangeInclusive<u64> = 900..=1_030;

/// The longest downtime in a run with stale messages, and in the scenarios with restarts.
const MAX_RESTART_MS: u64 = 64;
const MAX_QUICK_RESTART_MS: u64 = 32;

/// The range of a short loss of messages that follows a stale message.
const MIN_LOSS_MS: u64 = 8;
const SHORT_LOSS_MS: u64 = 128;

/// The field in which a stale message differs from the new one, as pairs of a weight and a position. Positions count
/// from 1. The first fields are usually a term, a view or the id of a request.
const EARLY_FIELDS: [(u32, u8); 2] = [(2, 1), (1, 2)];
const LATER_FIELDS: [(u32, u8); 4] = [(1, 2), (2, 3), (1, 4), (1, 5)];

/// The limits for the triggers of a run, and the times that they aim at.
pub(super) struct TriggerBounds {
    pub bounds: Bounds,
    /// Times at which a request sets off messages, in milliseconds.
    pub requests_ms: Vec<u64>,
}

/// The triggers of a run.
pub(super) struct DrawnTriggers {
    pub all: Vec<Trigger>,
    /// When their faults have ended, and the messages have arrived, in milliseconds.
    pub over_ms: u64,
}

impl DrawnTriggers {
    /// Makes the triggers wait for one of the usual variants, which take turns by the index of the run. The rare
    /// variants have no runs of their own: each gets every fourth trigger in the run of a usual one.
    pub fn aim_at_variant_of_run(&mut self, index: u64) {
        let usual = (index % u64::from(USUAL_VARIANTS)) as u8;
        let rare = Some(usual + USUAL_VARIANTS).filter(|rare| *rare < MESSAGE_VARIANTS);
        let variants = [usual, usual, usual, rare.unwrap_or(usual)];
        for (trigger, variant) in self.all.iter_mut().zip(variants.into_iter().cycle()) {
            trigger.variant = variant;
        }
    }
}

/// The ways to choose the length of a fault.
#[derive(Clone, Copy)]
enum LengthKind {
    /// About as long as a timer that the node has set.
    NearTimer,
    /// For a timeout that a node reads from its clock, and that no timer reveals.
    NearRoundNumber,
    /// Longer than most timeouts.
    Longest,
    Any,
}

/// The time by which the faults of all triggers have ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FaultsEnd {
    /// The schedule's own `heal_ms`.
    AsScheduled,
    /// Later than that by the length of the longest fault.
    Postponed,
}

/// The triggers of a run while they are drawn.
struct TriggersBuilder<'a> {
    bounds: &'a Bounds,
    requests_ms: &'a [u64],
    random: &'a mut Random,
    /// The longest fault.
    longest_ms: u64,
    /// When the last fault is over. Messages arrive within [`Bounds::transit_ms`] after that.
    until_ms: u64,
    /// How many triggers crash a node.
    crashes: u64,
    triggers: Vec<Trigger>,
}

impl<'a> TriggersBuilder<'a> {
    fn new(
        TriggerBounds { bounds, requests_ms }: &'a TriggerBounds,
        faults_end: FaultsEnd,
        random: &'a mut Random,
    ) -> Self {
        let longest_ms = any_length(random, MIN_LIMIT_MS, MAX_LIMIT_MS);
        let heal_ms = bounds.busy_until_ms + if faults_end == FaultsEnd::Postponed { longest_ms } else { 0 };
        let until_ms = heal_ms.min(bounds.until_ms).saturating_sub(bounds.transit_ms);
        TriggersBuilder { bounds, requests_ms, random, longest_ms, until_ms, crashes: 0, triggers: Vec::new() }
    }

    fn finish(self) -> DrawnTriggers {
        DrawnTriggers {
            all: self.triggers,
            over_ms: (self.until_ms + self.bounds.transit_ms).min(self.bounds.until_ms),
        }
    }

    /// A trigger that hits the sender of some message, or its receiver. Most designs have few variants of messages.
    fn trigger(&mut self, action: Action, end: End, length: Length) -> Trigger {
        let Bounds { from_ms, busy_until_ms, .. } = *self.bounds;
        let any_ms = self.random.random_range(from_ms..busy_until_ms);
        let request_ms = if self.requests_ms.is_empty() { any_ms } else { self.random.pick(self.requests_ms) };
        let start_ms = self.random.weighted(&[(1, from_ms), (2, any_ms), (5, request_ms)]);
        // No trigger fires at 0 ms. A rule may assume that no message has crossed a partition that begins then, but
        // other messages may have been sent before the trigger's.
        let span = Span::new(start_ms.max(from_ms).max(1), self.until_ms);
        let variants = self.random.pick(&[2, 4, 6, USUAL_VARIANTS, MESSAGE_VARIANTS]);
        let variant = self.random.random_range(0..variants);
        // Any earlier crash trigger may hit this node too, so all of them count against its limit.
        let may_be_hit = |node: &usize| action != Action::Crash || self.bounds.crashes[*node] > self.crashes;
        let targets = (0..self.bounds.crashes.len()).filter(may_be_hit).map(NodeId::new).collect();
        Trigger { span, variant, targets, end, action, length, stale: None }
    }

    /// The length of a fault, up to `max_ms`.
    fn length(&mut self, max_ms: u64) -> Length {
        let max_ms = max_ms.min(self.longest_ms);
        let round_ms = &ROUND_MS[..ROUND_MS.partition_point(|round_ms| *round_ms <= max_ms)];
        let kinds = [
            (2, LengthKind::NearTimer),
            (2, LengthKind::NearRoundNumber),
            (1, LengthKind::Longest),
            (1, LengthKind::Any),
        ];
        match self.random.weighted(&kinds) {
            LengthKind::NearTimer => self.near_a_timer(max_ms),
            LengthKind::NearRoundNumber if !round_ms.is_empty() => {
                // The greater of two draws favours long timeouts.
                let round_ms = self.random.pick(round_ms).max(self.random.pick(round_ms));
                Length::Ms((round_ms * self.random.random_range(NEAR_ROUND_PER_MILLE) / 1_000).min(max_ms))
            }
            LengthKind::Longest => Length::Ms(max_ms),
            LengthKind::NearRoundNumber | LengthKind::Any => Length::Ms(any_length(self.random, 1, max_ms)),
        }
    }

    /// A length near that of one of the nodes' timers: mostly the same, and sometimes a little less or a multiple. The
    /// offset allows for the messages that are under way when a timer is set, or when it fires.
    fn near_a_timer(&mut self, max_ms: u64) -> Length {
        let shorter = self.random.random_range(70..100);
        let multiple = 100 * self.random.random_range(2..=6);
        let percent = self.random.weighted(&[(3, 100), (1, shorter), (1, multiple)]);
        Length::NearTimer { nth: self.random.random(), percent, offset_ms: self.random.random_range(-20..=10), max_ms }
    }

    /// The actions that the contract allows, each with its longest length.
    fn actions(&self) -> Vec<(Action, u64)> {
        let Bounds { loss, duplication, delay_ms, pause_ms, ref crashes, .. } = *self.bounds;
        let any_length_if = |is_allowed: bool| if is_allowed { u64::MAX } else { 0 };
        let actions = [
            (Action::Partition, any_length_if(loss)),
            (Action::PartitionBoth, any_length_if(loss)),
            (Action::OneWay, any_length_if(loss)),
            (Action::Delay, delay_ms),
            (Action::Duplicate, any_length_if(duplication).min(delay_ms)),
            (Action::Pause, pause_ms),
            (Action::Crash, any_length_if(crashes.iter().any(|max_crashes| *max_crashes > self.crashes))),
        ];
        actions.into_iter().filter(|(_, max_ms)| *max_ms > 0).collect()
    }

    fn add_faults(&mut self, count: u64) {
        for _ in 0..count {
            let actions = self.actions();
            let (action, max_ms) = self.random.pick(&actions);
            let length = self.length(max_ms);
            self.add(action, length);
        }
    }

    fn add(&mut self, action: Action, length: Length) {
        let end = self.random.pick(&[End::Sender, End::Receiver]);
        let trigger = self.trigger(action, end, length);
        self.crashes += u64::from(action == Action::Crash);
        self.triggers.push(trigger);
    }

    /// Short crashes, after which a node may use its ids again.
    fn add_restarts(&mut self) {
        for _ in 0..self.random.random_range(2..=6) {
            if self.actions().iter().any(|(action, _)| *action == Action::Crash) {
                let length = Length::Ms(any_length(self.random, 1, MAX_RESTART_MS));
                self.add(Action::Crash, length);
            }
        }
    }

    /// A trigger that delivers old messages. If they have an effect, the new ones are lost, where that is allowed.
    fn add_stale(&mut self, variant: u8, stale: Stale) {
        let loss = self.random.pick(&[Action::OneWay, Action::Partition]);
        let action = if self.bounds.loss && self.random.random_bool(0.9) { loss } else { Action::Nothing };
        let short_ms = any_length(self.random, MIN_LOSS_MS, SHORT_LOSS_MS);
        let any_ms = any_length(self.random, SHORT_LOSS_MS, self.longest_ms);
        let length = Length::Ms(self.random.weighted(&[(2, short_ms), (1, any_ms), (1, self.longest_ms)]));
        let trigger = Trigger { variant, stale: Some(stale), ..self.trigger(action, End::Sender, length) };
        self.triggers.push(trigger);
    }
}

/// Faults that begin with a message, and often end near a timeout.
pub(super) fn near_timeouts(trigger_bounds: &TriggerBounds, random: &mut Random) -> DrawnTriggers {
    let mut builder = TriggersBuilder::new(trigger_bounds, FaultsEnd::Postponed, random);
    let count = any_length(builder.random, MIN_TRIGGERS, MAX_TRIGGERS);
    builder.add_faults(count);
    builder.finish()
}

/// Old messages that arrive in place of new ones. If the run `has_faults` of its own, nothing is added that could go
/// beyond a limit together with them: no delay, pause or crash.
pub(super) fn stale(trigger_bounds: &TriggerBounds, has_faults: bool, random: &mut Random) -> DrawnTriggers {
    let faults_end = if has_faults { FaultsEnd::AsScheduled } else { FaultsEnd::Postponed };
    let mut builder = TriggersBuilder::new(trigger_bounds, faults_end, random);
    if !has_faults {
        builder.add_restarts();
    }
    // Each message is delivered again only once, so a run tries few differences.
    let early = Difference::Field(builder.random.weighted(&EARLY_FIELDS));
    let later = Difference::Field(builder.random.weighted(&LATER_FIELDS));
    let mut differences = vec![early, builder.random.weighted(&[(2, Difference::Restart), (1, later)])];
    differences.dedup();
    for (difference, to) in differences.into_iter().flat_map(|it| [(it, End::Sender), (it, End::Receiver)]) {
        let usual = std::iter::repeat_n(0..USUAL_VARIANTS, STALE_REPETITIONS).flatten();
        for variant in usual.chain(USUAL_VARIANTS..MESSAGE_VARIANTS) {
            builder.add_stale(variant, Stale { to, difference, max_age_ms: trigger_bounds.bounds.delay_ms });
        }
    }
    builder.finish()
}

/// Messages that arrive again, each followed by a crash of its receiver. No message takes longer than `latency_ms`.
pub(super) fn duplicates_then_crashes(
    trigger_bounds: &TriggerBounds,
    latency_ms: u64,
    random: &mut Random,
) -> DrawnTriggers {
    let mut builder = TriggersBuilder::new(trigger_bounds, FaultsEnd::Postponed, random);
    let max_ms = builder.bounds.delay_ms.min(builder.longest_ms);
    while builder.crashes < MAX_TRIGGERS
        && builder.bounds.crashes.iter().any(|max_crashes| *max_crashes > builder.crashes)
    {
        let length = Length::Ms(any_length(builder.random, (max_ms / 32).max(1), max_ms));
        let action =
            Action::DuplicateThenCrash { latency_ms, down_ms: any_length(builder.random, 1, MAX_QUICK_RESTART_MS) };
        // It has the targets of a crash.
        let trigger = Trigger { action, ..builder.trigger(Action::Crash, End::Receiver, length) };
        builder.triggers.push(trigger);
        builder.crashes += 1;
    }
    builder.finish()
}

/// The order of the nodes in a rolling restart, by their ids.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Direction {
    Ascending,
    Descending,
}

impl Direction {
    pub const BOTH: [Direction; 2] = [Direction::Ascending, Direction::Descending];
}

/// The timing of a rolling restart, in which each node has one turn.
#[derive(Clone, Copy)]
pub(super) struct Turns {
    /// When the first turn may begin, in milliseconds.
    pub from_ms: u64,
    pub direction: Direction,
    /// Which of the nodes' timers gives the period, as in [`Length::NearTimer`].
    pub timer: u8,
}

/// The nodes restart one after another. If none may crash, they are paused, and resume one after another.
pub fn in_turn(bounds: &Bounds, turns: Turns, random: &mut Random) -> DrawnTriggers {
    let mut targets: Vec<NodeId> = (0..bounds.crashes.len()).map(NodeId::new).collect();
    if turns.direction == Direction::Descending {
        targets.reverse();
    }
    let mut length_ms = (targets.len() as u64 * MAX_PERIOD_MS).max(MIN_TURNS_MS);
    let action = if bounds.crashes.iter().any(|max_crashes| *max_crashes > 0) {
        // A limit may be one for the crashes of all nodes together.
        let mut crashes = 0;
        targets.retain(|node| {
            let may_crash = bounds.crashes[node.index()] > crashes;
            crashes += u64::from(may_crash);
            may_crash
        });
        Action::RestartInTurn { down_ms: any_length(random, 1, MAX_QUICK_RESTART_MS) }
    } else {
        length_ms = length_ms.min(bounds.pause_ms);
        Action::ResumeInTurn
    };
    let last_ms = bounds.until_ms.saturating_sub(bounds.transit_ms);
    // The turns begin earlier if they would not fit otherwise.
    let from_ms = turns.from_ms.min(last_ms.saturating_sub(length_ms)).max(bounds.from_ms).max(1);
    let span = Span::new(from_ms, last_ms.min(from_ms + length_ms));
    let max_ms = span.until_ms.saturating_sub(from_ms) / targets.len() as u64;
    let length = Length::NearTimer { nth: turns.timer, percent: 100, offset_ms: 0, max_ms };
    // Any message fires these actions, so `variant` and `end` mean nothing here.
    let trigger = Trigger { span, variant: 0, targets, end: End::Sender, action, length, stale: None };
    DrawnTriggers { all: vec![trigger], over_ms: span.until_ms + bounds.transit_ms }
}

/// Lengths from about `min_ms` up to `max_ms`, each 5 to 10 % longer than the one before. Whatever timeout a node has
/// in that range, some fault of these lengths ends a little before it, and before the node has learned to wait longer.
pub fn rising_lengths(random: &mut Random, min_ms: u64, max_ms: u64) -> Vec<u64> {
    let longer = |length_ms: &u64| Some(length_ms + (length_ms * random.random_range(50..=100)).div_ceil(1_000));
    std::iter::successors(Some(min_ms.max(1)), longer).take_while(|length_ms| *length_ms <= max_ms).collect()
}
