//! The rules of `warm_up`. Each reads the history of one call, and returns a violation if the client broke the
//! contract. The rule of each stage includes those before it.

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;

use super::contract::{MAX_CALL_MS, MAX_WAIT_MS, TIMEOUT_MS, TRIES};
use super::world::{CLIENT, History};

// The titles of violations: the name of a check, or a sentence of the contract that has no check of its own.
pub const ANSWER: &str = "the_answer_is_returned";
pub const NO_ENDLESS_WAIT: &str = "no_wait_lasts_forever";
pub const TRIED_AGAIN: &str = "a_lost_message_is_tried_again";
const NONE_WITHOUT_ANSWER: &str = "A call that gets no answer returns None";
const FULL_TIMEOUT: &str = "A request gets its full timeout";
const GIVEN_UP_IN_TIME: &str = "A request is given up after its timeout";
const ALL_TRIES: &str = "A call uses all its tries before it gives up";
const NO_MORE_TRIES: &str = "A call gives up after its last try";
const STOPS_ASKING: &str = "A call that has an answer sends no more requests";

/// Stage 1, where nothing goes wrong: the call returns an answer, and it is the server's.
pub fn returns_the_answer(history: &History, _: &mut Evidence) -> Verdict {
    returns_what_it_received(history)?;
    if history.returned == Some(None) {
        let happened = "the call returned None before the server's answer arrived";
        return Err(Violation::of(ANSWER, happened, "the server's answer", format!("None at {} ms", history.ended_ms))
            .at(history.ended));
    }
    Ok(())
}

/// Stage 2: each request gets its time, and no more.
pub fn times_out(history: &History, _: &mut Evidence) -> Verdict {
    each_wait_fits(history)?;
    returns_what_it_received(history)
}

/// Stage 3: requests go on until an answer comes, or until the tries are used up.
pub fn tries_again(history: &History, evidence: &mut Evidence) -> Verdict {
    no_request_is_needless(history)?;
    times_out(history, evidence)?;
    if history.returned == Some(None) && history.requests.len() < TRIES {
        let sent = plural(history.requests.len() as u64, "request");
        let expected = format!("another request, up to {TRIES} in total");
        let actual = format!("None at {} ms", history.ended_ms);
        let loss = history.requests.iter().rev().find_map(|request| request.loss).filter(|loss| *loss < history.ended);
        let title = if loss.is_some() { TRIED_AGAIN } else { ALL_TRIES };
        let violation = Violation::of(title, format!("the call gave up after {sent}"), expected, actual);
        return Err(loss.into_iter().fold(violation.at(history.ended), Violation::because));
    }
    Ok(())
}

/// The call asks about its city, and returns the answer that it received, or `None` if it received none.
fn returns_what_it_received(history: &History) -> Verdict {
    let city = history.city;
    let Some(returned) = history.returned else {
        let expected = format!("a result within {MAX_CALL_MS} ms");
        let actual = format!("still waiting, after sending {}", plural(history.requests.len() as u64, "request"));
        let title =
            if history.requests.iter().any(|request| request.answer.is_some()) { ANSWER } else { NO_ENDLESS_WAIT };
        let violation =
            Violation::of(title, format!("the call had not returned after {MAX_CALL_MS} ms"), expected, actual);
        return Err(violation
            .with_remark_at_ms(history.ended_ms, CLIENT, "the time is over")
            .with_brief_diagram()
            .by_fine_print("The whole call"));
    };
    let violation = |title, happened: String, expected: String| {
        Violation::of(title, happened, expected, format!("{returned:?} at {} ms", history.ended_ms)).at(history.ended)
    };
    let about_the_city = || history.requests.iter().filter(|request| request.city == city);
    if about_the_city().next().is_none() {
        let expected = match history.requests.first() {
            Some(other) => format!("a request about {city:?}, not about {:?}", other.city),
            None => "a request; `server.ask(city)` sends it only when it is awaited".to_owned(),
        };
        return Err(violation(ANSWER, format!("the call returned without asking the server about {city}"), expected));
    }
    match about_the_city().find_map(|request| request.answer) {
        received if received.map(|answer| answer.degrees) == returned => Ok(()),
        Some(answer) => {
            let happened = format!("the server answered {}, but the call returned {returned:?}", answer.degrees);
            Err(violation(ANSWER, happened, format!("Some({})", answer.degrees)).because(answer.arrival))
        }
        None => {
            let happened = format!("the call returned {returned:?}, although no answer had arrived");
            Err(violation(NONE_WITHOUT_ANSWER, happened, "None, unless an answer arrives".into()))
        }
    }
}

/// After a request without an answer, the next request or the end of the call comes neither early nor late.
fn each_wait_fits(history: &History) -> Verdict {
    for (number, request) in (1..).zip(&history.requests).filter(|(_, request)| request.answer.is_none()) {
        let next = history.requests.get(number);
        let next_ms = next.map_or(history.ended_ms, |next| next.sent_ms);
        let waited_ms = next_ms - request.sent_ms;
        let expected = format!("a wait of {TIMEOUT_MS} ms");
        if waited_ms > MAX_WAIT_MS {
            let is_endless = next.is_none() && history.returned.is_none();
            let actual = format!("{} {waited_ms} ms", if is_endless { "still waiting after" } else { "a wait of" });
            let title = if is_endless { NO_ENDLESS_WAIT } else { GIVEN_UP_IN_TIME };
            let violation = Violation::of(
                title,
                format!("request {number} got no answer, and the call kept waiting"),
                expected,
                actual,
            );
            // A wait without an end is wrong whatever the tolerance is.
            return Err(match is_endless {
                true => violation.at(history.ended),
                false => violation
                    .with_remark_at_ms(request.sent_ms + MAX_WAIT_MS + 1, CLIENT, "still waits")
                    .by_fine_print("Waits"),
            });
        }
        // The end of the run may have cut the last wait short.
        if waited_ms < TIMEOUT_MS && (next.is_some() || history.returned.is_some()) {
            let happened = format!("the call did not wait long enough for the answer to request {number}");
            let violation = Violation::of(FULL_TIMEOUT, happened, expected, format!("a wait of {waited_ms} ms"));
            return Err(match next {
                Some(_) => violation.with_remark_at_ms(next_ms, CLIENT, format!("request {} is too early", number + 1)),
                None => violation.at(history.ended),
            });
        }
    }
    Ok(())
}

/// No request follows an answer, or the last try.
fn no_request_is_needless(history: &History) -> Verdict {
    for (number, request) in (1..).zip(&history.requests) {
        let mut earlier = history.requests[..number - 1].iter().filter_map(|earlier| earlier.answer);
        let actual = format!("request {number} at {} ms", request.sent_ms);
        let violation = match earlier.find(|answer| answer.at_ms <= request.sent_ms) {
            Some(answer) => {
                let happened = "the call sent another request, although it already had an answer";
                let expected = format!("Some({}), without another request", answer.degrees);
                Violation::of(STOPS_ASKING, happened, expected, actual).because(answer.arrival)
            }
            None if number > TRIES => {
                let happened = format!("the call sent more than {TRIES} requests");
                Violation::of(NO_MORE_TRIES, happened, format!("None after {TRIES} unanswered requests"), actual)
            }
            None => continue,
        };
        return Err(violation.with_remark_at_ms(request.sent_ms, CLIENT, format!("request {number} is one too many")));
    }
    Ok(())
}
