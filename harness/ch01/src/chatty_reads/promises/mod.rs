//! What is promised, and how each promise is judged from what was seen.
//!
//! The checks look at the callers and at the wire, never into the cache. A read that returns at once shows that an
//! answer was cached. A call to the store shows that it was not.

mod batching;
mod caching;
mod writing;

use harness::exercise::{Judge, Promise};

use super::plan::evidence;
use super::schedules;
use super::seen::Seen;
use super::world::Callers;

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Callers>> {
    let promise = |name, draw, judge: Judge<Seen>, needs| Promise { name, schedules: 30, needs, draw, judge };
    let longer = |name, draw, judge, needs| Promise { schedules: 40, ..promise(name, draw, judge, needs) };
    vec![
        promise(
            "reads_that_begin_together_share_round_trips",
            schedules::together,
            batching::share_round_trips,
            &[batching::TOGETHER],
        ),
        promise(
            "no_read_is_held_back_longer_than_the_window",
            schedules::trickle,
            batching::window_holds,
            &[batching::LEFT_EARLY],
        ),
        promise("a_full_batch_leaves_at_once", schedules::full, batching::full_leaves, &[batching::FILLED]),
        longer(
            "identical_reads_in_flight_travel_once",
            schedules::identical,
            batching::travel_once,
            &[batching::JOINED],
        ),
        promise(
            "a_caller_that_gives_up_takes_nothing_from_the_others",
            schedules::given_up,
            batching::others_served,
            &[evidence::GAVE_UP, evidence::ANSWERED],
        ),
        promise("one_bad_key_fails_alone", schedules::bad_key, batching::fails_alone, &[batching::MIXED]),
        promise("a_failed_fetch_is_not_cached", schedules::failures, caching::failure_forgotten, &[caching::RECOVERED]),
        longer("a_cached_answer_costs_nothing", schedules::repeated, caching::served_at_once, &[caching::SERVED]),
        promise("cached_answers_expire", schedules::expiring, caching::values_expire, &[caching::OUTLIVED]),
        promise(
            "that_a_key_is_missing_is_cached_and_expires",
            schedules::missing_or_empty,
            caching::absence_expires,
            &[caching::ABSENT_SERVED, caching::ABSENT_OUTLIVED],
        ),
        promise(
            "the_cache_stays_within_its_bound",
            schedules::bursts,
            caching::bounded,
            &[caching::OVERFULL, evidence::ANSWERED],
        ),
        longer(
            "what_is_read_often_stays_in_the_cache",
            schedules::working_set,
            caching::useful_stays,
            &[caching::STAYED],
        ),
        promise(
            "a_write_is_never_followed_by_an_older_read",
            schedules::writes,
            writing::sent_and_seen,
            &[writing::READ_AFTER],
        ),
        longer(
            "a_fetch_that_a_write_overtook_is_not_served",
            schedules::races,
            writing::nothing_older,
            &[writing::READ_AFTER, writing::OVERTAKEN],
        ),
        longer(
            "a_failed_write_is_not_followed_by_an_older_read",
            schedules::failed_writes,
            writing::told_and_seen,
            &[writing::READ_AFTER_FAILURE],
        ),
    ]
}
