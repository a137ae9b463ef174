//! Whether the examples and puzzles of a lesson go as they say.

use std::path::Path;

use course::lesson_plays::{self, Example, LessonPlays, Puzzle, Step};
use course::{Context, playable, recorded_runs};
use report::play::{Answer, EndKind, Request};
use serde::Deserialize;
use supervise::play;

use super::specimen::{Collection, Kind, Specimen};

/// For how long the nodes of a puzzle have to keep all promises if nobody makes a move, in milliseconds.
const UNTOUCHED_MS: u64 = 10_000;

/// Plays a request with a mutant, or with the solution.
type Player<'a> = &'a dyn Fn(Option<&str>, &Request) -> Result<Answer, String>;

/// What an example or a puzzle needs of [`Answer::run`].
#[derive(Deserialize)]
struct Run {
    events: Vec<Event>,
    messages: Vec<Message>,
}

#[derive(Deserialize)]
struct Event {
    at_us: u64,
    text: Option<String>,
    message: Option<usize>,
}

#[derive(Deserialize)]
struct Message {
    label: String,
}

/// What is wrong with the examples and puzzles of an exercise. `program` has its specimens.
pub(super) fn problems(context: &Context, collection: &Collection<'_>, program: &Path) -> Vec<String> {
    let id = &collection.exercise.id;
    if !playable::has_nodes(context, id) {
        return recorded_problems(&context.root, id);
    }
    let play = |mutant: Option<&str>, request: &Request| {
        let is_it = |it: &&Specimen| match mutant {
            Some(name) => it.mutant().is_some_and(|mutant| mutant.name == name),
            None => it.kind == Kind::Solution,
        };
        let specimen = collection.specimens.iter().find(is_it);
        let specimen = specimen.ok_or_else(|| format!("there is no mutant `{}`", mutant.unwrap_or_default()))?;
        play::with(program, &specimen.guest.name, context.course.budget, request).map_err(|why| why.to_string())
    };
    match LessonPlays::load(&context.root, id) {
        Ok(plays) => flaws(&plays, &play).iter().map(|flaw| format!("{}: {flaw}", lesson_plays::path(id))).collect(),
        Err(why) => vec![why],
    }
}

/// What is wrong with the examples of an exercise without nodes: each step must show what it says in the recorded run.
fn recorded_problems(root: &Path, id: &str) -> Vec<String> {
    let flaw = |Example { name, run, steps, .. }: &Example| {
        let run = serde_json::from_str(run.as_ref()?).map_err(|error| format!("its run can't be used: {error}"));
        let why = run.and_then(|run| are_shown(steps, &run)).err()?;
        Some(format!("{}: `{name}`: {why}", lesson_plays::path(id)))
    };
    match recorded_runs::load(root, id) {
        Ok(plays) => plays.examples.iter().filter_map(flaw).collect(),
        Err(why) => vec![why],
    }
}

fn flaws(plays: &LessonPlays, play: Player<'_>) -> Vec<String> {
    let examples = plays.examples.iter().map(|example| (&example.name, follow(example, play)));
    let puzzles = plays.puzzles.iter().map(|puzzle| (&puzzle.name, solve(puzzle, play)));
    examples.chain(puzzles).filter_map(|(name, went)| Some(format!("`{name}`: {}", went.err()?))).collect()
}

/// Plays the steps: each move has an effect, and each step shows what it says.
fn play_steps(
    mutant: Option<&str>,
    start: Option<&str>,
    steps: &[Step],
    play: Player<'_>,
) -> Result<(Answer, Run), String> {
    let request = lesson_plays::request(start, steps);
    let answer = play(mutant, &request)?;
    if let Some((made, why)) = answer.moves.iter().find_map(|made| Some((made, made.no_effect.as_ref()?))) {
        return Err(format!("\"{}\" has no effect: {why}", made.words));
    }
    if let Some(end) = answer.end.as_ref().filter(|end| end.kind != EndKind::Bound) {
        return Err(format!("a browser can't play code that panics. {}", end.words));
    }
    let run: Run = serde_json::from_str(&answer.run).expect("`render` has written the run");
    are_shown(steps, &run)?;
    Ok((answer, run))
}

/// Under these steps, the solution breaks the `expected` promise, or else none.
fn judge_solution(start: Option<&str>, steps: &[Step], expected: Option<&str>, play: Player<'_>) -> Result<(), String> {
    let answer = play(None, &lesson_plays::request(start, steps))?;
    match (broken(&answer), expected) {
        (Some(name), _) if Some(name) != expected => Err(format!("the solution breaks `{name}` under these moves")),
        (None, Some(name)) => Err(format!("the solution keeps `{name}`, although `solution_breaks` names it")),
        _ => Ok(()),
    }
}

fn follow(example: &Example, play: Player<'_>) -> Result<(), String> {
    let Example { mutant, start, solution_breaks, steps, .. } = example;
    play_steps(mutant.as_deref(), start.as_deref(), steps, play)?;
    judge_solution(start.as_deref(), steps, solution_breaks.as_deref(), play)
}

fn are_shown(steps: &[Step], run: &Run) -> Result<(), String> {
    let befores = [None].into_iter().chain(steps.iter().map(|step| Some(step.at_us)));
    steps.iter().zip(befores).try_for_each(|(step, before_us)| is_shown(step, before_us, run))
}

fn is_shown(Step { at_us, moves, shows, .. }: &Step, before_us: Option<u64>, run: &Run) -> Result<(), String> {
    let events = run.events.iter().filter(|event| Some(event.at_us) > before_us && event.at_us <= *at_us);
    let mut texts = events.flat_map(|it| it.text.iter().chain(it.message.map(|message| &run.messages[message].label)));
    match shows {
        Some(words) if !texts.any(|text| text.contains(words)) => {
            Err(format!("nothing shows \"{words}\" in the step at {at_us}; has the run changed?"))
        }
        None if moves.is_empty() && *at_us > 0 => Err(format!("the step at {at_us} needs `moves` or `shows`")),
        _ => Ok(()),
    }
}

/// The way has no move before the puzzle opens, and breaks the promise by its last step. Doing nothing breaks none.
fn solve(puzzle: &Puzzle, play: Player<'_>) -> Result<(), String> {
    let Puzzle { mutant, start, opens_at_us, breaks, steps, .. } = puzzle;
    if let Some(Step { at_us, .. }) = steps.iter().find(|step| step.at_us < *opens_at_us && !step.moves.is_empty()) {
        return Err(format!(
            "the step at {at_us} has a move before the puzzle opens at {opens_at_us}; \
             make the move later, or lower `opens_at_us`"
        ));
    }
    let (answer, run) = play_steps(Some(mutant), start.as_deref(), steps, play)?;
    judge_solution(start.as_deref(), steps, None, play)?;
    let violation = answer.promises.iter().find(|it| it.name == *breaks).and_then(|it| it.broken.as_ref());
    let at_us = violation.and_then(|violation| run.events.get(violation.event as usize)).map(|event| event.at_us);
    if at_us.is_none() || at_us > steps.last().map(|last| last.at_us) {
        return Err(format!("`{breaks}` is not broken by the last step: {}", answer.token));
    }
    let untouched = play(Some(mutant), &Request { token: start.clone(), moves: Vec::new(), until_ms: UNTOUCHED_MS })?;
    broken(&untouched).map_or(Ok(()), |name| Err(format!("`{name}` breaks without any move, so it is no puzzle")))
}

fn broken(answer: &Answer) -> Option<&str> {
    answer.promises.iter().find(|promise| promise.broken.is_some()).map(|promise| promise.name.as_str())
}

#[cfg(test)]
mod tests {
    use report::play::{PromiseResult, PromiseViolation};
    use testkit::Scratch;

    use super::*;

    const PUZZLE: &str = r#"
        [[puzzle]]
        name = "p"
        title = ""
        mutant = "m"
        bug = ""
        breaks = "it_holds"
        hint = ""
        right = ""
        step = [{ at_us = 1, moves = [{ act = "heal" }], says = "" }, { at_us = 5, shows = "Vote", says = "" }]
    "#;

    /// The flaws of a file, if the promise breaks at 5 µs whenever `breaks` says so of the code and the moves.
    fn flaws_of(text: &str, breaks: fn(Option<&str>, usize) -> bool) -> String {
        let play = |mutant: Option<&str>, request: &Request| {
            let none = String::new;
            let violation =
                PromiseViolation { happened: none(), expected: none(), actual: none(), event: 1, token: none() };
            let broken = breaks(mutant, request.moves.len()).then_some(violation);
            let run = r#"{"events": [{"at_us": 1, "text": "heals"}, {"at_us": 5, "message": 0}],
                          "messages": [{"label": "Vote { term: 1 }"}]}"#;
            let promises = vec![PromiseResult { name: "it_holds".to_owned(), words: none(), broken }];
            Ok(Answer { run: run.to_owned(), promises, ..Answer::default() })
        };
        flaws(&toml::from_str(text).unwrap(), &play).concat()
    }

    fn as_it_should(mutant: Option<&str>, moves: usize) -> bool {
        mutant.is_some() && moves > 0
    }

    #[test]
    fn the_steps_of_our_recorded_examples_show_what_they_say() {
        let context = Context::load().unwrap();
        for id in playable::without_nodes(&context) {
            assert_eq!(recorded_problems(&context.root, id), Vec::<String>::new());
        }
    }

    #[test]
    fn a_step_that_its_recorded_run_does_not_show_is_named() {
        let scratch = Scratch::new("prove-recorded");
        let plays = r#"example = [{ name = "e", title = "", step = [{ at_us = 5, shows = "lost", says = "" }] }]"#;
        scratch.write(lesson_plays::path("call"), plays);
        let told = |run: &str| {
            scratch.write(recorded_runs::path("call", "e"), run);
            recorded_problems(&scratch.0, "call").concat()
        };
        assert_eq!(told(r#"{"events": [{"at_us": 5, "text": "lost"}], "messages": []}"#), "");
        assert!(told(r#"{"events": [{"at_us": 6, "text": "lost"}], "messages": []}"#).contains("`e`: nothing shows"));
        assert!(told("{").contains("its run can't be used"));
    }

    #[test]
    fn a_puzzle_needs_both_its_bug_and_its_moves() {
        assert_eq!(flaws_of(PUZZLE, as_it_should), "");
        assert!(flaws_of(PUZZLE, |_, _| false).contains("is not broken by the last step"));
        assert!(flaws_of(PUZZLE, |mutant, _| mutant.is_some()).contains("without any move"));
        assert!(flaws_of(PUZZLE, |_, moves| moves > 0).contains("the solution breaks"));
    }

    #[test]
    fn a_puzzle_has_no_move_before_it_opens() {
        let opening_at =
            |at_us: u64| flaws_of(&PUZZLE.replace("bug =", &format!("opens_at_us = {at_us}\nbug =")), as_it_should);
        assert_eq!(opening_at(1), "");
        assert!(opening_at(2).contains("the step at 1 has a move before the puzzle opens at 2"));
    }

    #[test]
    fn the_solution_breaks_a_promise_in_an_example_exactly_if_the_example_says_so() {
        let plain = r#"example = [{ name = "e", title = "", step = [{ at_us = 5, shows = "Vote", says = "" }] }]"#;
        let breaking = plain.replace("title", r#"solution_breaks = "it_holds", title"#);
        assert_eq!(flaws_of(&breaking, |_, _| true), "");
        assert!(flaws_of(&breaking, |_, _| false).contains("the solution keeps `it_holds`"));
        assert!(flaws_of(&breaking.replace("it_holds", "other"), |_, _| true).contains("the solution breaks"));
        assert!(flaws_of(plain, |_, _| true).contains("the solution breaks `it_holds`"));
    }

    #[test]
    fn a_step_shows_what_has_happened_since_the_one_before() {
        let with = |step: &str| flaws_of(&PUZZLE.replace(r#"5, shows = "Vote""#, step), as_it_should);
        assert!(with(r#"5, shows = "heals""#).contains("nothing shows"));
        assert!(with(r#"4, shows = "Vote""#).contains("nothing shows"));
        assert!(with("5").contains("needs `moves` or `shows`"));
        assert!(with(r#"4, moves = [{ act = "heal" }]"#).contains("is not broken by the last step"));
    }
}
