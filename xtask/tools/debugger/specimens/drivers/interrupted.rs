/// Stands in for tokio's.
macro_rules! select {
    ($one:pat = $first:expr => $then:expr, $other:pat = $second:expr => $otherwise:expr,) => {{
        use std::task::Poll;
        let mut first = std::pin::pin!($first);
        let mut second = std::pin::pin!($second);
        let either = std::future::poll_fn(|context| match first.as_mut().poll(context) {
            Poll::Ready(value) => Poll::Ready(Ok(value)),
            Poll::Pending => second.as_mut().poll(context).map(Err),
        });
        match either.await {
            Ok($one) => $then,
            Err($other) => $otherwise,
        }
    }};
}

mod subject;

use subject::*;

use crate::{step, steps};

pub fn drive() {
    [0, 1, 2].map(|index| step(|| panic_in_a_condition(&[1], index)));
    ["x", "2"].map(|it| step(|| panic_in_a_chain(it)));
    [&[][..], &[1, 2]].map(|it| step(|| panic_in_a_list(it)));
    step(event_in_a_statement);
    steps(event_before_an_await());
    [1, 3].map(|polls| steps(selects(polls)));
    steps(await_in_a_macro());
}
