//! A deep search ends even if every further fault leads to a few new global states.

use std::sync::Arc;

use explore::Gap;

use super::toy::{Behaviour, Rule, Toy, at_n1, here};
use crate::coverage::Coverage;
use crate::{About, Bounds, ClusterRuns, MAX_DEEP_DISRUPTIONS, MAX_DEEP_WORK, Settings, SmallCluster};

/// The number of crashes is a part of the global state.
fn crashing_for_ever() -> SmallCluster<Toy> {
    let bounds = Bounds::of(About::Crashes, 1, 100_000).with_max_faults(u8::MAX).with_crashing_nodes(0b01);
    SmallCluster { bounds, ..at_n1(Behaviour::Burst, 1) }
}

fn searches(max_work: u64) -> Vec<Coverage> {
    let small = Arc::new(crashing_for_ever);
    let runs = ClusterRuns { nodes: here, small, rule: Arc::new(Rule::default), settings: Settings::default() };
    runs.run_deep(max_work, &mut |_| {}).expect("the nodes are correct")
}

#[test]
fn the_number_of_faults_does_not_wrap_around() {
    let [only] = &searches(MAX_DEEP_WORK)[..] else { panic!("no search has stopped early") };
    assert_eq!(only.bounds.max_disruptions(), MAX_DEEP_DISRUPTIONS, "{only}");
}

#[test]
fn all_rounds_share_one_limit_on_work_and_the_text_says_where_they_stopped() {
    const MAX_WORK: u64 = 20_000;
    let [finished, stopped] = &searches(MAX_WORK)[..] else { panic!("the last search has stopped early") };
    assert!(finished.work < MAX_WORK / 2, "no single search has reached the limit: {}", finished.work);
    assert!(finished.gaps.is_empty() && finished.to_string().starts_with("every run"), "{finished}");
    assert_eq!(Vec::from_iter(&stopped.gaps), [&Gap::Work]);
    assert!(stopped.to_string().contains("stopped at the limit of a deep search"), "{stopped}");
}
