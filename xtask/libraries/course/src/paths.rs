//! Targets that are paths, as an editor or the Tab key gives them.

use std::path::Path;

use system::Failure;

use crate::source::Source;
use crate::{Chapter, Context, Course};

/// Replaces paths in the targets with names, and says whose code is meant. `asked` is the source that the options name.
///
/// # Errors
/// If a file is not an exercise, or paths and options mean the code of different folders.
pub fn resolve(context: &Context, targets: &[String], asked: Source) -> Result<(Vec<String>, Source), Failure> {
    let mut source = (asked != Source::Exercises).then_some(asked);
    let mut names = Vec::new();
    for target in targets {
        let name = target.trim_end_matches('/');
        let is_name = context.course.chapter(name).is_some() || context.course.exercise(name).is_some();
        let Some(path) = Path::new(target).canonicalize().ok().filter(|_| !is_name) else {
            names.push(target.clone());
            continue;
        };
        let root = context.root.canonicalize().unwrap_or_else(|_| context.root.clone());
        let Some((name, its)) = meaning(&context.course, &root, &path) else {
            return Err(Failure::new(format!(
                "{target} is not an exercise file or a chapter folder.\n\nEach file is named after \
                 its exercise, such as flaky_rpc.rs. `cargo xtask list` shows the names."
            )));
        };
        if *source.get_or_insert_with(|| its.clone()) != its {
            return Err(Failure::new(format!(
                "{target} is not in the same folder as the other code that you named.\n\nCheck them in separate \
                 commands."
            )));
        }
        names.push(name);
    }
    Ok((names, source.unwrap_or(Source::Exercises)))
}

/// The name that a target stands for, in a command that does not care whose code a path leads to.
///
/// # Errors
/// If the target is a file, but not that of an exercise.
pub fn name(context: &Context, target: &str) -> Result<String, Failure> {
    Ok(resolve(context, &[target.to_owned()], Source::Exercises)?.0.concat())
}

/// The exercise or chapter that a path belongs to, and whose code it is.
fn meaning(course: &Course, root: &Path, path: &Path) -> Option<(String, Source)> {
    let in_chapter = |chapter: &Chapter, source: Source| {
        let units = || chapter.exercises.iter().map(|exercise| source.unit(root, chapter, &exercise.id));
        let exercise = units().find(|unit| path == unit.file || path.starts_with(&unit.folder)).map(|unit| unit.name);
        // The chapter's package, or the `src` in it.
        let is_chapter = units().any(|unit| unit.file.ancestors().skip(1).take(2).any(|folder| folder == path));
        Some((exercise.or_else(|| is_chapter.then(|| chapter.id.clone()))?, source))
    };
    let ours = |source: Source| course.chapters.iter().find_map(|chapter| in_chapter(chapter, source.clone()));
    ours(Source::Exercises).or_else(|| ours(Source::Solutions)).or_else(|| {
        let (_, exercise) = course.exercise(path.file_name()?.to_str()?.strip_suffix(".rs")?)?;
        Some((exercise.id.clone(), Source::Folder(path.parent()?.to_owned())))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_means_its_exercise_or_chapter_and_the_code_that_lies_there() {
        // It is read when the test runs, because this must compile in a handout, which has no folders of tests.
        let text = std::fs::read_to_string(testkit::root().join("xtask/tests/small_course.toml")).unwrap();
        let course: Course = toml::from_str(&text).expect("it is a course");
        let of = |path: &str| meaning(&course, Path::new("course"), Path::new(path));
        let is = |name: &str, source| Some((name.to_owned(), source));
        assert_eq!(of("course/exercises/ch01-one/src/second.rs"), is("second", Source::Exercises));
        assert_eq!(of("course/exercises/ch01-one/src/first/log.rs"), is("first", Source::Exercises));
        assert_eq!(of("course/exercises/ch01-one"), is("ch01", Source::Exercises));
        assert_eq!(of("course/solutions/ch01-one/src/first.rs"), is("first", Source::Solutions));
        assert_eq!(of("mail/first.rs"), is("first", Source::Folder("mail".into())));
        assert_eq!(of("course/exercises/ch01-one/src/lib.rs"), None);
    }
}
