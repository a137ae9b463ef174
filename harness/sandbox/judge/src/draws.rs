//! Tests that the random runs that each check generates (*draws*) never change.
//!
//! Users keep tokens, which identify a run by its check, a seed and an index. A token may also name a search, or a play
//! that starts from the exercise's playground.
//!
//! `draws.txt` has a line for each generator, search and playground. A line is never changed or removed. The test adds those
//! of new exercises, checks and scenarios if `FAULTLINES_RECORD` is set.

use std::ops::Range;

use harness::exercise::{BoundPromise, Exercise};

const RECORD: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/draws.txt");

fn exercises() -> Vec<Exercise> {
    crate::exercises().into_iter().map(|(_, make)| make()).collect()
}

fn recorded() -> String {
    std::fs::read_to_string(RECORD).unwrap()
}

/// The runs of a normal check with the usual seed; and with another seed, as many from all over a deep check.
fn digest(check: &BoundPromise, indices: Range<u64>) -> u32 {
    let both = |index| [check.digest(1, index), check.digest(2, indices.start + (index - indices.start) * 49 + 1)];
    explore::data::digest(&indices.clone().map(both).collect::<Vec<_>>())
}

/// The index counts, because the token of a play names its check by it.
fn line_of_runs(exercise: &Exercise, check: &str, generator: &str, indices: Range<u64>) -> Option<String> {
    let index = exercise.checks.iter().position(|one| one.name == check)?;
    let digest = digest(&exercise.checks[index], indices.clone());
    Some(format!("{} {check} {generator} {indices:?} {index} {digest:08x}", exercise.id))
}

/// A token names a search by its position among those of its promise.
fn line_of_search(exercise: &Exercise, check: &str, search: &str) -> Option<String> {
    let position = exercise.check(check)?.searches().position(|name| name == search)?;
    Some(format!("{} {check} search {search} {position}", exercise.id))
}

fn line_of_play(exercise: &Exercise) -> Option<String> {
    Some(format!("{} play {:08x}", exercise.id, exercise.playable.as_ref()?.start(None).ok()?.digest()))
}

/// A recorded line as it would be written today.
fn recompute_line(exercises: &[Exercise], line: &str) -> Option<String> {
    let words: Vec<&str> = line.split(' ').collect();
    let exercise = exercises.iter().find(|exercise| exercise.id == words[0])?;
    if let [_, check, "search", search, _] = words[..] {
        return line_of_search(exercise, check, search);
    }
    let [_, check, generator, indices, ..] = words[..] else { return line_of_play(exercise) };
    let (first, end) = indices.split_once("..")?;
    line_of_runs(exercise, check, generator, first.parse().ok()?..end.parse().ok()?)
}

#[test]
fn every_check_draws_what_was_recorded() {
    let exercises = exercises();
    let recorded = recorded();
    assert!(recorded.contains("\nflaky_rpc "), "the record has lost its lines");
    let lines = recorded.lines().filter(|line| !line.starts_with('#'));
    let changed: Vec<_> = lines.filter(|line| recompute_line(&exercises, line).as_deref() != Some(line)).collect();
    assert!(
        changed.is_empty(),
        "These draw other runs, have moved or are gone, so tokens and kept plays would change their meaning:\n{}\n\n\
         Take the change back. New runs go into a new scenario, and a new check or search comes after the others.",
        changed.join("\n")
    );
}

/// An exercise without any line is not demanded: it may be an instructor's own, or not yet released.
#[test]
fn every_generator_of_a_recorded_exercise_is_recorded() {
    let recorded = recorded();
    let is_recording = std::env::var_os("FAULTLINES_RECORD").is_some();
    let has = |words: &[&str]| recorded.contains(&format!("\n{} ", words.join(" ")));
    let mut missing = Vec::new();
    for exercise in exercises().iter().filter(|exercise| is_recording || has(&[exercise.id])) {
        for (check, runs) in
            exercise.checks.iter().flat_map(|it| it.generated().into_iter().map(|runs| (it.name, runs)))
        {
            let generator = runs.scenario.unwrap_or("own");
            if !has(&[exercise.id, check, generator]) {
                missing.extend(line_of_runs(exercise, check, generator, runs.indices));
            }
        }
        for check in &exercise.checks {
            let searches = check.searches().filter(|search| !has(&[exercise.id, check.name, "search", search]));
            missing.extend(searches.filter_map(|search| line_of_search(exercise, check.name, search)));
        }
        missing.extend(line_of_play(exercise).filter(|_| !has(&[exercise.id, "play"])));
    }
    let missing: String = missing.into_iter().map(|line| line + "\n").collect();
    if is_recording {
        return std::fs::write(RECORD, recorded + &missing).unwrap();
    }
    assert!(
        missing.is_empty(),
        "Not recorded:\n{missing}\nRun `cargo --config \"env.FAULTLINES_RECORD='1'\" test -p judge`."
    );
}
