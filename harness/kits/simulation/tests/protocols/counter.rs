//! Two kinds of nodes: proxies pass numbered requests on to a counter. Only their clients retry.

use simulation::*;

use crate::{RUNS, assert_fails};

/// A request's number, and the count after it.
type Counted = (u64, usize);

/// Its configuration says whether it recognises a retry. It has no disk.
#[derive(Clone, Debug, Hash)]
struct Counter(Vec<u64>);

#[derive(Clone, Debug, Hash)]
struct Proxy;

impl Process for Counter {
    type Message = Counted;
    type Timer = ();
    type Config = bool;
    type Input = ();
    type Output = ();

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Counter(Vec::new())
    }

    fn on_message(&mut self, from: NodeId, (id, _): Counted, context: &mut Context<'_, Self>) {
        if !(*context.config() && self.0.contains(&id)) {
            self.0.push(id);
        }
        context.send(from, (id, self.0.iter().rposition(|known| *known == id).unwrap() + 1));
    }

    fn on_input(&mut self, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl Process for Proxy {
    type Message = Counted;
    type Timer = ();
    type Config = ();
    type Input = u64;
    type Output = Counted;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Proxy
    }

    fn on_input(&mut self, id: u64, context: &mut Context<'_, Self>) {
        context.send(n(1), (id, 0));
    }

    fn on_message(&mut self, _: NodeId, counted: Counted, context: &mut Context<'_, Self>) {
        context.output(counted);
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

fn counter(recognises_retries: bool) -> Simulation<Pair<Counter, Proxy>> {
    Simulation::<Pair<Counter, Proxy>>::of_two_kinds([recognises_retries], [(); 2])
        .request("count", |id, _| Either::Second(id))
        .answers(|request, output| matches!(output, Either::Second((id, _)) if *request == Either::Second(*id)))
        .partitions()
        .linearizable(0, |count, request| {
            let Either::Second(id) = request else { unreachable!() };
            *count += 1;
            Either::Second((*id, *count))
        })
        .eventually("All are answered", |state| state.unanswered().count() == 0)
        .runs(RUNS)
}

#[test]
fn clients_that_retry_get_past_lost_messages_and_a_proxy_that_stays_down() {
    counter(true).retry_after_ms(100).all_faults().permanent_crashes(1).never_crashing(&[n(1)]).check();
}

#[test]
fn without_retries_a_lost_message_leaves_a_request_unanswered() {
    assert_fails(counter(true), &["All are answered", "n1: Counter"]);
}

#[test]
fn a_retry_that_counts_twice_is_found() {
    assert_fails(counter(false).retry_after_ms(100), &["Every history is linearizable"]);
}

#[test]
fn every_node_may_crash_unless_the_simulation_says_otherwise() {
    assert_fails(counter(true).retry_after_ms(100).crashes(), &["Every history is linearizable", "crashes"]);
}
