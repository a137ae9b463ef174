//! The words of a contract, stage by stage. They are the doc comment of the trait in an exercise's `contract.rs`:
//!
//! ```text
//! /// What the learner builds, in a sentence or two.
//! ///
//! /// # Stage 1: Ask once
//! ///
//! /// - Send the first attempt at once. There are at most [`MAX_CALLS`] calls.
//! ///
//! /// # Fine print
//! ///
//! /// 1. **Keys.** A key may have any length.
//! ```
//!
//! A link to a constant of the same file is read as its number, so a limit is written once.

use std::fs;
use std::path::{Path, PathBuf};

use crate::{Staged, exercise_dir};

/// The heading of the fine print.
pub const FINE_PRINT: &str = "Fine print";

/// The end of a constant's name, the unit that it stands for, and how a text may say that unit itself.
const UNITS: [(&str, &str, &[&str]); 3] =
    [("_MS", " ms", &["ms", "millisecond"]), ("_BYTES", " bytes", &["byte"]), ("_PERCENT", " %", &["%", "percent"])];

/// The stages and the fine print of a contract, as Markdown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Contract {
    /// The stages, in their order.
    pub stages: Vec<Section>,
    /// The items of the fine print, in their order. Their numbers count from 1.
    pub fine_print: Vec<Section>,
}

/// A stage, or an item of the fine print.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Section {
    /// `Stage 1: Ask once`, or `Keys`.
    pub title: String,
    /// The text below or behind the title.
    pub markdown: String,
}

/// The file that holds the contract of an exercise.
pub fn path(root: &Path, chapter: &str, exercise: &str) -> PathBuf {
    root.join(exercise_dir(chapter, exercise)).join("contract.rs")
}

/// The heading that a stage has in its contract and in its lesson: `Stage 2: Ask again`.
pub fn heading(stage: Staged<'_>) -> String {
    format!("Stage {}: {}", stage.number, stage.stage.title)
}

impl Contract {
    /// The contract of an exercise. It is empty if it has no stages, or if its file can't be read.
    pub fn read(root: &Path, chapter: &str, exercise: &str) -> Contract {
        Contract::of(&fs::read_to_string(path(root, chapter, exercise)).unwrap_or_default())
    }

    /// The contract in this Rust source.
    pub fn of(source: &str) -> Contract {
        let mut contract = Contract::default();
        for Section { title, markdown } in sections(&with_numbers(source, source)) {
            if title == FINE_PRINT {
                contract.fine_print.extend(items(&markdown));
            } else if is_stage(&title) {
                contract.stages.push(Section { title, markdown });
            }
        }
        contract
    }

    /// The sentences of a stage.
    pub fn sentences(&self, stage: Staged<'_>) -> Option<&str> {
        self.stages.iter().find(|it| it.title == heading(stage)).map(|it| it.markdown.as_str())
    }

    /// The item of the fine print that has this title, and its number.
    pub fn item(&self, title: &str) -> Option<(usize, &Section)> {
        (1..).zip(&self.fine_print).find(|(_, item)| item.title == title)
    }
}

/// Whether this heading begins a stage.
pub fn is_stage(title: &str) -> bool {
    title.strip_prefix("Stage ").is_some_and(|rest| rest.starts_with(|first: char| first.is_ascii_digit()))
}

/// The name and the value of the constant that this line sets to a plain number, or to a product of such numbers.
/// The value has a comma where the number has an underscore; a product has one before every three digits.
pub fn number(line: &str) -> Option<(&str, String)> {
    let (name, rest) = line.strip_prefix("pub const ")?.split_once(':')?;
    let written = rest.split_once(" = ")?.1.strip_suffix(';')?;
    let times = |product: u64, factor: &str| product.checked_mul(factor.replace('_', "").parse().ok()?);
    let product = written.split(" * ").try_fold(1, times)?;
    Some((name, if written.contains('*') { report::text::thousands(product) } else { written.replace('_', ",") }))
}

/// `text`, with the value in place of each link to a constant that `source` sets to a plain number. The unit that the
/// constant's name ends in is added, unless the text says it. A value that the text repeats in brackets is said once.
pub fn with_numbers(text: &str, source: &str) -> String {
    source.lines().filter_map(number).fold(text.to_owned(), |text, (name, value)| {
        let link = format!("[`{name}`]");
        let mut pieces = text.split(&link);
        let first = pieces.next().unwrap_or_default().to_owned();
        pieces.fold(first, |out, after| {
            // The link has a target of its own.
            if after.starts_with('(') {
                return out + &link + after;
            }
            let after = without_value(after, &value).unwrap_or_else(|| after.to_owned());
            out + &value + missing_unit(name, &after) + &after
        })
    })
}

/// ` ms later` for ` (500 ms) later`, if the value is 500.
fn without_value(after: &str, value: &str) -> Option<String> {
    let brackets = after.trim_start_matches(|it: char| it.is_whitespace() || it == '/').strip_prefix('(')?;
    let (unit, rest) = brackets.strip_prefix(value)?.split_once(')')?;
    (unit.is_empty() || unit.starts_with(' ')).then(|| format!("{unit}{rest}"))
}

fn missing_unit(name: &str, after: &str) -> &'static str {
    // The next word may be on the comment's next line.
    let next: Vec<&str> = after.split_whitespace().filter(|word| *word != "///").take(2).collect();
    let is_said = |ways: &[&str]| next.iter().any(|word| ways.iter().any(|way| word.starts_with(way)));
    // `BYTES_PER_MS` is a rate, which is not counted in the unit that its name ends in.
    let is_unit = |end: &str| name.strip_suffix(end).is_some_and(|rest| !rest.ends_with("_PER"));
    UNITS.iter().find(|(end, _, ways)| is_unit(end) && !is_said(ways)).map_or("", |(_, unit, _)| unit)
}

/// The label and the target of a line such as `[paper]: https://example.org`.
pub fn link_definition(line: &str) -> Option<(&str, &str)> {
    let (label, target) = line.strip_prefix('[')?.split_once("]: ")?;
    (!target.trim().contains(' ')).then_some((label, target.trim()))
}

/// What stands below each heading in the doc comments of top-level items.
fn sections(source: &str) -> Vec<Section> {
    let mut sections = Vec::<Section>::new();
    let mut is_within = false;
    for line in source.lines() {
        let text = line.strip_prefix("///").map(|text| text.strip_prefix(' ').unwrap_or(text));
        match (text, text.and_then(|text| text.strip_prefix("# ")), sections.last_mut()) {
            (None, ..) => is_within = false,
            (_, Some(title), _) => {
                sections.push(Section { title: title.trim().to_owned(), markdown: String::new() });
                is_within = true;
            }
            (Some(text), None, Some(last)) if is_within && link_definition(text).is_none() => {
                last.markdown.extend([text, "\n"]);
            }
            _ => {}
        }
    }
    sections.into_iter().map(|it| Section { markdown: it.markdown.trim().to_owned(), ..it }).collect()
}

/// The items of a numbered list, each of which begins with its title in bold.
fn items(markdown: &str) -> Vec<Section> {
    let mut items = Vec::<Section>::new();
    for line in markdown.lines() {
        let numbered = line.split_once(". **").filter(|(number, _)| number.parse::<usize>().is_ok());
        match (numbered.and_then(|(_, rest)| rest.split_once(".**")), items.last_mut()) {
            (Some((title, text)), _) => {
                items.push(Section { title: title.to_owned(), markdown: text.trim().to_owned() })
            }
            (None, Some(last)) => last.markdown.extend(["\n", line.trim()]),
            (None, None) => {}
        }
    }
    items.into_iter().map(|it| Section { markdown: it.markdown.trim().to_owned(), ..it }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples::SOURCE;
    use crate::samples::staged;

    #[test]
    fn a_stage_has_its_sentences_with_the_numbers_of_the_constants() {
        let contract = Contract::of(&SOURCE.replace('\n', "\r\n"));
        let exercise = staged();
        let sentences = contract.sentences(exercise.stage("again").unwrap());
        assert_eq!(sentences, Some("- Send it again, in each of 1,200 calls,\n  under its [`Policy`]."));
        assert_eq!(contract.stages.len(), 3);
    }

    #[test]
    fn a_number_gets_its_unit_once() {
        let told = |text| with_numbers(text, "pub const WAIT_MS: u64 = 1_000;");
        assert_eq!(told("[`WAIT_MS`] later, or [`WAIT_MS`]\n/// ms."), "1,000 ms later, or 1,000\n/// ms.");
        assert_eq!(told("[`WAIT_MS`] (1,000 ms), [`WAIT_MS`]\n  (1,000)."), "1,000 ms, 1,000 ms.");
        assert_eq!(told("[`WAIT_MS`] (1 s)"), "1,000 ms (1 s)");
        assert_eq!(told("[`WAIT_MS`](other::WAIT_MS)"), "[`WAIT_MS`](other::WAIT_MS)");
    }

    #[test]
    fn a_rate_does_not_get_the_unit_that_it_is_divided_by() {
        let source = "pub const BYTES_PER_MS: u64 = 10;\npub const DISK_PER_NODE_BYTES: u64 = 100;";
        assert_eq!(with_numbers("[`BYTES_PER_MS`] bytes in a millisecond", source), "10 bytes in a millisecond");
        assert_eq!(with_numbers("[`DISK_PER_NODE_BYTES`] each", source), "100 bytes each");
    }

    #[test]
    fn a_product_is_a_number_and_other_expressions_are_not() {
        let value = |text| number(&format!("pub const A: u64 = {text};")).map(|(_, value)| value).unwrap_or_default();
        assert_eq!(["16 * 1024", "1_000 * 1000", "2 * 50", "2 * B"].map(value), ["16,384", "1,000,000", "100", ""]);
    }

    #[test]
    fn fine_print_is_found_by_its_title_and_ends_with_the_comment() {
        let contract = Contract::of(SOURCE);
        let item = |title| contract.item(title).map(|(number, item)| (number, item.markdown.as_str()));
        assert_eq!(item("Keys"), Some((1, "Any length\nwill do.")));
        assert_eq!(item("The deadline"), Some((2, "It is exact.")));
        assert_eq!(item("Waits"), None);
    }
}
