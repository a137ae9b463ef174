//! **The network is secure.** Open a channel over a wire that anybody may read and change. Both ends know whom they
//! talk to, nobody else can read a message, and every change on the way is detected.
//!
//! - [`contract`]: what you implement ([`SecureChannel`]) and what you are given ([`Wire`], [`Credentials`], [`Limits`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs.
//! - `world`: the wire, the attacker, the other ends and their certificates.
//!
//! The TLS is real rustls. Its keys are random, so the encrypted bytes differ from run to run. No verdict depends on
//! them.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::sync::Arc;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Exercise, Spec};
use harness::serve::Service;

use rules::{BROKEN, KEPT_WAITING, LATE, REFUSED, REPLAYED, TOGETHER, TOLD, TOO_LONG, TRUNCATED};
use scenarios::mixed::{Feature, Harm, any_attack, any_talk};
use scenarios::{attacks, first_steps, talk};
use world::plan::evidence::{CUT, DELIVERED, FLIPPED, GIVEN_UP, OPENED, REPEATED};
use world::{Between, proxy};

pub use contract::{ChannelError, Credentials, Limits, SecureChannel, Wire};

/// The exercise, with `C` as both ends of the channel.
pub fn exercise<C: SecureChannel>() -> Exercise {
    let make = world::Make {
        connect: |wire, credentials, name, limits| Ok(Arc::new(C::connect(wire, credentials, name, limits)?)),
        accept: |wire, credentials, limits| Ok(Arc::new(C::accept(wire, credentials, limits)?)),
    };
    Exercise::from_table("ch01", "secure_channel", Between { make }, table())
}

/// The exercise, with both ends in a process of their own.
pub fn remote() -> Exercise {
    exercise::<proxy::Proxy>()
}

/// The service that such a process runs, with `C` as both ends of the channel.
pub fn serve<C: SecureChannel>() -> Box<dyn Service> {
    proxy::serve::<C>()
}

// The promises whose rules also judge the runs of other promises.
const OPENS: &str = "honest_ends_open_a_channel";
const UNREADABLE: &str = "nothing_readable_is_on_the_wire";
const SAYS_SO: &str = "an_end_that_gives_up_says_so";

const EXTREMES: &str = "every_promise_holds_in_mixed_and_extreme_runs";

/// Every promise, with its rule, its evidence, and its scenarios.
///
/// The `numbered` scenarios share indices like the arms of a `match`: tokens contain those, so they never change.
/// A new scenario says how many `runs` it has. Mixed and extreme runs count `under` a check of the last stage.
#[rustfmt::skip]
fn table() -> Vec<Spec<Between>> {
    let promise = promise::<Between>;
    let refusal = |name| promise(name, rules::refused, &[REFUSED, OPENED]);
    vec![
        promise("messages_arrive_whole_and_in_order", rules::whole, &[DELIVERED])
            .random("short_messages", runs(3), first_steps::short_messages)
            .scripted("empty_messages", runs(2), first_steps::empty_messages)
            .numbered(14)
            .scripted("backlog", [3], talk::client_backlog).under(EXTREMES)
            .scripted("most_messages", [9], talk::most_messages).under(EXTREMES)
            .scripted("huge_message", [2], talk::sizes).under(EXTREMES)
            .scripted("day_of_silence", [8], talk::sizes).under(EXTREMES)
            .scripted("late_proof", [10], talk::sizes).under(EXTREMES)
            .random("sizes", 0..12, talk::sizes)
            .random("any_talk", 12.., |draw| any_talk(draw, Feature::Sizes)).under(EXTREMES)
            .extreme("any_lengths", 4, |draw, _| talk::any_lengths(draw)).under(EXTREMES),

        promise("neither_direction_waits_for_the_other", rules::both_ways, &[DELIVERED])
            .numbered(6)
            .scripted("most_messages", [0], talk::both_ways).under(EXTREMES)
            .random("both_ways", 0.., talk::both_ways),

        promise("messages_of_several_tasks_do_not_mix", rules::unmixed, &[TOGETHER])
            .numbered(8)
            .scripted("most_tasks", [1], talk::crowds).under(EXTREMES)
            .random("crowds", 0..6, talk::crowds)
            .random("any_talk", 6.., |draw| any_talk(draw, Feature::Crowd)).under(EXTREMES),

        promise("a_dropped_receive_loses_nothing", rules::nothing_lost, &[GIVEN_UP, DELIVERED])
            .scripted("message_at_hand", runs(2), first_steps::impatient_with_a_message)
            .numbered(9)
            .random("impatience", 0..5, talk::impatience)
            .scripted("close_calls", [5], talk::close_calls).under(EXTREMES)
            .scripted("backlog", [8], talk::impatient_backlog).under(EXTREMES)
            .random("any_talk", 6.., |draw| any_talk(draw, Feature::Impatience)).under(EXTREMES),

        promise("a_clean_close_ends_one_direction", rules::closed, &[LATE])
            .numbered(11)
            .scripted("day_of_silence", [5], talk::closes).under(EXTREMES)
            .random("closes", 0..6, talk::closes)
            .scripted("both_close", when(|index| index % 11 == 10), talk::both_close)
            .random("any_talk", 6.., |draw| any_talk(draw, Feature::Close)).under(EXTREMES),

        promise("a_cut_stream_is_not_a_clean_end", rules::cut, &[CUT, TRUNCATED])
            .numbered(18)
            .random("early_goodbye", [4, 9, 10], attacks::early_goodbye)
            .scripted("refused_late", [11], attacks::refused_late)
            .random("cuts", 0..12, attacks::cuts)
            .random("any_attack", 12..16, |draw| any_attack(draw, Harm::Truncation)).under(EXTREMES)
            .scripted("late_alert", [16], |draw| attacks::ends_late(draw, true))
            .scripted("cut_behind_a_backlog", 17.., |draw| attacks::ends_late(draw, false)).under(EXTREMES),

        promise(UNREADABLE, rules::secret, &[DELIVERED, CUT])
            .numbered(2)
            .random("secrets", when(|index| index % 2 == 1), attacks::secrets)
            .random("half_a_secret", 0.., attacks::half_a_secret),

        refusal("a_server_of_another_authority_is_refused")
            .numbered(6)
            .random("strangers", 0.., attacks::strange_servers),

        refusal("a_server_of_another_name_is_refused")
            .numbered(7)
            .random("other_names", 0.., attacks::other_names),

        refusal("an_expired_certificate_is_refused")
            .numbered(7)
            .random("wrong_dates", 0..5, attacks::expired)
            .scripted("expired_issuers", 5.., attacks::expired_issuers),

        refusal("a_client_without_a_certificate_is_refused")
            .numbered(3)
            .random("nameless", 0.., attacks::nameless_clients),

        refusal("a_client_of_another_authority_is_refused")
            .numbered(6)
            .random("strangers", 0.., attacks::strange_clients),

        refusal("older_protocol_versions_are_refused")
            .numbered(3)
            .random("old_versions", 0.., attacks::old_versions),

        refusal("a_failed_handshake_never_falls_back_to_plain_text")
            .numbered(8)
            .scripted("flood", [5], attacks::flood)
            .scripted("half_a_hello", when(|index| index % 4 == 3), attacks::half_a_hello)
            .random("failing_handshakes", 0.., attacks::failing_handshakes),

        promise("a_handshake_ends_in_time", rules::timed_out, &[KEPT_WAITING, OPENED])
            .numbered(8)
            .scripted("odd_timeouts", [4, 6, 7], attacks::slow_handshakes).under(EXTREMES)
            .random("slow_handshakes", 0.., attacks::slow_handshakes),

        promise("a_flipped_bit_ends_the_session", rules::tampered, &[FLIPPED, BROKEN])
            .numbered(12)
            .random("flips", 0..8, attacks::flips)
            .random("any_attack", 8.., |draw| any_attack(draw, Harm::Flip)).under(EXTREMES),

        promise("recorded_traffic_is_refused", rules::replayed, &[REPEATED, REPLAYED, BROKEN])
            .numbered(8)
            .scripted("recording", [0, 4], attacks::recording)
            .scripted("junk", [2], attacks::junk)
            .random("repeats", 0..6, attacks::repeats)
            .random("any_attack", 6.., |draw| any_attack(draw, Harm::Repeat)).under(EXTREMES),

        promise("a_message_beyond_the_limit_is_refused", rules::limited, &[TOO_LONG, OPENED])
            .scripted("too_long_to_send", runs(2), first_steps::too_long_to_send)
            .numbered(12)
            .random("boasts", 0..3, talk::boasts)
            .random("any_talk", 3..8, |draw| any_talk(draw, Feature::Limit)).under(EXTREMES)
            .random("any_attack", 8.., |draw| any_attack(draw, Harm::Boast)).under(EXTREMES),

        promise(SAYS_SO, rules::told, &[TOLD, OPENED])
            .numbered(16)
            .scripted("while_answering", when(|index| index % 16 >= 14), attacks::fails_while_answering)
            .random("while_busy", when(|index| index % 3 == 2), attacks::fails_while_busy)
            .random("refusals", 0.., attacks::refusals),

        promise(OPENS, rules::opened, &[OPENED])
            .random("only_open", runs(4), first_steps::only_open),

        gathered(EXTREMES, &[OPENED, DELIVERED]),
    ]
}
