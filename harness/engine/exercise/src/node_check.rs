//! The methods that a [`Check`] has only in an exercise with nodes.
//!
//! Most of them add scenarios that all such exercises share. The others declare under which conditions the check's rule
//! holds. That decides how far a failing run is shrunk, and whether the rule judges a play.

use std::sync::Arc;

use explore::Quantity;
use sim::wait::Wait;
use worlds::processes::deadline::Deadline;
use worlds::processes::extremes::{Allowed, Counts, TRIES};
use worlds::processes::ordinary::{self, Crashes, Requests};
use worlds::processes::triggered::{self, ScheduleGenerator, Schedules, TriggeredScenario};
use worlds::processes::{Clients, History, Schedule, Workload, variety};
use worlds::promise::scenario::{Draw, Scenario};
use worlds::promise::trigger_world::EntryOrTrigger;
use worlds::promise::world::Rule;

use super::check::Check;
use super::triggered_runs::TriggeredRunsBuilder;

impl<X: Workload> Check<Clients<X>> {
    /// Adds the shared [extreme](Check::extreme) scenarios: the promise's usual requests, with other faults.
    pub fn extremes(self, allowed: &Allowed<X>, counts: Counts) -> Self {
        self.with_extremes(|promise| allowed.scenarios(promise, counts))
    }

    /// Adds the shared scenarios with [triggered faults](worlds::processes::triggered), about this many runs in all.
    /// They test a promise whose rule says that the nodes recover in time. Their runs must also keep every rule that is
    /// [invariant](Check::invariant).
    ///
    /// # Panics
    ///
    /// When the exercise is made, if the promise has them twice.
    pub fn triggered(self, allowed: &Allowed<X>, runs: u64, schedules: Schedules<X>) -> Self {
        self.with_triggered(allowed, schedules, move |generator| {
            triggered::scenarios(generator, runs, triggered::NAMES)
        })
    }

    /// As [`triggered`](Check::triggered), under other names. So a promise can have such runs in its own stage, with the
    /// faults of that stage, and again in the last one.
    pub fn triggered_early(self, allowed: &Allowed<X>, runs: u64, schedules: Schedules<X>) -> Self {
        let scenarios = move |generator| triggered::scenarios(generator, runs, triggered::EARLY_NAMES);
        self.with_triggered(allowed, schedules, scenarios)
    }

    /// Adds runs in which an outage ends at the worst moment: just after a node has set a timer, or has fallen silent.
    /// Twelve runs have each kind of outage, both short and long. They are judged like those of
    /// [`triggered`](Check::triggered).
    ///
    /// # Panics
    ///
    /// When the exercise is made, if no message may be lost.
    pub fn outages_until_timers(self, allowed: &Allowed<X>, runs: u64, schedules: Schedules<X>) -> Self {
        self.with_triggered(allowed, schedules, move |generator| vec![triggered::outages(generator, runs)])
    }

    /// Adds runs in which the messages of one request are lost, and further requests keep coming for longer than
    /// `deadline_ms`, each just before a timer would fire. Or a single one comes, just before the last such timer.
    /// Twelve runs have all cases. The rule has to count the deadline of the first request from the end of the loss,
    /// however many follow it.
    pub fn requests_before_timers(self, requests: Requests<X>, runs: u64) -> Self {
        self.timed("requests_before_timers", runs, move |draw, waits_in| {
            triggered::requests_before_a_timer(&requests, draw, waits_in)
        })
    }

    /// Adds an [extreme](Check::extreme) scenario whose times depend on the code under test. Its generator gets a
    /// function that makes a trial run of a schedule, and returns the [waits](sim::wait) of the nodes in it. That list
    /// may be empty. The schedule must be within the contract whatever the list says.
    pub fn timed(
        self,
        name: &'static str,
        runs: u64,
        draw: impl Fn(&mut Draw, &dyn Fn(&Schedule<X>) -> Vec<Wait>) -> Schedule<X> + Send + Sync + 'static,
    ) -> Self {
        self.with_extremes(|promise| vec![Scenario::timed(promise, name, runs, draw)])
    }

    /// Adds runs in which a node restarts, and its wall clock jumps back to what it showed at the boot before. A machine
    /// without a battery does that. Add them if the contract lets wall clocks jump. They are judged like those of
    /// [`triggered`](Check::triggered).
    ///
    /// # Panics
    ///
    /// When the exercise is made, if no crash is allowed.
    pub fn clock_resets(self, allowed: &Allowed<X>, runs: u64, schedules: Schedules<X>) -> Self {
        self.with_triggered(allowed, schedules, move |generator| vec![triggered::clock_resets(generator, runs)])
    }

    /// Adds the shared scenarios in which nodes restart: one after another, and just after a late duplicate. Each has
    /// this many runs. They suit the same promises as [`triggered`](Check::triggered), and are judged in the same way.
    pub fn restarts(self, allowed: &Allowed<X>, runs: u64, schedules: Schedules<X>) -> Self {
        self.with_triggered(allowed, schedules, move |generator| triggered::restarts(generator, runs))
    }

    /// Adds runs in which the messages of one kind arrive again much later, each followed by a crash of its receiver.
    /// Eight runs go through all kinds, whereas the few runs of [`restarts`](Check::restarts) choose kinds at random.
    /// So it suits protocols with several kinds of messages. The runs are judged like those of
    /// [`triggered`](Check::triggered).
    ///
    /// # Panics
    ///
    /// When the exercise is made, if no crash or no late duplicate is allowed.
    pub fn late_duplicates(self, allowed: &Allowed<X>, runs: u64, schedules: Schedules<X>) -> Self {
        self.with_triggered(allowed, schedules, move |generator| {
            vec![triggered::late_duplicates(generator, runs, None)]
        })
    }

    /// As [`late_duplicates`](Check::late_duplicates), in the runs without faults that `start` draws. That suits a
    /// bound on disks, which is broken only if many copies leave something behind. Let the requests come one after
    /// another, before `heal_ms`: of the messages that reach a node at once, only one is duplicated.
    ///
    /// # Panics
    ///
    /// When the exercise is made, if no crash or no late duplicate is allowed.
    pub fn late_duplicates_in(self, allowed: &Allowed<X>, runs: u64, start: fn(&mut Draw) -> Schedule<X>) -> Self {
        let scenarios = move |generator| vec![triggered::late_duplicates(generator, runs, Some(start))];
        self.with_triggered(allowed, Schedules::Own, scenarios)
    }

    /// Adds a rolling restart of a large cluster, while all messages are lost. If no crash is allowed, the nodes are
    /// paused instead, and resume one after another. Six runs try both directions with each of three timers.
    ///
    /// `start` draws the run without faults. What it has from `heal_ms` on is put off until the last node is back.
    pub fn in_turn(self, allowed: &Allowed<X>, runs: u64, start: fn(&mut Draw) -> Schedule<X>) -> Self {
        self.with_triggered(allowed, Schedules::Own, move |generator| vec![triggered::in_turn(generator, runs, start)])
    }

    /// Adds a [steady stream](ordinary) of requests, without faults.
    pub fn steady_stream(self, requests: Requests<X>, runs: u64) -> Self {
        self.extreme("steady_stream", runs, move |draw, _| requests.draw(draw, ordinary::steady_stream))
    }

    /// Adds runs in which a [second key](ordinary) is used between the requests for the first.
    pub fn second_key(self, requests: Requests<X>, runs: u64) -> Self {
        self.extreme("second_key", runs, move |draw, _| requests.draw(draw, ordinary::second_key))
    }

    /// Adds runs in which [two keys alternate](ordinary) at each node.
    pub fn alternating_keys(self, requests: Requests<X>, runs: u64) -> Self {
        self.extreme("alternating_keys", runs, move |draw, _| requests.draw(draw, ordinary::alternating_keys))
    }

    /// Adds runs in which a copy of a client's [old request](ordinary) arrives just after its next one.
    pub fn old_request(self, requests: Requests<X>, runs: u64) -> Self {
        self.extreme("old_request", runs, move |draw, _| requests.draw(draw, ordinary::old_request))
    }

    /// Adds runs in which all nodes crash for good, except a [last survivor](ordinary).
    pub fn last_survivor(self, crashes: Crashes<X>, runs: u64) -> Self {
        self.extreme("last_survivor", runs, move |draw, _| crashes.draw(draw))
    }

    /// Adds the promise's usual runs with their values in another order: reversed, or shuffled. `value` gives the value
    /// that a request writes, if any. This finds code that takes the greatest value for the newest, or breaks only some
    /// ties by value. The usual runs are those of all checks, so list this in the last stage that tests the promise.
    ///
    /// # Panics
    ///
    /// When a run is drawn, if no usual run writes two different values.
    pub fn values_in_any_order<V: Clone + Ord + 'static>(
        mut self,
        value: fn(&mut X::Ask) -> Option<&mut V>,
        runs: u64,
    ) -> Self {
        let (promise, _) = self.current();
        self.extreme("values_in_any_order", runs, move |draw, usual| {
            let reordered = (0..TRIES).find_map(|_| {
                let mut schedule = usual(&mut draw.random);
                variety::reorder_values(&mut schedule.entries, value, draw).then_some(schedule)
            });
            reordered.unwrap_or_else(|| panic!("no schedule of `{promise}` writes two different values"))
        })
    }

    fn with_triggered(
        mut self,
        allowed: &Allowed<X>,
        schedules: Schedules<X>,
        scenarios: impl FnOnce(ScheduleGenerator<X>) -> Vec<TriggeredScenario<X>> + 'static,
    ) -> Self {
        let check = self.name;
        let allowed = Allowed { ..*allowed };
        let (promise, tests) = self.current();
        let scenarios = move |sources| scenarios(ScheduleGenerator { promise, allowed, schedules, sources });
        let is_exempt =
            |item: &_| matches!(item, EntryOrTrigger::Entry(entry) if triggered::is_inside_a_handler(entry));
        tests.triggered.push(TriggeredRunsBuilder::new(check, scenarios, worlds::processes::play, is_exempt));
        self
    }

    /// Declares that the promise's rule holds in every run, whatever its faults are. So it also judges
    /// [plays](worlds::processes::Playground). A run that breaks it is also shrunk to fewer nodes and shorter times.
    pub fn invariant(self) -> Self {
        Check { invariant: self.rule.clone(), lowerable: Quantity::ALL.to_vec(), ..self }
    }

    /// Says that the promise's rule also holds if entries come sooner and faults are shorter. A run that breaks it is
    /// shrunk in these ways too.
    pub fn holds_with_shorter_times(mut self) -> Self {
        self.lowerable.extend([Quantity::Start, Quantity::Length]);
        self
    }

    /// Says that the promise's rule also holds if nodes that no entry names are left out of a run. A run that breaks it
    /// is shrunk to one of the sizes in [`Workload::SHRINKING`].
    pub fn holds_with_fewer_nodes(mut self) -> Self {
        self.lowerable.push(Quantity::Nodes);
        self
    }

    /// Gives the part of the rule that holds in every run. That part judges plays. Unlike
    /// [`invariant`](Check::invariant), this does not let shrinking lower the times or the number of nodes.
    pub fn partial_invariant(self, rule: Rule<History<X>>) -> Self {
        Check { invariant: Some(Arc::new(rule)), ..self }
    }

    /// Gives the rule that judges a play when this deadline has passed without a move. Its history ends just after the
    /// deadline, has the end of the last fault in `run.heal_ms`, and lists no faults. Nothing but plays is judged by
    /// it.
    pub fn eventually(self, deadline: Deadline, rule: Rule<History<X>>) -> Self {
        Check { deadline: Some((deadline, rule)), ..self }
    }

    /// Says that the rule depends on exact times, as a lease does. It does not judge a real run.
    pub fn needs_exact_times(self) -> Self {
        Check { needs_exact_times: true, ..self }
    }
}
