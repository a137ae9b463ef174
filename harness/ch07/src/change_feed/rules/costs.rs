//! The rules about the sizes of nodes, snapshots and messages, and about the number of messages.

use explore::{Verdict, Violation};
use harness::processes::{History, Sends};
use runtime::BOUNDED_WORK;
use sim::Lane;

use super::super::contract::{
    BASE_BYTES, BUFFER_BYTES, Command, DEADLINE_MS, MESSAGES_PER_REQUEST, MESSAGES_PER_SECOND, REVISION_BYTES,
};
use super::super::world::protocol::Output;
use super::super::world::{Role, Watching};
use super::super::{BOUNDED, FREES};
use super::deadlines::{Faults, commits};

fn watchers(history: &History<Watching>) -> usize {
    history.nodes().filter(|node| Role::of(*node, &history.run) == Role::Watcher).count()
}

/// Whenever a replica is measured, it has carried out the compactions that are due.
pub fn replicas_are_small(history: &History<Watching>, faults: Faults) -> Verdict {
    for (measured, output) in history.answers() {
        let Output::ReplicaSize { bytes, snapshot, snapshot_bytes } = *output else { continue };
        let due =
            commits(history).filter(|(committed, ..)| faults.due_ms(history, committed.at_ms()) < measured.at_ms());
        let compactions = due.filter_map(|(committed, revision, entry)| match entry {
            Some(Command::Compact { through }) => Some((committed, revision, *through)),
            _ => None,
        });
        // Of several that go equally far, only the first has an effect.
        let furthest = compactions.min_by_key(|(.., through)| std::cmp::Reverse(*through));
        let Some((committed, revision, through)) = furthest else { continue };
        let left =
            commits(history).filter(|(it, revision, _)| it.at_us <= measured.at_us && *revision > through).count();
        let watchers = watchers(history);
        let max_bytes = BASE_BYTES + left * REVISION_BYTES + watchers * BUFFER_BYTES;
        let bound = format!(
            "at most {max_bytes} bytes: {BASE_BYTES} + {left} × {REVISION_BYTES} for later revisions + \
             {watchers} × {BUFFER_BYTES} for watchers"
        );
        let (actual, expected) = if bytes > max_bytes {
            (format!("{bytes} bytes in memory"), bound)
        } else if snapshot < revision {
            ("no snapshot that includes it".to_owned(), format!("a snapshot at revision {revision} or later"))
        } else if snapshot_bytes > max_bytes {
            (format!("a snapshot of {snapshot_bytes} bytes"), bound)
        } else {
            continue;
        };
        let node = measured.node;
        let happened =
            format!("more than {DEADLINE_MS} ms after the compaction through revision {through}, {node} had {actual}");
        return Err(Violation::of(FREES, happened, expected, actual).at(measured.event).because(committed.event));
    }
    Ok(())
}

/// No watcher, no disk and no message to a watcher is larger than a buffer.
pub fn watchers_are_small(history: &History<Watching>) -> Verdict {
    let too_large = |what: String, bytes: usize| {
        let expected = format!("at most {BUFFER_BYTES} bytes");
        let violation = Violation::of(BOUNDED, format!("{what} {bytes} bytes"), expected, format!("{bytes} bytes"));
        // How sizes are measured matters only if they are close to the limit.
        if bytes <= 2 * BUFFER_BYTES { violation.by_fine_print("Sizes") } else { violation }
    };
    for (measured, output) in history.answers() {
        if let Output::WatcherSize { bytes } = *output
            && bytes > BUFFER_BYTES
        {
            return Err(too_large(format!("{}'s state took up", measured.node), bytes).at(measured.event));
        }
    }
    for &Sends { at_us, from, to, count, bytes } in &history.sends {
        // The history has only the total of the messages that one handler sends on a link.
        let mean_bytes = (bytes / count) as usize;
        if Role::of(to, &history.run) == Role::Watcher && mean_bytes > BUFFER_BYTES {
            let violation = too_large(format!("{from} sent {to} a message of at least"), mean_bytes);
            return Err(violation.with_remark_at_us(at_us, Lane::from(from), "the message is too large"));
        }
    }
    let full = history.nodes().zip(&history.written).find(|(_, bytes)| **bytes > BUFFER_BYTES);
    let Some((node, bytes)) = full else { return Ok(()) };
    let violation = too_large(format!("{node}'s disk held"), *bytes);
    Err(history.missing(violation, node, "its disk holds too much").with_brief_diagram())
}

pub fn few_messages(history: &History<Watching>) -> Verdict {
    let is_learners = |it: &&Sends| [it.from, it.to].iter().all(|node| Role::of(*node, &history.run) != Role::Log);
    let sent: u64 = history.sends.iter().filter(is_learners).map(|sends| sends.count).sum();
    let seconds = history.run.end_ms.div_ceil(1_000);
    let requests = history.requests().count() as u64;
    let budget = watchers(history) as u64 * (seconds * MESSAGES_PER_SECOND + requests * MESSAGES_PER_REQUEST);
    if sent <= budget {
        return Ok(());
    }
    let happened = format!("replicas and watchers sent {sent} messages in {} ms", history.run.end_ms);
    let expected = format!(
        "at most {budget}: each watcher adds {MESSAGES_PER_SECOND} per second (× {seconds}) and \
         {MESSAGES_PER_REQUEST} per command or request (× {requests})"
    );
    let violation =
        Violation::of(BOUNDED_WORK, happened, expected, format!("{sent} messages")).by_fine_print("Messages");
    Err(violation.with_remark_at_ms(history.run.end_ms, Lane::WORLD, "too many messages").with_brief_diagram())
}
