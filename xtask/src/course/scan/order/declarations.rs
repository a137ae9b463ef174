//! The types that a file writes down: of its aliases, fields, functions and statics.

use std::collections::BTreeMap;

use super::shape::Shape;
use crate::course::scan::trees::{Tree, around, first, inside, list, until};
use crate::course::scan::{Use, is_word};

/// An alias may use one that is declared after it. Each pass resolves one more of such a chain.
const ALIAS_PASSES: usize = 4;

/// What a file declares. Its modules are not told apart.
#[derive(Default)]
pub(super) struct Declarations<'s> {
    /// The original name of each import.
    imports: BTreeMap<&'s str, &'s str>,
    /// The parameters and the meaning of each alias.
    aliases: BTreeMap<&'s str, (Vec<&'s str>, Shape<'s>)>,
    /// The fields, by name or position, of a type and its variant. A struct's variant is empty.
    records: BTreeMap<(&'s str, &'s str), BTreeMap<String, Shape<'s>>>,
    /// What a function returns or a static holds, by the type that it belongs to, if any, and its name.
    values: BTreeMap<(&'s str, &'s str), Shape<'s>>,
}

/// An item of the file, at any depth.
struct Item<'t, 's> {
    keyword: &'s str,
    name: &'s str,
    /// The type of the `impl` around it; empty if there is none.
    owner: &'s str,
    /// What stands between its name and its body.
    header: &'t [Tree<'s>],
    body: &'t [Tree<'s>],
}

impl<'s> Declarations<'s> {
    pub fn of(uses: &[Use<'s>], file: &[Tree<'s>]) -> Self {
        let imports = uses.iter().filter_map(|import| import.name.zip(import.path.last().copied())).collect();
        let mut declared = Declarations { imports, ..Declarations::default() };
        let mut items = Vec::new();
        collect_items(file, "", &mut items);
        for _ in 0..ALIAS_PASSES {
            for alias in items.iter().filter(|item| item.keyword == "type") {
                let (generics, meaning) = around(alias.header, "=");
                let parameters = list(inside(generics, "<>")).map(first).filter(|name| !name.is_empty()).collect();
                let meaning = declared.shape(meaning, alias.owner);
                declared.aliases.insert(alias.name, (parameters, meaning));
            }
        }
        items.iter().for_each(|item| declared.add(item));
        declared
    }

    fn add(&mut self, &Item { keyword, name, owner, header, body }: &Item<'_, 's>) {
        match keyword {
            "struct" => self.add_record((name, ""), inside(header, "("), body),
            "enum" => {
                for variant in list(body) {
                    let Some(word) = variant.iter().find(|tree| is_word(tree.text)) else { continue };
                    self.add_record((name, word.text), inside(variant, "("), inside(variant, "{"));
                }
            }
            "fn" => _ = self.values.insert((owner, name), self.shape(around(header, "->").1, owner)),
            "static" | "const" => _ = self.values.insert((owner, name), self.shape(around(header, ":").1, owner)),
            _ => {}
        }
    }

    fn add_record(&mut self, key: (&'s str, &'s str), positional: &[Tree<'s>], named: &[Tree<'s>]) {
        let by_position = list(positional).enumerate().map(|(at, field)| (at.to_string(), field));
        let by_name = list(named).map(|field| around(field, ":"));
        let by_name = by_name.filter_map(|(name, of_type)| Some((name.last()?.text.to_owned(), of_type)));
        let fields = by_position.chain(by_name).map(|(name, of_type)| (name, self.shape(of_type, key.0))).collect();
        self.records.insert(key, fields);
    }

    /// The shape of a type as it is written. `owner` is what `Self` means.
    pub fn shape(&self, mut written: &[Tree<'s>], owner: &'s str) -> Shape<'s> {
        loop {
            written = match written {
                [word, scope, rest @ ..] if (word.text, scope.text) == ("pub", "(") && !rest.is_empty() => rest,
                [mark, rest @ ..] if matches!(mark.text, "&" | "&&" | "mut" | "pub") => rest,
                [_, colons, rest @ ..] if colons.text == "::" && is_word(first(rest)) => rest,
                _ => break,
            };
        }
        let shapes =
            |trees| list(trees).filter(|it| !it.is_empty()).map(|it| self.shape(it, owner)).collect::<Vec<_>>();
        let shape = match written {
            [tuple, ..] if tuple.text == "(" => Shape::Tuple(shapes(&tuple.inner)),
            [array, ..] if array.text == "[" => self.shape(&array.inner, owner).listed(),
            [name, ..] if name.text == "Self" => self.named(owner, &[]),
            [name, rest @ ..] => self.named(name.text, &shapes(inside(&rest[..rest.len().min(2)], "<>"))),
            [] => Shape::Unknown,
        };
        shape.bounded()
    }

    /// The shape of the type with this name.
    pub fn named(&self, name: &'s str, arguments: &[Shape<'s>]) -> Shape<'s> {
        match self.aliases.get(name) {
            _ if self.records.contains_key(&(name, "")) => Shape::Named(name),
            Some((parameters, meaning)) => meaning.with(parameters, arguments),
            None => Shape::of(self.imports.get(name).unwrap_or(&name), arguments),
        }
    }

    /// A field of a tuple, a struct or the variant of an enum.
    pub fn field(&self, of: &Shape<'s>, variant: &'s str, field: &str) -> Shape<'s> {
        match of {
            Shape::Named(name) => self.records.get(&(*name, variant)).and_then(|it| it.get(field)).cloned(),
            _ => field.parse().ok().map(|at| of.part(at)),
        }
        .unwrap_or_default()
    }

    /// What a function returns or a static holds, if the file declares it.
    pub fn value(&self, owner: &'s str, name: &'s str) -> Option<Shape<'s>> {
        self.values.get(&(owner, name)).cloned()
    }
}

/// The name of the type in the header of an `impl`.
pub(super) fn implemented<'s>(header: &[Tree<'s>]) -> &'s str {
    until(header, &["where"]).0.iter().rfind(|tree| is_word(tree.text)).map_or("", |name| name.text)
}

fn collect_items<'t, 's>(mut trees: &'t [Tree<'s>], owner: &'s str, items: &mut Vec<Item<'t, 's>>) {
    while let [tree, rest @ ..] = trees {
        trees = rest;
        let keyword = tree.text;
        let is_item = matches!(keyword, "struct" | "enum" | "type" | "fn" | "static" | "const" | "trait");
        if keyword != "impl" && !(is_item && is_word(first(rest)) && first(rest) != "fn") {
            collect_items(&tree.inner, owner, items);
            continue;
        }
        let (header, end) = until(rest, &["{", ";"]);
        let body = end.first().map_or(&[][..], |body| &body.inner);
        trees = end.get(1..).unwrap_or_default();
        match (keyword, header) {
            ("impl", _) => collect_items(body, implemented(header), items),
            ("trait", _) => collect_items(body, first(header), items),
            (_, [name, header @ ..]) => {
                items.push(Item { keyword, name: name.text, owner, header, body });
                collect_items(body, "", items);
            }
            (_, []) => {}
        }
    }
}
