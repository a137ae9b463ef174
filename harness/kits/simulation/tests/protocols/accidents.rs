//! Mistakes with which a test could pass by accident.

use std::collections::HashMap;
use std::hash::{Hash, Hasher};

use simulation::*;

use crate::runner::run;
use crate::{RUNS, assert_fails};

#[derive(Clone, Copy, Debug, PartialEq)]
enum Mistake {
    None,
    /// It keeps what it hears in a field that its `Hash` leaves out.
    Unhashed,
    SecondAnswer,
    RepeatedAnswer,
    PingPong,
    /// No mistake: the first request begins a long exchange, in which each message leads to a new output.
    Backlog,
}

#[derive(Clone, Debug)]
struct Node {
    requests: u64,
    heard: HashMap<u64, NodeId>,
}

impl Hash for Node {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.requests.hash(hasher);
    }
}

impl Process for Node {
    type Message = u64;
    type Timer = ();
    type Config = Mistake;
    type Input = u64;
    type Output = (u64, bool);

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node { requests: 0, heard: HashMap::new() }
    }

    fn on_input(&mut self, id: u64, context: &mut Context<'_, Self>) {
        self.requests += 1;
        self.heard.clear();
        context.output((id, true));
        match context.config() {
            Mistake::SecondAnswer => context.output((id, false)),
            Mistake::RepeatedAnswer => context.output((id, true)),
            Mistake::PingPong | Mistake::Backlog if self.requests > 1 => {}
            _ => context.broadcast(id),
        }
    }

    fn on_message(&mut self, from: NodeId, id: u64, context: &mut Context<'_, Self>) {
        match context.config() {
            Mistake::Unhashed => _ = self.heard.insert(id, from),
            Mistake::PingPong => context.send(from, id),
            Mistake::Backlog if id < 100_000 => {
                context.output((id, false));
                context.send(from, id + 1);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

fn nodes(mistake: Mistake) -> Simulation<Node> {
    Simulation::<Node>::with_configs([mistake; 2])
        .request("count", |id, _| id)
        .answers(|id, output| output.0 == *id)
        .runs(RUNS)
}

fn counted(mistake: Mistake) -> Simulation<Node> {
    nodes(mistake).always("Counts are small", |state| state.nodes().all(|node| node.requests < 10_000))
}

fn linearizable(mistake: Mistake) -> Simulation<Node> {
    nodes(mistake).linearizable((), |(), id| (*id, true))
}

#[test]
fn a_condition_sees_a_field_that_the_hash_leaves_out() {
    let is_empty = |state: &State<Node>| state.nodes().all(|node| node.heard.is_empty());
    assert_fails(nodes(Mistake::Unhashed).always("Nothing is heard", is_empty), &["\"Nothing is heard\" is false"]);
}

#[test]
fn one_answer_forbids_a_second_answer_only_if_it_differs() {
    assert_fails(nodes(Mistake::SecondAnswer).one_answer(), &["true), and then with (", "false)"]);
    nodes(Mistake::RepeatedAnswer).one_answer().check();
}

#[test]
fn a_failure_has_the_warning_about_messages_without_end() {
    let is_small = |state: &State<Node>| state.requests().count() < 12;
    assert_fails(nodes(Mistake::PingPong).runs(1).always("Few requests", is_small), &["n1 and n2 kept sending"]);
}

#[test]
fn a_simulation_may_have_any_number_of_conditions() {
    let holds = |state: &State<Node>| state.nodes().all(|node| node.requests < 10_000);
    let many = (0..40).fold(nodes(Mistake::None), |simulation, _| simulation.always("Counts are small", holds));
    assert_fails(many.always("No request", |state| state.requests().count() == 0), &["\"No request\" is false"]);
}

#[test]
fn the_scripts_of_two_simulations_can_take_turns() {
    let mut right = nodes(Mistake::None).one_answer().script();
    let mut wrong = nodes(Mistake::SecondAnswer).script();
    for id in 1..=2 {
        right.request(n(1), id);
        wrong.request(n(1), id);
    }
    right.assert_promises();
    assert_eq!([right.outputs(n(1)).len(), wrong.outputs(n(1)).len()], [2, 4]);
}

#[test]
#[ignore = "not a test: another test starts it"]
fn passes_with_warnings() {
    linearizable(Mistake::RepeatedAnswer).check();
    nodes(Mistake::None).sometimes("It is asked", |state| state.requests().count() > 0).check();
    linearizable(Mistake::SecondAnswer).check();
    counted(Mistake::PingPong).runs(1).check();
    counted(Mistake::Unhashed).check();
    counted(Mistake::Backlog).runs(1).check();
}

#[test]
fn a_pass_warns_of_each_likely_mistake_and_of_nothing_else() {
    let (has_passed, text) = run("--ignored --exact accidents::passes_with_warnings");
    let passes = Vec::from_iter(text.split("no violation was found").skip(1));
    assert!(has_passed && passes.len() == 6, "{text}");
    assert!(!passes[0].contains("warning:") && !passes[5].contains("warning:"), "{text}");
    let warnings = [
        "no promise that could break",
        "answered with (1, true), and then with (1, false)",
        "n1 and n2 kept sending until the end, more than 400 ms",
        "`Hash` misses a change of `heard`",
    ];
    for (pass, warning) in passes[1..].iter().zip(warnings) {
        let unwrapped = Vec::from_iter(pass.split_whitespace()).join(" ");
        assert!(unwrapped.contains(warning) && pass.matches("warning:").count() == 1, "{pass}");
        let mut lines = pass.lines().skip_while(|line| !line.contains("warning:")).take(3);
        assert!(lines.all(|line| line.len() <= 100), "{pass}");
    }
    assert!(passes[2].contains("so this test may take long"), "it is said before the next pass: {text}");
}
