//! Connects the contract to the simulator: the types that nodes exchange with their clients, how a scheduled request is
//! made, how a failing run may be shrunk, and what a person may do in the interactive playground.

use std::fmt;

use harness::NodeId;
use harness::processes::{Allow, History, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use serde::Serialize;
use sim::Protocol;
use tell::short_run;

use super::VALUES_SURVIVE;
use super::contract::{Aim, Answer, Config, MAX_CRASHES, MAX_MESSAGES, MAX_VALUES, Request};

/// The marker type that stands for this exercise in generic code.
pub struct Gossiping;

impl Protocol for Gossiping {
    type Config = Config;
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();
}

sim::codec!(Config, Request, Answer);

/// A request as a schedule stores it. To hand in a value is to ask a node to broadcast it.
#[derive(Clone, Copy, Debug, Serialize)]
pub enum Ask {
    /// Hand in this value.
    Broadcast(u64),
    /// Hand in the next value: 0 first, and then each of the other values below [`MAX_VALUES`], out of order.
    Next,
    /// Hand in 0 first, and then the last value plus this number, with wraparound.
    Plus(u64),
    /// Ask which values the node has.
    Read,
}

impl Workload for Gossiping {
    type Ask = Ask;
    type Extra = Aim;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.shorter_faults().fewer_nodes(&[2, 3, 4, 5, 6, 7]);

    /// The runs of this promise are repeated with further crashes at disk operations.
    const DURABLE: &[&str] = &[VALUES_SURVIVE];

    /// No schedule has more than one kind of request for values, so smaller numbers still give different values.
    fn values(request: &mut Ask) -> Vec<&mut u64> {
        match request {
            Ask::Broadcast(number) | Ask::Plus(number) => vec![number],
            Ask::Next | Ask::Read => Vec::new(),
        }
    }

    fn most_crashes(_: &Run<Aim>, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    fn max_messages(_: &Run<Aim>) -> u64 {
        MAX_MESSAGES
    }

    fn configs(schedule: &Schedule<Gossiping>) -> Vec<Config> {
        vec![Config { aim: schedule.setup.extra }; schedule.setup.nodes]
    }

    fn step(request: &Ask, _: NodeId, history: &History<Gossiping>) -> Step<Gossiping> {
        /// Coprime to `MAX_VALUES`, so that no value repeats.
        const STRIDE: u64 = 37;
        let last =
            history.last_request(|earlier| if let Request::Broadcast(value) = earlier { Some(*value) } else { None });
        Step::Ask(match request {
            Ask::Broadcast(value) => Request::Broadcast(*value),
            Ask::Next => Request::Broadcast(last.map_or(0, |last| (last + MAX_VALUES - STRIDE) % MAX_VALUES)),
            Ask::Plus(step) => Request::Broadcast(last.map_or(0, |last| last.wrapping_add(*step))),
            Ask::Read => Request::Read,
        })
    }

    fn reworded(request: &Ask) -> Option<String> {
        Some(match request {
            Ask::Broadcast(value) => format!("is asked to broadcast value {value}"),
            Ask::Next | Ask::Plus(_) => "is asked to broadcast a new value".to_owned(),
            Ask::Read => "is asked which values it has".to_owned(),
        })
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::gossip_broadcast());

    fn renumber(requests: &mut [Request]) {
        short_run::lower(requests.iter_mut().filter_map(|request| match request {
            Request::Broadcast(value) => Some(value),
            Request::Read => None,
        }));
    }
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::Broadcast(value) => write!(out, "is handed {value}"),
            Ask::Next | Ask::Plus(_) => out.write_str("is handed a new value"),
            Ask::Read => out.write_str("is asked what it has"),
        }
    }
}

/// The label of a read on the menu.
pub const WHAT_HAVE_YOU_GOT: &str = "what have you got?";

/// A person steers five nodes.
pub fn playground() -> Playground<Gossiping> {
    let empty_schedule = || Schedule::<Gossiping> { setup: Run::with(5, 0, 0, Aim::Fast), entries: Vec::new() };
    Playground {
        menu: |menu| {
            // Such a schedule may already hand in the maximum number of values.
            let is_full = menu.scheduled().any(|request| matches!(request, Ask::Next | Ask::Plus(_)));
            let value = ("hand in a value", Ask::Broadcast(menu.fresh().into()));
            (!is_full).then_some(value).into_iter().chain([(WHAT_HAVE_YOU_GOT, Ask::Read)]).collect()
        },
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: "No node is paused: each node has to answer at the instant at which it is asked.",
        ..Playground::new(empty_schedule)
    }
}
