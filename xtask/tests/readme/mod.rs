//! The counts that the README states are those of the course.
//!
//! Only the exercises in the README's table of chapters are counted, so an instructor's own exercise changes nothing.
//! Measurements, such as times and the share of new bugs that were caught, can't be counted from the files.

use std::fs;
use std::path::Path;

use author::prove::specimen;
use course::syllabus::{SHORT, Syllabus, Task};
use course::{Chapter, Context, Course, Exercise, ExerciseKind, exercise_dir};
use system::Paint;

use super::root;

fn read(path: impl AsRef<Path>) -> String {
    testkit::recorded::text(&root().join(path))
}

/// The course without an instructor's choice of what is required.
fn context() -> Context {
    Context { root: root().to_owned(), course: Course::without_choice(root()).unwrap(), paint: Paint::plain() }
}

/// The exercises that the table of chapters names, in its order.
fn listed<'c>(readme: &str, course: &'c Course) -> Vec<(&'c Chapter, &'c Exercise)> {
    let (_, table) = readme.split_once("| Chapter | Exercises |\n").expect("the README has a table of chapters");
    let rows = table.lines().take_while(|line| line.starts_with('|'));
    let ids = rows.flat_map(|row| row.split('`').skip(1).step_by(2));
    ids.map(|id| course.exercise(id).unwrap_or_else(|| panic!("README.md names `{id}`, but course.toml does not")))
        .collect()
}

fn in_digits(count: usize) -> String {
    if count < 1_000 { count.to_string() } else { format!("{},{:03}", count / 1_000, count % 1_000) }
}

fn in_words(count: usize) -> String {
    let words = "no one two three four five six seven eight nine ten eleven twelve thirteen";
    words.split(' ').nth(count).map_or_else(|| in_digits(count), str::to_owned)
}

/// The size of a way through the course, with its lines rounded to hundreds.
fn size(exercises: usize, lines: usize) -> String {
    format!("{exercises} exercises, {} lines", in_digits((lines + 50) / 100 * 100))
}

fn mutants(chapter: &Chapter, exercise: &Exercise) -> usize {
    let text = read(specimen::folder(root(), &chapter.id, &exercise.id).join("mutants.toml"));
    text.lines().filter(|line| line.starts_with("[[mutant]]")).count()
}

fn variants(chapter: &Chapter, exercise: &Exercise) -> usize {
    let files = fs::read_dir(specimen::folder(root(), &chapter.id, &exercise.id).join("variants")).unwrap();
    files.flatten().filter(|file| file.path().extension().is_some_and(|it| it == "rs" || it == "toml")).count()
}

fn has_a_search(chapter: &Chapter, exercise: &Exercise) -> bool {
    read(exercise_dir(&chapter.id, &exercise.id).join("mod.rs")).contains(".search(")
}

fn phrases_about_exercises(listed: &[(&Chapter, &Exercise)]) -> Vec<String> {
    let sum = |count: fn(&Chapter, &Exercise) -> usize| {
        in_digits(listed.iter().map(|(chapter, exercise)| count(chapter, exercise)).sum())
    };
    let required = Vec::from_iter(listed.iter().filter(|(chapter, it)| chapter.requires(it)).map(|(_, it)| it));
    let chapters = listed.chunk_by(|(one, _), (next, _)| one.id == next.id).count();
    vec![
        size(required.len(), required.iter().filter_map(|exercise| exercise.stages.last()?.lines).sum()),
        format!("{} chapters, from", in_words(chapters)),
        format!("The {} chapters", in_words(chapters)),
        format!("of {chapters} chapters passed"),
        format!("{} exercises have {} checks", listed.len(), sum(|_, exercise| exercise.checks.len())),
        format!("{} exercises with nodes", sum(|_, exercise| (exercise.kind == Some(ExerciseKind::Nodes)).into())),
        format!("In {} of the", sum(|chapter, exercise| has_a_search(chapter, exercise).into())),
        format!("{} planted bugs", sum(mutants)),
        format!("{} correct programs", sum(variants)),
    ]
}

fn phrases_about_ways_in(context: &Context) -> Vec<String> {
    let short = Syllabus::load(context, SHORT).unwrap();
    let weeks = |name| in_words(Syllabus::load(context, name).unwrap().weeks.len());
    vec![
        format!("{} puzzles", in_words(read("lessons/src/tour.md").matches("{{#puzzle ").count())),
        size(short.exercise_count(), short.weeks.iter().flat_map(|week| &week.tasks).map(Task::lines).sum()),
        format!("{} or {} weeks", weeks("six-weeks"), weeks("thirteen-weeks")),
        format!("Rust {} or later", env!("CARGO_PKG_RUST_VERSION")),
    ]
}

/// The phrases with true counts that this README lacks.
fn missing(readme: &str, context: &Context) -> Vec<String> {
    let text = Vec::from_iter(readme.split_whitespace()).join(" ");
    let mut phrases = phrases_about_exercises(&listed(readme, &context.course));
    phrases.extend(phrases_about_ways_in(context));
    // With the space, "150 exercises" does not pass for "50 exercises".
    phrases.retain(|phrase| !text.contains(&format!(" {phrase}")));
    phrases
}

#[test]
fn every_count_is_that_of_the_course() {
    let missing = missing(&read("README.md"), &context());
    assert!(missing.is_empty(), "The course has changed. Correct README.md, so that it says {missing:#?}");
}

#[test]
fn the_table_has_each_exercise_that_we_add_and_the_optional_ones_in_italics() {
    let readme = read("README.md");
    let course = context().course;
    let listed = listed(&readme, &course);
    for exercise in course.chapters.iter().flat_map(|chapter| &chapter.exercises) {
        let id = &exercise.id;
        if let Some((chapter, _)) = listed.iter().find(|(_, it)| it.id == *id) {
            assert_eq!(
                readme.contains(&format!("*`{id}`*")),
                !chapter.requires(exercise),
                "the italics of `{id}` in README.md"
            );
        } else {
            assert!(!exercise.added_later, "`{id}` is `added_later`, so add it to the table of chapters in README.md");
        }
    }
}

#[test]
fn a_further_check_changes_a_count_but_an_instructors_own_exercise_does_not() {
    let readme = read("README.md");
    let mut context = context();
    let before = missing(&readme, &context);
    let ours = listed(&readme, &context.course)[0].1.clone();

    let mut own = context.course.chapters[1].required().next().unwrap().clone();
    own.id = "my_own".to_owned();
    context.course.chapters[1].exercises.push(own);
    assert_eq!(missing(&readme, &context), before);

    let mut exercises = context.course.chapters.iter_mut().flat_map(|chapter| &mut chapter.exercises);
    exercises.find(|it| it.id == ours.id).unwrap().checks.push(ours.checks[0].clone());
    assert_ne!(missing(&readme, &context), before);
}
