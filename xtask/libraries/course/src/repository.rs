//! Where the course is published: for links of the site, and for messages that say where to get it.
//!
//! The settings are in `course.toml`. `repository` is the address of the source, and `site` is that of the book. Neither is
//! ever guessed from a git remote: an instructor's remotes have the solutions, and a learner's have their work.

use std::fmt::Display;
use std::path::Path;

use system::git::Git;
use system::settings;
use system::web_address::{SiteAddress, WebAddress};

use crate::version::{File, Version};

const FILE: &str = "course.toml";

/// The file that links to the site, between the two markers.
pub const README: &str = "README.md";
const SITE_MARKERS: [&str; 2] = ["<!-- site: begin -->", "<!-- site: end -->"];

/// The web address that was chosen for the course in `root`. The rest of `course.toml` may be of any version.
pub fn address(root: &Path) -> Option<WebAddress> {
    WebAddress::of(&value(root, "repository")?)
}

/// What an instructor must know before students are sent to `address`: that the course in `root` has the solutions,
/// and a git remote at that address. The setting may have come with a clone, so they may never have seen it.
pub fn warning(root: &Path, address: &WebAddress) -> Option<String> {
    let git = Git::repository(root).filter(|_| root.join("solutions").is_dir())?;
    let is_there = |name: &&str| {
        let url = git.text(&["config", "--get", &format!("remote.{name}.url")]);
        url.is_ok_and(|url| WebAddress::of(&url).as_ref() == Some(address))
    };
    let remotes = git.text(&["remote"]).ok()?;
    let remote = remotes.lines().find(is_there)?;
    Some(format!(
        "warning: {address} is also your git remote `{remote}`, so it may have the solutions. For a class, set \
         `repository` in {FILE} to the address of your handout."
    ))
}

/// The address of the published book, if the course in `root` has one.
pub fn site(root: &Path) -> Option<SiteAddress> {
    value(root, "site")?.parse().ok()
}

fn value(root: &Path, key: &str) -> Option<String> {
    let table: toml::Table = settings::read(&root.join(FILE), crate::LIMIT).ok()?.value;
    Some(table.get(key)?.as_str()?.to_owned())
}

/// Whether the `course.toml` of a version names a published book.
pub fn has_site(version: &Version) -> bool {
    version.get(FILE).and_then(File::table).is_some_and(|table| table.contains_key("site"))
}

/// Sets the address in the `course.toml` of a version.
pub fn set(version: &mut Version, address: &WebAddress) {
    set_value(version, "repository", Some(address));
}

/// Sets the address of the book in the `course.toml` of a version, and in its README.
pub fn set_site(version: &mut Version, site: &SiteAddress) {
    replace_site(version, Some(site));
}

/// Gives a version the addresses of the course in `root`, and no others.
pub fn copy_addresses(root: &Path, version: &mut Version) {
    set_value(version, "repository", address(root).as_ref());
    replace_site(version, site(root).as_ref());
}

fn replace_site(version: &mut Version, site: Option<&SiteAddress>) {
    set_value(version, "site", site);
    if let Some(readme) = version.get_mut(README) {
        *readme = File::new(with_site_link(&readme.text(), site));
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

fn set_value(version: &mut Version, key: &str, address: Option<&impl Display>) {
    let Some(file) = version.get_mut(FILE) else { return };
    let text = settings::with_toml_line_ends(&file.text());
    let is_the_setting = |line: &str| line.split('=').next().is_some_and(|name| name.trim() == key);
    if address.is_none() && !text.lines().any(is_the_setting) {
        return;
    }
    let mut lines: Vec<String> = text.lines().filter(|line| !is_the_setting(line)).map(str::to_owned).collect();
    if let Some(address) = address {
        // A key below the first table would belong to that table.
        let first_table = lines.iter().position(|line| line.trim_start().starts_with('[')).unwrap_or(lines.len());
        lines.insert(first_table, format!("{key} = \"{address}\"\n"));
    }
    *file = File::new(lines.join("\n") + "\n");
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;
    use testkit::git::git;

    use super::*;

    #[test]
    fn only_the_setting_is_an_address_and_never_a_remote() {
        let scratch = Scratch::new("repository");
        scratch.write(FILE, "title = 'T'\n");
        git(&scratch.0, "init --quiet");
        for remote in ["origin", "upstream", "course"] {
            git(&scratch.0, &format!("remote add {remote} git@example.org:{remote}.git"));
        }
        assert_eq!(address(&scratch.0), None);
        let mut version = [(FILE.to_owned(), File::new("repository='old'\r\ntitle = 'T'\r\n[budget]\r\n"))].into();
        let class = WebAddress::of("https://example.org/class").unwrap();
        set(&mut version, &class);
        version[FILE].write(&scratch.0.join(FILE)).unwrap();
        assert_eq!(address(&scratch.0), Some(class));
    }

    #[test]
    fn an_address_gets_a_warning_if_it_is_a_remote_of_a_course_with_solutions() {
        let scratch = Scratch::new("repository-warning");
        git(&scratch.0, "init --quiet");
        git(&scratch.0, "remote add origin git@example.org:full.git");
        let warning = |url| warning(&scratch.0, &WebAddress::of(url).unwrap());
        assert_eq!(warning("https://example.org/full"), None);
        scratch.write("solutions/Cargo.toml", "");
        assert!(warning("https://example.org/full").unwrap().contains("remote `origin`"));
        assert_eq!(warning("https://example.org/class"), None);
    }

    #[test]
    fn a_version_loses_the_addresses_that_the_copy_does_not_have() {
        let scratch = Scratch::new("repository-copy");
        scratch.write(FILE, "site = 'https://example.org/class'\n");
        let text = "repository = 'https://example.org/full'\nsite = 'https://example.org/full'\n";
        let mut version = [(FILE.to_owned(), File::new(text))].into();
        copy_addresses(&scratch.0, &mut version);
        assert_eq!(version[FILE].text().trim(), "site = \"https://example.org/class/\"");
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
        let readme = include_str!("../../../../README.md");
        let site = |url: &str| url.parse::<SiteAddress>().unwrap();
        let linked = with_site_link(readme, Some(&site("https://old.example.org")));
        let linked = with_site_link(&linked, Some(&site("https://example.org/ds")));
        assert!(linked.contains("(https://example.org/ds/tour.html)") && !linked.contains("old.example.org"));
        assert!(!with_site_link(&linked, None).contains("example.org/ds"));
    }
}
