//! The simulated cluster of a test: how it is set up, and how it is judged.
//!
//! A test either *plans* a fault or a request for a later time, or makes a move, which takes effect at once.
//!
//! The term *playground* is defined in `harness/src/lib.rs`.

use std::any::Any;
use std::rc::Rc;

use exercise::Exercise;
use explore::{Detail, Failure, Finding, Outcome, RunId, Trial};
use rand::SeedableRng;
use report::play::Move;
use report::terminal::sanitize;
use runtime::panics::Panic;
use sim::{NodeId, Past, Random, Seed, When};
use tell::short_run::{Ending, Failed, ShortRun, Stages};
use tell::{CheckRun, Medium};
use worlds::processes::play_bounds::Excess;
use worlds::processes::{NEVER_MS, Scripted, Steerable, Workload};

use super::execution::{self, Execution, Judged, Nodes, TestMove, TestScript, watched};
use super::planner::Planner;
use super::timeline::At;

const BY_HAND: &str =
    "This test makes requests by hand. Correct code may fail too if the contract does not allow them.\n";

/// A short run renumbers the requests and moves the steps in time, which may take a pause.
const SHORTENED: &str = "This run is a simpler form of your test's, so its values, times and faults may differ.\n";

/// Nodes of your own in a simulated world. Time is virtual, and passes only when the test says so. The same test with
/// the same seed always makes the same run.
///
/// `N` is the type of the nodes that the test looks at. Where an exercise has several kinds, it is the first.
pub struct Sim<X: Workload, N> {
    chapter: &'static str,
    titles: exercise::Titles,
    id: &'static str,
    pub(super) exercise: Rc<Steerable<X>>,
    pub(super) script: TestScript<X, N>,
    /// The run so far; `None` if it has to be made again, because the script has changed in a way that it can't follow.
    pub(super) execution: Option<Execution<X>>,
    pub(super) random: Option<Random>,
    /// Whether a failure is shrunk before it is reported.
    pub(super) shrinks: bool,
    /// Whether a move that has no effect is skipped. Otherwise it fails the test.
    pub(super) has_optional_moves: bool,
    has_whole_story: bool,
    /// Whether the test has planned anything.
    pub(super) has_planned: bool,
    /// Where a node could have crashed in the middle of a handler, while there were random faults.
    pub(super) crash_points: Vec<(NodeId, When)>,
    /// The run up to the last time that the test planned something, with that time in microseconds and the number of
    /// moves until then. Planning does not change it.
    past: Option<((u64, usize), Past)>,
}

impl<X: Workload, N: Any + Clone> Sim<X, N> {
    /// This many nodes of an exercise, set up as `cargo xtask play` has them. A test calls the exercise's `sim`
    /// instead.
    ///
    /// # Panics
    ///
    /// If the exercise has no nodes with the workload `X`, or `nodes` is 0.
    #[track_caller]
    pub fn new(exercise: Exercise, nodes: usize) -> Self {
        assert!(nodes > 0, "a cluster needs at least one node");
        let Exercise { chapter, id, titles, playable, .. } = exercise;
        let playable = playable.and_then(|playable| (playable as Box<dyn Any>).downcast::<Steerable<X>>().ok());
        let exercise: Rc<Steerable<X>> = playable.expect("the exercise has nodes with this workload").into();
        let mut schedule = (exercise.playground.start)();
        // What the playground plans by itself may name any of its nodes.
        if nodes < schedule.setup.nodes {
            schedule.entries.clear();
        }
        schedule.setup.nodes = nodes;
        let seed = Seed::new(report::DEFAULT_SEED);
        let script = TestScript { seed, schedule, moves: Vec::new(), invariants: Vec::new(), until_us: 0 };
        Sim {
            chapter,
            titles,
            id,
            exercise,
            script,
            execution: None,
            random: None,
            shrinks: false,
            has_optional_moves: false,
            has_whole_story: false,
            has_planned: false,
            crash_points: Vec::new(),
            past: None,
        }
    }

    /// Another seed. It decides the latency of each message, the nodes' random numbers, and [`random`](Sim::random).
    #[must_use]
    pub fn with_seed(mut self, seed: u64) -> Self {
        self.edit().seed = Seed::new(seed);
        Sim { random: None, ..self }
    }

    /// How long a message takes at least and at most. It is 1 to 10 ms in most exercises.
    #[must_use]
    pub fn with_latency_us(mut self, min_us: u64, max_us: u64) -> Self {
        assert!(min_us <= max_us, "the least latency comes first");
        self.edit().schedule.setup.latency_us = (min_us, max_us);
        self
    }

    /// Every message on this link takes longer, as if the nodes were far apart.
    #[must_use]
    #[track_caller]
    pub fn with_extra_latency_us(mut self, from: NodeId, to: NodeId, extra_us: u64) -> Self {
        self.assert_exists(from.max(to));
        self.edit().schedule.setup.longer_us.push((from, to, extra_us));
        self
    }

    /// Removes the extra latency that the exercise gives to some links by itself, as `overload` does for its clients.
    #[must_use]
    pub fn with_equal_links(mut self) -> Self {
        self.edit().schedule.setup.longer_us.clear();
        self
    }

    /// The exercise's own settings for a run, such as the first view. The exercise's module `schedule` has the type.
    #[must_use]
    pub fn with_settings(mut self, settings: X::Extra) -> Self {
        self.edit().schedule.setup.extra = settings;
        self
    }

    /// Leaves out what the exercise plans by itself in a play and in a test, such as the wrong clocks of
    /// `hybrid_clock`.
    #[must_use]
    pub fn with_empty_schedule(mut self) -> Self {
        self.edit().schedule.entries.clear();
        self
    }

    /// A move that has no effect, such as holding a message that has arrived, is skipped with a note. Without this it
    /// fails the test, which would otherwise pass without having tested anything.
    #[must_use]
    pub fn with_optional_moves(self) -> Self {
        Sim { has_optional_moves: true, ..self }
    }

    /// The story of a failure shows every event, as `cargo xtask replay` does.
    #[must_use]
    pub fn with_whole_story(self) -> Self {
        Sim { has_whole_story: true, ..self }
    }

    /// The same test, for a fresh start with this seed.
    pub(super) fn copy_with_seed(&self, seed: u64) -> Self {
        let script = TestScript { seed: Seed::new(seed), ..self.script.clone() };
        let crash_points = self.crash_points.clone();
        Sim {
            exercise: self.exercise.clone(),
            script,
            crash_points,
            execution: None,
            random: None,
            past: None,
            ..*self
        }
    }

    /// The script, for a change that the run so far can't follow.
    pub(super) fn edit(&mut self) -> &mut TestScript<X, N> {
        self.execution = None;
        self.past = None;
        &mut self.script
    }

    /// Plans a fault or a request for this time: `sim.at_ms(800).pause_for(n(1), 500)`. These verbs cover every fault
    /// that a check has. Keep to what the contract allows: nothing tests that here, and correct code may fail beyond
    /// it.
    ///
    /// # Panics
    ///
    /// If that time has passed.
    #[track_caller]
    pub fn at_ms(&mut self, at_ms: u64) -> At<'_, X> {
        let now_ms = self.now_ms();
        assert!(self.script.until_us == 0 || at_ms > now_ms, "{at_ms} ms is not in the future: it is {now_ms} ms now");
        let progress = (self.script.until_us, self.script.moves.len());
        if self.script.until_us > 0 && self.past.as_ref().is_none_or(|(known, _)| *known != progress) {
            self.past = Some((progress, self.execute(|execution, _| execution.world.past())));
        }
        let is_first = !std::mem::replace(&mut self.has_planned, true);
        self.execution = None;
        let schedule = &mut self.script.schedule;
        // In the playground, faults are over from the start.
        if is_first {
            schedule.setup.heal_ms = NEVER_MS;
        }
        let planner =
            self.past.as_ref().map_or(Planner::TestAtStart, |(_, past)| Planner::RunningTest { now_ms, past });
        At::new(schedule, at_ms, planner)
    }

    /// As [`at_ms`](Sim::at_ms), for the next millisecond.
    pub fn soon(&mut self) -> At<'_, X> {
        self.at_ms(self.now_ms() + 1)
    }

    /// The virtual time, in milliseconds since the start.
    pub fn now_ms(&self) -> u64 {
        self.script.until_us / 1_000
    }

    /// Random numbers for the test itself. They follow from the seed.
    pub fn random(&mut self) -> &mut Random {
        self.random.get_or_insert_with(|| Random::seed_from_u64(self.script.seed.part("test", 0).seed()))
    }

    /// Adds an invariant. It gets the nodes that are up after every handler of the whole run, and the test fails with a
    /// story as soon as it is false.
    pub fn always(&mut self, name: &'static str, holds: impl Fn(&Nodes<N>) -> bool + 'static) {
        self.edit().invariants.push((name, Rc::new(holds)));
    }

    /// Asserts that the run so far has kept the promises that hold under any faults: those that `cargo xtask play`
    /// judges at all times. They are about safety. For progress, use [`run_until`](Sim::run_until).
    ///
    /// # Panics
    ///
    /// With the story of the first promise that is broken.
    #[track_caller]
    pub fn assert_promises(&mut self) {
        let Judged { trial, undecided, panic, .. } = execution::judge(&self.exercise, &self.script, true);
        if trial.outcome != Outcome::Kept {
            self.fail(true, panic);
        }
        self.assert_with_crashes_in_handlers();
        for name in undecided {
            eprintln!("note: \"{}\" can't be judged in this run.", self.titles.of(name));
        }
    }

    /// Runs what is [planned](Sim::at_ms) up to its [end](At::end_run), and judges it exactly as the check of this name
    /// would, deadlines included. The rule may rely on the requests and faults that its own scenarios have, so this is
    /// for the tests that `cargo xtask replay --as-test` prints.
    ///
    /// # Panics
    ///
    /// With the story, if the promise is broken or an [invariant](Sim::always) is violated. Also if there is no such
    /// promise, or if the test has made a move.
    #[track_caller]
    pub fn assert_as_in_check(&mut self, promise: &str) {
        let TestScript { seed, schedule, moves, .. } = &self.script;
        assert!(moves.is_empty(), "a check has only planned faults and requests: use `at_ms`, or `assert_promises`");
        let promises = self.exercise.tests.iter().filter(|test| !test.usual().is_empty());
        let Some(test) = promises.clone().find(|test| test.name == promise) else {
            let names: Vec<&str> = promises.map(|test| test.name).collect();
            panic!("`{}` has no promise `{promise}` about nodes. It has:\n{}", self.id, names.join("\n"))
        };
        self.assert_settings_fit();
        // The run of a check ignores the test's own invariants, so they get a separate run.
        if !self.script.invariants.is_empty() {
            let mut copy = self.copy_with_seed(seed.seed());
            copy.script.until_us = schedule.setup.end_ms * 1_000;
            copy.execute(|_, _| ());
        }
        let play = || worlds::processes::play(&self.exercise.clients, *seed, schedule, Vec::new(), Detail::Story);
        let trial = with_calls(play).judge(&*test.rule);
        if trial.outcome != Outcome::Kept {
            panic!("{}", self.story(promise, trial, schedule.entries.iter().map(ToString::to_string).collect()));
        }
    }

    #[track_caller]
    fn assert_settings_fit(&self) {
        let nodes = self.script.schedule.setup.nodes;
        let configured = watched(|| X::configs(&self.script.schedule).len());
        let usual = (self.exercise.playground.start)().setup.nodes;
        assert!(
            configured == Ok(nodes),
            "the settings of `{}` are not for {nodes} nodes. Use {usual} nodes, or `with_settings`",
            self.id
        );
    }

    /// Brings the run up to date with the script, and then lets `work` go on with it.
    ///
    /// # Panics
    ///
    /// With a story, if a node panics, an invariant is violated, or the run does not end.
    #[track_caller]
    pub(super) fn execute<T>(&mut self, work: impl FnOnce(&mut Execution<X>, &TestScript<X, N>) -> T) -> T {
        let is_repeated = self.execution.is_none();
        if is_repeated {
            self.assert_settings_fit();
        }
        let script = &self.script;
        let execution = self.execution.get_or_insert_with(|| Execution::new(&self.exercise, script));
        let result = watched(|| {
            // What the nodes have printed once is not printed again.
            if is_repeated && script.until_us > 0 {
                sim::inspect::redirected(|_| {}, || execution.catch_up(script));
            }
            execution.catch_up(script);
            work(execution, script)
        });
        let has_failed = execution.has_failed();
        self.script.until_us = self.script.until_us.max(execution.world.now_us());
        match result {
            Ok(result) if !has_failed => result,
            Err(panic) if execution::judge(&self.exercise, &self.script, false).trial.outcome == Outcome::Kept => {
                panic!("the test's own code has panicked: {panic}")
            }
            result => self.fail(false, result.err()),
        }
    }

    /// Ends the test with the story of its failure. `earlier_panic` is the panic that the test has met, if any. The
    /// story is of a fresh run, which may not have that panic, or those that shrinking meets. They are added below it.
    #[track_caller]
    pub(super) fn fail(&self, by_promises: bool, earlier_panic: Option<Panic>) -> ! {
        let (script, in_shrinking) = if self.shrinks { self.shrunk(by_promises) } else { (self.script.clone(), None) };
        let Judged { trial, steps, panic: shown, .. } =
            with_calls(|| execution::judge(&self.exercise, &script, by_promises));
        let mut text = self.story(tell::RUNS_TO_THE_END, trial, steps);
        if let Some(panic) = earlier_panic.as_ref().filter(|_| earlier_panic != shown) {
            text += &format!("The test has also met this panic: {panic}\n");
        }
        if let Some(panic) = in_shrinking.as_ref().filter(|_| in_shrinking != shown && in_shrinking != earlier_panic) {
            text += &format!("While the run was shrunk, an invariant of the test panicked: {panic}\n");
        }
        panic!("{text}")
    }

    /// Where the test's moves go beyond the numbers of the contract, if they do.
    fn excess(&self) -> Option<Excess> {
        let act = |(at_us, made): &(u64, Rc<TestMove<X>>)| match &**made {
            TestMove::Act(act) | TestMove::RandomAct(act) => Some(Move { at_us: *at_us, act: act.clone() }),
            TestMove::Request(..) | TestMove::Ask(..) => None,
        };
        let moves: Vec<Move> = self.script.moves.iter().filter_map(act).collect();
        let made: Vec<_> = moves.iter().enumerate().collect();
        let max_crashes = |node| X::most_crashes(&self.script.schedule.setup, node);
        X::PLAY_BOUNDS.first_excess(&made, &max_crashes, self.script.until_us)
    }

    /// The short run of a trial that panics, or breaks a promise of the contract. An invariant of the test has none, because it may
    /// rely on the faults that the test leaves out.
    fn short_run(&self, promise: &str, trial: &Trial) -> Option<ShortRun> {
        let Steerable { clients, playground, tests, .. } = &*self.exercise;
        let (ending, broken) = match &trial.outcome {
            Outcome::Broken(violation) => (Ending::Broken(violation), violation.promise),
            Outcome::Panicked(panic) => (Ending::Panicked(panic), None),
            _ => return None,
        };
        let is_own = self.script.invariants.iter().any(|(name, _)| Some(*name) == broken);
        if self.has_whole_story || is_own {
            return None;
        }
        let stages = X::SHORT_RUNS.or(matches!(ending, Ending::Panicked(_)).then_some(Stages::new(&[])))?;
        // Only `assert_as_in_check` names a promise of the exercise.
        let promise = Some(promise).filter(|name| tests.iter().any(|test| test.name == *name));
        let invariants = playground.promises.iter().map(|(name, _)| *name).collect();
        let failed = Failed { ending, trace: &trial.trace, stages, invariants, check: promise, promise };
        let scripted = Scripted { clients, playground, schedule: &self.script.schedule };
        let shrink = || ShortRun::of(failed, &[], &mut |script, detail| scripted.run(script, detail), &mut |_| {});
        sim::inspect::redirected(|_| {}, shrink)
    }

    /// The text of a failed run. `promise` is its title, unless the rule names another.
    pub(super) fn story(&self, promise: &str, trial: Trial, steps: Vec<String>) -> String {
        let short = self.short_run(promise, &trial);
        let Trial { outcome, trace, .. } = trial;
        let violation = if let Outcome::Broken(violation) = &outcome { Some(violation) } else { None };
        let violation = short.as_ref().map(|short| &short.breach.violation).or(violation);
        let promise = violation.and_then(|violation| violation.promise).unwrap_or(promise);
        let schedule = RunId::Spelled(String::new());
        let mut failure = Failure { schedule, entries_before: steps.len(), entries: steps, trace };
        let repeat = || Some(execution::judge(&self.exercise, &self.script, false).trial.trace);
        let difference =
            (X::IS_PROJECT && outcome == Outcome::Kept).then(|| tell::nondeterminism::explain(&mut failure, &repeat));
        let promise = if difference.is_some() { tell::nondeterminism::TITLE } else { promise };
        let finding = match outcome {
            Outcome::Kept => Finding::NotDeterministic(failure),
            outcome => Finding::of(outcome, failure),
        };
        let context = tell::Context {
            chapter: self.chapter,
            exercise: self.id,
            titles: self.titles,
            whole: self.has_whole_story,
            medium: Medium::default(),
        };
        let mut result =
            tell::check_report(promise, &context, CheckRun { difference, ..CheckRun::of((finding, 1)) }).result;
        if let Some(short) = &short {
            result = tell::with_short_story(result, &context, short).result;
        }
        result.replay = None;
        let shortened = if short.is_some() { SHORTENED } else { "" };
        let replay =
            if self.has_whole_story { "" } else { "For a replay with all events, add `.with_whole_story()`.\n" };
        let has_requests = self.script.moves.iter().any(|(_, made)| matches!(**made, TestMove::Request(..)));
        let caution = if has_requests && !X::IS_PROJECT { BY_HAND } else { "" };
        let excess = self
            .excess()
            .map_or_else(String::new, |excess| format!("Correct code may fail this test, because {excess}.\n"));
        let story = tell::with_replay_command(&result, "", "", X::IS_PROJECT);
        format!("{}\n{story}{caution}{excess}{shortened}{replay}", sanitize(&self.titles.of(promise)))
    }
}

/// Makes a run whose calls are recorded, so that it can be shortened.
fn with_calls<T>(run: impl FnOnce() -> T) -> T {
    sim::inspect::near(sim::EventId(0), run)
}
