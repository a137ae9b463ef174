//! A task that borrows, a value that a loop moves, and a guard that lives across an `.await`.

use scan::{Token, begins_with};

use super::awaits::{is_future, is_sleep};
use super::message::Message;
use super::source::Source;
use super::{Mistake, contains};

/// For each `drop` of a guard the code after it is read, and `grade` reads what anybody hands in.
const MAX_DROPS: usize = 16;

/// Types of the contracts that a loop sends again and again. All are `Clone`.
const SENT_AGAIN: [&str; 2] = ["IdempotencyKey", "Attempt"];

/// The mistake of this kind that a message shows.
pub(super) fn mistake(message: &Message<'_>, source: &Source<'_>) -> Option<Mistake> {
    match message.code {
        "E0382" if message.says("in previous iteration of loop") => moved_in_a_loop(message, source),
        "E0373" if message.title.starts_with("async block may outlive") => borrowed_by_a_task(message, source),
        "E0521" | "E0597" | "E0716" if message.says("`'static`") => borrowed_by_a_task(message, source),
        "" if message.title.starts_with("future cannot be sent between threads") => guard_across_await(message, source),
        _ => None,
    }
}

fn moved_in_a_loop(message: &Message<'_>, source: &Source<'_>) -> Option<Mistake> {
    let name = message.quoted_after("has type")?;
    if is_future(name) || is_sleep(name, source) {
        return Some(Mistake::FutureMovedInLoop);
    }
    // For a field, and under `#[async_trait]`, rustc does not say whether it can be cloned.
    let is_data = name == "String" || (name.starts_with("Vec<") && !name.contains("Future") && !name.contains("async"));
    let is_sent_again =
        name.rsplit("::").next().is_some_and(|name| SENT_AGAIN.contains(&name) && !source.has(&["struct", name]));
    let can_be_cloned = is_data
        || is_sent_again
        || message.says("consider cloning the value")
        || message.says("you could clone the value");
    // For `for key in keys`, rustc's own advice is the better one: `&keys`.
    (can_be_cloned && message.says("value moved here, in previous iteration")).then_some(Mistake::ValueMovedInLoop)
}

fn borrowed_by_a_task(message: &Message<'_>, source: &Source<'_>) -> Option<Mistake> {
    // rustc does not name the function that asks for `'static`, but it quotes the call. For an async block it quotes
    // only the block, which may begin on the line after the call.
    let before_block = message.locations.first().filter(|_| message.code == "E0373").and_then(|it| source.position(it));
    let is_task = before_block.is_some_and(|at| spawns(&source.code[at.saturating_sub(4)..at], source))
        || message.quotes.iter().any(|quote| spawns(&scan::tokens(quote.location.code()), source));
    let is_self = message.says("`self` escapes") || matches!(message.quoted_after(""), Some("self" | "__self"));
    is_task.then_some(if is_self { Mistake::TaskBorrowsSelf } else { Mistake::TaskBorrows })
}

/// Whether this code calls the `spawn` of tokio, and not that of a thread or of the file itself.
fn spawns(code: &[Token<'_>], source: &Source<'_>) -> bool {
    let texts: Vec<&str> = code.iter().map(|token| token.text).collect();
    (0..texts.len()).any(|at| match texts.split_at(at) {
        (_, ["spawn", "(", "|" | "move", ..]) => false,
        ([.., module, "::"], ["spawn", "(", ..]) => matches!(*module, "tokio" | "task"),
        (_, ["spawn", "(", ..]) => !source.has(&["fn", "spawn"]),
        _ => false,
    })
}

fn guard_across_await(message: &Message<'_>, source: &Source<'_>) -> Option<Mistake> {
    let name = message.quoted_after("the trait `Send` is not implemented for")?.trim_start_matches("std::sync::");
    let is_guard = ["MutexGuard<", "RwLockReadGuard<", "RwLockWriteGuard<"].iter().any(|it| name.starts_with(it));
    let is_dropped = || {
        let guard = message.quoted_after("await occurs here, with")?.trim_start_matches("mut ");
        let from = source.position(&message.labelled("has type")?.location)?;
        let code = source.code.get(from..source.position(message.locations.get(1)?)?)?;
        let drops = |at: &usize| begins_with(&code[*at..], &["drop", "(", guard, ")"]);
        Some((0..code.len()).filter(drops).take(MAX_DROPS).any(|at| stays_dropped(guard, &code[at..])))
    };
    let mistake = || if is_dropped() == Some(true) { Mistake::GuardDropped } else { Mistake::LockAcrossAwait };
    (is_guard && message.says("await occurs here")).then(mistake)
}

/// Whether the code from a `drop` to an `.await` gets there, and does not take the lock again.
fn stays_dropped(guard: &str, code: &[Token<'_>]) -> bool {
    let mut depth = 0;
    let ends_block = |token: &Token<'_>| {
        depth += i32::from(token.text == "{") - i32::from(token.text == "}");
        depth < 0
    };
    let rest_of_branch = code.iter().position(ends_block).map_or(&[][..], |end| &code[..end]);
    let leaves = rest_of_branch.iter().any(|token| matches!(token.text, "return" | "break" | "continue"));
    !leaves && ![";", "{", "}"].iter().any(|before| contains(code, &[before, guard, "="]))
}
