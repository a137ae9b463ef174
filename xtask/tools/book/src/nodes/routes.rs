//! What a page asks of the [`NodeServer`]. `page/server.js` is the other side.
//!
//! | request | answer |
//! |---|---|
//! | `POST /nodes/prepare` with a list of ids | nothing; these lessons are compiled while the reader plays |
//! | `POST /nodes/ID/build` | nothing; a reader waits for this lesson |
//! | `GET /nodes/ID/status` | a [`Status`](super::server::Status) |
//! | `POST /nodes/ID/play` with `[mutant or null, request]` | an [`Answer`](report::play::Answer), or 422 and a message for the reader |

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::http::header::CACHE_CONTROL;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use report::play::Request;

use super::NodeServer;

type Shared = State<Arc<NodeServer>>;

impl NodeServer {
    /// The router that answers the pages.
    pub fn router(self: &Arc<Self>) -> Router {
        Router::new()
            .route("/nodes/prepare", post(prepare))
            .route("/nodes/{id}/build", post(build))
            .route("/nodes/{id}/status", get(status))
            .route("/nodes/{id}/play", post(play))
            .with_state(Arc::clone(self))
    }
}

fn no_such_lesson() -> Response {
    (StatusCode::NOT_FOUND, "This server runs no nodes of that lesson. Reload the page.").into_response()
}

async fn prepare(State(server): Shared, Json(ids): Json<Vec<String>>) -> StatusCode {
    server.prepare(&ids);
    StatusCode::NO_CONTENT
}

async fn build(State(server): Shared, Path(id): Path<String>) -> Response {
    server.await_now(&id);
    server.lesson(&id).map_or_else(no_such_lesson, |_| StatusCode::NO_CONTENT.into_response())
}

async fn status(State(server): Shared, Path(id): Path<String>) -> Response {
    let respond = |status| ([(CACHE_CONTROL, "no-store")], Json(status)).into_response();
    loopback::run_blocking(move || server.lesson(&id).map_or_else(no_such_lesson, |it| respond(server.status(it))))
        .await
}

async fn play(
    State(server): Shared,
    Path(id): Path<String>,
    Json((mutant, request)): Json<(Option<String>, Request)>,
) -> Response {
    loopback::run_blocking(move || match server.lesson(&id).map(|it| server.play(it, mutant.as_deref(), &request)) {
        Some(Ok(answer)) => Json(answer).into_response(),
        Some(Err(failure)) => (StatusCode::UNPROCESSABLE_ENTITY, failure.to_string()).into_response(),
        None => no_such_lesson(),
    })
    .await
}
