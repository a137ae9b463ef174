//! **Latency is zero.** Put a reader in front of a store that is 80 ms away. It batches reads that begin together,
//! fetches a key only once for concurrent reads, and caches the answers.
//!
//! - [`contract`]: what you implement ([`Reader`]) and what you are given ([`Store`], [`Policy`]).
//! - `world`: the callers and the store, and how a schedule is played among them.
//! - `scenarios`: the schedules.
//! - `rules`: what is checked.
//!
//! The table in this file gives each check its rule, its evidence and its scenarios.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::sync::Arc;

use harness::exercise::Exercise;
use harness::exercise::table::Check;
use harness::exercise::table::{check, promise, runs, with_released_runs};
use harness::serve::Service;

pub use contract::{
    Answers, Key, LIFE_HOURS, MAX_CALLS, MAX_CAPACITY, MAX_KEYS, MAX_READS, MAX_WAITING, MAX_WRITES, Policy, Reader,
    Store, StoreError, Value,
};
use rules::{answers::*, batching::*, caching::*, evicting::*, titles, writing::*};
use scenarios::mixed::{Focus, any_lengths, mixed};
use scenarios::races::OtherKeys;
use scenarios::races::StoreHealth::{Failing, Reliable};
use scenarios::{batching, caching, evicting, races, sharing, writing};
use scenarios::{before_batches, before_eviction, before_sharing, before_writes};
use world::schedule::evidence::*;
use world::{Callers, proxy};

/// The exercise, with `R` as the reader.
pub fn exercise<R: Reader>() -> Exercise {
    let table = with_released_runs(table(), include_str!("released_runs.txt"));
    Exercise::from_table("ch01", "chatty_reads", world_with::<R>(), table)
}

/// The exercise, with the reader in a process of its own.
pub fn remote() -> Exercise {
    exercise::<proxy::Proxy>()
}

/// The service that such a process runs, with `R` as the reader.
pub fn serve<R: Reader>() -> Box<dyn Service> {
    proxy::serve::<R>()
}

/// The run of the lesson's example with this name, as JSON, with `R` as the reader; `None` if there is no such example.
pub fn example<R: Reader>(name: &str) -> Option<String> {
    Some(crate::example::record(&world_with::<R>(), &scenarios::examples::schedule(name)?))
}

fn world_with<R: Reader>() -> Callers {
    Callers { make: |store, policy| Arc::new(R::new(store, policy)) }
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
///
/// A `before_` function removes from a scenario what later stages of the exercise ask for. A `Focus` is the feature
/// that a mixed schedule exercises most.
#[rustfmt::skip]
fn table() -> Vec<Check<Callers>> {
    let promise = promise::<Callers>;
    vec![
        promise(titles::SHARED_TRIPS, share_round_trips, &[TOGETHER])
            .random("groups", runs(12), before_writes(batching::together))
            .scripted("failure_beside_a_batch", runs(1), batching::failure_beside_a_batch),

        promise(titles::WINDOW, window_holds, &[LEFT_EARLY])
            .random("one_by_one", runs(6), before_writes(batching::trickle)),

        promise(titles::FULL_BATCH, full_batch_leaves, &[FILLED])
            .random("full", runs(15), batching::full),

        promise(titles::TRAVEL_ONCE, reads_share_a_fetch, &[JOINED])
            .random("same_keys", runs(8), before_batches(sharing::identical))
            .random("same_errors", runs(4), before_batches(caching::failures)),

        promise(titles::GIVES_UP, others_served, &[GAVE_UP, ANSWERED])
            .random("callers_leave", runs(10), before_batches(sharing::given_up))
            .random("errors_for_nobody", runs(8), before_batches(caching::failures))
            .testing(titles::FREE_HITS)
                .random("first_caller_leaves", runs(10), before_batches(caching::repeated)),

        promise(titles::BAD_KEY, fails_alone, &[MIXED])
            .random("bad_key", runs(13), batching::bad_key),

        promise(titles::NOT_CACHED, failure_forgotten, &[RECOVERED])
            .random("recovery", runs(4), caching::recovery),

        promise(titles::FREE_HITS, served_at_once, &[SERVED])
            .random("read_again", runs(8), before_eviction(caching::repeated))
            .random("last_moment", runs(4), caching::last_moment),

        promise(titles::EXPIRY, values_expire, &[OUTLIVED])
            .random("changed_elsewhere", runs(8), before_eviction(caching::expiring))
            .random("last_moment", runs(4), caching::last_moment),

        promise(titles::MISSING, absence_expires, &[ABSENT_SERVED, ABSENT_OUTLIVED])
            .random("missing_at_first", runs(8), before_eviction(caching::missing_or_empty)),

        promise(titles::CAPACITY, within_capacity, &[OVERFULL, ANSWERED])
            .random("too_many_keys", runs(8), before_sharing(evicting::bursts)),

        promise(titles::FAVOURITES, useful_answers_stay, &[STAYED])
            .random("favourites", runs(10), before_sharing(evicting::hot_and_cold))
            .random("one_cold_key", runs(4), evicting::one_cold_key)
            .random("any_order", runs(6), before_sharing(evicting::random_reads)),

        promise(titles::READ_AFTER_WRITE, write_is_sent_once, &[READ_AFTER])
            .random("writes", runs(13), writing::writes)
            .scripted("read_back", runs(1), writing::written_values),

        promise(titles::OVERTOOK, nothing_older, &[READ_AFTER, OVERTAKEN])
            .random("two_fetches", runs(2), |draw| races::two_fetches(draw, Reliable))
            .random("overlapping", runs(7), |draw| races::overlapping(draw, Reliable))
            .random("long_race", runs(1), |draw| races::long_race(draw, OtherKeys::Dozens))
            .random("races", runs(11), races::races),

        promise(titles::FAILED_WRITE, write_is_sent_once, &[READ_AFTER_FAILURE])
            .scripted("every_write", runs(1), writing::every_write)
            .random("two_fetches", runs(2), |draw| races::two_fetches(draw, Failing))
            .random("overlapping", runs(7), |draw| races::overlapping(draw, Failing))
            .random("failed_writes", runs(14), writing::failed_writes),

        promise(titles::RETURNS, every_read_answered, &[ANSWERED])
            .random("first_reads", runs(6), caching::first_reads),

        check("a_batch_breaks_no_earlier_promise", &[BATCHED])
            .testing(titles::TRAVEL_ONCE)
                .random("same_batch", runs(6), before_writes(sharing::identical))
            .testing(titles::GIVES_UP)
                .random("given_up", runs(14), sharing::given_up)
            .testing(titles::NOT_CACHED)
                .random("failures", runs(14), caching::failures)
            .testing(titles::FREE_HITS)
                .random("read_again_in_batches", runs(8), before_writes(caching::repeated))
            .testing(titles::EXPIRY)
                .random("changed_in_batches", runs(6), before_writes(caching::expiring))
            .testing(titles::FAVOURITES)
                .random("random_reads", runs(2), evicting::random_reads)
                .random("hot_and_cold", runs(5), evicting::hot_and_cold),

        check("reads_and_writes_work_together", &[BATCHED, SERVED])
            .testing(titles::SHARED_TRIPS)
                .random("together", runs(11), batching::together)
            .testing(titles::WINDOW)
                .random("trickle", runs(12), batching::trickle)
            .testing(titles::TRAVEL_ONCE)
                .random("two_fetches", runs(2), |draw| races::two_fetches(draw, Failing))
                .random("overlapping", runs(7), |draw| races::overlapping(draw, Failing))
                .random("identical", runs(14), sharing::identical)
            .testing(titles::BAD_KEY)
                .random("two_fetches", runs(1), |draw| races::two_fetches(draw, Failing))
            .testing(titles::FREE_HITS)
                .scripted("written_values", runs(1), writing::written_values)
                .scripted("every_write", runs(1), writing::every_write)
                .random("two_fetches", runs(2), |draw| races::two_fetches(draw, Failing))
                .random("overlapping", runs(7), |draw| races::overlapping(draw, Failing))
                .random("repeated", runs(8), caching::repeated)
            .testing(titles::EXPIRY)
                .scripted("written_values", runs(1), writing::written_values)
                .random("expiring", runs(12), caching::expiring)
            .testing(titles::MISSING)
                .random("missing_or_empty", runs(16), caching::missing_or_empty)
            .testing(titles::CAPACITY)
                .random("crowded", runs(1), evicting::crowded)
                .random("bursts", runs(14), evicting::bursts)
            .testing(titles::FAVOURITES)
                .random("two_fetches", runs(1), |draw| races::two_fetches(draw, Failing))
                .random("crowded", runs(2), evicting::crowded)
                .random("expired_favourites", runs(10), evicting::expired_favourites),

        check("every_promise_holds_in_mixed_and_extreme_runs", &[BATCHED, SERVED])
            .testing(titles::SHARED_TRIPS)
                .random("mixed", runs(14), mixed(&[Focus::Batches]))
                .scripted("most_keys", runs(1), batching::most_keys)
                .scripted("many_batches", runs(1), batching::many_batches)
                .scripted("window_of_weeks", runs(1), |draw| batching::endless_window(draw, batching::WEEKS_MS))
                .scripted("huge_limit", runs(1), batching::huge_limit)
                .scripted("endless_window", runs(1), |draw| batching::endless_window(draw, u64::MAX))
            .testing(titles::WINDOW)
                .random("mixed", runs(14), mixed(&[Focus::Batches]))
                .scripted("most_calls", runs(1), batching::most_calls)
                .scripted("old_age", runs(1), caching::old_age_in_batches)
                .scripted("long_damage", runs(1), caching::long_damage)
                .scripted("long_outage", runs(1), caching::long_outage)
            .testing(titles::FULL_BATCH)
                .random("mixed", runs(14), mixed(&[Focus::Batches]))
                .scripted("full_and_large", runs(1), batching::full_and_large)
            .testing(titles::TRAVEL_ONCE)
                .random("mixed", runs(14), mixed(&[Focus::Batches]))
                .scripted("large_batch", runs(1), batching::large_batch)
                .scripted("crowd", runs(1), sharing::crowd)
                .scripted("long_wait", runs(1), writing::long_wait)
            .testing(titles::GIVES_UP)
                .random("mixed", runs(14), mixed(&[Focus::Leavers]))
                .scripted("many_leavers", runs(1), sharing::many_leavers)
                .scripted("crowd_gives_up", runs(1), sharing::crowd_gives_up)
            .testing(titles::BAD_KEY)
                .random("mixed", runs(14), mixed(&[Focus::Batches, Focus::Writes]))
                .scripted("many_errors", runs(1), batching::many_errors)
                .scripted("long_wait", runs(1), writing::long_wait)
            .testing(titles::NOT_CACHED)
                .random("mixed", runs(14), mixed(&[Focus::Hits]))
                .scripted("long_damage", runs(1), caching::long_damage)
                .scripted("long_outage", runs(1), caching::long_outage)
            .testing(titles::FREE_HITS)
                .random("mixed", runs(14), mixed(&[Focus::Hits]))
                .scripted("valid_for_weeks", runs(1), caching::valid_for_weeks)
                .scripted("old_age", runs(1), caching::old_age_unbatched)
                .scripted("huge_limits", runs(1), caching::huge_limits)
                .scripted("most_answers", runs(1), caching::most_answers)
                .scripted("similar_keys", runs(1), caching::similar_keys)
                .scripted("long_wait", runs(1), writing::long_wait)
                .random("no_limits", runs(1), caching::no_limits)
            .testing(titles::EXPIRY)
                .random("mixed", runs(14), mixed(&[Focus::Hits, Focus::Evictions]))
                .scripted("large_batch", runs(1), batching::large_batch)
                .scripted("hours_later", runs(1), caching::hours_later)
                .scripted("old_age", runs(1), caching::old_age_unbatched)
            .testing(titles::MISSING)
                .random("mixed", runs(14), mixed(&[Focus::Hits]))
            .testing(titles::CAPACITY)
                .random("mixed", runs(14), mixed(&[Focus::Evictions]))
                .scripted("one_too_many", runs(1), evicting::one_too_many)
            .testing(titles::FAVOURITES)
                .random("mixed", runs(14), mixed(&[Focus::Evictions]))
                .scripted("many_reads", runs(3), evicting::many_reads)
                .scripted("old_favourite", runs(2), evicting::old_favourite)
                .scripted("large_cache", runs(1), evicting::large_cache)
            .testing(titles::READ_AFTER_WRITE)
                .random("mixed", runs(14), mixed(&[Focus::Writes]))
                .scripted("many_writes", runs(1), races::many_overlapping_writes)
                .scripted("long_wait", runs(1), writing::long_wait)
                .scripted("most_puts", runs(1), writing::most_puts)
            .testing(titles::OVERTOOK)
                .random("mixed", runs(14), mixed(&[Focus::Writes]))
                .scripted("large_batch", runs(1), batching::large_batch)
                .scripted("many_calls", runs(1), races::many_calls)
                .random("long_race_of_many_keys", runs(1), |draw| races::long_race(draw, OtherKeys::Hundreds))
                .scripted("many_writes", runs(1), races::sixteen_writes)
                .scripted("long_wait", runs(1), writing::long_wait)
            .testing(titles::FAILED_WRITE)
                .random("mixed", runs(14), mixed(&[Focus::Writes]))
                .scripted("many_writes", runs(1), races::many_failing_writes)
                .scripted("long_wait", runs(1), writing::long_wait)
                .extreme("any_lengths", 8, |draw, _| any_lengths(draw)),
    ]
}
