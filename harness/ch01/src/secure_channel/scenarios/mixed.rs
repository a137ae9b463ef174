//! Random TLS sessions between honest ends that combine features, to find mistakes that no single feature shows.
//!
//! `who` is the end under test. `Entry::Says` sends messages. With `Setup::at_once` an end receives while it sends, and
//! with `Setup::in_a_hurry` it closes right after its last send.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

use sim::Pick;

use super::*;

/// The feature that a session tests. A session may also contain each earlier feature, but no later one.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub enum Feature {
    /// Message lengths at buffer boundaries.
    Sizes,
    /// Several tasks send at the same time.
    ConcurrentSends,
    /// Receives are cancelled and retried.
    CancelledReceives,
    /// One end keeps sending after the other has closed its direction.
    Close,
    /// Messages at and beyond a low length limit.
    Limit,
}

/// Lengths at which a byte of the length prefix, a TLS record or a buffer of rustls is just full. The pairs are (weight
/// in the random choice, length). With the prefix of four bytes, 16,380 fills one record, 32,764 two, and 65,532 the
/// buffer.
pub(super) const EDGES: [(u32, usize); 11] = [
    (2, 0),
    (1, 1),
    (1, 4),
    (1, 255),
    (1, 256),
    (1, 16_380),
    (1, 16_381),
    (1, 16_384),
    (1, 32_764),
    (1, 65_532),
    (1, 65_536),
];

/// The longest of those lengths that is used on a slow network.
const MAX_SLOW_BYTES: usize = 256;

/// A pause that is long enough for the other end to close the channel meanwhile.
pub(super) const PAUSE_MS: u64 = 200;

/// How the bytes that `from` sends at `at_ms` are split and joined, and when the other end asks for them.
pub(super) fn delivery(draw: &mut Draw, from: Side, at_ms: u64) -> Vec<Entry> {
    let from_ms = if at_ms == BEGIN_MS { hold_from_ms(from) } else { at_ms };
    let mut entries = vec![
        Entry::Held { from, from_ms, to_ms: at_ms + 20 },
        Entry::Pieces { from, bytes: draw.random.pick(&[100, 4_096, 16_384]), every_ms: 0 },
        Entry::Busy { who: from.other(), after: 0, until_ms: at_ms + 30 },
    ];
    entries.retain(|_| draw.random.random_bool(0.35));
    entries
}

/// Behaviour of the peer `who` that TLS allows but few peers show: key updates, and only the mandatory algorithms.
pub(super) fn rare_tls(draw: &Draw, who: Side) -> Vec<Entry> {
    // The sides alternate with each run, and these periods give both of them each behaviour. Only replay tokens depend
    // on the exact pattern.
    let updates_keys = draw.index % 4 < 2;
    let is_bare = draw.index.is_multiple_of(3) || who == Side::Client && draw.index % 4 == 1;
    let mut entries = Vec::from_iter(updates_keys.then_some(Entry::UpdatesKeys { who }));
    entries.extend(is_bare.then_some(Entry::Bare { who }));
    entries
}

/// The choices that depend on the number of the run. `released_runs.txt` gives `Sizes` the runs 12 and 13, `Close` 6 to
/// 9, `Limit` 3 to 7, and the other features 6 and 7. The conditions spread the variants over these few runs.
struct Case {
    who: Side,
    /// Whether the peer's first message stalls. It does so inside its length prefix, unless `stalls_after_prefix`.
    stalls: bool,
    stalls_after_prefix: bool,
    has_zero_limit: bool,
    has_many_refusals: bool,
    has_long_certificates: bool,
    has_short_chains: bool,
}

impl Case {
    fn of(draw: &Draw) -> Self {
        Case {
            who: draw.case(&Side::ALL),
            stalls: draw.index.is_multiple_of(3),
            // The second run of `Close` that stalls; run 6 stalls inside the prefix.
            stalls_after_prefix: draw.index == 9,
            has_zero_limit: draw.index % 4 == 3,
            // The second run of `Limit` with a limit of zero.
            has_many_refusals: draw.index == 7,
            has_long_certificates: matches!(draw.index % 8, 4 | 5),
            has_short_chains: draw.index % 8 >= 4,
        }
    }
}

/// The features that one session contains.
struct Features {
    concurrent_sends: bool,
    cancelled_receives: bool,
    half_close: bool,
    low_limit: bool,
}

impl Features {
    /// The tested feature, and each earlier one half of the time.
    fn up_to(draw: &mut Draw, tested: Feature) -> Self {
        let mut has = |feature: Feature| feature == tested || feature < tested && draw.random.random_bool(0.5);
        Features {
            concurrent_sends: has(Feature::ConcurrentSends),
            cancelled_receives: has(Feature::CancelledReceives),
            half_close: has(Feature::Close),
            low_limit: has(Feature::Limit),
        }
    }
}

/// Both ends send messages of boundary lengths, with this feature and some earlier ones. Finds mistakes in their
/// interplay, such as a partial length prefix that is forgotten when the channel is closed.
pub fn any_talk(draw: &mut Draw, feature: Feature) -> Schedule {
    let case = Case::of(draw);
    let who = case.who;
    let features = Features::up_to(draw, feature);
    let mut setup = setup(draw, Cast::Only(who));
    if case.stalls {
        setup.closer = who;
    }
    setup.at_once = feature > Feature::Sizes && draw.random.random_bool(0.7);
    setup.in_a_hurry = features.half_close && draw.random.random_bool(0.5);
    let is_slow = feature > Feature::Sizes && draw.random.random_bool(0.4);
    let lengths = Vec::from_iter(EDGES.into_iter().filter(|(_, bytes)| !is_slow || *bytes <= MAX_SLOW_BYTES));
    if features.low_limit {
        let nonzero = Vec::from_iter(lengths.iter().map(|(_, bytes)| *bytes).filter(|bytes| *bytes > 0));
        setup.limits.max_message_bytes = draw.random.pick(if case.has_zero_limit { &[0] } else { &nonzero[..] });
    }

    let mut entries = Vec::from_iter(is_slow.then_some(Entry::Slow { from: who }));
    for from in Side::ALL {
        entries.extend(messages(draw, from, &setup, &features, &lengths));
    }
    entries.extend(receiving_conditions(draw, &case, &features));
    entries.extend(rare_tls(draw, who.other()));
    entries.extend(case.has_long_certificates.then_some(Entry::LongCertificates));
    if feature == Feature::Sizes {
        // The longest handshake, in the most pieces. A wire that holds bytes back would join the pieces again.
        entries.retain(|entry| !matches!(entry, Entry::Held { .. } | Entry::Pieces { .. }));
        let bytes = if who == Side::Client { 1_400 } else { 1 };
        entries.push(Entry::Pieces { from: who.other(), bytes, every_ms: 0 });
    } else if case.has_short_chains {
        entries.push(Entry::ShortChains);
    }
    if features.low_limit && case.has_many_refusals {
        // The limit is zero in this run, and each refusal may leak a resource.
        entries.push(Entry::Says { who, at_ms: BEGIN_MS, count: 300, bytes: 1 });
    }
    let mut schedule = explore::Schedule { setup, entries };
    if case.stalls {
        let prefix_bytes = if case.stalls_after_prefix { LENGTH_BYTES } else { draw.random.random_range(1..=3) };
        halt_in_a_length(&mut schedule, who, prefix_bytes);
    }
    schedule
}

/// The messages that `from` sends: two batches at the start, and one later. `lengths` are weighted.
fn messages(draw: &mut Draw, from: Side, setup: &Setup, features: &Features, lengths: &[(u32, usize)]) -> Vec<Entry> {
    let max_bytes = setup.limits.max_message_bytes;
    // A receive that is cancelled every few milliseconds would be called millions of times in a day.
    let pause_ms = if features.cancelled_receives { PAUSE_MS } else { draw.random.pick(&[PAUSE_MS, SILENCE_MS]) };
    let later_ms = BEGIN_MS + if features.half_close && from != setup.closer { pause_ms } else { 10 };
    let mut entries = Vec::new();
    for at_ms in [BEGIN_MS, BEGIN_MS, later_ms] {
        if features.low_limit && setup.is_tested(from) {
            let excess_bytes = draw.random.pick(&[1, LENGTH_BYTES, 65_536]);
            entries.push(Entry::Says { who: from, at_ms, count: 2, bytes: max_bytes + excess_bytes });
        }
        let bytes = draw.random.weighted(lengths).min(max_bytes);
        let count = if bytes <= LENGTH_BYTES { 2 } else { 1 };
        entries.push(Entry::Says { who: from, at_ms, count, bytes });
    }
    if features.concurrent_sends && setup.is_tested(from) {
        let at_ms = draw.random.pick(&[BEGIN_MS, later_ms]);
        for bytes in [0, draw.random.weighted(lengths)] {
            entries.push(Entry::SayTogether { who: from, at_ms, count: 2, bytes });
        }
    }
    entries
}

/// How the peer's bytes reach the end under test, and whether that end cancels its receives.
fn receiving_conditions(draw: &mut Draw, case: &Case, features: &Features) -> Vec<Entry> {
    let who = case.who;
    let mut entries = delivery(draw, who.other(), BEGIN_MS);
    if features.low_limit && !case.stalls && who == Side::Server {
        // The limit is for each message, even if several messages arrive with the end of the handshake.
        entries.retain(|entry| !matches!(entry, Entry::Held { .. }));
        entries.push(Entry::Held { from: Side::Client, from_ms: AFTER_HELLO_MS, to_ms: BEGIN_MS + 20 });
    }
    if draw.random.random_bool(0.5) {
        entries.push(Entry::SealsApart { from: who.other(), bytes: draw.random.random_range(1..=5) });
    }
    if features.cancelled_receives {
        entries.push(Entry::Impatient {
            who,
            every_ms: draw.random.pick(&[2, 7]),
            rests_ms: draw.random.pick(&[0, 10]),
        });
    }
    entries
}

/// The first message for `who` stops after that many bytes of its length. Meanwhile `who` sends, perhaps gives up a
/// receive or has a message refused, and closes the channel.
fn halt_in_a_length(schedule: &mut Schedule, who: Side, bytes: usize) {
    let from = who.other();
    let max_bytes = schedule.setup.limits.max_message_bytes;
    let is_impatient = schedule.entries.iter().any(|entry| matches!(entry, Entry::Impatient { .. }));
    // The longest halt that the contract allows, unless receives are retried every few milliseconds throughout it.
    let tamper = Tamper::Halt { for_ms: if is_impatient { PAUSE_MS } else { SILENCE_MS / 10 } };
    // The message is so short that the first half of its encrypted bytes contains its first record.
    let length = max_bytes.min(8);
    schedule.entries.retain(|entry| !matches!(entry, Entry::SealsApart { .. }));
    schedule.entries.insert(0, Entry::Says { who: from, at_ms: BEGIN_MS, count: 1, bytes: length });
    schedule.entries.extend([
        // At most half of the prefix and the message, so that the first record is not longer than the second.
        Entry::SealsApart { from, bytes: bytes.min(2 + length / 2) },
        Entry::Tampers { from, place: Place::Message(1), tamper },
    ]);
    schedule.entries.extend((max_bytes < MAX_MESSAGE_BYTES).then(|| Entry::Says {
        who,
        at_ms: BEGIN_MS + 40,
        count: 1,
        bytes: max_bytes + 1,
    }));
    schedule.entries.push(Entry::Says { who, at_ms: BEGIN_MS + 40, count: 1, bytes: length });
    schedule.setup.at_once = true;
}
