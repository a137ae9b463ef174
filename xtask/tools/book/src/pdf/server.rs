//! Serves the book to the browser that prints it. A page that is opened as a file can't load the recordings.
//!
//! A browser prints as soon as the page has loaded, which is before the diagrams are drawn. So the page gets a hidden
//! image, and the request for that is answered only after the page has reported that it is ready.

use std::net::{Ipv4Addr, TcpListener};
use std::sync::{Arc, OnceLock};
use std::{io, thread};

use axum::extract::State;
use axum::http::header::CONTENT_TYPE;
use axum::http::{StatusCode, Uri};
use axum::response::{Html, IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use system::Failure;

use crate::frame::whole_book;
use crate::serve::files::{Files, media_type, path_of};

/// `Paper` is in `lessons/web/paper.js`, which another book may lack.
const HOLD_UNTIL_READY: &str = r#"<img hidden alt="" src="/ready"><script type="module">
const undrawn = typeof Paper === "undefined" ? [] : await Paper.drawn;
fetch("/ready", { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(undrawn) });
</script>"#;

/// A server on the loopback address, for printing once. It runs until the process ends.
pub(super) struct Server {
    address: String,
    book: Arc<Files>,
    styles: String,
    undrawn: OnceLock<Vec<String>>,
}

type Shared = State<Arc<Server>>;

impl Server {
    /// Serves the book, with these styles added to its print page.
    pub(super) fn start(book: Arc<Files>, styles: String) -> Result<Arc<Server>, Failure> {
        Server::listen(book, styles).map_err(|error| {
            Failure::new(format!(
                "The book can't be served to the browser on 127.0.0.1: {error}.\n\nDoes a firewall forbid it?"
            ))
        })
    }

    fn listen(book: Arc<Files>, styles: String) -> io::Result<Arc<Server>> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        listener.set_nonblocking(true)?;
        let address = format!("http://{}/", listener.local_addr()?);
        let server = Arc::new(Server { address, book, styles, undrawn: OnceLock::new() });
        let router = Router::new()
            .route("/", get(page))
            .route("/ready", post(report_ready).get(await_ready))
            .fallback(get(file))
            .with_state(Arc::clone(&server));
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let listener = runtime.block_on(async { tokio::net::TcpListener::from_std(listener) })?;
        thread::spawn(move || runtime.block_on(async { axum::serve(listener, router).await }));
        Ok(server)
    }

    /// The address of the page to print.
    pub(super) fn address(&self) -> &str {
        &self.address
    }

    /// The exercises whose examples could not be drawn; `None` until the page is ready.
    pub(super) fn lessons_without_diagrams(&self) -> Option<&[String]> {
        self.undrawn.get().map(Vec::as_slice)
    }
}

async fn page(State(server): Shared) -> Html<String> {
    let page = String::from_utf8_lossy(server.book.get(whole_book::PAGE).unwrap_or_default());
    Html(page.replacen("</body>", &format!("<style>{}</style>{HOLD_UNTIL_READY}</body>", server.styles), 1))
}

async fn file(State(server): Shared, uri: Uri) -> Response {
    let path = path_of(&uri);
    match server.book.get(&path) {
        Some(bytes) => ([(CONTENT_TYPE, media_type(&path))], bytes.to_vec()).into_response(),
        None => StatusCode::NOT_FOUND.into_response(),
    }
}

async fn report_ready(State(server): Shared, Json(undrawn): Json<Vec<String>>) {
    server.undrawn.get_or_init(|| undrawn);
}

async fn await_ready(State(server): Shared) -> Response {
    loopback::run_blocking(move || {
        server.undrawn.wait();
        StatusCode::NO_CONTENT.into_response()
    })
    .await
}
