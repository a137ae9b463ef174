//! `hint`: the hints of an exercise, or of its stage at hand, one more each time.
//!
//! Asking again is the learner's only way to say "that was not enough", so the count is kept between runs, and nobody
//! sees the third before the second.

use std::ops::Range;

use course::progress::{self, Progress, Sources};
use course::route::Route;
use course::syllabus::Followed;
use course::{Context, Exercise, Staged, checkout, lookup, paths};
use system::{Exit, Failure, Paint, wrap};

use crate::cli::HintArgs;

/// The `hint` command.
///
/// # Errors
///
/// When there is no such exercise, or none is named and all have passed.
pub fn run(context: &Context, args: &HintArgs) -> Result<Exit, Failure> {
    let (followed, syllabus_note) = Followed::or_note(context);
    let (route, note) = Route::load(context, followed.as_ref());
    let (exercise, stage) = match &args.exercise {
        Some(target) => lookup::stage(&context.course, &paths::name(context, target)?)?,
        None => (next_exercise(&route)?, None),
    };
    let again = format!("cargo xtask hint {}", stage.map_or_else(|| exercise.id.clone(), Staged::target));
    let (hint, _, notes) = give(context, followed.as_ref(), exercise, stage, &again);
    print!("{hint}");
    for warning in note.into_iter().chain(syllabus_note).chain(notes) {
        eprintln!("{}", context.paint.fault(&warning));
    }
    Ok(Exit::Ok)
}

fn next_exercise<'a>(route: &Route<'a>) -> Result<&'a Exercise, Failure> {
    route.next().map(|next| next.exercise).ok_or_else(|| {
        let of_what = if route.followed().is_some() { " of your syllabus" } else { "" };
        let advice = "Name the exercise you want a hint for: `cargo xtask list` shows them.";
        Failure::new(format!("Every exercise{of_what} has passed its last check.\n\n{advice}"))
    })
}

/// Counts the next hint in the stored progress. Returns its text, that progress, and notes for the learner.
///
/// Unless a stage is `named`, the hints of the stage at hand come first, because new code is the likely cause of a
/// failure. Those of earlier stages whose promises it has broken follow. `again` says how to ask for the next hint.
pub fn give(
    context: &Context,
    followed: Option<&Followed<'_>>,
    exercise: &Exercise,
    named: Option<Staged<'_>>,
    again: &str,
) -> (String, Progress, Vec<String>) {
    let mut hint = String::new();
    let sources = Sources::now(&context.root, &context.course);
    let (progress, notes) = progress::update(&context.root, |progress| {
        let last_stage = || followed.and_then(|it| it.stop(&exercise.id)).or_else(|| exercise.staged().last());
        let stage = named.or_else(|| Route::new(&context.course, followed, progress, &sources).stage(exercise));
        let stage = stage.or_else(last_stage);
        let series = match stage {
            Some(stage) if named.is_some() => vec![Series::of_stage(stage)],
            Some(stage) => Series::at_hand(stage, progress),
            None => vec![Series::of_exercise(exercise)],
        };
        let way_on = way_on(context, followed, exercise, stage, progress);
        hint = next(context.paint, &series, progress, again, &way_on);
    });
    (hint, progress, notes)
}

/// The hints of one stage, or of an exercise without stages. Each series has a count of its own.
#[derive(Clone, Copy)]
struct Series<'c> {
    exercise: &'c Exercise,
    stage: Option<Staged<'c>>,
    /// The stage at hand, if it is a later one whose code breaks a promise of this one.
    broken_in: Option<Staged<'c>>,
}

impl<'c> Series<'c> {
    fn of_exercise(exercise: &'c Exercise) -> Self {
        Series { exercise, stage: None, broken_in: None }
    }

    fn of_stage(stage: Staged<'c>) -> Self {
        Series { exercise: stage.exercise, stage: Some(stage), broken_in: None }
    }

    /// That of the stage at hand, and then those of the earlier stages whose promises it has broken.
    fn at_hand(stage: Staged<'c>, progress: &Progress) -> Vec<Self> {
        let earlier = |earlier| Series { broken_in: Some(stage), ..Series::of_stage(earlier) };
        [Series::of_stage(stage)].into_iter().chain(progress.broken_before(stage).into_iter().map(earlier)).collect()
    }

    fn hints(self) -> &'c [String] {
        self.stage.map_or(&self.exercise.hints, |it| &it.stage.hints)
    }

    /// The index of the first hint that was not shown yet.
    fn unseen(self, progress: &Progress) -> Option<usize> {
        let entry = progress.entry(&self.exercise.id);
        let seen = self.stage.map_or(entry.hints, |it| entry.stage_hints.get(&it.stage.name).copied().unwrap_or(0));
        (seen < self.hints().len()).then_some(seen)
    }

    /// These hints, each below its heading. Those of an earlier stage begin with the reason for showing them.
    fn text(self, paint: Paint, indices: Range<usize>) -> String {
        let (id, hints) = (&self.exercise.id, self.hints());
        let about = self.stage.map_or_else(|| format!("{id}:"), |it| format!("{id}, {},", it.heading()));
        let why = self.stage.zip(self.broken_in).map(|(earlier, later)| {
            format!(
                "You are at stage {}, and your code breaks a promise of stage {}.\n\n",
                later.number, earlier.number
            )
        });
        let one = |index: usize| {
            let head = format!("{about} hint {} of {}", index + 1, hints.len());
            format!("{}\n{}", paint.strong(&head), wrap::paragraphs(hints[index].trim(), "  ", 80))
        };
        why.into_iter().chain(indices.map(one)).collect()
    }
}

/// What a learner can do whom no hint has helped. A copy without solutions offers nothing.
fn way_on(
    context: &Context,
    followed: Option<&Followed<'_>>,
    exercise: &Exercise,
    stage: Option<Staged<'_>>,
    progress: &Progress,
) -> String {
    if checkout::need_solutions(&context.root).is_err() {
        return String::new();
    }
    let mut ways = String::from("\nIf you are still stuck:\n");
    if exercise.has_a_file() {
        let target = stage.map_or_else(|| exercise.id.clone(), Staged::target);
        let what = if stage.is_some() { "our code up to this stage" } else { "our solution" };
        ways += &format!(
            "  Read {what} beside yours:\n    cargo xtask solution {target} --anyway\n  Or copy it into your file and \
             move on (your own code is backed up):\n    cargo xtask solution {target} --anyway --take\n"
        );
    }
    let after = followed.and_then(|followed| Some((&followed.syllabus, followed.week_after(&exercise.id, stage)?)));
    let is_all_that_is_left = followed.is_some_and(|followed| {
        followed.positions().iter().all(|it| it.task.exercise.id == exercise.id || !it.task.is_open(progress))
    });
    ways + &match after {
        _ if is_all_that_is_left => String::new(),
        Some((syllabus, week)) => format!(
            "  To leave this exercise for later, go on to {}:\n    cargo xtask syllabus {} --week {}\n",
            week.label(),
            syllabus.name,
            week.number
        ),
        None => "  To leave this exercise for later, press n in `cargo xtask watch`.\n".to_owned(),
    }
}

/// The first hint in `series` that was not shown yet; after the last one all of them. Counts it in `progress`. `way_on`
/// follows the last hint. `series` is not empty.
fn next(paint: Paint, series: &[Series<'_>], progress: &mut Progress, again: &str, way_on: &str) -> String {
    let unseen = series.iter().enumerate().find_map(|(place, it)| Some((place, it.unseen(progress)?)));
    let Some((place, index)) = unseen else {
        let all: String = series.iter().map(|it| it.text(paint, 0..it.hints().len()) + "\n").collect();
        let lesson = series[0].stage.map_or_else(|| series[0].exercise.id.clone(), Staged::target);
        return format!("{all}There are no more hints. `cargo xtask lesson {lesson}` explains the ideas.\n{way_on}");
    };
    let (current, rest) = (series[place], &series[place + 1..]);
    match current.stage {
        Some(stage) => progress.add_hint(stage),
        None => progress.set_hints(&current.exercise.id, index + 1),
    }
    // Hints that the learner read while working on their stage are offered too: the next request repeats them.
    let following = rest.iter().find(|it| it.unseen(progress).is_some()).or(rest.first()).and_then(|it| it.stage);
    let offer = |what: &str| paint.dim(&format!("\nAsk again for {what}: {again}")) + "\n";
    let more = match following {
        _ if index + 1 < current.hints().len() => offer("a stronger one"),
        Some(earlier) => offer(&format!("the hints of stage {}", earlier.number)),
        None => way_on.to_owned(),
    };
    current.text(paint, index..index + 1) + &more
}

#[cfg(test)]
mod tests {
    use course::samples::{course, staged_course, stopped_at_the_second_stage};
    use serde_json::json;

    use super::*;

    #[test]
    fn each_time_one_more_and_then_all() {
        let course = course();
        let mut progress = Progress::default();
        let exercise = &course.chapters[0].exercises[0];
        let mut ask =
            || next(Paint::plain(), &[Series::of_exercise(exercise)], &mut progress, "cargo xtask hint first", "go on");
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
            let stage = stage.or(progress.current_stage(exercise)).unwrap();
            next(Paint::plain(), &Series::at_hand(stage, progress), progress, "again", "")
        };
        assert_eq!(ask(&mut progress, None), "first, stage 1 of 3: Ask once, hint 1 of 1\n  send it\n");
        progress = stopped_at_the_second_stage(progress);
        assert!(ask(&mut progress, None).starts_with("first, stage 2 of 3: Ask again, hint 1 of 2\n  a loop\n"));
        assert!(ask(&mut progress, exercise.stage("stop")).contains("a deadline"));
        assert!(ask(&mut progress, None).contains("hint 2 of 2\n  a timeout"));
        assert!(ask(&mut progress, None).contains("cargo xtask lesson first/again"));
    }

    /// Stored progress in which the checks have broken these promises, and these hints of stages were shown.
    fn stored(broken: &[(&str, &str)], stage_hints: &serde_json::Value) -> Progress {
        let verdict = |promise| json!({ "status": "violated", "promise": promise, "source": "" });
        let promises: serde_json::Map<_, _> =
            broken.iter().map(|(check, promise)| ((*check).to_owned(), verdict(promise))).collect();
        let first = json!({ "promises": promises, "stage_hints": stage_hints });
        serde_json::from_value(json!({ "schema": progress::SCHEMA, "exercises": { "first": first } })).unwrap()
    }

    fn ask_in(stage: &str, progress: &mut Progress) -> String {
        let course = staged_course();
        let stage = course.chapters[0].exercises[0].stage(stage).unwrap();
        next(Paint::plain(), &Series::at_hand(stage, progress), progress, "press h", "go on")
    }

    #[test]
    fn the_stage_at_hand_gives_its_hints_before_the_stage_whose_promise_it_breaks() {
        let mut progress = stored(&[("it_ends", "it_is_retried")], &json!({}));
        let own = "first, stage 3 of 3: Stop, hint 1 of 1\n  a deadline\n";
        let why = "You are at stage 3, and your code breaks a promise of stage 2.\n\n";
        let first = "first, stage 2 of 3: Ask again, hint 1 of 2\n  a loop\n";
        let second = "first, stage 2 of 3: Ask again, hint 2 of 2\n  a timeout\n";
        let end = "There are no more hints. `cargo xtask lesson first/stop` explains the ideas.\ngo on";
        for expected in [
            format!("{own}\nAsk again for the hints of stage 2: press h\n"),
            format!("{why}{first}\nAsk again for a stronger one: press h\n"),
            format!("{why}{second}go on"),
            format!("{own}\n{why}{first}{second}\n{end}"),
        ] {
            assert_eq!(ask_in("stop", &mut progress), expected);
        }
        assert_eq!(progress.entry("first").hints, 3);
    }

    #[test]
    fn hints_of_the_earlier_stage_that_were_read_before_are_offered_and_repeated() {
        let mut progress = stored(&[("it_ends", "it_is_retried")], &json!({ "again": 2 }));
        assert!(ask_in("stop", &mut progress).ends_with("a deadline\n\nAsk again for the hints of stage 2: press h\n"));
        let all = ask_in("stop", &mut progress);
        assert!(all.contains("a timeout") && all.contains("no more hints"), "{all}");
    }

    #[test]
    fn an_earlier_stage_follows_although_a_promise_of_the_stage_at_hand_is_broken_too() {
        let broken = [("it_is_retried", "it_is_paid_once"), ("it_is_paid_once", "it_is_sent")];
        let mut progress = stored(&broken, &json!({ "again": 2 }));
        assert!(ask_in("again", &mut progress).ends_with("hint 1 of 1\n  send it\ngo on"));
        let mut progress = stored(&[("it_is_retried", "it_ends")], &json!({ "again": 2 }));
        assert!(!ask_in("again", &mut progress).contains("a deadline"), "a later stage gives nothing away");
    }
}
