//! Schedules about a node that is being added: it is slow, silent or gone, or it is needed before it knows that it is a
//! member.
//!
//! Times are in milliseconds: `clients_at(700).submit(3)` sends three commands to the node that leads at 700 ms.
//! `with_members` sets the initial members, and `change_to` makes clients ask the leader for others. A run that
//! needs n1 as its leader starts with n1 as the only member.
//!
//! A change is judged only if clients keep asking, and the run lasts, for the 2,000 ms that the contract allows it.
//! That is the reason for the periods of 2,050 and 2,300 ms. `CHANGE_MS` here is longer, and includes an election.

use harness::exercise::Draw;
use harness::processes::{self, Who};
use harness::simulation::at;
use rand::RngExt;
use sim::{Fault, Span, When};

use super::{CHANGE_MS, ClientRequest, NODES, Schedule, change_to, request, slow_links, with_members};
use crate::raft::schedules::{DOUBLE_SPEED_PPM, ELECTION_MS, PERMANENT_MS, between, clients_at, cluster_of, n};
use crate::raft::voters::Voters;
use crate::raft::world::Next;

/// There are no faults. A node is to be added when even the slowest members have a leader, and some commands.
///
/// It looks for an addition that is never completed.
pub fn slow_addition(draw: &mut Draw) -> Schedule {
    let first = draw.case(&[3, 1]);
    let at_ms = ELECTION_MS + between(draw, 400, 500);
    let commands = vec![clients_at(ELECTION_MS + 100).every_ms(60).submit(3)];
    let mut schedule = with_members(Voters::first(first), cluster_of(NODES).run_until(at_ms + 2_300, commands));
    schedule.entries.push(change_to(Voters::first(first + 1)).during(at_ms..at_ms + 2_050));
    schedule
}

/// A newcomer is unreachable while it gets the log, briefly or for longer. The leader stays and has nothing else to
/// send, and clients keep asking.
///
/// It looks for a leader that does not resend to a node that is not a member yet.
pub fn unheard_newcomers(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the runs 12 and 14, so there is one of each kind.
    let is_long_absence = draw.index % 3 == 2;
    let at_ms = between(draw, 900, 1_000);
    let new = n(NODES);
    let from_ms = at_ms + between(draw, 0, 15);
    // The short absence is less than a heartbeat interval, and the long one is many election timeouts.
    let away_ms = if is_long_absence { 1_500 } else { between(draw, 25, 50) };
    let away = at(from_ms).isolate_for(new, away_ms);
    let members = Voters::first(draw.random.random_range(1..=3));
    let heal_ms = from_ms + away_ms + 5;
    let mut schedule = with_members(
        members,
        cluster_of(NODES).run_until(heal_ms + CHANGE_MS, vec![away, clients_at(600).every_ms(20).submit(5)]),
    );
    schedule.setup.heal_ms = heal_ms;
    let members = ClientRequest::Members(members.plus(new));
    schedule
        .entries
        .extend([request(members).during(at_ms..heal_ms), request(members).during(heal_ms..heal_ms + CHANGE_MS)]);
    schedule
}

/// Clients ask to add a node that is down permanently, give up, and ask for another node. Then they try again, give up
/// again, and ask to remove a follower.
///
/// It looks for an unfinished addition that blocks later changes.
pub fn abandoned_newcomer(draw: &mut Draw) -> Schedule {
    let three = Voters::first(3);
    let four = Voters::first(4);
    let dead = n(NODES);
    let down = at(0).crash(dead);
    let mut requests = vec![change_to(three).during(450..1_250)];
    let mut at_ms = 1_300;
    for (members, wanted) in [(three, four), (four, four.minus(n(2)))] {
        let in_vain_ms = between(draw, 60, 300);
        let for_ms = 2_050;
        requests.push(change_to(members.plus(dead)).during(at_ms..at_ms + in_vain_ms));
        requests.push(change_to(wanted).during(at_ms + in_vain_ms..at_ms + in_vain_ms + for_ms));
        at_ms += in_vain_ms + for_ms;
    }
    let mut schedule = with_members(
        Voters::first(1),
        cluster_of(NODES).run_until(at_ms, vec![down, clients_at(600).every_ms(20).submit(5)]),
    );
    schedule.entries.extend(requests);
    schedule
}

/// A node is added while the log is long, and while there are always commands in flight that it lacks.
///
/// It looks for a leader that waits until the newcomer lacks nothing at all.
pub fn addition_under_load(draw: &mut Draw) -> Schedule {
    let first = draw.random.random_range(1..=3);
    let at_ms = between(draw, 800, 900);
    // A command comes every 10 ms for the whole 2,050 ms, and messages take up to 20 ms: the contract's limits.
    let entries = slow_links(first + 1)
        .chain([clients_at(600).submit(150), clients_at(at_ms).every_ms(10).submit(205)])
        .collect();
    let mut schedule = with_members(Voters::first(first), cluster_of(NODES).run_until(at_ms + 2_300, entries));
    schedule.entries.push(change_to(Voters::first(first + 1)).during(at_ms + 10..at_ms + 2_060));
    schedule
}

/// A sole member needs the vote of a node that does not know that it was added.
///
/// It looks for a node that refuses to vote while it believes that it is no member.
pub fn newly_needed(draw: &mut Draw) -> Schedule {
    unheard_addition(draw, Vec::new())
}

/// Like `newly_needed`, but the node that gave that vote crashes during the term.
///
/// It looks for such a vote that is not saved.
pub fn votes_of_strangers(draw: &mut Draw) -> Schedule {
    unheard_addition(draw, vec![at(2_050).crash_for(Who::Node(n(2)), 5)])
}

/// A sole member writes the configuration that adds another node, and crashes before it has told anybody.
fn unheard_addition(draw: &Draw, later: Vec<processes::Entry<Next>>) -> Schedule {
    // The sync of the configuration follows those of a vote and a command. How many others come first depends on the
    // design, so the runs try the third to the sixth sync.
    let when = When::AfterSync(draw.case(&[3, 4, 5, 6]));
    let silent = at(0).crash_when(n(1), when, Some(20));
    let entries = [clients_at(600).submit(1), silent].into_iter().chain(later).collect();
    let mut schedule = with_members(Voters::first(1), cluster_of(NODES).heal_at(2_100, entries));
    schedule.entries.push(change_to(Voters::first(2)).during(700..1_700));
    schedule
}

/// A member is unreachable while two nodes are added, and then the other old members are lost. No node is elected
/// without its vote, and it knows none of the possible winners as members.
///
/// It looks for a voter that ignores candidates outside its own configuration.
pub fn only_strangers_left(draw: &mut Draw) -> Schedule {
    // n3 is away for only about a second. It keeps losing elections meanwhile, and the others have to reach its term
    // before it can vote for one of them.
    let lost_ms = between(draw, 1_900, 2_000);
    let away = Fault::Partition { side: vec![n(3)], span: Span::new(between(draw, 900, 1_000), lost_ms + 100) };
    let lost = [1, 2].map(|node| at(lost_ms).crash(n(node)));
    let entries = [away.into(), clients_at(600).every_ms(20).submit(5)].into_iter().chain(lost).collect();
    let mut schedule = with_members(Voters::first(3), cluster_of(NODES).run_until(lost_ms + 3_300, entries));
    schedule.entries.push(change_to(Voters::first(NODES)).during(1_000..1_800));
    schedule
}

/// One of three members is unreachable while another is replaced by n4. Then the leader is lost, and so is the node that
/// was replaced. Only n4 can win, with the vote of a member that has never heard of it. That member's clock runs twice
/// as fast, as `raft` allows for a node that can't win.
///
/// It looks for a candidate that asks only its own members for votes. Then n4 hears of each term too late, and never
/// gets ahead.
pub fn unknown_successor(draw: &mut Draw) -> Schedule {
    let away_ms = 2_550;
    let lost_ms = between(draw, 6_850, 6_950);
    let back_ms = lost_ms + 100;
    let entries = vec![
        at(0).drift_clock(n(3), DOUBLE_SPEED_PPM),
        at(away_ms).isolate_for(n(3), back_ms - away_ms),
        clients_at(away_ms + 10).submit(1),
        at(lost_ms).crash(n(1)),
        at(lost_ms).crash(n(2)),
    ];
    let mut schedule =
        with_members(Voters::first(1), cluster_of(NODES).run_until(back_ms + ELECTION_MS + 100, entries));
    schedule.entries.extend([
        change_to(Voters::first(3)).during(450..2_500),
        change_to(Voters::first(4)).during(2_600..4_650),
        change_to(Voters::first(4).minus(n(2))).during(4_700..6_750),
    ]);
    schedule
}

/// A member is down permanently, and a node with an empty log is to be added. That node is down as well, or on a slow
/// link. Or it was reachable until shortly before, and may have the log.
///
/// It looks for a leader that adds a node before it has caught up, so that commits have to wait for it.
pub fn late_newcomers(draw: &mut Draw) -> Schedule {
    let new = n(4);
    // Runs 0 to 2 have each fault with a long log. In run 3 the newcomer is down again, but lacks very little, which
    // finds a leader that takes a small gap as proof that the node has caught up.
    let has_short_log = draw.index == 3;
    let fault = draw.case(&[
        at(0).crash(new),
        Fault::Partition { side: vec![new], span: Span::new(850, PERMANENT_MS) },
        at(0).limit_bandwidth_for(new, 2_000, PERMANENT_MS),
    ]);
    let commands = if has_short_log { between(draw, 0, 8) } else { 150 };
    let entries = vec![
        fault.into(),
        clients_at(700).submit(commands),
        at(900).crash_for(Who::Follower, PERMANENT_MS),
        clients_at(1_300).every_ms(100).submit(28),
    ];
    let mut schedule = with_members(Voters::first(3), cluster_of(NODES).run_until(4_600, entries));
    schedule.entries.push(change_to(Voters::first(4)).during(1_250..4_250));
    schedule
}

/// An unreachable node is to be added to a sole member, which needs no other node.
///
/// It looks for a leader that adds the node anyway, and so loses its majority.
pub fn silent_newcomer(draw: &mut Draw) -> Schedule {
    let silent = Fault::Partition { side: vec![n(2)], span: Span::new(between(draw, 700, 1_300), PERMANENT_MS) };
    let mut schedule = with_members(
        Voters::first(1),
        cluster_of(NODES).run_until(3_300, vec![silent.into(), clients_at(1_350).every_ms(90).submit(15)]),
    );
    schedule.entries.push(change_to(Voters::first(2)).during(1_310..3_210));
    schedule
}

/// One of four members is down, one is to be removed, and another node is to be added. The newcomer gets the log before
/// that change is made, but is gone by then. Once added, it would be needed for a majority.
///
/// It looks for a leader that relies on an old answer of the newcomer.
pub fn gone_newcomer(draw: &mut Draw) -> Schedule {
    let at_ms = between(draw, 1_700, 1_750);
    let new = n(NODES);
    // The removal needs n2's answer. The delay holds up its commit until the newcomer has been silent for more than the
    // contract's 100 ms. The answers still arrive, so the leader has no reason to step down.
    let slow = at(at_ms - 10).delay_link_for(n(2), n(1), 200, 510);
    let lost = [(n(3), 1_500), (new, at_ms + between(draw, 40, 50))].map(|(node, at_ms)| at(at_ms).crash(node));
    let entries = [slow, clients_at(600).every_ms(20).submit(5), clients_at(at_ms + 600).every_ms(50).submit(10)]
        .into_iter()
        .chain(lost)
        .collect();
    let mut schedule = with_members(Voters::first(1), cluster_of(NODES).run_until(at_ms + 1_700, entries));
    let left = Voters::first(3);
    schedule.entries.extend([
        change_to(Voters::first(4)).during(450..1_450),
        change_to(left).once_at(at_ms),
        change_to(left.plus(new)).every_ms(7).during(at_ms + 1..at_ms + 36),
    ]);
    schedule
}
