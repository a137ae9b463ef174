//! Generates the runs of the failure detector from recipes.
//!
//! A scenario writes a [`Recipe`]: a sequence of *episodes*, each of which is one fault, such as a pause or a restart.
//! The generator draws the rest: the nodes, the exact lengths, the gaps, the latencies, and the faults of wall clocks.

use std::ops::RangeInclusive;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::{BACK_MS, FORWARD_MS, any_network, wrong_clocks};
use harness::processes::{self, Run};
use harness::simulation::at;
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm, When};

use super::super::contract::{DETECT_MS, LEARN_MS, SETTLE_MS, SLOW_MS, STILL_MS, TRUST_MS};
use super::super::world::{ALL_BOOTED_MS, Detection, Extra, MAX_MESSAGE_MS, MAX_SMALL_CLUSTER, NEVER};

/// A schedule of this exercise.
pub type Schedule = processes::Schedule<Detection>;

/// How long a run continues after a deadline, to see whether the result lasts.
pub const AFTERWARDS_MS: u64 = 3_000;

/// The time before the first fault of most runs, in which the nodes boot and hear each other.
pub const WARM_UP_MS: u64 = 2_000;

/// The kind of fault in one part of a run.
#[derive(Clone, Copy, PartialEq)]
pub enum Episode {
    /// Nothing goes wrong.
    Quiet,
    /// A node is paused.
    Pause,
    /// A node crashes and restarts. Often it is paused right after that.
    Restart,
    /// A node crashes and restarts, and is paused for the whole episode before it can get an answer.
    PausedRestart,
    /// A node crashes, and crashes again at a step of the disk while it restarts.
    InterruptedRestart,
    /// A node restarts hundreds of times, and also crashes in the middle of rare work on its disk.
    CrashLoop,
    /// A node restarts twice, and messages of both earlier boots arrive late. Only for the start of a run.
    StaleBoots,
    /// A node is paused for seconds, runs for a moment, and so on.
    Stutter,
    /// A node stutters with the shortest pauses, so what the others learn is not enough for a later stutter.
    MildStutter,
    /// A node, perhaps with some others, is partitioned from the rest.
    Partition,
    /// A node crashes permanently. The length of the episode is the time until the next one.
    PermanentCrash,
    /// Each message has its own long delay.
    Jitter,
    /// Most links have a long, fixed delay.
    SlowLinks,
    /// Random faults of all kinds at once, and one severe fault. Only for the start of a run.
    Storm,
}

/// The node that an episode hits. Each run has one random main node, so that several faults can hit the same node.
#[derive(Clone, Copy)]
pub enum Target {
    /// The main node.
    MainNode,
    /// Any node but the main node.
    OtherNode,
    /// Each node in turn.
    NextNode,
    /// Any node, most often the main node.
    AnyNode,
    /// The node with this index.
    NodeAt(usize),
}

/// How episodes follow each other.
#[derive(Clone, Copy, PartialEq)]
pub enum Pace {
    /// One at a time, so that all promises hold again after each episode.
    OneAtATime,
    /// Like `OneAtATime`, but the first episode begins right after its node has booted.
    FromBoot,
    /// With only a short gap. All nodes boot together, so old heartbeats circulate longest.
    Close { min_gap_ms: u64, max_gap_ms: u64 },
    /// Mostly at the same time.
    Overlapping,
}

/// The possible lengths of an episode. A range includes both ends.
#[derive(Clone, Copy)]
pub enum Lengths {
    ExactlyMs(u64),
    BetweenMs(u64, u64),
    InOneRangeOf(&'static [(u64, u64)]),
}

impl Lengths {
    /// A random length. Half of them are at an end of their range.
    fn draw_ms(self, random: &mut Random) -> u64 {
        let ranges_ms: &[(u64, u64)] = match self {
            Lengths::ExactlyMs(length_ms) => &[(length_ms, length_ms)],
            Lengths::BetweenMs(min_ms, max_ms) => &[(min_ms, max_ms)],
            Lengths::InOneRangeOf(ranges_ms) => ranges_ms,
        };
        let (min_ms, max_ms) = random.pick(ranges_ms);
        let between_ms = random.random_range(min_ms..=max_ms);
        random.weighted(&[(1, min_ms), (2, between_ms), (1, max_ms)])
    }
}

/// A number of episodes, their possible kinds, the nodes that they hit, and their possible lengths.
#[derive(Clone, Copy)]
pub struct Part {
    count: usize,
    kinds: &'static [Episode],
    target: Target,
    lengths: Lengths,
}

impl Part {
    /// This many such episodes. The kind, the node and the length are drawn anew for each.
    pub const fn times(self, count: usize) -> Part {
        Part { count, ..self }
    }
}

/// One episode of one of these kinds.
pub const fn episode(kinds: &'static [Episode], target: Target, lengths: Lengths) -> Part {
    Part { count: 1, kinds, target, lengths }
}

/// Time passes, and nothing goes wrong.
pub const fn no_fault_for(lengths: Lengths) -> Part {
    episode(&[Episode::Quiet], Target::AnyNode, lengths)
}

/// A node crashes permanently, and the next part follows at once.
pub const fn crash_episode(target: Target) -> Part {
    crash_then_wait(target, Lengths::ExactlyMs(0))
}

/// A node crashes permanently, and then this much time passes.
pub const fn crash_then_wait(target: Target, wait: Lengths) -> Part {
    episode(&[Episode::PermanentCrash], target, wait)
}

/// The outline of a run.
pub struct Recipe<'a> {
    /// The possible sizes of the cluster.
    pub nodes: RangeInclusive<usize>,
    pub pace: Pace,
    pub parts: &'a [Part],
}

impl Recipe<'_> {
    /// Draws schedules until one is no longer than the contract allows.
    pub fn generate(&self, draw: &mut Draw) -> Schedule {
        loop {
            let nodes = draw.random.random_range(self.nodes.clone());
            let mut builder = DetectorRun::new(&mut draw.random, nodes, self.pace);
            let all_nodes = builder.alive.clone();
            let episodes = builder.add_parts(self.parts);
            let schedule = builder.finish(&all_nodes, &episodes);
            if schedule.setup.end_ms <= max_run_ms(nodes, &episodes) {
                return schedule;
            }
        }
    }
}

/// The contract's limit on the length of a run.
fn max_run_ms(nodes: usize, episodes: &[Episode]) -> u64 {
    const MINUTE_MS: u64 = 60_000;
    match (nodes, episodes) {
        (3, [Episode::Restart] | [Episode::Stutter, ..]) => 12 * MINUTE_MS,
        (3, _) => 6 * MINUTE_MS,
        (4..=MAX_SMALL_CLUSTER, _) => 2 * MINUTE_MS,
        _ => MINUTE_MS / 2,
    }
}

// Limits that the contract states.
const MAX_LATENCY_MS: u64 = 10;
const MIN_STUTTER_PAUSE_MS: u64 = 4_000;
const STUTTER_RUNNING_MS: u64 = 500;
/// A pause that begins this soon after a boot counts as a part of it.
const RIGHT_AFTER_BOOT_MS: u64 = 100;

// Two times from a crash to the restart, both too short for a timeout.
const MIN_DOWNTIME_MS: u64 = 5;
const BRIEF_DOWNTIME_MS: u64 = 20;

/// A wall clock jumps forward and back in turn, while a deadline is running.
#[derive(Clone, Copy)]
struct JumpSeries {
    from_ms: u64,
    gap_ms: u64,
}

const JUMPS_PER_SERIES: u64 = 8;

impl JumpSeries {
    fn spread_over(from_ms: u64, length_ms: u64) -> Self {
        JumpSeries { from_ms, gap_ms: length_ms / (JUMPS_PER_SERIES + 1) }
    }
}

/// The one fault that lasts throughout a storm.
#[derive(Clone, Copy)]
enum SevereFault {
    Loss,
    Reordering,
    Stutter,
    CannotSend,
    CannotReceive,
    CrashLoop,
}

/// Extends the largest jump back of a wall clock to years. The clock starts that far ahead, so it stays above zero.
fn years_back(fault: Fault) -> Vec<Fault> {
    let Fault::Jump { node, at_ms, by_ms: BACK_MS } = fault else { return vec![fault] };
    vec![at(0).offset_clock(node, FORWARD_MS), at(at_ms).jump_clock(node, BACK_MS - FORWARD_MS)]
}

/// A run while it is generated.
struct DetectorRun<'a> {
    random: &'a mut Random,
    pace: Pace,
    setup: Run<Extra>,
    faults: Vec<Fault>,
    main: NodeId,
    /// The nodes that have not crashed permanently, in the order of their turns.
    alive: Vec<NodeId>,
    /// How often each node has booted, indexed by node.
    boots: Vec<u32>,
    /// The times at which wall clocks may jump.
    moments_ms: Vec<u64>,
    jump_series: Vec<JumpSeries>,
    /// When the next episode begins.
    at_ms: u64,
    /// When all faults so far are over.
    over_ms: u64,
}

impl<'a> DetectorRun<'a> {
    fn new(random: &'a mut Random, count: usize, pace: Pace) -> Self {
        let mut setup = Run::<Extra>::of(count, NEVER, 0);
        if !matches!(pace, Pace::Close { .. }) {
            // Out of phase, a node may see a message or a timer first after a pause, and heartbeats have all ages.
            setup.extra.apart_ms = random.random_range(1..=ALL_BOOTED_MS / count as u64);
        }
        let any = random.random_range(0..count);
        // The first or the last node often has a special role, and among many nodes a fair draw would miss it.
        let main = if count > MAX_SMALL_CLUSTER { random.pick(&[0, count - 1, any]) } else { any };
        let at_ms = match pace {
            Pace::FromBoot => main as u64 * setup.extra.apart_ms + random.random_range(1..RIGHT_AFTER_BOOT_MS),
            _ => random.random_range(WARM_UP_MS..WARM_UP_MS + 500),
        };
        let alive = (1..=count).map(|later| NodeId::new((main + later) % count)).collect();
        let main = NodeId::new(main);
        let boots = vec![1; count];
        DetectorRun {
            random,
            pace,
            setup,
            faults: Vec::new(),
            main,
            alive,
            boots,
            moments_ms: Vec::new(),
            jump_series: Vec::new(),
            at_ms,
            over_ms: 0,
        }
    }

    /// Adds the faults of all parts, and returns the kinds that were drawn, without the quiet ones.
    fn add_parts(&mut self, parts: &[Part]) -> Vec<Episode> {
        let mut episodes = Vec::new();
        for part in parts {
            for _ in 0..part.count {
                let episode = self.random.pick(part.kinds);
                let for_ms = part.lengths.draw_ms(self.random);
                let node = self.victim(part.target);
                self.add(episode, node, for_ms);
                episodes.extend((episode != Episode::Quiet).then_some(episode));
            }
        }
        episodes
    }

    /// Sets the end of the run, and adds random latencies and faults of wall clocks.
    fn finish(mut self, all_nodes: &[NodeId], episodes: &[Episode]) -> Schedule {
        const FROZEN_CLOCK_PROBABILITY: f64 = 0.25;
        // Episodes that come one at a time have already waited for their deadlines. The others need time to settle.
        let is_apart = matches!(self.pace, Pace::OneAtATime | Pace::FromBoot);
        self.setup.end_ms = self.at_ms.max(if is_apart { 0 } else { self.over_ms + SETTLE_MS + AFTERWARDS_MS });
        // With a single crash, the contract's strict limit on messages holds for the whole run.
        self.setup.extra.is_calm = episodes == [Episode::PermanentCrash];
        // After these two, the contract promises only `SETTLE_MS`. `heal_ms` tells the rules from when that counts.
        if episodes.contains(&Episode::Storm) || episodes.contains(&Episode::StaleBoots) {
            self.setup.heal_ms = self.over_ms + 1;
        }
        self.faults.extend(wrong_clocks(all_nodes, &self.moments_ms, self.random).into_iter().flat_map(years_back));
        if self.random.random_bool(FROZEN_CLOCK_PROBABILITY) {
            let span = Span::new(self.random.pick(&self.moments_ms), self.setup.end_ms + 1);
            self.faults.push(Fault::Freeze { node: self.random.pick(all_nodes), span });
        }
        let setup = any_network(self.setup.clone(), self.random);
        self.add_clock_jumps();
        let entries = self.faults.into_iter().map(Into::into).collect();
        Schedule { setup, entries }
    }

    /// Lets the wall clock of a surviving node jump forward and back many times, in each of the last three series.
    /// A single jump rarely comes at the moment at which it would delay a suspicion or cause one.
    fn add_clock_jumps(&mut self) {
        for &JumpSeries { from_ms, gap_ms } in self.jump_series.iter().rev().take(3) {
            let node = self.random.pick(&self.alive);
            let by_ms = self.random.pick(&[700, 60_000, 86_400_000]);
            let jumps =
                (1..=JUMPS_PER_SERIES).map(|nth| (from_ms + nth * gap_ms, if nth % 2 == 1 { by_ms } else { -by_ms }));
            self.faults.extend(jumps.map(|(at_ms, by_ms)| at(at_ms).jump_clock(node, by_ms)));
        }
    }

    fn victim(&mut self, target: Target) -> NodeId {
        let others: Vec<NodeId> = self.alive.iter().copied().filter(|node| *node != self.main).collect();
        match target {
            Target::MainNode => self.main,
            Target::NodeAt(index) => NodeId::new(index),
            Target::OtherNode => self.random.pick(&others),
            Target::AnyNode if self.alive.contains(&self.main) && self.random.random_bool(0.4) => self.main,
            Target::AnyNode => self.random.pick(&self.alive),
            Target::NextNode => {
                let next = self.alive[0];
                self.alive.rotate_left(1);
                next
            }
        }
    }

    /// Adds an episode, and chooses when the next one begins.
    fn add(&mut self, episode: Episode, node: NodeId, for_ms: u64) {
        // A permanent crash waits until the earlier faults are over, so that no pending restart brings the node back.
        if episode == Episode::PermanentCrash && self.pace == Pace::Overlapping {
            self.at_ms = self.at_ms.max(self.over_ms + self.random.pick(&[1, 200, 1_000]));
        }
        let span = Span::new(self.at_ms, self.at_ms + for_ms);
        self.moments_ms.extend([span.from_ms, span.from_ms + for_ms.min(1_000) / 2, span.from_ms + for_ms / 2]);
        // Clocks jump while a deadline runs: `DETECT_MS` for a crash that is the first fault, and `SETTLE_MS` for a
        // later one. In a stutter, they jump once suspicions are forbidden.
        match episode {
            Episode::PermanentCrash if self.over_ms == 0 => {
                self.jump_series.push(JumpSeries::spread_over(span.from_ms, DETECT_MS))
            }
            Episode::PermanentCrash => self.jump_series.push(JumpSeries::spread_over(span.from_ms, SETTLE_MS)),
            Episode::Stutter if for_ms > LEARN_MS => {
                self.jump_series.push(JumpSeries { from_ms: span.from_ms + LEARN_MS, gap_ms: 500 })
            }
            _ => {}
        }
        let over_ms = self.inject(episode, node, span);
        self.over_ms = self.over_ms.max(over_ms);
        self.at_ms = match (episode, self.pace) {
            (Episode::Quiet | Episode::PermanentCrash | Episode::Jitter | Episode::SlowLinks, _) => span.until_ms,
            (_, Pace::OneAtATime | Pace::FromBoot) => over_ms + TRUST_MS + self.random.pick(&[100, 500, AFTERWARDS_MS]),
            (_, Pace::Close { min_gap_ms, max_gap_ms }) => over_ms + self.random.random_range(min_gap_ms..max_gap_ms),
            (_, Pace::Overlapping) => span.from_ms + self.random.random_range(0..2_000),
        };
    }

    /// Adds the faults of an episode, and returns when they are over.
    fn inject(&mut self, episode: Episode, node: NodeId, span: Span) -> u64 {
        // The usual latency comes on top, and the sum must not exceed `SLOW_MS`.
        let by_ms = SLOW_MS - MAX_LATENCY_MS;
        let always = Span::new(0, span.until_ms + 1);
        match episode {
            Episode::Quiet => return 0,
            Episode::Pause => self.faults.push(Fault::Pause { node, span }),
            Episode::Restart => return self.restart_and_maybe_pause(node, span),
            Episode::InterruptedRestart => return self.interrupted_restart(node, span),
            Episode::PausedRestart => {
                self.counted_crash(node, When::At(span.from_ms), Some(BRIEF_DOWNTIME_MS), Keep::Nothing);
                self.faults
                    .push(Fault::Pause { node, span: Span::new(span.from_ms + BRIEF_DOWNTIME_MS + 1, span.until_ms) });
            }
            Episode::CrashLoop => return self.crash_loop(node, span),
            Episode::StaleBoots => return self.stale_boots(node, span),
            Episode::Stutter => {
                // Mostly the longest pause, because only that shows how long the timeout must be.
                let medium_ms = MIN_STUTTER_PAUSE_MS.midpoint(STILL_MS);
                let still_ms = self.random.weighted(&[(1, MIN_STUTTER_PAUSE_MS), (1, medium_ms), (4, STILL_MS)]);
                self.faults.push(Fault::Stutter { node, still_ms, going_ms: STUTTER_RUNNING_MS, span });
            }
            Episode::MildStutter => self.faults.push(Fault::Stutter {
                node,
                still_ms: MIN_STUTTER_PAUSE_MS,
                going_ms: STUTTER_RUNNING_MS,
                span,
            }),
            Episode::Partition => {
                let count = self.setup.nodes;
                let size = self.random.random_range(1..=self.setup.nodes / 2);
                let side = (0..size).map(|later| NodeId::new((node.index() + later) % count)).collect();
                self.faults.push(Fault::Partition { side, span });
            }
            Episode::PermanentCrash => {
                self.alive.retain(|other| *other != node);
                self.counted_crash(node, When::At(span.from_ms), None, Keep::Nothing);
                return span.from_ms;
            }
            Episode::Jitter => self.faults.push(Fault::Jittery { up_to_ms: by_ms, span: always }),
            Episode::SlowLinks => {
                let links = self.alive.iter().flat_map(|&from| self.alive.iter().map(move |&to| (from, to)));
                let slow = links.filter(|(from, to)| from != to && self.random.random_bool(0.8));
                self.faults.extend(slow.map(|(from, to)| Fault::SlowLink { from, to, by_ms, span: always }));
            }
            Episode::Storm => return self.storm(node, span),
        }
        span.until_ms
    }

    fn counted_crash(&mut self, node: NodeId, when: When, back_after_ms: Option<u64>, keep: Keep) {
        self.boots[node.index()] += 1;
        self.faults.push(at(0).keeping(keep).crash_when(node, when, back_after_ms));
    }

    /// Adds a crash, and a second one at a step of the disk during the restart. Returns when the node is back.
    fn interrupted_restart(&mut self, node: NodeId, span: Span) -> u64 {
        self.counted_crash(node, When::At(span.from_ms), Some(span.until_ms - span.from_ms), Keep::Nothing);
        // A node that records its boots syncs once in each. Its first restart always tears that record.
        let nth = self.boots[node.index()];
        let is_first_restart = nth == 2;
        let steps = [When::BeforeSync(nth), When::AfterSync(nth), When::Unsynced(nth), When::Halfway(span.from_ms)];
        let when = self.random.pick(&steps);
        let keep = self.random.weighted(&[(1, Keep::Nothing), (2, Keep::First(1))]);
        if is_first_restart {
            self.counted_crash(node, When::BeforeSync(nth), Some(BRIEF_DOWNTIME_MS), Keep::FirstThenTorn(0));
        } else {
            self.counted_crash(node, when, Some(BRIEF_DOWNTIME_MS), keep);
        }
        span.until_ms + BRIEF_DOWNTIME_MS
    }

    /// Adds a crash, and often a pause right after the restart. Returns when both are over.
    fn restart_and_maybe_pause(&mut self, node: NodeId, span: Span) -> u64 {
        self.counted_crash(node, When::At(span.from_ms), Some(span.until_ms - span.from_ms), Keep::Nothing);
        if matches!(self.pace, Pace::Close { .. }) || self.random.random_bool(0.5) {
            return span.until_ms;
        }
        let from_ms = span.until_ms + self.random.random_range(1..RIGHT_AFTER_BOOT_MS);
        let span = Span::new(from_ms, from_ms + self.random.pick(&[10, 200, 2_000, 5_000]));
        self.faults.push(Fault::Pause { node, span });
        span.until_ms
    }

    /// Adds almost 300 restarts, and returns when they are over.
    fn crash_loop(&mut self, node: NodeId, span: Span) -> u64 {
        // Together these stay just below the 300 restarts that the contract allows.
        const PERIODIC_CRASHES: u64 = 292;
        const CRASHES_IN_COMPACTION: u64 = 6;
        let for_ms = span.until_ms - span.from_ms;
        self.counted_crash(
            node,
            When::Every(for_ms.div_ceil(PERIODIC_CRASHES), span),
            Some(MIN_DOWNTIME_MS),
            Keep::Nothing,
        );
        // Later boots would make up for the numbers that one compaction loses, so several are interrupted.
        for nth in 0..CRASHES_IN_COMPACTION {
            let keep = if nth % 2 == 0 { Keep::First(1) } else { Keep::FirstThenTorn(1) };
            let when = When::Halfway(span.from_ms + for_ms * nth / CRASHES_IN_COMPACTION);
            self.counted_crash(node, when, Some(MIN_DOWNTIME_MS), keep);
        }
        span.until_ms + MIN_DOWNTIME_MS
    }

    /// Adds a restart at each end of the span, and returns when the last delayed message has arrived.
    fn stale_boots(&mut self, node: NodeId, span: Span) -> u64 {
        self.counted_crash(node, When::At(span.from_ms), Some(MIN_DOWNTIME_MS), Keep::Nothing);
        self.counted_crash(node, When::At(span.until_ms), Some(MIN_DOWNTIME_MS), Keep::Nothing);
        // The delay begins a second before the first crash, to catch the last heartbeats of the first boot.
        let span = Span::new(span.from_ms - 1_000, span.until_ms);
        let max_ms = MAX_MESSAGE_MS - MAX_LATENCY_MS;
        for &to in self.alive.iter().filter(|to| **to != node) {
            let by_ms = self.random.pick(&[2_000, 4_000, max_ms]);
            self.faults.push(Fault::SlowLink { from: node, to, by_ms, span });
        }
        span.until_ms + MAX_MESSAGE_MS
    }

    /// Adds the faults of a storm, and returns when the last delayed message has arrived.
    fn storm(&mut self, node: NodeId, span: Span) -> u64 {
        use SevereFault::*;
        const RANDOM_FAULTS_UNTIL_MS: u64 = 12_000;
        const MAX_DELAY_MS: u64 = 4_000;
        const CRASH_PERIOD_MS: u64 = 700;
        let kinds = [&Kind::NETWORK[..], &[Kind::Crash, Kind::Pause, Kind::Clock, Kind::SlowNode]].concat();
        self.faults.extend(Swarm::of(self.setup.nodes, &kinds, RANDOM_FAULTS_UNTIL_MS).draw(self.random));
        let others = self.alive.iter().copied().filter(|other| *other != node).collect();
        self.faults.push(match self.random.pick(&[Loss, Reordering, Stutter, CannotSend, CannotReceive, CrashLoop]) {
            Loss => Fault::Lossy { percent: self.random.pick(&[80, 100]), span },
            Reordering => Fault::Jittery { up_to_ms: MAX_DELAY_MS, span },
            Stutter => Fault::Stutter { node, still_ms: self.random.pick(&[700, STILL_MS]), going_ms: 200, span },
            CannotSend => Fault::OneWay { from: vec![node], to: others, span },
            CannotReceive => Fault::OneWay { from: others, to: vec![node], span },
            CrashLoop => {
                let when = When::Every(CRASH_PERIOD_MS, span);
                at(0).crash_when(node, when, Some(MIN_DOWNTIME_MS))
            }
        });
        span.until_ms + MAX_DELAY_MS
    }
}
