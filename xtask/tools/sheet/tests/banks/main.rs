//! Question banks are read back, and answers are marked by the rules in the source of each platform.

mod canvas;
mod emoticons;
mod moodle;
mod xml;

use std::process::Command;
use std::sync::LazyLock;

use testkit::{Ran, Scratch};

const VARIANTS: usize = 6;

static ALL_KINDS: LazyLock<Bank> = LazyLock::new(|| Bank::write("bank-kinds", &all_kinds()));

static OWN_QUESTIONS: LazyLock<Bank> = LazyLock::new(|| {
    let scheme = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/banks/scheme.toml");
    Bank::write("bank-own", &["ntp", "--seed", "2:bank", "--title", "Q&A\u{b}26/27", "--scheme", scheme])
});

static SPELLINGS: LazyLock<Bank> = LazyLock::new(|| {
    let scheme = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/banks/spellings.toml");
    Bank::write("bank-spellings", &["deadlock", "--seed", "2:bank", "--scheme", scheme])
});

/// Right and wrong answers to the first questions of [`SPELLINGS`].
const NUMBERS: [(&[&str], &[&str]); 4] = [
    (
        &["19950", "19.950", "19,950 ms", "19 950", "19\u{202f}950", "19'950", "19950.0", "19950 milliseconds"],
        &["19.95", "199.50", "(19950)", "-19.950"],
    ),
    (&["-11", "−11", "–11 ms", "(11)", "11-", "- 11", "-11,00"], &["11", "+11", "-1.1", "-11.000"]),
    (&["123456.5", "123.456,5", "1,23,456.5", "123456.50", "123456.45"], &["123456", "123.456.5", "1234565"]),
    (&["0.25", ".25", "0,25 %", "0.25 percent", "0.254", "0,245"], &["25", "0.2", "0.255", "0.244"]),
];

struct Bank {
    moodle: String,
    canvas: Vec<u8>,
}

impl Bank {
    fn write(name: &str, arguments: &[&str]) -> Bank {
        let scratch = Scratch::new(name);
        sheet(&scratch, &[arguments, &["--bank", &VARIANTS.to_string()]].concat()).exits(0);
        Bank { moodle: scratch.read("out/moodle.xml"), canvas: std::fs::read(scratch.path("out/canvas.zip")).unwrap() }
    }
}

fn all_kinds() -> Vec<&'static str> {
    problems::KINDS.iter().map(|kind| kind.id).chain(["--seed", "2:bank"]).collect()
}

fn sheet(scratch: &Scratch, arguments: &[&str]) -> Ran {
    Ran::of(Command::new(env!("CARGO_BIN_EXE_sheet")).args(arguments).arg("--out").arg(scratch.path("out")))
}

/// How many figures [`ALL_KINDS`] must have. All problems of a kind have the same number.
fn drawn_figures() -> usize {
    let pages = problems::KINDS.iter().map(|kind| problems::html::solved(&kind.problem(sim::Seed::new(0))));
    VARIANTS * pages.map(|page| page.0.matches("<svg").count()).sum::<usize>()
}

struct PrintedPart {
    answer: String,
    marks: f64,
}

/// For each question of [`ALL_KINDS`], the answers and marks that Moodle shows a student. No field is read for them.
fn printed() -> impl Iterator<Item = Vec<PrintedPart>> {
    let parts = |question: &xml::Node| {
        let answers = xml::enclosed(&question.one("generalfeedback/text").text, "Answer: ", "<");
        let marks = xml::enclosed(&question.one("questiontext/text").text, "<small>(", " mark");
        let part =
            |(answer, marks): (&str, &str)| PrintedPart { answer: xml::shown(answer), marks: marks.parse().unwrap() };
        answers.into_iter().zip(marks).map(part).collect()
    };
    let questions =
        Vec::from_iter(moodle::of_type(&xml::Node::parse(&ALL_KINDS.moodle), "cloze").into_iter().map(parts));
    assert_eq!(questions.len(), problems::KINDS.len() * VARIANTS);
    questions.into_iter()
}

#[test]
fn the_kept_command_gives_the_same_files_and_another_bank_replaces_none() {
    let scratch = Scratch::new("bank-again");
    sheet(&scratch, &["cuts", "--bank", "2", "--count", "2"]).exits(0).says("02 ").says("2 variants");
    let first = scratch.read("out/moodle.xml");
    let command = scratch.read("out/seed.txt");
    let arguments = Vec::from_iter(command.split_whitespace().skip(3));
    sheet(&scratch, &arguments).exits(0);
    assert!(!first.contains(xml::enclosed(&command, "--seed ", " ")[0]));
    sheet(&scratch, &["cuts", "--bank", "2"]).exits(2).warns("Nothing was written");
    assert_eq!(scratch.read("out/moodle.xml"), first);
}

#[test]
fn a_bank_needs_variants_and_takes_no_list_of_students() {
    let scratch = Scratch::new("bank-refused");
    sheet(&scratch, &["--bank", "0"]).exits(2).warns("1..=500");
    sheet(&scratch, &["--bank", "2", "--students", "class.txt"]).exits(2).warns("cannot be used with");
}
