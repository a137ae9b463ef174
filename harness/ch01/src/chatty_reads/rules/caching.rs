//! Rules about which answers are cached, and for how long. The rules can't look into the cache, so they take a read
//! that returns at once as a hit, and a new fetch as a miss.

use explore::{Evidence, Verdict, Violation};

use super::super::contract::Value;
use super::super::world::history::{CallRecord, History, READER, ReadRecord, TOLERANCE_MS, describe_value};
use super::answers::results_match_the_store;
use super::titles;
use crate::story;

// Evidence: events that the rules count, so that a check passes only if its runs have tested something.
pub const RECOVERED: &str = "a read succeeds after a read of the same key has failed";
pub const SERVED: &str = "a read is served from the cache";
pub const OUTLIVED: &str = "a key is read after its answer has expired";
pub const ABSENT_SERVED: &str = "a read of a missing key is served from the cache";
pub const ABSENT_OUTLIVED: &str = "a missing key is read after that answer has expired";

/// Checks [`results_match_the_store`], in schedules in which the store recovers.
pub fn failure_forgotten(history: &History, evidence: &mut Evidence) -> Verdict {
    for read in history.reads.iter().filter(|read| read.value().is_some()) {
        if history.answers(read.key).iter().any(|(at_ms, answer)| *at_ms < read.began_ms && answer.is_err()) {
            evidence.count(RECOVERED);
        }
    }
    results_match_the_store(history)
}

/// An answer that is known to have been cached.
pub(super) struct CachedAnswer {
    value: Option<Value>,
    pub arrived_ms: u64,
    /// When the answer was first known to be in the cache. For a written value, that is when it was first served.
    pub since_ms: u64,
    is_written: bool,
}

/// The cached answer that a read must be served from, unless it was evicted. Such an answer arrived before the read and
/// has not expired, and no read waits for a newer one.
pub(super) fn cached_answer(history: &History, read: &ReadRecord) -> Option<CachedAnswer> {
    // In the last millisecond of an answer, a read may also ask the store (fine print "Time").
    let fresh = |cached: &CachedAnswer| read.began_ms + TOLERANCE_MS < history.expiry_ms(cached.arrived_ms);
    let key = read.key;
    let cached = cached_fetch(history, read).or_else(|| cached_write(history, read)).filter(fresh)?;
    // If an earlier read of the key still waits, the answer was already gone, and this read may join that one. That
    // does not follow if the earlier read waits for a fetch from before this answer.
    let older_answers =
        || history.fetches(key).filter(|call| call.sent_ms < cached.arrived_ms).filter_map(|call| call.answer(key));
    let waits_for_older_fetch = |other: &ReadRecord| older_answers().any(|(at_ms, _)| at_ms == other.ended_ms);
    let waits = |other: &ReadRecord| other.began_ms < read.began_ms && other.ended_ms > read.began_ms;
    (!history.reads.iter().any(|other| other.key == read.key && waits(other) && !waits_for_older_fetch(other)))
        .then_some(cached)
}

/// The last fetched answer before a read. If the key is written through the reader, only answers that were requested
/// after the write was over are sure to be cached.
fn cached_fetch(history: &History, read: &ReadRecord) -> Option<CachedAnswer> {
    let settled_ms = history.writes_during(read.key, 0, read.began_ms).map(|write| history.settled_ms(write)).max();
    let later = |call: &&CallRecord| {
        settled_ms.is_none_or(|settled_ms| !history.requested_by(read.key, call.sent_ms, settled_ms))
    };
    let calls = history.fetches(read.key).filter(later).filter(|call| !history.is_dropped(call));
    let answers = calls.filter_map(|call| call.answer(read.key)).filter(|(at_ms, _)| *at_ms < read.began_ms);
    let (at_ms, value) = answers.filter_map(|(at_ms, it)| Some((at_ms, it.ok()?))).max_by_key(|(at_ms, _)| *at_ms)?;
    Some(CachedAnswer { value, arrived_ms: at_ms, since_ms: at_ms, is_written: false })
}

/// The value of the last write before a read, if the reader has shown that it cached this value: an earlier read got it
/// at once, and it can't have come from another answer. No other write overlaps it, and no fetch follows it.
fn cached_write(history: &History, read: &ReadRecord) -> Option<CachedAnswer> {
    let write = history.writes_during(read.key, 0, read.began_ms).max_by_key(|write| write.began_ms)?;
    let value = Some(write.value.clone());
    let hit = history.reads.iter().find(|hit| hit.follows(write) && hit.is_hit() && hit.value() == Some(&value))?;
    let sources = history
        .cacheable_values(read.key)
        .iter()
        .filter(|(at_ms, known)| *at_ms <= hit.ended_ms && *known == value)
        .count();
    let is_only_write = history.writes_during(read.key, write.began_ms, read.began_ms).count() == 1;
    let fetched = history.fetches(read.key).any(|call| (write.ended_ms..read.began_ms).contains(&call.sent_ms));
    let is_proven =
        write.result == Some(Ok(())) && is_only_write && !fetched && sources == 1 && hit.ended_ms < read.began_ms;
    is_proven.then_some(CachedAnswer { value, arrived_ms: write.ended_ms, since_ms: hit.began_ms, is_written: true })
}

/// A read is served from this [`cached_answer`].
pub(super) fn is_served_from_cache(
    title: &'static str,
    history: &History,
    read: &ReadRecord,
    cached: &CachedAnswer,
) -> Verdict {
    let value = describe_value(&cached.value);
    let at_ms = cached.arrived_ms;
    let until_ms = history.expiry_ms(cached.arrived_ms);
    // A fetch that is sent after the next read of the key may belong to that read.
    let next = || history.reads.iter().find(|other| other.key == read.key && other.began_ms > read.began_ms);
    let latest_ms = read.began_ms + history.policy.window_ms + TOLERANCE_MS;
    let sent_ms = history.sent_ms(read).filter(|ms| *ms <= latest_ms && next().is_none_or(|next| *ms < next.began_ms));
    // A fetch that replaces a dropped one is not caused by this read.
    let asked_ms = sent_ms.filter(|ms| !history.is_resent(read.key, *ms));
    let cost = match asked_ms {
        Some(ms) if read.is_hit() => format!("returned at once, but the reader still fetched the key again at {ms} ms"),
        Some(ms) => format!("was not served from the cache, and the key was fetched again at {ms} ms"),
        None if !read.is_hit() => "was not served from the cache".to_owned(),
        None => return Ok(()),
    };
    let ttl_ms = story::number(history.policy.ttl_ms);
    // A time of expiry that is weeks away would only be an unreadable number.
    let valid = match history.policy.ttl_ms > u64::from(u32::MAX) {
        true => "is still valid".to_owned(),
        false => format!("is valid until {until_ms} ms"),
    };
    let violation = Violation::of(
        title,
        format!("{} {cost}", read.name()),
        format!("{value} at once, without a fetch: that answer arrived at {at_ms} ms and {valid}"),
        format!(
            "{}; the answer was {} ms old, and the TTL is {ttl_ms} ms",
            read.describe_outcome(),
            read.began_ms - at_ms
        ),
    );
    let violation = if cached.is_written { violation.by_fine_print("Written values") } else { violation };
    let violation = match asked_ms.filter(|ms| *ms >= read.ended_ms) {
        Some(ms) => {
            violation.with_remark_at_ms(ms, READER, format!("asks for key {} again", read.key)).because(read.event)
        }
        None => violation.at(read.event),
    };
    Err(history.caused_by_answer(read.key, at_ms, violation))
}

/// While a cached answer is valid, reads of its key return at once and cause no fetch.
pub fn served_at_once(history: &History, evidence: &mut Evidence) -> Verdict {
    for read in &history.reads {
        let Some(cached) = cached_answer(history, read) else { continue };
        is_served_from_cache(titles::FREE_HITS, history, read, &cached)?;
        evidence.count(SERVED);
    }
    Ok(())
}

/// A read returns the value of an answer that had not expired when the read began. A successful write counts as an
/// answer.
fn not_too_old(history: &History, read: &ReadRecord) -> Verdict {
    let Some(value) = read.value() else { return Ok(()) };
    let ttl_ms = history.policy.ttl_ms;
    let mut known = history.cacheable_values(read.key).into_iter();
    let source_ms = known.rfind(|(at_ms, known)| *at_ms <= read.ended_ms && known == value).map(|(at_ms, _)| at_ms);
    if source_ms.is_some_and(|at_ms| history.expiry_ms(at_ms).saturating_add(TOLERANCE_MS) >= read.began_ms) {
        return Ok(());
    }
    let name = read.name();
    let actual = format!("\"{}\" at {} ms", describe_value(value), read.ended_ms);
    let Some(at_ms) = source_ms else {
        let happened = format!("{name} returned an answer that the store had not given");
        return Err(Violation::of(titles::RETURNS, happened, "the store's answer for this key", actual).at(read.event));
    };
    let violation = Violation::of(
        if value.is_some() { titles::EXPIRY } else { titles::MISSING },
        format!("{name} returned an expired answer, which had arrived at {at_ms} ms"),
        format!(
            "a fresh answer from the store: an answer expires {ttl_ms} ms after it arrives, however often it is read"
        ),
        format!("{actual}; that answer had expired at {} ms", history.expiry_ms(at_ms)),
    );
    Err(history.caused_by_answer(read.key, at_ms, violation.at(read.event)))
}

/// Whether a read returned a value and began after an older answer had expired.
fn follows_an_expiry(history: &History, read: &ReadRecord) -> bool {
    let over = |at_ms: u64| history.expiry_ms(at_ms).saturating_add(TOLERANCE_MS) < read.began_ms;
    read.value().is_some() && history.answers(read.key).iter().any(|(at_ms, _)| over(*at_ms))
}

/// No read returns a value whose time to live is over.
pub fn values_expire(history: &History, evidence: &mut Evidence) -> Verdict {
    // `absence_expires` judges the reads that find no such key.
    for read in history.reads.iter().filter(|read| read.value() != Some(&None)) {
        not_too_old(history, read)?;
        if follows_an_expiry(history, read) {
            evidence.count(OUTLIVED);
        }
    }
    Ok(())
}

/// The answer "no such key" is cached and expires like any other.
pub fn absence_expires(history: &History, evidence: &mut Evidence) -> Verdict {
    for read in &history.reads {
        if let Some(cached) = cached_answer(history, read).filter(|cached| cached.value.is_none()) {
            is_served_from_cache(titles::MISSING, history, read, &cached)?;
            evidence.count(ABSENT_SERVED);
        }
        if read.value() == Some(&None) {
            not_too_old(history, read)?;
        }
        if follows_an_expiry(history, read) {
            evidence.count(ABSENT_OUTLIVED);
        }
    }
    Ok(())
}
