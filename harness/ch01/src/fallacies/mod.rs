//! **The eight fallacies.** A small client works on a perfect network. Each stage takes one assumption away.
//!
//! - [`contract`]: what you implement ([`Filter`]) and what you are given ([`Net`]).
//! - `scenarios`: the steps of each run.
//! - `world`: how a run is played, and the history that it records.
//! - `rules`: what must hold.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{promise, runs};
use harness::serve::Service;

pub use contract::{
    ADDRESS, FAR_MS, FRESH, FRESH_SECONDS, Filter, KNOWN_SECONDS, MAX_CALL_MS, MAX_MAILS, NARROW_BYTES_PER_MS, Net,
    PROMPT_MS, Reply, SERVICE, Server, TIMEOUT, TRIES, Tunnel, compress, from_json,
};
use rules::SCORED;
use world::{Internet, proxy};

/// The exercise, with `C` as the filter.
pub fn exercise<C: Filter>() -> Exercise {
    table(Internet::with::<C>())
}

/// The exercise, with the filter in a process of its own.
pub fn remote() -> Exercise {
    table(Internet { make: proxy::make })
}

/// The service that such a process runs, with `C` as the filter.
pub fn serve<C: Filter>() -> Box<dyn Service> {
    proxy::serve::<C>()
}

/// The run of the lesson's example with this name, as JSON, with `C` as the filter; `None` if there is no such example.
pub fn example<C: Filter>(name: &str) -> Option<String> {
    Some(crate::example::record(&Internet::with::<C>(), &scenarios::example(name)?))
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
#[rustfmt::skip]
fn table(world: Internet) -> Exercise {
    let promise = promise::<Internet>;
    let promises = vec![
        promise("it_works_on_a_perfect_network", rules::scores_are_right, &[SCORED])
            .random("perfect_network", runs(4), scenarios::perfect_network),

        promise("a_call_survives_lost_messages", rules::scores_are_right, &[SCORED])
            .random("losses", runs(12), scenarios::losses)
            .scripted("service_down", runs(2), scenarios::service_down),

        promise("many_mails_are_scored_promptly", rules::scores_are_right, &[SCORED])
            .random("far_away", runs(4), scenarios::far_away),

        promise("known_mails_need_no_round_trip", rules::scores_are_remembered, &[SCORED])
            .scripted("same_mails_again", runs(4), scenarios::same_mails_again)
            .random("scores_change", runs(3), scenarios::scores_change)
            .extreme("scores_of_all_ages", 2, |draw, _| scenarios::scores_of_all_ages(draw)),

        promise("a_large_batch_fits_a_narrow_link", rules::scores_are_right, &[SCORED])
            .scripted("narrow_link", runs(2), scenarios::narrow_link),

        promise(rules::SECRET, rules::scores_are_right, &[SCORED])
            .scripted("eavesdropper", runs(2), scenarios::eavesdropper)
            .random("impostor", runs(8), scenarios::impostor)
            .random("late_impostor", runs(8), scenarios::late_impostor),

        promise("a_call_finds_a_server_that_works", rules::scores_are_right, &[SCORED])
            .random("service_moves", runs(2), scenarios::service_moves)
            .random("dead_servers", runs(5), scenarios::dead_servers),

        promise("a_new_version_changes_no_score", rules::scores_are_right, &[SCORED])
            .random("new_version", runs(2), scenarios::new_version)
            .random("version_dropped", runs(6), scenarios::version_dropped),

        promise(rules::FREE, rules::scores_are_free, &[SCORED])
            .random("zones", runs(12), scenarios::zones),

        promise("every_kind_of_server_is_understood", rules::scores_are_right, &[SCORED])
            .random("other_machines", runs(6), scenarios::other_machines),

        promise("a_call_survives_two_faults_at_once", rules::all_promises, &[SCORED])
            .random("two_faults", runs(150), scenarios::two_faults)
            .random("impostor_among_servers", runs(40), scenarios::impostor_among_servers),
    ];
    Exercise::from_table("ch01", "fallacies", world, promises)
}
