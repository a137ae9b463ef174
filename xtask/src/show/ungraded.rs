//! What a pass shows for no points: the costs of the design, and the verdicts of the learner's own checker.

use report::ungraded::Costs;

use super::layout::wrapped;
use crate::Paint;
use crate::course::ungraded::{CHECKER, COSTS_SECTION, CostTable, REGISTER, Row, Tally, Ungraded};
use crate::system::wrap::columns;

/// The text of these results, each followed by an empty line.
pub fn text(paint: Paint, results: &[Ungraded]) -> String {
    let one = |result: &Ungraded| match result {
        Ungraded::Costs { exercise, table, own } => costs(paint, exercise, table, own),
        Ungraded::Verdicts { own, recorded } => verdicts(paint, *own, *recorded),
    };
    results.iter().map(|result| one(result) + "\n").collect()
}

/// Whether the costs of this exercise are among the results.
pub(super) fn has_costs(results: &[Ungraded], id: &str) -> bool {
    results.iter().any(|result| matches!(result, Ungraded::Costs { exercise, .. } if exercise == id))
}

fn costs(paint: Paint, id: &str, table: &CostTable, own: &Costs) -> String {
    let heading = paint.strong(&format!("What does your {id} cost?"));
    let remark = if table.remark.is_empty() { String::new() } else { wrapped(paint, &table.remark, "  ") };
    let question = table.question(own).map(|text| wrapped(paint, text, "  ")).unwrap_or_default();
    let lesson = format!("  {} cargo xtask lesson {id}/{COSTS_SECTION}\n", paint.dim("The designs:"));
    format!("{heading} {}\n{}{remark}{question}{lesson}", paint.dim("(no points)"), grid(paint, table, own))
}

/// A line of headings, and a line for each row.
fn grid(paint: Paint, table: &CostTable, own: &Costs) -> String {
    let group_width = table.rows.iter().map(|row| columns(&row.group) + 1).max().unwrap_or(0);
    let label = |(index, row): (usize, &Row)| {
        let is_first = index == 0 || table.rows[index - 1].group != row.group;
        format!("{:group_width$} {}", if is_first { format!("{}:", row.group) } else { String::new() }, row.label)
    };
    let labels = Vec::from_iter([table.setting.clone()].into_iter().chain(table.rows.iter().enumerate().map(label)));
    let width = |cells: &[String]| cells.iter().map(|cell| columns(cell)).max().unwrap_or(0);
    let label_width = width(&labels);
    let mut lines = Vec::from_iter(labels.iter().map(|label| format!("  {label:label_width$}")));
    let designs = table.designs.iter().map(|design| (design.name.as_str(), &design.figures));
    for (name, figures) in [("yours", own)].into_iter().chain(designs) {
        let cell = |row: &Row| figures.get(&row.id).map(|it| format!("{it} {}", row.unit)).unwrap_or_default();
        let cells = [name.to_owned()].into_iter().chain(table.rows.iter().map(|row| cell(row).trim_end().to_owned()));
        let cells = Vec::from_iter(cells);
        let cell_width = width(&cells);
        lines.iter_mut().zip(&cells).for_each(|(line, cell)| *line += &format!("  {cell:>cell_width$}"));
    }
    lines[0] = paint.dim(&lines[0]);
    lines.join("\n") + "\n"
}

fn verdicts(paint: Paint, own: Tally, recorded: Tally) -> String {
    let heading = paint.strong("Your checker judges your register");
    let accepted = own.histories - own.rejected;
    let mut text = format!(
        "Your `{CHECKER}` accepts {accepted} of {} histories of your `{REGISTER}`, in which two clients read during a slow \
         write. It rejects {} of {} histories that were recorded in the same way from a register without write-back.",
        own.histories, recorded.rejected, recorded.histories
    );
    text += &match (own.wrong + recorded.wrong, own.rejected) {
        (0, 0) => " In each of those, a read returns the new value, and a later read misses it.".to_owned(),
        (0, _) => format!(" Your checker is right, so look for the bug with `cargo xtask check {REGISTER} --deep`."),
        _ => format!(" Some of these verdicts are wrong or missing. Try `cargo xtask check {CHECKER} --deep`."),
    };
    format!("{heading} {}\n{}", paint.dim("(no points)"), wrapped(paint, &text, "  "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Context;

    const TABLE: &str = r#"
        setting = "3 nodes"
        rows = [
          { id = "messages", group = "a read", label = "messages" },
          { id = "ms", group = "a read", label = "time", unit = "ms" },
        ]
        design = [{ name = "one round", figures = { messages = 4.1, ms = 10 } }]
        question = [{ if_above = { row = "ms", figure = 10 }, text = "Why so slow?" }, { text = "At what price?" }]
    "#;

    fn shown(time_ms: f64) -> String {
        let own = Costs::from([("messages".to_owned(), 8.0.into()), ("ms".to_owned(), time_ms.into())]);
        costs(Paint::plain(), "register", &toml::from_str(TABLE).unwrap(), &own)
    }

    #[test]
    fn the_learners_figures_stand_beside_the_designs_with_the_first_question_that_applies() {
        let expected = [
            "What does your register cost? (no points)",
            "  3 nodes           yours  one round",
            "  a read: messages      8        4.1",
            "          time      20 ms      10 ms",
            "  Why so slow?",
            "  The designs: cargo xtask lesson register/costs",
        ];
        assert_eq!(Vec::from_iter(shown(20.0).lines()), expected);
        assert!(shown(10.0).contains("At what price?"));
    }

    #[test]
    fn each_table_of_the_course_fits_80_columns_and_has_its_section_in_the_lesson() {
        let Context { root, course, .. } = Context::load().unwrap();
        for id in ["gossip_broadcast", "quorum_register", "raft", "two_phase_commit"] {
            let (chapter, exercise) = course.exercise(id).unwrap();
            let table = CostTable::load(&root, &chapter.id, id).unwrap().unwrap();
            let text = costs(Paint::plain(), id, &table, &table.designs[0].figures);
            assert!(text.lines().all(|line| columns(line) <= 80), "{text}");
            let page = root.join(crate::course::LESSONS).join(crate::course::page(chapter, Some(exercise)));
            let lesson = std::fs::read_to_string(page).unwrap().to_lowercase();
            let (_, section) = lesson.split_once("{#costs}").expect(id);
            assert!(table.designs[1..].iter().all(|design| section.contains(&design.name)), "{id}");
        }
    }

    #[test]
    fn a_checker_that_is_wrong_is_not_praised() {
        let tally = |rejected, wrong| Tally { histories: 8, rejected, wrong };
        let told = |own, recorded| Vec::from_iter(verdicts(Paint::plain(), own, recorded).split_whitespace()).join(" ");
        assert!(told(tally(0, 0), tally(6, 0)).contains("a later read misses it"));
        assert!(told(tally(1, 0), tally(6, 0)).contains("check quorum_register --deep"));
        assert!(told(tally(0, 0), tally(0, 6)).contains("check linearizability --deep"));
    }
}
