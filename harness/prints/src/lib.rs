//! `println!` and its like, for the learner's code: `#[macro_use] extern crate prints;` puts them in the place of the standard library's.
//!
//! A program can't read its own output, so nothing else could tell a story which node has printed a line, and when. They take the same
//! arguments and print the same, but in a run that is [inspected](sim::inspect).
//!
//! They are a crate of their own because nobody imports from it: in `harness`, a learner's `use harness::*` would make each of them ambiguous.

#[doc(hidden)]
pub use sim::inspect;

/// [`std::print!`], and a story knows the node and the time.
#[macro_export]
macro_rules! print {
    ($($argument:tt)*) => {{
        $crate::inspect::print($crate::inspect::Stream::Out, ::std::format_args!($($argument)*), "");
    }};
}

/// [`std::println!`], and a story knows the node and the time.
#[macro_export]
macro_rules! println {
    () => {
        $crate::print!("\n")
    };
    ($($argument:tt)*) => {{
        $crate::inspect::print($crate::inspect::Stream::Out, ::std::format_args!($($argument)*), "\n");
    }};
}

/// [`std::eprint!`], and a story knows the node and the time.
#[macro_export]
macro_rules! eprint {
    ($($argument:tt)*) => {{
        $crate::inspect::print($crate::inspect::Stream::Error, ::std::format_args!($($argument)*), "");
    }};
}

/// [`std::eprintln!`], and a story knows the node and the time.
#[macro_export]
macro_rules! eprintln {
    () => {
        $crate::eprint!("\n")
    };
    ($($argument:tt)*) => {{
        $crate::inspect::print($crate::inspect::Stream::Error, ::std::format_args!($($argument)*), "\n");
    }};
}

/// [`std::dbg!`], and a story knows the node and the time.
#[macro_export]
macro_rules! dbg {
    () => {
        $crate::eprintln!("[{}:{}:{}]", ::std::file!(), ::std::line!(), ::std::column!())
    };
    ($value:expr $(,)?) => {
        // A `let` would end the life of temporaries too soon.
        match $value {
            value => {
                let (file, line, column) = (::std::file!(), ::std::line!(), ::std::column!());
                $crate::eprintln!("[{}:{}:{}] {} = {:#?}", file, line, column, ::std::stringify!($value), &value);
                value
            }
        }
    };
    ($($value:expr),+ $(,)?) => {
        ($($crate::dbg!($value)),+,)
    };
}
