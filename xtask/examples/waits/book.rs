//! How long a reader of the tour waits. The requests are those that its page makes, without the drawing.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use course::lesson_plays::{self, LessonPlays};
use serde_json::json;
use system::interrupt::Guarded;

/// The target for the answer to a move, in milliseconds.
const MAX_MOVE_MS: f64 = 100.0;

const POLL: Duration = Duration::from_millis(100);

/// The host and port of the book's server.
struct Server(String);

impl Server {
    /// The whole response to a request such as `GET /`.
    fn ask(&self, request: &str, json: &str) -> String {
        let mut stream = TcpStream::connect(&self.0).expect("it listens");
        let head = format!("{request} HTTP/1.0\r\nHost: {}\r\nContent-Type: application/json", self.0);
        stream
            .write_all(format!("{head}\r\nContent-Length: {}\r\n\r\n{json}", json.len()).as_bytes())
            .expect("it reads");
        let mut response = String::new();
        stream.read_to_string(&mut response).expect("it answers");
        assert!(response.starts_with("HTTP/1.0 20"), "{request}: {response}");
        response
    }

    fn await_nodes(&self, id: &str) {
        self.ask(&format!("POST /nodes/{id}/build"), "");
        while self.ask(&format!("GET /nodes/{id}/status"), "").contains(r#""state":"building""#) {
            thread::sleep(POLL);
        }
    }

    /// The milliseconds until the answer, for each step of a puzzle's solution.
    fn moves_ms(&self, root: &Path, id: &str, name: &str) -> Vec<f64> {
        let puzzles = LessonPlays::load(root, id).expect("our own plays are well-formed").puzzles;
        let puzzle = puzzles.iter().find(|puzzle| puzzle.name == name).expect("the tour names a puzzle");
        let time = |steps: usize| {
            let request = lesson_plays::request(puzzle.start.as_deref(), &puzzle.steps[..steps]);
            let began = Instant::now();
            self.ask(&format!("POST /nodes/{id}/play"), &json!([puzzle.mutant, request]).to_string());
            began.elapsed().as_secs_f64() * 1000.0
        };
        (1..=puzzle.steps.len()).map(time).collect()
    }
}

/// Starts the tour in the fresh clone at `root`, and goes through it without a pause.
pub fn time(mut command: Command, root: &Path, first_verdict_s: f64) {
    let tour = fs::read_to_string(root.join("lessons/src/tour.md")).expect("the course has a tour");
    let puzzles = tour.lines().filter_map(|line| line.strip_prefix("{{#puzzle ")?.strip_suffix("}}")?.split_once('/'));
    let puzzles: Vec<(&str, &str)> = puzzles.collect();
    let began = Instant::now();
    let book = Guarded::spawn(command.stdout(Stdio::piped())).expect("cargo starts");
    let address = BufReader::new(book.stdout().expect("it is a pipe")).lines().map_while(Result::ok).next();
    let server = Server(address.expect("the book starts").split('/').nth(2).expect("it is an address").to_owned());
    server.ask("GET /tour.html", "");
    let text_s = began.elapsed().as_secs_f64();
    server.await_nodes(puzzles[0].0);
    let puzzle_s = began.elapsed().as_secs_f64();
    let ratio = puzzle_s / first_verdict_s;
    println!("the tour: its text after {text_s:.0} s, its first puzzle after {puzzle_s:.0} s");
    println!("that is {ratio:.2} × the {first_verdict_s:.0} s to the first verdict on own code");

    server.ask("POST /nodes/prepare", &json!(puzzles.iter().map(|(id, _)| id).collect::<Vec<_>>()).to_string());
    let mut moves_ms = Vec::new();
    for (id, name) in puzzles {
        server.await_nodes(id);
        moves_ms.extend(server.moves_ms(root, id, name));
    }
    println!("all its puzzles are compiled {:.0} s later", began.elapsed().as_secs_f64() - puzzle_s);
    let slow = moves_ms.iter().filter(|ms| **ms > MAX_MOVE_MS).count();
    let worst_ms = moves_ms.iter().copied().fold(0.0, f64::max);
    let count = moves_ms.len();
    let median_ms = crate::median(moves_ms);
    println!("{count} moves: median {median_ms:.0} ms, the slowest {worst_ms:.0} ms, {slow} above {MAX_MOVE_MS} ms");
}
