//! Tests state-based CRDTs without a network. A *script* is a list of steps in which replicas change their copies and join
//! (merge) them. This file generates scripts, runs them, works out which changes each copy must know, and checks that
//! joining is commutative, associative and idempotent.
//!
//! A script and its outcome are both plain data, so the rules need not know the learner's types.

use std::collections::BTreeSet;
use std::fmt;

use explore::shrink::shorter_lists;
use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use proptest::prelude::*;
use proptest::strategy::BoxedStrategy;
use serde::{Deserialize, Serialize};
use sim::narration::{call, name_last_call};

/// The greatest number of replicas in a script. Each has its own copy.
pub const REPLICAS: usize = 5;

/// The number of replicas in most scripts. With fewer replicas, each hears more of the others.
const FEW: usize = 3;

/// The most changes that the contracts allow one replica to make.
pub const MAX_CHANGES: u64 = 5_000;

/// A step of a script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Step<C> {
    /// A replica makes a change to its copy, `times` times.
    Change { replica: usize, change: C, times: u64 },
    /// A replica merges in what another replica knows.
    Join { into: usize, from: usize },
}

impl<C: fmt::Display> fmt::Display for Step<C> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Change { replica, change, times: 1 } => write!(out, "{}: {change}", name(*replica)),
            Step::Change { replica, change, times } => write!(out, "{}: {change}, {times} times", name(*replica)),
            Step::Join { into, from } => write!(out, "{} joins {}", name(*into), name(*from)),
        }
    }
}

/// The name of a replica. The first three are n1, n2 and n5, so that even a small script has a gap among its ids.
pub fn name(replica: usize) -> NodeId {
    NodeId::new([0, 1, 4, 2, 3][replica])
}

/// A list of steps, starting from copies that nobody has changed.
#[derive(Clone, Serialize, Deserialize)]
pub struct StepList<C>(pub Vec<Step<C>>);

/// The digest of a token has this text.
impl<C: fmt::Debug> fmt::Debug for StepList<C> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_tuple("Script").field(&self.0).finish()
    }
}

impl<C: Abridge + fmt::Display> fmt::Display for StepList<C> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let steps: Vec<(usize, &Step<C>)> = (1..).zip(&self.0).collect();
        let numbered = |(index, step): &(usize, &Step<C>)| format!("({index}) {step}");
        let rows = steps.chunk_by(|(_, step), (_, next)| continues_series(step, next)).map(|row| match row {
            [first, second, _, _, .., last] => {
                format!("{}; {}; and so on up to {}", numbered(first), numbered(second), numbered(last))
            }
            _ => row.iter().map(numbered).collect::<Vec<_>>().join("; "),
        });
        let steps: Vec<String> = rows.collect();
        let are_few = self.0.iter().all(|step| match *step {
            Step::Change { replica, .. } => replica < FEW,
            Step::Join { into, from } => into.max(from) < FEW,
        });
        write!(out, "{} copies, and then: {}", if are_few { "three" } else { "five" }, steps.join("; "))
    }
}

impl<C: Clone> StepList<C> {
    /// The scripts that shrinking tries: first those with fewer steps, then those in which an earlier replica takes
    /// over the steps of a later one.
    pub fn simpler(&self) -> Vec<Self> {
        let shorter = shorter_lists(&self.0);
        // The script has a single step, or is too long to be tried again and again.
        if shorter.is_empty() {
            return Vec::new();
        }
        let pairs = (0..REPLICAS).rev().flat_map(|old| (0..old).map(move |new| (old, new)));
        shorter.into_iter().map(StepList).chain(pairs.filter_map(|(old, new)| self.renamed(old, new))).collect()
    }

    /// The script in which `new` takes the steps of `old`; `None` if there are none, or too many for one replica.
    fn renamed(&self, old: usize, new: usize) -> Option<Self> {
        let has_steps = self.0.iter().any(|step| match *step {
            Step::Change { replica, .. } => replica == old,
            Step::Join { into, from } => into == old || from == old,
        });
        let rename = |replica| if replica == old { new } else { replica };
        let steps = self.0.iter().cloned().filter_map(|step| match step {
            Step::Change { replica, change, times } => Some(Step::Change { replica: rename(replica), change, times }),
            Step::Join { into, from } if rename(into) == rename(from) => None,
            Step::Join { into, from } => Some(Step::Join { into: rename(into), from: rename(from) }),
        });
        let steps = Vec::from_iter(steps);
        let changes = steps.iter().map(|step| match *step {
            Step::Change { replica, times, .. } if replica == new => times,
            _ => 0,
        });
        (has_steps && !steps.is_empty() && changes.sum::<u64>() <= MAX_CHANGES).then_some(StepList(steps))
    }
}

/// Says which changes form a series. A script that is displayed leaves out the middle of a long series.
pub trait Abridge {
    /// Whether `next` comes right after this change in a series.
    fn is_followed_by(&self, next: &Self) -> bool;
}

/// Whether one replica makes two single changes of a series.
fn continues_series<C: Abridge>(step: &Step<C>, next: &Step<C>) -> bool {
    match (step, next) {
        (Step::Change { replica, change, times: 1 }, Step::Change { replica: other, change: next, times: 1 }) => {
            replica == other && change.is_followed_by(next)
        }
        _ => false,
    }
}

/// A change, and how often it is made. That is usually once, but in every fourth script sometimes often enough to wrap
/// a byte around.
pub fn with_repetitions<C: Clone + fmt::Debug + 'static>(
    index: u64,
    change: impl Strategy<Value = C> + 'static,
) -> BoxedStrategy<(C, u64)> {
    let times = if index % 4 == 3 { prop_oneof![Just(1), 255..=256_u64].boxed() } else { Just(1).boxed() };
    (change, times).boxed()
}

/// Scripts that get longer with the number of the case. Each change comes with how often it is made.
pub fn scripts<C: Clone + fmt::Debug + 'static>(
    index: u64,
    change: impl Strategy<Value = (C, u64)> + 'static,
) -> BoxedStrategy<StepList<C>> {
    // The first 20 cases have few replicas, so that a common mistake gets a short report. Later, every fifth has all.
    let replicas = if index >= 20 && index.is_multiple_of(5) { REPLICAS } else { FEW };
    let step = |(replica, (change, times))| Step::Change { replica, change, times };
    let change = change.boxed();
    let join = (0..replicas, 1..replicas)
        .prop_map(move |(into, distance)| Step::Join { into, from: (into + distance) % replicas });
    let any = prop_oneof![3 => (0..replicas, change.clone()).prop_map(step), 2 => join];
    // At most 20 steps, and five more changes below. The counters' large amounts rely on that to fit in 63 bits.
    let steps = proptest::collection::vec(any, 2..=4 + (index as usize).min(16));
    if replicas == FEW {
        return steps.prop_map(StepList).boxed();
    }
    // All five replicas make a change, and the first one hears of them all.
    let gather = move |(first, rest): (Vec<(C, u64)>, Vec<Step<C>>)| {
        let joins = (1..REPLICAS).map(|from| Step::Join { into: 0, from });
        StepList(first.into_iter().enumerate().map(step).chain(joins).chain(rest).collect())
    };
    (proptest::collection::vec(change, REPLICAS), steps).prop_map(gather).boxed()
}

/// The changes that the replicas know after a script. Changes are identified by their position in the script.
#[derive(Clone, Debug)]
pub struct Knowledge {
    /// Which changes each copy knows of at the end.
    pub known: Vec<BTreeSet<usize>>,
    /// For each step, which changes its replica knew of before it.
    pub before: Vec<BTreeSet<usize>>,
}

impl<C> StepList<C> {
    /// Works out which replica knows of which changes.
    pub fn knowledge(&self) -> Knowledge {
        let mut known = vec![BTreeSet::new(); REPLICAS];
        let mut before = Vec::new();
        for (index, step) in self.0.iter().enumerate() {
            match *step {
                Step::Change { replica, .. } => {
                    before.push(known[replica].clone());
                    known[replica].insert(index);
                }
                Step::Join { into, from } => {
                    before.push(known[into].clone());
                    let more = known[from].clone();
                    known[into].extend(more);
                }
            }
        }
        Knowledge { known, before }
    }

    /// The change at this position, and the replica that makes it.
    pub fn change(&self, index: usize) -> (usize, &C) {
        match &self.0[index] {
            Step::Change { replica, change, .. } => (*replica, change),
            Step::Join { .. } => unreachable!("only changes are known of"),
        }
    }
}

/// The outcome of a script: the value of every copy, and the results of joining the copies in pairs of ways that must
/// agree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome<V> {
    /// The values of all copies.
    pub values: Vec<V>,
    /// For each law: whether both sides are equal (`==`), and their values.
    laws: Vec<(LawOfJoins, bool, [V; 2])>,
    /// The `Debug` texts of both sides of the first law that is broken.
    unequal: Option<[String; 2]>,
    /// The `Debug` texts of the copies that are joined in that law.
    operands: Vec<String>,
    /// Whether the first two copies differ.
    pub apart: bool,
}

/// An equation that must hold for copies a, b and c.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum LawOfJoins {
    Commutative,
    Associative,
    Idempotent,
    Absorbing,
}

impl<V> Outcome<V> {
    /// Whether there is a value for every copy and an answer for every law.
    pub fn is_whole(&self) -> bool {
        let laws = self.laws.iter().map(|(law, ..)| *law);
        self.values.len() == REPLICAS && laws.eq(LawOfJoins::ALL)
    }
}

impl LawOfJoins {
    const ALL: [LawOfJoins; 4] =
        [LawOfJoins::Commutative, LawOfJoins::Associative, LawOfJoins::Idempotent, LawOfJoins::Absorbing];

    /// How many copies the law joins, counted from the first.
    fn operands(self) -> usize {
        match self {
            LawOfJoins::Idempotent => 1,
            LawOfJoins::Commutative | LawOfJoins::Absorbing => 2,
            LawOfJoins::Associative => 3,
        }
    }

    /// What it means that this law is broken.
    fn description(self) -> &'static str {
        match self {
            LawOfJoins::Commutative => "`join` is not commutative: joining n2 into n1 differs from joining n1 into n2",
            LawOfJoins::Associative => {
                "`join` is not associative: (n1 join n2) join n5 differs from n1 join (n2 join n5)"
            }
            LawOfJoins::Idempotent => "`join` is not idempotent: joining n1's replica with itself changes it",
            LawOfJoins::Absorbing => "`join` is not idempotent: joining n2 into n1 twice differs from joining it once",
        }
    }
}

/// A call that a violation can name.
#[derive(Hash)]
pub enum NamedCall {
    /// The one that reads this replica's copy after the script.
    ValueOf(usize),
    /// The last of the joins that test this law.
    LastJoinOf(LawOfJoins),
}

/// Plays a script with a learner's type.
pub type Play<C, V> = fn(&StepList<C>) -> Outcome<V>;

/// Plays a script with copies of `T`.
pub fn play<T: Clone + fmt::Debug + Default + PartialEq, C, V: fmt::Debug>(
    script: &StepList<C>,
    change: impl Fn(&mut T, NodeId, &C),
    join: impl Fn(&mut T, &T),
    value: impl Fn(&T) -> V,
) -> Outcome<V> {
    let change =
        |copy: &mut T, replica: NodeId, by: &C| call(|| format!("a change at {replica}"), || change(copy, replica, by));
    let join = |copy: &mut T, other: &T| call(|| format!("join({})", debug_text(other)), || join(copy, other));
    let value = |copy: &T| call(|| format!("the value of {}", debug_text(copy)), || value(copy));
    let mut copies = vec![T::default(); REPLICAS];
    for step in &script.0 {
        match step {
            Step::Change { replica, change: by, times } => {
                (0..*times).for_each(|_| change(&mut copies[*replica], name(*replica), by));
            }
            Step::Join { into, from } => {
                let other = copies[*from].clone();
                join(&mut copies[*into], &other);
            }
        }
    }
    let joined = |one: &T, other: &T| {
        let mut one = one.clone();
        join(&mut one, other);
        one
    };
    let [a, b, c, ..] = &copies[..] else { unreachable!("there are at least three replicas") };
    let ab = joined(a, b);
    let named = |law, one, other| {
        name_last_call(&NamedCall::LastJoinOf(law));
        (law, one, other)
    };
    let sides = [
        named(LawOfJoins::Commutative, ab.clone(), joined(b, a)),
        named(LawOfJoins::Associative, joined(&ab, c), joined(a, &joined(b, c))),
        named(LawOfJoins::Idempotent, joined(a, a), a.clone()),
        named(LawOfJoins::Absorbing, joined(&ab, b), ab.clone()),
    ];
    let law = |(law, one, other): &(LawOfJoins, T, T)| (*law, one == other, [value(one), value(other)]);
    // Uses `==`, as the laws do: `!=` is a separate method, and may disagree.
    let are_equal = a == b;
    let laws: Vec<_> = sides.iter().map(law).collect();
    let broken = sides.iter().zip(&laws).find(|(_, (_, equal, _))| !equal);
    let unequal = broken.map(|((_, one, other), _)| [one, other].map(debug_text));
    let operands = broken.map_or(0, |((law, ..), _)| law.operands());
    let operands = copies[..operands].iter().map(debug_text).collect();
    let final_value = |(replica, copy)| {
        let value = value(copy);
        name_last_call(&NamedCall::ValueOf(replica));
        value
    };
    Outcome { values: copies.iter().enumerate().map(final_value).collect(), laws, unequal, operands, apart: !are_equal }
}

/// The beginning of a copy's `Debug` text.
fn debug_text(copy: &impl fmt::Debug) -> String {
    const MAX_CHARS: usize = 400;
    let text = format!("{copy:?}");
    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

/// The promise that joining keeps its laws.
pub const JOIN_LAWS: &str = "joining_keeps_its_three_laws";

/// The event that must occur in some script for a pass to count.
pub const DIFFERENT: &str = "two copies are joined that are not equal (`==`) and show different values";

/// Checks that joins of the copies after a script are commutative, associative and idempotent.
pub fn keeps_the_laws<C, V: fmt::Display + PartialEq>(
    play: &Play<C, V>,
    script: &StepList<C>,
    evidence: &mut Evidence,
) -> Verdict {
    let known = script.knowledge().known;
    let outcome = play(script);
    // A type that never changes keeps every law. So a script is evidence only if the two copies differ, and each knows
    // a change that the other lacks.
    let differ = outcome.apart && outcome.values[0] != outcome.values[1];
    if differ && !known[0].is_subset(&known[1]) && !known[1].is_subset(&known[0]) {
        evidence.count(DIFFERENT);
    }
    let broken = outcome.laws.into_iter().find(|(_, equal, [one, other])| !equal || one != other);
    let Some((law, equal, [one, other])) = broken else { return Ok(()) };
    let mut actual = match outcome.unequal.filter(|_| one == other) {
        Some([left, right]) => format!("both have the value {one}, but `==` says that they differ:\n{left}\n{right}"),
        None => format!("the values are {one} and {other}"),
    };
    if !equal {
        for (replica, copy) in outcome.operands.iter().take(law.operands()).enumerate() {
            actual += &format!("\nbefore the join, {} was {copy}", name(replica));
        }
    }
    Err(Violation::of(
        JOIN_LAWS,
        law.description(),
        "two results that are equal (`==`) and have the same value",
        actual,
    )
    .at_call(&NamedCall::LastJoinOf(law)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Clone)]
    struct Add(u32);

    impl fmt::Display for Add {
        fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
            write!(out, "add {}", self.0)
        }
    }

    impl Abridge for Add {
        fn is_followed_by(&self, next: &Self) -> bool {
            next.0 == self.0 + 1
        }
    }

    #[test]
    fn a_long_row_of_steps_is_abridged_only_as_far_as_it_counts_on() {
        let step = |guest| Step::Change { replica: 0, change: Add(guest), times: 1 };
        assert_eq!(
            StepList((3..=9).chain([11, 12]).map(step).collect()).to_string(),
            "three copies, and then: (1) n1: add 3; (2) n1: add 4; and so on up to (7) n1: add 9; (8) n1: add 11; (9) n1: add 12"
        );
    }

    /// Tokens refer to these scripts by their position.
    #[test]
    fn a_simpler_script_has_fewer_steps_or_earlier_replicas() {
        let change = |replica, times| Step::Change { replica, change: Add(7), times };
        let texts = |steps| Vec::from_iter(StepList(steps).simpler().iter().map(StepList::to_string));
        let expected = ["(1) n1 joins n5", "(1) n5: add 7", "(1) n1: add 7", "(1) n2: add 7; (2) n1 joins n2"];
        assert_eq!(
            texts(vec![change(2, 1), Step::Join { into: 0, from: 2 }]),
            expected.map(|steps| format!("three copies, and then: {steps}"))
        );
        assert_eq!(texts(vec![change(0, MAX_CHANGES - 1), change(1, 1)]).len(), 3);
        assert_eq!(texts(vec![change(0, MAX_CHANGES), change(1, 1)]).len(), 2, "n1 can't make one more change");
    }

    /// Plays with sets of numbers, which grow; `join` is how they are joined.
    fn played(join: fn(&mut BTreeSet<u8>, &BTreeSet<u8>)) -> Outcome<usize> {
        let change = |replica, change| Step::Change { replica, change, times: 1 };
        let script = StepList(vec![change(0, 1), change(1, 2), Step::Join { into: 2, from: 0 }]);
        play(&script, |copy: &mut BTreeSet<u8>, _, change: &u8| copy.extend([change]), join, BTreeSet::len)
    }

    #[test]
    fn a_join_that_takes_over_everything_keeps_every_law() {
        let outcome = played(|one, other| one.extend(other));
        assert_eq!(outcome.values, [1, 1, 1, 0, 0]);
        assert!(outcome.apart && outcome.is_whole());
        assert!(outcome.laws.iter().all(|(_, equal, [one, other])| *equal && one == other), "{outcome:?}");
    }

    #[test]
    fn a_join_that_takes_over_nothing_does_not_commute() {
        let outcome = played(|_, _| {});
        assert!(outcome.is_whole());
        assert_eq!(outcome.laws[0], (LawOfJoins::Commutative, false, [1, 1]));
        assert_eq!(outcome.unequal, Some(["{1}", "{2}"].map(String::from)));
        assert_eq!(outcome.operands, ["{1}", "{2}"]);
    }

    #[test]
    fn an_outcome_without_a_copy_or_a_law_is_not_whole() {
        let outcome = played(|one, other| one.extend(other));
        assert!(!Outcome { values: vec![1; REPLICAS - 1], ..outcome.clone() }.is_whole());
        assert!(!Outcome { laws: outcome.laws[1..].to_vec(), ..outcome.clone() }.is_whole());
        assert!(!Outcome { laws: outcome.laws.iter().rev().copied().collect(), ..outcome }.is_whole());
    }
}
