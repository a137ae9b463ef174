//! A run of three nodes and its space-time diagram, for the problems on timestamps and cuts.

use check::causality::{Event, HappensBefore};
use sim::Random;

use super::parts::{list, node, shuffled, which};
use crate::figure::{Figure, Fill, Stroke};
use crate::instance::draw_until;
use crate::problem::Block;

pub(super) const EVENTS: usize = 12;
pub(super) const LEGEND: &str = "In the diagram, time runs from left to right. Each circle is an event, and each \
    arrow is a message.";

/// A number of events for each node: a vector timestamp, or a cut.
pub(super) type Counts = [usize; 3];

/// Events are identified by their positions from left to right.
pub(super) struct Run {
    /// The node of each event.
    pub places: Vec<usize>,
    /// The sending and the receipt of each message.
    pub messages: Vec<(usize, usize)>,
    pub order: HappensBefore,
}

pub(super) fn name(event: usize) -> String {
    // The letter l is left out, because it looks like the number 1.
    char::from(b"abcdefghijkm"[event]).to_string()
}

impl Run {
    pub fn new(places: Vec<usize>, messages: Vec<(usize, usize)>) -> Self {
        let mut events: Vec<_> = places.iter().copied().map(Event::local).collect();
        for &(from, to) in &messages {
            events[from] = Event::send(places[from], from);
            events[to] = Event::receive(places[to], from);
        }
        Run { order: HappensBefore::of(&events), places, messages }
    }

    /// Messages are short and go between neighbouring lines, so that no arrow touches a third event.
    pub fn draw(random: &mut Random) -> Self {
        draw_until(random, |random| {
            let places = shuffled(random, [0_usize, 0, 0, 0, 1, 1, 1, 1, 1, 2, 2, 2]);
            let mut free = shuffled(random, 0..EVENTS);
            let mut messages = Vec::new();
            while let Some(one) = free.pop() {
                if let Some(at) =
                    free.iter().position(|&other| one.abs_diff(other) <= 4 && places[one].abs_diff(places[other]) == 1)
                {
                    let other = free.remove(at);
                    messages.push((one.min(other), one.max(other)));
                }
            }
            messages.sort_unstable();
            (messages.len() == 5).then(|| Run::new(places, messages))
        })
    }

    pub fn events_of(&self, place: usize) -> Vec<usize> {
        which(self.places.len(), |event| self.places[event] == place)
    }

    /// The position of an event on its node, from 1.
    pub fn rank(&self, event: usize) -> usize {
        self.places[..=event].iter().filter(|place| **place == self.places[event]).count()
    }

    /// Whether a path with at most one message leads from one event to the other.
    pub fn reaches_directly(&self, one: usize, other: usize) -> bool {
        let leads = |from: usize, to: usize| from <= to && self.places[from] == self.places[to];
        leads(one, other) || self.messages.iter().any(|&(from, to)| leads(one, from) && leads(to, other))
    }

    /// How many events of each node pass the test.
    pub fn count(&self, test: impl Fn(usize) -> bool) -> Counts {
        let mut counts = [0; 3];
        for (event, place) in self.places.iter().enumerate() {
            counts[*place] += usize::from(test(event));
        }
        counts
    }

    pub fn figure(&self) -> Block {
        const RADIUS: i32 = 11;
        let y = |place: usize| 20 + 85 * place as i32;
        let centre = |event: usize| (65 + 48 * event as i32, y(self.places[event]));
        let lines = [0, 1, 2].map(|place| {
            format!("{} has the events {}.", node(place), list(self.events_of(place).into_iter().map(name)))
        });
        let arrows = list(self.messages.iter().map(|&(from, to)| format!("from {} to {}", name(from), name(to))));
        let mut figure = Figure::new(630, 210, format!("{} Messages go {arrows}.", lines.join(" ")));
        for place in 0..3 {
            figure.label((14, y(place)), node(place));
            let mut start = (32, y(place));
            for event in self.events_of(place) {
                let (x, y) = centre(event);
                figure.line(&[start, (x - RADIUS, y)], Stroke::Faint);
                figure.circle((x, y), RADIUS, Fill::Empty);
                figure.label((x, y), name(event));
                start = (x + RADIUS, y);
            }
            figure.line(&[start, (625, y(place))], Stroke::Faint);
        }
        self.messages.iter().for_each(|&(from, to)| figure.link(centre(from), centre(to), RADIUS));
        Block::Figure(figure)
    }
}
