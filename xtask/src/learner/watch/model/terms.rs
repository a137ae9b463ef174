//! The terms of the model: what happens, what is done about it, and what the screen shows.

use crate::show::steps::Move;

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

/// A key with a meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Key {
    /// The next exercise.
    Next,
    /// Check the current exercise again.
    Check,
    /// One more hint.
    Hint,
    /// Open the failure in a browser, or its steps if there is none.
    Debug,
    /// Open or close what lies behind the result: the steps of a failure, or the details of a pass. In the list, go to
    /// the selected exercise.
    Open,
    /// Among the steps of a failure, go to the one that has sent the message.
    Sender,
    /// The next screen of what there is to read, and after the last one the result.
    Lesson,
    /// Show or hide the fine print.
    FinePrint,
    /// Show or hide the list.
    List,
    /// A run of the whole course.
    All,
    /// Restore the stub, after a question.
    Reset,
    /// Yes to that question.
    Yes,
    /// The choice with this index, in the question that ends an exercise.
    Choice(usize),
    /// The solution, where the exercise passes.
    Solution,
    /// Leave. As in a pager, it only closes a page that is open, and in a question it means no.
    Quit,
    /// Up or down through a long page.
    Scroll(Scroll),
    /// Ctrl-C: leave, whatever is on the screen.
    Interrupt,
    /// Any other key.
    Other,
}

/// How to move through a page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scroll {
    /// One line up.
    Up,
    /// One line down.
    Down,
    /// A screen up.
    PageUp,
    /// A screen down.
    PageDown,
    /// To the beginning.
    Top,
    /// To the end.
    End,
}

impl Scroll {
    /// Where this leads from a row, if a screen has `page` rows. It may be beyond the end.
    pub fn applied_to(self, row: usize, page: usize) -> usize {
        match self {
            Scroll::Up => row.saturating_sub(1),
            Scroll::Down => row.saturating_add(1),
            Scroll::PageUp => row.saturating_sub(page),
            Scroll::PageDown => row.saturating_add(page),
            Scroll::Top => 0,
            Scroll::End => usize::MAX,
        }
    }
}

impl Key {
    /// What the key does among the steps of a failure.
    pub fn among_steps(self) -> Option<Move> {
        Some(match self {
            Key::Scroll(Scroll::Up) => Move::Back,
            Key::Scroll(Scroll::Down) => Move::Forward,
            Key::Scroll(Scroll::PageUp) => Move::PageUp,
            Key::Scroll(Scroll::PageDown) => Move::PageDown,
            Key::Scroll(Scroll::Top) => Move::First,
            Key::Scroll(Scroll::End) => Move::Last,
            Key::Sender => Move::ToSender,
            _ => return None,
        })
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
