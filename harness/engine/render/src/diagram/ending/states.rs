//! Lists the state of a node in a few lines: the fields of its `Debug` text, since when each has had its value, and its
//! timers. A bug is often a change that was left out, and no event shows that.
//!
//! A run that is *inspected* records every change of a node's memory and disk. Of a state without `Debug`, only the values
//! on the disk are known.

use std::borrow::Cow;
use std::collections::BTreeSet;

use report::{Style, Text};
use sim::inspect::{Change, Changed, Memory};
use sim::running::{HandlerKind, Running};
use sim::{EventId, Lane, Trace};

use super::age::{self, Age};
use super::handled;
use crate::canvas::{clipped, wrap};
use crate::diagram::changes::fitted;
use crate::diagram::layout::text_width;
use crate::diagram::values::with_short_escapes;
use crate::disks::{self, DiskTracker};
use crate::explain::{list_in_words, plural, thousands, type_name};
use crate::timers::{Timers, apply_to_timers};

/// How many lines the accused node should have, and each other one. A node with many fields may get three times as many.
const LINES_OF_THE_ACCUSED: usize = 5;
const LINES_OF_OTHERS: usize = 3;

/// The most nodes that are listed beside the accused one.
const MAX_OTHERS: usize = 4;

/// More timers than this are only counted.
const MAX_TIMERS: usize = 3;

/// The lengths to which values are shortened, one after another, until a state fits its lines.
const VALUE_CHARS: [usize; 7] = [300, 200, 140, 100, 70, 50, 36];

/// The lines of a node have no room for more fields than this.
const MAX_FIELDS: usize = 60;

/// Only this much of a value is read.
const MAX_VALUE_BYTES: usize = 8_000;

/// The states of the nodes at an event.
pub(in crate::diagram) struct States<'a> {
    pub trace: &'a Trace,
    pub focus: EventId,
    pub width: usize,
    /// Names the moment of an event, as in `79 ms` or `step 4`.
    pub moment: &'a dyn Fn(EventId) -> String,
}

/// The state and the timers of one node at `focus`, in `width` columns. The text is empty if the run was not
/// [inspected](sim::inspect), or if the node runs no code of the learner.
pub fn node_state(trace: &Trace, focus: EventId, node: Lane, width: usize) -> Text {
    States { trace, focus, width, moment: &|event| time_of(trace, event) }.of_the_accused(node)
}

/// As [`node_state`], for all nodes of a small cluster. The node of the focus comes last.
pub fn node_states(trace: &Trace, focus: EventId, width: usize) -> Text {
    let states = States { trace, focus, width, moment: &|event| time_of(trace, event) };
    let Some(accused) = trace.events.get(focus.0 as usize).map(|event| event.lane) else { return Text::default() };
    let others = Vec::from_iter((0..trace.inspection.nodes as u16).map(Lane).filter(|node| *node != accused));
    let mut text = Text::default();
    for node in others.iter().take(MAX_OTHERS) {
        text.lines.extend(states.of(*node, LINES_OF_OTHERS).lines);
    }
    if others.len() > MAX_OTHERS && !text.is_empty() {
        let more = plural((others.len() - MAX_OTHERS) as u64, "more node");
        text.line().push(Style::Dim, format!("… the page shows the states of {more}"));
    }
    text.lines.extend(states.of_the_accused(accused).lines);
    text
}

fn time_of(trace: &Trace, event: EventId) -> String {
    format!("{} ms", thousands(trace.events[event.0 as usize].at_us / 1_000))
}

impl States<'_> {
    pub fn of_the_accused(&self, node: Lane) -> Text {
        self.of(node, LINES_OF_THE_ACCUSED)
    }

    fn of(&self, node: Lane, lines: usize) -> Text {
        let own = |it: &&Change| Lane::from(it.node) == node && it.after <= Some(self.focus);
        let changes = Vec::from_iter(self.trace.inspection.changes.iter().filter(own));
        let Some(clauses) = self.clauses(node, &changes) else { return Text::default() };
        let has_panicked = self.trace.inspection.panicked.is_some_and(|it| Lane::from(it.node) == node);
        let when = if has_panicked && !clauses.is_about_no_state { " before this handler" } else { "" };
        let head = format!("state of {}{when}:", handled::name(self.trace, node));
        let in_lines = |max_chars| hanging(&head, &clauses.texts(max_chars), self.width);
        let fitting = VALUE_CHARS.into_iter().map(in_lines).find(|all| all.len() <= lines);
        let mut all = fitting.unwrap_or_else(|| in_lines(VALUE_CHARS[VALUE_CHARS.len() - 1]));
        if all.len() > 3 * lines {
            all.truncate(3 * lines - 1);
            all.extend(hanging("  … the page shows the other fields;", &clauses.after, self.width));
        }
        let mut text = Text::default();
        for line in &all {
            match line.strip_prefix(&head) {
                Some(rest) => text.line().push(Style::Dim, &head).push(Style::Plain, rest),
                None => text.line().push(Style::Plain, line),
            };
        }
        text
    }

    /// What is known of a node; `None` if it has no state of the learner's.
    fn clauses<'c>(&self, node: Lane, changes: &[&'c Change]) -> Option<Clauses<'c>> {
        let only =
            |text: &str| Some(Clauses { before: vec![text.to_owned()], is_about_no_state: true, ..Clauses::default() });
        let is_booting = |it: Running| Lane::from(it.node) == node && it.kind == HandlerKind::Boot;
        if self.trace.inspection.panicked.is_some_and(is_booting) {
            let mut clauses = only("none, because boot has not returned")?;
            clauses.fields = disk_values(changes);
            return Some(clauses);
        }
        let is_the_learners = |it: &&Change| matches!(&it.what, Changed::Memory(memory) if !matches!(memory, Memory::Given | Memory::Unrecorded));
        changes.iter().copied().find(is_the_learners)?;
        let last = changes.iter().rfind(|it| matches!(it.what, Changed::Memory(_) | Changed::Crashed { .. }))?;
        let mut clauses = Clauses { after: vec![self.timers(changes)], ..Clauses::default() };
        match &last.what {
            Changed::Memory(memory @ (Memory::Whole(_) | Memory::Cut(_))) => {
                self.add_fields(&mut clauses, changes);
                let is_cut = matches!(memory, Memory::Cut(_));
                clauses.after.extend(is_cut.then(|| "the rest of the state is too large to show".to_owned()));
            }
            Changed::Memory(Memory::NoDebug(path)) => {
                clauses.fields = disk_values(changes);
                clauses.after.push(format!("#[derive(Debug)] on {} would show its memory", type_name(path)));
            }
            Changed::Memory(Memory::Failed) => clauses.before.push("unknown, because its Debug panics".to_owned()),
            Changed::Memory(Memory::Given | Memory::Unrecorded) => {}
            _ => return only("down"),
        }
        Some(clauses)
    }

    fn add_fields<'c>(&self, clauses: &mut Clauses<'c>, changes: &[&'c Change]) {
        let now = (self.moment)(self.focus);
        for ((path, value), age) in age::of_fields(changes).into_iter().take(MAX_FIELDS) {
            let name = if path.is_empty() { path } else { format!("{path}: ") };
            let field = |remark| ShownField { name: name.clone(), value: clipped(value, MAX_VALUE_BYTES), remark };
            match age {
                Age::Since(event) if (self.moment)(event) == now => clauses.fields.push(field(String::new())),
                Age::Since(event) => clauses.fields.push(field(format!(" (since {})", (self.moment)(event)))),
                Age::Unknown => clauses.fields.push(field(String::new())),
                Age::NeverChanged | Age::AsAtFirstBoot => {
                    clauses.unchanged_title =
                        if age == Age::NeverChanged { "never changed" } else { "as at its first boot" };
                    clauses.unchanged.push(field(String::new()));
                }
            }
        }
    }

    /// The clause about the timers that are set, the next one first.
    fn timers(&self, changes: &[&Change]) -> String {
        let now_us = self.trace.events[self.focus.0 as usize].at_us;
        let mut running = Timers::new();
        changes.iter().for_each(|change| _ = apply_to_timers(&mut running, &change.what));
        let by_time: BTreeSet<_> = running.into_values().collect();
        let describe = |(due_us, words): (u64, &str)| match due_us.checked_sub(now_us) {
            Some(left_us) => format!("{} fires in {} ms", handled::label(words), thousands(left_us / 1_000)),
            None => format!("{} is overdue", handled::label(words)),
        };
        let all = Vec::from_iter(by_time.into_iter().map(describe));
        match all.len() {
            0 => "no timer is set".to_owned(),
            1..=MAX_TIMERS => format!("timer {}", list_in_words(&all)),
            count => format!("{count} timers are set, and {}", all[0]),
        }
    }
}

/// What is said about a node, in this order.
#[derive(Default)]
struct Clauses<'a> {
    before: Vec<String>,
    fields: Vec<ShownField<'a>>,
    after: Vec<String>,
    /// The fields that have their first values, after their title.
    unchanged: Vec<ShownField<'a>>,
    unchanged_title: &'static str,
    is_about_no_state: bool,
}

/// A field, whose value may still be shortened.
struct ShownField<'a> {
    name: String,
    value: Cow<'a, str>,
    remark: String,
}

impl Clauses<'_> {
    /// Each clause, with values of at most this length.
    fn texts(&self, max_chars: usize) -> Vec<String> {
        let text = |field: &ShownField| {
            format!("{}{}{}", field.name, fitted(&with_short_escapes(&field.value), max_chars), field.remark)
        };
        let mut unchanged = Vec::from_iter(self.unchanged.iter().map(text));
        if let Some(first) = unchanged.first_mut() {
            first.insert_str(0, &format!("{} — ", self.unchanged_title));
        }
        [self.before.clone(), self.fields.iter().map(text).collect(), self.after.clone(), unchanged].concat()
    }
}

/// The clauses after a head, with indented further lines. A clause is broken only if it needs more than a line.
fn hanging(head: &str, clauses: &[String], width: usize) -> Vec<String> {
    let room = width.saturating_sub(2).max(1);
    let mut lines = vec![head.to_owned()];
    for (index, clause) in clauses.iter().enumerate() {
        let clause = clause.replace(char::is_control, " ") + if index + 1 < clauses.len() { ";" } else { "" };
        let last = lines.last_mut().expect("the head is a line");
        if text_width(last) + 1 + text_width(&clause) <= width {
            *last = format!("{last} {clause}");
            continue;
        }
        let (value, remark) = clause.split_at(clause.rfind(" (since ").unwrap_or(clause.len()));
        let remark = Some(remark.trim_start()).filter(|remark| !remark.is_empty());
        let words = if text_width(&clause) > room { value.split(' ').chain(remark).collect() } else { vec![&*clause] };
        for piece in words.into_iter().flat_map(|word| wrap(word, room, usize::MAX)) {
            match lines.last_mut().filter(|last| text_width(last) + 1 + text_width(&piece) <= width) {
                Some(last) => *last = format!("{last} {piece}"),
                None => lines.push(format!("  {piece}")),
            }
        }
    }
    lines
}

fn disk_values<'a>(changes: &[&Change]) -> Vec<ShownField<'a>> {
    let mut tracker = DiskTracker::default();
    changes.iter().for_each(|change| _ = tracker.apply(&change.what));
    let field = |(name, bytes)| ShownField {
        name: format!("on its disk, {name} = "),
        value: Cow::Owned(clipped(disks::value_text(bytes), MAX_VALUE_BYTES).into_owned()),
        remark: String::new(),
    };
    tracker.disk.durable().named_values().take(MAX_FIELDS).map(field).collect()
}
