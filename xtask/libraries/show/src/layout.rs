//! Lays text out for the width of the terminal.

use report::Style;
use supervise::grade::PIPE_COLUMNS;
use system::{Paint, wrap};

use super::typeset::render;

/// A remark that changes no verdict.
pub fn note(paint: Paint, note: &str) -> String {
    wrapped(paint, &format!("{} {note}", paint.fault("note:")), "  ")
}

/// Each line in that style, after its indentation.
pub(super) fn styled(paint: Paint, style: Style, lines: &str) -> String {
    let line = |line: &str| {
        let (indent, text) = line.split_at(line.len() - line.trim_start().len());
        format!("{indent}{}\n", paint.style(style, text))
    };
    lines.lines().map(line).collect()
}

/// A value after its label. Its further lines begin below its first, and one that is wrapped `hanging` columns further right.
pub(super) fn labelled(paint: Paint, label: &str, hanging: usize, value: &str) -> String {
    let indent = " ".repeat(wrap::columns(label));
    let further = " ".repeat(indent.len() + hanging);
    let width = paint.columns().or(Some(PIPE_COLUMNS));
    let lines: String = value.lines().map(|line| wrap::hanging(line, &indent, &further, width)).collect();
    let rest = lines.strip_prefix(&indent).unwrap_or("\n");
    if label.trim().is_empty() { format!("{label}{rest}") } else { paint.dim(label) + rest }
}

/// Markdown at the width of the terminal, indented.
pub(super) fn prose(paint: Paint, markdown: &str) -> String {
    let page = render::render(markdown, paint.columns().map_or(80, |columns| columns.min(100)) - 2);
    let text = render::ansi(&page.lines, paint.is_colour());
    text.trim_end().lines().map(|line| format!("  {line}").trim_end().to_owned() + "\n").collect()
}

/// Prose at the width of the terminal, after `indent`.
pub(super) fn wrapped(paint: Paint, text: &str, indent: &str) -> String {
    wrap::paragraphs(text, indent, paint.columns().map_or(80, |columns| columns.min(100)))
}
