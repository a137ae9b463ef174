//! What keeps an update from being made without losing something, and what the user can do about it.

use std::collections::BTreeMap;
use std::fmt;

use system::Failure;

/// How many obstacles are named.
const MAX_NAMED: usize = 20;

/// Why the update can't be made for a file or an exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Obstacle {
    /// Both have changed the lines that begin at this one of the user's file.
    SameLines(usize),
    /// Both have changed it, and a merge would lose, move or change the TOML key with this path.
    DamagedKey(String),
    /// Both have changed it, and the changes don't make a valid file together, or it is no text.
    Incompatible,
    /// Both have changed it, and the text that they began with is unknown.
    NoBase,
    /// Both have added a file of this name.
    BothAdded,
    /// The user has changed it, and the new version does not have it.
    Removed,
    /// It is an exercise that the new version does not have, and it would be removed.
    Exercise,
    /// The user may have written it, and it is behind this link.
    BehindLink(String),
    /// It is a link to something that is not there, such as a disk that is not mounted.
    Dangling,
}

impl Obstacle {
    fn is_a_link(&self) -> bool {
        matches!(self, Obstacle::BehindLink(_) | Obstacle::Dangling)
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Obstacle::SameLines(line) => {
                write!(out, "Your changes and the update touch the same lines, at line {line}.")
            }
            Obstacle::DamagedKey(key) => {
                write!(out, "Merging it with the course's changes would move or change `{key}`.")
            }
            Obstacle::Incompatible => write!(out, "Your changes can't be merged with the update."),
            Obstacle::NoBase => {
                write!(out, "You and the update both changed it, and git has no original to merge from.")
            }
            Obstacle::BothAdded => write!(out, "You and the update both added a file with this name."),
            Obstacle::Removed => write!(out, "You have changed it, but the new version removes it."),
            Obstacle::Exercise => write!(out, "The new version does not have this exercise, and would remove it."),
            Obstacle::BehindLink(link) => {
                write!(out, "It may contain your work, and would be changed through the link {link}.")
            }
            Obstacle::Dangling => write!(out, "It is a broken link."),
        }
    }
}

/// Refuses an update that has obstacles. `command` is the one that was run.
pub(super) fn refuse(obstacles: &BTreeMap<String, Obstacle>, command: &str) -> Result<(), Failure> {
    if obstacles.is_empty() {
        return Ok(());
    }
    let mut told = "Nothing was changed: the update would overwrite or remove some of your files.\n\n".to_owned();
    told.extend(obstacles.iter().take(MAX_NAMED).map(|(what, why)| format!("{what}\n  {why}\n")));
    if obstacles.len() > MAX_NAMED {
        told += &format!("and {} more\n", obstacles.len() - MAX_NAMED);
    }
    if obstacles.values().any(Obstacle::is_a_link) {
        told += "\nReplace the link with a copy of its target, or remove the link if you\n\
                 don't need it. Then run the update again.\n";
    }
    if obstacles.values().any(|why| *why == Obstacle::Exercise) {
        told += "\nIf an exercise is your instructor's, update from your class's handout.\n";
    }
    if !obstacles.values().all(Obstacle::is_a_link) {
        told += &format!("\n{}", ways_on(command));
    }
    Err(Failure::new(told.trim_end()))
}

/// What to do about changes that conflict with the new version.
pub(super) fn ways_on(command: &str) -> String {
    format!(
        "To use the course's version (your files are backed up in .faultlines/kept):\n  {command} --replace\n\
         To keep your changes, put them back from those copies afterwards. In a clone,\n\
         you can also commit them, run `git pull --no-rebase`, and resolve its conflicts."
    )
}
