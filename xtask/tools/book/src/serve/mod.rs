//! The built pages, with the learner's progress inserted.
//!
//! | request | answer |
//! |---|---|
//! | `GET` of a file of the book | the file, from `files`; a page with its `progress` and `syllabus` |
//! | `GET /stories/ID/FILE` | what a check has left of a failure |
//! | `GET /solved.js` | the script that merges the `solved` puzzles with those of the browser |
//! | `POST /solved` with a list of `ID/NAME` | nothing once they are in the file, or 409 and a message for the reader |
//! | `POST /figures/ID` | JSON: the learner's figure (`figures`) or none, and a caption |
//! | requests below `/nodes/` | the runs of the lessons' nodes, from the [`NodeServer`] |
//! | `POST /play/ID` or `/play/TOKEN` | starts it (`plays`), and redirects to the next row; behind a proxy, 409 and the command |
//! | `GET /plays/N` | redirects to that play once it listens; until then shows its progress |
//!
//! Only a `POST` starts anything, and a page waits for none of it.

use std::fs;
use std::sync::Arc;

use axum::extract::{Path, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE};
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use course::source::Source;
use course::syllabus::Followed;
use course::{Context, playable, stories};
use maud::{DOCTYPE, Markup, html};
use serde_json::json;
use system::interrupt;

use crate::nodes::{self, NodeServer};

use figures::Figures;
pub use files::Files;
use markup::with_code;
use plays::PlayState;
use progress::ProgressView;

mod figures;
pub(crate) mod files;
mod markup;
mod plays;
mod progress;
mod solved;
mod syllabus;

struct Book {
    context: Context,
    files: Files,
    figures: Figures,
}

type Shared = State<Arc<Book>>;

/// The router that answers requests. The plays that it starts end on Ctrl-C.
pub fn router(context: Context, files: Files, nodes: &Arc<NodeServer>) -> Router {
    interrupt::before_exit(plays::end_all);
    let solved = solved::router(&context.root);
    Router::new()
        .route("/stories/{exercise}/{file}", get(story))
        .route("/figures/{exercise}", post(figure))
        .route("/play/{*target}", post(start_play))
        .route("/plays/{number}", get(await_play))
        .fallback(get(file))
        .with_state(Arc::new(Book { context, files, figures: Figures::default() }))
        .merge(nodes.router())
        .merge(solved)
}

/// Forbids caching, because the next check changes the page, and forbids framing by other sites (clickjacking).
fn respond(name: &str, body: impl IntoResponse) -> Response {
    let policy = (CONTENT_SECURITY_POLICY, "frame-ancestors 'self'");
    ([(CONTENT_TYPE, files::media_type(name)), (CACHE_CONTROL, "no-store"), policy], body).into_response()
}

/// A page that is not part of the book.
fn notice(status: StatusCode, title: &str, body: &Markup) -> Response {
    let page = html! {
        (DOCTYPE)
        html.notice lang="en" {
            meta name="viewport" content="width=device-width, initial-scale=1";
            title { (title) }
            link rel="stylesheet" href="/served.css";
            h1 { (title) }
            (body)
            p { a href="/" { "To the book" } }
        }
    };
    (status, respond("notice.html", page.into_string())).into_response()
}

fn not_found(why: &str) -> Response {
    notice(StatusCode::NOT_FOUND, "Nothing is here", &html! { p { (why) } })
}

async fn file(State(book): Shared, uri: Uri) -> Response {
    let path = &files::path_of(&uri);
    match book.files.get(path) {
        Some(page) if path.ends_with(".html") => {
            let page = String::from_utf8_lossy(page).replacen("</head>", &format!("{}</head>", solved::SCRIPT_TAG), 1);
            respond(path, if path.starts_with(nodes::FOLDER) { page } else { with_progress(&book, path, &page) })
        }
        Some(bytes) => respond(path, bytes.to_vec()),
        None => not_found("The book has no such page."),
    }
}

fn with_progress(book: &Book, path: &str, page: &str) -> String {
    let own = r#"<link rel="stylesheet" href="/served.css"><script defer src="/served.js"></script></head>"#;
    let (followed, note) = Followed::or_note(&book.context);
    let page =
        ProgressView::load(&book.context, followed.as_ref(), note).insert_into(path, &page.replacen("</head>", own, 1));
    system::invocation::as_typed(&page).into_owned()
}

async fn story(State(book): Shared, Path((exercise, file)): Path<(String, String)>) -> Response {
    let is_name = file.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"_.".contains(&letter));
    let is_story = is_name && book.context.course.exercise(&exercise).is_some();
    let folder = stories::folder(&book.context, &Source::Exercises, None).filter(|_| is_story);
    match folder.and_then(|folder| fs::read(folder.join(&exercise).join(&file)).ok()) {
        Some(bytes) => respond(&file, bytes),
        None => not_found("There is no such story. A story is removed when a check no longer finds its failure."),
    }
}

async fn figure(State(book): Shared, Path(id): Path<String>) -> Response {
    loopback::run_blocking(move || {
        let Some((chapter, _)) = book.context.course.exercise(&id) else {
            return not_found("There is no such exercise.");
        };
        let (svg, caption) = match book.figures.of(&book.context, chapter, &id) {
            Ok(svg) => (
                Some(svg),
                html! { strong { "Yours:" } " drawn from a run of your " code { (id) } ". The one above is ours." },
            ),
            Err(why) => (None, with_code(&why)),
        };
        Json(json!({ "svg": svg, "captionHtml": caption.into_string() })).into_response()
    })
    .await
}

async fn start_play(State(book): Shared, Path(target): Path<String>, headers: HeaderMap) -> Response {
    let refuse = |status, why: String| notice(status, "The play can't be started", &html! { p { (with_code(&why)) } });
    if let Err(failure) = playable::parse_target(&book.context, &target) {
        return refuse(StatusCode::BAD_REQUEST, failure.to_string());
    }
    if loopback::is_proxied(&headers) {
        return play_behind_proxy(&target);
    }
    match plays::start(&book.context, &target) {
        Ok(number) => Redirect::to(&format!("/plays/{number}")).into_response(),
        Err(error) => refuse(StatusCode::INTERNAL_SERVER_ERROR, format!("cargo can't be started: {error}.")),
    }
}

/// A play has a port of its own, and only the reader knows under which name the proxy forwards that.
fn play_behind_proxy(target: &str) -> Response {
    let command = format!("cargo xtask play {target} --port 4001 --no-open --allow-host NAME");
    let body = html! {
        p { "You read this book through a proxy, and a play needs a port of its own. Run this in a terminal:" }
        pre { (system::invocation::as_typed(&command)) }
        p {
            "For NAME, put the name under which your proxy forwards port 4001, and then open that address. "
            "In GitHub Codespaces it is " code { "$CODESPACE_NAME-4001.$GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN" } "."
        }
    };
    notice(StatusCode::CONFLICT, "Start this play in a terminal", &body)
}

async fn await_play(Path(number): Path<usize>) -> Response {
    let Some((target, state)) = plays::state(number) else { return not_found("This book has started no such play.") };
    let command = html! { code { "cargo xtask play " (target) } };
    match state {
        PlayState::Serving(address) => Redirect::to(&address).into_response(),
        PlayState::Starting(text) => {
            let body = html! {
                meta http-equiv="refresh" content="1";
                p { (command) " is starting. The first time it has to be compiled, which may take a minute." }
                pre { (text) }
            };
            notice(StatusCode::OK, "Starting to play", &body)
        }
        PlayState::Ended(text) => {
            let body = html! { p { (command) " has ended. Its last output:" } pre { (text) } };
            notice(StatusCode::OK, "The play has ended", &body)
        }
    }
}
