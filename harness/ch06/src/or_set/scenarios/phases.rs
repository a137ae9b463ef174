//! Builds a long run of the replicated set from phases, such as "fill the set", "converge" and "restart all".
//!
//! The set is a guest list, so its elements are called guests. The caller fixes the sizes, so that every seed reaches them
//! at the same cost. The roles of the nodes, the order of the guests, the clocks and the latencies are random.

use std::collections::BTreeSet;
use std::ops::Range;

use harness::NodeId;
use harness::processes::{Who, variety};
use harness::simulation::at;
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span, When};

use super::guests::costly_guest;
use super::{Entry, Schedule};
use crate::or_set::world::{Change, MAX_ELEMENTS, ODD_NAMES, guest_by_number};
use crate::replicas::builder::{BRIEF_DOWNTIME_MS, Repeat};
use crate::replicas::schedules::{change, read_until};
use crate::replicas::{AGREED_MS, Ask};

/// There are only [`MAX_ELEMENTS`] different guests, so no set can be too large. They have names of all kinds.
fn guest(number: usize) -> String {
    /// Spreads the 13 odd names over the whole list of 150.
    const ODD_NAME_EVERY: usize = 11;
    let number = number % MAX_ELEMENTS;
    match ODD_NAMES.get(number / ODD_NAME_EVERY) {
        Some(name) if number.is_multiple_of(ODD_NAME_EVERY) => (*name).to_owned(),
        _ if number % 3 == 2 => costly_guest(number),
        _ => guest_by_number(number),
    }
}

/// Picks a change from the node and the number of its earlier changes.
type Next = fn(NodeId, usize) -> Change;

/// This is coprime to the number of guests, so its multiples reach every guest, in a scrambled order.
const SHUFFLE_STRIDE: usize = 7;

/// Removes all guests in turn, in an order that is neither that of their names nor that of their additions.
fn scrambled_removal(_: NodeId, nth: usize) -> Change {
    Change::remove(guest(SHUFFLE_STRIDE * nth))
}

/// How long messages get through in only one direction: enough for a node that gossips twice a second.
const ONE_WAY_MS: u64 = 550;

/// The nodes that fill the set.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Adders {
    Writer,
    All,
}

/// The only direction in which messages get through.
#[derive(Clone, Copy)]
pub enum Direction {
    ToWriter,
    FromWriter,
}

/// An end of the list of guests. A design that caps its messages or its disk cuts off one of these ends.
#[derive(Clone, Copy)]
pub enum End {
    LastByName,
    LastByNumber,
    FirstByName,
    FirstByNumber,
}

impl End {
    pub const ALL: [End; 4] = [End::LastByName, End::LastByNumber, End::FirstByName, End::FirstByNumber];
}

// The two nodes of most changes, by their distance from the writer.
const WRITER: usize = 0;
const NEIGHBOUR: usize = 1;

/// An unfinished schedule. Nodes are partitioned unless a phase says otherwise. So no peer can repair what a node has
/// lost, all changes have to spread at once when a partition ends, and the simulation needs few expensive joins.
pub struct PhaseBuilder<'a> {
    random: &'a mut Random,
    nodes: usize,
    /// The zero-based index of the node that restarts and makes most changes.
    writer: usize,
    now_ms: u64,
    /// When the current partition began.
    partitioned_since_ms: u64,
    /// The guests with the numbers below this one have been added.
    guests: usize,
    /// The numbers of the guests that conflicts and single removals are about, one for each node.
    chosen: Vec<usize>,
    entries: Vec<Entry>,
}

impl<'a> PhaseBuilder<'a> {
    pub fn with_nodes(nodes: usize, random: &'a mut Random) -> Self {
        let writer = random.pick(&[0, nodes - 1]);
        let chosen = (0..nodes).collect();
        PhaseBuilder {
            writer,
            random,
            nodes,
            now_ms: 2,
            partitioned_since_ms: 0,
            guests: 0,
            chosen,
            entries: Vec::new(),
        }
    }

    pub fn wait_ms(mut self, ms: u64) -> Self {
        self.now_ms += ms;
        self
    }

    fn repeat(&mut self, at_ms: u64, node: usize, request: Ask<Change>, repeat: Repeat) {
        self.entries.push(repeat.entry(at_ms, Who::Node(NodeId::new(node)), request));
    }

    fn read_all(mut self) -> Self {
        (0..self.nodes).for_each(|node| self.repeat(self.now_ms, node, Ask::Read, Repeat::burst(1)));
        self.wait_ms(1)
    }

    /// Each of the adders fills the set, with `TIMES` additions. Repeated additions of a guest leave gaps among the ids of
    /// the additions that still count.
    pub fn fill_with_additions<const TIMES: usize>(mut self, adders: Adders) -> Self {
        let adders = if adders == Adders::All { self.nodes } else { 1 };
        // Ascending, descending, or scrambled with another start at each node.
        let orders: [Next; 3] = [
            |_, nth| Change::add(guest(nth * MAX_ELEMENTS / TIMES)),
            |_, nth| Change::add(guest(MAX_ELEMENTS - 1 - nth * MAX_ELEMENTS / TIMES % MAX_ELEMENTS)),
            |node, nth| Change::add(guest(nth * MAX_ELEMENTS / TIMES * SHUFFLE_STRIDE + 31 * node.index())),
        ];
        let request = Ask::Next("must add a guest", self.random.pick(&orders));
        for turn in 0..adders {
            let in_turns = Repeat { times: TIMES as u64, every_ms: adders as u64 };
            self.repeat(self.now_ms + turn as u64, self.node_after_writer(turn), request.clone(), in_turns);
        }
        self.guests = MAX_ELEMENTS;
        self.wait_ms((TIMES * adders) as u64 + 1)
    }

    fn remove_series(mut self, times: usize, next: Next) -> Self {
        self.repeat(self.now_ms, self.writer, Ask::Next("must remove a guest", next), Repeat::burst(times as u64));
        self.wait_ms(times as u64 + 1)
    }

    /// The writer removes every second guest of a full set, which leaves the most gaps.
    pub fn remove_half(self) -> Self {
        self.remove_series(MAX_ELEMENTS / 2, |_, nth| Change::remove(guest(2 * nth)))
    }

    /// The writer removes all guests of a full set.
    pub fn remove_all(self) -> Self {
        self.remove_series(MAX_ELEMENTS, scrambled_removal)
    }

    /// A guest with an odd number, whom `remove_half` spares. It is near an end of the list, where a cap would cut.
    fn guest_near_an_end(&mut self) -> String {
        let number = 1 + 2 * self.random.random_range(0..8);
        guest(self.random.pick(&[number, MAX_ELEMENTS - number]))
    }

    fn change(mut self, node: usize, what: Change) -> Self {
        self.entries.push(change(node, what, self.now_ms));
        self.wait_ms(1)
    }

    /// The writer removes one guest of a full set.
    pub fn remove_one(mut self) -> Self {
        let writer = self.writer;
        let guest = self.guest_near_an_end();
        self.change(writer, Change::Remove(guest))
    }

    /// The writer adds one guest of a set that is or was full.
    pub fn add_one_again(mut self) -> Self {
        let writer = self.writer;
        let guest = self.guest_near_an_end();
        self.change(writer, Change::Add(guest))
    }

    fn restart_every_ms(mut self, every_ms: u64, times: u64) -> Self {
        let span = Span::new(self.now_ms + 1, self.now_ms + times * every_ms);
        let when = When::Every(every_ms, span);
        self.entries.push(at(0).crash_when(NodeId::new(self.writer), when, Some(BRIEF_DOWNTIME_MS)));
        self.wait_ms(times * every_ms + 2)
    }

    pub fn restart_writer_times(self, times: u64) -> Self {
        self.restart_every_ms(2, times)
    }

    /// The writer restarts after each of many removals, so it loads a set of each size.
    pub fn remove_and_restart_times(mut self, times: u64) -> Self {
        const TURN_MS: u64 = 4;
        self.repeat(
            self.now_ms,
            self.writer,
            Ask::Next("must remove a guest", scrambled_removal),
            Repeat { times, every_ms: TURN_MS },
        );
        let every_fourth_turn = Repeat { times: times / 4, every_ms: 4 * TURN_MS };
        self.repeat(self.now_ms + TURN_MS - 1, self.writer, Ask::Read, every_fourth_turn);
        self.restart_every_ms(TURN_MS, times).read_all()
    }

    pub fn restart_all(self) -> Self {
        self.all_down_for_ms(1)
    }

    /// The nodes stay apart until shortly before the contract's limit of 66,000 ms.
    pub fn longest_partition(mut self) -> Self {
        self.now_ms = self.random.random_range(65_600..65_950);
        self
    }

    /// The node that is this many places after the writer.
    fn node_after_writer(&self, places: usize) -> usize {
        (self.writer + places) % self.nodes
    }

    pub fn with_writer(self, writer: usize) -> Self {
        PhaseBuilder { writer, ..self }
    }

    pub fn next_writer(self) -> Self {
        PhaseBuilder { writer: self.node_after_writer(1), ..self }
    }

    /// Makes one change for each pair of a node (by its distance from the writer) and a guest (by its number).
    fn make_changes(self, what: fn(String) -> Change, changes: impl IntoIterator<Item = (usize, usize)>) -> Self {
        changes.into_iter().fold(self, |run, (index, number)| {
            let node = run.node_after_writer(index);
            // Only a full set has odd names. They would make the report of a short run hard to read.
            let name = if run.guests == MAX_ELEMENTS { guest(number) } else { guest_by_number(number) };
            run.change(node, what(name))
        })
    }

    /// The nodes take turns at adding a few guests.
    pub fn add_guests(self, guests: usize) -> Self {
        PhaseBuilder { guests, ..self }.make_changes(Change::Add, (0..guests).map(|number| (number, number)))
    }

    /// Every node adds the same guest.
    pub fn all_add_one_guest(self) -> Self {
        let nodes = 0..self.nodes;
        PhaseBuilder { guests: 1, ..self }.make_changes(Change::Add, nodes.map(|index| (index, 0)))
    }

    pub fn add_new_guest(self) -> Self {
        let number = self.guests;
        self.make_changes(Change::Add, [(WRITER, number)])
    }

    /// The writer removes all guests that have been added.
    pub fn remove_added_guests(self) -> Self {
        let guests = 0..self.guests;
        self.read_all().make_changes(Change::Remove, guests.map(|number| (WRITER, number)))
    }

    /// Each node removes its own guest, or each removes that of its neighbour.
    pub fn each_removes_one(self) -> Self {
        let mut guests = self.chosen.clone();
        guests.rotate_left(self.random.random_range(0..2));
        self.read_all().make_changes(Change::Remove, guests.into_iter().enumerate())
    }

    /// Two nodes each add a guest again, and each removes the guest that the other has added.
    pub fn conflicting_changes(self) -> Self {
        let one = self.chosen[0];
        let other = self.chosen[1];
        self.read_all()
            .make_changes(Change::Add, [(WRITER, one), (NEIGHBOUR, other)])
            .make_changes(Change::Remove, [(WRITER, other), (NEIGHBOUR, one)])
    }

    /// The numbers of the `count` guests at one end of the list, the outermost first.
    fn guests_at(&self, end: End, count: usize) -> Vec<usize> {
        let mut numbers: Vec<usize> = (0..self.guests).collect();
        if matches!(end, End::FirstByName | End::LastByName) {
            numbers.sort_by_cached_key(|number| guest(*number));
        }
        if matches!(end, End::LastByName | End::LastByNumber) {
            numbers.reverse();
        }
        numbers.truncate(count);
        numbers
    }

    /// Later conflicts and single removals are about the guests at this end of the list.
    pub fn choose_guests_at(self, end: End) -> Self {
        PhaseBuilder { chosen: self.guests_at(end, self.nodes), ..self }
    }

    /// A few guests from each end of the list.
    fn outermost(&self) -> BTreeSet<usize> {
        const PER_END: usize = 4;
        End::ALL.into_iter().flat_map(|end| self.guests_at(end, PER_END)).collect()
    }

    /// Of some guests that all nodes have added, only the writer's addition is left.
    pub fn all_but_the_writer_remove(self) -> Self {
        let guests = self.outermost();
        let nodes = self.nodes;
        self.make_changes(
            Change::Remove,
            guests.into_iter().flat_map(|number| (1..nodes).map(move |index| (index, number))),
        )
    }

    /// Of some guests that all nodes have added, only one addition is left: that of each other node in turn.
    pub fn all_but_one_remove(self) -> Self {
        let guests = self.outermost();
        let nodes = self.nodes;
        let removals = |(number, spared)| (1..nodes).filter(move |index| *index != spared).map(move |it| (it, number));
        self.make_changes(Change::Remove, guests.into_iter().zip((1..nodes).cycle()).flat_map(removals))
    }

    /// The writer makes many changes about one more guest, who is removed in the end.
    pub fn churn(mut self, times: u64) -> Self {
        let request = self.random.pick(&[
            Ask::Change(Change::add("cleo")),
            Ask::Next("must add or remove cleo", |_, nth| [Change::add, Change::remove][nth % 2]("cleo")),
        ]);
        let writer = self.writer;
        self.repeat(self.now_ms, writer, request, Repeat::burst(times - 1));
        self.wait_ms(times).change(writer, Change::remove("cleo"))
    }

    /// All wall clocks jump. Those that jump back were ahead by as much, because no clock goes below zero.
    pub fn clocks_jump(mut self, by_ms: i64) -> Self {
        for node in (0..self.nodes).map(NodeId::new) {
            self.entries.extend((by_ms < 0).then_some(at(0).offset_clock(node, -by_ms)));
            self.entries.push(at(self.now_ms).jump_clock(node, by_ms));
        }
        self.wait_ms(1)
    }

    /// The writer restarts with all that it has written, synced or not.
    pub fn restart_writer_without_loss(mut self) -> Self {
        let writer = NodeId::new(self.writer);
        self.entries.push(at(self.now_ms).keeping(Keep::Everything).crash_for(writer, BRIEF_DOWNTIME_MS));
        self.wait_ms(3).read_all()
    }

    pub fn all_down_for_ms(self, down_ms: u64) -> Self {
        let nodes = 0..self.nodes;
        self.crash_for_and_read(nodes, down_ms)
    }

    /// One of the first two nodes crashes, or both.
    pub fn some_down_for_ms(self, down_ms: u64) -> Self {
        let nodes = self.random.pick(&[0..1, 1..2, 0..2]);
        self.crash_for_and_read(nodes, down_ms)
    }

    /// Nodes crash. When they are back, they show what their disks have held.
    fn crash_for_and_read(mut self, nodes: Range<usize>, down_ms: u64) -> Self {
        for node in nodes {
            let keep = self.random.weighted(&[(2, Keep::Nothing), (1, Keep::First(1)), (1, Keep::FirstThenTorn(0))]);
            self.entries.push(at(self.now_ms).keeping(keep).crash_for(NodeId::new(node), down_ms));
        }
        self.wait_ms(down_ms + 2).read_all()
    }

    /// The partition ends, and the next one begins after this time.
    fn heal_for_ms(mut self, ms: u64) -> Self {
        let span = Span::new(self.partitioned_since_ms, self.now_ms);
        let sides = (1..self.nodes).filter(|_| span.from_ms < span.until_ms);
        self.entries.extend(sides.map(|node| Entry::Fault(Fault::Partition { side: vec![NodeId::new(node)], span })));
        PhaseBuilder { partitioned_since_ms: self.now_ms + ms, ..self }.wait_ms(ms)
    }

    /// Only messages to the writer get through, or only those from it.
    pub fn one_way(mut self, direction: Direction, ms: u64) -> Self {
        let all: Vec<_> = (0..self.nodes).map(|index| NodeId::new(self.node_after_writer(index))).collect();
        let others = &all[1..];
        let (blocked_senders, blocked_receivers) = match direction {
            Direction::ToWriter => (&all[..], others),
            Direction::FromWriter => (others, &all[..]),
        };
        let span = Span::new(self.now_ms, self.now_ms + ms);
        for &from in blocked_senders {
            let to: Vec<_> = blocked_receivers.iter().copied().filter(|to| *to != from).collect();
            self.entries.extend((!to.is_empty()).then(|| Entry::Fault(Fault::OneWay { from: vec![from], to, span })));
        }
        self.heal_for_ms(ms)
    }

    /// For a while, only the messages to the writer get through.
    pub fn only_writer_receives(self) -> Self {
        self.one_way(Direction::ToWriter, ONE_WAY_MS)
    }

    /// For a while, only the messages from the writer get through.
    pub fn only_writer_sends(self) -> Self {
        self.one_way(Direction::FromWriter, ONE_WAY_MS)
    }

    /// One direction may heal before the other.
    pub fn heal_unevenly(self) -> Self {
        let ways: [fn(Self) -> Self; 3] = [Self::only_writer_receives, Self::only_writer_sends, |run| run];
        self.random.pick(&ways)(self)
    }

    /// Each node crashes while it stores the updates of the others, if that takes several writes.
    pub fn heal_with_torn_writes(mut self) -> Self {
        let when = When::Halfway(self.now_ms);
        for node in (0..self.nodes).map(NodeId::new) {
            self.entries.push(at(0).keeping(Keep::First(1)).crash_when(node, when, Some(BRIEF_DOWNTIME_MS)));
        }
        self.heal_for_ms(ONE_WAY_MS)
    }

    /// The nodes have time to agree, and show that they do.
    pub fn converge(self) -> Self {
        // The reads must come strictly after the deadline.
        self.converge_for_ms(AGREED_MS + 2)
    }

    pub fn converge_for_ms(self, ms: u64) -> Self {
        self.heal_for_ms(ms).read_all().wait_ms(1)
    }

    /// Ends all faults, and adds wrong clocks, random latencies and the final reads.
    pub fn end(mut self) -> Schedule {
        // Clocks that have jumped are already as wrong as they may be.
        if !self.entries.iter().any(|entry| matches!(entry, Entry::Fault(Fault::Jump { .. }))) {
            let nodes: Vec<_> = (0..self.nodes).map(NodeId::new).collect();
            let last_ms = self.now_ms - 1;
            let clocks =
                variety::wrong_clocks(&nodes, &[last_ms.min(self.partitioned_since_ms + 1), last_ms], self.random);
            self.entries.extend(clocks.into_iter().map(Entry::Fault));
        }
        let PhaseBuilder { now_ms, nodes, entries, random, .. } = self.heal_for_ms(0);
        let Schedule { setup, entries } = read_until(now_ms, nodes, entries, 1);
        Schedule { setup: variety::any_network(setup, random), entries }
    }
}
