//! Checks on the history of a TLS session that an end which fails tells its peer. It must end its stream, and before
//! that send an alert if TLS has one, but no goodbye. A [`Pose`] is the way in which the peer misbehaves.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

use explore::{Evidence, Verdict, Violation};

use super::super::contract::ChannelError;
use super::super::world::history::History;
use super::super::world::schedule::{Entry, Place, Pose, Side, Tamper};
use super::titles;
use super::words::{describe_last_receive, describe_open, describe_received, with_events};

/// The evidence that an end failed in some run. Without it, the check does not pass.
pub const PEER_REFUSED: &str = "an end refuses the other";

/// An end that has failed tells the other.
pub fn alerts_the_peer(history: &History, evidence: &mut Evidence) -> Verdict {
    for side in history.tested_sides() {
        let local = history.at(side);
        // Either the end has not failed, or it could not even be created.
        if local.ended_after_failure.is_none() {
            continue;
        }
        evidence.count(PEER_REFUSED);
        let peer = history.at(side.other());
        says_no_goodbye(history, side)?;
        let is_flipped = matches!(peer.tampered[..], [Tamper::Flip { .. } | Tamper::FlipType | Tamper::FlipLength]);
        if is_flipped && !matches!(local.final_result(), Some(Err(ChannelError::Tls { .. }))) {
            let happened =
                format!("the {side} returned the wrong error when one bit of the {}'s data was flipped", side.other());
            return Err(with_events(
                Violation::of(titles::TLS_ERROR, happened, "the error Tls { .. }", describe_received(local)),
                [peer.tamper_event, local.final_event()],
            ));
        }
        match failure_without_alert(history, side) {
            Some(why) => ends_its_stream(history, side, &why)?,
            None => sends_an_alert(history, side)?,
        }
    }
    Ok(())
}

/// An end that has failed does not make its peer believe that the conversation is complete.
fn says_no_goodbye(history: &History, side: Side) -> Verdict {
    let local = history.at(side);
    let peer = history.at(side.other());
    // Only our own end is known to return `None` for nothing but a goodbye.
    let has_said_goodbye = peer.end == Some(Ok(())) && !history.setup.is_tested(side.other());
    if !has_said_goodbye || local.had_closed() {
        return Ok(());
    }
    Err(with_events(
        Violation::of(
            titles::NO_GOODBYE,
            format!("the {side} failed and then said goodbye, so the {} saw a complete conversation", side.other()),
            format!("no `close_notify` after a failure, so that the {}'s `receive` fails", side.other()),
            format!("the {}'s `receive` returned `None`", side.other()),
        ),
        [local.final_event(), peer.end_event],
    ))
}

/// The cause of this end's failure, if no alert is required for it: TLS has none, the peer could not read it, or the
/// failure was itself an alert.
fn failure_without_alert(history: &History, side: Side) -> Option<String> {
    let local = history.at(side);
    let peer = history.at(side.other());
    match history.pose(side.other()) {
        Some(pose) if !can_read_an_alert(side.other(), pose) => Some(format!("the {} {pose}", side.other())),
        _ if history.entries.iter().any(|entry| matches!(entry, Entry::Lacks { .. })) => {
            Some("the credentials can't be used".to_owned())
        }
        // The peer fails first in this case, and its alert is what ends the session.
        _ if !local.tampered.is_empty() => Some(format!("what the {side} sent was tampered with")),
        // The contract asks only that the junk is ignored or makes `receive` fail.
        _ if peer.tampered == [Tamper::Junk] => Some("junk came after the goodbye".to_owned()),
        // `close` has finished the wire, so no alert can be sent.
        _ if local.had_closed() => Some("the session failed after `close`".to_owned()),
        _ if matches!(local.end, Some(Err(ChannelError::TooLong { .. }))) => Some("a message was too long".to_owned()),
        _ if history.entries.iter().any(may_change_a_hello) => Some("the handshake was tampered with".to_owned()),
        // An end that is still processing input at the timeout has found no TLS error. Another check judges how
        // long it may take.
        _ if local.opened == Some(Err(ChannelError::TimedOut)) => Some("the handshake took too long".to_owned()),
        _ => peer
            .tampered
            .iter()
            .any(|what| matches!(what, Tamper::Cut { .. }))
            .then(|| format!("the stream from the {} was truncated", side.other())),
    }
}

/// An end that has failed for this reason ends its stream.
fn ends_its_stream(history: &History, side: Side, why: &str) -> Verdict {
    let local = history.at(side);
    if local.ended_after_failure != Some(true) {
        return Err(with_events(
            Violation::of(
                titles::FAILURE_ALERT,
                format!("the {side} gave up ({why}), but left its own stream open"),
                "it ends its stream within 10 ms",
                format!("`open`: {}; `receive`: {}", describe_open(local), describe_last_receive(local)),
            ),
            [local.final_event(), local.last_event()],
        ));
    }
    Ok(())
}

/// An end that has failed sends an alert, and ends its stream.
fn sends_an_alert(history: &History, side: Side) -> Verdict {
    let local = history.at(side);
    let peer = history.at(side.other());
    let peer_got_alert = match (&peer.opened, &peer.end) {
        (Some(Err(ChannelError::Tls { reason })), _) | (_, Some(Err(ChannelError::Tls { reason }))) => {
            reason.contains("alert")
        }
        _ => false,
    };
    if !peer_got_alert || local.ended_after_failure != Some(true) {
        let (stream, left) = match local.ended_after_failure {
            Some(true) => ("has ended", format!("sent the {} no alert", side.other())),
            _ => ("is still open", "left its own stream open".to_owned()),
        };
        return Err(with_events(
            Violation::of(
                titles::FAILURE_ALERT,
                format!("the {side} gave up, but {left}"),
                "it sends an alert and ends its stream within 10 ms",
                format!(
                    "the {}'s `open`: {}; its last `receive`: {}; the stream {stream}",
                    side.other(),
                    describe_open(peer),
                    describe_last_receive(peer)
                ),
            ),
            [local.final_event(), local.last_event()],
        ));
    }
    Ok(())
}

/// Whether TLS has an alert for an end with this pose, and that end can read it.
fn can_read_an_alert(side: Side, pose: Pose) -> bool {
    match pose {
        Pose::Stranger | Pose::Nameless | Pose::Impostor | Pose::Forged => true,
        Pose::Expired | Pose::Early | Pose::ExpiredIssuer => true,
        // With an invalid name, no handshake begins.
        Pose::OtherName { asked } => !asked.contains(' '),
        // An old server is the one that refuses: it answers the hello with an alert of its own.
        Pose::OldVersion => side == Side::Client,
        _ => false,
    }
}

/// After a changed hello the ends have different keys, so neither can read the other's alert.
fn may_change_a_hello(entry: &Entry) -> bool {
    let Entry::Tampers { from, place: Place::Handshake(_), tamper: Tamper::Flip { per_mille } } = *entry else {
        return false;
    };
    // A client's second batch is a hello, too, if the server has asked for another one. Only a flip in the server's
    // last byte (1000) is meant for encrypted data.
    from == Side::Client || per_mille < 1000
}
