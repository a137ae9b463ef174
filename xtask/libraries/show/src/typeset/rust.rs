//! The top-level items of a Rust file, with their doc comments apart from their code.
//!
//! This is no parser of Rust. It reads what rustfmt writes: an item begins at the margin, and its members are indented.

/// How far rustfmt indents one level.
const INDENT: usize = 4;

/// A type, a trait, a constant, a function, an `impl` or a `use`. A module's own doc comment is an item without code.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Item {
    /// The keyword, such as `struct`.
    pub keyword: String,
    /// The word after the keyword.
    pub name: String,
    /// The doc comment, as Markdown.
    pub doc: String,
    /// The lines, without doc comments.
    pub code: Vec<String>,
    /// The fields, variants and methods that have a doc comment.
    pub members: Vec<Member>,
}

/// A field, a variant or a method.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Its name, after the name of its variant if it is a field of one.
    pub path: Vec<String>,
    /// The doc comment, as Markdown.
    pub doc: String,
}

impl Item {
    /// The line that has the keyword.
    pub fn declaration(&self) -> Option<&str> {
        self.code.iter().map(String::as_str).find(|line| !line.starts_with(['#', '/', ' ', ')']))
    }

    /// Whether a link can name it.
    pub fn is_public(&self) -> bool {
        self.declaration().is_some_and(|line| line.starts_with("pub ")) && !["use", "mod"].contains(&&*self.keyword)
    }

    /// Whether it says what a learner can use, and not how something is done.
    pub fn is_interface(&self) -> bool {
        self.is_public() || self.declaration().is_none() || self.is_inherent_impl()
    }

    /// Whether `name` is a word of its code or its doc comments.
    pub fn mentions(&self, name: &str) -> bool {
        let mut texts = self.code.iter().chain([&self.doc]).chain(self.members.iter().map(|member| &member.doc));
        texts.any(|text| words(text).any(|word| word == name))
    }

    /// The lines that a lesson shows: the code without derives and private methods, and with `{ ... }` for the body of
    /// a function.
    pub fn listing(&self) -> Vec<String> {
        let mut listing = Vec::new();
        let mut lines = self.code.iter().filter(|line| !line.trim_start().starts_with("#[derive("));
        // For the function whose signature is being read: where it begins in the listing, and the line that closes it.
        let mut function = None;
        while let Some(line) = lines.next() {
            let code = line.trim_start();
            if code.split(' ').find(|word| !["pub", "const", "async"].contains(word)) == Some("fn") {
                function = Some((listing.len(), line.replace(code, "}")));
            }
            match function.take_if(|_| line.ends_with(['{', '}', ';'])) {
                Some((start, closing)) if line.ends_with('{') => {
                    listing.push(format!("{line} ... }}"));
                    lines.find(|line| **line == closing);
                    if self.is_inherent_impl() && !listing[start].trim_start().starts_with("pub ") {
                        listing.truncate(start);
                    }
                }
                _ => listing.push(line.clone()),
            }
        }
        listing
    }

    fn is_inherent_impl(&self) -> bool {
        self.keyword == "impl" && self.declaration().is_some_and(|line| !line.contains(" for "))
    }

    fn add_member(&mut self, line: &str, doc: String) {
        let depth = (line.len() - line.trim_start().len()) / INDENT;
        let above = self.members.last().map_or(&[][..], |last| &last.path);
        let name = words(line).find(|word| !["pub", "super", "crate", "async", "const", "fn", "type"].contains(word));
        let path = above.iter().take(depth.saturating_sub(1)).cloned().chain(name.map(str::to_owned)).collect();
        self.members.push(Member { path, doc });
    }

    fn named(mut self) -> Item {
        let declaration = self.declaration().unwrap_or_default().replacen("const fn ", "fn ", 1);
        let mut words =
            words(&declaration).filter(|word| !["pub", "super", "crate", "async"].contains(word)).map(str::to_owned);
        (self.keyword, self.name) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        self
    }
}

/// The identifiers and numbers of a text.
pub fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_').filter(|word| !word.is_empty())
}

/// The items of `source`, in their order.
pub fn items(source: &str) -> Vec<Item> {
    let comment = |line: &str, mark| Some(line.strip_prefix(mark)?.to_owned());
    let text = |rest: String| format!("{}\n", rest.strip_prefix(' ').unwrap_or(&rest));
    let module: String = source.lines().filter_map(|line| comment(line, "//!")).map(text).collect();
    let mut items: Vec<Item> =
        (!module.is_empty()).then(|| Item { doc: module, ..Item::default() }).into_iter().collect();
    let mut item = Item::default();
    let mut member_doc = String::new();
    let mut is_in_block = false;
    for line in source.lines().filter(|line| !line.starts_with("//!") && !line.contains("// ANCHOR")) {
        let is_at_margin = !line.starts_with(' ');
        match comment(line.trim_start(), "///").map(text) {
            Some(text) if is_at_margin => item.doc.push_str(&text),
            Some(text) => member_doc.push_str(&text),
            // Blank lines set doc comments apart, and those are not in the code.
            None if line.trim().is_empty() => {}
            None => {
                if !member_doc.is_empty() && !line.trim_start().starts_with('#') {
                    item.add_member(line, std::mem::take(&mut member_doc));
                }
                item.code.push(line.to_owned());
                is_in_block |= line.ends_with('{');
                if line.ends_with([';', '}']) && (is_at_margin || !is_in_block) {
                    items.push(std::mem::take(&mut item).named());
                    is_in_block = false;
                }
            }
        }
    }
    items.extend((item != Item::default()).then(|| item.named()));
    items
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOURCE: &str = "\
//! A module.

use a::{
    B,
};

/// Why it failed.
///
/// More.
#[derive(Debug)]
pub enum Error {
    /// Busy.
    #[serde(default)]
    Busy {
        /// How long.
        pub(super) wait_ms: u64,
    },

    /// Gone.
    Gone,
}
// ANCHOR_END: error

pub const LONG: u64 =
    7;

impl Debug for Error {}
";

    #[test]
    fn items_have_their_names_and_their_code_has_no_doc_comments() {
        let items = items(&SOURCE.replace('\n', "\r\n"));
        let names: Vec<_> = items.iter().map(|it| (&*it.keyword, &*it.name, it.is_interface())).collect();
        let error = ("enum", "Error", true);
        let long = ("const", "LONG", true);
        assert_eq!(names, [("", "", true), ("use", "a", false), error, long, ("impl", "Debug", false)]);
        assert_eq!((&*items[0].doc, &*items[2].doc), ("A module.\n", "Why it failed.\n\nMore.\n"));
        assert_eq!(items[2].code.len(), 8, "{:?}", items[2].code);
    }

    #[test]
    fn a_listing_has_no_derives_function_bodies_or_private_methods() {
        // Each part of the source, and what a listing has in its place.
        let kept = |part| (part, Some(part));
        let left_out = |part| (part, None);
        let parts = [
            left_out("#[derive(Clone)]"),
            kept("#[non_exhaustive]"),
            kept("pub struct Key {\n    pub hash: fn(u8) -> u8,\n}"),
            kept("pub trait Lock {\n    fn take(&self);\n    fn idle(&self) {}"),
            kept("    async fn renew(\n        &self,"),
            ("    ) -> bool {", Some("    ) -> bool { ... }")),
            left_out("        if self.is_held() {\n            return true;\n        }\n        false\n    }"),
            kept("    fn release(&self);\n}"),
            kept("impl Key {"),
            ("    pub const fn one() -> u8 {\n        1\n    }", Some("    pub const fn one() -> u8 { ... }")),
            left_out("    fn private() -> u8 {\n        2\n    }"),
            kept("}"),
        ];
        let source = parts.map(|(source, _)| source).join("\n");
        let expected = Vec::from_iter(parts.iter().filter_map(|(_, listed)| *listed)).join("\n");
        assert_eq!(Vec::from_iter(items(&source).iter().flat_map(Item::listing)).join("\n"), expected);
    }

    #[test]
    fn a_field_of_a_variant_is_below_it() {
        let members: Vec<_> = items(SOURCE)[2].members.iter().map(|it| it.path.join(".") + " " + &it.doc).collect();
        assert_eq!(members, ["Busy Busy.\n", "Busy.wait_ms How long.\n", "Gone Gone.\n"]);
    }
}
