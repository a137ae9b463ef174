//! Measures what a design costs, in fixed workloads on a network without faults.
//!
//! The figures must be stable, and no design may be able to hide a cost:
//!
//! - Every message takes the same time, and the seed is fixed.
//! - All messages between nodes count, including heartbeats. Subtracting the idle traffic would reward a design that
//!   sends more heartbeats and puts its work into them.
//! - A sync counts only if it has something to write.
//! - Work that is put off, such as cleaning up, counts if it comes within the workload's `tail_ms`.
//!
//! Handlers and syncs take no simulated time, so batching saves messages and syncs here, but never time.

use report::ungraded::{Costs, Request, Response};
use sim::{NodeId, Protocol, Seed, Setup, What, World};

use crate::processes::Nodes;

/// How many requests a workload has.
pub const REQUESTS: u32 = 50;

/// How long the nodes get to settle, for example to elect a leader.
const SETTLE_MS: u64 = 3_000;

/// A workload is given up if a response takes longer than this.
const TIMEOUT_MS: u64 = 10_000;

/// The response to [`Request::Costs`], with the figures that `measure` returns by the ids of their rows.
pub fn serve(request: &Request, measure: impl FnOnce() -> Option<Vec<(&'static str, f64)>>) -> Option<Response> {
    let figures = (*request == Request::Costs).then(measure)??;
    Some(Response::Costs(figures.into_iter().map(|(row, figure)| (row.to_owned(), figure.into())).collect::<Costs>()))
}

/// The requests of a workload, and how to recognise their responses.
pub struct Load<'a, X: Protocol> {
    /// The node that gets the requests.
    pub node: NodeId,
    /// Makes the request with this number. Each number is used once in a run.
    pub request: &'a dyn Fn(u32) -> X::Input,
    /// The number of the request that an output of the node responds to.
    pub responds_to: fn(&X::Output) -> Option<u32>,
    /// How long after the last response the nodes' work still counts, in milliseconds.
    pub tail_ms: u64,
}

/// The cost of one request of a workload.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PerRequest {
    /// The mean number of messages between nodes.
    pub messages: f64,
    /// The mean size of these messages together.
    pub bytes: f64,
    /// The mean number of syncs that write, at all nodes together.
    pub syncs: f64,
    /// The median time until the response, in milliseconds.
    pub latency_ms: f64,
}

/// The counters of a run at one moment.
#[derive(Clone, Copy)]
struct Reading {
    messages: u64,
    bytes: u64,
    syncs: u64,
}

/// A cluster whose work is counted.
pub struct Meter<X: Protocol> {
    /// The simulated world, for a workload that looks at the nodes or crashes one.
    pub world: World<X>,
    requests: u32,
}

impl<X: Protocol> Meter<X> {
    /// Starts a node for each configuration, on a network in which every message takes `delay_ms`.
    pub fn start(nodes: Nodes<X>, configs: Vec<X::Config>, delay_ms: u64) -> Self {
        let usual = Setup::of(Seed::new(report::DEFAULT_SEED), configs.len());
        let setup = Setup { quiet: true, latency_us: (delay_ms * 1_000, delay_ms * 1_000), ..usual };
        let mut world = World::new(setup, nodes(configs));
        world.measure_message_sizes();
        Meter { world, requests: 0 }
    }

    /// As [`start`](Meter::start), after the nodes have had time to settle.
    pub fn settled(nodes: Nodes<X>, configs: Vec<X::Config>, delay_ms: u64) -> Self {
        let mut meter = Meter::start(nodes, configs, delay_ms);
        meter.wait_ms(SETTLE_MS);
        meter
    }

    /// How many messages the nodes send in a second without requests.
    pub fn idle_messages_per_s(&mut self) -> f64 {
        let before = self.reading();
        self.wait_ms(SETTLE_MS);
        (self.reading().messages - before.messages) as f64 * 1_000.0 / SETTLE_MS as f64
    }

    /// Makes each request when the one before has its response. `None` if a response never comes.
    pub fn one_at_a_time(&mut self, load: &Load<'_, X>) -> Option<PerRequest> {
        self.measure(load, 1)
    }

    /// Makes all requests at the same instant. `None` if a response never comes.
    pub fn all_at_once(&mut self, load: &Load<'_, X>) -> Option<PerRequest> {
        self.measure(load, REQUESTS)
    }

    fn measure(&mut self, load: &Load<'_, X>, at_once: u32) -> Option<PerRequest> {
        // The first request may set something up, which the others use.
        self.burst(load, 1)?;
        self.wait_ms(load.tail_ms);
        let before = self.reading();
        let bursts = (0..REQUESTS / at_once).map(|_| self.burst(load, at_once));
        let mut latencies_us = bursts.collect::<Option<Vec<_>>>()?.concat();
        self.wait_ms(load.tail_ms);
        let after = self.reading();
        let mean = |total: u64| total as f64 / f64::from(REQUESTS);
        latencies_us.sort_unstable();
        Some(PerRequest {
            messages: mean(after.messages - before.messages),
            bytes: mean(after.bytes - before.bytes),
            syncs: mean(after.syncs - before.syncs),
            latency_ms: latencies_us[latencies_us.len() / 2] as f64 / 1_000.0,
        })
    }

    /// Makes this many requests, and returns the time until each response.
    fn burst(&mut self, load: &Load<'_, X>, requests: u32) -> Option<Vec<u64>> {
        let at_ms = self.world.now_us().div_ceil(1_000);
        let mut open = Vec::from_iter(self.requests + 1..=self.requests + requests);
        self.requests += requests;
        for number in &open {
            self.world.input_at_ms(at_ms, load.node, (load.request)(*number), None);
        }
        let mut latencies_us = Vec::new();
        while !open.is_empty() {
            let happening = self.world.next(at_ms + TIMEOUT_MS)?;
            let What::Output(output) = &happening.what else { continue };
            let number = (load.responds_to)(output).filter(|_| happening.node == load.node);
            if let Some(index) = open.iter().position(|it| Some(*it) == number) {
                open.swap_remove(index);
                latencies_us.push(happening.at_us - at_ms * 1_000);
            }
        }
        Some(latencies_us)
    }

    fn wait_ms(&mut self, duration_ms: u64) {
        let until_ms = self.world.now_ms() + duration_ms;
        // The clock moves only to an event.
        self.world.wake_at_ms(until_ms, 0);
        while self.world.next_by_us(until_ms * 1_000).is_some() {}
    }

    fn reading(&self) -> Reading {
        let world = &self.world;
        let links =
            world.nodes().flat_map(|from| world.nodes().filter(move |to| *to != from).map(move |to| (from, to)));
        let bytes = links.map(|(from, to)| world.sent_bytes(from, to)).sum();
        Reading { messages: world.counts().sent, bytes, syncs: world.writing_syncs() }
    }
}

#[cfg(test)]
mod tests {
    use sim::{Context, Local, Process};

    use super::*;

    /// Passes each request to n2, which stores it and acknowledges. The first node syncs too, but has written nothing,
    /// and cleans up with one more message 100 ms later.
    #[derive(Clone, Hash)]
    struct Forwarder;

    struct Forwarding;

    impl Protocol for Forwarding {
        type Config = ();
        type Input = u64;
        type Output = u64;
        type View = ();
        type Wire = ();
    }

    impl Process for Forwarder {
        type Message = Option<u64>;
        type Timer = u64;
        type Config = ();
        type Input = u64;
        type Output = u64;

        fn boot(_: &mut Context<'_, Self>) -> Self {
            Forwarder
        }

        fn on_input(&mut self, number: u64, context: &mut Context<'_, Self>) {
            context.disk().sync();
            context.send(NodeId::new(1), Some(number));
            context.set_timer(number, 100);
        }

        fn on_message(&mut self, from: NodeId, message: Option<u64>, context: &mut Context<'_, Self>) {
            let Some(number) = message else { return };
            if from != NodeId::new(0) {
                return context.output(number);
            }
            context.disk().write("last", &number);
            context.disk().sync();
            context.send(from, message);
        }

        fn on_timer(&mut self, _: u64, context: &mut Context<'_, Self>) {
            context.send(NodeId::new(1), None);
        }
    }

    fn meter() -> Meter<Forwarding> {
        Meter::settled(|configs| Box::new(Local::<Forwarding, Forwarder>::new(configs, |_| ())), vec![(); 2], 5)
    }

    fn load() -> Load<'static, Forwarding> {
        Load {
            node: NodeId::new(0),
            request: &u64::from,
            responds_to: |number| u32::try_from(*number).ok(),
            tail_ms: 200,
        }
    }

    #[test]
    fn work_that_is_put_off_counts_and_an_empty_sync_does_not() {
        for cost in [meter().one_at_a_time(&load()).unwrap(), meter().all_at_once(&load()).unwrap()] {
            assert_eq!((cost.messages, cost.syncs, cost.latency_ms), (3.0, 1.0, 10.0));
        }
        assert_eq!(meter().idle_messages_per_s(), 0.0);
    }

    #[test]
    fn a_design_that_does_not_respond_has_no_costs() {
        assert_eq!(meter().one_at_a_time(&Load { responds_to: |_| None, ..load() }), None);
    }
}
