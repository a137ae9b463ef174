//! What is said about a run that takes long, but advances. Such a run is never stopped, and nothing here changes a verdict.

use report::frame::Advance;

/// From this many wake-ups on, they are the likely reason why a run is slow. Our solutions need a few thousand.
const MANY_WAKE_UPS: u64 = 20_000;

/// A run that has taken longer than a whole check usually does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SlowRun(pub Advance);

impl SlowRun {
    /// How far the run has come, for a line of progress.
    pub fn progress(self) -> String {
        match self.0.now_ms {
            0 => "a slow run is going on".to_owned(),
            now_ms => format!("a slow run has reached {}.{:03} s of simulated time", now_ms / 1000, now_ms % 1000),
        }
    }

    /// Why the run is slow, and what would help.
    pub fn note(self) -> &'static str {
        if self.0.wake_ups >= MANY_WAKE_UPS {
            "Your code wakes up very often, as a task with a short `interval` or `sleep` in a loop does. That is \
             allowed, but the checks are slow, because long runs simulate every wake-up. In `grade` they may run out \
             of time. Instead of a task that ticks, read the clock when a value is needed, or sleep until the next \
             thing is due."
        } else {
            "Your code is slow: a run that usually takes milliseconds has taken seconds. That is allowed, but in \
             `grade` it may run out of time. The usual reasons are a very short timer, std::thread::sleep, a search \
             that tries the same thing many times, and work that grows with everything that has happened so far."
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_note_speaks_of_ticks_only_if_there_are_many() {
        assert!(SlowRun(Advance::new(90_000, 90_000)).note().contains("wakes up very often"));
        assert!(!SlowRun(Advance::new(90_000, 300)).note().contains("wakes up"));
    }

    #[test]
    fn a_world_without_time_shows_none() {
        assert_eq!(SlowRun(Advance::new(61_005, 0)).progress(), "a slow run has reached 61.005 s of simulated time");
        assert_eq!(SlowRun(Advance::new(0, 0)).progress(), "a slow run is going on");
    }
}
