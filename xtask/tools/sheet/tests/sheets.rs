//! The command as its users type it, and the pages of the manual that name it.

use std::collections::BTreeSet;
use std::process::Command;

use course::Context;
use course::syllabus::Syllabus;
use problems::KINDS;
use testkit::{Ran, Scratch, recorded};

fn command(line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_sheet"));
    command.args(line.split_whitespace());
    command
}

fn write(scratch: &Scratch, folder: &str, line: &str) -> Ran {
    Ran::of(command(line).arg("--out").arg(scratch.path(folder)))
}

/// Writes a sheet for this class, and returns each student's paper.
fn write_for_class(scratch: &Scratch, folder: &str, list: impl AsRef<[u8]>) -> Vec<String> {
    scratch.write("class.txt", list);
    let mut command = command("amdahl --seed our-secret --students");
    Ran::of(command.arg(scratch.path("class.txt")).arg("--out").arg(scratch.path(folder))).exits(0);
    between(&scratch.read(format!("{folder}/problems.html")), "<article>", "</article>")
}

fn between(text: &str, start: &str, end: &str) -> Vec<String> {
    text.split(start).skip(1).map(|rest| rest.split_once(end).unwrap().0.to_owned()).collect()
}

fn problems(page: &str) -> Vec<String> {
    between(page, "</h2>", "</section>")
}

#[test]
fn a_drawn_seed_is_kept_from_the_students_and_gives_the_same_sheet_again() {
    let scratch = Scratch::new("sheet-seed");
    let seed = between(&write(&scratch, "first", "").exits(0).stdout, "\nseed", "\n")[0].trim().to_owned();
    let page = scratch.read("first/problems.html");
    let answers = scratch.read("first/answers.html");
    assert_eq!(problems(&page).len(), KINDS.len());
    for secret in [&seed, "class=\"working\"", "class=\"answer\""] {
        assert!(answers.contains(secret) && !page.contains(secret), "{secret}");
    }
    write(&scratch, "again", &between(&answers, "cargo xtask sheet ", "<")[0]).exits(0);
    assert_eq!(scratch.read("again/problems.html"), page);
    write(&scratch, "other", "").exits(0);
    assert_ne!(problems(&scratch.read("other/problems.html")), problems(&page));
}

#[test]
fn a_seed_of_ones_own_gets_a_warning_and_the_edition_that_is_asked_for() {
    let scratch = Scratch::new("sheet-edition");
    let page = |folder: &str, options: &str| {
        write(&scratch, folder, &format!("ntp {options}distributed-systems-midterm")).exits(0).says("may be guessed");
        scratch.read(format!("{folder}/problems.html"))
    };
    let [first, second] = [page("a", "--seed "), page("b", "--edition 2 --seed ")];
    assert_eq!(first, page("c", "--edition 1 --seed "));
    assert_eq!(second, page("d", "--seed 2:"));
    assert_ne!(problems(&first), problems(&second));
    assert_ne!(between(&first, "Sheet ", "<")[1], between(&second, "Sheet ", "<")[1]);
}

#[test]
fn a_seed_without_an_edition_is_told_the_seed_for_edition_2() {
    for form in ["", "--bank 1"] {
        let scratch = Scratch::new("sheet-notice");
        let ran = write(&scratch, "out", &format!("ntp --seed week-3 {form}")).exits(0);
        ran.says("\nseed      week-3\n").says("draws edition 1").says("--seed 2:week-3\n");
        for (at, seed) in ["", "--edition 1", "--seed a --edition 1", "--seed 1:a", "--seed 2:a"].iter().enumerate() {
            let ran = write(&scratch, &at.to_string(), &format!("ntp {seed} {form}")).exits(0);
            assert!(!ran.stdout.contains("draws edition 1"), "{seed}");
        }
    }
}

#[test]
fn each_student_has_an_answer_page_with_their_code_and_the_columns_of_the_responses() {
    let scratch = Scratch::new("sheet-answer-page");
    scratch.write("class.txt", "Ann\nBo\n");
    scratch.write("scheme.toml", "question = [{ text = 'Why?', marks = 4 }]");
    let line = "ntp quorums --seed 2:our-secret --students class.txt --scheme scheme.toml --out out";
    Ran::of(command(line).current_dir(&scratch.0)).exits(0).says("answer-pages.html");
    let page = scratch.read("out/answer-pages.html");
    let sides = between(&page, "<article>", "</article>");
    let rows = Vec::from_iter(spreadsheet::rows(&scratch.read("out/responses.csv")).map(|row| row.cells));
    let labels = Vec::from_iter(rows[0].iter().skip(3).map(|heading| heading.trim_end_matches(" marks")));
    assert_eq!(sides.len(), 2);
    for (side, row) in sides.iter().zip(&rows[1..]) {
        assert_eq!(between(side, "<bdi>", "<"), [&row[0]]);
        assert_eq!(between(side, "<small>", "<")[0], row[2]);
        assert_eq!(between(side, "<b>", "<"), labels);
    }
    // The students' answers differ, so equal boxes give none of them away.
    let boxes = |side: &str| side.split_once("class=\"boxes").unwrap().1.to_owned();
    assert_eq!(boxes(&sides[0]), boxes(&sides[1]));
    assert!(!page.contains("our-secret"));
}

#[test]
fn more_parts_than_fit_go_on_a_further_side_with_the_same_heading() {
    let scratch = Scratch::new("sheet-answer-sides");
    let ran = write(&scratch, "full", "amdahl ntp --count 11 --seed 1").exits(0);
    assert!(!ran.stdout.contains("answer page has"));
    write(&scratch, "more", "amdahl ntp --count 12 --seed 1").exits(0).says("has 2 sides");
    let sides = |folder| between(&scratch.read(format!("{folder}/answer-pages.html")), "<article>", "</article>");
    let boxes = |folder| Vec::from_iter(sides(folder).iter().map(|side| side.matches("<b>").count()));
    assert_eq!([boxes("full"), boxes("more")], [vec![66], vec![66, 6]]);
    assert!(["Name: ", "<small>Sheet ", "Side 2 of 2"].iter().all(|text| sides("more")[1].contains(text)));
}

#[test]
fn a_chapter_has_its_optional_kinds_only_if_they_are_named() {
    let scratch = Scratch::new("sheet-optional");
    write(&scratch, "chapter", "ch09").exits(0).says("unless you name them: deadlock.");
    write(&scratch, "named", "ch09 deadlock").exits(0);
    assert_eq!(["chapter", "named"].map(|it| problems(&scratch.read(format!("{it}/problems.html"))).len()), [2, 3]);
}

#[test]
fn a_list_that_gives_a_student_other_problems_gives_them_another_code() {
    let scratch = Scratch::new("sheet-code");
    let code = |folder, list| between(&write_for_class(&scratch, folder, list)[0], "Sheet ", "<");
    assert_ne!(code("names", "Name\nAnn"), code("emails", "Name,Email\nAnn,ann@example.org"));
}

#[test]
fn each_student_has_a_file_with_only_their_own_paper() {
    let scratch = Scratch::new("sheet-own");
    let papers = write_for_class(&scratch, "out", "Zoë\nZoe\n../zoe\ncon\n李\n雷\n");
    let key = scratch.read("out/key.csv");
    let own = |name: &String| between(&scratch.read(format!("out/students/{name}")), "<body", "</body>").remove(0);
    let bodies = Vec::from_iter(between(&key, ",students/", "\r").iter().map(own));
    assert_eq!(bodies, Vec::from_iter(papers.iter().map(|it| format!(" class=\"problems\"><article>{it}</article>"))));
    assert_eq!(scratch.names("out/students").len(), 6);
}

#[test]
fn more_kinds_and_a_higher_count_only_add_problems() {
    let scratch = Scratch::new("sheet-count");
    write(&scratch, "one", "amdahl --seed 1").exits(0).says("This seed is short");
    write(&scratch, "more", "ch01/ amdahl --count 20 --seed 1").exits(0);
    let more = problems(&scratch.read("more/problems.html"));
    assert_eq!(more.len(), 20 * KINDS.iter().filter(|kind| kind.chapter == 1).count());
    assert_eq!(BTreeSet::from_iter(&more).len(), more.len());
    assert!(more.contains(&problems(&scratch.read("one/problems.html"))[0]));
}

#[test]
fn a_students_problems_depend_neither_on_the_other_students_nor_on_the_encoding() {
    let scratch = Scratch::new("sheet-class");
    let class = write_for_class(&scratch, "class", "\u{feff}Ann <b>\nZoë\n");
    assert_ne!(problems(&class[0]), problems(&class[1]));
    assert!(class[0].contains("Ann &lt;b&gt;"));
    let utf_16: Vec<u8> = "\u{feff}Zoe\u{308}\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(write_for_class(&scratch, "alone", utf_16), class[1..]);
}

#[test]
fn the_key_agrees_with_the_worked_answers_and_no_students_pages_have_the_seed() {
    let scratch = Scratch::new("sheet-key");
    let papers = write_for_class(&scratch, "class", "Ann\nBo\n");
    let answers = scratch.read("class/answers.html");
    let key = between(&scratch.read("class/key.html"), "<strong>", "<");
    assert_eq!(key.len(), 6);
    assert_eq!(key, between(&answers, "<strong>Answer: ", "<"));
    let parts = [between(&answers, "<article>", "</article>"), papers].concat();
    assert_eq!(
        Vec::from_iter(parts.iter().map(|part| part.contains("our-secret"))),
        [true, false, false, false, false]
    );
}

#[test]
fn neither_the_answers_of_another_seed_nor_an_edited_file_is_replaced() {
    let scratch = Scratch::new("sheet-kept");
    write(&scratch, "out", "amdahl --seed 1").exits(0);
    write(&scratch, "out", "amdahl --seed 1").exits(0);
    let answers = scratch.read("out/answers.html");
    write(&scratch, "out", "amdahl --seed 2").exits(2).warns("answers.html already exists");
    assert_eq!(scratch.read("out/answers.html"), answers);

    let edited = scratch.read("out/problems.html").replace("job", "Job");
    scratch.write("mine/problems.html", &edited);
    write(&scratch, "mine", "amdahl --seed 1").exits(2).warns("problems.html already exists");
    assert_eq!(scratch.names("mine"), ["problems.html"]);
    assert_eq!(scratch.read("mine/problems.html"), edited);
}

#[test]
fn a_wrong_command_writes_nothing_and_says_what_to_do() {
    let scratch = Scratch::new("sheet-wrong");
    let mistakes = [
        ("ch1", "Did you mean `ch01`?"),
        ("ch01 amdhal", "Did you mean `amdahl`?"),
        ("raft", "Its chapter is `ch07`"),
        ("--count 0", "1..=20"),
        ("--seed 3:a", "no edition `3`"),
        ("--seed 2:a --edition 1", "Leave out --edition"),
        ("deadlock --seed a", "--edition 2"),
        ("--seed=", "such as week-2"),
        ("--students no-such-file", "one name on each line"),
    ];
    for (line, advice) in mistakes {
        write(&scratch, "out", line).exits(2).warns(advice);
    }
    assert!(!scratch.path("out").exists());
}

#[test]
fn each_of_the_thirteen_weeks_has_a_sheet_about_chapters_that_were_read_by_then() {
    let context = Context::load().unwrap();
    let page = recorded::text(&context.root.join("docs/syllabuses/thirteen-weeks.md"));
    let mut read = BTreeSet::new();
    for week in Syllabus::load(&context, "thirteen-weeks").unwrap().weeks {
        read.extend(week.tasks.iter().map(|task| task.chapter.id.as_str()));
        let lines = between(&page, &format!("| {} | `cargo xtask sheet ", week.number), "`");
        let [line] = &lines[..] else { panic!("week {} has the sheets {lines:?}", week.number) };
        let scratch = Scratch::new("sheet-week");
        write(&scratch, "out", line).exits(0);
        let drawn = between(&scratch.read("out/answers.html"), "cargo xtask sheet ", " --").remove(0);
        for kind in drawn.split(' ').map(|id| KINDS.iter().find(|kind| kind.id == id).unwrap()) {
            assert!(read.contains(format!("ch{:02}", kind.chapter).as_str()), "week {}: {}", week.number, kind.id);
        }
    }
}

#[test]
fn the_guide_and_the_list_name_every_kind() {
    let guide = recorded::text(&testkit::root().join("xtask/libraries/problems/README.md"));
    let list = Ran::of(&mut command("--list")).exits(0);
    for kind in KINDS {
        list.says(&format!("ch{:02}  {} ", kind.chapter, kind.id));
        assert!(
            guide.contains(&format!("| `ch{:02}` | `{}` |", kind.chapter, kind.id)),
            "xtask/libraries/problems/README.md lacks {}",
            kind.id
        );
    }
}
