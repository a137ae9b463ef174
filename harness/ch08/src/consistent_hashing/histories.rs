//! Two ways to reach the same fleet, and the promise that the way does not matter.

use std::collections::BTreeMap;
use std::fmt;

use explore::property::chosen_first;
use explore::{Breach, Evidence, Verdict};
use proptest::collection::vec;
use proptest::prelude::*;
use rand::seq::SliceRandom;
use render::explain::plural;
use sim::{Pick, Random};

use super::contract::Member;
use super::fleets::Shape::{Full, Heavy, Middle, Small};
use super::fleets::{self, Fleet, told, widening};
use super::instance::{Instance, Keys, Make, Names};
use super::promises::PLACED;

/// Keys that are asked for only twice: the nth of them n steps before the end of a history, and all of them in the end.
/// So a cached answer has to catch up with each of these numbers of changes.
const RESTING: Keys = Keys { first: 5_000_000, count: 66, names: Names::Short, backwards: false };

/// The changes that one of two instances has seen on the way to its final fleet.
#[derive(Clone, Debug)]
pub struct History {
    steps: Vec<Step>,
    /// What the instance is asked on the way.
    question: Question,
    /// The number of steps from one question to the next. The last step is followed by a question.
    every: usize,
    keys: Keys,
}

/// One change to the fleet.
#[derive(Clone, Copy, Debug)]
pub enum Step {
    Join(Member, u32),
    Leave(Member),
}

impl Step {
    /// The joins that build a fleet, in random order. In a large fleet the heavy members come last, to save time.
    pub fn joins(random: &mut Random, fleet: &Fleet) -> Vec<Step> {
        let mut members: Vec<_> = fleet.members().collect();
        members.shuffle(random);
        members.sort_by_key(|member| fleet.0.len() > 20 && fleet.weight(*member) > 1);
        members.into_iter().map(|member| Step::Join(member, fleet.weight(member))).collect()
    }

    /// The member that joins or leaves.
    pub fn member(self) -> Member {
        let (Step::Join(member, _) | Step::Leave(member)) = self;
        member
    }

    /// The member's weight after this step: 0 if it has left.
    pub fn weight(self) -> u32 {
        if let Step::Join(_, weight) = self { weight } else { 0 }
    }

    /// Changes a fleet and its placement.
    pub fn apply(self, fleet: &mut Fleet, placement: &mut dyn Instance) {
        match self {
            Step::Join(member, weight) => placement.join(member, weight),
            Step::Leave(member) => placement.leave(member),
        }
        self.note(fleet);
    }

    /// Changes a fleet, and returns the weight that the member had.
    fn note(self, fleet: &mut Fleet) -> Option<u32> {
        match self {
            Step::Join(member, weight) => fleet.0.insert(member.0, weight),
            Step::Leave(member) => fleet.0.remove(&member.0),
        }
    }
}

/// The steps that begin with this fleet, in words. The middle of a long list is left out.
pub fn in_words(fleet: &Fleet, steps: &[Step]) -> String {
    let mut fleet = fleet.clone();
    let words = steps.iter().map(|step| match (*step, step.note(&mut fleet)) {
        (Step::Join(member, 1), None) => format!("{member} joins"),
        (Step::Join(member, weight), None) => format!("{member} joins with weight {weight}"),
        (Step::Join(member, weight), Some(_)) => format!("{member} joins again with weight {weight}"),
        (Step::Leave(member), _) => format!("{member} leaves"),
    });
    let mut words: Vec<_> = words.collect();
    if steps.len() > 30 {
        words.splice(10..steps.len() - 10, [format!("… {} more steps …", steps.len() - 20)]);
    }
    words.join(", ")
}

/// A question that must not affect later answers.
#[derive(Clone, Copy, Debug)]
enum Question {
    Replicas(usize),
    /// An assignment with this slack, in percent.
    Assign(u32),
}

impl Question {
    /// The members of each key.
    fn ask(self, placement: &dyn Instance, keys: Keys) -> Vec<Vec<Member>> {
        match self {
            Question::Replicas(count) => placement.replicas(keys, count),
            Question::Assign(slack) => placement.assign(keys, slack).into_iter().map(|member| vec![member]).collect(),
        }
    }

    /// Checks that two answers are equal. `whose` says where each answer comes from.
    fn compare(self, keys: Keys, answers: [&[Vec<Member>]; 2], whose: [&str; 2]) -> Verdict {
        let differs = |(nth, _): &(usize, String)| answers[0].get(*nth) != answers[1].get(*nth);
        let Some((nth, key)) = keys.labels().enumerate().find(differs) else { return Ok(()) };
        let [first, second] = answers.map(|answer| told(answer.get(nth).map_or(&[][..], Vec::as_slice)));
        Err(Breach::new(
            format!("{key} is on {first} {} and on {second} {}", whose[0], whose[1]),
            "the same members and weights give the same answer, whatever happened or was asked before",
            format!("two different answers when asked for {self} of {keys}"),
        ))
    }
}

impl fmt::Display for Question {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Question::Replicas(count) => out.write_str(&plural(*count as u64, "replica")),
            Question::Assign(slack) => write!(out, "an assignment (slack {slack} %)"),
        }
    }
}

impl fmt::Display for History {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let History { steps, question, every, keys } = self;
        let (steps, every) = (in_words(&Fleet::default(), steps), plural(*every as u64, "step"));
        write!(out, "a fleet built by these steps: {steps}; and again by the last joins, in reverse order; ")?;
        if self.every == 1 {
            write!(out, "user:({} + n) asked for n steps before the end; ", RESTING.first)?;
        }
        write!(out, "{question} asked for at intervals of {every}; in the end both get several questions; {keys}")
    }
}

/// Members join in any order, get new weights, leave (even if they were not there), and come back. In the longest
/// history, one member outlives all others, and a counter of changes that has 8 bits is the same at each question. In
/// two histories, the fleet changes between questions, but the sum and the XOR of its names and weights do not. In
/// two others, one member comes back or gets a new weight hundreds of times. In one, the fleet is emptied and built
/// again between two questions.
pub fn detours(index: u64) -> BoxedStrategy<History> {
    let join = |member| Step::Join(Member(member), 1);
    let heavy = |member| Step::Join(Member(member), 3);
    let leave = |member| Step::Leave(Member(member));
    let piece = |steps, every, keys| History { steps, question: Question::Replicas(2), every, keys: Keys::users(keys) };
    let churn = (4..=301).flat_map(|member| [join(member), leave(member - 2)]);
    let flips = [Step::Join(Member(2), 2), join(2)];
    let pieces = vec![
        piece(vec![join(2), join(1)], 2, 100),
        piece((1..=20).rev().map(join).collect(), 20, 100),
        piece(vec![join(1), leave(1)], 1, 5),
        piece((1..=3).map(join).chain(churn).collect(), 256, 60),
        piece(vec![join(1), heavy(2), heavy(1), join(2)], 2, 30),
        piece(vec![join(1), join(2), join(0), join(3), leave(1), leave(2)], 4, 5),
        piece([vec![join(1)], [join(2), leave(2)].repeat(299), vec![join(2)]].concat(), 25, 10),
        History { question: Question::Assign(0), ..piece([vec![join(1)], flips.repeat(140)].concat(), 1, 10) },
        piece(vec![leave(1), join(1), leave(1), leave(1), join(2), join(1)], 1, 10),
        piece(vec![join(1), join(2), leave(1), leave(2), join(3), join(4)], 4, 5),
    ];
    chosen_first(index, pieces, || {
        let questions = [Question::Assign(0), Question::Replicas(1), Question::Replicas(3)];
        let step = ((1u32..=4).no_shrink(), 1u32..=3, 0u32..5).prop_map(move |(member, weight, kind)| {
            if kind == 4 { Step::Leave(Member(member)) } else { Step::Join(Member(member), weight) }
        });
        let drawn = (vec(step, 6..=12), fleets::keys(40));
        let question = questions[index as usize % questions.len()];
        let gentle = drawn.prop_map(move |(steps, keys)| History { steps, question, every: 1, keys });
        let shapes = [Small, Full, Middle, Small, Heavy, Small, Full];
        widening((index, 13), gentle, &shapes, move |random, fleet, keys| {
            // The last two shapes get a long life with few questions.
            if (index as usize - 13) % shapes.len() >= shapes.len() - 2 {
                return History { steps: turn_over(random, &fleet), question, every: 128, keys: keys.at_most(20) };
            }
            let every = if fleet.0.len() > 20 { 1 } else { random.pick(&[1, 2, 3]) };
            let keys = keys.at_most(if fleet.0.len() > 20 { 20 } else { 30 });
            History { steps: wander(random, &fleet), question, every, keys }
        })
    })
}

/// Builds a fleet. A large fleet then shrinks the way it grew, so that each size is seen twice. After that, members
/// leave twice, come back, and get other weights. In the end a large fleet grows again, in another order.
fn wander(random: &mut Random, fleet: &Fleet) -> Vec<Step> {
    let joins = Step::joins(random, fleet);
    let (stay, go) = joins.split_at(joins.len().min(20));
    let mut steps = joins.clone();
    if let (Some(light), Some(heavy)) = (stay.first(), go.last()) {
        steps.extend(swap_weights(*light, *heavy));
    }
    steps.extend(go.iter().rev().map(|step| Step::Leave(step.member())));
    for _ in 0..if fleet.total_weight() > 100 { 3 } else { 8 } {
        let join @ Step::Join(member, weight) = random.pick(stay) else { continue };
        let (leave, other) =
            (Step::Leave(member), Step::Join(member, random.pick(&[1, weight.div_ceil(2), weight % 100 + 1])));
        steps.extend(random.pick(&[&[leave, leave][..], &[leave, join], &[other, join], &[other, leave], &[other]]));
    }
    steps.extend(go.iter().rev().map(|step| Step::Join(step.member(), 1)));
    steps.extend(go.first().map(|step| Step::Join(step.member(), 3)));
    steps
}

/// Builds a fleet with low weights, and replaces its members again and again. Code that cleans up late, or reuses what
/// a member left behind, must do so here. One member stays. Its weight shrinks first, and grows in the end.
/// Once, three quarters of the others leave together. Then some former members come back, and a large fleet grows
/// beyond its old size, so that it needs every place that was freed.
fn turn_over(random: &mut Random, fleet: &Fleet) -> Vec<Step> {
    let mut members: Vec<_> = fleet.members().collect();
    members.shuffle(random);
    let veteran = members.remove(0);
    let mut newcomers = (1_000..).map(Member).filter(|member| fleet.weight(*member) == 0);
    members.extend(newcomers.by_ref().take(4usize.saturating_sub(members.len())));
    let most = members.len();
    members.truncate(most - most / 5);
    let mut steps = vec![Step::Join(veteran, 4), Step::Join(veteran, 1)];
    steps.extend(members.iter().map(|member| Step::Join(*member, 1)));
    let (waves, great_wave, reweigh_every) = if members.len() > 20 { (44, 6, 5) } else { (188, 185, 1) };
    let mut gone = Vec::new();
    for wave in 0..waves {
        members.shuffle(random);
        let size = if wave == great_wave { members.len() * 3 / 4 } else { 1 };
        steps.extend(members[..size].iter().copied().map(Step::Leave));
        gone.extend(members.drain(..size));
        for nth in 0..if wave == great_wave { most - members.len() } else { 1 } {
            let member = if nth % 4 == 1 {
                gone.shuffle(random);
                gone.pop()
            } else {
                newcomers.next()
            };
            members.extend(member);
            if wave % reweigh_every == 0 {
                steps.push(Step::Join(random.pick(&members), random.pick(&[1, 2])));
            }
            steps.extend(member.map(|member| Step::Join(member, 1)));
        }
    }
    steps.push(Step::Join(veteran, 4));
    steps
}

/// Two members swap the weights of these joins, first as members and then by leaving and coming back. Then they swap
/// back. A full fleet stays within its limits, and code that refuses a step there gives two answers for one fleet.
fn swap_weights(light: Step, heavy: Step) -> [Step; 10] {
    let (down, up) = (Step::Join(heavy.member(), light.weight()), Step::Join(light.member(), heavy.weight()));
    let [light_leaves, heavy_leaves, stranger_leaves] = [light.member(), heavy.member(), Member(777)].map(Step::Leave);
    [stranger_leaves, down, up, light_leaves, heavy_leaves, down, up, light, heavy, heavy]
}

/// An instance answers the same whenever it has the same fleet. In the end it answers like an instance without
/// detours. The two get their questions in opposite orders.
pub fn leave_no_trace(make: &Make, history: &History, counts: &mut Evidence) -> Verdict {
    let History { steps, question, every, keys } = history.clone();
    let (mut fleet, mut other, mut seen) = (Fleet::default(), make(), BTreeMap::new());
    for (done, step) in (1..).zip(&steps) {
        step.apply(&mut fleet, &mut *other);
        if (steps.len() - done) % every == 0 {
            let answer = question.ask(&*other, keys);
            let (then, earlier) = seen.entry(fleet.0.clone()).or_insert_with(|| (done, answer.clone()));
            let whose = [format!("after step {then}"), format!("after step {done}, with the same fleet")];
            question.compare(keys, [earlier, &answer], [&whose[0], &whose[1]])?;
            if every > 1 {
                // Code may keep something from this call, and miss several changes that cancel each other out.
                other.assign(keys, 0);
            } else if steps.len() - done < RESTING.count as usize {
                let first = RESTING.first + (steps.len() - done) as u32;
                other.replicas(Keys { first, ..RESTING.at_most(1) }, fleet.0.len());
            }
        }
    }
    let questions = last_questions(history, fleet.0.len());
    let (mut one, mut missing) = (make(), fleet.clone());
    for member in steps.iter().rev().map(|step| step.member()) {
        if let Some(weight) = missing.0.remove(&member.0) {
            one.join(member, weight);
        }
    }
    let answers: Vec<_> = questions.iter().rev().map(|(question, keys)| question.ask(&*one, *keys)).collect();
    for ((question, keys), answer) in questions.into_iter().zip(answers.iter().rev()) {
        counts.count_many(PLACED, answer.iter().filter(|members| !members.is_empty()).count() as u64);
        question.compare(keys, [answer, &question.ask(&*other, keys)], ["in one instance", "in the other"])?;
    }
    // Looking for ties is slow, so only the large fleet that was asked after each step does it.
    if fleet.0.len() > 40 && every == 1 { ties_agree(&*one, &*other, fleet.0.len()) } else { Ok(()) }
}

/// The questions at the end of a history. Most are nearly the same as the one before, in case a cache confuses them.
fn last_questions(history: &History, members: usize) -> Vec<(Question, Keys)> {
    let History { ref steps, question, every, keys } = *history;
    let separator = ['\0', '\n', ',', ' '][steps.len() % 4];
    let cut = |early| Keys { names: Names::Cut { separator, early }, ..Keys::users(8) };
    let few = keys.at_most(30);
    let mut questions = vec![
        (question, keys),
        (Question::Assign(0), keys),
        (Question::Replicas(members), keys),
        (Question::Replicas(members + 1), keys.at_most(2)),
        (Question::Assign(2), Keys { backwards: true, ..few }),
        (Question::Assign(2), few),
        (Question::Assign(60), few),
        (Question::Assign(60), Keys { first: few.first + 1, ..few }),
        (Question::Assign(60), Keys { first: few.first + 1, ..few.at_most(9) }),
        (Question::Assign(60), cut(false)),
        (Question::Assign(60), cut(true)),
    ];
    if every == 1 {
        questions.push((Question::Replicas(members), RESTING.at_most(steps.len() as u32)));
    }
    questions
}

/// Compares many full lists of a large fleet. They have millions of pairs of members, so a short hash has ties here. The
/// instances get the keys in opposite orders, and then the oldest keys again, in case a cache confuses keys.
fn ties_agree(one: &dyn Instance, other: &dyn Instance, members: usize) -> Verdict {
    let (question, keys) = (Question::Replicas(members), Keys::users(1_200));
    let mut answer = question.ask(one, Keys { backwards: true, ..keys });
    answer.reverse();
    [keys, keys.at_most(20)].into_iter().try_for_each(|keys| {
        question.compare(keys, [&answer, &question.ask(other, keys)], ["in one instance", "in the other"])
    })
}
