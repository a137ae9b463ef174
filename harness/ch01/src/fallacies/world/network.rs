//! The network, as the program reaches it. It carries each round trip, and draws it.

use std::future::pending;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use harness::async_run::{AsyncRun, sleep};
use render::explain::plural;
use sim::{Lane, MessageId, Seed, Tone};

use super::super::contract::{FAR_MS, NARROW_BYTES_PER_MS, Net, Reply, SERVICE, Server, Tunnel};
use super::PROGRAM;
use super::schedule::{Half, Zone, name_mails};
use super::service::{Answer, Machine, Score};
use super::state::{Body, Charge, Leak, State, Unwrapped};

/// The time of a round trip to a service that is not far away.
const NEAR_MS: u64 = 2;

/// The most characters of an address, a path or a name that a story repeats.
const MAX_SHOWN_CHARS: usize = 24;

pub struct Network {
    pub run: AsyncRun,
    pub seed: Seed,
    state: Mutex<State>,
}

/// A round trip that has begun.
struct Trip {
    number: u32,
    to: Lane,
    request: MessageId,
    one_way: Duration,
}

impl Network {
    pub fn new(run: AsyncRun, seed: Seed, zone: Zone) -> Network {
        Network { run, seed, state: Mutex::new(State::new(zone)) }
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Sends a request to the lane with this name.
    fn send(&self, to: &str, label: String) -> Trip {
        let mut state = self.state();
        state.round_trips += 1;
        state.traffic.round_trips += 1;
        let one_way = Duration::from_millis(if state.is_far { FAR_MS } else { NEAR_MS } / 2);
        let to = self.run.lane(&shortened(to));
        Trip { number: state.round_trips, to, request: self.run.send(PROGRAM, to, label), one_way }
    }

    /// Carries the request to its receiver. It never returns if the request is lost, or if `absence` says why nobody
    /// answers.
    async fn arrive(&self, trip: &Trip, bytes: usize, absence: Option<&str>) {
        let is_lost = self.state().losses.contains(&(Half::Request, trip.number));
        if let Some(why) = if is_lost { Some("lost") } else { absence } {
            self.run.lost(PROGRAM, trip.request, why);
            self.state().traffic.last = Some(format!("the last request got no reply ({why})"));
            return pending().await;
        }
        sleep(self.occupy_link(bytes) + trip.one_way).await;
        self.run.receive(trip.to, trip.request);
    }

    /// The time until the link has carried these bytes. What the program has given up still has to be carried first.
    fn occupy_link(&self, bytes: usize) -> Duration {
        let now_ms = self.run.now_ms();
        let mut state = self.state();
        if !state.is_narrow {
            return Duration::ZERO;
        }
        state.link_free_ms = state.link_free_ms.max(now_ms) + bytes as u64 / NARROW_BYTES_PER_MS;
        let wait_ms = state.link_free_ms - now_ms;
        if bytes > 0 {
            self.run.note(PROGRAM, Tone::Fault, format!("the link needs {wait_ms} ms for this"));
        }
        Duration::from_millis(wait_ms)
    }

    /// Carries the reply back. It never returns if the reply is lost.
    async fn reply(&self, trip: &Trip, content: String, is_sealed: bool) {
        let label = if is_sealed { format!("{content}, sealed") } else { content.clone() };
        let reply = self.run.send(trip.to, PROGRAM, label);
        if self.state().losses.contains(&(Half::Reply, trip.number)) {
            self.run.lost(trip.to, reply, "lost");
            self.state().traffic.last = Some("the last reply was lost".to_owned());
            return pending().await;
        }
        sleep(trip.one_way).await;
        self.run.receive(PROGRAM, reply);
        self.state().traffic.last = Some(format!("the last reply contained \"{content}\""));
    }

    /// Notes the first time in a call that somebody other than the service can read a mail.
    fn note_leak(&self, path: &str, body: &Unwrapped) {
        let mut state = self.state();
        let text = body.text.as_deref().unwrap_or_default();
        let peer = body.tunnel.as_ref().map(|(tunnel, _)| tunnel.peer.as_str());
        let in_the_open = || state.any_mail_in(if peer.is_some() { path } else { text });
        let found = match peer.filter(|peer| *peer != SERVICE) {
            Some(impostor) => state.any_mail_in(text).map(|mail| (impostor, mail)),
            None if state.has_eavesdropper => in_the_open().map(|mail| ("a router on the way", mail)),
            None => None,
        };
        let Some((reader, mail)) = found.filter(|_| state.traffic.leak.is_none()) else { return };
        let beginning = shortened(&super::service::mail(self.seed, mail));
        let event = self.run.note(Lane::WORLD, Tone::Fault, format!("{reader} reads \"{beginning}\""));
        state.traffic.leak =
            Some(Leak { reader: reader.to_owned(), mail, was_sealed: reader == peer.unwrap_or(""), event });
    }

    /// Notes the first bytes of a call that go to another zone.
    fn note_charge(&self, machine: &Machine, bytes: usize) {
        let mut state = self.state();
        if machine.zone != state.zone && bytes > 0 && state.traffic.charge.is_none() {
            let text = format!(
                "pays for {} from {} to {}",
                plural(bytes as u64, "byte"),
                state.zone.name(),
                machine.zone.name()
            );
            let event = self.run.note(PROGRAM, Tone::Fault, text);
            state.traffic.charge = Some(Charge { bytes, to: machine.host, event });
        }
    }

    /// Notes the largest body that a call has posted.
    fn note_size(&self, body: &Unwrapped, bytes: usize) {
        let mut state = self.state();
        if state.traffic.largest_body.is_none_or(|largest| largest.bytes < bytes) {
            state.traffic.largest_body = Some(Body { bytes, wrapping: body.wrapping() });
        }
    }

    fn answer(&self, machine: &Machine, path: &str, body: &Unwrapped) -> Answer {
        if body.tunnel.as_ref().is_some_and(|(_, address)| *address != machine.host.to_string()) {
            return Answer::refusal(400, "sealed for another server");
        }
        let Some(text) = &body.text else { return Answer::refusal(400, "not readable") };
        let changes = self.state().changes_ms.len();
        let scores: Vec<Score> = text.lines().map(|line| Score::of(self.seed, line, changes)).collect();
        machine.answer(path, &scores)
    }
}

#[async_trait]
impl Net for Network {
    async fn post(&self, address: &str, path: &str, body: Vec<u8>) -> Reply {
        self.run.enter().await;
        let bytes = body.len();
        let machine = self.state().machine_at(address);
        let body = self.state().unwrap(body);
        let mails = self.state().mails_in(body.text.as_deref().unwrap_or_default());
        let trip = self.send(address, label_of_post(path, &mails, &body, bytes));
        self.note_leak(path, &body);
        self.note_size(&body, bytes);
        machine.iter().for_each(|machine| self.note_charge(machine, bytes));
        self.arrive(&trip, bytes, absence(machine.as_ref())).await;
        let answer = self.answer(&machine.expect("the request has arrived"), path, &body);
        let tunnel = body.tunnel.map(|(tunnel, _)| tunnel);
        self.reply(&trip, answer.shown, tunnel.is_some()).await;
        if answer.status == 200 {
            let now_ms = self.run.now_ms();
            self.state().scored_ms.extend(mails.into_iter().map(|mail| (mail, now_ms)));
        }
        Reply { status: answer.status, body: tunnel.map(|tunnel| tunnel.seal(&answer.body)).unwrap_or(answer.body) }
    }

    async fn handshake(&self, address: &str) -> Tunnel {
        self.run.enter().await;
        let machine = self.state().machine_at(address);
        let trip = self.send(address, "handshake".to_owned());
        self.arrive(&trip, 0, absence(machine.as_ref())).await;
        let tunnel = self.state().agree(address);
        self.reply(&trip, format!("I am {}", tunnel.peer), false).await;
        tunnel
    }

    async fn lookup(&self, service: &str) -> Vec<Server> {
        self.run.enter().await;
        let trip = self.send("directory", format!("{}?", shortened(service)));
        self.arrive(&trip, 0, (service != SERVICE).then_some("no such service")).await;
        let server =
            |machine: &Machine| Server { address: machine.host.to_string(), zone: machine.zone.name().to_owned() };
        let servers: Vec<Server> = self.state().machines.iter().map(server).collect();
        let addresses = servers.iter().map(|server| server.address.as_str()).collect::<Vec<_>>().join(", ");
        self.reply(&trip, addresses, false).await;
        servers
    }

    fn zone(&self) -> String {
        self.state().zone.name().to_owned()
    }
}

/// Why a request to this server gets no reply, if it gets none.
fn absence(machine: Option<&Machine>) -> Option<&'static str> {
    machine.map_or(Some("nobody is there"), |machine| (!machine.is_up).then_some("down"))
}

/// `/score: emails 1 to 3, 140 bytes, sealed`.
fn label_of_post(path: &str, mails: &[u16], body: &Unwrapped, bytes: usize) -> String {
    let size = plural(bytes as u64, "byte");
    let wrapping = match (body.is_compressed, body.tunnel.is_some()) {
        (false, false) => "",
        (true, false) => ", gzip",
        (_, true) => ", sealed",
    };
    format!("{}: {}, {size}{wrapping}", shortened(path), name_mails(mails))
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(MAX_SHOWN_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
