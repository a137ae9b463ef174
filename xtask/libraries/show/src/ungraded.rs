//! What a pass shows for no points: the costs of the design, and the verdicts of the learner's own checker.

use course::ungraded::{CHECKER, COSTS_SECTION, CostTable, REGISTER, Row, STALE_READ, Tally, Ungraded};
use report::ungraded::{Access, Costs, RegisterOperation};
use system::Paint;
use system::wrap::columns;

use super::layout::wrapped;

/// The text of these results, each followed by an empty line.
pub fn text(paint: Paint, results: &[Ungraded]) -> String {
    let one = |result: &Ungraded| match result {
        Ungraded::Costs { exercise, table, own } => costs(paint, exercise, table, own),
        Ungraded::Verdicts { own, recorded } => verdicts(paint, *own, *recorded),
        Ungraded::Failed { exercise } => failed(paint, exercise),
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
        let cell = |row: &Row| figures.get(&row.id).map_or("-".to_owned(), |it| format!("{it} {}", row.unit));
        let cells = [name.to_owned()].into_iter().chain(table.rows.iter().map(|row| cell(row).trim_end().to_owned()));
        let cells = Vec::from_iter(cells);
        let cell_width = width(&cells);
        lines.iter_mut().zip(&cells).for_each(|(line, cell)| *line += &format!("  {cell:>cell_width$}"));
    }
    lines[0] = paint.dim(&lines[0]);
    lines.join("\n") + "\n"
}

fn verdicts(paint: Paint, own: usize, Tally { histories, rejected }: Tally) -> String {
    let heading = paint.strong("Your checker judges your register");
    let paragraph = |text: &str| wrapped(paint, text, "  ");
    let lead = format!(
        "Your `{CHECKER}` accepts {own} of {own} histories of your `{REGISTER}`, in which two clients read during a \
         slow write. It rejects {rejected} of {histories} from a register without write-back, and is right each time: \
         the other {} are linearizable. Here is one that it rejects, cut down to three operations:",
        histories - rejected
    );
    let why = "The first read returns 1, so the write has taken effect by then. The second begins after the first has \
               ended, and still finds the register empty.";
    let body = format!("{}\n{}\n{}", paragraph(&lead), timeline(paint, &STALE_READ), paragraph(why));
    format!("{heading} {}\n{body}", paint.dim("(no points)"))
}

fn failed(paint: Paint, id: &str) -> String {
    let why = format!(
        "Running your checker on histories of registers has shown a bug. To see it, run `cargo xtask check {id}`."
    );
    format!("{}\n{}", paint.bad(&format!("✗ {id} no longer passes")), wrapped(paint, &why, "  "))
}

/// A line for each operation, with a bar from its call to its return, as the lesson of the checker draws a history.
fn timeline(paint: Paint, operations: &[RegisterOperation]) -> String {
    const BAR_COLUMNS: u64 = 44;
    let end_us = operations.iter().map(|it| it.returned_us).max().unwrap_or(0).max(1);
    let column = |us: u64| (us * BAR_COLUMNS / end_us) as usize;
    let line = |&RegisterOperation { client, access, called_us, returned_us }: &RegisterOperation| {
        let ms = format!("{}→{}", called_us / 1_000, returned_us / 1_000);
        let what = match access {
            Access::Write(value) => format!("write {value}"),
            Access::Read(Some(value)) => format!("read → {value}"),
            Access::Read(None) => "read → nil".to_owned(),
        };
        let from = column(called_us);
        let to = column(returned_us);
        format!("  {ms:>9}  {client:<6}  {what:10}  {:from$}├{}┤\n", "", "─".repeat(to.saturating_sub(from + 1)))
    };
    paint.dim("         ms  client  operation") + "\n" + &String::from_iter(operations.iter().map(line))
}

#[cfg(test)]
mod tests {
    use course::Context;

    use super::*;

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
            let page = root.join(course::LESSONS).join(course::page(chapter, Some(exercise)));
            let lesson = std::fs::read_to_string(page).unwrap().to_lowercase();
            let (_, section) = lesson.split_once("{#costs}").expect(id);
            assert!(table.designs[1..].iter().all(|design| section.contains(&design.name)), "{id}");
        }
    }

    #[test]
    fn a_checker_that_is_right_is_shown_a_history_that_it_rejects() {
        let text = verdicts(Paint::plain(), 8, Tally { histories: 8, rejected: 2 });
        let drawing = [
            "         ms  client  operation",
            "      1→178  1       write 1     ├───────────────────────────────────────────┤",
            "     97→106  2       read → 1                           ├──┤",
            "    132→143  4       read → nil                                  ├──┤",
        ];
        assert!(text.contains(&drawing.join("\n")), "{text}");
        assert!(Vec::from_iter(text.split_whitespace()).join(" ").contains("the other 6 are linearizable"), "{text}");
        assert!(text.lines().count() <= 14 && text.lines().all(|line| columns(line) <= 80), "{text}");
    }
}
