//! What a kind of problem has to provide.

use sim::Random;

use crate::notation::Notation;
use crate::problem::{Answer, Problem};

/// The data of one problem, such as five logs or a history.
///
/// All instances of a kind have the same size and the same questions, so that students get problems of equal difficulty.
pub(crate) trait Instance: Sized {
    /// Puts the instance into words, and solves it.
    fn problem(&self) -> Problem;

    /// For each question that is answered with numbers, what the problem calls them. Those with options are skipped.
    fn notations(&self) -> Vec<Notation> {
        Vec::new()
    }
}

/// How the first edition draws a kind. Later kinds have only [`Rules`](crate::rules::Rules).
pub(crate) trait FirstEdition: Instance {
    /// Draws an instance that can't be solved without the idea that it teaches.
    fn draw(random: &mut Random) -> Self;

    /// For each question, the answer of a student who follows the most tempting wrong rule.
    fn naive_answers(&self) -> Vec<Answer>;

    /// Whether the naive rule gets every question wrong.
    fn defeats_the_naive_rule(&self) -> bool {
        self.problem().questions.iter().zip(self.naive_answers()).all(|(question, naive)| question.answer != naive)
    }
}

/// Draws candidates until one is accepted.
///
/// For a question with a yes or a no, draw the wanted answer first and then search for it. That keeps the two balanced.
pub(crate) fn draw_until<T>(random: &mut Random, mut candidate: impl FnMut(&mut Random) -> Option<T>) -> T {
    const MAX_ATTEMPTS: usize = 1_000_000;
    (0..MAX_ATTEMPTS).find_map(|_| candidate(random)).expect("a generator accepts one of its candidates")
}

/// Draws candidates until the naive rule gets every question of one wrong.
pub(crate) fn draw_hard<I: FirstEdition>(
    random: &mut Random,
    mut candidate: impl FnMut(&mut Random) -> Option<I>,
) -> I {
    draw_until(random, |random| candidate(random).filter(I::defeats_the_naive_rule))
}
