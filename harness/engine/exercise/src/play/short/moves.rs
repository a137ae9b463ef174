//! A short run as the moves of a play, for `play` and for a printed test.
//!
//! All moves are made in the first millisecond, in which no message arrives by itself. A message arrives by being held
//! and released, and a timer is fired early. So moves can't express a crash within a handler, a torn write, a duplicate,
//! or a timer where the contract allows no early ones.

use report::play::{Act, Move};
use sim::calls::{Call, Cause};
use sim::disk::Keep;
use sim::{Kind, Lane, MessageId, Trace};
use tell::short_run::script::Breach;

use crate::play::Start;

/// The time from one call to the next, in microseconds.
const STEP_US: u64 = 10;

/// The moves that make the calls of a run after its first boots, if there are such moves. Whether they have the same
/// effect has to be tried.
pub(crate) fn of(breach: &Breach, first_boots: usize, start: &dyn Start) -> Option<Vec<Move>> {
    let mut moves: Vec<Move> = Vec::new();
    for (step, (call, first_event)) in (1..).zip(breach.calls.iter().zip(&breach.starts).skip(first_boots)) {
        let Call { node, cause, interruption: None, .. } = call else { return None };
        let events = &breach.trace.events[first_event.0 as usize..];
        let number = node.index() as u16;
        let acts = match cause {
            Cause::Boot(_) => vec![Act::Restart { node: number }],
            Cause::Crash(Keep::DiskLost) => vec![Act::LoseDisk { node: number }],
            Cause::Crash(_) => vec![Act::Crash { node: number }],
            Cause::Request(bytes) => vec![Act::Ask { node: number, item: start.item_like(&moves, *node, bytes)? }],
            Cause::Timer(_) => vec![Act::Timer { node: number, id: 0 }],
            Cause::Message(arrival) if !arrival.is_duplicate => {
                let Kind::Receive { message } = events.first()?.kind else { return None };
                let (from, to) = (arrival.from.index() as u16, number);
                let nth = number_on_link(&breach.trace, (arrival.from.into(), (*node).into()), message)?;
                vec![Act::Hold { from, to, nth }, Act::Release { from, to, nth }]
            }
            _ => return None,
        };
        moves.extend(acts.into_iter().map(|act| Move { at_us: step * STEP_US, act }));
    }
    Some(moves)
}

/// Lets a move that fires a timer name the next one of its node, which only a run can tell.
pub(crate) fn aim_at_next_timer(act: &mut Act, possible: Vec<Act>) {
    let Act::Timer { node, .. } = *act else { return };
    if let Some(next) = possible.into_iter().find(|it| matches!(it, Act::Timer { node: of, .. } if *of == node)) {
        *act = next;
    }
}

/// Which of the messages on its link a message is, from 1.
fn number_on_link(trace: &Trace, (from, to): (Lane, Lane), wanted: MessageId) -> Option<u32> {
    let sent = trace.events.iter().filter_map(|event| match event.kind {
        Kind::Send { message, to: receiver, .. } if (event.lane, receiver) == (from, to) => Some(message),
        _ => None,
    });
    (1..).zip(sent).find(|(_, message)| *message == wanted).map(|(nth, _)| nth)
}
