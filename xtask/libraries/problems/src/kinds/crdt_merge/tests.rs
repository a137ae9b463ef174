use super::*;
use crate::kind::{answers, samples};
use crate::kinds::parts::{marked, which};

use check::causality::{Event, HappensBefore};

/// Each step is two events, of which the second is at the step's replica.
fn happened_before<U: Copy>(steps: &[Step<U>]) -> impl Fn(usize, usize) -> bool {
    let events = steps.iter().enumerate().flat_map(|(at, step)| match *step {
        Step::Update(replica, _) => [Event::local(replica), Event::local(replica)],
        Step::Merge { into, from } => [Event::send(from, at), Event::receive(into, at)],
    });
    let order = HappensBefore::of(&events.collect::<Vec<_>>());
    move |one, other| order.before(2 * one + 1, 2 * other + 1)
}

#[test]
fn a_counter_is_the_sum_of_the_updates_that_happened_before() {
    for merges in samples::<Merges>() {
        let before = happened_before(&merges.counter);
        let sum = |end| {
            (0..end)
                .map(|at| match merges.counter[at] {
                    Step::Update(_, amount) if before(at, end) => amount,
                    _ => 0,
                })
                .sum()
        };
        assert_eq!(answers(&merges)[0], Answer::Numbers(vec![sum(7), sum(8)]));
    }
}

#[test]
fn an_element_is_present_if_an_addition_happened_before_no_removal() {
    for merges in samples::<Merges>() {
        let before = happened_before(&merges.set);
        let steps = |wanted| which(9, |at| matches!(merges.set[at], Step::Update(_, change) if change == wanted));
        let expected = elements(|element| {
            let removals = steps(Change::Remove(element));
            removals.is_empty()
                || steps(Change::Add(element)).iter().any(|add| !removals.iter().any(|removal| before(*add, *removal)))
        });
        assert_eq!(answers(&merges)[1], expected);
    }
}

/// Shapiro et al., *A comprehensive study of Convergent and Commutative Replicated Data Types*, figure 14.
#[test]
fn an_addition_survives_a_removal_that_has_not_observed_it() {
    let set = vec![
        Step::Update(0, Change::Add(0)),
        Step::Update(1, Change::Add(0)),
        Step::Update(0, Change::Remove(0)),
        Step::Merge { into: 2, from: 1 },
        Step::Merge { into: 2, from: 0 },
    ];
    assert!(marked(&Merges { counter: Vec::new(), set }.set_answer()).contains(&0));
}
