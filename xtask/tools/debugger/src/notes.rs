//! The words beside a line: its values, its effects, and the crash or the panic that comes there.

use report::trail::{CallSite, EffectKind, Hit, Side};
use serde::Serialize;

use crate::probes::{Probe, ProbeKind};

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
    /// Effects that did not take place, because of a crash or a panic.
    Prevented(String),
}

impl Note {
    /// Its words.
    pub fn text(&self) -> &str {
        let (Note::Condition(text) | Note::Value(text) | Note::Effect(text) | Note::Prevented(text)) = self;
        text
    }

    /// What a probe has reported, if it reports anything.
    pub fn of(probe: &Probe, hit: &Hit) -> Option<Self> {
        match &probe.kind {
            _ if hit.values.is_empty() => None,
            ProbeKind::Condition => Some(Note::Condition(results(hit))),
            ProbeKind::Value(name) => Some(Note::Value(format!("{name} = {}", values(hit)))),
            _ => None,
        }
    }
}

fn counted(words: &str, count: usize) -> String {
    if count > 1 { format!("{words} ({count} times)") } else { words.to_owned() }
}

fn in_order(parts: &[String]) -> String {
    parts.join(", then ").replace("then …, then", "…,")
}

fn values(Hit { count, values, .. }: &Hit) -> String {
    match *count as usize {
        count if count != values.len() => counted(&in_order(values), count),
        count if values.iter().all(|value| *value == values[0]) => counted(&values[0], count),
        _ => in_order(values),
    }
}

fn results(Hit { count, values, repeats, .. }: &Hit) -> String {
    let parts = values.iter().zip(repeats).map(|(result, repeats)| counted(result, *repeats as usize));
    let results = in_order(&Vec::from_iter(parts));
    if repeats.contains(&0) { format!("{results}; tested {count} times in all") } else { results }
}

/// `send` is the message and its receiver, if they are known.
pub fn effect_in_words(kind: EffectKind, send: Option<&String>) -> String {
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

/// An effect that a crash has prevented.
pub fn prevented_in_words(kind: EffectKind) -> String {
    match kind {
        EffectKind::Send | EffectKind::SendToSelf => "the message is never sent",
        EffectKind::SetTimer => "the timer is never set",
        EffectKind::CancelTimer => "the timer is never cancelled",
        EffectKind::Write => "the write never happens",
        EffectKind::Sync => "the sync never happens",
        _ => "the output is never given",
    }
    .to_owned()
}

/// When a crash on this side of an effect comes. `done` has the effects that have taken place in its stretch.
pub fn moment_of_crash(side: Side, site: &CallSite, done: &[CallSite]) -> String {
    let effect = effect_in_words(site.kind, None);
    match side {
        Side::Before if done.contains(site) => format!("before it {effect} again"),
        Side::Before => format!("before it {effect}"),
        Side::After => format!("right after it {effect}"),
    }
}

/// The different ones of these, each with its count. Of many, only the first few.
pub fn with_counts(all: &[String]) -> String {
    const MAX_KINDS: usize = 4;
    let kinds = all.iter().enumerate().filter(|(index, words)| !all[..*index].contains(words));
    let count = |words: &String| all.iter().filter(|other| *other == words).count();
    let mut kinds = Vec::from_iter(kinds.map(|(_, words)| counted(words, count(words))));
    if kinds.len() > MAX_KINDS {
        let more = kinds.split_off(MAX_KINDS - 1).len();
        kinds.push(format!("and {more} more"));
    }
    kinds.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn results_of(count: u32, runs: &[(&str, u32)]) -> String {
        let mut hit = Hit::default();
        hit.count = count;
        (hit.values, hit.repeats) = runs.iter().map(|(result, repeats)| ((*result).to_owned(), *repeats)).unzip();
        results(&hit)
    }

    #[test]
    fn a_condition_has_its_results_in_order_each_with_its_count() {
        let rare = [("false", 700), ("true", 1), ("false", 299)];
        assert_eq!(results_of(1_000, &rare), "false (700 times), then true, then false (299 times)");
        let alternating = [("true", 1), ("…", 0), ("false", 2)];
        assert_eq!(results_of(90, &alternating), "true, …, false (2 times); tested 90 times in all");
    }
}
