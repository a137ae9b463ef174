//! The rules that the answers of a kind need, and draws that need all of them.
//!
//! A seed's problem is the first candidate that is accepted. So the rules, the cases and the candidates of a released
//! edition can't change.

use std::fmt::Debug;

use sim::Random;

use crate::instance::{Instance, draw_until};
use crate::problem::Answer;

/// One thing that a student has to know.
pub(crate) struct Rule<I> {
    #[cfg_attr(not(test), expect(dead_code, reason = "only a failing test names a rule"))]
    pub name: &'static str,
    /// The answer of a student who leaves it out.
    pub without: fn(&I) -> Answer,
}

pub(crate) const fn rule<I>(name: &'static str, without: fn(&I) -> Answer) -> Rule<I> {
    Rule { name, without }
}

/// A question and its rules. Where one question can't need them all, a part has several, whose answers are [`joined`].
pub(crate) struct Part<I: 'static> {
    #[cfg_attr(not(test), expect(dead_code, reason = "only tests compare a part with the printed questions"))]
    pub questions: &'static [usize],
    /// The right answer. Most candidates are rejected, so this should not spend time on the wording.
    pub answer: fn(&I) -> Answer,
    pub rules: &'static [Rule<I>],
}

impl<I> Part<I> {
    /// Whether leaving out any one rule gives a wrong answer.
    pub fn is_fair(&self, instance: &I) -> bool {
        let right = (self.answer)(instance);
        self.rules.iter().all(|rule| (rule.without)(instance) != right)
    }

    /// Repeats `change` until it returns true and this part is fair. Gives up after a while, because the rest of the
    /// instance may make that impossible. To draw each part on its own is much faster than to draw all of them again.
    pub fn redraw(&self, instance: &mut I, mut change: impl FnMut(&mut I) -> bool) -> Option<()> {
        const MAX_ATTEMPTS: usize = 200;
        (0..MAX_ATTEMPTS).any(|_| change(instance) && self.is_fair(instance)).then_some(())
    }

    /// Like [`Self::redraw`], but tries each of a few options once.
    pub fn choose<T>(&self, instance: &mut I, options: Vec<T>, set: impl Fn(&mut I, T)) -> Option<()> {
        options.into_iter().find_map(|option| {
            set(instance, option);
            self.is_fair(instance).then_some(())
        })
    }
}

/// How the second edition draws a kind.
pub(crate) trait Rules: Instance + 'static {
    /// What the students of one sheet have in common. It fixes the amount of work, and must not fix an answer.
    type Case: Copy + Debug;

    const CASES: &[Self::Case];
    const PARTS: &[Part<Self>];

    /// Tries to draw an instance of this case.
    fn candidate(random: &mut Random, case: Self::Case) -> Option<Self>;

    /// Draws an instance of this case that needs every rule.
    fn draw_case(random: &mut Random, case: Self::Case) -> Self {
        let is_fair = |instance: &Self| Self::PARTS.iter().all(|part| part.is_fair(instance));
        draw_until(random, |random| Self::candidate(random, case).filter(is_fair))
    }
}

/// Several answers as one, which is right only if all of them are.
pub(crate) fn joined(answers: impl IntoIterator<Item = Answer>) -> Answer {
    let values = |answer| match answer {
        Answer::YesNo(is_yes) => vec![is_yes.into()],
        Answer::Number { scaled, .. } => vec![scaled],
        Answer::Numbers(numbers) => numbers,
        Answer::OneOf { correct, .. } => vec![correct as i64],
        Answer::SomeOf(options) => options.into_iter().map(|(_, applies)| applies.into()).collect(),
    };
    Answer::Numbers(answers.into_iter().flat_map(values).collect())
}
