//! Rules about how long a job takes. All bounds are those of the contract. The ideal time of a job is its total work
//! divided by the number of healthy workers.

use explore::{Evidence, Verdict, Violation};

use super::result::{failure, succeeds};
use super::shared::{
    arrivals, count_if_done, describe_executions, describe_outcome, healthy, marked, time_bounds_apply,
};
use super::titles::*;
use crate::scale_out::contract::Tally;
use crate::scale_out::world::history::{History, Outcome};
use crate::scale_out::world::schedule::Entry;

/// tokio rounds every wait up to whole milliseconds.
const TIMER_RESOLUTION_MS: u64 = 1;

/// The most that a healthy job may take, in percent of the ideal time.
const HEALTHY_PERCENT: u64 = 125;

/// The most that a job with one slow worker may take, in percent of the ideal time without that worker.
const SLOW_PERCENT: u64 = 115;

/// A job without tasks returns zero at once, and sends nothing.
pub fn empty_job(history: &History, _: &mut Evidence) -> Verdict {
    let executions = history.records.executions.len();
    if history.outcome == Outcome::Returned(Ok(Tally::default()))
        && history.ended_ms <= TIMER_RESOLUTION_MS
        && executions == 0
    {
        return Ok(());
    }
    let (title, happened, event) = match &history.outcome {
        _ if history.ended_ms > TIMER_RESOLUTION_MS => (EMPTY_JOB, "an empty job did not end at once", history.ended),
        _ if executions > 0 => {
            let event = history.records.late_at.unwrap_or(history.ended);
            (SENDS_NOTHING, "an empty job sent a task to a worker", event)
        }
        Outcome::Returned(Ok(_)) => (SUM, "an empty job returned a non-zero tally", history.ended),
        _ => (EMPTY_JOB, "an empty job failed", history.ended),
    };
    Err(Violation::of(
        title,
        happened,
        format!("Ok({:?}) at 0 ms, and nothing sent to a worker", Tally::default()),
        format!("{}; {executions} executions", describe_outcome(history)),
    )
    .at(event))
}

/// A job with at most one task per worker takes about as long as one task.
pub fn small_job(history: &History, evidence: &mut Evidence) -> Verdict {
    count_if_done(history, evidence);
    const OVERHEAD_PER_TASK_MS: u64 = 3;
    let limit_ms = history.policy.usual_ms + OVERHEAD_PER_TASK_MS * history.tasks;
    let happened =
        || format!("{} tasks on {} workers took {} ms", history.tasks, history.policy.workers, history.ended_ms);
    ends_within(
        history,
        SMALL_JOB,
        limit_ms,
        happened,
        "a task takes at most `usual_ms`, and all tasks can run in parallel",
    )
}

/// A large job on healthy workers takes little more than the ideal time.
pub fn throughput(history: &History, evidence: &mut Evidence) -> Verdict {
    count_if_done(history, evidence);
    let workers = u64::from(history.policy.workers);
    let ideal_ms = history.work_ms / workers;
    let happened = || {
        let per_s = |ms: u64| history.tasks * 1000 / ms.max(1);
        let got = per_s(history.ended_ms);
        let ideal = per_s(ideal_ms);
        let busy = history.work_ms / history.ended_ms.max(1);
        format!(
            "{workers} workers completed {got} tasks per second, {}% of the ideal {ideal}; on average, only {busy} of \
             them were busy",
            ideal_ms * 100 / history.ended_ms.max(1)
        )
    };
    let why = format!("1.25 times the {ideal_ms} ms that {} tasks take on {workers} workers at best", history.tasks);
    ends_within(history, THROUGHPUT, ideal_ms * HEALTHY_PERCENT / 100, happened, &why).map_err(|violation| Violation {
        actual: format!(
            "{}\nsee it drawn: cargo test -q -p ch01-exercises --test grade -- --figure scale_out",
            violation.actual
        ),
        ..violation
    })
}

/// A job with one slow worker takes little longer than the other workers alone would need.
pub fn slow_worker_sets_no_pace(history: &History, _: &mut Evidence) -> Verdict {
    let others = u64::from(history.policy.workers) - 1;
    let ideal_ms = history.work_ms / others;
    // The bound of stage 3 of the contract. The three executions leave time to notice a late task and copy it.
    let limit_ms = ideal_ms * SLOW_PERCENT / 100 + 3 * history.policy.usual_ms;
    let is_slow =
        |worker| history.entries.iter().any(|it| matches!(*it, Entry::Slow { worker: slow, .. } if slow == worker));
    let last = history.records.executions.iter().rfind(|it| is_slow(it.worker)).map(|it| it.task);
    let happened = || {
        let last = last.map(|task| format!("; {} (the slow worker's last task)", describe_executions(history, task)));
        format!("the job took {} ms{}", history.ended_ms, last.unwrap_or_default())
    };
    let why = format!(
        "1.15 times the {ideal_ms} ms that {others} healthy workers need, plus 3 × {} ms (`usual_ms`)",
        history.policy.usual_ms
    );
    let title = if last.is_some() { SLOW_WORKER } else { HEALTHY_PACE };
    ends_within(history, title, limit_ms, happened, &why)
        .map_err(|violation| marked(violation, history.ended, arrivals(history, last)))
}

/// The job succeeds despite its faulty workers, at about the pace of the healthy ones.
pub fn done_again(history: &History, _: &mut Evidence) -> Verdict {
    succeeds(history)?;
    let healthy = healthy(history).len() as u64;
    if healthy == 0 || !time_bounds_apply(history) {
        return Ok(());
    }
    let ideal_ms = history.work_ms / healthy;
    // The bound of stage 2 of the contract.
    let limit_ms = ideal_ms * HEALTHY_PERCENT / 100 + 5 * history.policy.timeout_ms + 3 * history.policy.usual_ms;
    let happened = || format!("the job took {} ms", history.ended_ms);
    let why = format!(
        "1.25 times the {ideal_ms} ms that the {healthy} healthy workers need, plus 5 timeouts of {} ms, \
         plus 3 × {} ms",
        history.policy.timeout_ms, history.policy.usual_ms
    );
    ends_within(history, HEALTHY_PACE, limit_ms, happened, &why)
}

/// Reports a violation if the job has failed, or has taken longer than allowed. `title` is the one for the latter.
fn ends_within(
    history: &History,
    title: &'static str,
    limit_ms: u64,
    happened: impl FnOnce() -> String,
    why: &str,
) -> Verdict {
    let is_late = history.ended_ms > limit_ms + TIMER_RESOLUTION_MS;
    let expected = format!("a result within {limit_ms} ms: {why}");
    match history.outcome {
        Outcome::Returned(Ok(_)) if is_late => {
            Err(Violation::of(title, happened(), expected, describe_outcome(history)).at(history.ended))
        }
        Outcome::Returned(Ok(_)) => Ok(()),
        _ => Err(failure(history, is_late.then_some(title), expected)),
    }
}
