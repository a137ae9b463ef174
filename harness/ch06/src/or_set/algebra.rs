//! Tests the data type alone, with scripts of additions, removals and joins.
//!
//! What a copy must contain follows from who knew what and when, and a script says that exactly. There are three kinds
//! of wrong answer: an addition lost to a removal that did not know of it, an addition lost in another way, and an
//! element that should be gone.

use std::collections::BTreeSet;

use explore::property::chosen_first;
use explore::{Breach, Evidence, Verdict};
use harness::exercise::{Check, Law};
use proptest::prelude::*;
use proptest::strategy::BoxedStrategy;

use super::contract::{Change, Elements, Name, ODD_NAMES, ObservedRemove};
use super::scripts::FULL;
use crate::joins::{self, Knowledge, Outcome, Step, keeps_the_laws, name};

type Script = joins::Script<Change>;
pub type Play = joins::Play<Change, Elements>;
type Judge = fn(&Play, &Script, &mut Evidence) -> Verdict;

/// Plays a script with copies of `S`.
pub fn play<S: ObservedRemove>(script: &Script) -> Outcome<Elements> {
    let change = |copy: &mut S, replica, change: &Change| match change {
        Change::Add(element) => copy.add(replica, element),
        Change::Remove(element) => copy.remove(element),
    };
    joins::play(script, change, S::join, |copy| Elements(copy.elements()))
}

const CONCURRENT: &str = "two replicas add and remove an element concurrently, and their copies are joined";
const AGAIN: &str = "an element is added, removed and added again, and others hear of it";
const GONE: &str = "an element that one replica has added and another one removed is gone";

/// The checks for the laws of the set.
pub fn checks(play: Play) -> Vec<Check> {
    let law = |name, judge: Judge, needs| Check::law(play, Law { name, cases: 96, needs, draw: scripts, judge });
    vec![
        law("an_addition_wins_over_a_removal_that_did_not_know_it", addition_wins, &[CONCURRENT]),
        law("what_was_removed_can_be_added_again", can_come_back, &[AGAIN]),
        law("what_is_removed_is_gone_from_every_copy_that_hears_of_it", is_gone, &[GONE]),
        law("joining_keeps_its_three_laws", joins_and_compares, &[joins::DIFFERENT]),
    ]
}

/// A few elements are enough to show every bug, and the fewer there are, the more often a bug shows.
fn scripts(index: u64) -> BoxedStrategy<Script> {
    let element = prop_oneof![9 => Just("ann"), 2 => Just("anna"), 2 => prop::sample::select(&ODD_NAMES[..])];
    let change = (prop::bool::weighted(0.6), element);
    let change = change.prop_map(|(add, element)| if add { Change::add(element) } else { Change::remove(element) });
    chosen_first(index, scripted(), || joins::scripts(index, joins::often(index, change)))
}

/// The shortest scripts in which two replicas know different things, and then each of them at each limit.
fn scripted() -> Vec<Script> {
    let step = |replica, change| Step::Change { replica, change, times: 1 };
    let ann = |replica| step(replica, Change::add("ann"));
    let no_ann = |replica| step(replica, Change::remove("ann"));
    let join = |into, from| Step::Join { into, from };
    // What may follow when n1 has added ann, and n2 has heard of it.
    let sequels = [
        // Removed here while it is added again there.
        vec![no_ann(0), ann(1)],
        vec![no_ann(1), ann(0)],
        // Removed by somebody else, or by the replica that has added it.
        vec![no_ann(1), step(2, Change::add("bob"))],
        vec![no_ann(0)],
        // Added again when all have heard of the removal.
        vec![no_ann(0), join(1, 0), ann(0)],
    ];
    let often = |guest, times| Step::Change { replica: 0, change: Change::add(guest), times };
    let crowd_of =
        |name, change: fn(String) -> Change| (0..FULL).map(move |it| step(0, change(format!("{name} {it}"))));
    let openings = [
        vec![ann(0), join(1, 0)],
        // The next addition wraps a counter of up to twelve bits around.
        vec![often("ann", (1 << 12) - 1), join(1, 0)],
        // The addition is as old as it can be, and the other replica is as far behind.
        vec![ann(0), join(1, 0), often("bob", 4_997)],
        crowd_of("guest", Change::Add).skip(2).chain([often("bob", 1), ann(0), join(1, 0)]).collect(),
    ];
    // Each of the two copies is joined into the other as it was.
    let exchange = [join(2, 0), join(0, 1), join(1, 2)];
    let others_leave = (0..4).flat_map(|other| [no_ann(other), join(4, other)]);
    let turnover = |old, new| {
        let replaced = crowd_of(old, Change::Remove).chain(crowd_of(new, Change::Add));
        crowd_of(old, Change::Add).chain([join(1, 0)]).chain(replaced).chain([join(2, 1), join(2, 0)]).collect()
    };
    let others = [
        // Added by all replicas at once, and removed by all but the last.
        (0..5).map(ann).chain((0..4).map(|other| join(4, other))).chain(others_leave).collect(),
        // Two copies of the same size that know of the same additions, and of different removals.
        vec![ann(0), often("bob", 1), join(1, 0), no_ann(0), step(1, Change::remove("bob")), join(0, 1)],
        // Removed where it never was.
        vec![no_ann(0)],
        // Removed concurrently with the very last addition.
        vec![often("ann", 4_999), join(1, 0), no_ann(1), ann(0), join(1, 0)],
        // Two full copies with nothing in common, in both orders of their names.
        turnover("guest", "visitor"),
        turnover("visitor", "guest"),
    ];
    let all =
        openings.iter().flat_map(|opening| sequels.iter().map(|sequel| [&opening[..], sequel, &exchange].concat()));
    // Scripts are not shrunk, and most learners fail the first. So it has only the join that it needs.
    let first = [&openings[0][..], &sequels[0], &[join(0, 1)]].concat();
    [first].into_iter().chain(all.skip(1)).chain(others).map(joins::Script).collect()
}

/// What a copy knows about an element at the end of a script.
struct About<'a> {
    script: &'a Script,
    knowledge: &'a Knowledge,
    element: &'a str,
    replica: usize,
    additions: BTreeSet<usize>,
    removals: BTreeSet<usize>,
    /// Whether any copy shows anything.
    shown: bool,
}

impl<'a> About<'a> {
    fn of(script: &'a Script, knowledge: &'a Knowledge, element: &'a str, replica: usize) -> Self {
        let about = |adds| {
            let known = knowledge.known[replica].iter().copied();
            known.filter(move |place| {
                script.change(*place).1.element() == element && script.change(*place).1.adds() == adds
            })
        };
        let (additions, removals) = (about(true).collect(), about(false).collect());
        About { script, knowledge, element, replica, additions, removals, shown: false }
    }

    fn knew(&self, later: usize, earlier: usize) -> bool {
        self.knowledge.before[later].contains(&earlier)
    }

    /// An addition that no removal has covered.
    fn alive(&self) -> Option<usize> {
        let removed = |addition| self.removals.iter().any(|removal| self.knew(*removal, addition));
        self.additions.iter().copied().find(|addition| !removed(*addition))
    }

    /// A removal that is concurrent with an addition: neither knew of the other.
    fn concurrent_with(&self, addition: usize) -> Option<usize> {
        let apart = |removal: &usize| !self.knew(*removal, addition) && !self.knew(addition, *removal);
        self.removals.iter().copied().find(apart)
    }

    fn told(&self, change: usize) -> String {
        let (replica, what) = self.script.change(change);
        format!("step {} ({}: {what})", change + 1, name(replica))
    }
}

/// Judges every element of every copy.
fn each(play: &Play, script: &Script, mut judge: impl FnMut(&About<'_>, bool) -> Result<(), String>) -> Verdict {
    let (outcome, knowledge) = (play(script), script.knowledge());
    let shown = outcome.values.iter().any(|Elements(elements)| !elements.is_empty());
    for (replica, Elements(elements)) in outcome.values.iter().enumerate() {
        let mut named: BTreeSet<&str> = elements.iter().map(String::as_str).collect();
        named.extend(script.0.iter().filter_map(|step| match step {
            Step::Change { change, .. } => Some(change.element()),
            Step::Join { .. } => None,
        }));
        for element in named {
            let about = About { shown, ..About::of(script, &knowledge, element, replica) };
            let there = elements.contains(element);
            judge(&about, there).map_err(|expected| {
                let not = if there { "" } else { "not " };
                Breach::new(
                    format!("{} is {not}in the copy of {}", Name(element), name(about.replica)),
                    expected,
                    Elements(elements.clone()).to_string(),
                )
            })?;
        }
    }
    Ok(())
}

/// The laws of joining hold, and the first two copies are equal if they know the same.
fn joins_and_compares(play: &Play, script: &Script, evidence: &mut Evidence) -> Verdict {
    keeps_the_laws(play, script, evidence)?;
    let Knowledge { known, before } = script.knowledge();
    let is_idle = |&place: &usize| {
        let change = script.change(place).1;
        let addition = Change::add(change.element());
        !change.adds() && before[place].iter().all(|earlier| *script.change(*earlier).1 != addition)
    };
    if known[0].symmetric_difference(&known[1]).all(is_idle) && play(script).apart {
        let expected = "equal sets: they know of the same changes, and removing what is not there changes nothing";
        return Err(Breach::new("the copies of n1 and n2 are not equal", expected, "`==` is false"));
    }
    Ok(())
}

fn addition_wins(play: &Play, script: &Script, evidence: &mut Evidence) -> Verdict {
    each(play, script, |about, there| {
        let Some(addition) = about.alive() else { return Ok(()) };
        let Some(removal) = about.concurrent_with(addition) else { return Ok(()) };
        if there {
            evidence.count(CONCURRENT);
            return Ok(());
        }
        Err(format!(
            "{} is there: it was added in {}, and the removal in {} did not know of that",
            Name(about.element),
            about.told(addition),
            about.told(removal)
        ))
    })
}

fn can_come_back(play: &Play, script: &Script, evidence: &mut Evidence) -> Verdict {
    each(play, script, |about, there| {
        let Some(addition) = about.alive() else { return Ok(()) };
        if about.concurrent_with(addition).is_some() {
            return Ok(());
        }
        let removal = about.removals.iter().find(|removal| about.knew(addition, **removal));
        if there {
            let removed = removal.is_some_and(|removal| about.additions.iter().any(|old| about.knew(*removal, *old)));
            if removed && script.change(addition).0 != about.replica {
                evidence.count(AGAIN);
            }
            return Ok(());
        }
        let told = about.told(addition);
        Err(match removal {
            Some(removal) => {
                let removed = about.told(*removal);
                format!("{} is there: added in {told}, after its removal in {removed}", Name(about.element))
            }
            None => format!("{} is there: added in {told}, and nobody has removed it", Name(about.element)),
        })
    })
}

fn is_gone(play: &Play, script: &Script, evidence: &mut Evidence) -> Verdict {
    each(play, script, |about, there| {
        if about.alive().is_some() {
            return Ok(());
        }
        if !there {
            let (adders, removers) = (&about.additions, &about.removals);
            let by = |place: &usize| script.change(*place).0;
            let apart = |removal: &usize| adders.iter().any(|add| by(add) != by(removal) && about.knew(*removal, *add));
            if about.shown && removers.iter().any(apart) {
                evidence.count(GONE);
            }
            return Ok(());
        }
        Err(match about.removals.iter().next_back() {
            None => format!("{} is not there: this copy knows of no addition of it", Name(about.element)),
            Some(removal) => format!(
                "{} is not there: this copy knows that all its additions were removed, the last in {}",
                Name(about.element),
                about.told(*removal)
            ),
        })
    })
}
