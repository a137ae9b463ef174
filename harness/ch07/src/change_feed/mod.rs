//! **A feed of changes.** Watchers follow the history of a replicated store, and miss nothing without saying so.
//!
//! - [`contract`]: what you implement ([`FeedStore`], [`FeedWatcher`]), the requests and the events.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: the log, its clients, the applications, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs};
use harness::play::Deadline;
use harness::processes::Nodes;
use harness::processes::evidence::{CUT_OFF, LOST, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use search::exhaustive;

use rules::{DELETION, Feed, GAP, MEASURED, NO_WATCH, NOTICE, Notices, PUT, REAL_GAP};
use scenarios::Stage::{Compaction, Credit, Follow, Progress, Resume};
use scenarios::{TAIL_MS, any_faults, backlog, earlier_watch, lost_replica, no_faults, small, steady_stream};
use world::Watching;
use world::machine::Machine;

pub use contract::{
    BASE_BYTES, BUFFER_BYTES, Change, Command, Config, DEADLINE_MS, Event, FeedStore, FeedWatcher, MAX_COMMANDS,
    MAX_REPLICAS, MAX_RUN_MS, MAX_VALUE_BYTES, MAX_WATCHERS, MESSAGES_PER_REQUEST, MESSAGES_PER_SECOND, REVISION_BYTES,
    Request, Revision,
};
pub use shared_log::{Context as StoreContext, Replica};

harness::node_exercise! {
    workload: Watching,
    node: Machine<S, W>,
    view: Machine::view,
    exercise: assemble,
    for<S, W> where S: FeedStore, W: FeedWatcher<Message = S::Message>
}

/// The types of the requests and outputs in a test with [`sim()`]. Its setting is the number of replicas.
pub mod schedule {
    pub use super::world::protocol::{Input, Output};
    pub use super::world::{Ask, Stores};
}

fn assemble(nodes: Nodes<Watching>) -> Exercise {
    Exercise::from_node_table("ch07", "change_feed", nodes, table(nodes), world::playground())
}

// The promises that are named in more than one place.
const ORDER: &str = "every_change_arrives_once_and_in_order";
const IN_TIME: &str = "every_change_arrives_in_time";
const TRUE_NOTICE: &str = "a_progress_notice_is_true";
const NOTICE_IN_TIME: &str = "progress_is_reported_in_time";
const NO_SKIPPED_GAP: &str = "a_gap_is_reported_and_never_skipped";
const FREES: &str = "compaction_frees_memory";
const CREDIT: &str = "a_watch_stays_within_its_credit";
const BOUNDED: &str = "a_slow_watcher_needs_bounded_memory";
const NOBODY_WAITS: &str = "a_slow_watcher_holds_nobody_up";

/// Every check, with its rule, the evidence that it needs, its scenarios and its searches.
///
/// [`harness::exercise::table`] explains how to read the table.
#[rustfmt::skip]
fn table(nodes: Nodes<Watching>) -> Table<Watching> {
    let all_but_the_log = Allowed::<Watching> { victims: |run| run.nodes - 1, ..Allowed::within(MAX_RUN_MS) };
    let deadline = Deadline { max_run_ms: MAX_RUN_MS, max_requests: MAX_COMMANDS, ..Deadline::within_ms(DEADLINE_MS) };
    vec![
        promise(ORDER, rules::true_changes, &[PUT, DELETION])
            .invariant()
            .partial_invariant(|history, _| rules::only(history, &[ORDER, NO_WATCH]))
            .random("no_faults", runs(16), |draw| no_faults(draw, Follow))
            .scripted("backlog", runs(2), |draw| backlog(draw, Follow)),

        promise(IN_TIME, rules::timely_changes, &[PUT, DELETION])
            .eventually(deadline, rules::timely_in_a_play)
            .random("no_faults", runs(12), |draw| no_faults(draw, Follow))
            .scripted("steady_stream", runs(2), |draw| steady_stream(draw, Follow))
            .scripted("backlog", runs(3), |draw| backlog(draw, Follow)),

        check("the_earlier_promises_hold_through_faults", &[PUT, LOST, RESTARTED])
            .testing(ORDER)
                .random("future_revisions", runs(10), |draw| no_faults(draw, Resume))
                .scripted("starting_over", runs(4), scenarios::starting_over)
                .search("two_changes", exhaustive(nodes, small::two_changes, || Feed::new(Notices::Ignored)))
            .testing(IN_TIME)
                .random("earlier_watch", runs(30), |draw| earlier_watch(draw, Resume))
                .random("any_faults", runs(60), |draw| any_faults(draw, Resume)),

        promise("one_replica_holds_nobody_up", rules::timely_without_a_replica, &[PUT, CUT_OFF])
            .random("lost_replica", runs(24), |draw| lost_replica(draw, Resume))
            .scripted("backlog", runs(4), scenarios::backlog_without_a_replica),

        promise(TRUE_NOTICE, rules::true_events, &[PUT, NOTICE])
            .invariant()
            .partial_invariant(|history, _| rules::only(history, &[TRUE_NOTICE]))
            .random("no_faults", runs(10), |draw| no_faults(draw, Progress))
            .random("any_faults", runs(40), |draw| any_faults(draw, Progress))
            .scripted("backlog", runs(2), |draw| backlog(draw, Progress))
            .search("other_key", exhaustive(nodes, small::other_key, || Feed::new(Notices::Judged))),

        promise(NOTICE_IN_TIME, rules::timely_events, &[PUT, NOTICE])
            .random("no_faults", runs(8), |draw| no_faults(draw, Progress))
            .random("earlier_watch", runs(10), |draw| earlier_watch(draw, Progress))
            .random("any_faults", runs(20), |draw| any_faults(draw, Progress))
            .scripted("steady_stream", runs(1), |draw| steady_stream(draw, Progress)),

        promise(NO_SKIPPED_GAP, rules::timely_events, &[PUT, DELETION, GAP])
            .partial_invariant(|history, _| rules::only(history, &[NO_SKIPPED_GAP, REAL_GAP]))
            .scripted("edge", runs(12), scenarios::edge_of_a_compaction)
            .random("no_faults", runs(10), |draw| no_faults(draw, Compaction))
            .random("earlier_watch", runs(20), |draw| earlier_watch(draw, Compaction))
            .random("any_faults", runs(60), |draw| any_faults(draw, Compaction))
            .scripted("large_compaction", runs(1), scenarios::large_compaction)
            .search("compaction", exhaustive(nodes, small::compaction, || Feed::new(Notices::Judged))),

        promise(FREES, rules::frees_memory, &[PUT, MEASURED])
            .random("any_faults", runs(8), |draw| any_faults(draw, Compaction))
            .scripted("large_compaction", runs(2), scenarios::large_compaction),

        promise(CREDIT, rules::timely_events, &[PUT])
            .partial_invariant(|history, _| rules::only(history, &[CREDIT]))
            .random("no_faults", runs(24), |draw| no_faults(draw, Credit))
            .random("earlier_watch", runs(24), |draw| earlier_watch(draw, Credit)),

        promise(BOUNDED, rules::bounded_memory, &[PUT, MEASURED])
            .random("slow_applications", runs(6), scenarios::slow_applications)
            .scripted("backlog", runs(1), |draw| backlog(draw, Credit)),

        promise(NOBODY_WAITS, rules::nobody_is_held_up, &[PUT, MEASURED])
            .random("stalled_watcher", runs(8), scenarios::stalled_watcher),

        promise("every_promise_holds_at_the_limits", rules::all_promises, &[PUT, NOTICE, RESTARTED])
            .random("any_faults", runs(40), |draw| any_faults(draw, Credit))
            .scripted("limits", runs(6), scenarios::limits)
            .extremes(&all_but_the_log, Counts::USUAL)
            .triggered(&all_but_the_log, 40, Schedules::Any(|_| TAIL_MS))
            .outages_until_timers(&all_but_the_log, 6, Schedules::Any(|_| TAIL_MS))
            .clock_resets(&all_but_the_log, 8, Schedules::Any(|_| TAIL_MS))
            .restarts(&all_but_the_log, 3, Schedules::Any(|_| TAIL_MS))
            .late_duplicates(&all_but_the_log, 8, Schedules::Any(|_| TAIL_MS))
            .testing(NOBODY_WAITS)
                .random("lost_replica", runs(12), |draw| lost_replica(draw, Credit))
                .scripted("lost_replica_at_the_limits", runs(4), scenarios::lost_replica_at_the_limits),
    ]
}
