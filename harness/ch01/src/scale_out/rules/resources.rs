//! Rules about the resources that a coordinator uses: duplicate executions, open tasks, memory, and work after the job
//! was cancelled. The mocks note the first event that exceeds a bound, and these rules report it.

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;

use super::duration::done_again;
use super::shared::{COORDINATOR, count_if_done, describe_outcome};
use super::titles::*;
use crate::scale_out::contract::{GROWTH_BYTES, OPEN_TASK_BYTES};
use crate::scale_out::world::history::History;
use crate::scale_out::world::records::extra_allowed;

/// Evidence: a situation that must occur in some run for a pass to count.
pub const DROPPED: &str = "the caller goes away while tasks are executed";

/// Hedging stays within its budget. An execution is extra if an earlier one of its task has returned a result, or still
/// may.
pub fn few_extra(history: &History, _: &mut Evidence) -> Verdict {
    let allowed = extra_allowed(&history.policy, history.tasks);
    let Some(event) = history.records.extra_at else { return Ok(()) };
    let extra = history.records.extra;
    let percent = history.policy.hedge_percent;
    Err(Violation::of(
        FEW_EXTRA,
        "the coordinator started too many extra executions: copies of tasks that had finished or were still running",
        format!(
            "at most {allowed}: one for each of {} workers, plus {percent}% of {} tasks",
            history.policy.workers, history.tasks
        ),
        format!("{extra} extra executions; {}", describe_outcome(history)),
    )
    .at(event))
}

/// At most `max_open` tasks are taken and without a result at any time.
pub fn few_open(history: &History, evidence: &mut Evidence) -> Verdict {
    count_if_done(history, evidence);
    let Some(event) = history.records.peak_open_at else { return Ok(()) };
    Err(Violation::of(
        FEW_OPEN,
        format!("the coordinator had {} tasks open at the same time", history.records.peak_open),
        format!(
            "at most {} (`max_open`): take a task from the source only when there is room",
            history.policy.max_open
        ),
        format!("{} of {} tasks", history.records.peak_open, history.tasks),
    )
    .at(event))
}

/// The second half of a job needs hardly more memory than the first, apart from that of its open tasks.
pub fn memory_bounded(history: &History, evidence: &mut Evidence) -> Verdict {
    count_if_done(history, evidence);
    // Unfinished tasks still take memory in our own records.
    if history.records.done < history.tasks {
        return Ok(());
    }
    let growth = history.records.second_half_peak_bytes.saturating_sub(history.records.first_half_peak_bytes);
    // One task per worker is open in both halves. Further ones may pile up, or need more memory as they are retried.
    let waiting = history.records.peak_open.saturating_sub(history.policy.workers.into());
    let allowed = GROWTH_BYTES + waiting as usize * OPEN_TASK_BYTES;
    if growth <= allowed {
        // No other job is long enough to show a count that overflows, or a coordinator that slows down.
        return done_again(history, evidence);
    }
    let allowance = match waiting {
        0 => "however many tasks there are".to_owned(),
        _ => format!("which allows for {}", plural(history.records.peak_open, "open task")),
    };
    Err(Violation::of(
        BOUNDED_MEMORY,
        format!("in the second half of a job of {} tasks, the coordinator's memory use kept growing", history.tasks),
        format!("at most {allowed} bytes more, {allowance}: keep nothing about finished tasks"),
        format!("{growth} bytes more, or {} per task", growth as u64 / (history.tasks / 2)),
    )
    .by_fine_print("Memory")
    .with_remark_at_ms(history.ended_ms, COORDINATOR, "its memory has grown with the job")
    .with_brief_diagram())
}

/// Once the future of the job is dropped, the coordinator calls neither the source nor a worker.
pub fn stops(history: &History, evidence: &mut Evidence) -> Verdict {
    let Some(dropped_ms) = history.dropped_ms else { return Ok(()) };
    if history.records.unfinished {
        evidence.count(DROPPED);
    }
    let Some(event) = history.records.late_at else { return Ok(()) };
    Err(Violation::of(
        DROPPED_JOB,
        format!("the caller dropped the job at {dropped_ms} ms, but the coordinator kept working on it"),
        "it takes no more tasks, and sends nothing more to the workers",
        format!("{} to the source or the workers", plural(history.records.late_calls, "more call")),
    )
    .at(event)
    .because(history.ended))
}
