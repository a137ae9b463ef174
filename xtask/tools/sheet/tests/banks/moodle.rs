//! Reads Moodle XML, and marks answers by the rules of Moodle's types multianswer, multichoice and shortanswer.

use std::collections::BTreeSet;

use base64::prelude::{BASE64_STANDARD, Engine};

use crate::xml::{Node, count_figures, decoded, enclosed, shown};
use crate::{ALL_KINDS, OWN_QUESTIONS, VARIANTS};

struct Field {
    weight: f64,
    keyword: String,
    /// As a student sees or types them, each with the share that it earns.
    alternatives: Vec<(String, f64)>,
}

impl Field {
    fn parse(text: &str) -> Field {
        let [weight, keyword, rest] = text.splitn(3, ':').collect::<Vec<_>>()[..] else { panic!("{text}") };
        assert!(!rest.replace("\\#", "").contains(['#', '\\']), "{text} has feedback, or hides a separator");
        let alternative = |text: &str| {
            let (text, share) = match text.strip_prefix('%').and_then(|rest| rest.split_once('%')) {
                Some((percent, text)) => (text, f64::from(percent.parse::<i32>().unwrap()) / 100.0),
                None => text.strip_prefix('=').map_or((text, 0.0), |text| (text, 1.0)),
            };
            (shown(&decoded(text).replace("\\#", "#")), share)
        };
        let alternatives = rest.split('~').map(alternative).collect();
        Field { weight: weight.parse::<u32>().unwrap().into(), keyword: keyword.to_owned(), alternatives }
    }

    /// The share for a typed text, or for options with `; ` between them.
    fn mark(&self, response: &str) -> f64 {
        let share = |text: &str| self.alternatives.iter().find(|it| it.0 == text).map_or(0.0, |it| it.1);
        match self.keyword.as_str() {
            "NUMERICAL" => share(&format!("{}:0", response.split(' ').next().unwrap())),
            "SHORTANSWER" => {
                let matches =
                    |text: &str| text.strip_suffix('*').map_or(text == response, |it| response.starts_with(it));
                self.alternatives.iter().find(|it| matches(&it.0)).map_or(0.0, |it| it.1)
            }
            "MULTICHOICE_H" | "MULTICHOICE_V" => share(response),
            "MULTIRESPONSE" | "MULTIRESPONSE_H" => {
                let right: f64 = self.alternatives.iter().map(|it| it.1.max(0.0)).sum();
                let sum: f64 = response.split("; ").map(share).map(|it| if it > 0.0 { it / right } else { it }).sum();
                (sum.clamp(0.0, 1.0) * 1e4).round() / 1e4
            }
            other => panic!("{other} is not expected"),
        }
    }

    fn options(&self) -> Vec<&str> {
        self.alternatives.iter().map(|(text, _)| text.as_str()).collect()
    }
}

/// The fields of each part.
fn parts(question: &Node) -> Vec<Vec<Field>> {
    let pieces = question.one("questiontext/text").text.split("</div>");
    let fields = pieces.map(|piece| Vec::from_iter(enclosed(piece, "{", "}").into_iter().map(Field::parse)));
    fields.filter(|fields| !fields.is_empty()).collect()
}

pub fn of_type<'f>(file: &'f Node, name: &str) -> Vec<&'f Node> {
    file.all("quiz/question").into_iter().filter(|question| question.attributes["type"] == name).collect()
}

#[test]
fn each_kind_is_a_category_in_which_the_printed_answers_earn_the_printed_marks() {
    let file = Node::parse(&ALL_KINDS.moodle);
    let questions = file.all("quiz/question");
    assert_eq!(questions.len(), problems::KINDS.len() * (1 + VARIANTS));
    for (category, kind) in questions.chunks(1 + VARIANTS).zip(problems::KINDS) {
        assert!(category[0].one("category/text").text.contains(kind.title));
    }
    for (question, printed) in of_type(&file, "cloze").into_iter().zip(crate::printed()) {
        let parts = parts(question);
        assert_eq!(parts.len(), printed.len());
        let weights: f64 = parts.iter().flatten().map(|field| field.weight).sum();
        let total: f64 = question.one("defaultgrade").text.parse().unwrap();
        for (fields, part) in parts.iter().zip(printed) {
            let responses = part.answer.splitn(fields.len(), ", ");
            let earned: f64 = fields.iter().zip(responses).map(|(field, text)| field.weight * field.mark(text)).sum();
            assert_eq!(earned * total, part.marks * weights, "{}", part.answer);
        }
    }
}

#[test]
fn neither_a_blank_nor_ticking_everything_earns_marks() {
    let fields =
        Vec::from_iter(of_type(&Node::parse(&ALL_KINDS.moodle), "cloze").into_iter().flat_map(parts).flatten());
    assert!(fields.iter().all(|field| field.mark("") == 0.0));
    let boxes = Vec::from_iter(fields.iter().filter(|field| field.keyword.starts_with("MULTIRESPONSE")));
    assert!(!boxes.is_empty());
    for field in boxes {
        let mut options = field.options();
        assert_eq!(field.mark(&options.join("; ")), 0.0);
        assert_eq!(options.pop(), Some("none of them"));
        let all_apply = options.iter().all(|option| field.mark(option) > 0.0);
        assert_eq!(field.mark(&options.join("; ")), f64::from(all_apply));
    }
}

#[test]
fn each_text_has_the_files_of_its_figures() {
    let file = Node::parse(&ALL_KINDS.moodle);
    let figures = |text: &Node| {
        count_figures(&text.one("text").text, |address| {
            let is_meant = |file: &&Node| address == format!("@@PLUGINFILE@@/{}", file.attributes["name"]);
            let file = text.all("file").into_iter().find(is_meant).unwrap();
            String::from_utf8(BASE64_STANDARD.decode(&file.text).unwrap()).unwrap()
        })
    };
    let texts = [file.all("quiz/question/questiontext"), file.all("quiz/question/generalfeedback")].concat();
    assert_eq!(texts.into_iter().map(figures).sum::<usize>(), crate::drawn_figures());
}

#[test]
fn a_scheme_keeps_its_marks_signs_and_special_characters() {
    let file = Node::parse(&OWN_QUESTIONS.moodle);
    assert!(of_type(&file, "category")[0].one("category/text").text.starts_with("$course$/top/Q&A 26//27 ("));
    assert_eq!(of_type(&file, "description")[0].one("questiontext/text").text, "<p>No notes.</p>");
    assert_eq!(of_type(&file, "essay")[0].one("defaultgrade").text, "4");
    let questions = Vec::from_iter(of_type(&file, "cloze").into_iter().map(parts));
    assert_eq!(Vec::from_iter(questions[0].iter().flatten().map(|field| field.weight)), [2.0, 4.0, 3.0, 3.0]);
    let fields = Vec::from_iter(questions[VARIANTS..].iter().flatten().flatten());
    let [decimal, first, second, boxes, none, choice] = fields[..] else { panic!("{} fields", fields.len()) };
    assert_eq!(["-0.50", "-0,5", "−0.5 ms"].map(|text| decimal.mark(text)), [1.0; 3]);
    assert_eq!(["0.50", "-0.51", "-5"].map(|text| decimal.mark(text)), [0.0; 3]);
    assert_eq!([first.mark("-3"), first.mark("3"), second.mark("0")], [1.0, 0.0, 1.0]);
    assert_eq!(boxes.options(), ["=x~y", "{p} #q\\", "%50%<i>&", "größer", "less", "none of them"]);
    let ticks = ["{p} #q\\; größer", "größer", "größer; =x~y", "größer; none of them"];
    assert_eq!(ticks.map(|text| boxes.mark(text)), [1.0, 0.5, 0.16, 0.0]);
    assert_eq!(["none of them", "", "n1; none of them"].map(|text| none.mark(text)), [1.0, 0.0, 0.0]);
    assert_eq!(["=first", "second"].map(|text| choice.mark(text)), [0.0, 1.0]);
}

#[test]
fn a_field_takes_the_usual_spellings_of_its_number_and_of_no_other() {
    let questions = Vec::from_iter(of_type(&Node::parse(&crate::SPELLINGS.moodle), "cloze").into_iter().map(parts));
    for (question, (right, wrong)) in questions[VARIANTS..].iter().zip(crate::NUMBERS) {
        right.iter().for_each(|text| assert_eq!(question[0][0].mark(text), 1.0, "{text}"));
        wrong.iter().for_each(|text| assert_eq!(question[0][0].mark(text), 0.0, "{text}"));
    }
    assert_eq!(["0.2468 %", "0.2449"].map(|text| questions[VARIANTS + 3][0][0].mark(text)), [1.0, 0.0]);
    let victim = &questions[0][2][0];
    assert_eq!(victim.mark(&format!("T{}", victim.options()[0])), 1.0);
}

#[test]
fn the_width_of_a_field_tells_nothing_about_its_number() {
    let width = |field: &Field| field.options().iter().map(|it| it.trim_end_matches(":0").chars().count()).max();
    let widths = |question: &&Node| {
        let typed = parts(question).into_iter().flatten().filter(|field| !field.keyword.starts_with("MULTI"));
        BTreeSet::from_iter(typed.map(|field| width(&field)))
    };
    for pool in of_type(&Node::parse(&ALL_KINDS.moodle), "cloze").chunks(VARIANTS) {
        assert_eq!(BTreeSet::from_iter(pool.iter().map(widths)).len(), 1, "{}", pool[0].one("name/text").text);
    }
}
