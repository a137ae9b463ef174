//! Prints the run of a token as a `#[test]`, for `cargo xtask replay --as-test`.
//!
//! Each fault, request and move becomes the call of a verb. The test makes exactly the run of the token. Other runs
//! have no verbs: those of a search, those with triggered faults, and those without nodes. Their test
//! [replays](super::assert_replay) the token.
//!
//! The term *verb* is defined in `lib.rs`.

use exercise::{Exercise, play};
use explore::{RunId, Token};
use worlds::processes::source::Printer;

/// The exports of [`crate`]. A test imports all other names from the exercise's module `schedule`.
const SHARED_NAMES: [&str; 7] = ["Keep", "Span", "When", "Who", "assert_replay", "message", "n"];

/// The statements of a test with verbs, and their printer; `None` if the run has none.
fn with_verbs(exercise: &Exercise, token: &Token, sim: &str) -> Option<(Printer, Vec<String>)> {
    let play = match token.schedule {
        RunId::Drawn { .. } => None,
        RunId::Spelled(_) => Some(play::printable(exercise, token)?),
    };
    let start = play.as_ref().map_or(Some(token), |play| play.start.as_ref());
    let moves = play.as_ref().map_or(&[][..], |play| &play.moves);
    let printed = exercise.playable.as_ref()?.start(start).ok()?.printed(moves)?;
    let mut lines = vec![printed.cluster(sim, play.is_some()).ok()?];
    lines.extend(printed.planned().ok()?);
    match &play {
        Some(play) => lines.extend(
            printed.moves(&play.moves, play.until_us).ok()?.into_iter().chain(["sim.assert_promises();".to_owned()]),
        ),
        None => lines.push(format!("sim.assert_as_in_check({:?});", token.check)),
    }
    Some((printed.printer, lines))
}

/// The source of a test that makes the run of this token. `types` are the learner's, as the exercise takes them.
/// `short` is the token of the play that makes its short run, which is printed instead if verbs can say it.
pub fn as_test(exercise: &Exercise, token: &Token, short: Option<&Token>, types: &str) -> String {
    let module = format!("{}::{}", exercise.chapter, exercise.id);
    let sim = format!("{module}::sim::<{types}>");
    let printed = short.into_iter().chain([token]).find_map(|token| with_verbs(exercise, token, &sim));
    let (printer, lines) = printed.unwrap_or_else(|| {
        let printer = Printer::default();
        // The token of a mutant or of a variant of the solution has that program's name in place of the exercise's.
        let token = Token { exercise: exercise.id.to_owned(), ..token.clone() };
        let mut lines =
            vec!["// This kind of run can't be written with verbs, so the test replays its token.".to_owned()];
        lines.push(format!("let exercise = {module}::exercise::<{types}>();"));
        lines.push(format!("{}(&exercise, \"{token}\");", printer.import("assert_replay")));
        (printer, lines)
    });
    let (shared, own): (Vec<&str>, Vec<&str>) =
        printer.names.take().into_iter().partition(|it| SHARED_NAMES.contains(it));
    let import = |path: &str, names: &[&str]| match names {
        [] => String::new(),
        [name] => format!("    use {path}::{name};\n"),
        names => format!("    use {path}::{{{}}};\n", names.join(", ")),
    };
    let mut imports = import(&format!("{module}::schedule"), &own) + &import("harness::simulation", &shared);
    imports.extend((!imports.is_empty()).then_some('\n'));
    let body: String = lines.iter().map(|line| format!("    {line}\n")).collect();
    format!("#[test]\nfn {}() {{\n{imports}{body}}}\n", token.check)
}
