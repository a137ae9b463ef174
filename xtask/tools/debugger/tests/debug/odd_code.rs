//! Code that is hard to instrument still gets a page, and never an error about a probe.

use serde_json::Value;

use crate::{DEAF, Planted};

/// The code on the page of a clock that runs these statements when it gets a message. `items` follow its file.
fn code_with(name: &str, statements: &str, items: &str) -> Value {
    let planted = Planted::new(name, "lamport_clock", &[(DEAF.0, &format!("{statements}\n{}", DEAF.1))]);
    planted.folder.write("lamport_clock.rs", planted.folder.read("lamport_clock.rs") + items);
    planted.folder.write("lamport_clock/helper.rs", "pub fn twice(number: u64) -> u64 {\n    2 * number\n}\n");
    planted.code_of(&planted.id)
}

fn has_note(code: &Value, text: &str) -> bool {
    code["steps"].to_string().contains(text)
}

#[test]
#[ignore = "push tier: compiles an exercise several times"]
fn only_the_probes_that_do_not_compile_are_dropped() {
    let statements = "let mut later = Vec::new();\nlater.push(Plain);\n\nlet first;\n\nif { first = 1; true } && first > 0 {}\n\n\
                      let kept = helper::twice(first + 20);\nlet _ = kept;";
    let code = code_with("debug-repair", statements, "\nstruct Plain;\nmod helper;\n");
    assert!(has_note(&code, "kept = 42") && has_note(&code, "number = 21") && !has_note(&code, "later ="), "{code}");
    assert!(code["note"].as_str().unwrap().starts_with("A few values are missing"));
    assert!(code["files"][1]["name"].as_str().unwrap().ends_with("helper.rs"));
}

#[test]
#[ignore = "full tier: compiles an exercise several times"]
fn an_arm_that_reborrows_loses_only_its_own_probe() {
    let statements = "let (time, spare) = (&mut 1, &mut 2);\nlet chosen = match message.time {\n\
                      u64::MAX => &mut *spare,\n_ => time,\n};\n*chosen += 10;\n*time += 100;";
    let code = code_with("debug-reborrow", statements, "");
    assert!(has_note(&code, "*chosen = 11") && has_note(&code, "*time = 111"), "{code}");
}

#[test]
#[ignore = "full tier: compiles an exercise several times"]
fn a_value_whose_probe_would_keep_a_future_from_being_send_is_the_only_one_missing() {
    let items = "\nfn later() -> impl Future + Send {\nasync {\nlet shared = std::rc::Rc::new(1);\ndrop(shared);\n\
                 std::future::ready(()).await;\n}\n}\n";
    let code = code_with("debug-not-send", "let answer = 42;", items);
    assert!(has_note(&code, "answer = 42") && code["note"].as_str().unwrap().starts_with("A few values"), "{code}");
}

fn with_debug(name: &str, body: &str) -> Value {
    let items = format!(
        "\nstruct Odd(std::cell::Cell<u64>);\nimpl std::fmt::Debug for Odd {{\n\
         fn fmt(&self, _out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {{ {body} }}\n}}\n"
    );
    code_with(name, "let odd = Odd(0.into());\nif odd.0.get() > 0 { context.set_timer((), 1); }", &items)
}

#[test]
#[ignore = "push tier: compiles an exercise several times"]
fn a_debug_that_panics_or_floods_costs_only_its_value() {
    let panics = with_debug("debug-panics", "panic!()");
    assert!(has_note(&panics, "odd = (its Debug panics or fails)") && panics["note"].is_null());
    let floods = with_debug("debug-floods", "loop { _out.write_str(\"</script>\")? }");
    assert!(has_note(&floods, "odd = </script>") && floods["steps"].to_string().len() < 100_000);
}

#[test]
#[ignore = "full tier: compiles an exercise several times"]
fn a_debug_that_hangs_or_changes_the_run_costs_the_values_and_the_page_says_so() {
    for (name, body) in [("debug-hangs", "loop {}"), ("debug-changes", "self.0.set(1); Ok(())")] {
        let code = with_debug(name, body);
        assert!(code["note"].as_str().unwrap().starts_with("No values are shown, because the run goes differently"));
        assert!(has_note(&code, "\"ran\"") && !has_note(&code, "\"value\""), "{code}");
    }
}

#[test]
#[ignore = "push tier: compiles an exercise several times"]
fn code_whose_copy_cannot_compile_gets_the_page_without_source() {
    let planted = Planted::new("debug-outside", "lamport_clock", &[DEAF]);
    planted.folder.write("outside.txt", "");
    let source = planted.folder.read("lamport_clock.rs") + "\nconst _: &str = include_str!(\"outside.txt\");\n";
    planted.folder.write("lamport_clock.rs", source);
    let code = planted.code_of(&planted.id);
    assert!(code["note"].as_str().unwrap().starts_with("Your code is not shown") && code["files"][0].is_null());
}
