use super::*;
use crate::kind::{answers, samples_of_all_cases};
use crate::kinds::parts::marked;

fn blocks(lock: &Lock, holder: usize) -> bool {
    lock.holders.contains(&holder) && [lock.held, lock.wanted] != [Mode::Shared; 2]
}

/// Lets every transaction commit that can, without building a graph. Returns those that are left.
fn left_after(drawn: &Locks, aborted: &[usize]) -> Vec<usize> {
    let mut left = which(drawn.by_age.len(), |at| !aborted.contains(&at));
    let waits = |asker, left: &[usize]| {
        drawn.locks.iter().any(|lock| lock.asker == asker && left.iter().any(|holder| blocks(lock, *holder)))
    };
    while let Some(at) = left.iter().position(|asker| !waits(*asker, &left)) {
        left.remove(at);
    }
    left
}

#[test]
fn the_answers_agree_with_running_the_transactions_after_every_possible_abort() {
    for drawn in samples_of_all_cases::<Locks>() {
        let helpful = which(drawn.by_age.len(), |victim| left_after(&drawn, &[victim]).is_empty());
        let youngest = drawn.by_age.iter().rfind(|at| helpful.contains(at)).unwrap();
        let answers = answers(&drawn);
        assert_eq!(marked(&answers[0]), helpful);
        assert_eq!(marked(&answers[1]), left_after(&drawn, &[]));
        assert_eq!(answers[2], whole(youngest + 1));
    }
}

#[test]
fn prevention_aborts_the_younger_of_two_and_leaves_no_deadlock() {
    for drawn in samples_of_all_cases::<Locks>() {
        let waits = |asker, holder| drawn.locks.iter().any(|lock| lock.asker == asker && blocks(lock, holder));
        let aborted = which(drawn.by_age.len(), |young| {
            drawn.by_age.iter().take_while(|old| **old != young).any(|old| match drawn.prevention {
                Prevention::WaitDie => waits(young, *old),
                Prevention::WoundWait => waits(*old, young),
            })
        });
        assert_eq!(marked(&answers(&drawn)[3]), aborted);
        assert!(left_after(&drawn, &aborted).is_empty());
    }
}

#[test]
fn in_the_example_of_chapter_9_it_does_not_help_to_abort_t4() {
    let locks = [(0, 0, 2), (1, 1, 0), (1, 1, 3), (2, 2, 1)].map(|(place, holder, asker)| Lock {
        place,
        holders: vec![holder],
        held: Mode::Exclusive,
        asker,
        wanted: Mode::Exclusive,
    });
    let drawn = Locks { locks: locks.into(), by_age: vec![0, 1, 2, 3], prevention: Prevention::WaitDie };
    assert_eq!(list(answers(&drawn)), "T1; T2; T3, T1; T2; T3; T4, 3, T3; T4");
}
