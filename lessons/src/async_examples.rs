//! The code that `async.md` shows. Each example is a test, in virtual time.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use tokio::sync::watch;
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
// ANCHOR: pin
async fn a_pinned_future_goes_on_where_it_was() {
    let egg = boil(300);
    tokio::pin!(egg);
    assert!(timeout(Duration::from_millis(200), &mut egg).await.is_err());
    assert!(timeout(Duration::from_millis(200), &mut egg).await.is_ok());
}
// ANCHOR_END: pin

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

// ANCHOR: shared
#[derive(Default)]
struct Buffet {
    food: Mutex<Vec<&'static str>>,
}

impl Buffet {
    /// Returns at once. The task goes on without its caller.
    fn order(self: &Arc<Self>) {
        tokio::spawn(self.clone().refill());
    }

    async fn refill(self: Arc<Self>) {
        let food = boil(300).await; // Wait first, and lock afterwards.
        self.food.lock().unwrap().push(food);
    }
}
// ANCHOR_END: shared

#[tokio::test(start_paused = true)]
async fn a_task_changes_shared_state_after_its_caller_has_returned() {
    let buffet = Arc::new(Buffet::default());
    buffet.order();
    assert!(buffet.food.lock().unwrap().is_empty());
    sleep(Duration::from_millis(301)).await;
    assert_eq!(*buffet.food.lock().unwrap(), ["egg"]);
}

#[tokio::test(start_paused = true)]
// ANCHOR: watch
async fn two_receivers_get_one_result() {
    let sender = watch::Sender::new(None);
    let receivers = [sender.subscribe(), sender.subscribe()];
    tokio::spawn(async move {
        let food = boil(300).await;
        sender.send_replace(Some(food)); // This works even if nobody listens.
    });
    for mut receiver in receivers {
        let result = receiver.wait_for(Option::is_some).await.unwrap();
        assert_eq!(*result, Some("egg"));
    }
}
// ANCHOR_END: watch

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

// ANCHOR: guard
struct Pot {
    in_use: Arc<Mutex<u32>>,
}

impl Drop for Pot {
    fn drop(&mut self) {
        *self.in_use.lock().unwrap() -= 1;
    }
}

async fn boil_in_a_pot(in_use: Arc<Mutex<u32>>) {
    *in_use.lock().unwrap() += 1;
    let _pot = Pot { in_use };
    boil(300).await;
} // `_pot` is dropped here, or earlier if the caller gives up.
// ANCHOR_END: guard

#[tokio::test(start_paused = true)]
async fn a_guard_cleans_up_when_its_future_is_dropped() {
    let in_use = Arc::new(Mutex::new(0));
    let mut future = Box::pin(boil_in_a_pot(in_use.clone()));
    assert!(timeout(Duration::from_millis(100), &mut future).await.is_err());
    assert_eq!(*in_use.lock().unwrap(), 1);
    drop(future);
    assert_eq!(*in_use.lock().unwrap(), 0);
}

#[test]
// ANCHOR: saturating
fn a_wait_stops_growing_at_the_largest_number() {
    let wait_ms: u64 = 100;
    assert_eq!(wait_ms.saturating_add(u64::MAX), u64::MAX);
    assert_eq!(wait_ms.saturating_mul(2_u64.saturating_pow(3)), 800);
    assert_eq!(wait_ms.saturating_mul(2_u64.saturating_pow(999)), u64::MAX);
}
// ANCHOR_END: saturating
