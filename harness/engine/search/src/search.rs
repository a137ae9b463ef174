//! The exhaustive search: all runs of a small cluster, ordered by fewest requests, then by fewest disruptions, then by
//! length.
//!
//! A run is a sequence of exchanges. The search takes a global state from the [`Frontier`], tries every exchange that
//! can begin there, and adds the global states that they lead to. States, messages and facts are interned, and appear
//! here as numbers.

mod rounds;
mod verdicts;

use std::collections::VecDeque;

use explore::Gap;
use sim::NodeId;
use sim::digest::Map;
use sim::invariant::assert_invariant;

use crate::cache::OutcomeCache;
use crate::coverage::{Coverage, Finished};
use crate::exchange::{Cause, Exchange};
use crate::frontier::{Expansion, Frontier, GlobalState, MAX_NODES, NO_MESSAGE, PackedMessage, Reached};
use crate::model::Model;
use crate::node_set::{all_nodes, contains, set_of};
use crate::settings::Settings;
use crate::small::{About, Bounds};
use crate::states::{Input, Outcome, StateTable};
use crate::suspects::ReplayBudget;

use verdicts::{Suspect, SuspectKind};

/// Progress is reported every this many global states.
const PROGRESS_EVERY: usize = 256;

/// An event of a recovery runs a handler, and takes about as long as this many steps whose outcome is cached.
const STEPS_PER_RECOVERY_EVENT: u64 = 40;

/// An exchange in progress.
#[derive(Clone, Copy)]
struct Branch {
    state: GlobalState,
    /// How many disruptions there were so far.
    disruptions: u8,
    /// How long the late message has been in flight.
    late_us: u64,
    /// The number of the global state in which the exchange began.
    before: u32,
    exchange: Exchange,
    /// The next message to arrive or be lost, as an index into [`Search::sent`].
    next: usize,
    /// How many handlers have run since the first.
    step: u8,
    /// The nodes at which something has happened in this exchange, a bit for each.
    active_nodes: u8,
}

/// A search in progress.
pub(crate) struct Search<'a> {
    cache: OutcomeCache<'a>,
    nodes: u8,
    /// At which nodes each request may be made.
    requests: Vec<u8>,
    /// The sender of each lie, and the lie's number among the messages.
    lies: Vec<(u8, u32)>,
    /// The nodes that run the learner's code, a bit for each: not liars, and not nodes that are permanently down.
    honest: u8,
    bounds: Bounds,
    settings: Settings,
    /// All messages of the current exchange, in order, each with the round in which it arrives. Where the exchange
    /// branches, each branch begins with the messages from before.
    sent: Vec<(u8, PackedMessage)>,
    /// The rule state after a fact; `None` if the fact breaks the promise.
    transitions: Map<(u32, u8, u32), Option<u32>>,
    frontier: Frontier,
    /// The pairs of node states that were together in a global state from which a fault-free phase was run. The rule
    /// state counts as the state of one extra node after the last.
    recovery_checked: Map<(u8, u32, u8, u32), ()>,
    /// The node states and the rule state of each global state from which that phase was run.
    recovered_from: Map<([u32; MAX_NODES], u32), ()>,
    /// The runs that seem to break the promise and have yet to be handed out, in the order in which they were found.
    suspects: VecDeque<Suspect>,
    replays: ReplayBudget<SuspectKind>,
    /// Whether a late message was dropped because of [`Bounds::max_delay_ms`].
    has_expired_message: bool,
    /// How many outcomes of handlers were applied to an exchange, plus how many exchanges have ended.
    steps: u64,
    max_work: u64,
}

impl Branch {
    fn new(before: u32, reached: &Reached, node: u8, cause: Cause) -> Self {
        let Reached { state, disruptions, late_us, .. } = *reached;
        let exchange = Exchange::new(node, cause, 1 << node);
        Branch { state, disruptions, late_us, before, exchange, next: 0, step: 0, active_nodes: 0 }
    }

    /// The event of a node receiving this message now. In an exchange that a timer or a late message begins, time has
    /// passed. So a node's first message in it is `after_silence`: its clock advances by [`Bounds::silence_ms`] before
    /// it arrives.
    fn input_for(&self, PackedMessage { from, to, message }: PackedMessage, bounds: Bounds) -> Input {
        let comes_late = matches!(self.exchange.cause, Cause::Timer(_) | Cause::Late);
        let after_silence = bounds.silence_ms() > 0 && comes_late && !contains(self.active_nodes, to);
        Input::Message { from, message, after_silence }
    }
}

impl<'a> Search<'a> {
    /// A search in which all nodes have just booted. It stops when its [work](Search::work) exceeds `max_work`.
    pub fn new(model: &'a mut dyn Model, bounds: Bounds, settings: Settings, max_work: u64) -> Self {
        let nodes = model.nodes();
        let requests = model.requests();
        let count = requests.len();
        let liars = model.liars();
        let honest = all_nodes(nodes) & !set_of(&liars) & !model.down();
        let mut states = StateTable::new(model, bounds);
        let lies = liars.into_iter().zip(0..).map(|(liar, which)| (liar, states.lie(which))).collect();
        assert!(usize::from(nodes) <= MAX_NODES, "a small cluster has at most {MAX_NODES} nodes");
        let is_uniform = requests.iter().all(|allowed_nodes| *allowed_nodes == all_nodes(nodes));
        assert!(
            !bounds.long_run_reductions() || is_uniform,
            "in a long search every request must be allowed at every node"
        );
        let mut search = Search {
            cache: OutcomeCache::new(states),
            nodes,
            requests,
            lies,
            honest,
            bounds,
            settings,
            sent: Vec::new(),
            transitions: Map::default(),
            frontier: Frontier::new(bounds, count),
            recovery_checked: Map::default(),
            recovered_from: Map::default(),
            suspects: VecDeque::new(),
            replays: ReplayBudget::new(),
            has_expired_message: false,
            steps: 0,
            max_work,
        };
        search.boot();
        search
    }

    /// The next run that seems to break the promise and is to be replayed; `None` if there is no other within the
    /// bounds. A further call means that this run was a false alarm.
    pub fn next(&mut self, on_progress: &mut dyn FnMut(u64)) -> Option<Vec<Exchange>> {
        loop {
            if let Some(path) = self.next_suspect() {
                return Some(path);
            }
            if self.exhausted_budget().is_some() {
                return None;
            }
            let (next, expansion) = self.frontier.next()?;
            let causes = match expansion {
                Expansion::Requests => self.request_causes(next),
                Expansion::Disruptions => self.disruption_causes(next),
                Expansion::Both => [self.request_causes(next), self.disruption_causes(next)].concat(),
            };
            if !matches!(expansion, Expansion::Requests) {
                self.check_recovery(next);
            }
            self.expand(next, causes);
            if (next as usize).is_multiple_of(PROGRESS_EVERY) {
                on_progress(self.state_count());
            }
        }
    }

    /// What was explored, once [`next`](Search::next) has returned `None`.
    pub fn coverage(&self) -> Coverage {
        let finished = self.frontier.finished();
        let suspects = self.replays.counts();
        let mut gaps = &self.cache.states.gaps | &suspects.gaps();
        gaps.extend(self.exhausted_budget().filter(|_| finished != Finished::All));
        gaps.extend(sim::digest::is_hash_hand_written().then_some(Gap::HandWrittenHash));
        gaps.extend((self.has_expired_message && self.frontier.has_merged_ages).then_some(Gap::LateMessageAge));
        let Search { nodes, bounds, .. } = *self;
        Coverage {
            nodes,
            requests: self.requests.len(),
            bounds,
            settings: self.settings,
            state_count: self.state_count(),
            work: self.work(),
            finished,
            suspects,
            gaps,
        }
    }

    /// How many global states have been reached.
    pub fn state_count(&self) -> u64 {
        self.frontier.len() as u64
    }

    /// The work so far, in steps. It is roughly proportional to the time taken, but is the same on every machine.
    pub fn work(&self) -> u64 {
        self.steps + STEPS_PER_RECOVERY_EVENT * self.cache.states.recovery_events
    }

    /// The budget that is used up, if one is.
    fn exhausted_budget(&self) -> Option<Gap> {
        let state_limit = (self.frontier.len() > self.bounds.max_states()).then_some(Gap::States);
        let call_limit = (self.cache.calls() > self.settings.max_handler_calls).then_some(Gap::HandlerCalls);
        state_limit.or(call_limit).or((self.work() > self.max_work).then_some(Gap::Work))
    }

    fn record_gap(&mut self, gap: Gap) {
        self.cache.states.gaps.insert(gap);
    }

    fn boot(&mut self) {
        let state =
            GlobalState { state_ids: [0; MAX_NODES], rule_state: 0, late: NO_MESSAGE, requests_made: 0, faults: 0 };
        // No exchange leads to the first global state. This one is a placeholder, which `Frontier::path` leaves out.
        let exchange = Exchange::new(0, Cause::Crash, 0);
        let nothing = Reached { state, disruptions: 0, late_us: 0, before: 0, exchange };
        let mut branch = Branch::new(0, &nothing, 0, Cause::Crash);
        let honest = self.honest;
        for node in (0..self.nodes).filter(|node| contains(honest, *node)) {
            let outcome = self.cache.boot(node);
            self.apply_outcome(&mut branch, node, outcome);
            if self.cache.at(outcome).is_fatal {
                // The node has no state, so there is no global state to explore.
                return;
            }
        }
        if !self.settings.has_no_gaps(self.bounds) || self.deliver_boot_messages(&mut branch) {
            self.add_state(&branch, exchange);
        }
    }

    /// Explores all exchanges that begin in this global state with one of these causes.
    fn expand(&mut self, before: u32, causes: Vec<(u8, Cause)>) {
        for (node, cause) in causes {
            if self.is_symmetric(before, node, 1 << node) {
                continue;
            }
            let mut branch = Branch::new(before, self.frontier.at(before), node, cause);
            let state_id = branch.state.state_ids[usize::from(node)];
            let input = match cause {
                Cause::Request(which) => {
                    branch.state.requests_made += 1;
                    let fact = self.cache.states.model.request_fact(which);
                    if !self.apply_fact(&mut branch, node, fact) {
                        self.record_violation(&branch, SuspectKind::Fact { node, input: None, fact });
                    }
                    Input::Request(which)
                }
                Cause::Timer(index) => {
                    branch.disruptions += 1;
                    Input::Timer(index)
                }
                Cause::Late => {
                    let late = std::mem::replace(&mut branch.state.late, NO_MESSAGE);
                    assert_invariant(
                        late != NO_MESSAGE && late.to == node,
                        "a late message arrives only where it was sent",
                    );
                    branch.input_for(late, self.bounds)
                }
                Cause::Lie(which) => {
                    self.count_fault(&mut branch);
                    let (from, message) = self.lies[usize::from(which)];
                    Input::Message { from, message, after_silence: false }
                }
                Cause::DiskLoss => {
                    self.count_fault(&mut branch);
                    Input::DiskLoss
                }
                Cause::Crash | Cause::Recovery => Input::Crash,
            };
            if cause != Cause::DiskLoss && self.may_crash(&branch, node) {
                for outcome in self.cache.crash_outcomes(node, state_id, input) {
                    let mut branch = branch;
                    self.count_fault(&mut branch);
                    branch.exchange.crash_point = Some(self.cache.crash_point(outcome));
                    self.sent.clear();
                    if self.apply_outcome(&mut branch, node, outcome) {
                        self.branch_on_groups(branch);
                    }
                }
            }
            if cause != Cause::Crash {
                let outcome = self.cache.step(node, state_id, input);
                self.sent.clear();
                if self.apply_outcome(&mut branch, node, outcome) {
                    self.branch_on_groups(branch);
                }
            }
        }
    }

    /// The next request, at every node where it may be made.
    fn request_causes(&self, number: u32) -> Vec<(u8, Cause)> {
        let GlobalState { rule_state, requests_made, .. } = self.frontier.at(number).state;
        let nodes = self.requests.get(usize::from(requests_made)).copied().unwrap_or(0);
        if nodes == 0 || !self.cache.states.model.may_ask(rule_state, requests_made) {
            return Vec::new();
        }
        (0..self.nodes)
            .filter(|node| contains(nodes, *node))
            .map(|node| (node, Cause::Request(requests_made)))
            .collect()
    }

    /// All causes other than requests that may begin an exchange.
    fn disruption_causes(&mut self, number: u32) -> Vec<(u8, Cause)> {
        let Reached { state, disruptions, .. } = self.frontier.at(number);
        let mut causes = Vec::new();
        if state.requests_made < self.bounds.fault_free_requests() {
            return causes;
        }
        causes.extend((state.late != NO_MESSAGE).then_some((state.late.to, Cause::Late)));
        // The timer costs one disruption. If the fault that the search is about has yet to happen, one more has to be
        // left for it, because no violation is reported without it.
        let may_fire_timer =
            disruptions + 1 + u8::from(!self.reports_violations(state)) <= self.bounds.max_disruptions();
        let crash = self.has_crashes() && self.may_add_fault(state, *disruptions);
        let disk_loss = self.bounds.about.has_lost_disks() && self.may_add_fault(state, *disruptions);
        let lies = self.bounds.about == About::Lies && self.may_add_fault(state, *disruptions);
        let honest = || (0..self.nodes).filter(|node| contains(self.honest, *node));
        let timers = |node: u8| self.cache.states.timers(node, state.state_ids[usize::from(node)]);
        // Firing a timer holds up all that are due before it, as if their nodes were paused. `max_pause_ms` is the
        // longest pause that is allowed.
        let first_us = honest().filter_map(|node| timers(node).next()).min().unwrap_or(0);
        let last_us = first_us.saturating_add(self.bounds.max_pause_ms().saturating_mul(1_000));
        let mut has_more_timers = false;
        for node in honest() {
            causes.extend((0..self.lies.len() as u8).filter(|_| lies).map(|which| (node, Cause::Lie(which))));
            if may_fire_timer {
                // Firing a later timer loses the messages of the earlier ones, which a reliable network must not do.
                let max_timers = if self.bounds.reliable_links() { 1 } else { usize::MAX };
                let running = timers(node).take_while(|due_us| *due_us <= last_us).take(max_timers).count();
                causes.extend((0..=u8::MAX).take(running).map(|index| (node, Cause::Timer(index))));
                has_more_timers |= running > usize::from(u8::MAX) + 1;
            }
            causes.extend((crash && self.is_crashable(node)).then_some((node, Cause::Crash)));
            causes.extend((disk_loss && self.is_crashable(node)).then_some((node, Cause::DiskLoss)));
        }
        if has_more_timers {
            self.record_gap(Gap::Choices);
        }
        causes
    }

    fn is_crashable(&self, node: u8) -> bool {
        contains(self.bounds.crashing_nodes(), node)
    }

    fn has_crashes(&self) -> bool {
        self.bounds.about == About::Crashes || self.bounds.about.is_anything()
    }

    /// Whether this search reports a violation that happens from here on. A search about crashes, late messages or lies
    /// reports only runs that have such a fault, so that its check does not fail for an unrelated bug.
    fn reports_violations(&self, state: &GlobalState) -> bool {
        state.faults > 0 || self.bounds.about == About::Partitions || self.bounds.about.is_anything()
    }

    /// Whether there may be another crash or lie.
    fn may_add_fault(&self, state: &GlobalState, disruptions: u8) -> bool {
        disruptions < self.bounds.max_disruptions() && state.faults < self.bounds.max_faults()
    }

    /// Whether this exchange is one of the fault-free exchanges at the start.
    fn is_warm_up(&self, branch: &Branch) -> bool {
        matches!(branch.exchange.cause, Cause::Request(which) if which < self.bounds.fault_free_requests())
    }

    /// Whether all messages of this exchange are delivered.
    fn delivers_everything(&self, branch: &Branch) -> bool {
        self.bounds.reliable_links() || self.is_warm_up(branch)
    }

    /// At most one node crashes in an exchange.
    fn may_crash(&self, branch: &Branch, node: u8) -> bool {
        self.has_crashes()
            && self.is_crashable(node)
            && branch.exchange.crash_point.is_none()
            && self.may_add_fault(&branch.state, branch.disruptions)
            && !self.is_warm_up(branch)
    }

    /// Counts a fault of the kind that the search is about.
    fn count_fault(&self, branch: &mut Branch) {
        branch.disruptions += 1;
        branch.state.faults += 1;
    }

    fn add_state(&mut self, branch: &Branch, exchange: Exchange) {
        self.steps += 1;
        let Branch { state, disruptions, late_us, before, .. } = *branch;
        let is_lie = matches!(exchange.cause, Cause::Lie(_));
        if is_lie && self.changes_nothing(branch)
            || self.bounds.long_run_reductions() && self.is_request_without_effect(branch)
        {
            return;
        }
        self.frontier.add(Reached { state, disruptions, late_us, before, exchange });
    }

    /// Whether the exchange has changed nothing but the count of faults. The first fault is exempt, because violations
    /// are reported only after it.
    fn changes_nothing(&self, branch: &Branch) -> bool {
        let before = self.frontier.at(branch.before).state;
        before.faults > 0 && GlobalState { faults: before.faults, ..branch.state } == before
    }

    /// Whether this is a request that has changed nothing. Then it may as well be made later.
    fn is_request_without_effect(&self, branch: &Branch) -> bool {
        let Some(Reached { state, .. }) = self.frontier.get(branch.before) else { return false };
        matches!(branch.exchange.cause, Cause::Request(_))
            && *state == GlobalState { requests_made: state.requests_made, ..branch.state }
    }

    /// Applies the outcome of a handler to the exchange. Returns false if the exchange ends there.
    fn apply_outcome(&mut self, branch: &mut Branch, node: u8, outcome: usize) -> bool {
        self.steps += 1;
        let Outcome { state_id, sent, passed_us, is_fatal, .. } = self.cache.at(outcome);
        if *is_fatal {
            self.record_violation(branch, SuspectKind::Fatal { node, input: self.cache.input(outcome) });
            return false;
        }
        branch.state.state_ids[usize::from(node)] = *state_id;
        branch.active_nodes |= 1 << node;
        branch.late_us = branch.late_us.saturating_add(*passed_us);
        if branch.late_us / 1_000 > self.bounds.max_delay_ms() {
            self.has_expired_message |= branch.state.late != NO_MESSAGE;
            branch.state.late = NO_MESSAGE;
        }
        let round = branch.exchange.rounds + 1;
        self.sent
            .extend(sent.iter().map(|(to, message)| (round, PackedMessage { from: node, to: *to, message: *message })));
        (0..self.cache.at(outcome).facts.len()).all(|index| {
            let fact = self.cache.at(outcome).facts[index];
            let is_kept = self.apply_fact(branch, node, fact);
            if !is_kept {
                self.record_violation(branch, SuspectKind::Fact { node, input: self.cache.input(outcome), fact });
            }
            is_kept
        })
    }

    /// Lets the rule read a fact. Returns false if that breaks the promise.
    fn apply_fact(&mut self, branch: &mut Branch, node: u8, fact: u32) -> bool {
        let model = &mut self.cache.states.model;
        let key = (branch.state.rule_state, node, fact);
        let transitions = self.transitions.entry(key);
        let transitions = transitions.or_insert_with(|| model.apply_fact(key.0, NodeId::new(node.into()), fact).ok());
        match *transitions {
            Some(rule_state) => branch.state.rule_state = rule_state,
            None => return false,
        }
        true
    }
}
