//! The order in which the nodes of lessons are compiled.

use std::collections::VecDeque;

use xtask::system::priority::Priority;

/// A lesson to compile.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Job {
    pub id: String,
    pub priority: Priority,
}

/// The lessons that are wanted and not compiled. Those that a reader waits for come first, with the normal priority.
#[derive(Debug, Default)]
pub(super) struct Queue {
    /// The latest first, because a reader who has scrolled on waits for that one.
    awaited: VecDeque<String>,
    /// What the reader is likely to come to, the nearest first.
    ahead: VecDeque<String>,
}

impl Queue {
    /// Puts a lesson first.
    pub(super) fn await_now(&mut self, id: &str) {
        self.remove(id);
        self.awaited.push_front(id.to_owned());
    }

    /// Puts these lessons, in this order, before all others that nobody waits for.
    pub(super) fn prepare<'a>(&mut self, ids: impl DoubleEndedIterator<Item = &'a str>) {
        for id in ids.rev().filter(|id| !self.awaited.iter().any(|awaited| awaited == id)) {
            self.ahead.retain(|other| other != id);
            self.ahead.push_front(id.to_owned());
        }
    }

    /// Takes a lesson out, because its build is over.
    pub(super) fn remove(&mut self, id: &str) {
        self.awaited.retain(|other| other != id);
        self.ahead.retain(|other| other != id);
    }

    /// What is to be compiled now.
    pub(super) fn first(&self) -> Option<Job> {
        let job = |priority| move |id: &String| Job { id: id.clone(), priority };
        self.awaited.front().map(job(Priority::Normal)).or_else(|| self.ahead.front().map(job(Priority::Low)))
    }

    /// Whether a running job should be stopped, and started again later. Only one that nobody waits for is.
    pub(super) fn displaces(&self, running: &Job) -> bool {
        running.priority == Priority::Low && !self.awaited.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_box_in_sight_comes_first_then_its_page_and_then_the_pages_before() {
        let mut queue = Queue::default();
        queue.prepare(["old", "both"].into_iter());
        queue.await_now("passed");
        queue.prepare(["passed", "both", "seen", "both", "next"].into_iter());
        queue.await_now("seen");
        let mut order = Vec::new();
        while let Some(Job { id, priority }) = queue.first() {
            queue.remove(&id);
            order.push(format!("{id} {priority:?}"));
        }
        assert_eq!(order, ["seen Normal", "passed Normal", "both Low", "next Low", "old Low"]);
    }

    #[test]
    fn only_a_reader_who_waits_stops_a_build_and_only_one_that_nobody_waits_for() {
        let mut queue = Queue::default();
        queue.prepare(["a"].into_iter());
        let in_advance = queue.first().unwrap();
        queue.prepare(["b"].into_iter());
        assert!(!queue.displaces(&in_advance));
        queue.await_now("b");
        let awaited = queue.first().unwrap();
        queue.await_now("c");
        assert!(queue.displaces(&in_advance) && !queue.displaces(&awaited));
    }
}
