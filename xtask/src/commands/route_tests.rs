//! A learner edits, checks, resets and changes the syllabus at random. After each step, no two statements of the screens
//! may contradict each other, or what the learner has really done.

use std::collections::BTreeMap;

use course::progress;
use course::progress::{Progress, Sources};
use course::route::{Next, Route};
use course::source::Source;
use course::syllabus::Followed;
use course::syllabus::choice::ChosenSyllabus;
use course::target::{self, Part, Wanted};
use course::{Context, Course};
use fastrand::Rng;
use report::{ChapterResult, CheckResult, CheckStatus, Summary};
use show::bar;
use supervise::Outcome;
use supervise::grade::{Request, result_with_checks};
use system::Paint;
use testkit::Scratch;

use crate::commands::list;

const SEEDS: u64 = 40;
const STEPS: usize = 50;
const STAGES: usize = 2;

/// An id, and further keys of its table.
type Entry = (&'static str, &'static str);

/// Chapter 1 passes with `long_a` and `long_b`, or outside a class with `warm` and `long_a`.
const CHAPTERS: [(&str, &str, &[Entry]); 2] = [
    (
        "ch01",
        "route = ['warm', 'long_a']",
        &[("warm", "warm_up = true, further = true,"), ("long_a", ""), ("long_b", ""), ("extra", "further = true,")],
    ),
    ("ch02", "", &[("clock", ""), ("last", "further = true,")]),
];

/// The learner's code of an exercise.
#[derive(Clone, Copy, PartialEq)]
struct Code {
    /// How many stages it passes.
    stages: usize,
    /// It differs after every edit.
    version: usize,
}

struct Learner {
    scratch: Scratch,
    context: Context,
    /// What is in each file that is not the stub.
    written: BTreeMap<String, Code>,
    /// What was in it at its last complete check.
    checked: BTreeMap<String, Code>,
    steps: Vec<String>,
}

impl Learner {
    fn new(is_in_a_class: bool) -> Learner {
        let exercise = |(id, more): &Entry| {
            let stage = |n| format!("{{ name = 's{n}', title = 'S', hints = ['a', 'b', 'c'] }}");
            let check = |n| format!("{{ name = 'p{n}', points = 1, stage = 's{n}' }}");
            let stages = Vec::from_iter((1..=STAGES).map(stage)).join(", ");
            let checks = Vec::from_iter((1..=STAGES).map(check)).join(", ");
            format!("{{ id = '{id}', title = 'T', {more} stage = [{stages}], checks = [{checks}] }}")
        };
        let mut text = "title = 'T'\nfinale = ['last']\n\
                        budget = { schedule_ms = 1, exercise_ms = 1, memory_mib = 1, output_kib = 1, grade_s = 1 }\n"
            .to_owned();
        for (id, route, exercises) in CHAPTERS {
            let exercises = Vec::from_iter(exercises.iter().map(exercise)).join(", ");
            text +=
                &format!("[[chapter]]\nid = '{id}'\ntitle = 'T'\ndir = '{id}'\n{route}\nexercise = [{exercises}]\n");
        }
        let scratch = Scratch::new("route");
        scratch.write("course.toml", text);
        scratch.write("docs/syllabuses/part/week-01.toml", "exercise = [{ id = 'clock', up_to = 1 }]");
        scratch.write("docs/syllabuses/part/week-02.toml", "exercise = [{ id = 'long_a' }, { id = 'clock' }]");
        scratch.write("docs/syllabuses/tiny/week-01.toml", "exercise = [{ id = 'extra', up_to = 1 }]");
        scratch.write("docs/syllabuses/alone/week-01.toml", "exercise = [{ id = 'warm' }, { id = 'long_a' }]");
        let course = Course::load(&scratch.0).unwrap();
        let course = if is_in_a_class { course.for_a_class() } else { course };
        let context = Context { root: scratch.0.clone(), course, paint: Paint::plain() };
        Learner { scratch, context, written: BTreeMap::new(), checked: BTreeMap::new(), steps: Vec::new() }
    }

    fn write(&mut self, id: &str, code: Option<Code>) {
        let chapter = &self.context.course.exercise(id).unwrap().0.dir;
        let text = code.map(|code| format!("fn version_{}() {{}}", code.version)).unwrap_or_default();
        self.scratch.write(format!("exercises/{chapter}/src/{id}.rs"), text);
        self.written.remove(id);
        self.written.extend(code.map(|code| (id.to_owned(), code)));
    }

    fn edit(&mut self, id: &str, stages: usize) {
        self.steps.push(format!("edit {id} to pass {stages} stages"));
        self.write(id, Some(Code { stages, version: self.steps.len() }));
    }

    fn reset(&mut self, id: &str) {
        self.steps.push(format!("reset {id}"));
        self.write(id, None);
        self.checked.remove(id);
        let (_, exercise) = self.context.course.exercise(id).unwrap();
        progress::update(&self.context.root, |progress| progress.reset(exercise));
    }

    fn choose(&mut self, syllabus: Option<&str>) {
        self.steps.push(format!("syllabus {syllabus:?}"));
        ChosenSyllabus { name: syllabus.map(str::to_owned), week: None }.keep(&self.context.root).unwrap();
    }

    /// Does what `check` does, with made-up verdicts, and returns what it prints.
    fn check(&mut self, target: Option<&str>) -> String {
        self.steps.push(format!("check {target:?}"));
        let Context { root, course, .. } = &self.context;
        let targets = Vec::from_iter(target.map(str::to_owned));
        let followed = Followed::load(&self.context).unwrap();
        let earlier = Progress::load(root).0;
        let mut selection = target::select(course, &targets).unwrap();
        followed.iter().for_each(|followed| followed.limit(&mut selection, &targets, &earlier));
        let mut result = |wanted: &Wanted<'_>| {
            let id = &wanted.exercise.id;
            let code = self.written.get(id).copied();
            let seen = code.map(|code| Code { stages: code.stages.min(wanted.checks.len()), ..code });
            self.checked.remove(id);
            self.checked.extend(seen.map(|code| (id.clone(), code)));
            let status = |index: usize| match code {
                None => CheckStatus::NotImplemented,
                Some(code) if index < code.stages => CheckStatus::Holds,
                Some(_) => CheckStatus::Violated,
            };
            let checks =
                wanted.checks.iter().enumerate().map(|(index, name)| CheckResult::new(*name, status(index), ""));
            result_with_checks(wanted, "", code.is_some(), Outcome { checks: checks.collect(), ..Outcome::default() })
        };
        let chapter = |part: &Part<'_>| {
            let exercises = part.exercises.iter().map(&mut result).collect();
            ChapterResult { id: part.chapter.id.clone(), title: String::new(), passed: false, exercises }
        };
        let summary = Summary::new(selection.chapters.iter().map(chapter).collect(), CHAPTERS.len());
        let recorded = followed.as_ref().map_or(summary.clone(), |it| it.for_record(&selection, &summary, &earlier));
        let (standing, _) = progress::record(root, course, &Sources::now(root, course), &recorded, &[]);
        let request = Request { stops: true, ..Request::new(selection, Source::Exercises) };
        match &followed {
            Some(followed) => show::summary_on_a_syllabus(&self.context, &request, &summary, &standing, followed),
            None => show::summary(&self.context, &request, &summary, Some(&standing)),
        }
    }

    /// Whether the code in the file is code that a check has passed.
    fn really_passes(&self, id: &str) -> bool {
        self.checked.get(id).is_some_and(|code| code.stages == STAGES && self.written.get(id) == Some(code))
    }

    /// Compares the route with what has happened, and the screens with the route. `printed` is from the last step.
    fn verify(&self, printed: Option<&str>, is_about_the_course: bool) {
        let Learner { context, steps, .. } = self;
        let course = &context.course;
        let followed = Followed::load(context).unwrap();
        let (route, _) = Route::load(context, followed.as_ref());
        let listed = list::of_route(context, &route);
        let claim = |holds: bool, what: &str| {
            assert!(holds, "{what}\n\n{}\n\n{}\n{listed}", steps.join("\n"), printed.unwrap_or_default());
        };

        let passed = course.chapters.iter().filter(|it| it.passes(|id| self.really_passes(id))).count();
        let score = format!("{passed} of {} chapters", CHAPTERS.len());
        claim(listed.contains(&score), "`list` has the score");
        claim(route.is_complete() == (passed == CHAPTERS.len()), "the course is complete if all chapters pass");
        for chapter in &course.chapters {
            claim(route.chapter_passes(chapter) == route.to_do(chapter).is_empty(), "a chapter lacks what is to do");
            for exercise in &chapter.exercises {
                let id = &exercise.id;
                claim(route.passes(id) == self.really_passes(id), "a pass is that of the code in the file");
                claim(route.stage(exercise).is_none() == route.is_done(id), "an open exercise has a stage");
                if followed.is_none() {
                    claim(
                        bar::of_route(course, &route, (chapter, exercise)).ends_with(&score),
                        "`watch` has the score",
                    );
                    let row = listed.lines().find(|row| row.split_whitespace().next() == Some(id)).unwrap();
                    let is_optional = row.contains("optional") || row.contains("warm-up");
                    claim(!is_optional || !route.is_required((chapter, exercise)), "nothing required is optional");
                }
            }
        }
        let next = route.next();
        claim(next.is_none_or(|next| !route.passes(&next.exercise.id)), "what is next does not pass");
        claim(next.is_some() || followed.is_some() || route.is_complete(), "there is a way on until the end");

        let Some(printed) = printed else { return };
        let says = |words: &str| printed.contains(words);
        claim(printed.ends_with(&format!("{score} passed\n")), "`check` has the score");
        claim(!says("completed the course") || route.is_complete(), "the ending needs all chapters");
        claim(!says("finished the syllabus") || next.is_none(), "nothing is next after the end of a syllabus");
        for chapter in &course.chapters {
            let passes = route.chapter_passes(chapter);
            claim(!says(&format!("You have passed {}", chapter.id)) || passes, "a chapter is praised if it passes");
            let count = printed.lines().find(|line| line.starts_with(&chapter.id) && line.contains(" required "));
            claim(count.is_none_or(|line| line.contains("to do") != passes), "a chapter that passes lacks nothing");
        }
        if says("completed the course") || is_about_the_course && followed.is_none() && route.is_complete() {
            claim(says("cargo xtask project"), "the ending names `project`");
            claim(says("`last`") || route.progress().passed("last"), "the ending leads to the finale");
        }
        if is_about_the_course {
            let step = printed.lines().find(|line| line.starts_with("next: ") || line.contains("2. edit"));
            let leads_there = |next: Next<'_>| step.is_some_and(|step| step.contains(&next.exercise.id));
            claim(next.map_or(step.is_none(), leads_there), "`check` leads where `hint`, `watch` and the book do");
        }
    }
}

#[test]
fn no_two_screens_contradict_each_other() {
    let ids = Vec::from_iter(CHAPTERS.iter().flat_map(|(_, _, exercises)| exercises.iter().map(|(id, _)| *id)));
    let mut endings = 0;
    for seed in 0..SEEDS {
        let mut random = Rng::with_seed(seed);
        let mut learner = Learner::new(seed % 2 == 1);
        for _ in 0..STEPS {
            let id = *random.choice(&ids).unwrap();
            let mut target = Some(id);
            let printed = match random.u8(..20) {
                0..=7 => {
                    learner.edit(id, STAGES);
                    Some(learner.check(target))
                }
                8..=9 => {
                    learner.edit(id, random.usize(..STAGES));
                    Some(learner.check(target))
                }
                10..=14 => {
                    target = random.choice([None, None, Some("ch01"), Some("ch02"), target]).unwrap();
                    Some(learner.check(target))
                }
                15..=16 => {
                    learner.edit(id, random.usize(..=STAGES));
                    None
                }
                17 => {
                    learner.reset(id);
                    None
                }
                _ => {
                    learner.choose(random.choice([None, None, Some("part"), Some("tiny"), Some("alone")]).unwrap());
                    None
                }
            };
            learner.verify(printed.as_deref(), target.is_none());
            endings += usize::from(printed.is_some_and(|printed| printed.contains("completed the course")));
        }
    }
    assert!(endings >= 10, "only {endings} walks have reached the ending");
}
