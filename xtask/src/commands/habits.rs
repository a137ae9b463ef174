//! Notes for a learner who expects the course to work like other Rust projects.

use course::checkout::{relative, restore_advice};
use course::source::Source;
use course::{Chapter, Context, stub};
use supervise::grade::Request;
use system::Failure;
use system::git::Git;

/// What other courses call their `check`.
const NAMES_FOR_CHECK: [&str; 3] = ["next", "verify", "start"];

const PRINTING_MACROS: [&str; 5] = ["print", "println", "eprint", "eprintln", "dbg"];

/// Refuses a command that we don't have, if `check` is what was meant.
///
/// # Errors
/// The advice to use `check`.
pub fn refuse_other_name_for_check(command: &str) -> Result<(), Failure> {
    if !NAMES_FOR_CHECK.contains(&command) {
        return Ok(());
    }
    Err(Failure::new(format!(
        "There is no command `{command}`.\n\nRun `cargo xtask check`, which grades your work and tells you what to do next."
    )))
}

/// A note on each requested exercise that is still its stub, while its twin in `solutions/` differs from the last commit.
pub fn edited_solutions(context: &Context, request: &Request<'_>) -> Vec<String> {
    let root = &context.root;
    let git = Git::repository(root).filter(|_| request.source == Source::Exercises && root.join("solutions").is_dir());
    // Unlike `git status`, this leaves the index alone.
    let changed = git.and_then(|git| git.text(&["diff", "--name-only", "HEAD", "--", "solutions"]).ok());
    let changed = changed.unwrap_or_default();
    let note = |chapter: &Chapter, id: &str| {
        let twin = relative(root, &Source::Solutions.unit(root, chapter, id).file);
        let own = changed.lines().any(|path| path == twin).then(|| Source::Exercises.unit(root, chapter, id))?;
        let is_begun = stub::is_begun(root, chapter, id, &Source::Exercises.read(context, &own).ok()?);
        let own = relative(root, &own.file);
        (!is_begun).then(|| {
            format!(
                "You have edited {twin}, which is our solution. Your file is {own}, so move your work there. \
                 As for our solution, {}",
                restore_advice(&root.join(&twin))
            )
        })
    };
    let wanted = request.selection.chapters.iter().flat_map(|part| part.exercises.iter().map(move |it| (part, it)));
    wanted.filter_map(|(part, wanted)| note(part.chapter, &wanted.exercise.id)).collect()
}

/// Where the prints of an exercise that passes have gone, if it has any.
pub fn hidden_prints(context: &Context, id: &str) -> Option<String> {
    let (chapter, _) = context.course.exercise(id)?;
    let text = Source::Exercises.read(context, &Source::Exercises.unit(&context.root, chapter, id)).ok()?;
    let test = Source::Exercises.test_command(&context.course, id)?;
    has_prints(&text).then(|| {
        format!(
            "{id} prints something, but `check` shows prints only for a run that fails. To see them all, run \
             `{test} -- --nocapture`."
        )
    })
}

fn has_prints(source: &str) -> bool {
    scan::code(source).windows(2).any(|pair| PRINTING_MACROS.contains(&pair[0]) && pair[1] == "!")
}

#[cfg(test)]
mod tests {
    use course::target;

    use super::*;

    #[test]
    fn a_print_counts_in_code_but_not_in_a_comment_or_a_string() {
        assert!(has_prints("fn f() { dbg!(1); }") && has_prints("fn f() { std::println !(\"x\") }"));
        assert!(!has_prints("// println!(\"x\")\nfn print() { todo!(\"dbg!\") }"));
    }

    #[test]
    fn an_edited_solution_is_named_until_its_exercise_is_begun() {
        let scratch = testkit::Scratch::new("edited-solution");
        let course = Context::load().unwrap().course;
        let context = Context { root: scratch.0.clone(), course, paint: system::Paint::plain() };
        let (chapter, _) = context.course.exercise("warm_up").unwrap();
        let [own, twin] = ["exercises", "solutions"].map(|top| format!("{top}/{}/src/warm_up.rs", chapter.dir));
        for path in [&own, &twin, &relative(&context.root, &stub::path(&context.root, "ch01", "warm_up"))] {
            scratch.write(path, "fn f() { todo!() }");
        }
        testkit::git::commit(&scratch.0);
        let request = Request::new(target::select(&context.course, &[]).unwrap(), Source::Exercises);
        assert_eq!(edited_solutions(&context, &request), [""; 0]);

        scratch.write(&twin, "fn f() { 1 }");
        let notes = edited_solutions(&context, &request);
        assert!(notes.len() == 1 && notes[0].contains(&twin) && notes[0].contains(&own), "{notes:?}");
        scratch.write(&own, "fn f() { 2 }");
        assert_eq!(edited_solutions(&context, &request), [""; 0]);
    }

    #[test]
    fn the_commands_of_other_courses_lead_to_check() {
        for command in ["next", "verify"] {
            assert!(refuse_other_name_for_check(command).unwrap_err().to_string().contains("cargo xtask check"));
        }
        assert!(refuse_other_name_for_check("new").is_ok());
    }
}
