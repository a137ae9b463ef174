//! The lines that iterate over a `HashMap` or a `HashSet`.
//!
//! A name does not tell: `keys` may be a set in one function and a `Vec` in the next. So this follows the types that
//! the file writes down through variables, fields, calls and patterns. What it can't follow gets no note.
//!
//! `shape` is what it knows of a type, `declarations` what the file's items say, and `scope` has the variables.

mod declarations;
mod scope;
mod shape;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use self::declarations::{Declarations, implemented};
use self::scope::Scope;
pub(super) use self::shape::Table;
use self::shape::{ITERATING, Shape};
use super::trees::{Tree, around, first, inside, list, trees, until};
use super::{Token, is_word, split_uses};

/// Code that is nested deeper is not read, so that no source can overflow the stack.
const MAX_DEPTH: usize = 64;

/// A longer file is not read, because `grade` would wait for it. That is some 20,000 lines.
const MAX_TOKENS: usize = 200_000;

/// The functions and methods that iterate over their argument.
const CONSUMING: [&str; 4] = ["extend", "from_iter", "chain", "zip"];

/// The lines that iterate over each kind of table.
pub(super) fn lines(code: &[Token<'_>]) -> BTreeMap<Table, BTreeSet<usize>> {
    if code.len() > MAX_TOKENS || !code.iter().any(|token| matches!(token.text, "HashMap" | "HashSet")) {
        return BTreeMap::new();
    }
    let (uses, rest) = split_uses(code);
    let file = trees(&rest);
    let declared = Declarations::of(&uses, &file);
    let mut reader = Reader { declared: &declared, scope: Scope::new(&declared), depth: 0, found: BTreeMap::new() };
    reader.read(&file);
    reader.found
}

/// Goes through code once. A method that gets `rest` takes its construct off the front of it, and returns its shape.
struct Reader<'d, 's> {
    declared: &'d Declarations<'s>,
    scope: Scope<'d, 's>,
    depth: usize,
    found: BTreeMap<Table, BTreeSet<usize>>,
}

impl<'s> Reader<'_, 's> {
    fn iterates(&mut self, over: &Shape<'s>, line: usize) {
        if let Some(table) = over.table() {
            self.found.entry(table).or_default().insert(line);
        }
    }

    /// Reads code whose variables end with it.
    fn scoped(&mut self, read: impl FnOnce(&mut Self) -> Shape<'s>) -> Shape<'s> {
        let count = self.scope.count();
        let shape = read(self);
        self.scope.truncate(count);
        shape
    }

    /// Reads items, statements or an expression. Their shape is that of the first known operand of the last statement.
    fn read(&mut self, mut code: &[Tree<'s>]) -> Shape<'s> {
        if self.depth == MAX_DEPTH {
            return Shape::Unknown;
        }
        self.depth += 1;
        let mut shape = Shape::Unknown;
        let mut follows_operand = false;
        while let [tree, after @ ..] = code {
            let from = code;
            code = after;
            let rest = &mut code;
            let operand = match tree.text {
                "fn" | "impl" | "struct" | "enum" => Some(self.item(tree.text, rest)),
                "let" => Some(self.let_statement(rest)),
                "if" | "while" => Some(self.scoped(|reader| reader.conditional(rest))),
                "for" => Some(self.scoped(|reader| reader.for_loop(rest))),
                "match" => Some(self.match_expression(rest)),
                "|" | "||" if !follows_operand => Some(self.closure(from, rest, &[])),
                "mut" | "move" | "async" | "else" | "return" | "break" | "unsafe" | "loop" => None,
                text if matches!(text, "(" | "[" | "{")
                    || text.starts_with(|c: char| c.is_alphanumeric() || c == '_') =>
                {
                    *rest = from;
                    Some(self.operand(rest))
                }
                // A method of a string, which is no token.
                "." if !after.is_empty() => {
                    *rest = from;
                    Some(self.postfix(Shape::Unknown, rest))
                }
                _ => None,
            };
            follows_operand = operand.is_some();
            shape = match (tree.text, shape) {
                (";", _) => Shape::Unknown,
                (_, Shape::Unknown) => operand.unwrap_or_default(),
                (_, known) => known,
            };
        }
        self.depth -= 1;
        shape
    }

    /// The block that `rest` begins with.
    fn block(&mut self, rest: &mut &[Tree<'s>]) -> Shape<'s> {
        rest.split_off_first().map_or(Shape::Unknown, |block| self.scoped(|reader| reader.read(&block.inner)))
    }

    fn item(&mut self, keyword: &str, rest: &mut &[Tree<'s>]) -> Shape<'s> {
        // `fn(u8)` is a type.
        if keyword == "fn" && first(rest) == "(" {
            return Shape::Unknown;
        }
        let header;
        (header, *rest) = until(rest, &["{", ";"]);
        let outer = self.scope.owner;
        self.scoped(|reader| {
            if keyword == "impl" {
                reader.scope.owner = implemented(header);
            } else if keyword == "fn" {
                for parameter in list(inside(header, "(")) {
                    let is_self = parameter.iter().any(|tree| tree.text == "self");
                    let value = if is_self { reader.declared.named(outer, &[]) } else { Shape::Unknown };
                    reader.scope.declare(parameter, value);
                }
            }
            reader.block(rest)
        });
        self.scope.owner = outer;
        Shape::Unknown
    }

    fn let_statement(&mut self, rest: &mut &[Tree<'s>]) -> Shape<'s> {
        let statement;
        (statement, *rest) = until(rest, &[";"]);
        let (declaration, value) = around(statement, "=");
        let value = self.read(value);
        self.scope.declare(declaration, value);
        Shape::Unknown
    }

    fn conditional(&mut self, rest: &mut &[Tree<'s>]) -> Shape<'s> {
        // The braces of a pattern are followed by `=`, and those of the block are not.
        let is_block = |at: &usize| rest[*at].text == "{" && first(&rest[at + 1..]) != "=";
        let conditions;
        (conditions, *rest) = rest.split_at((0..rest.len()).find(is_block).unwrap_or(rest.len()));
        for condition in conditions.split(|tree| tree.text == "&&") {
            self.read(condition);
        }
        self.block(rest)
    }

    fn for_loop(&mut self, rest: &mut &[Tree<'s>]) -> Shape<'s> {
        // `for<'a>` is a part of a type.
        if first(rest) == "<" {
            return Shape::Unknown;
        }
        let (pattern, after) = around(rest, "in");
        let source;
        (source, *rest) = until(after, &["{"]);
        let over = self.read(source);
        self.iterates(&over, source.first().map_or(0, |tree| tree.line));
        self.scope.bind(pattern, &over.item());
        self.block(rest);
        Shape::Unknown
    }

    fn match_expression(&mut self, rest: &mut &[Tree<'s>]) -> Shape<'s> {
        let matched;
        (matched, *rest) = until(rest, &["{"]);
        let value = self.read(matched);
        let mut arms = rest.split_off_first().map_or(&[][..], |block| &block.inner);
        let mut shape = Shape::Unknown;
        while !arms.is_empty() {
            let (head, after) = around(arms, "=>");
            let (pattern, guard) = around(head, "if");
            let body;
            (body, arms) = if first(after) == "{" { after.split_at(1) } else { around(after, ",") };
            let arm = self.scoped(|reader| {
                reader.scope.bind(pattern.rsplit(|tree| tree.text == ",").next().unwrap_or_default(), &value);
                reader.read(guard);
                reader.read(body)
            });
            shape = shape.or(arm).bounded();
        }
        shape
    }

    /// The closure at the start of `from`, which gets these parameters. Its shape is what it returns.
    fn closure<'t>(&mut self, from: &'t [Tree<'s>], rest: &mut &'t [Tree<'s>], given: &[Shape<'s>]) -> Shape<'s> {
        let (parameters, after) = if first(from) == "|" { around(&from[1..], "|") } else { (&[][..], &from[1..]) };
        let body;
        (body, *rest) = until(after, &[",", ";"]);
        self.scoped(|reader| {
            for (at, parameter) in list(parameters).enumerate() {
                reader.scope.declare(parameter, given.get(at).cloned().unwrap_or_default());
            }
            reader.read(body)
        })
    }

    /// The shape of each argument. A closure among them gets these parameters.
    fn arguments(&mut self, mut rest: &[Tree<'s>], parameters: &[Shape<'s>]) -> Vec<Shape<'s>> {
        let mut shapes = Vec::new();
        while !rest.is_empty() {
            let from = &rest[usize::from(first(rest) == "move")..];
            if matches!(first(from), "|" | "||") {
                shapes.push(self.closure(from, &mut rest, parameters));
            } else {
                let argument;
                (argument, rest) = until(rest, &[","]);
                shapes.push(self.read(argument));
            }
            rest.split_off_first();
        }
        shapes
    }

    /// A path or a bracket, with the calls, fields and indices that follow it.
    fn operand(&mut self, rest: &mut &[Tree<'s>]) -> Shape<'s> {
        let shape = match *rest {
            [block, ..] if block.text == "{" => self.block(rest),
            [group, after @ ..] if matches!(group.text, "(" | "[") => {
                *rest = after;
                self.group(group)
            }
            [name, bang, group, after @ ..] if bang.text == "!" && name.text == "vec" => {
                *rest = after;
                self.group(group)
            }
            _ => self.path(rest),
        };
        self.postfix(shape.bounded(), rest)
    }

    /// A tuple, an array, or an expression in parentheses.
    fn group(&mut self, group: &Tree<'s>) -> Shape<'s> {
        if group.text == "[" {
            let (items, length) = around(&group.inner, ";");
            self.read(length);
            return self.arguments(items, &[]).into_iter().next().unwrap_or_default().listed();
        }
        let mut parts = self.arguments(&group.inner, &[]);
        if parts.len() == 1 { parts.remove(0) } else { Shape::Tuple(parts) }
    }

    /// A variable, a static, a call of a function, or the literal of a struct.
    fn path(&mut self, rest: &mut &[Tree<'s>]) -> Shape<'s> {
        let segments = rest.iter().skip(1).step_by(2).take_while(|tree| tree.text == "::").count();
        let path;
        (path, *rest) = rest.split_at((2 * segments + 1).min(rest.len()));
        let at = path.iter().rposition(|tree| is_word(tree.text)).unwrap_or(0);
        let (name, of) = (&path[at], &path[..at.saturating_sub(1)]);
        match first(rest) {
            "{" if name.text.starts_with(char::is_uppercase) => {
                self.block(rest);
                self.scope.shape(if of.last().is_some_and(|it| it.text.starts_with(char::is_uppercase)) {
                    of
                } else {
                    path
                })
            }
            "(" => {
                let arguments = rest.split_off_first().map(|it| self.arguments(&it.inner, &[]));
                self.call(of, name, arguments.unwrap_or_default())
            }
            _ if of.is_empty() => {
                self.scope.variable(name.text).or_else(|| self.declared.value("", name.text)).unwrap_or_default()
            }
            // A function that is passed on, as in `or_insert_with(HashSet::new)`.
            _ => self.call(of, name, Vec::new()),
        }
    }

    /// A call of the function `name` in the type or the module `of`.
    fn call(&mut self, of: &[Tree<'s>], name: &Tree<'s>, arguments: Vec<Shape<'s>>) -> Shape<'s> {
        let of_type = self.scope.shape(of);
        let argument = arguments.into_iter().next().unwrap_or_default();
        if CONSUMING.contains(&name.text) {
            self.iterates(&argument, name.line);
        } else if ITERATING.contains(&name.text) {
            self.iterates(&of_type, name.line);
        }
        let owner = if let Shape::Named(owner) = of_type { owner } else { "" };
        let own = self.declared.value(owner, name.text).filter(|_| of.is_empty() || !owner.is_empty());
        own.unwrap_or_else(|| match (owner, name.text) {
            (_, "Some" | "Ok") => argument.optional(),
            ("mem" | "", "take" | "replace") => argument,
            (_, "new" | "default" | "from" | "from_iter" | "with_capacity" | "clone" | "downgrade") => {
                of_type.or(argument)
            }
            (_, tuple_struct) if of.is_empty() && tuple_struct.starts_with(char::is_uppercase) => {
                self.scope.shape(std::slice::from_ref(name))
            }
            _ => Shape::Unknown,
        })
    }

    /// The fields, methods and indices that follow a value.
    fn postfix(&mut self, mut shape: Shape<'s>, rest: &mut &[Tree<'s>]) -> Shape<'s> {
        loop {
            (shape, *rest) = match *rest {
                [mark, after @ ..] if mark.text == "?" => (shape.unwrapped(), after),
                [index, after @ ..] if index.text == "[" => {
                    self.read(&index.inner);
                    (if index.inner.iter().any(|it| it.text == "..") { shape } else { shape.value() }, after)
                }
                [dot, name, call, after @ ..] if (dot.text, call.text) == (".", "(") => {
                    (self.method(&shape, name, &call.inner), after)
                }
                [dot, name, _, generics, call, after @ ..]
                    if (dot.text, generics.text, call.text) == (".", "<>", "(") =>
                {
                    let result = self.method(&shape, name, &call.inner);
                    (if name.text == "collect" { self.scope.shape(&generics.inner).or(result) } else { result }, after)
                }
                [dot, name, after @ ..] if (dot.text, name.text) == (".", "await") => (shape, after),
                [dot, name, after @ ..] if dot.text == "." => (self.declared.field(&shape, "", name.text), after),
                _ => return shape,
            };
            shape = shape.bounded();
        }
    }

    fn method(&mut self, receiver: &Shape<'s>, name: &Tree<'s>, arguments: &[Tree<'s>]) -> Shape<'s> {
        let argument = self.arguments(arguments, &receiver.closure_parameters(name.text)).pop().unwrap_or_default();
        let owner = if let Shape::Named(owner) = receiver { Some(*owner) } else { None };
        if let Some(own) = owner.and_then(|owner| self.declared.value(owner, name.text)) {
            return own;
        }
        match name.text {
            method if ITERATING.contains(&method) => self.iterates(receiver, name.line),
            method if CONSUMING.contains(&method) || method == "flat_map" => self.iterates(&argument, name.line),
            // Without a key, it opens a lock, a cell or an entry.
            "get" | "get_mut" if arguments.is_empty() => return receiver.clone(),
            "flatten" if matches!(receiver, Shape::Items(..)) => self.iterates(&receiver.item(), name.line),
            _ => {}
        }
        receiver.after(name.text, argument)
    }
}
