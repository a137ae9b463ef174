//! No queue: the caller that fills a frame writes it, under a lock, and a timer task writes what is left. Bodies are
//! deflated with the low-level interface. The receiver has its own buffer, and a state machine
//! over it.

use std::io::{Cursor, Read};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use flate2::{Compress, Compression, Crc, Decompress, FlushCompress, FlushDecompress, Status};
use ch01::thin_pipe::{
    FrameKind, HEADER_BYTES, LENGTH_BYTES, LinkReader, LinkWriter, Policy, ReceiveError, SendError, TelemetryReceiver,
    TelemetrySender,
};
use tokio::sync::{Mutex, Notify, OwnedMutexGuard};
use tokio::time::{Instant, sleep_until};

pub struct Sender {
    desk: Arc<Desk>,
}

/// Two locks: a frame can be filled while another is written.
struct Desk {
    policy: Policy,
    filling: Arc<Mutex<Filling>>,
    writing: Mutex<Writing>,
    started: Notify,
    broken: Arc<AtomicBool>,
}

#[derive(Default)]
struct Filling {
    content: Vec<u8>,
    since: Option<Instant>,
    nth: u64,
}

struct Writing {
    link: Arc<dyn LinkWriter>,
    codec: Compress,
    number: u32,
    broken: Arc<AtomicBool>,
}

impl Desk {
    /// Writes the current frame, once it is this caller's turn. Holding the frame's lock while waiting for the write
    /// lock keeps frames in order, and at most two frames in memory.
    async fn flush(self: &Arc<Self>, mut filling: OwnedMutexGuard<Filling>) -> Result<(), SendError> {
        let desk = self.clone();
        // The caller may be dropped, and that must not leave half a frame on the link.
        let whole = tokio::spawn(async move {
            let mut writing = desk.writing.lock().await;
            filling.since = None;
            filling.nth += 1;
            let content = std::mem::take(&mut filling.content);
            drop(filling);
            if content.is_empty() { Ok(()) } else { writing.frame(&content).await }
        });
        whole.await.unwrap_or(Err(SendError::Broken))
    }

    async fn watch(self: Arc<Self>) {
        loop {
            let (due, nth) = {
                let filling = self.filling.lock().await;
                (filling.since.map(|since| since + Duration::from_millis(self.policy.linger_ms)), filling.nth)
            };
            let Some(due) = due else {
                self.started.notified().await;
                continue;
            };
            sleep_until(due).await;
            let filling = self.filling.clone().lock_owned().await;
            if filling.nth == nth && self.flush(filling).await.is_err() {
                return;
            }
        }
    }
}

impl Writing {
    async fn frame(&mut self, content: &[u8]) -> Result<(), SendError> {
        self.codec.reset();
        let mut body = Vec::with_capacity(content.len());
        let status = self.codec.compress_vec(content, &mut body, FlushCompress::Finish);
        match status {
            Ok(Status::StreamEnd) if body.len() < content.len() => self.put(FrameKind::Deflated, &body).await,
            _ => self.put(FrameKind::Stored, content).await,
        }
    }

    async fn put(&mut self, kind: FrameKind, body: &[u8]) -> Result<(), SendError> {
        if self.broken.load(Ordering::Relaxed) {
            return Err(SendError::Broken);
        }
        let mut header = [0; HEADER_BYTES];
        header[0] = kind as u8;
        header[1..5].copy_from_slice(&self.number.to_be_bytes());
        header[5..9].copy_from_slice(&u32::try_from(body.len()).unwrap().to_be_bytes());
        let mut crc = Crc::new();
        crc.update(&header[..9]);
        crc.update(body);
        header[9..].copy_from_slice(&crc.sum().to_be_bytes());
        self.number += 1;
        for bytes in [header.to_vec(), body.to_vec()] {
            if self.link.write(bytes).await.is_err() {
                self.broken.store(true, Ordering::Relaxed);
                return Err(SendError::Broken);
            }
        }
        Ok(())
    }
}

#[async_trait]
impl TelemetrySender for Sender {
    fn new(link: Arc<dyn LinkWriter>, policy: Policy) -> Self {
        let codec = Compress::new(Compression::default(), false);
        let broken = Arc::<AtomicBool>::default();
        let desk = Arc::new(Desk {
            policy,
            filling: Arc::default(),
            writing: Mutex::new(Writing { link, codec, number: 0, broken: broken.clone() }),
            started: Notify::new(),
            broken,
        });
        tokio::spawn(desk.clone().watch());
        Sender { desk }
    }

    async fn send(&self, record: Vec<u8>) -> Result<(), SendError> {
        let size = LENGTH_BYTES + record.len();
        if size > self.desk.policy.frame_bytes {
            return Err(SendError::TooLarge);
        }
        let mut filling = self.desk.filling.clone().lock_owned().await;
        if filling.content.len() + size > self.desk.policy.frame_bytes {
            self.desk.flush(filling).await?;
            filling = self.desk.filling.clone().lock_owned().await;
        }
        // The link may have broken while this call waited.
        if self.desk.broken.load(Ordering::Relaxed) {
            return Err(SendError::Broken);
        }
        filling.content.extend(u32::try_from(record.len()).unwrap().to_be_bytes());
        filling.content.extend(record);
        if filling.since.is_none() {
            filling.since = Some(Instant::now());
            self.desk.started.notify_one();
        }
        Ok(())
    }

    async fn finish(&self) -> Result<(), SendError> {
        self.desk.flush(self.desk.filling.clone().lock_owned().await).await?;
        self.desk.writing.lock().await.put(FrameKind::End, &[]).await
    }
}

pub struct Receiver {
    link: Arc<dyn LinkReader>,
    frame_bytes: usize,
    buffer: Vec<u8>,
    codec: Decompress,
    number: u32,
    /// The content of the current frame. The cursor is behind the records that were handed out.
    content: Cursor<Vec<u8>>,
    state: State,
}

#[derive(Clone)]
enum State {
    Open,
    Ended,
    Failed(ReceiveError),
}

impl Receiver {
    fn corrupt(reason: String) -> ReceiveError {
        ReceiveError::Corrupt { reason }
    }

    fn number_at(&self, place: usize) -> u32 {
        self.buffer[place..place + 4].iter().fold(0, |value, byte| value << 8 | u32::from(*byte))
    }

    /// Takes a frame from the buffer if a whole one is there.
    fn step(&mut self) -> Result<bool, ReceiveError> {
        if self.buffer.len() < HEADER_BYTES {
            return Ok(false);
        }
        let (number, length, sum) = (self.number_at(1), self.number_at(5) as usize, self.number_at(9));
        if length > self.frame_bytes {
            return Err(ReceiveError::TooLarge);
        }
        let end = HEADER_BYTES + length;
        if self.buffer.len() < end {
            return Ok(false);
        }
        let frame: Vec<u8> = self.buffer.drain(..end).collect();
        let mut crc = Crc::new();
        crc.update(&frame[..9]);
        crc.update(&frame[HEADER_BYTES..]);
        if crc.sum() != sum || number != self.number {
            return Err(Self::corrupt(format!("frame {} is damaged or misplaced", self.number)));
        }
        self.number += 1;
        match frame[0] {
            0 => self.unpack(frame[HEADER_BYTES..].to_vec()),
            1 => {
                let content = self.inflate(&frame[HEADER_BYTES..])?;
                self.unpack(content)
            }
            2 => {
                self.state = State::Ended;
                Ok(())
            }
            kind => Err(Self::corrupt(format!("kind {kind}"))),
        }
        .map(|()| true)
    }

    /// Inflates into a buffer with room for the largest content, plus one byte to detect a larger one.
    fn inflate(&mut self, body: &[u8]) -> Result<Vec<u8>, ReceiveError> {
        let mut content = Vec::with_capacity(self.frame_bytes + 1);
        self.codec.reset(false);
        let status = self.codec.decompress_vec(body, &mut content, FlushDecompress::Finish);
        match status {
            Ok(Status::StreamEnd) if content.len() <= self.frame_bytes => Ok(content),
            _ if content.len() > self.frame_bytes => Err(ReceiveError::TooLarge),
            other => Err(Self::corrupt(format!("{other:?}"))),
        }
    }

    /// Keeps the content in one piece. A separate record for every four bytes of a hostile frame would take far more
    /// memory.
    fn unpack(&mut self, content: Vec<u8>) -> Result<(), ReceiveError> {
        let mut rest = &content[..];
        while let Some((length, after)) = rest.split_first_chunk::<4>() {
            let length = u32::from_be_bytes(*length) as usize;
            let Some((_, after)) = after.split_at_checked(length) else {
                return Err(Self::corrupt(format!("a record of {length} bytes")));
            };
            rest = after;
        }
        if !rest.is_empty() {
            return Err(Self::corrupt("half a length".to_owned()));
        }
        self.content = Cursor::new(content);
        Ok(())
    }

    fn next_record(&mut self) -> Option<Vec<u8>> {
        let mut length = [0; 4];
        self.content.read_exact(&mut length).ok()?;
        let mut record = vec![0; u32::from_be_bytes(length) as usize];
        self.content.read_exact(&mut record).expect("the content was looked at before");
        Some(record)
    }
}

#[async_trait]
impl TelemetryReceiver for Receiver {
    fn new(link: Arc<dyn LinkReader>, frame_bytes: usize) -> Self {
        let (buffer, content) = (Vec::new(), Cursor::default());
        Receiver { link, frame_bytes, buffer, codec: Decompress::new(false), number: 0, content, state: State::Open }
    }

    async fn next(&mut self) -> Result<Option<Vec<u8>>, ReceiveError> {
        loop {
            if let Some(record) = self.next_record() {
                return Ok(Some(record));
            }
            match &self.state {
                State::Open => {}
                State::Ended => return Ok(None),
                State::Failed(error) => return Err(error.clone()),
            }
            match self.step() {
                Ok(true) => continue,
                Ok(false) => {}
                Err(error) => {
                    self.state = State::Failed(error);
                    continue;
                }
            }
            let more = self.link.read(self.frame_bytes).await;
            if more.is_empty() {
                self.state = State::Failed(ReceiveError::Truncated);
            }
            self.buffer.extend(more);
        }
    }
}
