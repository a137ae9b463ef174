//! An adversary for nodes that have to agree on one output. Its runs are too deep for an exhaustive search.
//!
//! It lets one node talk to a bare majority until there is an output: that is an *attempt*. Then it takes back the last
//! few messages, and tries out other attempts until one has another output. So it keeps the outcome open, as in the
//! proof of Fischer, Lynch and Paterson (1985). In the end it takes nothing back, and then another output is a
//! violation.
//!
//! It knows nothing of phases, ballots or timeouts, so it suits any design. It can afford many attempts, because the
//! learner's code handles each input in each state only once.
//!
//! The [`Board`] holds the cluster, and can undo moves. A *hop* is half a round trip. `one_in(n)` is true with
//! probability 1/n. These odds are heuristics: they decide which runs are tried within the budget, and have no part in
//! judging a run.
//!
//! The term *move* is defined in `search/src/lib.rs`.

use rand::RngExt;
use rand::seq::SliceRandom;

use crate::board::{Board, Handling, Stop};
use crate::model::Model;
use crate::moves::{Act, Move};
use crate::node_set::contains;
use crate::small::{About, Bounds};

/// How many attempts are tried out to find one with another output, before the first output and after it.
const TRIES_BEFORE_OUTPUT: usize = 8;
const TRIES_AFTER_OUTPUT: usize = 3;

/// This many timers count as the work of one handler call. It is a rough estimate, for the budget.
const TIMERS_PER_CALL: usize = 4;

/// Progress is reported every this many runs.
const PROGRESS_EVERY: usize = 64;

/// An attempt is given up after this many round trips with each node.
const MAX_ROUND_TRIPS: usize = 8;

/// A run takes about as long as this many handler calls, even if it needs none.
const RUN_COST: usize = 2;

/// The beginning of a run that chance would seldom find. The adversary varies it, and plays on from there.
pub type Opening = &'static [AdversaryStep];

/// A step of an [`Opening`]. It names nodes by their positions in an order that is drawn for each run.
#[derive(Clone, Copy, Debug)]
pub enum AdversaryStep {
    /// The first node, the *leader* of the attempt, is asked or retries. It makes round trips to the others in turn,
    /// until there is an output.
    Attempt(&'static [u8]),
    /// An [attempt](AdversaryStep::Attempt) during which the first node also gets the old answers of the others.
    Echoing(&'static [u8]),
    /// This many halves of round trips are taken back.
    Back(usize),
    /// The second node gets the latest messages of the first, which gets the answer.
    Trip(u8, u8),
    /// A [trip](AdversaryStep::Trip) in which the second node crashes between any two effects, if crashes are allowed.
    Torn(u8, u8),
    /// The node may restart, if crashes are allowed.
    Restart(u8),
}

/// The kinds of faults in a run. Most bugs need one or two kinds of faults, and more kinds only hide them.
#[derive(Clone, Copy, Default)]
struct Style {
    opening: Opening,
    /// How many attempts are taken back in part, after the opening.
    undone_attempts: usize,
    /// Nodes restart between attempts.
    restarts: bool,
    /// Nodes crash in the middle of a handler.
    interrupts_handlers: bool,
    /// Old answers arrive during an attempt.
    redelivers_answers: bool,
    /// The leader of an attempt replaces a member of its majority in the middle of it.
    switches_quorum: bool,
}

impl Style {
    /// One style for each opening, and then each of four kinds of faults with one, two and three undone attempts.
    /// `about` names the faults that the check allows. A kind that it does not allow becomes a style without that
    /// fault.
    fn all(about: About, openings: &[Opening]) -> impl Iterator<Item = Style> {
        assert!(!about.has_lost_disks(), "the adversary loses no disks; use an exhaustive search");
        let plain = Style::default();
        let first = match about {
            About::Crashes | About::Anything => Style { restarts: true, ..plain },
            _ => plain,
        };
        let kinds = [
            first,
            Style { redelivers_answers: about != About::Partitions, ..first },
            Style { switches_quorum: true, ..first },
            Style { interrupts_handlers: first.restarts, ..plain },
        ];
        let free = (1..=3).flat_map(move |undone_attempts| kinds.map(|kind| Style { undone_attempts, ..kind }));
        openings.iter().map(move |opening| Style { opening, ..first }).chain(free)
    }
}

/// A style, and how much of the budget it has used.
struct StyleBudget {
    style: Style,
    spent: usize,
}

/// How a node that already has a request begins an attempt.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Beginning {
    /// It times out and retries.
    Retry,
    /// It goes on with the messages of its last attempt.
    Resume,
}

pub(crate) struct Adversary<'a> {
    board: Board<'a>,
    budget: usize,
    /// All nodes, in the order in which this run brings them in.
    order: Vec<u8>,
    /// For each request, the bit mask of the nodes at which it may be made.
    requests: Vec<u8>,
    styles: Vec<StyleBudget>,
    /// The interned number of the latest output of an attempt.
    output: Option<u32>,
    pub runs: usize,
}

impl<'a> Adversary<'a> {
    pub fn new(model: &'a mut dyn Model, bounds: Bounds, openings: &[Opening]) -> Self {
        Adversary {
            order: (0..model.nodes()).collect(),
            requests: model.requests(),
            board: Board::new(model, bounds),
            budget: bounds.max_states(),
            styles: Style::all(bounds.about, openings).map(|style| StyleBudget { style, spent: 0 }).collect(),
            output: None,
            runs: 0,
        }
    }

    /// The next run that seems to break the promise; `None` when the budget is used up.
    pub fn next(&mut self, on_progress: &mut dyn FnMut(u64)) -> Option<Vec<Move>> {
        if self.runs == 0 {
            // If a first boot fails, the search just ends. The ordinary schedules report that.
            self.order.iter().try_for_each(|node| self.board.boot(*node)).ok()?;
        }
        while self.spent() < self.budget {
            // All styles get the same share, so the simple ones get many more runs.
            let next = (0..self.styles.len()).min_by_key(|index| self.styles[*index].spent)?;
            let before = self.spent();
            self.runs += 1;
            let result = self.run(self.styles[next].style);
            self.styles[next].spent += self.spent() - before;
            if let Err(Stop::Broken) = result {
                return Some(self.board.past.iter().map(|(_, made)| *made).collect());
            }
            if self.runs.is_multiple_of(PROGRESS_EVERY) {
                on_progress(self.spent() as u64);
            }
        }
        None
    }

    /// The work so far, in handler calls. One wait may fire hundreds of timers. They count too, but less, because no
    /// state is stored for them.
    fn spent(&self) -> usize {
        self.board.cache.calls() + self.board.cache.states.waited / TIMERS_PER_CALL + RUN_COST * self.runs
    }

    /// One run: the opening, the attempts that are partly undone, an attempt whose output stands, and then attempts to
    /// get a different output.
    fn run(&mut self, style: Style) -> Result<(), Stop> {
        self.set_up(style)?;
        for &step in style.opening {
            ignore_output(self.play_step(step, style.restarts))?;
        }
        for _ in 0..style.undone_attempts {
            // Faults matter most near the end, and plain beginnings cost few new handler calls. So these early attempts
            // get no old answers, and only a quarter of them may have restarts.
            let early = Style { redelivers_answers: false, restarts: style.restarts && self.board.one_in(4), ..style };
            if !self.seek_other_output(early)? {
                return Ok(());
            }
            ignore_output(self.undo_end_of_attempt(style.interrupts_handlers))?;
        }
        // `has_output` is a bit mask of nodes. If every output was taken back, one has to stand before another can
        // contradict it.
        if self.board.now.has_output == 0 && !self.seek_other_output(style)? {
            return Ok(());
        }
        self.seek_other_output(Style {
            redelivers_answers: style.redelivers_answers && style.undone_attempts == 1,
            ..style
        })
        .map(drop)
    }

    /// Goes back to the start, and puts the nodes in another order, because their names often order ballots.
    fn set_up(&mut self, style: Style) -> Result<(), Stop> {
        self.board.rewind(0);
        self.output = None;
        self.order.sort_unstable();
        if self.board.one_in(2) {
            self.order.reverse();
        }
        if !style.opening.is_empty() && self.order.len() == 3 {
            self.order.shuffle(&mut self.board.random);
        }
        // Code may treat its first boot specially, so a third of the runs with restarts begin with one.
        if style.restarts && self.board.one_in(3) { self.restart(self.order[0]) } else { Ok(()) }
    }

    fn play_step(&mut self, step: AdversaryStep, may_crash: bool) -> Result<(), Stop> {
        let node = |role: u8| self.order[usize::from(role)];
        match step {
            AdversaryStep::Attempt(roles) | AdversaryStep::Echoing(roles) => {
                let mut participants: Vec<u8> = roles.iter().copied().map(node).collect();
                self.attempt(
                    &mut participants,
                    Beginning::Retry,
                    Style { redelivers_answers: matches!(step, AdversaryStep::Echoing(_)), ..Style::default() },
                )
            }
            AdversaryStep::Back(hops) => {
                self.take_back(hops);
                Ok(())
            }
            AdversaryStep::Trip(from, to) | AdversaryStep::Torn(from, to) => {
                let from = node(from);
                let to = node(to);
                let crashes = may_crash && matches!(step, AdversaryStep::Torn(..));
                let handling = if crashes { Handling::Crashes } else { Handling::Completes };
                self.board.round_trip(from, to, self.board.last_send(from, to), handling)
            }
            // One restart in eight is skipped, which varies the opening.
            AdversaryStep::Restart(role) if may_crash && !self.board.one_in(8) => self.restart(node(role)),
            AdversaryStep::Restart(_) => Ok(()),
        }
    }

    /// Tries out attempts until one has another output. The last one stays. Returns whether to go on from it.
    fn seek_other_output(&mut self, style: Style) -> Result<bool, Stop> {
        let start = self.board.past.len();
        let tries = if self.board.now.has_output == 0 { TRIES_BEFORE_OUTPUT } else { TRIES_AFTER_OUTPUT };
        for _ in 0..tries {
            self.board.rewind(start);
            let mut participants = self.participants();
            // Before the attempt, its leader restarts with probability 1/3, and each other node of its majority with
            // probability 1/2.
            for &node in &participants[..=participants.len() / 2] {
                if style.restarts && self.board.one_in(if node == participants[0] { 3 } else { 2 }) {
                    self.restart(node)?;
                }
            }
            let beginning = if self.board.one_in(2) { Beginning::Resume } else { Beginning::Retry };
            match self.attempt(&mut participants, beginning, style) {
                Err(Stop::Broken) => return Err(Stop::Broken),
                Err(Stop::Output(fact)) if self.output.replace(fact) != Some(fact) => return Ok(true),
                _ => {}
            }
        }
        // No attempt has changed the output. A quarter of such runs go on anyway.
        Ok(self.board.one_in(4))
    }

    /// Draws an order of all nodes: the leader of the next attempt, the rest of its majority, and then the others.
    /// Mostly, nodes without an output and with the oldest writes come first. They know least of earlier attempts, and
    /// so are the most likely to decide differently.
    fn participants(&mut self) -> Vec<u8> {
        let mut nodes = self.order.clone();
        let now = self.board.now;
        let majority = self.order.len() / 2 + 1;
        if now.asked != 0 {
            nodes.sort_by_key(|node| (contains(now.has_output, *node), now.wrote[usize::from(*node)]));
            // Two times in three, only the roles within the majority are shuffled. Otherwise its members may change
            // too: all nodes are shuffled, or all but the last.
            let shuffled =
                if self.board.one_in(3) { nodes.len() - usize::from(self.board.one_in(2)) } else { majority };
            nodes[..shuffled].shuffle(&mut self.board.random);
            if self.board.one_in(2) {
                // Prefer a leader that already has a request.
                nodes[..majority].sort_by_key(|node| !contains(now.busy, *node));
            }
        }
        nodes
    }

    /// Takes back the end of an attempt. With `interrupts_handlers`, the first of those moves may happen after all,
    /// with a crash in it.
    fn undo_end_of_attempt(&mut self, interrupts_handlers: bool) -> Result<(), Stop> {
        // One phase of a protocol is a round trip to each other node of a bare majority.
        let hops_per_phase = 2 * (self.order.len() / 2);
        let crashes = interrupts_handlers && self.board.one_in(2);
        // Mostly, between one round trip and one phase is undone. With a crash, and in a third of the other cases, it
        // is between one hop and two phases.
        let hops = if crashes || self.board.one_in(3) { 1..=2 * hops_per_phase } else { 2..=hops_per_phase };
        let hops = self.board.random.random_range(hops);
        match self.take_back(hops) {
            Some(undone) if crashes => self.board.make_move(undone.node, undone.act, Handling::Crashes),
            _ => Ok(()),
        }
    }

    /// Takes back halves of round trips, and returns their first move. The last trip counts as complete.
    fn take_back(&mut self, hops: usize) -> Option<Move> {
        // The count is odd on the way back, so `| 1` completes a trip that is still on its way out.
        let last = (self.board.now.hops | 1).saturating_sub(hops);
        let index = self.board.past.iter().position(|(before, _)| before.hops > last)?;
        let (_, made) = self.board.past[index];
        self.board.rewind(index);
        Some(made)
    }

    /// The first node talks to the next ones, which make a bare majority with it.
    fn attempt(&mut self, participants: &mut [u8], beginning: Beginning, style: Style) -> Result<(), Stop> {
        let leader = participants[0];
        let majority = self.order.len() / 2 + 1;
        let mut since = self.begin(leader, beginning)?;
        let board = &mut self.board;
        let mut is_stuck = false;
        for _ in 0..MAX_ROUND_TRIPS {
            // If the leader has nothing in flight to its majority, its timers fire.
            if participants[1..majority].iter().all(|node| board.first_undelivered(leader, *node, since).is_none()) {
                board.make_move(leader, Act::Wait { long: is_stuck }, Handling::Completes)?;
            }
            let before = board.now.state_ids;
            for &node in &participants[1..majority] {
                // Old answers arrive before two round trips in three.
                if style.redelivers_answers && !board.one_in(3) {
                    board.redeliver_answers(leader, participants)?;
                }
                board.round_trip(leader, node, since, Handling::Completes)?;
                // In some designs the others have to talk among themselves.
                for &other in participants[1..majority].iter().filter(|_| is_stuck) {
                    board.deliver_new(node, other, since, Handling::Completes)?;
                }
            }
            is_stuck = board.now.state_ids == before;
            // After one round in three, a node from outside the majority replaces one of its members.
            if style.switches_quorum && board.one_in(3) {
                participants.swap(1, board.random.random_range(majority..participants.len()));
                since = board.last_send(leader, participants[1]);
            }
        }
        Ok(())
    }

    /// Makes a request, or lets the node retry. Returns the first move whose messages belong to the attempt.
    fn begin(&mut self, leader: u8, beginning: Beginning) -> Result<usize, Stop> {
        let now = self.board.now;
        let start = self.board.past.len();
        let is_busy = contains(now.busy, leader);
        let is_left = |which: &usize| now.asked >> which & 1 == 0 && contains(self.requests[*which], leader);
        let request = (0..self.requests.len()).find(is_left).map(|which| Act::Request(which as u8));
        self.board.now.leader = leader;
        if is_busy && beginning == Beginning::Resume {
            // One time in eight, the node gets a further request while it is still working on an earlier one.
            if let Some(request) = request
                && self.board.one_in(8)
            {
                self.board.make_move(leader, request, Handling::Completes)?;
            }
        } else {
            self.board.make_move(
                leader,
                request.filter(|_| !is_busy).unwrap_or(Act::Wait { long: false }),
                Handling::Completes,
            )?;
            self.board.now.began[usize::from(leader)] = start;
        }
        Ok(self.board.now.began[usize::from(leader)])
    }

    fn restart(&mut self, node: u8) -> Result<(), Stop> {
        ignore_output(self.board.make_move(node, Act::Crash, Handling::Crashes))
    }
}

/// Stops only at a violation.
fn ignore_output(result: Result<(), Stop>) -> Result<(), Stop> {
    if let Err(Stop::Output(_)) = result { Ok(()) } else { result }
}
