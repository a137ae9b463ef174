//! What is said about a run that takes long but advances, and how long it will still take. Nothing here gives a verdict.

use std::time::Duration;

use report::frame::Advance;

/// From this many wake-ups or timers on, they are the likely reason why a run is slow. Our solutions need a few thousand.
const MANY_WAKE_UPS: u64 = 20_000;

/// A run that has taken longer than a whole check usually does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SlowRun(pub Advance);

impl SlowRun {
    /// How far the run has come, for a line of progress.
    pub fn progress(self) -> String {
        let Advance { now_ms, goal_ms, .. } = self.0;
        if now_ms == 0 {
            return "a slow run is going on".to_owned();
        }
        let now = in_words(Duration::from_millis(now_ms));
        if goal_ms > now_ms {
            format!("a slow run has simulated {now} of {}", in_words(Duration::from_millis(goal_ms)))
        } else {
            format!("a slow run has simulated {now}")
        }
    }

    /// Why the run needs so much CPU time, and what would help.
    pub fn note(self) -> &'static str {
        if self.0.wake_ups >= MANY_WAKE_UPS {
            "Your code wakes up very often, as a task with a short `interval` or `sleep` in a loop does. That is \
             allowed, but the checks are slow, because long runs simulate every wake-up. In `grade` they may run out \
             of time. Instead of polling, read the clock when a value is needed, or sleep until the next thing is due."
        } else if self.0.timers >= MANY_WAKE_UPS {
            "Your code is slow: one run has taken seconds of CPU time, and has fired tens of thousands of timers. That \
             is allowed, but in `grade` it may run out of time. Look for a very short timer."
        } else {
            "Your code is slow: one run has taken seconds of CPU time. That is allowed, but in `grade` it may run out \
             of time. Look for work that is repeated needlessly, or that grows with everything that has happened so far."
        }
    }

    /// The message for a check that is given up, because this run would take that much longer.
    pub(super) fn given_up(self, time_left: Duration) -> String {
        format!(
            "Stopped without a verdict: {}, and would need about {} more. Look for a task that polls in a loop, \
             perhaps for something that never happens. `cargo xtask check --all` waits for it.",
            self.progress(),
            in_words(time_left)
        )
    }
}

/// The speed at which a run approaches the time that it has to reach.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pace {
    first: Measurement,
    last: Measurement,
}

/// Where a run was, after this much of the program's own time.
#[derive(Clone, Copy, Debug)]
struct Measurement {
    position: Advance,
    spent: Duration,
}

impl Pace {
    /// The pace after one more position. It is measured anew in each run, and for each goal.
    pub fn after(earlier: Option<Pace>, position: Advance, spent: Duration) -> Pace {
        let last = Measurement { position, spent };
        let goes_on = |pace: &Pace| {
            let before = pace.last.position;
            before.goal_ms == position.goal_ms && before.now_ms <= position.now_ms && pace.last.spent <= spent
        };
        Pace { first: earlier.filter(goes_on).map_or(last, |pace| pace.first), last }
    }

    /// How much longer the run will take at this pace. `None` unless it has a goal, and was measured for `min_time`.
    pub fn time_left(self, min_time: Duration) -> Option<Duration> {
        let measured = self.last.spent - self.first.spent;
        let done_ms = self.last.position.now_ms - self.first.position.now_ms;
        let left_ms = self.last.position.goal_ms.checked_sub(self.last.position.now_ms)?;
        let seconds = measured.as_secs_f64() * left_ms as f64 / done_ms as f64;
        Duration::try_from_secs_f64(seconds).ok().filter(|_| measured >= min_time)
    }
}

/// A time in the largest unit of which it has at least two.
fn in_words(time: Duration) -> String {
    let units = [(86_400, "days"), (3_600, "hours"), (60, "minutes"), (1, "seconds")];
    match units.into_iter().find(|(unit_s, _)| time.as_secs() >= 2 * unit_s) {
        Some((unit_s, name)) => format!("{} {name}", (time.as_secs() + unit_s / 2) / unit_s),
        None => format!("{} ms", time.as_millis()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY_MS: u64 = 86_400_000;

    fn on_the_way(now_ms: u64, goal_ms: u64) -> Advance {
        let mut position = Advance::new(now_ms, 0);
        position.goal_ms = goal_ms;
        position
    }

    /// The time left after these positions, one second apart.
    fn seconds_left(positions: &[Advance]) -> Option<u64> {
        let step =
            |pace, (second, position): (u64, &Advance)| Some(Pace::after(pace, *position, Duration::from_secs(second)));
        (0..).zip(positions).fold(None, step)?.time_left(Duration::from_secs(2)).map(|time| time.as_secs())
    }

    #[test]
    fn the_note_blames_wake_ups_and_timers_only_if_there_are_many() {
        assert!(SlowRun(Advance::new(90_000, 90_000)).note().contains("wakes up very often"));
        let mut position = Advance::new(90_000, 300);
        assert!(["wakes up", "timer", "sleep"].iter().all(|cause| !SlowRun(position).note().contains(cause)));
        position.timers = 90_000;
        assert!(SlowRun(position).note().contains("a very short timer"));
    }

    #[test]
    fn the_progress_says_how_far_the_run_has_to_go_if_that_is_known() {
        let progress = |now_ms, goal_ms| SlowRun(on_the_way(now_ms, goal_ms)).progress();
        assert_eq!(progress(14_599_000, 99 * DAY_MS), "a slow run has simulated 4 hours of 99 days");
        assert_eq!(progress(61_005, 60_000), "a slow run has simulated 61 seconds");
        assert_eq!(progress(0, 0), "a slow run is going on");
    }

    #[test]
    fn the_time_left_follows_from_the_pace_towards_one_goal() {
        let towards = |goal_ms| [1_000, 2_000, 3_000].map(|now_ms| on_the_way(now_ms, goal_ms));
        assert_eq!(seconds_left(&towards(903_000)), Some(900));
        assert_eq!(seconds_left(&towards(903_000)[..2]), None, "it was measured too briefly");
        assert_eq!(seconds_left(&towards(0)), None, "it has no goal");
        assert_eq!(seconds_left(&[on_the_way(5, DAY_MS); 4]), None, "its time stands still");
        let [first, second, third] = towards(DAY_MS);
        assert_eq!(seconds_left(&[first, second, third, first]), None, "another run has begun");
        assert_eq!(seconds_left(&[first, second, on_the_way(3_000, 2 * DAY_MS)]), None, "it has another goal");
    }
}
