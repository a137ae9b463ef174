//! The tests that the lesson "Testing with faults" shows, run against our solutions.

#[cfg(feature = "raft")]
mod raft {
    use ch07_solutions::raft::{Message, Node};

    include!("../../../lessons/src/testing/raft.rs");
}

#[cfg(feature = "replicated_kv")]
mod replicated_kv {
    use ch07_solutions::replicated_kv::Node;

    include!("../../../lessons/src/testing/replicated_kv.rs");
}
