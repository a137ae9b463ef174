//! The code that `async.md` shows. Each example is a test, in virtual time.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use tokio::time::{Instant, sleep, timeout, timeout_at};

// ANCHOR: boil
/// Takes this long, and gives one egg.
async fn boil(ms: u64) -> &'static str {
    sleep(Duration::from_millis(ms)).await;
    "egg"
}
// ANCHOR_END: boil

#[tokio::test(start_paused = true)]
// ANCHOR: await
async fn nothing_happens_before_await() {
    let start = Instant::now();
    let future = boil(300); // Nothing has begun.
    sleep(Duration::from_millis(50)).await;
    let food = future.await; // Now it begins.
    assert_eq!(food, "egg");
    assert_eq!(start.elapsed(), Duration::from_millis(350));
}
// ANCHOR_END: await

#[tokio::test(start_paused = true)]
// ANCHOR: timeout
async fn a_timeout_ends_a_wait() {
    let limit = Duration::from_millis(500);
    assert_eq!(timeout(limit, boil(300)).await, Ok("egg"));
    assert!(timeout(limit, boil(900)).await.is_err());
}
// ANCHOR_END: timeout

#[tokio::test(start_paused = true)]
// ANCHOR: deadline
async fn two_waits_share_a_deadline() {
    let deadline = Instant::now() + Duration::from_millis(500);
    assert!(timeout_at(deadline, boil(300)).await.is_ok());
    assert!(timeout_at(deadline, boil(300)).await.is_err());
    assert_eq!(Instant::now(), deadline);
}
// ANCHOR_END: deadline

#[tokio::test(start_paused = true)]
// ANCHOR: select
async fn the_first_to_finish_wins() {
    let winner = tokio::select! {
        food = boil(300) => format!("a soft {food}"),
        food = boil(900) => format!("a hard {food}"),
    };
    assert_eq!(winner, "a soft egg");
}
// ANCHOR_END: select

#[tokio::test(start_paused = true)]
// ANCHOR: spawn
async fn a_task_runs_by_itself() {
    let start = Instant::now();
    let task = tokio::spawn(boil(300));
    boil(300).await; // The task boils its egg meanwhile.
    assert_eq!(task.await.unwrap(), "egg");
    assert_eq!(start.elapsed(), Duration::from_millis(300));
}
// ANCHOR_END: spawn

// ANCHOR: cook
#[async_trait]
trait Cook: Send + Sync {
    async fn serve(&self) -> u32;
}

#[derive(Default)]
struct Kitchen {
    orders: Mutex<u32>,
    served: Mutex<Vec<u32>>,
}

#[async_trait]
impl Cook for Kitchen {
    /// Serves an egg. Returns the number of the order.
    async fn serve(&self) -> u32 {
        let order = {
            let mut orders = self.orders.lock().unwrap();
            *orders += 1;
            *orders
        }; // The lock is released here, before the wait.
        boil(300).await;
        self.served.lock().unwrap().push(order);
        order
    }
}
// ANCHOR_END: cook

#[tokio::test(start_paused = true)]
async fn two_calls_of_one_object_overlap() {
    let (start, kitchen) = (Instant::now(), Kitchen::default());
    assert_eq!(tokio::join!(kitchen.serve(), kitchen.serve()), (1, 2));
    assert_eq!(start.elapsed(), Duration::from_millis(300));
}

#[tokio::test(start_paused = true)]
// ANCHOR: drop
async fn a_dropped_future_stops_and_a_task_goes_on() {
    let kitchen = Arc::new(Kitchen::default());
    let limit = Duration::from_millis(100);

    // Order 1 is dropped in the middle of `boil`.
    assert!(timeout(limit, kitchen.serve()).await.is_err());

    // Of order 2, only the task's handle is dropped.
    let shared = Arc::clone(&kitchen);
    let task = tokio::spawn(async move { shared.serve().await });
    assert!(timeout(limit, task).await.is_err());

    sleep(Duration::from_secs(60)).await;
    assert_eq!(*kitchen.served.lock().unwrap(), [2]);
}
// ANCHOR_END: drop
