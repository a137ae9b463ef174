//! Drives the sending end of the simulated link. It either calls the sender under test and records the results, or
//! writes frames itself for the receiver under test.

use std::fmt;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use explore::Schedule;
use harness::async_run::{AsyncRun, sleep, timeout};
use rand::RngExt;
use sim::{EventId, Seed, Tone};

use super::super::contract::{FrameKind, LENGTH_BYTES, LinkWriter, Policy, SendError, TelemetrySender};
use super::content::forge;
use super::history::{CALL_TIMEOUT_MS, Damage, Finish, History, SENDER, Sent};
use super::link::Link;
use super::peer;
use super::schedule::{Entry, Forgery, Setup, evidence};

/// How long nothing comes after a forged frame, and how long the link stays open after a stream. It is below
/// [`CALL_TIMEOUT_MS`], so a receiver that waits for more bytes is reported as late, and not as hanging.
const SILENCE_MS: u64 = 5_000;

/// After this many records, a `send` that succeeds at once is left out of the trace.
const MAX_TRACED_SENDS: usize = 1_000;

/// The near end: the sender's caller, or the harness's own sender.
pub struct SendingEnd {
    async_run: AsyncRun,

    link: Arc<Link>,
    policy: Policy,
    /// The stream is not finished before this time.
    finish_ms: u64,
    /// Until this time a call may have to wait for the reader.
    stalled_until_ms: u64,
    /// How long an impatient caller lets a record wait for room, and until when the caller is impatient.
    impatience: Option<(u64, u64)>,
    /// How long the link stays open after the stream's last byte: longer than any caller waits for the end, or not at
    /// all.
    open_ms: u64,
}

impl SendingEnd {
    pub fn new(async_run: &AsyncRun, link: &Arc<Link>, schedule: &Schedule<Setup, Entry>) -> Self {
        let mut end = SendingEnd {
            async_run: async_run.clone(),
            link: link.clone(),
            policy: schedule.setup.policy,
            finish_ms: 0,
            stalled_until_ms: 0,
            impatience: None,
            open_ms: 0,
        };
        for entry in &schedule.entries {
            match *entry {
                Entry::Finish { at_ms } => end.finish_ms = at_ms,
                Entry::Impatient { after_ms, until_ms } => end.impatience = Some((after_ms, until_ms)),
                Entry::Stall { to_ms, .. } => end.stalled_until_ms = end.stalled_until_ms.max(to_ms),
                Entry::StaysOpen => end.open_ms = 2 * CALL_TIMEOUT_MS,
                _ => {}
            }
        }
        end
    }

    /// Gives the records to the sender under test.
    pub async fn send_all(
        &self,
        sender: Arc<dyn TelemetrySender>,
        records: Vec<(u64, Vec<u8>)>,
        history: &mut History,
    ) {
        let call_timeout =
            || Duration::from_millis(self.stalled_until_ms.saturating_sub(self.async_run.now_ms()) + CALL_TIMEOUT_MS);
        let mut stuck = false;
        for (nth, (at_ms, record)) in records.into_iter().enumerate() {
            self.async_run.until_step_at_ms(at_ms).await;
            let began = self.link.moment();
            let wait = self.async_run.waiting(format!("send of record {nth}"));
            let gives_up = self.impatience.filter(|(_, until_ms)| began.at_ms < *until_ms);
            let limit = gives_up.map_or_else(call_timeout, |(after_ms, _)| Duration::from_millis(after_ms));
            let outcome = timeout(limit, sender.send(record.clone())).await.ok();
            drop(wait);
            let ended = self.link.moment();
            let given_up = outcome.is_none() && gives_up.is_some();
            let is_traced = nth < MAX_TRACED_SENDS || outcome != Some(Ok(())) || ended.at_ms > began.at_ms;
            let event = is_traced.then(|| self.note_sent(nth, &record, began.at_ms, outcome.as_ref(), given_up));
            stuck = outcome.is_none() && !given_up;
            history.sent.push(Sent { record, began, ended, outcome, given_up, event });
            // Even on a broken link, each call has to return.
            if stuck {
                break;
            }
        }
        if !stuck {
            self.async_run.until_step_at_ms(self.finish_ms).await;
            let began_ms = self.async_run.now_ms();
            let wire_before = self.link.written_bytes();
            let wait = self.async_run.waiting("finish");
            // The last records may wait until their linger time is over.
            let limit = call_timeout() + Duration::from_millis(self.policy.linger_ms);
            let outcome = timeout(limit, sender.finish()).await.ok();
            drop(wait);
            let ended = self.link.moment();
            let tone = if outcome == Some(Ok(())) { Tone::Good } else { Tone::Bad };
            self.async_run.note(SENDER, tone, format!("finish: {}", describe_outcome(outcome.as_ref())));
            history.finish = Some(Finish { began_ms, ended, wire_before, outcome });
        }
        // Writes that a sender makes after `finish` has returned must still get into the history.
        sleep(Duration::from_millis(SILENCE_MS + self.policy.linger_ms + self.open_ms)).await;
        self.link.close();
    }

    fn note_sent(
        &self,
        nth: usize,
        record: &[u8],
        began_ms: u64,
        outcome: Option<&Result<(), SendError>>,
        given_up: bool,
    ) -> EventId {
        let took_ms = self.async_run.now_ms() - began_ms;
        let waited = if took_ms > 0 { format!(" after {took_ms} ms") } else { String::new() };
        let (tone, text) = match outcome {
            Some(Ok(())) => (Tone::Plain, format!("send record {nth}, {} bytes: taken{waited}", record.len())),
            Some(Err(error)) => (Tone::Plain, format!("send record {nth}, {} bytes: {error:?}{waited}", record.len())),
            None if given_up => (Tone::Fault, format!("send record {nth}, {} bytes: given up{waited}", record.len())),
            None => (Tone::Bad, format!("send of record {nth} has not returned{waited}")),
        };
        self.async_run.note(SENDER, tone, text)
    }

    /// The frames of the harness's own sender, with the schedule's changes, and the index of the frame that silence
    /// follows.
    pub fn stream(
        &self,
        seed: Seed,
        schedule: &Schedule<Setup, Entry>,
        records: &[(u64, Vec<u8>)],
    ) -> (Vec<Vec<u8>>, Option<usize>) {
        let records: Vec<Vec<u8>> = records.iter().map(|(_, record)| record.clone()).collect();
        let mut random = seed.stream("kinds");
        let packed = peer::pack(&records, self.policy.frame_bytes, schedule.setup.max_records);
        let mut frames = Vec::new();
        for (number, records) in (0..).zip(&packed) {
            let content = peer::content(*records);
            // An empty record never gets shorter, and there may be thousands of them.
            let mut deflated = if content.len() == LENGTH_BYTES { content.clone() } else { peer::deflate(&content) };
            // Always deflate content that shrinks to almost nothing: that is why it is in the schedule.
            let is_dense = deflated.len() < content.len() / 100;
            // Some other frames are stored at random, so that a stream mixes both kinds.
            let store = deflated.len() >= content.len() || !is_dense && random.random_bool(0.3);
            if schedule.entries.contains(&Entry::Padded) {
                peer::pad(&mut deflated, content.len());
            }
            let (kind, body) = if store { (FrameKind::Stored, content) } else { (FrameKind::Deflated, deflated) };
            frames.push(peer::frame(kind, number, &body));
        }
        let count = frames.len();
        let end = u32::try_from(count).expect("few frames");
        frames.push(peer::frame(FrameKind::End, end, &[]));
        if schedule.entries.contains(&Entry::AfterTheEnd) {
            frames[count].extend(peer::frame(FrameKind::Stored, end + 1, &peer::content([&b"too late".to_vec()])));
        }
        let silence_after = self.damage(&mut frames, &schedule.entries);
        (frames, silence_after)
    }

    /// Applies the first fault that loses, moves or forges one of these frames. Returns the index of a forged frame.
    fn damage(&self, frames: &mut Vec<Vec<u8>>, entries: &[Entry]) -> Option<usize> {
        // The end frame does not count.
        let count = frames.len() - 1;
        for entry in entries {
            match *entry {
                Entry::FrameLost { number } if number < count => drop(frames.remove(number)),
                // The first frame after the gap may be the end frame.
                Entry::ManyLost { number, lost } if number <= count => {
                    frames[number..].iter_mut().for_each(|frame| *frame = peer::renumbered(frame, lost));
                }
                Entry::FrameTwice { number, later } if number + later < count => {
                    frames.insert(number + later + 1, frames[number].clone())
                }
                // The end frame may be one of the swapped frames.
                Entry::FramesSwapped { number } if number < count => frames.swap(number, number + 1),
                Entry::Forged { number, forgery } if number <= count => {
                    self.async_run.count(evidence::FORGED);
                    self.link.note_damage(SENDER, Damage::Forged(forgery), format!("frame {number} is forged"));
                    // The stream goes on as if nothing had happened, to catch a receiver that returns an error for one
                    // frame only. A forged frame without a body takes up no frame number.
                    if !matches!(forgery, Forgery::Frame { .. } | Forgery::Header { .. }) {
                        frames[number..].iter_mut().for_each(|frame| *frame = peer::renumbered(frame, 1));
                    }
                    frames.insert(number, forge(number, forgery, self.policy.frame_bytes));
                    return Some(number);
                }
                _ => continue,
            }
            self.async_run.count(evidence::MISPLACED);
            self.link.note_damage(SENDER, Damage::MisplacedFrame, entry.to_string());
            return None;
        }
        None
    }

    /// Writes those frames and closes the link. Records when the silence ended, if there was any.
    pub async fn put(self, frames: Vec<Vec<u8>>, silence_after: Option<usize>, silent_until_ms: Arc<OnceLock<u64>>) {
        // The frames are kept until the end: memory that is freed meanwhile would hide what a receiver allocates.
        for (nth, frame) in frames.iter().enumerate() {
            // Only runs that test a sender break the link.
            let _ = self.link.write(frame.clone()).await;
            if silence_after == Some(nth) {
                sleep(Duration::from_millis(SILENCE_MS)).await;
                silent_until_ms.get_or_init(|| self.async_run.now_ms());
            }
        }
        sleep(Duration::from_millis(self.open_ms)).await;
        self.link.close();
    }
}

fn describe_outcome<T: fmt::Debug>(outcome: Option<&T>) -> String {
    outcome.map_or("has not returned".to_owned(), |outcome| format!("{outcome:?}"))
}
