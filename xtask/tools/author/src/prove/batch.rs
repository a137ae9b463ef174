//! Running and judging the compiled specimens of some exercises.

use build::compile::BuildResult;
use course::Context;
use course::contract::Contract;
use system::Failure;
use system::meter::Meter;

use super::specimen::{Collection, Specimen};
use super::{
    Effort, Proven, announce, explain_survivors, judge, lesson_plays, printed, run_specimens, searches, stages,
    stories, ungraded,
};

/// The result for each of the collections. `released` and `build_result` may have the specimens of other exercises too.
pub(super) fn prove(
    context: &Context,
    collections: &[Collection<'_>],
    released: &[Specimen],
    build_result: &BuildResult,
    effort: Effort,
    meter: &Meter,
) -> Result<Vec<Proven>, Failure> {
    let theirs = released.iter().filter(|old| collections.iter().any(|it| it.exercise.id == old.guest.exercise));
    let specimens: Vec<&Specimen> = collections.iter().flat_map(|it| &it.specimens).chain(theirs).collect();
    let results = run_specimens(context, build_result, &specimens, effort, meter)?;
    let judged = |collection: &Collection<'_>| {
        let mut proven = judge::exercise(collection, &results);
        judge::measure_stories(context, &mut proven);
        let contract = Contract::read(&context.root, &collection.chapter.id, &proven.id);
        proven.problems.extend(stages::problems(collection, &contract, &results));
        proven.problems.extend(stages::lesson_problems(&context.root, collection.chapter, collection.exercise));
        proven.problems.extend(stories::problems(context, collection, &results));
        let its = released.iter().filter(|it| it.guest.exercise == proven.id);
        proven.problems.extend(its.flat_map(|it| judge::specimen_problems(it, &results[&it.guest.name])));
        if let Some(program) = &build_result.program {
            proven.problems.extend(lesson_plays::problems(context, collection, program));
            proven.problems.extend(ungraded::problems(context, collection, program));
        }
        proven.problems.extend(searches::problems(context, collection, &results)?);
        announce::problems(&proven.id, &proven.problems);
        let findings = explain_survivors(context, collection, &results, meter)?;
        announce::problems(&proven.id, &findings);
        proven.problems.extend(findings);
        Ok(proven)
    };
    let mut exercises: Vec<Proven> = collections.iter().map(judged).collect::<Result<_, Failure>>()?;
    if let Some(program) = &build_result.program {
        printed::check(context, collections, &mut exercises, program, meter)?;
    }
    Ok(exercises)
}
