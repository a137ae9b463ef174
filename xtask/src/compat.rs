//! The paths and names of earlier releases, so that code which was written for them keeps compiling.
//!
//! Those releases had every module at the root of the crate. Nothing in this crate uses what is here.

use std::path::Path;
use std::time::{Duration, Instant};

use crate::Failure;
use crate::author::prove::specimen::Specimen;
use crate::build::compile::Output;
use crate::course::progress::{Progress, Sources};
use crate::course::route::Route;
use crate::course::source::Source;
use crate::course::{Chapter, Course, Exercise, Staged};
use crate::learner::watch::model::Model;
use crate::learner::watch::saves::Saves;
use crate::supervise::Outcome;
use crate::supervise::grade::Work;
use crate::supervise::own_time::OwnTime;
use crate::system::meter::Meter;

pub use crate::author::{ci, new};
pub use crate::build::advice;
pub use crate::course::{
    contract, kept_plays, lineage, lists, lookup, progress, repository, scan, source, stories, stub, target, unwritten,
};
pub use crate::instructor::handout;
pub use crate::learner::{hint, list, replay, solution, update};
pub use crate::show::typeset;
pub use crate::supervise::prepare;
pub use crate::system::{
    files, git, invocation, lock, meter, pager, paint, priority, settings, stdout, web_address, wrap,
};

pub mod interrupt {
    pub use crate::system::interrupt::*;
    pub use crate::system::interrupt::{defer_during as not_during, is_interrupted as has_come};
}

pub mod printed {
    pub use crate::system::printed::sanitize as harmless;
    pub use crate::system::printed::*;
}

pub mod checkout {
    pub use crate::course::checkout::*;
    pub use crate::course::checkout::{restore_advice as way_back, shell_path as typed};
}

pub mod library {
    pub use crate::course::library::with_current_paths as located;
    pub use crate::course::library::*;
}

pub mod playable {
    pub use crate::course::playable::*;
    pub use crate::course::playable::{PlayTarget as Asked, parse_target as asked};
}

pub mod tours {
    pub use crate::course::lesson_plays::LessonPlays as Tours;
    pub use crate::course::lesson_plays::*;
}

pub mod version {
    pub use crate::course::version::ExercisePaths as Places;
    pub use crate::course::version::*;
}

pub mod compile {
    pub use crate::build::compile::*;
    pub use crate::build::compile::{BuildResult as Settled, build_what_compiles as settle};
    pub use crate::build::diagnostic::Diagnostic;
    pub use crate::course::source::Unit;
}

pub mod diagnostic {
    pub use crate::build::diagnostic::*;
    pub use crate::course::source::Unit;
}

pub mod fresh {
    pub use crate::build::fresh::*;
    pub use crate::build::fresh::{fingerprint as text, touch_changed_files as renew};
}

pub mod guest {
    pub use crate::build::guest::BuildEnv as Invitation;
    pub use crate::build::guest::*;
    pub use crate::system::files::{cannot_write, write_if_changed};
}

pub mod handover {
    pub use crate::build::handover::exec as become_it;
    pub use crate::build::handover::*;
}

pub mod programs {
    pub use crate::build::programs::BuildLock as Turn;
    pub use crate::build::programs::*;
}

pub mod cause {
    pub use crate::supervise::cause::*;
    pub use crate::supervise::cause::{append_output as remember, machine_failure as fault};
}

pub mod grade {
    pub use crate::supervise::grade::*;
    pub use crate::supervise::grade::{result_with_checks as checked, result_without_checks as unchecked};
}

pub mod own_time {
    pub use crate::supervise::own_time::SAMPLE_EVERY as LOOK_EVERY;
    pub use crate::supervise::own_time::*;
}

pub mod play {
    pub use crate::course::kept_plays::keep;
    pub use crate::course::playable::{PlayTarget as Asked, has_nodes, parse_target as asked, with_nodes};
    pub use crate::supervise::play::*;
}

pub mod check {
    pub use crate::learner::check::*;
    pub use crate::system::stdout::print;
}

pub mod lesson {
    pub use crate::course::{LESSONS as FOLDER, page};
    pub use crate::learner::lesson::*;
    pub use crate::show::typeset::{boxes, expand, include, inline, links, prose, render, rust, stages, table};
}

pub mod own_log {
    pub use crate::build::guest::own_log as below;
    pub use crate::learner::own_log::*;
}

pub mod real {
    pub use crate::cli::delay_ms;
    pub use crate::learner::real::*;
}

pub mod reset {
    pub use crate::learner::reset::restore_stub as put_back;
    pub use crate::learner::reset::*;
}

pub mod watch {
    pub use crate::learner::watch::*;

    pub mod saves {
        pub use crate::learner::watch::saves::POLL_MS as LOOK_MS;
        pub use crate::learner::watch::saves::*;
    }

    pub mod terminal {
        pub use crate::learner::watch::terminal::*;
        pub use crate::learner::watch::terminal::{RawMode as Borrowed, restore as give_back};
    }
}

pub mod prove {
    pub use crate::author::prove::*;
    pub use crate::author::prove::{SpecimenResult as Fate, env_with_all_specimens as invite_all};
}

pub mod stubs {
    pub use crate::author::stubs::*;
    pub use crate::course::stub::{CutError, cut, is_begun, is_untouched, path, same_text, without_markers};
}

/// What [`crate::course`] exports again, because that module has kept its path.
pub(crate) mod in_course {
    pub use crate::course::exercise_dir as room;
}

/// What [`crate::author`] exports again, because that module has kept its path.
pub(crate) mod in_author {
    pub use crate::build::modules;
}

/// What [`crate::supervise`] exports again, because that module has kept its path.
pub(crate) mod in_supervise {
    pub use crate::supervise::SLOW_RUN_FACTOR as HANGS_OF_A_SLOW_RUN;
}

/// What [`crate::show`] exports again, because that module has kept its path.
pub(crate) mod in_show {
    pub use crate::show::{
        MAX_LINES as MOST_LINES, MAX_STEPS as MOST_STEPS, at_a_glance as glance, at_a_glance as story_and_verdicts,
    };
}

/// What the modules of [`crate::show`] export again.
pub(crate) mod below_show {
    use crate::course::progress::Progress;
    use crate::course::syllabus::Guide;
    use crate::course::{Chapter, Exercise};

    pub use crate::show::summary_on_a_syllabus;

    pub fn ends_chapter(guide: &Guide, chapter: &Chapter, exercise: &Exercise, progress: &Progress) -> bool {
        guide.has_chapters() && progress.needs(chapter, exercise) && chapter.passes(|id| progress.passed(id))
    }

    pub fn bar_of_course(pair: (&Chapter, &Exercise), progress: &Progress, passed: usize, chapters: usize) -> String {
        let required = progress.needs(pair.0, pair.1).then(|| pair.0.needed(|id| progress.passed(id)));
        crate::show::bar::of_chapter(pair, required, progress, [passed, chapters])
    }
}

#[doc(hidden)]
impl Meter {
    pub fn stage(&self, what: &str) {
        self.begin_step(what);
    }
}

#[doc(hidden)]
impl Exercise {
    pub fn stage_at_hand(&self, holds: impl Fn(&str) -> bool) -> Option<Staged<'_>> {
        self.current_stage(holds)
    }
}

#[doc(hidden)]
impl Progress {
    pub fn stage_at_hand<'c>(&self, exercise: &'c Exercise) -> Option<Staged<'c>> {
        self.current_stage(exercise)
    }

    pub fn current_exercise<'c>(&self, course: &'c Course) -> Option<(&'c Chapter, &'c Exercise)> {
        Route::new(course, None, self, &Sources::default()).next().map(|next| (next.chapter, next.exercise))
    }

    pub fn has_completed(&self, course: &Course) -> bool {
        Route::new(course, None, self, &Sources::default()).is_complete()
    }

    pub fn detour_after<'c>(&self, course: &'c Course, id: &str) -> Option<&'c Exercise> {
        Route::new(course, None, self, &Sources::default()).after(id)
    }

    pub fn at_hand<'c>(&self, course: &'c Course) -> Option<(&'c Chapter, &'c Exercise)> {
        self.current_exercise(course)
    }

    pub fn stage_to_read<'c>(&self, stage: Staged<'c>) -> Staged<'c> {
        self.broken_before(stage).first().copied().unwrap_or(stage)
    }
}

#[doc(hidden)]
impl Source {
    pub fn asked(root: Option<&Path>, solutions: bool) -> Result<Source, Failure> {
        Source::from_options(root, solutions)
    }

    pub fn told(&self, messages: &str) -> String {
        self.with_relative_paths(messages)
    }
}

#[doc(hidden)]
impl Output {
    pub fn story(&self) -> String {
        self.error_text()
    }
}

#[doc(hidden)]
impl Work<'_> {
    pub fn known_from_the_text(&self) -> Vec<String> {
        self.source_notes()
    }
}

#[doc(hidden)]
impl OwnTime {
    pub fn look(&mut self) -> Duration {
        self.sample_if_due()
    }

    pub fn next_look(&self) -> Instant {
        self.next_sample_at()
    }
}

#[doc(hidden)]
impl Saves {
    pub fn look(&mut self, current: usize, now_ms: u64) -> Vec<usize> {
        self.poll(current, now_ms)
    }
}

#[doc(hidden)]
impl Model {
    pub fn place(&self) -> usize {
        self.current_index()
    }
}

#[doc(hidden)]
impl Specimen {
    pub fn lot(&self) -> u64 {
        self.sampling_key()
    }

    pub fn may_fare_otherwise(&self, outcome: Option<&Outcome>) -> bool {
        self.may_depend_on_seed(outcome)
    }

    pub fn testifies_against(&self, other: &Specimen) -> bool {
        self.is_witness_for(other)
    }
}
