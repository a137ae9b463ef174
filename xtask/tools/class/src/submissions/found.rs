//! A submission between being found and being named.

use super::walk::Location;
use crate::doubt::Doubt;
use crate::model::Origin;

/// A submission that has no unique name yet.
pub(crate) struct Found {
    /// Its preferred name.
    pub name: String,
    /// Its name if another submission has the same preferred name.
    pub full_name: String,
    pub origin: Option<Origin>,
    pub location: Location,
    pub notes: Vec<String>,
    pub doubts: Vec<Doubt>,
}

impl Found {
    /// A submission that is named after its folder, or after its archive without the `end`.
    pub(crate) fn plain(name: &str, end: &str, location: Location) -> Found {
        let full_name = name.to_owned();
        let name = name[..name.len() - end.len()].to_owned();
        Found { name, full_name, origin: None, location, notes: Vec::new(), doubts: Vec::new() }
    }
}
