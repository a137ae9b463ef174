//! What a player may do, and what is checked during a play.

use explore::{Evidence, Verdict};
use harness::processes::{Allow, History, Menu, Playground, Run, Schedule, no_verdict};

use super::books::{Books, LOST, RECEIPT, STRAY, TWICE, is_too_open};
use super::contract::{Account, Bank, Deposits, server};

/// The server, and two clients that each have at most two requests open.
pub fn playground() -> Playground<Bank> {
    Playground {
        start: || Schedule::<Bank> { setup: Run::with(3, 0, 0, 2), entries: Vec::new() },
        menu,
        // No play lasts longer than the longest allowed message delay.
        allows: |_, _| Allow::ALL_BUT_TIMERS,
        limits: "No timer fires early: no message is delayed by more than a minute, and a node may rely on that.",
        promises: vec![
            ("a_repeated_message_takes_effect_once", fits::<TWICE>),
            ("a_request_gets_its_own_receipt", fits::<RECEIPT>),
            ("a_request_is_answered_once", fits::<STRAY>),
            ("what_was_answered_survives_every_crash", fits::<LOST>),
        ],
    }
}

fn menu(menu: &Menu<'_, Bank>) -> Vec<(&'static str, Deposits)> {
    let deposit = |amount| Deposits(Account(1), amount..amount + 1);
    let items = [("deposit 1", deposit(1)), ("deposit 100", deposit(100))];
    // A client that is asked for a series continues from the last amount of that series that it was asked for.
    let is_in_a_series =
        |amount| menu.scheduled().any(|Deposits(_, all)| all.contains(&amount) && all.end - all.start > 1);
    items.into_iter().filter(|(_, deposit)| menu.node != server() && !is_in_a_series(deposit.1.start)).collect()
}

/// Checks the books, unless that would take too long.
fn fits<const WRONG: u8>(seen: &History<Bank>, counts: &mut Evidence) -> Verdict {
    if is_too_open(seen) { no_verdict(counts) } else { seen.keeps(Books::about::<WRONG>()) }
}
