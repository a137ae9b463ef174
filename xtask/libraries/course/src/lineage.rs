//! Which version a copy of the course is, and which versions came before it.
//!
//! Every copy has a version [`Number`] in its `Cargo.toml`. Many copies share one: the handouts of a term, for example.
//! So a copy also has a [`Lineage`]. In a clone of the course that is its git history. Every other copy keeps it in
//! its listing, because its git history, if it has one, is the learner's and says nothing of the course.

use std::collections::BTreeSet;
use std::fmt;

use serde::{Deserialize, Serialize};
use system::git::Git;

/// How many digits of a commit's id are kept. The launcher keeps as many.
const ID_DIGITS: usize = 12;

/// A version number, such as 0.4.0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Number([u64; 3]);

impl Number {
    /// Reads `1.2.3`. What follows a `-` or a `+` is ignored.
    pub fn parse(text: &str) -> Option<Number> {
        let parts = text.split(['-', '+']).next()?.split('.').map(|part| part.parse().ok());
        parts.collect::<Option<Vec<u64>>>()?.try_into().ok().map(Number)
    }

    /// The number in the `Cargo.toml` at the top of a course.
    pub fn in_manifest(text: &str) -> Option<Number> {
        let manifest: toml::Table = text.parse().ok()?;
        Number::parse(manifest.get("workspace")?.get("package")?.get("version")?.as_str()?)
    }
}

impl fmt::Display for Number {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [major, minor, patch] = self.0;
        write!(out, "{major}.{minor}.{patch}")
    }
}

/// Names a version: the beginning of the commit that it was made from, or else a fingerprint of its files.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct VersionId(String);

impl VersionId {
    /// The id that these hexadecimal digits begin with.
    pub fn new(digits: &str) -> VersionId {
        VersionId(digits.chars().take(ID_DIGITS).collect())
    }
}

/// A version, and those that came before it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lineage {
    id: VersionId,
    earlier: BTreeSet<VersionId>,
}

impl Lineage {
    /// A version of which no earlier one is known.
    pub fn new(id: VersionId) -> Lineage {
        Lineage { id, earlier: BTreeSet::new() }
    }

    /// A commit of the course's own repository, with its history.
    pub fn of_commit(git: Git<'_>, commit: &str) -> Option<Lineage> {
        let history = git.text(&["rev-list", "--topo-order", commit, "--"]).ok()?;
        let mut ids = history.lines().map(VersionId::new);
        Some(Lineage { id: ids.next()?, earlier: ids.collect() })
    }

    /// Whether this version is known to have come after the other.
    pub fn follows(&self, other: &Lineage) -> bool {
        self.earlier.contains(&other.id) && !other.earlier.contains(&self.id)
    }

    /// Whether the commit with this id is this version, or an earlier one.
    pub fn has_commit(&self, id: &str) -> bool {
        let id = VersionId::new(id);
        self.id == id || self.earlier.contains(&id)
    }

    /// Records that this version takes the place of another, and so comes after it.
    pub fn replace(&mut self, other: &Lineage) {
        self.earlier.extend(other.earlier.iter().chain([&other.id]).cloned());
        self.earlier.remove(&self.id);
    }
}

/// What a copy says of its version. A copy from an archive of the repository has only the number.
#[derive(Clone, Debug)]
pub struct Identity {
    /// From its `Cargo.toml`.
    pub number: Option<Number>,
    /// From its listing, or from git.
    pub lineage: Option<Lineage>,
}

/// How one version stands to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// It came later.
    Newer,
    /// It came earlier.
    Older,
    /// They are the same version, or neither says which came first.
    Unknown,
}

impl Identity {
    /// How this version stands to the other. The lineages decide, and where they don't, the numbers.
    pub fn compared_to(&self, other: &Identity) -> Order {
        match (self.lineage.as_ref().zip(other.lineage.as_ref()), self.number.zip(other.number)) {
            (Some((this, other)), _) if this.follows(other) => Order::Newer,
            (Some((this, other)), _) if other.follows(this) => Order::Older,
            (_, Some((this, other))) if this > other => Order::Newer,
            (_, Some((this, other))) if this < other => Order::Older,
            _ => Order::Unknown,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn identity(number: &str, ids: &[&str]) -> Identity {
        let lineages = ids.iter().map(|id| Lineage::new(VersionId::new(id)));
        let lineage = lineages.reduce(|earlier, mut later| {
            later.replace(&earlier);
            later
        });
        Identity { number: Number::parse(number), lineage }
    }

    #[test]
    fn numbers_are_compared_as_numbers() {
        assert!(Number::parse("0.10.0") > Number::parse("0.9.3"));
        assert_eq!(Number::in_manifest("[workspace.package]\r\nversion='1.2.3-beta.4'"), Number::parse("1.2.3"));
        assert_eq!(["1.2", "1.2.x", ""].map(Number::parse), [None; 3]);
    }

    #[test]
    fn the_lineage_decides_the_order_and_else_the_number() {
        for (newer, older) in [
            (identity("0.4.0", &["a", "b", "c"]), identity("0.4.0", &["a"])),
            (identity("0.4.0", &["a", "b"]), identity("0.5.0", &["a"])),
            (identity("0.5.0", &["a", "b"]), identity("0.4.0", &["a", "c"])),
            (identity("0.5.0", &[]), identity("0.4.0", &["a"])),
        ] {
            assert_eq!([newer.compared_to(&older), older.compared_to(&newer)], [Order::Newer, Order::Older]);
        }
        let mine = identity("0.4.0", &["a", "b"]);
        for ids in [&["a", "b"][..], &["a", "c"], &["b", "a"], &[]] {
            assert_eq!(identity("0.4.0", ids).compared_to(&mine), Order::Unknown, "{ids:?}");
        }
    }
}
