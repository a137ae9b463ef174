//! Where the course is published: for links of the site, and for messages that say where to get it.
//!
//! The settings are in `course.toml`. `repository` is the address of the source; without it, a git remote is taken. `site`
//! is that of the book.

use std::fmt::Display;
use std::path::Path;

use crate::course::version::{File, Version};
use crate::system::git::Git;
use crate::system::settings;
use crate::system::web_address::{SiteAddress, WebAddress};

const FILE: &str = "course.toml";

/// The file that links to the site, between the two markers.
pub const README: &str = "README.md";
const SITE_MARKERS: [&str; 2] = ["<!-- site: begin -->", "<!-- site: end -->"];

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
    WebAddress::of(&value(root, "repository")?)
}

/// The address of the published book, if the course in `root` has one.
pub fn site(root: &Path) -> Option<SiteAddress> {
    value(root, "site")?.parse().ok()
}

fn value(root: &Path, key: &str) -> Option<String> {
    let table: toml::Table = settings::read(&root.join(FILE), crate::course::LIMIT).ok()?.value;
    Some(table.get(key)?.as_str()?.to_owned())
}

/// Whether the `course.toml` of a version names a published book.
pub fn has_site(version: &Version) -> bool {
    version.get(FILE).and_then(File::table).is_some_and(|table| table.contains_key("site"))
}

/// Sets the address in the `course.toml` of a version.
pub fn set(version: &mut Version, address: &WebAddress) {
    set_value(version, "repository", address);
}

/// Sets the address of the book in the `course.toml` of a version, and in its README.
pub fn set_site(version: &mut Version, site: &SiteAddress) {
    set_value(version, "site", site);
    if let Some(readme) = version.get_mut(README) {
        *readme = File::new(with_site_link(&readme.text(), Some(site)));
    }
}

/// The text of the README, with a link to the tour on this site. One without the markers stays as it is.
pub fn with_site_link(readme: &str, site: Option<&SiteAddress>) -> String {
    let [begin, end] = SITE_MARKERS;
    let parts = readme.split_once(begin).and_then(|(before, rest)| Some((before, rest.split_once(end)?.1)));
    let link = site.map(|site| format!(", or only a browser on [the course's site]({site}tour.html)"));
    let link = link.unwrap_or_default();
    parts.map_or_else(|| readme.to_owned(), |(before, after)| format!("{before}{begin}{link}{end}{after}"))
}

fn set_value(version: &mut Version, key: &str, address: &dyn Display) {
    let Some(file) = version.get_mut(FILE) else { return };
    let text = settings::with_toml_line_ends(&file.text());
    let mut lines: Vec<&str> = text.lines().collect();
    lines.retain(|line| line.split('=').next().is_none_or(|name| name.trim() != key));
    // A key below the first table would belong to that table.
    let first_table = lines.iter().position(|line| line.starts_with('[')).unwrap_or(lines.len());
    let setting = format!("{key} = \"{address}\"\n");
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

    #[test]
    fn a_setting_is_read_and_written_in_a_file_with_cr_line_ends() {
        let scratch = Scratch::new("repository-cr");
        let text = "site = 'https://example.org/old'\r[budget]\r";
        scratch.write(FILE, text);
        let mut version = [(FILE.to_owned(), File::new(text))].into();
        assert!(has_site(&version) && site(&scratch.0).is_some());
        set_site(&mut version, &"https://example.org/new".parse().unwrap());
        assert_eq!(version[FILE].text(), "site = \"https://example.org/new/\"\n\n[budget]\n");
    }

    #[test]
    fn our_readme_links_to_the_tour_of_a_site_once_and_only_if_there_is_one() {
        let readme = include_str!("../../../README.md");
        let site = |url: &str| url.parse::<SiteAddress>().unwrap();
        let linked = with_site_link(readme, Some(&site("https://old.example.org")));
        let linked = with_site_link(&linked, Some(&site("https://example.org/ds")));
        assert!(linked.contains("(https://example.org/ds/tour.html)") && !linked.contains("old.example.org"));
        assert!(!with_site_link(&linked, None).contains("example.org/ds"));
    }
}
