//! Says where two runs of one schedule first differ, for the user of a simulation.

use std::collections::BTreeMap;

use explore::{Failure, Violation};
use render::explain::{event_in_words, ms_of_us};
use report::debug_text::DebugStruct;
use sim::inspect::{self, Changed, Memory};
use sim::{EventId, NodeId, Trace};

/// The title of such a failure.
pub const TITLE: &str = "The nodes are deterministic";

const HAPPENED: &str = "the same run was made twice and went differently, so no result could be trusted. Usual causes:
  - the order of a `HashMap` or a `HashSet` in a crate that doesn't depend on `seeded_std`
  - `Instant` or `SystemTime` (use the clocks of the node's context)
  - `rand::rng()` or another unseeded source (use the random numbers of the node's context)
  - a thread, or a `static` that outlives a run";

/// Two runs may be equal by chance, for example if a hash map has only two entries.
const MAX_REPETITIONS: usize = 8;

/// How many characters of two long texts are shown before their first difference, and how many in all.
const CHARS_BEFORE: usize = 40;
const MAX_CHARS: usize = 160;

/// What two runs have in the same place.
struct Difference {
    first: String,
    second: String,
    /// The event of the second run that shows it. A first boot has none.
    focus: Option<EventId>,
}

/// Repeats the run of a failure until it differs, and gives the failure the trace of that repetition. If none differs, the
/// result has nothing as `expected` and `actual`.
pub fn explain(failure: &mut Failure, run: &dyn Fn() -> Option<Trace>) -> Violation {
    // The schedule is not shrunk, so it does not say what it takes.
    failure.entries.clear();
    let inspected = || inspect::redirected(|_| {}, || inspect::during(run));
    let found = inspected().and_then(|first| {
        let mut repetitions = (0..MAX_REPETITIONS).map_while(|_| inspected());
        repetitions.find_map(|second| Some((first_difference(&first, &second)?, second)))
    });
    let Some((Difference { first, second, focus }, trace)) = found else { return Violation::new(HAPPENED, "", "") };
    failure.trace = trace;
    let violation = Violation::new(HAPPENED, format!("as in one run: {first}"), format!("in another:    {second}"));
    Violation { focus: focus.or((!failure.trace.is_empty()).then_some(EventId(0))), ..violation }
}

/// A hash map's `Debug` has another order in each run, even if the node never relies on it. So a state that differs only
/// in its order is the answer only if nothing else differs.
fn first_difference(first: &Trace, second: &Trace) -> Option<Difference> {
    let events = first.events.len().max(second.events.len());
    let event = (0..events).find(|index| first.events.get(*index) != second.events.get(*index));
    let steps = [first, second].map(|trace| steps_before(trace, event.unwrap_or(events)));
    let of_steps = |differs: Differs| {
        let mut pairs = steps[0].iter().zip(&steps[1]).take_while(|(a, b)| (a.node, a.after) == (b.node, b.after));
        pairs.find_map(|(a, b)| difference_of_steps(a, b, second, differs))
    };
    of_steps(|a, b| a != b && sorted_words(a) != sorted_words(b))
        .or_else(|| event.map(|index| difference_of_events(first, second, EventId(index as u32))))
        .or_else(|| of_steps(|a, b| a != b))
}

/// Compares two `Debug` texts.
type Differs = fn(&str, &str) -> bool;

fn sorted_words(text: &str) -> Vec<&str> {
    let mut words = Vec::from_iter(text.split(|letter: char| !letter.is_alphanumeric() && letter != '-'));
    words.sort_unstable();
    words
}

fn difference_of_events(first: &Trace, second: &Trace, event: EventId) -> Difference {
    let words =
        |trace: &Trace| if event.0 < trace.len() { event_in_words(trace, event) } else { "the run ends".to_owned() };
    let focus = second.len().checked_sub(1).map(|last| EventId(event.0.min(last)));
    Difference { first: words(first), second: words(second), focus }
}

/// What a handler has left behind that is no event.
struct Step<'a> {
    node: NodeId,
    /// The event that has called it.
    after: Option<EventId>,
    state: Option<&'a str>,
    /// The timers that it has set, each with the time in microseconds at which it is due.
    timers: Vec<(&'a str, u64)>,
}

/// The handlers that were called before the event with this index.
fn steps_before(trace: &Trace, end: usize) -> Vec<Step<'_>> {
    let mut steps: Vec<Step> = Vec::new();
    // A state is recorded only when it changes.
    let mut states = BTreeMap::new();
    for change in &trace.inspection.changes {
        let node = change.node;
        match (&change.what, steps.last_mut()) {
            (Changed::Stepped, _) if change.after.is_some_and(|event| event.0 as usize >= end) => break,
            (Changed::Stepped, _) => {
                let state = states.get(&node).copied().flatten();
                steps.push(Step { node, after: change.after, state, timers: Vec::new() });
            }
            (Changed::Memory(memory), Some(step)) => {
                step.state = if let Memory::Whole(text) | Memory::Cut(text) = memory { Some(text) } else { None };
                states.insert(node, step.state);
            }
            (Changed::TimerSet { words, due_us, .. }, Some(step)) => step.timers.push((words, *due_us)),
            _ => {}
        }
    }
    steps
}

fn difference_of_steps(first: &Step, second: &Step, trace: &Trace, differs: Differs) -> Option<Difference> {
    let [one, other] = match first.state.zip(second.state) {
        Some((one, other)) if differs(one, other) => {
            differing_parts(one, other, differs).map(|part| format!("holds {part}"))
        }
        _ if first.timers != second.timers => [first, second].map(timers_in_words),
        _ => return None,
    };
    let when = second.after.map_or("after its boot".to_owned(), |event| {
        format!("at {} ms", ms_of_us(trace.events[event.0 as usize].at_us))
    });
    let words = |what| format!("{when}, {} {what}", second.node);
    Some(Difference { first: words(one), second: words(other), focus: second.after })
}

fn timers_in_words(step: &Step) -> String {
    let words = |(timer, due_us): &(&str, u64)| format!("the timer {timer} for {} ms", ms_of_us(*due_us));
    let timers = Vec::from_iter(step.timers.iter().map(words));
    if timers.is_empty() { "sets no timer".to_owned() } else { format!("sets {}", timers.join(" and ")) }
}

/// The first field in which two states differ, or else the states. Long ones are cut.
fn differing_parts(one: &str, other: &str, differs: Differs) -> [String; 2] {
    let [fields, other_fields] = [one, other].map(|text| DebugStruct::parse(text).map_or(Vec::new(), |it| it.fields));
    let (one, other) = fields.into_iter().zip(other_fields).find(|(a, b)| differs(a, b)).unwrap_or((one, other));
    let equal_chars = one.chars().zip(other.chars()).take_while(|(a, b)| a == b).count();
    let skipped = if equal_chars + CHARS_BEFORE < MAX_CHARS { 0 } else { equal_chars - CHARS_BEFORE };
    [one, other].map(|text| {
        let mut rest = text.chars().skip(skipped);
        let shown = String::from_iter(rest.by_ref().take(MAX_CHARS));
        let mark = |is_cut| if is_cut { "…" } else { "" };
        format!("{}{shown}{}", mark(skipped > 0), mark(rest.next().is_some()))
    })
}
