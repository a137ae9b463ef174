//! Draws the space-time diagram of a failure as SVG: lifelines, messages, notes, and network faults (events of the
//! world).
//!
//! The [`Story`] has the content of the whole page.
//!
//! Every event is a group of its own with a title, which is shown on hover. It has the whole text, even where the
//! drawing has room for a part of it only.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use sim::trace::Event;
use sim::{EventId, Kind, Lane, Life, Tone};

use super::Story;
use super::arrows::{Arrow, arrows};
use super::html::escape;
use super::labels::{OccupiedAreas, least_crossed_x};
use super::layout::{GUTTER, LINE, Layout, ShownEvent, chars, px};
use super::route::{End, Route};
use super::strip::Strip;
use crate::canvas::{clipped, truncate};
use crate::explain::ms_of_us;
use crate::export::{Outage, one_line, outages};
use crate::run::{IndexedTrace, MAX_TEXT_BYTES};

/// The maximum length of a text in a title.
const MAX_TITLE_CHARS: usize = 240;

/// The names of the lanes, then the run.
pub(super) fn svg(run: &IndexedTrace, layout: &Layout, shown: &[ShownEvent], story: &Story, id: &str) -> String {
    let mut drawing = Drawing {
        run,
        layout,
        focus: story.focus,
        id,
        occupied: OccupiedAreas::default(),
        lines: Vec::new(),
        out: String::new(),
    };
    let width = layout.width;
    let height = layout.height;
    let names = names(run, layout);
    let slider_stops = slider_stops(layout, shown);
    let _ = write!(
        drawing.out,
        "<svg class=\"names\" width=\"{width}\" height=\"34\">{names}</svg>\n<svg width=\"{width}\" height=\"{height}\" \
         role=\"img\" aria-label=\"space-time diagram\" data-places=\"{slider_stops}\">\n"
    );
    drawing.earlier_bands(story.because);
    drawing.background(shown);
    for one in shown {
        drawing.reserve_text_area(one);
    }
    let key_events: Vec<EventId> = story.focus.iter().chain(story.because).copied().collect();
    let arrows = arrows(run, layout, shown, &key_events, &mut drawing.occupied);
    drawing.lines = arrows.values().flatten().map(|arrow| arrow.route.strip()).collect();
    for one in shown {
        drawing.event(one, arrows.get(&one.id).map_or(&[], Vec::as_slice));
    }
    let _ = writeln!(drawing.out, "<g class=\"cursor\"><path d=\"M-{width} 0h9999\"/><circle r=\"8\"/></g></svg>");
    drawing.out
}

/// The position of each event, for the slider: its number, then x and y.
fn slider_stops(layout: &Layout, shown: &[ShownEvent]) -> String {
    let stop = |one: &ShownEvent| {
        let x = if one.event.lane == Lane::WORLD { GUTTER } else { layout.x(one.event.lane) };
        format!("{} {x} {}", one.id.0, layout.y[&one.id])
    };
    shown.iter().map(stop).collect::<Vec<_>>().join(",")
}

fn names(run: &IndexedTrace, layout: &Layout) -> String {
    let mut out = format!("<text class=\"t\" x=\"{}\" y=\"22\">ms</text>", GUTTER - 12);
    for (lane, x) in &layout.lanes {
        let name = run.name(*lane);
        let short = escape(&truncate(&one_line(name), chars(layout.pitch - 8)));
        let _ = write!(out, "<text class=\"n\" x=\"{}\" y=\"22\">{short}<title>{}</title></text>", x - 6, escape(name));
    }
    out
}

struct Drawing<'a> {
    run: &'a IndexedTrace<'a>,
    layout: &'a Layout,
    focus: Option<EventId>,
    /// Distinguishes the views of a page.
    id: &'a str,
    occupied: OccupiedAreas,
    /// The lines of all messages.
    lines: Vec<Strip>,
    out: String,
}

impl Drawing<'_> {
    /// Marks the rows of the earlier events that are needed to understand the focus.
    fn earlier_bands(&mut self, because: &[EventId]) {
        for y in because.iter().filter_map(|event| self.layout.y.get(event)) {
            let _ =
                writeln!(self.out, "<rect class=\"earlier\" x=\"0\" y=\"{}\" width=\"100%\" height=\"22\"/>", y - 11);
        }
    }

    /// The background of the events: times, lifelines, and the gaps in them.
    fn background(&mut self, shown: &[ShownEvent]) {
        if let Some(y) = self.focus.and_then(|focus| self.layout.y.get(&focus)) {
            let _ = writeln!(
                self.out,
                "<rect class=\"band\" id=\"{}\" x=\"0\" y=\"{}\" width=\"100%\" height=\"22\"/>",
                self.id,
                y - 11
            );
        }
        for (y, time) in &self.layout.times {
            let _ = writeln!(
                self.out,
                "<path class=\"tick\" d=\"M{} {y}h6\"/><text class=\"t\" x=\"{}\" y=\"{}\">{time}</text>",
                GUTTER - 8,
                GUTTER - 12,
                y + 4
            );
        }
        let shown: BTreeSet<EventId> = shown.iter().map(|one| one.id).collect();
        let spans = outages(self.run.trace);
        for (lane, x) in self.layout.lanes.clone() {
            self.lifeline(lane, x, spans.iter().filter(|span| span.lane == lane), &shown);
        }
        let left = self.layout.lanes.first().map_or(GUTTER, |(_, x)| *x);
        for gap in &self.layout.gaps {
            let y = (gap.top + gap.bottom) / 2 + 4;
            let _ = writeln!(
                self.out,
                "<text class=\"silence m\" x=\"{}\" y=\"{y}\">{}</text>",
                left + 10,
                escape(&gap.label)
            );
            self.occupied.mark(Strip::text(left + 10, y - 4, px(&gap.label)));
        }
    }

    fn lifeline<'s>(&mut self, lane: Lane, x: i32, spans: impl Iterator<Item = &'s Outage>, shown: &BTreeSet<EventId>) {
        let top = 0;
        let bottom = self.layout.height;
        let mut from = top;
        let name = self.run.name(lane);
        for span in spans {
            // Where the event itself is not shown, what it began or ended is drawn to where it would be.
            let at = |id: Option<EventId>, otherwise| id.map_or(otherwise, |id| self.y_of(id, shown));
            let begins = at(span.from, top);
            let ends = at(span.to, bottom);
            if ends <= begins {
                continue;
            }
            self.lifeline_segment(x, from, begins);
            let (class, word) = if span.state == Life::Down { ("down", "down") } else { ("paused", "paused") };
            let half = if span.state == Life::Down { 6 } else { 3 };
            let _ = writeln!(
                self.out,
                "<rect class=\"{class}\" x=\"{}\" y=\"{begins}\" width=\"{}\" height=\"{}\"><title>{} is {word}</title></rect>",
                x - half,
                2 * half,
                ends - begins,
                escape(name)
            );
            from = ends;
        }
        self.lifeline_segment(x, from, bottom);
    }

    /// A lifeline from one height to another, dotted where time was cut short.
    fn lifeline_segment(&mut self, x: i32, from: i32, to: i32) {
        let mut y = from;
        let gaps = self.layout.gaps.iter().filter(|gap| gap.bottom > from && gap.top < to);
        let mut path = String::new();
        let mut dotted = String::new();
        for gap in gaps {
            let top = gap.top.max(y);
            let bottom = gap.bottom.min(to);
            let _ = write!(path, "M{x} {y}V{top}");
            let _ = write!(dotted, "M{x} {top}V{bottom}");
            y = bottom;
        }
        if y < to {
            let _ = write!(path, "M{x} {y}V{to}");
        }
        if !path.is_empty() {
            let _ = writeln!(self.out, "<path class=\"rail\" d=\"{path}\"/>");
        }
        if !dotted.is_empty() {
            let _ = writeln!(self.out, "<path class=\"gap\" d=\"{dotted}\"/>");
        }
    }

    /// The height of an event, shown or not.
    fn y_of(&self, id: EventId, shown: &BTreeSet<EventId>) -> i32 {
        if let Some(y) = self.layout.y.get(&id) {
            return *y;
        }
        let before = shown.range(..id).next_back().map(|id| self.layout.y[id]);
        before.unwrap_or(0)
    }

    /// Texts at a lane come before labels, which can move.
    fn reserve_text_area(&mut self, one: &ShownEvent) {
        let y = self.layout.y[&one.id];
        match &one.event.kind {
            Kind::Note { text, .. } | Kind::Life { text, .. } => {
                let x = self.layout.x(one.event.lane) + 10;
                for (line, text) in (0..).zip(self.layout.lines(text)) {
                    self.occupied.mark(Strip::text(x, y + line * LINE, px(&text)));
                }
            }
            Kind::World { .. } => self.occupied.mark(Strip::text(0, y, self.layout.width)),
            _ => {}
        }
    }

    fn event(&mut self, one: &ShownEvent, arrows: &[Arrow]) {
        let y = self.layout.y[&one.id];
        match &one.event.kind {
            Kind::Send { .. } => arrows.iter().for_each(|arrow| self.message(one, arrow)),
            // Drawn with its sending, unless that is not there.
            Kind::Receive { message } | Kind::Lost { message, .. } => {
                if let Some(sending) = self.run.sending(*message)
                    && !self.layout.y.contains_key(&sending.id)
                {
                    self.end_without_sending(one, y, sending.label);
                } else if self.run.sending(*message).is_none() {
                    self.mark(one, y, "a message that nobody sent", Tone::Plain);
                }
            }
            Kind::Note { text, tone } => self.mark(one, y, text, *tone),
            Kind::Life { state, text } => {
                self.mark(one, y, text, if *state == Life::Up { Tone::Plain } else { Tone::Fault })
            }
            Kind::World { text, tone } => self.world(one, y, text, *tone),
        }
    }

    fn open_group(&mut self, one: &ShownEvent, also: &[EventId], tone: Tone, title: &str) {
        let is_focus = self.focus.is_some_and(|focus| focus == one.id || also.contains(&focus));
        let classes = [
            (is_focus, "focus"),
            (!one.in_past && self.focus.is_some(), "rest"),
            (tone == Tone::Good, "good"),
            (tone == Tone::Fault, "fault"),
            (tone == Tone::Bad, "bad"),
        ];
        let classes: Vec<&str> = classes.iter().filter(|(applies, _)| *applies).map(|(_, class)| *class).collect();
        let class = if classes.is_empty() { String::new() } else { format!(" class=\"{}\"", classes.join(" ")) };
        let _ = write!(self.out, "<g{class}><title>{}</title>", escape(&truncate(title, MAX_TITLE_CHARS)));
    }

    fn title(&self, one: &ShownEvent) -> String {
        let who =
            if one.event.lane == Lane::WORLD { String::new() } else { format!("{}: ", self.run.name(one.event.lane)) };
        format!("{} ms  {who}{}", ms_of_us(one.event.at_us), self.run.describe(one.event))
    }

    /// Something at a lane: a dot, a cross, a triangle or a bar, and words.
    fn mark(&mut self, one: &ShownEvent, y: i32, text: &str, tone: Tone) {
        let x = self.layout.x(one.event.lane);
        self.open_group(one, &[], tone, &self.title(one));
        let _ = match one.event.kind {
            Kind::Life { state: Life::Down, .. } => {
                write!(self.out, "<path class=\"x\" d=\"M{} {}l12 12m0-12l-12 12\"/>", x - 6, y - 6)
            }
            Kind::Life { state: Life::Paused, .. } => write!(self.out, "<path class=\"x\" d=\"M{} {y}h14\"/>", x - 7),
            Kind::Life { state: Life::Up, .. } => {
                write!(self.out, "<path class=\"o\" d=\"M{} {}l6-11l6 11z\"/>", x - 6, y + 5)
            }
            _ => write!(
                self.out,
                "<circle class=\"o\" cx=\"{x}\" cy=\"{y}\" r=\"{}\"/>",
                if self.focus == Some(one.id) { 6 } else { 4 }
            ),
        };
        for (line, text) in (0..).zip(self.layout.lines(text)) {
            let _ = write!(self.out, "<text x=\"{}\" y=\"{}\">{}</text>", x + 10, y + 4 + line * LINE, escape(&text));
        }
        self.out.push_str("</g>\n");
    }

    fn world(&mut self, one: &ShownEvent, y: i32, text: &str, tone: Tone) {
        self.open_group(one, &[], tone, &self.title(one));
        let left = GUTTER;
        let right = self.layout.width - 12;
        let words = truncate(&one_line(&clipped(text, MAX_TEXT_BYTES)), chars(right - left - 40));
        let x = least_crossed_x(&self.lines, (left + 36, right), y, px(&words));
        let before = x - 6;
        let after = x + px(&words) + 6;
        let _ = writeln!(
            self.out,
            "<path class=\"w\" d=\"M{left} {y}H{before}\"/><line class=\"w\" x1=\"{after}\" y1=\"{y}\" x2=\"100%\" y2=\"{y}\"/>\
             <text x=\"{x}\" y=\"{}\">{}</text></g>",
            y + 4,
            escape(&words)
        );
    }

    /// A message, up to one of its ends.
    fn message(&mut self, one: &ShownEvent, arrow: &Arrow) {
        let end = arrow.route.end.event();
        let then = match end.map(|id| &self.run.trace.events[id.0 as usize]) {
            Some(Event { at_us, kind: Kind::Lost { why, .. }, .. }) => {
                format!("never arrives: {why} ({} ms)", ms_of_us(*at_us))
            }
            Some(event) => format!("arrives at {} ms", ms_of_us(event.at_us)),
            None => "still in flight when the run ends".to_owned(),
        };
        let tone = if matches!(arrow.route.end, End::Lost(_)) { Tone::Fault } else { Tone::Plain };
        self.open_group(one, end.as_slice(), tone, &format!("{}; {then}", self.title(one)));
        self.draw_route(&arrow.route);
        if let Some(label) = &arrow.label {
            let (x, y, degrees) = label.place();
            let class = if arrow.is_decisive { "c decisive" } else { "c" };
            for (line, below) in label.lines() {
                let y = y + below;
                let line = escape(line);
                let place = format!("translate({x:.0} {y:.1})rotate({degrees:.1})");
                let _ = write!(self.out, "<text class=\"{class}\" y=\"4\" transform=\"{place}\">{line}</text>");
            }
        }
        self.out.push_str("</g>\n");
    }

    fn draw_route(&mut self, route: &Route) {
        let (x, y) = route.from;
        let (end_x, end_y) = route.to;
        if route.is_loop() {
            let _ = write!(self.out, "<path class=\"a\" d=\"M{x} {y}c26 0 26 {h} 4 {h}\"/>", h = (end_y - y).max(8));
            arrow_head(&mut self.out, (x + 26, end_y), (x + 3, end_y.max(y + 8)));
        } else {
            let class = match route.end {
                End::Arrived(_) => "a",
                End::Lost(_) => "l",
                End::Never => "u",
            };
            let _ = write!(self.out, "<path class=\"{class}\" d=\"M{x} {y}L{end_x} {end_y}\"/>");
            match route.end {
                End::Arrived(_) if route.is_whole => arrow_head(&mut self.out, (x, y), (end_x, end_y)),
                End::Lost(_) => {
                    let _ = write!(self.out, "<path class=\"x\" d=\"M{} {}l8 8m0-8l-8 8\"/>", end_x - 4, end_y - 4);
                }
                _ => {}
            }
        }
    }

    /// The end of a message whose sending is not shown.
    fn end_without_sending(&mut self, one: &ShownEvent, y: i32, label: &str) {
        let x = self.layout.x(one.event.lane);
        self.open_group(one, &[], Tone::Plain, &self.title(one));
        if matches!(one.event.kind, Kind::Receive { .. }) {
            let _ = write!(self.out, "<path class=\"u\" d=\"M{} {}L{x} {y}\"/>", x + 40, y - 10);
            arrow_head(&mut self.out, (x + 40, y - 10), (x, y));
            let label = truncate(&one_line(&clipped(label, MAX_TEXT_BYTES)), chars(self.layout.pitch - 52).max(4));
            if self.occupied.take(Strip::text(x + 44, y - 10, px(&label))) {
                let _ = write!(self.out, "<text x=\"{}\" y=\"{}\">{}</text>", x + 44, y - 6, escape(&label));
            }
        }
        self.out.push_str("</g>\n");
    }
}

/// The head of an arrow from one point to another.
fn arrow_head(out: &mut String, (x, y): (i32, i32), (end_x, end_y): (i32, i32)) {
    let dx = f64::from(end_x - x);
    let dy = f64::from(end_y - y);
    let length = dx.hypot(dy).max(1.0);
    let ux = dx / length;
    let uy = dy / length;
    let corner = |along: f64, across: f64| {
        let x = f64::from(end_x) - along * ux - across * uy;
        let y = f64::from(end_y) - along * uy + across * ux;
        format!("{x:.1} {y:.1}")
    };
    let _ =
        write!(out, "<path class=\"h\" d=\"M{}L{}L{}z\"/>", corner(1.0, 0.0), corner(10.0, 4.0), corner(10.0, -4.0));
}
