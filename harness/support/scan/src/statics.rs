//! A `static` that changes.
//!
//! A check makes thousands of runs of many nodes in one process. They would all share such a `static`, so its code has to
//! be run in processes of its own.

use std::collections::{BTreeMap, BTreeSet};

use super::trees::{Tree, trees, until};
use super::{Token, split_uses, tokens, without_tests};

/// The types that change behind a shared reference, besides the atomics. Those that change only once are among them,
/// because the first value may depend on the node or on the process.
const CHANGING: [&str; 13] = [
    "Mutex",
    "RwLock",
    "Cell",
    "RefCell",
    "Semaphore",
    "Notify",
    "Condvar",
    "Barrier",
    "Once",
    "OnceLock",
    "OnceCell",
    "LazyLock",
    "LazyCell",
];

/// What a file says about its statics.
#[derive(Default)]
struct Statics<'s> {
    /// The words in their types.
    words: BTreeSet<&'s str>,
    has_thread_local: bool,
    /// For each word, the file's own types and imports that have it in their definition.
    holders: BTreeMap<&'s str, Vec<&'s str>>,
}

/// Whether `source` declares one.
pub fn has_changing_static(source: &str) -> bool {
    let code = without_tests(&tokens(source));
    let (uses, rest) = split_uses(&code);
    let mut statics = Statics::default();
    for (name, original) in uses.iter().filter_map(|import| import.name.zip(import.path.last())) {
        statics.holders.entry(original).or_default().push(name);
    }
    statics.read(&trees(&rest));
    statics.has_thread_local || !statics.changing_types(&code).is_disjoint(&statics.words)
}

impl<'s> Statics<'s> {
    fn read(&mut self, mut trees: &[Tree<'s>]) {
        while let [tree, rest @ ..] = trees {
            trees = rest;
            match (tree.text, rest) {
                // It is initialised lazily, and all nodes run on one thread.
                ("thread_local", [mark, ..]) if mark.text == "!" => self.has_thread_local = true,
                // Its value ends with its task, and so with the run.
                ("task_local", [_, _, after @ ..]) => trees = after,
                ("static", _) => {
                    let header;
                    (header, trees) = until(rest, &["=", ";"]);
                    self.words.extend(words(until(header, &[":"]).1));
                }
                ("struct" | "enum" | "type", [name, rest @ ..]) => {
                    let (header, end) = until(rest, &["{", ";"]);
                    let definition;
                    (definition, trees) = rest.split_at(header.len() + end.len().min(1));
                    for word in words(definition) {
                        self.holders.entry(word).or_default().push(name.text);
                    }
                }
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

    #[test]
    fn a_static_that_can_change_is_found() {
        for source in [
            "static NEXT: std::sync::atomic::AtomicU64 = std::sync::atomic::AtomicU64::new(0);",
            "fn f() {\nstatic SEEN: Mutex<Vec<u8>> = Mutex::new(Vec::new()); }",
            "static KEY: LazyLock<RandomState> = LazyLock::new(RandomState::new);",
            "thread_local! {\nstatic COUNT: Cell<u64> = const { Cell::new(0) }; }",
            "thread_local!(static LOG: RefCell<Vec<u8>> = RefCell::default());",
            "static CACHE: LazyLock<RwLock<BTreeMap<u8, u8>>> = LazyLock::new(RwLock::default);",
            "static ALL: [AtomicBool; 2] = [const { AtomicBool::new(false) }; 2];",
            "use std::sync::Mutex as Lock;\nstatic SEEN: Lock<u8> = Lock::new(0);",
            "type Shared = Arc<Ids>;\nstatic IDS: OnceLock<Shared> = OnceLock::new();\nstruct Ids { next: AtomicU8 }",
            "static FIRST: OnceLock<u8> = OnceLock::new();\nfn f(id: u8) { FIRST.get_or_init(|| id); }",
        ] {
            assert!(has_changing_static(source), "{source}");
        }
    }

    #[test]
    fn a_constant_table_a_string_and_a_lock_in_a_field_are_not() {
        for source in [
            "static NAME: &str = \"Mutex\"; static PRIMES: [u8; 2] = [2, 3]; struct S { lock: Mutex<u8> }",
            "fn f(lock: &'static Mutex<u8>) -> &'static mut u8 { todo!() }",
            "enum Cell { Dead, Alive } static EMPTY: [Cell; 1] = [Cell::Dead];",
            "static STEPS: [fn(&Mutex<u8>); 1] = [step];",
            "tokio::task_local! { static DEPTH: Cell<u8>; }",
            "#[cfg(test)] static CALLS: AtomicU8 = AtomicU8::new(0);",
        ] {
            assert!(!has_changing_static(source), "{source}");
        }
    }
}
