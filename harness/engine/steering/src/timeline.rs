//! Faults and requests that are planned for a given time. Each verb of [`At`] makes one entry of a schedule.
//!
//! The term *verb* is defined in `lib.rs`.

use std::marker::PhantomData;

use sim::disk::Keep;
use sim::{Fault, NodeId, Span, When};
use worlds::processes::{Act, Aimed, Entry, Loss, NEVER_MS, Run, Schedule, Who, Workload};

use super::destination::{Added, Destination, FromEntry, Returned};
use super::ids::MessageId;
use super::planner::Planner;

/// Writes the schedule of a scenario, with the verbs of [`Sim::at_ms`](super::Sim::at_ms).
///
/// ```text
/// let mut timeline = Timeline::<Consensus>::new(3, ());
/// timeline.at_ms(700).ask(Who::Leader, Next);
/// timeline.at_ms(800).isolate_for(Who::Leader, 1_000);
/// timeline.at_ms(2_000).end_faults();
/// timeline.end_at_ms(5_000)
/// ```
pub struct Timeline<X: Workload>(Schedule<X>);

impl<X: Workload> Timeline<X> {
    /// A run of this many nodes on a network of 1 to 10 ms. `settings` is what else the exercise fixes for a run.
    pub fn new(nodes: usize, settings: X::Extra) -> Self {
        Timeline(Schedule::<X> { setup: Run::with(nodes, NEVER_MS, 0, settings), entries: Vec::new() })
    }

    /// The verbs for what happens at this time.
    pub fn at_ms(&mut self, at_ms: u64) -> At<'_, X> {
        At::new(&mut self.0, at_ms, Planner::Scenario)
    }

    /// The schedule of a run that ends at this time.
    pub fn end_at_ms(mut self, end_ms: u64) -> Schedule<X> {
        self.at_ms(end_ms).end_run();
        self.0
    }
}

/// A node, or a role such as [`Who::Leader`], whose node is chosen when the time has come.
///
/// A node and [`Who::Node`] of that node make different entries. So a released scenario has to keep the one that it has.
#[derive(Clone, Copy, Debug)]
pub enum Target {
    /// This node.
    Node(NodeId),
    /// The nodes that have this role then.
    Role(Who),
}

impl From<NodeId> for Target {
    fn from(node: NodeId) -> Self {
        Target::Node(node)
    }
}

impl From<Who> for Target {
    fn from(who: Who) -> Self {
        Target::Role(who)
    }
}

impl Target {
    fn who(self) -> Who {
        match self {
            Target::Node(node) => Who::Node(node),
            Target::Role(who) => who,
        }
    }
}

/// A time in a schedule, and the verbs for what begins then. A verb that ends in `_for` takes the length of its fault
/// last, in milliseconds. Faults may [overlap](Fault).
///
/// In a test, a verb panics if it names a node that does not exist, or if its fault would change the past.
#[must_use = "a verb must follow"]
pub struct At<'a, X, D = Added<'a, X>> {
    destination: D,
    at_ms: u64,
    keep: Keep,
    workload: PhantomData<&'a fn() -> X>,
}

/// The verbs for what happens at this time in milliseconds, for a scenario that keeps its own list. Each returns what it
/// has made: an [`Entry`], or a [`Fault`] where one is expected.
///
/// ```
/// use harness::processes::Entry;
/// use harness::simulation::{Span, at, n};
///
/// let entries: [Entry<&str>; 2] = [at(10).ask(n(1), "is asked"), at(20).crash(n(2))];
/// assert_eq!(entries.map(|it| it.to_string()), ["n1 is asked at 10 ms", "n2 crashes at 20 ms and never restarts"]);
/// let fault: sim::Fault = at(30).pause_for(n(3), 5);
/// assert_eq!(fault, sim::Fault::Pause { node: n(3), span: Span::new(30, 35) });
/// ```
pub fn at<T: FromEntry>(at_ms: u64) -> At<'static, (), Returned<T>> {
    At { destination: Returned(PhantomData), at_ms, keep: Keep::Nothing, workload: PhantomData }
}

impl<'a, X: Workload> At<'a, X> {
    pub(super) fn new(schedule: &'a mut Schedule<X>, at_ms: u64, planner: Planner<'a>) -> Self {
        At { destination: Added { schedule, planner }, at_ms, keep: Keep::Nothing, workload: PhantomData }
    }

    /// All planned faults end, and every node that has crashed for a while restarts. Deadlines for recovery count from
    /// here, and no planned fault begins later.
    #[track_caller]
    pub fn end_faults(self) {
        self.destination.planner.assert_faults_last(self.destination.schedule.setup.heal_ms);
        self.destination.schedule.setup.heal_ms = self.at_ms;
    }

    /// A check of this schedule ends.
    pub fn end_run(self) {
        self.destination.schedule.setup.end_ms = self.at_ms;
    }
}

impl<X, D: Destination> At<'_, X, D> {
    #[track_caller]
    fn fault(self, fault: Fault) -> D::Output {
        self.destination.take(Entry::Fault(fault))
    }

    #[track_caller]
    fn fault_for(self, for_ms: u64, fault: impl FnOnce(Span) -> Fault) -> D::Output {
        let span = Span::new(self.at_ms, self.at_ms.saturating_add(self.destination.length_ms(for_ms)));
        self.fault(fault(span))
    }

    #[track_caller]
    fn aimed(self, target: Target, act: Act<D::Ask>) -> D::Output {
        let at_ms = self.at_ms;
        self.destination.take(Entry::Aimed(Aimed { at_ms, who: target.who(), act }))
    }

    #[track_caller]
    fn loss_for(self, target: Target, loss: Loss, for_ms: u64) -> D::Output {
        let for_ms = self.destination.length_ms(for_ms);
        self.aimed(target, Act::Lose { loss, for_ms })
    }

    /// The exercise's own clients ask for this. Unlike a [request](super::Sim::request), they wait for their turn and
    /// retry, as they do in a check. The exercise's module `schedule` has what they can ask for.
    #[track_caller]
    pub fn ask(self, target: impl Into<Target>, ask: D::Ask) -> D::Output {
        let at_ms = self.at_ms;
        match target.into() {
            Target::Node(node) => self.destination.take(Entry::Ask { node, ask, at_ms }),
            role => self.ask_repeatedly(role, ask, 1, 0),
        }
    }

    /// They [ask](At::ask) several times: at this interval, or all at once if it is 0.
    #[track_caller]
    pub fn ask_repeatedly(self, target: impl Into<Target>, ask: D::Ask, times: u64, every_ms: u64) -> D::Output {
        self.aimed(target.into(), Act::Ask { ask, times, every_ms })
    }

    // Single messages. The number of a message says when it is hit, so these are planned at time 0.

    /// This message is lost.
    #[track_caller]
    pub fn lose(self, MessageId { from, to, nth }: MessageId) -> D::Output {
        self.fault(Fault::Lose { from, to, nth })
    }

    /// This message arrives a second time, this long after the first.
    #[track_caller]
    pub fn duplicate(self, MessageId { from, to, nth }: MessageId, after_ms: u64) -> D::Output {
        self.fault(Fault::Duplicate { from, to, nth, after_ms })
    }

    /// This message takes longer.
    #[track_caller]
    pub fn delay(self, MessageId { from, to, nth }: MessageId, by_ms: u64) -> D::Output {
        self.fault(Fault::Delay { from, to, nth, by_ms })
    }

    // The network.

    /// All links lose this share of their messages.
    #[track_caller]
    pub fn lose_messages_for(self, percent: u8, for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::Lossy { percent, span })
    }

    /// All links deliver this share of their messages twice.
    #[track_caller]
    pub fn duplicate_messages_for(self, percent: u8, for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::Duplicating { percent, span })
    }

    /// Each message gets a random extra delay up to this one, so that messages overtake each other.
    #[track_caller]
    pub fn reorder_messages_for(self, max_delay_ms: u64, for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::Jittery { up_to_ms: max_delay_ms, span })
    }

    /// Messages on one link take longer.
    #[track_caller]
    pub fn delay_link_for(self, from: NodeId, to: NodeId, by_ms: u64, for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::SlowLink { from, to, by_ms, span })
    }

    /// All messages to the target take longer.
    #[track_caller]
    pub fn delay_incoming_for(self, target: impl Into<Target>, by_ms: u64, for_ms: u64) -> D::Output {
        self.loss_for(target.into(), Loss::Behind(by_ms), for_ms)
    }

    /// These nodes are partitioned from the others.
    #[track_caller]
    pub fn partition_for(self, side: &[NodeId], for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::Partition { side: side.to_vec(), span })
    }

    /// The target is partitioned from the others.
    #[track_caller]
    pub fn isolate_for(self, target: impl Into<Target>, for_ms: u64) -> D::Output {
        match target.into() {
            Target::Node(node) => self.partition_for(&[node], for_ms),
            role => self.isolate_with_others_for(role, 0, for_ms),
        }
    }

    /// The target and this many other nodes are partitioned from the rest.
    #[track_caller]
    pub fn isolate_with_others_for(self, target: impl Into<Target>, others: usize, for_ms: u64) -> D::Output {
        self.loss_for(target.into(), Loss::CutOff(others), for_ms)
    }

    /// Messages from some nodes to some others are lost. The other direction works.
    #[track_caller]
    pub fn block_for(self, from: &[NodeId], to: &[NodeId], for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::OneWay { from: from.to_vec(), to: to.to_vec(), span })
    }

    /// All messages from the target are lost. Those to it arrive.
    #[track_caller]
    pub fn block_outgoing_for(self, target: impl Into<Target>, for_ms: u64) -> D::Output {
        self.loss_for(target.into(), Loss::Mute, for_ms)
    }

    /// Messages between two nodes are lost, in both directions.
    #[track_caller]
    pub fn cut_link_for(self, a: NodeId, b: NodeId, for_ms: u64) -> D::Output {
        self.flap_link_for(a, b, for_ms.max(1), for_ms)
    }

    /// The link between two nodes is down, up, down again, and so on, for `period_ms` each.
    #[track_caller]
    pub fn flap_link_for(self, a: NodeId, b: NodeId, period_ms: u64, for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::Flapping { a, b, period_ms, span })
    }

    /// Each link from this node carries only so many bytes a second.
    #[track_caller]
    pub fn limit_bandwidth_for(self, node: NodeId, bytes_per_s: u32, for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::Narrow { node, bytes_per_s, span })
    }

    // Nodes.

    /// Says which writes survive the crash that follows. Without it, only the synced ones do.
    pub fn keeping(self, keep: Keep) -> Self {
        At { keep, ..self }
    }

    /// The node crashes, and stays down.
    #[track_caller]
    pub fn crash(self, node: NodeId) -> D::Output {
        let when = When::At(self.at_ms);
        self.crash_when(node, when, None)
    }

    /// The target crashes, and restarts after this time.
    #[track_caller]
    pub fn crash_for(self, target: impl Into<Target>, for_ms: u64) -> D::Output {
        let when = When::At(self.at_ms);
        let loss = Loss::Crash(self.keep);
        match target.into() {
            Target::Node(node) => self.crash_when(node, when, Some(for_ms)),
            role => self.loss_for(role, loss, for_ms),
        }
    }

    /// The target crashes, loses its whole disk, and restarts with an empty one after this time. A node that is down
    /// already keeps its disk, and only stays down for that long.
    #[track_caller]
    pub fn lose_disk_for(self, target: impl Into<Target>, for_ms: u64) -> D::Output {
        self.keeping(Keep::DiskLost).crash_for(target, for_ms)
    }

    /// The node crashes at a point such as its third sync, which may be in the middle of a handler. That point says
    /// when, so this is planned at time 0.
    #[track_caller]
    pub fn crash_when(self, node: NodeId, when: When, restart_after_ms: Option<u64>) -> D::Output {
        let keep = self.keep;
        self.fault(Fault::Crash { node, when, back_after_ms: restart_after_ms, keep })
    }

    /// The target is paused. What reaches it waits.
    #[track_caller]
    pub fn pause_for(self, target: impl Into<Target>, for_ms: u64) -> D::Output {
        match target.into() {
            Target::Node(node) => self.fault_for(for_ms, |span| Fault::Pause { node, span }),
            role => self.loss_for(role, Loss::Pause, for_ms),
        }
    }

    /// The node is paused, runs, is paused again, and so on.
    #[track_caller]
    pub fn stutter_for(self, node: NodeId, paused_ms: u64, running_ms: u64, for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::Stutter { node, still_ms: paused_ms, going_ms: running_ms, span })
    }

    /// The node needs this long for each message, timer and request.
    #[track_caller]
    pub fn slow_down_for(self, node: NodeId, handler_ms: u64, for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::SlowNode { node, by_ms: handler_ms, span })
    }

    // Clocks.

    /// The node's wall clock jumps: ahead, or back if the number is negative.
    #[track_caller]
    pub fn jump_clock(self, node: NodeId, by_ms: i64) -> D::Output {
        let at_ms = self.at_ms;
        self.fault(Fault::Jump { node, at_ms, by_ms })
    }

    /// The node's wall clock stops.
    #[track_caller]
    pub fn freeze_clock_for(self, node: NodeId, for_ms: u64) -> D::Output {
        self.fault_for(for_ms, |span| Fault::Freeze { node, span })
    }

    /// The node's wall clock is wrong for the whole run, so this is planned at time 0.
    #[track_caller]
    pub fn offset_clock(self, node: NodeId, by_ms: i64) -> D::Output {
        self.fault(Fault::Offset { node, by_ms })
    }

    /// The node's clocks and timers run fast or slow for the whole run, by these parts per million. This is planned at
    /// time 0.
    #[track_caller]
    pub fn drift_clock(self, node: NodeId, ppm: i32) -> D::Output {
        self.fault(Fault::Drift { node, ppm })
    }
}
