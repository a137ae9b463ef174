//! An `.await` that is missing, or in the wrong place.

use scan::{begins_with, item_length};

use super::Mistake;
use super::message::Message;
use super::source::Source;

/// Methods of `Result` and `Option`. Whoever calls one on a future has meant its output.
const OF_A_RESULT: [&str; 14] = [
    "unwrap",
    "expect",
    "ok",
    "err",
    "is_ok",
    "is_err",
    "is_some",
    "is_none",
    "map_err",
    "ok_or",
    "and_then",
    "unwrap_or",
    "unwrap_or_else",
    "unwrap_or_default",
];

/// Methods that one may look for on a future itself, or on the handle of a task. An `.await` would not bring them.
const OF_A_FUTURE: [&str; 12] =
    ["clone", "cloned", "poll", "abort", "cancel", "is_finished", "join", "then", "timeout", "boxed", "fuse", "shared"];

/// The mistake of this kind that a message shows.
pub(super) fn mistake(message: &Message<'_>, source: &Source<'_>) -> Option<Mistake> {
    if message.says("futures do nothing unless you `.await` or poll them") {
        return Some(Mistake::FutureUnused);
    }
    if message.code == "E0728" {
        return outside_async_code(message, source);
    }
    match wants_a_future(message) {
        Some("timeout" | "timeout_at") => is_awaited(message, source).then_some(Mistake::AwaitInTimeout),
        Some("spawn") => is_awaited(message, source).then_some(Mistake::AwaitInSpawn),
        _ => missing_await(message, source),
    }
}

/// Takes out the errors about a timeout that was given no future. They would lead to the lines that use it.
pub(super) fn remove_consequences(messages: &mut Vec<Message<'_>>) {
    let is_cause = |message: &Message<'_>| matches!(wants_a_future(message), Some("timeout" | "timeout_at"));
    let given = messages.iter().filter(|it| is_cause(it)).filter_map(|it| it.quoted_after(""));
    // rustc may abbreviate the arguments of a type.
    let timeouts: Vec<String> = given
        .map(|name| name.split_once('<').map_or(format!("Timeout<{name}>"), |(it, _)| format!("Timeout<{it}<")))
        .collect();
    messages.retain(|message| is_cause(message) || !timeouts.iter().any(|timeout| message.says(timeout)));
}

/// The function of tokio that was given something other than a future.
fn wants_a_future<'t>(message: &Message<'t>) -> Option<&'t str> {
    let is_tokios = message.locations.iter().skip(1).any(|location| location.is_in_tokio());
    let function = message.quoted_after("note: required by a bound in")?.rsplit("::").next();
    function.filter(|_| is_tokios && message.title.ends_with("is not a future"))
}

/// Whether the argument that the message points at is the result of an `.await`, there or in the `let` of a variable.
fn is_awaited(message: &Message<'_>, source: &Source<'_>) -> bool {
    let Some(location) = message.locations.first() else { return false };
    let Some(at) = source.position(location) else {
        // Of another file, there is only the line that rustc quotes.
        return location.code().contains(".await)");
    };
    let (before, from) = source.code.split_at(at);
    let value = match &from[..item_length(from)] {
        [variable] => {
            let declares = |at: &usize| begins_with(&before[*at..], &["let", variable.text]);
            (0..at).rfind(declares).map_or(&[][..], |at| &before[at..at + item_length(&before[at..])])
        }
        argument => argument,
    };
    let is_closure = value.first().is_some_and(|token| matches!(token.text, "|" | "move" | "async"));
    !is_closure && value.iter().any(|token| token.text == "await")
}

fn outside_async_code(message: &Message<'_>, source: &Source<'_>) -> Option<Mistake> {
    let header = message.labelled("this is not `async`")?.underlined();
    let is_closure = header.starts_with('|') || header.starts_with("move");
    // The handlers of a node have no runtime, so neither `async fn` nor a task would help them.
    source.has(&["async"]).then_some(if is_closure { Mistake::AwaitInClosure } else { Mistake::AwaitInPlainFunction })
}

fn missing_await(message: &Message<'_>, source: &Source<'_>) -> Option<Mistake> {
    let Message { title, .. } = message;
    let on_a_future = |words| message.quoted_after(words).is_some_and(is_future);
    let is_future_as_result = match message.code {
        _ if message.says("consider `await`ing on the `Future`") => true,
        "E0599" if on_a_future("method not found in") => {
            let method = message.quoted_after("no method named")?;
            let is_guard = ["MutexGuard<", "RwLockReadGuard<", "RwLockWriteGuard<"].iter().any(|it| title.contains(it));
            if is_guard && title.contains("`impl Future<") && ["unwrap", "expect"].contains(&method) {
                return Some(Mistake::AsyncLockUnwrapped);
            }
            // rustc looks for the method in the output of an `async fn`, but not in that of a trait's boxed future.
            let is_of_the_output = title.contains("dyn Future<")
                && !OF_A_FUTURE.contains(&method)
                && !message.says("is implemented but not in scope");
            OF_A_RESULT.contains(&method) || is_of_the_output
        }
        "E0609" => on_a_future(" on type"),
        "E0614" => on_a_future("type"),
        "E0277" => on_a_future("the `?` operator cannot be applied to type"),
        "E0308" if message.quoted_after("expected `()`, found").is_some_and(|name| is_sleep(name, source)) => true,
        "E0308" => is_mismatch_with_a_future(message),
        _ => false,
    };
    is_future_as_result.then_some(Mistake::FutureAsResult)
}

/// Whether a future stands where a plain value is expected, or is matched with the patterns of one.
fn is_mismatch_with_a_future(message: &Message<'_>) -> bool {
    let Some((expected, found)) = message.mismatch() else { return false };
    let is_plain = |name: &str| !name.contains("Future") && !name.contains("async") && !is_future(name);
    let is_pattern =
        message.quoted_after("this expression has type").is_some_and(|it| is_future(it) || is_future(expected));
    let is_generic = message.says("expected type parameter");
    // The future stands in the place of the limit.
    let is_swapped = message.locations.iter().any(|it| it.is_in_tokio() && it.file_name() == "timeout.rs");
    (is_pattern && is_plain(found)) || (is_future(found) && is_plain(expected) && !is_generic && !is_swapped)
}

/// Whether rustc's name of a type is that of the future which tokio's `sleep` returns.
pub(super) fn is_sleep(name: &str, source: &Source<'_>) -> bool {
    name == "tokio::time::Sleep" || (name == "Sleep" && !source.has(&["struct", "Sleep"]))
}

/// Whether rustc's name of a type is that of a future, and not just of something that holds one.
pub(super) fn is_future(name: &str) -> bool {
    let name = ["std::pin::", "std::boxed::", "std::future::"].iter().fold(name.to_owned(), |n, it| n.replace(it, ""));
    let futures =
        ["Pin<Box<dyn Future<", "Pin<Box<(dyn Future<", "impl Future<", "{async block", "tokio::time::Timeout<"];
    let of_a_timeout = ["Future<", "{async block", "Receiver<", "JoinHandle<"];
    futures.iter().any(|future| name.starts_with(future))
        || (name.starts_with("Timeout<") && of_a_timeout.iter().any(|future| name.contains(future)))
}
