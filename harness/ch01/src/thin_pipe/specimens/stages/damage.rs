//! The receiver checks checksums, numbers and kinds, and believes every length.

use std::io::Read;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use async_trait::async_trait;
use ch01::thin_pipe::{
    FrameKind, HEADER_BYTES, LENGTH_BYTES, LinkReader, LinkWriter, Policy, ReceiveError, SendError, TelemetryReceiver,
    TelemetrySender,
};
use flate2::Crc;
use flate2::read::DeflateDecoder;

pub struct Sender {
    link: Arc<dyn LinkWriter>,
    policy: Policy,
    frames: AtomicU32,
}

#[async_trait]
impl TelemetrySender for Sender {
    fn new(link: Arc<dyn LinkWriter>, policy: Policy) -> Self {
        Sender { link, policy, frames: AtomicU32::new(0) }
    }

    async fn send(&self, record: Vec<u8>) -> Result<(), SendError> {
        if LENGTH_BYTES + record.len() > self.policy.frame_bytes {
            return Err(SendError::TooLarge);
        }
        let mut content = (record.len() as u32).to_be_bytes().to_vec();
        content.extend(record);
        self.write(FrameKind::Stored, &content).await
    }

    async fn finish(&self) -> Result<(), SendError> {
        self.write(FrameKind::End, &[]).await
    }
}

impl Sender {
    async fn write(&self, kind: FrameKind, body: &[u8]) -> Result<(), SendError> {
        let mut frame = vec![kind as u8];
        frame.extend(self.frames.fetch_add(1, Ordering::Relaxed).to_be_bytes());
        frame.extend((body.len() as u32).to_be_bytes());
        frame.extend(checksum(&frame, body).to_be_bytes());
        frame.extend(body);
        self.link.write(frame).await.map_err(|_| SendError::Broken)
    }
}

fn checksum(header: &[u8], body: &[u8]) -> u32 {
    let mut crc = Crc::new();
    crc.update(header);
    crc.update(body);
    crc.sum()
}

pub struct Receiver {
    link: Arc<dyn LinkReader>,
    /// The content of the current frame, and how much of it was handed out.
    content: Vec<u8>,
    handed_out: usize,
    frames: u32,
    /// How the stream ended, once it has.
    over: Option<Result<(), ReceiveError>>,
}

#[async_trait]
impl TelemetryReceiver for Receiver {
    fn new(link: Arc<dyn LinkReader>, _: usize) -> Self {
        Receiver { link, content: Vec::new(), handed_out: 0, frames: 0, over: None }
    }

    async fn next(&mut self) -> Result<Option<Vec<u8>>, ReceiveError> {
        while self.over.is_none() && self.handed_out == self.content.len() {
            match self.frame().await {
                Ok(Some(content)) => (self.content, self.handed_out) = (content, 0),
                Ok(None) => self.over = Some(Ok(())),
                Err(error) => self.over = Some(Err(error)),
            }
        }
        if let Some(over) = &self.over {
            return over.clone().map(|()| None);
        }
        let (length, rest) = self.content[self.handed_out..].split_at(LENGTH_BYTES);
        let record = rest[..be(length) as usize].to_vec();
        self.handed_out += LENGTH_BYTES + record.len();
        Ok(Some(record))
    }
}

impl Receiver {
    /// The content of the next frame, or `None` if it is the end frame.
    async fn frame(&mut self) -> Result<Option<Vec<u8>>, ReceiveError> {
        let header = self.read(HEADER_BYTES).await?;
        let kind = header[0];
        let (number, length, sum) = (be(&header[1..5]), be(&header[5..9]) as usize, be(&header[9..13]));
        let body = self.read(length).await?;
        if checksum(&header[..9], &body) != sum {
            return Err(corrupt("the checksum is wrong"));
        }
        if number != self.frames {
            return Err(corrupt("a frame is missing, duplicated or out of order"));
        }
        self.frames += 1;
        let content = match kind {
            kind if kind == FrameKind::Stored as u8 => body,
            kind if kind == FrameKind::Deflated as u8 => inflate(&body),
            kind if kind == FrameKind::End as u8 && body.is_empty() => return Ok(None),
            _ => return Err(corrupt("there is no such kind of frame")),
        };
        Ok(Some(content))
    }

    /// Reads exactly that many bytes, in however many pieces they come.
    async fn read(&self, bytes: usize) -> Result<Vec<u8>, ReceiveError> {
        let mut all = Vec::new();
        while all.len() < bytes {
            let more = self.link.read(bytes - all.len()).await;
            if more.is_empty() {
                return Err(ReceiveError::Truncated);
            }
            all.extend(more);
        }
        Ok(all)
    }
}

fn be(bytes: &[u8]) -> u32 {
    u32::from_be_bytes(bytes.try_into().expect("four bytes"))
}

fn inflate(body: &[u8]) -> Vec<u8> {
    let mut content = Vec::new();
    DeflateDecoder::new(body).read_to_end(&mut content).unwrap();
    content
}

fn corrupt(reason: &str) -> ReceiveError {
    ReceiveError::Corrupt { reason: reason.to_owned() }
}
