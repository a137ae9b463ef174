//! A small course with made-up progress, the command started in it, and a client that says what it is told to.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::ops::Deref;
use std::process::{Child, Command, Stdio};

use course::Course;
use course::progress::{self, Sources};
use report::{ChapterResult, CheckResult, ExerciseResult, ExerciseStatus, Points, Summary};
use testkit::Scratch;

const COURSE: &str = r#"
title = "T"
budget = { schedule_ms = 500, exercise_ms = 1000, memory_mib = 100, output_kib = 100, grade_s = 60 }
[[chapter]]
id = "ch01"
title = "One"
dir = "one"
exercise = [{ id = "ring", title = "R", hints = ["a", "b", "c"], checks = [{ name = "keys_stay", points = 1 }] }]
[[chapter]]
id = "ch02"
title = "Two"
dir = "two"
[[chapter.exercise]]
id = "vote"
title = "V"
kind = "nodes"
hints = ["a", "b", "c"]
checks = [{ name = "one_wins", points = 1 }, { name = "all_agree", points = 2 }]
"#;

const STUB: &str = "fn f() { todo!() }";

const FILES: [(&str, &str); 13] = [
    ("course.toml", COURSE),
    ("lessons/book.toml", "[book]\ntitle = \"T\"\n"),
    (
        "lessons/src/SUMMARY.md",
        "[Introduction](introduction.md)\n\n- [One](ch01.md)\n  - [ring](ch01/ring.md)\n- [Two](ch02.md)\n  - [vote](ch02/vote.md)\n",
    ),
    ("lessons/src/introduction.md", "# Introduction\n\n<!-- boxes -->\n"),
    ("lessons/src/ch01.md", "# One\n"),
    ("lessons/src/ch01/ring.md", "# Ring {#ring}\n\n<div data-figure=\"ring\"></div>\n"),
    ("lessons/src/ch02.md", "# Two\n\n## Sources\n"),
    (
        "lessons/src/ch02/vote.md",
        "# Vote {#vote}\n\n> **Definition: quorum**\n>\n> *Most* ([G](#sources)).\n\nAfter.\n\n## The contract\n",
    ),
    ("harness/ch01/src/ring/stub.rs", STUB),
    ("harness/ch02/src/vote/stub.rs", STUB),
    ("exercises/one/src/ring.rs", STUB),
    ("exercises/two/src/vote.rs", STUB),
    ("secret.txt", "not for a browser"),
];

/// An exercise with stages, for `course.toml`.
const STAGED: &str = r#"{ id = "knock", title = "K", warm_up = true, further = true, checks = [
  { name = "it_ends", points = 3, stage = "stop" },
  { name = "it_is_sent", points = 1, stage = "once" },
  { name = "it_is_retried", points = 2, stage = "again" },
], stage = [
  { name = "once", title = "Ask once", hints = ["a"] },
  { name = "again", title = "Ask again", hints = ["a"] },
  { name = "stop", title = "Stop", hints = ["a"] },
] }"#;

const STAGED_CONTRACT: &str = "\
/// # Stage 1: Ask once
/// Send a [`Knock`].
/// # Stage 2: Ask again
/// Again.
/// # Stage 3: Stop
/// Stop.
/// # Fine print
/// 1. **Doors.** Any door.
pub trait Visitor {}

/// A sound.
pub struct Knock;
";

const STAGED_PAGE: &str = "\
# Knock {#knock}
## Stage 1: Ask once {#once}
{{#stage knock/once}}
## Stage 2: Ask again {#again}
{{#stage knock/again}}
## Stage 3: Stop {#stop}
Mind [the door](#fine-print-doors).
{{#stage knock/stop}}
{{#fine_print knock}}
";

pub struct SmallCourse(Scratch);

impl Deref for SmallCourse {
    type Target = Scratch;

    fn deref(&self) -> &Scratch {
        &self.0
    }
}

impl SmallCourse {
    pub fn new() -> SmallCourse {
        let checkout = SmallCourse(Scratch::new("book"));
        FILES.iter().for_each(|(path, text)| checkout.write(path, text));
        checkout
    }

    /// With `knock` as its first exercise: a warm-up in three stages.
    pub fn staged() -> SmallCourse {
        let checkout = SmallCourse::new();
        checkout.replace("course.toml", "exercise = [", &format!("exercise = [{STAGED}, "));
        checkout.replace("lessons/src/SUMMARY.md", "  - [ring]", "  - [knock](ch01/knock.md)\n  - [ring]");
        checkout.write("harness/ch01/src/knock/contract.rs", STAGED_CONTRACT);
        checkout.write("lessons/src/ch01/knock.md", STAGED_PAGE);
        checkout
    }

    pub fn replace(&self, path: &str, from: &str, to: &str) {
        self.write(path, self.read(path).replace(from, to));
    }

    /// Nothing if there is no such file.
    pub fn read(&self, path: &str) -> String {
        fs::read_to_string(self.path(path)).unwrap_or_default()
    }

    /// Leaves what a check with these results would.
    pub fn checked(&self, id: &str, checks: Vec<CheckResult>) {
        let root = &self.path("");
        let text = String::new;
        let course = Course::load(root).expect("the course");
        let status = ExerciseStatus::of(&checks);
        let points = Points::default();
        let result = ExerciseResult {
            id: id.into(),
            title: text(),
            status,
            points,
            checks,
            stages: Vec::new(),
            compiler: text(),
            is_unreadable: false,
            notes: Vec::new(),
        };
        let chapter = ChapterResult { id: text(), title: text(), passed: false, exercises: vec![result] };
        let (_, notes) =
            progress::record(root, &course, &Sources::now(root, &course), &Summary::new(vec![chapter], 2), &[]);
        assert_eq!(notes, Vec::<String>::new());
    }

    /// What a check of `ring` would store as its source.
    pub fn source_of_ring(&self) -> String {
        progress::fingerprint(&self.path("exercises/one/src"), "ring")
    }

    /// The command, to which the file `cargo` of this checkout is cargo.
    pub fn command(&self) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_book"));
        command
            .current_dir(self.path(""))
            .env("CARGO", self.path("cargo"))
            .env("CARGO_TARGET_DIR", self.path("target"));
        command
    }

    pub fn serve(&self) -> Served {
        Served::start(self.command())
    }
}

pub struct Served {
    pub child: Child,
    pub host: String,
    /// The path in the address that was printed.
    pub page: String,
}

/// Its status, and all of it as text.
pub struct Response(pub u16, pub String);

impl Served {
    pub fn start(mut command: Command) -> Served {
        command.args(["--port", "0"]);
        Served::start_without_port(command)
    }

    pub fn start_without_port(mut command: Command) -> Served {
        let mut child = command.arg("--no-open").stdout(Stdio::piped()).spawn().expect("it starts");
        let mut address = String::new();
        BufReader::new(child.stdout.as_mut().expect("a pipe")).read_line(&mut address).expect("a line");
        let (host, page) = address.trim().trim_start_matches("http://").split_once('/').expect("an address");
        Served { child, host: host.to_owned(), page: page.to_owned() }
    }

    pub fn get(&self, path: &str) -> Response {
        self.send(&format!("GET {path}"), &format!("Host: {}", self.host))
    }

    /// As a page of the book would.
    pub fn post(&self, path: &str) -> Response {
        self.send(&format!("POST {path}"), &format!("Host: {0}\r\nOrigin: http://{0}", self.host))
    }

    /// The same with JSON.
    pub fn post_json(&self, path: &str, json: &str) -> Response {
        let headers = format!("Host: {0}\r\nOrigin: http://{0}\r\nContent-Type: application/json", self.host);
        self.send_with_body(&format!("POST {path}"), &headers, json)
    }

    pub fn send(&self, request: &str, headers: &str) -> Response {
        self.send_with_body(request, headers, "")
    }

    fn send_with_body(&self, request: &str, headers: &str, body: &str) -> Response {
        let mut stream = TcpStream::connect(&self.host).expect("it listens");
        let length = body.len();
        write!(
            stream,
            "{request} HTTP/1.1\r\n{headers}\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}"
        )
        .expect("it reads");
        let mut text = String::new();
        stream.read_to_string(&mut text).expect("it answers");
        Response(text[9..12].parse().expect("a status"), text)
    }
}

impl Drop for Served {
    fn drop(&mut self) {
        let _ = self.child.kill().and_then(|()| self.child.wait());
    }
}

impl Response {
    #[track_caller]
    pub fn says(&self, text: &str) -> &Self {
        assert!(self.1.contains(text), "no `{text}` in {}", self.main());
        self
    }

    #[track_caller]
    pub fn lacks(&self, text: &str) -> &Self {
        assert!(!self.1.contains(text), "`{text}` in {}", self.main());
        self
    }

    fn main(&self) -> &str {
        self.1.split("main>").nth(1).unwrap_or(&self.1)
    }
}
