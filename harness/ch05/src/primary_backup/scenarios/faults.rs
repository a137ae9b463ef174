//! Random faults for primary-backup replication. Most belong to a *round*: a part of a run that usually ends with a
//! change of view.

use harness::NodeId;
use harness::processes::variety::wrong_clocks;
use harness::processes::{Entry, Who};
use harness::simulation::{at, message};
use sim::{Fault, Pick, Span, When};

use super::builder::FailoverRun;
use crate::primary_backup::contract::RUN_MS;
use crate::primary_backup::world::Action;

/// The kinds of fault in a round.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FaultKind {
    /// A server crashes.
    Crash,
    /// Messages between the primary and the backup are lost.
    Lost,
    /// Messages between the primary and the backup are delayed, or one of the two is paused.
    Late,
    /// Old messages and old views arrive again.
    Duplicate,
    /// The primary or the backup hears of views late or never.
    StaleView,
    /// A primary does not hear that it is replaced, and clients keep asking it.
    Replaced,
    /// The clocks of a server run slow, for the whole run.
    Slow,
}

/// How the rounds of a run follow each other.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Pace {
    /// Any number of rounds of any length.
    Any,
    /// Each round lasts long enough for its view to serve.
    Unhurried,
    /// Many short rounds, in each of which all clients ask at once while some messages get through.
    Busy,
    /// A few rounds, the last of which takes all the time that is left for faults.
    Long,
}

/// The ways in which a kind of fault can happen.
#[derive(Clone, Copy)]
enum Mechanism {
    RandomLoss,
    OneWayPartition,
    Partition,
    Pause,
    SlowLink,
    Jitter,
    RandomDuplicates,
    OldDuplicates,
    LateViews,
    UnnoticedTakeover,
    Crash,
    Nothing,
}

/// The properties of a round that its requests and faults depend on.
#[derive(Clone, Copy)]
pub struct Round {
    /// When the round begins, in milliseconds.
    pub from_ms: u64,
    /// When the faults begin, in milliseconds.
    pub onset_ms: u64,
    /// When the round ends, in milliseconds.
    pub until_ms: u64,
    /// When the last round ends, in milliseconds.
    pub heal_ms: u64,
    /// The pace of the run.
    pub pace: Pace,
    /// Whether the backup is to take over at the end.
    pub takeover: bool,
    /// Whether the run has crashes. It then has no pauses, because a crash would erase what a paused server was told.
    pub may_crash: bool,
}

impl Round {
    /// Adds a fault. It ends within the round, with the round, or in a later round.
    pub fn add_fault(self, builder: &mut FailoverRun<'_>, kind: FaultKind) {
        /// Keeps a delay shorter than the longer rounds of a busy run, so that messages get through within a round.
        const MAX_BUSY_DELAY_MS: u64 = 60;
        let Round { onset_ms, until_ms, heal_ms, .. } = self;
        let primary = builder.latest_view().primary;
        let backup = builder.latest_view().backup.unwrap_or_else(|| builder.other(primary));
        let (from, to) = builder.random.weighted(&[(2, (primary, backup)), (1, (backup, primary))]);
        let sooner_ms = builder.within(onset_ms + 1..=until_ms);
        let later_ms = until_ms + builder.within(1..=120);
        let span =
            Span::new(onset_ms, builder.random.weighted(&[(1, sooner_ms), (2, until_ms), (1, later_ms)]).min(heal_ms));
        let by_ms = builder.random.pick(&[15, 40, 100, 250, 1_000]);
        let by_ms = if self.pace == Pace::Busy { by_ms.min(MAX_BUSY_DELAY_MS) } else { by_ms };
        // A view is stable only when its servers have heard of it. So none stays behind for long after the faults end,
        // or the last requests would have no deadline.
        let up_to_date_by_ms = heal_ms + 20;
        match self.mechanism(builder, kind) {
            Mechanism::RandomLoss => {
                let percent = builder.random.pick(&[15, 40, 60]);
                builder.fault(Fault::Lossy { percent, span });
            }
            Mechanism::OneWayPartition => builder.fault(Fault::OneWay { from: vec![from], to: vec![to], span }),
            Mechanism::Partition => builder.fault(Fault::Partition { side: vec![primary], span }),
            Mechanism::Pause => builder.fault(Fault::Pause { node: from, span }),
            Mechanism::SlowLink => builder.fault(Fault::SlowLink { from, to, by_ms, span }),
            Mechanism::Jitter => builder.fault(Fault::Jittery { up_to_ms: by_ms, span }),
            Mechanism::RandomDuplicates => builder.fault(Fault::Duplicating { percent: 70, span }),
            Mechanism::OldDuplicates => {
                // With 400 ms, which is more than `READY_MS`, a duplicate can arrive when the last view must already
                // serve.
                let beyond_the_faults_ms = heal_ms + 400 - onset_ms;
                let max_delay_ms = builder.random.pick(&[100, 300, beyond_the_faults_ms]);
                add_duplicates(builder, (from, to), onset_ms, Span::new(10, max_delay_ms));
            }
            Mechanism::LateViews => {
                let for_ms = (until_ms + by_ms).min(up_to_date_by_ms) - onset_ms;
                builder.add_action(to, Action::Behind(for_ms), onset_ms);
            }
            Mechanism::UnnoticedTakeover => {
                let for_ms = builder.random.weighted(&[(1, 200), (2, RUN_MS)]).min(up_to_date_by_ms - until_ms);
                builder.add_action(primary, Action::Behind(for_ms), until_ms - 1);
            }
            Mechanism::Crash => self.crash_a_server(builder),
            Mechanism::Nothing => {}
        }
    }

    /// Draws the way in which this kind of fault happens in this round.
    fn mechanism(self, builder: &mut FailoverRun<'_>, kind: FaultKind) -> Mechanism {
        use Mechanism::*;
        // The sum of a list decides which number is drawn. So tokens depend even on the weight of a single choice.
        let weights: &[(usize, Mechanism)] = match kind {
            FaultKind::Lost if self.pace == Pace::Busy => &[(2, RandomLoss)],
            FaultKind::Lost if self.pace == Pace::Long => &[(2, OneWayPartition), (2, Partition)],
            FaultKind::Lost => &[(2, RandomLoss), (2, OneWayPartition), (2, Partition)],
            FaultKind::Late if self.may_crash => &[(3, SlowLink), (3, Jitter)],
            FaultKind::Late => &[(1, Pause), (2, SlowLink), (3, Jitter)],
            FaultKind::Duplicate => &[(1, RandomDuplicates), (5, OldDuplicates)],
            FaultKind::StaleView => &[(6, LateViews)],
            FaultKind::Replaced if self.takeover => &[(6, UnnoticedTakeover)],
            FaultKind::Crash if builder.spare_views > 0 => &[(6, Crash)],
            FaultKind::Replaced | FaultKind::Crash | FaultKind::Slow => &[(6, Nothing)],
        };
        // Tokens depend on a draw of 64 bits here, and `Pick::weighted` draws 32.
        let choices: Vec<_> = weights.iter().flat_map(|&(weight, it)| std::iter::repeat_n(it, weight)).collect();
        choices[builder.within(0..=choices.len() as u64 - 1) as usize]
    }

    /// The primary crashes before a takeover, or another server crashes. After its restart it may hear of no view for a
    /// while, and get old messages.
    fn crash_a_server(self, builder: &mut FailoverRun<'_>) {
        /// Until this time a crash may come just before one of the server's first messages.
        const EARLY_MS: u64 = 100;
        const RESTART_PROBABILITY: f64 = 0.9;
        const MAX_BEHIND_MS: u64 = 400;
        let primary = builder.latest_view().primary;
        let for_ms = builder.random.weighted(&[(2, 1), (2, 10), (1, 200)]);
        let node = if self.takeover { primary } else { builder.other(primary) };
        let mut at_ms = self.onset_ms;
        builder.spare_views -= 1;
        if self.takeover {
            at_ms = self.until_ms.saturating_sub(builder.within(1..=15));
            crash_primary(builder, at_ms, for_ms);
        } else {
            let sending = When::BeforeSend(builder.within(1..=3) as u32);
            let when = if at_ms < EARLY_MS && builder.maybe(0.3) { sending } else { When::At(at_ms.max(1)) };
            let back_after_ms = builder.maybe(RESTART_PROBABILITY).then_some(for_ms);
            builder.fault(at(0).crash_when(node, when, back_after_ms));
        }
        if builder.maybe(0.5) {
            builder.add_action(node, Action::Behind((self.heal_ms - at_ms).min(MAX_BEHIND_MS)), at_ms);
            replay_first_messages(builder, node, at_ms + for_ms);
        }
    }
}

/// After its restart, a server gets the first three messages of each other server again.
pub fn replay_first_messages(builder: &mut FailoverRun<'_>, to: NodeId, restart_ms: u64) {
    for from in builder.servers.clone().into_iter().filter(|from| *from != to) {
        (1..=3).for_each(|nth| builder.fault(at(0).duplicate(message(from, to, nth), restart_ms + 5)));
    }
}

/// The primary crashes as soon as its backup may take over, and restarts after `for_ms`.
pub fn crash_primary(builder: &mut FailoverRun<'_>, at_ms: u64, for_ms: u64) {
    // `Who::Leader` is the primary, once its backup may take over.
    builder.entries.push(at(at_ms).crash_for(Who::Leader, for_ms));
}

/// Some messages on this link arrive once more, and their sender and receiver hear of a view again. The delays are in
/// this span, and those of the views count from `from_ms`.
pub fn add_duplicates(builder: &mut FailoverRun<'_>, (from, to): (NodeId, NodeId), from_ms: u64, delays: Span) {
    /// The most old messages that the contract allows on a narrow link (fine print 6).
    const MESSAGES: u32 = 5;
    // The number of requests is an estimate of the number of messages on the link so far.
    let any = builder.within(0..=builder.requests.len() as u64) as u32;
    let skipped = builder.random.pick(&[0, any / 2, any]);
    for nth in skipped + 1..=skipped + MESSAGES {
        let after_ms = builder.within(delays.from_ms..=delays.until_ms);
        builder.fault(at(0).duplicate(message(from, to, nth), after_ms));
    }
    for node in [from, to] {
        let older = builder.random.weighted(&[(2, 0), (2, 1), (1, 2), (1, 3)]);
        let after_ms = builder.within(delays.from_ms..=delays.until_ms);
        builder.add_action(node, Action::Remind(older), from_ms + after_ms);
    }
}

/// Wall clocks are wrong, or jump at some of these moments.
pub fn add_clock_jumps(builder: &mut FailoverRun<'_>, moments_ms: &[u64]) {
    let faults = wrong_clocks(&builder.servers, moments_ms, builder.random);
    builder.entries.extend(faults.into_iter().map(Entry::Fault));
}
