//! Runs one schedule (a list of messages and faults) in virtual time, and records its history. A run is a TLS session
//! between two ends. A replay attack or a second session may follow it.
//!
//! - `schedule`: the types of a schedule. `history`: the observations of a run.
//! - `driver`, `steps`, `settings`: the application that calls one end, its timetable, and its credentials.
//! - `network`: the wire, and the attacker in the middle. `tls`: the constants of TLS's record layer.
//! - `peer`, `broken_peer`, `config`: the ends that the harness provides. `identities`: all certificates.
//! - `proxy`: both ends in another process.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

mod broken_peer;
mod config;
pub mod driver;
pub mod history;
mod identities;
mod network;
mod peer;
pub mod proxy;
pub mod schedule;
mod settings;
mod steps;
#[cfg(test)]
mod tests;
mod tls;

use std::time::Duration;

use explore::Schedule;
use harness::async_run::{AsyncRun, Played, play, sleep};
use harness::exercise::World;
use sim::{Seed, Tone, Trace};

use config::Config;
use driver::{CALL_TIMEOUT_MS, EndDriver};
use history::{History, SideHistory};
use network::Network;
use schedule::{Cast, Entry, Lack, Setup, Side, WireFaults, evidence};
use steps::done_ms;

pub use driver::Constructors;

/// The simulated environment of this exercise: a client, a server, and the wire between them.
pub struct ChannelWorld {
    /// The code under test.
    pub make: Constructors,
}

/// The pause between the pieces of a replayed recording, so that each piece seems to answer the other end. It is longer
/// than a round trip, which takes at most 30 ms.
const REPLAY_EVERY_MS: u64 = 40;

impl World for ChannelWorld {
    type Setup = Setup;
    type Entry = Entry;
    type History = History;

    fn play(&self, seed: Seed, schedule: &Schedule<Setup, Entry>) -> Played<History> {
        let trace = Trace::new([Side::Client.name(), "network", Side::Server.name()]);
        let schedule = schedule.clone();
        play(seed, limit_ms(&schedule), trace, |async_run| run_schedule(self.make, schedule, async_run))
    }

    fn place_of(&self, entry: &Entry, _trace: &Trace) -> Option<(u64, sim::Lane)> {
        match *entry {
            Entry::Says { who, at_ms, .. }
            | Entry::SayTogether { who, at_ms, .. }
            | Entry::Gathers { who, at_ms, .. } => Some((at_ms, lane(who))),
            _ => None,
        }
    }
}

/// The column of an end in the sequence diagram. The network is between the two.
pub fn lane(side: Side) -> sim::Lane {
    match side {
        Side::Client => sim::Lane(0),
        Side::Server => sim::Lane(2),
    }
}

/// A limit on virtual time that no run should reach. The driver gives up on each call that hangs after
/// [`CALL_TIMEOUT_MS`], and the factor is a generous allowance for many such calls.
fn limit_ms(schedule: &Schedule<Setup, Entry>) -> u64 {
    let done_ms = Side::ALL.map(|side| done_ms(schedule, side)).into_iter().max().unwrap_or(0);
    done_ms + schedule.setup.limits.handshake_timeout_ms + 100 * CALL_TIMEOUT_MS
}

/// Shows the faults that last for the whole session at its beginning.
fn announce_faults(async_run: &AsyncRun, entries: &[Entry]) {
    for entry in entries {
        let (lane, text) = match *entry {
            Entry::Lacks { who, what: Lack::Key } => (who.name(), "is given a key that can't be read".to_owned()),
            Entry::Lacks { who, what: Lack::Authorities } => (who.name(), "is given no authority to trust".to_owned()),
            Entry::Pieces { from, .. } => ("network", format!("splits the {from}'s bytes into pieces")),
            Entry::Slow { from } => ("network", format!("is slow to accept the {from}'s bytes")),
            _ => continue,
        };
        async_run.note(async_run.lane(lane), Tone::Fault, text);
    }
}

/// Plays the session, and then the recordings.
async fn run_schedule(make: Constructors, schedule: Schedule<Setup, Entry>, async_run: AsyncRun) -> History {
    announce_faults(&async_run, &schedule.entries);
    let network = Network::new(async_run.clone(), WireFaults::of(&schedule));
    let drivers = Side::ALL.map(|side| EndDriver::new(&async_run, &network, &schedule, side));
    let configs = drivers.each_ref().map(|driver| driver.config.clone());
    let tasks = drivers.map(|driver| tokio::spawn(driver.play(make)));
    let mut sides = [SideHistory::default(), SideHistory::default()];
    for (history, task) in sides.iter_mut().zip(tasks) {
        // The runtime reports a task that panicked.
        *history = task.await.unwrap_or_default();
    }
    for side in Side::ALL {
        sides[side as usize].wire = network.copy(side);
        sides[side as usize].handed_ms = network.handed_ms(side);
        sides[side as usize].ended_ms = network.ended_ms(side);
        sides[side as usize].arrivals_ms = network.arrivals_ms(side);
        sides[side as usize].tampered = network.tampered(side);
        sides[side as usize].tamper_event = network.tamper_event(side);
    }
    let recorded = schedule.entries.iter().find_map(|entry| match entry {
        Entry::Replay { of } => Some(*of),
        _ => None,
    });
    let replayed = match recorded {
        Some(of) => Some((of.other(), replay(make, &async_run, &schedule, of, &sides[of as usize].wire).await)),
        None => None,
    };
    let mut another = None;
    let mut returned = None;
    for entry in &schedule.entries {
        match *entry {
            Entry::Another { who } => another = Some((who, play_another(make, &async_run, &schedule, who).await)),
            Entry::Returns { who } => {
                let config = configs[who as usize].clone();
                returned = Some((who.other(), play_again(make, &async_run, &schedule, who, config).await));
            }
            _ => {}
        }
    }
    History { setup: schedule.setup, entries: schedule.entries, sides, replayed, another, returned }
}

/// A second end of that side, with another certificate, opens a channel and closes it. Its peer trusts only that
/// certificate.
async fn play_another(
    make: Constructors,
    async_run: &AsyncRun,
    schedule: &Schedule<Setup, Entry>,
    who: Side,
) -> SideHistory {
    async_run.note(async_run.lane(who.name()), Tone::Plain, format!("another {who} begins, with another certificate"));
    // The handshake timeout starts when the end is opened, not when it is created.
    let idle_ms = schedule.setup.limits.handshake_timeout_ms;
    play_alone(make, async_run, schedule, who, vec![Entry::Vouched { who }], |driver| driver.idle_ms = idle_ms).await
}

/// A harness end connects again, remembering its session. It meets a new end that is set up like the previous one.
async fn play_again(
    make: Constructors,
    async_run: &AsyncRun,
    schedule: &Schedule<Setup, Entry>,
    who: Side,
    config: Option<Config>,
) -> SideHistory {
    async_run.note(async_run.lane(who.name()), Tone::Fault, "connects again, with an untrusted certificate");
    let remembering = |driver: &mut EndDriver| {
        if driver.side == who {
            driver.config.clone_from(&config);
        }
    };
    play_alone(make, async_run, schedule, who.other(), Vec::new(), remembering).await
}

/// Plays another session, in which only this side is under test and no message is sent. Returns what this side saw.
async fn play_alone(
    make: Constructors,
    async_run: &AsyncRun,
    schedule: &Schedule<Setup, Entry>,
    side: Side,
    entries: Vec<Entry>,
    adapt: impl Fn(&mut EndDriver),
) -> SideHistory {
    let network = Network::new(async_run.clone(), WireFaults::fault_free(schedule.setup.latency_ms));
    let alone = Schedule { setup: Setup { cast: Cast::Only(side), ..schedule.setup.clone() }, entries };
    let [history, _] = [side, side.other()].map(|side| {
        let mut driver = EndDriver::new(async_run, &network, &alone, side);
        adapt(&mut driver);
        tokio::spawn(driver.play(make))
    });
    history.await.unwrap_or_default()
}

/// Replays what `of` has sent to a new other end.
async fn replay(
    make: Constructors,
    async_run: &AsyncRun,
    schedule: &Schedule<Setup, Entry>,
    of: Side,
    recording: &[Vec<u8>],
) -> SideHistory {
    let network = Network::new(async_run.clone(), WireFaults::fault_free(schedule.setup.latency_ms));
    let wire = network.end(of);
    async_run.note(
        async_run.lane("network"),
        Tone::Fault,
        format!("replays what the {of} sent to a new {}", of.other()),
    );
    async_run.count(evidence::REPEATED);
    let recording = recording.to_vec();
    let player = tokio::spawn(async move {
        if of == Side::Server {
            let _hello = wire.recv().await;
        }
        for bytes in recording {
            wire.send(bytes).await;
            sleep(Duration::from_millis(REPLAY_EVERY_MS)).await;
        }
        wire.finish().await;
    });
    let alone = Schedule { setup: schedule.setup.clone(), entries: Vec::new() };
    let history = tokio::spawn(EndDriver::new(async_run, &network, &alone, of.other()).play(make)).await;
    player.abort();
    history.unwrap_or_default()
}
