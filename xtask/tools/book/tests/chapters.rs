//! The outline of our ten chapters: each opens with a real event and its picture, the chapter in brief follows, and its
//! optional sections end its text. Only the course's finale comes after them. No text says which exercises are
//! required, because that differs between copies.
//!
//! These rules are no part of `book --check`, because an instructor's own chapters need not keep them.

use std::fs;

const IN_BRIEF: &str = "In brief {#in_brief}";
const MAX_WORDS: usize = 450;

/// With more words above it, the picture would not be within a laptop's first screen.
const MAX_WORDS_ABOVE_THE_PICTURE: usize = 110;

/// The sections that end chapter 10, and with it the course.
const FINALE: [&str; 4] = [
    "Putting the parts together {#putting-the-parts-together}",
    "One request, from start to finish {#one-request}",
    "The eight fallacies, revisited {#fallacies-revisited}",
    "Where to go from here {#where-to-go-from-here}",
];

const FALLACIES: [&str; 8] = [
    "The network is reliable",
    "Latency is zero",
    "Bandwidth is infinite",
    "The network is secure",
    "Topology doesn't change",
    "There is one administrator",
    "Transport cost is zero",
    "The network is homogeneous",
];

fn page(chapter: u8) -> String {
    let path = testkit::root().join(format!("lessons/src/ch{chapter:02}.md"));
    fs::read_to_string(path).expect("a chapter's page").replace('\r', "")
}

/// The heading and the text of each section of the second level.
fn sections(page: &str) -> impl Iterator<Item = (&str, &str)> {
    page.split("\n## ").skip(1).map(|section| section.split_once('\n').unwrap_or((section, "")))
}

fn headings_above_the_exercises(page: &str) -> Vec<&str> {
    sections(page).map(|(heading, _)| heading).take_while(|heading| *heading != "Exercises").collect()
}

/// The lines with something to read. A line with only a `div` is an anchor, or marks text for one edition.
fn visible_lines(text: &str) -> impl Iterator<Item = &str> {
    let is_tag = |line: &str| line.split_inclusive('>').all(|it| it.starts_with("<div") || it == "</div>");
    text.lines().filter(move |line| !line.is_empty() && !is_tag(line))
}

/// The bars of a table and the bullets of a list are no words.
fn words(text: &str) -> usize {
    visible_lines(text).flat_map(str::split_whitespace).filter(|word| word.contains(char::is_alphanumeric)).count()
}

fn problems(page: &str) -> Vec<String> {
    let mut problems = Vec::new();
    let incident = page.split("\n## ").next().unwrap_or_default();
    match incident.split_once("<div class=\"strip\">") {
        Some((above, _)) if words(above) > MAX_WORDS_ABOVE_THE_PICTURE => {
            problems.push(format!("{} words stand above the first picture", words(above)));
        }
        Some(_) => {}
        None => problems.push("the chapter does not open with a strip of pictures".to_owned()),
    }
    if !incident.contains("](#sources)") {
        problems.push("the incident cites no source".to_owned());
    }
    if sections(page).next().map(|(heading, _)| heading) != Some(IN_BRIEF) {
        problems.push(format!("`## {IN_BRIEF}` is not the first section"));
    }
    if let Some((_, opening)) = sections(page).find(|(heading, _)| *heading == IN_BRIEF) {
        if words(opening) > MAX_WORDS {
            problems.push(format!("the summary has {} words, and may have {MAX_WORDS}", words(opening)));
        }
        if opening.contains("](") || opening.contains("{{#") {
            problems.push("the summary has a link, a picture or a directive, but must stand alone".to_owned());
        }
    }
    let is_optional = |heading: &&str| heading.starts_with("Optional:");
    let headings = headings_above_the_exercises(page);
    let text = headings.strip_suffix(&FINALE).unwrap_or(&headings).iter().copied();
    let misplaced = text.skip_while(|heading| !is_optional(heading)).filter(|heading| !is_optional(heading));
    problems.extend(misplaced.map(|heading| format!("the required section `{heading}` follows an optional one")));
    problems
}

#[test]
fn every_chapter_opens_with_an_incident_and_has_its_optional_sections_after_the_required_ones() {
    for chapter in 1..=10 {
        assert_eq!(problems(&page(chapter)), Vec::<String>::new(), "chapter {chapter}");
    }
}

#[test]
fn chapter_10_ends_with_its_finale() {
    let page = page(10);
    assert!(headings_above_the_exercises(&page).ends_with(&FINALE));
    let (_, rest) = page.split_once("\n## Exercises\n").expect("a list of exercises");
    assert!(!rest.contains("{{#example "), "an example follows the closing words");
}

#[test]
fn the_summary_of_chapter_1_names_all_eight_fallacies() {
    let page = page(1);
    let (_, opening) = sections(&page).next().expect("a section");
    for fallacy in FALLACIES {
        assert!(opening.contains(fallacy), "{fallacy}");
    }
}

#[test]
fn a_missing_a_late_and_a_long_opening_and_a_misplaced_section_are_noticed() {
    let opening = format!("## {IN_BRIEF}\n\n| {}| last |\n\n", "word ".repeat(MAX_WORDS - 1));
    let incident = "An outage.\n\n<div class=\"strip\">\n\n[Gray 1978](#sources)\n\n</div>\n\n";
    let good = format!("# A\n\n{incident}{opening}## B\n\n## Optional: C\n\n## Exercises\n\n## D\n");
    assert_eq!(problems(&good), Vec::<String>::new());
    for (edited, complaint) in [
        (good.replace(&opening, ""), "not the first section"),
        (good.replace("strip", "other"), "a strip of pictures"),
        (good.replace("An outage.", &"word ".repeat(MAX_WORDS_ABOVE_THE_PICTURE)), "above the first picture"),
        (good.replace("#sources", "#other"), "cites no source"),
        (good.replace("last", "one more"), "451 words"),
        (good.replace("last", "[last](b.md)"), "stand alone"),
        (good.replace("## Exercises", "## Late\n\n## Exercises"), "`Late` follows"),
        (good.replace("## Exercises", &format!("## {}\n\n## Exercises", FINALE[3])), "`Where to go from here"),
    ] {
        assert!(problems(&edited).concat().contains(complaint), "{complaint}");
    }
}

#[test]
fn each_chapter_after_the_first_has_two_puzzles() {
    for chapter in 2..=10 {
        assert_eq!(page(chapter).matches("{{#puzzle ").count(), 2, "chapter {chapter}");
    }
}

/// The places where prose says that an exercise is required or optional. The generated list of a chapter may do so.
fn claims(text: &str) -> Vec<String> {
    let prose = match text.split_once("<!-- exercises: begin") {
        Some((before, rest)) => before.to_owned() + rest.split_once("exercises: end").unwrap_or_default().1,
        None => text.to_owned(),
    };
    let words: Vec<&str> = prose.split_whitespace().filter(|word| !["///", "//!", "//", ">"].contains(word)).collect();
    let plain = |word: &str| word.trim_matches(|it: char| !it.is_alphabetic()).to_lowercase();
    let is_a_status = |word: &str| ["required", "optional", "mandatory", "compulsory"].contains(&&*plain(word));
    let is_an_exercise = |word: &str| {
        ["exercise", "lesson", "warm-up"].contains(&plain(word).trim_end_matches('s')) || word.starts_with(['`', '['])
    };
    let is_a_claim = |at: usize| match words[at..] {
        [status, next, ..] if is_a_status(status) && status.ends_with(char::is_alphabetic) => is_an_exercise(next),
        [_, "(optional)" | "(required)", ..] | ["chapter", "passes" | "requires", "with" | "only", ..] => true,
        [subject, "is" | "are", "not", status, ..] | [subject, "is" | "are", status, ..] if is_a_status(status) => {
            is_an_exercise(subject) || subject == "It"
        }
        _ => false,
    };
    // The definition of passing names no exercise.
    let places = (0..words.len()).filter(|at| is_a_claim(*at) && words[at.saturating_sub(1)] != "its");
    places.map(|at| words[at..words.len().min(at + 5)].join(" ")).collect()
}

#[test]
fn no_lesson_contract_hint_or_stub_says_by_hand_whether_an_exercise_is_required() {
    let is_read_by_learners = |path: &str| match path.rsplit('/').next() {
        Some("contract.rs" | "stub.rs" | "exercise.toml") => path.starts_with("harness/ch"),
        _ => path.starts_with("lessons/src/") && path.ends_with(".md") || path.starts_with("lessons/plays/"),
    };
    let is_on_the_way = |path: &str| path.starts_with("harness") || path.starts_with("lessons");
    let mut files = course::version::of_folder(testkit::root(), is_on_the_way).expect("the course is readable");
    files.retain(|path, _| is_read_by_learners(path));
    assert!(files.len() > 200, "{}", files.len());
    let found = files.iter().flat_map(|(path, file)| claims(&file.text()).into_iter().map(move |it| (path, it)));
    assert_eq!(
        Vec::from_iter(found),
        [],
        "An instructor chooses what is required, so leave that to the chapter's list."
    );
}

#[test]
fn a_claim_about_an_exercise_is_noticed_and_one_about_a_field_is_not() {
    for claim in [
        "This exercise is not required, but good.",
        "It is not required.",
        "/// This warm-up\n/// is optional.",
        "The three required\nexercises each build one.",
        "The optional `coherent_store` builds it.",
        "| [`saga`](saga.md) (optional) |",
        "The chapter passes with `raft`.",
    ] {
        assert_eq!(claims(claim).len(), 1, "{claim}");
    }
    let list = "<!-- exercises: begin -->\n1. `a` (optional)\n<!-- exercises: end -->";
    for other in ["A missing required field is an error.", "## Optional: `DNS`", "its required exercises pass", list] {
        assert_eq!(claims(other), [""; 0], "{other}");
    }
}
