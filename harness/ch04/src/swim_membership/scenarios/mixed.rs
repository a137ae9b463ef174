//! Scenarios that alternate among other scenarios, by the index of the run. They serve the promises that hold in many
//! kinds of runs, and find a mistake that shows only in a run which was written for another promise.
//!
//! Each cycle repeats how `released_runs.txt` numbers the runs of another promise, such as 31, 5 and 8 runs for the
//! removal of crashed nodes. Only replay tokens depend on these counts.

use harness::exercise::Draw;
use sim::Pick;

use super::group::Schedule;
use super::{crashing, duplicates, joining, leaving, returning, slow, trouble};

type Scenario = fn(&mut Draw) -> Schedule;

/// Goes through a cycle in which each scenario gets this many consecutive runs.
fn cycle(draw: &mut Draw, turns: &[(usize, Scenario)]) -> Schedule {
    let runs: Vec<Scenario> = turns.iter().flat_map(|&(runs, scenario)| std::iter::repeat_n(scenario, runs)).collect();
    draw.case(&runs)(draw)
}

/// A run in which members crash.
pub fn crashes(draw: &mut Draw) -> Schedule {
    cycle(draw, &[(31, crashing::crashes), (5, crashing::one_by_one), (8, crashing::long_gone)])
}

/// A run in which members leave.
pub fn leaves(draw: &mut Draw) -> Schedule {
    let usual: Scenario = |draw| cycle(draw, &[(2, leaving::leaves), (1, leaving::farewell_after_crashes)]);
    cycle(
        draw,
        &[
            (33, usual),
            (3, leaving::farewell_after_pause),
            (8, leaving::busy_farewell),
            (6, leaving::farewell_after_restarts),
        ],
    )
}

/// A run in which nodes come back.
pub fn returns(draw: &mut Draw) -> Schedule {
    let usual: Scenario = |draw| cycle(draw, &[(2, returning::returns), (1, returning::one_pause)]);
    cycle(draw, &[(11, usual), (1, returning::several_pauses)])
}

/// A run with faults of all kinds, which then end.
pub fn trouble(draw: &mut Draw) -> Schedule {
    let usual: Scenario = |draw| {
        cycle(draw, &[(1, trouble::long_partition), (1, trouble::with_delays), (1, trouble::with_crashes_in_handlers)])
    };
    cycle(draw, &[(48, usual), (12, trouble::relapses)])
}

/// A run with newcomers, slow members or late duplicates.
pub fn others(draw: &mut Draw) -> Schedule {
    let scenarios: [Scenario; 3] = [joins, slowness, duplicates::echoes];
    draw.random.pick(&scenarios)(draw)
}

fn joins(draw: &mut Draw) -> Schedule {
    cycle(draw, &[(2, joining::joins), (1, joining::joins_with_churn)])
}

fn slowness(draw: &mut Draw) -> Schedule {
    let usual: Scenario =
        |draw| cycle(draw, &[(1, slow::loss_and_pauses), (1, slow::one_bad_link), (1, slow::quick_restarts)]);
    cycle(draw, &[(8, usual), (1, crashes)])
}
