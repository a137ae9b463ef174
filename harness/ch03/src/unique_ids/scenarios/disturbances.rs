//! The steps that scenarios put between two requests for ids: faults, idle time and further load.
//!
//! A step happens at the script's current time, and to its main node (`script.node`) unless it says otherwise. The
//! lists of durations and counts are spreads from small to large. `weighted` draws from pairs of a weight and a value.

use rand::RngExt;
use sim::{Pick, When};

use super::super::contract::MAX_RUN_MS;
use super::script::{MAX_JUMP_MS, ONE_ID, ScheduleBuilder, ScriptExt};

/// Something that happens between two requests.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Disturbance {
    /// All nodes get a request at the same instant.
    RequestEverywhere,
    /// Many requests come, at one instant or one in each millisecond.
    ManyRequests,
    /// One millisecond passes.
    Tick,
    /// Nothing happens for a long time.
    Idle,
    /// A random node becomes the main node.
    SwitchNode,
    /// All other nodes crash and never restart.
    OthersCrash,
    /// The wall clock jumps back.
    ClockBack,
    /// The wall clock jumps ahead.
    ClockAhead,
    /// The wall clock stops.
    ClockStops,
    /// The node restarts, or all nodes do.
    Restart,
    /// The node will crash in the middle of a handler, and perhaps again during its recovery.
    CrashInHandler,
    /// As `Restart`, and the wall clock jumps back while the node is down.
    RestartEarlier,
}

impl Disturbance {
    /// Appends this disturbance to the script, with random parameters.
    pub fn add_to(self, script: &mut ScheduleBuilder<'_>) {
        let nodes = script.nodes();
        match self {
            Self::RequestEverywhere => {
                let count = script.random.weighted(&[(2, 1), (1, 3), (1, 25)]);
                script.request_ids_from_each(&nodes, count);
            }
            Self::ManyRequests => {
                let times = script.random.pick(&[2, 3, 5, 17, 70]);
                let every_ms = script.random.weighted(&[(2, 0), (1, 1)]);
                script.ask_repeatedly(ONE_ID, times, every_ms);
            }
            Self::Tick => script.wait(1),
            Self::Idle => {
                let idle_ms = script.random.pick(&[120, 600, 1_100, 5_500, 11_000, 31_000, 66_000]);
                // The events of a run are limited. In a large cluster, a long run would leave few for each node's
                // timers.
                script.wait(if nodes.len() > 3 { idle_ms.min(300) } else { idle_ms });
            }
            Self::SwitchNode => script.node = script.random.pick(&nodes),
            Self::OthersCrash => {
                for other in script.others() {
                    script.crash_keeping_any(other, When::At(script.now_ms()), None);
                }
            }
            Self::ClockBack | Self::ClockAhead => {
                // This is also drawn for a jump back, because replay tokens depend on the order of draws.
                let ahead_ms = any_jump_ahead_ms(script);
                let by_ms = if self == Self::ClockBack { any_jump_back_ms(script) } else { ahead_ms };
                script.wait(1);
                script.jump_clock(script.node, by_ms);
            }
            Self::ClockStops => {
                let for_ms = script.random.pick(&[2, 10, 100, MAX_RUN_MS]);
                script.freeze_clock_for(for_ms);
            }
            Self::Restart | Self::RestartEarlier => {
                let down_ms = script.random.weighted(&[(3, 1), (1, 2), (1, 20), (1, 150)]);
                // The clock runs on while the node is down, so the jump has to undo the downtime too.
                let jump_ms = if self == Self::RestartEarlier { any_jump_back_ms(script) - down_ms as i64 } else { 0 };
                let all_restart = nodes.len() <= 5 && script.random.random_bool(0.2);
                let restarting = if all_restart { nodes } else { vec![script.node] };
                script.crash_and_restart(&restarting, down_ms, jump_ms);
            }
            Self::CrashInHandler => consecutive_crashes_in_handlers(script),
        }
    }
}

/// A jump of a wall clock, from a millisecond to as far ahead as the contract allows.
fn any_jump_ahead_ms(script: &mut ScheduleBuilder<'_>) -> i64 {
    const DAY_MS: i64 = 86_400_000;
    script.random.pick(&[1, 3, 100, 1_000, 60_000, DAY_MS, 1 << 32, 1 << 41, MAX_JUMP_MS])
}

/// A negative jump of a wall clock, from a millisecond to all the way back to zero.
fn any_jump_back_ms(script: &mut ScheduleBuilder<'_>) -> i64 {
    let to_start_of_run_ms = script.now_ms() as i64 + 1;
    // The script trims this jump. Half of the maximum leaves room to subtract a downtime without an overflow.
    let to_zero_ms = MAX_JUMP_MS / 2;
    let mut distances_ms = [1, 2, 3, 10, 100, to_start_of_run_ms, 2_000, 20_000, 700_000].map(|ms| (1, ms)).to_vec();
    distances_ms.push((2, to_zero_ms));
    -script.random.weighted(&distances_ms)
}

/// One to three crashes at effects with consecutive numbers, so that one may hit the recovery from the one before.
fn consecutive_crashes_in_handlers(script: &mut ScheduleBuilder<'_>) {
    // Low numbers are favoured, because a node that reserves large blocks syncs only a few times in a run.
    let max_first = script.random.pick(&[2, 5, 12]);
    let first = script.random.random_range(1..=max_first);
    let crashes = script.random.weighted(&[(2, 1), (1, 2), (1, 3)]);
    for nth in first..first + crashes {
        crash_in_handler(script, nth);
    }
}

/// The node crashes in the middle of a handler, mostly at its `nth` sync, and restarts within a millisecond.
pub fn crash_in_handler(script: &mut ScheduleBuilder<'_>, nth: u32) {
    let between_writes = When::Halfway(script.now_ms());
    let at_another_effect = script.random.pick(&[When::BeforeOutput(nth), When::BeforeSend(nth), When::Unsynced(nth)]);
    let points = [(3, When::BeforeSync(nth)), (2, When::AfterSync(nth)), (1, between_writes), (1, at_another_effect)];
    let when = script.random.weighted(&points);
    let down_ms = script.random.pick(&[0, 1]);
    script.crash_keeping_any(script.node, when, Some(down_ms));
}
