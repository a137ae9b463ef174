//! The files that an exercise uses outside its own file and folder: modules beside it, and items of `lib.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use super::{ROOT, compiled_files, crate_root, own_items};
use crate::source::Unit;

/// The helper files of an exercise. For most exercises this only reads their text.
pub fn helper_files(unit: &Unit) -> Vec<PathBuf> {
    let paths = with_helpers(unit).into_iter().map(|(path, _)| unit.file.with_file_name(path));
    paths.filter(|path| *path != unit.file && !path.starts_with(&unit.folder)).collect()
}

/// The [`compiled_files`] of an exercise, unless a glance shows that it has no helpers.
fn with_helpers(unit: &Unit) -> Vec<(String, String)> {
    let has = |file: &Path, signs: &[&str]| {
        fs::read_to_string(file).is_ok_and(|text| signs.iter().any(|sign| text.contains(sign)))
    };
    let may_have_any = unit.folder.is_dir()
        || has(&unit.file, &["crate::", "super::", "#[path"])
        || has(&unit.file.with_file_name(ROOT), &["macro_rules", "#[macro_use]\nmod", "#[macro_use] mod"]);
    if may_have_any { compiled_files(unit) } else { Vec::new() }
}

/// The items that give these exercises their helpers in the root of another crate, whose file is elsewhere. Each
/// exercise comes with the name of its module there. The items of `lib.rs` keep their lines. Empty without helpers.
pub fn root_for_guests(exercises: &[(Unit, String)]) -> String {
    if exercises.iter().all(|(unit, _)| helper_files(unit).is_empty()) {
        return String::new();
    }
    // Two layers from one folder share its items, and may use each other.
    let mut present: BTreeSet<(&Path, String)> =
        exercises.iter().map(|(unit, _)| (folder_of(unit), unit.name.clone())).collect();
    let mut text = String::new();
    for (unit, module) in exercises {
        let mut files = compiled_files(unit).into_iter();
        let Some((_, own)) = files.next() else { continue };
        let root = crate_root(&unit.name, &own, &BTreeMap::from_iter(files));
        let folder = folder_of(unit);
        let mut end = 0;
        for (span, file) in own_items::spans(&root, &unit.name) {
            text += &"\n".repeat(root[end..span.start].matches('\n').count());
            end = span.end;
            let item = &root[span];
            if present.insert((folder, file.clone().unwrap_or_else(|| item.to_owned()))) {
                text += &file.map_or_else(|| item.to_owned(), |name| declaration(folder, &name));
            }
        }
        if *module != unit.name {
            text += &format!("\npub use {module} as {};", unit.name);
        }
        text.push('\n');
    }
    text
}

fn folder_of(unit: &Unit) -> &Path {
    unit.file.parent().unwrap_or(Path::new(""))
}

/// Declares a module whose file is in another folder. A `#[path]` on the module itself would change where its own modules are.
fn declaration(folder: &Path, name: &str) -> String {
    let wrapper = format!("mod helper_{name} {{ use super::*; #[macro_use] pub mod r#{name}; }}");
    format!("#[macro_use] #[path = {folder:?}] {wrapper} pub use helper_{name}::r#{name};")
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    fn unit(scratch: &Scratch, name: &str) -> Unit {
        Unit::in_folder(&scratch.0, name)
    }

    #[test]
    fn only_the_files_that_an_exercise_uses_outside_its_folder_are_its_helpers() {
        let scratch = Scratch::new("helper-files");
        scratch.write("lib.rs", "mod util;\nmod unused;\nfn pack() {}\n");
        scratch.write("first.rs", "mod part;\nuse crate::util;");
        scratch.write("second.rs", "use crate::pack;");
        scratch.write("third.rs", "#[cfg(test)] mod tests { use super::*; }");
        ["util.rs", "first/part.rs"].into_iter().for_each(|path| scratch.write(path, ""));
        assert_eq!(helper_files(&unit(&scratch, "first")), [scratch.0.join("util.rs")]);
        assert!(helper_files(&unit(&scratch, "second")).contains(&scratch.0.join("lib.rs")));
        assert_eq!(root_for_guests(&[(unit(&scratch, "third"), "third".to_owned())]), "");
    }

    #[test]
    fn two_layers_share_the_helpers_of_their_folder() {
        let scratch = Scratch::new("helper-layers");
        scratch.write("lib.rs", "mod util;\n\nfn pack() {}\n");
        scratch.write("util.rs", "");
        scratch.write("log.rs", "use crate::{pack, util};");
        scratch.write("store.rs", "use crate::{log, pack, util};");
        let root = root_for_guests(&["log", "store"].map(|name| (unit(&scratch, name), format!("guest_{name}"))));
        assert_eq!(
            ["fn pack", "mod r#util", "mod r#log", "guest_log as log"].map(|it| root.matches(it).count()),
            [1, 1, 0, 1]
        );
        assert_eq!(root.lines().nth(2), Some("fn pack() {}"));
    }
}
