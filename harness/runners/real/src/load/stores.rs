//! The load test of a key-value store: clients that speak the protocol of Redis like any others, and record a history
//! at their own end.
//!
//! An operation begins before its first byte is sent and ends after its reply was read. Without a reply its outcome is unknown: it may take
//! effect at any later time, or never. All clients are tasks of one thread, so the order of the history is the order of real time.

use std::cell::RefCell;
use std::io;
use std::rc::Rc;

use check::{Client, History};
use harness::processes::real::Values;
use rand::seq::IndexedRandom;
use render::chart::Chart;
use render::explain::{plural, thousands};
use report::Text;
use report::run::{Load, Options};
use sim::Random;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::{JoinHandle, spawn_local};
use tokio::time::Instant;

use super::charts::{self, LoadTime};
use super::kills::Kills;
use super::workloads::{Commands, Lists, Strings, Workload};
use super::{Progress, TICK, TIMEOUT, Verdict};
use crate::cluster::Cluster;
use crate::error::RunError;
use crate::redis::resp::{self, Frame};
use crate::{links, redis, screen};

/// The state that all clients share.
struct Shared<W: Workload> {
    workload: W,
    history: History<W::Input, W::Output>,
    begun: Instant,
    random: Random,
    /// The ports of the nodes that are up.
    ports: Vec<u16>,
    /// Once the kills are over, the final reads that no client has taken yet.
    last_reads: Option<Vec<W::Input>>,
    answered: u64,
    has_written: bool,
    /// The error text for the first answer that fits no request.
    wrong: Option<String>,
}

struct Run<'a, W: Workload> {
    cluster: &'a mut Cluster,
    shared: Rc<RefCell<Shared<W>>>,
    progress: Progress,
}

/// Runs the load and shows the result. Returns whether it has passed.
pub async fn run_store_load(
    cluster: &mut Cluster,
    values: Values,
    load: Load,
    options: &Options,
) -> Result<bool, RunError> {
    match values {
        Values::Strings => Run::<Strings>::new(cluster).run(load, options).await,
        Values::Lists => Run::<Lists>::new(cluster).run(load, options).await,
    }
}

impl<'a, W: Workload> Run<'a, W> {
    fn new(cluster: &'a mut Cluster) -> Self {
        let shared = Shared {
            workload: W::default(),
            history: History::new(),
            begun: Instant::now(),
            random: crate::machine::random(),
            ports: Vec::new(),
            last_reads: None,
            answered: 0,
            has_written: false,
            wrong: None,
        };
        Run { cluster, shared: Rc::new(RefCell::new(shared)), progress: Progress::new() }
    }

    async fn run(mut self, load: Load, options: &Options) -> Result<bool, RunError> {
        let start = |number| spawn_local(client(Client(number), Rc::clone(&self.shared)));
        let clients: Vec<JoinHandle<()>> = (1..=load.clients).map(start).collect();
        let has_answered = |shared: &Shared<W>| shared.has_written || shared.wrong.is_some();
        if !self.wait("waiting for the first write to be answered", has_answered).await? {
            let words = format!("no write was answered within {} s, though nothing was killed.", TIMEOUT.as_secs());
            return Ok(Verdict::Undecided(words).show());
        }
        let nodes = self.cluster.nodes().count();
        screen::paragraph(&format!(
            "{} send requests to {nodes} nodes for {} s.\n ",
            plural(load.clients, "client"),
            load.seconds
        ));
        screen::show(&self.cluster.status());
        let mut kills = Kills::new(self.cluster, load);
        let from_us = self.shared.borrow().now_us();
        while kills.kill_if_due(self.cluster)? && self.shared.borrow().wrong.is_none() {
            self.tick(|| kills.describe()).await?;
        }
        let time = LoadTime::new(from_us, self.shared.borrow().now_us()).fine();
        let last_reads = self.shared.borrow().workload.last_reads();
        self.shared.borrow_mut().last_reads = Some(last_reads);
        let is_read = self.wait("reading all keys", |_| clients.iter().all(JoinHandle::is_finished)).await?;
        clients.iter().for_each(JoinHandle::abort);
        let shared = self.shared.borrow();
        shared.show_charts(time, &kills.times_us(shared.now_us()), options)?;
        Ok(shared.verdict(is_read, &kills).show())
    }

    async fn tick(&mut self, words: impl FnOnce() -> String) -> Result<(), RunError> {
        self.shared.borrow_mut().ports = self.cluster.redis_ports();
        super::tick(self.cluster).await?;
        self.progress.print_if_due(|| format!("{} answered, {}", thousands(self.shared.borrow().answered), words()));
        Ok(())
    }

    /// Waits for a condition. Returns whether it became true before the timeout.
    async fn wait(&mut self, words: &str, condition: impl Fn(&Shared<W>) -> bool) -> Result<bool, RunError> {
        let begun = Instant::now();
        while !condition(&self.shared.borrow()) && begun.elapsed() < TIMEOUT {
            self.tick(|| words.to_owned()).await?;
        }
        Ok(condition(&self.shared.borrow()))
    }
}

impl<W: Workload> Shared<W> {
    fn now_us(&self) -> u64 {
        self.begun.elapsed().as_micros() as u64
    }

    fn show_charts(&self, time: LoadTime, kills_us: &[u64], options: &Options) -> Result<(), RunError> {
        let operations = self.history.operations().iter();
        let times = operations.filter_map(|operation| Some((operation.returned()?.at_us, operation.invoked.at_us)));
        let answered: Vec<(u64, u64)> = times.map(|(end_us, begin_us)| (end_us, end_us - begin_us)).collect();
        let times_us = || answered.iter().map(|(at_us, _)| *at_us);
        let throughput = |time: LoadTime| charts::throughput(vec![time.rate("operations answered", times_us())]);
        charts::show(throughput, time, kills_us, &options.folder)?;
        if let Some(detail) = time.around_longest_gap(times_us()).filter(|_| !kills_us.is_empty()) {
            let title = "Throughput around the longest gap".to_owned();
            let x_title = format!("seconds after second {:.1}", (detail.from_us - time.from_us) as f64 / 1e6);
            charts::print(&Chart { title, x_title, ..throughput(detail) }, detail, kills_us);
        }
        charts::show(|time| charts::latency(time, &answered), time, kills_us, &options.folder)?;
        screen::paragraph(&charts::summary(time, &answered));
        Ok(())
    }

    fn verdict(&self, is_read: bool, kills: &Kills) -> Verdict {
        let wrong =
            self.wrong.as_ref().map(|words| Verdict::Violated(format!("the store is wrong:{words}"), Text::default()));
        if let Some(verdict) = wrong.or_else(|| W::check_history(&self.history)) {
            return verdict;
        }
        if !is_read {
            let seconds = TIMEOUT.as_secs();
            return Verdict::Undecided(format!(
                "no answer was wrong, but {seconds} s after the last kill some keys still could not be read, so nobody knows what is left."
            ));
        }
        let promise = W::PROMISE;
        let answered = thousands(self.answered);
        let unknown = thousands(self.history.len() as u64 - self.answered);
        Verdict::Holds(format!(
            "the history is {promise}: {answered} operations answered, {unknown} of unknown outcome, {}.",
            kills.describe()
        ))
    }
}

/// A client: one operation after another, at any node until that node closes the connection. In the end it makes some
/// of the last reads.
async fn client<W: Workload>(me: Client, shared: Rc<RefCell<Shared<W>>>) {
    let mut connection: Option<TcpStream> = None;
    loop {
        let Some(stream) = &mut connection else {
            let port = {
                let Shared { ports, random, .. } = &mut *shared.borrow_mut();
                ports.choose(random).copied()
            };
            if let Some(port) = port {
                connection = links::connect(port).await.ok();
            }
            tokio::time::sleep(TICK).await;
            continue;
        };
        let (input, is_last, id) = {
            let shared = &mut *shared.borrow_mut();
            let next = shared.last_reads.as_mut().map(Vec::pop);
            let is_last = next.is_some();
            let Some(input) = next.unwrap_or_else(|| Some(shared.workload.next(&mut shared.random))) else { return };
            (input.clone(), is_last, shared.history.invoke(shared.now_us(), me, input))
        };
        let reply = exchange(stream, &W::commands(&input)).await;
        let shared = &mut *shared.borrow_mut();
        match reply {
            Ok(Frame::Error(words)) if words.starts_with(redis::WRONG_ANSWER_PREFIX) => {
                shared.wrong.get_or_insert(words[redis::WRONG_ANSWER_PREFIX.len()..].to_owned());
            }
            Ok(Frame::Error(_)) | Err(_) => {
                connection = None;
                shared.last_reads.iter_mut().filter(|_| is_last).for_each(|reads| reads.push(input.clone()));
            }
            Ok(reply) => {
                shared.history.complete(shared.now_us(), id, W::output(&input, reply));
                shared.answered += 1;
                shared.has_written |= W::is_write(&input);
            }
        }
    }
}

/// Sends all commands at once, and returns the reply to the last.
async fn exchange(stream: &mut TcpStream, commands: &Commands) -> io::Result<Frame> {
    let mut bytes = Vec::new();
    for command in commands {
        resp::put(&Frame::Array(command.iter().map(|word| resp::bulk(word)).collect()), &mut bytes);
    }
    stream.write_all(&bytes).await?;
    bytes.clear();
    let mut missing = commands.len();
    loop {
        match resp::reply(&bytes) {
            Some((reply, _)) if missing == 1 => return Ok(reply),
            Some((_, length)) => {
                bytes.drain(..length);
                missing -= 1;
            }
            None if stream.read_buf(&mut bytes).await? == 0 => return Err(io::ErrorKind::UnexpectedEof.into()),
            None => {}
        }
    }
}
