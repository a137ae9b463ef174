//! The world of most exercises with nodes: clients ask at given times, things go wrong, and everything is recorded.

use std::collections::BTreeSet;
use std::ops::Range;

use explore::{Lowered, Resolved, Verdict, Violation};
use rand::{RngExt, SeedableRng};
use sim::crash_point::CrashPoint;
use sim::fault_log::Source;
use sim::host::Host;
use sim::{EventId, NodeId, Protocol, Random, Seed, Span, Tone, Trace, What, World};

use super::aimed::{Act, Aimed, Who, source_of};
use super::cluster::{Cluster, Nodes};
use super::fact::{Fact, TimedFact};
use super::schedule::{Entry, Run};
use super::workload::{History, Rest, Scenarios, Schedule, Sends, Step, Workload};

/// How long after a new fact an entry is retried that had to wait, for example for a leader. Any short time would do,
/// but the timing of released runs depends on it.
const WAIT_MS: u64 = 5;

/// A budget that grows during a run is worked out again after this many messages. The simulator's own limits leave room
/// for those in between.
const BUDGET_EVERY: u64 = 1_000;

/// The shortest [`Rest`].
const MIN_REST_MS: u64 = 1_000;

/// Nodes of an exercise and its clients.
pub struct Clients<X: Protocol> {
    /// Makes the nodes.
    pub nodes: Nodes<X>,
}

impl<X: Workload> Cluster for Clients<X> {
    type Protocol = X;
    type Setup = Run<X::Extra>;
    type Entry = Entry<X::Ask>;
    type History = History<X>;

    fn common_rule(&self) -> fn(&History<X>) -> Verdict {
        History::check_answer_kinds
    }

    fn setup(&self, schedule: &Schedule<X>, seed: Seed) -> sim::Setup {
        let Run { nodes, latency_us, ref longer_us, .. } = schedule.setup;
        let mut setup = sim::Setup::of(seed, nodes);
        setup.limits.events = X::max_events(&schedule.setup);
        for (node, place) in setup.places.iter_mut().enumerate() {
            let node = NodeId::new(node);
            place.joins_ms = X::joins_ms(schedule, node);
            place.scripted = X::is_liar(schedule, node);
            let role = if place.scripted { "(liar)" } else { X::role(schedule, node) };
            place.name = [node.to_string().as_str(), role].join(" ").trim_end().to_owned();
        }
        let clients = X::CLIENTS.iter().map(ToString::to_string).collect();
        sim::Setup { latency_us, longer_us: longer_us.clone(), clients, ..setup }
    }

    fn host(&self, schedule: &Schedule<X>) -> Box<dyn Host<X>> {
        (self.nodes)(X::configs(schedule))
    }

    fn script(&self, schedule: &Schedule<X>, world: &mut World<X>) -> History<X> {
        // `played` adds the entries that the exercise implies. No request is left to a player, hence the empty range,
        // and the 999 µs let the last millisecond run to its end.
        let schedule = &*X::with_implied_entries(schedule);
        let mut recorder = Recorder::begin(schedule, 0..0, world);
        recorder.run_until_us(schedule, schedule.setup.end_ms.saturating_mul(1_000).saturating_add(999), true, world);
        recorder.finish(world)
    }

    fn crash(&self, promise: &str, schedule: &Schedule<X>, point: CrashPoint) -> Option<Entry<X::Ask>> {
        let crashes = || schedule.entries.iter().map(|entry| entry.crashes(schedule.setup.nodes)).sum::<u64>();
        // `DURABLE` names the promises that hold under any further crashes. Those of all nodes are counted together,
        // because the contract's limit may be one for the whole run.
        let is_allowed = X::DURABLE.contains(&promise) && point.node.index() < schedule.setup.nodes;
        (is_allowed && crashes() < X::most_crashes(&schedule.setup, point.node)).then(|| Entry::Fault(point.into()))
    }

    fn lowered(&self, schedule: &Schedule<X>, number: Lowered) -> Option<Schedule<X>> {
        super::lowering::lowered::<X>(schedule.clone(), number)
    }

    fn place_of(&self, entry: &Entry<X::Ask>, trace: &Trace) -> Option<(u64, sim::Lane)> {
        super::steps::first_request(entry, trace).map(|(at_ms, node)| (at_ms, node.into()))
    }

    fn start_ms(&self, entry: &Entry<X::Ask>) -> Option<u64> {
        super::lowering::start_ms(entry)
    }

    fn resolved(&self, entry: &Entry<X::Ask>, trace: &Trace) -> Option<Resolved> {
        super::steps::resolved(entry, trace, X::reworded)
    }

    fn implied_faults(&self, entries: &[Entry<X::Ask>], trace: &Trace) -> Vec<(u64, String)> {
        [super::steps::implied_faults(entries, trace), super::steps::postponed_requests(entries, trace, X::reworded)]
            .concat()
    }

    fn late_copy_prefix(&self) -> Option<&'static str> {
        X::LATE_COPY_PREFIX
    }

    fn explain_stop(&self, history: &History<X>, violation: Violation) -> Violation {
        X::explain_stop(history, violation)
    }

    fn with_faults_over(&self, schedule: &Schedule<X>, at_ms: u64) -> Option<Schedule<X>> {
        super::lowering::with_faults_over::<X>(schedule, at_ms)
    }

    fn digest(&self, schedule: &Schedule<X>) -> u32 {
        super::data::digest::<X>(schedule)
    }

    fn scenarios(&self) -> Scenarios<X> {
        X::SCENARIOS()
    }

    fn replace_odd_values(&self, entries: Vec<&mut Entry<X::Ask>>) {
        let asks = entries.into_iter().filter_map(|entry| match entry {
            Entry::Ask { ask, .. } | Entry::Aimed(Aimed { act: Act::Ask { ask, .. }, .. }) => Some(ask),
            Entry::Aimed(_) | Entry::Fault(_) => None,
        });
        X::replace_odd_values(asks.collect());
    }
}

/// The totals of one link so far.
#[derive(Clone, Copy, Default)]
struct Traffic {
    messages: u32,
    bytes: u64,
}

/// Records a run while it lasts.
pub(crate) struct Recorder<X: Workload> {
    history: History<X>,
    /// For each node, the index of the fact that holds its current view; `None` if it has produced an output or crashed
    /// since.
    view_facts: Vec<Option<usize>>,
    /// For each request that the world was given, the index of its fact. Meaningless once the request was refused.
    request_facts: Vec<usize>,
    last_request_ms: Option<u64>,
    /// The indices of the entries that have made their first request, if the run is told.
    begun: BTreeSet<u64>,
    /// The indices of the steps that wait.
    waiting: Vec<u64>,
    /// How many messages had arrived anywhere when the last handler ended.
    delivered: u64,
    /// How many messages each node has sent to each other node, and how many bytes; a row for each sender.
    sent: Vec<Traffic>,
    /// The sum of all counts in `sent`.
    sent_in_all: u64,
}

impl<X: Workload> Recorder<X> {
    /// Injects a schedule into a world, except for the entries at these indices, which a player will
    /// [ask for](Recorder::request).
    pub fn begin(schedule: &Schedule<X>, player_requests: Range<usize>, world: &mut World<X>) -> Self {
        if X::weighs_messages(&schedule.setup) {
            world.measure_message_sizes();
        }
        if X::has_ordered_links(&schedule.setup) {
            world.order_links();
        }
        let mut faults = Vec::new();
        for (index, entry) in (0..).zip(&schedule.entries) {
            match entry {
                _ if player_requests.contains(&(index as usize)) => {}
                // The workload decides on a request from the history up to its time. So only a wake-up is scheduled
                // here, with the index of the entry.
                Entry::Ask { at_ms, .. } => world.wake_at_ms(*at_ms, index),
                // An aimed entry names its node by a role, such as the leader, which is looked up when it is due.
                Entry::Aimed(Aimed { at_ms, act: Act::Ask { times, every_ms, .. }, .. }) => {
                    (0..*times).for_each(|time| world.wake_at_ms(at_ms + time * every_ms, index));
                }
                Entry::Aimed(Aimed { at_ms, .. }) => world.wake_at_ms(*at_ms, index),
                Entry::Fault(fault) => faults.push(fault.clone()),
            }
        }
        faults.iter().for_each(|fault| world.inject_from(Source::Entry, fault.clone()));
        // A request at the moment of healing comes after the last fault.
        world.heal_at_ms(schedule.setup.heal_ms);
        let history = History { faults, is_told: !world.is_quiet(), ..History::new(schedule.setup.clone()) };
        world.allow_messages(X::message_budget(&history).unwrap_or(0));
        let view_facts = vec![None; schedule.setup.nodes];
        let sent = vec![Traffic::default(); view_facts.len() * view_facts.len()];
        Recorder {
            history,
            view_facts,
            request_facts: Vec::new(),
            last_request_ms: None,
            begun: BTreeSet::new(),
            waiting: Vec::new(),
            delivered: 0,
            sent,
            sent_in_all: 0,
        }
    }

    /// Records what happens up to that time. With `may_end`, the run of a check ends sooner if it is over or has too
    /// many messages.
    pub fn run_until_us(&mut self, schedule: &Schedule<X>, until_us: u64, may_end: bool, world: &mut World<X>) {
        self.run_until(schedule, until_us, may_end, world, |_| false);
    }

    /// As [`run_until_us`](Recorder::run_until_us), but only until `is_done` says so after a handler or a crash.
    pub fn run_until(
        &mut self,
        schedule: &Schedule<X>,
        until_us: u64,
        may_end: bool,
        world: &mut World<X>,
        mut is_done: impl FnMut(&World<X>) -> bool,
    ) {
        let mut is_over = false;
        let max_messages = X::max_messages(&schedule.setup);
        while let Some(happening) = world.next_by_us(until_us) {
            self.history.faults.extend(world.take_triggered());
            let node = happening.node;
            let event = happening.event;
            let is_inside_handler = matches!(happening.what, What::Output(_));
            match happening.what {
                What::Woken(index) => self.step(index, schedule, event, world),
                What::Refused(number) => self.remove_refused(number),
                What::Output(answer) => {
                    self.record_fact(node, event, Fact::Output(answer), world);
                    if X::WEIGHS_DISKS {
                        self.measure_disks(event, world);
                    }
                    is_over = may_end && X::is_over(&self.history);
                }
                What::Crashed => self.record_crash(node, event, world),
                What::Booted | What::Stepped => self.observe_view(node, event, world),
                What::Intercepted { from, message } => {
                    self.record_fact(node, event, Fact::Heard { from, message }, world);
                }
            }
            if !is_inside_handler {
                self.delivered = world.counts().delivered;
            }
            // Lies are the scripted messages of Byzantine nodes, so they don't count against the learner's code.
            let sent = world.counts().sent - self.history.lies.len() as u64;
            if sent > self.sent_in_all {
                self.count_sends(node, world);
            }
            if sent / BUDGET_EVERY > self.sent_in_all / BUDGET_EVERY {
                self.history.now_ms = world.now_ms();
                // Only code that stays within the contract's budget gets more room than the simulator's own limits.
                world.allow_messages(X::message_budget(&self.history).filter(|budget| sent <= *budget).unwrap_or(0));
            }
            self.sent_in_all = sent;
            let is_over_message_limit = may_end && sent > max_messages;
            if is_over_message_limit {
                // A flood must fail even a promise that does not count messages.
                world.allow_messages(0);
            }
            if is_over || is_over_message_limit {
                self.history.run.end_ms = world.now_ms();
                break;
            }
            if !is_inside_handler && is_done(world) {
                break;
            }
        }
    }

    /// Makes the request at this index now, or as soon as its client would. A request that
    /// [`has_implied_entries`](Workload::with_implied_entries) may take effect through those implied entries alone.
    pub fn request(
        &mut self,
        index: usize,
        schedule: &Schedule<X>,
        has_implied_entries: bool,
        world: &mut World<X>,
    ) -> Result<(), String> {
        let entry @ Entry::Ask { node, ask, .. } = &schedule.entries[index] else { unreachable!("it is a request") };
        self.history.now_ms = world.now_ms();
        let words = match X::step(ask, *node, &self.history) {
            Step::Skip if !has_implied_entries => return Err("no client would ask for that now".to_owned()),
            Step::Skip => Some(super::steps::without_time(entry, X::reworded)),
            Step::Ask(_) | Step::Lie(_) => None,
            Step::At(at_ms, _) | Step::Repeat { at_ms, .. } if at_ms <= world.now_ms() => None,
            Step::At(..) | Step::Repeat { .. } | Step::Wait => {
                Some(format!("when its client is ready: {}", super::steps::without_time(entry, X::reworded)))
            }
        };
        if let Some(words) = words {
            world.note(*node, Tone::Plain, words);
        }
        self.ask(index as u64, (*node, ask), EventId(world.events()), world);
        Ok(())
    }

    /// Hands a request to a node now.
    pub fn input(&mut self, node: NodeId, request: X::Input, event: EventId, world: &mut World<X>) {
        let last_ms = self.last_request_ms.replace(world.now_ms());
        let for_ms = last_ms.map_or(0, |last_ms| world.now_ms() - last_ms);
        if for_ms >= MIN_REST_MS {
            let disk_bytes = world.nodes().map(|node| world.disk(node).size_bytes()).collect();
            self.history.rests.push(Rest { requests: self.request_facts.len(), for_ms, disk_bytes });
        }
        self.request_facts.push(self.history.facts.len());
        self.record_fact(node, event, Fact::Request(request.clone()), world);
        let client = X::client(&request);
        world.input_at_ms(world.now_ms(), node, request, client);
    }

    /// The history so far.
    pub fn history(&self) -> &History<X> {
        &self.history
    }

    /// Everything that was seen.
    pub fn finish(mut self, world: &World<X>) -> History<X> {
        // When a request was made, its event was taken to be the next one. But others may have come first.
        for (number, event) in world.request_events() {
            self.history.facts[self.request_facts[*number]].event = *event;
        }
        self.history.up = world.nodes().map(|node| world.is_up(node)).collect();
        let disk = |node| (world.disk(node).record_count(), world.disk(node).size_bytes());
        self.history.disks = world.nodes().map(disk).collect();
        let written = world.nodes().map(|node| world.written(node));
        (self.history.written, self.history.names) =
            written.map(|disk| (disk.size_bytes(), disk.names_bytes())).unzip();
        self.history
    }

    /// Carries out the entry with this index, whose time has come.
    fn step(&mut self, index: u64, schedule: &Schedule<X>, event: EventId, world: &mut World<X>) {
        let aimed @ Aimed { at_ms, who, act } = match &schedule.entries[index as usize] {
            entry @ Entry::Ask { node, ask, .. } => {
                let requests = self.request_facts.len();
                self.ask(index, (*node, ask), event, world);
                if self.history.is_told && self.request_facts.len() > requests && self.begun.insert(index) {
                    world.record_aimed_request(entry.source_of_requests(), *node);
                }
                return;
            }
            Entry::Aimed(aimed) => aimed,
            Entry::Fault(_) => unreachable!("faults wake nobody"),
        };
        let now_ms = world.now_ms();
        let heal_ms = self.history.run.heal_ms;
        // Skip an entry that had to wait for a leader until all faults were over.
        if *at_ms < heal_ms && now_ms >= heal_ms {
            return;
        }
        let nodes = self.resolve_targets(*who, world);
        match act {
            _ if nodes.is_empty() => self.waiting.push(index),
            Act::Ask { ask, .. } => {
                for node in nodes {
                    let next = self.request_facts.len();
                    self.ask(index, (node, ask), event, world);
                    // The workload may have put the request off, or have sent it to another node.
                    let asked = self.request_facts.get(next).map(|fact| self.history.facts[*fact].node);
                    if self.history.is_told && asked == Some(node) {
                        world.record_aimed_request(aimed.source_of_requests(), node);
                    }
                }
            }
            Act::Lose { loss, for_ms } => {
                let others: Vec<NodeId> = world.nodes().filter(|node| !nodes.contains(node)).collect();
                let faults = loss.faults(&nodes, &others, Span::new(now_ms, now_ms + for_ms));
                let source = source_of(*at_ms, *who, *loss, *for_ms);
                faults.iter().for_each(|fault| world.inject_from(source, fault.clone()));
                self.history.faults.extend(faults);
            }
        }
    }

    fn resolve_targets(&self, who: Who, world: &World<X>) -> Vec<NodeId> {
        match who {
            Who::Leader => X::leader(&self.history).into_iter().collect(),
            Who::Follower => {
                let leader = X::leader(&self.history);
                world.nodes().find(|node| world.is_up(*node) && Some(*node) != leader).into_iter().collect()
            }
            Who::Node(node) => vec![node],
            Who::Anybody(seed) => {
                let requests = self.history.requests().count() as u64;
                let mut random = Random::seed_from_u64(seed ^ requests);
                vec![NodeId::new(random.random_range(0..self.history.run.nodes))]
            }
            Who::Everybody => world.nodes().collect(),
        }
    }

    /// Lets the workload decide what becomes of a request that is due, and does that.
    fn ask(&mut self, index: u64, (node, ask): (NodeId, &X::Ask), event: EventId, world: &mut World<X>) {
        self.history.now_ms = world.now_ms();
        let (node, request, again) = match X::step(ask, node, &self.history) {
            Step::At(at_ms, _) | Step::Repeat { at_ms, .. } if at_ms > world.now_ms() => {
                return world.wake_at_ms(at_ms, index);
            }
            Step::Ask(request) | Step::At(_, request) => (node, request, false),
            Step::Repeat { node, request, .. } => (node, request, true),
            Step::Lie(lies) => {
                lies.iter().for_each(|(liar, to, words)| world.send_as(*liar, *to, words.clone()));
                return self.history.lies.extend(lies);
            }
            Step::Wait => return self.waiting.push(index),
            Step::Skip => return,
        };
        self.input(node, request, event, world);
        if again {
            // If the node is down, wait a little: some node may be up by then.
            let wait_ms = if world.is_up(node) { 0 } else { WAIT_MS };
            world.wake_at_ms(world.now_ms() + wait_ms, index);
        }
    }

    fn count_sends(&mut self, from: NodeId, world: &World<X>) {
        let nodes = self.view_facts.len();
        let row = &mut self.sent[from.index() * nodes..][..nodes];
        for (to, before) in world.nodes().zip(row) {
            let sent = Traffic { messages: world.sent(from, to), bytes: world.sent_bytes(from, to) };
            if sent.messages > before.messages && to != from {
                let count = u64::from(sent.messages - before.messages);
                let bytes = sent.bytes - before.bytes;
                self.history.sends.push(Sends { at_us: world.now_us(), from, to, count, bytes });
            }
            *before = sent;
        }
    }

    fn measure_disks(&mut self, event: EventId, world: &World<X>) {
        let weights = world.nodes().map(|node| (world.disk(node).size_bytes(), event, node));
        self.history.fullest = self.history.fullest.max(weights.max());
    }

    /// Removes the request with this number, which reached a node that is down. It need not be the node's latest:
    /// requests wait for a node that is slow or paused.
    fn remove_refused(&mut self, number: usize) {
        let index = self.request_facts[number];
        self.request_facts[number + 1..].iter_mut().for_each(|later| *later = later.saturating_sub(1));
        self.history.facts.remove(index);
        // The cached summary of the facts may include the removed one, so it has to be computed again.
        self.history.tally.take();
        self.view_facts.iter_mut().flatten().filter(|fact| **fact > index).for_each(|fact| *fact -= 1);
    }

    /// Records the view of a node after a handler, unless it is recorded already.
    fn observe_view(&mut self, node: NodeId, mut event: EventId, world: &mut World<X>) {
        // A node that is down right after its handler has crashed in the middle of it.
        let Some(view) = world.view(node) else { return self.record_fact(node, event, Fact::Interrupted, world) };
        let is_shown = |index: usize| matches!(&self.history.facts[index].fact, Fact::Shows(last) if *last == view);
        // Most nodes have no view.
        if size_of::<X::View>() == 0 {
            return;
        }
        if self.view_facts[node.index()].is_some_and(is_shown) {
            if X::RECORDS_EVERY_VIEW {
                // It is no news, so it wakes no step that waits.
                self.push_fact(node, event, Fact::Shows(view), world);
            }
            return;
        }
        if self.history.is_told {
            let before = self.history.view(node, self.history.facts.len());
            let is_crash = |it: &TimedFact<X>| it.node == node && matches!(it.fact, Fact::Crashed);
            let has_restarted = before.is_none() && self.history.facts.iter().any(is_crash);
            for (tone, words) in if has_restarted { X::news_after_restart(&view) } else { X::news(before, &view) } {
                event = world.note(node, tone, words);
            }
        }
        self.view_facts[node.index()] = Some(self.history.facts.len());
        self.record_fact(node, event, Fact::Shows(view), world);
    }

    fn record_crash(&mut self, node: NodeId, event: EventId, world: &mut World<X>) {
        if world.disk_losses().contains(&event) {
            self.history.disk_losses.push(event);
        }
        self.record_fact(node, event, Fact::Crashed, world);
    }

    fn record_fact(&mut self, node: NodeId, event: EventId, fact: Fact<X>, world: &mut World<X>) {
        if !matches!(fact, Fact::Request(_) | Fact::Shows(_)) {
            self.view_facts[node.index()] = None;
        }
        self.push_fact(node, event, fact, world);
        self.waiting.drain(..).for_each(|index| world.wake_at_ms(world.now_ms() + WAIT_MS, index));
    }

    fn push_fact(&mut self, node: NodeId, event: EventId, fact: Fact<X>, world: &World<X>) {
        let at_us = world.now_us();
        let clock_ms = world.clock_ms(node);
        let on_arrival = world.counts().delivered > self.delivered;
        self.history.facts.push(TimedFact { at_us, clock_ms, on_arrival, node, event, fact });
    }
}
