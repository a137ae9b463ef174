//! Throughput against the number of workers.
//!
//! The figure is measured in the same world in which the promises are checked. So it shows what the code under test
//! does, not what the textbook says. The promises end at 32 workers, but the figure goes further, because the bend is
//! the interesting part.

use explore::Schedule;
use harness::exercise::World;
use render::chart::{Chart, Series};
use sim::Seed;

use super::super::world::Datacenter;
use super::super::world::history::{History, Outcome};
use super::super::world::schedule::{Detail, Entry};
use super::{Job, TASKS_PER_WORKER};

/// The numbers of workers at which the points are measured.
const SIZES: [u32; 12] = [1, 2, 4, 8, 12, 16, 24, 32, 40, 48, 56, 64];

/// In the second curve, one worker in this many is slow.
const SLOW_ONE_IN: u32 = 8;

/// How many times as long a slow worker takes.
const SLOW_TIMES: u64 = 10;

/// Measures the throughput and draws the figure.
///
/// # Errors
///
/// If a job does not succeed, the error describes its outcome.
pub fn draw(datacenter: &Datacenter) -> Result<Chart, String> {
    let mut ideal = Vec::new();
    let mut healthy = Vec::new();
    let mut some_slow = Vec::new();
    for workers in SIZES {
        let x = f64::from(workers);
        let history = play(datacenter, workers, 0)?;
        ideal.push((x, x * history.tasks as f64 * 1000.0 / history.work_ms as f64));
        healthy.push((x, tasks_per_second(&history)));
        let slow = workers / SLOW_ONE_IN;
        if slow > 0 {
            some_slow.push((x, tasks_per_second(&play(datacenter, workers, slow)?)));
        }
    }
    Ok(Chart {
        title: "Throughput against workers".to_owned(),
        description: describe(&ideal, &healthy, &some_slow),
        x_title: "workers".to_owned(),
        y_title: "tasks per second".to_owned(),
        series: vec![
            Series::ideal("ideal", ideal),
            Series::measured("all healthy", healthy),
            Series::measured("one in eight slow", some_slow),
        ],
    })
}

/// The text that accompanies the figure. Each point is a number of workers and a throughput.
fn describe(ideal: &[(f64, f64)], healthy: &[(f64, f64)], some_slow: &[(f64, f64)]) -> String {
    let share = |points: &[(f64, f64)], workers: f64| {
        let at = |points: &[(f64, f64)]| points.iter().find(|(x, _)| *x == workers).map_or(f64::NAN, |(_, y)| *y);
        100.0 * at(points) / at(ideal)
    };
    format!(
        "The ideal rises in a straight line. The measured throughput is {:.0} % of the ideal with 8 workers, {:.0} % \
         with 32 workers and {:.0} % with 64 workers. If one worker in eight is ten times as slow, it is {:.0} % with \
         8 workers and {:.0} % with 32.",
        share(healthy, 8.0),
        share(healthy, 32.0),
        share(healthy, 64.0),
        share(some_slow, 8.0),
        share(some_slow, 32.0),
    )
}

fn tasks_per_second(history: &History) -> f64 {
    history.tasks as f64 * 1000.0 / history.ended_ms.max(1) as f64
}

/// Runs a job on this many workers, of which `slow` are slow.
fn play(datacenter: &Datacenter, workers: u32, slow: u32) -> Result<History, String> {
    let faults = (0..slow).map(|nth| Entry::Slow { worker: nth * SLOW_ONE_IN, times: SLOW_TIMES }).collect();
    let mut schedule: Schedule<_, _> = Job { workers, tasks: u64::from(workers) * TASKS_PER_WORKER }.with(faults);
    schedule.setup.detail = Detail::Numbers;
    let history = datacenter.play(Seed::new(1).part("figure", 0), &schedule).into_seen()?;
    match &history.outcome {
        Outcome::Returned(Ok(_)) => Ok(history),
        other => Err(format!("with {workers} workers the job did not succeed: {other:?}")),
    }
}
