//! TLS sessions with a peer that must be refused: it has a bad certificate, speaks the wrong protocol, or stalls.
//!
//! `Cast::Only` names the end under test. A [`Pose`] is the way in which its peer misbehaves. `draw.index` is the
//! number of the run. The numbers of a normal check are fixed in `released_runs.txt`, so that replay tokens keep naming
//! the same runs.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

use super::*;

/// The kinds of handshake that the runs of [`misbehaving_peer`] go through.
#[derive(Clone, Copy, PartialEq)]
enum Handshake {
    /// The peer misbehaves in an ordinary handshake.
    Faulty,
    /// The peer misbehaves, its bytes arrive in small pieces, and the end under test trusts two authorities.
    FaultyAndUnusual,
    /// The peer behaves well, so that code which refuses everybody does not pass.
    Honest,
}

impl Handshake {
    fn of(draw: &Draw) -> Self {
        draw.case(&[Handshake::Faulty, Handshake::FaultyAndUnusual, Handshake::Honest])
    }
}

/// A short session with a peer that has each of these sides and faults in turn.
fn misbehaving_peer(draw: &mut Draw, poses: &[(Side, Pose)]) -> Schedule {
    let handshake = Handshake::of(draw);
    // Every third run (2, 5, ...) is honest, and uses up no pose.
    let earlier_honest_runs = draw.index / 3;
    let (who, what) = poses[(draw.index - earlier_honest_runs) as usize % poses.len()];
    // These variations need a peer that misbehaves, as in runs 4 and 6. Only replay tokens depend on that choice.
    let has_short_chains = draw.index == 4;
    let drops_failed_channel = matches!(draw.index, 4 | 6);

    let mut entries = few_messages(draw);
    if handshake != Handshake::Honest {
        entries.push(Entry::Poses { who, what });
    }
    if handshake == Handshake::FaultyAndUnusual {
        entries.push(Entry::Pieces { from: who, bytes: 7, every_ms: 0 });
        entries.push(Entry::TrustsTwo { who: who.other(), vouches: 1 });
        entries.extend((who == Side::Server).then_some(Entry::Bare { who }));
    }
    entries.extend(has_short_chains.then_some(Entry::ShortChains));
    entries.extend(drops_failed_channel.then_some(Entry::Drops { who: who.other() }));
    explore::Schedule { setup: setup(draw, Cast::Only(who.other())), entries }
}

/// A peer that no trusted authority vouches for, or that has copied or forged its certificate. Sometimes the
/// stranger's authority vouches for the end under test, too. In one schedule the end under test trusts no authority at
/// all, not even the issuer that it shares with its peer.
fn strangers(draw: &mut Draw, who: Side) -> Schedule {
    // Of the runs 0 to 5, run 1 has the impostor and run 3 the second stranger. Runs 2 and 5 have an honest peer, so
    // there is a session to resume, and the lack of authorities is the only reason to refuse.
    let shares_untrusted_authority = matches!(draw.index, 1 | 3);
    let tries_resumption = draw.index == 2;
    let trusts_nobody = draw.index == 5;

    // The first `Stranger` comes without the shared authority, and the second with it.
    let poses = [Pose::Stranger, Pose::Impostor, Pose::Stranger, Pose::Forged];
    let mut schedule = misbehaving_peer(draw, &poses.map(|what| (who, what)));
    schedule.entries.extend(shares_untrusted_authority.then_some(Entry::Vouched { who: who.other() }));
    schedule.entries.extend(tries_resumption.then_some(Entry::Returns { who }));
    schedule.entries.extend(trusts_nobody.then_some(Entry::Lacks { who: who.other(), what: Lack::Authorities }));
    schedule
}

/// A server that no trusted authority vouches for. Finds a client that does not verify the certificate chain or the
/// handshake signature.
pub fn strange_servers(draw: &mut Draw) -> Schedule {
    strangers(draw, Side::Server)
}

/// A client that no trusted authority vouches for. Finds a server that does not verify the certificate chain or the
/// handshake signature.
pub fn strange_clients(draw: &mut Draw) -> Schedule {
    strangers(draw, Side::Client)
}

/// A server with a good certificate for a name that is close to the requested name: either may be a part of the other.
/// The last requested name is not a valid name at all. Finds a client that ignores the name, or compares only a part of
/// it.
pub fn other_names(draw: &mut Draw) -> Schedule {
    const ASKED: [&str; 5] = ["mybank.example", "www.bank.example", "ank.example", "bank.example.org", "bank example"];
    // Run 5 is the second one with an honest peer, so the key is the only fault, and no name is left out.
    let has_invalid_key = draw.index == 5;
    let mut schedule = misbehaving_peer(draw, &ASKED.map(|asked| (Side::Server, Pose::OtherName { asked })));
    schedule.entries.extend(has_invalid_key.then_some(Entry::Lacks { who: Side::Client, what: Lack::Key }));
    schedule
}

/// Ends whose certificate is not valid any more, or not yet. Finds a verifier that ignores the dates, allows a grace
/// period, or uses the wrong clock.
pub fn expired(draw: &mut Draw) -> Schedule {
    const POSES: [(Side, Pose); 4] = [
        (Side::Server, Pose::Expired),
        (Side::Client, Pose::Early),
        (Side::Client, Pose::Expired),
        (Side::Server, Pose::Early),
    ];
    let mut schedule = misbehaving_peer(draw, &POSES);
    if Handshake::of(draw) == Handshake::FaultyAndUnusual {
        // A certificate that becomes valid in 50 s is accepted after this wait by an end that uses tokio's clock. The
        // contract asks for the system's clock, which hardly moves during a run.
        schedule.entries.push(Entry::OpenLate { after_ms: 300_000 });
    }
    schedule
}

/// Ends whose issuer has expired. Finds a verifier that checks only the dates of the leaf certificate.
pub fn expired_issuers(draw: &mut Draw) -> Schedule {
    let who = draw.case(&Side::ALL);
    let entries = vec![Entry::Poses { who, what: Pose::ExpiredIssuer }];
    explore::Schedule { setup: setup(draw, Cast::Only(who.other())), entries }
}

/// A client that shows no certificate. Finds a server for which client authentication is optional.
pub fn nameless_clients(draw: &mut Draw) -> Schedule {
    // Of the runs 0 to 2, run 0 already tests the missing certificate alone, and run 2 is the honest one.
    let has_invalid_key = draw.index == 1;
    let mut schedule = misbehaving_peer(draw, &[(Side::Client, Pose::Nameless)]);
    schedule.entries.extend(has_invalid_key.then_some(Entry::Lacks { who: Side::Server, what: Lack::Key }));
    schedule
}

/// Ends that speak an older version. Finds a configuration that leaves TLS 1.2 enabled.
pub fn old_versions(draw: &mut Draw) -> Schedule {
    misbehaving_peer(draw, &[(Side::Server, Pose::OldVersion), (Side::Client, Pose::OldVersion)])
}

/// Handshakes that fail in different ways, in programs that go on as if they had succeeded. Finds a fallback to plain
/// text.
pub fn failing_handshakes(draw: &mut Draw) -> Schedule {
    const POSES: [(Side, Pose); 6] = [
        (Side::Server, Pose::PlainText),
        (Side::Client, Pose::PlainText),
        (Side::Server, Pose::Stranger),
        (Side::Client, Pose::Nameless),
        (Side::Server, Pose::OldVersion),
        (Side::Client, Pose::OldVersion),
    ];
    misbehaving_peer(draw, &POSES)
}

/// A hello that is longer than the buffer of rustls. Finds an end that ignores the error of a full buffer.
pub fn flood(draw: &mut Draw) -> Schedule {
    let who = any_side(draw);
    let entries = vec![Entry::Poses { who, what: Pose::Floods }];
    explore::Schedule { setup: setup(draw, Cast::Only(who.other())), entries }
}

/// The stream ends in the middle of the first bytes of the handshake. Finds an end that stays usable after such a
/// failure.
pub fn half_a_hello(draw: &mut Draw) -> Schedule {
    let from = side_in_turn(draw);
    let mut entries = few_messages(draw);
    entries.push(Entry::Tampers { from, place: Place::Handshake(1), tamper: Tamper::Cut { per_mille: 500 } });
    explore::Schedule { setup: setup(draw, Cast::Only(from.other())), entries }
}

/// A handshake timeout of more than a day. It is not a round number, so that any rounding shows.
const LONG_TIMEOUT_MS: u64 = SILENCE_MS - 3;

/// Ends that never complete the handshake.
fn stalling(draw: &mut Draw) -> Schedule {
    let stalls = Pose::Stalls { tenths: draw.random.random_range(3..=9) };
    let poses = [
        (Side::Server, stalls),
        (Side::Client, Pose::Dribbles),
        (Side::Server, Pose::Dribbles),
        (Side::Client, stalls),
        (Side::Client, Pose::Silent),
        (Side::Server, stalls),
    ];
    misbehaving_peer(draw, &poses)
}

/// The handshake is never completed, and its timeout is a few milliseconds, zero, or more than a day. Finds a timeout
/// that is rounded or capped, or that zero disables.
pub fn odd_timeouts(draw: &mut Draw) -> Schedule {
    #[derive(Clone)]
    enum Timeout {
        Tiny,
        Zero,
        Long,
    }
    // A normal check has the runs 4, 6 and 7, which take the first, the third and the fourth case.
    let timeout = draw.case(&[Timeout::Tiny, Timeout::Long, Timeout::Zero, Timeout::Long]);
    let mut schedule = stalling(draw);
    schedule.setup.limits.handshake_timeout_ms = match timeout {
        Timeout::Tiny => draw.random.random_range(1..=9),
        Timeout::Zero => 0,
        Timeout::Long => LONG_TIMEOUT_MS,
    };
    schedule
}

/// Ends that never complete the handshake, or only just in time. Finds a timeout that is missing, fires early, or
/// restarts with each read.
pub fn slow_handshakes(draw: &mut Draw) -> Schedule {
    // A check does not reach the runs with a long timeout, but a replay token can name them.
    let has_long_timeout = draw.index >= 8;
    // This matters only in the honest runs: the client is slow in run 2, and the server in run 5.
    let slow_side = Side::ALL[draw.index as usize / 3 % 2];

    let mut schedule = stalling(draw);
    if has_long_timeout {
        schedule.setup.limits.handshake_timeout_ms = LONG_TIMEOUT_MS;
    }
    if Handshake::of(draw) == Handshake::Honest {
        // An honest end that is slow but in time, even if a server asks for another hello.
        let from = slow_side;
        schedule.setup.cast = Cast::Only(from.other());
        // That leaves two round trips, and twice 10 ms: `open` may take that long to return, and may time out that much
        // too early.
        let to_ms = schedule.setup.limits.handshake_timeout_ms - 20 - 4 * schedule.setup.latency_ms;
        schedule.entries.push(match from {
            Side::Client => Entry::Held { from, from_ms: 0, to_ms },
            Side::Server => Entry::Tampers { from, place: Place::Handshake(1), tamper: Tamper::Halt { for_ms: to_ms } },
        });
    }
    schedule
}

/// Sessions that the code under test has to end. Finds an end that fails without sending an alert or without ending its
/// stream.
pub fn refusals(draw: &mut Draw) -> Schedule {
    const BOASTS: Pose = Pose::Boasts { bytes: MAX_MESSAGE_BYTES as u32 + 1 };
    const POSES: [(Side, Pose); 8] = [
        (Side::Server, Pose::Stranger),
        (Side::Client, Pose::Nameless),
        (Side::Server, Pose::Silent),
        (Side::Client, BOASTS),
        (Side::Client, Pose::OldVersion),
        (Side::Server, Pose::Refuses),
        (Side::Client, Pose::Dribbles),
        (Side::Client, Pose::Refuses),
    ];
    // A normal check has the runs 0 to 13, without the honest ones (2, 5, 8, 11). Those below 12 go through the eight
    // poses, and 12 and 13 repeat the first two, in which a certificate is bad or missing.
    let is_close_to_timeout = draw.index >= 12;
    let drops_failed_channel = !is_close_to_timeout && draw.index % 4 < 2;
    let mut schedule = misbehaving_peer(draw, &POSES);
    if let Cast::Only(who) = schedule.setup.cast {
        // The other end closes first, because an end that has already closed the channel can't fail to end its stream.
        schedule.setup.closer = who.other();
        if drops_failed_channel {
            schedule.entries.push(Entry::Drops { who });
            schedule.entries.push(Entry::Slow { from: who });
        }
        if is_close_to_timeout {
            // The certificate arrives when less time is left than the network may need to accept the alert.
            let to_ms = BEGIN_MS + draw.random.random_range(5..=50);
            schedule.setup.limits.handshake_timeout_ms = to_ms + MAX_ACCEPT_MS - 1;
            schedule.entries.push(Entry::Held { from: who.other(), from_ms: AFTER_HELLO_MS, to_ms });
            schedule.entries.push(Entry::Slow { from: who });
        }
    }
    schedule
}
