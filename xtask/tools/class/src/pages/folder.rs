//! Pages in a folder that may hold those of an earlier report.
//!
//! The page of a student who has no score any more shows a mark that does not count, so it is removed. The page of a
//! student of whom the report knows nothing stays, because the report may be about a few late students only. The folder
//! is the user's. So each page ends with a seal, a digest of its path and its text, and one that was edited or copied stays.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use intake::Limit;
use system::files::write_privately;

use super::Names;
use super::{Audience, Site};
use crate::digest::Digest;
use crate::merge::Merged;
use crate::page_head::is_page;
use crate::submissions::{short_list, shown};

/// A larger file is not taken for a page of ours.
const PAGE: Limit = Limit { what: "a page", size_mib: 64 };

/// How a seal begins.
const SEAL: &str = "\n<!-- faultlines ";

/// Who is in the class, but not in a report. Another run may write their pages into the same folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OtherStudents {
    /// The submissions of other shares; none if the report has the whole class.
    Named(Vec<String>),
    /// The report is about one submission, and knows nothing of the class.
    Unknown,
}

impl OtherStudents {
    /// Those of the `class` about whom the results say nothing.
    pub(crate) fn among(class: &[String], merged: &Merged) -> OtherStudents {
        let graded = merged.class.iter().map(|one| &one.name);
        let ungraded = merged.ungraded.iter().map(|one| &one.name);
        let here: BTreeSet<&String> = graded.chain(ungraded).collect();
        OtherStudents::Named(class.iter().filter(|name| !here.contains(name)).cloned().collect())
    }
}

/// What became of the pages of earlier reports, by their paths in the folder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StalePages {
    /// The pages that were removed.
    pub removed: Vec<String>,
    /// The pages that stay because somebody has edited or copied them.
    pub changed: Vec<String>,
    /// The pages that stay because the report knows nothing of their students.
    pub absent: Vec<String>,
}

impl StalePages {
    /// What the instructor should know about it.
    pub fn notes(&self) -> Vec<String> {
        let notes = [
            (&self.removed, "removed, because this report has no such page"),
            (&self.absent, "kept, though their students are not in this report, so the marks may be old"),
            (
                &self.changed,
                "not of this report, so the marks may be old; kept, because somebody has edited or copied them",
            ),
        ];
        let notes = notes.into_iter().filter(|(paths, _)| !paths.is_empty());
        notes.map(|(paths, what)| format!("{what}: {}.", short_list(paths.iter().map(|path| shown(path))))).collect()
    }
}

/// What is called like a page in a folder, in the order of the names.
pub(crate) fn pages_in(folder: &Path) -> BTreeSet<PathBuf> {
    let paths = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    paths.filter(|path| path.extension().is_some_and(|its| its == "html")).collect()
}

/// Writes the pages with their seals, and returns their paths in the folder.
pub(super) fn write(site: &Site, folder: &Path) -> io::Result<BTreeSet<String>> {
    let mut written = BTreeSet::new();
    for page in site.pages() {
        write_privately(&folder.join(&page.path), sealed(&page.path, &page.html).as_bytes())?;
        written.insert(page.path);
    }
    Ok(written)
}

/// Removes our pages that were not just `written`, except those of students who are not in the report.
pub(super) fn remove_stale_pages(
    site: &Site,
    folder: &Path,
    written: &BTreeSet<String>,
    others: &OtherStudents,
) -> io::Result<StalePages> {
    let not_graded: BTreeSet<String> = site.report.not_graded.iter().map(|one| page_of(&one.name)).collect();
    let elsewhere: Option<BTreeSet<String>> = match others {
        OtherStudents::Named(names) => Some(names.iter().map(|name| page_of(name)).collect()),
        OtherStudents::Unknown => None,
    };
    let is_absent = |path: &str| path.starts_with("students/") && !not_graded.contains(path);
    let is_anothers = |path: &str| match &elsewhere {
        Some(pages) => pages.contains(path),
        None => is_absent(path),
    };
    let inner: &[&str] = if site.audience == Audience::Instructor { &["students", "similar"] } else { &["students"] };
    let mut swept = StalePages::default();
    for (inner, file) in
        inner.iter().flat_map(|inner| pages_in(&folder.join(inner)).into_iter().map(move |file| (inner, file)))
    {
        let path = format!("{inner}/{}", file.file_name().unwrap_or_default().to_string_lossy());
        if written.contains(&path) || is_anothers(&path) || !file.is_file() {
            continue;
        }
        match intake::read(&file, PAGE).ok().filter(|text| is_page(text)) {
            Some(text) if !is_as_written(&path, &text) => swept.changed.push(path),
            Some(_) if is_absent(&path) => swept.absent.push(path),
            Some(_) => {
                // If it was written through a link, the link is the user's and the page is ours.
                match file.canonicalize().and_then(fs::remove_file) {
                    // Another share may have been faster.
                    Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                    _ => swept.removed.push(path),
                }
            }
            None => {}
        }
    }
    Ok(swept)
}

fn page_of(submission: &str) -> String {
    format!("students/{}.html", Names::default().give(submission))
}

fn sealed(path: &str, html: &str) -> String {
    let mut digest = Digest::new("faultlines page 1");
    digest.add(path.as_bytes());
    digest.add(html.as_bytes());
    format!("{html}{SEAL}{} -->\n", digest.finish())
}

/// Whether we wrote this text to this path. The pages of earlier releases have no seal, so only their path is checked.
fn is_as_written(path: &str, text: &str) -> bool {
    if let Some((html, _)) = text.rsplit_once(SEAL) {
        return sealed(path, html) == text;
    }
    let is_in_place = match path.strip_prefix("similar/").and_then(|name| name.strip_suffix(".html")) {
        Some(name) => name == "index" || name.strip_prefix("pair-").is_some_and(|number| number.parse::<u32>().is_ok()),
        None => heading(text).is_some_and(|name| page_of(&name) == path),
    };
    is_in_place && text.ends_with("</html>")
}

/// The name at the top of a submission's page.
fn heading(text: &str) -> Option<String> {
    let (name, _) = text.split_once("<h1><bdi>")?.1.split_once("</bdi>")?;
    Some(html_escape::decode_html_entities(name).into_owned())
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;
    use crate::formats::fixture;
    use crate::model::ClassReport;

    fn renew_without_scores(folder: &Path, report: &ClassReport) -> StalePages {
        let mut nobody = report.clone();
        report.submissions.iter().for_each(|graded| nobody.mark_not_graded(&graded.name, Vec::new()));
        Site::new(&nobody, Audience::Instructor)
            .replace_pages(folder, &OtherStudents::Named(Vec::new()))
            .expect("the folder is writable")
    }

    #[test]
    fn a_page_of_an_earlier_release_is_removed_but_not_a_copy_of_it() {
        let scratch = Scratch::new("pages-unsealed");
        let mut report = fixture::class();
        report.submissions.truncate(1);
        report.submissions[0].name = "Zoë & \"Bo\"".to_owned();
        let page = Site::new(&report, Audience::Learner).pages().next().expect("there is a submission");
        for path in
            [&page.path, "students/copy.html", "similar/index.html", "similar/pair-007.html", "similar/case.html"]
        {
            scratch.write(path, &page.html);
        }
        let swept = renew_without_scores(&scratch.0, &report);
        assert_eq!(swept.removed, [&page.path, "similar/index.html", "similar/pair-007.html"]);
        assert_eq!(swept.changed, ["students/copy.html", "similar/case.html"]);
        assert_eq!(pages_in(&scratch.0.join("students")), [scratch.0.join("students/copy.html")].into());
    }

    #[test]
    fn a_page_that_somebody_has_edited_stays_and_is_named() {
        let scratch = Scratch::new("pages-edited");
        let report = fixture::class();
        Site::new(&report, Audience::Instructor).write(&scratch.0).expect("the folder is writable");
        let path = page_of(&report.submissions[0].name);
        let page = fs::read_to_string(scratch.0.join(&path)).expect("it was just written");
        scratch.write(&path, page.replace("</main>", "<p>Well done!</p></main>"));
        let swept = renew_without_scores(&scratch.0, &report);
        assert_eq!(swept.removed.len(), report.submissions.len() - 1);
        assert!(scratch.0.join(&path).exists() && swept.notes()[1].ends_with(&format!("{path}.")), "{swept:?}");
    }
}
