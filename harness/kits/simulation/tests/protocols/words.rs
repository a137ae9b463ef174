//! What a simulation says when it refuses a move, or when its nodes are not deterministic.

use std::cell::Cell;
use std::collections::HashSet;
use std::hash::{Hash, Hasher};

use report::play::{Act, Answer, Move, Request};
use simulation::*;

use crate::{assert_fails, failure};

thread_local! {
    static CALLS: Cell<u64> = const { Cell::new(0) };
}

/// Another number at each call, in any run.
fn unseeded() -> u64 {
    CALLS.replace(CALLS.get() + 1)
}

/// Where a node lets such a number in.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Leak {
    Nowhere,
    Message,
    State,
    Timer,
}

/// It is hashed, and `Debug` does not show it.
#[derive(Clone, Hash)]
struct Hidden(u64);

impl std::fmt::Debug for Hidden {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.write_str("_")
    }
}

#[derive(Clone, Debug, Default)]
struct Node {
    /// Its order differs from run to run, which does no harm.
    #[expect(dead_code, reason = "it is there for its `Debug`")]
    unordered: HashSet<u64>,
    timeouts: u64,
    stamp: u64,
}

impl Hash for Node {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.timeouts, self.stamp).hash(hasher);
    }
}

impl Process for Node {
    type Message = u64;
    type Timer = ();
    type Config = Leak;
    type Input = u64;
    type Output = u64;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), if *context.config() == Leak::Timer { 100 + unseeded() } else { 100 });
        Node { unordered: (0..20).collect(), ..Node::default() }
    }

    fn on_input(&mut self, id: u64, context: &mut Context<'_, Self>) {
        match context.config() {
            Leak::Message => context.broadcast(unseeded()),
            Leak::State => self.stamp = unseeded(),
            Leak::Nowhere | Leak::Timer => context.broadcast(id),
        }
    }

    fn on_message(&mut self, _: NodeId, id: u64, context: &mut Context<'_, Self>) {
        self.stamp = id;
        context.output(id);
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        self.timeouts += 1;
    }
}

fn nodes(leak: Leak) -> Simulation<Node> {
    Simulation::<Node>::with_configs([leak; 2])
        .request("tell", |id, _| id)
        .always("One timeout", |state| state.nodes().all(|node| node.timeouts <= 1))
}

#[track_caller]
fn assert_speaks_of_no_course(text: &str) {
    for word in ["points", "contract", "exercise", "course", "xtask check", "tokio"] {
        assert!(!text.contains(word), "`{word}` is in:\n{text}");
    }
}

/// The lines `expected:` and `actual:`.
fn difference(text: &str) -> Vec<&str> {
    text.lines().filter(|line| line.starts_with("expected:") || line.starts_with("actual:")).collect()
}

#[test]
fn nondeterminism_is_told_with_the_first_difference_of_two_runs() {
    let leaks = [(Leak::Message, "sends"), (Leak::State, "holds stamp: "), (Leak::Timer, "boot, n1 sets the timer ()")];
    for (leak, words) in leaks {
        let text = assert_fails(nodes(leak), &["The nodes are deterministic\nundecided: ", "seeded_std"]);
        let lines = difference(&text);
        assert!(lines.len() == 2 && lines.iter().all(|line| line.contains(words)), "{text}");
        assert_speaks_of_no_course(&text);
        let page = text.lines().find_map(|line| line.strip_prefix("page:")).unwrap();
        assert!(!std::fs::read_to_string(page.trim()).unwrap().contains("tokio"));
    }
}

#[test]
fn a_difference_that_nothing_shows_is_left_out() {
    #[derive(Clone, Debug, Hash)]
    struct Quiet(Hidden);
    impl Process for Quiet {
        type Message = ();
        type Timer = ();
        type Config = ();
        type Input = ();
        type Output = ();

        fn boot(_: &mut Context<'_, Self>) -> Self {
            Quiet(Hidden(unseeded()))
        }

        fn on_input(&mut self, (): (), _: &mut Context<'_, Self>) {}
        fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}
        fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
    }
    let simulation = Simulation::<Quiet>::new(1).always("One node", |state| state.nodes().count() == 1);
    let text = assert_fails(simulation, &["went differently"]);
    assert!(difference(&text).is_empty(), "{text}");
}

#[test]
fn a_script_tells_nondeterminism_in_the_same_way() {
    let text = failure(|| {
        let mut sim = nodes(Leak::State).script();
        let first = unseeded() + 1;
        sim.always("Not the first stamp", move |nodes| nodes.values().all(|node| node.stamp != first));
        sim.run_for_ms(10);
        sim.request(n(1), 1);
        sim.run_for_ms(200);
    });
    assert!(text.starts_with("The nodes are deterministic") && text.contains("n1 holds stamp: "), "{text}");
    assert_speaks_of_no_course(&text);
}

#[test]
fn a_refusal_says_what_to_do_instead() {
    type Verb = fn(&mut Script<Node>);
    let verbs: [(Verb, &str); 7] = [
        (|sim| sim.crash(n(1)), "`.crashes()`"),
        (|sim| sim.crash(n(2)), "lists n2 in `.never_crashing"),
        (|sim| sim.pause(n(1)), "`.pauses()`"),
        (|sim| sim.isolate(n(1)), "`.partitions()`"),
        (|sim| sim.hold(message(n(1), n(2), 1)), "`.late_messages()`"),
        (|sim| sim.fire_timer(n(1)), "`.script().with_early_timers()`"),
        (|sim| sim.lose_disk(n(2)), "`.soon().lose_disk_for(n(2), 100)`"),
    ];
    for (verb, advice) in verbs {
        let text = failure(|| verb(&mut nodes(Leak::Nowhere).never_crashing(&[n(2)]).script()));
        assert!(text.contains(advice), "{text}");
        assert_speaks_of_no_course(&text);
    }
}

#[test]
fn a_script_can_fire_a_timer_early_and_plan_a_lost_disk() {
    let mut sim = nodes(Leak::Nowhere).script().with_early_timers();
    sim.run_for_ms(10);
    sim.fire_timer(n(1));
    assert_eq!([sim.node(n(1)).timeouts, sim.node(n(2)).timeouts], [1, 0]);
    sim.soon().lose_disk_for(n(2), 100);
    sim.run_for_ms(10);
    assert!(!sim.is_up(n(2)));
    sim.run_for_ms(200);
    sim.assert_promises();
}

#[test]
fn a_script_takes_latencies_and_runs_with_many_seeds() {
    let script = nodes(Leak::Nowhere).script().with_latency_us(1_000, 1_000).with_extra_latency_us(n(1), n(2), 50_000);
    let mut numbers = Vec::new();
    script.check_seeds(2, |sim| {
        numbers.push(sim.random().random::<u64>());
        sim.run_for_ms(10);
        sim.request(n(1), 7);
        sim.run_for_ms(50);
        assert!(sim.outputs(n(2)).is_empty());
        sim.run_for_ms(2);
        assert_eq!(sim.outputs(n(2)), [7]);
    });
    assert_eq!(nodes(Leak::Nowhere).script().with_seed(2).random().random::<u64>(), numbers[1]);
}

fn play(request: &Request) -> Result<Answer, String> {
    let simulation = nodes(Leak::Nowhere).eventually("Never", |state| state.nodes().count() == 0).recovery_ms(500);
    harness::play::answer(&tools::for_play("own", simulation), request, &mut || {})
}

#[test]
fn a_play_lists_what_has_to_hold_eventually_from_its_start() {
    for (until_ms, is_broken) in [(0, false), (1_000, true)] {
        let answer = play(&Request { until_ms, ..Request::default() }).unwrap();
        let promises = Vec::from_iter(answer.promises.iter().map(|it| (it.words.as_str(), it.broken.is_some())));
        assert_eq!(promises, [("One timeout", false), ("Never", is_broken)]);
        assert!(!answer.limits.contains('`'));
    }
}

#[test]
fn a_play_refuses_moves_and_tokens_in_the_words_of_a_simulation() {
    let moves = vec![Move { at_us: 1_000, act: Act::Crash { node: 0 } }];
    let refusal = play(&Request { moves, ..Request::default() }).unwrap_err();
    assert!(refusal.contains("the simulation has no crashes"), "{refusal}");
    let token = Some("own/gone@1.0.all.00000000".to_owned());
    assert_speaks_of_no_course(&play(&Request { token, ..Request::default() }).unwrap_err());
    let token = Some("own/safety@1.7.all.00000000".to_owned());
    let refusal = play(&Request { token, ..Request::default() }).unwrap_err();
    assert!(refusal.contains("other nodes, requests, faults or settings"), "{refusal}");
}
