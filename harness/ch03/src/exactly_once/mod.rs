//! **A command takes effect exactly once.** Clients send commands to a server over a network that loses, duplicates,
//! delays and reorders messages, and both sides crash. However often a command is sent, it takes effect once, and its
//! client gets the result.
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

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs};
use harness::processes::evidence::{self, DUPLICATED, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use harness::{Either, NodeId, Process};
use search::look;
use sim::{Local, Pair};

use contract::{BUDGET_MS, MOST_CLIENTS};
use rules::books::{ALL, Books, LOST, RECEIPT, STRAY, SUM, TWICE};
use rules::{ANSWERED, ASKED_AGAIN, few_messages, fits, fits_in_a_play, in_time, repeats_nothing, small_disks};
use scenarios::rounds::{MayCrash, rounds};
use scenarios::small;
use world::{Bank, server};

pub use contract::{
    ACCOUNTS, Account, Answer, CommandClient, CommandServer, Config, Deposit, LATEST_MS, Ledger, OUTAGE_MS, Receipt,
    Request,
};

/// The exercise, with `S` as the server and `C` as the clients.
pub fn exercise<S, C>() -> Exercise
where
    S: CommandServer,
    C: CommandClient + Process<Message = S::Message>,
{
    with(|configs| Box::new(nodes::<S, C>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves: the server or a client.
pub fn serve<S, C>() -> Box<dyn Service>
where
    S: CommandServer,
    C: CommandClient + Process<Message = S::Message>,
{
    processes::serve(nodes::<S, C>)
}

fn nodes<S, C>(configs: Vec<Either<Config, Config>>) -> Local<Bank, Pair<S, C>>
where
    S: CommandServer,
    C: CommandClient + Process<Message = S::Message>,
{
    Local::new(configs, |node| match node {
        Pair::First(server) => Some(Account::all().map(|account| server.balance(account))),
        Pair::Second(_) => None,
    })
}

fn with(nodes: Nodes<Bank>) -> Exercise {
    Exercise::from_node_table("ch03", "exactly_once", nodes, table(nodes), world::playground())
}

// The promises that rules name, whichever check finds the breach.
const IS_ANSWERED: &str = "every_request_is_answered";
const OWN_RECEIPT: &str = "a_request_gets_its_own_receipt";
const ONE_ANSWER: &str = "a_request_is_answered_once";
const GETS_A_RECEIPT: &str = "a_deposit_gets_a_receipt";

// The checks under which scenarios of other promises count.
const CLIENTS: &str = "clients_do_not_disturb_each_other";
const CRASHES: &str = "the_earlier_promises_hold_through_crashes";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Bank>) -> Vec<Spec<Clients<Bank>>> {
    let promise = promise::<Clients<Bank>>;
    let allowed = Allowed { until_ms: OUTAGE_MS, ..Allowed::within(BUDGET_MS) };
    vec![
        promise(IS_ANSWERED, in_time::<0>, &[ANSWERED, evidence::LOST])
            .random("bad_network_for_a_while", runs(10), scenarios::bad_network)
            .numbered(20)
            .scripted("longest_outage", [0], scenarios::outage)
            .scripted("idle_minute", [1], scenarios::idle_minute).under(LIMITS)
            .random("rounds", [2, 16, 17], |draw| rounds(draw, 4, MayCrash::Server)).under(LIMITS)
            .scripted("first_messages_lost", [3, 4], scenarios::losses)
            .scripted("many_outages", 18.., scenarios::many_outages).under(LIMITS)
            .random("troubles", 0.., scenarios::troubles).under(CRASHES)
            .search("anything", look(nodes, small::calm, Books::about::<0>)).under(CRASHES)
            .extremes(&allowed, Counts::USUAL).under(LIMITS)
            .triggered(&allowed, 200, Schedules::Any(|_| contract::PATIENCE_MS + 100)).under(LIMITS),

        promise("a_repeated_message_takes_effect_once", fits::<TWICE>, &[ANSWERED, DUPLICATED])
            .numbered(10)
            .random("repeats", 0.., scenarios::repeats)
            .search("late", look(nodes, small::late, Books::about::<TWICE>))
            .played_by(fits_in_a_play::<TWICE>),

        promise("equal_requests_are_two_deposits", fits::<LOST>, &[ANSWERED])
            .numbered(10)
            .random("equals", 0.., scenarios::equals),

        promise(CLIENTS, in_time::<ALL>, &[ANSWERED])
            .random("few_clients", runs(12), scenarios::few_clients)
            .numbered(16)
            .scripted("troubled_crowd", [8], |draw| scenarios::troubled_crowd(draw, MayCrash::Nobody)).under(LIMITS)
            .scripted("crowd", [13], |draw| scenarios::crowd(draw, 0)).under(LIMITS)
            .scripted("stream_of_windows", [14], |draw| scenarios::stream(draw, 4)).under(LIMITS)
            .scripted("stream_of_requests", [15], |draw| scenarios::stream(draw, 1)).under(LIMITS)
            .random("rounds", 0.., |draw| rounds(draw, MOST_CLIENTS, MayCrash::Nobody)).under(LIMITS)
            .search("two_clients", look(nodes, small::two_clients, Books::about::<LOST>)),

        promise(OWN_RECEIPT, fits::<RECEIPT>, &[ANSWERED, DUPLICATED])
            .numbered(10)
            .random("repeats", 0.., scenarios::repeats)
            .search("anything", look(nodes, small::anything, Books::about::<{ RECEIPT | STRAY }>)).under(CRASHES)
            .search("late", look(nodes, small::late, Books::about::<{ RECEIPT | STRAY }>))
            .played_by(fits_in_a_play::<RECEIPT>),

        promise(ONE_ANSWER, fits::<STRAY>, &[ANSWERED, DUPLICATED])
            .numbered(10)
            .random("repeats", 0.., scenarios::repeats)
            .played_by(fits_in_a_play::<STRAY>),

        promise("a_crash_of_the_server_repeats_nothing", repeats_nothing, &[ANSWERED, RESTARTED, ASKED_AGAIN])
            .numbered(12)
            .random("crashes_at_syncs", [2, 5, 8], scenarios::crashes_at_syncs)
            .scripted("old_age", [7], |draw| scenarios::old_age(draw, server())).under(LIMITS)
            .scripted("crashes_halfway", 9..12, scenarios::crashes_halfway)
            .random("server_crashes", 0..12, scenarios::server_crashes)
            // Only the tokens of deep checks name these.
            .scripted("troubled_crowd", [24], |draw| scenarios::troubled_crowd(draw, MayCrash::Server))
            .random("rounds", 0.., |draw| rounds(draw, MOST_CLIENTS, MayCrash::Server))
            .scripted("crash_in_an_outage", runs(1), scenarios::crash_in_an_outage)
            .search("server_crashes", look(nodes, small::server_crashes, Books::about::<TWICE>)),

        promise("what_was_answered_survives_every_crash", in_time::<{ ALL & !TWICE }>, &[ANSWERED, RESTARTED])
            .numbered(28)
            .random("crashes_at_syncs", [2, 5, 8], scenarios::crashes_at_syncs)
            .scripted("old_age", [7], |draw| scenarios::old_age(draw, server())).under(LIMITS)
            .scripted("crashes_halfway", 9..12, scenarios::crashes_halfway)
            .random("server_crashes", 0..12, scenarios::server_crashes)
            .scripted("troubled_crowd", [24], |draw| scenarios::troubled_crowd(draw, MayCrash::Server)).under(LIMITS)
            .random("rounds", 0.., |draw| rounds(draw, MOST_CLIENTS, MayCrash::Server)).under(LIMITS)
            .search("server_crashes", look(nodes, small::server_crashes, Books::about::<LOST>))
            .played_by(fits_in_a_play::<LOST>),

        promise("a_very_late_message_changes_nothing", in_time::<ALL>, &[ANSWERED, DUPLICATED])
            .numbered(36)
            .random("rounds", [0, 2, 4, 6, 8, 10], |draw| rounds(draw, MOST_CLIENTS, MayCrash::Nobody))
            .random("rounds_with_server_crashes", 0..12, |draw| rounds(draw, MOST_CLIENTS, MayCrash::Server))
            .scripted("late_retries", [12], scenarios::late_retries)
            .random("rounds_with_all_crashes", 0.., |draw| rounds(draw, MOST_CLIENTS, MayCrash::Both))
            .search("anything", look(nodes, small::anything, Books::about::<TWICE>)),

        promise("a_restarted_client_asks_for_something_new", in_time::<ALL>, &[ANSWERED, RESTARTED])
            .scripted("one_restart", runs(1), scenarios::one_restart)
            .numbered(48)
            .scripted("many_lives", [0], scenarios::many_lives).under(LIMITS)
            .scripted("round_lives", [1], scenarios::round_lives)
            .random("new_lives", 2..16, scenarios::new_lives)
            .scripted("long_life", [16], scenarios::long_life).under(LIMITS)
            .scripted("old_age", [17], |draw| scenarios::old_age(draw, NodeId::new(1))).under(LIMITS)
            .scripted("troubled_crowd", [40], |draw| scenarios::troubled_crowd(draw, MayCrash::Both)).under(LIMITS)
            .random("rounds", 0.., |draw| rounds(draw, MOST_CLIENTS, MayCrash::Both)).under(LIMITS)
            .search("client_crashes", look(nodes, small::client_crashes, Books::about::<SUM>)),

        promise("what_is_kept_stays_small", small_disks, &[ANSWERED, RESTARTED])
            .numbered(11)
            .scripted("largest_numbers", [0], scenarios::largest_numbers)
            .scripted("many_lives", [1], scenarios::many_lives)
            .scripted("busy_clients", [2], scenarios::busy_clients)
            .scripted("many_boots", [3], scenarios::many_boots)
            .scripted("short_lives", [4], scenarios::short_lives)
            .scripted("longest_life", [5], scenarios::longest_life)
            .scripted("crashes_at_syncs", [6], scenarios::crashes_at_syncs)
            .random("rounds", 0.., |draw| rounds(draw, 4, MayCrash::Both)),

        promise("calm_weather_costs_few_messages", few_messages, &[ANSWERED])
            .random("one_client", runs(4), scenarios::one_client)
            .numbered(12)
            .scripted("idle_minute", [1], scenarios::idle_minute).under(LIMITS)
            .scripted("first_and_last_moment", [4], |draw| scenarios::longest_calm(draw, &[10, BUDGET_MS - 3_000]))
                .under(LIMITS)
            .scripted("series", [5], scenarios::series)
            .scripted("growing_gaps", [6, 8], scenarios::growing_gaps).under(LIMITS)
            .scripted("no_request", [7], |draw| scenarios::longest_calm(draw, &[]))
            .scripted("rare_requests", [9], scenarios::rare_requests).under(LIMITS)
            .scripted("one_request", [10], |draw| scenarios::longest_calm(draw, &[10]))
            .scripted("crowd", [11], |draw| scenarios::crowd(draw, 0)).under(LIMITS)
            .random("bursts", 0.., scenarios::bursts).under(CLIENTS),

        promise(GETS_A_RECEIPT, in_time::<ALL>, &[ANSWERED])
            .random("one_client", runs(12), scenarios::one_client),

        gathered(CRASHES, &[ANSWERED, RESTARTED]),
        gathered(LIMITS, &[ANSWERED]),
    ]
}
