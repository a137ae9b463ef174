//! The general random schedule: rounds of requests and faults, with quiet times between them.
//!
//! Every dimension is drawn independently, so that the limits of the contract meet each other and each kind of fault.
//! That finds mistakes that need a combination, such as a very late duplicate after a restart. Lists of numbers are
//! spreads from small to large. `weighted` draws from pairs of a weight and a value.
//!
//! n1 is the server, and the other nodes are its clients. An answer is due within `PROMPT_MS` without faults, and
//! otherwise `PATIENCE_MS` after the last fault.
//!
//! The term *window* is defined in `exactly_once/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::{any_network, wrong_clocks};
use harness::processes::{Entry, Run, Schedule};
use harness::simulation::{at, message};
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span, When};

use super::super::contract::{Account, LATEST_MS, OUTAGE_MS, PATIENCE_MS};
use super::super::world::{Bank, Deposits, server};
use super::parts::first_client;

/// How long the faults of a short round last.
const SHORT_ROUND_MS: u64 = 600;

// The weighted numbers of restarts just before a round. 16 and 256 make a short incarnation number wrap around.
const SINGLE_RESTART: &[(u32, u64)] = &[(1, 1)];
const ANY_RESTARTS: &[(u32, u64)] = &[(2, 1), (1, 2), (1, 16), (1, 256)];

/// Which nodes may crash in a schedule.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum MayCrash {
    Nobody,
    Server,
    /// The server, and the clients that are busy.
    Both,
}

/// Two or three rounds with up to `max_clients` clients, of which the first and the last are busy. Finds mistakes that
/// need several faults, such as a late message that revives an earlier incarnation of a client.
pub fn rounds(draw: &mut Draw, max_clients: usize, may_crash: MayCrash) -> Schedule<Bank> {
    let has_max_clients = draw.index.is_multiple_of(8);
    let random = &mut draw.random;
    let clients = if has_max_clients { max_clients } else { random.weighted(&[(3, 1), (2, 2), (1, 4)]) };
    let client = NodeId::new(random.pick(&[1, clients]));
    let crashing = match may_crash {
        MayCrash::Nobody => vec![],
        MayCrash::Server => vec![server()],
        MayCrash::Both => vec![server(), client],
    };
    // A crash in the middle of a handler may come at any time, so it could make the longest outage too long.
    let crashes_in_handlers = random.random_bool(0.6);
    // Each restart in the middle of a long series leaves more deposits in doubt, so such a client restarts rarely.
    let has_long_series = random.random_bool(0.5);
    let restarts = |node| if has_long_series && node != server() { SINGLE_RESTART } else { ANY_RESTARTS };

    let mut entries = Vec::new();
    let mut faults = Vec::new();
    let mut round_starts_ms = Vec::new();
    let mut at_ms = random.pick(&[1, 10]);
    let mut faults_end_ms = 0;
    for round in 0..random.random_range(2..=3) {
        let for_ms = if crashes_in_handlers {
            SHORT_ROUND_MS
        } else {
            random.pick(&[SHORT_ROUND_MS, OUTAGE_MS - SHORT_ROUND_MS])
        };
        let span = Span::new(at_ms, at_ms + for_ms);
        entries.extend(requests(random, clients, round, at_ms, has_long_series));
        faults.extend((0..random.random_range(0..=2)).map(|_| network_fault(random, clients, span)));
        for &node in &crashing {
            faults.extend(crashes(random, node, span, restarts(node), crashes_in_handlers));
        }
        round_starts_ms.push(at_ms);
        faults_end_ms = span.until_ms;
        // Every gap exceeds `PATIENCE_MS`, so each round is an outage of its own. After 57 s, the latest duplicates can
        // still arrive. Two gaps of 250 s still fit into the longest run.
        let max_gap_ms = if clients > 2 { 35_000 } else { 250_000 };
        at_ms = faults_end_ms + random.weighted(&[(2, 3_000), (1, 35_000), (1, 57_000), (1, max_gap_ms)]);
    }

    faults.extend(late_messages(random, clients, &round_starts_ms));
    if random.random_bool(0.5) {
        let moments_ms: Vec<u64> = round_starts_ms.iter().flat_map(|at_ms| [at_ms - 1, at_ms + 30]).collect();
        faults.extend(wrong_clocks(&[server(), first_client()], &moments_ms, random));
    }
    entries.extend(faults.into_iter().map(Entry::Fault));
    let window = random.weighted(&[(1, 1), (1, 2), (1, 3), (2, 4)]);
    let run = Run::with(clients + 1, faults_end_ms, faults_end_ms + PATIENCE_MS + 1_000, window);
    let setup = any_network(run, random);
    if random.random_bool(0.25) {
        // A paused client finds that its timers fire late, and that its open requests are old.
        let span = Span::new(round_starts_ms[round_starts_ms.len() - 1] + random.pick(&[1, 12]), faults_end_ms);
        entries.push(Entry::Fault(Fault::Pause { node: first_client(), span }));
    }
    Schedule::<Bank> { setup, entries }
}

/// The requests of a round: equal deposits, and for a busy client a series that ends near a round number.
fn requests(
    random: &mut Random,
    clients: usize,
    round: usize,
    at_ms: u64,
    has_long_series: bool,
) -> Vec<Entry<Deposits>> {
    /// Deposits of consecutive amounts.
    struct Series {
        client: usize,
        first_amount: u64,
        count: u64,
    }
    /// It nearly fills a `u64`, and leaves room for all other deposits.
    const HUGE_AMOUNT: u64 = u64::MAX - (1 << 50);

    let mut requests = Vec::new();
    if round == 0 && random.random_bool(0.2) {
        requests.push(Series { client: 1, first_amount: HUGE_AMOUNT, count: 1 });
    }
    for client in 1..=clients {
        let equal_deposits = random.weighted(&[(2, 0), (2, 1), (1, 2)]);
        requests.extend((0..equal_deposits).map(|_| Series { client, first_amount: 1, count: 1 }));
        if client == 1 || client == clients {
            let long = random.pick(&[16, 32, 64, 100, 128, 256]) + random.random_range(0..=2) - 1;
            let count = if round == 0 && has_long_series { long } else { random.random_range(1..=9) };
            // Series of very different amounts keep it cheap to find out which deposits are in a balance. Each starts
            // at 32 times the amount of the one before.
            let series_index = 2 * round + usize::from(client > 1);
            requests.push(Series { client, first_amount: 1_000 << (5 * series_index), count });
        }
    }
    let entry = |Series { client, first_amount, count }| {
        let ask = Deposits(random.pick(&Account::all()), first_amount..first_amount + count);
        at(at_ms).ask(NodeId::new(client), ask)
    };
    requests.into_iter().map(entry).collect()
}

/// A fault that delays or loses messages, from early in a round until its end.
fn network_fault(random: &mut Random, clients: usize, round: Span) -> Fault {
    #[derive(Clone, Copy)]
    enum Kind {
        AnswersLost,
        RequestsLost,
        ClientIsolated,
        Loss,
        Duplication,
        Reordering,
        ServerPaused,
    }
    use Kind::*;

    let span = Span::new(round.from_ms + random.weighted(&[(2, 0), (1, 12), (1, 40)]), round.until_ms);
    let all: Vec<NodeId> = (1..=clients).map(NodeId::new).collect();
    let kinds = [
        (2, AnswersLost),
        (1, RequestsLost),
        (1, ClientIsolated),
        (1, Loss),
        (1, Duplication),
        (1, Reordering),
        (1, ServerPaused),
    ];
    match random.weighted(&kinds) {
        AnswersLost => Fault::OneWay { from: vec![server()], to: all, span },
        RequestsLost => Fault::OneWay { from: all, to: vec![server()], span },
        ClientIsolated => Fault::Partition { side: vec![random.pick(&all)], span },
        Loss => Fault::Lossy { percent: random.pick(&[10, 50]), span },
        Duplication => Fault::Duplicating { percent: 50, span },
        Reordering => Fault::Jittery { up_to_ms: random.pick(&[30, 200]), span },
        // Messages pile up during a pause, so it is short.
        ServerPaused => Fault::Pause { node: server(), span: Span::new(span.from_ms, round.from_ms + SHORT_ROUND_MS) },
    }
}

/// Each of these happens to the node with probability one half: restarts just before the round, a crash during the
/// round, and a crash in the middle of a handler.
fn crashes(
    random: &mut Random,
    node: NodeId,
    round: Span,
    restarts: &[(u32, u64)],
    crashes_in_handlers: bool,
) -> Vec<Fault> {
    struct Candidate {
        is_allowed: bool,
        when: When,
        down_ms: u64,
    }
    const RESTART_EVERY_MS: u64 = 2;

    let Span { from_ms, until_ms } = round;
    let before_round = Span::new(from_ms.saturating_sub(RESTART_EVERY_MS * random.weighted(restarts)), from_ms);
    let at_ms = random.pick(&[from_ms + 12, from_ms + 25, from_ms + 200, until_ms - 20]);
    let max_nth = random.pick(&[3, 10, 70]);
    let nth = random.random_range(1..=max_nth);
    let crash_points = [When::BeforeSync(nth), When::AfterSync(nth), When::BeforeSend(nth), When::Halfway(from_ms)];
    let candidates = [
        Candidate {
            // There is no time for restarts before the first round.
            is_allowed: from_ms > SHORT_ROUND_MS,
            when: When::Every(RESTART_EVERY_MS, before_round),
            down_ms: 1,
        },
        Candidate { is_allowed: true, when: When::At(at_ms), down_ms: random.pick(&[1, until_ms - at_ms]) },
        Candidate { is_allowed: crashes_in_handlers, when: random.pick(&crash_points), down_ms: 1 },
    ];
    let mut faults = Vec::new();
    for Candidate { is_allowed, when, down_ms } in candidates {
        let intact_writes = random.random_range(0..=2);
        let keep = random.pick(&[
            Keep::Nothing,
            Keep::Everything,
            Keep::First(intact_writes),
            Keep::FirstThenTorn(intact_writes),
        ]);
        if is_allowed && random.random_bool(0.5) {
            faults.push(at(0).keeping(keep).crash_when(node, when, Some(down_ms)));
        }
    }
    faults
}

/// Messages of the first round, or their duplicates, arrive during a later round. This happens in both directions.
fn late_messages(random: &mut Random, clients: usize, round_starts_ms: &[u64]) -> Vec<Fault> {
    // Other faults add to a delay, and the sum must stay within the limit.
    let delay_ms = (random.pick(&round_starts_ms[1..]) - round_starts_ms[0]).min(LATEST_MS - 1_000);
    let links = (1..=clients).map(NodeId::new).flat_map(|client| [(client, server()), (server(), client)]);
    let are_duplicates = random.random_bool(0.75);
    let fault = |((from, to), nth)| {
        let after_ms = delay_ms + random.pick(&[0, 10, 100, 400]);
        match are_duplicates {
            true => Some(at(0).duplicate(message(from, to, nth), after_ms)),
            false => random.random_bool(0.3).then_some(at(0).delay(message(from, to, nth), after_ms)),
        }
    };
    // Which message carries what depends on the design, so this takes a spread. With many links, it takes only two.
    let message_numbers = if clients > 4 { &[1, 2][..] } else { &[1, 2, 3, 4, 5, 7, 9, 14, 30] };
    links.flat_map(|link| message_numbers.iter().map(move |nth| (link, *nth))).filter_map(fault).collect()
}
