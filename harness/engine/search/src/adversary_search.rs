//! Runs the [adversary](crate::adversary), a randomised scheduler that tries to make the nodes of a consensus protocol
//! decide differently. A run that it finds is confirmed by an exact replay, and then shrunk.

use std::mem::discriminant;

use explore::shrink::shrink;
use explore::{Failure, Finding, Gap, Gaps, Outcome, RunProgress, SearchEngine, SearchResult, TokenError};
use render::explain::thousands;
use runtime::panics;
use sim::Protocol;
use worlds::processes::{Monitor, Nodes};

use crate::adversary::{Adversary, Opening};
use crate::model::TypedModel;
use crate::moves::Move;
use crate::node::Node;
use crate::replay::{Replayer, RunRecord};
use crate::suspects::ReplayBudget;
use crate::{DEEP_FACTOR, MAX_STATES_IN_MEMORY, SmallCluster, outcome_of};

/// Lets an adversary try to get two different outputs from a small cluster, which `rule` has to forbid. `openings` are
/// scripted beginnings for some of its runs.
///
/// Each node gets its own requests in order. There are at most 64 in all, because a `u64` has a bit for each. Of the
/// bounds, `about` names the faults, `max_states` limits the handler calls, and `max_delay_ms` the length of a run. The
/// number of faults is not limited.
pub fn against_adversary<X: Protocol, R: Monitor<X>>(
    nodes: Nodes<X>,
    small: fn() -> SmallCluster<X>,
    openings: &'static [Opening],
    rule: fn() -> R,
) -> impl SearchEngine {
    AdversarySearch { nodes, small, openings, rule }
}

struct AdversarySearch<X: Protocol, R> {
    nodes: Nodes<X>,
    small: fn() -> SmallCluster<X>,
    openings: &'static [Opening],
    rule: fn() -> R,
}

impl<X: Protocol, R: Monitor<X>> AdversarySearch<X, R> {
    /// Plays one run as it would really go. Only that counts, because the adversary merges similar states.
    fn play_and_record(&self, moves: &[Move]) -> (Outcome, Failure) {
        let small = (self.small)();
        let nodes = vec![Node::default(); small.configs.len()];
        let max_ms = small.bounds.max_delay_ms();
        let mut record = RunRecord::new(nodes.len(), small.roles);
        let mut model = TypedModel::new(self.nodes, small, (self.rule)());
        let (_, panics) = panics::watch(|| Replayer::new(&mut model, &mut record, nodes, 0).play_moves(moves, max_ms));
        let steps = moves.iter().map(Move::encode).collect::<Vec<_>>();
        let entries = record.entries.len();
        outcome_of(record, panics.first(), steps.join("-"), entries)
    }

    fn play(&self, moves: &[Move]) -> Finding {
        let (outcome, failure) = self.play_and_record(moves);
        Finding::of(outcome, failure)
    }
}

impl<X: Protocol, R: Monitor<X>> SearchEngine for AdversarySearch<X, R> {
    fn examine(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> SearchResult {
        self.examine_with_gaps(deep, on_progress).0
    }

    fn examine_with_gaps(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> (SearchResult, Option<Gaps>) {
        explore::not_in_a_browser!();
        let small = (self.small)();
        let nodes = small.configs.len();
        let mut bounds = small.bounds;
        if deep {
            bounds = bounds.with_max_states(MAX_STATES_IN_MEMORY.min(DEEP_FACTOR * bounds.max_states()));
        }
        let mut model = TypedModel::new(self.nodes, small, (self.rule)());
        let mut adversary = Adversary::new(&mut model, bounds, self.openings);
        // The kind of a suspect is its last move.
        let mut replays = ReplayBudget::new();
        loop {
            let (found, panics) =
                panics::watch(|| adversary.next(&mut |state_count| on_progress(RunProgress::States(state_count))));
            let Some(moves) = found.unwrap_or_else(|| panic!("a search ends with an answer: {panics:?}")) else {
                break;
            };
            on_progress(RunProgress::Aside);
            if !replays.admits(moves.last().copied(), false) {
                continue;
            }
            let found = self.play(&moves);
            if !matches!(found, Finding::Holds) {
                let only = |kept: &[usize]| self.play(&kept.iter().map(|index| moves[*index]).collect::<Vec<_>>());
                let kept = shrink(moves.len(), |kept| discriminant(&only(kept)) == discriminant(&found));
                on_progress(RunProgress::Story);
                return (SearchResult { finding: only(&kept), at: String::new() }, None);
            }
        }
        let suspects = replays.counts();
        let clauses = suspects.clauses().collect::<Vec<_>>().join("; ");
        let remark = if clauses.is_empty() { clauses } else { format!(" ({clauses})") };
        let at = format!("{} runs of {nodes} nodes against an adversary{remark}", thousands(adversary.runs as u64));
        (SearchResult { finding: Finding::Holds, at }, Some(&suspects.gaps() | &Gaps::from([Gap::Sample])))
    }

    fn replay(&self, steps: &str) -> Result<(Outcome, Failure), TokenError> {
        let SmallCluster { configs, requests, .. } = (self.small)();
        let moves = steps.split('-').map(|text| Move::decode(text, configs.len(), requests.len()));
        Ok(self.play_and_record(&moves.collect::<Option<Vec<_>>>().ok_or(TokenError::OtherVersion)?))
    }
}
