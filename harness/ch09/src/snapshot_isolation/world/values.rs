//! The values that transactions write. Each is a list of the starts of its writers, separated by white space.

use crate::snapshot_isolation::contract::Time;

/// The epoch of the runs in which a later value may be the smaller string. In all others, each value begins with the
/// one before it, and so is greater.
pub const ANY_ORDER_EPOCH: u64 = 1_000;

/// The value with one more start at its end, in a run whose timestamps begin after `epoch`.
pub fn appended(value: &str, Time(start): Time, epoch: u64) -> String {
    // Any string is a value, even one with many lines. Such values are hard to read, so only the runs with large
    // timestamps have them.
    let separator = if start <= u64::from(u32::MAX) { ' ' } else { '\n' };
    // A space sorts before every digit, so every second value is smaller than the one before it.
    let is_smaller = epoch == ANY_ORDER_EPOCH && value.split_whitespace().count() % 2 == 1;
    let indent = if is_smaller { " " } else { "" };
    format!("{indent}{}", format!("{value}{separator}{start}").trim_start())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_fall_and_rise_in_one_epoch_and_only_rise_in_the_others() {
        let values = |epoch| {
            let first = appended("", Time(1), epoch);
            let second = appended(&first, Time(2), epoch);
            let third = appended(&second, Time(3), epoch);
            [first, second, third]
        };
        assert_eq!(values(ANY_ORDER_EPOCH), ["1", " 1 2", "1 2 3"]);
        assert_eq!(values(0), ["1", "1 2", "1 2 3"]);
    }
}
