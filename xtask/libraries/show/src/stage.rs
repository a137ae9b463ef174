//! The stage at hand: its failing checks and one story, and its task if it has just opened.

use std::fmt::Write as _;

use course::contract::Contract;
use course::progress::Standing;
use course::stage::Subject;
use course::syllabus::Guide;
use course::{Context, Staged};
use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus};

use super::exercise::check_mark;
use super::failure::check_to_explain;
use super::guide::paragraph;
use super::layout::{labelled, prose};
use super::notes::{asides, cause_notes, causes};
use super::story::Story;
use super::verdict::Verdict;
use super::{Body, undecided};

/// The result of an exercise with stages, for a person.
pub struct StageView<'a> {
    context: &'a Context,
    result: &'a ExerciseResult,
    /// The first stage that is not known to pass. If only earlier stages were asked for, it has no verdicts.
    failing: Staged<'a>,
    /// The highest stage that the learner has reached, among those that were asked for. It is never before `failing`.
    at_hand: Staged<'a>,
    /// The stages that pass with this check, and did not with the one before it.
    gained: Vec<Staged<'a>>,
    /// Whether the stage at hand was reached with this very source.
    is_new: bool,
}

impl<'a> StageView<'a> {
    /// The view of a result; none if the exercise has no stages, or passes its last one.
    pub fn of(context: &'a Context, result: &'a ExerciseResult, standing: Option<&Standing>) -> Option<Self> {
        let (_, exercise) = context.course.exercise(&result.id)?;
        let earlier = standing.map(|standing| standing.earlier.current_stage(exercise));
        let failing = match result.stages.iter().find(|stage| !stage.passed) {
            Some(_) if result.status == ExerciseStatus::DoesNotCompile && earlier.flatten().is_some() => earlier??,
            Some(failed) => exercise.stage(&failed.name)?,
            None => exercise.stage(&result.stages.last()?.name)?.next()?,
        };
        let was_open =
            |it: &Staged<'_>| earlier.is_none_or(|earlier| earlier.is_some_and(|open| open.number <= it.number));
        let passed = result.stages.iter().filter(|it| it.passed).filter_map(|it| exercise.stage(&it.name));
        let gained: Vec<Staged<'a>> = passed
            .filter(|it| it.number < failing.number && (was_open(it) || result.status == ExerciseStatus::Passed))
            .collect();
        let reached = standing.and_then(|standing| standing.now.reached_stage(exercise)).map_or(0, |it| it.number);
        let number = reached.min(result.stages.len()).max(failing.number);
        let at_hand = exercise.staged().nth(number - 1)?;
        let is_new = number == failing.number
            && !fails_in_a_found_run(result)
            && standing.is_some_and(|standing| standing.now.has_just_reached(at_hand));
        Some(StageView { context, result, failing, at_hand, gained, is_new })
    }

    /// The stage at hand.
    pub fn stage(&self) -> Staged<'a> {
        self.at_hand
    }

    /// `raft, stage 2 of 5: Replicate`.
    pub fn title(&self) -> String {
        format!("{}, {}", self.result.id, self.at_hand.heading())
    }

    /// The points, or that the code does not compile.
    pub fn points(&self) -> String {
        let points = self.result.points;
        match self.result.status {
            ExerciseStatus::DoesNotCompile => self.context.paint.bad("does not compile"),
            _ if points.possible == self.at_hand.exercise.points() => {
                format!("{} of {} points", points.earned, points.possible)
            }
            _ => format!("{} of the {} points asked for", points.earned, points.possible),
        }
    }

    /// The [`title`](Self::title) and the [`points`](Self::points).
    pub fn status(&self) -> String {
        format!("{} ({})", self.context.paint.strong(&self.title()), self.points())
    }

    /// All there is to say, except for the next step. Of the compiler's messages, only this many lines are shown.
    pub fn body(&self, compiler_lines: usize) -> Body {
        let paint = self.context.paint;
        if self.result.status == ExerciseStatus::DoesNotCompile {
            return Body::from(causes(paint, self.result) + &self.compiler(compiler_lines));
        }
        let head = self.checks() + &asides(paint, self.result) + "\n";
        let Some(story) = self.story() else {
            let verdict = self.gains() + &self.task() + &self.missing();
            return Body { verdict, ..Body::from(head + &causes(paint, self.result)) };
        };
        if !self.is_new {
            return story.below(&(self.gains() + &head));
        }
        Body { verdict: format!("{}\n{}{}", story.verdict, self.gains(), self.task()), ..story.below(&head) }
    }

    /// The [`body`](Self::body) for a screen that is read from its top. With a task, it begins with what has passed,
    /// the verdict and the task.
    pub fn body_for_a_screen(&self, compiler_lines: usize) -> Body {
        if !self.has_a_task() {
            return self.body(compiler_lines);
        }
        let paint = self.context.paint;
        let checks = self.checks() + &asides(paint, self.result);
        let gains = self.gains();
        let task = self.task();
        Body::from(match self.story() {
            Some(mut story) => {
                let verdict = std::mem::take(&mut story.verdict);
                format!(
                    "{gains}Stage {} is open now, and does not pass yet:\n{verdict}\n{task}\n{checks}\n{story}",
                    self.failing.number
                )
            }
            None => format!("{gains}{task}{}\n{}{checks}", self.missing(), causes(paint, self.result)),
        })
    }

    /// Whether the task of the stage is shown: it has just opened, or no run has failed in it.
    pub fn has_a_task(&self) -> bool {
        self.result.status != ExerciseStatus::DoesNotCompile && (self.is_new || self.failure().is_none())
    }

    fn story(&self) -> Option<Body> {
        let paint = self.context.paint;
        let check = self.failure()?;
        let mut verdict = Verdict::of_failure(paint, Some(self.at_hand.exercise), check, Some(self.at_hand));
        for note in self.fallback().iter().map(String::as_str).chain(cause_notes(self.result)) {
            verdict.add_note(paint, note);
        }
        Some(Story { context: self.context, id: &self.result.id, check, verdict, is_whole: false }.body())
    }

    /// The stage that teaches the promise whose story is told, if that is an earlier one.
    pub fn earlier_stage(&self) -> Option<Staged<'a>> {
        let stage = match self.at_hand.exercise.subject_of(self.failure()?)? {
            Subject::Own(stage) | Subject::Earlier(stage) | Subject::AnyUpTo(stage) => stage,
        };
        (stage.number < self.at_hand.number).then_some(stage)
    }

    /// The check whose story is told.
    fn failure(&self) -> Option<&'a CheckResult> {
        check_to_explain(self.result).filter(|check| self.has(check))
    }

    fn has(&self, check: &CheckResult) -> bool {
        self.failing.checks().any(|its| its.name == check.name)
    }

    /// What it means that a stage before the one at hand fails.
    fn fallback(&self) -> Option<String> {
        let failing = self.failing.number;
        let reached = self.at_hand.number;
        // The bug in a found run may have been there all along.
        (failing < reached && !fails_in_a_found_run(self.result)).then(|| {
            format!(
                "Stage {failing} passed when you reached stage {reached}, so check what you have changed since. Later \
                 stages are not checked until it passes again."
            )
        })
    }

    /// How many checks of the failing stage don't hold, and a line for each of them.
    fn checks(&self) -> String {
        let paint = self.context.paint;
        let has_failed = self.failure().is_some();
        let number = self.failing.number;
        let all = self.failing.checks().count();
        let ran = || self.result.checks.iter().filter(|check| self.has(check));
        let holds = |name: &str| ran().any(|check| check.name == name && check.holds());
        let open = Vec::from_iter(self.failing.checks().filter(|check| !holds(&check.name)));
        let count = match (open.len(), all) {
            (1, 1) if !has_failed => format!("stage {number} has one check"),
            (open, _) if !has_failed => format!("stage {number} has {all} checks, with {open} to go"),
            (_, 1) => format!("the check of stage {number} fails"),
            (2, 2) => format!("both checks of stage {number} fail"),
            (open, _) if open == all => format!("all {all} checks of stage {number} fail"),
            (1, _) => format!("1 of {all} checks fails in stage {number}"),
            (open, _) => format!("{open} of {all} checks fail in stage {number}"),
        };
        let mut out = format!("{} {count}\n", paint.strong(&format!("{}:", self.result.id)));
        for (name, title) in open.iter().map(|check| (&check.name, check.title())) {
            let result = ran().find(|check| check.name == *name).filter(|_| has_failed);
            let mark = result.map_or_else(|| paint.dim("·"), |check| check_mark(paint, check));
            let is_shown = open.len() > 1 && self.failure().is_some_and(|check| check.name == *name);
            let line = title + if is_shown { " (shown below)" } else { "" };
            out += &labelled(paint, "    ", 0, &line).replacen("    ", &format!("  {mark} "), 1);
        }
        out + &undecided::legend(paint, ran().filter(|_| has_failed), self.failure())
    }

    /// A line for these stages, which have passed, what the guide says about them, and an empty line; or else nothing.
    fn gains(&self) -> String {
        let has_opened = |it: &Staged<'_>| self.is_new && it.number + 1 == self.failing.number;
        let previous = Vec::from_iter(self.failing.exercise.staged().filter(has_opened));
        let stages = if self.gained.is_empty() { &previous } else { &self.gained };
        let said = match &stages[..] {
            [] => return String::new(),
            [one] => format!("✓ Stage {} passed: {}", one.number, one.stage.title),
            [first, second] => format!("✓ Stages {} and {} passed", first.number, second.number),
            [first, .., last] => format!("✓ Stages {} to {} passed", first.number, last.number),
        };
        let mut guide = Guide::of_course(self.context);
        let remarks = stages.iter().filter_map(|stage| guide.after.remove(&stage.target()));
        format!(
            "{}\n\n{}",
            self.context.paint.good(&said),
            String::from_iter(remarks.map(|it| paragraph(self.context, &it)))
        )
    }

    /// What the failing stage asks.
    fn task(&self) -> String {
        let Context { root, course, paint } = self.context;
        let Staged { exercise, stage, number } = self.failing;
        let contract =
            course.exercise(&exercise.id).map(|(chapter, _)| Contract::read(root, &chapter.id, &exercise.id));
        let sentences = contract.as_ref().and_then(|contract| contract.sentences(self.failing));
        let headline = paint.strong(&format!("→ Your task in stage {number}: {}", stage.title));
        format!("{headline}\n{}", sentences.map_or_else(String::new, |sentences| prose(*paint, sentences)))
    }

    /// The `todo!()` that this stage has run into. Those of later stages may stay.
    fn missing(&self) -> String {
        let is_begun = self.result.status != ExerciseStatus::NotStarted;
        let met = self
            .result
            .checks
            .iter()
            .find(|check| is_begun && self.has(check) && check.status == CheckStatus::NotImplemented);
        met.map_or_else(String::new, |check| {
            let what = check.message.replacen("`not yet implemented: ", "`", 1).replacen(
                "`not yet implemented`",
                "the `todo!()`",
                1,
            );
            labelled(self.context.paint, "  to write  ", 0, &what)
        })
    }

    /// The first of rustc's messages. The others often follow from them.
    fn compiler(&self, room: usize) -> String {
        let lines: Vec<&str> = self.result.compiler.trim_end().lines().collect();
        let shown = if lines.len() <= room { lines.len() } else { room.saturating_sub(1) };
        let mut out: String = lines[..shown].iter().map(|line| format!("{line}\n")).collect();
        if shown < lines.len() {
            let _ = writeln!(out, "… `cargo xtask check {} --all` shows the rest", self.result.id);
        }
        out
    }
}

fn fails_in_a_found_run(result: &ExerciseResult) -> bool {
    result.note(report::NoteKind::FoundRun).is_some()
}
