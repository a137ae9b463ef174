//! Which probes tell whether a piece of code ran.
//!
//! A *gate* is a probe of [a point in the code](super::ProbeKind::Line). The code after it runs for certain, up to the
//! first operation that can panic or leave. Of the code beyond that, only a later probe can prove that it ran.

use std::collections::BTreeSet;
use std::mem::take;
use std::ops::{Range, RangeInclusive};

/// Some of the code of one line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    /// Its line, from 1.
    pub line: usize,
    /// The probes from its gate up to itself. Async code can resume at any of them.
    pub before: Range<usize>,
    /// Probes that can only be reached through it.
    pub after: Vec<usize>,
    /// Whether it runs whenever its gate is reached.
    pub is_certain: bool,
    /// Whether it can run although none of the probes `before` it is reached, because one is missing.
    pub has_unseen_way_in: bool,
    /// Whether it is only a bracket. `} else {` says nothing about the block that it closes.
    pub is_bracket: bool,
}

/// Follows the visit of one function.
#[derive(Default)]
pub struct Flow {
    pieces: Vec<Piece>,
    point: Point,
    /// The number of the next probe.
    probes: usize,
    /// The last probe after which code can begin to run unseen.
    unseen_after: Option<usize>,
    /// The lines that run when the next gate is reached, each with whether it has only a bracket.
    entered: Vec<(usize, bool)>,
}

/// What is known at one point of the code.
#[derive(Clone, Default)]
pub struct Point {
    gate: usize,
    is_certain: bool,
    /// The pieces that every way to this point leads through, and that have no probe after them yet.
    open: Vec<usize>,
    /// How many places at which async code waits have been passed.
    waits: usize,
    /// The lines of the statement or branch so far, each with whether it has only a bracket.
    begun: Vec<(usize, bool)>,
}

impl Flow {
    /// The pieces, once the whole function has been visited.
    pub fn finish(self) -> Vec<Piece> {
        self.pieces
    }

    /// The map now has this many probes.
    pub fn count_probes(&mut self, probes: usize) {
        self.probes = probes;
    }

    /// The newest probe is a gate.
    pub fn pass_gate(&mut self, is_inserted: bool) {
        if is_inserted {
            self.confirm(self.probes - 1);
        } else {
            self.lose_track();
        }
        self.point.gate = self.probes - 1;
        self.point.is_certain = true;
        for (line, is_bracket) in take(&mut self.entered) {
            self.add(line, is_bracket);
        }
    }

    /// This probe is only reached through the code so far.
    pub fn confirm(&mut self, probe: usize) {
        for index in take(&mut self.point.open) {
            self.pieces[index].after.push(probe);
        }
    }

    /// Code can begin to run here without reaching a probe.
    pub fn lose_track(&mut self) {
        self.unseen_after = Some(self.probes - 1);
    }

    /// Here the code can panic, or go on elsewhere.
    pub fn may_leave(&mut self) {
        self.point.is_certain = false;
    }

    /// Here the code can wait. A later probe may then be reached in another stretch than the code so far.
    pub fn may_wait(&mut self) {
        self.may_leave();
        self.point.open.clear();
        self.point.waits += 1;
    }

    /// A statement begins here.
    pub fn begin_statement(&mut self) {
        self.point.begun.clear();
    }

    /// The statement goes on here after a wait. So none of its lines so far counts as skipped in that stretch.
    pub fn resume(&mut self) {
        for (line, is_bracket) in BTreeSet::from_iter(self.point.begun.clone()) {
            self.pieces.push(Piece { is_certain: false, ..self.piece(line, is_bracket) });
        }
    }

    /// Whether this point is reached whenever its gate is.
    pub fn is_certain(&self) -> bool {
        self.point.is_certain
    }

    /// Whether some line would get its mark only from a probe here.
    pub fn has_unproven_line(&self) -> bool {
        let open = || self.point.open.iter().map(|index| &self.pieces[*index]).filter(|piece| !piece.is_bracket);
        let proven = BTreeSet::from_iter(open().filter(|piece| piece.is_certain).map(|piece| piece.line));
        open().any(|piece| !proven.contains(&piece.line))
    }

    /// Code of this line runs at this point.
    pub fn code(&mut self, line: usize) {
        self.add(line, false);
    }

    /// A bracket of this line is passed at this point.
    pub fn bracket(&mut self, line: usize) {
        self.add(line, true);
    }

    /// Code of these lines may run at this point, and no probe can prove that it did.
    pub fn maybe(&mut self, lines: RangeInclusive<usize>) {
        for line in lines {
            self.point.begun.push((line, false));
            self.pieces.push(Piece { is_certain: false, ..self.piece(line, false) });
        }
    }

    /// These lines lead to the next gate, as the pattern of an arm does.
    pub fn heading(&mut self, lines: RangeInclusive<usize>) {
        self.entered.extend(lines.map(|line| (line, false)));
    }

    /// This line has the brace that leads to the next gate.
    pub fn opening_brace(&mut self, line: usize) {
        self.entered.push((line, true));
    }

    /// Whether some lines wait for the next gate.
    pub fn has_heading(&self) -> bool {
        !self.entered.is_empty()
    }

    /// Begins a branch.
    pub fn fork(&mut self) -> Point {
        self.may_leave();
        let fork = self.point.clone();
        self.point.begun.clear();
        fork
    }

    /// Ends the branch that began at this point.
    pub fn join(&mut self, fork: Point) {
        let has_waited = self.point.waits > fork.waits;
        self.point = fork;
        if has_waited {
            self.may_wait();
        }
    }

    /// Begins code that runs at another time.
    pub fn leave(&mut self) -> Point {
        take(&mut self.point)
    }

    /// Ends the code that runs at another time.
    pub fn come_back(&mut self, outer: Point) {
        self.point = outer;
    }

    fn piece(&self, line: usize, is_bracket: bool) -> Piece {
        Piece {
            line,
            before: self.point.gate..self.probes,
            after: Vec::new(),
            is_certain: self.point.is_certain,
            has_unseen_way_in: self.unseen_after.is_some_and(|probe| probe >= self.point.gate),
            is_bracket,
        }
    }

    fn add(&mut self, line: usize, is_bracket: bool) {
        self.point.begun.push((line, is_bracket));
        let piece = self.piece(line, is_bracket);
        let says_as_much = |last: &Piece| {
            (last.line, &last.before, last.has_unseen_way_in) == (line, &piece.before, piece.has_unseen_way_in)
                && (is_bracket || !last.is_bracket)
        };
        if !self.point.open.last().is_some_and(|last| says_as_much(&self.pieces[*last])) {
            self.point.open.push(self.pieces.len());
            self.pieces.push(piece);
        }
    }
}
