//! Tests of the exhaustive search, on a [lock] that a node gets by the votes of a majority. Each test plants a [`Bug`],
//! and checks that a search with the right faults finds it, and that others don't.
//!
//! `Fact::Request` is a request for the lock, and `Fact::Output` is a node's output that it is taken. `Recovery` is a final
//! phase without faults.

mod deep;
mod false_alarms;
mod gaps;
mod lock;
mod merging;
mod same_run;
mod to_itself;
mod tokens;
mod toy;
mod walks;

use std::collections::BTreeSet;

use explore::{Finding, RunId, SearchEngine, Verdict, Violation};
use sim::host::Host;
use sim::{Local, NodeId};
use worlds::processes::{Fact, Monitor, Seen};

use self::lock::{Bug, Locking, Message, Node};
use crate::{About, At, Bounds, Poll, Recovery, SharedSearch, SmallCluster, exhaustive};

/// The rule that at most one node gets the lock.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct MutualExclusion {
    holder: Option<NodeId>,
    /// Turns the rule off: any number of nodes may hold the lock.
    allows_many: bool,
}

impl Monitor<Locking> for MutualExclusion {
    fn see(&mut self, node: NodeId, fact: &Fact<Locking>) -> Verdict {
        match fact {
            Fact::Output(true) if *self.holder.get_or_insert(node) != node && !self.allows_many => {
                Err(Violation::new(format!("{node} has it as well"), "one", "two"))
            }
            _ => Ok(()),
        }
    }
}

/// The rule that some node has the lock once the faults have ended.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct EventuallyAcquired {
    holds_lock: bool,
}

impl Monitor<Locking> for EventuallyAcquired {
    fn see(&mut self, _: NodeId, fact: &Fact<Locking>) -> Verdict {
        self.holds_lock |= matches!(fact, Fact::Output(true));
        Ok(())
    }

    fn settled(&self) -> Verdict {
        if self.holds_lock { Ok(()) } else { Err(Violation::new("nobody has it", "somebody", "nobody")) }
    }
}

fn nodes(configs: Vec<Bug>) -> Box<dyn Host<Locking>> {
    Box::new(Local::<Locking, Node>::new(configs, |_| ()).with_wire(|message| message, |message| message))
}

/// Three nodes, of which n1 and then n3 ask for the lock. A run has at most two disruptions, such as a timeout or a
/// crash, and the search visits at most 100,000 states.
fn small(bug: Bug, about: About) -> SmallCluster<Locking> {
    let requests = vec![(At::Node(0), true), (At::Node(2), true)];
    SmallCluster::new(vec![bug; 3], requests, Bounds::of(about, 2, 100_000))
}

/// The violation that a search finds, and the steps that lead there.
fn find(engine: impl SearchEngine) -> Option<(String, Vec<String>)> {
    let finding = engine.examine(false, &mut |_| {}).finding;
    let (happened, failure) = match &finding {
        Finding::Holds => return None,
        Finding::Broken(violation, failure) => (violation.happened.clone(), failure),
        Finding::Panicked(panic, failure) => (panic.to_string(), failure),
        other => panic!("{other:?}"),
    };
    let RunId::Spelled(steps) = &failure.schedule else { panic!("what is found is spelled out") };
    let (outcome, again) = engine.replay(steps).expect("what was written can be read");
    assert_ne!(outcome, explore::Outcome::Kept);
    assert_eq!(again.trace, failure.trace, "a run can be played again");
    assert!(failure.entries.iter().all(|entry| !entry.is_empty()), "each step has words: {:?}", failure.entries);
    Some((happened, failure.entries.clone()))
}

macro_rules! find {
    ($bug:ident, $about:ident) => {
        find(exhaustive(nodes, || small(Bug::$bug, About::$about), MutualExclusion::default))
    };
}

#[test]
fn what_is_found_names_the_fact_that_it_contradicts() {
    let engine = exhaustive(nodes, || small(Bug::VoteTakenBack, About::Partitions), MutualExclusion::default);
    let Finding::Broken(violation, failure) = engine.examine(false, &mut |_| {}).finding else { panic!("it is found") };
    let ([first], Some(second)) = (&violation.because[..], violation.focus) else { panic!("a story has two ends") };
    let [first, second] = [*first, second].map(|event| &failure.trace.events[event.0 as usize]);
    assert!(first.kind == second.kind && first.lane != second.lane, "{first:?}, {second:?}");
}

#[test]
fn where_nothing_is_wrong_nothing_is_found() {
    assert_eq!(find!(None, Partitions), None);
    assert_eq!(find!(None, Late), None);
    assert_eq!(find!(None, Crashes), None);
}

#[test]
fn a_bug_is_found_by_what_it_takes_and_in_the_fewest_steps() {
    let steps = |found: Option<(String, Vec<String>)>| found.expect("it is found").1;
    let back = steps(find!(VoteTakenBack, Partitions));
    assert_eq!(back.len(), 3, "{back:?}");
    assert!(back.iter().any(|step| step.contains("timer () fires")), "{back:?}");
    let crash = steps(find!(VoteNotSynced, Crashes));
    assert_eq!(crash.len(), 2, "{crash:?}");
    assert!(crash.iter().any(|step| step.contains("crashes")), "{crash:?}");
    let late = steps(find!(AnswersCounted, Late));
    assert!(late.iter().any(|step| step.contains("once more")), "{late:?}");
}

#[test]
fn a_lock_that_survives_crashes_is_broken_by_one_lost_disk() {
    assert_eq!(find!(None, Anything), None);
    for found in [find!(None, LostDisks), find!(None, LostDisksAndAnything)] {
        let (_, steps) = found.expect("a synced vote is forgotten");
        assert_eq!(steps.iter().filter(|step| step.contains("loses its disk")).count(), 1, "{steps:?}");
        assert!(steps.iter().all(|step| !step.contains("crashes")), "{steps:?}");
    }
}

#[test]
fn only_the_nodes_that_may_crash_lose_their_disks() {
    let without_crashes = || {
        let small = small(Bug::None, About::LostDisks);
        SmallCluster { bounds: small.bounds.with_crashing_nodes(0), ..small }
    };
    assert_eq!(find(exhaustive(nodes, without_crashes, MutualExclusion::default)), None);
}

#[test]
fn a_search_of_partitions_adds_no_crashes_or_duplicates() {
    assert_eq!(find!(VoteNotSynced, Partitions), None);
    assert_eq!(find!(AnswersCounted, Partitions), None);
}

#[test]
fn a_counterexample_has_no_unnecessary_fault() {
    let wanted =
        ["n1: true; only n1, n2 can reach each other, for 2 rounds of messages", "n1: timer () fires", "n3: true"];
    for found in [find!(VoteTakenBack, Crashes), find!(VoteTakenBack, Late), find!(VoteTakenBack, Anything)] {
        assert_eq!(found.expect("it is found").1, wanted);
    }
}

#[test]
fn what_takes_two_crashes_is_found() {
    assert_eq!(find!(ForgetsAtSecondRestart, Crashes), None);
    let twice = || {
        let small = small(Bug::ForgetsAtSecondRestart, About::Crashes);
        SmallCluster { bounds: small.bounds.with_max_faults(2), ..small }
    };
    let (_, steps) = find(exhaustive(nodes, twice, MutualExclusion::default)).expect("it is found");
    assert_eq!(steps.iter().filter(|step| step.contains("crashes")).count(), 2, "{steps:?}");
}

#[test]
fn only_the_nodes_that_may_crash_do() {
    fn crashing(crashing_nodes: u8) -> SmallCluster<Locking> {
        let small = small(Bug::VoteNotSynced, About::Crashes);
        SmallCluster { bounds: small.bounds.with_crashing_nodes(crashing_nodes), ..small }
    }
    let (_, steps) = find(exhaustive(nodes, || crashing(0b010), MutualExclusion::default)).expect("it is found");
    assert!(steps.iter().any(|step| step.contains("n2 crashes")), "{steps:?}");
    assert_eq!(find(exhaustive(nodes, || crashing(0), MutualExclusion::default)), None);
}

#[test]
fn no_node_is_paused_for_longer_than_the_bound() {
    fn pausing(max_pause_ms: u64) -> SmallCluster<Locking> {
        let small = small(Bug::LeaseExpires, About::Partitions);
        SmallCluster { bounds: small.bounds.with_max_pause_ms(max_pause_ms), ..small }
    }
    assert!(find(exhaustive(nodes, || pausing(1_000), MutualExclusion::default)).is_some());
    assert_eq!(find(exhaustive(nodes, || pausing(500), MutualExclusion::default)), None);
}

/// Nobody crashes in the middle of a handler.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct NobodyInterrupted;

impl Monitor<Locking> for NobodyInterrupted {
    fn see(&mut self, _: NodeId, fact: &Fact<Locking>) -> Verdict {
        match fact {
            Fact::Interrupted => Err(Violation::new("a handler was cut short", "none", "one")),
            _ => Ok(()),
        }
    }
}

#[test]
fn a_rule_is_told_whether_a_crash_was_in_the_middle_of_a_handler() {
    fn crashes() -> SmallCluster<Locking> {
        small(Bug::None, About::Crashes)
    }
    let (_, steps) = find(exhaustive(nodes, crashes, NobodyInterrupted::default)).expect("it is found");
    assert!(steps.last().is_some_and(|step| step.ends_with("n1 crashes during this step")), "{steps:?}");
    let idle = || SmallCluster { requests: Vec::new(), ..crashes() };
    assert_eq!(find(exhaustive(nodes, idle, NobodyInterrupted::default)), None);
}

#[test]
fn several_checks_share_a_search_and_each_tells_what_it_is_about() {
    let runs = SharedSearch::new(nodes, || small(Bug::VoteTakenBack, About::Partitions), MutualExclusion::default);
    assert!(find(runs.about(MutualExclusion::default)).is_some());
    assert_eq!(find(runs.about(|| MutualExclusion { allows_many: true, ..MutualExclusion::default() })), None);
}

/// At most this many nodes get the lock.
#[derive(Clone, PartialEq, Eq, Hash)]
struct AtMost(usize);

impl Monitor<Locking> for AtMost {
    fn see(&mut self, _: NodeId, fact: &Fact<Locking>) -> Verdict {
        let left = self.0.checked_sub(matches!(fact, Fact::Output(true)).into());
        self.0 = left.ok_or_else(|| Violation::new("one too many has it", "fewer", "more"))?;
        Ok(())
    }
}

#[test]
fn a_violation_that_ends_a_shared_search_hides_no_other() {
    let runs = SharedSearch::new(nodes, || small(Bug::VoteTakenBack, About::Partitions), || AtMost(0));
    assert!(find(runs.about(|| AtMost(1))).is_some());
    assert_eq!(find(runs.about(|| AtMost(2))), None);
}

#[test]
fn a_long_search_has_room_for_nodes_that_count_ticks() {
    fn ticks(long: bool) -> SmallCluster<Locking> {
        let small = small(Bug::CountsTicks, About::Partitions);
        let requests = vec![(At::Any, true); 2];
        SmallCluster { requests, bounds: small.bounds.with_long_run_reductions(long), ..small }
    }
    assert_eq!(find(exhaustive(nodes, || ticks(false), MutualExclusion::default)), None);
    let (_, steps) = find(exhaustive(nodes, || ticks(true), MutualExclusion::default)).expect("it is found");
    assert_eq!(steps.len(), 3, "{steps:?}");
    let result =
        exhaustive(nodes, || ticks(true), || MutualExclusion { allows_many: true, ..MutualExclusion::default() });
    let told = result.examine(false, &mut |_| {}).at;
    assert!(told.starts_with("every run of 3 nodes with 2 requests and up to 2 faults ("), "{told}");
}

/// The same cluster with a final second without faults, at whose start n1 asks for the lock.
fn recovering(bug: Bug) -> SmallCluster<Locking> {
    let recovery = Recovery { within_ms: 1_000, request: Some((0, true)) };
    small(bug, About::Partitions).with_recovery(recovery)
}

#[test]
fn a_liveness_violation_is_found_in_the_fault_free_phase() {
    let (happened, steps) =
        find(exhaustive(nodes, || recovering(Bug::None), EventuallyAcquired::default)).expect("it is found");
    assert_eq!(happened, "nobody has it");
    assert!(steps.last().is_some_and(|step| step.ends_with("there are no more faults")), "{steps:?}");
    assert_eq!(find(exhaustive(nodes, || recovering(Bug::AsksAgain), EventuallyAcquired::default)), None);
}

#[test]
fn busy_nodes_get_their_full_time_unless_they_never_stop() {
    fn ticking(tick_ms: u64, within_ms: u64) -> SmallCluster<Locking> {
        let recovery = Recovery { within_ms, request: Some((0, true)) };
        SmallCluster { requests: Vec::new(), ..small(Bug::AcquiresSlowly(tick_ms), About::Partitions) }
            .with_recovery(recovery)
    }
    let found = |small| find(exhaustive(nodes, small, EventuallyAcquired::default)).map(|(happened, _)| happened);
    assert_eq!(found(|| ticking(1, 7_000)), None);
    assert_eq!(found(|| ticking(1, 5_500)).as_deref(), Some("nobody has it"));
    assert!(found(|| ticking(0, 7_000)).is_some_and(|happened| happened.ends_with("the nodes were still busy")));
}

#[test]
fn clients_may_ask_when_there_has_been_no_fault_for_a_while() {
    fn polled(after_ms: u64) -> SmallCluster<Locking> {
        let small = small(Bug::None, About::Partitions);
        let recovery = Recovery { within_ms: 1_000, request: None };
        let polls = vec![Poll { after_ms, node: 1, request: true }];
        // Nobody else asks.
        SmallCluster { requests: Vec::new(), polls, ..small }.with_recovery(recovery)
    }
    assert_eq!(find(exhaustive(nodes, || polled(900), EventuallyAcquired::default)), None);
    assert!(find(exhaustive(nodes, || polled(1_001), EventuallyAcquired::default)).is_some());
}

#[test]
fn a_cluster_has_to_recover_without_a_node_that_is_permanently_down() {
    fn one_request(bug: Bug, down: Option<usize>) -> SmallCluster<Locking> {
        SmallCluster { requests: Vec::new(), down, ..recovering(bug) }
    }
    assert_eq!(find(exhaustive(nodes, || one_request(Bug::AsksAgain, Some(1)), EventuallyAcquired::default)), None);
    assert_eq!(find(exhaustive(nodes, || one_request(Bug::NeedsAllVotes, None), EventuallyAcquired::default)), None);
    assert!(
        find(exhaustive(nodes, || one_request(Bug::NeedsAllVotes, Some(1)), EventuallyAcquired::default)).is_some()
    );
}

/// A rule that always waits for more, but reports no violation when time is up.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct NeverOverdue;

impl Monitor<Locking> for NeverOverdue {
    fn see(&mut self, _: NodeId, _: &Fact<Locking>) -> Verdict {
        Ok(())
    }

    fn settled(&self) -> Verdict {
        Err(Violation::new("something may still come", "it", "nothing"))
    }

    fn overdue(&self) -> Verdict {
        Ok(())
    }
}

#[test]
fn a_rule_that_never_settles_need_not_be_violated() {
    assert_eq!(find(exhaustive(nodes, || recovering(Bug::None), || NeverOverdue)), None);
}

/// When the next request is made, and in the end, either both n2 and n3 have output that the lock is taken, or neither
/// has.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct BothOrNeither {
    told: BTreeSet<NodeId>,
}

impl Monitor<Locking> for BothOrNeither {
    fn see(&mut self, node: NodeId, fact: &Fact<Locking>) -> Verdict {
        match fact {
            Fact::Output(_) if node.index() > 0 => drop(self.told.insert(node)),
            Fact::Request(_) => return self.settled(),
            _ => {}
        }
        Ok(())
    }

    fn explain(violation: Violation, seen: &[Seen<'_, Locking>]) -> Violation {
        let told = seen.iter().filter(|seen| matches!(seen.fact, Fact::Output(_)));
        let told: Vec<String> = told.map(|seen| format!("{} at {} ms", seen.node, seen.at_us / 1_000)).collect();
        Violation { happened: format!("{}: {}", violation.happened, told.join(", ")), ..violation }
    }

    fn settled(&self) -> Verdict {
        if self.told.len() == 1 { Err(Violation::new("only one has told it", "both", "one")) } else { Ok(()) }
    }
}

/// n1 needs all votes, and then informs the others. With `partial_broadcasts`, a broadcast may reach only some of its
/// receivers.
fn unanimous(partial_broadcasts: bool) -> SmallCluster<Locking> {
    let bounds = Bounds::of(About::Partitions, 0, 100_000).with_partial_broadcasts(partial_broadcasts);
    SmallCluster { requests: vec![(At::Node(0), true); 2], bounds, ..small(Bug::NeedsAllVotes, About::Partitions) }
}

#[test]
fn a_sender_may_reach_some_and_not_others() {
    assert_eq!(find(exhaustive(nodes, || unanimous(false), BothOrNeither::default)), None);
    let (happened, steps) = find(exhaustive(nodes, || unanimous(true), BothOrNeither::default)).expect("it is found");
    assert!(steps[0].contains("reach only"), "{steps:?}");
    assert_eq!(happened, "only one has told it: n1 at 110 ms, n2 at 115 ms", "all that was seen can be told");
}

#[test]
fn nothing_is_lost_where_all_messages_arrive() {
    let reliable = || {
        let small = unanimous(true);
        SmallCluster { bounds: small.bounds.with_reliable_links(true), ..small }
    };
    assert_eq!(find(exhaustive(nodes, reliable, BothOrNeither::default)), None);
}

#[test]
fn recovery_is_checked_for_each_state_of_the_rule_too() {
    // A follower's output does not change its state, so only the rule knows of it.
    let once = || {
        let recovery = Recovery { within_ms: 1_000, request: None };
        SmallCluster { requests: vec![(At::Node(0), true)], ..unanimous(true) }.with_recovery(recovery)
    };
    assert!(find(exhaustive(nodes, once, BothOrNeither::default)).is_some());
}

#[test]
fn a_request_may_be_made_anywhere() {
    let anywhere = || {
        let small = small(Bug::AnswersCounted, About::Late);
        SmallCluster { requests: vec![(At::Any, true), (At::Any, true)], ..small }
    };
    assert!(find(exhaustive(nodes, anywhere, MutualExclusion::default)).is_some());
}

/// A liar votes for everybody.
fn with_a_liar() -> SmallCluster<Locking> {
    let lies = vec![(1, Message::Vote)];
    SmallCluster {
        lies,
        bounds: Bounds::of(About::Lies, 2, 100_000).with_max_faults(2),
        ..small(Bug::None, About::Lies)
    }
}

#[test]
fn liars_may_tell_anybody_anything() {
    let (happened, steps) = find(exhaustive(nodes, with_a_liar, MutualExclusion::default)).expect("it is found");
    assert_eq!(happened, "n3 has it as well");
    assert_eq!(steps.iter().filter(|step| step.starts_with("n2 tells ")).count(), 2, "{steps:?}");
}

#[test]
fn where_all_messages_arrive_liars_hear_theirs_too() {
    let reliable = || {
        let small = with_a_liar();
        let configs = vec![Bug::AnswersCounted; small.configs.len()];
        SmallCluster { configs, bounds: small.bounds.with_reliable_links(true), ..small }
    };
    let (_, steps) = find(exhaustive(nodes, reliable, MutualExclusion::default)).expect("it is found");
    assert!(steps.iter().all(|step| !step.contains("can reach") && !step.contains(" through")), "{steps:?}");
}

#[test]
fn the_result_describes_the_coverage() {
    let result =
        exhaustive(nodes, || small(Bug::None, About::Crashes), MutualExclusion::default).examine(false, &mut |_| {});
    assert!(result.at.starts_with("every run of 3 nodes with 2 requests and up to 2 faults ("), "{}", result.at);
    let some = || SmallCluster { bounds: Bounds::of(About::Crashes, 2, 100), ..small(Bug::None, About::Crashes) };
    let result = exhaustive(nodes, some, MutualExclusion::default).examine(false, &mut |_| {});
    assert!(result.at.contains(", and many runs with 2 requests ("), "{}", result.at);
}

#[test]
fn a_panic_is_found_and_told() {
    let (happened, steps) = find!(PanicsWhenLate, Late).expect("it is found");
    assert!(happened.contains("too late") && !steps.is_empty(), "{happened}: {steps:?}");
}

#[test]
fn a_token_that_does_not_fit_is_refused() {
    let engine = exhaustive(nodes, || small(Bug::None, About::Partitions), MutualExclusion::default);
    for steps in ["", "x", "9q0g1r0", "0q9g1r0"] {
        assert!(engine.replay(steps).is_err(), "{steps}");
    }
}

#[test]
fn a_run_that_is_found_knows_what_its_nodes_held() {
    use sim::inspect::{self, Changed, Memory};

    sim::show_memory_of!(Node);
    let engine = exhaustive(nodes, || small(Bug::VoteNotSynced, About::Crashes), MutualExclusion::default);
    let Finding::Broken(_, plain) = engine.examine(false, &mut |_| {}).finding else { panic!("it is found") };
    let RunId::Spelled(steps) = &plain.schedule else { panic!("what is found is spelled out") };
    let Ok((explore::Outcome::Broken(_), again)) = inspect::during(|| engine.replay(steps)) else { panic!("again") };
    assert_eq!(again.trace.events, plain.trace.events);
    let changes = &again.trace.inspection.changes;
    let crash = changes.iter().position(|change| change.what == Changed::Crashed { lost: 1, torn: false });
    let (before, after) = changes.split_at(crash.expect("a vote is lost"));
    let memories = |changes: &[inspect::Change]| -> Vec<String> {
        let own = changes.iter().filter(|change| change.node == after[0].node);
        own.filter_map(
            |change| if let Changed::Memory(Memory::Whole(text)) = &change.what { Some(text.clone()) } else { None },
        )
        .collect()
    };
    assert!(memories(before).last().is_some_and(|memory| memory.contains("vote: Some(n1)")), "{changes:#?}");
    assert!(memories(after)[0].contains("vote: None"), "{changes:#?}");
    assert!(
        before.iter().any(
            |change| matches!(&change.what, Changed::Wrote(sim::disk::Write::Put { bytes, .. }) if bytes == b"n1")
        )
    );
}
