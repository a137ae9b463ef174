//! The types of a schedule: a [`Setup`], and a list of [`Entry`] values for the messages and faults of one run.
//!
//! A schedule is one session between a client and a server. Either end may be the code under test or the harness's own.
//! So a client and a server that share a mistake still meet an end that doesn't.
//!
//! An authority *vouches* for an end if it is the root of that end's certificate chain. Replay tokens contain a hash of
//! the schedule, so the names of these types and fields must not change.
//!
//! The term *goodbye* is defined in `secure_channel/mod.rs`.

use std::fmt;

use explore::Schedule;

use super::super::contract::Limits;
use super::identities::BANK;

/// An end of the channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    Client,
    Server,
}

impl Side {
    /// Both sides.
    pub const ALL: [Side; 2] = [Side::Client, Side::Server];

    /// The opposite side.
    pub fn other(self) -> Side {
        match self {
            Side::Client => Side::Server,
            Side::Server => Side::Client,
        }
    }

    /// The side's name in traces and messages.
    pub fn name(self) -> &'static str {
        match self {
            Side::Client => "client",
            Side::Server => "server",
        }
    }
}

impl fmt::Display for Side {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(self.name())
    }
}

/// Which ends are the code under test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cast {
    Both,
    Only(Side),
}

/// The fixed settings of a schedule.
#[derive(Clone, Debug)]
pub struct Setup {
    /// Which ends are the code under test; the others are the harness's.
    pub cast: Cast,
    /// The end that closes the channel first, when everything is sent. The other end follows.
    pub closer: Side,
    /// Whether the closer closes as soon as its last `send` has returned.
    pub in_a_hurry: bool,
    /// Whether the ends receive while they send, or only after it.
    pub at_once: bool,
    /// The limits of both ends.
    pub limits: Limits,
    /// How long the wire takes, in milliseconds.
    pub latency_ms: u64,
}

impl Setup {
    /// Whether that end is the code under test.
    pub fn is_tested(&self, side: Side) -> bool {
        matches!(self.cast, Cast::Both) || self.cast == Cast::Only(side)
    }
}

/// A step of the workload or a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum Entry {
    /// Messages, one after another.
    Says { who: Side, at_ms: u64, count: u32, bytes: usize },
    /// Messages that are each sent by a separate task.
    SayTogether { who: Side, at_ms: u64, count: u32, bytes: usize },
    /// Many tiny or empty messages, one after another.
    Chatters { who: Side, at_ms: u64, count: u32 },
    /// Many messages that a harness end hands over together. It sends nothing else. They are tiny or empty, unless
    /// they are `long`: then one is huge, and each later TLS record ends in the middle of a length.
    Gathers { who: Side, at_ms: u64, count: u32, long: bool },
    /// A harness end misbehaves.
    Poses { who: Side, what: Pose },
    /// The certificate of the end under test is from an authority that only the other end trusts.
    Vouched { who: Side },
    /// The end under test is given unusable credentials.
    Lacks { who: Side, what: Lack },
    /// The end under test trusts two authorities. The one with this number, counted from 1, vouches for the other end.
    TrustsTwo { who: Side, vouches: usize },
    /// Both ends trust their issuer directly, and each chain is a single certificate.
    ShortChains,
    /// The certificates of both ends and of their issuer are each longer than a TLS record.
    LongCertificates,
    /// The attacker tampers with the stream.
    Tampers { from: Side, place: Place, tamper: Tamper },
    /// The wire splits the bytes into pieces.
    Pieces { from: Side, bytes: usize, every_ms: u64 },
    /// The wire holds back what it is given, and delivers it in one piece.
    Held { from: Side, from_ms: u64, to_ms: u64 },
    /// A harness end encrypts the beginning of each message in a separate record.
    SealsApart { from: Side, bytes: usize },
    /// A harness end updates its keys after each message, in a record without application data.
    UpdatesKeys { who: Side },
    /// A harness end uses only what TLS 1.3 requires. Clients do not try that group first, so a server asks again.
    Bare { who: Side },
    /// The network is slow to accept bytes.
    Slow { from: Side },
    /// A receive is given up and called again some time later, over and over.
    Impatient { who: Side, every_ms: u64, rests_ms: u64 },
    /// The end receives `after` messages, and no more before that time, whatever has arrived.
    Busy { who: Side, after: usize, until_ms: u64 },
    /// The end closes the channel as soon as its sends have returned, although it is not the closer.
    Hurries { who: Side },
    /// The bytes that one end sent are replayed to a new other end.
    Replay { of: Side },
    /// The end under test drops the channel as soon as the channel has failed.
    Drops { who: Side },
    /// The end under test drops the channel as soon as its sends have returned. It does not receive or close.
    Leaves { who: Side },
    /// Both ends are opened `after_ms` after they were created.
    OpenLate { after_ms: u64 },
    /// After the session, the same program creates a second end of that side, with another certificate.
    Another { who: Side },
    /// After the session, a harness end connects again, with only an untrusted certificate.
    Returns { who: Side },
}

/// The part of an end's credentials that is unusable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lack {
    /// The key is not a valid key.
    Key,
    /// There is no authority to trust.
    Authorities,
}

/// The way in which a harness end misbehaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pose {
    /// The end's certificate is from an authority that the other end doesn't trust.
    Stranger,
    /// The end's certificate is for [`BANK`], but the client asks for this name.
    OtherName { asked: &'static str },
    /// The end shows a copy of the right certificate, but has a different key.
    Impostor,
    /// The end's certificate expired ten seconds ago.
    Expired,
    /// The end's certificate becomes valid in 50 seconds. (It has to be used before that, and a machine may be busy.)
    Early,
    /// The end's own certificate is valid, but its issuer's certificate has expired.
    ExpiredIssuer,
    /// The end's certificate names the right issuer, but that issuer has not signed it.
    Forged,
    /// The end has no certificate.
    Nameless,
    /// The end trusts no authority that vouches for the other end.
    Refuses,
    /// The end speaks TLS 1.2 and nothing later.
    OldVersion,
    /// The end does not speak TLS.
    PlainText,
    /// The end reads what it is sent, and sends nothing.
    Silent,
    /// The end sends one byte now and then, of a handshake that never completes.
    Dribbles,
    /// The end sends a hello that is longer than the buffer of rustls.
    Floods,
    /// The end sends its hello after `tenths` tenths of the handshake timeout, and nothing after that.
    Stalls { tenths: u64 },
    /// The end announces a length of `bytes` for its last message, but the message is shorter.
    Boasts { bytes: u32 },
    /// The end closes the channel after `bytes` bytes of its last message, counting the length prefix.
    StopsAfter { bytes: usize },
}

/// A position in what an end sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// The first or the second batch of bytes that the end hands to the wire.
    Handshake(u32),
    /// The message with this number, from 1.
    Message(u32),
    /// The goodbye that the end sends when it closes the channel.
    Goodbye,
}

/// The attacker's action on the bytes at a position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tamper {
    /// A bit is flipped, at this fraction of the bytes.
    Flip { per_mille: u32 },
    /// The highest bit of the first record's type is flipped. TLS has no such type.
    FlipType,
    /// The highest bit of the first record's length is flipped. TLS allows no such length.
    FlipLength,
    /// The bytes come twice.
    Repeat,
    /// The stream ends after this fraction of the bytes.
    Cut { per_mille: u32 },
    /// The bytes never arrive.
    Lose,
    /// The bytes are replaced by a goodbye in plain text.
    Forge,
    /// Junk follows in the same piece, more than rustls reads at once.
    Junk,
    /// The second half of the bytes is delayed by `for_ms`.
    Halt { for_ms: u64 },
}

impl fmt::Display for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Entry::Says { who, at_ms, count: 1, bytes } => {
                write!(out, "the {who} sends a message of {bytes} bytes at {at_ms} ms")
            }
            Entry::Says { who, at_ms, count, bytes } => {
                write!(out, "the {who} sends {count} messages of {bytes} bytes, one after another, from {at_ms} ms on")
            }
            Entry::SayTogether { who, at_ms, count: 1, bytes } => {
                write!(out, "a task of the {who} sends a message of {bytes} bytes at {at_ms} ms")
            }
            Entry::SayTogether { who, at_ms, count, bytes } => {
                write!(out, "{count} tasks of the {who} send a message of about {bytes} bytes each at {at_ms} ms")
            }
            Entry::Chatters { who, at_ms, count } => {
                write!(out, "the {who} sends {count} messages of 0 to 12 bytes, one after another, from {at_ms} ms on")
            }
            Entry::Gathers { who, at_ms, count, long } => {
                let bytes = if *long { "0 to 1,064,950" } else { "0 to 12" };
                write!(out, "the {who} sends {count} messages of {bytes} bytes at {at_ms} ms, in few TLS records")
            }
            Entry::Poses { who, what } => write!(out, "the {who} {what}"),
            Entry::Vouched { who } => {
                write!(out, "the {who}'s own certificate is from an authority that only the {} knows", who.other())
            }
            Entry::Lacks { who, what: Lack::Key } => write!(out, "the {who} is given a key that can't be read"),
            Entry::Lacks { who, what: Lack::Authorities } => write!(out, "the {who} is given no authority to trust"),
            Entry::TrustsTwo { who, vouches } => {
                let nth = if *vouches == 1 { "first" } else { "second" };
                write!(
                    out,
                    "the {who} trusts two authorities of the same name, and the {nth} of them vouches for the {}",
                    who.other()
                )
            }
            Entry::ShortChains => write!(out, "both ends trust their issuer directly, and show only one certificate"),
            Entry::LongCertificates => write!(out, "each certificate in the chains has almost 20,000 bytes"),
            Entry::Tampers { from, place, tamper } => {
                let what = match (place, from) {
                    (Place::Message(nth), from) => format!("message {nth} of the {from}"),
                    (Place::Goodbye, from) => format!("the {from}'s goodbye"),
                    (Place::Handshake(1), Side::Server) => "the server's half of the handshake".to_owned(),
                    (Place::Handshake(1), Side::Client) => "the client's hello".to_owned(),
                    (Place::Handshake(_), from) => format!("the {from}'s proof of identity"),
                };
                match tamper {
                    Tamper::Flip { .. } => write!(out, "a bit of {what} is flipped on the way"),
                    Tamper::FlipType => write!(out, "a flipped bit gives a record of {what} an unknown type"),
                    Tamper::FlipLength => write!(out, "a flipped bit makes a record of {what} too long for TLS"),
                    Tamper::Repeat => write!(out, "{what} is delivered twice"),
                    Tamper::Cut { per_mille: 0 } => write!(out, "the stream is truncated before {what}"),
                    Tamper::Cut { per_mille: 1000 } => write!(out, "the stream is truncated after {what}"),
                    Tamper::Cut { .. } => write!(out, "the stream is truncated in the middle of {what}"),
                    Tamper::Lose => write!(out, "{what} is taken off the wire"),
                    Tamper::Forge => write!(out, "{what} is replaced by a goodbye in plain text"),
                    Tamper::Junk => write!(out, "{what} is followed by junk"),
                    Tamper::Halt { for_ms } => write!(out, "the second half of {what} comes {for_ms} ms later"),
                }
            }
            Entry::Pieces { from, bytes, every_ms: 0 } => {
                write!(out, "what the {from} sends arrives in pieces of {bytes} bytes")
            }
            Entry::Pieces { from, bytes, every_ms } => {
                write!(out, "what the {from} sends arrives in pieces of {bytes} bytes, one every {every_ms} ms")
            }
            Entry::Held { from, from_ms, to_ms } => {
                write!(out, "what the {from} sends from {from_ms} ms to {to_ms} ms arrives in one piece, after that")
            }
            Entry::SealsApart { from, bytes } => {
                write!(out, "the {from} starts a new TLS record after {bytes} bytes of each length and message")
            }
            Entry::UpdatesKeys { who } => write!(out, "the {who} updates its keys after each message"),
            Entry::Bare { who } => {
                let also = if *who == Side::Server { "may ask for a second hello" } else { "sends no server name" };
                write!(out, "the {who} supports only secp256r1 and TLS_AES_128_GCM_SHA256, and {also}")
            }
            Entry::Slow { from } => {
                write!(out, "the network needs up to {MAX_ACCEPT_MS} ms to accept bytes from the {from}")
            }
            Entry::Impatient { who, every_ms, rests_ms: 0 } => {
                write!(out, "the {who} gives up a receive at once, then every {every_ms} ms, and calls it again")
            }
            Entry::Impatient { who, every_ms, rests_ms } => {
                write!(out, "the {who} gives up a receive at once, then after {every_ms} ms, pausing {rests_ms} ms")
            }
            Entry::Busy { who, after: 0, until_ms } => write!(out, "the {who} receives nothing before {until_ms} ms"),
            Entry::Busy { who, after, until_ms } => {
                write!(out, "after message {after}, the {who} waits until {until_ms} ms")
            }
            Entry::Hurries { who } => write!(out, "the {who} closes the channel as soon as its sends have returned"),
            Entry::Drops { who } => write!(out, "the {who} drops the channel as soon as it has failed"),
            Entry::Leaves { who } => write!(out, "the {who} drops the channel as soon as its sends have returned"),
            Entry::OpenLate { after_ms } => write!(out, "both ends are opened {after_ms} ms after they were created"),
            Entry::Replay { of } => write!(out, "what the {of} has sent is replayed to a new {}", of.other()),
            Entry::Another { who } => {
                write!(
                    out,
                    "the same program then creates a second {who}, with a certificate from another authority, and \
                     opens it a while later"
                )
            }
            Entry::Returns { who } => {
                write!(
                    out,
                    "the {who} then connects again: it remembers the session, and its certificate is now from an \
                     unknown authority"
                )
            }
        }
    }
}

impl fmt::Display for Pose {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Pose::Stranger => "has a certificate from an unknown authority",
            Pose::OtherName { asked } => {
                return write!(out, "has a good certificate for {BANK}, while the client asked for {asked}");
            }
            Pose::Impostor => "shows a copy of the right certificate, but has a different key",
            Pose::Expired => "has a certificate that expired ten seconds ago",
            Pose::Early => "has a certificate that is not valid for another 50 seconds of the system's clock",
            Pose::ExpiredIssuer => "has a certificate from an issuer whose own certificate has expired",
            Pose::Forged => "has a certificate with a forged signature",
            Pose::Nameless => "has no certificate",
            Pose::Refuses => "trusts no authority that vouches for the other end",
            Pose::OldVersion => "speaks TLS 1.2 and nothing later",
            Pose::PlainText => "speaks plain text",
            Pose::Silent => "says nothing",
            Pose::Dribbles => "sends one byte every 40 ms, of a handshake that never completes",
            Pose::Floods => "sends a hello of 64 KiB of zeros",
            Pose::Stalls { tenths } => {
                return write!(out, "says hello after {tenths} tenths of the handshake timeout, and then nothing");
            }
            Pose::Boasts { bytes } => return write!(out, "announces {bytes} bytes for its last message"),
            Pose::StopsAfter { bytes: 1 } => "closes the channel after the first byte of a message's length",
            Pose::StopsAfter { bytes: ..LENGTH_BYTES } => "closes the channel in the middle of a message's length",
            Pose::StopsAfter { bytes: LENGTH_BYTES } => "closes the channel between a length and its message",
            Pose::StopsAfter { .. } => "closes the channel in the middle of its last message",
        })
    }
}

/// How the wire of a schedule behaves.
#[derive(Clone, Debug)]
pub struct WireFaults {
    pub latency_ms: u64,
    pub tampers: Vec<(Side, Place, Tamper)>,
    /// For each sending side: the size of the pieces that arrive, and the milliseconds between them.
    pub pieces: [Option<(usize, u64)>; 2],
    /// For each sending side: from when to when its bytes are held back.
    pub held: [Option<(u64, u64)>; 2],
    pub slow: [bool; 2],
}

impl WireFaults {
    /// The behaviour that the schedule's entries describe.
    pub fn of(schedule: &Schedule<Setup, Entry>) -> Self {
        let mut faults = WireFaults::fault_free(schedule.setup.latency_ms);
        for entry in &schedule.entries {
            match *entry {
                Entry::Tampers { from, place, tamper } => faults.tampers.push((from, place, tamper)),
                Entry::Pieces { from, bytes, every_ms } => faults.pieces[from as usize] = Some((bytes, every_ms)),
                Entry::Held { from, from_ms, to_ms } => faults.held[from as usize] = Some((from_ms, to_ms)),
                Entry::Slow { from } => faults.slow[from as usize] = true,
                _ => {}
            }
        }
        faults
    }

    /// A wire on which nobody interferes.
    pub fn fault_free(latency_ms: u64) -> Self {
        WireFaults { latency_ms, tampers: Vec::new(), pieces: [None; 2], held: [None; 2], slow: [false; 2] }
    }
}

/// Events that the simulation counts. A check passes only if the events that it names occurred in some run.
pub mod evidence {
    pub const FLIPPED: &str = "a bit is flipped on the way";
    pub const REPEATED: &str = "bytes are delivered twice";
    pub const CUT: &str = "the stream is truncated";
    pub const OPENED: &str = "a session is opened with a legitimate peer";
    pub const DELIVERED: &str = "a message arrives";
    pub const GIVEN_UP: &str = "a receive is given up";
}

/// The longest time that a network needs to accept bytes, in milliseconds.
pub const MAX_ACCEPT_MS: u64 = 3;

/// tokio rounds every wait up to whole milliseconds.
pub const TIMER_RESOLUTION_MS: u64 = 1;

/// The size of a message's length prefix, in bytes.
pub const LENGTH_BYTES: usize = 4;

/// A text that is in every message that is long enough, and nowhere else in a session.
pub const SECRET: &str = "the vault opens at nine";

/// The message with this number.
pub fn text(side: Side, nth: u32, bytes: usize) -> Vec<u8> {
    // An honest end may send the same message twice in a row. So message 5 has the text of message 4; any pair would
    // do.
    let unit = format!("{side} {}: {SECRET}; ", if nth == 5 { 4 } else { nth });
    let mut text = unit.repeat(bytes.div_ceil(unit.len())).into_bytes();
    text.truncate(bytes);
    if nth % 4 >= 2 {
        // A message need not be text, and may end like padding or like a length.
        text.iter_mut().rev().zip([0, 0, 0, 0, b'\n', 0xff]).for_each(|(byte, other)| *byte = other);
    }
    text
}

/// When the first message may be sent: after the longest handshake. Unless the wire holds it back, a handshake crosses
/// the wire at most five times, with a latency of up to 15 ms.
pub const BEGIN_MS: u64 = 100;
