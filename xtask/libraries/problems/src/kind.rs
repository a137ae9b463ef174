//! A kind of problem, and how its problems are drawn from a seed.

use rand::RngExt;
use sim::{Random, Seed};

use crate::edition::Edition;
use crate::instance::{FirstEdition, Instance};
use crate::notation::Notation;
use crate::problem::{Answer, Problem};
use crate::rules::Rules;

/// A kind of problem.
#[derive(Clone, Copy, Debug)]
pub struct Kind {
    /// The number of the chapter that teaches it.
    pub chapter: u8,
    /// Its name on the command line.
    pub id: &'static str,
    /// The heading of its problems.
    pub title: &'static str,
    /// The anchor of the section that teaches it, on the chapter's page.
    pub section: &'static str,
    optional: bool,
    first: Option<fn(&mut Random) -> Drawn>,
    /// The number of cases. `second` takes the index of one.
    pub(crate) cases: usize,
    second: fn(&mut Random, usize) -> Drawn,
}

/// All that an [`Instance`] provides.
pub(crate) struct Drawn {
    pub problem: Problem,
    /// One for each question.
    pub notations: Vec<Notation>,
    #[cfg(test)]
    pub shortcuts: Vec<Shortcut>,
}

/// What a student answers who leaves out a rule, and what the draw took for the right answer.
#[cfg(test)]
pub(crate) struct Shortcut {
    pub rule: &'static str,
    pub questions: Vec<usize>,
    pub given: Answer,
    pub right: Answer,
}

impl Drawn {
    fn of(instance: &impl Instance) -> Self {
        let problem = instance.problem();
        let mut notations = instance.notations().into_iter();
        let next = |answer: &Answer| if answer.is_written() { notations.next() } else { None };
        Drawn {
            notations: problem.questions.iter().map(|it| &it.answer).map(next).map(Option::unwrap_or_default).collect(),
            problem,
            #[cfg(test)]
            shortcuts: Vec::new(),
        }
    }

    fn first<I: FirstEdition>(random: &mut Random) -> Self {
        let instance = I::draw(random);
        Drawn {
            #[cfg(test)]
            shortcuts: Shortcut::naive(&instance),
            ..Drawn::of(&instance)
        }
    }

    fn second<I: Rules>(random: &mut Random, case: usize) -> Self {
        let instance = I::draw_case(random, I::CASES[case]);
        Drawn {
            #[cfg(test)]
            shortcuts: Shortcut::all(&instance),
            ..Drawn::of(&instance)
        }
    }
}

#[cfg(test)]
impl Shortcut {
    fn naive(instance: &impl FirstEdition) -> Vec<Self> {
        let pairs = instance.naive_answers().into_iter().zip(answers(instance)).enumerate();
        pairs
            .map(|(at, (given, right))| Shortcut { rule: "the naive rule", questions: vec![at], given, right })
            .collect()
    }

    fn all<I: Rules>(instance: &I) -> Vec<Self> {
        let shortcuts = I::PARTS.iter().flat_map(|part| {
            let right = (part.answer)(instance);
            part.rules.iter().map(move |rule| Shortcut {
                rule: rule.name,
                questions: part.questions.into(),
                given: (rule.without)(instance),
                right: right.clone(),
            })
        });
        shortcuts.collect()
    }
}

impl Kind {
    /// A kind that both editions have.
    pub(crate) const fn of<I: FirstEdition + Rules>(
        chapter: u8,
        id: &'static str,
        title: &'static str,
        section: &'static str,
    ) -> Self {
        Kind { first: Some(Drawn::first::<I>), ..Kind::added::<I>(chapter, id, title, section) }
    }

    /// A kind that the first edition lacks.
    pub(crate) const fn added<I: Rules>(
        chapter: u8,
        id: &'static str,
        title: &'static str,
        section: &'static str,
    ) -> Self {
        Kind {
            chapter,
            id,
            title,
            section,
            optional: false,
            first: None,
            cases: I::CASES.len(),
            second: Drawn::second::<I>,
        }
    }

    pub(crate) const fn optional(self) -> Self {
        Kind { optional: true, ..self }
    }

    /// The first edition that has this kind.
    pub fn since(&self) -> Edition {
        if self.first.is_some() { Edition::First } else { Edition::Second }
    }

    /// Whether the book marks its section as optional, so that a reader of the chapter may have skipped it.
    pub fn is_optional(&self) -> bool {
        self.optional
    }

    /// A student's problem, and for each of its questions the words in which the answer may be typed.
    ///
    /// All students of a sheet share `case`, and each has a `seed` of their own. The first edition ignores `case`.
    /// An edition before [`Self::since`] gives the problem of that edition.
    pub fn problem_in(&self, edition: Edition, case: Seed, seed: Seed) -> (Problem, Vec<Notation>) {
        let drawn = self.draw(edition, self.case(case), seed);
        (drawn.problem, drawn.notations)
    }

    /// The problem for this seed, in the first edition that has this kind. It is the same on every machine, whichever
    /// other kinds are drawn.
    pub fn problem(&self, seed: Seed) -> Problem {
        self.problem_with_notations(seed).0
    }

    /// The same problem, and for each of its questions the words in which the answer may be typed.
    pub fn problem_with_notations(&self, seed: Seed) -> (Problem, Vec<Notation>) {
        self.problem_in(self.since(), seed, seed)
    }

    /// The index of the case that a sheet's seed chooses.
    pub(crate) fn case(&self, case: Seed) -> usize {
        case.part("case", 0).stream(self.id).random_range(0..self.cases)
    }

    pub(crate) fn draw(&self, edition: Edition, case: usize, seed: Seed) -> Drawn {
        let random = &mut seed.stream(self.id);
        match (edition, self.first) {
            (Edition::First, Some(first)) => first(random),
            (Edition::First, None) | (Edition::Second, _) => (self.second)(random, case),
        }
    }
}

/// The instances of both editions on which a kind's tests compare its answers with those of a brute-force solver.
#[cfg(test)]
pub(crate) fn samples<I: FirstEdition + Rules>() -> impl Iterator<Item = I> {
    (0..300).map(|seed| I::draw(&mut Seed::new(seed).stream("sample"))).chain(samples_of_all_cases())
}

/// Those of the second edition.
#[cfg(test)]
pub(crate) fn samples_of_all_cases<I: Rules>() -> impl Iterator<Item = I> {
    (0..100).zip(I::CASES.iter().cycle()).map(|(seed, case)| I::draw_case(&mut Seed::new(seed).stream("sample"), *case))
}

/// The answers that a sheet prints for an instance.
#[cfg(test)]
pub(crate) fn answers(instance: &impl Instance) -> Vec<Answer> {
    instance.problem().questions.into_iter().map(|question| question.answer).collect()
}
