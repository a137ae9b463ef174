//! Tests how shrinking lowers the numbers of a failing schedule: its repetitions, nodes, times and values.
//!
//! In the text of an entry, "n1 7 at 40 ms" is a request to n1 with the id 7. `Run::of` takes the number of nodes, the
//! time at which all faults end, and the end of the run.

use sim::Protocol;
use sim::disk::Keep;

use super::*;
use crate::processes::{History, Run, Shrinking, Step};

/// A workload whose requests are plain ids. It allows every kind of lowering, and clusters of two or three nodes.
struct Ids;

impl Protocol for Ids {
    type Config = ();
    type Input = u64;
    type Output = u64;
    type View = ();
    type Wire = ();
}

impl Workload for Ids {
    type Ask = u64;
    type Extra = ();

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults().fewer_nodes(&[2, 3]);

    fn values(ask: &mut u64) -> Vec<&mut u64> {
        vec![ask]
    }

    fn configs(schedule: &Schedule<Ids>) -> Vec<()> {
        vec![(); schedule.setup.nodes]
    }

    fn step(ask: &u64, _: NodeId, _: &History<Ids>) -> Step<Ids> {
        Step::Ask(*ask)
    }
}

fn ask(node: usize, ask: u64, at_ms: u64) -> Entry<u64> {
    Entry::Ask { node: NodeId::new(node), ask, at_ms }
}

/// The text of a schedule of five nodes, after a quantity of the entry at `index` is lowered to `to`. It is `None` if
/// that change is refused.
fn after(entries: &[Entry<u64>], what: Quantity, index: usize, to: u64) -> Option<String> {
    let schedule = Schedule::<Ids> { setup: Run::of(5, 9_000, 10_000), entries: entries.to_vec() };
    let smaller = lowered::<Ids>(schedule, Lowered { what, place: index, to })?;
    let entries: Vec<String> = smaller.entries.iter().map(ToString::to_string).collect();
    Some(format!("{} nodes: {}", smaller.setup.nodes, entries.join("; ")))
}

#[test]
fn a_count_only_leaves_out_the_last_repetitions() {
    let act = Act::Ask { ask: 7, times: 599, every_ms: 4 };
    let when = When::Every(30, Span::new(100, 400));
    let crashes = Fault::Crash { node: NodeId::new(0), when, back_after_ms: Some(1), keep: Keep::Nothing };
    let entries = [Entry::Aimed(Aimed { at_ms: 9, who: Who::Leader, act }), crashes.into()];
    assert!(after(&entries, Quantity::Count, 0, 3).unwrap().contains("7, 3 times, every 4 ms"));
    assert!(after(&entries, Quantity::Count, 1, 2).unwrap().contains("every 30 ms from 100 ms to 160 ms"));
    assert_eq!([0, 1].map(|index| after(&entries, Quantity::Count, index, 599)), [None, None]);
}

#[test]
fn idle_time_shrinks_and_nothing_changes_its_order() {
    let entries =
        [ask(0, 7, 40), Fault::Pause { node: NodeId::new(1), span: Span::new(30, 900) }.into(), ask(0, 8, 800)];
    let sooner = after(&entries, Quantity::Start, 2, 50).unwrap();
    assert_eq!(sooner, "5 nodes: n1 7 at 40 ms; n2 is paused from 30 ms to 150 ms; n1 8 at 50 ms");
    assert_eq!(after(&entries, Quantity::Start, 2, 40), None);
    assert!(after(&entries, Quantity::Length, 1, 100).unwrap().contains("from 30 ms to 130 ms"));
    assert_eq!(after(&entries, Quantity::Length, 1, 1_000), None);
}

#[test]
fn only_nodes_that_no_entry_names_are_left_out() {
    let cut = Fault::Partition { side: vec![NodeId::new(2), NodeId::new(4)], span: Span::new(1, 2) };
    let entries = [ask(4, 7, 1), cut.into()];
    let three = after(&entries, Quantity::Nodes, 0, 3).unwrap();
    assert_eq!(three, "3 nodes: n3 7 at 1 ms; n2 and n3 are partitioned from the others from 1 ms to 2 ms");
    // The workload allows neither one node nor four. With two, nobody would be on the other side of the partition.
    assert_eq!([1, 2, 4].map(|count| after(&entries, Quantity::Nodes, 0, count)), [None, None, None]);
}

#[test]
fn values_keep_their_order_and_equal_ones_stay_equal() {
    let entries = [ask(0, u64::MAX, 1), ask(0, 77, 2), ask(1, u64::MAX, 3)];
    assert_eq!(after(&entries, Quantity::Values, 0, 1).unwrap(), "5 nodes: n1 2 at 1 ms; n1 1 at 2 ms; n2 2 at 3 ms");
    assert_eq!(after(&[ask(0, 1, 1), ask(0, 2, 2)], Quantity::Values, 0, 1), None);
}

#[test]
fn the_faults_end_with_the_last_entry_and_what_follows_keeps_its_distance() {
    let slow = Fault::Jittery { up_to_ms: 50, span: Span::new(100, 300) };
    let entries = vec![ask(0, 1, 200), slow.into(), ask(1, 2, 9_400)];
    let schedule = Schedule::<Ids> { setup: Run::of(5, 9_000, 10_000), entries };
    let times_ms = |at_ms| {
        let sooner = with_faults_over::<Ids>(&schedule, at_ms)?;
        Some((sooner.setup.heal_ms, start_ms(&sooner.entries[2])?, sooner.setup.end_ms))
    };
    // The earliest end is 360 ms: the fault lasts until 300 ms, and adds up to 50 ms to a latency of up to 10 ms.
    assert_eq!([0, 500, 9_000].map(times_ms), [Some((360, 760, 1_360)), Some((500, 900, 1_500)), None]);
}
