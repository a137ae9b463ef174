//! The list of folders that a learner's editor leaves out: the crates that no exercise or project needs, and the specimens.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use course::Context;
use course::checkout::relative;
use system::Failure;

use crate::prove::specimen;
use crate::workspace::Workspace;

const SETTINGS: &str = ".vscode/settings.json";
const LIST_BEGINS: &str = "\"rust-analyzer.files.exclude\": [";

/// The file of VS Code's settings and the text that it should have, if its list is outdated. Settings without the list
/// are somebody's own.
pub(super) fn outdated(context: &Context) -> Result<Option<(PathBuf, String)>, Failure> {
    let path = context.root.join(SETTINGS);
    let text = fs::read_to_string(&path).unwrap_or_default().replace('\r', "");
    let Some((before, after)) = around_list(&text) else { return Ok(None) };
    let lines = Vec::from_iter(left_out(context)?.iter().map(|folder| format!("    \"{folder}\"")));
    let wanted = format!("{before}{LIST_BEGINS}\n{}\n  ]{after}", lines.join(",\n"));
    Ok((wanted != text).then_some((path, wanted)))
}

fn around_list(settings: &str) -> Option<(&str, &str)> {
    let (before, rest) = settings.split_once(LIST_BEGINS)?;
    Some((before, rest.split_once(']')?.1))
}

/// rust-analyzer keeps a crate below a folder that is left out, so each crate is listed by itself.
fn left_out(context: &Context) -> Result<BTreeSet<String>, Failure> {
    let mut folders = Workspace::load_all(context)?.unneeded_by_learners();
    for chapter in &context.course.chapters {
        let specimens = chapter.exercises.iter().map(|it| specimen::folder(&context.root, &chapter.id, &it.id));
        folders.extend(specimens.map(|folder| relative(&context.root, &folder)));
    }
    Ok(folders)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_editor_loads_what_exercises_and_projects_need_and_no_spoiler() {
        let context = Context::load().unwrap();
        let folders = left_out(&context).unwrap();
        for spoiler in ["solutions/ch07-consensus", "harness/ch07/src/raft/specimens", "xtask", "xtask/tools/book"] {
            assert!(folders.contains(spoiler), "{spoiler}");
        }
        for needed in ["exercises/ch07-consensus", "harness", "harness/kits/store", "harness/kits/simulation"] {
            assert!(!folders.contains(needed), "{needed}");
        }
        assert!(outdated(&context).unwrap().is_none(), "run `cargo xtask stubs`");
    }
}
