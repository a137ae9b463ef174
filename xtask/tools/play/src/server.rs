//! The page's files, and what it can ask.
//!
//! | request | answer |
//! |---|---|
//! | `GET /status` | a [`Status`] |
//! | `POST /play` with a [`Request`] | an [`Answer`](report::play::Answer), or 422 and a message for the player |
//! | `POST /keep` with a [`Request`] | the name of the file, or 422 and a message |

use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use report::play::Request;
use serde::Serialize;
use system::Failure;

use crate::builder::{Builder, Status};
use crate::page;

/// The files that only this server has, by name.
const OWN_FILES: [(&str, &str); 2] = [("", include_str!("page/index.html")), ("main.js", include_str!("page/main.js"))];

/// The page runs no script but these files, and no other site may frame it (clickjacking).
const POLICY: &str = "default-src 'self'; img-src data:; frame-ancestors 'none'";

/// The router that answers requests.
pub fn router(builder: Arc<Builder>) -> Router {
    let mut router = Router::new().route("/status", get(status)).route("/play", post(play)).route("/keep", post(keep));
    for (name, text) in OWN_FILES.into_iter().chain(page::SHARED) {
        let kind = match name.rsplit_once('.') {
            Some((_, "css")) => "text/css; charset=utf-8",
            Some(_) => "text/javascript; charset=utf-8",
            None => "text/html; charset=utf-8",
        };
        let headers = [(CONTENT_TYPE, kind), (CACHE_CONTROL, "no-store"), (CONTENT_SECURITY_POLICY, POLICY)];
        router = router.route(&format!("/{name}"), get((headers, page::with_stage(text))));
    }
    router.with_state(builder)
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
    loopback::run_blocking(respond).await
}
