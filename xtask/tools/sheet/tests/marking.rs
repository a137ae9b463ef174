//! From a sheet and a table of answers to marks, as a lecturer does it.

use std::process::Command;

use testkit::{Ran, Scratch, recorded};

const CLASS: &str = "Name,ID,Email\nAnn Roe,001,ann@example.org\nBo Li,002,bo@example.org\n=Cy,003,cy@example.org\n";

/// Only the last three parts count, so the tables below are right whatever is drawn.
const SCHEME: &str = r#"
marks.amdahl = [0, 0, 0]
question = [
    { text = "How long?", marks = 1, answer = 2.50, unit = "ms", working = "Half of 5 ms." },
    { text = "Which?", marks = 2, options = ["the term", "the role", "the vote"], answer = ["the term", "the vote"] },
    { text = "Why?", marks = 4 },
]"#;

const HEADINGS: &str = "Name,ID,2,3,4 marks,1a,1b,1c";

struct Desk(Scratch);

impl Desk {
    fn new(name: &str, class: &str) -> Desk {
        let desk = Desk(Scratch::new(name));
        desk.0.write("class.csv", class);
        desk.0.write("scheme.toml", SCHEME);
        desk
    }

    fn with_sheet(name: &str, class: &str) -> Desk {
        let desk = Desk::new(name, class);
        desk.draw().exits(0);
        desk
    }

    fn draw(&self) -> Ran {
        self.run("amdahl --seed 2:a --title Quiz --students @class.csv --scheme @scheme.toml --out @out")
    }

    /// `@` begins a path on the desk.
    fn run(&self, line: &str) -> Ran {
        let word = |word: &str| word.strip_prefix('@').map_or_else(|| word.into(), |path| self.0.path(path));
        Ran::of(Command::new(env!("CARGO_BIN_EXE_sheet")).args(line.split_whitespace().map(word)))
    }

    fn mark(&self, rows: &str, options: &str) -> Ran {
        self.0.write("out/responses.csv", format!("{HEADINGS}\n{rows}"));
        self.run(&format!("mark @out {options}"))
    }

    /// A column of a table in `marked`, without its heading.
    fn column(&self, file: &str, at: usize) -> Vec<String> {
        let text = self.0.read(format!("out/marked/{file}.csv"));
        spreadsheet::rows(&text).skip(1).map(|row| row.cells[at].to_owned()).collect()
    }

    fn totals(&self) -> Vec<String> {
        self.column("marks", 4)
    }
}

#[test]
fn the_key_earns_full_marks_for_every_kind_in_both_editions() {
    for seed in ["a", "2:a"] {
        let desk = Desk::new("marking-key", CLASS);
        desk.run(&format!("--seed {seed} --students @class.csv --out @out")).exits(0);
        desk.run("mark @out @out/key.csv").exits(0).says("3 marked");
        assert_eq!(desk.totals(), desk.column("marks", 5));
        assert_eq!(desk.column("gradebook", 0), ["Ann Roe", "Bo Li", "'=Cy"]);
    }
}

#[test]
fn the_layouts_of_forms_and_spreadsheets_give_the_same_marks() {
    let desk = Desk::with_sheet("marking-layouts", CLASS);
    let tables = [
        "Timestamp,Email Address,1a,1b,1c,2. How long?,2. How long? [Score],\"3. Which,\nif any?\",4 marks\n\
         1/5/2027 9:00,BO@example.org,,,,2.5 ms,0 / 0,the vote,3.5",
        "ID,Start time,Email,Name,Student number,1a,1b,1c,Q2,Points - Q2,Q3,4 marks\n1,9:00,anonymous,,2,,,,2.5,,C;,3.5",
        "Last name,First name,Response 1,Response 2,Response 3,Question 3,Response 4,Response 5,4 marks\n\
         Li,Bo,-,-,-,Text,2.50,(c),3.5\nRoe,Ann,-,-,-,-,-,-,",
        "\u{feff}Quiz;;\r\nMatrikelnummer;1 (a);1 (b);1 (c);2;3;4 Marks\r\n2;;;;2,5;c;3,5\r\n;;;;\r\n",
    ];
    for table in tables {
        desk.0.write("form.csv", table);
        desk.run("mark @out @form.csv").exits(0).says("1 marked, 0 to review, 2 absent");
        assert_eq!(desk.totals(), ["", "5.5", ""], "{table}");
    }
}

#[test]
fn an_incomplete_total_stays_out_of_the_grade_book_until_the_table_is_corrected() {
    let desk = Desk::with_sheet("marking-again", CLASS);
    desk.mark("Ann Roe,1,=<b>,AC,4\nBo Li,2,2.5,AC,\n=Cy,3,2.54,ABC,1", "").exits(1).says("is incomplete");
    assert_eq!(desk.column("gradebook", 3), ["1"]);
    assert_eq!(desk.column("review", 4), ["'=<b>", ""]);
    let page = desk.0.read("out/marked/students/ann-roe-001.html");
    assert!(["=&lt;b&gt;", "no total yet", "Half of 5 ms."].iter().all(|text| page.contains(text)));
    assert!(!page.contains("Bo Li") && !page.contains("2:a"));

    desk.0.write("out/marked/review.csv", "my notes");
    desk.mark("Ann Roe,1,wrong,AC,4\nBo Li,2,2.5,AC,0", "").exits(0);
    assert_eq!(desk.column("gradebook", 3), ["6", "3"]);
    assert_eq!(desk.0.names("out/marked/students").len(), 2);
    assert_eq!(desk.0.read("out/marked-earlier/1/review.csv"), "my notes");

    desk.draw().exits(0);
    desk.run("mark @out").exits(0).says("2 marked");
    assert_eq!(desk.0.names("out/marked-earlier"), ["1"]);
}

#[test]
fn the_lecturer_decides_between_rows_that_differ() {
    let desk = Desk::with_sheet("marking-repeated", CLASS);
    for (options, status, total) in [("", 1, ""), ("--repeated first", 0, "1"), ("--repeated last", 0, "2")] {
        desk.mark(",1,,,1\n,2,,,3\n,1,,,2\n,2,,,3\n,1", options).exits(status).says("the lines 2, 4.");
        assert_eq!(desk.totals(), [total, "3", ""]);
    }
}

#[test]
fn a_row_whose_student_or_sheet_is_in_doubt_earns_nobody_marks() {
    let desk = Desk::with_sheet("marking-doubt", CLASS);
    let rows = [
        ("Ann Roe,2,,,4", "This may be Ann Roe (001) or Bo Li (002)"),
        ("Di,9,,,4", "no such student"),
        (",,,,4", "no name and no id"),
        ("Ann Roe,1,2,5,A,C,4,1,1,1", "don't fit the headings"),
    ];
    for (row, reason) in rows {
        desk.mark(row, "").exits(1).says(reason);
        assert_eq!(desk.totals(), [""; 3]);
    }
    desk.0.write("scheme.toml", SCHEME.replace("Why?", "How?"));
    desk.run("amdahl --seed 2:a --students @class.csv --scheme @scheme.toml --out @other").exits(0);
    desk.run("mark @out @other/key.csv").exits(1).says("for another sheet");
}

#[test]
fn the_grade_book_has_the_ids_of_the_platform() {
    let desk = Desk::with_sheet("marking-book", "Student,ID,SIS User ID\n\"Roe, Ann\",71,001\n\"Li, Bo\",72,002");
    desk.mark(",1,,,3.5", "").exits(0);
    let for_canvas = "\u{feff}Student,ID,SIS User ID,SIS Login ID,Section,Quiz\r\n\"Roe, Ann\",71,,,,3.5\r\n";
    assert_eq!(desk.0.read("out/marked/gradebook.csv"), for_canvas);
    let worksheet = "Identifier,Full name,Status,Grade,Maximum Grade,Grade can be changed,Last modified (grade)\n\
                     Participant 1,Di Ng,,,100.00,Yes,-\nParticipant 2,Ann Roe,,,100.00,Yes,-";
    desk.0.write("moodle.csv", worksheet);
    desk.mark(",1,,,3.5\n,2,,,1", "--worksheet @moodle.csv").exits(1).says("Li, Bo (002) has no score");
    assert_eq!(desk.column("gradebook", 3), ["", "50"]);
}

#[test]
fn without_a_list_everybody_is_marked_and_a_blank_is_in_doubt_only_in_edition_1() {
    for (seed, status, total) in [("a", 1, ""), ("2:a", 0, "1")] {
        let desk = Desk::new("marking-none", "");
        desk.0.write("scheme.toml", SCHEME.replace(r#"["the term", "the vote"]"#, "[]"));
        desk.run(&format!("amdahl --seed {seed} --scheme @scheme.toml --out @out")).exits(0);
        desk.mark("Di,,,none,1\nEd,,,,1", "").exits(status);
        assert_eq!(desk.totals(), ["3", total]);
    }
}

#[test]
fn a_point_between_thousands_earns_the_marks_with_a_note_and_brackets_for_a_minus_are_listed() {
    let desk = Desk::new("marking-thousands", "Name,ID number\nTomás Wang,0412000\nXimena Rossi,0412037\n");
    desk.run("ntp leases quorums --students @class.csv --seed 2:7863-da34-e948-965b-ebf8 --out @out").exits(0);
    let table = "Name;1a;1b;1c;2a;2b;3a;3b;3c\n\
                 Tomás Wang;36;-11;-5, 7;19.985;B, C, E, H;C, E;B;3, 2, 2, 2, 1\n\
                 Ximena Rossi;56;-2;-14, 26;18.201;C, D, E, H;A, E;E;2, 3, 3, 3, 3\n";
    desk.0.write("out/responses.csv", table);
    desk.run("mark @out").exits(0).says("`19.985`: It is right, with a point between the thousands.");
    assert_eq!(desk.totals(), ["13", "13"]);
    desk.0.write("out/responses.csv", table.replace("-11", "(11)"));
    desk.run("mark @out").exits(1).says("`(11)`: Brackets may stand for a minus sign.");
    assert_eq!(desk.totals(), ["", "13"]);
    desk.0.write("out/responses.csv", table.replace(";36;", ";(36);"));
    desk.run("mark @out").exits(0).says("`(36)`: It is right, with brackets that are not read as a minus sign.");
}

#[test]
fn a_dash_where_no_option_applies_is_listed_even_if_the_row_has_nothing_else() {
    for list in ["", "--students @class.csv"] {
        let desk = Desk::new("marking-dash", CLASS);
        desk.0.write("scheme.toml", SCHEME.replace(r#"["the term", "the vote"]"#, "[]"));
        desk.run(&format!("amdahl --seed 2:a --scheme @scheme.toml {list} --out @out")).exits(0);
        let ran = desk.mark("Ann Roe,1,2.5,-,1\nBo Li,2,,–,\n=Cy,3,-,,-", "").exits(1);
        ran.says("part 3, `-`: A dash may mean").says("part 3, `–`: A dash may mean").says("0 marked, 2 to review");
    }
}

#[test]
fn a_table_or_a_record_that_cannot_be_used_is_refused() {
    let desk = Desk::with_sheet("marking-refused", CLASS);
    desk.run("mark @out").exits(2).warns("has no answers");
    desk.run("mark @elsewhere").exits(2).warns("first page of answers.html");
    let tables = [
        ("Name,1a,1b,2", "no column for 1c, 3"),
        ("Name,1a,Q1a", "two columns for 1a"),
        ("Name,Response 1", "the sheet has 6 parts"),
        ("Who,1a", "--columns"),
    ];
    for (table, reason) in tables {
        desk.0.write("form.csv", table);
        desk.run("mark @out @form.csv").exits(2).warns(reason);
    }
    let record = desk.0.read("out/sheet.json");
    for (old, new, reason) in [("n\": 1", "n\": 2", "later version"), ("2:a", "2:b", "edited"), ("{", "", "damaged")] {
        desk.0.write("out/sheet.json", record.replace(old, new));
        desk.mark(",1,,,1", "").exits(2).warns(reason);
    }
    assert!(!desk.0.path("out/marked").exists());
}

/// An exam may be marked with a later version than the one that printed it.
#[test]
fn a_record_of_version_1_can_be_marked() {
    let desk = Desk::new("marking-record", "");
    desk.0.write("out/sheet.json", include_str!("marking/sheet.json"));
    desk.0.write("out/responses.csv", include_str!("marking/key.csv"));
    desk.run("mark @out").exits(0);
    assert_eq!(desk.totals(), ["8"]);
}

#[test]
fn a_mistake_in_a_scheme_is_refused_with_its_line() {
    let desk = Desk::new("marking-scheme", CLASS);
    let mistakes = [
        ("amdahl", "paxos", "line 2: [marks] names `paxos`"),
        ("[0, 0, 0]", "5", "line 2: `amdahl` has 3 parts"),
        ("marks = 4", "marks = -4", "line 6: marks are a number"),
        ("answer = 2.50", "anwser = 2.50", "line 4: unknown field"),
        ("2.50", "'long'", "line 4: `answer` must be"),
        ("answer = [\"the term", "answer = [\"term", "line 5: the answer `term` is not an option"),
        ("the role", "The Term", "can't be told from another"),
        ("the role", "A and C", "can't be told from another"),
        ("the role", "None", "is always there"),
    ];
    for (old, new, reason) in mistakes {
        desk.0.write("scheme.toml", SCHEME.replace(old, new));
        desk.draw().exits(2).warns(reason);
    }
    assert!(!desk.0.path("out").exists());
}

#[test]
fn the_scheme_in_the_guide_is_printed_without_its_answers() {
    let desk = Desk::new("marking-guide", "");
    let guide = recorded::text(&testkit::root().join("docs/sheets.md"));
    desk.0.write("scheme.toml", guide.split("```").find_map(|block| block.strip_prefix("toml")).unwrap());
    desk.run("paxos --scheme @scheme.toml --out @out").exits(0);
    let page = desk.0.read("out/problems.html");
    for text in ["You have 60 minutes.", "This sheet has 15 marks.", "[5 marks]", "□ (C) its vote", "4. Majorities"] {
        assert!(page.contains(text), "{text}");
    }
    assert!(!page.contains("Each phase") && !page.contains("5.0 ms"));
}

#[cfg(unix)]
#[test]
fn other_accounts_can_read_neither_answers_nor_marks() {
    use std::os::unix::fs::PermissionsExt;
    let desk = Desk::with_sheet("marking-private", CLASS);
    desk.mark(",2,,,1", "").exits(0);
    for file in ["sheet.json", "key.csv", "marked/marks.csv", "marked/gradebook.csv", "marked/students/bo-li-002.html"]
    {
        assert_eq!(desk.0.path("out").join(file).metadata().unwrap().permissions().mode() & 0o077, 0, "{file}");
    }
}

#[test]
fn a_namesake_with_another_id_is_reviewed_and_a_slip_in_an_id_is_not() {
    let desk = Desk::with_sheet("marking-namesake", CLASS);
    desk.mark("Ann Roe,7744,,,3\nBo Li,020,,,2", "").exits(1).says("This may be Ann Roe (001)");
    assert_eq!(desk.totals(), ["", "2", ""]);
}

#[test]
fn a_grade_by_hand_stays_and_an_exported_one_is_replaced() {
    let desk = Desk::with_sheet("marking-by-hand", CLASS);
    let headings = "Identifier,Full name,Status,Grade,Maximum Grade,Grade can be changed,Last modified (grade)";
    desk.0.write(
        "moodle.csv",
        format!("{headings}\nParticipant 1,Ann Roe,,6,7.00,Yes,-\nParticipant 2,Bo Li,,,7.00,Yes,-"),
    );
    let grades = |rows: &str, options: &str, status| {
        desk.mark(rows, &format!("--worksheet @moodle.csv {options}")).exits(status);
        desk.0.write("moodle.csv", desk.0.read("out/marked/gradebook.csv"));
        desk.column("gradebook", 3)
    };
    assert_eq!(grades(",1,,,3\n,2,,,1", "", 1), ["6", "1"]);
    assert_eq!(grades(",1,,,3\n,2,,,2", "", 1), ["6", "2"]);
    assert_eq!(grades(",1,,,3\n,2,,,2", "--replace-grades", 0), ["3", "2"]);
}

#[test]
fn a_list_with_rounded_ids_or_in_an_unnamed_code_page_is_refused() {
    let desk = Desk::new("marking-lists", "Name,ID\nAnn,2.02401E+11\n");
    let refusal = || desk.run("amdahl --students @class.csv --out @new").exits(2).stderr.clone();
    assert!(refusal().contains("has lost its last digits"));
    desk.draw().exits(0).says("has lost its last digits");
    desk.0.write("class.csv", b"\xc8\xe2\xe0\xed\n");
    assert!(refusal().contains("CSV UTF-8"));
    desk.run("amdahl --students @class.csv --out @new --encoding windows-1251").exits(0).says("Иван");
}
