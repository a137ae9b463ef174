//! A search says "every run" only if it has dropped none, and otherwise names each reason.

use explore::Gap;

use super::lock::Bug;
use super::toy::{Behaviour, Toy, anywhere, at_n1, coverage, here, passes, violation};
use super::{MutualExclusion, NeverOverdue, nodes, small};
use crate::{About, At, Bounds, Recovery, SmallCluster, exhaustive};

#[track_caller]
fn assert_partial((text, gaps): (String, Vec<Gap>), gap: Gap, reason: &str) {
    assert_eq!(gaps, [gap], "{text}");
    assert!(!text.contains("every run") && text.contains(reason), "{text}");
}

fn about(about: About, small: SmallCluster<Toy>) -> SmallCluster<Toy> {
    let mut bounds = small.bounds;
    bounds.about = about;
    SmallCluster { bounds, ..small }
}

#[test]
fn a_complete_search_says_so() {
    let (text, gaps) = passes(|| at_n1(Behaviour::Burst, 60));
    assert_eq!(text, "every run of 2 nodes with 1 request and up to 1 fault (2 states)");
    assert_eq!(gaps, []);
}

#[test]
fn a_search_names_its_limit_on_crashes() {
    let (text, gaps) = coverage(exhaustive(nodes, || small(Bug::None, About::Crashes), MutualExclusion::default));
    assert!(text.starts_with("every run") && text.ends_with("; a crash at most once)"), "{text}");
    assert_eq!(gaps, []);
}

#[test]
fn a_bug_in_the_eighth_round_is_found_and_a_ninth_round_is_a_gap() {
    assert_eq!(violation(here, || at_n1(Behaviour::WrongAfterRounds, 8)), "a wrong output");
    assert_partial(passes(|| at_n1(Behaviour::WrongAfterRounds, 9)), Gap::Rounds, "more than 8 rounds");
}

#[test]
fn too_many_deliveries_are_a_gap() {
    assert_partial(passes(|| at_n1(Behaviour::Burst, 61)), Gap::Deliveries, "more than 60 messages");
}

#[test]
fn a_timer_behind_busy_timers_is_a_gap() {
    assert_eq!(passes(|| at_n1(Behaviour::Ticks, 20)).1, []);
    assert_partial(passes(|| at_n1(Behaviour::Ticks, 5)), Gap::BusyTimers, "more than 100 effects");
}

#[test]
fn more_crash_points_than_a_token_can_name_are_a_gap() {
    let (text, gaps) = passes(|| about(About::Crashes, at_n1(Behaviour::Burst, 256)));
    assert_eq!(gaps, [Gap::Deliveries, Gap::Choices], "{text}");
}

#[test]
fn a_violation_before_the_fault_of_the_search_is_a_gap() {
    fn without_crashes() -> SmallCluster<Toy> {
        let small = about(About::Crashes, anywhere(Behaviour::Bug, 1));
        SmallCluster { bounds: small.bounds.with_crashing_nodes(0), ..small }
    }
    assert_partial(passes(without_crashes), Gap::EarlyViolations, "fail before the fault");
}

#[test]
fn a_search_that_stops_at_a_budget_says_what_it_has_finished() {
    fn limited(requests: u64, state_count: usize) -> SmallCluster<Toy> {
        let requests = (1..=requests).map(|number| (At::Any, number)).collect();
        SmallCluster::new(vec![Behaviour::Bug; 3], requests, Bounds::of(About::Partitions, 0, state_count))
    }
    let (text, gaps) = passes(|| limited(4, 20));
    assert_eq!(
        text,
        "every run of 3 nodes with 2 requests and no fault, and many runs with 4 requests (22 states; \
         stopped at its limit of 20 states)"
    );
    assert_eq!(gaps, [Gap::States]);
    assert_partial(passes(|| limited(4, 2)), Gap::States, "limit of 2 states");
}

#[test]
fn long_chains_of_messages_to_itself_use_up_the_handler_calls() {
    fn talkative() -> SmallCluster<Toy> {
        SmallCluster { requests: vec![(At::Node(0), 19_000); 30], ..at_n1(Behaviour::TalksToItself, 0) }
    }
    let (text, gaps) = passes(talkative);
    assert_eq!(gaps, [Gap::HandlerCalls]);
    assert!(text.contains("stopped at its limit of 40,000 handler calls"), "{text}");
}

#[test]
fn a_recovery_from_only_some_states_is_a_gap() {
    fn recovering(nodes: usize) -> SmallCluster<Toy> {
        let recovery = Recovery { within_ms: 1_000, request: Some((0, 1)) };
        SmallCluster { configs: vec![Behaviour::TalksToItself; nodes], ..anywhere(Behaviour::TalksToItself, 3) }
            .with_recovery(recovery)
    }
    // With two nodes, each global state has a new pair of states.
    assert_eq!(passes(|| recovering(2)).1, []);
    assert_partial(passes(|| recovering(5)), Gap::RecoverySample, "recovery from only some states");
}

#[test]
fn a_recovery_that_is_ended_early_is_a_gap() {
    let busy = || {
        let recovery = Recovery { within_ms: 7_000, request: Some((0, true)) };
        SmallCluster { requests: Vec::new(), ..small(Bug::AcquiresSlowly(1), About::Partitions) }
            .with_recovery(recovery)
    };
    assert_partial(coverage(exhaustive(nodes, busy, || NeverOverdue)), Gap::RecoveryEvents, "after 5,000 events");
}
