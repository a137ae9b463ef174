//! Writes the story of a failed check as an HTML page.
//!
//! The page is one file that loads nothing from the network, so it can be opened from a disk, mailed to an instructor,
//! or attached to a bug. It has what the terminal leaves out: "the whole run" shows every event, those that led to the
//! violation in full and the rest faded.
//!
//! The diagram is drawn where the run is known, not by a script in the browser. That costs bytes for long runs, so
//! there is a bound ([`MAX_BYTES`]) at which the oldest events are left out, and the page says so. Scripts add a slider
//! (`story.js`), and what nodes hold at the event that it is at (`inspector.js`, which reads [`run_json`]).
//!
//! A message is *decisive* if it triggered the violation, or one of the events that explain it. Its label is always
//! shown.
//!
//! - `layout`: where events are; `arrows`, `labels`: messages and their words; `draw`: all of it as SVG.
//! - `json`: the run for scripts; `held`: the states of a node in it; `track`: their storage as diffs.

mod arrows;
mod draw;
mod held;
mod html;
mod json;
#[cfg(test)]
mod json_tests;
mod labels;
mod layout;
mod route;
mod strip;
#[cfg(test)]
mod tests;
mod track;

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::ops::Range;

use report::{CheckStatus, Span, Style, Text, UNDECIDED};
use sim::{EventId, Kind, Lane, Tone, Trace};

use self::html::escape;
use self::layout::{Layout, ShownEvent};
use crate::diagram::excerpt::{Excerpt, is_huge};
use crate::diagram::selection::Selection;
use crate::explain::{ms_of_us, plural, thousands};
use crate::run::IndexedTrace;

pub use self::json::run_json;

/// The script that shows what the nodes of a [run](run_json) hold. Its header comment says how it is used.
pub const INSPECTOR_JS: &str =
    concat!(include_str!("values.js"), include_str!("picture.js"), include_str!("inspector.js"));

/// The style of what [`INSPECTOR_JS`] draws.
pub const INSPECTOR_CSS: &str = concat!(include_str!("picture.css"), include_str!("inspector.css"));

/// No page is larger than this.
pub const MAX_BYTES: usize = 1_900_000;

/// "What led there" shows all of this many events before the focus. Of earlier events it shows only the turning points.
const MAX_PAST_EVENTS: usize = 250;
/// "The whole run" begins with this many events, and is tried with fewer while the page is too large.
const MAX_WHOLE_EVENTS: usize = 6_000;
/// A drawing of more pixels than this is wider than the text of the page.
const WIDE: i32 = 1_190;
/// The maximum number of characters shown of a text outside the diagram.
const MAX_CHARS: usize = 20_000;

/// The help text below the inspector, and its addition for runs with nodes.
const SLIDER_HELP: &str =
    "The arrow keys step through the run, with Shift ten events at a time. Click on the diagram to go to an event.";
const MARKS_HELP: &str = " The changes of an event are marked, together with the earlier changes of the same handler.";

/// The content of a page.
#[derive(Clone, Copy)]
pub struct Story<'a> {
    /// The exercise's id.
    pub exercise: &'a str,
    /// The promise, as a sentence.
    pub promise: &'a str,
    /// The verdict, in a word or two: "broken", "panicked".
    pub verdict: &'a str,
    /// A description of the violation.
    pub happened: &'a str,
    /// The behaviour that the exercise requires.
    pub expected: &'a str,
    /// The observed behaviour.
    pub actual: &'a str,
    /// The faults and steps that are left of the schedule, in words.
    pub schedule: &'a [String],
    /// How many entries the schedule had before shrinking.
    pub entries_before: usize,
    /// The command that runs the schedule again: `cargo xtask replay …`.
    pub replay: &'a str,
    /// The command that shows the section of the lesson: `cargo xtask lesson …`.
    pub lesson: &'a str,
    /// A history drawn as intervals in time, if there is one.
    pub intervals: Option<&'a Text>,
    /// The other formats of the run, beside the page: what they are, and the names of the files.
    pub exports: &'a [(&'a str, String)],
    /// The trace of the run.
    pub trace: &'a Trace,
    /// The event at which the promise broke, if there is one.
    pub focus: Option<EventId>,
    /// Earlier events that are needed to understand the focus.
    pub because: &'a [EventId],
}

/// The HTML of the page. The number of events is halved until the page fits [`MAX_BYTES`].
pub fn page(story: &Story) -> String {
    page_with_steps(story, None)
}

/// As [`page`]. If there is a [diagram of steps](crate::diagram::step_diagram), it comes before the run.
pub fn page_with_steps(story: &Story, steps: Option<&Text>) -> String {
    let run = DrawnRun::of(story);
    let mut max_events = MAX_WHOLE_EVENTS;
    loop {
        let page = page_with_event_limit(story, steps, &run, max_events);
        if page.len() <= MAX_BYTES || max_events < 50 {
            return page;
        }
        max_events /= 2;
    }
}

/// What is the same in a page with any number of events.
struct DrawnRun<'a> {
    indexed: IndexedTrace<'a>,
    /// The events that led to the focus.
    in_past: BTreeSet<EventId>,
    /// The view of those events, unless it would be that of the whole run.
    past_view: Option<String>,
}

impl<'a> DrawnRun<'a> {
    fn of(story: &Story<'a>) -> Self {
        let indexed = IndexedTrace::of(story.trace);
        // A promise can be broken before anything has happened.
        let focus = story.focus.filter(|_| !story.trace.events.is_empty());
        let in_past = focus.map(|focus| causal_past(story, focus)).unwrap_or_default();
        let past_is_all =
            focus.is_none() || in_past.len() == story.trace.events.len() && in_past.len() <= MAX_PAST_EVENTS;
        let past_view = (!past_is_all).then(|| {
            let mut shown = select_events(story, &Vec::from_iter(in_past.iter().copied()), &in_past, MAX_PAST_EVENTS);
            if is_huge(story.trace) {
                count_all_events_in_gaps(&mut shown);
            }
            let mut view = String::new();
            write_view(&mut view, &indexed, &shown, story, "past", false);
            view
        });
        DrawnRun { indexed, in_past, past_view }
    }
}

/// Lets each gap count all events in it. How many of them led to the focus is not known in a huge run.
fn count_all_events_in_gaps(shown: &mut [ShownEvent]) {
    let mut next = 0;
    for one in shown {
        if one.skipped > 0 {
            one.skipped = (one.id.0 - next) as usize;
        }
        next = one.id.0 + 1;
    }
}

/// The events that led to the focus. In a huge run, they are looked for in its excerpt.
fn causal_past(story: &Story, focus: EventId) -> BTreeSet<EventId> {
    let past_in = |trace: &Trace, focus, because: &[EventId]| {
        Vec::from_iter(Selection::of(trace, focus, because).events.iter().map(|(id, _)| *id))
    };
    let Some(excerpt) = Excerpt::of(story.trace, Some(focus), story.because.iter().rev().copied()) else {
        return BTreeSet::from_iter(past_in(story.trace, Some(focus), story.because));
    };
    let because: Vec<EventId> = story.because.iter().filter_map(|event| excerpt.moved(*event)).collect();
    past_in(&excerpt.trace, excerpt.moved(focus), &because).into_iter().filter_map(|it| excerpt.original(it)).collect()
}

fn page_with_event_limit(story: &Story, steps: Option<&Text>, run: &DrawnRun, max_events: usize) -> String {
    let mut out = String::new();
    let title = escape(story.promise);
    let _ = write!(
        out,
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'\">\n\
         <title>{title}</title>\n<style>\n{}{INSPECTOR_CSS}</style>\n</head>\n<body>\n<main>\n",
        include_str!("style.css")
    );
    let _ = writeln!(
        out,
        "<div class=\"summary\">\n<div>\n<header><p>{}</p><h1>{title}<span class=\"badge\">{}</span></h1></header>",
        escape(story.exercise),
        escape(story.verdict)
    );
    if story.verdict == CheckStatus::Undecided.as_str() {
        let _ = writeln!(out, "<p class=\"happened\">{UNDECIDED}</p>");
    }
    let _ = writeln!(out, "<p class=\"happened\">{}</p>", shortened(story.happened));
    write_values(&mut out, story);
    out.push_str("</div>\n");
    write_schedule(&mut out, story);
    out.push_str("</div>\n");
    if let Some(intervals) = story.intervals.filter(|text| !text.is_empty()) {
        let is_panic = story.verdict == CheckStatus::Panicked.as_str();
        let title = if is_panic { "Where it panics" } else { "What clients did, in time" };
        let _ = writeln!(out, "<h2>{title}</h2>\n<pre class=\"drawn\">{}</pre>", styled(intervals));
    }
    if let Some(steps) = steps {
        let _ = writeln!(out, "<h2>Step by step</h2>\n<pre class=\"drawn\">{}</pre>", styled(steps));
    }
    write_run(&mut out, story, run, max_events);
    write_links(&mut out, story);
    out.push_str("</main>\n");
    if !story.trace.events.is_empty() {
        let _ = writeln!(out, "<script>\n{INSPECTOR_JS}{}</script>", include_str!("story.js"));
    }
    out.push_str("</body>\n</html>\n");
    out
}

fn shortened(text: &str) -> String {
    escape(&text.chars().take(MAX_CHARS).chain(text.chars().nth(MAX_CHARS).map(|_| '…')).collect::<String>())
}

/// A drawing made of characters.
fn styled(text: &Text) -> String {
    let span = |span: &Span| {
        let class = match span.style {
            Style::Plain => return escape(&span.text),
            Style::Dim => "soft",
            Style::Strong => "strong",
            Style::Good => "good",
            Style::Fault => "fault",
            Style::Bad => "bad",
        };
        format!("<span class=\"{class}\">{}</span>", escape(&span.text))
    };
    let line = |line: &Vec<Span>| line.iter().map(span).collect::<String>();
    text.lines.iter().map(line).collect::<Vec<_>>().join("\n")
}

fn write_values(out: &mut String, story: &Story) {
    if story.expected.is_empty() && story.actual.is_empty() {
        return;
    }
    out.push_str("<dl class=\"values\">");
    for (name, value) in [("expected", story.expected), ("actual", story.actual)] {
        let value = if value.is_empty() { "(nothing)" } else { value };
        let _ = write!(out, "<div><dt>{name}</dt><dd>{}</dd></div>", shortened(value));
    }
    out.push_str("</dl>\n");
}

fn write_schedule(out: &mut String, story: &Story) {
    if story.schedule.is_empty() {
        return;
    }
    out.push_str("<div>\n<h2>Given</h2>\n<ol class=\"takes\">");
    for entry in story.schedule {
        let _ = write!(out, "<li>{}</li>", shortened(entry));
    }
    out.push_str("</ol>\n");
    if story.entries_before > story.schedule.len() {
        let left =
            if story.schedule.len() == 1 { "this one is enough" } else { "these are enough, and each is needed" };
        let before = thousands(story.entries_before as u64);
        let _ = writeln!(out, "<p class=\"soft\">The schedule had {before} entries; {left}.</p>");
    }
    out.push_str("</div>\n");
}

fn write_run(out: &mut String, story: &Story, run: &DrawnRun, max_events: usize) {
    if story.trace.events.is_empty() {
        return;
    }
    let violation = story.focus.map(|focus| format!(" data-violation=\"{}\"", focus.0)).unwrap_or_default();
    let because: Vec<String> = story.because.iter().map(|event| event.0.to_string()).collect();
    let because = if because.is_empty() { String::new() } else { format!(" data-because=\"{}\"", because.join(" ")) };
    let _ = writeln!(
        out,
        "<div class=\"views\" id=\"views\"{violation}{because}>\n<h2>What happened, in milliseconds of virtual time</h2>"
    );
    if let Some(past_view) = &run.past_view {
        out.push_str(
            "<input type=\"radio\" name=\"view\" id=\"past\" checked><input type=\"radio\" name=\"view\" id=\"whole\">\
             <input type=\"checkbox\" id=\"plain\"><label for=\"past\">What led there</label>\
             <label for=\"whole\">The whole run</label><label for=\"plain\">nothing faded</label>\n",
        );
        out.push_str(past_view);
    }
    let all: Vec<EventId> = (0..story.trace.events.len() as u32).map(EventId).collect();
    let shown = select_events(story, &all, &run.in_past, max_events);
    write_view(out, &run.indexed, &shown, story, "whole", run.past_view.is_none());
    out.push_str("</div>\n");
    write_inspector(out, story, max_events);
    out.push_str(&legend(&run.indexed, story));
}

/// The slider, the place for what nodes hold, and the scripts that drive both.
fn write_inspector(out: &mut String, story: &Story, max_events: usize) {
    let marks = if story.trace.inspection.nodes > 0 { MARKS_HELP } else { "" };
    let to_violation =
        story.focus.map_or("", |_| "<button type=\"button\" id=\"to-violation\">Where it broke</button>");
    let to_earlier =
        story.because.first().map_or("", |_| "<button type=\"button\" id=\"to-earlier\">What explains it</button>");
    let _ = writeln!(
        out,
        "<div class=\"inspecting\">\n<div class=\"controls\"><button type=\"button\" id=\"back\" aria-label=\"The event before\">←</button>\
         <button type=\"button\" id=\"forward\" aria-label=\"The next event\">→</button>\
         <input type=\"range\" id=\"slider\" aria-label=\"Event\">{to_earlier}{to_violation}<p id=\"said\"></p></div>\n<div id=\"held\"></div>\n<p class=\"soft\">{SLIDER_HELP}{marks}</p>"
    );
    let events = slider_range(story, max_events);
    if events.len() < story.trace.events.len() {
        let [from, to] = [events.start, events.end - 1].map(|event| ms_of_us(story.trace.events[event as usize].at_us));
        let _ = writeln!(out, "<p class=\"soft\">The run is long: the slider goes from {from} to {to} ms of it.</p>");
    }
    let part = json::part_json(story.trace, events);
    if part.unlisted_messages > 0 {
        let unlisted = plural(part.unlisted_messages as u64, "earlier message");
        let _ = writeln!(out, "<p class=\"soft\">Not listed, but in flight all that time: {unlisted}.</p>");
    }
    let _ = writeln!(
        out,
        "</div>\n<noscript><p class=\"soft\">With JavaScript, a slider goes through the run.</p></noscript>\n\
         <script type=\"application/json\" id=\"run\">{}</script>",
        part.json
    );
}

/// The events that the slider covers: at most `max_events`, up to a little after the focus, and only those that were
/// recorded in the same detail.
fn slider_range(story: &Story, max_events: usize) -> Range<u32> {
    let all = story.trace.events.len() as u32;
    let max_events = max_events as u32;
    let recorded = story.trace.inspection.events.clone().unwrap_or(0..all);
    let until = story.focus.map_or(all, |focus| focus.0 + 1 + max_events / 4).min(all).min(recorded.end);
    until.saturating_sub(max_events).max(recorded.start).min(until - 1)..until
}

/// The legend for the signs that are on this page.
fn legend(run: &IndexedTrace, story: &Story) -> String {
    let any = |is: fn(&Kind) -> bool| run.trace.events.iter().any(|event| is(&event.kind));
    let has_state_changes = any(|kind| matches!(kind, Kind::Life { .. }));
    let lost = any(|kind| matches!(kind, Kind::Lost { .. }));
    let world = run.trace.inspection.nodes > 0 && any(|kind| matches!(kind, Kind::World { .. }));
    let signs = [
        (true, "Hover over anything to read all of it."),
        (true, "An arrow has no label if the label would cross another arrow."),
        (!story.because.is_empty(), "a yellow row: an earlier event that explains the red one"),
        (has_state_changes, "▲ comes up"),
        (has_state_changes, "✕ on a lane: crashes; a band in place of its line: down"),
        (has_state_changes, "a double line: paused"),
        (lost, "✕ on a message: it never arrives"),
        (world, "A network fault affects messages that are sent while it lasts, not those already in flight."),
        (true, "dotted: no events for that long"),
    ];
    let shown: String = signs.iter().filter(|(is, _)| *is).map(|(_, words)| format!("<li>{words}</li>")).collect();
    format!("<ul class=\"legend\">{shown}</ul>\n")
}

/// The last `max_events` of `events`, up to a little after the focus, and before those only the turning points and the
/// events that explain the focus.
fn select_events<'a>(
    story: &Story<'a>,
    events: &[EventId],
    in_past: &BTreeSet<EventId>,
    max_events: usize,
) -> Vec<ShownEvent<'a>> {
    let Story { trace, focus, because, .. } = *story;
    let because: BTreeSet<&EventId> = because.iter().rev().take(max_events).collect();
    let until = focus
        .map_or(events.len(), |focus| events.partition_point(|id| *id <= focus) + max_events / 4)
        .min(events.len());
    let from = until.saturating_sub(max_events);
    let mut shown = Vec::new();
    let mut skipped = 0;
    let mut notable_count = 0;
    for (index, id) in events[..until].iter().enumerate() {
        let event = &trace.events[id.0 as usize];
        let is_notable = match &event.kind {
            Kind::Life { .. } | Kind::World { .. } => true,
            Kind::Note { tone, .. } => *tone != Tone::Plain,
            _ => false,
        };
        let keep = index >= from || because.contains(id) || is_notable && notable_count < max_events / 2;
        if !keep {
            skipped += 1;
            continue;
        }
        notable_count += usize::from(index < from);
        shown.push(ShownEvent { id: *id, event, in_past: in_past.contains(id), skipped });
        skipped = 0;
    }
    shown
}

fn write_view(out: &mut String, run: &IndexedTrace, shown: &[ShownEvent], story: &Story, id: &str, is_only: bool) {
    let only = if is_only { " only" } else { "" };
    let _ = writeln!(out, "<div class=\"view of-{id}{only}\">");
    let layout = Layout::of(run, &lanes(run, shown, id == "whole"), shown);
    let anchor = format!("{id}-violation");
    if layout.height > 900 && story.focus.is_some() {
        let _ = writeln!(out, "<p class=\"soft jump\"><a href=\"#{anchor}\">Go to where it broke</a></p>");
    }
    // Only a drawing that needs it takes more of the window than the text.
    let wide = if layout.width > WIDE { " wide" } else { "" };
    let _ = writeln!(
        out,
        "<div class=\"run{wide}\" tabindex=\"0\">\n{}</div>",
        draw::svg(run, &layout, shown, story, &anchor)
    );
    let left = run.trace.events.len() - shown.len();
    let all = run.trace.events.len() as u64;
    if left > 0 {
        let _ = writeln!(
            out,
            "<p class=\"soft\">Not in this view: {} of {}.{}</p>",
            thousands(left as u64),
            plural(all, "event"),
            if id == "whole" && !story.exports.is_empty() { " The files below have them all." } else { "" }
        );
    }
    out.push_str("</div>\n");
}

/// The lanes to draw: all, or those that have a shown event.
fn lanes(run: &IndexedTrace, shown: &[ShownEvent], all: bool) -> Vec<Lane> {
    let every = || (0..run.trace.lanes.len()).map(|lane| Lane(u16::try_from(lane).expect("a run has few lanes")));
    let mut used: BTreeSet<Lane> = BTreeSet::new();
    for one in shown {
        used.insert(one.event.lane);
        if let Kind::Send { to, .. } = one.event.kind {
            used.insert(to);
        }
    }
    every().filter(|lane| all || run.trace.lanes.len() <= 3 || used.contains(lane)).collect()
}

fn write_links(out: &mut String, story: &Story) {
    let _ = write!(
        out,
        "<h2>Again</h2>\n<pre>{}</pre>\n<h2>The lesson that explains it</h2>\n<pre>{}</pre>\n",
        escape(story.replay),
        escape(story.lesson)
    );
    if !story.exports.is_empty() {
        let file = |(what, name): &(&str, String)| format!("<a href=\"{0}\">{0}</a> ({1})", escape(name), escape(what));
        let files: Vec<String> = story.exports.iter().map(file).collect();
        let _ = writeln!(
            out,
            "<p class=\"soft\">The whole run for other tools, beside this page: {}.</p>",
            files.join(", ")
        );
    }
}
