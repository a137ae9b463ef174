//! **More than the machine can do.** A gate keeps a server useful under overload, and clients retry without keeping it
//! overloaded.
//!
//! - [`contract`]: what you implement ([`Gate`], [`Client`]), and what the nodes send each other ([`Message`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold for each request, and for most of them.
//! - `scenarios`: the runs, and the figure of goodput against load.
//! - `world`: the machine, the course's own gates and clients, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::{self, Clients, Nodes};
use sim::Local;

use rules::rates::{self, OVERLOADED, PREFERRED};
use rules::{GIVEN_UP, HIDDEN, Ledger, REFUSED, RETRIED, SERVED};
use scenarios::figure;
use world::node::Node;
use world::{Part, Service};

pub use contract::{
    Answer, BACKOFF_MS, CAPACITY_PER_S, Client, Config, DECISION_MS, Gate, Job, Message, PATIENCE_MS, PROMPT_MS,
    Request, SLOTS, Value,
};

/// The exercise, with `G` as the gate and `C` as the clients.
pub fn exercise<G: Gate, C: Client>() -> Exercise {
    with(|configs| Box::new(nodes::<G, C>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves: the gate, a client, or one of the course's nodes.
pub fn serve<G: Gate, C: Client>() -> Box<dyn harness::serve::Service> {
    processes::serve(nodes::<G, C>)
}

fn nodes<G: Gate, C: Client>(configs: Vec<Part>) -> Local<Service, Node<G, C>> {
    Local::new(configs, |node| node.heard)
}

fn with(nodes: Nodes<Service>) -> Exercise {
    Exercise::from_node_table("ch10", "overload", nodes, table(), world::playground())
        .with_figure(move || figure::draw(&Clients { nodes }))
}

const ONE_ANSWER: &str = "every_request_gets_one_true_answer";
const LIMITS: &str = "every_promise_holds_after_the_worst_trouble";

/// Every promise, with its rule, its evidence, and its scenarios.
///
/// The `numbered` scenarios share indices like the arms of a `match`: tokens contain those, so they never change.
/// A new scenario says how many `runs` it has. The worst trouble counts `under` a check of the last stage.
#[rustfmt::skip]
fn table() -> Vec<Spec<Clients<Service>>> {
    let promise = promise::<Clients<Service>>;
    let worst = || when(scenarios::has_the_worst_trouble);
    vec![
        promise("light_load_is_served_promptly", rules::prompt, &[SERVED])
            .numbered(14)
            .random("naive_gate", when(|index| index % 7 == 4), scenarios::light_with_the_naive_gate)
            .random("light_load", 0.., scenarios::light),

        promise(ONE_ANSWER, rules::answers, &[SERVED, GIVEN_UP])
            .scripted("failed_calls", runs(3), scenarios::failed_calls)
            .numbered(21)
            .random("naive_gate", when(|index| index % 7 == 5), scenarios::trouble_with_the_naive_gate)
            .random("worst_trouble", worst(), scenarios::mixed).under(LIMITS)
            .random("trouble", 0.., scenarios::mixed)
            .played_by(|seen, _| rules::true_answers(&Ledger::of(seen))),

        promise("the_gate_decides_quickly", rules::quick_decisions, &[SERVED, REFUSED])
            .scripted("one_stall", runs(1), scenarios::one_stall)
            .numbered(25)
            .random("worst_trouble", worst(), scenarios::waits).under(LIMITS)
            .random("trouble", 0.., scenarios::waits),

        promise("goodput_holds_under_overload", rates::goodput, &[OVERLOADED])
            .numbered(15)
            .random("worst_trouble", worst(), scenarios::overload).under(LIMITS)
            .random("overload", 0.., scenarios::overload),

        promise("important_requests_come_first", rates::important_first, &[PREFERRED])
            .numbered(15)
            .random("worst_trouble", worst(), scenarios::important).under(LIMITS)
            .random("important", 0.., scenarios::important),

        promise("a_greedy_client_starves_nobody", rates::fairness, &[PREFERRED])
            .numbered(15)
            .random("worst_trouble", worst(), scenarios::greedy).under(LIMITS)
            .random("greedy", 0.., scenarios::greedy)
            .scripted("swapped_roles", runs(1), scenarios::swapped_roles),

        promise("a_single_failure_is_hidden", rules::hidden_failures, &[HIDDEN])
            .numbered(40)
            .random("worst_trouble", worst(), scenarios::hiccups).under(LIMITS)
            .random("hiccups", 0.., scenarios::hiccups),

        promise("retries_are_few_and_polite", rules::retries, &[SERVED, RETRIED])
            .numbered(35)
            .random("naive_gate", when(|index| index % 11 == 10), scenarios::outages_with_the_naive_gate)
            .random("outages", 0.., scenarios::outages),

        promise("the_service_recovers_by_itself", rules::prompt, &[SERVED])
            .numbered(49)
            .scripted("naive_gate_stalls", when(|index| index % 16 == 1), scenarios::stall_of_the_naive_gate)
            .random("recovery", 0.., scenarios::recovery)
            .extreme("any_lengths", 7, |draw, _| scenarios::any_lengths(draw)),

        gathered(LIMITS, &[SERVED]),
    ]
}
