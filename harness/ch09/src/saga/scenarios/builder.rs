//! Builds a random schedule for a travel agency: its network, its trips, and the times and nodes for its faults. The
//! methods that add faults are in `faults.rs`.
//!
//! Each fault and each later trip is placed near a *moment*: a request, or the start or end of an earlier fault. So a
//! fault often hits the recovery from another. Lists of times without a comment are spreads from short to long.
//!
//! The terms *leg*, *guard* and *pivot* are defined in `saga/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::{any_network, wrong_clocks};
use harness::processes::{self, Entry, Run};
use rand::RngExt;
use sim::{Fault, Pick, Random, Span, When};

use crate::saga::calls::Outage;
use crate::saga::contract::*;
use crate::saga::world::journal::{IN_STOCK, LAST_SEAT, SOLD_OUT};
use crate::saga::world::route::{Route, leg};
use crate::saga::world::{Agency, Ask, coordinator};

/// A schedule of the agency.
pub type Schedule = processes::Schedule<Agency>;

/// When the first trips are requested in most runs.
pub const START_MS: u64 = 10;

/// The longest that a message takes without faults.
pub const MAX_LATENCY_MS: u64 = 10;

/// A way to give ids to the trips of a run.
#[derive(Clone, Copy)]
enum Ids {
    Ascending,
    Descending,
    EqualLowBits,
    EqualHighBits,
    Scattered,
}

impl Ids {
    const SHORT: &[Ids] = &[Ids::Ascending, Ids::Descending];
    /// Ids that take many bytes to store. A node that keeps one for each trip exceeds [`SETTLED_BYTES`].
    const LONG: &[Ids] = &[Ids::EqualLowBits, Ids::EqualHighBits, Ids::Scattered];

    fn id(self, nth: u64) -> u64 {
        const FIBONACCI_HASH: u64 = 0x9e37_79b9_7f4a_7c15;
        match self {
            Ids::Ascending => nth,
            // Any start of at least `TRIPS` would do.
            Ids::Descending => 20 - nth,
            Ids::EqualLowBits => nth.reverse_bits(),
            Ids::EqualHighBits => u64::MAX - nth,
            Ids::Scattered => (nth + 1).wrapping_mul(FIBONACCI_HASH),
        }
    }
}

/// The trips and faults of an agency while they are being drawn, within the contract's limits.
pub struct AgencyBuilder {
    /// The source of every random choice.
    pub random: Random,
    /// The nodes and the network. `heal_ms` is the end of the last fault so far.
    pub run: Run<Vec<Outage>>,
    /// The requests and faults so far.
    pub entries: Vec<Entry<Ask>>,
    /// How many guards random trips may use, counted from the first.
    pub usable_guards: usize,
    /// The guard that sells the last seat and meets most faults, so that faults meet each other.
    pub focus_guard: NodeId,
    /// The probability that a trip wants the last seat.
    pub last_seat_probability: f64,
    /// The probability that a trip has a leg that is refused.
    pub refusal_probability: f64,
    /// How many trips are asked for so far.
    pub trips: usize,
    /// The time of the latest request so far, in milliseconds.
    pub last_request_ms: u64,
    /// How much later than usual a message may be made to arrive, in milliseconds.
    pub max_delay_ms: u64,
    /// The greatest latency without faults, in milliseconds.
    latency_ms: u64,
    ids: Ids,
    /// The times of requests, and of the starts and ends of faults, in milliseconds.
    moments: Vec<u64>,
}

impl AgencyBuilder {
    /// An agency with any number of guards, and no trips or faults yet.
    pub fn new(draw: &mut Draw) -> Self {
        Self::with_min_guards(draw, 1)
    }

    pub fn with_min_guards(draw: &mut Draw, min_guards: usize) -> Self {
        // The first runs have short ids, which make a counterexample easier to read.
        const RUNS_WITH_SHORT_IDS: u64 = 8;
        let id_styles =
            if draw.index < RUNS_WITH_SHORT_IDS { Ids::SHORT.to_vec() } else { [Ids::SHORT, Ids::LONG].concat() };
        let mut random = draw.random.clone();
        let guards = random.weighted(&[(1, 1), (2, 2), (2, GUARDS)]).max(min_guards);
        let run = Run::of(guards + 1, 0, 0);
        let latency_ms = random.weighted(&[(1, 1), (3, MAX_LATENCY_MS)]);
        AgencyBuilder {
            run: any_network(Run { latency_us: (1_000, latency_ms * 1_000), ..run }, &mut random),
            entries: Vec::new(),
            usable_guards: guards,
            focus_guard: NodeId::new(random.random_range(1..=guards)),
            last_seat_probability: random.weighted(&[(2, 0.0), (1, 0.9)]),
            refusal_probability: random.pick(&[0.1, 0.4, 0.7]),
            trips: 0,
            last_request_ms: 0,
            // With its latency, the most delayed message still arrives within the lifetime that the contract allows.
            max_delay_ms: MESSAGE_LIFE_MS - latency_ms - 1,
            latency_ms,
            ids: random.pick(&id_styles),
            moments: Vec::new(),
            random,
        }
    }

    /// Gives the trips long ids.
    pub fn use_long_ids(&mut self) {
        self.ids = self.random.pick(Ids::LONG);
    }

    /// Every message takes exactly [`MAX_LATENCY_MS`].
    pub fn use_slowest_network(&mut self) {
        self.run.latency_us = (MAX_LATENCY_MS * 1_000, MAX_LATENCY_MS * 1_000);
        self.run.longer_us.clear();
    }

    /// Finishes the schedule, often with more trips after the last fault. They must not suffer from it, and must find a
    /// seat that is free again.
    pub fn build_with_final_trips(mut self) -> Schedule {
        const FINAL_TRIPS: usize = 2;
        const FINAL_TRIPS_PROBABILITY: f64 = 0.4;
        self.usable_guards = self.run.nodes - 1;
        if self.random.random_bool(FINAL_TRIPS_PROBABILITY) {
            self.request_random_trips(self.run.heal_ms.max(START_MS) + 1, FINAL_TRIPS);
        }
        if self.last_seat_probability > 0.0 {
            let at_ms = self.last_activity_ms() + self.random.pick(&[15, 100, 400, END_MS]);
            self.request_trip(at_ms, &Route { legs: vec![leg(self.focus_guard, LAST_SEAT)], pivot: 0 });
        }
        self.build()
    }

    /// Finishes the schedule. In some runs wall clocks are wrong, but not the clock that a failing service reads.
    pub fn build(mut self) -> Schedule {
        let has_wrong_clocks = self.random.random_bool(0.4);
        if has_wrong_clocks {
            let fails = |node: &NodeId| self.run.extra.iter().any(|outage| outage.guard == *node);
            let nodes: Vec<_> = (0..self.run.nodes).map(NodeId::new).filter(|node| !fails(node)).collect();
            // A jump while a node is down is the hardest to notice.
            let crash_ms =
                |it: &Fault| if let Fault::Crash { when: When::At(at_ms), .. } = it { Some(*at_ms) } else { None };
            let mut moments: Vec<_> =
                self.faults().filter_map(crash_ms).filter(|at_ms| *at_ms < FAULTS_END_MS).collect();
            moments.push(self.busy_time_ms());
            for fault in wrong_clocks(&nodes, &moments, &mut self.random) {
                if let Fault::Jump { at_ms, .. } = fault {
                    self.extend_faults_until(at_ms + 1);
                }
                self.fault(fault);
            }
        }
        self.run.end_ms = self.last_activity_ms() + SETTLE_MS;
        Schedule { setup: self.run, entries: self.entries }
    }

    /// The time of the last request, or of the end of the last fault.
    pub fn last_activity_ms(&self) -> u64 {
        self.last_request_ms.max(self.run.heal_ms)
    }

    /// A client asks for a trip, if the contract allows one more.
    pub fn request_trip(&mut self, at_ms: u64, route: &Route) {
        if self.trips < TRIPS && at_ms <= REQUESTS_END_MS {
            let trip = route.with_id(self.ids.id(self.trips as u64));
            self.entries.push(Entry::Ask { node: coordinator(), ask: Ask::Trip(trip), at_ms });
            self.moments.push(at_ms);
            self.trips += 1;
            self.last_request_ms = self.last_request_ms.max(at_ms);
        }
    }

    /// Clients ask for this route at regular intervals, until the run has as many trips as the contract allows.
    pub fn fill_with_trips(&mut self, from_ms: u64, gap_ms: u64, route: &Route) {
        for nth in 0..TRIPS as u64 {
            self.request_trip(from_ms + nth * gap_ms, route);
        }
    }

    pub fn request_longest_trip(&mut self, at_ms: u64, last_item: u32) {
        let route = self.longest_route(last_item);
        self.request_trip(at_ms, &route);
    }

    pub fn request_random_trip(&mut self, at_ms: u64) {
        self.request_random_trips(at_ms, 1);
    }

    fn any_guard(&mut self) -> NodeId {
        NodeId::new(self.random.random_range(1..=self.usable_guards))
    }

    /// A random route. One that takes the last seat is often refused at its last leg, and gives the seat back.
    pub fn random_route(&mut self) -> Route {
        let wants_seat = self.random.random_bool(self.last_seat_probability);
        let length = self.random.weighted(&[(1, 1), (2, 2), (1, 3), (2, LEGS)]);
        let has_one_guard = self.random.random_bool(0.2);
        // The smallest and the largest item are in stock too.
        let item = self.random.weighted(&[(2, IN_STOCK), (1, 0), (1, u32::MAX)]);
        let mut legs: Vec<_> =
            (0..length).map(|_| leg(if has_one_guard { self.focus_guard } else { self.any_guard() }, item)).collect();

        let random = &mut self.random;
        let seat = leg(self.focus_guard, LAST_SEAT);
        let any_index = random.random_range(0..length);
        let pivot = if wants_seat { length - 1 } else { random.weighted(&[(2, any_index), (1, length - 1)]) };
        // A leg after the pivot is never refused.
        let refusable = random.random_range(0..=pivot);
        let refused = if wants_seat { pivot } else { random.pick(&[refusable, pivot]) };
        if random.random_bool(self.refusal_probability) {
            let wants_seat_twice = wants_seat && random.random_bool(0.2);
            legs[refused] = if wants_seat_twice { seat } else { leg(legs[refused].guard, SOLD_OUT) };
        }
        if wants_seat {
            legs[random.pick(&[0, refusable.saturating_sub(1), refusable])] = seat;
        }
        Route { legs, pivot }
    }

    /// A route with as many legs as it can have, at random guards. The last leg is the pivot, and the others are in
    /// stock.
    pub fn longest_route(&mut self, last_item: u32) -> Route {
        let items = std::iter::repeat_n(IN_STOCK, LEGS - 1).chain([last_item]);
        Route { legs: items.map(|item| leg(self.any_guard(), item)).collect(), pivot: LEGS - 1 }
    }

    /// One trip takes the last seat and gives it back. Another trip wants the seat meanwhile.
    pub fn compete_for_last_seat(&mut self, at_ms: u64) {
        let seat = leg(self.focus_guard, LAST_SEAT);
        let mut holder = self.longest_route(SOLD_OUT);
        holder.legs[0] = seat;
        self.request_trip(at_ms, &holder);
        let mut rival = self.longest_route(IN_STOCK);
        let seat_index = self.random.random_range(0..2);
        rival.legs[seat_index] = seat;
        rival.pivot = self.random.pick(&[seat_index, seat_index + 1]);
        self.request_trip(at_ms + self.latency_ms, &rival);
        // Any value above 0 makes `build_with_final_trips` ask for the seat once more at the end.
        self.last_seat_probability = 0.1;
    }

    /// Clients ask for random trips, at once or at regular intervals. Sometimes all the trips are alike.
    pub fn request_random_trips(&mut self, from_ms: u64, count: usize) {
        let any_ms = self.random.random_range(0..=MESSAGE_LIFE_MS);
        let gap_ms = self.random.weighted(&[
            (2, 0),
            (1, self.latency_ms),
            (1, 3 * self.latency_ms),
            (1, 90),
            (1, 190),
            (1, any_ms / 3),
            (1, any_ms),
        ]);
        let first = self.random_route();
        let are_alike = self.random.random_bool(0.25);
        for nth in 0..count as u64 {
            let route = if are_alike { first.clone() } else { self.random_route() };
            self.request_trip(from_ms + nth * gap_ms, &route);
        }
    }

    /// A time at which something probably happens: a step of a trip, a retry, a timeout, or the end of a long wait.
    pub fn busy_time_ms(&mut self) -> u64 {
        let random = &mut self.random;
        // Booking the longest trip takes 8 messages, and cancelling it again at most as many.
        let steps_ms = self.latency_ms * random.pick(&[0, 2, 4, 8, 16]);
        let within_ms = random.weighted(&[(5, 0), (1, 250), (1, ANSWER_MS), (1, MESSAGE_LIFE_MS + 200)]) + steps_ms;
        // The margin leaves room for a short fault that begins at this time.
        (random.pick(&self.moments) + random.random_range(0..=within_ms)).min(FAULTS_END_MS - 10)
    }

    /// Draws the start and end of a fault. Often it also requests trips at its start, just before its end, or just
    /// after its end.
    pub fn random_span(&mut self) -> Span {
        const TRIP_PROBABILITY: f64 = 0.2;
        let from_ms = self.busy_time_ms();
        let weighted_lengths_ms =
            [(1, 20), (1, 100), (2, 300), (1, 700), (2, 1_100), (1, 2_200), (1, 4_500), (1, FAULTS_END_MS)];
        let min_length_ms = self.random.weighted(&weighted_lengths_ms);
        let until_ms = (from_ms + min_length_ms + self.random.random_range(0..min_length_ms / 2)).min(FAULTS_END_MS);
        for at_ms in [from_ms, until_ms - 1, until_ms + 1] {
            if self.random.random_bool(TRIP_PROBABILITY) {
                self.request_random_trip(at_ms);
            }
        }
        self.moments.push(from_ms);
        self.extend_faults_until(until_ms);
        Span::new(from_ms, until_ms)
    }

    /// Notes that a fault ends at this time, or as late as the contract allows.
    pub fn extend_faults_until(&mut self, until_ms: u64) {
        self.moments.push(until_ms.min(FAULTS_END_MS));
        self.run.heal_ms = self.run.heal_ms.max(until_ms.min(FAULTS_END_MS));
    }

    /// The coordinator with this probability, and otherwise a guard.
    pub fn random_node(&mut self, coordinator_probability: f64) -> NodeId {
        let any_guard = self.any_guard();
        let guard = self.random.pick(&[self.focus_guard, any_guard]);
        if self.random.random_bool(coordinator_probability) { coordinator() } else { guard }
    }

    /// Adds a fault.
    pub fn fault(&mut self, fault: Fault) {
        self.entries.push(fault.into());
    }

    /// The faults so far.
    pub fn faults(&self) -> impl Iterator<Item = &Fault> {
        self.entries.iter().filter_map(|entry| if let Entry::Fault(fault) = entry { Some(fault) } else { None })
    }
}
