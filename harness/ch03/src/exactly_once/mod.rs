//! **A command takes effect exactly once.** Clients send commands to a server over a network that loses, duplicates,
//! delays and reorders messages, and both sides crash. However often a command is sent, it takes effect once, and its
//! client gets the result.
//!
//! A client's *window* is the number of requests that it may have open.
//!
//! - [`contract`]: what you implement ([`CommandServer`], [`CommandClient`]) and what you are given ([`Ledger`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: how the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::Process;
use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{self, DUPLICATED, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use search::exhaustive;
use sim::Pair;

use rules::books::{ALL, Books, LOST, NONE, RECEIPT, STRAY, SUM, TWICE};
use rules::{
    ANSWERED, ASKED_AGAIN, few_messages, in_time, ledger_agrees, ledger_agrees_in_a_play, repeats_nothing, small_disks,
};
use scenarios::parts::first_client;
use scenarios::rounds::{MayCrash, rounds};
use scenarios::{client_restarts, crashes, disk_growth, fault_free, network, ordinary, small};
use world::{Bank, server};

pub use contract::{
    ACCOUNTS, ALL_OUTAGES_MS, Account, Answer, BUDGET_MS, CommandClient, CommandServer, Config, DISK_BYTES, Deposit,
    LATEST_MS, Ledger, MAX_CLIENTS, MAX_REQUESTS, MAX_RESTARTS, MESSAGES_PER_CLIENT, MESSAGES_PER_REQUEST, OUTAGE_MS,
    PATIENCE_MS, PROMPT_MS, Receipt, Request,
};

harness::node_exercise! {
    workload: Bank,
    node: Pair<S, C>,
    view: |node| match node {
        Pair::First(server) => Some(Account::all().map(|account| server.balance(account))),
        Pair::Second(_) => None,
    },
    exercise: assemble,
    for<S, C> where
        S: CommandServer,
        C: CommandClient + Process<Message = S::Message>,
}

/// The types that a schedule of this exercise contains, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::Account;
    pub use super::world::Deposits;
}

fn assemble(nodes: Nodes<Bank>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch03", "exactly_once", nodes, table, world::playground())
}

// The promises that are named in more than one place.
const IS_ANSWERED: &str = "every_request_is_answered";
const CLIENTS: &str = "clients_do_not_disturb_each_other";
const OWN_RECEIPT: &str = "a_request_gets_its_own_receipt";
const ONE_ANSWER: &str = "a_request_is_answered_once";
const NO_REPEATS: &str = "a_crash_of_the_server_repeats_nothing";
const ANSWERS_SURVIVE: &str = "what_was_answered_survives_every_crash";
const CLIENT_RESTARTS: &str = "a_restarted_client_asks_for_something_new";
const FEW_MESSAGES: &str = "calm_weather_costs_few_messages";
const SMALL_DISKS: &str = "what_is_kept_stays_small";
const GETS_A_RECEIPT: &str = "a_deposit_gets_a_receipt";

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
///
/// The parameter of a rule, as in `in_time::<ALL>`, is the set of bookkeeping mistakes that it reports: a deposit that
/// is made `TWICE` or `LOST` (`SUM` is both), a wrong `RECEIPT`, or a `STRAY` answer that nobody waits for.
#[rustfmt::skip]
fn table(nodes: Nodes<Bank>) -> Table<Bank> {
    // The contract limits the size of disks only for up to four clients.
    const FEW_CLIENTS: usize = 4;
    let allowed = Allowed { until_ms: OUTAGE_MS, ..Allowed::within(BUDGET_MS) };
    vec![
        promise(IS_ANSWERED, in_time::<NONE>, &[ANSWERED, evidence::LOST])
            .random("bad_network_for_a_while", runs(10), network::bad_network)
            .scripted("longest_outage", runs(1), network::outage)
            .scripted("first_messages_lost", runs(2), network::losses)
            .scripted("outage_with_a_full_window", runs(1), network::outage_with_a_full_window)
            .requests_before_timers(ordinary::WITH_THE_WIDEST_WINDOW, 12),

        promise("a_repeated_message_takes_effect_once", ledger_agrees::<TWICE>, &[ANSWERED, DUPLICATED])
            .partial_invariant(ledger_agrees_in_a_play::<TWICE>)
            .random("repeats", runs(10), network::repeats)
            .search("late", exhaustive(nodes, small::late, Books::detecting::<TWICE>)),

        promise("equal_requests_are_two_deposits", ledger_agrees::<LOST>, &[ANSWERED])
            .random("equals", runs(10), network::equals),

        promise(CLIENTS, in_time::<ALL>, &[ANSWERED])
            .random("few_clients", runs(12), network::few_clients)
            .scripted("retries_of_several_clients", runs(4), network::retries_of_several_clients)
            .search("two_clients", exhaustive(nodes, small::two_clients, Books::detecting::<LOST>))
            .testing(FEW_MESSAGES)
                .random("bursts", runs(3), fault_free::bursts),

        promise(OWN_RECEIPT, ledger_agrees::<RECEIPT>, &[ANSWERED, DUPLICATED])
            .partial_invariant(ledger_agrees_in_a_play::<RECEIPT>)
            .random("repeats", runs(10), network::repeats)
            .search("late", exhaustive(nodes, small::late, Books::detecting::<{ RECEIPT | STRAY }>)),

        promise(ONE_ANSWER, ledger_agrees::<STRAY>, &[ANSWERED, DUPLICATED])
            .partial_invariant(ledger_agrees_in_a_play::<STRAY>)
            .random("repeats", runs(10), network::repeats),

        promise(NO_REPEATS, repeats_nothing, &[ANSWERED, RESTARTED, ASKED_AGAIN])
            .random("crashes_at_syncs", runs(3), crashes::crashes_at_syncs)
            .scripted("crashes_halfway", runs(3), crashes::crashes_halfway)
            .random("server_crashes", runs(5), crashes::server_crashes)
            .scripted("troubled_crowd", runs(0), |draw| crashes::many_clients(draw, MayCrash::Server))
            .random("rounds", runs(0), |draw| rounds(draw, MAX_CLIENTS, MayCrash::Server))
            .scripted("crash_in_an_outage", runs(1), crashes::crash_in_an_outage)
            .scripted("restart_among_retries", runs(2), |draw| crashes::restart_among_retries(draw, server()))
            .search("server_crashes", exhaustive(nodes, small::server_crashes, Books::detecting::<TWICE>)),

        promise(ANSWERS_SURVIVE, in_time::<{ ALL & !TWICE }>, &[ANSWERED, RESTARTED])
            .partial_invariant(ledger_agrees_in_a_play::<LOST>)
            .random("crashes_at_syncs", runs(3), crashes::crashes_at_syncs)
            .scripted("crashes_halfway", runs(3), crashes::crashes_halfway)
            .random("server_crashes", runs(5), crashes::server_crashes)
            .search("server_crashes", exhaustive(nodes, small::server_crashes, Books::detecting::<LOST>)),

        promise("a_very_late_message_changes_nothing", in_time::<ALL>, &[ANSWERED, DUPLICATED])
            .random("rounds", runs(6), |draw| rounds(draw, MAX_CLIENTS, MayCrash::Nobody))
            .random("rounds_with_server_crashes", runs(6), |draw| rounds(draw, MAX_CLIENTS, MayCrash::Server))
            .scripted("late_retries", runs(1), network::late_retries)
            .random("rounds_with_all_crashes", runs(23), |draw| rounds(draw, MAX_CLIENTS, MayCrash::Both))
            .search("anything", exhaustive(nodes, small::anything, Books::detecting::<TWICE>)),

        promise(CLIENT_RESTARTS, in_time::<ALL>, &[ANSWERED, RESTARTED])
            .scripted("one_restart", runs(1), client_restarts::one_restart)
            .scripted("round_lives", runs(1), client_restarts::after_round_counts)
            .random("new_lives", runs(14), client_restarts::few_incarnations)
            .scripted("restart_among_retries", runs(2), |draw| crashes::restart_among_retries(draw, first_client()))
            .search("client_crashes", exhaustive(nodes, small::client_crashes, Books::detecting::<SUM>)),

        promise(SMALL_DISKS, small_disks, &[ANSWERED, RESTARTED])
            .scripted("largest_numbers", runs(1), disk_growth::largest_numbers)
            .scripted("many_lives", runs(1), client_restarts::many_incarnations)
            .scripted("busy_clients", runs(1), disk_growth::busy_clients)
            .scripted("many_boots", runs(1), disk_growth::many_boots)
            .scripted("short_lives", runs(1), disk_growth::frequent_server_crashes)
            .scripted("longest_life", runs(1), disk_growth::max_requests)
            .scripted("crashes_at_syncs", runs(1), crashes::crashes_at_syncs)
            .random("rounds", runs(4), |draw| rounds(draw, FEW_CLIENTS, MayCrash::Both)),

        promise(FEW_MESSAGES, few_messages, &[ANSWERED])
            .random("one_client", runs(4), fault_free::one_client)
            .scripted("series", runs(1), fault_free::series)
            .scripted("no_request", runs(1), fault_free::no_request)
            .scripted("one_request", runs(1), fault_free::one_request),

        promise(GETS_A_RECEIPT, in_time::<ALL>, &[ANSWERED])
            .random("one_client", runs(12), fault_free::one_client),

        check("the_earlier_promises_hold_through_crashes", &[ANSWERED, RESTARTED])
            .testing(IS_ANSWERED)
                .random("troubles", runs(11), crashes::any_faults)
                .search("anything", exhaustive(nodes, small::recovery, Books::detecting::<NONE>))
            .testing(OWN_RECEIPT)
                .search("anything", exhaustive(nodes, small::anything, Books::detecting::<{ RECEIPT | STRAY }>)),

        check("every_promise_holds_at_the_limits", &[ANSWERED])
            .testing(IS_ANSWERED)
                .scripted("idle_minute", runs(1), fault_free::idle_minute)
                .random("rounds", runs(3), |draw| rounds(draw, FEW_CLIENTS, MayCrash::Server))
                .scripted("many_outages", runs(2), network::many_outages)
                .extremes(&allowed, Counts::USUAL)
                // These add faults to the runs of any promise, and extend them to just past the deadline for an answer.
                .triggered(&allowed, 200, Schedules::Any(|_| contract::PATIENCE_MS + 100))
                .outages_until_timers(&allowed, 12, Schedules::Any(|_| contract::PATIENCE_MS + 100))
                .clock_resets(&allowed, 8, Schedules::Any(|_| contract::PATIENCE_MS + 100))
                .restarts(&allowed, 4, Schedules::Any(|_| contract::PATIENCE_MS + 100))
                .late_duplicates(&allowed, 8, Schedules::Any(|_| contract::PATIENCE_MS + 100))
            .testing(CLIENTS)
                .scripted("troubled_crowd", runs(1), |draw| crashes::many_clients(draw, MayCrash::Nobody))
                .scripted("crowd", runs(1), fault_free::crowd)
                .scripted("stream_of_windows", runs(1), fault_free::stream_of_windows)
                .scripted("stream_of_requests", runs(1), fault_free::stream_of_requests)
                .second_key(ordinary::REQUESTS, 4)
                .alternating_keys(ordinary::REQUESTS, 2)
                .old_request(ordinary::REQUESTS, 4)
                .random("rounds", runs(12), |draw| rounds(draw, MAX_CLIENTS, MayCrash::Nobody))
            .testing(NO_REPEATS)
                .scripted("old_age", runs(1), |draw| crashes::after_long_uptime(draw, server()))
            .testing(ANSWERS_SURVIVE)
                .scripted("old_age", runs(1), |draw| crashes::after_long_uptime(draw, server()))
                .scripted("troubled_crowd", runs(1), |draw| crashes::many_clients(draw, MayCrash::Server))
                .random("rounds", runs(15), |draw| rounds(draw, MAX_CLIENTS, MayCrash::Server))
            .testing(CLIENT_RESTARTS)
                .scripted("many_lives", runs(1), client_restarts::many_incarnations)
                .scripted("long_life", runs(1), client_restarts::after_many_deposits)
                .scripted("old_age", runs(1), |draw| crashes::after_long_uptime(draw, first_client()))
                .scripted("troubled_crowd", runs(1), |draw| crashes::many_clients(draw, MayCrash::Both))
                .random("rounds", runs(29), |draw| rounds(draw, MAX_CLIENTS, MayCrash::Both))
            .testing(FEW_MESSAGES)
                .scripted("idle_minute", runs(1), fault_free::idle_minute)
                .scripted("first_and_last_moment", runs(1), fault_free::first_and_last_moment)
                .scripted("growing_gaps", runs(2), fault_free::growing_gaps)
                .scripted("rare_requests", runs(1), fault_free::rare_requests)
                .scripted("crowd", runs(1), fault_free::crowd),
    ]
}
