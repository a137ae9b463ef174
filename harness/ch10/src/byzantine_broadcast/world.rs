//! The simulated environment of Byzantine broadcast, and its interactive playground.
//!
//! Correct nodes run the learner's code. A liar sends the messages that the schedule's [`Action`]s give it.

use std::fmt;
use std::ops::Range;

use harness::NodeId;
use harness::play::PlayBounds;
use harness::processes::{Allow, History, Menu, Playground, Run, Schedule, Shrinking, Step, Workload};
use harness::simulation::n;
use render::explain::list_in_words;
use serde::Serialize;
use sim::Protocol;

use super::contract::{Ask, Broadcast, Config, Deliver, Message, PAUSE_MS, Value};

/// The types of this contract.
pub struct Broadcasting;

impl Protocol for Broadcasting {
    type Config = Config;
    type Input = Ask;
    type Output = Deliver;
    type View = ();
    type Wire = Message;
}

sim::codec!(Config, Ask, Deliver, Message);

/// A step of a schedule: a request to a correct node, or messages from a liar.
#[derive(Clone, Debug, Serialize)]
pub enum Action {
    /// The node is correct, and is asked to broadcast.
    Ask(Ask),
    /// The node is a liar, and sends this node messages that differ only in their kind.
    Lie(NodeId, Vec<Message>),
    /// The node is a liar, and sends many different messages, the same to each receiver.
    Babble {
        /// The receivers of the messages.
        to: Vec<NodeId>,
        /// The broadcast for which the liar makes up values.
        about: Broadcast,
        /// The origin of the made-up broadcasts. If there is no such node, each broadcast gets another origin.
        origin: NodeId,
        /// The number of values, and of broadcasts.
        times: u64,
    },
    /// The node is a liar, and sends this node the first 1, 2 or 3 kinds of messages for its broadcasts with these
    /// numbers.
    Begin(NodeId, Range<u32>, usize),
}

impl Workload for Broadcasting {
    type Ask = Action;
    /// The nodes that lie.
    type Extra = Vec<NodeId>;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const PLAY_BOUNDS: PlayBounds = PlayBounds::NONE.with_max_pause_ms(PAUSE_MS);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();

    /// More messages than nodes that vote once can send in any run, whatever liars tell them.
    fn max_messages(_: &Run<Vec<NodeId>>) -> u64 {
        18_000
    }

    /// The number that may be lowered when a failing run is shrunk: a liar may always say less.
    fn count(action: &mut Action) -> Option<&mut u64> {
        if let Action::Babble { times, .. } = action { Some(times) } else { None }
    }

    fn configs(schedule: &Schedule<Broadcasting>) -> Vec<Config> {
        let nodes = schedule.setup.nodes;
        vec![Config { faults: (nodes - 1) / 3 }; nodes]
    }

    fn step(action: &Action, node: NodeId, history: &History<Broadcasting>) -> Step<Broadcasting> {
        match action {
            Action::Ask(request) => Step::Ask(*request),
            Action::Lie(to, messages) => Step::Lie(messages.iter().map(|message| (node, *to, *message)).collect()),
            Action::Babble { to, about, origin, times } => {
                let origin_stride = usize::from(origin.index() >= history.run.nodes);
                let nth_origin = |nth| NodeId::new(origin.index() + origin_stride * nth as usize);
                let messages = (0..*times as u32)
                    .flat_map(|nth| Message::made_up_votes(nth_origin(nth), *about, history.lies.len(), nth));
                Step::Lie(messages.flat_map(|message| to.iter().map(move |to| (node, *to, message))).collect())
            }
            Action::Begin(to, numbers, kinds) => {
                let all = |number| Message::all(Broadcast { origin: node, number }, Value(number));
                let messages = numbers.clone().flat_map(|number| all(number).into_iter().take(*kinds));
                Step::Lie(messages.map(|message| (node, *to, message)).collect())
            }
        }
    }

    fn is_liar(schedule: &Schedule<Broadcasting>, node: NodeId) -> bool {
        schedule.setup.extra.contains(&node)
    }
}

/// The nodes that do not lie.
pub fn correct(run: &Run<Vec<NodeId>>) -> impl Iterator<Item = NodeId> + Clone + use<> {
    let liars = run.extra.clone();
    (0..run.nodes).map(NodeId::new).filter(move |node| !liars.contains(node))
}

impl Ask {
    /// The name of the broadcast if this node is asked.
    pub fn broadcast(self, origin: NodeId) -> Broadcast {
        Broadcast { origin, number: self.number }
    }
}

impl Message {
    /// All messages in support of a value, in the order in which they are sent.
    pub fn all(broadcast: Broadcast, value: Value) -> [Message; 3] {
        [Message::Init(broadcast, value), Message::Echo(broadcast, value), Message::Ready(broadcast, value)]
    }

    /// Votes that are new after `earlier` lies: for another value of `about`, and for another broadcast of `origin`.
    /// Only every fourth of these broadcasts begins with an `Init`, because the contract allows 330 of those among
    /// 1,300 broadcasts.
    fn made_up_votes(origin: NodeId, about: Broadcast, earlier: usize, nth: u32) -> impl Iterator<Item = Message> {
        /// Above the consecutive numbers that scenarios give to real broadcasts.
        const FIRST_MADE_UP: u32 = 5_000;
        let number = FIRST_MADE_UP + earlier as u32 + nth;
        let made_up = Message::all(Broadcast { origin, number }, Value(number));
        let made_up = made_up.into_iter().skip(usize::from(!nth.is_multiple_of(4)));
        made_up.chain(Message::all(about, Value(number)).into_iter().skip(1))
    }
}

impl fmt::Display for Action {
    /// The text after the name of the node: `sends n1 Init and Echo n4/1 = 7`.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Action::Ask(request) => request.fmt(out),
            Action::Lie(to, messages) => {
                let kinds = messages.iter().map(|message| message.kind()).collect::<Vec<_>>();
                let (broadcast, value) = messages[0].claim();
                write!(out, "sends {to} {} {broadcast} = {value}", list_in_words(&kinds))
            }
            Action::Babble { to, about, times, .. } => {
                let to = list_in_words(to);
                write!(out, "sends {to} votes for made-up values of {about} and made-up broadcasts ({times} of each)")
            }
            Action::Begin(to, numbers, kinds) => {
                let kinds = list_in_words(&["Init", "Echo", "Ready"][..*kinds]);
                write!(out, "sends {to} {kinds} for its broadcasts {} to {}", numbers.start, numbers.end - 1)
            }
        }
    }
}

/// Three correct nodes, and a liar that the player speaks for.
pub fn playground() -> Playground<Broadcasting> {
    let start = || Schedule::<Broadcasting> { setup: Run::with(4, 0, 0, vec![n(4)]), entries: Vec::new() };
    Playground {
        menu,
        allows: |start, node| match Broadcasting::is_liar(start, node) {
            true => &[Allow::Delay],
            false => &[Allow::Delay, Allow::Duplication, Allow::Pause],
        },
        limits: "Links are reliable and correct nodes do not crash. A liar says what you choose from its menu, as often as you like.",
        ..Playground::new(start)
    }
}

/// A liar sends all messages in support of a value, for a broadcast of its own or in the name of n1.
fn menu(menu: &Menu<'_, Broadcasting>) -> Vec<(&'static str, Action)> {
    if !Broadcasting::is_liar(menu.start, menu.node) {
        return vec![("broadcast", Action::Ask(Ask { number: menu.fresh(), value: Value(10) }))];
    }
    let lie = |to, origin, value| {
        Action::Lie(NodeId::new(to), Message::all(Broadcast { origin, number: 1 }, Value(value)).to_vec())
    };
    let labels = [
        ["tell n1 it is 7", "tell n1 it is 8", "tell n1 that n1 said 9"],
        ["tell n2 it is 7", "tell n2 it is 8", "tell n2 that n1 said 9"],
        ["tell n3 it is 7", "tell n3 it is 8", "tell n3 that n1 said 9"],
    ];
    let lies = |to| [lie(to, menu.node, 7), lie(to, menu.node, 8), lie(to, n(1), 9)];
    let labels = labels.into_iter().zip(0..).filter(|(_, to)| !Broadcasting::is_liar(menu.start, NodeId::new(*to)));
    labels.flat_map(|(labels, to)| labels.into_iter().zip(lies(to))).collect()
}
