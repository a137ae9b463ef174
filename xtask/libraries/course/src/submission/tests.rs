use super::*;
use crate::Context;
use crate::source::Source;

/// The `lib.rs` of chapter 3 as it comes.
const GIVEN: &str = include_str!("../../../../../exercises/ch03-messages/src/lib.rs");

/// The modules of `unique_ids`, if `added` is at the end of `lib.rs` and these files are beside it.
fn modules(text: &str, added: &str, files: &[(&str, &str)]) -> Modules {
    let root = format!("#![allow(dead_code)]\n{GIVEN}{added}");
    let files: BTreeMap<&str, &str> = files.iter().copied().chain([(ROOT, root.as_str())]).collect();
    let read = |path: &String| Some((path.clone(), (*files.get(path.as_str())?).to_owned()));
    modules_of("unique_ids", text, MaxSize::GRADED, &mut |file| file.paths.iter().find_map(read))
}

/// What is taken of `lib.rs`.
fn taken(text: &str, added: &str, files: &[(&str, &str)]) -> String {
    modules(text, added, files).texts.get(ROOT).map_or("", |own| own.trim()).to_owned()
}

#[test]
fn the_roots_as_they_come_add_nothing() {
    let context = Context::load().unwrap();
    for chapter in &context.course.chapters {
        let unit = Source::Exercises.unit(&context.root, chapter, &chapter.exercises[0].id);
        let root = fs::read_to_string(unit.file.with_file_name(ROOT)).unwrap();
        let text = "use crate::*; use super::nowhere; impl A {} fn f() { println!(); std::mem::drop(total_order) }";
        let mut read = |file: &ModuleFile| (file.paths == [ROOT]).then(|| (ROOT.to_owned(), root.clone()));
        assert_eq!(modules_of(&unit.name, text, MaxSize::GRADED, &mut read).texts, BTreeMap::new(), "{}", chapter.id);
    }
}

#[test]
fn an_exercise_that_needs_an_item_of_the_root_gets_it() {
    for (text, added) in [
        ("crate::pack(1)", "use std::fmt::Write;\npub(crate) const fn pack<A, B>(a: u8) {}"),
        ("use super::pack;", "fn pack() {}"),
        ("use crate::{Id, MAX};", "#[derive(Clone)]\npub struct Id(u8);\nimpl Id {}\nconst MAX: Id = Id { 0: 1 };"),
        ("use crate::*; fn f() { pack() }", "fn pack() {}"),
        ("use crate::Map;", "pub use std::collections::{BTreeMap as Map};"),
        ("use crate::BTreeMap;", "pub use std::collections::*;"),
        ("crate::COUNT", "thread_local! { static COUNT: u8 = 0; }"),
        ("crate::util::f()", "mod util { pub fn f() {} }"),
        ("fn f() { twice!(1) }", "macro_rules! twice { ($a:expr) => { 2 * $a }; }"),
        ("alloc::vec![1]", "extern crate alloc;"),
        ("fn f(node: Node) { node.g() }", "impl unique_ids::Node { fn g(&self) {} }"),
    ] {
        assert_eq!(taken(text, added, &[]), added, "{text}");
    }
}

#[test]
fn an_exercise_that_needs_no_item_of_the_root_gets_none() {
    let added = "mod util; fn pack() {} struct Id; impl Id {} macro_rules! twice { () => {} }";
    for text in ["fn pack() {}", "crate::util::f()", "use crate::*; fn f() {}", "#[cfg(test)] use crate::pack;"] {
        assert_eq!(taken(text, added, &[("util.rs", "")]), "", "{text}");
    }
}

#[test]
fn the_items_keep_their_lines_and_bring_their_modules() {
    let files = [("util.rs", "mod deep; macro_rules! twice { () => {} }"), ("util/deep.rs", "")];
    let found = modules("twice!();", "#[macro_use] mod util;", &files).texts;
    assert_eq!(Vec::from_iter(found.keys()), [ROOT, "util.rs", "util/deep.rs"]);
    assert_eq!(found[ROOT].lines().position(|line| !line.is_empty()), Some(GIVEN.lines().count() + 1));
}

#[test]
fn a_helper_for_another_exercise_is_left_out_unless_it_is_used() {
    let files = [("total_order.rs", ""), ("ordered.rs", "use crate::total_order::Node;")];
    for other in [
        "fn order(node: total_order::Node) {} fn outer() { order() }",
        "use crate::total_order::Node; impl Node {}",
        "#[cfg(feature = \"total_order\")] fn order() { missing() }",
        "#[cfg(test)] mod tests { use insta; }",
        "mod ordered; pub use ordered::*;",
        "mod not_handed_in; fn f() { not_handed_in::g() }",
    ] {
        let found = modules("crate::pack()", &format!("fn pack(total_order: u8) {{}} {other}"), &files).texts;
        assert_eq!((found.len(), found[ROOT].trim()), (1, "fn pack(total_order: u8) {}"), "{other}");
    }
    let found = modules("crate::Node", "mod ordered; pub use ordered::*;", &files).texts;
    assert_eq!(Vec::from_iter(found.keys()), [ROOT, "ordered.rs", "total_order.rs"]);
    let found = modules("crate::Id", "struct Id; impl Id { fn f(_: total_order::Node) {} }", &files).texts;
    assert!(found[ROOT].contains("\npub mod total_order;") && found[ROOT].contains("impl Id"), "{found:?}");
    assert!(!found[ROOT].contains("cfg") && found.contains_key("total_order.rs"), "{found:?}");
}

#[test]
fn the_root_can_not_put_anything_in_the_place_of_the_exercise() {
    let added = "fn pack() {} #[path = \"other.rs\"] pub mod unique_ids; mod unique_ids {} #[path = \"other.rs\"]";
    let found = modules("crate::pack()", added, &[("other.rs", "")]).texts;
    let root = crate_root("unique_ids", "crate::pack()", &found);
    assert_eq!(root.trim(), "fn pack() {}\n\nconst _: () = ();\npub mod unique_ids;");
}

#[test]
fn the_root_declares_each_module_once() {
    let text = "use crate::{a, c, pack, unique_ids::X, nowhere}; #[path = \"by_path.rs\"] mod p;";
    let files = [("a.rs", ""), ("b/mod.rs", ""), ("c.rs", ""), ("by_path.rs", "use super::super::b;")];
    let root = crate_root("unique_ids", text, &modules(text, "mod c; fn pack() {}", &files).texts);
    let expected = "mod c; fn pack() {}\n\nconst _: () = ();\npub mod unique_ids;\npub mod r#a;\npub mod r#b;";
    assert_eq!(root.trim(), expected);
}

#[test]
fn a_module_that_only_tests_or_other_exercises_need_is_not_taken() {
    let text = "#[cfg(test)] mod tests; #[cfg(feature = \"total_order\")] use crate::total_order;";
    assert!(modules(text, "", &[("unique_ids/tests.rs", ""), ("total_order.rs", "")]).texts.is_empty());
}

#[test]
fn the_items_count_towards_the_size() {
    let added = format!("const A: &str = \"{}\";", "x".repeat(200 << 10));
    let text = |name| format!("{name} // {}", "x".repeat(100 << 10));
    assert!(modules(&text("crate::A"), &added, &[]).is_too_large && !modules(&text("A"), &added, &[]).is_too_large);
}

#[test]
fn a_root_that_is_cut_off_anywhere_can_be_read() {
    let added = "#![a] #[b(c)] pub(crate) mod util; use a::{self, b as _}; impl<A> B for C { } } ) macro_rules! m {} fn pack() {}";
    for end in 0..added.len() {
        let found = modules("use crate::{pack, B}; m!();", &added[..end], &[("util.rs", "")]);
        assert!(crate_root("unique_ids", "", &found.texts).contains("pub mod unique_ids;"));
    }
}

#[test]
fn code_that_asks_for_a_feature_depends_on_the_other_exercises() {
    let scratch = testkit::Scratch::new("features");
    let unit = Unit { name: "a".to_owned(), file: scratch.0.join("a.rs"), folder: scratch.0.join("a") };
    scratch.write(ROOT, format!("{GIVEN}#[cfg(feature = \"total_order\")] fn order() {{}}"));
    for (text, depends) in [("fn f() {}", false), ("cfg!(feature = \"b\")", true), ("crate::order()", true)] {
        scratch.write("a.rs", text);
        assert_eq!(depends_on_features(&unit), depends, "{text}");
    }
}
