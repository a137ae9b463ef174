//! The report of a hang: the call that did not return, its input, a token, and advice for that kind of code.
//!
//! An ordinary run records none of that, because it would cost time. So the check is run once more, with `--narrate`.
//! No verdict depends on what that run does.

use std::time::Duration;

use course::Budget;
use report::frame::{CodeKind, Stuck};

use super::cause::{self, End};
use super::process::Run;
use super::{Job, State, WantsAll};

/// The code is known to hang, so the second run waits only long enough for the program to say where.
const PATIENCE_MS: u64 = 600;

/// How long the second run may take to get there.
const MAX_TIME: Duration = Duration::from_secs(5);

/// Where this check of the job hangs; `None` if the second run does not get that far.
pub(super) fn locate(job: &Job, check: &str) -> Option<Stuck> {
    let job = Job {
        checks: vec![check.to_owned()],
        unlisted: false,
        options: [&job.options[..], &["--narrate".to_owned()]].concat(),
        budget: Budget { schedule_ms: job.budget.schedule_ms.min(PATIENCE_MS), ..job.budget },
        time: Some(MAX_TIME),
        ..job.clone()
    };
    let mut run = Run::start(&job, &job.checks, job.time, &WantsAll).ok()?;
    let end = run.watch(&mut State::new(&job, &WantsAll), &|_, _, _| {});
    if end == End::Hang { run.stuck.take() } else { None }
}

/// The message of the verdict.
pub(super) fn describe(stuck: &Stuck, budget: &Budget) -> String {
    let reasons = match stuck.code {
        CodeKind::Handler => {
            "The usual reason is a loop whose condition never changes. Clocks stand still during a handler and nothing \
             arrives, so to wait for something, set a timer and return."
        }
        CodeKind::Function => {
            "The usual reasons: a loop whose condition never changes, an iterator without an end, or work that grows \
             too fast with the input."
        }
        _ => return format!("{}\n\n{}", cause::hang(budget), stuck.place).trim_end().to_owned(),
    };
    format!("Your code did not give control back for {} ms.\n\n{}\n\n{reasons}", budget.schedule_ms, stuck.place)
}
