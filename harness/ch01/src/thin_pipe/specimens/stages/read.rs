//! The receiver reads intact streams, and believes all that they say.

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
    content: Vec<u8>,
    handed_out: usize,
    is_over: bool,
}

#[async_trait]
impl TelemetryReceiver for Receiver {
    fn new(link: Arc<dyn LinkReader>, _: usize) -> Self {
        Receiver { link, content: Vec::new(), handed_out: 0, is_over: false }
    }

    async fn next(&mut self) -> Result<Option<Vec<u8>>, ReceiveError> {
        if !self.is_over && self.handed_out == self.content.len() {
            match self.frame().await {
                Some(content) => (self.content, self.handed_out) = (content, 0),
                None => self.is_over = true,
            }
        }
        if self.is_over {
            return Ok(None);
        }
        let (length, rest) = self.content[self.handed_out..].split_at(LENGTH_BYTES);
        let record = rest[..be(length) as usize].to_vec();
        self.handed_out += LENGTH_BYTES + record.len();
        Ok(Some(record))
    }
}

impl Receiver {
    async fn frame(&mut self) -> Option<Vec<u8>> {
        let header = self.read(HEADER_BYTES).await;
        let body = self.read(be(&header[5..9]) as usize).await;
        match header[0] {
            kind if kind == FrameKind::Stored as u8 => Some(body),
            kind if kind == FrameKind::Deflated as u8 => Some(inflate(&body)),
            _ => None,
        }
    }

    async fn read(&self, bytes: usize) -> Vec<u8> {
        let mut all = Vec::new();
        while all.len() < bytes {
            let more = self.link.read(bytes - all.len()).await;
            if more.is_empty() {
                todo!("stage 3: the link has ended too early");
            }
            all.extend(more);
        }
        all
    }
}

fn be(bytes: &[u8]) -> u32 {
    u32::from_be_bytes(bytes.try_into().unwrap())
}

fn inflate(body: &[u8]) -> Vec<u8> {
    let mut content = Vec::new();
    DeflateDecoder::new(body).read_to_end(&mut content).unwrap();
    content
}
