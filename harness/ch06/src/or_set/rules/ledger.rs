//! The oracle for random walks of the observed-remove set. It is told of every request, delivery and crash, and checks
//! each set that a node shows. The elements of the set are called guests.
//!
//! A node *may* know of a change if a chain of messages leads from the change to the node. It *must* know what it has
//! acknowledged, and after time to converge all that any node has acknowledged, until it crashes. A removal *covers* the
//! additions that its node knew of. So a guest must be shown if the node must know an addition that no removal which it
//! may know can have covered. The guest may be shown if the node may know an addition that is not certainly covered.

use std::ops::Range;
use std::sync::LazyLock;

use explore::Violation;
use harness::NodeId;
use harness::processes::Fact;
use render::explain::plural;
use search::{Blame, Oracle};

use super::{SHOWS_ADDITIONS, SHOWS_NO_REMOVED, SHOWS_ONLY_ADDED, cite_bytes_if_close, describe_wrong_set};
use crate::or_set::contract::{Answer, DISK_PER_ELEMENT_BYTES, DISK_PER_NODE_BYTES, Request};
use crate::or_set::world::{Change, Elements, Listing, guest_by_number};
use crate::replicas::promises::after_time_to_agree;
use crate::replicas::{AGREED_MS, Replicated};

pub use crate::replicas::promises::{AGREE, CRASH};

/// A set of changes. Bit `i` stands for change number `i` of the walk.
type ChangeSet = u128;

/// A set of guests. Bit `i` stands for `NAMES[i]`.
type GuestSet = u32;

// The names of two promises.
pub const STALE_MESSAGE: &str = "an_old_message_brings_nothing_back";
pub const DISK: &str = "what_is_gone_leaves_nothing_behind";

/// Guests whose names give the same text when they are joined in different ways. Three ordinary ones come before them.
pub const LOOKALIKES: Range<u8> = 3..8;

/// Guests with long names.
pub const CROWD: Range<u8> = 8..GUESTS;

const GUESTS: u8 = 23;

static NAMES: LazyLock<Vec<String>> = LazyLock::new(|| {
    let few = ["ann", "bob", "cleo", "ab", "a", "bc", "c", "b"].map(str::to_owned);
    few.into_iter().chain((0..CROWD.len()).map(guest_by_number)).collect()
});

/// A read, an addition of each guest, and a removal of each.
pub fn requests() -> Vec<Request> {
    let changes = NAMES.iter().map(Change::add).chain(NAMES.iter().map(Change::remove));
    [Listing::read(0)].into_iter().chain(changes.map(|change| Listing::change(0, &change))).collect()
}

/// The kind of a change.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Operation {
    Add,
    Remove,
}

impl Operation {
    pub fn opposite(self) -> Self {
        match self {
            Operation::Add => Operation::Remove,
            Operation::Remove => Operation::Add,
        }
    }
}

/// The indices among the [`requests`] of the additions or removals of these guests.
pub fn request_indices(operation: Operation, guests: Range<u8>) -> Range<u8> {
    let first = if operation == Operation::Add { 1 } else { 1 + GUESTS };
    first + guests.start..first + guests.end
}

/// A requested change. An addition covers nothing.
#[derive(Clone, Copy)]
struct Entry {
    node: u8,
    guest: u8,
    /// The additions that a removal may have known of.
    may_cover: ChangeSet,
    /// The additions that it has certainly known of.
    covers: ChangeSet,
}

/// The changes that one node may know and must know.
#[derive(Clone, Copy, Default)]
struct Knowledge {
    may: ChangeSet,
    must: ChangeSet,
    /// The changes that the node has answered as done.
    own: ChangeSet,
    /// Each of these additions was the only explanation for a guest that the node has shown since its boot.
    proven: ChangeSet,
    /// The guests in its last answer, if it has not been changed, told anything or restarted since.
    shown: Option<GuestSet>,
}

/// The mistake in a set that a node has shown.
struct WrongSet {
    /// The title of the sentence that it breaks.
    title: &'static str,
    /// Whether it has a guest that the node has removed itself.
    is_back: bool,
    /// The element that is missing, or that must not be there.
    element: String,
    /// Why the set must have that element, or must not.
    why: String,
}

/// The changes of a run, and who knows of them.
#[derive(Clone, Default)]
pub struct Ledger {
    changes: Vec<Entry>,
    /// The additions of each guest.
    additions: [ChangeSet; GUESTS as usize],
    /// The contract allows up to five nodes.
    nodes: [Knowledge; 5],
    has_crashed: bool,
    /// Whether there were more changes than a set has bits. Nothing is judged from then on.
    is_full: bool,
}

fn id(node: u8) -> NodeId {
    NodeId::new(node.into())
}

fn named(guests: GuestSet) -> Elements {
    Elements((0..).zip(&*NAMES).filter(|(guest, _)| guests >> guest & 1 == 1).map(|(_, name)| name.clone()).collect())
}

impl Ledger {
    /// The guests that a node has just shown, a bit for each.
    pub fn shown(&self, node: u8) -> GuestSet {
        self.nodes[usize::from(node)].shown.unwrap_or(0)
    }

    /// The changes that can have reached a node.
    pub fn may_know(&self, node: u8) -> ChangeSet {
        self.nodes[usize::from(node)].may
    }

    /// How many changes were asked for.
    pub fn changes(&self) -> usize {
        self.changes.len()
    }

    fn changes_in(&self, changes: ChangeSet) -> impl Iterator<Item = &Entry> {
        self.changes.iter().enumerate().filter(move |(index, _)| changes >> index & 1 == 1).map(|(_, entry)| entry)
    }

    /// The additions that these removals have certainly covered.
    fn covered(&self, removals: ChangeSet) -> ChangeSet {
        self.changes_in(removals).fold(0, |all, entry| all | entry.covers)
    }

    /// Attributes a violation to a promise. `is_back` says that a node shows a guest whom it has removed itself.
    fn blame(&self, is_back: bool, violation: Violation) -> Blame {
        let checks: &[&str] = match (is_back, self.has_crashed) {
            (false, false) => &[AGREE],
            (_, true) => &[CRASH],
            (true, false) => &[STALE_MESSAGE],
        };
        Blame(checks, Box::new(violation))
    }

    /// Judges the guests that a node shows, and returns the additions that this proves it to know.
    fn check_shown(&self, node: u8, shown: GuestSet) -> Result<ChangeSet, WrongSet> {
        let Knowledge { may, must, own, .. } = self.nodes[usize::from(node)];
        let possible = may & !self.covered(must);
        let certain = self.changes_in(may).fold(must, |left, entry| left & !entry.may_cover);
        let mut proven = 0;
        for (guest, (name, additions)) in NAMES.iter().zip(&self.additions).enumerate() {
            if shown >> guest & 1 == 0 {
                // An empty set gives 128, which is the index of no change.
                let first_certain = (additions & certain).trailing_zeros() as usize;
                if let Some(addition) = self.changes.get(first_certain) {
                    let adder = id(addition.node);
                    let node = id(node);
                    let why = format!("{adder} added it, and {node} can't have heard of a removal that covers it");
                    return Err(WrongSet { title: SHOWS_ADDITIONS, is_back: false, element: name.clone(), why });
                }
            } else if additions & possible == 0 {
                let removal =
                    self.changes_in(must).filter(|it| usize::from(it.guest) == guest && it.covers != 0).last();
                let why = removal.map_or("no addition of it can have reached this node".to_owned(), |it| {
                    format!(
                        "every addition that can have reached this node was removed; the last removal was by {}",
                        id(it.node)
                    )
                });
                let is_back = removal.is_some() && additions & may & !self.covered(own) == 0;
                let title = if removal.is_some() { SHOWS_NO_REMOVED } else { SHOWS_ONLY_ADDED };
                return Err(WrongSet { title, is_back, element: name.clone(), why });
            } else if (additions & possible).is_power_of_two() {
                // Exactly one addition can explain the guest, so the node knows of it.
                proven |= additions & possible;
            }
        }
        Ok(proven)
    }
}

impl Oracle for Ledger {
    type Of = Listing;

    const RECOVERY_MS: u64 = AGREED_MS;

    fn numbered(request: Request, number: u32) -> Request {
        Listing::request_parts(&request).1.map_or(Listing::read(number), |change| Listing::change(number, &change))
    }

    /// Records a change, which is given by its index among the [`requests`].
    fn asked(&mut self, node: u8, request_index: u8) {
        let Some(bit) = 1u128.checked_shl(self.changes.len() as u32) else {
            self.is_full = true;
            return;
        };
        // Index 0 is the read. The additions of all guests follow, and then their removals.
        let guest = (request_index - 1) % GUESTS;
        let knows = &mut self.nodes[usize::from(node)];
        let additions = &mut self.additions[usize::from(guest)];
        let adds = request_index <= GUESTS;
        let targets = if adds { 0 } else { *additions };
        *additions |= if adds { bit } else { 0 };
        let may_cover = targets & knows.may;
        let covers = targets & (knows.must | knows.proven);
        self.changes.push(Entry { node, guest, may_cover, covers });
        knows.may |= bit;
        knows.shown = None;
    }

    fn see(&mut self, node: u8, fact: &Fact<Listing>) -> Result<(), Blame> {
        let knows = &mut self.nodes[usize::from(node)];
        match fact {
            _ if self.is_full => {}
            Fact::Crashed => {
                // The contract lets a node forget in a crash what it has only heard.
                knows.must = knows.own;
                knows.proven = 0;
                knows.shown = None;
                self.has_crashed = true;
            }
            Fact::Output(Answer::Done { .. }) => {
                // Nodes answer at once, so this is about the node's latest change.
                knows.own |= self.changes.iter().rposition(|entry| entry.node == node).map_or(0, |index| 1 << index);
                knows.must |= knows.own;
            }
            Fact::Output(Answer::Elements { elements, .. }) => {
                let wrong = |WrongSet { title, is_back, element, why }| {
                    let (happened, expected) =
                        describe_wrong_set(id(node), &element, elements.contains(&element), &why);
                    let violation = Violation::of(title, happened, expected, Elements(elements.clone()).to_string());
                    self.blame(is_back, violation.about([id(node)]))
                };
                let mut shown = 0;
                for element in elements {
                    let stranger = || {
                        let why = "nobody has ever added it".to_owned();
                        wrong(WrongSet { title: SHOWS_ONLY_ADDED, is_back: false, element: element.clone(), why })
                    };
                    shown |= 1 << NAMES.iter().position(|name| name == element).ok_or_else(stranger)?;
                }
                let proven = self.check_shown(node, shown).map_err(wrong)?;
                let knows = &mut self.nodes[usize::from(node)];
                knows.proven |= proven;
                knows.shown = Some(shown);
            }
            _ => {}
        }
        Ok(())
    }

    /// The changes that a message which the node sends may carry.
    fn news(&self, node: u8) -> ChangeSet {
        self.may_know(node)
    }

    /// A message that may carry these changes is delivered to the node.
    fn hears(&mut self, node: u8, changes: ChangeSet) {
        let knows = &mut self.nodes[usize::from(node)];
        knows.may |= changes;
        knows.shown = None;
    }

    /// The nodes have had time to converge, so each must know all acknowledged changes.
    fn recovered(&mut self) {
        let may = self.nodes.iter().fold(0, |all, knows| all | knows.may);
        let must = self.nodes.iter().fold(0, |all, knows| all | knows.own);
        self.nodes = self.nodes.map(|knows| Knowledge { may, must, shown: None, ..knows });
    }

    /// After that time, all nodes show the same set, and no disk is too large.
    fn settled(&self, disks: &[usize]) -> Result<(), Blame> {
        let nodes = disks.len();
        let seconds = AGREED_MS / 1_000;
        for ((node, &bytes), knows) in (0..).map(id).zip(disks).zip(&self.nodes) {
            let (Some(first), Some(shown)) = (self.nodes[0].shown, knows.shown) else { continue };
            if first != shown {
                let first = named(first);
                let shown = named(shown);
                let happened = format!("{}, n1 and {node} still returned different values", after_time_to_agree());
                let actual = format!("{first} at n1, but {shown} at {node}");
                let violation = Violation::of(AGREE, happened, "the same value at all nodes", actual);
                return Err(self.blame(false, violation.about([id(0), node])));
            }
            let allowed = max_disk_bytes(nodes, shown.count_ones());
            if bytes > allowed {
                let set = plural(shown.count_ones().into(), "element");
                let happened =
                    format!("{node}'s disk held {bytes} bytes for a set of {set}, after {seconds} s of idle time");
                let rule = format!(
                    "{DISK_PER_NODE_BYTES} for each of {nodes} nodes and {DISK_PER_ELEMENT_BYTES} for each element"
                );
                let violation =
                    Violation::of(DISK, happened, format!("at most {allowed} bytes: {rule}"), format!("{bytes} bytes"));
                return Err(Blame(&[DISK], Box::new(cite_bytes_if_close(violation.about([node]), bytes, allowed))));
            }
        }
        Ok(())
    }

    fn blamed(&self, disks: &[usize]) -> Vec<u8> {
        for ((node, &bytes), knows) in (0..).zip(disks).zip(&self.nodes) {
            let (Some(first), Some(shown)) = (self.nodes[0].shown, knows.shown) else { continue };
            if first != shown {
                return vec![0, node];
            }
            if bytes > max_disk_bytes(disks.len(), shown.count_ones()) {
                return vec![node];
            }
        }
        Vec::new()
    }
}

fn max_disk_bytes(nodes: usize, elements: u32) -> usize {
    nodes * DISK_PER_NODE_BYTES + elements as usize * DISK_PER_ELEMENT_BYTES
}
