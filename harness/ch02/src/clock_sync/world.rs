//! Connects the time server and its clients to the simulator: the types of the protocol, how the entries
//! of a schedule become requests, and what the interactive playground allows.

use std::fmt;

use harness::NodeId;
use harness::processes::{Allow, History, Playground, Run, Schedule, Shrinking, Step, Workload};
use harness::simulation::{Timeline, n};
use serde::Serialize;
use sim::Protocol;
use sim::inspect::Figure;

use super::contract::{Answer, BOOTED_MS, MAX_MESSAGES_PER_SECOND, MAX_NODES, Request, server};

/// The types of this contract.
pub struct Timekeeping;

impl Protocol for Timekeeping {
    type Config = ();
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();

    fn figures(answer: &Answer) -> Vec<Figure> {
        match answer {
            Answer::Time(Some(interval)) => {
                vec![Figure::new("earliest_ms", interval.earliest_ms), Figure::new("latest_ms", interval.latest_ms)]
            }
            Answer::Committed { timestamp_ms, .. } => vec![Figure::new("timestamp_ms", *timestamp_ms)],
            Answer::Time(None) => vec![Figure::unknown("earliest_ms"), Figure::unknown("latest_ms")],
            Answer::Refused { .. } => Vec::new(),
        }
    }
}

sim::codec!(Request, Answer);

/// A request of the application to a client.
#[derive(Clone, Copy, Debug, Serialize)]
pub enum Ask {
    /// The time.
    Now,
    /// A commit of the next transaction.
    Commit,
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Ask::Now => "is asked for the time",
            Ask::Commit => "is asked to commit",
        })
    }
}

impl Workload for Timekeeping {
    type Ask = Ask;
    /// Whether the clients boot later than the server. Then the time since a boot does not tell the true time.
    type Extra = bool;

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    // A delay lasts until its last message has arrived, and the delays of several faults add up. So shrinking must not
    // move the end of the faults.
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();

    fn max_messages(run: &Run<bool>) -> u64 {
        // The limit is for each client, and a second that has begun counts in full.
        (run.nodes as u64 - 1) * MAX_MESSAGES_PER_SECOND * (run.end_ms / 1_000 + 1)
    }

    fn joins_ms(schedule: &Schedule<Timekeeping>, node: NodeId) -> u64 {
        if schedule.setup.extra { BOOTED_MS / MAX_NODES as u64 * node.index() as u64 } else { 0 }
    }

    fn role(_: &Schedule<Timekeeping>, node: NodeId) -> &'static str {
        if node == server() { "server" } else { "" }
    }

    fn step(ask: &Ask, node: NodeId, history: &History<Timekeeping>) -> Step<Timekeeping> {
        let last_id =
            || history.last_request(|request| if let Request::Commit { id } = request { Some(*id) } else { None });
        match ask {
            _ if node == server() => Step::Skip,
            Ask::Now => Step::Ask(Request::Now),
            Ask::Commit => Step::Ask(Request::Commit { id: last_id().unwrap_or(0) + 1 }),
        }
    }
}

/// A playground with two clients. The clocks of n2 are fast, and those of n3 slow.
pub fn playground() -> Playground<Timekeeping> {
    Playground {
        menu: |menu| {
            if menu.node == server() { Vec::new() } else { vec![("the time", Ask::Now), ("commit", Ask::Commit)] }
        },
        allows: |_, _| &[Allow::Loss, Allow::Delay, Allow::Duplication, Allow::Crash],
        limits: "No node is paused, because a client has to answer at once. No timer fires early, because drift is bounded.",
        ..Playground::new(playground_start)
    }
}

fn playground_start() -> Schedule<Timekeeping> {
    let clients_boot_late = false;
    let mut timeline = Timeline::<Timekeeping>::new(3, clients_boot_late);
    // 10,000 parts per million are the 1 % that the contract allows.
    timeline.at_ms(0).drift_clock(n(2), 10_000);
    timeline.at_ms(0).drift_clock(n(3), -10_000);
    timeline.at_ms(0).end_faults();
    timeline.end_at_ms(0)
}
