//! A run of the [adversary](crate::adversary) as a list of moves: their letters in a token, and their replay.

use sim::NodeId;
use sim::trace::Tone;

use crate::epoch::{Cut, behind, letter, number};
use crate::replay::{Letter, Over, Stage, lane};

/// From one move to the next, in microseconds. It is short, so that few timers become due by the way.
const MOVE_US: u64 = 1_000;

/// Something happens at one node. A message that no move delivers never arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Move {
    pub node: u8,
    pub act: Act,
    /// The crash that interrupts it, if there is one.
    pub cut: Option<Cut>,
}

/// What happens in a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Act {
    /// This request is made.
    Ask(u8),
    /// A message arrives, after which `newer` others were sent on its link. So earlier moves can be left out.
    Hear { from: u8, newer: u8 },
    /// Timers fire, see [`Node::wait`](crate::node::Node::wait).
    Wait { long: bool },
    /// Nothing but the crash.
    Crash,
}

impl Move {
    pub fn spelled(&self) -> String {
        let act = match self.act {
            Act::Ask(which) => format!("q{which}"),
            Act::Hear { from, newer: 0 } => format!("m{from}"),
            Act::Hear { from, newer } => format!("m{from}l{newer}"),
            Act::Wait { long } => (if long { "w" } else { "t" }).to_owned(),
            Act::Crash => "x".to_owned(),
        };
        let cut = self.cut.map(|Cut { after, keep, .. }| format!("a{after}k{keep}"));
        format!("{}{act}{}", self.node, cut.unwrap_or_default())
    }

    /// Decodes a move, if it is possible with this many nodes and requests.
    pub fn read(mut text: &str, nodes: usize, requests: usize) -> Option<Move> {
        let rest = &mut text;
        let node = number(rest).filter(|node| usize::from(*node) < nodes)?;
        let act = match letter(rest)? {
            'q' => Act::Ask(number(rest).filter(|which| usize::from(*which) < requests)?),
            'm' => Act::Hear { from: number(rest)?, newer: if rest.starts_with('l') { behind('l', rest)? } else { 0 } },
            't' => Act::Wait { long: false },
            'w' => Act::Wait { long: true },
            'x' => Act::Crash,
            _ => return None,
        };
        let mut cut = None;
        if !rest.is_empty() {
            cut = Some(Cut { step: 0, after: behind('a', rest)?, keep: behind('k', rest)? });
        }
        rest.is_empty().then_some(Move { node, act, cut })
    }
}

impl Stage<'_> {
    /// Boots the nodes and makes the moves, until the promise is broken or `longest_ms` are over.
    pub fn make(&mut self, moves: &[Move], longest_ms: u64) -> Result<(), Over> {
        (0..self.nodes.len() as u8).try_for_each(|node| self.boot(node))?;
        self.told
            .entries
            .push("messages are lost or delayed as the diagram shows, and timers may fire late".to_owned());
        for &Move { node, act, cut } in moves {
            self.now_us += MOVE_US;
            if self.now_us / 1_000 > longest_ms {
                break;
            }
            let place = self.told.entries.len();
            let went = self.act(node, act, cut);
            if let Some(entry) = self.told.entries.get_mut(place).filter(|_| cut.is_some() && act != Act::Crash) {
                *entry += "; it crashes during this step";
            }
            went?;
        }
        Ok(())
    }

    fn act(&mut self, node: u8, act: Act, cut: Option<Cut>) -> Result<(), Over> {
        let me = NodeId::new(node.into());
        match act {
            Act::Ask(which) => {
                self.told.entries.push(String::new());
                self.ask(node, which, cut, Some(self.told.entries.len() - 1))
            }
            Act::Hear { from, newer } => {
                let link = self.sent.iter().enumerate().filter(|(_, letter)| (letter.from, letter.to) == (from, node));
                // The message may not exist in a shorter run, or if the code has changed.
                let Some((place, &Letter { message, arrived, .. })) = link.rev().nth(newer.into()) else {
                    return Ok(());
                };
                let (words, from) = (self.words(|host| host.describe_message(message)), NodeId::new(from.into()));
                let again = if arrived { " once more" } else { "" };
                // Dozens of ordinary arrivals would hide the few that matter.
                if arrived || newer > 0 || cut.is_some() {
                    let old = if newer > 0 { "the earlier " } else { "" };
                    self.told.entries.push(format!("{me} gets {old}{words} from {from}{again}"));
                }
                self.deliver(place, cut)
            }
            Act::Wait { long } => {
                self.told.entries.push(format!("{me} waits for its timers"));
                self.step(node, cut, |local, host, trace| {
                    let mut last = None;
                    let effects = local.wait(host, me, long, &mut |host, timer, at_us| {
                        trace.begin_step(at_us, me);
                        last = Some((at_us, format!("timer {}", host.describe_timer(me, timer))));
                    });
                    if let Some((at_us, words)) = last {
                        trace.note(at_us, lane(node), Tone::Plain, words);
                    }
                    effects
                })
            }
            Act::Crash => {
                self.told.entries.push(format!("{me} crashes and restarts at once"));
                self.crash(node, cut)
            }
        }
    }
}
