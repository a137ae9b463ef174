//! The rules for the copies of the observed-remove set after a script of additions, removals and joins.
//!
//! A copy *knows* its own changes and those of the copies that it has joined, and a removal *covers* the additions that
//! its copy knew. So a script determines what each copy must contain. A change is identified by the index of its step.
//!
//! Each rule runs the script on the learner's type with a `Play` function. There is a rule for each of three kinds
//! of wrong answer: an addition lost to a removal that did not know of it, an addition lost in another way, and an
//! element that should be gone.

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};

use crate::joins::{Knowledge, NamedCall, Step, keeps_the_laws, name};
use crate::or_set::world::{Change, Elements, Play, StepList};

// The names of the promises.
pub const ADDITION_WINS: &str = "an_addition_wins_over_a_removal_that_did_not_know_it";
pub const ADDED_AGAIN: &str = "what_was_removed_can_be_added_again";
pub const STAYS_REMOVED: &str = "what_is_removed_is_gone_from_every_copy_that_hears_of_it";

// Evidence: some script must get this far for a pass to count.
pub const CONCURRENT: &str = "two replicas add and remove an element concurrently, and their copies are joined";
pub const AGAIN: &str = "an element is added, removed and added again, and others hear of it";
pub const GONE: &str = "an element that one replica has added and another one removed is gone";

// The titles of sentences of the contract that have no check of their own.
const EQUALITY: &str = "Replicas that know of the same changes are equal";
const STAYS_ADDED: &str = "An element that nobody has removed stays in every replica that knows of it";
const ONLY_ADDED: &str = "A replica contains only elements whose addition has reached it";

/// The changes of one element that a copy knows at the end of a script.
struct ElementHistory<'a> {
    script: &'a StepList,
    knowledge: &'a Knowledge,
    replica: usize,
    additions: BTreeSet<usize>,
    removals: BTreeSet<usize>,
    /// Whether any copy shows anything. If none does, a missing element is no evidence that removals work.
    any_copy_has_elements: bool,
}

impl<'a> ElementHistory<'a> {
    fn of(script: &'a StepList, knowledge: &'a Knowledge, element: &'a str, replica: usize) -> Self {
        let known_changes = |adds| {
            let known = knowledge.known[replica].iter().copied();
            known.filter(move |index| {
                let (_, change) = script.change(*index);
                change.element() == element && change.adds() == adds
            })
        };
        let additions = known_changes(true).collect();
        let removals = known_changes(false).collect();
        ElementHistory { script, knowledge, replica, additions, removals, any_copy_has_elements: false }
    }

    fn knew(&self, later: usize, earlier: usize) -> bool {
        self.knowledge.before[later].contains(&earlier)
    }

    /// An addition that no removal has covered.
    fn uncovered_addition(&self) -> Option<usize> {
        let removed = |addition| self.removals.iter().any(|removal| self.knew(*removal, addition));
        self.additions.iter().copied().find(|addition| !removed(*addition))
    }

    /// A removal that is concurrent with an addition: neither knew of the other.
    fn concurrent_with(&self, addition: usize) -> Option<usize> {
        let apart = |removal: &usize| !self.knew(*removal, addition) && !self.knew(addition, *removal);
        self.removals.iter().copied().find(apart)
    }

    fn describe_step(&self, change: usize) -> String {
        let (replica, _) = self.script.change(change);
        format!("step {} (at {})", change + 1, name(replica))
    }
}

/// Judges every element of every copy. The error of `rule` is the title of the broken sentence, and what was expected.
fn check_each_element(
    play: &Play,
    script: &StepList,
    mut rule: impl FnMut(&ElementHistory<'_>, bool) -> Result<(), (&'static str, String)>,
) -> Verdict {
    let outcome = play(script);
    let knowledge = script.knowledge();
    let any_copy_has_elements = outcome.values.iter().any(|Elements(elements)| !elements.is_empty());
    for (replica, Elements(elements)) in outcome.values.iter().enumerate() {
        let mut named: BTreeSet<&str> = elements.iter().map(String::as_str).collect();
        named.extend(script.0.iter().filter_map(|step| match step {
            Step::Change { change, .. } => Some(change.element()),
            Step::Join { .. } => None,
        }));
        for element in named {
            let history =
                ElementHistory { any_copy_has_elements, ..ElementHistory::of(script, &knowledge, element, replica) };
            let is_present = elements.contains(element);
            rule(&history, is_present).map_err(|(title, expected)| {
                let node = name(history.replica);
                let happened = if is_present {
                    format!("{node}'s replica contains {element:?}, which should not be there")
                } else {
                    format!("{element:?} is missing from {node}'s replica")
                };
                Violation::of(title, happened, expected, Elements(elements.clone()).to_string())
                    .at_call(&NamedCall::ValueOf(replica))
            })?;
        }
    }
    Ok(())
}

/// The laws of joining hold, and the first two copies are equal if they know the same.
pub fn joins_and_compares(play: &Play, script: &StepList, evidence: &mut Evidence) -> Verdict {
    keeps_the_laws(play, script, evidence)?;
    let Knowledge { known, before } = script.knowledge();
    // By the contract, removing an element that is not there leaves a set equal to what it was. So copies that differ
    // only in such removals must be equal too.
    let is_needless_removal = |&index: &usize| {
        let change = script.change(index).1;
        let addition = Change::add(change.element());
        !change.adds() && before[index].iter().all(|earlier| *script.change(*earlier).1 != addition)
    };
    if known[0].symmetric_difference(&known[1]).all(is_needless_removal) && play(script).apart {
        let expected = "equal sets: they know of the same changes, and removing an absent element changes nothing";
        return Err(Violation::of(
            EQUALITY,
            "n1's and n2's replicas do not compare as equal",
            expected,
            "`==` is false",
        ));
    }
    Ok(())
}

/// An element is present if an addition of it is concurrent with a removal, and no other removal covers it.
pub fn addition_wins(play: &Play, script: &StepList, evidence: &mut Evidence) -> Verdict {
    check_each_element(play, script, |history, is_present| {
        let Some(addition) = history.uncovered_addition() else { return Ok(()) };
        let Some(removal) = history.concurrent_with(addition) else { return Ok(()) };
        if is_present {
            evidence.count(CONCURRENT);
            return Ok(());
        }
        Err((
            ADDITION_WINS,
            format!(
                "a set that contains it: it was added in {}, and the removal in {} did not know of that addition",
                history.describe_step(addition),
                history.describe_step(removal)
            ),
        ))
    })
}

/// An element is present if an addition of it came after all its removals.
pub fn can_come_back(play: &Play, script: &StepList, evidence: &mut Evidence) -> Verdict {
    check_each_element(play, script, |history, is_present| {
        let Some(addition) = history.uncovered_addition() else { return Ok(()) };
        // That case belongs to `addition_wins`.
        if history.concurrent_with(addition).is_some() {
            return Ok(());
        }
        let removal = history.removals.iter().find(|removal| history.knew(addition, **removal));
        if is_present {
            let removed =
                removal.is_some_and(|removal| history.additions.iter().any(|old| history.knew(*removal, *old)));
            if removed && script.change(addition).0 != history.replica {
                evidence.count(AGAIN);
            }
            return Ok(());
        }
        let added = history.describe_step(addition);
        Err(match removal {
            Some(removal) => {
                let removed = history.describe_step(*removal);
                (
                    ADDED_AGAIN,
                    format!("a set that contains it: it was added in {added}, after its removal in {removed}"),
                )
            }
            None => (
                STAYS_ADDED,
                format!("a set that contains it: it was added in {added}, and this replica knows of no removal"),
            ),
        })
    })
}

/// An element is absent if all its known additions are covered.
pub fn is_gone(play: &Play, script: &StepList, evidence: &mut Evidence) -> Verdict {
    check_each_element(play, script, |history, is_present| {
        if history.uncovered_addition().is_some() {
            return Ok(());
        }
        if !is_present {
            let adders = &history.additions;
            let removers = &history.removals;
            let by = |index: &usize| script.change(*index).0;
            let apart =
                |removal: &usize| adders.iter().any(|add| by(add) != by(removal) && history.knew(*removal, *add));
            if history.any_copy_has_elements && removers.iter().any(apart) {
                evidence.count(GONE);
            }
            return Ok(());
        }
        Err(match history.removals.iter().next_back() {
            None => (ONLY_ADDED, "a set without it: no addition of it has reached this replica".to_owned()),
            Some(removal) => (
                STAYS_REMOVED,
                format!(
                    "a set without it: every addition that this replica knows of was removed; the last removal was {}",
                    history.describe_step(*removal)
                ),
            ),
        })
    })
}
