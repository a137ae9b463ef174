//! What the steps of an update bring about. Once they are taken the files no longer show it, so a stopped run keeps it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::news::News;

/// The part of an update's message that follows from its steps.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Effects {
    /// Whether any file is written or removed.
    pub has_steps: bool,
    /// Whether the changelog has changed at all.
    pub has_new_changelog: bool,
    /// What the new changelog says, and the old one does not.
    pub news: Vec<News>,
    /// The exercises that are new.
    pub added: BTreeSet<String>,
    /// The exercises that get a new stub.
    pub renewed: BTreeSet<String>,
    /// The files that the user has deleted, and that come back.
    pub restored: BTreeSet<String>,
    /// The files that had gone back to [another version](super::earlier) than the listed one.
    pub taken_back: BTreeSet<String>,
}

impl Effects {
    /// Adds those of a run that was stopped.
    pub(super) fn add_earlier(&mut self, earlier: Effects) {
        self.has_steps |= earlier.has_steps;
        self.has_new_changelog |= earlier.has_new_changelog;
        for item in earlier.news {
            if !self.news.contains(&item) {
                self.news.push(item);
            }
        }
        self.added.extend(earlier.added);
        self.renewed.extend(earlier.renewed);
        self.renewed.retain(|id| !self.added.contains(id));
        self.restored.extend(earlier.restored);
        self.taken_back.extend(earlier.taken_back);
    }
}
