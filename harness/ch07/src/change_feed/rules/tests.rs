//! The rules on histories that are written out. n1 and n2 are replicas, n3 is a watcher, and n4 is the log.

use Event::{Compacted, Progress};
use harness::processes::{Clients, Cluster, Fact, Sends, TimedFact};
use harness::simulation::{Timeline, n};
use harness::{Context, NodeId, Process};
use runtime::BOUNDED_WORK;
use sim::{EventId, Local, Seed, World};

use super::super::contract::{BASE_BYTES, BUFFER_BYTES, Command, DEADLINE_MS, REVISION_BYTES, Request, Revision};
use super::super::world::protocol::{Input, Place, View};
use super::super::{BOUNDED, CREDIT, FREES, IN_TIME, NO_SKIPPED_GAP, NOTICE_IN_TIME, ORDER, TRUE_NOTICE};
use super::*;

/// Only a run makes a history, so these nodes make an empty one.
#[derive(Clone, Hash)]
struct Idle;

impl Process for Idle {
    type Message = ();
    type Timer = ();
    type Config = Place;
    type Input = Input;
    type Output = Output;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Idle
    }
    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}
    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
    fn on_input(&mut self, _: Input, _: &mut Context<'_, Self>) {}
}

/// Revision 1 puts `a`, revision 2 deletes `a`, and the others put `b`.
fn change(revision: Revision) -> Change {
    Change { key: if revision <= 2 { "a" } else { "b" }.into(), value: (revision != 2).then(String::new) }
}

fn changed(revision: Revision) -> Event {
    Event::Changed(revision, change(revision))
}

struct Run(History);

impl Run {
    /// A run of 10 seconds. Three changes are committed at its start.
    fn new() -> Run {
        let clients =
            Clients::<Watching> { nodes: |places| Box::new(Local::new(places, |_: &Idle| View::Log { last: 0 })) };
        let mut timeline = Timeline::<Watching>::new(4, 2);
        timeline.at_ms(0).end_faults();
        let schedule = timeline.end_at_ms(10_000);
        let mut world = World::new(clients.setup(&schedule, Seed::new(1)), clients.host(&schedule));
        (1..=3).fold(Run(clients.script(&schedule, &mut world)), |run, it| run.commit(it, Command::Write(change(it))))
    }

    /// Revision 4 also compacts revision 1.
    fn compacted() -> Run {
        Run::new().commit(4, Command::Compact { through: 1 })
    }

    fn fact(mut self, at_ms: u64, node: NodeId, fact: Fact<Watching>) -> Run {
        let event = EventId(self.0.facts.len() as u32);
        self.0.facts.push(TimedFact { at_us: at_ms * 1_000, clock_ms: 0, on_arrival: false, node, event, fact });
        self
    }

    fn commit(self, revision: Revision, command: Command) -> Run {
        self.fact(0, n(4), Fact::Output(Output::Committed(revision, Some(command))))
    }

    fn watch(self, after: Revision, credit: u64) -> Run {
        self.fact(0, n(3), Fact::Request(Input::Request(Request::Watch { prefix: "a".into(), after, credit })))
    }

    fn events(self, at_ms: u64, events: &[Event]) -> Run {
        events.iter().fold(self, |run, event| run.fact(at_ms, n(3), Fact::Output(Output::Event(event.clone()))))
    }

    fn broken(&self) -> Option<&'static str> {
        all_promises(&self.0, &mut Evidence::default())
            .err()
            .map(|violation| violation.promise.expect("it has a title"))
    }
}

#[test]
fn a_watch_gets_exactly_its_changes_and_only_true_notices() {
    let broken = |events: &[Event]| Run::new().watch(0, 9).events(0, events).broken();
    assert_eq!(broken(&[Progress(0), changed(1), changed(2), Progress(3), Progress(3)]), None);
    assert_eq!(broken(&[changed(2)]), Some(ORDER));
    assert_eq!(broken(&[changed(1), changed(1)]), Some(ORDER));
    assert_eq!(broken(&[changed(1), changed(2), changed(3)]), Some(ORDER));
    assert_eq!(broken(&[Event::Changed(1, change(2))]), Some(ORDER));
    assert_eq!(broken(&[changed(Revision::MAX)]), Some(ORDER));
    assert_eq!(broken(&[changed(1), Progress(2)]), Some(TRUE_NOTICE));
    assert_eq!(broken(&[changed(1), Progress(0)]), Some(TRUE_NOTICE));
    assert_eq!(broken(&[changed(1), changed(2), Progress(4)]), Some(TRUE_NOTICE));
}

#[test]
fn a_watch_of_the_future_may_repeat_its_offset_but_not_go_back() {
    assert_eq!(Run::new().watch(7, 9).events(0, &[Progress(7)]).broken(), None);
    assert_eq!(Run::new().watch(7, 9).events(0, &[Progress(3)]).broken(), Some(TRUE_NOTICE));
}

#[test]
fn a_crash_ends_a_watch_and_the_next_may_begin_earlier() {
    let crashed = || Run::new().watch(0, 9).events(0, &[changed(1)]).fact(0, n(3), Fact::Crashed);
    assert_eq!(crashed().watch(0, 1).events(0, &[changed(1)]).broken(), None);
    assert_eq!(crashed().events(0, &[changed(2)]).broken(), Some(NO_WATCH));
}

#[test]
fn a_gap_is_reported_only_if_it_is_real_and_is_never_skipped() {
    let broken = |after, events: &[Event]| Run::compacted().watch(after, 9).events(0, events).broken();
    assert_eq!(broken(0, &[Compacted(1)]), None);
    assert_eq!(broken(0, &[changed(1), changed(2), Progress(4)]), None);
    assert_eq!(broken(0, &[changed(2)]), Some(NO_SKIPPED_GAP));
    assert_eq!(broken(0, &[Compacted(2)]), Some(REAL_GAP));
    assert_eq!(broken(1, &[Compacted(1)]), Some(REAL_GAP));
    assert_eq!(broken(0, &[Compacted(1), changed(2)]), Some(NO_WATCH));
}

#[test]
fn a_deadline_counts_from_the_grant_and_nothing_is_due_without_credit() {
    let stalled = || Run::new().watch(0, 1).events(DEADLINE_MS, &[changed(1)]);
    let granted = |credit| stalled().fact(5_000, n(3), Fact::Request(Input::Request(Request::Grant(credit))));
    assert_eq!(stalled().events(5_000, &[changed(2)]).broken(), Some(CREDIT));
    assert_eq!(granted(1).events(5_000 + DEADLINE_MS, &[changed(2)]).broken(), None);
    assert_eq!(granted(1).events(5_001 + DEADLINE_MS, &[changed(2)]).broken(), Some(IN_TIME));
    assert_eq!(granted(2).events(5_000, &[changed(2)]).broken(), Some(NOTICE_IN_TIME));
}

#[test]
fn a_replica_is_small_and_has_a_snapshot_once_a_compaction_is_due() {
    const MAX_BYTES: usize = BASE_BYTES + 3 * REVISION_BYTES + BUFFER_BYTES;
    let broken = |at_ms, bytes, snapshot, snapshot_bytes| {
        Run::compacted()
            .fact(at_ms, n(1), Fact::Output(Output::ReplicaSize { bytes, snapshot, snapshot_bytes }))
            .broken()
    };
    assert_eq!(broken(DEADLINE_MS, MAX_BYTES + 1, 0, 0), None);
    assert_eq!(broken(DEADLINE_MS + 1, MAX_BYTES, 4, MAX_BYTES), None);
    assert_eq!(broken(DEADLINE_MS + 1, MAX_BYTES + 1, 4, 0), Some(FREES));
    assert_eq!(broken(DEADLINE_MS + 1, 0, 3, 0), Some(FREES));
    assert_eq!(broken(DEADLINE_MS + 1, 0, 4, MAX_BYTES + 1), Some(FREES));
}

#[test]
fn a_watcher_its_disk_and_its_messages_may_reach_their_bounds_but_not_exceed_them() {
    let sending = |count, bytes| {
        let mut run = Run::new();
        run.0.sends.push(Sends { at_us: 0, from: n(1), to: n(3), count, bytes });
        run
    };
    for (bytes, title) in [(BUFFER_BYTES, None), (BUFFER_BYTES + 1, Some(BOUNDED))] {
        assert_eq!(Run::new().fact(0, n(3), Fact::Output(Output::WatcherSize { bytes })).broken(), title);
        assert_eq!(sending(1, bytes as u64).broken(), title);
        let mut run = Run::new();
        run.0.written[2] = bytes;
        assert_eq!(run.broken(), title);
    }
    assert_eq!(sending(5_000, 0).broken(), None);
    assert_eq!(sending(5_001, 0).broken(), Some(BOUNDED_WORK));
}
