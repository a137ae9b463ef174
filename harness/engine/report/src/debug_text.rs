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
        let (mut fields, mut begin, mut depth, mut end) = (Vec::new(), 0, 0, rest.len());
        for (at, letter, _) in scan(rest).filter(|(_, _, is_quoted)| !is_quoted) {
            match letter {
                '}' if depth == 0 => {
                    end = at;
                    break;
                }
                '(' | '[' | '{' => depth += 1,
                ')' | ']' | '}' => depth -= 1,
                ',' if depth == 0 => fields.push(rest[std::mem::replace(&mut begin, at + 1)..at].trim()),
                _ => {}
            }
        }
        fields.push(rest[begin..end].trim());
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
    let (mut quote, mut is_escaped) = (None, false);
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
    fn any_other_text_is_one_field() {
        for text in ["7", "Up(Node { a: 1, b: 2 })", "Node { a: 1, b: [2…"] {
            assert_eq!(fields(text), [text]);
        }
        assert!(fields("").is_empty());
    }
}
