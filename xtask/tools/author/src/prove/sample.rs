//! The mutants of `prove --sample`. They depend on nothing but the files of the course, so every run has the same.
//!
//! The sample has the mutants that a lesson plays, and the first mutant of each check that those leave out, with at
//! least six for each exercise.

use std::collections::BTreeSet;
use std::path::Path;

use course::lesson_plays::LessonPlays;

use super::judge::MIN_MUTANTS;
use super::specimen::{Collection, Mutant};

/// Removes the mutants that are not in the sample. All other specimens stay.
pub(super) fn retain(root: &Path, collection: &mut Collection<'_>) {
    // The proof reports a file of plays that can't be read.
    let plays = LessonPlays::load(root, &collection.exercise.id).unwrap_or_default();
    let of_examples = plays.examples.iter().filter_map(|example| example.mutant.as_deref());
    let played = of_examples.chain(plays.puzzles.iter().map(|puzzle| puzzle.mutant.as_str())).collect();
    let mutants: Vec<&Mutant> = collection.mutants().map(|(_, mutant)| mutant).collect();
    let names = names(&mutants, &played);
    collection.specimens.retain(|specimen| specimen.mutant().is_none_or(|mutant| names.contains(&mutant.name)));
}

/// The mutants that the lesson plays, the first one of each check that those leave out, and then the first of the others
/// until the exercise has as many as it must.
fn names(mutants: &[&Mutant], played: &BTreeSet<&str>) -> BTreeSet<String> {
    let (mut sample, others): (Vec<&Mutant>, Vec<&Mutant>) =
        mutants.iter().partition(|mutant| played.contains(mutant.name.as_str()));
    let mut checks: BTreeSet<&str> = sample.iter().map(|mutant| mutant.caught_by.as_str()).collect();
    let (firsts, others): (Vec<&Mutant>, Vec<&Mutant>) =
        others.into_iter().partition(|mutant| checks.insert(&mutant.caught_by));
    sample.extend(firsts);
    sample.extend(others.into_iter().take(MIN_MUTANTS.saturating_sub(sample.len())));
    sample.iter().map(|mutant| mutant.name.clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each word is a mutant, whose letter is its check.
    fn sample(mutants: &str, played: &[&str]) -> String {
        let mutant = |name: &str| toml::from_str(&format!("name = '{name}'\nbug = ''\ncaught_by = '{}'", &name[..1]));
        let mutants: Vec<Mutant> = mutants.split(' ').map(|name| mutant(name).unwrap()).collect();
        Vec::from_iter(names(&Vec::from_iter(&mutants), &played.iter().copied().collect())).join(" ")
    }

    #[test]
    fn the_sample_has_the_mutants_of_the_lesson_and_one_for_every_check() {
        assert_eq!(sample("a1 a2 a3 b1 b2 c1 d1 e1 f1 f2 g1", &["a2", "a3"]), "a2 a3 b1 c1 d1 e1 f1 g1");
    }

    #[test]
    fn an_exercise_with_few_checks_still_has_enough_mutants() {
        assert_eq!(sample("a1 a2 a3 a4 a5 a6 a7 b1 b2", &[]), "a1 a2 a3 a4 a5 b1");
    }
}
