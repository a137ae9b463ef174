//! **A lock that stops its holder.** A lock service grants the lock for a limited time. The holder may be paused for
//! longer than that, its clock may be slow, and its messages may be late. So the lock comes with a number, and the
//! protected resource checks that number.
//!
//! - [`contract`]: what you implement ([`LockService`], [`Client`], [`Storage`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold for the holders, their writes and the storage.
//! - `scenarios`: the runs.
//! - `world`: the applications that want the lock, who had it when, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::exercise::{Draw, Exercise};
use harness::processes::evidence::{CLOCK, CUT_OFF, DUPLICATED, HELD_UP, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use sim::{Local, Pair, Process};

use rules::evidence::{CRASHED, KEPT, PASSED_ON, REFUSED, RELEASED, TAKEN_OVER, TOO_LATE, WRITTEN};
use rules::lock::{answered, free_again, handed_over, kept, losses_told, one_holder, tokens_grow, true_answers};
use rules::lock::{despite_delays, despite_drift, despite_jumps, despite_restarts};
use rules::played;
use rules::storage::{fenced, remembered, stays_written};
use rules::writes::{in_order, only_holders_write, truly_written, written};
use scenarios::leases::after_a_delay;
use scenarios::mixed::{self, Clocks};
use scenarios::progress::any_lease;
use scenarios::storage::any_values;
use scenarios::{extremes, leases, plain, progress, restarts, storage};
use world::nodes::{Locks, Three, View};

pub use contract::{Answer, Client, Config, LockService, Request, Storage, Token, Verdict, Write};

/// The exercise, with `L` as the lock service, `C` as the clients and `S` as the storage.
pub fn exercise<L, C, S>() -> Exercise
where
    L: LockService,
    C: Client + Process<Message = L::Message>,
    S: Storage + Process<Message = L::Message>,
{
    with(|configs| Box::new(nodes::<L, C, S>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves: the lock service, a client or the storage.
pub fn serve<L, C, S>() -> Box<dyn Service>
where
    L: LockService,
    C: Client + Process<Message = L::Message>,
    S: Storage + Process<Message = L::Message>,
{
    processes::serve(nodes::<L, C, S>)
}

fn nodes<L, C, S>(configs: Vec<Three<Config, Config, Config>>) -> Local<Locks, Pair<L, Pair<C, S>>>
where
    L: LockService,
    C: Client + Process<Message = L::Message>,
    S: Storage + Process<Message = L::Message>,
{
    Local::new(configs, |node| match node {
        Pair::First(_) => View::Service,
        Pair::Second(Pair::First(client)) => View::Client { holds_until_ms: client.holds_until_ms() },
        Pair::Second(Pair::Second(storage)) => View::Storage { value: storage.value() },
    })
}

fn with(nodes: Nodes<Locks>) -> Exercise {
    Exercise::from_node_table("ch04", "fenced_lock", nodes, table(), world::playground::playground())
}

// The promises that rules name, whichever check finds the breach.
const ONE_HOLDER: &str = "two_clients_never_hold_the_lock_at_once";
const TOKENS_GROW: &str = "tokens_only_grow";
const HOLDER_KEEPS: &str = "a_living_holder_keeps_the_lock";
const LOSS_IS_KNOWN: &str = "clients_know_when_the_lock_is_lost";
const HOLDER_WRITES: &str = "a_holder_can_write";

// The checks under which scenarios of other promises count.
const ONE_FENCE: &str = "clients_and_other_writers_meet_the_same_fence";
const MIXED: &str = "the_earlier_promises_hold_under_any_faults";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// A rule that counts the evidence, and then applies these rules in turn.
macro_rules! all {
    ($($rule:ident),+) => {
        |seen, counts| {
            rules::evidence::count(seen, counts);
            $($rule(seen)?;)+
            Ok(())
        }
    };
}

/// Every promise, with its rule, its evidence, and its scenarios. Several promises ask whether two clients consider
/// themselves the holder at once. Each provokes that in another way, which its name tells.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table() -> Vec<Spec<Clients<Locks>>> {
    let promise = promise::<Clients<Locks>>;
    let anything = |clocks| move |draw: &mut Draw| mixed::anything(draw, clocks);
    let comeback = |clocks| move |draw: &mut Draw| mixed::comeback(draw, clocks);
    let last_moment = |restarts| move |draw: &mut Draw| mixed::last_moment(draw, 0, restarts);
    vec![
        promise(ONE_HOLDER, all![one_holder, tokens_grow, true_answers],
            &[PASSED_ON, CUT_OFF, HELD_UP])
            .random("cut_off_for_long", runs(3), plain::cut_off)
            .random("paused_for_long", runs(3), plain::paused)
            .numbered(40)
            .scripted("holder_cut_off", [0], leases::holder_cut_off)
            .scripted("crowd_and_a_restart", [35], leases::crowd).under(MIXED)
            .random("crowd", when(|index| index % 10 == 5), leases::crowd)
            .random("half_granted", 26..=31, leases::half_granted)
            .random("anything", 0..32, anything(Clocks::Any)).under(MIXED)
            .random("comeback", 32.., comeback(Clocks::Any)).under(MIXED)
            .extremes(&extremes::allowed(), Counts::USUAL).under(LIMITS)
            // Answers are not judged: after a player's pause, the rules can't tell whether a release came too late.
            .played_by(|seen, _| one_holder(seen))
            .timed(),

        promise("a_slow_answer_lengthens_no_lease", all![despite_delays], &[TAKEN_OVER])
            .numbered(40)
            .random("answers_to_the_dead", when(|index| index % 3 == 2), after_a_delay(leases::answers_to_the_dead))
                .under(MIXED)
            .scripted("slowest", when(|index| index >= 30 && index % 6 == 1), after_a_delay(leases::slowest_answers))
            .random("service_down", when(|index| index >= 18 && index % 7 == 3), after_a_delay(last_moment(0)))
                .under(MIXED)
            .random("last_moment", 18.., after_a_delay(last_moment(0)))
            .random("last_answers", when(|index| index % 6 == 3), leases::last_answers_slow)
            .random("one_answer", 0.., leases::one_answer_slow)
            .random("slow_then_cut_off", runs(3), plain::slow_then_cut_off),

        promise("a_drifting_clock_lengthens_no_lease", all![despite_drift], &[TAKEN_OVER])
            .random("cut_off_for_long", runs(3), plain::drifting)
            .numbered(40)
            .scripted("longest_leases", [3, 11], leases::drifts).under(LIMITS)
            .scripted("service_down", [10], leases::drifts).under(MIXED)
            .random("last_moment", 0..12, leases::drifts)
            .random("anything", 0..32, anything(Clocks::Drifting)).under(MIXED)
            .random("comeback", 32.., comeback(Clocks::Drifting)).under(MIXED),

        promise("a_jumping_clock_lengthens_no_lease", all![despite_jumps], &[PASSED_ON, CLOCK])
            .random("cut_off_for_long", runs(6), plain::jumping)
            .numbered(40)
            .random("anything", 12..32, anything(Clocks::Jumping)).under(MIXED)
            .random("comeback", 0.., comeback(Clocks::Jumping)).under(MIXED),

        promise("a_restart_of_the_service_frees_no_lock", all![despite_restarts], &[PASSED_ON, CRASHED])
            .numbered(40)
            .scripted("longest_leases", [6, 26], restarts::under_the_longest_lease).under(LIMITS)
            .random("last_moment", when(|index| matches!(index, 0 | 4 | 8 | 12..28)), restarts::last_moment)
            .random("while_held", 0..28, restarts::while_held)
            .random("anything", 0..32, anything(Clocks::Any))
            .random("comeback", 32.., comeback(Clocks::Any)),

        promise(TOKENS_GROW, all![tokens_grow, one_holder], &[PASSED_ON, RESTARTED])
            .numbered(40)
            .random("anything", 28..32, anything(Clocks::Any))
            .random("comeback", 32.., comeback(Clocks::Any))
            .scripted("most_acquisitions", [3], |_| restarts::long_life()).under(LIMITS)
            .random("both_restart", [13, 16, 21, 24], restarts::both_restart)
            .scripted("most_boots", [7], restarts::many_boots).under(LIMITS)
            .random("wanted_still", when(|index| index % 4 == 2), restarts::wanted_still)
            .random("had_before", when(|index| index % 8 == 1), restarts::had_before)
            .random("between_turns", 0.., restarts::between_turns)
            .played(),

        promise(HOLDER_KEEPS, all![kept, true_answers, one_holder, tokens_grow], &[KEPT])
            .random("long_hold", runs(4), plain::long_hold)
            .numbered(40)
            .random("comeback", when(|index| index >= 20 && matches!(index % 20, 0 | 4 | 8 | 12)),
                comeback(Clocks::Right)).under(MIXED)
            .scripted("longest_holds", [5, 7, 25], progress::long_holds).under(LIMITS)
            .random("holds_among_faults", 0.., progress::long_holds).under(MIXED)
            .extreme("repeated", 2, |draw, usual| extremes::repeated_crashes(usual(&mut draw.random).setup, draw))
                .under(LIMITS),

        promise("a_late_message_takes_the_lock_from_nobody", all![one_holder, kept, tokens_grow, true_answers],
            &[PASSED_ON, DUPLICATED])
            .numbered(40)
            .random("from_before_a_restart", when(|index| index >= 9 && matches!(index % 8, 0 | 1 | 4..=6)),
                progress::from_before_a_restart)
            .scripted("stale_renewals", [15, 26], progress::stale_renewals)
            .scripted("wrap_around", [34], |_| progress::wrap_around()).under(LIMITS)
            .random("never_given_back", 19.., progress::never_given_back)
            .random("duplicates", 0.., progress::late_messages),

        promise("the_lock_is_free_again_when_its_holder_dies", all![free_again, tokens_grow, true_answers, one_holder],
            &[PASSED_ON, CRASHED])
            .random("holder_dies", runs(3), plain::holder_dies)
            .numbered(40)
            .random("anything", 24..32, anything(Clocks::Right)).under(MIXED)
            .random("comeback", 32.., comeback(Clocks::Right)).under(MIXED)
            .scripted("long_outage", [10, 18, 23], progress::long_outage).under(LIMITS)
            .random("late_death", [7], progress::late_death)
            .scripted("late_death_after_restarts", [8, 11, 15], progress::late_death).under(MIXED)
            .scripted("both_restart", [16], restarts::both_restart).under(MIXED)
            .scripted("most_boots", [20], restarts::many_boots).under(LIMITS)
            .random("next_lives", [5, 13, 21], progress::next_lives).under(MIXED)
            .random("dead_in_the_queue", [6, 14, 22], progress::dead_in_the_queue)
            .random("early_death", [0, 2], progress::deaths)
            .scripted("death_after_70_s", [4, 9, 19], progress::deaths).under(LIMITS)
            .random("death_among_faults", 0.., progress::deaths).under(MIXED)
            .triggered(&extremes::among_clients(), 90, Schedules::Any(extremes::recovery_ms)).under(LIMITS),

        promise("a_released_lock_is_handed_over", all![handed_over, one_holder, kept, tokens_grow, true_answers],
            &[PASSED_ON, RELEASED])
            .random("in_turn", runs(3), plain::in_turn)
            .numbered(40)
            .scripted("long_wait", [3, 27, 31, 35], |draw| progress::long_wait(draw)).under(LIMITS)
            .scripted("long_rest", [39], progress::after_a_long_rest).under(LIMITS)
            .random("late_and_then_quick", when(|index| index % 8 == 1), progress::late_and_then_quick)
            .scripted("late_queue", [11], any_lease(progress::late_queue))
            .scripted("quick_queue", when(|index| index % 8 == 3), any_lease(progress::quick_queue))
            .random("to_and_fro", when(|index| index % 8 == 5), any_lease(progress::to_and_fro))
            .scripted("most_acquisitions", [6], any_lease(progress::again_and_again)).under(LIMITS)
            .scripted("again_and_again", when(|index| index % 16 == 6), any_lease(progress::again_and_again))
            .random("turns_with_any_lease", when(|index| index % 8 == 7), any_lease(progress::turns)).under(MIXED)
            .random("turns_with_writes", 0.., progress::turns).under(MIXED),

        promise(LOSS_IS_KNOWN,
            all![true_answers, losses_told, answered, only_holders_write, one_holder], &[PASSED_ON, HELD_UP])
            .random("cut_off_for_long", runs(3), plain::cut_off)
            .random("paused_for_long", runs(3), plain::paused)
            .numbered(40)
            .random("comeback", 32.., comeback(Clocks::Any)).under(MIXED)
            .scripted("crowd", [12], leases::crowd)
            .scripted("last_moment", [18], last_moment(1)).under(MIXED)
            .scripted("never_renewed", 30.., leases::never_renewed)
            .random("late_renewals", 24.., leases::late_renewals)
            .random("lapses", [3, 15], leases::lapses).under(MIXED)
            .scripted("longest_lapses", [6, 9, 21], leases::lapses).under(LIMITS)
            .random("cuts", 0.., leases::cuts).under(MIXED),

        promise("no_write_begins_when_the_lease_is_over",
            all![only_holders_write, answered, true_answers, losses_told, one_holder], &[WRITTEN, TOO_LATE])
            .random("writes_on", runs(6), plain::writes_on)
            .numbered(40)
            .random("anything", 24..32, anything(Clocks::Any)).under(MIXED)
            .random("comeback", 32.., comeback(Clocks::Any)).under(MIXED)
            .scripted("crowd", [12], leases::crowd)
            .scripted("last_moment", [18], last_moment(1)).under(MIXED)
            .random("lapses", [3, 15], leases::lapses)
            .scripted("longest_lapses", [6, 9, 21], leases::lapses).under(LIMITS)
            .random("cuts", [0, 1, 7, 13, 19], leases::cuts)
            .random("cuts_and_restarts", 0.., leases::cuts).under(MIXED)
            .played_by(|seen, _| played::only_holders_write(seen))
            .timed(),

        promise(HOLDER_WRITES,
            all![truly_written, written, true_answers, stays_written, answered, only_holders_write, in_order, kept],
            &[WRITTEN])
            .random("some_writes", runs(6), plain::some_writes)
            .numbered(40)
            .random("anything", 24..32, anything(Clocks::Right)).under(MIXED)
            .random("comeback", 32.., comeback(Clocks::Right)).under(MIXED)
            .scripted("out_of_reach", [8], any_values(storage::storage_out_of_reach))
            .scripted("long_outages", [4, 10, 12, 16, 18, 20], any_values(storage::storage_out_of_reach)).under(LIMITS)
            .scripted("old_answers", [6], any_values(storage::old_answers))
            .scripted("old_answers_to_huge_values", [22], any_values(storage::old_answers)).under(LIMITS)
            .scripted("answers_of_the_past", [9, 13, 17], any_values(storage::answers_of_the_past)).under(MIXED)
            .scripted("most_writes", [14], storage::most_writes).under(LIMITS)
            .scripted("most_writers", [21], storage::most_writers).under(LIMITS)
            .random("huge_values", when(|index| index % 4 == 3), any_values(storage::bad_network)).under(LIMITS)
            .random("lossy_network", 0.., any_values(storage::bad_network)).under(MIXED),

        promise("writes_of_two_holders_never_interleave",
            all![only_holders_write, in_order, truly_written, stays_written, answered, true_answers],
            &[WRITTEN, PASSED_ON])
            .numbered(40)
            .random("anything", 20..32, anything(Clocks::Any)).under(MIXED)
            .random("comeback", 32.., comeback(Clocks::Any)).under(MIXED)
            .random("had_again", when(|index| index % 4 == 3), storage::had_again)
            .random("late_writes", 0.., storage::late_writes)
            .random("overtaken_write", runs(2), plain::overtaken_write)
            .played_by(|seen, _| played::in_order(seen)),

        fence("the_storage_takes_newer_tokens_and_refuses_older_ones", 1)
            .played_by(|seen, _| played::fenced(seen, false)),

        fence("an_equal_token_of_another_holder_is_refused", 2)
            .played_by(|seen, _| played::fenced(seen, true)),

        gathered(ONE_FENCE, &[WRITTEN]),
        gathered(MIXED, &[PASSED_ON, WRITTEN]),
        gathered(LIMITS, &[PASSED_ON]),
    ]
}

/// A promise about writes with rising, falling and equal tokens, with this many `holders` for each token.
#[rustfmt::skip]
fn fence(name: &'static str, holders: usize) -> Spec<Clients<Locks>> {
    promise::<Clients<Locks>>(name, all![fenced, remembered, truly_written, written, kept, true_answers], &[REFUSED])
        .numbered(40)
        .scripted("every_boot", [7, 27], move |draw| storage::every_boot(draw, holders))
        .scripted("half_written", [12, 22, 32], move |draw| storage::half_written(draw, holders))
        .scripted("torn_records", [17, 23, 35], move |draw| storage::growing_log(draw, holders))
        .scripted("longest_log", [30], move |draw| storage::growing_log(draw, holders)).under(LIMITS)
        .scripted("two_kinds_of_writers", when(|index| index % 10 == 9),
            move |draw| storage::two_kinds_of_writers(draw, holders > 1)).under(ONE_FENCE)
        .scripted("many_or_rare_inputs", [11, 14, 31], move |draw| storage::inputs(draw, holders)).under(LIMITS)
        .random("inputs", 0.., move |draw| storage::inputs(draw, holders))
}
