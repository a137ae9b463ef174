//! Connects the contract to the simulator: the types that nodes exchange with their clients, how a scheduled request is
//! made, how a failing run may be shrunk, and what a person may do in the interactive playground.

use explore::{Evidence, Verdict};
use harness::NodeId;
use harness::exercise::table::Rule;
use harness::processes::{
    Allow, Fact, History, Limited, Limits, NO_PAUSES, Playground, Run, Schedule, Shrinking, Step, Workload, no_verdict,
};
use sim::Protocol;

use super::contract::{Generate, Ids, LATEST_CLOCK_MS, MAX_CRASHES, MAX_IDS, MAX_REQUESTS, MAX_RUN_MS};

/// The marker type that stands for this exercise in generic code, as in `Schedule<Generating>`.
pub struct Generating;

impl Protocol for Generating {
    type Config = ();
    type Input = Generate;
    type Output = Ids;
    /// The rules read only requests and answers, and no state of a node.
    type View = ();
    type Wire = ();
}

// A submission is graded in a sandboxed process, so requests and answers must be encodable.
sim::codec!(Generate, Ids);

impl Workload for Generating {
    /// A request as a schedule stores it. Here that is simply the node's input.
    type Ask = Generate;
    /// A run has no settings beside its nodes, its network and its length.
    type Extra = ();

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    /// The promises whose runs are repeated with a further crash at each new kind of disk operation. This exercise
    /// lists none: its scenarios place such crashes themselves. In a new exercise with a disk, write
    /// `&[super::CRASHES]` instead. Its runs then only have to be long enough to reach a rare step, such as a
    /// compaction.
    const DURABLE: &[&str] = &[];

    const SHRINKING: Shrinking =
        Shrinking::BASIC.fewer_repetitions().shorter_faults().fewer_nodes(&[1, 2, 3, 4, 5, 6, 7]);

    /// Shrinking may also lower the number of ids in a request.
    fn count(request: &mut Generate) -> Option<&mut u64> {
        Some(&mut request.count)
    }

    /// Shared code that adds crashes to a schedule stays within this limit.
    fn most_crashes(_: &Run, _: NodeId) -> u64 {
        Self::LIMITS.crashes
    }

    /// A request is made as soon as it is due. Clients do not wait for earlier answers.
    fn step(request: &Generate, _: NodeId, _: &History<Generating>) -> Step<Generating> {
        Step::Ask(*request)
    }
}

/// The limits of the contract, to which the scenarios' builder trims every schedule. The load is counted in ids.
impl Limited for Generating {
    const LIMITS: Limits = Limits {
        run_ms: MAX_RUN_MS,
        requests: MAX_REQUESTS,
        load: MAX_IDS,
        crashes: MAX_CRASHES,
        pause_ms: 0,
        latest_clock_ms: LATEST_CLOCK_MS,
    };

    fn load(request: &Generate) -> u64 {
        request.count
    }
}

/// A person steers three nodes, and may cause any fault except a pause.
pub fn playground() -> Playground<Generating> {
    const NODES: usize = 3;
    let empty_schedule = || Schedule::<Generating> { setup: Run::of(NODES, 0, 0), entries: Vec::new() };
    Playground {
        menu: |_| vec![("ask for an id", Generate { count: 1 }), ("ask for 10 ids", Generate { count: 10 })],
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        ..Playground::new(empty_schedule)
    }
}

/// How much of the contract's limits one node has used.
#[derive(Clone, Default)]
struct Usage {
    requests: u64,
    ids: u64,
    crashes: u64,
}

/// Applies a rule to a run that a person has steered, and that may therefore exceed the limits of the contract.
/// A violation after that point is not the node's fault, and gives no verdict.
pub fn within_limits(
    rule: Rule<History<Generating>>,
    history: &History<Generating>,
    evidence: &mut Evidence,
) -> Verdict {
    let Err(violation) = rule(history, evidence) else { return Ok(()) };
    // A violation is located by an event (`focus`), or by a time (`remark`) if something has failed to happen.
    let violated_us = violation.remark.as_ref().map_or(u64::MAX, |remark| remark.by_us);
    let until_violation = history.facts.iter().take_while(|observed| {
        observed.at_us <= violated_us && violation.focus.is_none_or(|focus| observed.event <= focus)
    });
    let mut usage_by_node = vec![Usage::default(); history.run.nodes];
    for observed in until_violation {
        let usage = &mut usage_by_node[observed.node.index()];
        match observed.fact {
            Fact::Request(Generate { count }) => {
                usage.requests += 1;
                usage.ids += count;
            }
            Fact::Crashed => usage.crashes += 1,
            _ => {}
        }
        let is_overused = usage.requests > MAX_REQUESTS || usage.ids > MAX_IDS || usage.crashes > MAX_CRASHES;
        if is_overused || observed.at_ms() > MAX_RUN_MS {
            return no_verdict(evidence);
        }
    }
    Err(violation)
}
