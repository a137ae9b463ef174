//! The titles under which violations are reported. Each names the part of the contract that was broken.

// The names of checks.
pub const SHARED_TRIPS: &str = "reads_that_begin_together_share_round_trips";
pub const WINDOW: &str = "no_read_is_held_back_longer_than_the_window";
pub const FULL_BATCH: &str = "a_full_batch_leaves_at_once";
pub const TRAVEL_ONCE: &str = "identical_reads_in_flight_travel_once";
pub const GIVES_UP: &str = "a_caller_that_gives_up_takes_nothing_from_the_others";
pub const BAD_KEY: &str = "one_bad_key_fails_alone";
pub const NOT_CACHED: &str = "a_failed_fetch_is_not_cached";
pub const FREE_HITS: &str = "a_cached_answer_costs_nothing";
pub const EXPIRY: &str = "cached_answers_expire";
pub const MISSING: &str = "that_a_key_is_missing_is_cached_and_expires";
pub const CAPACITY: &str = "the_cache_stays_within_its_bound";
pub const FAVOURITES: &str = "what_is_read_often_stays_in_the_cache";
pub const READ_AFTER_WRITE: &str = "a_write_is_never_followed_by_an_older_read";
pub const OVERTOOK: &str = "a_fetch_that_a_write_overtook_is_not_served";
pub const FAILED_WRITE: &str = "a_failed_write_is_not_followed_by_an_older_read";
pub const RETURNS: &str = "a_read_returns_what_the_store_answers";

// Sentences of the contract that have no check of their own.
pub const ROOM: &str = "Nothing is evicted while the cache has room";
pub const USEFUL: &str = "A useful answer stays in the cache";
pub const ONE_FETCH: &str = "A key is fetched again only for a new read";
pub const IN_TIME: &str = "A read waits for at most one window and one round trip";
pub const NOT_EARLY: &str = "A batch is sent only when it is full or its window has ended";
pub const BATCH_SIZE: &str = "No call asks for more keys than the store accepts";
pub const ONE_PUT: &str = "A write is sent at once, in a single put";
pub const WRITE_RETURNS: &str = "A write returns the store's answer as soon as it arrives";
pub const NOT_APPLIED: &str = "No read returns a value that the store has not applied";
pub const NO_OLDER_ERROR: &str = "A read after a write fails only if a newer fetch fails";
