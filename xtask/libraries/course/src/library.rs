//! Where the libraries of the harness are.

/// The folders below `harness/`, each with its libraries.
const GROUPS: [(&str, &[&str]); 5] = [
    (
        "engine",
        &[
            "check", "exercise", "explore", "grade", "render", "report", "runtime", "search", "sim", "steering",
            "tell", "worlds",
        ],
    ),
    ("kits", &["certificates", "shared_log", "simulation", "store"]),
    ("runners", &["guest", "real", "web"]),
    ("sandbox", &["jail", "judge", "worker"]),
    ("support", &["allocator", "fsync", "intake", "prints", "scan", "seeded_std", "testkit", "unify"]),
];

/// The folder of a library or a chapter, from the root and with a final `/`.
pub fn folder(name: &str) -> String {
    match GROUPS.iter().find(|(_, names)| names.contains(&name)) {
        Some((group, _)) => format!("harness/{group}/{name}/"),
        None => format!("harness/{name}/"),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::fs;

    use super::*;

    #[test]
    fn each_group_lists_the_folders_that_it_has() {
        for (group, names) in GROUPS {
            let entries = fs::read_dir(testkit::root().join("harness").join(group)).unwrap();
            let folders = entries.flatten().filter(|entry| entry.path().is_dir());
            let there: BTreeSet<_> = folders.map(|entry| entry.file_name().into_string().unwrap()).collect();
            assert_eq!(Vec::from_iter(there), names);
        }
    }
}
