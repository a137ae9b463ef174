//! What the servers of `play` and of the book share: a port of the loopback address, a browser, and refusing other
//! sites' pages.
//!
//! Start at [`serve`].

use std::io;
use std::net::{Ipv4Addr, TcpListener};

use axum::Router;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Response};
use system::Failure;

pub use guard::is_proxied;
use guard::{Guard, Host};

mod guard;

/// The command-line options that say where to serve.
#[derive(Debug, clap::Args)]
pub struct Options {
    /// Port to listen on at 127.0.0.1 (default: any free port)
    #[arg(long, value_name = "N")]
    port: Option<u16>,
    /// Print the URL without opening a browser
    #[arg(long)]
    no_open: bool,
    /// Also accept requests for this proxy host name, as in GitHub Codespaces. Anyone who can get through the proxy can
    /// use the server
    #[arg(long, value_name = "NAME[:PORT]")]
    allow_host: Option<Host>,
}

/// Serves until Ctrl-C. The address is the first line of standard output; `what` begins a sentence that says what is
/// there. `router` is called once the port is bound, so that no work begins in vain.
///
/// # Errors
/// If the port can't be bound.
pub fn serve(options: &Options, what: &str, router: impl FnOnce() -> Router) -> Result<(), Failure> {
    serve_page(options, what, "", None, router)
}

/// As [`serve`], with the address of the page at this path. Without `--port`, `usual_port` is tried before any
/// free one.
///
/// # Errors
/// If the port can't be bound.
pub fn serve_page(
    options: &Options,
    what: &str,
    path: &str,
    usual_port: Option<u16>,
    router: impl FnOnce() -> Router,
) -> Result<(), Failure> {
    let cannot_listen = |error| {
        let port = options.port.map_or_else(|| "a port".to_owned(), |port| format!("port {port}"));
        Failure::new(format!(
            "{what} can't be served on {port} of 127.0.0.1: {error}.\n\nAnother program may use it. Choose another \
             with --port, or leave that option out to get a free port."
        ))
    };
    let listener = listen(options.port, usual_port).map_err(cannot_listen)?;
    listener.set_nonblocking(true).map_err(cannot_listen)?;
    let socket = listener.local_addr().map_err(cannot_listen)?;
    let address = format!("http://{socket}/{path}");
    println!("{address}");
    eprintln!("{what} is at this address until you press Ctrl-C.");
    if let Some(proxy) = &options.allow_host {
        eprintln!("It also answers at {proxy}, if a proxy forwards that name to port {}.", socket.port());
    }
    let guard = Guard { port: socket.port(), proxy: options.allow_host.clone() };
    let router = router().layer(middleware::from_fn_with_state(guard, refuse_other_sites));
    if !options.no_open && open::that_detached(&address).is_err() {
        eprintln!("No browser could be started. Open the address in one.");
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(cannot_listen)?;
    let answer = async { axum::serve(tokio::net::TcpListener::from_std(listener)?, router).await };
    runtime.block_on(answer).map_err(cannot_listen)
}

fn listen(asked_port: Option<u16>, usual_port: Option<u16>) -> io::Result<TcpListener> {
    let bind = |port| TcpListener::bind((Ipv4Addr::LOCALHOST, port));
    match (asked_port, usual_port) {
        (None, Some(usual)) => bind(usual).or_else(|_| {
            eprintln!("The usual port, {usual}, is not free, so another one is used.");
            bind(0)
        }),
        _ => bind(asked_port.unwrap_or(0)),
    }
}

/// Does slow work, such as running a learner's code, while other requests are answered.
pub async fn run_blocking(respond: impl FnOnce() -> Response + Send + 'static) -> Response {
    let done = tokio::task::spawn_blocking(respond).await;
    done.unwrap_or_else(|bug| {
        (StatusCode::INTERNAL_SERVER_ERROR, format!("A bug in the course: {bug}")).into_response()
    })
}

async fn refuse_other_sites(State(guard): State<Guard>, request: Request, next: Next) -> Response {
    if guard.allows(request.headers()) {
        next.run(request).await
    } else {
        (StatusCode::FORBIDDEN, guard.refusal()).into_response()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn port_of(listener: &TcpListener) -> u16 {
        listener.local_addr().unwrap().port()
    }

    #[test]
    fn the_usual_port_is_taken_if_it_is_free_and_no_other_is_asked_for() {
        let other_program = listen(None, None).unwrap();
        let usual = port_of(&other_program);
        assert_ne!(port_of(&listen(None, Some(usual)).unwrap()), usual);
        assert!(listen(Some(usual), Some(usual)).is_err(), "a port that is asked for is never replaced");
        drop(other_program);
        assert_eq!(listen(None, Some(usual)).unwrap().local_addr().unwrap(), (Ipv4Addr::LOCALHOST, usual).into());
    }
}
