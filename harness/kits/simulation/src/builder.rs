//! The description of a system under test, as its user writes it.

use std::any::type_name;
use std::cell::Cell;
use std::fmt;
use std::hash::Hash;
use std::rc::Rc;

use sim::{Either, NodeId, Pair, Process, Random, Seed};

use crate::node::Wrapped;
use crate::scenarios::small;
use crate::script::Script;
use crate::state::{Observed, State};
use crate::system::{
    Condition, Effort, Expectation, Faults, Handle, Mode, RequestKind, SearchBounds, Specification, System,
};
use crate::value::{Simulated, Value};
use crate::{verdict, watchdog};

/// The shortest run that has time for a fault, and the longest time of any kind: a year.
const MIN_RUN_LENGTH_MS: u64 = 100;
const MAX_TIME_MS: u64 = 365 * 24 * 3_600_000;

/// Says whether a node is of the kind that a request is for.
type Takes<N> = Rc<dyn Fn(NodeId, &<N as Process>::Input) -> bool>;

/// Nodes, their requests, the faults that they have to tolerate, and their promises. End it with
/// [`check`](Simulation::check) or [`script`](Simulation::script).
///
/// Without any fault, a message takes 1 to 10 ms, so messages may overtake each other, unless the links are
/// [ordered](Simulation::ordered_links). A method panics if its arguments make no sense, and says why.
#[must_use = "a simulation does nothing until `check` or `script` is called"]
pub struct Simulation<N: Simulated> {
    system: System,
    takes: Takes<N>,
}

impl<A: Simulated, B: Simulated<Message = A::Message>> Simulation<Pair<A, B>> {
    /// An `A` for each of the first configurations, and then a `B` for each of the second. A request is an [`Either`],
    /// and goes to the nodes of its kind.
    #[track_caller]
    pub fn of_two_kinds(
        first: impl IntoIterator<Item = A::Config>,
        second: impl IntoIterator<Item = B::Config>,
    ) -> Self {
        let mut configs = Vec::from_iter(first.into_iter().map(Either::First));
        let count = configs.len();
        configs.extend(second.into_iter().map(Either::Second));
        let mut simulation = Self::with_configs(configs);
        simulation.system.roles[..count].fill(short_name::<A>());
        simulation.system.roles[count..].fill(short_name::<B>());
        simulation.takes = Rc::new(move |node, request| (node.index() < count) == matches!(request, Either::First(_)));
        simulation
    }
}

/// The name of a type, without its module and its parameters.
fn short_name<T>() -> &'static str {
    type_name::<T>().split('<').next().and_then(|path| path.rsplit("::").next()).unwrap_or_default()
}

impl<N: Simulated> Simulation<N> {
    /// This many nodes without a configuration.
    #[track_caller]
    pub fn new(nodes: usize) -> Self
    where
        N: Process<Config = ()>,
    {
        Self::with_configs(vec![(); nodes])
    }

    /// One node for each configuration.
    #[track_caller]
    pub fn with_configs(configs: impl IntoIterator<Item = N::Config>) -> Self {
        let configs = Vec::from_iter(configs);
        assert!(!configs.is_empty(), "a simulation needs at least one node");
        let system = System {
            roles: vec![""; configs.len()],
            code: Wrapped::<N>::code(configs),
            requests: Vec::new(),
            answers: None,
            rejections: None,
            promises_one_answer: false,
            retry_ms: None,
            faults: Faults::default(),
            has_ordered_links: false,
            conditions: Vec::new(),
            specification: None,
            effort: Effort::default(),
            search: None,
            mode: Mode::Check,
            evidence: Default::default(),
            left_out_by_search: Default::default(),
            warnings: Default::default(),
        };
        Simulation { system, takes: Rc::new(|_, _| true) }
    }

    // Clients.

    /// A kind of request, which any node may get. `make` is given a number that no other request of the run has, and
    /// random numbers. Each request has a client of its own, so several may be open at once.
    #[track_caller]
    pub fn request(self, name: &'static str, make: impl Fn(u64, &mut Random) -> N::Input + 'static) -> Self {
        let example = make(1, &mut Seed::new(1).stream("example"));
        let nodes = Vec::from_iter(self.system.nodes().filter(|node| (self.takes)(*node, &example)));
        self.request_at(&nodes, name, make)
    }

    /// A kind of [request](Simulation::request) that only these nodes get.
    #[track_caller]
    pub fn request_at(
        mut self,
        nodes: &[NodeId],
        name: &'static str,
        make: impl Fn(u64, &mut Random) -> N::Input + 'static,
    ) -> Self {
        assert!(!nodes.is_empty(), "no node gets the request \"{name}\": name at least one");
        let nodes = self.existing(nodes);
        let takes = self.takes.clone();
        let receivers = nodes.clone();
        let make = Box::new(move |number, random: &mut Random| {
            let request = make(number, random);
            if let Some(node) = receivers.iter().find(|node| !takes(**node, &request)) {
                panic!(
                    "{node} can't get {request:?}, which is for the other kind of node. Keep \"{name}\" to one kind"
                );
            }
            Value::of(request)
        });
        self.system.requests.push(RequestKind { name, nodes, make, was_answered: Cell::default() });
        self
    }

    /// Says whether an output, of any node, answers a request. Usually both carry the request's number. Only the first
    /// answer counts, unless the nodes promise [`one_answer`](Simulation::one_answer).
    pub fn answers(mut self, answers: impl Fn(&N::Input, &N::Output) -> bool + 'static) -> Self {
        self.system.answers = Some(Box::new(move |request, output| answers(request.data(), output.data())));
        self
    }

    /// Says which outputs are rejections, such as a follower's "I am not the leader". A rejection promises that the
    /// request has not taken effect and never will, like Jepsen's `:fail`. So [`linearizable`](Simulation::linearizable)
    /// leaves the request out of the history, and fails if it is answered or its effect is seen. A node that does not
    /// know the outcome, such as a leader that times out, must not reject.
    ///
    /// [`answers`](Simulation::answers) has to match a rejection with its request too. A client that does not retry takes
    /// it as its answer. A client that [retries](Simulation::retry_after_ms) goes on to the next node after its timeout,
    /// and its request is left out only while all attempts are rejected. Once there are several attempts, a rejection
    /// counts only if it is output in the `on_input` that got the attempt.
    pub fn rejections(mut self, is_rejection: impl Fn(&N::Output) -> bool + 'static) -> Self {
        self.system.rejections = Some(Box::new(move |output| is_rejection(output.data())));
        self
    }

    /// A client that has no [answer](Simulation::answers) after this time sends its request to the next node, and so on.
    /// A retry may also arrive long after the answer.
    #[track_caller]
    pub fn retry_after_ms(mut self, timeout_ms: u64) -> Self {
        self.system.retry_ms = Some(time_ms("retry_after_ms", timeout_ms, 1));
        self
    }

    // Faults.

    /// On each link from one node to another, messages arrive in the order in which they were sent, and never twice, as
    /// they do over TCP. A message that is [late](Simulation::late_messages), or that a script holds, holds back those
    /// behind it. Different links are independent.
    ///
    /// A message is lost only by [`partitions`](Simulation::partitions), or because its receiver is down when it arrives.
    /// **Both leave a gap:** later messages of the link arrive, and neither node is told. That is like a connection that
    /// breaks and is made again. A restart does not empty a link, so a message from before it may still arrive, in its turn.
    /// Over TCP, the new connection would not get it. A client's request travels on no link.
    ///
    /// A script or a play can't duplicate or reorder messages. Releasing a message has no effect while an earlier one
    /// is held. Without `partitions`, the search has no late messages.
    pub fn ordered_links(mut self) -> Self {
        self.system.has_ordered_links = true;
        self
    }

    /// Messages are lost: singly, in partitions, and in one direction of a link.
    pub fn partitions(mut self) -> Self {
        self.system.faults.partitions = true;
        self
    }

    /// Messages arrive much later, or twice. On [ordered links](Simulation::ordered_links) they are only late.
    pub fn late_messages(mut self) -> Self {
        self.system.faults.late_messages = true;
        self
    }

    /// Any number of nodes crash, also in the middle of a handler, and restart from their disks.
    pub fn crashes(mut self) -> Self {
        self.system.faults.crashes = true;
        self
    }

    /// Nodes stop for a while, and go on as if nothing had happened.
    pub fn pauses(mut self) -> Self {
        self.system.faults.pauses = true;
        self
    }

    /// Wall clocks are off, jump and stop. Monotonic clocks and timers drift by up to 0.1 %.
    pub fn wrong_clocks(mut self) -> Self {
        self.system.faults.wrong_clocks = true;
        self
    }

    /// Partitions, late messages, crashes, pauses and wrong clocks.
    pub fn all_faults(self) -> Self {
        self.partitions().late_messages().crashes().pauses().wrong_clocks()
    }

    /// Up to this many nodes crash and stay down.
    #[track_caller]
    pub fn permanent_crashes(mut self, max_nodes: usize) -> Self {
        let size = self.system.size();
        assert!(max_nodes < size, "at least one of the {size} nodes has to stay up, so {max_nodes} are too many");
        self.system.faults.max_permanent_crashes = max_nodes;
        self
    }

    /// These nodes never crash. That suits a node that stands for a replicated service.
    #[track_caller]
    pub fn never_crashing(mut self, nodes: &[NodeId]) -> Self {
        self.system.faults.never_crashing.extend(self.existing(nodes));
        assert!(!self.system.crashing_nodes().is_empty(), "no node is left to crash: leave out the crashes instead");
        self
    }

    // Promises.

    /// This holds after every handler and every crash, from the moment at which all nodes have started.
    #[track_caller]
    pub fn always(self, name: &'static str, holds: impl Fn(&State<N>) -> bool + 'static) -> Self {
        self.condition(name, Expectation::Always, holds)
    }

    /// This holds when the nodes have had their [time](Simulation::recovery_ms) after the last fault and the last
    /// request. It has to do so whatever the requests were, and also if there was none.
    #[track_caller]
    pub fn eventually(self, name: &'static str, holds: impl Fn(&State<N>) -> bool + 'static) -> Self {
        self.condition(name, Expectation::Eventually, holds)
    }

    /// This holds at some moment of some run, or else the test is undecided. Name the situations without which the
    /// other promises would be kept by doing nothing.
    #[track_caller]
    pub fn sometimes(self, name: &'static str, holds: impl Fn(&State<N>) -> bool + 'static) -> Self {
        self.condition(name, Expectation::Sometimes, holds)
    }

    /// To their clients, the nodes look like one object that begins as `initial`. `apply` carries out a request on that
    /// object, and returns exactly the output that [answers](Simulation::answers) it. A request that is never answered
    /// may take effect, or not. One that is [rejected](Simulation::rejections) must not.
    #[track_caller]
    pub fn linearizable<T: Clone + fmt::Debug + Hash + 'static>(
        mut self,
        initial: T,
        apply: impl Fn(&mut T, &N::Input) -> N::Output + 'static,
    ) -> Self {
        assert!(self.system.specification.is_none(), "a simulation has one specification: let one object hold both");
        let apply = Box::new(move |state: &Value, request: &Value| {
            let mut state = state.state::<T>().clone();
            let output = apply(&mut state, request.data());
            (Value::of_object(state), Value::of(output))
        });
        self.system.specification = Some(Specification {
            initial: Value::of_object(initial),
            apply,
            writing_kinds: Default::default(),
            assumes_reads: Cell::default(),
        });
        self
    }

    /// No request gets two different [answers](Simulation::answers), from any nodes. The same answer may come again, as it
    /// does after a retry.
    pub fn one_answer(mut self) -> Self {
        self.system.promises_one_answer = true;
        self.system.conditions.push(Condition {
            name: "No request gets two different answers",
            expectation: Expectation::Always,
            holds: Box::new(Observed::has_no_contradiction),
            tested: Cell::default(),
        });
        self
    }

    // The runs.

    /// About how many random runs test safety: half as many without faults, and twice as many with all kinds.
    /// Liveness gets fewer, because its runs are longer. The default is 1,000.
    #[track_caller]
    pub fn runs(mut self, runs: u64) -> Self {
        const MAX_RUNS: u64 = 1_000_000;
        assert!((1..=MAX_RUNS).contains(&runs), "`runs` takes 1 to {MAX_RUNS}. For more, check with several seeds");
        self.system.effort.runs = runs;
        self
    }

    /// Another seed, which gives other random runs.
    pub fn with_seed(mut self, seed: u64) -> Self {
        self.system.effort.seed = seed;
        self
    }

    /// How long requests and faults go on in a usual run. The default is 2,000 ms. Further runs follow the nodes'
    /// timers by themselves. If a timeout is counted in ticks or read from a clock, make this eight times as long.
    #[track_caller]
    pub fn run_length_ms(mut self, length_ms: u64) -> Self {
        self.system.effort.run_length_ms = time_ms("run_length_ms", length_ms, MIN_RUN_LENGTH_MS);
        self
    }

    /// How long the nodes get for what has to hold [eventually](Simulation::eventually). The default is 5,000 ms.
    #[track_caller]
    pub fn recovery_ms(mut self, recovery_ms: u64) -> Self {
        self.system.effort.recovery_ms = time_ms("recovery_ms", recovery_ms, 1);
        self
    }

    /// How many requests the search makes, one after another. The kinds share them. The default is 4.
    /// Their order and values are the same in all runs. With fewer than four requests, a token of the default search
    /// may name another run.
    #[track_caller]
    pub fn search_requests(mut self, requests: usize) -> Self {
        const MAX_REQUESTS: usize = 20;
        assert!(requests <= MAX_REQUESTS, "`search_requests` takes 0 to {MAX_REQUESTS}, and not {requests}");
        self.search_bounds("search_requests").requests = requests;
        self
    }

    /// How many timeouts, crashes and late messages a run of the search may have in all. Lost messages do not count. The
    /// default is 1, or 3 in a simulation without requests.
    #[track_caller]
    pub fn search_disruptions(mut self, max_disruptions: usize) -> Self {
        const MAX_DISRUPTIONS: usize = 20;
        assert!(
            max_disruptions <= MAX_DISRUPTIONS,
            "`search_disruptions` takes 0 to {MAX_DISRUPTIONS}, and not {max_disruptions}"
        );
        self.search_bounds("search_disruptions").max_disruptions = Some(max_disruptions as u8);
        self
    }

    /// The search stops after about this many global states, which a pass calls situations, and then says so. It keeps
    /// them all in memory. The default is 10,000. It also stops after four times as many calls of handlers, but not
    /// before 40,000.
    #[track_caller]
    pub fn search_states(mut self, max_states: usize) -> Self {
        const MAX_STATES: usize = 10_000_000;
        assert!(
            (1..=MAX_STATES).contains(&max_states),
            "`search_states` takes 1 to {MAX_STATES}, and not {max_states}"
        );
        self.search_bounds("search_states").max_states = max_states;
        self
    }

    /// Tests the promises in random runs and in a small search, and prints what those have covered.
    ///
    /// The random runs include requests that reach only a bare majority, minorities that are cut off during their
    /// requests, old replies that arrive in place of new ones, long partitions, steady streams of requests, and faults
    /// that wait for a message. For consensus and elections, some runs cut off other nodes six times in turn, some hold
    /// up a node's messages until it has restarted, and some disturb the very first messages.
    ///
    /// To learn the timeouts, the nodes first run once without faults. That run is not judged. It only shares out the
    /// runs among ten fixed scales from 20 ms to 10 s, so a token still replays after you change a timeout. Most runs
    /// go to timers that are usually stopped before they fire. The others go to the longest timer, and to an eighth of
    /// [`run_length_ms`](Simulation::run_length_ms).
    ///
    /// A pass has a warning if no promise could break, if a request got two different answers, if a rejection
    /// matched no request, if messages went on without end, or if a handler changed a node's `Debug` text but not its `Hash`.
    ///
    /// # Panics
    ///
    /// With the shrunk story of the first violation, its page, and the command that replays it. Also if a promise was
    /// never tested. If a handler does not return for five seconds, it is named, and the test program ends.
    #[track_caller]
    pub fn check(self) {
        watchdog::start();
        if let Err(failure) = verdict::check(&self.into_system(Mode::Check)) {
            panic!("{failure}");
        }
    }

    /// One run, which has only the requests and faults that the test makes.
    #[track_caller]
    pub fn script(self) -> Script<N> {
        watchdog::start();
        Script::new(self.into_system(Mode::Script))
    }

    #[track_caller]
    pub(crate) fn into_system(self, mode: Mode) -> Handle {
        let system = Handle::new(System { mode, ..self.system });
        assert!(
            system.answers.is_some()
                || !(system.retry_ms.is_some() || system.specification.is_some() || system.promises_one_answer),
            "`linearizable`, `one_answer` and `retry_after_ms` have to know which output answers a request: add `.answers(…)`"
        );
        assert!(
            system.answers.is_some() || system.rejections.is_none(),
            "`rejections` has to know which request an output rejects: add `.answers(…)`"
        );
        system
    }

    fn condition(
        mut self,
        name: &'static str,
        expectation: Expectation,
        holds: impl Fn(&State<N>) -> bool + 'static,
    ) -> Self {
        self.system.conditions.push(Condition {
            name,
            expectation,
            holds: Box::new(move |observed, read| holds(&State::new(observed, read))),
            tested: Cell::default(),
        });
        self
    }

    #[track_caller]
    fn search_bounds(&mut self, method: &str) -> &mut SearchBounds {
        let size = self.system.size();
        assert!(
            size <= small::MAX_NODES,
            "`{method}` has no effect, because a search has at most {} nodes, and these are {size}",
            small::MAX_NODES
        );
        self.system.search.get_or_insert_default()
    }

    /// These nodes in order, each once.
    #[track_caller]
    fn existing(&self, nodes: &[NodeId]) -> Vec<NodeId> {
        let size = self.system.size();
        if let Some(node) = nodes.iter().find(|node| node.index() >= size) {
            panic!("{node} is not one of the {size} nodes");
        }
        self.system.nodes().filter(|node| nodes.contains(node)).collect()
    }
}

#[track_caller]
fn time_ms(method: &str, time_ms: u64, min_ms: u64) -> u64 {
    assert!(
        (min_ms..=MAX_TIME_MS).contains(&time_ms),
        "`{method}` takes from {min_ms} ms to a year, and not {time_ms} ms"
    );
    time_ms
}
