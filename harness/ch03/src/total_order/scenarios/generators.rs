//! Combines a *shape*, which is a function that draws the multicasts of a run, with a choice of faults. The result is a
//! scenario for the table. So several checks can share a shape, each with the faults that it is about.

use harness::exercise::Draw;
use sim::Pick;

use super::builder::{FAULT_DELAY_MS, Faults, MEDIUM_PAUSE_MS, Schedule};

/// Draws the multicasts of a run, and places these faults around them.
pub type Shape = fn(&mut Draw, Faults) -> Schedule;

/// Runs of this shape without faults.
pub fn fault_free(shape: Shape) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| shape(draw, Faults::default())
}

/// Runs of this shape with delays as the only faults.
pub fn delayed(shape: Shape) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let faults = Faults { duplicate_ms: 0, pause_ms: 0, ..Faults::any(&mut draw.random) };
        shape(draw, faults)
    }
}

/// Runs of this shape with faults of any kind.
pub fn faulty(shape: Shape) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let faults = Faults::any(&mut draw.random);
        shape(draw, faults)
    }
}

/// Runs of this shape, mostly with duplicates that are as late as they may be.
pub fn duplicated(shape: Shape) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        // The periods 5 and 3 keep the two choices independent. The remainders matter only to replay tokens.
        let has_any_faults = draw.index % 5 == 2;
        let has_pause = draw.index.is_multiple_of(3);
        if has_any_faults {
            return faulty(shape)(draw);
        }
        let pause_ms = if has_pause { draw.random.pick(&[MEDIUM_PAUSE_MS, 2_500]) } else { 0 };
        shape(draw, Faults { duplicate_ms: FAULT_DELAY_MS, pause_ms, ..Faults::default() })
    }
}

/// Runs of a generator that chooses its faults itself.
pub fn own_faults(generator: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        // These faults are not used, but replay tokens depend on the random numbers that they consume.
        Faults::any(&mut draw.random);
        generator(draw)
    }
}

/// The same runs. A small cluster then stays idle for a minute, which finds messages that never stop.
pub fn then_idle(generator: impl Fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let mut schedule = generator(draw);
        // 65 s outlasts a timer of a minute, and is within `MAX_RUN_MS`.
        if schedule.setup.nodes <= 3 {
            schedule.setup.end_ms = schedule.setup.end_ms.max(65_000);
        }
        schedule
    }
}
