//! Scenarios in which several generators take turns, for the promises that hold in many kinds of runs.

use harness::exercise::Draw;
use sim::Pick;

use super::group::Schedule;
use super::trouble;

/// A run about crashed nodes.
pub fn crashes(draw: &mut Draw) -> Schedule {
    match draw.index % 44 {
        36.. => super::long_gone(draw),
        31.. => super::one_by_one(draw),
        _ => super::crashes(draw),
    }
}

/// A run about nodes that leave.
pub fn leaves(draw: &mut Draw) -> Schedule {
    match (draw.index % 50, draw.index % 3) {
        (44.., _) => super::farewell_after_restarts(draw),
        (36.., _) => super::busy_farewell(draw),
        (33.., _) => super::farewell_after_pause(draw),
        (_, 2) => super::farewell_after_crashes(draw),
        _ => super::leaves(draw),
    }
}

/// A run about nodes that come back.
pub fn returns(draw: &mut Draw) -> Schedule {
    match draw.index % 12 {
        11 => super::several_pauses(draw),
        2 | 5 | 8 => super::one_pause(draw),
        _ => super::returns(draw),
    }
}

/// A run with faults of all kinds, and then none.
pub fn trouble(draw: &mut Draw) -> Schedule {
    match (draw.index % 60, draw.index % 3) {
        (48.., _) => trouble::relapses(draw),
        (_, 0) => trouble::long_partition(draw),
        (_, 1) => trouble::with_delays(draw),
        _ => trouble::with_crashes_in_handlers(draw),
    }
}

/// A run about newcomers, slow members or old messages.
pub fn others(draw: &mut Draw) -> Schedule {
    let kinds: [fn(&mut Draw) -> Schedule; 3] = [joins, slowness, super::echoes];
    draw.random.pick(&kinds)(draw)
}

fn joins(draw: &mut Draw) -> Schedule {
    if draw.index % 3 == 2 { super::joins_with_churn(draw) } else { super::joins(draw) }
}

fn slowness(draw: &mut Draw) -> Schedule {
    match draw.index % 9 {
        8 => crashes(draw),
        1 | 4 | 7 => super::one_bad_link(draw),
        2 | 5 => super::quick_restarts(draw),
        _ => super::loss_and_pauses(draw),
    }
}
