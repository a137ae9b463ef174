//! What each note says.

use super::Mistake;

impl Mistake {
    /// What is wrong, why, and what to write instead.
    pub(super) fn note(self) -> &'static str {
        match self {
            Mistake::AwaitInTimeout => {
                "a timeout needs a future, but this call is already awaited. Take the `.await` off the call, and await \
                 the timeout: `timeout(limit, call(…)).await`. Keep that last `.await`, even if rustc suggests \
                 removing it. See `cargo xtask lesson async`."
            }
            Mistake::AwaitInSpawn => {
                "`spawn` needs a future, but this call is already awaited. Await it inside the task: \
                 `tokio::spawn(async move { call(…).await })`. See `cargo xtask lesson async`."
            }
            Mistake::AwaitInClosure => {
                "this `.await` is in a closure, which is not async even if the function around it is. Write a `for` \
                 loop or a `match` in place of the closure. For a task or a timeout, write a block: \
                 `async move { … }`. See `cargo xtask lesson async`."
            }
            Mistake::AwaitInPlainFunction => {
                "this `.await` is in a plain `fn`, which can't wait. Make it an `async fn`, and await it wherever you \
                 call it. If the trait has a plain `fn` here, wait in an async method instead, or in a task: \
                 `tokio::spawn(async move { … })`. See `cargo xtask lesson async`."
            }
            Mistake::FutureAsResult => {
                "`.await` is missing. An async call returns a future, which does nothing until it is awaited. Write \
                 `.await` right after the call to get its result: `call(…).await`. See `cargo xtask lesson async`."
            }
            Mistake::FutureUnused => {
                "`.await` is missing, so this call does nothing: it neither sends nor waits. Write `.await` after it: \
                 `call(…).await;`. `let _ =` would only hide the warning. See `cargo xtask lesson async`."
            }
            Mistake::AsyncLockUnwrapped => {
                "this lock is tokio's, and taking it is an async call that can't fail. Write `.await` in place of \
                 `.unwrap()` or `.expect(…)`. Or use the lock of `std::sync`, if you never hold it across an `.await`."
            }
            Mistake::SharedRandom => {
                "generating a random number mutates the generator, but you only have `&self`. Make the field a \
                 `std::sync::Mutex<Random>`, and generate the number in a separate statement: \
                 `let n: u64 = self.random.lock().unwrap().random();`. A clone for each call would repeat the same \
                 numbers."
            }
            Mistake::SharedField => {
                "calls share `&self`, because several may be in progress at once. Keep `&self`, and put what changes in \
                 a `std::sync::Mutex`. Then change it through `self.field.lock().unwrap()`. See \
                 `cargo xtask lesson async`."
            }
            Mistake::MutableSelf => {
                "the trait has `&self` here, because several calls may be in progress at once. Write `&self`, and put \
                 what changes in a `std::sync::Mutex`. Then change it through `self.field.lock().unwrap()`."
            }
            Mistake::Cell => {
                "a `Cell` or a `RefCell` can't be shared between tasks. Use a `std::sync::Mutex`, and write \
                 `.lock().unwrap()` to get at its value. See `cargo xtask lesson async`."
            }
            Mistake::LockAcrossAwait => {
                "a lock is still held at this `.await`. Another task that tried to take it would block the thread \
                 forever. Take what you need in a block that ends before the `.await`: \
                 `let x = { let guard = m.lock().unwrap(); … };`. See `cargo xtask lesson async`."
            }
            Mistake::GuardDropped => {
                "the compiler treats a lock guard as held until the end of its block, even after `drop(guard)`. Use \
                 the guard in a block that ends before this `.await`: \
                 `let x = { let guard = m.lock().unwrap(); … };`. See `cargo xtask lesson async`."
            }
            Mistake::TaskBorrowsSelf => {
                "a task may outlive this call, so it can't borrow `self`. Keep what the task needs in an `Arc`, and \
                 move a clone into it: `let inner = Arc::clone(&self.inner);` and then \
                 `tokio::spawn(async move { inner.work().await })`. See `cargo xtask lesson async`."
            }
            Mistake::TaskBorrows => {
                "a task may outlive this function, so it must own what it uses. If you have only a reference, make a \
                 copy first, with `to_owned()` or `clone()`. Then move the value into the task: \
                 `tokio::spawn(async move { call(&value).await })`. See `cargo xtask lesson async`."
            }
            Mistake::FutureMovedInLoop => {
                "a future runs only once, and the loop's first iteration uses this one up. To try again, make the \
                 call inside the loop, whatever rustc suggests. To keep waiting for the same call, write \
                 `tokio::pin!(call);` before the loop, and `&mut call` in it. See `cargo xtask lesson async`."
            }
            Mistake::ValueMovedInLoop => {
                "this value is moved in the loop's first iteration, so the next one can't use it. Create the value \
                 before the loop, and pass a `.clone()` of it each time. Leave the call in the loop, even if rustc \
                 suggests moving it out: it would be made only once."
            }
            Mistake::CollectionNotImported => {
                "import this type from `std::collections` at the top of the file, as in \
                 `use std::collections::{BTreeMap, HashMap};`."
            }
            Mistake::HasherNotImported => {
                "import this name from `std::hash` at the top of the file, as in `use std::hash::{Hash, Hasher};`."
            }
            Mistake::StateWithoutHash => {
                "a node's state and its timers must be `Hash`, so that the checks can recognise a state that they have \
                 seen. Add `Hash` to the type's `#[derive(…)]`."
            }
            Mistake::JoinOfNonStrings => {
                "`join` and `concat` need a list of `String` or `&str`, and a `&String` or a number is neither. Convert \
                 the items when you collect them: `.map(|item| item.to_string())`."
            }
            Mistake::ContextInItsOwnArguments => {
                "`random()` borrows the context until the whole call ends, so the arguments can't use it too. Compute \
                 them first: `let count = context.node_count();`, and then `context.random().random_range(0..count)`."
            }
        }
    }
}
