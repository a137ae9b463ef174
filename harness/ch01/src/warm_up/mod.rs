//! **A first call.** Ask a server, stop waiting when it is silent, and try again.
//!
//! - [`contract`]: what you implement ([`Weather`]) and what you are given ([`Server`]).
//! - `scenarios`: the faults of each run.
//! - `world`: how a run is played, and the history that it records.
//! - `rules`: what must hold.
//! - `proxy`: the client in another process.

pub mod contract;
mod proxy;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{promise, runs};
use harness::serve::Service;

pub use contract::{MAX_CALL_MS, MAX_WAIT_MS, Server, TIMEOUT_MS, TRIES, Weather};
use world::{ANSWERED, Call, LOST, Network};

/// The exercise, with `C` as the client.
pub fn exercise<C: Weather>() -> Exercise {
    table(|server, city| Box::pin(async move { C::temperature(&*server, city).await }))
}

/// The exercise, with the client in a process of its own.
pub fn remote() -> Exercise {
    table(|server, city| Box::pin(proxy::temperature(server, city)))
}

/// The service that such a process runs, with `C` as the client.
pub fn serve<C: Weather>() -> Box<dyn Service> {
    proxy::serve::<C>()
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
fn table(call: Call) -> Exercise {
    let promise = promise::<Network>;
    let promises = vec![
        promise(rules::ANSWER, rules::returns_the_answer, &[ANSWERED]).random(
            "no_fault",
            runs(30),
            scenarios::no_fault,
        ),
        promise(rules::NO_ENDLESS_WAIT, rules::times_out, &[ANSWERED, LOST])
            .random("slow", runs(6), scenarios::slow)
            .scripted("down", runs(1), scenarios::down),
        promise(rules::TRIED_AGAIN, rules::tries_again, &[ANSWERED, LOST])
            .random("losses", runs(12), scenarios::losses)
            .scripted("down", runs(1), scenarios::down),
    ];
    Exercise::from_table("ch01", "warm_up", Network { call }, promises)
}
