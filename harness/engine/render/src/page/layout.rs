//! Computes the position of every event in the SVG diagram of a failure, in pixels.
//!
//! Time runs downwards, in proportion where that can be read: a usual step of this run is a row high, a longer one
//! more, and a silence is cut short with its length written into the gap. Events of one lane at one instant are
//! stacked, and an arrival is always below its sending, so no arrow points upwards.

use std::collections::BTreeMap;

use sim::trace::Event;
use sim::{EventId, Kind, Lane};

use crate::canvas::{clipped, wrap};
use crate::explain::{ms_of_us, plural};
use crate::export::one_line;
use crate::run::{IndexedTrace, MAX_TEXT_BYTES};

/// The room for the times at the left.
pub(super) const GUTTER: i32 = 84;
/// The space between the gutter and the first lane.
const MARGIN: i32 = 26;
/// The width of a character of the drawing's font, in tenths of a pixel.
const CHAR: i32 = 73;
/// The height of a line of text.
pub(super) const LINE: i32 = 15;
/// The height of a usual step of time.
const TYPICAL_STEP_PX: i64 = 22;
/// The minimum and maximum height of a step.
const MIN_STEP_PX: i64 = 9;
const MAX_STEP_PX: i64 = 66;
/// The lanes share this width, unless that makes the distance between them too small or too large.
const ALL_LANES_PX: i32 = 1060;
const MIN_PITCH_PX: i32 = 104;
const MAX_PITCH_PX: i32 = 430;
/// The distance of two times in the gutter.
const MIN_TIME_DISTANCE_PX: i32 = 14;
/// The maximum number of lines of a text at a lane.
const MAX_TEXT_LINES: usize = 4;

/// With no more lanes than this, messages that leave at one instant are a line apart.
const FEW_LANES: usize = 8;

/// An event and whether it belongs to what led to the focus.
#[derive(Clone, Copy)]
pub(super) struct ShownEvent<'a> {
    pub id: EventId,
    pub event: &'a Event,
    pub in_past: bool,
    /// How many events between the one before it and this one are not shown.
    pub skipped: usize,
}

/// A stretch of time that takes less room than it lasted.
pub(super) struct Gap {
    pub top: i32,
    pub bottom: i32,
    pub label: String,
}

/// The positions of everything that is shown.
pub(super) struct Layout {
    pub width: i32,
    pub height: i32,
    /// The distance between two lanes.
    pub pitch: i32,
    /// The lanes with their x positions, from left to right.
    pub lanes: Vec<(Lane, i32)>,
    /// The y position of each event.
    pub y: BTreeMap<EventId, i32>,
    /// Times in the gutter.
    pub times: Vec<(i32, String)>,
    pub gaps: Vec<Gap>,
}

/// How many characters fit into `px` pixels.
pub(super) fn chars(px: i32) -> usize {
    usize::try_from(px * 10 / CHAR).unwrap_or(0)
}

/// How wide a text is.
pub(super) fn px(text: &str) -> i32 {
    i32::try_from(text.chars().count()).unwrap_or(i32::MAX / CHAR) * CHAR / 10
}

impl Layout {
    pub fn of(run: &IndexedTrace, lanes: &[Lane], shown: &[ShownEvent]) -> Self {
        let count = i32::try_from(lanes.len()).expect("a run has few lanes").max(1);
        let pitch = (ALL_LANES_PX / count).clamp(MIN_PITCH_PX, MAX_PITCH_PX);
        let lanes = (0..).zip(lanes).map(|(index, lane)| (*lane, GUTTER + MARGIN + index * pitch)).collect();
        let width = GUTTER + MARGIN + count * pitch;
        let mut layout =
            Layout { width, height: 0, pitch, lanes, y: BTreeMap::new(), times: Vec::new(), gaps: Vec::new() };
        layout.assign_heights(run, shown);
        layout
    }

    /// The column of a lane that is shown.
    pub fn x(&self, lane: Lane) -> i32 {
        let index = self.lanes.binary_search_by_key(&lane, |(lane, _)| *lane).expect("all lanes in use are shown");
        self.lanes[index].1
    }

    /// The lines of a text at a lane.
    pub fn lines(&self, text: &str) -> Vec<String> {
        wrap(&one_line(&clipped(text, MAX_TEXT_BYTES)), chars(self.pitch - 18).max(8), MAX_TEXT_LINES)
    }

    fn assign_heights(&mut self, run: &IndexedTrace, shown: &[ShownEvent]) {
        let typical_us = typical_step_us(shown);
        let mut cursor = VerticalCursor { y: 12, free: BTreeMap::new(), sent: BTreeMap::new() };
        let begin = if shown.first().is_some_and(|first| first.skipped > 0) { run.trace.events.first() } else { None };
        let mut before_us = begin.map(|event| event.at_us);
        let mut rest = shown;
        while let [first, ..] = rest {
            let at_us = first.event.at_us;
            let together = rest.iter().take_while(|other| other.event.at_us == at_us).count();
            let top = cursor.y;
            cursor.y += self.step(top, at_us.saturating_sub(before_us.unwrap_or(at_us)), typical_us, first.skipped);
            let begin = cursor.y;
            for one in &rest[..together] {
                let y = cursor.place(self, run, one, begin);
                self.y.insert(one.id, y);
                cursor.y = cursor.y.max(y);
            }
            if self.times.last().is_none_or(|(last, _)| begin - last >= MIN_TIME_DISTANCE_PX) {
                self.times.push((begin, ms_of_us(at_us)));
            }
            before_us = Some(at_us);
            rest = &rest[together..];
        }
        let lowest = cursor.free.values().copied().max().unwrap_or(0);
        self.height = lowest.max(cursor.y) + 26;
    }

    /// How far down the next instant is.
    fn step(&mut self, top: i32, silent_us: u64, typical_us: u64, skipped: usize) -> i32 {
        let natural = i64::try_from(silent_us).unwrap_or(i64::MAX).saturating_mul(TYPICAL_STEP_PX)
            / i64::try_from(typical_us).unwrap_or(i64::MAX);
        let step = i32::try_from(natural.clamp(MIN_STEP_PX, MAX_STEP_PX)).expect("the bounds are small");
        if natural <= MAX_STEP_PX && skipped == 0 {
            return if silent_us == 0 { 0 } else { step };
        }
        let length = format!("{} ms", ms_of_us(silent_us));
        let label =
            if skipped == 0 { length } else { format!("{} not shown here, {length}", plural(skipped as u64, "event")) };
        self.gaps.push(Gap { top: top + 10, bottom: top + 44, label });
        54
    }
}

/// The 75th percentile of the times between one instant and the next.
fn typical_step_us(shown: &[ShownEvent]) -> u64 {
    let steps = shown.windows(2).map(|pair| pair[1].event.at_us.saturating_sub(pair[0].event.at_us));
    let mut steps: Vec<u64> = steps.filter(|step| *step > 0).collect();
    steps.sort_unstable();
    steps.get(steps.len().saturating_sub(1) * 3 / 4).copied().unwrap_or(1)
}

/// The space that is taken so far, going down the page.
struct VerticalCursor {
    y: i32,
    /// For each lane, the y position below which it is free.
    free: BTreeMap<Lane, i32>,
    /// Where the messages in flight were sent.
    sent: BTreeMap<sim::MessageId, i32>,
}

impl VerticalCursor {
    /// The y position of an event whose instant starts at `begin`. The room that the event needs below it is reserved.
    fn place(&mut self, layout: &Layout, run: &IndexedTrace, one: &ShownEvent, begin: i32) -> i32 {
        let free = |cursor: &VerticalCursor, lane| cursor.free.get(&lane).copied().unwrap_or(0);
        let y = begin.max(free(self, one.event.lane));
        match &one.event.kind {
            Kind::World { .. } => {
                let y = self.free.values().copied().max().unwrap_or(0).max(self.y).max(y) + 6;
                for (lane, _) in &layout.lanes {
                    self.free.insert(*lane, y + LINE);
                }
                self.free.insert(Lane::WORLD, y + LINE);
                y
            }
            Kind::Note { text, .. } | Kind::Life { text, .. } => {
                let lines = i32::try_from(layout.lines(text).len()).expect("few lines");
                self.free.insert(one.event.lane, y + lines.max(1) * LINE + 5);
                y
            }
            Kind::Send { message, .. } => {
                self.sent.insert(*message, y);
                // Room for a label between two arrows, unless there are so many that a broadcast would fill the screen.
                self.free.insert(one.event.lane, y + if layout.lanes.len() <= FEW_LANES { LINE + 2 } else { 2 });
                y
            }
            Kind::Receive { message } | Kind::Lost { message, .. } => {
                let sent = self.sent.get(message).copied();
                let y = y.max(sent.map_or(y, |sent| sent + 12));
                let is_loss = matches!(one.event.kind, Kind::Lost { .. });
                // A loss is drawn on its way, not at the lane to which it is reported.
                if !is_loss && let Some(sending) = run.sending(*message) {
                    // Text is at the right, where some arrows come from.
                    let room = if sending.from > one.event.lane { 12 } else { 4 };
                    self.free.insert(one.event.lane, y + room);
                }
                y
            }
        }
    }
}
