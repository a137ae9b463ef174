//! Edge chasing among the transactions of `lock_table`, up to the first report. Probes arrive in any order.

use crate::lock_table::LockTable;
use crate::network::Network;
use crate::search::{Model, Next, Verdict, expect};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Change {
    None,
    WaitersAbort,
    ProbesAreNotPassedOn,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    table: LockTable,
    network: Network<Vec<usize>>,
    reported: Vec<usize>,
}

impl System {
    fn advance(&mut self, id: usize) {
        let old = self.table.edges();
        self.table.advance(id);
        for (waiter, holder) in self.table.edges().into_iter().filter(|edge| !old.contains(edge)) {
            self.network.send(waiter, holder, vec![waiter, holder]);
        }
    }

    fn receive(&mut self, index: usize) {
        let (_, last, path) = self.network.take(index);
        for holder in (0..3).filter(|&holder| self.table.waits_for(last, holder)) {
            let longer = [path.as_slice(), &[holder]].concat();
            if holder == path[0] {
                self.reported = longer;
            } else if !path.contains(&holder) && self.change != Change::ProbesAreNotPassedOn {
                self.network.send(last, holder, longer);
            }
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        if self.is_done() {
            return;
        }
        self.network.ready().for_each(|index| next.step(|system| system.receive(index)));
        self.table.runnable().for_each(|id| next.step(|system| system.advance(id)));
        if self.change == Change::WaitersAbort {
            self.table.edges().into_iter().for_each(|(waiter, _)| next.fault(|system| system.table.end(waiter)));
        }
    }

    fn is_safe(&self) -> bool {
        self.reported.windows(2).all(|edge| self.table.waits_for(edge[0], edge[1]))
    }

    fn is_done(&self) -> bool {
        !self.reported.is_empty() || self.table.have_all_ended()
    }
}

fn starts(change: Change) -> impl Iterator<Item = System> {
    LockTable::without_permutations().map(move |table| System {
        change,
        table,
        network: Network::reordering(),
        reported: vec![],
    })
}

#[test]
fn a_deadlock_is_reported_and_a_report_is_true() {
    expect(Verdict::Holds, starts(Change::None));
}

#[test]
fn an_abort_behind_a_probe_causes_a_phantom_deadlock() {
    expect(Verdict::Unsafe, starts(Change::WaitersAbort));
}

#[test]
fn probes_that_are_not_passed_on_miss_a_cycle_of_three() {
    expect(Verdict::Stuck, starts(Change::ProbesAreNotPassedOn));
}
