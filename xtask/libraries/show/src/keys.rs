//! The keys of `watch`, and of the steps of a failure.

use crate::steps::Move;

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
