//! What a second run has to know of one that was stopped.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use course::version::File;
use serde::{Deserialize, Serialize};

use super::effects::Effects;
use super::origin::Origin;
use super::plan::Plan;

/// It is there from the first step until the update is finished.
pub(super) const UNFINISHED: &str = ".faultlines/update/unfinished.json";

/// The record of an update that has begun. Another version of the command may finish it, so fields are only added.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Unfinished {
    /// Where the version came from.
    pub from: Option<PathBuf>,
    /// A fingerprint of the version.
    pub version: String,
    /// See [`Plan::notes`]. They can't be made again once the old contracts are gone.
    notes: BTreeMap<String, String>,
    /// Whether the version is older than the one that it replaces.
    #[serde(default)]
    pub goes_back: bool,
    /// See [`Plan::merged`].
    #[serde(default)]
    pub merged: BTreeMap<String, String>,
    /// See [`Plan::class`].
    #[serde(default)]
    class: Option<String>,
    #[serde(default)]
    pub effects: Effects,
}

impl Unfinished {
    /// The update that was interrupted here, if there is one.
    pub(super) fn load(root: &Path) -> Option<Self> {
        serde_json::from_slice(&fs::read(root.join(UNFINISHED)).ok()?).ok()
    }

    pub(super) fn save(&self, root: &Path) -> io::Result<()> {
        File::new(serde_json::to_vec(self)?).write(&root.join(UNFINISHED))
    }

    /// The record of a run that goes on with `plan`. What this run had to say is added to the plan.
    pub(super) fn go_on(self, plan: &mut Plan, origin: &Origin, version: String, goes_back: bool) -> Self {
        plan.notes.extend(self.notes);
        plan.class = plan.class.take().or(self.class);
        // A step back takes away what was new.
        if self.version == version || !goes_back {
            plan.effects.add_earlier(self.effects);
        }
        Unfinished {
            from: Some(origin.name()),
            version,
            notes: plan.notes.clone(),
            goes_back,
            merged: plan.merged.clone(),
            class: plan.class.clone(),
            effects: plan.effects.clone(),
        }
    }
}
