//! The replay of an earlier failure, which tells a learner at once whether the bug is gone.

use std::cell::RefCell;
use std::sync::mpsc::channel;
use std::thread;
use std::time::Duration;

use course::Context;
use report::CheckResult;

use super::read::Entry;
use super::request::Request;
use super::run;
use crate::{Job, Waiter};

/// How long the replay has the machine to itself. One that hangs must not hold up the checks.
const HEAD_START: Duration = Duration::from_millis(100);

/// A failure to replay, and who wants to know the result.
pub(super) struct FirstLook {
    pub failure: CheckResult,
    pub tells: Tells,
}

type Tells = Box<dyn FnOnce(CheckResult) + Send>;

/// Passes the verdict on, and then loses interest. Drawing a long run takes longer than replaying it.
struct WantsVerdict(RefCell<Option<Tells>>);

impl Waiter for WantsVerdict {
    fn sees(&self, result: &CheckResult) {
        if let Some(tells) = self.0.take() {
            tells(result.clone());
        }
    }

    fn sees_undrawn(&self, failure: &CheckResult) {
        self.sees(failure);
    }

    fn wants(&self, _: &str) -> bool {
        self.0.borrow().is_some()
    }
}

impl FirstLook {
    /// Starts the replay with the program of `entry`, and then does the `rest`.
    pub fn before<T>(self, context: &Context, request: &Request<'_>, entry: &Entry<'_>, rest: impl FnOnce() -> T) -> T {
        let FirstLook { failure, tells } = self;
        let Some(token) = failure.replay else { return rest() };
        let replay = Request { replay: Some(token), ..Request::new(request.selection.clone(), request.source.clone()) };
        let Some(job) = run::job(context, &replay, entry) else { return rest() };
        let job = Job { checks: vec![failure.name], ..job };
        let (running, ended) = channel::<()>();
        thread::scope(|scope| {
            scope.spawn(move || {
                crate::run_for(&WantsVerdict(RefCell::new(Some(tells))), &job, &|_, _, _| {});
                drop(running);
            });
            let _ = ended.recv_timeout(HEAD_START);
            rest()
        })
    }
}
