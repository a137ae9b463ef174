//! The simulated environment of `fallacies`: one program, a directory, and the servers of a spam service.
//!
//! - `schedule`: the steps of a run.
//! - `service`: mails, scores, and what a server answers; `state`: what the steps have changed.
//! - `network`: the round trips; `proxy`: the program in another process.

mod network;
pub mod proxy;
pub mod schedule;
pub mod service;
pub mod state;

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use harness::async_run::{Played, play, sleep, timeout};
use harness::exercise::World;
use sim::{EventId, Lane, Seed, Tone, Trace};

use self::network::Network;
use self::schedule::{Host, Schedule, Step, Zone, name_mails};
use self::service::{Score, first_few};
use self::state::Traffic;
use super::contract::{FRESH_SECONDS, Filter, MAX_CALL_MS, Net};

/// The lane of the code under test.
pub const PROGRAM: Lane = Lane(0);

/// Each call is stopped after `MAX_CALL_MS`, and no schedule waits for nearly this long.
const LIMIT_MS: u64 = 3_600_000;

/// The code under test, with its network.
#[async_trait]
pub trait Program: Send {
    async fn scores(&mut self, mails: Vec<String>) -> Option<Vec<f64>>;
}

/// A filter in this process.
struct Local<C>(C, Arc<dyn Net>);

#[async_trait]
impl<C: Filter> Program for Local<C> {
    async fn scores(&mut self, mails: Vec<String>) -> Option<Vec<f64>> {
        self.0.scores(&*self.1, &mails).await
    }
}

/// Runs schedules against the code under test, in virtual time.
pub struct Internet {
    pub make: fn(Arc<dyn Net>) -> Box<dyn Program>,
}

impl Internet {
    /// The world with `C` as the filter.
    pub fn with<C: Filter>() -> Internet {
        Internet { make: |net| Box::new(Local(C::new(), net)) }
    }
}

/// Everything that was observed in a run.
pub struct History {
    pub steps: Vec<Step>,
    pub calls: Vec<Call>,
}

/// How a call has ended.
pub enum Ending {
    Scores(Vec<f64>),
    GaveUp,
    StillWaiting,
}

/// One call of the program.
pub struct Call {
    pub mails: Vec<Mail>,
    pub began_ms: u64,
    pub ended_ms: u64,
    pub ended: EventId,
    pub ending: Ending,
    pub traffic: Traffic,
    /// A server from which a right program gets scores, or why there is none.
    pub usable_server: Result<Host, &'static str>,
    /// Such a server in the program's own zone.
    pub free_server: Option<Host>,
}

/// A mail of a call.
pub struct Mail {
    pub number: u16,
    /// Every score that it has had, up to its current one.
    pub scores: Vec<Score>,
    /// How many of these were replaced too long ago to be used.
    pub outdated: usize,
    /// When its score had last reached the program before the call.
    pub scored_ms: Option<u64>,
}

impl World for Internet {
    type Setup = Zone;
    type Entry = Step;
    type History = History;

    fn play(&self, seed: Seed, schedule: &Schedule) -> Played<History> {
        let steps = schedule.entries.clone();
        play(seed, LIMIT_MS, Trace::new(["your program".to_owned()]), |run| async move {
            let network = Arc::new(Network::new(run.clone(), seed, schedule.setup));
            let program = run.keep(Arc::new(tokio::sync::Mutex::new((self.make)(network.clone()))));
            let mut calls: Vec<Call> = Vec::new();
            for step in &steps {
                match step {
                    Step::Call(mails) => calls.push(call(&network, &mut **program.lock().await, mails).await),
                    Step::Wait { seconds } => sleep(Duration::from_secs(*seconds)).await,
                    // What is there from the start needs no line of its own.
                    _ if calls.is_empty() => network.state().apply(step, run.now_ms()),
                    _ => {
                        run.note(Lane::WORLD, Tone::Fault, step.to_string());
                        network.state().apply(step, run.now_ms());
                    }
                }
                if calls.last().is_some_and(|call| matches!(call.ending, Ending::StillWaiting)) {
                    break;
                }
            }
            History { steps, calls }
        })
    }
}

/// Asks the program about these mails, and waits for at most `MAX_CALL_MS`.
async fn call(network: &Network, program: &mut dyn Program, numbers: &[u16]) -> Call {
    let run = &network.run;
    let began_ms = run.now_ms();
    let texts: Vec<String> = numbers.iter().map(|number| service::mail(network.seed, *number)).collect();
    let mails = numbers.iter().zip(&texts).map(|(number, text)| hand_out(network, *number, text)).collect();
    let usable_server = network.state().usable_server();
    let free_server = {
        let state = network.state();
        state.usable_machines().find(|machine| machine.zone == state.zone).map(|machine| machine.host)
    };
    run.note(PROGRAM, Tone::Plain, format!("scores({})", name_mails(numbers)));
    let (ending, tone, text) = match timeout(Duration::from_millis(MAX_CALL_MS), program.scores(texts)).await {
        Ok(Some(scores)) => {
            let text = format!("returns [{}]", first_few(&scores.iter().map(shown).collect::<Vec<_>>(), ", "));
            (Ending::Scores(scores), Tone::Plain, text)
        }
        Ok(None) => (Ending::GaveUp, Tone::Plain, "returns None".to_owned()),
        Err(_) => (Ending::StillWaiting, Tone::Bad, "is still waiting".to_owned()),
    };
    let ended = run.note(PROGRAM, tone, text);
    let traffic = std::mem::take(&mut network.state().traffic);
    Call { mails, began_ms, ended_ms: run.now_ms(), ended, ending, traffic, usable_server, free_server }
}

/// Notes that the program gets this mail now, and returns what is known about it.
fn hand_out(network: &Network, number: u16, text: &str) -> Mail {
    let mut state = network.state();
    state.mails.insert(text.to_owned(), number);
    let is_outdated = |changed_ms: &&u64| **changed_ms + FRESH_SECONDS * 1_000 + MAX_CALL_MS < network.run.now_ms();
    Mail {
        number,
        scores: (0..=state.changes_ms.len()).map(|changes| Score::of(network.seed, text, changes)).collect(),
        outdated: state.changes_ms.iter().filter(is_outdated).count(),
        scored_ms: state.scored_ms.get(&number).copied(),
    }
}

/// A program's number, without the errors of rounding and without hundreds of digits.
pub fn shown(score: &f64) -> String {
    if score.abs() < 1e6 { ((score * 1e6).round() / 1e6).to_string() } else { format!("{score:e}") }
}
