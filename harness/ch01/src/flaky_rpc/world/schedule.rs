//! The contents of a schedule, which is the input of a run: a policy, calls and faults.
//!
//! Every client has a connection of its own. Attempts are counted per client, from 1, and faults name them by that
//! number.

use std::fmt;

use super::super::contract::*;
use crate::story;

/// The fixed settings of a schedule.
#[derive(Clone, Debug)]
pub struct Setup {
    /// The policy of every client.
    pub policy: Policy,
    /// How many clients there are.
    pub clients: u32,
}

/// A step of the workload or a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum Entry {
    /// Calls, each for a different amount, or all for the same amount.
    Calls { client: u32, from_ms: u64, count: u32, every_ms: u64, cents: u32, same: bool },
    /// Calls whose futures are dropped `after_ms` after they began.
    Dropped { client: u32, from_ms: u64, count: u32, every_ms: u64, after_ms: u64, cents: u32 },
    /// A fault hits one attempt.
    Fate { client: u32, attempt: u32, fate: Fate },
    /// A fault hits the first attempt of every call.
    First { client: u32, fate: Fate },
    /// A fault hits every attempt for a while.
    Outage { from_ms: u64, to_ms: u64, fate: Fate },
    /// No two clients share a process. This applies only in the sandbox of `grade`; `check` has a single process.
    Apart,
}

impl Entry {
    /// The start and end of the outage, if this entry is one.
    pub fn outage(&self) -> Option<(u64, u64)> {
        match *self {
            Entry::Outage { from_ms, to_ms, .. } => Some((from_ms, to_ms)),
            _ => None,
        }
    }
}

/// The fault that an attempt meets.
#[derive(Clone, Debug, PartialEq)]
pub enum Fate {
    RequestLost,
    ReplyLost,
    ReplyLate { by_ms: u64 },
    Unreachable,
    Overloaded { retry_after_ms: u64 },
    Rejected,
}

/// Failure reports use the alternate form, `{:#}`. The plain form must not change: replay tokens hold a digest of it.
impl fmt::Display for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Entry::Calls { client, from_ms, count: 1, cents, .. } => {
                write!(out, "client {client} charges {cents} cents at {from_ms} ms")
            }
            Entry::Calls { client, from_ms, count, every_ms, cents, same } if out.alternate() => {
                let calls = describe_calls(*count, *from_ms, *every_ms);
                let amounts = if *same { format!("{cents} cents each") } else { describe_amounts(*cents, *count) };
                write!(out, "client {client} makes {calls}, which charge {amounts}")
            }
            Entry::Calls { client, from_ms, count, every_ms, cents, same } => {
                let amounts = if *same { "each time" } else { "and one more each time" };
                write!(out, "client {client} makes {count} calls from {from_ms} ms on, one every {every_ms} ms, ")?;
                write!(out, "for {cents} cents {amounts}")
            }
            Entry::Dropped { client, from_ms, count: 1, after_ms, cents, .. } => {
                write!(out, "client {client} charges {cents} cents at {from_ms} ms; ")?;
                let later = story::later_for(out, *after_ms);
                write!(out, "its caller goes away {later}")
            }
            Entry::Dropped { client, from_ms, count, every_ms, after_ms, cents } if out.alternate() => {
                let calls = describe_calls(*count, *from_ms, *every_ms);
                write!(out, "client {client} makes {calls}, which charge {}; ", describe_amounts(*cents, *count))?;
                write!(out, "every caller goes away {}", story::later(*after_ms))
            }
            Entry::Dropped { client, from_ms, count, every_ms, after_ms, cents } => {
                write!(out, "client {client} makes {count} calls from {from_ms} ms on, one every {every_ms} ms, ")?;
                write!(out, "for {cents} cents and one more each time; every caller goes away {after_ms} ms later")
            }
            Entry::Fate { client, attempt, fate } if out.alternate() => {
                fate.describe(out, &format!("client {client}'s {} request", story::nth(*attempt)))
            }
            Entry::Fate { client, attempt, fate } => {
                fate.describe(out, &format!("attempt {attempt} of client {client}"))
            }
            Entry::First { client, fate } if out.alternate() => {
                fate.describe(out, &format!("the first request of each call by client {client}"))
            }
            Entry::First { client, fate } => {
                fate.describe(out, &format!("the first attempt of every call of client {client}"))
            }
            Entry::Outage { from_ms, to_ms, fate } if out.alternate() && *to_ms >= LIFE_MINUTES * 60_000 => {
                fate.describe(out, &format!("every request from {from_ms} ms on"))
            }
            Entry::Outage { from_ms, to_ms, fate } if out.alternate() => {
                fate.describe(out, &format!("every request from {from_ms} ms to {to_ms} ms"))
            }
            Entry::Outage { from_ms, to_ms, fate } => {
                fate.describe(out, &format!("every attempt from {from_ms} ms to {to_ms} ms"))
            }
            Entry::Apart => out.write_str("every client runs on a machine of its own, so they share no `static`"),
        }
    }
}

/// Several calls, and when they begin.
fn describe_calls(count: u32, from_ms: u64, every_ms: u64) -> String {
    match every_ms {
        0 => format!("{count} calls together at {from_ms} ms"),
        _ => format!("{count} calls, one every {every_ms} ms from {from_ms} ms on"),
    }
}

/// The amounts of several calls, each of which charges one cent more than the one before it.
fn describe_amounts(first: u32, count: u32) -> String {
    let last = first + count.saturating_sub(1);
    format!("{first} {} {last} cents", if count == 2 { "and" } else { "to" })
}

impl Fate {
    fn describe(&self, out: &mut fmt::Formatter<'_>, which: &str) -> fmt::Result {
        match self {
            Fate::RequestLost if out.alternate() => write!(out, "{which} is lost"),
            Fate::RequestLost => write!(out, "the request of {which} is lost"),
            Fate::ReplyLost => write!(out, "the reply to {which} is lost"),
            Fate::ReplyLate { by_ms } => write!(out, "the reply to {which} is {by_ms} ms late"),
            Fate::Unreachable => write!(out, "{which} finds nobody listening"),
            Fate::Overloaded { retry_after_ms } => {
                let retry_after_ms = story::number_for(out, *retry_after_ms);
                write!(out, "{which} finds the server busy: retry after {retry_after_ms} ms")
            }
            Fate::Rejected => write!(out, "{which} is refused permanently"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn calls(every_ms: u64, same: bool) -> Entry {
        Entry::Calls { client: 1, from_ms: 0, count: 3, every_ms, cents: 100, same }
    }

    #[test]
    fn a_story_says_when_calls_begin_and_what_they_charge() {
        assert_eq!(
            [calls(0, false), calls(20, true)].map(|entry| format!("{entry:#}")),
            [
                "client 1 makes 3 calls together at 0 ms, which charge 100 to 102 cents",
                "client 1 makes 3 calls, one every 20 ms from 0 ms on, which charge 100 cents each",
            ]
        );
    }

    #[test]
    fn only_a_story_names_a_request_by_its_ordinal() {
        let entry = Entry::Fate { client: 1, attempt: 1, fate: Fate::RequestLost };
        assert_eq!(format!("{entry:#}"), "client 1's first request is lost");
        assert_eq!(entry.to_string(), "the request of attempt 1 of client 1 is lost");
    }

    #[test]
    fn the_plain_text_is_the_one_that_tokens_depend_on() {
        assert_eq!(
            calls(0, false).to_string(),
            "client 1 makes 3 calls from 0 ms on, one every 0 ms, for 100 cents and one more each time"
        );
    }
}
