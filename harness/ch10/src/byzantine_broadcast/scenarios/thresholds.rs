//! Scenarios in which the votes of Bracha's broadcast end exactly at a quorum, or one vote below it. Random runs of
//! large clusters rarely do that.
//!
//! A cluster has 3f + 1 nodes, and the last f (`faults`) are liars.

use harness::exercise::Draw;
use harness::processes::Who;
use harness::simulation::{at, n};
use sim::{Pick, Random};

use super::building_blocks::{
    Entries, FIXED_LATENCY_US, MAX_DELAY_MS, Run, START_MS, Schedule, correct_nodes, request_at, with_liars,
};
use super::lies::{Lie, RIVAL, VALUE, full_support, lies_about_first, obvious_lies};
use crate::byzantine_broadcast::contract::{Ask, Broadcast, SOON_MS, Value};
use crate::byzantine_broadcast::world::Action;

/// The point at which the votes end.
#[derive(Clone, Copy, PartialEq)]
enum Tally {
    /// One value gets 2f echoes and the other 2f + 1. The liars send `Ready` for both.
    SplitWithReadies,
    /// The correct nodes are split in the same way, but the liars vote at fewer of them.
    SplitWithFewVotes,
    /// n1 gets 2f readies, and the others f fewer.
    OneReadyShort,
    /// n1 gets 2f + 1 readies, and the others f fewer.
    OneNodeDelivers,
    /// Only the liars vote, for a broadcast that n1 has never made.
    OnlyLiars,
}

const TALLIES: [Tally; 5] =
    [Tally::SplitWithReadies, Tally::SplitWithFewVotes, Tally::OneReadyShort, Tally::OneNodeDelivers, Tally::OnlyLiars];

impl Tally {
    fn schedule(self, faults: usize) -> Schedule {
        use Lie::{AllKinds, Init, InitAndEcho, Nothing};
        // The correct nodes form four groups: n1, the rest of the first f, a middle group, and all others. With 2f
        // readies nobody may deliver, however many echoes there are. So in that case as many nodes as possible get an
        // `Init`.
        let middle = if self == Tally::OneReadyShort { faults } else { 1 };
        let group_sizes = [1, faults - 1, middle, faults + 1 - middle];
        let lie_to_each_group = match self {
            Tally::SplitWithReadies => [AllKinds(VALUE), AllKinds(VALUE), AllKinds(RIVAL), AllKinds(RIVAL)],
            Tally::SplitWithFewVotes => [InitAndEcho(VALUE), Init(VALUE), AllKinds(RIVAL), InitAndEcho(RIVAL)],
            Tally::OneReadyShort => [AllKinds(VALUE), InitAndEcho(VALUE), Init(VALUE), Nothing],
            Tally::OneNodeDelivers => [AllKinds(VALUE), InitAndEcho(VALUE), InitAndEcho(VALUE), Nothing],
            Tally::OnlyLiars => [AllKinds(VALUE), AllKinds(VALUE), AllKinds(VALUE), Nothing],
        };
        let lies: Vec<Lie> =
            lie_to_each_group.into_iter().zip(group_sizes).flat_map(|(lie, size)| vec![lie; size]).collect();
        let setup = Run { latency_us: FIXED_LATENCY_US, ..with_liars(faults) };
        let origin = if self == Tally::OnlyLiars { n(1) } else { n(setup.nodes) };
        Schedule { entries: lies_about_first(&setup, origin, &lies, START_MS), setup }
    }
}

/// Every tally, with f from 2 to 4. Finds quorums that are off by one, or right only for four nodes.
pub fn large_clusters(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let tally = cases.next(&TALLIES);
    let faults = cases.next(&[2, 3, 4]);
    tally.schedule(faults)
}

/// The origin first makes every correct node echo: most of them one value, and the others a rival. The liars' echoes
/// then make f or f + 1 nodes ready, and their readies go only to n1. So n1 is one `Ready` short, or has just enough.
///
/// A node may also echo because of the votes of others, or take a `Ready` or an `Init` for an `Echo`. In a [`Tally`]
/// such extra echoes make every node ready. Here no node has an echo left, so wrong thresholds for `Ready` show in any
/// design.
pub fn no_echoes_left(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let faults = cases.next(&[1, 2, 3, 4]);
    let ready_nodes = cases.next(&[faults, faults + 1]);
    // These are the fewest that the liars can make a quorum of, and the most that are no quorum without them.
    let supporters = cases.next(&[faults + 1, 2 * faults]);
    let mut inits = vec![Lie::Init(RIVAL); 2 * faults + 1];
    inits[..supporters].fill(Lie::Init(VALUE));
    let mut votes = vec![Lie::Echo(VALUE); ready_nodes];
    votes[0] = Lie::EchoAndReady(VALUE);

    let setup = Run { latency_us: FIXED_LATENCY_US, ..with_liars(faults) };
    let origin = n(setup.nodes);
    let mut entries = lies_about_first(&setup, origin, &inits, START_MS);
    entries.extend(lies_about_first(&setup, origin, &votes, START_MS + 1));
    Schedule { setup, entries }
}

/// n1 is asked to broadcast. The liars' echoes make n2 ready, and its `Ready` and theirs make n3 ready. Until then n3
/// hears from no other correct node, so it has no reason to echo. The others have too few readies, and need that echo.
/// Finds nodes that don't echo once they are ready, even if they also echo what f + 1 nodes have echoed.
pub fn ready_before_any_reason_to_echo(draw: &mut Draw) -> Schedule {
    /// Longer than even the slowest code takes to make n3 ready.
    const DELAY_MS: u64 = SOON_MS + 100;
    // With one liar, the readies of n2 and n3 would be enough for the others.
    let faults = draw.case(&[2, 3, 4]);
    let run = with_liars(faults);
    let lies = [Lie::Nothing, Lie::Echo(VALUE), Lie::Ready(VALUE)];
    let mut entries = vec![request_at(START_MS, n(1), Ask { number: 1, value: Value(VALUE) })];
    entries.extend(lies_about_first(&run, n(1), &lies, START_MS));
    for from in correct_nodes(&run).into_iter().filter(|node| ![n(2), n(3)].contains(node)) {
        entries.push(at(0).delay_link_for(from, n(3), DELAY_MS, DELAY_MS));
    }
    // The last 50 ms are a margin for the ordinary latency.
    let heal_ms = 2 * DELAY_MS + 50;
    Schedule { setup: Run { latency_us: FIXED_LATENCY_US, heal_ms, end_ms: heal_ms + 2 * SOON_MS, ..run }, entries }
}

/// The liars give themselves away to n1, both before and after they vote. Finds nodes that lower their quorums once
/// they know who lies.
pub fn exposed_liars(draw: &mut Draw) -> Schedule {
    let faults = draw.case(&[1, 2]);
    let tally = draw.case(&[Tally::SplitWithReadies, Tally::OneReadyShort, Tally::OnlyLiars]);
    let Schedule { setup, mut entries } = tally.schedule(faults);
    entries.extend(obvious_lies(&mut draw.random, &setup, n(1), Broadcast { origin: n(1), number: 2 }, 0));
    entries.extend(exposure_after_the_votes(&setup, &mut draw.random));
    Schedule { setup, entries }
}

/// The liars vote, and only then give themselves away. Later they change their value, and change it back. Finds nodes
/// that count a voter again.
pub fn changing_votes(draw: &mut Draw) -> Schedule {
    let tally = draw.case(&TALLIES);
    let faults = draw.random.pick(&[1, 2]);
    let late_ms = draw.random.pick(&[2_000, MAX_DELAY_MS]);
    let Schedule { setup, mut entries } = tally.schedule(faults);
    entries.extend(exposure_after_the_votes(&setup, &mut draw.random));
    for origin in [n(1), n(setup.nodes)] {
        entries.extend(full_support(&setup, Broadcast { origin, number: 1 }, &[RIVAL + 1, VALUE], late_ms));
    }
    Schedule { setup: Run { end_ms: setup.end_ms + late_ms, ..setup }, entries }
}

fn exposure_after_the_votes(run: &Run, random: &mut Random) -> Entries {
    obvious_lies(random, run, n(1), Broadcast { origin: n(run.nodes), number: 1 }, START_MS + 1)
}

/// n1 delivers, and n2 needs the `Ready` of n3. For over a second, the liar sends n3 a vote every millisecond. Finds
/// nodes that wait for a pause in the votes before they act.
pub fn constant_votes() -> Schedule {
    let mut schedule = Tally::OneNodeDelivers.schedule(1);
    let origin = n(4);
    let votes =
        [RIVAL, RIVAL + 1].map(|value| Lie::EchoAndReady(value).messages(Broadcast { origin, number: 1 })).concat();
    for (vote, at_ms) in votes.iter().zip(START_MS..) {
        // Four votes take turns, so 260 rounds last 1,040 ms: longer than a delivery may take, and within the
        // contract's 300 repetitions of a message. An `Aimed` entry can repeat an action.
        schedule.entries.push(at(at_ms).ask_repeatedly(
            Who::Node(origin),
            Action::Lie(n(3), vec![*vote]),
            260,
            votes.len() as u64,
        ));
    }
    schedule
}
