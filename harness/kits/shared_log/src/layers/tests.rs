//! Tests the message for a run that had to be stopped because it never ends. If a learner's store runs on the learner's
//! own log, either may be the cause, and the message has to name both files.

use explore::{Outcome, Violation};
use harness::exercise::World;
use harness::processes::{Clients, History, Nodes, Run, Schedule, Step, Workload};
use sim::{Context, Local, NodeId, Process, Protocol, Seed};

/// Sets a timer without a delay, again and again.
#[derive(Clone, Hash)]
struct Spinner;

impl Process for Spinner {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = u8;
    type Output = u8;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), 0);
        Spinner
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        context.set_timer((), 0);
    }

    fn on_input(&mut self, _: u8, _: &mut Context<'_, Self>) {}
}

struct Spinning;

impl Protocol for Spinning {
    type Config = ();
    type Input = u8;
    type Output = u8;
    /// Whether the node runs on a learner's log.
    type View = bool;
    type Wire = ();
}

impl Workload for Spinning {
    type Ask = u8;
    type Extra = ();

    fn explain_stop(history: &History<Spinning>, violation: Violation) -> Violation {
        super::explain_stop(history, |has_log| *has_log, "store.rs", violation)
    }

    fn configs(schedule: &Schedule<Spinning>) -> Vec<()> {
        vec![(); schedule.setup.nodes]
    }

    fn step(request: &u8, _: NodeId, _: &History<Spinning>) -> Step<Spinning> {
        Step::Ask(*request)
    }
}

fn what_happened(nodes: Nodes<Spinning>) -> String {
    let schedule = Schedule::<Spinning> { setup: Run::of(1, 0, 10), entries: Vec::new() };
    let trial = Clients { nodes }.play(Seed::new(1), &schedule).judge(|_, _| Ok(()));
    let Outcome::Broken(violation) = trial.outcome else { panic!("the run is endless") };
    violation.happened
}

#[test]
fn a_stopped_run_names_both_files_only_if_the_log_is_the_learners() {
    let alone = what_happened(|configs| Box::new(Local::<Spinning, Spinner>::new(configs, |_| false)));
    let layered = what_happened(|configs| Box::new(Local::<Spinning, Spinner>::new(configs, |_| true)));
    assert!(!alone.contains(".rs"), "{alone}");
    assert_eq!(layered, format!("in the log (raft_snapshot.rs) or in the store (store.rs): {alone}"));
}
