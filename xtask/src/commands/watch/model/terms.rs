//! The terms of the model: what happens, what is done about it, and what the screen shows.

use show::keys::{Key, Scroll};
use show::steps::Move;
use show::terminal::Input;

/// What happened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// A key was pressed.
    Key(Key),
    /// Files of the exercises at these indices changed.
    Saved(Vec<usize>),
    /// Time passed.
    Tick,
    /// The terminal was resized.
    Resized,
    /// The run ended: every exercise that was graded, and whether it passes. None if there is no result.
    Finished(Option<Vec<(String, bool)>>),
}

impl From<Input> for Event {
    fn from(input: Input) -> Event {
        match input {
            Input::Key(key) => Event::Key(key),
            Input::Resized => Event::Resized,
        }
    }
}

/// What to grade.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// The current exercise.
    One,
    /// The course.
    All,
}

/// What to do in response to an event, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Start a run.
    Start(Scope),
    /// Cancel the current run; its end will still be reported.
    Cancel,
    /// Keep the result of the run that ended and show it.
    Accept,
    /// Keep the result of the run that ended, and say with the next one that its exercise passes.
    Pass,
    /// Switch to another exercise.
    Follow,
    /// Take the next hint.
    Hint,
    /// Start the debugger, if the result has a failure.
    Debug,
    /// Begin at the top of what the view shows, after a page to read has come or gone.
    Turn,
    /// Move among the steps of the failure.
    Step(Move),
    /// Go to the exercise that is selected in the list.
    Choose,
    /// Put the stub back.
    Reset,
    /// Move through the page.
    Scroll(Scroll),
    /// Draw the screen.
    Draw,
    /// Leave.
    Quit,
}

/// What the screen shows below its head.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum View {
    /// The last result.
    Result,
    /// The last result and a hint.
    Hint,
    /// The page with this index, of those that there are to read.
    Lesson(usize),
    /// The fine print of the exercise.
    FinePrint,
    /// The steps of the failure.
    Steps,
    /// The checks and the costs of an exercise that passes.
    Details,
    /// All exercises, of which one is selected.
    List,
    /// The reference beside the learner's.
    Solution,
    /// Why the choice with this index is right or wrong.
    Answer(usize),
    /// The question whether to really restore the stub.
    Question,
}
