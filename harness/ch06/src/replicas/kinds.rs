//! The kinds of answers: a change is answered with `Done`, and a read with the replicated value.

use harness::processes::answer_kinds::{AnswerKinds, Id, Kind, Scope, Wanted};

use super::Replicated;

const DONE: &str = "`Done`";
const VALUE: &str = "a value";

/// Which kind of answer each request asks for.
pub const fn answer_kinds<X: Replicated>() -> AnswerKinds<X> {
    AnswerKinds::new(Scope::EveryAnswer, wanted::<X>, given::<X>)
}

fn wanted<X: Replicated>(request: &X::Input) -> Option<Wanted> {
    Some(match X::request_parts(request) {
        (number, Some(_)) => Wanted::new(Id::Number(number), "a change", DONE),
        (number, None) => Wanted::new(Id::Number(number), "a read", VALUE),
    })
}

fn given<X: Replicated>(answer: &X::Output) -> Option<(Id, Kind)> {
    let (number, value) = X::answer_parts(answer);
    Some((Id::Number(number), if value.is_some() { VALUE } else { DONE }.into()))
}
