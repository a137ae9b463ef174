//! Scenarios for the promise that removed elements take no space. The rule measures each disk at the end of the run.
//!
//! The set is a guest list, so its elements are called guests. The number of guests is often prime, so that the last
//! change does not fill a log of a round size and trigger a compaction by luck. A *costly* guest has the name that
//! takes the most space. `When::Halfway(ms)` is a node's first sync of several writes after that time, which is
//! typically a compaction.

use harness::exercise::Draw;
use harness::processes::{Run, Who, variety};
use harness::simulation::{at, n};
use rand::RngExt;
use sim::disk::Keep;
use sim::{Pick, Random, When};

use super::guests::{ADD_THEN_REMOVE, NEW_GUESTS, costly_guest};
use super::{CONVERGED_MS, MAX_IDLE_MS, Schedule, case_or_last};
use crate::or_set::world::{Change, MAX_ELEMENTS, guest_by_number};
use crate::replicas::Ask;
use crate::replicas::builder::{BRIEF_DOWNTIME_MS, Repeat, ReplicaRun, TORN};
use crate::replicas::schedules::BUSY_MS;

/// All nodes add the same guest hundreds of times. Finds nodes that keep a tag for every addition.
pub fn same_guest(draw: &mut Draw) -> Schedule {
    let additions = Ask::Next("must add ann", |_, _| Change::add("ann"));
    into_a_partition(draw, additions, Repeat::burst(200)).heal_at_ms(BUSY_MS)
}

/// Each node adds and removes 175 guests, and is then read often. Finds tombstones, and compactions that a read postpones.
pub fn visits(draw: &mut Draw) -> Schedule {
    /// One read every 50 ms of the two seconds after the last fault.
    const READS: u64 = 41;
    into_a_partition(draw, ADD_THEN_REMOVE, Repeat::burst(350)).heal_and_read(BUSY_MS, READS)
}

/// A few guests come and go, and later hundreds. One guest stays, and the nodes are idle after both series. Finds
/// tombstones that are kept off the disk, and are still in every message.
pub fn few_and_many_visits() -> Schedule {
    const NODES: usize = 2;
    const IDLE_MS: u64 = 3 * CONVERGED_MS;
    let mut schedule = ReplicaRun::with_nodes(NODES);
    schedule.at_ms(10).change(n(2), Change::add("cleo"));
    schedule.at_ms(10).repeat(n(1), ADD_THEN_REMOVE, Repeat::burst(20));
    schedule.at_ms(IDLE_MS).repeat(n(1), ADD_THEN_REMOVE, Repeat::burst(600));
    Schedule { setup: Run::of(NODES, IDLE_MS + BUSY_MS, 2 * IDLE_MS + BUSY_MS), entries: schedule.into_entries() }
}

/// All nodes make these changes, and a partition begins meanwhile. One more guest is added and stays.
fn into_a_partition(draw: &mut Draw, changes: Ask<Change>, repeat: Repeat) -> ReplicaRun<Change> {
    let mut schedule = ReplicaRun::with_nodes(draw.random.random_range(2..=3));
    schedule.at_ms(10).repeat_at(Who::Everybody, changes, repeat);
    schedule.at_ms(400).change(n(1), Change::add("cleo"));
    schedule.fault(at(100).isolate_for(n(1), BUSY_MS - 100));
    schedule
}

/// n1 adds and removes guests, and n2 removes guests who were never added. A minute without any request follows. Finds
/// nodes that compact only when they are read, or whose disk grows while they are idle.
pub fn never_read(_: &mut Draw) -> Schedule {
    const NODES: usize = 2;
    const GUESTS: u64 = 23;
    let needless_removals = Ask::Next("must remove a guest", |_, nth| Change::remove(costly_guest(nth)));
    let mut schedule = ReplicaRun::with_nodes(NODES);
    schedule.at_ms(10).repeat(n(1), ADD_THEN_REMOVE, Repeat::burst(2 * GUESTS));
    schedule.at_ms(10).repeat(n(2), needless_removals, Repeat::burst(GUESTS));
    // With wall clocks that are far ahead, a stored time takes the most space.
    schedule.faults([n(1), n(2)].map(|node| at(0).offset_clock(node, variety::FORWARD_MS)));
    Schedule { setup: Run::of(NODES, BUSY_MS, BUSY_MS + MAX_IDLE_MS), entries: schedule.into_entries() }
}

#[derive(Clone, Copy, PartialEq)]
enum EarlierCrash {
    None,
    TearsARecord,
    InterruptsACompaction,
}

/// n1 adds guests, n1 or n2 removes them, and all nodes restart soon after. n3 receives nothing from n1, so it may learn
/// of the removals first. Finds nodes that forget a pending compaction in a crash.
pub fn crash_when_all_have_left(draw: &mut Draw) -> Schedule {
    const GUESTS: u64 = 47;
    const FIRST_REMOVAL_MS: u64 = 410;
    const LAST_REMOVAL_MS: u64 = FIRST_REMOVAL_MS + GUESTS - 1;
    let (remover, earlier_crash) = case_or_last(
        draw,
        &[(n(1), EarlierCrash::None), (n(2), EarlierCrash::TearsARecord), (n(2), EarlierCrash::InterruptsACompaction)],
    );
    let wait_ms = if earlier_crash == EarlierCrash::TearsARecord { draw.random.random_range(100..=500) } else { 1 };
    let restart_ms = LAST_REMOVAL_MS + wait_ms;
    let removals = Ask::Next("must remove a guest", |_, nth| Change::remove(guest_by_number(nth % GUESTS as usize)));

    let mut schedule = ReplicaRun::with_nodes(3);
    schedule.at_ms(10).repeat(n(1), NEW_GUESTS, Repeat::burst(GUESTS));
    schedule.at_ms(FIRST_REMOVAL_MS).repeat(remover, removals, Repeat::burst(GUESTS));
    schedule.fault(at(0).block_for(&[n(1)], &[n(3)], restart_ms));
    schedule.at_ms(restart_ms).restart_all();
    match earlier_crash {
        EarlierCrash::None => {}
        EarlierCrash::TearsARecord => schedule.fault(at(0).keeping(TORN).crash_when(
            n(2),
            When::BeforeSync(GUESTS as u32),
            Some(BRIEF_DOWNTIME_MS),
        )),
        EarlierCrash::InterruptsACompaction => schedule.at_ms(30).restart_during_next_compaction(n(1)),
    }
    schedule.heal_at_ms(restart_ms + 5)
}

/// One node or three add and remove guests, and crash in the compaction that follows their last change. Finds nodes that
/// don't finish an interrupted compaction when they restart. A single writer gets no update that could remind it.
pub fn last_compaction(draw: &mut Draw) -> Schedule {
    const CHANGES: u64 = 2 * 47;
    let kept_writes_by_writer = draw.case(&[vec![0, 1, 2], vec![1], vec![2]]);
    let mut schedule = ReplicaRun::with_nodes(kept_writes_by_writer.len().max(2));
    for (node, kept_writes) in schedule.nodes().into_iter().zip(kept_writes_by_writer) {
        schedule.at_ms(1).repeat(node, ADD_THEN_REMOVE, Repeat::burst(CHANGES));
        let when = When::Halfway(CHANGES + 1);
        schedule.fault(at(0).keeping(Keep::First(kept_writes)).crash_when(node, when, Some(BRIEF_DOWNTIME_MS)));
    }
    schedule.heal_at_ms(CONVERGED_MS)
}

/// Guests with the longest names are added, and then all of them or a few are removed.
///
/// Finds disks that are too large for the guests who remain.
pub fn some_leave(draw: &mut Draw) -> Schedule {
    let scenario = case_or_last::<fn(&mut Random) -> _>(draw, &[all_leave_after_a_clock_jump, few_leave_a_full_set]);
    scenario(&mut draw.random)
}

const MAX_COSTLY_REMOVALS: u64 = 30;
const COSTLY_ADDITIONS: Ask<Change> = Ask::Next("must add another guest", |_, nth| Change::add(costly_guest(nth)));
const COSTLY_REMOVALS: Ask<Change> =
    Ask::Next("must remove a guest", |_, nth| Change::remove(costly_guest(nth % MAX_COSTLY_REMOVALS as usize)));

/// n1 adds guests, all wall clocks jump back, and n1 removes the guests. Finds nodes that shrink their disk only after a
/// change of their own, or at a time of the wall clock.
fn all_leave_after_a_clock_jump(random: &mut Random) -> Schedule {
    const REMOVAL_MS: u64 = CONVERGED_MS + 1;
    let mut schedule = ReplicaRun::with_nodes(random.random_range(2..=3));
    schedule.at_ms(10).repeat(n(1), COSTLY_ADDITIONS, Repeat::burst(MAX_COSTLY_REMOVALS));
    schedule.at_ms(REMOVAL_MS).repeat(n(1), COSTLY_REMOVALS, Repeat::burst(MAX_COSTLY_REMOVALS));
    make_other_nodes_write(&mut schedule, random);
    let by_ms = random.pick(&[-60_000, variety::BACK_MS]);
    schedule.faults(schedule.nodes().into_iter().map(|node| at(CONVERGED_MS).jump_clock(node, by_ms)));
    schedule.heal_at_ms(REMOVAL_MS + MAX_COSTLY_REMOVALS + 1)
}

/// Five nodes fill the set with the same guests, and n1 removes a few. Finds nodes that need too many bytes per guest.
fn few_leave_a_full_set(random: &mut Random) -> Schedule {
    const REMOVAL_MS: u64 = 450;
    let removals = random.random_range(0..=5);
    let mut schedule = ReplicaRun::with_nodes(5);
    // One place in the set is left for the guest whom `make_other_nodes_write` adds.
    schedule.at_ms(10).repeat_at(Who::Everybody, COSTLY_ADDITIONS, Repeat::burst(MAX_ELEMENTS as u64 - 1));
    schedule.at_ms(REMOVAL_MS).repeat(n(1), COSTLY_REMOVALS, Repeat::burst(removals));
    make_other_nodes_write(&mut schedule, random);
    // The loss makes all additions concurrent, and saves some expensive joins of full sets.
    schedule.fault(at(0).lose_messages_for(100, 350));
    schedule.heal_at_ms(REMOVAL_MS + removals + 1)
}

/// Each node but n1 makes its last change before the removals, so it stores the set while that is large.
fn make_other_nodes_write(schedule: &mut ReplicaRun<Change>, random: &mut Random) {
    for node in schedule.nodes().into_iter().skip(1) {
        schedule.at_ms(random.random_range(300..450)).change(node, Change::add("cleo"));
    }
}

/// n2 has a full set on its disk, perhaps in many pieces, and learns all at once that n1 has removed the guests. It gets
/// those messages twice, or it crashes while it frees the pieces. Finds nodes that leave some pieces behind.
pub fn all_leave_at_once(draw: &mut Draw) -> Schedule {
    /// One place in the set is left for n2's own guest.
    const GUESTS: u64 = MAX_ELEMENTS as u64 - 1;
    const LOSS_FROM_MS: u64 = 600;
    /// Any time after the last removal would do.
    const LOSS_UNTIL_MS: u64 = LOSS_FROM_MS + GUESTS + 27;
    const HEAL_MS: u64 = LOSS_UNTIL_MS + 600;
    let writes_kept_in_a_crash = draw.case(&[None, Some(2), Some(3), Some(4)]);
    let removals = Ask::Next("must remove a guest", |_, nth| Change::remove(guest_by_number(nth % GUESTS as usize)));

    let mut schedule = ReplicaRun::with_nodes(2);
    schedule.at_ms(3).repeat(n(1), NEW_GUESTS, Repeat::burst(GUESTS));
    // A change of its own makes n2 sync what it has received.
    schedule.at_ms(LOSS_FROM_MS - 10).change(n(2), Change::add("cleo"));
    schedule.at_ms(LOSS_FROM_MS + 1).repeat(n(1), removals, Repeat::burst(GUESTS));
    schedule.fault(at(LOSS_FROM_MS).block_for(&[n(1)], &[n(2)], LOSS_UNTIL_MS - LOSS_FROM_MS));
    match writes_kept_in_a_crash {
        None => schedule.fault(at(LOSS_UNTIL_MS).duplicate_messages_for(100, HEAL_MS - LOSS_UNTIL_MS)),
        Some(writes) => schedule.fault(at(0).keeping(Keep::First(writes)).crash_when(
            n(2),
            When::Halfway(LOSS_UNTIL_MS),
            Some(BRIEF_DOWNTIME_MS),
        )),
    }
    schedule.heal_at_ms(HEAL_MS)
}
