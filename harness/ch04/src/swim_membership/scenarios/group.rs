//! The builder behind all schedules of the membership exercise: who joins through whom, and when nodes boot, stop and
//! restart.
//!
//! A run is *steady* if its network is reliable, no node is paused, and only a few members stop at a time.
//!
//! Each choice is independent of the others, and often at an end of its range. Times are often near earlier events.
//!
//! The terms *contact* and *formed* are defined in `swim_membership/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{self, Entry, Run, variety};
use harness::simulation::at;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span, When};

use super::super::contract::*;
use super::super::world::{BOOTED_MS, FORMED_MS, Listing, NEVER, Starts};

/// A schedule of this exercise.
pub type Schedule = processes::Schedule<Listing>;

/// A time soon after the boots, at which the nodes of most designs know each other. A fault that begins then can last
/// for most of the run.
pub const EARLY_MS: u64 = 1_500;

/// The possible numbers of nodes that boot late, as pairs of a weight and a number.
pub type Latecomers = &'static [(u32, usize)];
pub const FEW_LATECOMERS: Latecomers = &[(3, 0), (1, 1), (1, 2)];
pub const SOME_LATECOMERS: Latecomers = &[(2, 0), (1, 1), (1, 2)];
pub const UP_TO_TWO_LATECOMERS: Latecomers = &[(1, 0), (1, 1), (1, 2)];
pub const MANY_LATECOMERS: Latecomers = &[(1, 0), (3, 1), (1, 2), (1, 3), (1, MAX_NODES)];

/// The last time at which something can happen and still be judged `due_ms` later, in milliseconds.
pub const fn latest_ms(due_ms: u64) -> u64 {
    RUN_MS - due_ms - 1
}

/// The order of the nodes' ids along the chain or tree of contacts.
#[derive(Clone, Copy)]
enum Order {
    Ascending,
    Descending,
    Shuffled,
}

/// The graph that the contacts form.
#[derive(Clone, Copy)]
enum Topology {
    Star,
    Chain,
    Tree,
}

/// A schedule that is being drawn.
pub struct Group<'a> {
    pub random: &'a mut Random,
    /// The nodes that boot. In a formed group the contact of each comes before it, except that of the first.
    pub nodes: Vec<NodeId>,
    pub starts: Starts,
    pub entries: Vec<Entry<Leave>>,
    /// When the last fault, stop or restart is over, in milliseconds.
    pub last_ms: u64,
    /// For each node, the time of its latest boot, in milliseconds. It is [`NEVER`] if the node stops permanently.
    pub up_ms: Vec<u64>,
    /// For each node, how often it restarts.
    pub restarts: Vec<usize>,
    /// The times at which something happens, in milliseconds.
    moments_ms: Vec<u64>,
}

impl<'a> Group<'a> {
    /// Two or more connected nodes that boot together.
    pub fn of_any_size(draw: &'a mut Draw) -> Self {
        Group::of_at_least(draw, 2)
    }

    /// At least this many connected nodes that boot together.
    pub fn of_at_least(draw: &'a mut Draw, min_nodes: usize) -> Self {
        let medium = draw.random.random_range(5..MAX_NODES);
        // The sizes take turns, so that even a few runs have all of them.
        let count = draw.case(&[3, 4, 2, MAX_NODES, 3, MAX_NODES, medium]);
        Group::of_exactly(draw, count.max(min_nodes))
    }

    /// This many connected nodes that boot together. The cluster may have further addresses, at which no node boots.
    pub fn of_exactly(draw: &'a mut Draw, count: usize) -> Self {
        const UNUSED_ADDRESSES_PROBABILITY: f64 = 0.2;
        let order = draw.case(&[Order::Ascending, Order::Shuffled, Order::Descending, Order::Shuffled]);
        let random = &mut draw.random;
        let has_unused = random.random_bool(UNUSED_ADDRESSES_PROBABILITY);
        let addresses = if has_unused { random.random_range(count..=MAX_NODES) } else { count };
        let mut nodes: Vec<NodeId> = (0..addresses).map(NodeId::new).collect();
        match order {
            Order::Ascending => {}
            Order::Descending => nodes.reverse(),
            Order::Shuffled => nodes.shuffle(random),
        }
        nodes.truncate(count);
        // A contact must be another node, so the first node keeps the second one. The loop sets the others.
        let mut starts = Starts { contacts: vec![nodes[1]; addresses], boots_ms: vec![NEVER; addresses] };
        let topology = random.pick(&[Topology::Star, Topology::Chain, Topology::Tree]);
        let within_ms = random.pick(&[0, 50, BOOTED_MS]);
        for (position, node) in nodes.iter().enumerate() {
            starts.boots_ms[node.index()] = random.random_range(0..=within_ms);
            if position > 0 {
                let any_earlier = random.random_range(0..position);
                starts.contacts[node.index()] = match topology {
                    Topology::Star => nodes[0],
                    Topology::Chain => nodes[position - 1],
                    Topology::Tree => nodes[any_earlier],
                };
            }
        }
        let up_ms = starts.boots_ms.clone();
        let restarts = vec![0; addresses];
        let moments_ms = vec![BOOTED_MS];
        Group { random, nodes, starts, entries: Vec::new(), last_ms: 0, up_ms, restarts, moments_ms }
    }

    /// A group in which some nodes may boot late or never, and contacts may form rings or separate groups.
    pub fn with_latecomers(draw: &'a mut Draw, latecomers: Latecomers) -> Self {
        const RANDOM_CONTACTS_PROBABILITY: f64 = 0.25;
        const FIRST_IS_LATE_PROBABILITY: f64 = 0.3;
        const NEVER_BOOTS_PROBABILITY: f64 = 0.1;
        let mut group = Group::of_any_size(draw);
        let addresses = group.up_ms.len();
        if group.random.random_bool(RANDOM_CONTACTS_PROBABILITY) {
            for node in &group.nodes {
                let other = (node.index() + group.random.random_range(1..addresses)) % addresses;
                group.starts.contacts[node.index()] = NodeId::new(other);
            }
        }
        // The first node is the contact that matters most, so it is often among the late nodes.
        let kept_in_front = usize::from(group.random.random_bool(FIRST_IS_LATE_PROBABILITY));
        let mut late = group.nodes.clone();
        late[kept_in_front..].shuffle(group.random);
        late.truncate(group.random.weighted(latecomers).min(group.nodes.len() - 1));
        for node in late {
            let never_boots = group.random.random_bool(NEVER_BOOTS_PROBABILITY);
            let at_ms = if never_boots { NEVER } else { group.random_time_ms(0, latest_ms(JOIN_MS)) };
            group.set_first_boot(node, at_ms);
        }
        group
    }

    fn set_first_boot(&mut self, node: NodeId, at_ms: u64) {
        self.starts.boots_ms[node.index()] = at_ms;
        self.up_ms[node.index()] = at_ms;
        self.moments_ms.extend((at_ms != NEVER).then_some(at_ms));
    }

    /// A random time shortly after the group is formed.
    pub fn soon_after_forming_ms(&mut self) -> u64 {
        FORMED_MS + self.random.random_range(0..1_500)
    }

    /// A little more than the time in which a node that is back must be listed again.
    pub fn time_to_rejoin_ms(&mut self) -> u64 {
        JOIN_MS + self.random.random_range(1..=1_000)
    }

    /// The time between two related events, in milliseconds: from none to a little more than one of the deadlines.
    pub fn random_gap_ms(&mut self) -> u64 {
        let ranges = [0..=0, 1..=60, 60..=1_000, 1_000..=JOIN_MS, JOIN_MS..=JOIN_MS + 500, CRASH_MS..=CRASH_MS + 1_000];
        let range = self.random.pick(&ranges);
        self.random.random_range(range)
    }

    /// A time in this range, both ends included: at its end, anywhere, or near an event. In milliseconds.
    pub fn random_time_ms(&mut self, from_ms: u64, until_ms: u64) -> u64 {
        let event_ms = self.random.pick(&self.moments_ms);
        let gap_ms = self.random_gap_ms();
        let any_ms = self.random.random_range(from_ms..=until_ms);
        let times_ms = [(1, until_ms), (2, any_ms), (1, event_ms + gap_ms), (1, event_ms.abs_diff(gap_ms))];
        self.random.weighted(&times_ms).clamp(from_ms, until_ms)
    }

    /// A period within these times. It is often as long as it can be.
    pub fn any_span(&mut self, min_ms: u64, max_ms: u64) -> Span {
        let any_start_ms = self.random_time_ms(min_ms, max_ms - 1);
        let from_ms = self.random.pick(&[min_ms, FORMED_MS.min(any_start_ms), any_start_ms]);
        let any_end_ms = self.random_time_ms(from_ms + 1, max_ms);
        Span::new(from_ms, self.random.pick(&[any_end_ms, max_ms]))
    }

    /// This many long periods, with short breaks between them. They fill the run up to `until_ms`.
    pub fn long_periods(&mut self, count: u64, until_ms: u64) -> Vec<Span> {
        let period_ms = (until_ms - EARLY_MS) / count;
        let period = |nth| {
            let from_ms = EARLY_MS + nth * period_ms;
            let break_ms = self.random.random_range(700..=2_000);
            Span::new(from_ms, from_ms + period_ms - break_ms)
        };
        (0..count).map(period).collect()
    }

    /// Adds a fault that is over at this time.
    pub fn fault(&mut self, fault: Fault, over_ms: u64) {
        self.entries.push(fault.into());
        self.last_ms = self.last_ms.max(over_ms);
    }

    /// A node crashes, and may restart at a given time.
    pub fn crash_with_random_damage(&mut self, node: NodeId, at_ms: u64, back_ms: Option<u64>) {
        let keep = self.random.weighted(&[(2, Keep::Nothing), (1, Keep::Everything), (1, Keep::FirstThenTorn(0))]);
        let back_after_ms = back_ms.map(|back_ms| back_ms - at_ms);
        self.fault(at(0).keeping(keep).crash_when(node, When::At(at_ms), back_after_ms), back_ms.unwrap_or(at_ms));
        self.up_ms[node.index()] = back_ms.unwrap_or(NEVER);
        self.restarts[node.index()] += usize::from(back_ms.is_some());
        self.moments_ms.extend([at_ms].into_iter().chain(back_ms));
    }

    /// A node that has not stopped so far gets this contact and boots at this time: for the first time, or after a
    /// crash.
    pub fn arrive(&mut self, node: NodeId, contact: NodeId, at_ms: u64) {
        self.starts.contacts[node.index()] = contact;
        // A steady run allows `MAX_STOPS` stops, and the calling scenario needs one of them for itself.
        if self.restarts.iter().sum::<usize>() < MAX_STOPS - 1 && self.random.random_bool(0.3) {
            let crash_ms = self.random_time_ms(BOOTED_MS + 1, at_ms - 1);
            return self.crash_with_random_damage(node, crash_ms, Some(at_ms));
        }
        self.set_first_boot(node, at_ms);
    }

    /// A member is asked to leave, and keeps running.
    pub fn leave(&mut self, node: NodeId, at_ms: u64) {
        self.entries.push(Entry::Ask { node, ask: Leave, at_ms });
        self.moments_ms.push(at_ms);
        self.up_ms[node.index()] = NEVER;
        self.last_ms = self.last_ms.max(at_ms);
    }

    /// Finishes a run whose promises hold from the start. It lasts at least `due_ms` beyond its last event, if there is
    /// time.
    pub fn end_after(self, due_ms: u64) -> Schedule {
        self.finish(NEVER, due_ms)
    }

    /// Finishes a run whose promises hold only some time after its last fault. It lasts at least `due_ms` beyond that
    /// fault, if there is time.
    pub fn heal_and_end_after(self, due_ms: u64) -> Schedule {
        let heal_ms = self.last_ms + 1;
        self.finish(heal_ms, due_ms)
    }

    /// Adds what any run may have: slow links and wrong wall clocks. Some runs go on to the longest length.
    fn finish(mut self, heal_ms: u64, due_ms: u64) -> Schedule {
        const WRONG_CLOCKS_PROBABILITY: f64 = 0.7;
        let boot_ms = self.starts.boots_ms.iter().filter(|ms| **ms != NEVER).max().unwrap_or(&0);
        let extra_ms = self.random.weighted(&[(2, 1_000), (1, 3_000), (1, RUN_MS)]);
        let end_ms = (self.last_ms + due_ms).max(boot_ms + JOIN_MS) + extra_ms;
        if self.random.random_bool(WRONG_CLOCKS_PROBABILITY) {
            // A clock jumps at an event, while its news spreads, or while a timeout for it runs.
            let moments_ms: Vec<u64> = self.moments_ms.iter().flat_map(|ms| [*ms, ms + 100, ms + 2_000]).collect();
            let clocks = variety::wrong_clocks(&self.nodes, &moments_ms, self.random);
            self.entries.extend(clocks.into_iter().map(Entry::from));
        }
        let run = Run::with(self.up_ms.len(), heal_ms, end_ms.min(RUN_MS), self.starts);
        let setup = variety::any_network(Run { latency_us: (1_000, 1_000 * MESSAGE_MS), ..run }, self.random);
        Schedule { setup, entries: self.entries }
    }
}
