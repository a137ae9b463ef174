//! The playground: what a player may do, and which promises are judged.

use explore::{Evidence, Verdict};
use harness::NodeId;
use harness::processes::{Allow, Entry, History, Menu, Playground, Run, Schedule, no_verdict};

use super::contract::{ANSWER_MS, Ask, Banking, MESSAGE_LIFE_MS, Posting, SETTLE_MS, Transfer, coordinator};
use super::rules::{Books, Property, is_legible};

/// The coordinator and two branches. Accounts are frozen only in a run that begins with a transfer that is refused.
pub fn playground() -> Playground<Banking> {
    Playground {
        start: || {
            let refused = Entry::Ask { node: coordinator(), ask: transfer(FROZEN), at_ms: 10 };
            Schedule::<Banking> { setup: Run::of(3, 0, 0), entries: vec![refused] }
        },
        menu,
        allows: |_, _| &[Allow::Loss, Allow::DelayUpTo { most_ms: MESSAGE_LIFE_MS }, Allow::Duplication, Allow::Crash],
        limits: "Clocks are correct, and no message is in flight for longer than 2,000 ms. So no node is paused, and \
                 no timer fires early. The final outcome of a transfer is judged after 6,000 ms with no fault and no \
                 move of yours.",
        promises: vec![
            ("a_vote_counts_once", |seen, counts| judged(seen, counts, Property::Unanimity)),
            ("doubt_ends_once_everyone_is_back", |seen, counts| judged(seen, counts, Property::Termination)),
            ("a_commit_is_applied_exactly_once", |seen, counts| judged(seen, counts, Property::ExactlyOnce)),
            ("clients_are_told_the_truth_and_once", |seen, counts| judged(seen, counts, Property::Truth)),
            ("everywhere_or_nowhere_whatever_fails", |seen, counts| judged(seen, counts, Property::Atomicity)),
        ],
    }
}

/// An account that is frozen at n2.
const FROZEN: u32 = 2;

fn transfer(account: u32) -> Ask {
    Ask(Transfer::over(0, account, 100, &[1, 2].map(NodeId::new)))
}

/// Each transfer has an account of its own, so that the balances show which transfers were applied.
fn menu(menu: &Menu<'_, Banking>) -> Vec<(&'static str, Ask)> {
    let are_frozen = menu.scheduled().any(|Ask(transfer)| transfer.postings.iter().any(Posting::is_refused));
    let refused = are_frozen.then(|| ("a transfer that n2 refuses", transfer(FROZEN)));
    let items = [("a transfer", transfer(5_001 + menu.earlier.len() as u32))].into_iter().chain(refused);
    items.filter(|_| menu.node == coordinator()).collect()
}

/// Until everything has had time to settle, a branch may still apply a missing part.
fn judged(seen: &History<Banking>, counts: &mut Evidence, property: Property) -> Verdict {
    if !is_legible(seen) {
        return no_verdict(counts);
    }
    let asked_ms = seen.requests().last().map_or(0, |(_, asked, _)| asked.at_ms());
    let books = Books::new(property, 0);
    if seen.due_ms(asked_ms, ANSWER_MS + SETTLE_MS) <= seen.run.end_ms {
        seen.settles(books)
    } else {
        seen.keeps(books)
    }
}
