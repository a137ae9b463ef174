//! Tests how a [`Monitor`] judges the history of a run, and which events its violation points to. The nodes are
//! [adders](super::adder), and a request is written as `(number, at_ms)`.
//!
//! An adder sums up its requests, and outputs the sum whenever it is odd. A monitor is a state machine that reads one
//! fact at a time, and is *settled* when it waits for nothing more. In a history, `Fact::Request` is a request,
//! `Fact::Output` is an output, and `Fact::Shows` is a view. The `focus` of a violation is the event that shows it, and
//! `because` lists the earlier events that it contradicts.

use std::collections::BTreeSet;

use check::objects::{Register, RegisterInput, RegisterOutput};
use explore::{Outcome, Verdict, Violation};
use sim::trace::Kind;
use sim::{EventId, NodeId};
use steering::n;
use worlds::processes::linearizable::{Linearizable, LinearizableWorkload};
use worlds::processes::{Fact, History, Monitor, Seen, TimedFact};

use super::adder::{Adding, Sum, run_requests};

/// Requires that no sum reaches the limit, and that the highest sum is odd in the end.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Below {
    limit: u32,
    highest: u32,
}

impl Monitor<Adding> for Below {
    fn see(&mut self, _: NodeId, fact: &Fact<Adding>) -> Verdict {
        let Fact::Shows(Sum(sum)) = fact else { return Ok(()) };
        self.highest = self.highest.max(*sum);
        if *sum < self.limit { Ok(()) } else { Err(Violation::new("too much", "", "")) }
    }

    fn settled(&self) -> Verdict {
        if self.highest % 2 == 1 { Ok(()) } else { Err(Violation::new("even", "", "")) }
    }

    fn explain(violation: Violation, history: &[Seen<'_, Adding>]) -> Violation {
        Violation { actual: format!("at {} ms", history.last().map_or(0, |last| last.at_us / 1_000)), ..violation }
    }
}

/// The violation, and the times of the event that shows it and of what that contradicts, in milliseconds. In the run,
/// the sum becomes 1 at 10 ms, 2 at 20 ms and 4 at 30 ms. It ends at 1,000 ms.
fn violation_and_times_ms(rule: fn(&History<Adding>) -> Verdict) -> (Violation, Vec<u64>) {
    let trial = run_requests(&[(1, 10), (1, 20), (2, 30)], Vec::new()).judge(|history, _| rule(history));
    let Outcome::Broken(violation) = trial.outcome else { panic!("it is kept") };
    let events = violation.focus.iter().chain(&violation.because);
    let times = events.map(|event| trial.trace.events[event.0 as usize].at_us / 1_000).collect();
    (violation, times)
}

#[test]
fn a_violation_is_shown_at_its_fact_with_the_explanation_of_the_monitor() {
    let (violation, times) = violation_and_times_ms(|history| history.keeps(Below { limit: 2, highest: 0 }));
    assert_eq!((violation.happened.as_str(), violation.actual.as_str()), ("too much", "at 20 ms"));
    assert_eq!(times, [20], "it is too much by itself");
}

#[test]
fn a_missed_deadline_is_shown_at_the_end_with_the_fact_that_unsettled_the_monitor() {
    let (violation, times) = violation_and_times_ms(|history| history.settles(Below { limit: 9, highest: 0 }));
    assert_eq!((violation.happened.as_str(), times), ("even", vec![1_000, 20]));
}

/// Is never settled, and says that this is the fault of n2.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Blaming;

impl Monitor<Adding> for Blaming {
    fn see(&mut self, _: NodeId, _: &Fact<Adding>) -> Verdict {
        Ok(())
    }

    fn settled(&self) -> Verdict {
        Err(Violation::new("not yet", "", ""))
    }

    fn blamed(&self) -> Option<NodeId> {
        Some(n(2))
    }
}

#[test]
fn time_is_up_at_the_node_that_the_rule_blames() {
    let (violation, _) = violation_and_times_ms(|history| history.settles(Blaming));
    assert_eq!(violation.remark.map(|remark| remark.lane.0), Some(1));
}

/// Requires that no sum is output twice.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct UniqueOutputs(BTreeSet<u32>);

impl Monitor<Adding> for UniqueOutputs {
    fn see(&mut self, _: NodeId, fact: &Fact<Adding>) -> Verdict {
        let is_new = if let Fact::Output(Sum(sum)) = fact { self.0.insert(*sum) } else { true };
        if is_new { Ok(()) } else { Err(Violation::new("told twice", "", "")) }
    }
}

#[test]
fn a_violation_knows_what_it_contradicts() {
    let because = |sums: &[u32]| {
        let mut history = run_requests(&[], Vec::new()).into_seen().expect("nothing happens");
        let outputs = (0..).zip(sums).map(|(index, sum)| observed(index, 0, &Fact::Output(Sum(*sum))));
        history.facts = outputs.collect();
        history.keeps(UniqueOutputs::default()).map_err(|Violation { focus, because, .. }| (focus, because.to_vec()))
    };
    assert_eq!(because(&[3, 7, 1, 2, 4, 5, 6, 8, 9, 7]), Err((Some(EventId(9)), vec![EventId(1)])));
    assert_eq!(because(&[3, 3]), Err((Some(EventId(1)), vec![EventId(0)])));
    assert_eq!(because(&[3, 7, 1]), Ok(()));
}

/// Requires that all outputs are equal.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct EqualOutputs(Option<u32>);

impl Monitor<Adding> for EqualOutputs {
    fn see(&mut self, _: NodeId, fact: &Fact<Adding>) -> Verdict {
        let is_same = if let Fact::Output(Sum(sum)) = fact { self.0.get_or_insert(*sum) == sum } else { true };
        if is_same { Ok(()) } else { Err(Violation::new("another sum", "", "")) }
    }
}

#[test]
fn a_violation_contradicts_who_said_it_first_and_not_who_repeated_it() {
    let mut history = run_requests(&[], Vec::new()).into_seen().expect("nothing happens");
    history.facts = (0..).zip([7, 7, 7, 8]).map(|(index, sum)| observed(index, 0, &Fact::Output(Sum(sum)))).collect();
    assert_eq!(
        history.keeps(EqualOutputs::default()).map_err(|violation| violation.because.to_vec()),
        Err(vec![EventId(0)])
    );
}

/// Is never settled, but leaves it to another rule to report that.
#[derive(Clone, PartialEq, Eq, Hash)]
struct NeverOverdue;

impl Monitor<Adding> for NeverOverdue {
    fn see(&mut self, _: NodeId, _: &Fact<Adding>) -> Verdict {
        Ok(())
    }

    fn settled(&self) -> Verdict {
        Err(Violation::new("not yet", "", ""))
    }

    fn overdue(&self) -> Verdict {
        Ok(())
    }
}

#[test]
fn an_unsettled_monitor_passes_if_nothing_is_overdue() {
    let trial = run_requests(&[(1, 10)], Vec::new()).judge(|history, _| history.settles(NeverOverdue));
    assert!(matches!(trial.outcome, Outcome::Kept));
}

#[test]
fn a_missing_output_is_shown_at_the_end() {
    let (violation, times) =
        violation_and_times_ms(|history| Err(history.missing(Violation::new("silence", "", ""), n(2), "says nothing")));
    assert_eq!((violation.happened.as_str(), times), ("silence", vec![1_000]));
    let trial = run_requests(&[], Vec::new())
        .judge(|history, _| Err(history.missing(Violation::default(), n(2), "says nothing")));
    let last = trial.trace.events.last().expect("there is a remark");
    assert!(last.lane.0 == 1 && matches!(&last.kind, Kind::Note { text, .. } if text == "says nothing"));
}

/// Treats requests as operations on a register: 0 is a read, and any other number is a write of that number. Both are
/// answered with the register's value.
impl LinearizableWorkload for Adding {
    type Object = Register<u32>;

    const PROMISE: Option<&str> = Some("it_is_linearizable");

    fn call(Sum(sum): &Sum) -> RegisterInput<u32> {
        if *sum == 0 { RegisterInput::Read } else { RegisterInput::Write(*sum) }
    }

    fn returned(asked: &Sum, answer: &Sum) -> Option<RegisterOutput<u32>> {
        match asked.0 {
            0 => Some(RegisterOutput::Value(Some(answer.0))),
            written => (written == answer.0).then_some(RegisterOutput::Written),
        }
    }
}

/// The text and the earlier events of the first violation of linearizability: once as the monitor of a search finds it,
/// and once as the check of a whole history does.
fn unexplained(facts: &[(usize, Fact<Adding>)]) -> [Option<(String, Vec<EventId>)>; 2] {
    let mut rule = Linearizable::<Adding>::default();
    let fact_at = |index: usize| {
        let (node, fact) = &facts[index];
        Seen { at_us: index as u64 * 1_000, node: NodeId::new(*node), event: EventId(index as u32), fact }
    };
    let broken = (0..facts.len()).find(|index| rule.see(fact_at(*index).node, fact_at(*index).fact).is_err());
    let summary = |Violation { happened, because, promise, .. }: Violation| {
        assert_eq!(promise, Adding::PROMISE);
        (happened, because.to_vec())
    };
    let words = |count: usize| {
        summary(Linearizable::explain(Violation::default(), &(0..count).map(fact_at).collect::<Vec<_>>()))
    };
    let mut history = run_requests(&[], Vec::new()).into_seen().expect("nothing happens");
    history.facts = (0..).zip(facts).map(|(index, (node, fact))| observed(index, *node, fact)).collect();
    [broken.map(|index| words(index + 1)), history.is_linearizable().err().map(summary)]
}

/// A fact of a hand-written history. `index` is both the id of its event and its time in milliseconds.
fn observed(index: u64, node: usize, fact: &Fact<Adding>) -> TimedFact<Adding> {
    let fact = match fact {
        Fact::Request(sum) => Fact::Request(*sum),
        Fact::Output(sum) => Fact::Output(*sum),
        _ => Fact::Crashed,
    };
    TimedFact {
        at_us: index * 1_000,
        clock_ms: index,
        on_arrival: false,
        node: NodeId::new(node),
        event: EventId(index as u32),
        fact,
    }
}

#[test]
fn answers_need_an_order_that_explains_them() {
    use Fact::{Crashed, Output, Request};
    let lost = [(0, Request(Sum(7))), (0, Crashed), (1, Request(Sum(0))), (1, Output(Sum(7)))];
    assert_eq!(unexplained(&lost), [None, None], "who has crashed may have written");
    let stray = [(0, Request(Sum(7))), (0, Output(Sum(7))), (0, Output(Sum(7))), (1, Output(Sum(3)))];
    assert_eq!(unexplained(&stray), [None, None], "nobody waits for the last two");
    let stale = [(0, Request(Sum(7))), (0, Output(Sum(7))), (1, Request(Sum(0))), (1, Output(Sum(3)))];
    let words = "at 3 ms, n2 responded to c0 with `read → 3`, but no valid order of the operations gives that result";
    let expected = (words.to_owned(), vec![EventId(1)]);
    assert_eq!(
        unexplained(&stale),
        [Some(expected.clone()), Some(expected)],
        "the write was answered before the read began"
    );
}

/// The sum of the first node never grows by five at once. A run without its beginning breaks this rule for another
/// reason.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct NoLeap(Option<u32>);

impl Monitor<Adding> for NoLeap {
    fn see(&mut self, node: NodeId, fact: &Fact<Adding>) -> Verdict {
        let (0, Fact::Shows(Sum(sum))) = (node.index(), fact) else { return Ok(()) };
        match self.0.replace(*sum) {
            None if (1..5).contains(sum) => Err(Violation::new("out of nowhere", "", "")),
            Some(before) if *sum >= before + 5 => Err(Violation::new("a leap", "", "")),
            _ => Ok(()),
        }
    }
}

#[test]
fn a_view_that_is_contradicted_is_shown_where_it_came_about_and_not_where_it_was_seen_last() {
    let trial = run_requests(&[(1, 10), (1, 20), (0, 30), (0, 40), (5, 50)], Vec::new());
    let trial = trial.judge(|history, _| history.keeps(NoLeap::default()));
    let Outcome::Broken(violation) = trial.outcome else { panic!("it is kept") };
    assert_eq!(trial.trace.events[violation.because[0].0 as usize].at_us, 20_000);
}
