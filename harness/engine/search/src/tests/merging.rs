//! Different states are not merged, here or behind the proxy.

use std::hash::{Hash, Hasher};

use explore::{Verdict, Violation};
use sim::NodeId;
use sim::digest::digest;
use worlds::processes::{Fact, Monitor};

use super::find;
use super::toy::{Behaviour, Timer, Toy, anywhere, at_n1, behind_the_proxy, here, violation};
use crate::exchange::{Cause, Exchange};
use crate::frontier::{Frontier, GlobalState, PackedMessage, Reached};
use crate::{About, Bounds, exhaustive};

#[test]
fn a_timer_that_replaces_another_is_found_in_check_and_in_grade() {
    for nodes in [here, behind_the_proxy] {
        assert_eq!(violation(nodes, || at_n1(Behaviour::WrongTimer, 1)), "a wrong output");
    }
}

#[test]
fn small_values_of_one_type_have_different_digests() {
    assert_ne!(digest(&Timer::Retry(1)), digest(&Timer::GiveUp));
    assert_ne!(digest(&(0u64, vec![1u64, 7])), digest(&(2u64, vec![7u64])));
}

/// Forbids a third request. All its states have the same digest.
#[derive(Clone, Default, PartialEq, Eq)]
struct Colliding {
    requests: u8,
}

impl Hash for Colliding {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl Monitor<Toy> for Colliding {
    fn see(&mut self, _: NodeId, fact: &Fact<Toy>) -> Verdict {
        self.requests += u8::from(matches!(fact, Fact::Request(_)));
        if self.requests < 3 { Ok(()) } else { Err(Violation::new("a third request", "two", "three")) }
    }
}

#[test]
fn states_of_a_rule_with_the_same_digest_are_kept_apart() {
    let (happened, _) =
        find(exhaustive(here, || anywhere(Behaviour::Bug, 3), Colliding::default)).expect("it is found");
    assert_eq!(happened, "a third request");
}

#[test]
fn dropping_a_run_whose_late_message_is_younger_is_noticed() {
    let late = PackedMessage { from: 0, to: 1, message: 0 };
    let state = GlobalState { state_ids: [0; 5], rule_state: 0, late, requests_made: 0, faults: 1 };
    let exchange = Exchange::new(0, Cause::Timer(0), 1);
    let has_merged = |ages_us: [u64; 2]| {
        let mut frontier = Frontier::new(Bounds::of(About::Late, 1, 10), 0);
        for late_us in ages_us {
            frontier.add(Reached { state, disruptions: 1, late_us, before: 0, exchange });
        }
        frontier.has_merged_ages
    };
    assert_eq!([[5_000, 1_000], [1_000, 5_000], [1_000, 1_000]].map(has_merged), [true, false, false]);
}
