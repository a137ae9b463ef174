//! `supervise::play` with a real grading program: whatever the code does, there is an answer in words.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use course::source::Source;
use course::{Context, Course, checkout, kept_plays, playable};
use report::play::{Act, Answer, EndKind, Move, Request};
use supervise::play::Program;
use system::Paint;
use system::meter::Meter;

fn context() -> Context {
    let root = checkout::root().expect("tests run in a checkout");
    let mut course = Course::load(&root).expect("our own course.toml is well-formed");
    course.budget.schedule_ms = 500;
    Context { root, course, paint: Paint::plain() }
}

/// An empty folder.
fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("play-{name}-{}", std::process::id()));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("the target folder is writable");
    folder
}

/// A Lamport clock that forgets its time in a crash; and n2 hangs when it is asked, and n3 is not written yet.
fn flawed(context: &Context) -> String {
    let solution = context.root.join("solutions").join(&context.course.chapters[1].dir).join("src/lamport_clock.rs");
    let flaws = "match context.me().index() { 1 => loop { std::hint::spin_loop() }, 2 => todo!(), _ => {} }";
    let solution = fs::read_to_string(solution).expect("there is a solution").replace("\r\n", "\n");
    let asked = "\n        match request {";
    solution.replace("context.disk().sync();", "").replace(asked, &format!("\n{flaws}{asked}"))
}

fn request(acts: &[Act]) -> Request {
    let moves = (1..).zip(acts).map(|(at_ms, act)| Move { at_us: at_ms * 1_000, act: act.clone() }).collect();
    Request { token: None, moves, until_ms: 100 }
}

#[test]
fn a_hang_a_todo_and_a_compiler_error_are_told_and_a_broken_promise_is_replayed() {
    let context = context();
    let folder = folder("code");
    let build = |text: &str| {
        fs::write(folder.join("lamport_clock.rs"), text).expect("the folder is writable");
        Program::build(&context, &Source::Folder(folder.clone()), "lamport_clock", &Meter::new()).unwrap()
    };
    assert!(build("pub struct Node(u65);").unwrap_err().contains("u65"));
    let program = build(&flawed(&context)).expect("it compiles");
    let ask = |node| Act::Ask { node, item: 0 };

    let hang = program.play(&request(&[ask(1)])).unwrap_err().to_string();
    assert!(hang.contains("control back"), "{hang}");
    let end = program.play(&request(&[ask(2)])).unwrap().end.expect("it can't go on");
    assert!(end.kind == EndKind::Todo && end.words.contains("lamport_clock.rs:"), "{end:?}");
    let refused = program.play(&request(&[Act::Pause { node: 0 }])).unwrap_err().to_string();
    assert!(refused.contains("No node is paused"), "{refused}");

    let answer = program.play(&request(&[ask(0), Act::Crash { node: 0 }, Act::Restart { node: 0 }, ask(0)])).unwrap();
    let broken = answer.promises.iter().find(|promise| promise.name == "a_crash_does_not_turn_time_back");
    let token = &broken.and_then(|promise| promise.broken.as_ref()).expect("it is broken").token;
    let replay = Command::new(env!("CARGO_BIN_EXE_xtask")).args(["replay", token, "--root"]).arg(&folder).output();
    let replay = replay.expect("xtask starts");
    let told = String::from_utf8_lossy(&replay.stdout);
    assert!(replay.status.code() == Some(1) && told.contains("n1 crashes at 2 ms"), "{told}");
    fs::remove_dir_all(folder).expect("it is our own");
}

#[test]
fn only_exercises_with_nodes_and_their_tokens_can_be_played() {
    let asked =
        |text| playable::parse_target(&context(), text).map(|asked| asked.exercise).map_err(|why| why.to_string());
    assert_eq!(asked("raft").as_deref(), Ok("raft"));
    assert_eq!(asked("paxos").as_deref(), Ok("paxos"));
    assert_eq!(asked("raft/a_term_has_one_leader@=P1U0").as_deref(), Ok("raft"));
    assert!(asked("flaky_rpc").unwrap_err().contains("has no nodes"));
    assert!(asked("ch07").unwrap_err().contains("is a chapter"));
    assert!(asked("rafft").unwrap_err().contains("Did you mean `raft`"));
    assert!(asked("raft/a_term_has_one_leader@?").unwrap_err().contains("is not a replay token"));
}

#[test]
fn a_play_is_kept_once_and_beside_what_is_there() {
    let context = Context { root: folder("kept"), ..context() };
    let tokens = ["raft/a_term_has_one_leader@=P1U0", "raft/a_term_has_one_leader@=P1U1"];
    let keep = |token: &str| {
        kept_plays::keep(&context, &Source::Exercises, &Answer { token: token.to_owned(), ..Answer::default() })
            .unwrap()
    };
    let files = [tokens[0], tokens[1], tokens[0]].map(keep);
    let text = fs::read_to_string(context.root.join(&files[0])).expect("it is where it is said to be");
    assert_eq!(report::play::kept_tokens(&text).collect::<Vec<_>>(), tokens);

    let by_powershell: Vec<u8> =
        format!("\u{feff}{}\r\n", tokens[0]).encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(context.root.join(&files[0]), &by_powershell).unwrap();
    let another = Answer { token: tokens[1].to_owned(), ..Answer::default() };
    let refused = kept_plays::keep(&context, &Source::Exercises, &another).unwrap_err();
    assert!(refused.to_string().contains("Save it as UTF-8"), "{refused}");
    assert_eq!(fs::read(context.root.join(&files[0])).unwrap(), by_powershell);
    fs::remove_dir_all(&context.root).expect("it is our own");
}
