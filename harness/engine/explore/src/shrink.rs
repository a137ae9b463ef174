//! Removes entries from a failing schedule until no more can be removed.
//!
//! This is delta debugging (Zeller and Hildebrandt 2002, *ddmin*). It removes large pieces first, then smaller and
//! smaller ones, and finally single entries until a whole round removes nothing. The result is 1-minimal: without any
//! one of its entries it no longer fails. The order is kept, because entries are reported in the order in which they
//! take effect.

use std::collections::BTreeSet;
use std::iter::successors;

use sim::digest::digest;

/// A minimal subset of `0..len`, in order, for which `fails` still returns true.
///
/// The full set is assumed to fail. The number of calls is a few times `len`² in the worst case, and near `len` in
/// practice.
pub fn shrink(len: usize, mut fails: impl FnMut(&[usize]) -> bool) -> Vec<usize> {
    let mut kept: Vec<usize> = (0..len).collect();
    if kept.is_empty() || fails(&[]) {
        return Vec::new();
    }
    // Different rounds can come to the same subset. Each call of `fails` is a whole run, so none is tried twice.
    let mut tried = BTreeSet::new();
    let mut piece = len.div_ceil(2);
    loop {
        let before = kept.len();
        let mut start = 0;
        while start < kept.len() {
            let end = (start + piece).min(kept.len());
            let rest: Vec<usize> = kept[..start].iter().chain(&kept[end..]).copied().collect();
            if !rest.is_empty() && tried.insert(digest(&rest)) && fails(&rest) {
                kept = rest;
            } else {
                start = end;
            }
        }
        if piece > 1 {
            piece = piece.div_ceil(2);
        } else if kept.len() == before {
            return kept;
        }
    }
}

/// A longer list tests a limit, so its failure needs most of it, and each try would be slow.
const MAX_SHORTENED_LEN: usize = 64;

/// The list without one of its halves, then without one of its quarters, and so on down to single items. None of the
/// results is empty, and a very long list has none. This is meant for [`Property::simpler`](crate::property::Property),
/// so tokens rely on the order.
pub fn shorter_lists<T: Clone>(list: &[T]) -> Vec<Vec<T>> {
    if !(2..=MAX_SHORTENED_LEN).contains(&list.len()) {
        return Vec::new();
    }
    let pieces = successors(Some(list.len() / 2), |piece| (*piece > 1).then_some(piece / 2));
    let without = |start: usize, piece: usize| [&list[..start], &list[list.len().min(start + piece)..]].concat();
    pieces.flat_map(|piece| (0..list.len()).step_by(piece).map(move |start| without(start, piece))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shorter_lists_lack_large_pieces_first_and_are_never_empty() {
        let texts = |text: &str| Vec::from_iter(shorter_lists(text.as_bytes()).into_iter().flat_map(String::from_utf8));
        assert_eq!(texts("abcde"), ["cde", "abe", "abcd", "bcde", "acde", "abde", "abce", "abcd"]);
        assert!(texts("a").is_empty() && texts(&"a".repeat(MAX_SHORTENED_LEN + 1)).is_empty());
    }

    #[test]
    fn what_is_left_is_what_is_needed() {
        for needed in [vec![], vec![0], vec![19], vec![3, 4], vec![0, 7, 19]] {
            let kept = shrink(20, |kept| needed.iter().all(|index| kept.contains(index)));
            assert_eq!(kept, needed);
        }
    }

    #[test]
    fn no_single_entry_can_be_left_out_of_the_rest() {
        let fails = |kept: &[usize]| kept.iter().filter(|index| **index % 3 == 0).count() >= 2;
        let kept = shrink(30, fails);
        assert!(fails(&kept));
        for index in 0..kept.len() {
            let mut without = kept.clone();
            without.remove(index);
            assert!(!fails(&without), "{kept:?} without entry {index}");
        }
    }

    #[test]
    fn no_question_is_asked_twice() {
        let mut asked = BTreeSet::new();
        shrink(20, |kept| {
            assert!(asked.insert(kept.to_vec()), "{kept:?}");
            [1, 7, 12, 19].iter().all(|index| kept.contains(index))
        });
    }

    #[test]
    fn few_questions_are_asked_about_a_long_schedule() {
        let mut questions = 0;
        shrink(1000, |kept| {
            questions += 1;
            kept.contains(&500)
        });
        assert_eq!(questions, 20);
    }
}
