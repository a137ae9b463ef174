//! Draws the papers.

use problems::{Answer, Block, Kind, Notation, Problem};
use spreadsheet::headings::folded;
use system::meter::Meter;

use crate::marks::Marks;
use crate::paper::{Paper, Part, Section};
use crate::scheme::Scheme;
use crate::seed::Seed;
use crate::students::Student;

/// The most problems of one kind.
pub const MAX_COUNT: usize = 20;

/// What the papers of all students have in common.
pub struct Sheet {
    pub title: String,
    pub seed: Seed,
    pub kinds: Vec<Kind>,
    /// The number of problems of each kind.
    pub count: usize,
    pub scheme: Scheme,
}

impl Sheet {
    /// A paper for each student, or one for everybody if there are no students.
    pub fn papers(&self, students: &[Student]) -> Vec<Paper> {
        if students.is_empty() {
            return vec![self.paper(None)];
        }
        let meter = Meter::new();
        meter.begin_step("drawing problems");
        let mut papers = Vec::new();
        for student in students {
            meter.detail(format!("student {} of {}", papers.len() + 1, students.len()));
            papers.push(self.paper(Some(student)));
        }
        meter.clear();
        papers
    }

    /// Draws a paper. No problem depends on the other students or on the other kinds.
    fn paper(&self, student: Option<&Student>) -> Paper {
        let identity = student.map(Student::identity).unwrap_or_default();
        let of_kind = |kind: Kind| self.problems(kind, &identity).into_iter().map(move |it| self.section(kind, it));
        let sections = self.kinds.iter().copied().flat_map(of_kind).chain(self.scheme.questions.clone()).collect();
        Paper { student: student.cloned(), code: self.code_for(&identity), sections }
    }

    fn problems(&self, kind: Kind, identity: &str) -> Vec<(Problem, Vec<Notation>)> {
        const MAX_ATTEMPTS: usize = 1000;
        let mut problems = Vec::new();
        for attempt in 0..MAX_ATTEMPTS {
            let case = sim::Seed::new(self.seed.derive(&[kind.id, &problems.len().to_string()]));
            let own = sim::Seed::new(self.seed.derive(&[identity, kind.id, &attempt.to_string()]));
            let (problem, notations) = kind.problem_in(self.seed.edition(), case, own);
            if problems.iter().all(|(earlier, _)| *earlier != problem) {
                problems.push((problem, notations));
            }
            if problems.len() == self.count {
                return problems;
            }
        }
        panic!("a kind has hundreds of different problems, but {} has {}", kind.id, problems.len())
    }

    fn section(&self, kind: Kind, (problem, notations): (Problem, Vec<Notation>)) -> Section {
        let chosen = self.scheme.marks.get(kind.id);
        let parts = problem.questions.into_iter().zip(notations).enumerate().map(|(at, (question, notation))| Part {
            text: question.text,
            marks: chosen.map_or_else(|| Marks::default_for(&question.answer), |marks| marks[at]),
            answer: Some(question.answer),
            notation,
            working: question.working,
        });
        let title = kind.title.to_owned();
        Section { title, statement: problem.statement, working: problem.working, parts: parts.collect() }
    }

    /// The arguments that draw these problems again.
    pub fn arguments(&self) -> String {
        let ids: Vec<&str> = self.kinds.iter().map(|kind| kind.id).collect();
        format!("{} --count {} --seed {}", ids.join(" "), self.count, self.seed)
    }

    /// How the code of each paper begins. Earlier releases printed only this.
    pub fn code(&self) -> String {
        format!("{:06X}", self.seed.derive(&[&self.arguments()]) >> 40)
    }

    /// Marks and answers are no part of a code, so a lecturer can correct them after the exam.
    fn code_for(&self, identity: &str) -> String {
        let asked: Vec<&str> = self.scheme.questions.iter().flat_map(wording).collect();
        if identity.is_empty() && asked.is_empty() {
            return self.code();
        }
        format!("{}-{:06X}", self.code(), self.seed.derive(&[&[identity, "code"], &asked[..]].concat()) >> 40)
    }

    /// Whether a code that somebody has typed is that of the paper, or its beginning.
    pub fn is_code_of(&self, paper: &Paper, typed: &str) -> bool {
        let typed = folded(typed);
        [&paper.code, &self.code()].iter().any(|code| folded(code) == typed.trim_start_matches("sheet"))
    }
}

/// What a question of the lecturer's asks, and which options it offers.
fn wording(question: &Section) -> Vec<&str> {
    let mut texts = Vec::new();
    for block in &question.statement {
        if let Block::Text(text) = block {
            texts.push(text.as_str());
        }
    }
    for part in &question.parts {
        texts.push(&part.text);
        match &part.answer {
            Some(Answer::OneOf { options, .. }) => texts.extend(options.iter().map(String::as_str)),
            Some(Answer::SomeOf(options)) => texts.extend(options.iter().map(|(option, _)| option.as_str())),
            Some(Answer::Number { unit, .. }) => texts.push(unit),
            _ => {}
        }
    }
    texts
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sheet(seed: &str) -> Sheet {
        let kinds = problems::KINDS.iter().copied().filter(|kind| kind.id == "amdahl").collect();
        Sheet { title: String::new(), seed: seed.parse().unwrap(), kinds, count: 1, scheme: Scheme::default() }
    }

    /// A lecturer may print the answers with a later version. The numbers were computed with Python's `hashlib`.
    #[test]
    fn a_seed_and_a_student_keep_their_problem() {
        let kind = sheet("7").kinds[0];
        let identity = Student::new("Ada".to_owned(), None).identity();
        assert_eq!(sheet("7").problems(kind, &identity)[0].0, kind.problem(sim::Seed::new(0x9fe0_e9a6_fdcb_afcb)));
        let [case, own] = [0xed3c_8f80_d41e_26c2, 0xd910_c6b5_7e02_6ea4].map(sim::Seed::new);
        assert_eq!(sheet("2:7").problems(kind, &identity), [kind.problem_in(problems::Edition::Second, case, own)]);
    }
}
