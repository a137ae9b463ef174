//! Where the course is published: for links of the site, and for messages that say where to get it.
//!
//! The setting is `repository` in `course.toml`. Without it, a git remote is taken.

use std::path::Path;

use crate::course::version::{File, Version};
use crate::system::git::Git;
use crate::system::web_address::WebAddress;

const FILE: &str = "course.toml";

/// A course from `faultlines init` has this file. Its remotes are the learner's own.
const FROM_LAUNCHER: &str = ".faultlines/from-launcher";

/// Where there are several remotes, `origin` is the learner's own copy or fork.
const REMOTES: [&str; 3] = ["course", "upstream", "origin"];

/// The web address of the course in `root`, if it has one. The rest of `course.toml` may be of any version.
pub fn address(root: &Path) -> Option<WebAddress> {
    let remote = || {
        let git = Git::repository(root).filter(|_| !root.join(FROM_LAUNCHER).exists())?;
        let url = REMOTES.iter().find_map(|name| git.text(&["config", "--get", &format!("remote.{name}.url")]).ok());
        WebAddress::of(&url?)
    };
    setting(root).or_else(remote)
}

/// The setting alone.
pub fn setting(root: &Path) -> Option<WebAddress> {
    let table: toml::Table = intake::read(&root.join(FILE), crate::course::LIMIT).ok()?.parse().ok()?;
    WebAddress::of(table.get("repository")?.as_str()?)
}

/// Sets the address in the `course.toml` of a version.
pub fn set(version: &mut Version, address: &WebAddress) {
    let Some(file) = version.get_mut(FILE) else { return };
    let text = file.text();
    let mut lines: Vec<&str> = text.lines().collect();
    let is_setting = |line: &&str| line.split('=').next().is_some_and(|key| key.trim() == "repository");
    lines.retain(|line| !is_setting(line));
    // A key below the first table would belong to that table.
    let first_table = lines.iter().position(|line| line.starts_with('[')).unwrap_or(lines.len());
    let setting = format!("repository = \"{address}\"\n");
    lines.insert(first_table, &setting);
    *file = File::new(lines.join("\n") + "\n");
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;
    use crate::instructor::handout::tests::git;

    #[test]
    fn the_setting_comes_first_then_the_courses_remote_and_never_that_of_a_course_from_the_launcher() {
        let scratch = Scratch::new("repository");
        scratch.write(FILE, "title = 'T'\n");
        git(&scratch.0, "init --quiet");
        assert_eq!(address(&scratch.0), None);
        for remote in ["origin", "course"] {
            git(&scratch.0, &format!("remote add {remote} git@example.org:{remote}.git"));
            assert_eq!(address(&scratch.0), WebAddress::of(&format!("https://example.org/{remote}")));
        }
        scratch.write(FROM_LAUNCHER, "");
        assert_eq!(address(&scratch.0), None);
        let mut version = [(FILE.to_owned(), File::new("repository='old'\r\ntitle = 'T'\r\n[budget]\r\n"))].into();
        let class = WebAddress::of("https://example.org/class").unwrap();
        set(&mut version, &class);
        version[FILE].write(&scratch.0.join(FILE)).unwrap();
        assert_eq!(address(&scratch.0), Some(class));
    }
}
