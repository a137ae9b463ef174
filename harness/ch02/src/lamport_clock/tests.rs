//! A test of the limit on events that the schedules must keep.

use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Entry};
use sim::Seed;
use sim::disk::Keep;

use super::contract::MAX_EVENTS_IN_ALL;
use super::scenarios::crashes::{self, Overtaking};
use super::scenarios::setup::Schedule;
use super::scenarios::{self, InFlight, RequestKind, skips, sorting};
use crate::traffic::{Ask, Crashes};

/// The most events that a run with these requests can have, whatever its faults are.
fn max_events(schedule: &Schedule) -> u64 {
    let events = |ask: &Ask<_>| match ask {
        Ask::Happen | Ask::HappenAs(_) => 1,
        // A message is sent once, and arrives at most twice.
        Ask::Tell(_) | Ask::TellAs(..) => 3,
        Ask::Question(_) | Ask::AboutNews(_) => 0,
    };
    let of_entry = |entry: &Entry<_>| match entry {
        Entry::Ask { ask, .. } => events(ask),
        Entry::Aimed(Aimed { act: Act::Ask { ask, times, .. }, .. }) => times * events(ask),
        Entry::Aimed(_) | Entry::Fault(_) => 0,
    };
    schedule.entries.iter().map(of_entry).sum()
}

/// The generators of the table, each with the arguments that give it the most events.
const GENERATORS: &[fn(&mut Draw) -> Schedule] = &[
    scenarios::calm,
    scenarios::one_clock_ahead,
    scenarios::troubled,
    scenarios::troubled_events,
    |draw| scenarios::similar_requests(RequestKind::Messages, &mut draw.random),
    |draw| scenarios::always_ahead(&mut draw.random),
    |draw| scenarios::mixed(draw, Crashes::Anywhere),
    |draw| scenarios::sparse(&mut draw.random),
    |draw| scenarios::long_outages(&mut draw.random),
    |_| scenarios::copies_far_apart(),
    |_| scenarios::copies_lives_apart(),
    |_| scenarios::never_idle(),
    |_| scenarios::restarts_on_the_way(InFlight { delay_ms: 110_000, restarts: 49 }),
    |_| scenarios::senders_stay_down(),
    |_| scenarios::far_ahead(),
    |_| scenarios::overtaken_and_lost(),
    crashes::random_crashes,
    |draw| crashes::overtaken(Overtaking { nodes: 5, gap_ms: 0 }, &mut draw.random),
    |draw| crashes::interrupted_receipts(20, &mut draw.random),
    |draw| crashes::crashes_in_a_row(draw, Keep::FirstThenTorn(0)),
    |draw| crashes::short_lives(&mut draw.random),
    |_| crashes::long_mixed_life(),
    |_| crashes::alone(),
    |_| crashes::flood_to_all(),
    |_| crashes::longest_life(),
    |_| crashes::chain(),
    |_| crashes::every_kind_passes(1_000),
    |_| crashes::receipts_land_on(1_024),
    |_| crashes::relay(),
    |_| crashes::conversation(),
    |_| crashes::busy_sender_restarts(),
    |_| crashes::busy_link_is_down(),
    |_| crashes::block_lives(),
    |_| crashes::empty_lives(),
    |_| crashes::slow_lives(),
    |_| skips::restart_before_the_last_event(),
    skips::small_steps,
    sorting::in_one_life,
];

#[test]
fn no_schedule_has_more_events_than_the_contract_allows() {
    for (position, generator) in (0..).zip(GENERATORS) {
        for index in 0..40 {
            let random = Seed::new(position).part("run", index).stream("schedule");
            let events = max_events(&generator(&mut Draw { index, random }));
            assert!(events <= MAX_EVENTS_IN_ALL, "run {index} of generator {position} has up to {events} events");
        }
    }
}
