//! What a player may do, and what is checked during a play.

use harness::NodeId;
use harness::processes::{Allow, NO_PAUSES, Playground, Run, Schedule, as_in_check};
use sim::Fault;

use super::contract::{Config, Hybrid};
use super::promises::{self, believes_rightly, count_is_small, is_about_right, not_back};
use crate::traffic::{self, Traffic};

/// Three nodes whose clocks have permanent offsets: n2 accepts the messages of n3, and n1 does not.
pub fn playground() -> Playground<Hybrid> {
    let names = ["a_cause_comes_before_its_effect", "a_clock_that_misbehaves_does_not_turn_time_back"];
    let mut promises = as_in_check(&promises::all(), &names);
    promises.push(("a_crash_does_not_turn_time_back", not_back));
    promises.push(("every_event_gets_its_stamp", |seen, _| traffic::requests_are_stamped(seen)));
    promises.push(("the_time_is_about_right", |seen, counts| is_about_right(&Traffic::of(seen), counts)));
    promises.push(("the_count_stays_small", |seen, counts| count_is_small(&Traffic::of(seen), counts)));
    promises.push(("the_far_future_is_refused", believes_rightly));
    Playground {
        start: || {
            let offsets =
                [(1, 200), (2, 600)].map(|(node, by_ms)| Fault::Offset { node: NodeId::new(node), by_ms }.into());
            let setup = Run::with(3, u64::from(u32::MAX), 0, Config { max_ahead_ms: 500 });
            Schedule::<Hybrid> { setup, entries: offsets.into() }
        },
        menu: traffic::menu,
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        promises,
    }
}
