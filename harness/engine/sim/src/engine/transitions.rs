//! Schedules the times at which a fault begins and ends.

use super::{Engine, Event};
use crate::fault::{Fault, Span, When, duration_us};

/// How many periods of a repeated fault are scheduled at once. Such a fault may last forever. The order of events within
/// an instant depends on when they were scheduled, so this is more than any scenario has.
const MAX_PERIODS_AHEAD: u64 = 20_000;

impl Engine {
    /// Schedules what the fault with this index does at given times. If it repeats, this many periods are over.
    pub(super) fn schedule_transitions(&mut self, index: u32, periods: u64) {
        match self.faults[index as usize] {
            Fault::Crash { when: When::At(at_ms), .. } => self.push(duration_us(at_ms), Event::Crash { fault: index }),
            Fault::Crash { when: When::Every(period_ms, span), .. } => {
                for at_ms in self.next_periods_ms(index, span, period_ms, periods) {
                    self.push(duration_us(at_ms), Event::Crash { fault: index });
                }
            }
            Fault::Jump { at_ms, .. } => {
                self.push(duration_us(at_ms), Event::FaultTransition { fault: index, begins: true });
            }
            Fault::Flapping { period_ms: active_ms @ inactive_ms, span, .. }
            | Fault::Stutter { still_ms: active_ms, going_ms: inactive_ms, span, .. } => {
                for at_ms in self.next_periods_ms(index, span, active_ms.saturating_add(inactive_ms), periods) {
                    self.schedule_span(index, Span::new(at_ms, at_ms.saturating_add(active_ms).min(span.until_ms)));
                }
            }
            ref fault => {
                let span = fault.span().expect("the other faults that come here have a span");
                self.schedule_span(index, span);
            }
        }
    }

    fn schedule_span(&mut self, fault: u32, Span { from_ms, until_ms }: Span) {
        self.push(duration_us(from_ms), Event::FaultTransition { fault, begins: true });
        self.push(duration_us(until_ms.max(from_ms)), Event::FaultTransition { fault, begins: false });
    }

    /// When the next periods of a repeated fault begin, after so many. If more follow, that is scheduled.
    fn next_periods_ms(&mut self, fault: u32, span: Span, period_ms: u64, periods: u64) -> Vec<u64> {
        let start_ms = |period: u64| span.from_ms.saturating_add(period.saturating_mul(period_ms.max(1)));
        let is_in_span = |at_ms: &u64| duration_us(*at_ms) < duration_us(span.until_ms);
        let later = periods + MAX_PERIODS_AHEAD;
        if is_in_span(&start_ms(later)) {
            self.push(duration_us(start_ms(later)), Event::MorePeriods { fault, periods: later });
        }
        (periods..later).map(start_ms).take_while(is_in_span).collect()
    }
}
