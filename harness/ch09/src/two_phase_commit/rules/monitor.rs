//! A monitor that follows the transfers of a bank and checks one property of two-phase commit.
//!
//! It sees only what is visible from outside: requests (`Fact::Request`), answers (`Output`), crashes, and each
//! branch's view (`Shows`). A view has the branch's balances, and the number of transfers that it is in doubt about.
//! Simulated runs and exhaustive searches use the same monitor.
//!
//! The terms *in doubt* and *posting* are defined in `two_phase_commit/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Verdict, Violation};
use harness::processes::{Fact, Monitor, Seen};
use harness::{Either, NodeId};
use render::explain::{list_in_words, plural, thousands};

use super::balances::changed_accounts;
use super::causes::{transfer_name, with_earlier_change, with_steps_of_transfer, with_title_about_crashes};
use super::titles::{ALL_AGREE, ALL_OR_NONE, ANSWERED, BALANCES, COMMIT, COMMIT_STAYS, NO_DOUBT, ONCE, REFUSAL, TRUTH};
use crate::two_phase_commit::contract::{Answer, Outcome, Posting, SETTLE_MS, Transfer};
use crate::two_phase_commit::world::{Banking, BranchView, coordinator};

/// A property that transfers are judged by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Property {
    /// A transfer is applied at all of its branches or at none.
    Atomicity,
    /// A transfer that is applied is applied once, and stays applied.
    ExactlyOnce,
    /// An answer comes once, to a client that waits for it, and matches what happens.
    Truth,
    /// No transfer is committed without a yes from every branch.
    Unanimity,
    /// No branch stays in doubt.
    Termination,
    /// A transfer that no branch refuses is committed. Only for transfers in which nothing goes wrong.
    Progress,
    /// Answers come once, and each balance is the sum of the transfers that were committed. Transfers that are not
    /// skipped are committed unless they are refused. This works with any amounts.
    Sums,
}

/// A transfer, as its client knows it.
#[derive(Clone, PartialEq, Eq, Hash)]
struct TransferState {
    transfer: Transfer,
    answer: Option<Outcome>,
    /// Whether the coordinator has crashed before it answered.
    is_disconnected: bool,
    /// The branches that may have voted: they were in doubt when the transfer was asked for, or have changed since.
    /// Votes are the learner's own messages, so only views can tell. This is used only for unanimity.
    voters: BTreeSet<NodeId>,
}

impl TransferState {
    /// Whether a branch must vote no, because the account is frozen there.
    fn is_refused(&self) -> bool {
        self.transfer.postings.iter().any(Posting::is_refused)
    }

    fn is_committed(&self) -> bool {
        self.answer == Some(Outcome::Committed)
    }
}

/// The observed state of a bank, as far as it matters for one property.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct TransferMonitor {
    property: Property,
    /// How many transfers at the start of the run are exempt from the property.
    skipped: usize,
    transfers: Vec<TransferState>,
    views: BTreeMap<NodeId, BranchView>,
}

impl Monitor<Banking> for TransferMonitor {
    fn see(&mut self, node: NodeId, fact: &Fact<Banking>) -> Verdict {
        match fact {
            Fact::Request(Either::First(transfer)) => {
                let doubtful = self.views.iter().filter(|(_, view)| view.in_doubt > 0).map(|(branch, _)| *branch);
                let voters = if self.property == Property::Unanimity { doubtful.collect() } else { BTreeSet::new() };
                self.transfers.push(TransferState {
                    transfer: transfer.clone(),
                    answer: None,
                    is_disconnected: false,
                    voters,
                });
            }
            Fact::Output(Either::First(answer)) => self.record_answer(answer)?,
            Fact::Shows(Some(view)) => {
                let before = self.views.insert(node, view.clone()).unwrap_or_default();
                match self.property {
                    Property::Unanimity => self.transfers.iter_mut().for_each(|tracked| tracked.voters.extend([node])),
                    Property::ExactlyOnce => self.check_applied_once(node, &before, view)?,
                    _ => {}
                }
            }
            Fact::Crashed if node == coordinator() => {
                self.transfers.iter_mut().for_each(|tracked| tracked.is_disconnected |= tracked.answer.is_none());
            }
            _ => {}
        }
        // Unanimity is checked after every fact, because a vote that comes after the commit must not count.
        if self.property == Property::Unanimity { self.overdue() } else { Ok(()) }
    }

    /// Whether the bank is at rest and correct: no branch is in doubt, no client waits, and the property holds.
    fn settled(&self) -> Verdict {
        self.nobody_in_doubt()?;
        match self.transfers.iter().position(|tracked| tracked.answer.is_none() && !tracked.is_disconnected) {
            Some(index) => {
                Err(self.violation(ANSWERED, index, "still has no response", "a response: `Committed` or `Aborted`"))
            }
            None => self.overdue(),
        }
    }

    /// The verdict when time is up. It ignores doubts and missing answers that have nothing to do with the property.
    fn overdue(&self) -> Verdict {
        let mut judged = self.skipped..self.transfers.len();
        match self.property {
            Property::Termination => self.nobody_in_doubt(),
            Property::Sums => self.check_sums(),
            Property::Atomicity => judged.try_for_each(|index| self.check_atomicity(index)),
            Property::Truth => judged.try_for_each(|index| self.check_truth(index)),
            Property::Unanimity => judged.try_for_each(|index| self.check_unanimity(index)),
            Property::Progress => judged.try_for_each(|index| self.check_progress(index)),
            // This was checked at every change of a view.
            Property::ExactlyOnce => Ok(()),
        }
    }

    fn blamed(&self) -> Option<NodeId> {
        let mut judged = self.skipped..self.transfers.len();
        let index = match self.property {
            Property::Termination => return self.branch_in_doubt().map(|(branch, _)| *branch),
            Property::Sums if self.check_outcomes().is_ok() => return self.wrong_sum().map(|(branch, _)| branch),
            Property::Sums | Property::Truth => return Some(coordinator()),
            Property::Atomicity => judged.find(|index| self.check_atomicity(*index).is_err())?,
            Property::Progress => judged.find(|index| self.check_progress(*index).is_err())?,
            // These are broken by a fact, and not at a deadline.
            Property::Unanimity | Property::ExactlyOnce => return None,
        };
        let Branches { applied, missing } = self.branches_of(index);
        let is_decided = !applied.is_empty() || self.transfers[index].is_committed();
        Some(if is_decided { missing.first().copied().unwrap_or_else(coordinator) } else { coordinator() })
    }

    fn explain(violation: Violation, history: &[Seen<'_, Banking>]) -> Violation {
        let violation = with_earlier_change(violation, history);
        let violation = with_steps_of_transfer(violation, history);
        with_title_about_crashes(violation, history)
    }
}

/// The balances that an account may end with, given the answers to the clients.
#[derive(Default)]
struct ExpectedBalance {
    min: i64,
    max: i64,
    /// The nonzero amounts that may have been applied or not, each with the index of its unanswered transfer.
    unanswered: Vec<(usize, i64)>,
}

impl ExpectedBalance {
    fn add_committed(&mut self, cents: i64) {
        self.min += cents;
        self.max += cents;
    }

    fn add_unanswered(&mut self, index: usize, cents: i64) {
        self.min += cents.min(0);
        self.max += cents.max(0);
        if cents != 0 {
            self.unanswered.push((index, cents));
        }
    }

    fn check(&self, branch: NodeId, account: u32, balance: i64) -> Verdict {
        let ExpectedBalance { min, max, .. } = *self;
        if (min..=max).contains(&balance) {
            return Ok(());
        }
        let sum = if min == max { min.to_string() } else { format!("between {min} and {max}") };
        Err(Violation::of(
            BALANCES,
            format!("the final balance of account {account} at {branch} does not match what the clients were told"),
            format!("{sum} (the sum of the committed transfers)"),
            balance.to_string(),
        )
        .about([branch]))
    }

    /// How many of the unanswered transfers were applied. The balance shows that only if they all have one amount.
    fn unanswered_applied(&self, balance: i64) -> Option<u64> {
        let &(_, cents) = self.unanswered.first()?;
        let with_none_applied = if cents > 0 { self.min } else { self.max };
        let are_equal = self.unanswered.iter().all(|(_, other)| *other == cents);
        are_equal.then(|| balance.abs_diff(with_none_applied) / cents.unsigned_abs())
    }
}

/// Where a transfer has been applied. A branch that may still apply it, because it is in doubt, is in neither list.
#[derive(Default)]
struct Branches {
    applied: Vec<NodeId>,
    missing: Vec<NodeId>,
}

impl TransferMonitor {
    /// A monitor for a bank in which nothing has happened yet.
    pub fn new(property: Property) -> Self {
        TransferMonitor { property, skipped: 0, transfers: Vec::new(), views: BTreeMap::new() }
    }

    /// Exempts the first transfers of the run, for example because a fault may have aborted them.
    pub fn skipping_transfers(self, skipped: usize) -> Self {
        TransferMonitor { skipped, ..self }
    }

    pub fn property(&self) -> Property {
        self.property
    }

    /// Records an answer. One that no client waits for is a violation if the property is about answers.
    fn record_answer(&mut self, Answer { client, reference, outcome }: &Answer) -> Verdict {
        let name = |tracked: &TransferState| (tracked.transfer.client, tracked.transfer.reference);
        let mut open = self.transfers.iter_mut().filter(|tracked| !tracked.is_disconnected);
        let why = match open.rfind(|tracked| name(tracked) == (*client, *reference)) {
            Some(TransferState { answer: answer @ None, .. }) => {
                *answer = Some(*outcome);
                return Ok(());
            }
            _ if !matches!(self.property, Property::Truth | Property::Sums) => return Ok(()),
            Some(_) => "it already had one",
            None => "it had not requested that transfer on this connection",
        };
        Err(Violation::of(
            TRUTH,
            format!("client {} got a response for transfer {reference}, although {why}", client + 1),
            "one response per transfer, and none for a transfer that was requested before the coordinator crashed",
            format!("`{outcome:?}`"),
        ))
    }

    /// Whether a branch has applied nothing twice, and still has what it had.
    fn check_applied_once(&self, branch: NodeId, before: &BranchView, now: &BranchView) -> Verdict {
        // The other accounts were judged when they last changed.
        let changed = changed_accounts(before, now);
        if changed.is_empty() {
            return Ok(());
        }
        let mut sums: BTreeMap<u32, i128> = BTreeMap::new();
        for (index, tracked) in self.transfers.iter().enumerate() {
            for posting in
                tracked.transfer.postings.iter().filter(|it| it.branch == branch && changed.contains(&it.account))
            {
                let before = before.times_applied(posting);
                let times = now.times_applied(posting);
                *sums.entry(posting.account).or_default() += i128::from(times) * i128::from(posting.cents);
                if !(0..=1).contains(&times) {
                    let happened = format!("was applied {times} times at {branch}");
                    let expected = "each branch applies a transfer at most once";
                    return Err(self.violation(ONCE, index, &happened, expected).about([branch]));
                }
                // *A commit stays* lets a crash undo a commit if the branch is in doubt about it again.
                if times < before && now.in_doubt == 0 {
                    let happened = format!("was applied at {branch}, but later undone");
                    let expected = "a transfer stays applied, unless a crash puts the branch back in doubt about it";
                    return Err(self.violation(COMMIT_STAYS, index, &happened, expected).about([branch]));
                }
            }
        }
        let mut balances = changed.iter().filter_map(|account| now.balances.get_key_value(account));
        match balances.find(|(account, balance)| *sums.get(account).unwrap_or(&0) != i128::from(**balance)) {
            None => Ok(()),
            Some((account, balance)) => Err(Violation::of(
                BALANCES,
                format!("account {account} at {branch} has a balance that its transfers do not add up to"),
                "the sum of the committed transfers, each applied once",
                balance.to_string(),
            )
            .about([branch])),
        }
    }

    /// Checks that the balances match the answers. A transfer without an answer may have been applied or not, but at
    /// all of its branches alike.
    fn check_sums(&self) -> Verdict {
        self.check_outcomes()?;
        self.wrong_sum().map_or(Ok(()), |(_, violation)| Err(violation))
    }

    fn check_outcomes(&self) -> Verdict {
        (0..self.transfers.len()).try_for_each(|index| self.check_outcome(index))
    }

    /// The first branch with a wrong balance, and what is wrong with it.
    fn wrong_sum(&self) -> Option<(NodeId, Violation)> {
        // For each set of unanswered transfers: how many of them the first branch has applied, and which branch that
        // is.
        let mut first_counts = BTreeMap::new();
        for ((branch, account), expected) in self.expected_balances() {
            // A branch in doubt may still apply a commit. `Termination` judges whether its doubt lasts too long.
            let Some(view) = self.views.get(&branch).filter(|view| view.in_doubt == 0) else { continue };
            let balance = view.balances.get(&account).copied().unwrap_or(0);
            if let Err(violation) = expected.check(branch, account, balance) {
                return Some((branch, violation));
            }

            let Some(count) = expected.unanswered_applied(balance) else { continue };
            let unanswered: Vec<usize> = expected.unanswered.iter().map(|(index, _)| *index).collect();
            let index = unanswered[0];
            let first = *first_counts.entry(unanswered).or_insert((count, branch));
            let (fewer, behind) = first.min((count, branch));
            let (more, ahead) = first.max((count, branch));
            if fewer != more {
                let happened = format!(
                    "got no response; of the transfers like it, {behind} applied {fewer}, but {ahead} applied {more}"
                );
                let expected = "even without a response, a transfer is applied at all of its branches or at none";
                return Some((behind, self.violation(ALL_OR_NONE, index, &happened, expected).about([behind, ahead])));
            }
        }
        None
    }

    /// Checks by the answer alone that a refused transfer is not committed, and that any other is, unless it is
    /// skipped.
    fn check_outcome(&self, index: usize) -> Verdict {
        let tracked = &self.transfers[index];
        if tracked.is_refused() && tracked.is_committed() {
            let happened = "was committed, although one of its accounts is frozen";
            return Err(self.violation(REFUSAL, index, happened, "the response `Aborted`"));
        }
        if !tracked.is_refused() && !tracked.is_committed() && index >= self.skipped {
            let (title, fate) =
                if tracked.answer.is_some() { (COMMIT, "was aborted") } else { (ANSWERED, "got no response") };
            let happened = format!("{fate}, although no fault affected it");
            return Err(self.violation(title, index, &happened, "the response `Committed`"));
        }
        Ok(())
    }

    /// The expected balance, by branch and account, of every account that a branch shows or a transfer may have
    /// changed.
    fn expected_balances(&self) -> BTreeMap<(NodeId, u32), ExpectedBalance> {
        let shown =
            self.views.iter().flat_map(|(branch, view)| view.balances.keys().map(|account| (*branch, *account)));
        let mut balances: BTreeMap<_, _> = shown.map(|account| (account, ExpectedBalance::default())).collect();
        for (index, tracked) in self.transfers.iter().enumerate().filter(|(_, tracked)| !tracked.is_refused()) {
            for &Posting { branch, account, cents } in &tracked.transfer.postings {
                match tracked.answer {
                    Some(Outcome::Committed) => balances.entry((branch, account)).or_default().add_committed(cents),
                    None => balances.entry((branch, account)).or_default().add_unanswered(index, cents),
                    Some(Outcome::Aborted) => {}
                }
            }
        }
        balances
    }

    fn branches_of(&self, index: usize) -> Branches {
        let mut branches = Branches::default();
        for posting in &self.transfers[index].transfer.postings {
            match self.views.get(&posting.branch) {
                Some(view) if view.times_applied(posting) != 0 => branches.applied.push(posting.branch),
                Some(view) if view.in_doubt > 0 => {}
                _ => branches.missing.push(posting.branch),
            }
        }
        branches
    }

    fn check_atomicity(&self, index: usize) -> Verdict {
        let Branches { applied, missing } = self.branches_of(index);
        if applied.is_empty() || missing.is_empty() {
            return Ok(());
        }
        let happened = format!(
            "was not applied at {}, although it was applied at {}",
            list_in_words(&missing),
            list_in_words(&applied)
        );
        let expected = "either all of its branches apply it, or none does";
        Err(self.violation(ALL_OR_NONE, index, &happened, expected).about(missing).about(applied))
    }

    fn check_truth(&self, index: usize) -> Verdict {
        let Some(answer) = self.transfers[index].answer else { return Ok(()) };
        let Branches { applied, missing } = self.branches_of(index);
        // If it is applied at some branches and not at others, the broken property is atomicity.
        let fate = match answer {
            Outcome::Aborted if !applied.is_empty() && missing.is_empty() => "it was applied",
            Outcome::Committed if applied.is_empty() && !missing.is_empty() => "no branch applied it",
            _ => return Ok(()),
        };
        let happened = format!("was reported as {answer} by {}, but {fate}", coordinator());
        let expected = "the outcome that the client is told is final, and every branch follows it";
        Err(self.violation(TRUTH, index, &happened, expected).about([coordinator()]))
    }

    fn check_unanimity(&self, index: usize) -> Verdict {
        let tracked = &self.transfers[index];
        let lacks_yes = |posting: &&Posting| posting.is_refused() || !tracked.voters.contains(&posting.branch);
        let without_yes: Vec<_> =
            tracked.transfer.postings.iter().filter(lacks_yes).map(|posting| posting.branch).collect();
        if without_yes.is_empty() {
            return Ok(());
        }
        let applied = self.branches_of(index).applied;
        let (fate, committers) = if tracked.is_committed() {
            (format!("committed by {}", coordinator()), vec![coordinator()])
        } else if !applied.is_empty() {
            (format!("applied at {}", list_in_words(&applied)), applied)
        } else {
            return Ok(());
        };
        let (title, why) =
            if tracked.is_refused() { (REFUSAL, ", although one of its accounts is frozen") } else { (ALL_AGREE, "") };
        let happened = format!("was {fate} without a yes vote from {}{why}", list_in_words(&without_yes));
        let expected = "without a yes vote from every branch, the transfer is not committed, and no branch applies it";
        Err(self.violation(title, index, &happened, expected).about(committers).about(without_yes))
    }

    fn check_progress(&self, index: usize) -> Verdict {
        let tracked = &self.transfers[index];
        if tracked.is_refused() {
            return Ok(());
        }
        self.check_atomicity(index)?;
        let missing = self.branches_of(index).missing;
        let (title, fate, nodes) = match tracked.answer {
            None => (ANSWERED, format!("got no response from {}", coordinator()), vec![coordinator()]),
            Some(Outcome::Aborted) => (COMMIT, format!("was aborted by {}", coordinator()), vec![coordinator()]),
            Some(Outcome::Committed) if missing.is_empty() => return Ok(()),
            Some(Outcome::Committed) => {
                (TRUTH, format!("was reported as committed but not applied at {}", list_in_words(&missing)), missing)
            }
        };
        let happened = format!("{fate}, although no fault affected it");
        let expected = "no branch may refuse it, so the response is `Committed` and all of its branches apply it";
        Err(self.violation(title, index, &happened, expected).about(nodes))
    }

    fn branch_in_doubt(&self) -> Option<(&NodeId, &BranchView)> {
        self.views.iter().find(|(_, view)| view.in_doubt > 0)
    }

    fn nobody_in_doubt(&self) -> Verdict {
        let Some((branch, view)) = self.branch_in_doubt() else { return Ok(()) };
        Err(Violation::of(
            NO_DOUBT,
            format!("{branch} is still in doubt at the deadline"),
            format!("no branch is in doubt after {} ms with no faults and no response due", thousands(SETTLE_MS)),
            format!("its `in_doubt` still counts {}", plural(view.in_doubt as u64, "transfer")),
        )
        .about([*branch]))
    }

    /// A violation about one transfer, with all that is known of it.
    fn violation(&self, title: &'static str, index: usize, happened: &str, expected: &str) -> Violation {
        let TransferState { transfer: transfer @ Transfer { postings, .. }, answer, is_disconnected, .. } =
            &self.transfers[index];
        // Of many branches, one stands for all that are in the same state.
        let mut states = BTreeSet::new();
        let state =
            |posting: &Posting| self.views.get(&posting.branch).map(|it| (it.times_applied(posting), it.in_doubt > 0));
        let shown = postings.iter().filter(|posting| states.insert(state(posting)) || postings.len() <= 2);
        let parts = shown.map(|Posting { branch, account, cents }| {
            let view = self.views.get(branch).cloned().unwrap_or_default();
            let holds = view.balances.get(account).unwrap_or(&0);
            let doubt = if view.in_doubt > 0 { "; in doubt" } else { "" };
            format!("{branch} has balance {holds} (its part: {cents:+}{doubt})")
        });
        let parts: Vec<String> = parts.collect();
        let more = match postings.len() - parts.len() {
            0 => String::new(),
            others => format!(", and {others} more like these"),
        };
        let answer = match answer {
            Some(outcome) => format!("the client was told `{outcome:?}`"),
            None if *is_disconnected => "the coordinator crashed before it responded".to_owned(),
            None => "the client got no response".to_owned(),
        };
        Violation::of(
            title,
            format!("{} {happened}", transfer_name(transfer)),
            expected,
            format!("{}{more}; {answer}", parts.join(", ")),
        )
        .with_subject(transfer)
    }
}
