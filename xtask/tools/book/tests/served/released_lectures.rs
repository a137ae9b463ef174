//! A lecture plan that worked with a release gives the same slides today. See `xtask/tests/released/README.md`.

use std::collections::BTreeSet;
use std::path::Path;

use author::prove::released;
use course::version::{self, Version};
use testkit::{Scratch, recorded};

const PLANS: &str = "lessons/src/lectures";

/// The slides of a built lecture, each as its kind and its HTML without the speaker's notes.
fn slides(page: &str) -> Vec<(&str, &str)> {
    let slides = page.split("<section class=\"slide is-").skip(1).filter_map(|rest| rest.split_once('"'));
    slides.map(|(kind, rest)| (kind, rest.split_once("<template class=\"notes\"").unwrap_or((rest, "")).0)).collect()
}

fn words(text: &str) -> BTreeSet<&str> {
    text.split(|letter: char| !letter.is_alphabetic()).filter(|word| !word.is_empty()).collect()
}

/// A plan without the addresses of its links and pictures.
fn without_addresses(plan: &str) -> String {
    let mut parts = plan.split("](");
    let start = parts.next().unwrap_or_default().to_owned();
    parts.fold(start, |text, part| text + " " + part.split_once(')').expect("an address ends").1)
}

/// Puts the plans of a release and those that were recorded with it among today's, as an instructor's own.
fn add_plans(course: &Scratch, list: &Path) {
    let commit = recorded::commit_of(list);
    let Ok(git) = released::find(testkit::root(), &commit) else { testkit::skip_for_lack_of_history() };
    let released = version::of_commit(git, &commit).expect("git can read it");
    let released = released.iter().filter_map(|(path, file)| Some((path.strip_prefix(&format!("{PLANS}/"))?, file)));
    let folder = list.with_file_name("plans");
    let own =
        if folder.exists() { version::of_folder(&folder, |_| true).expect("our own folder") } else { Version::new() };
    let own = own.iter().map(|(name, file)| (name.as_str(), file));
    for (name, file) in released.chain(own).filter(|(name, _)| *name != "index.md") {
        // A picture keeps the name by which its plan knows it.
        let name = if name.ends_with(".md") { format!("{commit}-{name}") } else { name.to_owned() };
        course.write(format!("{PLANS}/{name}"), &file.bytes);
    }
}

#[test]
#[ignore = "push tier: builds the whole book"]
fn a_released_plan_gives_the_same_kinds_of_slides_and_loses_no_word() {
    let course = Scratch::new("released-lectures");
    for (path, file) in version::of_folder(testkit::root(), |path| path != "xtask").expect("our own folder") {
        course.write(path, file.bytes);
    }
    let lists = recorded::all("lectures", "lectures.txt");
    lists.iter().for_each(|list| add_plans(&course, list));
    let problems = book::mdbook::build(&course.path("lessons"), Some(course.path("built")));
    assert_eq!(Vec::from_iter(problems.iter().map(ToString::to_string)), [""; 0]);

    for list in lists {
        for line in recorded::text(&list).lines() {
            let (name, kinds) = line.split_once(' ').expect("a lecture has slides");
            let name = format!("{}-{name}", recorded::commit_of(&list));
            let page = course.read(format!("built/lectures/{name}.html"));
            let (today, html): (Vec<_>, Vec<_>) = slides(&page).into_iter().unzip();
            // An element that is gone may have left its anchor, which gives an empty slide and no problem.
            assert_eq!(today.join(" "), kinds, "{name}");
            let plan = without_addresses(&course.read(format!("{PLANS}/{name}.md")));
            let shown = html.join(" ");
            let lost = &words(&plan) - &words(&shown);
            assert!(lost.is_empty(), "{name} has lost {lost:?}");
        }
    }
}
