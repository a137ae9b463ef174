//! Connects the learner's observed-remove set to the test harness. The set is a guest list, so its elements are guests.
//!
//! The data type is driven by scripts of changes and joins. For the nodes, [`Listing`] tells the simulator how an entry
//! of a schedule becomes a request. The playground is the cluster that a person steers by hand.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::LazyLock;

use harness::NodeId;
use harness::processes::answer_kinds::AnswerKinds;
use harness::processes::{Allow, History, NO_PAUSES, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use serde::{Deserialize, Serialize};
use sim::Protocol;

use super::contract::{Answer, MAX_CRASHES, Name, ObservedRemove, Request, listed};
use crate::joins::{self, Abridge, Outcome};
use crate::replicas::{self, Ask, Replicated};

/// A list of changes and joins for several copies of the set.
pub type StepList = joins::StepList<Change>;
/// A function that runs a script on the learner's type.
pub type Play = joins::Play<Change, Elements>;

/// Plays a script with copies of `S`.
pub fn play<S: ObservedRemove>(script: &StepList) -> Outcome<Elements> {
    let change = |copy: &mut S, replica, change: &Change| match change {
        Change::Add(element) => copy.add(replica, element),
        Change::Remove(element) => copy.remove(element),
    };
    joins::play(script, change, S::join, |copy| Elements(copy.elements()))
}

/// The most elements that the contract allows in a set.
pub const MAX_ELEMENTS: usize = 150;

/// The guest with this number. Its name has the maximum length.
pub fn guest_by_number(number: usize) -> String {
    format!("guest by number {:04}", 1 + number)
}

/// Names that are easy to confuse or to damage: of maximum length and different only at the end; with a space or a zero
/// byte at one end; with a capital letter; numbers; with four-byte characters; different only in the last or the
/// first byte of a character; and with every likely separator.
pub const ODD_NAMES: [&str; 13] = [
    "Zoë number 1 of 100",
    "Zoë number 1 of 101",
    " ann",
    "ann ",
    "ann\0",
    "Ann",
    "7",
    "07",
    "🦀🦀🦀🦀🦀",
    "🦀🦀🦀🦀🦁",
    "é",
    "ũ",
    "ann,;:|/@#=-_.\n\t\0\"'\\",
];

/// The marker type that stands for this exercise in the simulator.
pub struct Listing;

impl Protocol for Listing {
    type Config = ();
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();
}

sim::codec!(Request, Answer);

/// A change of a set.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Change {
    /// An element is added.
    Add(String),
    /// An element is removed.
    Remove(String),
}

impl Change {
    /// An addition.
    pub fn add(element: impl Into<String>) -> Self {
        Change::Add(element.into())
    }

    /// A removal.
    pub fn remove(element: impl Into<String>) -> Self {
        Change::Remove(element.into())
    }

    /// The element that is added or removed.
    pub fn element(&self) -> &str {
        let (Change::Add(element) | Change::Remove(element)) = self;
        element
    }

    /// Whether this change is an addition.
    pub fn adds(&self) -> bool {
        matches!(self, Change::Add(_))
    }
}

impl fmt::Display for Change {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = if self.adds() { "add" } else { "remove" };
        write!(out, "{what} {}", Name(self.element()))
    }
}

impl Abridge for Change {
    /// A crowd is added or removed in the order of its members.
    fn is_followed_by(&self, next: &Self) -> bool {
        self.adds() == next.adds() && NEXT_IN_CROWD.get(self.element()).is_some_and(|member| member == next.element())
    }
}

/// The names that a full set has in a script. Each of the two crowds fills it.
#[derive(Clone, Copy)]
pub enum Crowd {
    /// "guest 0", "guest 1", and so on.
    Guests,
    /// "visitor 0", "visitor 1", and so on.
    Visitors,
}

impl Crowd {
    /// The names of its members, in order.
    pub fn members(self) -> impl Iterator<Item = String> {
        let name = match self {
            Crowd::Guests => "guest",
            Crowd::Visitors => "visitor",
        };
        (0..MAX_ELEMENTS).map(move |number| format!("{name} {number}"))
    }
}

/// For each member of a crowd, the one that comes after it.
static NEXT_IN_CROWD: LazyLock<BTreeMap<String, String>> = LazyLock::new(|| {
    let pairs = |crowd: Crowd| crowd.members().zip(crowd.members().skip(1));
    [Crowd::Guests, Crowd::Visitors].into_iter().flat_map(pairs).collect()
});

/// The elements of a set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Elements(pub BTreeSet<String>);

impl fmt::Display for Elements {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&listed(&self.0))
    }
}

impl Workload for Listing {
    type Ask = Ask<Change>;
    type Extra = ();

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(replicas::kinds::answer_kinds());
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults().fewer_nodes(&[2, 3, 4]);
    const DURABLE: &[&str] = &["a_crash_loses_nothing", "what_is_gone_leaves_nothing_behind"];

    fn reworded(request: &Self::Ask) -> Option<String> {
        replicas::reworded(request)
    }

    /// Only runs that stay idle for a while show whether messages grow.
    fn weighs_messages(run: &Run) -> bool {
        run.end_ms > run.heal_ms + 2 * replicas::AGREED_MS
    }

    fn most_crashes(_: &Run, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    fn step(request: &Self::Ask, node: NodeId, history: &History<Listing>) -> Step<Listing> {
        let Ask::Next(_, next) = request else { return replicas::step(request, node, history) };
        // Reads don't count, so that a series stays the same if the node is read in between.
        let changes =
            history.requests().filter(|(_, asked, it)| asked.node == node && !matches!(it, Request::Read { .. }));
        replicas::step(&Ask::Change(next(node, changes.count())), node, history)
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::or_set());

    /// The rules read the order of the requests from their numbers, so these follow the positions in the run.
    fn renumber(requests: &mut [Request]) {
        for (position, request) in (1..).zip(requests) {
            let (Request::Add { number, .. } | Request::Remove { number, .. } | Request::Read { number }) = request;
            *number = scrambled(position);
        }
    }
}

/// Turns the position of a request in its run into its number. It is its own inverse.
///
/// Early requests keep their position, so short runs are easy to read. Two later ones get the extreme numbers, and the
/// rest have their bits reversed. That finds nodes that expect increasing numbers, or that keep only the low bits.
fn scrambled(number: u32) -> u32 {
    // Any two positions below `FIRST_REVERSED` would do that a short run does not reach.
    const POSITION_OF_ZERO: u32 = 120;
    const POSITION_OF_MAX: u32 = 121;
    const FIRST_REVERSED: u32 = 128;
    match number {
        _ if tell::plain_values::are_wanted() => number,
        0 => POSITION_OF_ZERO,
        POSITION_OF_ZERO => 0,
        u32::MAX => POSITION_OF_MAX,
        POSITION_OF_MAX => u32::MAX,
        // The reversals of the early numbers must stay too, or this would not be its own inverse.
        _ if number.min(number.reverse_bits()) < FIRST_REVERSED => number,
        _ => number.reverse_bits(),
    }
}

impl Replicated for Listing {
    type Change = Change;
    type Value = Elements;

    fn change(number: u32, change: &Change) -> Request {
        let number = scrambled(number);
        let element = change.element().to_owned();
        if change.adds() { Request::Add { number, element } } else { Request::Remove { number, element } }
    }

    fn read(number: u32) -> Request {
        Request::Read { number: scrambled(number) }
    }

    fn request_parts(request: &Request) -> (u32, Option<Change>) {
        match request {
            Request::Add { number, element } => (scrambled(*number), Some(Change::add(element))),
            Request::Remove { number, element } => (scrambled(*number), Some(Change::remove(element))),
            Request::Read { number } => (scrambled(*number), None),
        }
    }

    fn answer_parts(answer: &Answer) -> (u32, Option<Elements>) {
        match answer {
            Answer::Done { number } => (scrambled(*number), None),
            Answer::Elements { number, elements } => (scrambled(*number), Some(Elements(elements.clone()))),
        }
    }
}

/// The label of a read on the menu.
pub const WHO_IS_THERE: &str = "who is there?";

/// A playground with three nodes. The table says which promises judge a play.
pub fn playground() -> Playground<Listing> {
    let start = || Schedule::<Listing> { setup: Run::of(3, 0, 0), entries: Vec::new() };
    Playground {
        menu: |_| {
            let add = |name| Ask::Change(Change::add(name));
            let remove = |name| Ask::Change(Change::remove(name));
            let ann = [("add ann", add("ann")), ("remove ann", remove("ann")), (WHO_IS_THERE, Ask::Read)];
            ann.into_iter().chain([("add bob", add("bob")), ("remove bob", remove("bob"))]).collect()
        },
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        ..Playground::new(start)
    }
}
