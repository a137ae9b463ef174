//! The checker on small books: a good one passes, and each fault is found where it is.

use std::fs;

use book::check::check;
use course::{Course, exercise_dir};
use tempfile::TempDir;

const SUMMARY: &str = "# Summary\n\n- [A](a.md)\n- [B](sub/b.md)\n- [Later]()\n";
const B: &str = "# B\n\n## Part two {#part}\n\n[back](../a.md#a)\n";

/// A book of two pages, a fragment and a picture, whose first page is `a`.
fn book(a: &str) -> TempDir {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let write = |path: &str, text: &str| {
        let path = folder.path().join("lessons/src").join(path);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, text).expect("a file");
    };
    write("SUMMARY.md", SUMMARY);
    write("a.md", a);
    write("sub/b.md", B);
    write("fragment.md", "## From a fragment {#fragment}\n\n[b](sub/b.md#part)\n");
    write("code.rs", "// ANCHOR: f\nfn f() {}\n// ANCHOR_END: f\n");
    write("picture.svg", "<svg xmlns=\"http://www.w3.org/2000/svg\"/>");
    folder
}

fn problems(a: &str) -> Vec<String> {
    let folder = book(a);
    let root = folder.path().join("lessons");
    let short = |text: String| text.replace(&root.join("src").display().to_string(), "").replace(['/', '\\'], "");
    check(&root).iter().map(|problem| short(problem.to_string())).collect()
}

#[track_caller]
fn assert_problem(a: &str, at: &str, expected: &str) {
    let found = problems(a);
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].starts_with(at), "{found:?}");
    assert!(found[0].contains(expected), "{found:?}");
}

#[test]
fn a_good_book_is_accepted() {
    let page = "# A\n\n{{#include fragment.md}}\n\n```rust\n{{#include code.rs:f}}\n```\n\n![a picture](picture.svg)\n\n\
                [b](sub/b.md#part) [here](#fragment) [elsewhere](https://example.org/#x)\n";
    assert_eq!(problems(page), Vec::<String>::new());
}

#[test]
fn a_broken_link_is_found() {
    assert_problem("# A\n\n[x](gone.md)\n", "a.md:3:", "does not exist");
}

#[test]
fn a_broken_anchor_is_found_on_this_page_and_on_another() {
    assert_problem("# A\n\n[x](#gone)\n", "a.md:3:", "`gone`");
    assert_problem("# A\n\n[x](sub/b.md#gone)\n", "a.md:3:", "`gone`");
}

#[test]
fn a_missing_include_is_found() {
    assert_problem("# A\n\n{{#include gone.md}}\n", "a.md:3:", "includes `gone.md`");
    assert_problem("# A\n\n{{#include code.rs:gone}}\n", "a.md:3:", "ANCHOR: gone");
}

#[test]
fn a_missing_picture_is_found() {
    assert_problem("# A\n\n![x](gone.svg)\n", "a.md:3:", "does not exist");
}

#[test]
fn a_fault_in_an_included_file_is_reported_in_that_file() {
    let folder = book("# A\n\n{{#include fragment.md}}\n");
    let root = folder.path().join("lessons");
    fs::write(root.join("src/fragment.md"), "text\n\n[x](gone.md)\n").expect("a file");
    let found = check(&root);
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].location.file.ends_with("fragment.md"), "{found:?}");
    assert_eq!(found[0].location.line, 3);
}

#[test]
fn links_to_built_pages_to_fragments_and_out_of_the_book_are_refused() {
    assert_problem("# A\n\n[x](sub/b.html)\n", "a.md:3:", "link to its `.md`");
    assert_problem("# A\n\n[x](fragment.md)\n", "a.md:3:", "SUMMARY.md does not list it");
    assert_problem("# A\n\n[x](../../secret.txt)\n", "a.md:3:", "out of the book");
    assert_problem("# A\n\n[x](/b.md)\n", "a.md:3:", "out of the book");
}

#[test]
fn a_picture_from_another_site_is_refused() {
    assert_problem("# A\n\n![x](https://example.org/x.svg)\n", "a.md:3:", "another site");
}

#[test]
fn a_page_of_the_table_of_contents_that_is_missing_is_found() {
    let folder = book("# A\n");
    let root = folder.path().join("lessons");
    fs::remove_file(root.join("src/sub/b.md")).expect("the page");
    let found = check(&root);
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].message.contains("cannot be read"), "{found:?}");
}

#[test]
fn a_box_can_be_linked_to_and_one_that_is_misshapen_is_found() {
    let good = "> **Pitfall: a `late` copy**\n>\n> Text.\n";
    assert_eq!(
        problems(&format!("# A\n\n{good}\n[x](#pitfall-a-late-copy)\n\n> A quotation.\n")),
        Vec::<String>::new()
    );
    assert_problem(&format!("# A\n\n{good}\n{good}"), "a.md:7:", "another box");
    assert_problem("# A\n\n> **Warning: a**\n>\n> Text.\n", "a.md:3:", "is not a box");
    assert_problem("# A\n\n> **Pitfall: a**\n> Text.\n", "a.md:3:", "is not a box");
    assert_problem("# A\n\n- > **Pitfall: a**\n  >\n  > Text.\n", "a.md:3:", "at the margin");
}

#[test]
fn a_citation_on_the_page_of_an_exercise_needs_the_sources_of_its_chapter() {
    let found = |chapter: &str| {
        let folder = book("# A\n");
        let source = folder.path().join("lessons/src");
        fs::write(source.join("SUMMARY.md"), "- [A](a.md)\n- [Sub](sub.md)\n  - [B](sub/b.md)\n").expect("a file");
        fs::write(source.join("sub/b.md"), "# B\n\n[Gray 1978](#sources)\n").expect("a file");
        fs::write(source.join("sub.md"), chapter).expect("a file");
        check(&folder.path().join("lessons")).len()
    };
    assert_eq!((found("# Sub\n\n## Sources\n"), found("# Sub\n")), (0, 1));
}

#[test]
fn a_course_that_names_another_chapter_is_found() {
    let folder = book("# A\n");
    let course = "[[chapter]]\nid = \"a\"\ntitle = \"A\"\n[[chapter.exercise]]\nid = \"missing\"\n";
    fs::write(folder.path().join("course.toml"), course).expect("a file");
    let found = check(&folder.path().join("lessons"));
    let messages: Vec<_> = found.iter().map(|problem| problem.message.as_str()).collect();
    assert_eq!(messages.len(), 2, "{messages:?}");
    assert!(messages.iter().any(|message| message.contains("lists the chapters")));
    assert!(messages.iter().any(|message| message.contains("`missing`")));
}

#[test]
fn the_lessons_of_this_course_are_whole() {
    let root = &testkit::root().join("lessons");
    let found: Vec<String> = check(root).iter().map(ToString::to_string).collect();
    assert_eq!(found, Vec::<String>::new());
}

#[test]
fn every_lesson_of_this_course_has_boxes_and_a_place_for_the_figure_that_its_exercise_draws() {
    let root = testkit::root().to_owned();
    let text = |page: String| fs::read_to_string(root.join(course::LESSONS).join(page)).expect("a page");
    for chapter in &Course::load(&root).expect("the course").chapters {
        // A warm-up has as few words as possible, and nothing to look up later.
        for exercise in chapter.exercises.iter().filter(|exercise| !exercise.warm_up).map(Some).chain([None]) {
            let page = course::page(chapter, exercise);
            assert!(book::boxes::find(&text(page.clone())).0.len() >= 2, "{page} has fewer than two boxes");
        }
        for exercise in &chapter.exercises {
            let table =
                fs::read_to_string(root.join(exercise_dir(&chapter.id, &exercise.id)).join("mod.rs")).expect("a table");
            let draws = table.contains(".with_figure(");
            let location = format!("<div data-figure=\"{}\"></div>", exercise.id);
            assert_eq!(text(course::page(chapter, Some(exercise))).contains(&location), draws, "{location}");
        }
    }
}

#[test]
fn every_chapter_of_this_course_shows_an_example_on_its_page() {
    let source = testkit::root().join("lessons/src");
    // An instructor's own chapters need none.
    for page in (1..=10).map(|number| format!("ch{number:02}.md")) {
        let text = fs::read_to_string(source.join(&page)).expect("it is a page");
        assert!(text.lines().any(|line| line.starts_with("{{#example ")), "{page} has no example");
    }
}

#[test]
fn the_glossary_leads_to_every_definition() {
    let source = testkit::root().join("lessons/src");
    let read = |path: &str| fs::read_to_string(source.join(path)).expect("it is a page");
    let glossary = read("glossary.md");
    // An instructor's own pages need not be in it.
    let is_ours = |path: &String| glossary.contains(&format!("({path}#")) || !path.contains('/');
    let mut definitions = Vec::new();
    for path in book::summary::read(&source).unwrap().into_iter().filter_map(|entry| entry.path).filter(is_ours) {
        definitions.extend(book::boxes::find(&read(&path)).0.iter().map(|boxed| format!("({path}#{})", boxed.id())));
    }
    definitions.retain(|link| link.contains("#definition-"));
    let missing: Vec<_> = definitions.iter().filter(|link| !glossary.contains(*link)).collect();
    assert!(definitions.len() > 50 && missing.is_empty(), "{missing:?}");
}

/// The page that this plan becomes, and its problems, each after its line.
fn lecture(plan: &str) -> (String, Vec<String>) {
    let folder = book("# A\n\n## One {#one}\n\nFor the speaker.\n\n```text\nFIRST\nstep 1\nSECOND\nstep 2\n```\n");
    let root = folder.path().join("lessons");
    fs::create_dir(root.join("src/lectures")).expect("a folder");
    let summary = format!("{SUMMARY}- [Lectures](lectures/index.md)\n");
    let files = [("book.toml", ""), ("src/SUMMARY.md", &summary), ("src/lectures/index.md", "# Lectures\n")];
    for (path, text) in files.into_iter().chain([("src/lectures/mine.md", plan), ("src/lectures/my rack.png", "")]) {
        fs::write(root.join(path), text).expect("a file");
    }
    let problems = book::mdbook::build(&root, Some(folder.path().join("built")));
    assert!(problems.iter().all(|problem| problem.location.file.ends_with("lectures/mine.md")), "{problems:?}");
    let problems = problems.iter().map(|problem| format!("{}: {}", problem.location.line, problem.message)).collect();
    (fs::read_to_string(folder.path().join("built/lectures/mine.html")).expect("it is built"), problems)
}

#[test]
fn a_plan_becomes_slides_also_as_windows_saves_it() {
    let plan =
        "# Mine\n\n## [Points](../a.md#one)\n\n- short\n\n![](<my rack.png>)\n\n## [Code](../a.md#code-one/second)\n";
    let (page, problems) = lecture(&format!("\u{feff}{}", plan.replace('\n', "\r\n")));
    assert_eq!(problems, [""; 0]);
    for part in ["<title>Mine</title>", "<h2>Points</h2>", "<li>short</li>", "For the speaker.", "<code>step 2"] {
        assert!(page.contains(part), "{part} in {page}");
    }
}

#[test]
fn a_mistake_in_a_plan_has_its_line_and_costs_only_its_slide() {
    for (slide, expected) in [
        ("## No link", "3: a slide begins with a link"),
        ("## [T](../gone.md#one)", "3: `../gone.md` is no page"),
        ("## [T](../a.md#example-gone)", "3: `../a.md` has no section, example"),
        ("## [T](../a.md#code-one/third)", "3: `../a.md` has no line `THIRD`"),
        ("## [T](../a.md#code-one)\n- more", "3: `#code-one` fills its slide"),
        ("## [T](../a.md)\n![](gone.png)", "4: there is no picture `gone.png`"),
    ] {
        let (page, problems) = lecture(&format!("# Mine\n\n{slide}\n\n## [Last](../a.md)\n"));
        assert!(problems.len() == 1 && problems[0].starts_with(expected) && page.contains("<h2>Last"), "{problems:?}");
    }
    assert!(lecture("").1[0].starts_with("1: a plan begins with its title"));
}
