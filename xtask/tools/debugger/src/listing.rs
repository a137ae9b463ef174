//! The lines that ran in a step, with their values. The page and the terminal both show these.

use std::collections::{BTreeMap, BTreeSet};

use report::trail::{CallSite, EffectKind, Hit, RecordedStep, Recording, Stop, Stretch};
use serde::Serialize;

use crate::copy::ProbedCopy;
use crate::marks::{Mark, Marker};
use crate::notes::{Note, effect_in_words, moment_of_crash, prevented_in_words, with_counts};
use crate::probes::Map;

/// This many lines in a row that did not run are still shown.
const MAX_UNFOLDED_LINES: usize = 2;

/// The code of one step.
#[derive(Debug, Serialize)]
pub struct Listing {
    /// Its functions, in the order in which they were entered.
    pub functions: Vec<Excerpt>,
    /// The file and the line of each of the step's messages to other nodes, where they are known.
    pub sends: Vec<Option<Place>>,
    /// The lines that have set a timer.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub timers: BTreeSet<Place>,
    /// The lines that have written to the disk.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub writes: BTreeSet<Place>,
}

/// One function in one stretch.
#[derive(Debug, Serialize)]
pub struct Excerpt {
    /// For the first function of a stretch of async code: its virtual time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_ms: Option<u64>,
    /// The index of its file.
    pub file: usize,
    /// Its index in the map.
    #[serde(skip)]
    function: usize,
    /// Its lines, without blank ones and comments.
    pub rows: Vec<Row>,
}

/// One line, or several that are folded.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Row {
    /// A line that ran.
    Ran {
        /// Its number, from 1.
        line: usize,
        /// What is known of it.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        notes: Vec<Note>,
    },
    /// The line at which the node crashes or the code panics.
    Stopped {
        /// Its number.
        line: usize,
        /// What is known of it.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        notes: Vec<Note>,
        /// What happens there.
        words: String,
    },
    /// A line that would have run without the crash.
    Prevented {
        /// Its number.
        line: usize,
        /// The effects that it would have had.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        notes: Vec<Note>,
    },
    /// A line that did not run.
    Skipped {
        /// Its number.
        line: usize,
    },
    /// A line of which no probe tells whether it ran.
    Unmarked {
        /// Its number.
        line: usize,
    },
    /// Lines that did not run.
    Folded {
        /// The number of the first.
        line: usize,
        /// The number of the last.
        last: usize,
    },
}

impl Row {
    /// The number of its first line.
    pub fn line(&self) -> usize {
        let (Row::Ran { line, .. }
        | Row::Stopped { line, .. }
        | Row::Prevented { line, .. }
        | Row::Skipped { line }
        | Row::Unmarked { line }
        | Row::Folded { line, .. }) = self;
        *line
    }
}

/// The index of a file, and a line in it.
type Place = (usize, usize);

/// The line at which a crash or a panic comes.
struct StopLine {
    function: usize,
    line: usize,
    words: String,
}

/// Turns recordings into listings.
pub struct Lister<'a> {
    copy: &'a ProbedCopy,
    map: &'a Map,
    /// The lines of each file.
    lines: Vec<Vec<&'a str>>,
    /// For each function, what tells which of its lines ran.
    markers: Vec<Marker>,
    /// The stretches of async code by their virtual time, each with the number of its step.
    instants: BTreeMap<u64, Vec<(usize, &'a Stretch)>>,
    /// The files by the names that the compiler has for their copies.
    files: BTreeMap<String, Option<usize>>,
}

impl<'a> Lister<'a> {
    /// For the steps of this recording, which has the probes of this map.
    pub fn new(copy: &'a ProbedCopy, map: &'a Map, recording: &'a Recording) -> Self {
        let lines = Vec::from_iter(copy.files.iter().map(|file| Vec::from_iter(file.text.lines())));
        let marker = |index| Marker::new(map, index, &lines[map.functions[index].file]);
        let markers = (0..map.functions.len()).map(marker).collect();
        let mut instants: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for step in &recording.steps {
            for (at_ms, stretch) in step.stretches.iter().filter_map(|it| Some((it.at_ms?, it))) {
                instants.entry(at_ms).or_default().push((step.number, stretch));
            }
        }
        Lister { copy, map, lines, markers, instants, files: BTreeMap::new() }
    }

    /// The text of a line.
    pub fn line(&self, file: usize, line: usize) -> &'a str {
        self.lines[file][line - 1]
    }

    /// The code of a step; `None` if none of the learner's ran in it.
    pub fn listing(&mut self, step: &RecordedStep) -> Option<Listing> {
        for name in step.stretches.iter().flat_map(file_names) {
            if !self.files.contains_key(name) {
                self.files.insert(name.clone(), self.copy.index_of(name));
            }
        }
        let sites = || step.stretches.iter().flat_map(|stretch| effects_of(stretch).0);
        let sends = sites().filter(|site| site.kind == EffectKind::Send);
        let mut sends = Vec::from_iter(sends.map(|site| self.place_of(site)));
        // A layer may hold messages back. Then it is not known which is which.
        if sends.len() != step.sends.len() {
            sends.clear();
        }
        let lines_of = |kind| sites().filter(|site| site.kind == kind).filter_map(|site| self.place_of(site)).collect();
        let mut names = step.sends.iter().take(sends.len());
        let mut functions =
            Vec::from_iter(step.stretches.iter().flat_map(|stretch| self.excerpts(step.number, stretch, &mut names)));
        // The title of the step has the arguments of its first handler.
        if let Some(Excerpt { function, rows, .. }) = functions.first_mut()
            && ["on_message", "on_timer"].contains(&self.map.functions[*function].name.as_str())
            && let [Row::Ran { notes, .. }, _, ..] = &mut rows[..]
        {
            notes.clear();
        }
        let timers = lines_of(EffectKind::SetTimer);
        let writes = lines_of(EffectKind::Write);
        (!functions.is_empty()).then_some(Listing { functions, sends, timers, writes })
    }

    fn place_of(&self, site: &CallSite) -> Option<Place> {
        Some((self.files[&site.file]?, site.line as usize))
    }

    /// How often each probe has been hit at the instant of a stretch, in the steps before that with this number.
    fn earlier_hits(&self, step: usize, stretch: &Stretch) -> BTreeMap<usize, u64> {
        let of_its_instant = stretch.at_ms.and_then(|at_ms| self.instants.get(&at_ms)).into_iter().flatten();
        let mut counts = BTreeMap::new();
        for hit in of_its_instant.take_while(|(number, _)| *number < step).flat_map(|(_, it)| &it.hits) {
            *counts.entry(hit.probe as usize).or_default() += u64::from(hit.count);
        }
        counts
    }

    fn excerpts<'s>(
        &self,
        step: usize,
        stretch: &Stretch,
        sends: &mut impl Iterator<Item = &'s String>,
    ) -> Vec<Excerpt> {
        let mut functions = Vec::new();
        for probe in stretch.hits.iter().filter_map(|hit| self.map.probes.get(hit.probe as usize)) {
            if !functions.contains(&probe.function) {
                functions.push(probe.function);
            }
        }
        let mut notes = self.notes(stretch, sends);
        let stop = self.stop_line(stretch, &functions);
        let earlier = self.earlier_hits(step, stretch);
        let mut at_ms = stretch.at_ms;
        let excerpt = |function: usize| {
            let file = self.map.functions[function].file;
            let stop = stop.as_ref().filter(|stop| stop.function == function);
            let mut rows = self.rows(function, stretch, &earlier, stop, &mut notes);
            let is_only_closing = |row: &Row| {
                !matches!(row, Row::Stopped { .. })
                    && self.line(file, row.line()).chars().all(|it| " \t});,".contains(it))
            };
            while rows.len() > 1 && rows.last().is_some_and(is_only_closing) {
                rows.pop();
            }
            Excerpt { at_ms: at_ms.take(), file, function, rows: folded(rows) }
        };
        functions.into_iter().map(excerpt).collect()
    }

    fn notes<'s>(&self, stretch: &Stretch, sends: &mut impl Iterator<Item = &'s String>) -> BTreeMap<Place, Vec<Note>> {
        let mut notes: BTreeMap<Place, Vec<Note>> = BTreeMap::new();
        for hit in &stretch.hits {
            let Some(probe) = self.map.probes.get(hit.probe as usize) else { continue };
            let place = (self.map.functions[probe.function].file, *probe.lines.start());
            notes.entry(place).or_default().extend(Note::of(probe, hit));
        }
        let (done, prevented) = effects_of(stretch);
        let in_words = |kind| effect_in_words(kind, if kind == EffectKind::Send { sends.next() } else { None });
        for (place, words) in self.effects_by_line(done, in_words) {
            notes.entry(place).or_default().push(Note::Effect(words));
        }
        for (place, words) in self.effects_by_line(prevented, prevented_in_words) {
            notes.entry(place).or_default().push(Note::Prevented(words));
        }
        notes
    }

    fn effects_by_line(
        &self,
        sites: &[CallSite],
        mut in_words: impl FnMut(EffectKind) -> String,
    ) -> Vec<(Place, String)> {
        let mut effects: BTreeMap<Place, Vec<String>> = BTreeMap::new();
        for site in sites {
            let words = in_words(site.kind);
            if let Some(place) = self.place_of(site) {
                effects.entry(place).or_default().push(words);
            }
        }
        effects.into_iter().map(|(place, words)| (place, with_counts(&words))).collect()
    }

    /// If the stop is in none of these functions, such as in a library, it is shown at the last line that was reached.
    fn stop_line(&self, stretch: &Stretch, functions: &[usize]) -> Option<StopLine> {
        let (place, last_probe, what, when) = match stretch.stop.as_ref()? {
            Stop::Crash { at: Some((side, site)), last_probe, .. } => {
                let when = format!(", {}", moment_of_crash(*side, site, &stretch.effects));
                (self.place_of(site), last_probe, "the node crashes", when)
            }
            Stop::Crash { at: None, last_probe, .. } => (None, last_probe, "the node crashes", String::new()),
            Stop::Panic { place, last_probe } => {
                let place = place.as_ref().and_then(|it| Some((self.files[&it.file]?, it.line)));
                (place, last_probe, "your code panics", String::new())
            }
        };
        if let Some((file, line)) = place {
            let around = functions.iter().map(|index| (*index, &self.map.functions[*index]));
            let around = around.filter(|(_, function)| function.file == file && function.lines.contains(&line));
            if let Some((function, _)) = around.max_by_key(|(_, function)| function.lines.start()) {
                return Some(StopLine { function, line, words: format!("{what} here{when}") });
            }
        }
        let probe = self.map.probes.get((*last_probe)? as usize)?;
        let words = format!("{what} in or after this line{when}");
        Some(StopLine { function: probe.function, line: *probe.lines.start(), words })
    }

    /// Takes the notes of these rows out of `notes`.
    fn rows(
        &self,
        function: usize,
        stretch: &Stretch,
        earlier: &BTreeMap<usize, u64>,
        stop: Option<&StopLine>,
        notes: &mut BTreeMap<Place, Vec<Note>>,
    ) -> Vec<Row> {
        let file = self.map.functions[function].file;
        let marks = |hits| BTreeMap::from_iter(self.markers[function].marks(&by_probe(hits)));
        let without_crash = match &stretch.stop {
            Some(Stop::Crash { hits_without_it, .. }) => marks(hits_without_it),
            _ => BTreeMap::new(),
        };
        let is_exact = !matches!(stretch.stop, Some(Stop::Crash { at: None, .. }));
        let unfinished = self.markers[function].unfinished_lines(earlier);
        let mut marks = marks(&stretch.hits);
        marks.extend(stop.map(|stop| (stop.line, Mark::Ran)));
        let row = |(line, mark): (usize, Mark)| {
            let notes = notes.remove(&(file, line)).unwrap_or_default();
            if let Some(stop) = stop.filter(|stop| stop.line == line) {
                return Row::Stopped { line, notes, words: stop.words.clone() };
            }
            let is_after_the_crash = |note: &Note| !without_crash.is_empty() && matches!(note, Note::Prevented(_));
            let would_run = without_crash.get(&line);
            match mark {
                Mark::Ran => Row::Ran { line, notes },
                _ if !notes.iter().all(is_after_the_crash) => Row::Ran { line, notes },
                _ if !notes.is_empty() => Row::Prevented { line, notes },
                Mark::Skipped if unfinished.contains(&line) => Row::Unmarked { line },
                Mark::Skipped if !is_exact && would_run != Some(&Mark::Skipped) => Row::Unmarked { line },
                Mark::Skipped if would_run == Some(&Mark::Ran) => Row::Prevented { line, notes },
                Mark::Skipped => Row::Skipped { line },
                Mark::Unknown => Row::Unmarked { line },
            }
        };
        marks.into_iter().map(row).collect()
    }
}

/// The effects of a stretch that have taken place, and those that are known not to have.
fn effects_of(stretch: &Stretch) -> (&[CallSite], &[CallSite]) {
    match &stretch.stop {
        None | Some(Stop::Crash { at: None, .. }) => (&stretch.effects, &[]),
        Some(Stop::Crash { prevented, .. }) => (&stretch.effects, prevented),
        Some(Stop::Panic { .. }) => (&[], &stretch.effects),
    }
}

/// The files that a stretch names.
fn file_names(stretch: &Stretch) -> impl Iterator<Item = &String> {
    let (done, prevented) = effects_of(stretch);
    let panic = if let Some(Stop::Panic { place, .. }) = &stretch.stop { place.as_ref() } else { None };
    done.iter().chain(prevented).map(|site| &site.file).chain(panic.map(|place| &place.file))
}

fn by_probe(hits: &[Hit]) -> BTreeMap<usize, &Hit> {
    hits.iter().map(|hit| (hit.probe as usize, hit)).collect()
}

/// Folds long series of lines that did not run. The first line names the function, so it stays.
fn folded(rows: Vec<Row>) -> Vec<Row> {
    let mut out = Vec::new();
    let mut skipped = Vec::new();
    let flush = |out: &mut Vec<Row>, skipped: &mut Vec<usize>| match std::mem::take(skipped)[..] {
        ref few if few.len() <= MAX_UNFOLDED_LINES => out.extend(few.iter().map(|line| Row::Skipped { line: *line })),
        ref many => out.push(Row::Folded { line: many[0], last: many[many.len() - 1] }),
    };
    for row in rows {
        match row {
            Row::Skipped { line } if !out.is_empty() => skipped.push(line),
            row => {
                flush(&mut out, &mut skipped);
                out.push(row);
            }
        }
    }
    flush(&mut out, &mut skipped);
    out
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    /// The event in `report` ends the first step. In the next one that call returns, and the function is called again.
    #[test]
    fn a_statement_that_an_event_has_split_is_not_skipped_in_the_next_step() {
        let source = "fn f(is_late: bool) -> u8 {\nif is_late {\nreturn report() + 1;\n}\n0\n}";
        let scratch = Scratch::new("split-statement");
        scratch.write("f.rs", source);
        let copy = ProbedCopy::of(&scratch.0, &[scratch.path("f.rs")], scratch.path("copy"));
        let mut map = Map::default();
        map.instrument(0, source, &|_| true).unwrap();
        let step = |number: usize, at_ms: u64, lines: [usize; 3]| {
            let mut stretch = Stretch::default();
            stretch.at_ms = Some(at_ms);
            for (probe, _) in (0..).zip(&map.probes).filter(|(_, probe)| lines.contains(probe.lines.start())) {
                let mut hit = Hit::default();
                (hit.probe, hit.count) = (probe, 1);
                stretch.hits.push(hit);
            }
            let mut step = RecordedStep::default();
            (step.number, step.stretches) = (number, vec![stretch]);
            step
        };
        let mut recording = Recording::default();
        recording.steps = vec![step(1, 7, [1, 2, 3]), step(2, 7, [1, 2, 5]), step(3, 8, [1, 2, 5])];
        let mut lister = Lister::new(&copy, &map, &recording);
        let rows = recording.steps.iter().map(|step| lister.listing(step).unwrap().functions.remove(0).rows.remove(2));
        let expected = [Row::Ran { line: 3, notes: Vec::new() }, Row::Unmarked { line: 3 }, Row::Skipped { line: 3 }];
        assert_eq!(Vec::from_iter(rows), expected);
    }
}
