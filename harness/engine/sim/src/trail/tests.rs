//! Tests of what is kept of probes, calls and prints. `inspect/tests.rs` has those of crashes.

use std::fmt;

use super::*;

const NO_CLOCK: Clock = Clock { moment: || None, origin: || None };

fn recorded(work: impl FnOnce()) -> Vec<Stretch> {
    during(NO_CLOCK, Some(CallName::of(&500)), work).1
}

#[test]
fn of_a_loop_the_first_and_the_last_values_are_kept() {
    let stretches = recorded(|| (1..=20).for_each(|number| Shown(&number).report(7)));
    let hit = &stretches[0].hits[0];
    assert_eq!((hit.probe, hit.count, hit.values.join(" ")), (7, 20, "1 2 3 … 18 19 20".to_owned()));
}

#[test]
fn a_debug_that_panics_or_never_stops_writing_costs_only_its_value() {
    struct Endless;
    impl Debug for Endless {
        fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
            loop {
                ran(99);
                out.write_str("more ")?;
            }
        }
    }
    struct Panics;
    impl Debug for Panics {
        fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
            panic!("no")
        }
    }
    struct Plain;
    let stretches = recorded(|| {
        Shown(&Endless).report(1);
        Shown(&Panics).report(2);
        Shown(&Plain).report(3);
    });
    let [endless, panics, plain] = &stretches[0].hits[..] else { panic!("{stretches:?}") };
    assert!(endless.values[0].len() <= MAX_VALUE_BYTES + GAP.len() && endless.values[0].ends_with(GAP));
    assert!(panics.values[0].contains("panics") && plain.values.is_empty());
}

#[test]
fn a_condition_keeps_a_result_that_it_has_only_once() {
    let stretches = recorded(|| (0..1_000).for_each(|round| _ = [test(1, round == 700), test(2, round % 2 == 0)]));
    let [rare, alternating] = &stretches[0].hits[..] else { panic!("{stretches:?}") };
    assert_eq!((rare.values.join(" "), &rare.repeats[..]), ("false true false".to_owned(), &[700, 1, 299][..]));
    assert_eq!(alternating.values.join(" "), "true false true … false true false");
    assert_eq!((alternating.count, &alternating.repeats[..]), (1_000, &[1, 1, 1, 0, 1, 1, 1][..]));
}

#[test]
fn of_many_calls_the_first_the_last_and_the_named_one_are_kept_with_their_results() {
    let stretches = recorded(|| {
        for number in 1..=1_000 {
            call("f()", || number * 2);
            name_last_call(CallName::of(&number));
        }
    });
    let calls = Vec::from_iter(stretches.iter().flat_map(|stretch| &stretch.call));
    let numbers = Vec::from_iter(calls.iter().map(|call| call.number));
    assert_eq!(numbers, Vec::from_iter((1..=100).chain([500]).chain(902..=1_000)));
    let named = Vec::from_iter(calls.iter().filter(|call| call.is_named).map(|call| call.returned.as_deref()));
    assert_eq!(named, [Some("1000")]);
}

#[test]
fn a_print_belongs_to_its_call_and_has_a_limit() {
    let stretches = recorded(|| {
        call("f()", || ["one ", "line\nand", " another"].into_iter().for_each(print));
        call("g()", || (0..10_000).for_each(|_| print("more\n")));
    });
    assert_eq!(stretches[0].prints, ["one line", "and another"]);
    assert_eq!(stretches[1].prints.len(), MAX_PRINTED_BYTES / 5 + 1);
    assert!(stretches[1].prints.last().unwrap().contains("bytes are kept"));
}
