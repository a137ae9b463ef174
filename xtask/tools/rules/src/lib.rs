//! Searches for counterexamples to the algorithms of the text that no solution runs.
//!
//! The searches are the tests in `tests/rules`. A copy for students has no tests, and cargo needs this file to accept the
//! package there.
