//! The keys at the bottom of the screen.

use super::model::View;

/// The keys that mean something in this view, each with its meaning.
pub fn offered(view: View, passes: bool, has_solutions: bool) -> &'static [(char, &'static str)] {
    match (view, passes) {
        (View::Question, _) => &[('y', "yes, put the stub back"), ('n', "no")],
        (View::List, _) => &[('l', "back"), ('n', "next"), ('a', "run all"), ('q', "quit")],
        (View::Solution, _) => &[('s', "back"), ('n', "next"), ('q', "quit")],
        (_, true) if !has_solutions => {
            &[('n', "next"), ('c', "check"), ('l', "list"), ('a', "run all"), ('r', "reset"), ('q', "quit")]
        }
        (_, true) => &[
            ('n', "next"),
            ('s', "solution"),
            ('c', "check"),
            ('l', "list"),
            ('a', "run all"),
            ('r', "reset"),
            ('h', "hint"),
            ('q', "quit"),
        ],
        (_, false) => &[
            ('n', "next"),
            ('h', "hint"),
            ('c', "check"),
            ('l', "list"),
            ('a', "run all"),
            ('r', "reset"),
            ('q', "quit"),
        ],
    }
}
