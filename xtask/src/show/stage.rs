//! The stage at hand: where one is, its promises, one story, and the sentences of a stage that is new.

use std::fmt::Write as _;

use report::text::sentence;
use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus};

use super::{
    MAX_LINES, causes, check_to_explain, guide, is_broken_elsewhere, note, promise_line, prose, story_in_watch,
    story_within, undecided, with_notes_below_title, wrapped,
};
use crate::Context;
use crate::course::contract::Contract;
use crate::course::progress::Standing;
use crate::course::stage::Subject;
use crate::course::{Exercise, Staged};
use crate::supervise::grade::notes::NoteKind;

/// The stage whose lesson a story names, or none for the whole lesson. If the bug may belong to another stage, also a
/// sentence that says so.
pub(super) fn lesson_of<'c>(exercise: &'c Exercise, check: &CheckResult) -> (Option<Staged<'c>>, Option<String>) {
    match exercise.subject_of(check) {
        None => (None, None),
        Some(Subject::Own(stage)) => (Some(stage), None),
        Some(Subject::Earlier(stage)) => (
            Some(stage),
            Some(format!("The promise is from stage {}, but newer code may have broken it.", stage.number)),
        ),
        Some(Subject::AnyUpTo(stage)) => {
            (None, Some(format!("The cause may be in any stage up to stage {}.", stage.number)))
        }
    }
}

/// The result of an exercise with stages, for a person.
pub struct StageView<'a> {
    context: &'a Context,
    result: &'a ExerciseResult,
    /// The first stage that is not known to pass. If only earlier stages were asked for, it has no verdicts.
    stage: Staged<'a>,
    /// The stages that pass with this check, and did not with the one before it.
    gained: Vec<Staged<'a>>,
    /// Whether this check is known to be the first that reaches the stage.
    is_new: bool,
    /// The stage that was at hand before this check, if that is a later one.
    reached: Option<Staged<'a>>,
}

impl<'a> StageView<'a> {
    /// The view of a result; none if the exercise has no stages, or passes its last one.
    pub fn of(context: &'a Context, result: &'a ExerciseResult, standing: Option<&Standing>) -> Option<Self> {
        let (_, exercise) = context.course.exercise(&result.id)?;
        let earlier = standing.map(|standing| standing.earlier.current_stage(exercise));
        let stage = match result.stages.iter().find(|stage| !stage.passed) {
            Some(_) if result.status == ExerciseStatus::DoesNotCompile && earlier.flatten().is_some() => earlier??,
            Some(failed) => exercise.stage(&failed.name)?,
            None => exercise.stage(&result.stages.last()?.name)?.next()?,
        };
        let was_open =
            |it: &Staged<'_>| earlier.is_none_or(|earlier| earlier.is_some_and(|open| open.number <= it.number));
        let passed = result.stages.iter().filter(|it| it.passed).filter_map(|it| exercise.stage(&it.name));
        let gained: Vec<Staged<'a>> = passed
            .filter(|it| it.number < stage.number && (was_open(it) || result.status == ExerciseStatus::Passed))
            .collect();
        let reached = earlier.flatten().filter(|it| it.number > stage.number);
        Some(StageView { context, result, stage, is_new: standing.is_some() && !gained.is_empty(), reached, gained })
    }

    /// The stage at hand.
    pub fn stage(&self) -> Staged<'a> {
        self.stage
    }

    /// `stage 2 of 6: Ask again`, and the points.
    pub fn status(&self) -> String {
        let paint = self.context.paint;
        let points = self.result.points;
        let state = match self.result.status {
            ExerciseStatus::DoesNotCompile => paint.bad("does not compile"),
            _ if points.possible == self.stage.exercise.points() => {
                format!("{} of {} points", points.earned, points.possible)
            }
            _ => format!("{} of the {} points asked for", points.earned, points.possible),
        };
        format!("{}  ({state})", paint.strong(&self.stage.heading()))
    }

    /// All there is to say. The story is always there. Sentences that were shown before, and warnings, are there only if
    /// all fits this many lines.
    pub fn body(&self, room: usize) -> String {
        let mut out = causes(self.context.paint, self.result);
        if self.result.status == ExerciseStatus::DoesNotCompile {
            let room = room.saturating_sub(out.lines().count());
            return out + &self.compiler(room);
        }
        out += &self.gains();
        let sentences = self.sentences();
        let promises = self.promises(self.failure());
        let told = match self.failure() {
            Some(check) => format!("\n{}", story_within(self.context, &self.result.id, check, MAX_LINES)),
            None => self.missing(),
        };
        let left =
            |parts: &[&String]| room.saturating_sub(parts.iter().map(|part| part.lines().count()).sum::<usize>());
        if self.is_new || told.lines().count() <= left(&[&out, &sentences, &promises]) {
            out += &sentences;
        }
        out.extend([promises, told]);
        out.extend(self.warnings().filter(|warnings| warnings.lines().count() <= left(&[&out])));
        out
    }

    /// The [`status`](Self::status) for `watch`, with the time that the check `took`.
    pub fn status_in_watch(&self, took: &str) -> String {
        format!("{} {}", self.status(), self.context.paint.dim(&format!("({took})")))
    }

    /// The [`body`](Self::body) for `watch`, which shows the top of it and scrolls. A new stage opens with what it asks, and
    /// with its lesson. After that, a failure comes first, however long its story is: only its [`preface`](Self::preface) is
    /// above it. `room` matters only if there is no story.
    pub fn body_in_watch(&self, room: usize) -> String {
        let Some(check) = self.failure() else { return self.body(room) };
        let story = story_in_watch(self.context, &self.result.id, check, MAX_LINES);
        let story = with_notes_below_title(&story, &causes(self.context.paint, self.result));
        let rest = self.promises(None) + &self.warnings().unwrap_or_default();
        if !self.is_new {
            return format!("{}{story}\n{}{rest}", self.preface().unwrap_or_default(), self.sentences());
        }
        let lesson = guide::press(self.context);
        let why = self.context.paint.dim("Your code does not do that yet:");
        format!("{}{}  To read its lesson, {lesson}.\n\n  {why}\n\n{story}\n{rest}", self.gains(), self.sentences())
    }

    /// The next step in a few words, for a screen that is too short for [`next_in_watch`](Self::next_in_watch).
    pub fn next_in_short(&self) -> String {
        match self.failure() {
            Some(_) if self.is_new => format!("Next: press {}, read, edit, and save.", guide::LESSON_KEY),
            _ => "Next: edit the file above, and save it.".to_owned(),
        }
    }

    /// The next step, for somebody whose saves are checked.
    pub fn next_in_watch(&self) -> String {
        format!("\nnext: edit the file above, and save it\n      {} for the lesson\n", guide::press(self.context))
    }

    /// The stage that teaches the promise whose story is told, if that is an earlier one.
    pub fn earlier_stage(&self) -> Option<Staged<'a>> {
        lesson_of(self.stage.exercise, self.failure()?).0.filter(|it| it.number < self.stage.number)
    }

    /// The check of this stage whose story is told.
    fn failure(&self) -> Option<&'a CheckResult> {
        check_to_explain(self.result).filter(|check| self.has(check))
    }

    /// What to know before the story: that the learner has fallen back, or else what works already in a first stage. A later
    /// stage has the stages before it to show that.
    fn preface(&self) -> Option<String> {
        let paint = self.context.paint;
        let number = self.stage.number;
        if let Some(Staged { number: reached, .. }) = self.reached {
            let said =
                format!("You had reached stage {reached}, so your latest change has probably broken stage {number}.");
            return Some(wrapped(paint, &said, "  ") + "\n");
        }
        let checks = self.result.checks.iter().filter(|check| number == 1 && self.has(check));
        let mut kept = checks.filter(|check| check.holds() && !is_broken_elsewhere(self.result, check));
        let first = sentence(&kept.next()?.name);
        let others = match kept.count() {
            0 => String::new(),
            count => paint.dim(&format!(" (and {count} more)")),
        };
        Some(format!("  {} {first}{others}\n\n", paint.good("✓")))
    }

    fn warnings(&self) -> Option<String> {
        let warnings = self.result.notes.iter().find(|note| NoteKind::of(note) == NoteKind::Warnings)?;
        Some(format!("\n{}", note(self.context.paint, warnings)))
    }

    fn has(&self, check: &CheckResult) -> bool {
        self.stage.checks().any(|its| its.name == check.name)
    }

    fn gains(&self) -> String {
        let points: u32 = self.gained.iter().map(|stage| stage.points()).sum();
        let points = format!("{points} point{}", if points == 1 { "" } else { "s" });
        let said = match &self.gained[..] {
            [] => return String::new(),
            [one] => format!("✓ Stage {} passes: {} ({points}).", one.number, one.stage.title),
            [first, second] => format!("✓ Stages {} and {} pass ({points}).", first.number, second.number),
            [first, .., last] => format!("✓ Stages {} to {} pass ({points}).", first.number, last.number),
        };
        format!("  {}\n\n", self.context.paint.good(&said))
    }

    fn sentences(&self) -> String {
        let id = &self.result.id;
        let contract =
            self.context.course.exercise(id).map(|(chapter, _)| Contract::read(&self.context.root, &chapter.id, id));
        let Some(sentences) = contract.as_ref().and_then(|contract| contract.sentences(self.stage)) else {
            return String::new();
        };
        let paint = self.context.paint;
        format!("  {}\n{}\n", paint.dim(&format!("Stage {} asks:", self.stage.number)), prose(paint, sentences))
    }

    /// The promises of the stage with their verdicts. `told` is the check whose story directly follows them.
    fn promises(&self, told: Option<&CheckResult>) -> String {
        let line = |name: &str| match self.result.checks.iter().find(|check| check.name == name) {
            Some(check) => promise_line(self.context.paint, self.result, check),
            None => format!("  {} {}\n", self.context.paint.dim("·"), sentence(name)),
        };
        let lines: String = self.stage.checks().map(|check| line(&check.name)).collect();
        lines + &undecided::legend(self.context.paint, self.result.checks.iter().filter(|check| self.has(check)), told)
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
            format!("\n{}", wrapped(self.context.paint, &format!("Write this next: {what}"), "  "))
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
