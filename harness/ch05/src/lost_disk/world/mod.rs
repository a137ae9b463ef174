//! Connects the register to the simulator and to the linearizability checker. It also has the playground, in which a
//! person steers a run by hand.

pub mod budget;
pub mod health;
mod short_runs;

use budget::Usage;
use check::objects::{Register, RegisterInput, RegisterOutput};
use harness::NodeId;
use harness::play::PlayBounds;
use harness::processes::answer_kinds::{AnswerKinds, Scope};
use harness::processes::linearizable::LinearizableWorkload;
use harness::processes::{Allow, History, Menu, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use sim::Protocol;

use super::contract::{Answer, Config, MAX_CRASHES, MAX_LOST_DISKS, MAX_PAUSE_MS, Operation, Request, RequestId};
use crate::quorum_register::world::{Registering, given, wanted};

/// The range of `round_trip_ms` in a node's configuration.
pub const MIN_ROUND_TRIP_MS: u64 = 10;
pub const MAX_ROUND_TRIP_MS: u64 = 100;

/// The types of this contract.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Recovering;

impl Protocol for Recovering {
    type Config = Config;
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();

    fn addressee(answer: &Answer) -> Option<usize> {
        Registering::addressee(answer)
    }
}

impl Workload for Recovering {
    type Ask = Request;
    /// The `round_trip_ms` of the nodes, unless the network is slower than that.
    type Extra = u64;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const PLAY_BOUNDS: PlayBounds = PlayBounds::NONE
        .with_released_early_timers()
        .with_max_pause_ms(MAX_PAUSE_MS)
        .with_max_lost_disks(MAX_LOST_DISKS);

    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(AnswerKinds::new(Scope::EveryAnswer, wanted, given));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();
    const CLIENTS: &[&str] = Registering::CLIENTS;
    const DURABLE: &[&str] = &[super::DURABLE];

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::lost_disk());

    fn allows_short_run(history: &History<Self>, stage: usize) -> bool {
        short_runs::allows(history, stage)
    }

    fn renumber(requests: &mut [Request]) {
        Registering::renumber(requests);
    }

    fn replace_odd_values(requests: Vec<&mut Request>) {
        Registering::replace_odd_values(requests);
    }

    fn most_crashes(_: &Run<u64>, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    fn message_budget(history: &History<Recovering>) -> Option<u64> {
        Some(Usage::until_ms(history, history.now_ms + 1).max_messages())
    }

    fn configs(schedule: &Schedule<Recovering>) -> Vec<Config> {
        let run = &schedule.setup;
        let slowest_us = run.latency_us.1 + run.longer_us.iter().map(|&(.., extra_us)| extra_us).max().unwrap_or(0);
        vec![Config { round_trip_ms: run.extra.max(2 * slowest_us / 1_000) }; run.nodes]
    }

    fn step(request: &Request, _: NodeId, _: &History<Recovering>) -> Step<Recovering> {
        Step::Ask(*request)
    }

    fn client(request: &Request) -> Option<usize> {
        Registering::client(request)
    }
}

impl LinearizableWorkload for Recovering {
    type Object = Register<u32>;

    const PROMISE: Option<&str> = Some(super::ANY_HISTORY);

    fn call(request: &Request) -> RegisterInput<u32> {
        Registering::call(request)
    }

    fn returned(request: &Request, answer: &Answer) -> Option<RegisterOutput<u32>> {
        Registering::returned(request, answer)
    }
}

/// Five nodes, because three can't show a forgotten acknowledgement. A design may rely on leases, so no timer
/// fires early.
pub fn playground() -> Playground<Recovering> {
    use Allow::{Crash, Delay, DiskLoss, Duplication, Loss, Pause};
    // A long round trip means few retries, which leaves a player time between them.
    let start = || Schedule::<Recovering> { setup: Run::with(5, 0, 0, MAX_ROUND_TRIP_MS), entries: Vec::new() };
    Playground {
        menu,
        allows: |_, _| &[Loss, Delay, Duplication, Crash, Pause, DiskLoss],
        limits: "No timer fires early: the contract says that clocks and timers drift by at most 0.1 %.",
        ..Playground::new(start)
    }
}

/// The requests that a player may send to a node, each with its label.
fn menu(menu: &Menu<'_, Recovering>) -> Vec<(&'static str, Request)> {
    let clients = Recovering::CLIENTS.len() as u16;
    let Some((client, number)) = menu.client(clients, |request| Some(request.id.client)) else { return Vec::new() };
    let request = |operation| Request { id: RequestId { client, number }, operation };
    vec![("read", request(Operation::Read)), ("write", request(Operation::Write(menu.fresh())))]
}
