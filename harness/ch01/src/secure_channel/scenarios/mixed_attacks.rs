//! Random TLS sessions in which an attack hits the code under test while it is doing something else.
//!
//! `who` is the end (client or server) under test, and `from` is its peer. `Entry::Says` sends messages, and
//! `Entry::Poses` makes the peer misbehave. With `Setup::at_once`, an end receives while it sends. `per_mille` is a
//! position in the attacked bytes, from 0 (their start) to 1000 (their end).

use sim::Pick;

use super::mixed::{EDGES, PAUSE_MS, delivery, rare_tls};
use super::*;

/// An attack on one message, after the handshake.
#[derive(Clone, Copy, PartialEq)]
pub enum Attack {
    /// The stream ends too early.
    Truncation,
    /// A bit is flipped.
    Flip,
    /// The message is duplicated or removed.
    Repeat,
    /// The peer announces a length beyond the limit.
    ExcessiveLength,
}

/// The state of the end under test when the attack reaches it.
#[derive(Clone, Copy, PartialEq)]
enum State {
    /// Its only `send` is in progress.
    Sending,
    /// It has closed its own direction, and keeps the channel.
    HalfClosed,
    /// Its activities are drawn at random.
    Random,
}

/// The choices that depend on the number of the run.
struct Case {
    attack: Attack,
    from: Side,
    state: State,
    /// For a flip: the change to the header of the TLS record, or `None` if the bit is in its body.
    header_flip: Option<Tamper>,
    /// For an excessive length: whether the announced bytes follow.
    sends_announced_bytes: bool,
}

impl Case {
    fn of(draw: &Draw, attack: Attack) -> Self {
        let variants = [
            (State::Sending, None),
            (State::HalfClosed, None),
            (State::Random, Some(Tamper::FlipType)),
            (State::Random, Some(Tamper::FlipLength)),
        ];
        // Each attack starts at another variant, so that each state occurs on both sides.
        let (state, header_flip) = variants[(draw.index as usize + attack as usize) % variants.len()];
        Case { attack, from: draw.case(&Side::ALL), state, header_flip, sends_announced_bytes: draw.index % 4 < 2 }
    }
}

/// The peer sends up to three good messages, and then the attacked one. Finds an end that misses the failure, or loses
/// its alert, because it is sending, has closed its direction, or cancels a receive.
pub fn any_attack(draw: &mut Draw, attack: Attack) -> Schedule {
    let case = Case::of(draw, attack);
    // `released_runs.txt` gives this attack the runs 8 to 11, so one of them has the lowest limit.
    let has_zero_limit = attack == Attack::ExcessiveLength && draw.index % 4 == 1;
    let from = case.from;
    let who = from.other();

    let mut setup = Setup { at_once: draw.random.random_bool(0.7), ..setup(draw, Cast::Only(who)) };
    let mut at_ms = BEGIN_MS + draw.random.weighted(&[(1, 0), (2, PAUSE_MS), (1, SILENCE_MS)]);
    setup.closer = if at_ms > BEGIN_MS { draw.random.weighted(&[(1, who), (2, from)]) } else { from };
    if case.state != State::Random {
        // After this pause, an end that closes first has done so.
        at_ms = at_ms.max(BEGIN_MS + PAUSE_MS);
        setup.at_once = true;
        setup.closer = if case.state == State::HalfClosed { who } else { from };
    }
    // `EDGES` are the lengths at which a buffer or a TLS record is just full.
    let drawn_bytes = draw.random.weighted(&EDGES);
    let bytes = if has_zero_limit { 0 } else { drawn_bytes };
    if attack == Attack::ExcessiveLength {
        setup.limits.max_message_bytes = bytes;
    }

    let mut schedule = explore::Schedule { setup, entries: attacked_messages(draw, &case, at_ms, bytes) };
    schedule.entries.extend(delivery(draw, from, at_ms));
    add_activities(draw, &mut schedule, &case, at_ms);
    schedule.entries.extend(rare_tls(draw, from));
    schedule
}

/// The peer's good messages of this length, the attack, and the message that it hits.
fn attacked_messages(draw: &mut Draw, case: &Case, at_ms: u64, bytes: usize) -> Vec<Entry> {
    let from = case.from;
    let good_count = draw.random.pick(&[0, 1, 3]);
    let tampers = |tamper| Entry::Tampers { from, place: Place::Message(good_count + 1), tamper };
    let latest_stop = LENGTH_BYTES + bytes - 1;
    let earliest_stop = if case.state == State::HalfClosed { latest_stop } else { 1 };
    let stops = Pose::StopsAfter { bytes: draw.random.pick(&[earliest_stop, latest_stop]) };
    let fault = match case.attack {
        Attack::Truncation if from == Side::Server => Entry::Poses { who: from, what: stops },
        Attack::Truncation => tampers(Tamper::Cut { per_mille: draw.random.pick(&[1, 600, 999, 1000]) }),
        Attack::Flip => {
            let body_flip = Tamper::Flip { per_mille: draw.random.pick(&[0, 1000]) };
            tampers(case.header_flip.unwrap_or(body_flip))
        }
        Attack::Repeat => tampers(draw.random.pick(&[Tamper::Repeat, Tamper::Lose])),
        Attack::ExcessiveLength => Entry::Poses { who: from, what: Pose::Boasts { bytes: bytes as u32 + 1 } },
    };
    let attacked_bytes = match case.attack {
        Attack::ExcessiveLength if case.sends_announced_bytes => bytes + 1,
        Attack::ExcessiveLength => 0,
        _ => bytes,
    };
    // A removed message is noticed only when the next one arrives.
    let count = if fault == tampers(Tamper::Lose) { 2 } else { 1 };
    let mut entries =
        Vec::from_iter((good_count > 0).then_some(Entry::Says { who: from, at_ms, count: good_count, bytes }));
    entries.extend([fault, Entry::Says { who: from, at_ms, count, bytes: attacked_bytes }]);
    entries
}

/// Adds random activities around the attack at `at_ms`, and removes those that contradict the state of the case.
fn add_activities(draw: &mut Draw, schedule: &mut Schedule, case: &Case, at_ms: u64) {
    let explore::Schedule { setup, entries } = schedule;
    let from = case.from;
    let who = from.other();
    let before_arrival_ms = at_ms + setup.latency_ms - 1;
    let mut candidates = vec![Entry::Slow { from: who }, Entry::Drops { who }, Entry::SealsApart { from, bytes: 2 }];
    // The receive is cancelled sooner than a slow network accepts an alert. Over a day, that would be millions of
    // calls.
    if at_ms < SILENCE_MS {
        candidates.push(Entry::Impatient { who, every_ms: MAX_ACCEPT_MS - 1, rests_ms: 0 });
    }
    // Only an end that has not closed yet can send, and it must be receiving at the same time.
    if setup.at_once && setup.closer == from {
        candidates.push(Entry::SayTogether { who, at_ms: before_arrival_ms, count: 4, bytes: 50 });
    }
    entries.extend(candidates.into_iter().filter(|_| draw.random.random_bool(0.5)));
    if case.state != State::Random {
        entries.retain(|entry| !matches!(entry, Entry::Drops { .. }));
    }
    if case.state == State::Sending {
        entries.retain(|entry| {
            !matches!(entry, Entry::Held { .. } | Entry::Busy { .. } | Entry::Slow { .. } | Entry::SayTogether { .. })
        });
        entries.extend([Entry::Slow { from: who }, Entry::Says { who, at_ms: before_arrival_ms, count: 1, bytes: 50 }]);
        entries.extend(matches!(case.attack, Attack::Flip | Attack::ExcessiveLength).then_some(Entry::Drops { who }));
    }
}
