//! Three ways to play a request with the nodes of a lesson.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{ChildStdin, ChildStdout, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use book::nodes::FOLDER;
use report::play::{Answer, Request};
use serde::Deserialize;
use serde_json::json;
use system::interrupt::Guarded;
use testkit::browser::Browser;

/// How long a build may take: cargo may have to wait for others that compile the whole course.
const BUILD_TIMEOUT: Duration = Duration::from_secs(40 * 60);

const BUILD_POLL: Duration = Duration::from_millis(100);

/// The nodes of one lesson.
pub trait Player {
    /// Plays with a mutant, or else with the solution. An error is the message that a reader would see.
    fn play(&mut self, mutant: Option<&str>, request: &Request) -> Result<Answer, String>;
}

/// The JSON that a module and the server read.
fn call(mutant: Option<&str>, request: &Request) -> String {
    json!([mutant, request]).to_string()
}

/// The page of the nodes, with a module or a server behind it.
pub struct InBrowser(Browser);

impl InBrowser {
    /// Has the page below `root` load a lesson, in the way that its `ID.json` says.
    pub fn load(browser: Browser, root: &str, id: &str) -> InBrowser {
        browser.open(&format!("{root}{FOLDER}/index.html"));
        let loading = format!("Promise.all([import('./module.js'), fetch('{id}.json').then((it) => it.json())])");
        let loaded = "(play) => (window.play = play), (error) => (window.play = () => Promise.reject(error))";
        browser
            .value(&format!("void {loading}.then(([{{ load }}, lesson]) => load(lesson, () => {{}})).then({loaded})"));
        browser.waits_for_a_build("typeof window.play === 'function'");
        InBrowser(browser)
    }
}

impl Player for InBrowser {
    fn play(&mut self, mutant: Option<&str>, request: &Request) -> Result<Answer, String> {
        let as_json = "then((Ok) => ({ Ok }), (it) => ({ Err: it.message })).then(JSON.stringify)";
        let json = self.0.value(&format!("play(...{}).{as_json}", call(mutant, request)));
        serde_json::from_str(json.as_str().expect("it is text")).expect("it is an answer")
    }
}

/// A module in the site's own worker, which `players.cjs` runs without a browser.
pub struct InNodeJs {
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    _process: Guarded,
}

impl InNodeJs {
    pub fn skip_unless_installed() {
        if Command::new("node").arg("--version").output().is_err() {
            testkit::skip("node on the PATH", "install Node.js");
        }
    }

    /// Loads a module of the site that is built in this folder.
    pub fn load(site: &Path, id: &str) -> InNodeJs {
        let nodes = site.join(FOLDER);
        let mut node = Command::new("node");
        node.arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/site/players.cjs"));
        node.arg(nodes.join("worker.js")).arg(nodes.join(format!("{id}.wasm")));
        let process = Guarded::spawn(node.stdin(Stdio::piped()).stdout(Stdio::piped())).expect("node starts");
        let input = process.stdin().expect("it is a pipe");
        let output = BufReader::new(process.stdout().expect("it is a pipe"));
        InNodeJs { input, output, _process: process }
    }
}

impl Player for InNodeJs {
    fn play(&mut self, mutant: Option<&str>, request: &Request) -> Result<Answer, String> {
        let call = call(mutant, request);
        let mut line = String::new();
        let answered = writeln!(self.input, "{call}").and_then(|()| self.output.read_line(&mut line));
        assert!(answered.is_ok_and(|bytes| bytes > 0), "node has ended at {call}; its standard error says why");
        serde_json::from_str(&line).expect("it is an answer")
    }
}

/// The server of the book, which is asked what the page's `server.js` would ask.
pub struct OverHttp {
    host: String,
    id: String,
}

/// How far the server is with the nodes of a lesson.
#[derive(Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
enum Build {
    Building,
    Ready,
    Failed { why: String },
}

impl OverHttp {
    /// Has the server at this address compile a lesson, and waits for that.
    pub fn load(address: &str, id: &str) -> OverHttp {
        let host = address.trim_start_matches("http://").trim_end_matches('/');
        let server = OverHttp { host: host.to_owned(), id: id.to_owned() };
        server.ask("POST", "build", "").expect("the server has the lesson");
        let begun = Instant::now();
        loop {
            let status = server.ask("GET", "status", "").expect("the server has the lesson");
            match serde_json::from_str(&status).expect("it is a status") {
                Build::Building => assert!(begun.elapsed() < BUILD_TIMEOUT, "{id} is still being compiled: {status}"),
                Build::Ready => return server,
                Build::Failed { why } => panic!("the nodes of {id} do not compile:\n{why}"),
            }
            thread::sleep(BUILD_POLL);
        }
    }

    /// The body of the response, which is an error unless its status is one of success.
    fn ask(&self, method: &str, route: &str, json: &str) -> Result<String, String> {
        let OverHttp { host, id } = self;
        let headers = format!("Host: {host}\r\nContent-Type: application/json\r\nContent-Length: {}", json.len());
        // In HTTP/1.0 a body has no chunks, and ends with the connection.
        let request = format!("{method} /{FOLDER}/{id}/{route} HTTP/1.0\r\n{headers}\r\n\r\n{json}");
        let mut stream = TcpStream::connect(host).expect("the server listens");
        stream.write_all(request.as_bytes()).expect("the server reads");
        let mut response = String::new();
        stream.read_to_string(&mut response).expect("the server answers");
        let (head, body) = response.split_once("\r\n\r\n").expect("a response has a head");
        let is_success = head.split(' ').nth(1).is_some_and(|status| status.starts_with('2'));
        if is_success { Ok(body.to_owned()) } else { Err(body.to_owned()) }
    }
}

impl Player for OverHttp {
    fn play(&mut self, mutant: Option<&str>, request: &Request) -> Result<Answer, String> {
        let json = self.ask("POST", "play", &call(mutant, request))?;
        Ok(serde_json::from_str(&json).expect("it is an answer"))
    }
}
