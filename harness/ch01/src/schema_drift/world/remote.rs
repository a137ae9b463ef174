//! Runs the untrusted code under test in a sandboxed process, and calls it from the grader.
//!
//! A document is sent as a flat list of tokens, each value before its contents. The receiver of an untrusted list
//! tracks the depth while it rebuilds the document, and stops in time. This matters because every operation on a
//! document is recursive.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use harness::serve::{self, Service};
use runtime::remote::{Line, refuse, spawn};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::schema_drift::contract::{
    Change, NoSharedVersion, Order, OrderSchema, SchemaError, Value, Version, Versions,
};

/// The maximum length of an answer, in bytes. The largest documents of the checks have a little over 800,000.
const MAX_BYTES: usize = 1 << 20;

/// How deeply values may be nested in an answer. Documents within the limits have at most 24 levels. Any limit would do
/// that is above that, and too low to overflow the stack.
const MAX_LEVELS: usize = 64;

/// A request to the programs.
#[derive(Debug, Serialize, Deserialize)]
enum Call {
    Read(Version, FlatDocument),
    Write(Version, Order),
    Modify(Version, FlatDocument, Change),
    Negotiate(Versions, Versions),
}

/// A document as a flat list of tokens.
#[derive(Debug, Serialize, Deserialize)]
struct FlatDocument(Vec<Token>);

#[derive(Debug, Serialize, Deserialize)]
enum Token {
    Null,
    Bool(bool),
    Integer(i64),
    Float(f64),
    Text(String),
    /// A list: this many values follow.
    List(usize),
    /// A record: this many names follow, each with a value after it.
    Record(usize),
    /// The name of a field.
    Name(String),
}

impl FlatDocument {
    fn of(document: &Value) -> Self {
        let mut flat = FlatDocument(Vec::new());
        flat.put(document);
        flat
    }

    fn put(&mut self, value: &Value) {
        match value {
            Value::Null => self.0.push(Token::Null),
            Value::Bool(value) => self.0.push(Token::Bool(*value)),
            Value::Integer(value) => self.0.push(Token::Integer(*value)),
            Value::Float(value) => self.0.push(Token::Float(*value)),
            Value::Text(value) => self.0.push(Token::Text(value.clone())),
            Value::List(values) => {
                self.0.push(Token::List(values.len()));
                values.iter().for_each(|value| self.put(value));
            }
            Value::Record(fields) => {
                self.0.push(Token::Record(fields.len()));
                for (name, value) in fields {
                    self.0.push(Token::Name(name.clone()));
                    self.put(value);
                }
            }
        }
    }

    /// Rebuilds the document. `None` if the tokens are not a document, or are nested more deeply than any honest
    /// document.
    fn document(self) -> Option<Value> {
        let mut tokens = self.0.into_iter();
        let document = value(&mut tokens, MAX_LEVELS)?;
        tokens.next().is_none().then_some(document)
    }
}

/// The next value. Every list element and every field takes at least one token, so a forged count soon runs out of
/// tokens.
fn value(tokens: &mut impl Iterator<Item = Token>, levels: usize) -> Option<Value> {
    let levels = levels.checked_sub(1)?;
    Some(match tokens.next()? {
        Token::Null => Value::Null,
        Token::Bool(value) => Value::Bool(value),
        Token::Integer(value) => Value::Integer(value),
        Token::Float(value) => Value::Float(value),
        Token::Text(value) => Value::Text(value),
        Token::List(count) => {
            let mut values = Vec::new();
            for _ in 0..count {
                values.push(value(tokens, levels)?);
            }
            Value::List(values)
        }
        Token::Record(count) => {
            let mut fields = BTreeMap::new();
            for _ in 0..count {
                let Token::Name(name) = tokens.next()? else { return None };
                fields.insert(name, value(tokens, levels)?);
            }
            Value::Record(fields)
        }
        Token::Name(_) => return None,
    })
}

fn document(flat: FlatDocument) -> Value {
    flat.document().unwrap_or_else(|| refuse("a document that could not be decoded, or that is nested too deeply"))
}

/// The checker's end of the connection.
pub struct Remote(Mutex<Line>);

impl Remote {
    fn ask<A: DeserializeOwned>(&self, call: &Call) -> A {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).ask_for(call, MAX_BYTES)
    }
}

impl OrderSchema for Remote {
    fn new() -> Self {
        Remote(Mutex::new(spawn()))
    }

    fn read(&self, version: Version, document: &Value) -> Result<Order, SchemaError> {
        self.ask(&Call::Read(version, FlatDocument::of(document)))
    }

    fn write(&self, version: Version, order: &Order) -> Value {
        document(self.ask(&Call::Write(version, order.clone())))
    }

    fn modify(&self, version: Version, old: &Value, change: &Change) -> Result<Value, SchemaError> {
        let modified: Result<FlatDocument, SchemaError> =
            self.ask(&Call::Modify(version, FlatDocument::of(old), change.clone()));
        modified.map(document)
    }

    fn negotiate(&self, ours: Versions, theirs: Versions) -> Result<u32, NoSharedVersion> {
        self.ask(&Call::Negotiate(ours, theirs))
    }
}

/// The sandbox's end of the connection. The learner's object is created during the first call, so a panic in its
/// constructor is a panic of that call.
pub struct Served<S>(Option<S>);

impl<S> Served<S> {
    pub fn new() -> Self {
        Served(None)
    }
}

impl<S: OrderSchema> Service for Served<S> {
    fn serve(&mut self, request: &[u8]) -> Vec<u8> {
        dispatch(self.0.get_or_insert_with(S::new), serve::order(request))
    }
}

fn dispatch(schema: &dyn OrderSchema, call: Call) -> Vec<u8> {
    match call {
        Call::Read(version, flat) => serve::answer(&schema.read(version, &document(flat))),
        Call::Write(version, order) => serve::answer(&FlatDocument::of(&schema.write(version, &order))),
        Call::Modify(version, flat, change) => {
            let modified = schema.modify(version, &document(flat), &change);
            serve::answer(&modified.map(|document| FlatDocument::of(&document)))
        }
        Call::Negotiate(ours, theirs) => serve::answer(&schema.negotiate(ours, theirs)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lists(depth: usize) -> FlatDocument {
        FlatDocument((1..depth).map(|_| Token::List(1)).chain([Token::Null]).collect())
    }

    #[test]
    fn a_document_is_the_same_after_a_round_trip() {
        let inner = Value::Record([("a".to_owned(), Value::Float(-0.0)), ("b".to_owned(), Value::List(vec![]))].into());
        let text = Value::Text("ß".to_owned());
        let document = Value::List(vec![Value::Null, Value::Bool(true), Value::Integer(i64::MIN), text, inner]);
        assert_eq!(FlatDocument::of(&document).document(), Some(document));
    }

    #[test]
    fn tokens_that_are_not_a_document_are_refused() {
        let name = || Token::Name("a".to_owned());
        let cases = [
            vec![],
            vec![Token::Null, Token::Null],
            vec![Token::List(usize::MAX), Token::Null],
            vec![Token::Record(1), Token::Null, Token::Null],
            vec![Token::Record(1), name()],
            vec![name()],
        ];
        for flat in cases {
            assert_eq!(FlatDocument(flat).document(), None);
        }
    }

    #[test]
    fn a_document_that_is_too_deep_is_refused_before_it_is_built() {
        assert!(lists(MAX_LEVELS).document().is_some());
        assert_eq!(lists(MAX_LEVELS + 1).document(), None);
        assert_eq!(lists(1_000_000).document(), None);
    }
}
