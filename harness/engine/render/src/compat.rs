//! Names that earlier releases offered. Instructors' exercises may use them, so they keep compiling, without a warning.
//! Each is hidden from the documentation, and exported at the path that it had.

use report::Text;
use sim::{EventId, Trace};

use crate::diagram::{Drawing, Focus, Outline, View, drawings};
pub use crate::diagram::{diagrams_by_size as in_sizes, missed_deadline_diagram as of_a_miss, node_states as held};

/// The texts of the [`drawings`] whose rows are chosen by cause.
pub fn diagrams_by_cause(trace: &Trace, view: &View, focus: Focus, min_rows: usize) -> Vec<Text> {
    by_cause(trace, view, focus, min_rows).into_iter().map(|drawing| drawing.text).collect()
}

/// The heights in lines of those [`diagrams_by_cause`] that show `event` in a row that is no summary.
pub fn sizes_that_show(trace: &Trace, view: &View, focus: Focus, min_rows: usize, event: EventId) -> Vec<usize> {
    let sizes = by_cause(trace, view, focus, min_rows);
    sizes.iter().filter(|size| size.events.contains(&event)).map(|size| size.text.lines.len()).collect()
}

fn by_cause(trace: &Trace, view: &View, focus: Focus, min_rows: usize) -> Vec<Drawing> {
    drawings(trace, &Outline { view: view.clone(), focus, min_rows, by_cause: true, needs: None })
}

/// The labels of the messages of the course's own log.
pub(crate) mod log_labels {
    /// The label of the message with which a member reports its boot.
    pub const HELLO: &str = "hello";
    /// The label of a leader's question whether it still leads, and the name of the timer that repeats it.
    pub const HEARTBEAT: &str = "heartbeat";
    /// How the label of a leader's message without entries begins.
    pub const NOTHING_NEW: &str = "heartbeat; nothing after";
    /// How the label of the answer to a [`HEARTBEAT`] begins.
    pub const CONFIRMED: &str = "confirmed; committed up to";
    /// How the label of an acknowledgement begins.
    pub const ACKNOWLEDGED: &str = "acknowledged up to";
    /// How the label of a message with the leader and the committed entries begins. Such a message is no upkeep.
    pub const ENTRIES: &str = "log:";
}
