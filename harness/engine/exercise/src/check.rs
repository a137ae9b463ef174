//! The builder of one check in the [table](super::table) of an exercise.
//!
//! A check lists the scenarios and the searches that test promises. It also names its evidence.

use std::sync::Arc;

use explore::{Quantity, Schedule, SearchEngine};
use worlds::processes::deadline::Deadline;
use worlds::promise::numbering::{Depth, Row, Runs};
use worlds::promise::promise_test::{ALWAYS_LOWERABLE, Generator, PromiseDefinition};
use worlds::promise::released::Released;
use worlds::promise::scenario::{Draw, Scenario, Usual};
use worlds::promise::world::{DynRule, Rule, World};

use super::bound_promise::Search;
use super::triggered_runs::TriggeredRunsBuilder;

/// One check in the table of an exercise. It begins with [`promise`] or [`check()`].
pub struct Check<W: World> {
    pub(crate) name: &'static str,
    pub(crate) rule: Option<DynRule<W::History>>,
    /// The evidence without which the check has no verdict.
    pub(super) needs: &'static [&'static str],
    /// The scenarios and searches for its own promise.
    pub(crate) own: Tests<W>,
    /// The scenarios and searches for other promises, by their names.
    pub(super) others: Vec<(&'static str, Tests<W>)>,
    pub(super) released: Released,
    /// The rule, or the part of it, that holds under any faults.
    pub(crate) invariant: Option<DynRule<W::History>>,
    /// The liveness rule for runs that a person steers, and the deadline at which it applies.
    pub(crate) deadline: Option<(Deadline, Rule<W::History>)>,
    /// The numbers of a failing schedule that may be lowered, because right code keeps the rule with smaller ones too.
    pub(super) lowerable: Vec<Quantity>,
    /// Whether the rule needs virtual time, and so can't judge a run of real processes.
    pub(crate) needs_exact_times: bool,
}

/// The scenarios and searches that test one promise.
pub(crate) struct Tests<W: World> {
    pub scenarios: Vec<(Row, Box<Generator<W>>)>,
    pub extremes: Vec<Scenario<W::Setup, W::Entry>>,
    pub triggered: Vec<TriggeredRunsBuilder<W>>,
    pub searches: Vec<Search>,
}

impl<W: World> Tests<W> {
    fn new() -> Self {
        Tests { scenarios: Vec::new(), extremes: Vec::new(), triggered: Vec::new(), searches: Vec::new() }
    }
}

/// A promise and its check, without any runs yet. `rule` judges each run that tests the promise. Each of `needs` must
/// have happened in a run of the check, or there is no verdict.
pub fn promise<W: World>(name: &'static str, rule: Rule<W::History>, needs: &'static [&'static str]) -> Check<W> {
    dyn_promise(name, Arc::new(rule), needs)
}

/// A [`promise`] whose rule may be a closure.
pub fn dyn_promise<W: World>(
    name: &'static str,
    rule: DynRule<W::History>,
    needs: &'static [&'static str],
) -> Check<W> {
    Check { rule: Some(rule), ..check(name, needs) }
}

/// A check that only [tests](Check::testing) other promises. Its name should be true of whatever fails in it.
pub fn check<W: World>(name: &'static str, needs: &'static [&'static str]) -> Check<W> {
    Check {
        name,
        rule: None,
        needs,
        own: Tests::new(),
        others: Vec::new(),
        released: Released::default(),
        invariant: None,
        deadline: None,
        lowerable: ALWAYS_LOWERABLE.to_vec(),
        needs_exact_times: false,
    }
}

/// The table, with its runs numbered as in earlier releases. `file` is the text of the exercise's `released_runs.txt`.
/// An exercise that has no such file does not need this.
pub fn with_released_runs<W: World>(mut table: Vec<Check<W>>, file: &'static str) -> Vec<Check<W>> {
    for row in &mut table {
        row.released = Released::read(file, row.name);
    }
    table
}

/// Hands every scenario and search to the promise that it tests.
///
/// # Panics
///
/// If there is no such promise.
pub(super) fn by_promise<W: World>(mut table: Vec<Check<W>>) -> Vec<Check<W>> {
    let others: Vec<_> = table.iter_mut().flat_map(|row| std::mem::take(&mut row.others)).collect();
    for (promise, Tests { scenarios, extremes, triggered, searches }) in others {
        let row = table.iter_mut().find(|row| row.name == promise && row.rule.is_some());
        let own = &mut row.unwrap_or_else(|| panic!("a check is testing `{promise}`, which is no promise")).own;
        own.scenarios.extend(scenarios);
        own.extremes.extend(extremes);
        own.searches.extend(searches);
        own.triggered.extend(triggered);
    }
    for Check { own, released, .. } in &mut table {
        let position = |search: &Search| released.searches.iter().position(|name| *name == search.name);
        own.searches.sort_by_key(|search| position(search).unwrap_or(usize::MAX));
    }
    table
}

impl<W: World> Check<W> {
    /// Says that the scenarios and searches that follow test another promise. Its rule judges them, and their tokens
    /// name it. Their evidence and their failures count for this check.
    pub fn testing(mut self, promise: &'static str) -> Self {
        self.others.push((promise, Tests::new()));
        self
    }

    /// The promise with its scenarios. Its searches and its runs with triggered faults are left out.
    pub(super) fn into_definition(self) -> PromiseDefinition<W> {
        PromiseDefinition {
            name: self.name,
            rule: self
                .rule
                .unwrap_or_else(|| Arc::new(|_, _| unreachable!("a check without a rule has no runs of its own"))),
            needs: self.needs,
            scenarios: self.own.scenarios,
            extremes: self.own.extremes,
            released: self.released,
            lowerable: self.lowerable,
        }
    }

    /// The name of its promise and the rule that holds under any faults, if it has one.
    pub(super) fn named_invariant(&self) -> Option<(&'static str, DynRule<W::History>)> {
        Some((self.name, self.invariant.clone()?))
    }

    /// The promise that the next scenario tests, and what the check has for it so far.
    pub(super) fn current(&mut self) -> (&'static str, &mut Tests<W>) {
        match self.others.last_mut() {
            Some((promise, tests)) => (promise, tests),
            None => (self.name, &mut self.own),
        }
    }

    /// Adds a scenario whose runs differ much. A deep check shares its further runs among these.
    pub fn random(
        self,
        name: &'static str,
        runs: Runs,
        draw: impl Fn(&mut Draw) -> Schedule<W::Setup, W::Entry> + Send + Sync + 'static,
    ) -> Self {
        self.scenario(name, Depth::Random, runs, Box::new(draw))
    }

    /// Adds a scenario that is written out, or has little that is random.
    pub fn scripted(
        self,
        name: &'static str,
        runs: Runs,
        draw: impl Fn(&mut Draw) -> Schedule<W::Setup, W::Entry> + Send + Sync + 'static,
    ) -> Self {
        self.scenario(name, Depth::Scripted, runs, Box::new(draw))
    }

    fn scenario(mut self, name: &'static str, depth: Depth, runs: Runs, draw: Box<Generator<W>>) -> Self {
        let has_rule = self.rule.is_some() || !self.others.is_empty();
        assert!(has_rule, "`{}` has no rule, so `testing` must name a promise before its scenarios", self.name);
        let row = Row { name, depth, check: self.name, runs: runs.0 };
        self.current().1.scenarios.push((row, draw));
        self
    }

    /// Adds a [`Scenario`] at the limits of the contract. It runs last, and gives no evidence.
    pub fn extreme(
        self,
        name: &'static str,
        runs: u64,
        draw: impl Fn(&mut Draw, Usual<'_, W::Setup, W::Entry>) -> Schedule<W::Setup, W::Entry> + Send + Sync + 'static,
    ) -> Self {
        self.with_extremes(|promise| vec![Scenario::new(promise, name, runs, draw)])
    }

    /// Adds many runs of a short schedule, against code that meets a deadline only if its random choices are lucky.
    ///
    /// The rule counts the evidence `close_call` if the code needs more than half of its time. The runs after the first
    /// 16 are made only if one of those was such a close call, so fast code does not pay for them. They run last, like
    /// those of an [`extreme`](Check::extreme) scenario, and a deep check has no more of them. They are the same for every
    /// seed, so that code which is late only once in a thousand runs has one verdict.
    pub fn repeated_if(
        self,
        close_call: &'static str,
        name: &'static str,
        runs: u64,
        draw: impl Fn(&mut Draw) -> Schedule<W::Setup, W::Entry> + Send + Sync + 'static,
    ) -> Self {
        self.with_extremes(|promise| {
            let scenario = Scenario::new(promise, name, runs, move |random, _| draw(random));
            vec![Scenario { only_if: Some(close_call), ..scenario }]
        })
    }

    pub(super) fn with_extremes(
        mut self,
        scenarios: impl FnOnce(&'static str) -> Vec<Scenario<W::Setup, W::Entry>>,
    ) -> Self {
        let check = self.name;
        let (promise, tests) = self.current();
        tests.extremes.extend(scenarios(promise).into_iter().map(|scenario| Scenario { check, ..scenario }));
        self
    }

    /// Adds a search. It runs after the scenarios have found nothing. A token names it by its position among all
    /// searches that test its promise, so a new one comes last.
    pub fn search(mut self, name: &'static str, engine: impl SearchEngine) -> Self {
        let search = Search { name, check: self.name, engine: Box::new(engine) };
        self.current().1.searches.push(search);
        self
    }
}
