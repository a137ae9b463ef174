//! What the cues of a directed run have brought about, as a story lists it: with times and nodes, and without the cues
//! that did nothing.

use std::sync::{Arc, Mutex, MutexGuard};

use render::explain::{list_in_words, plural};
use sim::{NodeId, Span};

/// Something that has happened because of a cue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Only the links between these two sets work. So many messages were in flight on the others.
    Links {
        some: Vec<NodeId>,
        others: Vec<NodeId>,
        lost: u64,
    },
    AllLinksWork,
    Runs {
        node: NodeId,
        term: u64,
    },
    Leads {
        node: NodeId,
        term: u64,
    },
    Asked {
        node: NodeId,
        commands: u64,
    },
    SameLog {
        node: NodeId,
        leader: NodeId,
    },
    Applied(Vec<NodeId>),
    /// Messages are held back. `way` is "to" or "from" the node.
    Held {
        way: &'static str,
        node: NodeId,
        messages: u64,
    },
    Released {
        messages: u64,
    },
    Lost {
        sender: NodeId,
        receiver: NodeId,
        messages: u64,
    },
    DuplicatedAndReordered(Span),
    Crash(Vec<NodeId>),
    CrashOnSync(NodeId),
    Restart(Vec<NodeId>),
}

impl Effect {
    /// Takes in an effect of the same moment, if one sentence can tell both.
    fn absorb(&mut self, next: &Effect) -> bool {
        match (self, next) {
            (Effect::Crash(nodes), Effect::Crash(more)) | (Effect::Restart(nodes), Effect::Restart(more)) => {
                nodes.extend(more);
                nodes.sort_unstable();
            }
            (Effect::Asked { node, commands }, Effect::Asked { node: other, commands: more }) if *node == *other => {
                *commands += more;
            }
            _ => return false,
        }
        true
    }

    fn sentence(&self, at_ms: u64) -> String {
        let what = match self {
            Effect::Links { some, others, lost: 0 } => return format!("{} from {at_ms} ms on", links(some, others)),
            Effect::Links { some, others, lost } => {
                return format!(
                    "{} from {at_ms} ms on; {} lost",
                    links(some, others),
                    messages_are(*lost, "in flight")
                );
            }
            Effect::AllLinksWork => return format!("all links work from {at_ms} ms on"),
            Effect::DuplicatedAndReordered(span) => {
                return format!("messages sent {span} are reordered, and some arrive twice");
            }
            Effect::Held { way, node, messages } => {
                return format!("{} held back from {at_ms} ms on", messages_are(*messages, &format!("{way} {node}")));
            }
            Effect::Runs { node, term } => format!("{node} runs for election in term {term}"),
            Effect::Leads { node, term } => format!("{node} leads in term {term}"),
            Effect::Asked { node, commands } => format!("{node} is asked for {}", plural(*commands, "command")),
            Effect::SameLog { node, leader } => format!("{node} has the same log as {leader}"),
            Effect::Applied(nodes) => format!("{} have applied a new command", list_in_words(nodes)),
            Effect::Released { messages } => format!("{} released", messages_are(*messages, "held back")),
            Effect::Lost { sender, receiver, messages } => {
                format!("{} lost", messages_are(*messages, &format!("from {sender} to {receiver}")))
            }
            Effect::Crash(nodes) => subject_and_verb(nodes, "crashes", "crash"),
            Effect::CrashOnSync(node) => format!("{node} crashes just before it syncs one of several writes,"),
            Effect::Restart(nodes) => subject_and_verb(nodes, "restarts", "restart"),
        };
        format!("{what} at {at_ms} ms")
    }
}

fn links(some: &[NodeId], others: &[NodeId]) -> String {
    let mut sorted = others.to_vec();
    sorted.sort_unstable();
    match others {
        [] => "all links are down".to_owned(),
        _ if some == others => format!("only the links among {} work", list_in_words(&sorted)),
        [other] => format!("only the link between {} and {other} works", list_in_words(some)),
        _ => format!("only the links of {} with {} work", list_in_words(some), list_in_words(&sorted)),
    }
}

/// `1 message in flight is`, `2 messages in flight are`.
fn messages_are(count: u64, which: &str) -> String {
    format!("{} {which} {}", plural(count, "message"), if count == 1 { "is" } else { "are" })
}

fn subject_and_verb(nodes: &[NodeId], of_one: &str, of_several: &str) -> String {
    format!("{} {}", list_in_words(nodes), if nodes.len() == 1 { of_one } else { of_several })
}

/// The effects of one run, each with its time in milliseconds. Clones share them, so they outlast a node's panic.
#[derive(Clone, Default)]
pub struct Effects(Arc<Mutex<Vec<(u64, Effect)>>>);

impl Effects {
    fn all(&self) -> MutexGuard<'_, Vec<(u64, Effect)>> {
        self.0.lock().expect("no node runs while the effects are locked")
    }

    pub fn record(&self, at_ms: u64, effect: Effect) {
        let mut all = self.all();
        if !all.last_mut().is_some_and(|(last_ms, last)| *last_ms == at_ms && last.absorb(&effect)) {
            all.push((at_ms, effect));
        }
    }

    /// The lines for a run that has ended at this time. A crash and the restart that follows it share one.
    pub fn lines(&self, end_ms: u64) -> Vec<String> {
        let mut all = self.all().clone();
        all.retain(|(at_ms, _)| *at_ms <= end_ms);
        all.sort_by_key(|(at_ms, _)| *at_ms);
        let mut rest = all.iter().peekable();
        let mut lines = Vec::new();
        while let Some((at_ms, effect)) = rest.next() {
            let mut line = effect.sentence(*at_ms);
            let crashed = match effect {
                Effect::Crash(nodes) => &nodes[..],
                Effect::CrashOnSync(node) => std::slice::from_ref(node),
                _ => &[],
            };
            if let Some((back_ms, _)) =
                rest.next_if(|(_, next)| matches!(next, Effect::Restart(nodes) if nodes == crashed))
            {
                line += if crashed.len() == 1 { " and restarts " } else { " and restart " };
                line += &if back_ms == at_ms { "at once".to_owned() } else { format!("{} ms later", back_ms - at_ms) };
            }
            lines.push(line);
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn effects_are_merged_and_end_with_the_run() {
        let [n1, n2, n3] = [0, 1, 2].map(NodeId::new);
        let effects = Effects::default();
        let recorded = [
            (0, Effect::Links { some: vec![n3], others: vec![n2, n1], lost: 0 }),
            (191, Effect::Crash(vec![n2])),
            (191, Effect::Crash(vec![n1])),
            (210, Effect::Restart(vec![n1])),
            (210, Effect::Restart(vec![n2])),
            (225, Effect::Leads { node: n3, term: 2 }),
            (226, Effect::Asked { node: n3, commands: 1 }),
            (226, Effect::Asked { node: n3, commands: 1 }),
            (230, Effect::Links { some: vec![n3], others: vec![n1], lost: 1 }),
            (230, Effect::Crash(vec![n2])),
            (231, Effect::Asked { node: n3, commands: 1 }),
        ];
        recorded.into_iter().for_each(|(at_ms, effect)| effects.record(at_ms, effect));
        let expected = [
            "only the links of n3 with n1 and n2 work from 0 ms on",
            "n1 and n2 crash at 191 ms and restart 19 ms later",
            "n3 leads in term 2 at 225 ms",
            "n3 is asked for 2 commands at 226 ms",
            "only the link between n3 and n1 works from 230 ms on; 1 message in flight is lost",
            "n2 crashes at 230 ms",
        ];
        assert_eq!(effects.lines(230), expected);
    }
}
