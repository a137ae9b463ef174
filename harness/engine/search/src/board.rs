//! The cluster on which the [adversary](crate::adversary) makes its moves. Every move can be taken back, because node
//! states are interned and a position holds only their numbers.
//!
//! In an *attempt*, one node, the leader, makes round trips to a majority until some node outputs a decision.
//!
//! The term *move* is defined in `search/src/lib.rs`.

use rand::RngExt;
use sim::{NodeId, Random, Seed};

use crate::cache::OutcomeCache;
use crate::frontier::MAX_NODES;
use crate::model::Model;
use crate::moves::{Act, Move};
use crate::node_set::contains;
use crate::small::Bounds;
use crate::states::{Input, StateTable};

/// No messages are delivered after this many moves of a run. That ends the run of nodes that never stop replying to
/// each other.
const MAX_MOVES: usize = 200;

/// A message that was sent.
#[derive(Clone, Copy)]
struct SentMessage {
    from: u8,
    message: u32,
    /// Whether it went to the leader of an attempt, from a node without an output so far. Only these are redelivered:
    /// they are likely to be votes, while a node that has decided may simply announce its decision.
    is_answer: bool,
    /// The number of moves up to the one that sent it.
    sent_after: usize,
    /// The number of moves up to its first arrival.
    arrived: Option<usize>,
}

/// The cluster between two moves, without its messages.
#[derive(Clone, Copy, Default)]
pub(crate) struct Position {
    pub state_ids: [u32; MAX_NODES],
    /// The state of the rule.
    rule_state: u32,
    /// The requests that were made, a bit for each.
    pub asked: u64,
    /// The nodes that were asked since their last crash, a bit for each.
    pub busy: u8,
    /// The nodes that have had an output, a bit for each.
    pub has_output: u8,
    /// The node that makes the latest attempt.
    pub leader: u8,
    /// For each node, the number of moves up to its latest write.
    pub wrote: [usize; MAX_NODES],
    /// Counts the halves of round trips. It is odd on the way back.
    pub hops: usize,
    /// For each node, how many moves came before its latest attempt.
    pub began: [usize; MAX_NODES],
}

/// Whether a node survives the handler of a move.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Handling {
    Completes,
    /// The node crashes at a random point between two effects, and restarts.
    Crashes,
}

/// Why an attempt ends early.
pub(crate) enum Stop {
    /// A node has an output. This is the number of that fact.
    Output(u32),
    /// The property is violated, or a node has panicked or was stopped.
    Broken,
}

pub(crate) struct Board<'a> {
    pub cache: OutcomeCache<'a>,
    /// The facts that are not outputs.
    crash_fact: u32,
    interruption_fact: u32,
    pub random: Random,
    pub now: Position,
    /// The moves of this run, each with the position before it.
    pub past: Vec<(Position, Move)>,
    /// The messages of this run, by receiver.
    messages: [Vec<SentMessage>; MAX_NODES],
}

impl<'a> Board<'a> {
    pub fn new(model: &'a mut dyn Model, bounds: Bounds) -> Self {
        let crash_fact = model.crash_fact();
        let interruption_fact = model.interruption_fact();
        let mut states = StateTable::new(model, bounds);
        // States that differ only in their number of boots count as equal, so a restart mostly leads to a cached state.
        states.counts_boots = false;
        let cache = OutcomeCache::new(states);
        let random = Seed::new(0).stream("adversary");
        Board {
            cache,
            crash_fact,
            interruption_fact,
            random,
            now: Position::default(),
            past: Vec::new(),
            messages: Default::default(),
        }
    }

    /// The first boot of a node.
    pub fn boot(&mut self, node: u8) -> Result<(), Stop> {
        let outcome = self.cache.boot(node);
        self.apply_outcome(node, outcome)
    }

    /// A round trip with the messages from move `since` on. `handling` applies to the first that `to` gets.
    pub fn round_trip(&mut self, from: u8, to: u8, since: usize, handling: Handling) -> Result<(), Stop> {
        let before = self.now.state_ids;
        // The way out has the next even number.
        self.now.hops = (self.now.hops | 1) + 1;
        self.deliver_new(from, to, since, handling)?;
        // A node that changes its state and does not reply may be one that sends only from a timer.
        if self.now.state_ids != before && self.first_undelivered(to, from, since).is_none() {
            self.make_move(to, Act::Wait { long: false }, Handling::Completes)?;
        }
        self.now.hops += 1;
        self.deliver_new(to, from, since, Handling::Completes)
    }

    /// The index in `to`'s inbox of the next message from `from`: the oldest that was sent from move `since` on, and
    /// that no delivered message has overtaken.
    pub fn first_undelivered(&self, from: u8, to: u8, since: usize) -> Option<usize> {
        let all = self.messages[usize::from(to)].iter().enumerate().rev();
        let link = all.take_while(|(_, sent)| sent.sent_after > since).filter(|(_, sent)| sent.from == from);
        link.take_while(|(_, sent)| sent.arrived.is_none()).last().map(|(index, _)| index)
    }

    /// The last move that has sent something on this link.
    pub fn last_send(&self, from: u8, to: u8) -> usize {
        self.messages[usize::from(to)]
            .iter()
            .rfind(|sent| sent.from == from)
            .map_or(0, |sent| sent.sent_after.saturating_sub(1))
    }

    /// Delivers what is new on a link. After each message, the rest is left for a later call with probability 1/3.
    pub fn deliver_new(&mut self, from: u8, to: u8, since: usize, mut handling: Handling) -> Result<(), Stop> {
        while let Some(index) = self.first_undelivered(from, to, since).filter(|_| self.past.len() < MAX_MOVES) {
            self.deliver(to, index, std::mem::replace(&mut handling, Handling::Completes))?;
            if self.one_in(3) {
                break;
            }
        }
        Ok(())
    }

    /// Most of the answers that these senders have ever sent to the node arrive, late or once more.
    pub fn redeliver_answers(&mut self, node: u8, senders: &[u8]) -> Result<(), Stop> {
        for index in 0..self.messages[usize::from(node)].len() {
            let SentMessage { from, is_answer, .. } = self.messages[usize::from(node)][index];
            if is_answer && senders.contains(&from) && self.past.len() < MAX_MOVES && !self.one_in(4) {
                self.deliver(node, index, Handling::Completes)?;
            }
        }
        Ok(())
    }

    fn deliver(&mut self, node: u8, index: usize, handling: Handling) -> Result<(), Stop> {
        let rest = &self.messages[usize::from(node)][index..];
        let from = rest[0].from;
        let newer = rest[1..].iter().filter(|sent| sent.from == from).count();
        self.make_move(node, Act::Deliver { from, newer: newer.try_into().unwrap_or(u8::MAX) }, handling)
    }

    /// Makes a move.
    pub fn make_move(&mut self, node: u8, act: Act, handling: Handling) -> Result<(), Stop> {
        let index = self.past.len();
        let state_id = self.now.state_ids[usize::from(node)];
        self.past.push((self.now, Move { node, act, crash_point: None }));
        let input = match act {
            Act::Request(which) => {
                self.now.asked |= 1 << which;
                self.now.busy |= 1 << node;
                let fact = self.cache.states.model.request_fact(which);
                self.apply_fact(node, fact)?;
                Input::Request(which)
            }
            Act::Deliver { from, newer } => {
                let mut link = self.messages[usize::from(node)].iter_mut().filter(|sent| sent.from == from);
                let sent = link.nth_back(newer.into()).expect("the message was sent");
                sent.arrived.get_or_insert(index + 1);
                // `after_silence` would advance the receiver's clock first, which only the exhaustive search does.
                Input::Message { from, message: sent.message, after_silence: false }
            }
            Act::Wait { long } => Input::Wait { long },
            Act::Crash => Input::Crash,
            Act::Rest { .. } | Act::Recovery => unreachable!("only walks have such moves"),
        };
        let crash_outcomes =
            if handling == Handling::Crashes { self.cache.crash_outcomes(node, state_id, input) } else { 0..0 };
        if crash_outcomes.is_empty() {
            let outcome = self.cache.step(node, state_id, input);
            return self.apply_outcome(node, outcome);
        }
        let outcome = self.random.random_range(crash_outcomes);
        self.past[index].1.crash_point = Some(self.cache.crash_point(outcome));
        self.now.busy &= !(1 << node);
        self.apply_outcome(node, outcome)
    }

    /// Applies the outcome of a handler.
    fn apply_outcome(&mut self, node: u8, index: usize) -> Result<(), Stop> {
        let outcome = self.cache.at(index);
        if outcome.is_fatal {
            return Err(Stop::Broken);
        }
        self.now.state_ids[usize::from(node)] = outcome.state_id;
        if outcome.wrote && !outcome.facts.contains(&self.crash_fact) {
            self.now.wrote[usize::from(node)] = self.past.len();
        }
        let is_unaware = !contains(self.now.has_output, node) && outcome.facts.is_empty();
        for &(to, message) in &outcome.sent {
            let is_answer = is_unaware && to == self.now.leader;
            self.messages[usize::from(to)].push(SentMessage {
                from: node,
                message,
                is_answer,
                sent_after: self.past.len(),
                arrived: None,
            });
        }
        let mut result = Ok(());
        for nth in 0..outcome.facts.len() {
            let fact = self.cache.at(index).facts[nth];
            self.apply_fact(node, fact)?;
            if fact != self.crash_fact && fact != self.interruption_fact {
                self.now.has_output |= 1 << node;
                result = Err(Stop::Output(fact));
            }
        }
        result
    }

    fn apply_fact(&mut self, node: u8, fact: u32) -> Result<(), Stop> {
        let rule_state = self.cache.states.model.apply_fact(self.now.rule_state, NodeId::new(node.into()), fact);
        self.now.rule_state = rule_state.map_err(|_| Stop::Broken)?;
        Ok(())
    }

    /// Takes back all moves but the first `moves`.
    pub fn rewind(&mut self, moves: usize) {
        let Some((before, _)) = self.past.get(moves) else { return };
        self.now = *before;
        self.past.truncate(moves);
        for inbox in &mut self.messages {
            inbox.retain_mut(|sent| {
                sent.arrived.take_if(|arrived| *arrived > moves);
                sent.sent_after <= moves
            });
        }
    }

    /// True with probability `1 / times`.
    pub fn one_in(&mut self, times: usize) -> bool {
        self.random.random_range(0..times) == 0
    }
}
