//! **Latency is zero.** Put a reader in front of a store that is 80 ms away. It batches reads that begin together,
//! fetches a key only once for concurrent reads, and caches the answers.
//!
//! - [`contract`]: what you implement ([`Reader`]) and what you are given ([`Store`], [`Policy`]).
//! - `world`: the callers and the store, and how a schedule is played among them.
//! - `scenarios`: the schedules.
//! - `rules`: what is checked.
//!
//! The table in this file gives each promise its rule, its evidence and its scenarios.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::sync::Arc;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Exercise, Spec};
use harness::serve::Service;

use contract::MOST_WRITES;
pub use contract::{Answers, Key, Policy, Reader, Store, StoreError, Value};
use rules::{answers::*, batching::*, caching::*, writing::*};
use scenarios::mixed::{Focus, any_lengths, mixed};
use scenarios::{batching, caching, evicting, sharing, writing};
use scenarios::{before_batches, before_eviction, before_sharing, before_writes};
use world::plan::evidence::*;
use world::{Callers, proxy};

/// The exercise, with `R` as the reader.
pub fn exercise<R: Reader>() -> Exercise {
    let make: world::Make = |store, policy| Arc::new(R::new(store, policy));
    Exercise::from_table("ch01", "chatty_reads", Callers { make }, table())
}

/// The exercise, with the reader in a process of its own.
pub fn remote() -> Exercise {
    exercise::<proxy::Proxy>()
}

/// The service that such a process runs, with `R` as the reader.
pub fn serve<R: Reader>() -> Box<dyn Service> {
    proxy::serve::<R>()
}

// The checks that runs of other promises count for. Each belongs to the stage that deals with all that those runs have.
const BATCHES: &str = "a_batch_breaks_no_earlier_promise";
const WRITES: &str = "reads_and_writes_work_together";
const EXTREMES: &str = "every_promise_holds_in_mixed_and_extreme_runs";

// Promises that the rules of others may find broken, too.
const RETURNS: &str = "a_read_returns_what_the_store_answers";
const NOT_CACHED: &str = "a_failed_fetch_is_not_cached";

// Names that are too long for their line in the table.
const GIVES_UP: &str = "a_caller_that_gives_up_takes_nothing_from_the_others";
const MISSING: &str = "that_a_key_is_missing_is_cached_and_expires";
const OVERTOOK: &str = "a_fetch_that_a_write_overtook_is_not_served";
const FAILED_WRITE: &str = "a_failed_write_is_not_followed_by_an_older_read";

/// Every promise of the contract.
#[rustfmt::skip]
fn table() -> Vec<Spec<Callers>> {
    let promise = promise::<Callers>;
    vec![
        promise("reads_that_begin_together_share_round_trips", share_round_trips, &[TOGETHER]).numbered(30)
            .random("groups", runs(12), before_writes(batching::together))
            .mixed(&[Focus::Batches])
            .scripted("most_keys", [8], batching::most_keys).under(EXTREMES)
            .scripted("many_batches", [9], batching::many_batches).under(EXTREMES)
            .scripted("window_of_weeks", [12], |draw| batching::endless_window(draw, (1 << 32) + 1)).under(EXTREMES)
            .scripted("huge_limit", [14], batching::huge_limit).under(EXTREMES)
            .scripted("endless_window", [28], |draw| batching::endless_window(draw, u64::MAX)).under(EXTREMES)
            .random("together", 0.., batching::together).under(WRITES),
        promise("no_read_is_held_back_longer_than_the_window", window_holds, &[LEFT_EARLY]).numbered(30)
            .random("one_by_one", runs(6), before_writes(batching::trickle))
            .mixed(&[Focus::Batches])
            .scripted("most_calls", [4], batching::most_calls).under(EXTREMES)
            .scripted("old_age", [6], caching::old_age::<20>).under(EXTREMES)
            .outages()
            .random("trickle", 0.., batching::trickle).under(WRITES),
        promise("a_full_batch_leaves_at_once", full_leaves, &[FILLED]).numbered(30)
            .mixed(&[Focus::Batches])
            .scripted("full_and_large", [28], batching::full_and_large).under(EXTREMES)
            .random("full", 0.., batching::full),
        promise("identical_reads_in_flight_travel_once", travel_once, &[JOINED]).numbered(40)
            .random("same_keys", runs(8), before_batches(sharing::identical))
            .random("same_errors", runs(4), before_batches(caching::failures))
            .random("same_batch", runs(6), before_writes(sharing::identical)).under(BATCHES)
            .mixed(&[Focus::Batches])
            .scripted("large_batch", [9], batching::large_batch).under(EXTREMES)
            .scripted("crowd", [28], sharing::crowd).under(EXTREMES)
            .overtaken(true, WRITES)
            .random("identical", 0.., sharing::identical).under(WRITES),
        promise(GIVES_UP, others_served, &[GAVE_UP, ANSWERED]).numbered(30)
            .random("callers_leave", runs(10), before_batches(sharing::given_up))
            .random("errors_for_nobody", runs(8), before_batches(caching::failures))
            .mixed(&[Focus::Leavers])
            .scripted("many_leavers", [9], sharing::many_leavers).under(EXTREMES)
            .scripted("crowd_gives_up", [28], sharing::crowd_gives_up).under(EXTREMES)
            .random("given_up", 0.., sharing::given_up).under(BATCHES),
        promise("one_bad_key_fails_alone", fails_alone, &[MIXED]).numbered(30)
            .mixed(&[Focus::Batches, Focus::Writes])
            .scripted("many_errors", [8], batching::many_errors).under(EXTREMES)
            .random("two_fetches", [9], |draw| writing::two_fetches(draw, true)).under(WRITES)
            .scripted("long_wait", [28], writing::long_wait).under(EXTREMES)
            .random("bad_key", 0.., batching::bad_key),
        promise(NOT_CACHED, failure_forgotten, &[RECOVERED]).numbered(30)
            .random("recovery", runs(4), caching::recovery)
            .mixed(&[Focus::Hits])
            .outages()
            .random("failures", 0.., caching::failures).under(BATCHES),
        promise("a_cached_answer_costs_nothing", served_at_once, &[SERVED]).numbered(40)
            .random("read_again", runs(8), before_eviction(caching::repeated))
            .random("last_moment", runs(4), caching::last_moment)
            .random("first_caller_leaves", runs(10), before_batches(caching::repeated)).under(GIVES_UP)
            .random("read_again_in_batches", runs(8), before_writes(caching::repeated)).under(BATCHES)
            .mixed(&[Focus::Hits])
            .scripted("written_values", [6], writing::written_values).under(WRITES)
            .scripted("every_write", [7], writing::every_write).under(WRITES)
            .scripted("valid_for_weeks", [8], caching::valid_for_weeks).under(EXTREMES)
            .scripted("old_age", [9], caching::old_age::<1>).under(EXTREMES)
            .scripted("huge_limits", [13], caching::huge_limits).under(EXTREMES)
            .scripted("most_answers", [14], caching::most_answers).under(EXTREMES)
            .scripted("similar_keys", [28], caching::similar_keys).under(EXTREMES)
            .overtaken(true, WRITES)
            .random("no_limits", when(|i| i % 10 == 5), caching::no_limits).under(EXTREMES)
            .random("repeated", 0.., caching::repeated).under(WRITES),
        promise("cached_answers_expire", values_expire, &[OUTLIVED]).numbered(30)
            .random("changed_elsewhere", runs(8), before_eviction(caching::expiring))
            .random("last_moment", runs(4), caching::last_moment)
            .random("changed_in_batches", runs(6), before_writes(caching::expiring)).under(BATCHES)
            .mixed(&[Focus::Hits, Focus::Evictions])
            .scripted("written_values", [6], writing::written_values).under(WRITES)
            .scripted("large_batch", [7], batching::large_batch).under(EXTREMES)
            .scripted("hours_later", [8], caching::hours_later).under(EXTREMES)
            .scripted("old_age", [9], caching::old_age::<1>).under(EXTREMES)
            .random("expiring", 0.., caching::expiring).under(WRITES),
        promise(MISSING, absence_expires, &[ABSENT_SERVED, ABSENT_OUTLIVED]).numbered(30)
            .random("missing_at_first", runs(8), before_eviction(caching::missing_or_empty))
            .mixed(&[Focus::Hits])
            .random("missing_or_empty", 0.., caching::missing_or_empty).under(WRITES),
        promise("the_cache_stays_within_its_bound", bounded, &[OVERFULL, ANSWERED]).numbered(30)
            .random("too_many_keys", runs(8), before_sharing(evicting::bursts))
            .mixed(&[Focus::Evictions])
            .random("crowded", [10], evicting::crowded).under(WRITES)
            .scripted("one_too_many", [28], evicting::one_too_many).under(EXTREMES)
            .random("bursts", 0.., evicting::bursts).under(WRITES),
        promise("what_is_read_often_stays_in_the_cache", useful_stays, &[STAYED]).numbered(40)
            .random("favourites", runs(10), before_sharing(evicting::hot_and_cold))
            .random("one_cold_key", runs(4), evicting::one_cold_key)
            .random("any_order", runs(6), before_sharing(evicting::random_reads))
            .mixed(&[Focus::Evictions])
            .scripted("many_reads", [3, 12, 14], evicting::many_reads).under(EXTREMES)
            .random("two_fetches", [7], |draw| writing::two_fetches(draw, true)).under(WRITES)
            .scripted("old_favourite", [8, 28], evicting::old_favourite).under(EXTREMES)
            .scripted("large_cache", [9], evicting::large_cache).under(EXTREMES)
            .random("crowded", [11, 13], evicting::crowded).under(WRITES)
            .random("expired_favourites", when(|i| i % 40 >= 30), evicting::expired_favourites).under(WRITES)
            .random("random_reads", when(|i| i % 2 == 1), evicting::random_reads).under(BATCHES)
            .random("hot_and_cold", 0.., evicting::hot_and_cold).under(BATCHES),
        promise("a_write_is_never_followed_by_an_older_read", sent_and_seen, &[READ_AFTER]).numbered(30)
            .mixed(&[Focus::Writes])
            .scripted("many_writes", [14], |draw| writing::many_writes(draw, MOST_WRITES, 2, false)).under(EXTREMES)
            .scripted("long_wait", [28], writing::long_wait).under(EXTREMES)
            .scripted("most_puts", when(|i| i % 10 == 8), writing::most_puts).under(EXTREMES)
            .random("writes", 0.., writing::writes)
            .scripted("read_back", runs(1), writing::written_values),
        promise(OVERTOOK, nothing_older, &[READ_AFTER, OVERTAKEN]).numbered(40)
            .mixed(&[Focus::Writes])
            .scripted("large_batch", [7], batching::large_batch).under(EXTREMES)
            .scripted("many_calls", [9], writing::many_calls).under(EXTREMES)
            .random("long_race_of_many_keys", [14], writing::long_race).under(EXTREMES)
            // A counter of four bits is back at its old value.
            .scripted("many_writes", [28], |draw| writing::many_writes(draw, 16, 10, false)).under(EXTREMES)
            .overtaken(false, OVERTOOK)
            .random("long_race", when(|i| i % 5 == 4), writing::long_race)
            .random("races", 0.., writing::races),
        promise(FAILED_WRITE, sent_and_seen, &[READ_AFTER_FAILURE]).numbered(40)
            .mixed(&[Focus::Writes])
            .scripted("every_write", [9], writing::every_write)
            .scripted("many_writes", [28], |draw| writing::many_writes(draw, MOST_WRITES, 100, true)).under(EXTREMES)
            .overtaken(true, FAILED_WRITE)
            .random("failed_writes", 0.., writing::failed_writes)
            .extreme("any_lengths", 8, |draw, _| any_lengths(draw)).under(EXTREMES),
        promise(RETURNS, every_read_answered, &[ANSWERED])
            .random("first_reads", runs(6), caching::first_reads),
        gathered(BATCHES, &[BATCHED]),
        gathered(WRITES, &[BATCHED, SERVED]),
        gathered(EXTREMES, &[BATCHED, SERVED]),
    ]
}

/// Rows that several promises have.
trait Shared {
    /// The general generator, for the runs from 15 to 29. Run 28 is left for an extreme.
    fn mixed(self, focuses: &'static [Focus]) -> Self;

    /// The longest series of failed fetches.
    fn outages(self) -> Self;

    /// Writes that overtake fetches, for the last ten of forty runs. If `failing`, either may fail.
    fn overtaken(self, failing: bool, check: &'static str) -> Self;
}

#[rustfmt::skip]
impl Shared for Spec<Callers> {
    fn mixed(self, focuses: &'static [Focus]) -> Self {
        self.random("mixed", when(|i| matches!(i, 15..=27 | 29)), move |draw| mixed(draw, focuses)).under(EXTREMES)
    }

    fn outages(self) -> Self {
        self.scripted("long_damage", [7], caching::outage::<false>).under(EXTREMES)
            .scripted("long_outage", [9], caching::outage::<true>).under(EXTREMES)
    }

    fn overtaken(self, failing: bool, check: &'static str) -> Self {
        self.scripted("long_wait", when(|i| i % 40 == 39), writing::long_wait).under(EXTREMES)
            .random("two_fetches", when(|i| i % 40 >= 37), move |draw| writing::two_fetches(draw, failing)).under(check)
            .random("overlapping", when(|i| i % 40 >= 30), move |draw| writing::overlapping(draw, failing)).under(check)
    }
}
