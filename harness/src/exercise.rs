//! An exercise is a world and a list of promises about what is seen in it; or plain functions and a list of laws.
//!
//! One world serves all promises of an exercise. A promise has two functions: one generates schedules that test it, and
//! one judges what was seen. Neither knows how the code under test is built, only what its contract says.

use std::fmt;
use std::sync::Arc;

use explore::property::{Property, PropertyRun};
use explore::{
    Detail, Evidence, Experiment, Failure, Finding, Look, Looked, Options, Outcome, Plan, Schedule, Step, Token,
    TokenError, Trial, Verdict,
};
use proptest::strategy::BoxedStrategy;
use rand::SeedableRng;
use report::{CheckResult, CheckStatus};
use sim::crash_point::CrashPoint;
use sim::{Choice, EventId, Random, Trace, inspect};

use crate::play::{self, Playable};
use crate::processes::{Clients, Nodes, Playground, Steerable, Workload};
use crate::real::{Door, Store};
use crate::remote;
use crate::serve::Service;
use crate::stage::Played;
use crate::tell::{self, Ran, Told};

/// The environment in which a schedule is played.
pub trait World: Send + Sync + 'static {
    /// What is fixed for a schedule: policies, sizes. `Debug` must show all of it, because it is used to tell schedules
    /// apart.
    type Setup: Clone + fmt::Debug + 'static;
    /// A fault or a step of the workload, with its description.
    type Entry: Clone + fmt::Display + 'static;
    /// What a play leaves behind for the promises to look at.
    type Seen: 'static;

    /// Plays a schedule. All randomness comes from `choice`.
    fn play(&self, choice: Choice, plan: &Plan<Self::Setup, Self::Entry>) -> Played<Self::Seen>;

    /// Plays a schedule without making the texts that only a story needs, if that is faster.
    fn play_quietly(&self, choice: Choice, plan: &Plan<Self::Setup, Self::Entry>) -> Played<Self::Seen> {
        self.play(choice, plan)
    }

    /// The entry for one more crash in this schedule, if the promise of this name must still hold with it.
    fn crash(&self, _promise: &str, _plan: &Plan<Self::Setup, Self::Entry>, _point: CrashPoint) -> Option<Self::Entry> {
        None
    }
}

/// The inputs for generating a schedule: its number and a random stream.
pub struct Draw {
    /// The number of the schedule, from zero. The first schedules of a promise are often scripted.
    pub index: u64,
    /// Where everything random about a schedule comes from.
    pub random: Random,
}

/// The function with which a promise judges what was seen.
pub type Judge<S> = fn(&S, &mut Evidence) -> Verdict;

/// A promise of an exercise's contract.
pub struct Promise<W: World> {
    /// A sentence as an identifier, the same in tests, reports, lessons and mutants.
    pub name: &'static str,
    /// How many schedules are needed for a verdict.
    pub schedules: u64,
    /// What must have happened at least once, or there is no verdict.
    pub needs: &'static [&'static str],
    /// Generates a schedule that tests the promise.
    pub draw: fn(&mut Draw) -> Plan<W::Setup, W::Entry>,
    /// Judges what was seen. May count evidence of its own.
    pub judge: Judge<W::Seen>,
}

/// A promise about plain functions: it must hold for every value.
///
/// `S` is the code under test, as a value that makes or calls it (mostly a function pointer). `V` is the test input. A
/// learner reads its `Display` when the law is broken, so that shows the whole value.
pub struct Law<S, V: fmt::Debug> {
    /// A sentence as an identifier, the same in tests, reports, lessons and mutants.
    pub name: &'static str,
    /// How many values are needed for a verdict.
    pub cases: u64,
    /// What must have happened at least once, or there is no verdict.
    pub needs: &'static [&'static str],
    /// The strategy that generates the value of the case with this number. See [`explore::property::chosen_first`].
    pub draw: fn(u64) -> BoxedStrategy<V>,
    /// Tests the code with one value. May count evidence.
    pub judge: fn(&S, &V, &mut Evidence) -> Verdict,
}

struct LawOf<S, V: fmt::Debug> {
    subject: S,
    law: Law<S, V>,
}

impl<S, V: fmt::Debug + fmt::Display> Property for LawOf<S, V> {
    type Strategy = BoxedStrategy<V>;

    fn strategy(&self, index: u64) -> BoxedStrategy<V> {
        (self.law.draw)(index)
    }

    fn judge(&self, value: &V, evidence: &mut Evidence) -> Verdict {
        (self.law.judge)(&self.subject, value, evidence)
    }

    fn describe(&self, value: &V) -> String {
        value.to_string()
    }

    fn cases(&self) -> u64 {
        self.law.cases
    }

    fn needs(&self) -> &[&'static str] {
        self.law.needs
    }
}

pub(crate) struct Test<'a, W: World> {
    pub world: &'a W,
    pub promise: &'a Promise<W>,
}

impl<W: World> Experiment for Test<'_, W> {
    type Entry = W::Entry;
    type Setup = W::Setup;

    fn draw(&self, choice: Choice, index: u64) -> Plan<W::Setup, W::Entry> {
        let random = Random::seed_from_u64(choice.part("schedule", 0).seed());
        (self.promise.draw)(&mut Draw { index, random })
    }

    fn run(&self, choice: Choice, plan: &Plan<W::Setup, W::Entry>, detail: Detail) -> Trial {
        let played = match detail {
            Detail::Verdict => self.world.play_quietly(choice, plan),
            Detail::Story => self.world.play(choice, plan),
        };
        played.judge(self.promise.judge)
    }

    fn schedules(&self) -> u64 {
        self.promise.schedules
    }

    fn needs(&self) -> &[&'static str] {
        self.promise.needs
    }

    fn crash(&self, plan: &Plan<W::Setup, W::Entry>, point: CrashPoint) -> Option<W::Entry> {
        self.world.crash(self.promise.name, plan, point)
    }
}

/// One exercise, ready to be graded.
pub struct Exercise {
    /// The id of the exercise's chapter.
    pub chapter: &'static str,
    /// The exercise's id.
    pub id: &'static str,
    /// The checks, one for each promise.
    pub checks: Vec<Check>,
    /// A figure of what the exercise measures, drawn from a separate run, if it has one.
    pub figure: Option<Figure>,
    /// What a person can steer, if the exercise has nodes.
    pub playable: Option<Box<dyn Playable>>,
    /// What runs as real processes, if the exercise has nodes.
    pub real: Door,
}

/// Plays the world and draws what was measured; an error says why there is nothing to draw.
pub type Figure = Box<dyn Fn() -> Result<render::chart::Chart, String> + Send + Sync>;

impl Exercise {
    /// An exercise that consists of these checks.
    pub fn new(chapter: &'static str, id: &'static str, checks: Vec<Check>) -> Self {
        Exercise { chapter, id, checks, figure: None, playable: None, real: Door::default() }
    }

    /// An exercise whose promises are about nodes and their [`Clients`], and which a person can steer.
    ///
    /// # Panics
    ///
    /// If the playground judges nothing, or if it or [`Workload::DURABLE`] names something that is not a promise.
    pub fn of_nodes<X: Workload>(
        chapter: &'static str,
        id: &'static str,
        nodes: Nodes<X>,
        promises: Vec<Promise<Clients<X>>>,
        playground: Playground<X>,
    ) -> Self {
        let is_promise = |name: &&str| promises.iter().any(|promise| promise.name == *name);
        assert!(X::DURABLE.iter().all(is_promise), "a durable promise must be a promise of its exercise");
        let judged = &playground.promises;
        assert!(
            !judged.is_empty() && judged.iter().all(|(name, _)| is_promise(name)),
            "a playground must judge at least one promise, and only promises of its exercise"
        );
        let copies = promises.iter().map(|promise| Promise { ..*promise }).collect();
        let real = Door::of(&playground);
        let playable: Box<dyn Playable> = Box::new(Steerable { clients: Clients { nodes }, promises, playground });
        Exercise { playable: Some(playable), real, ..Exercise::in_world(chapter, id, Clients { nodes }, copies) }
    }

    /// An exercise whose promises are about what is seen in `world`.
    pub fn in_world<W: World>(chapter: &'static str, id: &'static str, world: W, promises: Vec<Promise<W>>) -> Self {
        let world = Arc::new(world);
        let checks = promises.into_iter().map(|promise| Check::in_world(world.clone(), promise)).collect();
        Exercise::new(chapter, id, checks)
    }

    /// Plays a run that a search has found, whether it still fails or not.
    pub(crate) fn searched(&self, token: &Token) -> Result<(Outcome, Failure), TokenError> {
        let check = self.checks.iter().find(|check| check.name == token.check);
        check.ok_or(TokenError::OtherVersion)?.searched(token)
    }

    /// Adds another kind of search to a check. It runs after the schedules have found nothing.
    ///
    /// # Panics
    ///
    /// If there is no such check.
    pub fn also(mut self, check: &str, look: impl Look) -> Self {
        let place = self.checks.iter().position(|one| one.name == check).expect("a check is named as its promise is");
        let check = self.checks.remove(place).also(look);
        self.checks.insert(place, check);
        self
    }

    /// Says how the exercise's nodes answer the Redis protocol in a real cluster.
    pub fn with_store(self, store: Store) -> Self {
        Exercise { real: Door { store: Some(store), ..self.real }, ..self }
    }

    /// Says that these promises of the playground depend on exact times, as a lease does. A real run is judged only by
    /// the other promises.
    ///
    /// # Panics
    ///
    /// If the exercise has no such promise.
    pub fn timed(self, timed: &'static [&'static str]) -> Self {
        for name in timed {
            assert!(self.checks.iter().any(|check| check.name == *name), "`{}` has no promise `{name}`", self.id);
        }
        Exercise { real: Door { timed, ..self.real }, ..self }
    }

    /// Says that the contract does not allow five nodes, although the playground has three.
    pub fn never_five(self) -> Self {
        Exercise { real: Door { is_never_five: true, ..self.real }, ..self }
    }

    /// Adds the node that runs in a real cluster.
    pub fn with_node(self, node: fn() -> Box<dyn Service>) -> Self {
        Exercise { real: Door { node: Some(node), ..self.real }, ..self }
    }

    /// Adds a figure.
    pub fn with_figure(
        self,
        figure: impl Fn() -> Result<render::chart::Chart, String> + Send + Sync + 'static,
    ) -> Self {
        Exercise { figure: Some(Box::new(figure)), ..self }
    }
}

/// What to do with a check.
#[derive(Clone, Debug)]
pub enum Ask {
    /// Grade the check.
    Examine(Options),
    /// Run one schedule again.
    Replay(Token),
    /// Run one schedule again, with code that is expected to keep the promise. The run needs no descriptions.
    Witness(Token),
}

type Run = dyn Fn(&Ask, &mut dyn FnMut(Step)) -> Result<Ran, TokenError> + Send + Sync;

/// A promise bound to the code that should keep it.
pub struct Check {
    /// The name of the promise.
    pub name: &'static str,
    run: Box<Run>,
    /// The check's other kinds of search.
    looks: Vec<Arc<dyn Look>>,
}

/// A spelled-out run begins with a mark for the search that found it: nothing for the first search, `B-` for the
/// second.
fn mark(look: usize) -> String {
    if look == 0 { String::new() } else { format!("{}-", char::from(b'A' + look as u8)) }
}

/// The finding with this mark in front of its spelled-out run.
fn marked(mut finding: Finding, mark: &str) -> Finding {
    if let Finding::Broken(_, failure) | Finding::Panicked(_, failure) | Finding::NotDeterministic(failure) =
        &mut finding
        && let Schedule::Spelled(steps) = &mut failure.schedule
    {
        steps.insert_str(0, mark);
    }
    finding
}

impl Check {
    fn in_world<W: World>(world: Arc<W>, promise: Promise<W>) -> Self
    where
        Promise<W>: Send + Sync,
    {
        let name = promise.name;
        let run = move |ask: &Ask, at: &mut dyn FnMut(Step)| {
            let test = Test { world: &*world, promise: &promise };
            match ask {
                Ask::Examine(options) => Ok(Ran::of(explore::examine(&test, name, *options, at))),
                Ask::Witness(token) if explore::is_kept(&test, token) => Ok(Ran::of((Finding::Holds, 1))),
                Ask::Replay(token) | Ask::Witness(token) => {
                    explore::replay(&test, token, at).map(|finding| Ran::of((finding, 1)))
                }
            }
        };
        Check { name, run: Box::new(run), looks: Vec::new() }
    }

    /// A promise about plain functions: it must hold for every value that is generated.
    pub fn property<P: Property + Send + Sync + 'static>(name: &'static str, property: P) -> Self {
        let run = move |ask: &Ask, at: &mut dyn FnMut(Step)| {
            let run = PropertyRun { property: &property, watch: &crate::panics::trial };
            match ask {
                Ask::Examine(options) => Ok(Ran::of(explore::property::examine(&run, name, *options, at))),
                Ask::Replay(token) | Ask::Witness(token) => {
                    explore::property::replay(&run, token, at).map(|finding| Ran::of((finding, 1)))
                }
            }
        };
        Check { name, run: Box::new(run), looks: Vec::new() }
    }

    fn also(self, look: impl Look) -> Self {
        let Check { name, run: before, mut looks } = self;
        let (mark, look) = (mark(looks.len()), Arc::new(look));
        looks.push(look.clone());
        let run = move |ask: &Ask, at: &mut dyn FnMut(Step)| {
            let ran = before(ask, at)?;
            match (ask, &ran.finding) {
                (Ask::Examine(options), Finding::Holds) if !options.drawn => {
                    let Looked { finding, at: place } = look.examine(options.deep, at);
                    let also = [ran.also, place].into_iter().filter(|place| !place.is_empty()).collect::<Vec<_>>();
                    Ok(Ran { finding: marked(finding, &mark), also: also.join("; "), schedules: ran.schedules })
                }
                _ => Ok(ran),
            }
        };
        Check { name, run: Box::new(run), looks }
    }

    fn searched(&self, token: &Token) -> Result<(Outcome, Failure), TokenError> {
        let Schedule::Spelled(steps) = &token.schedule else { return Err(TokenError::OtherVersion) };
        let own = |(place, look): (usize, &Arc<dyn Look>)| {
            let own = steps.strip_prefix(&mark(place)).filter(|own| !own.starts_with(|c: char| c.is_ascii_uppercase()));
            Some(look.replay(own?))
        };
        let (outcome, failure) = self.looks.iter().enumerate().find_map(own).ok_or(TokenError::OtherVersion)??;
        Ok((outcome, Failure { schedule: token.schedule.clone(), ..failure }))
    }

    /// Does what is asked. A token is replayed by the part that made it.
    fn ran(&self, exercise: &Exercise, ask: &Ask, at: &mut dyn FnMut(Step)) -> Result<Ran, TokenError> {
        let finding = match ask {
            Ask::Replay(token) | Ask::Witness(token) if play::is_play(token) => play::replay(exercise, token, at)?,
            Ask::Replay(token) | Ask::Witness(token) if matches!(token.schedule, Schedule::Spelled(_)) => {
                at(Step::Story);
                let (outcome, failure) = self.searched(token)?;
                Finding::of(outcome, failure)
            }
            _ => return (self.run)(ask, at),
        };
        Ok(Ran::of((finding, 1)))
    }

    /// A law that `subject` must keep.
    pub fn law<S, V>(subject: S, law: Law<S, V>) -> Self
    where
        S: Send + Sync + 'static,
        V: fmt::Debug + fmt::Display + 'static,
    {
        Check::property(law.name, LawOf { subject, law })
    }

    /// Runs the check. `at` is called at every step.
    pub fn run(&self, exercise: &Exercise, ask: &Ask, at: &mut dyn FnMut(Step)) -> CheckResult {
        self.run_and_keep(exercise, ask, tell::Medium::default(), at).result
    }

    /// Runs the check, and presents the story of a failure as `medium` says.
    pub fn run_and_keep(&self, exercise: &Exercise, ask: &Ask, medium: tell::Medium, at: &mut dyn FnMut(Step)) -> Told {
        match self.ran(exercise, ask, at) {
            Ok(mut ran) => {
                at(Step::Drawing);
                if medium.stories.is_some() {
                    self.inspect(exercise, &mut ran.finding, at);
                }
                let whole = matches!(ask, Ask::Replay(_));
                let context = tell::Context { chapter: exercise.chapter, exercise: exercise.id, whole, medium };
                let schedules = ran.schedules;
                let told = tell::result(self.name, &context, ran);
                Told { result: CheckResult { schedules, ..told.result }, ..told }
            }
            Err(error) => {
                let result = CheckResult::new(self.name, CheckStatus::Undecided, format!("token: {error}"));
                Told { result, note: None }
            }
        }
    }

    /// Plays a failure once more for its page, and records what the nodes hold. This never changes the verdict. If the
    /// run goes differently, for example because a `Debug` changes something, the page is made without the record.
    fn inspect(&self, exercise: &Exercise, finding: &mut Finding, at: &mut dyn FnMut(Step)) {
        let (focus, failure) = match finding {
            Finding::Broken(breach, failure) => (breach.focus, failure),
            Finding::Panicked(_, failure) => (None, failure),
            _ => return,
        };
        // Nothing more can be recorded for a node in another process.
        if failure.trace.inspection.nodes == 0 || remote::is_remote() {
            return;
        }
        let (check, schedule) = (self.name.to_owned(), failure.schedule.clone());
        let ask = Ask::Replay(Token { exercise: exercise.id.to_owned(), check, schedule });
        // This time does not count against the learner.
        let mut drawing = |step| [step, Step::Drawing].into_iter().for_each(&mut *at);
        let again =
            inspect::near(focus.unwrap_or(EventId(failure.trace.len())), || self.ran(exercise, &ask, &mut drawing));
        let is_the_same = |trace: &Trace| trace.fingerprint() == failure.trace.fingerprint();
        if let Ok(Ran { finding: Finding::Broken(_, again) | Finding::Panicked(_, again), .. }) = again
            && is_the_same(&again.trace)
        {
            failure.trace = again.trace;
        }
        at(Step::Drawing);
    }
}
