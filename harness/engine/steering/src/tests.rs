//! Tests of [`Sim`], the API with which learners write their own tests with faults. In the toy protocol, a request is
//! an amount that its node broadcasts, and that every node adds to its count.
//!
//! `sim::<true>()` has three correct nodes, and those of `sim::<false>()` lose their count in a crash.
//!
//! The term *verb* is defined in `lib.rs`.

mod isolation;
mod lost_disks;
mod panicking_rules;
mod planning;
mod seeds;

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use exercise::table::{Check, Rule, promise, runs};
use exercise::{CheckTask, Exercise};
use explore::{Options, Verdict, Violation};
use report::play::{Act, Move, Request};
use serde::Serialize;
use sim::{Context, Fault, Local, NodeId, Process, Protocol};
use worlds::processes::{
    Allow, Clients, Entry, Fact, History, Playground, Run, Schedule, Step, Workload, printed, source,
};

use super::*;

/// A node that outputs its count whenever that grows. Its timer adds 100 after a minute, and a request of 0 makes it
/// panic. With `IS_DURABLE`, the count survives a crash.
#[derive(Clone, Hash)]
struct Counter<const IS_DURABLE: bool>(u64);

impl<const IS_DURABLE: bool> Process for Counter<IS_DURABLE> {
    type Message = u8;
    type Timer = ();
    type Config = ();
    type Input = u8;
    type Output = u64;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), 60_000);
        Counter(context.disk().read("count").filter(|_| IS_DURABLE).unwrap_or(0))
    }

    fn on_input(&mut self, amount: u8, context: &mut Context<'_, Self>) {
        assert!(amount > 0, "nothing to count");
        context.broadcast(amount);
        self.on_message(context.me(), amount, context);
    }

    fn on_message(&mut self, _: NodeId, amount: u8, context: &mut Context<'_, Self>) {
        self.0 += u64::from(amount);
        context.disk().write("count", &self.0);
        context.disk().sync();
        context.output(self.0);
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.on_message(context.me(), 100, context);
    }
}

struct Counting;

#[derive(Clone, Debug, Serialize)]
struct Add(u8);

impl fmt::Display for Add {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "adds {}", self.0)
    }
}

impl Protocol for Counting {
    type Config = ();
    type Input = u8;
    type Output = u64;
    type View = ();
    type Wire = ();
}

impl Workload for Counting {
    type Ask = Add;
    type Extra = ();

    const SOURCE: Option<Source<Add, ()>> = Source::BY_SERDE;

    fn configs(schedule: &Schedule<Self>) -> Vec<()> {
        // There are at most five, so that a test can ask for more nodes than the exercise supports.
        vec![(); schedule.setup.nodes.min(5)]
    }

    fn step(Add(amount): &Add, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Ask(*amount)
    }
}

/// The rule that each output of a node is greater than its previous one.
fn counts_grow(history: &History<Counting>, _: &mut explore::Evidence) -> Verdict {
    let mut counts = vec![0; history.run.nodes];
    for timed in &history.facts {
        if let Fact::Output(count) = timed.fact
            && std::mem::replace(&mut counts[timed.node.index()], count) >= count
        {
            return Err(Violation::new(format!("{} counts {count} again", timed.node), "", "").at(timed.event));
        }
    }
    Ok(())
}

/// n1 crashes between two requests. The entries are not in the order of time, so a printed test has to sort them.
fn add_crash_add() -> Schedule<Counting> {
    let mut timeline = Timeline::<Counting>::new(2, ());
    timeline.at_ms(50).ask(n(1), Add(1));
    timeline.at_ms(10).ask(n(1), Add(1));
    timeline.at_ms(30).crash_for(n(1), 5);
    timeline.at_ms(100).end_faults();
    timeline.end_at_ms(2_000)
}

fn exercise<const IS_DURABLE: bool>() -> Exercise {
    exercise_with::<IS_DURABLE>(vec![promise_with(counts_grow).invariant()])
}

fn promise_with(rule: Rule<History<Counting>>) -> Check<Clients<Counting>> {
    promise::<Clients<Counting>>("counts_grow", rule, &[]).scripted("crash", runs(1), |_| add_crash_add())
}

fn playground() -> Playground<Counting> {
    Playground {
        start: || Schedule::<Counting> { setup: Run::of(3, 0, 0), entries: Vec::new() },
        menu: |_| vec![("add", Add(1))],
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: "No node is paused.",
        promises: Vec::new(),
    }
}

fn exercise_with<const IS_DURABLE: bool>(table: Vec<Check<Clients<Counting>>>) -> Exercise {
    exercise_in::<IS_DURABLE>(playground(), table)
}

fn exercise_in<const IS_DURABLE: bool>(
    playground: Playground<Counting>,
    table: Vec<Check<Clients<Counting>>>,
) -> Exercise {
    let nodes = |configs| Box::new(Local::<Counting, Counter<IS_DURABLE>>::new(configs, |_| ())) as _;
    Exercise::from_node_table("ch02", "counter", nodes, table, playground)
}

fn sim<const IS_DURABLE: bool>() -> Sim<Counting, Counter<IS_DURABLE>> {
    Sim::new(exercise::<IS_DURABLE>(), 3)
}

/// The message with which a test fails.
fn failure(test: impl FnOnce()) -> String {
    *catch_unwind(AssertUnwindSafe(test))
        .expect_err("the test should fail")
        .downcast()
        .expect("the message is formatted")
}

fn counts<const IS_DURABLE: bool>(sim: &mut Sim<Counting, Counter<IS_DURABLE>>) -> [u64; 3] {
    [1, 2, 3].map(|node| sim.node(n(node)).0)
}

fn crash_between_two_requests<const IS_DURABLE: bool>(sim: &mut Sim<Counting, Counter<IS_DURABLE>>) {
    sim.request(n(1), 1);
    sim.run_for_ms(20);
    sim.crash(n(2));
    sim.restart(n(2));
    sim.request(n(2), 1);
    sim.assert_promises();
}

#[test]
fn a_broken_promise_fails_the_test_with_its_story_and_a_kept_one_does_not() {
    crash_between_two_requests(&mut sim::<true>());
    let story = failure(|| crash_between_two_requests(&mut sim::<false>()));
    assert!(story.starts_with("Counts grow\nviolated: n2 counts 1 again\n"), "{story}");
    assert!(story.contains("\n  n2 crashes at 20 ms\n") && story.contains('◀') && story.contains("replay"), "{story}");
    let whole = failure(|| crash_between_two_requests(&mut sim::<false>().with_whole_story()));
    assert!(!whole.contains("not shown") && !whole.contains("replay"), "{whole}");
}

#[test]
fn a_link_that_is_cut_for_a_time_loses_messages_in_both_directions_until_then() {
    let mut sim = sim::<true>();
    sim.at_ms(0).cut_link_for(n(1), n(2), 50);
    for expected in [[1, 10, 11], [12, 21, 22]] {
        sim.run_for_ms(40);
        sim.request(n(1), 1);
        sim.request(n(2), 10);
        sim.run_for_ms(20);
        assert_eq!(counts(&mut sim), expected);
    }
}

#[test]
fn a_fault_of_the_network_lasts_until_it_is_ended() {
    let mut sim = sim::<true>();
    let add = |sim: &mut Sim<_, _>| {
        sim.request(n(1), 1);
        sim.run_for_ms(20);
        counts(sim)
    };
    sim.isolate(n(1));
    assert_eq!(add(&mut sim), [1, 0, 0]);
    sim.repair_link(n(1), n(2));
    assert_eq!(add(&mut sim), [2, 1, 0]);
    sim.heal();
    sim.cut_link(n(1), n(2));
    assert_eq!(add(&mut sim), [3, 1, 1]);
    assert_eq!((sim.outputs(n(1)), sim.now_ms()), (vec![1, 2, 3], 60));
}

#[test]
fn a_message_in_flight_can_be_found_and_hit() {
    let mut sim = sim::<true>();
    sim.at_ms(100).ask(n(1), Add(1));
    sim.at_ms(200).ask(n(1), Add(7));
    let first = sim.run_until_in_flight(|amount: &u8| *amount == 7);
    assert_eq!((first.from, first.nth, sim.now_ms()), (n(1), 2, 200));
    sim.lose(message(n(1), n(3), 2));
    let kept = message(n(1), n(2), 2);
    sim.duplicate(kept);
    sim.hold(kept);
    sim.run_for_ms(500);
    assert_eq!(counts(&mut sim), [8, 8, 1]);
    sim.release(kept);
    sim.fire_timer(n(3));
    // n2 has got the 7 twice. n3 has never got it, and its timer has added 100.
    assert_eq!(counts(&mut sim), [8, 15, 101]);
}

#[test]
fn planning_in_the_middle_of_a_test_keeps_its_past() {
    let mut sim = sim::<true>();
    sim.request(n(1), 1);
    assert_eq!(sim.run_until_some(|node| node.0 == 1), n(1));
    sim.run_until(|nodes| nodes.values().all(|node| node.0 == 1));
    sim.soon().crash_for(n(3), 100);
    sim.run_for_ms(50);
    sim.ask(n(2), Add(2));
    assert!(!sim.is_up(n(3)));
    sim.run_for_ms(100);
    assert_eq!(counts(&mut sim), [3, 3, 1]);
}

#[test]
fn an_invariant_ends_the_test_at_the_handler_that_violates_it() {
    let story = failure(|| {
        let mut sim = sim::<true>();
        sim.always("no count is above 1", |nodes| nodes.values().all(|node| node.0 <= 1));
        sim.at_ms(40).ask_repeatedly(n(1), Add(1), 5, 100);
        sim.run_for_ms(1_000);
    });
    assert!(story.contains("your invariant \"no count is above 1\" is false at 140 ms"), "{story}");
}

#[test]
fn a_panic_of_a_node_and_a_wait_in_vain_have_a_story() {
    let story = failure(|| sim::<true>().request(n(1), 0));
    assert!(story.contains("Panic in n1's on_input: nothing to count\n  --> ") && story.contains("Given"), "{story}");
    let story = failure(|| sim::<true>().run_until(|nodes| nodes.is_empty()));
    assert!(story.contains("the condition holds within 10000 ms") && story.contains("stops waiting"), "{story}");
}

#[test]
fn the_failure_of_a_test_has_no_escape_codes() {
    let violated = failure(|| {
        let mut sim = sim::<true>();
        sim.always("a\u{1b}[2J\u{9b}\u{202e}b", |nodes| nodes.values().all(|node| node.0 == 0));
        sim.at_ms(1).ask(n(1), Add(1));
        sim.run_for_ms(10);
    });
    assert!(
        violated.starts_with("A\u{fffd}\u{fffd}b\nviolated: your invariant \"a\u{fffd}\u{fffd}b\""),
        "{violated:?}"
    );
    let panicked = failure(|| sim::<true>().run_until(|_| panic!("a\u{1b}]0;title\u{7}b")));
    assert!(panicked.contains("`ab` at "), "{panicked:?}");
}

#[test]
fn a_mistake_of_the_test_is_named() {
    type Mistake = fn(&mut Sim<Counting, Counter<true>>);
    let mistakes: [(Mistake, &str); 7] = [
        (|sim| sim.pause(n(1)), "the contract does not allow that at n1. No node is paused."),
        (|sim| sim.restart(n(1)), "\"n1 restarts\" has no effect at 0 ms: n1 is running"),
        (|sim| sim.request(n(4), 1), "n4 is not one of the 3 nodes"),
        (|sim| sim.assert_as_in_check("grows"), "has no promise `grows` about nodes. It has:\ncounts_grow"),
        (|sim| sim.run_until(|nodes| nodes[&n(9)].0 > 0), "the test's own code has panicked"),
        (|_| Sim::<Counting, Counter<true>>::new(exercise::<true>(), 6).run_for_ms(1), "are not for 6 nodes. Use 3"),
        (
            |sim| {
                sim.request(n(1), 1);
                sim.run_until_in_flight(|_: &String| true);
            },
            "the messages of this run are no `alloc::string::String`",
        ),
    ];
    for (mistake, expected) in mistakes {
        let message = failure(|| mistake(&mut sim::<true>()));
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn with_many_seeds_a_failure_is_found_and_shrunk() {
    fn test<const IS_DURABLE: bool>() {
        sim::<IS_DURABLE>().check_seeds(10, |sim| {
            sim.at_ms(1).ask_repeatedly(Who::Everybody, Add(1), 30, 100);
            sim.run_with_random_faults_ms(3_000);
            sim.recover();
            sim.run_until(|nodes| nodes.len() == 3);
        });
    }
    test::<true>();
    let story = failure(test::<false>);
    let steps = story.lines().skip_while(|line| *line != "Given:").skip(1).take_while(|line| !line.is_empty());
    let steps: Vec<&str> = steps.collect();
    assert!(
        matches!(steps[..], [_, crash, restart] if crash.contains("crashes") && restart.contains("restarts")),
        "{story}"
    );
}

#[test]
fn a_generated_run_is_printed_in_the_order_of_time_and_fails_as_its_token_does() {
    let wrong = exercise::<false>();
    let result = wrong.checks[0].run(&wrong, &CheckTask::Examine(Options::default()), &mut |_| {});
    let token = result.replay.unwrap();
    // The seed of a run is derived from its index, which is the second number of its token.
    let seed = sim::Seed::new(1).part("counts_grow", token.split('.').nth(1).unwrap().parse().unwrap()).seed();
    let printed = export::as_test(&wrong, &token.parse().unwrap(), None, "Node");
    let lines: Vec<&str> = printed.lines().map(str::trim).collect();
    assert_eq!(
        lines[..5],
        ["#[test]", "fn counts_grow() {", "use ch02::counter::schedule::Add;", "use harness::simulation::n;", ""]
    );
    assert!(
        lines[5].starts_with("let mut sim = ch02::counter::sim::<Node>(2)")
            && printed.contains(&format!(".with_seed({seed})"))
    );
    let verbs: Vec<&str> = lines.iter().filter_map(|line| line.strip_prefix("sim.")?.rsplit(").").next()).collect();
    let asks = "ask(n(1), Add(1));";
    assert!(verbs[1].starts_with("crash_for(n(1), "), "{printed}");
    assert_eq!([verbs[0], verbs[2]], [asks, asks], "{printed}");
    assert_eq!(verbs[3..], ["end_faults();", "end_run();", "assert_as_in_check(\"counts_grow\");"], "{printed}");

    assert_replay(&exercise::<true>(), &token);
    assert!(failure(|| assert_replay(&wrong, &token)).contains("n1 counts 1 again"));
}

#[test]
fn the_moves_of_a_play_are_printed_as_moves() {
    let acts = [Act::Ask { node: 0, item: 0 }, Act::Hold { from: 0, to: 1, nth: 1 }, Act::Crash { node: 0 }];
    let moves = [1_500, 1_500, 20_000].into_iter().zip(acts).map(|(at_us, act)| Move { at_us, act }).collect();
    let exercise = exercise::<false>();
    let answer = exercise::play::answer(&exercise, &Request { token: None, moves, until_ms: 30 }, &mut || {}).unwrap();
    let expected = "#[test]
fn counts_grow() {
    use ch02::counter::schedule::Add;
    use harness::simulation::{message, n};

    let mut sim = ch02::counter::sim::<Node>(3).with_optional_moves();
    sim.run_until_us(1_500);
    sim.ask(n(1), Add(1));
    sim.hold(message(n(1), n(2), 1));
    sim.run_until_us(20_000);
    sim.crash(n(1));
    sim.run_until_us(30_999);
    sim.assert_promises();
}
";
    assert_eq!(export::as_test(&exercise, &answer.token.parse().unwrap(), None, "Node"), expected);
}

/// Each statement is run, and its text is compared with what is printed for the entry that it has planned.
macro_rules! assert_printed_as_written {
    ($($verb:ident($($argument:expr),*)$(.$then:ident($($more:expr),*))?;)+) => {$(
        let mut timeline = Timeline::<Counting>::new(3, ());
        timeline.at_ms(0).$verb($($argument),*)$(.$then($($more),*))?;
        let entry = match timeline.end_at_ms(0).entries.remove(0) {
            Entry::Fault(fault) => Entry::Fault::<String>(fault),
            Entry::Aimed(worlds::processes::Aimed { at_ms, who, act: worlds::processes::Act::Lose { loss, for_ms } }) => {
                Entry::Aimed(worlds::processes::Aimed { at_ms, who, act: worlds::processes::Act::Lose { loss, for_ms } })
            }
            _ => unreachable!("these verbs plan faults"),
        };
        let (_, printed) = printed::verb(&source::Printer::default(), &entry).unwrap();
        let written = stringify!($verb($($argument),*)$(.$then($($more),*))?);
        assert_eq!(printed.replace(char::is_whitespace, ""), written.replace(char::is_whitespace, ""));
    )+};
}

#[test]
fn every_fault_is_printed_as_the_verb_that_plans_it() {
    assert_printed_as_written! {
        lose(message(n(1), n(2), 3));
        duplicate(message(n(1), n(2), 3), 4);
        delay(message(n(1), n(2), 3), 4_000);
        lose_messages_for(10, 20);
        duplicate_messages_for(10, 20);
        reorder_messages_for(10, 20);
        delay_link_for(n(1), n(2), 10, 20);
        delay_incoming_for(Who::Leader, 10, 20);
        partition_for(&[n(1), n(3)], 20);
        isolate_for(n(2), 20);
        isolate_for(Who::Follower, 20);
        isolate_with_others_for(Who::Leader, 1, 20);
        block_for(&[n(1)], &[n(2), n(3)], 20);
        block_outgoing_for(Who::Node(n(2)), 20);
        flap_link_for(n(1), n(2), 5, 20);
        limit_bandwidth_for(n(1), 4_000, 20);
        crash(n(1));
        crash_for(Who::Anybody(7), 20);
        keeping(Keep::First(1)).crash_for(n(1), 20);
        keeping(Keep::Everything).crash_for(Who::Everybody, 20);
        crash_when(n(1), When::Every(5, Span { from_ms: 1, until_ms: 30 }), Some(2));
        lose_disk_for(n(1), 20);
        lose_disk_for(Who::Leader, 20);
        keeping(Keep::DiskLost).crash(n(1));
        pause_for(n(1), 20);
        pause_for(Who::Leader, 20);
        stutter_for(n(1), 3, 4, 20);
        slow_down_for(n(1), 3, 20);
        jump_clock(n(1), -5);
        freeze_clock_for(n(1), 20);
        offset_clock(n(1), 5);
        drift_clock(n(1), -100);
    }
    let backwards = Entry::Fault(Fault::Pause { node: n(1), span: Span::new(5, 1) });
    assert!(printed::verb(&source::Printer::default(), &backwards).is_err());
}
