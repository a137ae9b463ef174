//! The user's requests, outputs and states, with their types erased.

use std::any::Any;
use std::cell::OnceCell;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use sim::digest::digest;
use sim::{Codec, Process, codec};

/// Every type that derives `Clone`, `Debug`, `Serialize` and `Deserialize`.
pub trait PlainData: Clone + fmt::Debug + Serialize + DeserializeOwned + 'static {}

impl<T: Clone + fmt::Debug + Serialize + DeserializeOwned + 'static> PlainData for T {}

/// Every [`Process`] that derives `Debug`, and whose requests and outputs are [`PlainData`].
pub trait Simulated: Process<Input: PlainData, Output: PlainData> + fmt::Debug {}

impl<N: Process<Input: PlainData, Output: PlainData> + fmt::Debug> Simulated for N {}

const SAME_TYPE: &str = "a value is read as the type that it was made of";

trait Shown: Any + fmt::Debug {}

impl<T: Any + fmt::Debug> Shown for T {}

struct Identified<T: ?Sized> {
    bytes: Vec<u8>,
    value: T,
}

/// A value that has come as bytes. Only the code that reads it knows its type, so it is decoded then.
struct Encoded {
    /// Its `Debug` text.
    text: String,
    decoded: OnceCell<Box<dyn Any>>,
}

impl fmt::Debug for Encoded {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.text)
    }
}

/// A value of the user's. Two are equal if their bytes are.
#[derive(Clone)]
pub struct Value(Rc<Identified<dyn Shown>>);

impl Value {
    pub fn of<T: PlainData>(value: T) -> Self {
        Value(Rc::new(Identified { bytes: codec::save(&value), value }))
    }

    /// A node, which can't be serialized. Its hash stands for its bytes, so two that are equal may differ.
    pub fn of_node<T: Any + fmt::Debug + Hash>(value: T) -> Self {
        Value(Rc::new(Identified { bytes: digest(&value).to_le_bytes().into(), value }))
    }

    /// A state of a specification. Its `Debug` tells two apart even if a `Hash` that was written by hand does not.
    pub fn of_object<T: Any + fmt::Debug + Hash>(value: T) -> Self {
        Value(Rc::new(Identified { bytes: digest(&(&value, format!("{value:?}"))).to_le_bytes().into(), value }))
    }

    fn encoded(bytes: Vec<u8>, text: String) -> Self {
        Value(Rc::new(Identified { bytes, value: Encoded { text, decoded: OnceCell::new() } }))
    }

    /// A node or a state of a specification.
    pub fn state<T: Any>(&self) -> &T {
        (&self.0.value as &dyn Any).downcast_ref().expect(SAME_TYPE)
    }

    /// A request or an output.
    pub fn data<T: PlainData>(&self) -> &T {
        let value = &self.0.value as &dyn Any;
        let decode = || Box::new(codec::load::<T>(self.bytes()).expect(SAME_TYPE)) as Box<dyn Any>;
        let value = value.downcast_ref::<Encoded>().map_or(value, |encoded| &**encoded.decoded.get_or_init(decode));
        value.downcast_ref().expect(SAME_TYPE)
    }

    /// Its `Debug` text, cut off if it is long.
    pub fn shortened(&self) -> String {
        const MAX_CHARS: usize = 400;
        let text = format!("{self:?}");
        text.char_indices().nth(MAX_CHARS).map_or_else(|| text.clone(), |(end, _)| format!("{}…", &text[..end]))
    }

    pub fn bytes(&self) -> &[u8] {
        &self.0.bytes
    }
}

impl fmt::Debug for Value {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.value.fmt(out)
    }
}

impl Codec for Value {
    fn to_bytes(&self) -> Vec<u8> {
        codec::save(&(self.bytes(), format!("{self:?}")))
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (bytes, text) = codec::load(bytes)?;
        Some(Value::encoded(bytes, text))
    }
}

impl PartialEq for Value {
    fn eq(&self, other: &Self) -> bool {
        self.bytes() == other.bytes()
    }
}

impl Eq for Value {}

impl PartialOrd for Value {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Value {
    fn cmp(&self, other: &Self) -> Ordering {
        self.bytes().cmp(other.bytes())
    }
}

impl Hash for Value {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.bytes().hash(hasher);
    }
}

/// A request. A retry has the number of its first attempt, and all other requests of a run have different numbers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Request {
    pub(crate) number: u64,
    /// Its position among the declared kinds of requests; `None` if a script has made it.
    pub(crate) kind: Option<usize>,
    pub(crate) value: Value,
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "is asked: {:?}", self.value)
    }
}

/// An output of a node.
#[derive(Clone)]
pub struct Output {
    pub(crate) value: Value,
    /// The number of the request whose handler has made it. Only a system with rejections records that.
    pub(crate) during_request: Option<u64>,
}

impl fmt::Display for Output {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "outputs {:?}", self.value)
    }
}

/// A copy of a node after a handler. It is empty if no condition could read it, and for a real process.
#[derive(PartialEq)]
pub struct Snapshot(pub(crate) Option<Value>);

impl Codec for Request {
    fn to_bytes(&self) -> Vec<u8> {
        codec::save(&(self.number, self.kind, self.value.to_bytes()))
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (number, kind, bytes): (_, _, Vec<u8>) = codec::load(bytes)?;
        Some(Request { number, kind, value: Value::from_bytes(&bytes)? })
    }
}

impl Codec for Output {
    fn to_bytes(&self) -> Vec<u8> {
        let Output { value, during_request } = self;
        match during_request {
            Some(number) => codec::save(&(value.bytes(), format!("{value:?}"), number)),
            None => value.to_bytes(),
        }
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        if let Some(value) = Value::from_bytes(bytes) {
            return Some(Output { value, during_request: None });
        }
        let (bytes, text, number) = codec::load(bytes)?;
        Some(Output { value: Value::encoded(bytes, text), during_request: Some(number) })
    }
}

/// A search tells snapshots apart by their bytes. Only real processes decode them, and theirs are empty.
impl Codec for Snapshot {
    fn to_bytes(&self) -> Vec<u8> {
        self.0.as_ref().map_or_else(Vec::new, |node| node.bytes().to_vec())
    }

    fn from_bytes(_: &[u8]) -> Option<Self> {
        Some(Snapshot(None))
    }
}
