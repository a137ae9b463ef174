//! A breadth-first search of all states that a model can reach.

use std::collections::HashMap;
use std::fmt::Debug;
use std::hash::{BuildHasherDefault, DefaultHasher, Hash};

/// A model with more states is a mistake in its transcription, and must not pass as searched.
const MAX_STATES: usize = 200_000;

/// The state of a whole system.
pub trait Model: Clone + Debug + Eq + Hash {
    /// Adds all that can happen in this state.
    fn next(&self, next: &mut Next<'_, Self>);
    /// Must hold in every state.
    fn is_safe(&self) -> bool;
    /// From every state, steps without a fault must be able to make this true.
    fn is_done(&self) -> bool;
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Verdict {
    Holds,
    Unsafe,
    Stuck,
}

#[derive(PartialEq)]
enum Cause {
    Step,
    Fault,
}

/// The successors of a state.
pub struct Next<'a, M> {
    from: &'a M,
    found: Vec<(Cause, M)>,
}

impl<M: Model> Next<'_, M> {
    pub fn step(&mut self, change: impl FnOnce(&mut M)) {
        self.add(Cause::Step, change);
    }

    /// Something that may happen, but that progress must not depend on.
    pub fn fault(&mut self, change: impl FnOnce(&mut M)) {
        self.add(Cause::Fault, change);
    }

    fn add(&mut self, cause: Cause, change: impl FnOnce(&mut M)) {
        let mut state = self.from.clone();
        change(&mut state);
        self.found.push((cause, state));
    }
}

struct Visit<M> {
    state: M,
    parent: Option<usize>,
    steps_from: Vec<usize>,
}

/// Panics unless the search ends with this verdict, and shows the shortest counterexample if it has one. Returns the
/// states that it found to be done.
#[track_caller]
pub fn expect<M: Model>(expected: Verdict, starts: impl IntoIterator<Item = M>) -> Vec<M> {
    let mut visits: Vec<_> =
        starts.into_iter().map(|state| Visit { state, parent: None, steps_from: vec![] }).collect();
    assert!(!visits.is_empty(), "there is no state to start from");
    let found = first_unsafe(&mut visits).map(|index| (Verdict::Unsafe, index));
    let found = found.or_else(|| first_stuck(&visits).map(|index| (Verdict::Stuck, index)));
    let run = std::iter::successors(found.map(|(_, index)| index), |&index| visits[index].parent);
    let run = run.fold(String::new(), |later, index| format!("{:?}\n{later}", visits[index].state));
    println!("{} states\n{run}", visits.len());
    assert_eq!(found.map_or(Verdict::Holds, |(verdict, _)| verdict), expected);
    visits.into_iter().map(|visit| visit.state).filter(M::is_done).collect()
}

fn first_unsafe<M: Model>(visits: &mut Vec<Visit<M>>) -> Option<usize> {
    let mut known: HashMap<M, usize, BuildHasherDefault<DefaultHasher>> =
        visits.iter().map(|visit| visit.state.clone()).zip(0..).collect();
    for current in 0..MAX_STATES {
        let from = &visits.get(current)?.state;
        if !from.is_safe() {
            return Some(current);
        }
        let mut next = Next { from, found: vec![] };
        from.next(&mut next);
        for (cause, state) in next.found {
            let index = *known.entry(state).or_insert_with_key(|state| {
                visits.push(Visit { state: state.clone(), parent: Some(current), steps_from: vec![] });
                visits.len() - 1
            });
            if cause == Cause::Step {
                visits[index].steps_from.push(current);
            }
        }
    }
    panic!("the model has {MAX_STATES} states or more");
}

fn first_stuck<M: Model>(visits: &[Visit<M>]) -> Option<usize> {
    let mut can_finish = vec![false; visits.len()];
    let mut open: Vec<_> = (0..visits.len()).filter(|&index| visits[index].state.is_done()).collect();
    while let Some(index) = open.pop() {
        if !std::mem::replace(&mut can_finish[index], true) {
            open.extend(&visits[index].steps_from);
        }
    }
    can_finish.iter().position(|can| !can)
}

/// Every array of these items, with repetitions.
pub fn arrays<T: Copy, const N: usize>(items: &[T]) -> Vec<[T; N]> {
    let power = |place: usize| items.len().pow(place as u32);
    (0..power(N)).map(|number| std::array::from_fn(|place| items[number / power(place) % items.len()])).collect()
}

pub fn all_equal<T: PartialEq>(mut items: impl Iterator<Item = T>) -> bool {
    items.next().is_none_or(|first| items.all(|item| item == first))
}
