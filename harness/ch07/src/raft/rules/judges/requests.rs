//! The rules for a Raft node's answer to a client's command: a leader appends it, and any other node refuses it.
//!
//! `reigns` lists the periods in which a node led. `Fact::Output` is a node's output, and `Fact::Shows` its state after a
//! handler.

use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use harness::processes::{Fact, History};
use sim::{EventId, NodeId};

use super::{ASKED_FOLLOWER, check_basics};
use crate::raft::contract::{Command, Role, STABLE_MS};
use crate::raft::names;
use crate::raft::reigns::{Answer, Change, answers, changes, describe_nodes, last_trouble_ms, reigns, result_event};
use crate::raft::world::{Elected, commands, leader};

/// What is expected of a node that has refused a command.
const NEVER_APPENDED: &str = "it never appends that command: the client may have taken it to another node";

/// A leader appends a command at once. Any other node refuses it, and names the leader if the cluster is stable.
pub fn takes_or_names_the_leader<X: Elected>(history: &History<X>, evidence: &mut Evidence) -> Verdict {
    check_basics(history, evidence)?;
    let leaderships = reigns(history);
    let last_disruption_ms = last_trouble_ms(history);
    let losses = history.losses();
    let appended = appended(history);
    for (index, request, command) in commands(history) {
        let node = request.node;
        let at_ms = request.at_ms();
        let leader = leader(history, index);
        let is_lost = losses.iter().any(|(lost, span)| *lost == node && (span.from_ms..span.until_ms).contains(&at_ms));
        // The contract asks for the leader's name only after `STABLE_MS` without a new term, a loss or a return. A node
        // that is itself cut off can't know it.
        let known_leader = if last_disruption_ms + STABLE_MS < at_ms && !is_lost { leader } else { None };
        evidence.count_many(ASKED_FOLLOWER, known_leader.is_some_and(|leader| leader != node).into());
        let answers = answers(history, index, command);
        let leadership = leaderships.iter().find(|leadership| leadership.node == node && leadership.lasts_at(at_ms));
        let (is_correct, expected) = match (leadership, known_leader) {
            // It began or stopped leading in that millisecond, so it may have had either role at the request.
            (Some(leadership), _) if leadership.from_ms == at_ms || leadership.until_ms == Some(at_ms) => {
                (answers.len() == 1, "either an entry in its log or a refusal".to_owned())
            }
            (Some(_), _) => (answers == [Answer::Appended], in_words(&Answer::Appended)),
            (None, Some(_)) => (answers == [Answer::Refused(known_leader)], in_words(&Answer::Refused(known_leader))),
            (None, None) => (matches!(answers[..], [Answer::Refused(_)]), "a refusal".to_owned()),
        };
        if !is_correct {
            let result: Vec<String> = answers.iter().map(in_words).collect();
            let result =
                if result.is_empty() { "neither an entry nor a refusal".to_owned() } else { result.join(", and ") };
            let who = match leader {
                Some(leader) if leader == node => "it was the leader".to_owned(),
                Some(leader) => format!("{leader} was the leader"),
                None => "there was no leader".to_owned(),
            };
            let view = history.view(node, index).map(X::raft);
            let role = view.map_or_else(String::new, |view| format!(", from a {} in term {}", view.role, view.term));
            let named = if let [Answer::Refused(named)] = answers[..] { named } else { None };
            let elected =
                leaderships.iter().rfind(|it| Some(it.node) == leader && it.node != node && it.event < request.event);
            let violation = Violation::of(
                broken_by(&answers, leadership.is_some()),
                format!("{node} received {command} at {at_ms} ms, while {who}, and {}", describe_handling(&answers)),
                expected,
                result + &role,
            )
            .about([node].into_iter().chain(leader).chain(named))
            .at(result_event(history, index, command))
            .because(request.event);
            return Err(elected.into_iter().fold(violation, |violation, elected| violation.because(elected.event)));
        }
        if let Some(later) = appended.get(&(node, command))
            && answers != [Answer::Appended]
        {
            return Err(Violation::of(
                names::REFUSAL_STANDS,
                format!("{node} refused {command} at {at_ms} ms, but appended it later as the leader"),
                NEVER_APPENDED,
                describe_nodes(history),
            )
            .about([node])
            .at(*later)
            .because(result_event(history, index, command)));
        }
    }
    Ok(())
}

/// The sentence that a node breaks with these wrong results of a request.
fn broken_by(answers: &[Answer], leads: bool) -> &'static str {
    match answers {
        _ if !leads && answers.contains(&Answer::Appended) => names::ONLY_THE_LEADER,
        [_] if leads => names::LEADER_APPENDS,
        [_] => names::NAMES_THE_LEADER,
        _ => names::ONE_ANSWER,
    }
}

/// No node appends what it has refused.
pub fn refusals_stand<X: Elected>(history: &History<X>, _: &mut Evidence) -> Verdict {
    let mut refused = BTreeMap::new();
    // Each node's log as it was last searched, so that only new entries are read. After a refusal all are read again.
    let mut searched = vec![None; history.run.nodes];
    for observed in &history.facts {
        let view = match &observed.fact {
            Fact::Output(output) => {
                if let Some((command, _)) = X::refused(output) {
                    refused.insert((observed.node, command), observed.event);
                    searched[observed.node.index()] = None;
                }
                continue;
            }
            Fact::Shows(view) if X::raft(view).role == Role::Leader => X::raft(view),
            _ => continue,
        };
        let new = view.log.since(searched[observed.node.index()].replace(&view.log));
        let own = new.iter().rev().take_while(|entry| entry.term == view.term);
        let with_refusal = |command| Some((command, *refused.get(&(observed.node, command))?));
        if let Some((command, refusal)) = own.filter_map(|entry| entry.command).find_map(with_refusal) {
            let happened = format!("{} refused {command}, but appended it as the leader", observed.node);
            let actual = format!("its log is {}", view.log);
            return Err(Violation::of(names::REFUSAL_STANDS, happened, NEVER_APPENDED, actual)
                .about([observed.node])
                .at(observed.event)
                .because(refusal));
        }
    }
    Ok(())
}

/// The commands that each node has appended as a leader, and the events at which it did. By the end they may have been
/// compacted into a snapshot.
fn appended<X: Elected>(history: &History<X>) -> BTreeMap<(NodeId, Command), EventId> {
    let mut appended = BTreeMap::new();
    for Change { timed: observed, now, .. } in changes(history).iter().filter(|change| change.now.role == Role::Leader)
    {
        let own = now.log.entries.iter().rev().take_while(|entry| entry.term == now.term);
        for command in own.filter_map(|entry| entry.command) {
            appended.entry((observed.node, command)).or_insert(observed.event);
        }
    }
    appended
}

/// What a node did with a command, as the end of a sentence about both.
fn describe_handling(answers: &[Answer]) -> String {
    match answers {
        [] => "neither appended nor refused it".to_owned(),
        [Answer::Appended] => "appended it".to_owned(),
        [Answer::Refused(None)] => "refused it without naming a leader".to_owned(),
        [Answer::Refused(Some(leader))] => format!("refused it, naming {leader} as the leader"),
        _ if answers.contains(&Answer::Appended) => "both appended and refused it".to_owned(),
        _ => "refused it more than once".to_owned(),
    }
}

fn in_words(answer: &Answer) -> String {
    match answer {
        Answer::Appended => "an entry in its log".to_owned(),
        Answer::Refused(None) => "a refusal that names no leader".to_owned(),
        Answer::Refused(Some(leader)) => format!("a refusal that names {leader} as the leader"),
    }
}
