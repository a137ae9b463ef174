//! The lines that ran in a step, with their values. The page and the terminal both show these.

use std::collections::BTreeMap;

use report::trail::{EffectKind, Hit, RecordedStep, Stretch};
use serde::Serialize;

use crate::copy::ProbedCopy;
use crate::marks::{Mark, Marker};
use crate::probes::{Map, Probe, ProbeKind};

/// This many lines in a row that did not run are still shown.
const MAX_UNFOLDED_LINES: usize = 2;

/// The code of one step.
#[derive(Debug, Serialize)]
pub struct Listing {
    /// Its functions, in the order in which they were entered.
    pub functions: Vec<Excerpt>,
    /// The file and the line of each of the step's messages to other nodes, where they are known.
    pub sends: Vec<Option<(usize, usize)>>,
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

/// A remark beside a line.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", content = "text", rename_all = "snake_case")]
pub enum Note {
    /// The results of a condition.
    Condition(String),
    /// A variable and its values.
    Value(String),
    /// A send, a timer, an output or a write.
    Effect(String),
}

impl Note {
    /// Its words.
    pub fn text(&self) -> &str {
        let (Note::Condition(text) | Note::Value(text) | Note::Effect(text)) = self;
        text
    }
}

/// Turns recordings into listings.
pub struct Lister<'a> {
    copy: &'a ProbedCopy,
    map: &'a Map,
    /// The lines of each file.
    lines: Vec<Vec<&'a str>>,
    /// For each function, what tells which of its lines ran.
    markers: Vec<Marker>,
    /// The files by the names that the compiler has for their copies.
    files: BTreeMap<String, Option<usize>>,
}

impl<'a> Lister<'a> {
    /// For the probes of this map.
    pub fn new(copy: &'a ProbedCopy, map: &'a Map) -> Self {
        let lines = Vec::from_iter(copy.files.iter().map(|file| Vec::from_iter(file.text.lines())));
        let marker = |index| Marker::new(map, index, &lines[map.functions[index].file]);
        let markers = (0..map.functions.len()).map(marker).collect();
        Lister { copy, map, lines, markers, files: BTreeMap::new() }
    }

    /// The text of a line.
    pub fn line(&self, file: usize, line: usize) -> &'a str {
        self.lines[file][line - 1]
    }

    /// The code of a step; `None` if none of the learner's ran in it.
    pub fn listing(&mut self, step: &RecordedStep) -> Option<Listing> {
        let sites = || step.stretches.iter().flat_map(|stretch| &stretch.effects);
        for site in sites() {
            if !self.files.contains_key(&site.file) {
                self.files.insert(site.file.clone(), self.copy.index_of(&site.file));
            }
        }
        let sends = sites().filter(|site| site.kind == EffectKind::Send);
        let mut sends = Vec::from_iter(sends.map(|site| Some((self.files[&site.file]?, site.line as usize))));
        // A layer may hold messages back, and a crash may prevent some. Then it is not known which is which.
        if sends.len() != step.sends.len() {
            sends.clear();
        }
        let mut names = step.sends.iter().take(sends.len());
        let mut functions =
            Vec::from_iter(step.stretches.iter().flat_map(|stretch| self.excerpts(stretch, &mut names)));
        // The title of the step has the arguments of its first handler.
        if let Some(Excerpt { function, rows, .. }) = functions.first_mut()
            && ["on_message", "on_timer"].contains(&self.map.functions[*function].name.as_str())
            && let [Row::Ran { notes, .. }, _, ..] = &mut rows[..]
        {
            notes.clear();
        }
        (!functions.is_empty()).then_some(Listing { functions, sends })
    }

    fn excerpts<'s>(&self, stretch: &Stretch, sends: &mut impl Iterator<Item = &'s String>) -> Vec<Excerpt> {
        let hits = BTreeMap::from_iter(stretch.hits.iter().map(|hit| (hit.probe as usize, hit)));
        let mut notes: BTreeMap<(usize, usize), Vec<Note>> = BTreeMap::new();
        let mut functions = Vec::new();
        for hit in &stretch.hits {
            let Some(probe) = self.map.probes.get(hit.probe as usize) else { continue };
            if !functions.contains(&probe.function) {
                functions.push(probe.function);
            }
            let place = (self.map.functions[probe.function].file, *probe.lines.start());
            notes.entry(place).or_default().extend(note_of(probe, hit));
        }
        let mut effects: BTreeMap<(usize, usize), Vec<String>> = BTreeMap::new();
        for site in &stretch.effects {
            let words = effect_in_words(site.kind, if site.kind == EffectKind::Send { sends.next() } else { None });
            self.files[&site.file]
                .into_iter()
                .for_each(|file| effects.entry((file, site.line as usize)).or_default().push(words.clone()));
        }
        for (place, words) in effects {
            notes.entry(place).or_default().push(Note::Effect(with_counts(&words)));
        }
        let mut at_ms = stretch.at_ms;
        let excerpt = |function: usize| {
            let file = self.map.functions[function].file;
            let row = |(line, mark): (usize, Mark)| {
                let notes = notes.remove(&(file, line)).unwrap_or_default();
                match mark {
                    Mark::Ran => Row::Ran { line, notes },
                    _ if !notes.is_empty() => Row::Ran { line, notes },
                    Mark::Skipped => Row::Skipped { line },
                    Mark::Unknown => Row::Unmarked { line },
                }
            };
            let mut rows = Vec::from_iter(self.markers[function].marks(&hits).map(row));
            let is_only_closing = |row: &Row| match row {
                Row::Ran { line, .. } | Row::Skipped { line } | Row::Unmarked { line } => {
                    self.line(file, *line).chars().all(|it| " \t});,".contains(it))
                }
                Row::Folded { .. } => false,
            };
            while rows.len() > 1 && rows.last().is_some_and(is_only_closing) {
                rows.pop();
            }
            Excerpt { at_ms: at_ms.take(), file, function, rows: folded(rows) }
        };
        functions.into_iter().map(excerpt).collect()
    }
}

fn note_of(probe: &Probe, hit: &Hit) -> Option<Note> {
    let first = hit.values.first()?;
    let is_complete = hit.values.len() == hit.count as usize;
    let values = match hit.count {
        1 => first.clone(),
        count if is_complete && hit.values.iter().all(|value| value == first) => format!("{first} ({count} times)"),
        _ if is_complete => hit.values.join(", then "),
        count => format!("{} ({count} times)", hit.values.join(", then ").replace("then …, then", "…,")),
    };
    match &probe.kind {
        ProbeKind::Line => None,
        ProbeKind::Condition => Some(Note::Condition(values)),
        ProbeKind::Value(name) => Some(Note::Value(format!("{name} = {values}"))),
    }
}

fn effect_in_words(kind: EffectKind, send: Option<&String>) -> String {
    match kind {
        EffectKind::Send => return format!("sends {}", send.map_or("a message", String::as_str)),
        EffectKind::SendToSelf => "sends a message to itself",
        EffectKind::SetTimer => "sets a timer",
        EffectKind::CancelTimer => "cancels a timer",
        EffectKind::Write => "writes to the disk",
        EffectKind::Sync => "syncs the disk",
        _ => "gives an output",
    }
    .to_owned()
}

/// The different ones of these, each with its count. Of many, only the first few.
fn with_counts(all: &[String]) -> String {
    const MAX_KINDS: usize = 4;
    let kinds = all.iter().enumerate().filter(|(index, words)| !all[..*index].contains(words));
    let counted = |(_, words): (_, &String)| match all.iter().filter(|other| *other == words).count() {
        1 => words.clone(),
        count => format!("{words} ({count} times)"),
    };
    let mut kinds = Vec::from_iter(kinds.map(counted));
    if kinds.len() > MAX_KINDS {
        let more = kinds.split_off(MAX_KINDS - 1).len();
        kinds.push(format!("and {more} more"));
    }
    kinds.join(", ")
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
