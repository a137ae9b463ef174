//! The headlines of failure reports. Each is the name of a check, or a sentence of the contract that has no check of
//! its own. A [`Pose`] is the way in which a peer misbehaves.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

use super::super::world::history::History;
use super::super::world::schedule::{Entry, Pose, Side};

pub const WHOLE_MESSAGES: &str = "messages_arrive_whole_and_in_order";
pub const BOTH_WAYS: &str = "neither_direction_waits_for_the_other";
pub const SEVERAL_TASKS: &str = "messages_of_several_tasks_do_not_mix";
pub const DROPPED_RECEIVE: &str = "a_dropped_receive_loses_nothing";
pub const CLEAN_CLOSE: &str = "a_clean_close_ends_one_direction";
pub const CUT_STREAM: &str = "a_cut_stream_is_not_a_clean_end";
pub const HANDSHAKE_TIMEOUT: &str = "a_handshake_ends_in_time";
pub const FLIPPED_BIT: &str = "a_flipped_bit_ends_the_session";
pub const NO_REPLAY: &str = "recorded_traffic_is_refused";
pub const MESSAGE_LIMIT: &str = "a_message_beyond_the_limit_is_refused";
pub const OPENS: &str = "honest_ends_open_a_channel";
pub const UNREADABLE: &str = "nothing_readable_is_on_the_wire";
pub const FAILURE_ALERT: &str = "an_end_that_gives_up_says_so";
pub const STRANGE_SERVER: &str = "a_server_of_another_authority_is_refused";
pub const STRANGE_CLIENT: &str = "a_client_of_another_authority_is_refused";
pub const OTHER_NAME: &str = "a_server_of_another_name_is_refused";
pub const EXPIRED: &str = "an_expired_certificate_is_refused";
pub const NAMELESS_CLIENT: &str = "a_client_without_a_certificate_is_refused";
pub const OLD_VERSION: &str = "older_protocol_versions_are_refused";

pub const AUTHENTICATION: &str = "A channel opens only after the other end has proven who it is";
pub const AT_ONCE: &str = "A call returns soon after the last byte that it needs has arrived";
pub const NO_DELAY: &str = "A message is received as soon as it can have crossed the wire";
pub const SESSION_LASTS: &str = "A session between honest ends lasts until it is closed";
pub const FITTING_MESSAGE: &str = "A message within the limit is sent";
pub const HANDED_OVER: &str = "A message is not left unsent while the network is idle";
pub const SURVIVES_DROP: &str = "Dropping the channel loses no message that was sent";
pub const CLOSE_SUCCEEDS: &str = "Closing a session that has not failed succeeds";
pub const CLOSE_DOES_NOT_WAIT: &str = "A close finishes the wire without waiting for a reply";
pub const SEND_AFTER_CLOSE: &str = "After a close, a send returns `Closed`";
pub const FAILURE_IS_FINAL: &str = "After a failure, every later call fails too";
pub const NO_GOODBYE: &str = "An end that has failed does not say goodbye";
pub const ALERT_IS_AN_ERROR: &str = "An alert from the other end ends the session with an error";
pub const TLS_ERROR: &str = "A TLS failure is reported as a TLS error";
pub const TRUNCATED_ERROR: &str = "A stream that ends too early is reported as `Truncated`";
pub const TOO_LONG_ERROR: &str = "A message beyond the limit is reported as `TooLong`, with its length";
pub const TIMED_OUT_ERROR: &str = "A handshake with a silent end is reported as `TimedOut`";
pub const NO_EARLY_TIMEOUT: &str = "A handshake does not time out early";
pub const REMOVED_MESSAGE: &str = "A message that is removed in transit ends the session";
pub const NOTICED_AT_ONCE: &str = "Tampering is noticed without waiting for more bytes";
pub const ANNOUNCED_LENGTH: &str = "An announced length beyond the limit is refused without waiting";
const NOT_VALID_YET: &str = "A certificate that is not valid yet is refused";
const SEND_WAITS: &str = "A send waits only for the network";

/// The title for opening a channel to an end of that side with this pose.
pub fn of_accepted(peer: Side, pose: Pose) -> &'static str {
    match (pose, peer) {
        (Pose::Stranger, Side::Server) => STRANGE_SERVER,
        (Pose::Stranger, Side::Client) => STRANGE_CLIENT,
        (Pose::OtherName { .. }, Side::Server) => OTHER_NAME,
        (Pose::Nameless, Side::Client) => NAMELESS_CLIENT,
        (Pose::Expired | Pose::ExpiredIssuer, _) => EXPIRED,
        (Pose::Early, _) => NOT_VALID_YET,
        (Pose::OldVersion, _) => OLD_VERSION,
        _ => AUTHENTICATION,
    }
}

/// The title for a message of that side that the other side has not received.
pub fn of_missing_message(history: &History, from: Side) -> &'static str {
    let drops_receives = |entry: &Entry| matches!(entry, Entry::Impatient { who, .. } if *who != from);
    if history.leaves(from) {
        SURVIVES_DROP
    } else if history.setup.is_tested(from.other()) && history.entries.iter().any(drops_receives) {
        DROPPED_RECEIVE
    } else {
        WHOLE_MESSAGES
    }
}

/// The title for a `send` of that side that was waiting for an idle network at this time.
pub fn of_waiting_send(history: &History, side: Side, at_ms: u64) -> &'static str {
    let local = history.at(side);
    if history.setup.at_once && (local.receiving_from_ms..=local.end_ms).contains(&at_ms) {
        BOTH_WAYS
    } else {
        SEND_WAITS
    }
}
