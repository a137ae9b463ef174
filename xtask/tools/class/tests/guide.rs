//! The guides: their links lead somewhere, every command in them is one that can be typed, and their example is one that is
//! tested.

use std::fs;
use std::path::{Path, PathBuf};

use clap::Parser;
use class::assignment::Assignment;
use class::cli::Cli;
use class::model::{Mark, WeightedCheck};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..")
}

/// The pages of the guides and those at the top of the repository, each with its text.
fn pages() -> Vec<(PathBuf, String)> {
    let files = |folder| fs::read_dir(root().join(folder)).expect("there is a guide").flatten();
    let guide = ["docs", "docs/grading", "docs/syllabuses"].into_iter().flat_map(files).map(|entry| entry.path());
    let pages = guide.filter(|path| path.extension().is_some_and(|extension| extension == "md"));
    let read = |path: PathBuf| (path.clone(), fs::read_to_string(&path).expect("a page is text"));
    let top = ["README.md", "CHANGELOG.md", "ARCHITECTURE.md", "CONTRIBUTING.md"];
    pages.chain(top.map(|page| root().join(page))).map(read).collect()
}

const OWN_CRATE: &str = "docs/your-own-crate.md";

#[test]
fn the_example_of_a_crate_of_ones_own_is_a_variant_that_has_to_pass() {
    let read = |path| fs::read_to_string(root().join(path)).expect("it is there").replace('\r', "");
    let example = read("harness/ch02/src/lamport_clock/specimens/variants/foreign.rs");
    assert!(read(OWN_CRATE).contains(&format!("```rust\n{example}```\n")), "copy the variant into {OWN_CRATE}");
}

#[test]
fn the_example_of_a_score_is_what_the_code_computes() {
    let page = fs::read_to_string(root().join("docs/grading/submissions.md")).expect("it is there");
    let (_, example) = page.split_once("Say an exercise is worth ").expect("the page has an example");
    let worth = example.split(' ').next().and_then(|points| points.parse().ok()).expect("a number");
    let table =
        example.lines().skip_while(|line| !line.starts_with("|---")).skip(1).take_while(|line| !line.is_empty());
    let rows: Vec<Vec<&str>> = table.map(|row| row.split('|').skip(1).map(str::trim).collect()).collect();
    let checks = rows.iter().map(|row| WeightedCheck {
        name: row[0],
        points: row[1].parse().expect("a number"),
        holds: row[4] == "yes",
    });
    let mark = Mark::new("example", worth, &Vec::from_iter(checks));
    let mut running_total = 0.0;
    for (row, check) in rows.iter().zip(&mark.checks) {
        running_total += check.max_score;
        assert_eq!(row[2..4], [format!("{running_total:.2}"), format!("{:.2}", check.max_score)]);
    }
    let earned = mark.checks.iter().filter(|check| check.score > 0.0).map(|check| format!("{:.2}", check.score));
    let sentence = format!("It scores {} = {:.2}.", Vec::from_iter(earned).join(" + "), mark.score);
    assert!(example.contains(&sentence), "{sentence}");
}

#[test]
fn every_page_that_says_what_a_default_grade_leaves_out_names_all_of_it() {
    let course = course::Course::load(&root()).expect("the course can be read");
    let default = Assignment::whole_course(&course);
    let ids = || course.chapters.iter().flat_map(|chapter| &chapter.exercises).map(|exercise| &exercise.id);
    let left_out: Vec<&String> = ids().filter(|id| default.set(id).is_none()).collect();
    for (page, text) in pages().into_iter().filter(|(page, _)| !page.ends_with("CHANGELOG.md")) {
        let text = text.replace(['\r', '\n'], " ");
        let sentence = text.split(". ").find(|sentence| sentence.contains("count only if")).unwrap_or_default();
        let named = Vec::from_iter(ids().filter(|id| sentence.contains(&format!("`{id}`"))));
        // This page has the list. The others may link to it instead.
        if page.ends_with("grading/handout.md") || !named.is_empty() {
            assert_eq!(named, left_out, "{}", page.display());
        }
    }
}

/// Where a heading is, as GitHub calls it.
fn anchor(heading: &str) -> String {
    let kept = heading.to_lowercase().chars().filter(|c| c.is_alphanumeric() || " -_".contains(*c)).collect::<String>();
    kept.trim().replace(' ', "-")
}

#[test]
fn every_link_leads_to_a_file_and_a_heading() {
    let mut links = 0;
    for (page, text) in pages() {
        for target in text.split("](").skip(1).filter_map(|rest| rest.split(')').next()) {
            if target.starts_with("http") {
                continue;
            }
            let (path, heading) = target.split_once('#').unwrap_or((target, ""));
            let there = if path.is_empty() { page.clone() } else { page.with_file_name("").join(path) };
            assert!(there.exists(), "{}: {target}", page.display());
            if !heading.is_empty() {
                let text = fs::read_to_string(&there).expect("a page is text");
                let is_it = |line: &str| {
                    anchor(line.trim_start_matches('#')) == heading || line.contains(&format!("{{#{heading}}}"))
                };
                assert!(text.lines().any(|line| line.starts_with('#') && is_it(line)), "{}: {target}", page.display());
            }
            links += 1;
        }
    }
    assert!(links > 20, "{links}");
}

/// What follows `cargo xtask grade` on each line that has it, up to the end of the code.
fn commands(text: &str) -> Vec<Vec<String>> {
    let lines = text.lines().flat_map(|line| line.split("cargo xtask grade").skip(1));
    let of = |rest: &str| {
        let code = rest.split(['`', '>', ';', '|', '&']).next().unwrap_or_default();
        code.split_whitespace().filter(|word| !word.starts_with('…')).map(str::to_owned).collect()
    };
    lines.map(of).collect()
}

#[test]
fn every_command_can_be_typed() {
    let mut parsed = 0;
    for (page, text) in pages() {
        for mut words in commands(&text).into_iter().filter(|words| !words.is_empty()) {
            // A scheduler's number.
            words.iter_mut().for_each(|word| *word = word.replace("$I/", "1/"));
            let line = words.join(" ");
            let read = Cli::try_parse_from(["grade".to_owned()].into_iter().chain(words));
            assert!(
                read.is_ok(),
                "{}: {line}\n{}",
                page.display(),
                read.err().map(|error| error.to_string()).unwrap_or_default()
            );
            parsed += 1;
        }
    }
    assert!(parsed > 15, "{parsed}");
}

/// The `Limit`s that the sources in this folder declare outside their tests: each kind of file, with its size.
fn limits(folder: &Path) -> Vec<(String, String)> {
    let mut found = Vec::new();
    for path in fs::read_dir(folder).expect("a folder of the course").flatten().map(|entry| entry.path()) {
        if path.is_dir() && !path.ends_with("target") {
            found.extend(limits(&path));
        } else if path.extension().is_some_and(|extension| extension == "rs") && !path.ends_with("guide.rs") {
            let text = fs::read_to_string(&path).unwrap_or_default();
            let code = text.split("mod tests {").next().unwrap_or_default();
            let declared = code.split("Limit { what: \"").skip(1).filter_map(|rest| rest.split_once(" }"));
            let parts = declared.filter_map(|(fields, _)| fields.split_once("\", size_mib: "));
            found.extend(parts.map(|(what, size)| (what.to_owned(), size.to_owned())));
        }
    }
    found
}

#[test]
fn the_page_of_files_has_the_limit_of_each() {
    let page = fs::read_to_string(root().join("docs/files.md")).expect("it is there");
    let rows = page.lines().map(|line| line.split(" | ").collect::<Vec<_>>()).filter(|cells| cells.len() > 2).skip(1);
    let mut stated: Vec<_> = rows.map(|cells| (cells[0][2..].to_owned(), cells[2].to_owned())).collect();
    let mut declared = [limits(&root().join("harness")), limits(&root().join("xtask"))].concat();
    // These are only looked at, before a report replaces or removes them.
    declared.retain(|(what, _)| !["a page", "a table of scores"].contains(&what.as_str()));
    stated.sort();
    declared.sort();
    assert_eq!(stated, declared);
}
