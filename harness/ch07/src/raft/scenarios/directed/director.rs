//! Executes the script of a directed Raft run. Each step (`Cue`) cuts links, crashes nodes or submits commands, and
//! runs the simulator until the nodes have reacted. The invariants are checked throughout, and any majority that is
//! left alone has to apply a new command.

use explore::{Verdict, Violation};
use harness::processes::{Fact, Monitor, Seen, contradicted_event};
use render::explain::list_in_words;
use report::play::Act;
use sim::{EventId, Fault, Happening, Lane, NodeId, Span, What, When, World};

use super::effects::{Effect, Effects};
use super::plots::{Cue, Faults, REPLICATION_MS};
use crate::raft::contract::{Command, ELECTION_MS, MAX_BUSY_MS, MAX_CRASHES, MAX_DELAY_MS, Output, Role};
use crate::raft::invariants::{Invariant, Invariants};
use crate::raft::names;
use crate::raft::world::{Consensus, View, max_messages};

/// Less than the contract allows. That leaves room for blank entries, and for the commands of [`Cue::AwaitProgress`].
const MAX_COMMANDS: u32 = 130;

/// After this long a majority counts as stuck. Schedules test the deadline itself: among so many elections, slow nodes
/// would miss it once by bad luck.
const STUCK_MS: u64 = 2 * ELECTION_MS;

/// How often a node is helped against rivals before its cue is given up.
const MAX_ELECTION_ATTEMPTS: usize = 4;
/// A little longer than the interval between heartbeats.
const HOLD_MS: u64 = 60;
/// A little longer than the highest latency.
const DELIVERY_MS: u64 = 11;

/// The properties that a run is checked for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Requirements {
    /// [`Invariant::OneVote`] comes last, if it is among them.
    pub invariants: &'static [Invariant],
    /// Whether a majority that is stuck fails the run.
    pub progress: bool,
}

/// Plays the cues one after another, until a promise is broken or time is up.
pub fn direct(
    cues: &[Cue],
    faults: Faults,
    requirements: Requirements,
    effects: &Effects,
    world: &mut World<Consensus>,
) -> Verdict {
    world.allow_messages(max_messages(MAX_BUSY_MS));
    let nodes = world.nodes().count();
    let is_interrupted = cues.iter().any(|cue| matches!(cue, Cue::CrashOnSync(..)));
    // `OneVote` is not checked if a crash may interrupt a handler. `Invariant::all` says why.
    let invariants = requirements
        .invariants
        .strip_suffix(&[Invariant::OneVote])
        .filter(|_| is_interrupted)
        .unwrap_or(requirements.invariants);
    let invariants = Invariants::of(invariants, nodes);
    let mut director = Director {
        world,
        faults,
        effects,
        victim: None,
        invariants: invariants.clone(),
        facts: Vec::new(),
        needs_progress: requirements.progress,
        verdict: Ok(()),
        views: vec![View::UNBORN; nodes],
        applied: vec![None; nodes],
        crashes: vec![0; nodes],
        commands_sent: 0,
        stable_from_ms: 0,
    };
    director.run_for(0);
    for cue in cues {
        if director.is_running() {
            director.execute(cue);
        }
    }
    // Only the violation for a stuck majority has a remark. It already cites its events.
    director.verdict.map_err(|it| if it.remark.is_none() { explained(it, &invariants, &director.facts) } else { it })
}

/// An observation of a node, kept for the report.
struct Recorded {
    at_us: u64,
    node: NodeId,
    event: EventId,
    fact: Fact<Consensus>,
}

/// The violation of an invariant, with the output that it is about and the earlier event that it contradicts.
fn explained(violation: Violation, invariants: &Invariants, facts: &[Recorded]) -> Violation {
    let history: Vec<_> = facts
        .iter()
        .map(|Recorded { at_us, node, event, fact }| Seen { at_us: *at_us, node: *node, event: *event, fact })
        .collect();
    let contradicted = contradicted_event(&violation, invariants, &history);
    contradicted.into_iter().fold(Invariants::explain(violation, &history), Violation::because)
}

/// The state of a run whose cues are being executed.
struct Director<'a> {
    world: &'a mut World<Consensus>,
    faults: Faults,
    effects: &'a Effects,
    /// The node that a cue is crashing at this moment. Any other crash is one on a sync.
    victim: Option<NodeId>,
    invariants: Invariants,
    /// The facts so far, if the run will be reported.
    facts: Vec<Recorded>,
    needs_progress: bool,
    verdict: Verdict,
    /// For each node: how it was last seen, the last command that it applied, and how many crashes it was dealt.
    views: Vec<View>,
    applied: Vec<Option<Command>>,
    crashes: Vec<u64>,
    /// How many commands were asked for.
    commands_sent: u32,
    /// When the last fault ends.
    stable_from_ms: u64,
}

fn number(node: NodeId) -> u16 {
    node.index() as u16
}

/// The cues.
impl Director<'_> {
    fn execute(&mut self, cue: &Cue) {
        let now_ms = self.world.now_ms();
        match *cue {
            Cue::RunForElection(node, ref voters) => {
                let term = self.view(node).term;
                if self.help_in_election(node, voters, |view| view.term > term && view.vote == Some(node)) {
                    self.record(Effect::Runs { node, term: self.view(node).term });
                }
            }
            Cue::Elect(node, ref voters) => {
                if self.help_in_election(node, voters, |view| view.role == Role::Leader) {
                    self.record(Effect::Leads { node, term: self.view(node).term });
                }
            }
            Cue::Reach(node, ref others) => self.connect(&[node], others),
            Cue::Ask(node, count) => self.ask_for(node, count),
            Cue::AskUntilLevel(node, other) => {
                self.ask_for(node, self.view(other).log.last().saturating_sub(self.view(node).log.last()));
            }
            Cue::AwaitReplication(node, other) => {
                if self.wait(REPLICATION_MS, |it| it.view(node).log == it.view(other).log) {
                    self.record(Effect::SameLog { node: other, leader: node });
                }
            }
            Cue::HoldTo(node) => {
                self.hold("to", node, |act| matches!(act, Act::Hold { to, .. } if *to == number(node)))
            }
            Cue::HoldFrom(node) => {
                self.hold("from", node, |act| matches!(act, Act::Hold { from, .. } if *from == number(node)))
            }
            Cue::Release => self.release(),
            Cue::Crash(node) => self.crash(node),
            Cue::Restart(node) => {
                self.crash(node);
                self.boot(&[node]);
            }
            Cue::CrashOnSync(node, keep) => {
                if self.may_crash(node) {
                    self.world.inject(Fault::Crash { node, when: When::Halfway(now_ms), back_after_ms: Some(5), keep });
                }
            }
            Cue::DuplicateAndReorder => {
                let span = Span::new(now_ms + 1, now_ms + 200);
                let up_to_ms = 60;
                self.world.inject(Fault::Jittery { up_to_ms, span });
                self.world.inject(Fault::Duplicating { percent: 50, span });
                self.stable_from_ms = span.until_ms + up_to_ms;
                self.effects.record(span.from_ms, Effect::DuplicatedAndReordered(span));
            }
            Cue::Rest(for_ms) => self.run_for(for_ms),
            Cue::AwaitProgress(ref group) => self.await_progress(group),
        }
    }

    /// Helps a node to get this far in an election, whatever the timeouts are. Returns whether it has got that far.
    fn help_in_election(&mut self, node: NodeId, voters: &[NodeId], goal: impl Fn(&View) -> bool) -> bool {
        self.connect(&[node], voters);
        let has_reached_goal = |it: &Self| goal(it.view(node)) && it.view(node).term >= it.latest_term(voters);
        match self.faults {
            Faults::Network => self.lose_messages_of_rivals(node, voters, has_reached_goal),
            Faults::NetworkAndCrashes | Faults::WithShortLogs => self.crash_rivals(node, voters, has_reached_goal),
        }
        has_reached_goal(self)
    }

    fn latest_term(&self, nodes: &[NodeId]) -> u64 {
        nodes.iter().map(|node| self.view(*node).term).max().unwrap_or(0)
    }

    /// Loses the node's votes for a voter, and the messages of a voter that leads. The requests of a candidate do arrive,
    /// so the node keeps up with its terms, and wins as soon as its own timeout is the first to end.
    fn lose_messages_of_rivals(&mut self, node: NodeId, voters: &[NodeId], has_reached_goal: impl Fn(&Self) -> bool) {
        let unwanted_link = |it: &Self, voter: NodeId| match it.view(voter).role {
            Role::Leader => Some((voter, node)),
            Role::Candidate if it.view(node).vote == Some(voter) => Some((node, voter)),
            Role::Candidate | Role::Follower => None,
        };
        let unwanted = |it: &Self| {
            let links = voters.iter().filter_map(|voter| unwanted_link(it, *voter));
            Vec::from_iter(links.map(|(from, to)| (from, to, it.world.sent(from, to))))
        };
        let until_ms = self.world.now_ms() + ELECTION_MS;
        while self.is_running() && self.world.now_ms() < until_ms && !has_reached_goal(self) {
            let links = unwanted(self);
            for &(sender, receiver, _) in &links {
                let messages = self.lose_in_flight(|from, to| (from, to) == (number(sender), number(receiver)));
                if messages > 0 {
                    self.record(Effect::Lost { sender, receiver, messages });
                }
            }
            self.wait(until_ms - self.world.now_ms(), |it| has_reached_goal(it) || unwanted(it) != links);
        }
    }

    /// Loses the messages that are in flight on these links, and returns their number.
    fn lose_in_flight(&mut self, is_selected: impl Fn(u16, u16) -> bool) -> u64 {
        let mut lost = 0;
        for act in self.world.possible_acts() {
            if let Act::Hold { from, to, nth } = act
                && is_selected(from, to)
            {
                lost += u64::from(self.act(&Act::Lose { from, to, nth }));
            }
        }
        lost
    }

    /// If a voter runs for election first, the voters are down until the node sends something.
    fn crash_rivals(&mut self, node: NodeId, voters: &[NodeId], has_reached_goal: impl Fn(&Self) -> bool) {
        for _ in 0..MAX_ELECTION_ATTEMPTS {
            let before = self.latest_term(voters);
            let is_rival =
                |view: &View| view.role == Role::Leader || view.role == Role::Candidate && view.term > before;
            let has_rival = |it: &Self| voters.iter().any(|voter| is_rival(it.view(*voter)));
            if !self.wait(ELECTION_MS, |it| has_reached_goal(it) || has_rival(it)) || has_reached_goal(self) {
                break;
            }
            voters.iter().for_each(|voter| self.crash(*voter));
            // The rival's request arrives and is answered first, so that the answer is not mistaken for the node's own
            // request for votes.
            self.run_for(DELIVERY_MS);
            let sent = self.world.sent(node, voters[0]);
            self.wait(ELECTION_MS, |it| it.world.sent(node, voters[0]) > sent);
            self.boot(voters);
        }
    }

    /// Leaves a majority alone, and asks each of its leaders for a command. Only a command that comes [`ELECTION_MS`]
    /// after the last fault has to be applied, so a leader is asked again then.
    fn await_progress(&mut self, group: &[NodeId]) {
        self.connect(group, group);
        self.stable_from_ms = self.stable_from_ms.max(self.world.now_ms());
        // Commands are numbered in order, so this one and all higher ones are new.
        let new = Some(Command(self.commands_sent));
        // The term of the last leader that was asked. Resetting it to 0 has the same leader asked again.
        let mut term = 0;
        let behind = |it: &Self| group.iter().copied().find(|node| it.applied[node.index()] < new);
        while let Some(node) = behind(self).filter(|_| self.is_running()) {
            let leads = move |view: &View| view.role == Role::Leader && view.term > term;
            let leader = |it: &Self| group.iter().copied().find(|node| leads(it.view(*node)));
            let now_ms = self.world.now_ms();
            let mut deadlines_ms = [ELECTION_MS, STUCK_MS].into_iter().map(|after_ms| self.stable_from_ms + after_ms);
            let Some(due_ms) = deadlines_ms.find(|due_ms| *due_ms > now_ms) else {
                if self.needs_progress {
                    self.verdict = Err(self.stuck(node, group));
                }
                return;
            };
            if let Some(leader) = leader(self) {
                term = self.view(leader).term;
                self.ask(leader);
            } else if !self.wait(due_ms - now_ms, |it| behind(it).is_none() || leader(it).is_some()) {
                term = 0;
            }
        }
        if behind(self).is_none() {
            self.record(Effect::Applied(group.to_vec()));
        }
    }

    fn stuck(&self, node: NodeId, group: &[NodeId]) -> Violation {
        let all = list_in_words(group);
        let stable_from_ms = self.stable_from_ms;
        let now_ms = self.world.now_ms();
        let describe = |node: &NodeId| {
            let View { role, term, log, .. } = self.view(*node);
            format!("{node}: {role} in term {term}, {}", log.summary())
        };
        let violation = Violation::of(
            names::PROGRESS,
            format!(
                "{node} had applied no new command by {now_ms} ms, although {all} could communicate from \
                 {stable_from_ms} ms on"
            ),
            format!("they elect a leader by {} ms, and all apply its commands", stable_from_ms + ELECTION_MS),
            group.iter().map(describe).collect::<Vec<_>>().join("; "),
        )
        .about([node].into_iter().chain(group.iter().copied()))
        .with_remark_at_us(self.world.now_us(), Lane::from(node), "has applied nothing new");
        let others = group.iter().filter(|other| **other != node);
        let last_facts = others.filter_map(|other| self.facts.iter().rfind(|recorded| recorded.node == *other));
        last_facts.map(|recorded| recorded.event).fold(violation, Violation::because)
    }

    /// Only the links between these two sets work, and their nodes are up. What is in flight elsewhere is lost.
    fn connect(&mut self, some: &[NodeId], others: &[NodeId]) {
        let has = |nodes: &[NodeId], node: u16| nodes.contains(&NodeId::new(node.into()));
        let works = |a, b| a == b || has(some, a) && has(others, b) || has(some, b) && has(others, a);
        let links = (0..self.views.len() as u16).flat_map(|b| (0..b).map(move |a| (a, b)));
        let mut has_changed = false;
        for (a, b) in links.clone() {
            has_changed |= self.act(&if works(a, b) { Act::Mend { a, b } } else { Act::Cut { a, b } });
        }
        let lost = self.lose_in_flight(|from, to| !works(from, to));
        if has_changed || lost > 0 {
            let partly = || Effect::Links { some: some.to_vec(), others: others.to_vec(), lost };
            self.record(if links.clone().all(|(a, b)| works(a, b)) { Effect::AllLinksWork } else { partly() });
        }
        self.boot(&[some, others].concat());
    }

    /// Holds these messages back for a little longer than a heartbeat. No message arrives in less than a millisecond,
    /// so looking once per millisecond catches them all.
    fn hold(&mut self, way: &'static str, node: NodeId, is_selected: impl Fn(&Act) -> bool) {
        let from_ms = self.world.now_ms();
        let mut messages = 0;
        for _ in 0..HOLD_MS {
            messages += self.act_all(|act| is_selected(act) && matches!(act, Act::Hold { from, to, .. } if from != to));
            self.run_for(1);
        }
        if messages > 0 {
            self.effects.record(from_ms, Effect::Held { way, node, messages });
        }
    }

    fn release(&mut self) {
        let messages = self.act_all(|act| matches!(act, Act::Release { .. }));
        if messages > 0 {
            self.record(Effect::Released { messages });
        }
    }

    fn ask_for(&mut self, node: NodeId, count: u64) {
        (0..count.min(MAX_COMMANDS.saturating_sub(self.commands_sent).into())).for_each(|_| self.ask(node));
        self.run_for(1);
    }

    fn ask(&mut self, node: NodeId) {
        self.world.input_at_ms(self.world.now_ms() + 1, node, Command(self.commands_sent), Some(0));
        self.commands_sent += 1;
        self.effects.record(self.world.now_ms() + 1, Effect::Asked { node, commands: 1 });
    }

    /// Counts one more crash of this node, and returns whether that is still within the contract's limit.
    fn may_crash(&mut self, node: NodeId) -> bool {
        self.crashes[node.index()] += 1;
        self.crashes[node.index()] <= MAX_CRASHES
    }

    fn crash(&mut self, node: NodeId) {
        if self.may_crash(node) {
            self.victim = Some(node);
            self.act(&Act::Crash { node: number(node) });
            self.victim = None;
        }
    }

    fn boot(&mut self, nodes: &[NodeId]) {
        for node in nodes {
            self.act(&Act::Restart { node: number(*node) });
        }
    }
}

/// Running the world, and watching it.
impl Director<'_> {
    fn view(&self, node: NodeId) -> &View {
        &self.views[node.index()]
    }

    fn is_running(&self) -> bool {
        self.verdict.is_ok() && self.world.stopped().is_none() && self.world.now_ms() < MAX_BUSY_MS
    }

    fn record(&self, effect: Effect) {
        self.effects.record(self.world.now_ms(), effect);
    }

    /// Does this, unless it would change nothing. Returns whether it was done.
    fn act(&mut self, act: &Act) -> bool {
        let is_done = self.is_running() && self.world.act(act, MAX_DELAY_MS * 1_000).is_ok();
        if is_done {
            self.run_for(0);
        }
        is_done
    }

    /// Returns how many acts were done.
    fn act_all(&mut self, is_selected: impl Fn(&Act) -> bool) -> u64 {
        self.world.possible_acts().into_iter().filter(is_selected).map(|act| u64::from(self.act(&act))).sum()
    }

    fn run_for(&mut self, for_ms: u64) {
        self.wait(for_ms, |_| false);
    }

    /// Runs up to the handler after which the condition holds. Returns whether there was one in time.
    fn wait(&mut self, max_ms: u64, is_met: impl Fn(&Self) -> bool) -> bool {
        let until_us = (self.world.now_us() + max_ms * 1_000).min(MAX_BUSY_MS * 1_000);
        let mut is_inside_handler = false;
        while self.verdict.is_ok() {
            if !is_inside_handler && is_met(self) {
                return true;
            }
            let Some(happening) = self.world.next_by_us(until_us) else { break };
            is_inside_handler = matches!(happening.what, What::Output(_) | What::Crashed);
            self.verdict = self.observe(&happening);
        }
        false
    }

    fn record_crash_or_restart(&self, happening: &Happening<Consensus>) {
        let node = happening.node;
        match happening.what {
            What::Crashed if self.victim == Some(node) => self.record(Effect::Crash(vec![node])),
            What::Crashed => self.record(Effect::CrashOnSync(node)),
            // Every node has booted before the first cue.
            What::Booted if self.crashes[node.index()] > 0 => self.record(Effect::Restart(vec![node])),
            _ => {}
        }
    }

    fn observe(&mut self, happening: &Happening<Consensus>) -> Verdict {
        self.record_crash_or_restart(happening);
        let Happening { node, mut event, .. } = *happening;
        let fact: Fact<Consensus> = match happening.what {
            What::Output(output @ Output::Applied { command, .. }) => {
                self.applied[node.index()] = Some(command);
                Fact::Output(output)
            }
            What::Crashed => {
                self.stable_from_ms = self.stable_from_ms.max(happening.at_ms());
                self.views[node.index()].role = Role::Follower;
                Fact::Crashed
            }
            // A node has no view after a step if it crashed within that step.
            What::Booted | What::Stepped => self.world.view(node).map_or(Fact::Interrupted, Fact::Shows),
            _ => return Ok(()),
        };
        let verdict = self.invariants.see(node, &fact);
        if let Fact::Shows(view) = &fact {
            for (tone, words) in view.news(Some(self.view(node))) {
                event = self.world.note(node, tone, words);
            }
            self.views[node.index()].clone_from(view);
        }
        if !self.world.is_quiet() {
            self.facts.push(Recorded { at_us: self.world.now_us(), node, event, fact });
        }
        verdict.map_err(|violation| violation.at(event))
    }
}
