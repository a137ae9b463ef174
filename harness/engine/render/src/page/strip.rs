//! The area that a line or a text covers in an SVG diagram, and the test for an overlap of two such areas.

/// The height of a band of the drawing. Strips are indexed by band.
const BAND: f64 = 64.0;

/// Half of the height of a line of text.
pub(super) const HALF_TEXT: f64 = 6.0;

/// An area of the drawing around a straight line: an arrow, or a text, level or slanted.
#[derive(Clone, Copy, Debug)]
pub(super) struct Strip {
    pub left: f64,
    pub right: f64,
    /// The height of the line at the left end.
    pub y: f64,
    pub slope: f64,
    /// How far the strip reaches above the line, and below.
    pub half: f64,
}

impl Strip {
    /// A line from one point to another.
    pub fn line(from: (i32, i32), to: (i32, i32)) -> Self {
        let ((left, y), (right, end_y)) = if from.0 <= to.0 { (from, to) } else { (to, from) };
        let slope = f64::from(end_y - y) / f64::from((right - left).max(1));
        Strip { left: left.into(), right: right.into(), y: y.into(), slope, half: 1.0 }
    }

    /// A level text that begins at `x`, with its middle at `y`.
    pub fn text(x: i32, y: i32, width: i32) -> Self {
        Strip { left: x.into(), right: (x + width).into(), y: y.into(), slope: 0.0, half: HALF_TEXT }
    }

    pub fn y_at(&self, x: f64) -> f64 {
        self.y + self.slope * (x - self.left)
    }

    pub fn overlaps(&self, other: &Strip) -> bool {
        // This is called a million times for a page, and the crate is not optimised. So it calls neither `min` nor `max`.
        let left = if self.left > other.left { self.left } else { other.left };
        let right = if self.right < other.right { self.right } else { other.right };
        if left >= right {
            return false;
        }
        let distance_at_left = self.y_at(left) - other.y_at(left);
        let distance_at_right = self.y_at(right) - other.y_at(right);
        let reach = self.half + other.half;
        (distance_at_left < reach || distance_at_right < reach)
            && (distance_at_left > -reach || distance_at_right > -reach)
    }

    /// The bands that it touches. What lies above the drawing counts as in the first.
    pub fn bands(&self) -> std::ops::Range<usize> {
        let top = self.y.min(self.y_at(self.right));
        let bottom = self.y.max(self.y_at(self.right));
        ((top - self.half) / BAND) as usize..((bottom + self.half) / BAND) as usize + 1
    }
}
