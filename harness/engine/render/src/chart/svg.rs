//! The chart as SVG.

use std::fmt::Write as _;

use super::axis::Axis;
use super::{Chart, Curve, Markers, Series};

const WIDTH: f64 = 720.0;
const HEIGHT: f64 = 430.0;
/// The area between the axes.
const LEFT: f64 = 84.0;
const RIGHT: f64 = 690.0;
const TOP: f64 = 84.0;
const BOTTOM: f64 = 368.0;
/// Readable on white and on near-black, and distinguishable with red-green colour blindness.
const COLOURS: [&str; 4] = ["#d9730d", "#2f7ed8", "#8a63d2", "#1a9c78"];
const IDEAL: &str = "#8a8a8a";
const MARKER: &str = "#c2366b";
/// With more points than this, their marks would run together and hide the curve.
const MAX_MARKED_POINTS: usize = 64;
/// The colours of mdBook's theme where the page has them, our own where it doesn't. The attribute is for viewers
/// without CSS variables.
const TEXT_COLOUR: &str = r##"fill="#222222" style="fill:var(--fg,#222222)""##;
const BACKGROUND: &str = r##"fill="#fbfaf7" style="fill:var(--bg,#fbfaf7)""##;

pub(super) fn draw(chart: &Chart, markers: &Markers) -> String {
    let (x, y) = chart.axes(markers, 10, 6);
    let id = slug(&chart.title);
    let mut out = String::new();
    line(
        &mut out,
        format_args!(
            r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" role="img" aria-labelledby="{id}-title {id}-desc" font-family="system-ui, -apple-system, 'Segoe UI', Helvetica, Arial, sans-serif" font-size="14">"#
        ),
    );
    line(&mut out, format_args!(r#"<title id="{id}-title">{}</title>"#, escape(&chart.title)));
    line(&mut out, format_args!(r#"<desc id="{id}-desc">{}</desc>"#, escape(&chart.description)));
    line(&mut out, format_args!(r#"<rect width="{WIDTH}" height="{HEIGHT}" rx="8" {BACKGROUND}/>"#));
    line(&mut out, format_args!("<g {TEXT_COLOUR}>"));
    line(
        &mut out,
        format_args!(r#"<text x="24" y="34" font-size="18" font-weight="600">{}</text>"#, escape(&chart.title)),
    );
    axes(&mut out, chart, &x, &y);
    out.push_str("</g>\n");
    for place in &markers.places {
        marker(&mut out, pixel_x(&x, *place), TOP, BOTTOM);
    }
    for (series, colour) in with_colours(chart) {
        curve(&mut out, series, colour, &x, &y);
    }
    legend(&mut out, chart, markers);
    out.push_str("</svg>\n");
    out
}

/// Grid, ticks, and what the axes are called.
fn axes(out: &mut String, chart: &Chart, x: &Axis, y: &Axis) {
    for tick in y.ticks() {
        let at = pixel_y(y, tick);
        grid_line(out, (LEFT, at), (RIGHT, at), tick == 0.0);
        line(
            out,
            format_args!(
                r#"<text x="{}" y="{}" text-anchor="end">{}</text>"#,
                number(LEFT - 10.0),
                number(at + 5.0),
                y.label(tick)
            ),
        );
    }
    for tick in x.ticks() {
        let at = pixel_x(x, tick);
        grid_line(out, (at, BOTTOM), (at, BOTTOM + 5.0), true);
        line(
            out,
            format_args!(
                r#"<text x="{}" y="{}" text-anchor="middle">{}</text>"#,
                number(at),
                number(BOTTOM + 23.0),
                x.label(tick)
            ),
        );
    }
    let middle_x = number((LEFT + RIGHT) / 2.0);
    let middle_y = number((TOP + BOTTOM) / 2.0);
    line(
        out,
        format_args!(
            r#"<text x="{middle_x}" y="{}" text-anchor="middle">{}</text>"#,
            number(BOTTOM + 48.0),
            escape(&chart.x_title)
        ),
    );
    line(
        out,
        format_args!(
            r#"<text x="24" y="{middle_y}" text-anchor="middle" transform="rotate(-90 24 {middle_y})">{}</text>"#,
            escape(&chart.y_title)
        ),
    );
}

fn grid_line(out: &mut String, from: (f64, f64), to: (f64, f64), strong: bool) {
    let opacity = if strong { "0.9" } else { "0.3" };
    line(
        out,
        format_args!(
            r#"<line x1="{}" y1="{}" x2="{}" y2="{}" stroke="{IDEAL}" stroke-opacity="{opacity}"/>"#,
            number(from.0),
            number(from.1),
            number(to.0),
            number(to.1)
        ),
    );
}

/// A dotted vertical line below a triangle.
fn marker(out: &mut String, x: f64, top: f64, bottom: f64) {
    let x = number(x);
    line(out, format_args!(r#"<path d="M{x} {top}V{bottom}" stroke="{MARKER}" stroke-dasharray="2 3"/>"#));
    line(out, format_args!(r#"<path d="M{x} {top}l-4 -7h8z" fill="{MARKER}"/>"#));
}

fn is_dense(series: &Series) -> bool {
    series.curve == Curve::Measured && series.points.len() > MAX_MARKED_POINTS
}

fn curve(out: &mut String, series: &Series, colour: &str, x: &Axis, y: &Axis) {
    let points: Vec<(String, String)> =
        series.sorted().iter().map(|point| (number(pixel_x(x, point.0)), number(pixel_y(y, point.1)))).collect();
    let width = if is_dense(series) { 1.2 } else { 2.5 };
    let path: Vec<String> = points.iter().map(|(x, y)| format!("{x},{y}")).collect();
    line(
        out,
        format_args!(
            r#"<polyline points="{}" fill="none" stroke="{colour}" stroke-width="{width}" stroke-linejoin="round"{}/>"#,
            path.join(" "),
            dashes(series.curve)
        ),
    );
    if series.curve == Curve::Measured && !is_dense(series) {
        for (x, y) in points {
            line(out, format_args!(r#"<circle cx="{x}" cy="{y}" r="4.5" fill="{colour}"/>"#));
        }
    }
}

/// A sample and a name for each series, in a row below the title.
fn legend(out: &mut String, chart: &Chart, markers: &Markers) {
    let mut x = LEFT;
    for (series, colour) in with_colours(chart) {
        line(
            out,
            format_args!(
                r#"<line x1="{}" y1="60" x2="{}" y2="60" stroke="{colour}" stroke-width="2.5"{}/>"#,
                number(x),
                number(x + 30.0),
                dashes(series.curve)
            ),
        );
        if series.curve == Curve::Measured && !is_dense(series) {
            line(out, format_args!(r#"<circle cx="{}" cy="60" r="4.5" fill="{colour}"/>"#, number(x + 15.0)));
        }
        line(
            out,
            format_args!(r#"<text x="{}" y="65" {TEXT_COLOUR}>{}</text>"#, number(x + 38.0), escape(&series.name)),
        );
        // No font is known here; this is wide enough for the usual ones.
        x += 38.0 + 8.5 * series.name.chars().count() as f64 + 24.0;
    }
    if !markers.places.is_empty() {
        marker(out, x, 58.0, 70.0);
        let name = escape(&markers.name);
        line(out, format_args!(r#"<text x="{}" y="65" {TEXT_COLOUR}>{name}</text>"#, number(x + 12.0)));
    }
}

fn with_colours(chart: &Chart) -> impl Iterator<Item = (&Series, &'static str)> {
    let mut colours = COLOURS.into_iter().cycle();
    chart.series.iter().map(move |series| match series.curve {
        Curve::Ideal => (series, IDEAL),
        Curve::Measured => (series, colours.next().expect("the colours repeat")),
    })
}

fn dashes(curve: Curve) -> &'static str {
    match curve {
        Curve::Ideal => r#" stroke-dasharray="7 6""#,
        Curve::Measured => "",
    }
}

fn pixel_x(axis: &Axis, value: f64) -> f64 {
    LEFT + axis.fraction(value) * (RIGHT - LEFT)
}

fn pixel_y(axis: &Axis, value: f64) -> f64 {
    BOTTOM - axis.fraction(value) * (BOTTOM - TOP)
}

/// A coordinate to a tenth of a pixel, the same digits on every machine.
fn number(value: f64) -> String {
    let digits = format!("{value:.1}");
    digits.strip_suffix(".0").map_or(digits.clone(), str::to_owned)
}

fn line(out: &mut String, text: std::fmt::Arguments) {
    writeln!(out, "{text}").expect("a String takes any text");
}

/// Text between tags. Control characters have no place in XML.
fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    pulldown_cmark_escape::escape_html_body_text(&mut escaped, &text.replace(char::is_control, " "))
        .expect("a String takes any text");
    escaped
}

/// An identifier that differs from chart to chart, as several may be on one page.
fn slug(title: &str) -> String {
    let plain = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' };
    format!("chart-{}", title.chars().map(plain).collect::<String>())
}
