//! What differs between two `Debug` texts of a node's state, or of a value on its disk.

use report::debug_text::{DebugStruct, collection, is_name_char, key_and_value, name_and_value};

use super::lane_names::is_node_name;
use super::values::{counted, with_items, with_short_escapes, without_field_names};
use crate::canvas::clipped;

/// The collections in a value of more characters than this are shortened.
const MAX_VALUE_CHARS: usize = 100;

/// Only this much of a value is read.
const MAX_VALUE_BYTES: usize = 32_000;

/// A collection of at most this many characters is shown whole when it changes.
const MAX_WHOLE_CHARS: usize = 18;

/// A longer list is shown by its first and last items.
const MAX_ITEMS: usize = 6;

/// A number with more digits is most often random, and is shown by its last ones. A fraction is shown by its first.
const MAX_DIGITS: usize = 16;
const MAX_FRACTION_DIGITS: usize = 8;
const LAST_DIGITS: usize = 4;

/// A number this close to a power of two stays whole, because its size is the point.
const NEAR_A_LIMIT: u128 = 1_000;

/// The text with each long number cut to its last digits.
pub(super) fn with_short_numbers(text: &str) -> String {
    let is_a_limit = |number: u128| (0..=64).any(|power| number.abs_diff(1 << power) <= NEAR_A_LIMIT);
    let letters: Vec<char> = text.chars().collect();
    let mut out = String::new();
    for run in letters.chunk_by(|one, next| one.is_ascii_digit() == next.is_ascii_digit()).map(String::from_iter) {
        let is_fraction = out.strip_suffix('.').is_some_and(|rest| rest.ends_with(|it: char| it.is_ascii_digit()));
        let max_digits = if is_fraction { MAX_FRACTION_DIGITS } else { MAX_DIGITS };
        out += &match run.len() > max_digits && run.parse().is_ok_and(|number| !is_a_limit(number)) {
            true if is_fraction => format!("{}…", &run[..LAST_DIGITS]),
            true => format!("…{}", &run[run.len() - LAST_DIGITS..]),
            false => run,
        };
    }
    out
}

/// A value as a step shows it.
pub(super) fn shown(value: &str) -> String {
    fitted(value, MAX_VALUE_CHARS, 0)
}

/// A message or a timer as a step shows it, in a run of this many nodes. In a long one, only the first item of each list
/// has the names of its fields.
pub(super) fn message(label: &str, nodes: usize) -> String {
    let text = fitted(label, MAX_VALUE_CHARS, nodes);
    let with_names_once = |_, mut items: Vec<String>| {
        let name = |item: &str| DebugStruct::parse(item.trim_start()).map(|parsed| parsed.name.to_owned());
        let first = name(&items[0]);
        let alike = items.iter_mut().skip(1).filter(|item| first.is_some() && name(item) == first);
        alike.for_each(|item| *item = without_field_names(item));
        items
    };
    if text.chars().count() > MAX_VALUE_CHARS / 2 { with_items(&text, &with_names_once) } else { text }
}

/// A value in about this many characters, if shortening its collections can achieve that. The names of fields stay, and
/// so does every item of a collection that has one for each of this many nodes, or for each of the others.
pub(super) fn fitted(value: &str, max_chars: usize, nodes: usize) -> String {
    let value = with_short_numbers(&with_short_escapes(&clipped(value, MAX_VALUE_BYTES)));
    let with_at_most = |max_items: usize| {
        with_items(&value, &|count, mut items| {
            let is_keyed_by_nodes =
                items.iter().all(|item| is_node_name(item.split(':').next().unwrap_or(item).trim()));
            let is_per_node = count == nodes || count + 1 == nodes || is_keyed_by_nodes;
            if items.len() > max_items.saturating_add(1) && !is_per_node {
                items.splice(max_items / 2..items.len() - max_items.div_ceil(2), [" …".to_owned()]);
            }
            items
        })
    };
    let mut forms = [12, 8, 4].into_iter().map(with_at_most);
    forms.find(|text| text.chars().count() <= max_chars).unwrap_or_else(|| with_at_most(2))
}

/// Whether a text is only the beginning of a state or a value that was too large to record.
pub(super) fn is_cut(text: &str) -> bool {
    text.ends_with('…')
}

/// Items with commas between them. Equal ones that follow each other are counted, and a long list loses its middle.
pub(super) fn listed(items: impl IntoIterator<Item = String>) -> String {
    let items = Vec::from_iter(items);
    let once = |same: &[String]| if same.len() > 1 { format!("{} ×{}", same[0], same.len()) } else { same[0].clone() };
    let mut items: Vec<String> = items.chunk_by(|one, next| one == next).map(once).collect();
    if items.len() > MAX_ITEMS {
        items.splice(MAX_ITEMS / 2..items.len() - MAX_ITEMS / 2, ["…".to_owned()]);
    }
    items.join(", ")
}

/// The path of a part of the value at `path`.
fn below(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}

/// The name of a struct, and its fields.
fn fields_of(text: &str) -> Option<(&str, Vec<(&str, &str)>)> {
    let parsed = DebugStruct::parse(text)?;
    Some((parsed.name, parsed.fields.iter().filter_map(|field| name_and_value(field)).collect()))
}

/// The innermost fields of a state, each with its path.
pub(super) fn leaves<'a>(path: &str, text: &'a str) -> Vec<(String, &'a str)> {
    match fields_of(text).filter(|(_, fields)| !fields.is_empty()) {
        Some((_, fields)) => fields.into_iter().flat_map(|(name, value)| leaves(&below(path, name), value)).collect(),
        None => vec![(path.to_owned(), text)],
    }
}

/// Each change within the value at `path`, such as `term: 1 → 2`.
pub(crate) fn changes(path: &str, before: &str, after: &str) -> Vec<String> {
    if before == after {
        return Vec::new();
    }
    if is_cut(before) || is_cut(after) {
        return of_cut_value(path, before, after);
    }
    let of_parts = of_struct(path, before, after)
        .or_else(|| of_collection(path, before, after))
        .or_else(|| of_wrapper(path, before, after));
    of_parts.filter(|changes| !changes.is_empty()).unwrap_or_else(|| {
        let name = if path.is_empty() { String::new() } else { format!("{path}: ") };
        vec![format!("{name}{} → {}", shown(before), shown(after))]
    })
}

/// The changes that can be seen in the beginnings of two values.
fn of_cut_value(path: &str, before: &str, after: &str) -> Vec<String> {
    if let (Some((old_name, old)), Some((name, new))) = (fields_of(before), fields_of(after))
        && old_name == name
    {
        let fields = old.iter().zip(&new).filter(|((old_name, _), (name, _))| old_name == name);
        return fields.flat_map(|((name, old), (_, new))| changes(&below(path, name), old, new)).collect();
    }
    // A cut may drop the last digits of a number, so only the common length is compared.
    let [old, new] = [before, after].map(|text| text.trim_end_matches('…'));
    let name = if path.is_empty() { "the state" } else { path };
    Vec::from_iter((!old.starts_with(new) && !new.starts_with(old)).then(|| format!("{name} changes")))
}

fn of_struct(path: &str, before: &str, after: &str) -> Option<Vec<String>> {
    let (old_name, old) = fields_of(before)?;
    let (name, new) = fields_of(after)?;
    let is_alike = old_name == name && old.iter().map(|(name, _)| name).eq(new.iter().map(|(name, _)| name));
    let of_field = |((name, old), (_, new)): (&(&str, &str), &(&str, &str))| changes(&below(path, name), old, new);
    is_alike.then(|| old.iter().zip(&new).flat_map(of_field).collect())
}

/// A long value such as `Journal([…])` changes by what it holds.
fn of_wrapper(path: &str, before: &str, after: &str) -> Option<Vec<String>> {
    let [(old_name, old), (name, new)] = [wrapped(before)?, wrapped(after)?];
    // The name may be that of a variant.
    let field = path.split(" (").next().unwrap_or(path);
    let path = if name == "Some" || path.is_empty() { path.to_owned() } else { format!("{field} ({name})") };
    (old_name == name && !is_short(before, after)).then(|| changes(&path, old, new))
}

/// The name of a tuple with one field, and that field.
fn wrapped(text: &str) -> Option<(&str, &str)> {
    let (name, rest) = text.split_once('(').filter(|(name, _)| !name.is_empty() && name.chars().all(is_name_char))?;
    let inside = rest.strip_suffix(')')?;
    (collection(&format!("[{inside}]"))?.len() == 1).then_some((name, inside))
}

fn is_short(before: &str, after: &str) -> bool {
    // It takes milliseconds to shorten a large value, and its beginning most often shows that it is too long. The
    // beginning gets more room, because its numbers are whole and the item at the cut is not counted with its equals.
    let may_be_short = |value| counted(&clipped(value, MAX_VALUE_CHARS)).chars().count() <= 3 * MAX_WHOLE_CHARS;
    [before, after].into_iter().all(|value| may_be_short(value) && shown(value).chars().count() <= MAX_WHOLE_CHARS)
}

fn of_collection(path: &str, before: &str, after: &str) -> Option<Vec<String>> {
    let old = collection(before)?;
    let new = collection(after)?;
    if is_short(before, after) {
        return None;
    }
    let keys = |items: &[&'_ str]| items.iter().all(|item| key_and_value(item).is_some());
    Some(match after.starts_with('[') {
        true => of_list(path, &old, &new),
        false if keys(&old) && keys(&new) => of_map(path, &old, &new),
        false => of_set(path, &old, &new),
    })
}

fn of_set(path: &str, old: &[&str], new: &[&str]) -> Vec<String> {
    let lacking = |items: &[&str], others: &[&str]| shown_all(items.iter().filter(|it| !others.contains(it)));
    lost_and_gained(path, lacking(old, new), lacking(new, old))
}

/// Whether items ascend without repetition, as numbers or as texts.
fn is_ascending(items: &[&str]) -> bool {
    items.is_sorted_by(|one, next| (one.len(), one) < (next.len(), next)) || items.is_sorted_by(|one, next| one < next)
}

fn of_list(path: &str, old: &[&str], new: &[&str]) -> Vec<String> {
    if old.len() == new.len() {
        return of_items(path, old, new);
    }
    // A set on the disk looks like a sorted list, and a new item in its middle moves all that follow.
    if is_ascending(old) && is_ascending(new) {
        return of_set(path, old, new);
    }
    let same = old.iter().zip(new).take_while(|(old, new)| old == new).count();
    match same == 0 && old.ends_with(new) {
        true => lost_and_gained(path, shown_all(old[..old.len() - new.len()].iter()), Vec::new()),
        false => lost_and_gained(path, shown_all(old[same..].iter()), shown_all(new[same..].iter())),
    }
}

/// The changes of items that have kept their places. Items that change alike are named together.
fn of_items(path: &str, old: &[&str], new: &[&str]) -> Vec<String> {
    struct Group<'a> {
        indices: Vec<String>,
        change: Vec<String>,
        first: (&'a str, &'a str),
    }
    let mut groups: Vec<Group<'_>> = Vec::new();
    for (index, (old, new)) in old.iter().zip(new).enumerate().filter(|(_, (old, new))| old != new) {
        let change = changes(path, old, new);
        match groups.iter_mut().find(|group| group.change == change) {
            Some(group) => group.indices.push(index.to_string()),
            None => groups.push(Group { indices: vec![index.to_string()], change, first: (old, new) }),
        }
    }
    let told = |Group { indices, first: (old, new), .. }| changes(&format!("{path}[{}]", listed(indices)), old, new);
    groups.into_iter().flat_map(told).collect()
}

fn of_map(path: &str, old: &[&str], new: &[&str]) -> Vec<String> {
    let entries = |items: &[&'_ str]| -> Vec<(String, String)> {
        items.iter().filter_map(|item| key_and_value(item)).map(|(key, value)| (key.into(), value.into())).collect()
    };
    let [old, new] = [old, new].map(entries);
    let mut all = Vec::new();
    for (key, value) in &new {
        let place = format!("{path}[{}]", shown(key));
        match old.iter().find(|(other, _)| other == key) {
            Some((_, before)) => all.extend(changes(&place, before, value)),
            None => all.push(format!("{place} = {}", shown(value))),
        }
    }
    let gone = old.iter().filter(|(key, _)| new.iter().all(|(other, _)| other != key));
    all.extend(lost_and_gained(path, gone.map(|(key, _)| shown(key)).collect(), Vec::new()));
    all
}

fn shown_all<'a>(items: impl Iterator<Item = &'a &'a str>) -> Vec<String> {
    items.map(|item| shown(item)).collect()
}

fn lost_and_gained(path: &str, lost: Vec<String>, gained: Vec<String>) -> Vec<String> {
    let told = [("loses", lost), ("gains", gained)].into_iter().filter(|(_, items)| !items.is_empty());
    told.map(|(verb, items)| format!("{path} {verb} {}", listed(items))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_innermost_fields_that_differ_are_named() {
        let state = |term, vote| format!("Node {{ id: n1, ballot: Ballot {{ term: {term}, vote: {vote} }} }}");
        assert_eq!(changes("", &state(1, "None"), &state(1, "Some(n2)")), ["ballot.vote: None → Some(n2)"]);
        assert!(changes("", &state(1, "None"), &state(1, "None")).is_empty());
    }

    #[test]
    fn a_short_collection_is_shown_whole_and_a_long_one_by_what_differs() {
        assert_eq!(changes("votes", "{n3}", "{n3, n5}"), ["votes: {n3} → {n3, n5}"]);
        let log = |last: &str| format!("[\"the first entry\", \"the second\"{last}]");
        assert_eq!(changes("log", &log(""), &log(", \"x\"")), ["log gains \"x\""]);
        assert_eq!(changes("log", &log(", 1, 2"), &log(", 3")), ["log loses 1, 2", "log gains 3"]);
        let peers = |next: [u8; 3]| format!("[{}]", next.map(|next| format!("Progress {{ next: {next} }}")).join(", "));
        assert_eq!(changes("peers", &peers([1, 1, 1]), &peers([2, 1, 2])), ["peers[0, 2].next: 1 → 2"]);
        assert_eq!(changes("peers", "[]", &peers([1, 1, 1])), ["peers gains Progress { next: 1 } ×3"]);
        let map = |more: &str| format!("{{n1: At {{ ms: 1000000 }}, n2: At {{ ms: 2000000 }}{more}}}");
        assert_eq!(
            changes("seen", &map(", n3: 1, n4: 1"), &map(", n3: 2, n5: 7")),
            ["seen[n3]: 1 → 2", "seen[n5] = 7", "seen loses n4"]
        );
    }

    #[test]
    fn a_sorted_list_changes_like_a_set_and_any_other_from_its_first_difference_on() {
        assert_eq!(
            changes("values", "[4, 8, 78, 115, 230]", "[4, 8, 45, 78, 115, 120, 230]"),
            ["values gains 45, 120"]
        );
        assert_eq!(
            changes("queue", "[900, 800, 700, 600]", "[900, 800, 700, 45, 600]"),
            ["queue loses 600", "queue gains 45, 600"]
        );
    }

    #[test]
    fn a_long_value_in_a_wrapper_is_shown_by_what_differs() {
        let journal = |last: &str| format!("Service(Journal([(Book, 1), (Book, 2){last}]))");
        assert_eq!(
            changes("service", &journal(""), &journal(", (Cancel, 2), (Cancel, 1)")),
            ["service (Journal) gains (Cancel, 2), (Cancel, 1)"]
        );
        assert_eq!(changes("vote", "Some(n1)", "Some(n2)"), ["vote: Some(n1) → Some(n2)"]);
    }

    #[test]
    fn a_field_that_is_cut_short_has_changed_only_if_its_beginning_has() {
        let state = |beats, table| format!("Node {{ beats: {beats}, table: [{table}…");
        assert_eq!(changes("", &state(9, "1, 2, 3"), &state(10, "1, 2, ")), ["beats: 9 → 10"]);
        assert_eq!(changes("", &state(9, "1, 2, 3"), &state(9, "1, 7, 3")), ["table changes"]);
    }

    #[test]
    fn a_long_collection_loses_its_middle_unless_it_has_an_item_for_each_node() {
        let log = format!("[{}]", [1, 2, 3, 4].map(|term| format!("Entry {{ term: {term} }}")).join(", "));
        assert_eq!([fitted(&log, 80, 3), fitted(&log, 40, 4), fitted(&log, 40, 5)], [log.as_str(); 3]);
        assert_eq!(fitted(&format!("Some({log})"), 40, 3), "Some([Entry { term: 1 }, …, Entry { term: 4 }])");
        assert_eq!(fitted("{n1: 1, n2: 2, n4: 4, n9: 9}", 5, 30), "{n1: 1, n2: 2, n4: 4, n9: 9}");
        assert_eq!(message(&log, 3), "[Entry { term: 1 }, Entry(2), Entry(3), Entry(4)]");
    }

    #[test]
    fn a_change_of_variant_shows_both_values_and_a_random_number_its_last_digits() {
        assert_eq!(changes("", "Up { id: 9109525823767038820 }", "Down"), ["Up { id: …8820 } → Down"]);
        assert_eq!(changes("", "5.714285714285714", "0.5"), ["5.7142… → 0.5"]);
        assert_eq!(changes("", "4294967295", "0"), ["4294967295 → 0"]);
    }
}
