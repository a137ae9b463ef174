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

use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::exercise::table::Check;
use harness::exercise::{Draw, Exercise};
use harness::processes::evidence::{CLOCK, CUT_OFF, DUPLICATED, HELD_UP, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{Clients, Nodes, Schedule};
use sim::{Pair, Process};

use rules::answers::{losses_reported, true_answers, writes_answered};
use rules::evidence::{CRASHED, KEPT, PASSED_ON, REFUSED, RELEASED, TAKEN_OVER, TOO_LATE, WRITTEN};
use rules::lock::{despite_delays, despite_drift, despite_jumps, despite_restarts, one_holder, tokens_grow};
use rules::played;
use rules::progress::{free_again, handed_over, lock_kept};
use rules::storage::{fenced, stays_written, value_is_durable};
use rules::writes::{in_order, only_holders_write, truly_written, writes_succeed};
use scenarios::handovers::any_lease;
use scenarios::leases::with_spare_draw;
use scenarios::mixed::{self, Clocks, Obstacle};
use scenarios::storage::Holders;
use scenarios::{
    client_writes, extremes, handovers, holding, leases, old_messages, plain, restarts, storage, takeovers,
};
use world::nodes::{Locks, View};

pub use contract::{
    Answer, Client, Config, HANDOVER_MS, LockService, NOTICE_MS, Request, STORAGE_MS, Storage, Token, Verdict,
    WRITE_MS, Write,
};

harness::node_exercise! {
    workload: Locks,
    node: Pair<L, Pair<C, S>>,
    view: |node| match node {
        Pair::First(_) => View::Service,
        // Stage 1 is only about the storage, so the client's method may still be unwritten, and panic.
        Pair::Second(Pair::First(client)) => {
            View::Client { holds_until_ms: runtime::panics::unless_todo(|| client.holds_until_ms()).flatten() }
        }
        Pair::Second(Pair::Second(storage)) => View::Storage { value: storage.value() },
    },
    exercise: assemble,
    for<L, C, S> where
        L: LockService,
        C: Client + Process<Message = L::Message>,
        S: Storage + Process<Message = L::Message>,
}

/// The types of a schedule's requests and settings, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::{Request, Token, Write};
    pub use super::world::nodes::{Lease, NEVER};
    pub use harness::Either;
}

fn assemble(nodes: Nodes<Locks>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch04", "fenced_lock", nodes, table, world::playground::playground())
}

// The promises that are named in more than one place.
const ONE_HOLDER: &str = "two_clients_never_hold_the_lock_at_once";
const SLOW_ANSWER: &str = "a_slow_answer_lengthens_no_lease";
const DRIFTING_CLOCK: &str = "a_drifting_clock_lengthens_no_lease";
const JUMPING_CLOCK: &str = "a_jumping_clock_lengthens_no_lease";
const SERVICE_RESTART: &str = "a_restart_of_the_service_frees_no_lock";
const TOKENS_GROW: &str = "tokens_only_grow";
const HOLDER_KEEPS: &str = "a_living_holder_keeps_the_lock";
const LATE_MESSAGE: &str = "a_late_message_takes_the_lock_from_nobody";
const FREE_AGAIN: &str = "the_lock_is_free_again_when_its_holder_dies";
const HANDED_OVER: &str = "a_released_lock_is_handed_over";
const LOSS_IS_KNOWN: &str = "clients_know_when_the_lock_is_lost";
const NO_LATE_WRITE: &str = "no_write_begins_when_the_lease_is_over";
const HOLDER_WRITES: &str = "a_holder_can_write";
const WRITES_IN_ORDER: &str = "writes_of_two_holders_never_interleave";
const OLDER_TOKEN: &str = "the_storage_takes_newer_tokens_and_refuses_older_ones";
const EQUAL_TOKEN: &str = "an_equal_token_of_another_holder_is_refused";

/// A rule that counts the evidence, and then applies these rules in turn.
macro_rules! all {
    ($($rule:ident),+) => {
        |history, counts| {
            rules::evidence::count(history, counts);
            $($rule(history)?;)+
            Ok(())
        }
    };
}

/// Every check, with its rule, the evidence that it needs, and its scenarios. Several promises ask whether two clients
/// consider themselves the holder at once. Each provokes that in another way, which its name tells.
///
/// [`harness::exercise::table`] explains the notation.
///
/// `any_lease` varies the lease of a scenario, and `with_spare_draw` only makes a draw that replay tokens depend on.
#[rustfmt::skip]
fn table() -> Table<Locks> {
    vec![
        promise(ONE_HOLDER, all![one_holder, tokens_grow, true_answers], &[PASSED_ON, CUT_OFF, HELD_UP])
            // Answers are not judged: after a player's pause, the rules can't tell whether a release came too late.
            .partial_invariant(|history, _| one_holder(history))
            .needs_exact_times()
            .random("cut_off_for_long", runs(3), plain::cut_off)
            .random("paused_for_long", runs(3), plain::paused)
            .scripted("holder_cut_off", runs(1), leases::holder_cut_off)
            .random("crowd", runs(3), leases::crowd)
            .random("half_granted", runs(6), leases::half_granted)
            .scripted("late_grant", runs(2), plain::late_grant)
            // A release passes on even a lock that never expires, so these runs must give no evidence.
            .extreme("late_release", 4, |draw, _| plain::late_release(draw)),

        promise(SLOW_ANSWER, all![despite_delays], &[TAKEN_OVER])
            .scripted("slowest", runs(2), with_spare_draw(leases::slowest_answers))
            .random("last_moment", runs(12), with_spare_draw(|draw| leases::last_moment(draw, Obstacle::NO_CRASH)))
            .random("last_answers", runs(3), leases::last_answers_slow)
            .random("one_answer", runs(9), leases::one_answer_slow)
            .random("slow_then_cut_off", runs(3), plain::slow_then_cut_off)
            .testing(FREE_AGAIN)
                .scripted("lost_grant", runs(2), plain::lost_grant),

        promise(DRIFTING_CLOCK, all![despite_drift], &[TAKEN_OVER])
            .random("cut_off_for_long", runs(3), plain::drifting)
            .random("last_moment", runs(9), |draw| leases::drifts(draw, Obstacle::NO_CRASH)),

        promise(JUMPING_CLOCK, all![despite_jumps], &[PASSED_ON, CLOCK])
            .random("cut_off_for_long", runs(6), plain::jumping)
            // The runs of `TOKENS_GROW` get follow-ups with crashes, which belong to a later stage.
            .testing(ONE_HOLDER)
                // No lease expires in this run, so it must give no evidence.
                .extreme("in_turn_with_a_jump", 1, |draw, _| plain::in_turn_with_a_jump(draw)),

        promise(SERVICE_RESTART, all![despite_restarts], &[PASSED_ON, CRASHED])
            .random("last_moment", runs(18), restarts::last_moment)
            .random("while_held", runs(8), restarts::while_held)
            .random("anything", runs(4), anything(Clocks::Any))
            .random("comeback", runs(8), comeback(Clocks::Any)),

        promise(TOKENS_GROW, all![tokens_grow, one_holder], &[PASSED_ON, RESTARTED])
            .invariant()
            // A play reports two holders under their own promise.
            .partial_invariant(|history, _| tokens_grow(history))
            .random("anything", runs(4), anything(Clocks::Any))
            .random("comeback", runs(8), comeback(Clocks::Any))
            .random("both_restart", runs(4), restarts::both_restart)
            .random("wanted_still", runs(7), restarts::wanted_still)
            .random("had_before", runs(4), restarts::had_before)
            .random("between_turns", runs(11), restarts::between_turns)
            .extreme("same_wall_clock_again", 1, |draw, _| old_messages::same_wall_clock_again(draw)),

        promise(HOLDER_KEEPS, all![lock_kept, true_answers, one_holder, tokens_grow], &[KEPT])
            .random("long_hold", runs(4), plain::long_hold),

        promise(LATE_MESSAGE, all![one_holder, lock_kept, tokens_grow, true_answers], &[PASSED_ON, DUPLICATED])
            .random("from_before_a_restart", runs(19), old_messages::from_before_a_restart)
            .scripted("stale_renewals", runs(2), old_messages::stale_renewals)
            .random("never_given_back", runs(6), old_messages::never_given_back)
            .random("duplicates", runs(12), old_messages::late_messages)
            .extreme("stale_request_of_a_waiter", 18, |draw, _| old_messages::stale_request_of_a_waiter(draw)),

        promise(FREE_AGAIN, all![free_again, tokens_grow, true_answers, one_holder], &[PASSED_ON, CRASHED])
            .random("holder_dies", runs(3), plain::holder_dies)
            .random("late_death", runs(1), takeovers::late_death)
            .random("dead_in_the_queue", runs(3), takeovers::dead_in_the_queue)
            .random("early_death", runs(2), takeovers::early_death)
            .testing(HANDED_OVER)
                // No lease expires in this run, so it must give no evidence.
                .extreme("overtaken_renewal", 1, |draw, _| handovers::overtaken_renewal(draw))
                .repeated_if(RELEASED, "renewal_after_the_release", 80, handovers::renewal_after_the_release),

        promise(HANDED_OVER, all![handed_over, one_holder, lock_kept, tokens_grow, true_answers],
            &[PASSED_ON, RELEASED])
            .random("in_turn", runs(3), plain::in_turn)
            .random("late_and_then_quick", runs(5), handovers::late_and_then_quick)
            .scripted("late_queue", runs(1), any_lease(handovers::late_queue))
            .scripted("quick_queue", runs(1), any_lease(handovers::quick_queue))
            .random("to_and_fro", runs(5), any_lease(handovers::to_and_fro))
            .scripted("again_and_again", runs(2), any_lease(|draw| handovers::again_and_again(draw, 2..=5)))
            .repeated_if(RELEASED, "overtaken_retry", 150, handovers::overtaken_retry),

        promise(LOSS_IS_KNOWN, all![true_answers, losses_reported, writes_answered, only_holders_write, one_holder],
            &[PASSED_ON, HELD_UP])
            .random("cut_off_for_long", runs(3), plain::cut_off)
            .random("paused_for_long", runs(3), plain::paused)
            .scripted("crowd", runs(1), leases::crowd)
            .scripted("never_renewed", runs(2), leases::never_renewed)
            .random("late_renewals", runs(6), leases::late_renewals)
            // Its release passes on even a lock that never expires, so this run must give no evidence.
            .extreme("release_after_the_loss", 1, |draw, _| plain::release_after_the_loss(draw)),

        promise(NO_LATE_WRITE, all![only_holders_write, writes_answered, true_answers, losses_reported, one_holder],
            &[WRITTEN, TOO_LATE])
            .partial_invariant(|history, _| played::only_holders_write(history))
            .needs_exact_times()
            .random("writes_on", runs(6), plain::writes_on)
            .scripted("crowd", runs(1), leases::crowd)
            .random("lapses", runs(2), leases::lapses)
            .random("cuts", runs(5), leases::cuts)
            .testing(ONE_HOLDER)
                .scripted("writes_without_renewals", runs(2), plain::writes_without_renewals),

        promise(HOLDER_WRITES,
            all![truly_written, writes_succeed, true_answers, stays_written, writes_answered, only_holders_write,
                in_order, lock_kept],
            &[WRITTEN])
            .random("some_writes", runs(6), plain::some_writes)
            .scripted("out_of_reach", runs(1), client_writes::out_of_reach)
            .scripted("old_answers", runs(1), client_writes::old_answers)
            .scripted("lost_under_a_long_lease", runs(1), client_writes::lost_under_a_long_lease),

        promise(WRITES_IN_ORDER,
            all![only_holders_write, in_order, truly_written, stays_written, writes_answered, true_answers],
            &[WRITTEN, PASSED_ON])
            .partial_invariant(|history, _| played::in_order(history))
            .random("had_again", runs(5), client_writes::had_again)
            .random("late_writes", runs(15), client_writes::late_writes)
            .random("overtaken_write", runs(2), plain::overtaken_write),

        fence(OLDER_TOKEN, Holders::One)
            .partial_invariant(|history, _| played::older_token_is_refused(history)),

        fence(EQUAL_TOKEN, Holders::Two)
            .partial_invariant(|history, _| played::equal_token_is_refused(history)),

        check("clients_and_other_writers_meet_the_same_fence", &[WRITTEN])
            .testing(OLDER_TOKEN)
                .scripted("two_kinds_of_writers", runs(4), |draw| storage::two_kinds_of_writers(draw, Holders::One))
            .testing(EQUAL_TOKEN)
                .scripted("two_kinds_of_writers", runs(4), |draw| storage::two_kinds_of_writers(draw, Holders::Two)),

        under_any_faults(),
        at_the_limits(),
    ]
}

/// A promise about writes with rising, falling and equal tokens.
#[rustfmt::skip]
fn fence(name: &'static str, holders: Holders) -> Check<Clients<Locks>> {
    promise(name, all![fenced, value_is_durable, truly_written, writes_succeed, lock_kept, true_answers], &[REFUSED])
        .scripted("every_boot", runs(2), move |draw| storage::every_boot(draw, holders))
        .scripted("half_written", runs(3), move |draw| storage::half_written(draw, holders))
        .scripted("torn_records", runs(3), move |draw| storage::torn_log(draw, holders))
        .random("inputs", runs(24), move |draw| storage::inputs(draw, holders))
}

/// The check that tests the promises with the faults of all stages.
#[rustfmt::skip]
fn under_any_faults() -> Check<Clients<Locks>> {
    check("the_earlier_promises_hold_under_any_faults", &[PASSED_ON, WRITTEN])
        .testing(ONE_HOLDER)
            .scripted("crowd_and_a_restart", runs(1), leases::crowd_and_a_restart)
            .random("anything", runs(22), anything(Clocks::Any))
            .random("comeback", runs(7), comeback(Clocks::Any))
        .testing(SLOW_ANSWER)
            .random("answers_to_the_dead", runs(13), with_spare_draw(leases::answers_to_the_dead))
            .random("service_down", runs(1),
                with_spare_draw(|draw| leases::last_moment(draw, &[Obstacle::ServiceDown])))
        .testing(DRIFTING_CLOCK)
            .scripted("service_down", runs(1), |draw| leases::drifts(draw, &[Obstacle::ServiceDown]))
            .random("anything", runs(20), anything(Clocks::Drifting))
            .random("comeback", runs(8), comeback(Clocks::Drifting))
        .testing(JUMPING_CLOCK)
            .random("anything", runs(20), anything(Clocks::Jumping))
            .random("comeback", runs(20), comeback(Clocks::Jumping))
        .testing(HOLDER_KEEPS)
            .random("comeback", runs(4), comeback(Clocks::Right))
            .random("holds_among_faults", runs(33), holding::long_holds)
        .testing(FREE_AGAIN)
            .random("anything", runs(8), anything(Clocks::Right))
            .random("comeback", runs(8), comeback(Clocks::Right))
            .scripted("late_death_after_restarts", runs(3), takeovers::late_death_after_restarts)
            .scripted("both_restart", runs(1), restarts::both_restart)
            .random("next_lives", runs(3), takeovers::next_lives)
            .random("death_among_faults", runs(4), takeovers::death_among_faults)
        .testing(HANDED_OVER)
            .random("turns_with_any_lease", runs(3), any_lease(handovers::turns))
            .random("turns_with_writes", runs(17), handovers::turns)
        .testing(LOSS_IS_KNOWN)
            .random("comeback", runs(8), comeback(Clocks::Any))
            .scripted("last_moment", runs(1), leases::last_moment_and_a_restart)
            .random("lapses", runs(2), leases::lapses)
            .random("cuts", runs(17), leases::any_cuts)
        .testing(NO_LATE_WRITE)
            .random("anything", runs(8), anything(Clocks::Any))
            .random("comeback", runs(8), comeback(Clocks::Any))
            .scripted("last_moment", runs(1), leases::last_moment_and_a_restart)
            .random("cuts_and_restarts", runs(12), leases::cuts_and_restarts)
        .testing(HOLDER_WRITES)
            .random("anything", runs(8), anything(Clocks::Right))
            .random("comeback", runs(8), comeback(Clocks::Right))
            .scripted("answers_of_the_past", runs(3), client_writes::answers_of_the_past)
            .random("lossy_network", runs(4), client_writes::lossy_network)
        .testing(WRITES_IN_ORDER)
            .random("anything", runs(12), anything(Clocks::Any))
            .random("comeback", runs(8), comeback(Clocks::Any))
}

/// The check that tests the promises with the longest times and the greatest numbers that the contract allows.
/// `extremes`, `triggered`, `restarts`, `last_survivor` and `steady_stream` add scenarios that many exercises share.
/// The bare numbers in these calls and in `extreme` count runs.
#[rustfmt::skip]
fn at_the_limits() -> Check<Clients<Locks>> {
    check("every_promise_holds_at_the_limits", &[PASSED_ON])
        .testing(ONE_HOLDER)
            .extremes(&extremes::allowed(), Counts::USUAL)
        .testing(DRIFTING_CLOCK)
            .scripted("longest_leases", runs(2), leases::drifts_in_the_longest_lease)
        .testing(SERVICE_RESTART)
            .scripted("longest_leases", runs(2), restarts::under_the_longest_lease)
        .testing(TOKENS_GROW)
            .scripted("most_acquisitions", runs(1), |_| restarts::most_acquisitions())
            .scripted("most_boots", runs(1), restarts::many_boots)
        .testing(HOLDER_KEEPS)
            .scripted("longest_holds", runs(3), holding::longest_holds)
            .extreme("repeated", 2, |draw, usual| extremes::repeated_crashes(usual(&mut draw.random).setup, draw))
        .testing(LATE_MESSAGE)
            .scripted("wrap_around", runs(1), |_| old_messages::wrap_around())
        .testing(FREE_AGAIN)
            .scripted("long_outage", runs(3), takeovers::long_outage)
            .scripted("most_boots", runs(1), restarts::many_boots)
            .scripted("death_after_70_s", runs(3), takeovers::death_after_70_s)
            .triggered(&extremes::among_clients(), 90, Schedules::Any(extremes::recovery_ms))
            .outages_until_timers(&extremes::among_clients(), 12, Schedules::Any(extremes::recovery_ms))
            .clock_resets(&extremes::among_clients(), 8, Schedules::Any(extremes::recovery_ms))
            .restarts(&extremes::among_clients(), 3, Schedules::Any(extremes::recovery_ms))
            .late_duplicates(&extremes::among_clients(), 8, Schedules::Any(extremes::recovery_ms))
            .last_survivor(scenarios::ordinary::CRASHES, 2)
        .testing(HANDED_OVER)
            .scripted("long_wait", runs(4), |draw| handovers::long_wait(draw))
            .scripted("long_rest", runs(1), handovers::after_a_long_rest)
            .steady_stream(scenarios::ordinary::REQUESTS, 2)
            // More acquisitions than a byte can count, up to the contract's limit.
            .scripted("most_acquisitions", runs(1), any_lease(|draw| handovers::again_and_again(draw, 260..=280)))
        .testing(LOSS_IS_KNOWN)
            .scripted("longest_lapses", runs(3), leases::longest_lapses)
        .testing(NO_LATE_WRITE)
            .scripted("longest_lapses", runs(3), leases::longest_lapses)
        .testing(HOLDER_WRITES)
            .scripted("long_outages", runs(6), client_writes::long_outages)
            .scripted("old_answers_to_huge_values", runs(1), client_writes::old_answers_to_huge_values)
            .scripted("most_writes", runs(1), client_writes::most_writes)
            .scripted("most_writers", runs(1), client_writes::most_writers)
            .random("huge_values", runs(6), client_writes::huge_values)
        .testing(OLDER_TOKEN)
            .scripted("longest_log", runs(1), |_| storage::longest_log(Holders::One))
            .scripted("many_or_rare_inputs", runs(3), |draw| storage::many_or_rare_inputs(draw, Holders::One))
        .testing(EQUAL_TOKEN)
            .scripted("longest_log", runs(1), |_| storage::longest_log(Holders::Two))
            .scripted("many_or_rare_inputs", runs(3), |draw| storage::many_or_rare_inputs(draw, Holders::Two))
}

/// The generator [`mixed::anything`], with such clocks.
fn anything(clocks: Clocks) -> impl Fn(&mut Draw) -> Schedule<Locks> {
    move |draw| mixed::anything(draw, clocks)
}

/// The generator [`mixed::comeback`], with such clocks.
fn comeback(clocks: Clocks) -> impl Fn(&mut Draw) -> Schedule<Locks> {
    move |draw| mixed::comeback(draw, clocks)
}
