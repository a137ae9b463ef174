//! Merges the puzzles that a browser knows as solved with those in the file. `solved.js` is the other side.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use course::solved_puzzles::SolvedPuzzles;
use serde_json::json;
use system::Failure;

/// For the head of each page. It is not deferred, because it has to run before the scripts that read the storage.
pub(super) const SCRIPT_TAG: &str = r#"<script src="/solved.js"></script>"#;

struct Store {
    file: SolvedPuzzles,
    /// What the terminal was told last. Each frame of a page meets the same problem.
    reported: String,
}

/// The mutex keeps this book's requests apart also on a drive without file locks.
type Shared = State<Arc<Mutex<Store>>>;

pub(super) fn router(root: &Path) -> Router {
    let store = Store { file: SolvedPuzzles::of(root), reported: String::new() };
    Router::new().route("/solved.js", get(script)).route("/solved", post(add)).with_state(Arc::new(Mutex::new(store)))
}

impl Store {
    /// Prints a failure unless it is the same as the last one, and returns its text for the page.
    fn report(&mut self, failure: &Failure) -> String {
        let text = failure.to_string();
        if text != self.reported {
            eprintln!("{text}");
            self.reported.clone_from(&text);
        }
        text
    }
}

fn lock(store: &Mutex<Store>) -> MutexGuard<'_, Store> {
    store.lock().unwrap_or_else(PoisonError::into_inner)
}

async fn script(State(store): Shared) -> Response {
    loopback::run_blocking(move || {
        let mut store = lock(&store);
        let stored = match store.file.load() {
            Ok(solved) => json!({ "solved": solved }),
            Err(failure) => json!({ "solved": [], "problem": store.report(&failure) }),
        };
        let script = format!("{}\nmergeSolvedPuzzles({stored});\n", include_str!("solved.js"));
        // A request for a script has no `Origin`, so only the browser can refuse it to another site.
        ([("cross-origin-resource-policy", "same-origin")], super::respond("solved.js", script)).into_response()
    })
    .await
}

async fn add(State(store): Shared, Json(puzzles): Json<BTreeSet<String>>) -> Response {
    loopback::run_blocking(move || {
        let mut store = lock(&store);
        match store.file.add(puzzles) {
            Ok(()) => StatusCode::NO_CONTENT.into_response(),
            Err(failure) => (StatusCode::CONFLICT, store.report(&failure)).into_response(),
        }
    })
    .await
}
