//! What is promised, and how each promise is judged from what was seen.
//!
//! The checks look at the callers and at the wire, never into the cache. A read that returns at once shows that an
//! answer was cached. A call to the store shows that it was not.

mod batching;
mod caching;
mod writing;

use harness::exercise::{Draw, Judge, Promise};

use super::plan::evidence;
use super::schedules::{self, Focus, mixed};
use super::seen::Seen;
use super::world::Callers;

/// A generator of schedules.
type Draws = fn(&mut Draw) -> schedules::Schedule;

/// Draws mixed schedules with a given focus when it is their turn, and otherwise the scripted schedules of this name.
macro_rules! draws {
    ($scripted:ident, $($focus:ident),+) => {
        |draw| mixed(draw, &[$(Focus::$focus),+]).unwrap_or_else(|| schedules::$scripted(draw))
    };
}

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Callers>> {
    let promise = |name, draw: Draws, judge: Judge<Seen>, needs| Promise { name, schedules: 30, needs, draw, judge };
    let longer = |name, draw: Draws, judge, needs| Promise { schedules: 40, ..promise(name, draw, judge, needs) };
    vec![
        promise(
            "reads_that_begin_together_share_round_trips",
            draws!(together, Batches),
            batching::share_round_trips,
            &[batching::TOGETHER],
        ),
        promise(
            "no_read_is_held_back_longer_than_the_window",
            draws!(trickle, Batches),
            batching::window_holds,
            &[batching::LEFT_EARLY],
        ),
        promise("a_full_batch_leaves_at_once", draws!(full, Batches), batching::full_leaves, &[batching::FILLED]),
        longer(
            "identical_reads_in_flight_travel_once",
            draws!(identical, Batches),
            batching::travel_once,
            &[batching::JOINED],
        ),
        promise(
            "a_caller_that_gives_up_takes_nothing_from_the_others",
            draws!(given_up, Leavers),
            batching::others_served,
            &[evidence::GAVE_UP, evidence::ANSWERED],
        ),
        promise("one_bad_key_fails_alone", draws!(bad_key, Batches, Writes), batching::fails_alone, &[batching::MIXED]),
        promise(
            "a_failed_fetch_is_not_cached",
            draws!(failures, Hits),
            caching::failure_forgotten,
            &[caching::RECOVERED],
        ),
        longer("a_cached_answer_costs_nothing", draws!(repeated, Hits), caching::served_at_once, &[caching::SERVED]),
        promise(
            "cached_answers_expire",
            draws!(expiring, Hits, Evictions),
            caching::values_expire,
            &[caching::OUTLIVED],
        ),
        promise(
            "that_a_key_is_missing_is_cached_and_expires",
            draws!(missing_or_empty, Hits),
            caching::absence_expires,
            &[caching::ABSENT_SERVED, caching::ABSENT_OUTLIVED],
        ),
        promise(
            "the_cache_stays_within_its_bound",
            draws!(bursts, Evictions),
            caching::bounded,
            &[caching::OVERFULL, evidence::ANSWERED],
        ),
        longer(
            "what_is_read_often_stays_in_the_cache",
            draws!(working_set, Evictions),
            caching::useful_stays,
            &[caching::STAYED],
        ),
        promise(
            "a_write_is_never_followed_by_an_older_read",
            draws!(writes, Writes),
            writing::sent_and_seen,
            &[writing::READ_AFTER],
        ),
        longer(
            "a_fetch_that_a_write_overtook_is_not_served",
            draws!(races, Writes),
            writing::nothing_older,
            &[writing::READ_AFTER, writing::OVERTAKEN],
        ),
        longer(
            "a_failed_write_is_not_followed_by_an_older_read",
            draws!(failed_writes, Writes),
            writing::told_and_seen,
            &[writing::READ_AFTER_FAILURE],
        ),
    ]
}
