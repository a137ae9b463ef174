//! **Why we build them.** Scatter the tasks of a job over many workers, some of them slow and some of them dying, and
//! gather a result in which every task counts once.
//!
//! - [`contract`]: what you implement ([`Coordinator`]) and what you are given ([`Source`], [`Cluster`], [`Policy`]).
//! - `world`: the source and the workers, and how a schedule is played.
//! - `scenarios`: the schedules, and the figure of throughput that is measured with some of them.
//! - `rules`: what is checked.
//!
//! The table in this file gives each promise its rule, its evidence and its scenarios.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::sync::Arc;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Exercise, Spec};
use harness::serve::Service;

pub use contract::{Cluster, Coordinator, JobError, Policy, Source, Tally, Task, WorkerError, WorkerId};
use rules::*;
use scenarios::mixed::{End, mixed, scattered_failures};
use scenarios::{faults, figure, speeds};
use world::plan::evidence::*;
use world::{Yard, proxy};

/// The exercise, with `C` as the coordinator.
pub fn exercise<C: Coordinator>() -> Exercise {
    let make: world::Make = |source, cluster, policy| Arc::new(C::new(source, cluster, policy));
    let figure = move || figure::draw(&Yard { make });
    Exercise::from_table("ch01", "scale_out", Yard { make }, table()).with_figure(figure)
}

/// The exercise, with the coordinator in a process of its own.
pub fn remote() -> Exercise {
    exercise::<proxy::Proxy>()
}

/// What the coordinator's process serves, with `C` as the coordinator.
pub fn serve<C: Coordinator>() -> Box<dyn Service> {
    proxy::serve::<C>()
}

// The promises whose rules also judge the runs of other promises.
const SUM: &str = "the_result_is_the_sum_of_all_tallies";
const FEW_EXTRA: &str = "extra_executions_stay_a_small_share";
const NOT_FED: &str = "a_dead_worker_is_not_fed_for_ever";
const FEW_OPEN: &str = "open_tasks_stay_within_their_bound";
const PATIENCE: &str = "a_job_without_workers_ends_when_patience_does";
const POISON: &str = "a_poisoned_task_is_named";

// The checks that runs of other promises count for. Each belongs to the stage that deals with the faults of those runs.
const FAILING: &str = "a_failing_worker_breaks_no_earlier_promise";
const EXTREMES: &str = "every_promise_holds_in_mixed_and_extreme_runs";

/// Adds the rules of [`always`] to a rule. The first promises do without them, so that a learner can keep those first.
macro_rules! strict {
    ($rule:ident) => {
        |seen, counts| $rule(seen, counts).and_then(|()| always(seen))
    };
}

/// Every promise of the contract.
#[rustfmt::skip]
fn table() -> Vec<Spec<Yard>> {
    let promise = promise::<Yard>;
    vec![
        promise("an_empty_job_is_done_at_once", empty_job, &[DRY]).numbered(4)
            .random("nothing", 0.., speeds::nothing),
        promise("a_small_job_takes_as_long_as_one_task", small_job, &[DONE]).numbered(10)
            .random("small", 0.., speeds::small),
        promise("throughput_grows_with_the_workers", throughput, &[DONE]).numbered(6)
            .scripted("healthy", 0.., speeds::healthy),
        promise("tasks_of_a_dead_worker_are_done_again", done_again, &[DIED_BUSY]).numbered(36)
            .random("most_die", when(|i| i < 20 && i % 4 == 3), faults::deaths).under(FAILING)
            .random("deaths", 0..20, faults::deaths)
            .random("mixed", 0.., |draw| mixed(draw, End::Result)).under(EXTREMES),
        promise("every_task_is_counted_exactly_once", counted_once, &[TWICE]).numbered(38)
            .random("mixed", 17.., |draw| mixed(draw, End::Result)).under(EXTREMES)
            .random("slow_originals", when(|i| i % 3 == 0 || i % 6 == 5), speeds::trouble)
            .random("lost_and_failed", 0.., speeds::trouble).under(FAILING),
        promise("one_slow_worker_does_not_set_the_pace", pace, &[SLOW_USED]).numbered(20)
            .random("one_slow", 0.., speeds::one_slow),
        promise(FEW_EXTRA, few_extra, &[EXTRA]).numbered(24)
            .random("mixed", when(|i| i % 3 == 2), |draw| mixed(draw, End::Any)).under(EXTREMES)
            .random("copies_end_with_errors", when(|i| i % 6 == 1), speeds::copies_end_with_errors).under(EXTREMES)
            .scripted("nobody_answers", [10], speeds::nobody_answers).under(EXTREMES)
            .random("many_slow", 0.., speeds::many_slow)
            .random("one_slow", runs(8), speeds::one_slow),
        promise(NOT_FED, not_fed, &[FED_IN_VAIN]).numbered(18)
            .random("gone_for_good", runs(8), faults::gone_for_good)
            .random("come_back", [2], faults::come_back)
            .scripted("longest_rests", [5], faults::longest_rests).under(EXTREMES)
            .scripted("alone", [14], |draw| faults::alone(draw, 25, 12_000)).under(EXTREMES)
            .random("mixed", 0.., |draw| mixed(draw, End::Any)).under(EXTREMES),
        promise("a_worker_that_comes_back_is_used_again", strict!(used_again), &[USED_AGAIN]).numbered(9)
            .scripted("flapping", [5], faults::flapping).under(EXTREMES)
            .scripted("staggered_returns", [6], faults::staggered_returns)
            .scripted("longest_rest", [7], |draw| faults::alone(draw, 60_000, 1_000)).under(EXTREMES)
            .scripted("longest_outage", [8], |draw| faults::alone(draw, 4_000, 70_000)).under(EXTREMES)
            .random("come_back", 0.., faults::come_back)
            .extreme("any_lengths", 12, |draw, _| faults::any_lengths(draw)).under(EXTREMES),
        promise("a_task_that_fails_on_one_worker_is_tried_on_another", strict!(done_again), &[FAILED]).numbered(30)
            .random("broken", 0..4, faults::broken)
            .scripted("last_of_many", [4], faults::last_of_many).under(EXTREMES)
            .random("mixed", 0.., |draw| mixed(draw, End::Result)).under(EXTREMES),
        promise(POISON, strict!(poison_named), &[POISONED]).numbered(64)
            .random("scattered_failures", when(|i| matches!(i, 3 | 7 | 11 | 15 | 40..)), scattered_failures)
            .scripted("all_broken", [12, 13], faults::all_broken)
            .random("poison", 0..16, faults::poison)
            .scripted("few_far_apart", [19], faults::few_far_apart).under(EXTREMES)
            .random("mixed", 0.., |draw| mixed(draw, End::Poisoned)).under(EXTREMES),
        promise(PATIENCE, strict!(patience), &[WITHOUT_WORKERS]).numbered(40)
            .scripted("alone", [19], |draw| faults::alone(draw, 25, 12_000)).under(EXTREMES)
            .random("mixed", 16.., |draw| mixed(draw, End::Any)).under(EXTREMES)
            .random("stuck", when(|i| i % 4 == 2), faults::stuck)
            .random("blackout", 0.., faults::blackout),
        promise(FEW_OPEN, strict!(few_open), &[DONE]).numbered(14)
            .random("no_faults", runs(6), faults::crowded(speeds::no_faults))
            .random("broken", 0..4, faults::crowded(faults::broken)).under(FAILING)
            .random("mixed", 0.., faults::crowded(|draw| mixed(draw, End::Any))).under(EXTREMES),
        promise("memory_does_not_grow_with_the_job", strict!(memory_bounded), &[DONE]).numbered(1)
            .scripted("huge", 0.., faults::huge),
        promise("a_dropped_job_stops_its_work", strict!(stops), &[DROPPED]).numbered(18)
            .random("departure", 0.., faults::departure),
        promise(SUM, summed, &[DONE])
            .random("no_faults", runs(6), speeds::no_faults),
        gathered(FAILING, &[FAILED]),
        gathered(EXTREMES, &[FAILED, DIED_BUSY]),
    ]
}
