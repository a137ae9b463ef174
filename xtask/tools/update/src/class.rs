//! What an update says when it moves the class to another week or syllabus.

use std::path::Path;

use course::SYLLABUSES;
use course::syllabus::choice::{self, ChosenSyllabus};
use course::version::Version;

/// The sentences for the learner, if the preset of `new` differs from the one on the `disk`.
pub(super) fn moved(root: &Path, disk: &Version, new: &Version) -> Option<String> {
    let [before, after] = [disk, new].map(preset);
    if before == after {
        return None;
    }
    let told = match &after {
        ChosenSyllabus { name: None, .. } => "Your class follows the whole course, without a syllabus.".to_owned(),
        ChosenSyllabus { name: Some(name), week: None } => format!("Your class follows the syllabus `{name}`."),
        ChosenSyllabus { name: Some(name), week: Some(number) } => {
            let has_steps = new.keys().any(|path| path.starts_with(&format!("{SYLLABUSES}/{name}/step-")));
            format!("Your class is at {} {number} of the syllabus `{name}`.", if has_steps { "step" } else { "week" })
        }
    };
    Some(match after.name.filter(|_| root.join(choice::OWN).exists()) {
        Some(name) => {
            format!("{told} Your own choice still applies. To follow the class, run `cargo xtask syllabus {name}`.")
        }
        None => told,
    })
}

/// Keys that a later version has added are ignored.
fn preset(version: &Version) -> ChosenSyllabus {
    let table = version.get(choice::PRESET).and_then(|file| file.table()).unwrap_or_default();
    ChosenSyllabus {
        name: table.get("name").and_then(|name| name.as_str()).map(str::to_owned),
        week: table.get("week").and_then(|week| week.as_integer()?.try_into().ok()),
    }
}
