//! Reads `Cargo.lock` table by table, so that one package can be compared, added or removed, and the rest stays as it is.

use serde::Deserialize;

/// One `[[package]]` of a lock file.
#[derive(Deserialize)]
pub struct Package {
    /// The name of the crate.
    pub name: String,
    /// The exact version that is locked.
    pub version: String,
    /// `None` for a crate of the workspace.
    pub source: Option<String>,
    /// Each is a name, followed by a version if the lock file has several of that name.
    #[serde(default)]
    pub dependencies: Vec<String>,
    /// The table as it is written, without a line break at its end.
    #[serde(skip)]
    pub text: String,
}

impl Package {
    /// The package in one of the [`sections`], if that is a well-formed one.
    pub fn parse(section: &str) -> Option<Package> {
        let package: Package = toml::from_str(section.strip_prefix("[[package]]\n")?).ok()?;
        Some(Package { text: section.to_owned(), ..package })
    }
}

/// The head of a lock file and each of its tables, with Unix line breaks. Cargo puts a blank line between them.
pub fn sections(lock: &str) -> Vec<String> {
    lock.replace("\r\n", "\n").trim_end().split("\n\n").map(str::to_owned).collect()
}

/// The well-formed packages of a lock file, in its order.
pub fn packages(lock: &str) -> Vec<Package> {
    sections(lock).iter().filter_map(|section| Package::parse(section)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_package_keeps_its_text_with_any_line_breaks() {
        let table = "[[package]]\nname = \"a\"\nversion = \"1.0.0\"";
        let lock = format!("version = 4\n\n{table}\n\n[[package]]\n<<<<<<< HEAD\n");
        for lock in [lock.replace('\n', "\r\n"), lock] {
            assert_eq!(sections(&lock).len(), 3);
            assert_eq!(Vec::from_iter(packages(&lock).into_iter().map(|package| package.text)), [table]);
        }
    }
}
