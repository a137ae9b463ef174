//! A figure of what an exercise measures, drawn from a run of the current code. It is for a terminal, or for the
//! watcher.

use std::process::ExitCode;

use exercise::{Exercise, Named};
use render::chart::Chart;
use report::{CheckResult, CheckStatus};
use runtime::panics;

/// Columns and rows of a figure in the terminal.
const COLUMNS: usize = 100;
const ROWS: usize = 24;

/// Prints the figure of the exercise with that name.
pub(crate) fn print(exercises: &[Named], name: &str) -> ExitCode {
    let drawing: Vec<_> =
        exercises.iter().map(|(name, make)| (*name, make())).filter(|(_, it)| it.figure.is_some()).collect();
    let drawn = match drawing.iter().find(|(id, _)| *id == name) {
        Some((_, exercise)) => draw(exercise),
        None => {
            let names: Vec<_> = drawing.iter().map(|(name, _)| *name).collect();
            Err(format!("`{name}` has no figure; these have one: {}", names.join(", ")))
        }
    };
    match drawn {
        Ok(chart) => {
            println!("{}\n{}", chart.terminal(COLUMNS, ROWS).to_plain(), chart.description);
            ExitCode::SUCCESS
        }
        Err(why) => {
            eprintln!("no figure: {}", report::terminal::sanitize(&why));
            ExitCode::FAILURE
        }
    }
}

/// The figure as the result of a check with that name, so that it is watched like a check. If it holds, its message is
/// the SVG. Otherwise the message says why there is no figure.
pub(crate) fn as_check(exercise: &Exercise, name: &str) -> CheckResult {
    match draw(exercise) {
        Ok(chart) => CheckResult::new(name, CheckStatus::Holds, chart.svg()),
        Err(why) => CheckResult::new(name, CheckStatus::Undecided, why),
    }
}

fn draw(exercise: &Exercise) -> Result<Chart, String> {
    let figure = exercise.figure.as_ref().ok_or_else(|| format!("`{}` has no figure", exercise.id))?;
    match panics::watch(figure) {
        (Some(drawn), _) => drawn,
        (None, panics) => {
            Err(panics.first().map_or("your code panicked".to_owned(), |it| format!("your code panicked: {it}")))
        }
    }
}

#[cfg(test)]
mod tests {
    use render::chart::Series;

    use super::*;

    fn result(figure: fn() -> Result<Chart, String>) -> CheckResult {
        let exercise = Exercise::new("ch00", "drawn", Vec::new());
        as_check(&exercise.with_figure(figure), "figure")
    }

    #[test]
    fn a_watcher_gets_the_picture_or_the_line_at_which_the_code_panicked() {
        let drawn = result(|| {
            let series = vec![Series::measured("mine", vec![(1.0, 2.0), (2.0, 3.0)])];
            let text = String::new;
            Ok(Chart { title: text(), description: text(), x_title: text(), y_title: text(), series })
        });
        assert!(drawn.holds() && drawn.message.starts_with("<svg") && drawn.message.contains("mine"), "{drawn:?}");
        let stub = result(|| todo!("place the key"));
        assert!(!stub.holds() && stub.message.contains("place the key` at harness"), "{stub:?}");
    }
}
