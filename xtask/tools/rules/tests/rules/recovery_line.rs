//! The search for the recovery line, for two nodes with two checkpoints each after the initial one, and any three
//! messages between them. It is compared with all cuts.

use crate::search::{Model, Next, Verdict, arrays, expect};

/// A node's checkpoints are 0 to 2. An event in interval `i` lies between its states `i` and `i + 1`.
const PRESENT: u8 = 3;

type Cut = [u8; 2];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Message {
    sender: usize,
    sent_in: u8,
    received_in: u8,
}

impl Message {
    fn is_orphan(&self, cut: Cut) -> bool {
        self.received_in < cut[1 - self.sender] && self.sent_in >= cut[self.sender]
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct System {
    moves_the_sender: bool,
    messages: Vec<Message>,
    chosen: Cut,
    consistent_cuts: Vec<Cut>,
}

impl System {
    fn new(messages: &[Message], chosen: Cut) -> System {
        let mut consistent_cuts: Vec<Cut> = arrays(&[0, 1, 2, PRESENT]);
        consistent_cuts.retain(|&cut| is_within(cut, chosen) && !messages.iter().any(|message| message.is_orphan(cut)));
        System { moves_the_sender: false, messages: messages.to_vec(), chosen, consistent_cuts }
    }
}

fn is_within(cut: Cut, limit: Cut) -> bool {
    cut[0] <= limit[0] && cut[1] <= limit[1]
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        for message in self.messages.iter().filter(|message| message.is_orphan(self.chosen)) {
            if self.moves_the_sender {
                next.step(|system| system.chosen[message.sender] = self.chosen[message.sender].saturating_sub(1));
            } else {
                next.step(|system| system.chosen[1 - message.sender] = message.received_in);
            }
        }
    }

    fn is_safe(&self) -> bool {
        self.consistent_cuts.iter().all(|&cut| is_within(cut, self.chosen))
    }

    fn is_done(&self) -> bool {
        self.consistent_cuts.contains(&self.chosen)
    }
}

fn starts() -> impl Iterator<Item = System> {
    let both_ways = |[sent_in, received_in]: [u8; 2]| [0, 1].map(|sender| Message { sender, sent_in, received_in });
    let messages: Vec<_> = arrays(&[0, 1, 2]).into_iter().flat_map(both_ways).collect();
    let runs = arrays::<_, 3>(&messages).into_iter().filter(|run| run.is_sorted());
    runs.flat_map(|run| [[PRESENT, 2], [2, 2]].map(|chosen| System::new(&run, chosen)))
}

#[test]
fn the_loop_ends_at_the_latest_consistent_cut() {
    expect(Verdict::Holds, starts());
}

#[test]
fn rolling_the_sender_back_misses_that_cut() {
    expect(Verdict::Unsafe, starts().map(|system| System { moves_the_sender: true, ..system }));
}

#[test]
fn the_run_of_the_figure_loses_all_work_only_if_n2_crashes() {
    let run = [(0, 0, 0), (1, 1, 0), (0, 1, 1), (1, 2, 1)].map(|(sender, sent_in, received_in)| Message {
        sender,
        sent_in,
        received_in,
    });
    assert_eq!(expect(Verdict::Holds, [System::new(&run, [PRESENT, 2])])[0].chosen, [0, 0]);
    assert_eq!(expect(Verdict::Holds, [System::new(&run, [2, PRESENT])])[0].chosen, [2, PRESENT]);
}
