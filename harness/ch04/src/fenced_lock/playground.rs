//! What a player may do, and what is checked during a play.

use explore::{Breach, Verdict};
use harness::processes::{Allow, Fact, Menu, Playground, Run, Schedule, Workload, as_in_check};
use sim::Either::{First, Second};

use super::contract::{self, Request, Token, Write};
use super::holders::{holds, taken, writes};
use super::promises;
use super::rules::{one_holder, out_of_order, too_late};
use super::schedules::LEASE;
use super::workload::{History, Locks, View, client, storage};

/// The service, the storage, and two clients.
pub fn playground() -> Playground<Locks> {
    let mut promises = as_in_check(&promises::all(), &["tokens_only_grow"]);
    // Answers are not judged: after a pause that a player made, the rules cannot tell whether a release came too late.
    promises.insert(0, ("two_clients_never_hold_the_lock_at_once", |seen, _| one_holder(seen)));
    promises.push(("no_write_begins_when_the_lease_is_over", |seen, _| only_holders_write(seen)));
    promises.push(("writes_of_two_holders_never_interleave", |seen, _| in_order(seen)));
    promises.push(("the_storage_takes_newer_tokens_and_refuses_older_ones", |seen, _| fenced(seen, false)));
    promises.push(("an_equal_token_of_another_holder_is_refused", |seen, _| fenced(seen, true)));
    Playground {
        start: || Schedule::<Locks> { setup: Run::with(4, 0, 0, LEASE), entries: Vec::new() },
        menu,
        allows: |_, _| Allow::ALL_BUT_TIMERS,
        limits: "No timer fires early: a lease relies on clocks that run at about the same rate.",
        promises,
    }
}

fn menu(menu: &Menu<'_, Locks>) -> Vec<(&'static str, <Locks as Workload>::Ask)> {
    let value = menu.fresh().into();
    let write = |nth, token| Second(Second(Write { holder: client(nth), token: Token(token), value }));
    match menu.node.index() {
        0 => Vec::new(),
        1 => vec![
            ("write for n3, token 1", write(1, 1)),
            ("write for n3, token 2", write(1, 2)),
            ("write for n4, token 2", write(2, 2)),
        ],
        _ => [("acquire", Request::Acquire), ("write", Request::Write(value)), ("release", Request::Release)]
            .map(|(words, request)| (words, Second(First(request))))
            .into(),
    }
}

/// No write is taken from a client that was not the holder at any time since the request. A paused client sees a
/// request later.
fn only_holders_write(seen: &History) -> Verdict {
    let holds = holds(seen);
    let mut taken = taken(seen).into_iter();
    let late = taken.find(|(noted, write)| {
        let since = holds.iter().filter(|hold| hold.until_us >= write.at_us && hold.from_us <= noted.at_us);
        since.map(|hold| hold.client).all(|holder| holder != write.client)
    });
    late.map_or(Ok(()), |(noted, write)| Err(too_late(&write).at(noted.event)))
}

/// No handler of the storage goes back to an earlier acquisition. A crash may, if it loses a write that was not
/// answered.
fn in_order(seen: &History) -> Verdict {
    let writes = writes(seen);
    let write = |view: &View| writes.iter().find(|write| *view == View::Storage { value: Some(write.value) });
    for (place, noted) in seen.facts.iter().enumerate() {
        if let Fact::Shows(view) = &noted.fact
            && let Some((late, newer)) = write(view).zip(seen.view(storage(), place).and_then(write))
            && newer.token > late.token
        {
            return Err(out_of_order(late, newer).at(noted.event));
        }
    }
    Ok(())
}

/// Checks the input writes that the storage says it has taken. No token is smaller than the one before it or, with
/// `is_equal`, equal to that of another holder.
fn fenced(seen: &History, is_equal: bool) -> Verdict {
    let mut before: Option<Write> = None;
    for (place, noted) in seen.facts.iter().enumerate() {
        let Fact::Told(Second(Second(contract::Verdict::Taken(value)))) = noted.fact else { continue };
        // Schedules may write one value several times. Then it is unknown which write this is.
        let mut asked = seen.facts[..place].iter().filter_map(|noted| match noted.fact {
            Fact::Asked(Second(Second(write))) if write.value == value => Some(write),
            _ => None,
        });
        let (Some(write), None) = (asked.next(), asked.next()) else { continue };
        let is_behind = |last: &Write| match is_equal {
            true => write.token == last.token && write.holder != last.holder,
            false => write.token < last.token,
        };
        if let Some(Write { holder, token, .. }) = before.replace(write).filter(is_behind) {
            let happened = format!("the storage {write}, and takes it, after a write of {holder} with {token}");
            return Err(Breach::new(happened, "refused", "taken").at(noted.event));
        }
    }
    Ok(())
}
