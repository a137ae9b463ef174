//! Promises about reads that miss the cache: how they are sent, and that each read gets its own answer.

use std::collections::BTreeSet;

use explore::{Breach, Evidence, Verdict};
use render::explain::plural;

use super::super::contract::{Key, StoreError, Value};
use super::super::remote::ONE_WAY_MS;
use super::super::seen::{Ask, CallSeen, GRAIN_MS, READER, ReadOutcome, ReadSeen, Seen, shown};

pub const TOGETHER: &str = "several reads that begin together are all answered";
pub const LEFT_EARLY: &str = "a batch is sent before it is full";
pub const FILLED: &str = "a batch fills up";
pub const JOINED: &str = "a read joins another read that is in progress";
pub const MIXED: &str = "a good key is in the same batch as a bad one";

/// Formats times for a message: 0, 5 and 5 become `0 ms, 5 ms (twice)`.
fn times(at_ms: &[u64]) -> String {
    let same = at_ms.chunk_by(|one, other| one == other).map(|same| match same.len() {
        1 => format!("{} ms", same[0]),
        2 => format!("{} ms (twice)", same[0]),
        many => format!("{} ms ({many} times)", same[0]),
    });
    same.collect::<Vec<_>>().join(", ")
}

pub fn share_round_trips(seen: &Seen, counts: &mut Evidence) -> Verdict {
    if seen.hangs() {
        return Ok(());
    }
    let policy = &seen.policy;
    if let Some(read) = seen.reads.iter().find(|read| matches!(read.outcome, ReadOutcome::Returned(Err(_)))) {
        let breach = Breach::new(
            format!("{} failed, although nothing is wrong with the store", read.name()),
            format!("its value: a call to the store asks for at most {} keys", policy.max_batch),
            read.told(),
        );
        return Err(breach.at(read.event));
    }
    if seen.reads.iter().all(|read| seen.has_answered(read)) {
        counts.count(TOGETHER);
    }
    let batches = batches(seen);
    let waited = |call: &&CallSeen| matches!(&call.ask, Ask::Fetch(keys) if is_waited_for(seen, keys));
    let calls: Vec<u64> = seen.calls.iter().filter(waited).map(|call| call.sent_ms).collect();
    if let Some(last) = seen.reads.last().filter(|_| calls.len() > batches.len()) {
        let told: Vec<String> =
            batches.iter().map(|(from_ms, keys)| format!("{} keys from {from_ms} ms on", keys.len())).collect();
        let keys: usize = batches.iter().map(|(_, keys)| keys.len()).sum();
        let breach = Breach::new(
            format!("reads of {keys} keys cost {} calls to the store", calls.len()),
            format!(
                "at most {}, with batches of {} and a window of {} ms: {}",
                batches.len(),
                policy.max_batch,
                policy.window_ms,
                told.join(", ")
            ),
            format!("{}, sent at {}", calls.len(), times(&calls)),
        );
        return Err(breach.at(last.event));
    }
    Ok(())
}

/// Whether some caller reads one of these keys and does not give up. A key whose callers have all given up may be
/// fetched or not.
fn is_waited_for<'a>(seen: &Seen, keys: impl IntoIterator<Item = &'a Key>) -> bool {
    let waits = |key: &Key| seen.reads.iter().any(|read| read.key == *key && read.outcome != ReadOutcome::GivenUp);
    keys.into_iter().any(waits)
}

/// The batches that the reads should form: when each batch was opened, and which keys it contains.
fn batches(seen: &Seen) -> Vec<(u64, BTreeSet<Key>)> {
    let mut batches: Vec<(u64, BTreeSet<Key>)> = Vec::new();
    for read in &seen.reads {
        match batches.last_mut() {
            Some((from_ms, keys))
                if keys.len() < seen.policy.max_batch
                    && read.began_ms < from_ms.saturating_add(seen.policy.window_ms) =>
            {
                keys.insert(read.key);
            }
            _ => batches.push((read.began_ms, BTreeSet::from([read.key]))),
        }
    }
    batches.retain(|(_, keys)| is_waited_for(seen, keys));
    batches
}

pub fn window_holds(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let window_ms = seen.policy.window_ms;
    // A key that is already in flight need not be sent again.
    let joins = |read: &&ReadSeen| {
        let under_way = |(sent_ms, came_ms): (u64, u64)| sent_ms <= read.began_ms && read.began_ms <= came_ms;
        let times = |call: &CallSeen| Some((call.sent_ms, call.answered.as_ref()?.0));
        seen.fetches(read.key).filter_map(times).any(under_way)
    };
    for read in seen.reads.iter().filter(|read| !read.at_once() && !joins(read)) {
        let sent_ms = seen.sent_ms(read);
        if sent_ms.is_none_or(|sent_ms| sent_ms > read.began_ms + window_ms + GRAIN_MS) {
            let when = sent_ms.map_or("never asked for".to_owned(), |sent_ms| {
                format!("asked for at {sent_ms} ms, {} ms later", sent_ms - read.began_ms)
            });
            let breach = Breach::new(
                format!("key {} was read at {} ms and {when}", read.key, read.began_ms),
                format!("asked for at {} ms at the latest: the window is {window_ms} ms", read.began_ms + window_ms),
                when,
            );
            return Err(breach.at(read.event));
        }
    }
    let small = |call: &&_| matches!(call, Ask::Fetch(keys) if keys.len() < seen.policy.max_batch);
    seen.calls.iter().map(|call| &call.ask).filter(small).for_each(|_| counts.count(LEFT_EARLY));
    Ok(())
}

pub fn full_leaves(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let max_batch = seen.policy.max_batch;
    for call in &seen.calls {
        // A reader that does no batching also fills batches of one key.
        if matches!(&call.ask, Ask::Fetch(keys) if keys.len() == max_batch && max_batch > 1) {
            counts.count(FILLED);
        }
    }
    for now_ms in seen.reads.iter().map(|read| read.began_ms) {
        let held = |read: &&ReadSeen| {
            let since_ms = read.began_ms;
            since_ms <= now_ms && seen.sent_ms(read).is_none_or(|sent_ms| sent_ms > now_ms + GRAIN_MS)
        };
        let held: Vec<&ReadSeen> = seen.reads.iter().filter(held).collect();
        if held.len() >= max_batch {
            let left_ms = held.iter().filter_map(|read| seen.sent_ms(read)).min();
            let left =
                left_ms.map_or("none of them was ever sent".to_owned(), |ms| format!("the next was sent at {ms} ms"));
            return Err(Breach::new(
                format!(
                    "{} waited at {now_ms} ms, enough for a batch of {max_batch}; {left}",
                    plural(held.len() as u64, "key")
                ),
                format!("a batch of {max_batch} is sent at {now_ms} ms"),
                left,
            )
            .noted(now_ms + GRAIN_MS, READER, "a full batch is still waiting"));
        }
    }
    Ok(())
}

pub fn travel_once(seen: &Seen, counts: &mut Evidence) -> Verdict {
    no_answer_withheld(seen)?;
    // A caller that gives up may cancel a call, which is then made again for the other callers.
    let gave_up = seen.reads.iter().any(|read| read.outcome == ReadOutcome::GivenUp);
    let travelled = |call: &&CallSeen| !gave_up || call.answered.is_some();
    let keys: BTreeSet<Key> = seen.reads.iter().map(|read| read.key).collect();
    for key in keys {
        let reads: Vec<&ReadSeen> = seen.reads.iter().filter(|read| read.key == key).collect();
        let answered = |pair: &[&ReadSeen]| pair.iter().all(|read| seen.has_answered(read));
        if reads.windows(2).any(|pair| pair[1].began_ms < pair[0].ended_ms && answered(pair)) {
            counts.count(JOINED);
        }
        let mut travels: Vec<&CallSeen> = Vec::new();
        for call in seen.calls.iter().filter(travelled) {
            let Ask::Fetch(keys) = &call.ask else { continue };
            travels.extend(keys.iter().filter(|asked| **asked == key).map(|_| call));
        }
        if let Some(pair) = travels.windows(2).find(|pair| !may_fetch_again(seen, key, pair[0], pair[1].sent_ms)) {
            let (first_ms, again_ms) = (pair[0].sent_ms, pair[1].sent_ms);
            let began_ms: Vec<u64> = reads.iter().map(|read| read.began_ms).filter(|ms| *ms <= again_ms).collect();
            return Err(Breach::new(
                format!("key {key} was fetched at {first_ms} ms and again at {again_ms} ms, for reads that overlap"),
                "once: a read joins an earlier read that is waiting or in flight, unless a write returned in between",
                format!("read at {}, asked for at {}", times(&began_ms), times(&[first_ms, again_ms])),
            )
            .noted(again_ms, READER, format!("fetches key {key} once too often")));
        }
    }
    Ok(())
}

/// Whether there is a reason to fetch a key at `again_ms`, after its `last` fetch: a read began after the answer to
/// that fetch, or a write ended after that fetch was requested.
fn may_fetch_again(seen: &Seen, key: Key, last: &CallSeen, again_ms: u64) -> bool {
    let since_ms = last.answered.as_ref().map_or(u64::MAX, |(at_ms, _)| *at_ms)..=again_ms;
    let mut writes = seen.writes.iter().filter(|write| write.key == key && write.ended_ms <= again_ms);
    seen.reads.iter().any(|read| read.key == key && since_ms.contains(&read.began_ms))
        || writes.any(|write| seen.requested_by(key, last.sent_ms, seen.over_ms(write)))
}

pub fn others_served(seen: &Seen, _: &mut Evidence) -> Verdict {
    if !seen.reads.iter().any(|read| read.outcome == ReadOutcome::GivenUp) {
        return Ok(());
    }
    let limit_ms = 2 * (seen.policy.window_ms + 2 * ONE_WAY_MS) + GRAIN_MS;
    let right = Ok(Some(Value("v0".to_owned())));
    for read in seen.reads.iter().filter(|read| read.outcome != ReadOutcome::GivenUp) {
        let in_time = read.ended_ms <= read.began_ms + limit_ms;
        if !in_time || read.outcome != ReadOutcome::Returned(right.clone()) {
            let latest_ms = read.began_ms + limit_ms;
            let breach = Breach::new(
                format!("another caller gave up, and {} did not get its answer", read.name()),
                format!("v0 by {latest_ms} ms, whatever other callers do"),
                read.told(),
            );
            return Err(breach.at(read.event));
        }
    }
    Ok(())
}

pub fn fails_alone(seen: &Seen, counts: &mut Evidence) -> Verdict {
    no_answer_withheld(seen)?;
    for call in &seen.calls {
        let Some((_, Ok(answers))) = &call.answered else { continue };
        if answers.values().any(Result::is_ok) && answers.values().any(Result::is_err) {
            counts.count(MIXED);
        }
    }
    // All reads of a key begin before its answer arrives.
    for read in &seen.reads {
        let ReadOutcome::Returned(result) = &read.outcome else { continue };
        let answers = seen.answers(read.key);
        let Some((said_ms, said)) = answers.first().filter(|(at_ms, _)| *at_ms <= read.ended_ms) else {
            let breach = Breach::new(
                format!("{} returned {} before the store had answered", read.name(), read.told()),
                "the store's answer for this key, however long that takes",
                read.told(),
            );
            return Err(breach.at(read.event));
        };
        let why = match said {
            Ok(_) => "its own record is intact",
            Err(StoreError::Damaged { .. }) => "its own record is damaged",
            Err(_) => "the whole call had failed",
        };
        if result != said {
            let expected = ReadSeen { outcome: ReadOutcome::Returned(said.clone()), ..read.clone() }.told();
            let breach = Breach::new(
                format!("{} returned {}, but {why}", read.name(), read.told()),
                format!("{expected}: the store's answer for this key"),
                read.told(),
            );
            return Err(breach.at(read.event));
        }
        if let Some(again) = seen.fetches(read.key).find(|call| call.sent_ms >= *said_ms) {
            let breach = Breach::new(
                format!("key {} was asked for again at {} ms, although {why}", read.key, again.sent_ms),
                "one call: an answer is passed on unchanged, without a retry",
                read.told(),
            );
            return Err(breach.at(read.event));
        }
    }
    Ok(())
}

/// Finds a read that keeps waiting although an answer for its key arrived after the read began. A fetch that was sent
/// before a write does not count for a read that begins after the write.
pub fn no_answer_withheld(seen: &Seen) -> Verdict {
    for read in seen.reads.iter().filter(|read| read.outcome == ReadOutcome::Never) {
        let before = seen.writes.iter().filter(|write| write.key == read.key && write.ended_ms <= read.began_ms);
        let written_ms = before.map(|write| write.ended_ms).max().unwrap_or(0);
        let answers = seen.fetches(read.key).filter(|call| call.sent_ms >= written_ms);
        let came = answers
            .filter_map(|call| call.answer(read.key))
            .find(|(at_ms, _)| (read.began_ms + 1..read.ended_ms).contains(at_ms));
        if let Some((at_ms, answer)) = came {
            let answer = answer.map_or_else(|error| format!("{error:?}"), |value| shown(&value));
            let breach = Breach::new(
                format!("{} never returned, although its answer came back at {at_ms} ms", read.name()),
                format!("{answer} at {at_ms} ms"),
                read.told(),
            );
            return Err(breach.at(read.event));
        }
    }
    Ok(())
}
