//! Tests that a stored play which goes beyond its contract does not blame correct code.

use harness::exercise::CheckTask;
use report::CheckStatus;
use report::play::Request;

#[path = "../../../ch05/src/lost_disk/specimens/variants/lease.rs"]
#[rustfmt::skip]
#[allow(clippy::all, reason = "it is a specimen")]
mod lease;

/// A play of version 0.5.0. Its early timers end the quarantine of a node while the leases of others still run.
const EARLY_TIMERS: &str = "lost_disk/every_history_is_linearizable@=Pap3pS7-1-7njero-1r71sibKU0A1-1-1H1-1-3-1F1-1-3-1H1-1-0-1F1-1-0-1H1-3-1-1F1-3-1-1H1-0-1-1F1-0-1-1H1-1-2-2F1-1-2-2B1-2R1-2T1-2-0H1-2-3-1F1-2-3-1H1-2-0-1F1-2-0-1H1-2-4-1F1-2-4-1H1-3-2-1F1-3-2-1H1-4-2-1F1-4-2-1H1-0-2-1F1-0-2-1H1-1-0-2F1-1-0-2H1-0-1-2F1-0-1-2H1-2-1-1F1-2-1-1A1-4-0H1-4-3-1F1-4-3-1H1-4-2-2F1-4-2-2H1-3-4-1F1-3-4-1H1-2-4-2F1-2-4-2H1-4-3-2F1-4-3-2H1-4-2-3F1-4-2-3H1-3-4-2F1-3-4-2H1-2-4-3F1-2-4-3";

#[test]
fn a_stored_play_with_early_timers_still_runs_and_does_not_blame_a_correct_lease() {
    let exercise = ch05::lost_disk::exercise::<lease::Node>();
    let request = Request { token: Some(EARLY_TIMERS.to_owned()), moves: Vec::new(), until_ms: 0 };
    let answer = harness::play::answer(&exercise, &request, &mut || {}).unwrap();
    assert!(answer.moves.iter().all(|made| made.no_effect.is_none()));
    assert!(answer.promises.iter().all(|promise| promise.broken.is_none()));
    assert_eq!(answer.moves.iter().filter(|made| made.words.contains("lets no timer fire early")).count(), 1);
    let check = exercise.check("every_history_is_linearizable").unwrap();
    let replayed = check.run(&exercise, &CheckTask::Replay(EARLY_TIMERS.parse().unwrap()), &mut |_| {});
    assert_eq!(replayed.status, CheckStatus::Holds);
}
