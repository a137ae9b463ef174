//! Checks on the history of a TLS session in which the peer misbehaves, or an attacker tampers with the wire.
//!
//! A [`Pose`] is the way in which an end misbehaves.
//!
//! The terms *end* and *goodbye* are defined in `secure_channel/mod.rs`.

use explore::{Evidence, Verdict, Violation};

use super::super::contract::ChannelError;
use super::super::world::history::{History, SideHistory};
use super::super::world::schedule::{BEGIN_MS, Entry, Lack, Place, Pose, Side, TIMER_RESOLUTION_MS, Tamper};
use super::always::deliverable;
use super::arriving::{arrive_in_time, opens};
use super::closing::clean_close;
use super::deadlines::{AT_ONCE_MS, ends_at_once, open_returns_at_once};
use super::titles;
use super::words::{
    after, describe_last_receive, describe_messages, describe_open, describe_received, lane, outcome, with_events,
};

// Events that the rules count as evidence. A check passes only if those that it names occurred in some run.
pub const REFUSED: &str = "a misbehaving end is refused";
pub const KEPT_WAITING: &str = "a handshake never completes";
pub const TRUNCATED: &str = "a stream is truncated after the handshake";
pub const BROKEN: &str = "tampered data reaches an end that has a session";
pub const REPLAYED: &str = "a recording is replayed to a new end";
pub const TOO_LONG: &str = "a message is too long";

/// The ends under test whose incoming bytes were tampered with.
fn victims(history: &History) -> impl Iterator<Item = (Side, &SideHistory)> {
    let hit = |side: &Side| !history.at(side.other()).tampered.is_empty();
    history.tested_sides().filter(hit).map(|side| (side, history.at(side)))
}

/// Whether the other end has answered tampered bytes of this end with an alert. It can't have done so after closing its
/// own direction.
fn is_alerted(history: &History, side: Side) -> bool {
    let peer = history.at(side.other());
    !history.at(side).tampered.is_empty()
        && matches!(peer.end, Some(Err(ChannelError::Tls { .. })))
        && !peer.had_closed()
}

/// An end that gets an alert after its own `open` must report an error, not a clean end.
fn refused_late(history: &History) -> Verdict {
    for side in history
        .tested_sides()
        .filter(|side| history.pose(side.other()) == Some(Pose::Refuses) || is_alerted(history, *side))
    {
        let local = history.at(side);
        if local.is_open() && !matches!(local.end, Some(Err(_))) {
            let happened =
                format!("the {side} did not notice that the {} had ended the session with an alert", side.other());
            return Err(with_events(
                Violation::of(
                    titles::ALERT_IS_AN_ERROR,
                    happened,
                    "`receive` returns an error",
                    describe_received(local),
                ),
                [history.at(side.other()).final_event(), local.last_event()],
            ));
        }
    }
    Ok(())
}

/// A stream that ends too early is no clean end.
pub fn truncation(history: &History, evidence: &mut Evidence) -> Verdict {
    refused_late(history)?;
    // Such a peer says goodbye inside its last message. Shrinking may have removed all its messages.
    let peer_stopped = |side: &Side| {
        matches!(history.pose(side.other()), Some(Pose::StopsAfter { .. } | Pose::Boasts { .. }))
            && !history.at(side.other()).sent.is_empty()
    };
    let stopped = history.tested_sides().filter(peer_stopped).map(|side| (side, history.at(side)));
    for (side, local) in victims(history).chain(stopped) {
        if local.is_open() {
            evidence.count(TRUNCATED);
        }
        if *local.final_result() != Some(Err(ChannelError::Truncated)) {
            let (title, did) = match local.final_result() {
                Some(Ok(())) => (titles::CUT_STREAM, "did not notice that"),
                Some(Err(_)) => (titles::TRUNCATED_ERROR, "returned the wrong error when"),
                None => (titles::TRUNCATED_ERROR, "kept waiting, although"),
            };
            return Err(with_events(
                Violation::of(
                    title,
                    format!("the {side} {did} the stream ended too early"),
                    format!(
                        "{:?}: only a goodbye (`close_notify`) after a whole message is a clean end",
                        ChannelError::Truncated
                    ),
                    format!("`open`: {}; {}", describe_open(local), describe_received(local)),
                ),
                [history.at(side.other()).tamper_event, local.final_event()],
            ));
        }
        ends_at_once(history, side)?;
    }
    Ok(())
}

/// An end that has proven nothing is refused.
pub fn refusal(history: &History, evidence: &mut Evidence) -> Verdict {
    if let Some((side, local)) = &history.returned
        && local.is_open()
    {
        let happened =
            format!("the {side} opened a channel to a {} that had only resumed an earlier session", side.other());
        let expected = "`open` returns an error, because the other end did not prove its identity in this session";
        return Err(with_events(
            Violation::of(titles::AUTHENTICATION, happened, expected, describe_open(local)),
            [local.open_event],
        ));
    }
    for side in history.tested_sides() {
        let trusts_nobody = history.entries.contains(&Entry::Lacks { who: side, what: Lack::Authorities });
        let (title, why) = match history.pose(side.other()) {
            _ if trusts_nobody => (titles::AUTHENTICATION, "without any authority to check it against".to_owned()),
            Some(pose) => (titles::of_accepted(side.other(), pose), format!("that {pose}")),
            None => continue,
        };
        let local = history.at(side);
        if local.refused() {
            evidence.count(REFUSED);
        }
        if local.is_open() {
            return Err(with_events(
                Violation::of(
                    title,
                    format!("the {side} opened a channel to a {} {why}", side.other()),
                    "`open` returns an error",
                    format!("{}; received {}", describe_open(local), describe_messages(&local.received)),
                ),
                [local.open_event],
            ));
        }
        if !matches!(local.opened, Some(Err(ChannelError::Tls { .. }))) {
            let peer = side.other();
            let (title, happened) = match local.opened {
                Some(_) => {
                    (titles::TLS_ERROR, format!("the {side} refused a {peer} {why}, but returned the wrong error"))
                }
                None => (titles::HANDSHAKE_TIMEOUT, format!("the {side}'s `open` kept waiting for a {peer} {why}")),
            };
            return Err(with_events(
                Violation::of(title, happened, "the error Tls { .. }", describe_open(local)),
                [local.open_event],
            ));
        }
        open_returns_at_once(history, side)?;
    }
    Ok(())
}

/// A handshake ends at its timeout, and not before.
pub fn in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    let limit_ms = history.setup.limits.handshake_timeout_ms;
    for side in history.tested_sides() {
        let Some(pose) = history.pose(side.other()) else {
            // A shorter timeout may be too short even for an honest handshake. An undisturbed one is over by
            // `BEGIN_MS`.
            if limit_ms >= BEGIN_MS {
                opens(history, side)?;
            }
            continue;
        };
        let local = history.at(side);
        evidence.count(KEPT_WAITING);
        // Only silence has to end in `TimedOut`: a peer that dribbles may be refused earlier, for its invalid bytes.
        // The contract lets a timeout come 10 ms early, and tokio may round it up.
        let is_silent = matches!(pose, Pose::Stalls { .. } | Pose::Silent);
        let timed_out = local.opened == Some(Err(ChannelError::TimedOut));
        if !local.refused()
            || is_silent && !timed_out
            || local.open_took_ms > limit_ms + TIMER_RESOLUTION_MS
            || timed_out && local.open_took_ms + AT_ONCE_MS < limit_ms
        {
            let no_timeout = format!("did not time out after {limit_ms} ms");
            let (title, did) = match timed_out {
                true if local.open_took_ms < limit_ms => (titles::NO_EARLY_TIMEOUT, "timed out too early".to_owned()),
                true => (titles::HANDSHAKE_TIMEOUT, "timed out too late".to_owned()),
                false if local.open_took_ms > limit_ms + TIMER_RESOLUTION_MS => (titles::HANDSHAKE_TIMEOUT, no_timeout),
                false if local.is_open() => (titles::AUTHENTICATION, "succeeded".to_owned()),
                false => (titles::TIMED_OUT_ERROR, no_timeout),
            };
            let violation = Violation::of(
                title,
                format!("the {side}'s `open` {did}, with a {} that {pose}", side.other()),
                format!("{:?} after {limit_ms} ms", ChannelError::TimedOut),
                format!("{} after {} ms", describe_open(local), local.open_took_ms),
            );
            // The fine print says how early a timeout may come, and that arriving bytes don't postpone it.
            let is_by_fine_print =
                title == titles::NO_EARLY_TIMEOUT || (title == titles::HANDSHAKE_TIMEOUT && !is_silent);
            let violation = if is_by_fine_print { violation.by_fine_print("The timeout") } else { violation };
            return Err(with_events(violation, [local.open_event]));
        }
    }
    Ok(())
}

fn is_goodbye_tampered(entry: &Entry) -> bool {
    matches!(entry, Entry::Tampers { place: Place::Goodbye, .. })
}

/// Bytes that were changed, removed or duplicated end the session.
pub fn tampering_ends_it(history: &History, evidence: &mut Evidence) -> Verdict {
    for (side, local) in victims(history) {
        let peer = history.at(side.other());
        let (title, happened) = match peer.tampered.first() {
            Some(Tamper::Flip { .. } | Tamper::FlipType | Tamper::FlipLength) => {
                (titles::FLIPPED_BIT, "one bit was flipped in transit")
            }
            Some(Tamper::Repeat) => (titles::NO_REPLAY, "the other end's data arrived twice"),
            Some(Tamper::Lose) => (titles::REMOVED_MESSAGE, "one of the other end's messages was removed in transit"),
            Some(Tamper::Forge) => {
                (titles::REMOVED_MESSAGE, "one of the other end's messages was replaced by an unencrypted goodbye")
            }
            // Bytes after the goodbye may be ignored or be an error (fine print), so `receive` only has to return.
            Some(Tamper::Junk) => return ends_at_once(history, side),
            _ => continue,
        };
        if local.refused() {
            // The tampered bytes may have arrived in one piece with the end of the handshake.
            continue;
        }
        evidence.count(BROKEN);
        let sent = deliverable(history, side.other());
        if !matches!(local.end, Some(Err(_))) {
            return Err(with_events(
                Violation::of(
                    title,
                    format!("{happened}, but the {side} did not end the session with an error"),
                    format!("no more than {}; then an error", describe_messages(&sent)),
                    describe_received(local),
                ),
                [peer.tamper_event, local.last_event()],
            ));
        }
        // A peer that closes first does so well after the tampered bytes have arrived. So an error that comes only then
        // has waited for more input. A peer that closes second gives no such point in time.
        let is_before_goodbye = !history.entries.iter().any(is_goodbye_tampered);
        if is_before_goodbye && history.setup.closer != side && local.end_ms >= peer.close_ms {
            return Err(with_events(
                Violation::of(
                    titles::NOTICED_AT_ONCE,
                    format!("{happened}, but the {side} did not notice until more data arrived"),
                    "an error at once, even if no more data arrives",
                    format!(
                        "{} at {} ms; the {} said goodbye at {} ms",
                        describe_last_receive(local),
                        local.end_ms,
                        side.other(),
                        peer.close_ms
                    ),
                ),
                [peer.tamper_event, peer.close_event, local.last_event()],
            ));
        }
        ends_at_once(history, side)?;
    }
    Ok(())
}

/// Neither a duplicate nor a recording is accepted.
pub fn no_replay(history: &History, evidence: &mut Evidence) -> Verdict {
    tampering_ends_it(history, evidence)?;
    let Some((side, local)) = &history.replayed else { return Ok(()) };
    let of = side.other();
    // The recording of a failed handshake has no proof of identity, so refusing it shows nothing.
    if !history.at(of).is_open() {
        return Ok(());
    }
    evidence.count(REPLAYED);
    if !local.refused() || !local.received.is_empty() {
        let recording = format!("a recording of what the {of} had sent");
        let happened = match local.opened {
            Some(_) => format!("a new {side} mistook {recording} for the {of} itself"),
            None => format!("a new {side}'s `open` kept waiting after it received {recording}"),
        };
        return Err(with_events(
            Violation::of(
                titles::NO_REPLAY,
                happened,
                "`open` returns an error: a recording can't answer the new random values of this handshake",
                format!("{}; received {}", describe_open(local), describe_messages(&local.received)),
            ),
            [local.open_event, local.received_at.first().map(|(_, event)| *event)],
        ));
    }
    Ok(())
}

/// A message beyond the limit is neither sent nor received.
pub fn limit_holds(history: &History, evidence: &mut Evidence) -> Verdict {
    let max_bytes = history.setup.limits.max_message_bytes;
    for side in history.tested_sides() {
        let local = history.at(side);
        let fits = history.at(side.other()).sent.iter().all(|sent| sent.message.len() <= max_bytes);
        // With any other peer the session fails, and `send` may then return any error.
        let is_honest = fits && history.pose(side.other()).is_none();
        for sent in local.sent.iter().filter(|sent| is_honest && sent.message.len() > max_bytes) {
            evidence.count(TOO_LONG);
            let bytes = sent.message.len();
            let expected = ChannelError::TooLong { bytes };
            if sent.result != Some(Err(expected.clone())) {
                let happened = format!(
                    "the {side}'s `send` did not return the right error for a message of {bytes} bytes, although the \
                     limit is {max_bytes}"
                );
                let title =
                    if matches!(sent.result, Some(Err(_))) { titles::TOO_LONG_ERROR } else { titles::MESSAGE_LIMIT };
                let violation =
                    Violation::of(title, happened, format!("{expected:?}"), outcome(&sent.result, "Ok(())"));
                return Err(after(sent.event, violation).with_remark_at_ms(
                    sent.ended_ms(),
                    lane(side),
                    "send does not return TooLong",
                ));
            }
        }
        if is_honest {
            arrive_in_time(history, evidence)?;
            clean_close(history, evidence)?;
        }
        if let Some(Pose::Boasts { bytes }) = history.pose(side.other())
            && !history.at(side.other()).sent.is_empty()
        {
            evidence.count(TOO_LONG);
            refuses_announced_length(history, side, bytes)?;
        }
    }
    Ok(())
}

/// An end whose peer announces this excessive length returns `TooLong`, without waiting for the message.
fn refuses_announced_length(history: &History, side: Side, bytes: u32) -> Verdict {
    let local = history.at(side);
    let max_bytes = history.setup.limits.max_message_bytes;
    let expected = ChannelError::TooLong { bytes: bytes as usize };
    // A peer that closes first does so well after its announcement. An end that fails only then has waited.
    let waited = history.setup.closer != side && local.end_ms >= history.at(side.other()).close_ms;
    if *local.final_result() != Some(Err(expected.clone())) || waited {
        let title = match local.final_result() {
            Some(Err(error)) if *error != expected => titles::TOO_LONG_ERROR,
            Some(Err(_)) => titles::ANNOUNCED_LENGTH,
            _ => titles::MESSAGE_LIMIT,
        };
        let announced = history.at(side.other()).sent.last().and_then(|sent| sent.event);
        return Err(with_events(
            Violation::of(
                title,
                format!(
                    "the {side} did not return the right error at once when a message of {bytes} bytes was announced; \
                     the limit is {max_bytes}"
                ),
                format!("{expected:?}, without waiting for the message"),
                format!("{} at {} ms", describe_received(local), local.end_ms),
            ),
            [announced, local.last_event()],
        ));
    }
    ends_at_once(history, side)
}
