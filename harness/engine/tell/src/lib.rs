//! Turns a finding into a result that a learner can read.
//!
//! The result has the parts of a failure report: the broken promise, what was given, the diagram, the state of the
//! accused node, and the token. `cargo xtask` lays them out.
//!
//! - [`short_run`]: a failing run with only the steps that it needs.
//! - [`plain_values`]: a failing run without the extreme test values that it does not need.
//! - [`stories`]: saves a failure as a page and in the formats of other tools.
//! - [`titles`]: what a story calls each check.

use explore::{Failure, Finding, Token, Violation};
use render::explain::plural;
use render::page::{Report, Story};
use report::coverage::Searched;
use report::terminal::sanitize;
use report::{CheckResult, CheckStatus, Counterexample, DRAWING_WIDTH, Note, Panic, Reason, Screen};
use sim::{EventId, Kind, Lane, Tone, Trace};

use self::drawings::Subject;
use self::mentions::earlier_events;
use crate::short_run::ShortRun;
use crate::short_run::other_breach::OtherBreach;
use crate::short_run::script::Breach;
use crate::stories::{REPLAY_COMMAND, Stories};
use crate::titles::Titles;

pub mod drawings;
pub mod fault_events;
pub mod late_copies;
pub mod mentions;
pub mod nondeterminism;
mod panic;
pub mod plain_values;
pub mod short_run;
pub mod stories;
mod title;
pub mod titles;

/// Where a finding was made.
pub struct Context<'a> {
    /// The chapter's id.
    pub chapter: &'static str,
    /// The exercise's id.
    pub exercise: &'static str,
    /// The titles of its checks.
    pub titles: Titles,
    /// Whether to show the whole diagram.
    pub whole: bool,
    /// How the story is presented.
    pub medium: Medium<'a>,
}

/// How a story is presented. No verdict depends on it.
#[derive(Clone, Copy, Default)]
pub struct Medium<'a> {
    /// Where to keep the story as files, if anywhere.
    pub stories: Option<&'a Stories>,
    /// How many columns a screen has for drawings, if a person is to read the story there. Pages keep the usual width.
    pub width: Option<usize>,
}

/// The title of a test's run in which the code panics.
pub const RUNS_TO_THE_END: &str = "your_code_runs_to_the_end";

/// The result of running a check.
pub struct CheckRun {
    /// Whether the promise holds, or how it has failed.
    pub finding: Finding,
    /// How many runs were made.
    pub schedules: u64,
    /// The promise that has drawn and judged the run, if that may be another than the check that it counts for.
    pub promise: Option<&'static str>,
    /// What the searches that found no failure have covered, as text.
    pub search_summary: String,
    /// What each of those searches has left out.
    pub searches: Vec<Searched>,
    /// A note for the learner, if the run was not the one that was asked for.
    pub note: Option<Note>,
    /// How two runs of one schedule differed, if a simulation can tell. It replaces the usual causes.
    pub difference: Option<Violation>,
    /// The token to show, if it is not spelled with the name of `promise`.
    pub token: Option<Token>,
    /// Another invariant that the failing run breaks, which the story mentions.
    pub other_breach: Option<OtherBreach>,
}

impl CheckRun {
    /// A result with only a finding and the number of its runs.
    pub fn of((finding, schedules): (Finding, u64)) -> Self {
        CheckRun {
            finding,
            schedules,
            promise: None,
            search_summary: String::new(),
            searches: Vec::new(),
            note: None,
            difference: None,
            token: None,
            other_breach: None,
        }
    }
}

/// A check's report of a finding.
pub struct CheckReport {
    /// The result for the learner.
    pub result: CheckResult,
    /// A further note for the learner, such as why the story could not be kept.
    pub note: Option<Note>,
}

/// News about a check that is reported ahead of its result.
pub enum Interim {
    /// A search has found no failure, and the check holds.
    Searched(Searched),
    /// The check has failed, and its story is drawn next.
    Undrawn(Box<CheckResult>),
}

/// Turns a finding into a check's report.
pub fn check_report(check: &str, context: &Context, check_run: CheckRun) -> CheckReport {
    let result = undrawn_result(check, context, &check_run);
    let (violation, failure, panic) = match check_run.finding {
        Finding::NotDeterministic(failure) => (check_run.difference.unwrap_or_default(), failure, None),
        Finding::Panicked(panic, mut failure) => {
            (Violation { focus: panic_in(&mut failure.trace), ..panic_violation(&panic) }, failure, Some(panic))
        }
        Finding::Broken(violation, failure) => (violation, failure, None),
        Finding::Holds | Finding::NotImplemented(_) | Finding::NoEvidence(_) => {
            return CheckReport { result, note: None };
        }
    };
    let mut subject = Subject::of(&violation, &failure);
    subject.breach = check_run.other_breach.as_ref();
    with_drawings(result, context, &subject, panic.as_ref())
}

/// A check's result without the drawings: its verdict, its message and its token.
pub fn undrawn_result(check: &str, context: &Context, check_run: &CheckRun) -> CheckResult {
    let CheckRun { finding, schedules, promise, search_summary, .. } = check_run;
    let plain = |status, message: &str| CheckResult::new(check, status, message);
    let told = |result, violation: &Violation, failure: &Failure| {
        let judged = promise.unwrap_or(check);
        let token = check_run.token.clone().unwrap_or_else(|| Token {
            exercise: context.exercise.to_owned(),
            check: judged.to_owned(),
            schedule: failure.schedule.clone(),
        });
        let promise = context.medium.width.map(|_| violation.promise.unwrap_or(judged).to_owned());
        let example = Counterexample {
            schedule: failure.entries.clone(),
            entries_before: failure.entries_before,
            screen: Screen { promise, ..Screen::default() },
            ..in_words(context, violation)
        };
        CheckResult { replay: Some(token.to_string()), counterexample: Some(example), ..result }
    };
    match finding {
        Finding::Holds if search_summary.is_empty() => plain(CheckStatus::Holds, ""),
        Finding::Holds => {
            plain(CheckStatus::Holds, &format!("{}, and {search_summary}", plural(*schedules, "schedule")))
        }
        Finding::NotImplemented(todo) => {
            plain(CheckStatus::NotImplemented, &todo.to_string()).because(Reason::Panic(todo.clone()))
        }
        Finding::NoEvidence(need) => plain(CheckStatus::Undecided, &no_evidence(need)),
        Finding::NotDeterministic(failure) => match &check_run.difference {
            Some(difference) => told(plain(CheckStatus::Undecided, &difference.happened), difference, failure),
            None => {
                let result = plain(CheckStatus::Undecided, &report::verdict::not_deterministic(None));
                told(result.because(Reason::NotDeterministic), &Violation::default(), failure)
            }
        },
        Finding::Panicked(panic, failure) => {
            let violation = panic_violation(panic);
            told(
                plain(CheckStatus::Panicked, &violation.happened).because(Reason::Panic(panic.clone())),
                &violation,
                failure,
            )
        }
        Finding::Broken(violation, failure) => {
            let reason = violation.names_a_layer.then_some(Reason::InALayer);
            told(CheckResult { reason, ..plain(CheckStatus::Violated, &violation.happened) }, violation, failure)
        }
    }
}

/// A story with only the violation's text, and no drawings.
fn in_words(context: &Context, violation: &Violation) -> Counterexample {
    Counterexample {
        happened: violation.happened.clone(),
        expected: violation.expected.clone(),
        fine_print: violation.fine_print.map(str::to_owned),
        actual: violation.actual.clone(),
        lesson: format!("{}#{}", context.chapter, context.exercise),
        ..Counterexample::default()
    }
}

/// The violation that reports a panic.
pub fn panic_violation(panic: &Panic) -> Violation {
    Violation::new(format!("your code panicked: {panic}"), "an answer or an error, never a panic", "a panic")
}

/// The event that shows a panic. An async run records the panic, because other tasks go on after it. Any other run
/// ends with the panic, and gets the event here.
pub fn panic_in(trace: &mut Trace) -> Option<EventId> {
    let end_us = trace.events.last()?.at_us;
    let recorded = trace.events.iter().position(|event| matches!(event.kind, Kind::World { tone: Tone::Bad, .. }));
    Some(recorded.map_or_else(
        || trace.insert_missed_deadline(end_us, Lane::WORLD, "then your code panics"),
        |index| EventId(index as u32),
    ))
}

/// Promises that lack the same evidence get the same text, so that they are reported together.
fn no_evidence(need: &str) -> String {
    format!(
        "No verdict: no run reached the point where {need}, so nothing tested this promise. Most often the code gives \
         up or answers before it has tried, or it never does what the promise is about."
    )
}

/// Whether a violation is something that did not happen in time, and that the events before it explain.
pub fn is_missed_deadline(violation: &Violation) -> bool {
    violation.remark.as_ref().is_some_and(|remark| !remark.is_brief)
}

/// `judged` is the promise whose rule has found the violation.
fn screen(violation: &Violation, trace: &Trace, judged: &str, titles: Titles) -> Screen {
    let events = violation.focus.map_or(trace.len(), |focus| focus.0);
    let promise = Some(title::of(violation, trace, judged, titles).to_owned());
    Screen { promise, events, ..Screen::default() }
}

/// The violation as a person reads it.
fn for_people(violation: &Violation, trace: &Trace, panic: Option<&Panic>) -> Violation {
    panic.map_or_else(|| violation.clone(), |panic| panic::as_error(violation, panic, trace))
}

/// Adds the drawings and the page to an [undrawn result](undrawn_result).
fn with_drawings(mut result: CheckResult, context: &Context, subject: &Subject, panic: Option<&Panic>) -> CheckReport {
    let Subject { violation, trace, .. } = *subject;
    let readable = for_people(violation, trace, panic);
    let shown = if context.medium.width.is_some() { &readable } else { violation };
    let screen = screen(violation, trace, result.promise(), context.titles);
    let example = result.counterexample.as_mut().expect("a failure has a story");
    let width = context.medium.width.unwrap_or(DRAWING_WIDTH);
    let drawings = subject.drawings(context.medium.width);
    let mut report = Report::default();
    report.events.clone_from(&drawings[0].events);
    report.has_a_remark = violation.remark.is_some();
    let mut diagrams = match context.whole {
        true => vec![subject.whole(context.medium.width)],
        false => drawings.into_iter().map(|drawing| drawing.text).collect(),
    };
    *example = Counterexample {
        schedule: std::mem::take(&mut example.schedule),
        entries_before: example.entries_before,
        diagram: diagrams.remove(0),
        intervals: shown.intervals.as_ref().map(|intervals| intervals.drawn(width)),
        ..in_words(context, shown)
    };
    if context.medium.width.is_some() {
        example.screen =
            Screen { shorter_diagrams: diagrams, held: subject.below_the_diagram(context.titles, width), ..screen };
    }
    with_page(result, context, (trace, &readable), report)
}

/// The result with the story of its short run in place of its own. Its verdict and its token stay.
pub fn with_short_story(result: CheckResult, context: &Context, short: &ShortRun) -> CheckReport {
    let Breach { violation, trace, panic, .. } = &short.breach;
    let readable = for_people(violation, trace, panic.as_ref());
    let width = context.medium.width.unwrap_or(DRAWING_WIDTH);
    let mut steps = short.diagram(width);
    steps.state.lines.extend(short.breach.other.iter().flat_map(|other| other.note(context.titles, width).lines));
    let mut example = Counterexample {
        schedule: [steps.title].into_iter().chain(short.hidden_faults()).collect(),
        diagram: steps.text,
        intervals: readable.intervals.as_ref().map(|intervals| intervals.drawn(width)),
        screen: Screen { held: steps.state, ..screen(violation, trace, result.promise(), context.titles) },
        ..in_words(context, &readable)
    };
    if context.medium.width.is_none() && !example.screen.held.is_empty() {
        example.diagram.line();
        example.diagram.lines.append(&mut example.screen.held.lines);
    }
    let result = CheckResult { counterexample: Some(example), page: None, ..result };
    let mut report = Report::default();
    report.steps = Some(short.diagram(DRAWING_WIDTH).text);
    report.rows = steps.events;
    with_page(result, context, (trace, &readable), report)
}

/// Keeps the page of a result, if pages are kept.
fn with_page(result: CheckResult, context: &Context, run: (&Trace, &Violation), report: Report) -> CheckReport {
    let kept = context.medium.stories.map(|stories| save_story(stories, &result, context, run, report));
    match kept {
        None => CheckReport { result, note: None },
        Some(Ok(page)) => CheckReport { result: CheckResult { page: Some(page), ..result }, note: None },
        Some(Err(why)) => CheckReport { result, note: Some(why.into()) },
    }
}

/// Saves the story of a result that has one, and returns the path of its page.
fn save_story(
    stories: &Stories,
    result: &CheckResult,
    context: &Context,
    (trace, violation): (&Trace, &Violation),
    mut report: Report,
) -> Result<String, String> {
    let example = result.counterexample.as_ref().expect("a story is about a counterexample");
    let replay = result.replay.as_ref().map_or_else(String::new, |token| format!("{} {token}", stories.replay_command));
    let intervals = violation.intervals.as_ref().map(|intervals| intervals.drawn(DRAWING_WIDTH));
    let story = Story {
        exercise: context.exercise,
        promise: &context.titles.of(&result.name),
        verdict: match result.status {
            CheckStatus::Violated => "broken",
            CheckStatus::Panicked => "panicked",
            _ => "undecided",
        },
        happened: if violation.happened.is_empty() { &result.message } else { &violation.happened },
        expected: &violation.expected,
        actual: &violation.actual,
        schedule: &example.schedule,
        entries_before: example.entries_before,
        replay: &replay,
        lesson: &stories.lesson_command(context.exercise, &result.name, &example.lesson),
        intervals: intervals.as_ref(),
        exports: &[],
        trace,
        focus: violation.focus,
        because: &earlier_events(violation, trace),
    };
    report.debug_command = result.replay.as_ref().map(|token| format!("cargo xtask debug {token}"));
    stories.keep(&result.name, &story, &report).map(|page| page.display().to_string())
}

/// A result as the failure of a `#[test]` shows it. `printed` is what the learner's code has printed in that run.
pub fn as_plain_text(result: &CheckResult, printed: &str) -> String {
    with_replay_command(result, printed, REPLAY_COMMAND, false)
}

/// As [`as_plain_text`], with this command before the token. A project earns no points.
pub fn with_replay_command(result: &CheckResult, printed: &str, command: &str, is_project: bool) -> String {
    let happened = result.counterexample.as_ref().map(|story| &story.happened).filter(|text| !text.is_empty());
    let mut text = format!("{}: {}\n", result.status.as_str(), happened.unwrap_or(&result.message));
    if result.status == CheckStatus::Undecided && !is_project {
        text += &format!("{}\n", report::UNDECIDED);
    }
    if let Some(story) = &result.counterexample {
        if !story.expected.is_empty() {
            text += &format!("\nexpected: {}\nactual:   {}\n", story.expected, story.actual);
        }
        // A panic has its source line in place of the clients' operations, and that belongs below its message.
        let (source, operations) = match result.status {
            CheckStatus::Panicked => (story.intervals.as_ref(), None),
            _ => (None, story.intervals.as_ref()),
        };
        text.extend(source.map(|source| format!("{}\n", source.to_plain())));
        if !story.schedule.is_empty() {
            text += &format!("\nGiven:\n  {}\n", story.schedule.join("\n").replace('\n', "\n  "));
        }
        let drawn = operations.into_iter().chain([&story.diagram]);
        drawn.for_each(|drawing| text += &format!("\n{}\n", drawing.to_plain()));
    }
    if !printed.is_empty() {
        text += &format!("\nyour code printed, in this run:\n{printed}");
    }
    if let Some(token) = &result.replay {
        text += &format!("\nagain: {command} {token}\n");
    }
    if let Some(page) = &result.page {
        text += &format!("page:  {page}\n");
    }
    sanitize(&text)
}

#[cfg(test)]
mod tests {
    use explore::RunId;

    use super::*;

    fn result_of(width: Option<usize>, finding: impl FnOnce(Failure) -> Finding) -> CheckResult {
        let mut trace = Trace::new(["registry", "balancer", "i1", "i2", "i3", "i4"]);
        for nth in 0..60 {
            let label = format!("Kind{nth}, and {}", "a label that is rather long, ".repeat(2));
            let message = trace.send(nth * 1_000, Lane(1), Lane(5), label);
            trace.receive(nth * 1_000, Lane(5), message);
        }
        let schedule =
            RunId::Drawn { seed: 1, index: 0, crashes: Vec::new(), kept: None, digest: 0, lowered: Vec::new() };
        let failure = Failure { schedule, entries: Vec::new(), entries_before: 0, trace };
        let context = Context {
            chapter: "ch01",
            exercise: "toy",
            titles: Titles::default(),
            whole: false,
            medium: Medium { stories: None, width },
        };
        check_report("check", &context, CheckRun::of((finding(failure), 1))).result
    }

    fn diagram(result: &CheckResult) -> String {
        result.counterexample.as_ref().expect("there is a story").diagram.to_plain()
    }

    #[test]
    fn the_width_changes_the_drawings_and_nothing_else() {
        let violation = Violation::new("wrong", "", "").with_intervals(|width| report::Text::plain(&"─".repeat(width)));
        let broken = |width| result_of(width, |failure| Finding::Broken(violation.clone(), failure));
        let usual = broken(None);
        assert!(diagram(&usual).lines().any(|line| line.chars().count() > 78));
        for width in [58, 78] {
            let narrow = broken(Some(width));
            let intervals = narrow.counterexample.as_ref().and_then(|story| story.intervals.as_ref());
            let drawn = [diagram(&narrow), intervals.expect("they are drawn").to_plain()].join("\n");
            assert!(drawn.lines().all(|line| line.chars().count() <= width), "{drawn}");
            assert_eq!((narrow.status, &narrow.replay), (usual.status, &usual.replay));
        }
    }

    #[test]
    fn the_story_of_a_panic_ends_with_the_panic() {
        let drawn = diagram(&result_of(None, |failure| Finding::Panicked(Panic::of_payload(&"oops"), failure)));
        let last = drawn.lines().last().unwrap_or_default();
        assert!(last.contains("your code panics") && last.ends_with('◀'), "{drawn}");
    }

    #[test]
    fn a_result_has_its_verdict_its_words_and_its_token_before_it_is_drawn() {
        let violation = Violation::new("wrong", "this", "that").of_promise("another");
        let mut trace = Trace::new(["n1"]);
        trace.note(0, Lane(0), Tone::Bad, "answers");
        let entries = vec!["n1 is asked".to_owned()];
        let failure = Failure { schedule: RunId::Spelled(String::new()), entries, entries_before: 2, trace };
        let medium = Medium { stories: None, width: Some(78) };
        let context = Context { chapter: "ch01", exercise: "toy", titles: Titles::default(), whole: false, medium };
        let check_run = CheckRun::of((Finding::Broken(violation, failure), 1));
        let undrawn = undrawn_result("check", &context, &check_run);
        let mut drawn = check_report("check", &context, check_run).result;
        let example = drawn.counterexample.as_mut().expect("there is a story");
        assert!(!std::mem::take(&mut example.diagram).is_empty());
        example.screen = Screen { promise: example.screen.promise.take(), ..Screen::default() };
        assert_eq!(undrawn, drawn);
    }

    #[test]
    fn a_replay_marks_the_event_of_the_violation() {
        let mut trace = Trace::new(["n1"]);
        let events = ["asks", "answers", "goes on"].map(|text| trace.note(0, Lane(0), Tone::Plain, text));
        let failure =
            Failure { schedule: RunId::Spelled(String::new()), entries: Vec::new(), entries_before: 0, trace };
        let drawn = Subject::of(&Violation::default().at(events[1]), &failure).whole(Some(80)).to_plain();
        assert!(drawn.contains("answers ◀") && drawn.contains("goes on"), "{drawn}");
    }

    #[test]
    fn an_earlier_event_that_never_happened_is_left_out() {
        let violation = Violation::new("wrong", "", "").at(EventId(119)).because(EventId(120));
        assert!(diagram(&result_of(Some(78), |failure| Finding::Broken(violation, failure))).contains('◀'));
    }

    #[test]
    fn only_a_story_for_a_screen_has_shorter_diagrams_and_names_its_promise() {
        let violation = Violation::new("wrong", "", "").at(EventId(119)).of_promise("another").of_promise("a_third");
        let [json, screen] =
            [None, Some(78)].map(|width| result_of(width, |it| Finding::Broken(violation.clone(), it)));
        assert_eq!((json.promise(), screen.promise()), ("check", "another"));
        assert_eq!(json.counterexample.unwrap().screen, Screen::default());
        assert!(!screen.counterexample.unwrap().screen.shorter_diagrams.is_empty());
    }
}
