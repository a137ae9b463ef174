//! What a player may do, and which promises are then checked.

use harness::processes::{Allow, NO_PAUSES, Playground, Run, Schedule};

use super::contract::Editing;
use super::promises::{has_crash, keeps};
use super::rules::{CHARACTERS, EDITS, ORDER, WORDS};
use super::workload::{Ask, LETTERS, Place};

/// A playground with three nodes and an empty text.
pub fn playground() -> Playground<Editing> {
    Playground {
        start: || Schedule::<Editing> { setup: Run::with(3, 0, 0, LETTERS), entries: Vec::new() },
        menu: |_| {
            vec![
                ("type at the cursor", Ask::Type(Place::Cursor)),
                ("type at the start", Ask::Type(Place::Start)),
                ("type at the end", Ask::Type(Place::End)),
                ("type in the middle", Ask::Type(Place::Percent(50))),
                ("delete the first", Ask::Delete(Place::Start)),
                ("delete in the middle", Ask::Delete(Place::Percent(50))),
            ]
        },
        allows: |_, _| {
            &[Allow::Loss, Allow::DelayUpTo { most_ms: 2_000 }, Allow::Duplication, Allow::Crash, Allow::EarlyTimer]
        },
        limits: NO_PAUSES,
        promises: vec![
            ("an_edit_shows_at_once", keeps::<EDITS>),
            ("no_character_is_lost_or_comes_back", keeps::<CHARACTERS>),
            ("characters_keep_their_order", keeps::<ORDER>),
            ("words_are_not_mixed", keeps::<WORDS>),
            (
                "a_crash_loses_nothing",
                |seen, evidence| {
                    if has_crash(seen) { keeps::<WORDS>(seen, evidence) } else { Ok(()) }
                },
            ),
        ],
    }
}
