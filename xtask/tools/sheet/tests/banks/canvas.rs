//! Reads a QTI package from its manifest, and marks answers by the rule of Canvas's type "Fill in multiple blanks".

use std::collections::BTreeSet;
use std::io::{self, Cursor};

use zip::ZipArchive;

use crate::xml::{Node, count_figures, enclosed, shown};
use crate::{ALL_KINDS, Bank, OWN_QUESTIONS, VARIANTS};

const GROUPS: &str = "questestinterop/assessment/section/section";
const TEXT: &str = "presentation/material/mattext";
const FEEDBACK: &str = "itemfeedback/flow_mat/material/mattext";

fn unzipped(bank: &Bank, path: &str) -> String {
    io::read_to_string(ZipArchive::new(Cursor::new(&bank.canvas)).unwrap().by_name(path).unwrap()).unwrap()
}

/// The files that the manifest lists with such a type. Canvas ignores all others.
fn resources(bank: &Bank, end_of_type: &str) -> Vec<String> {
    let manifest = Node::parse(&unzipped(bank, "imsmanifest.xml"));
    let all = manifest.all("manifest/resources/resource").into_iter();
    all.filter(|it| it.attributes["type"].ends_with(end_of_type))
        .map(|it| it.one("file").attributes["href"].clone())
        .collect()
}

fn quiz(bank: &Bank) -> Node {
    Node::parse(&unzipped(bank, &resources(bank, "imsqti_xmlv1p2")[0]))
}

fn items(quiz: &Node) -> Vec<&Node> {
    quiz.all(&format!("{GROUPS}/item"))
}

fn question_type(item: &Node) -> &str {
    let fields = item.all("itemmetadata/qtimetadata/qtimetadatafield");
    &fields.into_iter().find(|field| field.one("fieldlabel").text == "question_type").unwrap().one("fieldentry").text
}

struct Blank {
    /// The HTML since the blank before it.
    prompt: String,
    accepted: Vec<String>,
}

impl Blank {
    fn accepts(&self, typed: &str) -> bool {
        self.accepted.contains(&typed.trim().to_lowercase())
    }

    /// Each option with what the prompt says to type for it.
    fn options(&self) -> Vec<(String, &str)> {
        let short = enclosed(&self.prompt, "Options: ", "<br>").into_iter().flat_map(|list| list.split(", "));
        let long = enclosed(&self.prompt, "Option ", "<br>").into_iter().map(|line| line.split_once(": ").unwrap());
        let all = short.map(|label| (label, label)).chain(long);
        all.map(|(label, text)| (shown(text), label)).collect()
    }

    /// What a student types who has this answer, and follows the prompt.
    fn typed(&self, answer: &str) -> String {
        let options = self.options();
        let label = |text| options.iter().find(|option| option.0 == text).map_or(text, |option| option.1);
        Vec::from_iter(answer.split("; ").map(label)).join(", ")
    }
}

fn blanks(item: &Node) -> Vec<Blank> {
    assert_eq!(question_type(item), "fill_in_multiple_blanks_question");
    let mut rest = item.one(TEXT).text.as_str();
    let mut blanks = Vec::new();
    for response in item.all("presentation/response_lid") {
        let mark = format!("[{}]", response.attributes["ident"].strip_prefix("response_").unwrap());
        let (prompt, after) = rest.split_once(&mark).unwrap();
        assert!(!after.contains(&mark), "Canvas replaces only the first {mark}");
        rest = after;
        let choices = response.all("render_choice/response_label/material/mattext");
        blanks.push(Blank {
            prompt: prompt.to_owned(),
            accepted: choices.iter().map(|it| it.text.to_lowercase()).collect(),
        });
    }
    blanks
}

#[test]
fn each_kind_is_a_group_that_picks_one_variant_for_the_printed_marks() {
    let quiz = quiz(&ALL_KINDS);
    assert_eq!(quiz.all(GROUPS).len(), problems::KINDS.len());
    for (group, printed) in quiz.all(GROUPS).into_iter().zip(crate::printed().step_by(VARIANTS)) {
        let selection = group.one("selection_ordering/selection");
        assert_eq!((selection.one("selection_number").text.as_str(), group.all("item").len()), ("1", VARIANTS));
        let marks: f64 = printed.iter().map(|part| part.marks).sum();
        assert_eq!(selection.one("selection_extension/points_per_item").text, marks.to_string());
    }
}

#[test]
fn the_printed_answer_is_right_and_a_blank_a_longer_list_or_all_options_are_wrong() {
    for (item, printed) in items(&quiz(&ALL_KINDS)).into_iter().zip(crate::printed()) {
        assert_eq!(blanks(item).len(), printed.len());
        for (blank, part) in blanks(item).iter().zip(printed) {
            let right = blank.typed(&part.answer);
            assert!(blank.accepts(&right) && blank.accepts(&right.replace(", ", " ").replace('.', ",")), "{right}");
            assert!(!blank.accepts("") && !blank.accepts(&format!("{right}, 1")), "{right}");
            let all = Vec::from_iter(blank.options().iter().map(|option| option.1)).join(", ");
            assert_eq!(blank.accepts(&all), all == right);
            assert!(shown(&item.one(FEEDBACK).text).contains(&format!("Answer: {}<", part.answer)));
        }
    }
}

#[test]
fn each_text_is_short_enough_for_canvas_and_has_its_figures_in_the_manifest() {
    let listed = resources(&ALL_KINDS, "webcontent");
    let read = |address: &str| unzipped(&ALL_KINDS, listed.iter().find(|path| *path == address).unwrap());
    let quiz = quiz(&ALL_KINDS);
    let texts =
        Vec::from_iter(items(&quiz).into_iter().flat_map(|item| [TEXT, FEEDBACK].map(|path| &item.one(path).text)));
    assert!(texts.iter().all(|text| text.len() < 16 * 1024));
    assert_eq!(texts.iter().map(|text| count_figures(text, read)).sum::<usize>(), crate::drawn_figures());
}

#[test]
fn no_question_replaces_one_of_another_bank() {
    let quizzes = [quiz(&ALL_KINDS), quiz(&OWN_QUESTIONS)];
    let ids = Vec::from_iter(quizzes.iter().flat_map(items).map(|item| &item.attributes["ident"]));
    assert_eq!(BTreeSet::from_iter(&ids).len(), ids.len());
}

#[test]
fn a_scheme_keeps_its_marks_signs_and_special_characters() {
    let quiz = quiz(&OWN_QUESTIONS);
    let path = format!("{}/assessment_meta.xml", quiz.one("questestinterop/assessment").attributes["ident"]);
    assert_eq!(resources(&OWN_QUESTIONS, "learning-application-resource"), [path.as_str()]);
    let settings = Node::parse(&unzipped(&OWN_QUESTIONS, &path));
    let setting = |name| settings.one("quiz").one(name).text.as_str();
    assert_eq!(["title", "description", "points_possible"].map(setting), ["Q&A 26/27", "<p>No notes.</p>", "12"]);
    let mut items = items(&quiz);
    assert_eq!(question_type(items.pop().unwrap()), "essay_question");
    let blanks = Vec::from_iter(items.into_iter().skip(VARIANTS).flat_map(blanks));
    let cases = [
        (["-0.50", "-0,5", " −0.5 MS"], ["0.50", "-0.51", "-5"]),
        (["-3, 0", "−3 0", "[-3,0]"], ["3, 0", "0, -3", "-30"]),
        (["2, 4", "2;4", "24"], ["2", "2, 4, 5", "none"]),
        (["none", "None", "none of them"], ["", "n1", "n1, n2"]),
        (["2", " 2", "2 "], ["1", "1, 2", ""]),
    ];
    assert_eq!(blanks.len(), cases.len());
    for (blank, (right, wrong)) in blanks.iter().zip(cases) {
        assert_eq!(right.map(|text| blank.accepts(text)), [true; 3], "{right:?}");
        assert_eq!(wrong.map(|text| blank.accepts(text)), [false; 3], "{wrong:?}");
    }
    assert_eq!(blanks[2].typed("{p} #q\\; %50%<i>&"), "2, 3");
}

#[test]
fn a_blank_takes_the_usual_spellings_of_its_answer_and_of_no_other() {
    let quiz = quiz(&crate::SPELLINGS);
    let blanks = Vec::from_iter(items(&quiz).into_iter().skip(VARIANTS).flat_map(blanks));
    let others: [(&[&str], &[&str]); 2] = [
        (&["-5, 1200", "–5; 1.200", "(5), 1200", "[−5, 1,200]"], &["5, 1200", "(5, 1200)", "-5, 1.2"]),
        (&["none", "-", "–", "n/a", "{}", "∅"], &["", "n1"]),
    ];
    assert_eq!(blanks.len(), crate::NUMBERS.len() + others.len());
    for (blank, (right, wrong)) in blanks.iter().zip(crate::NUMBERS.into_iter().chain(others)) {
        right.iter().for_each(|text| assert!(blank.accepts(text), "{text}"));
        wrong.iter().for_each(|text| assert!(!blank.accepts(text), "{text}"));
    }
}
