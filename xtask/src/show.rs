//! How results look to a person.
//!
//! A run of the whole course answers two questions: where do I stand, and what do I do next. So it shows one line per
//! exercise and tells one story, the one with the fewest faults. A learner who names an exercise also gets a sentence
//! about each other broken promise.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use report::text::sentence;
use report::{ChapterResult, CheckResult, CheckStatus, Counterexample, ExerciseResult, ExerciseStatus, Style, Summary};

use crate::grade::Request;
use crate::progress::Progress;
use crate::source::Source;
use crate::{Context, Paint, checkout, play, wrap};

/// How many lines of a learner's prints are shown.
const PRINTED_LINES: usize = 15;

/// With more entries than this, similar ones are only counted.
const FEW_ENTRIES: usize = 12;

/// How many lines of rustc's messages are shown in a run that did not ask for the exercise.
const COMPILER_LINES: usize = 60;

/// The state of an exercise that is partly written, while every check still reaches a `todo!()`.
pub const UNFINISHED: &str = "begun, but not finished";

/// The whole of what `check` prints; the last line is the score.
pub fn summary(context: &Context, request: &Request<'_>, summary: &Summary) -> String {
    let mut out = String::new();
    for chapter in &summary.chapters {
        out.push_str(&chapter_lines(context, chapter));
    }
    if request.selection.explicit {
        for exercise in summary.exercises() {
            let _ = write!(out, "\n{}", details(context, exercise));
        }
    } else if let Some(first) = at_work(summary) {
        let _ = write!(out, "\n{}", first_story(context, first));
    }
    let _ = write!(out, "\n{}", next(context, request, summary));
    let _ = writeln!(out, "{}", score(summary));
    out
}

/// The first exercise that somebody has begun and that doesn't pass.
fn at_work(summary: &Summary) -> Option<&ExerciseResult> {
    let open = |status| !matches!(status, ExerciseStatus::Passed | ExerciseStatus::NotStarted);
    summary.exercises().find(|exercise| open(exercise.status))
}

/// `3 of 10 chapters passed`.
pub fn score(summary: &Summary) -> String {
    format!("{} of {} chapters passed", summary.chapters_passed, summary.chapters_total)
}

fn chapter_lines(context: &Context, chapter: &ChapterResult) -> String {
    let paint = context.paint;
    let title = format!("{} {}", chapter.id, chapter.title);
    if chapter.exercises.is_empty() {
        return format!("{}\n", paint.dim(&format!("{title}: not written yet")));
    }
    let mut out = format!("{}\n", paint.strong(&title));
    let wide = |text: fn(&ExerciseResult) -> &str| {
        chapter.exercises.iter().map(|exercise| text(exercise).chars().count()).max().unwrap_or(0)
    };
    let (id_wide, title_wide) = (wide(|exercise| &exercise.id), wide(|exercise| &exercise.title));
    let line = |exercise: &ExerciseResult, paint: Paint, with_title: bool| {
        let points = format!("{:>2}/{}", exercise.points.earned, exercise.points.possible);
        let title = if with_title { format!("{:title_wide$}  ", exercise.title) } else { String::new() };
        format!("  {} {:id_wide$}  {title}{points:>5}  {}", mark(paint, exercise), exercise.id, state(paint, exercise))
    };
    let fits =
        |exercise| paint.columns().is_none_or(|most| wrap::columns(&line(exercise, Paint::plain(), true)) <= most);
    let with_titles = chapter.exercises.iter().all(fits);
    for exercise in &chapter.exercises {
        let _ = writeln!(out, "{}", line(exercise, paint, with_titles));
    }
    out
}

fn mark(paint: Paint, exercise: &ExerciseResult) -> String {
    match exercise.status {
        _ if exercise.is_unfinished() => paint.fault("·"),
        ExerciseStatus::Passed => paint.good("✓"),
        ExerciseStatus::Failed => paint.bad("✗"),
        ExerciseStatus::NotStarted => paint.dim("·"),
        ExerciseStatus::DoesNotCompile => paint.bad("!"),
    }
}

/// The state in words, for readers without colours.
fn state(paint: Paint, exercise: &ExerciseResult) -> String {
    let kept = exercise.checks.iter().filter(|check| check.holds()).count();
    match exercise.status {
        ExerciseStatus::Passed if exercise.notes.is_empty() => paint.good("passed"),
        ExerciseStatus::Passed => {
            format!("{}, with a note: cargo xtask check {}", paint.good("passed"), exercise.id)
        }
        _ if exercise.is_unfinished() => paint.fault(UNFINISHED),
        ExerciseStatus::Failed => paint.bad(&format!("{kept} of {} promises kept", exercise.checks.len())),
        ExerciseStatus::NotStarted => paint.dim("not started"),
        ExerciseStatus::DoesNotCompile => paint.bad("does not compile"),
    }
}

/// Each promise of an exercise with its verdict, the whole story with the fewest faults, and a sentence about each of
/// the others. They often break for the same reason, and nobody reads a dozen stories at once.
pub fn details(context: &Context, exercise: &ExerciseResult) -> String {
    let paint = context.paint;
    let mut out = opening(paint, exercise);
    let first = most_telling(exercise);
    if let Some(first) = first {
        let _ = write!(out, "\n{}", story(context, exercise, first));
    }
    let other = |check: &&CheckResult| tells_something(check) && first.is_none_or(|first| first.name != check.name);
    let others: Vec<&CheckResult> = exercise.checks.iter().filter(other).collect();
    if let Some(one) = others.last() {
        let _ = writeln!(out, "\n{}", paint.strong("Also:"));
        for (nth, check) in others.iter().enumerate() {
            let alike = |other: &&&CheckResult| other.message == check.message;
            if others[..nth].iter().any(|other| alike(&other)) {
                continue;
            }
            out.push('\n');
            for check in others[nth..].iter().filter(alike) {
                let _ = writeln!(out, "  {}{}", sentence(&check.name), check_state(paint, check));
            }
            out.push_str(&wrapped(paint, &check.message, "    "));
        }
        let _ = writeln!(out, "\n  the whole story of one: cargo xtask check {}/{}", exercise.id, one.name);
        if let Some((folder, _)) = others.iter().find_map(|check| check.page.as_ref()?.rsplit_once('/')) {
            let _ = writeln!(out, "  a page for each story:  {folder}");
        }
    }
    out.push_str(&notes(paint, exercise));
    out
}

/// The promise whose story is worth telling. Of the promises that were seen to break, it is the one that needs the
/// fewest faults, because often they all break for the same reason. Otherwise it is the first that isn't kept. A
/// promise without a verdict is often only a side effect of another broken one.
fn most_telling(exercise: &ExerciseResult) -> Option<&CheckResult> {
    // A panic is often caused by the bug that another promise is about.
    let faults = |check: &&CheckResult| {
        let faults = check.counterexample.as_ref().map_or(usize::MAX, |example| example.schedule.len());
        (faults, check.status == CheckStatus::Panicked)
    };
    let open = || exercise.checks.iter().filter(|check| tells_something(check));
    open().filter(|check| check.status != CheckStatus::Undecided).min_by_key(faults).or_else(|| open().next())
}

/// What one can take in between two saves: one story, and then each promise with its verdict. The story is first,
/// because the list alone can fill a screen.
pub fn glance(context: &Context, exercise: &ExerciseResult) -> String {
    let (list, notes) = (opening(context.paint, exercise), notes(context.paint, exercise));
    match most_telling(exercise) {
        Some(check) => format!("{}{notes}\n{list}", story(context, exercise, check)),
        None => list + &notes,
    }
}

/// Each promise with its verdict, or what rustc says.
fn opening(paint: Paint, exercise: &ExerciseResult) -> String {
    if exercise.status == ExerciseStatus::DoesNotCompile {
        return format!("{}\n\n{}\n", heading(paint, exercise, "does not compile"), exercise.compiler.trim_end());
    }
    let mut out = format!("{}\n", paint.strong(&exercise.id));
    for check in &exercise.checks {
        let _ = writeln!(out, "  {} {}{}", check_mark(paint, check), sentence(&check.name), check_state(paint, check));
        if check.holds() && !check.message.is_empty() {
            let lines = wrap::hanging(&check.message, "      ", "      ", paint.columns());
            out.push_str(&styled(paint, Style::Dim, &lines));
        }
    }
    out
}

/// The one story that is told where nobody asked for the exercise.
fn first_story(context: &Context, exercise: &ExerciseResult) -> String {
    let paint = context.paint;
    let mut out = String::new();
    if exercise.status == ExerciseStatus::DoesNotCompile {
        let _ = writeln!(out, "{}\n", heading(paint, exercise, "does not compile"));
        let lines: Vec<&str> = exercise.compiler.lines().collect();
        lines.iter().take(COMPILER_LINES).for_each(|line| out.extend([line, "\n"]));
        if lines.len() > COMPILER_LINES {
            let _ = writeln!(out, "… `cargo xtask check {}` shows the rest", exercise.id);
        }
    } else if let Some(check) = most_telling(exercise) {
        out.push_str(&story(context, exercise, check));
    } else {
        let _ = writeln!(out, "{} {UNFINISHED}", paint.strong(&format!("{}:", exercise.id)));
    }
    out.push_str(&notes(paint, exercise));
    out
}

fn heading(paint: Paint, exercise: &ExerciseResult, what: &str) -> String {
    format!("{} {}", paint.strong(&format!("{}:", exercise.id)), paint.bad(what))
}

fn check_mark(paint: Paint, check: &CheckResult) -> String {
    match check.status {
        CheckStatus::Holds => paint.good("✓"),
        CheckStatus::NotImplemented => paint.dim("·"),
        CheckStatus::Undecided => paint.fault("?"),
        _ => paint.bad("✗"),
    }
}

fn check_state(paint: Paint, check: &CheckResult) -> String {
    match check.status {
        CheckStatus::Holds => String::new(),
        CheckStatus::Violated => paint.bad("  broken"),
        CheckStatus::Undecided => paint.fault("  undecided"),
        CheckStatus::Panicked => paint.bad("  panicked"),
        CheckStatus::TimedOut => paint.bad("  timed out"),
        CheckStatus::Aborted => paint.bad("  aborted"),
        CheckStatus::NotImplemented => paint.dim("  not implemented"),
    }
}

/// A `todo!()` needs no story.
fn tells_something(check: &CheckResult) -> bool {
    !check.holds() && check.status != CheckStatus::NotImplemented
}

/// What there is to tell about a promise that is not kept.
pub fn story(context: &Context, exercise: &ExerciseResult, check: &CheckResult) -> String {
    let paint = context.paint;
    let what = check_state(paint, check);
    let mut out = format!("{} {}{what}\n", paint.strong(&format!("{}:", exercise.id)), sentence(&check.name));
    let happened = check.counterexample.as_ref().map_or("", |example| example.happened.as_str());
    let message = Some(check.message.as_str()).filter(|message| *message != happened);
    for paragraph in [happened].into_iter().chain(message).filter(|text| !text.is_empty()) {
        let _ = write!(out, "\n{}", wrapped(paint, paragraph, "  "));
    }
    if let Some(example) = &check.counterexample {
        out.push_str(&counterexample(paint, example));
    }
    out.push_str(&printed(paint, &check.printed));
    out.push_str(&pointers(context, exercise, check));
    out
}

fn counterexample(paint: Paint, example: &Counterexample) -> String {
    let mut out = String::new();
    if !example.expected.is_empty() || !example.actual.is_empty() {
        let _ = write!(out, "\n{}", labelled(paint, "expected", &example.expected));
        out.push_str(&labelled(paint, "actual  ", &example.actual));
    }
    if !example.schedule.is_empty() {
        let _ = writeln!(out, "\n  {}", paint.dim("what it takes"));
        for (entry, others) in kinds(&example.schedule) {
            for line in entry.lines() {
                out.push_str(&styled(paint, Style::Fault, &wrap::hanging(line, "    ", "      ", paint.columns())));
            }
            if others > 0 {
                let _ = writeln!(out, "      {}", paint.dim(&format!("and {others} more like it")));
            }
        }
    }
    for drawing in example.intervals.iter().chain([&example.diagram]).filter(|drawing| !drawing.is_empty()) {
        let _ = write!(out, "\n{}", paint.text(drawing, "  "));
    }
    out
}

/// All entries, if there are few. Otherwise the first of each group that differs only in numbers, and how many others
/// the group has.
fn kinds(schedule: &[String]) -> Vec<(&str, usize)> {
    let mut kinds: Vec<(&str, usize)> = Vec::new();
    let mut places: BTreeMap<String, usize> = BTreeMap::new();
    for entry in schedule {
        let words: String = entry.chars().filter(|c| !c.is_ascii_digit()).collect();
        match places.get(&words).filter(|_| schedule.len() > FEW_ENTRIES) {
            Some(place) => kinds[*place].1 += 1,
            None => {
                places.insert(words, kinds.len());
                kinds.push((entry, 0));
            }
        }
    }
    kinds
}

/// A value after its label, further lines below each other.
fn labelled(paint: Paint, label: &str, value: &str) -> String {
    const BELOW: &str = "            ";
    let value = if value.is_empty() { "(nothing)" } else { value };
    let lines: String = value.lines().map(|line| wrap::hanging(line, BELOW, BELOW, paint.columns())).collect();
    lines.replacen(BELOW, &format!("  {}  ", paint.dim(label)), 1)
}

/// Each line in that style, after its indentation.
fn styled(paint: Paint, style: Style, lines: &str) -> String {
    let line = |line: &str| {
        let (indent, text) = line.split_at(line.len() - line.trim_start().len());
        format!("{indent}{}\n", paint.style(style, text))
    };
    lines.lines().map(line).collect()
}

fn printed(paint: Paint, printed: &str) -> String {
    if printed.trim().is_empty() {
        return String::new();
    }
    let mut out = format!("\n  {}\n", paint.dim("your code printed"));
    let lines: Vec<&str> = printed.lines().collect();
    for line in lines.iter().take(PRINTED_LINES) {
        let _ = writeln!(out, "    {line}");
    }
    if lines.len() > PRINTED_LINES {
        let _ = writeln!(
            out,
            "    {}",
            paint.dim(&format!("… and {} more; --json has them all", lines.len() - PRINTED_LINES))
        );
    }
    out
}

fn pointers(context: &Context, exercise: &ExerciseResult, check: &CheckResult) -> String {
    let paint = context.paint;
    let mut out = String::from("\n");
    if let Some(token) = &check.replay {
        let _ = writeln!(out, "  {} cargo xtask replay {token}", paint.dim("again: "));
    }
    if let Some(page) = &check.page {
        let _ = writeln!(out, "  {} {page}", paint.dim("page:  "));
        // Laws about functions have no run to open.
        let has_run =
            check.counterexample.as_ref().is_some_and(|example| !example.diagram.to_plain().trim().is_empty());
        if let Some(token) = &check.replay
            && has_run
            && play::has_nodes(context, &exercise.id)
        {
            let _ = writeln!(out, "  {} cargo xtask play {token}", paint.dim("play:  "));
        }
    }
    let lesson = check.counterexample.as_ref().map(|example| example.lesson.clone()).filter(|place| !place.is_empty());
    let place = lesson.or_else(|| {
        let (chapter, _) = context.course.exercise(&exercise.id)?;
        Some(format!("{}#{}", chapter.id, exercise.id))
    });
    if let Some(place) = place {
        let _ = writeln!(out, "  {} cargo xtask lesson {place}", paint.dim("lesson:"));
    }
    out
}

fn notes(paint: Paint, exercise: &ExerciseResult) -> String {
    let mut out = String::new();
    for note in &exercise.notes {
        let _ = write!(out, "\n{}", wrapped(paint, &format!("{} {note}", paint.fault("note:")), "  "));
    }
    out
}

/// What to do now.
fn next(context: &Context, request: &Request<'_>, summary: &Summary) -> String {
    if request.source != Source::Exercises {
        return String::new();
    }
    let open = |exercise: &&ExerciseResult| exercise.status != ExerciseStatus::Passed;
    let Some(first) = at_work(summary).or_else(|| summary.exercises().find(open)) else {
        return solved(context, summary);
    };
    let Some((chapter, _)) = context.course.exercise(&first.id) else { return String::new() };
    let file = request.source.unit(&context.root, chapter, &first.id).file;
    let file = checkout::relative(&context.root, &file);
    let untouched = summary.exercises().all(|exercise| exercise.status == ExerciseStatus::NotStarted);
    if untouched && !request.selection.explicit {
        return welcome(context.paint, &chapter.id, &first.id, &file);
    }
    let id = &first.id;
    match first.status {
        ExerciseStatus::NotStarted => taught(&file, &chapter.id, id),
        _ => format!("next: {file}\n      then `cargo xtask check {id}`\n      stuck? `cargo xtask hint {id}`\n"),
    }
}

/// What there is to say to somebody who has solved everything that was asked for, and what comes next in the course.
fn solved(context: &Context, summary: &Summary) -> String {
    let words = summary.exercises().filter_map(|exercise| Some(&context.course.exercise(&exercise.id)?.1.solved));
    let words: String =
        words.filter(|words| !words.is_empty()).map(|words| wrapped(context.paint, words, "") + "\n").collect();
    let (progress, _) = Progress::load(&context.root);
    let next = progress.at_hand(&context.course).map(|(chapter, exercise)| {
        let file = Source::Exercises.unit(&context.root, chapter, &exercise.id).file;
        taught(&checkout::relative(&context.root, &file), &chapter.id, &exercise.id)
    });
    words + &next.unwrap_or_default()
}

fn taught(file: &str, chapter: &str, id: &str) -> String {
    format!("next: {file}\n      `cargo xtask lesson {chapter}#{id}` teaches it\n")
}

fn welcome(paint: Paint, chapter: &str, id: &str, file: &str) -> String {
    let command = |text: String| paint.strong(&text);
    format!(
        "Nothing is solved yet, so begin here:\n\n  \
           1. read how the course works   {}\n  \
           2. read the first lesson       {}\n  \
           3. open the first exercise\n     {}\n  \
           4. see how you do              {}\n     \
              or on every save            {}\n\n",
        command("cargo xtask lesson introduction".to_owned()),
        command(format!("cargo xtask lesson {chapter}")),
        command(file.to_owned()),
        command(format!("cargo xtask check {id}")),
        command("cargo xtask watch".to_owned()),
    )
}

/// Prose at the width of the terminal, after `indent`.
fn wrapped(paint: Paint, text: &str, indent: &str) -> String {
    wrap::paragraphs(text, indent, paint.columns().map_or(80, |columns| columns.min(100)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use report::{Points, Text};

    fn context() -> Context {
        let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the course").to_owned();
        let course = crate::Course::load(&root).expect("our own course.toml is well-formed");
        Context { root, course, paint: Paint::plain() }
    }

    fn broken() -> ExerciseResult {
        let mut check = CheckResult::new("a_reply_comes", CheckStatus::Violated, "no reply came");
        check.replay = Some("flaky_rpc/a_reply_comes@1.0.all.00".to_owned());
        check.printed = "my own print".to_owned();
        check.page = Some(".faultlines/stories/flaky_rpc/a_reply_comes.html".to_owned());
        check.counterexample = Some(Counterexample {
            happened: "no reply came".to_owned(),
            expected: "a reply".to_owned(),
            actual: "first line\nsecond line".to_owned(),
            schedule: vec!["the first request is lost".to_owned()],
            entries_before: 4,
            diagram: Text::plain("client ──▶ server"),
            intervals: Some(Text::plain("read → 1 ├──┤")),
            lesson: "ch01#flaky_rpc".to_owned(),
        });
        ExerciseResult {
            id: "flaky_rpc".to_owned(),
            title: "The network is reliable".to_owned(),
            status: ExerciseStatus::Failed,
            points: Points { earned: 0, possible: 1 },
            checks: vec![check],
            stages: Vec::new(),
            compiler: String::new(),
            notes: Vec::new(),
        }
    }

    #[test]
    fn a_story_answers_in_the_order_in_which_one_asks() {
        let exercise = broken();
        let told = story(&context(), &exercise, &exercise.checks[0]);
        let expected = "\
flaky_rpc: A reply comes  broken

  no reply came

  expected  a reply
  actual    first line
            second line

  what it takes
    the first request is lost

  read → 1 ├──┤

  client ──▶ server

  your code printed
    my own print

  again:  cargo xtask replay flaky_rpc/a_reply_comes@1.0.all.00
  page:   .faultlines/stories/flaky_rpc/a_reply_comes.html
  lesson: cargo xtask lesson ch01#flaky_rpc
";
        assert_eq!(told, expected);
    }

    #[test]
    fn what_several_promises_have_to_say_is_said_once() {
        let mut exercise = broken();
        for name in ["another_one", "a_third"] {
            exercise.checks.push(CheckResult { name: name.to_owned(), ..exercise.checks[0].clone() });
        }
        let told = details(&context(), &exercise);
        assert!(told.contains("Also:\n\n  Another one  broken\n  A third  broken\n    no reply came\n"), "{told}");
    }

    #[test]
    fn an_entry_of_several_lines_stays_below_its_heading() {
        let mut exercise = broken();
        let example = exercise.checks[0].counterexample.as_mut().expect("a broken promise has a story");
        example.schedule = vec!["the value\n{\n  7\n}".to_owned()];
        let told = details(&context(), &exercise);
        assert!(told.contains("  what it takes\n    the value\n    {\n      7\n    }\n"), "{told}");
    }

    #[test]
    fn of_many_entries_those_that_differ_in_numbers_are_counted() {
        let mut exercise = broken();
        let example = exercise.checks[0].counterexample.as_mut().expect("a broken promise has a story");
        example.schedule = (1..=20).map(|client| format!("client {client} asks")).collect();
        example.schedule.insert(1, "n1 crashes".to_owned());
        let told = details(&context(), &exercise);
        let expected = "  what it takes\n    client 1 asks\n      and 19 more like it\n    n1 crashes\n\n";
        assert!(told.contains(expected), "{told}");
    }

    #[test]
    fn only_the_first_story_is_told_whole_and_the_others_in_a_sentence() {
        let mut exercise = broken();
        exercise.checks.push(CheckResult { name: "another_one".to_owned(), ..exercise.checks[0].clone() });
        let told = details(&context(), &exercise);
        assert_eq!(told.matches("client ──▶ server").count(), 1);
        assert_eq!(told.matches("what it takes").count(), 1);
        assert!(told.contains("Also:\n\n  Another one  broken\n    no reply came\n"), "{told}");
        assert!(told.contains("cargo xtask check flaky_rpc/another_one"));
        assert!(told.contains("a page for each story:  .faultlines/stories/flaky_rpc\n"), "{told}");
    }

    #[test]
    fn what_was_seen_to_break_is_told_before_what_has_no_verdict() {
        let mut exercise = broken();
        let unclear = CheckResult::new("an_earlier_one", CheckStatus::Undecided, "No verdict");
        exercise.checks.insert(0, unclear);
        let told = details(&context(), &exercise);
        assert!(told.contains("what it takes"), "{told}");
        assert!(told.contains("Also:\n\n  An earlier one  undecided\n"), "{told}");
    }

    #[test]
    fn who_has_solved_the_last_exercise_is_told_what_that_is() {
        let summary = |id: &str| {
            let exercise = ExerciseResult { id: id.to_owned(), status: ExerciseStatus::Passed, ..broken() };
            let chapter = report::ChapterResult {
                id: "ch10".to_owned(),
                title: String::new(),
                passed: false,
                exercises: vec![exercise],
            };
            Summary::new(vec![chapter], 10)
        };
        assert!(solved(&context(), &summary("coherent_store")).starts_with("You have built a store"));
        assert!(!solved(&context(), &summary("byzantine_broadcast")).contains("You have built"));
    }

    #[test]
    fn between_two_saves_the_story_comes_before_the_list() {
        let told = glance(&context(), &broken());
        assert!(
            told.starts_with("flaky_rpc: A reply comes  broken\n") && told.ends_with("✗ A reply comes  broken\n"),
            "{told}"
        );
    }

    #[test]
    fn a_todo_needs_no_story() {
        let mut exercise = broken();
        exercise.checks[0] = CheckResult::new("a_reply_comes", CheckStatus::NotImplemented, "not yet implemented");
        assert_eq!(details(&context(), &exercise), "flaky_rpc\n  · A reply comes  not implemented\n");
    }
}
