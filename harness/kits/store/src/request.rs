//! The requests that clients send to a key-value store.

use std::fmt;

use check::objects::{MapInput, quoted_key};
use harness::processes::answer_kinds::{Id, Kind, Wanted};
use serde::{Deserialize, Serialize};

// ANCHOR: request
/// The id of a request: the client, and the request's number at that client.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct RequestId {
    /// The client's number.
    pub client: u16,
    /// Of two requests of a client, the later one has the greater number. The first one has at least 1.
    pub number: u32,
}

/// An operation on the store. Under each key there is a string, empty at first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Operation {
    /// Reads the string under a key.
    Get {
        /// The key to read.
        key: String,
    },
    /// Replaces the string under a key.
    Put {
        /// The key to write.
        key: String,
        /// The new string.
        value: String,
    },
    /// Appends to the string under a key.
    Append {
        /// The key to append to.
        key: String,
        /// The text to append.
        value: String,
    },
}

/// What a client asks for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Request {
    /// The request's id.
    pub id: RequestId,
    /// What is to be done.
    pub operation: Operation,
}
// ANCHOR_END: request

sim::codec!(Request);

/// Short, since it is in most messages, and messages are shown with `Debug`: `c1#2` is the second request of c1.
impl fmt::Debug for RequestId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "c{}#{}", self.client, self.number)
    }
}

impl From<RequestId> for Id {
    fn from(RequestId { client, number }: RequestId) -> Id {
        Id::OfClient(client, number)
    }
}

// The kinds of answers of a store, by the names that its contract gives them.
const VALUE: &str = "`Value`";
const DONE: &str = "`Done`";

impl RequestId {
    /// The id and the kind of an answer to this request that is the result of a get.
    pub fn answered_with_value(self) -> (Id, Kind) {
        (self.into(), VALUE.into())
    }

    /// The id and the kind of an answer to this request that is the result of a put or an append.
    pub fn answered_with_done(self) -> (Id, Kind) {
        (self.into(), DONE.into())
    }
}

impl Request {
    /// The kind of answer that this request asks for.
    pub fn wanted(&self) -> Wanted {
        match self.operation {
            Operation::Get { .. } => Wanted::new(self.id.into(), "a get", VALUE),
            Operation::Put { .. } => Wanted::new(self.id.into(), "a put", DONE),
            Operation::Append { .. } => Wanted::new(self.id.into(), "an append", DONE),
        }
    }
}

impl Operation {
    /// The key that the operation is about.
    pub fn key(&self) -> &str {
        match self {
            Operation::Get { key } | Operation::Put { key, .. } | Operation::Append { key, .. } => key,
        }
    }

    /// The operation as a call of a [`Map`](check::objects::Map).
    pub fn call(&self) -> MapInput {
        match self.clone() {
            Operation::Get { key } => MapInput::Get { key },
            Operation::Put { key, value } => MapInput::Put { key, value },
            Operation::Append { key, value } => MapInput::Append { key, value },
        }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Get { key } => write!(out, "get {}", quoted_key(Short(key))),
            Operation::Put { key, value } => write!(out, "put {} \"{}\"", quoted_key(Short(key)), Short(value)),
            Operation::Append { key, value } => write!(out, "append {} \"{}\"", quoted_key(Short(key)), Short(value)),
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "is asked ({:?}): {}", self.id, self.operation)
    }
}

/// Displays a text. If the text is long, only its end is shown.
pub struct Short<'a>(pub &'a str);

impl fmt::Display for Short<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        const MAX_SHOWN: usize = 60;
        match self.0.char_indices().rev().nth(MAX_SHOWN) {
            Some((index, _)) => write!(out, "…{}", &self.0[index..]),
            None => out.write_str(self.0),
        }
    }
}
