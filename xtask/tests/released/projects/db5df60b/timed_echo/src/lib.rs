//! n1 passes each request on to the other nodes, and answers when one has echoed it. It sends again after a timeout.

use simulation::*;

const TIMEOUT_MS: u64 = 150;

#[derive(Clone, Debug, Default, Hash)]
pub struct Relay {
    waiting: Vec<u64>,
}

impl Process for Relay {
    type Message = u64;
    type Timer = u64;
    /// Whether every echo is answered, and not only the first.
    type Config = bool;
    type Input = u64;
    type Output = (u64, usize);

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Relay::default()
    }

    fn on_input(&mut self, id: u64, context: &mut Context<'_, Self>) {
        self.waiting.push(id);
        self.on_timer(id, context);
    }

    fn on_timer(&mut self, id: u64, context: &mut Context<'_, Self>) {
        context.broadcast(id);
        context.set_timer(id, TIMEOUT_MS);
    }

    fn on_message(&mut self, from: NodeId, id: u64, context: &mut Context<'_, Self>) {
        if context.me() != n(1) {
            context.send(from, id);
        } else if self.waiting.contains(&id) || *context.config() {
            self.waiting.retain(|other| *other != id);
            context.cancel_timer(&id);
            context.output((id, from.index()));
        }
    }
}

fn relays(answers_every_echo: bool) -> Simulation<Relay> {
    Simulation::<Relay>::with_configs([answers_every_echo; 3])
        .request_at(&[n(1)], "echo", |id, _| id)
        .answers(|request, (id, _)| request == id)
        .runs(100)
}

pub fn simulation() -> Simulation<Relay> {
    relays(true).all_faults().one_answer()
}

/// Every run breaks this condition, so the token of any run shows a story.
fn always_failing() -> Simulation<Relay> {
    relays(false).all_faults().eventually("All nodes are down", |state| state.nodes().count() == 0)
}

#[test]
fn requests_are_answered() {
    relays(false).all_faults().eventually("All are answered", |state| state.unanswered().count() == 0).check();
}

#[test]
fn runs_that_fit_the_timers() {
    always_failing().check();
}

#[test]
fn runs_on_ordered_links() {
    always_failing().ordered_links().check();
}

#[test]
fn a_second_echo_gives_a_second_answer() {
    simulation().check();
}

#[test]
fn the_first_echo_gives_the_only_answer() {
    relays(false).all_faults().one_answer().search_requests(2).search_disruptions(2).search_states(2_000).check();
}

#[test]
fn a_script_fires_a_timer_early() {
    let mut sim = simulation().script().with_early_timers().with_seed(3).with_latency_us(1_000, 1_000);
    sim.crash(n(2));
    sim.crash(n(3));
    sim.request(n(1), 7);
    sim.run_for_ms(10);
    sim.restart(n(2));
    sim.fire_timer(n(1));
    sim.run_for_ms(10);
    assert_eq!(sim.outputs(n(1)), [(7, 1)]);
}

// Cargo detects changes by file dates; `cargo xtask` makes it use the files' contents as well.
const _: Option<&str> = option_env!("FAULTLINES_TEXT");
