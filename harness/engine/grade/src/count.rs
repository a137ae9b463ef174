//! Counts the work of a check, for its progress.

/// The sum of counts that follow each other. Each search of a check, and each group of its schedules, counts from zero.
#[derive(Default)]
pub(super) struct RunningTotal {
    finished: u64,
    current: u64,
}

impl RunningTotal {
    /// Takes note of the current count. One that is lower than the last has started over.
    pub fn update(&mut self, count: u64) {
        if count < self.current {
            self.finished += self.current;
        }
        self.current = count;
    }

    pub fn total(&self) -> u64 {
        self.finished + self.current
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_total_never_goes_down() {
        let mut counted = RunningTotal::default();
        let totals = [5, 9, 9, 2, 4, 1].map(|count| {
            counted.update(count);
            counted.total()
        });
        assert_eq!(totals, [5, 9, 9, 11, 13, 14]);
    }
}
