//! An instructor's commands. `grade` is a program of its own, in `tools/class`.

pub mod handout;
