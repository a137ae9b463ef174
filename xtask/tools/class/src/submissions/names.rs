//! Names of submissions: what an instructor recognises, and no two the same.

use std::collections::{BTreeMap, BTreeSet};

use super::shown;

/// Chooses a unique name for each pair of preferred name and full name, in their order. A submission that could not
/// have its preferred name also gets a note that says why.
///
/// If two preferred names differ only in case, or not at all, both submissions get their full names: `alice` and
/// `alice.zip`. If those are the same too, they get numbers. That happens only with names that can't be shown.
pub(crate) fn unique(wishes: &[(String, String)]) -> Vec<(String, Option<String>)> {
    let best: Vec<String> = wishes.iter().map(|(best, _)| fit(best)).collect();
    let mut groups: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for (index, name) in best.iter().enumerate() {
        groups.entry(name.to_lowercase()).or_default().push(index);
    }
    let mut taken: BTreeSet<String> =
        groups.iter().filter(|(_, group)| group.len() == 1).map(|(name, _)| name.clone()).collect();
    let mut names: Vec<(String, Option<String>)> = best.into_iter().map(|name| (name, None)).collect();
    for group in groups.values().filter(|group| group.len() > 1) {
        let fulls: Vec<String> = group.iter().map(|index| fit(&wishes[*index].1)).collect();
        for (index, full) in group.iter().zip(&fulls) {
            let numbered = (2..).map(|number| format!("{full} ({number})"));
            let mut free =
                std::iter::once(full.clone()).chain(numbered).filter(|name| taken.insert(name.to_lowercase()));
            let name = free.next().expect("there are more numbers than names");
            let note = format!("Several submissions have this name: {}.", fulls.join(", "));
            names[*index] = (name, Some(note));
        }
    }
    names
}

fn fit(name: &str) -> String {
    let name = shown(name).trim().to_owned();
    if name.is_empty() { "(no name)".to_owned() } else { name }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named(wishes: &[(&str, &str)]) -> Vec<String> {
        let wishes: Vec<(String, String)> =
            wishes.iter().map(|(best, full)| ((*best).to_owned(), (*full).to_owned())).collect();
        unique(&wishes).into_iter().map(|(name, _)| name).collect()
    }

    #[test]
    fn two_of_the_same_name_both_go_by_their_full_names() {
        assert_eq!(named(&[("a", "a"), ("a", "a.zip"), ("b", "b.zip")]), ["a", "a.zip", "b"]);
        assert_eq!(named(&[("a", "a.tar"), ("A", "A.zip")]), ["a.tar", "A.zip"], "capitals don't tell them apart");
    }

    #[test]
    fn names_that_look_the_same_get_numbers() {
        assert_eq!(named(&[("a\u{1}", "a\u{1}"), ("a\u{2}", "a\u{2}")]), ["a\u{fffd}", "a\u{fffd} (2)"]);
        assert_eq!(named(&[("Ann", "Ann"), ("ann", "ann")]), ["Ann", "ann (2)"]);
        let crossed = [("a (2)", "a (2)"), ("a", "a"), ("A", "A"), ("A.zip", "A.zip.zip"), ("a", "a.zip")];
        assert_eq!(named(&crossed), ["a (2)", "a", "A (3)", "A.zip", "a.zip (2)"]);
    }

    #[test]
    fn a_name_of_nothing_is_one_all_the_same() {
        assert_eq!(named(&[(" ", " "), ("\u{202e}x", "")]), ["(no name)", "\u{fffd}x"]);
    }
}
