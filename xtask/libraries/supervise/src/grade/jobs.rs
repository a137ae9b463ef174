//! Grading processes side by side, as many at a time as the machine has cores.

use course::Budget;
use system::Failure;
use system::meter::Meter;
use system::threads::{cores, parallel};

use crate::{Job, Outcome};

/// The most processes of one exercise, unless the run is deep.
const SHARES: usize = 3;

/// Divides the checks of an exercise among processes, so that even one exercise uses two cores. The last of many checks
/// has the longest runs, so it begins at once, in a process of its own. The division is the same on every machine, because
/// it decides which checks are still run when many hang. In a deep run, each check has a process, and all cores are used.
pub(super) fn shares(job: Option<Job>, deep: bool) -> Vec<Job> {
    let Some(job) = job else { return Vec::new() };
    let checks = job.checks.len();
    let share_of = |index: usize| match index {
        _ if deep => index,
        _ if index + 1 == checks && checks > 2 * SHARES => SHARES - 1,
        _ => half_of(index),
    };
    let budget = Budget { exercise_ms: job.budget.exercise_ms / checks.clamp(1, 2) as u64, ..job.budget };
    let share = |share: usize| {
        let mine = job.checks.iter().enumerate().filter(|(index, _)| share_of(*index) == share);
        Job { checks: mine.map(|(_, check)| check.clone()).collect(), budget, ..job.clone() }
    };
    (0..checks).map(share).take_while(|share| !share.checks.is_empty()).collect()
}

/// The first check is often the longest and the next ones are shorter, so the process with the first gets one fewer of
/// them.
fn half_of(index: usize) -> usize {
    usize::from(matches!(index % 4, 1 | 2))
}

/// Runs the jobs that are present, as many at a time as there are cores.
///
/// # Errors
/// If a program was not built correctly.
pub fn run_all(jobs: &[Option<Job>], meter: &Meter) -> Result<Vec<Option<Outcome>>, Failure> {
    run_each(jobs, |job| Some(crate::run(job.as_ref()?, &progress_reporter(job.as_ref()?, meter))))
}

/// Tells the meter how far a job has come.
pub(super) fn progress_reporter<'a>(job: &'a Job, meter: &'a Meter) -> impl Fn(&str, u64, u64) + 'a {
    move |check: &str, schedules: u64, situations: u64| {
        let so_far = match (schedules, situations) {
            (0, _) => String::new(),
            (_, 0) => format!(" ({schedules} schedules)"),
            _ => format!(" ({schedules} schedules, {situations} states)"),
        };
        meter.detail(format!("{}: {}{so_far}", job.exercise, report::text::sentence(check)));
    }
}

/// As [`run_all`], where `run` runs a job.
pub(super) fn run_each<T: Sync>(
    jobs: &[T],
    run: impl Fn(&T) -> Option<Outcome> + Sync,
) -> Result<Vec<Option<Outcome>>, Failure> {
    // The shares of one exercise are of unequal length, so the system spreads them better than we could.
    let outcomes = parallel(if jobs.len() <= SHARES && cores() > 1 { SHARES } else { cores() }, jobs, run);
    match outcomes.iter().flatten().find_map(|outcome| outcome.misbuilt.as_deref()) {
        Some(why) => Err(misbuilt(why)),
        None => Ok(outcomes),
    }
}

/// It is better to give no verdict than one that others would not get.
pub fn misbuilt(why: &str) -> Failure {
    Failure::new(format!(
        "There is no verdict, because the grading program was not built correctly: {why}.\n\nSomething here overrides \
         the flags of the course. Look for RUSTFLAGS, CARGO_ENCODED_RUSTFLAGS and RUSTC_WRAPPER in the environment, \
         and for `rustflags`, `rustc-wrapper` and `[profile` in cargo's configuration: a .cargo/config.toml in a \
         folder above this one, or the config.toml in ~/.cargo. Remove the conflicting setting and run the command \
         again."
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_of_many_checks_has_a_process_of_its_own_and_no_check_is_lost() {
        let divided = |checks: usize, deep| {
            let job = Job {
                program: "grade".into(),
                exercise: "toy".to_owned(),
                checks: (0..checks).map(|place| place.to_string()).collect(),
                unlisted: false,
                options: Vec::new(),
                budget: Budget { schedule_ms: 1, exercise_ms: 1, memory_mib: 1, output_kib: 1, grade_s: 1 },
                time: None,
                apart: false,
            };
            shares(Some(job), deep).iter().map(|share| share.checks.concat()).collect::<Vec<_>>().join(" ")
        };
        assert_eq!([1, 2, 5, 8].map(|checks| divided(checks, false)), ["0", "0 1", "034 12", "034 1256 7"]);
        assert_eq!(divided(3, true), "0 1 2");
    }
}
