//! Chapter 3: messages, their delivery and their order. How to make a message take effect exactly once, and reach every
//! node.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "causal_broadcast")]
pub mod causal_broadcast;
#[cfg(feature = "exactly_once")]
pub mod exactly_once;
#[cfg(feature = "gossip_broadcast")]
pub mod gossip_broadcast;
#[cfg(feature = "total_order")]
pub mod total_order;
#[cfg(feature = "unique_ids")]
pub mod unique_ids;

harness::chapter! { $crate;
    "unique_ids": unique_ids::<Node>;
    "exactly_once": exactly_once::<Server, Client>;
    "gossip_broadcast": gossip_broadcast::<Node>;
    "causal_broadcast": causal_broadcast::<Node>;
    "total_order": total_order::<Node>;
}

/// The stage of each check, from `exercise.toml`.
#[rustfmt::skip]
mod stages_of {
    #[cfg(feature = "causal_broadcast")]
    pub const fn causal_broadcast() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("the_origin_delivers_at_once", 1),
            ("a_message_is_delivered_once", 1),
            ("messages_of_one_origin_keep_their_order", 2),
            ("no_answer_comes_before_its_question", 3),
            ("a_message_waits_only_for_its_causes", 3),
            ("what_was_lost_is_repaired", 4),
            ("packets_stay_within_the_budget", 4),
            ("all_survivors_deliver_or_none", 5),
            ("the_earlier_promises_hold_through_crashes", 5),
            ("every_promise_holds_at_the_limits", 5),
        ])
    }
    #[cfg(feature = "exactly_once")]
    pub const fn exactly_once() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_deposit_gets_a_receipt", 1),
            ("every_request_is_answered", 2),
            ("calm_weather_costs_few_messages", 2),
            ("a_repeated_message_takes_effect_once", 3),
            ("equal_requests_are_two_deposits", 3),
            ("clients_do_not_disturb_each_other", 3),
            ("a_request_gets_its_own_receipt", 3),
            ("a_request_is_answered_once", 3),
            ("a_crash_of_the_server_repeats_nothing", 4),
            ("what_was_answered_survives_every_crash", 4),
            ("a_restarted_client_asks_for_something_new", 5),
            ("the_earlier_promises_hold_through_crashes", 5),
            ("a_very_late_message_changes_nothing", 6),
            ("what_is_kept_stays_small", 6),
            ("every_promise_holds_at_the_limits", 6),
        ])
    }
    #[cfg(feature = "gossip_broadcast")]
    pub const fn gossip_broadcast() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("every_value_reaches_every_node", 1),
            ("a_value_is_delivered_once", 1),
            ("what_was_lost_is_repaired", 2),
            ("no_single_node_is_needed", 2),
            ("a_crash_takes_no_value_back", 3),
            ("the_earlier_promises_hold_through_crashes", 3),
            ("there_is_silence_when_all_is_said", 4),
            ("fast_and_not_too_many_messages", 5),
            ("few_messages_and_not_too_slow", 5),
            ("every_promise_holds_at_the_limits", 5),
        ])
    }
    #[cfg(feature = "total_order")]
    pub const fn total_order() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("every_addressee_delivers_in_time", 1),
            ("only_participants_exchange_messages", 1),
            ("two_nodes_agree_on_the_order", 2),
            ("the_orders_form_no_cycle", 2),
            ("the_order_of_a_sender_is_kept", 3),
            ("a_multicast_is_delivered_once", 4),
            ("nothing_is_stuck_after_faults", 4),
            ("a_pause_holds_up_no_other_group", 4),
            ("the_earlier_promises_hold_through_faults", 4),
            ("every_promise_holds_at_the_limits", 4),
        ])
    }
}

/// From each `exercise.toml`.
#[rustfmt::skip]
pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {
    titles: &[
        ("unique_ids", "a_long_life_breaks_no_promise", "Every promise holds with many requests and many restarts"),
        ("exactly_once", "a_crash_of_the_server_repeats_nothing", "A deposit takes effect at most once, despite server crashes"),
        ("exactly_once", "a_restarted_client_asks_for_something_new", "A request after a client's restart is a new deposit"),
        ("exactly_once", "what_is_kept_stays_small", "The data on each node's disk stays small"),
        ("exactly_once", "calm_weather_costs_few_messages", "Without faults, few messages are sent"),
        ("gossip_broadcast", "a_value_is_delivered_once", "A value is delivered once, and requests get correct answers"),
        ("gossip_broadcast", "a_crash_takes_no_value_back", "A value survives crashes once its origin has delivered it"),
        ("gossip_broadcast", "there_is_silence_when_all_is_said", "Idle nodes send few messages"),
        ("gossip_broadcast", "fast_and_not_too_many_messages", "With Aim::Fast, latency and message count stay within bounds"),
        ("gossip_broadcast", "few_messages_and_not_too_slow", "With Aim::Frugal, latency and message count stay within bounds"),
        ("causal_broadcast", "no_answer_comes_before_its_question", "A message is delivered only after all its causes"),
    ],
    about_crashes: &[
        ("unique_ids", "a_crash_breaks_no_promise"),
        ("unique_ids", "a_crash_and_a_wrong_clock_break_no_promise"),
        ("exactly_once", "a_crash_of_the_server_repeats_nothing"),
        ("exactly_once", "what_was_answered_survives_every_crash"),
        ("exactly_once", "a_restarted_client_asks_for_something_new"),
        ("exactly_once", "the_earlier_promises_hold_through_crashes"),
        ("gossip_broadcast", "a_crash_takes_no_value_back"),
        ("gossip_broadcast", "the_earlier_promises_hold_through_crashes"),
        ("causal_broadcast", "the_earlier_promises_hold_through_crashes"),
    ],
};
// exercises: end

/// The first few items in words, and how many more there are. The report of a failure has no room for a long list.
fn a_few<T: std::fmt::Display>(items: impl IntoIterator<Item = T>) -> String {
    let mut items = items.into_iter();
    let mut words: Vec<String> = items.by_ref().take(3).map(|item| item.to_string()).collect();
    words.extend(Some(items.count()).filter(|more| *more > 0).map(|more| format!("{more} more")));
    if words.is_empty() { "nobody".to_owned() } else { render::explain::list_in_words(&words) }
}

/// Whether one of these faults makes the network lose messages.
fn loses_messages(faults: &[sim::Fault]) -> bool {
    use sim::Fault::{Flapping, Lose, Lossy, OneWay, Partition};
    faults
        .iter()
        .any(|fault| matches!(fault, Lose { .. } | Lossy { .. } | Partition { .. } | OneWay { .. } | Flapping { .. }))
}
