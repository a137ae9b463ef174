//! The messages in flight. They are kept sorted, so that equal networks are equal values.

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Network<M> {
    reorders: bool,
    in_flight: Vec<(usize, usize, M)>,
}

impl<M> Default for Network<M> {
    /// Each link keeps its order.
    fn default() -> Self {
        Network { reorders: false, in_flight: vec![] }
    }
}

impl<M: Ord> Network<M> {
    pub fn reordering() -> Self {
        Network { reorders: true, in_flight: vec![] }
    }

    pub fn send(&mut self, from: usize, to: usize, message: M) {
        let new = (from, to, message);
        let place = self
            .in_flight
            .partition_point(|old| if self.reorders { *old <= new } else { (old.0, old.1) <= (from, to) });
        self.in_flight.insert(place, new);
    }

    /// The indices of the messages that can arrive next.
    pub fn ready(&self) -> impl Iterator<Item = usize> {
        let link = |index: usize| (self.in_flight[index].0, self.in_flight[index].1);
        (0..self.in_flight.len()).filter(move |&index| self.reorders || index == 0 || link(index - 1) != link(index))
    }

    /// Removes a message, and returns its sender, its receiver and its contents.
    pub fn take(&mut self, index: usize) -> (usize, usize, M) {
        self.in_flight.remove(index)
    }

    pub fn lose(&mut self, index: usize) {
        self.in_flight.remove(index);
    }

    pub fn in_flight(&self) -> &[(usize, usize, M)] {
        &self.in_flight
    }

    pub fn is_empty(&self) -> bool {
        self.in_flight.is_empty()
    }
}
