//! What `{{#stage ID/STAGE}}` and `{{#fine_print ID}}` stand for, and what the page of an exercise with stages must have.

use std::fmt::Write as _;

use course::contract::{self, Contract};
use course::{Exercise, Staged};

use super::links::Scope;
use super::medium::Medium;
use super::prose::list_item;
use super::rust;

/// The name of the fine print: of its directive, of its section, and in `lesson ID/fine_print`.
pub const FINE_PRINT: &str = "fine_print";

/// `1 point`, `2 points`.
pub fn points(count: u32) -> String {
    format!("{count} point{}", if count == 1 { "" } else { "s" })
}

/// The heading of a stage's section, as Markdown.
fn heading(stage: Staged<'_>) -> String {
    format!("## {} {{#{}}}", contract::heading(stage), stage.stage.name)
}

/// The directive that ends a stage's section.
fn directive(stage: Staged<'_>) -> String {
    format!("{{{{#stage {}}}}}", stage.target())
}

/// The directive for an exercise's fine print.
fn fine_print_directive(exercise: &Exercise) -> String {
    format!("{{{{#{FINE_PRINT} {}}}}}", exercise.id)
}

/// What the page of an exercise lacks: each stage needs its section with its directive, and the fine print needs its
/// directive. Each answer is a sentence whose subject is the page.
pub fn lacks(exercise: &Exercise, markdown: &str) -> Vec<String> {
    let mut lacks = Vec::new();
    for stage in exercise.staged() {
        let heading = heading(stage);
        let directive = directive(stage);
        let mut lines = markdown.lines().map(str::trim_end);
        if !lines.any(|line| line == heading) {
            lacks.push(format!("has no section for a stage; begin one with `{heading}`"));
        } else if !lines.take_while(|line| !line.starts_with("## ")).any(|line| line == directive) {
            lacks.push(format!("does not show the sentences of a stage; end its section with `{directive}`"));
        }
    }
    let directive = fine_print_directive(exercise);
    if !exercise.stages.is_empty() && !markdown.lines().any(|line| line.trim_end() == directive) {
        lacks.push(format!("does not show the fine print; put `{directive}` below the stages"));
    }
    lacks
}

/// All that is wrong with the stages on the page of an exercise: what it [`lacks`], what belongs to no stage or stands
/// there twice, and a wrong order. Each answer is a sentence whose subject is the page.
pub fn mismatches(exercise: &Exercise, markdown: &str) -> Vec<String> {
    let mut mismatches = lacks(exercise, markdown);
    let mut headings = Vec::new();
    let mut directives = Vec::new();
    for line in lines_outside_code(markdown) {
        let (stage, earlier) = if line.strip_prefix("## ").is_some_and(contract::is_stage) {
            (exercise.staged().find(|stage| heading(*stage) == line), &mut headings)
        } else if line.starts_with("{{#stage ") {
            (exercise.staged().find(|stage| directive(*stage) == line), &mut directives)
        } else if exercise.stages.is_empty() && line == fine_print_directive(exercise) {
            (None, &mut directives)
        } else {
            continue;
        };
        match stage {
            None => mismatches.push(of_no_stage(exercise, line)),
            Some(stage) if earlier.contains(&stage.number) => mismatches.push(format!("has `{line}` twice; keep one")),
            Some(stage) => earlier.push(stage.number),
        }
    }
    if let Some(&[later, earlier]) = headings.windows(2).find(|pair| pair[0] > pair[1]) {
        mismatches.push(format!("has stage {later} before stage {earlier}; put the sections in the stages' order"));
    }
    mismatches
}

/// The complaint about a heading or a directive that fits no stage of the exercise.
fn of_no_stage(exercise: &Exercise, line: &str) -> String {
    let id = &exercise.id;
    if exercise.stages.is_empty() {
        return format!("has `{line}`, but `{id}` has no stages; take that line out");
    }
    let names = Vec::from_iter(exercise.stages.iter().map(|stage| stage.name.as_str())).join(", ");
    format!("has `{line}`, which matches no stage of `{id}` ({names}); correct that line, or take it out")
}

/// The lines that are in no fenced block, without the spaces at their ends.
fn lines_outside_code(markdown: &str) -> impl Iterator<Item = &str> {
    let mut is_in_code = false;
    markdown.lines().map(str::trim_end).filter(move |line| {
        is_in_code ^= line.trim_start().starts_with("```");
        !is_in_code
    })
}

/// The sentences of a stage, its promises and its command. `scope` is that of its contract.
pub(super) fn stage(medium: Medium, scope: Scope<'_>, stage: Staged<'_>) -> Result<String, String> {
    let contract = Contract::of(&scope.file.source);
    let missing = || format!("{} has no heading `# {}`", scope.file.path, contract::heading(stage));
    let sentences = scope.linked(contract.sentences(stage).ok_or_else(missing)?);
    let mut text = format!("{}\n\n{sentences}\n\n", medium.caption("What your code must do"));
    let worth = format!("What is checked, for {} of {}", stage.points(), points(stage.exercise.points()));
    let _ = writeln!(text, "{}\n", medium.caption(&worth));
    for check in stage.checks() {
        let _ = writeln!(text, "- {} ({})", check.title(), points(check.points));
    }
    if let Some(lines) = stage.stage.lines {
        let _ = writeln!(
            text,
            "\nUp to here, our solution adds {lines} line{} to the stub.",
            if lines == 1 { "" } else { "s" }
        );
    }
    let _ = writeln!(text, "\n```sh\ncargo xtask check {}\n```", stage.target());
    Ok(medium.framed("stage", &text))
}

/// The fine print under its heading, and below it `types`: those of the contract that the page shows nowhere else.
pub(super) fn fine_print(medium: Medium, scope: Scope<'_>, types: &str) -> String {
    let mut list = String::new();
    for (number, item) in (1..).zip(Contract::of(&scope.file.source).fine_print) {
        let id = format!("fine-print-{}", rust::words(&item.title).collect::<Vec<_>>().join("-").to_lowercase());
        let title = match medium {
            Medium::Book => format!("{}[**{}.**](#{id})", medium.anchor(&id), item.title),
            Medium::Terminal => format!("**{}.**", item.title),
        };
        list += &list_item(&format!("{number}. "), &format!("{title} {}", scope.linked(&item.markdown)));
    }
    let mut text = format!("## {} {{#{FINE_PRINT}}}\n\n", contract::FINE_PRINT);
    text += &medium.folded("fine-print", "Limits and tolerances. A failure quotes the item that it depends on.", &list);
    if !types.trim().is_empty() {
        text += &medium.folded("other-types", "The other types of the contract.", types);
    }
    text
}
