//! Events and messages between nodes, the stuff that clocks are for: what the exercises of this chapter have in common.
//!
//! A protocol whose nodes stamp events is a [`Stamping`]. The true relation between the stamps that are [`Given`] follows from what was
//! seen of the nodes, not from any clock.

use std::collections::BTreeSet;
use std::fmt;
use std::hash::Hash;

use check::HappensBefore;
use check::causality;
use explore::{Breach, Verdict};
use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{self, Act, Aimed, Fact, History, Menu, Noted, Run, Step, Who, Workload};
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use serde::{Deserialize, Serialize};
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{EventId, Fault, Protocol, Random, Span, Swarm, When};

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

/// A protocol whose nodes give stamps to events.
pub(crate) trait Stamping: Workload<Ask = Ask<<Self as Protocol>::Input>, Output: Clone> {
    /// What an event gets.
    type Stamp: Clone + fmt::Debug + fmt::Display + Eq + Hash + 'static;

    /// Asks a node for a local event.
    fn happen(number: u32) -> Self::Input;

    /// Asks a node to send a message.
    fn tell(number: u32, to: NodeId) -> Self::Input;

    /// The event that a request is for, and who is to hear of it.
    fn wanted(request: &Self::Input) -> Option<(Event, Option<NodeId>)>;

    /// A question about these stamps, none of them twice.
    fn question(stamps: Vec<Self::Stamp>, random: &mut Random) -> Self::Input;

    /// What an answer says of an event.
    fn read(answer: Self::Output) -> Option<Said<Self::Stamp>>;
}

/// What a node says of an event.
pub(crate) enum Said<S> {
    /// It has happened and this is its stamp.
    Stamped(Event, S),
    /// The message of that number was refused, so its receipt has not happened.
    Refused(u32),
}

/// With how many stamps from before a crash one after it is compared.
const LATEST: usize = 16;

/// What a node is to do.
#[derive(Clone, Debug)]
pub enum Ask<R> {
    /// The next event happens.
    Happen,
    /// The next message goes to that node.
    Tell(NodeId),
    /// A message with one of the [`FAR_NUMBERS`] goes to that node.
    TellAs(u32, NodeId),
    /// It says something about stamps.
    Question(R),
    /// It says something about stamps that were given just before, to whomever; the number decides about which. Whoever takes them for
    /// news knows too much.
    AboutNews(u64),
}

/// Numbers that messages have now and then, each one message of a run: names are not counted, and don't get longer one by one.
const FAR_NUMBERS: [u32; 2] = [1 << 16, u32::MAX];

impl<R: fmt::Display> fmt::Display for Ask<R> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::Happen => out.write_str("has an event"),
            Ask::Tell(to) => write!(out, "is to send {to} a message"),
            Ask::TellAs(number, to) => write!(out, "is to send {to} a message with number {number}"),
            Ask::Question(question) => question.fmt(out),
            Ask::AboutNews(_) => out.write_str("is asked about stamps that were just given"),
        }
    }
}

/// Events are numbered in the order in which they are asked for, but for those that have a number already.
pub(crate) fn step<X: Stamping>(ask: &Ask<X::Input>, seen: &History<X>) -> Step<X> {
    let counted = |number: &u32| !FAR_NUMBERS.contains(number);
    let last = || seen.last_request(|request| X::wanted(request).map(|(event, _)| event.number()).filter(counted));
    let next = || last().unwrap_or(0) + 1;
    Step::Ask(match ask {
        Ask::Happen => X::happen(next()),
        Ask::Tell(to) => X::tell(next(), *to),
        Ask::TellAs(number, to) => X::tell(*number, *to),
        Ask::Question(question) => question.clone(),
        Ask::AboutNews(seed) => about_news(seen, &mut Random::seed_from_u64(*seed)),
    })
}

/// A question about up to two of the last stamps.
fn about_news<X: Stamping>(seen: &History<X>, random: &mut Random) -> X::Input {
    let answers = seen.facts.iter().rev().filter_map(|noted| match &noted.fact {
        Fact::Told(answer) => X::read(answer.clone()),
        _ => None,
    });
    let mut news = Vec::new();
    for said in answers.take(4) {
        match said {
            Said::Stamped(_, stamp) if !news.contains(&stamp) => news.push(stamp),
            _ => {}
        }
    }
    news.shuffle(random);
    news.truncate(2);
    X::question(news, random)
}

/// A stamp that a node has given.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Given<S> {
    pub node: NodeId,
    pub event: Event,
    pub stamp: S,
    /// How often the node had crashed before.
    pub crashes: usize,
    pub at_ms: u64,
    /// What the node's clock showed.
    pub clock_ms: u64,
    /// Whether it was given by the handler of a message.
    pub on_arrival: bool,
    pub at: EventId,
}

/// A message that a node has refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Refused {
    pub node: NodeId,
    pub number: u32,
    /// What the node's clock showed.
    pub clock_ms: u64,
    pub at: EventId,
}

/// An event that a node was asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Asked {
    node: NodeId,
    event: Event,
    /// Who is to hear of it.
    to: Option<NodeId>,
    /// How many stamps had been given before.
    after: usize,
}

/// When something was seen.
#[derive(Clone, Copy)]
pub(crate) struct Moment {
    pub at_ms: u64,
    pub clock_ms: u64,
    pub on_arrival: bool,
    pub at: EventId,
}

/// The stamps that were given.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Traffic<S> {
    /// In the order in which they were given.
    pub given: Vec<Given<S>>,
    /// So many of them were judged before, each with all that were given before it.
    pub judged: usize,
    pub refused: Vec<Refused>,
    asked: Vec<Asked>,
    /// How often each node has crashed.
    crashes: Vec<usize>,
}

impl<S: Clone + fmt::Display> Traffic<S> {
    /// Nothing has happened at so many nodes.
    pub(crate) fn new(nodes: usize) -> Self {
        Traffic { given: Vec::new(), judged: 0, refused: Vec::new(), asked: Vec::new(), crashes: vec![0; nodes] }
    }

    /// Those of a run.
    pub(crate) fn of<X: Stamping<Stamp = S>>(seen: &History<X>) -> Self {
        let mut traffic = Traffic::new(seen.run.nodes);
        for noted in &seen.facts {
            let Noted { clock_ms, on_arrival, event: at, .. } = *noted;
            traffic.take(noted.node, &noted.fact, Moment { at_ms: noted.at_ms(), clock_ms, on_arrival, at });
        }
        traffic
    }

    /// Those of a run up to the first such fact.
    pub(crate) fn before<X: Stamping<Stamp = S>>(seen: &History<X>, is_it: fn(&Fact<X>) -> bool) -> Self {
        let mut traffic = Traffic::of(seen);
        let earlier = seen.facts.iter().take_while(|noted| !is_it(&noted.fact));
        let last = earlier.filter(|noted| matches!(noted.fact, Fact::Told(_))).last().map(|noted| noted.event);
        traffic.given.retain(|given| Some(given.at) <= last);
        traffic
    }

    /// Takes a fact in.
    pub(crate) fn take<X: Stamping<Stamp = S>>(&mut self, node: NodeId, fact: &Fact<X>, moment: Moment) {
        let Moment { at_ms, clock_ms, on_arrival, at } = moment;
        let crashes = &mut self.crashes[node.index()];
        match fact {
            Fact::Asked(request) => {
                let after = self.given.len();
                self.asked.extend(X::wanted(request).map(|(event, to)| Asked { node, event, to, after }));
            }
            Fact::Told(answer) => match X::read(answer.clone()) {
                Some(Said::Stamped(event, stamp)) => {
                    let crashes = *crashes;
                    self.given.push(Given { node, event, stamp, crashes, at_ms, clock_ms, on_arrival, at });
                }
                Some(Said::Refused(number)) => self.refused.push(Refused { node, number, clock_ms, at }),
                None => {}
            },
            Fact::Crashed => *crashes += 1,
            _ => {}
        }
    }

    /// Whether the event is the receipt of a message whose sending has got no stamp.
    pub(crate) fn is_from_unanswered(&self, event: Event) -> bool {
        matches!(event, Event::Received(number) if self.stamps_of(Event::Sent(number)).is_empty())
    }

    /// Which of the stamped events happened before which, by their places in [`Traffic::given`].
    ///
    /// A message whose sending was never answered, because its sender crashed on the way, comes out of nowhere.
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

    /// The stamps of every message that was sent and has arrived.
    pub(crate) fn deliveries(&self) -> impl Iterator<Item = (&Given<S>, &Given<S>)> {
        self.given.iter().filter_map(|received| {
            let Event::Received(number) = received.event else { return None };
            Some((*self.stamps_of(Event::Sent(number)).first()?, received))
        })
    }

    /// All pairs of stamped events of which the first happened before the second, which was not judged yet.
    pub(crate) fn causes_and_effects(&self) -> impl Iterator<Item = (&Given<S>, &Given<S>)> {
        let relation = self.relation();
        let effects = self.given.iter().enumerate().skip(self.judged);
        effects.flat_map(move |(effect, after)| {
            let causes: Vec<usize> = (0..effect).filter(|cause| relation.before(*cause, effect)).collect();
            causes.into_iter().map(move |cause| (&self.given[cause], after))
        })
    }

    /// All pairs of stamps of which the first was given before a crash of its node, and the second was not judged yet and belongs to
    /// what that node has done since: an event of its own, or the receipt of a message from it. Of those before a crash only the latest are
    /// there, the last one first: whoever is greater than these and not than an older one has broken another promise before.
    pub(crate) fn across_crashes(&self) -> impl Iterator<Item = (&Given<S>, &Given<S>)> {
        let later = self.given.iter().enumerate().skip(self.judged);
        later.flat_map(|(place, after)| {
            let sending = match after.event {
                Event::Received(number) => self.given.iter().find(|given| given.event == Event::Sent(number)),
                _ => None,
            };
            let is_later_life = after.crashes > 0 || sending.is_some_and(|sending| sending.crashes > 0);
            let was_before = move |before: &&Given<S>| {
                let is_later = |of: &Given<S>| before.node == of.node && before.crashes < of.crashes;
                is_later(after) || sending.is_some_and(is_later)
            };
            let earlier = &self.given[..if is_later_life { place } else { 0 }];
            earlier.iter().rev().filter(was_before).take(LATEST).map(move |before| (before, after))
        })
    }

    /// Whether a node may have had an event before the stamp at this place, although no answer says so: a crash may have come before the
    /// answer.
    pub(crate) fn may_have_acted(&self, node: NodeId, place: usize) -> bool {
        let event = self.given[place].event;
        let asked = self.asked.iter().take_while(|asked| asked.after <= place);
        let mut hidden = asked.filter(|asked| asked.node == node || asked.to == Some(node) && asked.event != event);
        self.crashes.iter().any(|crashes| *crashes > 0) && hidden.next().is_some()
    }

    /// The stamps of all messages to a node that were sent before the stamp at this place; nothing if some have none, because a crash came
    /// before the answer.
    pub(crate) fn sent_to(&self, node: NodeId, place: usize) -> Option<Vec<&Given<S>>> {
        let asked = self.asked.iter().take_while(|asked| asked.after <= place);
        let sendings = asked.filter(|asked| asked.to == Some(node));
        sendings.map(|asked| self.given[..place].iter().find(|given| given.event == asked.event)).collect()
    }

    fn stamps_of(&self, event: Event) -> Vec<&Given<S>> {
        self.given.iter().filter(|given| given.event == event).collect()
    }
}

/// Each event that was asked for, and each message each time it arrived, has exactly one stamp, given there and then. Only a crash can
/// keep it from that.
pub(crate) fn all_are_stamped<X: Stamping>(seen: &History<X>) -> Verdict {
    let traffic = Traffic::of(seen);
    let crashed = traffic.crashes.iter().any(|crashes| *crashes > 0);
    for (place, asked, request) in seen.requests() {
        let Some((event, to)) = X::wanted(request) else { continue };
        is_stamped(seen, &traffic, place, event)?;
        let Some(to) = to else { continue };
        let receipt = Event::Received(event.number());
        let given = traffic.stamps_of(receipt);
        let (copies, is_there) = (copies(seen, asked.node, to), to == asked.node);
        let is_amiss = |given: &&Given<X::Stamp>| given.node != to || !(given.on_arrival || is_there);
        if given.len() > copies || given.len() < copies && !crashed || given.iter().any(is_amiss) {
            let expected = match copies {
                1 => format!("one stamp for it, from {to}, when the message arrives"),
                _ => format!("two stamps for it, from {to}: one each time the message arrives"),
            };
            return Err(not_stamped(receipt, copies, &given, expected));
        }
    }
    Ok(())
}

/// Each event that was asked for has exactly one stamp, whatever becomes of messages.
pub(crate) fn requests_are_stamped<X: Stamping>(seen: &History<X>) -> Verdict {
    let traffic = Traffic::of(seen);
    let mut events = seen.requests().filter_map(|(place, _, request)| Some((place, X::wanted(request)?.0)));
    events.try_for_each(|(place, event)| is_stamped(seen, &traffic, place, event))
}

/// The event that was asked for at this place among the facts has one stamp, given there and then.
fn is_stamped<X: Stamping>(seen: &History<X>, traffic: &Traffic<X::Stamp>, place: usize, event: Event) -> Verdict {
    let (asked, given) = (&seen.facts[place], traffic.stamps_of(event));
    let is_it = |answer: &X::Output| matches!(X::read(answer.clone()), Some(Said::Stamped(of, _)) if of == event);
    let is_cut_short = matches!(seen.end_of(place, is_it), Some(Noted { fact: Fact::Crashed, .. }));
    if !is_cut_short && (given.len() != 1 || given[0].node != asked.node || given[0].at_ms != asked.at_ms()) {
        let expected = format!("one stamp for it, from {}, at {} ms", asked.node, asked.at_ms());
        return Err(not_stamped(event, 1, &given, expected));
    }
    Ok(())
}

/// Why a player can't make a node stand still.
pub(crate) const NO_PAUSES: &str = "No node stands still: each has to answer at the instant at which it is asked.";

/// What a player can ask a node for.
pub(crate) fn menu<X: Stamping>(menu: &Menu<'_, X>) -> Vec<(&'static str, Ask<X::Input>)> {
    let names = ["tell n1", "tell n2", "tell n3", "tell n4", "tell n5"].into_iter().take(menu.start.setup.nodes);
    let messages = names.zip(0..).map(|(name, to)| (name, Ask::Tell(n(to))));
    [("an event", Ask::Happen)].into_iter().chain(messages).collect()
}

/// How often a message arrives, where none is lost.
pub(crate) fn copies<X: Stamping>(seen: &History<X>, from: NodeId, to: NodeId) -> usize {
    let doubled = |fault: &Fault| matches!(fault, Fault::Duplicating { percent: 100, .. });
    // Nothing is between a node and itself.
    if from != to && seen.faults.iter().any(doubled) { 2 } else { 1 }
}

/// What a node answered to the question at this place among the facts, and when.
///
/// # Errors
///
/// If it gave no such answer before the handler ended.
pub(crate) fn answered<X: Stamping<Input: fmt::Display>, T>(
    seen: &History<X>,
    question: usize,
    read: impl Fn(&X::Output) -> Option<T>,
) -> Result<(T, EventId), Breach> {
    let Noted { node, at_us, fact: Fact::Asked(request), .. } = &seen.facts[question] else {
        unreachable!("it is a question")
    };
    let later = seen.facts[question + 1..].iter().filter(|noted| noted.node == *node);
    let mut answers = later.map_while(|noted| match &noted.fact {
        Fact::Told(answer) => Some((answer, noted)),
        _ => None,
    });
    let breach = |actual| Breach::new(format!("{node} {request}, and does not answer"), "an answer at once", actual);
    match answers.find_map(|(answer, noted)| Some((read(answer)?, noted))) {
        Some((answer, noted)) if noted.at_us == *at_us => Ok((answer, noted.event)),
        Some((_, late)) => {
            let after_us = late.at_us - at_us;
            Err(breach(format!("one that came {}.{} ms later", after_us / 1_000, after_us / 100 % 10)).at(late.event))
        }
        None => Err(seen.missing(breach("none".to_owned()), *node, "has not answered")),
    }
}

fn not_stamped<S: fmt::Display>(event: Event, copies: usize, given: &[&Given<S>], expected: String) -> Breach {
    let told = |given: &&Given<S>| format!("{} from {} at {} ms", given.stamp, given.node, given.at_ms);
    let (happened, actual) = match given {
        [] => (format!("nobody gave a stamp for the {event}"), "none".to_owned()),
        [one] if copies > 1 => (format!("the {event} got one stamp, and the message arrived twice"), told(one)),
        [one] => (format!("the stamp for the {event} came from the wrong node or too late"), told(one)),
        _ => (format!("the {event} got {} stamps", given.len()), given.iter().map(told).collect::<Vec<_>>().join("; ")),
    };
    let breach = Breach::new(happened, expected, actual);
    match given.last() {
        Some(last) => breach.at(last.at),
        None => breach,
    }
}

/// The workload is over by then, and so are the faults.
pub(crate) const BUSY_MS: u64 = 200;

/// How long after that everything that was under way has arrived, in milliseconds.
pub(crate) const QUIET_MS: u64 = 2_000;

/// What a node is to do, or something that goes wrong.
pub(crate) type Entry<R> = processes::Entry<Ask<R>>;

/// A run of so many nodes. There is time for questions after all has arrived.
pub(crate) fn run<E>(nodes: usize, extra: E) -> Run<E> {
    let heal_ms = BUSY_MS + QUIET_MS;
    Run::with(nodes, heal_ms, heal_ms + 20, extra)
}

/// Nodes are asked these questions when all has arrived, one after another.
pub(crate) fn questions<R>(asked: impl IntoIterator<Item = (usize, Ask<R>)>) -> impl Iterator<Item = Entry<R>> {
    asked.into_iter().zip(BUSY_MS + QUIET_MS + 1..).map(|((node, ask), at_ms)| Entry::Ask { node: n(node), ask, at_ms })
}

/// So many events of a node, all within one millisecond.
pub(crate) fn burst<R>(node: usize, times: u64, at_ms: u64) -> Entry<R> {
    events(node, times, at_ms, 0)
}

fn events<R>(node: usize, times: u64, at_ms: u64, every_ms: u64) -> Entry<R> {
    Entry::Aimed(Aimed { at_ms, who: Who::Node(n(node)), act: Act::Ask { ask: Ask::Happen, times, every_ms } })
}

fn n(index: usize) -> NodeId {
    NodeId::new(index)
}

/// Events and messages among the first `count` nodes, at random, in the order of their times.
pub(crate) fn steps<R>(draw: &mut Draw, count: usize, events: u32) -> Vec<Entry<R>> {
    steps_among(draw, &(0..count).map(n).collect::<Vec<_>>(), events)
}

/// Events and messages among these nodes, at random, in the order of their times.
pub(crate) fn steps_among<R>(draw: &mut Draw, nodes: &[NodeId], events: u32) -> Vec<Entry<R>> {
    let mut times: Vec<u64> = (0..events).map(|_| draw.random.random_range(1..BUSY_MS)).collect();
    times.sort_unstable();
    let mut far_numbers = FAR_NUMBERS.into_iter();
    let step = |at_ms| {
        let from = draw.random.random_range(0..nodes.len());
        // Some messages are to oneself.
        let further = if draw.random.random_bool(0.1) { 0 } else { draw.random.random_range(1..nodes.len()) };
        let to = nodes[(from + further) % nodes.len()];
        let ask = match draw.random.random_range(0..10) {
            0..3 => Ask::Happen,
            3 => far_numbers.next().map_or(Ask::Tell(to), |number| Ask::TellAs(number, to)),
            _ => Ask::Tell(to),
        };
        Entry::Ask { node: nodes[from], ask, at_ms }
    };
    times.into_iter().map(step).collect()
}

/// Steps of so many nodes while nothing goes wrong, except that in every other run each message arrives twice.
pub(crate) fn calm_steps<R>(draw: &mut Draw, count: usize, events: u32) -> Vec<Entry<R>> {
    let mut steps = steps(draw, count, events);
    if draw.index % 2 == 1 {
        steps.push(all_arrives_twice());
    }
    steps
}

/// Every message has a copy, which takes its own time.
pub(crate) fn all_arrives_twice<R>() -> Entry<R> {
    Fault::Duplicating { percent: 100, span: Span::new(0, BUSY_MS + QUIET_MS) }.into()
}

/// Steps of so many nodes while messages are lost, late, doubled and out of order.
pub(crate) fn troubled_steps<R>(draw: &mut Draw, count: usize, events: u32) -> Vec<Entry<R>> {
    let mut steps = steps(draw, count, events);
    let question = |_| Entry::Ask {
        node: n(draw.random.random_range(0..count)),
        ask: Ask::AboutNews(draw.random.random()),
        at_ms: draw.random.random_range(1..BUSY_MS),
    };
    steps.extend((0..events / 4).map(question));
    let swarm = Swarm::of(count, &[Kind::Loss, Kind::Duplication, Kind::Delay, Kind::OneWay], BUSY_MS);
    steps.extend(swarm.draw(&mut draw.random).into_iter().map(Entry::Fault));
    steps
}

/// One of so many nodes has more events at once than fit into a byte, so that it is far ahead of those who have not heard of it for long.
pub(crate) fn leap<R>(draw: &mut Draw, count: usize) -> Entry<R> {
    let times = draw.random.random_range(130..=300);
    burst(draw.random.random_range(0..count), times, draw.random.random_range(1..BUSY_MS / 2))
}

/// Two or three nodes that crash between events, and between an answer and what should have been safe before it. Gives the
/// number of nodes, too. The first schedules are short, so that what is found in them is soon told.
pub(crate) fn crashing_steps<R>(draw: &mut Draw) -> (usize, Vec<Entry<R>>) {
    let count = draw.random.random_range(2..=3);
    let few = (4 + draw.index as u32 / 2).min(16);
    let mut steps = steps(draw, count, few);
    match draw.index % 4 {
        3 => steps.extend(long_life(draw)),
        // More events than anybody reserves times for at once; or just a few more than others have had. Whoever seldom writes is met by a
        // crash at any time rather than beside a sync.
        1 => {
            let times = [12, 130, 1_500][draw.index as usize / 4 % 3];
            let (node, at_ms) = (draw.random.random_range(0..count), draw.random.random_range(1..BUSY_MS / 2));
            let when = When::At(at_ms + draw.random.random_range(1..=20));
            let crash = Fault::Crash { node: n(node), when, back_after_ms: Some(1), keep: Keep::Nothing };
            steps.extend([burst(node, times, at_ms), crash.into(), burst(node, 1, BUSY_MS + 25)]);
        }
        _ => {}
    }
    // Who is to live for long has crashes of its own; one more in its first moments would take most of its events.
    let crashes = if draw.index % 4 == 3 { 0 } else { draw.random.random_range(1..=3) };
    for _ in 0..crashes {
        let when = match draw.random.random_range(0..3) {
            0 => When::At(draw.random.random_range(50..BUSY_MS)),
            1 => When::BeforeSync(draw.random.random_range(1..=few / 2)),
            _ => When::AfterSync(draw.random.random_range(1..=few / 2)),
        };
        let keep =
            [Keep::Nothing, Keep::Nothing, Keep::First(1), Keep::FirstThenTorn(0)][draw.random.random_range(0..4)];
        let node = n(draw.random.random_range(0..count));
        let back_after_ms = Some(draw.random.random_range(1..=20));
        steps.push(Fault::Crash { node, when, back_after_ms, keep }.into());
    }
    if draw.random.random_bool(0.3) {
        steps.push(all_arrives_twice());
    }
    (count, steps)
}

/// So many events of the first node that whoever tidies up has done so several times, and crashes: at any time and in the midst of writing,
/// or each time about the event for which a count needs a second byte.
fn long_life<R>(draw: &mut Draw) -> Vec<Entry<R>> {
    let before: u32 = if draw.index % 8 == 3 { 0 } else { 240 };
    let mut crash = |nth| {
        let (when, keep) = match before {
            // Lives that are so short that a new one begins where the last one did, if that was not written down.
            0 if nth % 3 == 0 => (When::At(draw.random.random_range(2..BUSY_MS)), Keep::Nothing),
            0 => {
                let keep = [Keep::First(1), Keep::First(1), Keep::First(2), Keep::FirstThenTorn(0)];
                let sync = draw.random.random_range(1..=BUSY_MS as u32);
                (When::BeforeSync(sync), keep[draw.random.random_range(0..4)])
            }
            _ => (When::BeforeSync(before + nth), Keep::First(1)),
        };
        let back_after_ms = Some(draw.random.random_range(1..=3));
        Fault::Crash { node: n(0), when, back_after_ms, keep }.into()
    };
    let crashes: Vec<Entry<R>> = (0..if before == 0 { 45 } else { 30 }).map(&mut crash).collect();
    let past = (before > 0).then(|| burst(0, before.into(), 1));
    crashes.into_iter().chain(past).chain([events(0, BUSY_MS - 2, 2, 1)]).collect()
}

/// So many nodes are asked to sort made-up stamps, no two of them equal: two mostly, now and then none or many. Their times
/// are these, or a little more.
pub(crate) fn sorting<R, S: PartialEq>(
    draw: &mut Draw,
    count: usize,
    high: &[u64],
    stamp: fn(u64, &mut Random) -> S,
    sort: fn(Vec<S>) -> R,
) -> impl Iterator<Item = Entry<R>> {
    let question = |size| {
        let mut stamps: Vec<S> = Vec::new();
        while stamps.len() < size {
            let time = high.choose(&mut draw.random).expect("there are some") + draw.random.random_range(0..=2);
            let new = stamp(time, &mut draw.random);
            if !stamps.contains(&new) {
                stamps.push(new);
            }
        }
        (draw.random.random_range(0..count), Ask::Question(sort(stamps)))
    };
    // What is wrong with two is soon told.
    let most = if draw.index < 10 { 2 } else { 30 };
    questions([2, 2, 2, 2, 2, 2, 2, 2, 0, 1, 3, most].map(question))
}

/// The wall clock of the first node, or of any, is set back by a minute.
pub(crate) fn set_back<R>(draw: &mut Draw, count: usize) -> Entry<R> {
    let node = n(if draw.index.is_multiple_of(2) { 0 } else { draw.random.random_range(0..count) });
    Fault::Jump { node, at_ms: draw.random.random_range(25..60), by_ms: -60_000 }.into()
}
