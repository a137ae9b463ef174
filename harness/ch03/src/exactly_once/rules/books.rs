//! Keeps independent books of all deposits, and checks the server's balances and the clients' answers against them.
//!
//! The balances are the evidence. Every deposit adds to an account. A deposit that took effect twice leaves too much
//! there, and one that was answered but never took effect leaves too little. The checks never look at a message.
//!
//! [`Books`] is a monitor: a state machine that judges recorded runs and exhaustive searches alike. It sees each
//! request (`Fact::Request`), answer (`Fact::Output`), crash, and change of the server's balances (`Fact::Shows`).
//!
//! `Either::Second` wraps the requests and answers of clients. A *tag* tells the open requests of one client apart.

use std::collections::BTreeMap;
use std::fmt;
use std::hash::{Hash, Hasher};

use explore::{Verdict, Violation};
use harness::processes::{Fact, History, Monitor, Seen};
use harness::{Either, NodeId};
use render::explain::ordinal;

use super::super::contract::{Account, Answer, Deposit, PATIENCE_MS, Request};
use super::super::world::{Bank, server};
use super::super::{ANSWERS_SURVIVE, IS_ANSWERED, NO_REPEATS, ONE_ANSWER, OWN_RECEIPT};
use super::subset_sum::is_subset_sum;

/// A deposit has taken effect more than once. Each kind of mistake is one bit.
pub const TWICE: u8 = 1;
/// A deposit that was answered is not in its account.
pub const LOST: u8 = 2;
/// `TWICE` or `LOST`: the balance of an account is wrong.
pub const SUM: u8 = TWICE | LOST;
/// An answer has the receipt of another deposit, or of no deposit at all.
pub const RECEIPT: u8 = 4;
/// An answer that nobody waits for.
pub const STRAY: u8 = 8;
/// The empty set, for rules that check only deadlines.
pub const NONE: u8 = 0;
/// Every kind of mistake.
pub const ALL: u8 = SUM | RECEIPT | STRAY;

// The titles of the sentences of the contract that have no check of their own.
const AT_MOST_ONCE: &str = "A deposit takes effect at most once";
const IN_THE_LEDGER: &str = "An acknowledged deposit is in the ledger";
const SUM_OF_DEPOSITS: &str = "A balance is a sum of deposits, each counted once";
const ONLY_OPEN: &str = "A client responds only to requests that are open";

/// How many requests are open at once in a small cluster.
pub const WINDOW: usize = 2;

/// A deposit that a client was asked for.
#[derive(Clone, PartialEq, Eq, Hash)]
struct RequestedDeposit {
    client: NodeId,
    deposit: Deposit,
    /// The tag under which the application waits for the answer. `None` after a crash of the client.
    tag: Option<u8>,
    label: DepositLabel,
}

/// How a report tells a deposit from equal ones. All labels compare as equal, so that they add no states to a search.
#[derive(Clone, Copy, Eq)]
struct DepositLabel {
    /// The deposit's position among those of its client, counted from 1. Tags are reused, so a tag is not enough.
    nth: u32,
    tag: u8,
}

impl PartialEq for DepositLabel {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Hash for DepositLabel {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// Identifies a deposit within a run.
#[derive(PartialEq)]
struct DepositId {
    client: NodeId,
    /// As in the [`DepositLabel`].
    nth: u32,
}

impl RequestedDeposit {
    fn id(&self) -> DepositId {
        DepositId { client: self.client, nth: self.label.nth }
    }
}

/// Something in a run that does not agree with the books.
struct Mistake {
    /// One of [`TWICE`], [`LOST`], [`RECEIPT`] and [`STRAY`].
    kind: u8,
    /// The deposits that the violation names as what happened or what was seen.
    named: Vec<DepositId>,
    violation: Violation,
}

/// The deposits and the balance of one account.
#[derive(Clone, PartialEq, Eq, Hash)]
struct AccountState {
    account: Account,
    unanswered: Vec<RequestedDeposit>,
    /// The answered deposits, sorted by the balance in their receipts.
    answered: Vec<(u64, RequestedDeposit)>,
    /// The balance of the account. Unknown after a crash of the server.
    holds: Option<u64>,
}

/// The books of all applications, kept to detect certain kinds of mistakes. They don't record how a state was reached,
/// so that runs with the same result have equal books.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Books {
    detects: u8,
    /// The state of each account. Empty after a mistake of another kind, which may be the cause of later mistakes.
    accounts: Vec<AccountState>,
}

impl Monitor<Bank> for Books {
    fn see(&mut self, node: NodeId, fact: &Fact<Bank>) -> Verdict {
        match self.record(node, fact) {
            Err(mistake) if self.detects & mistake.kind != 0 && !self.accounts.is_empty() => {
                return Err(mistake.violation);
            }
            Err(_) => self.accounts.clear(),
            Ok(()) => {}
        }
        Ok(())
    }

    /// A search makes its next request only when the tag for it is free.
    fn may_ask(&self, request: usize) -> bool {
        !self.accounts.is_empty() && self.open().all(|entry| entry.tag != Some((request % WINDOW) as u8))
    }

    fn settled(&self) -> Verdict {
        let Some(open) = self.open().next() else { return Ok(()) };
        Err(Violation::of(
            IS_ANSWERED,
            format!("{open} still has no response after {PATIENCE_MS} ms without a fault"),
            format!("a response to every open request within {PATIENCE_MS} ms"),
            "none",
        )
        .about([open.client]))
    }

    fn blamed(&self) -> Option<NodeId> {
        self.open().next().map(|open| open.client)
    }

    /// Points at the request and the answer of each deposit that the violation names. For an answer that nobody waits
    /// for, it points at the last use of its tag. Where the earlier facts show that a more specific promise is broken,
    /// that becomes the title.
    fn explain(mut violation: Violation, facts: &[Seen<'_, Bank>]) -> Violation {
        // The first mistake is the one that is reported, because the books are closed after it. Without any, the
        // violation is about an open deposit.
        let mut books = Books::detecting::<ALL>();
        let mistake = facts.iter().find_map(|observed| books.record(observed.node, observed.fact).err());
        let ends_with_a_stray = mistake.as_ref().is_some_and(|mistake| mistake.kind == STRAY);
        // If an answer reveals a wrong balance, the violation also speaks of the server.
        if mistake.as_ref().is_some_and(|mistake| mistake.kind & SUM != 0)
            && let [earlier @ .., Seen { fact: Fact::Output(_), .. }] = facts
            && let Some(shown) = earlier.iter().rfind(|observed| matches!(observed.fact, Fact::Shows(Some(_))))
        {
            violation = violation.because(shown.event);
        }
        let named = match mistake {
            Some(mistake) => mistake.named,
            None => books.open().take(1).map(RequestedDeposit::id).collect(),
        };
        violation.promise = promise_about_crashes(&violation, facts).or(violation.promise);
        let mut counts = BTreeMap::new();
        // For each client and tag: the last request or answer, and whether the deposit is open and named.
        let mut uses = BTreeMap::<_, (&Seen<'_, Bank>, bool)>::new();
        for (index, observed) in facts.iter().enumerate() {
            match *observed.fact {
                Fact::Request(Either::Second(Request { tag, .. })) => {
                    let nth = *counts.entry(observed.node).and_modify(|nth| *nth += 1).or_insert(1);
                    let is_named = named.contains(&DepositId { client: observed.node, nth });
                    uses.insert((observed.node, tag), (observed, is_named));
                    violation = if is_named { violation.because(observed.event) } else { violation };
                }
                Fact::Output(Either::Second(Answer { tag, .. })) => {
                    let is_stray = ends_with_a_stray && index + 1 == facts.len();
                    violation = match uses.insert((observed.node, tag), (observed, false)) {
                        Some((Seen { fact: Fact::Output(_), event, .. }, _)) if is_stray => {
                            Violation { promise: Some(ONE_ANSWER), ..violation }.because(*event)
                        }
                        Some((request, _)) if is_stray => violation.because(request.event),
                        Some((_, true)) => violation.because(observed.event),
                        _ => violation,
                    };
                }
                _ => {}
            }
        }
        violation
    }
}

/// The promise about crashes of the server that a wrong balance breaks, if such a crash has a part in it.
fn promise_about_crashes(violation: &Violation, facts: &[Seen<'_, Bank>]) -> Option<&'static str> {
    let (last, earlier) = facts.split_last()?;
    let mut of_the_server = earlier.iter().filter(|observed| observed.node == server());
    let is_a_crash = |observed: &Seen<'_, Bank>| matches!(observed.fact, Fact::Crashed | Fact::Interrupted);
    match violation.promise? {
        AT_MOST_ONCE if of_the_server.any(is_a_crash) => Some(NO_REPEATS),
        IN_THE_LEDGER if last.node == server() && of_the_server.next_back().is_some_and(is_a_crash) => {
            Some(ANSWERS_SURVIVE)
        }
        _ => None,
    }
}

impl Books {
    /// Empty books that detect the mistakes in `MISTAKES`.
    pub fn detecting<const MISTAKES: u8>() -> Self {
        let state = |account| AccountState { account, unanswered: Vec::new(), answered: Vec::new(), holds: None };
        Books { detects: MISTAKES, accounts: Account::all().map(state).into() }
    }

    /// The deposits whose answers an application waits for.
    fn open(&self) -> impl Iterator<Item = &RequestedDeposit> {
        self.accounts.iter().flat_map(|state| &state.unanswered).filter(|entry| entry.tag.is_some())
    }

    /// Enters a fact in the books, and returns the mistake that it reveals, of whatever kind.
    fn record(&mut self, node: NodeId, fact: &Fact<Bank>) -> Result<(), Box<Mistake>> {
        let mut accounts = self.accounts.iter_mut();
        match fact {
            Fact::Request(Either::Second(Request { tag, deposit })) => {
                let all = accounts.into_slice();
                let earlier =
                    all.iter().flat_map(|state| state.answered.iter().map(|(_, entry)| entry).chain(&state.unanswered));
                let label =
                    DepositLabel { nth: earlier.filter(|entry| entry.client == node).count() as u32 + 1, tag: *tag };
                let request = RequestedDeposit { client: node, deposit: *deposit, tag: Some(*tag), label };
                let state = all.iter_mut().find(|state| state.account == deposit.account);
                state.into_iter().for_each(|state| state.unanswered.push(request.clone()));
            }
            Fact::Output(Either::Second(Answer { tag, receipt })) => {
                let is_meant = |entry: &RequestedDeposit| entry.client == node && entry.tag == Some(*tag);
                if let Some((index, state)) =
                    accounts.find_map(|state| Some((state.unanswered.iter().position(is_meant)?, state)))
                {
                    return state.record_answer(index, receipt.balance);
                }
                let happened = format!("{node} responded with tag {tag}, but has no open request with that tag");
                let expected = "one response to each request, and none to requests from before the client's last crash";
                let actual = format!("an extra response, with balance {}", receipt.balance);
                let violation = Violation::of(ONLY_OPEN, happened, expected, actual).about([node]);
                return Err(Box::new(Mistake { kind: STRAY, named: Vec::new(), violation }));
            }
            Fact::Shows(Some(holds)) => {
                return accounts.zip(holds).try_for_each(|(state, holds)| {
                    state.holds = Some(*holds);
                    state.check_balance(None)
                });
            }
            Fact::Crashed if node == server() => accounts.for_each(|state| state.holds = None),
            // A crashed client's open deposits get no answer, but the contract lets each still take effect once.
            Fact::Crashed => {
                let unanswered = accounts.flat_map(|state| &mut state.unanswered);
                unanswered.filter(|entry| entry.client == node).for_each(|entry| entry.tag = None);
            }
            _ => {}
        }
        Ok(())
    }
}

impl AccountState {
    /// Records an answer. A deposit takes its account from one balance to another. Only unanswered deposits may lie
    /// between it and the nearest answered deposits below and above.
    fn record_answer(&mut self, index: usize, balance: u64) -> Result<(), Box<Mistake>> {
        let request = RequestedDeposit { tag: None, ..self.unanswered.remove(index) };
        let index = self.answered.partition_point(|(receipt, _)| *receipt <= balance);
        let (below, above) = self.answered.split_at(index);
        let below = below.last().map_or(0, |(receipt, _)| *receipt);
        // The gaps to the receipts below and above must both be sums of unanswered deposits.
        let fits = can_reach(below.saturating_add(request.deposit.amount), balance, &self.unanswered)
            && above.first().is_none_or(|(receipt, entry)| {
                can_reach(balance, receipt.saturating_sub(entry.deposit.amount), &self.unanswered)
            });
        self.answered.insert(index, (balance, request));
        // A deposit that was never made can't have its own receipt.
        self.check_balance(Some(&self.answered[index].1))?;
        if fits { Ok(()) } else { Err(self.wrong_receipt(index)) }
    }

    /// Describes the answered deposit at this index, whose receipt does not fit between those of its neighbours.
    fn wrong_receipt(&self, index: usize) -> Box<Mistake> {
        let (balance, deposit) = &self.answered[index];
        let neighbours =
            [index.checked_sub(1), Some(index + 1)].into_iter().filter_map(|index| self.answered.get(index?));
        let receipts: Vec<String> =
            neighbours.clone().map(|(receipt, entry)| format!("{receipt} for {entry}")).collect();
        let actual = if receipts.is_empty() {
            format!("{balance}, in the account's first receipt")
        } else {
            format!("{balance}, next to {}", receipts.join(" and "))
        };
        let happened =
            format!("the receipt for {deposit} shows balance {balance}, which that deposit can't have produced");
        let expected = "the balance right after the request's own deposit, so a different one for each request";
        let named = neighbours.chain([&self.answered[index]]).map(|(_, entry)| entry.id()).collect();
        let violation = Violation::of(OWN_RECEIPT, happened, expected, actual).about([deposit.client]);
        Box::new(Mistake { kind: RECEIPT, named, violation })
    }

    /// Checks that the account holds every answered deposit, and each unanswered one once or not at all.
    fn check_balance(&self, newest: Option<&RequestedDeposit>) -> Result<(), Box<Mistake>> {
        let answered_sum: u64 = self.answered.iter().map(|(_, entry)| entry.deposit.amount).sum();
        match self.holds {
            Some(holds) if !can_reach(answered_sum, holds, &self.unanswered) => {
                Err(self.wrong_balance(holds, answered_sum, newest))
            }
            _ => Ok(()),
        }
    }

    /// Describes a wrong balance, if possible as one deposit that was made twice or lost. Where several deposits
    /// explain it, the violation names the `newest` answered one, or else a recent one.
    fn wrong_balance(&self, holds: u64, answered_sum: u64, newest: Option<&RequestedDeposit>) -> Box<Mistake> {
        let answered = || self.answered.iter().map(|(_, entry)| entry);
        let is_twice = |entry: &&RequestedDeposit| {
            answered_sum.checked_add(entry.deposit.amount).is_some_and(|sum| can_reach(sum, holds, &self.unanswered))
        };
        let is_missing =
            |entry: &&RequestedDeposit| can_reach(answered_sum - entry.deposit.amount, holds, &self.unanswered);
        let (kind, named, how) = if let Some(entry) = self.unanswered.iter().chain(answered().rev()).find(is_twice) {
            (TWICE, vec![entry.id()], format!("as if {entry} had taken effect twice"))
        } else if let Some(entry) = newest.into_iter().chain(answered().rev()).find(is_missing) {
            (LOST, vec![entry.id()], format!("as if {entry} had not taken effect, although it was acknowledged"))
        } else {
            (
                if holds < answered_sum { LOST } else { TWICE },
                Vec::new(),
                "a balance that the deposits can't explain".to_owned(),
            )
        };
        let open_sum: u64 = self.unanswered.iter().map(|entry| entry.deposit.amount).sum();
        let max_sum = answered_sum.saturating_add(open_sum);
        let expected = match self.unanswered.len() {
            0 => format!("{answered_sum}, the sum of the acknowledged deposits"),
            1 => format!(
                "{answered_sum} or {max_sum}: the acknowledged deposits add up to {answered_sum}, and an \
                 unacknowledged deposit of {open_sum} may count once"
            ),
            count => format!(
                "{answered_sum} from the acknowledged deposits, plus any of {count} unacknowledged ones ({open_sum} \
                 in total), each at most once"
            ),
        };
        let actual = if holds < answered_sum {
            format!("{holds}, which is {} less than the acknowledged deposits add up to", answered_sum - holds)
        } else if holds > max_sum {
            format!("{holds}, which is {} more than all deposits to this account add up to", holds - max_sum)
        } else {
            holds.to_string()
        };
        // An answer may reveal a mistake about a deposit of another client.
        let other = newest.filter(|newest| named.iter().all(|id| id.client != newest.client));
        let when = other.map_or(String::new(), |newest| format!(" when {} responds", newest.client));
        let happened = format!("{} holds {holds} at {}{when}, {how}", self.account, server());
        let title = match kind {
            LOST => IN_THE_LEDGER,
            _ if named.is_empty() => SUM_OF_DEPOSITS,
            _ => AT_MOST_ONCE,
        };
        let clients = other.map(|newest| newest.client).into_iter().chain(named.iter().map(|id| id.client));
        let violation = Violation::of(title, happened, expected, actual).about([server()]).about(clients);
        Box::new(Mistake { kind, named, violation })
    }
}

impl fmt::Display for RequestedDeposit {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let DepositLabel { nth, tag } = self.label;
        write!(out, "{}'s {} deposit (tag {tag}, {:?})", self.client, ordinal(nth.into()), self.deposit)
    }
}

/// Whether a run leaves too many deposits unanswered to check its books. Each may double the number of sums to try.
pub fn has_too_many_unanswered(history: &History<Bank>) -> bool {
    // That is at most 4,096 sums for each balance.
    const MAX_UNANSWERED: usize = 12;
    history.requests().count() > history.answers().count() + MAX_UNANSWERED
}

/// Whether some of these deposits lead from one balance to another, each made once or not at all.
fn can_reach(from: u64, to: u64, deposits: &[RequestedDeposit]) -> bool {
    from <= to && is_subset_sum(to - from, deposits.iter().map(|entry| entry.deposit.amount).collect())
}

#[cfg(test)]
mod tests {
    use super::super::super::contract::Receipt;
    use super::*;

    fn client() -> NodeId {
        harness::simulation::n(2)
    }

    fn request(tag: u8, amount: u64) -> (NodeId, Fact<Bank>) {
        (client(), Fact::Request(Either::Second(Request { tag, deposit: Deposit { account: Account(1), amount } })))
    }

    fn answer(tag: u8, balance: u64) -> (NodeId, Fact<Bank>) {
        (client(), Fact::Output(Either::Second(Answer { tag, receipt: Receipt { balance } })))
    }

    fn balance(balance: u64) -> (NodeId, Fact<Bank>) {
        (server(), Fact::Shows(Some([balance, 0])))
    }

    fn crash(node: NodeId) -> (NodeId, Fact<Bank>) {
        (node, Fact::Crashed)
    }

    /// The kind of the first mistake in these facts, which come after a client was asked for 1 and 10.
    fn first_mistake(facts: impl IntoIterator<Item = (NodeId, Fact<Bank>)>) -> Option<u8> {
        let mut books = Books::detecting::<NONE>();
        let mut facts = [request(0, 1), request(1, 10)].into_iter().chain(facts);
        facts.find_map(|(node, fact)| books.record(node, &fact).err()).map(|mistake| mistake.kind)
    }

    #[test]
    fn deposits_take_effect_in_any_order_and_may_be_undone_until_they_are_answered() {
        assert_eq!(
            first_mistake([balance(10), balance(11), answer(0, 11), answer(1, 10), crash(server()), balance(11)]),
            None
        );
        assert_eq!(
            first_mistake([balance(1), crash(server()), balance(0), balance(10), balance(11), answer(0, 11)]),
            None
        );
        assert_eq!(
            first_mistake([crash(client()), request(0, 100), balance(100), answer(0, 100), balance(101), balance(111)]),
            None
        );
        assert_eq!(first_mistake([balance(1), crash(server()), answer(0, 1), balance(1)]), None);
    }

    #[test]
    fn a_lost_deposit_is_shown_with_its_own_request_and_answer() {
        let facts = [
            request(0, 1),
            balance(1),
            answer(0, 1),
            request(0, 1),
            balance(2),
            answer(0, 2),
            crash(server()),
            balance(1),
        ];
        let history = facts.iter().zip(0..).map(|((node, fact), id)| Seen {
            at_us: 0,
            node: *node,
            event: sim::EventId(id),
            fact,
        });
        let history: Vec<_> = history.collect();
        let mut books = Books::detecting::<ALL>();
        let violation = history
            .iter()
            .find_map(|observed| books.see(observed.node, observed.fact).err())
            .expect("a deposit is lost");
        assert_eq!(*Books::explain(violation, &history).because, [3, 5].map(sim::EventId));
    }

    #[test]
    fn what_is_wrong_has_a_name() {
        assert_eq!(first_mistake([balance(1), balance(2)]), Some(TWICE));
        assert_eq!(first_mistake([balance(1), answer(0, 1), balance(2)]), Some(TWICE));
        assert_eq!(first_mistake([balance(1), crash(client()), balance(2)]), Some(TWICE));
        assert_eq!(first_mistake([balance(10), answer(0, 1)]), Some(LOST));
        assert_eq!(first_mistake([balance(1), answer(0, 1), crash(server()), balance(0)]), Some(LOST));
        assert_eq!(first_mistake([balance(11), answer(0, 1), answer(1, 10)]), Some(RECEIPT));
        assert_eq!(first_mistake([balance(1), answer(0, 100)]), Some(RECEIPT));
        assert_eq!(first_mistake([balance(1), answer(0, 1), answer(0, 1)]), Some(STRAY));
        assert_eq!(first_mistake([balance(1), crash(client()), answer(0, 1)]), Some(STRAY));
    }
}
