//! `list`: chapters and exercises with their state.
//!
//! The states are those of the last check, because a list has to appear at once. So that it does not claim too much, an
//! exercise whose files have changed since that check is marked.

use std::path::Path;

use course::lookup::Pair;
use course::progress::{self, Progress, source_folder};
use course::route::Route;
use course::syllabus::Followed;
use course::{Chapter, Context, Course, Exercise, Staged, stub, unwritten};
use report::{CheckStatus, ExerciseStatus};
use system::{Exit, Failure, files, wrap};

use crate::cli::ListArgs;

mod menu;
mod syllabus;
mod table;

pub use menu::Menu;
use table::table;

/// What one can ask `--state` for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Of(ExerciseStatus),
    /// The exercise was begun since the last check, or was never checked.
    NotChecked,
    /// A chapter without exercises.
    NotWritten,
}

const STATES: [State; 6] = [
    State::Of(ExerciseStatus::Passed),
    State::Of(ExerciseStatus::Failed),
    State::Of(ExerciseStatus::NotStarted),
    State::NotChecked,
    State::Of(ExerciseStatus::DoesNotCompile),
    State::NotWritten,
];

impl State {
    fn name(self) -> &'static str {
        match self {
            State::Of(status) => status.as_str(),
            State::NotChecked => "not_checked",
            State::NotWritten => "not_written",
        }
    }

    /// The state as of the last check. An exercise that was not started then, or was never checked, may have been begun
    /// since.
    fn of(root: &Path, chapter: &Chapter, exercise: &Exercise, progress: &Progress) -> State {
        let status = progress.status(&exercise.id);
        let begun =
            || text(root, chapter, exercise).is_some_and(|text| stub::is_begun(root, chapter, &exercise.id, &text));
        if status == ExerciseStatus::NotStarted && begun() { State::NotChecked } else { State::Of(status) }
    }

    fn parse(name: &str) -> Result<State, Failure> {
        STATES.into_iter().find(|state| state.name() == name).ok_or_else(|| {
            let names = STATES.map(State::name).join(", ");
            Failure::new(format!("There is no state `{name}`.\n\nThe states are {names}."))
        })
    }
}

/// How wide the list may be in a pipe.
const PIPE_COLUMNS: usize = 120;

/// The `list` command.
///
/// # Errors
///
/// When there is no such state.
pub fn run(context: &Context, args: &ListArgs) -> Result<Exit, Failure> {
    let state = args.state.as_deref().map(State::parse).transpose()?;
    let (followed, syllabus_note) = Followed::or_note(context);
    let (route, note) = Route::load(context, followed.as_ref());
    for note in note.into_iter().chain(syllabus_note) {
        eprintln!("{}", context.paint.fault(&note));
    }
    if state.is_some() || args.all {
        print!("{}", page(context, &route, state));
    } else {
        print!("{}", of_route(context, &route));
    }
    Ok(Exit::Ok)
}

/// The list of the learner's syllabus, or else of the whole course.
pub(crate) fn of_route<'a>(context: &'a Context, route: &Route<'a>) -> String {
    let Some(followed) = route.followed() else { return page(context, route, None) };
    let rows = syllabus::rows(context, followed, route);
    let table = table(&rows, context.paint.is_colour(), context.paint.columns().unwrap_or(PIPE_COLUMNS));
    let bar = progress::bar(route.chapters_passed(), context.course.chapters.len());
    let how_far = show::syllabus::how_far(followed, route.progress());
    let taken = taken(context, route.progress());
    format!("{table}\n\n{taken}{how_far}\n\nThe whole course: cargo xtask list --all\n{bar}\n")
}

fn page<'a>(context: &'a Context, route: &Route<'a>, only: Option<State>) -> String {
    let rows = rows(&context.root, &context.course, route, only);
    let bar = progress::bar(route.chapters_passed(), context.course.chapters.len());
    match only {
        Some(state) if rows.is_empty() => format!("Nothing is {}.\n\n{bar}\n", spoken(state)),
        _ => format!(
            "{}\n\n{}{bar}\n",
            table(&rows, context.paint.is_colour(), context.paint.columns().unwrap_or(PIPE_COLUMNS)),
            taken(context, route.progress())
        ),
    }
}

/// The stages that were taken with `solution --take`, and an empty line; or else nothing.
fn taken(context: &Context, progress: &Progress) -> String {
    let stages = context.course.chapters.iter().flat_map(|chapter| &chapter.exercises).flat_map(|exercise| {
        let taken = progress.entry(&exercise.id).taken;
        exercise.staged().filter(move |it| taken.contains(&it.stage.name))
    });
    let names = Vec::from_iter(stages.map(Staged::target));
    if names.is_empty() {
        return String::new();
    }
    let line = format!("Stages taken from our solution: {}", names.join(", "));
    wrap::hanging(&line, "", "  ", context.paint.columns()) + "\n"
}

fn spoken(state: State) -> String {
    state.name().replace('_', " ")
}

#[derive(Clone)]
struct Row {
    /// The exercise that one goes to by choosing this row.
    exercise: Option<String>,
    id: String,
    title: String,
    /// Whether the title gets a line of its own if there is no room for its column.
    keeps_title: bool,
    state: String,
    /// What follows the state where there is room.
    remark: &'static str,
    points: String,
    checked: String,
    /// Whether the files have changed since the last check.
    has_changed: bool,
    look: Look,
}

impl Row {
    fn heading(id: String, title: String, state: String, look: Look) -> Row {
        let [points, checked] = [String::new(), String::new()];
        Row {
            exercise: None,
            id,
            title,
            keeps_title: false,
            state,
            remark: "",
            points,
            checked,
            has_changed: false,
            look,
        }
    }
}

#[derive(Clone, Copy)]
enum Look {
    Heading,
    State(State),
}

fn rows<'a>(root: &Path, course: &'a Course, route: &Route<'a>, only: Option<State>) -> Vec<Row> {
    let now_s = files::now_s();
    let mut rows = Vec::new();
    let at_hand = route.next().map(|next| &next.exercise.id);
    for chapter in &course.chapters {
        let of_chapter: Vec<Row> = chapter
            .exercises
            .iter()
            .map(|exercise| (exercise, State::of(root, chapter, exercise, route.progress())))
            .filter(|(_, state)| only.is_none_or(|only| only == *state))
            .flat_map(|(exercise, state)| {
                let is_at_work = matches!(state, State::Of(ExerciseStatus::Failed | ExerciseStatus::DoesNotCompile));
                let stages =
                    exercise.staged().filter(move |_| only.is_none() && (is_at_work || at_hand == Some(&exercise.id)));
                [row(root, (chapter, exercise), state, route, now_s)]
                    .into_iter()
                    .chain(stages.map(|it| stage_row(it, route)))
            })
            .collect();
        let unwritten = chapter.exercises.is_empty();
        if only.is_none() || !of_chapter.is_empty() || (unwritten && only == Some(State::NotWritten)) {
            rows.push(heading(chapter, route));
        }
        rows.extend(of_chapter);
    }
    rows
}

/// The row of a chapter. It counts what `check` counts: the required exercises.
fn heading(chapter: &Chapter, route: &Route<'_>) -> Row {
    let required = route.required(chapter).len();
    let passed = required - route.to_do(chapter).len();
    let (state, look) = match chapter.exercises.len() {
        0 => (spoken(State::NotWritten), Look::State(State::NotWritten)),
        _ if route.chapter_passes(chapter) => ("passed".to_owned(), Look::Heading),
        all if all == required => (format!("{passed} of {required} passed"), Look::Heading),
        _ => (format!("{passed} of {required} required passed"), Look::Heading),
    };
    Row::heading(chapter.id.clone(), chapter.title.clone(), state, look)
}

fn text(root: &Path, chapter: &Chapter, exercise: &Exercise) -> Option<String> {
    intake::read(&source_folder(root, chapter).join(format!("{}.rs", exercise.id)), course::source::LIMIT).ok()
}

fn row<'a>(root: &Path, (chapter, exercise): Pair<'a>, state: State, route: &Route<'a>, now_s: u64) -> Row {
    let last = route.progress().entry(&exercise.id).last;
    // A stub that has been checked is not edited in the route's sense, but it may have changed too.
    let has_changed = route.is_edited(&exercise.id) || last.is_some() && state == State::NotChecked;
    let checked = match &last {
        None => "never".to_owned(),
        Some(_) if has_changed => "changed since".to_owned(),
        Some(last) => files::ago(last.checked_at_s, now_s),
    };
    let missing = text(root, chapter, exercise).map_or(0, |text| unwritten::count(&text));
    let has_passed = state == State::Of(ExerciseStatus::Passed);
    let remark = match (exercise.warm_up, !route.is_required((chapter, exercise))) {
        (true, true) if !has_passed => ", a warm-up",
        (_, true) if !has_passed => ", optional",
        _ => "",
    };
    let state_in_words = match (state, route.stage(exercise)) {
        (State::Of(ExerciseStatus::Failed), Some(stage)) => {
            format!("stage {} of {}", stage.number, exercise.stages.len())
        }
        (State::Of(ExerciseStatus::Failed), None) if route.is_done(&exercise.id) => {
            "passed for the syllabus".to_owned()
        }
        (State::Of(ExerciseStatus::Failed), None) if missing > 0 => {
            format!("{}, {missing} todo!() left", spoken(state))
        }
        _ => spoken(state),
    };
    Row {
        exercise: Some(exercise.id.clone()),
        id: format!("  {}", exercise.id),
        title: exercise.title.clone(),
        keeps_title: route.next().is_some_and(|next| next.chapter.id == chapter.id),
        state: state_in_words,
        remark,
        points: format!("{}/{}", last.map_or(0, |last| last.points.earned), exercise.points()),
        checked,
        has_changed,
        look: Look::State(state),
    }
}

/// The row of a stage, below that of an exercise that the learner is at.
fn stage_row<'a>(stage: Staged<'a>, route: &Route<'a>) -> Row {
    let progress = route.progress();
    let progress::Entry { promises, taken, .. } = progress.entry(&stage.exercise.id);
    let kept =
        stage.checks().filter(|check| promises.get(&check.name).is_some_and(|it| it.status == CheckStatus::Holds));
    let earned: u32 = kept.map(|check| check.points).sum();
    let (state, look) = match route.stage(stage.exercise) {
        Some(at_hand) if at_hand.number == stage.number => ("at hand", State::NotChecked),
        _ if earned == stage.points() => ("passed", State::Of(ExerciseStatus::Passed)),
        _ if progress.current_stage(stage.exercise).is_some_and(|it| it.number == stage.number) => {
            ("broken", State::Of(ExerciseStatus::Failed))
        }
        _ => ("later", State::Of(ExerciseStatus::NotStarted)),
    };
    Row {
        exercise: None,
        id: format!("    {} {}", stage.number, stage.stage.name),
        title: stage.stage.title.clone(),
        keeps_title: false,
        state: state.to_owned(),
        remark: if taken.contains(&stage.stage.name) { ", taken" } else { "" },
        points: format!("{earned}/{}", stage.points()),
        checked: String::new(),
        has_changed: false,
        look: Look::State(look),
    }
}

#[cfg(test)]
mod tests {
    use course::progress::{Sources, record};
    use course::samples::{BOTH, course, staged_course, stopped_at_the_second_stage, summary};
    use report::Points;
    use testkit::Scratch;

    use super::*;

    fn listed(scratch: &Scratch, state: Option<&str>) -> String {
        let (progress, _) = Progress::load(&scratch.0);
        let only = state.map(|name| State::parse(name).unwrap());
        let course = course();
        let route = Route::new(&course, None, &progress, &Sources::now(&scratch.0, &course));
        let rows = rows(&scratch.0, &course, &route, only);
        if rows.is_empty() { String::new() } else { table(&rows, false, 80) }
    }

    fn solved(name: &str) -> Scratch {
        let scratch = Scratch::new(name);
        scratch.write("exercises/ch01-one/src/first.rs", "mine");
        let mut summary = summary("first", &BOTH);
        summary.chapters[0].exercises[0].points = Points { earned: 3, possible: 3 };
        assert!(record(&scratch.0, &course(), &Sources::now(&scratch.0, &course()), &summary, &[]).1.is_empty());
        scratch
    }

    #[test]
    fn an_exercise_that_one_is_at_shows_its_stages() {
        let progress = stopped_at_the_second_stage(Progress::default());
        let course = staged_course();
        let route = Route::new(&course, None, &progress, &Sources::default());
        let listed = table(&rows(&Scratch::new("list-stages").0, &course, &route, None), false, 120);
        let lines: Vec<String> =
            listed.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
        assert!(lines[2].starts_with("first First stage 2 of 3 2/7"), "{listed}");
        assert_eq!(
            lines[3..6],
            ["1 once Ask once passed 1/1", "2 again Ask again at hand 1/3", "3 stop Stop later 0/3"]
        );
    }

    #[test]
    fn stages_of_a_later_week_that_no_check_has_reached_are_not_called_not_started() {
        let scratch = Scratch::new("list-later-week");
        for week in [1, 3] {
            let text = format!("exercise = [{{ id = 'first', up_to = {} }}]", if week == 1 { 2 } else { 3 });
            scratch.write(format!("docs/syllabuses/term/week-0{week}.toml"), text);
        }
        scratch.write("docs/syllabuses/term.md", "# A term\n");
        let context = Context { root: scratch.0.clone(), course: staged_course(), paint: system::Paint::plain() };
        let choice = course::syllabus::choice::ChosenSyllabus { name: Some("term".to_owned()), week: None };
        let followed = Followed::of(&context, &choice).unwrap().unwrap();
        let last_state = |progress| {
            let route = Route::new(&context.course, Some(&followed), &progress, &Sources::default());
            syllabus::rows(&context, &followed, &route).pop().unwrap().state
        };
        assert_eq!(last_state(Progress::default()), "not started");
        assert_eq!(last_state(stopped_at_the_second_stage(Progress::default())), "not checked");
    }

    #[test]
    fn chapters_and_exercises_are_listed_with_their_state() {
        let expected = [
            "                 State          Points   Last check",
            "ch01      One      1 of 2 passed",
            "  first   First    passed            3/3   just now",
            "  second  Second   not started       0/1   never",
            "ch02      Two      not written",
        ];
        let squeeze = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ");
        let listed = listed(&solved("list"), None);
        assert_eq!(listed.lines().map(squeeze).collect::<Vec<_>>(), expected.map(squeeze), "{listed}");
    }

    #[test]
    fn a_chapter_counts_only_its_required_exercises_as_check_does() {
        let scratch = solved("list-required");
        let state = |further: usize| {
            let mut course = course();
            course.chapters[0].exercises[further].further = true;
            let route = Route::new(&course, None, &Progress::load(&scratch.0).0, &Sources::now(&scratch.0, &course));
            heading(&course.chapters[0], &route).state
        };
        assert_eq!([state(0), state(1)], ["0 of 1 required passed", "passed"]);
    }

    #[test]
    fn what_was_begun_and_never_checked_is_not_called_not_started() {
        let scratch = Scratch::new("list-begun");
        scratch.write("harness/ch01/src/first/stub.rs", "todo!()\n");
        let state = |text: &str| {
            scratch.write("exercises/ch01-one/src/first.rs", text);
            listed(&scratch, None).lines().nth(2).unwrap().split_whitespace().skip(2).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(state("// a comment\ntodo!()\n"), "not started 0/3 never");
        assert_eq!(state("2\n"), "not checked 0/3 never");
        assert!(listed(&scratch, Some("not_checked")).contains("first"));
        assert!(!listed(&scratch, Some("not_started")).contains("first"));
    }

    #[test]
    fn a_failed_exercise_says_how_much_is_not_written() {
        let scratch = Scratch::new("list-todo");
        scratch.write("exercises/ch01-one/src/first.rs", "fn f() { 1 }\nfn join() { todo!() }\n");
        let failed = summary("first", &[("p", CheckStatus::NotImplemented), ("q", CheckStatus::NotImplemented)]);
        assert!(record(&scratch.0, &course(), &Sources::now(&scratch.0, &course()), &failed, &[]).1.is_empty());
        let listed = listed(&scratch, None);
        assert!(listed.contains("failed, 1 todo!() left"), "{listed}");
    }

    #[test]
    fn an_exercise_that_was_edited_is_marked() {
        let scratch = solved("list-edited");
        scratch.write("exercises/ch01-one/src/first/part.rs", "more");
        assert!(listed(&scratch, None).lines().nth(2).unwrap().ends_with("changed since"));
    }

    #[test]
    fn a_state_leaves_only_its_exercises_and_their_chapters() {
        let scratch = solved("list-states");
        let ids = |state: &str| {
            let listed = listed(&scratch, Some(state));
            listed.lines().skip(1).map(|line| line.split_whitespace().next().unwrap().to_owned()).collect::<Vec<_>>()
        };
        assert_eq!(ids("passed"), ["ch01", "first"]);
        assert_eq!(ids("not_started"), ["ch01", "second"]);
        assert_eq!(ids("not_written"), ["ch02"]);
        assert!(ids("failed").is_empty());
        assert!(State::parse("done").unwrap_err().to_string().contains("does_not_compile"));
    }

    #[test]
    fn a_pipe_gets_no_colour_and_no_line_is_longer_than_eighty_columns() {
        let long = Row {
            exercise: None,
            id: "  a_rather_long_exercise_id".to_owned(),
            title: "A title that has a good deal more words than any of the others".to_owned(),
            keeps_title: true,
            state: "does not compile".to_owned(),
            remark: "",
            has_changed: false,
            points: "12/12".to_owned(),
            checked: "59 minutes ago".to_owned(),
            look: Look::Heading,
        };
        let plain = table(&[long], false, 80);
        assert!(!plain.contains('\u{1b}'));
        assert!(plain.lines().all(|line| system::wrap::columns(line) <= 80), "{plain}");
        assert!(plain.contains("  a_rather_long_exercise_id "), "{plain}");
    }
}
