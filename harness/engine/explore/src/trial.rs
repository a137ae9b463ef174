//! The test of one promise, and the result of running one of its schedules.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fmt;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use std::sync::Arc;

use report::token::Lowered;
use report::{Panic, Text};
use sim::crash_point::CrashPoint;
use sim::trail::CallName;
use sim::{EventId, Lane, NodeId, Seed, Trace};

/// The test of one promise.
///
/// A schedule is the fault-free run plus a sparse list of entries: faults, and steps of the workload. Generating it
/// must not depend on the code under test, so that the same seed always produces the same list. Running it must
/// depend on nothing else.
pub trait Experiment {
    /// A fault or a step of the workload. Its [`fmt::Display`] is read by learners.
    type Entry: Clone + fmt::Debug + fmt::Display;
    /// The configuration of a schedule: policies, sizes.
    type Setup: Clone + fmt::Debug;

    /// The schedule with this number.
    fn draw(&self, seed: Seed, index: u64) -> crate::Schedule<Self::Setup, Self::Entry>;

    /// The same schedule, with the times that are worst for the code under test, if its scenario looks for those. This
    /// is the one that is run. A token has the digest of the [drawn](Experiment::draw) one, so it outlives a change of
    /// that code.
    fn draw_for_the_code(&self, seed: Seed, index: u64) -> crate::Schedule<Self::Setup, Self::Entry> {
        self.draw(seed, index)
    }

    /// Runs a schedule. With [`Detail::Story`] the trace is complete; otherwise it may be [quiet](Trace::quietly).
    fn run(&self, seed: Seed, plan: &crate::Schedule<Self::Setup, Self::Entry>, detail: Detail) -> Trial;

    /// How many schedules are needed for a verdict.
    fn schedules(&self) -> u64;

    /// The evidence that must occur at least once, over all schedules, before the promise counts as kept.
    fn needs(&self) -> &[&'static str];

    /// The entry for one more crash in this schedule, if the promise must still hold with it. A schedule is run again
    /// with crashes at the [points](sim::crash_point) that it has passed.
    fn crash(&self, _plan: &crate::Schedule<Self::Setup, Self::Entry>, _point: CrashPoint) -> Option<Self::Entry> {
        None
    }

    /// The schedule with one number made smaller, if it has that number and the promise must still hold then.
    fn lowered(
        &self,
        _plan: &crate::Schedule<Self::Setup, Self::Entry>,
        _number: Lowered,
    ) -> Option<crate::Schedule<Self::Setup, Self::Entry>> {
        None
    }

    /// When an entry begins, in milliseconds, if it says so. A story lists its steps in that order.
    fn start_ms(&self, _entry: &Self::Entry) -> Option<u64> {
        None
    }

    /// The time, in milliseconds, and the lane of an entry's event in this run, such as its request. A story draws it.
    fn place_of(&self, _entry: &Self::Entry, _trace: &Trace) -> Option<(u64, Lane)> {
        None
    }

    /// The effect of an entry in this run, if that depends on what the code under test does.
    fn resolved(&self, _entry: &Self::Entry, _trace: &Trace) -> Option<Resolved> {
        None
    }

    /// The faults of this run that are none of these entries, each with its time in milliseconds. A story lists them
    /// too.
    fn implied_faults(&self, _entries: &[Self::Entry], _trace: &Trace) -> Vec<(u64, String)> {
        Vec::new()
    }

    /// Whether a violation makes a good example. If the first one does not, a few more schedules are searched for one that
    /// does, and shrinking keeps it so.
    fn is_good_example(&self, _violation: &Violation) -> bool {
        true
    }

    /// The schedule with the end of its faults at this time, or as soon after it as its entries allow, and with all
    /// that follows moved up. It is `None` unless that is sooner, and the promise must still hold then.
    fn with_faults_over(
        &self,
        _plan: &crate::Schedule<Self::Setup, Self::Entry>,
        _at_ms: u64,
    ) -> Option<crate::Schedule<Self::Setup, Self::Entry>> {
        None
    }

    /// Identifies a schedule in a token. The default hashes its data, so a token survives a change of wording.
    fn digest(&self, plan: &crate::Schedule<Self::Setup, Self::Entry>) -> u32 {
        plan.digest()
    }
}

/// The effect of an entry in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Resolved {
    /// The run would be the same without it.
    NeverFired,
    /// It has taken effect.
    Fired {
        /// When, in milliseconds.
        at_ms: u64,
        /// Its effect, as a line in the story's list of steps. It is empty if the entry shares a line with others,
        /// which is one of the [implied faults](Experiment::implied_faults).
        text: String,
        /// Whether the code under test seems to have ignored that, or it has hit nothing.
        is_ignored: bool,
    },
}

/// How much detail of a run is wanted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detail {
    /// Whether the promise was kept, and a fingerprint.
    Verdict,
    /// Everything that can be reported.
    Story,
}

/// The progress of an examination, for an observer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunProgress {
    /// This many schedules have been run.
    Schedule(u64),
    /// A search has done this much work: global states of a small cluster, handler calls or walks, depending on the
    /// search.
    States(u64),
    /// A run that is not a new schedule has ended: a repetition, or a failing schedule with fewer entries.
    Aside,
    /// All runs are over, and the finding is being described and drawn. The code under test is not involved in that.
    Drawing,
    /// The run that will be reported begins. What the code under test prints from here on belongs to the story.
    Story,
}

/// The result of running one schedule.
#[derive(Clone, Debug)]
pub struct Trial {
    /// Whether the promise was kept.
    pub outcome: Outcome,
    /// How often interesting things happened.
    pub evidence: Evidence,
    /// The events of the run.
    pub trace: Trace,
    /// How much work the run was, in steps. Shrinking stops once its runs have cost too much.
    pub cost: u64,
}

/// Whether a schedule kept the promise.
#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    /// The promise was kept.
    Kept,
    /// The promise was broken.
    Broken(Violation),
    /// The code under test panicked.
    Panicked(Panic),
    /// The code under test has reached a `todo!()`.
    NotImplemented(Panic),
}

impl Outcome {
    /// The outcome of a run that ends with this panic.
    pub fn of_panic(panic: Panic) -> Outcome {
        if panic.is_todo() { Outcome::NotImplemented(panic) } else { Outcome::Panicked(panic) }
    }

    /// Whether it is a violation that is no [good example](Experiment::is_good_example).
    pub(crate) fn is_poor_example(&self, experiment: &impl Experiment) -> bool {
        matches!(self, Outcome::Broken(violation) if !experiment.is_good_example(violation))
    }

    pub(crate) fn same_kind(&self, other: &Outcome) -> bool {
        std::mem::discriminant(self) == std::mem::discriminant(other)
    }
}

/// How a promise was broken.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Violation {
    /// One sentence, with values, that says what went wrong.
    pub happened: String,
    /// The behaviour that the contract requires, in full.
    pub expected: String,
    /// The observed behaviour, in full.
    pub actual: String,
    /// The event at which the promise broke, if there is one.
    pub focus: Option<EventId>,
    /// The call of a plain function that shows the violation, if there is one.
    pub call: Option<CallName>,
    /// Earlier events that are needed to understand the violation: the answer that this answer contradicts, or the
    /// write that was lost.
    pub because: Box<[EventId]>,
    /// An earlier time, in milliseconds, that the sentence [mentions](Violation::mentioning_ms).
    pub mentioned_ms: Option<u64>,
    /// The nodes that the sentence names, so that the story shows them. The first is the one that it blames.
    pub nodes: Box<[NodeId]>,
    /// The clients' operations, drawn as time intervals, if the violation is about them.
    pub intervals: Option<Box<Intervals>>,
    /// A remark to add to the trace, if no event shows the violation.
    pub remark: Option<Box<Remark>>,
    /// The promise whose sentence is broken, where a rule tests those of several.
    pub promise: Option<&'static str>,
    /// The title of the item of the contract's fine print that the violation depends on.
    pub fine_print: Option<&'static str>,
    /// A hash of what the violation [is about](Violation::is_about), such as one request.
    pub subject: Option<u64>,
    /// Whether the sentence says which layer of an exercise with layers may be the cause.
    pub names_a_layer: bool,
}

thread_local! {
    static IS_REWORDED: Cell<bool> = const { Cell::new(false) };
}

/// Whether a promise was kept, and otherwise how it was broken.
pub type Verdict = Result<(), Violation>;

/// A remark on what is wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The time, in microseconds, by which the expected thing has not happened. The remark is shown there, most often
    /// at the end of the run.
    pub by_us: u64,
    /// The lane that the remark is on.
    pub lane: Lane,
    /// A few words that say what did not happen.
    pub words: String,
    /// Whether a few rows of the diagram are enough, because the earlier events don't explain the violation.
    pub is_brief: bool,
}

/// A drawing of the clients' operations. It is made on demand, because a terminal and a page differ in width.
#[derive(Clone)]
pub struct Intervals(Arc<dyn Fn(usize) -> Text + Send + Sync>);

impl Intervals {
    /// The drawing, in at most `width` columns.
    pub fn drawn(&self, width: usize) -> Text {
        self.0(width)
    }
}

impl fmt::Debug for Intervals {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.drawn(report::DRAWING_WIDTH).fmt(out)
    }
}

impl PartialEq for Intervals {
    fn eq(&self, other: &Self) -> bool {
        self.drawn(report::DRAWING_WIDTH) == other.drawn(report::DRAWING_WIDTH)
    }
}

impl Violation {
    /// Says that the violation depends on the item of the contract's fine print that has this title. The report quotes
    /// it.
    pub fn by_fine_print(self, title: &'static str) -> Self {
        Violation { expected: format!("{} (fine print: {title})", self.expected), fine_print: Some(title), ..self }
    }

    /// The node that the violation blames, if it [names](Violation::about) any of so many. Wrong code may invent others.
    pub fn blamed(&self, nodes: usize) -> Option<NodeId> {
        self.nodes.iter().copied().find(|node| node.index() < nodes)
    }

    /// Says that the violation is one of the promise with this name, whichever check has found it. That becomes the
    /// title of its story, so the sentence has to be false in every run that has this violation. The first name that is
    /// given counts.
    pub fn of_promise(self, name: &'static str) -> Self {
        Violation { promise: self.promise.or(Some(name)), ..self }
    }

    /// A violation of the sentence that has this title, whichever check finds it. The sentence has to be false in every
    /// run that has this violation. `title` is the name of a promise. For a sentence of the contract that has no check
    /// of its own, it is that sentence in short, with a capital letter.
    pub fn of(
        title: &'static str,
        happened: impl Into<String>,
        expected: impl Into<String>,
        actual: impl Into<String>,
    ) -> Self {
        Violation::new(happened, expected, actual).of_promise(title)
    }

    /// A violation whose title is left to the caller, or else to the promise that is being judged.
    pub fn new(happened: impl Into<String>, expected: impl Into<String>, actual: impl Into<String>) -> Self {
        let worded = |text: String| if IS_REWORDED.get() { text.chars().rev().collect() } else { text };
        let [happened, expected, actual] = [happened.into(), expected.into(), actual.into()].map(worded);
        Violation { happened, expected, actual, ..Violation::default() }
    }

    /// Does `work` with the texts of all new violations written backwards. That shows whether anything depends on them.
    pub fn reworded<T>(work: impl FnOnce() -> T) -> T {
        IS_REWORDED.set(true);
        let result = work();
        IS_REWORDED.set(false);
        result
    }

    /// Adds a drawing of what clients did. `draw` is given the maximum number of columns.
    pub fn with_intervals(mut self, draw: impl Fn(usize) -> Text + Send + Sync + 'static) -> Self {
        self.intervals = Some(Box::new(Intervals(Arc::new(draw))));
        self
    }

    /// Marks `event` as the event that shows the violation.
    pub fn at(mut self, event: EventId) -> Self {
        self.focus = Some(event);
        self
    }

    /// Marks the call that was [named](sim::narration::name_last_call) by these facts as the one that shows the violation.
    pub fn at_call(self, facts: &impl Hash) -> Self {
        Violation { call: Some(CallName::of(facts)), ..self }
    }

    /// Marks the call that the rule has made last as the one that shows the violation.
    pub fn at_last_call(self) -> Self {
        const FACTS: &str = "the last call";
        sim::narration::name_last_call(&FACTS);
        self.at_call(&FACTS)
    }

    /// Shows the violation at the end of the run: something should have happened on this lane, and did not.
    pub fn with_remark_at_us(mut self, at_us: u64, lane: Lane, words: impl Into<String>) -> Self {
        self.remark = Some(Box::new(Remark { by_us: at_us, lane, words: words.into(), is_brief: false }));
        self
    }

    /// Ends the story at this time, with a line of its own on `lane` that says what is wrong. On [`Lane::WORLD`] the
    /// line is about all lanes. The words become part of the trace, so they must be the same in every run of a
    /// schedule.
    pub fn with_remark_at_ms(self, at_ms: u64, lane: Lane, words: impl Into<String>) -> Self {
        self.with_remark_at_us(at_ms.saturating_mul(1_000), lane, words)
    }

    /// Draws only a few rows before the remark. That suits a total, such as the size of a disk: no event explains it.
    pub fn with_brief_diagram(mut self) -> Self {
        self.remark.iter_mut().for_each(|remark| remark.is_brief = true);
        self
    }

    /// Adds nodes that the sentence names, in the order in which it does.
    pub fn about(mut self, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        let mut all = self.nodes.into_vec();
        for node in nodes {
            if !all.contains(&node) {
                all.push(node);
            }
        }
        self.nodes = all.into();
        self
    }

    /// Says what the violation is about. A monitor knows no events, so it finds them later with [`is_about`](Self::is_about).
    pub fn with_subject(self, subject: impl Hash) -> Self {
        Violation { subject: Some(hash_of(subject)), ..self }
    }

    /// Whether this is its [subject](Self::with_subject).
    pub fn is_about(&self, subject: impl Hash) -> bool {
        self.subject == Some(hash_of(subject))
    }

    /// Marks the earlier `event` as needed to understand the violation.
    pub fn because(mut self, event: EventId) -> Self {
        self.because = self.because.iter().copied().chain([event]).collect();
        self
    }

    /// Marks an earlier time that the sentence mentions, where the rule does not know its event. The story shows what
    /// happened then, preferably at one of the violation's [nodes](Violation::about).
    pub fn mentioning_ms(self, at_ms: u64) -> Self {
        Violation { mentioned_ms: Some(at_ms), ..self }
    }
}

fn hash_of(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(value)
}

/// Counts of what happened, by name. Without them, a check that saw nothing would pass.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    counts: BTreeMap<&'static str, u64>,
}

impl Evidence {
    /// Adds one to the count of `what`.
    pub fn count(&mut self, what: &'static str) {
        self.count_many(what, 1);
    }

    /// Adds several to the count of `what`.
    pub fn count_many(&mut self, what: &'static str, times: u64) {
        *self.counts.entry(what).or_default() += times;
    }

    /// How often `what` happened.
    pub fn of(&self, what: &str) -> u64 {
        self.counts.get(what).copied().unwrap_or_default()
    }

    /// Adds the counts of another run.
    pub fn add(&mut self, other: &Evidence) {
        for (what, count) in &other.counts {
            *self.counts.entry(what).or_default() += count;
        }
    }
}
