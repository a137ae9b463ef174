//! Tests of inspection, which records the state, the disk and the prints of each node next to the events of a run.
//!
//! `during` and `near` turn it on. A *memory* is the `Debug` text of a node's state.
//!
//! The term *quiet* is defined in `sim/src/lib.rs`.

use std::collections::BTreeMap;
use std::fmt;

use serde::Serialize;

use super::*;
use crate::describe::BoundedText;
use crate::disk::{Keep, Write};
use crate::*;

/// The types and the empty handlers of a [`Process`] that takes numbers as requests, and ignores all else.
macro_rules! handles_only_requests {
    () => {
        type Message = u64;
        type Timer = ();
        type Config = ();
        type Input = u64;
        type Output = u64;

        fn on_message(&mut self, _: NodeId, _: u64, _: &mut Context<'_, Self>) {}

        fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
    };
}
pub(super) use handles_only_requests;

/// Writes the number of each request to its disk, broadcasts it, and then syncs. `T` lets a test vary its `Debug`.
#[derive(Clone, Debug, Hash)]
struct Keeper<T> {
    kept: Vec<u64>,
    other: T,
}

struct Keeping;

impl Protocol for Keeping {
    type Config = ();
    type Input = u64;
    type Output = u64;
    type View = ();
    type Wire = ();
}

impl<T: Clone + Default + std::hash::Hash + 'static> Process for Keeper<T> {
    handles_only_requests!();

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Keeper { kept: Vec::new(), other: T::default() }
    }

    fn on_input(&mut self, number: u64, context: &mut Context<'_, Self>) {
        print(Stream::Out, format_args!("asked for "), "");
        print(Stream::Error, format_args!("{number}"), "\n");
        self.kept.push(number);
        let me = context.me();
        context.disk().write("last", &(number, Some(me)));
        context.broadcast(number);
        context.disk().sync();
    }
}

/// n1 is asked for 7 at 10 ms, and for 8 at 20 ms; it crashes before it has synced that.
fn run<T: Clone + Default + std::hash::Hash + 'static>(quiet: bool) -> Trace {
    run_with_a_crash::<Keeper<T>>(2, quiet, When::BeforeSync(2), &[7, 8])
}

/// n1 gets one of these requests every 10 ms, and crashes for good.
pub(super) fn run_with_a_crash<P>(nodes: usize, quiet: bool, when: When, requests: &[u64]) -> Trace
where
    P: Process<Config = (), Input = u64, Output = u64>,
{
    let host = Local::<Keeping, P>::new(vec![(); nodes], |_| ());
    let mut world = World::new(Setup { quiet, ..Setup::of(Seed::new(1), nodes) }, Box::new(host));
    let node = NodeId::new(0);
    world.inject(Fault::Crash { node, when, back_after_ms: None, keep: Keep::Nothing });
    for (at_ms, request) in (10..).step_by(10).zip(requests) {
        world.input_at_ms(at_ms, node, *request, None);
    }
    world.run_until_ms(50);
    world.take_trace()
}

/// The recorded changes of n1, each with the index of n1's last event before it.
fn changes(trace: &Trace) -> Vec<(Option<u32>, Changed)> {
    let own = trace.inspection.changes.iter().filter(|change| change.node.index() == 0);
    own.map(|change| (change.after.map(|event| event.0), change.what.clone())).collect()
}

fn last_memory(trace: &Trace) -> Memory {
    let memory = |(_, change)| if let Changed::Memory(memory) = change { Some(memory) } else { None };
    changes(trace).into_iter().rev().find_map(memory).expect("it has booted")
}

fn wrote(words: &str) -> Changed {
    Changed::Wrote(Write::Put { name: "last".to_owned(), bytes: words.into() })
}

#[test]
fn an_inspection_does_not_change_the_run() {
    show_memory_of!(Keeper<u8>);
    for quiet in [false, true] {
        let plain = run::<u8>(quiet);
        let inspected = during(|| run::<u8>(quiet));
        assert_eq!((plain.fingerprint(), plain.len()), (inspected.fingerprint(), inspected.len()));
        assert_eq!(inspected.inspection.changes.is_empty(), quiet);
    }
}

#[test]
fn a_full_trace_records_writes_syncs_and_losses_between_its_events() {
    let crashed = Changed::Crashed { lost: 1, torn: false };
    let seven = wrote("(7, Some(n1))");
    let eight = wrote("(8, Some(n1))");
    assert_eq!(
        changes(&run::<u8>(false)),
        [(Some(0), seven), (Some(1), Changed::Synced), (Some(3), eight), (Some(5), crashed)]
    );
}

#[test]
fn an_inspected_run_knows_memories_and_prints() {
    show_memory_of!(Keeper<u8>);
    let changes = changes(&during(|| run::<u8>(false)));
    let memory = |kept: &str| Changed::Memory(Memory::Whole(format!("Keeper {{ kept: {kept}, other: 0 }}")));
    let printed = Changed::Printed { at_us: 20_000, text: "asked for 8".to_owned() };
    for wanted in [(None, memory("[]")), (Some(0), memory("[7]")), (Some(3), memory("[7, 8]")), (Some(3), printed)] {
        assert!(changes.contains(&wanted), "{wanted:?} in {changes:#?}");
    }
    assert!(!run::<u8>(false).is_inspected(), "the inspection has ended");
}

#[test]
fn far_from_the_event_in_question_no_memory_is_recorded() {
    show_memory_of!(Keeper<u8>);
    assert_eq!(last_memory(&near(EventId(1_000_000), || run::<u8>(false))), Memory::Unrecorded);
}

#[test]
fn a_state_without_debug_is_named() {
    #[derive(Clone, Default, Hash)]
    struct Opaque;
    show_memory_of!(Keeper<Opaque>);
    let memory = last_memory(&during(|| run::<Opaque>(false)));
    assert!(matches!(memory, Memory::NoDebug(name) if name.contains("Keeper")), "{memory:?}");
}

#[test]
fn a_debug_that_panics_or_has_no_end_costs_only_itself() {
    #[derive(Clone, Default, Hash)]
    struct BrokenDebug<const PANICS: bool>;
    impl<const PANICS: bool> fmt::Debug for BrokenDebug<PANICS> {
        fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
            assert!(!PANICS, "not now");
            loop {
                out.write_str("ä")?;
            }
        }
    }
    show_memory_of!(Keeper<BrokenDebug<true>>);
    show_memory_of!(Keeper<BrokenDebug<false>>);
    assert_eq!(last_memory(&during(|| run::<BrokenDebug<true>>(false))), Memory::Failed);
    let memory = last_memory(&during(|| run::<BrokenDebug<false>>(false)));
    assert!(matches!(memory, Memory::Cut(text) if text.ends_with("ä…") && text.len() <= MAX_TEXT_BYTES + 3));
}

#[test]
fn changes_stay_with_their_events_when_a_missed_deadline_is_inserted() {
    let mut trace = run::<u8>(false);
    trace.insert_missed_deadline(19_000, Lane(1), "nothing");
    let afters: Vec<_> = changes(&trace).into_iter().filter_map(|(after, _)| after).collect();
    assert_eq!(afters, [0, 1, 4, 6]);
}

#[test]
fn a_value_on_a_disk_reads_as_its_derived_debug() {
    #[derive(Debug, Serialize)]
    enum Kinds {
        Unit,
        Newtype(Option<NodeId>),
        Tuple(u16, char),
        Struct { map: BTreeMap<String, Vec<i128>>, empty: Vec<()> },
    }
    let map = BTreeMap::from([("a \"b\"".to_owned(), vec![-1, 2]), (String::new(), vec![])]);
    let value = (
        [Kinds::Unit, Kinds::Newtype(Some(NodeId::new(2))), Kinds::Tuple(2, ',')].into_iter().collect::<Vec<_>>(),
        Kinds::Struct { map, empty: vec![] },
        0.5,
    );
    let mut words = BoundedText::new(1_000);
    value.serialize(&mut words).expect("there is room");
    assert_eq!(words.finish(), format!("{value:?}"));
}
