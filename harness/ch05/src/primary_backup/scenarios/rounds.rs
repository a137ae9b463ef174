//! Random runs of primary-backup replication. A run is a series of *rounds*, each of which has requests and faults,
//! and usually ends with a change of view. All of these are drawn independently, so any fault may meet any other fault,
//! a long queue, or a long silence.

use harness::exercise::Draw;
use harness::simulation::at;
use sim::Pick;

use super::builder::{ClientProfile, Cluster, FailoverRun, MAX_LOAD, SERVING_MS, Schedule};
use super::faults::{FaultKind, Pace, Round, add_clock_jumps};
use crate::primary_backup::contract::{FAULTS_MS, READY_MS};

/// The kinds of fault in a scenario.
#[derive(Clone, Copy)]
pub struct FaultMix {
    /// These are frequent in every run.
    pub often: &'static [FaultKind],
    /// Each of these is absent, rare or frequent, depending on the run.
    pub maybe: &'static [FaultKind],
}

/// The probability of each kind of fault in a round.
struct FaultRates(Vec<(FaultKind, f64)>);

impl FaultRates {
    fn draw(builder: &mut FailoverRun<'_>, mix: FaultMix) -> Self {
        const ABSENT: f64 = 0.0;
        const RARE: f64 = 0.25;
        const FREQUENT: f64 = 0.7;
        const OFTEN: f64 = 0.75;
        let drawn =
            mix.maybe.iter().map(|kind| (*kind, builder.random.weighted(&[(2, ABSENT), (1, RARE), (1, FREQUENT)])));
        FaultRates(drawn.chain(mix.often.iter().map(|kind| (*kind, OFTEN))).collect())
    }

    fn of(&self, wanted: FaultKind) -> f64 {
        self.0.iter().find(|(kind, _)| *kind == wanted).map_or(0.0, |(_, rate)| *rate)
    }
}

/// Rounds at this pace, with these faults. Wall clocks may be wrong in any run.
///
/// Finds mistakes that show only when a fault meets a change of view, such as data, buffered requests or
/// acknowledgements of one view that count in a later one.
pub fn rounds(draw: &mut Draw, pace: Pace, mix: FaultMix) -> Schedule {
    const FLOOD_PROBABILITY: f64 = 0.35;
    // A few runs begin without a backup. Only tokens depend on which ones.
    let has_backup = !draw.index.is_multiple_of(7);
    let servers = draw.random.pick(&[2, 3]);
    let mut builder = FailoverRun::new(&mut draw.random, Cluster { servers, has_backup });
    if pace == Pace::Busy {
        builder.profile = ClientProfile::busy(builder.random);
    }
    let rates = FaultRates::draw(&mut builder, mix);
    // A replaced primary can give a wrong answer only if clients still ask it.
    builder.profile.misdirected_share = builder.profile.misdirected_share.max(rates.of(FaultKind::Replaced) / 2.0);
    let may_crash = rates.of(FaultKind::Crash) > 0.0;
    let ends_ms = round_ends_ms(&mut builder, pace);
    let takeover_probability = builder.random.pick(&[0.4, 0.7, 0.9]);
    let heal_ms = ends_ms[ends_ms.len() - 1];
    let max_requests = MAX_LOAD / ends_ms.len();
    let mut from_ms = 0;
    let mut clock_jumps_ms = Vec::new();
    for until_ms in ends_ms {
        let is_last = until_ms == heal_ms;
        let onset_ms = onset_ms(&mut builder, from_ms, until_ms);
        let mut round = Round { from_ms, onset_ms, until_ms, heal_ms, pace, takeover: false, may_crash };
        add_requests(&mut builder, round, max_requests);
        if is_last && builder.maybe(FLOOD_PROBABILITY) {
            builder.flood_of_late_copies(onset_ms + 1);
        }
        round.takeover = builder.maybe(takeover_probability) && builder.latest_view().backup.is_some();
        for &(kind, rate) in &rates.0 {
            if builder.maybe(rate) {
                round.add_fault(&mut builder, kind);
            }
        }
        // Half of the runs end their faults in a view that is not new.
        let change_probability = if is_last { 0.5 } else { 0.9 };
        if builder.spare_views > 0 && builder.maybe(change_probability) {
            builder.random_view_change(until_ms, round.takeover);
        }
        clock_jumps_ms.extend([onset_ms + 30, until_ms]);
        from_ms = until_ms;
    }
    clock_jumps_ms.extend([heal_ms, heal_ms + READY_MS]);
    add_clock_faults(&mut builder, &rates, &clock_jumps_ms);
    builder.end_with_reads(heal_ms)
}

/// The first primary's clocks may be slow, and wall clocks may jump at some of these times.
fn add_clock_faults(builder: &mut FailoverRun<'_>, rates: &FaultRates, jumps_ms: &[u64]) {
    const JUMP_PROBABILITY: f64 = 0.4;
    if builder.maybe(rates.of(FaultKind::Slow) / 2.0) {
        // In parts per million: the clocks run at 40 %, 15 % or 5 % of their speed, so a lease outlasts a takeover.
        let ppm = builder.random.pick(&[-600_000, -850_000, -950_000]);
        builder.fault(at(0).drift_clock(builder.servers[0], ppm));
    }
    if builder.maybe(JUMP_PROBABILITY) {
        add_clock_jumps(builder, jumps_ms);
    }
}

/// When each round ends, in milliseconds. In some runs one round takes all the time that is left for faults.
fn round_ends_ms(builder: &mut FailoverRun<'_>, pace: Pace) -> Vec<u64> {
    const LONG_ROUND_PROBABILITY: f64 = 0.25;
    const MAX_UNUSED_MS: u64 = 300;
    // A run mixes two ranges of lengths. They spread from less than a round trip to enough for a view to serve.
    let mut any_range_ms = || builder.random.weighted(&[(1, 3..=40), (2, 30..=90), (2, 60..=200), (1, 330..=450)]);
    let any = [any_range_ms(), any_range_ms()];
    let (ranges_ms, count) = match pace {
        Pace::Any => (any, builder.random.weighted(&[(1, 1), (1, 2), (1, 3), (1, 4), (2, 6), (2, 9), (1, 18)])),
        Pace::Unhurried => ([330..=450, 400..=600], builder.within(2..=5)),
        Pace::Busy => ([25..=60, 100..=170], 10),
        Pace::Long => (any, builder.within(1..=3)),
    };
    let mut ends_ms = Vec::new();
    let mut at_ms = 0;
    for _ in 0..count {
        let range_ms = builder.random.pick(&ranges_ms);
        at_ms += builder.within(range_ms);
        ends_ms.extend((at_ms <= FAULTS_MS).then_some(at_ms));
    }
    if pace == Pace::Long || (pace == Pace::Any && builder.maybe(LONG_ROUND_PROBABILITY)) {
        let last = ends_ms.len() - 1;
        let any = builder.within(0..=last as u64) as usize;
        let left_ms = FAULTS_MS - ends_ms[last];
        let long = if pace == Pace::Long { last } else { any };
        let more_ms = left_ms - builder.within(0..=left_ms.min(MAX_UNUSED_MS));
        ends_ms[long..].iter_mut().for_each(|end_ms| *end_ms += more_ms);
    }
    ends_ms
}

/// Adds the requests of a round.
fn add_requests(builder: &mut FailoverRun<'_>, round: Round, max_requests: usize) {
    const SHORT_ROUND_MS: u64 = 100;
    /// A round trip takes at most 20 ms, so by then a new backup has usually acknowledged its data.
    const OVER_A_ROUND_TRIP_MS: u64 = 22;
    let Round { from_ms, onset_ms, until_ms, pace, .. } = round;
    if pace == Pace::Busy {
        // A short round without requests lets a server come back to its role before the store has changed.
        let count = if until_ms - from_ms < SHORT_ROUND_MS && builder.maybe(0.5) { 0 } else { max_requests };
        let at_ms = onset_ms.max(from_ms + OVER_A_ROUND_TRIP_MS);
        return builder.burst(count, at_ms);
    }
    let count = builder.random.weighted(&[(1, 0), (1, 2), (1, 6), (3, max_requests)]).min(max_requests);
    let first_ms = builder.random.weighted(&[(2, from_ms), (1, onset_ms)]);
    builder.traffic(count, first_ms..=until_ms, &[(1, from_ms), (2, onset_ms), (1, from_ms + SERVING_MS)]);
}

/// When the faults of a round begin: while the data is on its way, soon after, shortly before the end, or at any time.
fn onset_ms(builder: &mut FailoverRun<'_>, from_ms: u64, until_ms: u64) -> u64 {
    const LONG_ROUND_MS: u64 = 1_000;
    let late_ms = until_ms.saturating_sub(builder.within(5..=40));
    let early_ms = from_ms + builder.within(1..=60);
    let any_ms = builder.within(from_ms..=until_ms);
    let at_ms = builder.random.pick(&[from_ms, early_ms, late_ms, any_ms]);
    let has_long_faults = until_ms - from_ms > LONG_ROUND_MS && builder.maybe(0.7);
    if has_long_faults { early_ms } else { at_ms.clamp(from_ms, until_ms - 1) }
}
