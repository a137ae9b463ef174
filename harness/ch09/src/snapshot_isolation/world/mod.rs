//! Connects the contract of `snapshot_isolation` to the simulator. The first nodes of a run are shards, which run the
//! learner's code. The last node is ours: it runs the timestamp oracle and the coordinator of every transaction.
//!
//! The playground at the end is the store that a learner steers by hand with `cargo xtask play`.

pub mod clients;
pub mod coordinators;
pub mod messages;
pub mod values;

use std::convert::Infallible;

use clients::{ClientRequest, Fate, Report, X, Y, reader, writer};
use coordinators::Config;
use harness::processes::{Allow, Fact, History, Menu, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use harness::{Either, NodeId};
use messages::Call;
use render::explain::plural;
use sim::Protocol;

/// Names the types of this contract for the simulator. In each `Either`, `First` belongs to the coordinators' node and
/// `Second` to a shard.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Store;

impl Protocol for Store {
    type Config = Either<Config, bool>;
    type Input = Either<ClientRequest, Infallible>;
    type Output = Either<Report, Infallible>;
    /// The last call of a shard.
    type View = Option<Call>;
    type Wire = ();
}

sim::codec!(Config, ClientRequest, Report, Call);

/// The configuration of all nodes: that of the coordinators, and whether the calls of shards are visible.
pub fn configs(config: Config, shows_calls: bool) -> Vec<Either<Config, bool>> {
    std::iter::repeat_n(Either::Second(shows_calls), config.shards).chain([Either::First(config)]).collect()
}

impl Workload for Store {
    type Ask = ClientRequest;
    /// The settings of a run: [`Config::epoch`], after which its timestamps begin, and [`Config::copies`], which turns
    /// on late duplicates of requests.
    type Extra = (u64, bool);

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();
    const LATE_COPY_PREFIX: Option<&str> = Some(messages::LATE_COPY_PREFIX);

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::snapshot_isolation());

    /// Only in stages 5 and 6 may a request arrive after all that was sent later.
    fn allows_short_run(_: &History<Self>, stage: usize) -> bool {
        stage >= 5
    }

    /// Puts the coordinator's fate in brackets. Otherwise the time of the request reads like the time of the commit.
    fn reworded(request: &ClientRequest) -> Option<String> {
        let ClientRequest::Transaction { reads, writes, adds, fate } = request else { return None };
        let fate = match *fate {
            Fate::Lives => return None,
            Fate::Dies(after) => format!("die after {}", plural(u64::from(after), "request")),
            Fate::Sleeps(for_ms) => format!("sleep for {for_ms} ms before it commits"),
            Fate::Thinks(for_ms, then_ms) => {
                format!("sleep for {for_ms} ms before it locks, and for {then_ms} ms before it commits")
            }
        };
        let plain =
            ClientRequest::Transaction { reads: reads.clone(), writes: writes.clone(), adds: *adds, fate: Fate::Lives };
        Some(format!("{plain} (its coordinator will {fate})"))
    }

    fn configs(schedule: &Schedule<Store>) -> Vec<Either<Config, bool>> {
        let (epoch, copies) = schedule.setup.extra;
        let shows_calls = true;
        // A round trip takes at most 20 ms, so without faults no request is repeated before its answer.
        configs(Config { shards: schedule.setup.nodes - 1, epoch, again_ms: 50, copies }, shows_calls)
    }

    fn step(request: &ClientRequest, _: NodeId, _: &History<Store>) -> Step<Store> {
        Step::Ask(Either::First(request.clone()))
    }

    fn role(schedule: &Schedule<Store>, node: NodeId) -> &'static str {
        if node.index() + 1 == schedule.setup.nodes { "clients" } else { "" }
    }
}

/// The coordinators' report, if this event of a history is one.
pub fn report_of(fact: &Fact<Store>) -> Option<&Report> {
    if let Fact::Output(Either::First(report)) = fact { Some(report) } else { None }
}

/// Two shards, with `x` and `y`, and the node of the coordinators.
pub fn playground() -> Playground<Store> {
    let start = || Schedule::<Store> { setup: Run::of(3, 0, 0), entries: Vec::new() };
    Playground {
        menu,
        allows: |start, node| if node.index() + 1 < start.setup.nodes { Allow::ALL_BUT_TIMERS } else { Allow::NETWORK },
        limits: "The coordinators' node has the oracle, and never fails; its menu has a coordinator that dies. Shards \
             have no timers.",
        ..Playground::new(start)
    }
}

/// The requests that the playground offers.
fn menu(menu: &Menu<'_, Store>) -> Vec<(&'static str, ClientRequest)> {
    let items = [
        ("read x and y", reader(&[X, Y])),
        ("write x and y", writer(&[X, Y])),
        ("read y, write x", ClientRequest::transaction(&[Y], &[X], Fate::Lives)),
        ("write x and y, and die with the locks", writer(&[X, Y]).dying_with_its_locks()),
        ("forget what nobody needs", ClientRequest::Sweep),
    ];
    items.into_iter().filter(|_| menu.node.index() + 1 == menu.start.setup.nodes).collect()
}
