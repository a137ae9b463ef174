//! The changes that one side has made to the base.
//!
//! A diff is ambiguous where lines repeat: a new test can be inserted before the `#[test]` of its neighbour, or after it.
//! A merge recognises what both sides have changed only if both diffs make the same choice. So each run of changed
//! lines is [slid](slide) to a fixed place, by the rule of git's `xdl_change_compact`.

use std::collections::BTreeSet;
use std::ops::Range;

use diff::Result as Line;

/// Lines of the base, and those that one side has in their place.
#[derive(Clone)]
pub(super) struct Change<'a> {
    pub range: Range<usize>,
    pub lines: Vec<&'a str>,
}

/// The changes that make `side` of `base`, in order. There is an unchanged line between any two.
pub(super) fn between<'a>(base: &[&str], side: &[&'a str]) -> Vec<Change<'a>> {
    let mut is_removed = Vec::new();
    let mut is_added = Vec::new();
    for line in diff::slice(base, side) {
        match line {
            Line::Left(_) => is_removed.push(true),
            Line::Right(_) => is_added.push(true),
            Line::Both(..) => {
                is_removed.push(false);
                is_added.push(false);
            }
        }
    }
    slide(base, &mut is_removed, &is_added);
    slide(side, &mut is_added, &is_removed);
    let both = gaps(&is_removed).zip(gaps(&is_added));
    let changed = both.filter(|(removed, added)| !removed.is_empty() || !added.is_empty());
    changed.map(|(range, added)| Change { range, lines: side[added].to_vec() }).collect()
}

/// The changed lines before each unchanged one, and after the last. Both texts of a diff have equally many gaps.
fn gaps(is_changed: &[bool]) -> impl Iterator<Item = Range<usize>> {
    is_changed.split(|is_changed| !is_changed).scan(0, |start, gap| {
        let range = *start..*start + gap.len();
        *start = range.end + 1;
        Some(range)
    })
}

/// Moves each run of changed lines down as far as it goes, or to the last place where the other text has changed too.
fn slide(lines: &[&str], is_changed: &mut [bool], in_other: &[bool]) {
    let filled = gaps(in_other).enumerate().filter(|(_, gap)| !gap.is_empty());
    let filled: BTreeSet<usize> = filled.map(|(number, _)| number).collect();
    let mut run = Run { lines, is_changed, range: 0..0, gap: 0 };
    while run.range.start < lines.len() {
        run.grow();
        if !run.range.is_empty() {
            run.settle(&filled);
        }
        run.range = run.range.end + 1..run.range.end + 1;
        run.gap += 1;
    }
}

/// Changed lines in a row, in one text of a diff.
struct Run<'a> {
    lines: &'a [&'a str],
    is_changed: &'a mut [bool],
    range: Range<usize>,
    /// The number of its [gap](gaps).
    gap: usize,
}

impl Run<'_> {
    /// `filled` has the gaps in which the other text has changed.
    fn settle(&mut self, filled: &BTreeSet<usize>) {
        loop {
            let length = self.range.len();
            while self.move_up() {}
            let top = self.gap;
            while self.move_down() {}
            // A run that has joined another may be able to go further.
            if self.range.len() == length {
                let place = filled.range(top..=self.gap).next_back().copied().unwrap_or(self.gap);
                while self.gap > place && self.move_up() {}
                return;
            }
        }
    }

    fn move_up(&mut self) -> bool {
        let Range { start, end } = self.range;
        let can_move = start > 0 && self.lines[start - 1] == self.lines[end - 1];
        if can_move {
            self.is_changed.swap(start - 1, end - 1);
            self.range = start - 1..end - 1;
            self.gap -= 1;
            self.grow();
        }
        can_move
    }

    fn move_down(&mut self) -> bool {
        let Range { start, end } = self.range;
        let can_move = self.lines.get(end) == Some(&self.lines[start]);
        if can_move {
            self.is_changed.swap(start, end);
            self.range = start + 1..end + 1;
            self.gap += 1;
            self.grow();
        }
        can_move
    }

    /// Takes in the changed lines that it touches.
    fn grow(&mut self) {
        self.range.start -= self.is_changed[..self.range.start].iter().rev().take_while(|it| **it).count();
        self.range.end += self.is_changed[self.range.end..].iter().take_while(|it| **it).count();
    }
}
