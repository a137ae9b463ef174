//! Records the run of an example in a lesson. Async code can't run in the book, so the book shows the recording.

use explore::Schedule;
use harness::exercise::World;
use sim::Seed;

/// Plays a schedule, always with the same seed, and returns the run as [JSON](render::page::run_json).
pub(crate) fn record<W: World>(world: &W, schedule: &Schedule<W::Setup, W::Entry>) -> String {
    let trial = world.play(Seed::new(1), schedule).judge(|_, _| Ok(()));
    render::page::run_json(&trial.trace)
}
