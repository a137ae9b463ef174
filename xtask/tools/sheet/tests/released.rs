//! A sheet that a release has printed can be printed again, and marked. See `xtask/tests/released/README.md`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::Command;

use testkit::{Ran, Scratch, recorded};

/// What is left of a problem without its words.
#[derive(Debug)]
struct Outline {
    /// For each question, the numbers of its answer, or an `x` or a `-` for each of its options.
    answers: String,
    /// The numbers in the statement, its drawings and the questions.
    numbers: BTreeSet<String>,
}

impl Outline {
    /// From a line of `sheets.txt`.
    fn parse(line: &str) -> Outline {
        let (answers, numbers) = line.split_once(" |").expect("a problem has two parts");
        Outline { answers: answers.to_owned(), numbers: numbers.split_whitespace().map(str::to_owned).collect() }
    }

    /// From the HTML of a problem in `problems.html` and in `answers.html`.
    fn of_pages(unsolved: &str, solved: &str) -> Outline {
        let blanks = between(unsolved, "<p class=\"blank\">", "</p>");
        let answers = between(solved, "<strong>Answer: ", "</strong>");
        assert_eq!(blanks.len(), answers.len(), "each question has an answer");
        let answers: Vec<_> = blanks.iter().zip(answers).map(|(blank, answer)| marks(blank, answer)).collect();
        // The marks of a part must not stand in for a number that the problem has lost.
        let marks = between(unsolved, "<span class=\"marks\">", "<");
        let texts = between(unsolved, ">", "<").into_iter().filter(|text| !marks.contains(text));
        let numbers = texts.flat_map(numbers).map(str::to_owned).collect();
        Outline { answers: answers.join(" "), numbers }
    }

    /// A new wording may have further numbers.
    fn is_still(&self, released: &Outline) -> bool {
        self.answers == released.answers && self.numbers.is_superset(&released.numbers)
    }
}

fn between<'a>(text: &'a str, start: &str, end: &str) -> Vec<&'a str> {
    text.split(start).skip(1).filter_map(|rest| Some(rest.split_once(end)?.0)).collect()
}

/// The numbers in a text, with their signs and decimal places.
fn numbers(text: &str) -> impl Iterator<Item = &str> {
    let pieces = text.split(|letter: char| !letter.is_ascii_digit() && !".−".contains(letter));
    pieces.map(|piece| piece.trim_matches('.')).filter(|piece| piece.ends_with(|last: char| last.is_ascii_digit()))
}

/// What a student has to write into a blank, or to mark in it.
fn marks(blank: &str, answer: &str) -> String {
    let mut options = between(blank, "<span class=\"option\">", "</span>");
    // That box is right exactly if no other is, so it is not recorded.
    options.retain(|option| *option != "□ none of them");
    if options.is_empty() {
        return Vec::from_iter(numbers(answer)).join(",");
    }
    let applies = |option: &str| answer == option || answer.split("; ").any(|chosen| chosen == option);
    options.iter().map(|option| if applies(option.trim_start_matches(['○', '□', ' '])) { 'x' } else { '-' }).collect()
}

/// The code and the problems of the sheet for these arguments. Lists of students are beside `recording`.
fn print(recording: &Path, arguments: &str) -> (String, Vec<Outline>) {
    let folder = recording.parent().expect("a file is in a folder");
    let scratch = Scratch::new("sheet-released");
    let mut command = Command::new(env!("CARGO_BIN_EXE_sheet"));
    Ran::of(command.current_dir(folder).args(arguments.split(' ')).arg("--out").arg(scratch.path("out"))).exits(0);
    let pages = ["out/problems.html", "out/answers.html"].map(|page| scratch.read(page));
    let [unsolved, solved] = pages.each_ref().map(|page| between(page, "</h2>", "</section>"));
    let problems = unsolved.iter().zip(solved).map(|(unsolved, solved)| Outline::of_pages(unsolved, solved));
    (between(&pages[0], "<small>Sheet ", "<")[0].to_owned(), problems.collect())
}

#[test]
fn the_stored_help_is_what_sheet_prints() {
    testkit::help::assert_is_stored("sheet", env!("CARGO_BIN_EXE_sheet"));
}

#[test]
fn a_released_command_with_its_seed_gives_the_same_problems_and_answers() {
    for file in recorded::all("sheets", "sheets.txt") {
        for sheet in recorded::text(&file).split("=== ").skip(1) {
            let lines: Vec<&str> = sheet.lines().collect();
            let [typed, again, code, ref problems @ ..] = lines[..] else { panic!("too short: {sheet}") };
            assert!(!problems.is_empty(), "`{typed}`: nothing is recorded");

            // The command on the answers names each kind.
            let (todays_code, today) = print(&file, again);
            // A student's code has a second half, which not every release has printed.
            assert!(todays_code == code || todays_code.starts_with(&format!("{code}-")), "`{again}`: {todays_code}");
            assert_eq!(today.len(), problems.len(), "`{again}`");
            for (today, line) in today.iter().zip(problems) {
                assert!(today.is_still(&Outline::parse(line)), "`{again}` had the problem `{line}`, and has {today:?}");
            }

            // A command that names a chapter may get further problems, of new kinds.
            let mut today = print(&file, typed).1.into_iter();
            for line in problems {
                assert!(today.any(|it| it.is_still(&Outline::parse(line))), "`{typed}` lacks the problem `{line}`");
            }
        }
    }
}

/// The right number of each numeric field in a question of `moodle.xml`. Such a field begins like `{1:NUMERICAL:=35:0`.
fn right_numbers(question: &str) -> String {
    let fields = between(question, "{", "}");
    let answers = fields.iter().filter_map(|it| it.split_once(":NUMERICAL:=").or(it.split_once(":SHORTANSWER:=")));
    Vec::from_iter(answers.filter_map(|(_, answer)| answer.split([':', '~']).next())).join(" ")
}

#[test]
fn the_command_of_a_released_bank_draws_variants_with_the_same_answers() {
    for file in recorded::all("sheets", "banks.txt") {
        for bank in recorded::text(&file).split("=== ").skip(1) {
            let (arguments, variants) = bank.split_once('\n').expect("a bank begins with its arguments");
            let scratch = Scratch::new("sheet-released-bank");
            let mut command = Command::new(env!("CARGO_BIN_EXE_sheet"));
            Ran::of(command.args(arguments.split(' ')).arg("--out").arg(scratch.path("out"))).exits(0);
            let moodle = scratch.read("out/moodle.xml");
            let today = between(&moodle, "<question type=\"cloze\">", "</question>").into_iter().map(right_numbers);
            assert_eq!(Vec::from_iter(today), Vec::from_iter(variants.lines()), "`{arguments}`");
            assert!(scratch.path("out/canvas.zip").is_file(), "`{arguments}`");
        }
    }
}

/// The cells of a table, by their headings.
fn columns(table: &Path) -> BTreeMap<String, Vec<String>> {
    let text = recorded::text(table);
    let mut rows = spreadsheet::rows(text.trim_start_matches('\u{feff}'));
    let headings = rows.next().expect("a table has headings").cells;
    let rows = Vec::from_iter(rows);
    let column = |at: usize| rows.iter().map(|row| row.cells[at].to_owned()).collect();
    (0..headings.len()).map(|at| (headings[at].to_owned(), column(at))).collect()
}

#[test]
fn a_released_sheet_and_its_responses_get_the_same_marks() {
    for file in recorded::all("marking", "statuses.txt") {
        for line in recorded::text(&file).lines() {
            let words: Vec<&str> = line.split(' ').collect();
            let [status, "mark", name, ref options @ ..] = words[..] else { panic!("no marking: {line}") };
            let scratch = Scratch::new("sheet-released-marking");
            for input in ["sheet.json", "responses.csv"] {
                recorded::copy(&file.with_file_name(name).join(input), &scratch.path(input));
            }
            let mut command = Command::new(env!("CARGO_BIN_EXE_sheet"));
            Ran::of(command.arg("mark").arg(&scratch.0).args(options)).exits(status.parse().expect("it is a number"));
            for table in ["marked/marks.csv", "marked/gradebook.csv"] {
                // A table may get further columns.
                let today = columns(&scratch.path(table));
                for (heading, cells) in columns(&file.with_file_name(name).join(table)) {
                    assert_eq!(today.get(&heading), Some(&cells), "`{heading}` in {name}/{table}");
                }
            }
        }
    }
}
