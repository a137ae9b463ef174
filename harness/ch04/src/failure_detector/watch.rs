//! Who suspected whom, and who was down, from when to when: read from the history of a run.

use std::collections::BTreeMap;
use std::ops::Range;

use explore::{Breach, Verdict};
use harness::NodeId;
use harness::processes::{self, Fact, Noted};
use render::explain::list_in_words;
use sim::Fault;

use super::contract::Detection;

pub type History = processes::History<Detection>;

/// A period in which one node suspected another.
#[derive(Clone, Copy)]
pub struct Suspicion<'a> {
    pub by: NodeId,
    pub of: NodeId,
    pub from_ms: u64,
    /// The first moment after the suspicion, or the end of the run.
    pub until_ms: u64,
    began: &'a Noted<Detection>,
    /// The fact that ended the suspicion. `None` if it lasted to the end of the run.
    pub ended: Option<&'a Noted<Detection>>,
}

/// A period in which a node was down.
#[derive(Clone, Copy)]
pub struct Absence {
    pub node: NodeId,
    pub from_ms: u64,
    /// When the node was back. `None` if it never came back.
    pub until_ms: Option<u64>,
}

/// All suspicions and absences of a run.
pub struct Watch<'a> {
    pub seen: &'a History,
    pub suspicions: Vec<Suspicion<'a>>,
    pub absences: Vec<Absence>,
}

impl<'a> Watch<'a> {
    pub fn of(seen: &'a History) -> Self {
        let mut watch = Watch { seen, suspicions: Vec::new(), absences: Vec::new() };
        let mut open = vec![BTreeMap::new(); seen.run.nodes];
        for noted in &seen.facts {
            let (by, at_ms) = (noted.node, noted.at_ms());
            let absence = watch.absences.iter_mut().rfind(|absence| absence.node == by && absence.until_ms.is_none());
            let suspects = match (&noted.fact, absence) {
                (Fact::Shows(suspects), absence) => {
                    absence.into_iter().for_each(|absence| absence.until_ms = Some(at_ms));
                    suspects.clone()
                }
                (Fact::Crashed, None) => {
                    watch.absences.push(Absence { node: by, from_ms: at_ms, until_ms: None });
                    Default::default()
                }
                _ => continue,
            };
            let (open, suspicions) = (&mut open[by.index()], &mut watch.suspicions);
            open.retain(|of, place: &mut usize| {
                let lasts = suspects.contains(of);
                if !lasts {
                    suspicions[*place] = Suspicion { until_ms: at_ms, ended: Some(noted), ..suspicions[*place] };
                }
                lasts
            });
            for of in suspects {
                open.entry(of).or_insert_with(|| {
                    let (until_ms, began) = (seen.run.end_ms, noted);
                    suspicions.push(Suspicion { by, of, from_ms: at_ms, until_ms, began, ended: None });
                    suspicions.len() - 1
                });
            }
        }
        watch
    }

    /// The suspicions of other nodes. A separate promise says that no node suspects itself.
    pub fn of_others(&self) -> impl Iterator<Item = &Suspicion<'a>> {
        self.suspicions.iter().filter(|suspicion| suspicion.by != suspicion.of)
    }

    /// Which node was paused, from when to when. Each pause of a node that stutters is listed.
    pub fn pauses(&self) -> impl Iterator<Item = (NodeId, u64, u64)> {
        self.seen.faults.iter().flat_map(|fault| match *fault {
            Fault::Pause { node, span } => vec![(node, span.from_ms, span.until_ms)],
            Fault::Stutter { node, still_ms, going_ms, span } => (span.from_ms..span.until_ms)
                .step_by((still_ms + going_ms) as usize)
                .map(|from_ms| (node, from_ms, span.until_ms.min(from_ms + still_ms)))
                .collect(),
            _ => Vec::new(),
        })
    }

    /// From when to when the network was partitioned.
    pub fn partitions(&self) -> impl Iterator<Item = (u64, u64)> {
        self.seen.faults.iter().filter_map(|fault| match fault {
            Fault::Partition { span, .. } => Some((span.from_ms, span.until_ms)),
            _ => None,
        })
    }

    /// From when to when each pause and each partition lasted. A crash and a restart are moments without a length.
    pub fn faults(&self) -> impl Iterator<Item = (u64, u64)> {
        let moments = self.absences.iter().flat_map(|absence| [Some(absence.from_ms), absence.until_ms]).flatten();
        let pauses = self.pauses().map(|(_, from_ms, until_ms)| (from_ms, until_ms));
        pauses.chain(self.partitions()).chain(moments.map(|at_ms| (at_ms, at_ms)))
    }

    /// The start of the first fault that is not over at `after_ms`, or the end of the run.
    pub fn calm_until_ms(&self, after_ms: u64) -> u64 {
        let later = self.faults().filter(|(_, until_ms)| *until_ms > after_ms);
        later.map(|(from_ms, _)| from_ms).fold(self.seen.run.end_ms, u64::min)
    }

    /// The first suspicion of another node that `is_wrong` selects, and that holds at some time in a period.
    pub fn during(&self, ms: Range<u64>, is_wrong: impl Fn(&Suspicion<'_>) -> bool) -> Option<&Suspicion<'a>> {
        let holds = |it: &Suspicion<'_>| ms.contains(&it.from_ms) || (it.from_ms..it.until_ms).contains(&ms.start);
        self.of_others().find(|it| !ms.is_empty() && holds(it) && is_wrong(it))
    }

    pub fn is_away(&self, node: NodeId, at_ms: u64) -> bool {
        let covers =
            |absence: &Absence| absence.from_ms <= at_ms && absence.until_ms.is_none_or(|until_ms| at_ms < until_ms);
        self.absences.iter().any(|absence| absence.node == node && covers(absence))
    }

    /// Checks that from `from_ms` on, every node that is up suspects a node for as long as that node is down.
    pub fn is_sure_of(&self, dead: &Absence, from_ms: u64, why: &str) -> Verdict {
        let of = dead.node;
        for by in self.seen.nodes().filter(|by| !self.is_away(*by, from_ms)) {
            let crashes = self.absences.iter().filter(|absence| absence.node == by && absence.from_ms > from_ms);
            let until_ms =
                crashes.map(|absence| absence.from_ms).chain(dead.until_ms).fold(self.seen.run.end_ms, u64::min);
            let last = self.suspicions.iter().find(|it| (it.by, it.of) == (by, of) && it.until_ms >= until_ms);
            if until_ms <= from_ms || last.is_some_and(|last| last.from_ms <= from_ms) {
                continue;
            }
            let breach = Breach::new(
                format!(
                    "{of} was down from {} ms on, and {by} did not suspect it continuously from {from_ms} ms on",
                    dead.from_ms
                ),
                format!("every node that is up suspects {of} from {from_ms} ms on, {why}"),
                self.told(by, of),
            );
            return Err(match last {
                Some(late) => breach.at(late.began.event),
                None => self.seen.missing(breach, by, format!("does not suspect {of}")),
            });
        }
        Ok(())
    }

    /// The breach for a wrong suspicion, which was not allowed from `due_ms` on.
    pub fn mistake(&self, wrong: &Suspicion<'_>, due_ms: u64, expected: String) -> Breach {
        let Suspicion { by, of, from_ms, until_ms, began, ended } = *wrong;
        let until = match ended {
            Some(_) => format!("until {until_ms} ms"),
            None => format!("and still did when the run ended at {until_ms} ms"),
        };
        let happened = format!("{by} suspected {of} from {from_ms} ms on, {until}");
        let breach = Breach::new(happened, expected, self.told(by, of));
        match ended {
            _ if from_ms >= due_ms => breach.at(began.event),
            Some(ended) => breach.at(ended.event),
            None => self.seen.missing(breach, by, format!("still suspects {of}")),
        }
    }

    /// Describes all periods in which one node suspected another.
    fn told(&self, by: NodeId, of: NodeId) -> String {
        let times = self.suspicions.iter().filter(|suspicion| (suspicion.by, suspicion.of) == (by, of));
        let times = times.map(|Suspicion { from_ms, until_ms, ended, .. }| match ended {
            Some(_) => format!("from {from_ms} ms to {until_ms} ms"),
            None => format!("from {from_ms} ms to the end"),
        });
        match &times.collect::<Vec<_>>()[..] {
            [] => format!("{by} never suspected {of}"),
            times => format!("{by} suspected {of} {}", list_in_words(times)),
        }
    }
}
