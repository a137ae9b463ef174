use std::io::Read;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use flate2::read::{DeflateDecoder, DeflateEncoder};
use flate2::{Compression, Crc};
use ch01::thin_pipe::{LinkReader, LinkWriter, Policy, ReceiveError, SendError, TelemetryReceiver, TelemetrySender};
use ch01::thin_pipe::{FrameKind, HEADER_BYTES, LENGTH_BYTES, LinkBroken};
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::time::{Instant, timeout_at};

pub struct Sender {
    policy: Policy,
    window: Arc<Semaphore>,
    orders: mpsc::UnboundedSender<Order>,
}

#[async_trait]
impl TelemetrySender for Sender {
    fn new(link: Arc<dyn LinkWriter>, policy: Policy) -> Self {
        let window = Arc::new(Semaphore::new(policy.window_bytes));
        let (orders, queue) = mpsc::unbounded_channel();
        let packer = Packer { link, policy, window: window.clone(), queue, left_over: None, frames: 0 };
        tokio::spawn(packer.run());
        Sender { policy, window, orders }
    }

    async fn send(&self, record: Vec<u8>) -> Result<(), SendError> {
        let size = size_in_frame(&record);
        if size > self.policy.frame_bytes {
            return Err(SendError::TooLarge);
        }
        let room = self.window.acquire_many(size as u32).await.map_err(|_| SendError::Broken)?;
        room.forget();
        self.orders.send(Order::Ship(record, Instant::now())).map_err(|_| SendError::Broken)
    }

    async fn finish(&self) -> Result<(), SendError> {
        let (done, wait) = oneshot::channel();
        self.orders.send(Order::Finish(done)).map_err(|_| SendError::Broken)?;
        wait.await.map_err(|_| SendError::Broken)
    }
}

enum Order {
    Ship(Vec<u8>, Instant),
    Finish(oneshot::Sender<()>),
}

struct Packer {
    link: Arc<dyn LinkWriter>,
    policy: Policy,
    window: Arc<Semaphore>,
    queue: mpsc::UnboundedReceiver<Order>,
    left_over: Option<(Vec<u8>, Instant)>,
    frames: u32,
}

impl Packer {
    async fn run(mut self) {
        if let Ok(Some(done)) = self.pack().await {
            let _ = done.send(());
        }
        self.window.close();
    }

    async fn pack(&mut self) -> Result<Option<oneshot::Sender<()>>, LinkBroken> {
        loop {
            let (first, taken) = match self.left_over.take() {
                Some(record) => record,
                None => match self.queue.recv().await {
                    Some(Order::Ship(record, taken)) => (record, taken),
                    Some(Order::Finish(done)) => return self.end(done).await,
                    None => return Ok(None),
                },
            };
            let mut content = Vec::new();
            append(&mut content, &first);
            let done = self.fill(&mut content, taken + Duration::from_millis(self.policy.linger_ms)).await;
            self.ship(content).await?;
            if let Some(done) = done {
                return self.end(done).await;
            }
        }
    }

    async fn fill(&mut self, content: &mut Vec<u8>, until: Instant) -> Option<oneshot::Sender<()>> {
        while let Ok(Some(order)) = timeout_at(until, self.queue.recv()).await {
            match order {
                Order::Finish(done) => return Some(done),
                Order::Ship(record, taken) if content.len() + size_in_frame(&record) > self.policy.frame_bytes => {
                    self.left_over = Some((record, taken));
                    return None;
                }
                Order::Ship(record, _) => append(content, &record),
            }
        }
        None
    }

    async fn ship(&mut self, content: Vec<u8>) -> Result<(), LinkBroken> {
        let room = content.len();
        let deflated = deflate(&content);
        let (kind, body) =
            if deflated.len() < content.len() { (FrameKind::Deflated, deflated) } else { (FrameKind::Stored, content) };
        self.write(kind, &body).await?;
        self.window.add_permits(room);
        Ok(())
    }

    async fn end(&mut self, done: oneshot::Sender<()>) -> Result<Option<oneshot::Sender<()>>, LinkBroken> {
        self.write(FrameKind::End, &[]).await?;
        Ok(Some(done))
    }

    async fn write(&mut self, kind: FrameKind, body: &[u8]) -> Result<(), LinkBroken> {
        let mut frame = vec![kind as u8];
        frame.extend(self.frames.to_be_bytes());
        frame.extend((body.len() as u32).to_be_bytes());
        frame.extend(checksum(&frame, body).to_be_bytes());
        frame.extend_from_slice(body);
        self.frames += 1;
        self.link.write(frame).await
    }
}

fn size_in_frame(record: &[u8]) -> usize {
    LENGTH_BYTES + record.len()
}

fn append(content: &mut Vec<u8>, record: &[u8]) {
    content.extend((record.len() as u32).to_be_bytes());
    content.extend_from_slice(record);
}

fn deflate(content: &[u8]) -> Vec<u8> {
    let mut deflated = Vec::new();
    DeflateEncoder::new(content, Compression::default()).read_to_end(&mut deflated).expect("a slice can be read");
    deflated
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
    content: Vec<u8>,
    handed_out: usize,
    frames: u32,
    over: Option<Result<(), ReceiveError>>,
}

#[async_trait]
impl TelemetryReceiver for Receiver {
    fn new(link: Arc<dyn LinkReader>, frame_bytes: usize) -> Self {
        Receiver { link, frame_bytes, content: Vec::new(), handed_out: 0, frames: 0, over: None }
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
        let (record, rest) = split(&self.content[self.handed_out..]).expect("a content is checked before it is kept");
        self.handed_out = self.content.len() - rest.len();
        Ok(Some(record.to_vec()))
    }
}

impl Receiver {
    async fn frame(&mut self) -> Result<Option<Vec<u8>>, ReceiveError> {
        let header = self.read(HEADER_BYTES).await?;
        let kind = header[0];
        let (number, length, sum) = (be(&header[1..5]), be(&header[5..9]) as usize, be(&header[9..13]));
        if length > self.frame_bytes && kind <= FrameKind::End as u8 {
            return Err(ReceiveError::TooLarge);
        }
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
            kind if kind == FrameKind::Deflated as u8 => inflate(&body, self.frame_bytes)?,
            kind if kind == FrameKind::End as u8 && body.is_empty() => return Ok(None),
            _ => return Err(corrupt("there is no such kind of frame")),
        };
        let mut rest = &content[..];
        while !rest.is_empty() {
            rest = split(rest).ok_or_else(|| corrupt("a record is longer than its frame"))?.1;
        }
        Ok(Some(content))
    }

    async fn read(&self, bytes: usize) -> Result<Vec<u8>, ReceiveError> {
        let mut all = Vec::with_capacity(bytes);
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

fn inflate(body: &[u8], limit: usize) -> Result<Vec<u8>, ReceiveError> {
    let mut content = Vec::new();
    let mut decoder = DeflateDecoder::new(body).take(limit as u64 + 1);
    decoder.read_to_end(&mut content).map_err(|_| corrupt("a body can't be inflated"))?;
    if content.len() > limit {
        return Err(ReceiveError::TooLarge);
    }
    Ok(content)
}

fn split(content: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = content.split_first_chunk::<LENGTH_BYTES>()?;
    rest.split_at_checked(u32::from_be_bytes(*length) as usize)
}

fn corrupt(reason: &str) -> ReceiveError {
    ReceiveError::Corrupt { reason: reason.to_owned() }
}
