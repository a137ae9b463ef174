//! What the console of `cargo xtask run` shows of the Raft below a store.

use harness::NodeId;
use serde::{Deserialize, Serialize};
use sim::Tone;

use crate::raft::contract::{MAX_COMMANDS, Raft, Role, Term};

/// A node's part in the elections of Raft.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Election {
    role: Role,
    term: Term,
    vote: Option<NodeId>,
    /// Whether the log is longer than any that the checks of `raft` try.
    is_beyond_the_checks: bool,
}

impl Election {
    pub(super) fn of(raft: &impl Raft) -> Self {
        let is_beyond_the_checks = raft.entry(MAX_COMMANDS + 1).is_some();
        Election { role: raft.role(), term: raft.term(), vote: raft.vote(), is_beyond_the_checks }
    }

    /// What has changed since `before`, which is `None` after a boot. A real node reports only ten times a second, so
    /// these lines rely on what lasts, and not on seeing every step.
    pub fn news(self, before: Option<Election>) -> Vec<(Tone, String)> {
        let Election { role, term, vote, is_beyond_the_checks } = self;
        let has_led = before.is_some_and(|before| before.role == Role::Leader);
        let is_same = before.is_some_and(|before| (before.role, before.term, before.vote) == (role, term, vote));
        let part = match (role, vote) {
            _ if is_same || term == 0 => None,
            (Role::Leader, _) => Some((Tone::Good, format!("leads in term {term}"))),
            (Role::Candidate, _) => Some((Tone::Plain, format!("runs for election in term {term}"))),
            (Role::Follower, _) if has_led => Some((Tone::Plain, format!("steps down, and follows in term {term}"))),
            (Role::Follower, Some(vote)) if before.is_some() => {
                Some((Tone::Plain, format!("has voted for {vote} in term {term}")))
            }
            (Role::Follower, _) => Some((Tone::Plain, format!("follows in term {term}"))),
        };
        let has_grown = is_beyond_the_checks && before.is_some_and(|before| !before.is_beyond_the_checks);
        let length = format!("has a log of more than {MAX_COMMANDS} entries, which no check of `raft` has tried");
        part.into_iter().chain((has_grown && role == Role::Leader).then_some((Tone::Fault, length))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_change_of_role_term_or_vote_is_told_once() {
        let at = |role, term, vote: Option<usize>| Election {
            role,
            term,
            vote: vote.map(NodeId::new),
            is_beyond_the_checks: false,
        };
        let leader = at(Role::Leader, 2, Some(0));
        let long = Election { is_beyond_the_checks: true, ..leader };
        let states = [
            at(Role::Follower, 0, None),
            at(Role::Follower, 1, Some(2)),
            at(Role::Candidate, 2, Some(0)),
            leader,
            leader,
            long,
            long,
            at(Role::Follower, 3, None),
        ];
        let befores = [None].into_iter().chain(states.map(Some));
        let lines = states.into_iter().zip(befores).flat_map(|(now, before)| now.news(before));
        let expected = [
            "has voted for n3 in term 1",
            "runs for election in term 2",
            "leads in term 2",
            "has a log of more than 350 entries, which no check of `raft` has tried",
            "steps down, and follows in term 3",
        ];
        assert_eq!(Vec::from_iter(lines.map(|(_, line)| line)), expected);
    }
}
