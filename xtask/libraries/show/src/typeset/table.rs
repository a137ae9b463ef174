//! A table of a lesson.

use std::collections::BTreeSet;

use comfy_table::{Cell, CellAlignment, ColumnConstraint, ContentArrangement, Row, Width, presets};
use pulldown_cmark::Alignment;
use system::wrap;

/// A table while its cells arrive.
#[derive(Debug)]
pub struct Table {
    alignments: Vec<CellAlignment>,
    rows: Vec<Vec<String>>,
    current: Vec<String>,
}

impl Table {
    /// A table without rows yet.
    pub fn new(alignments: &[Alignment]) -> Self {
        let alignments = alignments.iter().map(|alignment| match alignment {
            Alignment::None | Alignment::Left => CellAlignment::Left,
            Alignment::Center => CellAlignment::Center,
            Alignment::Right => CellAlignment::Right,
        });
        Table { alignments: alignments.collect(), rows: Vec::new(), current: Vec::new() }
    }

    /// Adds the next cell of the current row.
    pub fn cell(&mut self, text: String) {
        self.current.push(text);
    }

    /// Ends the current row; the first is the heading.
    pub fn row(&mut self) {
        self.rows.push(std::mem::take(&mut self.current));
    }

    /// Draws the table, at most `width` columns wide where the words allow it. No word is split.
    pub fn lines(&self, width: usize) -> Vec<String> {
        let is_readable = |lines: &Vec<String>| {
            let mut words = self.rows.iter().flatten().flat_map(|cell| cell.split_whitespace());
            let shown: BTreeSet<&str> = lines.iter().flat_map(|line| line.split_whitespace()).collect();
            words.all(|word| shown.contains(word)) && lines.iter().all(|line| wrap::columns(line) <= width)
        };
        let mut grids =
            [Vec::new(), self.room_for_words()].into_iter().map(|constraints| self.grid(width, constraints));
        grids.find(is_readable).unwrap_or_else(|| self.paragraphs(width))
    }

    /// For each column, the width of its longest word and of the space on both sides.
    fn room_for_words(&self) -> Vec<ColumnConstraint> {
        let room = |column: usize| {
            let words = self.rows.iter().filter_map(|row| row.get(column)).flat_map(|cell| cell.split_whitespace());
            let longest = words.map(wrap::columns).max().unwrap_or_default();
            ColumnConstraint::LowerBoundary(Width::Fixed(u16::try_from(longest + 2).unwrap_or(u16::MAX)))
        };
        (0..self.alignments.len()).map(room).collect()
    }

    /// A paragraph for each row, with each cell after its heading. A lesson needs all of its columns.
    fn paragraphs(&self, width: usize) -> Vec<String> {
        let Some((head, body)) = self.rows.split_first() else { return Vec::new() };
        let cell = |(heading, text): (&String, &String)| {
            let line = if heading.is_empty() { text.clone() } else { format!("{heading}: {text}") };
            wrap::hanging(&line, "", "  ", Some(width))
        };
        let rows: Vec<String> = body.iter().map(|row| head.iter().zip(row).map(cell).collect()).collect();
        rows.join("\n").lines().map(|line| line.trim_end().to_owned()).collect()
    }

    fn grid(&self, width: usize, constraints: Vec<ColumnConstraint>) -> Vec<String> {
        let mut table = comfy_table::Table::new();
        table.load_style(presets::UTF8_HORIZONTAL_ONLY).set_content_arrangement(ContentArrangement::Dynamic);
        table.set_width(u16::try_from(width).unwrap_or(u16::MAX)).force_no_tty();
        let row = |cells: &Vec<String>| {
            let pairs = cells.iter().zip(&self.alignments);
            Row::from(pairs.map(|(text, alignment)| Cell::new(text).set_alignment(*alignment)).collect::<Vec<_>>())
        };
        if let Some((head, body)) = self.rows.split_first() {
            table.set_header(row(head));
            table.add_rows(body.iter().map(row));
        }
        table.set_constraints(constraints);
        table.lines().map(|line| line.trim_end().to_owned()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn at_every_width_all_words_are_there_in_one_piece() {
        let rows =
            [["model", "what it promises", "messages"], ["linearizability", "reads see the last write", "1,024"]];
        let mut table = Table::new(&[Alignment::None; 3]);
        for row in rows {
            row.iter().for_each(|cell| table.cell((*cell).to_owned()));
            table.row();
        }
        for width in 20..80 {
            let shown = table.lines(width).join("\n");
            assert!(rows.concat().join(" ").split(' ').all(|word| shown.contains(word)), "{width}:\n{shown}");
            assert!(shown.lines().all(|line| wrap::columns(line) <= width), "{width}:\n{shown}");
            assert!(width < 50 || shown.contains('─'), "it is a table where one fits:\n{shown}");
        }
    }
}
