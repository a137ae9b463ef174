//! Tests that a [`ScheduleBuilder`] keeps the schedule that it builds within the limits of a contract.
//!
//! The *load* of a request is the amount of work that it asks for, such as a number of ids. Each node has a limit for
//! the sum of its loads.

use sim::{Protocol, Seed};

use super::*;
use crate::processes::{History, Step};

/// A workload in which a request is just a number: its load.
struct Weights;

impl Protocol for Weights {
    type Config = ();
    type Input = u64;
    type Output = u64;
    type View = ();
    type Wire = ();
}

impl Workload for Weights {
    type Ask = u64;
    type Extra = ();

    fn configs(schedule: &Schedule<Weights>) -> Vec<()> {
        vec![(); schedule.setup.nodes]
    }

    fn step(ask: &u64, _: NodeId, _: &History<Weights>) -> Step<Weights> {
        Step::Ask(*ask)
    }
}

impl Limited for Weights {
    const LIMITS: Limits = Limits {
        run_ms: 100,
        requests: 5,
        load: 20,
        crashes: 2,
        pause_ms: 0,
        latest_clock_ms: WALL_START_MS as u64 + 1_200,
    };

    fn load(ask: &u64) -> u64 {
        *ask
    }
}

/// The schedule that `write` builds, given the script's main node. A millisecond after that, each node that is still
/// within its limits gets a last request of load 1.
fn script(nodes: usize, write: impl FnOnce(&mut ScheduleBuilder<'_, Weights>, NodeId)) -> Schedule<Weights> {
    let mut random = Seed::new(1).stream("script");
    let mut script = ScheduleBuilder::new(&mut random, nodes);
    let node = script.node;
    write(&mut script, node);
    script.finish(1)
}

/// The time and the load of every request.
fn requests(schedule: &Schedule<Weights>) -> Vec<(u64, u64)> {
    let each = |entry: &Entry<u64>| match *entry {
        Entry::Ask { ask, at_ms, .. } => vec![(at_ms, ask)],
        Entry::Aimed(Aimed { at_ms, act: Act::Ask { ask, times, every_ms }, .. }) => {
            (0..times).map(|nth| (at_ms + nth * every_ms, ask)).collect()
        }
        _ => Vec::new(),
    };
    schedule.entries.iter().flat_map(each).collect()
}

fn faults(schedule: Schedule<Weights>) -> Vec<Fault> {
    let fault = |entry| if let Entry::Fault(fault) = entry { Some(fault) } else { None };
    schedule.entries.into_iter().filter_map(fault).collect()
}

#[test]
fn a_request_beyond_the_load_is_left_out_and_each_node_has_its_own_limit() {
    let schedule = script(2, |script, node| {
        let other = script.others()[0];
        assert_eq!(
            [(node, 15), (node, 6), (node, 5), (other, 6)].map(|(to, ask)| script.ask(to, ask)),
            [true, false, true, true]
        );
        assert_eq!((script.load_left(node), script.load_left(other)), (0, 14));
    });
    assert_eq!(requests(&schedule), [(0, 15), (0, 5), (0, 6), (1, 1)], "only the other node gets the last request");
}

#[test]
fn repeated_requests_end_at_the_first_limit_that_they_meet() {
    let asked = |ask, every_ms| requests(&script(1, |script, _| script.ask_repeatedly(ask, 99, every_ms)));
    // The limits are, in this order: five requests, a load of 20, and a run of 100 ms.
    assert_eq!(asked(0, 0), [(0, 0); 5]);
    assert_eq!(asked(8, 2), [(0, 8), (2, 8), (3, 1)]);
    assert_eq!(asked(2, 40), [(0, 2), (40, 2), (41, 1)]);
}

#[test]
fn the_longest_run_has_time_for_its_last_request() {
    let schedule = script(1, |script, _| script.wait(1_000));
    assert_eq!((requests(&schedule), schedule.setup.end_ms), (vec![(98, 1)], 100));
}

#[test]
fn a_restart_comes_after_the_requests_so_far_and_not_beyond_the_limit() {
    let schedule = script(1, |script, node| {
        script.loses_all = true;
        (0..3).for_each(|_| script.crash_and_restart(&[node], 4, 0));
    });
    let crash = |at_ms| Fault::Crash {
        node: NodeId::new(0),
        when: When::At(at_ms),
        back_after_ms: Some(4),
        keep: Keep::Nothing,
    };
    assert_eq!(faults(schedule), [crash(1), crash(6)]);
}

#[test]
fn a_wall_clock_stays_between_zero_and_the_latest_time_even_without_its_jumps_back() {
    let schedule = script(1, |script, node| {
        script.jump_clock(node, i64::MAX);
        script.wait(10);
        script.jump_clock(node, i64::MIN);
        script.jump_clock(node, 1);
        assert_eq!(script.behind_ms(), WALL_START_MS + 1_010);
    });
    let node = NodeId::new(0);
    // The clock may be 1,000 ms ahead: the limit of 1,200 ms, less twice the length of a run. The jump back stops at
    // zero. The last jump is dropped, because the allowance for jumps ahead is used up.
    let back = Fault::Jump { node, at_ms: 10, by_ms: -WALL_START_MS - 1_010 };
    assert_eq!(faults(schedule), [Fault::Offset { node, by_ms: 1_000 }, back]);
}

#[test]
fn the_extreme_scenarios_get_the_same_limits() {
    let allowed = Weights::LIMITS.allowed::<Weights>();
    assert_eq!((allowed.run_ms, allowed.pause_ms), (100, 0));
}
