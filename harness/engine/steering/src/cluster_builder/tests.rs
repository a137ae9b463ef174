//! Tests the random choices of a [`ClusterBuilder`], and the schedule entries that its faults become.

use std::collections::BTreeSet;

use sim::disk::Keep;
use sim::{Fault, Seed, Span, When};
use worlds::processes::{Act, Aimed, Entry, Loss, Who};

use super::idle_workload::Idle;
use super::*;
use crate::n;

const NODES: usize = 3;
const FROM_MS: u64 = 100;
const FOR_MS: u64 = 400;
const END_MS: u64 = 2_000;

fn stream(seed: u64) -> Random {
    Seed::new(seed).stream("cluster")
}

/// The different results of `draw` with many seeds.
fn outcomes<T: Ord>(draw: impl Fn(&mut Random) -> T) -> BTreeSet<T> {
    (0..200).map(|seed| draw(&mut stream(seed))).collect()
}

fn cluster(random: &mut Random) -> ClusterBuilder<'_, Idle> {
    ClusterBuilder::new(random, NODES, ())
}

/// Asserts that the fault adds only this entry. Returns the time that the builder leaves for delayed messages.
#[track_caller]
fn assert_adds(fault: RandomFault, expected: impl Into<Entry<u8>>) -> u64 {
    let mut random = stream(1);
    let mut cluster = cluster(&mut random);
    let over_ms = cluster.random_fault(FROM_MS, FOR_MS, &[(1, fault)]);
    // Entries have no `PartialEq`.
    assert_eq!(format!("{:?}", cluster.end_on_any_network(END_MS).entries), format!("{:?}", [expected.into()]));
    over_ms - (FROM_MS + FOR_MS + MAX_IN_FLIGHT_MS)
}

fn at_the_leader(loss: Loss) -> Entry<u8> {
    Entry::Aimed(Aimed { at_ms: FROM_MS, who: Who::Leader, act: Act::Lose { loss, for_ms: FOR_MS } })
}

#[test]
fn a_cluster_of_any_size_has_each_size_with_its_nodes_in_each_order() {
    let orders = outcomes(|random| ClusterBuilder::<Idle>::of_any_size(random, 1..=2, ()).nodes);
    assert_eq!(orders, [vec![n(1)], vec![n(1), n(2)], vec![n(2), n(1)]].into());
}

#[test]
fn any_node_can_be_each_node() {
    assert_eq!(outcomes(|random| cluster(random).any_node()), [n(1), n(2), n(3)].into());
}

#[test]
fn some_nodes_are_sorted_and_neither_none_nor_all() {
    let expected = [vec![n(1)], vec![n(2)], vec![n(3)], vec![n(1), n(2)], vec![n(1), n(3)], vec![n(2), n(3)]];
    assert_eq!(outcomes(|random| cluster(random).some_nodes()), expected.into());
}

#[test]
fn a_fault_without_a_delay_is_over_when_the_messages_in_flight_have_arrived() {
    let span = Span::new(FROM_MS, FROM_MS + FOR_MS);
    let node = n(2);
    let crash = Fault::Crash { node, when: When::At(FROM_MS), back_after_ms: Some(FOR_MS), keep: Keep::Nothing };
    let one_way = Fault::OneWay { from: vec![node], to: vec![n(1), n(3)], span };
    let delays_ms = [
        assert_adds(RandomFault::Partition(&[node]), Fault::Partition { side: vec![node], span }),
        assert_adds(RandomFault::OneWayPartition(&[node]), one_way),
        assert_adds(RandomFault::Isolation(Who::Leader.into()), at_the_leader(Loss::CutOff(0))),
        assert_adds(RandomFault::OutgoingLoss(Who::Leader.into()), at_the_leader(Loss::Mute)),
        assert_adds(RandomFault::Loss { percents: &[30] }, Fault::Lossy { percent: 30, span }),
        assert_adds(RandomFault::Duplication { percents: &[40] }, Fault::Duplicating { percent: 40, span }),
        assert_adds(RandomFault::Pause(node.into()), Fault::Pause { node, span }),
        assert_adds(RandomFault::Crash(node.into()), crash),
    ];
    assert_eq!(delays_ms, [0; 8]);
}

#[test]
fn a_fault_with_a_delay_is_over_later_by_that_delay() {
    let span = Span::new(FROM_MS, FROM_MS + FOR_MS);
    let by_ms = 250;
    let from = n(1);
    let to = n(2);
    let delays_ms = [
        assert_adds(RandomFault::IncomingDelay { to: Who::Leader.into(), by_ms }, at_the_leader(Loss::Behind(by_ms))),
        assert_adds(RandomFault::SlowLink { from, to, by_ms }, Fault::SlowLink { from, to, by_ms, span }),
        assert_adds(RandomFault::Reordering { max_delays_ms: &[by_ms] }, Fault::Jittery { up_to_ms: by_ms, span }),
    ];
    assert_eq!(delays_ms, [by_ms; 3]);
}

#[test]
fn faults_are_drawn_in_proportion_to_their_weights() {
    let mut random = stream(1);
    let mut cluster = cluster(&mut random);
    let faults = [(3, RandomFault::Pause(n(1).into())), (1, RandomFault::Crash(n(1).into()))];
    for _ in 0..1_000 {
        cluster.random_fault(FROM_MS, FOR_MS, &faults);
    }
    let entries = cluster.end_on_any_network(END_MS).entries;
    let pauses = entries.iter().filter(|entry| matches!(entry, Entry::Fault(Fault::Pause { .. }))).count();
    assert!((700..800).contains(&pauses), "{pauses}");
}

#[test]
fn each_value_of_a_list_is_drawn_and_a_single_one_uses_no_random_number() {
    assert_eq!(outcomes(|random| one_of(&[30, 70], random)), [30, 70].into());
    let mut random = stream(1);
    assert_eq!(one_of(&[30], &mut random), 30);
    assert_eq!(random.random::<u64>(), stream(1).random::<u64>());
}

#[test]
fn a_run_ends_at_the_given_time_on_one_of_three_networks() {
    let setup = |random: &mut Random| cluster(random).end_on_any_network(END_MS).setup;
    assert_eq!(outcomes(|random| setup(random).end_ms), [END_MS].into());
    assert_eq!(outcomes(|random| setup(random).latency_us), [(1_000, 1_000), (1_000, 10_000), (10_000, 10_000)].into());
}

#[test]
fn a_majority_has_the_given_node_and_any_other_and_roles_go_to_the_first_nodes() {
    let majorities = outcomes(|random| cluster(random).majority_with(n(2)));
    assert_eq!(majorities, [(vec![n(2), n(1)], vec![n(3)]), (vec![n(2), n(3)], vec![n(1)])].into());
    assert_eq!(cluster(&mut stream(1)).roles(), [n(1), n(2)]);
}

#[test]
fn a_lost_disk_is_a_crash_that_keeps_nothing() {
    let loss = Fault::Crash { node: n(2), when: When::At(FROM_MS), back_after_ms: Some(FOR_MS), keep: Keep::DiskLost };
    assert_adds(RandomFault::DiskLoss(n(2).into()), loss);
}
