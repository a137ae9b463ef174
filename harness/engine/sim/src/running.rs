//! Which handler of which node is running, for the report of a panic or a hang.

use std::fmt;
use std::sync::atomic::AtomicU32;
use std::sync::atomic::Ordering::Relaxed;

use crate::node_id::NodeId;

/// One of the four functions of a [`Process`](crate::Process).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum HandlerKind {
    /// `boot`.
    Boot,
    /// `on_message`.
    Message,
    /// `on_timer`.
    Timer,
    /// `on_input`.
    Input,
}

/// A handler that was called and has not returned. It is displayed as `n2's on_message`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Running {
    /// The node.
    pub node: NodeId,
    /// The handler.
    pub kind: HandlerKind,
}

impl fmt::Display for Running {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match self.kind {
            HandlerKind::Boot => "boot",
            HandlerKind::Message => "on_message",
            HandlerKind::Timer => "on_timer",
            HandlerKind::Input => "on_input",
        };
        write!(out, "{}'s {name}", self.node)
    }
}

const KINDS: [HandlerKind; 4] = [HandlerKind::Boot, HandlerKind::Message, HandlerKind::Timer, HandlerKind::Input];

/// The running handler as a number, or 0.
static CURRENT: AtomicU32 = AtomicU32::new(0);

#[inline]
pub(crate) fn begin(node: NodeId, kind: HandlerKind) {
    CURRENT.store(1 + (node.index() * KINDS.len()) as u32 + kind as u32, Relaxed);
}

#[inline]
pub(crate) fn end() {
    CURRENT.store(0, Relaxed);
}

/// The handler that is running, as another thread sees it. This is only for a program that makes one run at a time.
pub fn current() -> Option<Running> {
    let number = CURRENT.load(Relaxed).checked_sub(1)? as usize;
    Some(Running { node: NodeId::new(number / KINDS.len()), kind: KINDS[number % KINDS.len()] })
}
