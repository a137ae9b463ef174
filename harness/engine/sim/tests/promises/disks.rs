//! The rule for disks.

use proptest::prop_assert_eq;
use sim::NodeId;
use sim::disk::Keep;

use crate::Judged;
use crate::probe::{Action, Cause, Contents, NODES, Write};
use crate::record::Record;

fn after<'a>(mut contents: Contents, writes: impl IntoIterator<Item = &'a Write>) -> Contents {
    for write in writes {
        match *write {
            Write::Put(number) => contents.value = Some(number),
            Write::Append(number) => contents.log.push(Some(number)),
            Write::Keep { from, to } => contents.log = contents.log.into_iter().take(to).skip(from).collect(),
            Write::RemoveValue => contents.value = None,
            Write::RemoveLog => contents.log.clear(),
            Write::MarkRecovered => contents.is_replaced = false,
        }
    }
    contents
}

fn after_crash(synced: Contents, unsynced: &[Write], keep: Keep) -> Contents {
    match keep {
        Keep::Nothing => synced,
        Keep::Everything => after(synced, unsynced),
        Keep::First(count) => after(synced, unsynced.iter().take(count)),
        Keep::FirstThenTorn(count) => {
            let mut contents = after(synced, unsynced.iter().take(count));
            contents.log.extend(matches!(unsynced.get(count), Some(Write::Append(_))).then_some(None));
            contents
        }
        Keep::DiskLost => Contents { is_replaced: true, ..Contents::default() },
    }
}

pub fn a_node_reads_what_it_wrote_and_what_the_crashes_have_kept(record: &Record) -> Judged {
    let mut judged = 0;
    for node in (0..NODES).map(NodeId::new) {
        let mut synced = Contents::default();
        let mut unsynced = Vec::new();
        for (position, (_, call)) in record.calls_at(node).enumerate() {
            if call.seen.cause == Cause::Boot && position > 0 {
                judged += usize::from(!unsynced.is_empty());
                synced = after_crash(synced, &std::mem::take(&mut unsynced), record.plan.keep);
            }
            let before = after(synced.clone(), &unsynced);
            prop_assert_eq!(&call.seen.disk_before, &before, "{:?}", call);
            let writes =
                call.seen.actions.iter().filter_map(|it| if let Action::Write(it) = it { Some(it) } else { None });
            prop_assert_eq!(&call.seen.disk_after, &after(before, writes), "{:?}", call);
            for action in call.actions() {
                match action {
                    Action::Write(write) => unsynced.push(*write),
                    Action::Sync => synced = after(synced, &std::mem::take(&mut unsynced)),
                    _ => {}
                }
            }
        }
    }
    Ok(judged)
}
