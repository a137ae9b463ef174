//! What is promised, and how each promise is judged from what was seen.
//!
//! The checks look at the callers and at the wire, never into the cache. A read that returns at once shows that an
//! answer was cached. A call to the store shows that it was not.

mod batching;
mod caching;
mod writing;

use harness::exercise::{Draw, Judge, Promise};

use super::plan::evidence;
use super::schedules::{self, *};
use super::seen::Seen;
use super::world::Callers;
use {batching::*, caching::*, writing::*};

/// A generator of schedules.
type Draws = fn(&mut Draw) -> Schedule;

/// Draws mixed schedules with a given focus when it is their turn, and otherwise the scripted schedules of this name.
/// The shared schedules after the semicolon each replace one scripted schedule.
macro_rules! draws {
    ($scripted:ident, $($focus:ident),+ $(; $($shared:expr),+)?) => {
        |draw| {
            let shared: &[Draws] = &[$($($shared),+)?];
            let turn = [9, 7, 6].iter().zip(shared).find(|(index, _)| **index == draw.index);
            mixed(draw, &[$(Focus::$focus),+]).unwrap_or_else(|| turn.map_or(schedules::$scripted as Draws, |it| *it.1)(draw))
        }
    };
}

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Callers>> {
    let promise = |name, draw: Draws, judge: Judge<Seen>, needs| Promise { name, schedules: 30, needs, draw, judge };
    let longer = |name, draw: Draws, judge, needs| Promise { schedules: 40, ..promise(name, draw, judge, needs) };
    vec![
        promise(
            "reads_that_begin_together_share_round_trips",
            draws!(together, Batches; many_batches),
            share_round_trips,
            &[TOGETHER],
        ),
        promise(
            "no_read_is_held_back_longer_than_the_window",
            draws!(trickle, Batches; outage::<true>, outage::<false>, old_age::<20>),
            window_holds,
            &[LEFT_EARLY],
        ),
        promise("a_full_batch_leaves_at_once", draws!(full, Batches), full_leaves, &[FILLED]),
        longer(
            "identical_reads_in_flight_travel_once",
            draws!(identical, Batches; large_batch),
            travel_once,
            &[JOINED],
        ),
        promise(
            "a_caller_that_gives_up_takes_nothing_from_the_others",
            draws!(given_up, Leavers; many_leavers),
            others_served,
            &[evidence::GAVE_UP, evidence::ANSWERED],
        ),
        promise(
            "one_bad_key_fails_alone",
            draws!(bad_key, Batches, Writes; |draw| two_fetches(draw, true)),
            fails_alone,
            &[MIXED],
        ),
        promise(
            "a_failed_fetch_is_not_cached",
            draws!(failures, Hits; outage::<true>, outage::<false>),
            failure_forgotten,
            &[RECOVERED],
        ),
        longer(
            "a_cached_answer_costs_nothing",
            draws!(repeated, Hits; old_age::<1>, every_write, written_values),
            served_at_once,
            &[SERVED],
        ),
        promise(
            "cached_answers_expire",
            draws!(expiring, Hits, Evictions; old_age::<1>, large_batch, written_values),
            values_expire,
            &[OUTLIVED],
        ),
        promise(
            "that_a_key_is_missing_is_cached_and_expires",
            draws!(missing_or_empty, Hits),
            absence_expires,
            &[ABSENT_SERVED, ABSENT_OUTLIVED],
        ),
        promise(
            "the_cache_stays_within_its_bound",
            draws!(bursts, Evictions),
            bounded,
            &[OVERFULL, evidence::ANSWERED],
        ),
        longer(
            "what_is_read_often_stays_in_the_cache",
            draws!(working_set, Evictions; large_cache, |draw| two_fetches(draw, true)),
            useful_stays,
            &[STAYED],
        ),
        promise("a_write_is_never_followed_by_an_older_read", draws!(writes, Writes), sent_and_seen, &[READ_AFTER]),
        longer(
            "a_fetch_that_a_write_overtook_is_not_served",
            draws!(races, Writes; many_calls, large_batch),
            nothing_older,
            &[READ_AFTER, OVERTAKEN],
        ),
        longer(
            "a_failed_write_is_not_followed_by_an_older_read",
            draws!(failed_writes, Writes; every_write),
            sent_and_seen,
            &[READ_AFTER_FAILURE],
        ),
    ]
}
