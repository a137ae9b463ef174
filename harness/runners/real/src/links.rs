//! Frames between nodes, over TCP on the loopback address.
//!
//! A link promises what the simulated network does, and no more: a frame arrives or it does not. Nobody ever waits for
//! another node. Frames to a node that is down, or that stopped reading long ago, are lost.

use std::collections::BTreeMap;
use std::io;
use std::net::Ipv4Addr;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use sim::NodeId;
use sim::codec::{self, Blob};
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc::{Receiver, Sender, channel};

use crate::marks::Ceilings;

/// How many frames may wait at each end of a link.
const QUEUE: usize = 1_024;

/// The maximum size of a frame. A peer that announces more is not a node. The first four bytes of an HTTP request
/// announce more.
const MAX_BYTES: u32 = 1 << 28;

/// How long opening a connection may take. On the loopback address it takes microseconds, but Windows tries a closed port
/// again for two seconds before it gives up.
const MAX_CONNECT_TIME: Duration = Duration::from_millis(100);

/// A unit of data sent from one node to another.
#[derive(Debug, Serialize, Deserialize)]
pub struct Frame {
    /// See [`Identity::cluster`](crate::control::Identity::cluster).
    pub cluster: u64,
    pub from: NodeId,
    pub to: NodeId,
    /// When the frame was sent, on a clock that respects causality.
    pub sent_us: u64,
    /// The request ids that the sender knows of.
    pub ceilings: Ceilings,
    pub kind: Kind,
    pub body: Blob,
}

/// The kind of a frame's body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    /// A message of the learner's code.
    Message,
    /// A request to a store, forwarded.
    Request,
    /// The answer to a request, on its way to the node that acts as its client.
    Answer,
}

/// The sending ends of the links to other nodes.
#[derive(Default)]
pub struct Links(BTreeMap<NodeId, Sender<Frame>>);

impl Links {
    /// From now on a node is reached at this port.
    pub fn set(&mut self, node: NodeId, port: u16) {
        let (sender, frames) = channel(QUEUE);
        tokio::spawn(write(port, frames));
        self.0.insert(node, sender);
    }

    pub fn send(&self, frame: Frame) {
        if let Some(link) = self.0.get(&frame.to) {
            link.try_send(frame).ok();
        }
    }
}

/// Opens a connection that sends without delay: most frames are short, and somebody is waiting for them.
pub async fn connect(port: u16) -> io::Result<TcpStream> {
    let stream = tokio::time::timeout(MAX_CONNECT_TIME, TcpStream::connect((Ipv4Addr::LOCALHOST, port))).await??;
    stream.set_nodelay(true)?;
    Ok(stream)
}

/// Listens on this port (any port for 0), and spawns a task for each connection. Returns the port.
pub async fn serve<F>(port: u16, each: impl Fn(TcpStream) -> F + Send + 'static) -> io::Result<u16>
where
    F: Future<Output = io::Result<()>> + Send + 'static,
{
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await?;
    let port = listener.local_addr()?.port();
    tokio::spawn(async move {
        loop {
            match listener.accept().await {
                Ok((stream, _)) => {
                    stream.set_nodelay(true).ok();
                    tokio::spawn(each(stream));
                }
                // Too many open files, most likely: some will be closed.
                Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
            }
        }
    });
    Ok(port)
}

/// Listens on any port. Returns the port, and the frames of this cluster that arrive there.
pub async fn listen(cluster: u64) -> io::Result<(u16, Receiver<Frame>)> {
    let (sender, frames) = channel(QUEUE);
    Ok((serve(0, move |stream| read(stream, cluster, sender.clone())).await?, frames))
}

async fn read(stream: TcpStream, cluster: u64, frames: Sender<Frame>) -> io::Result<()> {
    let mut stream = BufReader::with_capacity(1 << 16, stream);
    loop {
        let length = stream.read_u32().await?;
        if length > MAX_BYTES {
            return Ok(());
        }
        let mut bytes = vec![0; length as usize];
        stream.read_exact(&mut bytes).await?;
        let Some(frame) = codec::load::<Frame>(&bytes).filter(|frame| frame.cluster == cluster) else { return Ok(()) };
        frames.send(frame).await.ok();
    }
}

async fn write(port: u16, mut frames: Receiver<Frame>) {
    let mut stream = None;
    let mut batch = Vec::new();
    while frames.recv_many(&mut batch, QUEUE).await > 0 {
        let mut bytes = Vec::new();
        for frame in batch.drain(..).map(|frame| codec::save(&frame)) {
            bytes.extend(u32::try_from(frame.len()).unwrap_or(u32::MAX).to_be_bytes());
            bytes.extend(frame);
        }
        if stream.is_none() {
            stream = connect(port).await.ok();
        }
        if let Some(open) = &mut stream
            && open.write_all(&bytes).await.is_err()
        {
            stream = None;
        }
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    /// Linux does not answer when a listener's backlog is full, which is how a closed port on Windows looks at first.
    #[tokio::test]
    async fn a_port_that_does_not_answer_is_given_up() {
        let socket = tokio::net::TcpSocket::new_v4().unwrap();
        socket.bind((Ipv4Addr::LOCALHOST, 0).into()).unwrap();
        let listener = socket.listen(1).unwrap();
        let mut open = Vec::new();
        let error = loop {
            match connect(listener.local_addr().unwrap().port()).await {
                Ok(stream) => open.push(stream),
                Err(error) => break error,
            }
        };
        assert_eq!((error.kind(), error.raw_os_error()), (io::ErrorKind::TimedOut, None), "the system gave up first");
    }
}
