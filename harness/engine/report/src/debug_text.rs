//! Reads the text that a derived `Debug` writes.
//!
//! The learner chooses the types of states and messages, so this text is all that is known of their structure. It may
//! have been cut short, and then ends in `…`.

/// The text of a struct, perhaps within variants that only wrap it: `Raft(Vote { term: 1 })`.
pub struct DebugStruct<'a> {
    /// All that stands before its brace.
    pub name: &'a str,
    /// Each `field: value`.
    pub fields: Vec<&'a str>,
    /// All that stands after its brace.
    pub closing: &'a str,
}

impl<'a> DebugStruct<'a> {
    /// Splits a text into its parts; `None` if it is not the text of a struct.
    pub fn parse(value: &'a str) -> Option<Self> {
        let is_a_name = |name: &str| name.chars().all(|letter| is_name_char(letter) || letter == '(');
        let (name, rest) = value.split_once(" { ").filter(|(name, _)| is_a_name(name))?;
        let (fields, end) = items(rest);
        let closing = rest.get(end + 1..).unwrap_or_default();
        closing.chars().all(|letter| letter == ')').then_some(DebugStruct { name, fields, closing })
    }

    /// Whether it is not known to have this `field: value`. The end of a text that was cut is never known.
    pub fn lacks(&self, field: &str) -> bool {
        field.ends_with('…') || !self.fields.contains(&field)
    }

    /// Its text with these fields, and `..` for the others.
    pub fn only(&self, is_shown: impl Fn(&str) -> bool) -> String {
        let mut shown: Vec<&str> = self.fields.iter().copied().filter(|field| is_shown(field)).collect();
        shown.extend((shown.len() < self.fields.len()).then_some(".."));
        self.with_fields(&shown.join(", "))
    }

    /// Its text with this in place of its fields.
    pub fn with_fields(&self, fields: &str) -> String {
        format!("{} {{ {fields} }}{}", self.name, self.closing)
    }
}

/// The items that commas separate, up to the bracket that closes them; and the position of that bracket, or the length of
/// a text without one.
fn items(text: &str) -> (Vec<&str>, usize) {
    let mut items = Vec::new();
    let mut begin = 0;
    let mut depth = 0;
    let mut at = 0;
    // Every state of a long run passes through here several times. Unoptimised, `scan` takes ten times as long.
    let bytes = text.as_bytes();
    while at < bytes.len() {
        match bytes[at] {
            b')' | b']' | b'}' if depth == 0 => break,
            b'(' | b'[' | b'{' => depth += 1,
            b')' | b']' | b'}' => depth -= 1,
            b',' if depth == 0 => items.push(text[std::mem::replace(&mut begin, at + 1)..at].trim()),
            b'"' | b'\'' => at = end_of_quote(bytes, at),
            _ => {}
        }
        at += 1;
    }
    let end = at.min(text.len());
    items.push(text[begin..end].trim());
    (items, end)
}

/// The position of the quote that closes the one at `open`, or a position after the text.
fn end_of_quote(bytes: &[u8], open: usize) -> usize {
    let mut at = open + 1;
    while at < bytes.len() && bytes[at] != bytes[open] {
        at += if bytes[at] == b'\\' { 2 } else { 1 };
    }
    at
}

/// The items of a list, a set or a map, such as `[1, 2]` or `{n1: 7}`; `None` for any other text, or one that is cut short.
pub fn collection(text: &str) -> Option<Vec<&str>> {
    let inside = text.strip_prefix(['[', '{'])?;
    let (mut items, end) = items(inside);
    items.retain(|item| !item.is_empty());
    (end + 1 == inside.len()).then_some(items)
}

/// The two parts of an item of a map, `key: value`; `None` for an item of a set.
pub fn key_and_value(item: &str) -> Option<(&str, &str)> {
    let mut depth = 0;
    let (at, _, _) = scan(item).filter(|(_, _, is_quoted)| !is_quoted).find(|(_, letter, _)| {
        depth += i32::from(matches!(letter, '(' | '[' | '{')) - i32::from(matches!(letter, ')' | ']' | '}'));
        depth == 0 && *letter == ':'
    })?;
    Some((&item[..at], item[at + 1..].trim_start()))
}

/// The two parts of `name: value`; `None` for an item without a name, such as one of a tuple.
pub fn name_and_value(field: &str) -> Option<(&str, &str)> {
    field.split_once(": ").filter(|(name, _)| name.chars().all(is_name_char))
}

/// The values of the fields in `Store(7, Some(1))` or in `Store { id: 7, value: Some(1) }`.
pub fn values(text: &str) -> Vec<&str> {
    let Some((_, inside)) = text.split_once(['(', '{']) else { return Vec::new() };
    let (fields, _) = items(inside);
    fields.into_iter().map(|field| name_and_value(field).map_or(field, |(_, value)| value)).collect()
}

/// The fields of `Name { a: 1, b: [2, 3] }`, each by itself. Any other text, such as a struct that is wrapped or cut short,
/// is one field. An empty text has none.
pub fn fields(text: &str) -> Vec<String> {
    match DebugStruct::parse(text).filter(|parsed| !parsed.name.contains('(') && text.ends_with(" }")) {
        Some(parsed) => parsed.fields.into_iter().map(str::to_owned).collect(),
        None => Vec::from_iter((!text.is_empty()).then(|| text.to_owned())),
    }
}

/// Whether a character can be part of the name of a type or a field.
pub fn is_name_char(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

/// Each character with its position, and whether it is part of a string or of a `char`.
pub fn scan(text: &str) -> impl Iterator<Item = (usize, char, bool)> {
    let mut quote = None;
    let mut is_escaped = false;
    text.char_indices().map(move |(at, letter)| {
        match quote {
            None if matches!(letter, '"' | '\'') => quote = Some(letter),
            Some(open) if open == letter && !is_escaped => quote = None,
            _ => {}
        }
        is_escaped = letter == '\\' && !is_escaped;
        (at, letter, quote.is_some())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_struct_is_split_at_its_own_commas_only() {
        assert_eq!(fields("Node { a: 1, b: (2, 3) }"), ["a: 1", "b: (2, 3)"]);
        assert_eq!(fields(r#"Node { a: [1, 2], b: "x, \"(", c: C { d: 1, e: 2 } }"#).len(), 3);
        assert_eq!(fields("Node { a: ',', b: '(' }"), ["a: ','", "b: '('"]);
    }

    #[test]
    fn the_values_of_a_tuple_and_of_a_struct_have_no_names() {
        assert_eq!(values("Store(7, Some((1, 2)))"), ["7", "Some((1, 2))"]);
        assert_eq!(
            values(r#"Store { id: 7, text: "a), b: c", at: At { ms: 1 } }"#),
            ["7", r#""a), b: c""#, "At { ms: 1 }"]
        );
        assert_eq!(values("Store(At { ms: 1 }, [2…"), ["At { ms: 1 }", "[2…"]);
        assert!(values("Ping").is_empty());
    }

    #[test]
    fn any_other_text_is_one_field() {
        for text in ["7", "Up(Node { a: 1, b: 2 })", "Node { a: 1, b: [2…"] {
            assert_eq!(fields(text), [text]);
        }
        assert!(fields("").is_empty());
    }
}
