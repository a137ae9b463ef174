//! An example of each anomaly, and its words. `tests/isolation` compares the checker with brute force.

use super::*;
use crate::history::Client;

type TestStep = Step<char, u32>;

/// `x1` appends 1 to x; `x` reads it.
fn steps(text: &str) -> Vec<TestStep> {
    let step = |word: &str| {
        let key = word.chars().next().expect("a step has a key");
        word[1..].parse().map_or(Step::Read(key), |element| Step::Append(key, element))
    };
    text.split_whitespace().map(step).collect()
}

/// Transactions that run at the same time, each with what it has read.
fn concurrent(transactions: &[(&str, &[&[u32]])]) -> Transactions<char, u32> {
    let mut history = History::new();
    let called = transactions.iter().zip(1..);
    let ids: Vec<_> = called.map(|((text, _), client)| history.invoke(0, Client(client), steps(text))).collect();
    for (id, (_, reads)) in ids.into_iter().zip(transactions) {
        history.complete(1, id, reads.iter().map(|list| list.to_vec()).collect());
    }
    history
}

fn kinds(history: &Transactions<char, u32>, strict: bool) -> Vec<Kind> {
    find(history, strict).expect("elements are unique").iter().map(|anomaly| anomaly.kind).collect()
}

#[test]
fn each_kind_is_told_apart() {
    let worst = |transactions: &[(&str, &[&[u32]])]| kinds(&concurrent(transactions), false).first().copied();
    assert_eq!(worst(&[("x1 y1", &[]), ("x2 y2", &[]), ("x y", &[&[1, 2], &[1, 2]])]), None);
    assert_eq!(worst(&[("x1", &[]), ("x", &[&[1, 7]])]), Some(Kind::Garbage));
    assert_eq!(worst(&[("x1", &[]), ("x2", &[]), ("x", &[&[1, 2]]), ("x", &[&[2, 1]])]), Some(Kind::TwoOrders));
    assert_eq!(worst(&[("x1 x", &[&[]])]), Some(Kind::Internal));
    assert_eq!(worst(&[("x x1 x", &[&[], &[1]])]), None);
    assert_eq!(worst(&[("x1 y1", &[]), ("x2 y2", &[]), ("x y", &[&[1, 2], &[2, 1]])]), Some(Kind::DirtyWrite));
    assert_eq!(worst(&[("x1 x2", &[]), ("x", &[&[1]]), ("x", &[&[1, 2]])]), Some(Kind::IntermediateRead));
    assert_eq!(worst(&[("x1 y", &[&[1]]), ("y1 x", &[&[1]])]), Some(Kind::CircularInformation));
    assert_eq!(worst(&[("x x1", &[&[]]), ("x x2", &[&[]]), ("x", &[&[1, 2]])]), Some(Kind::LostUpdate));
    assert_eq!(worst(&[("x x1", &[&[]]), ("x x2", &[&[]])]), Some(Kind::LostUpdate), "no matter which came first");
    assert_eq!(worst(&[("x1 y1", &[]), ("x y", &[&[], &[1]])]), Some(Kind::ReadSkew));
    let fork: &[(&str, &[&[u32]])] = &[("x1", &[]), ("y1", &[]), ("x y", &[&[1], &[]]), ("x y", &[&[], &[1]])];
    assert_eq!(worst(fork), Some(Kind::LongFork));
    assert_eq!(worst(&[("x y1", &[&[]]), ("y x1", &[&[]])]), Some(Kind::WriteSkew));
}

#[test]
fn a_write_that_failed_is_not_read() {
    let mut history = History::new();
    let failed = history.invoke(0, Client(1), steps("x1"));
    let read = history.invoke(0, Client(2), steps("x"));
    history.fail(failed);
    history.complete(1, read, vec![vec![1]]);
    assert_eq!(kinds(&history, false), [Kind::AbortedRead]);
}

#[test]
fn real_time_matters_only_where_it_is_asked_for() {
    let mut history = History::new();
    let write = history.invoke(0, Client(1), steps("x1"));
    history.complete(1, write, vec![]);
    let read = history.invoke(2, Client(2), steps("x"));
    history.complete(3, read, vec![vec![]]);
    assert_eq!(kinds(&history, false), []);
    let found = find(&history, true).unwrap();
    let cycle = vec![(write, Some(Because::WasOver)), (read, Some(Because::DidNotSee))];
    let [Anomaly { kind: Kind::ReadSkew, transactions, is_strict: true }] = &found[..] else { panic!("{found:?}") };
    assert!(*transactions == cycle || transactions.iter().rev().eq(&cycle), "{transactions:?}");
}

#[test]
fn an_element_is_unique_under_its_key() {
    assert!(find(&concurrent(&[("x1 y1", &[])]), false).is_ok());
    assert_eq!(find(&concurrent(&[("x1", &[]), ("x1", &[])]), false), Err(Ambiguous(OperationId(0), OperationId(1))));
}

#[test]
fn of_several_repeated_elements_the_first_in_the_history_is_named() {
    let history = concurrent(&[("x1", &[]), ("y1", &[]), ("y1", &[]), ("x1 y1", &[])]);
    assert_eq!(find(&history, false), Err(Ambiguous(OperationId(1), OperationId(2))));
}

/// The name and the sentence of the worst anomaly.
fn worst_in_words(history: &Transactions<char, u32>) -> String {
    let worst = &find(history, true).expect("elements are unique")[0];
    format!("{}: {}", worst.name(), worst.sentence(|id| format!("t{}", id.0)))
}

/// A transaction whose outcome is unknown, and then a read of x and y.
fn unknown_then_read(text: &str, x: &[u32], y: &[u32]) -> Transactions<char, u32> {
    let mut history = History::new();
    history.invoke(0, Client(1), steps(text));
    let read = history.invoke(1, Client(2), steps("x y"));
    history.complete(2, read, vec![x.to_vec(), y.to_vec()]);
    history
}

#[test]
fn a_transaction_with_an_unknown_outcome_takes_effect_as_a_whole_or_not_at_all() {
    assert_eq!(kinds(&unknown_then_read("x1 y1", &[], &[]), true), []);
    assert_eq!(kinds(&unknown_then_read("x1 y1", &[1], &[1]), true), []);
    assert_eq!(
        worst_in_words(&unknown_then_read("x1 y1", &[1], &[])),
        "read skew (G-single): t1 has read what t0 wrote at one key, but not at another"
    );
    assert_eq!(
        worst_in_words(&unknown_then_read("x1 x2", &[1], &[])),
        "intermediate read (G1b): t1 has read a list with only a part of what t0 appended to it"
    );
    assert_eq!(
        worst_in_words(&unknown_then_read("x1 x2", &[2], &[])),
        "internal inconsistency: t1 has read a list in which the appends of t0 have a gap or another order"
    );
}

#[test]
fn a_second_read_that_differs_is_read_skew_unless_it_lacks_an_own_append() {
    let non_repeatable = concurrent(&[("x x", &[&[], &[1]]), ("x1", &[])]);
    assert_eq!(kinds(&non_repeatable, true), [Kind::ReadSkew]);
    assert_eq!(
        worst_in_words(&non_repeatable),
        "non-repeatable read: t0 has read one key twice, and has seen different writes of others"
    );
    assert_eq!(
        worst_in_words(&concurrent(&[("x1 x x", &[&[1], &[]])])),
        "internal inconsistency: t0 has read a list that does not fit its own appends to that key"
    );
}

#[test]
fn a_cycle_is_drawn_with_the_reason_for_each_step() {
    let history = concurrent(&[("x x1", &[&[]]), ("x x2", &[&[]]), ("x", &[&[1, 2]])]);
    let drawn = find(&history, false).expect("elements are unique")[0].drawn(&history);
    let expected = "lost update\n\
                    ╭─▶ 1: read x → [], append x 2\n\
                    │     ↓ it has not seen what 0 appended\n\
                    │   0: read x → [], append x 1\n\
                    ╰───  ↓ 1 has appended after it";
    assert_eq!(drawn, expected);
}
