//! Whether the stored figures and histories are those of the programs that they are said to come from.

use std::path::Path;

use course::ungraded::{CostTable, Design, REGISTER, STALE_READ, recorded_histories, recorded_histories_path};
use course::{Context, checkout};
use report::ungraded::{RegisterHistory, Request, Response};
use supervise::grade::ungraded::ask;

use super::specimen::{Collection, Kind, Specimen};

/// The mutant of the register whose histories are recorded.
const NO_WRITE_BACK: &str = "readers_do_not_write_back";

/// What is wrong with the exercise's files. `program` has its specimens.
pub(super) fn problems(context: &Context, collection: &Collection<'_>, program: &Path) -> Vec<String> {
    let Collection { chapter, exercise, specimens, .. } = collection;
    let respond = |is_it: &dyn Fn(&Specimen) -> bool, request: &Request| {
        ask(program, &specimens.iter().find(|it| is_it(it))?.guest.name, context.course.budget, request)
    };
    let mut problems = match CostTable::load(&context.root, &chapter.id, &exercise.id) {
        Ok(None) => Vec::new(),
        Ok(Some(table)) => {
            let measure = |design: &Design| {
                let kind = design.variant.clone().map_or(Kind::Solution, Kind::Variant);
                respond(&|it| it.kind == kind, &Request::Costs)
            };
            table.designs.iter().filter_map(|design| wrong_figures(&table, design, measure(design))).collect()
        }
        Err(why) => vec![why],
    };
    let file = checkout::relative(&context.root, &CostTable::path(&chapter.id, &exercise.id));
    problems.iter_mut().for_each(|problem| problem.insert_str(0, &format!("{file}: ")));
    if exercise.id == REGISTER {
        let response =
            respond(&|it| it.mutant().is_some_and(|mutant| mutant.name == NO_WRITE_BACK), &Request::Histories);
        problems.extend(wrong_histories(context, response));
    }
    problems
}

fn wrong_figures(table: &CostTable, design: &Design, response: Option<Response>) -> Option<String> {
    let name = &design.name;
    let Some(Response::Costs(mut measured)) = response else {
        return Some(format!("the design \"{name}\" is no variant, or has not finished its workloads"));
    };
    let beyond = table.rows.iter().filter(|row| row.is_beyond_the_contract());
    measured.extend(beyond.filter_map(|row| Some((row.id.clone(), *design.figures.get(&row.id)?))));
    let thresholds = table.questions.iter().filter_map(|question| Some(&question.if_above.as_ref()?.row));
    if let Some(id) = table.rows.iter().map(|row| &row.id).chain(thresholds).find(|id| !measured.contains_key(*id)) {
        return Some(format!("`{id}` is not measured"));
    }
    let figures = Vec::from_iter(table.rows.iter().map(|row| format!("{} = {}", row.id, measured[&row.id])));
    (measured != design.figures).then(|| format!("the design \"{name}\" has figures = {{ {} }}", figures.join(", ")))
}

fn wrong_histories(context: &Context, response: Option<Response>) -> Option<String> {
    let file = checkout::relative(&context.root, &recorded_histories_path(&context.course)?);
    let Some(Response::Histories(histories)) = response else {
        return Some(format!("{file}: the mutant `{NO_WRITE_BACK}` is missing, or has not finished its runs"));
    };
    if histories.iter().all(|history| history.is_linearizable) {
        return Some(format!("{file}: no history of `{NO_WRITE_BACK}` shows its bug"));
    }
    if !histories.iter().any(|history| STALE_READ.iter().all(|it| history.operations.contains(it))) {
        return Some(format!("{file}: no history of `{NO_WRITE_BACK}` has the operations of `STALE_READ`"));
    }
    if recorded_histories(&context.root, &context.course).as_ref() == Some(&histories) {
        return None;
    }
    let line = |history: &RegisterHistory| serde_json::to_string(history).expect("a history has only string keys");
    let right = context.scratch().join("no_write_back.json");
    let text = format!("[\n{}\n]\n", Vec::from_iter(histories.iter().map(line)).join(",\n"));
    Some(match std::fs::write(&right, text) {
        Ok(()) => format!("{file} is out of date; replace it with {}", right.display()),
        Err(error) => format!("{file} is out of date, and {} can't be written: {error}", right.display()),
    })
}

#[cfg(test)]
mod tests {
    use report::ungraded::Costs;

    use super::*;

    #[test]
    fn a_figure_that_differs_from_the_measurement_is_a_problem_with_the_right_line() {
        let table: CostTable = toml::from_str(
            "setting = ''\nquestion = []\n\
             rows = [{ id = 'ms', group = '', label = '' }, { id = 'beyond_ms', group = '', label = '' }]\n\
             design = [{ name = 'ours', figures = { ms = 10, beyond_ms = 7 } }]",
        )
        .unwrap();
        let problem = |id: &str, figure: f64| {
            wrong_figures(
                &table,
                &table.designs[0],
                Some(Response::Costs(Costs::from([(id.to_owned(), figure.into())]))),
            )
        };
        assert_eq!(problem("ms", 10.0), None);
        assert_eq!(problem("ms", 12.5).unwrap(), "the design \"ours\" has figures = { ms = 12.5, beyond_ms = 7 }");
        assert_eq!(problem("bytes", 10.0).unwrap(), "`ms` is not measured");
        assert!(wrong_figures(&table, &table.designs[0], None).is_some());
    }
}
