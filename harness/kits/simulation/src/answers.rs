//! Finds a request that gets two different answers.

use std::fmt;

use crate::value::{Output, Request, Value};

/// The requests of a run, each with its first answer.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(crate) struct FirstAnswers {
    requests: Vec<(Request, Option<Value>)>,
    /// The first answer that differs from an earlier one to its request.
    pub contradiction: Option<Contradiction>,
}

/// Two different answers to one request.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Contradiction {
    request: Value,
    first: Value,
    second: Value,
}

impl FirstAnswers {
    pub fn see_request(&mut self, request: &Request) {
        if self.requests.iter().all(|(known, _)| known != request) {
            self.requests.push((request.clone(), None));
        }
    }

    /// Two requests may be equal, and then an output answers the first of them that still waits.
    pub fn see_output(&mut self, output: &Output, is_answer_to: impl Fn(&Request) -> bool) {
        let mut answered = Vec::from_iter(self.requests.iter_mut().filter(|(it, _)| is_answer_to(it)));
        if let Some((_, first)) = answered.iter_mut().find(|(_, first)| first.is_none()) {
            *first = Some(output.value.clone());
        } else if answered.iter().all(|(_, first)| first.as_ref() != Some(&output.value))
            && let Some((request, Some(first))) = answered.first()
        {
            let [request, first, second] = [&request.value, first, &output.value].map(Value::clone);
            self.contradiction.get_or_insert(Contradiction { request, first, second });
        }
    }
}

impl fmt::Display for Contradiction {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [request, first, second] = [&self.request, &self.first, &self.second].map(Value::shortened);
        write!(out, "the request {request} was answered with {first}, and then with {second}")
    }
}
