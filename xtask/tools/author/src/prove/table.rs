//! The proof for a person.

use std::fmt::Write as _;

use comfy_table::{Cell, CellAlignment, ContentArrangement, Table, presets};
use course::Context;
use show::{MAX_LINES, MAX_STEPS, Measured};
use supervise::grade::PIPE_COLUMNS;

use super::judge::Caught;
use super::{Proof, Proven};

/// A table for each exercise, then the stories that are too long, then what is wrong, then one line. Problems that
/// `were_announced` are only counted.
pub fn text(context: &Context, proof: &Proof, were_announced: bool) -> String {
    let paint = context.paint;
    let mut out = String::new();
    for exercise in &proof.exercises {
        let _ = writeln!(out, "{}", paint.strong(&heading(exercise)));
        if !exercise.mutants.is_empty() {
            let _ = writeln!(out, "{}", table(exercise));
        }
        out.push('\n');
    }
    out += &long_stories(context, proof);
    for exercise in proof.exercises.iter().filter(|_| !were_announced) {
        for problem in &exercise.problems {
            let _ = writeln!(out, "{} {problem}", paint.bad(&format!("{}:", exercise.id)));
        }
    }
    let problems: usize = proof.exercises.iter().map(|exercise| exercise.problems.len()).sum();
    let mutants: usize = proof.exercises.iter().map(|exercise| exercise.mutants.len()).sum();
    let _ = writeln!(out, "{} exercises, {mutants} mutants, {problems} problems", proof.exercises.len());
    out
}

/// They are no problems: some bugs take many steps to show.
fn long_stories(context: &Context, proof: &Proof) -> String {
    let line = |id: &str, mutant: &Caught| {
        // A short run takes the room that it needs.
        let excess = mutant
            .story
            .as_ref()
            .filter(|_| mutant.short.is_none())
            .map(Measured::excess)
            .filter(|excess| !excess.is_empty())?;
        Some(format!("  {id}: {} ({})\n", mutant.name, excess.join(", ")))
    };
    let lines = proof.exercises.iter().flat_map(|it| it.mutants.iter().filter_map(|mutant| line(&it.id, mutant)));
    let lines: Vec<String> = lines.collect();
    if lines.is_empty() {
        return String::new();
    }
    let limits = format!("{MAX_STEPS} steps, {MAX_LINES} lines or {PIPE_COLUMNS} columns");
    let heading = format!("Stories with more than {limits}: {}", lines.len());
    format!("{}\n{}\n", context.paint.strong(&heading), lines.concat())
}

fn heading(exercise: &Proven) -> String {
    let median = exercise.median_entries.map_or_else(|| "none".to_owned(), |median| median.to_string());
    format!(
        "{}: {} checks, {} mutants, {} variants, median size of a shrunk schedule {median}",
        exercise.id,
        exercise.checks,
        exercise.mutants.len(),
        exercise.variants
    )
}

fn table(exercise: &Proven) -> Table {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_content_arrangement(ContentArrangement::Disabled);
    table.set_header(["", "mutant", "caught by", "entries", "shrunk"]);
    for mutant in &exercise.mutants {
        let number = |number: Option<usize>| {
            let text = number.map_or_else(|| "-".to_owned(), |number| number.to_string());
            Cell::new(text).set_alignment(CellAlignment::Right)
        };
        table.add_row([
            Cell::new(if mutant.is_caught { "✓" } else { "✗" }),
            Cell::new(&mutant.name),
            Cell::new(mutant.stage.iter().chain([&mutant.caught_by]).cloned().collect::<Vec<_>>().join(": ")),
            number(mutant.entries_before),
            number(mutant.entries),
        ]);
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_problem_that_was_announced_is_counted_in_the_last_line_and_not_repeated() {
        let problems = vec!["a mutant survives".to_owned(), "a variant fails".to_owned()];
        let raft =
            Proven { id: "raft".into(), checks: 1, variants: 1, median_entries: None, mutants: vec![], problems };
        let proof = Proof { schema: "", exercises: vec![raft] };
        let context = Context::load().unwrap().plain();
        let whole = text(&context, &proof, false);
        let listed = "raft: a mutant survives\nraft: a variant fails\n";
        assert!(whole.contains(listed) && whole.ends_with(" 2 problems\n"), "{whole}");
        assert_eq!(text(&context, &proof, true), whole.replace(listed, ""));
    }
}
