//! The sheets of an [oral check](crate::oral). On paper, each begins a page.
//!
//! The sheet of a student is made from a [`Question`] alone, so it can't hold any part of the answer.

use maud::{Markup, PreEscaped, html};

use super::Names;
use super::text::{count, name, prose, shortened};
use super::{Page, frame};
use crate::oral::NoQuestion;
use crate::oral::question::{Line, NodeSnapshot, Question, QuestionAndKey, ms};
use crate::submissions::short_list;

/// The files in the folder: all questions, all answers, and the folder with the questions of each student.
pub(crate) const QUESTIONS: &str = "questions.html";
pub(crate) const ANSWERS: &str = "answers.html";
pub(crate) const STUDENTS: &str = "students";

/// How many characters of a value are shown: in an earlier event, and where the answer may depend on it.
const BRIEF_CHARS: usize = 200;
const VALUE_CHARS: usize = 1_500;

/// How many items of a list are shown. The last ones are the newest.
const ITEMS: usize = 40;

/// A student, with a sheet for each exercise.
pub(crate) struct Student {
    pub name: String,
    pub sheets: Vec<Sheet>,
}

pub(crate) struct Sheet {
    pub exercise: String,
    pub asked: Result<QuestionAndKey, NoQuestion>,
}

impl Student {
    /// The exercises that have a question.
    pub fn asked(&self) -> impl Iterator<Item = (&str, &QuestionAndKey)> {
        self.sheets.iter().filter_map(|sheet| Some((sheet.exercise.as_str(), sheet.asked.as_ref().ok()?)))
    }

    pub fn has_question(&self) -> bool {
        self.asked().next().is_some()
    }

    /// Why the other exercises have none. Those with the same reason share a line: "raft, paxos: it is still the stub".
    pub fn without_question(&self) -> Vec<String> {
        let mut reasons: Vec<(Vec<&str>, &NoQuestion)> = Vec::new();
        for Sheet { exercise, asked } in &self.sheets {
            let Err(why) = asked else { continue };
            match reasons.iter_mut().find(|(_, known)| *known == why) {
                Some((exercises, _)) => exercises.push(exercise),
                None => reasons.push((vec![exercise], why)),
            }
        }
        reasons
            .iter()
            .map(|(exercises, why)| format!("{}: {why}", short_list(exercises.iter().copied().map(str::to_owned))))
            .collect()
    }
}

/// All files of the folder. `seed` is the secret one that was drawn for them, if any.
pub(crate) fn all(title: &str, students: &[Student], seed: Option<u64>) -> Vec<Page> {
    let page = |path: &str, what: &str, content: Markup| {
        let content = html! { style { (PreEscaped(include_str!("oral.css"))) } (content) };
        Page { path: path.to_owned(), html: frame::page(&format!("{title}: {what}"), &[], content) }
    };
    let questions = |student: &Student| {
        html! { @for (exercise, asked) in student.asked() { (question(title, &student.name, exercise, &asked.question)) } }
    };
    let mut pages = vec![
        page(QUESTIONS, "questions", html! { @for student in students { (questions(student)) } }),
        page(ANSWERS, "answers", answers(title, students, seed)),
    ];
    let mut names = Names::default();
    for student in students.iter().filter(|student| student.has_question()) {
        pages.push(page(&format!("{STUDENTS}/{}.html", names.give(&student.name)), "questions", questions(student)));
    }
    pages
}

fn question(title: &str, student: &str, exercise: &str, question: &Question) -> Markup {
    let Question { node, nodes, so_far, events, holds, now } = question;
    html! {
        section.sheet {
            p.eyebrow { (name(title)) ": oral check" }
            h1 { (name(student)) ", " (exercise) }
            p { "This is a run of the code that you handed in. The nodes are " (nodes.join(", ")) "." }
            @if !so_far.is_empty() {
                h2 { "The run so far" }
                ul.notes { @for entry in so_far { li { (shortened(entry, BRIEF_CHARS)) } } }
            }
            @if !events.is_empty() { h2 { "The last events at " (node) } (lines(events, BRIEF_CHARS)) }
            h2 { "What " (node) " holds now" }
            (held(holds))
            h2 { "What happens next?" }
            (cause(now))
            p { "What does your code do in this step, and why? Say what " (node) " sends, announces and writes to its \
                 disk, and how its memory and its timers change." }
        }
    }
}

fn answers(title: &str, students: &[Student], seed: Option<u64>) -> Markup {
    html! {
        section.sheet {
            p.eyebrow { (name(title)) ": oral check" }
            h1 { "Answers, for the teacher only" }
            p { "Each answer is what this student's code does. That need not be what correct code does." }
            @if let Some(seed) = seed {
                p { "To get the same questions again, add " code { "--seed " (seed) } ". Keep that number secret." }
            }
            ul.notes { @for (index, student) in students.iter().enumerate() { li {
                (name(&student.name)) ":"
                @for (exercise, _) in student.asked() { " " a href={ "#" (anchor(index, exercise)) } { (exercise) } }
                @for why in student.without_question() { div.fault { "No question on " (prose(&why)) } }
            } } }
        }
        @for (index, student) in students.iter().enumerate() {
            @for (exercise, asked) in student.asked() {
                section.sheet id=(anchor(index, exercise)) {
                    p.eyebrow { (name(title)) ": answer, for the teacher only" }
                    h1 { (name(&student.name)) ", " (exercise) }
                    (answer(asked))
                }
            }
        }
    }
}

fn anchor(student: usize, exercise: &str) -> String {
    format!("student-{}-{exercise}", student + 1)
}

fn answer(QuestionAndKey { question, key }: &QuestionAndKey) -> Markup {
    let before = &question.holds;
    let after = &key.holds;
    html! {
        (cause(&question.now))
        @for note in &key.notes { p { (prose(note)) } }
        h2 { "What " (question.node) " sends and announces" }
        @if key.effects.is_empty() { p { "Nothing." } } @else { (lines(&key.effects, VALUE_CHARS)) }
        h2 { "What changes" }
        div.wide { table {
            thead { tr { td {} th scope="col" { "before" } th scope="col" { "after" } } }
            tbody {
                (change("memory", &before.memory, &after.memory, &after.remark))
                (change("disk", &before.disk, &after.disk, ""))
                (change("timers", &before.timers, &after.timers, ""))
            }
        } }
        @if !key.flaws.is_empty() {
            h2 { "Also in this run" }
            @for flaw in &key.flaws { p.fault { (prose(flaw)) } }
        }
        h2 { "To step on" }
        p { "In the student's own checkout, this opens the whole run. Go to " (ms(question.now.at_us)) "." }
        pre { "cargo xtask play " (key.token) }
        p.soft { "With " code { "--root DIR" } " it plays a submission on your machine, in a sandbox." }
    }
}

fn cause(now: &Line) -> Markup {
    html! { div.notice { p { "At " (ms(now.at_us)) ", " (prose(&now.what)) ": " code { (shortened(&now.value, VALUE_CHARS)) } } } }
}

fn lines(lines: &[Line], max_chars: usize) -> Markup {
    html! {
        div.wide { table { tbody { @for line in lines.iter().take(ITEMS) { tr {
            td.n { (ms(line.at_us)) }
            td.what { (shortened(&line.what, BRIEF_CHARS)) }
            td.value { code { (shortened(&line.value, max_chars)) } }
        } } } } }
        @if let more @ 1.. = lines.len().saturating_sub(ITEMS) { p.soft { "… and " (count(more, "event")) " more" } }
    }
}

fn held(NodeSnapshot { memory, remark, disk, timers }: &NodeSnapshot) -> Markup {
    html! {
        div.wide { table { tbody {
            @for (what, all, remark) in [("memory", memory, remark.as_str()), ("disk", disk, ""), ("timers", timers, "")] {
                tr { th scope="row" { (what) } td.value {
                    @if all.is_empty() && remark.is_empty() { "nothing" }
                    (items(&Vec::from_iter(all)))
                    span.soft { (shortened(remark, BRIEF_CHARS)) }
                } }
            }
        } } }
    }
}

/// A row with the items that are gone, and those that are new.
fn change(what: &str, before: &[String], after: &[String], remark: &str) -> Markup {
    let gone = without(before, after);
    let new = without(after, before);
    html! {
        tr {
            th scope="row" { (what) }
            @if !gone.is_empty() || !new.is_empty() {
                td.half { (items(&gone)) } td.half { (items(&new)) }
            } @else if remark.is_empty() {
                td colspan="2" { "no change" }
            } @else {
                td colspan="2" { "not known. " span.soft { (shortened(remark, BRIEF_CHARS)) } }
            }
        }
    }
}

/// The `items` that are left if each of the `others` takes away one that is equal to it.
fn without<'a>(items: &'a [String], others: &[String]) -> Vec<&'a String> {
    let mut others = Vec::from_iter(others);
    let is_left =
        |item: &&String| others.iter().position(|other| other == item).map(|at| others.swap_remove(at)).is_none();
    items.iter().filter(is_left).collect()
}

fn items(items: &[&String]) -> Markup {
    let left_out = items.len().saturating_sub(ITEMS);
    html! {
        @if left_out > 0 { span.soft { (count(left_out, "earlier item")) " not shown" } }
        @for item in &items[left_out..] { code.item { (shortened(item, VALUE_CHARS)) } " " }
    }
}
