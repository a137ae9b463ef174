//! What you implement, and the requests that your nodes get.

use std::collections::BTreeSet;
use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

/// The disk space that a node may use for each node, in bytes.
pub const DISK_PER_NODE_BYTES: usize = 100;

/// The disk space that a node may use for each element in the set, in bytes.
pub const DISK_PER_ELEMENT_BYTES: usize = 100;

/// The maximum number of changes that clients request in a run.
pub const MAX_CHANGES: u64 = 1_100;

/// The maximum number of times that one node crashes in a run.
pub const MAX_CRASHES: u64 = 500;

/// The latest time of a change or a fault, in milliseconds.
pub const LAST_FAULT_MS: u64 = 66_000;

// ANCHOR: set
/// A set kept by several replicas at once, where an element can be removed and then added again: an observed-remove set
/// (Shapiro et al. 2011, specification 15).
///
/// # Stage 1: Lose no addition
///
/// Each replica has a copy of the set. `Default` is the copy that nobody has changed.
///
/// An *addition* is one call of [`add`](ObservedRemove::add). No two additions are the same, even if they add the same
/// element. A *removal* covers the additions of the element that its copy knows of at that moment, and nothing else.
///
/// A copy must contain an element if it knows of an addition of that element, and knows of no removal that covers the
/// addition. It follows that:
///
/// - **An addition wins** over a removal that did not know of it.
/// - **What was removed can be added again.**
///
/// # Stage 2: Remove what you have seen
///
/// - **What is removed is gone.** A copy may contain an element *only* if it knows of an addition of that element, and
///   knows of no removal that covers the addition. Every join must therefore pass removals on.
/// - **Joining is commutative, associative and idempotent.**
/// - Two copies must be equal (`==`) if they know of the same additions and removals. Whether other copies are equal is
///   up to you.
pub trait ObservedRemove: Clone + fmt::Debug + Default + PartialEq {
    /// `replica` adds an element, which may be there already. Nobody else changes a set in that replica's name, and
    /// this set knows of everything that `replica` has added before.
    fn add(&mut self, replica: NodeId, element: &str);

    /// Removes an element, that is, all additions of it that this set knows of. If the element is not there, the set
    /// must stay equal to what it was.
    fn remove(&mut self, element: &str);

    /// The elements of the set, as far as this copy knows.
    fn elements(&self) -> BTreeSet<String>;

    /// Merges in everything that `other` knows, both additions and removals, and forgets nothing.
    fn join(&mut self, other: &Self);
}
// ANCHOR_END: set

// ANCHOR: node
/// What a client asks of a node. No two requests have the same number, and the numbers may come in any order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// Add an element.
    Add {
        /// The number of this request.
        number: u32,
        /// The element to add; it may be there already.
        element: String,
    },
    /// Remove an element: all additions of it that the node knows of.
    Remove {
        /// The number of this request.
        number: u32,
        /// The element to remove; it might not be there.
        element: String,
    },
    /// What is in the set?
    Read {
        /// The number of this request.
        number: u32,
    },
}

/// What a node answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The element has been added or removed.
    Done {
        /// The number of the request that this answers.
        number: u32,
    },
    /// The contents of the set, as far as this node knows.
    Elements {
        /// The number of the request that this answers.
        number: u32,
        /// All elements of the set.
        elements: BTreeSet<String>,
    },
}

/// A node that keeps a set together with all other nodes. There are 2 to 5 nodes in all. Each stage's promises must
/// also hold in all later stages.
///
/// # Stage 3: Tell the others
///
/// Messages may be lost, duplicated, delayed or reordered, and there are partitions. Wall clocks may be wrong.
///
/// - **A node answers at once.** It must answer each [`Request`] once, before the handler ends, whether or not it can
///   reach other nodes.
/// - **All nodes converge.** Two seconds after the last change and the last fault, every node must know of all changes,
///   and all nodes must show the same set.
/// - **A stale message restores no element.** Once a node has itself been asked to remove an element, it must never
///   show that element again, unless there is an addition that the removal did not know of.
///
/// # Stage 4: Survive a crash
///
/// A node may crash at any moment, even in `boot`, and restart with only its disk. All nodes may be down at once.
///
/// - **A crash loses nothing.** An addition or a removal that was answered with `Done` must survive every crash of the
///   node. It must also keep its meaning: whatever a node adds after a crash is a new addition.
/// - A change that was requested but not answered may or may not count, as long as all nodes agree.
/// - If a node has only heard of a removal from another node, a crash may make it forget that removal until it hears of
///   it again.
/// - A node must not answer any request from before a crash.
///
/// # Stage 5: No tombstones
///
/// - **Removed elements take no space, and the others take little.** Starting two seconds after the last change and the
///   last fault, a node's disk must hold at most [`DISK_PER_NODE_BYTES`] bytes for each node plus
///   [`DISK_PER_ELEMENT_BYTES`] bytes for each element in the set.
/// - This bound applies no matter how many elements were ever added and removed, at this node or elsewhere.
/// - From the same time on, the messages that nodes send must not grow with the number of removals either.
///
/// # Stage 6: Idle nodes, and the limits
///
/// - **Idle nodes send few messages.** Starting two seconds after the last change and the last fault, a node must send
///   at most 20 messages a second to each other node, however often it is read.
/// - **Every promise holds at the limits.** The last change and the last fault come within [`LAST_FAULT_MS`] ms, and
///   any fault may last that long. Nodes may then be idle for a minute. Clients ask for up to [`MAX_CHANGES`] changes,
///   perhaps all at one node. A node may get a thousand a second. A node crashes up to [`MAX_CRASHES`] times.
///
/// # Fine print
///
/// 1. **Sizes.** The replicas are among n1 to n5, and each makes at most 5,000 changes. A copy has at most 150
///    elements, even after a join. The same limit applies to the set at a node. However, two copies that are joined may
///    have no elements in common.
/// 2. **Names.** An element's name has 1 to 20 bytes and may contain any characters.
/// 3. **The set in the end.** The final set must contain every element with an addition that was answered with `Done`
///    and that no removal knew of. It must not contain an element whose additions were all removed.
/// 4. **Old messages.** A message may be delayed by a second or more, and arrive long after everything in it has been
///    undone. A node's own removal must last even if the element was already gone when the node was asked.
/// 5. **Bytes.** Everything on the disk counts, synced or not: values and records, and their names. The encoding is
///    postcard: a `u32` or a `u64` takes a byte for every 7 bits that it needs, and a string or a collection begins
///    with its length. An element's allowance has room for its name and one tag per replica, but not for five copies of
///    a long name.
/// 6. **Counting messages.** The limit is 20 a second. Because delays vary, the checks allow two extra messages in any
///    one-second or four-second window.
/// 7. **Clocks.** Wall clocks may be wrong all the time, by at most 20 years. They may jump, and a jump counts as a
///    fault.
/// 8. **Your design.** How nodes inform each other is up to you, and so is how they remember what was removed. Without
///    faults a message takes 1 to 10 ms.
/// 9. **Runs.** A run fails if it has more than 100,000 events or 10,000 messages in flight, so don't retry each change
///    in a separate message.
/// 10. **Always.** A wrong set or a missing answer may also fail the checks for later promises.
/// 11. **Growth.** After hundreds of removals, an idle node's message may be longer than any that was sent during the
///     first few, but only by as many bytes as a disk may hold.
pub trait GuestList: Process<Config = (), Input = Request, Output = Answer> {}
// ANCHOR_END: node

/// An element as it is printed: in quotes if the spaces around it would be invisible, or if it does not fit on a line.
pub struct Name<'a>(pub &'a str);

impl fmt::Display for Name<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Name(element) = self;
        let is_plain = element.trim() == *element && !element.contains(char::is_control);
        if is_plain { out.write_str(element) } else { write!(out, "{element:?}") }
    }
}

/// Elements as they are printed: `{ann, bob}`.
pub(super) fn listed(elements: &BTreeSet<String>) -> String {
    let names: Vec<String> = elements.iter().map(|element| Name(element).to_string()).collect();
    format!("{{{}}}", names.join(", "))
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Add { number, element } => write!(out, "#{number}: add {}", Name(element)),
            Request::Remove { number, element } => write!(out, "#{number}: remove {}", Name(element)),
            Request::Read { number } => write!(out, "#{number}: who is there?"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Done { number } => write!(out, "#{number} done"),
            Answer::Elements { number, elements } => write!(out, "#{number}: {}", listed(elements)),
        }
    }
}
