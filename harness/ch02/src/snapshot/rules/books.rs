//! The safety properties of a bank's snapshots. The checker keeps its own ledger from the outputs of the nodes, and
//! compares each cut and each report with it. A node's *cut* is the moment at which it records its balance.
//!
//! Outputs are only ever compared with other outputs of the same node, so no clock is involved.

use std::collections::BTreeMap;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};

use super::super::contract::{Account, Answer, Report, Request, SnapshotId, Transfer, TransferId};
use super::super::world::Banking;
use super::super::world::links::Observed;
use super::super::{BALANCE, CONSISTENT, IN_TRANSIT, NOT_HELD_UP, TAKEN_ONCE};

// The titles of the sentences of the contract that have no check of their own.
const OUTPUT_ONCE: &str = "Only the sender and the receiver output a transfer, each once";
const ONLY_ON_REQUEST: &str = "A snapshot is taken only after a request for it";
const REPORTED_ONCE: &str = "A node reports once, after its cut";

/// A part of the contract that [`Books`] can check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Clause {
    /// Each transfer is sent and received once, without delay.
    Transfers,
    /// A node records once and then reports once, and only if some node was asked.
    Once,
    /// Nothing is received before the cut that is sent after it.
    Consistent,
    /// A report has the balance at the cut.
    Balance,
    /// A report has exactly the transfers that cross the cut.
    InTransit,
}

/// The clauses that together make a snapshot add up to all the money.
pub const CONSERVATION: &[Clause] = &[Clause::Consistent, Clause::Balance, Clause::InTransit];

/// A position in the history of one node: how many transfers it has sent and received before.
type Position = u32;

/// A transfer that was asked for, and the positions at which its sender sent it and its receiver received it.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Payment {
    transfer: Transfer,
    sent: Option<Position>,
    received: Option<Position>,
}

/// The true state of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct State {
    position: Position,
    balance: i64,
}

/// A node's part of a snapshot.
#[derive(Clone, PartialEq, Eq, Hash)]
struct LocalSnapshot {
    cut: State,
    /// The transfers in transit, sorted by name, once the node has reported them.
    reported: Option<Vec<Transfer>>,
}

/// The end of a transfer that an output is about.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Sender,
    Receiver,
}

/// Why a transfer makes a report wrong.
#[derive(Clone, Copy)]
enum ReportFlaw {
    /// It is listed, and no node was asked for it.
    NeverRequested,
    /// It is listed, and goes to another node.
    OtherReceiver,
    /// It is listed more than once.
    Repeated,
    /// It is listed, and was received before the cut.
    AlreadyReceived,
    /// It is listed, and was not sent before the cut.
    NotYetSent,
    /// It crosses the cut, and is not listed.
    LeftOut,
}

/// The rule for some clauses of the contract. It ignores an output that breaks only another clause.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Books {
    clauses: &'static [Clause],
    states: Vec<State>,
    payments: BTreeMap<TransferId, Payment>,
    /// For each snapshot that was asked for, the part of each node that has recorded.
    snapshots: BTreeMap<SnapshotId, Vec<Option<LocalSnapshot>>>,
}

/// Whether an event at this position, if it has happened at all, lies before the cut.
fn is_before(event: Option<Position>, part: &LocalSnapshot) -> bool {
    event.is_some_and(|position| position < part.cut.position)
}

impl Books {
    /// The books of nodes that begin with these accounts.
    pub fn new(clauses: &'static [Clause], accounts: &[Account]) -> Self {
        let states = accounts.iter().map(|account| State { position: 0, balance: account.balance }).collect();
        Books { clauses, states, payments: BTreeMap::new(), snapshots: BTreeMap::new() }
    }

    /// A violation of this clause, if the clause is checked.
    fn violate(&self, clause: Clause, title: &'static str, happened: String, expected: &str, actual: &str) -> Verdict {
        if !self.clauses.contains(&clause) {
            return Ok(());
        }
        Err(Violation::of(title, happened, expected, actual))
    }

    /// Enters an [`Answer::Sent`] of the sender, or an [`Answer::Received`] of the receiver, into the ledger.
    fn apply_transfer(&mut self, node: NodeId, id: TransferId, side: Side) -> Verdict {
        let is_sent = side == Side::Sender;
        let state = &mut self.states[node.index()];
        let flaw = match (self.payments.get_mut(&id), side) {
            (None, _) => "no node was asked for that transfer",
            (Some(Payment { transfer, .. }), Side::Sender) if transfer.from != node => "it is not the sender",
            (Some(Payment { transfer, .. }), Side::Receiver) if transfer.to != node => "it is not the receiver",
            (Some(Payment { sent: Some(_), .. }), Side::Sender)
            | (Some(Payment { received: Some(_), .. }), Side::Receiver) => "it had already done so",
            (Some(Payment { transfer, sent, received }), _) => {
                *if is_sent { sent } else { received } = Some(state.position);
                state.balance += if is_sent { -transfer.amount } else { transfer.amount };
                state.position += 1;
                return Ok(());
            }
        };
        let output = format!("{}({id})", if is_sent { "Sent" } else { "Received" });
        let expected = "for each transfer, one `Sent` from its sender and one `Received` from its receiver";
        self.violate(Clause::Transfers, OUTPUT_ONCE, format!("{node} output {output}, but {flaw}"), expected, &output)
    }

    fn record(&mut self, node: NodeId, snapshot: SnapshotId) -> Verdict {
        let Some(parts) = self.snapshots.get_mut(&snapshot) else {
            let happened =
                format!("{node} recorded its state for snapshot {snapshot}, which no node had been asked for");
            return self.violate(Clause::Once, ONLY_ON_REQUEST, happened, "a request first", "no request");
        };
        if parts[node.index()].is_some() {
            let happened = format!("{node} recorded its state for snapshot {snapshot} a second time");
            return self.violate(Clause::Once, TAKEN_ONCE, happened, "one cut for each node and snapshot", "two cuts");
        }
        parts[node.index()] = Some(LocalSnapshot { cut: self.states[node.index()], reported: None });
        self.is_consistent(node, snapshot)?;
        // A node may have reported too early to know what this node sends before its cut.
        (0..self.states.len()).try_for_each(|other| self.is_exact(NodeId::new(other), snapshot))
    }

    /// Checks the cut that a node has just made.
    fn is_consistent(&self, node: NodeId, snapshot: SnapshotId) -> Verdict {
        if !self.clauses.contains(&Clause::Consistent) {
            return Ok(());
        }
        let Some(transfer) = self.received_but_not_sent(node, snapshot) else { return Ok(()) };
        let from = transfer.from;
        self.violate(
            Clause::Consistent,
            CONSISTENT,
            format!(
                "snapshot {snapshot} is inconsistent: {from} sent {transfer} after its cut, but {node} received it \
                 before its own cut"
            ),
            "a transfer that is sent after the sender's cut is received after the receiver's cut",
            &format!("the amount of {} is counted twice, at {from} and at {node}", transfer.amount),
        )
    }

    /// The first transfer that a node has received, although its sender did not send it before its cut. A sender that
    /// has not recorded yet has sent everything before its cut.
    fn received_but_not_sent(&self, node: NodeId, snapshot: SnapshotId) -> Option<Transfer> {
        let parts = &self.snapshots[&snapshot];
        let is_sent_later =
            |paid: &&Payment| parts[paid.transfer.from.index()].as_ref().is_some_and(|it| !is_before(paid.sent, it));
        let mut received = self.payments.values().filter(|paid| paid.transfer.to == node && paid.received.is_some());
        received.find(is_sent_later).map(|paid| paid.transfer)
    }

    fn report(&mut self, node: NodeId, report: &Report) -> Verdict {
        let Report { snapshot, balance, .. } = *report;
        let part = self.snapshots.get_mut(&snapshot).and_then(|parts| parts[node.index()].as_mut());
        let Some(LocalSnapshot { cut, reported: reported @ None }) = part else {
            let flaw = if part.is_some() { "a second time" } else { "without having recorded its state" };
            let expected = "for each requested snapshot, one `Recorded` and then one `Reported`";
            let happened = format!("{node} reported snapshot {snapshot} {flaw}");
            return self.violate(Clause::Once, REPORTED_ONCE, happened, expected, "an unexpected `Reported`");
        };
        let true_balance = cut.balance;
        reported.insert(report.in_transit.clone()).sort_unstable();
        if balance != true_balance {
            let happened = format!(
                "{node} reported a balance of {balance} for snapshot {snapshot}, but had {true_balance} at its cut"
            );
            let expected = format!("{true_balance}, the balance when {node} output Recorded({snapshot})");
            self.violate(Clause::Balance, BALANCE, happened, &expected, &balance.to_string())?;
        }
        self.is_exact(node, snapshot)
    }

    /// Checks the transfers in a node's report, if there is one.
    fn is_exact(&self, node: NodeId, snapshot: SnapshotId) -> Verdict {
        if !self.clauses.contains(&Clause::InTransit) {
            return Ok(());
        }
        let Some((transfer, flaw)) = self.flaw_of_report(node, snapshot) else { return Ok(()) };
        let Transfer { from, amount, .. } = transfer;
        let listed =
            |why: &str| (format!("lists {transfer} as in transit, but {why}"), "one transfer too many".to_owned());
        let (what, actual) = match flaw {
            ReportFlaw::NeverRequested => listed("no node was asked for such a transfer"),
            ReportFlaw::OtherReceiver => listed(&format!("that transfer does not go to {node}")),
            ReportFlaw::Repeated => listed("it does so more than once"),
            ReportFlaw::AlreadyReceived => listed(&format!("{node} had received it before its cut")),
            ReportFlaw::NotYetSent => listed(&format!("{from} had not sent it before its cut")),
            ReportFlaw::LeftOut => {
                let why = format!("sent before {from}'s cut, and not received before {node}'s");
                (
                    format!("leaves out {transfer}, which was {why}"),
                    format!("the amount of {amount} is missing from the snapshot"),
                )
            }
        };
        let expected = format!(
            "the report lists each transfer to {node} that was sent before the cut and received after it, exactly once"
        );
        let happened = format!("{node}'s report of snapshot {snapshot} {what}");
        self.violate(Clause::InTransit, IN_TRANSIT, happened, &expected, &actual)
    }

    /// The first transfer that makes a node's report wrong, as far as the cuts of the senders are known.
    fn flaw_of_report(&self, node: NodeId, snapshot: SnapshotId) -> Option<(Transfer, ReportFlaw)> {
        let parts = &self.snapshots[&snapshot];
        let own = parts[node.index()].as_ref()?;
        let listed = own.reported.as_ref()?;
        let is_sent = |paid: &Payment| parts[paid.transfer.from.index()].as_ref().map(|it| is_before(paid.sent, it));
        for (index, transfer) in listed.iter().enumerate() {
            let flaw = match self.payments.get(&transfer.id).filter(|paid| paid.transfer == *transfer) {
                None => ReportFlaw::NeverRequested,
                Some(_) if transfer.to != node => ReportFlaw::OtherReceiver,
                Some(_) if listed.get(index + 1) == Some(transfer) => ReportFlaw::Repeated,
                Some(paid) if is_before(paid.received, own) => ReportFlaw::AlreadyReceived,
                Some(paid) if is_sent(paid) == Some(false) => ReportFlaw::NotYetSent,
                Some(_) => continue,
            };
            return Some((*transfer, flaw));
        }
        let crosses =
            |paid: &&Payment| paid.transfer.to == node && is_sent(paid) == Some(true) && !is_before(paid.received, own);
        let mut crossing = self.payments.values().filter(crosses).map(|paid| paid.transfer);
        crossing.find(|transfer| listed.binary_search(transfer).is_err()).map(|it| (it, ReportFlaw::LeftOut))
    }

    /// The transfer that a violation is about, if any. The last fact has caused the violation, in this snapshot.
    fn transfer_at_fault(
        violation: &Violation,
        history: &[Seen<'_, Banking>],
        snapshot: SnapshotId,
    ) -> Option<Transfer> {
        let last = history.last()?;
        let nodes = history.iter().map(|observed| observed.node.index()).max()? + 1;
        // Books that check no clause accept every fact. The first balances have no bearing on transfers.
        let mut books = Books::new(&[], &vec![Account { balance: 0 }; nodes]);
        history.iter().try_for_each(|observed| books.see(observed.node, observed.fact)).ok()?;
        let in_report = |node| books.flaw_of_report(node, snapshot).map(|(transfer, _)| transfer);
        match (violation.promise?, last.fact) {
            (CONSISTENT, _) => books.received_but_not_sent(last.node, snapshot),
            (IN_TRANSIT, Fact::Output(Observed::Answer(Answer::Reported(_)))) => in_report(last.node),
            // A cut can make the earlier report of any node wrong.
            (IN_TRANSIT, _) => (0..nodes).map(NodeId::new).find_map(in_report),
            _ => None,
        }
    }

    fn transfer_is_delayed(&self, happened: String, expected: &str) -> Verdict {
        self.violate(Clause::Transfers, NOT_HELD_UP, happened, &format!("{expected}, even during a snapshot"), "none")
    }
}

impl Monitor<Banking> for Books {
    fn see(&mut self, node: NodeId, fact: &Fact<Banking>) -> Verdict {
        match fact {
            Fact::Request(Request::Pay(transfer)) => {
                self.payments.insert(transfer.id, Payment { transfer: *transfer, sent: None, received: None });
                Ok(())
            }
            Fact::Request(Request::Snapshot(snapshot)) => {
                self.snapshots.entry(*snapshot).or_insert_with(|| vec![None; self.states.len()]);
                Ok(())
            }
            Fact::Output(Observed::Answer(Answer::Sent(id))) => self.apply_transfer(node, *id, Side::Sender),
            Fact::Output(Observed::Answer(Answer::Received(id))) => self.apply_transfer(node, *id, Side::Receiver),
            Fact::Output(Observed::Answer(Answer::Recorded(snapshot))) => self.record(node, *snapshot),
            Fact::Output(Observed::Answer(Answer::Reported(report))) => self.report(node, report),
            Fact::Output(Observed::NoMessage(id)) => self.transfer_is_delayed(
                format!("{node} handled the request for transfer {id}, but sent no message to the receiver"),
                "a message before the request's handler ends",
            ),
            Fact::Output(Observed::NotSent(id)) => self.transfer_is_delayed(
                format!("{node} handled the request for transfer {id}, but did not output `Sent({id})`"),
                "`Sent` before the request's handler ends",
            ),
            // The contract asks for `Received` by the end of this handler, so an earlier handler may have output it.
            Fact::Output(Observed::Handled(id))
                if self.payments.get(id).is_some_and(|paid| paid.received.is_none()) =>
            {
                self.transfer_is_delayed(
                    format!("{node} handled the message of transfer {id}, but did not output `Received({id})`"),
                    "`Received` before the message's handler ends",
                )
            }
            _ => Ok(()),
        }
    }

    /// Points at the node's own cut and report. If the violation names a transfer, also at its two ends, at the cuts
    /// there, and at the report of its receiver.
    fn explain(violation: Violation, history: &[Seen<'_, Banking>]) -> Violation {
        let Some((last, earlier)) = history.split_last() else { return violation };
        let snapshot = match last.fact {
            Fact::Output(Observed::Answer(Answer::Recorded(snapshot) | Answer::Reported(Report { snapshot, .. }))) => {
                snapshot
            }
            Fact::Output(
                Observed::Answer(Answer::Sent(id) | Answer::Received(id))
                | Observed::NoMessage(id)
                | Observed::NotSent(id)
                | Observed::Handled(id),
            ) => return with_transfer(violation, *id, earlier),
            _ => return violation,
        };
        let was_requested = |transfer: &Transfer| {
            earlier
                .iter()
                .any(|observed| matches!(observed.fact, Fact::Request(Request::Pay(asked)) if asked == transfer))
        };
        let named = Books::transfer_at_fault(&violation, history, *snapshot).filter(was_requested);
        let is_needed = |observed: &&Seen<'_, Banking>| match observed.fact {
            Fact::Output(Observed::Answer(Answer::Sent(id) | Answer::Received(id))) => {
                named.is_some_and(|it| it.id == *id)
            }
            Fact::Output(Observed::Answer(Answer::Recorded(id))) if id == snapshot => {
                observed.node == last.node || named.is_some_and(|it| [it.from, it.to].contains(&observed.node))
            }
            Fact::Output(Observed::Answer(Answer::Reported(report))) if report.snapshot == *snapshot => {
                observed.node == last.node || named.is_some_and(|it| it.to == observed.node)
            }
            _ => false,
        };
        earlier.iter().filter(is_needed).fold(violation, |violation, observed| violation.because(observed.event))
    }
}

/// The violation, with the request for a transfer and the earlier outputs about it.
fn with_transfer(violation: Violation, transfer: TransferId, earlier: &[Seen<'_, Banking>]) -> Violation {
    earlier.iter().fold(violation, |violation, observed| match observed.fact {
        Fact::Request(Request::Pay(Transfer { id, .. }))
        | Fact::Output(Observed::Answer(Answer::Sent(id) | Answer::Received(id)))
            if *id == transfer =>
        {
            violation.because(observed.event)
        }
        _ => violation,
    })
}
