//! `book --build`, and a server that knows nothing of it.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::{fs, io, thread};

use build::modules;
use course::Context;
use course::lessons::{self, Lesson};
use testkit::browser::Browser;

/// The site is not at the root of its server, as on GitHub Pages.
const FOLDER: &str = "/some/folder/";

/// Set to `optimised`, the site is built as it is published. Otherwise it is built with `--quick`.
const WHICH: &str = "FAULTLINES_SITE";

pub struct Site {
    pub context: Context,
    pub folder: PathBuf,
    pub lessons: Vec<Lesson>,
    address: String,
}

impl Site {
    /// The test is skipped where no nodes can be built.
    pub fn built() -> &'static Site {
        static SITE: OnceLock<Site> = OnceLock::new();
        let context = Context::load().expect("tests run in a checkout");
        if modules::need_target(&context).is_err() {
            testkit::skip("Rust's WebAssembly target", "run `rustup target add wasm32-unknown-unknown`");
        }
        SITE.get_or_init(|| {
            let quick = (!std::env::var(WHICH).is_ok_and(|which| which == "optimised")).then_some("--quick");
            let output =
                Command::new(env!("CARGO_BIN_EXE_book")).arg("--build").args(quick).output().expect("it starts");
            let told = String::from_utf8_lossy(&output.stderr);
            assert!(output.status.success() && told.contains("The nodes run when"), "{told}");
            let folder = context.root.join("lessons/book");
            let lessons = lessons::with_nodes(&context).unwrap();
            Site { address: serve(folder.clone()), context, folder, lessons }
        })
    }

    /// The site, and a new browser for it.
    pub fn visited() -> (&'static Site, Browser) {
        // Without a browser there is no need to wait for the site.
        let browser = Browser::start();
        (Site::built(), browser)
    }

    pub fn address(&self, path: &str) -> String {
        format!("{}{path}", self.address)
    }
}

/// The address of the book without its nodes, which takes seconds to build, and a new browser for it.
pub fn text_visited() -> (&'static str, Browser) {
    static ADDRESS: OnceLock<String> = OnceLock::new();
    let browser = Browser::start();
    let address = ADDRESS.get_or_init(|| {
        let lessons = Context::load().expect("tests run in a checkout").root.join("lessons");
        let folder = text_folder();
        assert_eq!(book::mdbook::build(&lessons, Some(folder.clone())), []);
        serve(folder)
    });
    (address, browser)
}

/// Where [`text_visited`] builds the book.
pub fn text_folder() -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join("site-without-nodes")
}

fn serve(folder: PathBuf) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let address = format!("http://{}{FOLDER}", listener.local_addr().expect("it is bound"));
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let folder = folder.clone();
            // A browser opens connections that it never uses, and closes others early.
            thread::spawn(move || answer(&folder, &stream).ok());
        }
    });
    address
}

/// It knows only the types without which a browser refuses a file: not that of WebAssembly.
fn answer(folder: &Path, mut stream: &TcpStream) -> io::Result<()> {
    let head: Vec<String> =
        BufReader::new(stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
    let path = head.first().and_then(|line| line.split([' ', '?']).nth(1)).unwrap_or_default();
    let body = path.strip_prefix(FOLDER).and_then(|path| fs::read(folder.join(path)).ok());
    let kind = match path.rsplit('.').next() {
        Some("html") => "text/html",
        Some("css") => "text/css",
        Some("js") => "text/javascript",
        Some("svg") => "image/svg+xml",
        _ => "application/octet-stream",
    };
    let (status, kind, body) = match body {
        Some(body) => ("200 OK", kind, body),
        None => ("404 Not Found", "text/html", fs::read(folder.join("404.html"))?),
    };
    write!(stream, "HTTP/1.0 {status}\r\nContent-Type: {kind}\r\nContent-Length: {}\r\n\r\n", body.len())?;
    stream.write_all(&body)
}
