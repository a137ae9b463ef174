use super::*;
use crate::kind::{answers, samples};
use crate::kinds::parts::marked;

use Participant::{Aborted, Committed, Nothing, Prepared};

/// All states that the protocol can reach. A coordinator that has restarted does not collect votes.
fn explore(start: Records, is_voting: bool) -> Vec<Records> {
    let mut seen = Vec::new();
    let mut open = vec![start];
    while let Some(state @ (coordinator, both)) = open.pop() {
        if seen.contains(&state) {
            continue;
        }
        seen.push(state);
        match state {
            (Coordinator::Nothing, [Prepared, Prepared]) if is_voting => open.push((Coordinator::Commit, both)),
            (Coordinator::Commit, [Committed, Committed]) => open.push((Coordinator::End, both)),
            _ => {}
        }
        for at in 0..2 {
            let mut next = both;
            next[at] = match (coordinator, both[at]) {
                (_, Nothing) if is_voting => Prepared,
                (Coordinator::Commit, Prepared) => Committed,
                (_, Prepared) => Aborted,
                (_, record) => record,
            };
            open.push((coordinator, next));
        }
    }
    seen
}

#[test]
fn the_answers_agree_with_a_search_of_all_runs() {
    let all = explore((Coordinator::Nothing, [Nothing; 2]), true);
    let commits = |state| explore(state, false).iter().any(|later| later.1 == [Committed; 2]);
    for logs in samples::<Logs>() {
        assert!(logs.0.iter().all(|state| all.contains(state)));
        let expected = [
            logs.choice(commits),
            logs.choice(|state| {
                all.iter().any(|alike| alike.0 == state.0 && commits(*alike) && alike.1.contains(&Prepared))
            }),
            logs.choice(|state| all.iter().any(|alike| alike.1 == state.1 && commits(*alike) != commits(state))),
        ];
        assert_eq!(answers(&logs), expected);
    }
}

/// The cooperative termination protocol of Bernstein, Hadzilacos and Goodman 1987, chapter 7.
#[test]
fn a_participant_stays_blocked_only_if_the_other_is_in_doubt_too() {
    let logs = Logs(vec![
        (Coordinator::Commit, [Prepared, Committed]),
        (Coordinator::Nothing, [Prepared, Aborted]),
        (Coordinator::Nothing, [Prepared, Nothing]),
        (Coordinator::Commit, [Prepared, Prepared]),
    ]);
    assert_eq!(marked(&answers(&logs)[2]), [3]);
}
