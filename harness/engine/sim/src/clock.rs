//! A node's wall clock and monotonic clock, and how far they are from the true time.

use crate::host::ClockReading;

/// The reading of a correct wall clock when a run begins: 1,000,000 ms. So clock readings are easy to tell apart from
/// the time since the start, and a clock can lag without going below zero.
pub const WALL_START_US: u64 = 1_000_000_000;

/// The clocks of one node.
#[derive(Clone, Debug)]
pub(crate) struct Clock {
    /// The drift of both clocks, in parts per million.
    ppm: i64,
    /// The difference between the wall clock and the node's own time, in microseconds.
    offset_us: i64,
    /// The reading of the wall clock while it is stopped.
    frozen_us: Option<u64>,
    booted_us: u64,
    /// How far the monotonic clock has jumped since the boot.
    jumped_us: u64,
}

impl Clock {
    pub fn new() -> Self {
        Clock { ppm: 0, offset_us: 0, frozen_us: None, booted_us: 0, jumped_us: 0 }
    }

    pub fn boot(&mut self, now_us: u64) {
        self.booted_us = now_us;
        self.jumped_us = 0;
    }

    /// Both clocks jump ahead by as much as they would advance in this much true time.
    pub fn jump_ahead(&mut self, by_us: u64) {
        // With drift, rounding must not leave the clocks short of a timer that is due then.
        let local_us = self.local_us(by_us) + u64::from(self.ppm != 0);
        self.jumped_us += local_us;
        self.offset_us += local_us as i64;
    }

    pub fn drift(&mut self, ppm: i32) {
        assert!(ppm > -1_000_000, "a clock that drifts still runs forward");
        self.ppm = i64::from(ppm);
    }

    pub fn shift(&mut self, by_ms: i64) {
        let by_us = by_ms.saturating_mul(1000);
        match &mut self.frozen_us {
            Some(frozen_us) => *frozen_us = frozen_us.saturating_add_signed(by_us),
            None => self.offset_us = self.offset_us.saturating_add(by_us),
        }
    }

    pub fn freeze(&mut self, now_us: u64) {
        self.frozen_us.get_or_insert(self.wall_us(now_us));
    }

    pub fn unfreeze(&mut self, now_us: u64) {
        if let Some(frozen_us) = self.frozen_us.take() {
            self.offset_us -= self.wall_us(now_us) as i64 - frozen_us as i64;
        }
    }

    pub fn moment(&self, now_us: u64) -> ClockReading {
        let clock_us = self.frozen_us.unwrap_or_else(|| self.wall_us(now_us));
        ClockReading { clock_us, elapsed_us: self.local_us(now_us) - self.local_us(self.booted_us) + self.jumped_us }
    }

    /// The first moment of true time at which these clocks have advanced by `after_us` since `now_us`.
    pub fn deadline_us(&self, now_us: u64, after_us: u64) -> u64 {
        if self.ppm == 0 {
            return now_us.saturating_add(after_us);
        }
        let local_us = u128::from(self.local_us(now_us)) + u128::from(after_us);
        // A reading is rounded down, so the deadline must be rounded up.
        let true_us = (local_us * 1_000_000).div_ceil((1_000_000 + self.ppm) as u128);
        u64::try_from(true_us).unwrap_or(u64::MAX).max(now_us)
    }

    fn wall_us(&self, now_us: u64) -> u64 {
        (WALL_START_US + self.local_us(now_us)).saturating_add_signed(self.offset_us)
    }

    fn local_us(&self, now_us: u64) -> u64 {
        if self.ppm == 0 {
            return now_us;
        }
        let scaled = i128::from(now_us) * i128::from(1_000_000 + self.ppm) / 1_000_000;
        u64::try_from(scaled).unwrap_or(u64::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The wall clock, counted from its start, and the monotonic clock at this true time.
    fn shown_ms(clock: &Clock, now_ms: u64) -> (u64, u64) {
        let moment = clock.moment(now_ms * 1000);
        ((moment.clock_us - WALL_START_US) / 1000, moment.elapsed_us / 1000)
    }

    #[test]
    fn a_jump_moves_the_wall_clock_alone() {
        let mut clock = Clock::new();
        clock.boot(100_000);
        assert_eq!(shown_ms(&clock, 150), (150, 50));
        clock.shift(-30);
        assert_eq!(shown_ms(&clock, 150), (120, 50));
    }

    #[test]
    fn drift_moves_both_and_timers_with_them() {
        let mut clock = Clock::new();
        clock.drift(100_000);
        assert_eq!(shown_ms(&clock, 1000), (1100, 1100));
        assert_eq!(clock.deadline_us(0, 1_100_000), 1_000_000);
    }

    #[test]
    fn a_clock_that_stood_still_goes_on_from_there() {
        let mut clock = Clock::new();
        clock.freeze(100_000);
        assert_eq!(shown_ms(&clock, 400), (100, 400));
        clock.unfreeze(400_000);
        assert_eq!(shown_ms(&clock, 450), (150, 450));
    }
}
