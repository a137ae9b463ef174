//! The HTML of a failure's page. The verdict is text, so it can be read without JavaScript.

use std::fmt::Write as _;

use report::trail::CODE_SLOT;
use report::{CheckStatus, Span, Style, Text, UNDECIDED};

use super::html::escape;
use super::{Report, Story, stamp};
use crate::explain::thousands;

/// A file of the book, which has the same look and draws the same timeline.
macro_rules! of_the_book {
    ($name:literal) => {
        include_str!(concat!("../../../../../lessons/web/", $name))
    };
}

const STYLES: &str = concat!(
    of_the_book!("theme.css"),
    of_the_book!("timeline.css"),
    include_str!("picture.css"),
    include_str!("style.css"),
    include_str!("stamp.css")
);

const SCRIPTS: &str = concat!(
    of_the_book!("timeline.js"),
    include_str!("tracks.js"),
    include_str!("shapes.js"),
    include_str!("dom.js"),
    include_str!("stamp.js"),
    include_str!("step.js"),
    include_str!("lanes.js"),
    include_str!("state.js"),
    include_str!("code.js"),
    include_str!("story.js")
);

/// The maximum number of characters of one text of the verdict.
const MAX_CHARS: usize = 20_000;

const HELP: [&str; 5] = [
    "The arrow keys go from step to step, with Shift ten at a time. The browser's Back button undoes a link.",
    "A yellow bar marks the steps that the terminal's report shows, and a red one the violation.",
    "A message is drawn where it arrives. One that is delayed or lost is drawn from where it was sent.",
    "A dotted line is a node that is down, a dashed one a node that is paused, and a torn band a partition.",
    "A network fault affects messages that are sent while it lasts, not those already in flight.",
];

/// The page with this JSON of its run.
pub(super) fn page(story: &Story, report: &Report, has_steps: bool, run: &str) -> String {
    let title = escape(story.promise);
    let mut out = format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline' file:\">\n\
         <title>{title}</title>\n<style>\n{STYLES}</style>\n</head>\n<body>\n<main>\n\
         <div id=\"outdated\" role=\"alert\"></div>\n\
         <section class=\"verdict\" aria-label=\"The verdict\" tabindex=\"0\">\n\
         <header><p class=\"tag\">{}</p><h1>{title}</h1><div class=\"aside\"><span>{}</span>{}\n",
        escape(story.verdict),
        escape(story.exercise),
        stamp::SLOT
    );
    let is_panic = story.verdict == CheckStatus::Panicked.as_str();
    let intervals = story.intervals.filter(|text| !text.is_empty());
    let intervals = intervals.map(|text| (if is_panic { "Where it panics" } else { "What clients did" }, drawn(text)));
    let steps = report.steps.as_ref().map(|steps| ("Step by step", drawn(steps)));
    let folded = intervals.iter().filter(|_| has_steps).chain(&steps).cloned();
    for (name, html) in folded.chain([("Help and files", help(story, has_steps))]) {
        let _ = writeln!(
            out,
            "<details name=\"aside\"><summary>{name}</summary><div tabindex=\"0\">{html}</div></details>"
        );
    }
    out.push_str("</div></header>\n");
    write_verdict(&mut out, story);
    out.push_str("<p id=\"note\" hidden></p>\n</section>\n");
    if let Some((name, html)) = intervals.filter(|_| !has_steps) {
        let _ = writeln!(out, "<section class=\"extra\" tabindex=\"0\"><h2>{name}</h2>{html}</section>");
    }
    let offer = report.debug_command.as_ref().map_or_else(String::new, |command| {
        format!("<p class=\"soft\">To see the lines of your code that ran, run <code>{}</code></p>", escape(command))
    });
    let _ = write!(
        out,
        "{}<noscript><p class=\"extra soft\">With JavaScript, this page steps through the run.</p></noscript>\n</main>\n\
         <script type=\"application/json\" id=\"run\">{run}</script>\n{CODE_SLOT}\n<script>\n{SCRIPTS}</script>\n</body>\n</html>\n",
        include_str!("stepper.html").replace("<!-- offer -->", &offer)
    );
    out
}

fn shortened(text: &str) -> String {
    escape(&text.chars().take(MAX_CHARS).chain(text.chars().nth(MAX_CHARS).map(|_| '…')).collect::<String>())
}

/// A drawing made of characters.
fn drawn(text: &Text) -> String {
    let span = |span: &Span| {
        let class = match span.style {
            Style::Plain => return escape(&span.text),
            Style::Dim => "soft",
            Style::Strong => "strong",
            Style::Good => "good",
            Style::Fault => "fault",
            Style::Bad => "bad",
        };
        format!("<span class=\"{class}\">{}</span>", escape(&span.text))
    };
    let line = |line: &Vec<Span>| line.iter().map(span).collect::<String>();
    format!("<pre>{}</pre>", text.lines.iter().map(line).collect::<Vec<_>>().join("\n"))
}

fn write_verdict(out: &mut String, story: &Story) {
    if story.verdict == CheckStatus::Undecided.as_str() {
        let _ = writeln!(out, "<p class=\"happened\">{UNDECIDED}</p>");
    }
    let _ = writeln!(out, "<p class=\"happened\">{}</p>", shortened(story.happened));
    let mut rows = String::new();
    if !story.expected.is_empty() || !story.actual.is_empty() {
        for (name, value) in [("expected", story.expected), ("actual", story.actual)] {
            let _ = write!(
                rows,
                "<dt>{name}</dt><dd>{}</dd>",
                shortened(if value.is_empty() { "(nothing)" } else { value })
            );
        }
    }
    if !story.schedule.is_empty() {
        // An entry of several lines is a drawing.
        let class = |entry: &str| if entry.contains('\n') { " class=\"lines\"" } else { "" };
        let entries: String =
            story.schedule.iter().map(|it| format!("<li{}>{}</li>", class(it), shortened(it))).collect();
        let _ = write!(rows, "<dt>given</dt><dd><ol>{entries}</ol></dd>");
    }
    if !rows.is_empty() {
        let _ = writeln!(out, "<dl>{rows}</dl>");
    }
}

fn help(story: &Story, has_steps: bool) -> String {
    let mut out = format!(
        "<h2>Again</h2><pre>{}</pre><h2>The lesson that explains it</h2><pre>{}</pre>",
        escape(story.replay),
        escape(story.lesson)
    );
    if !story.exports.is_empty() {
        let file = |(what, name): &(&str, String)| {
            format!("<li><a href=\"{0}\">{0}</a> ({1})</li>", escape(name), escape(what))
        };
        let _ = write!(
            out,
            "<h2>The whole run for other tools</h2><ul>{}</ul>",
            String::from_iter(story.exports.iter().map(file))
        );
    }
    let mut remarks = Vec::from_iter(HELP.iter().filter(|_| has_steps).map(|words| (*words).to_owned()));
    if story.entries_before > story.schedule.len() && !story.schedule.is_empty() {
        let before = thousands(story.entries_before as u64);
        remarks.push(format!("The schedule had {before} entries. Those under “given” are enough, and each is needed."));
    }
    if !remarks.is_empty() {
        let items: String = remarks.iter().map(|words| format!("<li>{words}</li>")).collect();
        let _ = write!(out, "<h2>How to read this page</h2><ul>{items}</ul>");
    }
    out
}
