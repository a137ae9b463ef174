//! The user's sequential specification, in the form that the checker of linearizability needs.

use check::Client;
use check::linearizability::Limits;
use check::model::{Deterministic, Model};
use explore::Verdict;
use harness::processes::linearizable::LinearizableWorkload;
use harness::processes::{History, Run, Seen};

use crate::rejections;
use crate::system::{Handle, Own, Specification};
use crate::value::{Output, Request, Value};

/// The object that a system has to look like.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Object(pub(crate) Handle);

impl Object {
    fn specification(&self) -> &Specification {
        self.0.specification.as_ref().expect("only a system with a specification is checked against one")
    }
}

impl Specification {
    /// Whether a history is linearizable; `None` if the checker can't tell in about this many steps.
    ///
    /// The checker is much faster if it knows which requests only read. Nobody says so here, so it first assumes that of
    /// all kinds that were never seen to write. Then an order counts if no step has contradicted the assumption, and a
    /// violation only if it is found without the assumption too.
    pub(crate) fn judge(&self, history: &History<Own>, steps: u64) -> Option<Verdict> {
        const STEPS_FACTOR_WITHOUT_ASSUMPTION: u64 = 10;
        let known = self.writing_kinds.borrow().len();
        self.assumes_reads.set(true);
        let verdict = judge_within(history, steps);
        self.assumes_reads.set(false);
        if self.writing_kinds.borrow().len() > known {
            return self.judge(history, steps);
        }
        match verdict? {
            Ok(()) => Some(Ok(())),
            Err(_) => judge_within(history, STEPS_FACTOR_WITHOUT_ASSUMPTION * steps),
        }
    }
}

fn judge_within(history: &History<Own>, steps: u64) -> Option<Verdict> {
    let limits = Limits { steps, ..Limits::default() };
    if history.run.extra.rejections.is_none() {
        return history.linearizable_within(limits);
    }
    let facts = history.facts.iter().map(|it| Seen { at_us: it.at_us, node: it.node, event: it.event, fact: &it.fact });
    rejections::judge(&Own::object(&history.run), &Vec::from_iter(facts), limits)
}

impl Model for Object {
    type Input = Request;
    type Output = Value;
    type State = Value;
    type Key = ();

    fn key(&self, _: &Request) {}

    fn init(&self) -> Value {
        self.specification().initial.clone()
    }

    fn step(&self, state: &Value, input: &Request, output: Option<&Value>) -> Option<Value> {
        let specification = self.specification();
        let (next, answer) = (specification.apply)(state, &input.value);
        if next != *state {
            specification.writing_kinds.borrow_mut().insert(input.kind);
        }
        output.is_none_or(|output| *output == answer).then_some(next)
    }

    fn observes(&self, input: &Request, _: &Value) -> bool {
        let Specification { assumes_reads, writing_kinds, .. } = self.specification();
        assumes_reads.get() && !writing_kinds.borrow().contains(&input.kind)
    }

    fn label(&self, input: &Request, output: Option<&Value>) -> String {
        let input = &input.value;
        output.map_or_else(|| format!("{input:?}"), |output| format!("{input:?} → {output:?}"))
    }
}

impl Deterministic for Object {
    fn answer(&self, state: &Value, input: &Request) -> Value {
        (self.specification().apply)(state, &input.value).1
    }
}

impl LinearizableWorkload for Own {
    const IS_REPEATED: bool = true;

    type Object = Object;

    fn caller(request: &Request) -> Client {
        Client(request.number)
    }

    fn call(request: &Request) -> Request {
        request.clone()
    }

    fn returned(_: &Request, output: &Output) -> Option<Value> {
        Some(output.value.clone())
    }

    fn object(run: &Run<Handle>) -> Object {
        Object(run.extra.clone())
    }

    fn may_answer(Object(system): &Object, request: &Request, output: &Output) -> bool {
        system.is_result(request, output)
    }
}
