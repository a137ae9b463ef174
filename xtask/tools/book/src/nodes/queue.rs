//! The order in which the nodes of lessons are compiled.

use std::collections::VecDeque;

use system::priority::Priority;

/// A lesson to compile.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Job {
    pub id: String,
    pub priority: Priority,
}

/// The lessons that are wanted and not compiled. The one that a reader waits for comes first, with the normal priority.
#[derive(Debug, Default)]
pub(super) struct Queue {
    /// The one that was asked for last. A box asks again and again while it is in sight, so one that the reader has only
    /// scrolled past does not stay here.
    awaited: Option<String>,
    /// All of them, in the order in which the reader is likely to come to them.
    wanted: VecDeque<String>,
}

impl Queue {
    /// Puts a lesson first, until another one is awaited.
    pub(super) fn await_now(&mut self, id: &str) {
        self.awaited = Some(id.to_owned());
        if !self.has(id) {
            self.wanted.push_back(id.to_owned());
        }
    }

    pub(super) fn has(&self, id: &str) -> bool {
        self.wanted.iter().any(|other| other == id)
    }

    /// Puts these lessons, in this order, before all others that nobody waits for.
    pub(super) fn prepare<'a>(&mut self, ids: impl DoubleEndedIterator<Item = &'a str>) {
        for id in ids.rev() {
            self.wanted.retain(|other| other != id);
            self.wanted.push_front(id.to_owned());
        }
    }

    /// Takes a lesson out, because its build is over.
    pub(super) fn remove(&mut self, id: &str) {
        self.awaited.take_if(|other| other == id);
        self.wanted.retain(|other| other != id);
    }

    /// What is to be compiled now.
    pub(super) fn first(&self) -> Option<Job> {
        let job = |priority| move |id: &String| Job { id: id.clone(), priority };
        self.awaited.as_ref().map(job(Priority::Normal)).or_else(|| self.wanted.front().map(job(Priority::Low)))
    }

    /// Whether a running job should be stopped, and started again later. Only one that nobody waits for is.
    pub(super) fn displaces(&self, running: &Job) -> bool {
        running.priority == Priority::Low && self.awaited.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn order_of(mut queue: Queue) -> Vec<String> {
        let mut order = Vec::new();
        while let Some(Job { id, priority }) = queue.first() {
            queue.remove(&id);
            order.push(format!("{id} {priority:?}"));
        }
        order
    }

    #[test]
    fn the_box_in_sight_comes_first_then_its_page_and_then_the_pages_before() {
        let mut queue = Queue::default();
        queue.prepare(["old", "both"].into_iter());
        queue.await_now("passed");
        queue.prepare(["passed", "both", "seen", "both", "next"].into_iter());
        queue.await_now("seen");
        assert_eq!(order_of(queue), ["seen Normal", "passed Low", "both Low", "next Low", "old Low"]);
    }

    #[test]
    fn boxes_that_the_reader_has_scrolled_past_keep_the_order_of_their_page() {
        let mut queue = Queue::default();
        queue.prepare(["a", "b", "c"].into_iter());
        for id in ["a", "b", "c", "unprepared", "last"] {
            queue.await_now(id);
        }
        assert_eq!(order_of(queue), ["last Normal", "a Low", "b Low", "c Low", "unprepared Low"]);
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
