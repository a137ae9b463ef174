//! What the servers of `play` and of the book share: a port of the loopback address, a browser, and refusing other
//! sites' pages.
//!
//! Start at [`serve`].

use std::net::{Ipv4Addr, TcpListener};

use axum::Router;
use axum::extract::Request;
use axum::http::header::{HOST, ORIGIN};
use axum::http::{HeaderMap, StatusCode};
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Response};
use xtask::Failure;

/// The command-line options that say where to serve.
#[derive(Debug, clap::Args)]
pub struct Options {
    /// The port on the loopback address; any free one if left out
    #[arg(long, value_name = "N")]
    port: Option<u16>,
    /// Only print the address, and open no browser
    #[arg(long)]
    no_open: bool,
}

/// Serves until Ctrl-C. The address is the first line of standard output; `what` begins a sentence that says what is
/// there. `router` is called once the port is bound, so that no work begins in vain.
///
/// # Errors
/// If the port can't be bound.
pub fn serve(options: &Options, what: &str, router: impl FnOnce() -> Router) -> Result<(), Failure> {
    serve_page(options, what, "", router)
}

/// As [`serve`], with the address of the page at this path.
///
/// # Errors
/// If the port can't be bound.
pub fn serve_page(options: &Options, what: &str, path: &str, router: impl FnOnce() -> Router) -> Result<(), Failure> {
    let cannot_listen = |error| {
        let port = options.port.map_or_else(|| "a port".to_owned(), |port| format!("port {port}"));
        Failure::new(format!(
            "{what} can't be served on {port} of 127.0.0.1: {error}.\n\nAnother program may use it. Choose another \
             with --port, or leave that option out to get a free port."
        ))
    };
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, options.port.unwrap_or(0))).map_err(cannot_listen)?;
    listener.set_nonblocking(true).map_err(cannot_listen)?;
    let address = format!("http://{}/{path}", listener.local_addr().map_err(cannot_listen)?);
    println!("{address}");
    eprintln!("{what} is at this address until you press Ctrl-C.");
    let router = router().layer(middleware::from_fn(refuse_other_sites));
    if !options.no_open && open::that_detached(&address).is_err() {
        eprintln!("No browser could be started. Open the address in one.");
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(cannot_listen)?;
    let answer = async { axum::serve(tokio::net::TcpListener::from_std(listener)?, router).await };
    runtime.block_on(answer).map_err(cannot_listen)
}

/// Does slow work, such as running a learner's code, while other requests are answered.
pub async fn run_blocking(respond: impl FnOnce() -> Response + Send + 'static) -> Response {
    let done = tokio::task::spawn_blocking(respond).await;
    done.unwrap_or_else(|bug| {
        (StatusCode::INTERNAL_SERVER_ERROR, format!("A bug in the course: {bug}")).into_response()
    })
}

async fn refuse_other_sites(request: Request, next: Next) -> Response {
    if is_same_origin(request.headers()) {
        next.run(request).await
    } else {
        (StatusCode::FORBIDDEN, "This server only answers its own page, at 127.0.0.1 or localhost.").into_response()
    }
}

/// Whether a request comes from our own page. Another site's page shows in `Origin`, or in `Host` if it has made its
/// own name point here. Any port is accepted, because a tunnel changes it.
fn is_same_origin(headers: &HeaderMap) -> bool {
    let Some(host) = headers.get(HOST).and_then(|host| host.to_str().ok()) else { return false };
    let name = host.split_once(':').map_or(host, |(name, _)| name);
    ["127.0.0.1", "localhost"].contains(&name)
        && headers.get(ORIGIN).is_none_or(|origin| *origin == format!("http://{host}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_answered(host: &str, origin: Option<&str>) -> bool {
        let headers = [(HOST, host)].into_iter().chain(origin.map(|origin| (ORIGIN, origin)));
        is_same_origin(&headers.map(|(name, value)| (name, value.parse().unwrap())).collect())
    }

    #[test]
    fn only_the_page_of_this_server_is_answered() {
        assert!(is_answered("127.0.0.1:4000", None));
        assert!(is_answered("localhost:9", Some("http://localhost:9")));
        assert!(!is_answered("127.0.0.1:4000", Some("https://example.com")));
        assert!(!is_answered("127.0.0.1:4000", Some("http://127.0.0.1:4001")));
        assert!(!is_answered("127.0.0.1:4000", Some("null")));
        assert!(!is_answered("localhost.example.com:4000", Some("http://localhost.example.com:4000")));
        assert!(!is_same_origin(&HeaderMap::new()));
    }
}
