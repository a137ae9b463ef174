//! Compares what a history says about outages with what the nodes have done. The nodes are [adders](super::adder).

use sim::disk::Keep;
use sim::{Fault, Span, When};
use steering::n;
use worlds::processes::{Fact, History};

use super::adder::{Adding, run_requests};

fn crash(node: usize, at_ms: u64, down_ms: u64) -> Fault {
    Fault::Crash { node: n(node), when: When::At(at_ms), back_after_ms: Some(down_ms), keep: Keep::Nothing }
}

fn pause(from_ms: u64, until_ms: u64) -> Fault {
    Fault::Pause { node: n(1), span: Span::new(from_ms, until_ms) }
}

fn history(requests: &[(u32, u64)], faults: Vec<Fault>) -> History<Adding> {
    run_requests(requests, faults).into_seen().expect("adders come to an end")
}

#[test]
fn crashes_that_touch_or_overlap_make_one_outage() {
    for (faults, back_ms) in [
        (vec![crash(1, 5, 10)], 15),
        (vec![crash(1, 5, 10), crash(1, 15, 10)], 25),
        (vec![crash(1, 22, 10), crash(1, 5, 10), crash(1, 13, 10)], 32),
        (vec![crash(1, 5, 10), crash(1, 16, 10)], 15),
        (vec![crash(1, 5, 10), crash(2, 15, 10)], 15),
    ] {
        let history = history(&[], faults);
        let own = Vec::from_iter(history.facts.iter().filter(|observed| observed.node == n(1)));
        let crashed = own.iter().position(|observed| matches!(observed.fact, Fact::Crashed)).unwrap();
        assert_eq!(own[crashed + 1].at_ms(), back_ms, "{:?}", history.faults);
        assert_eq!(history.latest_restart_ms(own[crashed]), back_ms, "{:?}", history.faults);
    }
}

#[test]
fn a_node_resumes_when_the_last_of_its_overlapping_pauses_ends() {
    let history = history(&[(1, 7)], vec![pause(14, 25), pause(5, 15), pause(30, 35)]);
    let (answered, _) = history.answers().next().unwrap();
    assert_eq!(answered.at_ms(), 25);
    assert_eq!([4, 7, 25, 31].map(|at_ms| history.resumes_at_ms(n(1), at_ms)), [4, 25, 25, 35]);
    assert_eq!(history.resumes_at_ms(n(2), 7), 7);
}

#[test]
fn a_loss_lasts_until_its_node_can_be_heard_again() {
    let partition = Fault::Partition { side: vec![n(1), n(2)], span: Span::new(5, 15) };
    let history = history(&[], vec![partition, crash(1, 15, 5), pause(20, 25), pause(30, 35)]);
    let losses = [(1, 5, 25), (2, 5, 15), (1, 15, 25), (1, 20, 25), (1, 30, 35)];
    assert_eq!(history.losses(), losses.map(|(node, from_ms, until_ms)| (n(node), Span::new(from_ms, until_ms))));
}
