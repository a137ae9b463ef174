//! The tests that the lessons show for `lamport_clock`, run against our solution.
#![cfg(feature = "lamport_clock")]

use ch02::lamport_clock::{Answer, Request};
use ch02_solutions::lamport_clock::Node;

include!("../../../lessons/src/ch02/lamport_clock_tests.rs");
include!("../../../lessons/src/testing/lamport_clock.rs");
