//! Which lines of a function ran, given the probes that were hit.

use std::collections::{BTreeMap, BTreeSet};

use report::trail::Hit;

use crate::probes::{Function, Map, Piece};

/// What the probes show about a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// It ran.
    Ran,
    /// It did not run.
    Skipped,
    /// No probe tells.
    Unknown,
}

/// Marks the lines of one function.
pub struct Marker {
    /// Its lines that have code, each with the pieces that decide its mark.
    lines: BTreeMap<usize, Vec<Piece>>,
}

impl Marker {
    /// For the function with this index, whose file has these lines.
    pub fn new(map: &Map, function: usize, lines: &[&str]) -> Self {
        let own = &map.functions[function];
        let is_code = |line: &usize| {
            let text = lines[line - 1].trim_start();
            !text.is_empty() && !text.starts_with("//")
        };
        let mut lines = BTreeMap::from_iter(own.lines.clone().filter(is_code).map(|line| (line, Vec::new())));
        let is_within = |it: &&Function| it.file == own.file && own.lines.contains(it.lines.end());
        for piece in map.functions[function..].iter().take_while(is_within).flat_map(|it| &it.pieces) {
            lines.entry(piece.line).and_modify(|pieces| pieces.push(piece.clone()));
        }
        for pieces in lines.values_mut() {
            if pieces.iter().any(|piece| !piece.is_bracket) {
                pieces.retain(|piece| !piece.is_bracket);
            }
        }
        Marker { lines }
    }

    /// Each line with its mark, for a stretch with these hits. Their keys are the numbers of the probes.
    ///
    /// A line ran if some of its code did, and is skipped if none of it did.
    pub fn marks(&self, hits: &BTreeMap<usize, &Hit>) -> impl Iterator<Item = (usize, Mark)> {
        let either = |one, other| match (one, other) {
            (Mark::Ran, _) | (_, Mark::Ran) => Mark::Ran,
            (Mark::Skipped, Mark::Skipped) => Mark::Skipped,
            _ => Mark::Unknown,
        };
        self.lines.iter().map(move |(line, pieces)| {
            (*line, pieces.iter().map(|piece| mark(piece, hits)).reduce(either).unwrap_or(Mark::Unknown))
        })
    }

    /// The lines whose code may have been under way when an event ended a stretch, so that it goes on without reaching a
    /// probe. `earlier` says how often each probe has been hit until then.
    pub fn unfinished_lines(&self, earlier: &BTreeMap<usize, u64>) -> BTreeSet<usize> {
        let count = |probe: &usize| earlier.get(probe).copied().unwrap_or(0);
        let is_unfinished =
            |piece: &Piece| count(&piece.before.start) > piece.after.iter().map(count).max().unwrap_or(0);
        self.lines.iter().filter(|(_, pieces)| pieces.iter().any(is_unfinished)).map(|(line, _)| *line).collect()
    }
}

fn mark(piece: &Piece, hits: &BTreeMap<usize, &Hit>) -> Mark {
    if piece.is_certain && hits.contains_key(&piece.before.start) {
        return Mark::Ran;
    }
    let has_hit_before = hits.range(piece.before.clone()).next().is_some();
    let has_hit_after = piece.after.iter().any(|probe| hits.contains_key(probe));
    // In async code any event ends a stretch, even within a statement. So a hit after the piece is no proof by itself.
    match (has_hit_before, has_hit_after) {
        (true, true) => Mark::Ran,
        (false, false) if !piece.has_unseen_way_in => Mark::Skipped,
        _ => Mark::Unknown,
    }
}
