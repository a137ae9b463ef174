//! `hint`: the hints of an exercise, or of its stage at hand, one more each time.
//!
//! Asking again is the learner's only way to say "that was not enough", so the count is kept between runs, and nobody
//! sees the third before the second.

use crate::cli::HintArgs;
use crate::course::progress::{self, Progress};
use crate::course::syllabus::Followed;
use crate::course::{Exercise, Staged, lookup};
use crate::instructor::handout;
use crate::system::wrap;
use crate::{Context, Exit, Failure, Paint};

/// The `hint` command.
///
/// # Errors
///
/// When there is no such exercise, or none is named and all have passed.
pub fn run(context: &Context, args: &HintArgs) -> Result<Exit, Failure> {
    let (progress, note) = Progress::load(&context.root);
    let (followed, syllabus_note) = Followed::or_note(context);
    let (exercise, stage) = match &args.exercise {
        Some(target) => lookup::stage(&context.course, target)?,
        None => (current_exercise(context, followed.as_ref(), &progress)?, None),
    };
    let again = format!("cargo xtask hint {}", stage.map_or_else(|| exercise.id.clone(), Staged::target));
    let (hint, _, notes) = give(context, followed.as_ref(), exercise, stage, &again);
    print!("{hint}");
    for warning in note.into_iter().chain(syllabus_note).chain(notes) {
        eprintln!("{}", context.paint.fault(&warning));
    }
    Ok(Exit::Ok)
}

fn current_exercise<'c>(
    context: &'c Context,
    followed: Option<&Followed<'c>>,
    progress: &Progress,
) -> Result<&'c Exercise, Failure> {
    let (exercise, of_what) = match followed {
        Some(followed) => (followed.next(progress).map(|next| next.task.exercise), " of your syllabus"),
        None => (progress.current_exercise(&context.course).map(|(_, exercise)| exercise), ""),
    };
    exercise.ok_or_else(|| {
        let advice = "Name the exercise you want a hint for: `cargo xtask list` shows them.";
        Failure::new(format!("Every exercise{of_what} has passed its last check.\n\n{advice}"))
    })
}

/// Counts the next hint in the stored progress. Returns its text, that progress, and notes for the learner.
///
/// Unless a stage is `named`, the hint is about the stage at hand, or about an earlier one whose promise is broken there.
/// `again` says how to ask for the next hint.
pub fn give(
    context: &Context,
    followed: Option<&Followed<'_>>,
    exercise: &Exercise,
    named: Option<Staged<'_>>,
    again: &str,
) -> (String, Progress, Vec<String>) {
    let mut hint = String::new();
    let (progress, notes) = progress::update(&context.root, |progress| {
        let stage = named.or_else(|| followed?.current_stage(exercise, progress));
        let stage = stage.or_else(|| progress.current_stage(exercise)).or_else(|| exercise.staged().last());
        let earlier = stage.filter(|_| named.is_none()).and_then(|stage| {
            Some((stage, progress.stage_to_read(stage))).filter(|(stage, earlier)| earlier.number < stage.number)
        });
        hint.extend(earlier.map(|(stage, earlier)| why_earlier(stage, earlier)));
        let way_on = way_on(context, followed, exercise, stage, progress);
        hint += &next(context.paint, exercise, earlier.map(|(_, earlier)| earlier).or(stage), progress, again, &way_on);
    });
    (hint, progress, notes)
}

fn why_earlier(stage: Staged<'_>, earlier: Staged<'_>) -> String {
    let words = format!(
        "A run of stage {} has broken a promise of stage {}, so this hint is about that stage. `cargo xtask hint {}` gives \
         those of stage {0}.",
        stage.number,
        earlier.number,
        stage.target()
    );
    wrap::paragraphs(&words, "", 80) + "\n"
}

/// What a learner can do whom no hint has helped. A copy without solutions offers nothing.
fn way_on(
    context: &Context,
    followed: Option<&Followed<'_>>,
    exercise: &Exercise,
    stage: Option<Staged<'_>>,
    progress: &Progress,
) -> String {
    if handout::need_solutions(&context.root).is_err() {
        return String::new();
    }
    let mut ways = String::from("\nIf you are still stuck:\n");
    if exercise.has_a_file() {
        let target = stage.map_or_else(|| exercise.id.clone(), Staged::target);
        let what = if stage.is_some() { "our code up to this stage" } else { "our solution" };
        ways += &format!(
            "  Read {what} beside yours:\n    cargo xtask solution {target} --anyway\n  Or put it into your file and go \
             on. What you have written is kept:\n    cargo xtask solution {target} --anyway --take\n"
        );
    }
    let after = followed.and_then(|followed| Some((&followed.syllabus, followed.week_after(&exercise.id, stage)?)));
    let is_all_that_is_left = followed.is_some_and(|followed| {
        followed.positions().iter().all(|it| it.task.exercise.id == exercise.id || it.task.is_done(progress))
    });
    ways + &match after {
        _ if is_all_that_is_left => String::new(),
        Some((syllabus, week)) => format!(
            "  To leave this exercise for later, go on to {}:\n    cargo xtask syllabus {} --{} {}\n",
            week.label(),
            syllabus.name,
            week.unit,
            week.number
        ),
        None => "  To leave this exercise for later, press n in `cargo xtask watch`.\n".to_owned(),
    }
}

/// The next hint of a stage, or of an exercise without stages; after the last one all of them. Counts it in `progress`.
/// `way_on` follows the last hint.
fn next(
    paint: Paint,
    exercise: &Exercise,
    stage: Option<Staged<'_>>,
    progress: &mut Progress,
    again: &str,
    way_on: &str,
) -> String {
    let id = &exercise.id;
    let entry = progress.entry(&exercise.id);
    let (hints, seen, about, lesson) = match stage {
        Some(it) => {
            let seen = entry.stage_hints.get(&it.stage.name).copied().unwrap_or(0);
            (&it.stage.hints, seen, format!("{id}, {}", it.heading()), it.target())
        }
        None => (&exercise.hints, entry.hints, id.clone(), id.clone()),
    };
    let one = |index: usize| {
        let head = format!("{about}{} hint {} of {}", if stage.is_some() { "," } else { ":" }, index + 1, hints.len());
        format!("{}\n{}", paint.strong(&head), wrap::paragraphs(hints[index].trim(), "  ", 80))
    };
    if seen >= hints.len() {
        let all: String = (0..hints.len()).map(one).collect();
        return format!("{all}\nThere are no more hints. `cargo xtask lesson {lesson}` explains the ideas.\n{way_on}");
    }
    match stage {
        Some(stage) => progress.add_hint(stage),
        None => progress.set_hints(id, seen + 1),
    }
    let more = match hints.len() - seen - 1 {
        0 => way_on.to_owned(),
        _ => paint.dim(&format!("\nAsk again for a stronger one: {again}")) + "\n",
    };
    format!("{}{more}", one(seen))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::progress::tests::{course, staged_course, stopped_at_the_second_stage};

    #[test]
    fn each_time_one_more_and_then_all() {
        let course = course();
        let mut progress = Progress::default();
        let exercise = &course.chapters[0].exercises[0];
        let mut ask = || next(Paint::plain(), exercise, None, &mut progress, "cargo xtask hint first", "go on");
        assert_eq!(ask(), "first: hint 1 of 3\n  a\n\nAsk again for a stronger one: cargo xtask hint first\n");
        assert!(ask().starts_with("first: hint 2 of 3\n  b\n"));
        assert_eq!(ask(), "first: hint 3 of 3\n  c\ngo on");
        let all = ask();
        assert!(
            all.starts_with("first: hint 1 of 3\n  a\nfirst: hint 2 of 3\n  b\nfirst: hint 3 of 3\n  c\n"),
            "{all}"
        );
        assert!(all.ends_with("explains the ideas.\ngo on"), "{all}");
        assert_eq!(ask(), all);
    }

    #[test]
    fn a_hint_is_about_the_stage_at_hand_and_each_stage_counts_its_own() {
        let course = staged_course();
        let mut progress = Progress::default();
        let exercise = &course.chapters[0].exercises[0];
        let ask = |progress: &mut Progress, stage: Option<Staged<'_>>| {
            next(Paint::plain(), exercise, stage.or(progress.current_stage(exercise)), progress, "again", "")
        };
        assert_eq!(ask(&mut progress, None), "first, stage 1 of 3: Ask once, hint 1 of 1\n  send it\n");
        progress = stopped_at_the_second_stage(progress);
        assert!(ask(&mut progress, None).starts_with("first, stage 2 of 3: Ask again, hint 1 of 2\n  a loop\n"));
        assert!(ask(&mut progress, exercise.stage("stop")).contains("a deadline"));
        assert!(ask(&mut progress, None).contains("hint 2 of 2\n  a timeout"));
        assert!(ask(&mut progress, None).contains("cargo xtask lesson first/again"));
    }
}
