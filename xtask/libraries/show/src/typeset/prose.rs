//! An item of a contract as Markdown: its doc comment as prose, its code, and a list of what its members mean.

use std::collections::BTreeSet;

use course::contract;
use system::wrap::columns;

use super::links::{self, Scope};
use super::medium::Medium;
use super::rust::{Item, Member};

/// What is left of 80 columns when code is indented.
const CODE_COLUMNS: usize = 76;

/// What the headings of a doc comment become.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Headings {
    /// Lines of their own.
    Captions,
    /// The first words of their paragraphs.
    RunIn,
}

/// Writes the items of one page.
#[derive(Debug)]
pub struct Writer {
    /// What the page is for.
    pub medium: Medium,
    /// The ids so far: an item that is shown twice has its id only once.
    taken: BTreeSet<String>,
}

impl Writer {
    /// For a page that has no items yet.
    pub fn new(medium: Medium) -> Writer {
        Writer { medium, taken: BTreeSet::new() }
    }

    /// The items, which are from the file of `scope`. Stages and fine print are left out: they have places of their own.
    pub fn items<'i>(&mut self, scope: Scope<'_>, items: impl IntoIterator<Item = &'i Item>) -> String {
        let mut out = String::new();
        let mut is_in_list = false;
        for item in items {
            let scope = Scope { owner: &item.name, ..scope };
            let is_constant = item.keyword == "const" && item.code.len() == 1;
            let doc = self.without_headings(&item.doc, Headings::Captions);
            // One constant that speaks of another means what that stands for, not its value.
            let doc = if is_constant { scope.linked_by_name(&doc) } else { scope.linked(&doc) };
            if !(is_constant && is_in_list) {
                out.push('\n');
            }
            out += &match item.declaration() {
                None => doc + "\n",
                Some(line) if is_constant => {
                    let value = line.split_once(" = ").unwrap_or_default().1.trim_end_matches(';');
                    let anchor = self.anchor(std::slice::from_ref(&item.name));
                    list_item("- ", &format!("{anchor}`{} = {value}`: {doc}", item.name))
                }
                Some(_) => self.item(scope, item, &doc),
            };
            is_in_list = is_constant;
        }
        out
    }

    fn item(&mut self, scope: Scope<'_>, item: &Item, doc: &str) -> String {
        let anchor = if item.is_public() { self.anchor(std::slice::from_ref(&item.name)) } else { String::new() };
        let code: String = item.listing().iter().map(|line| broken(line)).collect();
        let members: String = item.members.iter().map(|member| self.member(scope, member)).collect();
        let Item { keyword, name, .. } = item;
        let text = format!("{anchor}**`{keyword} {name}`**\n\n{doc}\n\n```rust,ignore\n{code}```\n\n{members}");
        self.medium.framed("item", &text)
    }

    fn member(&mut self, scope: Scope<'_>, Member { path, doc }: &Member) -> String {
        let anchor = self.anchor(&[&[scope.owner.to_owned()], &path[..]].concat());
        let doc = scope.linked(&self.without_headings(doc, Headings::RunIn));
        let bullet = format!("{}- ", "  ".repeat(path.len().saturating_sub(1)));
        list_item(&bullet, &format!("{anchor}`{}`: {doc}", path.last().map_or("", String::as_str)))
    }

    fn anchor(&mut self, path: &[String]) -> String {
        let id = links::anchor(path);
        if self.taken.insert(id.clone()) { self.medium.anchor(&id) } else { String::new() }
    }

    /// `doc` without stages and fine print. Other headings become bold text, which is no part of the page's outline.
    fn without_headings(&self, doc: &str, style: Headings) -> String {
        let mut out = String::new();
        let mut is_code = false;
        let mut is_left_out = false;
        for line in doc.lines() {
            is_code ^= line.starts_with("```");
            let heading = line.split_once(' ').filter(|(marks, _)| !is_code && marks.starts_with('#'));
            let heading = heading.filter(|(marks, _)| marks.bytes().all(|mark| mark == b'#'));
            if let Some(("#", title)) = heading {
                is_left_out = contract::is_stage(title) || title == contract::FINE_PRINT;
            }
            match heading {
                _ if is_left_out => {}
                Some((_, title)) if style == Headings::RunIn => out += &format!("**{title}:** "),
                Some((_, title)) => out += &format!("{}\n\n", self.medium.caption(title)),
                None if line.is_empty() && out.ends_with(' ') => {}
                None => out.extend([line, "\n"]),
            }
        }
        out.trim_end().to_owned()
    }
}

/// An item of a list, whose further lines are below its first.
pub fn list_item(bullet: &str, text: &str) -> String {
    format!("{bullet}{}\n", text.trim_end().replace('\n', &format!("\n{}", " ".repeat(bullet.len()))))
}

/// A line of code as lines of at most [`CODE_COLUMNS`], as far as it has places to break.
fn broken(line: &str) -> String {
    let margin = " ".repeat(line.len() - line.trim_start().len() + 4);
    let mut out = String::new();
    let mut rest = line.to_owned();
    while columns(&rest) > CODE_COLUMNS {
        // A break in a string or a comment would change the code.
        let end = ["\"", "//"].iter().filter_map(|mark| rest.find(mark)).fold(CODE_COLUMNS, usize::min);
        let Some(index) = best_break(rest.get(..end).unwrap_or_default(), margin.len()) else { break };
        out.extend([&rest[..index], "\n"]);
        rest = format!("{margin}{}", &rest[index + 1..]);
    }
    out + &rest + "\n"
}

/// The last blank in `code` after `margin` that is between two parts, and in as few brackets as any such blank.
fn best_break(code: &str, margin: usize) -> Option<usize> {
    let depth = |head: &str| {
        // An arrow closes nothing.
        let opened = head.matches(['(', '<', '[']).count() + head.matches("->").count();
        opened.saturating_sub(head.matches([')', '>', ']']).count())
    };
    let is_between = |at: &usize| {
        let (head, tail) = code.split_at(*at);
        let ends_name = head.ends_with([':', '=']) && head.trim_start().starts_with("pub ") && depth(head) == 0;
        head.ends_with(',') || tail.starts_with(" -> ") || ends_name
    };
    let blanks = code.rmatch_indices(' ').map(|(at, _)| at).filter(|at| *at > margin);
    blanks.filter(is_between).min_by_key(|at| depth(&code[..*at]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_line_breaks_outside_brackets_and_never_in_a_string() {
        let node = "pub trait LamportClock: Process<Config = (), Input = Request, Output = Answer> {}";
        assert_eq!(broken(node), node.replace(": ", ":\n    ") + "\n");
        let book = "fn book_a_leg<G: SagaGuard>(&mut self, leg: Leg, context: &Context<'_, Guard>);";
        assert_eq!(broken(book), book.replace("Leg, ", "Leg,\n    ") + "\n");
        let text = format!("expect(\"{}\");", "words, ".repeat(20));
        assert_eq!(broken(&text), text.clone() + "\n");
    }
}
