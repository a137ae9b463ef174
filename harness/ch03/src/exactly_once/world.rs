//! Connects the contract to the simulator: the types that nodes exchange with their clients, how a scheduled request is
//! made, how a failing run may be shrunk, and what a person may do in the interactive playground.

use std::convert::Infallible;
use std::ops::Range;
use std::{fmt, iter};

use harness::processes::{
    Allow, Fact, History, Menu, Playground, Run, Schedule, Shrinking, Stages, Step, TimedFact, Workload,
};
use harness::{Either, NodeId};
use serde::Serialize;
use sim::picture::Part;
use sim::{Protocol, Tone};
use tell::short_run;

use super::ANSWERS_SURVIVE;
use super::contract::{
    ACCOUNTS, Account, Answer, Config, DISK_BYTES, Deposit, LATEST_MS, MAX_RESTARTS, Request, index_of,
};

/// The marker type that stands for this exercise in generic code.
pub struct Bank;

/// `Either::First` belongs to the server, and `Either::Second` to a client. The view is the balances, at the server.
impl Protocol for Bank {
    type Config = Either<Config, Config>;
    type Input = Either<Infallible, Request>;
    type Output = Either<Infallible, Answer>;
    type View = Option<[u64; ACCOUNTS]>;
    type Wire = ();

    /// The accounts that have changed.
    fn news(before: Option<&Self::View>, now: &Self::View) -> Vec<(Tone, String)> {
        let before = before.copied().flatten().unwrap_or_default();
        let now = now.unwrap_or_default();
        let changed =
            Account::all().into_iter().filter(|account| before[index_of(*account)] != now[index_of(*account)]);
        changed.map(|account| (Tone::Plain, format!("{account} holds {}", now[index_of(account)]))).collect()
    }

    fn picture(view: &Self::View) -> Vec<Part> {
        view.iter().map(|balances| Part::table("accounts", Account::all().into_iter().zip(balances))).collect()
    }
}

sim::codec!(Config, Request, Answer);

/// The node of the server. All others are clients.
pub fn server() -> NodeId {
    NodeId::new(0)
}

/// The configurations that the nodes get at boot.
pub fn configs(nodes: usize, window: u32) -> Vec<Either<Config, Config>> {
    let config = Config { server: server(), window };
    iter::once(Either::First(config)).chain(iter::repeat_n(Either::Second(config), nodes - 1)).collect()
}

/// Asks a client for deposits of these amounts, one after another, as soon as its window allows.
#[derive(Clone, Debug, Serialize)]
pub struct Deposits(pub Account, pub Range<u64>);

impl fmt::Display for Deposits {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Deposits(account, Range { start, end }) = self;
        match end - start {
            1 => write!(out, "is asked to deposit {start} in {account}"),
            count => write!(out, "is asked for {count} deposits in {account}, of {start}, {}, …,", start + 1),
        }
    }
}

impl Workload for Bank {
    type Ask = Deposits;
    /// The window: how many requests a client has open at once.
    type Extra = u32;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();

    /// Records the largest size of any disk in `History::fullest`, for the promise that disks stay small.
    const WEIGHS_DISKS: bool = true;
    /// The runs of this promise are repeated with further crashes at disk operations.
    const DURABLE: &[&str] = &[ANSWERS_SURVIVE];

    fn most_crashes(_: &Run<u32>, _: NodeId) -> u64 {
        MAX_RESTARTS
    }

    /// Enough for eager retries in every outage, and for a timer that fires every 10 ms on each node.
    fn max_events(run: &Run<u32>) -> u64 {
        100_000 + run.nodes as u64 * (25_000 + run.end_ms / 10)
    }

    /// Each series of huge amounts moves down to the next free power of ten, so that the digits of a balance still show
    /// how often a deposit took effect.
    fn replace_odd_values(requests: Vec<&mut Deposits>) {
        use tell::plain_values::MIN_ODD;
        let mut series: Vec<_> = requests.into_iter().map(|Deposits(_, amounts)| amounts).collect();
        series.sort_by_key(|amounts| amounts.start);
        let mut free = 1;
        for alike in series.chunk_by_mut(|one, next| one.start == next.start) {
            let power = (0..MIN_ODD.ilog10()).map(|exponent| 10_u64.pow(exponent)).find(|power| *power >= free);
            let start = if alike[0].start < MIN_ODD { alike[0].start } else { power.unwrap_or(free) };
            for amounts in alike {
                **amounts = start..start + (amounts.end - amounts.start);
                free = free.max(amounts.end);
            }
        }
    }

    fn configs(schedule: &Schedule<Bank>) -> Vec<Either<Config, Config>> {
        configs(schedule.setup.nodes, schedule.setup.extra)
    }

    /// A request waits for the answer to the request one window earlier. An odd amount gets the lowest free tag, and an
    /// even amount gets the next free tag in rotation. The contract allows any free tag, and this mix keeps a client
    /// from relying on either order.
    fn step(Deposits(account, amounts): &Deposits, node: NodeId, history: &History<Bank>) -> Step<Bank> {
        let window = history.run.extra as u8;
        let recent = recent_requests(&history.facts, node, window.into());
        if is_window_full(&recent, window.into()) {
            return Step::Wait;
        }
        let amount = next_amount(history, node, amounts);
        let first_tag = recent.first().filter(|_| amount.is_multiple_of(2)).map_or(0, |newest| newest.tag + 1);
        let mut tags = (first_tag..first_tag + window).map(|tag| tag % window);
        let Some(tag) = tags.find(|tag| is_free(&recent, *tag)) else { return Step::Wait };
        let request = Either::Second(Request { tag, deposit: Deposit { account: *account, amount } });
        if amount + 1 == amounts.end { Step::Ask(request) } else { Step::Repeat { at_ms: 0, node, request } }
    }

    fn reworded(Deposits(account, Range { start, end }): &Deposits) -> Option<String> {
        let last = end - 1;
        let amounts = match end - start {
            ..=1 => return None,
            2 => format!("{start} and then {last}"),
            3 => format!("{start}, {} and then {last}", start + 1),
            count => format!("{count} amounts ({start}, {}, …, {last})", start + 1),
        };
        Some(format!("is asked to deposit {amounts} in {account}, starting"))
    }

    /// A run ends early when a node stores several times the allowed size. That promise is then broken, and each
    /// request would take longer than the one before.
    fn is_over(history: &History<Bank>) -> bool {
        history.fullest.is_some_and(|(bytes, ..)| bytes > 8 * DISK_BYTES)
    }

    fn role(_: &Schedule<Bank>, node: NodeId) -> &'static str {
        if node == server() { "server" } else { "client" }
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::exactly_once());

    /// A node may rely on the longest delay of a message. No message exceeds it in a run that is no longer than that.
    fn allows_short_run(history: &History<Bank>, stage: usize) -> bool {
        let is_client_crash =
            |observed: &TimedFact<Bank>| observed.node != server() && matches!(observed.fact, Fact::Crashed);
        let fits_stage = match stage {
            // The first two stages let a retry make a second deposit.
            ..=2 => false,
            // In the stage of the server's crashes, only a client with a disk has to survive one.
            4 => !history.facts.iter().any(is_client_crash),
            _ => true,
        };
        fits_stage && history.run.end_ms <= LATEST_MS && requests_fit_window(history)
    }

    fn renumber(requests: &mut [Self::Input]) {
        let amounts = requests.iter_mut().filter_map(|request| match request {
            Either::First(_) => None,
            Either::Second(request) => Some(&mut request.deposit.amount),
        });
        make_plain(amounts.collect());
    }
}

/// Replaces amounts of which some look like an overflow. A few become 1, 10, 100 and so on, so that the digits of a
/// balance show how often each took effect. More become 1001, 1002 and so on, so that a balance at least counts them.
fn make_plain(mut amounts: Vec<&mut u64>) {
    const MAX_POWERS: u32 = 6;
    if amounts.iter().all(|amount| **amount < 10_u64.pow(MAX_POWERS)) {
        return;
    }
    short_run::lower(amounts.iter_mut().map(|amount| &mut **amount));
    let are_few = amounts.iter().all(|rank| **rank <= MAX_POWERS.into());
    for rank in amounts {
        *rank = if are_few { 10_u64.pow(*rank as u32 - 1) } else { 1_000 + *rank };
    }
}

struct RecentRequest {
    tag: u8,
    is_open: bool,
}

/// Whether the request one window before the next is still open.
fn is_window_full(recent: &[RecentRequest], window: usize) -> bool {
    recent.get(window - 1).is_some_and(|oldest| oldest.is_open)
}

fn is_free(recent: &[RecentRequest], tag: u8) -> bool {
    !recent.iter().any(|request| request.is_open && request.tag == tag)
}

/// Whether each request has a free tag, and comes after the answer to the request one window earlier.
fn requests_fit_window(history: &History<Bank>) -> bool {
    let window = history.run.extra as usize;
    history.requests().all(|(index, asked, request)| {
        let Either::Second(Request { tag, .. }) = request else { return true };
        let recent = recent_requests(&history.facts[..index], asked.node, window);
        !is_window_full(&recent, window) && is_free(&recent, *tag)
    })
}

fn facts_newest_first(facts: &[TimedFact<Bank>], node: NodeId) -> impl Iterator<Item = &Fact<Bank>> {
    facts.iter().rev().filter(move |observed| observed.node == node).map(|observed| &observed.fact)
}

/// The last `count` requests of a client since its boot, newest first.
fn recent_requests(facts: &[TimedFact<Bank>], client: NodeId, count: usize) -> Vec<RecentRequest> {
    let mut recent = Vec::new();
    // Going backwards, the answer with a tag comes before its request.
    let mut is_answered = [false; 256];
    for fact in facts_newest_first(facts, client) {
        match *fact {
            _ if recent.len() == count => break,
            Fact::Crashed => break,
            Fact::Output(Either::Second(Answer { tag, .. })) => is_answered[usize::from(tag)] = true,
            Fact::Request(Either::Second(Request { tag, .. })) => {
                recent.push(RecentRequest { tag, is_open: !std::mem::take(&mut is_answered[usize::from(tag)]) });
            }
            _ => {}
        }
    }
    recent
}

/// The amount after the last one of this series that the client was asked for, or else the first of the series.
fn next_amount(history: &History<Bank>, client: NodeId, series: &Range<u64>) -> u64 {
    let mut amounts = facts_newest_first(&history.facts, client).filter_map(|fact| match fact {
        Fact::Request(Either::Second(request)) => Some(request.deposit.amount),
        _ => None,
    });
    let last = amounts.find(|amount| series.contains(amount));
    last.map(|last| last + 1).filter(|next| series.contains(next)).unwrap_or(series.start)
}

/// The server, and two clients that each have at most two requests open.
pub fn playground() -> Playground<Bank> {
    let empty_schedule = || Schedule::<Bank> { setup: Run::with(3, 0, 0, 2), entries: Vec::new() };
    Playground {
        menu,
        // No steered run lasts longer than the longest allowed message delay.
        allows: |_, _| Allow::ALL_BUT_TIMERS,
        limits: "No timer fires early: no message is delayed by more than a minute, and a node may rely on that.",
        ..Playground::new(empty_schedule)
    }
}

fn menu(menu: &Menu<'_, Bank>) -> Vec<(&'static str, Deposits)> {
    let deposit = |amount| Deposits(Account(1), amount..amount + 1);
    let items = [("deposit 1", deposit(1)), ("deposit 100", deposit(100))];
    // A client that is asked for a series continues from the last amount of that series that it was asked for.
    let is_in_a_series =
        |amount| menu.scheduled().any(|Deposits(_, all)| all.contains(&amount) && all.end - all.start > 1);
    items.into_iter().filter(|(_, deposit)| menu.node != server() && !is_in_a_series(deposit.1.start)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plain<const N: usize>(mut amounts: [u64; N]) -> [u64; N] {
        make_plain(amounts.iter_mut().collect());
        amounts
    }

    #[test]
    fn only_huge_amounts_are_replaced_and_they_stay_distinguishable() {
        assert_eq!(plain([100, 101, 7]), [100, 101, 7]);
        assert_eq!(plain([u64::MAX, 5, 1 << 40, 5]), [100, 1, 10, 1]);
        assert_eq!(plain([1, 2, 3, 4, 5, 6, u64::MAX]), [1001, 1002, 1003, 1004, 1005, 1006, 1007]);
    }

    #[test]
    fn a_series_of_deposits_lists_its_amounts() {
        let words = |end| Bank::reworded(&Deposits(Account(1), 100..end));
        assert_eq!(words(101), None);
        assert_eq!(words(102).unwrap(), "is asked to deposit 100 and then 101 in account 1, starting");
        assert_eq!(words(105).unwrap(), "is asked to deposit 5 amounts (100, 101, …, 104) in account 1, starting");
    }
}
