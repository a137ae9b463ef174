//! Runs that reach several limits of the contract at once.
//!
//! A full set with a long history is expensive to build, so each run puts it to several tests in a row. The sizes are
//! fixed, so that every seed reaches them at the same cost. Roles, orders, last changes, clocks and latencies are drawn.

use harness::NodeId;
use harness::processes::{Act, Aimed, Who, variety};
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span, When};

use super::contract::{Change, ODD_NAMES};
use super::schedules::{Entry, FULL, IDLE_MS, Schedule, costly_guest, guest_by_number, restart};
use crate::replicas::schedules::{change, n, read_until};
use crate::replicas::{AGREED_MS, Ask, WATCH_MS};

/// Draws one of these runs.
pub type Extreme = fn(&mut Random) -> Schedule;

/// Small differences between large states must be noticed, and large ones must spread in time.
pub const AGREEMENT: [Extreme; 3] = [
    |random| House::of(5, random).fill::<200>(5).half_leave().calm().one_leaves().end(),
    |random| House::of(2, random).fill::<540>(2).calm().one_leaves().calm().both_change().end(),
    |random| House::of(2, random).fill::<900>(1).calm().all_leave().one_comes().outage().end(),
];

/// Large states must survive, and so must a small change that follows them.
pub const CRASHES: [Extreme; 3] = [
    |random| House::of(5, random).fill::<200>(5).half_leave().blackout().stumble(8).end(),
    |random| House::of(2, random).restarts(250).fill::<1_090>(1).calm().restarts(240).one_leaves().end(),
    |random| House::of(2, random).fill::<450>(2).calm().stumble(140).long_blackout().one_comes().end(),
];

/// Neither a long history nor a set that was once full may leave anything behind.
pub const DISKS: [Extreme; 3] = [
    |random| House::of(5, random).restarts(490).fill::<188>(5).calm().all_leave().one_comes().blackout().end(),
    |random| House::of(2, random).fill::<940>(1).all_leave().outage().idle(IDLE_MS),
    |random| House::of(2, random).fill::<500>(2).calm().half_leave().one_leaves().end(),
];

/// The rate of messages must not grow with tags, gaps, changes, lives or time.
pub const SILENCE: [Extreme; 2] = [
    |random| House::of(5, random).restarts(490).fill::<219>(5).one_leaves().idle(AGREED_MS + 2 + WATCH_MS),
    |random| House::of(2, random).fill::<940>(1).blackout().all_leave().one_comes().outage().idle(IDLE_MS),
];

/// There are only [`FULL`] different guests, so no set can be too large. They have names of all kinds.
fn guest(number: usize) -> String {
    let number = number % FULL;
    match ODD_NAMES.get(number / 11) {
        Some(name) if number.is_multiple_of(11) => (*name).to_owned(),
        _ if number.is_multiple_of(3) => costly_guest(number),
        _ => guest_by_number(number),
    }
}

/// Picks a change from the node and the number of its earlier changes.
type Next = fn(NodeId, usize) -> Change;

/// Takes all guests in turn, in an order that is neither that of their names nor that of their additions.
fn any_leaves(_: NodeId, nth: usize) -> Change {
    Change::remove(guest(7 * nth))
}

/// A run that is being drawn, one phase after another. Nodes hear each other only in calm phases. That hides no loss,
/// leaves the most to spread, and saves joins.
struct House<'a> {
    random: &'a mut Random,
    nodes: usize,
    /// The node that restarts and makes the later changes.
    host: usize,
    now_ms: u64,
    /// The end of the last calm phase.
    apart_ms: u64,
    entries: Vec<Entry>,
}

impl<'a> House<'a> {
    fn of(nodes: usize, random: &'a mut Random) -> Self {
        House { host: random.pick(&[0, nodes - 1]), random, nodes, now_ms: 2, apart_ms: 0, entries: Vec::new() }
    }

    fn after(mut self, ms: u64) -> Self {
        self.now_ms += ms;
        self
    }

    fn ask(&mut self, node: usize, ask: Ask<Change>, after_ms: u64, times: u64, every_ms: u64) {
        let (at_ms, act) = (self.now_ms + after_ms, Act::Ask { ask, times, every_ms });
        self.entries.push(Entry::Aimed(Aimed { at_ms, who: Who::Node(n(node)), act }));
    }

    fn read(mut self) -> Self {
        (0..self.nodes).for_each(|node| self.ask(node, Ask::Read, 0, 1, 1));
        self.after(1)
    }

    /// This many nodes each add all guests, with `TIMES` additions. Those that are repeated leave gaps among the tags.
    fn fill<const TIMES: usize>(mut self, adders: usize) -> Self {
        let orders: [Next; 3] = [
            |_, nth| Change::add(guest(nth * FULL / TIMES)),
            |_, nth| Change::add(guest(FULL - 1 - nth * FULL / TIMES % FULL)),
            |node, nth| Change::add(guest(nth * FULL / TIMES * 7 + 31 * node.index())),
        ];
        let ask = Ask::Next("must add a guest", self.random.pick(&orders));
        for turn in 0..adders {
            self.ask((self.host + turn) % self.nodes, ask.clone(), turn as u64, TIMES as u64, adders as u64);
        }
        self.after((TIMES * adders) as u64 + 1)
    }

    fn leave(mut self, times: usize, next: Next) -> Self {
        self.ask(self.host, Ask::Next("must remove a guest", next), 0, times as u64, 1);
        self.after(times as u64 + 1)
    }

    /// Every second guest leaves, which makes the most gaps.
    fn half_leave(self) -> Self {
        self.leave(FULL / 2, |_, nth| Change::remove(guest(2 * nth)))
    }

    fn all_leave(self) -> Self {
        self.leave(FULL, any_leaves)
    }

    /// A guest who stays when half leave. It is near an end of the list, which is where a cap cuts.
    fn somebody(&mut self) -> String {
        let number = 1 + 2 * self.random.random_range(0..8);
        guest(self.random.pick(&[number, FULL - number]))
    }

    fn change(mut self, node: usize, what: Change) -> Self {
        self.entries.push(change(node, what, self.now_ms));
        self.after(1)
    }

    fn one_leaves(mut self) -> Self {
        let (host, guest) = (self.host, self.somebody());
        self.change(host, Change::Remove(guest))
    }

    fn one_comes(mut self) -> Self {
        let (host, guest) = (self.host, self.somebody());
        self.change(host, Change::Add(guest))
    }

    /// The host adds a guest again, while another node removes that guest and one more.
    fn both_change(mut self) -> Self {
        let (host, other, stays) = (self.host, (self.host + 1) % self.nodes, self.somebody());
        let leaves = guest(2 * self.random.random_range(0..FULL / 2));
        self.change(host, Change::add(&stays))
            .change(other, Change::Remove(stays))
            .change(other, Change::Remove(leaves))
    }

    fn restart_every(mut self, every_ms: u64, times: u64) -> Self {
        let span = Span::new(self.now_ms + 1, self.now_ms + times * every_ms);
        self.entries.push(restart(self.host, When::Every(every_ms, span), Keep::Nothing));
        self.after(times * every_ms + 2)
    }

    fn restarts(self, times: u64) -> Self {
        self.restart_every(2, times)
    }

    /// The host restarts after each of many removals, so it loads a set of each size.
    fn stumble(mut self, times: u64) -> Self {
        self.ask(self.host, Ask::Next("must remove a guest", any_leaves), 0, times, 4);
        self.ask(self.host, Ask::Read, 3, times / 4, 16);
        self.restart_every(4, times).read()
    }

    fn blackout(self) -> Self {
        self.all_down(1)
    }

    fn long_blackout(self) -> Self {
        self.all_down(62_000)
    }

    /// All nodes crash. When they are back, they show what their disks have held.
    fn all_down(mut self, down_ms: u64) -> Self {
        for node in 0..self.nodes {
            let keep = self.random.pick(&[Keep::Nothing, Keep::Nothing, Keep::First(1), Keep::FirstThenTorn(0)]);
            let (when, back_after_ms) = (When::At(self.now_ms), Some(down_ms));
            self.entries.push(Entry::Fault(Fault::Crash { node: n(node), when, back_after_ms, keep }));
        }
        self.after(down_ms + 2).read()
    }

    /// The nodes stay apart for almost as long as they may.
    fn outage(mut self) -> Self {
        self.now_ms = self.random.random_range(65_600..65_950);
        self
    }

    fn reunite(&mut self) {
        let span = Span::new(self.apart_ms, self.now_ms);
        self.entries.extend((1..self.nodes).map(|node| Entry::Fault(Fault::Partition { side: vec![n(node)], span })));
    }

    /// The nodes have time to agree, and show that they do.
    fn calm(mut self) -> Self {
        self.reunite();
        self.apart_ms = self.now_ms + AGREED_MS + 3;
        self.after(AGREED_MS + 2).read().after(1)
    }

    fn end(mut self) -> Schedule {
        self.reunite();
        let nodes: Vec<_> = (0..self.nodes).map(n).collect();
        let clocks = variety::wrong_clocks(&nodes, &[self.apart_ms + 1, self.now_ms - 1], self.random);
        self.entries.extend(clocks.into_iter().map(Entry::Fault));
        let Schedule { setup, entries } = read_until(self.now_ms, self.nodes, self.entries, 1);
        Schedule { setup: variety::any_network(setup, self.random), entries }
    }

    /// Ends this long after the last fault.
    fn idle(self, idle_ms: u64) -> Schedule {
        let mut schedule = self.end();
        schedule.setup.end_ms = schedule.setup.heal_ms + idle_ms;
        schedule
    }
}
