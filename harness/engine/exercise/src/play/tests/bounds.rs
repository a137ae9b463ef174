//! Plays that go beyond the numbers of a contract.

use worlds::processes::play_bounds::Excess;

use super::*;

const PAUSE: Act = Act::Pause { node: 1 };
const RESUME: Act = Act::Resume { node: 1 };

/// The exercise of a contract without early timers. Its pauses last at most [`MAX_PAUSE_MS`].
fn bounded() -> Exercise {
    exercise(|_, _| Allow::ALL_BUT_TIMERS)
}

/// Whether a page says that `told_once` is broken, the text of each move, and the status and note of a replay.
fn verdicts(acts: &[(u64, Act)]) -> (bool, Vec<String>, CheckStatus, Option<String>) {
    let exercise = bounded();
    let answer = played(&exercise, None, acts).unwrap();
    let task = CheckTask::Replay(answer.token.parse().unwrap());
    let replayed = exercise.checks[0].run_and_report(&exercise, &task, tell::Medium::default(), &mut |_| {});
    let words = answer.moves.into_iter().map(|made| made.words).collect();
    (answer.promises[0].broken.is_some(), words, replayed.result.status, replayed.note.map(|note| note.text))
}

#[test]
fn a_violation_after_too_long_a_pause_is_no_verdict() {
    let with_pause_of = |pause_ms| verdicts(&[(10, PAUSE), (20, ASK), (20, COPY), (10 + pause_ms, RESUME)]);
    let (is_broken, _, status, note) = with_pause_of(MAX_PAUSE_MS);
    assert_eq!((is_broken, status, note), (true, CheckStatus::Violated, None));
    let (is_broken, words, status, note) = with_pause_of(MAX_PAUSE_MS + 1);
    let why = "The play is judged only up to 4510 ms, because the contract lets a pause last at most 4500 ms.";
    assert_eq!((is_broken, status, note.as_deref()), (false, CheckStatus::Holds, Some(why)));
    assert_eq!(words[0], format!("n2 pauses at 10 ms. {why}"));
}

#[test]
fn a_violation_before_the_excess_counts() {
    let (is_broken, _, status, _) = verdicts(&[(20, ASK), (20, COPY), (100, PAUSE), (9_000, RESUME)]);
    assert_eq!((is_broken, status), (true, CheckStatus::Violated));
}

/// The time and the text of the first excess of these moves, if a node may crash twice.
fn excess(bounds: PlayBounds, acts: &[(u64, Act)]) -> Option<(u64, String)> {
    let moves = moves(acts);
    let made: Vec<_> = moves.iter().enumerate().collect();
    let found: Excess = bounds.first_excess(&made, &|_| 2, 4_000_000)?;
    Some((found.at_us / 1_000, found.to_string()))
}

#[test]
fn each_limit_is_exceeded_just_beyond_its_number() {
    let at = |at_ms, limit: &str| Some((at_ms, format!("the contract lets {limit}")));
    let timer = [(7, Act::Timer { node: 0, id: 0 })];
    assert_eq!(excess(PlayBounds::NONE, &timer), None);
    assert_eq!(excess(PlayBounds::NONE.with_released_early_timers(), &timer), at(7, "no timer fire early"));

    let delays = PlayBounds::NONE.with_max_delay_ms(100);
    assert_eq!(excess(delays, &[(10, HOLD)]), None);
    assert_eq!(excess(delays, &[(10, HOLD), (110, RELEASE)]), None);
    for late in [RELEASE, COPY] {
        assert_eq!(excess(delays, &[(10, HOLD), (111, late)]), at(111, "a message be delayed by at most 100 ms"));
    }

    let pauses = PlayBounds::NONE.with_max_pause_ms(100);
    assert_eq!(excess(pauses, &[(10, PAUSE), (50, Act::Crash { node: 1 })]), None);
    assert_eq!(excess(pauses, &[(3_950, PAUSE)]), None);
    assert_eq!(excess(pauses, &[(10, PAUSE), (50, Act::Crash { node: 0 })]), at(110, "a pause last at most 100 ms"));

    let crashes = [0, 1, 0, 0].map(|node| (5, Act::Crash { node }));
    assert_eq!(excess(PlayBounds::NONE, &crashes[..3]), None);
    assert_eq!(excess(PlayBounds::NONE, &crashes), at(5, "this node crash at most 2 times"));

    let losses = [0, 1, 2].map(|node| (5, Act::LoseDisk { node }));
    let disks = PlayBounds::NONE.with_max_lost_disks(2);
    assert_eq!(excess(disks, &losses[..2]), None);
    assert_eq!(excess(disks, &losses), at(5, "a run lose at most 2 disks"));
}
