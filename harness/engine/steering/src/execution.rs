//! Runs the faults and requests that a learner's test has asked for so far, and judges the run.
//!
//! A run is a function of its [`TestScript`]. So a verdict, and each attempt of shrinking, is a fresh run from time 0.

use std::any::Any;
use std::collections::BTreeMap;
use std::rc::Rc;

use explore::{Evidence, Trial, Violation};
use report::play::Act;
use runtime::async_run::Played;
use runtime::panics::{self, Panic};
use sim::{EventId, NodeId, Seed, World};
use worlds::processes::{Cluster, MoveRecorder, Schedule, Steerable, Workload, request_entry, verdict_of};

/// The nodes that are up and have the type `N`.
pub(super) type Nodes<N> = BTreeMap<NodeId, N>;

/// An invariant of the test's own, with its name.
pub(super) type Invariant<N> = (&'static str, Rc<dyn Fn(&Nodes<N>) -> bool>);

/// Something that a test does at once.
pub(super) enum TestMove<X: Workload> {
    Act(Act),
    /// An act that the seed has chosen.
    RandomAct(Act),
    /// An input reaches a node.
    Request(NodeId, X::Input),
    /// The exercise's clients ask for something.
    Ask(NodeId, X::Ask),
}

/// Everything that determines a run.
pub(super) struct TestScript<X: Workload, N> {
    pub seed: Seed,
    pub schedule: Schedule<X>,
    /// Each with its time in microseconds, in that order.
    pub moves: Vec<(u64, Rc<TestMove<X>>)>,
    pub invariants: Vec<Invariant<N>>,
    pub until_us: u64,
}

impl<X: Workload, N> Clone for TestScript<X, N> {
    fn clone(&self) -> Self {
        TestScript {
            schedule: self.schedule.clone(),
            moves: self.moves.clone(),
            invariants: self.invariants.clone(),
            ..*self
        }
    }
}

/// A run that has got to some time.
pub(super) struct Execution<X: Workload> {
    pub world: World<X>,
    pub recorder: MoveRecorder<X>,
    /// For each move that was made, whether it had an effect, or why not.
    pub effects: Vec<Result<(), String>>,
    /// The first invariant that was violated. The run ends there.
    pub violation: Option<Violation>,
    /// Whether an invariant is running. After a panic, it says whose panic that is.
    is_in_invariant: bool,
}

/// The state of a node, if it is up and has the type `N`.
pub(super) fn state_of<X: Workload, N: Any + Clone>(world: &World<X>, node: NodeId) -> Option<N> {
    let mut state = None;
    world.show_state(node, &mut |part| state = state.take().or_else(|| part.downcast_ref().cloned()));
    state
}

pub(super) fn states<X: Workload, N: Any + Clone>(world: &World<X>) -> Nodes<N> {
    world.nodes().filter_map(|node| Some((node, state_of(world, node)?))).collect()
}

/// The result of `work`, or its first panic. As in a check, that counts even if it was caught.
pub(super) fn watched<T>(work: impl FnOnce() -> T) -> Result<T, Panic> {
    let (result, panics) = panics::watch(work);
    panics.into_iter().next().map_or_else(|| Ok(result.expect("what did not panic has returned")), Err)
}

impl<X: Workload> Execution<X> {
    /// The run at time 0.
    pub fn new<N>(exercise: &Steerable<X>, script: &TestScript<X, N>) -> Self {
        let clients = &exercise.clients;
        let planned = &script.schedule;
        let mut world = World::new(clients.setup(planned, script.seed), clients.host(planned));
        let requests = script.moves.iter().filter_map(|(at_us, made)| match &**made {
            TestMove::Ask(node, ask) => Some(request_entry(*node, ask.clone(), *at_us)),
            TestMove::Act(_) | TestMove::RandomAct(_) | TestMove::Request(..) => None,
        });
        let recorder = MoveRecorder::begin(&exercise.playground, planned, requests, &mut world);
        Execution { world, recorder, effects: Vec::new(), violation: None, is_in_invariant: false }
    }

    /// The whole run, without what its nodes print, and the panic that has ended it.
    pub fn to_the_end<N: Any + Clone>(exercise: &Steerable<X>, script: &TestScript<X, N>) -> (Self, Option<Panic>) {
        let mut execution = Execution::new(exercise, script);
        let panic = sim::inspect::redirected(|_| {}, || watched(|| execution.catch_up(script))).err();
        (execution, panic)
    }

    /// Whether the run has ended early.
    pub fn has_failed(&self) -> bool {
        self.violation.is_some() || self.world.stopped().is_some()
    }

    /// Makes the moves that are not made yet, and runs to the end of the script.
    pub fn catch_up<N: Any + Clone>(&mut self, script: &TestScript<X, N>) {
        for (at_us, made) in &script.moves[self.effects.len()..] {
            self.run_until(*at_us, &script.invariants, |_| false);
            if self.has_failed() {
                return;
            }
            // A handler may panic at once, and the move has been made even then.
            self.effects.push(Ok(()));
            let effect = self.make(made);
            *self.effects.last_mut().expect("it was just added") = effect;
        }
        self.run_until(script.until_us, &script.invariants, |_| false);
    }

    fn make(&mut self, made: &TestMove<X>) -> Result<(), String> {
        match made {
            TestMove::Act(act) | TestMove::RandomAct(act) => self.recorder.act(act, &mut self.world),
            TestMove::Request(node, input) => self.recorder.input(*node, input.clone(), &mut self.world),
            TestMove::Ask(..) => self.recorder.make_next_request(&mut self.world),
        }
    }

    /// Runs until `find` has found something, but at most to that time.
    pub fn wait<N: Any + Clone, T>(
        &mut self,
        until_us: u64,
        invariants: &[Invariant<N>],
        mut find: impl FnMut(&World<X>) -> Option<T>,
    ) -> Option<T> {
        let mut found = find(&self.world);
        if found.is_none() {
            self.run_until(until_us, invariants, |world| {
                found = find(world);
                found.is_some()
            });
            // A move comes after all events of its instant.
            self.run_until(self.world.now_us(), invariants, |_| false);
        }
        found
    }

    /// Runs to that time, or until `is_done` says so after a handler or a crash.
    pub fn run_until<N: Any + Clone>(
        &mut self,
        until_us: u64,
        invariants: &[Invariant<N>],
        mut is_done: impl FnMut(&World<X>) -> bool,
    ) {
        let Execution { world, recorder, violation, is_in_invariant, .. } = self;
        if violation.is_some() {
            return;
        }
        recorder.run_until(until_us, world, |world| {
            *is_in_invariant = true;
            *violation = violated(invariants, world);
            *is_in_invariant = false;
            violation.is_some() || is_done(world)
        });
    }
}

fn violated<X: Workload, N: Any + Clone>(invariants: &[Invariant<N>], world: &World<X>) -> Option<Violation> {
    if invariants.is_empty() {
        return None;
    }
    let nodes = states(world);
    let (name, _) = invariants.iter().find(|(_, holds)| !holds(&nodes))?;
    let happened = format!("your invariant \"{name}\" is false at {} ms", world.now_ms());
    let violation = Violation::new(happened, "it is true after every handler", "it is false after the marked event");
    Some(violation.at(EventId(world.events().saturating_sub(1))).of_promise(name))
}

/// The verdict on a script.
pub(super) struct Judged {
    pub trial: Trial,
    /// The planned entries and the moves that had an effect, as text.
    pub steps: Vec<String>,
    /// The promises whose rules could not decide.
    pub undecided: Vec<&'static str>,
    /// The panic of a node or of an invariant.
    pub panic: Option<Panic>,
    /// Whether an invariant has ended the run with a panic.
    pub has_invariant_panicked: bool,
}

/// Runs a script, and judges it by its invariants. With `by_promises`, also by the promises that hold in every run.
pub(super) fn judge<X: Workload, N: Any + Clone>(
    exercise: &Steerable<X>,
    script: &TestScript<X, N>,
    by_promises: bool,
) -> Judged {
    let (mut execution, panic) = Execution::to_the_end(exercise, script);
    let stopped =
        execution.violation.take().or_else(|| execution.world.stopped().map(worlds::processes::violation_of_stop));
    let steps = steps(exercise, script, &execution.effects);
    let Execution { mut world, recorder, is_in_invariant, .. } = execution;
    let history = recorder.finish(script.moves.last().map(|(at_us, _)| *at_us), &world);
    let trace = world.take_trace_without_states();
    let played = Played::ended(Some(history), panic.clone(), stopped, trace, Evidence::default());
    let mut undecided = Vec::new();
    let trial = played.judge(|history, _| {
        for (name, rule) in exercise.playground.promises.iter().filter(|_| by_promises) {
            // A test can have more requests pending at once than a checker can handle.
            match panics::unless_given_up(|| verdict_of(rule, history)).flatten() {
                Some(verdict) => verdict.map_err(|violation| violation.of_promise(name))?,
                None => undecided.push(*name),
            }
        }
        Ok(())
    });
    Judged { trial, steps, undecided, panic, has_invariant_panicked: is_in_invariant }
}

/// The planned entries and the moves that had an effect, in the order of time. Entries that name no time come last.
fn steps<X: Workload, N>(
    exercise: &Steerable<X>,
    script: &TestScript<X, N>,
    effects: &[Result<(), String>],
) -> Vec<String> {
    let start_ms = |entry| exercise.clients.start_ms(entry).unwrap_or(u64::MAX);
    let mut steps = Vec::from_iter(script.schedule.entries.iter().map(|entry| (start_ms(entry), entry.to_string())));
    for ((at_us, made), _) in script.moves.iter().zip(effects).filter(|(_, effect)| effect.is_ok()) {
        let at_ms = at_us / 1_000;
        steps.push((at_ms, format!("{} at {at_ms} ms", made.text().trim_end_matches(','))));
    }
    steps.sort_by_key(|(at_ms, _)| *at_ms);
    steps.into_iter().map(|(_, text)| text).collect()
}

impl<X: Workload> TestMove<X> {
    /// The description of the move, without its time.
    pub fn text(&self) -> String {
        match self {
            TestMove::Act(act) | TestMove::RandomAct(act) => sim::describe_act(act),
            TestMove::Request(node, input) => format!("{node}: {input}"),
            TestMove::Ask(node, ask) => format!("{node} {ask}"),
        }
    }
}
