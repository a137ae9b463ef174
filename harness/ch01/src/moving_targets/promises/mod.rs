//! What is promised, and how each promise is judged from what was seen.

mod calls;
mod health;
mod load;
mod news;

use harness::exercise::{Judge, Promise};

use super::contract::Status;
use super::schedules::Aim::{Progress, Safety, Shares};
use super::schedules::{self, Loss, endless, failing, interrupted, last_one, nobody_left, or_mixed, restless};
use super::seen::Seen;
use super::world::Fleet;

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Fleet>> {
    let promise = |name, schedules, draw, judge: Judge<Seen>, needs| Promise { name, schedules, needs, draw, judge };
    vec![
        promise(
            "a_call_goes_out_at_once",
            16,
            |draw| or_mixed(draw, 5, schedules::crowds, Safety),
            calls::at_once,
            &[calls::TOGETHER],
        ),
        promise(
            "a_failed_call_is_tried_once_more_elsewhere",
            23,
            |draw| match draw.index {
                21 => restless(draw, true),
                22 => last_one(draw, Loss::Ejected),
                _ => or_mixed(draw, 10, schedules::single_failures, Safety),
            },
            calls::tried_once_more,
            &[calls::TRIED_TWICE, calls::NOWHERE_ELSE],
        ),
        promise(
            "a_departed_instance_gets_no_calls",
            16,
            |draw| if draw.index == 10 { nobody_left(draw) } else { or_mixed(draw, 10, schedules::departures, Safety) },
            news::departed,
            &[news::GONE],
        ),
        promise(
            "a_draining_instance_gets_no_new_calls",
            11,
            |draw| or_mixed(draw, 5, schedules::drains, Safety),
            news::draining,
            &[news::DRAINING],
        ),
        promise(
            "a_draining_instance_finishes_what_it_has",
            5,
            |draw| or_mixed(draw, 2, schedules::drains, Safety),
            news::finishes,
            &[news::FINISHES],
        ),
        promise("a_new_instance_gets_its_share_soon", 4, schedules::arrivals, load::new_share, &[load::NEW]),
        promise(
            "equal_instances_get_equal_load",
            7,
            |draw| if draw.index == 6 { restless(draw, false) } else { or_mixed(draw, 4, schedules::even, Shares) },
            load::equal,
            &[load::EQUAL],
        ),
        promise(
            "a_slow_instance_gets_less",
            5,
            |draw| if draw.index < 3 { schedules::slow(draw) } else { schedules::slow_later(draw) },
            load::slow,
            &[load::SLOW],
        ),
        promise("calls_given_up_leave_no_trace", 4, schedules::given_up, load::no_trace, &[load::GIVEN_UP]),
        promise(
            "a_failing_instance_is_ejected",
            19,
            |draw| match draw.index {
                7 => schedules::failing_crowd(draw, 1),
                8 => endless(draw, false),
                9 => nobody_left(draw),
                18 => interrupted(draw, false),
                _ => or_mixed(draw, 8, failing, Safety),
            },
            health::ejected,
            &[health::EJECTED],
        ),
        promise(
            "a_few_failures_eject_nobody",
            12,
            |draw| match draw.index {
                8 => endless(draw, false),
                11 => last_one(draw, Loss::Retried { recovered: true }),
                _ => or_mixed(draw, 8, schedules::few_failures, Progress),
            },
            health::forgiven,
            &[health::FORGIVEN],
        ),
        promise(
            "an_ejected_instance_is_probed",
            12,
            |draw| match draw.index {
                3 => endless(draw, true),
                8 => failing(draw),
                10 => restless(draw, true),
                11 => last_one(draw, Loss::TimesOut),
                _ => or_mixed(draw, 3, failing, Progress),
            },
            health::probed,
            &[health::PROBED],
        ),
        promise(
            "probes_go_one_at_a_time",
            14,
            |draw| if draw.index == 13 { restless(draw, true) } else { or_mixed(draw, 6, schedules::mending, Safety) },
            health::one_at_a_time,
            &[health::PROBED],
        ),
        promise(
            "a_failed_probe_ejects_again",
            12,
            |draw| match draw.index {
                3 => endless(draw, true),
                11 => last_one(draw, Loss::Retried { recovered: false }),
                _ => or_mixed(draw, 3, failing, Safety),
            },
            health::ejected_again,
            &[health::EJECTED_AGAIN],
        ),
        promise(
            "a_recovered_instance_gets_its_share_again",
            4,
            schedules::recovering,
            load::recovered,
            &[load::RECOVERED],
        ),
        promise(
            "with_everybody_ejected_calls_still_go_out",
            10,
            |draw| match draw.index {
                8 => last_one(draw, Loss::Leaves(Status::Draining)),
                9 => last_one(draw, Loss::Leaves(Status::Departed)),
                _ => schedules::everybody(draw),
            },
            health::still_tries,
            &[health::EVERYBODY, health::BACK],
        ),
        promise("old_news_does_not_bring_back_the_dead", 11, schedules::old_departures, news::dead, &[news::DEAD]),
        promise("old_news_does_not_remove_the_living", 4, schedules::old_returns, news::living, &[news::LIVING]),
        promise(
            "the_last_known_set_serves_while_the_registry_is_down",
            3,
            schedules::registry_down,
            news::last_known,
            &[news::BLIND],
        ),
        promise(
            "news_is_followed_again_once_the_registry_is_back",
            3,
            schedules::registry_down,
            news::followed_again,
            &[news::BACK],
        ),
        promise(
            "a_registry_that_is_down_is_not_hammered",
            11,
            |draw| or_mixed(draw, 1, schedules::registry_down, Safety),
            news::not_hammered,
            &[news::ASKED],
        ),
    ]
}
