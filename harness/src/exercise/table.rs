//! The table of an exercise: for each promise its rule, its evidence, and its named scenarios and searches.
//!
//! ```text
//! promise("a_cause_comes_before_its_effect", causes_come_first, &[REMOTE, LOST])
//!     .random("troubled", runs(20), troubled)
//!     .scripted("always_ahead", runs(1), always_ahead)
//!     .random("restarts", runs(10), restarts).under("a_crash_breaks_no_promise")
//!     .search("late", look(nodes, small::late, Stamps::default))
//!     .played()
//! ```
//!
//! A run is named by its promise, its seed and its index, and that name never changes. So a scenario that has the
//! faults of a later stage stays in the row of its promise, whose rule judges it, and only counts [under](Spec::under)
//! a check of that stage.
//!
//! A promise about plain functions begins with [`property`], and has scenarios of values.

use explore::{Plan, SearchEngine};

use super::check::Search;
use super::numbering::{Depth, Row};
use super::scenario::{Draw, Scenario, Usual};
use super::triggered::Pending;
use super::triggering::Item;
use super::world::{Judge, Promise, World};
use crate::processes::extremes::{Allowed, Counts};
use crate::processes::triggered::{self, Drawer, Schedules};
use crate::processes::{self, Clients, Workload};

pub use super::numbering::{Runs, runs, when};
pub use super::values::{ValueSpec, property};

/// One promise in the table of an exercise. It begins with [`promise`].
pub struct Spec<W: World> {
    pub(crate) name: &'static str,
    pub(crate) rule: Judge<W::Seen>,
    pub(super) needs: &'static [&'static str],
    pub(super) numbered: u64,
    pub(super) rows: Vec<Row>,
    /// The generator of each row.
    pub(super) draws: Vec<Box<Generator<W>>>,
    pub(super) extremes: Vec<Scenario<W::Setup, W::Entry>>,
    pub(super) triggered: Option<Pending<W>>,
    pub(super) searches: Vec<Search>,
    pub(super) played: Option<Judge<W::Seen>>,
    pub(super) holds_in_any_run: bool,
    pub(super) is_timed: bool,
    last: Added,
}

/// What [`Spec::under`] applies to.
enum Added {
    Nothing,
    Row,
    Search,
    Extremes { from: usize },
    Triggered,
}

/// A promise without any runs yet. `rule` judges each of them. Each of `needs` must have happened in a run that counts
/// for this promise, or there is no verdict.
pub fn promise<W: World>(name: &'static str, rule: Judge<W::Seen>, needs: &'static [&'static str]) -> Spec<W> {
    let (rows, extremes, searches) = (Vec::new(), Vec::new(), Vec::new());
    Spec {
        name,
        rule,
        needs,
        numbered: 0,
        rows,
        draws: Vec::new(),
        extremes,
        triggered: None,
        searches,
        played: None,
        holds_in_any_run: false,
        is_timed: false,
        last: Added::Nothing,
    }
}

/// A check that consists of what other promises put [under](Spec::under) it, each judged by the rule of its own row.
pub fn gathered<W: World>(name: &'static str, needs: &'static [&'static str]) -> Spec<W> {
    promise(name, |_, _| unreachable!("a gathered check has no runs of its own"), needs)
}

pub(super) type Generator<W> = dyn Fn(&mut Draw) -> Plan<<W as World>::Setup, <W as World>::Entry> + Send + Sync;

impl<W: World> Spec<W> {
    /// Says that the promise was released with the runs from 0 to below `count`. Scenarios that give indices share
    /// them like the arms of a `match`: the first that fits draws the run, and the last one takes all others.
    /// [`Draw::index`] is that index. They run in the order of their indices, where the first of these scenarios
    /// stands.
    pub fn numbered(self, count: u64) -> Self {
        Spec { numbered: count, ..self }
    }

    /// Adds a scenario whose runs differ much. A deep check shares its further runs among these.
    pub fn random(
        self,
        name: &'static str,
        runs: impl Into<Runs>,
        draw: impl Fn(&mut Draw) -> Plan<W::Setup, W::Entry> + Send + Sync + 'static,
    ) -> Self {
        self.row(name, Depth::Random, runs.into(), Box::new(draw))
    }

    /// Adds a scenario that is written out, or has little that is random.
    pub fn scripted(
        self,
        name: &'static str,
        runs: impl Into<Runs>,
        draw: impl Fn(&mut Draw) -> Plan<W::Setup, W::Entry> + Send + Sync + 'static,
    ) -> Self {
        self.row(name, Depth::Scripted, runs.into(), Box::new(draw))
    }

    fn row(mut self, name: &'static str, depth: Depth, runs: Runs, draw: Box<Generator<W>>) -> Self {
        self.rows.push(Row { name, depth, under: self.name, runs });
        self.draws.push(draw);
        Spec { last: Added::Row, ..self }
    }

    /// Adds a [`Scenario`] at the limits of the contract. It runs last, and gives no evidence.
    pub fn extreme(
        self,
        name: &'static str,
        runs: u64,
        draw: impl Fn(&mut Draw, Usual<'_, W::Setup, W::Entry>) -> Plan<W::Setup, W::Entry> + Send + Sync + 'static,
    ) -> Self {
        let scenario = Scenario::new(self.name, name, runs, draw);
        self.with_extremes(vec![scenario])
    }

    fn with_extremes(mut self, scenarios: Vec<Scenario<W::Setup, W::Entry>>) -> Self {
        let from = self.extremes.len();
        self.extremes.extend(scenarios);
        Spec { last: Added::Extremes { from }, ..self }
    }

    /// Adds a search. It runs after the scenarios have found nothing. A token names it by its place among the
    /// promise's searches, so a new one comes last.
    pub fn search(mut self, name: &'static str, look: impl SearchEngine) -> Self {
        self.searches.push(Search { name, under: self.name, look: Box::new(look) });
        Spec { last: Added::Search, ..self }
    }

    /// Lets what was added last count for another check: one of a later stage, which deals with its faults. It keeps
    /// its draws, its rule and its tokens, and its evidence goes to that check.
    ///
    /// # Panics
    ///
    /// If nothing was added yet.
    pub fn under(mut self, check: &'static str) -> Self {
        match self.last {
            Added::Nothing => panic!("`under` follows a scenario or a search of `{}`", self.name),
            Added::Row => self.rows.last_mut().into_iter().for_each(|row| row.under = check),
            Added::Search => self.searches.last_mut().into_iter().for_each(|search| search.under = check),
            Added::Extremes { from } => self.extremes[from..].iter_mut().for_each(|extreme| extreme.under = check),
            Added::Triggered => self.triggered.iter_mut().for_each(|pending| pending.under = check),
        }
        self
    }
}

impl<X: Workload> Spec<Clients<X>> {
    /// Adds the shared [extreme](Spec::extreme) scenarios: the promise's own requests, with other faults.
    pub fn extremes(self, allowed: &Allowed<X>, counts: Counts) -> Self {
        let scenarios = allowed.scenarios(self.name, counts);
        self.with_extremes(scenarios)
    }

    /// Adds the shared scenarios with [triggered faults](crate::processes::triggered), about this many runs in all. They
    /// belong to a promise whose rule says that the nodes recover in time. Their runs must also keep every rule that is
    /// [played](Spec::played).
    ///
    /// # Panics
    ///
    /// If the promise has them already.
    pub fn triggered(self, allowed: &Allowed<X>, runs: u64, schedules: Schedules<X>) -> Self {
        assert!(self.triggered.is_none(), "`{}` gets its triggered faults once", self.name);
        let (promise, allowed) = (self.name, Allowed { ..*allowed });
        let scenarios = move |sources| triggered::scenarios(Drawer { promise, allowed, schedules, sources }, runs);
        let is_exempt = |item: &_| matches!(item, Item::Usual(entry) if triggered::is_inside_a_handler(entry));
        let pending = Pending::new(promise, scenarios, processes::play, is_exempt);
        Spec { triggered: Some(pending), last: Added::Triggered, ..self }
    }

    /// Says that the rule holds whatever a player does, so that it also judges [plays](crate::processes::Playground).
    /// A run that breaks it is also shrunk to fewer nodes and shorter times.
    pub fn played(self) -> Self {
        Spec { played: Some(self.rule), holds_in_any_run: true, ..self }
    }

    /// Gives the part of the rule that holds whatever a player does.
    pub fn played_by(self, rule: Judge<<Clients<X> as World>::Seen>) -> Self {
        Spec { played: Some(rule), ..self }
    }

    /// Says that the rule depends on exact times, as a lease does. It does not judge a real run.
    pub fn timed(self) -> Self {
        Spec { is_timed: true, ..self }
    }
}

impl<W: World> From<Promise<W>> for Spec<W> {
    fn from(Promise { name, schedules, needs, draw, judge }: Promise<W>) -> Self {
        promise(name, judge, needs).numbered(schedules).row("own", Depth::Whole, (0..).into(), Box::new(draw))
    }
}
