//! The list as a table. In a narrow terminal it leaves out columns, so that names, words and points stay whole.

use comfy_table::{Attribute, Cell, CellAlignment, Color, ContentArrangement, Table, presets};
use report::ExerciseStatus;
use system::wrap;

use super::{Look, Row, State};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Column {
    Id,
    Title,
    State,
    /// The state without its remark. It stands for [`Column::Checked`] too, and so says whether the files have changed.
    ShortState {
        /// It is broken between words to be this wide.
        max_columns: usize,
    },
    Points,
    Checked,
}

/// As wide as "not started".
const NARROW_STATE: Column = Column::ShortState { max_columns: 11 };

/// The first one that fits is taken.
const LAYOUTS: [&[Column]; 7] = [
    &[Column::Id, Column::Title, Column::State, Column::Points, Column::Checked],
    &[Column::Id, Column::State, Column::Points, Column::Checked],
    &[Column::Id, Column::ShortState { max_columns: usize::MAX }, Column::Points],
    &[Column::Id, NARROW_STATE, Column::Points],
    &[Column::Id, NARROW_STATE],
    &[Column::Id, Column::Points],
    &[Column::Id],
];

/// The rows, with as many columns as fit into `width`.
pub(super) fn table(rows: &[Row], colour: bool, width: usize) -> String {
    let fits = |columns: &&[Column]| drawn(rows, columns, false).lines().all(|line| wrap::columns(line) <= width);
    let columns = LAYOUTS.into_iter().find(fits).unwrap_or(&[Column::Id]);
    let table = drawn(rows, columns, colour);
    let has_a_line_for_each_row = !columns.contains(&NARROW_STATE);
    if columns.contains(&Column::Title) || !has_a_line_for_each_row { table } else { with_titles(&table, rows, width) }
}

/// Puts the titles that are kept below their rows.
fn with_titles(table: &str, rows: &[Row], width: usize) -> String {
    const INDENT: &str = "      ";
    let mut lines = table.lines().map(str::to_owned);
    let mut all = Vec::from_iter(lines.next());
    for (line, row) in lines.zip(rows) {
        all.push(line);
        let title = format!("{INDENT}{}", row.title);
        all.extend(Some(title).filter(|title| row.keeps_title && wrap::columns(title) <= width));
    }
    all.join("\n")
}

fn drawn(rows: &[Row], columns: &[Column], colour: bool) -> String {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_content_arrangement(ContentArrangement::Disabled);
    if colour {
        table.enforce_styling()
    } else {
        table.force_no_tty()
    };
    table.set_header(columns.iter().map(|column| Cell::new(column.heading()).add_attribute(Attribute::Dim)));
    table.add_rows(rows.iter().map(|row| columns.iter().map(|column| column.cell(row)).collect::<Vec<_>>()));
    for (shown, column) in table.column_iter_mut().zip(columns) {
        // Spaces before a colour code are not trimmed, so the last column has none after it.
        shown.set_padding((u16::from(*column != Column::Id), u16::from(Some(column) != columns.last())));
        if *column == Column::Points {
            shown.set_cell_alignment(CellAlignment::Right);
        }
    }
    table.trim_fmt()
}

impl Column {
    fn heading(self) -> &'static str {
        match self {
            Column::Id | Column::Title => "",
            Column::State | Column::ShortState { .. } => "State",
            Column::Points => "Points",
            Column::Checked => "Last check",
        }
    }

    fn cell(self, row: &Row) -> Cell {
        let name = |text: &str| match row.look {
            Look::Heading => Cell::new(text).add_attribute(Attribute::Bold),
            Look::State(_) => Cell::new(text),
        };
        match self {
            Column::Id => name(&row.id),
            Column::Title => name(&row.title),
            Column::State => row.look.paint(Cell::new(format!("{}{}", row.state, row.remark))),
            Column::ShortState { max_columns } => {
                let state = format!("{}{}", row.state, if row.has_changed { ", changed" } else { "" });
                row.look.paint(Cell::new(wrap::hanging(&state, "", "", Some(max_columns)).trim_end()))
            }
            Column::Points => Cell::new(&row.points),
            Column::Checked => Cell::new(&row.checked),
        }
    }
}

impl Look {
    fn paint(&self, cell: Cell) -> Cell {
        match self {
            Look::Heading => cell.add_attribute(Attribute::Bold),
            Look::State(State::Of(ExerciseStatus::Passed)) => cell.fg(Color::Green),
            Look::State(State::Of(ExerciseStatus::Failed | ExerciseStatus::DoesNotCompile)) => cell.fg(Color::Red),
            Look::State(State::NotChecked) => cell,
            Look::State(State::Of(ExerciseStatus::NotStarted) | State::NotWritten) => {
                cell.add_attribute(Attribute::Dim)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn at_every_width_the_table_fits_and_words_and_points_stay_whole() {
        let rows = [Row {
            exercise: None,
            id: "  consistent_hashing".to_owned(),
            title: "A ring".to_owned(),
            keeps_title: true,
            state: "does not compile".to_owned(),
            remark: ", optional",
            points: "21/21".to_owned(),
            checked: "changed since".to_owned(),
            has_changed: true,
            look: Look::Heading,
        }];
        let words = |text: &str| text.replace(',', "").split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        let whole = words(&table(&rows, false, 200));
        for width in 20..100 {
            let shown = table(&rows, false, width);
            assert!(shown.lines().all(|line| wrap::columns(line) <= width), "{width}:\n{shown}");
            assert!(words(&shown).iter().all(|word| whole.contains(word)), "{width}:\n{shown}");
            assert!(width < 40 || ["compile", "changed", "21/21"].iter().all(|it| shown.contains(it)), "{shown}");
            assert!(width < 60 || shown.contains("A ring"), "{shown}");
        }
    }
}
