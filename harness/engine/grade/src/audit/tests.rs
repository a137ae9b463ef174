//! Tests of the audit, which checks that the report of a failure is true and readable. Most tests take a good story,
//! damage it in one way, and expect the [`StoryRule`] that this breaks.
//!
//! The *mark* is on the diagram's row for the violation. A *placeholder* is a huge time that stands for "never", such
//! as 2^40 = 1,099,511,627,776 ms. The 78 in the calls is the width of the screen, in columns.

use explore::{Failure, RunId};
use render::diagram::Claim;
use sim::disk::Keep;
use sim::fault_log::Source;
use sim::{Context, Fault, Kind, Lane, Local, NodeId, Process, Protocol, Seed, Setup, When, World};

use super::*;

/// A node that broadcasts the number 1 every 10 ms, and ignores all messages. That fills a diagram with idle rows. It
/// outputs each request unchanged.
#[derive(Clone, Hash)]
struct Beacon;

struct Beacons;

impl Protocol for Beacons {
    type Config = ();
    type Input = u8;
    type Output = u8;
    type View = ();
    type Wire = ();
}

impl Process for Beacon {
    type Message = u8;
    type Timer = ();
    type Config = ();
    type Input = u8;
    type Output = u8;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), 10);
        Beacon
    }

    fn on_message(&mut self, _: NodeId, _: u8, _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        context.broadcast(1);
        context.set_timer((), 10);
    }

    fn on_input(&mut self, input: u8, context: &mut Context<'_, Self>) {
        context.output(input);
    }
}

/// The crash of every run here, as a story has to list it.
const CRASH: &str = "n2 crashes at 15 ms and restarts 5 ms later";

/// A failed run of three nodes that lasts this long. n2 is down from 15 to 20 ms, gets a request halfway through, and
/// is blamed for a missed deadline at the end.
fn failure(end_ms: u64) -> (Violation, Failure) {
    failure_with(end_ms, &[])
}

fn failure_with(end_ms: u64, other_faults: &[Fault]) -> (Violation, Failure) {
    let mut world =
        World::new(Setup::of(Seed::new(1), 3), Box::new(Local::<Beacons, Beacon>::new(vec![(); 3], |_| ())));
    let node = NodeId::new(1);
    let keep = Keep::First(1);
    world.inject_from(Source::Entry, Fault::Crash { node, when: When::At(15), back_after_ms: Some(5), keep });
    other_faults.iter().for_each(|fault| world.inject(fault.clone()));
    world.input_at_ms(end_ms / 2, node, 7, None);
    world.run_until_ms(end_ms);
    let mut trace = world.take_trace();
    let focus = trace.insert_missed_deadline(end_ms * 1_000, Lane(1), "time is up");
    let happened = format!("n2 has not told n1 what it answered at {} ms", end_ms / 2);
    let violation =
        Violation::of("n2_tells", happened, "", "").with_remark_at_ms(end_ms, Lane(1), "time is up").at(focus);
    let schedule = RunId::Spelled(String::new());
    (violation, Failure { schedule, entries: vec![CRASH.to_owned()], entries_before: 1, trace })
}

/// The rules that the story of a run of 2,000 ms breaks. `before` changes the failure before it is drawn, and `after`
/// changes the finished story.
fn broken(before: impl FnOnce(&mut Violation, &mut Failure), after: impl FnOnce(&mut Story)) -> Vec<StoryRule> {
    broken_in(2_000, before, after)
}

fn broken_in(
    end_ms: u64,
    before: impl FnOnce(&mut Violation, &mut Failure),
    after: impl FnOnce(&mut Story),
) -> Vec<StoryRule> {
    let (mut violation, mut failure) = failure(end_ms);
    before(&mut violation, &mut failure);
    let mut story = Story { title: Some("A node tells".to_owned()), ..Story::new(&violation, &failure, 78) };
    after(&mut story);
    story.flaws().into_iter().map(|(rule, _)| rule).collect()
}

/// Takes the events at this time out of the shortest diagram.
fn hide(story: &mut Story, at_ms: u64) {
    let trace = story.trace;
    let drawing = story.drawings.last_mut().unwrap();
    drawing.events.retain(|event| trace.events[event.0 as usize].at_us / 1_000 != at_ms);
}

#[test]
fn a_story_is_drawn_so_that_it_keeps_the_rules_whatever_its_length() {
    for end_ms in [24, 44, 90, 2_000] {
        assert_eq!(broken_in(end_ms, |_, _| {}, |_| {}), [], "{end_ms}");
    }
}

#[test]
fn a_title_has_to_be_named_and_its_fault_has_to_happen() {
    assert_eq!(broken(|violation, _| violation.promise = None, |_| {}), [StoryRule::Title]);
    let titled = |title: &str| broken(|_, _| {}, |story| story.title = Some(title.to_owned()));
    assert_eq!(titled("A value survives a crash"), []);
    for title in ["A put survives the permanent loss of a node", "A duplicate is ignored", "A pause is harmless"] {
        assert_eq!(titled(title), [StoryRule::Title], "{title}");
    }
}

#[test]
fn the_blamed_node_carries_the_mark_and_a_mentioned_event_is_drawn() {
    assert_eq!(broken(|violation, _| violation.happened = "n3 has not told n2".into(), |_| {}), [StoryRule::Blame]);
    // The text of the violation mentions the answer at 1,000 ms.
    assert_eq!(broken(|_, _| {}, |story| hide(story, 1_000)), [StoryRule::Blame]);
    assert_eq!(broken(|_, _| {}, |story| story.drawings[0].lanes.retain(|lane| lane.0 > 0)), [StoryRule::Blame]);
}

#[test]
fn a_fault_is_listed_as_it_happened_and_is_drawn() {
    assert_eq!(broken(|_, failure| failure.entries.clear(), |_| {}), [StoryRule::Faults]);
    // The plan says that the disk keeps one unsynced write, but the node has written nothing.
    let as_planned = |_: &mut Violation, failure: &mut Failure| {
        failure.entries = vec![failure.trace.fault_effects()[0].planned.to_string()];
    };
    assert_eq!(broken(as_planned, |_| {}), [StoryRule::Faults]);
    // This hides the restart.
    assert_eq!(broken(|_, _| {}, |story| hide(story, 20)), [StoryRule::Faults]);
}

#[test]
fn a_short_run_hides_no_row_and_a_long_one_draws_no_idle_one() {
    assert_eq!(broken_in(24, |_, _| {}, |story| hide(story, 10)), [StoryRule::Rows]);
    assert_eq!(broken(|_, _| {}, |story| story.drawings[0].prefers_idle_rows = true), [StoryRule::Rows]);
}

#[test]
fn placeholders_and_raw_bytes_are_found_in_a_story_and_in_its_test() {
    let with_test = |test: &str| broken(|_, _| {}, |story| story.test = test.to_owned());
    for test in ["sim.at_ms(1_099_511_627_776).end_faults();", "ask(n(1), [3, 0, 0, 0, 107, 101, 121, 1])"] {
        assert_eq!(with_test(test), [StoryRule::Values], "{test}");
    }
    assert_eq!(
        with_test(".with_settings(Layout { read_ms: 18_446_744_073_709_551_615, groups: 2 })"),
        [StoryRule::Values]
    );
    assert_eq!(with_test("sim.at_ms(5).ask(n(1), Add(1_099_511_627_776), [1, 2, 3, 4, 5, 6, 7, 80]);"), []);
    for actual in ["paused from 5 ms to 18446744073709 ms", "names n1…5 as the leader"] {
        assert_eq!(broken(|violation, _| violation.actual = actual.into(), |_| {}), [StoryRule::Values], "{actual}");
    }
}

#[test]
fn any_time_may_be_shown_only_if_a_wall_clock_has_been_wrong() {
    let keeps_the_rule = |faults: &[Fault]| {
        let (mut violation, mut failure) = failure_with(90, faults);
        violation.actual = "1099511627776 ms".to_owned();
        failure.entries.push("n1 is asked for its wall clock".to_owned());
        values::check(&Story::new(&violation, &failure, 78)).is_ok()
    };
    assert!(keeps_the_rule(&[Fault::Jump { node: NodeId::new(0), at_ms: 5, by_ms: 1 << 40 }]));
    assert!(!keeps_the_rule(&[]));
}

#[test]
fn late_copies_have_to_be_listed() {
    let (violation, mut failure) = failure(90);
    // Every message has the label "1", so all of them count as late copies of requests.
    failure.trace.record_late_copies("1");
    assert!(faults::check(&Story::new(&violation, &failure, 78)).is_err());
    failure.entries.extend(tell::late_copies::steps(&failure.trace).into_iter().map(|(_, step)| step));
    assert_eq!(faults::check(&Story::new(&violation, &failure, 78)), Ok(()));
}

#[test]
fn a_row_that_stands_for_many_events_has_to_be_true() {
    let with = |claim: Claim| broken(|_, _| {}, |story| story.drawings[0].claims.push(claim));
    // n2 is down from 15 to 20 ms, so it sends nothing at 20 ms. Its restart is no action.
    let repeats = |lane| Claim::Repeats { lane: Lane(lane), during_us: 10_000..=100_000, max_gap_us: 11_000 };
    assert_eq!(with(repeats(0)), []);
    assert_eq!(with(repeats(1)), [StoryRule::Rows]);
    let all = Vec::from_iter((0..20).map(sim::MessageId));
    assert_eq!(with(Claim::Lost(all)), [StoryRule::Rows]);
    assert_eq!(with(Claim::Arrived(vec![sim::MessageId(u32::MAX)])), [StoryRule::Rows]);
}

/// Gives the marked note another text.
fn set_marked_text(violation: &Violation, failure: &mut Failure, new: &str) {
    let Kind::Note { text, .. } = &mut failure.trace.events[violation.focus.unwrap().0 as usize].kind else {
        panic!("a missed deadline is a note");
    };
    *text = new.to_owned();
}

#[test]
fn no_sentence_ends_in_the_middle() {
    let with_row = |text| broken(|violation, failure| set_marked_text(violation, failure, text), |_| {});
    assert_eq!(with_row("ignores all calls for 1000 ms, beginning"), [StoryRule::Values]);
    assert_eq!(with_row("reads from the beginning"), []);
    assert_eq!(broken(|_, failure| failure.entries.push("at 5 ms n1 lags,".into()), |_| {}), [StoryRule::Values]);
}

#[test]
fn the_marked_row_has_the_size_of_the_verdict() {
    let with_row = |text| {
        let change = |violation: &mut Violation, failure: &mut Failure| {
            violation.actual = "a snapshot of 25802 bytes".to_owned();
            set_marked_text(violation, failure, text);
        };
        broken(change, |_| {})
    };
    assert_eq!(with_row("holds 1,036 bytes"), [StoryRule::Blame]);
    assert_eq!(with_row("holds 25,802 bytes"), []);
    assert_eq!(with_row("holds 3 keys"), []);
}

#[test]
fn a_fault_is_not_listed_once_for_each_receiver() {
    let check = |delays_ms: [u64; 2]| {
        let span = sim::fault::Span::new(0, 50);
        let slow = |to, by_ms| Fault::SlowLink { from: NodeId::new(0), to: NodeId::new(to), by_ms, span };
        let (violation, mut failure) = failure_with(90, &[slow(1, delays_ms[0]), slow(2, delays_ms[1])]);
        failure.entries = failure.trace.fault_effects().iter().map(|effect| effect.happened.to_string()).collect();
        faults::check(&Story::new(&violation, &failure, 78))
    };
    assert!(check([3, 3]).is_err_and(|flaw| flaw.ends_with("the same again for n3")));
    assert_eq!(check([3, 4]), Ok(()));
}
