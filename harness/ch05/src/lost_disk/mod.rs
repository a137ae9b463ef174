//! **A disk is lost.** A register whose nodes may come back with an empty disk, and recover from each other.
//!
//! - [`contract`]: what you implement ([`LostDisk`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: how the nodes are run, when they count as intact, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CUT_OFF, DISK_LOST, DUPLICATED, LOST};
use harness::processes::extremes::Counts;
use harness::processes::linearizable::Linearizable;
use harness::processes::triggered::Schedules;
use search::exhaustive;

use crate::quorum_register::written_value;
use rules::{SERVED, answered_in_time, answered_once, linearizable, safe_and_live, within_message_budget};
use scenarios::forgotten::Twist::{
    EarlierLosses, InterruptedRecoveries, LateAcknowledgement, MostLosses, Plain, WriteBack,
};
use scenarios::forgotten::Twist::{HelperIsRecovering, HelperLosesDisk, HelperRestarts, OldRecoveryArrives};
use scenarios::forgotten::{self, acknowledgement};
use scenarios::incarnations::Disk::{Kept, Lost};
use scenarios::recovery::Then::{CrashesHalfway, CutOff, Duplicates, Recovers, RestartsEarly, RestartsLate};
use scenarios::recovery::{self, missed_write};
use scenarios::{MAX_FAULT_STEPS, SETTLED_MS, allowed_faults, incarnations, moving_partitions, restarts, small};
use world::Recovering;

pub use contract::{
    Answer, Config, LostDisk, MAX_CRASHES, MAX_LOST_DISKS, MAX_PAUSE_MS, MAX_REQUESTS, MAX_RUN_MS, MESSAGES_PER_S,
    MESSAGES_PER_TASK, MESSAGES_PER_WAITING_S, Operation, Outcome, PROMPT_MS, RECOVERY_MS, Request, RequestId,
};

harness::node_exercise! {
    workload: Recovering,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: LostDisk
}

/// The types of the requests in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::{Operation, Request, RequestId};
}

fn assemble(nodes: Nodes<Recovering>) -> Exercise {
    Exercise::from_node_table("ch05", "lost_disk", nodes, table(nodes), world::playground())
}

// The promises that are named in more than one place.
const IN_TIME: &str = "intact_nodes_answer_in_time";
const ANY_HISTORY: &str = "every_history_is_linearizable";
const DURABLE: &str = "the_earlier_promises_hold_through_crashes";
const FEW_MESSAGES: &str = "the_number_of_messages_stays_small";

/// Every check, with its rule, the evidence that it needs, and its scenarios and searches.
///
/// [`harness::exercise::table`] explains the notation.
///
/// Most promises have the same rule: the history is linearizable. It holds in every run, but only one promise of stage
/// 4 is declared `.invariant()`. That lets shrinking move faults closer together, which the earlier stages rule out.
///
/// The shared scenarios begin with the `.random` and `.scripted` runs, so one more of those would change what they
/// draw. Add a scenario with `.extreme`.
#[rustfmt::skip]
fn table(nodes: Nodes<Recovering>) -> Table<Recovering> {
    let order = |small| exhaustive(nodes, small, Linearizable::default);
    vec![
        promise("the_value_outlives_every_disk", linearizable, &[DISK_LOST, SERVED])
            .random("every_disk_in_turn", runs(9), recovery::every_disk_in_turn)
            .values_in_any_order(written_value, 4),

        promise(IN_TIME, answered_in_time, &[DISK_LOST, SERVED])
            .random("every_disk_in_turn", runs(9), recovery::every_disk_in_turn),

        promise("no_read_misses_a_finished_write", linearizable, &[SERVED, CUT_OFF])
            .random("missed_write", runs(32), |draw| missed_write(draw, &[CutOff(1), Recovers]))
            .random("several_disks", runs(6), recovery::several_disks)
            .search("two_halves", order(small::two_halves))
            .search("stale_writer", order(small::stale_writer))
            .values_in_any_order(written_value, 8),

        check("a_majority_of_intact_nodes_is_enough", &[SERVED, LOST])
            .testing(IN_TIME)
                .random("needed_again", runs(18), recovery::needed_again)
                .random("missed_write", runs(4), |draw| missed_write(draw, &[CutOff(1), Recovers]))
                .scripted("several_disks", runs(1), recovery::several_disks)
                .requests_before_timers(scenarios::AFTER_A_LOSS, 12),

        promise("old_messages_do_no_harm", linearizable, &[SERVED, DUPLICATED])
            .random("old_answers", runs(12), |draw| incarnations::old_answers(draw, Lost))
            .random("old_recovery", runs(8), incarnations::old_recovery)
            .random("duplicates", runs(4), |draw| missed_write(draw, &[Duplicates])),

        promise("unfinished_writes_do_no_harm", linearizable, &[SERVED, CUT_OFF])
            .random("forgotten_write", runs(18), incarnations::forgotten_write)
            .random("concurrent_writes", runs(8), scenarios::concurrent_writes)
            .random("three_nodes", runs(18), |draw| moving_partitions(draw, &[3], &[Lost]))
            .search("any_loss", order(small::any_loss))
            .search("two_readers", order(small::two_readers))
            .search("replaced_write", order(small::replaced_write))
            .values_in_any_order(written_value, 24),

        promise("a_request_is_answered_once", answered_once, &[SERVED, DUPLICATED])
            .partial_invariant(answered_once)
            .random("duplicates", runs(4), |draw| missed_write(draw, &[Duplicates]))
            .random("three_nodes", runs(6), |draw| moving_partitions(draw, &[3], &[Lost])),

        promise("a_forgotten_acknowledgement_does_no_harm", linearizable, &[SERVED, CUT_OFF])
            .random("plain", runs(12), |draw| acknowledgement(draw, &[Plain]))
            .random("late_or_read", runs(24), |draw| acknowledgement(draw, &[LateAcknowledgement, WriteBack])),

        promise(ANY_HISTORY, linearizable, &[SERVED, CUT_OFF])
            .invariant()
            .random("further_losses", runs(30), |draw| acknowledgement(draw, &[EarlierLosses, HelperLosesDisk]))
            .random("confused_helper", runs(24), |draw| acknowledgement(draw, &[HelperIsRecovering, OldRecoveryArrives]))
            .random("reused_numbers", runs(6), |draw| acknowledgement(draw, &[InterruptedRecoveries]))
            .random("answer_to_a_recovery", runs(16), forgotten::answer_to_a_recovery)
            .random("moving_partitions", runs(30), |draw| moving_partitions(draw, &[5, 4], &[Lost])),

        check("the_deadlines_hold_whenever_a_disk_is_lost", &[SERVED, CUT_OFF])
            .testing(IN_TIME)
                .random("forgotten", runs(12), |draw| acknowledgement(draw, &[Plain, EarlierLosses]))
                .random("interrupted_recoveries", runs(16), incarnations::interrupted_recoveries)
                .random("answer_to_a_recovery", runs(4), forgotten::answer_to_a_recovery),

        promise(DURABLE, safe_and_live, &[SERVED, CUT_OFF])
            .random("restarts", runs(30), |draw| missed_write(draw, &[RestartsEarly, RestartsLate, CrashesHalfway]))
            .random("power_failure", runs(3), recovery::power_failure)
            .random("helper_restarts", runs(12), |draw| acknowledgement(draw, &[HelperRestarts]))
            .random("old_answers", runs(6), |draw| incarnations::old_answers(draw, Kept))
            .random("moving_partitions", runs(27), |draw| moving_partitions(draw, &[3, 5, 4], &[Lost, Kept]))
            .search("loss_and_crash", order(small::loss_and_crash))
            .values_in_any_order(written_value, 8)
            .extreme("crashes_after_recoveries", 60, |draw, _| restarts::crashes_after_recoveries(draw)),

        promise(FEW_MESSAGES, within_message_budget, &[SERVED])
            .scripted("idle", runs(2), scenarios::idle)
            .random("missed_write", runs(4), |draw| missed_write(draw, &[CutOff(3)]))
            .scripted("most_losses", runs(2), scenarios::most_losses)
            .scripted("crowd", runs(1), scenarios::crowd),

        promise("every_promise_holds_at_the_limits", safe_and_live, &[SERVED])
            .scripted("longest_partition", runs(4), |draw| missed_write(draw, &[CutOff(MAX_FAULT_STEPS)]))
            .scripted("most_losses", runs(3), scenarios::most_losses)
            .scripted("most_losses_of_one_node", runs(6), |draw| acknowledgement(draw, &[MostLosses]))
            .scripted("crowd", runs(2), scenarios::crowd)
            .random("any_faults", runs(54), scenarios::any_faults)
            .extremes(&allowed_faults(), Counts::USUAL)
            .triggered(&allowed_faults(), 50, Schedules::Any(|_| SETTLED_MS))
            .outages_until_timers(&allowed_faults(), 12, Schedules::Any(|_| SETTLED_MS))
            .clock_resets(&allowed_faults(), 8, Schedules::Any(|_| SETTLED_MS))
            .restarts(&allowed_faults(), 4, Schedules::Any(|_| SETTLED_MS))
            .late_duplicates(&allowed_faults(), 8, Schedules::Any(|_| SETTLED_MS))
            .testing(IN_TIME)
                .steady_stream(scenarios::REQUESTS, 2),
    ]
}
