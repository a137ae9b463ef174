//! A `static` that changes.
//!
//! A check makes thousands of runs in one process. What one of them leaves in a `static`, the next one finds there.

use std::collections::{BTreeMap, BTreeSet};

use super::trees::{Tree, around, first, trees, until};
use super::{Token, split_uses};

/// The types that change behind a shared reference, besides the atomics.
const CHANGING: [&str; 7] = ["Mutex", "RwLock", "Cell", "RefCell", "UnsafeCell", "Semaphore", "Notify"];

/// What a file says about its statics.
#[derive(Default)]
struct Statics<'s> {
    /// The line, the name, and the words in the type of each.
    declared: Vec<(usize, &'s str, Vec<&'s str>)>,
    /// The names of those that are `mut`, and of whatever gets a value with `set`, as a `OnceLock` does.
    written: BTreeSet<&'s str>,
    /// For each word, the file's own types and imports that have it in their definition.
    holders: BTreeMap<&'s str, Vec<&'s str>>,
}

/// The lines that declare one.
pub(super) fn lines(code: &[Token<'_>]) -> BTreeSet<usize> {
    let (uses, rest) = split_uses(code);
    let mut statics = Statics::default();
    for (name, original) in uses.iter().filter_map(|import| import.name.zip(import.path.last())) {
        statics.holders.entry(original).or_default().push(name);
    }
    statics.read(&trees(&rest));
    let changing = statics.changing_types(code);
    let changes = |name, words: &[&str]| statics.written.contains(name) || words.iter().any(|it| changing.contains(it));
    statics.declared.iter().filter(|(_, name, words)| changes(name, words)).map(|(line, ..)| *line).collect()
}

impl<'s> Statics<'s> {
    fn read(&mut self, mut trees: &[Tree<'s>]) {
        while let [tree, rest @ ..] = trees {
            trees = rest;
            match (tree.text, rest) {
                // Its value ends with its task, and so with the run.
                ("task_local", [_, _, after @ ..]) => trees = after,
                ("static", _) => {
                    let header;
                    (header, trees) = until(rest, &["=", ";"]);
                    let (names, of_type) = around(header, ":");
                    let name = names.last().map_or("", |name| name.text);
                    self.written.extend((first(names) == "mut").then_some(name));
                    self.declared.push((tree.line, name, words(of_type)));
                }
                ("struct" | "enum" | "type", [name, rest @ ..]) => {
                    let (header, end) = until(rest, &["{", ";"]);
                    let definition;
                    (definition, trees) = rest.split_at(header.len() + end.len().min(1));
                    for word in words(definition) {
                        self.holders.entry(word).or_default().push(name.text);
                    }
                }
                (name, [dot, method, ..]) if (dot.text, method.text) == (".", "set") => _ = self.written.insert(name),
                _ => self.read(&tree.inner),
            }
        }
    }

    /// The types that can change, and those of the file that hold one of them.
    fn changing_types(&self, code: &[Token<'s>]) -> BTreeSet<&'s str> {
        let own: BTreeSet<&str> =
            code.windows(2).filter(|it| matches!(it[0].text, "struct" | "enum")).map(|it| it[1].text).collect();
        let changes = |word: &&str| (CHANGING.contains(word) || word.starts_with("Atomic")) && !own.contains(word);
        let mut open: Vec<&str> = code.iter().map(|token| token.text).filter(changes).collect();
        let mut changing = BTreeSet::new();
        while let Some(name) = open.pop() {
            if changing.insert(name) {
                open.extend(self.holders.get(name).into_iter().flatten());
            }
        }
        changing
    }
}

/// The words of a type, without the parameters of a function pointer, which it does not hold.
fn words<'s>(trees: &[Tree<'s>]) -> Vec<&'s str> {
    let mut found = Vec::new();
    let mut before = "";
    for tree in trees {
        found.push(tree.text);
        if !matches!(before, "fn" | "Fn") {
            found.extend(words(&tree.inner));
        }
        before = tree.text;
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::scan::{tokens, without_tests};

    fn found(source: &str) -> Vec<usize> {
        lines(&without_tests(&tokens(source))).into_iter().collect()
    }

    #[test]
    fn a_static_that_can_change_is_found_with_its_line() {
        for source in [
            "\nstatic NEXT: std::sync::atomic::AtomicU64 = std::sync::atomic::AtomicU64::new(0);",
            "fn f() {\nstatic SEEN: Mutex<Vec<u8>> = Mutex::new(Vec::new()); }",
            "\npub static mut COUNT: u64 = 0;",
            "thread_local! {\nstatic COUNT: Cell<u64> = const { Cell::new(0) }; }",
            "\nthread_local!(static LOG: RefCell<Vec<u8>> = RefCell::default());",
            "\nstatic CACHE: LazyLock<RwLock<BTreeMap<u8, u8>>> = LazyLock::new(RwLock::default);",
            "\nstatic ALL: [AtomicBool; 2] = [const { AtomicBool::new(false) }; 2];",
            "use std::sync::Mutex as Lock;\nstatic SEEN: Lock<u8> = Lock::new(0);",
            "type Shared = Arc<Ids>;\nstatic IDS: OnceLock<Shared> = OnceLock::new();\nstruct Ids { next: AtomicU8 }",
            "\nstatic FIRST: OnceLock<u8> = OnceLock::new();\nfn f(id: u8) { FIRST.set(id); }",
        ] {
            assert_eq!(found(source), [2], "{source}");
        }
    }

    #[test]
    fn a_constant_table_a_string_and_a_lock_in_a_field_are_not() {
        for source in [
            "static NAME: &str = \"Mutex\"; static PRIMES: [u8; 2] = [2, 3]; struct S { lock: Mutex<u8> }",
            "static TABLE: LazyLock<BTreeMap<u8, u8>> = LazyLock::new(|| Mutex::new(table()).into_inner().unwrap());",
            "static TABLE: OnceLock<[u32; 256]> = OnceLock::new(); fn f() { TABLE.get_or_init(table); }",
            "fn f(lock: &'static Mutex<u8>) -> &'static mut u8 { todo!() }",
            "enum Cell { Dead, Alive } static EMPTY: [Cell; 1] = [Cell::Dead];",
            "static STEPS: [fn(&Mutex<u8>); 1] = [step];",
            "tokio::task_local! { static DEPTH: Cell<u8>; }",
            "#[cfg(test)] static CALLS: AtomicU8 = AtomicU8::new(0);",
        ] {
            assert_eq!(found(source), [0; 0], "{source}");
        }
    }
}
