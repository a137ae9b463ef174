use harness::processes::{Clients, Cluster, Workload};
use harness::simulation::{Timeline, n};
use harness::{Context, Process};
use sim::{Local, Seed, World};

use super::*;
use crate::lost_disk::contract::{Answer, Config, Operation, Request, RequestId};

/// A write of `x` makes this node send `x` messages, and is answered after `x` ms.
#[derive(Clone, Hash)]
struct Scripted;

impl Process for Scripted {
    type Message = ();
    type Timer = RequestId;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Scripted
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let Operation::Write(amount) = request.operation else { return };
        (0..amount).for_each(|_| context.send(n(2), ()));
        context.set_timer(request.id, amount.into());
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, id: RequestId, context: &mut Context<'_, Self>) {
        context.output(Answer { id, outcome: Outcome::Written });
    }
}

type Faults = fn(&mut Timeline<Recovering>);

/// A run of five nodes and ten seconds. n1 is back with a new disk at 100 ms, and gets this request at 200 ms.
fn run(operation: Operation, faults: Faults) -> History {
    let mut timeline = Timeline::<Recovering>::new(5, 20);
    timeline.at_ms(50).lose_disk_for(n(1), 50);
    timeline.at_ms(200).ask(n(1), Request { id: RequestId { client: 1, number: 1 }, operation });
    faults(&mut timeline);
    let schedule = timeline.end_at_ms(9_999);
    let clients = Clients::<Recovering> { nodes: |configs| Box::new(Local::new(configs, |_: &Scripted| ())) };
    clients.script(&schedule, &mut World::new(clients.setup(&schedule, Seed::new(1)), clients.host(&schedule)))
}

/// When the time for n1's answer begins. The rule must refuse a silent node exactly if it does begin.
fn first_chance_ms(faults: Faults) -> Option<u64> {
    let history = run(Operation::Read, faults);
    let from_ms = Health::of(&history).first_chance(n(1), 200).map(|(from_ms, _)| from_ms);
    assert_eq!(answered_in_time(&history, &mut Evidence::default()).is_err(), from_ms.is_some());
    from_ms
}

#[test]
fn a_request_during_a_recovery_has_both_deadlines_and_no_more() {
    let verdict = |after_ms| answered_in_time(&run(Operation::Write(after_ms), |_| {}), &mut Evidence::default());
    assert!(verdict(3_900).is_ok() && verdict(3_901).is_err());
}

#[test]
fn a_recovery_needs_three_of_the_four_other_nodes() {
    assert_eq!(first_chance_ms(|faults| faults.at_ms(1).crash(n(5))), Some(2_100));
    assert_eq!(first_chance_ms(|faults| faults.at_ms(0).partition_for(&[n(4), n(5)], 3_000)), Some(5_000));
}

#[test]
fn nothing_is_due_once_a_majority_of_the_disks_is_lost() {
    assert_eq!(first_chance_ms(|faults| faults.at_ms(50).lose_disk_for(n(2), 1)), Some(2_100));
    assert_eq!(first_chance_ms(|faults| (2..=3).for_each(|node| faults.at_ms(50).lose_disk_for(n(node), 1))), None);
}

#[test]
fn a_recovered_node_counts_for_the_next_recovery() {
    let faults: Faults = |faults| {
        faults.at_ms(50).lose_disk_for(n(2), 1);
        faults.at_ms(0).isolate_for(n(1), 3_000);
        faults.at_ms(2_500).crash(n(5));
    };
    assert_eq!(first_chance_ms(faults), Some(5_000));
}

#[test]
fn crashes_and_delays_put_a_deadline_off_but_duplicates_do_not() {
    assert_eq!(first_chance_ms(|faults| faults.at_ms(999).crash(n(5))), Some(3_000));
    assert_eq!(first_chance_ms(|faults| faults.at_ms(0).delay_incoming_for(n(1), 700, 300)), Some(3_000));
    assert_eq!(first_chance_ms(|faults| faults.at_ms(0).duplicate_messages_for(100, 900)), Some(2_100));
}

#[test]
fn crashes_that_overlap_or_touch_make_one_outage() {
    /// With n5 gone, n1 can't recover until n3 is back.
    fn crash_n3(faults: &mut Timeline<Recovering>, outages_ms: [(u64, u64); 2]) {
        faults.at_ms(1).crash(n(5));
        outages_ms.into_iter().for_each(|(at_ms, for_ms)| faults.at_ms(at_ms).crash_for(n(3), for_ms));
    }
    assert_eq!(first_chance_ms(|faults| crash_n3(faults, [(10, 990), (500, 4_500)])), Some(7_000));
    assert_eq!(first_chance_ms(|faults| crash_n3(faults, [(1_000, 4_000), (10, 990)])), Some(7_000));
    assert_eq!(first_chance_ms(|faults| crash_n3(faults, [(10, 990), (500, 100)])), Some(3_000));
}

#[test]
fn the_budget_pays_for_the_request_the_recovery_and_the_background() {
    // The crash ends the request after 50 ms, and n1 is not intact from 50 ms to 2,300 ms.
    let allowed = 4 * (2 * 16 + (50 + 2_250) / 5 + 10 * 5 * 10);
    let history = |sent| run(Operation::Write(sent), |faults| faults.at_ms(250).crash_for(n(1), 50));
    assert!(within_message_budget(&history(allowed), &mut Evidence::default()).is_ok());
    assert!(within_message_budget(&history(allowed + 1), &mut Evidence::default()).is_err());
}

#[test]
fn a_short_run_loses_a_disk_only_when_its_stage_allows_that() {
    let allowed = |history: History| [2, 3, 4].map(|stage| Recovering::allows_short_run(&history, stage));
    let at_n1: Faults = |timeline| timeline.at_ms(300).lose_disk_for(n(1), 50);
    let at_n2: Faults = |timeline| timeline.at_ms(300).lose_disk_for(n(2), 50);
    assert_eq!(allowed(run(Operation::Write(10), at_n2)), [false, true, true]);
    assert_eq!(allowed(run(Operation::Read, at_n1)), [false, true, true]);
    assert_eq!(allowed(run(Operation::Read, at_n2)), [false, false, true]);
}
