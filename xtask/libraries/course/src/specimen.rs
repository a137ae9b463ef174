//! The code of an exercise's specimens: its solution, and the variants and mutants, which are files or edits.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use report::CheckStatus;
use report::play::Move;
use serde::Deserialize;
use system::Failure;

use crate::source::Source;
use crate::{Chapter, Context, Exercise, checkout, exercise_dir, layers, lookup};
use scan::is_snake_case;

/// Where the specimens of an exercise are: `mutants.toml`, `mutants/`, `variants/`, `stages/` and `null.rs`.
pub fn folder(root: &Path, chapter: &str, exercise: &str) -> PathBuf {
    root.join(exercise_dir(chapter, exercise)).join("specimens")
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct MutantFile {
    #[serde(default, rename = "mutant")]
    mutants: Vec<Mutant>,
}

/// Wrong code: an edit of the reference solution or of a variant, or, where there is no edit, a file of its own,
/// `mutants/NAME.rs`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mutant {
    /// The mutant's name, an identifier.
    pub name: String,
    /// What is wrong, in one line.
    pub bug: String,
    /// The check that must catch it.
    pub caught_by: String,
    /// The status `caught_by` must have.
    #[serde(default = "violated")]
    pub expect: CheckStatus,
    /// Words that its story has to say, such as the layer that is blamed.
    pub says: Option<String>,
    /// The variant that is edited, if it isn't the solution.
    pub of: Option<String>,
    /// The text to replace. It must occur exactly once.
    pub replace: Option<String>,
    /// The replacement text.
    pub with: Option<String>,
    /// Edits that follow, where one place is not enough for the bug.
    #[serde(default)]
    pub and: Vec<Edit>,
    /// Moves by which a player breaks a promise with it, within a second of the last one; none if nobody has tried.
    #[serde(default)]
    pub moves: Vec<Move>,
    /// Whether it belongs to every sample that is graded in the jail, because the proxy has to help catch it.
    #[serde(default)]
    pub jailed: bool,
}

/// A variant that differs from the solution or from another variant in a few places: `variants/NAME.toml`. A copy would
/// miss every later correction of its original.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct EditedVariant {
    /// The variant with a file of its own that is edited, if it isn't the solution.
    of: Option<String>,
    /// In an exercise with layers: for a layer's id, the variant of that layer that is taken in place of its solution.
    #[serde(default)]
    layers: BTreeMap<String, String>,
    #[serde(default, rename = "edit")]
    edits: Vec<Edit>,
}

/// One change in the text of a specimen.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Edit {
    /// The text to replace. It must occur exactly once, after the earlier edits.
    pub replace: String,
    /// The replacement text.
    pub with: String,
}

fn violated() -> CheckStatus {
    CheckStatus::Violated
}

/// The text of a file with Unix line breaks. Git may have put others there, and the text of an edit has to be found.
pub fn text_of(path: &Path) -> Result<String, intake::Refused> {
    const LIMIT: intake::Limit = intake::Limit { what: "a file of specimens", size_mib: 16 };
    Ok(intake::read(path, LIMIT)?.replace("\r\n", "\n").replace('\r', "\n"))
}

/// A file in the folder of specimens.
pub fn read(folder: &Path, file: &str) -> Result<String, String> {
    text_of(&folder.join(file)).map_err(|refused| format!("{file} {refused}"))
}

/// The code of a variant: its own file, or the result of its edits.
pub fn variant(folder: &Path, name: &str, solution: &str) -> Result<String, String> {
    variant_in(|file| read(folder, file), name, solution)
}

/// The same, where `read` gives the files of the folder of specimens.
pub fn variant_in(read: impl Fn(&str) -> Result<String, String>, name: &str, solution: &str) -> Result<String, String> {
    let Ok(edits) = read(&format!("variants/{name}.toml")) else {
        return read(&format!("variants/{name}.rs"));
    };
    if read(&format!("variants/{name}.rs")).is_ok() {
        return Err(format!("variants/{name}.rs and variants/{name}.toml have the same name; rename one"));
    }
    let EditedVariant { of, edits, .. } = toml::from_str(&edits).map_err(|error| error.to_string())?;
    let original = of.map_or_else(|| Ok(solution.to_owned()), |of| read(&format!("variants/{of}.rs")))?;
    edited(original, &edits)
}

/// The code of an exercise with layers that this TOML text describes.
pub fn joined_variant(context: &Context, exercise: &Exercise, toml: &str) -> Result<String, String> {
    let EditedVariant { layers, edits, .. } = toml::from_str(toml).map_err(|error| error.to_string())?;
    let layer = |chapter: &Chapter, layer: &Exercise| {
        let solution = solution(context, chapter, layer)?;
        let folder = folder(&context.root, &chapter.id, &layer.id);
        layers.get(&layer.id).map_or_else(|| Ok(solution.clone()), |name| variant(&folder, name, &solution))
    };
    edited(layers::joined(&context.course, exercise, layer)?, &edits)
}

/// The solution of an exercise with a file, with Unix line breaks.
fn solution(context: &Context, chapter: &Chapter, exercise: &Exercise) -> Result<String, String> {
    let unit = Source::Solutions.unit(&context.root, chapter, &exercise.id);
    Ok(Source::Solutions.read(context, &unit)?.replace("\r\n", "\n"))
}

/// The mutants whose list is in this folder.
///
/// # Errors
/// If there is no list, or it is not well-formed.
pub fn mutants(folder: &Path) -> Result<Vec<Mutant>, String> {
    let text = read(folder, "mutants.toml")?;
    let file: MutantFile = toml::from_str(&text).map_err(|error| error.to_string())?;
    Ok(file.mutants)
}

/// The code of one mutant of an exercise, or else that of its solution.
///
/// # Errors
/// If this copy has no solutions, or the exercise no such mutant.
pub fn code(context: &Context, id: &str, mutant: Option<&str>) -> Result<String, Failure> {
    checkout::need_solutions(&context.root)?;
    let (chapter, exercise) = lookup::exercise(&context.course, id)?;
    let solution = layers::joined(&context.course, exercise, |chapter, layer| solution(context, chapter, layer));
    let solution = solution.map_err(Failure::new)?;
    let Some(name) = mutant else { return Ok(solution) };
    let folder = folder(&context.root, &chapter.id, id);
    let list = checkout::relative(&context.root, &folder.join("mutants.toml"));
    let unusable = |why: String| Failure::new(format!("{list} can't be used: {why}"));
    match mutants(&folder).map_err(unusable)?.iter().find(|mutant| mutant.name == name) {
        Some(mutant) => mutant.text(&folder, &solution).map_err(unusable),
        None => Err(Failure::new(format!("`{id}` has no mutant `{name}`.\n\n{list} lists those that it has."))),
    }
}

impl Mutant {
    /// The mutant's code. `folder` holds its exercise's specimens.
    ///
    /// # Errors
    /// If a file is missing, the text to replace does not occur exactly once, or the edit changes nothing.
    pub fn text(&self, folder: &Path, solution: &str) -> Result<String, String> {
        if !is_snake_case(&self.name) {
            return Err("its name is not in snake_case".to_owned());
        }
        let first = match (&self.of, &self.replace, &self.with) {
            (None, None, None) if self.and.is_empty() => read(folder, &format!("mutants/{}.rs", self.name)),
            (None, Some(replace), Some(with)) => edit(solution, replace, with),
            (Some(of), Some(replace), Some(with)) => edit(&variant(folder, of, solution)?, replace, with),
            _ => {
                Err("an edit needs both `replace` and `with`; a mutant with its own file has neither, and no `of` or \
                     `and`"
                    .to_owned())
            }
        };
        edited(first?, &self.and)
    }

    /// Whether the mutant is the solution with a few edits.
    pub fn is_of_the_solution(&self) -> bool {
        self.of.is_none() && self.replace.is_some()
    }
}

/// The text with `with` in the place of `replace`.
///
/// # Errors
/// If `replace` does not occur exactly once, or the edit changes nothing.
pub fn edit(text: &str, replace: &str, with: &str) -> Result<String, String> {
    if replace == with {
        return Err("it replaces a text by itself".to_owned());
    }
    match text.matches(replace).count() {
        1 => Ok(text.replacen(replace, with, 1)),
        count => Err(format!("the text to replace occurs {count} times instead of once")),
    }
}

/// The text after all these edits, in their order.
///
/// # Errors
/// If one of them fails as [`edit`] does.
pub fn edited(text: String, edits: &[Edit]) -> Result<String, String> {
    edits.iter().try_fold(text, |text, next| edit(&text, &next.replace, &next.with))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mutant(edit: &str) -> Mutant {
        let text = format!("name = 'm'\nbug = 'b'\ncaught_by = 'c'\n{edit}");
        toml::from_str(&text).expect("the mutant of this test is well-formed")
    }

    fn text(edit: &str, solution: &str) -> Result<String, String> {
        mutant(edit).text(Path::new(env!("CARGO_MANIFEST_DIR")), solution)
    }

    #[test]
    fn a_mutant_changes_one_place_or_a_few() {
        assert_eq!(text("replace = '1'\nwith = '2'", "a + 1").as_deref(), Ok("a + 2"));
        let two = "replace = '1'\nwith = '2'\n[[and]]\nreplace = 'a'\nwith = '2 * b'";
        assert_eq!(text(two, "a + 1").as_deref(), Ok("2 * b + 2"));
        assert_eq!(mutant("").expect, CheckStatus::Violated);
    }

    #[test]
    fn a_mutant_that_may_mean_several_places_or_none_is_refused() {
        let refused = |edit, solution| text(edit, solution).expect_err("it is refused");
        assert!(refused("replace = '1'\nwith = '2'", "1 + 1").contains("2 times"));
        assert!(refused("replace = '1'\nwith = '2'", "a").contains("0 times"));
        assert!(refused("replace = '1'\nwith = '1'", "1").contains("by itself"));
        assert!(refused("replace = '1'", "1").contains("both"));
        assert!(refused("[[and]]\nreplace = '1'\nwith = '2'", "1").contains("both"));
        assert!(refused("replace = '1'\nwith = '2'\n[[and]]\nreplace = '1'\nwith = '3'", "1").contains("0 times"));
        assert!(refused("", "1").contains("mutants/m.rs can't be read"));
        assert!(refused("of = 'v'\nreplace = '1'\nwith = '2'", "1").contains("variants/v.rs can't be read"));
    }

    #[test]
    fn a_variant_may_be_an_edit_and_have_mutants() {
        let folder = testkit::Scratch::new("variants");
        folder.write("variants/whole.rs", "b + 1");
        folder.write("variants/slow.toml", "[[edit]]\nreplace = '1'\nwith = '9'");
        folder.write("variants/both.toml", "of = 'whole'\n[[edit]]\nreplace = '1'\nwith = '9'");
        let code = |name| variant(&folder.0, name, "a + 1");
        assert_eq!(["whole", "slow", "both"].map(|name| code(name).unwrap()), ["b + 1", "a + 9", "b + 9"]);
        let too_slow = mutant("of = 'slow'\nreplace = '9'\nwith = '10'");
        assert_eq!(too_slow.text(&folder.0, "a + 1").as_deref(), Ok("a + 10"));
        assert!(variant(&folder.0, "slow", "a + 2").unwrap_err().contains("0 times"));
        folder.write("variants/slow.rs", "c");
        assert!(code("slow").unwrap_err().contains("the same name"));
    }
}
