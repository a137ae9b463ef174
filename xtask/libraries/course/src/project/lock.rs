//! `Cargo.lock`, to which cargo adds each project and the crates that it uses.

use std::collections::BTreeSet;

use super::TEMPLATE;
use crate::cargo_lock::{Package, packages, sections};

/// Only projects and their template depend on all of these. The lock file alone has to tell, because it may be committed
/// without the project.
const OF_A_PROJECT: [&str; 3] = ["prints", "real", "simulation"];

impl Package {
    fn is_project(&self) -> bool {
        let uses = |name: &&str| self.dependencies.iter().any(|dependency| dependency == name);
        self.source.is_none() && self.name != TEMPLATE && OF_A_PROJECT.iter().all(uses)
    }

    fn id(&self) -> String {
        format!("{} {}", self.name, self.version)
    }

    /// A dependency has a version only if there are several packages of its name.
    fn is(&self, dependency: &str) -> bool {
        let mut words = dependency.split(' ');
        words.next() == Some(&self.name) && words.next().is_none_or(|version| version == self.version)
    }
}

/// Whether a crate that is no project has this name in Rust code.
pub fn has_crate(lock: &str, name: &str) -> bool {
    packages(lock).iter().any(|package| !package.is_project() && package.name.replace('-', "_") == name)
}

/// The lock file without projects and the crates that only they use, so that `--locked` accepts it in a copy of the
/// course that has no projects.
pub fn without_projects(lock: Vec<u8>) -> Vec<u8> {
    let text = String::from_utf8_lossy(&lock);
    let all = packages(&text);
    if !all.iter().any(Package::is_project) {
        return lock;
    }
    let mut used = BTreeSet::new();
    let mut open = Vec::from_iter(all.iter().filter(|package| package.source.is_none() && !package.is_project()));
    while let Some(package) = open.pop() {
        if used.insert(package.id()) {
            open.extend(all.iter().filter(|other| package.dependencies.iter().any(|it| other.is(it))));
        }
    }
    let stays = |section: &String| Package::parse(section).is_none_or(|package| used.contains(&package.id()));
    (Vec::from_iter(sections(&text).into_iter().filter(stays)).join("\n\n") + "\n").into_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::project::Project;

    fn our_lock() -> String {
        std::fs::read_to_string(testkit::root().join("Cargo.lock")).unwrap().replace("\r\n", "\n")
    }

    #[test]
    fn no_crate_of_the_course_is_taken_for_a_project() {
        let found = Vec::from_iter(packages(&our_lock()).into_iter().filter(Package::is_project).map(|it| it.name));
        assert_eq!(found, Vec::from_iter(Project::all(testkit::root()).into_iter().map(|it| it.name)));
    }

    #[test]
    fn a_project_goes_with_the_crates_that_only_it_uses() {
        let before = String::from_utf8(without_projects(our_lock().into())).unwrap();
        let template = sections(&before).into_iter().find(|table| table.contains(TEMPLATE)).unwrap();
        let project = template.replace(TEMPLATE, "mine").replace("\"real\",", "\"real\", \"only-mine\",");
        let added =
            "[[package]]\nname = 'only-mine'\nversion = '1.0.0'\nsource = 'a registry'\ndependencies = ['libc']";
        let after = format!("{before}\n{project}\n\n{added}\n");
        assert!(has_crate(&after, "only_mine") && !has_crate(&after, "mine"));
        assert!(without_projects(after.into()) == before.as_bytes());
    }
}
