//! The wire between client and server, and the attacker in the middle.
//!
//! The attacker keeps a copy of everything, and may change it. It can't look into TLS, but record headers are readable,
//! so it can tell a hello from encrypted data. Its notes in the trace contain no lengths and no bytes of encrypted
//! data. Those are random, and two runs of a schedule must look alike.
//!
//! A side *hands in* bytes by calling `Wire::send`.
//!
//! The term *goodbye* is defined in `secure_channel/mod.rs`.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use harness::async_run::{AsyncRun, sleep};
use sim::{EventId, Lane, MessageId, Tone};
use tokio::sync::Notify;

use super::super::contract::Wire;
use super::schedule::{MAX_ACCEPT_MS, Place, Side, Tamper, WireFaults, evidence};
use super::tls;

/// Both directions of one connection.
pub struct Network {
    async_run: AsyncRun,
    faults: WireFaults,
    lanes: [Lane; 2],
    middle: Lane,
    directions: [Mutex<Direction>; 2],
    /// For each sending side: wakes its reader when there is a new piece in flight.
    readable: [Notify; 2],
}

/// The state of the stream from one side to the other.
#[derive(Default)]
struct Direction {
    /// A copy of everything that this side sent, as it was handed in.
    copy: Vec<Vec<u8>>,
    /// The times at which bytes were handed in.
    handed_ms: Vec<u64>,
    /// Until when a slow network is busy with the bytes that were handed in first.
    busy_until_ms: u64,
    /// The message or goodbye that the side's next bytes belong to.
    next: Option<Place>,
    /// How the bytes were tampered with on the way.
    tampered: Vec<Tamper>,
    /// The trace event for the first tampering that did more than delay the bytes.
    tamper_event: Option<EventId>,
    /// Whether the trace shows that the bytes are held back.
    is_hold_shown: bool,
    in_flight: VecDeque<Piece>,
    /// How many bytes have been put in flight so far.
    passed: usize,
    /// Every instant at which some of the bytes arrive.
    arrivals_ms: Vec<u64>,
    /// When the stream ended.
    ended_ms: Option<u64>,
}

impl Direction {
    fn put_in_flight(&mut self, piece: Piece) {
        if self.arrivals_ms.last() != Some(&piece.at_ms) {
            self.arrivals_ms.push(piece.at_ms);
        }
        self.in_flight.push_back(piece);
    }
}

/// Bytes that arrive together. An empty piece is the end of the stream.
struct Piece {
    at_ms: u64,
    bytes: Vec<u8>,
    /// The send in the trace that this piece completes.
    last_of: Option<MessageId>,
}

/// The extra delay of bytes that the attacker does not hold back.
const NO_DELAY_MS: u64 = 0;

/// Pieces grow with the stream: a piece is at least 1/500 as long as all bytes before it. So even a megabyte that comes
/// byte by byte is only a few thousand pieces, however it was handed in. Code that reads them all at once is then not
/// mistaken for an endless loop.
const PIECE_GROWTH_DIVISOR: usize = 500;

/// How long a slow network needs to accept bytes while it is busy with earlier bytes. The new bytes overtake the
/// earlier ones. The contract of `Wire::send` allows that, and any time below [`MAX_ACCEPT_MS`] has this effect.
const OVERTAKES_MS: u64 = 1;

/// Every network takes a millisecond after this many calls. So code that sends a long message in tiny pieces is not
/// mistaken for an endless loop.
const HANDED_AT_ONCE: usize = 1_000;

impl Network {
    /// A connection that nobody has used yet.
    pub fn new(async_run: AsyncRun, faults: WireFaults) -> Arc<Self> {
        let lanes = [async_run.lane(Side::Client.name()), async_run.lane(Side::Server.name())];
        let middle = async_run.lane("network");
        Arc::new(Network {
            async_run,
            faults,
            lanes,
            middle,
            directions: Default::default(),
            readable: Default::default(),
        })
    }

    /// That side's end of the wire.
    pub fn end(self: &Arc<Self>, side: Side) -> Arc<dyn Wire> {
        Arc::new(End { network: self.clone(), side })
    }

    /// That side is about to send a message, or its goodbye.
    pub fn about_to_send(&self, side: Side, next: Place) {
        self.direction(side).next = Some(next);
    }

    /// Everything that side has handed in, piece by piece.
    pub fn copy(&self, side: Side) -> Vec<Vec<u8>> {
        self.direction(side).copy.clone()
    }

    /// How the bytes that this side sent were tampered with.
    pub fn tampered(&self, side: Side) -> Vec<Tamper> {
        self.direction(side).tampered.clone()
    }

    /// The trace event for the first tampering that did more than delay that side's bytes.
    pub fn tamper_event(&self, side: Side) -> Option<EventId> {
        self.direction(side).tamper_event
    }

    /// Whether a slow network is busy with what that side has handed in.
    pub fn is_busy(&self, side: Side) -> bool {
        self.direction(side).busy_until_ms > self.async_run.now_ms()
    }

    /// The times at which that side handed in bytes.
    pub fn handed_ms(&self, side: Side) -> Vec<u64> {
        self.direction(side).handed_ms.clone()
    }

    /// When that side last handed something in.
    pub fn last_handed_ms(&self, side: Side) -> u64 {
        self.direction(side).handed_ms.last().copied().unwrap_or(0)
    }

    /// When that side's direction of the stream ended.
    pub fn ended_ms(&self, side: Side) -> Option<u64> {
        self.direction(side).ended_ms
    }

    /// Every instant at which bytes from that side, or the end of its stream, arrived.
    pub fn arrivals_ms(&self, side: Side) -> Vec<u64> {
        self.direction(side).arrivals_ms.clone()
    }

    fn direction(&self, side: Side) -> MutexGuard<'_, Direction> {
        self.directions[side as usize].lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records a call of `send` by this side, and returns the attack that is scheduled for its bytes.
    fn tamper(&self, side: Side) -> Option<Tamper> {
        let mut direction = self.direction(side);
        direction.handed_ms.push(self.async_run.now_ms());
        let handed = u32::try_from(direction.handed_ms.len()).unwrap_or(u32::MAX);
        let places = [Some(Place::Handshake(handed)), direction.next.take()];
        let fits = |(whose, place, _): &&(Side, Place, Tamper)| *whose == side && places.contains(&Some(*place));
        self.faults.tampers.iter().find(fits).map(|(_, _, tamper)| *tamper)
    }

    /// How long the network needs to accept the bytes that this side has just handed in. A slow network that was idle
    /// is marked as busy for that time.
    fn takes_ms(&self, side: Side) -> u64 {
        let mut direction = self.direction(side);
        let now_ms = self.async_run.now_ms();
        if !self.faults.slow[side as usize] {
            return u64::from(direction.handed_ms.len().is_multiple_of(HANDED_AT_ONCE));
        }
        if direction.busy_until_ms > now_ms {
            return OVERTAKES_MS;
        }
        direction.busy_until_ms = now_ms + MAX_ACCEPT_MS;
        MAX_ACCEPT_MS
    }

    /// Puts bytes in flight, after the attacker has tampered with them.
    fn pass_on(&self, side: Side, bytes: Vec<u8>, tamper: Option<Tamper>) {
        let label = describe_records(&bytes, self.direction(side).copy.is_empty());
        self.direction(side).copy.push(bytes.clone());
        let message = self.async_run.send(self.lanes[side as usize], self.lanes[side.other() as usize], label.clone());
        if self.direction(side).ended_ms.is_some() {
            self.async_run.lost(self.lanes[side as usize], message, "the stream has ended");
            return;
        }
        match tamper {
            None => self.enqueue(side, bytes, Some(message), NO_DELAY_MS),
            Some(tamper) => self.attack(side, bytes, tamper, message, &label),
        }
    }

    /// Tampers with the bytes, and puts the result in flight. `message` and `label` identify them in the trace.
    fn attack(&self, side: Side, mut bytes: Vec<u8>, tamper: Tamper, message: MessageId, label: &str) {
        let note = |text: &str| {
            let event = self.async_run.note(self.middle, Tone::Fault, text);
            self.direction(side).tamper_event.get_or_insert(event);
        };
        let flip = |mut bytes: Vec<u8>, index: usize, bit: u8| {
            bytes[index] ^= bit;
            note(&format!("flips a bit of: {label}"));
            self.async_run.count(evidence::FLIPPED);
            self.enqueue(side, bytes, Some(message), NO_DELAY_MS);
        };
        match tamper {
            Tamper::Flip { per_mille } => {
                let index = place(&bytes, per_mille);
                // Any bit would do.
                flip(bytes, index, 0x10);
            }
            Tamper::FlipType => flip(bytes, tls::TYPE_OFFSET, 0x80),
            Tamper::FlipLength => flip(bytes, tls::LENGTH_OFFSET, 0x80),
            Tamper::Repeat => {
                note(&format!("sends it twice: {label}"));
                self.async_run.count(evidence::REPEATED);
                bytes.extend_from_within(..);
                self.enqueue(side, bytes, Some(message), NO_DELAY_MS);
            }
            Tamper::Forge => {
                note(&format!("sends a goodbye in plain text instead of: {label}"));
                self.enqueue(side, tls::PLAIN_CLOSE_NOTIFY.to_vec(), Some(message), NO_DELAY_MS);
            }
            Tamper::Junk => {
                note(&format!("adds junk after: {label}"));
                // The junk has to be more than rustls reads at once. This is more than a whole TLS record.
                self.enqueue(side, [bytes, vec![0; 20_000]].concat(), Some(message), NO_DELAY_MS);
            }
            Tamper::Lose => {
                let event = self.async_run.lost(self.middle, message, "the attacker removes it");
                self.direction(side).tamper_event.get_or_insert(event);
            }
            Tamper::Cut { per_mille } => {
                bytes.truncate(bytes.len() * per_mille as usize / 1000);
                let how = match per_mille {
                    0 => "before",
                    1000 => "after",
                    _ => "in the middle of",
                };
                note(&format!("truncates the stream {how}: {label}"));
                self.async_run.count(evidence::CUT);
                self.enqueue(side, bytes, Some(message), NO_DELAY_MS);
                self.end_stream(side);
            }
            Tamper::Halt { for_ms } => {
                let rest = bytes.split_off(bytes.len() / 2);
                self.async_run.note(
                    self.middle,
                    Tone::Fault,
                    format!("holds back half of it for {for_ms} ms: {label}"),
                );
                self.enqueue(side, bytes, None, NO_DELAY_MS);
                self.enqueue(side, rest, Some(message), for_ms);
            }
        }
        self.direction(side).tampered.push(tamper);
    }

    /// Puts bytes in flight with an extra delay. They may be the last bytes of a message.
    fn enqueue(&self, side: Side, bytes: Vec<u8>, message: Option<MessageId>, late_ms: u64) {
        let now_ms = self.async_run.now_ms();
        let held = self.faults.held[side as usize].filter(|(from_ms, to_ms)| (*from_ms..*to_ms).contains(&now_ms));
        let mut at_ms = (now_ms + late_ms + self.faults.latency_ms).max(held.map_or(0, |(_, to_ms)| to_ms));
        let (size, every_ms) = self.faults.pieces[side as usize].unwrap_or((bytes.len(), 0));
        let mut direction = self.direction(side);
        if let Some((_, to_ms)) = held.filter(|_| !std::mem::replace(&mut direction.is_hold_shown, true)) {
            self.async_run.note(self.middle, Tone::Fault, format!("holds the {side}'s bytes back until {to_ms} ms"));
        }
        at_ms = direction.in_flight.back().map_or(at_ms, |last| last.at_ms.max(at_ms));
        let mut rest = &bytes[..];
        while !rest.is_empty() {
            let size = size.max(direction.passed / PIECE_GROWTH_DIVISOR).clamp(1, rest.len());
            let (piece, more) = rest.split_at(size);
            let last_of = message.filter(|_| more.is_empty());
            direction.put_in_flight(Piece { at_ms, bytes: piece.to_vec(), last_of });
            direction.passed += size;
            at_ms += every_ms;
            rest = more;
        }
        drop(direction);
        self.readable[side as usize].notify_one();
    }

    fn end_stream(&self, side: Side) {
        let mut direction = self.direction(side);
        if direction.ended_ms.is_some() {
            return;
        }
        let now_ms = self.async_run.now_ms();
        direction.ended_ms = Some(now_ms);
        let mut at_ms = now_ms + self.faults.latency_ms;
        at_ms = direction.in_flight.back().map_or(at_ms, |last| last.at_ms.max(at_ms));
        direction.put_in_flight(Piece { at_ms, bytes: Vec::new(), last_of: None });
        drop(direction);
        self.readable[side as usize].notify_one();
    }

    /// Takes the next bytes from that side that have arrived off the wire, or says when to look again.
    fn arrived(&self, side: Side) -> Arrived {
        let now_ms = self.async_run.now_ms();
        let mut direction = self.direction(side);
        match direction.in_flight.front() {
            None => Arrived::Nothing,
            Some(piece) if piece.at_ms > now_ms => Arrived::Later(piece.at_ms),
            // The end of the stream stays in the queue for later calls.
            Some(piece) if piece.bytes.is_empty() => Arrived::End,
            Some(_) => {
                // Bytes that were held back are delivered in one piece. Otherwise each read gets a single piece.
                let joins = self.faults.held[side as usize].is_some();
                let mut bytes = Vec::new();
                let mut whole = Vec::new();
                let here = |piece: &&Piece| piece.at_ms <= now_ms && !piece.bytes.is_empty();
                while direction.in_flight.front().filter(here).is_some_and(|_| joins || bytes.is_empty()) {
                    let piece = direction.in_flight.pop_front().expect("it was looked at just now");
                    bytes.extend(piece.bytes);
                    whole.extend(piece.last_of);
                }
                drop(direction);
                for message in whole {
                    self.async_run.receive(self.lanes[side.other() as usize], message);
                }
                Arrived::Bytes(bytes)
            }
        }
    }
}

enum Arrived {
    Nothing,
    Later(u64),
    End,
    Bytes(Vec<u8>),
}

/// One side's end.
struct End {
    network: Arc<Network>,
    side: Side,
}

#[async_trait]
impl Wire for End {
    async fn send(&self, bytes: Vec<u8>) {
        let network = &self.network;
        network.async_run.enter().await;
        if bytes.is_empty() {
            return;
        }
        let tamper = network.tamper(self.side);
        let takes_ms = network.takes_ms(self.side);
        if takes_ms > 0 {
            sleep(Duration::from_millis(takes_ms)).await;
        }
        network.pass_on(self.side, bytes, tamper);
    }

    async fn recv(&self) -> Option<Vec<u8>> {
        let network = &self.network;
        let peer = self.side.other();
        network.async_run.enter_read().await;
        loop {
            match network.arrived(peer) {
                Arrived::Bytes(bytes) => return Some(bytes),
                Arrived::End => return None,
                Arrived::Later(at_ms) => network.async_run.until_ms(at_ms).await,
                Arrived::Nothing => {
                    let _wait = network.async_run.waiting(format!("bytes from the {}", peer.name()));
                    network.readable[peer as usize].notified().await;
                }
            }
        }
    }

    async fn finish(&self) {
        self.network.async_run.enter().await;
        self.network.end_stream(self.side);
    }
}

/// An offset in bytes that were handed in together, past the header of their first record. In a hello the offset lies
/// in the random part, whose position is fixed. The later parts of a hello change their order from run to run.
fn place(bytes: &[u8], per_mille: u32) -> usize {
    /// The 32 random bytes of a hello begin at offset 11 of its record. Any offset among them would do.
    const IN_RANDOM: usize = 20;
    let is_hello = bytes.first() == Some(&tls::HANDSHAKE);
    let wanted = match (is_hello, per_mille) {
        (true, ..1000) => IN_RANDOM,
        _ => tls::HEADER_BYTES + bytes.len().saturating_sub(tls::HEADER_BYTES) * per_mille as usize / 1000,
    };
    wanted.min(bytes.len() - 1)
}

/// A label for the trace, made from the headers of TLS records: type, version, length. Only the first record of a
/// stream is inspected further. A later record may start in the middle of a hello, whose parts change their order from
/// run to run.
fn describe_records(bytes: &[u8], is_first: bool) -> String {
    let mut kinds: Vec<&str> = Vec::new();
    let mut rest = bytes;
    // Every version of TLS has 3 as its first byte.
    while let [kind, 3, _, high, low, after @ ..] = rest {
        let length = usize::from(u16::from_be_bytes([*high, *low])).min(after.len());
        let begins = is_first && rest.len() == bytes.len();
        let name = match (*kind, after.first().copied()) {
            (tls::CHANGE_CIPHER_SPEC, _) => "",
            (tls::ALERT, _) => "alert",
            (tls::HANDSHAKE, Some(tls::CLIENT_HELLO)) if begins => "client hello",
            (tls::HANDSHAKE, Some(tls::SERVER_HELLO)) if begins => "server hello",
            (tls::HANDSHAKE, _) => "handshake",
            (tls::APPLICATION_DATA, _) => "encrypted",
            _ => break,
        };
        if !name.is_empty() && kinds.last() != Some(&name) {
            kinds.push(name);
        }
        rest = &after[length..];
    }
    if !rest.is_empty() && kinds.last() != Some(&"encrypted") {
        kinds.push("no TLS");
    }
    kinds.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_are_told_by_their_headers() {
        let hello = [22, 3, 1, 0, 5, 1, 0, 0, 1, 9];
        let server = [22, 3, 3, 0, 4, 2, 0, 0, 0, 20, 3, 3, 0, 1, 1, 23, 3, 3, 0, 1, 9, 23, 3, 3, 0, 1, 9];
        assert_eq!(describe_records(&hello, true), "client hello");
        assert_eq!(describe_records(&server, true), "server hello, encrypted");
        assert_eq!(describe_records(b"GET / HTTP/1.1", true), "no TLS");
        assert_eq!(describe_records(&[21, 3, 3, 0, 2, 2, 40], false), "alert");
    }

    #[test]
    fn a_hello_in_several_records_looks_the_same_whatever_they_begin_with() {
        let with = |second| [22, 3, 1, 0, 5, 1, 0, 0, 6, 9, 22, 3, 1, 0, 5, second, 0, 0, 0, 0];
        assert_eq!(describe_records(&with(1), true), "client hello, handshake");
        assert_eq!(describe_records(&with(7), true), "client hello, handshake");
        assert_eq!(describe_records(&with(1)[10..], false), "handshake");
    }

    #[test]
    fn a_bit_of_a_hello_is_flipped_in_its_random_part() {
        let mut hello = vec![0; 200];
        hello[0] = 22;
        assert_eq!(place(&hello, 0), 20);
        assert_eq!(place(&hello, 1000), 199, "the end of a server's flight is encrypted");
        assert_eq!(place(&[23; 105], 500), 55);
        assert_eq!(place(&[1, 2], 500), 1);
    }
}
