//! A TOML file that an instructor wrote, for errors that name the line to fix.

use std::ops::Range;
use std::path::Path;

use intake::Limit;
use serde::de::DeserializeOwned;
use system::Failure;
use system::printed::sanitize;
use system::settings::{self, Settings, Unusable};
use toml::{Spanned, Value};

use super::deadline::{self, Deadline};
use super::zone::Zone;

/// The name and the text of a file.
#[derive(Clone, Copy)]
pub(crate) struct TomlFile<'a> {
    pub name: &'a str,
    pub text: &'a str,
}

impl TomlFile<'_> {
    /// Says what is wrong at these bytes of the text.
    pub fn error_at(&self, span: Range<usize>, what: &str) -> Failure {
        Failure::new(format!("{}, line {}: {}", self.name, settings::line_of(self.text, span.start), sanitize(what)))
    }

    /// A date with a time, in quotes or not. `zone` is that of the assignment.
    pub fn deadline(&self, written: &Spanned<Value>, zone: Option<&Zone>) -> Result<Deadline, Failure> {
        let text = written.as_ref().as_str().unwrap_or(&self.text[written.span()]);
        deadline::read(&intake::plain_spaces(text), zone).map_err(|what| self.error_at(written.span(), &what))
    }
}

/// Reads a TOML file of the instructor's.
pub(crate) fn read<T: DeserializeOwned>(path: &Path, limit: Limit) -> Result<Settings<T>, Unusable> {
    settings::of_text(&spreadsheet::text::read(path, limit).map_err(Unusable::Refused)?)
}
