//! The application at one end (client or server) of a simulated session. It opens the channel, sends its messages,
//! receives until there are no more, and closes the channel. It records each result in a history for the rules.
//!
//! An end whose `open` has failed goes on as if nothing had happened. A careless program does that, and it must not get
//! a single byte through.

use std::future::{Future, poll_fn};
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use explore::Schedule;
use harness::async_run::{AsyncRun, poll_once, sleep, timeout};
use sim::{EventId, Lane, Tone};
use tokio::task::JoinHandle;

use super::super::contract::*;
use super::broken_peer::run_broken_peer;
use super::config::{Config, PeerOptions};
use super::history::{LaterCall, SentMessage, SideHistory};
use super::network::Network;
use super::peer::Peer;
use super::schedule::{Entry, MAX_ACCEPT_MS, Place, Pose, Setup, Side, TIMER_RESOLUTION_MS, evidence, text};
use super::settings::Settings;
use super::steps::{Message, Step, close_ms, done_ms, steps};

/// How long an end that has failed may take to tell the other. The contract gives this time in "A failure is final".
const ALERT_TIMEOUT_MS: u64 = 10;

/// How long nothing may happen on the wire before a call counts as one that never returns. Any value far above the
/// contract's 10 ms would do.
pub const CALL_TIMEOUT_MS: u64 = 3_000;

/// The most messages that an end receives. No schedule sends that many.
const MAX_RECEIVED: usize = 10_000;

/// The result of creating an end.
pub type Made = Result<Arc<dyn SecureChannel>, ChannelError>;

/// The functions that create the ends under test.
#[derive(Clone, Copy)]
pub struct Constructors {
    pub connect: fn(Arc<dyn Wire>, Credentials, String, Limits) -> Made,
    pub accept: fn(Arc<dyn Wire>, Credentials, Limits) -> Made,
}

/// Makes the calls of one end, as the schedule prescribes.
pub struct EndDriver {
    async_run: AsyncRun,
    network: Arc<Network>,
    lane: Lane,
    pub side: Side,
    setup: Setup,
    steps: Vec<Step>,
    /// After how long this end gives up a receive, and how long it then pauses.
    impatience_ms: Option<(u64, u64)>,
    /// The time at which the first of the two ends closes the channel.
    close_ms: u64,
    /// When this end closes the channel, unless it waits for the other end's goodbye.
    own_close_ms: Option<u64>,
    /// When the other end should have sent everything.
    peer_done_ms: u64,
    /// This end receives this many messages, and no more before this time.
    busy: (usize, u64),
    /// How this end behaves, if it is the harness's own.
    options: PeerOptions,
    pub config: Option<Config>,
    /// How long this end is idle between being created and being opened.
    pub idle_ms: u64,
    /// Whether this end drops the channel as soon as the channel has failed.
    drops: bool,
    /// Whether this end drops the channel as soon as its sends have returned.
    leaves: bool,
    /// This end's credentials, if it is under test.
    credentials: Credentials,
    server_name: &'static str,
}

impl EndDriver {
    /// The driver for this side of the schedule.
    pub fn new(async_run: &AsyncRun, network: &Arc<Network>, schedule: &Schedule<Setup, Entry>, side: Side) -> Self {
        let Settings { mut options, credentials, server_name } = Settings::of(schedule, side);
        let mut busy = (0, 0);
        let mut own_close_ms = (schedule.setup.closer == side).then(|| close_ms(schedule));
        let mut idle_ms = 0;

        for entry in &schedule.entries {
            match *entry {
                Entry::Busy { who, after, until_ms } if who == side => busy = (after, until_ms),
                Entry::Hurries { who } if who == side => own_close_ms = Some(0),
                Entry::OpenLate { after_ms } => idle_ms = after_ms,
                _ => {}
            }
        }
        let steps = steps(schedule, side);
        // A peer that lies about a length, or stops halfway, does so in its last message.
        options.good = steps.iter().map(|step| step.messages.len()).sum::<usize>().saturating_sub(1);
        EndDriver {
            async_run: async_run.clone(),
            network: network.clone(),
            lane: async_run.lane(side.name()),
            side,
            setup: schedule.setup.clone(),
            steps,
            impatience_ms: schedule.entries.iter().find_map(|entry| match entry {
                Entry::Impatient { who, every_ms, rests_ms } if *who == side => Some((*every_ms, *rests_ms)),
                _ => None,
            }),
            close_ms: close_ms(schedule),
            peer_done_ms: done_ms(schedule, side.other()),
            own_close_ms,
            busy,
            config: (!schedule.setup.is_tested(side)).then(|| Config::new(side, options)),
            options,
            idle_ms,
            drops: schedule.entries.contains(&Entry::Drops { who: side }),
            leaves: schedule.entries.contains(&Entry::Leaves { who: side }),
            credentials,
            server_name,
        }
    }

    fn note(&self, tone: Tone, text: impl Into<String>) -> EventId {
        self.async_run.note(self.lane, tone, text)
    }

    /// Creates the channel, uses it, and returns the history of this end.
    pub async fn play(self, make: Constructors) -> SideHistory {
        let wire = self.network.end(self.side);
        let limits = self.setup.limits;
        let credentials = self.credentials.clone();
        if let Some(pose) = self.options.pose.filter(|pose| !spoils_the_last_message(*pose)) {
            self.note(Tone::Fault, pose.to_string());
        }
        let channel = match (self.options.pose, &self.config, self.side) {
            (
                Some(pose @ (Pose::PlainText | Pose::Silent | Pose::Dribbles | Pose::Floods | Pose::Stalls { .. })),
                ..,
            ) => {
                let _ = timeout(
                    self.broken_peer_lifetime(),
                    run_broken_peer(self.side, pose, self.options.bare, limits, wire),
                )
                .await;
                return SideHistory::default();
            }
            (_, Some(config), _) => Ok(Arc::new(Peer::new(config, self.options, wire, limits)) as Arc<_>),
            (_, None, Side::Client) => (make.connect)(wire, credentials, self.server_name.to_owned(), limits),
            (_, None, Side::Server) => (make.accept)(wire, credentials, limits),
        };
        let mut history = SideHistory::default();
        if self.idle_ms > 0 {
            self.note(Tone::Plain, format!("is idle for {} ms", self.idle_ms));
            sleep(Duration::from_millis(self.idle_ms)).await;
        }
        match channel {
            Ok(channel) => self.use_channel(channel, &mut history).await,
            Err(error) => {
                history.open_event = Some(self.note(Tone::Plain, format!("no channel: {}", kind(&error))));
                history.opened = Some(Err(error));
            }
        }
        history
    }

    /// How long a peer that never completes its handshake keeps running. It must outlast the `open` of the other end,
    /// for which the driver waits the handshake timeout plus [`CALL_TIMEOUT_MS`].
    fn broken_peer_lifetime(&self) -> Duration {
        Duration::from_millis(self.close_ms + self.setup.limits.handshake_timeout_ms + 2 * CALL_TIMEOUT_MS)
    }

    /// Waits for a call to return. Gives up some time after `from_ms`, or after the last activity on the wire if that
    /// is later.
    async fn await_call<T>(&self, name: &str, call: impl Future<Output = T>, from_ms: u64) -> Option<T> {
        let mut call = pin!(call);
        // Thousands of messages may be ready at once, and they need no timer.
        if let Poll::Ready(answer) = poll_fn(|context| Poll::Ready(call.as_mut().poll(context))).await {
            return Some(answer);
        }
        let _wait = self.async_run.waiting(format!("`{name}` of the {}", self.side));
        loop {
            let last_ms = Side::ALL.map(|side| self.network.last_handed_ms(side)).into_iter().max().unwrap_or(0);
            let until_ms = from_ms.max(last_ms) + CALL_TIMEOUT_MS;
            let left_ms = until_ms.saturating_sub(self.async_run.now_ms());
            match timeout(Duration::from_millis(left_ms), &mut call).await {
                Ok(answer) => return Some(answer),
                Err(_) if left_ms == 0 => return None,
                Err(_) => {}
            }
        }
    }

    /// Opens the channel, sends and receives (concurrently if `at_once`), and then closes or drops it.
    async fn use_channel(&self, channel: Arc<dyn SecureChannel>, history: &mut SideHistory) {
        self.open(&channel, history).await;
        if history.opened.is_none() {
            // Nothing else may be called before `open` has returned.
            return;
        }
        if self.drops && history.refused() {
            return self.drop_failed(channel, history).await;
        }
        if self.leaves && history.is_open() {
            self.send_all(&channel, history).await;
            self.note(Tone::Fault, "drops the channel");
            return;
        }
        if self.setup.at_once {
            let mut receiving = SideHistory::default();
            tokio::join!(self.send_all(&channel, history), self.receive_all(&channel, &mut receiving));
            let SideHistory {
                received,
                receiving_from_ms,
                received_at,
                end,
                end_ms,
                end_event,
                later,
                ended_after_failure,
                ..
            } = receiving;
            let ended_after_failure = history.ended_after_failure.or(ended_after_failure);
            let sending = std::mem::take(history);
            *history = SideHistory {
                received,
                receiving_from_ms,
                received_at,
                end,
                end_ms,
                end_event,
                later,
                ended_after_failure,
                ..sending
            };
        } else {
            self.send_all(&channel, history).await;
            self.receive_all(&channel, history).await;
        }
        if self.drops && matches!(history.end, Some(Err(_))) {
            return self.drop_failed(channel, history).await;
        }
        if self.own_close_ms.is_none() {
            self.close(&channel, history).await;
            // The channel is no longer needed, but its stream may end a little later than `close` returns.
            drop(channel);
            sleep(Duration::from_millis(ALERT_TIMEOUT_MS + MAX_ACCEPT_MS)).await;
        }
    }

    /// Drops a channel that has failed, as `?` would.
    async fn drop_failed(&self, channel: Arc<dyn SecureChannel>, history: &mut SideHistory) {
        self.note(Tone::Fault, "drops the channel");
        drop(channel);
        self.record_stream_end(history).await;
    }

    async fn open(&self, channel: &Arc<dyn SecureChannel>, history: &mut SideHistory) {
        let began_ms = self.async_run.now_ms();
        let limit_ms = self.setup.limits.handshake_timeout_ms + CALL_TIMEOUT_MS;
        let _wait = self.async_run.waiting(format!("`open` of the {}", self.side));
        let called = channel.clone();
        let open = tokio::spawn(async move { called.open().await });
        history.opened = timeout(Duration::from_millis(limit_ms), open).await.ok().and_then(Result::ok);
        history.open_ms = self.async_run.now_ms();
        history.open_took_ms = history.open_ms - began_ms;
        history.open_event = Some(match &history.opened {
            Some(Ok(())) => self.note(Tone::Good, "open"),
            Some(Err(error)) => self.note(Tone::Plain, format!("open fails: {}", kind(error))),
            None => self.note(Tone::Bad, "open still waits"),
        });
        if history.refused() && !self.drops {
            self.record_stream_end(history).await;
        }
    }

    /// Records whether an end that has just failed ends its stream, before any other call is made.
    async fn record_stream_end(&self, history: &mut SideHistory) {
        if history.ended_after_failure.is_none() {
            // The network has to accept the alert, and before it the messages that its tasks had passed to `send`. Even
            // without concurrent sends, one `send` may be in progress.
            let concurrent_sends =
                self.steps.iter().filter(|step| step.together).map(|step| step.messages.len() as u64);
            sleep(Duration::from_millis(
                ALERT_TIMEOUT_MS + TIMER_RESOLUTION_MS + MAX_ACCEPT_MS * (1 + concurrent_sends.sum::<u64>().max(1)),
            ))
            .await;
            // The alert may also be behind a handshake that is handed over in many small records. So wait while the end
            // keeps the network busy, but for at most 100 records, so that the wait ends.
            let until_ms = self.async_run.now_ms() + if history.refused() { 100 * MAX_ACCEPT_MS } else { 0 };
            while self.async_run.now_ms()
                < until_ms.min(self.network.last_handed_ms(self.side) + MAX_ACCEPT_MS + TIMER_RESOLUTION_MS)
            {
                sleep(Duration::from_millis(TIMER_RESOLUTION_MS)).await;
            }
            history.ended_after_failure = Some(self.network.ended_ms(self.side).is_some());
        }
    }

    /// Sends what there is to send; closes the channel after that, unless this end waits for the other to close.
    async fn send_all(&self, channel: &Arc<dyn SecureChannel>, history: &mut SideHistory) {
        let mut together = Vec::new();
        for step in &self.steps {
            self.async_run.until_step_at_ms(step.at_ms).await;
            if self.options.together > 0 {
                self.gather(channel, step, history).await;
                continue;
            }
            for Message { nth, bytes } in step.messages.iter().copied() {
                let call = self.call_send(channel, nth, bytes, step.together);
                if step.together {
                    together.push(call);
                } else {
                    history.sent.push(self.await_send(call).await);
                }
            }
        }
        // Later steps do not wait for concurrent sends.
        for call in together {
            history.sent.push(self.await_send(call).await);
        }
        history.sent.sort_by_key(|sent| sent.at_ms);
        if let Some(own_close_ms) = self.own_close_ms {
            self.async_run.until_step_at_ms(own_close_ms).await;
            self.close(channel, history).await;
        }
    }

    /// Gives messages to a harness end that hands them over together, so there is nothing to wait for in between.
    async fn gather(&self, channel: &Arc<dyn SecureChannel>, step: &Step, history: &mut SideHistory) {
        let event = Some(self.note(Tone::Plain, format!("sends {} messages", step.messages.len())));
        let at_ms = self.async_run.now_ms();
        for Message { nth, bytes } in step.messages.iter().copied() {
            self.note_if_spoiled(nth);
            let message = text(self.side, nth, bytes);
            let result = Some(channel.send(message.clone()).await);
            history.sent.push(SentMessage { message, result, at_ms, took_ms: 0, event });
        }
    }

    /// Notes in the trace if this end misbehaves with the message that has this number.
    fn note_if_spoiled(&self, nth: u32) {
        let is_last = nth as usize == self.options.good + 1;
        if let Some(pose) = self.options.pose.filter(|pose| is_last && spoils_the_last_message(*pose)) {
            self.note(Tone::Fault, pose.to_string());
        }
    }

    /// Starts to send the message with this number, and notes that in the trace.
    fn call_send(&self, channel: &Arc<dyn SecureChannel>, nth: u32, bytes: usize, together: bool) -> Call {
        let event = Some(self.note(Tone::Plain, format!("sends message {nth} ({bytes} bytes)")));
        self.note_if_spoiled(nth);
        if !together {
            self.network.about_to_send(self.side, Place::Message(nth));
        }
        Call { event, ..self.spawn_send(channel, text(self.side, nth, bytes)) }
    }

    /// Calls `send` in a task of its own: it may take long, and must not be dropped.
    fn spawn_send(&self, channel: &Arc<dyn SecureChannel>, message: Vec<u8>) -> Call {
        let async_run = self.async_run.clone();
        let channel = channel.clone();
        let content = message.clone();
        let result = tokio::spawn(async move { (channel.send(content).await, async_run.now_ms()) });
        Call { message, at_ms: self.async_run.now_ms(), event: None, result }
    }

    async fn await_send(&self, Call { message, at_ms, event, result }: Call) -> SentMessage {
        // The runtime reports a task that panicked.
        let (result, ended_ms) = match self.await_call("send", result, at_ms).await.and_then(Result::ok) {
            Some((result, ended_ms)) => (Some(result), ended_ms),
            None => (None, self.async_run.now_ms()),
        };
        SentMessage { message, result, at_ms, took_ms: ended_ms - at_ms, event }
    }

    async fn close(&self, channel: &Arc<dyn SecureChannel>, history: &mut SideHistory) {
        history.close_ms = self.async_run.now_ms();
        history.close_event = Some(self.note(Tone::Plain, "closes"));
        self.network.about_to_send(self.side, Place::Goodbye);
        let called = channel.clone();
        let close = tokio::spawn(async move { called.close().await });
        history.closed = self.await_call("close", close, history.close_ms).await.and_then(Result::ok);
        if history.closed == Some(Ok(())) && self.setup.is_tested(self.side) {
            history.after_close = self.send_too_late(channel).await;
        }
    }

    /// Sends messages that the channel has to refuse. One is empty, because such a message may take a path of its own.
    async fn send_too_late(&self, channel: &Arc<dyn SecureChannel>) -> Vec<SentMessage> {
        let mut sent = Vec::new();
        for bytes in [50, 0] {
            sent.push(self.await_send(self.spawn_send(channel, text(self.side, 0, bytes))).await);
        }
        sent
    }

    /// Receives until there is nothing more, or until it has taken far too long.
    async fn receive_all(&self, channel: &Arc<dyn SecureChannel>, history: &mut SideHistory) {
        let (after, until_ms) = self.busy;
        history.receiving_from_ms = self.async_run.now_ms();
        let from_ms = history.receiving_from_ms.max(until_ms).max(self.close_ms).max(self.peer_done_ms);
        if self.impatience_ms.is_some() {
            self.note(Tone::Fault, "gives up each receive that waits, and calls it again");
        }
        while history.received.len() < MAX_RECEIVED {
            if history.received.len() == after {
                self.async_run.until_ms(until_ms).await;
                history.receiving_from_ms = self.async_run.now_ms();
            }
            let (end, tone, text) = match self.receive(&**channel, from_ms).await {
                Some(Ok(Some(message))) => {
                    let event = self.note(Tone::Plain, format!("receives {} bytes", message.len()));
                    self.async_run.count(evidence::DELIVERED);
                    history.received.push(message);
                    history.received_at.push((self.async_run.now_ms(), event));
                    continue;
                }
                Some(Ok(None)) => (Some(Ok(())), Tone::Plain, "receives the end".to_owned()),
                Some(Err(error)) => {
                    let text = format!("receive fails: {}", kind(&error));
                    (Some(Err(error)), Tone::Plain, text)
                }
                None => (None, Tone::Bad, "receive still waits".to_owned()),
            };
            history.end = end;
            history.end_event = Some(self.note(tone, text));
            break;
        }
        history.end_ms = self.async_run.now_ms();
        if matches!(history.end, Some(Err(_))) && !self.drops {
            self.record_stream_end(history).await;
            let receive = timeout(Duration::from_millis(CALL_TIMEOUT_MS), channel.receive()).await;
            let result = receive.ok().map(|result| result.map(|_| ()));
            history.later.push(LaterCall { name: "receive", result, at_ms: self.async_run.now_ms() });
            history.later.extend(self.send_too_late(channel).await.iter().map(LaterCall::of_send));
        }
    }

    /// Receives one message, cancelling and retrying the call if the schedule says so. `None` if it never returns.
    async fn receive(
        &self,
        channel: &dyn SecureChannel,
        from_ms: u64,
    ) -> Option<Result<Option<Vec<u8>>, ChannelError>> {
        let Some((every_ms, rests_ms)) = self.impatience_ms else {
            return self.await_call("receive", channel.receive(), from_ms).await;
        };
        let impatient = async {
            // The first call is dropped after one poll. A `receive` that yields while it holds a message loses it then.
            // A timeout would not show that, because no virtual time passes during a yield.
            if let Some(result) = poll_once(channel.receive()).await {
                return result;
            }
            loop {
                match timeout(Duration::from_millis(every_ms), channel.receive()).await {
                    Ok(result) => return result,
                    Err(_) => {
                        self.async_run.count(evidence::GIVEN_UP);
                        if self.network.is_busy(self.side) {
                            self.note(Tone::Fault, "gives up a receive, while the network accepts bytes");
                        }
                        if rests_ms > 0 {
                            sleep(Duration::from_millis(rests_ms)).await;
                        }
                    }
                }
            }
        };
        self.await_call("receive", impatient, from_ms).await
    }
}

/// A call of `send` that is in progress.
struct Call {
    message: Vec<u8>,
    at_ms: u64,
    event: Option<EventId>,
    /// The result of the call, and the time at which it returned.
    result: JoinHandle<(Result<(), ChannelError>, u64)>,
}

/// Whether an end with this pose behaves well until its last message.
fn spoils_the_last_message(pose: Pose) -> bool {
    matches!(pose, Pose::Boasts { .. } | Pose::StopsAfter { .. })
}

/// The kind of an error, without its text, which may differ from run to run.
fn kind(error: &ChannelError) -> &'static str {
    match error {
        ChannelError::Tls { .. } => "TLS error",
        ChannelError::TimedOut => "timed out",
        ChannelError::Truncated => "truncated",
        ChannelError::TooLong { .. } => "too long",
        ChannelError::Closed => "closed",
    }
}
