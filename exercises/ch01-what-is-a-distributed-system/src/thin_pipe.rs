//! Fallacy 3: "Bandwidth is infinite." That is false: a link carries only so many bytes per second.
//!
//! Contract: `harness/ch01/src/thin_pipe/contract.rs`. Lesson: `cargo xtask lesson thin_pipe`.

use std::sync::Arc;
use std::sync::atomic::AtomicU32;

use async_trait::async_trait;
use ch01::thin_pipe::{LinkReader, LinkWriter, Policy, ReceiveError, SendError, TelemetryReceiver, TelemetrySender};

// You will probably need these too.
#[allow(unused_imports)]
use ch01::thin_pipe::{FrameKind, HEADER_BYTES, LENGTH_BYTES, LinkBroken};
#[allow(unused_imports)]
use std::sync::atomic::Ordering;

/// Packs records into frames and sends them as fast as the link allows.
pub struct Sender {
    link: Arc<dyn LinkWriter>,
    policy: Policy,
    /// How many frames were written.
    frames: AtomicU32,
}

#[async_trait]
impl TelemetrySender for Sender {
    fn new(link: Arc<dyn LinkWriter>, policy: Policy) -> Self {
        Sender { link, policy, frames: AtomicU32::new(0) }
    }

    async fn send(&self, record: Vec<u8>) -> Result<(), SendError> {
        let _ = (&self.link, &self.policy, &self.frames, record);
        todo!("stage 1: write the record in a stored frame, unless it is too large")
    }

    async fn finish(&self) -> Result<(), SendError> {
        todo!("stage 1: write the end frame")
    }
}

/// Reads frames, trusts nothing that it has not checked, and hands out their records.
pub struct Receiver {
    link: Arc<dyn LinkReader>,
    frame_bytes: usize,
    // Stage 2: what is left of the current frame, and has the stream ended?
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
