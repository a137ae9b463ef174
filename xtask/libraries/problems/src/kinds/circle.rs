//! Positions on a circle in a drawing of 300 by 300 pixels, clockwise from the top.

use crate::figure::{Figure, Fill, Point};
use crate::problem::Block;

pub(super) const POSITIONS: usize = 64;

/// 1000 times the sine of each position in a quarter of the ring. The result of `sin` may depend on the platform.
const SINES: [i32; 17] = [0, 98, 195, 290, 383, 471, 556, 634, 707, 773, 831, 882, 924, 957, 981, 995, 1000];

pub(super) fn point(position: usize, radius: i32) -> Point {
    let sine = |at: usize| SINES[16 - (at % 32).abs_diff(16)] * if at % POSITIONS < 32 { 1 } else { -1 };
    (150 + radius * sine(position) / 1000, 150 - radius * sine(position + 16) / 1000)
}

/// A directed graph whose vertices stand on the circle, in the order of their labels.
pub(super) fn graph(description: String, labels: &[String], edges: impl IntoIterator<Item = (usize, usize)>) -> Block {
    const RADIUS: i32 = 17;
    let centre = |at: usize| point(at * POSITIONS / labels.len(), 128);
    let mut figure = Figure::new(300, 300, description);
    for (at, label) in labels.iter().enumerate() {
        figure.circle(centre(at), RADIUS, Fill::Empty);
        figure.label(centre(at), label);
    }
    edges.into_iter().for_each(|(from, to)| figure.link(centre(from), centre(to), RADIUS));
    Block::Figure(figure)
}
