//! Rules about the capacity of the cache, and about which answer is evicted.
//!
//! The rules can't look into the cache. A hit proves that an answer was cached ever since it arrived, and a miss of a
//! valid answer proves that it was evicted. The contract allows LRU, LFU and their mixtures, so an eviction is wrong
//! only if the cache can't have been full of *rivals*: keys that were read more recently, or at least as often.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;

use super::super::contract::{Key, Value};
use super::super::world::history::{History, READER, ReadRecord, TOLERANCE_MS};
use super::caching::{cached_answer, is_served_from_cache};
use super::titles;
use crate::story;

// Evidence: events that the rules count, so that a check passes only if its runs have tested something.
pub const OVERFULL: &str = "more keys are read at once than the cache may hold";

pub const STAYED: &str = "a key that is read often is served from the cache while others are evicted";

/// How many of the reads that show a full cache are kept in a failure report, besides the last.
const MAX_HITS_SHOWN: usize = 4;

/// The arrival of an answer that the reader may cache. Only such an arrival can force an eviction.
struct Arrival {
    at_ms: u64,
    key: Key,
}

/// The time from the arrival of an answer to a hit, during which the key was certainly cached.
struct CachedInterval {
    key: Key,
    arrived_ms: u64,
    hit_ms: u64,
}

/// One interval for each hit of a run.
struct CachedIntervals(Vec<CachedInterval>);

impl CachedIntervals {
    fn new(history: &History, arrivals: &[Arrival]) -> Self {
        let interval = |hit: &ReadRecord| {
            let earlier = arrivals.iter().filter(|arrival| arrival.key == hit.key && arrival.at_ms <= hit.ended_ms);
            let arrived_ms = earlier.map(|arrival| arrival.at_ms).max().unwrap_or(0);
            CachedInterval { key: hit.key, arrived_ms, hit_ms: hit.began_ms }
        };
        CachedIntervals(history.reads.iter().filter(|read| read.is_hit()).map(interval).collect())
    }

    /// The keys that were certainly cached when that millisecond began.
    fn cached_keys(&self, at_ms: u64) -> BTreeSet<Key> {
        self.0.iter().filter(|it| it.arrived_ms < at_ms && at_ms <= it.hit_ms).map(|it| it.key).collect()
    }
}

/// When answers came back, and for which keys. A successful write counts as an answer, because its value may be cached.
fn arrivals(history: &History) -> Vec<Arrival> {
    let keys = history.reads.iter().map(|read| read.key).chain(history.writes.iter().map(|write| write.key));
    let arrivals = |key| history.cacheable_values(key).into_iter().map(move |(at_ms, _)| Arrival { at_ms, key });
    BTreeSet::from_iter(keys).into_iter().flat_map(arrivals).collect()
}

/// No more answers than the capacity are kept at the same time.
pub fn within_capacity(history: &History, evidence: &mut Evidence) -> Verdict {
    let capacity = history.policy.capacity;
    let arrivals = arrivals(history);
    let intervals = CachedIntervals::new(history, &arrivals);
    for burst in history.reads.chunk_by(|one, other| one.began_ms == other.began_ms) {
        let now_ms = burst[0].began_ms;
        let again = burst.iter().filter(|read| arrivals.iter().any(|it| it.key == read.key && it.at_ms < now_ms));
        if BTreeSet::from_iter(again.map(|read| read.key)).len() > capacity {
            evidence.count(OVERFULL);
        }
        let cached_keys: BTreeSet<u32> = intervals.cached_keys(now_ms).iter().map(|key| key.0).collect();
        if cached_keys.len() > capacity {
            return Err(overfull(history, &cached_keys, now_ms));
        }
    }
    Ok(())
}

/// The violation of a cache that held these keys at `at_ms`. Only their next hits show that, so the report has them.
fn overfull(history: &History, cached_keys: &BTreeSet<u32>, at_ms: u64) -> Violation {
    let next_hit = |key: &u32| history.reads.iter().find(|it| it.key.0 == *key && it.began_ms >= at_ms && it.is_hit());
    let mut hits = Vec::from_iter(cached_keys.iter().filter_map(next_hit));
    hits.sort_by_key(|hit| hit.event);
    let last = hits.pop().expect("a key is known to be cached only by a hit");
    let violation = Violation::of(
        titles::CAPACITY,
        format!("at {at_ms} ms, the cache held answers for {} keys", cached_keys.len()),
        format!("at most {}, which is the cache's capacity", history.policy.capacity),
        format!("keys {cached_keys:?} were all served from the cache then or later, without a new fetch"),
    )
    .with_remark_at_ms(last.ended_ms, READER, format!("{} answers were cached at {at_ms} ms", cached_keys.len()))
    .because(last.event);
    hits.iter().rev().take(MAX_HITS_SHOWN).fold(violation, |violation, hit| violation.because(hit.event))
}

/// A read misses a valid answer only if, at some arrival since then, the cache may have been full of its [`rivals`].
pub fn useful_answers_stay(history: &History, evidence: &mut Evidence) -> Verdict {
    if history.has_hanging_read() {
        return Ok(());
    }
    let capacity = history.policy.capacity;
    let keys: BTreeSet<Key> = history.reads.iter().map(|read| read.key).collect();
    let arrivals = arrivals(history);
    let intervals = CachedIntervals::new(history, &arrivals);
    let mut has_evidence = false;
    for read in &history.reads {
        let Some(cached) = cached_answer(history, read) else { continue };
        let verdict = is_served_from_cache(titles::FREE_HITS, history, read, &cached);
        let since_ms = cached.since_ms;
        // Computing the rivals for each of hundreds of reads is expensive.
        if verdict.is_ok() && has_evidence {
            continue;
        }
        let arrivals_ms = arrivals.iter().map(|it| it.at_ms).filter(|ms| (since_ms..=read.began_ms).contains(ms));
        let rivals_at = |at_ms| (at_ms, rivals(history, &arrivals, read.key, since_ms, at_ms));
        let rivals_by_time = Vec::from_iter(BTreeSet::from_iter(arrivals_ms).into_iter().map(rivals_at));
        let valid_rivals = rivals_by_time
            .iter()
            .map(|(ms, keys)| keys.iter().filter(|key| has_valid_answer(history, &arrivals, **key, *ms)).count());
        let valid_rivals = valid_rivals.max().unwrap_or(0);
        // The run tests eviction only if a key that had to stay was hit while other keys competed for room.
        if keys.len() > capacity && (1..capacity).contains(&valid_rivals) && read.is_hit() {
            evidence.count(STAYED);
            has_evidence = true;
        }
        if let Err(violation) = verdict
            && !rivals_by_time
                .iter()
                .any(|(at_ms, rivals)| may_be_full_of(history, &arrivals, &intervals, rivals, *at_ms))
        {
            return Err(describe_eviction(history, &arrivals, read, cached.arrived_ms, violation));
        }
    }
    Ok(())
}

/// The keys in whose favour `key` may have been evicted when an answer arrived at `at_ms`. Each has had an answer,
/// and was read more recently or at least as often.
///
/// The key may be evicted only if the cache is full of such keys. Otherwise there was room, or the cache kept a key
/// that was read both less often and less recently. "As often" is counted in favour of the reader under test: for this
/// key, only reads since its answer arrived count; for the other keys, all reads and writes count. But a failed
/// write is no reason to keep an answer that can't be served.
fn rivals(history: &History, arrivals: &[Arrival], key: Key, since_ms: u64, at_ms: u64) -> BTreeSet<Key> {
    let own_reads = || history.reads.iter().filter(|read| read.key == key && read.began_ms < at_ms);
    let last_ms = own_reads().map(|read| read.began_ms).max().unwrap_or(since_ms);
    // All reads that waited for the answer count as one. A read in the millisecond of its arrival may have waited, too.
    let own_count = 1 + own_reads().filter(|read| read.began_ms > since_ms).count();
    let mut use_counts: BTreeMap<Key, usize> = BTreeMap::new();
    let mut rivals = BTreeSet::new();
    let reads = history.reads.iter().map(|read| (read.key, read.began_ms, read.ended_ms));
    let writes = history
        .writes
        .iter()
        .filter(|it| !matches!(it.result, Some(Err(_))) || has_valid_answer(history, arrivals, it.key, at_ms));
    let uses = reads.chain(writes.map(|write| (write.key, write.began_ms, history.settled_ms(write))));
    for (other, _, ended_ms) in uses.filter(|(other, began_ms, _)| *other != key && *began_ms <= at_ms) {
        let count = use_counts.entry(other).or_default();
        *count += 1;
        if ended_ms >= last_ms || *count >= own_count {
            rivals.insert(other);
        }
    }
    // The arrival of an answer may count as the time of its read (fine print "Eviction").
    rivals.extend(arrivals.iter().filter(|it| it.key != key && (last_ms..=at_ms).contains(&it.at_ms)).map(|it| it.key));
    rivals.retain(|rival| arrivals.iter().any(|it| it.key == *rival && it.at_ms <= at_ms));
    rivals
}

/// Whether the cache may have held nothing but these [`rivals`] after `at_ms`. A rival whose answer has expired or was
/// overwritten counts too, because such an answer may keep its room (fine print "Answers that are too old"). No hit can
/// show whether it is still there, but it must be gone if hits show that other keys filled the cache.
fn may_be_full_of(
    history: &History,
    arrivals: &[Arrival],
    intervals: &CachedIntervals,
    rivals: &BTreeSet<Key>,
    at_ms: u64,
) -> bool {
    let rivals = &(rivals - &missed_after(history, arrivals, at_ms));
    let mut arrivals_ms = BTreeSet::from_iter(arrivals.iter().map(|it| it.at_ms).filter(|ms| *ms <= at_ms)).into_iter();
    let leaves_room = |ms: u64| {
        let cached_keys = intervals.cached_keys(ms + 1);
        let later = arrivals.iter().filter(|it| ms < it.at_ms && it.at_ms <= at_ms).map(|it| it.key);
        let newcomers = BTreeSet::from_iter(later.filter(|key| rivals.contains(key) && !cached_keys.contains(key)));
        // Each other key that was cached then must have been replaced by a rival that arrived later.
        cached_keys.difference(rivals).count() <= newcomers.len()
    };
    rivals.len() >= history.policy.capacity && arrivals_ms.all(leaves_room)
}

/// The keys that were not cached after `at_ms`: a read missed their valid answer before the next arrival could evict
/// it.
fn missed_after(history: &History, arrivals: &[Arrival], at_ms: u64) -> BTreeSet<Key> {
    let next_ms = arrivals.iter().map(|it| it.at_ms).filter(|ms| *ms > at_ms).min().unwrap_or(u64::MAX);
    let reads = history.reads.iter().filter(|read| at_ms < read.began_ms && read.began_ms + TOLERANCE_MS < next_ms);
    reads.filter(|read| !read.is_hit() && cached_answer(history, read).is_some()).map(|read| read.key).collect()
}

/// Whether a key has an answer that could be served at `at_ms`.
fn has_valid_answer(history: &History, arrivals: &[Arrival], key: Key, at_ms: u64) -> bool {
    let fresh = |ms: u64| ms <= at_ms && at_ms <= history.expiry_ms(ms).saturating_add(TOLERANCE_MS);
    arrivals.iter().any(|it| it.key == key && fresh(it.at_ms)) && outlasts_writes(history, key, at_ms, fresh)
}

/// Whether the writes of a key that returned before `at_ms` leave a `fresh` answer that may be served. Such an answer
/// was requested after the last write, or has the value of that write or of one that overlaps or follows it.
fn outlasts_writes(history: &History, key: Key, at_ms: u64, fresh: impl Fn(u64) -> bool) -> bool {
    let returned = history.writes.iter().filter(|it| it.key == key && it.result.is_some() && it.ended_ms < at_ms);
    let Some(last) = returned.max_by_key(|write| write.ended_ms) else { return true };
    let newer = history.fetches(key).filter(|call| call.sent_ms >= last.ended_ms);
    let written = |value: &Value| history.writes_during(key, last.began_ms, at_ms).any(|write| write.value == *value);
    newer.filter_map(|call| call.answer(key)).any(|(ms, answer)| fresh(ms) && answer.is_ok())
        || history.cacheable_values(key).iter().any(|(ms, value)| fresh(*ms) && value.as_ref().is_some_and(written))
}

/// Describes the violation of a read whose answer, which arrived at `arrived_ms`, was evicted without a reason.
fn describe_eviction(
    history: &History,
    arrivals: &[Arrival],
    read: &ReadRecord,
    arrived_ms: u64,
    violation: Violation,
) -> Violation {
    let key = read.key;
    let capacity = history.policy.capacity;
    let since_ms = arrived_ms..read.began_ms;
    let answered = BTreeSet::from_iter(arrivals.iter().filter(|it| it.at_ms <= read.began_ms).map(|it| it.key)).len();
    // Nothing suggests an eviction if the read got its answer at once, or if no other key has had an answer.
    if read.is_hit() || answered < 2 {
        return violation;
    }
    let hits = Vec::from_iter(history.reads.iter().filter(|hit| hit.key == key && since_ms.contains(&hit.began_ms)));
    let last = hits.last().map_or(String::new(), |hit| format!(", the last at {} ms", hit.began_ms));
    let others = BTreeSet::from_iter(
        arrivals.iter().filter(|it| it.key != key && since_ms.contains(&it.at_ms)).map(|it| it.key),
    );
    let reads = plural(hits.len() as u64, "read");
    let others = plural(others.len() as u64, "other key");
    let title = match hits.is_empty() {
        _ if answered <= capacity => titles::ROOM,
        true => titles::USEFUL,
        false => titles::FAVOURITES,
    };
    let had_room = answered <= capacity;
    let why = match had_room {
        true => "had room for every answer",
        false => "had room, or kept a key that was read both less often and less recently",
    };
    let capacity = story::number(capacity as u64);
    let violation = Violation {
        promise: Some(title),
        happened: format!(
            "{} missed the cache: the answer from {arrived_ms} ms had been evicted, although it was still valid",
            read.name()
        ),
        expected: format!("a cache hit: the cache (capacity {capacity}) {why}"),
        actual: format!("since {arrived_ms} ms, the key got {reads}{last}, and answers for {others} arrived"),
        ..violation
    };
    // How reads are counted does not matter while there is room.
    let violation = if had_room { violation } else { violation.by_fine_print("Eviction") };
    hits.last()
        .into_iter()
        .fold(violation, |violation, hit| story::because_if_earlier(violation, hit.ended_ms, hit.event))
}
