//! Paxos scenarios in which agreement depends on one promise or acceptance on an acceptor's disk. They look for
//! such a record that is lost in a restart, after a torn write or in a compaction, and for ballots that are stored
//! or compared wrongly.
//!
//! All have three nodes and a fixed latency, so that a fault can hit a known phase of an attempt. The searches
//! cover short runs of this kind.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use harness::simulation::at;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Random, Span, When};

use self::Remembered::{
    AcceptanceAfter, HighAcceptance, HighPromise, NewBallot, OldPromise, PromiseAfterAcceptance, PromiseAfterPromise,
};
use super::super::contract::MAX_REQUESTS;
use super::{
    ACCEPTANCES_SENT_MS, ATTEMPT_MS, Entries, PROMISES_SENT_MS, RESTART_CYCLE_MS, SILENCE_MS, START_MS, Schedule,
    fill_disks, shortened, torn_write, with_fixed_latency, with_values,
};

/// One attempt of a proposer, which reaches only its partner.
#[derive(Clone, Copy)]
struct Turn {
    proposer: NodeId,
    partner: NodeId,
    /// The number of ballots that the proposer uses up first, to raise the ballot of this attempt.
    wasted_ballots: u64,
}

fn turn(proposer: NodeId, partner: NodeId) -> Turn {
    Turn { proposer, partner, wasted_ballots: 0 }
}

impl Turn {
    fn after_ballots(self, wasted_ballots: u64) -> Self {
        Turn { wasted_ballots, ..self }
    }
}

// The numbers of ballots with which `fill_disks` leaves the disks in these states.
const EMPTY_DISKS: u64 = 0;
const ONE_TORN_RECORD: u64 = 3;
const TWO_TORN_RECORDS: u64 = 6;
const THREE_TORN_RECORDS: u64 = 9;
/// The last turn follows the others without a pause.
const NO_SILENCE_MS: u64 = 0;

/// The one fact that an acceptor must remember, which the outcome [`depends_on`].
#[derive(Clone, Copy)]
enum Remembered {
    /// It has accepted an old value again, with a new ballot.
    NewBallot,
    /// It has made a promise after another promise.
    PromiseAfterPromise,
    /// It has made a promise after an acceptance.
    PromiseAfterAcceptance,
    /// It has made a promise minutes ago.
    OldPromise,
    /// It has promised a very high ballot.
    HighPromise,
    /// It has accepted a very high ballot.
    HighAcceptance,
    /// It has accepted a value after this many promises.
    AcceptanceAfter(u64),
}

/// The ways to give three roles to three nodes. They matter because node names often order ballots.
const ROLES: [[usize; 3]; 6] = [[0, 1, 2], [2, 1, 0], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1]];

/// Other roles for each run of a scenario.
fn roles_in_turn(draw: &Draw) -> [usize; 3] {
    draw.case(&ROLES)
}

/// Three nodes take turns, each with one partner. Only the last ballot can succeed, and its proposer then dies. So
/// one `fact` that an acceptor must remember settles the outcome. The run begins by filling the disks with
/// `earlier_ballots`. If there are any, the acceptor also crashes during a silence.
fn depends_on(draw: &mut Draw, fact: Remembered, roles: [usize; 3], earlier_ballots: u64) -> Schedule {
    let [a, b, c] = roles.map(NodeId::new);
    // Each wasted ballot takes a request, so `few`, `many` and the turns together have to fit into `MAX_REQUESTS`.
    // `many` (270) is 14 if it is cut to a byte, which is then lower than `few`.
    let few = 25;
    let many = MAX_REQUESTS - 30;
    let turns = match fact {
        NewBallot => vec![turn(a, c), turn(b, c), turn(c, a)],
        PromiseAfterPromise => vec![turn(c, c), turn(b, c), turn(a, c)],
        PromiseAfterAcceptance => vec![turn(c, a), turn(b, a), turn(b, c), turn(a, c)],
        OldPromise => vec![turn(b, c), turn(a, c)],
        HighPromise => vec![turn(b, c).after_ballots(many), turn(a, c).after_ballots(few)],
        HighAcceptance => vec![turn(b, c).after_ballots(few), turn(a, c).after_ballots(many)],
        AcceptanceAfter(promises) => vec![turn(a, c).after_ballots(promises)],
    };
    let silence_ms = if matches!(fact, OldPromise) { SILENCE_MS } else { NO_SILENCE_MS };
    shortened(in_turns(&turns, silence_ms, [a, b, c], earlier_ballots, &mut draw.random))
}

/// An acceptance follows any number of promises up to 32, because any write may be the one that compacts a log.
///
/// It looks for a compaction that keeps the wrong record.
pub fn acceptance_after_promises(draw: &mut Draw) -> Schedule {
    let promises = draw.case(&Vec::from_iter(0..=32));
    depends_on(draw, AcceptanceAfter(promises), roles_in_turn(draw), EMPTY_DISKS)
}

/// A promise is very old, a ballot is very high, or an acceptance comes late in a long log.
///
/// It looks for promises that expire, rounds that are truncated, and compactions that lose an acceptance.
pub fn old_or_high_ballots(draw: &mut Draw) -> Schedule {
    let mut facts = vec![OldPromise, OldPromise, HighAcceptance, HighPromise];
    // Longer logs are expensive, so only the usual limits are tried: the acceptance is write 32, 64, 100, 128 or 256,
    // or the next one. A design may or may not count the torn record.
    facts.extend([32, 63, 98, 99, 62, 254, 255, 64, 100, 126, 127].map(AcceptanceAfter));
    depends_on(draw, draw.case(&facts), roles_in_turn(draw), EMPTY_DISKS)
}

/// The deciding ballots have rounds that a byte can't count.
///
/// It looks for a round that is stored or compared in eight bits.
pub fn rounds_above_255(draw: &mut Draw) -> Schedule {
    let fact = draw.case(&[NewBallot, PromiseAfterPromise, PromiseAfterAcceptance]);
    depends_on(draw, fact, ROLES[0], u8::MAX.into())
}

/// A promise is written after several torn records. In the first six runs it follows an acceptance.
///
/// It looks for an acceptor that restores an older promise than its last one.
pub fn worn_disks(draw: &mut Draw) -> Schedule {
    let is_first_pass_through_roles = draw.index < ROLES.len() as u64;
    let fact = if is_first_pass_through_roles { PromiseAfterAcceptance } else { PromiseAfterPromise };
    depends_on(draw, fact, roles_in_turn(draw), THREE_TORN_RECORDS)
}

/// A promise is written after several torn records, and is needed minutes later.
///
/// It looks for a promise that expires, or that a restart during the silence loses.
pub fn worn_disks_and_silence(draw: &mut Draw) -> Schedule {
    depends_on(draw, OldPromise, roles_in_turn(draw), THREE_TORN_RECORDS)
}

/// An acceptance is written after one, two or three torn records.
///
/// It looks for an acceptor that stops reading its log at a torn record.
pub fn torn_records(draw: &mut Draw) -> Schedule {
    // Tokens depend on the choice of roles, here and in the other scenarios that fix them.
    depends_on(draw, AcceptanceAfter(0), ROLES[3], draw.case(&[ONE_TORN_RECORD, TWO_TORN_RECORDS, THREE_TORN_RECORDS]))
}

/// A promise follows an acceptance, about as many writes into the log as a usual limit allows.
///
/// It looks for a compaction that keeps the acceptance, but not the later promise.
pub fn promise_fills_the_log(draw: &mut Draw) -> Schedule {
    const USUAL_LIMITS: [u64; 4] = [32, 64, 100, 16];
    // The turns add a few writes, and their number depends on the design. So the log starts 2 to 5 short of each limit.
    let mut counts: Vec<u64> = (2..=5).flat_map(|short_by| USUAL_LIMITS.map(|limit| limit - short_by)).collect();
    counts.push(256 - 4);
    let earlier_ballots = draw.case(&counts);
    depends_on(draw, PromiseAfterAcceptance, ROLES[2], earlier_ballots)
}

/// An acceptor or a proposer has to order two ballots whose rounds differ in their number of digits or bits.
///
/// It looks for ballots that are compared as text, or by only some of their bits.
pub fn rounds_far_apart(draw: &mut Draw) -> Schedule {
    // The rounds are about 5 and 18, or 51 and 136. Each pair has the wrong order as text, and also if it is cut to 4
    // or to 7 bits, respectively.
    let (first_ballots, second_ballots) = draw.case(&[(4, 17), (17, 4), (50, 135), (135, 50)]);
    let mut nodes = [0, 1, 2].map(NodeId::new);
    nodes.shuffle(&mut draw.random);
    let [a, b, c] = nodes;
    let turns = [turn(b, c).after_ballots(first_ballots), turn(a, c).after_ballots(second_ballots)];
    shortened(in_turns(&turns, NO_SILENCE_MS, nodes, EMPTY_DISKS, &mut draw.random))
}

/// Plays these turns among three nodes, with a silence before the last turn, and then asks the second node.
///
/// A proposer wastes ballots by being asked and restarted again and again. With several turns it does so in isolation,
/// which only raises its round. With a single turn the partner hears these ballots, so that its log fills with
/// promises, and the first of those records is torn.
fn in_turns(
    turns: &[Turn],
    silence_ms: u64,
    nodes: [NodeId; 3],
    earlier_ballots: u64,
    random: &mut Random,
) -> Schedule {
    let mut entries = Entries::new();
    let mut requests = Vec::new();
    let mut at_ms = fill_disks(&nodes, earlier_ballots, &mut entries, &mut requests);
    for (index, &Turn { proposer, partner, wasted_ballots }) in turns.iter().enumerate() {
        let is_last = index + 1 == turns.len();
        if is_last && silence_ms > 0 {
            at_ms += silence_ms;
            if earlier_ballots > 0 {
                // Depending on the roles, the partner is down for the whole silence, or only at its end.
                let down_ms = if proposer < partner { 2 } else { silence_ms };
                entries.push(at(at_ms - down_ms).crash_for(partner, down_ms - 1));
            }
        }
        let side = if proposer == partner { vec![proposer] } else { vec![proposer, partner] };
        let attempt_ms = at_ms + RESTART_CYCLE_MS * wasted_ballots;
        if wasted_ballots > 0 {
            let when = When::Every(RESTART_CYCLE_MS, Span::new(at_ms + 1, attempt_ms));
            entries.push(at(0).crash_when(proposer, when, Some(1)));
            if turns.len() == 1 {
                entries.extend([
                    Fault::Partition { side: side.to_vec(), span: Span::new(at_ms, attempt_ms - 1) }.into(),
                    torn_write(partner, 1).into(),
                ]);
            } else {
                entries.push(Fault::Partition { side: vec![proposer], span: Span::new(at_ms, attempt_ms - 1) }.into());
            }
        }
        requests.extend((0..=wasted_ballots).map(|nth| (at_ms + RESTART_CYCLE_MS * nth, proposer)));

        // Only the last proposer gets its accept through. It dies before it can announce the decision.
        let cut_ms = attempt_ms + if is_last { ACCEPTANCES_SENT_MS } else { PROMISES_SENT_MS };
        let until_ms = attempt_ms + ATTEMPT_MS;
        entries.extend([
            Fault::Partition { side: side.to_vec(), span: Span::new(attempt_ms, until_ms) }.into(),
            Fault::Partition { side: vec![proposer], span: Span::new(cut_ms, until_ms) }.into(),
        ]);
        // Any time would do after the proposer has its answers (four hops) that lets a restart finish before the next
        // turn.
        let crash_ms = until_ms - 4;
        entries.push(if is_last { at(crash_ms).crash(proposer) } else { at(crash_ms).crash_for(proposer, 1) });
        if proposer != partner && silence_ms == 0 {
            entries.push(at(crash_ms).crash_for(partner, 1));
        }
        at_ms = until_ms;
    }
    requests.push((at_ms + 1, nodes[1]));
    entries.extend(with_values(requests, random));
    with_fixed_latency(3, at_ms, entries)
}

/// How many ballots an acceptor has heard when its compaction is [`interrupted`].
#[derive(Clone, Copy)]
enum LogLength {
    /// More than 64.
    Dozens,
    /// More than a byte can count.
    Hundreds,
    /// As many as a proposer uses that retries for minutes.
    Longest,
}

/// A proposer decides and dies. Its partner never learns the decision, so the outcome depends on its acceptance. It
/// hears many ballots that it can't answer, and restarts. It crashes between two writes, before and in the restart.
/// Each of these crashes keeps the first `kept_writes` writes, because a compaction may share its sync with other writes.
fn interrupted(draw: &mut Draw, log: LogLength, kept_writes: usize) -> Schedule {
    // Each length has another node as its proposer, because node names often order ballots.
    let (first, ballots, wait_ms) = match log {
        LogLength::Dozens => (0, 70, 0),
        LogLength::Hundreds => (1, 260, 0),
        LogLength::Longest => (2, 1, SILENCE_MS),
    };
    let [node, partner, third] = [0, 1, 2].map(|role| NodeId::new((role + first) % 3));
    let decided_ms = START_MS + ATTEMPT_MS;
    let restart_ms = decided_ms + 10 + RESTART_CYCLE_MS * ballots + wait_ms;
    let heal_ms = restart_ms + 10;
    let mut entries = vec![
        at(0).isolate_for(third, decided_ms),
        Fault::Partition { side: vec![node], span: Span::new(START_MS + ACCEPTANCES_SENT_MS, decided_ms) }.into(),
        at(decided_ms - 4).crash(node),
    ];
    entries.extend([
        Fault::OneWay { from: vec![partner], to: vec![third], span: Span::new(decided_ms, heal_ms) }.into(),
        at(restart_ms).crash_for(partner, 1),
    ]);
    entries.extend((1..ballots).map(|nth| at(decided_ms - 2 + RESTART_CYCLE_MS * nth).crash_for(third, 1)));
    for when in [decided_ms, restart_ms].map(When::Halfway) {
        entries.push(at(0).keeping(Keep::First(kept_writes)).crash_when(partner, when, Some(1)));
    }
    let requests = (0..ballots)
        .map(|nth| (decided_ms + RESTART_CYCLE_MS * nth, third))
        .chain([(START_MS, node), (heal_ms + 1, partner)]);
    entries.extend(with_values(requests.collect(), &mut draw.random));
    shortened(with_fixed_latency(3, heal_ms, entries))
}

/// A compaction is [`interrupted`] by crashes that keep one write.
///
/// It looks for a compaction that removes the old log before it writes the new one.
pub fn compaction_keeps_one_write(draw: &mut Draw) -> Schedule {
    let log = draw.case(&[LogLength::Dozens, LogLength::Hundreds, LogLength::Longest]);
    let kept_writes = 1;
    interrupted(draw, log, kept_writes)
}

/// A compaction is [`interrupted`] by crashes that keep two or three writes.
///
/// It looks for an acceptor that appends a record, removes its log and writes the new one, all before one sync.
pub fn compaction_keeps_writes(draw: &mut Draw) -> Schedule {
    let (log, kept_writes) = draw.case(&[(LogLength::Dozens, 2), (LogLength::Hundreds, 2), (LogLength::Dozens, 3)]);
    interrupted(draw, log, kept_writes)
}

/// An acceptance after `promises` promises settles the outcome. The acceptor's crash keeps its unsynced writes, such as
/// a removal of records. Then the acceptor is idle for `rest_ms`, or down in every second schedule.
fn deciding_acceptance(draw: &mut Draw, promises: u64, rest_ms: u64) -> Schedule {
    let nodes = [0, 1, 2].map(NodeId::new);
    let is_down = rest_ms > 0 && draw.case(&[true, false]);
    let Schedule { setup, mut entries } = in_turns(
        &[turn(nodes[0], nodes[2]).after_ballots(promises)],
        NO_SILENCE_MS,
        nodes,
        EMPTY_DISKS,
        &mut draw.random,
    );
    for entry in &mut entries {
        match entry {
            // Only the last request comes after `heal_ms`, and only the acceptor restarts at a fixed time.
            Entry::Ask { at_ms, .. } if *at_ms > setup.heal_ms => *at_ms += rest_ms,
            Entry::Fault(Fault::Crash { when: When::At(_), back_after_ms: Some(back_ms), keep, .. }) => {
                *back_ms = if is_down { rest_ms } else { 1 };
                *keep = Keep::Everything;
            }
            _ => {}
        }
    }
    shortened(with_fixed_latency(3, setup.heal_ms + rest_ms, entries))
}

/// The [`deciding_acceptance`] comes when a log of a usual size is full.
///
/// It looks for a compaction that loses the record which triggered it.
pub fn full_log(draw: &mut Draw) -> Schedule {
    deciding_acceptance(draw, draw.case(&[15, 16, 31, 32, 63, 64, 127, 255]), NO_SILENCE_MS)
}

/// The [`deciding_acceptance`] is needed minutes later.
///
/// It looks for an acceptor that drops its acceptance after a long time without messages.
pub fn long_rest(draw: &mut Draw) -> Schedule {
    let promises = 0;
    deciding_acceptance(draw, promises, SILENCE_MS)
}
