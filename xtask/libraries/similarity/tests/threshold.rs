//! The threshold of similarity, on code whose kinship is known.

mod specimens;

use similarity::{Exercise, Options, compare};

/// Variants that were made by changing the solution or another variant, as their first lines say: they are like it, and are to be
/// found.
const TAKEN_FROM_ANOTHER: &[(&str, &str)] = &[
    ("vector_clock", "solution and confirmed"),
    ("counters", "acknowledged and greeting"),
    ("counters", "greeting and lazy"),
    ("counters", "greeting and lives"),
    ("counters", "acknowledged and lazy"),
    ("counters", "acknowledged and lives"),
    ("counters", "lazy and lives"),
    ("coherent_store", "offered_times and two_phases"),
];

/// Variants that were written apart, but have one design: a short exercise has about one natural solution.
const OF_ONE_DESIGN: &[(&str, &str)] = &[
    ("counters", "acknowledged and lazy_student"),
    ("counters", "greeting and lazy_student"),
    ("counters", "lazy and lazy_student"),
    ("counters", "lazy_student and lives"),
];

#[test]
fn a_copy_with_one_passage_changed_stays_far_above_the_threshold() {
    for specimens in specimens::of_the_course() {
        for (mutant, share) in specimens.copies() {
            assert!(share > Options::default().share + 0.3, "{}: {mutant} {share:.2}", specimens.exercise);
        }
    }
}

#[test]
fn solutions_of_another_design_stay_below_the_threshold() {
    let mut misjudged = Vec::new();
    for specimens in specimens::of_the_course() {
        for (pair, share) in specimens.designs() {
            let is_alike = [TAKEN_FROM_ANOTHER, OF_ONE_DESIGN].concat().contains(&(&specimens.exercise, &pair));
            if (share >= Options::default().share) != is_alike {
                misjudged.push(format!("{}: {pair} {share:.2}", specimens.exercise));
            }
        }
    }
    assert_eq!(misjudged, [""; 0]);
}

#[test]
fn a_class_of_designs_with_one_copy_lists_that_copy_alone() {
    let all = specimens::of_the_course();
    for specimens in all.iter().filter(|one| TAKEN_FROM_ANOTHER.iter().all(|(id, _)| one.exercise != *id)) {
        let mut sources: Vec<(&str, &str)> = specimens.variants.iter().map(|(name, text)| (&**name, &**text)).collect();
        let (_, copy) = &specimens.mutants[0];
        sources.extend([("zoe", &*specimens.solution), ("yan", &**copy), ("stub", &*specimens.stub)]);
        let given = vec![&*specimens.stub, &*specimens.contract];
        let exercise = Exercise { id: &specimens.exercise, given, sources };
        let found = compare(&[exercise], &Options::default());
        let names: Vec<(&str, &str)> = found.pairs.iter().map(|pair| (&*pair.one, &*pair.other)).collect();
        assert_eq!(names, [("yan", "zoe")], "{}", specimens.exercise);
    }
}
