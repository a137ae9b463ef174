//! The code that the Lamport, vector and hybrid clocks share: events, the requests for them, and their timestamps.
//!
//! A node answers each local event, send and receipt with a stamp. A protocol that does so is a [`Stamping`].
//! [`Traffic`] collects the stamps of a run, and derives the true happens-before relation from the history, not from
//! any clock.
//!
//! The terms *stamp* and *question* are defined in `ch02/src/lib.rs`.

pub(crate) mod entries;
mod mixed;
mod schedules;
mod stamped;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::hash::Hash;

use check::HappensBefore;
use check::causality;
use explore::Violation;
use harness::NodeId;
use harness::processes::{Fact, History, Menu, Step, TimedFact, Workload};
use rand::SeedableRng;
use rand::seq::SliceRandom;
use serde::{Deserialize, Serialize};
use sim::{EventId, Lane, Protocol, Random};

pub(crate) use entries::Entry;
pub(crate) use mixed::*;
pub(crate) use schedules::*;
pub(crate) use stamped::*;

// ANCHOR: event
/// Something that happens at a node. The number is the harness's name for it and says nothing about order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Event {
    /// Something that concerns this node alone.
    Local(u32),
    /// A message is sent.
    Sent(u32),
    /// The message of the same number arrives. If the network delivers it twice, that is two events.
    Received(u32),
}
// ANCHOR_END: event

impl Event {
    fn number(self) -> u32 {
        let (Event::Local(number) | Event::Sent(number) | Event::Received(number)) = self;
        number
    }

    /// The event as a noun in a sentence: "event 3", or "the receipt of message 1".
    pub(crate) fn as_noun(self) -> String {
        if matches!(self, Event::Local(_)) { self.to_string() } else { format!("the {self}") }
    }

    /// What its node did, to follow the node's name: "sent message 1".
    pub(crate) fn as_action(self) -> String {
        match self {
            Event::Local(number) => format!("had event {number}"),
            Event::Sent(number) => format!("sent message {number}"),
            Event::Received(number) => format!("received message {number}"),
        }
    }
}

impl fmt::Display for Event {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Event::Local(number) => write!(out, "event {number}"),
            Event::Sent(number) => write!(out, "sending of message {number}"),
            Event::Received(number) => write!(out, "receipt of message {number}"),
        }
    }
}

/// A protocol whose nodes stamp events.
pub(crate) trait Stamping: Workload<Ask = Ask<<Self as Protocol>::Input>, Output: Clone> {
    /// The stamp that an event gets.
    type Stamp: Clone + fmt::Debug + fmt::Display + Eq + Hash + 'static;

    /// Asks a node for a local event.
    fn happen(number: u32) -> Self::Input;

    /// Asks a node to send a message.
    fn tell(number: u32, to: NodeId) -> Self::Input;

    /// The event that a request asks for, and the receiver if it is a message.
    fn requested_event(request: &Self::Input) -> Option<(Event, Option<NodeId>)>;

    /// A question about these stamps, which are all different.
    fn question(stamps: Vec<Self::Stamp>, random: &mut Random) -> Self::Input;

    /// The stamp or the refusal in an answer. `None` for the answer to a question.
    fn event_answer(answer: Self::Output) -> Option<EventAnswer<Self::Stamp>>;

    /// Whether the right answer to an arrival may be a refusal in this run.
    fn may_refuse(_seen: &History<Self>) -> bool
    where
        Self: Sized,
    {
        false
    }
}

/// A node's answer to an event.
pub(crate) enum EventAnswer<S> {
    /// The event has happened, and this is its stamp.
    Stamped(Event, S),
    /// The message with this number was refused, so its receipt has not happened.
    Refused(u32),
}

/// The title of the sentence that a question breaks if its answer is late or missing.
const ANSWERED_AT_ONCE: &str = "A request is answered before its handler ends";

/// How many stamps from before a crash each later stamp is compared with. The limit only saves time, for the reason
/// that [`Traffic::across_crashes`] gives.
const STAMPS_BEFORE_A_CRASH: usize = 16;

/// A request in a schedule. Most get the number of their event only during the run.
#[derive(Clone, Debug, Serialize)]
pub enum Ask<R> {
    /// The next event happens.
    Happen,
    /// An event with one of the [`EDGE_NUMBERS`] happens.
    HappenAs(u32),
    /// The next message goes to that node.
    Tell(NodeId),
    /// A message with this number goes to that node. In a run that also has counted events, the number must be one of
    /// the [`LARGE_NUMBERS`] or [`EDGE_NUMBERS`].
    TellAs(u32, NodeId),
    /// The node answers a question about stamps.
    Question(R),
    /// The node answers a question about stamps that any node gave just before. The number is a seed that selects them.
    /// A node that merges them into its clock knows too much.
    AboutNews(u64),
}

/// Large message numbers, each used at most once in a run. They show that a number is only a name, not a counter.
const LARGE_NUMBERS: [u32; 2] = [1 << 16, u32::MAX];

/// More numbers that are used at most once in a run, for messages and for local events. The contracts allow any `u32`,
/// so these are the least one and the greatest that [`LARGE_NUMBERS`] leaves free.
const EDGE_NUMBERS: [u32; 2] = [0, u32::MAX - 1];

impl<R: fmt::Display> fmt::Display for Ask<R> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::Happen => out.write_str("has an event"),
            Ask::HappenAs(number) => write!(out, "has an event with number {number}"),
            Ask::Tell(to) => write!(out, "must send a message to {to}"),
            Ask::TellAs(number, to) => write!(out, "must send {to} a message with number {number}"),
            Ask::Question(question) => question.fmt(out),
            Ask::AboutNews(_) => out.write_str("is asked about stamps that were just given"),
        }
    }
}

/// A request as a failure report lists it. Its `Display` says "must", which reads like the rule that was broken.
pub(crate) fn reworded<R: fmt::Display>(request: &Ask<R>) -> Option<String> {
    match request {
        Ask::Happen | Ask::HappenAs(_) => None,
        Ask::Tell(to) => Some(format!("is asked to send a message to {to}")),
        Ask::TellAs(number, to) => Some(format!("is asked to send message {number} to {to}")),
        Ask::Question(question) => Some(question_in_words(question)),
        Ask::AboutNews(_) => Some("is asked a question about recent timestamps".to_owned()),
    }
}

/// A question, to follow the name of its node: "is asked to sort …".
fn question_in_words(question: &impl fmt::Display) -> String {
    question.to_string().replacen("must ", "is asked to ", 1)
}

/// Turns an entry of a schedule into a request to a node. Events are numbered in the order of their requests, except
/// events that already have a number.
pub(crate) fn step<X: Stamping>(request: &Ask<X::Input>, history: &History<X>) -> Step<X> {
    let counted = |number: &u32| !LARGE_NUMBERS.contains(number) && !EDGE_NUMBERS.contains(number);
    let last =
        || history.last_request(|request| X::requested_event(request).map(|(event, _)| event.number()).filter(counted));
    let next = || last().unwrap_or(0) + 1;
    Step::Ask(match request {
        Ask::Happen => X::happen(next()),
        Ask::HappenAs(number) => X::happen(*number),
        Ask::Tell(to) => X::tell(next(), *to),
        Ask::TellAs(number, to) => X::tell(*number, *to),
        Ask::Question(question) => question.clone(),
        Ask::AboutNews(seed) => question_about_latest_stamps(history, &mut Random::seed_from_u64(*seed)),
    })
}

/// A question about up to two of the last stamps.
fn question_about_latest_stamps<X: Stamping>(history: &History<X>, random: &mut Random) -> X::Input {
    let answers = history.facts.iter().rev().filter_map(|observed| match &observed.fact {
        Fact::Output(answer) => X::event_answer(answer.clone()),
        _ => None,
    });
    let mut stamps = Vec::new();
    // Any few answers would do. Recent stamps are the ones that the asked node is least likely to know of.
    for answer in answers.take(4) {
        match answer {
            EventAnswer::Stamped(_, stamp) if !stamps.contains(&stamp) => stamps.push(stamp),
            _ => {}
        }
    }
    stamps.shuffle(random);
    stamps.truncate(2);
    X::question(stamps, random)
}

/// A stamp that a node has given.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StampedEvent<S> {
    pub node: NodeId,
    pub event: Event,
    pub stamp: S,
    /// How often the node had crashed before.
    pub crashes: usize,
    pub at_ms: u64,
    /// The reading of the node's wall clock.
    pub clock_ms: u64,
    /// Whether a message handler gave the stamp.
    pub on_arrival: bool,
    /// The position in the simulator's trace, which a violation points at.
    pub at: EventId,
}

impl<S> StampedEvent<S> {
    /// The event as a clause: "n2 sent message 1".
    pub(crate) fn as_clause(&self) -> String {
        format!("{} {}", self.node, self.event.as_action())
    }

    /// The event as a clause that follows one about `first`. It does not repeat the name of the node.
    pub(crate) fn as_clause_after(&self, first: &Self) -> String {
        if self.node == first.node { self.event.as_action() } else { self.as_clause() }
    }
}

/// A stamp, and the stamps of the direct causes of its event. All other causes happened before one of these.
pub(crate) struct WithCauses<'a, S> {
    pub given: &'a StampedEvent<S>,
    /// The previous stamp of the same node.
    pub previous: Option<&'a StampedEvent<S>>,
    /// For a receipt, the stamp of the send event, unless a crash came before that answer.
    pub sending: Option<&'a StampedEvent<S>>,
}

impl<'a, S> WithCauses<'a, S> {
    /// The stamps of the direct causes.
    pub(crate) fn causes(&self) -> impl Iterator<Item = &'a StampedEvent<S>> + use<'a, S> {
        self.sending.into_iter().chain(self.previous)
    }
}

/// A message that a node has refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Refused {
    pub node: NodeId,
    pub number: u32,
    /// The reading of the node's wall clock.
    pub clock_ms: u64,
    /// The position in the simulator's trace, which a violation points at.
    pub at: EventId,
}

/// An event that a node was asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct RequestedEvent {
    node: NodeId,
    event: Event,
    /// The receiver, if the event sends a message.
    to: Option<NodeId>,
    /// How many stamps had been given before.
    after: usize,
}

/// The time and the position in the trace of a fact. The fields are those of a [`StampedEvent`].
#[derive(Clone, Copy)]
pub(crate) struct Moment {
    pub at_ms: u64,
    pub clock_ms: u64,
    pub on_arrival: bool,
    /// The position in the simulator's trace, which a violation points at.
    pub at: EventId,
}

/// The stamps that were given.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Traffic<S> {
    /// The stamps, in the order in which they were given.
    pub given: Vec<StampedEvent<S>>,
    /// How many stamps were already checked, each against all stamps before it.
    pub checked: usize,
    pub refused: Vec<Refused>,
    asked: Vec<RequestedEvent>,
    /// How often each node has crashed.
    crashes: Vec<usize>,
    /// Whether it is known that no crash has hidden an event.
    is_complete: bool,
}

impl<S: Clone + fmt::Display> Traffic<S> {
    /// The empty traffic of this many nodes.
    pub(crate) fn new(nodes: usize) -> Self {
        let crashes = vec![0; nodes];
        Traffic { given: Vec::new(), checked: 0, refused: Vec::new(), asked: Vec::new(), crashes, is_complete: false }
    }

    /// The stamps of a run.
    pub(crate) fn of<X: Stamping<Stamp = S>>(history: &History<X>) -> Self {
        let mut traffic = Traffic::new(history.run.nodes);
        for observed in &history.facts {
            let TimedFact { clock_ms, on_arrival, event: at, .. } = *observed;
            traffic.record(observed.node, &observed.fact, Moment { at_ms: observed.at_ms(), clock_ms, on_arrival, at });
        }
        traffic
    }

    /// The stamps of a run, up to the first crash in the middle of a handler. Such a crash hides an event, which may
    /// still be a cause.
    pub(crate) fn complete<X: Stamping<Stamp = S>>(history: &History<X>) -> Self {
        let mut traffic = Traffic { is_complete: true, ..Traffic::of(history) };
        let earlier = history.facts.iter().take_while(|observed| !matches!(observed.fact, Fact::Interrupted));
        let last =
            earlier.filter(|observed| matches!(observed.fact, Fact::Output(_))).last().map(|observed| observed.event);
        traffic.given.retain(|given| Some(given.at) <= last);
        traffic
    }

    /// Records a fact.
    pub(crate) fn record<X: Stamping<Stamp = S>>(&mut self, node: NodeId, fact: &Fact<X>, moment: Moment) {
        let Moment { at_ms, clock_ms, on_arrival, at } = moment;
        let crashes = &mut self.crashes[node.index()];
        match fact {
            Fact::Request(request) => {
                let after = self.given.len();
                let requested = X::requested_event(request);
                self.asked.extend(requested.map(|(event, to)| RequestedEvent { node, event, to, after }));
            }
            Fact::Output(answer) => match X::event_answer(answer.clone()) {
                Some(EventAnswer::Stamped(event, stamp)) => {
                    let crashes = *crashes;
                    self.given.push(StampedEvent { node, event, stamp, crashes, at_ms, clock_ms, on_arrival, at });
                }
                Some(EventAnswer::Refused(number)) => self.refused.push(Refused { node, number, clock_ms, at }),
                None => {}
            },
            Fact::Crashed => *crashes += 1,
            _ => {}
        }
    }

    /// Which of the stamped events happened before which, by their indices in [`Traffic::given`].
    ///
    /// If a sender crashed before it answered, its message has no send event, and is not a cause of the receipt.
    pub(crate) fn relation(&self) -> HappensBefore {
        let mut sent = BTreeSet::new();
        let act = |event| match event {
            Event::Sent(number) if sent.insert(number) => causality::Act::Send(number),
            Event::Received(number) if sent.contains(&number) => causality::Act::Receive(number),
            Event::Local(_) | Event::Sent(_) | Event::Received(_) => causality::Act::Local,
        };
        let acts: Vec<causality::Act<u32>> = self.given.iter().map(|given| given.event).map(act).collect();
        let events = self.given.iter().zip(acts).map(|(given, act)| causality::Event { node: given.node, act });
        HappensBefore::of(&events.collect::<Vec<_>>())
    }

    /// Every stamp with its direct causes, in the order of [`Traffic::given`].
    pub(crate) fn with_causes(&self) -> impl Iterator<Item = WithCauses<'_, S>> {
        let mut last = BTreeMap::new();
        let mut sent = BTreeMap::new();
        self.given.iter().map(move |given| {
            if let Event::Sent(number) = given.event {
                sent.entry(number).or_insert(given);
            }
            let sending = if let Event::Received(number) = given.event { sent.get(&number).copied() } else { None };
            WithCauses { given, previous: last.insert(given.node, given), sending }
        })
    }

    /// All pairs of a direct cause and its effect. If stamps grow in each pair, they grow along every chain of events.
    pub(crate) fn direct_causes_and_effects(&self) -> impl Iterator<Item = (&StampedEvent<S>, &StampedEvent<S>)> {
        self.with_causes().flat_map(|caused| caused.causes().map(move |cause| (cause, caused.given)))
    }

    /// All pairs of stamped events where the first happened before the second, and the second is not checked yet.
    pub(crate) fn causes_and_effects(&self) -> impl Iterator<Item = (&StampedEvent<S>, &StampedEvent<S>)> {
        let relation = self.relation();
        let effects = self.given.iter().enumerate().skip(self.checked);
        effects.flat_map(move |(effect, after)| {
            let causes: Vec<usize> = (0..effect).filter(|cause| relation.before(*cause, effect)).collect();
            causes.into_iter().map(move |cause| (&self.given[cause], after))
        })
    }

    /// All pairs of stamps that span a crash. The first was given before a crash of its node. The second is not checked
    /// yet, and belongs to a later event of that node or to the receipt of a later message from it. Only the latest
    /// stamps before a crash are included, newest first. If a stamp is greater than these but not greater than an older
    /// one, another promise was broken before.
    pub(crate) fn across_crashes(&self) -> impl Iterator<Item = (&StampedEvent<S>, &StampedEvent<S>)> {
        let later = self.given.iter().enumerate().skip(self.checked);
        later.flat_map(|(index, after)| {
            let sending = match after.event {
                Event::Received(number) => self.given.iter().find(|given| given.event == Event::Sent(number)),
                _ => None,
            };
            let follows_a_crash = after.crashes > 0 || sending.is_some_and(|sending| sending.crashes > 0);
            let was_before = move |before: &&StampedEvent<S>| {
                let is_later = |of: &StampedEvent<S>| before.node == of.node && before.crashes < of.crashes;
                is_later(after) || sending.is_some_and(is_later)
            };
            let earlier = &self.given[..if follows_a_crash { index } else { 0 }];
            earlier.iter().rev().filter(was_before).take(STAMPS_BEFORE_A_CRASH).map(move |before| (before, after))
        })
    }

    /// Whether a node may have had an event before the stamp at this index, although no answer says so. A crash may
    /// have come before the answer.
    pub(crate) fn may_have_acted(&self, node: NodeId, index: usize) -> bool {
        let event = self.given[index].event;
        let asked = self.asked.iter().take_while(|asked| asked.after <= index);
        // The hidden event may be one that the node was asked for, or the receipt of a message to it. A message can't
        // be received before its own send event, so that message is left out.
        let mut hidden = asked.filter(|asked| asked.node == node || asked.to == Some(node) && asked.event != event);
        !self.is_complete && self.crashes.iter().any(|crashes| *crashes > 0) && hidden.next().is_some()
    }

    /// The stamps of all messages to a node that were sent before the stamp at this index. `None` if a message has no
    /// stamp, because a crash came before the answer.
    pub(crate) fn sent_to(&self, node: NodeId, index: usize) -> Option<Vec<&StampedEvent<S>>> {
        let asked = self.asked.iter().take_while(|asked| asked.after <= index);
        let sendings = asked.filter(|asked| asked.to == Some(node));
        sendings.map(|asked| self.given[..index].iter().find(|given| given.event == asked.event)).collect()
    }

    /// The first stamp of an event.
    pub(crate) fn stamp_of(&self, event: Event) -> Option<&StampedEvent<S>> {
        self.given.iter().find(|given| given.event == event)
    }
}

/// The requests that the interactive playground offers for a node.
pub(crate) fn menu<X: Stamping>(menu: &Menu<'_, X>) -> Vec<(&'static str, Ask<X::Input>)> {
    let names = ["tell n1", "tell n2", "tell n3", "tell n4", "tell n5"].into_iter().take(menu.start.setup.nodes);
    let messages = names.zip(0..).map(|(name, to)| (name, Ask::Tell(NodeId::new(to))));
    [("an event", Ask::Happen)].into_iter().chain(messages).collect()
}

/// A node's answer to the question at this index of the facts, and the event of that answer. `named` are the nodes
/// that the question names.
///
/// # Errors
///
/// If the node gave no such answer before the handler ended.
pub(crate) fn answer_to<X: Stamping<Input: fmt::Display>, T>(
    history: &History<X>,
    question: usize,
    named: impl IntoIterator<Item = NodeId>,
    read: impl Fn(&X::Output) -> Option<T>,
) -> Result<(T, EventId), Violation> {
    let TimedFact { node, at_us, event, fact: Fact::Request(request), .. } = &history.facts[question] else {
        unreachable!("it is a question")
    };
    let later = history.facts[question + 1..].iter().filter(|observed| observed.node == *node);
    let mut answers = later.map_while(|observed| match &observed.fact {
        Fact::Output(answer) => Some((answer, observed)),
        _ => None,
    });
    let violation = |actual| {
        let happened = format!("{node} {}, but does not respond at once", question_in_words(request));
        Violation::of(ANSWERED_AT_ONCE, happened, "a response before the handler ends", actual)
            .about([*node])
            .about(named)
    };
    match answers.find_map(|(answer, observed)| Some((read(answer)?, observed))) {
        Some((answer, observed)) if observed.at_us == *at_us => Ok((answer, observed.event)),
        Some((_, late)) => {
            let after_us = late.at_us - at_us;
            Err(violation(format!("a response {}.{} ms later", after_us / 1_000, after_us / 100 % 10))
                .at(late.event)
                .because(*event))
        }
        None => {
            history.check_answer_kinds()?;
            Err(violation("none".to_owned()).with_remark_at_us(*at_us, lane(*node), "has not answered").because(*event))
        }
    }
}

/// The violation of a node whose `answer` differs from the sorted list. `describe` puts stamps into words. Of long
/// lists, only the first stamps that differ are shown.
pub(crate) fn wrongly_sorted<S: PartialEq + fmt::Display>(
    title: &'static str,
    node: NodeId,
    expected: &[S],
    answer: &[S],
    describe: fn(&[S]) -> String,
) -> Violation {
    let index = answer.iter().zip(expected).take_while(|(one, other)| one == other).count();
    let at = |all: &[S]| all.get(index).map_or("nothing".to_owned(), |it| format!("\"{it}\""));
    let wrong = at(answer);
    let right = at(expected);
    let position = index + 1;
    let near = |all: &[S]| match all.len() {
        ..=6 => describe(all),
        count if count == index => format!("only the first {count} timestamps"),
        count => {
            format!("{count} timestamps; from position {position}: {}", describe(&all[index..count.min(index + 3)]))
        }
    };
    let happened = format!("{node}'s sorted list has {wrong} at position {position}, where {right} belongs");
    Violation::of(title, happened, near(expected), near(answer)).about([node])
}

/// [Lowers](tell::short_run::lower) the times or counts in questions, if one is so large that it looks like an
/// overflow.
pub(crate) fn lower_if_extreme<'a>(numbers: impl Iterator<Item = &'a mut u64>) {
    const MIN_EXTREME: u64 = 10_000_000;
    let numbers: Vec<&mut u64> = numbers.collect();
    if numbers.iter().any(|number| **number >= MIN_EXTREME) {
        tell::short_run::lower(numbers);
    }
}

/// The lane of a node in a diagram.
pub(crate) fn lane(node: NodeId) -> Lane {
    Lane::from(node)
}
