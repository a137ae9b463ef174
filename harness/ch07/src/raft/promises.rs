//! The promises, in the order in which Raft is built: leaders, then logs, then disks, then the awkward cases.

use harness::exercise::{Judge, Promise};
use harness::processes::evidence::{CRASHED, CUT_OFF, DUPLICATED, OVERTAKEN, RESTARTED, WRITE_LOST};
use harness::processes::{Clients, History};

use super::judges::{
    APPLIED, APPLIED_AGAIN, ASKED_FOLLOWER, DEPOSED, ELECTED, LOG_BACK, MENDED, PARTED, RECOVERED, SECOND_LEADER,
    SUCCEEDED, VOTER_BACK, another_leads, elected_and_stays, keeps, recovers, steps_down, takes_or_names_the_leader,
};
use super::laws::Law;
use super::mixed::{
    anywhere, asked_after_a_return, busy_return, deaf_troublemaker, first_troublemakers, flows, goes_on, is_sound,
    keeps_up, late_words, lonely_heir, long_absence, long_reign, long_repair, lossy_load, many_reigns,
    narrow_succession, old_disks, outage, reelected, rivals, slow_conflict, steady_load, stranded, turmoil,
    uneven_logs, worn_disks,
};
use super::schedules::{
    anything, calm, crash_in_a_later_term, crashes, crashes_and_conflicts, crashes_of_all, everybody_asked,
    long_conflict, lost_leaders, nearly_calm, old_entries, returning_leaders, second_reigns, slow_crashes, slow_strays,
    strays, troublemaker,
};
use super::workload::Consensus;

/// How long every node may take to apply a command on a fault-free network, in milliseconds.
const APPLY_MS: u64 = 500;

/// How long every node may take to apply a command over narrow links, in milliseconds.
const NARROW_APPLY_MS: u64 = 1_000;

/// A judge that checks only the given laws.
macro_rules! laws {
    ($($law:ident),+) => { |seen, counts| keeps(seen, counts, &[$(Law::$law),+]) };
}

/// The given judge, followed by everything that holds under any faults. Only later promises use it, so that a
/// half-built Raft passes the earlier ones.
macro_rules! soundly {
    ($judge:ident $(, $more:expr)*) => {
        |seen, counts| $judge(seen, counts $(, $more)*).and_then(|()| is_sound(seen, counts))
    };
}

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Clients<Consensus>>> {
    const STRAYED: &[&str] = &[APPLIED, PARTED, CUT_OFF, DUPLICATED, OVERTAKEN];
    let promise = |name, schedules, draw, judge: Judge<History<Consensus>>, needs| Promise {
        name,
        schedules,
        needs,
        draw,
        judge,
    };
    // The last run waits for nodes that are slow to elect a leader.
    let strayed = |name, judge| {
        promise(name, 5, |draw| if draw.index < 4 { strays(draw) } else { slow_strays(draw) }, judge, STRAYED)
    };
    let applied_soon = |seen: &_, counts: &mut _| keeps_up(seen, counts, APPLY_MS);
    let reliable: Judge<History<Consensus>> = laws!(Votes, OneLeader, Majority, OneCommand, Kept, Matching, Whole);
    vec![
        promise(
            "a_leader_is_elected_and_stays",
            12,
            |draw| if draw.index < 5 { calm(draw) } else { anywhere(draw, calm) },
            elected_and_stays,
            &[ELECTED],
        ),
        strayed("a_leader_has_the_votes_of_a_majority", laws!(Votes)),
        strayed("a_term_has_one_leader", laws!(OneLeader, OneVote)),
        promise(
            "a_new_leader_follows_a_lost_one",
            10,
            |draw| if matches!(draw.index, 3 | 6) { anywhere(draw, lost_leaders) } else { lost_leaders(draw) },
            another_leads,
            &[SUCCEEDED],
        ),
        promise(
            "an_old_leader_steps_down",
            6,
            |draw| if draw.index < 2 { returning_leaders(draw) } else { anywhere(draw, returning_leaders) },
            steps_down,
            &[DEPOSED],
        ),
        promise(
            "a_command_is_applied_by_every_node",
            12,
            |draw| match draw.index {
                1 => steady_load(draw, 200, 4),
                11 => steady_load(draw, 300, 1),
                2..6 => nearly_calm(draw),
                6 => long_reign(draw),
                0 | 7..=9 => lossy_load(draw),
                _ => anywhere(draw, nearly_calm),
            },
            applied_soon,
            &[ELECTED, APPLIED],
        ),
        promise(
            "only_the_leader_takes_commands",
            8,
            |draw| match draw.index {
                2 | 3 => rivals(draw),
                0 => everybody_asked(draw),
                1 | 4 | 5 => late_words(draw),
                _ => asked_after_a_return(draw),
            },
            takes_or_names_the_leader,
            &[ASKED_FOLLOWER],
        ),
        strayed("commands_are_applied_in_order_and_once", laws!(Order)),
        strayed("logs_that_agree_in_an_entry_agree_before_it", laws!(Matching)),
        promise(
            "nothing_is_applied_before_a_majority_holds_it",
            6,
            |draw| if draw.index < 5 { second_reigns(draw) } else { slow_strays(draw) },
            laws!(Majority),
            STRAYED,
        ),
        promise(
            "an_index_has_one_command",
            7,
            |draw| if draw.index < 6 { strays(draw) } else { slow_strays(draw) },
            laws!(OneCommand),
            STRAYED,
        ),
        promise(
            "a_crash_changes_neither_term_nor_vote_nor_log",
            7,
            |draw| if draw.index == 6 { crash_in_a_later_term(draw) } else { crashes(draw) },
            laws!(Memory),
            &[VOTER_BACK, LOG_BACK, SECOND_LEADER],
        ),
        promise(
            "nobody_hears_of_anything_before_it_is_on_the_disk",
            11,
            |draw| if draw.index == 10 { crash_in_a_later_term(draw) } else { crashes_and_conflicts(draw) },
            reliable,
            &[APPLIED, RESTARTED, SECOND_LEADER],
        ),
        promise(
            "after_a_crash_the_log_is_applied_from_the_beginning",
            7,
            |draw| if draw.index < 6 { crashes(draw) } else { slow_crashes(draw) },
            laws!(Order),
            &[APPLIED_AGAIN],
        ),
        promise(
            "commands_survive_a_crash_of_every_node",
            19,
            |draw| match draw.index {
                6 => old_disks(draw, 0),
                8 => old_disks(draw, 82_000),
                0..14 => crashes_of_all(draw),
                14..18 => worn_disks(draw),
                _ => slow_crashes(draw),
            },
            soundly!(recovers, &[]),
            &[APPLIED_AGAIN, WRITE_LOST],
        ),
        promise(
            "an_entry_of_an_old_term_is_not_committed_by_counting",
            9,
            |draw| if draw.index < 8 { old_entries(draw) } else { slow_strays(draw) },
            laws!(Committed),
            &[PARTED],
        ),
        strayed("a_leader_holds_everything_that_was_applied", laws!(Complete)),
        promise(
            "what_comes_late_takes_nothing_back",
            9,
            |draw| if draw.index < 8 { second_reigns(draw) } else { slow_strays(draw) },
            laws!(Kept),
            STRAYED,
        ),
        promise(
            "a_node_that_cannot_win_keeps_nobody_from_winning",
            12,
            |draw| match draw.index {
                4 | 7 => first_troublemakers(draw),
                5 => anywhere(draw, troublemaker),
                6 => deaf_troublemaker(draw),
                0..8 => troublemaker(draw),
                _ => lonely_heir(draw),
            },
            soundly!(another_leads),
            &[CRASHED],
        ),
        promise(
            "a_long_conflict_is_mended_in_time",
            13,
            |draw| match draw.index {
                0 => slow_conflict(draw),
                1 => long_conflict(draw),
                9 => reelected(draw),
                10 => long_absence(draw),
                12 => many_reigns(draw),
                8 | 11 => busy_return(draw),
                _ => outage(draw),
            },
            goes_on,
            &[MENDED, SECOND_LEADER],
        ),
        promise(
            "what_has_arrived_is_not_sent_again",
            2,
            narrow_succession,
            soundly!(flows, NARROW_APPLY_MS),
            &[APPLIED],
        ),
        promise(
            "commands_are_applied_again_after_the_last_fault",
            21,
            |draw| match draw.index {
                2 | 3 => uneven_logs(draw),
                0..5 => anything(draw),
                15 | 16 => stranded(draw),
                5..15 => turmoil(draw),
                _ => long_repair(draw),
            },
            soundly!(recovers, &[]),
            &[RECOVERED, RESTARTED, SECOND_LEADER],
        ),
    ]
}
