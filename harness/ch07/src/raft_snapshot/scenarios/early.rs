//! Runs for the first stages, in which the service never hands over a snapshot. Most take turns among schedules of
//! `raft`.

use harness::exercise::Draw;
use harness::processes::{Loss, Who};
use sim::When;

use super::{
    Habits, RaftSchedule, SMALL, Schedule, early_follower_restart, one_cannot_win, transfers, with, with_early_commands,
};
use crate::raft::contract::{APPLY_MS, ELECTION_MS, STABLE_MS};
use crate::raft::schedules::replication::{self, Network};
use crate::raft::schedules::{self as raft, FOR_GOOD_MS, ask_leader, between, crash, elections, lose, restarts};

/// No run has so many entries that the service takes a snapshot.
const NEVER: Habits = Habits { every: 1_000_000, ..SMALL };

/// A schedule of `raft`, with a few early commands and no snapshots.
fn without_snapshots(draw: &mut Draw, schedule: RaftSchedule) -> Schedule {
    with(NEVER, with_early_commands(draw, schedule))
}

/// The first leader has no reason to go.
pub fn leader_stays(draw: &mut Draw) -> Schedule {
    let schedule = match draw.index % 4 {
        0 => elections::short_calm(draw),
        1 => elections::minority_down(draw),
        2 => elections::minority_restarts(draw),
        _ => elections::wrong_clocks(draw),
    };
    without_snapshots(draw, schedule)
}

/// The leader is lost, once or twice.
pub fn leader_lost(draw: &mut Draw) -> Schedule {
    // `raft` varies these runs by their number, and its later runs have outages that are too long for a first stage.
    draw.index %= 4;
    let schedule = elections::leader_lost(draw);
    without_snapshots(draw, schedule)
}

/// [One node can't win](one_cannot_win).
pub fn troublemaker(draw: &mut Draw) -> Schedule {
    let schedule = one_cannot_win(draw);
    without_snapshots(draw, schedule)
}

/// A few commands. In two runs of three, single messages are lost.
pub fn few_commands(draw: &mut Draw) -> Schedule {
    let (nodes, network) = [(5, Network::Good), (3, Network::Bad), (5, Network::Bad)][draw.index as usize % 3];
    let schedule = replication::few_commands_on(draw, nodes, network);
    without_snapshots(draw, schedule)
}

/// Nodes crash and restart.
pub fn crashes(draw: &mut Draw) -> Schedule {
    let schedule = match draw.index % 3 {
        0 => restarts::crash_after_a_repair(draw, 3),
        1 => restarts::random_crashes(draw, 3, When::Unsynced(1)),
        _ => restarts::random_crashes(draw, 5, When::Unsynced(1)),
    };
    without_snapshots(draw, schedule)
}

/// Commands come from time to time, and messages are reordered.
pub fn overtaken(draw: &mut Draw) -> Schedule {
    let mut schedule = transfers::overtaken(draw);
    schedule.setup.extra = NEVER;
    schedule
}

/// Every node is asked, after a follower has restarted. In half of the runs the leader has just been lost.
pub fn everybody_asked(draw: &mut Draw) -> Schedule {
    let mut schedule = match draw.index % 4 {
        0 | 1 => replication::everybody_asked(draw),
        _ => replication::everybody_asked_after_a_loss(draw),
    };
    schedule.entries.push(early_follower_restart(draw));
    without_snapshots(draw, schedule)
}

/// Commands come only when even the slowest nodes have a leader, and then every node is asked.
pub fn slow_start(_: &mut Draw) -> Schedule {
    let stable_ms = ELECTION_MS + STABLE_MS + 200;
    let entries = vec![ask_leader(ELECTION_MS + 100, 3, 60), raft::ask(stable_ms, Who::Everybody, 1, 0)];
    with(NEVER, raft::schedule(3, stable_ms + APPLY_MS + 100, entries))
}

/// A leader was cut off, and comes back when the next one has just crashed. So it hears of a later term, but of no
/// other leader.
pub fn deposed_leader(draw: &mut Draw) -> Schedule {
    let back_ms = between(draw, 1_900, 2_000);
    let away = lose(800, Who::Leader, Loss::CutOff(0), back_ms - 800);
    with(NEVER, raft::schedule(3, back_ms + 600, vec![away, crash(back_ms - 20, Who::Leader, FOR_GOOD_MS)]))
}
