//! Runs many [random walks](crate::walk) over a cluster of replicas, once for several checks.
//!
//! A walk is fast because it uses cached states, so a violation in it is only a suspicion. It is replayed here with
//! exact times, and shrunk if it is confirmed. The exercise's [`Oracle`] judges each run and names the checks that it
//! fails, and each check reports only its own violation.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use explore::shrink::shrink;
use explore::{
    Detail, Failure, Finding, Gap, Gaps, Outcome, RunProgress, SearchEngine, SearchResult, TokenError, Verdict,
    Violation,
};
use render::explain::thousands;
use runtime::panics::{self, Panic};
use sim::{EventId, NodeId, Protocol, Trace};
use worlds::processes::{Fact, Monitor, Nodes};

use crate::model::{ObservedFact, TypedModel};
use crate::moves::{Act, MOVE_US, Move};
use crate::node::Node;
use crate::replay::{Replayer, RunRecord, lane};
use crate::walk::{Blame, Oracle, READ, Suspect, Walk, WalkResult, typed_fact};
use crate::{About, At, Bounds, DEEP_FACTOR, Poll, Recovery, SmallCluster, outcome_of};

/// No move is made after this time, in microseconds.
const MAX_WALK_US: u64 = 60_000_000;

/// Progress is reported every this many handler calls.
const PROGRESS_EVERY: usize = 500;

/// A placeholder. The limits on disruptions and states are not read in a walk, which only `WalkKind::calls` bounds.
const BOUNDS: Bounds = Bounds::of(About::Anything, 0, 0);

/// Walks of one kind.
pub struct WalkKind<O> {
    /// The number of nodes.
    pub nodes: u8,
    /// The walks of this kind end after this many handler calls, or as many runs.
    pub calls: usize,
    /// Makes the moves of one run.
    pub lead: fn(&mut Walk<'_, O>) -> WalkResult,
}

/// The walks that some checks share.
pub struct RandomWalks<O: Oracle> {
    nodes: Nodes<O::Of>,
    requests: fn() -> Vec<<O::Of as Protocol>::Input>,
    kinds: &'static [WalkKind<O>],
    /// The results of the normal walks and of the deep ones.
    found: Arc<[OnceLock<SharedResult>; 2]>,
}

#[derive(Default)]
struct SharedResult {
    runs: usize,
    /// The number of nodes and the moves of a run that fails, by check. A [fatal](Replayed::is_fatal) run has no
    /// check: it fails them all.
    broken: BTreeMap<Option<&'static str>, (u8, Vec<Move>)>,
}

/// The result of an exact replay. `blamed` names the checks that the run fails.
struct Replayed {
    record: RunRecord,
    panic: Option<Panic>,
    blamed: &'static [&'static str],
}

impl Replayed {
    /// Whether a node has panicked, or was stopped because it never ends its work.
    fn is_fatal(&self) -> bool {
        self.panic.is_some() || self.record.is_stopped
    }
}

/// The rule of a run that only an oracle judges. It lets a fault-free phase take its full time.
#[derive(Clone, PartialEq, Eq, Hash)]
struct NeverSettled;

impl<X: Protocol> Monitor<X> for NeverSettled {
    fn see(&mut self, _: NodeId, _: &Fact<X>) -> Verdict {
        Ok(())
    }

    fn settled(&self) -> Verdict {
        Err(Violation::new("there is time left", "", ""))
    }

    fn overdue(&self) -> Verdict {
        Ok(())
    }
}

impl<O: Oracle<Of: Protocol<Config = ()>>> RandomWalks<O> {
    /// Prepares the walks without making them. The first of the `requests` reads a node.
    pub fn new(
        nodes: Nodes<O::Of>,
        requests: fn() -> Vec<<O::Of as Protocol>::Input>,
        kinds: &'static [WalkKind<O>],
    ) -> Self {
        RandomWalks { nodes, requests, kinds, found: Arc::default() }
    }

    /// The walks for a check, which reports the first of these promises that is broken.
    pub fn about(&self, checks: &'static [&'static str]) -> impl SearchEngine + use<O> {
        WalksOfCheck { walks: RandomWalks { found: self.found.clone(), ..*self }, checks }
    }

    fn model(&self, nodes: u8) -> TypedModel<O::Of, NeverSettled> {
        let requests = (self.requests)().into_iter().map(|request| (At::Any, request)).collect();
        let mut small = SmallCluster::new(vec![(); nodes.into()], requests, BOUNDS);
        // The nodes may use all of `RECOVERY_MS` to agree, so they are read one millisecond later, and the phase lasts
        // until then.
        let poll =
            |node| Poll { after_ms: O::RECOVERY_MS + 1, node, request: (self.requests)().swap_remove(READ.into()) };
        small.polls = (0..nodes.into()).map(poll).collect();
        small = small.with_recovery(Recovery { within_ms: O::RECOVERY_MS + 1, request: None });
        let mut model = TypedModel::new(self.nodes, small, NeverSettled);
        model.numbered = O::numbered;
        model
    }

    fn play(&self, nodes: u8, moves: &[Move], detail: Detail) -> Replayed {
        let mut model = self.model(nodes);
        let mut record = RunRecord::new(nodes.into(), &[]);
        if detail == Detail::Verdict {
            record.trace = record.trace.quietly();
        }
        let nodes = vec![Node::without_rewrites(); nodes.into()];
        let (result, panics) =
            panics::watch(|| replay_with_oracle::<O>(&mut Replayer::new(&mut model, &mut record, nodes, 0), moves));
        let (blamed, violation) =
            result.and_then(Result::err).map(|Blame(checks, violation)| (checks, *violation)).unzip();
        let violation = if record.is_stopped { record.violation.take() } else { violation };
        Replayed {
            record: RunRecord { violation, ..record },
            panic: panics.into_iter().next(),
            blamed: blamed.unwrap_or_default(),
        }
    }

    fn run(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> SharedResult {
        let mut found = SharedResult::default();
        for kind in self.kinds {
            let (ended, panics) =
                panics::watch(|| self.run_kind(kind, if deep { DEEP_FACTOR } else { 1 }, &mut found, on_progress));
            assert!(ended.is_some(), "the walks end with an answer: {panics:?}");
        }
        found
    }

    fn run_kind(
        &self,
        kind: &WalkKind<O>,
        times: usize,
        found: &mut SharedResult,
        on_progress: &mut dyn FnMut(RunProgress),
    ) {
        let mut model = self.model(kind.nodes);
        let max_calls = times * kind.calls;
        let mut walk = Walk::new(&mut model, BOUNDS);
        let mut replayed = 0;
        let mut next_progress = 0;
        while walk.calls() + replayed < max_calls && walk.runs < max_calls && !found.broken.contains_key(&None) {
            if walk.calls() + replayed >= next_progress {
                next_progress += PROGRESS_EVERY;
                on_progress(RunProgress::States((found.runs + walk.runs) as u64));
            }
            let Err(Suspect(checks)) = walk.begin().and_then(|()| (kind.lead)(&mut walk)) else { continue };
            // A replay is expensive, so it is made only for a fatal run, which names no check, or for a check without a
            // failure so far.
            if checks.is_empty() || checks.iter().any(|check| !found.broken.contains_key(&Some(*check))) {
                replayed += self.confirm(kind.nodes, walk.moves.clone(), found);
            }
        }
        found.runs += walk.runs;
    }

    /// Replays a suspect run, and keeps it if it fails. Returns about how many handler calls that was worth.
    fn confirm(&self, nodes: u8, mut moves: Vec<Move>, found: &mut SharedResult) -> usize {
        let played = self.play(nodes, &moves, Detail::Verdict);
        let mut blamed = played.blamed;
        if played.is_fatal() {
            found.broken.insert(None, (nodes, moves.clone()));
        } else if !blamed.is_empty() {
            // Crashes are not to blame for a run that fails without them.
            let others = moves.iter().filter(|next| next.act != Act::Crash);
            let without_crashes: Vec<_> = others.map(|next| Move { crash_point: None, ..*next }).collect();
            if let checks @ [_, ..] = self.play(nodes, &without_crashes, Detail::Verdict).blamed {
                moves = without_crashes;
                blamed = checks;
            }
        }
        for check in blamed {
            found.broken.entry(Some(check)).or_insert_with(|| (nodes, moves.clone()));
        }
        // A rough estimate of four events per call. Charging for replays keeps false suspicions within the budget.
        1 + played.record.trace.len() as usize / 4
    }
}

/// Makes the moves with real times, and tells an oracle of them.
fn replay_with_oracle<O: Oracle>(replayer: &mut Replayer<'_>, moves: &[Move]) -> Result<(), Blame> {
    let mut oracle = O::default();
    if replayer.boot_all().is_err() {
        return Ok(());
    }
    // For each message, the updates that its sender knew of.
    let mut carried_updates = vec![0; replayer.sent.len()];
    let at_event = |event| move |Blame(checks, violation)| Blame(checks, Box::new(violation.at(event)));
    for &next @ Move { node, act, .. } in moves {
        replayer.now_us += MOVE_US;
        let facts_before = replayer.record.history.len();
        let began_us = replayer.now_us;
        match act {
            Act::Request(READ) | Act::Wait { .. } | Act::Rest { .. } | Act::Crash => {}
            Act::Request(which) => oracle.asked(node, which),
            Act::Deliver { from, newer } => {
                oracle.hears(node, replayer.find_message(from, node, newer).map_or(0, |it| carried_updates[it]))
            }
            Act::Recovery => oracle.recovered(),
        }
        // A fault-free phase is cut short if the nodes are very busy. They have then not had `RECOVERY_MS` to agree, so the
        // run ends without a verdict.
        let due_us = if act == Act::Recovery { began_us + O::RECOVERY_MS * 1_000 } else { 0 };
        if began_us > MAX_WALK_US || replayer.play_move(next).is_err() || replayer.now_us <= due_us {
            break;
        }
        carried_updates.resize(replayer.sent.len(), oracle.news(node));
        for &ObservedFact { node, event, fact, .. } in &replayer.record.history[facts_before..] {
            oracle.see(node.index() as u8, typed_fact::<O>(replayer.model, fact)).map_err(at_event(event))?;
        }
        if act == Act::Recovery {
            let disks: Vec<_> = replayer.nodes.iter().map(|node| node.disk.written().size_bytes()).collect();
            oracle.settled(&disks).map_err(|Blame(checks, violation)| {
                Blame(checks, Box::new(at_the_blamed(*violation, oracle.blamed(&disks), &replayer.record.trace)))
            })?;
        }
    }
    Ok(())
}

/// Marks the last event of the blamed nodes, or else the last of all, and keeps the last event of each of the others.
fn at_the_blamed(violation: Violation, mut blamed: Vec<u8>, trace: &Trace) -> Violation {
    if blamed.is_empty() {
        blamed.extend(violation.blamed(trace.lanes.len()).map(|node| node.index() as u8));
    }
    let last_of = |node| trace.events.iter().rposition(|event| event.lane == lane(node));
    let mut events: Vec<_> = blamed.into_iter().filter_map(last_of).map(|index| EventId(index as u32)).collect();
    events.sort_unstable();
    let focus = events.pop().unwrap_or(EventId(trace.len().saturating_sub(1)));
    events.into_iter().fold(violation.at(focus), Violation::because)
}

struct WalksOfCheck<O: Oracle> {
    walks: RandomWalks<O>,
    checks: &'static [&'static str],
}

impl<O: Oracle<Of: Protocol<Config = ()>>> WalksOfCheck<O> {
    fn is_among(&self, blamed: &[&str]) -> bool {
        self.checks.iter().any(|check| blamed.contains(check))
    }

    fn play_and_record(&self, nodes: u8, moves: &[Move]) -> (Outcome, Failure) {
        let Replayed { mut record, panic, blamed } = self.walks.play(nodes, moves, Detail::Story);
        record.violation.take_if(|_| !record.is_stopped && !self.is_among(blamed));
        let steps: Vec<_> = [nodes.to_string()].into_iter().chain(moves.iter().map(Move::encode)).collect();
        let entries = record.entries.len();
        outcome_of(record, panic.as_ref(), steps.join("-"), entries)
    }
}

impl<O: Oracle<Of: Protocol<Config = ()>>> SearchEngine for WalksOfCheck<O> {
    fn examine(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> SearchResult {
        explore::not_in_a_browser!();
        let SharedResult { runs, broken } =
            self.walks.found[usize::from(deep)].get_or_init(|| self.walks.run(deep, on_progress));
        let Some((nodes, moves)) = self.checks.iter().find_map(|check| broken.get(&Some(*check))).or(broken.get(&None))
        else {
            return SearchResult { finding: Finding::Holds, at: format!("{} random walks", thousands(*runs as u64)) };
        };
        let only = |kept: &[usize]| kept.iter().map(|index| moves[*index]).collect::<Vec<_>>();
        let kept = shrink(moves.len(), |kept| {
            on_progress(RunProgress::States(*runs as u64));
            let played = self.walks.play(*nodes, &only(kept), Detail::Verdict);
            played.is_fatal() || self.is_among(played.blamed)
        });
        on_progress(RunProgress::Story);
        let (outcome, failure) = self.play_and_record(*nodes, &only(&kept));
        SearchResult { finding: Finding::of(outcome, failure), at: String::new() }
    }

    fn examine_with_gaps(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> (SearchResult, Option<Gaps>) {
        let result = self.examine(deep, on_progress);
        let gaps = matches!(result.finding, Finding::Holds).then(|| Gaps::from([Gap::Sample]));
        (result, gaps)
    }

    fn replay(&self, steps: &str) -> Result<(Outcome, Failure), TokenError> {
        let mut steps = steps.split('-');
        let requests = (self.walks.requests)().len();
        let nodes = steps.next().and_then(|text| text.parse().ok());
        let kind = self.walks.kinds.iter().find(|kind| Some(kind.nodes) == nodes).ok_or(TokenError::OtherVersion)?;
        let moves: Option<Vec<_>> = steps.map(|text| Move::decode(text, kind.nodes.into(), requests)).collect();
        Ok(self.play_and_record(kind.nodes, &moves.ok_or(TokenError::OtherVersion)?))
    }
}
