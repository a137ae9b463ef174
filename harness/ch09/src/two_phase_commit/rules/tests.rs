use std::convert::Infallible;

use harness::processes::{Clients, Cluster};
use harness::simulation::{Timeline, n};
use harness::{Context, Process};
use sim::{Local, Seed, World};

use super::*;
use crate::two_phase_commit::contract::Branch;
use crate::two_phase_commit::world::Ask;

/// This node aborts every transfer at once.
#[derive(Clone, Hash)]
struct Aborting;

impl Process for Aborting {
    type Message = ();
    type Timer = ();
    type Config = Either<(), Branch>;
    type Input = Either<Transfer, Infallible>;
    type Output = Either<Answer, Infallible>;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Aborting
    }

    fn on_input(&mut self, request: Self::Input, context: &mut Context<'_, Self>) {
        let Either::First(Transfer { client, reference, .. }) = request;
        context.output(Either::First(Answer { client, reference, outcome: Outcome::Aborted }));
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

/// Whether a transfer at this time may be aborted, if n2 crashes for 300 ms at each of the other times.
fn may_abort(request_ms: u64, crashes_ms: [u64; 2]) -> bool {
    let mut timeline = Timeline::<Banking>::new(3, ());
    crashes_ms.into_iter().for_each(|at_ms| timeline.at_ms(at_ms).crash_for(n(2), 300));
    timeline.at_ms(request_ms).ask(coordinator(), Ask(Transfer::over(0, 101, 100, &[n(2), n(3)])));
    let schedule = timeline.end_at_ms(2_000);
    let clients = Clients::<Banking> { nodes: |configs| Box::new(Local::new(configs, |_: &Aborting| None)) };
    let mut world = World::new(clients.setup(&schedule, Seed::new(1)), clients.host(&schedule));
    commits_between_faults(&clients.script(&schedule, &mut world)).is_ok()
}

#[test]
fn crashes_that_overlap_or_touch_excuse_an_abort_until_the_last_restart() {
    assert!(may_abort(600, [100, 350]) && !may_abort(750, [100, 350]));
    assert!(may_abort(650, [400, 100]) && !may_abort(800, [400, 100]));
}
