//! What to do about the compiler errors that beginners meet.
//!
//! rustc says what is wrong, but it does not know the course. For these mistakes its help is missing, or leads away: it
//! proposes `&mut self` where a contract has `&self`, and `let _ =` for a future that was never awaited.
//!
//! The notes are made from messages as rustc shows them, because that is all that comes out of a jail. A wrong note is
//! worse than none, so a message that fits only in part gets none.
//!
//! `awaits` knows an `.await` that is missing or misplaced, and `ownership` what tasks, loops and guards do to values.

mod awaits;
mod message;
mod ownership;
mod source;
#[cfg(test)]
mod tests;
mod wording;

use std::collections::{BTreeMap, BTreeSet};

use scan::{Token, begins_with, item_length};
use system::printed::without_ansi;

use self::message::{Location, Message};
use self::source::Source;

/// A mistake that has a note. Notes come in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Mistake {
    AwaitInTimeout,
    AwaitInSpawn,
    AwaitInClosure,
    AwaitInPlainFunction,
    FutureAsResult,
    FutureUnused,
    AsyncLockUnwrapped,
    SharedRandom,
    SharedField,
    MutableSelf,
    Cell,
    LockAcrossAwait,
    GuardDropped,
    TaskBorrowsSelf,
    TaskBorrows,
    FutureMovedInLoop,
    ValueMovedInLoop,
    CollectionNotImported,
    HasherNotImported,
    StateWithoutHash,
    JoinOfNonStrings,
    ContextInItsOwnArguments,
}

/// One note for each kind of mistake that rustc's errors and warnings show, with its lines. `source` is the file that
/// was compiled. The messages may have colours.
pub fn notes(compiler: &str, source: &str) -> Vec<String> {
    let compiler = without_ansi(compiler);
    let source = Source::new(source);
    let note = |(mistake, locations): (Mistake, Vec<Location<'_>>)| {
        format!("{}{}", location_prefix(&locations, &source.lines), mistake.note())
    };
    mistakes(&compiler, &source).into_iter().map(note).collect()
}

/// The mistakes that these messages show, and where they are.
fn mistakes<'t>(compiler: &'t str, source: &Source<'_>) -> BTreeMap<Mistake, Vec<Location<'t>>> {
    let mut messages = message::all(compiler);
    awaits::remove_consequences(&mut messages);
    let mut found = BTreeMap::<Mistake, Vec<Location<'_>>>::new();
    for message in messages {
        if let Some(mistake) = Mistake::of(&message, source) {
            found.entry(mistake).or_default().extend(mistake.location(&message));
        }
    }
    found
}

/// The note for a type that the checks look for by one of these names, and that rustc can't find. rustc points into a
/// macro of the course then.
pub fn missing_type_note(compiler: &str, source: &str, types: &[String]) -> Option<String> {
    let compiler = without_ansi(compiler);
    let messages = message::all(&compiler);
    let is_missing = |name: &&String| {
        messages.iter().any(|it| it.title.starts_with("cannot find") && it.quoted_after("") == Some(name.as_str()))
    };
    let code = scan::tokens(source);
    let is_declared = |name: &&String| ["struct", "enum", "type"].iter().any(|it| contains(&code, &[it, name]));
    let name = types.iter().filter(is_missing).find(|name| !is_declared(name))?;
    Some(format!(
        "the checks look for a public type called `{name}` in this file, and it has none. If you have renamed it, change \
         the name back, or add `pub type {name} = YourName;`."
    ))
}

/// The beginning of a note. A bare line number means the exercise's own file.
fn location_prefix(locations: &[Location<'_>], source: &[&str]) -> String {
    let own: BTreeSet<usize> = locations.iter().filter(|it| it.is_in(source)).map(|it| it.line).collect();
    match locations.first() {
        _ if !own.is_empty() => format!("{}: ", scan::line_list(&own)),
        Some(first) => format!("{}, line {}: ", first.file_name(), first.line),
        None => String::new(),
    }
}

impl Mistake {
    fn of(message: &Message<'_>, source: &Source<'_>) -> Option<Mistake> {
        awaits::mistake(message, source)
            .or_else(|| ownership::mistake(message, source))
            .or_else(|| about_sharing(message, &source.code))
            .or_else(|| about_imports(message))
            .or_else(|| about_hash(message))
            .or_else(|| about_calls(message))
    }

    /// Where to look. That is not always where rustc points first.
    fn location<'t>(self, message: &Message<'t>) -> Option<Location<'t>> {
        let better = match self {
            // The `.await`, and not the function.
            Mistake::LockAcrossAwait | Mistake::GuardDropped => message.locations.get(1).copied(),
            // The future, and not the patterns that it is matched with.
            Mistake::FutureAsResult => message.labelled("this expression has type").map(|it| it.location),
            _ => None,
        };
        better.or(message.locations.first().copied())
    }
}

/// Some releases of rustc suggest imports only from the real standard library. A learner's crate has these two modules from
/// `seeded_std`.
fn about_imports(message: &Message<'_>) -> Option<Mistake> {
    let is_unknown =
        ["cannot find", "failed to resolve", "expected trait"].iter().any(|it| message.title.starts_with(it));
    if !is_unknown || message.says("consider importing") {
        return None;
    }
    match message.quoted_after("")? {
        "HashMap" | "HashSet" | "BTreeMap" | "BTreeSet" | "VecDeque" | "BinaryHeap" | "LinkedList" => {
            Some(Mistake::CollectionNotImported)
        }
        "Hash" | "Hasher" | "DefaultHasher" | "BuildHasher" | "RandomState" => Some(Mistake::HasherNotImported),
        _ => None,
    }
}

fn about_sharing(message: &Message<'_>, code: &[Token<'_>]) -> Option<Mistake> {
    let Message { title, .. } = message;
    match message.code {
        "E0594" | "E0596" if title.contains("behind a `&` reference") => {
            let field = shared_field(message.quoted_after("")?, code)?;
            Some(if is_random(field, code) { Mistake::SharedRandom } else { Mistake::SharedField })
        }
        "E0507" => is_random(shared_field(message.quoted_after("")?, code)?, code).then_some(Mistake::SharedRandom),
        // These lifetimes are those of `#[async_trait]`.
        "E0053"
            if message.says("change the self-receiver type") && message.says("found signature `fn(&'life0 mut ") =>
        {
            Some(Mistake::MutableSelf)
        }
        "E0277" if title.ends_with("cannot be shared between threads safely") => {
            let name = message.quoted_after("")?.trim_start_matches("std::cell::");
            let is_cell = name.starts_with("RefCell<") || name.starts_with("Cell<");
            (is_cell && code.iter().any(|token| token.text == "async")).then_some(Mistake::Cell)
        }
        _ => None,
    }
}

/// The field that a place such as `self.budget.left` begins with, if `&mut self` is no way out. It is empty for the
/// whole of `self`.
fn shared_field<'m>(place: &'m str, code: &[Token<'_>]) -> Option<&'m str> {
    let mut parts = place.trim_start_matches('*').split(['.', '[']);
    let receiver = parts.next()?;
    let field = parts.next().unwrap_or_default();
    let has_field = |name: &str| {
        let mut structs = items(code, &["struct"]).filter(|item| begins_with(item, &["struct", name]));
        structs.any(|item| contains(item, &[field, ":"]))
    };
    // A method that the trait's methods call can't have more than they have.
    let is_shared = |item: &[Token<'_>]| {
        let name = item.iter().skip_while(|token| token.text != "for").nth(1);
        !contains(item, &["&", "mut", "self"]) && name.is_some_and(|name| has_field(name.text))
    };
    match receiver {
        // `#[async_trait]` gives it this name.
        "__self" => Some(field),
        "self" => items(code, &["#", "[", "async_trait"]).any(is_shared).then_some(field),
        _ => None,
    }
}

fn is_random(field: &str, code: &[Token<'_>]) -> bool {
    let types = [&[field, ":", "Random"][..], &[field, ":", "harness", "::", "Random"]];
    items(code, &["struct"]).any(|item| types.iter().any(|declared| contains(item, declared)))
}

/// The items that begin with these tokens.
fn items<'c, 's>(code: &'c [Token<'s>], first: &'c [&str]) -> impl Iterator<Item = &'c [Token<'s>]> {
    let mut rest = code;
    std::iter::from_fn(move || {
        let from = &rest[(0..rest.len()).find(|at| begins_with(&rest[*at..], first))?..];
        let item;
        (item, rest) = from.split_at(item_length(from));
        Some(item)
    })
}

fn contains(tokens: &[Token<'_>], texts: &[&str]) -> bool {
    tokens.windows(texts.len()).any(|window| begins_with(window, texts))
}

/// Two calls that look right, and for which rustc suggests nothing.
fn about_calls(message: &Message<'_>) -> Option<Mistake> {
    match message.code {
        "E0599" if message.says("]: Join<_>`") || message.says("]: Concat<_>`") => Some(Mistake::JoinOfNonStrings),
        "E0499" | "E0502" if message.labelled("borrow later used by call").is_some() => {
            let first = message.labelled("mutable borrow occurs here")?;
            let is_random = first.location.code().contains(".random()") && message.quoted_after("")?.starts_with('*');
            is_random.then_some(Mistake::ContextInItsOwnArguments)
        }
        _ => None,
    }
}

fn about_hash(message: &Message<'_>) -> Option<Mistake> {
    let bound = message.title.strip_prefix("the trait bound `")?.strip_suffix("` is not satisfied")?;
    let lacks_hash = bound.ends_with(": Hash") || bound.ends_with("::hash::Hash");
    let is_of_a_node = message.quoted_after("required by a bound in")?.split("::").any(|name| name == "Process");
    (lacks_hash && is_of_a_node && message.says("with `#[derive(Hash)]`")).then_some(Mistake::StateWithoutHash)
}
