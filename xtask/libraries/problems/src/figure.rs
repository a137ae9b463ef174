//! Drawings, as SVG. They use only the colour of the text, so they suit a black-and-white printer and every theme.

use maud::{Markup, html};

/// A position in pixels, from the top left corner. Whole numbers keep a drawing the same on every machine.
pub type Point = (i32, i32);

/// How a line is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stroke {
    /// An ordinary line.
    Solid,
    /// A dashed line, such as a cut.
    Dashed,
    /// A pale line, such as that of a grid.
    Faint,
}

/// How a rectangle or a circle is filled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fill {
    /// Only the outline is drawn.
    Empty,
    /// A light grey, on which text can be read.
    Shaded,
    /// The colour of the text.
    Solid,
}

/// A drawing. Text in it is 14 pixels high, and a page has room for a width of 640 pixels.
#[derive(Clone, Debug, PartialEq)]
pub struct Figure {
    size: Point,
    description: String,
    shapes: Vec<Shape>,
}

#[derive(Clone, Debug, PartialEq)]
enum Shape {
    Path(Vec<Point>, Stroke),
    Arrowhead([Point; 3]),
    Rectangle { corner: Point, size: Point, fill: Fill },
    Circle { centre: Point, radius: i32, fill: Fill },
    Label(Point, String),
}

impl Figure {
    /// An empty drawing. The description must let a reader who can't see the drawing solve the problem.
    pub fn new(width: i32, height: i32, description: impl Into<String>) -> Self {
        Figure { size: (width, height), description: description.into(), shapes: Vec::new() }
    }

    /// Draws straight lines through the points.
    pub fn line(&mut self, points: &[Point], stroke: Stroke) {
        self.shapes.push(Shape::Path(points.to_vec(), stroke));
    }

    /// Draws an arrow whose tip stops `gap` pixels before `to`, which leaves room for a dot there.
    pub fn arrow(&mut self, from: Point, to: Point, gap: i32) {
        const HEAD_LENGTH: i32 = 11;
        const HEAD_HALF_WIDTH: i32 = 4;
        let dx = to.0 - from.0;
        let dy = to.1 - from.1;
        let length = f64::from(dx * dx + dy * dy).sqrt().max(1.0);
        let scaled = |value: i32| (f64::from(value) / length).round() as i32;
        let point = |back, aside| (to.0 - scaled(dx * back + dy * aside), to.1 - scaled(dy * back - dx * aside));
        let base = gap + HEAD_LENGTH;
        self.line(&[from, point(base - 1, 0)], Stroke::Solid);
        self.shapes.push(Shape::Arrowhead([
            point(gap, 0),
            point(base, HEAD_HALF_WIDTH),
            point(base, -HEAD_HALF_WIDTH),
        ]));
    }

    /// Draws an arrow between the edges of two circles that have these centres and this radius.
    pub fn link(&mut self, from: Point, to: Point, radius: i32) {
        let dx = to.0 - from.0;
        let dy = to.1 - from.1;
        let length = (dx * dx + dy * dy).isqrt().max(1);
        self.arrow((from.0 + dx * radius / length, from.1 + dy * radius / length), to, radius);
    }

    /// Draws a rectangle with this top left corner, and a text in its middle.
    pub fn cell(&mut self, corner: Point, size: Point, fill: Fill, text: impl Into<String>) {
        self.shapes.push(Shape::Rectangle { corner, size, fill });
        self.label((corner.0 + size.0 / 2, corner.1 + size.1 / 2), text);
    }

    /// Draws a circle.
    pub fn circle(&mut self, centre: Point, radius: i32, fill: Fill) {
        self.shapes.push(Shape::Circle { centre, radius, fill });
    }

    /// Writes a text with its middle at this point.
    pub fn label(&mut self, middle: Point, text: impl Into<String>) {
        self.shapes.push(Shape::Label(middle, text.into()));
    }

    /// The width and the height, in pixels.
    pub fn size(&self) -> Point {
        self.size
    }

    /// The text for a reader who can't see the drawing.
    pub fn description(&self) -> &str {
        &self.description
    }

    /// The drawing as an element of an HTML page.
    pub fn svg(&self) -> Markup {
        let (width, height) = self.size;
        html! {
            svg role="img" aria-label=(self.description) width=(width) viewBox={ "0 0 " (width) " " (height) }
                fill="currentColor" stroke="currentColor" font-size="14" text-anchor="middle" {
                @for shape in &self.shapes { (shape.svg()) }
            }
        }
    }
}

impl Shape {
    fn svg(&self) -> Markup {
        let list = |points: &[Point]| points.iter().map(|(x, y)| format!("{x},{y}")).collect::<Vec<_>>().join(" ");
        html! {
            @match self {
                Shape::Path(points, stroke) => polyline points=(list(points)) fill="none"
                    stroke-dasharray=[(*stroke == Stroke::Dashed).then_some("6 4")]
                    stroke-opacity=[(*stroke == Stroke::Faint).then_some("0.3")] {},
                Shape::Arrowhead(points) => polygon points=(list(points)) stroke="none" {},
                Shape::Rectangle { corner, size, fill } =>
                    rect x=(corner.0) y=(corner.1) width=(size.0) height=(size.1) fill-opacity=(fill.opacity()) {},
                Shape::Circle { centre, radius, fill } =>
                    circle cx=(centre.0) cy=(centre.1) r=(radius) fill-opacity=(fill.opacity()) {},
                Shape::Label((x, y), words) => text x=(x) y=(y) dy="0.35em" stroke="none" { (words) },
            }
        }
    }
}

impl Fill {
    fn opacity(self) -> &'static str {
        match self {
            Fill::Empty => "0",
            Fill::Shaded => "0.15",
            Fill::Solid => "1",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tip_of_an_arrow_stops_before_its_target() {
        let mut figure = Figure::new(100, 20, "an arrow");
        figure.arrow((0, 10), (100, 10), 5);
        assert_eq!(figure.shapes[1], Shape::Arrowhead([(95, 10), (84, 14), (84, 6)]));
    }
}
