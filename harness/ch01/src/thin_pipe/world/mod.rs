//! Runs one schedule (a list of records and faults) in virtual time, and records its history.
//!
//! Most runs test only one end of the link. If that is the sender, its output is parsed after the run. If it is the
//! receiver, the stream is built before the run.
//!
//! - `schedule`: the types of a schedule. `history`: the observations of a run.
//! - `link`: the link, with its bandwidth, its latency, its buffer and its faults.
//! - `sending`, `receiving`: the callers at the two ends.
//! - `peer`: the frame format. `content`: generated records and forged frames.
//! - `proxy`: the two ends in another process.

pub mod content;
pub mod history;
mod link;
pub mod peer;
pub mod proxy;
mod receiving;
pub mod schedule;
mod sending;

use std::sync::{Arc, OnceLock};

use explore::{Lowered, Quantity, Schedule};
use harness::async_run::{AsyncRun, Played, play};
use harness::exercise::World;
use harness::remote_runtime::MemoryWatch;
use sim::{Seed, Tone, Trace};

use self::history::{History, RECEIVER, Sent};
use self::link::Link;
use self::receiving::ReceivingEnd;
use self::schedule::{Entry, Setup, Under};
use self::sending::SendingEnd;
use super::contract::*;

/// The functions that create the two ends under test.
#[derive(Clone, Copy)]
pub struct Ends {
    pub sender: fn(Arc<dyn LinkWriter>, Policy) -> Arc<dyn TelemetrySender>,
    pub receiver: fn(Arc<dyn LinkReader>, usize) -> Box<dyn TelemetryReceiver>,
}

/// The simulated environment of this exercise: a sender, a link and a receiver.
pub struct Pipe {
    /// The code under test.
    pub ends: Ends,
}

/// Virtual time that a run may take. It must exceed the longest schedule, that of `anything`: about 7,300,000 ms.
const LIMIT_MS: u64 = 10_000_000;

impl World for Pipe {
    type Setup = Setup;
    type Entry = Entry;
    type History = History;

    fn play(&self, seed: Seed, schedule: &Schedule<Setup, Entry>) -> Played<History> {
        let schedule = schedule.clone();
        play(seed, LIMIT_MS, Trace::new(["sender", "receiver"]), |async_run| {
            run_schedule(self.ends, seed, schedule, async_run)
        })
    }

    /// Shrinks a failing schedule by lowering the number of records in one entry.
    fn lowered(&self, schedule: &Schedule<Setup, Entry>, number: Lowered) -> Option<Schedule<Setup, Entry>> {
        // In a shorter stream, damage hits other bytes, and the end may come long after the last record. A right
        // receiver could then wait for longer than its caller does.
        let needs_all = |entry: &Entry| match entry {
            Entry::StaysOpen | Entry::Zeros { .. } => true,
            Entry::Finish { .. } => schedule.setup.under == Under::Both,
            _ => false,
        };
        if number.what != Quantity::Count || schedule.entries.iter().any(needs_all) {
            return None;
        }
        let mut schedule = schedule.clone();
        let Entry::Records { count, .. } = schedule.entries.get_mut(number.place)? else { return None };
        number.set(count, 1)?;
        Some(schedule)
    }

    fn start_ms(&self, entry: &Entry) -> Option<u64> {
        match *entry {
            Entry::Records { from_ms, .. } | Entry::Stall { from_ms, .. } => Some(from_ms),
            Entry::Finish { at_ms } | Entry::BreakAt { at_ms } => Some(at_ms),
            _ => None,
        }
    }
}

/// Drives both ends of the link until the stream is over.
async fn run_schedule(ends: Ends, seed: Seed, schedule: Schedule<Setup, Entry>, async_run: AsyncRun) -> History {
    let link = Link::new(&async_run, &schedule.setup, &schedule.entries);
    let records = content::records(seed, &schedule.entries);
    let mut history = History::new(&schedule.setup, &schedule.entries);
    let mut stalls = Vec::new();
    for entry in &schedule.entries {
        match *entry {
            Entry::Stall { from_ms, to_ms } => stalls.push((from_ms, to_ms)),
            Entry::ShortReads { .. } => {
                async_run.note(RECEIVER, Tone::Fault, entry.to_string());
            }
            _ => {}
        }
    }
    let sending = SendingEnd::new(&async_run, &link, &schedule);
    let receiving = ReceivingEnd::new(&async_run, &link, &schedule.entries, &records);
    match schedule.setup.under {
        Under::Sender => {
            let reader = tokio::spawn(link.clone().drain(stalls));
            sending.send_all((ends.sender)(link.clone(), schedule.setup.policy), records, &mut history).await;
            reader.abort();
        }
        Under::Receiver => {
            let (frames, silence_after) = sending.stream(seed, &schedule, &records);
            link.expect(frames.iter().map(Vec::len).sum());
            history.sent = records.into_iter().map(|(_, record)| Sent::by_harness(record)).collect();
            let watch = MemoryWatch::begin();
            let silent_until_ms = Arc::new(OnceLock::new());
            tokio::spawn(sending.put(frames, silence_after, silent_until_ms.clone()));
            let mut receiver = (ends.receiver)(link.clone(), schedule.setup.policy.frame_bytes);
            receiving.consume(&mut *receiver, &mut history.next_calls).await;
            history.peak_bytes = watch.peak_bytes();
            let with_receiver_bytes = MemoryWatch::begin().before_bytes();
            drop(receiver);
            history.left_bytes = with_receiver_bytes.saturating_sub(MemoryWatch::begin().before_bytes());
            history.silent_until_ms = silent_until_ms.get().copied();
        }
        Under::Both => {
            let mut receiver = (ends.receiver)(link.clone(), schedule.setup.policy.frame_bytes);
            let sender = (ends.sender)(link.clone(), schedule.setup.policy);
            let mut calls = Vec::new();
            tokio::join!(
                sending.send_all(sender, records, &mut history),
                receiving.consume(&mut *receiver, &mut calls)
            );
            history.next_calls = calls;
        }
    }
    history.broke = link.broke();
    history.dropped_ms = link.dropped_ms();
    history.damage = link.damage();
    let (bytes, writes) = link.log();
    history.wire = peer::read(&bytes, schedule.setup.policy.frame_bytes);
    history.wire_bytes = bytes.len();
    history.writes = writes;
    history
}
