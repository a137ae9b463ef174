//! What a player may do, and what is judged then.

use harness::exercise::Judge;
use harness::processes::{Allow, History, Playground, Run, Schedule};

use super::laws::{Law, Laws};
use super::workload::{Consensus, Elected, Next};

/// Three nodes. No law depends on time, so anything may go wrong.
pub fn playground() -> Playground<Consensus> {
    Playground {
        start: || Schedule::<Consensus> { setup: Run::of(3, 0, 0), entries: Vec::new() },
        menu: |_| vec![("a command", Next)],
        allows: |_, _| Allow::ALL,
        limits: "",
        promises: promises(),
    }
}

/// Judges by some laws alone.
macro_rules! laws {
    ($($law:ident),+) => { |seen, _| seen.keeps(Laws::of(&[$(Law::$law),+], seen.run.nodes)) };
}

fn promises<X: Elected>() -> Vec<(&'static str, Judge<History<X>>)> {
    vec![
        ("a_leader_has_the_votes_of_a_majority", laws!(Votes)),
        ("a_term_has_one_leader", laws!(OneLeader, OneVote)),
        ("commands_are_applied_in_order_and_once", laws!(Order)),
        ("logs_that_agree_in_an_entry_agree_before_it", laws!(Matching)),
        ("nothing_is_applied_before_a_majority_holds_it", laws!(Majority)),
        ("an_index_has_one_command", laws!(OneCommand)),
        ("a_crash_changes_neither_term_nor_vote_nor_log", laws!(Memory)),
        ("an_entry_of_an_old_term_is_not_committed_by_counting", laws!(Committed)),
        ("a_leader_holds_everything_that_was_applied", laws!(Complete)),
        ("what_comes_late_takes_nothing_back", laws!(Kept)),
    ]
}
