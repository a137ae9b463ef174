//! A test's immediate actions. These are the moves of `cargo xtask play`: a fault lasts until another move ends it.

use std::any::Any;
use std::panic::Location;
use std::rc::Rc;

use exercise::play::{self, Refusal};
use report::play::Act;
use report::terminal::sanitize;
use sim::NodeId;
use worlds::processes::Workload;

use super::cluster::Sim;
use super::execution::TestMove;
use super::ids::MessageId;
use super::planner;

pub(super) fn number(node: NodeId) -> u16 {
    node.index() as u16
}

/// A move that the contract does not allow fails the test. So does one that has no effect, such as the restart of a
/// node that is running, unless moves are [optional](Sim::with_optional_moves).
impl<X: Workload, N: Any + Clone> Sim<X, N> {
    /// This input reaches the node now, once. Nobody retries it. Keep to what the contract says of clients.
    #[track_caller]
    pub fn request(&mut self, node: NodeId, input: X::Input) {
        self.assert_exists(node);
        self.make(TestMove::Request(node, input));
    }

    /// As [`At::ask`](super::At::ask), now.
    #[track_caller]
    pub fn ask(&mut self, node: NodeId, ask: X::Ask) {
        self.assert_exists(node);
        // The clients' schedule is fixed when a run begins.
        self.edit();
        self.make(TestMove::Ask(node, ask));
    }

    /// The node loses its memory and its unsynced writes, and stays down until it is restarted.
    #[track_caller]
    pub fn crash(&mut self, node: NodeId) {
        self.act(Act::Crash { node: number(node) });
    }

    /// The node crashes, loses its whole disk, and stays down until it is restarted with an empty one.
    #[track_caller]
    pub fn lose_disk(&mut self, node: NodeId) {
        self.act(Act::LoseDisk { node: number(node) });
    }

    /// A node that is down boots again, from its disk.
    #[track_caller]
    pub fn restart(&mut self, node: NodeId) {
        self.act(Act::Restart { node: number(node) });
    }

    /// The node stops until it is resumed. Its messages and timers wait.
    #[track_caller]
    pub fn pause(&mut self, node: NodeId) {
        self.act(Act::Pause { node: number(node) });
    }

    /// A paused node goes on.
    #[track_caller]
    pub fn resume(&mut self, node: NodeId) {
        self.act(Act::Resume { node: number(node) });
    }

    /// From now on, messages between the node and the others are lost. Messages in flight still arrive.
    #[track_caller]
    pub fn isolate(&mut self, node: NodeId) {
        self.partition(&[node]);
    }

    /// As [`isolate`](Sim::isolate), for several nodes, which still reach each other.
    #[track_caller]
    pub fn partition(&mut self, side: &[NodeId]) {
        self.act(Act::Partition { side: side.iter().copied().map(number).collect() });
    }

    /// From now on, messages between these two nodes are lost.
    #[track_caller]
    pub fn cut_link(&mut self, a: NodeId, b: NodeId) {
        self.act(Act::Cut { a: number(a), b: number(b) });
    }

    /// The link between these two nodes works again.
    #[track_caller]
    pub fn repair_link(&mut self, a: NodeId, b: NodeId) {
        self.act(Act::Mend { a: number(a), b: number(b) });
    }

    /// All links work again.
    #[track_caller]
    pub fn heal(&mut self) {
        self.act(Act::Heal);
    }

    /// A message [in flight](Sim::run_until_in_flight) does not arrive until it is released. Of two copies, the later
    /// one is held.
    #[track_caller]
    pub fn hold(&mut self, MessageId { from, to, nth }: MessageId) {
        self.act(Act::Hold { from: number(from), to: number(to), nth });
    }

    /// A message that is held arrives now.
    #[track_caller]
    pub fn release(&mut self, MessageId { from, to, nth }: MessageId) {
        self.act(Act::Release { from: number(from), to: number(to), nth });
    }

    /// A message that is in flight or held gets a copy, which arrives a millisecond later.
    #[track_caller]
    pub fn duplicate(&mut self, MessageId { from, to, nth }: MessageId) {
        self.act(Act::Duplicate { from: number(from), to: number(to), nth });
    }

    /// A message that is in flight or held is lost.
    #[track_caller]
    pub fn lose(&mut self, MessageId { from, to, nth }: MessageId) {
        self.act(Act::Lose { from: number(from), to: number(to), nth });
    }

    /// The node's next timer fires now. Its clocks jump ahead to that deadline.
    #[track_caller]
    pub fn fire_timer(&mut self, node: NodeId) {
        self.assert_exists(node);
        let timer = self.execute(|execution, _| execution.world.next_timer(node));
        self.fire_timer_with_id(node, timer.map_or(u32::MAX, |timer| timer.0));
    }

    /// As [`fire_timer`](Sim::fire_timer), for the timer that a play has named by this id.
    #[track_caller]
    pub fn fire_timer_with_id(&mut self, node: NodeId, id: u32) {
        self.act(Act::Timer { node: number(node), id });
    }

    #[track_caller]
    pub(super) fn assert_exists(&self, node: NodeId) {
        planner::assert_exists(node, self.script.schedule.setup.nodes);
    }

    /// Why the contract does not allow an act, if it does not.
    pub(super) fn refusal(&self, act: &Act) -> Option<Refusal> {
        let schedule = &self.script.schedule;
        let allowed = |node| ((self.exercise.playground.allows)(schedule, NodeId::new(node)), Vec::new());
        play::refusal(act, &(0..schedule.setup.nodes).map(allowed).collect::<Vec<_>>())
    }

    #[track_caller]
    fn act(&mut self, act: Act) {
        let is_tolerated = X::PLAY_BOUNDS.tolerates(&act, self.script.schedule.setup.nodes);
        if let Some(refusal) = self.refusal(&act).filter(|_| !is_tolerated) {
            let playground = &self.exercise.playground;
            let why =
                refusal.in_words(playground.limits, |node| (playground.advice)(&self.script.schedule, &act, node));
            panic!("\"{}\" is refused: {why}", sim::describe_act(&act));
        }
        self.make(TestMove::Act(act));
    }

    #[track_caller]
    fn make(&mut self, made: TestMove<X>) {
        let text = sanitize(&made.text());
        if let Err(why) = self.try_to_make(made) {
            let problem = format!("\"{text}\" has no effect at {} ms: {why}", self.now_ms());
            assert!(self.has_optional_moves, "{problem}. If that is expected, add `.with_optional_moves()`");
            eprintln!("note: {problem} ({}).", Location::caller());
        }
    }

    /// Makes a move. An error says why it has no effect.
    #[track_caller]
    pub(super) fn try_to_make(&mut self, made: TestMove<X>) -> Result<(), String> {
        self.script.moves.push((self.script.until_us, Rc::new(made)));
        self.execute(|execution, _| execution.effects.last().cloned().unwrap_or(Ok(())))
    }
}
