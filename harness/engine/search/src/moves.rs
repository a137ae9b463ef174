//! A run of the [adversary](crate::adversary) or of a [random walk](crate::walk) as a list of moves. This file encodes
//! moves for a replay token, and replays them with a full trace.
//!
//! For example, `2m0l1` says that node 2 gets the last message but one that node 0 has sent to it.
//!
//! The term *move* is defined in `search/src/lib.rs`.

use sim::NodeId;

use crate::exchange::{CrashPoint, number_after, take_char, take_number};
use crate::node::Node;
use crate::replay::{Message, Replayer, RunEnded, lane};

/// From one move to the next, in microseconds. It is short, so that few timers become due between moves.
pub(crate) const MOVE_US: u64 = 1_000;

/// Something happens at one node. A message that no move delivers never arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Move {
    pub node: u8,
    pub act: Act,
    /// The crash that interrupts it, if there is one.
    pub crash_point: Option<CrashPoint>,
}

/// The event of a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Act {
    /// This request is made.
    Request(u8),
    /// A message arrives, after which `newer` others were sent on its link. Counting from the latest keeps the move's
    /// meaning when shrinking removes earlier moves.
    Deliver { from: u8, newer: u8 },
    /// Timers fire until the node sends or outputs something; see [`Node::wait`]. The adversary uses this.
    Wait { long: bool },
    /// Timers fire for a bounded time, until the node has any effect; see [`Node::rest`]. Random walks use this.
    Rest { all: bool },
    /// The whole cluster has a [fault-free phase](crate::recovery). Earlier messages stay where they are.
    Recovery,
    /// Nothing but the crash.
    Crash,
}

impl Move {
    pub fn encode(&self) -> String {
        let act = match self.act {
            Act::Request(which) => format!("q{which}"),
            Act::Deliver { from, newer: 0 } => format!("m{from}"),
            Act::Deliver { from, newer } => format!("m{from}l{newer}"),
            Act::Wait { long } => (if long { "w" } else { "t" }).to_owned(),
            Act::Rest { all } => (if all { "r" } else { "n" }).to_owned(),
            Act::Recovery => "c".to_owned(),
            Act::Crash => "x".to_owned(),
        };
        let crash_point = self.crash_point.map(|CrashPoint { after, keep, .. }| format!("a{after}k{keep}"));
        format!("{}{act}{}", self.node, crash_point.unwrap_or_default())
    }

    /// Decodes a move, if it is possible with this many nodes and requests.
    pub fn decode(mut text: &str, nodes: usize, requests: usize) -> Option<Move> {
        let rest = &mut text;
        let node = take_number(rest).filter(|node| usize::from(*node) < nodes)?;
        let act = match take_char(rest)? {
            'q' => Act::Request(take_number(rest).filter(|which| usize::from(*which) < requests)?),
            'm' => Act::Deliver {
                from: take_number(rest)?,
                newer: if rest.starts_with('l') { number_after('l', rest)? } else { 0 },
            },
            't' => Act::Wait { long: false },
            'w' => Act::Wait { long: true },
            'n' => Act::Rest { all: false },
            'r' => Act::Rest { all: true },
            'c' => Act::Recovery,
            'x' => Act::Crash,
            _ => return None,
        };
        let mut crash_point = None;
        if !rest.is_empty() {
            crash_point = Some(CrashPoint { step: 0, after: number_after('a', rest)?, keep: number_after('k', rest)? });
        }
        rest.is_empty().then_some(Move { node, act, crash_point })
    }
}

impl Replayer<'_> {
    /// Boots the nodes and makes the moves, until the promise is broken or `max_ms` are over.
    pub fn play_moves(&mut self, moves: &[Move], max_ms: u64) -> Result<(), RunEnded> {
        self.boot_all()?;
        for &next in moves {
            self.now_us += MOVE_US;
            if self.now_us / 1_000 > max_ms {
                break;
            }
            self.play_move(next)?;
        }
        Ok(())
    }

    /// Boots the nodes.
    pub fn boot_all(&mut self) -> Result<(), RunEnded> {
        (0..self.nodes.len() as u8).try_for_each(|node| self.boot(node))?;
        self.record
            .entries
            .push("messages are lost or delayed as the diagram shows, and timers may fire late".to_owned());
        Ok(())
    }

    /// The index of a message among all that were sent. It may not exist in a shorter run, or if the code has changed.
    pub fn find_message(&self, from: u8, to: u8, newer: u8) -> Option<usize> {
        let link = (0..self.sent.len()).filter(|index| (self.sent[*index].from, self.sent[*index].to) == (from, to));
        link.rev().nth(newer.into())
    }

    pub fn play_move(&mut self, Move { node, act, crash_point }: Move) -> Result<(), RunEnded> {
        let index = self.record.entries.len();
        let result = self.perform(node, act, crash_point);
        if let Some(entry) = self.record.entries.get_mut(index).filter(|_| crash_point.is_some() && act != Act::Crash) {
            *entry += "; it crashes during this step";
        }
        result
    }

    fn perform(&mut self, node: u8, act: Act, crash_point: Option<CrashPoint>) -> Result<(), RunEnded> {
        let me = NodeId::new(node.into());
        match act {
            Act::Request(which) => {
                self.record.entries.push(String::new());
                self.send_request(node, which, crash_point, Some(self.record.entries.len() - 1))
            }
            Act::Deliver { from, newer } => {
                let Some(index) = self.find_message(from, node, newer) else { return Ok(()) };
                let Message { handle: message, arrived, .. } = self.sent[index];
                let text = self.describe(|host| host.describe_message(message));
                let from = NodeId::new(from.into());
                let again = if arrived { " once more" } else { "" };
                // Dozens of ordinary arrivals would hide the few that matter.
                if arrived || newer > 0 || crash_point.is_some() {
                    let old = if newer > 0 { "the earlier " } else { "" };
                    self.record.entries.push(format!("{me} gets {old}{text} from {from}{again}"));
                }
                self.deliver(index, crash_point)
            }
            Act::Recovery => {
                // As in the walk, earlier messages are kept out of the phase, and its own are forgotten after it. So
                // `newer` in later moves counts the same messages in both.
                let held = std::mem::take(&mut self.sent);
                let index = self.record.entries.len();
                let result = self.settle();
                if let (Some(entry), Some(phase)) = (self.record.entries.get_mut(index), self.model.recovery()) {
                    *entry = format!("{} s pass without faults", phase.within_us / 1_000_000);
                }
                self.sent = held;
                result
            }
            Act::Wait { long } | Act::Rest { all: long } => {
                let wait = if matches!(act, Act::Wait { .. }) { Node::wait } else { Node::rest };
                self.record.entries.push(format!("{me} waits for its timers"));
                self.step(node, crash_point, |local, host, trace| {
                    let mut last = None;
                    let effects = wait(local, host, me, long, &mut |host, timer, at_us| {
                        trace.begin_step(at_us, me);
                        last = Some((at_us, host.describe_timer(me, timer), host.is_log_upkeep(me, timer)));
                    });
                    if let Some((at_us, text, is_upkeep)) = last {
                        let event = trace.timer_fired(at_us, lane(node), &text);
                        trace.mark_timer(event, || is_upkeep);
                    }
                    effects
                })
            }
            Act::Crash => {
                self.record.entries.push(format!("{me} crashes and restarts at once"));
                self.crash(node, crash_point)
            }
        }
    }
}
