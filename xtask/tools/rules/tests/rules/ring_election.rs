//! The Chang-Roberts election, on every ring of five nodes. Any nodes begin, at any times.

use crate::network::Network;
use crate::search::{Model, Next, Verdict, arrays, expect};

const NODES: usize = 5;
const HIGHEST: u8 = 9;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Message {
    Election(u8),
    Elected(u8),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    PassesOnLowerIds,
    HighestCrashesAndIsSkipped,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    ids: [u8; NODES],
    participants: [bool; NODES],
    leaders: [Option<u8>; NODES],
    network: Network<Message>,
}

impl System {
    fn new(change: Change) -> System {
        System { change, ids: [3, 7, 2, HIGHEST, 5], ..System::default() }
    }

    fn send(&mut self, node: usize, message: Message) {
        self.network.send(node, (node + 1) % NODES, message);
    }

    fn take_part(&mut self, node: usize, id: u8) {
        self.participants[node] = true;
        self.send(node, Message::Election(id));
    }

    fn receive(&mut self, index: usize) {
        let (_, node, message) = self.network.take(index);
        let own = self.ids[node];
        let is_skipped = self.change == Change::HighestCrashesAndIsSkipped && own == HIGHEST;
        match message {
            Message::Election(HIGHEST) if is_skipped => self.send(node, message),
            Message::Election(id) if id == own => {
                self.leaders[node] = Some(id);
                self.send(node, Message::Elected(id));
            }
            Message::Election(id) if id > own || self.change == Change::PassesOnLowerIds => self.take_part(node, id),
            Message::Election(_) if self.participants[node] => {}
            Message::Election(_) => self.take_part(node, own),
            Message::Elected(id) => {
                self.leaders[node] = Some(id);
                self.participants[node] = false;
                if id != own {
                    self.send(node, message);
                }
            }
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        self.network.ready().for_each(|index| next.step(|system| system.receive(index)));
        for node in (0..NODES).filter(|&node| !self.participants[node] && self.leaders[node].is_none()) {
            // One node that begins must be enough.
            if self.participants.contains(&true) {
                next.fault(|system| system.take_part(node, self.ids[node]));
            } else {
                next.step(|system| system.take_part(node, self.ids[node]));
            }
        }
    }

    fn is_safe(&self) -> bool {
        self.leaders.iter().flatten().all(|&leader| leader == HIGHEST)
    }

    fn is_done(&self) -> bool {
        self.network.is_empty() && !self.leaders.contains(&None)
    }
}

fn messages(ids: [u8; NODES], beginners: &[usize]) -> usize {
    let mut system = System { ids, ..System::default() };
    beginners.iter().for_each(|&node| system.take_part(node, ids[node]));
    std::iter::from_fn(|| (!system.is_done()).then(|| system.receive(0))).count()
}

#[test]
fn every_ring_elects_its_highest_id() {
    let all = [1, 2, 3, 4, HIGHEST];
    let rings =
        arrays::<_, NODES>(&all).into_iter().filter(|ids| ids[0] == HIGHEST && all.iter().all(|id| ids.contains(id)));
    expect(Verdict::Holds, rings.map(|ids| System { ids, ..System::default() }));
}

#[test]
fn a_lower_id_that_is_passed_on_wins() {
    expect(Verdict::Unsafe, [System::new(Change::PassesOnLowerIds)]);
}

#[test]
fn the_id_of_a_crashed_node_circles_forever() {
    expect(Verdict::Stuck, [System::new(Change::HighestCrashesAndIsSkipped)]);
}

#[test]
fn an_election_takes_as_many_messages_as_the_chapter_says() {
    let example = System::new(Change::None).ids;
    assert_eq!([0, 3, 4].map(|node| messages(example, &[node])), [13, 2 * NODES, 3 * NODES - 1]);
    assert_eq!(messages([1, 2, 3, 4, HIGHEST], &[0, 1, 2, 3, 4]), 2 * NODES - 1 + NODES);
    assert_eq!(messages([HIGHEST, 4, 3, 2, 1], &[0, 1, 2, 3, 4]), NODES * (NODES + 1) / 2 + NODES);
}
