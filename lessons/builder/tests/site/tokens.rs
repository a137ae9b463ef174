//! A token means the same run in the browser as in the terminal. A `usize` has 32 bits there, and 64 here.

use book::nodes::Lesson;
use report::play::{Answer, Request};
use serde_json::json;
use xtask::Context;
use xtask::author::prove::specimen;
use xtask::build::guest::{self, Guest};
use xtask::build::programs::{BuildLock, Programs};
use xtask::course::lesson_plays;
use xtask::supervise::play;
use xtask::system::files;
use xtask::system::meter::Meter;

use crate::site::Site;
use testkit::browser::Browser;

/// Its generated schedules ask for positions such as `usize::MAX`, which is another number in the browser.
const HAS_EXTREME_USIZES: &str = "sequence_crdt";

fn name(lesson: &Lesson, mutant: Option<&str>) -> String {
    format!("{}__{}", lesson.id, mutant.unwrap_or("solution"))
}

/// All code that runs in the site.
fn guests(context: &Context, lessons: &[Lesson]) -> Vec<Guest> {
    let guest = |lesson: &Lesson, mutant| {
        let name = name(lesson, mutant);
        let file = context.scratch().join("site").join(format!("{name}.rs"));
        files::write_if_changed(&file, &specimen::code(context, &lesson.id, mutant).unwrap()).unwrap();
        Guest { name, file, chapter: lesson.chapter.clone(), exercise: lesson.id.clone(), ..Guest::default() }
    };
    let of = |lesson| [None].into_iter().chain(mutants(lesson)).map(move |mutant| guest(lesson, mutant));
    lessons.iter().flat_map(of).collect()
}

fn mutants(lesson: &Lesson) -> impl Iterator<Item = Option<&str>> {
    lesson.plays.mutants().into_iter().map(Some)
}

/// Each play after each of its moves, with its own code; each whole play with the solution; and a generated schedule of each check.
fn requests<'a>(context: &Context, lesson: &'a Lesson) -> Vec<(Option<&'a str>, Request)> {
    let examples = lesson.plays.examples.iter().map(|it| (it.mutant.as_deref(), &it.start, &it.steps));
    let puzzles = lesson.plays.puzzles.iter().map(|it| (Some(it.mutant.as_str()), &it.start, &it.steps));
    let mut requests = Vec::new();
    for (mutant, start, steps) in examples.chain(puzzles) {
        let request = lesson_plays::request(start.as_deref(), steps);
        requests.extend(mutant.map(|_| (None, request.clone())));
        let up_to = |moves: usize| (mutant, Request { moves: request.moves[..moves].to_vec(), ..request.clone() });
        requests.extend((0..=request.moves.len()).map(up_to));
    }
    let (_, exercise) = context.course.exercise(&lesson.id).unwrap();
    // A play goes by the numbers of such a token, whatever its digest is.
    let tokens = exercise.checks.iter().map(|check| format!("{}/{}@1.0.all.00000000", lesson.id, check.name));
    let tokens = tokens.filter(|_| lesson.id != HAS_EXTREME_USIZES);
    requests.extend(tokens.map(|token| (None, Request { token: Some(token), ..Request::default() })));
    requests
}

fn in_the_browser(browser: &Browser, mutant: Option<&str>, request: &Request) -> Result<Answer, String> {
    let call = format!("play({}, {})", json!(mutant), request.to_json());
    let json = browser
        .value(&format!("{call}.then((Ok) => ({{ Ok }}), (it) => ({{ Err: it.message }})).then(JSON.stringify)"));
    serde_json::from_str(json.as_str().expect("it is text")).expect("it is an answer")
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_token_of_a_run_in_the_browser_is_the_same_run_in_the_terminal_for_every_exercise() {
    let (site @ Site { context, lessons, .. }, browser) = Site::visited();
    let meter = Meter::silent();
    let programs = Programs::new(context);
    let turn = BuildLock::take(context, &meter);
    let settled = guest::build(context, &meter, &turn, "site", guests(context, lessons), &[]).unwrap();
    let program = programs.keep(&turn, settled).unwrap().program.expect("they compile");
    drop(turn);
    for lesson in lessons {
        browser.open(&site.address("nodes/index.html"));
        let load = format!("import('./module.js').then((it) => it.load({{ id: '{}' }}))", lesson.id);
        browser.value(&format!("{load}.then((play) => void (window.play = play))"));
        let mut same = 0;
        for (mutant, request) in requests(context, lesson) {
            let in_the_terminal = |request: &Request| {
                play::with(&program, &name(lesson, mutant), context.course.budget, request).map_err(|it| it.to_string())
            };
            let what = format!("{} {}", name(lesson, mutant), request.to_json());
            match in_the_browser(&browser, mutant, &request) {
                Ok(there) => {
                    let token = request.token.filter(|_| request.moves.is_empty()).unwrap_or(there.token.clone());
                    let here = in_the_terminal(&Request { token: Some(token), ..Request::default() }).expect(&what);
                    // Not `assert_eq!`: a run has megabytes.
                    assert!(here == there, "the runs differ: {what}");
                    same += 1;
                }
                // A promise about values has no nodes.
                Err(why) => assert_eq!(in_the_terminal(&request).err(), Some(why), "{what}"),
            }
        }
        assert!(same > 0, "nothing of {} was played", lesson.id);
    }
}
