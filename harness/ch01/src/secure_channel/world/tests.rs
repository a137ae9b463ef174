//! Tests the simulation itself, with the harness's own TLS implementation as client and server. Each misbehaving peer
//! (a [`Pose`]) must be refused for the intended reason, and each attack on the wire must have its intended effect.

use std::sync::Arc;

use explore::{Outcome, Schedule};
use harness::exercise::World;
use sim::Seed;

use super::super::contract::{ChannelError, Limits, SecureChannel};
use super::history::History;
use super::peer::Peer;
use super::schedule::{BEGIN_MS, Cast, Entry, Place, Pose, Setup, Side, Tamper, text};
use super::{ChannelWorld, Constructors};

const WORLD: ChannelWorld = ChannelWorld {
    make: Constructors {
        connect: |wire, credentials, name, limits| Ok(Arc::new(Peer::connect(wire, credentials, name, limits)?)),
        accept: |wire, credentials, limits| Ok(Arc::new(Peer::accept(wire, credentials, limits)?)),
    },
};

fn schedule(entries: Vec<Entry>) -> Schedule<Setup, Entry> {
    let limits = Limits { handshake_timeout_ms: 500, max_message_bytes: 1_000 };
    let setup =
        Setup { cast: Cast::Both, closer: Side::Client, in_a_hurry: false, at_once: false, limits, latency_ms: 5 };
    Schedule { setup, entries }
}

/// Runs a schedule with these entries to its end, and passes the history to `inspect`.
fn with_history<T>(entries: Vec<Entry>, inspect: impl FnOnce(&History) -> T) -> T {
    inspect(WORLD.play(Seed::new(1), &schedule(entries)).seen().expect("it comes to its end"))
}

/// The error of `open` at an end whose peer `who` misbehaves in this way.
fn refusal(who: Side, what: Pose) -> String {
    let schedule = schedule(vec![Entry::Poses { who, what }]);
    let schedule = Schedule { setup: Setup { cast: Cast::Only(who.other()), ..schedule.setup }, ..schedule };
    let played = WORLD.play(Seed::new(1), &schedule);
    match &played.seen().expect("it comes to its end").at(who.other()).opened {
        Some(Err(ChannelError::Tls { reason })) => reason.clone(),
        other => format!("{other:?}"),
    }
}

/// Two messages of this length.
fn two_messages(who: Side, bytes: usize) -> Entry {
    Entry::Says { who, at_ms: BEGIN_MS, count: 2, bytes }
}

#[test]
fn honest_ends_understand_each_other() {
    with_history(vec![two_messages(Side::Client, 100), two_messages(Side::Server, 40)], |history| {
        for side in Side::ALL {
            assert_eq!(history.at(side).opened, Some(Ok(())));
            assert_eq!(history.at(side).end, Some(Ok(())));
        }
        assert_eq!(history.at(Side::Server).received, [text(Side::Client, 1, 100), text(Side::Client, 2, 100)]);
        assert_eq!(history.at(Side::Client).received.len(), 2);
    });
}

#[test]
fn every_certificate_is_wrong_in_the_way_it_claims() {
    for who in Side::ALL {
        assert!(refusal(who, Pose::Stranger).contains("UnknownIssuer"), "{}", refusal(who, Pose::Stranger));
        assert!(refusal(who, Pose::Expired).contains("certificate expired"), "{}", refusal(who, Pose::Expired));
        assert!(refusal(who, Pose::Early).contains("not valid yet"), "{}", refusal(who, Pose::Early));
        let impostor = refusal(who, Pose::Impostor);
        assert!(impostor.contains("BadSignature"), "{impostor}");
    }
    let other_name = refusal(Side::Server, Pose::OtherName { asked: "db.bank.example" });
    assert!(other_name.contains("not valid for name \"db.bank.example\""), "{other_name}");
    let nameless = refusal(Side::Client, Pose::Nameless);
    assert_eq!(nameless, "peer sent no certificates");
}

#[test]
fn a_peer_that_reconnects_has_to_show_a_certificate_again() {
    for who in Side::ALL {
        let schedule = schedule(vec![Entry::Returns { who }]);
        let schedule = Schedule { setup: Setup { cast: Cast::Only(who.other()), ..schedule.setup }, ..schedule };
        let played = WORLD.play(Seed::new(1), &schedule);
        let history = played.seen().expect("it comes to its end");
        assert_eq!(history.at(who.other()).opened, Some(Ok(())));
        let (side, again) = history.returned.as_ref().expect("it came");
        assert_eq!(*side, who.other());
        assert!(format!("{:?}", again.opened).contains("UnknownIssuer"), "{again:?}");
    }
}

#[test]
fn ends_that_do_not_speak_tls_1_3_are_refused_for_that() {
    let old_client = refusal(Side::Client, Pose::OldVersion);
    assert!(old_client.contains("Tls12NotOfferedOrEnabled"), "{old_client}");
    let old_server = refusal(Side::Server, Pose::OldVersion);
    assert!(old_server.contains("ProtocolVersion"), "{old_server}");
    for who in Side::ALL {
        let plain = refusal(who, Pose::PlainText);
        assert!(plain.contains("corrupt message"), "{plain}");
        assert_eq!(refusal(who, Pose::Silent), "Some(Err(TimedOut))");
        assert_eq!(refusal(who, Pose::Stalls { tenths: 9 }), "Some(Err(TimedOut))");
        assert_eq!(refusal(who, Pose::Dribbles), "Some(Err(TimedOut))");
    }
}

#[test]
fn the_attacker_does_what_the_schedule_says() {
    let tampers = |tamper| {
        let entry = Entry::Tampers { from: Side::Client, place: Place::Message(2), tamper };
        with_history(vec![two_messages(Side::Client, 50), entry], |history| {
            (history.at(Side::Server).received.len(), history.at(Side::Server).end.clone())
        })
    };
    let (received, end) = tampers(Tamper::Flip { per_mille: 500 });
    assert_eq!(received, 1);
    assert!(matches!(end, Some(Err(ChannelError::Tls { .. }))), "{end:?}");
    let (received, end) = tampers(Tamper::Repeat);
    assert_eq!(received, 1, "the second copy arrives with the first, and spoils it");
    assert!(matches!(end, Some(Err(ChannelError::Tls { .. }))), "{end:?}");
    assert_eq!(tampers(Tamper::Cut { per_mille: 500 }), (1, Some(Err(ChannelError::Truncated))));
    assert_eq!(tampers(Tamper::Cut { per_mille: 1000 }), (2, Some(Err(ChannelError::Truncated))));
    assert_eq!(tampers(Tamper::Halt { for_ms: 60_000 }), (2, Some(Ok(()))));
}

#[test]
fn a_replayed_session_is_refused() {
    for of in Side::ALL {
        with_history(vec![two_messages(of, 50), Entry::Replay { of }], |history| {
            assert!(history.at(of).is_open());
            let (side, again) = history.replayed.as_ref().expect("it was played");
            assert_eq!(*side, of.other());
            assert!(again.refused() && again.received.is_empty(), "{again:?}");
        });
    }
}

#[test]
fn two_plays_of_a_schedule_leave_the_same_trace_although_the_keys_are_random() {
    let entries = vec![
        two_messages(Side::Client, 900),
        Entry::Pieces { from: Side::Client, bytes: 100, every_ms: 2 },
        Entry::Tampers { from: Side::Server, place: Place::Handshake(1), tamper: Tamper::Flip { per_mille: 0 } },
    ];
    let fingerprint = || {
        let trial = WORLD.play(Seed::new(1), &schedule(entries.clone())).judge(|_, _| Ok(()));
        assert_eq!(trial.outcome, Outcome::Kept);
        trial.trace.fingerprint()
    };
    let first = fingerprint();
    for _ in 0..20 {
        assert_eq!(fingerprint(), first);
    }
}
