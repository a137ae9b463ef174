//! Tests that the ordinary scenarios draw the patterns of requests and crashes that they are named for, within the
//! limits of a contract. A [`Turn`] is one request, and a shape is a function that draws the requests of a run.

use std::collections::BTreeSet;

use sim::{NodeId, Seed};

use super::*;

const LOAD: Load = Load { nodes: &[3], from_ms: 100, until_ms: 2_000, max_requests: 60, deadline_ms: 200 };

fn draws() -> impl Iterator<Item = Draw> {
    (0..120).map(|index| Draw { index, random: Seed::new(index).stream("ordinary") })
}

/// The requests of 120 runs of three nodes.
fn drawn(load: &Load, shape: Shape) -> Vec<Vec<Turn>> {
    draws().map(|mut draw| shape(load, 3, &mut draw)).collect()
}

#[test]
fn no_run_goes_beyond_its_load() {
    for load in [LOAD, Load { until_ms: 400, ..LOAD }, Load { max_requests: 7, ..LOAD }] {
        let shapes = [steady_stream, second_key, alternating_keys, old_request];
        for turns in shapes.into_iter().flat_map(|shape| drawn(&load, shape)) {
            assert!((1..=load.max_requests).contains(&(turns.len() as u64)));
            assert!(turns.is_sorted_by_key(|turn| turn.at_ms));
            assert!(turns.iter().all(|turn| (load.from_ms..=load.until_ms).contains(&turn.at_ms)), "{turns:?}");
            assert!(turns.iter().all(|turn| turn.node.index() < 3 && turn.key < 2));
        }
    }
}

#[test]
fn a_stream_has_one_rate_and_outlasts_the_deadline() {
    let mut rates = BTreeSet::new();
    for turns in drawn(&LOAD, steady_stream) {
        let gaps_ms: BTreeSet<u64> = turns.windows(2).map(|pair| pair[1].at_ms - pair[0].at_ms).collect();
        assert_eq!(gaps_ms.len(), 1);
        assert!(turns[turns.len() - 1].at_ms > LOAD.from_ms + LOAD.deadline_ms);
        rates.extend(gaps_ms);
    }
    // The shortest gap is 5 ms: 60 requests have to last for one and a half deadlines, which is 300 ms.
    assert!(rates.first() == Some(&5) && rates.last() > Some(&64), "{rates:?}");
}

#[test]
fn a_stream_that_moves_stays_with_each_key_for_longer_than_the_deadline() {
    // In every second run, the stream moves from key 0 to key 1.
    for turns in drawn(&LOAD, steady_stream).into_iter().step_by(2) {
        let (first, second) = turns.split_at(turns.partition_point(|turn| turn.key == 0));
        assert!([first, second].iter().all(|part| part[part.len() - 1].at_ms - part[0].at_ms > LOAD.deadline_ms));
    }
}

#[test]
fn the_second_key_comes_between_requests_for_the_first() {
    for turns in drawn(&LOAD, second_key) {
        let second = turns.iter().position(|turn| turn.key == 1).unwrap();
        assert!(second > 0 && turns[second..].iter().any(|turn| turn.key == 0));
    }
}

#[test]
fn the_keys_alternate_at_every_node_for_as_many_requests_as_are_allowed() {
    for turns in drawn(&LOAD, alternating_keys) {
        assert_eq!(turns.len() as u64, LOAD.max_requests);
        for node in (0..3).map(NodeId::new) {
            let keys: Vec<usize> = turns.iter().filter(|turn| turn.node == node).map(|turn| turn.key).collect();
            assert!(keys.len() > 2 && keys.iter().enumerate().all(|(nth, key)| *key == nth % 2), "{keys:?}");
        }
    }
}

#[test]
fn a_copy_follows_a_later_request_when_its_original_must_have_been_answered() {
    for turns in drawn(&LOAD, old_request) {
        assert!(turns.len() > 10);
        // After the first request come pairs: a new request, and within 30 ms a copy of an earlier one.
        for pair in turns[1..].chunks(2) {
            let next = pair[0];
            let copy = pair[1];
            let original = turns.iter().find(|turn| turn.nth == copy.nth).unwrap();
            assert_eq!(Turn { at_ms: original.at_ms, is_copy: false, ..copy }, *original);
            assert!(copy.is_copy && !next.is_copy && copy.at_ms <= next.at_ms + 30);
            assert!(original.at_ms + LOAD.deadline_ms < next.at_ms);
        }
    }
}

#[test]
fn all_nodes_but_one_crash_and_no_faster_than_allowed() {
    let waves = Waves { nodes: 8, from_ms: 500, sizes: &[3], apart_ms: 1_000 };
    let mut survivors = BTreeSet::new();
    for survival in draws().map(|mut draw| shapes::last_survivor(&waves, &mut draw)) {
        let Survival { survivor, ref crashes } = survival;
        let all: BTreeSet<NodeId> = crashes.iter().map(|(node, _)| *node).chain([survivor]).collect();
        assert_eq!((all.len(), survival.nodes()), (8, 8));
        // Seven nodes crash in waves of one, three and three, each up to 100 ms late. So the last wave begins with the
        // fifth crash, by 500 + 2 * 1,000 + 3 * 100 ms.
        assert!(crashes[0].1 >= 500 && survival.alone_ms() <= 2_800 && crashes[4].1 == survival.alone_ms());
        assert!(crashes.windows(4).all(|four| four[3].1 - four[0].1 >= 1_000));
        survivors.insert(survivor);
    }
    assert_eq!(survivors.len(), 8);
}
