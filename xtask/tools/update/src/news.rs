//! What is new for a learner, from the changelogs of two versions.
//!
//! A changelog has a section `## NUMBER …` for each version, the newest first. In it, the list under the heading
//! [`FOR_LEARNERS`] begins with what matters most, and the first sentence of each item can stand alone. That
//! sentence has to be true in every copy, including a handout, because the command that prints it is the old one.
//!
//! Items are compared by their text. So reword an item of a released version only to correct it: the users of that
//! version get it as news again.

use course::lineage::Number;
use pulldown_cmark::{Event, HeadingLevel, Parser, Tag, TagEnd};
use serde::{Deserialize, Serialize};

/// The path of the changelog.
pub(super) const CHANGELOG: &str = "CHANGELOG.md";

const FOR_LEARNERS: &str = "If you are a learner";

/// One item of a changelog.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct News {
    pub version: Number,
    /// Its place among the new items of its version, from 0.
    pub rank: usize,
    /// Its first sentence, as plain text.
    pub headline: String,
}

/// The items of the changelog `new` that came after the changelog `old`, in their order.
pub(super) fn since(old: &str, new: &str) -> Vec<News> {
    let known = items(old);
    // Earlier sections may have been reworded.
    let newest_known = known.iter().map(|(version, _)| *version).max();
    let mut news: Vec<News> = Vec::new();
    for (version, text) in items(new) {
        if Some(version) >= newest_known && known.iter().all(|(_, known)| *known != text) {
            let rank = news.iter().filter(|earlier| earlier.version == version).count();
            let headline = text.split_inclusive(". ").next().unwrap_or_default().trim().to_owned();
            news.push(News { version, rank, headline });
        }
    }
    news
}

/// The beginnings of the commit ids that the headings name, as in `## 0.5.0 (2026-12-31, commit 9f367629)`.
pub(super) fn released_commits(changelog: &str) -> Vec<String> {
    let headings = changelog.lines().filter(|line| line.starts_with("## "));
    let ids = headings.filter_map(|heading| heading.split_once(", commit ")?.1.strip_suffix(')'));
    ids.filter(|id| !id.is_empty()).map(str::to_owned).collect()
}

/// The items for learners, each with its version. What is not released yet, and has no number, counts for the one
/// before it, so that its items are known when they have got theirs.
fn items(changelog: &str) -> Vec<(Number, String)> {
    let mut items = Vec::new();
    let mut version = None;
    let mut is_for_learners = false;
    let mut text = String::new();
    for event in Parser::new(changelog) {
        match event {
            Event::Start(Tag::Heading { .. } | Tag::Item) => text.clear(),
            Event::Text(piece) => text += &piece,
            Event::Code(code) => text += &format!("`{code}`"),
            Event::SoftBreak => text.push(' '),
            Event::End(TagEnd::Heading(level)) => {
                is_for_learners = text == FOR_LEARNERS;
                if level == HeadingLevel::H2 {
                    version = Some(text.split(' ').next().and_then(Number::parse));
                }
            }
            Event::End(TagEnd::Item) if is_for_learners => items.extend(version.map(|it| (it, text.clone()))),
            _ => {}
        }
    }
    let newest = items.iter().find_map(|(version, _)| *version);
    items.into_iter().filter_map(|(version, text)| Some((version.or(newest)?, text))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_news_are_the_first_sentences_for_learners_that_the_old_changelog_does_not_have() {
        let section = |name: &str, items: &str| format!("## {name}\n\n### {FOR_LEARNERS}\n\n{items}\n\n");
        let old = section("0.2.0 (not released)", "- Known.") + &section("0.1.0", "- Old.");
        let new =
            section("0.3.0 (today)", "- There is [`a`](a.md),\n  and **b**. More of it.\n\n### If you teach\n\n- No.")
                + &section("0.2.0", "- Known.\n- Late.")
                + &section("0.1.0", "- Old, in other words.");
        let news: Vec<_> =
            since(&old, &new).iter().map(|it| format!("{} {} {}", it.version, it.rank, it.headline)).collect();
        assert_eq!(news, ["0.3.0 0 There is `a`, and b.", "0.2.0 0 Late."]);
        assert_eq!(since(&new, &old).len(), 0, "an older version has no news");
    }

    #[test]
    fn the_changelog_of_this_course_has_the_form_that_is_read() {
        let changelog = std::fs::read_to_string(testkit::root().join(CHANGELOG)).unwrap();
        assert!(since("", &changelog).iter().any(|it| it.headline == "Four exercises go further."));
        assert!(released_commits(&changelog).contains(&"9f367629".to_owned()));
        let is_about_the_route = |it: &News| it.headline.contains("passes with `fallacies`");
        assert!(since("", &changelog).into_iter().find(is_about_the_route).unwrap().headline.contains("a class keeps"));
    }
}
