//! What a Redis connection asks of the gateway of its node.

use check::objects::MapInput;
use tokio::sync::oneshot;

/// A call to the store, with a channel for the values that its gets return.
pub struct Call {
    pub operations: Vec<MapInput>,
    pub found: oneshot::Sender<Vec<String>>,
}
