//! The variables that are in scope, and the patterns that bind them.

use std::collections::BTreeMap;

use super::declarations::Declarations;
use super::shape::Shape;
use crate::course::scan::is_word;
use crate::course::scan::trees::{Tree, around, first, list, until};

/// The variables at one place of a file.
pub(super) struct Scope<'d, 's> {
    declared: &'d Declarations<'s>,
    /// What `Self` means.
    pub owner: &'s str,
    /// The shapes of all variables with a name. The last one shadows the others.
    variables: BTreeMap<&'s str, Vec<Shape<'s>>>,
    /// Their names, in the order in which they were bound.
    bound: Vec<&'s str>,
}

impl<'d, 's> Scope<'d, 's> {
    pub fn new(declared: &'d Declarations<'s>) -> Self {
        Scope { declared, owner: "", variables: BTreeMap::new(), bound: Vec::new() }
    }

    pub fn variable(&self, name: &str) -> Option<Shape<'s>> {
        self.variables.get(name)?.last().cloned()
    }

    /// How many variables are bound.
    pub fn count(&self) -> usize {
        self.bound.len()
    }

    /// Forgets all but the first `count` variables.
    pub fn truncate(&mut self, count: usize) {
        for name in self.bound.split_off(count) {
            self.variables.entry(name).or_default().pop();
        }
    }

    /// The shape of a type as it is written here.
    pub fn shape(&self, written: &[Tree<'s>]) -> Shape<'s> {
        self.declared.shape(written, self.owner)
    }

    /// Binds `pattern` or `pattern: Type` to a value.
    pub fn declare(&mut self, declaration: &[Tree<'s>], value: Shape<'s>) {
        let (pattern, of_type) = around(declaration, ":");
        self.bind(pattern, &self.shape(of_type).or(value).bounded());
    }

    /// Binds the variables of a pattern to the parts of a value.
    pub fn bind(&mut self, pattern: &[Tree<'s>], value: &Shape<'s>) {
        for alternative in pattern.split(|tree| matches!(tree.text, "|" | "@")) {
            let marks = alternative.iter().take_while(|tree| matches!(tree.text, "&" | "&&" | "mut" | "ref")).count();
            match &alternative[marks..] {
                [name] if is_word(name.text) && !name.text.starts_with(char::is_uppercase) => {
                    self.variables.entry(name.text).or_default().push(value.clone());
                    self.bound.push(name.text);
                }
                [slice] if slice.text == "[" => list(&slice.inner).for_each(|it| self.bind(it, &value.item())),
                [name, inner] if matches!(name.text, "Some" | "Ok") => self.bind(&inner.inner, &value.unwrapped()),
                [.., name, inner] if name.text == "Occupied" => self.bind(&inner.inner, &value.unwrapped()),
                [path @ .., fields] => self.bind_fields(path, fields, value),
                [] => {}
            }
        }
    }

    /// Binds the fields of a tuple, a struct or a variant.
    fn bind_fields(&mut self, path: &[Tree<'s>], fields: &Tree<'s>, value: &Shape<'s>) {
        let (record, variant) = match path {
            [] => (value.clone(), ""),
            [.., of, _, name] if of.text.starts_with(char::is_uppercase) => {
                (self.shape(std::slice::from_ref(of)), name.text)
            }
            _ => (self.shape(path), ""),
        };
        // After `..`, the position in the pattern is not that in the value.
        let known = list(until(&fields.inner, &[".."]).0).count();
        for (at, field) in list(&fields.inner).enumerate() {
            let (name, pattern) = match around(field, ":") {
                _ if fields.text == "(" => (if at < known { at.to_string() } else { String::new() }, field),
                ([.., name], []) => (name.text.to_owned(), field),
                (name, pattern) => (first(name).to_owned(), pattern),
            };
            self.bind(pattern, &self.declared.field(&record, variant, &name));
        }
    }
}
