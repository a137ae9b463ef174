//! End-to-end tests of the example program `judge`, which checks Jepsen's history files for consistency.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::OnceLock;

use serde_json::Value;

const WRITE_THEN_READ: &str = "\
INFO  jepsen.util - 0\t:invoke\t:write\t1
INFO  jepsen.util - 0\t:ok\t:write\t1
INFO  jepsen.util - 1\t:invoke\t:read\tnil
INFO  jepsen.util - 1\t:ok\t:read\t1
";

/// A file of that name and content, in a folder of this test run.
fn file(name: &str, text: impl AsRef<[u8]>) -> String {
    let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, text).unwrap();
    path.to_str().unwrap().to_owned()
}

/// Builds the example, and asks cargo where it is.
fn program() -> &'static Path {
    static PROGRAM: OnceLock<PathBuf> = OnceLock::new();
    PROGRAM.get_or_init(|| {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["build", "--package", "check", "--example", "judge", "--message-format=json"]);
        // With these packages, the dependencies have the features with which `cargo xtask test` has compiled them.
        cargo.args(["--package", "xtask", "--package", "harness"]);
        // The histories here are tiny, so optimising would only cost time.
        let built = cargo.args(["--config", "profile.dev.package.check.opt-level=0"]).output().expect("cargo is there");
        assert!(built.status.success(), "{}", String::from_utf8_lossy(&built.stderr));
        let mut messages = serde_json::Deserializer::from_slice(&built.stdout).into_iter::<Value>().flatten();
        messages.find_map(|message| message["executable"].as_str().map(PathBuf::from)).expect("cargo names the program")
    })
}

fn judge(arguments: &[&str]) -> Output {
    Command::new(program()).args(arguments).output().expect("it has just been built")
}

fn code_and_text(output: &Output) -> (Option<i32>, String, String) {
    let text = |bytes: &[u8]| String::from_utf8(bytes.to_vec()).unwrap();
    (output.status.code(), text(&output.stdout), text(&output.stderr))
}

#[test]
fn a_file_gets_a_line_with_its_verdict_and_the_time_it_took() {
    let right = file("right.log", WRITE_THEN_READ);
    let (code, out, err) = code_and_text(&judge(&["--model", "register", &right]));
    assert_eq!((code, err.as_str()), (Some(0), ""));
    let words: Vec<&str> = out.split_whitespace().collect();
    assert_eq!(words[..2], [right.as_str(), "linearizable"]);
    assert!(words.len() == 3 && words[2].parse::<u64>().is_ok() && out.ends_with('\n'), "{out}");
}

#[test]
fn each_history_gets_its_own_verdict() {
    let right = file("right-too.log", WRITE_THEN_READ);
    let wrong = file("wrong.log", WRITE_THEN_READ.replace(":read\t1", ":read\tnil"));
    let (code, out, _) = code_and_text(&judge(&["--model=register", &wrong, &right]));
    assert_eq!(code, Some(0));
    let verdicts: Vec<&str> = out.lines().map(|line| line.split(' ').nth(1).unwrap()).collect();
    assert_eq!(verdicts, ["not", "linearizable"]);
}

#[test]
fn a_map_is_judged_as_a_map() {
    let line = |kind: &str, f: &str, value: &str| {
        format!("{{:process 0, :type :{kind}, :f :{f}, :key \"k\", :value {value}}}\n")
    };
    let put = line("invoke", "put", "\"a\"") + &line("ok", "put", "\"a\"");
    let get = line("invoke", "get", "nil") + &line("ok", "get", "\"a\"");
    let (code, out, _) = code_and_text(&judge(&["--model", "kv", &file("map.txt", put + &get)]));
    assert_eq!((code, out.split(' ').nth(1)), (Some(0), Some("linearizable")));
}

#[test]
fn a_file_that_can_not_be_read_ends_with_2_and_the_others_are_judged() {
    let right = file("right-again.log", WRITE_THEN_READ);
    let broken = file("broken.log", "INFO  jepsen.util - 0 :invoke :write one\n");
    let (code, out, err) = code_and_text(&judge(&["--model", "register", "no/such.log", &broken, &right]));
    assert_eq!(code, Some(2));
    assert_eq!(out.lines().count(), 1);
    let errors: Vec<&str> = err.lines().collect();
    assert!(errors[0].starts_with("error: no/such.log: can't be read: "), "{err}");
    assert_eq!(errors[1], format!("error: {broken}: line 1: `one` should be a whole number"));
}

#[test]
fn a_question_that_makes_no_sense_is_answered_with_how_to_ask() {
    for (arguments, message) in [
        (vec![], "which object are the histories about? Say --model register, --model kv or --model lists"),
        (vec!["--model", "queue", "x"], "there is no model `queue`; it is register, kv or lists"),
        (vec!["--model", "kv"], "there is nothing to judge: name at least one file"),
        (vec!["--modle", "kv", "x"], "there is no option `--modle`"),
    ] {
        let (code, out, err) = code_and_text(&judge(&arguments));
        assert_eq!((code, out.as_str()), (Some(2), ""), "{arguments:?}");
        assert!(err.starts_with(&format!("error: {message}\n\nusage: judge ")), "{err}");
    }
}

/// The verdict on a file that must be judged.
#[track_caller]
fn verdict(model: &str, name: &str, text: impl AsRef<[u8]>) -> String {
    let (code, out, err) = code_and_text(&judge(&["--model", model, &file(name, text)]));
    assert_eq!((code, err.as_str()), (Some(0), ""), "{name}");
    out.rsplit(' ').nth(1).unwrap().to_owned()
}

const PUT_THEN_GET: &str = r#"{:process 0, :type :invoke, :f :put, :key "a", :value "x"}
{:process 0, :type :ok, :f :put, :key "a", :value "x"}
{:process 1, :type :invoke, :f :get, :key "a", :value nil}
{:process 1, :type :ok, :f :get, :key "a", :value "x"}
"#;

const APPEND_THEN_READ: &str = "\
{:type :invoke, :process 0, :value [[:append 1 2]]}
{:type :ok, :process 0, :value [[:append 1 2]]}
{:type :invoke, :process 1, :value [[:r 1 nil]]}
{:type :ok, :process 1, :value [[:r 1 [2]]]}
";

#[test]
fn a_byte_order_mark_changes_no_verdict() {
    let open_write = WRITE_THEN_READ.replace("INFO  jepsen.util - 0\t:ok\t:write\t1\n", "");
    for (model, text, right) in [
        ("register", open_write.as_str(), "linearizable"),
        ("kv", PUT_THEN_GET, "linearizable"),
        ("lists", APPEND_THEN_READ, "strict-serializable"),
    ] {
        let marked = format!("\u{feff}{text}");
        assert_eq!(verdict(model, "marked", &marked), right);
        assert_eq!(verdict(model, "windows", marked.replace('\n', "\r\n")), right);
    }
}

#[test]
fn snapshot_isolation_is_not_claimed_if_appends_that_nobody_has_read_may_break_it() {
    let of = |one: &str, other: &str| {
        let event = |kind, process, steps: String| format!("{{:type :{kind}, :process {process}, :value [{steps}]}}\n");
        let both = |kind, read| {
            event(kind, 0, format!("[:r 1 {read}] [:append 2 1] {one}"))
                + &event(kind, 1, format!("[:r 2 {read}] [:append 1 1] {other}"))
        };
        let later = event("invoke", 2, "[:append 3 9]".into()) + &event("ok", 2, "[:append 3 9]".into());
        let history = file("unread.edn", both("invoke", "nil") + &both("ok", "[]") + &later);
        code_and_text(&judge(&["--model", "lists", &history])).1.rsplit(' ').nth(1).unwrap().to_owned()
    };
    assert_eq!(of("[:append 3 1]", ""), "snapshot-isolation");
    assert_eq!(of("[:append 3 1]", "[:append 3 2]"), "undecided");
}

#[test]
fn a_failed_cas_had_no_effect_and_only_in_an_old_log_it_saw_another_value() {
    let lines = ["0\t:invoke\t:write\t1", "0\t:ok\t:write\t1", "0\t:invoke\t:cas\t[1 2]", "0\t:fail\t:cas\t[1 2]"];
    let log = |prefix: &str| lines.map(|line| format!("{prefix}{line}\n")).concat();
    let today = log("2026-09-27 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ");
    assert_eq!(verdict("register", "failed-cas.log", today), "linearizable");
    assert_eq!(verdict("register", "failed-cas-old.log", log("INFO  jepsen.util - ")), "not");
    let (_, help, _) = code_and_text(&judge(&["--help"]));
    assert!(help.contains("Only in the old logs, whose lines begin with `INFO  jepsen.util -`"), "{help}");
}

#[test]
fn the_nemesis_changes_no_verdict() {
    for value in ["nil", r#"("n1" "n2")"#, r#"#{"n1"}"#] {
        let nemesis = format!("{{:type :info, :f :kill, :value {value}, :process :nemesis}}\n");
        assert_eq!(verdict("kv", "nemesis-kv.edn", nemesis.clone() + PUT_THEN_GET), "linearizable");
        assert_eq!(verdict("lists", "nemesis-lists.edn", nemesis + APPEND_THEN_READ), "strict-serializable");
    }
}

#[test]
fn a_file_beyond_the_limit_is_refused_unread() {
    let path = file("huge.log", "");
    std::fs::File::create(&path).unwrap().set_len(check::format::LIMIT.bytes() + 1).unwrap();
    let (code, _, err) = code_and_text(&judge(&["--model", "register", &path]));
    std::fs::remove_file(&path).unwrap();
    assert_eq!(code, Some(2));
    assert!(err.starts_with(&format!("error: {path}: it is too large: a history has at most 1024 MiB")), "{err}");
}
