//! Which syllabus is followed. The learner's own choice counts before the one that a handout presets.
//!
//! A choice only decides where the commands lead. Results are kept by exercise, so no choice can lose any.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use serde::Deserialize;
use system::{Failure, files, settings};

use crate::LIMIT;

/// The learner's choice, seen from the root.
pub const OWN: &str = ".faultlines/syllabus.toml";

/// The choice of a handout. It is in `harness/` because every release updates all of that folder.
pub const PRESET: &str = "harness/syllabus.toml";

/// The contents of either file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChosenSyllabus {
    /// The name of the syllabus; none for the whole course.
    pub name: Option<String>,
    /// The number of the week to begin with.
    pub week: Option<u32>,
}

impl ChosenSyllabus {
    /// Reads [`OWN`] or [`PRESET`]; none if there is no such file.
    ///
    /// # Errors
    /// If the file can't be used.
    pub fn read(root: &Path, file: &str) -> Result<Option<ChosenSyllabus>, Failure> {
        match settings::read(&root.join(file), LIMIT) {
            Ok(read) => Ok(Some(read.value)),
            Err(error) if error.is_missing() => Ok(None),
            Err(error) => Err(Failure::new(format!("{file} {error}"))),
        }
    }

    /// The text of its file.
    pub fn to_text(&self) -> String {
        // TOML reads a string as JSON writes it.
        let name = self.name.as_deref().map(|name| format!("name = {}\n", serde_json::Value::from(name)));
        let week = self.week.map(|week| format!("week = {week}\n"));
        let comment = "# The syllabus that the commands follow. Without a name, they follow the whole course.\n";
        format!("{comment}{}{}", name.unwrap_or_default(), week.unwrap_or_default())
    }

    /// Makes it the learner's choice. Whoever chooses the preset syllabus, and no week, gets the preset's week, also after
    /// an update has changed that.
    ///
    /// # Errors
    /// If the file can't be written.
    pub fn keep(&self, root: &Path) -> Result<(), Failure> {
        let path = root.join(OWN);
        let preset = ChosenSyllabus::read(root, PRESET).map(Option::unwrap_or_default);
        if self.week.is_some() || !preset.is_ok_and(|preset| preset.name == self.name) {
            return files::write_text(&path, &self.to_text());
        }
        match fs::remove_file(&path) {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(files::cannot_write(&path, &error)),
            _ => Ok(()),
        }
    }
}
