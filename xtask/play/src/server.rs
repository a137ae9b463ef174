//! The page's files, and what it can ask.
//!
//! | request | answer |
//! |---|---|
//! | `GET /status` | a [`Status`] |
//! | `POST /play` with a [`Request`] | an [`Answer`](report::play::Answer), or 422 and words for the player |
//! | `POST /keep` with a [`Request`] | the name of the file, or 422 and words |

use std::io;
use std::net::TcpListener;
use std::sync::Arc;

use axum::extract::{self, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, HOST, ORIGIN};
use axum::http::{HeaderMap, StatusCode};
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use report::play::Request;
use serde::Serialize;
use xtask::Failure;

use crate::builder::{Builder, Status};

const HTML: &str = "text/html; charset=utf-8";
const CSS: &str = "text/css; charset=utf-8";
const JS: &str = "text/javascript; charset=utf-8";

/// Path, type and text. The inspector is taken as text, so that this crate links nothing that judges.
const FILES: [(&str, &str, &str); 12] = [
    ("/", HTML, include_str!("page/index.html")),
    ("/play.css", CSS, include_str!("page/play.css")),
    ("/main.js", JS, include_str!("page/main.js")),
    ("/session.js", JS, include_str!("page/session.js")),
    ("/scene.js", JS, include_str!("page/scene.js")),
    ("/offers.js", JS, include_str!("page/offers.js")),
    ("/cluster.js", JS, include_str!("page/cluster.js")),
    ("/panels.js", JS, include_str!("page/panels.js")),
    ("/keys.js", JS, include_str!("page/keys.js")),
    ("/dom.js", JS, include_str!("page/dom.js")),
    ("/inspector.js", JS, include_str!("../../../harness/render/src/page/inspector.js")),
    ("/inspector.css", CSS, include_str!("../../../harness/render/src/page/inspector.css")),
];

/// The page runs no script but these files, and no other site may lay it under its own buttons.
const POLICY: &str = "default-src 'self'; img-src data:; frame-ancestors 'none'";

/// Answers for as long as the process lives.
///
/// # Errors
/// If the system refuses to.
pub fn serve(listener: TcpListener, builder: Arc<Builder>) -> io::Result<()> {
    let mut router = Router::new().route("/status", get(status)).route("/play", post(play)).route("/keep", post(keep));
    for (path, kind, text) in FILES {
        let headers = [(CONTENT_TYPE, kind), (CACHE_CONTROL, "no-store"), (CONTENT_SECURITY_POLICY, POLICY)];
        router = router.route(path, get((headers, text)));
    }
    let router = router.layer(middleware::from_fn(refuse_other_sites)).with_state(builder);
    listener.set_nonblocking(true)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async { axum::serve(tokio::net::TcpListener::from_std(listener)?, router).await })
}

async fn status(State(builder): State<Arc<Builder>>) -> Json<Status> {
    Json(builder.status())
}

async fn play(State(builder): State<Arc<Builder>>, Json(request): Json<Request>) -> Response {
    answer(move || builder.play(&request)).await
}

async fn keep(State(builder): State<Arc<Builder>>, Json(request): Json<Request>) -> Response {
    answer(move || builder.keep(&request)).await
}

/// Code that hangs is given seconds before it is ended. Meanwhile other requests are answered.
async fn answer<T: Serialize>(work: impl FnOnce() -> Result<T, Failure> + Send + 'static) -> Response {
    let respond = || match work() {
        Ok(value) => Json(value).into_response(),
        Err(failure) => (StatusCode::UNPROCESSABLE_ENTITY, failure.to_string()).into_response(),
    };
    let done = tokio::task::spawn_blocking(respond).await;
    done.unwrap_or_else(|bug| {
        (StatusCode::INTERNAL_SERVER_ERROR, format!("A bug in the course: {bug}")).into_response()
    })
}

async fn refuse_other_sites(request: extract::Request, next: Next) -> Response {
    if is_own(request.headers()) {
        next.run(request).await
    } else {
        (StatusCode::FORBIDDEN, "This server only answers its own page, at 127.0.0.1 or localhost.").into_response()
    }
}

/// Another site's page shows in `Origin`, or in `Host` if it has made its own name point here. The port may be any: a tunnel changes it.
fn is_own(headers: &HeaderMap) -> bool {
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
        is_own(&headers.map(|(name, value)| (name, value.parse().unwrap())).collect())
    }

    #[test]
    fn only_the_page_of_this_server_is_answered() {
        assert!(is_answered("127.0.0.1:4000", None));
        assert!(is_answered("localhost:9", Some("http://localhost:9")));
        assert!(!is_answered("127.0.0.1:4000", Some("https://example.com")));
        assert!(!is_answered("127.0.0.1:4000", Some("http://127.0.0.1:4001")));
        assert!(!is_answered("127.0.0.1:4000", Some("null")));
        assert!(!is_answered("localhost.example.com:4000", Some("http://localhost.example.com:4000")));
        assert!(!is_own(&HeaderMap::new()));
    }
}
