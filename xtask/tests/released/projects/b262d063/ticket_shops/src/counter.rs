//! Two kinds of nodes: proxies pass numbered requests on to a counter. Only their clients retry.

use simulation::*;
#[allow(unused_imports)]
use simulation::{Keep, PlainData, Random, Script, Simulated, Torn, When, message};

/// A request's number, and the count after it.
type Counted = (u64, usize);

#[derive(Clone, Copy, Debug, PartialEq)]
enum Bug {
    CountsRetries,
    SkipsSync,
}

#[derive(Clone, Debug, Hash)]
struct Counter(Vec<u64>);

#[derive(Clone, Debug, Hash)]
struct Proxy;

impl Process for Counter {
    type Message = Counted;
    type Timer = ();
    type Config = Option<Bug>;
    type Input = u64;
    type Output = Counted;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Counter(context.disk().read("ids").unwrap_or_default())
    }

    fn on_message(&mut self, from: NodeId, (id, _): Counted, context: &mut Context<'_, Self>) {
        let count = self.count(id, context);
        context.send(from, (id, count));
    }

    fn on_input(&mut self, id: u64, context: &mut Context<'_, Self>) {
        let count = self.count(id, context);
        context.output((id, count));
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl Counter {
    fn count(&mut self, id: u64, context: &mut Context<'_, Self>) -> usize {
        if *context.config() == Some(Bug::CountsRetries) || !self.0.contains(&id) {
            println!("counting {id}");
            self.0.push(id);
            context.disk().write("ids", &self.0);
            if *context.config() != Some(Bug::SkipsSync) {
                context.disk().sync();
            }
        }
        self.0.iter().rposition(|known| *known == id).unwrap() + 1
    }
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

fn with_proxies(bug: Option<Bug>) -> Simulation<Pair<Counter, Proxy>> {
    Simulation::<Pair<Counter, Proxy>>::of_two_kinds([bug], [(); 2])
        .request("count", |id, _| Either::Second(id))
        .answers(|request, output| matches!(output, Either::Second((id, _)) if *request == Either::Second(*id)))
        .partitions()
        .linearizable(0, |count, request| {
            let Either::Second(id) = request else { unreachable!() };
            *count += 1;
            Either::Second((*id, *count))
        })
        .eventually("All are answered", |state| state.unanswered().count() == 0)
        .runs(50)
}

fn alone(bug: Option<Bug>) -> Simulation<Counter> {
    let has_all = |state: &State<Counter>| {
        state.node(n(1)).is_none_or(|node| state.outputs_of(n(1)).all(|(id, _)| node.0.contains(id)))
    };
    Simulation::<Counter>::with_configs([bug; 2])
        .request_at(&[n(1)], "count", |id, random: &mut Random| id * 10 + random.random_range(0..10))
        .always("No answered request is forgotten", has_all)
        .always("No request is made up", |state| state.nodes().all(|node| node.0.len() <= state.requests().count()))
        .with_seed(7)
        .run_length_ms(500)
        .runs(50)
}

#[test]
fn clients_that_retry_get_past_all_faults() {
    with_proxies(None)
        .retry_after_ms(100)
        .late_messages()
        .crashes()
        .pauses()
        .wrong_clocks()
        .permanent_crashes(1)
        .never_crashing(&[n(1)])
        .recovery_ms(2_000)
        .check();
}

#[test]
fn without_retries_a_request_stays_unanswered() {
    with_proxies(None).check();
}

#[test]
fn a_retry_counts_twice() {
    with_proxies(Some(Bug::CountsRetries)).retry_after_ms(100).check();
}

#[test]
fn the_second_simulation_forgets_in_a_crash() {
    alone(None).crashes().check();
    alone(Some(Bug::SkipsSync)).crashes().check();
}

#[test]
fn a_situation_that_never_occurs_is_undecided() {
    alone(None).sometimes("The second node counts", |state| state.outputs_of(n(2)).count() > 0).check();
}

#[test]
fn a_script_counts_across_a_crash() {
    let mut sim: Script<Counter> = alone(None).crashes().script().with_optional_moves();
    sim.request(n(1), 4);
    sim.run_for_ms(10);
    sim.crash(n(1));
    sim.restart(n(1));
    sim.request(n(1), 5);
    sim.run_for_ms(10);
    assert_eq!(sim.outputs(n(1)), [(4, 1), (5, 2)]);
    sim.assert_promises();
}
