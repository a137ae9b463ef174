//! Whether a merged TOML file means what both sides meant.
//!
//! A line of TOML takes its meaning from the header above it. So a merge can keep every line, and still move a key into
//! another table. This module compares the values instead.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use toml::{Table, Value};

use super::{Texts, by_lines};

/// The keys that tell the tables of an array apart, as in `[[chapter]]` and `[[bin]]`.
const NAMING_KEYS: [&str; 2] = ["id", "name"];

/// Which of the user's changes a merge has to have. It always needs all those of the course.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Keep {
    All,
    /// After a conflict some are missing. The others must still mean what they did.
    Any,
}

/// The values of the three texts of a merge.
pub(super) struct Meaning([Value; 3]);

/// What the base, the user, the new version and the merge have in one place.
type Versions<'a> = [Option<&'a Value>; 4];

/// A key or an entry of an array that is wrong in the merge.
struct Damage {
    path: Vec<String>,
    /// Whether the user's file has it at this path.
    is_in_mine: bool,
}

impl Damage {
    fn new(is_in_mine: bool) -> Self {
        Damage { path: Vec::new(), is_in_mine }
    }

    fn in_key(mut self, key: &str) -> Self {
        self.path.insert(0, key.to_owned());
        self
    }

    fn in_entry(self, entry: &Value) -> Self {
        name(entry).into_iter().fold(self, Damage::in_key)
    }
}

pub(super) fn parse(text: &str) -> Option<Value> {
    text.parse().ok().map(Value::Table)
}

impl Meaning {
    /// `None` unless all three are valid TOML.
    pub(super) fn of(texts: Texts<'_>) -> Option<Self> {
        Some(Meaning([parse(texts.base)?, parse(texts.mine)?, parse(texts.new)?]))
    }

    /// The full path of a key that the merge has lost, moved or changed.
    pub(super) fn damaged_key(&self, merged: &Value, keep: Keep) -> Option<String> {
        let [base, mine, new] = &self.0;
        compare([base, mine, new, merged].map(Some), keep).err().map(|damage| damage.path.join("."))
    }
}

fn compare(versions: Versions<'_>, keep: Keep) -> Result<(), Damage> {
    let [base, mine, new, merged] = versions;
    let meant = if mine == base { Some(new) } else { (new == base || new == mine).then_some(mine) };
    if meant == Some(merged) || keep == Keep::Any && merged == new {
        return Ok(());
    }
    let damage = || Damage::new(mine.is_some());
    if let Some(tables) = all_as(versions, Value::as_table) {
        compare_tables(tables, keep)?;
    } else if let Some(arrays) = all_as(versions, Value::as_array) {
        compare_arrays(arrays.map(|array| array.map_or(&[][..], Vec::as_slice)), keep)?;
    } else if let Some([Some(base), Some(mine), Some(new), Some(merged)]) = all_as(versions, Value::as_str) {
        // Each side may have changed other lines of a long string.
        let both = by_lines(Texts { base, mine, new }, false);
        return if both.conflict_line.is_none() && both.text() == merged { Ok(()) } else { Err(damage()) };
    } else {
        return Err(damage());
    }
    // The parts are right. What only one side has changed can still differ in their order, or in an empty table.
    if meant.is_some() && keep == Keep::All { Err(damage()) } else { Ok(()) }
}

/// The versions as one type, if all that exist have it.
fn all_as<'a, T: Copy>(versions: Versions<'a>, cast: fn(&'a Value) -> Option<T>) -> Option<[Option<T>; 4]> {
    versions.iter().flatten().all(|value| cast(value).is_some()).then(|| versions.map(|value| value.and_then(cast)))
}

fn compare_tables(tables: [Option<&Table>; 4], keep: Keep) -> Result<(), Damage> {
    let keys = BTreeSet::from_iter(tables.into_iter().flatten().flat_map(Table::keys));
    let damage_at = |key: &String| Some(compare(tables.map(|table| table?.get(key)), keep).err()?.in_key(key));
    // A key that has moved is wrong in two places, and the user knows only one of them.
    keys.into_iter().filter_map(damage_at).min_by_key(|damage| !damage.is_in_mine).map_or(Ok(()), Err)
}

fn compare_arrays([base, mine, new, merged]: [&[Value]; 4], keep: Keep) -> Result<(), Damage> {
    let [mine, new, mut merged] = [mine, new, merged].map(|side| Entries::of(base, side));
    for (index, entry) in base.iter().enumerate() {
        compare([Some(entry), mine.kept[index], new.kept[index], merged.kept[index]], keep)
            .map_err(|damage| damage.in_entry(entry))?;
    }
    let mut only_mine = mine.added;
    for entry in new.added {
        take(&mut only_mine, entry);
        take(&mut merged.added, entry).ok_or_else(|| Damage::new(false).in_entry(entry))?;
    }
    for entry in only_mine {
        if take(&mut merged.added, entry).is_none() && keep == Keep::All {
            return Err(Damage::new(true).in_entry(entry));
        }
    }
    merged.added.first().map_or(Ok(()), |entry| Err(Damage::new(false).in_entry(entry)))
}

fn take<'a>(entries: &mut Vec<&'a Value>, entry: &Value) -> Option<&'a Value> {
    entries.iter().position(|it| *it == entry).map(|index| entries.remove(index))
}

fn name(entry: &Value) -> Option<&str> {
    NAMING_KEYS.iter().find_map(|key| entry.get(key)?.as_str())
}

/// What one side has made of an array.
struct Entries<'a> {
    /// What has become of each entry of the base.
    kept: Vec<Option<&'a Value>>,
    added: Vec<&'a Value>,
}

impl<'a> Entries<'a> {
    fn of(base: &[Value], side: &'a [Value]) -> Self {
        let mut added = Vec::from_iter(side);
        let mut kept = Vec::from_iter(base.iter().map(|entry| take(&mut added, entry)));
        for (entry, kept) in base.iter().zip(&mut kept).filter(|(_, kept)| kept.is_none()) {
            let alike = added.iter().enumerate().filter_map(|(index, it)| Some((Reverse(likeness(entry, it)?), index)));
            *kept = alike.min().map(|(_, index)| added.remove(index));
        }
        Entries { kept, added }
    }
}

/// How many parts two entries have in common, if one may be a changed version of the other. A table with another name is
/// another table.
fn likeness(one: &Value, other: &Value) -> Option<usize> {
    let common = match (one, other) {
        (Value::Table(one), Value::Table(other)) => one.iter().filter(|(key, it)| other.get(*key) == Some(it)).count(),
        (Value::Array(one), Value::Array(other)) => one.iter().filter(|it| other.contains(it)).count(),
        (Value::String(one), Value::String(other)) if one.contains('\n') => {
            one.lines().filter(|line| other.lines().any(|it| it == *line)).count()
        }
        _ => 0,
    };
    (common > 0 && name(one) == name(other)).then_some(common)
}
