//! Draws the faults of the [extreme scenarios](super), which go to the limits of what a contract allows.
//!
//! The four scenarios are at the end of the file. Nothing here depends on a protocol, so it is compiled once.
//!
//! The *victim* is the node that a run's faults hit. Only [`Bounds`] comes from the contract. The other ranges and
//! weights are heuristics, on which the runs of released replay tokens depend.

use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, NodeId, Pick, Random, Span};

use crate::processes::aimed::Loss;
use crate::promise::scenario::Draw;

/// How often a fault is repeated, unless the contract allows less. It is above 64, so a `u64` that doubles each time
/// overflows.
const REPETITIONS: u64 = 70;

/// The longest span during which newly sent messages are delayed.
const MAX_DELAY_SPAN_MS: u64 = 3_000;

/// If messages are delayed by more than this, the span is cut to this length too. All its messages are then in flight
/// at once, and the simulator stops a run that has too many.
const SHORT_DELAY_MS: u64 = 700;

/// The range of the period of a repeated fault. The shortest has one millisecond with the fault and one without it.
const MIN_PERIOD_MS: u64 = 2;
const MAX_PERIOD_MS: u64 = 1_000;

/// The shortest fault and the shortest delay of [`any_lengths`].
const MIN_FAULT_MS: u64 = 32;
const MIN_DELAY_MS: u64 = 16;

/// A fault of [`any_lengths`] may last this long even if the requests take little time.
const LONG_FAULT_MS: u64 = 8_000;

/// The lowest limit for the delays of a [`bad_network`].
const MIN_JITTER_MS: u64 = 128;

/// The messages of the victim that a partition drops.
#[derive(Clone, Copy)]
enum PartitionForm {
    Outgoing,
    Incoming,
    BothWays,
}

/// The messages that a delay affects.
#[derive(Clone, Copy)]
enum DelayForm {
    /// All messages, each by a different amount.
    Jitter,
    FromVictim,
    ToVictim,
}

/// Draws both forms with one random number. The lengths of the two lists are coprime, so each pair of positions is
/// equally likely. Half of the partitions go both ways.
fn any_forms(random: &mut Random) -> (PartitionForm, DelayForm) {
    let partitions =
        [PartitionForm::Outgoing, PartitionForm::Incoming, PartitionForm::BothWays, PartitionForm::BothWays];
    let delays = [DelayForm::Jitter, DelayForm::FromVictim, DelayForm::ToVictim];
    let pair = random.random_range(0..partitions.len() * delays.len());
    (partitions[pair % partitions.len()], delays[pair % delays.len()])
}

/// The limits for the faults of one run, as in [`Allowed`](super::Allowed).
pub struct Bounds {
    pub nodes: usize,
    pub from_ms: u64,
    /// Up to this time there are requests that faults should meet.
    pub busy_until_ms: u64,
    pub until_ms: u64,
    /// The longest time that a copy of a message takes without a delay.
    pub transit_ms: u64,
    pub loss: bool,
    pub duplication: bool,
    /// The longest delay, beyond `transit_ms`.
    pub delay_ms: u64,
    pub pause_ms: u64,
    /// For each node that a fault may aim at, how often it may crash.
    pub crashes: Vec<u64>,
}

/// The faults of a run.
#[derive(Default)]
pub(crate) struct Faults {
    pub all: Vec<Fault>,
    /// When the last has ended, and its messages have arrived.
    pub over_ms: u64,
}

/// A run has each kind at most once at a time, so that no two delays or pauses add up to more than is allowed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Partition,
    Crash,
    Pause,
    Delay,
    Lossy,
    Duplication,
}

/// A number from `min` to `max`, with each order of magnitude as likely as any other.
///
/// # Panics
///
/// Unless `1 <= min <= max`.
pub fn any_length(random: &mut Random, min: u64, max: u64) -> u64 {
    let bits = random.random_range(min.ilog2()..=max.ilog2());
    random.random_range(min.max(1 << bits)..=max.min(u64::MAX >> (63 - bits)))
}

/// The faults of a run while they are drawn. Those that hit one node all hit the same one, the victim.
struct FaultsBuilder<'a> {
    bounds: &'a Bounds,
    random: &'a mut Random,
    victim: NodeId,
    /// The forms are drawn once, so that a repeated fault is the same each time.
    partition_form: PartitionForm,
    delay_form: DelayForm,
    faults: Faults,
}

impl<'a> FaultsBuilder<'a> {
    fn new(bounds: &'a Bounds, random: &'a mut Random) -> Self {
        let victim = NodeId::new(random.random_range(0..bounds.crashes.len()));
        let (partition_form, delay_form) = any_forms(random);
        FaultsBuilder { bounds, random, victim, partition_form, delay_form, faults: Faults::default() }
    }

    fn allowed_kinds(&self) -> Vec<Kind> {
        let allowed_kinds = [
            (Kind::Partition, self.bounds.loss),
            (Kind::Crash, self.crashes() > 0),
            (Kind::Pause, self.bounds.pause_ms > 0),
            (Kind::Delay, self.bounds.delay_ms > 0),
            (Kind::Lossy, self.bounds.loss),
            (Kind::Duplication, self.bounds.duplication),
        ];
        allowed_kinds.into_iter().filter_map(|(kind, is_allowed)| is_allowed.then_some(kind)).collect()
    }

    /// The kind of fault for the run with this index. The allowed kinds take turns in the order of their list, so even
    /// a few runs have the first ones, which matter most. There is none if only crashes are allowed, and the victim may
    /// not crash.
    fn kind_of(&self, run: u64) -> Option<Kind> {
        let allowed_kinds = self.allowed_kinds();
        Some(allowed_kinds[run.checked_rem(allowed_kinds.len() as u64)? as usize])
    }

    fn crashes(&self) -> u64 {
        self.bounds.crashes[self.victim.index()]
    }

    /// When a fault begins: often as early as it may, and otherwise among the requests.
    fn any_start_ms(&mut self) -> u64 {
        let Bounds { from_ms, busy_until_ms, .. } = *self.bounds;
        // The last quarter is left out, so that some of the time for requests comes after the start.
        let any_ms = from_ms + self.random.random_range(0..(busy_until_ms - from_ms) * 3 / 4);
        self.random.weighted(&[(1, from_ms), (2, any_ms)])
    }

    /// Adds as much of a fault as is allowed. `by_ms` is the size of a delay.
    fn add(&mut self, kind: Kind, from_ms: u64, for_ms: u64, by_ms: u64) {
        let left_ms = self.bounds.until_ms.saturating_sub(from_ms + self.bounds.transit_ms);
        let (for_ms, by_ms) = match kind {
            Kind::Pause => (for_ms.min(self.bounds.pause_ms).min(left_ms), 0),
            Kind::Delay => {
                let by_ms = by_ms.min(self.bounds.delay_ms);
                let max_ms = if by_ms > SHORT_DELAY_MS { SHORT_DELAY_MS } else { MAX_DELAY_SPAN_MS };
                // The span and the delay of its last message both have to fit, so the span gets at most half of the
                // time.
                let for_ms = for_ms.min(max_ms).min(left_ms / 2);
                (for_ms, by_ms.min(left_ms - for_ms))
            }
            _ => (for_ms.min(left_ms), 0),
        };
        if for_ms > 0 {
            let faults = self.faults_of(kind, Span::new(from_ms, from_ms + for_ms), by_ms);
            self.faults.all.extend(faults);
            self.faults.over_ms = self.faults.over_ms.max(from_ms + for_ms + by_ms + self.bounds.transit_ms);
        }
    }

    fn faults_of(&mut self, kind: Kind, span: Span, by_ms: u64) -> Vec<Fault> {
        let victim = [self.victim];
        let others: Vec<NodeId> = (0..self.bounds.nodes).map(NodeId::new).filter(|it| *it != self.victim).collect();
        let of_victim = |loss: Loss| loss.faults(&victim, &others, span);
        match kind {
            Kind::Partition => match self.partition_form {
                PartitionForm::Outgoing => of_victim(Loss::Mute),
                PartitionForm::Incoming => Loss::Mute.faults(&others, &victim, span),
                PartitionForm::BothWays => of_victim(Loss::CutOff(0)),
            },
            Kind::Crash => of_victim(Loss::Crash(Keep::Nothing)),
            Kind::Pause => of_victim(Loss::Pause),
            Kind::Delay => match self.delay_form {
                DelayForm::Jitter => vec![Fault::Jittery { up_to_ms: by_ms, span }],
                DelayForm::FromVictim => Loss::Behind(by_ms).faults(&others, &victim, span),
                DelayForm::ToVictim => of_victim(Loss::Behind(by_ms)),
            },
            Kind::Lossy => vec![Fault::Lossy { percent: self.random.random_range(10..=60), span }],
            Kind::Duplication => vec![Fault::Duplicating { percent: self.random.random_range(5..=30), span }],
        }
    }
}

/// One fault, again and again. Then its node may restart, and lose whatever it has counted. This finds state that
/// grows with each fault, such as a backoff that doubles until it overflows.
pub(super) fn repeated(bounds: &Bounds, draw: &mut Draw) -> Faults {
    let mut builder = FaultsBuilder::new(bounds, &mut draw.random);
    let Some(kind) = builder.kind_of(draw.index) else { return builder.faults };
    let from_ms = builder.any_start_ms();
    let times = if kind == Kind::Crash { REPETITIONS.min(builder.crashes()) } else { REPETITIONS };
    // One more period is left for the restart at the end.
    let max_ms = ((bounds.until_ms - from_ms) / (times + 1)).clamp(MIN_PERIOD_MS, MAX_PERIOD_MS);
    let period_ms = any_length(builder.random, (max_ms / 16).max(MIN_PERIOD_MS), max_ms);
    let for_ms = builder.random.random_range(1..period_ms);
    for turn in 0..times {
        builder.add(kind, from_ms + turn * period_ms, for_ms, period_ms);
    }
    if kind != Kind::Crash && builder.crashes() > 0 && builder.random.random_bool(0.5) {
        builder.add(Kind::Crash, from_ms + times * period_ms, for_ms, 0);
    }
    builder.faults
}

/// One fault that lasts as long as it may, or delays messages as much as it may. This finds code that gives up, or
/// that forgets something after a fixed time.
pub(super) fn longest(bounds: &Bounds, draw: &mut Draw) -> Faults {
    let mut builder = FaultsBuilder::new(bounds, &mut draw.random);
    let Some(kind) = builder.kind_of(draw.index) else { return builder.faults };
    let from_ms = builder.any_start_ms();
    builder.add(kind, from_ms, u64::MAX, u64::MAX);
    builder.faults
}

/// Two or three faults that overlap, each from a moment to several times as long as the requests take. This finds
/// mistakes that need a second fault during the first, or a length that no other scenario has.
pub(super) fn any_lengths(bounds: &Bounds, draw: &mut Draw) -> Faults {
    let mut builder = FaultsBuilder::new(bounds, &mut draw.random);
    let mut allowed_kinds = builder.allowed_kinds();
    let mut from_ms = builder.any_start_ms();
    allowed_kinds.shuffle(builder.random);
    allowed_kinds.truncate(builder.random.random_range(2..=3));
    let max_ms = (4 * bounds.busy_until_ms).max(LONG_FAULT_MS).min(bounds.until_ms);
    for kind in allowed_kinds {
        let for_ms = any_length(builder.random, max_ms.min(MIN_FAULT_MS), max_ms);
        let by_ms = any_length(builder.random, MIN_DELAY_MS, bounds.delay_ms.min(max_ms).max(MIN_DELAY_MS));
        builder.add(kind, from_ms, for_ms, by_ms);
        from_ms += any_length(builder.random, 1, for_ms) - 1;
    }
    builder.faults
}

/// All messages are late by about the length of a timeout, and many are lost, for seconds. This finds code that mixes
/// up a late reply with the reply to its retry.
pub(super) fn bad_network(bounds: &Bounds, draw: &mut Draw) -> Faults {
    let mut builder = FaultsBuilder { delay_form: DelayForm::Jitter, ..FaultsBuilder::new(bounds, &mut draw.random) };
    let by_ms = any_length(builder.random, MIN_JITTER_MS, SHORT_DELAY_MS);
    for kind in builder.allowed_kinds().into_iter().filter(|kind| matches!(kind, Kind::Delay | Kind::Lossy)) {
        builder.add(kind, bounds.from_ms, MAX_DELAY_SPAN_MS, by_ms);
    }
    builder.faults
}
