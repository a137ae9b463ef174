//! Tests which requests, outputs, views and faults the history of a run records. The nodes are [adders](super::adder),
//! and a request is written as `(number, at_ms)`.
//!
//! An adder sums up its requests, and outputs the sum whenever it is odd. In the expected texts, "asked" is a request,
//! "told" is an output, and "shows" is the node's view: here the sum. A request that has to wait is tried again 5 ms
//! after the next such fact. The *leader* is the first node whose sum is odd.

use explore::{Outcome, Resolved, Violation};
use runtime::async_run::Played;
use sim::disk::Keep;
use sim::{Fault, NodeId, Span, When};
use steering::n;
use worlds::processes::steps::{first_request, implied_faults, postponed_requests, resolved};
use worlds::processes::{Act, Aimed, Clients, Cluster, Entry, Fact, History, Loss, TimedFact, Who};

use super::adder::{AFTER_AN_OUTPUT, Adding, BEFORE_ANY_OUTPUT, LIE, POSTPONED, Sum, THRICE, play, run_requests};

/// The facts of the first node, in short.
fn facts(run_requests: Played<History<Adding>>) -> Vec<String> {
    let history = run_requests.into_seen().expect("adders come to an end");
    let first = history.facts.iter().filter(|observed| observed.node == n(1));
    let words = first.map(|observed| {
        let fact = match &observed.fact {
            Fact::Request(Sum(sum)) => format!("asked {sum}"),
            Fact::Output(Sum(sum)) => format!("told {sum}"),
            Fact::Shows(Sum(sum)) => format!("shows {sum}"),
            Fact::Crashed => "crashed".to_owned(),
            Fact::Interrupted | Fact::Heard { .. } => "?".to_owned(),
        };
        format!("{} ms: {fact}", observed.at_ms())
    });
    words.collect()
}

#[test]
fn a_view_is_recorded_when_it_changes_and_after_an_output() {
    let history = facts(run_requests(&[(2, 10), (0, 20), (1, 30), (0, 40)], Vec::new()));
    let expected = "0 ms: shows 0; 10 ms: asked 2; 10 ms: shows 2; 20 ms: asked 0; 30 ms: asked 1; 30 ms: told 3; \
                  30 ms: shows 3; 40 ms: asked 0; 40 ms: told 3; 40 ms: shows 3";
    assert_eq!(history.join("; "), expected);
}

#[test]
fn a_step_that_is_too_early_waits_and_one_that_is_too_late_is_skipped() {
    let history = facts(run_requests(&[(AFTER_AN_OUTPUT, 5), (1, 20), (BEFORE_ANY_OUTPUT, 30)], Vec::new()));
    let expected = "0 ms: shows 0; 20 ms: asked 1; 20 ms: told 1; 20 ms: shows 1; \
                  25 ms: asked 10; 25 ms: told 11; 25 ms: shows 11";
    assert_eq!(history.join("; "), expected);
}

#[test]
fn when_a_step_is_due_is_decided_again_when_its_time_has_come() {
    let history = facts(run_requests(&[(POSTPONED, 5), (2, 7), (2, 11)], Vec::new()));
    let asked: Vec<&String> = history.iter().filter(|fact| fact.contains("asked")).collect();
    assert_eq!(asked, ["7 ms: asked 2", "11 ms: asked 2", "12 ms: asked 14"]);
}

#[test]
fn a_request_to_a_node_that_is_down_is_not_recorded() {
    let when = When::At(5);
    let crash = Fault::Crash { node: n(1), when, back_after_ms: Some(10), keep: Keep::Nothing };
    let history = facts(run_requests(&[(2, 10), (4, 20)], vec![crash]));
    let expected = "0 ms: shows 0; 5 ms: crashed; 15 ms: shows 0; 20 ms: asked 4; 20 ms: shows 4";
    assert_eq!(history.join("; "), expected);
}

#[test]
fn a_request_that_waits_for_a_node_until_that_crashes_was_never_made() {
    let node = n(1);
    let pause = Fault::Pause { node, span: Span::new(5, 50) };
    let crash = Fault::Crash { node, when: When::At(25), back_after_ms: None, keep: Keep::Nothing };
    let history = facts(run_requests(&[(2, 10), (4, 20)], vec![pause, crash]));
    assert_eq!(history.join("; "), "0 ms: shows 0; 25 ms: crashed");
}

#[test]
fn one_entry_may_ask_several_times() {
    let history = facts(run_requests(&[(THRICE, 10)], Vec::new()));
    let asked: Vec<&String> = history.iter().filter(|fact| fact.contains("asked")).collect();
    assert_eq!(asked, ["10 ms: asked 6"; 3]);
}

#[test]
fn a_repeated_request_waits_until_its_node_has_restarted() {
    let crash = Fault::Crash { node: n(1), when: When::At(5), back_after_ms: Some(12), keep: Keep::Nothing };
    let history = facts(run_requests(&[(THRICE, 10)], vec![crash]));
    let asked: Vec<&String> = history.iter().filter(|fact| fact.contains("asked")).collect();
    assert_eq!(asked, ["20 ms: asked 6"; 3]);
}

/// A tally is a running summary of the history. `THRICE` uses one to repeat itself until there are three requests.
#[test]
fn a_tally_forgets_requests_that_were_never_made() {
    let node = n(1);
    let pause = Fault::Pause { node, span: Span::new(5, 28) };
    let crash = Fault::Crash { node, when: When::At(25), back_after_ms: Some(5), keep: Keep::Nothing };
    let history = facts(run_requests(&[(THRICE, 10), (THRICE, 40)], vec![pause, crash]));
    let asked: Vec<&String> = history.iter().filter(|fact| fact.contains("asked")).collect();
    assert_eq!(asked, ["40 ms: asked 6"; 3]);
}

#[test]
fn the_request_that_is_forgotten_is_the_one_that_was_refused() {
    let node = n(1);
    let slow = Fault::SlowNode { node, by_ms: 10, span: Span::new(1, 40) };
    let crash = Fault::Crash { node, when: When::At(14), back_after_ms: Some(0), keep: Keep::Nothing };
    // The second request waits for the busy node, and is refused at the crash. The third has been made by then, and
    // reaches the node after its restart.
    let history = facts(run_requests(&[(1, 10), (2, 12), (4, 14)], vec![slow, crash]));
    let asked: Vec<&String> = history.iter().filter(|fact| fact.contains("asked")).collect();
    assert_eq!(asked, ["10 ms: asked 1", "14 ms: asked 4"]);
}

#[test]
fn disks_are_measured_at_each_output() {
    let history = run_requests(&[(5, 10), (2, 20), (1, 30)], Vec::new()).into_seen().expect("adders come to an end");
    let (bytes, event, node) = history.fullest.expect("there were answers");
    let (last, Sum(sum)) = history.answers().last().expect("there were answers");
    // The disk holds the name of the value, one byte for its length, and as many bytes as the sum.
    assert_eq!((bytes, event, node), ("sum".len() + 1 + *sum as usize, last.event, n(1)));
}

#[test]
fn an_entry_for_the_leader_waits_until_there_is_one() {
    let aimed = |at_ms, who, act| Entry::Aimed(Aimed { at_ms, who, act });
    let ask = |sum, times| Act::Ask { ask: Sum(sum), times, every_ms: 10 };
    let lose = |loss, for_ms| Act::Lose { loss, for_ms };
    let entries = vec![
        aimed(10, Who::Leader, lose(Loss::Crash(Keep::Nothing), 5)),
        aimed(21, Who::Leader, ask(4, 2)),
        Entry::Ask { node: n(1), ask: Sum(1), at_ms: 33 },
        aimed(40, Who::Follower, lose(Loss::CutOff(1), 500)),
    ];
    let texts: Vec<String> = entries.iter().map(Entry::to_string).collect();
    let expected = [
        "at 10 ms the leader crashes and restarts 5 ms later",
        "at 21 ms the leader adds 4, 2 times, every 10 ms",
        "n1 adds 1 at 33 ms",
        "at 40 ms a follower is partitioned from the others for 500 ms, with 1 follower",
    ];
    assert_eq!(texts, expected);
    let history = play(entries).into_seen().expect("adders come to an end");
    let faults: Vec<String> = history.faults.iter().map(ToString::to_string).collect();
    assert_eq!(faults.len(), 2, "{faults:?}");
    assert!(matches!(history.faults[0], Fault::Crash { node, when: When::At(38), .. } if node == n(1)));
    let lost: Vec<(usize, Span)> = history.losses().into_iter().map(|(node, span)| (node.index(), span)).collect();
    // The crashed node is cut off before it restarts, so its outage goes on.
    assert_eq!(lost, [(0, Span::new(38, 540)), (0, Span::new(40, 540)), (1, Span::new(40, 540))]);
    assert_eq!(history.requests().count(), 1, "a leader that is down is asked for nothing");
}

#[test]
fn the_choice_of_random_nodes_is_deterministic() {
    let ask = Act::Ask { ask: Sum(2), times: 10, every_ms: 10 };
    let aimed = || Entry::Aimed(Aimed { at_ms: 5, who: Who::Anybody(7), act: ask.clone() });
    assert_eq!(aimed().to_string(), "at 5 ms a random node adds 2, 10 times, every 10 ms");
    let asked = || -> Vec<usize> {
        let history = play(vec![aimed()]).into_seen().expect("adders come to an end");
        history.requests().map(|(_, asked, _)| asked.node.index()).collect()
    };
    assert!(asked().contains(&0) && asked().contains(&1) && asked().len() == 10, "{:?}", asked());
    assert_eq!(asked(), asked());
}

#[test]
fn a_run_with_too_many_messages_ends_and_says_so() {
    let asked: Vec<(u32, u64)> = (0..20).map(|at_ms| (2, 10 + at_ms)).collect();
    let history = run_requests(&asked, Vec::new()).into_seen().expect("it ends early");
    // Each request causes one message, and the adders are allowed ten.
    assert_eq!((history.sent(), history.run.end_ms), (11, 20));
    assert!(history.check_message_limit().unwrap_err().happened.starts_with("11 messages had been sent by 20 ms"));
}

#[test]
fn a_byzantine_node_receives_messages_and_its_own_are_counted_separately() {
    let [node, liar] = [0, 1].map(NodeId::new);
    let ask = |node, sum, at_ms| Entry::Ask { node, ask: Sum(sum), at_ms };
    let trial = play(vec![ask(liar, LIE, 10), ask(node, 2, 20), ask(liar, LIE, 30)]).judge(|history, _| {
        let heard = |observed: &&TimedFact<Adding>| matches!(observed.fact, Fact::Heard { from, .. } if from == node);
        let heard: Vec<NodeId> = history.facts.iter().filter(heard).map(|observed| observed.node).collect();
        assert_eq!((heard, history.sent()), (vec![liar], 1));
        assert_eq!(history.lies, [(liar, node, ()); 2]);
        Ok(())
    });
    assert_eq!(trial.trace.lanes[1], "n2 (liar)");
}

#[test]
fn each_of_the_requests_of_one_instant_has_its_own_event() {
    let ask = |node| Entry::Ask { node: NodeId::new(node), ask: Sum(2), at_ms: 10 };
    let blame = |history: &History<Adding>, _: &mut _| {
        Err(Violation::default().at(history.requests().last().expect("there are two").1.event))
    };
    let trial = play(vec![ask(0), ask(1)]).judge(blame);
    let Outcome::Broken(Violation { focus: Some(event), .. }) = trial.outcome else { panic!("the rule says so") };
    assert_eq!(trial.trace.events[event.0 as usize].lane.0, 1);
}

#[test]
fn a_story_lists_each_fault_as_it_has_happened() {
    let node = n(1);
    let other = n(2);
    let crash = Fault::Crash { node, when: When::At(40), back_after_ms: None, keep: Keep::FirstThenTorn(0) };
    let entries = vec![
        Entry::Aimed(Aimed { at_ms: 1, who: Who::Leader, act: Act::Lose { loss: Loss::Pause, for_ms: 10 } }),
        Entry::Ask { node, ask: Sum(1), at_ms: 10 },
        Fault::Lose { from: node, to: other, nth: 9 }.into(),
        crash.into(),
    ];
    let trace = play(entries.clone()).judge(|_, _| Ok(())).trace;
    let world = Clients::<Adding> { nodes: |_| unreachable!("nothing is run") };
    let text = |entry| match Cluster::resolved(&world, entry, &trace) {
        Some(explore::Resolved::Fired { text, .. }) => text,
        other => format!("{other:?}"),
    };
    let [paused, crashed] =
        ["n1 is paused from 15 ms to 25 ms (n1 is the leader)", "n1 crashes at 40 ms and never restarts"];
    assert_eq!(Vec::from_iter(entries.iter().map(text)), [paused, "n1 adds 1 at 10 ms", "Some(NeverFired)", crashed]);
    assert_eq!(Cluster::implied_faults(&world, &entries, &trace), []);
    assert_eq!(Cluster::implied_faults(&world, &entries[..3], &trace), [(40, crashed.to_owned())]);
}

#[test]
fn a_request_to_the_leader_is_listed_with_its_node_and_its_real_time() {
    let aimed =
        Entry::Aimed(Aimed { at_ms: 10, who: Who::Leader, act: Act::Ask { ask: Sum(4), times: 1, every_ms: 0 } });
    let entries = vec![aimed.clone(), Entry::Ask { node: n(2), ask: Sum(1), at_ms: 33 }];
    let trace = play(entries.clone()).judge(|_, _| Ok(())).trace;
    let text = "at 38 ms the leader (n2) adds 4".to_owned();
    assert_eq!(resolved(&aimed, &trace, |_| None), Some(Resolved::Fired { at_ms: 38, text, is_ignored: false }));
    assert_eq!(first_request(&aimed, &trace), Some((38, n(2))));
    // After the violation, the request must look to the shrinker as it does in the schedule.
    let trace = play(entries).judge(|_, _| Err(Violation::default().at(sim::EventId(0)))).trace;
    let text = "at 10 ms the leader adds 4".to_owned();
    assert_eq!(resolved(&aimed, &trace, |_| None), Some(Resolved::Fired { at_ms: 10, text, is_ignored: false }));
}

#[test]
fn a_request_that_had_to_wait_is_listed_once_with_the_time_at_which_it_was_made() {
    let ask = |sum, at_ms| Entry::Ask { node: n(1), ask: Sum(sum), at_ms };
    let entries = vec![ask(AFTER_AN_OUTPUT, 10), ask(1, 40)];
    let trace = play(entries.clone()).judge(|_, _| Ok(())).trace;
    let reword = |_: &Sum| Some("is asked".to_owned());
    let lines = [(10, ""), (40, "n1 is asked at 40 ms")];
    let lines = lines.map(|(at_ms, text)| Some(Resolved::Fired { at_ms, text: text.to_owned(), is_ignored: false }));
    assert_eq!([0, 1].map(|index| resolved(&entries[index], &trace, reword)), lines);
    assert_eq!(postponed_requests(&entries, &trace, reword), [(45, "n1 is asked at 45 ms".to_owned())]);
}

#[test]
fn faults_that_differ_only_in_their_links_share_a_line() {
    let narrow = |node| Entry::Fault(Fault::Narrow { node: n(node), bytes_per_s: 5, span: Span::new(10, 20) });
    let entries = vec![narrow(1), narrow(2)];
    let trace = play(entries.clone()).judge(|_, _| Ok(())).trace;
    let has_no_line =
        |entry| matches!(resolved(entry, &trace, |_| None), Some(Resolved::Fired { text, .. }) if text.is_empty());
    assert!(entries.iter().all(has_no_line));
    let line = "each of n1 and n2 can send only 5 bytes a second over each link from 10 ms to 20 ms";
    assert_eq!(implied_faults(&entries, &trace), [(10, line.to_owned())]);
}
