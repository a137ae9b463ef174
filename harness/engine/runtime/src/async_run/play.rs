//! Executes one run of an async exercise on a paused tokio clock, and notes whether it has finished, panicked or hung.
//!
//! `S` is the history of a run.

use std::collections::BTreeMap;
use std::future::Future;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::time::Duration;

use explore::{Evidence, Outcome, Remark, Trial, Verdict, Violation};
use sim::hashing::Hashing;
use sim::{Lane, Seed, Trace};

use super::pulse;
use crate::panics::{self, BEGAN, PANICKED_MS, Panic};
use crate::remote;
use crate::remote_runtime::bridge::{self, Bridge};
use crate::virtual_time::clock::{self, sleep};
use crate::virtual_time::reads;
use crate::virtual_time::record::{AsyncRun, Wait, runtime, tokio_seed};

/// The result of a run.
pub struct Played<S> {
    ending: Ending<S>,
    trace: Trace,
    evidence: Evidence,
    /// What must hold besides the rule that judges the run.
    common_rule: fn(&S) -> Verdict,
}

enum Ending<S> {
    Finished(S),
    Panicked(Panic),
    Stopped(Violation),
}

impl<S> Played<S> {
    /// A run that produced `history`, unless there was a panic or a reason to stop it.
    pub fn ended(
        history: Option<S>,
        panic: Option<Panic>,
        stopped: Option<Violation>,
        trace: Trace,
        evidence: Evidence,
    ) -> Self {
        let ending = match (panic, stopped, history) {
            (Some(panic), _, _) => Ending::Panicked(panic),
            (None, Some(violation), _) => Ending::Stopped(violation),
            (None, None, Some(history)) => Ending::Finished(history),
            (None, None, None) => unreachable!("what did not panic has come to an end"),
        };
        Played { ending, trace, evidence, common_rule: |_| Ok(()) }
    }

    /// Adds a rule that judges the history if the rule of [`judge`](Played::judge) accepts it.
    pub fn with_common_rule(self, common_rule: fn(&S) -> Verdict) -> Self {
        Played { common_rule, ..self }
    }

    /// Lets a rule judge the history. A run that did not finish breaks every promise.
    pub fn judge(self, rule: impl FnOnce(&S, &mut Evidence) -> Verdict) -> Trial {
        let mut evidence = self.evidence;
        let mut trace = self.trace;
        let mut outcome = match self.ending {
            Ending::Finished(history) => rule(&history, &mut evidence)
                .and_then(|()| (self.common_rule)(&history))
                .map_or_else(Outcome::Broken, |()| Outcome::Kept),
            Ending::Panicked(panic) => Outcome::of_panic(panic.clone()),
            Ending::Stopped(violation) => Outcome::Broken(violation),
        };
        if let Outcome::Broken(violation) = &mut outcome
            && let Some(remark) = violation.remark.clone()
        {
            let Remark { by_us, lane, words, .. } = *remark;
            let focus = trace.insert_missed_deadline(by_us, lane, words);
            // The events after the remark have moved up by one index.
            violation.because.iter_mut().filter(|event| **event >= focus).for_each(|event| event.0 += 1);
            violation.focus = Some(focus);
        }
        if let Outcome::Broken(Violation { focus: Some(focus), .. }) = &outcome {
            // The exercise's own nodes send the late copies of requests. They are not in the schedule, so shrinking
            // can't remove those that follow the violation.
            trace.faults.late_copies.retain(|arrival| arrival <= focus);
            // The same holds for the later requests of an entry that makes several.
            if let Some(end_us) = trace.events.get(focus.0 as usize).map(|event| event.at_us) {
                trace.faults.aimed_requests.retain(|request| request.at_us <= end_us);
            }
        }
        Trial { outcome, evidence, cost: u64::from(trace.len()), trace }
    }

    /// The history, for a caller that judges nothing.
    ///
    /// # Errors
    ///
    /// The reason, if the run did not finish.
    pub fn into_seen(self) -> Result<S, String> {
        match self.ending {
            Ending::Finished(history) => Ok(history),
            Ending::Panicked(panic) => Err(format!("your code panicked: {panic}")),
            Ending::Stopped(violation) => Err(violation.happened),
        }
    }

    /// The history, if the run finished.
    pub fn seen(&self) -> Option<&S> {
        match &self.ending {
            Ending::Finished(history) => Some(history),
            _ => None,
        }
    }
}

/// Plays `script` in virtual time, for at most `limit_ms` of it.
pub fn play<S, F>(seed: Seed, limit_ms: u64, trace: Trace, script: impl FnOnce(AsyncRun) -> F) -> Played<S>
where
    F: Future<Output = S>,
{
    let mut kept_run = None;
    let mut closed = None;
    let mut history = None;
    PANICKED_MS.set(None);
    let mut hashing = Hashing::new(seed);
    let _entered = hashing.enter();
    let (_, mut panics) = panics::watch(|| {
        let is_remote = remote::is_remote();
        let runtime = runtime(tokio_seed(seed), move || {
            pulse::idle();
            if !reads::idle() && is_remote {
                bridge::idle();
            }
        });
        let mut recording = None;
        let work = catch_unwind(AssertUnwindSafe(|| {
            runtime.block_on(async {
                let run = AsyncRun::new(trace);
                kept_run = Some(run.clone());
                BEGAN.set(Some(run.shared.origin));
                pulse::begin(run.shared.origin);
                if is_remote {
                    recording = Some(clock::DeadlineRecording::open(run.shared.origin));
                    Bridge::open(run.clone(), seed);
                }
                let stopped = run.clone();
                // Not dropped before the run is closed, because the report includes what the script itself waits for.
                let mut script = std::pin::pin!(script(run));
                history = tokio::select! {
                    biased;
                    () = stopped.shared.stopped.notified() => None,
                    history = &mut script => Some(history),
                    () = sleep(Duration::from_millis(limit_ms)) => None,
                };
                // What the tasks still do while the runtime takes them down is not part of the run.
                closed = Some((stopped.close(), panics::count()));
                BEGAN.set(None);
            })
        }));
        BEGAN.set(None);
        let within_runtime = runtime.enter();
        kept_run.iter().for_each(AsyncRun::drop_kept);
        drop(within_runtime);
        drop(runtime);
        bridge::close();
        work.unwrap_or_else(|panic| resume_unwind(panic))
    });
    let run = kept_run.expect("the run is made before anything of the learner's runs");
    // A panic of the script itself leaves the run open.
    let (mut record, panics_in_the_run) = closed.unwrap_or_else(|| (run.close(), panics.len()));
    panics.truncate(panics_in_the_run);
    if let Some(at_ms) = PANICKED_MS.take().filter(|_| !panics.is_empty()) {
        // The clock of a worker may be ahead of ours.
        let words = if remote::is_remote() { "then your code panics" } else { "your code panics" };
        record.trace.insert_missed_deadline(at_ms * 1_000, Lane::WORLD, words);
    }
    let ending = match (panics.into_iter().next(), history) {
        (Some(panic), _) => Ending::Panicked(panic),
        (None, Some(history)) => Ending::Finished(history),
        (None, None) => Ending::Stopped(record.flood.unwrap_or_else(|| hang(limit_ms, &record.waiting))),
    };
    Played { ending, trace: record.trace, evidence: record.evidence, common_rule: |_| Ok(()) }
}

fn hang(limit_ms: u64, waiting: &BTreeMap<u64, Wait>) -> Violation {
    let mut waits: Vec<String> =
        waiting.values().map(|wait| format!("{} (since {} ms)", wait.what, wait.since_ms)).collect();
    if waits.is_empty() {
        waits.push("nothing outside your code: your own tasks wait for each other".to_owned());
    }
    Violation::of(
        "Every call finishes",
        format!("the run never finished: at {limit_ms} ms of virtual time it was still waiting"),
        "every call finishes",
        format!("waiting for: {}", waits.join("; ")),
    )
    .with_remark_at_ms(limit_ms, Lane::WORLD, "the run is still waiting")
}

#[cfg(test)]
mod tests {
    use std::future::pending;

    use super::*;

    fn outcome<S, F: Future<Output = S>>(script: impl FnOnce(AsyncRun) -> F) -> Outcome {
        play(Seed::new(1), 1_000, Trace::new(["one"]), script).judge(|_, _| Ok(())).outcome
    }

    #[test]
    fn an_hour_passes_in_no_time() {
        let played = play(Seed::new(1), 10_000_000, Trace::default(), |run| async move {
            sleep(Duration::from_secs(3600)).await;
            run.now_ms()
        });
        assert_eq!(played.seen(), Some(&3_600_000));
    }

    #[test]
    fn a_panic_in_a_task_that_nobody_joins_is_seen() {
        let outcome = outcome(|_| async {
            tokio::spawn(async { panic!("unseen") });
            sleep(Duration::from_millis(1)).await;
        });
        assert!(matches!(&outcome, Outcome::Panicked(panic) if panic.message.contains("unseen")), "{outcome:?}");
    }

    #[test]
    fn a_panic_is_in_the_trace_at_its_time() {
        let played = play(Seed::new(1), 1_000, Trace::new(["one"]), |run| async move {
            tokio::spawn(async {
                sleep(Duration::from_millis(186)).await;
                panic!("overflow");
            });
            sleep(Duration::from_millis(500)).await;
            run.note(Lane(0), sim::Tone::Bad, "the deadline has passed");
        });
        let events: Vec<_> = played.trace.events.iter().map(|event| (event.at_us, event.lane)).collect();
        assert_eq!(events, [(186_000, Lane::WORLD), (500_000, Lane(0))]);
    }

    struct PanicsWhenDropped;

    impl Drop for PanicsWhenDropped {
        fn drop(&mut self) {
            panic!("dropped");
        }
    }

    async fn hold_forever(_guard: PanicsWhenDropped) {
        pending().await
    }

    #[test]
    fn a_panic_after_the_end_of_the_run_does_not_count() {
        let in_a_task = outcome(|_| async { drop(tokio::spawn(hold_forever(PanicsWhenDropped))) });
        assert_eq!(in_a_task, Outcome::Kept);
        let in_the_object = outcome(|run| async move {
            let _objects = [(); 2].map(|()| run.keep(std::sync::Arc::new(PanicsWhenDropped)));
        });
        assert_eq!(in_the_object, Outcome::Kept);
        let Outcome::Broken(violation) = outcome(|_| hold_forever(PanicsWhenDropped)) else { panic!("no hang") };
        assert!(violation.happened.contains("never finished"), "{}", violation.happened);
    }

    #[test]
    fn a_panic_of_a_drop_within_the_run_counts() {
        let outcome = outcome(|_| async {
            tokio::spawn(hold_forever(PanicsWhenDropped)).abort();
            sleep(Duration::from_millis(1)).await;
        });
        assert!(matches!(&outcome, Outcome::Panicked(panic) if panic.message.contains("dropped")), "{outcome:?}");
    }

    #[test]
    fn a_run_in_which_code_only_waits_for_its_own_timers_advances() {
        crate::memory::tests::alone(|| {
            outcome(|_| async {
                for _ in 0..100 {
                    tokio::time::sleep(Duration::from_millis(2)).await;
                }
            });
            let position = sim::heartbeat::take_advance().expect("virtual time has passed");
            assert_eq!((position.now_ms, position.wake_ups), (198, 99));
        });
    }

    #[test]
    fn a_hang_says_what_was_waited_for() {
        let outcome = outcome(|run| async move {
            sleep(Duration::from_millis(5)).await;
            let _wait = run.waiting("the reply to call 1");
            pending::<()>().await;
        });
        let Outcome::Broken(violation) = outcome else { panic!("{outcome:?}") };
        assert_eq!(violation.actual, "waiting for: the reply to call 1 (since 5 ms)");
    }

    #[test]
    fn work_without_end_at_one_instant_is_stopped() {
        let outcome = outcome(|run| async move {
            loop {
                run.enter().await;
            }
        });
        let Outcome::Broken(violation) = outcome else { panic!("{outcome:?}") };
        assert!(violation.happened.contains("10000 calls within one millisecond"), "{}", violation.happened);
    }

    #[cfg(tokio_unstable)]
    #[test]
    fn select_takes_its_branches_in_the_order_that_the_seed_decides() {
        let order = |seed| {
            let played = play(Seed::new(seed), 1_000, Trace::default(), |_| async {
                let mut order = Vec::new();
                for _ in 0..64 {
                    tokio::select! {
                        () = std::future::ready(()) => order.push(0),
                        () = std::future::ready(()) => order.push(1),
                    }
                }
                order
            });
            played.seen().cloned()
        };
        assert_eq!(order(1), order(1));
        assert_ne!(order(1), order(2));
    }
}
