//! What an exercise allows shrinking to do. Correct code has to pass the smaller schedule too.

/// The ways in which a failing run may be shrunk.
#[derive(Clone, Copy, Debug)]
pub struct Shrinking {
    pub(crate) has_fewer_repetitions: bool,
    pub(crate) has_shorter_faults: bool,
    pub(crate) cluster_sizes: &'static [usize],
}

impl Shrinking {
    /// Only the ways that are safe in every exercise, such as leaving out entries.
    pub const BASIC: Shrinking =
        Shrinking { has_fewer_repetitions: false, has_shorter_faults: false, cluster_sizes: &[] };

    /// Also leaves out the last repetitions of a request or a fault. That is wrong if a rule divides by the number of
    /// requests, or expects progress that needs more of them.
    pub const fn fewer_repetitions(self) -> Self {
        Shrinking { has_fewer_repetitions: true, ..self }
    }

    /// Also moves the end of all faults up to the last entry before it, and with it all that follows. That is wrong if a
    /// setting or a request holds a time, or if a rule needs a certain time to have passed by then.
    pub const fn shorter_faults(self) -> Self {
        Shrinking { has_shorter_faults: true, ..self }
    }

    /// Also tries clusters of these sizes. All nodes must be alike, and no request or setting may refer to a node.
    pub const fn fewer_nodes(self, cluster_sizes: &'static [usize]) -> Self {
        Shrinking { cluster_sizes, ..self }
    }
}
