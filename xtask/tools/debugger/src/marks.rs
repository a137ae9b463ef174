//! Which lines of a function ran, given the probes that were hit.

use std::collections::BTreeMap;

use report::trail::Hit;

use crate::probes::{Map, Probe};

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
    /// Its lines that have code, each with the probes that say whether it ran.
    owners: BTreeMap<usize, Vec<usize>>,
}

impl Marker {
    /// For the function with this index, whose file has these lines.
    pub fn new(map: &Map, function: usize, lines: &[&str]) -> Self {
        let probes = Vec::from_iter(map.probes.iter().enumerate().filter(|(_, probe)| probe.function == function));
        let is_code = |line: &usize| {
            let text = lines[line - 1].trim_start();
            !text.is_empty() && !text.starts_with("//")
        };
        let lines = map.functions[function].lines.clone().filter(is_code);
        Marker { owners: lines.map(|line| (line, owners(&probes, line))).collect() }
    }

    /// Each line with its mark, for a stretch with these hits. Their keys are the numbers of the probes.
    pub fn marks(&self, hits: &BTreeMap<usize, &Hit>) -> impl Iterator<Item = (usize, Mark)> {
        self.owners.iter().map(|(line, owners)| match owners.iter().any(|probe| hits.contains_key(probe)) {
            true => (*line, Mark::Ran),
            false if owners.is_empty() => (*line, Mark::Unknown),
            false => (*line, Mark::Skipped),
        })
    }
}

/// The probes that say whether a line ran: those that begin in it, or else that of the innermost code around it.
fn owners(probes: &[(usize, &Probe)], line: usize) -> Vec<usize> {
    let beginning =
        Vec::from_iter(probes.iter().filter(|(_, it)| *it.lines.start() == line).map(|(number, _)| *number));
    if !beginning.is_empty() {
        return beginning;
    }
    let around = probes.iter().rfind(|(_, probe)| probe.lines.contains(&line));
    Vec::from_iter(around.map(|(number, _)| *number))
}
