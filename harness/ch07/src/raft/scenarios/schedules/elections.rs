//! Schedules about who leads: a leader is elected, is lost, or comes back.
//!
//! Times are in milliseconds: `clients_at(700).submit(3)` sends three commands to the node that leads at 700 ms.

use harness::exercise::Draw;
use harness::processes::{Loss, Who};
use harness::simulation::at;
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Span, When};

use super::{
    DOUBLE_SPEED_PPM, ELECTION_MS, PERMANENT_MS, Schedule, between, case_per_pair, clients_at, cluster_of, fault_at,
    first_leads, is_first_pair, n, shuffled, swarm, three_or_five,
};

/// How long a run lasts in which the first leader has no reason to go, in milliseconds.
const STABLE_RUN_MS: u64 = 5_000;

/// There are no faults. One run in four is long.
///
/// It looks for elections that start although the leader is healthy.
pub fn no_faults(draw: &mut Draw) -> Schedule {
    let scenario = draw.case(&[short_calm as fn(&mut Draw) -> Schedule, short_calm, long_calm, short_calm]);
    scenario(draw)
}

/// There are no faults for a few seconds.
///
/// It looks for nodes that elect no leader, and for heartbeats that are too rare to keep one.
pub fn short_calm(draw: &mut Draw) -> Schedule {
    cluster_of(three_or_five(draw)).run_until(STABLE_RUN_MS, Vec::new())
}

/// Three nodes have no faults for a long time.
///
/// It looks for a leader that gives up after many heartbeats.
pub fn long_calm(_: &mut Draw) -> Schedule {
    // The longest time for which the contract lets a majority communicate (`MAX_BUSY_MS`).
    cluster_of(3).run_until(16_000, Vec::new())
}

/// The largest allowed minority is down from the beginning, permanently.
///
/// It looks for a candidate that needs more votes than a majority.
pub fn minority_down(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let down = |node| at(0).crash(node);
    cluster_of(nodes).run_until(STABLE_RUN_MS, shuffled(draw, nodes).into_iter().take(nodes / 2).map(down).collect())
}

/// The largest allowed minority is down from the beginning for some time, and then on and off.
///
/// It looks for a restarted node that deposes a healthy leader.
pub fn minority_restarts(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let order = shuffled(draw, nodes);
    let back_ms = between(draw, 2_000, 4_000);
    let when = When::Every(200, Span::new(back_ms + 200, 4_900));
    let again = |node| at(0).crash_when(node, when, Some(40));
    let entries = order.into_iter().take(nodes / 2).flat_map(|node| [at(0).crash_for(node, back_ms), again(node)]);
    cluster_of(nodes).run_until(STABLE_RUN_MS, entries.collect())
}

/// The clocks differ, and nothing else is wrong.
///
/// It looks for timeouts that depend on the wall clock.
pub fn wrong_clocks(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    cluster_of(nodes).run_until(STABLE_RUN_MS, swarm(draw, nodes, &[Kind::Clock, Kind::Drift], 3_000))
}

/// The ways in which a leader is lost.
const LOSSES: [Loss; 4] = [Loss::Crash(Keep::Nothing), Loss::CutOff(0), Loss::Mute, Loss::Pause];

/// The event that follows the loss of the first leader.
#[derive(Clone, Copy)]
enum AfterLoss {
    /// No message arrives for about half a second.
    ShortOutage,
    /// No message arrives for about twenty seconds.
    LongOutage,
    /// Clients keep asking every node.
    Requests,
    /// The next leader is lost too.
    SecondLoss,
}

/// The way in which all wall clocks jump just after a leader is lost.
#[derive(Clone, Copy)]
enum ClockJump {
    Back,
    Forward,
}

/// The variations of a [`lost_leader`] that depend on the number of the run.
struct LossCase {
    first_loss: Loss,
    second_loss: Loss,
    clock_jump: Option<ClockJump>,
}

impl LossCase {
    /// Each of the [`LOSSES`] gets two runs in a row. In one of them the clocks jump: back, except in a single run.
    fn of(draw: &Draw) -> Self {
        // In `released_runs.txt`, this is the last of the runs of `long_outage` (4, 5, 8 and 9).
        const RUN_WITH_FORWARD_JUMP: u64 = 9;
        let mut next_losses = LOSSES;
        next_losses.rotate_left(1);
        let direction = if draw.index == RUN_WITH_FORWARD_JUMP { ClockJump::Forward } else { ClockJump::Back };
        LossCase {
            first_loss: case_per_pair(draw, &LOSSES),
            second_loss: case_per_pair(draw, &next_losses),
            // One odd and one even run of every four, so that clocks jump with both sizes of the cluster.
            clock_jump: draw.case(&[None, Some(direction), Some(direction), None]),
        }
    }
}

/// The leader is lost permanently. In half of the runs all wall clocks jump then, which upsets an election timeout that
/// is measured on the wall clock.
fn lost_leader(draw: &mut Draw, after: AfterLoss) -> Schedule {
    let case = LossCase::of(draw);
    let nodes = match after {
        AfterLoss::ShortOutage => three_or_five(draw),
        // With few nodes, it is unlikely that one is just about to start an election when a long outage ends.
        AfterLoss::LongOutage | AfterLoss::Requests => 3,
        AfterLoss::SecondLoss => 5,
    };
    let lost_ms = between(draw, 700, 900);
    let mut entries = vec![fault_at(lost_ms, Who::Leader, case.first_loss, PERMANENT_MS)];
    if let Some(direction) = case.clock_jump {
        let distance_ms = between(draw, 5_000, 60_000) as i64;
        let by_ms = match direction {
            ClockJump::Back => -distance_ms,
            ClockJump::Forward => distance_ms,
        };
        entries.extend((1..=nodes).map(|node| at(lost_ms + 60).jump_clock(n(node), by_ms)));
    }
    let mut end_ms = 5_500;
    // In an outage a candidate is not elected, and has to try again.
    let mut outage_until = |until_ms: u64| {
        end_ms = until_ms + ELECTION_MS + 700;
        at(1_000).lose_messages_for(100, until_ms - 1_000)
    };
    entries.push(match after {
        AfterLoss::ShortOutage => outage_until(between(draw, 1_400, 1_800)),
        AfterLoss::LongOutage => outage_until(between(draw, 15_000, 25_000)),
        AfterLoss::Requests => clients_at(lost_ms).every_ms(90).submit_to(Who::Everybody, 40),
        AfterLoss::SecondLoss => fault_at(between(draw, 2_000, 2_200), Who::Leader, case.second_loss, PERMANENT_MS),
    });
    cluster_of(nodes).run_until(end_ms, entries)
}

/// The leader is lost, and for a moment no election is possible.
///
/// It looks for a candidate that does not try again.
pub fn short_outage(draw: &mut Draw) -> Schedule {
    lost_leader(draw, AfterLoss::ShortOutage)
}

/// The leader is lost, and for a very long time no election is possible.
///
/// It looks for a backoff that grows without a limit.
pub fn long_outage(draw: &mut Draw) -> Schedule {
    // A normal check has only runs below 10. In a token, a higher number stands for a run of `leader_lost`.
    const FIRST_MIXED_RUN: u64 = 10;
    if draw.index < FIRST_MIXED_RUN { lost_leader(draw, AfterLoss::LongOutage) } else { leader_lost(draw) }
}

/// The leader is lost, and clients keep asking every node.
///
/// It looks for requests that reset the election timer.
pub fn asked_meanwhile(draw: &mut Draw) -> Schedule {
    lost_leader(draw, AfterLoss::Requests)
}

/// Five nodes lose two leaders, one after the other.
///
/// It looks for nodes that can replace a leader only once.
pub fn two_lost(draw: &mut Draw) -> Schedule {
    lost_leader(draw, AfterLoss::SecondLoss)
}

/// The leader is lost, and the things that may follow take turns. Only the first two outages are short.
///
/// It looks for followers that start no election, and for candidates that don't try again in time.
pub fn leader_lost(draw: &mut Draw) -> Schedule {
    let outage = if is_first_pair(draw) { AfterLoss::ShortOutage } else { AfterLoss::LongOutage };
    let after = draw.case(&[outage, outage, AfterLoss::Requests, AfterLoss::SecondLoss]);
    lost_leader(draw, after)
}

/// The leader is cut off for about a second, in which another is elected, and then comes back.
///
/// It looks for a leader that does not step down when it sees a later term.
pub fn leader_returns(draw: &mut Draw) -> Schedule {
    leader_away(draw, |draw| between(draw, 900, 1_200))
}

/// The leader is cut off for all the time that an election may take, as it does with long timeouts.
///
/// It looks for the same mistake as [`leader_returns`], in nodes that are slow to elect a successor.
pub fn leader_returns_late(draw: &mut Draw) -> Schedule {
    leader_away(draw, |_| ELECTION_MS)
}

/// The leader is cut off, perhaps with a follower, for the time that `absence_ms` draws.
fn leader_away(draw: &mut Draw, absence_ms: fn(&mut Draw) -> u64) -> Schedule {
    let nodes = three_or_five(draw);
    let followers = if nodes == 5 { draw.random.random_range(0..=1) } else { 0 };
    let for_ms = absence_ms(draw);
    let entries = vec![at(between(draw, 700, 900)).isolate_with_others_for(Who::Leader, followers, for_ms)];
    cluster_of(nodes).run_until(2_000 + for_ms, entries)
}

/// Only one of the two remaining nodes can win, and it is in an earlier term. The third node led the other one into a
/// later term, and died before that one had the last command.
///
/// It looks for a node that does not adopt the term of a candidate that it refuses.
pub fn heir_of_an_earlier_term(draw: &mut Draw) -> Schedule {
    let order = shuffled(draw, 3);
    let [first, successor, other] = order[..] else { unreachable!("there are three") };
    // Messages from `first` to `other` are slow, so that there is time between a vote and the command.
    let again_ms = 900;
    let dies_ms = between(draw, 1_350, 1_750);
    let slow = at(again_ms).delay_link_for(first, other, 100, dies_ms - again_ms);
    let mut entries = vec![
        at(600).isolate_for(other, again_ms - 600),
        clients_at(700).submit(1),
        at(again_ms).isolate_for(successor, dies_ms + 10 - again_ms),
        at(again_ms).crash_for(first, 1),
        slow,
        at(dies_ms).crash_for(first, PERMANENT_MS),
    ];
    entries.extend(first_leads(&order));
    cluster_of(3).run_until(dies_ms + ELECTION_MS + 100, entries)
}

/// A leader that was cut off with some commands comes back when the next leader is gone permanently. Of the two
/// remaining nodes, only the other one can win, although its log is shorter.
///
/// It looks for voters that compare logs by length before they compare the last terms.
pub fn heir_with_a_short_log(draw: &mut Draw) -> Schedule {
    let back_ms = between(draw, 1_600, 1_900);
    let entries = vec![
        clients_at(700).submit(1),
        at(800).isolate_for(Who::Leader, back_ms - 800),
        // Enough that blank entries of later leaders don't make up the difference.
        clients_at(820).submit(between(draw, 5, 9)),
        clients_at(1_500).submit(1),
        at(back_ms - 5).crash_for(Who::Leader, PERMANENT_MS),
    ];
    cluster_of(3).run_until(back_ms + ELECTION_MS + 100, entries)
}

/// A [`troublemaker`] comes back when the leader is lost, or in every other run when the other follower is.
///
/// It looks for an election timer that is reset by a candidate which can't win.
pub fn fast_troublemaker(draw: &mut Draw) -> Schedule {
    let lost = draw.case(&[Who::Leader, Who::Follower]);
    troublemaker(draw, lost)
}

/// A node has missed a command, and its clock runs twice as fast. Then one of the others is `lost`. Of the two
/// remaining nodes, only the other one can win.
///
/// It looks for a node that resets its election timer when it refuses a vote.
pub fn troublemaker(draw: &mut Draw, lost: Who) -> Schedule {
    let back_ms = between(draw, 1_200, 1_400);
    let entries = vec![
        at(0).isolate_for(n(3), back_ms),
        at(0).drift_clock(n(3), DOUBLE_SPEED_PPM),
        clients_at(800).submit(1),
        at(back_ms - 10).crash_for(lost, PERMANENT_MS),
    ];
    cluster_of(3).run_until(back_ms + ELECTION_MS + 100, entries)
}
