//! Connects the nodes of a bank to the simulator: the types of the protocol, how the entries
//! of a schedule become requests, and what the interactive playground allows.

pub mod links;

use harness::NodeId;
use harness::processes::extremes::Allowed;
use harness::processes::{Allow, History, Menu, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use links::Observed;
use sim::Protocol;
use tell::short_run;

use super::contract::{Account, MAX_RUN_MS, Request, Transfer};

/// The types of this contract.
pub struct Banking;

impl Protocol for Banking {
    type Config = Account;
    type Input = Request;
    type Output = Observed;
    type View = ();
    type Wire = ();
}

sim::codec!(Account, Request, Observed);

impl Workload for Banking {
    type Ask = Request;
    /// The first balances. If there are more nodes than balances, the list repeats.
    type Extra = Vec<i64>;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    // Delays add up on a link, so the stable period may begin long after the end of each single fault. Shrinking must
    // therefore not move it.
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();

    /// The ids that may be replaced by smaller ones when a failing run is shrunk.
    fn values(request: &mut Request) -> Vec<&mut u64> {
        let (Request::Pay(Transfer { id, .. }) | Request::Snapshot(id)) = request;
        vec![id]
    }

    fn reworded(request: &Request) -> Option<String> {
        let Request::Pay(Transfer { id, to, amount, .. }) = request else { return None };
        Some(format!("is asked to pay {amount} to {to} (transfer {id})"))
    }

    fn configs(schedule: &Schedule<Banking>) -> Vec<Account> {
        accounts(&schedule.setup)
    }

    fn step(request: &Request, _: NodeId, _: &History<Banking>) -> Step<Banking> {
        Step::Ask(*request)
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::snapshot());

    fn renumber(requests: &mut [Request]) {
        short_run::lower(requests.iter_mut().flat_map(Self::values));
    }
}

/// The account of each node of a run.
pub fn accounts(run: &Run<Vec<i64>>) -> Vec<Account> {
    run.extra.iter().cycle().take(run.nodes).map(|balance| Account { balance: *balance }).collect()
}

/// The faults that the shared scenarios may use when they go to the limits of the contract.
pub fn allowed() -> Allowed<Banking> {
    Allowed { loss: false, duplication: false, crashes: 0, ..Allowed::within(MAX_RUN_MS) }
}

/// Three nodes with a balance of 100 each.
pub fn playground() -> Playground<Banking> {
    Playground {
        menu,
        allows: |_, _| &[Allow::Delay, Allow::Pause],
        limits: "No node crashes, timers are right, and links are reliable and FIFO: a message that you hold back also \
                 holds up the later messages on its link.",
        ..Playground::new(playground_start)
    }
}

fn playground_start() -> Schedule<Banking> {
    let setup = Run { latency_us: (10_000, 10_000), ..Run::with(3, 0, 0, vec![100]) };
    Schedule::<Banking> { setup, entries: Vec::new() }
}

/// A new snapshot, the last snapshot again, or a payment to one of the first five nodes.
fn menu(menu: &Menu<'_, Banking>) -> Vec<(&'static str, Request)> {
    let id = u64::from(menu.fresh());
    let from = menu.node;
    let last = menu.earlier.iter().rfind(|request| matches!(request, Request::Snapshot(_)));
    let new = Request::Snapshot(id);
    let labels = ["pay 10 to n1", "pay 10 to n2", "pay 10 to n3", "pay 10 to n4", "pay 10 to n5"];
    let others = labels.into_iter().zip((0..menu.start.setup.nodes).map(NodeId::new)).filter(|(_, to)| *to != from);
    let payments = others.map(|(label, to)| (label, Request::Pay(Transfer { id, from, to, amount: 10 })));
    [("a new snapshot", new), ("the last snapshot again", *last.unwrap_or(&new))].into_iter().chain(payments).collect()
}
