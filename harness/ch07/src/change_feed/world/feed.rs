//! The checker's copy of the log and the watches, with which it compares each event of a watcher.
//!
//! This is the safety rule. It belongs to the world, because it also decides which short runs a stage allows.

use std::collections::BTreeMap;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};

use super::super::contract::{Change, Command, Event, Request, Revision};
use super::super::{CREDIT, NO_SKIPPED_GAP, ORDER, TRUE_NOTICE};
use super::Watching;
use super::protocol::{Input, Output};

// The titles of the sentences that have no check of their own.
pub const NO_WATCH: &str = "Without a watch, a watcher outputs nothing";
pub const REAL_GAP: &str = "A watcher reports only real gaps";

/// Whether progress notices count. They do from stage 3 on.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Notices {
    Ignored,
    Judged,
}

/// The log, and the watches that have not ended.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Feed {
    notices: Notices,
    log: Vec<Option<Command>>,
    watches: BTreeMap<NodeId, Watch>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Watch {
    prefix: String,
    offset: Revision,
    credit: u64,
}

/// The change in an entry, if its key has this prefix.
pub fn wanted<'a>(entry: &'a Option<Command>, prefix: &str) -> Option<&'a Change> {
    match entry {
        Some(Command::Write(change)) if change.key.starts_with(prefix) => Some(change),
        _ => None,
    }
}

impl Feed {
    pub fn new(notices: Notices) -> Self {
        Feed { notices, log: Vec::new(), watches: BTreeMap::new() }
    }

    fn compactions(&self) -> impl Iterator<Item = Revision> {
        self.log.iter().filter_map(|it| if let Some(Command::Compact { through }) = it { Some(*through) } else { None })
    }

    /// The change that a watch has to output next, if it is committed.
    fn next_change(&self, watch: &Watch) -> Option<(Revision, &Change)> {
        let later = self.log.get(watch.offset as usize..)?;
        (watch.offset + 1..).zip(later).find_map(|(revision, entry)| Some((revision, wanted(entry, &watch.prefix)?)))
    }

    /// Fails if the watch has not had all its changes up to `through`. `did` is the event that claims so.
    fn skips_nothing(&self, watch: &Watch, through: Revision, title: &'static str, did: &str) -> Verdict {
        let Some((next, change)) = self.next_change(watch).filter(|(next, _)| *next <= through) else { return Ok(()) };
        let happened = format!("{did}, but had not delivered revision {next} ({change}) in its current watch");
        let actual = format!("revision {next} was skipped");
        Err(match self.compactions().find(|through| next <= *through) {
            Some(through) => {
                let expected = format!("revision {next} first, or a report of the gap through {through}");
                Violation::of(NO_SKIPPED_GAP, happened, expected, actual)
            }
            None => Violation::of(title, happened, format!("revision {next} first"), actual),
        })
    }

    fn judge_change(&self, node: NodeId, watch: &Watch, revision: Revision, change: &Change) -> Verdict {
        let Watch { prefix, offset, credit } = watch;
        let did = format!("{node} delivered revision {revision}");
        if revision <= *offset {
            let happened = format!("{did}, but its watch had already reached revision {offset}");
            return Err(Violation::of(
                ORDER,
                happened,
                format!("a revision after {offset}"),
                format!("revision {revision}"),
            ));
        }
        let entry = usize::try_from(revision - 1).ok().and_then(|index| self.log.get(index));
        if entry.and_then(|entry| wanted(entry, "")) != Some(change) {
            let truth = match entry {
                Some(Some(command)) => command.to_string(),
                Some(None) => "a no-op entry".to_owned(),
                None => "no entry".to_owned(),
            };
            let happened = format!("{did} ({change}), which differs from the log");
            return Err(Violation::of(ORDER, happened, format!("what the log has there: {truth}"), change.to_string()));
        }
        if !change.key.starts_with(prefix) {
            let happened = format!("{did} ({change}) to a watch of the prefix {prefix:?}");
            return Err(Violation::of(
                ORDER,
                happened,
                format!("a key that starts with {prefix:?}"),
                format!("{:?}", change.key),
            ));
        }
        if *credit == 0 {
            let happened = format!("{did}, but its watch had no credit left");
            return Err(Violation::of(
                CREDIT,
                happened,
                "no change until the next grant",
                format!("revision {revision}"),
            ));
        }
        self.skips_nothing(watch, revision - 1, ORDER, &did)
    }

    fn judge_notice(&self, node: NodeId, watch: &Watch, revision: Revision) -> Verdict {
        let did = format!("{node} reported progress through revision {revision}");
        let offset = watch.offset;
        let last = self.log.len() as Revision;
        let (but, expected) = if revision < offset {
            (format!("its watch had already reached revision {offset}"), format!("at least revision {offset}"))
        } else if revision > offset.max(last) {
            (format!("the log ended at revision {last}"), "a revision that is committed".to_owned())
        } else {
            return self.skips_nothing(watch, revision, TRUE_NOTICE, &did);
        };
        Err(Violation::of(TRUE_NOTICE, format!("{did}, but {but}"), expected, format!("revision {revision}")))
    }

    fn judge_gap(&self, node: NodeId, watch: &Watch, revision: Revision) -> Verdict {
        let but = if !self.compactions().any(|through| through == revision) {
            "no compaction in the log ends there".to_owned()
        } else if revision <= watch.offset {
            format!("its watch needed only the revisions after {}", watch.offset)
        } else {
            return Ok(());
        };
        let happened = format!("{node} reported a gap through revision {revision}, but {but}");
        let expected = "a revision at which a compaction ends, and that the watch has not reached yet";
        Err(Violation::of(REAL_GAP, happened, expected, format!("revision {revision}")))
    }

    fn see_event(&mut self, node: NodeId, event: &Event) -> Verdict {
        let Some(mut watch) = self.watches.remove(&node) else {
            let happened = format!("{node} {event}, although it has no active watch");
            let expected = "no event after a boot or a reported gap, until a watch begins";
            return Err(Violation::of(NO_WATCH, happened, expected, "an event"));
        };
        match *event {
            Event::Changed(revision, ref change) => {
                self.judge_change(node, &watch, revision, change)?;
                watch.offset = revision;
                watch.credit -= 1;
            }
            Event::Progress(revision) => {
                self.judge_notice(node, &watch, revision)?;
                watch.offset = revision;
            }
            Event::Compacted(revision) => return self.judge_gap(node, &watch, revision),
        }
        self.watches.insert(node, watch);
        Ok(())
    }
}

impl Monitor<Watching> for Feed {
    fn see(&mut self, node: NodeId, fact: &Fact<Watching>) -> Verdict {
        match fact {
            Fact::Request(Input::Request(Request::Watch { prefix, after, credit })) => {
                self.watches.insert(node, Watch { prefix: prefix.clone(), offset: *after, credit: *credit });
            }
            Fact::Request(Input::Request(Request::Grant(credit))) => {
                self.watches.entry(node).and_modify(|watch| watch.credit += credit);
            }
            Fact::Output(Output::Committed(revision, entry)) => {
                // The search for the fact that a violation contradicts leaves facts out, and no entry may move then.
                self.log.resize(*revision as usize - 1, None);
                self.log.push(entry.clone());
            }
            Fact::Output(Output::Event(Event::Progress(_))) if self.notices == Notices::Ignored => {}
            Fact::Output(Output::Event(event)) => return self.see_event(node, event),
            Fact::Crashed => drop(self.watches.remove(&node)),
            _ => {}
        }
        Ok(())
    }

    /// Shows where the watch began, and the commit of the change that it had to output next.
    fn explain(violation: Violation, seen: &[Seen<'_, Watching>]) -> Violation {
        let Some((wrong, earlier)) = seen.split_last() else { return violation };
        let mut feed = Feed::new(Notices::Ignored);
        let replayed = earlier.iter().try_for_each(|it| feed.see(it.node, it.fact)).ok();
        let next = replayed.and_then(|()| Some(feed.next_change(feed.watches.get(&wrong.node)?)?.0));
        let committed =
            earlier.iter().find(|it| matches!(it.fact, Fact::Output(Output::Committed(at, _)) if Some(*at) == next));
        let mut own = earlier.iter().filter(|it| it.node == wrong.node);
        let began = own.rfind(|it| matches!(it.fact, Fact::Request(Input::Request(Request::Watch { .. }))));
        began.into_iter().chain(committed).fold(violation, |violation, it| violation.because(it.event))
    }
}
