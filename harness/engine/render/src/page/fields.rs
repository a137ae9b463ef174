//! The state of a node as a list of fields, so that a page need not parse `Debug` text.

use std::collections::BTreeMap;

use report::debug_text::{DebugStruct, collection, key_and_value, name_and_value};

use super::track::line;

/// A collection of structs is taken apart if it has at most this many items, or one for each node.
const MAX_ITEMS: usize = 6;

/// No path has more parts than this.
const MAX_DEPTH: usize = 4;

/// A line for each field of a state, with tabs between its kind (`struct` or `value`), its path, and its text. The text
/// of a struct is its name, and its own fields follow it.
pub(super) struct Fields {
    nodes: usize,
    /// For each path that was taken apart, its last value and the lines of that. Most steps change few of them.
    known: BTreeMap<String, (String, String)>,
}

impl Fields {
    pub fn new(nodes: usize) -> Self {
        Fields { nodes, known: BTreeMap::new() }
    }

    /// The lines of the next state.
    pub fn lines(&mut self, state: &str) -> String {
        let parsed = DebugStruct::parse(state).filter(|parsed| !parsed.name.contains('('));
        let fields = parsed.map_or_else(|| Vec::from_iter(state.get(..1).map(|_| state)), |parsed| parsed.fields);
        let mut out = String::new();
        for field in fields {
            let (path, value) = name_and_value(field).unwrap_or(("self", field));
            self.write(&mut out, path, value, 1);
        }
        out
    }

    fn write(&mut self, out: &mut String, path: &str, value: &str, depth: usize) {
        if let Some((_, lines)) = self.known.get(path).filter(|(last, _)| last == value) {
            return out.push_str(lines);
        }
        let Some((name, parts)) = self.parts(value).filter(|_| depth < MAX_DEPTH) else {
            return line(out, ["value", path, value]);
        };
        let start = out.len();
        if !name.is_empty() {
            line(out, ["struct", path, &name]);
        }
        for (key, part) in parts {
            self.write(out, &format!("{path}{key}"), part, depth + 1);
        }
        self.known.insert(path.to_owned(), (value.to_owned(), out[start..].to_owned()));
    }

    /// The name of a struct and its fields, or the items of a short collection of structs. Each part has its key as a
    /// path continues with it.
    fn parts<'a>(&self, value: &'a str) -> Option<(String, Vec<(String, &'a str)>)> {
        if !value.contains(" { ") {
            return None;
        }
        if let Some(parsed) = DebugStruct::parse(value) {
            let field = |field: &&'a str| name_and_value(field).map(|(name, part)| (format!(".{name}"), part));
            let parts = parsed.fields.iter().map(field).collect::<Option<_>>()?;
            return Some((format!("{}{}", parsed.name, parsed.closing), parts));
        }
        let items =
            collection(value).filter(|items| items.len() <= MAX_ITEMS || items.len().abs_diff(self.nodes) <= 1)?;
        let item = |(index, item): (usize, &'a str)| match value.starts_with('[') {
            true => Some((format!("[{index}]"), item)),
            false => key_and_value(item).map(|(key, part)| (format!("[{key}]"), part)),
        };
        Some((String::new(), items.into_iter().enumerate().map(item).collect::<Option<_>>()?))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(state: &str) -> Vec<String> {
        Fields::new(3).lines(state).lines().map(|line| line.replace('\t', " | ")).collect()
    }

    #[test]
    fn structs_and_short_collections_of_them_are_taken_apart() {
        let state = "N { log: [1, 2], peers: [P { next: 1 }], open: {7: Some(O { a: \"x, y\" })} }";
        let expected = [
            "value | log | [1, 2]",
            "struct | peers[0] | P",
            "value | peers[0].next | 1",
            "struct | open[7] | Some(O)",
            "value | open[7].a | \"x, y\"",
        ];
        assert_eq!(lines(state), expected);
    }

    #[test]
    fn a_state_that_is_no_struct_is_one_value() {
        assert_eq!(lines("Idle"), ["value | self | Idle"]);
        assert!(lines("").is_empty());
    }

    #[test]
    fn a_later_state_has_the_same_lines_as_if_it_were_the_first() {
        let mut fields = Fields::new(3);
        fields.lines("N { a: A { x: 1 }, b: [P { y: 1 }, P { y: 2 }] }");
        let later = "N { a: A { x: 1 }, b: [P { y: 1 }, P { y: 3 }], c: 4 }";
        assert_eq!(fields.lines(later), Fields::new(3).lines(later));
    }
}
