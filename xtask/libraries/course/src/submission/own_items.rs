//! The items that a student has added to a chapter's `lib.rs`.
//!
//! An exercise that needs none of them gets none. Otherwise it gets all, because names don't show which `impl` or which
//! import of a trait is used. Only what needs another exercise, or a file that is missing, is left out, unless the
//! exercise reaches it by name.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::modules::{Place, declared_files, names_from_crate_root};
use super::words::{Words, attributes, group_length, item_length, without_visibility};
use super::{Read, cfg};

/// A name that an item defines or mentions. A variable may have the name of a module, so the two are kept apart.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Name {
    Module(String),
    Macro(String),
    Other(String),
}

const KINDS: [fn(String) -> Name; 3] = [Name::Module, Name::Macro, Name::Other];

/// What the files of an exercise may need from the root of their crate.
#[derive(Default)]
pub(super) struct Needs {
    /// The names after `crate::` that are files.
    pub files: BTreeSet<String>,
    /// All names after `crate::`.
    from_root: BTreeSet<String>,
    /// The macros that are called, and all names in the files that have `use crate::*`.
    unqualified: BTreeSet<Name>,
    /// The names before `::`, which may be crates.
    prefixes: BTreeSet<String>,
}

impl Needs {
    /// Adds the needs of a source from which `depth` times `super` leads to the root.
    pub(super) fn add(&mut self, words: &[&str], depth: usize) {
        let from_root = names_from_crate_root(words, depth);
        if from_root.contains("*") {
            self.unqualified.extend(mentions(words));
        }
        self.from_root.extend(from_root.into_iter().map(str::to_owned));
        for at in 0..words.len() {
            match &words[at..] {
                [name, "!", "(" | "[" | "{", ..] => drop(self.unqualified.insert(Name::Macro((*name).to_owned()))),
                [name, "::", ..] => drop(self.prefixes.insert((*name).to_owned())),
                _ => {}
            }
        }
    }

    fn names(&self) -> BTreeSet<Name> {
        let from_root = self.from_root.iter().flat_map(|name| KINDS.map(|kind| kind(name.clone())));
        from_root.chain(self.unqualified.iter().cloned()).collect()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// The line with which the course declares another exercise.
    Exercise,
    /// An item that `cfg` turns off, or a module without a file.
    Absent,
    /// `mod util;`, without a `#[path]`.
    File,
    /// `extern crate`, which all modules see.
    Crate {
        has_macro_use: bool,
    },
    /// A call of a macro or a `use` with `*`, which may define any name.
    Open,
    Other,
}

struct Item {
    /// Its bytes in `lib.rs`.
    span: Range<usize>,
    kind: Kind,
    defines: Vec<Name>,
    mentions: BTreeSet<Name>,
    /// If it is an `impl`, the names before its block.
    header: BTreeSet<Name>,
    /// Whether it is or has an `impl`.
    has_impl: bool,
}

/// The text of `root` with only the items that are compiled for the exercise, each in its own line. `None` if there are none.
/// The files of its modules are read until they have `max_bytes` together.
pub(super) fn needed(root: &str, exercise: &str, needs: &Needs, max_bytes: u64, read: Read<'_>) -> Option<String> {
    let mut items = items(root, exercise);
    look_into_modules(&mut items, root, exercise, max_bytes, read);
    let is_present = |item: &&Item| item.kind != Kind::Absent;
    let present: BTreeSet<Name> = items.iter().filter(is_present).flat_map(|item| item.defines.clone()).collect();
    // Of two versions of an item, `cfg` has chosen the other.
    items.retain(|item| item.kind != Kind::Absent || item.defines.iter().any(|name| !present.contains(name)));
    if !is_any_needed(&items, exercise, needs) {
        return None;
    }
    let mut text = String::new();
    let mut end = 0;
    for item in chosen(&items, exercise, needs) {
        let lines = root[end..item.span.start].matches('\n').count();
        text += &if lines == 0 && end > 0 { " ".to_owned() } else { "\n".repeat(lines) };
        text += &root[item.span.clone()];
        end = item.span.end;
    }
    (!text.is_empty()).then(|| text + "\n")
}

/// The names that the items of a root define, apart from macros.
pub(super) fn names(root: &str, exercise: &str) -> BTreeSet<String> {
    let present = items(root, exercise).into_iter().filter(|item| item.kind != Kind::Absent);
    let name = |name| match name {
        Name::Module(name) | Name::Other(name) => Some(name),
        Name::Macro(_) => None,
    };
    present.flat_map(|item| item.defines).filter_map(name).collect()
}

/// The bytes of each item of a root, and its name if it declares the file of a module.
pub(super) fn spans(root: &str, exercise: &str) -> Vec<(Range<usize>, Option<String>)> {
    let span = |item: Item| match (item.kind, &item.defines[..]) {
        (Kind::File | Kind::Exercise, [Name::Module(name), ..]) => (item.span, Some(name.clone())),
        _ => (item.span, None),
    };
    items(root, exercise).into_iter().map(span).collect()
}

fn is_any_needed(items: &[Item], exercise: &str, needs: &Needs) -> bool {
    let wanted = needs.names();
    let is_file = |name: &String| name == exercise || needs.files.contains(name);
    let is_wanted = |item: &Item, name: &Name| match (item.kind, name) {
        (Kind::Exercise | Kind::File, Name::Module(name)) if is_file(name) => false,
        (Kind::Crate { has_macro_use }, Name::Other(prefix)) if has_macro_use || needs.prefixes.contains(prefix) => {
            true
        }
        _ => wanted.contains(name),
    };
    let may_define_a_wanted_name =
        items.iter().any(|item| item.kind == Kind::Open) && !needs.from_root.iter().all(is_file);
    let mut mentioned = items.iter().flat_map(|item| &item.mentions);
    let may_extend_a_type = items.iter().any(|item| item.has_impl)
        && mentioned.any(|name| matches!(name, Name::Module(name) if is_file(name)));
    may_define_a_wanted_name
        || may_extend_a_type
        || items.iter().any(|item| item.defines.iter().any(|name| is_wanted(item, name)))
}

/// The items that compile without other exercises, and those that the exercise reaches all the same.
fn chosen<'i>(items: &'i [Item], exercise: &str, needs: &Needs) -> Vec<&'i Item> {
    let is_unavailable = |item: &&Item| matches!(item.kind, Kind::Exercise | Kind::Absent);
    let unavailable = items.iter().filter(is_unavailable).flat_map(defines_of);
    let blocked = spread(items, unavailable.cloned().collect(), mentions_of, defines_of);
    let named = spread(items, needs.names(), defines_of, mentions_of);
    let own: BTreeSet<&Name> = items.iter().filter(|item| item.kind == Kind::Other).flat_map(defines_of).collect();
    let is_defined = |name: &String| {
        let is_item = |kind: &fn(String) -> Name| own.contains(&kind(name.clone()));
        name == exercise || name == "*" || needs.files.contains(name) || KINDS.iter().any(is_item)
    };
    let lacks_a_name = !needs.from_root.iter().all(is_defined);
    let is_reached_without_a_name = |item: &Item| {
        let extends_a_named_item = item.header.iter().any(|name| own.contains(name) && named.contains(name))
            && item.header.iter().all(|name| named.contains(name) || !blocked.contains(name));
        extends_a_named_item || (item.kind == Kind::Open && lacks_a_name)
    };
    let further = items.iter().filter(|item| is_reached_without_a_name(item)).flat_map(mentions_of);
    let reached = spread(items, named.iter().chain(further).cloned().collect(), defines_of, mentions_of);
    let is_chosen = |item: &&Item| {
        (!is_unavailable(item) && item.mentions.is_disjoint(&blocked))
            || item.defines.iter().any(|name| reached.contains(name))
            || is_reached_without_a_name(item)
    };
    items.iter().filter(is_chosen).collect()
}

fn defines_of(item: &Item) -> Vec<&Name> {
    Vec::from_iter(&item.defines)
}

fn mentions_of(item: &Item) -> Vec<&Name> {
    Vec::from_iter(&item.mentions)
}

/// Adds to `names` the `outputs` of every item that has one of them among its `inputs`, until nothing changes.
fn spread(
    items: &[Item],
    mut names: BTreeSet<Name>,
    inputs: fn(&Item) -> Vec<&Name>,
    outputs: fn(&Item) -> Vec<&Name>,
) -> BTreeSet<Name> {
    let mut by_input: BTreeMap<&Name, Vec<usize>> = BTreeMap::new();
    for (index, item) in items.iter().enumerate() {
        inputs(item).into_iter().for_each(|name| by_input.entry(name).or_default().push(index));
    }
    let mut open = Vec::from_iter(names.iter().cloned());
    let mut done = BTreeSet::new();
    while let Some(name) = open.pop() {
        let reached = by_input.get(&name).into_iter().flatten().filter(|index| done.insert(**index));
        open.extend(
            reached.flat_map(|index| outputs(&items[*index])).filter(|it| names.insert((*it).clone())).cloned(),
        );
    }
    names
}

/// Counts the macros and the needs of a module's file as those of its `mod`.
fn look_into_modules(items: &mut [Item], root: &str, exercise: &str, mut bytes_left: u64, read: Read<'_>) {
    for item in items.iter_mut().filter(|item| matches!(item.kind, Kind::File | Kind::Other)) {
        let words = cfg::compiled(&root[item.span.clone()], exercise);
        for file in declared_files(&words.texts, &Place::root()) {
            if bytes_left == 0 {
                return;
            }
            let Some((_, text)) = read(&file) else {
                item.kind = Kind::Absent;
                continue;
            };
            bytes_left = bytes_left.saturating_sub(text.len() as u64);
            let inside = cfg::compiled(&text, exercise).texts;
            let mut needs = Needs::default();
            needs.add(&inside, file.depth);
            item.mentions.extend(needs.names());
            item.defines.extend(macros(&inside));
            item.has_impl |= inside.contains(&"impl");
        }
    }
}

/// The items of a root, without its inner attributes, the course's lines, and any module with the exercise's name.
fn items(root: &str, exercise: &str) -> Vec<Item> {
    let words = Words::of(root);
    let mut items = Vec::new();
    let mut at = 0;
    while at < words.texts.len() {
        let rest = &words.texts[at..];
        if rest.starts_with(&["#", "!", "["]) {
            at += 2 + group_length(&rest[2..]);
            continue;
        }
        let (attributes, skipped) = attributes(rest);
        let length = (skipped + item_length(&rest[skipped..])).max(1);
        let body = without_visibility(&rest[skipped..length]);
        let span = |from: usize| words.spans[at + from].start..words.spans[at + length - 1].end;
        let is_feature =
            |name: &str| attributes.contains(&&["cfg", "(", "feature", "=", &format!("\"{name}\""), ")"][..]);
        match body {
            [] | ["extern", "crate", "prints" | "std", ";"] => {}
            ["const", "_", ..] if body.contains(&"\"FAULTLINES_TEXT\"") => {}
            ["mod", name, ..] if *name == exercise => {}
            // If it is needed, then without its condition.
            ["mod", name, ";"] if is_feature(name) => items.push(Item::new(span(skipped), Kind::Exercise, body, &[])),
            _ => {
                let compiled = cfg::compiled(&root[span(0)], exercise).texts;
                let kind = if compiled.is_empty() { Kind::Absent } else { kind(&attributes, body) };
                items.push(Item::new(span(0), kind, body, &compiled));
            }
        }
        at += length;
    }
    items
}

fn kind(attributes: &[&[&str]], body: &[&str]) -> Kind {
    let has = |name: &str| attributes.iter().any(|attribute| attribute.first() == Some(&name));
    match body {
        ["mod", _, ";"] if !has("path") => Kind::File,
        ["extern", "crate", ..] => Kind::Crate { has_macro_use: has("macro_use") },
        ["use", ..] if body.contains(&"*") => Kind::Open,
        [_, "!", "(" | "[" | "{", ..] | [_, "::", ..] => Kind::Open,
        _ => Kind::Other,
    }
}

impl Item {
    /// `body` begins with the item's keyword. `compiled` is all that `cfg` leaves of it.
    fn new(span: Range<usize>, kind: Kind, body: &[&str], compiled: &[&str]) -> Item {
        let defines: Vec<Name> = defined(body).into_iter().chain(macros(compiled)).collect();
        let header = body.strip_prefix(&["impl"]).and_then(|rest| rest.split(|word| *word == "{").next());
        let header = if kind == Kind::Absent { BTreeSet::new() } else { mentions(header.unwrap_or_default()) };
        Item { span, kind, defines, mentions: mentions(compiled), header, has_impl: compiled.contains(&"impl") }
    }
}

fn defined(body: &[&str]) -> Vec<Name> {
    let other = |name: &&str| Name::Other((*name).to_owned());
    match body {
        ["mod", name, ..] => vec![Name::Module((*name).to_owned())],
        ["macro_rules", "!", name, ..] => vec![Name::Macro((*name).to_owned())],
        ["use", ..] => {
            let leaf = |at: usize| match &body[at..] {
                ["_" | "}" | "*" | "self", ..] => None,
                [name, "," | "}" | ";", ..] | [name, "::", "{", "self", ..] => Some(other(name)),
                _ => None,
            };
            (0..body.len()).filter_map(leaf).collect()
        }
        ["extern", "crate", .., name, ";"] | ["static", "mut", name, ..] | ["const", name, ":", ..] => {
            vec![other(name)]
        }
        ["struct" | "enum" | "union" | "trait" | "type" | "static", name, ..] => vec![other(name)],
        ["fn" | "const" | "async" | "unsafe" | "extern", ..] => {
            Vec::from_iter(body.iter().skip_while(|word| **word != "fn").nth(1).map(other))
        }
        _ => Vec::new(),
    }
}

fn macros(words: &[&str]) -> Vec<Name> {
    let definitions = words.windows(3).filter(|three| three.starts_with(&["macro_rules", "!"]));
    definitions.map(|three| Name::Macro(three[2].to_owned())).collect()
}

/// The names in these words that may be those of items of the root.
fn mentions(words: &[&str]) -> BTreeSet<Name> {
    let mut names = BTreeSet::new();
    let mut is_in_use = false;
    for (at, word) in words.iter().enumerate() {
        is_in_use = *word == "use" || (is_in_use && *word != ";");
        let is_a_member = match &words[..at] {
            [.., "crate" | "super" | "self", "::"] | [.., ".", "."] => false,
            before => matches!(before, [.., "." | "::"]),
        };
        if is_a_member || *word == "_" || !word.starts_with(|c: char| c.is_alphabetic() || c == '_') {
            continue;
        }
        let name = || (*word).to_owned();
        names.insert(Name::Other(name()));
        match words.get(at + 1) {
            Some(&"::") => names.extend([Name::Module(name())]),
            _ if is_in_use => names.extend([Name::Module(name()), Name::Macro(name())]),
            Some(&"!") => names.extend([Name::Macro(name())]),
            _ => {}
        }
    }
    names
}
