//! Checks on the history of a TLS session between honest ends (client and server): the handshake succeeds, and messages
//! arrive whole, in order and without delay.
//!
//! An end's *proof* is the part of the handshake that authenticates it. `by_fine_print` names the paragraph of the
//! contract that a failure report quotes.

use explore::{Evidence, Verdict, Violation};

use super::super::world::history::{History, SentMessage};
use super::super::world::schedule::{Entry, MAX_ACCEPT_MS, Place, Side, TIMER_RESOLUTION_MS, Tamper};
use super::always::{deliverable, no_send_hangs, nothing_invented};
use super::deadlines::{AT_ONCE_MS, describe_progress, due_ms, ends_at_once, open_returns_at_once};
use super::titles;
use super::words::{
    after, describe_last_receive, describe_messages, describe_open, describe_received, lane, outcome, with_events,
};

/// The evidence that some run tested concurrent sends. Without it, that check does not pass.
pub const TOGETHER: &str = "messages of several tasks arrive";

/// An end opens a session with a peer that has proven its identity, whatever else arrived with the proof.
pub fn opens(history: &History, side: Side) -> Verdict {
    let local = history.at(side);
    if local.is_open() {
        return open_returns_at_once(history, side);
    }
    let happened = format!("the {side} could not open a channel to a {} that had proven its identity", side.other());
    let expected = "`open` returns Ok(()), and leaves any data that arrives with the handshake for `receive`";
    Err(with_events(Violation::of(titles::OPENS, happened, expected, describe_open(local)), [local.open_event]))
}

/// An end opens a session with an honest peer, but not before the peer's proof can have arrived.
pub fn opens_after_the_proof(history: &History, _: &mut Evidence) -> Verdict {
    for side in history.tested_sides() {
        opens(history, side)?;
        let local = history.at(side);
        let peer = history.at(side.other());
        // A server's proof comes with its first bytes, and a client's at the end of its handshake.
        let has_spoken = peer.arrivals_ms.first().is_some_and(|arrived_ms| *arrived_ms <= local.open_ms);
        let has_proven = side == Side::Client || peer.is_open() && peer.open_ms <= local.open_ms;
        if !has_spoken || !has_proven {
            let happened = format!("the {side} opened a channel before the {} had proven its identity", side.other());
            let actual = format!("{} at {} ms", describe_open(local), local.open_ms);
            return Err(with_events(
                Violation::of(titles::AUTHENTICATION, happened, "`open` returns when the handshake is over", actual),
                [local.open_event],
            ));
        }
    }
    Ok(())
}

/// The handshake between two honest ends succeeds. If it fails, every promise that depends on it is broken.
fn handshake_works(history: &History) -> Verdict {
    let idle_ms = history.setup.limits.handshake_timeout_ms;
    for side in history.tested_sides() {
        opens(history, side)?;
    }
    match &history.another {
        // A client may learn only after `open` that it is refused.
        Some((side, local)) if !local.is_open() || local.end != Some(Ok(())) => Err(with_events(
            Violation::of(
                if local.is_open() { titles::SESSION_LASTS } else { titles::OPENS },
                format!(
                    "a second {side} in the same program had no working channel to an honest {}; it has another \
                     certificate, and was opened {idle_ms} ms after its creation",
                    side.other()
                ),
                "a working session: the other end trusts its certificate, and the handshake timeout starts only when \
                 `open` is called",
                format!("`open`: {}; `receive`: {}", describe_open(local), describe_last_receive(local)),
            ),
            [local.final_event()],
        )),
        _ => Ok(()),
    }
}

/// No session between two honest ends fails.
fn session_lasts(history: &History) -> Verdict {
    let failed = Side::ALL.into_iter().filter(|side| matches!(history.at(*side).end, Some(Err(_))));
    let Some(first) = failed.min_by_key(|side| history.at(*side).end_ms) else { return Ok(()) };
    let local = history.at(first);
    let peer = history.at(first.other());
    let violation = Violation::of(
        titles::SESSION_LASTS,
        format!(
            "the session between two honest ends failed, first at the {first}; {}",
            describe_progress(history, first)
        ),
        "it lasts until both ends have closed it",
        format!(
            "the {first}'s `receive`: {}; the {}'s: {}",
            describe_last_receive(local),
            first.other(),
            describe_last_receive(peer)
        ),
    );
    Err(with_events(violation, [local.end_event]))
}

/// Every `send` returns, and accepts any message within the limit.
fn sends_return(history: &History) -> Verdict {
    for side in history.tested_sides() {
        let max_bytes = history.setup.limits.max_message_bytes;
        for sent in history.at(side).sent.iter().filter(|sent| sent.message.len() <= max_bytes) {
            if let Some(Err(_)) = &sent.result {
                // The error may only mean that the session is over.
                session_lasts(history)?;
                let bytes = sent.message.len();
                let violation = Violation::of(
                    titles::FITTING_MESSAGE,
                    format!(
                        "the {side}'s `send` refused a message of {bytes} bytes, although the limit is {max_bytes}"
                    ),
                    "it returns Ok(())",
                    outcome(&sent.result, "Ok(())"),
                );
                return Err(after(sent.event, violation).with_remark_at_ms(
                    sent.ended_ms(),
                    lane(side),
                    format!("send refuses {bytes} bytes"),
                ));
            }
        }
        no_send_hangs(history, side)?;
    }
    sends_wait_only_for_the_network(history)
}

/// Every message arrives unchanged, and the session does not fail.
pub fn arrive_whole(history: &History, _: &mut Evidence) -> Verdict {
    handshake_works(history)?;
    sends_return(history)?;
    for from in Side::ALL {
        nothing_invented(history, from)?;
        let wanted = deliverable(history, from);
        let to = history.at(from.other());
        if to.received.len() < wanted.len() {
            let what = format!(
                "the {} received only {} of the {from}'s {} messages",
                from.other(),
                to.received.len(),
                wanted.len()
            );
            let when =
                if history.leaves(from) { "; the channel was dropped after every `send` had returned" } else { "" };
            let is_missing =
                |sent: &&SentMessage| wanted.contains(&sent.message.as_slice()) && !to.received.contains(&sent.message);
            let missing = history.at(from).sent.iter().find(is_missing).and_then(|sent| sent.event);
            return Err(with_events(
                Violation::of(
                    titles::of_missing_message(history, from),
                    what + when,
                    describe_messages(&wanted),
                    describe_received(to),
                ),
                [missing, to.last_event()],
            ));
        }
    }
    if history.tested_sides().any(|side| history.leaves(side)) {
        // The contract does not say how a session ends without a `close`.
        return Ok(());
    }
    session_lasts(history)?;
    history.tested_sides().try_for_each(|side| ends_at_once(history, side))
}

/// Each message arrives whole, without waiting for anything that comes after it.
pub fn arrive_at_once(history: &History, evidence: &mut Evidence) -> Verdict {
    arrive_whole(history, evidence)?;
    received_at_once(history)
}

/// Each message arrives whole. It also arrives at once, unless the network is slow or the receiver pauses after each
/// cancelled `receive`. Those delays are not the fault of the code under test.
pub fn arrive_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    let delays = |entry: &Entry| matches!(entry, Entry::Slow { .. } | Entry::Impatient { rests_ms: 1.., .. });
    if history.entries.iter().any(delays) { arrive_whole(history, evidence) } else { arrive_at_once(history, evidence) }
}

/// The extra delay of an end's message, compared with other messages.
fn delay_ms(history: &History, from: Side, nth: u32, sent: &SentMessage) -> u64 {
    /// An upper bound on the bytes that TLS adds to a message.
    const SEALED_BYTES: usize = 500;
    let delay_ms = |entry: &Entry| match *entry {
        Entry::Tampers { from: whose, place, tamper: Tamper::Halt { for_ms } }
            if whose == from && place == Place::Message(nth) =>
        {
            for_ms
        }
        Entry::Pieces { from: whose, bytes, every_ms } if whose == from => {
            every_ms * ((sent.message.len() + SEALED_BYTES) / bytes) as u64
        }
        _ => 0,
    };
    history.entries.iter().map(delay_ms).sum()
}

/// Each message is received within [`AT_ONCE_MS`] of the time at which it has arrived and is asked for.
fn received_at_once(history: &History) -> Verdict {
    // Messages of several tasks come in any order, so we can't tell which one is late.
    for from in Side::ALL.into_iter().filter(|from| !history.sends_concurrently(*from)) {
        // Each `receive` may have to wait until the network has taken what the receiver is sending itself.
        let is_slow = history.entries.contains(&Entry::Slow { from: from.other() });
        let at_once_ms = AT_ONCE_MS + if is_slow { MAX_ACCEPT_MS } else { 0 };
        let held_to_ms = history.entries.iter().filter_map(|entry| match entry {
            Entry::Held { from: whose, to_ms, .. } if *whose == from => Some(*to_ms),
            _ => None,
        });
        let held_to_ms = held_to_ms.max().unwrap_or(0);
        let to = history.at(from.other());
        let mut called_ms = to.receiving_from_ms;
        let mut arrives_ms = held_to_ms;
        let max_bytes = history.setup.limits.max_message_bytes;
        let fitting = (1..).zip(&history.at(from).sent).filter(|(_, sent)| sent.message.len() <= max_bytes);
        for ((nth, sent), (received_ms, event)) in fitting.zip(&to.received_at) {
            let sent_ms = sent.at_ms + sent.took_ms;
            arrives_ms = arrives_ms.max(sent_ms + history.setup.latency_ms) + delay_ms(history, from, nth, sent);
            let since_ms = arrives_ms.max(called_ms);
            let latest_ms = (since_ms + at_once_ms).max(due_ms(history, from.other(), since_ms));
            if *received_ms > latest_ms {
                let was_sending = to.sent.iter().any(|own| own.at_ms < *received_ms && latest_ms < own.ended_ms());
                let violation = Violation::of(
                    if was_sending { titles::BOTH_WAYS } else { titles::NO_DELAY },
                    format!(
                        "the {}'s `receive` kept waiting for message {nth}, which the {from} had sent at {sent_ms} ms",
                        from.other()
                    ),
                    format!("it is received by {latest_ms} ms, because it could be read from {since_ms} ms on"),
                    format!("it was received at {received_ms} ms"),
                );
                return Err(with_events(violation.by_fine_print("At once"), [sent.event, Some(*event)]));
            }
            if is_slow {
                // Each `receive` may wait for the network again. Otherwise the contract gives messages that arrive
                // together 10 ms for all of them.
                called_ms = *received_ms;
            }
        }
    }
    Ok(())
}

/// No message stays with its sender while the network is idle.
fn none_left_behind(history: &History) -> Verdict {
    for from in history.tested_sides() {
        let local = history.at(from);
        let to = history.at(from.other());
        for (message, (received_ms, event)) in to.received.iter().zip(&to.received_at) {
            let Some(nth) = local.sent.iter().position(|sent| sent.message == *message) else { continue };
            let sent_ms = local.sent[nth].at_ms + local.sent[nth].took_ms;
            let mut idle_ms = sent_ms + MAX_ACCEPT_MS;
            for next_ms in local.handed_ms.iter().filter(|at_ms| (sent_ms..=*received_ms).contains(at_ms)) {
                if *next_ms > idle_ms + AT_ONCE_MS {
                    let violation = Violation::of(
                        titles::HANDED_OVER,
                        format!(
                            "the {from}'s `send` returned at {sent_ms} ms but left message {} unsent, so the {} \
                             received it late",
                            nth + 1,
                            from.other()
                        ),
                        format!("the message is handed to the network, which was idle from {idle_ms} ms on"),
                        format!(
                            "the network was given nothing until {next_ms} ms; the message was received at \
                             {received_ms} ms"
                        ),
                    );
                    return Err(with_events(violation, [local.sent[nth].event, Some(*event)]));
                }
                idle_ms = *next_ms + MAX_ACCEPT_MS;
            }
        }
    }
    Ok(())
}

/// No `send` waits while the network is idle.
fn sends_wait_only_for_the_network(history: &History) -> Verdict {
    for side in history.tested_sides() {
        let local = history.at(side);
        let is_slow = history.entries.contains(&Entry::Slow { from: side });
        // After each call of `Wire::send`, a correct `send` may wait until the network has accepted the bytes.
        let busy_ms = TIMER_RESOLUTION_MS + if is_slow { MAX_ACCEPT_MS } else { 0 };
        for (nth, sent) in local.sent.iter().enumerate() {
            let ended_ms = sent.at_ms + sent.took_ms;
            let handed = local.handed_ms.iter().filter(|at_ms| (sent.at_ms..ended_ms).contains(at_ms));
            let mut since_ms = sent.at_ms;
            for next_ms in handed.chain([&ended_ms]) {
                if *next_ms > since_ms + busy_ms {
                    let violation = Violation::of(
                        titles::of_waiting_send(history, side, since_ms + busy_ms),
                        format!("the {side}'s `send` of message {} took {} ms", nth + 1, sent.took_ms),
                        "`send` waits only for the network",
                        format!("the network was idle from {} ms to {next_ms} ms", since_ms + busy_ms),
                    );
                    return Err(after(sent.event, violation).with_remark_at_ms(
                        *next_ms,
                        lane(side),
                        format!("message {} has waited for an idle network", nth + 1),
                    ));
                }
                since_ms = *next_ms;
            }
        }
    }
    Ok(())
}

/// Neither sends nor receives are delayed by traffic in the other direction.
pub fn both_ways(history: &History, _: &mut Evidence) -> Verdict {
    handshake_works(history)?;
    sends_return(history)?;
    session_lasts(history)?;
    received_at_once(history)
}

/// Messages that several tasks send concurrently arrive whole, and none is left in a queue.
pub fn do_not_mix(history: &History, evidence: &mut Evidence) -> Verdict {
    arrive_in_time(history, evidence)?;
    if history.tested_sides().any(|from| history.sends_concurrently(from)) {
        evidence.count(TOGETHER);
    }
    // With other traffic, we can't tell which bytes on the wire belong to which message.
    let is_alone = history
        .entries
        .iter()
        .all(|entry| matches!(entry, Entry::SayTogether { .. } | Entry::Slow { .. } | Entry::Leaves { .. }));
    if is_alone { none_left_behind(history) } else { Ok(()) }
}
