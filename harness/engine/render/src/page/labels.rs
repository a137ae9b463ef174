//! Places the labels of messages in an SVG diagram so that they overlap neither each other nor an arrow.
//!
//! Coordinates are pixels, and the small offsets are paddings. A [`Strip`] is the area that a text or a line covers.
//! The label of a decisive message is placed even if no area is free.
//!
//! The term *decisive* is defined in `page/mod.rs`.

use super::layout::{GUTTER, Layout, chars, px};
use super::route::Route;
use super::strip::{HALF_TEXT, Strip};
use crate::canvas::{truncate, wrap};

/// A label is rotated along its arrow up to this slope (54 degrees). A horizontal label touches the arrow with one end
/// only, and seems to float.
const MAX_LABEL_SLOPE: f64 = 1.4;
/// This many positions along an arrow are tried, on each side of it.
const TRIES: i32 = 10;
/// How far a label is from the end of its arrow, if it stands beside it.
const GAP: i32 = 10;
/// How many lines a label may have there.
const MAX_LINES: usize = 3;
/// The distance between these lines.
const LINE_HEIGHT: f64 = 2.0 * HALF_TEXT + 2.0;

/// How many pairs of areas are compared in one drawing. Entering an area in a band counts as several.
const MAX_COMPARISONS: usize = 6_000_000;
const COMPARISONS_PER_ENTRY: usize = 10;

/// A label that has found its place.
pub(super) struct Label {
    pub strip: Strip,
    /// Its text, which may have line breaks.
    pub words: String,
}

impl Label {
    /// The label's middle, and by how many degrees it is rotated around that point.
    pub fn place(&self) -> (f64, f64, f64) {
        let x = self.strip.left.midpoint(self.strip.right);
        (x, self.strip.y_at(x), self.strip.slope.atan().to_degrees())
    }

    /// Each line, and how far it is below the label's middle.
    pub fn lines(&self) -> impl Iterator<Item = (&str, f64)> {
        let middle = self.words.matches('\n').count() as f64 / 2.0;
        self.words.lines().zip((0..).map(move |nth| (f64::from(nth) - middle) * LINE_HEIGHT))
    }
}

/// The areas that are occupied. In a flood, thousands of arrows cross each other, and every place has to be compared with
/// all of them. So once the drawing is [crowded](MAX_COMPARISONS), no place counts as free.
#[derive(Default)]
pub(super) struct OccupiedAreas {
    /// For each band from the top, the strips that touch it.
    bands: Vec<Vec<Strip>>,
    comparisons: usize,
}

impl OccupiedAreas {
    /// Takes a place if it is free.
    pub fn take(&mut self, place: Strip) -> bool {
        let is_free = !self.is_crowded() && self.overlaps(place, 1) == 0;
        if is_free {
            self.mark(place);
        }
        is_free
    }

    /// Takes a place, free or not.
    pub fn mark(&mut self, place: Strip) {
        if self.is_crowded() {
            return;
        }
        let bands = place.bands();
        self.comparisons += bands.len() * COMPARISONS_PER_ENTRY;
        self.bands.resize_with(self.bands.len().max(bands.end), Vec::new);
        for band in &mut self.bands[bands] {
            band.push(place);
        }
    }

    fn is_crowded(&self) -> bool {
        self.comparisons > MAX_COMPARISONS
    }

    /// How often the place overlaps an occupied one in its bands, counted up to `max_overlaps`.
    fn overlaps(&mut self, place: Strip, max_overlaps: usize) -> usize {
        let mut overlaps = 0;
        for band in place.bands().take_while(|band| *band < self.bands.len()) {
            for other in &self.bands[band] {
                self.comparisons += 1;
                overlaps += usize::from(other.overlaps(&place));
                if overlaps == max_overlaps || self.is_crowded() {
                    return overlaps;
                }
            }
        }
        overlaps
    }

    /// Finds a free place beside an arrow, for as much of `text` as fits. A label that `is_decisive` may be as wide
    /// as the drawing, and gets the place with the least overlap.
    pub fn label(&mut self, route: &Route, text: &str, is_decisive: bool, layout: &Layout) -> Option<Label> {
        if self.is_crowded() && !is_decisive {
            return None;
        }
        // A message that goes far has room for more than the gap beside its sender.
        let room = (route.to.0 - route.from.0).abs().clamp(layout.pitch, layout.pitch * 5 / 2);
        let whole = truncate(text, chars(room - 20).max(6));
        let is_within_drawing =
            |strip: &Strip| strip.left >= f64::from(GUTTER) && strip.right <= f64::from(layout.width) && strip.y > 0.0;
        if is_decisive {
            let words = truncate(text, chars(layout.width - GUTTER));
            let strips = if words == whole {
                label_positions(route, px(&words))
            } else {
                level_positions(route, px(&words), layout)
            };
            let labels = strips.into_iter().map(|strip| Label { strip, words: words.clone() });
            let label = labels
                .chain(beside_the_ends(route, text, layout))
                .min_by_key(|Label { strip, .. }| (!is_within_drawing(strip), self.overlaps(*strip, usize::MAX)))?;
            self.mark(label.strip);
            return Some(label);
        }
        let length = whole.chars().count();
        let name: String = text.chars().take_while(|letter| letter.is_alphanumeric()).collect();
        let min_chars = (name.chars().count() + 2).max(4);
        // `Accept…` could be an `Accepted`.
        let shorter = |length: usize| match truncate(&whole, length) {
            words if words.strip_suffix('…') == Some(&name) => format!("{name} …"),
            words => words,
        };
        let mut lengths = vec![length, (length * 2 / 3).max(min_chars).min(length), min_chars.min(length)];
        lengths.dedup();
        lengths.into_iter().map(shorter).find_map(|words| {
            let strip = label_positions(route, px(&words))
                .into_iter()
                .filter(is_within_drawing)
                .find(|strip| self.take(*strip))?;
            Some(Label { strip, words })
        })
    }
}

/// The places that a text of this width may have beside an arrow, those near the sender first.
fn label_positions(route: &Route, width: i32) -> Vec<Strip> {
    let (x, y) = route.from;
    let (end_x, end_y) = route.to;
    if route.is_loop() {
        return vec![Strip::text(x + 26, y + 4, width), Strip::text(x - 8 - width, y + 4, width)];
    }
    let line = Strip::line(route.from, route.to);
    if line.slope.abs() > MAX_LABEL_SLOPE {
        let point = |index: i32| (x + (end_x - x) * index / (TRIES + 1), y + (end_y - y) * index / (TRIES + 1));
        let sides = |(x, y): (i32, i32)| [Strip::text(x + 7, y, width), Strip::text(x - 7 - width, y, width)];
        return (1..=TRIES).map(point).flat_map(sides).collect();
    }
    let stretch = line.slope.hypot(1.0);
    let across = f64::from(width) / stretch;
    let half = HALF_TEXT * stretch;
    let spare = (line.right - line.left - across - 24.0).max(0.0);
    let tries = ((spare / 12.0) as i32 + 1).min(TRIES);
    let sides = |(index, away): (i32, f64)| {
        let from_sender = 10.0 + spare * f64::from(index) / f64::from((tries - 1).max(1));
        let left = if end_x > x { line.left + from_sender } else { line.right - from_sender - across };
        [-away - 3.5, away + 2.5].map(|off| Strip {
            left,
            right: left + across,
            y: line.y_at(left) + off,
            half,
            ..line
        })
    };
    // Words that are longer than the line of a lost message have to pass its ✕.
    let past_the_cross = route.cross().map(|_| (0, half + 4.5));
    (0..tries).map(|index| (index, half)).chain(past_the_cross).flat_map(sides).collect()
}

/// The places of a text that is longer than its arrow: level, from just above its sending down to just below its arrival.
fn level_positions(route: &Route, width: i32, layout: &Layout) -> Vec<Strip> {
    let (x, y) = route.from;
    let (end_x, end_y) = route.to;
    let lefts = [x.min(end_x) + 8, x.max(end_x) - 8 - width].map(|left| left.min(layout.width - width).max(GUTTER));
    (y - 10..=end_y + 14).step_by(4).flat_map(|y| lefts.map(|left| Strip::text(left, y, width))).collect()
}

/// The whole text to the right of an arrow and to its left, wrapped to the room that is there. These places are for an
/// arrow among many others.
fn beside_the_ends(route: &Route, text: &str, layout: &Layout) -> impl Iterator<Item = Label> {
    let (left_x, left_y) = route.from.min(route.to);
    let (right_x, right_y) = route.from.max(route.to);
    let wrapped = |room: i32, y: i32, x_for_width: &dyn Fn(i32) -> i32| {
        let lines = Some(wrap(text, chars(room.max(0)), usize::MAX)).filter(|lines| lines.len() <= MAX_LINES)?;
        let width = lines.iter().map(|line| px(line)).max()?;
        let half = HALF_TEXT + (lines.len() - 1) as f64 * LINE_HEIGHT / 2.0;
        Some(Label { strip: Strip { half, ..Strip::text(x_for_width(width), y, width) }, words: lines.join("\n") })
    };
    let right = wrapped(layout.width - right_x - 2 * GAP, right_y, &|_| right_x + GAP);
    right.into_iter().chain(wrapped(left_x - GUTTER - 2 * GAP, left_y, &|width| left_x - GAP - width))
}

/// Where a level text of this width begins, between `left` and `right`, so that the fewest of these lines cross it.
pub(super) fn least_crossed_x(lines: &[Strip], (left, right): (i32, i32), y: i32, width: i32) -> i32 {
    let near: Vec<&Strip> = lines.iter().filter(|line| line.overlaps(&Strip::text(left, y, right - left))).collect();
    let crossings = |x: &i32| near.iter().filter(|line| line.overlaps(&Strip::text(*x, y, width))).count();
    (left..=right - width).step_by(10).min_by_key(crossings).unwrap_or(left)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_is_taken_once() {
        let mut occupied = OccupiedAreas::default();
        assert!(occupied.take(Strip::text(0, 6, 10)));
        assert!(!occupied.take(Strip::text(9, 17, 10)));
        assert!(occupied.take(Strip::text(10, 6, 10)), "touching is no overlap");
        assert!(occupied.take(Strip::text(0, 57, 10)));
        assert!(!occupied.take(Strip::text(0, 68, 10)), "also where a band of the paper ends in between");
    }

    #[test]
    fn a_slanted_line_takes_what_it_crosses_and_not_the_box_around_it() {
        let mut occupied = OccupiedAreas::default();
        occupied.mark(Strip::line((400, 200), (0, 0)));
        assert!(!occupied.take(Strip::text(150, 100, 100)));
        assert!(occupied.take(Strip::text(250, 100, 100)));
    }
}
