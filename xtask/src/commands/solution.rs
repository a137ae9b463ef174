//! `solution`: the reference beside yours, whole or up to a stage.
//!
//! A solution teaches most after one's own works: then every difference is a decision to compare. Before that it mostly
//! ends the thinking. So it is offered once the exercise passes, and must be asked for twice otherwise.

use course::checkout::relative;
use course::progress::{fingerprint, source_folder};
use course::route::Route;
use course::syllabus::Followed;
use course::{Chapter, Context, Exercise, Staged, lookup, paths};
use diff::Result as Line;
use report::Style;
use system::{Exit, Failure, Paint, pager, stdout, wrap};

use crate::cli::SolutionArgs;
use crate::commands::stage_code::{self, StageCode};

/// From this width on, two files of usual code fit beside each other.
const BESIDE_COLUMNS: usize = 120;

/// The `solution` command.
///
/// # Errors
///
/// When there is no such exercise, or its reference can't be read.
pub fn run(context: &Context, args: &SolutionArgs) -> Result<Exit, Failure> {
    let (exercise, stage) = lookup::stage(&context.course, &paths::name(context, &args.exercise)?)?;
    let (chapter, _) = lookup::exercise(&context.course, &exercise.id)?;
    exercise.need_a_file("cargo xtask solution")?;
    if !args.anyway
        && let Some(reason) = withheld(context, chapter, exercise, stage, args.take)
    {
        println!("{reason}");
        return Ok(Exit::NotPassed);
    }
    if args.take {
        stdout::print(&stage_code::take(context, chapter, exercise, stage)?);
    } else {
        pager::show(&page(context, chapter, exercise, stage)?);
    }
    Ok(Exit::Ok)
}

/// Why the solution is not given yet, in words for the learner; none when the exercise or its stage passes as it stands.
fn withheld(
    context: &Context,
    chapter: &Chapter,
    exercise: &Exercise,
    stage: Option<Staged<'_>>,
    takes: bool,
) -> Option<String> {
    let id = &exercise.id;
    let followed = Followed::load(context).ok().flatten();
    let (route, _) = Route::load(context, followed.as_ref());
    let entry = route.progress().entry(id);
    let source = fingerprint(&source_folder(&context.root, chapter), id);
    let checks = || stage.into_iter().flat_map(Staged::checks_up_to);
    let is_stage_unchanged =
        checks().all(|check| entry.promises.get(&check.name).is_some_and(|it| it.source == source));
    let unchanged = entry.last.is_some() && !route.is_edited(id) || stage.is_some() && is_stage_unchanged;
    let passes = match stage {
        Some(stage) => route.progress().passed_up_to(stage),
        None => route.is_done(id),
    };
    let target = stage.map_or_else(|| id.clone(), Staged::target);
    let (verb, flag) = if takes { ("take", " --take") } else { ("read", "") };
    let anyway = format!("cargo xtask solution {target} --anyway{flag}");
    let at_hand = route.stage(exercise).filter(|it| stage.is_none() && it.next().is_some());
    let only_stage =
        at_hand.map(|it| format!("\nOnly up to your stage: cargo xtask solution {} --anyway{flag}", it.target()));
    match (passes, unchanged) {
        (true, true) => None,
        (true, false) => Some(format!(
            "{target} passed, but you have changed it since. Check it again to unlock the solution:\n\n  \
             cargo xtask check {target}\n\nOr {verb} it now: {anyway}"
        )),
        (false, _) => Some(format!(
            "{target} does not pass yet, and you'll learn more from the solution once it does. A hint may be all you \
             need:\n\n  cargo xtask hint {target}\n\nIf you have just got it to work, `cargo xtask check {target}` \
             unlocks the solution.\nIf you would rather {verb} it now: {anyway}{}",
            only_stage.unwrap_or_default()
        )),
    }
}

/// Your version and ours up to a stage, ready to show; yours missing is no error.
///
/// # Errors
///
/// When the reference can't be read.
pub fn page(
    context: &Context,
    chapter: &Chapter,
    exercise: &Exercise,
    stage: Option<Staged<'_>>,
) -> Result<String, Failure> {
    let StageCode { text: reference, name: reference_name } = StageCode::read(context, chapter, exercise, stage)?;
    let path = source_folder(&context.root, chapter).join(format!("{}.rs", exercise.id));
    let name = relative(&context.root, &path);
    let mine = match intake::read(&path, course::source::LIMIT) {
        Ok(text) => text.replace("\r\n", "\n"),
        Err(_) => {
            let head = context.paint.strong(&reference_name);
            return Ok(format!("{head}\n({name} can't be read, so there is nothing to compare.)\n\n{reference}"));
        }
    };
    if mine == reference {
        return Ok(format!("{name} is identical to the reference solution.\n\n{reference}"));
    }
    let columns = wrap::terminal_columns(240);
    Ok(match columns {
        BESIDE_COLUMNS.. => beside(context.paint, [&name, &reference_name], [&mine, &reference], columns),
        _ => unified(context.paint, [&name, &reference_name], [&mine, &reference]),
    })
}

/// Both files in full. Where they differ, your lines are marked `-` and the reference's lines `+`.
fn unified(paint: Paint, names: [&str; 2], texts: [&str; 2]) -> String {
    let mut out = format!("{}\n{}\n\n", paint.bad(&format!("- {}", names[0])), paint.good(&format!("+ {}", names[1])));
    let [mine, reference] = texts.map(lines);
    for line in diff::slice(&mine, &reference) {
        let (mark, style, line) = match line {
            Line::Both(line, _) => (' ', Style::Plain, line),
            Line::Left(line) => ('-', Style::Bad, line),
            Line::Right(line) => ('+', Style::Good, line),
        };
        out.push_str(&paint.style(style, format!("{mark} {line}").trim_end()));
        out.push('\n');
    }
    out
}

fn lines(text: &str) -> Vec<&str> {
    text.lines().collect()
}

/// Both files in full, in two columns, with corresponding lines at the same height.
fn beside(paint: Paint, names: [&str; 2], texts: [&str; 2], columns: usize) -> String {
    let room = (columns - 3) / 2;
    let [mine, reference] = texts.map(lines);
    let mut out = String::new();
    let mut put = |left: &str, right: &str, bar: &str, styles: [Style; 2]| {
        let left = fold(left, room);
        let right = fold(right, room);
        for row in 0..left.len().max(right.len()) {
            let piece = |side: &[String]| side.get(row).cloned().unwrap_or_default();
            let left = piece(&left);
            let right = piece(&right);
            let gap = " ".repeat(room.saturating_sub(wrap::columns(&left)));
            let line = format!("{}{gap} {bar} {}", paint.style(styles[0], &left), paint.style(styles[1], &right));
            out.push_str(line.trim_end());
            out.push('\n');
        }
    };
    put(&format!("yours: {}", names[0]), &format!("reference: {}", names[1]), " ", [Style::Strong; 2]);
    put(&"─".repeat(room), &"─".repeat(room), "┼", [Style::Dim; 2]);
    for [left, right] in pairs(&mine, &reference) {
        let styles = if left == right { [Style::Plain; 2] } else { [Style::Bad, Style::Good] };
        put(left.unwrap_or_default(), right.unwrap_or_default(), "│", styles);
    }
    out
}

/// The lines of both sides, as pairs of lines that correspond or that replace each other.
fn pairs<'t>(mine: &[&'t str], reference: &[&'t str]) -> Vec<[Option<&'t str>; 2]> {
    let mut pairs = Vec::new();
    let mut left = Vec::new();
    let mut right = Vec::new();
    let settle = |left: &mut Vec<&'t str>, right: &mut Vec<&'t str>, pairs: &mut Vec<_>| {
        pairs.extend((0..left.len().max(right.len())).map(|row| [left.get(row).copied(), right.get(row).copied()]));
        left.clear();
        right.clear();
    };
    for line in diff::slice(mine, reference) {
        match line {
            Line::Left(line) => left.push(*line),
            Line::Right(line) => right.push(*line),
            Line::Both(mine, reference) => {
                settle(&mut left, &mut right, &mut pairs);
                pairs.push([Some(*mine), Some(*reference)]);
            }
        }
    }
    settle(&mut left, &mut right, &mut pairs);
    pairs
}

/// A line of code in pieces of at most `room` columns: broken at a space if there is one in the second half, and indented
/// further than it began, so that it is not taken for two lines.
fn fold(line: &str, room: usize) -> Vec<String> {
    let line = line.replace('\t', "    ");
    let began = line.len() - line.trim_start().len();
    let indent = " ".repeat((began + 4).min(room / 2));
    let mut pieces = Vec::new();
    let mut rest = line.as_str();
    let mut piece = String::new();
    while wrap::columns(&piece) + wrap::columns(rest) > room {
        let room = room - wrap::columns(&piece);
        let (fits, _) = rest
            .char_indices()
            .take_while(|(at, c)| wrap::columns(&rest[..at + c.len_utf8()]) <= room)
            .last()
            .unwrap_or((0, ' '));
        let fits = fits + rest[fits..].chars().next().map_or(0, char::len_utf8);
        let space = rest[..fits].rfind(' ').map(|at| at + 1).filter(|at| *at > fits / 2);
        let (head, tail) = rest.split_at(space.unwrap_or(fits));
        pieces.push(format!("{piece}{}", head.trim_end()));
        piece.clone_from(&indent);
        rest = tail;
    }
    pieces.push(piece + rest);
    pieces
}

#[cfg(test)]
mod tests {
    use std::fs;

    use course::progress::{SCHEMA, Sources, record};
    use course::samples::{BOTH, course, staged_course, summary};
    use testkit::Scratch;

    use super::*;

    const MINE: &str = "fn f() {\n    1\n}\n";
    const REFERENCE: &str = "fn f() {\n    let a = 2;\n    a\n}\n";

    fn context(name: &str) -> (Scratch, Context) {
        let scratch = Scratch::new(name);
        scratch.write("exercises/ch01-one/src/first.rs", MINE);
        let source =
            "fn f() {\n    // learner: begin\n    let a = 2;\n    a\n    // learner: | 1\n    // learner: end\n}\n";
        scratch.write("solutions/ch01-one/src/first.rs", source);
        let context = Context { root: scratch.0.clone(), course: course(), paint: Paint::plain() };
        (scratch, context)
    }

    fn reason(context: &Context) -> Option<String> {
        let (chapter, exercise) = context.course.exercise("first").unwrap();
        withheld(context, chapter, exercise, None, false)
    }

    #[test]
    fn the_solution_opens_with_a_pass_and_closes_with_a_change() {
        let (scratch, context) = context("solution-opens");
        assert!(reason(&context).expect("nothing was checked").contains("does not pass yet"));
        let sources = Sources::now(&scratch.0, &context.course);
        assert!(record(&scratch.0, &context.course, &sources, &summary("first", &BOTH), &[]).1.is_empty());
        assert_eq!(reason(&context), None);
        scratch.write("exercises/ch01-one/src/first.rs", "fn g() {}");
        assert!(reason(&context).expect("it was changed").contains("changed it since"));
    }

    #[test]
    fn your_stage_is_the_one_that_was_reached_even_if_an_earlier_one_is_broken() {
        let (scratch, context) = context("solution-stage");
        let context = Context { course: staged_course(), ..context };
        let first = serde_json::json!({ "reached": { "stage": "again" } });
        let stored = serde_json::json!({ "schema": SCHEMA, "exercises": { "first": first } });
        scratch.write(".faultlines/progress.json", stored.to_string());
        let told = reason(&context).expect("no stage passes");
        assert!(told.ends_with("Only up to your stage: cargo xtask solution first/again --anyway"), "{told}");
    }

    #[test]
    fn the_page_has_both_whole_and_no_markers() {
        let (_scratch, context) = context("solution-page");
        let (chapter, exercise) = context.course.exercise("first").unwrap();
        let page = page(&context, chapter, exercise, None).unwrap();
        let expected = "- exercises/ch01-one/src/first.rs\n+ solutions/ch01-one/src/first.rs\n\n  fn f() {\n-     1\n+     \
                        let a = 2;\n+     a\n  }\n";
        assert_eq!(page, expected);
    }

    #[test]
    fn a_solution_without_a_file_of_the_learners_stands_alone() {
        let (scratch, context) = context("solution-alone");
        fs::remove_file(scratch.0.join("exercises/ch01-one/src/first.rs")).unwrap();
        let (chapter, exercise) = context.course.exercise("first").unwrap();
        assert!(page(&context, chapter, exercise, None).unwrap().ends_with(REFERENCE));
    }

    #[test]
    fn beside_each_other_equal_lines_stand_at_the_same_height() {
        let expected = "\
yours: a      reference: b
───────────┬────────────
fn f() {    │ fn f() {
    1       │     let a = 2;
            │     a
}           │ }
";
        let shown = beside(Paint::plain(), ["a", "b"], [MINE, REFERENCE], 31);
        let squeeze = |text: &str| {
            text.lines()
                .filter(|line| !line.contains('─'))
                .map(|l| l.split_whitespace().collect::<Vec<_>>().join(" "))
                .collect::<Vec<_>>()
        };
        assert_eq!(squeeze(&shown), squeeze(expected), "{shown}");
        let bars: Vec<Option<usize>> = shown.lines().skip(2).map(|line| line.chars().position(|c| c == '│')).collect();
        assert_eq!(bars, [Some(15); 4], "{shown}");
    }

    #[test]
    fn lines_at_the_end_of_one_side_alone_are_shown_too() {
        let shown = pairs(&["a", "b", "x"], &["a", "c"]);
        assert_eq!(shown, [[Some("a"), Some("a")], [Some("b"), Some("c")], [Some("x"), None]]);
    }

    #[test]
    fn a_line_too_long_for_its_column_goes_on_below() {
        assert_eq!(fold("  let abcdefgh = one(two);", 20), ["  let abcdefgh =", "      one(two);"]);
        assert_eq!(fold("abcdefghijkl", 10), ["abcdefghij", "    kl"]);
        assert_eq!(fold("abcdefghij", 10), ["abcdefghij"]);
        assert_eq!(fold("", 10), [""]);
        assert_eq!(fold("一二三四五六", 11), ["一二三四五", "    六"]);
    }
}
