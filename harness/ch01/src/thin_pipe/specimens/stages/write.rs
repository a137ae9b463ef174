//! Each record is written at once, in a stored frame of its own.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use async_trait::async_trait;
use ch01::thin_pipe::{
    FrameKind, LENGTH_BYTES, LinkReader, LinkWriter, Policy, ReceiveError, SendError, TelemetryReceiver,
    TelemetrySender,
};
use flate2::Crc;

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
    frame_bytes: usize,
}

#[async_trait]
impl TelemetryReceiver for Receiver {
    fn new(link: Arc<dyn LinkReader>, frame_bytes: usize) -> Self {
        Receiver { link, frame_bytes }
    }

    async fn next(&mut self) -> Result<Option<Vec<u8>>, ReceiveError> {
        let _ = (&self.link, self.frame_bytes);
        todo!("stage 2: read a frame if none is open, and return its next record")
    }
}
