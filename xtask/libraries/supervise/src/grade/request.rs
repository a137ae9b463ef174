//! What to grade and how.

use std::path::PathBuf;

use course::Context;
use course::source::Source;
use course::target::Selection;

/// What to grade and how.
#[derive(Clone, Debug)]
pub struct Request<'c> {
    /// Which exercises and checks.
    pub selection: Selection<'c>,
    /// Whose code.
    pub source: Source,
    /// Whether to try many more schedules.
    pub deep: bool,
    /// Whether a person waits, who needs no verdicts beyond the first stage that does not pass.
    pub stops: bool,
    /// Another seed than the usual one.
    pub seed: Option<u64>,
    /// Whether an exercise that builds on a log uses the same author's log.
    pub own_log: bool,
    /// A single schedule to run instead, of the only check selected.
    pub replay: Option<String>,
    /// Where to keep the stories of failures as pages, if anywhere.
    pub stories: Option<PathBuf>,
    /// The maximum number of columns of a drawing, if a person reads the stories. See [`drawing_width`].
    pub width: Option<usize>,
    /// Whether a story for a person is that of the whole run, even if it has a short one.
    pub whole: bool,
}

/// The width of what a person reads, if it does not go to a terminal.
pub const PIPE_COLUMNS: usize = 80;

/// How many columns a drawing has in a story for a person.
pub fn drawing_width(context: &Context) -> usize {
    const INDENT: usize = 2;
    report::DRAWING_WIDTH.min(context.paint.columns().unwrap_or(PIPE_COLUMNS) - INDENT)
}

impl<'c> Request<'c> {
    /// All stages with the usual schedules, and no pages.
    pub fn new(selection: Selection<'c>, source: Source) -> Request<'c> {
        let deep = false;
        let stops = false;
        let own_log = false;
        let whole = false;
        Request { selection, source, deep, stops, seed: None, own_log, replay: None, stories: None, width: None, whole }
    }

    /// Whether it repeats the failing runs that were found earlier, and adds to them.
    pub(super) fn uses_found_runs(&self) -> bool {
        self.source == Source::Exercises && self.replay.is_none() && !self.own_log
    }

    /// The options that the grading program is given besides exercise and checks.
    pub fn options(&self) -> Vec<String> {
        let seed = self.seed.iter().flat_map(|seed| ["--seed".to_owned(), seed.to_string()]);
        let replay = self.replay.iter().flat_map(|token| ["--replay".to_owned(), token.clone()]);
        let stories = self.stories.iter().flat_map(|folder| ["--stories".to_owned(), folder.display().to_string()]);
        let width = self.width.iter().flat_map(|width| ["--width".to_owned(), width.to_string()]);
        let deep = self.deep.then(|| "--deep".to_owned());
        let short = (self.width.is_some() && !self.whole).then(|| "--short".to_owned());
        deep.into_iter().chain(short).chain(seed).chain(replay).chain(stories).chain(width).collect()
    }
}
