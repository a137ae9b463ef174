//! The simulated environment of `warm_up`: one call of the client under test, and a server behind a faulty network.

use std::fmt;
use std::future::pending;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use explore::Schedule;
use harness::async_run::{AsyncRun, Played, play, sleep, timeout};
use harness::exercise::World;
use rand::RngExt;
use sim::{EventId, Lane, Seed, Tone, Trace};

use super::contract::{MAX_CALL_MS, Server};

/// Evidence that the client got an answer.
pub const ANSWERED: &str = "a request is answered";

/// Evidence that the client had to do without one.
pub const LOST: &str = "a request gets no answer";

pub const CLIENT: Lane = Lane(0);
const SERVER: Lane = Lane(1);

/// How long a message travels.
const ONE_WAY_MS: u64 = 5;

/// The city that the call is about.
pub type City = &'static str;

/// Calls the code under test.
pub type Call = fn(Arc<dyn Server>, City) -> Pin<Box<dyn Future<Output = Option<i32>>>>;

/// A fault of the server or the network. Requests are counted from 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Fault {
    Slow { answer_ms: u64 },
    Down,
    RequestLost { request: usize },
    AnswerLost { request: usize },
}

impl fmt::Display for Fault {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fault::Slow { answer_ms } => write!(out, "the server is slow: an answer takes {answer_ms} ms"),
            Fault::Down => out.write_str("the server is down"),
            Fault::RequestLost { request } => write!(out, "request {request} is lost"),
            Fault::AnswerLost { request } => write!(out, "the answer to request {request} is lost"),
        }
    }
}

/// Everything that was observed in a run.
pub struct History {
    pub city: City,
    pub requests: Vec<Request>,
    /// The result of the call; `None` if it was still waiting when its time was over.
    pub returned: Option<Option<i32>>,
    pub ended_ms: u64,
    pub ended: EventId,
}

/// A request that the client sent.
pub struct Request {
    pub city: String,
    pub sent_ms: u64,
    /// Its answer, if the client was still waiting when that came.
    pub answer: Option<Answer>,
    /// The event at which the request or its answer was lost.
    pub loss: Option<EventId>,
}

/// An answer that reached the client.
#[derive(Clone, Copy)]
pub struct Answer {
    pub degrees: i32,
    pub at_ms: u64,
    pub arrival: EventId,
}

/// Runs schedules against the code under test, in virtual time.
pub struct Network {
    pub call: Call,
}

impl World for Network {
    type Setup = City;
    type Entry = Fault;
    type History = History;

    fn play(&self, seed: Seed, schedule: &Schedule<City, Fault>) -> Played<History> {
        let city = schedule.setup;
        let faults = schedule.entries.clone();
        let trace = Trace::new(["client", "server"].map(str::to_owned));
        // The call is stopped after `MAX_CALL_MS`, so any longer limit for the run would do.
        play(seed, 2 * MAX_CALL_MS, trace, |async_run| async move {
            let link = Arc::new(Link { async_run: async_run.clone(), seed, faults, requests: Mutex::default() });
            async_run.note(CLIENT, Tone::Plain, format!("temperature({city:?})"));
            let mut call = (self.call)(link.clone(), city);
            let returned = timeout(Duration::from_millis(MAX_CALL_MS), &mut call).await.ok();
            let ended = match returned {
                Some(result) => async_run.note(CLIENT, Tone::Plain, format!("returns {result:?}")),
                None => async_run.note(CLIENT, Tone::Bad, "has not returned"),
            };
            // Taken before the call is dropped, or the trace would say that the client gave its request up.
            let requests = std::mem::take(&mut *link.requests());
            History { city, requests, returned, ended_ms: async_run.now_ms(), ended }
        })
    }
}

/// The server, as the client reaches it.
struct Link {
    async_run: AsyncRun,
    seed: Seed,
    faults: Vec<Fault>,
    requests: Mutex<Vec<Request>>,
}

impl Link {
    fn requests(&self) -> MutexGuard<'_, Vec<Request>> {
        self.requests.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Carries a request to the server, and its answer back. The error is the event at which one of them is lost.
    async fn round_trip(&self, request: usize, city: &str) -> Result<Answer, EventId> {
        let async_run = &self.async_run;
        let one_way = Duration::from_millis(ONE_WAY_MS);
        let message = async_run.send(CLIENT, SERVER, format!("request {request}: {city}?"));
        let is_down = self.faults.contains(&Fault::Down);
        if is_down || self.faults.contains(&Fault::RequestLost { request }) {
            return Err(async_run.lost(CLIENT, message, if is_down { "down" } else { "lost" }));
        }
        sleep(one_way).await;
        async_run.receive(SERVER, message);
        for fault in &self.faults {
            if let Fault::Slow { answer_ms } = fault {
                async_run.note(SERVER, Tone::Fault, "is slow");
                sleep(Duration::from_millis(answer_ms - 2 * ONE_WAY_MS)).await;
            }
        }
        let degrees = self.seed.part(city, 0).stream("degrees").random_range(-20..=40);
        let message = async_run.send(SERVER, CLIENT, format!("{degrees} degrees"));
        if self.faults.contains(&Fault::AnswerLost { request }) {
            return Err(async_run.lost(SERVER, message, "lost"));
        }
        sleep(one_way).await;
        Ok(Answer { degrees, at_ms: async_run.now_ms(), arrival: async_run.receive(CLIENT, message) })
    }
}

#[async_trait]
impl Server for Link {
    async fn ask(&self, city: &str) -> i32 {
        self.async_run.enter().await;
        let request = {
            let mut requests = self.requests();
            requests.push(Request {
                city: city.to_owned(),
                sent_ms: self.async_run.now_ms(),
                answer: None,
                loss: None,
            });
            requests.len()
        };
        let _waiting = RequestGuard { link: self, request };
        let result = self.round_trip(request, city).await;
        if let Some(request) = self.requests().get_mut(request - 1) {
            request.answer = result.ok();
            request.loss = result.err();
        }
        let Ok(answer) = result else {
            self.async_run.count(LOST);
            return pending().await;
        };
        self.async_run.count(ANSWERED);
        answer.degrees
    }
}

/// Records in the trace when a request is given up.
struct RequestGuard<'a> {
    link: &'a Link,
    request: usize,
}

impl Drop for RequestGuard<'_> {
    fn drop(&mut self) {
        if self.link.requests().get(self.request - 1).is_some_and(|request| request.answer.is_none()) {
            self.link.async_run.note(CLIENT, Tone::Plain, format!("gives up request {}", self.request));
        }
    }
}
