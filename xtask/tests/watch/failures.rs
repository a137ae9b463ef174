//! What `watch` does with a failure: its steps, and the first news after a save.

use std::fs;

use crate::session::Session;

const STEPS: &str = r#"{"digest":0,"is_of_calls":false,"opening":3,"focus":3,"steps":[
{"number":1,"label":1,"title":"n1: timer","at_ms":5,"outcomes":[{"kind":"change","text":"term: 0 → 1"}],"sends":[],"stretches":[]},
{"number":2,"label":2,"title":"n1: crashes","at_ms":6,"outcomes":[],"sends":[],"stretches":[]},
{"number":3,"label":3,"title":"n2 gets Vote from n1","at_ms":7,"sender":1,"outcomes":[],"sends":[],"stretches":[]}]}"#;

fn failing(name: &str) -> Session {
    let mut session = Session::of(name, &["watch", "first", "--no-deep"], "// passes wrong\n");
    session.sees("write is lost");
    session
}

#[test]
fn enter_opens_the_steps_of_the_failure_although_the_debugger_cannot_be_built() {
    let mut session = failing("steps");
    fs::create_dir_all(session.root.join(".faultlines/stories/first")).unwrap();
    fs::write(session.root.join(".faultlines/stories/first/it_works.steps.json"), STEPS).unwrap();
    session.press('\r');
    session.sees("step 3 of 3");
    session.sees("The debugger has stopped.");
    for (key, text) in [('m', "step 1 of 3, at 5 ms"), ('j', "step 2 of 3"), ('q', "write is lost")] {
        session.press(key);
        session.sees(text);
    }
}

#[test]
fn after_a_save_the_last_failure_is_replayed_before_the_checks_end() {
    let mut session = failing("first-look");
    let hold = session.root.join("hold");
    for (code, news, verdict) in
        [("// passes, but is wrong\n", "still fails", "Failed check"), ("// passes\n", "holds now", "first passes")]
    {
        fs::write(&hold, "").unwrap();
        session.drawn.clear();
        fs::write(session.file(), code).unwrap();
        session.sees(news);
        session.drawn.clear();
        fs::remove_file(&hold).unwrap();
        session.sees(verdict);
    }
}
