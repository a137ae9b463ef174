//! Connects the contract of `two_phase_commit` to the simulator: how the nodes of a bank are configured, how clients
//! make requests, and what the rules can observe of a branch (a participant).
//!
//! The playground at the end is the bank that a learner steers by hand with `cargo xtask play`.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::fmt;

use harness::processes::{
    Act, Aimed, Allow, Entry, Fact, History, Menu, Playground, Run, Schedule, Shrinking, Stages, Step, Workload,
};
use harness::simulation::n;
use harness::{Either, NodeId};
use render::explain::list_in_words;
use serde::{Deserialize, Serialize};
use sim::picture::Part;
use sim::{Fault, Protocol, Tone};

use super::contract::{Answer, Branch, LAST_HEAL_MS, MAX_CRASHES, MESSAGE_LIFE_MS, Posting, Transfer};

/// Names the types of this contract for the simulator. In each `Either`, `First` is the coordinator's and `Second` a
/// branch's.
pub struct Banking;

impl Protocol for Banking {
    type Config = Either<(), Branch>;
    type Input = Either<Transfer, Infallible>;
    type Output = Either<Answer, Infallible>;
    type View = Option<BranchView>;
    type Wire = ();

    fn addressee(output: &Self::Output) -> Option<usize> {
        if let Either::First(answer) = output { Some(answer.client.into()) } else { None }
    }

    /// The notes for a diagram when the view of a branch changes: one for each account with a new balance.
    fn news(before: Option<&Self::View>, now: &Self::View) -> Vec<(Tone, String)> {
        let before = before.and_then(Option::as_ref).map(|view| &view.balances);
        let is_new = |(account, cents): &(&u32, &i64)| before.and_then(|before| before.get(account)) != Some(cents);
        let changed = now.iter().flat_map(|view| &view.balances).filter(is_new);
        changed.map(|(account, cents)| (Tone::Plain, format!("account {account}: {cents}"))).collect()
    }

    fn picture(view: &Self::View) -> Vec<Part> {
        let Some(BranchView { balances, in_doubt }) = view else { return Vec::new() };
        vec![Part::value("in doubt", in_doubt), Part::table("balances", balances)]
    }
}

sim::codec!(Branch, Transfer, Answer, BranchView);

/// The state of a branch that its accessors show.
#[derive(Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BranchView {
    /// See [`CommitParticipant::balances`].
    pub balances: BTreeMap<u32, i64>,
    /// See [`CommitParticipant::in_doubt`].
    pub in_doubt: usize,
}

impl BranchView {
    /// How many times a posting has been applied. If each transfer on an account moves ten times as much as the one
    /// before it, that is one decimal digit of the balance.
    pub(super) fn times_applied(&self, posting: &Posting) -> i64 {
        self.balances.get(&posting.account).and_then(|balance| balance.checked_div(posting.cents)).unwrap_or(0) % 10
    }
}

/// The node of the coordinator. All others are branches.
pub fn coordinator() -> NodeId {
    n(1)
}

/// The boot configurations of all nodes. The branches have [frozen] accounts only if `are_frozen` is set.
pub fn configs(nodes: usize, are_frozen: bool) -> Vec<Either<(), Branch>> {
    let branch = |index| {
        let frozen = if are_frozen { frozen(NodeId::new(index)).to_vec() } else { Vec::new() };
        Either::Second(Branch { coordinator: coordinator(), frozen })
    };
    std::iter::once(Either::First(())).chain((1..nodes).map(branch)).collect()
}

/// The accounts on which a branch votes no. At `n2` they are a very large number, 2 and 12. At `n3` each is one higher,
/// and so on. So the last of 20 branches has `u32::MAX`. They are not sorted, because the contract promises no order.
pub fn frozen(branch: NodeId) -> [u32; 3] {
    [u32::MAX - 21, 0, 10].map(|base| base + branch.index() as u32 + 1)
}

impl Transfer {
    /// A transfer of this many cents from the first of these branches to each of the others. Its reference is not known
    /// yet.
    pub(super) fn over(client: u16, account: u32, cents: i64, branches: &[NodeId]) -> Self {
        let debit = -cents * (branches.len() as i64 - 1);
        let parts = branches.iter().zip(std::iter::once(debit).chain(std::iter::repeat(cents)));
        let postings = parts.map(|(branch, cents)| Posting { branch: *branch, account, cents }).collect();
        Transfer { client, reference: 1, postings }
    }
}

impl Posting {
    /// Whether its account is frozen.
    pub(super) fn is_refused(&self) -> bool {
        frozen(self.branch).contains(&self.account)
    }
}

/// A client's request in a schedule. The transfer gets its reference when the request is made.
#[derive(Clone, Debug, Serialize)]
pub struct Ask(pub Transfer);

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Ask(Transfer { client, postings, .. }) = self;
        let accounts: Vec<_> = postings.iter().map(|it| format!("{} of {}", it.account, it.branch)).collect();
        write!(out, "is asked by client {} for a transfer over accounts {}", client + 1, list_in_words(&accounts))
    }
}

impl Workload for Banking {
    type Ask = Ask;
    type Extra = ();

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();
    const CLIENTS: &[&str] = &["client 1", "client 2"];

    const DURABLE: &[&str] = &["a_torn_record_costs_no_other"];

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::two_phase_commit());

    /// Stage 1 has no faults, and no stage has any after [`LAST_HEAL_MS`].
    fn allows_short_run(history: &History<Self>, stage: usize) -> bool {
        stage >= 2 && history.run.end_ms <= LAST_HEAL_MS && has_gapless_references(history)
    }

    fn most_crashes(_: &Run, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    fn reworded(Ask(Transfer { client, postings, .. }): &Ask) -> Option<String> {
        let at_branches = |alike: &[Posting]| {
            let branches: Vec<_> = alike.iter().map(|it| it.branch).collect();
            format!("account {} at {}", alike[0].account, list_in_words(&branches))
        };
        let accounts: Vec<_> = postings.chunk_by(|one, next| one.account == next.account).map(at_branches).collect();
        Some(format!("is asked by client {} for a transfer ({})", client + 1, accounts.join("; ")))
    }

    /// Correct nodes may retry often for each of hundreds of transfers.
    fn max_events(_: &Run) -> u64 {
        1_000_000
    }

    fn configs(schedule: &Schedule<Banking>) -> Vec<Either<(), Branch>> {
        let is_refused = |Ask(transfer): &Ask| transfer.postings.iter().any(Posting::is_refused);
        let are_frozen = |entry: &Entry<Ask>| match entry {
            Entry::Ask { ask, .. } | Entry::Aimed(Aimed { act: Act::Ask { ask, .. }, .. }) => is_refused(ask),
            Entry::Aimed(_) | Entry::Fault(_) => false,
        };
        configs(schedule.setup.nodes, schedule.entries.iter().any(are_frozen))
    }

    /// Gives the transfer its client's next reference. After a crash of the coordinator, clients count from 1 again.
    fn step(Ask(transfer): &Ask, node: NodeId, history: &History<Banking>) -> Step<Banking> {
        let mut reference = 1;
        for observed in history.facts.iter().filter(|observed| observed.node == node) {
            match &observed.fact {
                Fact::Request(Either::First(asked)) if asked.client == transfer.client => reference += 1,
                Fact::Crashed => reference = 1,
                _ => {}
            }
        }
        Step::Ask(Either::First(Transfer { reference, ..transfer.clone() }))
    }

    fn client(request: &Either<Transfer, Infallible>) -> Option<usize> {
        if let Either::First(transfer) = request { Some(transfer.client.into()) } else { None }
    }

    fn role(_: &Schedule<Banking>, node: NodeId) -> &'static str {
        if node == coordinator() { "coord." } else { "" }
    }
}

/// Whether the references of each client are 1, 2, 3 and so on over each connection.
fn has_gapless_references(history: &History<Banking>) -> bool {
    let mut last: BTreeMap<u16, u32> = BTreeMap::new();
    for observed in &history.facts {
        match &observed.fact {
            Fact::Request(Either::First(transfer)) => {
                let previous = last.insert(transfer.client, transfer.reference).unwrap_or(0);
                if transfer.reference != previous + 1 {
                    return false;
                }
            }
            Fact::Crashed if observed.node == coordinator() => last.clear(),
            _ => {}
        }
    }
    true
}

/// The time at which all faults are over and every delayed message has arrived, in milliseconds.
pub fn stable_from_ms(faults: &[Fault], heal_ms: u64) -> u64 {
    /// Just over the 10 ms that a message takes, plus the 20 ms by which a duplicate may follow it.
    const MARGIN_MS: u64 = 31;
    let extra_delay_ms = |fault: &Fault| match *fault {
        Fault::Delay { by_ms, .. } | Fault::SlowLink { by_ms, .. } => by_ms,
        Fault::Duplicate { after_ms: by_ms, .. } | Fault::Jittery { up_to_ms: by_ms, .. } => by_ms,
        _ => 0,
    };
    faults.iter().map(|fault| heal_ms + extra_delay_ms(fault) + MARGIN_MS).max().unwrap_or(0)
}

/// The coordinator and two branches. Accounts are frozen only in a run that begins with a transfer that is refused.
pub fn playground() -> Playground<Banking> {
    let start = || {
        let refused = Entry::Ask { node: coordinator(), ask: transfer(FROZEN), at_ms: 10 };
        Schedule::<Banking> { setup: Run::of(3, 0, 0), entries: vec![refused] }
    };
    Playground {
        menu,
        allows: |_, _| &[Allow::Loss, Allow::DelayUpTo { max_ms: MESSAGE_LIFE_MS }, Allow::Duplication, Allow::Crash],
        limits: "Clocks are correct, and no message is in flight for longer than 2,000 ms. So no node is paused, and \
                 no timer fires early. The final outcome of a transfer is judged after 6,000 ms with no fault and no \
                 move of yours.",
        ..Playground::new(start)
    }
}

/// An account that is frozen at n2.
const FROZEN: u32 = 2;

fn transfer(account: u32) -> Ask {
    let client = 0;
    let cents = 100;
    Ask(Transfer::over(client, account, cents, &[n(2), n(3)]))
}

/// The requests that the playground offers. Each transfer has its own account, so that the balances show which were
/// applied.
fn menu(menu: &Menu<'_, Banking>) -> Vec<(&'static str, Ask)> {
    let are_frozen = menu.scheduled().any(|Ask(transfer)| transfer.postings.iter().any(Posting::is_refused));
    let refused = are_frozen.then(|| ("a transfer that n2 refuses", transfer(FROZEN)));
    // Any accounts would do that are not frozen, and that the starting schedule does not use.
    let items = [("a transfer", transfer(5_001 + menu.earlier.len() as u32))].into_iter().chain(refused);
    items.filter(|_| menu.node == coordinator()).collect()
}
