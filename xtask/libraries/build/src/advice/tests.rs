use std::process::Command;

use testkit::Scratch;

use super::*;

const ALL: [Mistake; 22] = [
    Mistake::AwaitInTimeout,
    Mistake::AwaitInSpawn,
    Mistake::AwaitInClosure,
    Mistake::AwaitInPlainFunction,
    Mistake::FutureAsResult,
    Mistake::FutureUnused,
    Mistake::AsyncLockUnwrapped,
    Mistake::SharedRandom,
    Mistake::SharedField,
    Mistake::MutableSelf,
    Mistake::Cell,
    Mistake::LockAcrossAwait,
    Mistake::GuardDropped,
    Mistake::TaskBorrowsSelf,
    Mistake::TaskBorrows,
    Mistake::FutureMovedInLoop,
    Mistake::ValueMovedInLoop,
    Mistake::CollectionNotImported,
    Mistake::HasherNotImported,
    Mistake::StateWithoutHash,
    Mistake::JoinOfNonStrings,
    Mistake::ContextInItsOwnArguments,
];

/// What the programs below have in common. `send` has the type that `#[async_trait]` gives to a method.
const PRELUDE: &str = "#![allow(dead_code, unused_imports, unused_variables)]
use std::{cell::*, collections::*, pin::Pin, rc::Rc, sync::*};
type Boxed<T> = Pin<Box<dyn Future<Output = T> + Send>>;
fn send() -> Boxed<Result<u8, u8>> { todo!() }
async fn helper() -> Result<u8, u8> { todo!() }
fn spawn(_: impl Future + Send) {}
fn share<T: Sync>() {}
struct Random;
impl Random { fn random(&mut self) {} }
";

/// The program with the prelude, and what rustc says about it, in colours.
fn compiled(name: &str, program: &str) -> (String, String) {
    let scratch = Scratch::new(name);
    let source = format!("{PRELUDE}{program}");
    scratch.write("lib.rs", &source);
    let mut rustc = Command::new("rustc");
    rustc.args(["--edition=2024", "--crate-type=lib", "--emit=metadata", "--color=always", "lib.rs"]);
    let output = rustc.current_dir(&scratch.0).output().expect("rustc is there");
    (source, String::from_utf8(output.stderr).expect("rustc writes UTF-8"))
}

/// Fails unless exactly the lines that end in the name of a mistake get its note.
#[track_caller]
fn has_the_notes_that_it_names(source: &str, compiler: &str) {
    let marked = |mistake: Mistake| {
        let marked = (1..).zip(source.lines()).filter(|(_, line)| line.ends_with(&format!("// {mistake:?}")));
        let lines: BTreeSet<usize> = marked.map(|(number, _)| number).collect();
        (!lines.is_empty()).then_some((mistake, lines))
    };
    let expected = Vec::from_iter(ALL.into_iter().filter_map(marked));
    // A note names only its first lines.
    let plain = without_ansi(compiler);
    let found = mistakes(&plain, &Source::new(source)).into_iter();
    let found = found.map(|(mistake, places)| (mistake, BTreeSet::from_iter(places.iter().map(|it| it.line))));
    assert_eq!(Vec::from_iter(found), expected, "{compiler}");
    let told = expected.iter().map(|(mistake, lines)| format!("{}: {}", scan::line_list(lines), mistake.note()));
    assert_eq!(notes(compiler, source), Vec::from_iter(told));
}

/// As [`has_the_notes_that_it_names`]. Each line that ends in `// alike` must have an error too, and so it tests
/// that this error gets no note.
#[track_caller]
fn tells_mistakes_from_errors_that_look_alike(source: &str, compiler: &str) {
    has_the_notes_that_it_names(source, compiler);
    let messages = message::all(compiler);
    for (number, line) in (1..).zip(source.lines()).filter(|(_, line)| line.ends_with("// alike")) {
        assert!(messages.iter().any(|it| it.locations.first().is_some_and(|it| it.line == number)), "{line}");
    }
}

#[test]
fn a_future_that_is_used_as_its_result_lacks_an_await() {
    let uses = [
        "async fn a() { send().unwrap(); } // FutureAsResult
         async fn b() -> Result<u8, u8> { Ok(send()?) } // FutureAsResult
         async fn c() { match send() { Ok(_) => {}, Err(_) => {} } } // FutureAsResult
         async fn d() -> Result<u8, u8> { send() } // FutureAsResult",
        "async fn e() { send().receipt; } // FutureAsResult
         async fn f() { helper().unwrap(); } // FutureAsResult
         async fn g() -> Result<u8, u8> { helper() } // FutureAsResult
         async fn h() { *helper() += 1; } // FutureAsResult",
    ];
    for program in uses {
        let (source, compiler) = compiled("advice-await", program);
        has_the_notes_that_it_names(&source, &compiler);
    }
}

#[test]
fn so_does_one_that_is_only_a_warning() {
    let program = "async fn a() {\nsend(); // FutureUnused\nhelper(); // FutureUnused\nhelper().await;\n}";
    let (source, compiler) = compiled("advice-warning", program);
    has_the_notes_that_it_names(&source, &compiler);
}

#[test]
fn what_calls_share_needs_a_lock_that_is_not_held_while_they_wait() {
    let program = "struct Client { random: Random, calls: u8 }
        #[cfg(any())] #[async_trait] impl Calls for Client { async fn call(&self) {} }
        impl Client {
            fn backoff(&self) { self.random.random() } // SharedRandom
            fn count(&self) { self.calls += 1 } // SharedField
        }
        fn a() { share::<RefCell<u8>>() } // Cell
        fn b(lock: Arc<RwLock<u8>>) {
            spawn(async move {
                let guard = lock.read().unwrap();
                send().await.ok(); // LockAcrossAwait
            });
        }";
    let (source, compiler) = compiled("advice-shared", program);
    has_the_notes_that_it_names(&source, &compiler);
}

#[test]
fn a_missing_import_gets_a_note_only_if_rustc_suggests_none() {
    let program = "mod bare {\nstruct Node(HashMap<u8, u8>); // CollectionNotImported
        fn f() { BTreeSet::new(); } // CollectionNotImported
        fn g(_: impl Hasher) {} // HasherNotImported
        fn h(_: Hashed) {}\n}";
    let (source, compiler) = compiled("advice-imports", program);
    assert_eq!(notes(&compiler, &source), [""; 0]);
    has_the_notes_that_it_names(&source, &compiler.replace("consider importing", ""));
}

#[test]
fn mistakes_with_tokio_and_the_traits_of_the_course_are_recognised() {
    has_the_notes_that_it_names(include_str!("recorded.rs.txt"), include_str!("recorded.txt"));
}

#[test]
fn an_await_that_is_missing_or_misplaced_is_named_where_it_must_be_mended() {
    tells_mistakes_from_errors_that_look_alike(include_str!("awaits.rs.txt"), include_str!("awaits.txt"));
}

#[test]
fn tasks_that_borrow_values_that_a_loop_moves_and_dropped_guards_are_recognised() {
    tells_mistakes_from_errors_that_look_alike(include_str!("ownership.rs.txt"), include_str!("ownership.txt"));
}

#[test]
fn the_installed_compiler_words_these_mistakes_as_the_recorded_one_does() {
    let programs = [
        "fn a() { send().await; } // AwaitInPlainFunction
         async fn b() { [1].map(|_| send().await); } // AwaitInClosure",
        "async fn c() { let call = send(); loop { call.await.ok(); } } // FutureMovedInLoop
         fn keep(_: String) {} fn d(key: String) { loop { keep(key); } } // ValueMovedInLoop
         fn e(lock: Arc<Mutex<u8>>) {
             spawn(async move {
                 let mut guard = lock.lock().unwrap();
                 *guard += 1;
                 drop(guard);
                 send().await.ok(); // GuardDropped
             });
         }",
    ];
    for program in programs {
        let (source, compiler) = compiled("advice-installed", program);
        has_the_notes_that_it_names(&source, &compiler);
    }
}

#[test]
fn a_method_of_the_output_a_sleep_in_an_arm_and_a_moved_key_are_recognised() {
    tells_mistakes_from_errors_that_look_alike(include_str!("slips.rs.txt"), include_str!("slips.txt"));
}

#[test]
fn a_node_that_awaits_is_not_told_to_spawn_a_task() {
    let (source, compiler) = compiled("advice-node", "fn on_timer() { send().await; }");
    assert_eq!(notes(&compiler, &source).len(), 1);
    assert_eq!(notes(&compiler, &source.replace("async ", "")), [""; 0]);
}

#[test]
fn errors_that_only_look_alike_get_no_note() {
    let program = "async fn a() { send().clone(); }
        fn b() -> Boxed<u8> { 1_u8 }
        fn c() -> Boxed<u8> { helper() }
        fn d() -> Boxed<u8> { send() }
        fn e(all: Vec<Boxed<u8>>) { all.unwrap(); }
        fn f<F>() -> F { send() }
        fn g() -> u8 { true } // futures do nothing unless you `.await` or poll them
        struct Timeout<T>(T); fn h(own: Timeout<u8>) { own.unwrap(); }
        struct Budget { left: u8 } impl Budget { fn take(&self) { self.left -= 1 } }
        struct Sleep; fn l(own: Sleep) { loop { own } }
        fn i(random: &Random) { random.random() }
        fn j() { spawn(async { let count = Rc::new(1); send().await.ok(); }) }
        #[derive(Hash)] struct Load { share: f64 }
        trait Own { fn k(&self); } impl Own for Load { fn k(&mut self) {} }";
    let (source, compiler) = compiled("advice-unrelated", program);
    let plain = without_ansi(&compiler);
    let refused: BTreeSet<usize> =
        message::all(&plain).iter().filter_map(|it| Some(it.locations.first()?.line)).collect();
    assert_eq!(refused.len(), program.lines().count(), "each line has an error: {plain}");
    assert_eq!(notes(&compiler, &source), [""; 0], "{plain}");
}

#[test]
fn a_mistake_in_another_file_is_named_with_that_file() {
    let (_, compiler) = compiled("advice-module", "async fn a() { send().unwrap(); }");
    let told = notes(&compiler, &"mod part;\n".repeat(20));
    assert!(told[0].starts_with("lib.rs, line 10: `.await` is missing."), "{told:?}");
}

#[test]
fn a_renamed_type_is_named_as_the_checks_expect_it() {
    let note = |program: &str| {
        let (source, compiler) = compiled("advice-renamed", program);
        missing_type_note(&compiler, &source, &["Client".to_owned(), "Server".to_owned()])
    };
    let renamed = note("mod own { pub struct Client; pub struct Mine; }\nfn a(_: own::Client, _: own::Server) {}");
    assert!(renamed.is_some_and(|note| note.contains("`pub type Server = YourName;`")));
    assert_eq!(note("fn a(_: Typo) {}"), None);
    assert_eq!(note("mod own { pub struct Server; }\nfn a(_: Server) {}"), None);
}

#[test]
fn every_note_fits_in_five_lines() {
    for mistake in ALL {
        let shown =
            system::wrap::paragraphs(&format!("note: lines 100, 200, 300, 400, …: {}", mistake.note()), "  ", 80);
        assert!(shown.lines().count() <= 5, "{shown}");
    }
}

#[test]
fn messages_that_are_cut_off_are_no_reason_to_fall_over() {
    let source = include_str!("recorded.rs.txt");
    let compiler = include_str!("recorded.txt");
    let whole = notes(compiler, source).len();
    for end in (0..compiler.len()).step_by(97).filter(|end| compiler.is_char_boundary(*end)) {
        assert!(notes(&compiler[..end], "struct } #[async_trait").len() <= whole);
    }
}

#[test]
fn only_strings_can_be_joined() {
    let program = "fn a(names: Vec<&String>) { names.join(\" \"); } // JoinOfNonStrings
        fn b(numbers: Vec<u8>) { numbers.concat(); } // JoinOfNonStrings
        fn c(names: BTreeSet<String>) { names.join(\" \"); } // alike";
    let (source, compiler) = compiled("advice-join", program);
    tells_mistakes_from_errors_that_look_alike(&source, &without_ansi(&compiler));
}

#[test]
fn the_arguments_of_a_random_draw_cannot_use_the_context() {
    let program = "struct Context(Vec<usize>);
        impl Context { fn random(&mut self) -> &mut Vec<usize> { &mut self.0 } fn count(&self) -> usize { 3 } }
        fn a(context: &mut Context) { context.random().push(context.count()); } // ContextInItsOwnArguments
        fn b(context: &mut Context) { context.random().push(context.random().len()); } // ContextInItsOwnArguments
        fn c(all: &mut Vec<Vec<usize>>) { all.first_mut().unwrap().push(all.len()); } // alike";
    let (source, compiler) = compiled("advice-random", program);
    tells_mistakes_from_errors_that_look_alike(&source, &without_ansi(&compiler));
}
