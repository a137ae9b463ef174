//! The table an instructor sees at the end of a run.
//!
//! It has one row per submission. It has one column per exercise if those fit the terminal, or else one column per
//! chapter. A line that wraps is worse than a line that says less, and the JSON, the CSV and the pages have everything.
//! Every cell has points.

use comfy_table::{Attribute, Cell, CellAlignment, Color, ContentArrangement, Table, presets};
use report::{ExerciseStatus, Style};
use system::{Paint, wrap};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use crate::formats::{csv, plain};
use crate::model::{ClassReport, Graded, Mark, Trust, hundredths, sum};
use crate::slips;

/// The maximum width of a name or an exercise's id, in columns.
const NAME_COLUMNS: usize = 32;
const ID_COLUMNS: usize = 16;

/// The minimum width that a name is cut to, in columns.
const MIN_NAME_COLUMNS: usize = 8;

/// The space between two columns.
const GAP: usize = 2;

/// The table and the lines below it, at most `width` columns wide; coloured as `paint` says.
pub fn write(report: &ClassReport, paint: Paint, width: usize) -> String {
    let count = report.submissions.len() + report.not_graded.len();
    if count == 0 {
        return "There are no submissions.\n".to_owned();
    }
    let below = if report.submissions.is_empty() { String::new() } else { footer(report, paint, width) };
    let grid = Grid::fitting(report, width).draw(paint);
    let marks = mark_notes(report, width);
    let grid = grid + &one_by_exercise(report, paint, width);
    format!("{grid}\n\n{below}{marks}{}", not_graded(report, paint, width))
}

/// For a single submission whose exercises do not fit side by side: a line for each exercise that was begun.
fn one_by_exercise(report: &ClassReport, paint: Paint, width: usize) -> String {
    let [graded] = &report.submissions[..] else { return String::new() };
    if Grid::new(report, by_exercise(report, points_of)).columns() <= width {
        return String::new();
    }
    let is_begun = |id: &str| !graded.exercises().any(|one| one.id == id && one.status == ExerciseStatus::NotStarted);
    let begun: Vec<&Mark> = graded.marks.iter().filter(|mark| is_begun(&mark.exercise)).collect();
    let wide = begun.iter().map(|mark| mark.exercise.width()).max().unwrap_or(0);
    let line = |mark: &&Mark| {
        let StyledText { text, style } = state(graded, mark);
        format!("\n  {:wide$}  {}", mark.exercise, paint.style(style, &text))
    };
    let lines: String = begun.iter().map(line).collect();
    if lines.is_empty() { lines } else { format!("\n{lines}") }
}

/// Which marks are for a part, which were changed and why, and which may need it.
fn mark_notes(report: &ClassReport, width: usize) -> String {
    /// How many slips are listed. The page of the class has all of them.
    const SLIPS: usize = 10;
    let about = |graded: &Graded, mark: &Mark, what: String| format!("{}, {}: {what}", graded.name, mark.exercise);
    let mut lines = Vec::from_iter(report.describe_parts());
    for graded in &report.submissions {
        for mark in &graded.marks {
            let Some(given) = &mark.overridden else { continue };
            let points = plain::points(given.points);
            let checks = plain::points(mark.points_of_checks());
            lines.push(about(graded, mark, format!("{points} points instead of {checks}. Reason: {}", given.reason)));
        }
        let extra = |mark: &Mark| Some(about(graded, mark, mark.extra_credit.as_ref()?.describe()));
        lines.extend(graded.marks.iter().filter_map(extra));
        let late = graded.marks.iter().find_map(|mark| mark.late);
        lines.extend(late.map(|late| format!("{}: {}", graded.name, late.describe())));
    }
    let slips = slips::open(&report.submissions);
    lines.extend(slips.iter().take(SLIPS).map(|(graded, slip)| about(graded, slip.mark, slip.describe())));
    if let more @ 1.. = slips.len().saturating_sub(SLIPS) {
        lines.push(format!("There are {more} more such panics; the pages of --html list all."));
    }
    let lines: String = lines.iter().map(|line| wrap::paragraphs(plain::line(line).trim(), "", width)).collect();
    if lines.is_empty() { lines } else { format!("\n{lines}") }
}

/// The submissions that have no score, and why.
fn not_graded(report: &ClassReport, paint: Paint, width: usize) -> String {
    let mut out = String::new();
    for one in &report.not_graded {
        let message = format!("{} is not graded: {}", plain::line(&one.name), plain::line(&one.describe()));
        wrap::paragraphs(&message, "", width).lines().for_each(|line| out.extend([&paint.fault(line), "\n"]));
    }
    out
}

/// A text and its style.
struct StyledText {
    text: String,
    style: Style,
}

fn styled(style: Style, text: impl Into<String>) -> StyledText {
    StyledText { text: text.into(), style }
}

struct Grid {
    header: Vec<String>,
    rows: Vec<Vec<StyledText>>,
}

impl Grid {
    /// The table with as many columns between the score and the trust as fit: one per exercise, with words or without;
    /// one per chapter; or none.
    fn fitting(report: &ClassReport, width: usize) -> Grid {
        let middles =
            [by_exercise(report, state), by_exercise(report, points_of), by_chapter(report), ScoreColumns::default()];
        let mut grids = middles.map(|middle| Grid::new(report, middle));
        let at = grids.iter().position(|grid| grid.columns() <= width).unwrap_or(grids.len() - 1);
        let grid = std::mem::replace(&mut grids[at], Grid { header: Vec::new(), rows: Vec::new() });
        grid.with_names_in(width)
    }

    fn new(report: &ClassReport, (middle, cells): (Vec<String>, Vec<Vec<StyledText>>)) -> Grid {
        let header = ["Name", "Score"].map(str::to_owned).into_iter().chain(middle).chain(["Trust".to_owned()]);
        let mut cells = cells.into_iter();
        let rows = report.submissions.iter().map(|graded| {
            let mut row = vec![styled(Style::Plain, truncate(&plain::line(&graded.name), NAME_COLUMNS)), score(graded)];
            row.extend(cells.next().unwrap_or_default());
            row.push(trust(graded.trust));
            row
        });
        let mut rows: Vec<Vec<StyledText>> = rows.collect();
        let header: Vec<String> = header.collect();
        for one in &report.not_graded {
            let name = styled(Style::Plain, truncate(&plain::line(&one.name), NAME_COLUMNS));
            let mut row = vec![name, styled(Style::Fault, "not graded")];
            row.resize_with(header.len(), || styled(Style::Plain, ""));
            rows.push(row);
        }
        Grid { header, rows }
    }

    /// The width of the table, with its names cut as far as allowed.
    fn columns(&self) -> usize {
        let widths = self.widths();
        widths[0].min(MIN_NAME_COLUMNS) + widths[1..].iter().sum::<usize>() + GAP * (widths.len() - 1)
    }

    fn widths(&self) -> Vec<usize> {
        let widest = |at: usize| {
            let cells = self.rows.iter().map(|row| row[at].text.width());
            cells.chain([self.header[at].width()]).max().unwrap_or(0)
        };
        (0..self.header.len()).map(widest).collect()
    }

    fn with_names_in(mut self, width: usize) -> Grid {
        let widths = self.widths();
        let others = widths[1..].iter().map(|column| column + GAP).sum::<usize>();
        let room = width.saturating_sub(others).max(MIN_NAME_COLUMNS);
        for row in &mut self.rows {
            row[0].text = truncate(&row[0].text, room);
        }
        self
    }

    fn draw(&self, paint: Paint) -> String {
        let mut table = Table::new();
        table.load_style(presets::NOTHING).set_content_arrangement(ContentArrangement::Disabled);
        if paint.is_colour() {
            table.enforce_styling()
        } else {
            table.force_no_tty()
        };
        table.set_header(self.header.iter().map(|name| Cell::new(name).add_attribute(Attribute::Dim)));
        table.add_rows(self.rows.iter().map(|row| row.iter().map(cell)));
        let last = self.header.len() - 1;
        for (at, column) in table.column_iter_mut().enumerate() {
            column.set_padding((0, if at == last { 0 } else { GAP as u16 }));
        }
        table.column_mut(1).expect("there is a score").set_cell_alignment(CellAlignment::Right);
        table.trim_fmt()
    }
}

fn cell(shown: &StyledText) -> Cell {
    let cell = Cell::new(&shown.text);
    match shown.style {
        Style::Plain => cell,
        Style::Dim => cell.add_attribute(Attribute::Dim),
        Style::Strong => cell.add_attribute(Attribute::Bold),
        Style::Good => cell.fg(Color::Green),
        Style::Fault => cell.fg(Color::Yellow),
        Style::Bad => cell.fg(Color::Red),
    }
}

fn score(graded: &Graded) -> StyledText {
    styled(Style::Strong, fraction(graded.score, graded.max_score))
}

fn fraction(score: f64, max_score: f64) -> String {
    format!("{}/{}", plain::points(score), plain::points(max_score))
}

fn trust(trust: Trust) -> StyledText {
    match trust {
        Trust::Isolated => styled(Style::Dim, "isolated"),
        Trust::InProcess => styled(Style::Fault, "in process"),
        Trust::Unsandboxed => styled(Style::Bad, "unsandboxed"),
    }
}

type ScoreColumns = (Vec<String>, Vec<Vec<StyledText>>);

fn by_exercise(report: &ClassReport, cell: fn(&Graded, &Mark) -> StyledText) -> ScoreColumns {
    let ids = csv::exercises(report);
    let of = |graded: &Graded, id| graded.mark(id).map_or(styled(Style::Dim, ""), |mark| cell(graded, mark));
    let row = |graded| ids.iter().map(|id| of(graded, id)).collect();
    (ids.iter().map(|id| truncate(id, ID_COLUMNS)).collect(), report.submissions.iter().map(row).collect())
}

/// The points of an exercise.
fn points_of(graded: &Graded, mark: &Mark) -> StyledText {
    styled(outcome(graded, mark).style, fraction(mark.score, mark.max_score))
}

/// The points of an exercise, and a word if the points alone don't explain the result.
fn state(graded: &Graded, mark: &Mark) -> StyledText {
    let StyledText { text, style } = outcome(graded, mark);
    styled(style, format!("{} {text}", fraction(mark.score, mark.max_score)).trim_end())
}

/// The outcome of an exercise: its colour, and optionally a word.
fn outcome(graded: &Graded, mark: &Mark) -> StyledText {
    let status = graded.exercises().find(|exercise| exercise.id == mark.exercise).map(|result| result.status);
    let full = hundredths(mark.points_of_checks()) == hundredths(mark.max_score);
    let StyledText { text, style } = match status {
        _ if mark.overridden.is_some() => styled(Style::Fault, "override"),
        _ if mark.extra_credit.is_some() => styled(Style::Fault, "extra"),
        _ if graded.is_ungraded(&mark.exercise) => styled(Style::Fault, "not graded"),
        Some(ExerciseStatus::Passed) if full => styled(Style::Good, ""),
        // All is well with the usual seed, so the missing points were lost to a hidden seed.
        Some(ExerciseStatus::Passed) => styled(Style::Fault, "hidden"),
        Some(ExerciseStatus::Failed) | None => styled(Style::Bad, ""),
        Some(ExerciseStatus::NotStarted) => styled(Style::Dim, "not started"),
        Some(ExerciseStatus::DoesNotCompile) => styled(Style::Bad, "no compile"),
    };
    match mark.late {
        Some(_) if text.is_empty() => styled(Style::Fault, "late"),
        Some(_) => styled(style, format!("{text}, late")),
        None => styled(style, text),
    }
}

fn by_chapter(report: &ClassReport) -> ScoreColumns {
    let mut ids: Vec<&str> = Vec::new();
    for chapter in report.submissions.iter().flat_map(|graded| &graded.chapters) {
        if !ids.contains(&chapter.id.as_str()) {
            ids.push(&chapter.id);
        }
    }
    let row = |graded| ids.iter().map(|id| chapter_points(graded, id)).collect();
    (ids.iter().map(|id| truncate(id, ID_COLUMNS)).collect(), report.submissions.iter().map(row).collect())
}

/// The points of the exercises of a chapter.
fn chapter_points(graded: &Graded, chapter: &str) -> StyledText {
    let Some(chapter) = graded.chapters.iter().find(|result| result.id == chapter) else {
        return styled(Style::Dim, "");
    };
    let marks = || chapter.exercises.iter().filter_map(|exercise| graded.mark(&exercise.id));
    let score = sum(marks().map(|mark| mark.score));
    let max_score = sum(marks().map(|mark| mark.max_score));
    let style = match hundredths(score) {
        0 => Style::Dim,
        all if all >= hundredths(max_score) => Style::Good,
        _ => Style::Plain,
    };
    styled(style, fraction(score, max_score))
}

/// How the class did, and what the reader has to know before they use the scores.
fn footer(report: &ClassReport, paint: Paint, width: usize) -> String {
    let count = report.submissions.len();
    // Where nothing could be earned, nothing was passed.
    let full = |graded: &&Graded| graded.max_score > 0.0 && hundredths(graded.score) >= hundredths(graded.max_score);
    let everything = report.submissions.iter().filter(full);
    let how = match &report.submissions[..] {
        [one] => format!("1 submission: {} of {} points", plain::points(one.score), plain::points(one.max_score)),
        _ => format!("{count} submissions: {}; {} with all points", middle(report), everything.count()),
    };
    let mut out = wrap::paragraphs(&how, "", width);
    for (trust, what) in [
        (Trust::InProcess, "shared a process with the judge: in_process in the reports"),
        (Trust::Unsandboxed, "ran without a sandbox and could do whatever you may do: unsandboxed in the reports"),
    ] {
        let such = report.submissions.iter().filter(|graded| graded.trust == trust).count();
        if such > 0 {
            let warning = wrap::paragraphs(&format!("{such} of {count} {what}"), "", width);
            warning.lines().for_each(|line| out.extend([&paint.fault(line), "\n"]));
        }
    }
    out
}

/// Mean and median: in points if all submissions have the same maximum, and otherwise in per cent.
fn middle(report: &ClassReport) -> String {
    let most = report.submissions.first().map_or(0.0, |graded| graded.max_score);
    let alike = report.submissions.iter().all(|graded| hundredths(graded.max_score) == hundredths(most));
    let part = |graded: &Graded| if graded.max_score > 0.0 { 100.0 * graded.score / graded.max_score } else { 0.0 };
    let mut scores: Vec<f64> =
        report.submissions.iter().map(|graded| if alike { graded.score } else { part(graded) }).collect();
    scores.sort_by(f64::total_cmp);
    let count = scores.len();
    let half = scores.len() / 2;
    let mean = scores.iter().sum::<f64>() / count as f64;
    let median = if count % 2 == 1 { scores[half] } else { f64::midpoint(scores[half - 1], scores[half]) };
    let mean = plain::points(mean);
    let median = plain::points(median);
    if alike {
        format!("mean {mean}, median {median} of {} points", plain::points(most))
    } else {
        format!("mean {mean} %, median {median} % of the points")
    }
}

/// `text` in at most `columns` columns, with an ellipsis where something is missing.
fn truncate(text: &str, columns: usize) -> String {
    if text.width() <= columns {
        return text.to_owned();
    }
    let mut out = String::new();
    let mut taken = 1;
    for c in text.chars() {
        taken += c.width().unwrap_or(0);
        if taken > columns {
            break;
        }
        out.push(c);
    }
    format!("{out}…")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::formats::fixture;

    fn plain(report: &ClassReport, width: usize) -> String {
        write(report, Paint::plain(), width)
    }

    #[test]
    fn a_class_looks_like_this() {
        insta::assert_snapshot!(plain(&fixture::class(), 100));
    }

    #[test]
    fn in_a_narrow_terminal_it_has_a_column_a_chapter() {
        insta::assert_snapshot!(plain(&fixture::class(), 48));
    }

    #[test]
    fn a_pipe_gets_the_points_of_every_exercise_however_many_there_are() {
        let mut report = fixture::class();
        for graded in &mut report.submissions {
            let more = (0..30).map(|nth| Mark { exercise: format!("exercise_{nth}"), ..graded.marks[1].clone() });
            graded.marks.extend(more.collect::<Vec<_>>());
        }
        let text = plain(&report, usize::MAX);
        let row = text.lines().find(|line| line.starts_with(fixture::UNLUCKY)).expect("it has a row");
        assert_eq!(row.matches(" 6.66/10 ").count(), 31, "{text}");
    }

    #[test]
    fn a_single_submission_has_the_points_of_its_exercises_at_any_width() {
        let mut report = fixture::class();
        report.submissions.retain(|graded| graded.name == fixture::UNLUCKY);
        report.not_graded.clear();
        for width in [30, 200] {
            let text = plain(&report, width);
            assert_eq!(text.matches(" 6.66/10").count(), 1, "{text}");
        }
    }

    #[test]
    fn an_exercise_whose_file_was_refused_is_not_graded() {
        let mut report = fixture::class();
        report.submissions[0].ungraded_exercises = vec!["flaky_rpc".to_owned()];
        assert!(plain(&report, 100).contains(" 0/12 not graded "));
    }

    #[test]
    fn no_line_is_wider_than_it_may_be() {
        let mut report = fixture::class();
        report.submissions[0].name = "共".repeat(60);
        for width in [40, 50, 60, 80, 100, 200] {
            let text = plain(&report, width);
            assert!(text.lines().all(|line| line.width() <= width), "{width}:\n{text}");
            let table = text.split("\n\n").next().expect("there is a table");
            assert_eq!(table.lines().count(), 1 + report.submissions.len(), "a row wraps:\n{table}");
        }
    }

    #[test]
    fn a_pipe_gets_no_escape_sequence_and_a_terminal_only_ours() {
        assert!(!plain(&fixture::class(), 100).contains('\u{1b}'));
        let mut report = fixture::class();
        report.submissions[0].name = "\u{1b}[2J\u{1b}]0;title\u{7}x".to_owned();
        assert!(plain(&report, 100).contains("\nx "));
    }

    #[test]
    fn the_line_below_says_how_the_class_did() {
        let mut report = fixture::class();
        let last =
            |report: &ClassReport| plain(report, 100).lines().find(|line| line.contains("mean")).map(str::to_owned);
        assert_eq!(
            last(&report).as_deref(),
            Some("5 submissions: mean 9.6, median 11.33 of 22 points; 1 with all points")
        );
        for graded in &mut report.submissions {
            (graded.score, graded.max_score) = (0.0, 0.0);
        }
        assert!(last(&report).expect("a line").ends_with("of 0 points; 0 with all points"));
        report.submissions[0].max_score = 44.0;
        assert!(last(&report).expect("a line").contains(" % of the points"));
        report.submissions.truncate(1);
        assert!(plain(&report, 100).ends_with("\n1 submission: 0 of 44 points\n"), "one has no mean");
        report.submissions.clear();
        assert_eq!(plain(&report, 100), "There are no submissions.\n");
    }

    #[test]
    fn a_cut_name_says_that_it_is_cut() {
        assert_eq!(truncate("abcdef", 6), "abcdef");
        assert_eq!(truncate("abcdef", 5), "abcd…");
        assert_eq!(truncate("共共共", 5), "共共…");
    }
}
