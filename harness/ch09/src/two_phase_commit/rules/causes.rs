//! Adds to a violation the earlier events that caused it, so that the counterexample shows them.
//!
//! The monitor that finds a violation keeps only the current state of the bank. These functions search the history up
//! to the violation: the requests (`Fact::Request`), answers (`Output`), crashes, and views of a branch's balances
//! (`Shows`).

use explore::Violation;
use harness::Either;
use harness::processes::{Fact, Seen};

use super::balances::changed_accounts;
use super::titles::{ALL_OR_NONE, ATOMIC, DOUBT_ENDS, NO_DOUBT, TRUTH};
use crate::two_phase_commit::contract::{Posting, Transfer};
use crate::two_phase_commit::world::{Banking, BranchView, coordinator};

/// The name of a transfer in a report.
pub fn transfer_name(Transfer { client, reference, postings }: &Transfer) -> String {
    format!("client {}'s transfer {reference} (account {})", client + 1, postings[0].account)
}

/// If the last fact changed a balance, adds the previous change of that balance.
pub fn with_earlier_change(violation: Violation, history: &[Seen<'_, Banking>]) -> Violation {
    let Some(Seen { node, fact: Fact::Shows(Some(_)), .. }) = history.last() else { return violation };
    let mut before = &BranchView::default();
    let mut changes = Vec::new();
    for observed in history.iter().filter(|observed| observed.node == *node) {
        let Fact::Shows(Some(view)) = observed.fact else { continue };
        changes.push((observed.event, changed_accounts(before, view)));
        before = view;
    }
    let Some((_, last)) = changes.pop() else { return violation };
    let earlier = changes.iter().rfind(|(_, accounts)| accounts.iter().any(|account| last.contains(account)));
    match earlier {
        Some((event, _)) => violation.because(*event),
        None => violation,
    }
}

/// If the violation is about one transfer, adds its request, its answer, and the first time that a branch applied it.
/// If it is missing at a branch where it should be, adds the step in which that branch gave it up.
pub fn with_steps_of_transfer(violation: Violation, history: &[Seen<'_, Banking>]) -> Violation {
    let asked = history.iter().enumerate().find_map(|(index, observed)| match observed.fact {
        Fact::Request(Either::First(it)) if violation.is_about(it) => Some((index, it)),
        _ => None,
    });
    let Some((index, transfer)) = asked else { return violation };
    // Clients use their references again after a crash of the coordinator, so a later answer is about another transfer.
    let is_connected =
        |observed: &&Seen<'_, Banking>| observed.node != coordinator() || !matches!(observed.fact, Fact::Crashed);
    let answer = history[index..].iter().take_while(is_connected).find(|observed| match observed.fact {
        Fact::Output(Either::First(it)) => (it.client, it.reference) == (transfer.client, transfer.reference),
        _ => false,
    });
    let applied = history[index..].iter().find(|observed| match observed.fact {
        Fact::Shows(Some(view)) => {
            transfer.postings.iter().any(|it| it.branch == observed.node && view.times_applied(it) != 0)
        }
        _ => false,
    });
    let is_missing = matches!(violation.promise, Some(ALL_OR_NONE | TRUTH));
    let given_up =
        if is_missing { transfer.postings.iter().find_map(|it| giving_up(it, &history[index..])) } else { None };
    [history.get(index), answer, applied, given_up]
        .into_iter()
        .flatten()
        .map(|observed| observed.event)
        .fold(violation, Violation::because)
}

/// If a branch ends without its posting: the last view in which it was in doubt about fewer transfers than before.
fn giving_up<'a, 'b>(posting: &Posting, history: &'a [Seen<'b, Banking>]) -> Option<&'a Seen<'b, Banking>> {
    let views = history.iter().filter_map(|observed| match observed.fact {
        Fact::Shows(Some(view)) if observed.node == posting.branch => Some((observed, view)),
        _ => None,
    });
    let views: Vec<_> = views.collect();
    let (_, last) = views.last()?;
    if last.times_applied(posting) != 0 {
        return None;
    }
    views.windows(2).rfind(|pair| pair[1].1.in_doubt < pair[0].1.in_doubt).map(|pair| pair[1].0)
}

/// Atomicity and termination each have a second title, which speaks of failures. Uses it if a node has crashed.
pub fn with_title_about_crashes(violation: Violation, history: &[Seen<'_, Banking>]) -> Violation {
    let has_crash = history.iter().any(|observed| matches!(observed.fact, Fact::Crashed));
    let promise = match violation.promise {
        Some(ALL_OR_NONE) if has_crash => Some(ATOMIC),
        Some(NO_DOUBT) if has_crash => Some(DOUBT_ENDS),
        other => other,
    };
    Violation { promise, ..violation }
}
