//! Chapter 1: what is a distributed system? One exercise for each of the eight fallacies, and one about why we build
//! such systems. Before them come a [`warm_up`], and [`fallacies`], which has a few lines for each of the eight.
//!
//! | module | the false belief |
//! |---|---|
//! | [`flaky_rpc`] | the network is reliable |
//! | [`chatty_reads`] | latency is zero |
//! | [`thin_pipe`] | bandwidth is infinite |
//! | [`secure_channel`] | the network is secure |
//! | [`moving_targets`] | topology doesn't change |
//! | [`schema_drift`] | there is one administrator |
//! | [`egress_bill`] | transport cost is zero |
//! | [`wire_format`] | the network is homogeneous |
//! | [`scale_out`] | more machines do more work |
//!
//! The first page of a module is its contract: the trait to implement, with units, errors and promises. The rest of the
//! module is the world in which the code runs, and the checks of the promises.
//!
//! Start at [`warm_up`], the smallest whole exercise.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod example;
mod story;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "chatty_reads")]
pub mod chatty_reads;
#[cfg(feature = "egress_bill")]
pub mod egress_bill;
#[cfg(feature = "fallacies")]
pub mod fallacies;
#[cfg(feature = "flaky_rpc")]
pub mod flaky_rpc;
#[cfg(feature = "moving_targets")]
pub mod moving_targets;
#[cfg(feature = "scale_out")]
pub mod scale_out;
#[cfg(feature = "schema_drift")]
pub mod schema_drift;
#[cfg(feature = "secure_channel")]
pub mod secure_channel;
#[cfg(feature = "thin_pipe")]
pub mod thin_pipe;
#[cfg(feature = "warm_up")]
pub mod warm_up;
#[cfg(feature = "wire_format")]
pub mod wire_format;

harness::chapter! { $crate;
    "warm_up": warm_up::<Client>;
    "fallacies": fallacies::<Client>;
    "flaky_rpc": flaky_rpc::<Client>;
    "chatty_reads": chatty_reads::<CachingReader>;
    "thin_pipe": thin_pipe::<Sender, Receiver>;
    "secure_channel": secure_channel::<Channel>;
    "moving_targets": moving_targets::<Balancer>;
    "schema_drift": schema_drift::<Programs>;
    "egress_bill": egress_bill::<Planner>;
    "wire_format": wire_format::<Codec>;
    "scale_out": scale_out::<Scatter>;
}

/// From each `exercise.toml`.
#[rustfmt::skip]
pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {
    titles: &[
        ("fallacies", "many_mails_are_scored_promptly", "Many emails are scored promptly"),
        ("fallacies", "known_mails_need_no_round_trip", "Known emails need no round trip"),
        ("fallacies", "a_large_batch_fits_a_narrow_link", "A large batch fits a low-bandwidth link"),
        ("fallacies", "only_the_service_can_read_a_mail", "Only the service can read an email"),
        ("flaky_rpc", "clients_that_fail_together_come_back_apart", "Clients that fail together retry at different times"),
        ("chatty_reads", "a_full_batch_leaves_at_once", "A full batch is sent at once"),
        ("chatty_reads", "identical_reads_in_flight_travel_once", "Concurrent reads of the same key share one fetch"),
        ("chatty_reads", "a_caller_that_gives_up_takes_nothing_from_the_others", "If one caller gives up, the others still get their answers"),
        ("chatty_reads", "one_bad_key_fails_alone", "An error about one key reaches only the reads of that key"),
        ("chatty_reads", "a_cached_answer_costs_nothing", "A cached answer is returned without a call to the store"),
        ("chatty_reads", "that_a_key_is_missing_is_cached_and_expires", "The answer \"no such key\" is cached and expires like any other"),
        ("chatty_reads", "a_fetch_that_a_write_overtook_is_not_served", "A read after a write gets no stale value from an older fetch"),
        ("thin_pipe", "small_records_travel_together", "Small records share frames"),
        ("thin_pipe", "a_cut_is_never_a_clean_end", "A stream that ends before its end frame is an error"),
        ("secure_channel", "an_end_that_gives_up_says_so", "An end that fails reports the failure to the other end"),
        ("moving_targets", "calls_given_up_leave_no_trace", "A dropped call does not change an instance's share of calls"),
        ("moving_targets", "with_everybody_ejected_calls_still_go_out", "Calls are still sent when all instances are ejected"),
        ("moving_targets", "old_news_does_not_bring_back_the_dead", "A stale registry event does not restore a departed instance"),
        ("moving_targets", "old_news_does_not_remove_the_living", "A stale registry event does not remove an instance that is up"),
        ("moving_targets", "a_registry_that_is_down_is_not_hammered", "A registry that is down is asked again only after a wait"),
        ("schema_drift", "an_absent_currency_means_what_it_always_meant", "An absent currency is read as EUR"),
        ("schema_drift", "a_change_under_the_old_name_counts", "If a field is there under both names, the old name wins"),
        ("schema_drift", "a_value_of_another_type_is_located", "A value of the wrong type is reported with its path"),
        ("schema_drift", "a_number_that_was_rounded_is_not_taken", "A float that is not an exact whole number is refused"),
        ("schema_drift", "two_ranges_agree_on_the_newest_they_share", "Two programs agree on the newest version that both know"),
        ("schema_drift", "a_version_nobody_shares_is_refused_with_both_ranges", "Without a common version, the error holds both ranges"),
        ("egress_bill", "what_is_missing_somewhere_spoils_no_answer", "The answer is right even if partitions have no matching rows"),
        ("egress_bill", "the_detour_begins_at_once", "When a region fails, other replicas are asked at once"),
        ("egress_bill", "the_detour_is_cheap_too", "The bill stays within its bound when regions fail"),
        ("egress_bill", "no_answer_is_better_than_part_of_one", "A query returns a complete answer or a true error"),
        ("wire_format", "hostile_bytes_cost_no_panic_and_no_memory", "Hostile input causes no panic and uses bounded memory"),
        ("wire_format", "a_payload_that_is_no_reading_costs_only_itself", "After an invalid payload, the next frames are still read"),
        ("scale_out", "a_dead_worker_is_not_fed_for_ever", "A dead worker is given only a few tasks"),
        ("scale_out", "a_job_without_workers_ends_when_patience_does", "A job fails after a timeout if no worker returns a result"),
    ],
    about_crashes: &[
    ],
};
// exercises: end

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::{Path, PathBuf};

    fn sources(folder: &Path) -> Vec<PathBuf> {
        let entries = fs::read_dir(folder).expect("the sources are there").map(|entry| entry.expect("it is").path());
        // What learners write waits as it likes, and hints tell them how.
        let is_theirs =
            |path: &PathBuf| ["specimens", "stub.rs", "exercise.toml"].iter().any(|name| path.ends_with(name));
        let is_world = |path: &PathBuf| !is_theirs(path);
        let (folders, files): (Vec<_>, Vec<_>) = entries.filter(is_world).partition(|path| path.is_dir());
        folders.iter().flat_map(|folder| sources(folder)).chain(files).collect()
    }

    #[test]
    fn worlds_wait_where_a_judge_of_code_in_another_process_sees_it() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
        // Written in two parts, so that this file does not contain the text that it looks for.
        let tokios = ["tokio", "::time"].concat();
        for file in sources(&root) {
            let text = fs::read_to_string(&file).expect("it can be read");
            assert!(!text.contains(&tokios), "{}: waits are those of harness::async_run", file.display());
        }
    }
}
