//! Draws a timed run as steps: a few of them for a story, or all for a replay.

use std::collections::BTreeSet;

use report::{Span, Style, Text};
use sim::{EventId, Lane, Trace};

use super::loops::{self};
use super::rows::{Numbering, Sheet};
use super::{choice, draw};
use crate::diagram::layout::text_width;
use crate::diagram::states::states_of;
use crate::diagram::{Drawing, WHOLE_ROWS};
use crate::explain::thousands;
use crate::steps::{Cause, SteppedRun};

/// How many lines a diagram may have, and how many of them the chosen steps get even if the needed ones take more. A missed
/// deadline gets more, because no single step shows what is wrong.
const ROOM: Room = Room { max_lines: 15, min_chosen_lines: 8 };
const ROOM_FOR_A_DEADLINE: Room = Room { max_lines: 26, min_chosen_lines: 17 };

/// A run of this many steps is shown whole, if that takes at most [`WHOLE_ROWS`] lines.
const FEW_STEPS: usize = 12;

struct Room {
    max_lines: usize,
    min_chosen_lines: usize,
}

/// A message is said to be delayed if it takes more than this many times the median.
const DELAY_FACTOR: u64 = 5;

/// An [inspected](sim::inspect) run in virtual time, and how to tell it.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct TimedSteps<'a> {
    /// The run.
    pub trace: &'a Trace,
    /// The event that is marked.
    pub focus: Option<EventId>,
    /// Whether the focus says what has not happened in time.
    pub is_missed_deadline: bool,
    /// The earlier events that the verdict speaks of.
    pub because: &'a [EventId],
    /// Further events that have to be drawn, such as those of the faults.
    pub needed: &'a [EventId],
    /// Further nodes that the verdict speaks of.
    pub nodes: &'a [Lane],
    /// An earlier event that breaks another promise. It is marked with `!`.
    pub breach: Option<EventId>,
    /// See [`Steps::shows_all_writes`](super::Steps::shows_all_writes).
    pub shows_all_writes: bool,
}

impl<'a> TimedSteps<'a> {
    /// A run that breaks a promise at `focus`.
    pub fn of(trace: &'a Trace, focus: Option<EventId>) -> Self {
        let (because, needed, nodes) = Default::default();
        TimedSteps {
            trace,
            focus,
            is_missed_deadline: false,
            because,
            needed,
            nodes,
            breach: None,
            shows_all_writes: false,
        }
    }

    /// The run up to the focus if that is short, or else a few of its steps, in `width` columns.
    pub fn excerpt(&self, width: usize) -> Drawing {
        let run = self.run();
        let mut sheet = self.sheet(&run);
        let named = self.because.iter().chain(self.needed).chain(&self.focus).chain(&self.breach);
        let mut shown = BTreeSet::from_iter(named.filter_map(|event| run.index_of(*event)));
        let focus = self.focus.and_then(|focus| run.index_of(focus)).unwrap_or(run.steps.len().saturating_sub(1));
        let earlier = Vec::from_iter((0..focus).filter(|index| !sheet.is_upkeep(*index)));
        let all = &shown | &earlier.iter().copied().filter(|index| self.is_worth_a_row(&sheet, *index)).collect();
        let lines = |sheet: &mut Sheet, steps: &BTreeSet<usize>| {
            sheet.show(steps.iter().copied());
            draw::sheet(sheet, width).text.lines.len() - 1
        };
        let room = if self.is_missed_deadline { ROOM_FOR_A_DEADLINE } else { ROOM };
        let max_lines = room.max_lines.max(lines(&mut sheet, &shown) + room.min_chosen_lines);
        let max_whole_lines = if all.len() <= FEW_STEPS { WHOLE_ROWS } else { max_lines };
        if all.len() <= max_whole_lines && lines(&mut sheet, &all) <= max_whole_lines.max(max_lines) {
            return self.drawing(&sheet, width, all.len());
        }
        let subject = super::subject::Subject {
            run: &run,
            earlier: &earlier,
            focus,
            nodes: self.nodes_named(&run),
            mentioned: sheet.mentioned.clone(),
            max_latency_us: sheet.max_latency_us,
        };
        let repeated = loops::find(&subject).filter(|_| self.is_missed_deadline);
        for (nth, steps) in
            choice::candidates(&subject, self.is_missed_deadline, repeated.as_ref()).into_iter().enumerate()
        {
            let is_the_round = repeated.as_ref().is_some_and(|repeated| repeated.round == steps);
            if is_the_round {
                sheet.repeated.clone_from(&repeated);
            }
            let more = subject.with_restarts(&shown | &steps.into_iter().collect());
            if nth == 0 || lines(&mut sheet, &more) <= max_lines {
                shown = more;
            } else if is_the_round {
                sheet.repeated = None;
            }
        }
        sheet.show(shown.iter().copied());
        self.drawing(&sheet, width, (&all | &shown).len())
    }

    /// All steps of the run, also those after the focus.
    pub fn whole(&self, width: usize) -> Text {
        let run = self.run();
        let mut sheet = self.sheet(&run);
        sheet.show(0..run.steps.len());
        draw::sheet(&sheet, width).text
    }

    /// The states of the nodes that the verdict speaks of, at the focus. That of the marked node comes last.
    pub fn states(&self, width: usize) -> Text {
        let run = self.run();
        let Some(focus) = self.focus else { return Text::default() };
        let mut nodes = self.nodes_named(&run);
        if nodes.is_empty() {
            // The verdict is about the whole cluster, so the node that has acted last stands for all.
            let earlier = &run.steps[..run.index_of(focus).unwrap_or(run.steps.len())];
            nodes.extend(earlier.iter().rfind(|step| step.runs_code).map(|step| step.lane));
        }
        states_of(&run, focus, &nodes, width)
    }

    /// A first boot gets a row if something comes of it, or if its node is named for missing a deadline.
    fn is_worth_a_row(&self, sheet: &Sheet, index: usize) -> bool {
        let step = &sheet.run.steps[index];
        let is_stuck = self.is_missed_deadline && sheet.named_lanes.contains(&step.lane);
        !matches!(step.cause, Cause::FirstBoot) || !step.events.is_empty() || is_stuck
    }

    fn run(&self) -> SteppedRun<'a> {
        SteppedRun::of(self.trace, self.focus.filter(|_| self.is_missed_deadline))
    }

    fn nodes_named(&self, run: &SteppedRun) -> Vec<Lane> {
        run.nodes_of(self.focus.iter().chain(self.because).copied(), self.nodes)
    }

    fn sheet<'r>(&self, run: &'r SteppedRun<'r>) -> Sheet<'r> {
        let max_latency_us = DELAY_FACTOR * loops::usual_latency_us(&run.steps).max(1_000);
        let mut sheet = Sheet::new(run, self.focus, Numbering::Times, max_latency_us);
        sheet.breach = self.breach;
        sheet.mentioned = self.because.iter().filter_map(|event| run.index_of(*event)).collect();
        sheet.needed = self.because.iter().chain(self.needed).copied().collect();
        sheet.named_lanes = self.nodes_named(run).into_iter().collect();
        sheet.shows_all_writes = self.shows_all_writes;
        sheet
    }

    /// Draws a sheet with some of this many steps.
    fn drawing(&self, sheet: &Sheet, width: usize, steps: usize) -> Drawing {
        let draw::Drawn { mut text, lanes } = draw::sheet(sheet, width);
        let lines = text.lines.len() - 1;
        let shown = Vec::from_iter(sheet.rows.iter().flatten().map(|index| &sheet.run.steps[*index]));
        if shown.len() < steps {
            let [shown, steps] = [shown.len(), steps].map(|count| thousands(count as u64));
            let notice = format!("{shown} of {steps} steps; the replay shows them all");
            let used: usize = text.lines[0].iter().map(|span| text_width(&span.text)).sum();
            match used + 2 + text_width(&notice) <= width {
                true => text.lines[0].push(Span { style: Style::Dim, text: format!("  {notice}") }),
                false => text.lines.insert(0, vec![Span { style: Style::Dim, text: notice }]),
            }
        }
        let sendings = shown.iter().filter_map(|step| Some(step.arrival()?.sending));
        let marked = self.focus.and_then(|focus| sheet.run.index_of(focus)).map(|index| &sheet.run.steps[index]);
        let lanes_of = |step: &crate::steps::Step| [step.lane].into_iter().chain(step.arrival().map(|it| it.from));
        Drawing {
            text,
            events: shown.iter().flat_map(|step| step.events.iter().copied()).chain(sendings).collect(),
            lanes,
            marked: marked.map(|step| lanes_of(step).filter(|lane| *lane != Lane::WORLD).collect()),
            prefers_idle_rows: false,
            claims: sheet.repeated.iter().flat_map(|repeated| repeated.claims.clone()).collect(),
            lines,
        }
    }
}

/// The last round of the loop that lasts until `focus`, in `width` columns. The text is empty if there is none, or if the
/// run was not [inspected](sim::inspect).
pub fn loops(trace: &Trace, focus: EventId, width: usize) -> Text {
    let steps = TimedSteps { is_missed_deadline: true, ..TimedSteps::of(trace, Some(focus)) };
    let run = steps.run();
    let Some(focus) = run.index_of(focus) else { return Text::default() };
    let earlier = Vec::from_iter(0..focus);
    let mut sheet = steps.sheet(&run);
    let subject = super::subject::Subject {
        run: &run,
        earlier: &earlier,
        focus,
        nodes: Vec::new(),
        mentioned: BTreeSet::new(),
        max_latency_us: sheet.max_latency_us,
    };
    let Some(repeated) = loops::find(&subject) else { return Text::default() };
    sheet.repeated = Some(repeated.clone());
    sheet.show(repeated.round);
    draw::sheet(&sheet, width).text
}
