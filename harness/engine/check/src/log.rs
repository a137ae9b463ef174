//! Replicated logs: what must be the same on all nodes (Ongaro and Ousterhout 2014, "In Search of an Understandable
//! Consensus Algorithm", figure 3).

use std::collections::BTreeMap;

use crate::violation::{Rule, Violation};

/// The log of a node, or the part of it that it still has, as it was seen at some time.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Log<T, C> {
    /// The index of the first of `entries`.
    pub first_index: u64,
    /// Term and command of each entry, without gaps.
    pub entries: Vec<(T, C)>,
}

/// Log matching: if two logs contain an entry with the same index and term, they are the same up to that entry.
///
/// This also applies to two logs of the same node at different times, because an index and a term always identify the
/// same entry. The check takes one pass. It is enough that an index and a term always have the same command and always
/// follow the same term; the rest follows by induction.
pub fn matching<T: Ord, C: PartialEq>(logs: &[Log<T, C>]) -> Result<(), Violation> {
    // By index and term: the command and the log it was seen in; the previous term and the log it was seen in.
    let mut commands: BTreeMap<(u64, &T), (&C, usize)> = BTreeMap::new();
    let mut terms_before: BTreeMap<(u64, &T), (&T, usize)> = BTreeMap::new();
    for (position, log) in logs.iter().enumerate() {
        let mut before = None;
        for (index, (term, command)) in (log.first_index..).zip(&log.entries) {
            if let Some(before) = before {
                let (known, seen_in) = *terms_before.entry((index, term)).or_insert((before, position));
                if known != before {
                    return Err(Violation::new(Rule::LogMatching { index: index - 1 }, position, seen_in));
                }
            }
            let (known, seen_in) = *commands.entry((index, term)).or_insert((command, position));
            if known != command {
                return Err(Violation::new(Rule::LogMatching { index }, position, seen_in));
            }
            before = Some(term);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `1a 1b 2c` from `first_index` on.
    fn log(first_index: u64, entries: &str) -> Log<char, String> {
        let entry = |entry: &str| (entry.chars().next().unwrap(), entry[1..].to_owned());
        Log { first_index, entries: entries.split_whitespace().map(entry).collect() }
    }

    #[test]
    fn logs_may_part_and_be_of_different_lengths() {
        let logs = [log(1, "1a 1b 2c 2d"), log(1, "1a 1b 3e"), log(1, ""), log(1, "1a"), log(3, "2c 2d 4f")];
        assert_eq!(matching(&logs), Ok(()));
    }

    #[test]
    fn the_same_index_and_term_name_the_same_command() {
        let logs = [log(1, "1a 1b"), log(1, "1a"), log(1, "1a 1c")];
        assert_eq!(matching(&logs), Err(Violation::new(Rule::LogMatching { index: 2 }, 2, 0)));
    }

    #[test]
    fn logs_that_meet_again_after_they_parted_do_not_match() {
        let logs = [log(1, "1a 1b 3d"), log(1, "1a 2c"), log(1, "1a 2c 3d")];
        assert_eq!(matching(&logs), Err(Violation::new(Rule::LogMatching { index: 2 }, 2, 0)));
    }

    #[test]
    fn a_log_whose_beginning_was_dropped_is_compared_from_there_on() {
        assert_eq!(matching(&[log(1, "1a 1b 3d"), log(3, "3d 3e")]), Ok(()));
        let differs = matching(&[log(1, "1a 1b 3d 3e"), log(3, "2c 3e")]);
        assert_eq!(differs, Err(Violation::new(Rule::LogMatching { index: 3 }, 1, 0)));
    }
}
