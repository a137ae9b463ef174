//! Checks on the history of a TLS session that `close` ends one direction cleanly, and leaves the other open. A
//! `close_ms` of 0 means that an end never called `close`.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

use explore::{Evidence, Verdict, Violation};

use super::super::contract::ChannelError;
use super::super::world::history::History;
use super::super::world::schedule::{MAX_ACCEPT_MS, Side};
use super::deadlines::{AT_ONCE_MS, ends_at_once};
use super::titles;
use super::words::{after, describe_last_receive, lane, outcome, with_events};

/// The evidence that some run tested a half-closed session. Without it, that check does not pass.
pub const LATE: &str = "a message is sent to an end that has closed its own direction";

/// Each end sees a clean end after the other has closed the channel, and keeps its own direction until it closes it.
pub fn clean_close(history: &History, evidence: &mut Evidence) -> Verdict {
    for side in Side::ALL {
        // A failed handshake is reported by the rules in `arriving`.
        if !history.at(side).is_open() {
            return Ok(());
        }
        receiving_ends_cleanly(history, side)?;
    }
    for side in history.tested_sides() {
        close_finishes_the_wire(history, side)?;
    }
    let closer = history.setup.closer;
    let closed_ms = history.at(closer).close_ms;
    if history.at(closer.other()).sent.iter().any(|sent| sent.at_ms > closed_ms) {
        evidence.count(LATE);
    }
    Ok(())
}

/// `receive` returns `None` after the peer has closed the channel, and not before.
fn receiving_ends_cleanly(history: &History, side: Side) -> Verdict {
    let local = history.at(side);
    let peer = history.at(side.other());
    if local.end.is_some() && (peer.close_ms == 0 || local.end_ms < peer.close_ms) {
        let from = side.other();
        let (happened, expected) = if history.setup.is_tested(side) {
            (
                format!(
                    "the {side}'s `receive` ended at {} ms, although the {from} had not closed the channel",
                    local.end_ms
                ),
                format!("it keeps waiting for messages from the {from}"),
            )
        } else {
            (
                format!("the {from} ended its stream to the {side} before its `close` was called"),
                format!("that stream stays open, even if the {side} has closed its own"),
            )
        };
        let title = if local.had_closed() { titles::CLEAN_CLOSE } else { titles::SESSION_LASTS };
        let violation = Violation::of(title, happened, expected, describe_last_receive(local));
        return Err(with_events(violation, [local.close_event.filter(|_| local.had_closed()), local.end_event]));
    }
    if local.end != Some(Ok(())) {
        let from = side.other();
        let (title, happened) = match peer.close_event {
            Some(_) => (
                titles::CLEAN_CLOSE,
                format!("the {side} did not see a clean end, although the {from} closed the channel"),
            ),
            None => (
                titles::SESSION_LASTS,
                format!("the {side} was left waiting, and the {from} never got as far as `close`"),
            ),
        };
        return Err(with_events(
            Violation::of(
                title,
                happened,
                "`receive` returns None after the last message",
                describe_last_receive(local),
            ),
            [peer.close_event, local.last_event()],
        ));
    }
    Ok(())
}

/// `close` succeeds, makes later sends fail, and ends the outgoing stream without waiting for the peer.
fn close_finishes_the_wire(history: &History, side: Side) -> Verdict {
    let local = history.at(side);
    if local.closed != Some(Ok(())) {
        let what = format!("the {side}'s `close` did not return Ok(()), although nothing had failed");
        return Err(Violation::of(titles::CLOSE_SUCCEEDS, what, "Ok(())", outcome(&local.closed, "Ok(())"))
            .with_remark_at_ms(local.close_ms, lane(side), "this close does not succeed"));
    }
    refuses_after_close(history, side)?;
    ends_at_once(history, side)?;
    // The messages that it was given may have to be sent first. The network may need `MAX_ACCEPT_MS` for each of them,
    // and for the goodbye.
    let latest_ms = local.close_ms + AT_ONCE_MS + MAX_ACCEPT_MS * (1 + local.sent.len() as u64);
    if local.ended_ms.is_none_or(|ended_ms| ended_ms > latest_ms) {
        let violation = Violation::of(
            if local.ended_ms.is_some() { titles::CLOSE_DOES_NOT_WAIT } else { titles::CLEAN_CLOSE },
            format!("the {side} closed the channel at {} ms, but did not finish the wire in time", local.close_ms),
            format!("its outgoing stream ends, without waiting for the {}", side.other()),
            match local.ended_ms {
                Some(ended_ms) => format!("it ended at {ended_ms} ms"),
                None => "it never ended".to_owned(),
            },
        );
        return Err(after(local.close_event, violation).with_remark_at_ms(
            latest_ms,
            lane(side),
            "its stream is still open",
        ));
    }
    Ok(())
}

/// Every `send` after `close` is refused.
fn refuses_after_close(history: &History, side: Side) -> Verdict {
    for sent in &history.at(side).after_close {
        let bytes = sent.message.len();
        // The contract allows either error for a message that is both too late and too long (fine print, "Failures").
        let is_too_long = bytes > history.setup.limits.max_message_bytes
            && matches!(sent.result, Some(Err(ChannelError::TooLong { .. })));
        if sent.result != Some(Err(ChannelError::Closed)) && !is_too_long {
            let what = format!(
                "the {side}'s `send` of {bytes} bytes did not return `Closed`, although the channel was closed"
            );
            let violation = Violation::of(
                titles::SEND_AFTER_CLOSE,
                what,
                format!("{:?}", ChannelError::Closed),
                outcome(&sent.result, "Ok(())"),
            );
            return Err(after(history.at(side).close_event, violation).with_remark_at_ms(
                sent.ended_ms(),
                lane(side),
                "a send after close does not return Closed",
            ));
        }
    }
    Ok(())
}
